//! The MQTT session state, which outlives connections. It is a state machine without sockets, clocks or tasks.
//!
//! A [`Session`] takes packets and application messages, and appends the packets to send to its [`Outbox`]. Its
//! invariants:
//!
//! - Acknowledgements are sent in the order of the publishes.
//! - At most Receive Maximum messages are in flight.
//! - [`SessionLimits`] limits every queue.
//!
//! A session does not know the subscribers of topics, other sessions or other nodes. The broker does.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

pub mod ack_ring;
mod ahead;
pub mod alias;
pub mod frames;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
pub mod image;
pub mod limits;
mod merge;
pub mod outbox;
mod overlap;
mod packed;
mod paging;
mod priority;
mod queue;
mod reading;
pub mod saved;
mod seen_publishes;
mod sent;
mod share;
mod twin;
pub mod version;
mod window;

#[cfg(test)]
mod tests;

use std::collections::{HashMap, VecDeque};
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Instant;

use hashbrown::HashSet;
use rumormq_storage::backlog::{MessageEvent, Obsolescence};
use strum::IntoStaticStr;

use ack_ring::{AckRing, AckSlot, OwedAck};
use alias::outbound::{OutboundAliases, TopicAliasUse};
use frames::{PublishFrames, SubscriberCopyOptions, UnsendablePacket, append_queued};
pub use limits::SessionLimits;
use outbox::Outbox;
pub use overlap::SubscriptionCopy;
pub use packed::{PackedSessionProgress, PackedSessionQueue};
pub use priority::LatestOnly;
use queue::SessionQueue;
pub use reading::MessageSource;
use rumormq_machine::sparse::BoxOnWrite;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Ack, Packet, PacketId, Properties, ProtocolVersion, QoS, ReasonCode};
use rumormq_mqtt::message::{DeliveryToken, Message, PublishId, QueuedMessage};
use rumormq_mqtt::topic::Topic;
pub use sent::SentPacketCounts;
use twin::MovedSessionState;
pub use window::InFlight;

use window::InFlightWindow;

/// The source of [`SessionLimits`], whose comments describe settings in the default configuration file.
pub const LIMITS_SOURCE: &str = include_str!("limits.rs");

/// The messages in flight that a client keeps, however many others fetch their backlogs.
const BACKLOG_FETCH_INFLIGHT_MIN: usize = 128;

/// The values that were agreed on for the current connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NegotiatedParameters {
    /// Protocol version, for the codec.
    pub version: ProtocolVersion,
    /// The client's Maximum Packet Size in bytes.
    pub max_packet_size: u32,
    /// The client's Receive Maximum, or this node's own limit if that is lower.
    pub receive_maximum: u16,
    /// The broker's Receive Maximum, if the client was told of it.
    pub announced_receive_maximum: Option<u16>,
    /// The client's Topic Alias Maximum.
    pub topic_alias_maximum: u16,
    /// Whether reason strings may be sent [MQTT-3.1.2-29].
    pub problem_information: bool,
}

/// The options of a client's subscriptions for one message.
#[derive(Clone, Copy, Debug)]
pub struct DeliveryOptions<'a> {
    /// The highest QoS that was granted.
    pub qos: QoS,
    /// Whether the publisher's retain flag is kept.
    pub retain: bool,
    /// The identifiers of the matching subscriptions.
    pub identifiers: &'a [NonZeroU32],
    /// The token of a message for a shared subscription.
    pub token: Option<&'a Arc<DeliveryToken>>,
}

/// The result of delivering a message to a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionDeliveryOutcome {
    /// The message is in the outbox.
    Sent,
    /// The message waits in the queue.
    Queued,
    /// The message was delivered before, or will be, from another source.
    Known,
    /// The session is behind in the message's origin, and reads the message later. The origin has to keep it.
    PassedOver,
    /// The message was dropped. Each reason has a counter.
    Dropped(DropReason),
}

