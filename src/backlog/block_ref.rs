//! References to blocks. The last one that goes says so, and no search for unused blocks is needed.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use parking_lot::Mutex;

/// A reference to a block. The node keeps the block, or fetches it, as long as there is one.
#[derive(Debug)]
pub struct BlockRef(Arc<Block>);

/// A block with the number of its references.
#[derive(Debug)]
pub(super) struct Block {
    name: u64,
    size: usize,
    references: AtomicUsize,
    released: Released,
}

/// The names of blocks that have lost their last reference. They may have new ones. No other lock is taken under this one.
pub(super) type Released = Arc<Mutex<Vec<u64>>>;

impl Block {
    pub fn new(name: u64, size: usize, released: Released) -> Arc<Block> {
        Arc::new(Block { name, size, references: AtomicUsize::new(0), released })
    }

    pub fn refer(self: &Arc<Self>) -> BlockRef {
        self.references.fetch_add(1, Ordering::Relaxed);
        BlockRef(self.clone())
    }

    pub fn references(&self) -> usize {
        self.references.load(Ordering::Acquire)
    }

    pub fn size(&self) -> usize {
        self.size
    }
}

impl BlockRef {
    /// Returns the block's name.
    pub fn name(&self) -> u64 {
        self.0.name
    }

    /// Returns the block's size, divided by the number of its references.
    pub fn share(&self) -> usize {
        self.size() / self.0.references()
    }

    /// Returns the block's size in bytes.
    pub fn size(&self) -> usize {
        self.0.size
    }
}

impl Clone for BlockRef {
    fn clone(&self) -> BlockRef {
        self.0.refer()
    }
}

impl Drop for BlockRef {
    fn drop(&mut self) {
        if self.0.references.fetch_sub(1, Ordering::AcqRel) == 1 {
            self.0.released.lock().push(self.0.name);
        }
    }
}
