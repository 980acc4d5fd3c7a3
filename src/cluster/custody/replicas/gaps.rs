//! Collects [evidence](IncarnationEvidence) of how a node's earlier incarnations have ended, and reports a possible loss for
//! those whose last state is neither on a disk nor in a replica.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_custody::{
    DiskStateCompleteness, IncarnationEnd, IncarnationEvidence, ReplicaEvidence, ReplicationEndReason,
    StateOnDisk,
};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_machine::{clock, event};
use rumormq_storage::backlog::{LossReason, MessageEvent, UnknownLoss};
use rumormq_wire::custody::CustodyMessage;

use super::Replicas;

/// The most incarnations about which evidence is kept. The limit is needed because peers can name any number of them.
const LOSS_EVIDENCE_INCARNATIONS_MAX: usize = 4096;

/// This node's knowledge of members' incarnations whose last state may be lost.
#[derive(Default)]
pub(super) struct IncarnationLossEvidence {
    /// For each incarnation of the members that this node has asked about: how it has ended, and how current its
    /// replica was.
    evidence: Mutex<BTreeMap<IncarnationId, IncarnationEvidence>>,
    /// For each restarted member, the last of its replicas that this node has told it about. That replica may be
    /// dropped by the time the member asks again.
    told: Mutex<BTreeMap<NodeName, ReplicaEvidence>>,
    /// The last incarnation of each member that is known to be lost.
    lost: Mutex<BTreeMap<NodeName, Incarnation>>,
    /// Whether this node has reported the losses of its own earlier incarnations.
    has_judged_own: AtomicBool,
}

impl IncarnationLossEvidence {
    /// Records the newest of a member's lost incarnations, which `lost` lists oldest first. Returns whether it differs
    /// from the one recorded before.
    pub fn is_news(&self, lost: &[IncarnationId]) -> bool {
        lost.last().is_some_and(|it| {
            self.lost.lock().insert(it.name.clone(), it.incarnation) != Some(it.incarnation)
        })
    }

    /// Returns whether any node has told of a replica of a member.
    pub fn knows_replica_of(&self, name: &NodeName) -> bool {
        self.evidence.lock().iter().any(|(start, it)| start.name == *name && it.replica.is_some())
    }

    pub fn note(&self, start: IncarnationId, evidence: IncarnationEvidence) {
        let mut all = self.evidence.lock();
        if all.len() < LOSS_EVIDENCE_INCARNATIONS_MAX || all.contains_key(&start) {
            all.entry(start).or_default().merge(evidence);
        }
    }

    /// Adds what a member was told before about the replica of an incarnation, because that answer may have been lost
    /// with its link.
    fn add_previously_sent_evidence(&self, of: &IncarnationId, evidence: &mut IncarnationEvidence) {
        let (mut told, start) = (self.told.lock(), of.incarnation);
        let before = told.get(&of.name).copied();
        evidence.replica =
            evidence.replica.max(before.filter(|it| it.start == start).map(|it| (it.series, it.end)));
        if told.len() < LOSS_EVIDENCE_INCARNATIONS_MAX || before.is_some() {
            let last =
                before.max(evidence.replica.map(|(series, end)| ReplicaEvidence { start, series, end }));
            told.extend(last.map(|it| (of.name.clone(), it)));
        }
    }
}

impl Replicas {
    /// Tells `asker`, which may be this node, how the earlier incarnations of the node `about` and their replicas have
    /// ended. `disk` is the state that `about` has found on its disk.
    pub(super) fn send_incarnation_evidence(
        &self,
        asker: &IncarnationId,
        about: &NodeName,
        disk: &StateOnDisk,
    ) {
        for (start, mut evidence) in
            self.evidence_about(about).into_iter().filter(|(start, _)| start != asker)
        {
            evidence.inventory.retain(|_| disk.last_batch_of(&start).is_none());
            if asker.name == *about {
                self.gaps.add_previously_sent_evidence(&start, &mut evidence);
            }
            if asker.name == *self.context.name_of_node() {
                self.gaps.note(start, evidence);
            } else {
                self.context.tell(asker, &CustodyMessage::StartEnded(start, evidence));
            }
        }
    }

