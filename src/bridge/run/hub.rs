//! The bridge from an edge node to its hub. It carries the topics of the grant. The hub itself subscribes the edge to
//! the non-urgent topics.
//!
//! This bridge never blames a message for a disconnect: the hub answers each one, so only the WAN link can be at fault.

use std::time::{Duration, Instant};

use rumormq_access::edge::EdgeTopics;
use rumormq_access::lane::EdgePriorityLane;
use rumormq_machine::clock;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Packet, ProtocolVersion, QoS, ReasonCode};
use rumormq_mqtt::topic::TopicFilter;
use rumormq_rules::sparkplug::SPARKPLUG_CERTIFICATE_PREFIX;

use super::lanes::{BridgeConnectProgress, BridgeTopicPlan};
use super::{BridgeConnectionError, BridgeConnectionPair};
use crate::bridge::config::{BridgeConfig, BridgeTopic};
use crate::bridge::gate::BridgeOutboundGate;
use crate::bridge::greeting::ConnAckLimits;
use crate::bridge::topics::TopicMapping;
use crate::broker::{EDGE_CONTROL_TOPIC, EDGE_URGENT_SESSION_PROPERTY};
use crate::edge::{UPLINK_KEEP_ALIVE, Uplink};
use crate::net::packet_stream::PacketStream;

/// The name of the bridge to the hub. No configured bridge can have a `$` in its name.
const HUB_BRIDGE_NAME: &str = "$edge";
/// The timeout for connecting to the hub. That takes several round trips on a poor WAN link, and all edge nodes may
/// reconnect at once.
const HUB_CONNECT_TIMEOUT: Duration = Duration::from_secs(30);
/// The most bytes that are given to the connection at a time.
const HUB_WRITE_BYTES_MAX: usize = 16 << 10;
/// The most bytes that wait to be written to the hub before the bridge stops reading from this node. The limit is high
/// because this node's acknowledgements are read behind its messages.
pub(super) const HUB_QUEUED_BYTES_MAX: usize = 1 << 20;
/// The interval between small writes after a burst of `HUB_WRITE_BURST_MAX`. Their packet headers cost more than their
/// messages.
const HUB_SMALL_WRITE_EVERY: Duration = Duration::from_millis(100);
const HUB_WRITE_BURST_MAX: u32 = 4;

/// Gathers the output of one connection into few writes.
pub(super) struct WriteBatcher {
    /// When the writes so far would have ended if they were spaced `HUB_SMALL_WRITE_EVERY` apart.
    even_at: Instant,
}

/// Returns the configuration of the bridge, without its topics.
pub(super) fn config(uplink: &Uplink) -> BridgeConfig {
    BridgeConfig {
        name: HUB_BRIDGE_NAME.to_owned(),
        address: uplink.address(),
        version: ProtocolVersion::V500,
        client_id: None,
        username: None,
        password_file: None,
        tls: None,
        keep_alive: UPLINK_KEEP_ALIVE,
        topics: Vec::new(),
    }
}

/// Derives the topic mappings, and the urgent and ordinary subscriptions, from the grant of an edge.
pub(super) fn plan(granted: &EdgeTopics) -> BridgeTopicPlan {
    let bridged = |(prefix, filter): (&str, &TopicFilter), out, into| BridgeTopic {
        filter: filter.clone(),
        out,
        into,
        qos: QoS::AtLeastOnce,
        local_prefix: String::new(),
        remote_prefix: prefix.to_owned(),
    };
    let up = granted.filters_to_hub().map(|it| bridged(it, true, false));
    // Sparkplug births have QoS 0 and are not queued. So their certificates are bridged with QoS 1, in the same session
    // (urgent or ordinary) as the birth's topic.
    let certificates = granted.filters_to_hub().map(|it| BridgeTopic {
        local_prefix: SPARKPLUG_CERTIFICATE_PREFIX.to_owned(),
        remote_prefix: format!("{SPARKPLUG_CERTIFICATE_PREFIX}{}", granted.prefix),
        ..bridged(it, true, false)
    });
    let urgent = granted
        .urgent
        .iter()
        .filter_map(|it| TopicFilter::parse(&format!("{SPARKPLUG_CERTIFICATE_PREFIX}{it}")).ok());
    let mut plan = BridgeTopicPlan::new(
        up.chain(certificates).map(|it| (&it).into()).collect(),
        urgent.chain(granted.urgent.clone()).collect(),
    );
    plan.topics.extend(granted.filters_to_edge().map(|it| TopicMapping::from(&bridged(it, false, true))));
    plan.urgent.inward =
        granted.urgent_filters_to_edge().into_iter().map(|it| (it, QoS::AtLeastOnce)).collect();
    // Control messages between edge and hub are queued directly, so they need a mapping but no subscription.
    let control = TopicFilter::parse(EDGE_CONTROL_TOPIC).expect("it is a filter");
    plan.topics.push(TopicMapping::from(&bridged(("", &control), true, true)));
    plan
}

