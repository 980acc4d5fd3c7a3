//! A session's messages and packet identifiers, in the one form in which they are stored, copied, moved and backed up.
//!
//! Each message has a number, which it keeps while it waits and while it is in flight. [`SessionDeliveryProgress`] tells which
//! messages wait and which are in flight.

use std::collections::{BTreeMap, HashSet};
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Instant;

use rumormq_custody::SessionCatchUpRange;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::codec::packet::{PacketId, QoS};
use rumormq_mqtt::message::{DeliveryToken, Message, PortableDeliveryToken, PortableMessage, QueuedMessage};
use rumormq_storage::backlog::{
    BacklogItem, BlockStore, CountedPublishIds, MessageRun, PublishSet, merge_entries_with_runs,
};
use serde::{Deserialize, Serialize};

use super::reading::PortableSessionPositions;
use super::window::InFlightWindow;
use super::{InFlight, Session, SessionLimits};

/// No real session reaches a higher number. If a peer claims one, there must still be numbers left.
pub const MESSAGE_NUMBER_MAX: u64 = u64::MAX / 2;

/// The protocol state of a session without a connection. `M` is [`PortableQueuedMessage`] on the way to another node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionProtocolSnapshot<M = QueuedMessage> {
    /// Which messages wait and which are in flight.
    pub progress: SessionDeliveryProgress,
    /// The messages by number. A number that is missing here counts as acknowledged.
    pub messages: BTreeMap<u64, M>,
    /// Further queued messages, in the order of their numbers.
    pub runs: Vec<MessageRun>,
    /// The publishes that the session has had since a stale session may turn up, see [`Session::start_tracking_publish_ids`].
    pub seen: Option<PublishSet>,
}

/// The progress of a session with its messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionDeliveryProgress {
    /// The packet identifier of the first entry of `window`. If `window` is empty, that of the next message.
    pub first: PacketId,
    /// The numbers of the messages in flight.
    pub window: Vec<InFlight<u64>>,
    /// Messages with this number or a higher one wait to be sent, unless they are urgent and in flight.
    pub queue_from: u64,
    /// The client's QoS 2 publishes whose PUBREL is awaited.
    pub unreleased: Vec<PacketId>,
    /// QoS 2 publishes that former copies of the session have sent and whose PUBCOMP is awaited.
    pub unreleased_elsewhere: Vec<PacketId>,
    /// The positions of a session that is not with its node in all streams.
    pub positions: Option<PortableSessionPositions>,
    /// Further messages, which come after the queue. Only earlier releases write any.
    pub held: Vec<PortableQueuedMessage>,
}

/// A message of a session, in a form that can be sent to another node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortableQueuedMessage {
    message: PortableMessage,
    qos: QoS,
    retain: bool,
    identifiers: Vec<NonZeroU32>,
    token: Option<PortableDeliveryToken>,
}

/// Takes over the messages of sessions that arrive from other nodes.
pub trait MovedMessageAcceptor {
    /// Converts the token of a message.
    fn accept_token(&self, token: PortableDeliveryToken) -> DeliveryToken {
        DeliveryToken::local(Arc::new(token.share))
    }

    /// Returns the message. If other sessions have the same one, they share its memory.
    fn accept_message(&self, message: Message) -> Arc<Message> {
        Arc::new(message)
    }

    /// Returns the run with references to its blocks, or `None` if it is malformed.
    fn accept_run(&self, _run: &MessageRun) -> Option<MessageRun> {
        None
    }
}

/// Accepts messages that no other node has a copy of.
pub struct LocalMessageAcceptor;

impl MovedMessageAcceptor for LocalMessageAcceptor {}

/// The error for a state that no session can have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the session has an invalid state")]
pub struct InvalidSessionState;

