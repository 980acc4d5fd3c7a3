use super::{Dashboard, Kind, LINES, Panel, query};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "edges",
    title: "Edges",
    description: "Edges and queues: which edges are offline, and the backlogs on each side.",
    panels: PANELS,
};

const PANELS: &[Panel] = &[
    Panel {
        title: "Edges",
        queries: &[
            query("max(rumormq_edges_enrolled{@})", "enrolled"),
            query("sum(rumormq_edges_connected{@})", "connected"),
            query("count(max by (edge) (rumormq_edge_fault{@}) > 0)", "with a fault"),
        ],
        shows: "The edges that have used their enrolment tokens, those that are connected, and those that need an operator.",
        healthy: "all are connected, as far as their WAN links allow, and none has a fault.",
        ..LINES
    },
    Panel {
        title: "Releases",
        kind: Kind::Stacked,
        queries: &[query(
            "count by (version) (max by (edge, version) (rumormq_edge_info{@}))",
            "{{version}}",
        )],
        shows: "The number of edges with each release.",
        healthy: "one release, or two during an upgrade.",
        ..LINES
    },
    Panel {
        title: "Longest offline",
        kind: Kind::Stat,
        unit: "s",
        width: 24,
        queries: &[query("topk(20, min by (edge) (rumormq_edge_away_seconds{@}) > 0)", "{{edge}}")],
        thresholds: &[(None, "blue"), (Some(3600.0), "orange")],
        shows: "The twenty edges that have been offline for the longest time.",
        healthy: "none. `rumormq edges --away` has all.",
        ..LINES
    },
    Panel {
        title: "Waiting at the hub",
        queries: &[query(
            "topk(10, sum by (edge) (rumormq_edge_waiting_messages{@, direction=\"down\"}) > 0)",
            "{{edge}}",
        )],
        shows: "The ten edges for which the most messages wait.",
        healthy: "only edges that are offline.",
        ..LINES
    },
    Panel {
        title: "Waiting on the edge nodes",
        queries: &[query(
            "topk(10, max by (edge) (rumormq_edge_waiting_messages{@, direction=\"up\"}) > 0)",
            "{{edge}}",
        )],
        shows: "The ten edge nodes that last reported the most waiting messages.",
        healthy: "it falls after an edge node has reconnected.",
        ..LINES
    },
    Panel {
        title: "Queues",
        queries: &[
            query("sum by (queue) (rumormq_queue_waiting_messages{@})", "{{queue}} waiting"),
            query("sum by (queue) (rumormq_queue_in_flight_messages{@})", "{{queue}} in flight"),
            query("sum by (queue) (rumormq_queue_dead_letters{@})", "{{queue}} dead letters"),
            query("sum by (queue) (rumormq_queue_workers{@})", "{{queue}} workers"),
        ],
        shows: "The jobs that wait, are in flight or are dead letters, and the workers.",
        healthy: "few jobs wait while a queue has workers, and there is no dead letter.",
        ..LINES
    },
    Panel {
        title: "Oldest message of a queue",
        unit: "s",
        queries: &[
            query("max by (queue) (rumormq_queue_oldest_seconds{@})", "{{queue}}"),
            query("max by (queue) (rumormq_queue_stuck_seconds{@})", "{{queue}} stuck"),
        ],
        shows: "How far the workers are behind, and for how long a queue has made no progress.",
        healthy: "far below the queue's `max_age`, and none is stuck.",
        ..LINES
    },
];
