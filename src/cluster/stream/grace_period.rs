//! Grace periods, as in RCU: they end when every publish that was being routed has been delivered or queued.
//!
//! A publish looks up its routes and then enters the forward buffers of other nodes while its task is a [`GraceGuard`],
//! which no `await` interrupts. Each thread counts its readers. When every reader that was running at some moment is
//! over, each publish that is not queued yet was matched with the routes of that moment or later ones.

use std::sync::atomic::{AtomicU32, AtomicU64, Ordering, fence};
use std::time::Duration;

use parking_lot::Mutex;

/// The readers of one thread. They have a cache line of their own, because the thread writes to it for every reader.
#[repr(align(128))]
#[derive(Debug, Default)]
struct Thread {
    /// Number of running readers, which can be nested.
    depth: AtomicU32,
    /// Number of outermost readers that are over.
    over: AtomicU64,
}

/// All threads that ever had a reader. New threads reuse the entries of those that have ended.
static THREADS: Mutex<Vec<&'static Thread>> = Mutex::new(Vec::new());
static FREE: Mutex<Vec<&'static Thread>> = Mutex::new(Vec::new());

struct ThreadEntry(&'static Thread);

impl Drop for ThreadEntry {
    fn drop(&mut self) {
        FREE.lock().push(self.0);
    }
}

thread_local! {
    static ENTRY: ThreadEntry = {
        let free = FREE.lock().pop();
        ThreadEntry(free.unwrap_or_else(|| {
            let thread: &'static Thread = Box::leak(Box::default());
            THREADS.lock().push(thread);
            thread
        }))
    };
}

/// A task that routes publishes. It must not be held across an `await`.
#[derive(Debug)]
pub struct GraceGuard(&'static Thread);

impl GraceGuard {
    /// Begins to read routes on this thread.
    pub fn begin() -> GraceGuard {
        let thread = ENTRY.with(|entry| entry.0);
        thread.depth.fetch_add(1, Ordering::SeqCst);
        // Routes that are looked up after this are at least as new as those that `running` sees.
        fence(Ordering::SeqCst);
        GraceGuard(thread)
    }
}

impl Drop for GraceGuard {
    fn drop(&mut self) {
        // The count is increased before the reader ends. So a thread that sees the depth become zero need not check the
        // count.
        if self.0.depth.load(Ordering::Relaxed) == 1 {
            self.0.over.fetch_add(1, Ordering::Release);
        }
        self.0.depth.fetch_sub(1, Ordering::Release);
    }
}

/// Waits until every reader that is running now is over. Changes before the call are seen by all publishes that are
/// matched after it returns.
pub async fn wait() {
    let mut running = running();
    while !running.is_empty() {
        tokio::time::sleep(Duration::from_micros(200)).await;
        running.retain(|(thread, over)| {
            thread.depth.load(Ordering::Acquire) > 0 && thread.over.load(Ordering::Acquire) == *over
        });
    }
}

fn running() -> Vec<(&'static Thread, u64)> {
    fence(Ordering::SeqCst);
    let threads = THREADS.lock();
    let running = threads.iter().filter_map(|thread| {
        let over = thread.over.load(Ordering::Acquire);
        (thread.depth.load(Ordering::SeqCst) > 0).then_some((*thread, over))
    });
    running.collect()
}

#[cfg(test)]
mod tests {
    use tokio::time::timeout;

    use super::*;

    #[tokio::test]
    async fn a_grace_period_waits_for_current_readers_but_not_for_later_ones() {
        let (begun, is_begun) = std::sync::mpsc::channel();
        let (end, ended) = std::sync::mpsc::channel::<()>();
        let thread = std::thread::spawn(move || {
            let outer = GraceGuard::begin();
            drop(GraceGuard::begin());
            begun.send(()).expect("awaited");
            ended.recv().expect("told to end");
            drop(outer);
            let _next = GraceGuard::begin();
            begun.send(()).expect("awaited");
            ended.recv().expect("told to end");
        });
        is_begun.recv().expect("it begins");
        // The period begins at its first poll, which has to come before the next reader.
        let mut over = std::pin::pin!(wait());
        assert!(timeout(Duration::from_millis(5), &mut over).await.is_err());
        end.send(()).expect("it listens");
        is_begun.recv().expect("the next one begins");
        timeout(Duration::from_secs(60), over).await.expect("the first is over");
        end.send(()).expect("it listens");
        thread.join().expect("no panic");
    }
}
