//! Handles the packets of both sides of a bridge. It is pure: it takes packets, and returns bytes for the two
//! connections.

use std::collections::HashSet;
use std::hash::{BuildHasher, RandomState};
use std::time::Instant;

use rumormq_mqtt::codec::packet::{
    Ack, Packet, PacketId, Properties, PropertySet, ProtocolVersion, Publish, QoS, ReasonCode,
};
use rumormq_mqtt::codec::{self, DecodeError};
use rumormq_mqtt::topic::Topic;

use super::loop_detector::LoopDetector;
use super::send_window::publish_head;
use super::topics::BridgedTopics;
use crate::broker::BRIDGE_CLUSTER_PROPERTY;

/// The protocol version between the bridge and this node.
pub const BRIDGE_LOCAL_MQTT_VERSION: ProtocolVersion = ProtocolVersion::V500;

/// The properties of the other broker, once it has accepted the bridge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RemoteBroker {
    pub version: ProtocolVersion,
    /// Largest packet that the other broker accepts.
    pub max_packet_size: u32,
    /// Highest QoS that the other broker accepts.
    pub maximum_qos: QoS,
    /// Most unacknowledged messages that the bridge sends to the other broker.
    pub window: usize,
    /// Whether the other broker accepts retained messages.
    pub retain: bool,
    /// Whether the other broker is a RumorMQ, which preserves the user properties that prevent loops.
    pub is_rumormq: bool,
    /// The name of the other broker's cluster, if its CONNACK states one.
    pub cluster: Option<String>,
    /// Whether the other broker is the hub of this edge node. Each topic then has one direction, so no message can
    /// loop.
    pub is_hub: bool,
}

/// Forwards packets between this node and the other broker. It renames topics, and drops looping messages.
pub struct BridgeRelay {
    outward: RelayDirectionState,
    inward: RelayDirectionState,
    /// The name of this side's cluster.
    cluster: String,
    /// The user property value that marks a message as having arrived in this cluster over a bridge.
    arrival: String,
    peer: RemoteBroker,
    /// Bytes for the other broker.
    pub to_remote: Vec<u8>,
    /// Bytes for this node.
    pub to_local: Vec<u8>,
    /// The message counters since the caller last took them.
    pub counts: BridgeMessageCounts,
    here: LocalLimits,
}

/// The forwarding state for one direction of a bridge.
struct RelayDirectionState {
    topics: BridgedTopics,
    /// Detects loops by timing. `None` if the other broker is a RumorMQ, where user properties reveal loops.
    loop_detector: Option<LoopDetector>,
    hasher: RandomState,
    /// Publishes that the loop detector holds back, encoded.
    held: Vec<u8>,
    /// The number of QoS 1 and 2 messages that the loop detector holds back.
    held_unacknowledged: usize,
    /// The number of unacknowledged messages at which the source may send no more.
    window: usize,
    /// Whether a warning about a looping message was logged.
    has_told: bool,
    /// Messages with QoS 2 that were passed on with QoS 1, and are not acknowledged yet.
    lowered: HashSet<PacketId>,
}

/// Most bytes of messages that are held back during a test for a loop.
const LOOP_TEST_HELD_BYTES_MAX: usize = 256 << 10;
/// A broker does not say how many unacknowledged messages it sends. The usual ones send at least this many.
const ASSUMED_REMOTE_IN_FLIGHT_MIN: usize = 10;

/// The limits of this node.
#[derive(Clone, Copy, Debug)]
pub struct LocalLimits {
    /// Largest packet that this node accepts.
    pub max_packet_size: u32,
    /// Whether this node accepts retained messages.
    pub retain: bool,
    /// Highest QoS that this node accepts.
    pub maximum_qos: QoS,
}

/// The numbers of messages that a bridge has forwarded or dropped.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BridgeMessageCounts {
    /// Messages that the other broker has accepted, and those with QoS 0 that were sent to it.
    pub outward: u64,
    /// Messages that this node has accepted, and those with QoS 0 that were sent to it.
    pub inward: u64,
    /// Messages that were dropped because they had been on the target side before.
    pub loops: u64,
    /// Messages that are too large for the target side.
    pub too_large: u64,
    /// Messages whose topics are not bridged.
    pub unmatched: u64,
    /// Messages that the other broker refused.
    pub refused: u64,
    /// Messages that this node refused.
    pub refused_here: u64,
    /// Messages that were dropped because the other broker disconnects on them.
    pub set_aside: u64,
    /// Retained messages of the other broker that were skipped because this node already knew them.
    pub unchanged: u64,
    /// The dropped QoS 1 and 2 messages that should have crossed the bridge. They are reported as lost.
    pub lost: u64,
}

