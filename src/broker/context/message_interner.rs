//! Deduplicates messages that several sessions have. Each session arrives or is loaded with its own copies, which
//! should take memory and disk space only once.

use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use rumormq_mqtt::message::{DeliveryToken, Message, PortableDeliveryToken};
use rumormq_session::image::MovedMessageAcceptor;
use rumormq_storage::backlog::MessageRun;

use super::BrokerContext;

/// Lets sessions share equal messages. It finds them by the hash of their publish identifier, or else of their content.
#[derive(Debug, Default)]
pub(crate) struct MessageInterner {
    hasher: RandomState,
    messages: Mutex<HashMap<u64, Weak<Message>>>,
}

/// With this many messages or more, those that no session has any more are removed before the memory grows.
const INTERNER_CLEANUP_THRESHOLD: usize = 1024;

impl MessageInterner {
    /// Returns the message, or an earlier one with the same content.
    pub fn share(&self, message: Arc<Message>) -> Arc<Message> {
        let hash = match message.publish {
            Some(name) => self.hasher.hash_one(name),
            None => self.hasher.hash_one((message.topic(), message.payload())),
        };
        let mut messages = self.messages.lock();
        if let Some(known) =
            messages.get(&hash).and_then(Weak::upgrade).filter(|known| known.is_same(&message))
        {
            return known;
        }
        if messages.len() >= INTERNER_CLEANUP_THRESHOLD && messages.len() == messages.capacity() {
            messages.retain(|_, message| message.strong_count() > 0);
            let left = messages.len();
            messages.shrink_to(2 * left);
            messages.reserve(left);
        }
        messages.insert(hash, Arc::downgrade(&message));
        message
    }
}

impl MovedMessageAcceptor for BrokerContext {
    fn accept_token(&self, token: PortableDeliveryToken) -> DeliveryToken {
        match self.cluster.get() {
            Some(cluster) => cluster.shared.accept_token(token),
            None => DeliveryToken::local(Arc::new(token.share)),
        }
    }

    fn accept_run(&self, run: &MessageRun) -> Option<MessageRun> {
        run.link(&self.blocks)
    }

    fn accept_message(&self, message: Message) -> Arc<Message> {
        self.message_interner.share(Arc::new(message))
    }
}

#[cfg(test)]
mod tests {
    use rumormq_mqtt::topic::Topic;

    use super::*;

    #[test]
    fn sessions_share_the_messages_that_they_have_in_common() {
        let common = MessageInterner::default();
        let message = |payload: &str| Arc::new(Message::new(Topic::new("t").expect("a topic"), payload));
        let first = common.share(message("a"));
        assert!(Arc::ptr_eq(&first, &common.share(message("a"))));
        assert!(!Arc::ptr_eq(&first, &common.share(message("b"))));
        let mut retained = message("a");
        Arc::make_mut(&mut retained).retain = true;
        assert!(!Arc::ptr_eq(&first, &common.share(retained)));
        for number in 0..10 * INTERNER_CLEANUP_THRESHOLD {
            common.share(message(&number.to_string()));
        }
        assert!(
            common.messages.lock().len() < 4 * INTERNER_CLEANUP_THRESHOLD,
            "those that no session has are forgotten"
        );
    }
}
