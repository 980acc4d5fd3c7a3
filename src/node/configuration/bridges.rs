//! Decides which of the cluster's bridges run on this node: those whose sessions it has, or is next to take.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::NodeName;
use rumormq_machine::clock;

use super::{ActiveConfig, ConfigApplier};
use crate::bridge::ClusterConfigBridges;
use crate::cluster::Cluster;

/// The time between two decisions, and between two searches for the sessions of removed bridges.
const BRIDGE_PLACEMENT_AND_SWEEP_EVERY: (Duration, Duration) =
    (Duration::from_millis(500), Duration::from_secs(60));
/// The time that each node has for taking a bridge, before the next one by name does.
const BRIDGE_TAKEOVER_DELAY_PER_NODE: Duration = Duration::from_secs(3);

/// Starts and ends the cluster's bridges on this node.
pub(in crate::node) struct BridgePlacement {
    configuration: Arc<ConfigApplier>,
    cluster: Arc<Cluster>,
    /// `None` when the node stops.
    placed: tokio::sync::Mutex<Option<BridgePlacementState>>,
    faults: Mutex<Vec<String>>,
}

struct BridgePlacementState {
    bridges: ClusterConfigBridges,
    /// For each bridge whose node is unreachable, since when that is so.
    orphaned: BTreeMap<String, Instant>,
    minority_since: Option<Instant>,
}

impl BridgePlacement {
    pub fn new(
        configuration: Arc<ConfigApplier>,
        cluster: Arc<Cluster>,
        mut bridges: ClusterConfigBridges,
    ) -> Arc<BridgePlacement> {
        let in_force = configuration.in_force.subscribe();
        bridges.confine(move |bridge| {
            let policy = in_force.borrow().secret_policy.clone();
            policy.check_bridge(bridge)
        });
        let placed =
            Some(BridgePlacementState { bridges, orphaned: BTreeMap::new(), minority_since: None }).into();
        Arc::new(BridgePlacement { configuration, cluster, placed, faults: Mutex::default() })
    }

    /// Follows the configuration and the members, for ever.
    pub async fn run(self: Arc<Self>) {
        let (mut changes, mut searched) = (self.configuration.in_force.subscribe(), None);
        loop {
            let in_force = changes.borrow_and_update().clone();
            self.review().await;
            if in_force.revision.is_some()
                && searched.is_none_or(|at| clock::since(at) >= BRIDGE_PLACEMENT_AND_SWEEP_EVERY.1)
            {
                searched = Some(clock::now());
                if let Some(placed) = &*self.placed.lock().await {
                    placed.bridges.retire_others(self.configuration.in_force().common.bridges()).await;
                }
            }
            let pause = if in_force.common.bridges().is_empty() {
                BRIDGE_PLACEMENT_AND_SWEEP_EVERY.1
            } else {
                BRIDGE_PLACEMENT_AND_SWEEP_EVERY.0
            };
            if tokio::time::timeout(pause, changes.changed()).await.is_ok() {
                searched = None;
            }
        }
    }

    /// Starts and ends bridges. Returns when the sessions of the new ones keep messages.
    pub async fn review(&self) {
        let Some(placed) = &mut *self.placed.lock().await else { return };
        let (in_force, now) = (self.configuration.in_force(), clock::now());
        let mut here: Vec<_> = in_force.common.bridges().iter().collect();
        // Two parts of a split would take the connection at the other broker from each other.
        let is_minority = !here.is_empty() && self.cluster.replicas.is_minority(now);
        placed.minority_since = is_minority.then(|| placed.minority_since.unwrap_or(now));
        if placed.minority_since.is_some_and(|since| now < since + in_force.config.minority_wait) {
            here.clear();
            placed.orphaned.clear();
        }
        here.retain(|bridge| {
            in_force.own.bridge.iter().all(|own| own.name != bridge.name)
                && self.runs_here(placed, &bridge.name, &in_force, now)
        });
        here.retain(|bridge| !in_force.forbidden_bridges.contains_key(&bridge.name));
        let mut faults = placed.bridges.run_only(&here, in_force.common.bridge_options()).await;
        let may_come = |name: &str| {
            let home = self.session_node_of(placed, name, &in_force);
            here.iter().all(|it| it.name != name) && home.is_some_and(|it| !self.cluster.context.is_far(&it))
        };
        let unable = in_force.unfit_bridges.iter().chain(&in_force.forbidden_bridges);
        faults.extend(unable.filter(|(name, _)| may_come(name)).map(|it| it.1.clone()));
        let former = std::mem::replace(&mut *self.faults.lock(), faults.clone());
        for fault in faults.iter().filter(|fault| !former.contains(fault)) {
            tracing::error!(
                ?fault,
                "a bridge of the cluster cannot run here: give this node its files, and send SIGHUP"
            );
        }
    }

    /// Returns the reasons why bridges of this site cannot run here.
    pub fn faults(&self) -> Vec<String> {
        self.faults.lock().clone()
    }

    /// Ends the bridges for good.
    pub async fn stop(&self) {
        if let Some(mut placed) = self.placed.lock().await.take() {
            placed.bridges.run_only(&[], &BTreeMap::new()).await;
        }
    }

    /// Ends the bridges at once.
    pub fn abort(&self) {
        if let Ok(mut placed) = self.placed.try_lock() {
            placed.take();
        }
    }

    /// Returns the node with a bridge's session. A new bridge begins on the node that has made the revision.
    fn session_node_of(
        &self,
        placed: &BridgePlacementState,
        bridge: &str,
        in_force: &ActiveConfig,
    ) -> Option<NodeName> {
        let owner = self.cluster.sets.session_node(&placed.bridges.session_of(bridge));
        owner.or_else(|| NodeName::parse(&in_force.revision.as_ref()?.node).ok())
    }

    /// Returns whether a bridge is to run on this node. It stays in the site of its home.
    fn runs_here(
        &self,
        placed: &mut BridgePlacementState,
        bridge: &str,
        in_force: &ActiveConfig,
        now: Instant,
    ) -> bool {
        let Some(home) = self.session_node_of(placed, bridge, in_force) else { return false };
        let context = &self.cluster.context;
        let (me, live) = (context.name_of_node(), self.cluster.context.roster().live_names());
        if home == *me || live.contains(&home) || context.is_far(&home) {
            placed.orphaned.remove(bridge);
            return home == *me;
        }
        let before_me = live.iter().filter(|name| *name < me && !context.is_far(name)).count();
        now >= *placed.orphaned.entry(bridge.to_owned()).or_insert(now)
            + BRIDGE_TAKEOVER_DELAY_PER_NODE * (1 + before_me as u32)
    }
}
