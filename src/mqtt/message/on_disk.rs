//! The copy of a message on disk. All sessions share one copy. It is deleted when no session has the message any more.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};

use parking_lot::Mutex;

/// Numbers of copies that can be deleted.
pub type DeletableMessages = Arc<Mutex<Vec<u64>>>;

/// The number of the message's copy on disk, if there is one. A clone of the message has no copy.
#[derive(Debug, Default)]
pub struct MessageDiskCopySlot(OnceLock<Box<MessageDiskCopy>>);

#[derive(Debug)]
struct MessageDiskCopy {
    number: u64,
    unneeded: DeletableMessages,
    /// The number of the last replica of the node's state that has the message.
    copied: AtomicU64,
}

impl MessageDiskCopySlot {
    /// Notes that the message is on disk with this number. When the message is dropped, the number is added to
    /// `unneeded`.
    pub fn set(&self, number: u64, unneeded: &DeletableMessages) {
        // Only one task writes to disk, so the number is not set yet.
        let _ = self.0.set(Box::new(MessageDiskCopy {
            number,
            unneeded: unneeded.clone(),
            copied: AtomicU64::new(0),
        }));
    }

    /// Notes that the replica of the node's state with this number gets the message. Returns whether it had it already.
    pub fn note_replicated(&self, series: u64) -> bool {
        self.0.get().is_some_and(|copy| copy.copied.swap(series, Ordering::Relaxed) == series)
    }

    /// Returns the number of the copy, if there is one.
    pub fn number(&self) -> Option<u64> {
        self.0.get().map(|copy| copy.number)
    }
}

impl Clone for MessageDiskCopySlot {
    fn clone(&self) -> MessageDiskCopySlot {
        MessageDiskCopySlot::default()
    }
}

impl Drop for MessageDiskCopy {
    fn drop(&mut self) {
        self.unneeded.lock().push(self.number);
    }
}
