//! Counted references to blocks of message bodies. Dropping the last reference lists the block as released, so no
//! search for unused blocks is needed.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use parking_lot::Mutex;

/// A counted reference to a block of message bodies. While one exists, the node keeps the block, or fetches it.
#[derive(Debug)]
pub struct BlockRef(Arc<RefCountedBlock>);

/// A block with the number of its references.
#[derive(Debug)]
pub(super) struct RefCountedBlock {
    name: u64,
    size: usize,
    references: AtomicUsize,
    released: Released,
}

/// The names of blocks whose last reference was dropped. A listed block may have new references by now. No other lock
/// is taken while this one is held.
pub(super) type Released = Arc<Mutex<Vec<u64>>>;

impl RefCountedBlock {
    pub fn new(name: u64, size: usize, released: Released) -> Arc<RefCountedBlock> {
        Arc::new(RefCountedBlock { name, size, references: AtomicUsize::new(0), released })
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
    /// Returns the name of the block.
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
