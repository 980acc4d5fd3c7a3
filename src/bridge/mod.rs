//! Bridges: connections to other brokers that share topics with this node. The operator lists the topics.
//!
//! For example, node `a` bridges `sensors/#` to a cloud broker. The client `s1` publishes to `sensors/1` with QoS 1.
//! The message waits in the bridge's session on `a` until the cloud broker has acknowledged it.
//!
//! A bridge is a client of this node, through a pipe instead of a socket, and also a client of the other broker.
//! `relay` passes each packet from one side to the other. It renames the topic and keeps the *packet identifier*, so an
//! acknowledgement from one side is the acknowledgement for the other. Messages for the other broker wait in the
//! bridge's own session on this node, with the usual limits of a session, until the other broker has acknowledged them.
//! In the other direction messages wait at the other broker. The bridge itself keeps only the messages in flight, to
//! send them again after a temporary refusal. If either connection breaks, both are opened again, and both sides send
//! their unacknowledged messages again.
//!
//! `run` is the task of a bridge. One pair of connections with its sessions is a *lane*. Urgent topics get a second
//! lane, so that they overtake the backlog. `exchange` combines the state machines of a lane, and has their diagram.
//!
//! Each node that has a bridge in its own configuration runs it. `common` runs the bridges of the cluster's
//! configuration that are assigned to this node. This module knows no routing and no cluster.

mod common;
mod config;
mod exchange;
mod gate;
mod greeting;
mod local;
mod loop_detector;
mod memory;
mod relay;
mod remote;
mod retained;
mod run;
mod send_window;
mod state_topic;
mod subscriptions;
mod suspects;
mod topics;
mod watchdog;

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use prometheus::core::Collector;
use prometheus::{IntCounterVec, IntGaugeVec, Opts};
use tokio::sync::{mpsc, watch};
use tokio::task::JoinHandle;

pub use common::ClusterConfigBridges;
pub use config::{
    BridgeConfig, BridgeConfigEntry, BridgeOptions, BridgeTls, BridgeTopic, OptionsByBridge, RenamedTopic,
};
pub use remote::BridgeSetupError;

use rumormq_access::lane::EdgePriorityLane;
use rumormq_machine::{clock, spawn, spawn_blocking};
use rumormq_storage::backlog::{BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason};
use rumormq_storage::store::DataDir;

use crate::broker::{BRIDGE_CLIENT_ID_PREFIX, Broker};
use crate::edge::Uplink;

/// Longest time for which the node waits for its bridges when it starts or stops. They may wait for a failing disk.
const BRIDGE_START_STOP_TIMEOUT: Duration = Duration::from_secs(10);
/// The pauses between repeated searches for the sessions of bridges that are no longer configured. Another node may
/// restore such a session from its replica after this node has started.
const REMOVED_BRIDGE_SCAN_PAUSES_SECS: [u64; 6] = [2, 4, 8, 16, 64, 256];

/// The bridges of a node. They end when this is dropped.
#[derive(Default)]
pub struct Bridges {
    node: Option<BridgeContext>,
    dir: Option<Arc<DataDir>>,
    prepared: Vec<run::BridgeTask>,
    /// A channel that closes when the local sessions of all bridges have the configured subscriptions.
    preparing: Option<mpsc::Receiver<()>>,
    stopping: watch::Sender<bool>,
    running: Vec<JoinHandle<()>>,
}

/// The data that all bridges share.
#[derive(Clone)]
struct BridgeContext {
    broker: Arc<Broker>,
    /// The node's name, which is a part of client identifiers.
    name: String,
    /// The name of the cluster, which marks messages that have left it.
    cluster: String,
    /// Whether the bridges come from the cluster's configuration, so that other nodes may take over their sessions.
    is_common: bool,
    /// The check that such a bridge passes each time before it reads its files.
    file_check: Option<BridgeFileCheck>,
    metrics: BridgeMetrics,
}

/// Returns the reason why a bridge may not read its files, if there is one. It blocks.
type BridgeFileCheck = Arc<dyn Fn(&BridgeConfig) -> Result<(), String> + Send + Sync>;

/// Read access to the health and the loss counters of a node's bridges.
pub struct BridgeHealthReader(BridgeContext);

#[derive(Clone)]
struct BridgeMetrics {
    up: IntGaugeVec,
    messages: IntCounterVec,
    dropped: IntCounterVec,
}

