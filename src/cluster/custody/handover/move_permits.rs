//! Limits the sessions of connecting clients that move here at the same time.
//!
//! With a whole fleet at once, each move would take longer than its client waits. The client would try another node, whose claim
//! ends the move and begins a further one. A client that gives up while it waits for a permit has cost the network nothing.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use rumormq_gossip::NodeName;
use rumormq_stream::PathDelay;
use tokio::sync::Notify;

use super::Handovers;

/// The most moves at a time.
const CONCURRENT_SESSION_MOVES_MAX: usize = 128;
/// The usual bytes of one move.
const SESSION_MOVE_BYTES: usize = 1200;
/// A quick path allows more moves than its burst: as many as it has round trips in this time.
const SESSION_MOVES_ROUND_TRIP_BUDGET: Duration = Duration::from_secs(1);

/// A semaphore for session moves, whose limit follows the room on the path.
#[derive(Default)]
pub struct SessionMovePermits {
    running: AtomicUsize,
    /// Whether the path allows fewer moves than usual.
    is_scarce: AtomicBool,
    freed: Notify,
}

/// The right to move one session.
pub struct SessionMovePermit(Arc<SessionMovePermits>);

impl SessionMovePermits {
    /// Waits for a permit to move a session. `delay` returns the current network delay to the node that has the
    /// session.
    pub async fn acquire(self: Arc<Self>, delay: impl Fn() -> PathDelay) -> SessionMovePermit {
        loop {
            let most = moves_within(delay()).min(CONCURRENT_SESSION_MOVES_MAX);
            self.is_scarce.store(most < CONCURRENT_SESSION_MOVES_MAX, Ordering::Relaxed);
            let admit = |running| (running < most).then_some(running + 1);
            if let Ok(before) = self.running.try_update(Ordering::AcqRel, Ordering::Acquire, admit) {
                // Wakes another waiting client if there is still room, because the limit may have grown.
                if before + 1 < most {
                    self.wake_next();
                }
                return SessionMovePermit(self);
            }
            self.freed.notified().await;
        }
    }

    /// Wakes one waiting client. If permits are scarce, that is the newest, which has the most time left before it
    /// gives up.
    fn wake_next(&self) {
        if self.is_scarce.load(Ordering::Relaxed) {
            self.freed.notify_last()
        } else {
            self.freed.notify_one()
        }
    }
}

impl Handovers {
    /// Returns how many sessions may move to a node, or from it, at the same time.
    pub fn moves_at_once(&self, other: &NodeName) -> usize {
        moves_within(self.context.peer(other).map(|peer| peer.delay()).unwrap_or_default())
    }
}

fn moves_within(delay: PathDelay) -> usize {
    let round_trips = SESSION_MOVES_ROUND_TRIP_BUDGET.div_duration_f64(delay.round_trip + delay.repair);
    (delay.burst_bytes() / SESSION_MOVE_BYTES).max(round_trips as usize)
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
    fn a_busy_lan_keeps_all_moves() {
        let delay = PathDelay { stall: Duration::from_secs(10), ..PathDelay::default() };
        assert!(moves_within(delay) >= CONCURRENT_SESSION_MOVES_MAX);
    }

    #[test]
    fn a_thin_network_has_few_moves_and_serves_the_latest_client_first() {
        for (is_thin, most) in [(false, CONCURRENT_SESSION_MOVES_MAX), (true, 4)] {
            let (permits, delay) = (
                Arc::<SessionMovePermits>::default(),
                PathDelay {
                    repair: Duration::from_secs(1),
                    stall: Duration::from_secs(is_thin.into()),
                    ..PathDelay::default()
                },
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
