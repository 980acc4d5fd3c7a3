//! Acknowledgements that report success and have no properties. Nearly all are such, and they have the same four bytes
//! in every version. A delivery with QoS 2 has six of them, so they skip the general code.

use super::fixed_header::PacketType;
use super::packet::{Ack, Packet, PacketId, Properties, ReasonCode};

/// A PUBACK, PUBREC, PUBREL or PUBCOMP that has only its packet identifier.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PlainAck {
    pub kind: AckKind,
    pub packet_id: PacketId,
}

/// The type of an acknowledgement. Its value is the first byte of the packet.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum AckKind {
    PubAck = PacketType::PubAck.first_byte(),
    PubRec = PacketType::PubRec.first_byte(),
    PubRel = PacketType::PubRel.first_byte(),
    PubComp = PacketType::PubComp.first_byte(),
}

const KINDS: [AckKind; 4] = [AckKind::PubAck, AckKind::PubRec, AckKind::PubRel, AckKind::PubComp];
const REMAINING_LENGTH: u8 = 2;

impl PlainAck {
    /// Returns the first packet in `bytes` and the bytes after it, if it is a valid plain acknowledgement.
    #[inline]
    pub fn split(bytes: &[u8]) -> Option<(PlainAck, &[u8])> {
        let &[first, REMAINING_LENGTH, high, low, ref rest @ ..] = bytes else { return None };
        let kind = KINDS.into_iter().find(|kind| *kind as u8 == first)?;
        Some((PlainAck { kind, packet_id: PacketId::new(u16::from_be_bytes([high, low]))? }, rest))
    }

    /// Converts a packet, if it is a plain acknowledgement.
    #[inline]
    pub(super) fn of(packet: &Packet<'_>) -> Option<PlainAck> {
        let (kind, ack) = match packet {
            Packet::PubAck(ack) => (AckKind::PubAck, ack),
            Packet::PubRec(ack) => (AckKind::PubRec, ack),
            Packet::PubRel(ack) => (AckKind::PubRel, ack),
            Packet::PubComp(ack) => (AckKind::PubComp, ack),
            _ => return None,
        };
        let is_plain = ack.reason == ReasonCode::Success && ack.properties.is_empty();
        is_plain.then_some(PlainAck { kind, packet_id: ack.packet_id })
    }

    /// Returns the fields of the packet.
    #[inline]
    pub fn to_ack(self) -> Ack<'static> {
        Ack { packet_id: self.packet_id, reason: ReasonCode::Success, properties: Properties::NONE }
    }

    /// Returns the encoded packet.
    #[inline]
    pub(super) fn to_bytes(self) -> [u8; 4] {
        let [high, low] = self.packet_id.get().to_be_bytes();
        [self.kind as u8, REMAINING_LENGTH, high, low]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::codec::decode;
    use crate::codec::packet::ProtocolVersion::{V310, V311, V500};

    #[test]
    fn the_general_decoder_agrees_on_every_fixed_header() {
        for [first, length] in (0..=u16::MAX).map(u16::to_be_bytes) {
            for [high, low] in [0, 1, 0x1234].map(u16::to_be_bytes) {
                let frame = [first, length, high, low];
                let general = |version| PlainAck::of(&decode(&frame, version).ok()?);
                let plain = PlainAck::split(&frame).map(|(ack, _)| ack);
                assert_eq!([plain; 2], [V311, V500].map(general), "{frame:x?}");
                // 3.1 also allows PUBREL with DUP, which is left to the general decoder.
                assert!(plain.is_none_or(|ack| general(V310) == plain && ack.to_bytes() == frame));
            }
        }
    }
}