/// Why a message was dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum DropReason {
    /// The QoS is 0, and the client is not connected.
    Offline,
    /// The QoS is 0, and the client does not read fast enough.
    SlowConsumer,
    /// The session's queue is full.
    QueueFull,
    /// The packet is larger than the client's Maximum Packet Size.
    PacketTooLarge,
}

impl DropReason {
    /// Returns the value of the `reason` label in metrics.
    pub fn label(self) -> &'static str {
        self.into()
    }
}

/// The next step for a PUBLISH from the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum IncomingPublishAction {
    /// Route it, then call [`Session::acknowledge`].
    New,
    /// The publish was routed before. Its answer has been sent, or will be.
    Duplicate,
    /// The client has more unacknowledged publishes than it may [MQTT-3.3.4-7].
    ReceiveMaximumExceeded,
}

/// The session of one client.
#[derive(Debug)]
pub struct Session {
    /// `None` while the client is not connected.
    negotiated: Option<NegotiatedParameters>,
    outbox: Outbox,
    /// `None` if the client accepts no topic aliases. An alias is set when its packet is in the outbox.
    aliases: Option<Box<OutboundAliases>>,
    acks: BoxOnWrite<AckRing>,
    /// The client's QoS 2 publishes without a PUBREL.
    unreleased: HashSet<PacketId>,
    /// The same identifiers as they were on disk when the node started, sorted. PUBREL may have arrived after they were
    /// written, and then the client may use the identifier for another publish.
    in_doubt: BoxOnWrite<Vec<PacketId>>,
    /// Set if messages may arrive from other sources than the session's routes.
    elsewhere: Option<Box<MovedSessionState>>,
    window: InFlightWindow,
    /// Messages of the window that were not sent on the current connection yet.
    resend: BoxOnWrite<VecDeque<PacketId>>,
    queue: BoxOnWrite<SessionQueue>,
    /// The highest number that a message has got, see [`Session::number_messages`].
    numbered: u64,
    limits: Arc<SessionLimits>,
    /// The beginning of topics that the client does not see; empty if it sees them whole.
    mountpoint: Box<str>,
    /// See [`Session::make_transient`].
    is_transient: bool,
    /// See [`Session::send_each_with`].
    copies: Option<Box<overlap::SubscriptionCopies>>,
    /// See [`Session::take_qos2_progress_flag`].
    has_sent_exactly_once: bool,
    expired: u64,
    sent: SentPacketCounts,
}

impl Session {
    /// Creates a session without a connection.
    pub fn new(limits: Arc<SessionLimits>) -> Session {
        Session {
            negotiated: None,
            outbox: Outbox::default(),
            aliases: None,
            acks: BoxOnWrite::default(),
            unreleased: HashSet::new(),
            in_doubt: BoxOnWrite::default(),
            elsewhere: None,
            window: InFlightWindow::default(),
            resend: BoxOnWrite::default(),
            queue: BoxOnWrite::default(),
            numbered: 0,
            limits,
            mountpoint: Box::default(),
            is_transient: false,
            copies: None,
            has_sent_exactly_once: false,
            expired: 0,
            sent: SentPacketCounts::default(),
        }
    }

    // Inputs: the connection.

    /// Notes a new connection. Send CONNACK with [`Session::send`], then call [`Session::resume`].
    pub fn handle_connected(&mut self, negotiated: NegotiatedParameters) {
        self.handle_disconnected();
        self.negotiated = Some(negotiated);
        self.aliases = OutboundAliases::new(negotiated.topic_alias_maximum);
        let published = self.window.iter().filter(|(_, entry)| entry.published().is_some());
        self.resend = published.map(|(id, _)| id).collect();
    }

    /// Leaves out this beginning of the topics that are sent from now on.
    pub fn set_mountpoint(&mut self, mountpoint: &str) {
        if *self.mountpoint != *mountpoint {
            self.mountpoint = mountpoint.into();
        }
    }

