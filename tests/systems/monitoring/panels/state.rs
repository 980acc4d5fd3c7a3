//! The panels of the cluster's state, which is the worst state of the nodes that answer.
//!
//! They ignore the choice of nodes above the panels, which could hide a partition.

use super::query::{CLUSTER, built, highest_in_step, lowest_in_step, or_placeholder, with_copy};
use super::{GREY, Kind, LINES, Panel, STAT, UNKNOWN, ZERO_OR_RED, label, number};

const STATES: &[(&str, &str, &str)] = &[
    ("0", "converged", "green"),
    ("1", "catching up", "orange"),
    ("2", "partitioned", "red"),
    ("3", UNKNOWN, GREY),
];

pub const STATE: Panel = Panel {
    title: "State",
    queries: &[built(|| worst_state(str::to_owned), "")],
    values: STATES,
    thresholds: &[(None, "green"), (Some(1.0), "orange"), (Some(2.0), "red")],
    shows: "The worst state that any node reports. *Partitioned*: a member that should be there is unreachable. *Catching \
           up*: a node lacks changes that are overdue. *Unknown*: no node answers Prometheus.",
    healthy: "converged, also while ordinary changes are in transit.",
    ..STAT
};

pub const FOR_HOW_LONG: Panel = Panel {
    title: "For how long",
    unit: "s",
    queries: &[built(time_in_state, "")],
    shows: "How long the cluster has been in this state.",
    healthy: "it grows while the cluster is converged.",
    ..STAT
};

pub const LAST_CONVERGENCE: Panel = Panel {
    title: "Last convergence",
    unit: "s",
    queries: &[built(|| format!("max({})", last_durations()), "")],
    if_empty: "none yet",
    shows: "How long the slowest node took to converge, counted from the last heal, join or overdue change.",
    healthy: "a few seconds in a LAN, and longer on a slow link.",
    ..STAT
};

pub const UNREACHABLE: Panel = Panel {
    title: "Unreachable",
    queries: &[built(
        || {
            format!(
                "min(rumormq_partition_info{{{CLUSTER}}}) or 0 * count(rumormq_cluster_state{{{CLUSTER}}})"
            )
        },
        "",
    )],
    thresholds: ZERO_OR_RED,
    shows: "The members that are unreachable from the largest side that answers Prometheus. A member that has stopped \
           cleanly does not count.",
    healthy: "0.",
    ..STAT
};

pub const STATE_OVER_TIME: Panel = Panel {
    title: "State over time",
    kind: Kind::States,
    width: 16,
    height: 4,
    queries: &[built(state_over_time, "cluster")],
    values: STATES,
    shows: "The worst state in each step, so a short partition also shows in a range of days.",
    healthy: "converged, and briefly catching up after a join or a heal.",
    ..LINES
};

pub const MISSING_NODES: Panel = Panel {
    title: "Missing nodes",
    kind: Kind::States,
    queries: &[built(missing_nodes, "{{node}}")],
    values: &[
        ("-1", "present", "green"),
        ("0", "no metrics", "orange"),
        ("4", "stopped", GREY),
        ("5", "unreachable", "red"),
    ],
    shows: "The nodes that had stopped, or were unreachable for at least half of the nodes that answer. *No metrics*: only \
           Prometheus did not reach the node.",
    healthy: "all nodes are present. If no node has metrics, check the node through which Prometheus scrapes them.",
    ..LINES
};

pub const RECENT_CONVERGENCES: Panel = Panel {
    title: "Recent convergences",
    kind: Kind::Table {
        columns: &[
            number("ended", "Ended", "time:MMM D, HH:mm:ss"),
            label("cause", "After a").width(100),
            number("Value", "Took", "s").width(100),
        ],
        sort_by: "ended",
        descending: true,
    },
    width: 8,
    queries: &[built(recent_convergences, "")],
    if_empty: "None in this time range",
    shows: "Each time that the cluster converged, and how long the slowest node took. Convergences that follow each other \
           closely show as one.",
    healthy: "one for each heal and each join. Many after a *change* mean that a link is too slow.",
    ..LINES
};

fn in_state(state: &str) -> String {
    format!(r#"rumormq_cluster_state{{{CLUSTER}, state="{state}"}}"#)
}

/// Returns the number of the worst state, as in [`STATES`]. `sample` turns a gauge into its value.
fn worst_state(sample: fn(&str) -> String) -> String {
    let [catching_up, partitioned] = ["catching up", "partitioned"].map(|state| sample(&in_state(state)));
    format!("max(2 * {partitioned} or {catching_up})")
}

fn state_over_time() -> String {
    let worst = worst_state(highest_in_step);
    let up = format!(r#"max(up{{{CLUSTER}, job="rumormq"}})"#);
    let none_answered = format!("(min_over_time({up}[$__interval:15s]) or {up}) == 0");
    format!("{worst} == 2 or 3 + ({none_answered}) or {worst} or vector(3)")
}

fn time_in_state() -> String {
    let seconds = format!("rumormq_cluster_state_seconds{{{CLUSTER}}}");
    let longest = |state| format!("max({seconds} and ignoring (state) {} == 1)", in_state(state));
    format!("{} or {} or min({seconds})", longest("partitioned"), longest("catching up"))
}

fn missing_nodes() -> String {
    let reach = highest_in_step(&format!("rumormq_member_reach{{{CLUSTER}}}"));
    // A node that is cut off alone reports all others as unreachable, so one report is not enough.
    let by_half = format!("count by (peer) ({reach} >= 4) >= count by (peer) ({reach}) / 2");
    let verdict = format!("max by (peer) ({reach}) and {by_half}");
    let up = lowest_in_step(&format!(r#"up{{{CLUSTER}, job="rumormq"}}"#));
    let missing =
        format!("max by (node) ({}) or min by (node) ({up}) == 0", with_copy(&verdict, "peer", "node"));
    or_placeholder(&missing, "node", "all nodes")
}

fn end() -> String {
    format!("rumormq_convergence_end_timestamp_seconds{{{CLUSTER}}}")
}

/// Returns the duration of each node's last convergence, if that overlaps the one that began last. The margin is for
/// clocks that differ.
fn last_durations() -> String {
    let (duration, end) = (format!("rumormq_convergence_duration_seconds{{{CLUSTER}}}"), end());
    format!(
        "{duration} and ignoring (cause) ({end} >= scalar(max({end} - ignoring (cause) group_right () {duration})) - 5)"
    )
}

/// Returns one series for each convergence in the time range, with its end in milliseconds as a label.
fn recent_convergences() -> String {
    let end = end();
    // When the node that ended last stops, the latest end falls back to that of another node.
    let latest = format!(
        "max({end}) >= max(max_over_time({end}[2m])) > time() - 120 - $__interval_ms / 1000 and min({}) == 1",
        in_state("converged")
    );
    let row = format!(
        r#"max by (cause) (topk(1, {})) * on () group_left (ended) count_values("ended", 1000 * round({latest}))"#,
        last_durations()
    );
    // Nodes are scraped at different moments, so the latest end can still move just after a convergence.
    let settled = format!("min(rumormq_cluster_state_seconds{{{CLUSTER}}}) > 10");
    format!("{row} or on (ended) max_over_time(({row} and on () {settled})[$__range:$__interval])")
}
