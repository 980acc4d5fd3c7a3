//! Publishers that wait until other nodes have their retained messages.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_stream::Receipt;

/// The waiting publishers, by the message's sequence number in the set of retained messages.
#[derive(Debug, Default)]
pub struct RetainedPublishWaiters {
    waiting: BTreeMap<u64, (Instant, Receipt)>,
}

impl RetainedPublishWaiters {
    /// Adds a publisher that waits for the message with this number.
    pub fn wait(&mut self, sequence: u64, receipt: Receipt, now: Instant) {
        self.waiting.insert(sequence, (now, receipt));
    }

    /// Returns whether no publisher waits.
    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Returns the receipt for the message with this number, which all awaited nodes have now.
    pub fn settle(&mut self, sequence: u64) -> Option<Receipt> {
        self.waiting.remove(&sequence).map(|(_, receipt)| receipt)
    }

    /// Removes the publishers that have waited for longer than `patience`, and returns their numbers and receipts.
    pub fn release(&mut self, now: Instant, patience: Duration) -> Vec<(u64, Receipt)> {
        let mut released = Vec::new();
        while let Some(first) = self.waiting.first_entry()
            && now.saturating_duration_since(first.get().0) >= patience
        {
            released.push((*first.key(), first.remove().1));
        }
        released
    }
}
