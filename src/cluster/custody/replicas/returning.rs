//! Drives [`NodeLifecycle`], the state machine of this node's start, recovery and stop: reports the state of the cluster to it,
//! asks other nodes its questions, and carries out its steps.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Instant;

use rumormq_custody::{
    DiskStateCompleteness, IncarnationEnd, LifecycleStep, NodeLifecycle, NodePhase, QuestionRoundPauseRange,
    RecoveredIncarnations, RecoveryAnswer, RecoveryStage, RecoveryView, RoundAnswers, StateOnDisk,
};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_machine::{clock, event};
use rumormq_mqtt::topic::TopicFilter;
use rumormq_wire::custody::{CustodyMessage, CustodyQuestion};
use rumormq_wire::{
    AWAITED_KEEPERS_KEY, LAST_FOUND_INCARNATION_KEY, RECOVERY_STATUS_KEY, RECOVERY_STATUS_RESUMED,
    origin_id_of,
};

use super::questions::PeerQuestionRounds;
use super::{Replicas, lost_sessions};

/// The most names that this node gossips of keepers that it waits for.
const GOSSIPED_AWAITED_KEEPERS_MAX: usize = 4;

impl Replicas {
    /// Notes that the node has found its sessions on its disk. Call this before the node communicates with others.
    pub fn note_restored(&self) {
        self.update_lifecycle(NodeLifecycle::handle_restored);
    }

    /// Waits until the sessions of this node's earlier incarnations are accounted for, and all replicas are whole
    /// again, at most for `join_grace` without progress. After that, another node can be stopped. Call this when the
    /// node has the state of its peers.
    pub async fn await_recovery_and_replicas(self: &Arc<Self>) {
        let context = &self.context;
        let reaches_any = !context.reachable().is_empty();
        self.update_lifecycle(|life| life.handle_synced(reaches_any, clock::now()));
        self.transport.spawn(run(self.clone()));
        let is_serving = || {
            // Waits for two kinds of gossip. Without the cluster's age, a node that is killed now would take the next
            // cluster that it meets for its own. And a peer is sent all messages until it has announced that it has its
            // sessions.
            let are_missing = self.age.awaits_peer_founding_time(context)
                || !context.config.remembered.peers.is_empty() && context.lacks_member_announcements();
            // Members whose routes are unknown are counted separately, because they become peers only when this node
            // begins to serve.
            let unknown =
                self.catch_all.members_with_unknown_routes(clock::now()).into_iter().map(|it| it.name);
            let mut peers = context.peers.all().into_iter().map(|it| it.name().clone()).chain(unknown);
            // A member that had stopped before this node's last start ended has no later state of it.
            let has_peers =
                context.has_links() || peers.any(|name| self.catch_all.filters_at_stop(&name).is_none());
            self.poll(|life| life.handle_announcements(are_missing, has_peers, clock::now()));
            context.phase() >= NodePhase::Serving
        };
        context.custody_news.wait_until(is_serving).await;
        self.review_lifecycle(clock::now());
    }

    /// Returns whether [`Replicas::review_lifecycle`] may have work even if the topology stays as it is.
    pub(in crate::cluster) fn needs_lifecycle_review(&self) -> bool {
        self.context.phase() < NodePhase::Serving
            || self.age.founded().is_none()
            || self.age.has_to_ask()
            || self.recovery_stage() == RecoveryStage::Alone && !self.context.reachable().is_empty()
    }

    /// Reports changes in the cluster, such as the first reachable peer, to this node's lifecycle state machine.
    pub(in crate::cluster) fn review_lifecycle(&self, now: Instant) {
        let was_emptied = self.life.lock().has_lost_disk_state();
        self.age.review(was_emptied, &self.context, &self.transport);
        if self.context.phase() < NodePhase::Serving {
            let left = self.context.session_work_left_by_node().collect();
            self.poll(|life| life.handle_replication_work_left(left, now));
        }
        if self.recovery_stage() == RecoveryStage::Alone && !self.context.reachable().is_empty() {
            self.update_lifecycle(|life| life.handle_peer(now));
            self.has_rounds.notify_one();
        }
        if self.age.has_to_ask() {
            self.advance_lifecycle(|life| life.handle_late_join(now));
            self.has_rounds.notify_one();
        }
    }

