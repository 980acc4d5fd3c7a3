//! The place of a message's body in a block of a backlog, so that other backlogs need not write it again.

use std::sync::atomic::{AtomicU64, Ordering};

/// The bits of a block's name.
pub const BLOCK_NAME_BITS: u32 = 52;
/// The most messages in a block.
pub const BLOCK_MESSAGES_MAX: usize = 1 << (64 - BLOCK_NAME_BITS);

/// The last block that has got the body, and its index there. The block may be gone. A clone has no place.
#[derive(Debug, Default)]
pub struct MessageBlockPosition(AtomicU64);

impl MessageBlockPosition {
    /// Notes the place.
    pub fn set(&self, block: u64, index: u32) {
        let place =
            if block >> BLOCK_NAME_BITS == 0 { u64::from(index) << BLOCK_NAME_BITS | block } else { 0 };
        self.0.store(place, Ordering::Relaxed);
    }

    /// Returns the name of the block and the index.
    pub fn get(&self) -> Option<(u64, u32)> {
        let place = self.0.load(Ordering::Relaxed);
        (place != 0).then_some((place & ((1 << BLOCK_NAME_BITS) - 1), (place >> BLOCK_NAME_BITS) as u32))
    }
}

impl Clone for MessageBlockPosition {
    fn clone(&self) -> MessageBlockPosition {
        MessageBlockPosition::default()
    }
}
