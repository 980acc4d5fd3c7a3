//! Keeps the stored [image](super::image) of a session up to date.
//!
//! A message that arrives and is acknowledged between two saves never gets a number. So the cost of a save depends only
//! on the number of changes and of messages in flight.

use std::collections::BTreeSet;
use std::num::NonZeroU32;
use std::sync::Arc;

use rumormq_mqtt::codec::packet::{PacketId, QoS};
use rumormq_mqtt::message::{DeliveryToken, Message, QueuedMessage};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::{MessageRun, MessageRunChanges, SavedMessageRuns};
use serde::{Deserialize, Serialize};

use super::Session;
use super::ack_ring::AckSlot;
use super::image::{SessionDeliveryProgress, SessionProtocolSnapshot};
use super::queue::SessionQueue;
use super::window::InFlightWindow;

/// How a session has a message. The message itself is stored once for all sessions.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SavedQueueEntry {
    qos: QoS,
    retain: bool,
    identifiers: Vec<NonZeroU32>,
    /// The shared subscription through which the message came.
    share: Option<SubscriptionFilter>,
}

/// The state of a session's copy on disk.
#[derive(Debug, Default)]
pub struct SavedSessionState {
    progress: Option<SessionDeliveryProgress>,
    /// The highest number that was written.
    last: u64,
    /// The numbers of the messages that are stored by themselves.
    singles: BTreeSet<u64>,
    /// Those of a holding which has been replaced.
    replaced: Vec<u64>,
    runs: SavedMessageRuns,
}

/// The changes that bring the copy on disk up to date.
#[derive(Debug, Default)]
pub struct SessionDiff {
    /// The new progress. `None` if it has not changed.
    pub progress: Option<SessionDeliveryProgress>,
    /// Messages that are not on disk yet, by number.
    pub added: Vec<(u64, QueuedMessage)>,
    /// Numbers of messages that are no longer needed on disk by themselves. They are removed before others are added.
    pub removed: Vec<u64>,
    /// The changes of the runs.
    pub runs: MessageRunChanges,
}

impl SessionDeliveryProgress {
    /// Returns the packet identifier with which a session continues from here.
    pub fn next_id(&self) -> PacketId {
        InFlightWindow::id_after(self.first, self.window.len())
    }

    /// Returns the numbers of the messages in flight.
    fn in_flight(&self) -> impl Iterator<Item = u64> {
        self.window.iter().filter_map(|entry| entry.published().copied())
    }
}

