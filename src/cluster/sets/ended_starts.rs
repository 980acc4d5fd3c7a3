//! Knows how the incarnations of other nodes have ended, from the membership and from the receipts of keepers.
//!
//! A keeper that takes over a replica writes a *receipt* to the replicated set. The receipt stays after the keeper has
//! dropped the replica.

use std::collections::BTreeMap;
use std::time::Instant;

use rumormq_gossip::{Incarnation, IncarnationId, MemberState, NodeName};

use super::replication::SetReplication;
use super::{ACCESS_CONTROL_SET, ReplicatedSets};
use crate::cluster::context::ClusterContext;
use crate::custody::{DiskStateCompleteness, IncarnationEnd, IncarnationEvidence, ReplicationEndReason};

/// The prefix of the key under which keepers record that they have taken over a node's replicas. The node's name
/// follows.
pub const TAKEOVER_RECORD_KEY_PREFIX: &str = "taken/";
/// The most incarnations of one node for which a keeper's takeover stays on record.
const TAKEOVER_RECORDS_PER_NODE_MAX: usize = 3;

/// For each incarnation that a keeper has taken over: the number and the fate of its last replica, and how it ended.
type Receipts = BTreeMap<Incarnation, (Option<(u64, ReplicationEndReason)>, IncarnationEnd)>;

impl SetReplication {
    fn takeover_records(&self, of: &NodeName) -> Receipts {
        let stored =
            self.node.winner(ACCESS_CONTROL_SET, format!("{TAKEOVER_RECORD_KEY_PREFIX}{of}").as_bytes());
        stored.and_then(|it| postcard::from_bytes(it.entry.value()?).ok()).unwrap_or_default()
    }

    fn incarnation_end_evidence(
        &self,
        start: &IncarnationId,
        context: &ClusterContext,
        now: Instant,
    ) -> IncarnationEvidence {
        let (member, state) = (context.members.published_by(start), self.node.member_state(start));
        let has_gone_on = member.keepers.present.is_none() && member.keepers.former.is_some();
        let replica = member.replicated.map(|series| {
            (
                series,
                if has_gone_on {
                    ReplicationEndReason::NodeWentOn
                } else {
                    ReplicationEndReason::KeeperEnded
                },
            )
        });
        let (taken, end) = self.takeover_records(&start.name).remove(&start.incarnation).unwrap_or_default();
        IncarnationEvidence {
            replica: replica.max(taken),
            end: context.members.end_of(start, now).max(if state == Some(MemberState::Stopped) {
                IncarnationEnd::Stopped
            } else {
                end
            }),
            is_unsettled: state.is_some(),
            inventory: member.inventory.and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default(),
        }
    }

    /// Reports the loss of a node without a data directory whose last incarnation is forgotten by timeout. Only the
    /// live member with the lowest name reports it.
    pub(super) fn report_loss_if_diskless(
        &self,
        start: &IncarnationId,
        context: &ClusterContext,
        now: Instant,
    ) {
        let me = self.node.me();
        if context.members.published_by(start).is_diskless == Some(true)
            && self.node.replicas().chain([me]).all(|it| it.name != start.name || it <= start)
            && self.node.members_in(MemberState::is_live).all(|it| me <= it)
        {
            context.report_incarnation_data_loss(
                start,
                &self.incarnation_end_evidence(start, context, now),
                DiskStateCompleteness::Missing,
            );
        }
    }
}

impl ReplicatedSets {
    /// Returns, for each incarnation of a node, how it ended and which replica it had. Covers the known incarnations
    /// and `further`, except those that have left the cluster.
    pub(in crate::cluster) fn evidence_about(
        &self,
        name: &NodeName,
        further: Vec<Incarnation>,
        now: Instant,
    ) -> BTreeMap<IncarnationId, IncarnationEvidence> {
        let replication = self.replication.lock();
        let in_sets = replication.node.replicas().filter(|it| it.name == *name).map(|it| it.incarnation);
        let all = in_sets.chain(further).chain(replication.unseen.last_missing_incarnation(name));
        let starts = all
            .map(|incarnation| IncarnationId { name: name.clone(), incarnation })
            .filter(|it| !replication.node.has_left(it));
        starts
            .map(|start| (start.clone(), replication.incarnation_end_evidence(&start, &self.context, now)))
            .collect()
    }

    /// Returns whether a member's last known incarnation was seen to stop or crash, and has not just fallen silent.
    pub fn has_seen_end_of(&self, name: &NodeName, now: Instant) -> bool {
        let replication = self.replication.lock();
        let last = replication.node.replicas().filter(|it| it.name == *name).max();
        last.is_some_and(|start| {
            replication.incarnation_end_evidence(start, &self.context, now).end >= IncarnationEnd::Crashed
        })
    }

    /// Returns the last incarnation of a node whose replica a keeper has taken over.
    pub(in crate::cluster) fn last_taken_over_incarnation(&self, name: &NodeName) -> Option<Incarnation> {
        self.replication.lock().takeover_records(name).into_keys().max()
    }

    /// Tells all nodes that this node has taken over the replica of the incarnation `of`.
    pub(in crate::cluster) fn write_takeover_record(
        &self,
        of: &IncarnationId,
        evidence: &IncarnationEvidence,
        now: Instant,
    ) {
        let mut receipts = self.replication.lock().takeover_records(&of.name);
        receipts.insert(of.incarnation, (evidence.replica, evidence.end));
        while receipts.len() > TAKEOVER_RECORDS_PER_NODE_MAX {
            receipts.pop_first();
        }
        let value = postcard::to_stdvec(&receipts).expect("receipts are plain data");
        self.write_access(format!("{TAKEOVER_RECORD_KEY_PREFIX}{}", of.name).as_bytes(), &value, now);
    }
}
