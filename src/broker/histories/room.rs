//! Deletes history records early to make room for undelivered messages, replicas, and other programs on the volume.
//!
//! For example, a node has room for 10 GB of records. Its own records may take all of that, or half if replicas need
//! the rest. As a keeper, it tells each replicated node how much it can hold. That node then deletes two old records
//! for each new one, until its records fit. So a keeper that is full for a moment costs no history.

use std::collections::BTreeMap;
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::event::NodeEvent;
use rumormq_machine::event;
use rumormq_storage::backlog::BacklogUsage;

use super::Histories;
use super::retention::{DELETED_HISTORY_PAGES_PER_TICK, HistoryPartSize};

/// The percentage of a budget from which history records are deleted to make room. That is before the log warns, or
/// publishes are refused.
const HISTORY_EVICT_AT_BUDGET_PERCENT: usize = 75;
/// The interval at which the allowance for deleting records to fit the keeper is halved, and the records in replicas
/// are measured even if there is room.
const HISTORY_EVICTION_REVIEW_EVERY: Duration = Duration::from_secs(30);

/// The bytes of the records on this node, as last measured.
#[derive(Default)]
pub(super) struct HistoryStorageUsage {
    own: AtomicUsize,
    replicated: AtomicUsize,
    /// The bytes of old records that may be deleted to fit the keeper's space. It grows by twice the bytes newly
    /// recorded.
    deletable: AtomicUsize,
    aged_at: Mutex<Option<Instant>>,
}

impl Histories {
    /// Returns about the bytes of all records on this node, with those in replicas.
    pub fn evictable_bytes(&self) -> usize {
        self.room.own.load(Relaxed) + self.room.replicated.load(Relaxed)
    }

    /// Returns the total size of message blocks above which history records are deleted to make room.
    pub(in crate::broker) fn eviction_threshold_bytes(&self) -> usize {
        let blocks = &self.context.blocks;
        let of_budget =
            blocks.budget().block_limit_and_usage(blocks.usage()).0 / 100 * HISTORY_EVICT_AT_BUDGET_PERCENT;
        let volume = (self.evictable_bytes() > 0).then(|| blocks.measure_disk_space(None)).flatten();
        volume.map_or(of_budget, |it| it.room().min(of_budget))
    }

    /// Deletes history records that do not fit on this node or its keeper. Returns the bytes freed, or `None` if there
    /// is plenty of room.
    pub(in crate::broker) fn make_room(&self, now: Instant) -> Option<usize> {
        let (blocks, cluster, known) = (&self.context.blocks, self.context.cluster()?, &self.room);
        let own: usize = self.parts().iter().map(|part| part.bytes).sum();
        let has_aged = known.aged_at.lock().is_none_or(|at| now >= at + HISTORY_EVICTION_REVIEW_EVERY);
        if has_aged {
            *known.aged_at.lock() = Some(now);
        }
        let grown = own.saturating_sub(known.own.swap(own, Relaxed));
        // Records restored from disk at startup do not count as growth.
        let grown = if self.router.histories().iter().any(|it| it.counts.recorded.load(Relaxed) > 0) {
            grown
        } else {
            0
        };
        let deletable = ((known.deletable.load(Relaxed) >> u8::from(has_aged)) + 2 * grown).min(own);
        let for_keeper = cluster
            .replicas
            .take_keeper_history_capacity()
            .map_or(0, |room| own.saturating_sub(room))
            .min(deletable);
        known.deletable.store(deletable - for_keeper, Relaxed);
        let (limit, used) =
            (self.eviction_threshold_bytes(), || blocks.budget().block_limit_and_usage(blocks.usage()).1);
        if !has_aged && for_keeper == 0 && used() <= limit / 10 * 8 {
            return None;
        }

        blocks.mark_and_list_unused();
        let (used, replicas) = (used(), self.storage.replica_history_sizes());
        let (here, wanted): (usize, usize) =
            (replicas.iter().map(|it| it.here).sum(), replicas.iter().map(|it| it.all).sum());
        known.replicated.store(wanted, Relaxed);
        let room = limit.saturating_sub(used.saturating_sub(own + here));
        // Offer each replicated node only 90 % of its share, because new records keep coming while it shrinks to that
        // size.
        let share =
            fair_size_cap(replicas.iter().map(|it| it.all).collect(), room - own.min(room / 2)) / 10 * 9;
        for replica in replicas.iter().filter(|replica| replica.all > share) {
            cluster.replicas.send_history_capacity(&replica.of, share);
        }
        let freed =
            self.evict_records(own.saturating_sub(room.saturating_sub(wanted).max(room / 2)).max(for_keeper));
        let excess = used.saturating_sub(freed).saturating_sub(limit + limit / 20);
        let declined = self
            .storage
            .evict_replica_history_records(excess.min(here), |node| cluster.context.answers(node));
        Some(freed + declined + self.evict_records(excess.saturating_sub(declined)))
    }