impl Bridges {
    /// Creates the bridges of the node's own configuration without starting them, and an empty set for the bridges of
    /// the cluster's configuration. `name` is the node's name and `cluster` the name of its cluster.
    ///
    /// # Errors
    /// If the files of a bridge cannot be used.
    pub fn new(
        broker: &Arc<Broker>,
        configs: &[BridgeConfig],
        options: &OptionsByBridge,
        name: &str,
        cluster: &str,
    ) -> Result<(Bridges, ClusterConfigBridges, BridgeHealthReader), BridgeSetupError> {
        let metrics = BridgeMetrics::new(&broker.context.metrics.registry);
        let (name, cluster) = (name.to_owned(), cluster.to_owned());
        let node = BridgeContext {
            broker: broker.clone(),
            name,
            cluster,
            is_common: false,
            file_check: None,
            metrics,
        };
        let prepare = |config: &BridgeConfig| run::BridgeTask::new(config.clone(), options, node.clone());
        let (mut bridges, common) = (Bridges::default(), ClusterConfigBridges::new(&node));
        bridges.prepared = configs.iter().map(prepare).collect::<Result<_, _>>()?;
        bridges.node = Some(node.clone());
        Ok((bridges, common, BridgeHealthReader(node)))
    }

    /// Adds the bridge that makes this node an edge.
    ///
    /// # Errors
    /// Like [`Bridges::new`].
    pub fn add_uplink(&mut self, uplink: Uplink) -> Result<(), BridgeSetupError> {
        self.prepared
            .extend(self.node.clone().map(|node| run::BridgeTask::to_hub(uplink, node)).transpose()?);
        Ok(())
    }

    /// Lets the bridges keep their files in the node's data directory, if it has one.
    #[must_use]
    pub fn with_data_dir(mut self, dir: Option<Arc<DataDir>>) -> Bridges {
        self.dir = dir;
        self
    }

    /// Starts the bridges, and cleans up the sessions and files of bridges that are no longer configured.
    pub fn start(&mut self) {
        let Some(BridgeContext { broker, name: node, .. }) = self.node.take() else { return };
        let (preparing, receiver) = mpsc::channel(1);
        self.preparing = Some(receiver);
        let names: Vec<String> = self.prepared.iter().map(|bridge| bridge.name().to_owned()).collect();
        for bridge in self.prepared.drain(..) {
            let task = bridge.run(self.dir.clone(), preparing.clone(), self.stopping.subscribe());
            self.running.push(spawn(task));
        }
        let (dir, mut stopping) = (self.dir.take(), self.stopping.subscribe());
        self.running.push(spawn(async move {
            let mut kept: HashSet<String> =
                names.iter().flat_map(|name| EdgePriorityLane::BOTH.map(|lane| lane.session(name))).collect();
            local::unsubscribe_removed_bridges(&broker, &node, &mut kept).await;
            if let Some(dir) = dir {
                let _ = spawn_blocking(move || memory::delete_removed_bridge_files(&dir, &names)).await;
            }
            drop(preparing);
            for secs in REMOVED_BRIDGE_SCAN_PAUSES_SECS {
                tokio::select! {
                    () = tokio::time::sleep(Duration::from_secs(secs)) => {}
                    _ = stopping.changed() => return,
                }
                local::unsubscribe_removed_bridges(&broker, &node, &mut kept).await;
            }
        }));
    }

    /// Waits until the sessions of the bridges have the configured subscriptions. It does not wait for other brokers.
    pub async fn ready(&mut self) {
        if let Some(preparing) = &mut self.preparing {
            let _ = tokio::time::timeout(BRIDGE_START_STOP_TIMEOUT, preparing.recv()).await;
        }
    }

    /// Ends the bridges, after they have written their files.
    pub async fn stop(mut self) {
        self.stopping.send_replace(true);
        let deadline = tokio::time::Instant::now() + BRIDGE_START_STOP_TIMEOUT;
        for task in &mut self.running {
            let _ = tokio::time::timeout_at(deadline, task).await;
        }
    }
}

/// Checks that the password and TLS files of a bridge can be used.
pub fn check(config: &BridgeConfig, options: Option<&BridgeOptions>) -> Result<(), BridgeSetupError> {
    remote::RemoteBrokerEndpoint::new(config, &options.cloned().unwrap_or_default(), None).map(drop)
}

