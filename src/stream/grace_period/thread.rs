//! The counts of one thread's readers. `tests/loom` tries all orders in which other threads may see them.

#[cfg(not(loom))]
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering, fence};

#[cfg(loom)]
use loom::sync::atomic::{AtomicU32, AtomicU64, Ordering, fence};

/// Counts one thread's RCU readers: the sections in which it routes publishes. It has its own cache line, because the
/// thread writes to it for every reader.
#[repr(align(128))]
#[derive(Debug, Default)]
pub(super) struct Thread {
    /// The number of RCU read sections that are open on this thread. They can be nested.
    depth: AtomicU32,
    /// The number of outermost RCU read sections that have ended on this thread.
    over: AtomicU64,
}

impl Thread {
    /// Begins an RCU read section, in which this thread routes publishes.
    #[inline]
    pub fn enter(&self) {
        self.depth.fetch_add(1, Ordering::SeqCst);
        // Pairs with the fence in `running`: either that call sees this reader, or this reader sees the routes changed
        // before it.
        fence(Ordering::SeqCst);
    }

    /// Ends an RCU read section of this thread.
    #[inline]
    pub fn leave(&self) {
        // Count the outermost read section as ended (`over`) before closing it (`depth`). A thread that sees no open
        // section then need not check the count.
        if self.depth.load(Ordering::Relaxed) == 1 {
            self.over.fetch_add(1, Ordering::Release);
        }
        self.depth.fetch_sub(1, Ordering::Release);
    }

    /// Returns the number of the thread's open RCU read section, if any. Later sections see the caller's earlier
    /// changes.
    pub fn running(&self) -> Option<u64> {
        fence(Ordering::SeqCst);
        let over = self.over.load(Ordering::Acquire);
        (self.depth.load(Ordering::SeqCst) > 0).then_some(over)
    }

    /// Returns whether the RCU read section `reader` is still open. If not, the caller sees all that the section has
    /// done.
    pub fn is_running(&self, reader: u64) -> bool {
        self.depth.load(Ordering::Acquire) > 0 && self.over.load(Ordering::Acquire) == reader
    }
}
