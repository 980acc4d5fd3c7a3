//! The messages of a session's queue, as entries of a backlog.

use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::Instant;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{Message, PublishId, QueuedMessage};

use super::{BacklogEntry, EncodedDelivery, MessageStub};

impl BacklogEntry for QueuedMessage {
    const IDLE_CAPACITY: usize = 64;

    #[inline]
    fn number(&self) -> u64 {
        if self.saved == 0 { u64::MAX } else { self.saved }
    }

    #[inline]
    fn size(&self) -> usize {
        QueuedMessage::size(self)
    }

    fn is_loaded(&self) -> bool {
        self.is_loaded
    }

    #[inline]
    fn is_urgent(&self) -> bool {
        self.message.publish.is_some_and(PublishId::is_urgent) && self.token.is_none()
    }

    /// A message of a shared subscription stays in memory, because it may have to go to another member at any time.
    fn message_for_block(&self) -> Option<&Arc<Message>> {
        self.token.is_none().then_some(&self.message)
    }

    fn describe(&self) -> (Option<PublishId>, EncodedDelivery, Option<Instant>) {
        let mut how = EncodedDelivery::new();
        postcard::to_extend(&(self.qos, self.retain, self.identifiers()), &mut how)
            .expect("numbers can be encoded");
        (self.message.publish, how, self.message.taken_at)
    }

    fn load(stub: &MessageStub, message: Message, _clocks: InstantWallConverter) -> Option<QueuedMessage> {
        let (qos, retain, identifiers): (QoS, bool, Vec<NonZeroU32>) =
            postcard::from_bytes(&stub.how).ok()?;
        let mut queued = QueuedMessage::new(Arc::new(message.named(stub.publish)), qos, retain, &identifiers);
        (queued.saved, queued.is_loaded) = (stub.number, true);
        // A message with QoS 0 would never be acknowledged.
        (qos != QoS::AtMostOnce).then_some(queued)
    }
}
