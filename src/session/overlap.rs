//! Makes a copy of a message for each Subscription Identifier, for clients that cannot read one copy with several (3.3.4).

use std::num::NonZeroU32;

use super::frames::PublishFrames;
use super::{DeliveryOptions, Session, SessionDeliveryOutcome};
use crate::message::QueuedMessage;

impl Session {
    /// Sends or queues the copies. Returns the result of the last one.
    #[cold]
    pub(super) fn deliver_per_subscription(
        &mut self,
        frames: &mut PublishFrames<'_>,
        delivery: DeliveryOptions<'_>,
    ) -> SessionDeliveryOutcome {
        distinct(delivery.identifiers).into_iter().fold(SessionDeliveryOutcome::Known, |_, it| {
            self.take(frames, DeliveryOptions { identifiers: &[it], ..delivery })
        })
    }

    /// Queues a message, or its copies, whatever the limits say.
    pub(super) fn force_enqueue_copies(&mut self, queued: QueuedMessage) {
        if !self.sends_each || queued.identifiers().len() < 2 {
            return self.queue.allocate().push(queued);
        }
        for identifier in distinct(queued.identifiers()) {
            self.queue.allocate().push(QueuedMessage::new(
                queued.message.clone(),
                queued.qos,
                queued.retain,
                &[identifier],
            ));
        }
    }
}

/// The filters of one SUBSCRIBE have the same identifier, and get one copy.
fn distinct(identifiers: &[NonZeroU32]) -> Vec<NonZeroU32> {
    let mut all = identifiers.to_vec();
    all.sort_unstable();
    all.dedup();
    all
}