    /// Notes that the session ends with its connection, and is joined with no other. It never sends a message again, so
    /// it need not keep the payloads of messages in flight.
    pub fn make_transient(&mut self) {
        self.is_transient = true;
    }

    /// Sends unacknowledged packets again, then the queued messages [MQTT-4.4.0-1].
    pub fn resume(&mut self, now: Instant) {
        // First the packets that the Receive Maximum does not hold back [MQTT-3.3.4-10].
        let released = |entry: &InFlight| matches!(entry, InFlight::Released);
        let released: Vec<PacketId> =
            self.window.iter().filter(|(_, entry)| released(entry)).map(|(id, _)| id).collect();
        for packet_id in released {
            self.send_pubrel(packet_id, ReasonCode::Success);
        }
        self.resend_stale_session_pubrels();
        self.send_waiting_messages(now);
    }

    /// Notes that the connection has ended. Output that was not written is dropped.
    pub fn handle_disconnected(&mut self) {
        self.negotiated = None;
        self.outbox.recycle();
        self.aliases = None;
        if let Some(acks) = self.acks.if_allocated() {
            acks.forget_connection();
        }
        if let Some(queue) = self.queue.if_allocated() {
            queue.fetcher = None;
        }
        self.resend = BoxOnWrite::default();
        self.drop_inflight_queue_jobs();
    }

    // Inputs: packets of the client.

    /// Returns whether a QoS 2 publish with this identifier is a repeat.
    pub fn is_unreleased(&self, packet_id: PacketId) -> bool {
        self.unreleased.contains(&packet_id)
    }

    /// Handles a PUBLISH with QoS 1 or 2 and this DUP flag.
    #[inline(always)]
    pub fn handle_publish(&mut self, qos: QoS, packet_id: PacketId, dup: bool) -> IncomingPublishAction {
        if qos == QoS::ExactlyOnce && self.clear_uncertain_packet_id(packet_id) && dup {
            self.unreleased.insert(packet_id); // [MQTT-3.3.1-1]: it is the same publish.
        }
        if qos == QoS::ExactlyOnce && self.unreleased.contains(&packet_id) {
            if !self.acks.allocate().reattach_repeated_qos2(packet_id) {
                self.send_pubrec(packet_id, ReasonCode::Success);
            }
            return IncomingPublishAction::Duplicate;
        }
        let announced = self.negotiated.and_then(|negotiated| negotiated.announced_receive_maximum);
        if announced.is_some_and(|maximum| self.receive_quota_used() >= usize::from(maximum)) {
            return IncomingPublishAction::ReceiveMaximumExceeded;
        }
        if qos == QoS::ExactlyOnce {
            self.unreleased.insert(packet_id);
        }
        IncomingPublishAction::New
    }

    /// Acknowledges a publish that was routed. The acknowledgement is sent after `pending` confirmations, and after the
    /// acknowledgements of earlier publishes.
    #[inline(always)]
    pub fn acknowledge(&mut self, owed: OwedAck, pending: u32) -> Option<AckSlot> {
        self.free_if_refused(owed);
        if pending == 0 && self.acks.is_empty() {
            self.send_owed(owed);
            return None;
        }
        Some(self.acks.allocate().push(owed, pending, true))
    }

    /// Like [`Session::acknowledge`], for a publish from an earlier connection. The acknowledgement is only sent if the
    /// client sends the publish again on the current one.
    pub fn ack_from_earlier_connection(&mut self, owed: OwedAck, pending: u32) -> Option<AckSlot> {
        self.free_if_refused(owed);
        let asked_again_for = owed.qos == QoS::ExactlyOnce && pending > 0 && !owed.reason.is_error();
        asked_again_for.then(|| self.acks.allocate().push(owed, pending, false))
    }

    /// Notes one confirmation for a waiting publish.
    pub fn confirm(&mut self, slot: AckSlot) {
        self.has_sent_exactly_once |= self.acks.allocate().confirm(slot);
        while let Some(owed) = self.acks.allocate().pop_ready() {
            self.send_owed(owed);
        }
    }

