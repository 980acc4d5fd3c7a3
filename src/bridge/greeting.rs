//! The packets that open a bridge: CONNECT and SUBSCRIBE, and the limits in the CONNACK. This module is pure.

use std::num::NonZeroU16;
use std::time::Duration;

use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{
    ConnAck, Disconnect, Packet, PacketId, Properties, PropertySet, ProtocolVersion, QoS, ReasonCode,
    Subscribe, SubscriptionOptions,
};

use super::relay::RemoteBroker;
use super::subscriptions::BridgeSubscribeOptions;
use crate::broker::BRIDGE_CLUSTER_PROPERTY;

/// The number of unacknowledged messages for a broker that does not state its limit.
const ASSUMED_RECEIVE_MAXIMUM: NonZeroU16 = NonZeroU16::new(100).unwrap();

/// The number of unfinished QoS 2 messages for a broker of 3.1.1. By default, Mosquitto acknowledges further ones and
/// discards them.
const V311_QOS2_IN_FLIGHT_MAX: NonZeroU16 = NonZeroU16::new(20).unwrap();

/// The limits and features of the other broker, from its CONNACK.
pub struct ConnAckLimits {
    /// The limits and features that decide how messages are forwarded to the other broker.
    pub peer: RemoteBroker,
    /// Most unacknowledged messages at a time.
    pub receive_maximum: NonZeroU16,
    /// Whether the other broker still had the bridge's session.
    pub session_present: bool,
    /// Whether the other broker supports Subscription Identifiers.
    pub has_identifiers: bool,
    /// The Keep Alive in effect: a nonzero Server Keep Alive, or else the configured value.
    pub keep_alive: Duration,
}

impl ConnAckLimits {
    /// Reads the limits from a CONNACK. `max_inflight` is the limit of this node.
    pub fn of(
        connack: &ConnAck<'_>,
        version: ProtocolVersion,
        keep_alive: Duration,
        max_inflight: NonZeroU16,
    ) -> ConnAckLimits {
        let said = &connack.properties;
        let cluster = remote_cluster_name(connack).filter(|name| !name.is_empty());
        let server_keep_alive = said.server_keep_alive_secs.map(|secs| Duration::from_secs(secs.into()));
        let receive_maximum = said.receive_maximum.unwrap_or(ASSUMED_RECEIVE_MAXIMUM);
        ConnAckLimits {
            peer: RemoteBroker {
                version,
                max_packet_size: said.maximum_packet_size.map_or(u32::MAX, |size| size.get()),
                maximum_qos: said.maximum_qos.unwrap_or(QoS::ExactlyOnce),
                window: receive_maximum.min(max_inflight).get().into(),
                retain: said.retain_available != Some(false),
                is_rumormq: remote_cluster_name(connack).is_some(),
                cluster: cluster.map(str::to_owned),
                is_hub: false,
            },
            receive_maximum,
            session_present: connack.session_present,
            has_identifiers: version == ProtocolVersion::V500
                && said.subscription_identifiers_available != Some(false),
            keep_alive: server_keep_alive.filter(|time| !time.is_zero()).unwrap_or(keep_alive),
        }
    }

    /// Lowers the in-flight limit for a bridge that sends QoS 2 to a 3.1.1 broker, which may silently discard the
    /// excess.
    pub fn cap_in_flight_for_qos2(&mut self) {
        if self.peer.version < ProtocolVersion::V500 {
            self.receive_maximum = V311_QOS2_IN_FLIGHT_MAX;
            self.peer.window = self.peer.window.min(V311_QOS2_IN_FLIGHT_MAX.get().into());
        }
    }
}

/// Returns the user property by which a RumorMQ identifies itself in the CONNACK to a bridge: its cluster name, which
/// may be empty. Returns `None` for other brokers.
pub fn remote_cluster_name<'a>(connack: &ConnAck<'a>) -> Option<&'a str> {
    let users = &connack.properties.user_properties;
    users.iter().find(|(name, _)| *name == BRIDGE_CLUSTER_PROPERTY).map(|(_, cluster)| *cluster)
}

/// Returns a DISCONNECT after which no will is published.
pub fn goodbye(version: ProtocolVersion) -> Vec<u8> {
    codec::encode_or_empty(
        &Packet::Disconnect(Disconnect { reason: ReasonCode::Success, properties: Properties::NONE }),
        version,
    )
}

/// Returns a SUBSCRIBE for one filter. Messages keep their retain flag.
pub fn subscribe(packet_id: PacketId, filter: &str, qos: QoS, options: BridgeSubscribeOptions) -> Vec<u8> {
    let BridgeSubscribeOptions { version, maximum_qos, retain_handling, identifier } = options;
    let options = SubscriptionOptions {
        qos: qos.min(maximum_qos),
        no_local: rumormq_mqtt::topic::allows_no_local(filter),
        retain_as_published: true,
        retain_handling,
    };
    let set = PropertySet { subscription_identifiers: Vec::from_iter(identifier), ..PropertySet::EMPTY };
    let subscribe = Subscribe { packet_id, filters: vec![(filter, options)], properties: set.into() };
    codec::encode_or_empty(&Packet::Subscribe(subscribe), version)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_connack_without_properties_has_defaults() {
        let connack = ConnAck {
            session_present: false,
            reason: ReasonCode::Success,
            properties: PropertySet::EMPTY.into(),
        };
        let accepted =
            ConnAckLimits::of(&connack, ProtocolVersion::V311, Duration::from_secs(9), NonZeroU16::MAX);
        assert_eq!(
            (accepted.receive_maximum, accepted.peer.maximum_qos),
            (ASSUMED_RECEIVE_MAXIMUM, QoS::ExactlyOnce)
        );
        assert_eq!(accepted.keep_alive, Duration::from_secs(9));
        assert!(accepted.peer.retain && accepted.peer.cluster.is_none());
    }
}
