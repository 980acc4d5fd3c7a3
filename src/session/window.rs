//! QoS 1 and 2 messages that were sent to a client and not acknowledged.
//!
//! Packet identifiers are assigned in order. So the window is a ring of consecutive identifiers, and the position of
//! each is found by subtraction. An entry that is acknowledged out of order stays until all entries before it are
//! acknowledged.

use std::collections::VecDeque;
use std::sync::Arc;

use prefetch_index::prefetch_index;
use rumormq_mqtt::codec::packet::PacketId;
use rumormq_mqtt::message::{Message, QueuedMessage};
use serde::{Deserialize, Serialize};

/// The state of one packet identifier. `M` is the message, which has other forms on disk and between nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum InFlight<M = QueuedMessage> {
    /// Waits for PUBACK or PUBREC. The message may have to be sent again.
    Published(M),
    /// Waits for PUBCOMP. Only PUBREL may be sent again [MQTT-4.3.3-6].
    Released,
    /// Complete.
    Done,
}

impl<M> InFlight<M> {
    /// Returns the message if it waits for PUBACK or PUBREC.
    pub fn published(&self) -> Option<&M> {
        match self {
            InFlight::Published(message) => Some(message),
            InFlight::Released | InFlight::Done => None,
        }
    }

    /// Borrows the message.
    pub fn as_ref(&self) -> InFlight<&M> {
        match self {
            InFlight::Published(message) => InFlight::Published(message),
            InFlight::Released => InFlight::Released,
            InFlight::Done => InFlight::Done,
        }
    }

    /// Converts the message. Without one, the entry is complete.
    pub fn map<N>(self, convert: impl FnOnce(M) -> Option<N>) -> InFlight<N> {
        match self {
            InFlight::Published(message) => convert(message).map_or(InFlight::Done, InFlight::Published),
            InFlight::Released => InFlight::Released,
            InFlight::Done => InFlight::Done,
        }
    }
}

impl InFlight {
    /// Returns the bytes that count for the limit of a window.
    #[inline]
    fn size(&self) -> usize {
        self.published().map_or(0, QueuedMessage::size)
    }
}

/// The messages in flight to one client. The methods that take or return an entry are inlined, so that the entry is not
/// copied through the stack.
#[derive(Debug)]
pub struct InFlightWindow {
    ring: VecDeque<InFlight>,
    /// The packet identifier of the first entry. If the ring is empty, that of the next message.
    first: u16,
    in_flight: usize,
    bytes: usize,
    /// The number of identifiers that are still to be left out, see [`InFlightWindow::schedule_id_skip`].
    leap: u16,
    /// The identifier to which the last leap has led, or 0.
    leapt_to: u16,
    /// Counts the entries that have left the ring. It wraps.
    ended: u32,
}

impl Default for InFlightWindow {
    fn default() -> Self {
        InFlightWindow {
            ring: VecDeque::new(),
            first: 1,
            in_flight: 0,
            bytes: 0,
            leap: 0,
            leapt_to: 0,
            ended: 0,
        }
    }
}

/// Most entries in the ring, including complete ones.
const INFLIGHT_RING_ENTRIES_MAX: usize = 32_768;
/// The number of packet identifiers that a leap leaves out. A client may hold identifiers of a lost node for as long as
/// its session lasts. With this part of all identifiers (the golden ratio), further leaps do not lead back there soon.
const PACKET_ID_SKIP_DISTANCE: u16 = 25_033;
/// The most by which a leap is shorter.
const PACKET_ID_SKIP_JITTER_MAX: u16 = 8192;
const _: () = assert!(
    PACKET_ID_SKIP_DISTANCE - PACKET_ID_SKIP_JITTER_MAX
        >= rumormq_custody::id_reserve::PACKET_IDS_RESERVED_PER_SAVE
);
/// The highest packet identifier. The lowest is 1.
const HIGHEST_PACKET_ID: u32 = u16::MAX as u32;

