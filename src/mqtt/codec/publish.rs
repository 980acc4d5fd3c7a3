//! PUBLISH (3.3). It is by far the most frequent packet, so neither direction allocates memory if it has no properties.

use super::error::{DecodeError, EncodeError};
use super::fixed_header::{PUBLISH, PacketType};
use super::packet::{PacketId, ProtocolVersion, Publish, QoS};
use super::property::{self, OmittedProperties};
use super::reader::PacketReader;
use super::writer::{put_length, put_string, put_u16, set_length};

const DUP: u8 = 0b1000;
const RETAIN: u8 = 0b0001;

/// The positions and the length that [`encode_publish_head`] returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PublishHead {
    /// The index in `out` of the two bytes of the packet identifier, if the QoS is not 0.
    pub packet_id_at: Option<usize>,
    /// The index in `out` of the two bytes of the topic alias, if there is one.
    pub topic_alias_at: Option<usize>,
    /// Length of the whole packet in bytes, including its payload.
    pub frame_len: usize,
}

#[inline]
pub(super) fn decode(
    flags: u8,
    mut body: PacketReader<'_>,
    version: ProtocolVersion,
) -> Result<Publish<'_>, DecodeError> {
    let qos = QoS::from_bits(flags >> 1 & 0b11).ok_or(DecodeError::QoS)?;
    let dup = flags & DUP != 0;
    if dup && qos == QoS::AtMostOnce {
        return Err(DecodeError::DupAtQoS0);
    }
    let topic = body.topic_or_empty(DecodeError::Topic)?;
    let packet_id = if qos == QoS::AtMostOnce { None } else { Some(body.packet_id()?) };
    let properties = property::decode(&mut body, PUBLISH, version)?;
    if topic.is_none() && properties.topic_alias.is_none() {
        return Err(DecodeError::TopicMissing);
    }
    Ok(Publish { dup, qos, retain: flags & RETAIN != 0, topic, packet_id, properties, payload: body.rest() })
}

/// Appends a PUBLISH. After an error, `out` still has the bytes that were written before it.
pub(super) fn encode(
    publish: &Publish<'_>,
    version: ProtocolVersion,
    limit: usize,
    out: &mut Vec<u8>,
) -> Result<(), EncodeError> {
    if publish.qos != QoS::AtMostOnce && publish.packet_id.is_none() {
        return Err(EncodeError::PacketIdMissing);
    }
    let head = append_head(publish, version, out)?;
    if head.frame_len > limit {
        return Err(EncodeError::TooLarge);
    }
    out.extend_from_slice(publish.payload);
    Ok(())
}

/// Appends a PUBLISH without its payload. The payload only counts for the remaining length; the caller sends it after
/// the head. One head serves several receivers of the same version. For each receiver, the caller writes the packet
/// identifier over the two bytes at [`PublishHead::packet_id_at`], which are zero if `publish` has none. The caller
/// must check whether the receiver accepts [`PublishHead::frame_len`] bytes.
///
/// DUP is omitted at QoS 0 [MQTT-3.3.1-2].
///
/// # Errors
/// If there is neither a topic nor an alias, if a property is too long, or if the packet has more than 268,435,455
/// bytes. Then `out` is unchanged.
#[inline(always)]
pub fn encode_publish_head(
    publish: &Publish<'_>,
    version: ProtocolVersion,
    out: &mut Vec<u8>,
) -> Result<PublishHead, EncodeError> {
    let start = out.len();
    let head = append_head(publish, version, out);
    if head.is_err() {
        out.truncate(start);
    }
    head
}

#[inline(always)]
fn append_head(
    publish: &Publish<'_>,
    version: ProtocolVersion,
    out: &mut Vec<u8>,
) -> Result<PublishHead, EncodeError> {
    let alias = version == ProtocolVersion::V500 && publish.properties.topic_alias.is_some();
    let topic = match publish.topic {
        Some(topic) => topic.as_str(),
        None if alias => "",
        None => return Err(EncodeError::TopicMissing),
    };
    let acknowledged = publish.qos != QoS::AtMostOnce;
    // This is exact without properties. With properties the length field may become one byte longer.
    let expected = 2
        + topic.len()
        + if acknowledged { 2 } else { 0 }
        + usize::from(version == ProtocolVersion::V500)
        + publish.payload.len();
    let start = out.len();
    out.push(first_byte(publish));
    let reserved = put_length(expected, out)?;
    put_string(topic, out)?;
    if acknowledged {
        put_u16(publish.packet_id.map_or(0, PacketId::get), out);
    }
    property::encode(&publish.properties, PUBLISH, version, OmittedProperties::Nothing, out)?;
    let remaining = out.len() - start - 1 - reserved + publish.payload.len();
    let width =
        if remaining == expected { reserved } else { set_length(out, start + 1, reserved, remaining)? };
    let packet_id_at = if acknowledged { Some(start + 1 + width + 2 + topic.len()) } else { None };
    let topic_alias_at = if alias { Some(out.len() - 2) } else { None };
    Ok(PublishHead { packet_id_at, topic_alias_at, frame_len: 1 + width + remaining })
}

#[inline]
fn first_byte(publish: &Publish<'_>) -> u8 {
    let mut byte = PacketType::Publish.first_byte() | (publish.qos as u8) << 1;
    if publish.dup && publish.qos != QoS::AtMostOnce {
        byte |= DUP;
    }
    if publish.retain {
        byte |= RETAIN;
    }
    byte
}
