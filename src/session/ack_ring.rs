//! Acknowledgements for a publishing client. They are sent in the order of its PUBLISH packets [MQTT-4.6.0-2,
//! MQTT-4.6.0-3].
//!
//! A publish may have to wait until other nodes have confirmed it. They refer to it by its [`AckSlot`], the position in
//! the ring. All complete entries at the front of the ring are sent together.

use std::collections::VecDeque;

use rumormq_machine::sparse::ConstDefault;
use rumormq_mqtt::codec::packet::{PacketId, QoS, ReasonCode};

/// Identifies one publish of one session, by its position among all publishes that ever entered the ring.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct AckSlot(pub u64);

/// An acknowledgement to be sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OwedAck {
    /// The packet identifier of the PUBLISH.
    pub packet_id: PacketId,
    /// 1 for PUBACK, 2 for PUBREC.
    pub qos: QoS,
    /// The reason code of the acknowledgement.
    pub reason: ReasonCode,
}

#[derive(Debug)]
struct AckEntry {
    owed: OwedAck,
    /// Number of missing confirmations.
    pending: u32,
    /// Whether the publish, or its repetition, came on the current connection.
    wanted: bool,
    /// Whether the publish is stored for all nodes that have not confirmed it.
    is_stored: bool,
}

/// Publishes whose acknowledgement waits, in order of arrival.
#[derive(Debug, Default)]
pub struct AckRing {
    entries: VecDeque<AckEntry>,
    first: u64,
    /// Number of QoS 1 entries from the current connection.
    at_least_once: usize,
}

impl ConstDefault for AckRing {
    const EMPTY: &'static AckRing = &AckRing { entries: VecDeque::new(), first: 0, at_least_once: 0 };
}

impl AckRing {
    /// Returns whether nothing waits. Then an acknowledgement may be sent without entering the ring.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns the number of waiting publishes.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Returns the number of waiting QoS 1 publishes from the current connection. Publishes from earlier connections do
    /// not count against the Receive Maximum: the client has forgotten them, or sends them again (4.9).
    pub fn pending_qos1_count(&self) -> usize {
        self.at_least_once
    }

    /// Adds a publish that waits for `pending` confirmations. With 0, it only waits for earlier publishes. `wanted` is
    /// whether it came on the current connection.
    pub fn push(&mut self, owed: OwedAck, pending: u32, wanted: bool) -> AckSlot {
        self.at_least_once += usize::from(wanted && owed.qos == QoS::AtLeastOnce);
        self.entries.push_back(AckEntry { owed, pending, wanted, is_stored: false });
        AckSlot(self.first + self.entries.len() as u64 - 1)
    }

    /// Notes one confirmation for `slot`. Call [`AckRing::pop_ready`] afterwards. Returns whether the publish has left the
    /// [unconfirmed](AckRing::unconfirmed_qos2_ids) ones, and gets no PUBREC for which the session would be saved.
    pub fn confirm(&mut self, slot: AckSlot) -> bool {
        let Some(entry) = self.entry(slot) else { return false };
        entry.pending = entry.pending.saturating_sub(1);
        !entry.wanted && entry.pending == 0 && entry.owed.qos == QoS::ExactlyOnce
    }

    /// Notes that the publish of `slot` is stored for the nodes that have not confirmed it.
    pub fn note_stored(&mut self, slot: AckSlot) {
        if let Some(entry) = self.entry(slot) {
            entry.is_stored = true;
        }
    }

    fn entry(&mut self, slot: AckSlot) -> Option<&mut AckEntry> {
        self.entries.get_mut(slot.0.checked_sub(self.first)? as usize)
    }

    /// Returns whether a QoS 2 publish with this packet identifier waits. The client has sent it again, so its PUBREC
    /// is sent on the current connection.
    pub fn reattach_repeated_qos2(&mut self, packet_id: PacketId) -> bool {
        let waiting = self
            .entries
            .iter_mut()
            .find(|entry| entry.owed.packet_id == packet_id && entry.owed.qos == QoS::ExactlyOnce);
        waiting.map(|entry| entry.wanted = true).is_some()
    }

    /// Returns the identifiers of QoS 2 publishes that other nodes have not confirmed, and that are not stored for them.
    pub fn unconfirmed_qos2_ids(&self) -> impl Iterator<Item = PacketId> {
        let unconfirmed = self.entries.iter().filter(|entry| entry.pending > 0 && !entry.is_stored);
        unconfirmed.filter(|entry| entry.owed.qos == QoS::ExactlyOnce).map(|entry| entry.owed.packet_id)
    }

    /// Returns the next acknowledgement that can be sent.
    pub fn pop_ready(&mut self) -> Option<OwedAck> {
        while self.entries.front()?.pending == 0 {
            let entry = self.entries.pop_front()?;
            self.first += 1;
            if entry.wanted {
                self.at_least_once -= usize::from(entry.owed.qos == QoS::AtLeastOnce);
                return Some(entry.owed);
            }
        }
        None
    }

    /// Notes that the connection has ended. Acknowledgements that wait are not sent, unless the client sends the
    /// publish again.
    pub fn forget_connection(&mut self) {
        self.at_least_once = 0;
        for entry in &mut self.entries {
            entry.wanted = false;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn owed(id: u16, qos: QoS) -> OwedAck {
        OwedAck { packet_id: PacketId::new(id).expect("not zero"), qos, reason: ReasonCode::Success }
    }

    #[test]
    fn acknowledgements_leave_in_order_of_arrival() {
        let mut ring = AckRing::default();
        let first = ring.push(owed(1, QoS::AtLeastOnce), 2, true);
        let second = ring.push(owed(2, QoS::AtLeastOnce), 1, true);
        ring.push(owed(3, QoS::AtLeastOnce), 0, true);
        ring.confirm(second);
        ring.confirm(first);
        assert_eq!(ring.pop_ready(), None);
        ring.confirm(first);
        let sent: Vec<u16> =
            std::iter::from_fn(|| ring.pop_ready()).map(|owed| owed.packet_id.get()).collect();
        assert_eq!(sent, [1, 2, 3]);
        assert!(ring.is_empty());
    }

    #[test]
    fn late_and_foreign_confirmations_change_nothing() {
        let mut ring = AckRing::default();
        let slot = ring.push(owed(1, QoS::AtLeastOnce), 1, true);
        ring.confirm(slot);
        assert!(ring.pop_ready().is_some());
        ring.push(owed(2, QoS::AtLeastOnce), 1, true);
        ring.confirm(slot);
        ring.confirm(AckSlot(99));
        assert_eq!(ring.pop_ready(), None);
    }

    #[test]
    fn a_lost_connection_gets_no_acknowledgement_until_it_publishes_again() {
        let mut ring = AckRing::default();
        let lost = ring.push(owed(1, QoS::AtLeastOnce), 1, true);
        let asked = ring.push(owed(2, QoS::ExactlyOnce), 1, true);
        ring.forget_connection();
        assert!(!ring.reattach_repeated_qos2(owed(1, QoS::AtLeastOnce).packet_id));
        assert!(ring.reattach_repeated_qos2(owed(2, QoS::ExactlyOnce).packet_id));
        ring.confirm(lost);
        ring.confirm(asked);
        assert_eq!(ring.pop_ready(), Some(owed(2, QoS::ExactlyOnce)));
        assert_eq!(ring.pop_ready(), None);
    }
}