impl Session {
    /// Returns the session as a disk would have it.
    pub fn image(&self) -> SessionProtocolSnapshot {
        let mut last = self.numbered;
        let numbered = self.messages_outside_runs().map(|queued| {
            last += u64::from(queued.saved == 0);
            let number = if queued.saved == 0 { last } else { queued.saved };
            (number, queued.clone().saved_as(number))
        });
        let numbered: Vec<_> = numbered.collect();
        let unnumbered = self.queue.iter().filter(|queued| queued.saved == 0).count() as u64;
        let queue_from = self.oldest_queued_number().unwrap_or(last + 1 - unnumbered);
        let mut numbers = numbered.iter().map(|(number, _)| *number);
        let progress = self.progress(|_| numbers.next().unwrap_or_default(), queue_from);
        let messages = numbered.into_iter().filter(|(_, queued)| !queued.is_leased()).collect();
        SessionProtocolSnapshot {
            progress,
            messages,
            runs: self.queue.runs().cloned().collect(),
            seen: self.seen().map(|seen| seen.names()),
        }
    }

    /// Returns the session for its next owner. This node goes on forwarding the client's publishes. For `own` and `reached`, see
    /// [`SessionPositions::export`](rumormq_custody::SessionCatchUpPositions::export).
    pub fn export(&self, own: &mut SessionCatchUpRange, reached: &[(u64, u64)]) -> SessionProtocolSnapshot {
        let mut image = self.image();
        image.progress.unreleased = self.ids_awaiting_pubrel();
        image.progress.positions = Some(self.export_positions(own, reached));
        image
    }

    /// Creates a session without a connection from its image.
    ///
    /// # Errors
    /// The state is not one that a session can have.
    pub fn from_image(
        image: SessionProtocolSnapshot,
        limits: Arc<SessionLimits>,
        now: Instant,
    ) -> Result<Session, InvalidSessionState> {
        let numbered =
            Some(image.last()).filter(|last| *last <= MESSAGE_NUMBER_MAX).ok_or(InvalidSessionState)?;
        let SessionProtocolSnapshot { progress, mut messages, runs, seen } = image;
        if !runs.iter().all(MessageRun::is_linked)
            || !runs.is_sorted_by(|run, next| run.last() < next.first())
        {
            return Err(InvalidSessionState);
        }
        messages.iter_mut().for_each(|(number, queued)| queued.saved = *number);
        let entries =
            progress.window.iter().map(|entry| entry.map(|number| messages.remove(&number))).collect();
        let waiting = messages.split_off(&progress.queue_from);
        let mut session = Session {
            window: InFlightWindow::restore(progress.first, entries).ok_or(InvalidSessionState)?,
            queue: waiting.into_values().collect(),
            unreleased: progress.unreleased.into_iter().collect(),
            numbered,
            ..Session::new(limits)
        };
        if !runs.is_empty() {
            let backlog = &mut session.queue.allocate().backlog;
            runs.into_iter().for_each(|run| backlog.insert_run(run));
            backlog.remove_through(progress.queue_from.saturating_sub(1), drop);
        }
        if let Some(seen) = seen {
            session.add_seen_publishes(&seen);
        }
        session.release_stale_session_ids(progress.unreleased_elsewhere);
        session.inherit(progress.positions.unwrap_or_default(), false);
        for queued in
            progress.held.into_iter().filter_map(|held| held.into_queued(&LocalMessageAcceptor, now))
        {
            session.start_tracking_publish_ids();
            session.enqueue_unless_duplicate(queued);
        }
        Ok(session)
    }

    /// Returns how far the session is with its messages. `number` returns the number of each message in flight.
    pub(super) fn progress(
        &self,
        mut number: impl FnMut(&QueuedMessage) -> u64,
        queue_from: u64,
    ) -> SessionDeliveryProgress {
        let mut unreleased = self.ids_awaiting_pubrel();
        // If this node crashes, the nodes that a publish waits for may never get it. The client has to send it again.
        if !self.acks.is_empty() {
            let unconfirmed: HashSet<PacketId> = self.acks.unconfirmed_qos2_ids().collect();
            unreleased.retain(|packet_id| !unconfirmed.contains(packet_id));
        }
        let (first, entries) = self.window.ring();
        SessionDeliveryProgress {
            first,
            window: entries.map(|entry| entry.as_ref().map(|queued| Some(number(queued)))).collect(),
            queue_from,
            unreleased,
            unreleased_elsewhere: self.unreleased_stale_session_ids().collect(),
            positions: self.saved_positions(),
            held: Vec::new(),
        }
    }