    /// Writes to the replicated sets that this node has taken over an incarnation's replica, with how that incarnation
    /// ended.
    pub(super) fn record_replica_takeover(&self, start: &IncarnationId, now: Instant) {
        if let Some(evidence) =
            self.evidence_about(&start.name).get(start).filter(|_| self.are_sessions_replicated())
        {
            self.sets.write_takeover_record(start, evidence, now);
        }
    }

    /// Reports a possible loss for each incarnation of a forgotten member that has ended without a current replica.
    pub(super) fn report_forgotten_incarnations(&self, name: &NodeName) {
        self.report_incarnation_losses(name, |_| DiskStateCompleteness::Missing);
    }

    /// Reports the end of a node without a data directory whose last incarnation is about to be forgotten by timeout. Only
    /// the live member with the lowest name reports it.
    pub(in crate::cluster) fn report_if_diskless(&self, start: &IncarnationId) {
        let (roster, me) = (self.context.roster(), self.context.name_of_node());
        if roster.hints(&start.name).is_some_and(|it| it.is_diskless)
            && roster.last_start(&start.name).as_ref() == Some(start)
            && roster.live_names().first() == Some(me)
            && let Some(evidence) = self.evidence_about(&start.name).get(start)
        {
            self.context.report_incarnation_data_loss(start, evidence, DiskStateCompleteness::Missing);
        }
    }

    /// Withdraws the notices that a start of this node has ended, if that start still runs, or has ended out of sight and
    /// left its state on this disk.
    pub(in crate::cluster) fn withdraw_own_notices(&self, now: Instant) {
        let (me, unknown) = (self.context.name_of_node().as_str(), &self.context.blocks().losses.unknown);
        if unknown.keys(|it| it.node == me).is_empty() {
            return;
        }
        let mut running = Vec::from_iter(self.own.lock().incarnations.iter().map(|it| it.incarnation.0));
        running.push(self.context.config.incarnation_id.incarnation.0);
        let restored = self.context.config.last_run.start.filter(|_| self.life.lock().is_restored());
        let is_void = |notice: &UnknownLoss| {
            let is_on_disk =
                |start| notice.reason == LossReason::Isolated.label() && restored == Some(Incarnation(start));
            notice.node == me
                && notice.start.is_some_and(|start| running.contains(&start) || is_on_disk(start))
        };
        for notice in self.sets.withdraw_unknown_losses(is_void, now) {
            tracing::info!("this node is back with its state, so the warning about its end is withdrawn");
            event::emit(|| MessageEvent::NoticeWithdrawn { notice });
        }
    }

    /// Reports a possible loss for each earlier incarnation of this node that neither the disk nor a current replica
    /// covers.
    pub(super) fn report_own_incarnation_losses(&self) {
        let (config, disk, me) = (&self.context.config, self.disk_state(), self.context.me());
        let last = &config.last_run;
        let last_end = match &last.unsynced_on {
            _ if !last.is_running => DiskStateCompleteness::Whole,
            Some(boot) if rumormq_machine::boot_id().is_some_and(|it| it != *boot) => {
                DiskStateCompleteness::PowerCut(last.has_replica)
            }
            _ => DiskStateCompleteness::Running,
        };
        // The identity file names the last incarnation, but that counts only if its state was restored from the disk,
        // too.
        let last_start = last
            .start
            .filter(|_| disk.is_restored)
            .map(|incarnation| IncarnationId { incarnation, ..me.clone() });
        last_start.iter().for_each(|start| self.gaps.note(start.clone(), IncarnationEvidence::default()));
        // An earlier start has found the disk empty, and has ended before it could judge the start whose disk was lost.
        if let Some(first) = last.unjudged_before {
            // The lost start may have had its clock ahead, so it need not be numbered below the first one on this disk.
            let here =
                [Some(first), last.start, Some(config.incarnation_id.incarnation), Some(me.incarnation)];
            let is_earlier = |start: &IncarnationId| {
                start.name == me.name
                    && !here.contains(&Some(start.incarnation))
                    && !last.starts_here.contains(&start.incarnation)
            };
            let mut evidence = self.gaps.evidence.lock();
            evidence
                .iter_mut()
                .rfind(|(start, _)| is_earlier(start))
                .into_iter()
                .for_each(|it| it.1.is_unsettled = true);
        }
        self.report_incarnation_losses(&me.name, |start| match () {
            () if Some(start) == last_start.as_ref() => last_end,
            () if disk.last_batch_of(start).is_some() || [&config.incarnation_id, &me].contains(&start) => {
                DiskStateCompleteness::Whole
            }
            // It has found this state, and has ended before its first write. So it has acknowledged nothing.
            () if last.starts_here.contains(&start.incarnation)
                && disk.batches.iter().any(|it| it.0 < *start) =>
            {
                DiskStateCompleteness::Whole
            }
            () => DiskStateCompleteness::Missing,
        });
        self.gaps.has_judged_own.store(true, Ordering::Release);
    }