    /// Handles PUBACK, which ends a QoS 1 delivery.
    pub fn handle_puback(&mut self, ack: &Ack<'_>, now: Instant) {
        if let Some(InFlight::Published(sent)) = self.window.get(ack.packet_id)
            && sent.qos == QoS::AtLeastOnce
        {
            if let Some(token) = sent.token.as_ref().filter(|_| ack.reason.is_error()) {
                token.refuse(ack.reason as u8);
            }
            self.complete(ack.packet_id, now);
        }
    }

    /// Handles PUBREC. The client has the message, or refuses it, which ends the delivery as well [MQTT-4.4.0-2].
    pub fn handle_pubrec(&mut self, ack: &Ack<'_>, now: Instant) {
        let known = match self.window.get_mut(ack.packet_id) {
            Some(InFlight::Published(message)) => message.qos == QoS::ExactlyOnce,
            Some(_) => true,
            None => false,
        };
        match known {
            true if ack.reason.is_error() => self.complete(ack.packet_id, now),
            true => {
                if let Some(InFlight::Published(queued)) = self.window.release(ack.packet_id) {
                    queued.consume();
                }
                self.forget_resend(ack.packet_id);
                self.send_pubrel(ack.packet_id, ReasonCode::Success);
            }
            false if ack.reason.is_error() => {}
            false => self.send_pubrel(ack.packet_id, ReasonCode::PacketIdentifierNotFound),
        }
    }

    /// Handles PUBREL. The client will not send this message again [MQTT-4.3.3-11].
    pub fn handle_pubrel(&mut self, ack: &Ack<'_>) {
        let was_in_doubt = self.clear_uncertain_packet_id(ack.packet_id);
        let reason = match self.unreleased.remove(&ack.packet_id) || was_in_doubt {
            true => ReasonCode::Success,
            false => ReasonCode::PacketIdentifierNotFound,
        };
        if self.unreleased.is_empty() && self.unreleased.capacity() > 256 {
            self.unreleased = HashSet::new();
        }
        self.has_sent_exactly_once = true;
        self.sent.pubcomp += u32::from(self.send_ack_packet(Packet::PubComp, ack.packet_id, reason));
    }

    /// Ends the doubt about a packet identifier that the client has used. Returns whether there was any.
    fn clear_uncertain_packet_id(&mut self, packet_id: PacketId) -> bool {
        match self.in_doubt.binary_search(&packet_id) {
            Ok(at) => {
                self.in_doubt.allocate().remove(at);
                true
            }
            Err(_) => false,
        }
    }

    /// Handles PUBCOMP, which ends a QoS 2 delivery.
    pub fn handle_pubcomp(&mut self, ack: &Ack<'_>, now: Instant) {
        match self.window.get(ack.packet_id) {
            Some(InFlight::Released) => self.complete(ack.packet_id, now),
            Some(_) => {}
            None => self.forget_stale_session_id(ack.packet_id),
        }
    }

    // Inputs: messages for the client.

    /// Delivers a message that matches subscriptions of the client.
    #[inline]
    pub fn deliver(
        &mut self,
        frames: &mut PublishFrames<'_>,
        delivery: DeliveryOptions<'_>,
    ) -> SessionDeliveryOutcome {
        match &self.elsewhere {
            None => self.take(frames, delivery),
            Some(_) => self.deliver_from(MessageSource::Route, frames, delivery),
        }
    }

    /// Like [`Session::deliver`], for a message from the given source.
    #[cold]
    pub fn deliver_from(
        &mut self,
        source: MessageSource,
        frames: &mut PublishFrames<'_>,
        delivery: DeliveryOptions<'_>,
    ) -> SessionDeliveryOutcome {
        if let (MessageSource::Ahead, Some(publish)) = (source, frames.publish()) {
            return self.deliver_ahead(publish, frames, delivery);
        }
        let qos = frames.application().qos.min(delivery.qos);
        match self.intercept_seen_or_skipped(source, frames, qos, &delivery) {
            Some(delivered) => delivered,
            None => self.take(frames, delivery),
        }
    }

