//! Decides what becomes of the replicas that a node has of other nodes.
//!
//! | the replicated node | its keeper |
//! |---|---|
//! | has a newer complete replica | retires the replica |
//! | is unreachable | delivers the node's waiting messages, then publishes its wills, then takes over |
//! | has restarted | retires the replica if the node's disk has all of it, and takes over otherwise |
//! | is reachable after any of this | tells the node what was taken over, and then deletes the replica |

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{Incarnation, IncarnationId};

use super::{ReplicaNumber, ReplicaSummary, ReplicaTakeoverStage, StateOnDisk, SupersededDiskData};

/// When a node has been unreachable for this long, its keeper delivers the messages that it had for other nodes.
const KEEPER_DELIVERS_FORWARDS_AFTER: Duration = Duration::from_secs(2);
/// When a node has been unreachable for this long, its clients count as disconnected, and their will delays begin.
const KEEPER_STARTS_WILL_DELAYS_AFTER: Duration = Duration::from_secs(10);
/// The pause between two messages from a keeper to a node about that node's replica. Two round trips are added.
const KEEPER_NOTICE_EVERY: Duration = Duration::from_millis(300);

/// The state machine that decides when this node takes over, retires or deletes the replicas of other nodes.
#[derive(Debug)]
pub struct Keeper {
    watches: BTreeMap<ReplicaNumber, WatchedReplica>,
    /// The incarnations that have declared their recovery finished, unaware that this node still has a replica of one
    /// of their predecessors.
    settled_early: BTreeSet<IncarnationId>,
    /// How long the keeper waits for an unreachable node, to tell it what was taken over from its replica.
    forget_after: Duration,
}

/// A keeper's current view of a node whose replica it holds.
#[derive(Clone, Debug)]
pub struct KeeperObservation {
    /// Whether this node is the one that has to act on the replica.
    pub duty: KeeperDuty,
    /// The incarnation of the replicated node that can be reached now, if any.
    pub present: Option<IncarnationId>,
    /// Whether the incarnation that sent the replica is responding.
    pub answers: bool,
    /// Whether the incarnation that sent the replica has left the cluster, or was forgotten.
    pub has_left: bool,
    /// The serial number of the replicated incarnation's newest complete replica, on any keeper.
    pub whole: Option<u64>,
    /// The round trip to the node.
    pub round_trip: Duration,
}

/// A node's responsibility for a replica that it holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeeperDuty {
    /// This node is responsible for the replica, and takes it over if the replicated node is lost.
    Answers,
    /// This node is responsible for the replica, but may itself be isolated by a partition. So it does not treat a
    /// silent node as lost.
    Waits,
    /// This node only stores the replica. Another keeper is responsible for it, or will be.
    Stores,
    /// The replica is of this node's own running incarnation, so it is deleted.
    Owns,
}

/// An action that the keeper has to carry out on a replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum KeeperStep {
    /// Marks the replica as complete: the replicated node has sent all of its state.
    NoteWhole,
    /// Deletes the replica's content, and keeps its metadata.
    Retire,
    /// Deletes the replica, including its metadata.
    Forget,
    /// Tells the replicated node that this replica accepts no further changes.
    Refuse,
    /// Asks this newer incarnation of the replicated node what is on its disk. Pass the answer to
    /// [`Keeper::handle_disk`].
    AskDisk(IncarnationId),
    /// Removes the replica's sessions that have not changed after this batch, because the restarted node's disk has
    /// them.
    SkipUnchanged(u64),
    /// Finds which data on the restarted node's disk the replica supersedes. Pass the result to
    /// [`Keeper::handle_disk_compared`].
    Compare(RestartedNodeDiskFacts),
    /// Tells this incarnation what the keeper has taken over, and which data on its disk is superseded by that.
    Tell(IncarnationId, SupersededDiskData),
    /// Starts to deliver, from the replica, the messages that the replicated node had for other nodes.
    InheritStreams,
    /// Publishes the replica's wills with at most this delay. Pass the shortest remaining delay to
    /// [`Keeper::handle_next_will_delay`].
    PublishWills(Duration),
    /// Takes over the next sessions from the replica, or its remaining state if no session is left.
    TakeOver,
}

/// The facts about a restarted node's disk that the keeper compares its replica with.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RestartedNodeDiskFacts {
    /// The newest incarnation whose state is on the disk, with the number of its last batch of changes.
    pub last: Option<(IncarnationId, u64)>,
    start: Incarnation,
    is_covered: bool,
}

#[derive(Debug, Default)]
struct WatchedReplica {
    /// Since when the node does not answer.
    unreachable_since: Option<Instant>,
    /// Since when the replicated node does not answer, without the time in which this node assumed itself to be
    /// isolated.
    lost_since: Option<Instant>,
    told_at: Option<Instant>,
    refused_at: Option<Instant>,
    has_streams: bool,
    /// The time after [`KEEPER_STARTS_WILL_DELAYS_AFTER`] at which the next will is due.
    next_will: Duration,
    /// The newest incarnation that has described its disk, and which data on that disk the replica supersedes. The
    /// result does not apply to later incarnations, whose disks also have what this incarnation has acknowledged since.
    outdates: Option<(Incarnation, SupersededDiskData)>,
    /// Whether the replica is to be taken over now.
    is_wanted: bool,
}

