//! Drain targets: the nodes that are asked to take the sessions of a node that is about to leave.
//!
//! Such a request moves nothing by itself. The drain target claims the session as if its client had connected, but with
//! a claim that gives way to a real connection. So a client that returns meanwhile, on any node, gets its session.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

use rumormq_custody::HandoverMessage;
use rumormq_gossip::IncarnationId;
use rumormq_machine::clock;
use rumormq_machine::wakeups::wait_while;

use super::Handovers;

/// How long to wait at most until the other nodes have everything that this node has to send.
const DRAIN_FLUSH_TIMEOUT: Duration = Duration::from_secs(30);

/// A drain target: a live node that takes sessions and clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrainTarget {
    /// The node.
    pub incarnation_id: IncarnationId,
    /// The address for its clients, if it announces one.
    pub mqtt: Option<String>,
}

/// Returns the drain target for this client. It stays the same as long as that node is there. Clients are spread
/// evenly.
pub fn preferred_node<'a>(drain_targets: &'a [DrainTarget], client: &str) -> Option<&'a DrainTarget> {
    drain_targets.iter().max_by_key(|target| {
        let mut hasher = DefaultHasher::new();
        (target.incarnation_id.name.as_str(), client).hash(&mut hasher);
        hasher.finish()
    })
}

impl Handovers {
    /// Returns the nodes that can be asked to take a session: those of this site, or else those of others.
    pub fn drain_targets(&self) -> Vec<DrainTarget> {
        let (far, near): (Vec<_>, Vec<_>) =
            self.staying_nodes().into_iter().partition(|it| self.context.is_far(&it.incarnation_id.name));
        // Clients may have no way to another site.
        if near.is_empty() {
            far.into_iter().map(|it| DrainTarget { mqtt: None, ..it }).collect()
        } else {
            near
        }
    }

    fn staying_nodes(&self) -> Vec<DrainTarget> {
        let staying = self.context.members.staying().into_iter();
        let able = staying.filter(|(incarnation_id, _)| {
            let peer = self.context.peers.find(&incarnation_id.name);
            peer.is_some_and(|peer| peer.is_reachable_as(incarnation_id))
        });
        able.map(|(incarnation_id, addresses)| DrainTarget { incarnation_id, mqtt: addresses.mqtt }).collect()
    }

    /// Asks a node to take a session of this one. Once that node has it, the session ends here. The request may be
    /// lost, or the node may not be able to take the session.
    pub fn offer_session(&self, to: &DrainTarget, id: &str) {
        self.context.send(&to.incarnation_id, &HandoverMessage::Adopt { id: id.into() });
    }

    /// Takes a session from a node that is about to leave. Nothing happens if a reachable node has claimed the session
    /// since. If the client connects elsewhere at this moment, that claim is later.
    pub(super) fn adopt(&self, from: &IncarnationId, id: &str) {
        let is_free = self
            .sets
            .session_owner(id)
            .is_none_or(|claim| claim.owner == *from || !self.context.has_way_to(&claim.owner));
        if is_free && self.context.host.session_claim(id).is_none() {
            self.fetch_from(from, id);
        }
    }

    /// Fetches a session for which no client has connected here.
    pub(super) fn fetch_from(&self, holder: &IncarnationId, id: &str) {
        self.fetch(id, None, false, Some(holder.clone()), || {
            self.sets.write_adoption_claim(id, clock::now())
        });
    }

    /// Returns whether a session is on its way from or to another node that can be reached.
    pub(in crate::cluster) fn has_moves(&self) -> bool {
        let departs =
            |id: &str| self.sets.owner_elsewhere(id).is_some_and(|it| self.context.answers(&it.owner));
        self.departing().iter().any(|id| departs(id)) || self.moves().has_fetches()
    }

    /// Returns whether sessions are still moving to `asker`, a restarted node that asks in rounds. After its first
    /// round, a move counts only if the previous round saw it, too: otherwise busy clients would let no round be quiet.
    /// Two quiet rounds still prove that earlier moves are over.
    pub(in crate::cluster) fn has_sessions_returning_to(&self, asker: &IncarnationId) -> bool {
        let ids = self.departing_to(asker);
        let mut met = self.moves_at_last_round.lock();
        let former = met.get(&asker.name).filter(|(start, _)| start == asker);
        let is_busy = ids.iter().any(|id| former.is_none_or(|(_, former)| former.contains(id)));
        met.insert(asker.name.clone(), (asker.clone(), ids.into_iter().collect()));
        is_busy
    }

    /// Waits until the other nodes have everything that this node has forwarded and written, and until late publishes
    /// for sessions that were here have been passed on. The wait is limited, in case a node does not answer.
    pub async fn flush(&self) {
        let deadline = clock::now() + DRAIN_FLUSH_TIMEOUT;
        if !self.streams.lock_retention_pins().is_empty() {
            tokio::time::sleep(self.context.session_move_timeout()).await;
        }
        wait_while(deadline, || self.context.peers.has_backlog() || !self.sets.peers_have_own_changes())
            .await;
        // A slow WAN link has no fixed time limit: the wait goes on while other sites keep acknowledging messages.
        let acked = || {
            self.context.peers.all().iter().filter(|it| it.is_far()).map(|it| it.counters.acked.get()).sum()
        };
        let mut before: u64 = 0;
        while std::mem::replace(&mut before, acked()) != before && self.context.peers.has_backlog() {
            wait_while(clock::now() + DRAIN_FLUSH_TIMEOUT, || self.context.peers.has_backlog()).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    fn drain_targets(names: &[&str]) -> Vec<DrainTarget> {
        let target = |name: &&str| DrainTarget {
            incarnation_id: IncarnationId {
                name: NodeName::parse(name).unwrap(),
                incarnation: Incarnation(1),
            },
            mqtt: None,
        };
        names.iter().map(target).collect()
    }

    #[test]
    fn clients_are_spread_evenly_and_stay_where_they_can() {
        let (three, two) = (drain_targets(&["a@h", "b@h", "c@h"]), drain_targets(&["c@h", "a@h"]));
        let mut counts = [0; 3];
        for client in 0..3000 {
            let client = format!("client-{client}");
            let chosen = preferred_node(&three, &client).unwrap();
            counts[three.iter().position(|target| target == chosen).unwrap()] += 1;
            if chosen.incarnation_id.name.as_str() != "b@h" {
                assert_eq!(preferred_node(&two, &client), Some(chosen));
            }
        }
        assert!(counts.iter().all(|count| (900..1100).contains(count)), "{counts:?}");
        assert_eq!(preferred_node(&[], "c"), None);
    }
}