    fn take(
        &mut self,
        frames: &mut PublishFrames<'_>,
        delivery: DeliveryOptions<'_>,
    ) -> SessionDeliveryOutcome {
        if self.sends_each() && delivery.identifiers.len() > 1 {
            return self.deliver_per_subscription(frames, delivery);
        }
        let application = frames.application();
        let qos = application.qos.min(delivery.qos);
        let DeliveryOptions { retain, identifiers, token, .. } = delivery;
        let writable = self.outbox.len() <= self.limits.max_outbox_bytes;
        let Some(negotiated) = self.negotiated else {
            return match qos {
                QoS::AtMostOnce => SessionDeliveryOutcome::Dropped(DropReason::Offline),
                _ => self.enqueue(frames, qos, delivery),
            };
        };
        let mut copy = SubscriberCopyOptions {
            version: negotiated.version,
            max_packet_size: negotiated.max_packet_size,
            qos,
            retain,
            identifiers,
            packet_id: None,
            dup: false,
            naming: TopicAliasUse::Name,
            hidden: self.hidden_prefix_len(application.topic.as_str()),
        };
        if qos == QoS::AtMostOnce {
            return match writable {
                false => SessionDeliveryOutcome::Dropped(DropReason::SlowConsumer),
                true => match self.append_frame(frames, &copy) {
                    Ok(()) => {
                        token.inspect(|token| token.consume());
                        SessionDeliveryOutcome::Sent
                    }
                    Err(_) => SessionDeliveryOutcome::Dropped(DropReason::PacketTooLarge),
                },
            };
        }
        if !(writable && self.queue.is_empty() && self.may_send(negotiated)) {
            return self.enqueue(frames, qos, delivery);
        }
        // A message with a token may still go to another member of its group.
        let message = match self.is_transient && token.is_none() {
            true => frames.outline(self.window.newest()),
            false => frames.message().clone(),
        };
        if token.is_none() {
            self.note(frames.publish());
        }
        let queued = QueuedMessage::new(message, qos, retain, identifiers).with_token(token);
        let packet_id = self.window.push(queued);
        self.forget_stale_session_id(packet_id);
        copy.packet_id = Some(packet_id);
        match self.append_frame(frames, &copy) {
            Ok(()) => SessionDeliveryOutcome::Sent,
            Err(_) => {
                // Continue as if the message had been sent and acknowledged [MQTT-3.1.2-25].
                self.window.complete(packet_id);
                SessionDeliveryOutcome::Dropped(DropReason::PacketTooLarge)
            }
        }
    }

    /// Sends more messages after the outbox was written. Returns whether there were any.
    pub fn handle_outbox_written(&mut self, now: Instant) -> bool {
        if self.queue.is_empty() && self.resend.is_empty() {
            return false;
        }
        let before = self.outbox.len();
        self.send_waiting_messages(now);
        self.outbox.len() != before
    }

    // Outputs.

    /// Returns the output for the connection.
    pub fn outbox(&mut self) -> &mut Outbox {
        &mut self.outbox
    }

    /// Appends a packet that the broker sends by itself. [`SentPacketCounts`] does not count it. Returns `false` if nothing is
    /// sent: the client is not connected, its version has no such packet, or the packet exceeds its limits
    /// [MQTT-3.1.2-24].
    #[inline(always)]
    pub fn send(&mut self, packet: &Packet<'_>) -> bool {
        self.negotiated.is_some_and(|negotiated| {
            let buffer = self.outbox.buffer();
            codec::encode(packet, negotiated.version, negotiated.max_packet_size, buffer).is_ok()
        })
    }

    // Queries.

    /// Returns the values that were agreed on, or `None` if the client is not connected.
    pub fn negotiated(&self) -> Option<NegotiatedParameters> {
        self.negotiated
    }

