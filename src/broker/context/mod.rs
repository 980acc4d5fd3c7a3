//! The limits, the cluster, the metrics and the traces, which all parts of the broker use.
//!
//! For example, the client `sensor` publishes to `farm/pump` on node A. Its task notes the subscribers with new output
//! in a `FlushAndMetricsBatch`, flushes them, and adds its counts to A's metrics.

mod batch;
mod disconnects;
mod incidents;
mod local_topics;
mod message_interner;
mod metrics;
mod paging;
mod traces;

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use parking_lot::RwLock;
use rumormq_custody::NodePhase;
use rumormq_gossip::{MemberState, Stamp};
use rumormq_machine::activity::PeriodicWorkSignal;
use rumormq_machine::clock;
use rumormq_router::observation::slow::SlowSubscribers;
use rumormq_router::observation::top_topics::TopTopics;
use rumormq_router::observation::trace::Tracer;
use rumormq_storage::backlog::BlockStore;

use crate::broker::naming::is_edge_link_client;
use crate::broker::record::SessionRecoveryPoint;
use crate::broker::settings::Limits;
use crate::cluster::Cluster;
pub use batch::FlushAndMetricsBatch;
pub(crate) use batch::STATE_CHANGES_BEFORE_YIELD;
pub use disconnects::{DisconnectReason, Disconnected};
use incidents::ClientIncidentLog;
pub use incidents::{Incident, IncidentKind};
use message_interner::MessageInterner;
pub use metrics::BrokerMetrics;
use paging::BacklogLoadRequests;
pub(crate) use traces::TracedPublish;

/// For this long after a session was restored from a replica, origins are assumed to still have the replicated node's
/// routes, and so to keep the session's new messages.
const RESTORED_ROUTES_VALID_FOR: Duration = Duration::from_secs(10);

/// The limits, the cluster, the metrics and the traces.
pub struct BrokerContext {
    /// The node's name. It is set when the broker joins a cluster.
    name: OnceLock<String>,
    cluster: OnceLock<Arc<Cluster>>,
    /// The limits for clients that connect from now on.
    limits: RwLock<Arc<Limits>>,
    /// The limits of the listeners that override the node's limits, by listener name.
    listener_limits: RwLock<HashMap<Arc<str>, Arc<Limits>>>,
    pub metrics: BrokerMetrics,
    /// Traces of clients and topics.
    pub tracer: Tracer,
    /// Clients that were slow, if that is noted.
    pub slow: SlowSubscribers,
    /// The topics with the most messages, if they are counted.
    pub top_topics: TopTopics,
    /// The latest disconnects and refusals.
    pub incidents: ClientIncidentLog,
    /// The blocks and the budgets of all backlogs.
    pub blocks: Arc<BlockStore>,
    /// Wakes the periodic tasks of the node.
    pub activity: Arc<PeriodicWorkSignal>,
    /// The requests to load stored backlog messages that clients are waiting for.
    pub loads: BacklogLoadRequests,
    pub(super) message_interner: MessageInterner,
}

impl BrokerContext {
    pub(super) fn new(limits: Limits) -> BrokerContext {
        let slow = SlowSubscribers::default();
        slow.set_threshold(limits.slow_subscriber_threshold);
        BrokerContext {
            name: OnceLock::new(),
            cluster: OnceLock::new(),
            limits: RwLock::new(Arc::new(limits)),
            listener_limits: RwLock::default(),
            metrics: BrokerMetrics::new(),
            tracer: Tracer::default(),
            slow,
            top_topics: TopTopics::default(),
            incidents: Default::default(),
            blocks: Arc::default(),
            activity: Arc::default(),
            loads: BacklogLoadRequests::default(),
            message_interner: MessageInterner::default(),
        }
    }

    /// Returns the name of this node in the topics that the broker publishes itself.
    pub(super) fn node_name(&self) -> &str {
        self.name.get().map_or("rumormq", String::as_str)
    }