impl Keeper {
    /// When a node has been unreachable for this long, it is not expected back soon, and its keeper takes over its
    /// sessions.
    pub const TAKE_AFTER: Duration = Duration::from_secs(60);

    /// Creates the keeper's state machine, which watches no replica yet.
    pub fn new(forget_after: Duration) -> Keeper {
        Keeper { watches: BTreeMap::new(), settled_early: BTreeSet::new(), forget_after }
    }

    /// Returns the steps that are due for a replica. Call this periodically.
    pub fn handle_sighting(
        &mut self,
        replica: &ReplicaSummary,
        seen: &KeeperObservation,
        now: Instant,
    ) -> Vec<KeeperStep> {
        let (head, mut steps) = (&replica.head, Vec::new());
        let is_in_use = head.stage < ReplicaTakeoverStage::Retired;
        let is_replaced = seen.whole > Some(head.series);
        if is_in_use && seen.whole == Some(head.series) && !head.is_complete {
            steps.push(KeeperStep::NoteWhole);
        }
        match seen.duty {
            _ if is_in_use && is_replaced => steps.push(KeeperStep::Retire),
            KeeperDuty::Owns => steps.push(KeeperStep::Forget),
            KeeperDuty::Stores => _ = self.watches.remove(&replica.id),
            KeeperDuty::Answers | KeeperDuty::Waits => {
                let watch = self.watches.entry(replica.id).or_default();
                watch.note_presence(seen, now);
                watch.push_replica_notices(replica, seen, &mut steps, now);
                watch.push_failover_steps(replica, seen, &mut steps, now);
                steps.extend(
                    watch
                        .is_replica_obsolete(replica, seen, self.forget_after, now)
                        .then_some(KeeperStep::Forget),
                );
            }
        }
        let goes = steps.iter().any(|step| matches!(step, KeeperStep::Retire | KeeperStep::Forget));
        assert!(
            !goes || is_replaced || !replica.is_untaken() || seen.duty == KeeperDuty::Owns,
            "a copy goes whose content no other place has"
        );
        steps
    }

    /// Returns what to do with a replica, given what the restarted node (incarnation `start`) has found on its `disk`.
    /// Each incarnation is compared only once.
    pub fn handle_disk(
        &mut self,
        replica: &ReplicaSummary,
        start: Incarnation,
        disk: &StateOnDisk,
    ) -> Vec<KeeperStep> {
        if self.watches.entry(replica.id).or_default().outdates.is_some_and(|(judged, _)| judged >= start) {
            return Vec::new();
        }
        let (on_disk, is_covered) = (disk.last_batch_of(&replica.head.of), replica.is_covered_by(disk));
        let trim = if is_covered { Some(KeeperStep::Retire) } else { on_disk.map(KeeperStep::SkipUnchanged) };
        let comparison =
            RestartedNodeDiskFacts { last: disk.batches.iter().max().cloned(), start, is_covered };
        trim.filter(|_| replica.is_untaken()).into_iter().chain([KeeperStep::Compare(comparison)]).collect()
    }

    /// Notes which data on a restarted node's disk the replica supersedes: the result of [`KeeperStep::Compare`]. If
    /// the disk lacks changes that the replica has, the takeover becomes due.
    pub fn handle_disk_compared(
        &mut self,
        replica: ReplicaNumber,
        with: &RestartedNodeDiskFacts,
        outdates: SupersededDiskData,
    ) {
        let watch = self.watches.entry(replica).or_default();
        (watch.outdates, watch.is_wanted, watch.told_at) =
            (Some((with.start, outdates)), !with.is_covered, None);
    }

    /// Notes the shortest delay of the wills that are left in a replica after [`KeeperStep::PublishWills`].
    pub fn handle_next_will_delay(&mut self, replica: ReplicaNumber, next_delay: Duration) {
        self.watches.entry(replica).or_default().next_will = next_delay;
    }

    /// Makes the takeover of a replica due, because `asker` says that the replicated incarnation will not come back.
    /// Returns whether `asker` has to wait for that takeover.
    ///
    /// `passes_on` means that this node is stopping, and leaves its replicas to its own keeper. It may have no keeper,
    /// so only the restarted replicated node is spared the wait: that node still has to find a keeper.
    pub fn handle_takeover_request(
        &mut self,
        replica: &ReplicaSummary,
        asker: &IncarnationId,
        passes_on: bool,
    ) -> bool {
        self.watches.entry(replica.id).or_default().is_wanted = true;
        replica.is_untaken() && !(passes_on && asker.name == replica.head.of.name)
    }

    /// Notes that the incarnation `start` has finished recovering its predecessors' state. Returns whether their routes
    /// may be removed now. Sessions in the replicas `replicas` need those routes until they are taken over.
    pub fn handle_settled(&mut self, start: &IncarnationId, replicas: &[ReplicaSummary]) -> bool {
        let waits = need_predecessor_routes(replicas, start);
        self.settled_early.extend(waits.then(|| start.clone()));
        !waits
    }

