//! The counters of the network. Nothing here changes a path or a frame.

mod congestion;
mod sent_bytes;

use std::time::Duration;

use prometheus::core::Collector;
use prometheus::{IntCounter, IntCounterVec, Opts, Registry};

pub use congestion::{BottleneckLink, LinkCongestionDetector};
pub use sent_bytes::{SentByteCounters, TcpWireMeter};

/// The time that a change or a new path may take on a LAN before it is overdue. A slow network gets up to twice as much.
pub const CONVERGENCE_PATIENCE: Duration = Duration::from_secs(5);

/// The counters of the network.
#[derive(Debug)]
pub struct NetworkCounters {
    /// The registry of these metrics, and of those of the cluster.
    pub registry: Registry,
    /// Refused peers, by reason.
    pub rejected: IntCounterVec,
    /// Bytes sent to other nodes.
    pub sent: SentByteCounters,
    /// Bytes of all Ethernet frames sent to other nodes.
    pub wire_bytes: IntCounter,
    /// Bytes of deltas sent.
    pub delta_bytes_out: IntCounter,
    /// Bytes of deltas received.
    pub delta_bytes_in: IntCounter,
    /// Relay frames for nodes that are not known here.
    pub relay_unroutable: IntCounter,
    /// Changes of the paths to members of the site, other than by a link that opens or closes.
    pub path_changes: IntCounter,
    /// Datagrams of QUIC that belong to no connection, and handshakes that have failed.
    pub quic_dropped: IntCounter,
}

impl Default for NetworkCounters {
    fn default() -> Self {
        let registry = Registry::new();
        let counters = |name, help, label| labelled(&registry, name, help, label);
        let counter = |name, help| counter(&registry, name, help);
        let rejected = counters("gossip_rejected_total", "Peers and datagrams that were refused.", "reason");
        let bytes =
            counters("delta_bytes_total", "Bytes of replicated changes exchanged with peers.", "direction");
        let sent = counters(
            "cluster_sent_bytes_total",
            "Bytes sent to other nodes, by purpose, without packet headers and retransmissions.",
            "purpose",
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
        NetworkCounters {
            rejected,
            sent: SentByteCounters::new(&sent),
            wire_bytes,
            delta_bytes_out: bytes.with_label_values(&["out"]),
            delta_bytes_in: bytes.with_label_values(&["in"]),
            relay_unroutable,
            path_changes,
            quic_dropped,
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

/// Registers a counter whose name is `rumormq_` and `name`.
pub fn counter(registry: &Registry, name: &str, help: &str) -> IntCounter {
    register(registry, IntCounter::new(format!("rumormq_{name}"), help))
}

/// Like [`counter`], with a counter for each value of a label.
pub fn labelled(registry: &Registry, name: &str, help: &str, label: &str) -> IntCounterVec {
    register(registry, IntCounterVec::new(Opts::new(format!("rumormq_{name}"), help), &[label]))
}

/// Registers a metric, and returns it.
pub fn register<M: Collector + Clone + 'static>(registry: &Registry, metric: prometheus::Result<M>) -> M {
    let metric = metric.expect("metric names are literals");
    registry.register(Box::new(metric.clone())).expect("metric names are distinct");
    metric
}

/// Returns a counter that is in no registry.
pub fn counter_without_name() -> IntCounter {
    IntCounter::new("forward", "counted here, named where it is shown").expect("a valid name")
}
