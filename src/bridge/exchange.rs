//! Combines the state machines of a bridge for one pair of connections: to this node and to the other broker.
//!
//! ```text
//! this node ----------> relay -> window -> gate -> the other broker
//! this node <- window <- relay <------------------- the other broker
//! ```
//!
//! `subscriptions` adds SUBSCRIBE and UNSUBSCRIBE packets before the gate. `retained` watches both directions, and adds
//! the retained messages that were missed during an outage.
//!
//! `handle_*` takes input, and `poll` gives output.

use std::num::NonZeroU32;
use std::time::{Duration, Instant};

use rumormq_mqtt::codec::packet::{Packet, Properties, Publish, QoS, ReasonCode};
use rumormq_mqtt::topic::Topic;

use super::gate::{BridgeOutboundGate, OutboundPacketOutcome, OutboundPacketSummary};
use super::relay::{BridgeRelay, BridgeRelayError};
use super::retained::{
    BridgeRetainedDigests, IncomingRetained, IncomingRetainedOutcome, LocalRetained, NO_RETAINED_DIGEST,
    RemoteBacklogStatus, RetainedCatchUp, RetainedSourceConnection, digest,
};
use super::send_window::{AckVerdict, BridgeSendWindow};
use super::subscriptions::{RemoteSubscriptions, SubscriptionRequestPurpose};
use super::suspects::{DisconnectCause, DisconnectSuspectPackets};
use super::topics::BridgedTopics;

/// The polling interval while the gate or the comparison of retained messages has unfinished work.
const BRIDGE_PENDING_POLL_EVERY: Duration = Duration::from_millis(50);

/// The state of a bridge that outlasts its connections.
pub struct BridgeStateAcrossReconnects {
    /// The subscriptions at the other broker.
    pub subscriptions: RemoteSubscriptions,
    /// The digests of the retained messages that the bridge last saw on each side.
    pub ledger: BridgeRetainedDigests,
    /// The packets that are suspected of making the other broker close the connection.
    pub suspects: DisconnectSuspectPackets,
}

/// The protocol state of a bridge for one pair of connections: to this node and to the other broker.
pub struct BridgeProtocolState {
    /// Translates packets between the two sides, and counts the messages.
    pub relay: BridgeRelay,
    /// The QoS 1 and 2 messages that the other broker has not yet accepted or finally refused.
    pub outward: BridgeSendWindow,
    /// The QoS 1 and 2 messages that this node has not yet accepted or finally refused.
    pub inward: BridgeSendWindow,
    /// The last stage before the other broker. It holds the bytes to write to that connection.
    pub gate: BridgeOutboundGate,
    catch_up: RetainedCatchUp,
    /// The outward and inward topics of this lane (the urgent or the ordinary connection of the bridge). A message on a
    /// topic of the other lane was queued before the setting `urgent` changed. Such a message loses its retain flag,
    /// because the other lane carries the newer values.
    own: (BridgedTopics, BridgedTopics),
    /// The Subscription Identifier of this connection.
    identifier: Option<NonZeroU32>,
    has_suback: bool,
    /// How many of the messages that the local session had at connect time have not reached the bridge yet.
    backlog: usize,
    /// Whether a PINGREQ was sent to check that the silent other broker has finished sending retained messages.
    has_asked: bool,
    /// Whether the other broker seems to have no backlog: all its messages were acknowledged when the bridge pinged it,
    /// and it has sent no QoS 1 or 2 message or PUBREL since.
    is_drained: bool,
    /// The number of the other broker's PUBRELs that this node has not answered.
    releasing: usize,
}

impl BridgeProtocolState {
    /// Creates the exchange of new connections. `backlog` is the number of messages in the bridge's session.
    pub fn new(
        relay: BridgeRelay,
        (outward, inward): (BridgeSendWindow, BridgeSendWindow),
        gate: BridgeOutboundGate,
        catch_up: RetainedCatchUp,
        own: (BridgedTopics, BridgedTopics),
        identifier: Option<NonZeroU32>,
        backlog: usize,
    ) -> BridgeProtocolState {
        BridgeProtocolState {
            relay,
            outward,
            inward,
            gate,
            catch_up,
            own,
            identifier,
            has_suback: false,
            backlog,
            has_asked: false,
            is_drained: false,
            releasing: 0,
        }
    }

