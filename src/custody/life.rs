//! The lifecycle of one incarnation of a node, from reading its disk to its stop.
//!
//! | [`NodePhase`] | lasts until |
//! |---|---|
//! | `Restored` | the keepers have said what they took over from their replicas |
//! | `Starting` | all replicas are complete again or make no progress, and the members' gossip has arrived |
//! | `Serving` | the node is told to stop or to leave |
//!
//! The recovery of earlier incarnations' state ([`RecoveryRounds`]) runs beside these phases, because a node serves clients
//! even while a keeper is unreachable. Origins keep the messages for the sessions on that keeper in their streams to
//! this node. So the wait is gossiped for the next incarnation to find, and the routes of the lost incarnation have to
//! outlive the nodes that know them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, NodeName};

use super::returning::{RecoveryRoundResult, RecoveryRounds, RecoveryStep};
use super::{
    ProgressDeadline, RecoveredIncarnations, RecoveryAnswer, RecoveryStage, RoundAnswers, SupersededDiskData,
};

/// The lifecycle phase of a running node. Phases only follow each other in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum NodePhase {
    /// The node has found state on its disk, and still has to learn what keepers have taken over from their replicas.
    Restored,
    /// The node may lack routes. It accepts no client, and publishes no will and no delayed message.
    Starting,
    /// The node accepts clients.
    Serving,
    /// The node is stopping or leaving, and no longer takes over state from other nodes.
    Stopping,
}

/// The state machine for one incarnation: it decides when clients are accepted, and when the recovery of earlier
/// incarnations is finished. Carry out the steps that a call returns before the next call that returns steps.
#[derive(Debug)]
pub struct NodeLifecycle {
    times: LifecycleTimeouts,
    phase: NodePhase,
    admission: StartupWait,
    /// The rounds of questions to peers about earlier incarnations. `None` until this node has reached another node.
    rounds: Option<RecoveryRounds>,
    /// `Some` during a round of questions to peers. The flag is the value of `is_outdated` when the round began.
    round: Option<bool>,
    /// Whether no session needs the messages any more that origins kept for this node's earlier incarnations.
    is_released: bool,
    is_restored: bool,
    /// Whether a keeper's replica [outdates](SupersededDiskData::Sessions) the sessions from the disk.
    is_outdated: bool,
    /// The earlier incarnations whose replicas were taken over.
    taken: BTreeSet<IncarnationId>,
    /// When the node has found that neither its disk nor a replica has its earlier incarnations.
    lost_at: Option<Instant>,
    /// The unreachable keepers that may have the only replica of an earlier incarnation.
    awaited: BTreeSet<NodeName>,
    /// Whether the node has a route for all topics in place of the routes of its lost incarnation.
    has_wide_route: bool,
}

/// The timeouts of a node's startup and recovery.
#[derive(Clone, Copy, Debug)]
pub struct LifecycleTimeouts {
    /// The longest wait for replicas that make no progress.
    pub join_grace: Duration,
    /// The longest time for which a starting node waits for the other members' gossip.
    pub announcements: Duration,
    /// The time after which the cluster forgets a node that is unreachable.
    pub forget_after: Duration,
}

/// The condition that a starting node is waiting for before it accepts clients.
#[derive(Debug)]
enum StartupWait {
    /// The node waits for the replicated state of its peers.
    Sync,
    /// The node waits until all replicas are complete, so that another node can safely be stopped.
    Replicas(ProgressDeadline<(NodeName, usize)>),
    /// The node waits for the other members' gossip, at most until this deadline.
    Announcements(Instant),
    /// The wait is over. `was_emptied` says that the node's disk was empty, but a keeper had an earlier incarnation.
    Over { was_emptied: bool },
}

