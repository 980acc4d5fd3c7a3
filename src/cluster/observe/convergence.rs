//! Decides whether the cluster is converged, catching up or partitioned, as far as this node knows. This module is pure.
//!
//! For example, node C cannot be reached, so the state is *partitioned*. When C is reached again and lacks 900 routes, the
//! state is *catching up*. When C has them, the state is *converged*, and the time since the heal is recorded.
//!
//! A change that is younger than the patience is in transit, and does not count. Changes that are missing when a member is
//! first reached, or reached again, count at once.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, NodeName, SetId};
use rumormq_network::status::CONVERGENCE_PATIENCE;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The longest partition that only interrupts a convergence. A thin link may break during a transfer, and
/// TCP can need half a minute to make a new one there.
const CATCH_UP_INTERRUPTION_MAX: Duration = Duration::from_secs(60);
/// The precision of the age of missing changes.
const LANE_MARK_EVERY: Duration = Duration::from_secs(1);
/// The number of finished convergences that are kept.
pub const RECENT_CONVERGENCES_MAX: usize = 5;

/// The state of a cluster. A later variant is worse.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
pub enum ClusterState {
    /// All running members reach each other, and no change is overdue.
    #[default]
    #[serde(rename = "converged")]
    Converged,
    /// All running members reach each other, and a node lacks changes that are overdue.
    #[serde(rename = "catching up")]
    CatchingUp,
    /// A member that has not announced its stop is unreachable.
    #[serde(rename = "partitioned")]
    Partitioned,
}

impl ClusterState {
    /// All states, the best first.
    pub const ALL: [ClusterState; 3] =
        [ClusterState::Converged, ClusterState::CatchingUp, ClusterState::Partitioned];

    /// Returns the words that all displays use for the state.
    pub fn label(self) -> &'static str {
        match self {
            ClusterState::Converged => "converged",
            ClusterState::CatchingUp => "catching up",
            ClusterState::Partitioned => "partitioned",
        }
    }
}

/// The event from which the time of a convergence counts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum ConvergenceCause {
    /// An unreachable member was reached again.
    Heal,
    /// A node has started.
    Join,
    /// A change became overdue.
    Change,
}

impl ConvergenceCause {
    /// Returns the word that all displays use for the cause.
    pub fn label(self) -> &'static str {
        match self {
            ConvergenceCause::Heal => "heal",
            ConvergenceCause::Join => "join",
            ConvergenceCause::Change => "change",
        }
    }
}

/// The present evidence about another member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberEvidence {
    /// The member is live, and a path to it works.
    Reached,
    /// No path to the member works, and the failure detector has not taken it for dead.
    Silent,
    /// The failure detector takes the member for dead.
    Dead,
    /// The member has announced its stop.
    Stopped,
}

/// A lane that one node has not fully applied.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct LaggingLane {
    /// The node that lacks changes.
    pub node: IncarnationId,
    /// The node that has made the changes.
    pub origin: IncarnationId,
    /// The table.
    pub set: SetId,
}

/// How far a [`LaggingLane`] has come. See [`rumormq_gossip::LaneLag`].
#[derive(Clone, Copy, Debug)]
pub struct LaneProgress {
    /// The sequence number that is applied.
    pub applied: u64,
    /// The newest sequence number.
    pub known: u64,
    /// The number of changes that have still to arrive.
    pub missing: u64,
}

/// All that this node knows of the cluster at one moment.
#[derive(Clone, Debug, Default)]
pub struct ClusterEvidence {
    /// The other members that have not left.
    pub members: BTreeMap<NodeName, MemberEvidence>,
    /// The lanes in which a live node lacks changes of a live node.
    pub lags: Vec<(LaggingLane, LaneProgress)>,
    /// Whether this node still waits for the cluster's tables after its start.
    pub is_joining: bool,
    /// Whether this node has given up waiting for the cluster that it should join.
    pub is_stranded: bool,
    /// The longest round trip to a member.
    pub round_trip: Duration,
    /// The time for which nodes gather changes before they send them.
    pub gathering: Duration,
}

