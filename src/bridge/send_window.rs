//! Keeps the QoS 1 and 2 messages of one direction until their target accepts or finally refuses them. It is pure.
//!
//! A temporary refusal is not passed to the source, which would take it for the end of the delivery [MQTT-4.4.0-2]. The
//! window waits for the answers to the other messages in flight, pauses, and sends the refused ones again in order. The
//! connections stay open, so the other direction goes on.
//!
//! | answer | the message is |
//! |---|---|
//! | 0x97 | kept; messages go one at a time until none has been refused for [`THROTTLE_AFTER_OVERLOAD_FOR`] |
//! | 0x80, 0x83, 0x91, which name no cause | kept; but lost if it is refused again after a later message was accepted |
//! | any other error | lost |
//!
//! A RumorMQ that has refused a message with 0x97 accepts no later one before it, see
//! [`BRIDGE_KEEP_ORDER_PROPERTY`](crate::broker::BRIDGE_KEEP_ORDER_PROPERTY). Another broker may. A message with QoS 1 that has overtaken in this way
//! is sent again in its place.
//!
//! `handle_*` takes input, and fills `output` as `poll` does.

use std::collections::{HashSet, VecDeque};
use std::time::{Duration, Instant};

use rumormq_machine::backoff::Backoff;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Ack, PacketId, QoS, ReasonCode};
use rumormq_mqtt::codec::{AckKind, PlainAck};

use super::suspects::FAILING_BRIDGE_MESSAGES_MAX;

/// The pauses before refused messages are sent again. They grow with each round of refusals in a row.
const REFUSED_RESEND_BACKOFF: Backoff = Backoff::from_millis(250, 5000);
/// How long messages are sent one at a time after the target has signalled overload, so that none can overtake.
const THROTTLE_AFTER_OVERLOAD_FOR: Duration = Duration::from_secs(10);
/// After this many refusals, a further one with an unspecific reason code drops the message. This applies only to a
/// window so small that refused messages could block all others.
const MESSAGE_REFUSALS_MAX: u32 = 8;
/// The flags in the first byte of a PUBLISH.
const RETAIN: u8 = 0b0001;
const DUP: u8 = 0b1000;

/// The QoS 1 and 2 messages in flight in one direction of a bridge. It resends temporarily refused messages in order.
pub struct BridgeSendWindow {
    /// Most messages in flight.
    capacity: usize,
    /// The messages that the target has answered and that must be sent again. `sent` has the messages in flight, and
    /// `waiting` those still to send, oldest first.
    refused: Vec<UnackedBridgeMessage>,
    sent: VecDeque<UnackedBridgeMessage>,
    waiting: VecDeque<UnackedBridgeMessage>,
    /// Messages that the [gate](super::gate) postpones because the other broker disconnects on them. They block no
    /// others.
    held: Vec<UnackedBridgeMessage>,
    /// The packet identifiers of all messages in the window. `bytes` is the total size of these messages.
    ids: HashSet<PacketId>,
    bytes: usize,
    numbered: u64,
    /// The number of pauses after refusals since the target last accepted a message. `seed` varies their length.
    pauses: u32,
    seed: u64,
    paused_until: Instant,
    throttled_until: Instant,
    /// Packets for the target.
    pub output: Vec<u8>,
}

struct UnackedBridgeMessage {
    /// The sequence number by which refused messages are put back in order.
    number: u64,
    id: PacketId,
    qos: QoS,
    frame: Vec<u8>,
    refusal: Option<ReasonCode>,
    refusals: u32,
    /// Whether a later message was accepted since this one was refused.
    is_overtaken: bool,
}

/// The meaning of a PUBACK or PUBREC.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AckVerdict {
    /// The target has the message.
    Accepted,
    /// The message is sent again, so its source must not get the answer.
    Kept {
        /// Whether this is the first refusal for some time, and should be logged.
        is_news: bool,
    },
    /// The target has refused the message permanently.
    Lost {
        /// The topic at the target, if the message was sent on this connection.
        topic: Option<String>,
    },
}

impl BridgeSendWindow {
    /// Creates the window for a target that takes `capacity` unacknowledged messages. `seed` varies the pauses.
    pub fn new(capacity: usize, seed: u64, now: Instant) -> BridgeSendWindow {
        BridgeSendWindow {
            capacity,
            refused: Vec::new(),
            sent: VecDeque::new(),
            waiting: VecDeque::new(),
            held: Vec::new(),
            ids: HashSet::new(),
            bytes: 0,
            numbered: 0,
            pauses: 0,
            seed,
            paused_until: now,
            throttled_until: now,
            output: Vec::new(),
        }
    }

