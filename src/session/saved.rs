//! A session's messages and packet identifiers, in the form in which they are on disk.
//!
//! Each stored message has a number, which it keeps while it waits and while it is in flight. [`MessageProgress`] tells which
//! messages wait and which are in flight. A message that arrives and is acknowledged between two saves never gets a
//! number. So the cost of a save depends only on the number of changes and of messages in flight.

use std::collections::{BTreeMap, HashSet};
use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Instant;

use serde::{Deserialize, Serialize};

use super::pending_replays::PendingReplaysState;
use super::portable::{InvalidState, PortableQueued};
use super::queue::Queue;
use super::window::{InFlight, Window};
use super::{Session, SessionLimits};
use crate::codec::packet::{PacketId, QoS};
use crate::message::{DeliveryToken, Message, PortableToken, QueuedMessage};
use crate::topic::SubscriptionFilter;

/// The progress of a session with its messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageProgress {
    /// The packet identifier of the first entry of `window`. If `window` is empty, that of the next message.
    first: PacketId,
    /// The numbers of the messages in flight.
    window: Vec<InFlight<u64>>,
    /// Messages with this number or a higher one wait to be sent.
    queue_from: u64,
    /// The client's QoS 2 publishes whose PUBREL is awaited. Publishes that wait for other nodes are not among them: if
    /// this node crashes, these nodes may never get the message, so the client has to publish it again.
    unreleased: Vec<PacketId>,
    /// QoS 2 publishes that former copies of the session have sent and whose PUBCOMP is awaited.
    unreleased_elsewhere: Vec<PacketId>,
    /// The publishes that origins still owe the session. `held` has the messages that wait for that. Both exist only
    /// after the session has moved, so they are stored here.
    coverage: Option<PendingReplaysState>,
    held: Vec<PortableQueued>,
}

/// How a session has a message. The message itself is stored once for all sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedQueued {
    qos: QoS,
    retain: bool,
    identifiers: Vec<NonZeroU32>,
    /// The shared subscription through which the message came.
    share: Option<SubscriptionFilter>,
}

/// The state of a session's copy on disk.
#[derive(Debug, Default)]
pub struct SavedMessages {
    progress: Option<MessageProgress>,
    /// The highest number given.
    last: u64,
}

/// The changes that bring the copy on disk up to date.
#[derive(Debug, Default)]
pub struct Difference {
    /// The new progress. `None` if it has not changed.
    pub progress: Option<MessageProgress>,
    /// Messages that are not on disk yet, by number.
    pub added: Vec<(u64, QueuedMessage)>,
    /// Numbers of messages that are no longer needed on disk. Some of these were never there.
    pub removed: Vec<u64>,
}

impl MessageProgress {
    /// Returns the numbers of the messages in flight.
    fn in_flight(&self) -> impl Iterator<Item = u64> {
        self.window.iter().filter_map(|entry| entry.published().copied())
    }
}

impl SavedQueued {
    /// Returns how a session has this message.
    pub fn of(queued: &QueuedMessage) -> SavedQueued {
        SavedQueued {
            qos: queued.qos,
            retain: queued.retain,
            identifiers: queued.identifiers().to_vec(),
            share: queued.token.as_ref().map(|token| (**token.share()).clone()),
        }
    }

    /// Returns the message as the session had it under this number. Returns `None` if no session can have it like this.
    pub fn into_queued(self, number: u64, message: Arc<Message>) -> Option<QueuedMessage> {
        if self.qos == QoS::AtMostOnce {
            return None; // It would never be acknowledged.
        }
        let token = self.share.map(|share| Arc::new(DeliveryToken::local(Arc::new(share))));
        let queued = QueuedMessage::new(message, self.qos, self.retain, &self.identifiers);
        Some(queued.with_token(token.as_ref()).saved_as(number))
    }
}

impl SavedMessages {
    /// Returns the numbers of all messages that may be on disk.
    pub fn numbers(&self) -> impl Iterator<Item = u64> {
        let saved = self.progress.iter();
        saved.flat_map(|progress| progress.in_flight().chain(progress.queue_from..=self.last))
    }
}

impl Session {
    /// Returns everything that the disk has of the session, for another node that has nothing of it. Call this after
    /// [`Session::save`] and under the same lock.
    pub fn saved(&self, saved: &SavedMessages) -> Difference {
        let all = self.kept().filter(|queued| queued.saved > 0);
        let kept = all.filter(|queued| !queued.token.as_ref().is_some_and(|token| token.has_copy()));
        Difference {
            progress: saved.progress.clone(),
            added: kept.map(|queued| (queued.saved, queued.clone())).collect(),
            removed: Vec::new(),
        }
    }

