//! A session without a connection and without an open exchange, in little memory.

use std::sync::Arc;

use rumormq_mqtt::message::QueuedMessage;
use rumormq_storage::backlog::{Backlog, BlockStore, PackedBacklog};
use serde::{Deserialize, Serialize};

use super::frames::PublishFrames;
use super::image::SessionDeliveryProgress;
use super::queue::SessionQueue;
use super::saved::SavedSessionState;
use super::window::InFlightWindow;
use super::{DeliveryOptions, SentPacketCounts, Session, SessionLimits};

/// The queue of a packed session. It takes messages without the rest of the session.
#[derive(Debug)]
pub struct PackedSessionQueue {
    limits: Arc<SessionLimits>,
    backlog: Option<Box<PackedBacklog<QueuedMessage>>>,
}

/// The rest of a packed session, and of its stored copy.
#[derive(Debug, Serialize, Deserialize)]
pub struct PackedSessionProgress {
    ids: [u16; 3],
    numbered: u64,
    saved: (Option<SessionDeliveryProgress>, u64),
    /// Whether the session [notes its publishes](Session::start_tracking_publish_ids).
    pub has_notes: bool,
}

impl Session {
    /// Returns whether [`Session::pack`] would lose nothing: the session is only a short queue, which is stored.
    pub fn may_pack(&self, saved: &SavedSessionState) -> bool {
        let Session {
            negotiated: None,
            aliases: None,
            expired: 0,
            is_transient: false,
            acks,
            unreleased,
            in_doubt,
            window,
            queue,
            sent,
            // The next connection sets these.
            outbox: _,
            resend: _,
            mountpoint: _,
            copies: _,
            has_sent_exactly_once: _,
            // These are packed.
            elsewhere: _,
            numbered: _,
            limits: _,
        } = self
        else {
            return false;
        };
        acks.is_empty()
            && unreleased.is_empty()
            && in_doubt.is_empty()
            && window.len() == 0
            && *sent == SentPacketCounts::default()
            && queue.may_pack()
            // A packed queue is sealed, after which the newest message of each topic cannot be found again.
            && queue.order.newest.is_none()
            && queue.iter().all(|queued| queued.token.is_none())
            && saved.matches_queue(queue)
            && self.has_seen_only_queued()
    }

    /// Packs a session for which [`Session::may_pack`] holds.
    pub fn pack(
        mut self,
        saved: SavedSessionState,
        blocks: &Arc<BlockStore>,
    ) -> (PackedSessionProgress, PackedSessionQueue) {
        let progress = PackedSessionProgress {
            ids: self.window.packet_id_state(),
            numbered: self.numbered,
            saved: saved.into_progress(),
            has_notes: self.expects_stale_session(),
        };
        let backlog = Some(self.queue.take().backlog).filter(|backlog| !backlog.is_empty());
        let backlog = backlog.map(|backlog| Box::new(PackedBacklog::new(backlog, blocks)));
        (progress, PackedSessionQueue { limits: self.limits, backlog })
    }

    /// Returns the session with the messages that its queue has taken meanwhile, and the state of its stored copy.
    pub fn unpack(
        progress: PackedSessionProgress,
        queue: PackedSessionQueue,
    ) -> (Session, SavedSessionState) {
        let PackedSessionProgress { ids, numbered, saved, has_notes } = progress;
        let mut session = Session {
            window: InFlightWindow::with_packet_id_state(ids),
            numbered,
            ..Session::new(queue.limits)
        };
        let new = queue.backlog.map(|packed| {
            let (backlog, new) = packed.unpack();
            *session.queue.allocate() = SessionQueue::stored(backlog);
            new
        });
        let saved = SavedSessionState::of_queue(saved, &session.queue);
        if has_notes {
            session.start_tracking_publish_ids();
        }
        new.into_iter().flatten().for_each(|queued| session.enqueue_unless_duplicate(queued));
        (session, saved)
    }
}

impl PackedSessionProgress {
    /// Returns the stored progress, and whether packet identifiers are still to be left out.
    pub fn stored(&self) -> Option<(&SessionDeliveryProgress, bool)> {
        Some((self.saved.0.as_ref()?, InFlightWindow::with_packet_id_state(self.ids).has_id_skip_pending()))
    }
}

impl PackedSessionQueue {
    /// Numbers the new messages, and treats them as written. Returns `None` if the stored progress would leave them out.
    pub fn save_new(&mut self, progress: &mut PackedSessionProgress) -> Option<&[QueuedMessage]> {
        progress.stored().filter(|(stored, _)| stored.queue_from <= progress.numbered + 1)?;
        let new = self.backlog.as_mut()?.unnumbered_mut();
        for queued in &mut *new {
            progress.numbered += 1;
            queued.saved = progress.numbered;
        }
        progress.saved.1 = progress.numbered;
        Some(new)
    }

    /// Returns the messages, if there are any.
    pub fn backlog(&self) -> Option<&PackedBacklog<QueuedMessage>> {
        self.backlog.as_deref()
    }

    /// Queues a QoS 1 or 2 message of no shared subscription. Returns `false` if the whole session has to decide on it,
    /// because the queue is long or full.
    pub fn push(
        &mut self,
        frames: &mut PublishFrames<'_>,
        delivery: DeliveryOptions<'_>,
        blocks: &Arc<BlockStore>,
    ) -> bool {
        let qos = frames.application().qos.min(delivery.qos);
        let queued = QueuedMessage::new(frames.message().clone(), qos, delivery.retain, delivery.identifiers);
        let backlog =
            self.backlog.get_or_insert_with(|| Box::new(PackedBacklog::new(Backlog::new(), blocks)));
        let fits = backlog.has_room(&queued, blocks.budget().bytes_per_message_run())
            && backlog.count() < self.limits.max_queued_messages
            && backlog.bytes() + queued.size() <= self.limits.max_queued_bytes;
        if fits {
            // One reference is that of `frames`.
            backlog.push(queued, Arc::strong_count(frames.message()) - 1);
        }
        fits
    }
}
