use super::{Dashboard, Kind, LINES, Panel, query};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "sites",
    title: "Sites",
    description: "The WAN links between sites: whether they are up, what they cost, and what waits for them.",
    panels: PANELS,
};

const PANELS: &[Panel] = &[
    Panel {
        title: "Sites",
        kind: Kind::States,
        width: 24,
        queries: &[query("rumormq_site_up{@}", "{{node}} to {{site}}")],
        values: &[(0, "unreachable", "orange"), (1, "reachable", "green")],
        shows: "Whether each node reaches each other site.",
        healthy: "reachable. An unreachable site still serves its clients, and gets its messages when it is back.",
        ..LINES
    },
    Panel {
        title: "Waiting for a site",
        queries: &[query("sum by (site) (rumormq_site_backlog_messages{@})", "{{site}}")],
        shows: "Messages that the site has not acknowledged.",
        healthy: "what is published in one round trip. It grows while the site is unreachable, or its WAN link is too slow.",
        ..LINES
    },
    Panel {
        title: "Time to catch up",
        unit: "s",
        queries: &[query("max by (site) (rumormq_site_catch_up_seconds{@})", "{{site}}")],
        shows: "The estimated time until the backlog for a site is empty. It is 0 unless the backlog is shrinking.",
        healthy: "0, and falling after an outage.",
        ..LINES
    },
    Panel {
        title: "Bytes on the WAN link",
        unit: "Bps",
        queries: &[
            query("sum by (site) (rate(rumormq_line_sent_bytes_total{@}[$__rate_interval]))", "to {{site}}"),
            query(
                "sum by (site) (rate(rumormq_line_received_bytes_total{@}[$__rate_interval]))",
                "from {{site}}",
            ),
        ],
        shows: "The bytes that the WAN link carries, without packet headers.",
        healthy: "less than the payloads, and next to nothing while nobody publishes.",
        ..LINES
    },
    Panel {
        title: "Saved on the WAN link",
        unit: "percentunit",
        queries: &[query(
            "1 - sum by (site) (rumormq_line_sent_bytes_total{@}) / sum by (site) (rumormq_line_plain_bytes_total{@})",
            "{{site}}",
        )],
        shows: "The share of bytes that compression, and one copy for all nodes, have saved.",
        healthy: "more than half for text. If it stays near 0, turn line_compression off.",
        ..LINES
    },
    Panel {
        title: "Round trip to a site",
        unit: "s",
        queries: &[query("max by (site) (rumormq_site_round_trip_seconds{@})", "{{site}}")],
        shows: "The round trip, including the time for which both ends batch frames.",
        healthy: "level.",
        ..LINES
    },
    Panel {
        title: "Packets lost on the WAN link",
        unit: "percentunit",
        queries: &[query(
            "sum by (site) (rate(rumormq_line_lost_packets_total{@}[5m])) / sum by (site) (rate(rumormq_line_packets_total{@}[5m]))",
            "{{site}}",
        )],
        shows: "The share of packets that had to be sent again.",
        healthy: "a few percent at most.",
        ..LINES
    },
];