    /// Notes that the node stops or leaves.
    pub fn note_stopping(self: &Arc<Self>) {
        self.update_lifecycle(NodeLifecycle::handle_stop);
        self.transport.spawn(self.clone().probe_replicated_nodes());
        self.transport.spawn(self.clone().confirm_stop_with_peers());
    }

    /// Returns whether sessions of this node's earlier incarnations may be only on a node that is unreachable.
    pub fn awaits_keeper(&self) -> bool {
        self.life.lock().awaits_keeper()
    }

    /// Adds a route for all topics while this node waits for a keeper, which may have sessions with unknown
    /// subscriptions. Call this when any node starts or this one ends.
    pub fn route_all_while_awaiting_keeper(&self) {
        if self.awaits_keeper() {
            self.advance_lifecycle(NodeLifecycle::handle_routes_in_doubt);
        }
    }

    /// Returns whether the node belongs to a cluster, and has reached no member of it since its start.
    fn awaits_first_peer(&self) -> bool {
        self.recovery_stage() == RecoveryStage::Alone
            && !self.context.has_links()
            && !self.transport.is_cluster_of_one()
    }

    /// Returns whether this node may have had sessions before its restart that it knows nothing of now. A client that
    /// has abandoned a CONNECT during the start must then not get Session Present on its next CONNECT.
    pub fn may_lack_sessions(&self, now: Instant) -> bool {
        match self.recovery_stage() {
            RecoveryStage::Done => self.life.lock().retries_after_loss_end() > Some(now),
            _ => {
                self.awaits_first_peer()
                    || self.context.roster().has_unknown_routes(self.context.name_of_node())
            }
        }
    }

    /// Returns which state of its earlier incarnations this node has: the last batch of changes of each.
    pub(super) fn disk_state(&self) -> StateOnDisk {
        let (me, mut batches) = (self.context.me(), self.context.host.restored_batches());
        let earlier = self.own.lock().incarnations.clone().into_iter().filter(|it| *it != me);
        batches.extend(earlier.map(|earlier| (earlier, u64::MAX)));
        StateOnDisk { is_restored: self.life.lock().is_restored(), batches }
    }

    /// Tells a keeper that asks for it what this node has of its earlier incarnations.
    pub(super) fn send_disk_state_to_keeper(&self, keeper: &IncarnationId) {
        if self.transport.is_ready() {
            self.context.tell(keeper, &CustodyMessage::Ask(0, CustodyQuestion::Returned(self.disk_state())));
        }
    }

    /// Reports the losses of a member's incarnations between `found`, the last one whose state it has recovered, and
    /// the current one, `settled`. The member has recovered while it could not reach this node, and does not know of
    /// them.
    pub(in crate::cluster) fn report_lost_between(&self, found: Incarnation, settled: &IncarnationId) {
        let mut lost = self.context.roster().starts_of(&settled.name);
        // A process that starts with its clock behind closes its first links, and takes a later incarnation before it is ready.
        let has_never_joined = |it: &IncarnationId| {
            self.context.members.founded(it).flatten().is_none()
                && self.context.end_of(it, clock::now()) == IncarnationEnd::Crashed
        };
        lost.retain(|it| found < it.incarnation && it < settled && !has_never_joined(it));
        if !self.gaps.is_news(&lost) {
            return;
        }
        let (evidence, mut is_any_lost) = (self.evidence_about(&settled.name), found.0 == 0);
        // If `found` is 0, the member has reported its lost incarnations itself.
        for (start, evidence) in evidence.iter().filter(|(start, _)| found.0 > 0 && lost.contains(start)) {
            self.context.report_incarnation_data_loss(start, evidence, DiskStateCompleteness::Missing);
            is_any_lost |= evidence.possible_loss(DiskStateCompleteness::Missing).is_some();
        }
        if is_any_lost && lost.iter().any(|it| !self.sets.persistent_sessions_of(it).is_empty()) {
            self.streams.report_kept_as_lost(&settled.name);
        }
    }

