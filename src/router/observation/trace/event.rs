//! The events of traces.

use std::collections::BTreeMap;

use rumormq_mqtt::codec::packet::ReasonCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An event about a traced client or message. Fields that do not apply are empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct TraceEvent {
    /// The number of the event in the node's part of the trace. Later events have higher numbers.
    pub number: u64,
    /// The time by the node's clock, in milliseconds since 1970.
    pub at_ms: u64,
    /// The kind of event.
    pub event: Happening,
    /// The client.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The type of the packet, as in the specification.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub packet: Option<String>,
    /// The topic of the message. An alias is resolved if the trace has seen the topic it stands for.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub topic: Option<String>,
    /// The packet's identifier.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub packet_id: Option<u16>,
    /// QoS of the message.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub qos: Option<u8>,
    /// Whether the message has the retain flag.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub retain: Option<bool>,
    /// Whether the packet is marked as a duplicate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub dup: Option<bool>,
    /// Size of the payload in bytes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub payload_size: Option<usize>,
    /// The beginning of the payload, if payloads were requested. Bytes that are not UTF-8 are replaced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub payload: Option<String>,
    /// Reason codes with number and name: one, or one for each filter.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reasons: Vec<String>,
    /// Topic filters of a SUBSCRIBE or UNSUBSCRIBE, with their options.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub filters: Vec<String>,
    /// Further details, by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub details: BTreeMap<String, String>,
}

/// The kind of an event.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Happening {
    /// The client already had a session on this node when the trace began.
    Found,
    /// The node received a packet from the client.
    Received,
    /// A packet was written to the client's connection.
    Sent,
    /// The client failed to authenticate, or may not do what it requested.
    Denied,
    /// A CONNECT was refused.
    Refused,
    /// A connection was accepted.
    Connected,
    /// A connection has ended.
    Disconnected,
    /// A message was queued for the client.
    Queued,
    /// A message for the client was dropped.
    Dropped,
    /// Messages for the client expired in its queue.
    Expired,
    /// The client's will was published.
    WillPublished,
    /// The session moves to another node.
    SessionLeaves,
    /// The session has arrived from another node.
    SessionArrives,
    /// The session expired, because the client did not return in time.
    SessionExpired,
    /// The session was ended.
    SessionEnded,
    /// A message was published on this node.
    Published,
    /// A message arrived from another node.
    Forwarded,
    /// The receivers of a message were determined.
    Routed,
    /// Events are missing here, because they came faster than they were read.
    Lost,
    /// An event of a node with a later version.
    #[default]
    #[serde(other)]
    Other,
}

/// Longest text in an event, in bytes.
const TRACE_EVENT_TEXT_BYTES_MAX: usize = 1024;
/// Approximate memory of an event without its texts, in bytes.
const TRACE_EVENT_OVERHEAD_BYTES: usize = 256;

impl TraceEvent {
    /// Creates an event about a client.
    pub fn of(event: Happening, client: &str) -> TraceEvent {
        TraceEvent { event, client: Some(truncate_event_text(client)), ..TraceEvent::default() }
    }

    /// Adds a detail.
    pub fn with(mut self, name: &str, value: impl ToString) -> TraceEvent {
        self.details.insert(name.to_owned(), truncate_event_text(&value.to_string()));
        self
    }

    /// Adds a detail if there is a value.
    pub fn with_some(self, name: &str, value: Option<impl ToString>) -> TraceEvent {
        match value {
            Some(value) => self.with(name, value),
            None => self,
        }
    }

    /// Adds a reason code.
    pub fn because(mut self, reason: ReasonCode) -> TraceEvent {
        self.reasons.push(reason_text(reason));
        self
    }

    /// Returns the approximate memory that it takes, in bytes.
    pub fn size(&self) -> usize {
        let texts = [&self.client, &self.packet, &self.topic, &self.payload].into_iter().flatten();
        let lists = self.reasons.iter().chain(&self.filters).chain(self.details.values());
        TRACE_EVENT_OVERHEAD_BYTES + texts.chain(lists).map(|text| text.len() + 32).sum::<usize>()
    }
}

/// Returns a reason code with number and name, so that it can be looked up.
pub(super) fn reason_text(reason: ReasonCode) -> String {
    format!("0x{:02X} {reason:?}", reason as u8)
}

/// Returns the text, or its beginning if it is too long for an event.
pub fn truncate_event_text(text: &str) -> String {
    if text.len() <= TRACE_EVENT_TEXT_BYTES_MAX {
        return text.to_owned();
    }
    format!("{}…", &text[..text.floor_char_boundary(TRACE_EVENT_TEXT_BYTES_MAX)])
}
