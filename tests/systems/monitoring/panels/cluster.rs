use super::{Dashboard, Kind, LINES, NODES_UP, Panel, STAT, query};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "cluster",
    title: "Cluster",
    description: "The members of the cluster, the traffic between them, and the messages that are lost between them.",
    panels: PANELS,
};

const PANELS: &[Panel] = &[
    Panel {
        title: "Nodes",
        queries: &[query("count(rumormq_incarnation{@})", "")],
        shows: "Nodes that answer Prometheus.",
        healthy: "as many as you run.",
        ..STAT
    },
    Panel {
        title: "Youngest node",
        unit: "s",
        queries: &[query("min(time() - process_start_time_seconds{@})", "")],
        thresholds: &[(None, "orange"), (Some(300.0), "green")],
        shows: "Time since the last start of any node.",
        healthy: "grows. If it is small again and again, a node keeps restarting.",
        ..STAT
    },
    Panel {
        title: "Name conflicts",
        queries: &[query("max(rumormq_name_conflicts{@})", "")],
        thresholds: &[(None, "green"), (Some(1.0), "red")],
        shows: "Names that more than one live node has.",
        healthy: "0. Otherwise, stop one of the nodes and start it under another name.",
        ..STAT
    },
    Panel {
        title: "Gossip restarts",
        queries: &[query("sum(rumormq_gossip_restarts_total{@})", "")],
        thresholds: &[(None, "green"), (Some(1.0), "red")],
        shows: "How often the membership protocol of a node has failed and was started again.",
        healthy: "0. Otherwise, please report it.",
        ..STAT
    },
    Panel {
        title: "Late SUBACKs",
        queries: &[query("sum(increase(rumormq_suback_timeouts_total{@}[$__range]))", "")],
        thresholds: &[(None, "green"), (Some(1.0), "orange")],
        shows: "Subscriptions in the selected time that were answered before every live member had confirmed the \
               route.",
        healthy: "0, and a few when a partition begins.",
        ..STAT
    },
    Panel {
        title: "Messages lost between nodes",
        queries: &[query(
            "sum(increase(rumormq_forward_dropped_total{@, reason=~\"overflow|total_overflow|age|forgotten\"}[$__range]))",
            "",
        )],
        thresholds: &[(None, "green"), (Some(1.0), "red")],
        shows: "Acknowledged QoS 1 and 2 publishes in the selected time that were dropped because a node was down \
               or unreachable for too long.",
        healthy: "0. Otherwise, raise the limits of the forward buffer, or repair the node sooner.",
        ..STAT
    },
    NODES_UP,
    Panel {
        title: "Changes of members' states",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (to) (rate(rumormq_member_transitions_total{@}[$__rate_interval]))",
            "{{to}}",
        )],
        shows: "How often nodes considered a member alive, suspect, dead, stopped or gone.",
        healthy: "0, except when nodes start and stop. If members are suspect again and again, the network loses \
                 many packets.",
        ..LINES
    },
    Panel {
        title: "Round trips over links",
        unit: "s",
        queries: &[query("rumormq_link_rtt_seconds{@}", "{{node}} to {{peer}}")],
        shows: "The last ping over each link.",
        healthy: "the round trip time of the network, and no line far above the others.",
        ..LINES
    },
    Panel {
        title: "Clock skew",
        unit: "s",
        queries: &[
            query("abs(rumormq_clock_offset_seconds{@})", "{{node}} to the cluster"),
            query("abs(rumormq_clock_skew_seconds{@})", "{{node}} to {{peer}}"),
            query("rumormq_stamps_ahead_seconds{@}", "{{node}}: pushed ahead by others"),
        ],
        shows: "How far each machine's clock is from the cluster's time, how far clocks were apart when links opened, and how \
               far other nodes have pushed this node's stamps of sessions and retained messages.",
        healthy: "below a second.",
        ..LINES
    },
    Panel {
        title: "Gossip traffic",
        unit: "Bps",
        queries: &[query(
            "sum by (direction) (rate(rumormq_gossip_packet_bytes_sum{@}[$__rate_interval]))",
            "{{direction}}",
        )],
        shows: "Datagrams of the membership protocol on all selected nodes.",
        healthy: "flat, some kilobytes a second for each node, and as much in as out. If less arrives than is sent, \
                 the network loses packets.",
        ..LINES
    },
    Panel {
        title: "Size of gossip datagrams",
        unit: "bytes",
        queries: &[query(
            "histogram_quantile(0.99, sum by (le) (rate(rumormq_gossip_packet_bytes_bucket{@}[$__rate_interval])))",
            "p99",
        )],
        shows: "The size of the datagrams between nodes.",
        healthy: "below 1400 bytes, so that none is fragmented.",
        ..LINES
    },
    Panel {
        title: "Refused peers and datagrams",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (reason) (rate(rumormq_gossip_rejected_total{@}[$__rate_interval]))",
            "{{reason}}",
        )],
        shows: "Refused peers and datagrams, because of a wrong cookie, another cluster, another version or an \
               intruder.",
        healthy: "0. The log has the addresses.",
        ..LINES
    },
    Panel {
        title: "Forwards",
        unit: "ops",
        queries: &[
            query("sum by (node) (rate(rumormq_forward_sent_total{@}[$__rate_interval]))", "{{node}}: sent"),
            query(
                "sum by (node) (rate(rumormq_forward_received_total{@}[$__rate_interval]))",
                "{{node}}: received",
            ),
            query(
                "sum by (node) (rate(rumormq_forward_acked_total{@}[$__rate_interval]))",
                "{{node}}: confirmed",
            ),
        ],
        shows: "Publishes between nodes. Those of QoS 1 and 2 are confirmed.",
        healthy: "received follows sent.",
        ..LINES
    },
    Panel {
        title: "Forwards relayed and repeated",
        unit: "ops",
        queries: &[
            query(
                "sum by (node) (rate(rumormq_forward_relayed_total{@}[$__rate_interval]))",
                "{{node}}: relayed",
            ),
            query(
                "sum by (node) (rate(rumormq_forward_resent_total{@}[$__rate_interval]))",
                "{{node}}: sent again",
            ),
            query(
                "sum by (node) (rate(rumormq_forward_duplicate_total{@}[$__rate_interval]))",
                "{{node}}: had already",
            ),
        ],
        shows: "Publishes that went through a third node, were sent again over a new link, or arrived twice and were \
               dropped.",
        healthy: "0, with peaks when links open and close.",
        ..LINES
    },
    Panel {
        title: "Forwards dropped",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (reason) (rate(rumormq_forward_dropped_total{@}[$__rate_interval]))",
            "{{reason}}",
        )],
        shows: "Publishes that did not reach another node. For QoS 0: no_link, link_full, overtaken. For QoS 1 and \
               2: overflow, total_overflow, age and forgotten were lost; expired and left were not needed any more.",
        healthy: "0. During an outage, no_link counts the QoS 0 messages.",
        ..LINES
    },
    Panel {
        title: "Changes of routes, bytes",
        unit: "Bps",
        queries: &[query(
            "sum by (direction) (rate(rumormq_delta_bytes_total{@}[$__rate_interval]))",
            "{{direction}}",
        )],
        shows: "Bytes that the replicated sets need on the links of all selected nodes.",
        healthy: "in proportion to the changes of subscriptions, and nothing without changes.",
        ..LINES
    },
    Panel {
        title: "Routes by origin",
        kind: Kind::Stacked,
        queries: &[query("max by (origin) (rumormq_routes{@})", "{{origin}}")],
        shows: "Topic filters for which each node has subscribers.",
        healthy: "the filters of your clients. The routes of dead nodes are not shown.",
        ..LINES
    },
    Panel {
        title: "Sessions on the move",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (result) (rate(rumormq_takeovers_total{@}[$__rate_interval]))",
            "{{result}}",
        )],
        shows: "Sessions that moved with their clients to another node: arrived at the new node, departed from the \
               old one, merged if they arrived late, and failed if they did not arrive.",
        healthy: "as many arrived as departed, and no failed ones.",
        ..LINES
    },
];