/// The reason why a bridge stops forwarding on its current connections.
#[derive(Debug, thiserror::Error)]
pub enum BridgeRelayError {
    /// A side sent bytes that are not valid MQTT.
    #[error("{side} sent a malformed packet: {error}")]
    Undecodable {
        /// The sender: "this node" or "the other broker".
        side: &'static str,
        error: DecodeError,
    },
    /// A side ended the connection.
    #[error("{side} disconnects the bridge: {reason:?}")]
    Disconnected {
        /// The sender: "this node" or "the other broker".
        side: &'static str,
        /// The reason code of the DISCONNECT.
        reason: ReasonCode,
    },
}

impl BridgeRelayError {
    /// Returns whether the other broker is the cause.
    pub fn is_remote(&self) -> bool {
        let (BridgeRelayError::Undecodable { side, .. } | BridgeRelayError::Disconnected { side, .. }) = self;
        *side == BridgeSide::Remote.name()
    }
}

/// The side that a packet comes from or goes to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum BridgeSide {
    Local,
    Remote,
}

impl BridgeSide {
    fn name(self) -> &'static str {
        match self {
            BridgeSide::Local => "this node",
            BridgeSide::Remote => "the other broker",
        }
    }
}

impl BridgeRelay {
    /// Creates a relay between this cluster and a broker that has accepted the bridge.
    pub fn new(
        outward: BridgedTopics,
        inward: BridgedTopics,
        cluster: String,
        peer: RemoteBroker,
        here: LocalLimits,
    ) -> BridgeRelay {
        let (to_remote, to_local, counts) = (Vec::new(), Vec::new(), BridgeMessageCounts::default());
        let arrival = arrival(&cluster);
        // A broker other than RumorMQ may forward over 3.1.1, which loses the user properties that prevent loops. Such
        // a broker needs loop detection by timing.
        let outward = RelayDirectionState::new(outward, peer.is_rumormq, peer.window);
        let inward = RelayDirectionState::new(inward, peer.is_rumormq, ASSUMED_REMOTE_IN_FLIGHT_MIN);
        BridgeRelay { outward, inward, cluster, arrival, peer, to_remote, to_local, counts, here }
    }

    /// Returns the properties of the other broker.
    pub fn peer(&self) -> &RemoteBroker {
        &self.peer
    }

    /// Sends a PINGREQ to this node.
    pub fn ping_local(&mut self) {
        self.send(BridgeSide::Local, &Packet::PingReq);
    }