    /// Handles whole packets for the target. Only messages with QoS 1 or 2 may wait.
    pub fn handle_output(&mut self, mut frames: &[u8], now: Instant) {
        while let Ok(Some(len)) = codec::frame_len(frames, u32::MAX)
            && let Some((frame, rest)) = frames.split_at_checked(len)
        {
            frames = rest;
            match Some(frame).filter(|frame| codec::is_publish(frame)).and_then(publish_head) {
                Some((qos, _, Some(id))) => self.push(id, qos, frame, now),
                _ => self.forward_untracked(frame),
            }
        }
    }

    /// Handles a PUBACK or PUBREC of the target.
    pub fn handle_answer(&mut self, ack: &Ack<'_>, now: Instant) -> AckVerdict {
        use ReasonCode::{
            ImplementationSpecificError, PacketIdentifierInUse, QuotaExceeded, UnspecifiedError,
        };
        let Some(message) = self.take_sent(ack.packet_id) else {
            return match ack.reason {
                QuotaExceeded => AckVerdict::Kept { is_news: false },
                reason if reason.is_error() => AckVerdict::Lost { topic: None },
                _ => AckVerdict::Accepted,
            };
        };
        let is_small = self.capacity <= FAILING_BRIDGE_MESSAGES_MAX;
        let is_at_fault = message.is_overtaken || is_small && message.refusals >= MESSAGE_REFUSALS_MAX;
        match ack.reason {
            reason if !reason.is_error() => self.handle_accepted(message),
            // This is how EMQX says that it has had the message on an earlier connection.
            PacketIdentifierInUse if message.qos == QoS::ExactlyOnce && message.frame[0] & DUP != 0 => {
                self.handle_accepted(message)
            }
            QuotaExceeded => self.keep_for_retry(message, ack.reason, now),
            UnspecifiedError | ImplementationSpecificError | PacketIdentifierInUse if !is_at_fault => {
                self.keep_for_retry(message, ack.reason, now)
            }
            _ => {
                self.finish(&message);
                let topic = topic_of(&message.frame).map(|topic| String::from_utf8_lossy(topic).into_owned());
                AckVerdict::Lost { topic }
            }
        }
    }

    /// Stops counting a message as in flight, because it is postponed after the other broker has disconnected on it.
    pub fn handle_postponed(&mut self, id: PacketId) {
        let message = self.take_sent(id);
        self.held.extend(message);
    }

    /// Removes a message that is dropped because the other broker disconnects on it.
    pub fn handle_suspect_dropped(&mut self, id: PacketId) {
        if let Some(message) = self.take_sent(id) {
            self.finish(&message);
        }
    }

    /// Sends messages one at a time for a while.
    pub fn throttle(&mut self, now: Instant) {
        self.throttled_until = now + THROTTLE_AFTER_OVERLOAD_FOR;
    }

    /// Sends the messages that may go now. Returns when to call it again if no answer comes.
    pub fn poll(&mut self, now: Instant) -> Option<Instant> {
        if !self.refused.is_empty() {
            if !self.sent.is_empty() || now < self.paused_until {
                return self.sent.is_empty().then_some(self.paused_until);
            }
            self.refused.sort_unstable_by_key(|message| message.number);
            self.refused.drain(..).rev().for_each(|message| self.waiting.push_front(message));
        }
        let limit = if self.is_throttled(now) { 1 } else { self.capacity };
        while self.sent.len() < limit
            && let Some(message) = self.waiting.pop_front()
        {
            self.output.extend_from_slice(&message.frame);
            self.sent.push_back(message);
        }
        None
    }

    /// Returns whether messages go one at a time.
    pub fn is_throttled(&self, now: Instant) -> bool {
        now < self.throttled_until
    }

    /// Returns whether a message waits to be sent.
    pub fn is_behind(&self) -> bool {
        !(self.refused.is_empty() && self.waiting.is_empty())
    }