    /// Returns the client's QoS 2 publishes without a PUBREL. Those from before the start of the node are included.
    fn ids_awaiting_pubrel(&self) -> Vec<PacketId> {
        let mut received: Vec<PacketId> =
            self.unreleased.iter().chain(self.in_doubt.iter()).copied().collect();
        received.sort_unstable();
        received
    }

    /// Releases the tokens of all messages, because the session has moved with them. Its new owner settles them.
    pub fn release_delivery_tokens(&self) {
        self.kept()
            .filter(|queued| !queued.is_leased())
            .filter_map(|queued| queued.token.as_deref())
            .for_each(DeliveryToken::release);
    }

    /// Like [`Session::kept`], without the queued messages that are in runs.
    pub(super) fn messages_outside_runs(&self) -> impl Iterator<Item = &QueuedMessage> {
        let in_flight = self.window.iter().filter_map(|(_, entry)| entry.published());
        in_flight.chain(self.queue.iter().filter(|queued| !queued.is_loaded))
    }

    /// Returns the messages in flight, and then those of the queue that are in memory.
    pub(super) fn kept(&self) -> impl Iterator<Item = &QueuedMessage> {
        self.window.iter().filter_map(|(_, entry)| entry.published()).chain(self.queue.iter())
    }
}

impl<M> SessionProtocolSnapshot<M> {
    /// Creates an image without notes of the publishes that the session has had.
    pub fn new(progress: SessionDeliveryProgress, messages: BTreeMap<u64, M>) -> SessionProtocolSnapshot<M> {
        SessionProtocolSnapshot { progress, messages, runs: Vec::new(), seen: None }
    }

    /// Returns the image with these runs.
    pub fn with_runs(self, runs: Vec<MessageRun>) -> SessionProtocolSnapshot<M> {
        SessionProtocolSnapshot { runs, ..self }
    }

    /// Returns the highest number that a message has had.
    pub fn last(&self) -> u64 {
        let last = self.messages.last_key_value().map_or(0, |(last, _)| *last);
        last.max(self.progress.queue_from.saturating_sub(1)).max(self.runs.last().map_or(0, MessageRun::last))
    }

    fn map<N>(self, convert: impl Fn(M) -> Option<N>) -> SessionProtocolSnapshot<N> {
        let messages = self.messages.into_iter().filter_map(|(number, it)| Some((number, convert(it)?)));
        SessionProtocolSnapshot {
            progress: self.progress,
            messages: messages.collect(),
            runs: self.runs,
            seen: self.seen,
        }
    }
}

impl SessionProtocolSnapshot<PortableQueuedMessage> {
    /// Takes over the messages. Those that no client may get are left out.
    pub fn accept(self, accept: &dyn MovedMessageAcceptor, now: Instant) -> SessionProtocolSnapshot {
        let runs = self.runs.iter().filter_map(|run| accept.accept_run(run)).collect();
        self.map(|queued| queued.into_queued(accept, now)).with_runs(runs)
    }
}

impl SessionProtocolSnapshot {
    /// Returns the form that is sent to another node.
    pub fn into_portable(self, now: Instant) -> SessionProtocolSnapshot<PortableQueuedMessage> {
        self.map(|queued| Some(PortableQueuedMessage::of(&queued, now)))
    }

    /// Returns the image without runs, for a form that has none. It blocks the thread while it reads their messages.
    /// Returns `None` if a block has still to be fetched.
    pub fn with_runs_inlined(
        mut self,
        blocks: &BlockStore,
        clocks: InstantWallConverter,
    ) -> Option<SessionProtocolSnapshot> {
        for run in std::mem::take(&mut self.runs) {
            let (messages, _) = blocks.load_blocking(&run)?.entries::<QueuedMessage>(clocks);
            let waiting = messages.into_iter().filter(|queued| queued.saved >= self.progress.queue_from);
            self.messages.extend(
                waiting.map(|queued| (queued.saved, QueuedMessage::saved_as(queued.clone(), queued.saved))),
            );
        }
        Some(self)
    }

