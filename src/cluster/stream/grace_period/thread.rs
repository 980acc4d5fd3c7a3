//! The counts of one thread's readers. `tests/loom` tries all orders in which other threads may see them.

#[cfg(not(loom))]
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering, fence};

#[cfg(loom)]
use loom::sync::atomic::{AtomicU32, AtomicU64, Ordering, fence};

/// The readers of one thread. They have a cache line of their own, because the thread writes to it for every reader.
#[repr(align(128))]
#[derive(Debug, Default)]
pub(super) struct Thread {
    /// Number of running readers, which can be nested.
    depth: AtomicU32,
    /// Number of outermost readers that are over.
    over: AtomicU64,
}

impl Thread {
    /// Begins a reader, on this thread.
    #[inline]
    pub fn enter(&self) {
        self.depth.fetch_add(1, Ordering::SeqCst);
        // Routes that are looked up after this are at least as new as those that `running` sees.
        fence(Ordering::SeqCst);
    }

    /// Ends a reader, on this thread.
    #[inline]
    pub fn leave(&self) {
        // The count is increased before the reader ends. So a thread that sees the depth become zero need not check the
        // count.
        if self.depth.load(Ordering::Relaxed) == 1 {
            self.over.fetch_add(1, Ordering::Release);
        }
        self.depth.fetch_sub(1, Ordering::Release);
    }

    /// Returns the number of the reader that is running. Later ones see what the caller has changed before.
    pub fn running(&self) -> Option<u64> {
        fence(Ordering::SeqCst);
        let over = self.over.load(Ordering::Acquire);
        (self.depth.load(Ordering::SeqCst) > 0).then_some(over)
    }

    /// Returns whether that reader still runs. If not, the caller sees all that it has done.
    pub fn is_running(&self, reader: u64) -> bool {
        self.depth.load(Ordering::Acquire) > 0 && self.over.load(Ordering::Acquire) == reader
    }
}
