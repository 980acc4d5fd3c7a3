//! The numbers from which the values below `$SYS` are computed.

use super::SystemTopics;

/// Counters since the start of the node, and current numbers that are available without looking at sessions.
#[derive(Debug, Default)]
pub struct SystemCounts {
    pub packets_received: u64,
    pub publishes_received: u64,
    pub publishes_sent: u64,
    pub publishes_dropped: u64,
    pub bytes_received: u64,
    pub bytes_sent: u64,
    /// Number of CONNECT packets.
    pub connections: u64,
    /// Number of accepted CONNECT packets.
    pub connects: u64,
    /// Number of sessions that have expired after their connection had ended.
    pub expired: u64,
    /// Clients with an open connection.
    pub connected: usize,
    /// Clients with a session.
    pub clients: usize,
}

impl SystemTopics {
    /// Returns the counters behind the `$SYS` topics, without visiting any session.
    pub(super) fn counts(&self) -> SystemCounts {
        let metrics = &self.context.metrics;
        let all = |counters: &[prometheus::IntCounter]| counters.iter().map(|counter| counter.get()).sum();
        SystemCounts {
            packets_received: metrics.packets_received(),
            publishes_received: all(&metrics.messages_received),
            publishes_sent: all(&metrics.messages_delivered),
            publishes_dropped: metrics.dropped(),
            bytes_received: metrics.bytes_in.get(),
            bytes_sent: metrics.bytes_out.get(),
            connections: metrics.connects_attempted(),
            connects: metrics.connects.with_label_values(&["accepted"]).get(),
            expired: metrics.sessions_expired.get(),
            connected: metrics.connected(),
            clients: self.sessions.registry().len(),
        }
    }
}
