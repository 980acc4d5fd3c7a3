//! Metrics of sinks and rules.

use super::page::MetricsPage;
use crate::admin::view::{RuleView, SinkView, SinksView};

type Metric<V, T> = (&'static str, &'static str, fn(&V) -> T);

const SINK_GAUGES: [Metric<SinkView, f64>; 4] = [
    ("sink_up", "0 while rows wait and the sink's last write has failed, otherwise 1.", |it| {
        f64::from(it.failing.is_empty())
    }),
    ("sink_waiting_rows", "Rows that the target has not accepted yet.", |it| it.waiting as f64),
    ("sink_oldest_row_seconds", "Age of the oldest row that the target has not accepted yet.", |it| {
        it.oldest_ms as f64 / 1e3
    }),
    ("sink_dead_letters", "Dead letters that the sink holds.", |it| it.dead_letters as f64),
];

const SINK_COUNTERS: [Metric<SinkView, u64>; 4] = [
    ("sink_written_total", "Rows of this node that the target has accepted.", |it| it.written),
    ("sink_skipped_total", "Rows of this node that have changed nothing at the target.", |it| it.skipped),
    ("sink_refused_total", "Rows of this node that the target has refused.", |it| it.refused),
    ("sink_errors_total", "Writes to the target that failed and are retried.", |it| it.errors),
];

const RULE_COUNTERS: [Metric<RuleView, u64>; 4] = [
    ("rule_matched_total", "Messages and events on which the SQL rule has run.", |it| it.matched),
    ("rule_rows_total", "Rows that the SQL rule has made.", |it| it.rows),
    ("rule_failed_total", "Messages and events on which the SQL rule has failed.", |it| it.failed),
    ("rule_circles_total", "Messages that the SQL rule has skipped because it caused them itself.", |it| {
        it.circles
    }),
];

impl MetricsPage {
    pub fn sinks(&mut self, SinksView { sinks, rules, .. }: &SinksView) {
        for (name, help, value) in SINK_GAUGES {
            self.gauges(name, help, &["sink"], sinks.iter().map(|sink| (vec![&*sink.name], value(sink))));
        }
        for (name, help, value) in SINK_COUNTERS {
            self.counters(name, help, &["sink"], sinks.iter().map(|sink| (vec![&*sink.name], value(sink))));
        }
        for (name, help, value) in RULE_COUNTERS {
            self.counters(name, help, &["rule"], rules.iter().map(|rule| (vec![&*rule.name], value(rule))));
        }
    }
}