impl InFlightWindow {
    /// Returns all that an empty window knows of packet identifiers.
    pub fn packet_id_state(&self) -> [u16; 3] {
        [self.next_id().get(), self.leap, self.leapt_to]
    }

    /// Returns the empty window with these [identifiers](InFlightWindow::packet_id_state).
    pub fn with_packet_id_state([first, leap, leapt_to]: [u16; 3]) -> InFlightWindow {
        InFlightWindow { first, leap, leapt_to, ..InFlightWindow::default() }
    }

    /// Returns the number of messages that are not completely acknowledged.
    pub fn len(&self) -> usize {
        self.in_flight
    }

    /// Returns whether another message may be sent, with at most `maximum` unacknowledged messages [MQTT-4.9.0-2] that
    /// take less than `max_bytes`. A single message may always be sent, whatever its size.
    #[inline(always)]
    pub fn has_room(&self, maximum: usize, max_bytes: usize) -> bool {
        self.in_flight < maximum
            && self.ring.len() < INFLIGHT_RING_ENTRIES_MAX
            && self.bytes < max_bytes.max(1)
            && (self.leap == 0 || self.ring.is_empty())
    }

    /// Leaves out the next packet identifiers. Another node may have sent messages under them, of which this session
    /// knows nothing. The client would take a new QoS 2 message for one that it has had. The messages in flight keep
    /// their identifiers, so they have to be acknowledged first.
    pub fn schedule_id_skip(&mut self) {
        // Each leap brings the identifiers that the client may hold nearer.
        if self.leap == 0 && !(self.ring.is_empty() && self.first == self.leapt_to) {
            self.leap = PACKET_ID_SKIP_DISTANCE;
        }
    }

    /// Makes a leap that is due differ from that of a twin of this session, by `random`. If no message is in flight,
    /// it is made at once, so that a copy of this session leaps further.
    pub fn randomize_id_skip(&mut self, random: u64) {
        if self.has_id_skip_pending() {
            self.leap = PACKET_ID_SKIP_DISTANCE - (random % u64::from(PACKET_ID_SKIP_JITTER_MAX)) as u16;
            if self.ring.is_empty() {
                self.apply_id_skip();
            }
        }
    }

    #[cold]
    fn apply_id_skip(&mut self) {
        self.first = self.id_at(self.leap.into()).get();
        (self.leap, self.leapt_to) = (0, self.first);
    }

    /// Returns whether identifiers are still to be left out.
    pub fn has_id_skip_pending(&self) -> bool {
        self.leap > 0
    }

    /// Adds a message and returns its packet identifier. Check [`InFlightWindow::try_reserve_edge_retained`] before.
    #[inline(always)]
    pub fn push(&mut self, message: QueuedMessage) -> PacketId {
        if self.leap > 0 {
            self.apply_id_skip();
        }
        let id = self.id_at(self.ring.len());
        self.bytes += message.size();
        let entry = self.ring.push_back_mut(InFlight::Published(message));
        // With many subscribers, the memory of the following entries has left the processor's cache.
        prefetch_index(std::slice::from_ref(entry), 2);
        self.in_flight += 1;
        id
    }

    /// Returns the message that was added last, if it is not acknowledged.
    pub fn newest(&self) -> Option<&Arc<Message>> {
        self.ring.back()?.published().map(|queued| &queued.message)
    }

    /// Returns the entry of `id`, unless it is unknown or complete.
    #[inline(always)]
    pub fn get(&self, id: PacketId) -> Option<&InFlight> {
        self.ring.get(self.ring_index_of(id)).filter(|entry| !matches!(entry, InFlight::Done))
    }

    /// Like [`InFlightWindow::get`], for changing the entry.
    pub fn get_mut(&mut self, id: PacketId) -> Option<&mut InFlight> {
        let at = self.ring_index_of(id);
        self.ring.get_mut(at).filter(|entry| !matches!(entry, InFlight::Done))
    }

    fn ring_index_of(&self, id: PacketId) -> usize {
        let (distance, wraps) = id.get().overflowing_sub(self.first);
        usize::from(distance) - usize::from(wraps) // There is no identifier 0.
    }

