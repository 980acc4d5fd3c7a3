use super::query::query;
use super::{
    Dashboard, Kind, LINES, LINES_BY_NAME, PURPLE, Panel, STAT, TEAL, ZERO_OR_ORANGE, ZERO_OR_RED, label,
    number,
};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "edges",
    title: "Edges",
    description: "Edges and queues: which edges are offline, and the backlogs on each side.",
    panels: PANELS,
};

const NO_EDGES: &str = "The cluster has no edges";
const NO_QUEUES: &str = "The cluster has no queues";
const TILE: Panel = Panel { width: 8, if_empty: "no edges", ..STAT };

const PANELS: &[Panel] = &[
    Panel {
        title: "Offline",
        queries: &[query("sum(min by (edge) (rumormq_edge_away_seconds{@}) > bool 0)", "")],
        thresholds: ZERO_OR_ORANGE,
        shows: "The edges that are not connected.",
        healthy: "0, as far as their WAN links allow.",
        ..TILE
    },
    Panel {
        title: "With a fault",
        queries: &[query("sum(max by (edge) (rumormq_edge_fault{@}))", "")],
        thresholds: ZERO_OR_RED,
        shows: "The edges that two machines claim to be, or whose grant is missing.",
        healthy: "0. `rumormq edges` names the fault.",
        ..TILE
    },
    Panel {
        title: "Connected",
        queries: &[query("sum(rumormq_edges_connected{@}) and max(rumormq_edges_enrolled{@}) > 0", "")],
        shows: "The edges that are connected to a node.",
        healthy: "all that you have enrolled.",
        ..TILE
    },
    Panel {
        title: "Edges in trouble",
        kind: Kind::Table {
            columns: &[
                label("edge", "Edge"),
                label("trouble", "Trouble").colored(),
                number("Value", "Offline for", "s"),
            ],
            sort_by: "Value",
            descending: true,
        },
        queries: &[query(
            "label_replace(min by (edge) (rumormq_edge_away_seconds{@}) and max by (edge) (rumormq_edge_fault{@}) > 0, \
             \"trouble\", \"fault\", \"\", \"\") or on (edge) \
             label_replace(topk(50, min by (edge) (rumormq_edge_away_seconds{@}) > 0), \"trouble\", \"offline\", \"\", \"\")",
            "",
        )],
        values: &[("fault", "fault", "red"), ("offline", "offline", "orange")],
        if_empty: "No edge is offline or has a fault",
        shows: "The edges with a fault, and the fifty that have been offline for the longest time.",
        healthy: "empty. `rumormq edges --away` has all.",
        ..LINES
    },
    Panel {
        title: "Edges over time",
        queries: &[
            query("max(rumormq_edges_enrolled{@}) > 0", "enrolled"),
            query("sum(rumormq_edges_connected{@}) and max(rumormq_edges_enrolled{@}) > 0", "connected"),
        ],
        colors: &[("connected", PURPLE)],
        if_empty: NO_EDGES,
        shows: "The edges that have used their enrolment tokens, and those that are connected.",
        healthy: "all are connected, as far as their WAN links allow.",
        ..LINES
    },
    Panel {
        title: "Waiting at the hub",
        width: 8,
        queries: &[query(
            "topk(10, sum by (edge) (rumormq_edge_waiting_messages{@, direction=\"down\"}) > 0)",
            "{{edge}}",
        )],
        if_empty: "No message waited for an edge",
        shows: "The ten edges for which the most messages wait.",
        healthy: "only edges that are offline.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Waiting on the edge nodes",
        width: 8,
        queries: &[query(
            "topk(10, max by (edge) (rumormq_edge_waiting_messages{@, direction=\"up\"}) > 0)",
            "{{edge}}",
        )],
        if_empty: "No edge reported waiting messages",
        shows: "The ten edge nodes that last reported the most waiting messages.",
        healthy: "it falls after an edge node has reconnected.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Releases",
        kind: Kind::Stacked,
        width: 8,
        queries: &[query(
            "count by (version) (max by (edge, version) (rumormq_edge_info{@}))",
            "{{version}}",
        )],
        if_empty: NO_EDGES,
        shows: "The number of edges with each release.",
        healthy: "one release, or two during an upgrade.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Queues",
        queries: &[
            query("sum by (queue) (rumormq_queue_waiting_messages{@})", "{{queue}}: waiting"),
            query("sum by (queue) (rumormq_queue_in_flight_messages{@}) > 0", "{{queue}}: in flight"),
            query("sum by (queue) (rumormq_queue_dead_letters{@}) > 0", "{{queue}}: dead letters"),
            query("sum by (queue) (rumormq_queue_workers{@})", "{{queue}}: workers"),
        ],
        colors: &[("in flight", PURPLE), ("workers", TEAL), ("dead letters", "orange")],
        if_empty: NO_QUEUES,
        shows: "The jobs that wait, are in flight or are dead letters, and the workers.",
        healthy: "few jobs wait while a queue has workers, and there is no dead letter.",
        ..LINES
    },
    Panel {
        title: "Oldest message of a queue",
        unit: "s",
        queries: &[
            query("max by (queue) (rumormq_queue_oldest_seconds{@})", "{{queue}}"),
            query("max by (queue) (rumormq_queue_stuck_seconds{@}) > 0", "{{queue}}: stuck"),
        ],
        colors: &[(": stuck", "orange")],
        if_empty: NO_QUEUES,
        shows: "How far the workers are behind, and for how long a queue has made no progress.",
        healthy: "far below the queue's `max_age`, and none is stuck.",
        ..LINES
    },
];
