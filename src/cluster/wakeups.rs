//! Common times at which the periodic tasks of a node wake. If they wake together, a small machine sleeps longer.

use std::time::{Duration, Instant};

use tokio::sync::{Notify, watch};

use crate::custody::Patience;
use crate::machine::clock;

/// A signal that some state has changed. It does not say how: a task that it wakes reads the state again.
#[derive(Debug, Default)]
pub struct Changes {
    unseen: Notify,
    subscribers: watch::Sender<()>,
}

impl Changes {
    /// Wakes the waiting tasks. Call this after the change, or under the lock that guards it.
    pub fn note(&self) {
        self.unseen.notify_one();
        self.subscribers.send_replace(());
    }

    /// Waits for a change since this method last returned. Only one task may call it; other tasks subscribe.
    pub async fn next(&self) {
        self.unseen.notified().await;
    }

    /// Returns a receiver of all changes from now on. Subscribe first, and then read the state.
    pub fn subscribe(&self) -> watch::Receiver<()> {
        self.subscribers.subscribe()
    }
}

/// Returns the next common time after `now` for a task that wakes once every `period`.
pub fn next(now: Instant, period: Duration) -> Instant {
    let passed = now.saturating_duration_since(clock::beginning()).as_nanos() % period.as_nanos();
    now + period - Duration::from_nanos(passed as u64)
}

/// Sleeps until the next common time of tasks with this period.
pub async fn sleep(period: Duration) {
    let now = tokio::time::Instant::now();
    tokio::time::sleep_until(next(now.into_std(), period).into()).await;
}

/// Checks every few milliseconds whether `is_waiting` still holds, at most until `deadline`.
pub async fn wait_while(deadline: Instant, is_waiting: impl Fn() -> bool) {
    wait_until(|| !is_waiting() || clock::now() >= deadline).await;
}

/// Checks every few milliseconds whether `is_over` holds.
pub async fn wait_until(is_over: impl Fn() -> bool) {
    while !is_over() {
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
}

/// Waits for `event` until the work that is `left` has stood still for `stall`. Returns whether the event has come.
pub async fn while_progressing<K: Ord, L: IntoIterator<Item = (K, u64)>>(
    stall: Duration,
    left: impl Fn() -> L,
    event: impl Future,
) -> bool {
    let (mut patience, mut event) = (Patience::new(clock::now() + stall, stall), std::pin::pin!(event));
    while tokio::time::timeout_at(patience.deadline().min(clock::now() + stall / 10).into(), &mut event)
        .await
        .is_err()
    {
        if !patience.lasts(left(), clock::now()) {
            return false;
        }
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tasks_with_related_periods_wake_together() {
        let (short, long) = (Duration::from_millis(100), Duration::from_millis(500));
        let mut now = clock::beginning();
        let together = next(now, long);
        while now < together {
            let later = next(now, short);
            assert!(later > now && later <= now + short);
            now = later;
        }
        assert_eq!(now, together);
        assert_eq!(next(now, long), now + long);
    }
}
