//! A message of a shared subscription, as nodes keep it.

use std::sync::Arc;
use std::time::Instant;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{Message, MessageDiskCopySlot, PublishId};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::{BacklogEntry, EncodedDelivery, MessageStub};
use rumormq_stream::WaitingPublisher;

use super::Receipt;

/// A message with the shared subscription that it is for.
#[derive(Clone, Debug)]
pub struct SharedMessage {
    /// The shared subscription.
    pub share: Arc<SubscriptionFilter>,
    /// The message, as the subscription's backlog has it.
    pub entry: GroupBacklogEntry,
}

/// A message in the backlog of a shared subscription.
#[derive(Clone, Debug)]
pub struct GroupBacklogEntry {
    /// The message.
    pub message: Arc<Message>,
    /// The key for the strategies that choose a member by hash.
    pub key: u64,
    /// The message's position in the backlog. It is 0 until this node has assigned one.
    pub place: u64,
    /// Whether another node has returned the message since it last waited in the backlog.
    pub(crate) was_returned: bool,
    pub(crate) on_disk: Option<Arc<DiskEntryHandle>>,
}

/// A handle to a message's entry on disk. It is dropped, which frees the entry, when a session or another node has the
/// message.
#[derive(Debug)]
pub(crate) struct DiskEntryHandle(pub MessageDiskCopySlot);

impl SharedMessage {
    /// Returns a message for which a member has to be chosen.
    pub fn new(message: Arc<Message>, share: Arc<SubscriptionFilter>, key: u64) -> SharedMessage {
        SharedMessage { share, entry: GroupBacklogEntry::new(message, key, 0) }
    }

    /// Returns the publish ID of a message that has its backlog position. A new row for a sink gets an ID from `node`
    /// and that position: consecutive rows then have consecutive IDs, which are stored compactly.
    pub(crate) fn name(&mut self, node: u64) -> Option<PublishId> {
        if self.share.share.is_none()
            && let Some(row) = Arc::get_mut(&mut self.entry.message)
        {
            row.publish.get_or_insert(PublishId { origin: node, number: self.entry.place });
        }
        self.entry.message.publish
    }
}

impl GroupBacklogEntry {
    /// Creates an entry that is not on disk.
    pub fn new(message: Arc<Message>, key: u64, place: u64) -> GroupBacklogEntry {
        GroupBacklogEntry { message, key, place, was_returned: false, on_disk: None }
    }

    /// Takes the handle to the message's entry on disk, if any. Returns a function that makes receipts, each of which
    /// keeps the entry until another node has the message.
    pub fn take_receipt_factory(&mut self) -> impl Fn() -> Option<Receipt> + use<> {
        let place = self.on_disk.take();
        move || Some(Receipt { to: place.clone()?, slot: 0 })
    }
}

impl WaitingPublisher for DiskEntryHandle {
    fn confirm(&self, _receipts: &[Receipt], _now: Instant) {}
}

impl BacklogEntry for GroupBacklogEntry {
    const IDLE_CAPACITY: usize = 0;

    fn number(&self) -> u64 {
        self.place
    }

    fn size(&self) -> usize {
        self.message.size() + size_of::<SharedMessage>() + size_of::<u64>()
    }

    /// Always `false`: entries that are read into memory replace their stored run, because each may go to a different
    /// member.
    fn is_loaded(&self) -> bool {
        false
    }

    fn message_for_block(&self) -> Option<&Arc<Message>> {
        Some(&self.message)
    }

    fn describe(&self) -> (Option<PublishId>, EncodedDelivery, Option<Instant>) {
        (self.message.publish, EncodedDelivery::from(self.key.to_le_bytes()), self.message.taken_at)
    }

    fn load(
        stub: &MessageStub,
        message: Message,
        _clocks: InstantWallConverter,
    ) -> Option<GroupBacklogEntry> {
        Some(GroupBacklogEntry::new(
            Arc::new(message),
            u64::from_le_bytes(stub.how[..].try_into().ok()?),
            stub.number,
        ))
    }
}
