//! Decides which rows a sink sends next, and whether a row or the target is at fault for a failure. It is the one place
//! for that, for all targets. This module is pure.
//!
//! **A row is at fault if it fails alone both before and after another row passes.** If all rows fail alike, they wait.
//! The [`Blame`] of an answer only says how much evidence is needed.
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

use self::batch_size::{BatchSize, SLOW_FAILURE};
use self::case::{Case, Search};
use super::writing::{Attempt, Away, Blame, Failure, Purpose};
use crate::sensitive::Sensitive;
use crate::suspicion::{SHORT_PAUSES, Suspicion};

/// The longest pause that a target may ask for.
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3600);
/// The pauses before the first search, if the answer does not call the row bad: the fewest, at first, and the most.
const PATIENCE: (u32, u32, u32) = (1, 3, 12);
/// The searches without any other row, after which a row is judged by itself. They take three seconds.
const LONE_SEARCHES: u32 = 5;

/// The state of a sink's attempts. `poll_request` says what to send, and `handle_*` take the result.
pub(super) struct Inquiry {
    phase: Phase,
    size: BatchSize,
    /// The failures since a row has last left the backlog, after each of which the sink has paused.
    suspicion: Suspicion,
    /// It grows when a row passes that has failed alone, and shrinks with each dead letter.
    patience: u32,
    /// The number of rows that the last witness has convicted. Bad rows come in runs.
    last_run: usize,
    credit: Credit,
    /// The place of a witness that the target has kept.
    written: Option<u64>,
}

enum Phase {
    Flowing,
    /// So many of the oldest rows have failed together.
    Halving {
        rows: usize,
        have_others_passed: bool,
    },
    Repeating(Case),
    Searching(Case, Search),
    /// The places of the suspects, and the failures of the first since the witness.
    Confirming {
        suspects: VecDeque<u64>,
        failures: u32,
    },
}

/// The weight of the target's word about a row that has no other row to be compared with.
enum Credit {
    Untried,
    /// The target has taken a row.
    Proven,
    /// The target has refused such a row for this reason, and has taken none since.
    Spent(Sensitive),
}

/// The rows to send.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Request {
    /// Up to so many of the oldest rows.
    Oldest(usize),
    /// The first row behind this place, as evidence.
    After(u64),
    /// The newest row, as evidence.
    Newest,
}

/// The effects of an attempt.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Ruling {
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
pub(super) struct Timing {
    pub took: Duration,
    /// The longest time for one request.
    pub timeout: Duration,
    pub now: Instant,
}

impl Request {
    pub fn purpose(self) -> Purpose {
        if matches!(self, Request::Oldest(_)) { Purpose::Write } else { Purpose::Evidence }
    }
}

impl Default for Inquiry {
    fn default() -> Inquiry {
        let (phase, size, credit) = (Phase::Flowing, BatchSize::UNLIMITED, Credit::Untried);
        Inquiry {
            phase,
            size,
            suspicion: Suspicion::default(),
            patience: PATIENCE.1,
            last_run: 0,
            credit,
            written: None,
        }
    }
}

impl Inquiry {
    pub fn poll_request(&self) -> Request {
        match &self.phase {
            Phase::Flowing if self.written.is_none() => Request::Oldest(self.size.0),
            Phase::Halving { rows, .. } => Request::Oldest((rows / 2).max(1)),
            Phase::Searching(_, search) => search.poll_request(),
            Phase::Flowing | Phase::Repeating(_) | Phase::Confirming { .. } => Request::Oldest(1),
        }
    }

    /// Handles the place of the oldest row before it is sent. Returns a ruling if the target has that row already.
    pub fn handle_oldest(&mut self, place: u64) -> Option<Ruling> {
        let witness = self.written.take_if(|witness| *witness <= place)?;
        (witness == place).then(|| Ruling { done: 1, ..Ruling::default() })
    }