impl BridgeHealthReader {
    /// Returns the number of messages that were meant to cross a bridge, and that one side has not taken.
    pub fn undelivered(&self) -> u64 {
        let is_unintended = |counter: &&prometheus::proto::Metric| {
            let reason = counter.get_label().iter().find(|label| label.name() == "reason");
            reason.is_some_and(|it| !["loop", "unmatched", "unchanged"].contains(&it.value()))
        };
        let families = self.0.metrics.dropped.collect();
        let counters = families.iter().flat_map(|family| family.get_metric()).filter(is_unintended);
        counters.map(|counter| counter.get_counter().get_value() as u64).sum()
    }

    /// Returns the bridges that have tried to connect, and whether each is connected and has no message older than
    /// `late`.
    pub fn health_by_bridge(&self, late: Duration) -> BTreeMap<String, bool> {
        let is_late = |bridge: &str, owner: &str| {
            let id = format!("{BRIDGE_CLIENT_ID_PREFIX}{bridge}/{owner}");
            EdgePriorityLane::BOTH
                .into_iter()
                .filter_map(|lane| self.0.broker.sessions.find(&lane.session(&id)))
                .filter_map(|it| it.lock().session.oldest()?.taken_at)
                .any(|at| clock::since(at) > late)
        };
        let state = |gauge: &prometheus::proto::Metric| {
            let bridge = gauge.get_label().first()?.value();
            let is_behind = is_late(bridge, &self.0.name) || is_late(bridge, &common::owner(&self.0.cluster));
            Some((bridge.to_owned(), gauge.get_gauge().get_value() > 0.0 && !is_behind))
        };
        self.0
            .metrics
            .up
            .collect()
            .iter()
            .flat_map(|family| family.get_metric())
            .filter_map(state)
            .collect::<BTreeMap<_, _>>()
    }
}

impl BridgeContext {
    /// Adds `counts` to the metrics of a bridge, and reports the lost messages.
    fn count(&self, bridge: &str, counts: relay::BridgeMessageCounts) {
        self.metrics.count(bridge, counts);
        let lost = || CountedPublishIds::unnamed(counts.lost);
        self.broker.context.blocks.note_messages_removed(
            BacklogRemovalReason::Loss(LossReason::Bridge),
            BacklogReceiver::Bridge(bridge),
            lost,
        );
    }
}

impl Drop for Bridges {
    fn drop(&mut self) {
        self.running.iter().for_each(JoinHandle::abort);
    }
}

impl BridgeMetrics {
    fn new(registry: &prometheus::Registry) -> BridgeMetrics {
        let name = |name: &str, help: &str| Opts::new(format!("rumormq_bridge_{name}"), help);
        let up = IntGaugeVec::new(name("up", "1 while the bridge is connected."), &["bridge"]);
        let messages = IntCounterVec::new(
            name("messages_total", "Messages that the bridge has forwarded."),
            &["bridge", "direction"],
        );
        let dropped = IntCounterVec::new(
            name("dropped_total", "Messages that the bridge has not forwarded."),
            &["bridge", "reason"],
        );
        let metrics = BridgeMetrics {
            up: up.expect("names are literals"),
            messages: messages.expect("names are literals"),
            dropped: dropped.expect("names are literals"),
        };
        // Registering fails only for a second `Bridges` on the same broker, which no node creates.
        let _ = registry.register(Box::new(metrics.up.clone()));
        let _ = registry.register(Box::new(metrics.messages.clone()));
        let _ = registry.register(Box::new(metrics.dropped.clone()));
        metrics
    }

    fn count(&self, bridge: &str, counts: relay::BridgeMessageCounts) {
        let add = |family: &IntCounterVec, label: &str, count: u64| {
            if count > 0 {
                family.with_label_values(&[bridge, label]).inc_by(count);
            }
        };
        add(&self.messages, "out", counts.outward);
        add(&self.messages, "in", counts.inward);
        add(&self.dropped, "loop", counts.loops);
        add(&self.dropped, "too_large", counts.too_large);
        add(&self.dropped, "unmatched", counts.unmatched);
        add(&self.dropped, "refused", counts.refused);
        add(&self.dropped, "refused_here", counts.refused_here);
        add(&self.dropped, "set_aside", counts.set_aside);
        add(&self.dropped, "unchanged", counts.unchanged);
    }
}
