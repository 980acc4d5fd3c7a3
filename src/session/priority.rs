//! The order in which queued messages leave: urgent ones go first, and newer `latest_only` ones replace older ones.
//!
//! A message keeps its number in either case. So the stored queue, its replica and its merges know of neither.

use std::hash::Hash;
use std::sync::Arc;

use rumormq_mqtt::message::QueuedMessage;
use rumormq_storage::backlog::{
    LatestOnlyMessage, LatestOnlyTopics, MessageEvent, NewestMessages, Obsolescence,
};

use super::Session;
use super::queue::SessionQueue;

/// After so many urgent messages in a row, an ordinary one gets its turn.
const URGENT_MESSAGES_IN_A_ROW_MAX: u8 = 4;

/// The progress of a queue with urgent or `latest_only` messages.
#[derive(Debug)]
pub(super) struct QueueOrder {
    /// No urgent message with a lower number waits.
    urgent_from: u64,
    /// Whether the urgent message at `urgent_from` has to be loaded.
    awaits_urgent: bool,
    urgent_in_a_row: u8,
    /// The number of the last message that has left from the front.
    pub passed: u64,
    pub newest: Option<Box<NewestMessages>>,
}

/// Says that a message is of a `latest_only` topic.
#[derive(Clone, Copy, Debug)]
pub struct LatestOnly<'a> {
    /// The topics of which only the latest message waits.
    pub setting: &'a Arc<LatestOnlyTopics>,
    /// See [`LatestOnlyMessage::is_local`].
    pub is_local: bool,
}

impl QueueOrder {
    pub const NEW: QueueOrder =
        QueueOrder { urgent_from: 0, awaits_urgent: false, urgent_in_a_row: 0, passed: 0, newest: None };

    /// Returns the number of the urgent message that has to be loaded.
    pub fn awaited_urgent(&self) -> Option<u64> {
        self.awaits_urgent.then_some(self.urgent_from)
    }
}

impl Default for QueueOrder {
    fn default() -> QueueOrder {
        QueueOrder::NEW
    }
}

impl Session {
    /// Returns whether messages wait for a client that is connected.
    pub fn has_queue_to_send(&self) -> bool {
        self.negotiated.is_some() && !self.queue.is_empty()
    }

    /// Removes and returns the next message, unless that has to be loaded first.
    #[inline]
    pub(super) fn pop_next(&mut self) -> Option<QueuedMessage> {
        let queue = self.queue.if_allocated()?;
        queue.order.awaits_urgent = false;
        match queue.may_have_urgent(queue.order.urgent_from) {
            true => self.pop_urgent_first(),
            false => queue.pop_front(),
        }
    }

    #[cold]
    fn pop_urgent_first(&mut self) -> Option<QueuedMessage> {
        let queue = self.queue.if_allocated()?;
        let mut next = queue.backlog.next_urgent(queue.order.urgent_from);
        if next == Some(u64::MAX) {
            self.number_messages();
            let queue = self.queue.allocate();
            next = queue.backlog.next_urgent(queue.order.urgent_from);
        }
        let queue = self.queue.allocate();
        let Some(number) = next else {
            queue.backlog.unload_beyond_gap(0);
            return queue.pop_front();
        };
        queue.order.urgent_from = number;
        if queue.order.urgent_in_a_row >= URGENT_MESSAGES_IN_A_ROW_MAX
            && let Some(oldest) = queue.pop_front()
        {
            queue.order.urgent_in_a_row = 0;
            return Some(oldest);
        }
        if queue.entry(number).is_none() {
            queue.order.awaits_urgent = true;
            queue.backlog.unload_beyond_gap(0);
            return None;
        }
        queue.order.urgent_in_a_row = queue.order.urgent_in_a_row.saturating_add(1);
        match queue.first_number() == Some(number) {
            true => queue.pop_front(),
            false => queue.remove(number).flatten(),
        }
    }

    /// Removes the waiting messages that `new` replaces. Returns `new` with its number, to be appended.
    #[cold]
    pub(super) fn replace_older(&mut self, new: QueuedMessage, latest: LatestOnly<'_>) -> QueuedMessage {
        self.numbered = self.number_messages() + 1;
        let (new, queue) = (new.saved_as(self.numbered), self.queue.allocate());
        let mut older = Vec::new();
        let mut newest = queue.order.newest.take().unwrap_or_else(|| {
            // The session was stored, moved or packed, or the setting is new.
            let mut newest = NewestMessages::new(latest.setting.clone(), new.saved);
            let known = queue.iter().filter(|it| latest.setting.filters.matches(it.message.topic()));
            for waiting in known.filter_map(|it| as_latest_only(it, false)) {
                older.extend(newest.handle_queued(waiting, queue.order.passed));
            }
            Box::new(newest)
        });
        if let Some(new) = as_latest_only(&new, latest.is_local) {
            older.extend(newest.handle_queued(new, queue.order.passed));
        }
        older.iter().for_each(|number| queue.backlog.note_obsolete(*number, Obsolescence::Replaced));
        newest.count_replaced(older.into_iter().filter_map(|number| queue.remove(number)).count() as u64);
        queue.order.newest = Some(newest);
        new
    }
}

impl SessionQueue {
    /// Returns whether a message has come from a run, and a newer one of its `latest_only` topic waits. Counts it then.
    #[inline]
    pub(super) fn skips_as_replaced(&self, queued: &QueuedMessage) -> bool {
        let Some(newest) = self.order.newest.as_ref().filter(|_| queued.is_loaded) else { return false };
        let is_replaced = as_latest_only(queued, false).is_some_and(|it| newest.replaces_unknown(it));
        newest.count_replaced(is_replaced.into());
        MessageEvent::obsolete(Obsolescence::Replaced, || queued.message.publish.filter(|_| is_replaced));
        is_replaced
    }
}

/// Returns `None` for all but the publishes to plain subscriptions: jobs, records and the messages of groups are never replaced.
fn as_latest_only(queued: &QueuedMessage, is_local: bool) -> Option<LatestOnlyMessage<impl Hash>> {
    let origin = queued.message.publish.filter(|_| queued.token.is_none())?.origin;
    let key = (queued.message.topic(), queued.message.retain, queued.identifiers());
    Some(LatestOnlyMessage { key, origin, number: queued.saved, is_local })
}
