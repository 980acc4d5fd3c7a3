use super::query::{events, query};
use super::{Dashboard, GREY, Kind, LINES, LINES_BY_NAME, PURPLE, Panel, SAND, STAT, TEAL, WARNINGS};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "broker",
    title: "Broker",
    description: "What clients do, and what it costs.",
    panels: PANELS,
};

const BY_QOS: &[(&str, &str)] = &[("0", "blue"), ("1", PURPLE), ("2", TEAL)];

const PANELS: &[Panel] = &[
    Panel {
        title: "Connections",
        queries: &[query("sum(rumormq_connections{@})", "")],
        shows: "Open client connections on all selected nodes.",
        healthy: "as many as there are devices.",
        ..STAT
    },
    Panel {
        title: "Messages in",
        unit: "mps",
        queries: &[query("sum(rate(rumormq_messages_received_total{@}[$__rate_interval]))", "")],
        shows: "Publishes from clients.",
        healthy: "the rate that your clients send.",
        ..STAT
    },
    Panel {
        title: "Messages out",
        unit: "mps",
        queries: &[query("sum(rate(rumormq_messages_delivered_total{@}[$__rate_interval]))", "")],
        shows: "Messages for subscribers.",
        healthy: "messages in, times their subscribers.",
        ..STAT
    },
    Panel {
        title: "Dropped in 5 min",
        queries: &[query(
            "round(sum(increase(rumormq_messages_dropped_total{@, reason!~\"offline|expired\"}[5m])))",
            "",
        )],
        thresholds: &[(None, "green"), (Some(1.0), "blue"), (Some(11.0), "orange")],
        shows: "Messages that a subscriber did not get, including those that access rules denied. Expired messages, \
               and QoS 0 messages for offline clients, do not count.",
        healthy: "0, or a few.",
        ..STAT
    },
    Panel {
        title: "Subscriptions",
        queries: &[query("sum(rumormq_subscriptions{@})", "")],
        shows: "Subscriptions of all sessions.",
        healthy: "as many as your clients request.",
        ..STAT
    },
    Panel {
        title: "Retained",
        queries: &[query("max(rumormq_retained_messages{@})", "")],
        shows: "Retained messages. All nodes have all of them.",
        healthy: "below max_retained_messages.",
        ..STAT
    },
    Panel {
        title: "Connections by node",
        kind: Kind::Stacked,
        queries: &[query("rumormq_connections{@}", "{{node}}")],
        shows: "Open client connections.",
        healthy: "as even as your load balancer makes it, without steps down.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Connects",
        kind: Kind::Bars,
        queries: &[
            events("rumormq_connect_total{@}", "result", "{{result}}"),
            events("rumormq_auth_total{@, result!~\"accepted.*\"}", "result", "denied: {{result}}"),
        ],
        colors: &[("accepted", "blue")],
        tint: "orange",
        if_empty: "No client connected",
        shows: "Clients that connect, by result.",
        healthy: "accepted, and few. If there are always many, clients do not stay connected. Denied ones are wrong \
                 or guessed passwords.",
        ..LINES
    },
    Panel {
        title: "Disconnects",
        kind: Kind::Bars,
        queries: &[events("rumormq_disconnects_total{@}", "reason", "{{reason}}")],
        colors: &[("by_client", "blue"), ("connection_closed", PURPLE), ("shutting_down", GREY)],
        tint: "orange",
        if_empty: "No client disconnected",
        shows: "Connections that end, by reason.",
        healthy: "by_client, and few. For other reasons, the node's log names the client, its address and what helps.",
        ..LINES
    },
    Panel {
        title: "Limits for broken and hostile clients",
        queries: &[events("rumormq_limits_reached_total{@}", "limit", "{{limit}}")],
        if_empty: "No client reached a limit",
        shows: "How often each limit has taken effect: connections that wait or are closed, clients that are read from more \
               slowly, and bans.",
        healthy: "empty, or few. The node's log names the client or its address.",
        ..WARNINGS
    },
    Panel {
        title: "Messages received by QoS",
        kind: Kind::Stacked,
        unit: "mps",
        queries: &[query(
            "sum by (qos) (rate(rumormq_messages_received_total{@}[$__rate_interval])) > 0",
            "QoS {{qos}}",
        )],
        colors: BY_QOS,
        if_empty: "No client published",
        shows: "Publishes from clients.",
        healthy: "the rate that your clients send.",
        ..LINES
    },
    Panel {
        title: "Messages delivered by QoS",
        kind: Kind::Stacked,
        unit: "mps",
        queries: &[query(
            "sum by (qos) (rate(rumormq_messages_delivered_total{@}[$__rate_interval])) > 0",
            "QoS {{qos}}",
        )],
        colors: BY_QOS,
        if_empty: "No message was delivered",
        shows: "Messages given to subscribers' sessions.",
        healthy: "follows the received messages.",
        ..LINES
    },
    Panel {
        title: "Delivery time",
        unit: "s",
        queries: &[
            query(
                "histogram_quantile(0.5, sum by (le) (rate(rumormq_delivery_seconds_bucket{@}[$__rate_interval]))) >= 0",
                "p50",
            ),
            query(
                "histogram_quantile(0.99, sum by (le) (rate(rumormq_delivery_seconds_bucket{@}[$__rate_interval]))) >= 0",
                "p99",
            ),
        ],
        colors: &[("p99", PURPLE)],
        axis_reaches: 0.001,
        if_empty: "No message was delivered",
        shows: "Time from reading a publish to writing it to its subscribers' sockets, for a sample of the messages. \
               The time on the network between nodes is not included.",
        healthy: "p50 far below a millisecond. If p99 is high, subscribers do not read, or a node has too little CPU.",
        ..LINES
    },
    Panel {
        title: "Messages dropped by reason",
        queries: &[
            events("rumormq_messages_dropped_total{@}", "reason", "{{reason}}"),
            events("rumormq_messages_replaced_total{@}", "", "replaced"),
        ],
        colors: &[("offline|expired|replaced", GREY)],
        if_empty: "No message was dropped",
        shows: "Messages that were not delivered or not retained. docs/reference/limits.md has the limit behind each reason.",
        healthy: "empty, except for offline: these are QoS 0 messages for clients that are not connected. \
                  replaced is no loss: a newer message of a latest_only topic has taken the place.",
        ..WARNINGS
    },
    Panel {
        title: "Packets from clients",
        unit: "suffix:/s",
        queries: &[query(
            "sum by (type) (rate(rumormq_packets_total{@, direction=\"in\"}[$__rate_interval])) > 0",
            "{{type}}",
        )],
        colors: &[
            ("puback|pubrec|pubrel|pubcomp", PURPLE),
            ("subscribe", TEAL),
            ("pingreq", GREY),
            ("connect", SAND),
            ("disconnect", "#9aa0ad"),
            ("invalid", "orange"),
        ],
        if_empty: "No client sent a packet",
        shows: "MQTT packets read from clients.",
        healthy: "no invalid ones.",
        ..LINES
    },
    Panel {
        title: "Bytes exchanged with clients",
        unit: "Bps",
        queries: &[query(
            "sum by (direction) (rate(rumormq_bytes_total{@}[$__rate_interval]))",
            "{{direction}}",
        )],
        colors: &[("out", PURPLE)],
        shows: "Bytes that the selected nodes read from clients and write to them.",
        healthy: "below the capacity of the network.",
        ..LINES
    },
    Panel {
        title: "Waiting for clients",
        queries: &[
            query("sum by (node) (rumormq_queued_messages{@}) > 0", "queued on {{node}}"),
            query("sum(rumormq_inflight{@}) > 0", "in flight"),
        ],
        if_empty: "No message waited for a client",
        shows: "Messages queued for clients that are offline or slow, and messages that were sent and not acknowledged.",
        healthy: "flat. If it grows without end, clients do not return to their sessions: see max_session_expiry.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Sessions",
        kind: Kind::Stacked,
        queries: &[query("sum by (state) (rumormq_sessions{@}) > 0", "{{state}}")],
        colors: &[("disconnected", PURPLE)],
        if_empty: "There was no session",
        shows: "Sessions with and without a connected client.",
        healthy: "few disconnected ones, or as many as you expect.",
        ..LINES
    },
    Panel {
        title: "Filters, groups and bans",
        queries: &[
            query("max(rumormq_trie_filters{@})", "topic filters"),
            query("max(rumormq_shared_groups{@}) > 0", "shared groups"),
            query("sum(rumormq_shared_unconsumed{@}) > 0", "unacknowledged shared messages"),
            query("max(rumormq_bans{@}) > 0", "bans"),
        ],
        colors: &[("groups", PURPLE), ("messages", TEAL), ("bans", SAND)],
        shows: "The filters and groups with which publishes are matched, and the bans. Every node has all of them.",
        healthy: "follows the subscriptions. Bans stay below max_bans.",
        ..LINES
    },
    Panel {
        title: "Memory of retained messages",
        unit: "bytes",
        queries: &[query("rumormq_retained_bytes{@}", "{{node}}")],
        shows: "Memory of the retained messages.",
        healthy: "below max_retained_bytes, and the same on all nodes.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "CPU",
        unit: "percentunit",
        // The counter has whole seconds, so its rate is a sawtooth. A fitted line is smooth, except across a restart.
        queries: &[query(
            "deriv(process_cpu_seconds_total{@}[3m]) and resets(process_cpu_seconds_total{@}[3m]) == 0",
            "{{node}}",
        )],
        shows: "The share of one core that each node has used in the last three minutes.",
        healthy: "some reserve above the daily peak.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Memory",
        unit: "bytes",
        queries: &[query("process_resident_memory_bytes{@}", "{{node}}")],
        shows: "Resident memory of each node.",
        healthy: "flat for a flat load.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Open files",
        unit: "percentunit",
        queries: &[query("process_open_fds{@} / process_max_fds{@}", "{{node}}")],
        thresholds: &[(None, "green"), (Some(0.8), "orange")],
        shows: "Sockets and files, as a share of the system's limit.",
        healthy: "below 80 %. Raise LimitNOFILE before it is reached.",
        ..LINES_BY_NAME
    },
    Panel {
        title: "Certificates",
        unit: "s",
        queries: &[query(
            "min by (node, setting) (rumormq_certificate_expiry_seconds{@})",
            "{{setting}} on {{node}}",
        )],
        if_empty: "No node uses a certificate",
        shows: "Time until the first certificate of each file in use ends. Nodes without TLS have none.",
        healthy: "above 14 days, and up again with each renewal.",
        ..LINES_BY_NAME
    },
];
