//! The lifetime of tombstones.

use std::collections::{BTreeMap, VecDeque};
use std::time::{Duration, Instant};

use super::{MAINTENANCE_BATCH_ENTRIES_MAX, MAINTENANCE_BATCH_PAUSE, StampedSetIndex, WinnerCallback};
use crate::set::ReplicatedSet;

/// The tombstones of the own lane, and when to remove them. Some of the dots may have been removed meanwhile.
#[derive(Debug, Default)]
pub(super) struct Tombstones {
    /// Tombstones of cleared keys.
    cleared: VecDeque<(Instant, u64)>,
    /// Tombstones of retired keys. They wait until every incarnation has acknowledged them, up to a deadline.
    retired: VecDeque<RetiredTombstone>,
    /// Tombstones of retired keys that every incarnation has acknowledged. They stay for a while, because a node may
    /// learn of their removal before it learns of the removal of the entries that they have beaten.
    known: VecDeque<(Instant, u64)>,
    live: usize,
}

#[derive(Clone, Copy, Debug)]
struct RetiredTombstone {
    /// The time of the next check.
    due: Instant,
    dot: u64,
    /// The time at which to remove it in any case.
    at_most: Instant,
}

impl Tombstones {
    pub fn live(&self) -> usize {
        self.live
    }

    pub fn added(&mut self, is_tombstone: bool) {
        self.live += usize::from(is_tombstone);
    }

    pub fn removed(&mut self, is_tombstone: bool) {
        self.live = self.live.saturating_sub(usize::from(is_tombstone));
    }

    pub fn cleared(&mut self, dot: u64, until: Instant) {
        self.cleared.push_back((until, dot));
    }

    pub fn next_due(&self) -> Option<Instant> {
        let timed = [&self.cleared, &self.known].into_iter().filter_map(|queue| queue.front());
        timed.map(|(due, _)| *due).chain(self.retired.front().map(|retired| retired.due)).min()
    }

    pub fn renumber(&mut self, new: &BTreeMap<u64, u64>) {
        let renumber = |dot: &mut u64| new.get(dot).map(|new| *dot = *new).is_some();
        self.cleared.retain_mut(|(_, dot)| renumber(dot));
        self.known.retain_mut(|(_, dot)| renumber(dot));
        self.retired.retain_mut(|retired| renumber(&mut retired.dot));
    }

    /// Drops dots that are no longer live. A key that is written and cleared again and again leaves many of them.
    fn compact(&mut self, set: &ReplicatedSet) {
        if self.cleared.len() + self.retired.len() + self.known.len()
            > 2 * self.live + MAINTENANCE_BATCH_ENTRIES_MAX
        {
            let is_live = |dot: u64| set.own().element(dot).is_some();
            self.cleared.retain(|(_, dot)| is_live(*dot));
            self.known.retain(|(_, dot)| is_live(*dot));
            self.retired.retain(|retired| is_live(retired.dot));
        }
    }
}

/// The conditions under which tombstones are removed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TombstoneExpiry {
    /// The sequence number up to which all known incarnations have applied the own lane.
    pub acknowledged: u64,
    /// How long a retired key's tombstone stays after that.
    pub retired_ttl: Duration,
    /// Most tombstones. Above it the oldest are removed early.
    pub max: usize,
    /// Whether tombstones stay although their time is over.
    pub is_held: bool,
}

impl StampedSetIndex {
    /// Schedules the removal of a new tombstone at `until`.
    pub fn cleared(&mut self, set: &ReplicatedSet, dot: u64, until: Instant) {
        self.tombstones.cleared(dot, until);
        self.tombstones.compact(set);
    }

    /// Schedules the removal of a new tombstone once every incarnation has acknowledged it, and at the latest at
    /// `at_most`.
    pub fn retired(&mut self, set: &ReplicatedSet, dot: u64, at_most: Instant, now: Instant) {
        let due = (now + 10 * MAINTENANCE_BATCH_PAUSE).min(at_most);
        self.tombstones.retired.push_back(RetiredTombstone { due, dot, at_most });
        self.tombstones.compact(set);
    }

    /// Removes tombstones whose time is over, and the oldest ones if there are too many. Returns the number of those
    /// removed early.
    pub fn expire(
        &mut self,
        set: &mut ReplicatedSet,
        expiry: TombstoneExpiry,
        now: Instant,
        sink: WinnerCallback<'_>,
    ) -> u64 {
        let mut early = 0;
        for _ in 0..MAINTENANCE_BATCH_ENTRIES_MAX {
            let too_many = self.tombstones.live > expiry.max;
            let Some((due, dot)) = self.tombstones.known.front().copied() else { break };
            if due > now && !too_many {
                break;
            }
            self.tombstones.known.pop_front();
            self.erase(set, dot, sink);
        }
        for _ in 0..MAINTENANCE_BATCH_ENTRIES_MAX {
            let too_many = self.tombstones.live > expiry.max;
            let Some((due, dot)) = self.tombstones.cleared.front().copied() else { break };
            if due > now && !too_many {
                break;
            }
            self.tombstones.cleared.pop_front();
            if !too_many && (expiry.is_held || !self.is_only_entry_of_key(set, dot)) {
                self.tombstones.cleared.push_front((now + 10 * MAINTENANCE_BATCH_PAUSE, dot));
                break;
            }
            early += u64::from(self.erase(set, dot, sink) && due > now);
        }
        for _ in 0..MAINTENANCE_BATCH_ENTRIES_MAX {
            let too_many = self.tombstones.live > expiry.max;
            let Some(first) = self.tombstones.retired.front().copied() else { break };
            if first.due > now && !too_many {
                break;
            }
            self.tombstones.retired.pop_front();
            if too_many || first.at_most <= now && !expiry.is_held {
                early += u64::from(self.erase(set, first.dot, sink) && first.at_most > now);
            } else if first.dot <= expiry.acknowledged && self.is_only_entry_of_key(set, first.dot) {
                self.tombstones.known.push_back((now + expiry.retired_ttl, first.dot));
            } else {
                let next = now + 10 * MAINTENANCE_BATCH_PAUSE;
                let due = if first.at_most > now { next.min(first.at_most) } else { next };
                self.tombstones.retired.push_front(RetiredTombstone { due, ..first });
                break;
            }
        }
        early
    }

    /// Returns whether the key of a dot in the own lane has no other entry.
    fn is_only_entry_of_key(&self, set: &ReplicatedSet, dot: u64) -> bool {
        let Some(element) = set.own().element(dot) else { return true };
        self.ranked_entries_of_key(set, self.hash(element.key()), element.key()).count() < 2
    }
}
