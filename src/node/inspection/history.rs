//! The last hour of the node.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_machine::{clock, spawn_blocking};

use super::ConsoleInspector;
use crate::admin::view::{NodeStats, Sample, TrafficView};

/// The time between two samples. All nodes take them at its multiples, so that they can be added up.
const TRAFFIC_SAMPLE_INTERVAL_MS: u64 = 10_000;
pub(super) const TRAFFIC_SAMPLES_MAX: usize = 360;

/// The messages that were dropped since the node's start, by reason.
type Drops = BTreeMap<String, u64>;

/// The samples, the oldest first, each with the counters at its beginning.
#[derive(Default)]
pub(super) struct TrafficSampleHistory(Mutex<VecDeque<(Sample, TrafficCounterTotals)>>);

/// The counters from whose differences a sample is made.
#[derive(Clone, Default)]
struct TrafficCounterTotals {
    denied: u64,
    received: u64,
    delivered: u64,
    lost: u64,
    drops: Arc<Drops>,
    /// The number of changes of routes, and the sum of their times in seconds.
    propagation: (u64, f64),
}

impl TrafficSampleHistory {
    pub fn after(&self, seconds: u64) -> Vec<Sample> {
        self.0.lock().iter().map(|(sample, _)| *sample).filter(|sample| sample.0 > seconds).collect()
    }

    fn push(&self, sample: Sample, before: TrafficCounterTotals) {
        let mut samples = self.0.lock();
        if samples.len() == TRAFFIC_SAMPLES_MAX {
            samples.pop_front();
        }
        samples.push_back((sample, before));
    }
}

impl ConsoleInspector {
    /// Takes samples for ever.
    pub async fn record(self: Arc<Self>) {
        let mut before = TrafficCounterTotals::default();
        loop {
            tokio::time::sleep(Duration::from_millis(
                TRAFFIC_SAMPLE_INTERVAL_MS - clock::cluster_ms() % TRAFFIC_SAMPLE_INTERVAL_MS,
            ))
            .await;
            let inspector = self.clone();
            before =
                spawn_blocking(move || inspector.record_traffic_sample(before)).await.unwrap_or_default();
        }
    }

    /// Returns the traffic of the last `samples`, and since. `stats` are the present ones.
    pub(super) fn recent_traffic(&self, samples: usize, stats: &NodeStats) -> TrafficView {
        let before = self
            .history
            .0
            .lock()
            .iter()
            .rev()
            .take(samples)
            .next_back()
            .map(|(_, it)| it.clone())
            .unwrap_or_default();
        let mut dropped = self.drops();
        dropped.retain(|reason, count| {
            *count = count.saturating_sub(before.drops.get(reason).copied().unwrap_or(0));
            *count > 0
        });
        TrafficView {
            received: stats.received_total.iter().sum::<u64>().saturating_sub(before.received),
            delivered: stats.delivered_total.iter().sum::<u64>().saturating_sub(before.delivered),
            denied: self.node.broker.permissions.denials().saturating_sub(before.denied),
            dropped,
        }
    }

    fn record_traffic_sample(&self, before: TrafficCounterTotals) -> TrafficCounterTotals {
        let (broker, cluster) = (&self.node.broker, &self.node.cluster);
        let at = (clock::cluster_ms() + TRAFFIC_SAMPLE_INTERVAL_MS / 2) / TRAFFIC_SAMPLE_INTERVAL_MS
            * TRAFFIC_SAMPLE_INTERVAL_MS
            / 1000;
        if self.history.0.lock().back().is_some_and(|(last, _)| last.0 == at) {
            return before;
        }
        let (stats, propagation) =
            (self.stats.look(broker, cluster, true), &cluster.context.counters.propagation_seconds);
        let drops = Some(Arc::new(self.drops()))
            .filter(|drops| *drops != before.drops)
            .unwrap_or_else(|| before.drops.clone());
        let now = TrafficCounterTotals {
            denied: broker.permissions.denials(),
            received: stats.received_total.iter().sum(),
            delivered: stats.delivered_total.iter().sum(),
            lost: broker.context.metrics.lost(),
            drops,
            propagation: (propagation.get_sample_count(), propagation.get_sample_sum()),
        };
        let rows: usize = self.node.sinks.statuses().iter().map(|sink| sink.waiting.messages).sum();
        let waiting = stats.queued + stats.peers.iter().map(|peer| peer.unacked).sum::<u64>() + rows as u64;
        let since = |total: fn(&TrafficCounterTotals) -> u64| total(&now).saturating_sub(total(&before));
        let micros = ((now.propagation.1 - before.propagation.1) * 1e6) as u64;
        let sample = Sample(
            at,
            since(|it| it.received),
            since(|it| it.delivered),
            since(|it| it.drops.values().sum()),
            since(|it| it.lost),
            stats.connections,
            waiting,
            micros.checked_div(since(|it| it.propagation.0)),
        );
        self.history.push(sample, before);
        now
    }

    /// Returns the drops for clients, and those on the way to other nodes and brokers.
    fn drops(&self) -> Drops {
        let mut drops = self.node.broker.context.metrics.dropped_by_reason();
        for (reason, count) in
            self.node.cluster.context.peers().iter().flat_map(|peer| peer.counters.dropped())
        {
            *drops.entry(reason.to_owned()).or_default() += count;
        }
        drops.insert("bridge".to_owned(), self.node.bridges.undelivered());
        drops.retain(|_, count| *count > 0);
        drops
    }
}
