//! Signals that wake tasks, and common times for their deadlines. If tasks wake together, a small machine sleeps
//! longer.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::{Notify, watch};

use crate::clock;

/// The time between two runs of a periodic job that has unfinished work.
pub const BUSY_JOB_TICK_EVERY: Duration = Duration::from_millis(100);
/// The time between two runs of a periodic job that only waits, for example for a member that is down.
pub const WAITING_JOB_TICK_EVERY: Duration = Duration::from_millis(500);

/// A signal that some state has changed. It does not say how: a task that it wakes reads the state again.
#[derive(Debug, Default)]
pub struct ChangeSignal(watch::Sender<()>);

impl ChangeSignal {
    /// Wakes the waiting tasks. Call this after the change, or under the lock that guards it.
    pub fn note(&self) {
        self.0.send_replace(());
    }

    /// Returns a receiver of all changes from now on. Subscribe first, and then read the state.
    pub fn subscribe(&self) -> watch::Receiver<()> {
        self.0.subscribe()
    }
}

/// A condition variable for tasks. While no task waits, a notification is one load.
#[derive(Debug, Default)]
pub struct AsyncCondvar {
    is_awaited: AtomicBool,
    notified: Notify,
}

impl AsyncCondvar {
    /// Wakes the waiting tasks to check their conditions. Call this after the change, or under the lock that guards it.
    #[inline]
    pub fn notify(&self) {
        if self.is_awaited.load(Ordering::SeqCst) {
            self.is_awaited.store(false, Ordering::SeqCst);
            self.notified.notify_waiters();
        }
    }

    /// Waits until `is_over` holds. It is also checked in each round, so it may depend on the time.
    pub async fn wait_until(&self, is_over: impl Fn() -> bool) {
        loop {
            let notified = self.notified.notified();
            self.is_awaited.store(true, Ordering::SeqCst);
            if is_over() {
                return;
            }
            let _ = tokio::time::timeout_at(clock::timer(next_busy_tick(clock::now())), notified).await;
        }
    }

    /// Waits while `is_waiting` holds, at most until `deadline`. Returns whether it has ceased to hold.
    pub async fn wait_while(&self, deadline: Instant, is_waiting: impl Fn() -> bool) -> bool {
        tokio::time::timeout_at(clock::timer(deadline), self.wait_until(|| !is_waiting())).await.is_ok()
    }
}

/// Returns the next multiple of `period` after `now`, counted from a fixed instant, so that tasks wake together.
pub fn next_aligned_tick(now: Instant, period: Duration) -> Instant {
    let passed = now.saturating_duration_since(clock::process_base_instant()).as_nanos() % period.as_nanos();
    now + period - Duration::from_nanos(passed as u64)
}

/// Returns the time of the next [`BUSY_JOB_TICK_EVERY`].
pub fn next_busy_tick(now: Instant) -> Instant {
    next_aligned_tick(now, BUSY_JOB_TICK_EVERY)
}

/// Returns the time of the next [`WAITING_JOB_TICK_EVERY`].
pub fn next_waiting_tick(now: Instant) -> Instant {
    next_aligned_tick(now, WAITING_JOB_TICK_EVERY)
}

/// Returns the earliest of these deadlines.
pub fn earliest<const N: usize>(deadlines: [Option<Instant>; N]) -> Option<Instant> {
    deadlines.into_iter().flatten().min()
}

/// Sleeps until the next multiple of `period`, at which all tasks with this period wake together.
pub async fn sleep_to_aligned_tick(period: Duration) {
    tokio::time::sleep_until(clock::timer(next_aligned_tick(clock::now(), period))).await;
}

/// Polls `is_waiting` with growing pauses, at most until `deadline`. This is for rare waits that span many parts, such
/// as those of a stop. Other waits use a [`AsyncCondvar`].
pub async fn wait_while(deadline: Instant, is_waiting: impl Fn() -> bool) {
    let began = clock::now();
    while is_waiting() && clock::now() < deadline {
        let pause = (clock::since(began) / 8).clamp(BUSY_JOB_TICK_EVERY / 20, BUSY_JOB_TICK_EVERY);
        tokio::time::sleep_until(clock::timer(deadline.min(clock::now() + pause))).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tasks_with_related_periods_wake_together() {
        let (short, long) = (Duration::from_millis(100), Duration::from_millis(500));
        let mut now = clock::process_base_instant();
        let together = next_aligned_tick(now, long);
        while now < together {
            let later = next_aligned_tick(now, short);
            assert!(later > now && later <= now + short);
            now = later;
        }
        assert_eq!(now, together);
        assert_eq!(next_aligned_tick(now, long), now + long);
    }
}
