//! Decides which rows a sink sends next, and whether a row or the target is at fault for a failure. It is the one place
//! for that, for all targets. This module is pure.
//!
//! **A row is at fault if it fails alone both before and after another row passes.** If all rows fail alike, they wait.
//! The [`WriteFailureBlame`] of an answer only says how much evidence is needed.
//!
//! | phase | sends | until |
//! |---|---|---|
//! | `Flowing` | batches | one fails |
//! | `Halving` | the first half of the rows that have failed together | one fails alone |
//! | `Repeating` | that row, with growing pauses | it passes, or a search is due |
//! | `Searching` | later rows, one at a time and in order | one passes: the witness |
//! | `Confirming` | the rows that have failed before the witness | each has failed again, and is a dead letter |
//!
//! A witness overtakes only rows that do not arrive, unless the target recovers during a search. No sink can tell that
//! from a bad row beforehand. So searches take a small share of an outage, and such a witness is sent again in its place.

mod batch_size;
mod case;
#[cfg(test)]
mod tests;

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use rumormq_machine::sensitive::Sensitive;
use rumormq_machine::suspicion::{CHEAP_RETRY_BACKOFF, ItemFailureCount};

use self::batch_size::{SUSPECTED_BATCH_TIMEOUT_MIN, SinkBatchRowLimit};
use self::case::{FailedRow, GoodRowSearch};
use super::writing::{TargetUnavailable, WriteAttemptOutcome, WriteFailure, WriteFailureBlame, WritePurpose};

/// The longest pause that a target may ask for.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3600);
/// The pauses before the first search, if the answer does not call the row bad: the fewest, at first, and the most.
const PAUSES_BEFORE_GOOD_ROW_SEARCH: (u32, u32, u32) = (1, 3, 12);
/// The searches without any other row, after which a row is judged by itself. They take three seconds.
const EMPTY_GOOD_ROW_SEARCHES_MAX: u32 = 5;

/// The state of a sink's attempts. `poll_request` says what to send, and `handle_*` take the result.
pub(super) struct SinkRetryState {
    phase: SinkRetryPhase,
    size: SinkBatchRowLimit,
    /// The failures since a row has last left the backlog, after each of which the sink has paused.
    suspicion: ItemFailureCount,
    /// It grows when a row passes that has failed alone, and shrinks with each dead letter.
    patience: u32,
    /// The number of rows that the last witness has convicted. Bad rows come in runs.
    last_run: usize,
    credit: RowRejectionTrust,
    /// The place of a witness that the target has kept.
    written: Option<u64>,
}

enum SinkRetryPhase {
    Flowing,
    /// So many of the oldest rows have failed together.
    Halving {
        rows: usize,
        have_others_passed: bool,
    },
    Repeating(FailedRow),
    Searching(FailedRow, GoodRowSearch),
    /// The places of the suspects, and the failures of the first since the witness.
    Confirming {
        suspects: VecDeque<u64>,
        failures: u32,
    },
}

/// The weight of the target's word about a row that has no other row to be compared with.
enum RowRejectionTrust {
    Untried,
    /// The target has taken a row.
    Proven,
    /// The target has refused such a row for this reason, and has taken none since.
    Spent(Sensitive),
}

/// The rows to send.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RowSelection {
    /// Up to so many of the oldest rows.
    Oldest(usize),
    /// The first row behind this place, as evidence.
    After(u64),
    /// The newest row, as evidence.
    Newest,
}

/// The effects of an attempt.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct WriteAttemptEffects {
    /// The number of rows at the beginning of the attempt that leave the backlog.
    pub done: usize,
    /// The indexes of those that become dead letters, with the reasons.
    pub refused: Vec<(usize, Sensitive)>,
    /// The number of those that have changed nothing at the target.
    pub skipped: usize,
    /// The reason why the other rows wait.
    pub waiting_for: Option<Sensitive>,
    /// The time until the next request.
    pub pause: Duration,
}

/// The times of an attempt.
#[derive(Clone, Copy, Debug)]
pub(super) struct WriteAttemptTiming {
    pub took: Duration,
    /// The longest time for one request.
    pub timeout: Duration,
    pub now: Instant,
}

