//! Answers the queries of readers from the records on this node.

use rumormq_storage::history::{
    HistoryPage, HistoryScanAnswer, HistoryScanQuery, HistoryTrackPages, NextPage, RECORDS_LOST_MARKER, scan,
};

use super::Histories;
use crate::cluster::delivery::shared::StoredHistoryPage;

impl Histories {
    /// Answers a query from this node's history records. `is_far` means that the reader is in another site, so
    /// `local_topics` are withheld. Blocks the thread to read the disk.
    pub fn answer(&self, query: &HistoryScanQuery, is_far: bool) -> HistoryScanAnswer {
        let now = self.now();
        let keys: Vec<_> = self.context.with_groups(|backlogs| {
            backlogs.close_pages();
            let keys = backlogs.parts().map(|(key, _)| key);
            keys.filter(|part| *part.history == query.history).cloned().collect()
        });
        let max_age = self
            .router
            .history(&query.history)
            .map_or(0, |it| self.max_age_us(&it.config))
            .max(query.max_age);
        let query = &HistoryScanQuery { max_age, ..query.clone() };
        let page_after = |at: usize, stamp| self.read_page_after(&keys[at], stamp);
        let stays = |topic: &str| self.context.cluster().is_some_and(|it| it.context.site().is_local(topic));
        scan(query, &keys, now, page_after, is_far.then_some(&stays as &dyn Fn(&str) -> bool))
    }

    /// Reads the first page (group of history records) in `part` that ends after this timestamp. Blocks the thread.
    pub(super) fn read_page_after(&self, part: &HistoryTrackPages, stamp: u64) -> NextPage {
        match self.context.with_groups(|it| it.page_after(part, stamp)) {
            None => NextPage::End,
            Some(StoredHistoryPage { last, content: Ok(page), .. }) => NextPage::Page(page, last),
            Some(StoredHistoryPage { last, content: Err(run), .. }) => {
                match self.context.blocks.load_blocking(&run) {
                    None => NextPage::Missing,
                    Some(loaded) => NextPage::Page(
                        loaded
                            .first_payload()
                            .map_or_else(|| HistoryPage::tombstone(RECORDS_LOST_MARKER), HistoryPage),
                        last,
                    ),
                }
            }
        }
    }
}
