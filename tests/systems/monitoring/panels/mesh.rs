use super::{Dashboard, Kind, LINES, NODES_UP, Panel, STAT, query};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "mesh",
    title: "Mesh",
    description: "The links between nodes, with their transport, round trip and loss, and the paths through them.",
    panels: PANELS,
};

const PANELS: &[Panel] = &[
    Panel {
        title: "Missing paths",
        width: 6,
        queries: &[query("sum(rumormq_path_hops{@} == bool 0)", "")],
        thresholds: &[(None, "green"), (Some(1.0), "red")],
        shows: "Live members to which a node has no path, summed over the nodes.",
        healthy: "0, except for some seconds when a node starts or fails.",
        ..STAT
    },
    Panel {
        title: "Longest path",
        width: 6,
        queries: &[query("max(rumormq_path_hops{@})", "")],
        shows: "The most links that a message crosses.",
        healthy: "1 in a LAN, and more where nodes reach only their neighbours.",
        ..STAT
    },
    Panel {
        title: "Highest loss",
        width: 6,
        unit: "percentunit",
        queries: &[query("max(rumormq_link_loss_ratio{@})", "")],
        thresholds: &[(None, "green"), (Some(0.1), "orange")],
        shows: "The share of lost packets on the worst link.",
        healthy: "near 0. Loss costs time, and no messages.",
        ..STAT
    },
    Panel {
        title: "Silent links",
        width: 6,
        queries: &[query("sum(rumormq_link_silent{@})", "")],
        thresholds: &[(None, "green"), (Some(1.0), "orange")],
        shows: "Ends of links that are open, but whose pings get no answer.",
        healthy: "0, except for some seconds after a link breaks.",
        ..STAT
    },
    NODES_UP,
    Panel {
        title: "Transport of each link",
        kind: Kind::States,
        queries: &[query(
            "max by (node, peer) (rumormq_link_transport{@, transport=\"tcp\"} or 2 * rumormq_link_transport{@, transport=\"quic\"})",
            "{{node}} to {{peer}}",
        )],
        values: &[(1, "TCP", "green"), (2, "QUIC", "blue")],
        shows: "The transport under each link. A gap is a time without the link.",
        healthy: "TCP on a clean network, and QUIC where packets are lost.",
        ..LINES
    },
    Panel {
        title: "Loss on each link",
        unit: "percentunit",
        queries: &[query("rumormq_link_loss_ratio{@}", "{{node}} to {{peer}}")],
        shows: "The share of the packets that a node has sent lately that were lost.",
        healthy: "near 0. If one link stands out, check its cable or radio.",
        ..LINES
    },
    Panel {
        title: "Round trip of each link",
        unit: "s",
        queries: &[query("rumormq_link_rtt_seconds{@}", "{{node}} to {{peer}}")],
        shows: "The round trip between neighbours.",
        healthy: "that of the network.",
        ..LINES
    },
    Panel {
        title: "Round trip of each path",
        unit: "s",
        queries: &[query("rumormq_path_rtt_seconds{@}", "{{node}} to {{peer}}")],
        shows: "The round trip to each live member, over all links of its path.",
        healthy: "level.",
        ..LINES
    },
    Panel {
        title: "Hops of each path",
        kind: Kind::States,
        width: 24,
        queries: &[query("max by (node, peer) (rumormq_path_hops{@})", "{{node}} to {{peer}}")],
        values: &[(0, "no path", "red"), (1, "direct", "green")],
        shows: "The number of links between a node and each live member. Paths through other nodes are blue.",
        healthy: "steady, and never without a path.",
        ..LINES
    },
    Panel {
        title: "Bytes between nodes, by purpose",
        unit: "Bps",
        queries: &[query(
            "sum by (purpose) (rate(rumormq_cluster_sent_bytes_total{@}[$__rate_interval]))",
            "{{purpose}}",
        )],
        shows: "The bytes that nodes send to each other, without packet headers and retransmissions.",
        healthy: "mostly messages and replicas under load, and well below the network's rate.",
        ..LINES
    },
    Panel {
        title: "The network is the bottleneck",
        kind: Kind::States,
        queries: &[query("rumormq_network_bottleneck{@}", "{{node}}")],
        values: &[(0, "no", "green"), (1, "yes", "orange")],
        shows: "Whether a node's messages wait because the network within its site is full.",
        healthy: "no, except after a burst or a partition.",
        ..LINES
    },
    Panel {
        title: "Changes of paths",
        unit: "ops",
        queries: &[query("rate(rumormq_path_changes_total{@}[$__rate_interval])", "{{node}}")],
        shows: "How often a node has taken another path to a member.",
        healthy: "0, except when links break and return.",
        ..LINES
    },
    Panel {
        title: "QUIC datagrams dropped",
        unit: "ops",
        queries: &[query("rate(rumormq_quic_datagrams_dropped_total{@}[$__rate_interval])", "{{node}}")],
        shows: "Datagrams that belong to no connection, and handshakes that have failed.",
        healthy: "0, and a few after a restart. A steady rate comes from a stranger, or from a node with another cookie.",
        ..LINES
    },
];
