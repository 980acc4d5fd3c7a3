//! The topics whose subscribers on this node may not have got the retained message last. This module is pure.
//!
//! For example, another node retains `OFF` with QoS 0 during a partition. Afterwards the replicated set brings the value, but no
//! forward does. That is a *lapse*. It ends when the forward comes after all, or when subscribers get a correction.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::{Entry, Stamp};

use super::value;

/// In a healthy cluster, a forward follows the change of the set within this time. Only later is its origin asked for it.
pub const FORWARD_WITHIN: Duration = Duration::from_millis(500);

/// The lapses. A topic has at most one.
#[derive(Default)]
pub struct Lapses {
    open: HashMap<Arc<[u8]>, Lapse>,
    /// The lapses that were not polled yet, each with its beginning. Some have ended.
    new: VecDeque<(Instant, LapseId)>,
    /// The number of the last change of any lapse.
    changes: u64,
}

/// The topic of a lapse, and the number of its first change.
pub type LapseId = (Arc<[u8]>, u64);

/// The difference between a topic's retained message and the last one that subscribers have got.
#[derive(Clone)]
pub struct Lapse {
    id: u64,
    /// The last message of the subscriptions from before the change `given_at`.
    pub given: Option<Entry>,
    pub given_at: u64,
    /// The stamp of the retained message, or of its removal.
    pub stamp: Stamp,
    /// The number and the time of the last change.
    pub change: u64,
    pub changed: Instant,
    /// Whether no forward has brought the retained message.
    pub is_unsent: bool,
}

impl Lapse {
    /// Returns whether subscribers have got a newer message than the set has.
    pub fn is_ahead(&self) -> bool {
        self.given.as_ref().is_some_and(|given| given.stamp() > self.stamp)
    }
}

impl Lapses {
    /// Handles a change of the set from the message `former` to `present`, which has this stamp.
    pub fn handle_learned(
        &mut self,
        key: &[u8],
        former: Option<&Entry>,
        present: Option<&Entry>,
        stamp: Stamp,
        now: Instant,
    ) {
        // The tombstone of a message that has expired, or has found no room, has the stamp of that message.
        let has_ended = present.is_none() && former.is_some_and(|former| former.stamp() == stamp);
        if has_ended || value::payload(former) == value::payload(present) && !self.open.contains_key(key) {
            return;
        }
        let lapse = self.change(key, former, now);
        let is_new = stamp > lapse.stamp && lapse.given.as_ref().is_none_or(|given| given.stamp() < stamp);
        (lapse.is_unsent, lapse.stamp) = (is_new || lapse.is_unsent && stamp == lapse.stamp, stamp);
    }

    /// Handles a message that subscribers get, although the topic's retained message is another one, with this stamp.
    pub fn handle_other(&mut self, given: &Entry, stamp: Stamp, now: Instant) {
        let lapse = self.change(given.key(), None, now);
        (lapse.given, lapse.given_at, lapse.stamp) = (Some(given.clone()), lapse.change, stamp);
    }

    /// Ends the lapse of a topic whose subscribers get its retained message.
    #[inline]
    pub fn end(&mut self, key: &[u8]) {
        if !self.open.is_empty() {
            self.open.remove(key);
        }
    }

    /// Returns the lapse of a topic.
    pub fn of(&self, key: &[u8]) -> Option<&Lapse> {
        self.open.get(key)
    }

    /// Returns a lapse, unless it has ended.
    pub fn get(&self, (key, id): &LapseId) -> Option<&Lapse> {
        self.of(key).filter(|lapse| lapse.id == *id)
    }

    /// Returns the next lapse for which no forward has come in time.
    pub fn poll_overdue(&mut self, now: Instant) -> Option<LapseId> {
        while let Some((_, id)) = self.new.pop_front_if(|(began, _)| *began + FORWARD_WITHIN <= now) {
            if self.get(&id).is_some() {
                return Some(id);
            }
        }
        if self.new.is_empty() && self.open.is_empty() {
            (self.open, self.new) = Default::default();
        }
        None
    }

    /// Returns whether [`Lapses::poll_overdue`] has work.
    pub fn has_overdue(&self, now: Instant) -> bool {
        self.new.front().is_some_and(|(began, _)| *began + FORWARD_WITHIN <= now)
    }

    /// Returns the number of the last change.
    pub fn last_change(&self) -> u64 {
        self.changes
    }

    fn change(&mut self, key: &[u8], given: Option<&Entry>, now: Instant) -> &mut Lapse {
        self.changes += 1;
        let change = self.changes;
        let lapse = self.open.entry(key.into()).or_insert_with_key(|key| {
            self.new.push_back((now, (key.clone(), change)));
            Lapse {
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
