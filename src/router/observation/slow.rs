//! Slow subscribers: clients that have acknowledged messages late.
//!
//! Clients that are behind at the moment are looked up on request. A delay that is over must be noted when it happens,
//! and this list is for that. It is bounded: if there is no room for all clients, the slowest ones stay.

use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

/// Most clients in the list.
pub const SLOW_CLIENTS_MAX: usize = 1000;
/// How long a client stays in the list after its last late acknowledgement.
pub const SLOW_CLIENT_ENTRY_TTL: Duration = Duration::from_secs(300);
/// Least time between two searches of a full list.
const SLOW_CLIENT_EVICTION_SCAN_EVERY: Duration = Duration::from_secs(1);
/// Longest topic that is noted, in bytes. Longer ones are cut.
const SLOW_CLIENT_TOPIC_BYTES_MAX: usize = 1024;

/// The clients that were late, if that is being observed.
#[derive(Debug, Default)]
pub struct SlowSubscribers {
    /// The threshold in milliseconds; 0 if nothing is noted.
    threshold_ms: AtomicU64,
    /// The lock is a leaf: no other lock is taken while it is held. It is taken under clients' locks.
    list: Mutex<SlowClientList>,
}

#[derive(Debug, Default)]
struct SlowClientList {
    clients: HashMap<Box<str>, LateAcks>,
    /// All clients in the full list were slower than this, or as slow.
    floor: Duration,
    /// The time until which `floor` is assumed to be right.
    floor_until: Option<Instant>,
}

/// The late acknowledgements of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LateAcks {
    /// The first late acknowledgement, after a long time without any.
    pub since: Instant,
    /// The last late acknowledgement.
    pub last: Instant,
    /// The longest time that the client needed for a message.
    pub worst: Duration,
    /// The topic of that message.
    pub topic: Box<str>,
    /// Number of messages that the client acknowledged late.
    pub messages: u64,
}

impl SlowSubscribers {
    /// Sets the time from which on an acknowledgement counts as late. With zero nothing is noted.
    pub fn set_threshold(&self, threshold: Duration) {
        // A threshold below a millisecond is rounded up, because zero turns the list off.
        let ms = u64::try_from(threshold.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX);
        self.threshold_ms.store(ms, Ordering::Relaxed);
        if ms == 0 {
            *self.list.lock() = SlowClientList::default();
        }
    }

    /// Returns the time from which on an acknowledgement counts as late, or `None` if nothing is noted.
    pub fn threshold(&self) -> Option<Duration> {
        let ms = self.threshold_ms.load(Ordering::Relaxed);
        (ms > 0).then(|| Duration::from_millis(ms))
    }

    /// Returns whether late acknowledgements are noted.
    #[inline]
    pub fn is_on(&self) -> bool {
        self.threshold_ms.load(Ordering::Relaxed) > 0
    }

    /// Handles the acknowledgement of a message, which took `took`.
    pub fn note(&self, client: &str, topic: &str, took: Duration, now: Instant) {
        if self.threshold().is_some_and(|threshold| took >= threshold) {
            self.list.lock().note(client, topic, took, now);
        }
    }

    /// Returns the clients that were late in the last minutes, in no order.
    pub fn late(&self, now: Instant) -> Vec<(Box<str>, LateAcks)> {
        let list = self.list.lock();
        let lately = list.clients.iter().filter(|(_, late)| late.has_recent_late_ack(now));
        lately.map(|(client, late)| (client.clone(), late.clone())).collect()
    }
}

impl LateAcks {
    fn has_recent_late_ack(&self, now: Instant) -> bool {
        now.saturating_duration_since(self.last) < SLOW_CLIENT_ENTRY_TTL
    }
}

impl SlowClientList {
    fn note(&mut self, client: &str, topic: &str, took: Duration, now: Instant) {
        if let Some(late) = self.clients.get_mut(client) {
            if !late.has_recent_late_ack(now) {
                *late =
                    LateAcks { since: now, last: now, worst: Duration::ZERO, topic: "".into(), messages: 0 };
            }
            late.last = now;
            late.messages += 1;
            if took > late.worst {
                (late.worst, late.topic) = (took, truncate_topic(topic));
            }
            return;
        }
        if self.clients.len() >= SLOW_CLIENTS_MAX && !self.make_room(took, now) {
            return;
        }
        let late = LateAcks { since: now, last: now, worst: took, topic: truncate_topic(topic), messages: 1 };
        self.clients.insert(client.into(), late);
    }