impl RowSelection {
    pub fn purpose(self) -> WritePurpose {
        if matches!(self, RowSelection::Oldest(_)) { WritePurpose::Write } else { WritePurpose::Evidence }
    }
}

impl Default for SinkRetryState {
    fn default() -> SinkRetryState {
        let (phase, size, credit) =
            (SinkRetryPhase::Flowing, SinkBatchRowLimit::UNLIMITED, RowRejectionTrust::Untried);
        SinkRetryState {
            phase,
            size,
            suspicion: ItemFailureCount::default(),
            patience: PAUSES_BEFORE_GOOD_ROW_SEARCH.1,
            last_run: 0,
            credit,
            written: None,
        }
    }
}

impl SinkRetryState {
    pub fn poll_request(&self) -> RowSelection {
        match &self.phase {
            SinkRetryPhase::Flowing if self.written.is_none() => RowSelection::Oldest(self.size.0),
            SinkRetryPhase::Halving { rows, .. } => RowSelection::Oldest((rows / 2).max(1)),
            SinkRetryPhase::Searching(_, search) => search.poll_request(),
            SinkRetryPhase::Flowing | SinkRetryPhase::Repeating(_) | SinkRetryPhase::Confirming { .. } => {
                RowSelection::Oldest(1)
            }
        }
    }

    /// Handles the place of the oldest row before it is sent. Returns a ruling if the target has that row already.
    pub fn handle_oldest(&mut self, place: u64) -> Option<WriteAttemptEffects> {
        let witness = self.written.take_if(|witness| *witness <= place)?;
        (witness == place).then(|| WriteAttemptEffects { done: 1, ..WriteAttemptEffects::default() })
    }

    /// Handles the attempt for the last request, whose rows are at these places.
    pub fn handle_attempt(
        &mut self,
        places: &[u64],
        attempt: WriteAttemptOutcome,
        timing: WriteAttemptTiming,
    ) -> WriteAttemptEffects {
        if attempt.has_passed() {
            self.credit = RowRejectionTrust::Proven;
        }
        match std::mem::replace(&mut self.phase, SinkRetryPhase::Flowing) {
            SinkRetryPhase::Searching(mut case, search) => {
                case.handle_request(timing.took);
                self.handle_later_row_attempt(case, search, places[0], attempt, timing.now)
            }
            phase => {
                if matches!(phase, SinkRetryPhase::Flowing) {
                    self.size.handle_attempt(
                        places.len(),
                        timing.took,
                        timing.timeout,
                        attempt.failure.as_ref(),
                    );
                }
                self.phase = if attempt.done > 0 {
                    self.phase_after_progress(phase, places[0], &attempt)
                } else {
                    phase
                };
                let WriteAttemptOutcome { done, refused, skipped, failure, .. } = attempt;
                let ruling = WriteAttemptEffects { done, refused, skipped, ..WriteAttemptEffects::default() };
                match failure {
                    Some(failure) => self.handle_failure(places[done], failure, ruling, timing),
                    None => ruling,
                }
            }
        }
    }

    /// Handles a request for evidence that has found no row. `waiting` is the number of rows in the backlog.
    pub fn handle_no_row(&mut self, waiting: usize, now: Instant) -> WriteAttemptEffects {
        let SinkRetryPhase::Searching(case, search) =
            std::mem::replace(&mut self.phase, SinkRetryPhase::Flowing)
        else {
            return WriteAttemptEffects::default();
        };
        let WriteFailure { blame, away, .. } = &case.failure;
        let is_credible = match &self.credit {
            RowRejectionTrust::Untried => *blame >= WriteFailureBlame::Data,
            RowRejectionTrust::Proven => *blame >= WriteFailureBlame::Request,
            RowRejectionTrust::Spent(reason) => {
                *blame >= WriteFailureBlame::Request && !case.failure.has_similar_reason(reason.reveal())
            }
        };
        // An outage may have begun after the earlier rows, so they only support an answer that calls the row bad.
        let is_settled = case.has_outlasted_others && *blame >= WriteFailureBlame::Request;
        if waiting == 1 && (is_settled || is_credible && case.searches >= EMPTY_GOOD_ROW_SEARCHES_MAX) {
            self.credit = RowRejectionTrust::Spent(away.reason.clone());
            return self.begin_retesting_suspects([case.place].into());
        }
        self.end_search(case, &search, now)
    }