/// A restarted node's local observations after a round of questions to its peers about its earlier incarnations.
#[derive(Clone, Debug, Default)]
pub struct RecoveryView {
    /// The number of other nodes that this node can reach.
    pub reached: usize,
    /// The origins that were reachable in the round of questions, and the origins that are unreachable.
    pub origins: (BTreeSet<u64>, BTreeSet<u64>),
    /// The members, also those that are unreachable.
    pub members: BTreeSet<NodeName>,
    /// The unreachable members and [named keepers](NodeLifecycle::named_keepers). The flag says whether this node's replicas may
    /// be placed in that node's site.
    pub absent: BTreeMap<NodeName, bool>,
    /// Whether a session is on its way from or to this node.
    pub has_moves: bool,
    /// Whether a session here belongs to a node that does not answer.
    pub has_stranded: bool,
    /// Whether this node still has to send a peer messages that an earlier incarnation had queued for it.
    pub owes_forwards: bool,
    /// Whether a peer's routes are still arriving. They may reveal groups that need the publishes which this node
    /// keeps.
    pub lacks_routes: bool,
    /// The newest incarnation whose state is on this node's disk.
    pub stored: Option<IncarnationId>,
    /// Whether keepers get sessions, and not only wills.
    pub replicates_sessions: bool,
}

/// An action that the node has to carry out for its startup or its recovery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LifecycleStep {
    /// Gossips which unreachable keepers this node is waiting for. The flag is set when the wait has just begun.
    AwaitKeepers(BTreeSet<NodeName>, bool),
    /// Adds or removes the route for all topics.
    RouteAllTopics(bool),
    /// Tells the cluster that the sessions restored from disk have their routes again.
    AnnounceResumed,
    /// Ends the superseded sessions from the disk for which neither a version from another node nor a client has
    /// arrived.
    EndRestoredSessions,
    /// Drops the messages for groups from the disk that their origins have given to other members.
    DropRestoredShares,
    /// Reports as lost the earlier incarnations that are not among these recovered ones. The flag says whether any node
    /// knows of an earlier incarnation.
    Account(RecoveredIncarnations, bool),
    /// Tells all nodes that the routes and claims of the earlier incarnations may go.
    Settle,
    /// Lets all origins, except the listed ones, delete the forwarded messages that they kept for this node's recovery.
    Release(BTreeSet<u64>),
    /// Logs a warning that clients are accepted before all replicas are complete.
    WarnOfReplicas,
    /// Keeps all publishes for the members whose routes are not known.
    KeepForUnknown,
    /// Keeps this node's publishes for the sessions of its earlier incarnations, until a `Release` does not list this
    /// node.
    KeepForEarlier,
}

impl NodePhase {
    /// All phases, in order.
    pub const ALL: [NodePhase; 4] =
        [NodePhase::Restored, NodePhase::Starting, NodePhase::Serving, NodePhase::Stopping];
}

impl NodeLifecycle {
    /// Begins the life of a node that has not read its disk yet.
    pub fn new(times: LifecycleTimeouts) -> NodeLifecycle {
        NodeLifecycle {
            times,
            phase: NodePhase::Starting,
            admission: StartupWait::Sync,
            rounds: None,
            round: None,
            is_released: false,
            is_restored: false,
            is_outdated: false,
            taken: BTreeSet::new(),
            lost_at: None,
            awaited: BTreeSet::new(),
            has_wide_route: false,
        }
    }

    /// Notes that the node has found a state on its disk.
    pub fn handle_restored(&mut self) {
        assert!(matches!(self.admission, StartupWait::Sync), "the disk is read after the node has joined");
        (self.phase, self.is_restored) = (NodePhase::Restored, true);
    }

    /// Notes that the node has the state of its peers, if it reaches any.
    pub fn handle_synced(&mut self, reaches_any: bool, now: Instant) {
        let LifecycleTimeouts { join_grace, announcements, .. } = self.times;
        self.rounds = reaches_any.then(|| RecoveryRounds::new(now));
        self.admission = match reaches_any {
            true => StartupWait::Replicas(ProgressDeadline::new(now + join_grace, join_grace)),
            false => StartupWait::Announcements(now + announcements),
        };
    }

