use super::matrix::{FULL_MATRIX, MATRIX};
use super::query::{CLUSTER, built, events, highest_in_step, query, with_display_name};
use super::{Dashboard, Kind, LINES, LINES_BY_NAME, PURPLE, Panel, TEAL, label, number, state};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "convergence",
    title: "Convergence",
    description: "Whether the cluster has converged, which nodes are unreachable or lag, and how long converging took.",
    panels: PANELS,
};

const PANELS: &[Panel] = &[
    state::STATE,
    state::FOR_HOW_LONG,
    state::LAST_CONVERGENCE,
    state::UNREACHABLE,
    Panel {
        title: "Firing alerts",
        kind: Kind::Table {
            columns: &[
                label("alertname", "Alert").width(240),
                label("about", "About"),
                label("severity", "Severity").width(85).colored(),
            ],
            sort_by: "rank",
            descending: false,
        },
        width: 8,
        height: 7,
        queries: &[built(firing_alerts, "")],
        values: &[("critical", "critical", "red"), ("warning", "warning", "orange")],
        if_empty: "No alert is firing",
        shows: "The alerts of `rumormq.rules.yml` that fire, if Prometheus has loaded that file.",
        healthy: "empty. Each alert has an entry in docs/guides/troubleshooting.md.",
        ..LINES
    },
    state::STATE_OVER_TIME,
    Panel {
        title: "Sides",
        kind: Kind::Table {
            columns: &[label("side", "These nodes"), label("unreachable", "cannot reach").colored()],
            sort_by: "Value",
            descending: false,
        },
        width: 16,
        height: 5,
        queries: &[built(|| format!("max by (side, unreachable) (rumormq_partition_info{{{CLUSTER}}})"), "")],
        thresholds: &[(None, "red")],
        if_empty: "No node reports a partition",
        shows: "The sides of a partition, the largest first. A side is listed if one of its nodes answers Prometheus.",
        healthy: "empty.",
        ..LINES
    },
    state::RECENT_CONVERGENCES,
    MATRIX,
    Panel {
        title: "Who lags",
        kind: Kind::Table {
            columns: &[
                label("lagging_name", "Node"),
                number("changes", "Lacks", "short").width(70),
                label("table", "In table").width(90),
                label("origin_name", "Of"),
                number("Value", "For", "s").width(90).colored(),
            ],
            sort_by: "Value",
            descending: true,
        },
        width: 8,
        height: 7,
        queries: &[built(lags, "{{lagging}} {{origin}}")],
        thresholds: &[(None, "orange")],
        if_empty: "No node reports a lag",
        shows: "The nodes that lack overdue changes of another node: how many, in which table, and for how long.",
        healthy: "empty, except after a join or a heal. If a row stays, the link between the two nodes is broken or slow.",
        ..LINES
    },
    state::MISSING_NODES,
    Panel {
        title: "Overdue changes",
        queries: &[built(overdue_changes, "{{table}} on {{lagging}}")],
        if_empty: "No change was overdue",
        shows: "The overdue changes that each node lacked, by table.",
        healthy: "empty, or falling to 0 after a join or a heal.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Messages that wait for a node",
        queries: &[built(
            || {
                let [count, age] = ["unacked", "oldest_seconds"]
                    .map(|it| highest_in_step(&format!("rumormq_forward_{it}{{@}}")));
                format!("sum by (peer) ({count} and {age} > 1)")
            },
            "for {{peer}}",
        )],
        if_empty: "No message waited longer than a second",
        shows: "QoS 1 and 2 publishes that a node has not confirmed, once the oldest has waited for a second. *Cluster* has \
               their bytes and their age.",
        healthy: "empty. It grows while a node is unreachable, and falls after the heal.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Round trip of a change of routes",
        unit: "s",
        queries: &[
            query(
                "histogram_quantile(0.5, sum by (le) (rate(rumormq_propagation_seconds_bucket{@}[$__rate_interval]))) >= 0",
                "p50",
            ),
            query(
                "histogram_quantile(0.99, sum by (le) (rate(rumormq_propagation_seconds_bucket{@}[$__rate_interval]))) >= 0",
                "p99",
            ),
        ],
        colors: &[("p99", PURPLE)],
        axis_reaches: 0.001,
        if_empty: "No route changed",
        shows: "Time from a change of a node's routes to the last linked peer's acknowledgement. Unreachable nodes do not \
               count: *Recent convergences* has the time that they took.",
        healthy: "a few network round trips: milliseconds within a data centre.",
        ..LINES
    },
    Panel {
        title: "Repairs",
        kind: Kind::Bars,
        width: 24,
        height: 6,
        queries: &[
            events("rumormq_repair_total{@}", "kind", "{{kind}} fetched"),
            events("rumormq_retained_corrections_total{@}", "", "retained message sent again"),
            events("rumormq_divergence_detected_total{@}", "", "wrong replica replaced"),
        ],
        colors: &[("snapshot fetched", PURPLE), ("sent again", TEAL), ("replaced", "red")],
        if_empty: "Nothing needed a repair",
        shows: "Fetches of changes that had not arrived by themselves, retained messages that subscribers had missed, and \
               replicas with the right version and wrong contents.",
        healthy: "a few after a join or a heal. If they do not end, the network loses many packets. Please report a wrong \
                 replica.",
        ..LINES
    },
    Panel {
        title: "The matrix at full size, for up to 30 nodes",
        kind: Kind::Fold,
        width: 24,
        height: 1,
        ..LINES
    },
    FULL_MATRIX,
];

fn firing_alerts() -> String {
    let firing = format!(r#"ALERTS{{{CLUSTER}, alertstate="firing", alertname=~"RumorMQ.*"}}"#);
    let named = with_display_name(&firing, "node");
    let about = format!(r#"label_join({named}, "about", " ", "node_name", "site", "sink", "edge", "queue")"#);
    // Critical alerts come first, and among them those of the whole cluster.
    format!(
        r#"label_join(group by (alertname, severity, about) ({about}), "rank", " ", "severity", "about")"#
    )
}

/// Returns the age of each lag, with its number of changes as a label. Both of its nodes may report it.
fn lags() -> String {
    let each = "(lagging, origin, table)";
    let [seconds, changes] =
        ["seconds", "changes"].map(|unit| format!("max by {each} (rumormq_table_lag_{unit}{{{CLUSTER}}})"));
    format!(r#"{seconds} * on {each} group_left (changes) count_values by {each} ("changes", {changes})"#)
}

fn overdue_changes() -> String {
    let changes = highest_in_step(&format!(r#"rumormq_table_lag_changes{{{CLUSTER}, lagging=~"$node"}}"#));
    format!("sum by (lagging, table) (max by (lagging, origin, table) ({changes}))")
}
