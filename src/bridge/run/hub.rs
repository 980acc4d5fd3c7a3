//! The bridge from an edge to its hub. Its topics are those of the grant, and the hub makes its ordinary subscriptions there.
//!
//! It never takes a message for the cause of a hang-up: the hub answers for each, so only the line can be at fault.

use std::time::{Duration, Instant};

use super::lanes::{LanePlan, LaneStates};
use super::{BridgeLane, RunError};
use crate::access::edge::EdgeTopics;
use crate::access::lane::Lane;
use crate::bridge::config::{BridgeConfig, BridgeTopic};
use crate::bridge::gate::Gate;
use crate::bridge::greeting::Accepted;
use crate::bridge::retained::Near;
use crate::bridge::topics::TopicMapping;
use crate::broker::{EDGE_CERTIFICATES, EDGE_CONTROL, EDGE_URGENT};
use crate::codec;
use crate::codec::packet::{Packet, ProtocolVersion, QoS, ReasonCode};
use crate::edge::{KEEP_ALIVE, Uplink};
use crate::machine::clock;
use crate::net::packet_stream::PacketStream;
use crate::sparkplug::CERTIFICATES;
use crate::topic::TopicFilter;

/// The name of this bridge, which no other can have.
const NAME: &str = "$edge";
/// The longest time for a connect. It has several round trips of a poor line, and all boxes may return at once.
const CONNECT_MAX: Duration = Duration::from_secs(30);
/// The most bytes that are given to the connection at a time.
const UNSENT_MAX: usize = 16 << 10;
/// The most bytes of messages that wait for that. This node's acknowledgements come behind them.
pub(super) const WAITING_MAX: usize = 1 << 20;
/// Small writes cost more than their messages. After a few, they have this distance.
const WRITE_EVERY: Duration = Duration::from_millis(100);
const WRITES_AT_ONCE: u32 = 4;

/// Gathers the output of one connection into few writes.
pub(super) struct Batcher {
    /// When all writes so far would have been made at their distance.
    even_at: Instant,
}

/// Returns the configuration of the bridge, without its topics.
pub(super) fn config(uplink: &Uplink) -> BridgeConfig {
    BridgeConfig {
        name: NAME.to_owned(),
        address: uplink.address(),
        version: ProtocolVersion::V500,
        client_id: None,
        username: None,
        password_file: None,
        tls: None,
        keep_alive: KEEP_ALIVE,
        topics: Vec::new(),
    }
}

/// Returns the topics of the lanes by a grant.
pub(super) fn plan(granted: &EdgeTopics) -> LanePlan {
    let bridged = |(prefix, filter): (&str, &TopicFilter), out, into| BridgeTopic {
        filter: filter.clone(),
        out,
        into,
        qos: QoS::AtLeastOnce,
        local_prefix: String::new(),
        remote_prefix: prefix.to_owned(),
    };
    let up = granted.upward().map(|it| bridged(it, true, false));
    // Births of Sparkplug have QoS 0. Their certificates wait with the data, in the lane of the birth.
    let certificates = granted.upward().map(|it| BridgeTopic {
        local_prefix: CERTIFICATES.to_owned(),
        remote_prefix: format!("{CERTIFICATES}{}", granted.prefix),
        ..bridged(it, true, false)
    });
    let urgent =
        granted.urgent.iter().filter_map(|it| TopicFilter::parse(&format!("{CERTIFICATES}{it}")).ok());
    let mut plan = LanePlan::new(
        up.chain(certificates).map(|it| (&it).into()).collect(),
        urgent.chain(granted.urgent.clone()).collect(),
    );
    plan.topics.extend(granted.downward().map(|it| TopicMapping::from(&bridged(it, false, true))));
    plan.urgent.inward = granted.urgent_downward().into_iter().map(|it| (it, QoS::AtLeastOnce)).collect();
    // These messages are put into the sessions without a subscription.
    let control = TopicFilter::parse(EDGE_CONTROL).expect("it is a filter");
    plan.topics.push(TopicMapping::from(&bridged(("", &control), true, true)));
    plan
}

