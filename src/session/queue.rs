//! Messages that cannot be sent yet, because the client is disconnected, slow, or has too many unacknowledged messages.

use std::ops::Deref;
use std::time::{Duration, Instant};

use rumormq_machine::sparse::ConstDefault;
use rumormq_mqtt::message::QueuedMessage;
use rumormq_storage::backlog::{Backlog, BacklogLoadShare, MessageEvent, Obsolescence};

use super::priority::QueueOrder;

/// How often a full queue is searched for expired messages.
const EXPIRED_MESSAGE_PURGE_EVERY: Duration = Duration::from_secs(1);

/// The messages in the order of their arrival. The session limits their number, and [chooses](super::priority) the next one.
#[derive(Debug, Default)]
pub struct SessionQueue {
    pub(super) backlog: Backlog<QueuedMessage>,
    /// Set while the client is connected and has runs.
    pub(super) fetcher: Option<BacklogLoadShare>,
    pub(super) order: QueueOrder,
    purged_at: Option<Instant>,
    /// The numbers of messages that were removed or sealed, but not from the front.
    removed: Vec<u64>,
    /// Whether a stored copy of the session needs these numbers.
    notes_removed: bool,
}

impl ConstDefault for SessionQueue {
    const EMPTY: &'static SessionQueue = &SessionQueue {
        backlog: Backlog::new(),
        fetcher: None,
        order: QueueOrder::NEW,
        purged_at: None,
        removed: Vec::new(),
        notes_removed: false,
    };
}

impl Deref for SessionQueue {
    type Target = Backlog<QueuedMessage>;

    #[inline]
    fn deref(&self) -> &Backlog<QueuedMessage> {
        &self.backlog
    }
}

impl FromIterator<QueuedMessage> for SessionQueue {
    fn from_iter<I: IntoIterator<Item = QueuedMessage>>(messages: I) -> SessionQueue {
        let mut queue = SessionQueue::stored(Backlog::new());
        messages.into_iter().for_each(|message| queue.push(message));
        queue
    }
}

impl SessionQueue {
    /// Creates the queue of a session whose stored copy has these messages.
    pub fn stored(backlog: Backlog<QueuedMessage>) -> SessionQueue {
        SessionQueue { backlog, notes_removed: true, ..SessionQueue::default() }
    }

    /// Appends a message.
    pub fn push(&mut self, message: QueuedMessage) {
        self.backlog.push(message);
    }

    /// Returns the messages that are in memory, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &QueuedMessage> {
        self.backlog.loose().iter()
    }

    /// Returns the messages in memory that have no number, or a higher one than `last`.
    pub fn messages_after_number_mut(&mut self, last: u64) -> impl Iterator<Item = &mut QueuedMessage> {
        self.backlog.in_memory_entries_mut(self.backlog.index_of(last.saturating_add(1)))
    }

    /// Takes the numbers of messages that were removed or sealed, but not from the front.
    pub fn take_removed(&mut self) -> Vec<u64> {
        self.notes_removed = true;
        std::mem::take(&mut self.removed)
    }

    /// Notes that messages are not in the queue by themselves any more.
    pub fn note_removed<'a>(&mut self, messages: impl IntoIterator<Item = &'a QueuedMessage>) {
        if self.notes_removed {
            self.removed.extend(messages.into_iter().map(|queued| queued.saved).filter(|number| *number > 0));
        }
    }

    /// Removes the messages in memory for which `take` returns `true`. Returns them in order.
    pub fn take_if(&mut self, take: impl FnMut(&QueuedMessage) -> bool) -> Vec<QueuedMessage> {
        let taken = self.backlog.take_if(take);
        self.note_removed(&taken);
        taken
    }

    /// Drops expired messages, which must not be delivered [MQTT-3.3.2-5]. Returns their number. Searches at most once
    /// a second.
    pub fn purge_expired(&mut self, now: Instant) -> u64 {
        if self
            .purged_at
            .is_some_and(|last| now.saturating_duration_since(last) < EXPIRED_MESSAGE_PURGE_EVERY)
        {
            return 0;
        }
        self.purged_at = Some(now);
        let expired = self.take_if(|queued| queued.message.is_expired(now));
        for queued in &expired {
            MessageEvent::obsolete(Obsolescence::Expired, || queued.message.publish);
            queued.consume();
        }
        expired.len() as u64
    }

    /// Removes and returns the oldest message, unless that has to be loaded first.
    #[inline]
    pub fn pop_front(&mut self) -> Option<QueuedMessage> {
        let oldest = self.backlog.pop()?;
        self.order.passed = self.order.passed.max(oldest.saved);
        if self.backlog.is_empty() {
            self.order.newest = None;
        }
        Some(oldest)
    }

    /// See [`Backlog::remove`].
    pub fn remove(&mut self, number: u64) -> Option<Option<QueuedMessage>> {
        self.backlog.remove(number).inspect(|removed| self.note_removed(removed))
    }
}
