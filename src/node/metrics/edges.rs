//! Metrics of edges and queues. Each edge is shown by the node that has its session.

use super::page::MetricsPage;
use crate::admin::view::{EdgeState, EdgeView, QueueStateView};
use crate::node::inspection::queues::NodeQueueStats;

impl MetricsPage {
    pub fn edges(&mut self, all: &[EdgeView], now_ms: u64) {
        let here = || all.iter().filter(|edge| edge.node.is_some() && edge.state != EdgeState::New);
        let enrolled = all.iter().filter(|edge| edge.state != EdgeState::New).count();
        self.gauge(
            "edges_enrolled",
            "Edges of the cluster that have used their enrolment tokens.",
            enrolled as f64,
        );
        let connected = here().filter(|edge| edge.state == EdgeState::Connected).count();
        self.gauge("edges_connected", "Edges that are connected to this node.", connected as f64);
        let away = |edge: &EdgeView| match edge.state {
            EdgeState::Connected => 0.0,
            _ => now_ms.saturating_sub(edge.since_ms.unwrap_or(now_ms)).max(1) as f64 / 1e3,
        };
        let help = "Time for which the edge has been offline, or 0 while it is connected.";
        self.gauges("edge_away_seconds", help, &["edge"], here().map(|edge| (vec![&*edge.name], away(edge))));
        let waiting = here().flat_map(|edge| {
            let sides = [("down", edge.waiting_down), ("up", edge.waiting_up.unwrap_or(0))];
            sides.map(|(direction, count)| (vec![&*edge.name, direction], count as f64))
        });
        // A load balancer may take the urgent session to another node than the ordinary one.
        let urgent = all.iter().filter(|edge| edge.node.is_none() && edge.waiting_down > 0);
        let waiting = waiting.chain(urgent.map(|edge| (vec![&*edge.name, "down"], edge.waiting_down as f64)));
        let help = "Messages that wait for the edge (down) or on the edge (up). The value for up is the one that the edge last reported.";
        self.gauges("edge_waiting_messages", help, &["edge", "direction"], waiting);
        let versions = here().filter_map(|edge| Some((vec![&*edge.name, edge.version.as_deref()?], 1.0)));
        self.gauges(
            "edge_info",
            "Always 1, with the version that the edge last reported as a label.",
            &["edge", "version"],
            versions,
        );
        let faults = all.iter().filter(|edge| edge.fault.is_some() || edge.node.is_some());
        let faults = faults.map(|edge| (vec![&*edge.name], f64::from(edge.fault.is_some())));
        self.gauges(
            "edge_fault",
            "1 if two edge nodes claim to be the same edge, or the edge has no grant.",
            &["edge"],
            faults,
        );
    }

    pub fn queues(&mut self, queues: &[NodeQueueStats]) {
        let mut add = |name, help, value: fn(&QueueStateView) -> f64| {
            self.gauges(
                name,
                help,
                &["queue"],
                queues.iter().map(|it| (vec![&*it.state.queue.name], value(&it.state))),
            );
        };
        add("queue_workers", "Workers of the queue that are connected to this node.", |it| {
            it.queue.workers as f64
        });
        add("queue_waiting_messages", "Jobs of this node that wait for a worker.", |it| {
            it.queue.waiting as f64
        });
        add("queue_oldest_seconds", "Age of the oldest job of this node that waits for a worker.", |it| {
            it.queue.oldest_ms as f64 / 1e3
        });
        add(
            "queue_in_flight_messages",
            "Jobs of this node that were sent to a worker or its node and are not acknowledged yet.",
            |it| it.in_flight as f64,
        );
        add("queue_dead_letters", "Jobs of this node that have failed too often.", |it| {
            it.dead_letters as f64
        });
        let help = "Time for which the queue has been stuck on this node. Stuck means that no job of this node was completed, or that a worker here still holds a job. It is 0 until both a minute and ack_wait have passed.";
        add("queue_stuck_seconds", help, |it| it.stuck_ms.unwrap_or(0) as f64 / 1e3);
    }
}
