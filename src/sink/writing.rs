//! One attempt to write rows to a target, and its result. The [`SinkRetryState`](super::inquiry::SinkRetryState) decides what follows.

use std::time::Duration;

use rumormq_machine::clock;
use rumormq_machine::sensitive::Sensitive;
use rumormq_rules::{Row, RuleFailure};
use serde::{Deserialize, Serialize};

/// After this time, an attempt that needs many requests reports what is done.
const SINK_PROGRESS_REPORT_AFTER: Duration = Duration::from_secs(1);
/// After so many rows of a large batch, other tasks get their turn.
const ROWS_ENCODED_PER_TURN: usize = 1000;

/// A connection to a target.
pub(super) trait SinkTarget: Send {
    /// A row in the target's form.
    type Item: Send + Sync;

    /// Whether the target can say if it would take items, without keeping them.
    const REHEARSES: bool = false;

    /// Encodes a row, or says why the target cannot have it as it is.
    fn encode(&mut self, row: &Row) -> Result<Self::Item, RuleFailure>;

    /// Sends the first items, at least one.
    fn send(
        &mut self,
        items: &[Self::Item],
        purpose: WritePurpose,
    ) -> impl Future<Output = Result<TargetConfirmation, WriteFailure>> + Send;
}

/// The reason why rows are sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum WritePurpose {
    /// It is their turn.
    Write,
    /// They show whether the target takes other rows than one that fails. A target that rehearses does not keep them.
    Evidence,
}

/// A target's confirmation of the first items of a request.
#[derive(Debug, Default)]
pub(super) struct TargetConfirmation {
    /// The number of items that it concerns.
    pub count: usize,
    /// The number of those that have changed nothing, because the target has them or newer ones.
    pub skipped: usize,
    /// The indexes of those that the target has named as bad while it took others, with its reasons.
    pub refused: Vec<(usize, Sensitive)>,
}

/// A request that has failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct WriteFailure {
    pub away: TargetUnavailable,
    pub blame: WriteFailureBlame,
    /// The number of items or rows in the request.
    pub among: usize,
}

/// The party at fault, as far as one answer says. Later variants point more to a row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum WriteFailureBlame {
    /// No row can be the cause: the target cannot be reached, refuses the login or asks for a pause.
    #[default]
    Target,
    /// The target has got the request, and has not answered.
    NoAnswer,
    /// The answer does not say.
    Unclear,
    /// The answer calls the request bad. A wrong address causes that, too.
    Request,
    /// The answer calls a row bad. A change at the target can cause that for all rows.
    Data,
    /// A row is the cause, by the operator's word or beyond doubt.
    Row,
}

/// The reason why rows wait.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct TargetUnavailable {
    pub reason: Sensitive,
    /// The pause that the target asks for.
    pub retry_after: Duration,
}

/// The result of an attempt.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct WriteAttemptOutcome {
    /// The number of rows at its beginning that are written, skipped or refused.
    pub done: usize,
    /// The indexes of the refused ones, with the reasons.
    pub refused: Vec<(usize, Sensitive)>,
    /// The number of the skipped ones.
    pub skipped: usize,
    /// Whether the target has not kept the rows, because they were sent as evidence.
    pub is_rehearsal: bool,
    /// The failure of the rows that follow.
    pub failure: Option<WriteFailure>,
}