    /// Stops watching replicas that are no longer among `replicas`. Returns the incarnations that have finished recovery,
    /// and whose predecessors' routes no replica needs any more.
    pub fn handle_current_replicas(&mut self, replicas: &[ReplicaSummary]) -> Vec<IncarnationId> {
        self.watches.retain(|id, _| replicas.iter().any(|replica| replica.id == *id));
        self.settled_early.extract_if(.., |start| !need_predecessor_routes(replicas, start)).collect()
    }

    /// Returns whether a replica was compared with the disk of its node's next incarnation.
    pub fn is_judged(&self, replica: ReplicaNumber) -> bool {
        self.watches.get(&replica).is_some_and(|watch| watch.outdates.is_some())
    }
}

impl WatchedReplica {
    fn note_presence(&mut self, seen: &KeeperObservation, now: Instant) {
        let is_lost = !seen.answers && (seen.duty == KeeperDuty::Answers || self.is_wanted);
        self.unreachable_since = (!seen.answers).then(|| self.unreachable_since.unwrap_or(now));
        self.lost_since = is_lost.then(|| self.lost_since.unwrap_or(now));
        if seen.answers {
            (self.has_streams, self.next_will) = (false, Duration::ZERO);
        }
    }

    /// Adds the steps that send messages about a replica to the running incarnation of the replicated node.
    fn push_replica_notices(
        &mut self,
        replica: &ReplicaSummary,
        seen: &KeeperObservation,
        steps: &mut Vec<KeeperStep>,
        now: Instant,
    ) {
        let is_due = |last: Option<Instant>| {
            last.is_none_or(|at| now >= at + KEEPER_NOTICE_EVERY + 2 * seen.round_trip)
        };
        let Some(present) = seen.present.clone().filter(|_| is_due(self.told_at)) else { return };
        let is_same = present == replica.head.of;
        if is_same
            && replica.head.stage > ReplicaTakeoverStage::Intact
            && replica.head.parent.is_none()
            && is_due(self.refused_at)
        {
            self.refused_at = Some(now);
            steps.push(KeeperStep::Refuse);
        }
        let outdates = self.outdates.filter(|(start, _)| *start == present.incarnation).map(|(_, it)| it);
        steps.push(match outdates.or(is_same.then_some(SupersededDiskData::Nothing)) {
            None => KeeperStep::AskDisk(present),
            Some(outdates) if replica.has_news() => KeeperStep::Tell(present, outdates),
            Some(_) => return,
        });
        self.told_at = Some(now);
    }

    /// Adds the steps that are due on behalf of an unreachable node: delivering its messages, publishing its wills, and
    /// taking over its sessions.
    fn push_failover_steps(
        &mut self,
        replica: &ReplicaSummary,
        seen: &KeeperObservation,
        steps: &mut Vec<KeeperStep>,
        now: Instant,
    ) {
        // A restarted node may have the state on its disk, so it does not count as lost until the disk was compared.
        let is_back = seen.present.as_ref().is_some_and(|present| *present != replica.head.of);
        let is_undecided = is_back && self.outdates.is_none() && !self.is_wanted;
        let lost_for = elapsed_or_zero(self.lost_since.filter(|_| !is_undecided), now);
        if replica.is_untaken()
            && elapsed_or_zero(self.unreachable_since, now) >= KEEPER_DELIVERS_FORWARDS_AFTER
            && !self.has_streams
        {
            self.has_streams = true;
            steps.push(KeeperStep::InheritStreams);
        }
        if replica.has_wills && lost_for >= KEEPER_STARTS_WILL_DELAYS_AFTER + self.next_will {
            steps.push(KeeperStep::PublishWills(lost_for - KEEPER_STARTS_WILL_DELAYS_AFTER));
        }
        if replica.is_untaken() && (self.is_wanted || seen.has_left || lost_for >= Keeper::TAKE_AFTER) {
            steps.push(KeeperStep::TakeOver);
        }
    }

    fn is_replica_obsolete(
        &self,
        replica: &ReplicaSummary,
        seen: &KeeperObservation,
        forget_after: Duration,
        now: Instant,
    ) -> bool {
        // A node that the operator has forgotten may only be behind a partition, and must learn of published wills.
        let is_gone = seen.has_left && !replica.has_published
            || elapsed_or_zero(self.unreachable_since, now) >= forget_after;
        !replica.is_untaken() && !replica.has_wills && (is_gone || !replica.has_news())
    }
}

/// Returns whether one of the replicas is of a predecessor of `start`, and needs its routes until it is taken over.
fn need_predecessor_routes(replicas: &[ReplicaSummary], start: &IncarnationId) -> bool {
    let mut heads = replicas.iter().filter(|replica| replica.is_untaken()).map(|replica| &replica.head);
    heads.any(|head| head.of.name == start.name && head.of < *start && head.parent.is_none())
}

fn elapsed_or_zero(since: Option<Instant>, now: Instant) -> Duration {
    since.map_or(Duration::ZERO, |since| now.saturating_duration_since(since))
}
