//! The last step of packets on their way to the other broker. It is pure: `now` is an argument.
//!
//! The gate notes which messages and requests the other broker has not answered. Normally they pass at once. A
//! [suspect](super::suspects), a packet that may make the other broker disconnect, is sent alone: after everything
//! before it is answered, and with nothing behind it. So if the other broker hangs up, the bridge knows which packet it
//! last received. Acknowledgements never wait.
//!
//! `handle_*` takes input, and `poll` fills `to_remote` and `events`.

use std::collections::VecDeque;
use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::{Duration, Instant};

use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Packet, PacketId, ProtocolVersion, QoS, ReasonCode};

use super::retained::{PayloadDigest, digest};
use super::suspects::{
    DisconnectSuspectPackets, FAILING_BRIDGE_MESSAGES_MAX, PendingAtDisconnect, SuspectPacketSendPlan,
};

const PINGREQ: [u8; 2] = [0xC0, 0];
/// The retain flag in the first byte of a PUBLISH.
const RETAIN: u8 = 1;
/// Most unanswered PINGREQs while the bridge tests a connection with a burst of pings.
const UNANSWERED_TEST_PINGS_MAX: u64 = 16 << 10;
/// Most QoS 0 messages that are postponed because the other broker disconnects on them. The session's in-flight limit
/// bounds the postponed QoS 1 and 2 messages.
const POSTPONED_QOS0_MESSAGES_MAX: usize = 8;
/// How long the gate waits for missing acknowledgements from a broker that answers PINGREQ, while it tests whether a
/// packet causes disconnects. All later messages wait meanwhile.
const SUSPECT_TEST_ACK_TIMEOUT: Duration = Duration::from_secs(10);

/// The last stage of the packets for the other broker. It tracks which packets are unanswered, and sends a packet alone
/// if that packet may cause disconnects.
pub struct BridgeOutboundGate {
    version: ProtocolVersion,
    window: BridgeInFlightLimits,
    waiting: VecDeque<BridgeOutboundPacket>,
    waiting_bytes: usize,
    /// Packets on which the other broker has repeatedly disconnected. They are postponed while other messages show
    /// whether that broker accepts any message at all.
    held: Vec<BridgeOutboundPacket>,
    /// The sent packets that await an answer, each with the number of PINGREQs that were sent before it.
    unanswered: VecDeque<(OutboundPacketSummary, u64)>,
    pings_sent: u64,
    pings_answered: u64,
    /// Whether a retained QoS 0 message was sent since the last PINGREQ. Only a PINGRESP can confirm its arrival.
    needs_ping: bool,
    trial: Option<SuspectPacketTestStep>,
    answered_at: Instant,
    /// Bytes for the other broker.
    pub to_remote: Vec<u8>,
    /// Messages wait while `to_remote` has this many bytes, so that pings and acknowledgements can overtake them.
    pub room: usize,
    /// The outcomes of packets, until the caller takes them.
    pub events: Vec<(OutboundPacketSummary, OutboundPacketOutcome)>,
}

/// The in-flight limits of the bridge's local session. At either limit, the session gives the bridge no more messages.
#[derive(Clone, Copy, Debug)]
pub struct BridgeInFlightLimits {
    /// Most unacknowledged messages.
    pub messages: usize,
    /// Most bytes of unacknowledged messages.
    pub bytes: usize,
}

/// A summary of a PUBLISH, SUBSCRIBE or UNSUBSCRIBE for the other broker, by which its outcome is tracked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OutboundPacketSummary {
    /// A hash that identifies the packet when it is sent again on a later connection.
    pub key: u64,
    /// The topic of a message, or the filter of a request.
    pub name: String,
    /// The QoS of a message; `None` for SUBSCRIBE and UNSUBSCRIBE.
    pub qos: Option<QoS>,
    pub packet_id: Option<PacketId>,
    /// The digest of the payload, if the packet is a message with the retain flag.
    pub retained: Option<PayloadDigest>,
    /// Whether the retain flag was removed.
    pub is_stripped: bool,
    /// Whether the packet was postponed, so that later messages may have overtaken it.
    pub was_held: bool,
    /// The length of the encoded packet.
    pub bytes: usize,
}

/// The outcome of a PUBLISH, SUBSCRIBE or UNSUBSCRIBE for the other broker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum OutboundPacketOutcome {
    /// The other broker has answered with this reason code.
    Answered(ReasonCode),
    /// The other broker disconnects on the packet. The packet is retried later, and the packets behind it go on.
    Held,
    /// The other broker disconnects on the packet, so the packet is dropped.
    SetAside,
}

