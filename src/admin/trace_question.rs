//! The questions about a trace that nodes send to each other.

use std::collections::BTreeMap;
use std::time::Duration;

use rumormq_router::observation::trace::{Order, TraceSelector, TraceSelectorError};
use serde::{Deserialize, Serialize};

use super::NodeView;
use super::view::TraceEvent;

/// Longest duration of a trace, in seconds.
pub(super) const TRACE_DURATION_SECS_MAX: u64 = 86_400;
/// Most bytes of a payload in an event.
pub(super) const TRACE_PAYLOAD_BYTES_MAX: usize = 65_536;
/// How long nodes keep a trace after its end, so that its reader can take the last events.
pub(super) const ENDED_TRACE_RETENTION: Duration = Duration::from_secs(5);

/// The question about a trace that nodes send to each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) struct TraceQuestion {
    pub(super) trace: String,
    pub(super) client: Option<String>,
    pub(super) topic: Option<String>,
    pub(super) payload: usize,
    pub(super) seconds: u64,
    /// The number of the last event that was received from each node.
    pub(super) after: BTreeMap<String, u64>,
    pub(super) bytes: usize,
}

/// The answer of a node.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(super) struct TraceReply {
    pub(super) events: Vec<TraceEvent>,
    /// The reason why the node does not trace.
    pub(super) refused: Option<String>,
}

impl TraceQuestion {
    fn trace_order(&self) -> Result<Order, TraceSelectorError> {
        Ok(Order {
            id: self.trace.clone(),
            selector: TraceSelector::new(self.client.as_deref(), self.topic.as_deref())?,
            payload_max: self.payload.min(TRACE_PAYLOAD_BYTES_MAX),
            time: Duration::from_secs(self.seconds.min(TRACE_DURATION_SECS_MAX)) + ENDED_TRACE_RETENTION,
        })
    }

    /// Begins the trace unless it is running, and returns its events.
    pub(super) fn events(&self, view: &dyn NodeView) -> TraceReply {
        let after = self.after.get(&view.name()).copied().unwrap_or(0);
        let traced = match self.trace_order() {
            Ok(order) => view.trace(order, after, self.bytes).map_err(|full| full.to_string()),
            Err(error) => Err(error.to_string()),
        };
        match traced {
            Ok(part) => TraceReply { events: part.events, refused: None },
            Err(why) => TraceReply { events: Vec::new(), refused: Some(why) },
        }
    }
}
