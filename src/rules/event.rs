//! The occasions on which rules run, and the fields that each has.

/// The fields of a message from an edge. Other messages do not have them.
pub(super) const EDGE_MESSAGE_FIELDS: [&str; 3] = ["edge", "edge_clientid", "edge_timestamp"];
/// The user properties in which an edge claims the publisher of a message, and its time in milliseconds since 1970.
pub const EDGE_CLIENT_USER_PROPERTY: &str = "rumormq-clientid";
/// See [`EDGE_CLIENT_USER_PROPERTY`].
pub const EDGE_TIME_USER_PROPERTY: &str = "rumormq-timestamp";

/// An occasion on which rules run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum RuleEvent {
    /// A message is published.
    Publish,
    /// A client has connected.
    Connected,
    /// A client's connection has ended.
    Disconnected,
    /// A client has got a subscription.
    Subscribed,
    /// A subscription has ended, and its session goes on.
    Unsubscribed,
    /// A message has no receiver.
    MessageDropped,
    /// A subscriber does not get its copy of a message.
    DeliveryDropped,
}

impl RuleEvent {
    /// The events that FROM names by a topic.
    pub const NAMED: [RuleEvent; 6] = [
        RuleEvent::Connected,
        RuleEvent::Disconnected,
        RuleEvent::Subscribed,
        RuleEvent::Unsubscribed,
        RuleEvent::MessageDropped,
        RuleEvent::DeliveryDropped,
    ];

    /// The fields that are true or false.
    pub(super) const TRUTH_FIELDS: [&str; 1] = ["clean_start"];

    /// Returns the value of the field `event`, and the topic in FROM.
    pub fn names(self) -> (&'static str, &'static str) {
        match self {
            RuleEvent::Publish => ("message.publish", ""),
            RuleEvent::Connected => ("client.connected", "$events/client_connected"),
            RuleEvent::Disconnected => ("client.disconnected", "$events/client_disconnected"),
            RuleEvent::Subscribed => ("session.subscribed", "$events/session_subscribed"),
            RuleEvent::Unsubscribed => ("session.unsubscribed", "$events/session_unsubscribed"),
            RuleEvent::MessageDropped => ("message.dropped", "$events/message_dropped"),
            RuleEvent::DeliveryDropped => ("delivery.dropped", "$events/delivery_dropped"),
        }
    }

    /// Returns the topic in FROM as newer versions of EMQX write it.
    pub(super) fn newer_emqx_topic(self) -> String {
        match self {
            RuleEvent::DeliveryDropped => "$events/message/delivery_dropped".to_owned(),
            other => other.names().1.replace('_', "/"),
        }
    }

    /// Returns the names of its fields.
    pub fn fields(self) -> impl Iterator<Item = &'static str> {
        const ALL: &[&str] =
            &["id", "event", "node", "timestamp", "clientid", "username", "peerhost", "peername"];
        const MESSAGE: &[&str] = &["topic", "payload", "qos", "flags", "pub_props", "publish_received_at"];
        const CONNECTION: &[&str] = &["connection", "mountpoint", "connected_at", "proto_name", "proto_ver"];
        let (kind, own): (_, &[&str]) = match self {
            RuleEvent::Publish => (MESSAGE, &EDGE_MESSAGE_FIELDS),
            RuleEvent::MessageDropped | RuleEvent::DeliveryDropped => (MESSAGE, &["reason"]),
            RuleEvent::Connected => (CONNECTION, &["keepalive", "clean_start", "expiry_interval"]),
            RuleEvent::Disconnected => (CONNECTION, &["reason", "disconnected_at"]),
            RuleEvent::Subscribed | RuleEvent::Unsubscribed => (CONNECTION, &["topic", "qos"]),
        };
        ALL.iter().chain(kind).chain(own).copied()
    }
}
