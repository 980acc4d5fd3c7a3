//! The backlogs that have the [pages](rumormq_storage::history::HistoryPage) of histories. No receiver waits for pages, so they are left
//! out wherever backlogs are counted or listed.
//!
//! A page's key is the timestamp of its last record. Each batch stores the new records as a small page. Small pages are
//! joined and moved into a block when they fill one, so a run has one page however slowly the records came.

use std::sync::Arc;

use rumormq_machine::clock;
use rumormq_mqtt::message::{ApplicationMessage, Message, PublishId};
use rumormq_storage::backlog::{Backlog, MessageRun};
use rumormq_storage::history::{ClosedHistoryPage, HistoryConfig, HistoryPage, HistoryTrackPages};

use super::NamedBacklogs;
use crate::cluster::host::GroupBacklogEntry;

/// The number of small pages in a history's backlog at which they are joined. A restart has to read all small pages.
const SMALL_HISTORY_PAGES_MAX: usize = 1024;

/// A page of a history's records, as found in a backlog.
#[derive(Debug)]
pub struct StoredHistoryPage {
    /// The timestamp of the page's last record.
    pub last: u64,
    /// The page if it is in memory, or else a run from which only this page can be loaded.
    pub content: Result<HistoryPage, MessageRun>,
    place: u64,
}

impl NamedBacklogs {
    /// Records a publish at the time `now`, on the node whose name has the checksum `recorder`. The next batch stores it.
    pub fn record(
        &mut self,
        history: &HistoryConfig,
        (recorder, now): (impl FnOnce() -> u64, u64),
        client: &str,
        message: &ApplicationMessage<'_>,
    ) {
        self.tracks.handle_time_shift(clock::moved_us());
        if self.tracks.record(
            (history, self.blocks.budget().bytes_per_message_run()),
            (recorder, now),
            client,
            message,
        ) {
            self.close_pages();
        }
    }

    /// Closes the open pages of all histories, and appends them to their backlogs.
    pub fn close_pages(&mut self) {
        for ClosedHistoryPage { part: key, page, last, page_bytes } in self.tracks.close() {
            self.insert_page(&key, page, last, 0);
            let is_full = |it: &Backlog<_>| {
                it.loose_bytes() >= page_bytes || it.loose().len() >= SMALL_HISTORY_PAGES_MAX
            };
            if self.pages(&key).is_some_and(is_full) {
                self.join_pages(&key);
            }
        }
    }

    /// Takes a history's track whose records lie in the future since the clock was set back, with the microseconds by
    /// which it is ahead. See [`HistoryTracks::take_misdated`](rumormq_storage::history::HistoryTracks::take_misdated).
    pub fn take_misdated(
        &mut self,
        earliest: u64,
        was_behind: bool,
        now: u64,
    ) -> Option<(Arc<HistoryTrackPages>, HistoryTrackPages)> {
        self.tracks.handle_time_shift(clock::moved_us());
        self.tracks.take_misdated(earliest, was_behind, now).inspect(|_| self.close_pages())
    }

    /// Joins the small pages of the history backlogs that get no further records, and moves them into blocks.
    pub fn join_pages_of_ended_recordings(&mut self) {
        let has_small_pages = |it: &Backlog<GroupBacklogEntry>| {
            it.loose().back().is_some_and(|last| is_unjoined_history_page(it, last))
        };
        let ended =
            self.parts().filter(|(key, backlog)| has_small_pages(backlog) && !self.tracks.writes(key));
        let keys: Vec<_> = ended.map(|(key, _)| key.clone()).collect();
        keys.iter().for_each(|key| self.join_pages(key));
    }

