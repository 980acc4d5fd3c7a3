//! The statistics of nodes, and the targets at which Prometheus collects their metrics.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{LinkKind, MemberState, Missing};

/// `GET /api/v1/stats`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct StatsView {
    /// The requested node, or with `scope=cluster` all nodes that have answered, sorted by name.
    pub nodes: Vec<NodeStats>,
    /// Nodes that have not answered.
    pub missing: Vec<Missing>,
}

/// The statistics of a node. Totals are counted from the node's start. The difference of two answers divided by that of
/// their `uptime_seconds` is a rate.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct NodeStats {
    /// The name of the node.
    pub node: String,
    /// The incarnation of the node. Each start has a higher one.
    pub incarnation: u64,
    /// The version of the node.
    pub version: String,
    /// Time since the node's start, in seconds.
    pub uptime_seconds: f64,
    /// Whether clients should be sent to the node.
    pub ready: bool,
    /// Whether the node has applied everything that it knows of.
    pub converged: bool,
    /// Hash of all routes. Nodes with the same hash have the same routes. Null if the node's version does not report
    /// it.
    pub routes_hash: Option<String>,
    /// Open connections of clients.
    pub connections: u64,
    /// Sessions, with and without a connection.
    pub sessions: u64,
    /// Subscriptions of these sessions. This and the next two values are read every few seconds.
    pub subscriptions: u64,
    /// Messages that were sent to clients and are not acknowledged.
    pub inflight: u64,
    /// Messages that wait for clients.
    pub queued: u64,
    /// Topic filters with a subscriber on any node.
    pub filters: u64,
    /// Retained messages.
    pub retained: u64,
    /// Publishes received from clients, by QoS.
    pub received_total: [u64; 3],
    /// Messages delivered to subscribers on this node, by QoS.
    pub delivered_total: [u64; 3],
    /// Messages that were not delivered or not retained.
    pub dropped_total: u64,
    /// Bytes read from clients.
    pub bytes_in_total: u64,
    /// Bytes written to clients.
    pub bytes_out_total: u64,
    /// CONNECT packets.
    pub connects_total: u64,
    /// Differences between replicas that should be equal. This must stay 0.
    pub divergence_total: u64,
    /// The other members as this node sees them, sorted by name: a row of the link matrix.
    pub peers: Vec<PeerStats>,
}

/// Another member, as seen from a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct PeerStats {
    /// The name of the member.
    pub node: String,
    /// Whether the member is alive.
    pub state: MemberState,
    /// How the member is reached.
    pub link: LinkKind,
    /// The peer that relays to the member, if the link is relayed.
    pub via: Option<String>,
    /// Round trip time in milliseconds, if there is a link.
    pub rtt_ms: Option<f64>,
    /// Operations of the member's sets that are known but not applied.
    pub lag_ops: u64,
    /// How long newer states of its sets than the applied ones have been known, in seconds.
    pub lag_seconds: f64,
    /// QoS 1 and 2 messages that are kept for the member until it confirms them.
    pub unacked: u64,
    /// Bytes of these messages.
    pub unacked_bytes: u64,
    /// Age of the oldest of these messages, in seconds.
    pub oldest_seconds: f64,
    /// Publishes sent to the member.
    pub sent_total: u64,
    /// Publishes received from the member.
    pub received_total: u64,
    /// Publishes dropped on the way to the member.
    pub dropped_total: u64,
}

/// An entry of `GET /api/v1/prometheus/targets`, in the format of Prometheus' `http_sd`: a member of the cluster.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct TargetGroup {
    /// The `HOST:PORT` of the member. There is exactly one.
    pub targets: Vec<String>,
    /// The labels of all its series: `cluster` with the name of the cluster, and `node` with the name of the member.
    pub labels: BTreeMap<String, String>,
}
