//! Metrics of the clients' data on this node.

use rumormq_router::observation::trace::Tracer;
use rumormq_storage::backlog::BlockStore;

use super::page::MetricsPage;
use crate::broker::BrokerGauges;

impl MetricsPage {
    pub fn broker(&mut self, census: &BrokerGauges) {
        self.gauges(
            "sessions",
            "Sessions, by whether a connection is open.",
            &["state"],
            [
                (vec!["connected"], census.connected as f64),
                (vec!["disconnected"], census.disconnected as f64),
            ],
        );
        for (name, help, value) in [
            ("subscriptions", "Subscriptions of all sessions.", census.subscriptions),
            ("inflight", "Messages sent to clients and not acknowledged.", census.inflight),
            ("queued_messages", "Messages queued for clients.", census.queued),
            ("bans", "Bans of clients, users and addresses.", census.bans),
            ("retained_messages", "Retained messages.", census.retained_messages),
            ("retained_bytes", "Bytes of retained messages.", census.retained_bytes),
            ("shared_groups", "Groups of shared subscriptions that have members.", census.shared_groups),
            ("delayed_messages", "Delayed publishes that are not due yet.", census.delayed),
            (
                "unsaved_changes",
                "Sessions, retained messages and delayed messages with changes that are not stored yet.",
                census.unsaved,
            ),
            (
                "session_copies",
                "Nodes that hold this node's sessions, including this node.",
                census.session_copies,
            ),
        ] {
            self.gauge(name, help, value as f64);
        }
    }

    pub fn backlogs(&mut self, blocks: &BlockStore, unseen_losses: u64) {
        let (usage, budget) = (blocks.usage(), blocks.budget());
        let by_place = |memory: usize, disk: usize| {
            [(vec!["memory"], memory as f64)]
                .into_iter()
                .chain(budget.disk.map(|_| (vec!["disk"], disk as f64)))
        };
        let (used, allowed) =
            (by_place(usage.memory, usage.disk), by_place(budget.memory, budget.disk.unwrap_or(0)));
        self.gauges(
            "backlog_bytes",
            "Bytes of the messages that wait for clients and nodes.",
            &["place"],
            used,
        );
        self.gauges("backlog_budget_bytes", "Bytes that all backlogs together may use.", &["place"], allowed);
        let help = "Waiting messages of latest_only topics that a newer one has replaced. They are no loss.";
        self.counter("messages_replaced_total", help, blocks.latest_only.replaced());
        let help = "Lost messages that no operator has marked as seen.";
        self.gauge("unseen_losses", help, unseen_losses as f64);
        let help = "Nodes that may have acknowledged messages which no other node has, unless an operator has seen that.";
        self.gauge("unknown_losses", help, blocks.losses.unknown.by_node().len() as f64);
    }

    pub fn add_tracer_metrics(&mut self, tracer: &Tracer) {
        self.gauge("traces", "Traces of clients and topics that are running.", tracer.len() as f64);
        let help = "Events left out of traces because they came faster than they were read.";
        self.counter("trace_events_lost_total", help, tracer.lost());
    }
}
