//! Keeps the stored [image](super::image) of a session up to date.
//!
//! A message that arrives and is acknowledged between two saves never gets a number. So the cost of a save depends only
//! on the number of changes and of messages in flight.

use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Instant;

use serde::{Deserialize, Serialize};

use super::Session;
use super::image::{MessageImage, MessageProgress};
use super::queue::Queue;
use crate::codec::packet::QoS;
use crate::message::{DeliveryToken, Message, QueuedMessage};
use crate::topic::SubscriptionFilter;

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
    /// The highest number that was written.
    last: u64,
    /// The numbers of messages on disk that belong to a holding which has been replaced.
    replaced: Vec<u64>,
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
    /// Describes an image that was read from the disk.
    pub fn of(image: &MessageImage) -> SavedMessages {
        SavedMessages { progress: Some(image.progress.clone()), last: image.last(), replaced: Vec::new() }
    }

    /// Returns the progress that was last written.
    pub fn progress(&self) -> Option<&MessageProgress> {
        self.progress.as_ref()
    }

    /// Notes that another holding has replaced the session. It is written as a whole.
    pub fn begin_anew(&mut self) {
        *self = SavedMessages { replaced: self.numbers().collect(), ..SavedMessages::default() };
    }

    /// Returns the numbers of all messages that may be on disk.
    pub fn numbers(&self) -> impl Iterator<Item = u64> {
        let saved = self.progress.iter();
        saved
            .flat_map(|progress| progress.in_flight().chain(progress.queue_from..=self.last))
            .chain(self.replaced.iter().copied())
    }
}

impl Session {
    /// Returns everything that the disk has of the session, for another node that has nothing of it. Call this after
    /// [`Session::save`] and under the same lock.
    pub fn saved(&self, saved: &SavedMessages) -> Difference {
        let kept = self.kept().filter(|queued| queued.saved > 0);
        Difference {
            progress: saved.progress.clone(),
            added: kept.map(|queued| (queued.saved, queued.clone())).collect(),
            removed: Vec::new(),
        }
    }

    /// Gives each message a number, which it keeps on disks, in copies and on other nodes. Returns the highest number
    /// so far.
    pub fn number_messages(&mut self) -> u64 {
        let waiting = self.queue.if_allocated().into_iter().flat_map(|queue| queue.after_mut(u64::MAX));
        for queued in self.window.published_mut().chain(waiting).filter(|it| it.saved == 0) {
            self.numbered += 1;
            queued.saved = self.numbered;
        }
        self.numbered
    }

    /// Removes the queued messages with these numbers, which are sorted.
    pub fn remove_numbers(&mut self, numbers: &[u64]) {
        self.take_queued_if(|queued| numbers.binary_search(&queued.saved).is_ok());
    }

    /// Notes that the numbers up to this one have been given.
    pub fn skip_numbers(&mut self, last: u64) {
        self.numbered = self.numbered.max(last);
    }

    /// Compares the session with its copy on disk. Returns the difference, and treats it as written.
    pub fn save(&mut self, saved: &mut SavedMessages, now: Instant) -> Difference {
        let mut difference = Difference::default();
        self.number_messages();
        let last = std::mem::replace(&mut saved.last, self.numbered);
        let waiting = self.queue.if_allocated().into_iter().flat_map(|queue| queue.after_mut(last));
        for queued in self.window.published_mut().chain(waiting).filter(|it| it.saved > last) {
            difference.added.push((queued.saved, queued.clone()));
        }
        let queue_from = self.queue.iter().next().map_or(saved.last + 1, |queued| queued.saved);
        let progress = self.progress(|queued| queued.saved, queue_from, now);
        difference.removed = self.queue.if_allocated().map(Queue::take_removed).unwrap_or_default();
        difference.removed.append(&mut saved.replaced);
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

    /// Notes that the session comes from a disk, which may have missed the last PUBRELs of its client.
    pub fn doubt_unreleased(&mut self) {
        let mut in_doubt: Vec<_> = self.unreleased.drain().collect();
        in_doubt.sort_unstable();
        self.in_doubt = in_doubt.into_iter().collect();
    }
}
