//! Deletes the history records that are too old or too many, and marks lost records as gaps.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_machine::clock;
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason, Retention, RetentionConfigTable,
};
use rumormq_storage::history::{
    HISTORY_EXTRA_RETENTION_US, HistoryConfig, HistoryPage, HistoryTrackPages, RECORDS_LOST_MARKER,
    RECORDS_POSSIBLY_LOST_MARKER,
};

use super::Histories;

/// The most pages (groups of history records) that one call deletes. Other periodic work waits meanwhile.
pub(super) const DELETED_HISTORY_PAGES_PER_TICK: usize = 2000;

/// The size and the time range of a history's records on this node.
#[derive(Clone, Copy, Debug, Default)]
pub struct HistorySize {
    pub bytes: usize,
    /// The timestamps of the oldest record (approximately) and of the newest, in microseconds since 1970.
    pub stamps: Option<(u64, u64)>,
}

/// The current size and time range of a part: the records that this node holds of one process's recording of a history.
pub(super) struct HistoryPartSize {
    pub key: Arc<HistoryTrackPages>,
    pub bytes: usize,
    /// The last timestamp in the oldest page of records. `None` if only a marker for deleted records is left.
    pub oldest: Option<u64>,
    /// The timestamps between which the part has records.
    stamps: (u64, u64),
}

/// The reasons to keep records for longer than their configuration says.
#[derive(Default)]
pub(super) struct RetentionExtensions {
    /// Since when this process has had records of each history that is not declared.
    pub undeclared: BTreeMap<Arc<str>, Instant>,
    /// The node's apparent downtime, which may be due to a wrong clock, and when it begins to count towards records'
    /// age.
    downtime: Option<(Duration, Instant)>,
}

impl Histories {
    /// Returns the retention limits in force for a history. `max_age` is extended by clock jumps and unconfirmed
    /// downtime.
    fn retention(&self, history: &HistoryConfig) -> Retention {
        let (blocks, now) = (&self.context.blocks, clock::now());
        let limits = blocks.former_limits.loosest_recent_limits(
            (RetentionConfigTable::History, &history.name),
            Retention::of_history(history),
            now,
        );
        let skipped_ms =
            blocks.clock.steps().skipped_within(limits.max_age.as_millis() as u64, clock::cluster_ms());
        let downtime =
            self.reprieves.lock().downtime.filter(|(_, from)| now < *from).map_or(Duration::ZERO, |it| it.0);
        Retention {
            max_age: (limits.max_age + Duration::from_millis(skipped_ms) + downtime)
                .min(Retention::ALL.max_age),
            ..limits
        }
    }

    /// Returns the age in microseconds, measured by timestamp, at which a record of this history is deleted.
    pub fn max_age_us(&self, history: &HistoryConfig) -> u64 {
        self.retention(history).max_age.as_micros() as u64
    }

    /// Lets the node's downtime count towards the age of records only after an hour, in which a wrong clock can be
    /// corrected.
    pub fn note_unconfirmed_downtime(&self, downtime: Duration) {
        self.reprieves.lock().downtime = Some((downtime, clock::now() + Retention::UNDO_WITHIN));
    }

    /// Deletes all records that a history has on this node, and returns their number. This may take a while.
    pub fn purge(&self, history: &str) -> u64 {
        let (now, mut records) = (self.now(), 0);
        for HistoryPartSize { key, mut oldest, stamps, .. } in
            self.parts().into_iter().filter(|it| &*it.key.history == history)
        {
            records += self.context.with_groups(|it| it.count_records(&key, |_| true));
            if oldest.is_none() {
                self.context.with_groups(|it| it.drop_lone_history_tombstone(&key));
            }
            while oldest.is_some_and(|last| last <= stamps.1) {
                oldest = self.end_oldest_page(&key, now).1;
            }
        }
        self.context.activity.note();
        records
    }

    /// Gives each history a gap up to now, because a node may have lost its records since `since_ms`. Without a replica, it
    /// has lost all.
    pub(in crate::broker) fn mark_gap(&self, lacks_replica: bool, since_ms: u64) {
        let (now, since) = (self.now(), since_ms.saturating_mul(1000));
        let (ended, after) = match lacks_replica {
            true => (RECORDS_LOST_MARKER, 1),
            // A time in the future comes from a wrong clock, and tells nothing.
            false => (RECORDS_POSSIBLY_LOST_MARKER, if since < now { since.max(1) } else { 1 }),
        };
        for history in self.router.histories().iter() {
            let part = HistoryTrackPages::begin(&history.config.name, 0, 0);
            self.context
                .with_groups(|it| it.import_page(&part, HistoryPage::tombstone_after(after, ended), now));
        }
    }

