//! Finds and continues the sessions of dead nodes, and reports what is lost with them.

use rumormq_custody::{DiskStateCompleteness, IncarnationEvidence, Verdict};
use rumormq_gossip::IncarnationId;
use rumormq_machine::clock;
use rumormq_storage::backlog::{BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason};

use super::ClusterContext;
use crate::cluster::host::{ReplicatedSession, RevivalReason};

impl ClusterContext {
    /// Reports that it is unknown whether messages which a start has acknowledged since `since_ms` are gone. With `client`,
    /// that client's session is gone.
    pub(in crate::cluster) fn report_unknown_loss(
        &self,
        start: &IncarnationId,
        reason: LossReason,
        since_ms: u64,
        client: Option<&str>,
    ) {
        // A node that has started with its clock ahead has an incarnation in the future, which tells nothing.
        let now_ms = clock::cluster_ms();
        let since_ms = if since_ms > now_ms { 0 } else { since_ms };
        // This node has started without that start's disk. If such a disk is back later, it may be an older copy.
        let may_return = start.name != *self.name_of_node();
        self.blocks().losses.unknown.note((start, may_return), reason, (since_ms, now_ms), client);
        self.changes.note();
    }

    /// Reports an unknown loss if `evidence` and `disk` show that an ended incarnation may have lost data. If its replica is
    /// gone, too, each backlog in its inventory is reported as lost, with its size.
    pub(in crate::cluster) fn report_incarnation_data_loss(
        &self,
        start: &IncarnationId,
        evidence: &IncarnationEvidence,
        disk: DiskStateCompleteness,
    ) {
        let (Some(reason), blocks) = (evidence.possible_loss(disk), self.blocks()) else { return };
        tracing::debug!(%start, ?evidence, ?disk, "a start has ended without its disk or a current replica");
        let exit = BacklogRemovalReason::PossibleLoss(reason);
        let since_ms = match reason {
            LossReason::Isolated => self.roster().last_heard_ms(&start.name),
            LossReason::Power => Some(self.config.last_run.time_ms),
            _ => None,
        };
        // A later start of the node may have been heard of since.
        let is_last = self.roster().last_start(&start.name).as_ref() <= Some(start);
        let since_ms = since_ms.filter(|_| is_last).unwrap_or(start.incarnation.0);
        self.report_unknown_loss(start, reason, since_ms, None);
        blocks.losses.note_lost_node(reason == LossReason::Session, since_ms);
        if reason == LossReason::Session {
            for (name, messages) in &evidence.inventory {
                blocks.note_messages_removed(exit, BacklogReceiver::Announced(name), || {
                    CountedPublishIds::unnamed(*messages)
                });
            }
        }
    }

    /// Returns the newest replicated session of a client, among the replicas here whose node is dead. A replica that
    /// keepers have passed on to this node counts only if these are dead, too.
    pub(in crate::cluster) fn session_replica_of_down_node(&self, client: &str) -> Option<ReplicatedSession> {
        let is_lost =
            |node: &IncarnationId| self.verdict(node) == Verdict::Dead && *node != self.config.incarnation_id;
        let replicas = self
            .host
            .replicated(client)
            .into_iter()
            .filter(|replicated| replicated.nodes.iter().all(is_lost));
        replicas.max_by_key(|replicated| {
            (
                replicated.connected,
                replicated.claim,
                replicated.nodes.first().map(|of| of.incarnation),
                replicated.series,
            )
        })
    }

    /// Restores a client's session from a replica. Returns whether this node has the session now. An
    /// unreadable session is reported as lost.
    pub(crate) fn restore_session_from_replica(
        &self,
        replicated: &ReplicatedSession,
        reason: RevivalReason,
        client: &str,
    ) -> bool {
        self.host.revive(replicated, reason, client).unwrap_or_else(|_| {
            tracing::warn!(client, "the session is lost, because its replica cannot be used; report it");
            self.blocks().note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::Damage),
                BacklogReceiver::Client(client),
                || CountedPublishIds::unnamed(1),
            );
            false
        })
    }
}
