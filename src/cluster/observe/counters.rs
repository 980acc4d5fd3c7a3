//! The counters of the cluster, in addition to those of the gossip protocol.

use prometheus::{Histogram, HistogramOpts, IntCounter, IntCounterVec, Registry};
use rumormq_network::status::{counter, counter_without_name, labelled, register};

/// The counters of the cluster. Values that can be computed on request are in its
/// [`ClusterStatus`](crate::cluster::ClusterStatus).
#[derive(Debug)]
pub struct ClusterCounters {
    /// Changes of members' states, by the new state.
    pub member_transitions: IntCounterVec,
    /// Retained messages acknowledged before every live node had them.
    pub retained_unconfirmed: IntCounter,
    /// Publishes that this node has sent to a session's new owner, because the session had missed them on its former
    /// owner.
    pub late_replayed: IntCounter,
    /// Publishes that reached a session's former owner after a move, and for which no owner was found.
    pub late_lost: IntCounter,
    /// QoS 1 and 2 publishes that waited for peers that have left.
    pub dropped_left: IntCounter,
    /// QoS 1 and 2 publishes that waited for peers that were forgotten.
    pub dropped_forgotten: IntCounter,
    /// Sessions that arrived from other nodes, because their clients had connected here.
    pub takeovers_arrived: IntCounter,
    /// Older sessions from other nodes that were merged into a session here.
    pub takeovers_merged: IntCounter,
    /// Sessions, or parts of them, that another node has and did not hand over.
    pub takeovers_failed: IntCounter,
    /// Sessions that moved to other nodes.
    pub takeovers_departed: IntCounter,
    /// Time from the offer of another node's session to its arrival.
    pub session_move_seconds: Histogram,
    /// The time during which some of this node's data had no complete replica on another node.
    pub single_replica_seconds: prometheus::Counter,
    /// Time from a local change to the acknowledgement of the last linked peer.
    pub propagation_seconds: Histogram,
}

impl ClusterCounters {
    /// Creates the counters in the registry of the network's counters.
    pub(in crate::cluster) fn new(registry: &Registry) -> Self {
        let counters = |name, help, label| labelled(registry, name, help, label);
        let member_transitions =
            counters("member_transitions_total", "Changes of members' states, by the new state.", "to");
        let seconds = |name: &str, help: &str| {
            let buckets = prometheus::exponential_buckets(0.0001, 2.0, 17).expect("a valid range");
            let options = HistogramOpts::new(format!("rumormq_{name}"), help).buckets(buckets);
            register(registry, Histogram::with_opts(options))
        };
        let propagation_seconds = seconds(
            "propagation_seconds",
            "Time from a local change of the routes to the last linked peer's acknowledgement.",
        );
        let session_move_seconds = seconds(
            "session_move_seconds",
            "Time to move a session here from another node. It runs from that node's offer to the session's arrival.",
        );
        let retained_unconfirmed = counter(
            registry,
            "retained_unconfirmed_total",
            "Retained messages acknowledged after puback_timeout, before a slow or distant node had them.",
        );
        let single_replica_seconds = prometheus::Counter::new(
            "rumormq_single_copy_seconds_total",
            "Time during which this node's data had no complete replica on another node.",
        );
        let single_replica_seconds = register(registry, single_replica_seconds);
        let strays = counters(
            "strays_total",
            "Publishes that arrived after their session had moved to another node.",
            "result",
        );
        let takeovers = counters(
            "takeovers_total",
            "Moves of sessions between this node and other nodes, by result.",
            "result",
        );
        for state in ["alive", "suspect", "dead", "stopped", "left", "forgotten"] {
            member_transitions.with_label_values(&[state]);
        }
        ClusterCounters {
            takeovers_arrived: takeovers.with_label_values(&["arrived"]),
            takeovers_merged: takeovers.with_label_values(&["merged"]),
            takeovers_failed: takeovers.with_label_values(&["failed"]),
            takeovers_departed: takeovers.with_label_values(&["departed"]),
            late_replayed: strays.with_label_values(&["forwarded"]),
            late_lost: strays.with_label_values(&["lost"]),
            // These two are not registered here. They are exported beside the counters of each peer, which are removed
            // with the peer.
            dropped_left: counter_without_name(),
            dropped_forgotten: counter_without_name(),
            retained_unconfirmed,
            member_transitions,
            propagation_seconds,
            session_move_seconds,
            single_replica_seconds,
        }
    }
}
