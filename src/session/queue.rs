//! Messages that cannot be sent yet, because the client is disconnected, slow, or has too many unacknowledged messages.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::message::QueuedMessage;
use crate::sparse::Empty;

/// How often a full queue is searched for expired messages.
const PURGE_INTERVAL: Duration = Duration::from_secs(1);

/// A first-in, first-out queue. The session limits its size.
#[derive(Debug, Default)]
pub struct Queue {
    messages: VecDeque<QueuedMessage>,
    bytes: usize,
    purged_at: Option<Instant>,
    /// The numbers on disk of messages that were removed, but not from the front.
    removed: Vec<u64>,
}

impl Empty for Queue {
    const EMPTY: &'static Queue =
        &Queue { messages: VecDeque::new(), bytes: 0, purged_at: None, removed: Vec::new() };
}

impl FromIterator<QueuedMessage> for Queue {
    fn from_iter<I: IntoIterator<Item = QueuedMessage>>(messages: I) -> Queue {
        let mut queue = Queue::default();
        messages.into_iter().for_each(|message| queue.push(message));
        queue
    }
}

impl Queue {
    /// Returns the number of messages.
    pub fn len(&self) -> usize {
        self.messages.len()
    }

    /// Returns whether the queue is empty.
    pub fn is_empty(&self) -> bool {
        self.messages.is_empty()
    }

    /// Returns the size of the messages in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Appends a message.
    pub fn push(&mut self, message: QueuedMessage) {
        self.bytes += message.size();
        self.messages.push_back(message);
    }

    /// Returns the messages, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &QueuedMessage> {
        self.messages.iter()
    }

    /// Returns the messages at the end that have no number, or a higher one than `last`.
    pub fn after_mut(&mut self, last: u64) -> impl Iterator<Item = &mut QueuedMessage> {
        let unsaved = self.messages.iter().rev().take_while(|it| !(1..=last).contains(&it.saved)).count();
        self.messages.range_mut(self.messages.len() - unsaved..)
    }

    /// Takes the numbers on disk of messages that were removed, but not from the front.
    pub fn take_removed(&mut self) -> Vec<u64> {
        std::mem::take(&mut self.removed)
    }

    /// Removes the messages for which `take` returns `true`. Returns them in order.
    pub fn take_if(&mut self, mut take: impl FnMut(&QueuedMessage) -> bool) -> Vec<QueuedMessage> {
        let (taken, left): (Vec<_>, Vec<_>) =
            std::mem::take(&mut self.messages).into_iter().partition(|queued| take(queued));
        self.messages = left.into();
        self.bytes = self.messages.iter().map(QueuedMessage::size).sum();
        self.removed.extend(taken.iter().map(|queued| queued.saved).filter(|number| *number > 0));
        taken
    }

    /// Returns all messages, oldest first.
    pub fn into_messages(self) -> VecDeque<QueuedMessage> {
        self.messages
    }

    /// Drops expired messages, which must not be delivered [MQTT-3.3.2-5]. Returns their number. Searches at most once
    /// a second.
    pub fn purge_expired(&mut self, now: Instant) -> u64 {
        if self.purged_at.is_some_and(|last| now.saturating_duration_since(last) < PURGE_INTERVAL) {
            return 0;
        }
        self.purged_at = Some(now);
        let before = self.messages.len();
        let removed = &mut self.removed;
        self.messages.retain(|queued| {
            let expired = queued.message.is_expired(now);
            if expired {
                queued.consume();
                removed.extend((queued.saved > 0).then_some(queued.saved));
            }
            !expired
        });
        self.bytes = self.messages.iter().map(QueuedMessage::size).sum();
        (before - self.messages.len()) as u64
    }

    /// Removes and returns the oldest message. Expired ones are dropped, and counted in `expired` [MQTT-3.3.2-5].
    pub fn pop(&mut self, now: Instant, expired: &mut u64) -> Option<QueuedMessage> {
        loop {
            let message = self.messages.pop_front()?;
            self.bytes -= message.size();
            if self.messages.is_empty() && self.messages.capacity() > 64 {
                self.messages = VecDeque::new();
            }
            if message.message.is_expired(now) {
                *expired += 1;
                message.consume();
                continue;
            }
            return Some(message);
        }
    }
}
