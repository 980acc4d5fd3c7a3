//! Grace periods, as in RCU: they end when every publish that was being routed has been delivered or queued.
//!
//! A publish looks up its routes and then enters the forward buffers of other nodes while its task holds a
//! [`PublishRoutingGuard`], which no `await` interrupts. Each thread counts these guards, its *readers*. When every reader that
//! was running at some moment is over, each publish that is not queued yet was matched with the routes of that moment
//! or later ones.

mod thread;

use std::time::Duration;

use parking_lot::Mutex;

use thread::Thread;

/// The counters of all threads that have ever routed a publish. New threads reuse the entries of those that have ended.
static THREADS: Mutex<Vec<&'static Thread>> = Mutex::new(Vec::new());
static FREE: Mutex<Vec<&'static Thread>> = Mutex::new(Vec::new());

struct GracePeriodThreadEntry(&'static Thread);

impl Drop for GracePeriodThreadEntry {
    fn drop(&mut self) {
        FREE.lock().push(self.0);
    }
}

thread_local! {
    static ENTRY: GracePeriodThreadEntry = {
        let free = FREE.lock().pop();
        GracePeriodThreadEntry(free.unwrap_or_else(|| {
            let thread: &'static Thread = Box::leak(Box::default());
            THREADS.lock().push(thread);
            thread
        }))
    };
}

/// Marks that this thread is routing publishes, like an RCU read lock. It must not be held across an `await`.
#[derive(Debug)]
pub struct PublishRoutingGuard(&'static Thread);

impl PublishRoutingGuard {
    /// Begins to read routes on this thread.
    #[inline]
    pub fn begin() -> PublishRoutingGuard {
        let thread = ENTRY.with(|entry| entry.0);
        thread.enter();
        PublishRoutingGuard(thread)
    }
}

impl Drop for PublishRoutingGuard {
    fn drop(&mut self) {
        self.0.leave();
    }
}

/// Waits until all publishes that are being routed now are delivered or queued. Changes before the call are seen by all
/// publishes that are matched after it returns.
pub async fn wait_for_publishes_being_routed() {
    let mut running = running();
    while !running.is_empty() {
        tokio::time::sleep(Duration::from_micros(200)).await;
        running.retain(|(thread, reader)| thread.is_running(*reader));
    }
}

fn running() -> Vec<(&'static Thread, u64)> {
    THREADS.lock().iter().filter_map(|thread| Some((*thread, thread.running()?))).collect()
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
            let outer = PublishRoutingGuard::begin();
            drop(PublishRoutingGuard::begin());
            begun.send(()).expect("awaited");
            ended.recv().expect("told to end");
            drop(outer);
            let _next = PublishRoutingGuard::begin();
            begun.send(()).expect("awaited");
            ended.recv().expect("told to end");
        });
        is_begun.recv().expect("it begins");
        // The period begins at its first poll, which has to come before the next reader.
        let mut over = std::pin::pin!(wait_for_publishes_being_routed());
        assert!(timeout(Duration::from_millis(5), &mut over).await.is_err());
        end.send(()).expect("it listens");
        is_begun.recv().expect("the next one begins");
        timeout(Duration::from_secs(60), over).await.expect("the first is over");
        end.send(()).expect("it listens");
        thread.join().expect("no panic");
    }
}
