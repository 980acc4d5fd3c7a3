//! Clients and their subscriptions.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `GET /api/v1/clients`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClientsPage {
    /// Sorted by client identifier.
    pub clients: Vec<ClientView>,
    /// The `cursor` for the next page; null on the last page.
    pub next: Option<String>,
    /// Nodes whose clients are missing here, because they have not answered.
    pub missing: Vec<Missing>,
}

/// `GET /api/v1/clients/{id}`: a client's session, with or without a connection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct ClientView {
    /// The client identifier.
    pub client: String,
    /// The node that has the session.
    pub node: String,
    /// The authenticated user name; null if the client is anonymous.
    pub username: Option<String>,
    /// Whether a connection is open.
    pub connected: bool,
    /// The address from which the client connects, or did last. Null if it is a part of the node, or if it has not
    /// connected since its session moved to this node.
    pub address: Option<String>,
    /// The listener of the connection: `mqtt`, `mqtts`, `ws`, `wss`, or the name of its table `[[listener]]`.
    pub listener: Option<String>,
    /// The version of MQTT: `3.1`, `3.1.1` or `5.0`.
    pub protocol: Option<String>,
    /// Whether the client connected with a clean start.
    pub clean_start: Option<bool>,
    /// Keep Alive in seconds; 0 turns it off.
    pub keep_alive_secs: Option<u16>,
    /// The time of the connect, in milliseconds since 1970; null without a connection.
    pub connected_ms: Option<u64>,
    /// The time at which the connection ended, in milliseconds since 1970; null while one is open.
    pub disconnected_ms: Option<u64>,
    /// How long the session outlives its connection, in seconds.
    pub session_expiry_secs: u64,
    /// Number of subscriptions.
    pub subscriptions: u64,
    /// Messages that were sent to the client and are not acknowledged.
    pub inflight: u64,
    /// Messages that wait for the client.
    pub queued: u64,
    /// Publishes of the client that are not acknowledged yet.
    pub unacknowledged: u64,
    /// Whether a will is published if its connection is lost.
    pub will: bool,
    /// The node that holds the replica of the session; null if there is none, and if the session ends with its connection.
    pub copy: Option<String>,
}

/// `DELETE /api/v1/clients/{id}`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct KickedView {
    /// The client identifier.
    pub client: String,
    /// The nodes where the client was, sorted. There is more than one only if a partition has left the client with two
    /// sessions.
    pub nodes: Vec<String>,
    /// Nodes that have not answered.
    pub missing: Vec<Missing>,
}

/// `GET /api/v1/subscriptions`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SubscriptionsPage {
    /// Sorted by client identifier, then by filter.
    pub subscriptions: Vec<SubscriptionView>,
    /// The `cursor` for the next page; null on the last page.
    pub next: Option<String>,
    /// Nodes whose subscriptions are missing here, because they have not answered.
    pub missing: Vec<Missing>,
}

/// A client's subscription.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct SubscriptionView {
    /// The client identifier.
    pub client: String,
    /// The topic filter. A shared subscription has `$share/NAME/` before it.
    pub filter: String,
    /// The node that has the client's session.
    pub node: String,
    /// Highest QoS.
    pub qos: u8,
    /// Whether the client does not get its own publishes.
    pub no_local: bool,
    /// Whether the client gets the retain flag as it was published.
    pub retain_as_published: bool,
    /// The Subscription Identifier.
    pub identifier: Option<u32>,
}

/// A node that has not answered.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub struct Missing {
    /// The name of the node.
    pub node: String,
    /// The reason.
    pub reason: String,
}
