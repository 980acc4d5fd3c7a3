use super::query::{built, lowest_in_step, or_placeholder, query};
use super::{Dashboard, GREY, Kind, LINES, LINES_BY_NAME, Panel, STAT, state};

pub const DASHBOARD: Dashboard = Dashboard {
    name: "sites",
    title: "Sites",
    description: "The WAN links between sites: whether they are up, what they cost, and what waits for them.",
    panels: PANELS,
};

const TILE: Panel = Panel { width: 6, if_empty: "one site", ..STAT };
const BY_SITE: Panel = Panel { if_empty: "The cluster has one site", ..LINES_BY_NAME };

const PANELS: &[Panel] = &[
    Panel { width: 6, ..state::STATE },
    Panel { width: 6, ..state::UNREACHABLE },
    Panel {
        title: "Waiting messages",
        queries: &[query("sum(rumormq_site_backlog_messages{@})", "")],
        shows: "Messages that another site has not acknowledged.",
        healthy: "what is published in one round trip.",
        ..TILE
    },
    Panel {
        title: "Oldest waiting message",
        unit: "s",
        queries: &[query("max(rumormq_site_backlog_oldest_seconds{@})", "")],
        thresholds: &[(None, "green"), (Some(10.0), "orange")],
        shows: "Age of the oldest message that another site has not acknowledged.",
        healthy: "about one round trip.",
        ..TILE
    },
    Panel {
        title: "Sites",
        kind: Kind::States,
        width: 24,
        height: 5,
        queries: &[built(
            || {
                let up = format!("min by (site) ({})", lowest_in_step("rumormq_site_up{@}"));
                or_placeholder(&up, "site", "one site")
            },
            "{{site}}",
        )],
        values: &[("-1", "no other site", GREY), ("0", "unreachable", "red"), ("1", "reachable", "green")],
        shows: "Whether the nodes of all other sites reach each site.",
        healthy: "reachable. An unreachable site still serves its clients, and gets its messages when it is back.",
        ..LINES
    },
    Panel {
        title: "Waiting for a site",
        queries: &[query("sum by (site) (rumormq_site_backlog_messages{@})", "{{site}}")],
        shows: "Messages that the site has not acknowledged.",
        healthy: "what is published in one round trip. It grows while the site is unreachable, or its WAN link is too slow.",
        ..BY_SITE
    },
    Panel {
        title: "Time to catch up",
        unit: "s",
        queries: &[query("max by (site) (rumormq_site_catch_up_seconds{@})", "{{site}}")],
        axis_reaches: 10.0,
        shows: "The estimated time until the backlog for a site is empty. It is 0 unless the backlog is shrinking.",
        healthy: "0, and falling after an outage.",
        ..BY_SITE
    },
    Panel {
        title: "Bytes on the WAN link",
        unit: "Bps",
        queries: &[query(
            "sum by (site) (rate(rumormq_line_sent_bytes_total{@}[$__rate_interval]))",
            "to {{site}}",
        )],
        shows: "The bytes that the WAN links carry to each site, without packet headers.",
        healthy: "less than the payloads, and next to nothing while nobody publishes.",
        ..BY_SITE
    },
    Panel {
        title: "Saved on the WAN link",
        unit: "percentunit",
        queries: &[query(
            "clamp_min(1 - sum by (site) (rumormq_line_sent_bytes_total{@}) \
             / clamp_min(sum by (site) (rumormq_line_plain_bytes_total{@}), 1), 0)",
            "to {{site}}",
        )],
        shows: "The share of bytes that compression, and one copy for all nodes, have saved.",
        healthy: "more than half for text. If it stays near 0, turn line_compression off.",
        ..BY_SITE
    },
    Panel {
        title: "Round trip to a site",
        unit: "s",
        queries: &[query("max by (site) (rumormq_site_round_trip_seconds{@}) > 0", "{{site}}")],
        axis_reaches: 0.001,
        if_empty: "No other site was reachable",
        shows: "The round trip, including the time for which both ends batch frames.",
        healthy: "level.",
        ..BY_SITE
    },
    Panel {
        title: "Packets lost on the WAN link",
        unit: "percentunit",
        queries: &[query(
            "clamp_max(sum by (site) (increase(rumormq_line_lost_packets_total{@}[5m])) \
             / clamp_min(sum by (site) (increase(rumormq_line_packets_total{@}[5m])), 1), 1)",
            "to {{site}}",
        )],
        shows: "The share of the last five minutes' packets that had to be sent again.",
        healthy: "a few percent at most.",
        ..BY_SITE
    },
];
