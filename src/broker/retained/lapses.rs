//! Tracks the topics whose subscribers on this node may have missed the current retained message. This module is pure.
//!
//! For example, another node retains `OFF` with QoS 0 during a partition. Afterwards the replicated set brings the
//! value, but no forward does. That is a *lapse*. It ends when the forward comes after all, or when subscribers get a
//! correction.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::{Entry, Stamp};

use super::value;

/// In a healthy cluster, a retained publish is forwarded within this time after its change of the replicated set
/// arrives. Only after that is its origin asked about it.
pub const RETAINED_FORWARD_TIMEOUT: Duration = Duration::from_millis(500);

/// The topics whose local subscribers may have missed the current retained message. Each has one record, a *lapse*.
#[derive(Default)]
pub struct MissedRetainedUpdates {
    open: HashMap<Arc<[u8]>, MissedRetainedUpdate>,
    /// The lapses (missed retained messages) that `poll_overdue` has not returned yet, each with its start time. Some
    /// may have ended.
    new: VecDeque<(Instant, LapseId)>,
    /// A counter that numbers each creation or update of a lapse, the record of a missed retained message.
    changes: u64,
}

/// Identifies a lapse, the record of a missed retained message: its topic, and the change number at which it began.
pub type LapseId = (Arc<[u8]>, u64);

/// The difference between a topic's retained message and the last one that subscribers have got.
#[derive(Clone)]
pub struct MissedRetainedUpdate {
    id: u64,
    /// The message that subscribers got last, if they subscribed before change number `given_at`.
    pub given: Option<Entry>,
    pub given_at: u64,
    /// The stamp of the retained message, or of its removal.
    pub stamp: Stamp,
    /// The sequence number of this record's last update. `changed` is the time of that update.
    pub change: u64,
    pub changed: Instant,
    /// Whether the retained message has come only through the replicated set, and was never forwarded to this node as a
    /// publish.
    pub is_unsent: bool,
}

impl MissedRetainedUpdate {
    /// Returns whether subscribers have got a newer message than the replicated set retains for the topic.
    pub fn is_delivered_newer_than_stored(&self) -> bool {
        self.given.as_ref().is_some_and(|given| given.stamp() > self.stamp)
    }
}

impl MissedRetainedUpdates {
    /// Records that replication has changed a topic's retained message from `former` to `present`, at `stamp`, without
    /// a publish to subscribers.
    pub fn handle_replicated_change(
        &mut self,
        key: &[u8],
        former: Option<&Entry>,
        present: Option<&Entry>,
        stamp: Stamp,
        now: Instant,
    ) {
        // Subscribers need not learn of a message that has expired or found no room. Its tombstone has the message's
        // own timestamp.
        let has_ended = present.is_none() && former.is_some_and(|former| former.stamp() == stamp);
        if has_ended || value::payload(former) == value::payload(present) && !self.open.contains_key(key) {
            return;
        }
        let lapse = self.upsert_topic_entry(key, former, now);
        let is_new = stamp > lapse.stamp && lapse.given.as_ref().is_none_or(|given| given.stamp() < stamp);
        (lapse.is_unsent, lapse.stamp) = (is_new || lapse.is_unsent && stamp == lapse.stamp, stamp);
    }

    /// Records that subscribers were sent `given`, although the topic retains another message, whose timestamp is
    /// `stamp`.
    pub fn handle_mismatched_delivery(&mut self, given: &Entry, stamp: Stamp, now: Instant) {
        let lapse = self.upsert_topic_entry(given.key(), None, now);
        (lapse.given, lapse.given_at, lapse.stamp) = (Some(given.clone()), lapse.change, stamp);
    }

    /// Forgets that a topic's subscribers have missed its retained message, because they are getting it now.
    #[inline]
    pub fn end(&mut self, key: &[u8]) {
        if !self.open.is_empty() {
            self.open.remove(key);
        }
    }

    /// Returns the record that the subscribers of the topic `key` may have missed its retained message, if there is
    /// one.
    pub fn of(&self, key: &[u8]) -> Option<&MissedRetainedUpdate> {
        self.open.get(key)
    }

    /// Returns the record of a missed retained message with this identifier, unless it has ended.
    pub fn get(&self, (key, id): &LapseId) -> Option<&MissedRetainedUpdate> {
        self.of(key).filter(|lapse| lapse.id == *id)
    }

    /// Returns the next topic whose subscribers still lack its retained message after `RETAINED_FORWARD_TIMEOUT`.
    pub fn poll_overdue(&mut self, now: Instant) -> Option<LapseId> {
        while let Some((_, id)) = self.new.pop_front_if(|(began, _)| *began + RETAINED_FORWARD_TIMEOUT <= now)
        {
            if self.get(&id).is_some() {
                return Some(id);
            }
        }
        if self.new.is_empty() && self.open.is_empty() {
            (self.open, self.new) = Default::default();
        }
        None
    }

    /// Returns whether [`MissedRetainedUpdates::poll_overdue`] has work.
    pub fn has_overdue(&self, now: Instant) -> bool {
        self.new.front().is_some_and(|(began, _)| *began + RETAINED_FORWARD_TIMEOUT <= now)
    }

    /// Returns the sequence number of the last update to any record of a missed retained message.
    pub fn last_change(&self) -> u64 {
        self.changes
    }

    fn upsert_topic_entry(
        &mut self,
        key: &[u8],
        given: Option<&Entry>,
        now: Instant,
    ) -> &mut MissedRetainedUpdate {
        self.changes += 1;
        let change = self.changes;
        let lapse = self.open.entry(key.into()).or_insert_with_key(|key| {
            self.new.push_back((now, (key.clone(), change)));
            MissedRetainedUpdate {
                id: change,
                given: given.cloned(),
                given_at: change,
                stamp: Stamp::default(),
                change,
                changed: now,
                is_unsent: false,
            }
        });
        (lapse.change, lapse.changed) = (change, now);
        lapse
    }
}
