//! Finds a session in a replica when the session's node is dead.

use std::sync::Arc;

use rumormq_custody::ReplicaNumber;
use rumormq_gossip::IncarnationId;

use super::Handovers;
use super::drain::preferred_node;
use crate::cluster::host::ReplicatedSession;

/// A callback that returns whether a replica was compared with the state that its node has found on disk after a
/// restart.
pub type IsJudged = Arc<dyn Fn(ReplicaNumber) -> bool + Send + Sync>;

impl Handovers {
    /// Continues a session from its replica if its node is dead, or merges the replica into the session here. Returns
    /// whether it has.
    pub(in crate::cluster) fn revive(&self, client: &str) -> bool {
        let Some(replicated) = self.context.session_replica_of_down_node(client) else { return false };
        let user = || self.context.host.replicated_user(replicated.replica, client);
        self.sets.sessions_discarded_below(client, user) <= replicated.claim
            && self.context.restore_session_from_replica(&replicated, replicated.claim, client)
    }

    /// Returns whether the replica of a client's session may turn out to be obsolete: its node has started again, and
    /// has not said yet what its disk has. A session from such a replica would take messages that the client has had.
    pub(in crate::cluster) fn replica_may_be_obsolete(&self, client: &str, is_judged: &IsJudged) -> bool {
        let Some(ReplicatedSession { replica, nodes, .. }) =
            self.context.session_replica_of_down_node(client)
        else {
            return false;
        };
        let is_later = |it: &IncarnationId| nodes.first().is_some_and(|of| of.name == it.name && of < it);
        !is_judged(replica) && self.sets.node().replicas().any(is_later)
    }

    /// Returns the keeper of the given incarnation. If gossip has not named the keeper yet, returns this node if it has
    /// the replica, or else the node that the incarnation would choose now.
    pub(in crate::cluster) fn keeper_of(&self, incarnation_id: &IncarnationId) -> Option<IncarnationId> {
        let published = self.context.members.published_by(incarnation_id);
        if published.keepers.present.is_none() && published.keepers.of_wills.is_none() {
            if self.context.host.replicas().iter().any(|replica| replica.head.of == *incarnation_id) {
                return Some(self.context.me());
            }
            let mut able = self.drain_targets();
            able.retain(|it| {
                self.context.site_of(&it.incarnation_id.name) == self.context.site_of(&incarnation_id.name)
            });
            return preferred_node(&able, incarnation_id.name.as_str())
                .map(|target| target.incarnation_id.clone());
        }
        let name = published.keepers.present?;
        if name == self.context.name_of_node().as_str() {
            return Some(self.context.me());
        }
        self.context.peers.destination(&name)
    }
}