    /// Handles how much replication work is `left` in the site while this node starts. If the work has stalled, the
    /// node stops waiting for it, and a warning step is returned.
    pub fn handle_replication_work_left(
        &mut self,
        left: Vec<((NodeName, usize), u64)>,
        now: Instant,
    ) -> Vec<LifecycleStep> {
        if let StartupWait::Replicas(patience) = &mut self.admission
            && !patience.lasts(left, now)
        {
            self.admission = StartupWait::Announcements(now + self.times.announcements);
            return vec![LifecycleStep::WarnOfReplicas];
        }
        Vec::new()
    }

    /// Lets a starting node begin to serve clients if it only waits for the members' gossip, and that is no longer
    /// missing or the deadline has passed.
    pub fn handle_announcements(
        &mut self,
        are_missing: bool,
        has_peers: bool,
        now: Instant,
    ) -> Vec<LifecycleStep> {
        if !matches!(self.admission, StartupWait::Announcements(deadline) if !are_missing || now >= deadline)
        {
            return Vec::new();
        }
        self.admission = StartupWait::Over { was_emptied: !self.is_restored && !self.taken.is_empty() };
        self.phase = self.phase.max(NodePhase::Serving);
        let keeps = has_peers && self.settlement() != RecoveryStage::Done;
        [LifecycleStep::KeepForUnknown]
            .into_iter()
            .chain(keeps.then_some(LifecycleStep::KeepForEarlier))
            .collect()
    }

    /// Notes that a peer is reachable. A node that started alone now begins to ask about its earlier incarnations.
    pub fn handle_peer(&mut self, now: Instant) {
        if !matches!(self.admission, StartupWait::Sync) {
            self.rounds.get_or_insert_with(|| RecoveryRounds::new(now));
        }
    }

    /// Restarts recovery, because the node has only now met its real, older cluster. Sessions of its earlier
    /// incarnations may still turn up, and that cluster may have unreachable members that the node has never heard of.
    pub fn handle_late_join(&mut self, now: Instant) -> Vec<LifecycleStep> {
        if self.settlement() == RecoveryStage::Done {
            (self.rounds, self.round, self.is_released) = (Some(RecoveryRounds::new(now)), None, false);
        }
        vec![LifecycleStep::KeepForEarlier]
    }

    /// Notes that a keeper has taken over the replica of the incarnation `start`, and which data on disk that
    /// supersedes.
    pub fn handle_taken(&mut self, start: IncarnationId, outdates: SupersededDiskData) {
        self.taken.insert(start);
        self.is_outdated |= outdates == SupersededDiskData::Sessions;
    }

    /// Notes that the cluster may forget the routes of a lost incarnation, because another node has started or this
    /// node is ending. If this node still waits for that incarnation's keeper, it adds a route for all topics instead.
    pub fn handle_routes_in_doubt(&mut self) -> Vec<LifecycleStep> {
        let adds = self.awaits_keeper() && !std::mem::replace(&mut self.has_wide_route, true);
        Vec::from_iter(adds.then_some(LifecycleStep::RouteAllTopics(true)))
    }

    /// Notes that the node stops or leaves.
    pub fn handle_stop(&mut self) {
        self.phase = NodePhase::Stopping;
    }

    /// Begins a round of questions to peers about earlier incarnations, if one is needed. Returns whether it has begun.
    pub fn poll_recovery_round(&mut self) -> bool {
        // A keeper offers all its sessions before it says that they supersede the disk. So only a round that begins
        // after that message may end the sessions from the disk.
        self.round = (self.rounds.is_some() && (!self.is_released || self.awaits_replicas()))
            .then_some(self.is_outdated);
        self.round.is_some()
    }

