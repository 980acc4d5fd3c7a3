//! Tells which other nodes are reachable, and which protocol version they speak.

use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_router::PeerIndex;
use rumormq_wire::origin_id_of;

use super::NetworkContext;
use crate::counters::BottleneckLink;
use crate::link::SUPPORTED_PROTOCOLS;
use crate::membership::Peer;

impl NetworkContext {
    /// Returns the origin numbers of this node and all reachable nodes. Such a number stands for an incarnation in
    /// publish IDs.
    pub fn live_origins(&self) -> Vec<u64> {
        self.reachable().iter().chain([&self.config.incarnation_id]).map(origin_id_of).collect()
    }

    /// Returns the peers that count as alive and can be reached.
    pub fn reachable(&self) -> Vec<IncarnationId> {
        let peers = self.peers.all();
        peers.iter().filter_map(|peer| peer.destination().filter(|it| peer.is_reachable_as(it))).collect()
    }

    /// Returns whether a member of this site can be reached, and gossip has not brought its announcements yet.
    pub fn lacks_member_announcements(&self) -> bool {
        self.reachable()
            .iter()
            .any(|it| !self.is_far(&it.name) && self.members.published_by(it).has_sessions.is_none())
    }

    /// Returns the protocol version that this node and a peer have in common. For a peer without a link,
    /// this is known once the peer's announcements have arrived.
    pub fn protocol_of(&self, incarnation_id: &IncarnationId) -> Option<u16> {
        let linked = self.peers.find(&incarnation_id.name)?.protocol();
        linked.or_else(|| {
            let published = self.members.published_by(incarnation_id);
            published
                .protocol
                .filter(|protocol| *protocol >= SUPPORTED_PROTOCOLS.min)
                .map(|protocol| protocol.min(SUPPORTED_PROTOCOLS.max))
        })
    }

    /// Returns whether a peer is known to have a protocol in common with this node.
    pub fn is_protocol_compatible(&self, incarnation_id: &IncarnationId) -> bool {
        // A peer gossips its protocol version in datagrams, which may not arrive. A working path within the site proves
        // a common version, too.
        self.protocol_of(incarnation_id).is_some()
            || self
                .peers
                .find(&incarnation_id.name)
                .is_some_and(|peer| !peer.is_far() && peer.way().is_some())
    }

    /// Returns whether this incarnation of a peer counts as alive, and a reliable link or path leads to it.
    pub fn is_reachable(&self, incarnation_id: &IncarnationId) -> bool {
        self.peers.find(&incarnation_id.name).is_some_and(|peer| peer.is_reachable_as(incarnation_id))
    }

    /// Returns whether a direct link or a path through other nodes leads to this incarnation of a peer.
    pub fn has_way_to(&self, incarnation_id: &IncarnationId) -> bool {
        self.peers.find(&incarnation_id.name).is_some_and(|peer| peer.has_way_to(incarnation_id))
    }

    /// Returns whether this incarnation of a peer has recently answered on its current link or path.
    pub fn answers(&self, incarnation_id: &IncarnationId) -> bool {
        self.peers.find(&incarnation_id.name).is_some_and(|peer| peer.answers(incarnation_id))
    }

    /// Returns the incarnation and the peer behind an index from the router, if that incarnation is reachable now.
    pub fn reached(&self, index: PeerIndex) -> Option<(IncarnationId, Arc<Peer>)> {
        self.peers.entry(index).filter(|(incarnation_id, peer)| peer.is_reachable_as(incarnation_id))
    }

    /// Returns whether an index from the router stands for a node that is known to be in this site.
    pub fn is_near(&self, index: PeerIndex) -> bool {
        self.peers.entry(index).is_some_and(|(_, peer)| peer.is_near())
    }

    /// Returns whether the node behind an index from the router is reachable now.
    pub fn reaches(&self, index: PeerIndex) -> bool {
        self.peers.reaches(index)
    }

    /// Returns whether every node that has not left can be reached, directly or through others.
    pub fn reaches_all(&self) -> bool {
        self.peers.all().iter().all(|peer| peer.is_reachable() || peer.name() == self.name_of_node())
    }

    /// Returns the worst link on which messages wait because the network is full, by the name of its other end.
    pub fn bottleneck(&self, now: Instant) -> Option<(NodeName, BottleneckLink)> {
        let sent = self.counters.sent.totals();
        let all = self.peers.all().into_iter().filter(|peer| peer.is_reachable()).filter_map(|peer| {
            let (link, waited) = (peer.first_link_to(&peer.destination()?)?, peer.backlog(now).oldest);
            let bottleneck = link.congestion.lock().bottleneck(waited, sent, now)?;
            Some((link.incarnation_id.name.clone(), bottleneck))
        });
        all.max_by_key(|(_, bottleneck)| bottleneck.delay)
    }

    /// Returns whether the current link to a member has answered after `since`, the time at which a replacement was
    /// dialled.
    pub fn is_answered(&self, name: &NodeName, since: Instant) -> bool {
        let link = self.peers.link_to(name);
        link.is_some_and(|link| link.answered() > since)
    }
}