    /// Returns the phase that follows when rows from this place on are done.
    fn phase_after_progress(
        &mut self,
        phase: SinkRetryPhase,
        place: u64,
        attempt: &WriteAttemptOutcome,
    ) -> SinkRetryPhase {
        self.suspicion = ItemFailureCount::default();
        match phase {
            SinkRetryPhase::Halving { rows, have_others_passed } if rows > attempt.done => {
                SinkRetryPhase::Halving {
                    rows: rows - attempt.done,
                    have_others_passed: have_others_passed || attempt.has_passed(),
                }
            }
            SinkRetryPhase::Confirming { ref suspects, .. }
                if suspects.front().is_some_and(|first| place < *first) =>
            {
                phase
            }
            // The failures of this row were the target's, and so may all others have been.
            SinkRetryPhase::Repeating(_) | SinkRetryPhase::Confirming { .. } => {
                (self.patience, self.last_run) =
                    (PAUSES_BEFORE_GOOD_ROW_SEARCH.2.min(self.patience + PAUSES_BEFORE_GOOD_ROW_SEARCH.1), 0);
                self.written = None;
                SinkRetryPhase::Flowing
            }
            _ => SinkRetryPhase::Flowing,
        }
    }

    /// Handles the failure of the rows from this place on, which are the oldest.
    fn handle_failure(
        &mut self,
        place: u64,
        failure: WriteFailure,
        mut ruling: WriteAttemptEffects,
        timing: WriteAttemptTiming,
    ) -> WriteAttemptEffects {
        let is_unclear = failure.blame <= WriteFailureBlame::Unclear;
        if failure.blame == WriteFailureBlame::Target {
            return self.wait(failure.away, ruling);
        }
        ruling.waiting_for =
            (is_unclear && timing.took >= SUSPECTED_BATCH_TIMEOUT_MIN).then(|| failure.away.reason.clone());
        let have_others_passed =
            matches!(self.phase, SinkRetryPhase::Halving { have_others_passed: true, .. });
        let mut case = match std::mem::replace(&mut self.phase, SinkRetryPhase::Flowing) {
            _ if failure.among > 1 => {
                self.phase = SinkRetryPhase::Halving { rows: failure.among, have_others_passed };
                return ruling;
            }
            SinkRetryPhase::Confirming { mut suspects, failures } if suspects.front() == Some(&place) => {
                if is_unclear && failures < 2 + 2 * self.patience {
                    self.phase = SinkRetryPhase::Confirming { suspects, failures: failures + 1 };
                    return ruling;
                }
                suspects.pop_front();
                self.begin_retesting_suspects(suspects);
                return self.dead_letter_next_row(failure, ruling);
            }
            phase if failure.blame == WriteFailureBlame::Row => {
                self.phase = if matches!(phase, SinkRetryPhase::Confirming { .. }) {
                    phase
                } else {
                    SinkRetryPhase::Flowing
                };
                return self.dead_letter_next_row(failure, ruling);
            }
            SinkRetryPhase::Repeating(mut case) if case.place == place => {
                case.failure = failure;
                case
            }
            _ => {
                let is_wary = is_unclear && self.patience > PAUSES_BEFORE_GOOD_ROW_SEARCH.0;
                FailedRow::new(place, failure, have_others_passed, is_wary, timing.now)
            }
        };
        case.handle_request(timing.took);
        case.failures += 1;
        // The row is sent twice between two pauses, in case that a balancer has one bad server among its two.
        let (is_second, is_patient) = (case.failures % 2 == 0, case.failures <= 2 * self.patience);
        if is_unclear && !is_second {
            self.phase = SinkRetryPhase::Repeating(case);
            return ruling;
        }
        if is_unclear && is_patient || !case.is_search_due(timing.now) {
            return self.repeat_later(case, ruling);
        }
        let search = case.begin_search(self.last_run, timing.took);
        self.phase = SinkRetryPhase::Searching(case, search);
        ruling
    }

