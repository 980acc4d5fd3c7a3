//! Carries out the [return](Return) of a node: asks the questions, and does what follows from the answers.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_gossip::{Incarnation, NodeName, ReplicaId};
use tokio::sync::oneshot;

use super::questions::Asker;
use super::{Copies, lost_sessions};
use crate::cluster::wakeups;
use crate::cluster::wire::custody::{Accounted, CustodyMessage, CustodyQuestion};
use crate::cluster::wire::{LAST_FOUND, RESUMED, RETURNING, origin_of};
use crate::custody::{FoundState, Pace, Return, ReturnAnswer, ReturnStep, Round, Settlement};
use crate::machine::clock;

/// The time between two checks whether a node that is alone has met another one.
const CHECK_EVERY: Duration = Duration::from_millis(500);

impl Copies {
    /// Waits until the sessions of this node's earlier starts are accounted for, and all copies are whole again, at most
    /// for `join_grace` without progress. After that, another node can be stopped. Call this when the node has the state of its peers.
    pub async fn await_return(self: &Arc<Self>) {
        let (ready, is_ready) = oneshot::channel();
        let is_alone = self.context.reachable().is_empty();
        self.transport.spawn(run(self.clone(), Some(ready)));
        let grace = self.context.config.join_grace;
        if !is_alone && !wakeups::while_progressing(grace, || self.context.work_left(), is_ready).await {
            tracing::warn!(
                "clients are let in before all sessions have a copy again: check that session_copies is 2 on all nodes before you stop another one"
            );
        }
        // A node that is killed before it knows its cluster's age would take the next one that it meets for its own.
        let deadline = clock::now() + self.context.config.takeover_timeout;
        wakeups::wait_while(deadline, || self.age.awaits_announcement(&self.context)).await;
        // A peer gets all messages until it has announced that it has its sessions.
        let is_restart = !self.context.config.known.is_empty();
        wakeups::wait_while(deadline, || is_restart && self.context.lacks_announcements()).await;
        let now = clock::now();
        self.sets.route_to_unknown(&self.sets.unknown_members(now), now);
        let (mut members, awaited) = (self.transport.known_peers(), self.sets.with_routes_to_come(now));
        members.retain(|member| awaited.contains(&member.name));
        self.sets.route_to_unknown(&members, now);
        let settlement = self.settlement.lock();
        if *settlement != Settlement::Done && !self.context.peers.all().is_empty() {
            self.sets.route_to_earlier_starts();
        }
        drop(settlement);
        let was_emptied = !self.is_restored.load(Ordering::Relaxed) && !self.taken_starts.lock().is_empty();
        self.age.begin_serving(was_emptied, &self.context, &self.transport);
        self.context.set_returning(false);
    }

    /// Begins the return anew, because the members that it has asked were not its cluster. Sessions of its earlier starts
    /// may still turn up, and members may be away of which it has never heard.
    pub(in crate::cluster) fn return_again(self: &Arc<Self>) {
        let mut settlement = self.settlement.lock();
        self.sets.route_to_earlier_starts();
        if *settlement == Settlement::Done {
            *settlement = Settlement::Asking;
            self.transport.spawn(run(self.clone(), None));
        }
    }

    /// Returns whether the node belongs to a cluster, and has reached no member of it since its start.
    pub fn awaits_first_peer(&self) -> bool {
        self.settlement() == Settlement::Alone
            && !self.context.has_links()
            && !self.transport.is_cluster_of_one()
    }

    /// Returns whether clients may count on sessions that this node has had, and knows nothing of. One that has given up its
    /// CONNECT while the node started must not be told with the next one that its session is present.
    pub fn may_lack_sessions(&self, now: Instant) -> bool {
        match self.settlement() {
            Settlement::Done => {
                self.lost_at.get().is_some_and(|at| now < *at + self.context.config.join_grace)
            }
            _ => self.awaits_first_peer() || self.sets.is_unknown(self.context.name_of_node()),
        }
    }

    /// Returns what this node has of its earlier starts.
    pub(super) fn disk_state(&self) -> FoundState {
        let (me, mut batches) = (self.context.me(), self.context.host.restored_batches());
        let earlier = self.own.lock().incarnations.clone().into_iter().filter(|it| *it != me);
        batches.extend(earlier.map(|earlier| (earlier, u64::MAX)));
        FoundState { is_restored: self.is_restored.load(Ordering::Relaxed), batches }
    }

    /// Tells a keeper that asks for it what this node has of its earlier starts.
    pub(super) fn tell_returned(&self, keeper: &ReplicaId) {
        if self.transport.is_ready() {
            self.context.tell(keeper, &CustodyMessage::Ask(0, CustodyQuestion::Returned(self.disk_state())));
        }
    }