    /// Handles a whole packet from this node.
    pub fn handle_local(
        &mut self,
        frame: &[u8],
        bridge_state: &mut BridgeStateAcrossReconnects,
        near: &impl LocalRetained,
        now: Instant,
    ) -> Result<(), BridgeRelayError> {
        let mut packet = self.relay.decode_local(frame)?;
        if let Packet::Publish(Publish { retain: retain @ true, topic: Some(topic), payload, .. }) =
            &mut packet
            && self.own.0.rename(*topic).is_none()
        {
            // The topic now belongs to the bridge's other lane (urgent or ordinary). Only a deletion that is still
            // current keeps its retain flag, because that lane does not know of the deleted topic.
            *retain =
                !self.relay.peer().is_hub && payload.is_empty() && near.value(*topic) == NO_RETAINED_DIGEST;
        }
        match &packet {
            Packet::PingResp => self.catch_up.handle_stored(&mut bridge_state.ledger, near),
            Packet::Publish(Publish { packet_id: Some(_), retain, topic, .. }) => {
                if let Some(topic) = topic.filter(|_| *retain && self.backlog > 0) {
                    self.catch_up.handle_queued_retained(topic, near);
                }
                self.backlog = self.backlog.saturating_sub(1);
            }
            Packet::PubRel(_) => self.backlog = self.backlog.saturating_sub(1),
            Packet::PubComp(_) => self.releasing = self.releasing.saturating_sub(1),
            Packet::PubAck(ack) | Packet::PubRec(ack) => {
                let verdict = self.inward.handle_answer(ack, now);
                report(&verdict, "this node", ack.reason);
                if let AckVerdict::Kept { .. } = verdict {
                    return Ok(());
                }
            }
            _ => {}
        }
        self.relay.handle_local(&packet, now)
    }

    /// Handles a whole packet from the other broker.
    pub fn handle_remote(
        &mut self,
        frame: &[u8],
        bridge_state: &mut BridgeStateAcrossReconnects,
        near: &impl LocalRetained,
        now: Instant,
    ) -> Result<(), BridgeRelayError> {
        let mut packet = self.relay.decode_remote(frame)?;
        match &mut packet {
            Packet::Publish(publish) => {
                publish.retain =
                    publish.retain && publish.topic.is_some_and(|topic| self.own.1.rename(topic).is_some());
                return self.handle_publish(publish, bridge_state, near, now);
            }
            Packet::SubAck(_) => self.has_suback = true,
            Packet::PubRel(_) => (self.releasing, self.is_drained) = (self.releasing + 1, false),
            Packet::PubAck(ack) | Packet::PubRec(ack) => {
                let verdict = self.outward.handle_answer(ack, now);
                report(&verdict, "the other broker", ack.reason);
                match verdict {
                    AckVerdict::Accepted if ack.reason.is_error() => ack.reason = ReasonCode::Success,
                    AckVerdict::Accepted | AckVerdict::Lost { .. } => {}
                    AckVerdict::Kept { .. } => {
                        // The gate counts the message as answered. Its event is dropped, because the message will be
                        // sent again.
                        self.gate.handle_remote(&packet, &mut bridge_state.suspects, now);
                        self.gate.events.clear();
                        return Ok(());
                    }
                }
            }
            _ => {}
        }
        self.gate.handle_remote(&packet, &mut bridge_state.suspects, now);
        self.handle_events(bridge_state, now);
        self.relay.handle_remote(&packet, now)
    }

    /// Notes that the other broker's messages are delayed, because this node is slow.
    pub fn handle_delay(&mut self, now: Instant) {
        self.catch_up.handle_delay(now);
    }

    /// Handles the loss of both connections. Returns whether to reconnect soon, to go on looking for a packet that
    /// makes the other broker disconnect.
    pub fn handle_break(
        &mut self,
        cause: DisconnectCause,
        bridge_state: &mut BridgeStateAcrossReconnects,
        near: &impl LocalRetained,
        now: Instant,
    ) -> bool {
        self.catch_up.handle_break(&mut bridge_state.ledger, near);
        bridge_state.suspects.handle_break(self.gate.state_at_disconnect(now), cause, now)
    }

