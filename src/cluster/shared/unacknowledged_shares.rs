//! Copies of QoS 1 and 2 messages that other nodes have for a member of a shared subscription. They are kept until a
//! member has acknowledged the message. If the member or its node is gone, another member is chosen.

use std::collections::BTreeMap;
use std::sync::Arc;

use rumormq_gossip::ReplicaId;

use super::SharedMessage;
use crate::backlog::Entry;
use crate::message::ShareOutcome;
use crate::topic::SubscriptionFilter;

/// All copies of this node in the order of sending, by the replica that has the message.
#[derive(Debug, Default)]
pub struct UnacknowledgedShares {
    held: BTreeMap<ReplicaId, Held>,
    last_copy: u64,
    bytes: usize,
}

#[derive(Debug, Default)]
struct Held {
    copies: BTreeMap<u64, SharedMessage>,
    loads: BTreeMap<Arc<SubscriptionFilter>, GroupLoad>,
}

/// The messages of one group that one node has, and that no member has acknowledged.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct GroupLoad {
    /// Their number.
    pub messages: usize,
    /// Their memory, in bytes.
    pub bytes: usize,
}

impl UnacknowledgedShares {
    /// Keeps a copy of a message that `holder` gets. Returns the number of the copy.
    pub fn keep(&mut self, kept: SharedMessage, holder: &ReplicaId) -> u64 {
        self.last_copy += 1;
        self.insert(holder, self.last_copy, kept);
        self.last_copy
    }

    /// Handles the report of `holder` on a message. Returns its copy, unless that is kept or there is none.
    pub fn handle_report(
        &mut self,
        holder: &ReplicaId,
        copy: u64,
        outcome: ShareOutcome,
    ) -> Option<SharedMessage> {
        if outcome == ShareOutcome::Moved {
            let kept = self.take(copy)?;
            self.insert(holder, copy, kept);
            return None;
        }
        let kept = self.held.get_mut(holder)?.remove(copy)?;
        self.bytes -= kept.entry.size();
        Some(kept)
    }

    /// Returns the copy with this number.
    pub fn get_mut(&mut self, copy: u64) -> Option<&mut SharedMessage> {
        self.held.values_mut().find_map(|held| held.copies.get_mut(&copy))
    }

    /// Takes the copy with this number, whichever node has the message.
    pub fn take(&mut self, copy: u64) -> Option<SharedMessage> {
        let kept = self.held.values_mut().find_map(|held| held.remove(copy))?;
        self.bytes -= kept.entry.size();
        Some(kept)
    }

    /// Takes the copies of messages that never reached this holder.
    pub fn take_copies(&mut self, holder: &ReplicaId, copies: &[u64]) -> Vec<SharedMessage> {
        copies.iter().filter_map(|copy| self.handle_report(holder, *copy, ShareOutcome::Returned)).collect()
    }

    /// Takes the copies of all messages that this holder has, by number.
    pub fn take_held(&mut self, holder: &ReplicaId) -> BTreeMap<u64, SharedMessage> {
        let taken = self.held.remove(holder).unwrap_or_default().copies;
        self.bytes -= taken.values().map(|kept| kept.entry.size()).sum::<usize>();
        taken
    }

    /// Drops the oldest copy, but never the newest, however large it is. Returns whether there was one to drop. Its
    /// message is lost if the node that has it fails.
    pub fn drop_oldest(&mut self) -> bool {
        let oldest = self.held.values().filter_map(|held| held.copies.keys().next().copied()).min();
        oldest.filter(|copy| *copy < self.last_copy).and_then(|copy| self.take(copy)).is_some()
    }

    /// Returns the replicas that have messages.
    pub fn holders(&self) -> impl Iterator<Item = &ReplicaId> {
        self.held.keys()
    }

    /// Returns the replicas that have messages of a group, each with the amount.
    pub fn loads<'a>(
        &'a self,
        share: &'a SubscriptionFilter,
    ) -> impl Iterator<Item = (&'a ReplicaId, GroupLoad)> {
        self.held.iter().filter_map(move |(holder, held)| Some((holder, *held.loads.get(share)?)))
    }

    /// Returns the number of copies.
    pub fn count(&self) -> usize {
        self.held.values().map(|held| held.copies.len()).sum()
    }

    /// Returns their memory, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    fn insert(&mut self, holder: &ReplicaId, copy: u64, kept: SharedMessage) {
        self.bytes += kept.entry.size();
        match self.held.get_mut(holder) {
            Some(held) => held.insert(copy, kept),
            None => self.held.entry(holder.clone()).or_default().insert(copy, kept),
        }
    }
}

impl Held {
    fn insert(&mut self, copy: u64, kept: SharedMessage) {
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
