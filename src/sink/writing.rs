//! Writes a batch to a target, and finds the rows that it refuses by halving.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::machine::clock;
use crate::rules::{Row, RuleFailure};

/// After this time, a batch that needs many requests reports what is done.
const REPORT_AFTER: Duration = Duration::from_secs(1);

/// A connection to a target.
pub(super) trait Target: Send {
    /// A row in the target's form.
    type Item: Send;

    /// Encodes a row, or says why the target cannot have it as it is.
    fn encode(&mut self, row: &Row) -> Result<Self::Item, RuleFailure>;

    /// Sends the first items, at least one. Returns how many the target has safely.
    fn send(&mut self, items: &mut [Self::Item]) -> impl Future<Output = Result<usize, SendError>> + Send;
}

/// The reason why a target has not taken items.
#[derive(Debug)]
pub(super) enum SendError {
    Away(Away),
    /// It refuses at least one of the first so many, and would always do so.
    Refused(usize, String),
}

/// A failure that is not about a row, and may pass.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Away {
    pub reason: String,
    /// The pause that the target asks for.
    pub retry_after: Duration,
}

/// The result of a batch.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Progress {
    /// The number of rows at its beginning that are written or refused.
    pub done: usize,
    /// The indexes of the refused ones, with the reasons.
    pub refused: Vec<(usize, String)>,
    /// The reason why the next row is not written.
    pub away: Option<Away>,
}

/// Writes rows in their order, until the target is away. Each request may take `timeout`.
pub(super) async fn write<T: Target>(target: &mut T, rows: &[Row], timeout: Duration) -> Progress {
    let (mut items, mut indexes, mut progress) = (Vec::new(), Vec::new(), Progress::default());
    for (index, row) in rows.iter().enumerate() {
        match target.encode(row) {
            Ok(item) => {
                items.push(item);
                indexes.push(index);
            }
            Err(failure) => progress.refused.push((index, failure.0)),
        }
    }
    let (began, mut next, mut size) = (clock::now(), 0, items.len());
    while next < items.len() && progress.away.is_none() && (next == 0 || clock::since(began) < REPORT_AFTER) {
        let end = items.len().min(next + size);
        match tokio::time::timeout(timeout, target.send(&mut items[next..end])).await {
            Ok(Ok(taken)) => (next, size) = (next + taken, items.len().min(2 * size)),
            Ok(Err(SendError::Refused(among @ 2.., _))) => size = among / 2,
            Ok(Err(SendError::Refused(_, reason))) => {
                progress.refused.push((indexes[next], reason));
                next += 1;
            }
            Ok(Err(SendError::Away(away))) => progress.away = Some(away),
            Err(_) => progress.away = Some(Away::late(timeout)),
        }
    }
    let done = indexes.get(next).copied().unwrap_or(rows.len());
    progress.refused.retain(|(index, _)| *index < done);
    progress.refused.sort();
    Progress { done, ..progress }
}

impl Away {
    pub fn because(reason: impl ToString) -> Away {
        Away { reason: reason.to_string(), retry_after: Duration::ZERO }
    }

    pub fn late(timeout: Duration) -> Away {
        Away::because(format!("the target has not answered within {} s (timeout_secs)", timeout.as_secs()))
    }
}

impl From<Away> for SendError {
    fn from(away: Away) -> SendError {
        SendError::Away(away)
    }
}

impl From<Away> for Progress {
    fn from(away: Away) -> Progress {
        Progress { away: Some(away), ..Progress::default() }
    }
}