    /// Returns whether this node has reported the losses of its earlier incarnations, if they had any.
    pub fn has_judged_own_starts(&self) -> bool {
        self.gaps.has_judged_own.load(Ordering::Acquire)
    }

    /// Reports the possible losses of a node's incarnations, and drops the evidence about them. An incarnation that is
    /// neither the last one nor in the replicated sets is skipped, because a later one has accounted for it.
    fn report_incarnation_losses(
        &self,
        name: &NodeName,
        on_disk: impl Fn(&IncarnationId) -> DiskStateCompleteness,
    ) {
        let all = Vec::from_iter(self.gaps.evidence.lock().extract_if(.., |start, _| start.name == *name));
        for (_, (start, evidence)) in
            all.iter().rev().enumerate().filter(|(at, (_, it))| *at == 0 || it.is_unsettled)
        {
            self.context.report_incarnation_data_loss(start, evidence, on_disk(start));
        }
    }

    /// Returns how each known incarnation of a node has ended and which replica it had, unless it has left the cluster.
    pub(super) fn evidence_about(&self, name: &NodeName) -> BTreeMap<IncarnationId, IncarnationEvidence> {
        let mut replicas = self.context.host.replicas();
        replicas.retain(|replica| replica.head.of.name == *name && self.are_sessions_replicated());
        let (roster, mut receipts) = (self.context.roster(), self.sets.takeover_records(name));
        let numbers = (replicas.iter().map(|it| it.head.of.incarnation))
            .chain(receipts.keys().max().copied())
            .chain(roster.last_missing_start(name));
        let mut starts = roster.starts_of(name);
        starts.extend(numbers.map(|incarnation| IncarnationId { name: name.clone(), incarnation }));
        let mut all = BTreeMap::new();
        for start in starts.into_iter().filter(|it| !self.sets.node().has_left(it)) {
            all.entry(start).or_insert_with_key(|start| {
                let (member, (taken, end)) = (
                    self.context.members.published_by(start),
                    receipts.remove(&start.incarnation).unwrap_or_default(),
                );
                let fate = match member.keepers.present.is_none() && member.keepers.former.is_some() {
                    true => ReplicationEndReason::NodeWentOn,
                    false => ReplicationEndReason::KeeperEnded,
                };
                IncarnationEvidence {
                    replica: member.replicated.map(|series| (series, fate)).max(taken),
                    end: self.context.end_of(start, clock::now()).max(end),
                    is_unsettled: roster.starts().any(|(it, state)| it == start && state.is_some()),
                    inventory: member
                        .inventory
                        .and_then(|text| serde_json::from_str(&text).ok())
                        .unwrap_or_default(),
                }
            });
        }
        for replica in replicas {
            let (Some(known), head) = (all.get_mut(&replica.head.of), &replica.head) else { continue };
            let is_complete = head.is_complete
                || self.context.members.published_by(&head.of).replicated >= Some(head.series);
            // Acknowledgements to clients do not wait for a keeper in another site, so its replica may lag unless the
            // node has stopped cleanly.
            let is_awaited = !self.context.is_far(name) || known.end >= IncarnationEnd::Stopped;
            let end = if replica.has_followed && is_complete && is_awaited {
                ReplicationEndReason::NodeSilent
            } else {
                ReplicationEndReason::KeeperEnded
            };
            known.replica = known.replica.max(Some((head.series, end)));
        }
        all
    }
}