struct BridgeOutboundPacket {
    frame: Vec<u8>,
    subject: OutboundPacketSummary,
}

/// The steps of sending a packet alone, to test whether it makes the other broker disconnect.
#[derive(Clone, Copy)]
enum SuspectPacketTestStep {
    /// Waits until all earlier packets are answered.
    Quiet,
    /// Checks that the connection is stable without the suspected packet: sends `pings` more PINGREQs, and waits for
    /// `until`.
    ConnectionTest { pings: u64, until: Instant },
    /// Waits for the answer to the suspected packet `key`, which was sent at `at`.
    Sent { key: u64, at: Instant },
}

impl BridgeOutboundGate {
    /// Creates the gate of a new connection.
    pub fn new(version: ProtocolVersion, window: BridgeInFlightLimits, now: Instant) -> BridgeOutboundGate {
        BridgeOutboundGate {
            version,
            window,
            waiting: VecDeque::new(),
            waiting_bytes: 0,
            held: Vec::new(),
            unanswered: VecDeque::new(),
            pings_sent: 0,
            pings_answered: 0,
            needs_ping: false,
            trial: None,
            answered_at: now,
            to_remote: Vec::new(),
            room: usize::MAX,
            events: Vec::new(),
        }
    }

    /// Queues whole encoded packets for the other broker. Calls `note` for each PUBLISH, SUBSCRIBE and UNSUBSCRIBE.
    pub fn handle_output(&mut self, mut frames: &[u8], mut note: impl FnMut(&OutboundPacketSummary)) {
        while let Ok(Some(len)) = codec::frame_len(frames, u32::MAX)
            && let Some((frame, rest)) = frames.split_at_checked(len)
        {
            frames = rest;
            match codec::decode(frame, self.version)
                .ok()
                .and_then(|packet| OutboundPacketSummary::of(&packet, len))
            {
                Some(subject) => {
                    note(&subject);
                    self.waiting_bytes += len;
                    self.waiting.push_back(BridgeOutboundPacket { frame: frame.to_vec(), subject });
                }
                None => self.to_remote.extend_from_slice(frame),
            }
        }
    }

    /// Handles a packet of the other broker.
    pub fn handle_remote(
        &mut self,
        packet: &Packet<'_>,
        suspects: &mut DisconnectSuspectPackets,
        now: Instant,
    ) {
        let (packet_id, is_message, reason) = match packet {
            Packet::PubAck(ack) | Packet::PubRec(ack) => (ack.packet_id, true, ack.reason),
            Packet::SubAck(answer) | Packet::UnsubAck(answer) => {
                (answer.packet_id, false, answer.reasons.first().copied().unwrap_or(ReasonCode::Success))
            }
            Packet::PingResp => return self.handle_pingresp(suspects, now),
            _ => return,
        };
        let is_meant = |(sent, _): &(OutboundPacketSummary, u64)| {
            sent.packet_id == Some(packet_id) && sent.qos.is_some() == is_message
        };
        if let Some((subject, _)) =
            self.unanswered.iter().position(is_meant).and_then(|at| self.unanswered.remove(at))
        {
            self.record_remote_answer(subject, reason, suspects, now);
        }
    }

    /// Sends a PINGREQ.
    pub fn ping(&mut self) {
        self.to_remote.extend_from_slice(&PINGREQ);
        self.pings_sent += 1;
        self.needs_ping = false;
    }

    /// Sends the packets that may go now.
    pub fn poll(&mut self, suspects: &mut DisconnectSuspectPackets, now: Instant) {
        if self.trial.is_none() {
            let due = self
                .held
                .extract_if(.., |item| suspects.plan(&item.subject, now) != SuspectPacketSendPlan::Hold);
            for item in due.collect::<Vec<_>>().into_iter().rev() {
                self.waiting_bytes += item.frame.len();
                self.waiting.push_front(item);
            }
        }
        while self.to_remote.len() < self.room && self.advance(suspects, now) {}
        if self.needs_ping && self.is_ping_answered() {
            self.ping();
        }
    }

    /// Returns the bytes of the packets that wait for room in `to_remote`, or for the test of a suspected packet.
    pub fn waiting_bytes(&self) -> usize {
        self.waiting_bytes
    }

    /// Returns whether the gate waits for a time, so that it has to be polled without input.
    pub fn is_busy(&self) -> bool {
        self.trial.is_some() || !self.held.is_empty()
    }

    /// Returns whether the other broker has answered every PINGREQ.
    pub fn is_ping_answered(&self) -> bool {
        debug_assert!(self.pings_answered <= self.pings_sent, "more pings answered than sent");
        self.pings_answered == self.pings_sent
    }

