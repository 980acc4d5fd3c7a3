//! Metrics of how far this node has the data that others have written.

use rumormq_wire::gossip::ROUTES_SET;

use super::page::MetricsPage;
use crate::cluster::ClusterStatus;

impl MetricsPage {
    pub fn add_convergence_metrics(&mut self, snapshot: &ClusterStatus) {
        let own = snapshot.heads.iter().find(|(set, _)| *set == ROUTES_SET).map(|(_, head)| *head);
        let own = own.unwrap_or_default();
        let lanes: Vec<_> = snapshot
            .members
            .iter()
            .filter(|member| member.visible)
            .filter_map(|member| {
                let lane = member.lanes.iter().find(|lane| lane.set == ROUTES_SET)?;
                Some((member.replica.name.as_str(), lane))
            })
            .collect();
        let me = snapshot.me.name.as_str();
        self.gauge(
            "route_head_seq",
            "Sequence number of the last change of this node's own routes.",
            own.seq as f64,
        );
        let origin = ["origin"];
        self.gauges(
            "route_applied_seq",
            "Sequence number of the last applied change of each node's routes.",
            &origin,
            lanes
                .iter()
                .map(|(name, lane)| (vec![*name], lane.applied.seq as f64))
                .chain([(vec![me], own.seq as f64)]),
        );
        self.gauges(
            "route_lag_ops",
            "Changes of each node's routes that are known here but not applied yet.",
            &origin,
            lanes.iter().map(|(name, lane)| (vec![*name], lane.lag_ops() as f64)),
        );
        self.gauges(
            "route_lag_seconds",
            "Time for which changes of each node's routes have been known here but not applied.",
            &origin,
            lanes.iter().map(|(name, lane)| (vec![*name], lane.lag.map_or(0.0, |lag| lag.as_secs_f64()))),
        );
        self.gauges(
            "routes",
            "Routes of each node in this node's route table.",
            &origin,
            lanes
                .iter()
                .map(|(name, lane)| (vec![*name], lane.applied.count as f64))
                .chain([(vec![me], own.count as f64)]),
        );
        self.gauge(
            "converged",
            "1 if this node has applied all known changes of all live members, and no hash differs. It is also 1 in a partition: see cluster_state.",
            f64::from(u8::from(snapshot.converged)),
        );
        self.gauge(
            "converged_seconds",
            "Time since this node converged, or 0 if it is not converged. It is checked ten times a second.",
            snapshot.converged_for.as_secs_f64(),
        );
        // A double holds 53 bits exactly.
        const HASH_BITS: u128 = (1 << 48) - 1;
        self.gauge(
            "route_set_hash",
            "Hash of the routes that this node uses. Nodes that show the same number have the same routes.",
            (snapshot.routes_hash().0 & HASH_BITS) as f64,
        );
        self.gauge(
            "stamps_ahead_seconds",
            "How far members' clocks have pushed the stamps of retained messages and sessions ahead of this node's clock.",
            snapshot.stamps_ahead_ms as f64 / 1e3,
        );
        let counted = &snapshot.counters;
        for (name, help, value) in [
            (
                "divergence_detected_total",
                "Times that replicated data on this node differed from its origin. Must stay 0.",
                counted.divergence_detected,
            ),
            (
                "tombstones_early_total",
                "Records of deleted keys that were dropped early because there were too many.",
                counted.tombstones_early,
            ),
            ("delta_sent_total", "Deltas (batches of replicated changes) sent to peers.", counted.delta_sent),
            (
                "delta_received_total",
                "Deltas (batches of replicated changes) received from peers.",
                counted.delta_received,
            ),
            ("delta_applied_total", "Received deltas that contained new changes.", counted.delta_applied),
            (
                "delta_duplicate_total",
                "Received deltas that contained no new change.",
                counted.delta_duplicate,
            ),
            ("delta_gap_total", "Deltas that arrived before their predecessor.", counted.delta_gap),
        ] {
            self.counter(name, help, value);
        }
        self.counters(
            "repair_total",
            "Fetches of replicated changes that were missing.",
            &["kind", "source"],
            [
                (vec!["range", "origin"], counted.repair_range_origin),
                (vec!["range", "peer"], counted.repair_range_peer),
                (vec!["snapshot", "origin"], counted.repair_snapshot_origin),
                (vec!["snapshot", "peer"], counted.repair_snapshot_peer),
            ],
        );
    }
}
