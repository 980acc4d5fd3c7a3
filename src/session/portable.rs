//! Snapshots of a session's protocol state. Another node can continue the session from one as if it had not moved.
//!
//! A session is exported when it has no connection, and when no acknowledgement to its client waits for other nodes.

use std::collections::HashSet;
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Instant;

use serde::{Deserialize, Serialize};

use super::window::{InFlight, Window};
use super::{Session, SessionLimits};
use crate::codec::packet::{PacketId, QoS};
use crate::message::{DeliveryToken, Message, PortableMessage, PortableToken, PublishId, QueuedMessage};

/// A snapshot of a session without a connection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionState {
    /// The packet identifier of the first entry of `window`. If there is none, that of the next message.
    first: PacketId,
    /// Messages that were sent and not acknowledged, in the order of sending.
    window: Vec<InFlight<PortableQueued>>,
    /// Messages that were not sent.
    queue: Vec<PortableQueued>,
    /// The client's QoS 2 publishes without a PUBREL.
    unreleased: Vec<PacketId>,
    /// The publishes that the session has had since a stale session may turn up, see [`Session::note_publishes`].
    noted: Option<Vec<PublishId>>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct PortableQueued {
    message: PortableMessage,
    qos: QoS,
    retain: bool,
    identifiers: Vec<NonZeroU32>,
    token: Option<PortableToken>,
}

/// Takes over the messages of sessions that arrive from other nodes.
pub trait Accept {
    /// Converts the token of a message.
    fn accept_token(&self, token: PortableToken) -> DeliveryToken;

    /// Returns the message. If other sessions have the same one, they share its memory.
    fn accept_message(&self, message: Message) -> Arc<Message> {
        Arc::new(message)
    }
}

impl<F: Fn(PortableToken) -> DeliveryToken> Accept for F {
    fn accept_token(&self, token: PortableToken) -> DeliveryToken {
        self(token)
    }
}

/// The error for a state that no session can have. The peer sent it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the peer sent a session with an invalid state")]
pub struct InvalidState;

impl Session {
    /// Returns a snapshot of the session.
    pub fn export(&self, now: Instant) -> SessionState {
        let (first, entries) = self.window.ring();
        SessionState {
            first,
            window: entries
                .map(|entry| entry.as_ref().map(|queued| Some(PortableQueued::of(queued, now))))
                .collect(),
            queue: self.queue.iter().map(|queued| PortableQueued::of(queued, now)).collect(),
            unreleased: self.received(),
            noted: self.noted().map(|noted| noted.iter().collect()),
        }
    }

    /// Returns the client's QoS 2 publishes without a PUBREL. Those from before the start of the node are included.
    pub(super) fn received(&self) -> Vec<PacketId> {
        let mut received: Vec<PacketId> =
            self.unreleased.iter().chain(self.in_doubt.iter()).copied().collect();
        received.sort_unstable();
        received
    }

    /// Creates a session without a connection from a snapshot. Messages that this node does not accept are left out.
    pub fn import(
        state: SessionState,
        limits: Arc<SessionLimits>,
        accept: &dyn Accept,
        now: Instant,
    ) -> Result<Session, InvalidState> {
        let window =
            state.window.into_iter().map(|entry| entry.map(|queued| queued.into_queued(accept, now)));
        let mut session = Session {
            window: Window::restore(state.first, window.collect()).ok_or(InvalidState)?,
            queue: state.queue.into_iter().filter_map(|queued| queued.into_queued(accept, now)).collect(),
            unreleased: state.unreleased.into_iter().collect(),
            ..Session::new(limits)
        };
        if let Some(noted) = state.noted {
            session.set_noted(noted);
        }
        Ok(session)
    }

    /// Adds the messages that arrived here while the session was moving, and that it does not have. They are in the
    /// queue of `other`. The queue may then have up to twice the messages and bytes that the limits allow.
    pub fn absorb(&mut self, mut other: Session, now: Instant) {
        let known: HashSet<PublishId> = self.publishes().collect();
        for queued in other.queue.take().into_messages() {
            // A message for a shared subscription went to this session only, even if its other subscriptions match it
            // as well.
            let publish = queued.message.publish.filter(|_| queued.token.is_none());
            if publish.is_none_or(|publish| !known.contains(&publish)) {
                self.absorb_one(queued, now);
            }
        }
    }