    /// Decodes a whole packet from this node.
    pub fn decode_local<'a>(&self, frame: &'a [u8]) -> Result<Packet<'a>, BridgeRelayError> {
        decode(BridgeSide::Local, frame, BRIDGE_LOCAL_MQTT_VERSION)
    }

    /// Decodes a whole packet from the other broker.
    pub fn decode_remote<'a>(&self, frame: &'a [u8]) -> Result<Packet<'a>, BridgeRelayError> {
        decode(BridgeSide::Remote, frame, self.peer.version)
    }

    /// Handles a packet from this node.
    pub fn handle_local(&mut self, packet: &Packet<'_>, now: Instant) -> Result<(), BridgeRelayError> {
        self.handle(BridgeSide::Local, packet, now)
    }

    /// Handles a packet from the other broker.
    pub fn handle_remote(&mut self, packet: &Packet<'_>, now: Instant) -> Result<(), BridgeRelayError> {
        self.handle(BridgeSide::Remote, packet, now)
    }

    /// Acknowledges a retained message of the other broker without passing it on.
    pub fn skip_unchanged(&mut self, publish: &Publish<'_>) {
        self.counts.unchanged += 1;
        self.ack_to_sender(BridgeSide::Remote, publish.qos, publish.packet_id);
    }

    /// Acknowledges a message of the other broker that is too large or malformed. `bytes` is its beginning, and `len`
    /// its whole length. Returns `false` if more of the beginning is needed.
    pub fn skip_unreadable(&mut self, bytes: &[u8], len: usize) -> bool {
        let Some((qos, topic, packet_id)) = publish_head(bytes) else { return false };
        let topic = String::from_utf8_lossy(topic);
        match len > self.here.max_packet_size as usize {
            true => self.count_too_large(BridgeSide::Local, &topic, len),
            false => {
                self.counts.refused_here += 1;
                tracing::warn!(
                    ?topic,
                    "the bridge drops a malformed message of the other broker: check its publisher"
                );
            }
        }
        self.ack_and_count_lost(BridgeSide::Remote, qos, packet_id);
        true
    }

    /// Drops a message on which the other broker disconnects, and acknowledges it to this node. `qos` is the QoS with
    /// which it was forwarded.
    pub fn set_aside(&mut self, qos: QoS, packet_id: Option<PacketId>) {
        self.counts.set_aside += 1;
        let was_lowered = packet_id.is_some_and(|id| self.outward.lowered.remove(&id));
        self.ack_and_count_lost(
            BridgeSide::Local,
            if was_lowered { QoS::ExactlyOnce } else { qos },
            packet_id,
        );
    }

    /// Releases the messages that a loop test has held back for long enough. Returns when the next hold ends.
    pub fn poll_held(&mut self, now: Instant) -> Option<Instant> {
        let outward = self.outward.poll_held(&mut self.to_remote, now);
        let inward = self.inward.poll_held(&mut self.to_local, now);
        outward.into_iter().chain(inward).min()
    }

    /// Returns whether a loop test holds back messages from the other broker.
    pub fn loop_test_holds_inbound(&self) -> bool {
        !self.inward.held.is_empty()
    }

    fn handle(
        &mut self,
        from: BridgeSide,
        packet: &Packet<'_>,
        now: Instant,
    ) -> Result<(), BridgeRelayError> {
        let side = from.name();
        let to = if from == BridgeSide::Local { BridgeSide::Remote } else { BridgeSide::Local };
        match packet {
            Packet::Publish(publish) => self.handle_publish(from, publish, now),
            Packet::PubAck(ack) => {
                self.count_outcome(from, ack.reason);
                let way = if to == BridgeSide::Local { &mut self.outward } else { &mut self.inward };
                match way.lowered.remove(&ack.packet_id) {
                    true => self.ack_to_sender(to, QoS::ExactlyOnce, Some(ack.packet_id)),
                    false => self.forward_ack(to, Packet::PubAck, ack),
                }
            }
            Packet::PubRec(ack) => {
                self.count_outcome(from, ack.reason);
                self.forward_ack(to, Packet::PubRec, ack);
            }
            Packet::PubRel(ack) => self.forward_ack(to, Packet::PubRel, ack),
            Packet::PubComp(ack) => self.forward_ack(to, Packet::PubComp, ack),
            Packet::SubAck(answer) if from == BridgeSide::Local => {
                for reason in answer.reasons.iter().filter(|reason| reason.is_error()) {
                    tracing::warn!(
                        ?reason,
                        "{side} refuses a subscription of the bridge: raise its limits, or remove the topic from [[bridge]]"
                    );
                }
            }
            Packet::Disconnect(disconnect) => {
                return Err(BridgeRelayError::Disconnected { side, reason: disconnect.reason });
            }
            // Other packets need no action, or are never sent by a broker.
            _ => {}
        }
        Ok(())
    }

    fn handle_publish(&mut self, from: BridgeSide, publish: &Publish<'_>, now: Instant) {
        let users = &publish.properties.user_properties;
        let (way, back, to) = match from {
            BridgeSide::Local => (&mut self.outward, &self.inward, BridgeSide::Remote),
            BridgeSide::Remote => (&mut self.inward, &self.outward, BridgeSide::Local),
        };
        // A response crosses the bridge in the opposite direction, so the Response Topic is mapped in reverse.
        let response = publish
            .properties
            .response_topic
            .filter(|_| self.peer.is_hub)
            .and_then(|it| back.topics.source(it));
        let peer = self.peer.cluster.as_deref();
        let seen = match from {
            _ if self.peer.is_hub => false,
            // An outgoing message loops if it has left this cluster before, or has been in the other broker's cluster.
            BridgeSide::Local => {
                has_cluster_mark(users, &self.cluster)
                    || peer.is_some_and(|peer| {
                        has_cluster_mark(users, peer) || has_cluster_mark(users, &arrival(peer))
                    })
            }
            BridgeSide::Remote => {
                has_cluster_mark(users, &self.cluster) || has_cluster_mark(users, &self.arrival)
            }
        };
        let name = publish.topic.and_then(|topic| way.topics.rename(topic));
        let topic = name.as_deref().and_then(|name| Topic::new(name).ok());
        let Some(topic) = topic.filter(|_| !seen) else {
            match seen {
                true => self.counts.loops += 1,
                false => self.counts.unmatched += 1,
            }
            // An unmatched message from this node is a loss, as is one that a hub sent under a former grant. From any
            // other broker it is no loss, because it comes from a subscription that is no longer wanted.
            if !seen && (from == BridgeSide::Local || self.peer.is_hub) {
                return self.ack_and_count_lost(from, publish.qos, publish.packet_id);
            }
            return self.ack_to_sender(from, publish.qos, publish.packet_id);
        };
        if way.is_loop(topic, publish.payload, now) {
            self.counts.loops += 1;
            // This counts as a loss, because detecting a loop by timing does not prove that the message has arrived
            // before.
            return self.ack_and_count_lost(from, publish.qos, publish.packet_id);
        }
        let mut set = PropertySet::clone(&publish.properties);
        set.subscription_identifiers = Vec::new();
        set.topic_alias = None;
        set.response_topic = response.as_deref().and_then(|it| Topic::new(it).ok()).or(set.response_topic);
        let marks = match from {
            // Edge nodes may all have the same cluster name, so the hub adds the properties that prevent loops.
            _ if self.peer.is_hub => [None; 2],
            BridgeSide::Local => [None, Some(self.cluster.as_str())],
            BridgeSide::Remote => {
                [peer.filter(|peer| !has_cluster_mark(users, peer)), Some(self.arrival.as_str())]
            }
        };
        set.user_properties.extend(marks.into_iter().flatten().map(|mark| (BRIDGE_CLUSTER_PROPERTY, mark)));
        let retain =
            publish.retain && if to == BridgeSide::Local { self.here.retain } else { self.peer.retain };
        // The message may have been queued before the target's Maximum QoS was known.
        let qos = publish.qos.min(if to == BridgeSide::Local {
            self.here.maximum_qos
        } else {
            self.peer.maximum_qos
        });
        let packet_id = publish.packet_id.filter(|_| qos != QoS::AtMostOnce);
        let passed_on =
            Publish { topic: Some(topic), retain, qos, packet_id, properties: set.into(), ..publish.clone() };
        let (out, version, limit) = match to {
            BridgeSide::Local => (&mut self.to_local, BRIDGE_LOCAL_MQTT_VERSION, self.here.max_packet_size),
            BridgeSide::Remote => (&mut self.to_remote, self.peer.version, self.peer.max_packet_size),
        };
        let way = if to == BridgeSide::Remote { &mut self.outward } else { &mut self.inward };
        let is_held = way.poll_held(out, now).is_some();
        way.held_unacknowledged += usize::from(is_held && packet_id.is_some());
        let out = if is_held { &mut way.held } else { out };
        if codec::encode(&Packet::Publish(passed_on), version, limit, out).is_err() {
            self.count_too_large(to, topic.as_str(), publish.payload.len());
            return self.ack_and_count_lost(from, publish.qos, publish.packet_id);
        }
        match packet_id {
            Some(id) if qos < publish.qos => drop(way.lowered.insert(id)),
            Some(_) => {}
            None => {
                self.count_outcome(to, ReasonCode::Success);
                self.ack_to_sender(from, publish.qos, publish.packet_id);
            }
        }
    }

    fn count_too_large(&mut self, to: BridgeSide, topic: &str, bytes: usize) {
        self.counts.too_large += 1;
        let side = to.name();
        tracing::warn!(
            ?topic,
            bytes,
            "the bridge drops a message that is too large for {side}: raise its max_packet_size"
        );
    }

    /// Acknowledges a dropped message to its sender `from`, and counts it as lost if it has QoS 1 or 2.
    fn ack_and_count_lost(&mut self, from: BridgeSide, qos: QoS, packet_id: Option<PacketId>) {
        self.counts.lost += u64::from(packet_id.is_some());
        self.ack_to_sender(from, qos, packet_id);
    }

    /// Acknowledges a message to its sender `from`, when the target side has no matching acknowledgement to forward.
    fn ack_to_sender(&mut self, from: BridgeSide, qos: QoS, packet_id: Option<PacketId>) {
        let Some(packet_id) = packet_id else { return };
        let ack = |reason| Ack { packet_id, reason, properties: Properties::NONE };
        // An error ends the exchange of QoS 2 at once. 3.1.1 has no error codes. There a PUBREL follows, which this
        // node answers although it does not know the message.
        let answer = match qos {
            QoS::ExactlyOnce => Packet::PubRec(ack(ReasonCode::ImplementationSpecificError)),
            _ => Packet::PubAck(ack(ReasonCode::Success)),
        };
        self.send(from, &answer);
    }

    fn forward_ack(&mut self, to: BridgeSide, packet: fn(Ack<'static>) -> Packet<'static>, ack: &Ack<'_>) {
        let ack = Ack { packet_id: ack.packet_id, reason: ack.reason, properties: Properties::NONE };
        self.send(to, &packet(ack));
    }

    /// Counts a message by the final answer of its target. Counting at the send would include retransmissions.
    fn count_outcome(&mut self, target: BridgeSide, reason: ReasonCode) {
        self.counts.lost += u64::from(reason.is_error());
        match (target, reason.is_error()) {
            (BridgeSide::Local, false) => self.counts.inward += 1,
            (BridgeSide::Remote, false) => self.counts.outward += 1,
            (BridgeSide::Local, true) => self.counts.refused_here += 1,
            (BridgeSide::Remote, true) => self.counts.refused += 1,
        }
    }

    /// Sends a packet of a few bytes, which fits any limit.
    fn send(&mut self, to: BridgeSide, packet: &Packet<'_>) {
        let _ = match to {
            BridgeSide::Local => {
                codec::encode(packet, BRIDGE_LOCAL_MQTT_VERSION, u32::MAX, &mut self.to_local)
            }
            BridgeSide::Remote => codec::encode(packet, self.peer.version, u32::MAX, &mut self.to_remote),
        };
    }
}

