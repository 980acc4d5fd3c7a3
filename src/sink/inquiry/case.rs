//! A row that fails alone, and the searches for another row that passes.
//!
//! Each search begins right behind that row, because a failure in an earlier search may have been that of an outage.
//! Searches grow until one has tried all rows. Afterwards every second is short, every fourth is twice as long, and so on.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use super::RowSelection;
use crate::sink::writing::{WriteFailure, WriteFailureBlame};

/// The rows of a short search, and the most that a search tries in their order. Beyond them it asks the newest row.
const GOOD_ROW_SEARCH_ROW_LIMITS: (usize, usize) = (4, 1024);
/// The wait after a search is so many times as long as its requests take, up to [`GOOD_ROW_SEARCH_WAIT_MAX`].
const GOOD_ROW_SEARCH_WAIT_FACTOR: u32 = 50;
/// The longest wait for a search.
pub(super) const GOOD_ROW_SEARCH_WAIT_MAX: Duration = Duration::from_secs(300);

/// The oldest row of a backlog, which has failed alone.
pub(super) struct FailedRow {
    pub place: u64,
    /// Its last failure, and the number of all.
    pub failure: WriteFailure,
    pub failures: u32,
    /// Whether other rows of a batch that has failed with it have passed since.
    pub has_outlasted_others: bool,
    /// The number of searches that have ended.
    pub searches: u32,
    /// The time of the fastest request from the last search on. A single slow answer says little about the next.
    pace: Duration,
    /// The beginning of the wait for the next search, and its length in multiples of `pace`.
    wait: (Instant, u32),
    /// The most rows that a search has tried.
    reach: usize,
    /// Whether a search that was not short has found no further row to try.
    has_tried_all: bool,
}

/// One pass over the rows behind that of a [`FailedRow`], one row at a time.
pub(super) struct GoodRowSearch {
    /// The next row is the first behind this place.
    after: u64,
    /// The number of rows that were tried, and the most.
    tried: usize,
    rows: usize,
    /// The places of the case's row and of the later ones that have failed in this search, in order.
    suspects: VecDeque<u64>,
}

impl FailedRow {
    /// Opens a case. If `is_wary`, the first search waits, too.
    pub fn new(
        place: u64,
        failure: WriteFailure,
        has_outlasted_others: bool,
        is_wary: bool,
        now: Instant,
    ) -> FailedRow {
        FailedRow {
            place,
            failure,
            failures: 0,
            has_outlasted_others,
            searches: 0,
            pace: Duration::MAX,
            wait: (now, if is_wary { GOOD_ROW_SEARCH_WAIT_FACTOR / 2 } else { 0 }),
            reach: 0,
            has_tried_all: false,
        }
    }

    /// Handles the time that a request with one row has taken.
    pub fn handle_request(&mut self, took: Duration) {
        self.pace = self.pace.min(took);
    }

    pub fn is_search_due(&self, now: Instant) -> bool {
        now >= self.wait.0 + GOOD_ROW_SEARCH_WAIT_MAX.min(self.pace.saturating_mul(self.wait.1))
    }

    /// Begins a search after a request that took this time. Bad rows come in runs: `last_run` is the length of the last.
    pub fn begin_search(&mut self, last_run: usize, took: Duration) -> GoodRowSearch {
        let affordable = GOOD_ROW_SEARCH_WAIT_MAX.as_nanos()
            / (self.pace.as_nanos() * u128::from(GOOD_ROW_SEARCH_WAIT_FACTOR)).max(1);
        let affordable = usize::try_from(affordable).unwrap_or(usize::MAX);
        let grown =
            (2 * self.reach.max(last_run)).clamp(GOOD_ROW_SEARCH_ROW_LIMITS.0, GOOD_ROW_SEARCH_ROW_LIMITS.1);
        let rows = if self.is_full_search_immediate() {
            GOOD_ROW_SEARCH_ROW_LIMITS.1
        } else if !self.has_tried_all && (grown <= affordable || self.searches == 0) {
            grown
        } else {
            let doublings = (self.searches + 1).trailing_zeros().min(GOOD_ROW_SEARCH_ROW_LIMITS.1.ilog2());
            GOOD_ROW_SEARCH_ROW_LIMITS.1.min(affordable.clamp(1, GOOD_ROW_SEARCH_ROW_LIMITS.0) << doublings)
        };
        self.pace = took;
        GoodRowSearch { after: self.place, tried: 0, rows, suspects: [self.place].into() }
    }

    /// Ends a search in which no row has passed.
    pub fn end_search(&mut self, search: &GoodRowSearch, now: Instant) {
        let requests = if self.is_full_search_immediate() { 0 } else { search.tried as u32 };
        self.wait = (now, requests * GOOD_ROW_SEARCH_WAIT_FACTOR);
        self.has_tried_all |= search.tried > GOOD_ROW_SEARCH_ROW_LIMITS.0 && search.tried != search.rows;
        (self.searches, self.reach) = (self.searches + 1, self.reach.max(search.tried));
    }

    /// Returns whether a later row was tried.
    pub fn has_tried_later_row(&self) -> bool {
        self.reach > 0
    }

    /// Returns whether a search tries all rows and needs no wait. It does once, if the answer calls the row bad.
    fn is_full_search_immediate(&self) -> bool {
        self.failure.blame >= WriteFailureBlame::Request && !self.has_tried_all
    }
}

impl GoodRowSearch {
    pub fn poll_request(&self) -> RowSelection {
        if self.tried < GOOD_ROW_SEARCH_ROW_LIMITS.1 {
            RowSelection::After(self.after)
        } else {
            RowSelection::Newest
        }
    }

    /// Returns whether the search is at the row right behind that of the case.
    pub fn is_right_after_failed_row(&self) -> bool {
        self.tried == 0
    }

    /// Handles a row that has failed, or has shown nothing. Returns whether the search goes on.
    pub fn handle_row(&mut self, place: u64, has_failed: bool) -> bool {
        self.suspects.extend(has_failed.then_some(place));
        (self.tried, self.after) = (self.tried + 1, place);
        self.tried < self.rows || self.tried == GOOD_ROW_SEARCH_ROW_LIMITS.1
    }

    /// Returns the places of the rows before this place that have failed alone.
    pub fn suspects_before(mut self, place: u64) -> VecDeque<u64> {
        self.suspects.retain(|suspect| *suspect < place);
        self.suspects
    }
}