    /// Joins consecutive small pages of a history's backlog, and moves them into a block. A joined page gets the
    /// position of its last small page: a keeper that has taken over that position has had all of them.
    fn join_pages(&mut self, key: &Arc<HistoryTrackPages>) {
        let (small, has_tombstone) = self.change_backlog_entries(&key.into(), |backlog| {
            let sealed_through = backlog.runs().next_back().map_or(0, MessageRun::last);
            let small =
                backlog.take_if(|entry| entry.place > sealed_through && page_of(entry).ended().is_none());
            let joined = small.chunk_by(|one, next| one.key == page_of(next).after()).map(|pages| {
                let (others, last) =
                    (pages[1..].iter().map(|it| &it.message.payload()[..]), &pages[pages.len() - 1]);
                GroupBacklogEntry::new(
                    wrap_page_in_message(HistoryPage::joined(&page_of(&pages[0]), others)),
                    last.key,
                    last.place,
                )
            });
            backlog.insert_in_memory(joined.collect());
            (small, history_deleted_up_to(backlog).is_some())
        });
        self.seal_backlog_into_blocks(&key.into(), usize::from(has_tombstone));
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.replaced.extend(small);
        }
    }

    /// Appends a page of a history from a backup, unless this node has the page or has already deleted it.
    pub fn import_page(&mut self, part: &HistoryTrackPages, page: HistoryPage, last: u64) {
        let later = self.parts().filter(|(key, _)| key.track == part.track);
        let is_here = later
            .filter_map(|(key, _)| self.page_after(key, last.saturating_sub(1)))
            .any(|it| it.last == last || it.content.is_ok_and(|page| page.ended().is_some()));
        // Each history backlog in the backup is imported into a separate backlog, so that its pages stay in order.
        let key = Arc::new(HistoryTrackPages { copy: !part.copy, ..part.clone() });
        if !is_here && self.page_after(&key, last).is_none() {
            self.insert_page(&key, page, last, 0);
        }
    }

    fn insert_page(&mut self, key: &Arc<HistoryTrackPages>, page: HistoryPage, last: u64, place: u64) {
        self.insert_at(&key.into(), GroupBacklogEntry::new(wrap_page_in_message(page), last, place));
    }

    fn pages(&self, part: &HistoryTrackPages) -> Option<&Backlog<GroupBacklogEntry>> {
        self.parts.get(part).map(|it| &it.backlog).filter(|it| !it.is_empty())
    }

    /// Returns how many records of a history's backlog are in the blocks that `counts` accepts. `counts(None)` decides
    /// about the records in memory.
    pub fn count_records(&self, part: &HistoryTrackPages, counts: impl Fn(Option<u64>) -> bool) -> u64 {
        let Some(pages) = self.pages(part) else { return 0 };
        let runs = pages.runs().filter(|run| run.blocks().iter().any(|it| counts(Some(it.name()))));
        // Pages from release 0.1.2 have no count of their records, and count as one record each.
        let sealed = runs
            .flat_map(MessageRun::stubs)
            .filter(|it| counts(Some(it.block_name())))
            .map(|it| it.publish.map_or(1, |it| it.number));
        sealed
            .chain(pages.loose().iter().filter(|_| counts(None)).map(|it| page_of(it).records() as u64))
            .sum()
    }

    /// Estimates the number of records in a history's backlog. A long backlog is extrapolated from its newest thousand
    /// runs.
    pub fn estimate_records(&self, part: &HistoryTrackPages) -> u64 {
        let Some(pages) = self.pages(part) else { return 0 };
        let sealed = pages
            .runs()
            .rev()
            .take(1000)
            .map(|run| (run.count(), run.publishes().flat_map(|it| it.2).sum::<u64>()));
        let counted = sealed.chain(pages.loose().iter().map(|it| (1, page_of(it).records() as u64)));
        let (read, records) = counted.fold((0, 0), |sum, it| (sum.0 + it.0, sum.1 + it.1));
        records.saturating_mul(pages.len() as u64) / read.max(1) as u64
    }

    /// Returns the backlogs of all histories that are not empty.
    pub fn parts(&self) -> impl Iterator<Item = (&Arc<HistoryTrackPages>, &Backlog<GroupBacklogEntry>)> {
        self.parts.iter().map(|(key, group)| (key, &group.backlog)).filter(|(_, backlog)| !backlog.is_empty())
    }

    /// Returns the first page of a history's backlog whose last record is later than `stamp`.
    pub fn page_after(&self, key: &HistoryTrackPages, stamp: u64) -> Option<StoredHistoryPage> {
        let backlog = self.pages(key)?;
        let loose = backlog.loose().get(backlog.loose().partition_point(|entry| entry.key <= stamp));
        let loose =
            loose.map(|it| StoredHistoryPage { last: it.key, content: Ok(page_of(it)), place: it.place });
        let sealed = backlog
            .first_run(|run| decode_last_record_stamp(run.last_encoded_delivery()) > stamp)
            .and_then(|run| {
                let stub =
                    run.stubs().into_iter().find(|stub| decode_last_record_stamp(&stub.how) > stamp)?;
                let alone =
                    if run.count() == 1 { run.clone() } else { run.without(|it| it != stub.number).pop()? };
                Some(StoredHistoryPage {
                    last: decode_last_record_stamp(&stub.how),
                    content: Err(alone),
                    place: stub.number,
                })
            });
        loose.into_iter().chain(sealed).min_by_key(|page| page.last)
    }

    /// Returns the timestamps between which a history's backlog has records: from the last deleted record, or the start
    /// of the recording, to the newest record.
    pub fn history_time_range(&self, key: &HistoryTrackPages) -> Option<(u64, u64)> {
        let backlog = self.pages(key)?;
        let sealed =
            backlog.runs().next_back().map(|run| decode_last_record_stamp(run.last_encoded_delivery()));
        let last = sealed.max(backlog.loose().back().map(|entry| entry.key))?;
        Some((history_deleted_up_to(backlog).unwrap_or(key.born), last))
    }

    /// Returns the oldest page of a history's backlog, other than the tombstone that stands for deleted records.
    pub fn oldest_page(&self, key: &HistoryTrackPages) -> Option<StoredHistoryPage> {
        self.page_after(key, history_deleted_up_to(self.pages(key)?).unwrap_or_default())
    }

    /// Replaces the oldest page of a history's backlog by a tombstone dated `now`. Returns the freed bytes, which are
    /// at least 1 if there was a page.
    pub fn end_oldest_page(&mut self, key: &Arc<HistoryTrackPages>, now: u64) -> usize {
        let Some(StoredHistoryPage { last, place, .. }) = self.oldest_page(key) else { return 0 };
        let bytes = |shares: &NamedBacklogs| shares.pages(key).map_or(0, Backlog::bytes);
        let (before, mut ended) = (bytes(self), Vec::new());
        self.change_backlog_entries(&key.into(), |backlog| {
            backlog.remove_through(place, |entry| ended.push(entry))
        });
        self.insert_page(key, HistoryPage::tombstone(now), last, place);
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.replaced.extend(ended);
        }
        before.saturating_sub(bytes(self)).max(1)
    }

    /// Empties a history's backlog that has only the tombstone of its deleted records left.
    pub fn drop_lone_history_tombstone(&mut self, key: &Arc<HistoryTrackPages>) {
        if self.oldest_page(key).is_none() {
            self.change_backlog_entries(&key.into(), |backlog| backlog.remove_through(u64::MAX - 1, drop));
        }
    }
}

