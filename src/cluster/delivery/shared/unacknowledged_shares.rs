//! Copies of QoS 1 and 2 messages that other nodes have for a member of a shared subscription. They are kept until a
//! member has acknowledged the message. If the member or its node is gone, another member is chosen.

use std::collections::BTreeMap;
use std::sync::Arc;

use rumormq_gossip::IncarnationId;
use rumormq_mqtt::message::{PublishId, SharedDeliveryOutcome};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::BacklogEntry;

use crate::cluster::host::SharedMessage;

/// This node's copies of unacknowledged shared-subscription messages, by the node that has the message, in sending
/// order.
#[derive(Debug, Default)]
pub struct UnackedSharedMessages {
    held: BTreeMap<IncarnationId, SharedMessagesOnNode>,
    last_copy: u64,
    bytes: usize,
    /// The messages that need another member, and whose copies were dropped.
    lost: Vec<Uncopied>,
}

/// A message whose copy was dropped for lack of room: its shared subscription, and its publish ID.
pub type Uncopied = (Arc<SubscriptionFilter>, Option<PublishId>);

#[derive(Debug, Default)]
struct SharedMessagesOnNode {
    copies: BTreeMap<u64, SharedMessage>,
    /// The unacknowledged messages whose copies were dropped for lack of room. The receiving node's budget limits their
    /// number.
    uncopied: BTreeMap<u64, Uncopied>,
    loads: BTreeMap<Arc<SubscriptionFilter>, GroupLoad>,
}

/// The messages of one group that one node has, and that no member has acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GroupLoad {
    /// The number of unacknowledged messages.
    pub messages: usize,
    /// The memory of the unacknowledged messages, in bytes.
    pub bytes: usize,
}

impl UnackedSharedMessages {
    /// Keeps a copy of a message that `holder` gets. Returns the number of the copy.
    pub fn keep(&mut self, kept: SharedMessage, holder: &IncarnationId) -> u64 {
        self.last_copy += 1;
        self.insert(holder, self.last_copy, kept);
        self.last_copy
    }

    /// Handles the report of `holder` on the message with the number `copy`. Removes and returns the copy, unless there
    /// is none, or the message has only moved to `holder`.
    pub fn handle_report(
        &mut self,
        holder: &IncarnationId,
        copy: u64,
        outcome: SharedDeliveryOutcome,
    ) -> Option<SharedMessage> {
        if outcome == SharedDeliveryOutcome::Moved {
            if let Some(uncopied) = self.take_uncopied(copy) {
                self.held.entry(holder.clone()).or_default().uncopied.insert(copy, uncopied);
            }
            let kept = self.held.values_mut().find_map(|held| held.remove(copy))?;
            self.held.entry(holder.clone()).or_default().insert(copy, kept);
            return None;
        }
        let held = self.held.get_mut(holder)?;
        self.lost.extend(held.uncopied.remove(&copy).filter(|_| outcome == SharedDeliveryOutcome::Returned));
        let kept = held.remove(copy)?;
        self.bytes -= kept.entry.size();
        Some(kept)
    }

    /// Returns the copy with this number.
    pub fn get_mut(&mut self, copy: u64) -> Option<&mut SharedMessage> {
        self.held.values_mut().find_map(|held| held.copies.get_mut(&copy))
    }

    /// Returns all copies.
    pub fn all_mut(&mut self) -> impl Iterator<Item = &mut SharedMessage> {
        self.held.values_mut().flat_map(|held| held.copies.values_mut())
    }

    /// Takes the copy with this number, whichever node has the message.
    pub fn take(&mut self, copy: u64) -> Option<SharedMessage> {
        self.take_uncopied(copy);
        let kept = self.held.values_mut().find_map(|held| held.remove(copy))?;
        self.bytes -= kept.entry.size();
        Some(kept)
    }

    /// Takes the copies of messages that never reached this holder.
    pub fn take_copies(&mut self, holder: &IncarnationId, copies: &[u64]) -> Vec<SharedMessage> {
        copies
            .iter()
            .filter_map(|copy| self.handle_report(holder, *copy, SharedDeliveryOutcome::Returned))
            .collect()
    }

    /// Takes the copies of all messages that this holder has, by number.
    pub fn take_held(&mut self, holder: &IncarnationId) -> BTreeMap<u64, SharedMessage> {
        let SharedMessagesOnNode { copies: taken, uncopied, .. } =
            self.held.remove(holder).unwrap_or_default();
        self.lost.extend(uncopied.into_values());
        self.bytes -= taken.values().map(|kept| kept.entry.size()).sum::<usize>();
        taken
    }

    /// Drops the oldest copy, but never the newest, however large it is. Returns whether there was one to drop. Its
    /// message is [lost](UnackedSharedMessages::take_lost) if the node that has it fails, or returns it.
    pub fn drop_oldest(&mut self) -> bool {
        let firsts = self.held.values_mut().filter_map(|held| Some((*held.copies.keys().next()?, held)));
        let oldest = firsts.min_by_key(|(copy, _)| *copy).filter(|(copy, _)| *copy < self.last_copy);
        let Some((copy, held)) = oldest else { return false };
        let kept = held.remove(copy).expect("it is the holder's first copy");
        self.bytes -= kept.entry.size();
        held.uncopied.insert(copy, (kept.share, kept.entry.message.publish));
        true
    }

    /// Takes the messages that are lost because their copies were dropped.
    pub fn take_lost(&mut self) -> Vec<Uncopied> {
        std::mem::take(&mut self.lost)
    }

    fn take_uncopied(&mut self, copy: u64) -> Option<Uncopied> {
        self.held.values_mut().find_map(|held| held.uncopied.remove(&copy))
    }

    /// Returns the incarnations that have messages.
    pub fn holders(&self) -> impl Iterator<Item = &IncarnationId> {
        self.held.keys()
    }

    /// Returns the incarnations that have messages of a group, each with the amount.
    pub fn loads<'a>(
        &'a self,
        share: &'a SubscriptionFilter,
    ) -> impl Iterator<Item = (&'a IncarnationId, GroupLoad)> {
        self.held.iter().filter_map(move |(holder, held)| Some((holder, *held.loads.get(share)?)))
    }

    /// Returns the number of copies.
    pub fn count(&self) -> usize {
        self.held.values().map(|held| held.copies.len()).sum()
    }

    /// Returns the memory of all copies, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    fn insert(&mut self, holder: &IncarnationId, copy: u64, kept: SharedMessage) {
        self.bytes += kept.entry.size();
        match self.held.get_mut(holder) {
            Some(held) => held.insert(copy, kept),
            None => self.held.entry(holder.clone()).or_default().insert(copy, kept),
        }
    }
}

impl SharedMessagesOnNode {
    fn insert(&mut self, copy: u64, kept: SharedMessage) {
        debug_assert!(!self.copies.contains_key(&copy), "two copies have the same number");
        let load = self.loads.entry(kept.share.clone()).or_default();
        *load = GroupLoad { messages: load.messages + 1, bytes: load.bytes + kept.entry.size() };
        self.copies.insert(copy, kept);
    }

    fn remove(&mut self, copy: u64) -> Option<SharedMessage> {
        let kept = self.copies.remove(&copy)?;
        match self.loads.get_mut(&kept.share) {
            Some(load) if load.messages > 1 => {
                *load = GroupLoad { messages: load.messages - 1, bytes: load.bytes - kept.entry.size() };
            }
            _ => drop(self.loads.remove(&kept.share)),
        }
        Some(kept)
    }
}