    /// Applies `change` to the lifecycle state machine, and carries out the resulting steps. Other tasks see the new
    /// phase only after these steps.
    fn advance_lifecycle(&self, change: impl FnOnce(&mut NodeLifecycle) -> Vec<LifecycleStep>) {
        let _in_order = self.life_steps.lock();
        let steps = change(&mut self.life.lock());
        self.context.activity.note_if(|| !steps.is_empty());
        steps.into_iter().for_each(|step| self.run_lifecycle_step(step, clock::now()));
        self.context.set_lifecycle_phase(self.life.lock().phase());
    }

    /// Like [`Replicas::advance_lifecycle`], but does nothing while another task carries out lifecycle steps. The caller must try
    /// again.
    fn poll(&self, change: impl FnOnce(&mut NodeLifecycle) -> Vec<LifecycleStep>) {
        if !self.life_steps.is_locked() {
            self.advance_lifecycle(change);
        }
    }

    /// Applies a change that results in no steps to the lifecycle state machine.
    fn update_lifecycle(&self, change: impl FnOnce(&mut NodeLifecycle)) {
        self.advance_lifecycle(|life| {
            change(life);
            Vec::new()
        });
    }

    fn run_lifecycle_step(&self, step: LifecycleStep, now: Instant) {
        let Replicas { context, sets, streams, transport, .. } = self;
        match step {
            LifecycleStep::AwaitKeepers(names, begins) => {
                let text =
                    Vec::from_iter(names.iter().take(GOSSIPED_AWAITED_KEEPERS_MAX).map(NodeName::as_str))
                        .join(" ");
                if begins {
                    tracing::warn!(
                        keeper = text,
                        "the sessions of this node's last start may be only on a node that is down or unreachable: bring that node back, or forget it"
                    );
                }
                transport.announce(AWAITED_KEEPERS_KEY, text);
            }
            LifecycleStep::RouteAllTopics(true) => {
                _ = sets.add_subscriber_routes(&[TopicFilter::everything().into()], &[], true, now)
            }
            LifecycleStep::RouteAllTopics(false) => {
                sets.remove_interest(&[TopicFilter::everything().into()], now)
            }
            LifecycleStep::AnnounceResumed => {
                transport.announce(RECOVERY_STATUS_KEY, RECOVERY_STATUS_RESUMED.to_owned())
            }
            LifecycleStep::EndRestoredSessions => context.host.end_restored_sessions(),
            LifecycleStep::DropRestoredShares => context.host.drop_restored_shares(&context.live_origins()),
            LifecycleStep::Account(found, has_earlier_start) => {
                self.report_lost_sessions(found, has_earlier_start)
            }
            LifecycleStep::Settle => {
                tracing::debug!("the earlier starts of this node are settled");
                let (me, origins) = (context.me(), context.reachable().iter().map(origin_id_of).collect());
                streams.inbound().note_reachable_at_recovery(&me, origins);
                context.tell_all(&CustodyMessage::Settled);
                transport.forget_starts_before(&me);
                transport.announce(RECOVERY_STATUS_KEY, String::new());
            }
            LifecycleStep::Release(needs) => {
                streams.inbound().release(&needs);
                if !needs.contains(&streams.number()) {
                    self.catch_all.unroute_earlier_incarnations();
                }
            }
            LifecycleStep::WarnOfReplicas => tracing::warn!(
                "clients are let in before all sessions have a replica again: check that session_copies is 2 on all nodes before you stop another one"
            ),
            LifecycleStep::KeepForUnknown => {
                self.catch_all.add_if_routes_unknown(&self.catch_all.members_with_unknown_routes(now), now);
                let (mut members, awaited) = (transport.known_peers(), sets.members_with_routes_pending(now));
                members.retain(|member| awaited.contains(&member.name));
                self.catch_all.add_if_routes_unknown(&members, now);
            }
            LifecycleStep::KeepForEarlier => self.catch_all.route_to_earlier_incarnations(),
        }
    }

