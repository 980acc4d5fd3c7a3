//! A row that fails alone, and the search for another row that passes.

use std::time::Instant;

use super::Request;
use crate::sink::writing::Failure;

/// The most rows that a case tries in their order. Beyond them it asks the newest row of the backlog.
pub(super) const TRIED_MAX: usize = 1024;
/// The rows behind the first that each search tries again. They may have failed in an outage that has ended.
const RECHECKS: usize = 2;

/// The oldest row of a backlog, which has failed alone.
pub(super) struct Case {
    pub place: u64,
    /// Its last failure, and the number of all.
    pub failure: Failure,
    pub failures: u32,
    /// Whether other rows of a batch that has failed with it have passed since.
    pub has_outlasted_others: bool,
    /// The number of searches that have ended, and the earliest time of the next.
    pub searches: u32,
    pub next_search: Instant,
    /// The places of this row and of later ones that have failed alone, in order.
    suspects: Vec<u64>,
    /// The number of later rows that were tried, and the place of the last.
    tried: usize,
    last_tried: u64,
}

/// One pass over the rows behind that of a [`Case`], one row at a time.
pub(super) struct Search {
    pub began: Instant,
    /// The next row is the first behind this place.
    after: u64,
    /// The rows that may still be tried: again, and for the first time.
    rechecks: usize,
    new_rows: usize,
}

impl Case {
    pub fn new(place: u64, failure: Failure, has_outlasted_others: bool, next_search: Instant) -> Case {
        let suspects = vec![place];
        Case {
            place,
            failure,
            failures: 0,
            has_outlasted_others,
            searches: 0,
            next_search,
            suspects,
            tried: 0,
            last_tried: place,
        }
    }

    /// Returns a search that tries up to this number of rows for the first time.
    pub fn search(&self, new_rows: usize, now: Instant) -> Search {
        Search { began: now, after: self.place, rechecks: RECHECKS, new_rows }
    }

    /// Returns whether a later row was tried.
    pub fn has_others(&self) -> bool {
        self.tried > 0
    }

    /// Returns the places of the rows before this place that have failed alone.
    pub fn suspects_before(&self, place: u64) -> impl Iterator<Item = u64> {
        self.suspects.iter().copied().take_while(move |suspect| *suspect < place)
    }
}

impl Search {
    pub fn poll_request(&self, case: &Case) -> Request {
        match self.after >= case.last_tried && case.tried >= TRIED_MAX {
            true => Request::Newest,
            false => Request::After(self.after),
        }
    }

    /// Returns whether the search is at the row right behind that of the case.
    pub fn is_at_neighbour(&self, case: &Case) -> bool {
        self.after == case.place
    }

    /// Handles a row that has failed, or has shown nothing. Returns whether the search goes on.
    pub fn handle_row(&mut self, case: &mut Case, place: u64, has_failed: bool) -> bool {
        if self.poll_request(case) == Request::Newest {
            return false;
        }
        if place <= case.last_tried {
            self.rechecks = self.rechecks.saturating_sub(1);
            self.after = if self.rechecks > 0 { place } else { case.last_tried };
            return true;
        }
        case.suspects.extend(has_failed.then_some(place));
        (case.tried, case.last_tried, self.after) = (case.tried + 1, place, place);
        self.new_rows = self.new_rows.saturating_sub(1);
        self.new_rows > 0 || case.tried == TRIED_MAX
    }
}