    /// Handles the peers' answers to a round of questions about earlier incarnations. Returns the steps that are now
    /// due.
    pub fn handle_round(
        &mut self,
        answers: &RoundAnswers<RecoveryAnswer>,
        outlook: RecoveryView,
        now: Instant,
    ) -> Vec<LifecycleStep> {
        let (was_asking, awaits_replicas) =
            (self.settlement() == RecoveryStage::Asking, self.awaits_replicas());
        let Some((rounds, was_outdated)) = self.rounds.as_mut().zip(self.round.take()) else {
            return Vec::new();
        };
        rounds.handle_keeper_wait_expiry(self.times.forget_after, now);
        let keepers = answers.all().filter_map(|it| it.keepers.clone()).reduce(|all, more| &all | &more);
        rounds.handle_answers(
            answers.others.iter().map(|(from, it)| (from.name.clone(), it.holdings.is_busy)).collect(),
            keepers,
        );
        let unheard = outlook
            .absent
            .iter()
            .filter(|(name, is_near)| rounds.may_have_replica(name, self.is_restored && **is_near));
        let unheard: BTreeSet<NodeName> = unheard.map(|(name, _)| name.clone()).collect();
        let mut round = round_of(answers, &outlook, !unheard.is_empty());
        round.is_quiet &= !(awaits_replicas && outlook.has_moves);
        let (due, has_earlier_start) = (rounds.handle_round(round, now), rounds.has_earlier_incarnation());
        assert!(
            !due.contains(&RecoveryStep::Settle) || unheard.is_empty() && !answers.is_busy(),
            "the routes of an earlier start go while a copy of it may be untaken"
        );
        let mut steps = Vec::new();
        if was_asking && !unheard.is_empty() {
            self.await_keepers(unheard, answers.all().any(|it| it.has_awaited), &mut steps);
        }
        for step in due {
            match step {
                RecoveryStep::Resume => self.resume(was_asking, was_outdated, &mut steps),
                RecoveryStep::Settle => self.settle(&outlook, has_earlier_start, &mut steps, now),
                RecoveryStep::Admit if awaits_replicas && !outlook.owes_forwards => {
                    self.admission = StartupWait::Announcements(now + self.times.announcements);
                }
                RecoveryStep::Release(needs) if !outlook.lacks_routes => {
                    self.is_released = needs.is_empty();
                    steps.push(LifecycleStep::Release(needs));
                }
                RecoveryStep::Admit | RecoveryStep::Release(_) => {}
            }
        }
        let accounts = steps.iter().any(|step| matches!(step, LifecycleStep::Account(..)));
        assert_eq!(
            accounts,
            was_asking && self.settlement() == RecoveryStage::Done,
            "a start ends neither found nor announced"
        );
        steps
    }

    /// Returns the phase of the node's life.
    pub fn phase(&self) -> NodePhase {
        self.phase
    }

    /// Returns how far the node is with recovering the state of its earlier incarnations.
    pub fn settlement(&self) -> RecoveryStage {
        self.rounds.as_ref().map_or(RecoveryStage::Alone, RecoveryRounds::settlement)
    }

    /// Returns whether the node has found a state on its disk.
    pub fn is_restored(&self) -> bool {
        self.is_restored
    }

    /// Returns whether the node started with an empty disk although a keeper had an earlier incarnation. Returns `None`
    /// until the node serves clients.
    pub fn has_lost_disk_state(&self) -> Option<bool> {
        if let StartupWait::Over { was_emptied } = self.admission { Some(was_emptied) } else { None }
    }

    /// Returns until when clients retry the CONNECTs that they gave up before the node found its earlier sessions lost.
    pub fn retries_after_loss_end(&self) -> Option<Instant> {
        self.lost_at.map(|at| at + self.times.join_grace)
    }

    /// Returns whether sessions of the earlier incarnations may be only on a node that is unreachable.
    pub fn awaits_keeper(&self) -> bool {
        !self.awaited.is_empty()
    }