    /// Does the work that is due. Returns when to call it again if no input comes.
    pub fn poll(
        &mut self,
        bridge_state: &mut BridgeStateAcrossReconnects,
        near: &impl LocalRetained,
        now: Instant,
    ) -> Option<Instant> {
        // Acknowledgements go out first. The PINGREQ that tests whether the other broker has a backlog must follow
        // them.
        self.forward(&mut bridge_state.ledger, now);
        let has_more = self.catch_up.is_busy() && self.poll_retained_catch_up(bridge_state, near, now);
        let held_until = self.relay.poll_held(now);
        if held_until.is_none() && !self.inward.is_behind() && self.catch_up.poll_local_ping() {
            self.relay.ping_local();
        }
        bridge_state.subscriptions.poll(now);
        self.gate.handle_output(&std::mem::take(&mut bridge_state.subscriptions.to_remote), |_| ());
        let paused_until = self.forward(&mut bridge_state.ledger, now);
        self.gate.poll(&mut bridge_state.suspects, now);
        // A message that the gate postpones or drops makes room in the send window, so another poll is due at once.
        let has_more = has_more || !self.gate.events.is_empty();
        self.handle_events(bridge_state, now);
        let tick =
            (self.gate.is_busy() || self.catch_up.is_busy()).then_some(now + BRIDGE_PENDING_POLL_EVERY);
        [has_more.then_some(now), held_until, paused_until, tick].into_iter().flatten().min()
    }

    /// Takes the bytes for this node.
    pub fn take_for_local(&mut self, now: Instant) -> Vec<u8> {
        self.inward.handle_output(&std::mem::take(&mut self.relay.to_local), now);
        std::mem::take(&mut self.inward.output)
    }

    /// Moves the relay's output through both send windows. Returns when the next pause after a refusal ends.
    fn forward(&mut self, ledger: &mut BridgeRetainedDigests, now: Instant) -> Option<Instant> {
        self.inward.handle_output(&std::mem::take(&mut self.relay.to_local), now);
        self.outward.handle_output(&std::mem::take(&mut self.relay.to_remote), now);
        let paused_until = self.inward.poll(now).into_iter().chain(self.outward.poll(now)).min();
        self.gate.handle_output(&std::mem::take(&mut self.outward.output), |subject| {
            if let Some(value) = subject.retained {
                self.catch_up.handle_sending(ledger, &subject.name, value);
            }
        });
        paused_until
    }

    fn poll_retained_catch_up(
        &mut self,
        bridge_state: &mut BridgeStateAcrossReconnects,
        near: &impl LocalRetained,
        now: Instant,
    ) -> bool {
        let BridgeStateAcrossReconnects { subscriptions, ledger, .. } = bridge_state;
        let is_quiet = subscriptions.is_answered() && self.catch_up.is_quiet(now);
        if is_quiet && !self.has_asked {
            self.gate.ping();
            self.is_drained =
                self.inward.bytes() == 0 && self.releasing == 0 && !self.relay.loop_test_holds_inbound();
        }
        let has_ended = is_quiet && self.gate.is_ping_answered();
        self.has_asked = is_quiet && !has_ended;
        let lull = has_ended.then_some(if self.is_drained {
            RemoteBacklogStatus::Drained
        } else {
            RemoteBacklogStatus::Busy
        });
        self.catch_up.poll_remote_deletions(ledger, subscriptions, near, lull, now);
        for name in std::mem::take(&mut self.catch_up.cleared) {
            let clear = Publish {
                dup: false,
                qos: QoS::AtMostOnce,
                retain: true,
                topic: Topic::new(&name).ok(),
                packet_id: None,
                properties: Properties::NONE,
                payload: &[],
            };
            // This cannot fail: the relay returns an error only for a DISCONNECT.
            let _ = self.relay.handle_remote(&Packet::Publish(clear), now);
        }
        if self.backlog > 0 && near.backlog() > 0 || self.outward.is_behind() {
            return false;
        }
        self.backlog = 0;
        self.catch_up.poll_local_changes(ledger, near, self.relay.peer().maximum_qos)
    }

    fn handle_publish(
        &mut self,
        publish: &Publish<'_>,
        bridge_state: &mut BridgeStateAcrossReconnects,
        near: &impl LocalRetained,
        now: Instant,
    ) -> Result<(), BridgeRelayError> {
        let source = match self.identifier {
            _ if publish.dup => RetainedSourceConnection::Earlier,
            Some(own) if publish.properties.subscription_identifiers.contains(&own) => {
                RetainedSourceConnection::Current
            }
            None if self.has_suback => RetainedSourceConnection::Either,
            _ => RetainedSourceConnection::Earlier,
        };
        self.is_drained &= publish.qos == QoS::AtMostOnce;
        self.catch_up.handle_traffic(source, now);
        let retained = publish.topic.filter(|_| publish.retain);
        let message = retained.map(|topic| IncomingRetained {
            topic,
            value: digest(publish.payload),
            qos: publish.qos,
            source,
        });
        let before = self.relay.counts;
        match message
            .is_some_and(|message| self.catch_up.is_resent_on_subscribe(&bridge_state.ledger, message, near))
        {
            true => self.relay.skip_unchanged(publish),
            false => self.relay.handle_remote(&Packet::Publish(publish.clone()), now)?,
        }
        let after = self.relay.counts;
        if let Some(topic) =
            publish.topic.filter(|_| after.unmatched > before.unmatched && !self.relay.peer().is_hub)
        {
            bridge_state.subscriptions.handle_unmatched(topic);
        }
        if let Some(message) = message {
            let fate = match after.loops + after.unchanged > before.loops + before.unchanged {
                true => IncomingRetainedOutcome::Known,
                false if after.unmatched + after.too_large > before.unmatched + before.too_large => {
                    IncomingRetainedOutcome::Unfit
                }
                false => IncomingRetainedOutcome::Passed,
            };
            self.catch_up.handle_incoming(&mut bridge_state.ledger, message, fate, near, now);
        }
        Ok(())
    }

