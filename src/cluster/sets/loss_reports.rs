//! Keeps the reports of losses in the replicated set, so that they outlive the nodes that have made them.
//!
//! Each report is *shown* by one node: by its own while that is alive, and otherwise by the live node with the first
//! name. So the numbers of all nodes add up.

use std::collections::BTreeMap;
use std::time::Instant;

use rumormq_gossip::{MemberState, Node};
use rumormq_machine::clock;
use rumormq_storage::backlog::{LossReport, UnknownLoss};
use rumormq_wire::gossip::ACCESS_CONTROL_SET;

use super::ReplicatedSets;
use crate::cluster::observe::{EventSubject, NewClusterEvent};

/// The most loss reports of one node, which has one for each incarnation. Further incarnations add to the last report.
const LOSS_REPORTS_PER_NODE_MAX: usize = 16;

impl ReplicatedSets {
    /// Adds this node's new message losses to its report in the replicated set, so that all nodes have them.
    pub fn replicate_loss_report(&self, now: Instant) {
        let (losses, me) = (&self.context.blocks().losses, self.context.me());
        for (key, notice) in losses.unknown.take_unshared() {
            let text = notice.text();
            tracing::warn!(
                cause = notice.reason,
                "{text} To clear this warning, check whether clients published then, and run `rumormq backlogs --seen`"
            );
            self.context.events.note(NewClusterEvent { subject: EventSubject::Node, node: None, text });
            self.write_access(
                key.as_bytes(),
                &serde_json::to_vec(&notice).expect("a notice is plain data"),
                now,
            );
        }
        if losses.unshared().unseen.messages == 0 {
            return;
        }
        self.with_replication(now, |replication| {
            let mut own = losses.shared();
            own.retain(|_, report| report.node == me.name.as_str());
            let key = own
                .keys()
                .nth(LOSS_REPORTS_PER_NODE_MAX - 1)
                .cloned()
                .unwrap_or_else(|| format!("{}{me}", LossReport::PREFIX));
            let mut report = LossReport { node: me.name.to_string(), ..own.remove(&key).unwrap_or_default() };
            report.add(losses.take_unreplicated());
            let value = serde_json::to_vec(&report).expect("a report is plain data");
            replication.node.write(ACCESS_CONTROL_SET, key.as_bytes(), &value, clock::cluster_ms(), now);
            self.pass_access_entry_to_broker(&replication.node, key.as_bytes());
        });
    }

    /// Returns the sum of this node's loss reports. The live node with the lowest name adds those of nodes that are
    /// down.
    pub fn shown_losses(&self) -> LossReport {
        let node = self.node();
        let mut sum = self.context.blocks().losses.unshared();
        self.shown_reports(&node).into_values().for_each(|report| sum.add(report));
        sum
    }

    /// Clears, on all nodes, the loss reports that `shown_losses` adds up, and returns the number of their messages. A
    /// report that has grown meanwhile stays.
    pub fn clear_losses(&self, now: Instant) -> u64 {
        self.withdraw_unknown_losses(|_| true, now);
        self.with_replication(now, |replication| {
            let mut sum = self.context.blocks().losses.take_unreplicated();
            for (key, report) in self.shown_reports(&replication.node) {
                sum.add(report);
                replication.node.write_next(ACCESS_CONTROL_SET, key.as_bytes(), &[], now);
                self.pass_access_entry_to_broker(&replication.node, key.as_bytes());
            }
            sum.unseen.messages
        })
    }

    /// Removes the notices of unknown losses that `is_void` accepts, on all nodes. Returns their keys.
    pub(crate) fn withdraw_unknown_losses(
        &self,
        is_void: impl Fn(&UnknownLoss) -> bool,
        now: Instant,
    ) -> Vec<String> {
        self.replicate_loss_report(now);
        let keys = self.context.blocks().losses.unknown.keys(is_void);
        for key in &keys {
            self.with_replication(now, |replication| {
                replication.node.write_next(ACCESS_CONTROL_SET, key.as_bytes(), &[], now);
                self.pass_access_entry_to_broker(&replication.node, key.as_bytes());
            });
        }
        keys
    }

    fn shown_reports(&self, node: &Node) -> BTreeMap<String, LossReport> {
        let (me, mut all) = (node.me().name.as_str(), self.context.blocks().losses.shared());
        let live = || node.members_in(MemberState::is_live).map(|it| it.name.as_str());
        all.retain(|_, report| report.node == me || live().all(|other| me <= other && other != report.node));
        all
    }
}
