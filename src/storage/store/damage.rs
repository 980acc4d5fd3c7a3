//! Damage that was found in a data directory.

use std::fmt;
use std::path::PathBuf;

/// Stored bytes that are missing, or have changed since they were written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoreCorruption {
    /// The file.
    pub path: PathBuf,
    /// The position in the file where the damage begins, in bytes.
    pub offset: u64,
    /// The fault, and its cost.
    pub what: String,
}

impl fmt::Display for StoreCorruption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} at byte {}: {}", self.path.display(), self.offset, self.what)
    }
}
