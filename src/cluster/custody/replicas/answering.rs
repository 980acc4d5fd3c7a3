//! Answers questions about replicas, takeovers and blocks, and carries out what they request. The asker may be this
//! node.

use std::collections::BTreeSet;
use std::sync::Arc;

use futures_util::FutureExt;
use parking_lot::Mutex;
use rumormq_custody::{
    ClaimsAnswer, ForgetMemberAnswer, HeirSearchAnswer, MessagesNeededAnswer, NeededBlocks,
    QuestionRoundPauseRange, RecoveryAnswer, RecoveryStage, ReplicaSummary, SafeToStopAnswer, StateOnDisk,
    TakeoverAnswer,
};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName, Observation, Status};
use rumormq_machine::{clock, spawn};
use rumormq_wire::custody::{CustodyMessage, CustodyQuestion};
use rumormq_wire::gossip::SESSION_CLAIMS_SET;
use rumormq_wire::held::{CustodyAnswer, WireCustodyAnswer};
use rumormq_wire::origin_id_of;

use super::Replicas;

/// The questions of other nodes that are being answered.
#[derive(Default)]
pub(super) struct AnswersInProgress(Mutex<BTreeSet<(IncarnationId, u64)>>);

impl Replicas {
    /// Answers a peer's question. An answer that needs a search through the sessions runs in its own task, so that the
    /// link is not blocked.
    pub(super) fn handle_question(
        self: &Arc<Self>,
        from: &IncarnationId,
        number: u64,
        question: CustodyQuestion,
    ) {
        let (this, open) = (self.clone(), (from.clone(), number));
        // The peer repeats a question until it has the answer. Repeats are ignored while the answer is being computed.
        if !self.answers.0.lock().insert(open.clone()) {
            return;
        }
        let mut answering = Box::pin(async move {
            let answer = this.answer(&open.0, &question).await;
            this.answers.0.lock().remove(&open);
            this.context.tell(&open.0, &CustodyMessage::Held(number, answer));
        });
        if answering.as_mut().now_or_never().is_none() {
            spawn(answering);
        }
    }

    pub(super) async fn answer(
        &self,
        asker: &IncarnationId,
        question: &CustodyQuestion,
    ) -> WireCustodyAnswer {
        if !self.is_whole() {
            self.context.host.request_save();
        }
        match question {
            CustodyQuestion::Returned(disk) => self.answer_recovery(asker, disk).await.write(),
            CustodyQuestion::Stops => self.answer_stop(asker).write(),
            CustodyQuestion::TakeOver(name) => self.answer_takeover(asker, name).await.write(),
            CustodyQuestion::Forget(name) => self.answer_forget(name).write(),
            CustodyQuestion::Blocks(names) => self.answer_blocks(asker, names).write(),
            CustodyQuestion::Needs(name) => self.answer_needed_origins(asker, name).await.write(),
            CustodyQuestion::Heirs => self.answer_heirs().write(),
            CustodyQuestion::Reserved => WireCustodyAnswer::default(),
            CustodyQuestion::Claims => self.answer_claims(asker).write(),
            CustodyQuestion::Unmoved(name) => {
                super::lost_sessions::unmoved_sessions(&self.context, &self.sets, name).write()
            }
        }
    }

