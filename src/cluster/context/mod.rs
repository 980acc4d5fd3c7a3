//! The settings, the broker, the other nodes, the counters and the events, which all parts of the cluster use.

mod lost_nodes;
mod reach;
mod routing;
mod sending;
mod site_routes;

use std::sync::Arc;
use std::sync::atomic::{AtomicU8, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{NodeName, ReplicaId};
use smallvec::SmallVec;

use crate::backlog::Blocks;
use crate::cluster::activity::Activity;
use crate::cluster::config::ClusterConfig;
use crate::cluster::host::Host;
use crate::cluster::membership::{Link, Members, Peer, Peers};
use crate::cluster::observe::{ClusterCounters, Events, LongWork};
use crate::cluster::sites::{SiteConfig, SiteName, WaitFor};
use crate::cluster::time::ClusterClock;
use crate::cluster::wakeups::{Changes, Condition};
use crate::cluster::wire::identity_of;
use crate::custody::{Phase, Standstill};
use crate::machine::clock;
use crate::router::PeerSet;
pub(super) use sending::SESSION_MAX;
use site_routes::SiteRoutes;
pub use site_routes::{LineStatus, SiteStatus};

/// How many questions of other nodes are answered at the same time. Further questions are ignored.
const ANSWERS_MAX: usize = 4096;

/// The time for which a step of a move may wait in the buffers of a slow network.
pub(super) const BUSY_LINE: Duration = Duration::from_secs(15);

/// The time after its return in which a node that was forgotten merges the sessions that others had taken.
const FORGOTTEN_FOR: Duration = Duration::from_secs(120);

/// The settings, the broker, the other nodes, the counters and the events.
pub struct ClusterContext {
    pub(super) config: ClusterConfig,
    pub(super) host: Arc<dyn Host>,
    pub(super) members: Members,
    pub(super) peers: Peers,
    /// Changes of the topology: a member's state or announced keys, a link or a line, a path, whether a link answers,
    /// this node's addresses, and its readiness.
    pub changes: Changes,
    /// The use of the node, by clients and by peers.
    pub activity: Arc<Activity>,
    /// Notified when the topology has changed, and after each message or round about custody.
    pub(super) custody_news: Condition,
    /// The clocks of this node and of the others.
    pub clock: ClusterClock,
    /// When this node last went on as a new incarnation.
    reborn_at: Mutex<Option<Instant>>,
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
    /// Counts the questions of other nodes that are being answered.
    answers: Arc<()>,
    numbers: AtomicU64,
    /// The longest time for an answer within the site, in milliseconds.
    longest_delay_ms: AtomicU64,
    queueing_ms: AtomicU64,
    /// The [`Phase`] of the node's life, for paths that take no lock.
    phase: AtomicU8,
    /// The milliseconds after `created` until which the process is known not to have stood still.
    trusted_ms: AtomicU64,
    created: Instant,
    /// The last standstill for which a client may have given up, and whether all peers have told their claims after it.
    standstill: Mutex<Option<(Standstill, bool)>>,
    /// The incarnation of the sets, for tasks that must not wait for a large merge.
    me: Mutex<ReplicaId>,
}

impl ClusterContext {
    pub(super) fn new(config: ClusterConfig, host: Arc<dyn Host>) -> ClusterContext {
        ClusterContext {
            me: Mutex::new(config.replica.clone()),
            phase: AtomicU8::new(Phase::Starting as u8),
            trusted_ms: AtomicU64::new(u64::MAX),
            created: clock::now(),
            clock: ClusterClock::new(config.last_run.time_ms),
            reborn_at: Mutex::default(),
            standstill: Mutex::default(),
            numbers: AtomicU64::new(1),
            longest_delay_ms: AtomicU64::new(0),
            queueing_ms: AtomicU64::new(0),
            answers: Arc::default(),
            members: Members::default(),
            peers: Peers::new(&config, host.activity()),
            activity: host.activity(),
            custody_news: Condition::default(),
            changes: Changes::default(),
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
        self.site().wait_for == WaitFor::Cluster || !self.is_far(name)
    }

    /// Returns the links and the lines that are up.
    pub(super) fn connections(&self) -> impl Iterator<Item = Arc<Link>> {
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

    pub(super) fn number(&self) -> u64 {
        self.numbers.fetch_add(1, Ordering::Relaxed)
    }

    /// Makes room for the answer to another node's question, until the returned value is dropped. Returns `None` if too
    /// many questions are being answered. The other node then asks again, or continues without an answer.
    pub(super) fn enter_answer(&self) -> Option<Arc<()>> {
        Some(self.answers.clone()).filter(|answers| Arc::strong_count(answers) <= ANSWERS_MAX)
    }

    /// Returns the longest time for which a connect waits for a silent node. A move takes several round trips.
    pub(crate) fn move_timeout(&self) -> Duration {
        self.config.takeover_timeout + 8 * self.round_trip()
    }

    /// Returns that time for a move from or to this node. A busy line is slow, and says by itself when it is dead.
    pub(super) fn move_timeout_with(&self, other: Option<&ReplicaId>) -> Duration {
        let is_far = other.is_some_and(|other| self.is_far(&other.name));
        self.move_timeout() + if is_far { BUSY_LINE } else { Duration::ZERO }
    }

    /// Returns the phase of the node's life.
    #[inline]
    pub fn phase(&self) -> Phase {
        Phase::ALL[usize::from(self.phase.load(Ordering::Acquire))]
    }

    /// Returns whether the process has stood still, and has still to learn which sessions have moved meanwhile.
    #[inline]
    pub fn is_waking(&self) -> bool {
        let until = self.trusted_ms.load(Ordering::Acquire);
        until < u64::MAX && clock::since(self.created).as_millis() as u64 >= until
    }

    /// Notes that the node reads from its clients again, after it has not for this long.
    pub(super) fn note_standstill(&self, length: Duration, is_informed: bool) {
        if let Some(standstill) =
            Standstill::new(length, self.move_timeout(), clock::cluster_ms(), clock::now())
        {
            *self.standstill.lock() = Some((standstill, is_informed));
        }
    }

    /// Returns the standstill through which a CONNECT that is read now may have waited.
    pub(super) fn recent_standstill(&self) -> Option<Standstill> {
        self.standstill.lock().map(|(it, _)| it).filter(|it| it.is_recent(clock::now()))
    }

    /// Returns the beginning of a standstill if input that is read now may be that old, and its client may have gone on elsewhere.
    pub fn stale_input_since(&self, now: Instant) -> Option<rumormq_gossip::Stamp> {
        self.standstill
            .lock()
            .filter(|(it, is_informed)| !is_informed && it.is_recent(now))
            .map(|(it, _)| it.began())
    }

    /// See [`Pulse::trusted_until`](crate::custody::Pulse::trusted_until).
    pub(super) fn trust_input_until(&self, until: Option<Instant>) {
        self.trusted_ms.store(
            until.map_or(u64::MAX, |until| (until - self.created).as_millis() as u64),
            Ordering::Release,
        );
    }

    /// Returns the current incarnation of this node.
    pub fn me(&self) -> ReplicaId {
        self.me.lock().clone()
    }

    /// Notes that this node goes on as a new incarnation.
    pub(super) fn set_me(&self, me: ReplicaId) {
        if std::mem::replace(&mut *self.me.lock(), me.clone()) != me {
            *self.reborn_at.lock() = Some(clock::now());
        }
    }

    /// Shows all tasks the phase that the node's life has reached.
    pub(super) fn show_phase(&self, phase: Phase) {
        if self.phase.swap(phase as u8, Ordering::AcqRel) != phase as u8 {
            self.changes.note();
        }
    }

    /// Returns whether this node has lately gone on as a new incarnation. Origins had then dropped its routes, and
    /// their messages are only in the stale sessions.
    pub fn was_forgotten_lately(&self) -> bool {
        self.reborn_at.lock().is_some_and(|at| clock::since(at) < FORGOTTEN_FOR)
    }

    /// Returns the [awaited](LongWork::awaited) work of the site, for a [`Patience`](crate::custody::Patience).
    pub fn work_left(&self) -> impl Iterator<Item = ((NodeName, usize), u64)> {
        let others =
            self.reachable().into_iter().map(|it| (self.members.published_by(&it).work_left, it.name));
        let all = others.chain([(self.work.awaited(), self.name_of_node().clone())]);
        all.flat_map(|(left, node)| [0, 1].map(|kind| ((node.clone(), kind), left[kind])))
            .filter(|(_, left)| *left > 0)
    }
}
