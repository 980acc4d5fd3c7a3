//! Ends the records that are too old, too many, or in the way of messages that are owed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::Histories;
use crate::backlog::{Exit, LossReason, Publishes, Receiver};
use crate::history::{AFTERLIFE, Part};
use crate::thin::{ThinCollect, ThinSort};
use crate::topic::SubscriptionFilter;

/// The most pages that end at a time. Other periodic work waits meanwhile.
const PAGES_A_TURN: usize = 2000;

/// The records of a history on this node.
#[derive(Clone, Copy, Debug, Default)]
pub struct HistorySize {
    /// Their bytes.
    pub bytes: usize,
    /// About the stamp of the oldest, and that of the newest.
    pub stamps: Option<(u64, u64)>,
}

/// A part, as of one moment.
struct SizedPart {
    key: Arc<SubscriptionFilter>,
    bytes: usize,
    /// The stamp with which its oldest page ends; `None` if it has only a tombstone.
    oldest: Option<u64>,
    /// The stamps between which it has records.
    stamps: (u64, u64),
}

impl Histories {
    /// Ends the records beyond `max_age` and `max_bytes`. Called periodically, once the configuration is known.
    pub(in crate::broker) fn end_old_records(&self) {
        let (mut parts, now, mut turn) = (self.parts(), self.now(), 0..PAGES_A_TURN);
        if parts.is_empty() {
            return;
        }
        self.context.with_groups(|it| it.join_pages_of_ended_tracks());
        self.announce_damage();
        parts.thin_sort_by_key(|part| part.oldest);
        // The records that a node has taken over must not displace its own, or a restart would halve a history.
        let mut bytes: BTreeMap<(&str, u64), usize> = BTreeMap::new();
        let named = || parts.iter().filter_map(|sized| Some((sized, Part::of(&sized.key)?)));
        named().for_each(|(sized, part)| {
            *bytes.entry((part.history, part.recorder)).or_default() += sized.bytes
        });
        for (sized, part) in named() {
            let history = self.router.history(part.history);
            let (max_age, max_bytes) = match &history {
                Some(history) => {
                    (history.config.max_age_us(), history.config.max_bytes.unwrap_or(usize::MAX))
                }
                // It may be declared again, with any `max_age`.
                None if sized.stamps.1.saturating_add(AFTERLIFE) < now => (0, 0),
                None => continue,
            };
            let (mut oldest, bytes) = (sized.oldest, bytes.entry((part.history, part.recorder)).or_default());
            while oldest.is_some_and(|last| last.saturating_add(max_age) < now || *bytes > max_bytes)
                && turn.next().is_some()
            {
                let ended = oldest.map_or(now, |last| last.saturating_add(max_age).min(now));
                let freed;
                (freed, oldest) = self.end_oldest_page(&sized.key, ended);
                *bytes = bytes.saturating_sub(freed);
            }
            if oldest.is_none() && sized.stamps.1.saturating_add(max_age + AFTERLIFE) < now {
                self.context.with_groups(|it| it.end_tombstone(&sized.key));
            }
        }
    }

    /// Ends the oldest records of all histories, until about this many bytes are free. Returns the bytes.
    pub(in crate::broker) fn give_way(&self, bytes: usize) -> usize {
        let (mut parts, now, mut freed) = (self.parts(), self.now(), 0);
        for _ in 0..PAGES_A_TURN {
            let oldest = parts.iter_mut().filter(|part| part.oldest.is_some()).min_by_key(|part| part.oldest);
            let Some(part) = oldest.filter(|_| freed < bytes) else { break };
            let (of_page, oldest) = self.end_oldest_page(&part.key, now);
            (part.oldest, freed) = (oldest, freed + of_page);
            let history = Part::of(&part.key).and_then(|part| self.router.history(part.history));
            if let Some(history) = history.filter(|it| it.counts.cut_at.swap(now, Relaxed) == 0) {
                tracing::warn!(
                    history = history.config.name,
                    "records end before their max_age, because the node's budget is nearly used up: raise backlog_disk or backlog_memory, or set max_bytes"
                );
            }
        }
        freed
    }

    /// Notes whether records fill the memory while they wait for the disk. No publisher waits for those with QoS 0, so they
    /// are dropped meanwhile.
    pub(in crate::broker) fn note_flood(&self, is_flooded: bool) {
        self.is_flooded.store(is_flooded, Relaxed);
    }

    /// Returns the sizes of the histories that have records on this node, by name.
    pub fn sizes(&self) -> BTreeMap<String, HistorySize> {
        let mut sizes: BTreeMap<String, HistorySize> = BTreeMap::new();
        for SizedPart { key, bytes, stamps: (from, to), .. } in
            self.parts().into_iter().filter(|it| it.oldest.is_some())
        {
            let Some(part) = Part::of(&key) else { continue };
            let size = sizes.entry(part.history.to_owned()).or_default();
            size.bytes += bytes;
            size.stamps = Some(size.stamps.map_or((from, to), |all| (all.0.min(from), all.1.max(to))));
        }
        sizes
    }

    fn parts(&self) -> Vec<SizedPart> {
        self.context.with_groups(|backlogs| {
            backlogs.close_pages();
            let sized = backlogs.parts().filter_map(|(key, backlog)| {
                let (oldest, stamps) =
                    (backlogs.oldest_page(key).map(|it| it.last), backlogs.stamps_of(key)?);
                Some(SizedPart { key: key.clone(), bytes: backlog.bytes(), oldest, stamps })
            });
            sized.collect()
        })
    }

    /// Returns the bytes that this frees, and the stamp with which the next page ends.
    fn end_oldest_page(&self, key: &Arc<SubscriptionFilter>, ended: u64) -> (usize, Option<u64>) {
        self.context
            .with_groups(|it| (it.end_oldest_page(key, ended), it.oldest_page(key).map(|page| page.last)))
    }

    /// A page whose block no node has stays in its place, so that readers learn of the gap.
    fn announce_damage(&self) {
        let lost: BTreeSet<u64> = self.context.blocks.lost().into_iter().collect_set();
        let announced = std::mem::replace(&mut *self.announced.lock(), lost.clone());
        if lost.is_subset(&announced) {
            return;
        }
        self.context.with_groups(|backlogs| {
            for (key, backlog) in backlogs.parts() {
                let blocks = backlog.runs().flat_map(|run| run.blocks()).map(|block| block.name());
                let pages = blocks.filter(|name| lost.contains(name) && !announced.contains(name)).count();
                let (exit, pages) = (Exit::Loss(LossReason::Damage), || Publishes::unnamed(pages as u64));
                self.context.blocks.note_exit(exit, Receiver::Group(key), pages);
            }
        });
    }
}