impl SavedQueueEntry {
    /// Returns how a session has this message.
    pub fn of(queued: &QueuedMessage) -> SavedQueueEntry {
        SavedQueueEntry {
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

impl SavedSessionState {
    /// Describes an image that was read from the disk.
    pub fn of(image: &SessionProtocolSnapshot) -> SavedSessionState {
        SavedSessionState {
            progress: Some(image.progress.clone()),
            last: image.last(),
            singles: image.messages.keys().copied().collect(),
            replaced: Vec::new(),
            runs: SavedMessageRuns::of(&image.runs),
        }
    }

    /// Returns whether the stored messages are those of this queue.
    pub(super) fn matches_queue(&self, queue: &SessionQueue) -> bool {
        self.replaced.is_empty()
            && self.singles.iter().copied().eq(queue.iter().map(|queued| queued.saved))
            && self.runs().eq(queue.runs())
    }

    /// Returns the part that does not follow from a queue which it [describes](SavedSessionState::matches_queue).
    pub(super) fn into_progress(self) -> (Option<SessionDeliveryProgress>, u64) {
        (self.progress, self.last)
    }

    /// Reverses [`SavedSessionState::into_progress`].
    pub(super) fn of_queue(
        (progress, last): (Option<SessionDeliveryProgress>, u64),
        queue: &SessionQueue,
    ) -> SavedSessionState {
        let singles = queue.iter().map(|queued| queued.saved).collect();
        SavedSessionState {
            progress,
            last,
            singles,
            replaced: Vec::new(),
            runs: SavedMessageRuns::of(queue.runs()),
        }
    }

    /// Returns the progress that was last written.
    pub fn progress(&self) -> Option<&SessionDeliveryProgress> {
        self.progress.as_ref()
    }

    /// Notes that another holding has replaced the session. It is written as a whole.
    pub fn begin_anew(&mut self) {
        self.replaced.extend(std::mem::take(&mut self.singles));
        (self.progress, self.last) = (None, 0);
        self.runs.begin_anew();
    }

    /// Returns the numbers of all messages that are stored by themselves.
    pub fn numbers(&self) -> impl Iterator<Item = u64> {
        self.singles.iter().chain(&self.replaced).copied()
    }

    /// Returns the stored runs.
    pub fn runs(&self) -> impl Iterator<Item = &MessageRun> {
        self.runs.iter()
    }
}

impl Session {
    /// Returns everything that the disk has of the session, for another node that has nothing of it. Call this after
    /// [`Session::save`] and under the same lock.
    pub fn saved(&self, saved: &SavedSessionState) -> SessionDiff {
        let kept = self.messages_outside_runs().filter(|queued| queued.saved > 0 && !queued.is_leased());
        SessionDiff {
            progress: saved.progress.clone(),
            added: kept.map(|queued| (queued.saved, queued.clone())).collect(),
            removed: Vec::new(),
            runs: MessageRunChanges { added: saved.runs().cloned().collect(), removed: Vec::new() },
        }
    }

    /// Gives each message a number, which it keeps on disks, in replicas and on other nodes. Returns the highest number
    /// so far.
    pub fn number_messages(&mut self) -> u64 {
        let waiting = self
            .queue
            .if_allocated()
            .into_iter()
            .flat_map(|queue| queue.messages_after_number_mut(u64::MAX - 1));
        for queued in self.window.unacknowledged_messages_mut().chain(waiting).filter(|it| it.saved == 0) {
            self.numbered += 1;
            queued.saved = self.numbered;
        }
        self.numbered
    }

    /// Removes the queued messages with these numbers, which are sorted.
    pub fn remove_queued_by_number(&mut self, numbers: &[u64]) {
        self.take_queued_if(|queued| numbers.binary_search(&queued.saved).is_ok());
    }

    /// Notes that the numbers up to this one have been given.
    pub fn mark_numbers_used_up_to(&mut self, last: u64) {
        self.numbered = self.numbered.max(last);
    }

    /// Compares the session with its copy on disk. Returns the difference, and treats it as written.
    pub fn save(&mut self, saved: &mut SavedSessionState) -> SessionDiff {
        self.number_messages();
        self.has_sent_exactly_once = false;
        self.save_numbered(saved)
    }

    /// Like [`Session::save`], as if the messages without a number had not arrived yet. Check
    /// [`Session::may_save_without_new`] before.
    pub fn save_numbered(&mut self, saved: &mut SavedSessionState) -> SessionDiff {
        let last = std::mem::replace(&mut saved.last, self.numbered);
        let mut progress =
            self.progress(|queued| queued.saved, self.oldest_queued_number().unwrap_or(saved.last + 1));
        let numbered = progress.window.iter().take_while(|entry| entry.published() != Some(&0)).count();
        progress.window.truncate(numbered);
        let mut removed = self.queue.if_allocated().map(SessionQueue::take_removed).unwrap_or_default();
        let is_changed = saved.progress.as_ref() != Some(&progress);
        if is_changed || !removed.is_empty() {
            let mut in_flight: Vec<u64> = progress.in_flight().collect();
            in_flight.sort_unstable();
            // An urgent message in flight may have a higher number than those that wait.
            let former = saved.progress.replace(progress.clone());
            removed.extend(
                former
                    .iter()
                    .flat_map(SessionDeliveryProgress::in_flight)
                    .filter(|it| *it >= progress.queue_from),
            );
            removed.retain(|it| in_flight.binary_search(it).is_err());
            removed.extend(
                saved.singles.range(..progress.queue_from).filter(|it| in_flight.binary_search(it).is_err()),
            );
        }
        removed.retain(|number| saved.singles.remove(number));
        removed.append(&mut saved.replaced);
        let sent = self.window.unacknowledged_messages_mut().filter_map(|queued| {
            (std::mem::take(&mut queued.is_loaded) || queued.saved > last).then_some(queued)
        });
        let waiting =
            self.queue.if_allocated().into_iter().flat_map(|queue| queue.messages_after_number_mut(last));
        let added =
            sent.chain(waiting.take_while(|queued| queued.saved > 0).filter(|queued| !queued.is_loaded));
        let added: Vec<_> =
            added.filter(|it| !it.is_leased()).map(|queued| (queued.saved, queued.clone())).collect();
        saved.singles.extend(added.iter().map(|(number, _)| number));
        SessionDiff {
            progress: is_changed.then_some(progress),
            added,
            removed,
            runs: saved.runs.update(&self.queue),
        }
    }

    /// Returns the messages of shared subscriptions that have come since the last call, for a session that is not stored.
    pub fn new_shared_messages(
        &mut self,
        saved: &mut SavedSessionState,
    ) -> impl Iterator<Item = &mut QueuedMessage> {
        let last = std::mem::replace(&mut saved.last, self.number_messages());
        let waiting = self
            .queue
            .if_allocated()
            .into_iter()
            .flat_map(move |queue| queue.messages_after_number_mut(last));
        self.window
            .unacknowledged_messages_mut()
            .chain(waiting)
            .filter(move |it| it.saved > last && it.token.is_some() && !it.is_leased())
    }

    /// Returns whether new messages leave no trace in the session's other stored state, so that a save may leave them out.
    /// The names that it notes for a merge are not stored.
    #[inline]
    pub fn may_save_without_new(&self) -> bool {
        self.elsewhere.as_ref().is_none_or(|elsewhere| elsewhere.has_only_seen_publishes())
    }

    /// Returns whether a message has no number yet.
    pub fn has_unnumbered(&self) -> bool {
        self.sent().chain(self.queue.loose().back()).any(|queued| queued.saved == 0)
    }

    /// Returns how many deliveries have ended in order, and how many will have when the newest one has. Both numbers
    /// wrap. The second is never reached too early, unless messages are put in front of others.
    #[inline]
    pub fn ended_and_target_deliveries(&self) -> (u32, u32) {
        let (ended, sent) = self.window.counts();
        (ended, sent.wrapping_add(self.queue.len() as u32))
    }

    /// Returns the packet identifier after the last one that was used.
    #[inline]
    pub fn next_id(&self) -> PacketId {
        self.window.next_id()
    }

    /// Returns whether packet identifiers are still to be left out.
    pub fn has_packet_id_skip_pending(&self) -> bool {
        self.window.has_id_skip_pending()
    }

    /// Returns whether the session has sent a waiting message of QoS 2, or an answer has become due, since the last call or save.
    #[inline]
    pub fn take_qos2_progress_flag(&mut self) -> bool {
        std::mem::take(&mut self.has_sent_exactly_once)
    }

    /// Notes that a QoS 2 publish is stored for the nodes that it waits for. So its packet identifier is stored, too.
    pub fn note_publish_stored(&mut self, slot: AckSlot) {
        self.acks.allocate().note_stored(slot);
    }

    /// Sends none of the acknowledgements that wait, because their publishes could not be stored.
    pub fn withdraw_acknowledgements(&mut self) {
        self.acks.allocate().forget_connection();
    }

    /// Notes that the session comes from a disk, which may have missed the last PUBRELs of its client.
    pub fn mark_pubrels_possibly_missed(&mut self) {
        let mut in_doubt: Vec<_> = self.unreleased.drain().collect();
        in_doubt.sort_unstable();
        self.in_doubt = in_doubt.into_iter().collect();
    }

    /// Forgets the packet identifiers of the QoS 2 messages that were received and not released. Returns whether there were any.
    pub fn forget_received(&mut self) -> bool {
        let had_any = !self.unreleased.is_empty() || !self.in_doubt.is_empty();
        (self.unreleased, self.in_doubt) = Default::default();
        had_any
    }
}
