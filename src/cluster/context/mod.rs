//! The settings, the broker, the other nodes, the counters and the events, which all parts of the cluster use.
//!
//! For example, before node A asks node B for the session of client `car-7`, the context tells A whether B is reachable
//! and how long to wait for the answer.

mod lost_nodes;
mod members;
mod sending;
mod verdicts;

use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::{NodePhase, ProcessSuspension, Verdicts};
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::clock;
use rumormq_machine::wakeups::AsyncCondvar;
use rumormq_network::NetworkContext;
use rumormq_storage::backlog::BlockStore;
use rumormq_wire::node_name_hash;

use crate::cluster::config::ClusterConfig;
use crate::cluster::host::Host;
use crate::cluster::observe::{ClusterCounters, ClusterEventLog, LongWork};

/// How many questions of other nodes are answered at the same time. Further questions are ignored.
const CONCURRENT_PEER_REQUESTS_MAX: usize = 4096;

/// The extra time that a step of a session's move may spend in the buffers of a slow network, such as a busy WAN link.
const SESSION_MOVE_EXTRA_TIMEOUT: Duration = Duration::from_secs(15);

/// How long a node that the cluster had forgotten counts as recently back. During this time it merges the sessions that
/// other nodes had taken over.
const FORGOTTEN_NODE_REJOIN_PERIOD: Duration = Duration::from_secs(120);

/// The settings, the broker, the other nodes, the counters and the events.
pub struct ClusterContext {
    /// The other nodes and the paths to them.
    pub network: Arc<NetworkContext>,
    pub(super) config: ClusterConfig,
    pub(super) host: Arc<dyn Host>,
    /// Notified when the topology changes, and after each message or round of questions about replicas and takeovers.
    pub(super) custody_news: AsyncCondvar,
    /// When this node last went on as a new incarnation.
    reborn_at: Mutex<Option<Instant>>,
    /// A number derived from this node's name. Shared subscriptions use it when they choose a member by hash.
    pub(super) identity: u64,
    /// The counters for the metrics.
    pub counters: ClusterCounters,
    /// Events for operators.
    pub events: ClusterEventLog,
    /// The progress of long work, for operators.
    pub work: LongWork,
    /// Counts the questions of other nodes that are being answered.
    answers: Arc<()>,
    numbers: AtomicU64,
    /// The [`NodePhase`] of the node's life, for paths that take no lock.
    phase: AtomicU8,
    /// A deadline in milliseconds after `created`, which a periodic task keeps extending. If it passes, the process was
    /// probably suspended. `u64::MAX` means no deadline.
    trusted_ms: AtomicU64,
    created: Instant,
    /// The last suspension of this process that was long enough for a client to give up, and whether the session claims
    /// of all peers have arrived after it.
    standstill: Mutex<Option<(ProcessSuspension, bool)>>,
    /// No other lock is taken under this one.
    verdicts: Mutex<Verdicts>,
}

impl ClusterContext {
    pub(super) fn new(config: ClusterConfig, host: Arc<dyn Host>) -> ClusterContext {
        let network = Arc::new(NetworkContext::new(config.network.clone(), host.activity_signal()));
        ClusterContext {
            phase: AtomicU8::new(NodePhase::Starting as u8),
            trusted_ms: AtomicU64::new(u64::MAX),
            created: clock::now(),
            reborn_at: Mutex::default(),
            standstill: Mutex::default(),
            verdicts: Mutex::new(Verdicts::new(
                verdicts::detection_time(&config, Duration::ZERO),
                clock::now(),
            )),
            numbers: AtomicU64::new(1),
            answers: Arc::default(),
            custody_news: AsyncCondvar::default(),
            identity: node_name_hash(config.incarnation_id.name.as_str()),
            counters: ClusterCounters::new(&network.counters.registry),
            events: ClusterEventLog::default(),
            work: LongWork::default(),
            network,
            host,
            config,
        }
    }

    /// Returns whether a client has published with QoS 1 or 2 since the start.
    pub(crate) fn has_had_publishes(&self) -> bool {
        self.host.received_publishes() > 0
    }

    /// Returns when this node has started.
    pub(super) fn started(&self) -> Instant {
        self.created
    }

    /// Returns the blocks of this node's backlogs.
    pub fn blocks(&self) -> &Arc<BlockStore> {
        &self.config.blocks
    }

    /// Returns the time after which the routes of a silent member end, unless their sessions outlive their connections.
    pub fn silent_member_route_expiry(&self) -> std::time::Duration {
        self.config.gossip.forget_after
    }

    /// Returns the number that stands for this node's name, as
    /// [`PeerGroupMembers::identity`](rumormq_router::PeerGroupMembers::identity) does for other nodes.
    pub fn identity(&self) -> u64 {
        self.identity
    }

    pub(super) fn number(&self) -> u64 {
        self.numbers.fetch_add(1, Ordering::Relaxed)
    }

