use super::query::{events, query};
use super::{
    Dashboard, GREY, Kind, LINES, LINES_BY_NAME, PURPLE, Panel, SAND, STAT, TEAL, WARNINGS, ZERO_OR_RED,
    state,
};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "cluster",
    title: "Cluster",
    description: "The members of the cluster, the traffic between them, and the messages that are lost between them.",
    panels: PANELS,
};

const PANELS: &[Panel] = &[
    state::STATE,
    state::UNREACHABLE,
    Panel {
        title: "Nodes that answer",
        queries: &[query("count(count by (node) (rumormq_incarnation{@}))", "")],
        if_empty: "none",
        shows: "Nodes that answer Prometheus. The other panels have no figures from the rest.",
        healthy: "as many as you run.",
        ..STAT
    },
    Panel {
        title: "Youngest node",
        unit: "s",
        queries: &[query("min(time() - process_start_time_seconds{@, job=\"rumormq\"})", "")],
        shows: "Time since the last start of any node.",
        healthy: "it grows. If it is small again and again, a node keeps restarting.",
        ..STAT
    },
    Panel {
        title: "Name conflicts",
        queries: &[query("max(rumormq_name_conflicts{@})", "")],
        thresholds: ZERO_OR_RED,
        shows: "Names that more than one live node has.",
        healthy: "0. Otherwise, stop one of the nodes and start it under another name.",
        ..STAT
    },
    Panel {
        title: "Messages lost",
        queries: &[query(
            "ceil(sum(increase(rumormq_forward_dropped_total{@, reason=~\"overflow|total_overflow|age|forgotten\"}[$__range]))) \
             or 0 * count(rumormq_incarnation{@})",
            "",
        )],
        thresholds: ZERO_OR_RED,
        shows: "Acknowledged QoS 1 and 2 publishes in the time range that were dropped because a node was unreachable for \
               too long.",
        healthy: "0. Otherwise, raise the limits of the forward buffer, or repair the node sooner.",
        ..STAT
    },
    state::MISSING_NODES,
    Panel {
        title: "Changes of membership",
        kind: Kind::Bars,
        queries: &[
            events("rumormq_member_transitions_total{@, to!=\"dead\"}", "to", "{{to}}"),
            events("rumormq_member_transitions_total{@, to=\"dead\"}", "", "unreachable"),
            events("rumormq_gossip_restarts_total{@}", "", "gossip restarted"),
        ],
        colors: &[
            ("alive", "green"),
            ("suspect", "orange"),
            ("stopped", GREY),
            ("unreachable|restarted", "red"),
        ],
        if_empty: "No member changed its state",
        shows: "How often a node changed its view of a member, and how often the membership protocol failed and restarted.",
        healthy: "empty, except when nodes start and stop. If members are suspect again and again, the network loses many \
                 packets. Please report a restart of gossip.",
        ..LINES
    },
    Panel {
        title: "Publishes between nodes",
        unit: "mps",
        queries: &[
            query("sum(rate(rumormq_forward_sent_total{@}[$__rate_interval]))", "sent"),
            query("sum(rate(rumormq_forward_received_total{@}[$__rate_interval]))", "received"),
            query(
                "sum(rate(rumormq_forward_relayed_total{@}[$__rate_interval])) > 0",
                "sent through a third node",
            ),
            query("sum(rate(rumormq_forward_resent_total{@}[$__rate_interval])) > 0", "sent again"),
        ],
        colors: &[("received", PURPLE), ("third node", TEAL), ("again", SAND)],
        if_empty: "The cluster has one node",
        shows: "Publishes that nodes forward to each other.",
        healthy: "received follows sent. Publishes are sent again when links close and open.",
        ..LINES
    },
    Panel {
        title: "Publishes dropped between nodes",
        queries: &[events("rumormq_forward_dropped_total{@}", "reason", "{{reason}}")],
        colors: &[("overflow|age|forgotten", "red"), ("expired|left", GREY)],
        if_empty: "No publish was dropped",
        shows: "Publishes that did not reach another node. For QoS 0: no_link, link_full, overtaken. For QoS 1 and \
               2: overflow, total_overflow, age and forgotten were lost; expired and left were not needed any more.",
        healthy: "empty. During an outage, no_link counts the QoS 0 messages.",
        ..WARNINGS
    },
    Panel {
        title: "Fullest forward buffer",
        unit: "bytes",
        queries: &[query("max by (peer) (rumormq_forward_unacked_bytes{@}) > 0", "for {{peer}}")],
        if_empty: "The forward buffers were empty",
        shows: "Bytes of the QoS 1 and 2 publishes that a node has not confirmed yet, on the node that holds the most.",
        healthy: "close to 0, and during an outage far below forward_buffer_bytes.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Oldest message in a forward buffer",
        unit: "s",
        queries: &[query("max by (peer) (rumormq_forward_oldest_seconds{@}) > 1", "for {{peer}}")],
        if_empty: "No message waited longer than a second",
        shows: "Age of the oldest QoS 1 or 2 publish that a node has not confirmed yet.",
        healthy: "empty. During an outage it grows by a second each second. At forward_buffer_age, messages are dropped.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Routes of each node",
        kind: Kind::Stacked,
        queries: &[query("max by (origin) (rumormq_routes{@}) > 0", "{{origin}}")],
        if_empty: "No client has subscribed",
        shows: "Topic filters for which each node has subscribers.",
        healthy: "the filters of your clients.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Sessions that moved",
        kind: Kind::Bars,
        queries: &[events("rumormq_takeovers_total{@}", "result", "{{result}}")],
        colors: &[("departed", PURPLE), ("merged", TEAL), ("failed", "orange")],
        if_empty: "No session moved",
        shows: "Sessions that moved with their clients to another node: arrived at the new node, departed from the \
               old one, merged if they arrived late, and failed if they did not arrive.",
        healthy: "as many arrived as departed, and no failed ones.",
        ..LINES
    },
    Panel {
        title: "Clock offset",
        unit: "s",
        width: 8,
        queries: &[
            query("abs(rumormq_clock_offset_seconds{@})", "{{node}}"),
            query("rumormq_stamps_ahead_seconds{@} > 1", "stamps of {{node}}"),
        ],
        shows: "How far each machine's clock is from the cluster's time, and how far other nodes have pushed a node's \
               stamps of sessions and retained messages ahead.",
        healthy: "below a second.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Late SUBACKs",
        width: 8,
        queries: &[events("rumormq_suback_timeouts_total{@}", "node", "{{node}}")],
        if_empty: "No SUBACK was late",
        shows: "Subscriptions that were answered before every live member had confirmed the route.",
        healthy: "empty, and a few when a partition begins.",
        ..WARNINGS
    },
    Panel {
        title: "Refused peers and datagrams",
        width: 8,
        queries: &[
            events("rumormq_gossip_rejected_total{@}", "reason", "{{reason}}"),
            events("rumormq_quic_datagrams_dropped_total{@}", "", "QUIC without a connection"),
        ],
        colors: &[("connection", GREY)],
        if_empty: "Nothing was refused",
        shows: "Peers and datagrams that were refused because of a wrong cookie, another cluster, another version or an \
               intruder.",
        healthy: "empty, and a few QUIC datagrams after a restart. The log has the addresses.",
        ..WARNINGS
    },
];
