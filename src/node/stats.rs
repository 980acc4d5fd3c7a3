//! The statistics of the node, for tools that read all nodes every second.

use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::clock;

use super::members::{link_kind_and_relay, state_of};
use crate::admin::view::{NodeStats, PeerStats};
use crate::broker::{Broker, BrokerGauges};
use crate::cluster::{Cluster, ClusterStatus};

/// Data that is kept between two requests.
pub(super) struct NodeStatsCache {
    started: Instant,
    /// The last census of all sessions. No other lock is taken while this one is held.
    census: Mutex<Option<CachedSessionCensus>>,
}

/// A census, and the time until which it is used.
#[derive(Clone, Copy)]
struct CachedSessionCensus {
    census: BrokerGauges,
    until: Instant,
}

/// Least time between two censuses, which read every session. The time also grows so that they take at most a fiftieth
/// of the CPU time.
const SESSION_CENSUS_EVERY: Duration = Duration::from_secs(2);

impl NodeStatsCache {
    /// Creates the statistics at the start of the node.
    pub(super) fn new() -> NodeStatsCache {
        NodeStatsCache { started: clock::now(), census: Mutex::default() }
    }

    /// Returns the current statistics.
    pub(super) fn look(&self, broker: &Broker, cluster: &Cluster, ready: bool) -> NodeStats {
        let now = clock::now();
        let snapshot = cluster.sets.status(now);
        let census = self.census(broker, now);
        let metrics = &broker.context.metrics;
        let by_qos =
            |counters: &[prometheus::IntCounter; 3]| counters.each_ref().map(|counter| counter.get());
        NodeStats {
            node: snapshot.me.name.to_string(),
            incarnation: snapshot.me.incarnation.0,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            uptime_seconds: now.saturating_duration_since(self.started).as_secs_f64(),
            ready,
            converged: snapshot.converged,
            routes_hash: Some(snapshot.routes_hash().to_string()),
            connections: metrics.connected() as u64,
            sessions: (census.connected + census.disconnected) as u64,
            subscriptions: census.subscriptions as u64,
            inflight: census.inflight as u64,
            queued: census.queued as u64,
            filters: broker.router.filter_count() as u64,
            retained: census.retained_messages as u64,
            received_total: by_qos(&metrics.messages_received),
            delivered_total: by_qos(&metrics.messages_delivered),
            dropped_total: metrics.dropped(),
            bytes_in_total: metrics.bytes_in.get(),
            bytes_out_total: metrics.bytes_out.get(),
            connects_total: metrics.connects_attempted(),
            divergence_total: snapshot.counters.divergence_detected,
            peers: peers(&snapshot, cluster, now),
        }
    }

    fn census(&self, broker: &Broker, now: Instant) -> BrokerGauges {
        if let Some(counted) = self.census.lock().filter(|counted| now < counted.until) {
            return counted.census;
        }
        let begun = clock::now();
        let census = broker.census.take();
        let until = now + SESSION_CENSUS_EVERY.max(50 * clock::since(begun));
        *self.census.lock() = Some(CachedSessionCensus { census, until });
        census
    }
}

/// Returns the other members, each with its relevant incarnation.
fn peers(snapshot: &ClusterStatus, cluster: &Cluster, now: Instant) -> Vec<PeerStats> {
    let mut peers: Vec<PeerStats> = Vec::new();
    for member in snapshot.members.iter().filter(|member| member.replica.name != snapshot.me.name) {
        let (link, via) = link_kind_and_relay(member);
        let peer = cluster.context.peer(&member.replica.name);
        let counters = peer.as_ref().map(|peer| &peer.counters);
        let backlog = peer.as_ref().map(|peer| cluster.streams.backlog(peer, now)).unwrap_or_default();
        let stats = PeerStats {
            node: member.replica.name.to_string(),
            state: state_of(member),
            via,
            rtt_ms: member.rtt.map(|rtt| rtt.as_secs_f64() * 1e3),
            link,
            lag_ops: member.lanes.iter().map(|lane| lane.lag_ops()).sum(),
            lag_seconds: member
                .lanes
                .iter()
                .filter_map(|lane| lane.lag)
                .max()
                .unwrap_or_default()
                .as_secs_f64(),
            unacked: backlog.messages as u64,
            unacked_bytes: backlog.bytes as u64,
            oldest_seconds: backlog.oldest.as_secs_f64(),
            sent_total: counters.map_or(0, |counters| counters.sent.get()),
            received_total: counters.map_or(0, |counters| counters.received.get()),
            dropped_total: counters
                .map_or(0, |counters| counters.dropped().iter().map(|(_, count)| count).sum()),
        };
        // The members are sorted by name and incarnation. A later live one counts, or the last one if none is alive.
        match peers.last_mut().filter(|last| last.node == stats.node) {
            Some(last) if stats.state <= last.state => *last = stats,
            Some(_) => {}
            None => peers.push(stats),
        }
    }
    peers
}