/// Wraps a page in a message whose publish number is the count of its records. That number is stored outside the block,
/// so the count is known even if the block is lost.
fn wrap_page_in_message(page: HistoryPage) -> Arc<Message> {
    let name = PublishId { origin: 0, number: page.records() as u64 };
    let mut message = Message::from_sink_row(page.0, clock::now());
    message.publish = Some(name);
    Arc::new(message)
}

fn page_of(entry: &GroupBacklogEntry) -> HistoryPage {
    HistoryPage(entry.message.payload().clone())
}

/// Returns whether a page is still to be joined with others: it is newer than all pages in blocks, and is no tombstone.
fn is_unjoined_history_page(backlog: &Backlog<GroupBacklogEntry>, entry: &GroupBacklogEntry) -> bool {
    backlog.runs().next_back().is_none_or(|run| run.last() < entry.place) && page_of(entry).ended().is_none()
}

/// Returns the timestamp up to which the records of a history's backlog were deleted, if any were.
fn history_deleted_up_to(backlog: &Backlog<GroupBacklogEntry>) -> Option<u64> {
    backlog.loose().front().filter(|first| page_of(first).ended().is_some()).map(|first| first.key)
}

/// Decodes the timestamp of a page's last record from the metadata that is kept while the page is in a block.
fn decode_last_record_stamp(how: &[u8]) -> u64 {
    how.try_into().map_or(0, u64::from_le_bytes)
}
