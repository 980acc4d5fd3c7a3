//! The backlogs that have the [pages](crate::history::Page) of histories. Nobody is owed these, so they are left out
//! wherever backlogs are counted or listed.
//!
//! A page has the stamp of its last record as its key. Each batch stores the records since the batch before as a small
//! page. Small pages are joined and sealed when they fill a block, so a run has one page however slowly they came.

use std::sync::Arc;

use super::NamedBacklogs;
use crate::backlog::{Backlog, Run};
use crate::cluster::host::GroupEntry;
use crate::history::ClosedPage;
use crate::history::{HistoryConfig, Page, Part};
use crate::machine::clock;
use crate::message::PublishId;
use crate::message::{ApplicationMessage, Message};

/// The most small pages of a part. A start reads them.
const SMALL_PAGES_MAX: usize = 1024;

/// A page of a backlog.
#[derive(Debug)]
pub struct StoredPage {
    /// The stamp of its last record.
    pub last: u64,
    /// The page, or a run that has nothing else.
    pub content: Result<Page, Run>,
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
        self.tracks.follow_time(clock::moved_us());
        if self.tracks.record((history, self.blocks.budget().run_bytes()), (recorder, now), client, message) {
            self.close_pages();
        }
    }

    /// Puts all new records into their backlogs.
    pub fn close_pages(&mut self) {
        for ClosedPage { part: key, page, last, page_bytes } in self.tracks.close() {
            self.insert_page(&key, page, last, 0);
            let is_full =
                |it: &Backlog<_>| it.loose_bytes() >= page_bytes || it.loose().len() >= SMALL_PAGES_MAX;
            if self.pages(&key).is_some_and(is_full) {
                self.join_pages(&key);
            }
        }
    }

    /// See [`Tracks::take_misdated`](crate::history::Tracks::take_misdated).
    pub fn take_misdated(&mut self, earliest: u64, now: u64) -> Option<(Arc<Part>, u64)> {
        self.tracks.follow_time(clock::moved_us());
        self.tracks.take_misdated(earliest, now).inspect(|_| self.close_pages())
    }

    /// Joins and seals the small pages of the parts that get no further ones.
    pub fn join_pages_of_ended_tracks(&mut self) {
        let has_small_pages =
            |it: &Backlog<GroupEntry>| it.loose().back().is_some_and(|last| is_small(it, last));
        let ended =
            self.parts().filter(|(key, backlog)| has_small_pages(backlog) && !self.tracks.writes(key));
        let keys: Vec<_> = ended.map(|(key, _)| key.clone()).collect();
        keys.iter().for_each(|key| self.join_pages(key));
    }

    /// A joined page has the place of its last small one. A keeper that has taken that over has had all of them.
    fn join_pages(&mut self, key: &Arc<Part>) {
        let (small, has_tombstone) = self.change_at(&key.into(), |backlog| {
            let sealed_through = backlog.runs().next_back().map_or(0, Run::last);
            let small =
                backlog.take_if(|entry| entry.place > sealed_through && page_of(entry).ended().is_none());
            let joined = small.chunk_by(|one, next| one.key == page_of(next).after()).map(|pages| {
                let (others, last) =
                    (pages[1..].iter().map(|it| &it.message.payload()[..]), &pages[pages.len() - 1]);
                GroupEntry::new(message_of(Page::joined(&page_of(&pages[0]), others)), last.key, last.place)
            });
            backlog.insert_loose(joined.collect());
            (small, tombstone_of(backlog).is_some())
        });
        self.seal_at(&key.into(), usize::from(has_tombstone));
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.replaced.extend(small);
        }
    }

    /// Appends a page that a backup has of a part, unless this node has it, or has had it.
    pub fn import_page(&mut self, part: &Part, page: Page, last: u64) {
        let later = self.parts().filter(|(key, _)| key.track == part.track);
        let is_here = later
            .filter_map(|(key, _)| self.page_after(key, last.saturating_sub(1)))
            .any(|it| it.last == last || it.content.is_ok_and(|page| page.ended().is_some()));
        // Each part of the backup has a backlog of its own, so its pages are in order.
        let key = Arc::new(Part { copy: !part.copy, ..part.clone() });
        if !is_here && self.page_after(&key, last).is_none() {
            self.insert_page(&key, page, last, 0);
        }
    }

    fn insert_page(&mut self, key: &Arc<Part>, page: Page, last: u64, place: u64) {
        self.insert_at(&key.into(), GroupEntry::new(message_of(page), last, place));
    }

    fn pages(&self, part: &Part) -> Option<&Backlog<GroupEntry>> {
        self.parts.get(part).map(|it| &it.backlog).filter(|it| !it.is_empty())
    }

    /// Returns the number of a part's records in the blocks that `counts` accepts. `None` stands for those in memory.
    pub fn count_records(&self, part: &Part, counts: impl Fn(Option<u64>) -> bool) -> u64 {
        let Some(pages) = self.pages(part) else { return 0 };
        let runs = pages.runs().filter(|run| run.blocks().iter().any(|it| counts(Some(it.name()))));
        // Release 0.1.2 has not counted the records of a page.
        let sealed = runs
            .flat_map(Run::stubs)
            .filter(|it| counts(Some(it.block_name())))
            .map(|it| it.publish.map_or(1, |it| it.number));
        sealed
            .chain(pages.loose().iter().filter(|_| counts(None)).map(|it| page_of(it).records() as u64))
            .sum()
    }

    /// Returns about the number of a part's records. Beyond a thousand runs, it goes by the newest.
    pub fn estimate_records(&self, part: &Part) -> u64 {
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
    pub fn parts(&self) -> impl Iterator<Item = (&Arc<Part>, &Backlog<GroupEntry>)> {
        self.parts.iter().map(|(key, group)| (key, &group.backlog)).filter(|(_, backlog)| !backlog.is_empty())
    }

    /// Returns the first page of a part that ends above this stamp.
    pub fn page_after(&self, key: &Part, stamp: u64) -> Option<StoredPage> {
        let backlog = self.pages(key)?;
        let loose = backlog.loose().get(backlog.loose().partition_point(|entry| entry.key <= stamp));
        let loose = loose.map(|it| StoredPage { last: it.key, content: Ok(page_of(it)), place: it.place });
        let sealed = backlog.first_run(|run| last_of(run.last_how()) > stamp).and_then(|run| {
            let stub = run.stubs().into_iter().find(|stub| last_of(&stub.how) > stamp)?;
            let alone =
                if run.count() == 1 { run.clone() } else { run.without(|it| it != stub.number).pop()? };
            Some(StoredPage { last: last_of(&stub.how), content: Err(alone), place: stub.number })
        });
        loose.into_iter().chain(sealed).min_by_key(|page| page.last)
    }

    /// Returns the stamps between which a part has records: that of its tombstone or of its birth, and its last one.
    pub fn stamps_of(&self, key: &Part) -> Option<(u64, u64)> {
        let backlog = self.pages(key)?;
        let sealed = backlog.runs().next_back().map(|run| last_of(run.last_how()));
        let last = sealed.max(backlog.loose().back().map(|entry| entry.key))?;
        Some((tombstone_of(backlog).unwrap_or(key.born), last))
    }

    /// Returns the oldest page of a part, other than its tombstone.
    pub fn oldest_page(&self, key: &Part) -> Option<StoredPage> {
        self.page_after(key, tombstone_of(self.pages(key)?).unwrap_or_default())
    }

    /// Ends that page at the time `now`. Returns the bytes that this frees, which are at least 1 if there was one.
    pub fn end_oldest_page(&mut self, key: &Arc<Part>, now: u64) -> usize {
        let Some(StoredPage { last, place, .. }) = self.oldest_page(key) else { return 0 };
        let bytes = |shares: &NamedBacklogs| shares.pages(key).map_or(0, Backlog::bytes);
        let (before, mut ended) = (bytes(self), Vec::new());
        self.change_at(&key.into(), |backlog| backlog.remove_through(place, |entry| ended.push(entry)));
        self.insert_page(key, Page::tombstone(now), last, place);
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.replaced.extend(ended);
        }
        before.saturating_sub(bytes(self)).max(1)
    }

    /// Removes a part that has nothing but its tombstone.
    pub fn end_tombstone(&mut self, key: &Arc<Part>) {
        if self.oldest_page(key).is_none() {
            self.change_at(&key.into(), |backlog| backlog.remove_through(u64::MAX - 1, drop));
        }
    }
}

/// The number in the name of the message is that of the records. A run has it, so it is known when the block is lost.
fn message_of(page: Page) -> Arc<Message> {
    let name = PublishId { origin: 0, number: page.records() as u64 };
    let mut message = Message::of_row(page.0, clock::now());
    message.publish = Some(name);
    Arc::new(message)
}

fn page_of(entry: &GroupEntry) -> Page {
    Page(entry.message.payload().clone())
}

/// Returns whether a page of a backlog is one that would be joined.
fn is_small(backlog: &Backlog<GroupEntry>, entry: &GroupEntry) -> bool {
    backlog.runs().next_back().is_none_or(|run| run.last() < entry.place) && page_of(entry).ended().is_none()
}

/// Returns the stamp of a part's tombstone.
fn tombstone_of(backlog: &Backlog<GroupEntry>) -> Option<u64> {
    backlog.loose().front().filter(|first| page_of(first).ended().is_some()).map(|first| first.key)
}

/// Returns the key of a page in a run.
fn last_of(how: &[u8]) -> u64 {
    how.try_into().map_or(0, u64::from_le_bytes)
}
