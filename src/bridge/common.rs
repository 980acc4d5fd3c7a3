//! The bridges in the cluster's shared configuration. The session of such a bridge has the same client identifier on
//! all nodes, and moves between them like the session of a client.

use std::collections::BTreeMap;
use std::sync::Arc;

use rumormq_access::lane::EdgePriorityLane;
use rumormq_machine::spawn_in;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;

use super::local::BridgeLocalSession;
use super::{BRIDGE_START_STOP_TIMEOUT, BridgeConfig, BridgeContext, OptionsByBridge, run};
use crate::broker::BRIDGE_CLIENT_ID_PREFIX;

/// The bridges of the cluster's configuration that run on this node. They end when this value is dropped.
pub struct ClusterConfigBridges {
    node: BridgeContext,
    running: BTreeMap<String, RunningBridge>,
}

struct RunningBridge {
    /// The `Debug` text of the bridge's configuration and options, which is compared to detect a change.
    shown: String,
    _stopping: watch::Sender<bool>,
    task: JoinSet<()>,
}

impl ClusterConfigBridges {
    pub(super) fn new(node: &BridgeContext) -> ClusterConfigBridges {
        let node = BridgeContext { name: owner(&node.cluster), is_common: true, ..node.clone() };
        ClusterConfigBridges { node, running: BTreeMap::new() }
    }

    /// Has the bridges pass this check each time before they read their files. It may block.
    pub fn confine(&mut self, check: impl Fn(&BridgeConfig) -> Result<(), String> + Send + Sync + 'static) {
        self.node.file_check = Some(Arc::new(check));
    }

    /// Returns the client identifier of a bridge's session.
    pub fn session_of(&self, bridge: &str) -> String {
        format!("{BRIDGE_CLIENT_ID_PREFIX}{bridge}/{}", self.node.name)
    }

    /// Runs the bridges in `configs`, and stops all others. Waits until their sessions queue messages, at most for
    /// `BRIDGE_START_STOP_TIMEOUT`. Returns an error text for each bridge that cannot start.
    pub async fn run_only(&mut self, configs: &[&BridgeConfig], options: &OptionsByBridge) -> Vec<String> {
        let show = |config: &BridgeConfig| format!("{config:?} {:?}", options.get(&config.name));
        let stays = |name: &str, running: &mut RunningBridge| {
            running.task.try_join_next().is_none()
                && configs.iter().any(|it| it.name == name && show(it) == running.shown)
        };
        let ending: Vec<_> = self.running.extract_if(.., |name, running| !stays(name, running)).collect();
        for (name, mut running) in ending {
            running.task.shutdown().await;
            let _ = self.node.metrics.up.remove_label_values(&[&name]);
        }
        let (mut faults, (preparing, mut prepared)) = (Vec::new(), mpsc::channel(1));
        for config in configs {
            if self.running.contains_key(&config.name) {
                continue;
            }
            match run::BridgeTask::new((*config).clone(), options, self.node.clone()) {
                Ok(bridge) => {
                    tracing::info!(bridge = config.name, "a bridge of the cluster runs on this node");
                    let ((_stopping, stopping), mut task) = (watch::channel(false), JoinSet::new());
                    // The bridge gets no state file: it moves between nodes, so a node's file could be outdated.
                    spawn_in(&mut task, bridge.run(None, preparing.clone(), stopping));
                    self.running
                        .insert(config.name.clone(), RunningBridge { shown: show(config), _stopping, task });
                }
                Err(error) => faults.push(error.to_string()),
            }
        }
        drop(preparing);
        let _ = tokio::time::timeout(BRIDGE_START_STOP_TIMEOUT, prepared.recv()).await;
        faults
    }

    /// Ends the subscriptions of the sessions on this node whose bridges are not among `configs`.
    pub async fn retire_others(&self, configs: &[BridgeConfig]) {
        let (broker, node) = (&self.node.broker, &self.node.name);
        for id in broker.sessions.bridge_sessions_here() {
            let (lane, ordinary) = EdgePriorityLane::of_session(&id);
            let name = ordinary
                .strip_prefix(BRIDGE_CLIENT_ID_PREFIX)
                .and_then(|rest| rest.strip_suffix(node)?.strip_suffix('/'));
            let Some(name) = name.filter(|name| configs.iter().all(|config| config.name != *name)) else {
                continue;
            };
            if broker
                .sessions
                .find(&id)
                .and_then(|client| client.summary())
                .is_some_and(|it| it.subscriptions > 0)
            {
                // If this fails, the next call tries again.
                let _ = BridgeLocalSession::new(broker.clone(), name, node, lane).retire(name).await;
            }
        }
    }
}

/// Returns the text that replaces the node's name in the client identifiers of the cluster's bridges.
pub(super) fn owner(cluster: &str) -> String {
    format!("cluster-{cluster}")
}
