//! The times at which datagrams came from each address. They came directly, so the address can reach this node.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

/// Most addresses that are remembered. This is more than a cluster may have members.
const HEARD_ADDRESSES_MAX: usize = 1024;
/// If there is no room, addresses that were silent for this long are forgotten.
const SILENT_ADDRESS_EVICT_AFTER: Duration = Duration::from_secs(10);
/// A pause of this length ends a spell.
const CONTINUOUS_CONTACT_GAP_MAX: Duration = Duration::from_secs(1);

/// A period in which datagrams came from an address without a long pause.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Spell {
    /// The time of the first datagram, after at least a second without any.
    pub since: std::time::Instant,
    /// The time of the last datagram.
    pub last: std::time::Instant,
}

#[derive(Debug, Default)]
pub(super) struct HeardAddresses {
    /// The times of the first and the last datagram of each spell. The lock guards only this map, and is held briefly.
    by_address: Mutex<HashMap<SocketAddr, (Instant, Instant)>>,
}

impl HeardAddresses {
    pub(super) fn note(&self, from: SocketAddr, now: Instant) {
        let mut by_address = self.lock();
        if by_address.len() >= HEARD_ADDRESSES_MAX && !by_address.contains_key(&from) {
            by_address.retain(|_, (_, last)| now.duration_since(*last) < SILENT_ADDRESS_EVICT_AFTER);
            if by_address.len() >= HEARD_ADDRESSES_MAX {
                return;
            }
        }
        let (since, last) = by_address.entry(from).or_insert((now, now));
        if now.duration_since(*last) > CONTINUOUS_CONTACT_GAP_MAX {
            *since = now;
        }
        *last = now;
    }

    pub(super) fn spell(&self, from: SocketAddr) -> Option<Spell> {
        let (since, last) = self.lock().get(&from).copied()?;
        Some(Spell { since: since.into_std(), last: last.into_std() })
    }

    fn lock(&self) -> MutexGuard<'_, HashMap<SocketAddr, (Instant, Instant)>> {
        self.by_address.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn address(number: usize) -> SocketAddr {
        ([10, 0, (number >> 8) as u8, number as u8], 7883).into()
    }

    /// Since when, and until when, after `start`; in milliseconds.
    fn spell(heard: &HeardAddresses, from: SocketAddr, start: Instant) -> Option<(u128, u128)> {
        let after = |at: std::time::Instant| (at - start.into_std()).as_millis();
        heard.spell(from).map(|spell| (after(spell.since), after(spell.last)))
    }

    #[test]
    fn a_gap_in_the_datagrams_begins_a_new_spell() {
        let (heard, start) = (HeardAddresses::default(), Instant::now());
        let mut note = |ms| {
            heard.note(address(0), start + Duration::from_millis(ms));
            spell(&heard, address(0), start).unwrap()
        };
        assert_eq!([0, 900, 1900].map(&mut note), [(0, 0), (0, 900), (0, 1900)]);
        assert_eq!([2901, 3000].map(note), [(2901, 2901), (2901, 3000)]);
    }

    #[test]
    fn addresses_that_fall_silent_make_room() {
        let (heard, start) = (HeardAddresses::default(), Instant::now());
        (0..=HEARD_ADDRESSES_MAX).for_each(|number| heard.note(address(number), start));
        assert_eq!(spell(&heard, address(0), start), Some((0, 0)));
        assert_eq!(spell(&heard, address(HEARD_ADDRESSES_MAX), start), None, "there is no room");
        let later = start + SILENT_ADDRESS_EVICT_AFTER;
        heard.note(address(0), later - Duration::from_secs(1));
        heard.note(address(HEARD_ADDRESSES_MAX), later);
        assert_eq!(spell(&heard, address(HEARD_ADDRESSES_MAX), start), Some((10_000, 10_000)));
        assert!(heard.spell(address(0)).is_some() && heard.spell(address(1)).is_none());
    }
}
