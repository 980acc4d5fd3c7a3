//! Errors: the operator's in a statement, and those of one message.

use super::ROW_BYTES_MAX;

/// A mistake in a statement, with its place. Lines and columns count from 1.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}, column {column} of the statement: {reason}")]
pub struct SqlStatementError {
    /// The line.
    pub line: usize,
    /// The column, in characters.
    pub column: usize,
    /// The mistake, and how to mend it.
    pub reason: String,
}

/// A mistake at this byte of a statement.
pub(super) struct SqlErrorAtOffset(pub usize, pub String);

/// The reason why a message gives no row, or a row cannot be written.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct RuleFailure(pub String);

impl SqlErrorAtOffset {
    pub fn within(self, sql: &str) -> SqlStatementError {
        let before = sql.get(..self.0).unwrap_or(sql);
        let column = before.rsplit('\n').next().unwrap_or_default().chars().count() + 1;
        SqlStatementError { line: before.matches('\n').count() + 1, column, reason: self.1 }
    }
}

impl RuleFailure {
    pub(super) fn too_long() -> RuleFailure {
        RuleFailure(format!("a value or a row would have more than {} MiB", ROW_BYTES_MAX >> 20))
    }
}

impl From<&str> for RuleFailure {
    fn from(reason: &str) -> RuleFailure {
        RuleFailure(reason.to_owned())
    }
}

/// Returns the known name that is most like the given one.
pub fn most_similar_name<'a>(given: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let given: String = given.chars().take(64).flat_map(char::to_lowercase).collect();
    known.into_iter().max_by_key(|known| (strsim::jaro_winkler(&given, known) * 1e6) as u32)
}
