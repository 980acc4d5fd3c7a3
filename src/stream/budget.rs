//! The settings that all forward buffers of a node share: the memory that they may use, and whether publishers wait until
//! forwards are stored.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use rumormq_storage::backlog::BlockStore;
use tokio::sync::Notify;

/// Buffers report their size in steps of this many bytes, so that most messages cause no report.
const FORWARD_BUDGET_STEP_BYTES: usize = 64 << 10;

/// The bytes in all streams, accurate to two steps for each stream. A message that waits for several nodes counts once
/// for each.
#[derive(Debug)]
pub struct ForwardBudget {
    used: AtomicUsize,
    max: usize,
    waits_for_storage: AtomicBool,
    blocks: Arc<BlockStore>,
    /// Wakes the task that reads paged-out forwards into memory.
    loads: Notify,
}

impl ForwardBudget {
    /// Creates a budget of `max` bytes.
    pub fn new(max: usize, blocks: Arc<BlockStore>) -> ForwardBudget {
        ForwardBudget {
            used: AtomicUsize::new(0),
            max,
            waits_for_storage: AtomicBool::new(false),
            blocks,
            loads: Notify::new(),
        }
    }

    /// Returns the node's store of message bodies.
    pub fn blocks(&self) -> &Arc<BlockStore> {
        &self.blocks
    }

    /// Signals that a stream needs paged-out forwards read into memory.
    pub fn request_page_in(&self) {
        self.loads.notify_one();
    }

    /// Resolves when a stream needs paged-out forwards read into memory.
    pub async fn page_in_requested(&self) {
        self.loads.notified().await;
    }

    /// Sets whether publishers wait until their messages for an unreachable node are stored.
    pub fn wait_for_storage(&self, waits: bool) {
        self.waits_for_storage.store(waits, Ordering::Relaxed);
    }

    /// Returns whether publishers wait until their messages for an unreachable node are stored.
    pub fn publishers_wait_for_storage(&self) -> bool {
        self.waits_for_storage.load(Ordering::Relaxed)
    }

    /// Returns the bytes that the buffers hold.
    pub fn used(&self) -> usize {
        self.used.load(Ordering::Relaxed)
    }

    /// Returns whether the buffers hold more than they may.
    pub fn is_over(&self) -> bool {
        self.used() > self.max
    }

    /// Returns whether the buffers hold more than twice as much as they may. Then slowing down publishers was not
    /// enough.
    pub fn is_over_twice_the_limit(&self) -> bool {
        self.used() > self.max.saturating_mul(2)
    }
}

/// The bytes that one stream counts against the budget of all forward buffers. They are given back on drop.
#[derive(Debug)]
pub struct StreamBudgetCharge {
    budget: Arc<ForwardBudget>,
    charged: usize,
}

impl StreamBudgetCharge {
    /// Creates the charge of an empty stream, which is zero bytes.
    pub fn new(budget: Arc<ForwardBudget>) -> StreamBudgetCharge {
        StreamBudgetCharge { budget, charged: 0 }
    }

    /// Returns the budget that all forward buffers share.
    pub fn budget(&self) -> &ForwardBudget {
        &self.budget
    }

    /// Sets the number of bytes that the stream holds now.
    #[inline]
    pub fn set(&mut self, bytes: usize) {
        if bytes >= self.charged + 2 * FORWARD_BUDGET_STEP_BYTES || bytes < self.charged {
            self.set_charged_bytes(bytes - bytes % FORWARD_BUDGET_STEP_BYTES);
        }
    }

    #[cold]
    fn set_charged_bytes(&mut self, bytes: usize) {
        debug_assert!(self.budget.used() >= self.charged, "the budget lacks this stream's bytes");
        // Relaxed ordering is enough: the sum need only be approximate, and it guards no other memory.
        if bytes >= self.charged {
            self.budget.used.fetch_add(bytes - self.charged, Ordering::Relaxed);
        } else {
            self.budget.used.fetch_sub(self.charged - bytes, Ordering::Relaxed);
        }
        self.charged = bytes;
    }
}

impl Drop for StreamBudgetCharge {
    fn drop(&mut self) {
        self.set_charged_bytes(0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_streams_hold_is_known_to_within_two_steps_each() {
        let budget = Arc::new(ForwardBudget::new(10 * FORWARD_BUDGET_STEP_BYTES, Arc::default()));
        let mut charges = [0; 3].map(|_| StreamBudgetCharge::new(budget.clone()));
        let mut held = [0usize; 3];
        let mut random = 1u64;
        for _ in 0..10_000 {
            random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
            let at = (random >> 60) as usize % 3;
            held[at] = (random >> 33) as usize % (8 * FORWARD_BUDGET_STEP_BYTES);
            charges[at].set(held[at]);
            let sum: usize = held.iter().sum();
            assert!(budget.used() <= sum && sum < budget.used() + 6 * FORWARD_BUDGET_STEP_BYTES);
        }
        drop(charges);
        assert_eq!(budget.used(), 0);
    }
}
