//! This node's WAN links, and its routes to other sites.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::{Mutex, RwLock};
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_storage::backlog::BacklogSize;

use super::NetworkContext;
use crate::link_state::LinkQualityGauge;
use crate::sites::{SiteName, SitePath};
use crate::wan_link::{WanLink, WanLinkCounters};

/// Two nodes of one site whose round trip is longer than this should be in separate sites.
const SAME_SITE_ADVISED_RTT_MAX: Duration = Duration::from_millis(20);

/// The time after which a link's round trip is known.
const LINK_RTT_KNOWN_AFTER: Duration = Duration::from_secs(5);

/// Another site, as this node sees it.
#[derive(Clone, Debug, Default)]
pub struct SiteStatus {
    /// The name of the site.
    pub name: SiteName,
    /// The names of the site's members.
    pub members: Vec<NodeName>,
    /// How many of the site's members are alive.
    pub live: usize,
    /// The first WAN link on the path to the site. `None` while the site is unreachable.
    pub wan_link: Option<WanLinkStatus>,
    /// This node's messages that wait for the site. A message counts once, however many nodes there want it.
    pub backlog: BacklogSize,
    /// The estimated time until the backlog for the site is empty. `None` unless the backlog shrinks.
    pub catches_up_in: Option<Duration>,
    /// The counters of all WAN links that this node has held to the site.
    pub counters: Option<Arc<WanLinkCounters>>,
}

/// The first WAN link on the way to a site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WanLinkStatus {
    /// The node at this site's end of the WAN link.
    pub holder: NodeName,
    /// The node at the other end of the WAN link.
    pub far_end: NodeName,
    /// The site at the other end of the WAN link, if that site only relays to the destination.
    pub through: Option<SiteName>,
    /// The round trip to the site, with the time for which frames are gathered.
    pub round_trip: Duration,
}

/// This node's WAN links, and its routes to other sites. No other lock is taken under these.
#[derive(Default)]
pub struct SiteRoutes {
    /// The WAN links that this node holds, by their other ends.
    wan_links: RwLock<BTreeMap<IncarnationId, Arc<WanLink>>>,
    routes: RwLock<BTreeMap<IncarnationId, SitePath>>,
    /// The longest round trip to a member of another site, in milliseconds.
    round_trip_ms: AtomicU64,
    counters: Mutex<BTreeMap<SiteName, Arc<WanLinkCounters>>>,
    gauges: Mutex<BTreeMap<SiteName, Arc<Mutex<LinkQualityGauge>>>>,
    /// The status of each other site, as of the last periodic update.
    statuses: Mutex<Arc<[SiteStatus]>>,
}

impl SiteRoutes {
    /// Returns the longest round trip to a member of another site, or zero if none can be reached.
    pub fn round_trip(&self) -> Duration {
        Duration::from_millis(self.round_trip_ms.load(Ordering::Relaxed))
    }

    /// Returns the route to a member of another site.
    pub(crate) fn route_to(&self, incarnation_id: &IncarnationId) -> Option<SitePath> {
        self.routes.read().get(incarnation_id).cloned()
    }

    /// Returns this node's own WAN link to the given incarnation, if there is one.
    pub(crate) fn wan_link_to(&self, incarnation_id: &IncarnationId) -> Option<Arc<WanLink>> {
        self.wan_links.read().get(incarnation_id).cloned()
    }

    /// Returns whether this node holds a WAN link.
    pub fn has_wan_links(&self) -> bool {
        !self.wan_links.read().is_empty()
    }

    /// Returns the WAN links that this node holds.
    pub(crate) fn wan_links(&self) -> Vec<Arc<WanLink>> {
        self.wan_links.read().values().cloned().collect()
    }

    /// Adds a WAN link, and returns the one that it replaces.
    pub(crate) fn insert_wan_link(&self, wan_link: Arc<WanLink>) -> Option<Arc<WanLink>> {
        self.wan_links.write().insert(wan_link.link.incarnation_id.clone(), wan_link)
    }

    /// Removes a WAN link. Returns `false` if it has been replaced.
    pub(crate) fn remove_wan_link(&self, wan_link: &Arc<WanLink>) -> bool {
        let mut wan_links = self.wan_links.write();
        wan_links.get(&wan_link.link.incarnation_id).is_some_and(|it| Arc::ptr_eq(it, wan_link))
            && wan_links.remove(&wan_link.link.incarnation_id).is_some()
    }

    /// Returns the counters of all WAN links that this node has held to a site.
    pub(crate) fn counters_of(&self, site: &SiteName) -> Arc<WanLinkCounters> {
        self.counters.lock().entry(site.clone()).or_default().clone()
    }

    /// Returns the estimator of round trip and loss that all WAN links to a site share.
    pub(crate) fn gauge_of(&self, site: &SiteName) -> Arc<Mutex<LinkQualityGauge>> {
        self.gauges.lock().entry(site.clone()).or_default().clone()
    }

    /// Returns the other sites, by name.
    pub fn statuses(&self) -> Arc<[SiteStatus]> {
        self.statuses.lock().clone()
    }

    /// Replaces the routes. Returns the longest round trip.
    pub(crate) fn set_routes(&self, routes: BTreeMap<IncarnationId, SitePath>) -> Duration {
        let longest = routes.values().map(|route| route.round_trip).max().unwrap_or_default();
        self.round_trip_ms.store(longest.as_millis() as u64, Ordering::Relaxed);
        *self.routes.write() = routes;
        longest
    }

    /// Replaces the statuses, and adds the counters of their WAN links.
    pub(crate) fn set_statuses(&self, statuses: impl Iterator<Item = SiteStatus>) {
        let counted =
            statuses.map(|it| SiteStatus { counters: self.counters.lock().get(&it.name).cloned(), ..it });
        *self.statuses.lock() = counted.collect();
    }
}

impl NetworkContext {
    /// Returns the nodes of this site that are so far away that another site would suit them, each with its round trip. There
    /// are none unless another node is near: sites join LANs, and nodes that all share one slow network do better in one site.
    /// `latest` returns a node's last round trip, because a link's shortest one may date from a faster network.
    pub fn distant_peers(&self, latest: impl Fn(&NodeName) -> Option<Duration>) -> Vec<(NodeName, Duration)> {
        let settled = self.peers.links().filter(|link| link.answered() > link.started + LINK_RTT_KNOWN_AFTER);
        let (distant, near): (Vec<_>, Vec<_>) = settled
            .map(|link| (link.incarnation_id.name.clone(), link.round_trip()))
            .partition(|it| it.1 > SAME_SITE_ADVISED_RTT_MAX);
        let is_still_near =
            |(name, _): &(NodeName, Duration)| latest(name).is_some_and(|it| it <= SAME_SITE_ADVISED_RTT_MAX);
        if !distant.is_empty() && near.iter().any(is_still_near) { distant } else { Vec::new() }
    }
}