    /// Notes whether records fill the memory on their way to the disk. No publisher waits for those with QoS 0, so they
    /// are dropped meanwhile.
    pub(in crate::broker) fn update_memory_pressure(&self, usage: BacklogUsage) {
        let budget = self.context.blocks.budget();
        self.is_flooded.store(
            budget.disk.is_some()
                && budget.excess(BacklogUsage { disk: 0, ..usage }, HISTORY_EVICT_AT_BUDGET_PERCENT) > 0,
            Relaxed,
        );
    }

    /// Deletes history records until about this many bytes are free, and returns the bytes freed. Records beyond their
    /// configured limits go first, and then the oldest of the largest history.
    fn evict_records(&self, bytes: usize) -> usize {
        if bytes == 0 {
            return 0;
        }
        let (mut parts, now, mut freed) = (self.parts(), self.now(), 0);
        let mut sizes = BTreeMap::<_, usize>::new();
        parts.iter().for_each(|part| *sizes.entry(part.key.history.clone()).or_default() += part.bytes);
        for _ in 0..DELETED_HISTORY_PAGES_PER_TICK {
            let rank = |part: &&mut HistoryPartSize| {
                let is_over = self
                    .router
                    .history(&part.key.history)
                    .map(|it| rumormq_storage::backlog::Retention::of_history(&it.config))
                    .is_none_or(|it| {
                        part.oldest < Some(now.saturating_sub(it.max_age.as_micros() as u64))
                            || part.bytes > it.max_bytes
                    });
                (is_over, sizes[&part.key.history], std::cmp::Reverse(part.oldest))
            };
            let Some(part) =
                parts.iter_mut().filter(|part| freed < bytes && part.oldest.is_some()).max_by_key(rank)
            else {
                break;
            };
            let (of_page, oldest) = self.end_oldest_page(&part.key, now);
            event::emit(|| NodeEvent::RecordsEvicted {
                history: part.key.history.to_string(),
                kept: Duration::from_micros(oldest.map_or(0, |oldest| now.saturating_sub(oldest))),
            });
            (part.oldest, part.bytes, freed) = (oldest, part.bytes.saturating_sub(of_page), freed + of_page);
            sizes.entry(part.key.history.clone()).and_modify(|size| *size = size.saturating_sub(of_page));
            if self
                .router
                .history(&part.key.history)
                .is_some_and(|it| it.counts.cut_at.swap(now, Relaxed) == 0)
            {
                tracing::warn!(
                    history = &*part.key.history,
                    "records end before their max_age, because this node or its keeper is short of room: free disk space, raise backlog_disk or backlog_memory, or set max_bytes"
                );
            }
        }
        self.room.own.store(sizes.values().sum(), Relaxed);
        self.context.activity.note_if(|| freed > 0);
        freed
    }
}

/// Returns the size to which the largest of these have to be cut, for all to fit into `room`.
fn fair_size_cap(mut sizes: Vec<usize>, mut room: usize) -> usize {
    sizes.sort_unstable();
    let mut left = sizes.len().max(1);
    for size in sizes {
        if left == 1 || size > room / left {
            break;
        }
        (room, left) = (room - size, left - 1);
    }
    room / left
}

#[cfg(test)]
mod tests {
    use super::fair_size_cap;

    #[test]
    fn small_replicas_leave_their_share_to_large_ones() {
        assert_eq!(
            [vec![], vec![5], vec![200, 10], vec![90, 10, 70]].map(|it| fair_size_cap(it, 100)),
            [100, 100, 90, 45]
        );
    }
}
