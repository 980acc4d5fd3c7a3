//! The fixed header: the first two to five bytes of every packet (2.1).

use super::error::DecodeError;
use super::packet::ProtocolVersion;
use super::reader::PacketReader;
use super::variable_byte_integer::{variable_byte_integer, variable_byte_integer_len};

/// The packet types (2.1.2).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub(super) enum PacketType {
    Connect = 1,
    ConnAck = 2,
    Publish = 3,
    PubAck = 4,
    PubRec = 5,
    PubRel = 6,
    PubComp = 7,
    Subscribe = 8,
    SubAck = 9,
    Unsubscribe = 10,
    UnsubAck = 11,
    PingReq = 12,
    PingResp = 13,
    Disconnect = 14,
    Auth = 15,
}

/// A set of packet types, with one bit for each. The tables use it to say which packet types allow a property or a
/// reason code.
pub(super) type Carriers = u16;

pub(super) const CONNECT: Carriers = PacketType::Connect.packet_type_bit();
pub(super) const CONNACK: Carriers = PacketType::ConnAck.packet_type_bit();
pub(super) const PUBLISH: Carriers = PacketType::Publish.packet_type_bit();
pub(super) const PUBACK: Carriers = PacketType::PubAck.packet_type_bit();
pub(super) const PUBREC: Carriers = PacketType::PubRec.packet_type_bit();
pub(super) const PUBREL: Carriers = PacketType::PubRel.packet_type_bit();
pub(super) const PUBCOMP: Carriers = PacketType::PubComp.packet_type_bit();
pub(super) const SUBSCRIBE: Carriers = PacketType::Subscribe.packet_type_bit();
pub(super) const SUBACK: Carriers = PacketType::SubAck.packet_type_bit();
pub(super) const UNSUBSCRIBE: Carriers = PacketType::Unsubscribe.packet_type_bit();
pub(super) const UNSUBACK: Carriers = PacketType::UnsubAck.packet_type_bit();
pub(super) const DISCONNECT: Carriers = PacketType::Disconnect.packet_type_bit();
pub(super) const AUTH: Carriers = PacketType::Auth.packet_type_bit();
/// The will of a CONNECT has its own properties. Packet type 0 is reserved, so its bit is free.
pub(super) const WILL: Carriers = 1;

impl PacketType {
    pub(super) const fn packet_type_bit(self) -> Carriers {
        1 << self as u8
    }

    /// Returns the first byte of a packet of this type. PUBLISH adds flags [MQTT-2.1.3-1].
    pub(super) const fn first_byte(self) -> u8 {
        let flags = match self {
            PacketType::PubRel | PacketType::Subscribe | PacketType::Unsubscribe => 0b0010,
            _ => 0,
        };
        (self as u8) << 4 | flags
    }

    fn from_nibble(nibble: u8, version: ProtocolVersion) -> Result<Self, DecodeError> {
        Ok(match nibble {
            1 => PacketType::Connect,
            2 => PacketType::ConnAck,
            3 => PacketType::Publish,
            4 => PacketType::PubAck,
            5 => PacketType::PubRec,
            6 => PacketType::PubRel,
            7 => PacketType::PubComp,
            8 => PacketType::Subscribe,
            9 => PacketType::SubAck,
            10 => PacketType::Unsubscribe,
            11 => PacketType::UnsubAck,
            12 => PacketType::PingReq,
            13 => PacketType::PingResp,
            14 => PacketType::Disconnect,
            15 if version == ProtocolVersion::V500 => PacketType::Auth,
            _ => return Err(DecodeError::PacketType(nibble)),
        })
    }
}

/// A fixed header whose type and flags are valid.
#[derive(Clone, Copy, Debug)]
pub(super) struct FixedHeader {
    pub(super) packet_type: PacketType,
    /// The flags of a PUBLISH. They have no meaning for other types.
    pub(super) flags: u8,
    /// Whether the remaining length is written in the fewest bytes.
    minimal: bool,
}

impl FixedHeader {
    /// Splits a frame into its header and the rest. The rest must have the length that the header states.
    #[inline]
    pub(super) fn split(
        frame: &[u8],
        version: ProtocolVersion,
    ) -> Result<(FixedHeader, PacketReader<'_>), DecodeError> {
        let (&first, rest) = frame.split_first().ok_or(DecodeError::Truncated)?;
        let (len, width) = variable_byte_integer(rest)?.ok_or(DecodeError::Truncated)?;
        let body = rest.get(width..).ok_or(DecodeError::Truncated)?;
        if body.len() != len as usize {
            let short = body.len() < len as usize;
            return Err(if short { DecodeError::Truncated } else { DecodeError::TrailingBytes });
        }
        let packet_type = PacketType::from_nibble(first >> 4, version)?;
        if packet_type != PacketType::Publish {
            check_flags(first, packet_type, version)?;
        }
        let header = FixedHeader {
            packet_type,
            flags: first & 0x0F,
            minimal: width == variable_byte_integer_len(len as usize),
        };
        if packet_type != PacketType::Connect {
            header.check_shortest_length_form(version)?;
        }
        Ok((header, PacketReader::new(body)))
    }

    /// Returns an error if 5.0 forbids how the remaining length is written. It requires the shortest form
    /// [MQTT-1.5.5-1]. The older versions do not, so old clients may pad it.
    #[inline]
    pub(super) fn check_shortest_length_form(&self, version: ProtocolVersion) -> Result<(), DecodeError> {
        if !self.minimal && version == ProtocolVersion::V500 {
            return Err(DecodeError::VariableByteIntegerNotMinimal);
        }
        Ok(())
    }
}

fn check_flags(first: u8, packet_type: PacketType, version: ProtocolVersion) -> Result<(), DecodeError> {
    let expected = packet_type.first_byte();
    // Packets that are sent again have this bit in 3.1. 3.1.1 reserves it.
    let ignored = if version == ProtocolVersion::V310 && expected & 0b0010 != 0 { 0b1000 } else { 0 };
    if first & !ignored != expected {
        return Err(DecodeError::FixedHeaderFlags);
    }
    Ok(())
}

/// Returns the length of the first packet in `bytes`, including its fixed header, or `None` while the header is
/// incomplete. The rest of the packet need not have arrived. A padded remaining length is accepted here: only
/// [`decode`] knows whether the version forbids it.
///
/// # Errors
/// If the remaining length has more than four bytes, or if the packet has more than `max_packet_size` bytes. The latter
/// is reported as soon as the length is known.
///
/// [`decode`]: super::decode
#[inline]
pub fn frame_len(bytes: &[u8], max_packet_size: u32) -> Result<Option<usize>, DecodeError> {
    let Some((_, rest)) = bytes.split_first() else { return Ok(None) };
    let Some((remaining, width)) = variable_byte_integer(rest)? else { return Ok(None) };
    let len = 1 + width + remaining as usize;
    if len > max_packet_size as usize {
        return Err(DecodeError::PacketTooLarge { len, max: max_packet_size });
    }
    Ok(Some(len))
}

/// Returns whether a packet is a PUBLISH.
pub fn is_publish(frame: &[u8]) -> bool {
    frame.first().is_some_and(|&first| first >> 4 == PacketType::Publish as u8)
}

/// Returns whether a stream that begins with `bytes` can begin with a CONNECT.
pub fn may_be_connect(bytes: &[u8]) -> bool {
    bytes.first().is_none_or(|&first| first == PacketType::Connect.first_byte())
}