    /// Handles the attempt for the last request, whose rows are at these places.
    pub fn handle_attempt(&mut self, places: &[u64], attempt: Attempt, timing: Timing) -> Ruling {
        if attempt.has_passed() {
            self.credit = Credit::Proven;
        }
        match std::mem::replace(&mut self.phase, Phase::Flowing) {
            Phase::Searching(mut case, search) => {
                case.handle_request(timing.took);
                self.handle_evidence(case, search, places[0], attempt, timing.now)
            }
            phase => {
                if matches!(phase, Phase::Flowing) {
                    self.size.handle_attempt(
                        places.len(),
                        timing.took,
                        timing.timeout,
                        attempt.failure.as_ref(),
                    );
                }
                self.phase =
                    if attempt.done > 0 { self.after_progress(phase, places[0], &attempt) } else { phase };
                let Attempt { done, refused, skipped, failure, .. } = attempt;
                let ruling = Ruling { done, refused, skipped, ..Ruling::default() };
                match failure {
                    Some(failure) => self.handle_failure(places[done], failure, ruling, timing),
                    None => ruling,
                }
            }
        }
    }

    /// Handles a request for evidence that has found no row. `waiting` is the number of rows in the backlog.
    pub fn handle_no_row(&mut self, waiting: usize, now: Instant) -> Ruling {
        let Phase::Searching(case, search) = std::mem::replace(&mut self.phase, Phase::Flowing) else {
            return Ruling::default();
        };
        let Failure { blame, away, .. } = &case.failure;
        let is_credible = match &self.credit {
            Credit::Untried => *blame >= Blame::Data,
            Credit::Proven => *blame >= Blame::Request,
            Credit::Spent(reason) => *blame >= Blame::Request && !case.failure.is_like(reason.reveal()),
        };
        // An outage may have begun after the earlier rows, so they only support an answer that calls the row bad.
        let is_settled = case.has_outlasted_others && *blame >= Blame::Request;
        if waiting == 1 && (is_settled || is_credible && case.searches >= LONE_SEARCHES) {
            self.credit = Credit::Spent(away.reason.clone());
            return self.confirm([case.place].into());
        }
        self.end_search(case, &search, now)
    }

    /// Returns the phase that follows when rows from this place on are done.
    fn after_progress(&mut self, phase: Phase, place: u64, attempt: &Attempt) -> Phase {
        self.suspicion = Suspicion::default();
        match phase {
            Phase::Halving { rows, have_others_passed } if rows > attempt.done => Phase::Halving {
                rows: rows - attempt.done,
                have_others_passed: have_others_passed || attempt.has_passed(),
            },
            Phase::Confirming { ref suspects, .. }
                if suspects.front().is_some_and(|first| place < *first) =>
            {
                phase
            }
            // The failures of this row were the target's, and so may all others have been.
            Phase::Repeating(_) | Phase::Confirming { .. } => {
                (self.patience, self.last_run) = (PATIENCE.2.min(self.patience + PATIENCE.1), 0);
                self.written = None;
                Phase::Flowing
            }
            _ => Phase::Flowing,
        }
    }

    /// Handles the failure of the rows from this place on, which are the oldest.
    fn handle_failure(&mut self, place: u64, failure: Failure, mut ruling: Ruling, timing: Timing) -> Ruling {
        let is_unclear = failure.blame <= Blame::Unclear;
        if failure.blame == Blame::Target {
            return self.wait(failure.away, ruling);
        }
        ruling.waiting_for = (is_unclear && timing.took >= SLOW_FAILURE).then(|| failure.away.reason.clone());
        let have_others_passed = matches!(self.phase, Phase::Halving { have_others_passed: true, .. });
        let mut case = match std::mem::replace(&mut self.phase, Phase::Flowing) {
            _ if failure.among > 1 => {
                self.phase = Phase::Halving { rows: failure.among, have_others_passed };
                return ruling;
            }
            Phase::Confirming { mut suspects, failures } if suspects.front() == Some(&place) => {
                if is_unclear && failures < 2 + 2 * self.patience {
                    self.phase = Phase::Confirming { suspects, failures: failures + 1 };
                    return ruling;
                }
                suspects.pop_front();
                self.confirm(suspects);
                return self.refuse(failure, ruling);
            }
            phase if failure.blame == Blame::Row => {
                self.phase = if matches!(phase, Phase::Confirming { .. }) { phase } else { Phase::Flowing };
                return self.refuse(failure, ruling);
            }
            Phase::Repeating(mut case) if case.place == place => {
                case.failure = failure;
                case
            }
            _ => {
                let is_wary = is_unclear && self.patience > PATIENCE.0;
                Case::new(place, failure, have_others_passed, is_wary, timing.now)
            }
        };
        case.handle_request(timing.took);
        case.failures += 1;
        // The row is sent twice between two pauses, in case that a balancer has one bad server among its two.
        let (is_second, is_patient) = (case.failures % 2 == 0, case.failures <= 2 * self.patience);
        if is_unclear && !is_second {
            self.phase = Phase::Repeating(case);
            return ruling;
        }
        if is_unclear && is_patient || !case.is_search_due(timing.now) {
            return self.repeat_later(case, ruling);
        }
        let search = case.begin_search(self.last_run, timing.took);
        self.phase = Phase::Searching(case, search);
        ruling
    }

