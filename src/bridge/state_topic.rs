//! The messages that tell whether a bridge is connected: `1` in a publish, and `0` in a will. This module is pure.

use rumormq_mqtt::codec::encode_or_empty;
use rumormq_mqtt::codec::packet::{Packet, Properties, ProtocolVersion, Publish, QoS, Will};
use rumormq_mqtt::topic::Topic;

/// Returns the will of a connection, if the bridge has a state topic on that side.
pub fn will(topic: Option<&str>, qos: QoS, retain: bool) -> Option<Will<'_>> {
    Some(Will { topic: Topic::new(topic?).ok()?, payload: b"0", qos, retain, properties: Properties::NONE })
}

/// Returns the encoded PUBLISH of `1` (connected), or no bytes without a state topic. It has QoS 0, because the bridge
/// forwards packet identifiers unchanged and has none of its own.
pub fn connected(topic: Option<&str>, retain: bool, version: ProtocolVersion) -> Vec<u8> {
    let Some(Will { topic, properties, .. }) = will(topic, QoS::AtMostOnce, retain) else {
        return Vec::new();
    };
    let publish = Publish {
        dup: false,
        qos: QoS::AtMostOnce,
        retain,
        topic: Some(topic),
        packet_id: None,
        properties,
        payload: b"1",
    };
    encode_or_empty(&Packet::Publish(publish), version)
}