    /// Removes the message of `id`, because the client has it. Its PUBCOMP is still to come.
    #[inline(always)]
    pub fn release(&mut self, id: PacketId) -> Option<InFlight> {
        let former = std::mem::replace(self.get_mut(id)?, InFlight::Released);
        self.bytes -= former.size();
        Some(former)
    }

    /// Completes the entry of `id`.
    #[inline(always)]
    pub fn complete(&mut self, id: PacketId) -> Option<InFlight> {
        // Most acknowledgements come in order. The first entry is never complete.
        let done = match self.ring_index_of(id) {
            0 => self.pop()?,
            _ => std::mem::replace(self.get_mut(id)?, InFlight::Done),
        };
        self.bytes -= done.size();
        self.in_flight -= 1;
        while matches!(self.ring.front(), Some(InFlight::Done)) {
            self.pop();
        }
        if self.ring.is_empty() && self.ring.capacity() > 64 {
            self.ring = VecDeque::new();
        }
        Some(done)
    }

    #[inline(always)]
    fn pop(&mut self) -> Option<InFlight> {
        let entry = self.ring.pop_front()?;
        self.first = self.first.checked_add(1).unwrap_or(1);
        self.ended = self.ended.wrapping_add(1);
        Some(entry)
    }

    /// Returns how many entries have left the ring, and how many have entered it. Both numbers wrap.
    #[inline]
    pub fn counts(&self) -> (u32, u32) {
        (self.ended, self.ended.wrapping_add(self.ring.len() as u32))
    }

    /// Returns the packet identifier after that of the last entry.
    #[inline]
    pub fn next_id(&self) -> PacketId {
        self.id_at(self.ring.len())
    }

    /// Returns the messages that are not acknowledged.
    pub fn unacknowledged_messages_mut(&mut self) -> impl Iterator<Item = &mut QueuedMessage> {
        self.ring.iter_mut().filter_map(|entry| match entry {
            InFlight::Published(queued) => Some(queued),
            InFlight::Released | InFlight::Done => None,
        })
    }

    /// Creates a window with these entries, beginning with the packet identifier `first`. Returns `None` if there are
    /// too many.
    pub fn restore(first: PacketId, mut entries: Vec<InFlight>) -> Option<InFlightWindow> {
        if entries.len() > INFLIGHT_RING_ENTRIES_MAX {
            return None;
        }
        let done = entries.iter().take_while(|entry| matches!(entry, InFlight::Done)).count();
        let first = InFlightWindow::id_after(first, done).get();
        let mut window = InFlightWindow { first, ..InFlightWindow::default() };
        for entry in entries.drain(done..) {
            window.bytes += entry.size();
            window.in_flight += usize::from(!matches!(entry, InFlight::Done));
            window.ring.push_back(entry);
        }
        Some(window)
    }

    /// Returns the packet identifier of the first entry, and all entries, including complete ones.
    pub fn ring(&self) -> (PacketId, impl Iterator<Item = &InFlight>) {
        (self.id_at(0), self.ring.iter())
    }

    /// Returns all unacknowledged entries in the order of sending [MQTT-4.6.0-1].
    pub fn iter(&self) -> impl Iterator<Item = (PacketId, &InFlight)> {
        self.ring
            .iter()
            .enumerate()
            .map(|(at, entry)| (self.id_at(at), entry))
            .filter(|(_, entry)| !matches!(entry, InFlight::Done))
    }

    fn id_at(&self, at: usize) -> PacketId {
        InFlightWindow::id_after(PacketId::new(self.first).unwrap_or(PacketId::MIN), at)
    }

