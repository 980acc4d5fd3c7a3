//! Retained messages that another node has forwarded before the replicated set has them.
//!
//! A forwarded publish may arrive before the change of the set, because such changes are batched for a moment. A client
//! that subscribes in between would miss the publish, and get the outdated retained message. So a forwarded retained
//! message is made visible at once.

use std::time::{Duration, Instant};

use rumormq_gossip::{Entry, Stamp};
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};

/// By topic, the timestamps of forwarded retained messages that subscribers can find although the replicated set lacks
/// them.
#[derive(Debug)]
pub struct RetainedAwaitingReplication(ExpiringMap<Box<[u8]>, Stamp>);

/// How long a forwarded retained message stays visible without an entry in the replicated set. After that, the entry is
/// taken to be lost with its origin, unless an unreachable member may still bring it.
const RETAINED_REPLICATION_TIMEOUT: Duration = Duration::from_secs(5);
/// The most forwarded retained messages that are visible before the replicated set has them. Further ones wait for the
/// set.
const UNREPLICATED_RETAINED_MAX: usize = 100_000;

impl Default for RetainedAwaitingReplication {
    fn default() -> RetainedAwaitingReplication {
        RetainedAwaitingReplication(ExpiringMap::new(UNREPLICATED_RETAINED_MAX, WhenFull::Refuse))
    }
}

impl RetainedAwaitingReplication {
    /// Records that a forwarded retained message is visible before the replicated set has it. Returns `false` if there
    /// are too many, or the topic has one at least as new.
    pub fn insert(&mut self, entry: &Entry, now: Instant) -> bool {
        self.stamp(entry.key()).is_none_or(|ahead| ahead < entry.stamp())
            && self.0.insert(entry.key().into(), entry.stamp(), now + RETAINED_REPLICATION_TIMEOUT, now)
    }

    /// Handles a topic's new entry in the replicated set, or with `None` its absence. Returns `false` if a newer
    /// forwarded message is visible, and has to stay.
    pub fn supersede(&mut self, key: &[u8], stamp: Option<Stamp>) -> bool {
        let superseded = self.stamp(key).zip(stamp).is_none_or(|(ahead, stamp)| stamp >= ahead);
        if superseded {
            self.0.remove(key);
        }
        superseded
    }

    /// Returns the timestamp of the topic's forwarded retained message, if the replicated set does not have it yet.
    pub fn stamp(&self, key: &[u8]) -> Option<Stamp> {
        self.0.peek(key).copied()
    }

    /// Returns whether [`RetainedAwaitingReplication::take_overdue`] has anything to return.
    pub fn is_overdue(&self, now: Instant) -> bool {
        self.0.has_expired(now)
    }

    /// Takes the topics whose forwarded retained messages the replicated set has not got within `RETAINED_REPLICATION_TIMEOUT`.
    pub fn take_overdue(&mut self, now: Instant) -> Vec<Box<[u8]>> {
        std::iter::from_fn(|| self.0.pop_expired(now)).collect()
    }
}
