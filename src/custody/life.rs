//! The life of one start of a node, from what it finds on its disk to its stop.
//!
//! | [`Phase`] | lasts until |
//! |---|---|
//! | `Restored` | the keepers have said what they took from their copies |
//! | `Starting` | all copies are whole again or make no progress, and the members' announcements are here |
//! | `Serving` | the node is told to stop or to leave |
//!
//! Its [`Return`] runs beside these phases, because a node serves clients while a keeper is away. Origins keep the messages for
//! that keeper's sessions in their streams to this node. So the wait is announced for the next start, and the routes of the
//! lost start have to outlive the nodes that know them.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{NodeName, ReplicaId};

use super::returning::{Return, ReturnStep, Round};
use super::{Accounted, Answers, Outdated, Patience, ReturnAnswer, Settlement};
use crate::thin::ThinCollect;

/// The phase of a node's start. Phases only follow each other in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// It has found a state on its disk, and has still to learn what keepers have done with their copies of it.
    Restored,
    /// It may lack routes. It lets in no client, and publishes no will and no delayed message.
    Starting,
    /// It lets clients in.
    Serving,
    /// It stops or leaves, and takes nothing of other nodes any more.
    Stopping,
}

/// One start of a node. The steps of each call have to be carried out before the next call that returns any.
#[derive(Debug)]
pub struct Life {
    times: LifeTimes,
    phase: Phase,
    admission: Admission,
    /// `None` until the node has reached another one.
    rounds: Option<Return>,
    /// If a round is under way, whether the sessions from the disk were outdated at its beginning.
    round: Option<bool>,
    /// Whether no session needs a stream to the earlier starts any more.
    is_released: bool,
    is_restored: bool,
    /// Whether a keeper's copy [outdates](Outdated::Sessions) the sessions from the disk.
    is_outdated: bool,
    /// The earlier starts whose copies were taken over.
    taken: BTreeSet<ReplicaId>,
    /// When the node has found that neither its disk nor a copy has its earlier starts.
    lost_at: Option<Instant>,
    /// The keepers that are away, and may have the only copy.
    awaited: BTreeSet<NodeName>,
    /// Whether the node has a route for all topics in place of the routes of its lost start.
    has_wide_route: bool,
}

/// The settings of a life.
#[derive(Clone, Copy, Debug)]
pub struct LifeTimes {
    /// The longest wait for copies that make no progress.
    pub join_grace: Duration,
    /// The longest wait for the members' announcements.
    pub announcements: Duration,
    /// The time after which the cluster forgets a node that is away.
    pub forget_after: Duration,
}

/// The thing that a node waits for before it lets clients in.
#[derive(Debug)]
enum Admission {
    /// The state of its peers.
    Sync,
    /// Whole copies, so that another node can be stopped.
    Copies(Patience<(NodeName, usize)>),
    /// The members' announcements, at most until then.
    Announcements(Instant),
    /// Nothing. It says whether a keeper had an earlier start that the disk lacked.
    Over { was_emptied: bool },
}

/// The node's own observations after a round.
#[derive(Clone, Debug, Default)]
pub struct Outlook {
    /// The number of nodes that it reaches.
    pub reached: usize,
    /// The origins that the round has reached, and those that are away.
    pub origins: (BTreeSet<u64>, BTreeSet<u64>),
    /// The members, also those that are away.
    pub members: BTreeSet<NodeName>,
    /// The members and [named keepers](Life::named_keepers) that are away, each with whether copies go to its site.
    pub absent: BTreeMap<NodeName, bool>,
    /// Whether a session is on its way from or to this node.
    pub has_moves: bool,
    /// Whether a session here belongs to a node that does not answer.
    pub has_stranded: bool,
    /// Whether a peer has still to get the forwards of an earlier start.
    pub owes_forwards: bool,
    /// Whether a peer's routes are on their way. They may tell of groups that need this node's own stream.
    pub lacks_routes: bool,
    /// The last start that the disk has.
    pub stored: Option<ReplicaId>,
    /// Whether keepers get sessions, and not only wills.
    pub copies_sessions: bool,
}

