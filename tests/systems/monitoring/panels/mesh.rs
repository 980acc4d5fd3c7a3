use super::query::{built, events, highest_in_step, or_placeholder, query};
use super::{
    Dashboard, GREY, Kind, LINES, LINES_BY_NAME, PURPLE, Panel, SAND, STAT, TEAL, ZERO_OR_ORANGE,
    ZERO_OR_RED, label, number, state,
};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "mesh",
    title: "Mesh",
    description: "The links between nodes, with their transport, round trip and loss, and the paths through them.",
    panels: PANELS,
};

const NO_LINKS: &str = "no links";

const PANELS: &[Panel] = &[
    state::STATE,
    state::UNREACHABLE,
    Panel {
        title: "Live, but no path",
        queries: &[query("sum(rumormq_path_hops{@} == bool 0)", "")],
        thresholds: ZERO_OR_RED,
        if_empty: NO_LINKS,
        shows: "Live members to which a node has no path, summed over the nodes. Unreachable members do not count.",
        healthy: "0, except for some seconds when a node starts or fails.",
        ..STAT
    },
    Panel {
        title: "Longest path",
        queries: &[query("max(rumormq_path_hops{@})", "")],
        if_empty: NO_LINKS,
        shows: "The most links that a message crosses.",
        healthy: "1 in a LAN, and more where nodes reach only their neighbours.",
        ..STAT
    },
    Panel {
        title: "Highest loss",
        unit: "percentunit",
        queries: &[query("max(rumormq_link_loss_ratio{@})", "")],
        thresholds: &[(None, "green"), (Some(0.1), "orange")],
        if_empty: NO_LINKS,
        shows: "The share of lost packets on the worst link.",
        healthy: "near 0. Loss costs time, and no messages.",
        ..STAT
    },
    Panel {
        title: "Silent links",
        queries: &[query("sum(rumormq_link_silent{@})", "")],
        thresholds: ZERO_OR_ORANGE,
        if_empty: NO_LINKS,
        shows: "Ends of links that are open, but whose pings get no answer.",
        healthy: "0, except for some seconds after a link breaks.",
        ..STAT
    },
    Panel {
        title: "Slowest links",
        kind: Kind::Table {
            columns: &[
                label("node_name", "From"),
                label("peer_name", "To"),
                label("transport", "Transport").width(110),
                number("Value", "Round trip", "s").width(110),
            ],
            sort_by: "Value",
            descending: true,
        },
        queries: &[query(
            "topk(20, max by (node, peer) (rumormq_link_rtt_seconds{@}) \
             * on (node, peer) group_right () max by (node, peer, transport) (rumormq_link_transport{@}))",
            "{{node}} {{peer}}",
        )],
        values: &[("tcp", "TCP", "text"), ("quic", "QUIC", "text")],
        if_empty: "No link is open",
        shows: "The twenty links with the longest round trip.",
        healthy: "the round trip of the network. TCP on a clean network, and QUIC where packets are lost.",
        ..LINES
    },
    Panel {
        title: "Paths that are not direct",
        kind: Kind::Table {
            columns: &[
                label("node_name", "From"),
                label("peer_name", "To"),
                number("Value", "Links", "short").width(110).colored(),
            ],
            sort_by: "_order",
            descending: false,
        },
        queries: &[query("max by (node, peer) (rumormq_path_hops{@}) != 1", "{{node}} {{peer}}")],
        values: &[("0", "no path", "red")],
        if_empty: "No path to a live member leads through another node",
        shows: "The live members that a node reaches through other nodes, with the number of links on the path.",
        healthy: "empty in a LAN. Elsewhere steady, and never without a path.",
        ..LINES
    },
    Panel {
        title: "Slowest path to each node",
        unit: "s",
        queries: &[query("max by (peer) (rumormq_path_rtt_seconds{@})", "{{peer}}")],
        axis_reaches: 0.001,
        if_empty: "No link was open",
        shows: "The longest round trip from any node to each live member, over all links of the path.",
        healthy: "level.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Lossy links",
        unit: "percentunit",
        queries: &[query("topk(10, rumormq_link_loss_ratio{@} > 0.01)", "{{node}} to {{peer}}")],
        if_empty: "No link lost more than 1 % of its packets",
        shows: "The share of its recent packets that each of the ten worst links has lost.",
        healthy: "empty. If one link stands out, check its cable or radio.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Links by transport",
        kind: Kind::Stacked,
        queries: &[query("count by (transport) (rumormq_link_transport{@}) / 2", "{{transport}}")],
        colors: &[("quic", PURPLE)],
        if_empty: "No link was open",
        shows: "The open links. Each end that answers Prometheus counts as half a link.",
        healthy: "level. Links change to QUIC where packets are lost.",
        ..LINES
    },
    Panel {
        title: "Changes of paths",
        kind: Kind::Bars,
        queries: &[events("rumormq_path_changes_total{@}", "node", "{{node}}")],
        if_empty: "No path changed",
        shows: "How often a node has taken another path to a member.",
        healthy: "empty, except when links break and return.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Bytes between nodes, by purpose",
        kind: Kind::Stacked,
        unit: "Bps",
        queries: &[query(
            "sum by (purpose) (rate(rumormq_cluster_sent_bytes_total{@}[$__rate_interval])) > 0",
            "{{purpose}}",
        )],
        colors: &[("replicas", PURPLE), ("membership", TEAL), ("repair", SAND), ("queries", GREY)],
        if_empty: "No node sent anything to another node",
        shows: "The bytes that nodes send to each other, without packet headers and retransmissions.",
        healthy: "mostly messages and replicas under load, and well below the network's rate.",
        ..LINES
    },
    Panel {
        title: "Bytes on the wire",
        unit: "Bps",
        queries: &[query("sum (rate(rumormq_cluster_wire_bytes_total{@}[$__rate_interval]))", "all nodes")],
        shows: "The Ethernet frames that nodes send to each other, with handshakes and retransmissions.",
        healthy: "below the rate of a shared channel.",
        ..LINES
    },
    Panel {
        title: "Send window",
        unit: "bytes",
        queries: &[query("max by (node) (rumormq_send_window_bytes{@})", "{{node}}")],
        shows: "How many unanswered bytes a node allows itself to all slow peers together. Peers on a LAN need no window.",
        healthy: "about 2 kB when idle, more under load, and 1 kB on a full channel.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Waits for the send window, by class",
        unit: "percentunit",
        queries: &[query(
            "max by (class) (rate(rumormq_send_window_wait_seconds_total{@}[$__rate_interval])) > 0",
            "{{class}}",
        )],
        colors: &[("replicas", PURPLE), ("control", TEAL), ("background", SAND)],
        if_empty: "Nothing waited",
        shows: "The share of the time in which traffic waited for room, on the node where it waited longest.",
        healthy: "low for control and messages. Background waits while retained messages cross a slow network.",
        ..LINES
    },
    Panel {
        title: "The network is the bottleneck",
        width: 24,
        kind: Kind::States,
        queries: &[built(
            || {
                let waiting =
                    format!("max by (node) ({}) == 1", highest_in_step("rumormq_network_bottleneck{@}"));
                or_placeholder(&waiting, "node", "all nodes")
            },
            "{{node}}",
        )],
        values: &[("-1", "no message waits", "green"), ("1", "messages wait", "orange")],
        shows: "The nodes whose messages waited because the network within their site was full.",
        healthy: "no message waits, except after a burst or a partition.",
        ..LINES
    },
];
