//! Finds the copy of a session whose holder does not answer.

use std::sync::Arc;

use rumormq_gossip::ReplicaId;

use super::Handovers;
use super::drain::preferred_node;
use crate::cluster::host::Copied;
use crate::custody::CopyId;

/// Returns whether a copy was compared with the disk of its node's next start.
pub type IsJudged = Arc<dyn Fn(CopyId) -> bool + Send + Sync>;

impl Handovers {
    /// Continues a session from its copy if its node cannot be reached, or merges the copy into the session here.
    pub(in crate::cluster) fn revive(&self, client: &str) {
        if let Some(copied) = self.context.copy_of_lost(client)
            && self.sets.discards_below(client) <= copied.claim
        {
            self.context.continue_session(&copied, copied.claim, client);
        }
    }

    /// Returns whether the copy of a client's session may turn out to be obsolete: its node has started again, and has not
    /// said yet what its disk has. A session from such a copy would take messages that the client has had.
    pub(in crate::cluster) fn may_be_obsolete(&self, client: &str, is_judged: &IsJudged) -> bool {
        let Some(Copied { copy, nodes, .. }) = self.context.copy_of_lost(client) else { return false };
        let is_later = |it: &ReplicaId| nodes.first().is_some_and(|of| of.name == it.name && of < it);
        !is_judged(copy) && self.sets.node().replicas().any(is_later)
    }

    /// Returns the node that keeps the copy of `replica`. The announcement may not have arrived. Then the
    /// result is this node if it has a copy, or else the one that `replica` would choose now.
    pub(in crate::cluster) fn keeper_of(&self, replica: &ReplicaId) -> Option<ReplicaId> {
        let published = self.context.members.published_by(replica);
        if published.keepers.present.is_none() && published.keepers.of_wills.is_none() {
            if self.context.host.copies().iter().any(|copy| copy.head.of == *replica) {
                return Some(self.context.me());
            }
            let mut able = self.drain_targets();
            able.retain(|it| self.context.site_of(&it.replica.name) == self.context.site_of(&replica.name));
            return preferred_node(&able, replica.name.as_str()).map(|target| target.replica.clone());
        }
        let name = published.keepers.present?;
        if name == self.context.name_of_node().as_str() {
            return Some(self.context.me());
        }
        self.context.peers.destination(&name)
    }
}
