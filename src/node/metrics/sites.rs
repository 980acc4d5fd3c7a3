//! Metrics of the other sites, and of the WAN links to them.

use std::sync::atomic::{AtomicU64, Ordering};

use rumormq_gossip::MemberState;
use rumormq_network::status::{SiteStatus, WanLinkCounters};

use super::page::MetricsPage;
use crate::cluster::{Cluster, ClusterStatus};

type SiteGaugeGetter = fn(&SiteStatus) -> f64;
type WanCounterGetter = fn(&WanLinkCounters) -> &AtomicU64;

const SITE_GAUGES: [(&str, &str, SiteGaugeGetter); 6] = [
    ("site_up", "1 if the other site is reachable, otherwise 0.", |it| {
        f64::from(u8::from(it.wan_link.is_some()))
    }),
    (
        "site_round_trip_seconds",
        "Round trip to the site, or 0 if it is unreachable. It includes the time for batching frames.",
        |it| it.wan_link.as_ref().map_or(0.0, |wan_link| wan_link.round_trip.as_secs_f64()),
    ),
    ("site_backlog_messages", "Publishes of this node that wait for the site.", |it| {
        it.backlog.messages as f64
    }),
    ("site_backlog_bytes", "Bytes of this node's publishes that wait for the site.", |it| {
        it.backlog.bytes as f64
    }),
    ("site_backlog_oldest_seconds", "Age of this node's oldest publish that waits for the site.", |it| {
        it.backlog.oldest.as_secs_f64()
    }),
    (
        "site_catch_up_seconds",
        "Estimated time until the backlog for the site is empty. It is 0 unless messages are 5 s old and their number falls.",
        |it| it.catches_up_in.unwrap_or_default().as_secs_f64(),
    ),
];

const WAN_LINK_COUNTERS: [(&str, &str, WanCounterGetter); 7] = [
    ("line_opened_total", "WAN links to the site that this node has held.", |it| &it.opened),
    ("line_sent_bytes_total", "Bytes sent on WAN links to the site, without packet headers.", |it| &it.sent),
    ("line_received_bytes_total", "Bytes received on WAN links from the site.", |it| &it.received),
    (
        "line_plain_bytes_total",
        "Bytes that ordinary links between nodes would have sent instead of the WAN link.",
        |it| &it.plain,
    ),
    ("line_packets_total", "Packets sent on WAN links to the site.", |it| &it.packets),
    ("line_lost_packets_total", "Packets retransmitted on WAN links to the site.", |it| &it.lost_packets),
    (
        "line_dropped_total",
        "Frames dropped because the WAN link was full, and QoS 0 publishes that waited too long for it.",
        |it| &it.dropped,
    ),
];

impl MetricsPage {
    pub fn sites(&mut self, cluster: &Cluster, snapshot: &ClusterStatus) {
        let live = snapshot.members.iter().filter(|member| member.state.is_some_and(MemberState::is_live));
        let near = 1 + live.filter(|member| !cluster.context.is_far(&member.replica.name)).count();
        let own = [(vec![&**cluster.context.site().name()], near as f64)];
        self.gauges("site_members", "Live members of this node's own site, itself included.", &["site"], own);
        let sites = cluster.context.sites.statuses();
        for (name, help, value) in SITE_GAUGES {
            self.gauges(name, help, &["site"], sites.iter().map(|site| (vec![&*site.name], value(site))));
        }
        for (name, help, counter) in WAN_LINK_COUNTERS {
            let count = |site: &SiteStatus| {
                site.counters.as_deref().map_or(0, |it| counter(it).load(Ordering::Relaxed))
            };
            self.counters(name, help, &["site"], sites.iter().map(|site| (vec![&*site.name], count(site))));
        }
    }
}