/// The next thing to do.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LifeStep {
    /// Announces the keepers that the node waits for. It says whether the wait begins.
    AwaitKeepers(BTreeSet<NodeName>, bool),
    /// Adds or removes the route for all topics.
    RouteAllTopics(bool),
    /// Announces that the sessions from the disk have their routes.
    AnnounceResumed,
    /// Ends the sessions from the disk for which neither another holding nor a client has turned up.
    EndRestoredSessions,
    /// Drops the messages for groups from the disk that their origins have given to other members.
    DropRestoredShares,
    /// Has the earlier starts announced as lost that are not among these. It says whether any node knows one.
    Account(Accounted, bool),
    /// Tells all nodes that the routes and claims of the earlier starts may go.
    Settle,
    /// Lets all origins forget their forwards, except these.
    Release(BTreeSet<u64>),
    /// Warns that clients are let in before all copies are whole.
    WarnOfCopies,
    /// Keeps all publishes for the members whose routes are not known.
    KeepForUnknown,
    /// Keeps this node's publishes for the sessions of its earlier starts, until a `Release` without it.
    KeepForEarlier,
}

impl Phase {
    /// All phases, in order.
    pub const ALL: [Phase; 4] = [Phase::Restored, Phase::Starting, Phase::Serving, Phase::Stopping];
}