    /// Returns the session as a disk would have it, with its messages and their numbers. The session does not change.
    pub fn snapshot(&self, now: Instant) -> (MessageProgress, Vec<(u64, QueuedMessage)>) {
        let messages: Vec<_> = (1..).zip(self.kept().cloned()).collect();
        let mut numbers = 1..;
        let queue_from = (messages.len() - self.queue.len() + 1) as u64;
        (self.progress(|_| numbers.next().unwrap_or_default(), queue_from, now), messages)
    }

    /// Returns how far the session is with its messages. `number` returns the number of each message in flight.
    fn progress(
        &self,
        mut number: impl FnMut(&QueuedMessage) -> u64,
        queue_from: u64,
        now: Instant,
    ) -> MessageProgress {
        let mut unreleased = self.received();
        if !self.acks.is_empty() {
            let unconfirmed: HashSet<PacketId> = self.acks.unconfirmed().collect();
            unreleased.retain(|packet_id| !unconfirmed.contains(packet_id));
        }
        let (first, entries) = self.window.ring();
        MessageProgress {
            first,
            window: entries.map(|entry| entry.as_ref().map(|queued| Some(number(queued)))).collect(),
            queue_from,
            unreleased,
            unreleased_elsewhere: self.unreleased_elsewhere().collect(),
            coverage: self.saved_pending_replays(),
            held: self.held_directly().map(|queued| PortableQueued::of(queued, now)).collect(),
        }
    }

    /// Compares the session with its copy on disk. Returns the difference, and treats it as written.
    pub fn save(&mut self, saved: &mut SavedMessages, now: Instant) -> Difference {
        let mut difference = Difference::default();
        let waiting = self.queue.if_allocated().into_iter().flat_map(Queue::unsaved_mut);
        for queued in self.window.published_mut().chain(waiting).filter(|it| it.saved == 0) {
            saved.last += 1;
            queued.saved = saved.last;
            // A message with a copy elsewhere is not stored. If this node is lost, the node that has a copy of the
            // message gives it to another member.
            if !queued.token.as_ref().is_some_and(|token| token.has_copy()) {
                difference.added.push((queued.saved, queued.clone()));
            }
        }
        let queue_from = self.queue.iter().next().map_or(saved.last + 1, |queued| queued.saved);
        let progress = self.progress(|queued| queued.saved, queue_from, now);
        difference.removed = self.queue.if_allocated().map(Queue::take_removed).unwrap_or_default();
        if saved.progress.as_ref() != Some(&progress) {
            // Numbers rise from the front of the window to the end of the queue.
            let in_flight: Vec<u64> = progress.in_flight().collect();
            let is_gone = |number: &u64| in_flight.binary_search(number).is_err();
            if let Some(former) = &saved.progress {
                let waited = former.queue_from..progress.queue_from;
                difference.removed.extend(former.in_flight().chain(waited).filter(is_gone));
            }
            difference.progress = Some(progress.clone());
            saved.progress = Some(progress);
        }
        difference
    }

    /// Creates a session without a connection from its state on disk. Messages that are missing in `messages` count as
    /// acknowledged.
    ///
    /// # Errors
    /// The state is not one that a session can have.
    pub fn restore(
        progress: MessageProgress,
        mut messages: BTreeMap<u64, QueuedMessage>,
        limits: Arc<SessionLimits>,
        now: Instant,
    ) -> Result<(Session, SavedMessages), InvalidState> {
        let last = messages.last_key_value().map_or(0, |(last, _)| *last).max(progress.queue_from - 1);
        let waiting = messages.split_off(&progress.queue_from);
        let entries = progress.window.iter().map(|entry| entry.map(|number| messages.remove(&number)));
        let mut session = Session {
            window: Window::restore(progress.first, entries.collect()).ok_or(InvalidState)?,
            queue: waiting.into_values().collect(),
            in_doubt: progress.unreleased.iter().copied().collect(),
            ..Session::new(limits)
        };
        session.release_elsewhere(progress.unreleased_elsewhere.clone());
        let accept = |token: PortableToken| DeliveryToken::local(Arc::new(token.share));
        // Messages that have expired are left out.
        let held = progress.held.iter().filter_map(|held| held.clone().into_queued(&accept, now));
        session.restore_pending_replays(progress.coverage.clone(), held.collect());
        Ok((session, SavedMessages { progress: Some(progress), last }))
    }
}
