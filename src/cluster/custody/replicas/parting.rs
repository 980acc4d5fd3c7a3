//! Asks the questions of a node that stops or leaves, and those about a member that is to be forgotten.

use std::collections::BTreeSet;
use std::sync::Arc;

use rumormq_custody::{
    DepartedNodeTakeover, ForgetMemberAnswer, NeededBlocks, QuestionRoundPauseRange, ReplicationWaitOnStop,
    UnmovedSessions,
};
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::clock;
use rumormq_wire::custody::CustodyQuestion;

use super::questions::PeerQuestionRounds;
use super::{Replicas, lost_sessions};

impl Replicas {
    /// Checks, while this keeper stops, whether the nodes whose replicas it holds still answer. A node that answers
    /// goes on without this keeper, because the question follows the announcement of the stop. A node that does not had
    /// failed unnoticed before, so its replica is not outdated.
    pub(super) async fn probe_replicated_nodes(self: Arc<Self>) {
        let (context, mut asker) =
            (&self.context, PeerQuestionRounds::new(&self, QuestionRoundPauseRange::PROMPT));
        let mut replicas = context.host.replicas();
        replicas.retain(|replica| replica.head.parent.is_none());
        // The periodic work may not have seen yet that a link has ended.
        for replica in replicas.extract_if(.., |replica| !context.is_reachable(&replica.head.of)) {
            context.host.note_silent(replica.id, true);
        }
        while !replicas.is_empty() {
            asker.next_round().await;
            let nodes = Vec::from_iter(replicas.iter().map(|replica| replica.head.of.clone()));
            let answers = asker.ask::<NeededBlocks>(&nodes, &CustodyQuestion::Blocks(Vec::new())).await;
            replicas.retain(|replica| {
                let has_answered = answers.others.contains_key(&replica.head.of);
                if has_answered || !context.answers(&replica.head.of) {
                    context.host.note_silent(replica.id, !has_answered);
                }
                !has_answered
            });
        }
    }

    /// Finds out which peers know that this node stops: those that answer a question which follows the announcement.
    pub(super) async fn confirm_stop_with_peers(self: Arc<Self>) {
        let mut asker = PeerQuestionRounds::new(&self, QuestionRoundPauseRange::PROMPT);
        let (peers, question) = (self.context.reachable(), CustodyQuestion::Blocks(Vec::new()));
        let answers = asker.ask::<NeededBlocks>(&peers, &question).await;
        let _ = self.told_of_stop.set(answers.others.into_keys().collect());
    }

    /// Returns the peers that have confirmed this node's stop. They give their shared messages to members on other nodes.
    pub fn peers_told_of_stop(&self) -> &[IncarnationId] {
        self.told_of_stop.get().map_or(&[], Vec::as_slice)
    }

    /// Waits until the other nodes of the site have complete replicas without this node, which is stopping.
    pub async fn await_peer_replicas_complete(&self) {
        let (mut asker, mut stopping) = (
            PeerQuestionRounds::new(self, QuestionRoundPauseRange::PROMPT),
            ReplicationWaitOnStop::new(clock::now()),
        );
        loop {
            asker.next_round().await;
            let mut mates = self.context.reachable();
            mates.retain(|it| !self.context.is_far(&it.name));
            let answers = asker.ask_nodes_and_self(&mates, &CustodyQuestion::Stops).await;
            let left = Vec::from_iter(self.context.session_work_left_by_node());
            if stopping.handle_round(&answers, &left, self.context.reaches_all(), clock::now()) {
                return;
            }
        }
    }

    /// Asks the keeper to take over the remaining state of this node, which leaves. Waits until the moved sessions have
    /// all messages that were sent to this node, whose routes must stay until then. Call this when the keeper has the
    /// last batch.
    pub async fn hand_over_to_keeper(&self) {
        let question = CustodyQuestion::TakeOver(self.context.name_of_node().clone());
        let (mut asker, mut takeover) =
            (PeerQuestionRounds::new(self, QuestionRoundPauseRange::PROMPT), DepartedNodeTakeover::default());
        while !takeover.is_over() {
            asker.next_round().await;
            let answers = asker.ask_all(&question).await;
            takeover.handle_round(&answers, &self.origins_in(&answers), &BTreeSet::new());
        }
    }