    /// Returns the names of the live nodes, including this one.
    pub(super) fn live_nodes(&self) -> Vec<String> {
        let Some(cluster) = self.cluster.get() else { return vec![self.node_name().to_owned()] };
        let snapshot = cluster.sets.status(clock::now());
        let alive = snapshot.members.iter().filter(|member| member.state == Some(MemberState::Alive));
        let mut names: Vec<String> = alive.map(|member| member.replica.name.to_string()).collect();
        names.push(self.node_name().to_owned());
        names.sort_unstable();
        names
    }

    /// Returns the limits for clients that connect from now on. An open connection keeps the limits that it began with,
    /// because the client was told them.
    pub fn limits(&self) -> Arc<Limits> {
        self.limits.read().clone()
    }

    /// Sets the limits for clients that connect from now on. Two things that are set up at the start stay as they are:
    /// the memory for clients that connect, and the strategy of shared subscriptions.
    pub fn replace_limits(&self, limits: Limits) {
        self.slow.set_threshold(limits.slow_subscriber_threshold);
        *self.limits.write() = Arc::new(limits);
    }

    /// Sets the limits for clients that connect to these listeners from now on. The other listeners have those of the
    /// node.
    pub fn replace_listener_limits(&self, limits: HashMap<Arc<str>, Arc<Limits>>) {
        *self.listener_limits.write() = limits;
    }

    /// Returns the longest time for which a client's session may outlive its connection.
    pub(super) fn max_expiry(&self, client_id: &str) -> Duration {
        if is_edge_link_client(client_id) {
            Duration::from_secs(u32::MAX.into())
        } else {
            self.limits().max_session_expiry
        }
    }

    /// Returns the limits for clients that connect to this listener from now on.
    pub fn limits_on(&self, listener: Option<&str>) -> Arc<Limits> {
        let own = listener.and_then(|name| self.listener_limits.read().get(name).cloned());
        own.unwrap_or_else(|| self.limits())
    }

    /// Notes the cluster. A second call changes nothing.
    pub(super) fn join(&self, cluster: Arc<Cluster>) {
        self.name.get_or_init(|| cluster.context.me().name.to_string());
        self.cluster.get_or_init(|| cluster);
    }

    /// Returns the cluster, unless the broker works alone.
    #[inline(always)]
    pub(super) fn cluster(&self) -> Option<&Arc<Cluster>> {
        self.cluster.get()
    }

    /// Returns whether the origins still keep all messages that a session has received since it was restored from a
    /// disk or a replica. If so, the session's owner gets those messages from the origins.
    pub(super) fn is_fresh(&self, fresh: &SessionRecoveryPoint, now: Instant) -> bool {
        let Some(cluster) = self.cluster.get() else { return false };
        match fresh.restored_on {
            Some(_) => cluster.streams.are_held(),
            // Origins drop the messages that they kept for the replicated node once that node's incarnation has ended.
            None => fresh.since.is_some_and(|since| {
                now < since + RESTORED_ROUTES_VALID_FOR && cluster.context.roster().last_end() < Some(since)
            }),
        }
    }

    /// Returns the phase of the node's life.
    pub(crate) fn phase(&self) -> NodePhase {
        self.cluster.get().map_or(NodePhase::Serving, |cluster| cluster.context.phase())
    }

    /// See [`Replicas::is_cut_off_from`](crate::cluster::custody::replicas::Replicas::is_cut_off_from).
    pub(crate) fn is_cut_off_from(&self, heard: Instant, now: Instant) -> bool {
        self.cluster.get().is_some_and(|cluster| cluster.replicas.is_cut_off_from(heard, now))
    }

    /// Returns whether a client has been connected to another node since this claim on its session.
    pub(crate) fn has_reconnected_elsewhere(&self, id: &str, claim: Stamp) -> bool {
        self.cluster.get().is_some_and(|cluster| cluster.sets.is_will_cancelled(id, claim))
    }
}
