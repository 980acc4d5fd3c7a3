use super::{Dashboard, Kind, LINES, NODES_UP, Panel, STAT, query};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "convergence",
    title: "Convergence",
    description: "Whether all nodes know the same, how long they take to, and what waits meanwhile.",
    panels: PANELS,
};

const PANELS: &[Panel] = &[
    Panel {
        title: "Converged?",
        queries: &[query("min(up{@, job=\"rumormq\"} == 0) or min(rumormq_converged{@})", "")],
        values: &[(0, "no", "red"), (1, "yes", "green")],
        thresholds: &[(None, "red"), (Some(1.0), "green")],
        shows: "Whether every node answers, and has applied everything that it knows of its live members. A node cannot \
               know what happens on the other side of a partition: see the distinct set hashes for that.",
        healthy: "yes, except for moments after a node joins or a partition heals.",
        ..STAT
    },
    Panel {
        title: "For how long",
        unit: "s",
        queries: &[query("min(up{@, job=\"rumormq\"} == 0) or min(rumormq_converged_seconds{@})", "")],
        thresholds: &[(None, "orange"), (Some(10.0), "green")],
        shows: "How long that has been the case on all nodes. Nodes check it ten times a second, so this also shows \
               states that end before Prometheus asks again.",
        healthy: "grows. It starts again when a node joins or a partition heals, and sometimes if subscriptions change all \
                 the time.",
        ..STAT
    },
    Panel {
        title: "Distinct set hashes",
        queries: &[query(
            "max(count by (site) (count_values by (site) (\"hash\", rumormq_route_set_hash{@} + on (cluster, node) group_left (site) 0 * rumormq_site_members))) unless on () up{@, job=\"rumormq\"} == 0",
            "",
        )],
        thresholds: &[(None, "green"), (Some(2.0), "red")],
        shows: "How many different route tables the nodes have, compared by hash. It is not known while a node does \
               not answer.",
        healthy: "1. In a partition, there is one for each side. While changes are on their way, there are more for a \
                 moment.",
        ..STAT
    },
    Panel {
        title: "Live members, fewest and most",
        queries: &[
            query("min(sum by (node) (rumormq_members{@, state=~\"alive|suspect\"}))", "fewest"),
            query("max(sum by (node) (rumormq_members{@, state=~\"alive|suspect\"}))", "most"),
            query("count(rumormq_incarnation{@})", "scraped"),
            query("count(up{@, job=\"rumormq\"})", "expected"),
        ],
        width: 8,
        shows: "How many live members the nodes see, how many nodes answer Prometheus, and how many should.",
        healthy: "all four are equal.",
        ..STAT
    },
    Panel {
        title: "Diverged",
        queries: &[query("sum(rumormq_divergence_detected_total{@})", "")],
        thresholds: &[(None, "green"), (Some(1.0), "red")],
        shows: "Replicas of a node's routes with the right version and wrong contents, since the nodes started.",
        healthy: "always 0. The replica is repaired automatically, but please report it.",
        ..STAT
    },
    NODES_UP,
    Panel {
        title: "Lag, by node and origin",
        kind: Kind::Heatmap { max: 30 },
        unit: "s",
        height: 9,
        queries: &[query("max by (node, origin) (rumormq_route_lag_seconds{@})", "{{node}} of {{origin}}")],
        shows: "How long each node has known that another node has newer routes. Dead nodes have no row, because \
               nothing can be known of them.",
        healthy: "0 everywhere, with short spots when a partition heals. If a spot stays, a node cannot fetch the routes.",
        ..LINES
    },
    Panel {
        title: "Links",
        kind: Kind::States,
        height: 9,
        queries: &[query(
            "max by (node, peer) (2 * rumormq_link_up{@} + rumormq_link_relayed{@})",
            "{{node}} to {{peer}}",
        )],
        values: &[(0, "none", "red"), (1, "relayed", "blue"), (2, "direct", "green")],
        shows: "How each node reaches every other one: over a link, through other nodes, or not at all.",
        healthy: "direct or relayed. *Mesh* has the paths.",
        ..LINES
    },
    Panel {
        title: "Propagation of a change",
        unit: "s",
        queries: &[
            query(
                "histogram_quantile(0.5, sum by (le) (rate(rumormq_propagation_seconds_bucket{@}[$__rate_interval])))",
                "p50",
            ),
            query(
                "histogram_quantile(0.99, sum by (le) (rate(rumormq_propagation_seconds_bucket{@}[$__rate_interval])))",
                "p99",
            ),
        ],
        shows: "Time from a change of a node's routes to the last linked peer's acknowledgement, on the clock of \
               that node. Empty if nothing changes.",
        healthy: "a few network round trips: milliseconds within a data centre.",
        ..LINES
    },
    Panel {
        title: "Members as seen by each node",
        queries: &[
            query("rumormq_members{@, state=\"alive\"}", "{{node}}: alive"),
            query("rumormq_members{@, state=~\"suspect|dead\"} > 0", "{{node}}: {{state}}"),
        ],
        shows: "How many members each node considers alive, including itself, and how many suspect or dead.",
        healthy: "one line, at the number of nodes. In a partition, there is one line for each side.",
        ..LINES
    },
    Panel {
        title: "Repairs by kind",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (kind, source) (rate(rumormq_repair_total{@}[$__rate_interval]))",
            "{{kind}} from {{source}}",
        )],
        shows: "Data that was fetched because it had not arrived by itself: the missed changes (range), or a bitmap \
               of the remaining elements if removals are not remembered any more (snapshot). It comes from its \
               origin or from a peer.",
        healthy: "0, with a short peak when a node joins or a partition heals. If it does not end, the network loses many \
                 packets.",
        ..LINES
    },
    Panel {
        title: "Changes sent and applied",
        unit: "ops",
        queries: &[
            query("sum(rate(rumormq_delta_sent_total{@}[$__rate_interval]))", "sent"),
            query("sum(rate(rumormq_delta_applied_total{@}[$__rate_interval]))", "applied"),
            query("sum(rate(rumormq_delta_duplicate_total{@}[$__rate_interval]))", "known already"),
            query("sum(rate(rumormq_delta_gap_total{@}[$__rate_interval]))", "too early"),
        ],
        shows: "Deltas between nodes.",
        healthy: "applied follows sent. Known already and too early are rare.",
        ..LINES
    },
    Panel {
        title: "Retained corrections",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (node) (rate(rumormq_retained_corrections_total{@}[$__rate_interval]))",
            "{{node}}",
        )],
        shows: "Retained values that were sent again to subscribers after a partition.",
        healthy: "0, with a short peak when a partition heals.",
        ..LINES
    },
    Panel {
        title: "Forward buffers: messages",
        queries: &[query("rumormq_forward_unacked{@}", "{{node}} for {{peer}}")],
        shows: "QoS 1 and 2 publishes that another node has not confirmed yet.",
        healthy: "close to 0, for messages on their way. It grows while a node cannot be reached, and shrinks \
                 afterwards.",
        ..LINES
    },
    Panel {
        title: "Forward buffers: bytes",
        unit: "bytes",
        queries: &[query("rumormq_forward_unacked_bytes{@}", "{{node}} for {{peer}}")],
        shows: "Bytes of these messages. Each node keeps at most forward_buffer_bytes for each other node.",
        healthy: "close to 0, and during an outage far below the limit.",
        ..LINES
    },
    Panel {
        title: "Forward buffers: oldest",
        unit: "s",
        queries: &[query("rumormq_forward_oldest_seconds{@}", "{{node}} for {{peer}}")],
        shows: "Age of the oldest of these messages.",
        healthy: "below a second. During an outage it grows by a second each second. At forward_buffer_age, messages \
                 are dropped.",
        ..LINES
    },
];