    /// Removes the messages whose topics `stays` does not accept. It blocks the thread while it reads those of the runs.
    /// Returns them, without those of shared subscriptions, or `None` if a block has still to be fetched.
    pub fn retain_topics(
        &mut self,
        stays: impl Fn(&str) -> bool,
        blocks: &BlockStore,
        clocks: InstantWallConverter,
    ) -> Option<CountedPublishIds> {
        let removed = self.messages.extract_if(.., |_, queued| !stays(queued.message.topic()));
        let mut gone: CountedPublishIds =
            removed.filter(|(_, it)| it.token.is_none()).map(|(_, it)| it.message.publish).collect();
        for run in std::mem::take(&mut self.runs) {
            let (mut goes, _) = blocks.load_blocking(&run)?.entries::<QueuedMessage>(clocks);
            goes.retain(|queued| !stays(queued.message.topic()));
            gone.extend(
                goes.iter().filter(|it| it.saved >= self.progress.queue_from).map(|it| it.message.publish),
            );
            self.runs.extend(run.without(|number| goes.binary_search_by_key(&number, |it| it.saved).is_ok()));
        }
        Some(gone)
    }

    /// Returns the publishes that the client may not have.
    pub fn waiting(&self) -> PublishSet {
        let mut waiting: PublishSet = self.messages.values().filter_map(|it| it.message.publish).collect();
        for (number, origin, numbers) in self.runs.iter().flat_map(MessageRun::publishes) {
            let sent = self.progress.queue_from.saturating_sub(number);
            waiting.insert_range(origin, numbers.start().saturating_add(sent)..=*numbers.end());
        }
        waiting
    }

    /// Returns the publishes that the client has got, as far as the session has noted them.
    pub fn delivered(&self) -> PublishSet {
        self.seen.as_ref().map(|seen| seen.without(&self.waiting())).unwrap_or_default()
    }

    /// Returns the packet identifiers of QoS 2 publishes that the client has not completed.
    pub fn incomplete_qos2_ids(&self) -> Vec<PacketId> {
        let is_held = |entry: &InFlight<u64>| match entry {
            InFlight::Published(number) => {
                self.messages.get(number).is_some_and(|queued| queued.qos == QoS::ExactlyOnce)
            }
            InFlight::Released => true,
            InFlight::Done => false,
        };
        let held = self.progress.window.iter().enumerate().filter(|(_, entry)| is_held(entry));
        held.map(|(at, _)| InFlightWindow::id_after(self.progress.first, at)).collect()
    }

    /// Returns the messages that the client may not have, oldest first, each with its number or 0. Those that were sent
    /// and not acknowledged are among them.
    pub fn into_undelivered(self, now: Instant) -> impl Iterator<Item = (u64, BacklogItem<QueuedMessage>)> {
        let held =
            self.progress.held.into_iter().filter_map(move |it| it.into_queued(&LocalMessageAcceptor, now));
        let loose = self.messages.into_iter().map(|(number, queued)| queued.saved_as(number));
        let numbered = merge_entries_with_runs(loose, self.runs).filter_map(move |item| match &item {
            BacklogItem::Loose(queued) => Some((queued.saved, item)),
            BacklogItem::Stub(stub) => {
                (stub.number >= self.progress.queue_from).then_some((stub.number, item))
            }
        });
        numbered.chain(held.map(|queued| (0, BacklogItem::Loose(queued))))
    }
}

impl PortableQueuedMessage {
    fn of(queued: &QueuedMessage, now: Instant) -> PortableQueuedMessage {
        PortableQueuedMessage {
            message: PortableMessage::of(&queued.message, now),
            qos: queued.qos,
            retain: queued.retain,
            identifiers: queued.identifiers().to_vec(),
            token: queued.token.as_ref().map(|token| token.portable()),
        }
    }

    /// Returns the message, unless no client may get it.
    fn into_queued(self, accept: &dyn MovedMessageAcceptor, now: Instant) -> Option<QueuedMessage> {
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