    /// Returns the packet identifier that is `at` places after `first`.
    pub fn id_after(first: PacketId, at: usize) -> PacketId {
        let id =
            (u32::from(first.get()) - 1 + (at % HIGHEST_PACKET_ID as usize) as u32) % HIGHEST_PACKET_ID + 1;
        PacketId::new(id as u16).unwrap_or(PacketId::MIN)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use proptest::prelude::*;
    use rumormq_mqtt::codec::packet::{PropertySet, QoS};
    use rumormq_mqtt::message::ApplicationMessage;
    use rumormq_mqtt::topic::Topic;

    use super::*;

    fn message() -> QueuedMessage {
        let application = ApplicationMessage {
            topic: Topic::new("t").expect("a topic"),
            payload: &[],
            backing: None,
            qos: QoS::AtLeastOnce,
            retain: false,
            properties: &PropertySet::EMPTY,
            expires_at: None,
        };
        QueuedMessage::new(Arc::new(application.to_message()), QoS::AtLeastOnce, false, &[])
    }

    #[test]
    fn repeated_leaps_lead_to_new_identifiers() {
        let (mut window, message) = (InFlightWindow::default(), message());
        let ids: Vec<u32> = std::iter::repeat_with(|| {
            window.schedule_id_skip();
            let id = window.push(message.clone());
            window.complete(id);
            id.get().into()
        })
        .take(8)
        .collect();
        for (at, id) in ids.iter().enumerate() {
            let distance = |other: &u32| id.abs_diff(*other).min(HIGHEST_PACKET_ID - id.abs_diff(*other));
            assert!(ids[..at].iter().all(|other| distance(other) > 5_000), "{ids:?}");
        }
    }

    #[derive(Clone, Debug)]
    enum Step {
        Push,
        /// Completes one of the messages in flight.
        Complete(prop::sample::Index),
        /// Completes the entry with this identifier, if there is one.
        CompleteId(PacketId),
        Release(prop::sample::Index),
    }

    fn steps() -> impl Strategy<Value = Vec<Step>> {
        let step = prop_oneof![
            4 => Just(Step::Push),
            3 => any::<prop::sample::Index>().prop_map(Step::Complete),
            1 => any::<PacketId>().prop_map(Step::CompleteId),
            1 => any::<prop::sample::Index>().prop_map(Step::Release),
        ];
        prop::collection::vec(step, 0..200)
    }

    proptest! {
        /// The model: from packet identifier to order of sending, and whether it was released.
        #[test]
        fn a_window_behaves_like_a_map(first in prop_oneof![1u16..100, 65_400..=u16::MAX], steps in steps()) {
            const MAXIMUM: usize = 20;
            let mut window = InFlightWindow { first, ..InFlightWindow::default() };
            let mut model: BTreeMap<PacketId, (usize, bool)> = BTreeMap::new();
            let message = message();
            for (time, step) in steps.into_iter().enumerate() {
                prop_assert_eq!(window.has_room(MAXIMUM, usize::MAX), model.len() < MAXIMUM);
                let chosen = |index: prop::sample::Index| model.keys().nth(index.index(model.len().max(1))).copied();
                match step {
                    Step::Push if model.len() < MAXIMUM => {
                        let id = window.push(message.clone());
                        prop_assert_eq!(model.insert(id, (time, false)), None, "an identifier in use");
                    }
                    Step::Push => {}
                    Step::Complete(index) => {
                        if let Some(id) = chosen(index) {
                            prop_assert!(window.complete(id).is_some());
                            model.remove(&id);
                        }
                    }
                    Step::CompleteId(id) => {
                        prop_assert_eq!(window.complete(id).is_some(), model.remove(&id).is_some());
                    }
                    Step::Release(index) => {
                        if let Some(id) = chosen(index) {
                            *window.get_mut(id).expect("in flight") = InFlight::Released;
                            model.get_mut(&id).expect("in flight").1 = true;
                        }
                    }
                }
                let mut in_order: Vec<_> = model.iter().map(|(id, (at, released))| (*at, *id, *released)).collect();
                in_order.sort();
                let expected: Vec<_> = in_order.into_iter().map(|(_, id, released)| (id, released)).collect();
                let actual: Vec<_> =
                    window.iter().map(|(id, entry)| (id, matches!(entry, InFlight::Released))).collect();
                prop_assert_eq!(actual, expected);
                prop_assert_eq!(window.len(), model.len());
            }
        }
    }
}
