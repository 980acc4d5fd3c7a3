use super::{Dashboard, Kind, LINES, Panel, query};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "sinks",
    title: "Sinks",
    description: "Rules and sinks: whether rows reach their targets, and what waits for them.",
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
        shows: "Rows that the rules make, and messages on which they fail.",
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
];