    /// Returns the bytes of the oldest packet that the other broker has yet to answer.
    pub fn oldest_unanswered_bytes(&self) -> Option<usize> {
        let ping = (!self.is_ping_answered()).then_some(PINGREQ.len());
        self.unanswered.front().map(|(subject, _)| subject.bytes).or(ping)
    }

    /// Returns which packets were unanswered or under test. Call this when the connection has ended.
    pub fn state_at_disconnect(&self, now: Instant) -> PendingAtDisconnect<'_> {
        match (self.trial, self.waiting.front(), self.unanswered.front()) {
            (Some(SuspectPacketTestStep::ConnectionTest { .. }), Some(item), _) => {
                PendingAtDisconnect::InConnectionTest(&item.subject)
            }
            (Some(SuspectPacketTestStep::Sent { key, at }), _, Some((subject, _))) if subject.key == key => {
                PendingAtDisconnect::InTrial(subject, now.saturating_duration_since(at))
            }
            _ => PendingAtDisconnect::Unanswered(
                self.unanswered.iter().map(|(subject, _)| subject.key).collect(),
            ),
        }
    }

    /// Sends, postpones or drops the next waiting packet, or advances its test. Returns whether to call again at once.
    fn advance(&mut self, suspects: &mut DisconnectSuspectPackets, now: Instant) -> bool {
        if self.trial.is_some()
            && self.is_ping_answered()
            && now >= self.answered_at + SUSPECT_TEST_ACK_TIMEOUT
        {
            self.unanswered.drain(..).for_each(|(subject, _)| suspects.forget(subject.key));
        }
        if let Some(SuspectPacketTestStep::Sent { .. }) = self.trial {
            if !self.unanswered.is_empty() {
                return false;
            }
            self.trial = None;
        }
        debug_assert!(self.waiting.is_empty() == (self.waiting_bytes == 0), "waiting bytes are miscounted");
        let Some(next) = self.waiting.front() else { return false };
        let plan = suspects.plan(&next.subject, now);
        let is_quiet = self.unanswered.is_empty() && self.is_ping_answered();
        match (plan, self.trial) {
            (SuspectPacketSendPlan::Alone { .. }, None) => {
                self.trial = Some(SuspectPacketTestStep::Quiet);
                self.ping();
                return false;
            }
            (
                SuspectPacketSendPlan::Alone { .. },
                Some(SuspectPacketTestStep::ConnectionTest { pings, until }),
            ) if pings > 0 => {
                let count = pings
                    .min(UNANSWERED_TEST_PINGS_MAX.saturating_sub(self.pings_sent - self.pings_answered));
                (0..count).for_each(|_| self.ping());
                self.trial = Some(SuspectPacketTestStep::ConnectionTest { pings: pings - count, until });
                return false;
            }
            (SuspectPacketSendPlan::Alone { .. }, _) if !is_quiet => return false,
            (
                SuspectPacketSendPlan::Alone { connection_test: Some(time) },
                Some(SuspectPacketTestStep::Quiet),
            ) => {
                // A PINGREQ has two bytes, so the test sends twice as many bytes as the suspected packet has.
                self.trial = Some(SuspectPacketTestStep::ConnectionTest {
                    pings: next.frame.len() as u64,
                    until: now + time,
                });
                return true;
            }
            (
                SuspectPacketSendPlan::Alone { .. },
                Some(SuspectPacketTestStep::ConnectionTest { until, .. }),
            ) if now < until => {
                return false;
            }
            // The test ends with a ping, because a broken connection may only fail when it is written to.
            (
                SuspectPacketSendPlan::Alone { .. },
                Some(SuspectPacketTestStep::ConnectionTest { until, .. }),
            ) if self.answered_at < until => {
                self.ping();
                return false;
            }
            _ => self.trial = None,
        }
        let Some(item) = self.waiting.pop_front() else { return false };
        self.waiting_bytes -= item.frame.len();
        match plan {
            SuspectPacketSendPlan::Pass => self.send(item, suspects, now),
            SuspectPacketSendPlan::Alone { .. } => {
                self.trial = Some(SuspectPacketTestStep::Sent { key: item.subject.key, at: now });
                self.send(item, suspects, now);
                self.ping();
            }
            SuspectPacketSendPlan::Hold => self.postpone_suspect(item, suspects),
            SuspectPacketSendPlan::SetAside => self.drop_suspect(item, suspects),
        }
        true
    }

    fn send(
        &mut self,
        BridgeOutboundPacket { mut frame, mut subject }: BridgeOutboundPacket,
        suspects: &DisconnectSuspectPackets,
        now: Instant,
    ) {
        if suspects.strips_retain(&subject, now) {
            frame[0] &= !RETAIN;
            subject.is_stripped = true;
        }
        self.to_remote.extend_from_slice(&frame);
        // Non-retained QoS 0 messages are not tracked. They are never sent again, so they cannot block the bridge.
        if subject.packet_id.is_some() || subject.retained.is_some() {
            self.needs_ping |= subject.packet_id.is_none();
            self.unanswered.push_back((subject, self.pings_sent));
        }
    }

    fn postpone_suspect(&mut self, mut item: BridgeOutboundPacket, suspects: &mut DisconnectSuspectPackets) {
        item.subject.was_held = true;
        self.events.push((item.subject.clone(), OutboundPacketOutcome::Held));
        self.held.push(item);
        let is_qos_0 = |item: &BridgeOutboundPacket| item.subject.qos == Some(QoS::AtMostOnce);
        let is_in_window = |item: &BridgeOutboundPacket| item.subject.qos > Some(QoS::AtMostOnce);
        let in_window = || self.held.iter().filter(|item| is_in_window(item));
        let (count, bytes) = (in_window().count(), in_window().map(|item| item.frame.len()).sum::<usize>());
        let is_full = count >= self.window.messages || bytes >= self.window.bytes / 2;
        let oldest = if self.held.iter().filter(|item| is_qos_0(item)).count() > POSTPONED_QOS0_MESSAGES_MAX {
            self.held.iter().position(is_qos_0)
        } else {
            self.held
                .iter()
                .position(is_in_window)
                .filter(|_| is_full && count <= FAILING_BRIDGE_MESSAGES_MAX)
        };
        if let Some(oldest) = oldest {
            let oldest = self.held.remove(oldest);
            self.drop_suspect(oldest, suspects);
        }
    }

    fn drop_suspect(&mut self, item: BridgeOutboundPacket, suspects: &mut DisconnectSuspectPackets) {
        suspects.forget(item.subject.key);
        self.events.push((item.subject, OutboundPacketOutcome::SetAside));
    }

    /// A broker handles packets in order, so PINGRESP confirms the messages with QoS 0 before its PINGREQ.
    fn handle_pingresp(&mut self, suspects: &mut DisconnectSuspectPackets, now: Instant) {
        self.pings_answered = self.pings_sent.min(self.pings_answered + 1);
        self.answered_at = now;
        let (confirmed, rest): (VecDeque<_>, _) = std::mem::take(&mut self.unanswered)
            .into_iter()
            .partition(|(subject, pings)| subject.packet_id.is_none() && *pings < self.pings_answered);
        self.unanswered = rest;
        for (subject, _) in confirmed {
            self.record_remote_answer(subject, ReasonCode::Success, suspects, now);
        }
    }

    fn record_remote_answer(
        &mut self,
        subject: OutboundPacketSummary,
        reason: ReasonCode,
        suspects: &mut DisconnectSuspectPackets,
        now: Instant,
    ) {
        self.answered_at = now;
        suspects.handle_answer(&subject, !reason.is_error(), now);
        self.events.push((subject, OutboundPacketOutcome::Answered(reason)));
    }
}

impl OutboundPacketSummary {
    /// Summarises a PUBLISH, SUBSCRIBE or UNSUBSCRIBE of length `bytes`. Returns `None` for other packets.
    fn of(packet: &Packet<'_>, bytes: usize) -> Option<OutboundPacketSummary> {
        let mut hasher = DefaultHasher::new();
        std::mem::discriminant(packet).hash(&mut hasher);
        let (name, qos, packet_id, retained) = match packet {
            Packet::Publish(publish) => {
                (publish.packet_id, publish.payload).hash(&mut hasher);
                let retained = publish.retain.then(|| digest(publish.payload));
                (publish.topic?.as_str(), Some(publish.qos), publish.packet_id, retained)
            }
            Packet::Subscribe(request) => (request.filters.first()?.0, None, Some(request.packet_id), None),
            Packet::Unsubscribe(request) => (*request.filters.first()?, None, Some(request.packet_id), None),
            _ => return None,
        };
        name.hash(&mut hasher);
        let (key, name) = (hasher.finish(), name.to_owned());
        Some(OutboundPacketSummary {
            key,
            name,
            qos,
            packet_id,
            retained,
            is_stripped: false,
            was_held: false,
            bytes,
        })
    }
}

#[cfg(test)]
mod tests;