/// Writes rows in their order, until a request fails. Each request may take `timeout`.
pub(super) async fn write_rows_until_failure<T: SinkTarget>(
    target: &mut T,
    rows: &[Row],
    purpose: WritePurpose,
    timeout: Duration,
) -> WriteAttemptOutcome {
    let is_rehearsal = T::REHEARSES && purpose == WritePurpose::Evidence;
    let (mut items, mut indexes, mut result) =
        (Vec::new(), Vec::new(), WriteAttemptOutcome { is_rehearsal, ..WriteAttemptOutcome::default() });
    for (index, row) in rows.iter().enumerate() {
        if index > 0 && index % ROWS_ENCODED_PER_TURN == 0 {
            tokio::task::yield_now().await;
        }
        match target.encode(row) {
            Ok(item) => {
                items.push(item);
                indexes.push(index);
            }
            Err(failure) => result.refused.push((index, Sensitive::new(failure))),
        }
    }
    let (began, mut next) = (clock::now(), 0);
    while next < items.len()
        && result.failure.is_none()
        && (next == 0 || clock::since(began) < SINK_PROGRESS_REPORT_AFTER)
    {
        let late = |_| {
            Err(WriteFailure::of(
                WriteFailureBlame::NoAnswer,
                items.len() - next,
                TargetUnavailable::late(timeout).reason.reveal(),
            ))
        };
        match tokio::time::timeout(timeout, target.send(&items[next..], purpose)).await.unwrap_or_else(late) {
            Ok(TargetConfirmation { count, skipped, refused }) => {
                result.refused.extend(refused.into_iter().map(|(at, reason)| (indexes[next + at], reason)));
                (next, result.skipped) = (next + count, result.skipped + skipped);
            }
            Err(mut failure) => {
                failure.among = indexes[next + failure.among - 1] - indexes[next] + 1;
                // A dead letter that is tried again has had its inquiry.
                let is_as_before =
                    rows[indexes[next]].reason.as_ref().is_some_and(|it| failure.has_similar_reason(it));
                if is_as_before && failure.blame != WriteFailureBlame::Target {
                    failure.blame = WriteFailureBlame::Row;
                }
                result.failure = Some(failure);
            }
        }
    }
    result.done = indexes.get(next).copied().unwrap_or(rows.len());
    result.refused.retain(|(index, _)| *index < result.done);
    result.refused.sort();
    result
}

impl WriteAttemptOutcome {
    /// Returns whether the target has confirmed a row.
    pub fn has_passed(&self) -> bool {
        self.done > self.refused.len()
    }
}

impl TargetConfirmation {
    pub fn all(count: usize) -> TargetConfirmation {
        TargetConfirmation { count, ..TargetConfirmation::default() }
    }
}

impl WriteFailure {
    pub fn of(blame: WriteFailureBlame, among: usize, reason: impl ToString) -> WriteFailure {
        WriteFailure { away: TargetUnavailable::because(reason), blame, among }
    }

    /// Returns whether another failure has the same reason. Words with digits or slashes and remarks in parentheses do not count,
    /// because they are times, numbers of requests and names that vary from row to row.
    pub fn has_similar_reason(&self, reason: &str) -> bool {
        fn words(reason: &str) -> impl Iterator<Item = &str> {
            let outside = reason.split('(').map(|part| part.split_once(')').map_or(part, |(_, after)| after));
            let words =
                outside.flat_map(|part| part.split(|it: char| it.is_whitespace() || "\",;".contains(it)));
            words.filter(|word| {
                !word.is_empty() && !word.contains(|it: char| it.is_ascii_digit() || it == '/')
            })
        }
        words(self.away.reason.reveal()).eq(words(reason))
    }
}

impl TargetUnavailable {
    pub fn because(reason: impl ToString) -> TargetUnavailable {
        TargetUnavailable { reason: Sensitive::new(reason), retry_after: Duration::ZERO }
    }

    pub fn late(timeout: Duration) -> TargetUnavailable {
        TargetUnavailable::because(format!(
            "the target has not answered within {} s (timeout_secs)",
            timeout.as_secs()
        ))
    }
}

impl From<TargetUnavailable> for WriteFailure {
    fn from(away: TargetUnavailable) -> WriteFailure {
        WriteFailure { away, blame: WriteFailureBlame::Target, among: 1 }
    }
}

impl From<TargetUnavailable> for WriteAttemptOutcome {
    fn from(away: TargetUnavailable) -> WriteAttemptOutcome {
        WriteAttemptOutcome { failure: Some(away.into()), ..WriteAttemptOutcome::default() }
    }
}