/// Overdue changes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OverdueLag {
    /// The lane.
    pub lane: LaggingLane,
    /// The number of changes that have still to arrive.
    pub missing: u64,
    /// The time for which they have been missing.
    pub age: Duration,
}

/// A finished convergence.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FinishedConvergence {
    /// The event from which its time counts.
    pub cause: ConvergenceCause,
    /// The time from that event until the cluster was converged.
    pub took: Duration,
    /// The length of the partition before a heal, or zero.
    pub partitioned_for: Duration,
    /// The end, in milliseconds since 1970.
    pub ended_ms: u64,
    ended: Instant,
}

/// The state of the cluster as this node knows it, with its reasons.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Convergence {
    /// The state.
    pub state: ClusterState,
    /// The time since the state began. For *catching up*, it counts from the heal, the join or the change.
    pub lasted: Duration,
    /// The members that should run, and cannot be reached.
    pub unreachable: BTreeSet<NodeName>,
    /// The unreachable members that the failure detector has not taken for dead within the patience.
    pub without_path: BTreeSet<NodeName>,
    /// The members that have announced their stop.
    pub stopped: BTreeSet<NodeName>,
    /// The overdue changes, the oldest first.
    pub lags: Vec<OverdueLag>,
    /// The last convergences, the newest first.
    pub recent: Vec<FinishedConvergence>,
    since: Option<Instant>,
}

impl Convergence {
    /// Returns the convergence with which the present state began. A partition that ends by `forget` has none.
    pub fn just_finished(&self) -> Option<&FinishedConvergence> {
        self.recent.first().filter(|it| self.state == ClusterState::Converged && Some(it.ended) == self.since)
    }
}

/// The verdict on another member.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum MemberReach {
    /// The member has not been reached since this node has learnt of its start.
    Awaited {
        since: Instant,
    },
    Reached,
    /// The member was reached until `since`.
    Interrupted {
        since: Instant,
    },
    /// `silent_since` is set while the failure detector does not take the member for dead.
    Unreachable {
        silent_since: Option<Instant>,
    },
    Stopped,
}

/// The changes of a lane up to a sequence number, and the time since which they have been missing.
#[derive(Clone, Copy, Debug)]
struct LaneMark {
    seq: u64,
    since: Instant,
}

/// The missing changes of a lane.
#[derive(Clone, Debug, Default)]
struct AwaitedChanges {
    overdue: Option<LaneMark>,
    /// The later changes, the oldest first. They age while earlier ones are still awaited.
    in_transit: VecDeque<LaneMark>,
    missing: u64,
}

/// A convergence that has not finished.
#[derive(Clone, Copy, Debug)]
struct OpenConvergence {
    cause: ConvergenceCause,
    began: Instant,
    partitioned_for: Duration,
}

/// Follows the evidence over time. `handle_evidence` takes input, and the other methods give output.
#[derive(Debug)]
pub struct ConvergenceTracker {
    state: ClusterState,
    since: Instant,
    members: BTreeMap<NodeName, MemberReach>,
    changes: BTreeMap<LaggingLane, AwaitedChanges>,
    open: Option<OpenConvergence>,
    /// The time at which a partition ends the open convergence, so that its heal begins a new one.
    open_until: Instant,
    recent: VecDeque<FinishedConvergence>,
}

impl ConvergenceTracker {
    /// Creates the tracker of a node that starts now.
    pub fn new(now: Instant) -> ConvergenceTracker {
        ConvergenceTracker {
            state: ClusterState::CatchingUp,
            since: now,
            members: BTreeMap::new(),
            changes: BTreeMap::new(),
            open: Some(OpenConvergence::new(ConvergenceCause::Join, now)),
            open_until: now,
            recent: VecDeque::new(),
        }
    }