    /// Handles the attempt with a later row, which is at this place.
    fn handle_evidence(
        &mut self,
        case: Case,
        mut search: Search,
        place: u64,
        attempt: Attempt,
        now: Instant,
    ) -> Ruling {
        let is_called_bad = case.failure.blame >= Blame::Request;
        // A row that the target skips has not met all that may be broken there.
        if attempt.has_passed() && (is_called_bad || attempt.skipped == 0) {
            let is_next = search.poll_request() != Request::Newest;
            self.written = (is_next && !attempt.is_rehearsal).then_some(place);
            let suspects = search.suspects_before(place);
            self.last_run = suspects.len();
            return self.confirm(suspects);
        }
        let has_failed = match attempt.failure {
            Some(failure) if failure.blame == Blame::Target => {
                self.phase = Phase::Repeating(case);
                return self.wait(failure.away, Ruling::default());
            }
            // The target calls two rows bad for two reasons, so it looks at them.
            Some(failure)
                if is_called_bad
                    && failure.blame >= Blame::Request
                    && search.is_at_neighbour()
                    && !failure.is_like(case.failure.away.reason.reveal()) =>
            {
                return self.confirm([case.place].into());
            }
            failure => failure.is_some(),
        };
        if search.handle_row(place, has_failed) {
            self.phase = Phase::Searching(case, search);
            return Ruling::default();
        }
        self.end_search(case, &search, now)
    }

    fn end_search(&mut self, mut case: Case, search: &Search, now: Instant) -> Ruling {
        case.end_search(search, now);
        self.repeat_later(case, Ruling::default())
    }

    fn repeat_later(&mut self, case: Case, ruling: Ruling) -> Ruling {
        let remark = match (case.has_others(), case.searches) {
            (true, _) => "; the next rows fail, too, so the target counts as at fault",
            (false, 1..) => "; the next row will show whether this row or the target is at fault",
            (false, 0) => "",
        };
        let away = Away::because(format!("{}{remark}", case.failure.away.reason.reveal()));
        self.phase = Phase::Repeating(case);
        self.wait(away, ruling)
    }

    fn confirm(&mut self, suspects: VecDeque<u64>) -> Ruling {
        self.phase =
            if suspects.is_empty() { Phase::Flowing } else { Phase::Confirming { suspects, failures: 0 } };
        Ruling::default()
    }

    /// Makes a dead letter of the row behind those that are done.
    fn refuse(&mut self, failure: Failure, mut ruling: Ruling) -> Ruling {
        (self.suspicion, self.patience) = (Suspicion::default(), PATIENCE.0.max(self.patience - 1));
        ruling.refused.push((ruling.done, failure.away.reason));
        Ruling { done: ruling.done + 1, waiting_for: None, ..ruling }
    }

    fn wait(&mut self, away: Away, ruling: Ruling) -> Ruling {
        let pause = self.suspicion.handle_failure(0, SHORT_PAUSES).max(away.retry_after.min(RETRY_AFTER_MAX));
        Ruling { waiting_for: Some(away.reason), pause, ..ruling }
    }
}
