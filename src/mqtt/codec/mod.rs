//! The MQTT wire format: converts bytes to [`Packet`] and back, with one model for 3.1, 3.1.1 and 5.0.
//!
//! A packet that [`decode`] returns obeys every rule that a single packet can break. Bytes that [`encode`] appends can
//! be decoded again. Fields that a version lacks are filled in when read and omitted when written, so that no code
//! outside this module asks for the version. The module keeps no state and knows no session. It does not decide whether
//! a packet may come at this time, from this side, or with this alias or identifier.
//!
//! Start at [`decode`]. Each packet has a file with both directions. `property` and `reason_code` have the tables of
//! what is allowed in which packet.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod ack;
mod connack;
mod connect;
mod disconnect;
mod error;
mod fixed_header;
pub mod packet;
mod plain_ack;
mod property;
mod publish;
mod reader;
mod reason_code;
mod suback;
mod subscribe;
mod variable_byte_integer;
mod writer;

pub use connect::{connect_version, has_bridge_bit, set_bridge_bit};
pub use error::{DecodeError, EncodeError};
pub use fixed_header::{frame_len, is_publish, may_be_connect};
pub use packet::Packet;
pub use plain_ack::{AckKind, PlainAck};
pub use publish::{PublishHead, encode_publish_head};

use fixed_header::{FixedHeader, PacketType};
use packet::ProtocolVersion;
use property::OmittedProperties;

#[cfg(test)]
mod tests;

/// Decodes the packet in `frame`, which must be exactly one packet: use [`frame_len`] to find its end. `version` is the
/// version of the connection. It does not matter for CONNECT, which states its own.
///
/// # Errors
/// The first error that the peer made. [`DecodeError::reason_code`] returns the reason code of 5.0 for it.
#[inline]
pub fn decode(frame: &[u8], version: ProtocolVersion) -> Result<Packet<'_>, DecodeError> {
    let (header, body) = FixedHeader::split(frame, version)?;
    Ok(match header.packet_type {
        PacketType::Publish => Packet::Publish(publish::decode(header.flags, body, version)?),
        PacketType::PubAck => Packet::PubAck(ack::decode(PacketType::PubAck, body, version)?),
        PacketType::PubRec => Packet::PubRec(ack::decode(PacketType::PubRec, body, version)?),
        PacketType::PubRel => Packet::PubRel(ack::decode(PacketType::PubRel, body, version)?),
        PacketType::PubComp => Packet::PubComp(ack::decode(PacketType::PubComp, body, version)?),
        PacketType::Connect => Packet::Connect(Box::new(connect::decode(&header, body)?)),
        PacketType::ConnAck => Packet::ConnAck(connack::decode(body, version)?),
        PacketType::Subscribe => Packet::Subscribe(subscribe::decode_subscribe(body, version)?),
        PacketType::SubAck => Packet::SubAck(suback::decode(PacketType::SubAck, body, version)?),
        PacketType::Unsubscribe => Packet::Unsubscribe(subscribe::decode_unsubscribe(body, version)?),
        PacketType::UnsubAck => Packet::UnsubAck(suback::decode(PacketType::UnsubAck, body, version)?),
        PacketType::PingReq => body.finish(Packet::PingReq)?,
        PacketType::PingResp => body.finish(Packet::PingResp)?,
        PacketType::Disconnect => Packet::Disconnect(disconnect::decode_disconnect(body, version)?),
        PacketType::Auth => Packet::Auth(disconnect::decode_auth(body)?),
    })
}

/// Appends `packet` to `out` in the format of `version`, without the fields that this version cannot carry. `version`
/// does not matter for CONNECT, which states its own. `max_packet_size` is the receiver's limit for the whole packet,
/// in bytes. If the packet is too large, the reason string is omitted, and then the user properties [MQTT-3.2.2-19,
/// MQTT-3.2.2-20 and the like].
///
/// # Errors
/// The caller's fault, except for [`EncodeError::TooLarge`]: that results from the receiver's limit, and
/// [MQTT-3.1.2-25] says what to do then. After an error `out` is unchanged.
#[inline(always)]
pub fn encode(
    packet: &Packet<'_>,
    version: ProtocolVersion,
    max_packet_size: u32,
    out: &mut Vec<u8>,
) -> Result<(), EncodeError> {
    let limit = max_packet_size as usize;
    match PlainAck::of(packet).map(PlainAck::to_bytes) {
        Some(bytes) if bytes.len() <= limit => out.extend_from_slice(&bytes),
        _ => append_within(packet, version, limit, out)?,
    }
    Ok(())
}

/// Returns a packet of one of the node's own clients. If a text is too long for MQTT, the result is empty.
#[doc(hidden)]
pub fn encode_or_empty(packet: &Packet<'_>, version: ProtocolVersion) -> Vec<u8> {
    let mut frame = Vec::new();
    let _ = encode(packet, version, u32::MAX, &mut frame);
    frame
}

/// Appends a packet, and omits as much as it must to stay within `limit`.
#[inline(never)]
fn append_within(
    packet: &Packet<'_>,
    version: ProtocolVersion,
    limit: usize,
    out: &mut Vec<u8>,
) -> Result<(), EncodeError> {
    let start = out.len();
    for &omit in &OmittedProperties::STEPS {
        let result = append(packet, version, limit, omit, out);
        if result.is_ok() && out.len() - start <= limit {
            return Ok(());
        }
        out.truncate(start);
        result.or_else(|error| if error == EncodeError::TooLarge { Ok(()) } else { Err(error) })?;
    }
    Err(EncodeError::TooLarge)
}

/// Appends a packet without the fields in `omit`. Only PUBLISH uses `limit`: it has nothing to omit, and an early error
/// saves copying a payload that is too large.
fn append(
    packet: &Packet<'_>,
    version: ProtocolVersion,
    limit: usize,
    omit: OmittedProperties,
    out: &mut Vec<u8>,
) -> Result<(), EncodeError> {
    match packet {
        Packet::Connect(connect) => connect::encode(connect, out),
        Packet::ConnAck(connack) => connack::encode(connack, version, omit, out),
        Packet::Publish(publish) => publish::encode(publish, version, limit, out),
        Packet::PubAck(ack) => ack::encode(PacketType::PubAck, ack, version, omit, out),
        Packet::PubRec(ack) => ack::encode(PacketType::PubRec, ack, version, omit, out),
        Packet::PubRel(ack) => ack::encode(PacketType::PubRel, ack, version, omit, out),
        Packet::PubComp(ack) => ack::encode(PacketType::PubComp, ack, version, omit, out),
        Packet::Subscribe(subscribe) => subscribe::encode_subscribe(subscribe, version, out),
        Packet::SubAck(suback) => suback::encode(PacketType::SubAck, suback, version, omit, out),
        Packet::Unsubscribe(unsubscribe) => subscribe::encode_unsubscribe(unsubscribe, version, out),
        Packet::UnsubAck(unsuback) => suback::encode(PacketType::UnsubAck, unsuback, version, omit, out),
        Packet::PingReq => writer::frame(PacketType::PingReq, out, |_| Ok(())),
        Packet::PingResp => writer::frame(PacketType::PingResp, out, |_| Ok(())),
        Packet::Disconnect(disconnect) => disconnect::encode_disconnect(disconnect, version, omit, out),
        Packet::Auth(auth) => disconnect::encode_auth(auth, version, omit, out),
    }
}