impl Life {
    /// Begins the life of a node that has not read its disk yet.
    pub fn new(times: LifeTimes) -> Life {
        Life {
            times,
            phase: Phase::Starting,
            admission: Admission::Sync,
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
        assert!(matches!(self.admission, Admission::Sync), "the disk is read after the node has joined");
        (self.phase, self.is_restored) = (Phase::Restored, true);
    }

    /// Notes that the node has the state of its peers, if it reaches any.
    pub fn handle_synced(&mut self, reaches_any: bool, now: Instant) {
        let LifeTimes { join_grace, announcements, .. } = self.times;
        self.rounds = reaches_any.then(|| Return::new(now));
        self.admission = match reaches_any {
            true => Admission::Copies(Patience::new(now + join_grace, join_grace)),
            false => Admission::Announcements(now + announcements),
        };
    }

    /// Handles the work on copies that is left in the site, while the node starts.
    pub fn handle_work(&mut self, left: Vec<((NodeName, usize), u64)>, now: Instant) -> Vec<LifeStep> {
        if let Admission::Copies(patience) = &mut self.admission
            && !patience.lasts(left, now)
        {
            self.admission = Admission::Announcements(now + self.times.announcements);
            return vec![LifeStep::WarnOfCopies];
        }
        Vec::new()
    }

    /// Handles the state of the members' announcements, while the node starts. It may begin to serve.
    pub fn handle_announcements(
        &mut self,
        are_missing: bool,
        has_peers: bool,
        now: Instant,
    ) -> Vec<LifeStep> {
        if !matches!(self.admission, Admission::Announcements(deadline) if !are_missing || now >= deadline) {
            return Vec::new();
        }
        self.admission = Admission::Over { was_emptied: !self.is_restored && !self.taken.is_empty() };
        self.phase = self.phase.max(Phase::Serving);
        let keeps = has_peers && self.settlement() != Settlement::Done;
        [LifeStep::KeepForUnknown].into_iter().chain(keeps.then_some(LifeStep::KeepForEarlier)).collect()
    }

    /// Notes that the node reaches another one.
    pub fn handle_peer(&mut self, now: Instant) {
        if !matches!(self.admission, Admission::Sync) {
            self.rounds.get_or_insert_with(|| Return::new(now));
        }
    }

    /// Notes that the members which the node has asked were not its cluster. Sessions of its earlier starts may still turn up,
    /// and members may be away of which it has never heard.
    pub fn handle_late_join(&mut self, now: Instant) -> Vec<LifeStep> {
        if self.settlement() == Settlement::Done {
            (self.rounds, self.round, self.is_released) = (Some(Return::new(now)), None, false);
        }
        vec![LifeStep::KeepForEarlier]
    }

    /// Notes that a keeper has taken over the copy of a start, and how much of the disk that outdates.
    pub fn handle_taken(&mut self, start: ReplicaId, outdates: Outdated) {
        self.taken.insert(start);
        self.is_outdated |= outdates == Outdated::Sessions;
    }

    /// Notes that the routes of a lost start may be known nowhere, because another node has started or this one ends.
    pub fn handle_routes_in_doubt(&mut self) -> Vec<LifeStep> {
        let adds = self.awaits_keeper() && !std::mem::replace(&mut self.has_wide_route, true);
        Vec::from_iter(adds.then_some(LifeStep::RouteAllTopics(true)))
    }

    /// Notes that the node stops or leaves.
    pub fn handle_stop(&mut self) {
        self.phase = Phase::Stopping;
    }

    /// Begins a round of questions, if one is needed.
    pub fn poll_round(&mut self) -> bool {
        // A keeper has offered all its sessions before it says that they outdate the disk.
        self.round = (self.rounds.is_some() && (!self.is_released || self.awaits_copies()))
            .then_some(self.is_outdated);
        self.round.is_some()
    }

    /// Handles the end of that round.
    pub fn handle_round(
        &mut self,
        answers: &Answers<ReturnAnswer>,
        outlook: Outlook,
        now: Instant,
    ) -> Vec<LifeStep> {
        let (was_asking, awaits_copies) = (self.settlement() == Settlement::Asking, self.awaits_copies());
        let Some((rounds, was_outdated)) = self.rounds.as_mut().zip(self.round.take()) else {
            return Vec::new();
        };
        rounds.handle_age(self.times.forget_after, now);
        let keepers = answers.all().filter_map(|it| it.keepers.clone()).reduce(|all, more| &all | &more);
        rounds.handle_answers(
            answers.others.iter().map(|(from, it)| (from.name.clone(), it.holdings.is_busy)).collect(),
            keepers,
        );
        let unheard = outlook
            .absent
            .iter()
            .filter(|(name, is_near)| rounds.may_have_copy(name, self.is_restored && **is_near));
        let unheard: BTreeSet<NodeName> = unheard.map(|(name, _)| name.clone()).collect_set();
        let mut round = round_of(answers, &outlook, !unheard.is_empty());
        round.is_quiet &= !(awaits_copies && outlook.has_moves);
        let (due, has_earlier_start) = (rounds.handle_round(round, now), rounds.has_earlier_start());
        assert!(
            !due.contains(&ReturnStep::Settle) || unheard.is_empty() && !answers.is_busy(),
            "the routes of an earlier start go while a copy of it may be untaken"
        );
        let mut steps = Vec::new();
        if was_asking && !unheard.is_empty() {
            self.await_keepers(unheard, answers.all().any(|it| it.has_awaited), &mut steps);
        }
        for step in due {
            match step {
                ReturnStep::Resume => self.resume(was_asking, was_outdated, &mut steps),
                ReturnStep::Settle => self.settle(&outlook, has_earlier_start, &mut steps, now),
                ReturnStep::Admit if awaits_copies && !outlook.owes_forwards => {
                    self.admission = Admission::Announcements(now + self.times.announcements);
                }
                ReturnStep::Release(needs) if !outlook.lacks_routes => {
                    self.is_released = needs.is_empty();
                    steps.push(LifeStep::Release(needs));
                }
                ReturnStep::Admit | ReturnStep::Release(_) => {}
            }
        }
        let accounts = steps.iter().any(|step| matches!(step, LifeStep::Account(..)));
        assert_eq!(
            accounts,
            was_asking && self.settlement() == Settlement::Done,
            "a start ends neither found nor announced"
        );
        steps
    }

    /// Returns the phase.
    pub fn phase(&self) -> Phase {
        self.phase
    }

    /// Returns how far the node is with accounting for its earlier starts.
    pub fn settlement(&self) -> Settlement {
        self.rounds.as_ref().map_or(Settlement::Alone, Return::settlement)
    }

    /// Returns whether the node has found a state on its disk.
    pub fn is_restored(&self) -> bool {
        self.is_restored
    }

    /// Returns whether a keeper had an earlier start that the disk lacked, once the node serves.
    pub fn was_emptied(&self) -> Option<bool> {
        if let Admission::Over { was_emptied } = self.admission { Some(was_emptied) } else { None }
    }

    /// Returns whether the node has just found that its earlier sessions are lost.
    pub fn has_just_lost_sessions(&self, now: Instant) -> bool {
        self.lost_at.is_some_and(|at| now < at + self.times.join_grace)
    }

    /// Returns whether sessions of the earlier starts may be only on a node that is away.
    pub fn awaits_keeper(&self) -> bool {
        !self.awaited.is_empty()
    }

    /// Returns the keepers that these answers or earlier ones have named.
    pub fn named_keepers(&self, answers: &Answers<ReturnAnswer>) -> BTreeSet<NodeName> {
        let new = answers.all().flat_map(|answer| answer.keepers.iter().flatten());
        self.rounds.iter().flat_map(Return::keepers).chain(new).cloned().collect_set()
    }

    /// Returns the members whose sessions have needed streams to this node when they last answered.
    pub fn needing(&self) -> BTreeSet<NodeName> {
        self.rounds.as_ref().map(Return::needing).unwrap_or_default()
    }

    /// Returns the name of the return's state, for logs.
    pub fn state(&self) -> &'static str {
        self.rounds.as_ref().map_or("alone", Return::state)
    }

