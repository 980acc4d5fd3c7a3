use super::query::{built, events, lowest_in_step, or_placeholder, query};
use super::{Dashboard, GREY, Kind, LINES, LINES_BY_NAME, Panel, STAT, WARNINGS, ZERO_OR_ORANGE};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "sinks",
    title: "Sinks",
    description: "SQL rules and sinks: whether rows reach their targets, and what waits for them. Histories: their size, age and readers.",
    panels: PANELS,
};

const TILE: Panel = Panel { width: 6, if_empty: "no sinks", ..STAT };
const BY_SINK: Panel = Panel { if_empty: "The cluster has no sinks", ..LINES_BY_NAME };
const BY_HISTORY: Panel = Panel { if_empty: "The cluster has no histories", ..LINES_BY_NAME };

const PANELS: &[Panel] = &[
    Panel {
        title: "Failing sinks",
        queries: &[query("sum(1 - min by (sink) (rumormq_sink_up{@}))", "")],
        thresholds: ZERO_OR_ORANGE,
        shows: "The sinks whose last write has failed on some node.",
        healthy: "0. `rumormq sinks` has the error.",
        ..TILE
    },
    Panel {
        title: "Waiting rows",
        queries: &[query("sum(rumormq_sink_waiting_rows{@})", "")],
        shows: "Rows that the targets have not taken.",
        healthy: "about one batch for each sink.",
        ..TILE
    },
    Panel {
        title: "Oldest waiting row",
        unit: "s",
        queries: &[query("max(rumormq_sink_oldest_row_seconds{@})", "")],
        thresholds: &[(None, "green"), (Some(60.0), "orange")],
        shows: "How far the slowest target is behind.",
        healthy: "below a second.",
        ..TILE
    },
    Panel {
        title: "Dead letters",
        queries: &[query("sum(rumormq_sink_dead_letters{@})", "")],
        thresholds: ZERO_OR_ORANGE,
        shows: "Rows that a target has refused, and messages on which an SQL rule has failed.",
        healthy: "0.",
        ..TILE
    },
    Panel {
        title: "Targets",
        kind: Kind::States,
        height: 6,
        queries: &[built(
            || {
                let up = format!("min by (sink) ({})", lowest_in_step("rumormq_sink_up{@}"));
                or_placeholder(&up, "sink", "no sinks")
            },
            "{{sink}}",
        )],
        values: &[("-1", "no sinks", GREY), ("0", "failing", "orange"), ("1", "ok", "green")],
        shows: "Whether the last write to each target has worked on all nodes.",
        healthy: "ok. Rows wait while it fails, and `rumormq sinks` has the error.",
        ..LINES
    },
    Panel {
        title: "Failures",
        height: 6,
        queries: &[
            events("rumormq_sink_errors_total{@}", "sink", "{{sink}}: failed writes"),
            events("rumormq_sink_refused_total{@}", "sink", "{{sink}}: refused rows"),
            events("rumormq_rule_failed_total{@}", "rule", "{{rule}}: SQL rule failed"),
            events("rumormq_history_gaps_total{@}", "history", "{{history}}: gaps"),
        ],
        if_empty: "Nothing failed",
        shows: "Writes that are retried, rows that a target refused, messages on which an SQL rule failed, and gaps: records \
               of a history that ended before a reader had them.",
        healthy: "empty.",
        ..WARNINGS
    },
    Panel {
        title: "Rows written",
        unit: "rowsps",
        queries: &[
            query("sum by (sink) (rate(rumormq_sink_written_total{@}[$__rate_interval]))", "{{sink}}"),
            query(
                "sum by (sink) (rate(rumormq_sink_skipped_total{@}[$__rate_interval])) > 0",
                "{{sink}}: skipped",
            ),
        ],
        shows: "Rows that the targets take, and rows that change nothing there.",
        healthy: "it follows the messages. A table of last values also skips rows.",
        ..BY_SINK
    },
    Panel {
        title: "Rows that SQL rules make",
        unit: "rowsps",
        queries: &[query("sum by (rule) (rate(rumormq_rule_rows_total{@}[$__rate_interval]))", "{{rule}}")],
        if_empty: "The cluster has no SQL rules",
        shows: "Rows that each SQL rule makes.",
        healthy: "it follows the messages.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Waiting for a target",
        queries: &[
            query("sum by (sink) (rumormq_sink_waiting_rows{@})", "{{sink}}"),
            query("sum by (sink) (rumormq_sink_dead_letters{@}) > 0", "{{sink}}: dead letters"),
        ],
        shows: "Rows that the target has not taken, and dead letters.",
        healthy: "about one batch, and no dead letters.",
        ..BY_SINK
    },
    Panel {
        title: "Oldest row",
        unit: "s",
        queries: &[query("max by (sink) (rumormq_sink_oldest_row_seconds{@})", "{{sink}}")],
        shows: "How far the target is behind.",
        healthy: "below a second.",
        ..BY_SINK
    },
    Panel {
        title: "Size of a history",
        unit: "bytes",
        queries: &[query("max by (history) (rumormq_history_bytes{@})", "{{history}}")],
        shows: "The records of each history, on the node that has the most.",
        healthy: "level, once `max_age` or `max_bytes` is reached.",
        ..BY_HISTORY
    },
    Panel {
        title: "Oldest record of a history",
        unit: "s",
        queries: &[query("rumormq_history_oldest_seconds{@} > 0", "{{history}} on {{node}}")],
        if_empty: "No history has a record",
        shows: "How far back each node's records go.",
        healthy: "it rises to `max_age`. If it stays below, `max_bytes` or the budget ends records early.",
        ..BY_HISTORY
    },
    Panel {
        title: "Records of a history",
        unit: "mps",
        queries: &[
            query(
                "sum by (history) (rate(rumormq_history_recorded_total{@}[$__rate_interval]))",
                "{{history}}",
            ),
            query(
                "sum by (history) (rate(rumormq_history_read_total{@}[$__rate_interval])) > 0",
                "{{history}}: read",
            ),
        ],
        shows: "Messages that are recorded, and records that are read.",
        healthy: "it follows the messages and the readers.",
        ..BY_HISTORY
    },
    Panel {
        title: "Readers of a history",
        queries: &[query("sum by (history) (rumormq_history_readers{@})", "{{history}}")],
        shows: "The readers of each history.",
        healthy: "as many as you expect.",
        ..BY_HISTORY
    },
];
