//! Retained messages that a forward has brought before the replicated set did.
//!
//! A forward may arrive before the change of the set, because such changes are collected for a moment. A client that
//! subscribes in between does not get the forward, and would get the message that it replaces. Therefore the message of
//! a forward is shown at once.

use std::time::{Duration, Instant};

use rumormq_gossip::{Entry, Stamp};

use crate::expiring_map::{ExpiringMap, WhenFull};

/// The stamps of messages that are shown and not in the set yet, by topic.
#[derive(Debug)]
pub struct Ahead(ExpiringMap<Box<[u8]>, Stamp>);

/// Longest time that a message may be ahead of the set. If its entry has not arrived by then, its publisher is gone,
/// and the entry with it.
const PATIENCE: Duration = Duration::from_secs(5);
/// Most messages that may be ahead of the set. Others are shown when the set has them.
const MAX: usize = 100_000;

impl Default for Ahead {
    fn default() -> Ahead {
        Ahead(ExpiringMap::new(MAX, WhenFull::Refuse))
    }
}

impl Ahead {
    /// Notes that the message of a forward is shown. Returns `false` if there are too many, or a message at least as
    /// new is noted.
    pub fn insert(&mut self, entry: &Entry, now: Instant) -> bool {
        self.stamp(entry.key()).is_none_or(|ahead| ahead < entry.stamp())
            && self.0.insert(entry.key().into(), entry.stamp(), now + PATIENCE, now)
    }

    /// Handles that the set has an entry with this stamp for the topic, or none. Returns `false` if it is older than
    /// the shown message.
    pub fn supersede(&mut self, key: &[u8], stamp: Option<Stamp>) -> bool {
        let superseded = self.stamp(key).zip(stamp).is_none_or(|(ahead, stamp)| stamp >= ahead);
        if superseded {
            self.0.remove(key);
        }
        superseded
    }

    /// Returns the stamp of the message that is ahead of the set for a topic.
    pub fn stamp(&self, key: &[u8]) -> Option<Stamp> {
        self.0.peek(key).copied()
    }

    /// Returns whether [`Ahead::take_overdue`] has anything to return.
    pub fn is_overdue(&self, now: Instant) -> bool {
        self.0.has_expired(now)
    }

    /// Takes the topics whose entries have not arrived for too long.
    pub fn take_overdue(&mut self, now: Instant) -> Vec<Box<[u8]>> {
        std::iter::from_fn(|| self.0.pop_expired(now)).collect()
    }
}