    async fn answer_recovery(&self, asker: &IncarnationId, disk: &StateOnDisk) -> RecoveryAnswer {
        let (mut answer, passes_on) = (
            RecoveryAnswer { is_whole: self.is_whole(), ..RecoveryAnswer::default() },
            self.is_handing_over_replicas(),
        );
        if *asker != self.context.me() {
            self.route_all_while_awaiting_keeper();
            answer.reaches = self.context.reachable().len();
            answer.is_whole &= !self.sets.node().withholds_from(asker);
            self.add_unknown_members(&mut answer, &asker.name, disk);
            if !answer.unknown.is_empty() {
                let starts = Vec::from_iter(
                    answer.unknown.iter().filter_map(|it| self.context.roster().last_start(&it.name)),
                );
                self.context.tell(asker, &CustodyMessage::LastStarts(starts));
            }
        }
        // The evidence is sent first, because the loop below drops the replicas whose contents the asker has on its
        // disk.
        self.send_incarnation_evidence(asker, &asker.name, disk);
        let mut is_busy = self.handovers.has_sessions_returning_to(asker);
        for replica in self.replicas_of(&asker.name).iter().filter(|replica| replica.head.of != *asker) {
            self.handle_disk(replica, asker.incarnation, disk, clock::now());
            is_busy |= replica.is_untaken() && !passes_on || replica.has_news();
        }
        if self.untaken_replicas_of(&asker.name).any(|it| it.head.of != *asker && !it.is_covered_by(disk)) {
            match passes_on {
                true => answer
                    .keepers
                    .get_or_insert_default()
                    .extend(self.keeper_with_complete_replica().map(|keeper| keeper.name)),
                false => is_busy = true,
            }
        }
        let mut earlier = self.context.roster().starts_of(&asker.name);
        earlier.retain(|start| start != asker);
        if *asker != self.context.me() {
            // No node gets the routes of its own earlier incarnations, so it knows only the groups that are on its disk.
            let lacked =
                earlier.iter().filter(|start| disk.batches.iter().all(|(stored, _)| stored != *start));
            for start in lacked {
                answer
                    .groups
                    .extend(self.sets.with_replication(clock::now(), |it| it.persistent_groups_of(start)));
            }
        }
        earlier.iter().for_each(|start| {
            answer.add_incarnation_keepers(self.context.members.published_by(start).keepers)
        });
        RecoveryAnswer { holdings: self.build_takeover_answer(&asker.name, is_busy).await, ..answer }
    }

    /// Adds the members whose routes the asker cannot get from this node.
    fn add_unknown_members(&self, answer: &mut RecoveryAnswer, asker: &NodeName, disk: &StateOnDisk) {
        let context = &self.context;
        answer.unknown = self.catch_all.members_with_unknown_routes(clock::now());
        if !answer.unknown.is_empty() {
            answer.groups = self.catch_all.groups();
            // This node has restarted, too, so any member that it knows nothing of may be the asker's keeper.
            if !disk.is_restored && context.config.remembered.peers.iter().any(|it| it.name == *asker) {
                let names = answer.unknown.iter().map(|it| it.name.clone());
                answer.keepers =
                    Some(names.filter(|it| context.site_of(it) == context.site_of(asker)).collect());
            }
        }
        // WAN links never send a site its own routes, so the asker cannot get those of its site's absent members from
        // here.
        if context.is_far(asker) {
            let (mut absent, reachable, roster) =
                (self.transport.known_peers(), context.reachable(), context.roster());
            absent.retain(|it| {
                it.name != *asker
                    && context.site_of(&it.name) == context.site_of(asker)
                    && reachable.iter().all(|other| other.name != it.name)
                    && !roster.starts_of(&it.name).is_empty()
            });
            answer.groups.extend(
                absent
                    .iter()
                    .flat_map(|it| self.sets.with_replication(clock::now(), |sets| sets.groups_of(&it.name))),
            );
            answer.unknown.extend(absent);
        }
    }

    fn answer_stop(&self, asker: &IncarnationId) -> SafeToStopAnswer {
        // Without another reachable member, this node cannot finish the recovery after its restart. Then it makes the
        // asker wait only for sessions that are catching up or moving.
        let may_need =
            || !self.context.reachable().is_empty() || !self.readers.is_empty() || self.handovers.has_moves();
        let is_returning =
            self.recovery_stage() == RecoveryStage::Asking && *asker != self.context.me() && may_need();
        SafeToStopAnswer { is_returning, is_whole: self.is_whole() }
    }

    async fn answer_takeover(&self, asker: &IncarnationId, name: &NodeName) -> TakeoverAnswer {
        let (now, period) = (clock::now(), QuestionRoundPauseRange::PROMPT.period(self.context.round_trip()));
        self.given_up.lock().insert(name.clone(), (), now + 2 * period, now);
        let (mut is_busy, passes_on) = (false, self.is_handing_over_replicas());
        for replica in self.replicas_of(name) {
            is_busy |= self.keeper.lock().handle_takeover_request(&replica, asker, passes_on);
        }
        self.send_incarnation_evidence(asker, name, &StateOnDisk::default());
        self.build_takeover_answer(name, is_busy).await
    }

