use super::{Dashboard, Kind, LINES, Panel, STAT, query};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "broker",
    title: "Broker",
    description: "What clients do, and what it costs.",
    panels: PANELS,
};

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
        unit: "ops",
        queries: &[query("sum(rate(rumormq_messages_received_total{@}[$__rate_interval]))", "")],
        shows: "Publishes from clients.",
        healthy: "the rate that your clients send.",
        ..STAT
    },
    Panel {
        title: "Messages out",
        unit: "ops",
        queries: &[query("sum(rate(rumormq_messages_delivered_total{@}[$__rate_interval]))", "")],
        shows: "Messages for subscribers.",
        healthy: "messages in, times their subscribers.",
        ..STAT
    },
    Panel {
        title: "Dropped in 5 minutes",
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
        title: "Retained messages",
        queries: &[query("max(rumormq_retained_messages{@})", "")],
        shows: "Retained messages. All nodes have all of them.",
        healthy: "below max_retained_messages.",
        ..STAT
    },
    Panel {
        title: "Bans",
        queries: &[query("max(rumormq_bans{@})", "")],
        shows: "Bans of clients, users and addresses. All nodes have all of them.",
        healthy: "below max_bans.",
        ..STAT
    },
    Panel {
        title: "Connections by node",
        kind: Kind::Stacked,
        queries: &[query("rumormq_connections{@}", "{{node}}")],
        shows: "Open client connections.",
        healthy: "as even as your load balancer makes it, without steps down.",
        ..LINES
    },
    Panel {
        title: "Connects",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[
            query("sum by (result) (rate(rumormq_connect_total{@}[$__rate_interval]))", "{{result}}"),
            query(
                "sum by (result) (rate(rumormq_auth_total{@, result!~\"accepted.*\"}[$__rate_interval]))",
                "denied: {{result}}",
            ),
        ],
        shows: "Clients that connect, by result.",
        healthy: "accepted, and few. If there are always many, clients do not stay connected. Denied ones are wrong \
                 or guessed passwords.",
        ..LINES
    },
    Panel {
        title: "Disconnects",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (reason) (rate(rumormq_disconnects_total{@}[$__rate_interval]))",
            "{{reason}}",
        )],
        shows: "Connections that end, by reason.",
        healthy: "by_client, and few. For other reasons, the node's log names the client, its address and what helps.",
        ..LINES
    },
    Panel {
        title: "Limits for broken and hostile clients",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (limit) (rate(rumormq_limits_reached_total{@}[$__rate_interval]))",
            "{{limit}}",
        )],
        shows: "How often each limit has taken effect: connections that wait or are closed, clients that are read from more \
               slowly, and bans.",
        healthy: "0, or few. The node's log names the client or its address.",
        ..LINES
    },
    Panel {
        title: "Messages received by QoS",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (qos) (rate(rumormq_messages_received_total{@}[$__rate_interval]))",
            "QoS {{qos}}",
        )],
        shows: "Publishes from clients.",
        healthy: "the rate that your clients send.",
        ..LINES
    },
    Panel {
        title: "Messages delivered by QoS",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (qos) (rate(rumormq_messages_delivered_total{@}[$__rate_interval]))",
            "QoS {{qos}}",
        )],
        shows: "Messages given to subscribers' sessions.",
        healthy: "follows the received messages.",
        ..LINES
    },
    Panel {
        title: "Delivery time",
        unit: "s",
        queries: &[
            query(
                "histogram_quantile(0.5, sum by (le) (rate(rumormq_delivery_seconds_bucket{@}[$__rate_interval])))",
                "p50",
            ),
            query(
                "histogram_quantile(0.99, sum by (le) (rate(rumormq_delivery_seconds_bucket{@}[$__rate_interval])))",
                "p99",
            ),
        ],
        shows: "Time from reading a publish to writing it to its subscribers' sockets, for a sample of the messages. \
               The time on the network between nodes is not included.",
        healthy: "p50 far below a millisecond. If p99 is high, subscribers do not read, or a node has too little CPU.",
        ..LINES
    },
    Panel {
        title: "Messages dropped by reason",
        kind: Kind::Stacked,
        unit: "ops",
        queries: &[query(
            "sum by (reason) (rate(rumormq_messages_dropped_total{@}[$__rate_interval]))",
            "{{reason}}",
        )],
        shows: "Messages that were not delivered or not retained. docs/reference/limits.md has the limit behind each reason.",
        healthy: "0, except for offline: these are QoS 0 messages for clients that are not connected.",
        ..LINES
    },
    Panel {
        title: "Packets in by type",
        unit: "ops",
        queries: &[query(
            "sum by (type) (rate(rumormq_packets_total{@, direction=\"in\"}[$__rate_interval]))",
            "{{type}}",
        )],
        shows: "MQTT packets read from clients.",
        healthy: "no invalid ones.",
        ..LINES
    },
    Panel {
        title: "Packets out by type",
        unit: "ops",
        queries: &[query(
            "sum by (type) (rate(rumormq_packets_total{@, direction=\"out\"}[$__rate_interval]))",
            "{{type}}",
        )],
        shows: "MQTT packets given to clients' connections.",
        healthy: "few disconnects.",
        ..LINES
    },
    Panel {
        title: "Bytes",
        unit: "Bps",
        queries: &[query(
            "sum by (node, direction) (rate(rumormq_bytes_total{@}[$__rate_interval]))",
            "{{node}} {{direction}}",
        )],
        shows: "Bytes exchanged with clients.",
        healthy: "below the capacity of the network.",
        ..LINES
    },
    Panel {
        title: "Waiting for clients",
        queries: &[
            query("sum by (node) (rumormq_queued_messages{@})", "{{node}}: queued"),
            query("sum by (node) (rumormq_inflight{@})", "{{node}}: in flight"),
        ],
        shows: "Messages queued for clients that are offline or slow, and messages that were sent and not acknowledged.",
        healthy: "flat. If it grows without end, clients do not return to their sessions: see max_session_expiry.",
        ..LINES
    },
    Panel {
        title: "Sessions",
        kind: Kind::Stacked,
        queries: &[query("sum by (state) (rumormq_sessions{@})", "{{state}}")],
        shows: "Sessions with and without a connected client.",
        healthy: "few disconnected ones, or as many as you expect.",
        ..LINES
    },
    Panel {
        title: "Filters and groups",
        queries: &[
            query("max(rumormq_trie_filters{@})", "topic filters"),
            query("max(rumormq_shared_groups{@})", "shared groups"),
            query("sum(rumormq_shared_unconsumed{@})", "shared messages not acknowledged"),
        ],
        shows: "The filters and groups with which publishes are matched. Every node has all of them.",
        healthy: "follows the subscriptions.",
        ..LINES
    },
    Panel {
        title: "Retained",
        unit: "bytes",
        queries: &[query("rumormq_retained_bytes{@}", "{{node}}")],
        shows: "Memory of the retained messages.",
        healthy: "below max_retained_bytes, and the same on all nodes.",
        ..LINES
    },
    Panel {
        title: "CPU",
        unit: "percentunit",
        queries: &[query("rate(process_cpu_seconds_total{@}[$__rate_interval])", "{{node}}")],
        shows: "Cores that each node uses.",
        healthy: "some reserve above the daily peak.",
        ..LINES
    },
    Panel {
        title: "Memory",
        unit: "bytes",
        queries: &[query("process_resident_memory_bytes{@}", "{{node}}")],
        shows: "Resident memory of each node.",
        healthy: "flat for a flat load.",
        ..LINES
    },
    Panel {
        title: "Open files",
        unit: "percentunit",
        queries: &[query("process_open_fds{@} / process_max_fds{@}", "{{node}}")],
        thresholds: &[(None, "green"), (Some(0.8), "orange")],
        shows: "Sockets and files, as a share of the system's limit.",
        healthy: "below 80 %. Raise LimitNOFILE before it is reached.",
        ..LINES
    },
    Panel {
        title: "Certificates",
        unit: "s",
        queries: &[query(
            "min by (node, setting) (rumormq_certificate_expiry_seconds{@})",
            "{{node}} {{setting}}",
        )],
        shows: "Time until the first certificate of each file in use ends. Nodes without TLS have none.",
        healthy: "above 14 days, and up again with each renewal.",
        ..LINES
    },
];