impl RelayDirectionState {
    fn new(topics: BridgedTopics, marks_stay: bool, window: usize) -> RelayDirectionState {
        let loop_detector = (!marks_stay).then(LoopDetector::default);
        RelayDirectionState {
            topics,
            loop_detector,
            hasher: RandomState::new(),
            held: Vec::new(),
            held_unacknowledged: 0,
            window,
            has_told: false,
            lowered: HashSet::new(),
        }
    }

    /// Returns whether a message has come back in a loop and must be dropped.
    fn is_loop(&mut self, topic: Topic<'_>, payload: &[u8], now: Instant) -> bool {
        let Some(loop_detector) = &mut self.loop_detector else { return false };
        let is_loop = !loop_detector.handle(self.hasher.hash_one((topic, payload)), now);
        if is_loop && !std::mem::replace(&mut self.has_told, true) {
            tracing::warn!(
                topic = topic.as_str(),
                "a message looped between brokers until this bridge removed it, because another bridge passes the \
                 same topics back: let one of them pass the topic in one direction only, or let all use MQTT 5.0, \
                 where loops are prevented"
            );
        }
        is_loop
    }

    /// Appends messages that were held back for long enough to `out`. Returns the time until which the rest is held.
    fn poll_held(&mut self, out: &mut Vec<u8>, now: Instant) -> Option<Instant> {
        let loop_detector = self.loop_detector.as_mut()?;
        // The loop test ends if too much is held. A sender whose in-flight window is full also pauses until the
        // release, which would look like a loop.
        if self.held.len() > LOOP_TEST_HELD_BYTES_MAX || self.held_unacknowledged >= self.window {
            loop_detector.release(now);
        }
        let until = loop_detector.held_until(now);
        if until.is_none() {
            out.append(&mut self.held);
            self.held_unacknowledged = 0;
        }
        until
    }
}

fn decode(from: BridgeSide, frame: &[u8], version: ProtocolVersion) -> Result<Packet<'_>, BridgeRelayError> {
    codec::decode(frame, version).map_err(|error| BridgeRelayError::Undecodable { side: from.name(), error })
}

/// Returns whether a message has this mark. A bridge adds a user property with the name of each cluster that the
/// message leaves, and one for each cluster that it arrives in (see [`arrival`]). 3.1.1 has no user properties, so
/// messages have no marks there.
fn has_cluster_mark(users: &[(&str, &str)], mark: &str) -> bool {
    users.iter().any(|&(name, value)| name == BRIDGE_CLUSTER_PROPERTY && value == mark)
}

/// Returns the user property value that marks a message as having arrived in `cluster` over a bridge. Such a message
/// may leave the cluster, unless it has left it before.
fn arrival(cluster: &str) -> String {
    format!(">{cluster}")
}

#[cfg(test)]
mod tests;