    /// Returns whether a message of any QoS would be sent at once.
    pub fn is_idle(&self) -> bool {
        self.outbox.len() <= self.limits.max_outbox_bytes
            && self.queue.is_empty()
            && self.negotiated.is_some_and(|negotiated| self.may_send(negotiated))
    }

    /// Returns whether the outbox has so much that it has to be written soon.
    pub fn outbox_needs_flush(&self) -> bool {
        self.outbox.len() > self.limits.max_outbox_bytes / 16
    }

    /// Returns the message that was sent with this packet identifier, if it is not acknowledged.
    pub fn published(&self, packet_id: PacketId) -> Option<&Message> {
        self.window.get(packet_id)?.published().map(|queued| &*queued.message)
    }

    /// Returns the oldest message that the client has not acknowledged, sent or not.
    pub fn oldest(&self) -> Option<&Message> {
        self.sent().chain(self.queue.iter()).next().map(|queued| &*queued.message)
    }

    /// Returns the messages that were sent and not acknowledged, the oldest first.
    pub fn sent(&self) -> impl Iterator<Item = &QueuedMessage> {
        self.window.iter().filter_map(|(_, entry)| entry.published())
    }

    /// Returns the number of messages that were sent and not acknowledged.
    pub fn inflight(&self) -> usize {
        self.window.len()
    }

    /// Returns the number of queued messages.
    pub fn queued(&self) -> usize {
        self.queue.len()
    }

    /// Returns the number of the client's publishes whose acknowledgement waits.
    pub fn owed_ack_count(&self) -> usize {
        self.acks.len()
    }

    /// Returns the number of the client's publishes that count against the broker's Receive Maximum.
    fn receive_quota_used(&self) -> usize {
        self.acks.pending_qos1_count() + self.unreleased.len()
    }

    /// Returns the topics of the aliases that the broker has set on the current connection.
    pub fn outbound_aliases(&self) -> HashMap<u16, Box<str>> {
        let mut topics = self.aliases.as_ref().map(|aliases| aliases.topics()).unwrap_or_default();
        topics.values_mut().for_each(|topic| *topic = topic[self.hidden_prefix_len(topic)..].into());
        topics
    }

    /// Returns the number of messages that expired in the queue since the last call.
    pub fn take_expired(&mut self) -> u64 {
        std::mem::take(&mut self.expired)
    }

    /// Returns the packets that were sent since the last call.
    pub fn take_sent(&mut self) -> SentPacketCounts {
        std::mem::take(&mut self.sent)
    }

    /// Frees the identifier of a refused message [MQTT-4.3.3-9]. That must not wait for the PUBREC: if the connection
    /// ends before it, the repeated message would count as received.
    #[inline(always)]
    fn free_if_refused(&mut self, owed: OwedAck) {
        if owed.qos == QoS::ExactlyOnce && owed.reason.is_error() {
            self.unreleased.remove(&owed.packet_id);
        }
    }

    fn send_owed(&mut self, owed: OwedAck) {
        match owed.qos {
            QoS::ExactlyOnce => self.send_pubrec(owed.packet_id, owed.reason),
            _ => {
                self.sent.puback +=
                    u32::from(self.send_ack_packet(Packet::PubAck, owed.packet_id, owed.reason));
            }
        }
    }

    fn send_pubrec(&mut self, packet_id: PacketId, reason: ReasonCode) {
        self.has_sent_exactly_once = true;
        self.sent.pubrec += u32::from(self.send_ack_packet(Packet::PubRec, packet_id, reason));
    }

    fn send_pubrel(&mut self, packet_id: PacketId, reason: ReasonCode) {
        self.has_sent_exactly_once = true;
        self.sent.pubrel += u32::from(self.send_ack_packet(Packet::PubRel, packet_id, reason));
    }

