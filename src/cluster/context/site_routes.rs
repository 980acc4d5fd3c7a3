//! This node's lines, and its routes to other sites.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::{Mutex, RwLock};
use rumormq_gossip::{NodeName, ReplicaId};

use super::ClusterContext;
use crate::backlog::BacklogSize;
use crate::cluster::line::{Line, LineCounters};
use crate::cluster::mesh::Gauge;
use crate::cluster::sites::{Route, SiteName};

/// Nodes of one site with a longer round trip would be better off in two.
const DISTANT_FROM: Duration = Duration::from_millis(20);

/// The time after which a link's round trip is known.
const MEASURED_AFTER: Duration = Duration::from_secs(5);

/// Another site, as this node sees it.
#[derive(Clone, Debug, Default)]
pub struct SiteStatus {
    /// Its name.
    pub name: SiteName,
    /// Its members, and how many of them are alive.
    pub members: Vec<NodeName>,
    /// See `members`.
    pub live: usize,
    /// The first line on the way to it. `None` while it is away.
    pub line: Option<LineStatus>,
    /// This node's messages that wait for it. A message counts once, however many of its nodes want it.
    pub backlog: BacklogSize,
    /// The time in which that backlog is gone at its present pace, if it shrinks.
    pub catches_up_in: Option<Duration>,
    /// The counters of the lines that this node has held to it.
    pub counters: Option<Arc<LineCounters>>,
}

/// The first line on the way to a site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LineStatus {
    /// The node that holds it here.
    pub holder: NodeName,
    /// The node that holds it there.
    pub far_end: NodeName,
    /// The site to which it leads, if that is a third one.
    pub through: Option<SiteName>,
    /// The round trip to the site, with the time for which frames are gathered.
    pub round_trip: Duration,
}

/// This node's lines, and its routes to other sites. No other lock is taken under these.
#[derive(Default)]
pub struct SiteRoutes {
    /// The lines that this node holds, by their other ends.
    lines: RwLock<BTreeMap<ReplicaId, Arc<Line>>>,
    routes: RwLock<BTreeMap<ReplicaId, Route>>,
    /// The longest round trip of those routes, in milliseconds.
    round_trip_ms: AtomicU64,
    counters: Mutex<BTreeMap<SiteName, Arc<LineCounters>>>,
    gauges: Mutex<BTreeMap<SiteName, Arc<Mutex<Gauge>>>>,
    /// The sites as of the last review.
    statuses: Mutex<Arc<[SiteStatus]>>,
}

impl SiteRoutes {
    /// Returns the longest round trip to a member of another site, or zero if none can be reached.
    pub fn round_trip(&self) -> Duration {
        Duration::from_millis(self.round_trip_ms.load(Ordering::Relaxed))
    }

    /// Returns the route to a member of another site.
    pub(crate) fn route_to(&self, replica: &ReplicaId) -> Option<Route> {
        self.routes.read().get(replica).cloned()
    }

    /// Returns the line to this node, if this one holds it.
    pub(crate) fn line_to(&self, replica: &ReplicaId) -> Option<Arc<Line>> {
        self.lines.read().get(replica).cloned()
    }

    /// Returns the lines that this node holds.
    pub(crate) fn lines(&self) -> Vec<Arc<Line>> {
        self.lines.read().values().cloned().collect()
    }

    /// Adds a line, and returns the one that it replaces.
    pub(crate) fn insert_line(&self, line: Arc<Line>) -> Option<Arc<Line>> {
        self.lines.write().insert(line.link.replica.clone(), line)
    }

    /// Removes a line. Returns `false` if it has been replaced.
    pub(crate) fn remove_line(&self, line: &Arc<Line>) -> bool {
        let mut lines = self.lines.write();
        lines.get(&line.link.replica).is_some_and(|it| Arc::ptr_eq(it, line))
            && lines.remove(&line.link.replica).is_some()
    }

    /// Returns the counters of all lines that this node has held to a site.
    pub(crate) fn counters_of(&self, site: &SiteName) -> Arc<LineCounters> {
        self.counters.lock().entry(site.clone()).or_default().clone()
    }

    /// Returns the gauge of the lines to a site.
    pub(crate) fn gauge_of(&self, site: &SiteName) -> Arc<Mutex<Gauge>> {
        self.gauges.lock().entry(site.clone()).or_default().clone()
    }

    /// Returns the other sites, by name.
    pub fn statuses(&self) -> Arc<[SiteStatus]> {
        self.statuses.lock().clone()
    }

    /// Replaces the routes. Returns the longest round trip.
    pub(crate) fn set_routes(&self, routes: BTreeMap<ReplicaId, Route>) -> Duration {
        let longest = routes.values().map(|route| route.round_trip).max().unwrap_or_default();
        self.round_trip_ms.store(longest.as_millis() as u64, Ordering::Relaxed);
        *self.routes.write() = routes;
        longest
    }

    /// Replaces the statuses, and adds the counters of their lines.
    pub(crate) fn set_statuses(&self, statuses: impl Iterator<Item = SiteStatus>) {
        let counted =
            statuses.map(|it| SiteStatus { counters: self.counters.lock().get(&it.name).cloned(), ..it });
        *self.statuses.lock() = counted.collect();
    }
}

impl ClusterContext {
    /// Returns the nodes of this site that are so far away that another site would suit them, each with its round trip.
    pub fn distant_peers(&self) -> Vec<(NodeName, Duration)> {
        let settled = self.peers.links().filter(|link| link.answered() > link.started + MEASURED_AFTER);
        settled
            .map(|link| (link.replica.name.clone(), link.round_trip()))
            .filter(|it| it.1 > DISTANT_FROM)
            .collect()
    }
}