    /// Announces the starts of a member after the last one that it has `found`. It has settled out of this node's reach, and
    /// does not know of them.
    pub(in crate::cluster) fn announce_starts_between(&self, found: Incarnation, settled: &ReplicaId) {
        let mut lost = self.sets.starts_of(&settled.name);
        lost.retain(|it| found < it.incarnation && it < settled);
        if self.gaps.is_news(&lost) && lost.iter().any(|it| !self.sets.lasting_sessions_of(it).is_empty()) {
            lost_sessions::announce_node(&self.context, &settled.name);
            self.streams.announce_kept_for(&settled.name);
        }
    }

    /// Returns the members that are away, and may have a copy of this node.
    fn unheard_keepers(&self, rounds: &Return, reachable: &[ReplicaId], now: Instant) -> BTreeSet<NodeName> {
        let is_restored = self.is_restored.load(Ordering::Relaxed);
        let is_likely =
            |name| is_restored && (self.context.site().copies_across || !self.context.is_far(name));
        let members = self.sets.member_names(now);
        // Gossip may not have told of the keeper yet.
        let named = rounds
            .keepers()
            .filter(|it| *it != self.context.name_of_node() && !self.transport.has_forgotten(it));
        let is_away =
            |name: &&NodeName| !self.sets.has_left(name) && reachable.iter().all(|it| it.name != **name);
        let away = members.iter().chain(named).filter(is_away);
        away.filter(|name| rounds.may_have_copy(name, is_likely(name))).cloned().collect()
    }

    /// Returns the members that are not among these, by their numbers in the names of publishes.
    fn away_origins(&self, reachable: &[ReplicaId]) -> BTreeSet<u64> {
        let node = self.sets.node();
        node.replicas().filter(|it| *it != node.me() && !reachable.contains(it)).map(origin_of).collect()
    }

    /// Returns whether a session here belongs to a node that does not answer. It may be one from the disk.
    fn has_stranded_sessions(&self) -> bool {
        let is_stranded =
            |id: &str| self.sets.owner_elsewhere(id).is_some_and(|it| !self.context.answers(&it.owner));
        self.handovers.departing().iter().any(|id| is_stranded(id))
    }
}

async fn run(copies: Arc<Copies>, mut ready: Option<oneshot::Sender<()>>) {
    while copies.context.reachable().is_empty() {
        wakeups::sleep(CHECK_EVERY).await;
    }
    *copies.settlement.lock() = Settlement::Asking;
    let began = clock::now();
    let mut rounds = Return::new(began);
    let mut asker = Asker::new(&copies, Pace::PROMPT);
    loop {
        asker.next_round().await;
        // The keeper had offered all its sessions before this round of questions.
        let is_outdated = copies.is_outdated.load(Ordering::Relaxed);
        let (mut round, reachable) = ask(&copies, &mut asker, &mut rounds, began).await;
        ready.take_if(|it| it.is_closed());
        round.is_quiet &= ready.is_none() || !copies.handovers.has_moves();
        let has_routes = |of: &ReplicaId| {
            !copies.sets.is_unknown(&of.name) || copies.sets.knows_routes_of(&of.name, clock::now())
        };
        let mut is_released = false;
        for step in rounds.handle_round(round, clock::now()) {
            match step {
                ReturnStep::Resume => resume(&copies, is_outdated),
                ReturnStep::Settle => settle(&copies, &reachable, rounds.has_earlier_start()),
                ReturnStep::Admit => {
                    let lacks_earlier = |to: &ReplicaId| {
                        copies.streams.is_paused(&to.name) && copies.context.is_awaited(&to.name)
                    };
                    ready.take_if(|_| !reachable.iter().any(lacks_earlier)).map(|ready| ready.send(()));
                }
                // The routes that are on their way may tell of groups that need the own stream.
                ReturnStep::Release(_) if !reachable.iter().all(has_routes) => {}
                ReturnStep::Release(needs) => {
                    copies.streams.inbound().release(&needs);
                    if !needs.contains(&copies.streams.number()) {
                        copies.sets.unroute_earlier_starts();
                    }
                    is_released = needs.is_empty();
                }
            }
        }
        *copies.needing.lock() = rounds.needing();
        tracing::trace!(target: "rumormq::custody", machine = "return", state = rounds.state());
        if is_released && ready.is_none() {
            return;
        }
    }
}

