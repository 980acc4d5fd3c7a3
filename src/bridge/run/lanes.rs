//! The task of a bridge. It runs a lane (a pair of connections with their sessions) for ordinary topics, and a second
//! lane while there are urgent topics or messages.
//!
//! The lanes connect and end together. A topic changes its lane without a gap, because they take these steps in order,
//! on this node and at the other broker:
//!
//! 1. The urgent session subscribes to its filters.
//! 2. The ordinary session subscribes to its filters, and gives up the urgent ones.
//! 3. The urgent session unsubscribes from its former filters.

use std::sync::Arc;
use std::time::Duration;

use rumormq_access::lane::EdgePriorityLane;
use rumormq_machine::backoff::Backoff;
use rumormq_machine::{clock, spawn_in};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::TopicFilter;
use rumormq_storage::store::DataDir;
use tokio::sync::{mpsc, watch};
use tokio::task::JoinSet;

use super::{BridgeConnectionError, BridgeConnectionPair, hub, random};
use crate::bridge::BridgeContext;
use crate::bridge::config::{BridgeConfig, BridgeOptions, OptionsByBridge};
use crate::bridge::remote::BridgeSetupError;
use crate::bridge::topics::TopicMapping;
use crate::edge::Uplink;

/// The pauses between attempts to connect.
const BRIDGE_RECONNECT_BACKOFF: Backoff = Backoff::from_millis(250, 30_000);
/// The interval between attempts to move topics between a bridge's urgent and ordinary sessions on this node.
const URGENT_TOPIC_MOVE_RETRY_EVERY: Duration = Duration::from_millis(100);

/// A bridge of this node.
pub struct BridgeTask {
    ordinary: BridgeConnectionPair,
    urgent: Option<BridgeConnectionPair>,
    /// Set if the other broker is the hub of this edge.
    uplink: Option<Uplink>,
    /// The task that retries moving topics between the urgent and ordinary sessions while other nodes replay messages.
    dividing: JoinSet<()>,
}

/// The topic mappings of a bridge, and the subscriptions of its urgent and ordinary sessions.
pub(super) struct BridgeTopicPlan {
    pub topics: Vec<TopicMapping>,
    urgent_filters: Vec<TopicFilter>,
    ordinary: BridgeLaneSubscriptions,
    pub urgent: BridgeLaneSubscriptions,
}

/// The urgent or the ordinary subscriptions of a bridge: `outward` on this node, and `inward` at the other broker.
#[derive(Default)]
pub(super) struct BridgeLaneSubscriptions {
    pub outward: Vec<(String, QoS)>,
    pub inward: Vec<(String, QoS)>,
}

/// The progress of a bridge's urgent and ordinary connections in one attempt to connect.
#[derive(Clone, Copy, Default)]
pub(super) struct BridgeConnectProgress {
    /// Whether the connection for urgent topics has opened.
    pub has_urgent: bool,
    /// Whether the other broker has granted all urgent subscriptions. `None` until it has answered.
    pub urgent_granted: Option<bool>,
    ordinary_granted: Option<bool>,
    /// Whether the urgent or the ordinary connection has failed, which ends the other one, too.
    pub has_ended: bool,
}

impl BridgeTask {
    /// Creates a bridge that is not connected yet.
    pub fn new(
        config: BridgeConfig,
        options: &OptionsByBridge,
        node: BridgeContext,
    ) -> Result<BridgeTask, BridgeSetupError> {
        let options: BridgeOptions = options.get(&config.name).cloned().unwrap_or_default();
        let ordinary = BridgeConnectionPair::ordinary(config, options, node)?;
        Ok(BridgeTask { ordinary, urgent: None, uplink: None, dividing: JoinSet::new() })
    }

    /// Creates the bridge of an edge.
    pub fn to_hub(uplink: Uplink, node: BridgeContext) -> Result<BridgeTask, BridgeSetupError> {
        node.broker.topics.claims.replace(uplink.topics().borrow().up.clone());
        let bridge = BridgeTask::new(hub::config(&uplink), &OptionsByBridge::new(), node)?;
        Ok(BridgeTask { uplink: Some(uplink), ..bridge })
    }

    /// Returns the name of the bridge.
    pub fn name(&self) -> &str {
        &self.ordinary.config.name
    }

