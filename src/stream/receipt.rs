//! Tells waiting publishers that their publishes are safe.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Instant;

use rumormq_machine::FastHasher;

/// A publisher that waits until its publishes are safe.
pub trait WaitingPublisher: Send + Sync {
    /// Confirms the publishes of these receipts, each for one destination. That node has the publish, or it is in the
    /// buffer for that node. Then sends the acknowledgements that are complete.
    fn confirm(&self, receipts: &[Receipt], now: Instant);
}

/// A handle with which a waiting publisher is told that one publish is safe for one destination.
pub struct Receipt {
    /// The publisher.
    pub to: Arc<dyn WaitingPublisher>,
    /// The position of the publish among those of the publisher.
    pub slot: u64,
}

impl std::fmt::Debug for Receipt {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Receipt").field("slot", &self.slot).finish_non_exhaustive()
    }
}

/// Confirms all receipts, those of each publisher in order. Each publisher is locked and flushed once.
#[inline]
pub fn confirm_all(mut receipts: Vec<Receipt>, now: Instant) {
    let publisher = |receipt: &Receipt| Arc::as_ptr(&receipt.to).addr();
    // Groups the receipts by publisher, because one acknowledgement of a peer may be for thousands of them. The order
    // must not depend on memory addresses, which a simulation cannot repeat.
    if receipts.chunk_by(|one, next| publisher(one) == publisher(next)).nth(2).is_some() {
        let mut order = HashMap::with_hasher(FastHasher::default());
        receipts.sort_by_cached_key(|receipt| {
            let next = order.len();
            *order.entry(publisher(receipt)).or_insert(next)
        });
    }
    for of_one in receipts.chunk_by(|one, next| publisher(one) == publisher(next)) {
        of_one[0].to.confirm(of_one, now);
    }
}
