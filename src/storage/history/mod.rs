//! Histories: the recorded publishes to some topics, which readers pull from all nodes and merge by time.
//!
//! | term | meaning |
//! |---|---|
//! | stamp | the time of a record, in microseconds since 1970. The stamps of a track rise |
//! | track | the records that one process has made for one history |
//! | [`HistoryPage`] | records that follow each other in a track. It is one message of a backlog, so it is stored, copied and taken over like any |
//! | [`HistoryTrackPages`] | the pages of a track in one backlog. After a takeover a track has parts on several nodes, which may overlap |
//! | tombstone | a page without records, in the place of those that have ended. It tells a reader what it has missed |
//! | [`HistoryPosition`] | the spans of each track that a reader has had. It names no node, so it holds wherever records and readers move |
//!
//! A node answers a [`HistoryScanQuery`] by a [`scan()`] of its parts, and the reader puts the answers into a [`HistoryAnswerMerge`]. This module
//! has no clock, task or lock.

mod config;
mod merge;
mod page;
mod part;
mod position;
mod request;
mod scan;
#[cfg(test)]
mod tests;
mod tracks;

pub use config::{History, HistoryConfig, HistoryCounts};
pub use merge::{FoundHistorySpan, HistoryAnswerMerge, SpanContent};
pub use page::{HistoryPage, HistoryPageWriter, HistoryRecord};
pub use part::HistoryTrackPages;
pub use position::HistoryPosition;
pub use request::{ReplayRequest, ReplayStart, gap_topic, history_named_in};
pub use scan::{HistoryScanAnswer, HistoryScanQuery, NextPage, RecordSelection, scan};
pub use tracks::{ClosedHistoryPage, HistoryTracks};

/// The microseconds of a second.
pub const MICROS_PER_SECOND: u64 = 1_000_000;
/// How long a tombstone outlives the `max_age` of its records, and the records of a history that is no longer declared.
pub const HISTORY_EXTRA_RETENTION_US: u64 = 7 * 24 * 3600 * MICROS_PER_SECOND;
/// The most by which a clock may be ahead, for other nodes to follow it.
pub const CLOCK_LEAD_MICROS_MAX: u64 = 60 * MICROS_PER_SECOND;
/// The end of records that are lost, in place of a time.
pub const RECORDS_LOST_MARKER: u64 = u64::MAX;
/// Like [`RECORDS_LOST_MARKER`], if no node can tell whether there were any such records.
pub const RECORDS_POSSIBLY_LOST_MARKER: u64 = RECORDS_LOST_MARKER - 1;