    /// Returns the keepers that these answers or earlier ones have named.
    pub fn named_keepers(&self, answers: &RoundAnswers<RecoveryAnswer>) -> BTreeSet<NodeName> {
        let new = answers.all().flat_map(|answer| answer.keepers.iter().flatten());
        self.rounds.iter().flat_map(RecoveryRounds::keepers).chain(new).cloned().collect::<BTreeSet<_>>()
    }

    /// Returns the members whose sessions, at their last answer, still needed messages that were addressed to this
    /// node.
    pub fn needing(&self) -> BTreeSet<NodeName> {
        self.rounds.as_ref().map(RecoveryRounds::needing).unwrap_or_default()
    }

    /// Returns the name of the recovery's state, for logs.
    pub fn state(&self) -> &'static str {
        self.rounds.as_ref().map_or("alone", RecoveryRounds::state)
    }

    fn awaits_replicas(&self) -> bool {
        matches!(self.admission, StartupWait::Replicas(_))
    }

    /// Waits for these unreachable keepers if the disk cannot have all sessions: it was empty, or an earlier
    /// incarnation was already waiting for a keeper (`has_awaited`).
    fn await_keepers(
        &mut self,
        keepers: BTreeSet<NodeName>,
        has_awaited: bool,
        steps: &mut Vec<LifecycleStep>,
    ) {
        if has_awaited || !self.is_restored {
            let begins = std::mem::replace(&mut self.awaited, keepers.clone()).is_empty();
            steps.push(LifecycleStep::AwaitKeepers(keepers, begins));
        }
        if has_awaited {
            steps.extend(self.handle_routes_in_doubt());
        }
    }

    fn resume(&mut self, is_asking: bool, is_outdated: bool, steps: &mut Vec<LifecycleStep>) {
        steps.extend((self.is_restored && is_asking).then_some(LifecycleStep::AnnounceResumed));
        if is_outdated {
            self.is_outdated = false;
            steps.push(LifecycleStep::EndRestoredSessions);
        }
        if self.phase == NodePhase::Restored {
            self.phase = NodePhase::Starting;
            steps.push(LifecycleStep::DropRestoredShares);
        }
    }

    fn settle(
        &mut self,
        outlook: &RecoveryView,
        has_earlier_start: bool,
        steps: &mut Vec<LifecycleStep>,
        now: Instant,
    ) {
        let taken = if outlook.replicates_sessions { self.taken.clone() } else { BTreeSet::new() };
        let found =
            RecoveredIncarnations { is_restored: self.is_restored, stored: outlook.stored.clone(), taken };
        if has_earlier_start && found.is_empty() {
            self.lost_at.get_or_insert(now);
        }
        steps.push(LifecycleStep::Account(found, has_earlier_start));
        steps
            .extend(std::mem::take(&mut self.has_wide_route).then_some(LifecycleStep::RouteAllTopics(false)));
        if !std::mem::take(&mut self.awaited).is_empty() {
            steps.push(LifecycleStep::AwaitKeepers(BTreeSet::new(), false));
        }
        steps.push(LifecycleStep::Settle);
    }
}

fn round_of(
    answers: &RoundAnswers<RecoveryAnswer>,
    outlook: &RecoveryView,
    awaits_keeper: bool,
) -> RecoveryRoundResult {
    let idle = answers.others.iter().filter(|(_, it)| !it.holdings.is_busy);
    RecoveryRoundResult {
        is_quiet: answers.is_quiet(&outlook.origins.0),
        is_whole: answers.are_complete() && answers.all().all(|it| it.is_whole),
        reached: outlook.reached,
        peers_reach: answers.all().map(|it| it.reaches).max().unwrap_or(0),
        needs: answers.needs(),
        told: idle.map(|(from, it)| (from.name.clone(), it.holdings.needs.clone())).collect(),
        members: outlook.members.clone(),
        unreachable: outlook.origins.1.clone(),
        awaits_keeper,
        has_stranded: outlook.has_stranded,
    }
}
