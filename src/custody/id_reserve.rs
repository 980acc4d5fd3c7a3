//! The packet identifiers that a session may use before they are saved.
//!
//! A QoS 1 message is sent without a save. If the node is lost, the client may still acknowledge it, and that must not
//! count for another message. So each save reserves the next [`PACKET_IDS_RESERVED_PER_SAVE`] identifiers, and a restored session skips
//! them.

use rumormq_mqtt::codec::packet::PacketId;

/// The number of packet identifiers that a session may use after each save. A restored session skips them.
pub const PACKET_IDS_RESERVED_PER_SAVE: u16 = 16_384;
/// A session requests its next save when it has used this many of its reserved packet identifiers.
const SAVE_AFTER_PACKET_IDS_USED: u16 = PACKET_IDS_RESERVED_PER_SAVE / 4;

/// The range of packet identifiers that one connection may use without saving its session first.
#[derive(Debug, Default)]
pub struct ReservedPacketIds {
    /// The first packet identifier of the newest reserved range that is safely saved.
    first: Option<PacketId>,
    renewal: PacketIdRenewal,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
enum PacketIdRenewal {
    #[default]
    None,
    Requested,
    /// A new reserved range is being saved: the number of its batch, and its first packet identifier.
    Collected(u64, PacketId),
}

/// Whether a session has enough reserved packet identifiers left to send its messages without a save.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PacketIdSupply {
    /// The messages may be sent.
    Enough,
    /// The messages may be sent, and the session needs a save soon. This is returned once for each save.
    Low,
    /// The messages have to wait for a save.
    Exhausted,
}

impl ReservedPacketIds {
    /// Notes that the session is being saved in `batch`, which reserves the packet identifiers from `first` on. `safe`
    /// is the last batch that is safely saved.
    pub fn handle_save_started(&mut self, batch: u64, first: PacketId, safe: u64) {
        assert!(batch > safe, "a batch is safe before it is collected");
        self.renew(safe);
        // Keep a pending reservation. If each batch replaced it, a busy session would never see one become safely
        // saved.
        if !matches!(self.renewal, PacketIdRenewal::Collected(..)) {
            self.renewal = PacketIdRenewal::Collected(batch, first);
        }
    }

    /// Returns whether a save has reserved the packet identifiers before `next`, so that their messages may be sent.
    /// `safe` returns the last batch that is safely saved.
    #[inline]
    pub fn poll(&mut self, next: PacketId, safe: impl FnOnce() -> u64) -> PacketIdSupply {
        if self.used(next) < SAVE_AFTER_PACKET_IDS_USED {
            return PacketIdSupply::Enough;
        }
        self.renew(safe());
        match self.used(next) {
            used if used > PACKET_IDS_RESERVED_PER_SAVE => PacketIdSupply::Exhausted,
            SAVE_AFTER_PACKET_IDS_USED.. if self.renewal == PacketIdRenewal::None => {
                self.renewal = PacketIdRenewal::Requested;
                PacketIdSupply::Low
            }
            _ => PacketIdSupply::Enough,
        }
    }

    fn renew(&mut self, safe: u64) {
        if let PacketIdRenewal::Collected(batch, first) = self.renewal
            && batch <= safe
        {
            *self = ReservedPacketIds { first: Some(first), renewal: PacketIdRenewal::None };
        }
    }

    #[inline]
    fn used(&self, next: PacketId) -> u16 {
        self.first.map_or(u16::MAX, |first| {
            let (distance, wraps) = next.get().overflowing_sub(first.get());
            distance - u16::from(wraps) // There is no identifier 0.
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(number: u16) -> PacketId {
        PacketId::new(number).unwrap()
    }

    #[test]
    fn identifiers_count_as_reserved_only_when_their_batch_is_safe() {
        let mut reserve = ReservedPacketIds::default();
        assert_eq!(reserve.poll(id(2), || 0), PacketIdSupply::Exhausted);
        reserve.handle_save_started(1, id(2), 0);
        assert_eq!(reserve.poll(id(3), || 0), PacketIdSupply::Exhausted);
        assert_eq!(reserve.poll(id(3), || 1), PacketIdSupply::Enough);
        assert_eq!(reserve.poll(id(2 + SAVE_AFTER_PACKET_IDS_USED), || 1), PacketIdSupply::Low);
        assert_eq!(reserve.poll(id(3 + SAVE_AFTER_PACKET_IDS_USED), || 1), PacketIdSupply::Enough);
        reserve.handle_save_started(2, id(5000), 1);
        reserve.handle_save_started(3, id(9000), 1);
        assert_eq!(reserve.poll(id(2 + PACKET_IDS_RESERVED_PER_SAVE), || 1), PacketIdSupply::Enough);
        assert_eq!(reserve.poll(id(3 + PACKET_IDS_RESERVED_PER_SAVE), || 1), PacketIdSupply::Exhausted);
        assert_eq!(reserve.poll(id(3 + PACKET_IDS_RESERVED_PER_SAVE), || 2), PacketIdSupply::Low);
    }

    #[test]
    fn a_reserve_continues_after_the_highest_identifier() {
        let mut reserve = ReservedPacketIds::default();
        reserve.handle_save_started(1, id(u16::MAX), 0);
        assert_eq!(reserve.poll(id(1), || 1), PacketIdSupply::Enough);
        assert_eq!(reserve.poll(id(PACKET_IDS_RESERVED_PER_SAVE), || 1), PacketIdSupply::Low);
        assert_eq!(reserve.poll(id(PACKET_IDS_RESERVED_PER_SAVE + 1), || 1), PacketIdSupply::Exhausted);
    }
}