impl BridgeLane {
    /// Opens the connection to the hub, up to CONNACK, and saves the grant in that.
    pub(super) async fn connect_hub(
        &mut self,
        uplink: &mut Uplink,
        states: LaneStates,
    ) -> Result<(PacketStream, Accepted), RunError> {
        let (limits, lane) = (self.node.broker.context.limits(), self.topics.lane);
        let diverts = states.urgent_granted == Some(true);
        // An address that is used again may lead to a node that has begun to hang, and the speed of the line is known.
        let is_repeated = std::mem::take(&mut self.was_connected) && uplink.repeats_address();
        let limit = if is_repeated { self.watchdog.patience(0).min(CONNECT_MAX) } else { CONNECT_MAX };
        let began = clock::now();
        let opened = tokio::time::timeout(limit, uplink.connect(lane, diverts, &limits)).await;
        self.config.address = uplink.address();
        let (remote, answer) = opened.map_err(|_| RunError::Silent)?.map_err(RunError::Unreachable)?;
        let Ok(Packet::ConnAck(connack)) = codec::decode(&answer, ProtocolVersion::V500) else {
            return Err(RunError::NoConnAck);
        };
        match connack.reason {
            ReasonCode::Success => {}
            ReasonCode::NotAuthorized => return Err(RunError::NoEdge),
            reason => return Err(RunError::Refused(reason)),
        }
        self.was_connected = true;
        self.watchdog.handle_connected(clock::since(began));
        if uplink.adopt(&connack).await.map_err(RunError::Unreachable)? {
            return Err(RunError::OtherGrant);
        }
        let mut urgent = connack.properties.user_properties.iter().filter(|(name, _)| *name == EDGE_URGENT);
        let known = &mut self.lasting.subscriptions.known;
        known.clear();
        match lane {
            Lane::Urgent => known.extend(urgent.filter(|it| !it.1.is_empty()).map(|it| it.1.to_owned())),
            Lane::Ordinary if states.has_urgent => {}
            Lane::Ordinary if !self.topics.urgent.is_empty() => return Err(RunError::NoEdge),
            Lane::Ordinary if urgent.next().is_some() => return Err(RunError::UrgentSession),
            Lane::Ordinary if let messages @ 1.. = self.session(Lane::Urgent).backlog() => {
                tracing::warn!(
                    messages,
                    "urgent messages wait, because the hub has no lane for them: upgrade the hub"
                );
            }
            Lane::Ordinary => {}
        }
        let mut accepted =
            Accepted::of(&connack, ProtocolVersion::V500, KEEP_ALIVE, limits.session.max_inflight);
        (accepted.peer.is_hub, accepted.peer.is_rumormq) = (true, true);
        accepted.peer.refuses_certificates =
            connack.properties.user_properties.iter().all(|(name, _)| *name != EDGE_CERTIFICATES);
        Ok((remote, accepted))
    }
}

impl Batcher {
    pub fn new(now: Instant) -> Batcher {
        Batcher { even_at: now }
    }

    /// Returns how many bytes the gate may release, if the connection has still to write these.
    pub fn room(unsent: usize) -> usize {
        UNSENT_MAX.saturating_sub(unsent)
    }

    /// Returns until when the gate's output has to wait. Otherwise it counts as written.
    pub fn hold(&mut self, gate: &Gate, now: Instant) -> Option<Instant> {
        if gate.to_remote.is_empty() || gate.to_remote.len() + gate.waiting_bytes() >= UNSENT_MAX {
            return None;
        }
        let early = self.even_at.saturating_duration_since(now).saturating_sub(WRITE_EVERY * WRITES_AT_ONCE);
        if early.is_zero() {
            self.even_at = self.even_at.max(now) + WRITE_EVERY;
        }
        (!early.is_zero()).then_some(now + early)
    }
}
