//! The monotonic clock and the wall clock.

use std::sync::OnceLock;
use std::time::{Duration, Instant, SystemTime};

use super::simulated;

/// Returns the time on the monotonic clock, which Tokio's timers use, too.
#[inline]
pub fn now() -> Instant {
    tokio::time::Instant::now().into_std()
}

/// Returns how much time has passed since `earlier`.
#[inline]
pub fn since(earlier: Instant) -> Duration {
    now().saturating_duration_since(earlier)
}

/// Returns a time that stays the same while the process runs, and is not after the first call.
pub fn beginning() -> Instant {
    static BEGINNING: OnceLock<Instant> = OnceLock::new();
    simulated().map_or_else(|| *BEGINNING.get_or_init(now), |machine| machine.started())
}

/// Returns the time on the wall clock. It may jump in both directions.
pub fn wall() -> SystemTime {
    simulated().map_or_else(SystemTime::now, |machine| machine.wall_clock())
}