impl BridgeConnectionPair {
    /// Opens the connection to the hub, up to CONNACK, and saves the grant that the CONNACK carries.
    pub(super) async fn connect_hub(
        &mut self,
        uplink: &mut Uplink,
        states: BridgeConnectProgress,
    ) -> Result<(PacketStream, ConnAckLimits), BridgeConnectionError> {
        let (limits, lane) = (self.node.broker.context.limits(), self.topics.lane);
        let diverts = states.urgent_granted == Some(true);
        // A reconnect to the same address gets a shorter timeout: the hub's node there may hang, and the speed of the
        // WAN link is known.
        let is_repeated = std::mem::take(&mut self.was_connected) && uplink.repeats_address();
        let limit = if is_repeated {
            self.watchdog.patience(0).min(HUB_CONNECT_TIMEOUT)
        } else {
            HUB_CONNECT_TIMEOUT
        };
        let began = clock::now();
        let opened = tokio::time::timeout(limit, uplink.connect(lane, diverts, &limits)).await;
        self.config.address = uplink.address();
        let (remote, answer) =
            opened.map_err(|_| BridgeConnectionError::Silent)?.map_err(BridgeConnectionError::Unreachable)?;
        let Ok(Packet::ConnAck(connack)) = codec::decode(&answer, ProtocolVersion::V500) else {
            return Err(BridgeConnectionError::NoConnAck);
        };
        match connack.reason {
            ReasonCode::Success => {}
            ReasonCode::NotAuthorized => return Err(BridgeConnectionError::NoEdge),
            reason => return Err(BridgeConnectionError::Refused(reason)),
        }
        self.was_connected = true;
        self.watchdog.handle_connected(clock::since(began));
        if uplink.adopt(&connack).await.map_err(BridgeConnectionError::Unreachable)? {
            return Err(BridgeConnectionError::OtherGrant);
        }
        let mut urgent = connack
            .properties
            .user_properties
            .iter()
            .filter(|(name, _)| *name == EDGE_URGENT_SESSION_PROPERTY);
        let known = &mut self.bridge_state.subscriptions.known;
        known.clear();
        match lane {
            EdgePriorityLane::Urgent => {
                known.extend(urgent.filter(|it| !it.1.is_empty()).map(|it| it.1.to_owned()))
            }
            EdgePriorityLane::Ordinary if !states.has_urgent && urgent.next().is_some() => {
                return Err(BridgeConnectionError::UrgentSession);
            }
            EdgePriorityLane::Ordinary => {}
        }
        let mut accepted = ConnAckLimits::of(
            &connack,
            ProtocolVersion::V500,
            UPLINK_KEEP_ALIVE,
            limits.session.max_inflight,
        );
        (accepted.peer.is_hub, accepted.peer.is_rumormq) = (true, true);
        Ok((remote, accepted))
    }
}

impl WriteBatcher {
    pub fn new(now: Instant) -> WriteBatcher {
        WriteBatcher { even_at: now }
    }

    /// Returns how many more bytes may be given to a connection that has `unsent` bytes still to write.
    pub fn room(unsent: usize) -> usize {
        HUB_WRITE_BYTES_MAX.saturating_sub(unsent)
    }

    /// Returns until when to delay a small write of `gate.to_remote`. After `None`, the caller must write it now.
    pub fn hold(&mut self, gate: &BridgeOutboundGate, now: Instant) -> Option<Instant> {
        if gate.to_remote.is_empty() || gate.to_remote.len() + gate.waiting_bytes() >= HUB_WRITE_BYTES_MAX {
            return None;
        }
        let early = self
            .even_at
            .saturating_duration_since(now)
            .saturating_sub(HUB_SMALL_WRITE_EVERY * HUB_WRITE_BURST_MAX);
        if early.is_zero() {
            self.even_at = self.even_at.max(now) + HUB_SMALL_WRITE_EVERY;
        }
        (!early.is_zero()).then_some(now + early)
    }
}