    /// Deletes the records beyond `max_age` and `max_bytes`. Called periodically, once the configuration is known.
    pub(in crate::broker) fn delete_records_past_retention(&self) {
        self.repair_wrong_timestamps();
        let (mut parts, now, mut turn) = (self.parts(), self.now(), 0..DELETED_HISTORY_PAGES_PER_TICK);
        if parts.is_empty() {
            return;
        }
        self.context.with_groups(|it| it.join_pages_of_ended_recordings());
        self.report_damaged_records();
        parts.sort_by_key(|part| part.oldest);
        // `max_bytes` applies per recording node. If records taken over displaced a node's own, a restart would halve a
        // history.
        let mut bytes: BTreeMap<(&str, u64), usize> = BTreeMap::new();
        let named = || parts.iter().map(|sized| (sized, &sized.key));
        named().for_each(|(sized, part)| {
            *bytes.entry((&part.history, part.recorder)).or_default() += sized.bytes
        });
        let mut undeclared = std::mem::take(&mut self.reprieves.lock().undeclared);
        undeclared.retain(|name, _| {
            self.router.history(name).is_none() && parts.iter().any(|it| it.key.history == *name)
        });
        for (sized, part) in named() {
            let mut undeclared_for =
                || clock::since(*undeclared.entry(part.history.clone()).or_insert_with(clock::now));
            let (max_age, max_bytes) =
                match self.router.history(&part.history).map(|it| self.retention(&it.config)) {
                    Some(limits) => (limits.max_age.as_micros() as u64, limits.max_bytes),
                    // Keep a removed history's records for a while: it may be declared again, with any `max_age`.
                    None if undeclared_for() < Duration::from_micros(HISTORY_EXTRA_RETENTION_US) => continue,
                    None => (0, 0),
                };
            let (mut oldest, bytes) =
                (sized.oldest, bytes.entry((&part.history, part.recorder)).or_default());
            while oldest.is_some_and(|last| last.saturating_add(max_age) < now || *bytes > max_bytes)
                && turn.next().is_some()
            {
                let ended = oldest.map_or(now, |last| last.saturating_add(max_age).min(now));
                let freed;
                (freed, oldest) = self.end_oldest_page(&sized.key, ended);
                *bytes = bytes.saturating_sub(freed);
            }
            if oldest.is_none() && sized.stamps.1.saturating_add(max_age + HISTORY_EXTRA_RETENTION_US) < now {
                self.context.with_groups(|it| it.drop_lone_history_tombstone(&sized.key));
            }
        }
        self.reprieves.lock().undeclared = undeclared;
    }

    /// Returns about the number of records that each history has on this node.
    pub(in crate::broker) fn counts(&self) -> BTreeMap<Arc<str>, u64> {
        let mut counts = BTreeMap::new();
        self.context.with_groups(|it| {
            it.parts().for_each(|(part, _)| {
                *counts.entry(part.history.clone()).or_default() += it.estimate_records(part)
            })
        });
        counts
    }

    /// Returns the sizes of the histories that have records on this node, by name.
    pub fn sizes(&self) -> BTreeMap<String, HistorySize> {
        let mut sizes: BTreeMap<String, HistorySize> = BTreeMap::new();
        for HistoryPartSize { key, bytes, stamps: (from, to), .. } in
            self.parts().into_iter().filter(|it| it.oldest.is_some())
        {
            let size = sizes.entry(key.history.to_string()).or_default();
            size.bytes += bytes;
            size.stamps = Some(size.stamps.map_or((from, to), |all| (all.0.min(from), all.1.max(to))));
        }
        sizes
    }

    pub(super) fn parts(&self) -> Vec<HistoryPartSize> {
        self.context.with_groups(|backlogs| {
            backlogs.close_pages();
            let sized = backlogs.parts().filter_map(|(key, backlog)| {
                let (oldest, stamps) =
                    (backlogs.oldest_page(key).map(|it| it.last), backlogs.history_time_range(key)?);
                Some(HistoryPartSize { key: key.clone(), bytes: backlog.bytes(), oldest, stamps })
            });
            sized.collect()
        })
    }

    /// Deletes the oldest page of records in `key`. Returns the bytes freed, and the last timestamp of the next page.
    pub(super) fn end_oldest_page(&self, key: &Arc<HistoryTrackPages>, ended: u64) -> (usize, Option<u64>) {
        self.context
            .with_groups(|it| (it.end_oldest_page(key, ended), it.oldest_page(key).map(|page| page.last)))
    }

    /// Reports the loss of history records whose block no node has, once for each block. Their pages stay listed, so
    /// that readers learn of the gap.
    fn report_damaged_records(&self) {
        let lost: BTreeSet<u64> = self.context.blocks.lost().into_iter().collect();
        let announced = std::mem::replace(&mut *self.announced.lock(), lost.clone());
        if lost.is_subset(&announced) {
            return;
        }
        self.context.with_groups(|backlogs| {
            let is_new =
                |block: Option<u64>| block.is_some_and(|it| lost.contains(&it) && !announced.contains(&it));
            for (part, _) in backlogs.parts() {
                let records = || CountedPublishIds::unnamed(backlogs.count_records(part, is_new));
                self.context.blocks.note_messages_removed(
                    BacklogRemovalReason::Loss(LossReason::Damage),
                    BacklogReceiver::History(&part.history),
                    records,
                );
            }
        });
    }
}