    /// Removes a node that will not come back from the cluster, as if it had left. Its keeper takes over first. Any
    /// unreachable member may be that keeper, so this waits until each is back or is being forgotten, too.
    pub(super) async fn remove_member(&self, name: &NodeName) {
        if self.possible_keepers(name).iter().any(|it| self.context.is_member_responsive(it) == Some(false)) {
            tracing::warn!(member = %name, "the member is forgotten only when all other members are back or forgotten, too: bring them back");
        }
        let (mut asker, mut takeover) =
            (PeerQuestionRounds::new(self, QuestionRoundPauseRange::PROMPT), DepartedNodeTakeover::default());
        loop {
            asker.next_round().await;
            if self.context.is_member_responsive(name) != Some(false) {
                return;
            }
            if takeover.is_over() {
                break;
            }
            let answers = asker.ask_all(&CustodyQuestion::TakeOver(name.clone())).await;
            takeover.handle_round(&answers, &self.origins_in(&answers), &self.possible_keepers(name));
        }
        let had_replica = takeover.had_replica() && self.are_sessions_replicated();
        // Without a replica, a session that another node still has may be an older one than the lost node had.
        let unmoved = match had_replica {
            true => self.ask_for_unmoved_sessions(&mut asker, name).await,
            false => UnmovedSessions::default(),
        };
        self.report_forgotten_member_losses(name, had_replica, &unmoved);
        asker.ask_all::<ForgetMemberAnswer>(&CustodyQuestion::Forget(name.clone())).await;
        while self.sets.node().withdraws(name) {
            asker.next_round().await;
        }
    }

    /// Returns the sessions that a member to be forgotten has claimed, but that other nodes still have.
    async fn ask_for_unmoved_sessions(
        &self,
        asker: &mut PeerQuestionRounds<'_>,
        name: &NodeName,
    ) -> UnmovedSessions {
        let (context, starts) = (&self.context, self.context.roster().starts_of(name));
        if lost_sessions::orphaned_claims(context, &self.sets, &starts).is_empty() {
            return UnmovedSessions::default();
        }
        let nodes = context.reachable();
        let answers = asker
            .ask_nodes_and_self::<UnmovedSessions>(&nodes, &CustodyQuestion::Unmoved(name.clone()))
            .await;
        UnmovedSessions(answers.all().flat_map(|it| it.0.iter().copied()).collect::<BTreeSet<_>>())
    }

    /// Reports what is lost with a forgotten member. `had_replica` says whether a keeper has just taken over its sessions.
    fn report_forgotten_member_losses(&self, name: &NodeName, had_replica: bool, unmoved: &UnmovedSessions) {
        let Replicas { context, sets, .. } = self;
        let starts = context.roster().starts_of(name);
        // A keeper that was unreachable for a time lacks the newest sessions. It has claimed all others by now, so the
        // lost ones are known once this node has converged.
        let is_known = !had_replica || sets.node().converged();
        let is_any_lost =
            is_known && lost_sessions::report_incarnation_sessions_lost(context, sets, &starts, unmoved);
        // With a replica, its sessions may still reach their new owners and read the messages kept for them, so these
        // are not lost.
        if !had_replica {
            let is_any_replaced = lost_sessions::notify_owners_of_lost_sessions(context, sets, &starts);
            let is_unknown = starts.is_empty() && !self.gaps.knows_replica_of(name);
            if is_any_lost || is_any_replaced || is_unknown {
                lost_sessions::notify_origins_of_lost_sessions(context, sets, &self.streams, name);
            }
        }
        self.report_forgotten_incarnations(name);
        sets.replicate_loss_report(clock::now());
    }

    /// Returns the other members that may have a replica of a node, and are not to be forgotten themselves.
    fn possible_keepers(&self, of: &NodeName) -> BTreeSet<NodeName> {
        let (now, mut members) = (clock::now(), self.context.roster().current(clock::now()));
        // A node's keeper is in the same site, unless the node has announced a keeper in another site.
        let starts = self.context.roster().starts_of(of);
        let named: Vec<_> =
            starts.iter().filter_map(|it| self.context.members.published_by(it).keepers.present).collect();
        members.retain(|name| {
            self.context.site_of(name) == self.context.site_of(of)
                || named.iter().any(|it| it == name.as_str())
        });
        members.retain(|name| name != of && self.given_up.lock().get(name, now).is_none());
        members
    }
}
