//! Metrics of sinks and rules.

use super::page::Page;
use crate::admin::view::{RuleView, SinkView, SinksView};

type Metric<V, T> = (&'static str, &'static str, fn(&V) -> T);

const GAUGES: [Metric<SinkView, f64>; 4] = [
    ("sink_up", "0 while rows wait and the last attempt has failed, and otherwise 1.", |it| {
        f64::from(it.failing.is_empty())
    }),
    ("sink_waiting_rows", "Rows that the target has not taken yet.", |it| it.waiting as f64),
    ("sink_oldest_row_seconds", "Age of the oldest of those.", |it| it.oldest_ms as f64 / 1e3),
    ("sink_dead_letters", "Dead letters that wait.", |it| it.dead_letters as f64),
];

const SINK_COUNTERS: [Metric<SinkView, u64>; 4] = [
    ("sink_written_total", "Rows of this node that the target has taken.", |it| it.written),
    ("sink_skipped_total", "Rows of this node that have changed nothing at the target.", |it| it.skipped),
    ("sink_refused_total", "Rows of this node that the target has refused.", |it| it.refused),
    ("sink_errors_total", "Attempts that have failed, and are repeated.", |it| it.errors),
];

const RULE_COUNTERS: [Metric<RuleView, u64>; 4] = [
    ("rule_matched_total", "Messages and events on which the rule has run.", |it| it.matched),
    ("rule_rows_total", "Rows that the rule has made.", |it| it.rows),
    ("rule_failed_total", "Messages and events on which the rule has failed.", |it| it.failed),
    ("rule_circles_total", "Messages that the rule has caused itself, and on which it has not run.", |it| {
        it.circles
    }),
];

impl Page {
    pub fn sinks(&mut self, SinksView { sinks, rules, .. }: &SinksView) {
        for (name, help, value) in GAUGES {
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