    /// Reports the sessions of this node's earlier incarnations that no disk and no keeper has brought back. A peer is
    /// asked to do that if possible, because WAN links never send a site its own claims.
    fn report_lost_sessions(&self, found: RecoveredIncarnations, has_earlier_start: bool) {
        let (me, Replicas { context, sets, transport, .. }) = (self.context.me(), self);
        self.report_own_incarnation_losses();
        sets.replicate_loss_report(clock::now());
        if !has_earlier_start {
            let last = found.taken.iter().chain(&found.stored).map(|start| start.incarnation.0).max();
            transport.announce(LAST_FOUND_INCARNATION_KEY, last.unwrap_or(1).to_string());
        }
        if has_earlier_start && found.is_empty() {
            transport.announce(LAST_FOUND_INCARNATION_KEY, 0.to_string());
            lost_sessions::notify_origins_of_lost_sessions(context, sets, &self.streams, &me.name);
        }
        match context
            .reachable()
            .iter()
            .filter(|it| context.is_protocol_compatible(it))
            .min_by_key(|it| it.incarnation)
        {
            Some(oldest) => context.tell(oldest, &CustodyMessage::Accounted(found, self.disk_state())),
            None => lost_sessions::report_sessions_lost_before(context, sets, &me, &found),
        }
    }

    fn recovery_view(&self, answers: &RoundAnswers<RecoveryAnswer>, now: Instant) -> RecoveryView {
        let Replicas { context, sets, .. } = self;
        let (reachable, me) = (context.reachable(), context.me());
        let incarnation_ids: Vec<IncarnationId> = sets.node().replicas().cloned().collect();
        // Includes the keepers that the answers name, because gossip may not have listed them as members yet.
        let mut absent: BTreeSet<NodeName> = self.life.lock().named_keepers(answers);
        absent.retain(|name| *name != me.name);
        absent.extend(context.roster().current(now));
        absent.retain(|name| !context.roster().has_left(name) && reachable.iter().all(|it| it.name != *name));
        let gets_replicas = |name: &NodeName| context.site().copies_across || !context.is_far(name);
        let is_stranded = |id: &str| sets.owner_elsewhere(id).is_some_and(|it| !context.answers(&it.owner));
        let unreachable = incarnation_ids.iter().filter(|it| **it != me && !reachable.contains(it));
        RecoveryView {
            reached: reachable.len(),
            origins: (self.origins_in(answers), unreachable.map(origin_id_of).collect()),
            members: incarnation_ids.into_iter().map(|it| it.name).collect(),
            absent: absent.iter().map(|name| (name.clone(), gets_replicas(name))).collect(),
            has_moves: self.handovers.has_moves(),
            has_stranded: self.handovers.departing().iter().any(|id| is_stranded(id)),
            owes_forwards: reachable
                .iter()
                .any(|to| self.streams.is_paused(&to.name) && context.is_awaited(&to.name)),
            lacks_routes: reachable.iter().any(|of| {
                context.roster().has_unknown_routes(&of.name)
                    && sets.incarnations_with_routes(&of.name, now).next().is_none()
            }),
            stored: self.disk_state().batches.into_iter().map(|(start, _)| start).max(),
            replicates_sessions: self.are_sessions_replicated(),
        }
    }
}

/// Asks the other nodes in rounds what they have or need of this node's earlier incarnations. Runs until the node
/// stops.
async fn run(replicas: Arc<Replicas>) {
    let mut asker = PeerQuestionRounds::new(&replicas, QuestionRoundPauseRange::PROMPT);
    loop {
        asker.next_round().await;
        if !replicas.life.lock().poll_recovery_round() {
            replicas.has_rounds.notified().await;
            asker = PeerQuestionRounds::new(&replicas, QuestionRoundPauseRange::PROMPT);
            continue;
        }
        let joins_late = replicas.age.has_to_ask();
        let mut answers =
            asker.ask_all::<RecoveryAnswer>(&CustodyQuestion::Returned(replicas.disk_state())).await;
        let now = clock::now();
        // Replicas stay within their site, so this node does not wait for those of other sites to become complete.
        answers.others.iter_mut().for_each(|(from, it)| it.is_whole |= replicas.context.is_far(&from.name));
        answers.others.values().for_each(|it| replicas.catch_all.handle_answer(it, now));
        if joins_late && answers.are_complete() && !answers.asked.is_empty() {
            replicas.age.handle_answered();
        }
        let outlook = replicas.recovery_view(&answers, now);
        replicas.advance_lifecycle(|life| life.handle_round(&answers, outlook, now));
        replicas.context.activity.note();
        replicas.context.custody_news.notify();
        event::reached("return", replicas.life.lock().state());
    }
}
