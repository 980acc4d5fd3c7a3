//! Sites: parts of one cluster between which there is a single line.
//!
//! Heartbeats, links and copies stay within a site. Each node writes what other sites need of it to a replicated set. From
//! that, every node works out the same topology. Streams and handovers stay between their two nodes, whichever sites
//! these are in: their frames are routed from hop to hop, and no hop answers for them.
//!
//! | file | job |
//! |---|---|
//! | `directory` | the entry of a node in the set: its site, its announcements, its lines, the members that it sees |
//! | `topology` | works out which members of other sites can be reached, and through which line |
//! | `review` | writes this node's entry, and applies the topology to the sets and the peers |
//! | `dialing` | decides which node dials which site, and when |
//! | `routing` | passes frames on towards their node |
//! | `convoy` | keeps the streams to one site side by side, so that the line carries each message once |
//! | `status` | the sites, for operators |

mod config;
mod convoy;
mod dialing;
mod directory;
mod review;
mod routing;
mod status;
#[cfg(test)]
mod tests;
mod topology;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

pub use config::{DEFAULT_SITE, MEMBERS_MAX, SiteConfig, SiteGreeting, SiteName, WaitFor};
pub(super) use convoy::Convoy;
pub(super) use directory::LineEntry;
use parking_lot::{Mutex, RwLock};
pub(super) use review::Review;
pub(super) use routing::{RoutedHead, RoutedInbound};
use rumormq_gossip::ReplicaId;
pub use status::{LineStatus, SiteStatus};
use topology::Route;

use super::line::Line;
pub use super::line::LineCounters;

/// This node's lines, and its routes to other sites. No other lock is taken under these.
#[derive(Default)]
pub struct SiteRoutes {
    /// The lines that this node holds, by their other ends.
    lines: RwLock<BTreeMap<ReplicaId, Arc<Line>>>,
    routes: RwLock<BTreeMap<ReplicaId, Route>>,
    /// The longest round trip of those routes, in milliseconds.
    round_trip_ms: AtomicU64,
    counters: Mutex<BTreeMap<SiteName, Arc<LineCounters>>>,
    /// The sites as of the last review.
    statuses: Mutex<Arc<[SiteStatus]>>,
}

impl SiteRoutes {
    /// Returns the longest round trip to a member of another site, or zero if none can be reached.
    pub fn round_trip(&self) -> Duration {
        Duration::from_millis(self.round_trip_ms.load(Ordering::Relaxed))
    }

    /// Returns the round trip to a member of another site, or zero for any other node.
    pub(super) fn round_trip_to(&self, replica: &ReplicaId) -> Duration {
        self.routes.read().get(replica).map_or(Duration::ZERO, |route| route.round_trip)
    }

    /// Returns the line to this node, if this one holds it.
    pub(super) fn line_to(&self, replica: &ReplicaId) -> Option<Arc<Line>> {
        self.lines.read().get(replica).cloned()
    }

    /// Returns the lines that this node holds.
    pub(super) fn lines(&self) -> Vec<Arc<Line>> {
        self.lines.read().values().cloned().collect()
    }

    /// Adds a line, and returns the one that it replaces.
    pub(super) fn insert_line(&self, line: Arc<Line>) -> Option<Arc<Line>> {
        self.lines.write().insert(line.link.replica.clone(), line)
    }

    /// Removes a line. Returns `false` if it has been replaced.
    pub(super) fn remove_line(&self, line: &Arc<Line>) -> bool {
        let mut lines = self.lines.write();
        lines.get(&line.link.replica).is_some_and(|it| Arc::ptr_eq(it, line))
            && lines.remove(&line.link.replica).is_some()
    }

    /// Returns the counters of all lines that this node has held to a site.
    pub(super) fn counters_of(&self, site: &SiteName) -> Arc<LineCounters> {
        self.counters.lock().entry(site.clone()).or_default().clone()
    }

    /// Returns the other sites, by name.
    pub fn statuses(&self) -> Arc<[SiteStatus]> {
        self.statuses.lock().clone()
    }
}
