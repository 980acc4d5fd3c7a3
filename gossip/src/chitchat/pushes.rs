//! Decides when to send this node's changed keys to each member. It is pure: `now` is an argument.
//!
//! A link loses nothing, so it carries each change once. On a path or in a datagram, a change is repeated until its receipt comes.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use crate::probe::{MemberConnection, MemberConnectionKind, MemberId};

/// The wait for the first receipt, besides the network's pause. It doubles with each repetition.
const KEY_PUSH_INITIAL_TIMEOUT: Duration = Duration::from_millis(100);
/// After this many pushes without a receipt, the comparison of summaries is left to carry the keys.
const KEY_PUSH_ATTEMPTS_MAX: u32 = 6;

#[derive(Default)]
pub(super) struct KeyPushes(BTreeMap<MemberId, KeyPushReceiver>);

#[derive(Default)]
struct KeyPushReceiver {
    way: Option<MemberConnection>,
    /// The version that it has confirmed, and the one that was last sent.
    confirmed: u64,
    sent: u64,
    sent_at: Option<Instant>,
    attempts: u32,
}

/// A push that is due.
#[derive(Debug, PartialEq)]
pub(super) struct DueKeyPush {
    pub to: MemberId,
    pub after: u64,
    pub way: Option<MemberConnectionKind>,
}

impl KeyPushReceiver {
    fn is_linked(&self) -> bool {
        self.way.is_some_and(|way| way.kind == MemberConnectionKind::Link)
    }

    fn due(&self, version: u64, pause: Duration, now: Instant) -> Option<Instant> {
        let wait = match self.sent < version {
            true => pause,
            false
                if self.is_linked()
                    || self.confirmed >= version
                    || self.attempts >= KEY_PUSH_ATTEMPTS_MAX =>
            {
                return None;
            }
            false => {
                (KEY_PUSH_INITIAL_TIMEOUT + pause + self.way.map_or(Duration::ZERO, |it| it.round_trip))
                    * (1 << self.attempts)
            }
        };
        Some(self.sent_at.map_or(now, |at| at + wait))
    }
}

impl KeyPushes {
    /// Replaces the members that get pushes, each with its way.
    pub fn handle_receivers(&mut self, receivers: BTreeMap<MemberId, Option<MemberConnection>>) {
        self.0.retain(|id, _| receivers.contains_key(id));
        for (id, way) in receivers {
            let receiver = self.0.entry(id).or_default();
            if std::mem::replace(&mut receiver.way, way).map(|it| it.id) != way.map(|it| it.id)
                && way.is_some()
            {
                receiver.sent = receiver.confirmed;
            }
        }
    }

    pub fn handle_receipt(&mut self, from: MemberId, version: u64) {
        let Some(receiver) = self.0.get_mut(&from) else { return };
        receiver.confirmed = version;
        // On a link, a receipt tells of a gap.
        if receiver.is_linked() {
            receiver.sent = receiver.sent.min(version);
        }
    }

    /// Returns the pushes that are due if this node's keys have this version. Changes within `pause` go together.
    pub fn poll_pushes(&mut self, version: u64, pause: Duration, now: Instant) -> Vec<DueKeyPush> {
        let due = self.0.iter_mut().filter(|(_, it)| it.due(version, pause, now).is_some_and(|at| at <= now));
        let push = |(id, receiver): (&MemberId, &mut KeyPushReceiver)| {
            let after = if receiver.is_linked() { receiver.sent } else { receiver.confirmed };
            receiver.attempts = if receiver.sent < version { 0 } else { receiver.attempts + 1 };
            (receiver.sent, receiver.sent_at) = (version, Some(now));
            DueKeyPush { to: *id, after, way: receiver.way.map(|way| way.kind) }
        };
        due.map(push).collect()
    }

    pub fn poll_timeout(&self, version: u64, pause: Duration, now: Instant) -> Option<Instant> {
        self.0.values().filter_map(|receiver| receiver.due(version, pause, now)).min()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn link(id: u64) -> Option<MemberConnection> {
        Some(MemberConnection {
            id,
            kind: MemberConnectionKind::Link,
            is_relay: false,
            is_of_lan: false,
            round_trip: Duration::ZERO,
        })
    }

    fn after(pushes: &mut KeyPushes, version: u64, now: Instant) -> Option<u64> {
        pushes.poll_pushes(version, Duration::ZERO, now).pop().map(|push| push.after)
    }

    #[test]
    fn a_link_carries_each_change_once_and_the_next_link_all() {
        let (pushes, now) = (&mut KeyPushes::default(), Instant::now());
        pushes.handle_receivers([(MemberId::default(), link(1))].into());
        assert_eq!([3, 3, 5].map(|version| after(pushes, version, now)), [Some(0), None, Some(3)]);
        assert_eq!(pushes.poll_timeout(5, Duration::ZERO, now), None);
        pushes.handle_receivers([(MemberId::default(), link(2))].into());
        assert_eq!(after(pushes, 5, now), Some(0));
    }

    #[test]
    fn a_datagram_is_repeated_until_its_receipt() {
        let (pushes, now) = (&mut KeyPushes::default(), Instant::now());
        pushes.handle_receivers([(MemberId::default(), None)].into());
        assert_eq!(
            [0, 1, 2, 3].map(|at| after(pushes, 3, now + KEY_PUSH_INITIAL_TIMEOUT * at)),
            [Some(0), Some(0), None, Some(0)]
        );
        pushes.handle_receipt(MemberId::default(), 3);
        assert_eq!(pushes.poll_timeout(3, Duration::ZERO, now), None);
    }
}