    /// Releases the tokens of all messages, because the session has moved with them. Its new owner settles them.
    pub fn release_tokens(&self) {
        self.kept().filter_map(|queued| queued.token.as_deref()).for_each(DeliveryToken::release);
    }

    /// Returns the identifiers of the messages that the session has, without those of shared subscriptions.
    pub(super) fn publishes(&self) -> impl Iterator<Item = PublishId> {
        self.kept().filter(|queued| queued.token.is_none()).filter_map(|queued| queued.message.publish)
    }

    pub(super) fn kept(&self) -> impl Iterator<Item = &QueuedMessage> {
        self.window.iter().filter_map(|(_, entry)| entry.published()).chain(self.queue.iter())
    }
}

impl SessionState {
    /// Returns whether the snapshot has notes of the publishes that the session has had.
    pub fn is_noted(&self) -> bool {
        self.noted.is_some()
    }

    /// Returns the publishes that the client has got, as far as the session has noted them.
    pub fn delivered(&self) -> HashSet<PublishId> {
        let sent = self.window.iter().filter_map(|entry| entry.published());
        let waiting: HashSet<PublishId> =
            sent.chain(&self.queue).filter_map(|queued| queued.message.publish()).collect();
        self.noted.iter().flatten().filter(|publish| !waiting.contains(publish)).copied().collect()
    }

    /// Returns the packet identifiers of QoS 2 publishes that the client has not completed.
    pub fn unreleased(&self) -> Vec<PacketId> {
        let is_held = |entry: &InFlight<PortableQueued>| match entry {
            InFlight::Published(queued) => queued.qos == QoS::ExactlyOnce,
            InFlight::Released => true,
            InFlight::Done => false,
        };
        let held = self.window.iter().enumerate().filter(|(_, entry)| is_held(entry));
        held.map(|(at, _)| Window::id_after(self.first, at)).collect()
    }

    /// Returns the messages that the client may not have, oldest first. Those with QoS 1 that were sent are among them,
    /// unless they were acknowledged. Those with QoS 2 that were sent are not: they could arrive twice.
    pub fn into_undelivered(self, accept: &dyn Accept, now: Instant) -> impl Iterator<Item = QueuedMessage> {
        let sent = self.window.into_iter().filter_map(move |entry| {
            let InFlight::Published(queued) = entry.map(|queued| queued.into_queued(accept, now)) else {
                return None;
            };
            if queued.qos == QoS::ExactlyOnce {
                queued.consume(); // [MQTT-4.8.2-5]
            }
            (queued.qos == QoS::AtLeastOnce).then_some(queued)
        });
        sent.chain(self.queue.into_iter().filter_map(move |queued| queued.into_queued(accept, now)))
    }
}

impl PortableQueued {
    pub(super) fn of(queued: &QueuedMessage, now: Instant) -> PortableQueued {
        PortableQueued {
            message: PortableMessage::of(&queued.message, now),
            qos: queued.qos,
            retain: queued.retain,
            identifiers: queued.identifiers().to_vec(),
            token: queued.token.as_ref().map(|token| token.portable()),
        }
    }

    /// Returns the message, unless no client may get it.
    pub(super) fn into_queued(self, accept: &dyn Accept, now: Instant) -> Option<QueuedMessage> {
        let token = self.token.map(|token| Arc::new(accept.accept_token(token)));
        // A message with QoS 0 would never be acknowledged.
        let Some(message) = self.message.into_message(now).filter(|_| self.qos != QoS::AtMostOnce) else {
            // No other member gets it, either.
            token.inspect(|token| token.consume());
            return None;
        };
        let message = accept.accept_message(message);
        Some(QueuedMessage::new(message, self.qos, self.retain, &self.identifiers).with_token(token.as_ref()))
    }
}
