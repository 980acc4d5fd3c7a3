//! Traces of a client or a topic.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Missing;
pub use rumormq_router::observation::trace::{Happening, TraceEvent};

/// The body of `POST /api/v1/trace`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct TraceRequest {
    /// Trace the client with this identifier, in which `*` stands for any number of characters.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// Trace publishes to topics that this filter matches.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    /// Most bytes of each payload in an event. If it is not 0, the values of user properties are included, too. At most
    /// 65536; by default 0.
    pub payload: usize,
    /// Duration of the trace in seconds, at most a day; by default ten minutes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub seconds: Option<u64>,
    /// The `trace` of an interrupted stream that is to be continued.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trace: Option<String>,
}

/// The data of `trace`, the first event of the stream.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TraceView {
    /// The value with which an interrupted stream can be continued within some seconds.
    pub trace: String,
    /// The node that received the request.
    pub node: String,
    /// Seconds until the trace ends.
    pub seconds: u64,
}

/// The data of `event`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TracedView {
    /// The node on which the event happened.
    pub node: String,
    /// The event.
    #[serde(flatten)]
    pub event: TraceEvent,
}

/// The data of `missing`, which is sent whenever the missing nodes change.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct MissingView {
    /// Nodes whose events are missing at present, with the reasons.
    pub missing: Vec<Missing>,
}
