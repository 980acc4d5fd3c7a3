//! The names of the backlogs that have records.

use std::sync::Arc;

/// The pages of one track in one backlog.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HistoryTrackPages {
    /// The name of the history.
    pub history: Arc<str>,
    /// The checksum of the name of the node that has made the records.
    pub recorder: u64,
    /// The track, a random number.
    pub track: u64,
    /// All stamps of the track are above this.
    pub born: u64,
    /// Tells it from other parts of the track on the same node: 0 where it was recorded.
    pub copy: u64,
}

impl HistoryTrackPages {
    /// Returns the first part of a new track.
    pub fn begin(history: &str, recorder: u64, born: u64) -> HistoryTrackPages {
        HistoryTrackPages {
            history: history.into(),
            recorder,
            track: getrandom::u64().unwrap_or(born),
            born,
            copy: 0,
        }
    }
}