    fn awaits_copies(&self) -> bool {
        matches!(self.admission, Admission::Copies(_))
    }

    /// Waits for these keepers if the disk cannot have all. With `has_awaited`, an earlier start has waited, too.
    fn await_keepers(&mut self, keepers: BTreeSet<NodeName>, has_awaited: bool, steps: &mut Vec<LifeStep>) {
        if has_awaited || !self.is_restored {
            let begins = std::mem::replace(&mut self.awaited, keepers.clone()).is_empty();
            steps.push(LifeStep::AwaitKeepers(keepers, begins));
        }
        if has_awaited {
            steps.extend(self.handle_routes_in_doubt());
        }
    }

    fn resume(&mut self, is_asking: bool, is_outdated: bool, steps: &mut Vec<LifeStep>) {
        steps.extend((self.is_restored && is_asking).then_some(LifeStep::AnnounceResumed));
        if is_outdated {
            self.is_outdated = false;
            steps.push(LifeStep::EndRestoredSessions);
        }
        if self.phase == Phase::Restored {
            self.phase = Phase::Starting;
            steps.push(LifeStep::DropRestoredShares);
        }
    }

    fn settle(
        &mut self,
        outlook: &Outlook,
        has_earlier_start: bool,
        steps: &mut Vec<LifeStep>,
        now: Instant,
    ) {
        let taken = if outlook.copies_sessions { self.taken.clone() } else { BTreeSet::new() };
        let found = Accounted { is_restored: self.is_restored, stored: outlook.stored.clone(), taken };
        if has_earlier_start && found.is_empty() {
            self.lost_at.get_or_insert(now);
        }
        steps.push(LifeStep::Account(found, has_earlier_start));
        steps.extend(std::mem::take(&mut self.has_wide_route).then_some(LifeStep::RouteAllTopics(false)));
        if !std::mem::take(&mut self.awaited).is_empty() {
            steps.push(LifeStep::AwaitKeepers(BTreeSet::new(), false));
        }
        steps.push(LifeStep::Settle);
    }
}

fn round_of(answers: &Answers<ReturnAnswer>, outlook: &Outlook, awaits_keeper: bool) -> Round {
    let idle = answers.others.iter().filter(|(_, it)| !it.holdings.is_busy);
    Round {
        is_quiet: answers.is_quiet(&outlook.origins.0),
        is_whole: answers.are_complete() && answers.all().all(|it| it.is_whole),
        reached: outlook.reached,
        peers_reach: answers.all().map(|it| it.reaches).max().unwrap_or(0),
        needs: answers.needs(),
        told: idle.map(|(from, it)| (from.name.clone(), it.holdings.needs.clone())).collect(),
        members: outlook.members.clone(),
        away: outlook.origins.1.clone(),
        awaits_keeper,
        has_stranded: outlook.has_stranded,
    }
}
