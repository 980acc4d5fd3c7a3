//! Says which other nodes can be reached, and what they understand.

use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::{NodeName, ReplicaId};

use super::ClusterContext;
use crate::cluster::link::SPOKEN;
use crate::cluster::membership::Peer;
use crate::cluster::observe::Bottleneck;
use crate::cluster::wire::origin_of;
use crate::router::PeerIndex;

impl ClusterContext {
    /// Returns this node and those that count as alive, by their numbers in the names of publishes.
    pub fn live_origins(&self) -> Vec<u64> {
        self.reachable().iter().chain([&self.config.replica]).map(origin_of).collect()
    }

    /// Returns the peers that count as alive and can be reached.
    pub(crate) fn reachable(&self) -> Vec<ReplicaId> {
        let peers = self.peers.all();
        peers.iter().filter_map(|peer| peer.destination().filter(|it| peer.is_reachable_as(it))).collect()
    }

    /// Returns whether a member of this site can be reached, and gossip has not brought its announcements yet.
    pub(crate) fn lacks_announcements(&self) -> bool {
        self.reachable()
            .iter()
            .any(|it| !self.is_far(&it.name) && self.members.published_by(it).has_sessions.is_none())
    }

    /// Returns the protocol version that this node and a peer have in common. For a peer without a link,
    /// this is known once the peer's announcements have arrived.
    pub(crate) fn protocol_of(&self, replica: &ReplicaId) -> Option<u16> {
        let linked = self.peers.find(&replica.name)?.protocol();
        linked.or_else(|| {
            let published = self.members.published_by(replica);
            published
                .protocol
                .filter(|protocol| *protocol >= SPOKEN.min)
                .map(|protocol| protocol.min(SPOKEN.max))
        })
    }

    /// Returns whether a peer is known to have a protocol in common with this node.
    pub(crate) fn is_understood(&self, replica: &ReplicaId) -> bool {
        // Announcements come in datagrams, which may not get here. A path within the site is proof enough.
        self.protocol_of(replica).is_some()
            || self.peers.find(&replica.name).is_some_and(|peer| !peer.is_far() && peer.way().is_some())
    }

    /// Returns whether there is a reliable way to the replica, and it counts as alive.
    pub(crate) fn is_reachable(&self, replica: &ReplicaId) -> bool {
        self.peers.find(&replica.name).is_some_and(|peer| peer.is_reachable_as(replica))
    }

    /// Returns whether there is a way to the replica, over a link or through a third node.
    pub(crate) fn has_way_to(&self, replica: &ReplicaId) -> bool {
        self.peers.find(&replica.name).is_some_and(|peer| peer.has_way_to(replica))
    }

    /// Returns whether there is a way to the replica, and it has answered on that way lately.
    pub(crate) fn answers(&self, replica: &ReplicaId) -> bool {
        self.peers.find(&replica.name).is_some_and(|peer| peer.answers(replica))
    }

    /// Returns the number that stands for this node's name, as
    /// [`PeerMembers::identity`](crate::router::PeerMembers::identity) does for other nodes.
    pub fn identity(&self) -> u64 {
        self.identity
    }

    /// Returns the replica that an index in a match stands for, with its peer, if it can be reached now.
    pub fn reached(&self, index: PeerIndex) -> Option<(ReplicaId, Arc<Peer>)> {
        self.peers.entry(index).filter(|(replica, peer)| peer.is_reachable_as(replica))
    }

    /// Returns whether an index in a match stands for a node that is known to be in this site.
    pub fn is_near(&self, index: PeerIndex) -> bool {
        self.peers.entry(index).is_some_and(|(_, peer)| peer.is_near())
    }

    /// Returns whether [`ClusterContext::reached`] would return a replica.
    pub fn reaches(&self, index: PeerIndex) -> bool {
        self.peers.reaches(index)
    }

    /// Returns whether every node that has not left can be reached, directly or through others.
    pub fn reaches_all(&self) -> bool {
        self.peers.all().iter().all(|peer| peer.is_reachable() || peer.name() == self.name_of_node())
    }

    /// Returns the worst link on which messages wait because the network is full, by the name of its other end.
    pub fn bottleneck(&self, now: Instant) -> Option<(NodeName, Bottleneck)> {
        let sent = self.counters.sent.totals();
        let all = self.peers.all().into_iter().filter(|peer| peer.is_reachable()).filter_map(|peer| {
            let (link, waited) = (peer.first_link_to(&peer.destination()?)?, peer.backlog(now).oldest);
            let bottleneck = link.congestion.lock().bottleneck(waited, sent, now)?;
            Some((link.replica.name.clone(), bottleneck))
        });
        all.max_by_key(|(_, bottleneck)| bottleneck.delay)
    }

    /// Returns whether the present link to a member has worked again since another one was dialled.
    pub(crate) fn is_answered(&self, name: &NodeName, since: Instant) -> bool {
        let link = self.peers.link_to(name);
        link.is_some_and(|link| link.answered() > since)
    }
}