    /// Handles the attempt with a later row, which is at this place.
    fn handle_later_row_attempt(
        &mut self,
        case: FailedRow,
        mut search: GoodRowSearch,
        place: u64,
        attempt: WriteAttemptOutcome,
        now: Instant,
    ) -> WriteAttemptEffects {
        let is_called_bad = case.failure.blame >= WriteFailureBlame::Request;
        // A row that the target skips has not met all that may be broken there.
        if attempt.has_passed() && (is_called_bad || attempt.skipped == 0) {
            let is_next = search.poll_request() != RowSelection::Newest;
            self.written = (is_next && !attempt.is_rehearsal).then_some(place);
            let suspects = search.suspects_before(place);
            self.last_run = suspects.len();
            return self.begin_retesting_suspects(suspects);
        }
        let has_failed = match attempt.failure {
            Some(failure) if failure.blame == WriteFailureBlame::Target => {
                self.phase = SinkRetryPhase::Repeating(case);
                return self.wait(failure.away, WriteAttemptEffects::default());
            }
            // The target calls two rows bad for two reasons, so it looks at them.
            Some(failure)
                if is_called_bad
                    && failure.blame >= WriteFailureBlame::Request
                    && search.is_right_after_failed_row()
                    && !failure.has_similar_reason(case.failure.away.reason.reveal()) =>
            {
                return self.begin_retesting_suspects([case.place].into());
            }
            failure => failure.is_some(),
        };
        if search.handle_row(place, has_failed) {
            self.phase = SinkRetryPhase::Searching(case, search);
            return WriteAttemptEffects::default();
        }
        self.end_search(case, &search, now)
    }

    fn end_search(
        &mut self,
        mut case: FailedRow,
        search: &GoodRowSearch,
        now: Instant,
    ) -> WriteAttemptEffects {
        case.end_search(search, now);
        self.repeat_later(case, WriteAttemptEffects::default())
    }

    fn repeat_later(&mut self, case: FailedRow, ruling: WriteAttemptEffects) -> WriteAttemptEffects {
        let remark = match (case.has_tried_later_row(), case.searches) {
            (true, _) => "; the next rows fail, too, so the target counts as at fault",
            (false, 1..) => "; the next row will show whether this row or the target is at fault",
            (false, 0) => "",
        };
        let away = TargetUnavailable::because(format!("{}{remark}", case.failure.away.reason.reveal()));
        self.phase = SinkRetryPhase::Repeating(case);
        self.wait(away, ruling)
    }

    fn begin_retesting_suspects(&mut self, suspects: VecDeque<u64>) -> WriteAttemptEffects {
        self.phase = if suspects.is_empty() {
            SinkRetryPhase::Flowing
        } else {
            SinkRetryPhase::Confirming { suspects, failures: 0 }
        };
        WriteAttemptEffects::default()
    }

    /// Makes a dead letter of the row behind those that are done.
    fn dead_letter_next_row(
        &mut self,
        failure: WriteFailure,
        mut ruling: WriteAttemptEffects,
    ) -> WriteAttemptEffects {
        (self.suspicion, self.patience) =
            (ItemFailureCount::default(), PAUSES_BEFORE_GOOD_ROW_SEARCH.0.max(self.patience - 1));
        ruling.refused.push((ruling.done, failure.away.reason));
        WriteAttemptEffects { done: ruling.done + 1, waiting_for: None, ..ruling }
    }

    fn wait(&mut self, away: TargetUnavailable, ruling: WriteAttemptEffects) -> WriteAttemptEffects {
        let pause =
            self.suspicion.handle_failure(0, CHEAP_RETRY_BACKOFF).max(away.retry_after.min(RETRY_AFTER_MAX));
        WriteAttemptEffects { waiting_for: Some(away.reason), pause, ..ruling }
    }
}