    /// Returns whether a full list has room for a client that took this long. Removes another client if needed.
    fn make_room(&mut self, took: Duration, now: Instant) -> bool {
        // The whole list is searched only if a client may have to be removed. The floor may belong to a client that has
        // become slower since.
        if took <= self.floor && self.floor_until.is_some_and(|until| now < until) {
            return false;
        }
        self.clients.retain(|_, late| late.has_recent_late_ack(now));
        if self.clients.len() >= SLOW_CLIENTS_MAX {
            let fastest = self.clients.iter().min_by_key(|(_, late)| late.worst);
            let Some((client, worst)) = fastest.map(|(client, late)| (client.clone(), late.worst)) else {
                return true;
            };
            if took <= worst {
                (self.floor, self.floor_until) = (worst, Some(now + SLOW_CLIENT_EVICTION_SCAN_EVERY));
                return false;
            }
            self.clients.remove(&client);
        }
        self.floor = Duration::ZERO;
        true
    }
}

fn truncate_topic(topic: &str) -> Box<str> {
    topic[..topic.floor_char_boundary(SLOW_CLIENT_TOPIC_BYTES_MAX)].into()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn slow(threshold_ms: u64) -> SlowSubscribers {
        let slow = SlowSubscribers::default();
        slow.set_threshold(Duration::from_millis(threshold_ms));
        slow
    }

    fn ms(ms: u64) -> Duration {
        Duration::from_millis(ms)
    }

    #[test]
    fn slow_subscribers_are_only_noted_with_a_threshold() {
        let (slow, now) = (SlowSubscribers::default(), Instant::now());
        assert!(!slow.is_on());
        slow.note("c", "t", ms(10_000), now);
        assert_eq!(slow.late(now), []);
        slow.set_threshold(Duration::from_nanos(1));
        assert_eq!(slow.threshold(), Some(ms(1)));
        slow.note("c", "t", ms(1), now);
        assert_eq!(slow.late(now).len(), 1);
        slow.set_threshold(Duration::ZERO);
        assert!(!slow.is_on() && slow.late(now).is_empty());
    }

    #[test]
    fn the_worst_time_stays_while_the_client_is_still_late() {
        let (slow, now) = (slow(100), Instant::now());
        let mut at = now;
        for (took, topic) in [(99, "in/time"), (150, "a"), (300, "b"), (200, "c")] {
            slow.note("c", topic, ms(took), at);
            at += Duration::from_secs(200);
        }
        let late = slow.late(now + Duration::from_secs(700));
        let expected = LateAcks {
            since: now + Duration::from_secs(200),
            last: now + Duration::from_secs(600),
            worst: ms(300),
            topic: "b".into(),
            messages: 3,
        };
        assert_eq!(late, [("c".into(), expected)]);
        assert_eq!(slow.late(now + Duration::from_secs(900)), [], "that is over");
        slow.note("c", "d", ms(120), now + Duration::from_secs(2000));
        let late = slow.late(now + Duration::from_secs(2000));
        assert_eq!((late[0].1.worst, &*late[0].1.topic, late[0].1.messages), (ms(120), "d", 1));
    }

    #[test]
    fn a_full_list_has_room_again_when_clients_have_caught_up() {
        let (slow, now) = (slow(1), Instant::now());
        (0..SLOW_CLIENTS_MAX).for_each(|client| slow.note(&client.to_string(), "t", ms(60_000), now));
        slow.note("not so slow", "t", ms(5000), now);
        assert_eq!(slow.late(now).len(), SLOW_CLIENTS_MAX);
        slow.note("later", "t", ms(5000), now + SLOW_CLIENT_ENTRY_TTL);
        assert_eq!(slow.late(now + SLOW_CLIENT_ENTRY_TTL).len(), 1);
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(8))]

        /// The list is always bounded, and no removed client was slower than all clients in it.
        #[test]
        fn the_slowest_stay(took in prop::collection::vec(1_u64..5000, SLOW_CLIENTS_MAX..2 * SLOW_CLIENTS_MAX)) {
            let (slow, now) = (slow(1), Instant::now());
            for (client, took) in took.iter().enumerate() {
                slow.note(&client.to_string(), "t", ms(*took), now);
            }
            let mut kept: Vec<Duration> = slow.late(now).into_iter().map(|(_, late)| late.worst).collect();
            kept.sort_unstable();
            let mut all: Vec<Duration> = took.iter().map(|took| ms(*took)).collect();
            all.sort_unstable();
            prop_assert_eq!(&kept[..], &all[all.len() - SLOW_CLIENTS_MAX..]);
        }
    }
}
