//! Tells a search who may have a session, and finds it in a replica when its node is dead.

use std::sync::Arc;

use rumormq_custody::{ReplicaNumber, SearchedNode, SessionSearchGoal, SessionSearchView, Verdict};
use rumormq_gossip::IncarnationId;
use rumormq_network::Standing;
use rumormq_wire::gossip::SESSION_CLAIMS_SET;

use super::Handovers;
use super::drain::preferred_node;
use crate::cluster::host::{ClientSessionAwareness, ReplicatedSession, RevivalReason};

/// A callback that returns whether a replica was compared with the state that its node has found on disk after a
/// restart.
pub type IsJudged = Arc<dyn Fn(ReplicaNumber) -> bool + Send + Sync>;

impl Handovers {
    /// Returns the state of these holders of a session and of the members. `sequence` is that of this node's claim.
    pub(super) fn search_view(
        &self,
        id: &str,
        goal: SessionSearchGoal,
        mut holders: Vec<IncarnationId>,
        sequence: u64,
    ) -> SessionSearchView {
        let (context, roster) = (&self.context, self.context.roster());
        let is_revived = goal != SessionSearchGoal::Discarded && self.revive(id);
        let describe = |start: &IncarnationId, stand_ins| {
            // Other sites and stopping nodes do not acknowledge claims.
            let has_claim = context.is_far(&start.name)
                || roster.standing(&start.name) == Some(Standing::Stopped)
                || self.sets.acknowledged_by(SESSION_CLAIMS_SET, start) >= sequence;
            SearchedNode { verdict: context.verdict(start), has_claim, stand_ins }
        };
        let mut view = SessionSearchView {
            is_revived,
            is_claim_hidden: self.sets.session_owner(id).is_none(),
            ..SessionSearchView::default()
        };
        while let Some(start) = holders.pop() {
            let node = describe(&start, self.stand_ins(id, &start));
            let is_new = |it: &&IncarnationId| node.verdict == Verdict::Dead && !view.nodes.contains_key(*it);
            holders.extend(node.stand_ins.iter().filter(is_new).filter(|it| **it != start).cloned());
            view.nodes.insert(start, node);
        }
        let has_listened = context.has_listened();
        for member in context.last_starts() {
            let is_unheard = !has_listened || roster.standing(&member.name) == Some(Standing::Arriving);
            if is_unheard || goal == SessionSearchGoal::Known {
                let node = view.nodes.entry(member.clone()).or_insert_with(|| describe(&member, Vec::new()));
                view.may_lack_claims |= is_unheard && !node.has_claim && node.verdict != Verdict::Dead;
                view.members.push(member);
            }
        }
        let is_known = || context.host.client_awareness(id) == ClientSessionAwareness::Known;
        view.own_claim =
            context.host.session_claim(id).filter(|own| own.0 < u64::MAX && is_known()).unwrap_or_default();
        view
    }

    /// Returns the other nodes that answer for a holder of a session when that holder is dead.
    fn stand_ins(&self, id: &str, start: &IncarnationId) -> Vec<IncarnationId> {
        // A node that has just started may not know the keeper. A replica here then names the keepers that have passed it on.
        let replicas = self.context.host.replicated(id).into_iter();
        let passers = replicas.flat_map(|it| it.nodes.into_iter().skip_while(|node| node != start).skip(1));
        let later = self.context.roster().last_start(&start.name).filter(|it| it > start);
        let all = passers.chain(later).chain(self.keeper_of(start));
        all.filter(|it| *it != self.context.me()).collect()
    }

    /// Continues a session from its replica if its node is dead, or merges the replica into the session here. Returns
    /// whether it has.
    pub(in crate::cluster) fn revive(&self, client: &str) -> bool {
        let Some(replicated) = self.context.session_replica_of_down_node(client) else { return false };
        let user = || self.context.host.replicated_user(replicated.replica, client);
        self.sets.sessions_discarded_below(client, user) <= replicated.claim
            && self.context.restore_session_from_replica(&replicated, RevivalReason::Claim, client)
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
