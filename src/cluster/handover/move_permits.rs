//! Limits the sessions of connecting clients that move here at the same time.
//!
//! With a whole fleet at once, each move would take longer than its client waits. The client would try another node, whose claim
//! ends the move and begins a further one. A client that gives up while it waits for a permit has cost the network nothing.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::Notify;

use crate::cluster::network::PathDelay;
use crate::machine::clock;

/// The most moves at a time.
const CONCURRENT_SESSION_MOVES_MAX: usize = 128;
/// On a low-bandwidth network, the limit of concurrent moves is this time divided by the round trip.
const SLOW_NETWORK_MOVES_RTT_BUDGET: Duration = Duration::from_secs(1);
/// When only one move may run at a time, two moves begin at least this many times the network's queueing delay apart.
const MOVE_PAUSE_QUEUE_DELAY_FACTOR: u32 = 32;

/// A semaphore for session moves, whose limit follows the state of the network.
#[derive(Default)]
pub struct SessionMovePermits {
    running: AtomicUsize,
    is_thin: AtomicBool,
    /// When the last move has begun.
    began: Mutex<Option<Instant>>,
    freed: Notify,
}

/// The right to move one session.
pub struct SessionMovePermit(Arc<SessionMovePermits>);

impl SessionMovePermits {
    /// Waits for a permit to move a session. `delay` returns the current network delay to the node that has the
    /// session.
    pub async fn acquire(self: Arc<Self>, delay: impl Fn() -> PathDelay) -> SessionMovePermit {
        loop {
            let delay = delay();
            let most = if delay.is_thin && !delay.round_trip.is_zero() {
                (SLOW_NETWORK_MOVES_RTT_BUDGET.div_duration_f64(delay.total()) as usize)
                    .clamp(1, CONCURRENT_SESSION_MOVES_MAX)
            } else {
                CONCURRENT_SESSION_MOVES_MAX
            };
            self.is_thin.store(most < CONCURRENT_SESSION_MOVES_MAX, Ordering::Relaxed);
            // Pauses between moves. Even one move for each node can fill the network, and then none would end in time.
            let rest = if most == 1 { MOVE_PAUSE_QUEUE_DELAY_FACTOR * delay.queue } else { Duration::ZERO };
            if self.began.lock().is_some_and(|at| clock::since(at) < rest) {
                tokio::time::sleep(SLOW_NETWORK_MOVES_RTT_BUDGET / 4).await;
                continue;
            }
            let admit = |running| (running < most).then_some(running + 1);
            if let Ok(before) = self.running.fetch_update(Ordering::AcqRel, Ordering::Acquire, admit) {
                *self.began.lock() = Some(clock::now());
                // Wakes another waiting client if there is still room, because the limit may have grown.
                if before + 1 < most {
                    self.wake_next();
                }
                return SessionMovePermit(self);
            }
            self.freed.notified().await;
        }
    }

    /// Wakes one waiting client. On a low-bandwidth network that is the newest, which has the most time left before it
    /// gives up.
    fn wake_next(&self) {
        if self.is_thin.load(Ordering::Relaxed) { self.freed.notify_last() } else { self.freed.notify_one() }
    }
}

impl Drop for SessionMovePermit {
    fn drop(&mut self) {
        debug_assert!(self.0.running.load(Ordering::Acquire) > 0, "a permit was not counted");
        self.0.running.fetch_sub(1, Ordering::AcqRel);
        self.0.wake_next();
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;

    use super::*;

    #[test]
    fn a_thin_network_has_one_move_and_serves_the_latest_client_first() {
        for (is_thin, most) in [(false, CONCURRENT_SESSION_MOVES_MAX), (true, 1)] {
            let (permits, delay) = (
                Arc::<SessionMovePermits>::default(),
                PathDelay { round_trip: SLOW_NETWORK_MOVES_RTT_BUDGET, is_thin, ..PathDelay::default() },
            );
            let acquire = || Box::pin(permits.clone().acquire(move || delay));
            let mut held = Vec::from_iter(std::iter::from_fn(|| acquire().now_or_never()));
            let mut waiting = [acquire(), acquire()];
            assert_eq!(held.len(), most);
            assert!(waiting.iter_mut().all(|it| it.now_or_never().is_none()));
            held.pop();
            assert_eq!(
                waiting.each_mut().map(|it| it.now_or_never()).map(|it| it.is_some()),
                [!is_thin, is_thin]
            );
        }
    }
}
