//! The settings, the other nodes and the paths to them, which all parts of the network share.

mod reach;
mod routing;
mod sending;
mod site_routes;

use std::sync::Arc;
use std::sync::atomic::AtomicU64;

use parking_lot::Mutex;
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::activity::PeriodicWorkSignal;
use rumormq_machine::clock;
use rumormq_machine::wakeups::ChangeSignal;
use rumormq_router::PeerSet;
use smallvec::SmallVec;

use crate::config::NetworkConfig;
use crate::counters::NetworkCounters;
use crate::link::LossProbeBudget;
use crate::membership::{Link, MemberTable, Peer, Peers, Roster, RosterTimes};
use crate::sites::{SiteConfig, SiteName, WaitFor};
use crate::time::ClusterClock;
use crate::window::SharedSendWindow;
pub use site_routes::{SiteRoutes, SiteStatus, WanLinkStatus};

/// The other nodes: it sends to each, and tells the state of the path to each.
pub struct NetworkContext {
    pub(crate) config: NetworkConfig,
    /// The roster. Readers get a snapshot, so no other lock is taken under this one.
    roster: Mutex<Arc<Roster>>,
    /// The keys that the members announce.
    pub members: MemberTable,
    /// The other nodes, by name.
    pub peers: Peers,
    /// The limit on unanswered bytes to the slow peers of this site.
    pub(crate) window: Arc<SharedSendWindow>,
    pub(crate) loss_probes: LossProbeBudget,
    /// Changes of the topology: a member's state or announced keys, a link or a WAN link, a path, whether a link
    /// answers, this node's addresses, and its readiness.
    pub changes: ChangeSignal,
    /// Signals that clients or peers use the node. The signal wakes the periodic work.
    pub activity: Arc<PeriodicWorkSignal>,
    /// The clocks of this node and of the others.
    pub clock: ClusterClock,
    /// The WAN links, and the routes to other sites.
    pub sites: SiteRoutes,
    /// The longest round trip to a node of this site, in milliseconds.
    longest_delay_ms: AtomicU64,
    /// This node's current incarnation. It is cached here, because the replicated sets stay locked during a large
    /// merge.
    me: Mutex<IncarnationId>,
    /// The counters for the metrics.
    pub counters: NetworkCounters,
}

impl NetworkContext {
    /// Creates the state of a node that has no contact to others yet.
    pub fn new(config: NetworkConfig, activity: Arc<PeriodicWorkSignal>) -> NetworkContext {
        let times = RosterTimes {
            forget_after: config.gossip.forget_after,
            wait_for: config.forward.age,
            search_for: config.gossip.tombstone_ttl,
        };
        NetworkContext {
            roster: Mutex::new(Arc::new(Roster::new(
                config.incarnation_id.name.clone(),
                &config.remembered,
                times,
                clock::now(),
            ))),
            me: Mutex::new(config.incarnation_id.clone()),
            clock: ClusterClock::new(config.last_run.time_ms, config.remembered.last_starts.clone()),
            longest_delay_ms: AtomicU64::new(0),
            members: MemberTable::default(),
            loss_probes: LossProbeBudget::default(),
            window: Arc::new(SharedSendWindow::new(clock::now())),
            peers: Peers::new(&config, activity.clone()),
            activity,
            changes: ChangeSignal::default(),
            sites: SiteRoutes::default(),
            counters: NetworkCounters::default(),
            config,
        }
    }

    /// Returns the roster as it is now. [`NetworkContext::changes`] signals when a member's state changes.
    pub fn roster(&self) -> Arc<Roster> {
        self.roster.lock().clone()
    }

    /// Changes the roster.
    pub fn update_roster<R>(&self, change: impl FnOnce(&mut Roster) -> R) -> R {
        change(Arc::make_mut(&mut self.roster.lock()))
    }

    /// Returns the nodes that have matching subscribers.
    pub fn destinations(&self, matched: &PeerSet) -> SmallVec<Arc<Peer>, 4> {
        self.peers.destinations(matched).into_iter().map(|(peer, _)| peer).collect()
    }

    /// Returns the name of the cluster.
    pub fn name(&self) -> &str {
        &self.config.cluster
    }

    /// Returns how many milliseconds the clocks of linked members were ahead.
    pub fn clock_skews(&self) -> Vec<(IncarnationId, i64)> {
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
    pub fn is_awaited(&self, name: &NodeName) -> bool {
        self.site().wait_for == WaitFor::Cluster || !self.is_far(name)
    }

    /// Returns the links and the WAN links that are up.
    pub(crate) fn connections(&self) -> impl Iterator<Item = Arc<Link>> {
        self.peers.links().chain(self.sites.wan_links().into_iter().map(|wan_link| wan_link.link.clone()))
    }

    /// Brings [`NetworkCounters::wire_bytes`] up to date with the open connections.
    pub fn count_wire_bytes(&self) {
        self.connections().for_each(|link| link.wire.update());
    }

    /// Returns whether any link or WAN link is up.
    pub fn has_links(&self) -> bool {
        self.connections().next().is_some()
    }

    /// Returns the name of this node.
    pub fn name_of_node(&self) -> &NodeName {
        &self.config.incarnation_id.name
    }

    /// Returns the peer with this name, if it is known.
    pub fn peer(&self, name: &NodeName) -> Option<Arc<Peer>> {
        self.peers.find(name)
    }

    /// Returns all peers, including those that are down or unreachable.
    pub fn peers(&self) -> Vec<Arc<Peer>> {
        self.peers.all()
    }

    /// Returns the current incarnation of this node.
    pub fn me(&self) -> IncarnationId {
        self.me.lock().clone()
    }

    /// Sets the current incarnation of this node. Returns the former one.
    pub fn replace_me(&self, me: IncarnationId) -> IncarnationId {
        std::mem::replace(&mut self.me.lock(), me)
    }

    /// Closes all links and WAN links.
    pub fn close_links(&self) {
        self.connections().for_each(|link| link.closed.notify_one());
    }
}