    /// Handles the present evidence. `now_ms` is `now` in milliseconds since 1970.
    pub fn handle_evidence(&mut self, evidence: ClusterEvidence, now: Instant, now_ms: u64) {
        let with_slack = |slack: Duration| CONVERGENCE_PATIENCE + slack.min(CONVERGENCE_PATIENCE);
        let patience = with_slack(4 * evidence.round_trip);
        let former = std::mem::take(&mut self.members);
        let (mut met, mut has_healed) = (BTreeSet::new(), false);
        for (name, evidence) in evidence.members {
            let before = former.get(&name).copied();
            let reach = MemberReach::after(before, evidence, patience, now);
            if reach == MemberReach::Reached && !before.is_some_and(MemberReach::is_in_contact) {
                has_healed |= before.is_some_and(MemberReach::is_unreachable);
                met.insert(name.clone());
            }
            if reach.is_unreachable() && !before.is_some_and(MemberReach::is_unreachable) {
                // The heal begins its own count, which must not include the partition.
                self.open.take_if(|it| it.cause != ConvergenceCause::Heal);
            }
            self.members.insert(name, reach);
        }
        self.follow_changes(
            evidence.lags,
            &met,
            with_slack(4 * evidence.round_trip + evidence.gathering),
            now,
        );

        let oldest_overdue = self.changes.values().filter_map(|it| it.overdue).map(|it| it.since).min();
        if self.state == ClusterState::Partitioned && now >= self.open_until {
            self.open = None;
        }
        if self.state == ClusterState::CatchingUp {
            self.open_until = now + CATCH_UP_INTERRUPTION_MAX;
        } else if has_healed || oldest_overdue.is_some() {
            // Members come back one by one.
            self.open_until = self.open_until.max(now + 2 * patience);
        }
        if has_healed {
            let partitioned_for = now.saturating_duration_since(self.since);
            self.open.get_or_insert(OpenConvergence {
                cause: ConvergenceCause::Heal,
                began: now,
                partitioned_for,
            });
        }
        if evidence.is_stranded || self.members.values().any(|it| it.is_unreachable()) {
            return self.enter(ClusterState::Partitioned, now);
        }
        let awaits_member =
            evidence.is_joining || self.members.values().any(|it| matches!(it, MemberReach::Awaited { .. }));
        let open = match (self.open, oldest_overdue) {
            (_, None) if !awaits_member => return self.finish(now, now_ms),
            (Some(open), _) => open,
            (None, Some(since)) if met.is_empty() => self.open_for_change(since, patience),
            (None, _) => OpenConvergence::new(ConvergenceCause::Join, now),
        };
        self.open = Some(open);
        self.enter(ClusterState::CatchingUp, open.began);
    }

    /// Returns the state after the last evidence.
    pub fn convergence(&self, now: Instant) -> Convergence {
        let with = |is_wanted: &dyn Fn(MemberReach) -> bool| {
            self.members
                .iter()
                .filter(|it| is_wanted(*it.1))
                .map(|(name, _)| name.clone())
                .collect::<BTreeSet<_>>()
        };
        let lacks_path = |reach| match reach {
            MemberReach::Unreachable { silent_since: Some(since) } => now >= since + CONVERGENCE_PATIENCE,
            _ => false,
        };
        let mut lags = Vec::from_iter(self.changes.iter().filter_map(|(lane, changes)| {
            let age = now.saturating_duration_since(changes.overdue?.since);
            Some(OverdueLag { lane: lane.clone(), missing: changes.missing, age })
        }));
        lags.sort_by_key(|lag| Reverse((lag.age, lag.missing)));
        Convergence {
            state: self.state,
            lasted: now.saturating_duration_since(self.since),
            unreachable: with(&MemberReach::is_unreachable),
            without_path: with(&lacks_path),
            stopped: with(&|reach| reach == MemberReach::Stopped),
            lags,
            recent: self.recent.iter().copied().collect(),
            since: Some(self.since),
        }
    }

    /// Updates the missing changes of each lane. `met` has the members that were just reached.
    fn follow_changes(
        &mut self,
        lags: Vec<(LaggingLane, LaneProgress)>,
        met: &BTreeSet<NodeName>,
        patience: Duration,
        now: Instant,
    ) {
        let mut former = std::mem::take(&mut self.changes);
        for (lane, progress) in lags {
            let ends = [&lane.node.name, &lane.origin.name];
            if ends.iter().any(|name| self.members.get(*name).is_some_and(|it| !it.is_in_contact())) {
                continue;
            }
            let is_just_met = ends.iter().any(|it| met.contains(*it));
            let mut changes = former.remove(&lane).unwrap_or_default();
            changes.follow(progress, if is_just_met { Duration::ZERO } else { patience }, now);
            self.changes.insert(lane, changes);
        }
    }