/// Asks a round of questions. Also returns the nodes that can be reached after it.
async fn ask(
    copies: &Copies,
    asker: &mut Asker<'_>,
    rounds: &mut Return,
    began: Instant,
) -> (Round, Vec<ReplicaId>) {
    let joins_late = copies.age.has_to_ask();
    let answers = asker.ask_all::<ReturnAnswer>(&CustodyQuestion::Returned(copies.disk_state())).await;
    let (now, reachable) = (clock::now(), copies.context.reachable());
    copies.sets.note_former_groups(answers.all().flat_map(|it| it.groups.clone()));
    answers.all().for_each(|it| copies.sets.route_to_unknown(&it.unknown, now));
    if joins_late && answers.are_complete() && !answers.asked.is_empty() {
        copies.age.handle_answered();
    }
    if now >= began + copies.context.config.gossip.forget_after {
        rounds.handle_forgotten();
    }
    let holdings = || answers.others.iter().map(|(from, it)| (from.name.clone(), &it.holdings));
    let keepers = answers.all().filter_map(|it| it.keepers.clone()).reduce(|all, more| &all | &more);
    rounds.handle_answers(holdings().map(|(from, it)| (from, it.is_busy)).collect(), keepers);
    let has_awaited = answers.all().any(|it| it.has_awaited);
    let unheard = copies.unheard_keepers(rounds, &reachable, now);
    let awaits_keeper = !unheard.is_empty();
    if awaits_keeper && copies.settlement() == Settlement::Asking {
        if has_awaited || !copies.is_restored.load(Ordering::Relaxed) {
            copies.await_keepers(unheard);
        }
        if has_awaited {
            copies.ask_for_all_topics();
        }
    }
    let members = copies.sets.node().replicas().map(|it| it.name.clone()).collect();
    let round = Round {
        is_quiet: answers.is_quiet(&copies.origins_in(&answers)),
        is_whole: answers.are_complete()
            && answers.own.iter().all(|it| it.is_whole)
            && answers.others.iter().all(|(from, it)| it.is_whole || copies.context.is_far(&from.name)),
        reached: reachable.len(),
        peers_reach: answers.all().map(|it| it.reaches).max().unwrap_or(0),
        needs: answers.needs(),
        told: holdings().filter(|(_, it)| !it.is_busy).map(|(from, it)| (from, it.needs.clone())).collect(),
        members,
        away: copies.away_origins(&reachable),
        awaits_keeper,
        has_stranded: copies.has_stranded_sessions(),
    };
    (round, reachable)
}

fn resume(copies: &Copies, is_outdated: bool) {
    if copies.is_restored.load(Ordering::Relaxed) && copies.settlement() == Settlement::Asking {
        copies.transport.announce(RETURNING, RESUMED.to_owned());
    }
    if is_outdated {
        copies.is_outdated.store(false, Ordering::Relaxed);
        copies.context.host.end_restored_sessions();
    }
    if copies.context.is_returning() {
        copies.context.host.drop_restored_shares(&copies.context.live_origins());
        copies.context.set_returning(false);
    }
}

fn settle(copies: &Copies, reachable: &[ReplicaId], has_earlier_start: bool) {
    *copies.settlement.lock() = Settlement::Done;
    tracing::debug!("the earlier starts of this node are settled");
    announce_lost_sessions(copies, reachable, has_earlier_start);
    copies.end_wait_for_keepers(clock::now());
    copies.streams.inbound().note_settled(&copies.context.me(), reachable.iter().map(origin_of).collect());
    copies.context.tell_all(&CustodyMessage::Settled);
    copies.transport.announce(RETURNING, String::new());
}

/// Has a peer announce the sessions that no disk and no keeper has brought back, because lines carry no claims back to their site.
fn announce_lost_sessions(copies: &Copies, reachable: &[ReplicaId], has_earlier_start: bool) {
    let (me, Copies { context, sets, .. }) = (copies.context.me(), copies);
    let found = Accounted {
        is_restored: copies.is_restored.load(Ordering::Relaxed),
        stored: copies.disk_state().batches.into_iter().map(|(start, _)| start).max(),
        taken: if copies.have_sessions() { copies.taken_starts.lock().clone() } else { BTreeSet::new() },
    };
    copies.gaps.announce(context, &me.name, found.stored.as_ref().map(|start| start.incarnation));
    if let Some(stored) = found.stored.as_ref().filter(|_| !has_earlier_start) {
        let last = found.taken.iter().fold(stored, Ord::max);
        copies.transport.announce(LAST_FOUND, last.incarnation.0.to_string());
    }
    if has_earlier_start && found.is_empty() {
        copies.lost_at.get_or_init(clock::now);
        copies.transport.announce(LAST_FOUND, 0.to_string());
        lost_sessions::tell_origins(context, sets, &copies.streams, &me.name);
    }
    match reachable.iter().filter(|it| context.is_understood(it)).min_by_key(|it| it.incarnation) {
        Some(oldest) => context.tell(oldest, &CustodyMessage::Accounted(found)),
        None => lost_sessions::announce_before(context, sets, &me, &found),
    }
}
