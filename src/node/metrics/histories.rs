//! Metrics of histories.

use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use rumormq_storage::history::HistoryCounts;

use super::page::MetricsPage;
use crate::admin::view::RecordedHistoryView;
use crate::broker::Broker;
use crate::node::histories;

type HistoryCounterSpec = (&'static str, &'static str, fn(&HistoryCounts) -> &AtomicU64);

const HISTORY_COUNTERS: [HistoryCounterSpec; 3] = [
    ("history_recorded_total", "Publishes that this node has recorded.", |it| &it.recorded),
    ("history_read_total", "Records that this node has read for its subscribers.", |it| &it.read),
    ("history_gaps_total", "Times that records were deleted before a subscriber got them.", |it| &it.gaps),
];

impl MetricsPage {
    pub fn histories(&mut self, broker: &Broker) {
        let (views, now_ms) = (histories::local_history_views(broker), broker.histories.now() / 1000);
        let mut gauges = |name, help, value: &dyn Fn(&RecordedHistoryView) -> f64| {
            self.gauges(name, help, &["history"], views.iter().map(|it| (vec![&*it.name], value(it))));
        };
        gauges("history_bytes", "Bytes of the history's records on this node, without replicas.", &|it| {
            it.bytes as f64
        });
        gauges("history_oldest_seconds", "Age of the history's oldest record on this node.", &|it| {
            now_ms.saturating_sub(it.oldest_ms.unwrap_or(now_ms)) as f64 / 1e3
        });
        gauges("history_readers", "Subscriptions for which this node reads the history.", &|it| {
            it.readers as f64
        });
        let declared = broker.router.histories();
        for (name, help, count) in HISTORY_COUNTERS {
            let counts = declared.iter().map(|it| (vec![&*it.config.name], count(&it.counts).load(Relaxed)));
            self.counters(name, help, &["history"], counts);
        }
    }
}
