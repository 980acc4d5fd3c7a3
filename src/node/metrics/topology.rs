//! Metrics of this node's links, and of its paths to the other members.

use rumormq_network::status::SharedSendWindow;

use super::page::MetricsPage;
use crate::admin::view::LinkView;
use crate::node::members::topology::MemberPaths;

impl MetricsPage {
    pub fn mesh(&mut self, links: &[LinkView], paths: &MemberPaths) {
        self.gauges(
            "link_transport",
            "Always 1, with the transport of the link to the peer as a label.",
            &["peer", "transport"],
            links.iter().map(|link| (vec![&*link.to, &*link.transport], 1.0)),
        );
        self.gauges(
            "link_loss_ratio",
            "Fraction of the packets recently sent on the link that were lost.",
            &["peer"],
            links.iter().map(|link| (vec![&*link.to], link.loss)),
        );
        self.gauges(
            "link_silent",
            "1 if the link is open, but its pings get no answer.",
            &["peer"],
            links.iter().map(|link| (vec![&*link.to], f64::from(link.silent))),
        );
        self.gauges(
            "path_hops",
            "Number of links on the path to a live member, or 0 if there is no path.",
            &["peer"],
            paths.iter().map(|(to, path)| {
                (vec![to.as_str()], path.as_ref().map_or(0, |it| it.through.len() + 1) as f64)
            }),
        );
        self.gauges(
            "path_rtt_seconds",
            "Round trip of the path to a live member.",
            &["peer"],
            paths
                .iter()
                .filter_map(|(to, path)| Some((vec![to.as_str()], path.as_ref()?.round_trip.as_secs_f64()))),
        );
    }

    pub fn send_window(&mut self, window: &SharedSendWindow) {
        let help = "The limit on unanswered bytes to all slow peers of the site together.";
        self.gauge("send_window_bytes", help, window.size() as f64);
        self.float_counters(
            "send_window_wait_seconds_total",
            "Time during which traffic of this class has waited for room in the send window.",
            &["class"],
            window.waits().map(|(class, waited)| (vec![class.label()], waited.as_secs_f64())),
        );
    }

    pub fn bottleneck(&mut self, has_bottleneck: bool) {
        let help = "1 if messages wait because the network within the site is full, otherwise 0.";
        self.gauge("network_bottleneck", help, f64::from(has_bottleneck));
    }
}
