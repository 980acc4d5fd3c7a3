//! Histories and their records.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Missing;

/// `GET /api/v1/histories`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct HistoriesView {
    /// Sorted by name.
    pub histories: Vec<RecordedHistoryView>,
    /// The nodes whose numbers are not included.
    pub missing: Vec<Missing>,
}

/// A history, with the numbers of all nodes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RecordedHistoryView {
    /// The name.
    pub name: String,
    /// The topics that it records; empty if it is not declared.
    pub filter: String,
    /// Whether it is in the configuration. If not, its records stay for 7 days, and cannot be read.
    pub declared: bool,
    /// The age at which records end, in seconds.
    pub max_age_secs: u64,
    /// The most bytes of each node's records; null if only the budget limits them.
    pub max_bytes: Option<u64>,
    /// The bytes of its records, without their replicas.
    pub bytes: u64,
    /// About the time of the oldest record, in milliseconds since 1970; null if there is none.
    pub oldest_ms: Option<u64>,
    /// The time of the newest record.
    pub newest_ms: Option<u64>,
    /// The subscriptions that are reading it.
    pub readers: u64,
    /// Whether records have ended early in the last hour, because a node's budget was nearly used up.
    pub cut_by_budget: bool,
}

/// `GET /api/v1/histories/{id}/messages`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RecordsPage {
    /// The oldest first. A page ends after 4 MiB or 2 s, so it may be short or empty, and not be the last.
    pub messages: Vec<RecordView>,
    /// The `cursor` for the next page; null on the last page.
    pub next: Option<String>,
    /// The times in which records are lost, or were deleted before their `max_age`.
    pub gaps: Vec<GapView>,
    /// The nodes whose records may be missing.
    pub missing: Vec<Missing>,
}

/// A time in which records of a history are missing. Those of other nodes may be there.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct GapView {
    /// The missing records are later than this, in microseconds since 1970.
    pub after_us: u64,
    /// The time of the last missing record.
    pub until_us: u64,
    /// Whether they are lost by damage or with a node. Without this and `possible`, a limit or a purge has deleted them.
    pub lost: bool,
    /// Whether it is unknown if any record is missing, because a node has ended while it was unreachable, or has lost power.
    pub possible: bool,
}

/// Returns the gaps, with those of one kind joined that touch each other.
pub fn joined_gaps(mut gaps: Vec<GapView>) -> Vec<GapView> {
    gaps.sort_by_key(|gap| (gap.lost, gap.possible, gap.after_us));
    gaps.dedup_by(|next, gap| {
        let touches = (next.lost, next.possible) == (gap.lost, gap.possible) && next.after_us <= gap.until_us;
        gap.until_us = if touches { gap.until_us.max(next.until_us) } else { gap.until_us };
        touches
    });
    gaps
}

/// `DELETE /api/v1/histories/{id}`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct PurgedHistoryView {
    /// The records that are deleted.
    pub count: u64,
    /// The nodes that keep theirs.
    pub missing: Vec<Missing>,
}

/// A recorded publish.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct RecordView {
    /// Its time, in microseconds since 1970.
    pub at_us: u64,
    /// The topic.
    pub topic: String,
    /// The client that has published it.
    pub client: String,
    /// The QoS of the publish.
    pub qos: u8,
    /// The retain flag of the publish.
    pub retain: bool,
    /// The bytes of the whole payload.
    pub payload_size: usize,
    /// The payload, or as much as was asked for. Bytes that are not UTF-8 are replaced.
    pub payload: String,
    /// These bytes in base64, if the payload is not UTF-8.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub payload_base64: Option<String>,
    /// The payload as JSON, if it is one of Sparkplug B and is not truncated.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sparkplug: Option<String>,
    /// The user properties, each a name and a value. Absent if there are none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub user_properties: Vec<Vec<String>>,
}
