//! Tells how much of the other members' changes this node has.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;
use std::time::Instant;

use rumormq_gossip::{IncarnationId, NodeName, SetId};
use rumormq_machine::clock;
use rumormq_wire::gossip::{ACCESS_CONTROL_SET, ROUTES_SET, SESSION_CLAIMS_SET, SITE_LOCAL_ROUTES_SET};

use super::ReplicatedSets;

impl ReplicatedSets {
    /// Returns whether an incarnation is a member, and this node has its routes up to the sequence number `routes`.
    pub(crate) fn has_routes_of(&self, incarnation_id: &IncarnationId, routes: u64) -> bool {
        let replication = self.replication.lock();
        replication.node.is_member(incarnation_id) && replication.knows_routes(incarnation_id, routes)
    }

    /// Returns how far a member has acknowledged this node's changes of a set.
    pub(in crate::cluster) fn acknowledged_by(&self, set: SetId, member: &IncarnationId) -> u64 {
        self.node().acknowledged_by(set, member)
    }

    /// Returns the starts of a node whose routes this node has.
    pub(in crate::cluster) fn incarnations_with_routes(
        &self,
        name: &NodeName,
        now: Instant,
    ) -> impl Iterator<Item = IncarnationId> {
        let members = self.node().members(now);
        members.into_iter().filter(move |member| member.replica.name == *name).filter_map(|member| {
            let is_linked = self.context.has_way_to(&member.replica);
            let lane = member.lanes.iter().find(|lane| lane.set == ROUTES_SET)?;
            (lane.lag_ops() == 0 && (is_linked || lane.applied.seq > 0)).then_some(member.replica)
        })
    }

    /// Returns the members that have routes, of which none has arrived.
    pub(in crate::cluster) fn members_with_routes_pending(&self, now: Instant) -> BTreeSet<NodeName> {
        let mut members = self.node().members(now);
        members.retain(|it| {
            it.lanes.iter().any(|lane| lane.set == ROUTES_SET && lane.applied.seq == 0 && lane.lag_ops() > 0)
        });
        members.into_iter().map(|member| member.replica.name).collect::<BTreeSet<_>>()
    }

    /// Returns the members' routes, claims and rights whose first transfer is under way, each with a number that falls as
    /// pieces arrive. A node that remembers its cluster leaves out other sites: it keeps their messages instead of
    /// waiting.
    pub(crate) fn initial_sync_progress(&self) -> Vec<((SetId, IncarnationId), u64)> {
        let node = self.node();
        let awaited =
            node.replicas().filter(|it| self.context.config.remembered.peers.is_empty() || !node.is_far(it));
        let lanes = awaited.flat_map(|it| {
            [ROUTES_SET, SITE_LOCAL_ROUTES_SET, SESSION_CLAIMS_SET, ACCESS_CONTROL_SET].map(|set| (set, it))
        });
        let first = lanes.filter(|(set, it)| node.applied(*set, it).is_some_and(|head| head.seq == 0));
        first.filter_map(|(set, it)| Some(((set, it.clone()), u64::MAX - node.staged(set, it)?))).collect()
    }

    /// Returns whether this node has fetched the users, operators and configuration of a peer since its start, or has had no
    /// other member to fetch them from. Until then, its stored rights may have been withdrawn.
    pub(crate) fn has_learnt_withdrawals(&self) -> bool {
        let is_alone = || self.transport.is_ready() && self.context.roster().all(clock::now()).is_empty();
        let has_caught_up = || self.node().has_caught_up(ACCESS_CONTROL_SET);
        let has_learnt = self.has_learnt_withdrawals.load(Ordering::Relaxed) || has_caught_up() || is_alone();
        self.has_learnt_withdrawals.fetch_or(has_learnt, Ordering::Relaxed);
        has_learnt
    }
}
