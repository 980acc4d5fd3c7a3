//! Makes a copy of a message for each Subscription Identifier, for clients that cannot read one copy with several (3.3.4).

use std::num::NonZeroU32;

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::QueuedMessage;

use super::frames::PublishFrames;
use super::{DeliveryOptions, Session, SessionDeliveryOutcome};

/// The options of the copy for one Subscription Identifier.
#[derive(Clone, Copy, Debug)]
pub struct SubscriptionCopy {
    /// The Subscription Identifier.
    pub identifier: NonZeroU32,
    /// The granted QoS.
    pub qos: QoS,
    /// Whether the copy keeps the message's retain flag.
    pub keeps_retain: bool,
}

/// The copies of one message.
#[derive(Clone, Debug)]
pub(super) struct SubscriptionCopies(Vec<SubscriptionCopy>);

impl Session {
    /// Returns whether a message with several Subscription Identifiers becomes a copy for each.
    #[inline]
    pub fn sends_each(&self) -> bool {
        self.copies.is_some()
    }

    /// Sets the options of the next message's copies. With `None`, a message stays one copy. An identifier that has no options
    /// here gets those of the whole delivery.
    pub fn send_each_with(&mut self, copies: Option<Vec<SubscriptionCopy>>) {
        self.copies = copies.map(|copies| Box::new(SubscriptionCopies(copies)));
    }

    /// Sends or queues the copies. Returns the result of the last one with the highest QoS, which decides what is stored.
    #[cold]
    pub(super) fn deliver_per_subscription(
        &mut self,
        frames: &mut PublishFrames<'_>,
        delivery: DeliveryOptions<'_>,
    ) -> SessionDeliveryOutcome {
        let results = distinct(delivery.identifiers).into_iter().map(|identifier| {
            let own = || self.copies.iter().flat_map(|it| &it.0).filter(|it| it.identifier == identifier);
            let qos = own().map(|it| it.qos).max().unwrap_or(delivery.qos);
            let retain = delivery.retain && own().map(|it| it.keeps_retain).max().unwrap_or(true);
            (qos, self.take(frames, DeliveryOptions { qos, retain, identifiers: &[identifier], ..delivery }))
        });
        results.max_by_key(|(qos, _)| *qos).map_or(SessionDeliveryOutcome::Known, |(_, result)| result)
    }

    /// Queues a message, or its copies, whatever the limits say.
    pub(super) fn force_enqueue_copies(&mut self, queued: QueuedMessage) {
        if !self.sends_each() || queued.identifiers().len() < 2 {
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
