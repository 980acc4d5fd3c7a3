use std::sync::atomic::{AtomicU64, Ordering};

/// Upper bounds of the size classes, in bytes. Gossip keeps below 1,400 to fit into one packet.
const DATAGRAM_SIZE_BUCKET_BOUNDS: [u64; 6] = [100, 200, 400, 800, 1400, 65536];

/// A histogram of datagram sizes. It uses relaxed atomics, for metrics only.
#[derive(Debug, Default)]
pub struct Sizes {
    classes: [AtomicU64; DATAGRAM_SIZE_BUCKET_BOUNDS.len()],
    count: AtomicU64,
    sum: AtomicU64,
}

impl Sizes {
    /// Counts a datagram of `len` bytes.
    pub(super) fn count_one(&self, len: usize) {
        let len = len as u64;
        if let Some(class) = DATAGRAM_SIZE_BUCKET_BOUNDS.iter().position(|&bound| len <= bound) {
            self.classes[class].fetch_add(1, Ordering::Relaxed);
        }
        self.count.fetch_add(1, Ordering::Relaxed);
        self.sum.fetch_add(len, Ordering::Relaxed);
    }

    /// Returns the number of datagrams.
    pub fn count(&self) -> u64 {
        self.count.load(Ordering::Relaxed)
    }

    /// Returns the total size of all datagrams, in bytes.
    pub fn sum(&self) -> u64 {
        self.sum.load(Ordering::Relaxed)
    }

    /// Returns the bounds in bytes, ascending, each with the number of datagrams that are not larger.
    pub fn cumulative(&self) -> impl Iterator<Item = (u64, u64)> {
        let counts = self.classes.iter().map(|class| class.load(Ordering::Relaxed));
        let totals = counts.scan(0, |total, count| {
            *total += count;
            Some(*total)
        });
        DATAGRAM_SIZE_BUCKET_BOUNDS.into_iter().zip(totals)
    }
}
