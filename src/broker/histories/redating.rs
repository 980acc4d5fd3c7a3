//! Corrects the timestamps of history records that were made while the clock was ahead.
//!
//! For example, a node boots alone with its clock a year ahead, and records until other members correct its time. Those
//! records would sort after all others for a year. So they move to a new track (sequence of records), with timestamps
//! that are earlier by the correction.

use std::sync::Arc;

use super::Histories;
use crate::history::{HistoryTrackPages, NextPage};

/// The most pages (groups of history records) that get corrected timestamps in one call. Other periodic work waits
/// meanwhile.
const RESTAMPED_HISTORY_PAGES_PER_TICK: usize = 16;

/// The progress of moving history records with timestamps in the future to a new sequence with corrected timestamps.
pub(super) struct HistoryTimestampRepair {
    from: Arc<HistoryTrackPages>,
    to: HistoryTrackPages,
    /// The timestamp up to which the records in `from` have been moved.
    reached: u64,
}

impl Histories {
    /// Corrects the timestamps of some of the records that were made while the clock was ahead. Called periodically.
    pub(super) fn repair_future_timestamps(&self) {
        let mut redating = self.redating.lock();
        for _ in 0..RESTAMPED_HISTORY_PAGES_PER_TICK {
            *redating = redating.take().or_else(|| self.begin_timestamp_repair());
            let Some(HistoryTimestampRepair { from, to, reached }) = &mut *redating else { return };
            let (shift, now) = (from.born - to.born, self.now());
            match self.read_page_after(from, *reached) {
                NextPage::Missing => return,
                NextPage::End => {
                    self.context.with_groups(|backlogs| backlogs.drop_lone_history_tombstone(from));
                    *redating = None;
                }
                NextPage::Page(page, last) => {
                    *reached = last;
                    self.context.with_groups(|backlogs| {
                        backlogs.import_page(to, page.earlier_by(shift), last - shift);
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
        let (earliest, now) = (self.context.cluster()?.context.clock.earliest_credible_time_us(), self.now());
        let (from, shift) = self.context.with_groups(|backlogs| backlogs.take_misdated(earliest, now))?;
        tracing::info!(
            history = &*from.history,
            seconds = shift / 1_000_000,
            "records that were made while the time was ahead get earlier timestamps"
        );
        Some(HistoryTimestampRepair {
            to: HistoryTrackPages::begin(&from.history, from.recorder, from.born - shift),
            reached: from.born,
            from,
        })
    }
}