    /// Runs the bridge until `stopping` changes. `preparing` is dropped once the bridge's local sessions have
    /// subscribed.
    pub async fn run(
        mut self,
        dir: Option<Arc<DataDir>>,
        preparing: mpsc::Sender<()>,
        mut stopping: watch::Receiver<bool>,
    ) {
        // The module `edge` compares the retained messages of an edge, and needs no file for that.
        self.prepare_local_sessions(dir.filter(|_| self.uplink.is_none())).await;
        drop(preparing);
        tokio::select! {
            () = self.keep_connected() => {}
            _ = stopping.changed() => {}
        }
        for lane in self.lanes() {
            lane.flush().await;
        }
    }

    fn lanes(&mut self) -> impl Iterator<Item = &mut BridgeConnectionPair> {
        self.urgent.iter_mut().chain([&mut self.ordinary])
    }

    /// Gives the sessions on this node the topics of the configuration or of the grant.
    async fn prepare_local_sessions(&mut self, dir: Option<Arc<DataDir>>) {
        self.dividing.shutdown().await;
        let plan = match self.uplink.as_ref().map(|uplink| uplink.topics().borrow().clone()) {
            Some(granted) => {
                self.ordinary.node.broker.topics.claims.replace(granted.up.clone());
                hub::plan(&granted)
            }
            None => {
                let BridgeConnectionPair { config, options, .. } = &self.ordinary;
                BridgeTopicPlan::new(options.mappings(config), options.urgent.clone())
            }
        };
        if !plan.urgent_filters.is_empty() || self.ordinary.session(EdgePriorityLane::Urgent).exists() {
            self.urgent.get_or_insert_with(|| self.ordinary.urgent());
        }
        for lane in self.lanes() {
            (lane.mappings, lane.topics.urgent) = (plan.topics.clone(), plan.urgent_filters.clone());
        }
        if let Some(urgent) = &mut self.urgent {
            urgent.prepare(&plan.urgent, &plan.ordinary, dir.clone()).await;
        }
        self.ordinary.local.diverted = plan.urgent.outward.iter().map(|(filter, _)| filter.clone()).collect();
        self.ordinary.prepare(&plan.ordinary, &plan.urgent, dir).await;
        let (ordinary, urgent) =
            (self.ordinary.local.clone(), self.urgent.as_ref().map(|it| it.local.clone()));
        if !ordinary.reassign_urgent_topics(urgent.as_ref()) {
            spawn_in(&mut self.dividing, async move {
                while !ordinary.reassign_urgent_topics(urgent.as_ref()) {
                    tokio::time::sleep(URGENT_TOPIC_MOVE_RETRY_EVERY).await;
                }
            });
        }
    }

    async fn keep_connected(&mut self) {
        let (name, mut pauses) = (self.name().to_owned(), 0_u32);
        // Stop if a bridge of the cluster has moved to another node. Reconnecting would take its session back.
        while !self.ordinary.node.is_common || self.ordinary.local.is_here() {
            let began = clock::now();
            let (lane, error) = self.connect_and_relay().await;
            self.ordinary.node.metrics.up.with_label_values(&[&name]).set(0);
            let is_planned = match error {
                BridgeConnectionError::UrgentSession if self.urgent.is_none() => {
                    self.urgent = Some(self.ordinary.urgent());
                    true
                }
                BridgeConnectionError::Silent => {
                    self.lanes().for_each(|lane| lane.remote.leave_address());
                    self.uplink.iter_mut().for_each(Uplink::leave_address);
                    false
                }
                _ => matches!(error, BridgeConnectionError::OtherGrant),
            };
            let mut is_soon = is_planned || clock::since(began) > BRIDGE_RECONNECT_BACKOFF.longest;
            for lane in self.lanes() {
                is_soon |= std::mem::take(&mut lane.retries_soon);
                lane.flush().await;
            }
            if is_soon {
                pauses = 0;
            }
            pauses = pauses.saturating_add(1);
            let pause = BRIDGE_RECONNECT_BACKOFF.jittered(pauses, random());
            if is_planned {
                self.prepare_local_sessions(None).await;
                tracing::info!("{error}");
            } else if let Some(uplink) = &self.uplink {
                tracing::warn!(hub = uplink.address(), retry_in = ?pause, "{error}; the edge tries again: check its WAN link and any proxy, and `rumormq edges` at the hub");
            } else {
                let client =
                    self.urgent.as_ref().filter(|_| lane == EdgePriorityLane::Urgent).map(|it| &it.client_id);
                tracing::warn!(bridge = name, client, retry_in = ?pause, "{error}; the bridge tries again: check [[bridge]] and the other broker");
            }
            tokio::time::sleep(pause).await;
        }
    }

