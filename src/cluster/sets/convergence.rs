//! Gives the [`ConvergenceTracker`](crate::cluster::observe::ConvergenceTracker) its evidence.

use std::collections::BTreeMap;

use rumormq_custody::NodePhase;
use rumormq_gossip::{IncarnationId, LaneLag, MemberState, NodeName};
use rumormq_machine::clock;
use rumormq_network::Standing;

use super::ReplicatedSets;
use crate::cluster::observe::{ClusterEvidence, Convergence, LaggingLane, LaneProgress, MemberEvidence};

impl ReplicatedSets {
    /// Returns the present state of the cluster, as far as this node knows. Every display of the state comes from here.
    pub fn convergence(&self) -> Convergence {
        // The evidence is gathered under the lock, so that older evidence never follows newer.
        let mut tracker = self.convergence.lock();
        let (evidence, now) = (self.gather_evidence(), clock::now());
        tracker.handle_evidence(evidence, now, clock::cluster_ms());
        tracker.convergence(now)
    }

    /// Returns how many of this node's changes each member of its site has not acknowledged, unless there are none.
    pub fn unconfirmed_changes(&self) -> BTreeMap<NodeName, u64> {
        let (members, lags, me) = self.members_and_lags();
        let mut changes = BTreeMap::new();
        for lag in lags.into_iter().filter(|it| it.origin == me && !self.context.is_far(&it.node.name)) {
            if members.get(&lag.node.name).is_some_and(|(id, _)| *id == lag.node) {
                *changes.entry(lag.node.name).or_default() += lag.missing;
            }
        }
        changes
    }

    fn gather_evidence(&self) -> ClusterEvidence {
        let (known, lags, me) = self.members_and_lags();
        let is_current = |id: &IncarnationId| {
            *id == me || known.get(&id.name).is_some_and(|(it, state)| it == id && is_live(*state))
        };
        let lags = lags.into_iter().filter(|it| is_current(&it.node) && is_current(&it.origin)).map(
            |LaneLag { node, origin, set, applied, known, missing, .. }| {
                (LaggingLane { node, origin, set }, LaneProgress { applied, known, missing })
            },
        );
        let judged = known.iter().filter_map(|(name, (id, state))| {
            let evidence = match state {
                Some(MemberState::Left) => return None,
                Some(MemberState::Stopped) => MemberEvidence::Stopped,
                Some(MemberState::Dead) => MemberEvidence::Dead,
                Some(_) if self.context.path_to(id).is_some() => MemberEvidence::Reached,
                Some(_) | None => MemberEvidence::Silent,
            };
            Some((name.clone(), evidence))
        });
        let roster = self.context.roster();
        let missing = roster.outside_sets().map(|name| match roster.standing(name) {
            Some(Standing::Stopped) => (name.clone(), MemberEvidence::Stopped),
            _ => (name.clone(), MemberEvidence::Dead),
        });
        let is_joining = matches!(self.context.phase(), NodePhase::Restored | NodePhase::Starting);
        ClusterEvidence {
            members: missing.chain(judged).collect::<BTreeMap<_, _>>(),
            lags: lags.collect(),
            is_joining,
            is_stranded: self.transport.is_stranded(),
            round_trip: self.context.round_trip(),
            gathering: self.transport.gathering(),
        }
    }

    /// Returns the other members, all lags, and this node's incarnation. Each member has its newest live incarnation, or
    /// else its newest.
    fn members_and_lags(&self) -> (BTreeMap<NodeName, CurrentIncarnation>, Vec<LaneLag>, IncarnationId) {
        let node = self.node();
        let mut members = BTreeMap::<NodeName, CurrentIncarnation>::new();
        for id in node.replicas().filter(|id| id.name != node.me().name) {
            let state = node.member_state(id);
            if is_live(state) || members.get(&id.name).is_none_or(|(_, earlier)| !is_live(*earlier)) {
                members.insert(id.name.clone(), (id.clone(), state));
            }
        }
        (members, node.lags(clock::now()), node.me().clone())
    }
}

type CurrentIncarnation = (IncarnationId, Option<MemberState>);

fn is_live(state: Option<MemberState>) -> bool {
    state.is_some_and(MemberState::is_live)
}
