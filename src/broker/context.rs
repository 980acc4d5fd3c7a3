//! The limits, the cluster, the metrics and the traces, which all parts of the broker use.

use std::collections::HashMap;
use std::sync::{Arc, OnceLock};

use parking_lot::RwLock;
use rumormq_gossip::MemberState;

use super::Limits;
use super::observe::Metrics;
use crate::backlog::Blocks;
use crate::broker::backlogs::LoadRequests;
use crate::cluster::Cluster;
use crate::machine::clock;
use crate::observation::slow::SlowSubscribers;
use crate::observation::top_topics::TopTopics;
use crate::observation::trace::Tracer;

/// The limits, the cluster, the metrics and the traces.
pub struct BrokerContext {
    /// The node's name. It is set when the broker joins a cluster.
    pub(super) name: OnceLock<String>,
    pub(super) cluster: OnceLock<Arc<Cluster>>,
    /// The limits for clients that connect from now on.
    pub(super) limits: RwLock<Arc<Limits>>,
    /// Those for the clients of listeners with limits of their own, by the name of the listener.
    pub(super) listener_limits: RwLock<HashMap<Arc<str>, Arc<Limits>>>,
    /// The metrics.
    pub metrics: Metrics,
    /// Traces of clients and topics.
    pub tracer: Tracer,
    /// Clients that were slow, if that is noted.
    pub slow: SlowSubscribers,
    /// The topics with the most messages, if they are counted.
    pub top_topics: TopTopics,
    /// The latest disconnects and refusals.
    pub incidents: super::observe::Incidents,
    /// The blocks and the budgets of all backlogs.
    pub blocks: Arc<Blocks>,
    /// The runs that clients wait for.
    pub loads: LoadRequests,
    /// The rules that make rows for sinks.
    pub rules: super::RuleState,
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
            metrics: Metrics::new(),
            tracer: Tracer::default(),
            slow,
            top_topics: TopTopics::default(),
            incidents: Default::default(),
            blocks: Arc::default(),
            loads: LoadRequests::default(),
            rules: super::RuleState::new(),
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

    /// Returns the limits for clients that connect to this listener from now on.
    pub fn limits_on(&self, listener: Option<&str>) -> Arc<Limits> {
        let own = listener.and_then(|name| self.listener_limits.read().get(name).cloned());
        own.unwrap_or_else(|| self.limits())
    }
}
