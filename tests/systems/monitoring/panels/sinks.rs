use super::{Dashboard, Kind, LINES, Panel, query};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "sinks",
    title: "Sinks",
    description: "SQL rules and sinks: whether rows reach their targets, and what waits for them. Histories: their size, age and readers.",
    panels: PANELS,
};

const PANELS: &[Panel] = &[
    Panel {
        title: "Targets",
        kind: Kind::States,
        width: 24,
        queries: &[query("rumormq_sink_up{@}", "{{sink}} on {{node}}")],
        values: &[(0, "failing", "orange"), (1, "ok", "green")],
        shows: "Whether each node's last attempt at each target has worked.",
        healthy: "ok. Rows wait while it fails, and `rumormq sinks` has the error.",
        ..LINES
    },
    Panel {
        title: "Rows",
        unit: "ops",
        queries: &[
            query(
                "sum by (sink) (rate(rumormq_sink_written_total{@}[$__rate_interval]))",
                "{{sink}} written",
            ),
            query(
                "sum by (sink) (rate(rumormq_sink_skipped_total{@}[$__rate_interval]))",
                "{{sink}} skipped",
            ),
            query(
                "sum by (sink) (rate(rumormq_sink_refused_total{@}[$__rate_interval]))",
                "{{sink}} refused",
            ),
            query(
                "sum by (sink) (rate(rumormq_sink_errors_total{@}[$__rate_interval]))",
                "{{sink}} failed attempts",
            ),
        ],
        shows: "Rows that the targets take, skip and refuse, and attempts that are repeated.",
        healthy: "written rows, and skipped ones for a table of last values.",
        ..LINES
    },
    Panel {
        title: "Rules",
        unit: "ops",
        queries: &[
            query("sum by (rule) (rate(rumormq_rule_rows_total{@}[$__rate_interval]))", "{{rule}} rows"),
            query("sum by (rule) (rate(rumormq_rule_failed_total{@}[$__rate_interval]))", "{{rule}} failed"),
        ],
        shows: "Rows that the SQL rules make, and messages on which they fail.",
        healthy: "no failures.",
        ..LINES
    },
    Panel {
        title: "Waiting for a target",
        queries: &[
            query("sum by (sink) (rumormq_sink_waiting_rows{@})", "{{sink}} rows"),
            query("sum by (sink) (rumormq_sink_dead_letters{@})", "{{sink}} dead letters"),
        ],
        shows: "Rows that the target has not taken, and dead letters.",
        healthy: "about one batch, and no dead letters.",
        ..LINES
    },
    Panel {
        title: "Oldest row",
        unit: "s",
        queries: &[query("max by (sink) (rumormq_sink_oldest_row_seconds{@})", "{{sink}}")],
        shows: "How far the target is behind.",
        healthy: "below a second.",
        ..LINES
    },
    Panel {
        title: "Size of a history",
        unit: "bytes",
        queries: &[query("rumormq_history_bytes{@}", "{{history}} on {{node}}")],
        shows: "The records that each node has of each history.",
        healthy: "level, once `max_age` or `max_bytes` is reached.",
        ..LINES
    },
    Panel {
        title: "Oldest record of a history",
        unit: "s",
        queries: &[query("rumormq_history_oldest_seconds{@}", "{{history}} on {{node}}")],
        shows: "How far back each node's records go.",
        healthy: "it rises to `max_age`. If it stays below, `max_bytes` or the budget ends records early.",
        ..LINES
    },
    Panel {
        title: "Records of a history",
        unit: "ops",
        queries: &[
            query(
                "sum by (history) (rate(rumormq_history_recorded_total{@}[$__rate_interval]))",
                "{{history}} recorded",
            ),
            query(
                "sum by (history) (rate(rumormq_history_read_total{@}[$__rate_interval]))",
                "{{history}} read",
            ),
            query(
                "sum by (history) (rate(rumormq_history_gaps_total{@}[$__rate_interval]))",
                "{{history}} gaps",
            ),
        ],
        shows: "Messages that are recorded and read, and gaps: records that ended before a reader had them.",
        healthy: "no gaps.",
        ..LINES
    },
    Panel {
        title: "Readers of a history",
        queries: &[query("sum by (history) (rumormq_history_readers{@})", "{{history}}")],
        shows: "The readers of each history.",
        healthy: "as many as you expect.",
        ..LINES
    },
];