    #[inline(always)]
    fn send_ack_packet(
        &mut self,
        packet: fn(Ack<'static>) -> Packet<'static>,
        packet_id: PacketId,
        reason: ReasonCode,
    ) -> bool {
        self.send(&packet(Ack { packet_id, reason, properties: Properties::NONE }))
    }

    fn enqueue(
        &mut self,
        frames: &mut PublishFrames<'_>,
        qos: QoS,
        delivery: DeliveryOptions<'_>,
    ) -> SessionDeliveryOutcome {
        let message = frames.message().clone();
        let queued = QueuedMessage::new(message, qos, delivery.retain, delivery.identifiers);
        let mut queued = queued.with_token(delivery.token);
        if let Some(latest) = frames.latest_only.filter(|_| delivery.token.is_none()) {
            queued = self.replace_older(queued, latest);
        }
        let limits = &self.limits;
        let is_full = |queue: &SessionQueue| {
            queue.len() >= limits.max_queued_messages
                || queue.bytes() + queued.size() > limits.max_queued_bytes
        };
        if is_full(&self.queue) {
            self.expired += self.queue.allocate().purge_expired(frames.now());
            if is_full(&self.queue) {
                return SessionDeliveryOutcome::Dropped(DropReason::QueueFull);
            }
        }
        let publish = queued.message.publish.filter(|_| queued.token.is_none());
        self.queue.allocate().push(queued);
        self.note(publish);
        // The queue may only be waiting for a block, which an urgent message need not.
        match publish.is_some_and(PublishId::is_urgent) && self.handle_outbox_written(frames.now()) {
            true => SessionDeliveryOutcome::Sent,
            false => SessionDeliveryOutcome::Queued,
        }
    }

    /// Removes the queued messages for which `take` returns `true`. Returns them in order.
    fn take_queued_if(&mut self, take: impl FnMut(&QueuedMessage) -> bool) -> Vec<QueuedMessage> {
        self.queue.if_allocated().map(|queue| queue.take_if(take)).unwrap_or_default()
    }

    #[inline(always)]
    fn append_frame(
        &mut self,
        frames: &mut PublishFrames<'_>,
        copy: &SubscriberCopyOptions<'_>,
    ) -> Result<(), UnsendablePacket> {
        match &mut self.aliases {
            None => frames.append(copy, &mut self.outbox)?,
            Some(aliases) => {
                let (topic, hash) = (frames.application().topic, frames.topic_hash());
                let append =
                    |naming| frames.append(&SubscriberCopyOptions { naming, ..*copy }, &mut self.outbox);
                aliases.append(topic, hash, append)?;
            }
        }
        self.sent.publish += 1;
        Ok(())
    }

    /// Returns the number of bytes at the beginning of a topic that the client does not see. This can be the whole
    /// topic: `a/#` also matches `a`, for which a client below `a/` has no name.
    fn hidden_prefix_len(&self, topic: &str) -> usize {
        // Not a comparison with "", for which `--release` calls `memcmp`: it is slow on a string without memory.
        if self.mountpoint.is_empty() {
            return 0;
        }
        match &*self.mountpoint {
            mountpoint if topic.starts_with(mountpoint) => mountpoint.len(),
            mountpoint if mountpoint.strip_suffix('/') == Some(topic) => topic.len(),
            _ => 0,
        }
    }

    fn may_send(&self, negotiated: NegotiatedParameters) -> bool {
        self.resend.is_empty()
            && self.window.has_room(usize::from(negotiated.receive_maximum), self.limits.max_inflight_bytes())
    }

    /// Moves waiting messages to the outbox, as far as the client's Receive Maximum and the outbox allow.
    fn send_waiting_messages(&mut self, now: Instant) {
        let Some(negotiated) = self.negotiated else { return };
        let mut receive_maximum = usize::from(negotiated.receive_maximum);
        if let Some(fetcher) = &self.queue.fetcher {
            let part = fetcher.share_of_window(self.limits.max_inflight.get().into());
            receive_maximum = receive_maximum.min(part.max(BACKLOG_FETCH_INFLIGHT_MIN));
        }
        while self.outbox.len() <= self.limits.max_outbox_bytes {
            let on_the_way = self.window.len().saturating_sub(self.resend.len());
            if let Some(&packet_id) = self.resend.front() {
                if on_the_way >= receive_maximum {
                    return;
                }
                self.resend.allocate().pop_front();
                self.send_again(packet_id, negotiated, now);
                continue;
            }
            // The rest follows when the outbox is written. Messages with QoS 0 that fill it do not stop all others.
            let max_bytes = match self.outbox.len() > outbox::OUTBOX_REFILL_BYTES_MAX {
                true => self.limits.max_inflight_bytes().min(outbox::OUTBOX_REFILL_BYTES_MAX),
                false => self.limits.max_inflight_bytes(),
            };
            if !self.window.has_room(receive_maximum, max_bytes) {
                return;
            }
            let Some(queued) = self.pop_next() else { return };
            if queued.message.is_expired(now) {
                self.expired += 1; // [MQTT-3.3.2-5]
                MessageEvent::obsolete(Obsolescence::Expired, || queued.message.publish);
                queued.consume();
                continue;
            }
            if self.queue.skips_as_replaced(&queued) {
                continue;
            }
            let packet_id = self.window.push(queued.clone());
            self.forget_stale_session_id(packet_id);
            if !self.append(&queued, packet_id, false, negotiated, now) {
                self.finish_delivery(packet_id);
            }
        }
    }

    fn send_again(&mut self, packet_id: PacketId, negotiated: NegotiatedParameters, now: Instant) {
        let Some(InFlight::Published(queued)) = self.window.get_mut(packet_id) else { return };
        let queued = queued.clone();
        if !self.append(&queued, packet_id, true, negotiated, now) {
            self.finish_delivery(packet_id);
        }
    }

    /// Ends a delivery, and sends messages that waited for it.
    fn complete(&mut self, packet_id: PacketId, now: Instant) {
        self.finish_delivery(packet_id);
        if !(self.queue.is_empty() && self.resend.is_empty()) {
            self.forget_resend(packet_id);
            self.send_waiting_messages(now);
        }
    }

    /// Ends a delivery for good. No other member of a shared subscription gets the message, even if it was refused
    /// [MQTT-4.8.2-6].
    fn finish_delivery(&mut self, packet_id: PacketId) {
        if let Some(InFlight::Published(queued)) = self.window.complete(packet_id) {
            queued.consume();
        }
    }

    /// Cancels sending a message again. The client has acknowledged it for an earlier connection before it was sent on
    /// this one.
    fn forget_resend(&mut self, packet_id: PacketId) {
        if !self.resend.is_empty() {
            self.resend.allocate().retain(|&other| other != packet_id);
        }
    }

    fn append(
        &mut self,
        queued: &QueuedMessage,
        packet_id: PacketId,
        dup: bool,
        negotiated: NegotiatedParameters,
        now: Instant,
    ) -> bool {
        let copy = SubscriberCopyOptions {
            version: negotiated.version,
            max_packet_size: negotiated.max_packet_size,
            qos: queued.qos,
            retain: queued.retain,
            identifiers: queued.identifiers(),
            packet_id: Some(packet_id),
            dup,
            naming: TopicAliasUse::Name,
            hidden: self.hidden_prefix_len(queued.message.topic()),
        };
        let appended = match &mut self.aliases {
            None => append_queued(queued, &copy, now, &mut self.outbox),
            Some(aliases) => {
                let Ok(topic) = Topic::new(queued.message.topic()) else { return false };
                let append = |naming| {
                    append_queued(queued, &SubscriberCopyOptions { naming, ..copy }, now, &mut self.outbox)
                };
                aliases.append(topic, alias::outbound::hash(topic), append)
            }
        };
        self.has_sent_exactly_once |= queued.qos == QoS::ExactlyOnce;
        self.sent.publish += u32::from(appended.is_ok());
        appended.is_ok()
    }
}