    fn handle_events(&mut self, bridge_state: &mut BridgeStateAcrossReconnects, now: Instant) {
        for (subject, outcome) in std::mem::take(&mut self.gate.events) {
            match subject.qos {
                Some(qos) => self.handle_message_outcome(&subject, qos, outcome, &mut bridge_state.ledger),
                None => self.handle_request_outcome(&subject, outcome, &mut bridge_state.subscriptions, now),
            }
        }
    }

    fn handle_message_outcome(
        &mut self,
        subject: &OutboundPacketSummary,
        qos: QoS,
        outcome: OutboundPacketOutcome,
        ledger: &mut BridgeRetainedDigests,
    ) {
        let OutboundPacketSummary { name: topic, bytes, .. } = subject;
        match outcome {
            OutboundPacketOutcome::Answered(_) => {}
            OutboundPacketOutcome::Held => {
                subject.packet_id.into_iter().for_each(|id| self.outward.handle_postponed(id));
                return tracing::warn!(
                    topic,
                    bytes,
                    "the other broker hangs up on a message, so the bridge holds it back and goes on with others: check \
                     the limits and permissions there"
                );
            }
            OutboundPacketOutcome::SetAside => {
                tracing::error!(
                    topic,
                    bytes,
                    "the other broker hangs up on a message, so the bridge sets it aside, and it will not arrive: check \
                     the limits and permissions there"
                );
                subject.packet_id.into_iter().for_each(|id| self.outward.handle_suspect_dropped(id));
                self.relay.set_aside(qos, subject.packet_id);
            }
        }
        let is_accepted = matches!(outcome, OutboundPacketOutcome::Answered(reason) if !reason.is_error());
        self.catch_up.handle_sent(ledger, subject, is_accepted);
    }

    fn handle_request_outcome(
        &mut self,
        subject: &OutboundPacketSummary,
        outcome: OutboundPacketOutcome,
        subscriptions: &mut RemoteSubscriptions,
        now: Instant,
    ) {
        let (filter, Some(packet_id)) = (&subject.name, subject.packet_id) else { return };
        let reason = if let OutboundPacketOutcome::Answered(reason) = outcome { Some(reason) } else { None };
        let request = subscriptions.handle_outcome(packet_id, filter, reason);
        if request != Some(SubscriptionRequestPurpose::Removal) {
            self.catch_up.handle_delay(now);
        }
        if !reason.is_none_or(ReasonCode::is_error) {
            return;
        }
        match request {
            Some(SubscriptionRequestPurpose::Configured) => {
                tracing::warn!(
                    filter,
                    reason = reason.map_or_else(|| "it hangs up".to_owned(), |reason| format!("{reason:?}")),
                    "the other broker refuses a subscription of the bridge: allow it there, or remove the topic from [[bridge]]"
                );
                self.catch_up.handle_refused(None);
            }
            Some(SubscriptionRequestPurpose::Probe) => self.catch_up.handle_refused(Some(filter)),
            Some(SubscriptionRequestPurpose::Removal) | None => {}
        }
    }
}

/// Logs a warning if `verdict` says that `side` has refused a message permanently, or has begun to refuse temporarily.
fn report(verdict: &AckVerdict, side: &str, reason: ReasonCode) {
    match verdict {
        AckVerdict::Kept { is_news: true } => tracing::warn!(
            ?reason,
            "{side} refuses messages of the bridge for now, so they wait: check its backlogs, disk and quotas"
        ),
        AckVerdict::Lost { topic } => tracing::warn!(
            topic,
            ?reason,
            "{side} refuses a message of the bridge: allow it there, or remove the topic from [[bridge]]"
        ),
        AckVerdict::Kept { is_news: false } | AckVerdict::Accepted => {}
    }
}
