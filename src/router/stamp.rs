//! Stamps tell from a few counters whether an earlier match is still correct.
//!
//! Every change of the trie increases one counter: that of the changed filter's literal prefix (the levels before its
//! first wildcard, at most [`Prefixes::MAX`] - 1 of them). If a filter matches a topic, the topic begins with the
//! filter's literal prefix. So the match of a topic depends only on the counters of the topic's own prefixes, and
//! subscriptions that come and go under `x/1/+` do not affect matches of `x/2/y`. Prefixes share counters by hash. That
//! can only make a current match look outdated.
//!
//! **The sum is enough.** Counters only grow. A later reading of the same counters is not smaller for any of them,
//! because a reader that saw an earlier value of an atomic never reads an older one afterwards. So the sums are equal
//! only if all counters are equal. It does no harm that the counters of one reading are read one after the other,
//! because each is compared with itself.
//!
//! **An outdated match is never kept.** A writer increases the counter while it holds the write lock of the filter's
//! shard. A reader reads its stamp first, and then takes the shard's read lock. Suppose that the match lacks the
//! change. Then the reader's critical section came before the writer's. The stamp was read before that, so it was read
//! before the counter was increased, and cannot include the change. (Had it read the increased value, that load would
//! have synchronised with the release of the increase, which follows the writer's lock, which follows the reader's
//! unlock, which follows the load: a contradiction.) Once the change has returned, every thread that knows of it reads
//! the increased counter and rejects the match. In the opposite case, a stamp from before the change on a match that
//! includes it, the only cost is one unnecessary match.
//!
//! The same holds for a reader that takes no lock because the shard's number of filters reads 0. It reads that number
//! after its stamp, and the writer sets the number before it increases the counter. If the stamp includes the change,
//! the number is at least as new. `tests/loom` tries both cases in all orders.

#[cfg(not(loom))]
use std::sync::atomic::{AtomicU64, Ordering};

#[cfg(loom)]
use loom::sync::atomic::{AtomicU64, Ordering};
use rumormq_mqtt::topic_tree::level_hash::Prefixes;

/// A power of two. The counters take 32 KiB, so they stay in a core's first-level cache. The chance that an unrelated
/// change affects one of a topic's four counters is 0.1 %.
const COUNTERS: usize = 4096;

/// The counters.
pub(super) struct Stamps(Box<[AtomicU64; COUNTERS]>);

/// The state of a topic's counters at one time.
#[derive(Clone, Copy, Debug)]
pub(super) struct CacheStamp {
    sum: u64,
    counters: [u16; Prefixes::MAX],
    used: u8,
}

impl Default for Stamps {
    fn default() -> Self {
        Stamps(Box::new(std::array::from_fn(|_| AtomicU64::new(0))))
    }
}

impl Stamps {
    /// Returns the current stamp of a topic. Take it before the topic is matched.
    pub(super) fn stamp(&self, topic: &Prefixes) -> CacheStamp {
        let mut stamp = CacheStamp { sum: 0, counters: [0; Prefixes::MAX], used: topic.hashes().len() as u8 };
        for (counter, &hash) in stamp.counters.iter_mut().zip(topic.hashes()) {
            *counter = counter_of(hash);
        }
        stamp.sum = self.sum(&stamp);
        stamp
    }

    #[inline(always)]
    pub(super) fn is_current(&self, stamp: &CacheStamp) -> bool {
        self.sum(stamp) == stamp.sum
    }

    /// Marks the matches that a change of a filter may have made wrong, given the hash of its literal prefix. Call this
    /// under the lock of the filter's shard.
    pub(super) fn raise(&self, prefix: u64) {
        self.0[usize::from(counter_of(prefix))].fetch_add(1, Ordering::Release);
    }

    fn sum(&self, stamp: &CacheStamp) -> u64 {
        let counters = &stamp.counters[..usize::from(stamp.used)];
        counters.iter().map(|&i| self.0[usize::from(i) % COUNTERS].load(Ordering::Acquire)).sum()
    }
}

/// Returns the counter of a hash, from its high bits. The low bits choose the shard.
fn counter_of(hash: u64) -> u16 {
    (hash >> (u64::BITS - COUNTERS.ilog2())) as u16
}