    /// Returns the bytes of the messages that the target has not yet accepted or finally refused.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    fn push(&mut self, id: PacketId, qos: QoS, frame: &[u8], now: Instant) {
        debug_assert!(qos != QoS::AtMostOnce, "a QoS 0 message must not enter the window");
        // Brokers of 3.1.1 may repeat a message whose acknowledgement is late.
        if !self.ids.insert(id) && frame[0] & DUP != 0 {
            return;
        }
        (self.numbered, self.bytes) = (self.numbered + 1, self.bytes + frame.len());
        let (number, frame) = (self.numbered, frame.to_vec());
        let message =
            UnackedBridgeMessage { number, id, qos, frame, refusal: None, refusals: 0, is_overtaken: false };
        self.waiting.push_back(message);
        self.poll(now);
    }

    fn forward_untracked(&mut self, frame: &[u8]) {
        // A PUBREL removes a queued retransmission of its message, which the target would take for a new message.
        if let Some((ack, _)) = PlainAck::split(frame).filter(|(ack, _)| matches!(ack.kind, AckKind::PubRel))
            && let id = ack.to_ack().packet_id
            && self.ids.contains(&id)
            && let Some(at) = self.waiting.iter().position(|message| message.id == id)
            && let Some(repetition) = self.waiting.remove(at)
        {
            self.finish(&repetition);
        }
        let earlier = self.refused.iter_mut().chain(&mut self.sent).chain(&mut self.waiting);
        clear_superseded_retain_flags(earlier, frame);
        self.output.extend_from_slice(frame);
    }

    fn take_sent(&mut self, id: PacketId) -> Option<UnackedBridgeMessage> {
        match self.sent.iter().position(|message| message.id == id) {
            Some(at) => self.sent.remove(at),
            None => self.held.extract_if(.., |message| message.id == id).next(),
        }
    }

    fn handle_accepted(&mut self, message: UnackedBridgeMessage) -> AckVerdict {
        self.pauses = 0;
        let is_earlier = |other: &UnackedBridgeMessage| other.number < message.number;
        let mut has_left_its_place = false;
        for earlier in self.refused.iter_mut().filter(|other| is_earlier(other)) {
            earlier.is_overtaken = earlier.refusal.is_some_and(|reason| reason != ReasonCode::QuotaExceeded);
            has_left_its_place |= earlier.refusal == Some(ReasonCode::QuotaExceeded);
        }
        if has_left_its_place && message.qos == QoS::AtLeastOnce {
            self.refused.push(UnackedBridgeMessage { refusal: None, ..message });
            return AckVerdict::Kept { is_news: false };
        }
        clear_superseded_retain_flags(
            self.refused.iter_mut().filter(|other| is_earlier(other)),
            &message.frame,
        );
        self.finish(&message);
        AckVerdict::Accepted
    }

    fn keep_for_retry(
        &mut self,
        message: UnackedBridgeMessage,
        reason: ReasonCode,
        now: Instant,
    ) -> AckVerdict {
        let is_first = self.refused.is_empty();
        let is_news = is_first && message.refusals == 0 && !self.is_throttled(now);
        if is_first {
            self.pauses = self.pauses.saturating_add(1);
            self.paused_until = now + REFUSED_RESEND_BACKOFF.jittered(self.pauses, self.seed);
        }
        if reason == ReasonCode::QuotaExceeded {
            self.throttle(now);
        }
        let refusals = message.refusals.saturating_add(1);
        self.refused.push(UnackedBridgeMessage { refusal: Some(reason), refusals, ..message });
        AckVerdict::Kept { is_news }
    }

    fn finish(&mut self, message: &UnackedBridgeMessage) {
        self.ids.remove(&message.id);
        self.bytes -= message.frame.len();
    }
}

/// If `newer` is a retained PUBLISH, clears the retain flag of the `earlier` messages on its topic, so that resending
/// them cannot overwrite it.
fn clear_superseded_retain_flags<'a>(
    earlier: impl Iterator<Item = &'a mut UnackedBridgeMessage>,
    newer: &[u8],
) {
    if codec::is_publish(newer) && newer[0] & RETAIN != 0 {
        let topic = topic_of(newer);
        for message in earlier.filter(|it| it.frame[0] & RETAIN != 0 && topic_of(&it.frame) == topic) {
            message.frame[0] &= !RETAIN;
        }
    }
}

fn topic_of(frame: &[u8]) -> Option<&[u8]> {
    publish_head(frame).map(|(_, topic, _)| topic)
}

/// Returns the QoS, the topic and the packet identifier from the beginning of a PUBLISH, which need not be valid.
pub fn publish_head(bytes: &[u8]) -> Option<(QoS, &[u8], Option<PacketId>)> {
    let (first, rest) = bytes.split_first()?;
    let qos = QoS::from_bits(first >> 1 & 0b11)?;
    let length_width = rest.iter().position(|byte| byte & 0x80 == 0)? + 1;
    let (topic_len, rest) = rest[length_width..].split_first_chunk()?;
    let (topic, rest) = rest.split_at_checked(u16::from_be_bytes(*topic_len).into())?;
    match qos {
        QoS::AtMostOnce => Some((qos, topic, None)),
        _ => Some((qos, topic, PacketId::new(u16::from_be_bytes(*rest.first_chunk()?)))),
    }
}

#[cfg(test)]
mod tests;
