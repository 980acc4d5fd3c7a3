//! Tells members that have left from members that are down or unreachable, also after all nodes have restarted.
//!
//! An old data directory names members that have left since. So all nodes store the departures, and gossip spreads
//! them. A name may also join again, so a departure counts only if no later incarnation of that name is known.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_gossip::{Incarnation, IncarnationId, NodeName};

use super::ReplicatedSets;
use crate::cluster::sites::MULTI_SITE_MEMBERS_MAX;
use crate::thin::CollectBTree;

/// The last incarnation of each member that this process has not seen alive, or no longer waits for. The second table
/// has the entries that were removed from the first.
#[derive(Debug)]
pub(super) struct UnseenIncarnations(BTreeMap<NodeName, Incarnation>, BTreeMap<NodeName, Incarnation>);

impl UnseenIncarnations {
    pub fn new(stored: &[IncarnationId]) -> UnseenIncarnations {
        UnseenIncarnations(
            stored.iter().map(|start| (start.name.clone(), start.incarnation)).collect(),
            BTreeMap::new(),
        )
    }

    /// Adds a node that is still a member, although the replicated sets have dropped its incarnation.
    pub fn insert(&mut self, start: &IncarnationId) {
        if self.0.len() < MULTI_SITE_MEMBERS_MAX {
            self.0.insert(start.name.clone(), start.incarnation);
        }
    }

    /// Removes a member that is alive, or whose last incarnation has ended.
    pub fn remove(&mut self, name: &NodeName) {
        self.1.extend(self.0.remove_entry(name));
        if self.1.len() > MULTI_SITE_MEMBERS_MAX {
            self.1.pop_first();
        }
    }

    /// Returns the incarnation with which a member was last missing, even if the member is back.
    pub fn last_missing_incarnation(&self, name: &NodeName) -> Option<Incarnation> {
        self.0.get(name).or(self.1.get(name)).copied()
    }

    /// Returns whether the table has a later incarnation of the node than `start`.
    pub fn has_later(&self, start: &IncarnationId) -> bool {
        self.0.get(&start.name) > Some(&start.incarnation)
    }

    fn get(&self, name: &NodeName) -> Option<IncarnationId> {
        self.0.get(name).map(|incarnation| IncarnationId { name: name.clone(), incarnation: *incarnation })
    }
}

impl ReplicatedSets {
    /// Returns whether the node with this name has left for good, and has not been started again.
    pub(crate) fn has_left(&self, name: &NodeName) -> bool {
        let replication = self.replication.lock();
        let any = || IncarnationId { name: name.clone(), incarnation: Incarnation(0) };
        replication.node.has_left(&replication.unseen.get(name).unwrap_or_else(any))
            && replication.node.replicas().all(|incarnation_id| incarnation_id.name != *name)
    }

    /// Returns the members that are not in the replicated sets: they have been unreachable for `forget_after`, or since
    /// this node started.
    pub fn missing_members(&self) -> Vec<NodeName> {
        let mut names = self.transport.persistent_members();
        self.node().replicas().for_each(|start| _ = names.remove(&start.name));
        names.retain(|name| name != self.context.name_of_node() && !self.has_left(name));
        names.extend(self.awaited_members_not_in_sets());
        names.into_iter().collect()
    }

    /// Returns whether the client of a session with this expiry interval may be connected to a member that this node
    /// does not reach, or whose claims are still on their way. That doubt ends after `forward_buffer_age`.
    pub fn may_have_unseen_connection(&self, expiry: Duration, now: Instant) -> bool {
        let (age, stopped) = (self.context.config.forward.age, self.stopped_members());
        let is_unreached = |name: &NodeName| {
            !stopped.contains(name) && self.context.peers.find(name).is_none_or(|it| !it.was_just_reachable())
        };
        expiry < age
            && (self.has_just_met_member(now)
                || self.transport.members_met_within(age, now).iter().any(is_unreached))
    }

    /// Returns the last incarnation of each member that has left, the latest departure first.
    pub(crate) fn departed(&self) -> Vec<IncarnationId> {
        self.node().left().collect()
    }

    /// Returns the last known incarnation of each member that this node has met.
    pub(crate) fn last_incarnations(&self) -> Vec<IncarnationId> {
        self.last_incarnations_of(self.transport.known_peers().iter().map(|member| &member.name))
    }

    /// Returns the last incarnation of each of these nodes, if any is known.
    pub(crate) fn last_incarnations_of<'a>(
        &self,
        names: impl IntoIterator<Item = &'a NodeName>,
    ) -> Vec<IncarnationId> {
        let replication = self.replication.lock();
        let in_sets: BTreeMap<_, _> =
            replication.node.replicas().map(|start| (&start.name, start)).collect_map();
        let last = |name: &NodeName| in_sets.get(name).copied().cloned().max(replication.unseen.get(name));
        names.into_iter().filter_map(last).collect()
    }

    /// Notes the last incarnation that a peer knows of a member that is down or unreachable.
    pub(crate) fn note_last_incarnation(&self, start: &IncarnationId) {
        let mut replication = self.replication.lock();
        let (node, unseen) = (&replication.node, &replication.unseen);
        let is_news = unseen.0.get(&start.name) < Some(&start.incarnation)
            && !node.has_left(start)
            && node.replicas().chain([node.me()]).all(|incarnation_id| incarnation_id.name != start.name);
        if is_news && start.incarnation <= Incarnation::MAX_HEARSAY && unseen.0.len() < MULTI_SITE_MEMBERS_MAX
        {
            replication.unseen.0.insert(start.name.clone(), start.incarnation);
            drop(replication);
            self.transport.readmit_member(&start.name);
        }
    }
}
