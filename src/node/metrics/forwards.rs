//! Metrics of the messages on their way to other nodes.

use std::time::Instant;

use rumormq_network::Peer;
use rumormq_storage::backlog::BacklogSize;

use super::page::MetricsPage;
use crate::cluster::Cluster;

impl MetricsPage {
    pub fn forwards(&mut self, cluster: &Cluster, now: Instant) {
        self.gauge(
            "shared_unconsumed",
            "Unacknowledged messages of this node for shared subscriptions on other nodes.",
            cluster.shared.unacknowledged_message_count() as f64,
        );
        let peers = cluster.context.peers();
        let by_peer = |value: fn(&Peer) -> u64| -> Vec<(Vec<&str>, u64)> {
            peers.iter().map(|peer| (vec![peer.name().as_str()], value(peer))).collect()
        };
        for (name, help, values) in [
            ("forward_sent_total", "Publishes sent to the peer.", by_peer(|peer| peer.counters.sent.get())),
            (
                "forward_received_total",
                "Publishes received from the peer.",
                by_peer(|peer| peer.counters.received.get()),
            ),
            (
                "forward_relayed_total",
                "Publishes sent to the peer through a third node.",
                by_peer(|peer| peer.counters.relayed.get()),
            ),
            (
                "relay_passed_total",
                "Frames of other nodes relayed to the peer.",
                by_peer(|peer| peer.counters.passed_on.get()),
            ),
            (
                "forward_acked_total",
                "QoS 1 and 2 publishes the peer has confirmed.",
                by_peer(|peer| peer.counters.acked.get()),
            ),
            (
                "forward_resent_total",
                "QoS 1 and 2 publishes sent to the peer again.",
                by_peer(|peer| peer.counters.resent.get()),
            ),
            (
                "forward_duplicate_total",
                "Duplicate publishes from the peer that were dropped.",
                by_peer(|peer| peer.counters.duplicate.get()),
            ),
        ] {
            self.counters(name, help, &["peer"], values);
        }
        self.counters(
            "forward_dropped_total",
            "Publishes dropped on the way to the peer.",
            &["peer", "reason"],
            peers
                .iter()
                .flat_map(|peer| {
                    let dropped = peer.counters.dropped().into_iter();
                    dropped.map(|(reason, count)| (vec![peer.name().as_str(), reason], count))
                })
                .chain([
                    (vec!["gone", "left"], cluster.context.counters.dropped_left.get()),
                    (vec!["gone", "forgotten"], cluster.context.counters.dropped_forgotten.get()),
                ]),
        );
        self.gauge(
            "forward_buffered_bytes",
            "Bytes in the forward buffers for all peers together. It is accurate to 128 KiB for each buffer.",
            cluster.streams.buffered_forward_bytes() as f64,
        );
        self.counters(
            "relay_dropped_total",
            "Frames of other nodes for the peer that were not relayed.",
            &["peer", "reason"],
            peers.iter().flat_map(|peer| {
                let (name, counters) = (peer.name().as_str(), &peer.counters);
                [
                    (vec![name, "no_link"], counters.passed_no_link.get()),
                    (vec![name, "link_full"], counters.passed_link_full.get()),
                ]
            }),
        );
        let waiting: Vec<_> =
            peers.iter().map(|peer| (peer.name().as_str(), cluster.streams.backlog(peer, now))).collect();
        let gauges = |value: fn(&BacklogSize) -> f64| -> Vec<(Vec<&str>, f64)> {
            waiting.iter().map(|(name, waits)| (vec![*name], value(waits))).collect()
        };
        for (name, help, values) in [
            (
                "forward_unacked",
                "QoS 1 and 2 publishes that the peer has not confirmed yet.",
                gauges(|waits| waits.messages as f64),
            ),
            (
                "forward_unacked_bytes",
                "Bytes of the publishes that the peer has not confirmed yet.",
                gauges(|waits| waits.bytes as f64),
            ),
            (
                "forward_oldest_seconds",
                "Age of the oldest publish that the peer has not confirmed yet.",
                gauges(|waits| waits.oldest.as_secs_f64()),
            ),
        ] {
            self.gauges(name, help, &["peer"], values);
        }
    }
}
