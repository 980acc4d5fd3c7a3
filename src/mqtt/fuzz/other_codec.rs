//! Compares the codec with that of `rumqttc`. A packet that a client may send has to mean the same to both.
//!
//! Only valid packets are compared, because `rumqttc` accepts many malformed ones.

use bytes::BytesMut;
use rumqttc::mqttbytes::v4;
use rumqttc::v5::mqttbytes::v5;

use crate::codec::packet::{Connect, Packet, ProtocolVersion};
use crate::codec::{decode, has_bridge_bit};

/// Lets the other codec read the frame and write it again. Panics unless the result is decoded as the same packet.
pub(super) fn assert_agrees(packet: &Packet<'_>, frame: &[u8], version: ProtocolVersion) {
    if !is_supported(packet) || matches!(packet, Packet::Connect(_)) && has_bridge_bit(frame) {
        return;
    }
    assert_eq!(decode(&rewritten(frame, version), version).as_ref(), Ok(packet));
}

fn rewritten(frame: &[u8], version: ProtocolVersion) -> BytesMut {
    let (mut input, mut output) = (BytesMut::from(frame), BytesMut::new());
    if version == ProtocolVersion::V500 {
        let packet = v5::Packet::read(&mut input, None).expect("the other codec reads the packet");
        packet.write(&mut output, None).expect("the other codec writes the packet");
    } else {
        let packet = v4::Packet::read(&mut input, usize::MAX).expect("the other codec reads the packet");
        packet.write(&mut output, usize::MAX).expect("the other codec writes the packet");
    }
    output
}

/// Returns whether the other codec can read and write such a packet.
fn is_supported(packet: &Packet<'_>) -> bool {
    match packet {
        Packet::Connect(connect) => is_supported_connect(connect),
        // It miscounts the length of subscription identifiers, and then misses the last property.
        Packet::Publish(publish) => publish.properties.subscription_identifiers.len() < 2,
        // It cannot read AUTH, nor the short forms of DISCONNECT.
        Packet::Auth(_) | Packet::Disconnect(_) => false,
        Packet::ConnAck(_) | Packet::SubAck(_) | Packet::UnsubAck(_) | Packet::PingResp => false,
        _ => true,
    }
}

/// The other codec has no 3.1. It takes passwords for text, and empty credentials for absent ones.
fn is_supported_connect(connect: &Connect<'_>) -> bool {
    connect.version != ProtocolVersion::V310
        && connect.username != Some("")
        && connect.password.is_none_or(|password| !password.is_empty() && str::from_utf8(password).is_ok())
}
