//! Runs the broker's lock-free parts in all orders that the memory model allows, also those that only ARM shows.

#![cfg(test)]

// `stamp` finds the stand-in below under the name of its crate.
extern crate self as rumormq_mqtt;

#[path = "../../src/router/stamp.rs"]
mod stamp;
#[path = "../../src/stream/grace_period/thread.rs"]
mod thread;

/// A stand-in for the module `topic_tree`. A topic has one prefix here, with a given hash.
mod topic_tree {
    pub mod level_hash {
        pub struct Prefixes(pub [u64; 1]);

        impl Prefixes {
            pub const MAX: usize = 4;

            pub fn hashes(&self) -> &[u64] {
                &self.0
            }
        }
    }
}

use loom::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use loom::sync::atomic::{AtomicBool, AtomicUsize};
use loom::sync::{Arc, RwLock};

use stamp::Stamps;
use thread::Thread;
use topic_tree::level_hash::Prefixes;

/// A publish that has missed a new route is queued when the grace period after that route is over.
#[test]
fn a_grace_period_outlasts_each_reader_of_the_old_routes() {
    loom::model(|| {
        let shared = Arc::new((Thread::default(), AtomicBool::new(false), AtomicBool::new(false)));
        let publisher = loom::thread::spawn({
            let shared = shared.clone();
            move || {
                let (thread, has_route, is_queued) = &*shared;
                thread.enter();
                let has_missed = !has_route.load(Relaxed);
                thread.enter();
                thread.leave();
                is_queued.store(true, Relaxed);
                thread.leave();
                has_missed
            }
        });
        let (thread, has_route, is_queued) = &*shared;
        has_route.store(true, Relaxed);
        let is_over = thread.running().is_none_or(|reader| !thread.is_running(reader));
        let was_queued = is_queued.load(Relaxed);
        let has_missed = publisher.join().expect("it ends");
        assert!(!(is_over && has_missed && !was_queued));
    });
}

/// The reader skips the lock of a shard without filters, as the router does.
#[test]
fn a_match_that_lacks_a_filter_is_not_current_after_the_change() {
    for filters_before in [0, 1] {
        loom::model(move || {
            // The counters do not fit on the stack of loom's first thread.
            let stamps = loom::thread::Builder::new().stack_size(1 << 20).spawn(Stamps::default);
            let stamps = stamps.expect("it starts").join().expect("it ends");
            let shared = Arc::new((stamps, RwLock::new(false), AtomicUsize::new(filters_before)));
            let subscriber = loom::thread::spawn({
                let shared = shared.clone();
                move || {
                    let (stamps, shard, filters) = &*shared;
                    let mut has_filter = shard.write().expect("no panic");
                    *has_filter = true;
                    filters.store(filters_before + 1, Release);
                    stamps.raise(7);
                }
            });
            let (stamps, shard, filters) = &*shared;
            let stamp = stamps.stamp(&Prefixes([7]));
            let has_filter = filters.load(Acquire) > 0 && *shard.read().expect("no panic");
            subscriber.join().expect("it ends");
            assert!(has_filter || !stamps.is_current(&stamp));
        });
    }
}