    /// Connects for urgent and ordinary topics, and forwards until either connection fails. Returns which, and the
    /// error.
    async fn connect_and_relay(&mut self) -> (EdgePriorityLane, BridgeConnectionError) {
        let BridgeTask { ordinary, urgent, uplink, .. } = self;
        let mut opened = None;
        if let Some(urgent) = urgent {
            match urgent.connect(uplink.as_mut(), BridgeConnectProgress::default()).await {
                Ok(connection) => opened = Some(connection),
                Err(error) => return (EdgePriorityLane::Urgent, error),
            }
        }
        let states = &watch::Sender::new(BridgeConnectProgress {
            has_urgent: opened.is_some(),
            ..BridgeConnectProgress::default()
        });
        let end = |_: &BridgeConnectionError| states.send_modify(|states| states.has_ended = true);
        let urgent_lane = async {
            if let Some((lane, opened)) = urgent.as_mut().zip(opened) {
                lane.serve(opened, None, states).await.inspect_err(end)?;
                lane.local.end();
                *urgent = None;
            }
            Ok(())
        };
        let ordinary_lane = async {
            let is_due =
                |it: &BridgeConnectProgress| !it.has_urgent || it.urgent_granted.is_some() || it.has_ended;
            let so_far = *states.subscribe().wait_for(is_due).await.expect("the sender is borrowed");
            if so_far.has_ended {
                return Err(BridgeConnectionError::OtherLane);
            }
            let mut opened = ordinary.connect(uplink.as_mut(), so_far).await;
            // Retry at once. A round-robin load balancer with two nodes would otherwise give the urgent connection the
            // working node and the ordinary connection the broken node, every time.
            if so_far.has_urgent
                && !states.borrow().has_ended
                && matches!(
                    opened,
                    Err(BridgeConnectionError::Silent | BridgeConnectionError::Unreachable(_))
                )
            {
                opened = ordinary.connect(uplink.as_mut(), so_far).await;
            }
            let opened = opened.inspect_err(end)?;
            ordinary.serve(opened, uplink.as_mut(), states).await.inspect_err(end)
        };
        match tokio::join!(urgent_lane, ordinary_lane) {
            (Err(error), Err(BridgeConnectionError::OtherLane)) => (EdgePriorityLane::Urgent, error),
            (_, ended) => {
                (EdgePriorityLane::Ordinary, ended.expect_err("the ordinary lane is always needed"))
            }
        }
    }
}

impl BridgeTopicPlan {
    /// Divides `topics` into urgent and ordinary subscriptions. An incoming filter is urgent as a whole or not at all.
    pub fn new(topics: Vec<TopicMapping>, urgent_filters: Vec<TopicFilter>) -> BridgeTopicPlan {
        let (mut ordinary, mut urgent) =
            (BridgeLaneSubscriptions::default(), BridgeLaneSubscriptions::default());
        for topic in &topics {
            let local = TopicFilter::parse(&topic.local.filter).ok();
            let parts = urgent_filters.iter().filter_map(|filter| filter.intersection(local.as_ref()?));
            let parts: Vec<_> = parts.map(|part| (part.to_string(), topic.qos)).collect();
            if topic.into {
                let lane = if parts.is_empty() { &mut ordinary } else { &mut urgent };
                lane.inward.push((topic.remote.filter.clone(), topic.qos));
            }
            if topic.out {
                ordinary.outward.push((topic.local.filter.clone(), topic.qos));
                urgent.outward.extend(parts);
            }
        }
        // Two mappings may yield the same urgent filter. The one with the higher QoS is kept.
        urgent.outward.sort_by(|one, other| other.cmp(one));
        urgent.outward.dedup_by(|one, other| one.0 == other.0);
        BridgeTopicPlan { topics, urgent_filters, ordinary, urgent }
    }
}

impl BridgeConnectProgress {
    /// Records whether the other broker has granted the subscriptions of `lane`. Returns whether the value has changed.
    pub fn note_granted(&mut self, lane: EdgePriorityLane, are_granted: Option<bool>) -> bool {
        let known = if lane == EdgePriorityLane::Urgent {
            &mut self.urgent_granted
        } else {
            &mut self.ordinary_granted
        };
        std::mem::replace(known, are_granted) != are_granted
    }

    /// Returns whether the session of `lane` (urgent or ordinary) may end its former subscriptions. The bridge's other
    /// session must have subscribed first, so that a moved topic has no gap.
    pub fn may_unsubscribe(&self, lane: EdgePriorityLane) -> bool {
        let other =
            if lane == EdgePriorityLane::Urgent { self.ordinary_granted } else { self.urgent_granted };
        !self.has_urgent || other == Some(true)
    }
}
