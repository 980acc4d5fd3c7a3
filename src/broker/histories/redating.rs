//! Corrects the timestamps of history records that were made while the clock was wrong.
//!
//! For example, a node boots alone with its clock a year ahead, and records until other members correct its time. Those
//! records would sort after all others for a year. So they move to a new track (sequence of records), with timestamps
//! that are earlier by the correction. Likewise, the records of a node that has booted behind move forward, because a reader
//! that began meanwhile would skip them.

use std::sync::Arc;

use rumormq_storage::history::{HistoryTrackPages, NextPage};

use super::Histories;

/// The most pages (groups of history records) that get corrected timestamps in one call. Other periodic work waits
/// meanwhile.
const RESTAMPED_HISTORY_PAGES_PER_TICK: usize = 16;

/// The progress of moving history records with wrong timestamps to a new sequence with corrected timestamps.
pub(super) struct HistoryTimestampRepair {
    from: Arc<HistoryTrackPages>,
    to: HistoryTrackPages,
    /// The timestamp up to which the records in `from` have been moved.
    reached: u64,
}

impl Histories {
    /// Corrects the timestamps of some of the records that were made while the clock was wrong. Called periodically.
    pub(super) fn repair_wrong_timestamps(&self) {
        let mut redating = self.redating.lock();
        for _ in 0..RESTAMPED_HISTORY_PAGES_PER_TICK {
            *redating = redating.take().or_else(|| self.begin_timestamp_repair());
            let Some(HistoryTimestampRepair { from, to, reached }) = &mut *redating else { return };
            let (shift, now) = (to.born as i64 - from.born as i64, self.now());
            match self.read_page_after(from, *reached) {
                NextPage::Missing => return,
                NextPage::End => {
                    self.context.with_groups(|backlogs| backlogs.drop_lone_history_tombstone(from));
                    *redating = None;
                }
                NextPage::Page(page, last) => {
                    *reached = last;
                    self.context.with_groups(|backlogs| {
                        backlogs.import_page(to, page.shifted_by(shift), last.saturating_add_signed(shift));
                        if backlogs.oldest_page(from).is_some_and(|it| it.last == last) {
                            backlogs.end_oldest_page(from, now);
                        }
                        backlogs.drop_lone_history_tombstone(from);
                    });
                }
            }
            self.context.activity.note();
        }
    }

    fn begin_timestamp_repair(&self) -> Option<HistoryTimestampRepair> {
        let clock = &self.context.cluster()?.context.clock;
        let (earliest, was_behind, now) =
            (clock.earliest_credible_time_us(), clock.has_corrected_boot(), self.now());
        let (from, to) =
            self.context.with_groups(|backlogs| backlogs.take_misdated(earliest, was_behind, now))?;
        tracing::info!(
            history = &*from.history,
            seconds = (to.born as i64 - from.born as i64) / 1_000_000,
            "records that were made while the time was wrong get new timestamps"
        );
        Some(HistoryTimestampRepair { to, reached: from.born, from })
    }
}
