//! The counters of the cluster, in addition to those of the gossip protocol.

use prometheus::core::Collector;
use prometheus::{Histogram, HistogramOpts, IntCounter, IntCounterVec, Opts, Registry};

use super::SentByteCounters;

/// The counters of the cluster. Values that can be computed on request are in its
/// [`ClusterStatus`](crate::cluster::ClusterStatus).
#[derive(Debug)]
pub struct ClusterCounters {
    /// The registry of all these metrics.
    pub registry: Registry,
    /// Refused peers, by reason.
    pub rejected: IntCounterVec,
    /// Changes of members' states, by the new state.
    pub member_transitions: IntCounterVec,
    /// Bytes sent to other nodes.
    pub sent: SentByteCounters,
    /// Bytes of all Ethernet frames sent to other nodes.
    pub wire_bytes: IntCounter,
    /// Bytes of deltas sent.
    pub delta_bytes_out: IntCounter,
    /// Bytes of deltas received.
    pub delta_bytes_in: IntCounter,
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
    /// Relay frames for nodes that are not known here.
    pub relay_unroutable: IntCounter,
    /// Changes of the paths to members of the site, other than by a link that opens or closes.
    pub path_changes: IntCounter,
    /// Datagrams of QUIC that belong to no connection, and handshakes that have failed.
    pub quic_dropped: IntCounter,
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

impl Default for ClusterCounters {
    fn default() -> Self {
        let registry = Registry::new();
        let counters = |name: &str, help: &str, label: &str| {
            let family = IntCounterVec::new(Opts::new(format!("rumormq_{name}"), help), &[label]);
            register(&registry, family)
        };
        let rejected = counters("gossip_rejected_total", "Peers and datagrams that were refused.", "reason");
        let member_transitions =
            counters("member_transitions_total", "Changes of members' states, by the new state.", "to");
        let bytes =
            counters("delta_bytes_total", "Bytes of replicated changes exchanged with peers.", "direction");
        let sent = counters(
            "cluster_sent_bytes_total",
            "Bytes sent to other nodes, by purpose, without packet headers and retransmissions.",
            "purpose",
        );
        let seconds = |name: &str, help: &str| {
            let buckets = prometheus::exponential_buckets(0.0001, 2.0, 17).expect("a valid range");
            let options = HistogramOpts::new(format!("rumormq_{name}"), help).buckets(buckets);
            register(&registry, Histogram::with_opts(options))
        };
        let propagation_seconds = seconds(
            "propagation_seconds",
            "Time from a local change of the routes to the last linked peer's acknowledgement.",
        );
        let session_move_seconds = seconds(
            "session_move_seconds",
            "Time to move a session here from another node. It runs from that node's offer to the session's arrival.",
        );
        let counter =
            |name: &str, help: &str| register(&registry, IntCounter::new(format!("rumormq_{name}"), help));
        let retained_unconfirmed = counter(
            "retained_unconfirmed_total",
            "Retained messages acknowledged after puback_timeout, before every live node had them.",
        );
        let relay_unroutable =
            counter("relay_unroutable_total", "Frames to be relayed to a node that this node does not know.");
        let wire_bytes = counter(
            "cluster_wire_bytes_total",
            "Bytes sent to other nodes, as whole Ethernet frames, with handshakes, acknowledgements and retransmissions.",
        );
        let path_changes = counter("path_changes_total", "Changes of the paths to members of the site.");
        let quic_dropped = counter(
            "quic_datagrams_dropped_total",
            "QUIC datagrams that belong to no connection, and QUIC handshakes that failed.",
        );
        let single_replica_seconds = prometheus::Counter::new(
            "rumormq_single_copy_seconds_total",
            "Time during which this node's data had no complete replica on another node.",
        );
        let single_replica_seconds = register(&registry, single_replica_seconds);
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
            relay_unroutable,
            path_changes,
            wire_bytes,
            quic_dropped,
            retained_unconfirmed,
            delta_bytes_out: bytes.with_label_values(&["out"]),
            delta_bytes_in: bytes.with_label_values(&["in"]),
            sent: SentByteCounters::new(&sent),
            rejected,
            member_transitions,
            propagation_seconds,
            session_move_seconds,
            single_replica_seconds,
            registry,
        }
    }
}

/// The counters of forwards to and from one peer.
#[derive(Debug)]
pub struct ForwardCounters {
    /// Forwards written to a link.
    pub sent: IntCounter,
    /// Sent forwards of QoS 1 and 2 that an earlier link had already carried.
    pub resent: IntCounter,
    /// Sent forwards that went through a relay.
    pub relayed: IntCounter,
    /// Relay frames of other nodes that were passed on to the peer.
    pub passed_on: IntCounter,
    /// Relay frames that were dropped because there is no link to the peer.
    pub passed_no_link: IntCounter,
    /// Relay frames that were dropped because the link to the peer was too slow.
    pub passed_link_full: IntCounter,
    /// Forwards acknowledged by the peer.
    pub acked: IntCounter,
    /// Forwards received from the peer.
    pub received: IntCounter,
    /// Forwards that had been received before, and were dropped.
    pub duplicate: IntCounter,
    /// QoS 0 messages dropped because there was no link.
    pub dropped_no_link: IntCounter,
    /// QoS 0 messages dropped because the link was too slow.
    pub dropped_link_full: IntCounter,
    /// QoS 1 and 2 messages dropped because the buffer was full.
    pub dropped_overflow: IntCounter,
    /// QoS 0 messages from the peer that were dropped because newer ones had already arrived on another path.
    pub dropped_overtaken: IntCounter,
    /// QoS 1 and 2 messages dropped because the buffers of all peers together were full.
    pub dropped_total_overflow: IntCounter,
    /// QoS 1 and 2 messages dropped because they had waited for too long.
    pub dropped_age: IntCounter,
    /// QoS 1 and 2 messages dropped because their Message Expiry Interval had passed.
    pub dropped_expired: IntCounter,
}

impl ForwardCounters {
    /// Returns the numbers of dropped messages, by the value of the `reason` label.
    pub fn dropped(&self) -> [(&'static str, u64); 7] {
        [
            ("no_link", self.dropped_no_link.get()),
            ("link_full", self.dropped_link_full.get()),
            ("overflow", self.dropped_overflow.get()),
            ("overtaken", self.dropped_overtaken.get()),
            ("total_overflow", self.dropped_total_overflow.get()),
            ("age", self.dropped_age.get()),
            ("expired", self.dropped_expired.get()),
        ]
    }
}

impl Default for ForwardCounters {
    fn default() -> Self {
        ForwardCounters {
            sent: counter_without_name(),
            resent: counter_without_name(),
            relayed: counter_without_name(),
            passed_on: counter_without_name(),
            passed_no_link: counter_without_name(),
            passed_link_full: counter_without_name(),
            acked: counter_without_name(),
            received: counter_without_name(),
            duplicate: counter_without_name(),
            dropped_no_link: counter_without_name(),
            dropped_link_full: counter_without_name(),
            dropped_overflow: counter_without_name(),
            dropped_overtaken: counter_without_name(),
            dropped_total_overflow: counter_without_name(),
            dropped_age: counter_without_name(),
            dropped_expired: counter_without_name(),
        }
    }
}

fn register<M: Collector + Clone + 'static>(registry: &Registry, metric: prometheus::Result<M>) -> M {
    let metric = metric.expect("metric names are literals");
    registry.register(Box::new(metric.clone())).expect("metric names are distinct");
    metric
}

fn counter_without_name() -> IntCounter {
    IntCounter::new("forward", "counted here, named where it is shown").expect("a valid name")
}