    /// Returns the convergence for a change that has been missing since `since`. A node may learn of missing changes only
    /// some moments after a heal, so a change that soon after the last convergence continues that one.
    fn open_for_change(&mut self, since: Instant, patience: Duration) -> OpenConvergence {
        match self.recent.pop_front_if(|last| since < last.ended + patience) {
            Some(FinishedConvergence { cause, took, partitioned_for, ended, .. }) => {
                OpenConvergence { cause, began: ended - took, partitioned_for }
            }
            None => OpenConvergence::new(ConvergenceCause::Change, since),
        }
    }

    fn finish(&mut self, now: Instant, now_ms: u64) {
        if let Some(OpenConvergence { cause, began, partitioned_for }) = self.open.take() {
            let took = now.saturating_duration_since(began);
            self.recent.truncate(RECENT_CONVERGENCES_MAX - 1);
            let finished = FinishedConvergence { cause, took, partitioned_for, ended_ms: now_ms, ended: now };
            self.recent.push_front(finished);
        }
        self.open_until = now;
        self.enter(ClusterState::Converged, now);
    }

    fn enter(&mut self, state: ClusterState, since: Instant) {
        if self.state != state {
            (self.state, self.since) = (state, since);
        }
    }
}

impl AwaitedChanges {
    fn follow(&mut self, progress: LaneProgress, patience: Duration, now: Instant) {
        self.missing = progress.missing;
        self.overdue.take_if(|mark| mark.seq <= progress.applied);
        self.in_transit.retain(|mark| mark.seq > progress.applied);
        if self.in_transit.back().is_none_or(|last| now >= last.since + LANE_MARK_EVERY) {
            self.in_transit.push_back(LaneMark { seq: progress.known, since: now });
        }
        while let Some(mark) = self.in_transit.pop_front_if(|mark| now >= mark.since + patience) {
            self.overdue = Some(LaneMark { seq: mark.seq, since: self.overdue.unwrap_or(mark).since });
        }
    }
}

impl OpenConvergence {
    fn new(cause: ConvergenceCause, began: Instant) -> OpenConvergence {
        OpenConvergence { cause, began, partitioned_for: Duration::ZERO }
    }
}

impl MemberReach {
    /// Returns the verdict that follows from the last one and from the evidence.
    fn after(
        before: Option<MemberReach>,
        evidence: MemberEvidence,
        patience: Duration,
        now: Instant,
    ) -> MemberReach {
        use MemberReach::{Awaited, Interrupted, Reached, Stopped, Unreachable};
        match (evidence, before) {
            (MemberEvidence::Reached, _) => Reached,
            (MemberEvidence::Stopped, _) => Stopped,
            // A starting node takes members for dead until their first answer arrives.
            (_, None | Some(Stopped)) => Awaited { since: now },
            (_, Some(Awaited { since })) if now < since + patience => Awaited { since },
            (MemberEvidence::Dead, _) => Unreachable { silent_since: None },
            (MemberEvidence::Silent, Some(Reached)) => Interrupted { since: now },
            (MemberEvidence::Silent, Some(Interrupted { since })) if now < since + patience => {
                Interrupted { since }
            }
            (MemberEvidence::Silent, Some(Awaited { since } | Interrupted { since })) => {
                Unreachable { silent_since: Some(since) }
            }
            (MemberEvidence::Silent, Some(Unreachable { silent_since })) => {
                Unreachable { silent_since: silent_since.or(Some(now)) }
            }
        }
    }

    fn is_unreachable(self) -> bool {
        matches!(self, MemberReach::Unreachable { .. })
    }

    fn is_in_contact(self) -> bool {
        matches!(self, MemberReach::Reached | MemberReach::Interrupted { .. })
    }
}

#[cfg(test)]
mod tests;
