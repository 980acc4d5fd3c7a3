//! A message of a shared subscription, as nodes keep it.

use std::sync::Arc;
use std::time::Instant;

use crate::message::{Message, OnDisk};
use crate::topic::SubscriptionFilter;

/// A message with the shared subscription that it is for.
#[derive(Clone, Debug)]
pub struct SharedMessage {
    /// The message.
    pub message: Arc<Message>,
    /// The shared subscription.
    pub share: Arc<SubscriptionFilter>,
    /// The key for the strategies that choose a member by hash.
    pub key: u64,
    /// Its position among the waiting messages, if it has waited.
    pub waits_as: Option<u64>,
    /// Its number on disk, if it has waited there.
    pub on_disk: OnDisk,
    /// The node was restarted. Until then, a group that it does not know may still have members on other nodes.
    pub group_unknown_until: Option<Instant>,
}

impl SharedMessage {
    /// Returns a message for which a member has to be chosen.
    pub fn new(message: Arc<Message>, share: Arc<SubscriptionFilter>, key: u64) -> SharedMessage {
        let on_disk = OnDisk::default();
        SharedMessage { message, share, key, waits_as: None, on_disk, group_unknown_until: None }
    }

    /// Returns the memory that the copy counts for: the message, which others may share, and its entry.
    pub(super) fn size(&self) -> usize {
        self.message.size() + size_of::<SharedMessage>() + size_of::<u64>()
    }
}
