//! The settings, the broker, the other nodes, the counters and the events, which all parts of the cluster use.

use std::sync::Arc;

use rumormq_gossip::{NodeName, ReplicaId};
use smallvec::SmallVec;

use super::config::ClusterConfig;
use super::host::Host;
use super::link::SPOKEN;
use super::membership::{Members, Peers};
use super::observe::{ClusterCounters, Events, LongWork};
use super::shared::identity_of;
use super::sites::{SiteConfig, SiteName, SiteRoutes};
use super::{Peer, origin_of};
use crate::backlog::Blocks;
use crate::machine::clock;
use crate::router::PeerSet;

/// The settings, the broker, the other nodes, the counters and the events.
pub struct ClusterContext {
    pub(super) config: ClusterConfig,
    pub(super) host: Arc<dyn Host>,
    pub(super) members: Members,
    pub(super) peers: Peers,
    /// The lines, and the routes to other sites.
    pub sites: SiteRoutes,
    /// The number of this node's name, for groups that choose a member by it.
    pub(super) identity: u64,
    /// The counters for the metrics.
    pub counters: ClusterCounters,
    /// Events for operators.
    pub events: Events,
    /// The progress of long work, for operators.
    pub work: LongWork,
}

impl ClusterContext {
    pub(super) fn new(config: ClusterConfig, host: Arc<dyn Host>) -> ClusterContext {
        ClusterContext {
            members: Members::default(),
            peers: Peers::new(&config),
            sites: SiteRoutes::default(),
            identity: identity_of(config.replica.name.as_str()),
            counters: ClusterCounters::default(),
            events: Events::default(),
            work: LongWork::default(),
            host,
            config,
        }
    }

    /// Returns the nodes that have matching subscribers.
    pub fn destinations(&self, matched: &PeerSet) -> SmallVec<[Arc<Peer>; 4]> {
        self.peers.destinations(matched).into_iter().map(|(peer, _)| peer).collect()
    }

    /// Returns the blocks of this node's backlogs.
    pub fn blocks(&self) -> &Arc<Blocks> {
        &self.config.blocks
    }

    /// Returns the time after which the routes of a silent member end, unless their sessions outlive their connections.
    pub fn forget_after(&self) -> std::time::Duration {
        self.config.gossip.forget_after
    }

    /// Returns the name of the cluster.
    pub fn name(&self) -> &str {
        &self.config.cluster
    }

    /// Returns how many milliseconds the clocks of linked members were ahead.
    pub fn clock_skews(&self) -> Vec<(ReplicaId, i64)> {
        self.members.clock_skews()
    }

    /// Returns the settings of this node's site.
    #[inline]
    pub fn site(&self) -> &SiteConfig {
        &self.config.site
    }

    /// Returns whether this node has a site, or knows of a node that has one.
    #[inline]
    pub fn has_sites(&self) -> bool {
        self.peers.has_sites()
    }

    /// Returns the site of a node, as far as it is known.
    pub fn site_of(&self, name: &NodeName) -> SiteName {
        self.peers.site_of(name).unwrap_or_else(|| self.site().name().clone())
    }

    /// Returns whether a node is known to be in another site.
    pub fn is_far(&self, name: &NodeName) -> bool {
        self.has_sites() && self.peers.site_of(name).is_some()
    }

    /// Returns whether clients wait for a node while it can be reached.
    pub(super) fn is_awaited(&self, name: &NodeName) -> bool {
        self.site().wait_for == super::sites::WaitFor::Cluster || !self.is_far(name)
    }

    /// Returns the links and the lines that are up.
    pub(super) fn connections(&self) -> impl Iterator<Item = Arc<super::membership::Link>> {
        self.peers.links().chain(self.sites.lines().into_iter().map(|line| line.link.clone()))
    }

    /// Returns whether any link or line is up.
    pub(super) fn has_links(&self) -> bool {
        self.connections().next().is_some()
    }

    /// Returns the name of this node.
    pub fn name_of_node(&self) -> &NodeName {
        &self.config.replica.name
    }

    /// Returns the peer with this name, if it is known.
    pub fn peer(&self, name: &NodeName) -> Option<Arc<Peer>> {
        self.peers.find(name)
    }

    /// Returns all known peers.
    pub fn peers(&self) -> Vec<Arc<Peer>> {
        self.peers.all()
    }

    /// Returns this node and those that count as alive, by their numbers in the names of publishes.
    pub fn live_origins(&self) -> Vec<u64> {
        self.reachable().iter().chain([&self.config.replica]).map(origin_of).collect()
    }

    /// Returns the peers that count as alive and can be reached.
    pub(super) fn reachable(&self) -> Vec<ReplicaId> {
        let peers = self.peers.all();
        peers.iter().filter_map(|peer| peer.destination().filter(|it| peer.is_reachable_as(it))).collect()
    }

    /// Returns whether a member of this site can be reached, and gossip has not brought its announcements yet.
    pub(super) fn lacks_announcements(&self) -> bool {
        self.reachable()
            .iter()
            .any(|it| !self.is_far(&it.name) && self.members.published_by(it).has_sessions.is_none())
    }

    /// Returns the protocol version that this node and a peer have in common. For a peer that is reached through a third
    /// node, this is known once the peer's announcements have arrived.
    pub(super) fn protocol_of(&self, replica: &ReplicaId) -> Option<u16> {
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
    pub(super) fn is_understood(&self, replica: &ReplicaId) -> bool {
        self.protocol_of(replica).is_some()
    }

    /// Returns whether there is a reliable way to the replica, and it counts as alive.
    pub(super) fn is_reachable(&self, replica: &ReplicaId) -> bool {
        self.peers.find(&replica.name).is_some_and(|peer| peer.is_reachable_as(replica))
    }

    /// Returns whether there is a way to the replica, over a link or through a third node.
    pub(super) fn has_way_to(&self, replica: &ReplicaId) -> bool {
        self.peers.find(&replica.name).is_some_and(|peer| peer.has_way_to(replica))
    }

    /// Returns whether there is a way to the replica, and it has answered on that way lately.
    pub(crate) fn answers(&self, replica: &ReplicaId) -> bool {
        self.peers.find(&replica.name).is_some_and(|peer| peer.answers(replica, clock::now()))
    }
}
