//! Metrics of the other sites, and of the lines to them.

use std::sync::atomic::{AtomicU64, Ordering};

use rumormq_gossip::MemberState;

use super::page::Page;
use crate::cluster::context::SiteStatus;
use crate::cluster::line::LineCounters;
use crate::cluster::{Cluster, ClusterStatus};

type Gauge = fn(&SiteStatus) -> f64;
type Counter = fn(&LineCounters) -> &AtomicU64;

const GAUGES: [(&str, &str, Gauge); 6] = [
    ("site_up", "1 if the other site is reached, 0 if it is away.", |it| {
        f64::from(u8::from(it.line.is_some()))
    }),
    (
        "site_round_trip_seconds",
        "Round trip to the site, with the time for which frames are gathered; 0 if it is away.",
        |it| it.line.as_ref().map_or(0.0, |line| line.round_trip.as_secs_f64()),
    ),
    ("site_backlog_messages", "Publishes of this node that wait for the site.", |it| {
        it.backlog.messages as f64
    }),
    ("site_backlog_bytes", "Bytes of those.", |it| it.backlog.bytes as f64),
    ("site_backlog_oldest_seconds", "Age of the oldest of those.", |it| it.backlog.oldest.as_secs_f64()),
    (
        "site_catch_up_seconds",
        "Time in which those are gone at the present pace; 0 unless they get fewer.",
        |it| it.catches_up_in.unwrap_or_default().as_secs_f64(),
    ),
];

const COUNTERS: [(&str, &str, Counter); 7] = [
    ("line_opened_total", "Lines to the site that this node has held.", |it| &it.opened),
    ("line_sent_bytes_total", "Bytes sent on them, without the heads of packets.", |it| &it.sent),
    ("line_received_bytes_total", "Bytes received on them.", |it| &it.received),
    ("line_plain_bytes_total", "Bytes that links would have sent in their place.", |it| &it.plain),
    ("line_packets_total", "Packets sent on them.", |it| &it.packets),
    ("line_lost_packets_total", "Packets that had to be sent again.", |it| &it.lost_packets),
    ("line_dropped_total", "Frames without room on them, and QoS 0 publishes that waited too long.", |it| {
        &it.dropped
    }),
];

impl Page {
    pub fn sites(&mut self, cluster: &Cluster, snapshot: &ClusterStatus) {
        let live = snapshot.members.iter().filter(|member| member.state.is_some_and(MemberState::is_live));
        let near = 1 + live.filter(|member| !cluster.context.is_far(&member.replica.name)).count();
        let own = [(vec![&**cluster.context.site().name()], near as f64)];
        self.gauges("site_members", "Live members of this node's own site, itself included.", &["site"], own);
        let sites = cluster.context.sites.statuses();
        for (name, help, value) in GAUGES {
            self.gauges(name, help, &["site"], sites.iter().map(|site| (vec![&*site.name], value(site))));
        }
        for (name, help, counter) in COUNTERS {
            let count = |site: &SiteStatus| {
                site.counters.as_deref().map_or(0, |it| counter(it).load(Ordering::Relaxed))
            };
            self.counters(name, help, &["site"], sites.iter().map(|site| (vec![&*site.name], count(site))));
        }
    }
}
