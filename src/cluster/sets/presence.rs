//! Tells nodes that have gone for good from those that are only away, or that this node has not met yet.

use std::collections::{HashMap, HashSet};
use std::time::Instant;

use rumormq_gossip::{MemberState, NodeName, ReplicaId};

use crate::cluster::{Cluster, Sets, origin_of};

/// The other nodes that have not left for good.
pub(crate) struct Presence {
    /// The newest known incarnation of each node, by its number in the names of publishes.
    pub replicas: HashMap<u64, ReplicaId>,
    /// Whether all nodes that may return are among them. After a restart, that takes a while.
    is_complete: bool,
}

impl Presence {
    /// Returns whether the incarnation with this number has ended for good: its node has restarted or left, or was away
    /// for so long that the cluster has forgotten it.
    pub fn is_gone(&self, origin: u64) -> bool {
        self.is_complete && !self.replicas.contains_key(&origin)
    }
}

impl Sets {
    /// Returns the newest known incarnation of every other node that has not left for good, by its number in the names
    /// of publishes.
    pub(crate) fn present_replicas(&self) -> HashMap<u64, ReplicaId> {
        let node = self.node();
        let me = &node.me().name;
        let mut newest: HashMap<&NodeName, &ReplicaId> = HashMap::new();
        for replica in node.replicas() {
            let known = newest.entry(&replica.name).or_insert(replica);
            if known.incarnation < replica.incarnation {
                *known = replica;
            }
        }
        newest.remove(me);
        newest.into_values().map(|replica| (origin_of(replica), replica.clone())).collect()
    }

    /// Returns whether this node has everything that nodes which may return have written to the replicated sets.
    pub(crate) fn is_current(&self, presence: &Presence) -> bool {
        let node = self.node();
        let is_live = |replica| node.member_state(replica).is_some_and(MemberState::is_live);
        presence.is_complete && node.converged() && presence.replicas.values().all(is_live)
    }

    /// Returns whether a replica will not deliver its messages any more: it counts as dead, stopped or left, or the
    /// node was restarted.
    pub(crate) fn is_gone(&self, holder: &ReplicaId) -> bool {
        self.context.peers.link_to(&holder.name).is_some_and(|link| link.replica != *holder)
            || !self.node().member_state(holder).is_some_and(MemberState::is_live)
    }
}

impl Cluster {
    /// Returns the nodes that are present.
    pub(crate) fn presence(&self, now: Instant) -> Presence {
        let replicas = self.sets.present_replicas();
        let names: HashSet<&NodeName> = replicas.values().map(|replica| &replica.name).collect();
        let is_complete = self.transport.is_ready()
            && self.transport.recent_members(now).iter().all(|name| names.contains(name));
        Presence { replicas, is_complete }
    }
}