    fn answer_forget(&self, name: &NodeName) -> ForgetMemberAnswer {
        if self.context.is_member_responsive(name) == Some(false) {
            // After this node has restarted, a replica may name a later incarnation than the replicated sets do. If no
            // incarnation is known, a placeholder marks the name as left.
            let replicated = self.replicas_of(name).into_iter().map(|replica| replica.head.of).max();
            let any = || IncarnationId { name: name.clone(), incarnation: Incarnation(1) };
            let incarnation_id = self.context.roster().last_start(name).max(replicated).unwrap_or_else(any);
            let (left, now) = (
                Observation {
                    replica: incarnation_id,
                    alive: false,
                    status: Status::Left,
                    heads: Vec::new(),
                },
                clock::now(),
            );
            self.sets.with_replication(now, |it| it.node.handle_observation(left, now));
        }
        ForgetMemberAnswer
    }

    fn answer_blocks(&self, asker: &IncarnationId, names: &[u64]) -> NeededBlocks {
        NeededBlocks(if *asker == self.context.me() { BTreeSet::new() } else { self.needed_blocks(names) })
    }

    async fn answer_needed_origins(&self, asker: &IncarnationId, former: &NodeName) -> MessagesNeededAnswer {
        self.readers.meet_origins([origin_id_of(asker)]);
        // The answer is not final while a node is unreachable or starting: one of its sessions may exist only in its
        // replica.
        let is_busy = !self.context.reaches_all()
            || self.context.roster().is_any_recovering()
            || self.untaken_replicas_of(former).next().is_some() && !self.is_handing_over_replicas();
        MessagesNeededAnswer {
            reaches: self.context.reachable().len(),
            holdings: self.build_takeover_answer(former, is_busy).await,
        }
    }

    fn answer_heirs(&self) -> HeirSearchAnswer {
        let is_of_ended = |replica: &ReplicaSummary| {
            replica.is_untaken()
                && !self.context.roster().has_start(&replica.head.of)
                && self.is_responsible_keeper(replica)
        };
        HeirSearchAnswer {
            may_inherit: !self.transport.is_ready()
                || self.context.roster().is_any_recovering()
                || self.context.host.replicas().iter().any(is_of_ended),
            origins: self.streams.inherited_origins().iter().map(origin_id_of).collect(),
        }
    }

    fn answer_claims(&self, asker: &IncarnationId) -> ClaimsAnswer {
        let reaches_asker = self.context.is_reachable(asker) && self.context.answers(asker);
        ClaimsAnswer { last: self.sets.last_change(SESSION_CLAIMS_SET), reaches_asker }
    }

    /// Returns the replicas of the node `name` for which this node is the responsible keeper.
    fn replicas_of(&self, name: &NodeName) -> Vec<ReplicaSummary> {
        let mut replicas = self.context.host.replicas();
        replicas.retain(|replica| replica.head.of.name == *name && self.is_responsible_keeper(replica));
        replicas
    }

    /// Returns the replicas of the node `name` that may hold its only sessions. Those that another keeper has passed on
    /// count, too: a stopping keeper relies on this node before this node has heard of the stop.
    fn untaken_replicas_of(&self, name: &NodeName) -> impl Iterator<Item = ReplicaSummary> {
        let (me, replicas) = (self.context.me(), self.context.host.replicas().into_iter());
        replicas.filter(move |it| {
            it.head.of.name == *name && it.head.of != me && !it.head.is_arriving && it.is_untaken()
        })
    }

    /// Returns whether this node is stopping, and leaves the replicas that it holds to its own keeper.
    fn is_handing_over_replicas(&self) -> bool {
        self.is_stopping() && self.is_whole()
    }

    async fn build_takeover_answer(&self, of: &NodeName, is_busy: bool) -> TakeoverAnswer {
        let searches = !is_busy && !self.readers.is_empty();
        TakeoverAnswer {
            is_busy,
            needs: if searches { self.readers.needed_origins(of).await } else { BTreeSet::new() },
        }
    }
}