    /// Makes room for the answer to another node's question, until the returned value is dropped. Returns `None` if too
    /// many questions are being answered. The other node then asks again, or continues without an answer.
    pub(super) fn try_peer_request_permit(&self) -> Option<Arc<()>> {
        Some(self.answers.clone())
            .filter(|answers| Arc::strong_count(answers) <= CONCURRENT_PEER_REQUESTS_MAX)
    }

    /// Returns the time after which a step of a session's move is tried again. A move takes several round trips.
    pub(crate) fn session_move_timeout(&self) -> Duration {
        self.config.takeover_timeout + 8 * self.round_trip()
    }

    /// Returns the timeout for moving a session from or to the node `other`. It is longer if `other` is in another
    /// site: a busy WAN link is slow, and detects its own failure.
    pub(super) fn session_move_timeout_with(&self, other: Option<&IncarnationId>) -> Duration {
        let is_far = other.is_some_and(|other| self.is_far(&other.name));
        self.session_move_timeout() + if is_far { SESSION_MOVE_EXTRA_TIMEOUT } else { Duration::ZERO }
    }

    /// Returns the phase of the node's life.
    #[inline]
    pub fn phase(&self) -> NodePhase {
        NodePhase::ALL[usize::from(self.phase.load(Ordering::Acquire))]
    }

    /// Returns whether this process was suspended, and has yet to learn which sessions have moved to other nodes
    /// meanwhile.
    #[inline]
    pub fn is_waking(&self) -> bool {
        let until = self.trusted_ms.load(Ordering::Acquire);
        until < u64::MAX && clock::since(self.created).as_millis() as u64 >= until
    }

    /// Records that the node reads from its clients again after a suspension of `length`. `is_informed` says whether
    /// the peers' session claims have arrived since.
    pub(super) fn note_process_suspension(&self, length: Duration, is_informed: bool) {
        if let Some(standstill) =
            ProcessSuspension::new(length, self.session_move_timeout(), clock::cluster_ms(), clock::now())
        {
            *self.standstill.lock() = Some((standstill, is_informed));
        }
    }

    /// Returns the last suspension of this process, if a CONNECT that is read now may have waited in its socket since
    /// then.
    pub(super) fn recent_process_suspension(&self) -> Option<ProcessSuspension> {
        self.standstill.lock().map(|(it, _)| it).filter(|it| it.is_recent(clock::now()))
    }

    /// Returns when a recent suspension of this process began, unless the peers' claims have arrived since. Input that
    /// is read now may be that old, and its client may have reconnected to another node.
    pub fn stale_input_since(&self, now: Instant) -> Option<rumormq_gossip::Stamp> {
        self.standstill
            .lock()
            .filter(|(it, is_informed)| !is_informed && it.is_recent(now))
            .map(|(it, _)| it.began())
    }

    /// Sets the time after which the node assumes that it was suspended, and stops reading from clients. See
    /// [`SuspensionDetector::may_read_clients_until`](rumormq_custody::SuspensionDetector::may_read_clients_until).
    pub(super) fn set_suspension_deadline(&self, until: Option<Instant>) {
        self.trusted_ms.store(
            until.map_or(u64::MAX, |until| (until - self.created).as_millis() as u64),
            Ordering::Release,
        );
    }

    /// Notes that this node goes on as a new incarnation.
    pub(super) fn set_me(&self, me: IncarnationId) {
        if self.replace_me(me.clone()) != me {
            *self.reborn_at.lock() = Some(clock::now());
        }
    }

    /// Publishes the node's lifecycle phase to all tasks, and signals a change of the topology if the phase is new.
    pub(super) fn set_lifecycle_phase(&self, phase: NodePhase) {
        if self.phase.swap(phase as u8, Ordering::AcqRel) != phase as u8 {
            self.changes.note();
        }
    }

    /// Returns whether this node has recently become a new incarnation because the cluster had forgotten it. Other
    /// nodes had dropped its routes, so their messages from that time are only in the sessions that were taken over
    /// elsewhere.
    pub fn was_forgotten_lately(&self) -> bool {
        self.reborn_at.lock().is_some_and(|at| clock::since(at) < FORGOTTEN_NODE_REJOIN_PERIOD)
    }

    /// Returns the [awaited](LongWork::awaited) work that is left on this node and each reachable one, in thousands of
    /// sessions, by node and kind of work. A [`ProgressDeadline`](rumormq_custody::ProgressDeadline) keeps waiting while that work
    /// progresses.
    pub fn session_work_left_by_node(&self) -> impl Iterator<Item = ((NodeName, usize), u64)> {
        let others =
            self.reachable().into_iter().map(|it| (self.members.published_by(&it).work_left, it.name));
        let all = others.chain([(self.work.awaited(), self.name_of_node().clone())]);
        all.flat_map(|(left, node)| [0, 1].map(|kind| ((node.clone(), kind), left[kind])))
            .filter(|(_, left)| *left > 0)
    }
}

impl Deref for ClusterContext {
    type Target = NetworkContext;

    #[inline]
    fn deref(&self) -> &NetworkContext {
        &self.network
    }
}
