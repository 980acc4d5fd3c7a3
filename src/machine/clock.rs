//! The monotonic clock and the wall clock.

use std::sync::OnceLock;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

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

/// Returns the time of the wall clock in milliseconds since 1970.
pub fn wall_ms() -> u64 {
    wall_ns() / 1_000_000
}

/// Returns the time of the wall clock in nanoseconds since 1970.
pub fn wall_ns() -> u64 {
    wall().duration_since(SystemTime::UNIX_EPOCH).map_or(0, |time| time.as_nanos() as u64)
}

/// Returns the time of the cluster. That is the [`wall`] clock, unless it was [found to be ahead](correct) and still is.
/// Stored times and stamps are by this clock.
pub fn cluster_time() -> SystemTime {
    let wall = wall();
    let Some(Correction { at, time, ahead }) = with_correction(|it| it.get().copied()) else { return wall };
    let corrected = time + since(at);
    if wall > corrected + ahead / 2 { corrected } else { wall }
}

/// Notes that the wall clock is ahead of the cluster's time by this much. Only the first call of a process counts.
pub fn correct(ahead: Duration) {
    with_correction(|it| _ = it.set(Correction { at: now(), time: wall() - ahead, ahead }));
}

/// The time of the cluster at one moment, and how far the wall clock was ahead of it.
#[derive(Clone, Copy, Debug)]
pub struct Correction {
    at: Instant,
    time: SystemTime,
    ahead: Duration,
}

fn with_correction<T>(work: impl FnOnce(&OnceLock<Correction>) -> T) -> T {
    static CORRECTION: OnceLock<Correction> = OnceLock::new();
    work(simulated().as_deref().map_or(&CORRECTION, |machine| machine.correction()))
}

/// Both clocks at one moment. They convert between `Instant`s, which mean nothing to another process, and the wall
/// clock.
#[derive(Clone, Copy, Debug)]
pub struct Clocks {
    /// The monotonic clock.
    pub now: Instant,
    /// The [time of the cluster](cluster_time), in milliseconds since 1970.
    pub wall_ms: u64,
}

impl Clocks {
    /// Reads both clocks.
    pub fn read() -> Clocks {
        Clocks {
            now: now(),
            wall_ms: cluster_time().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64,
        }
    }

    /// Returns what the wall clock will show at `at`, which is not in the past.
    pub fn to_wall_ms(self, at: Instant) -> u64 {
        let left = u64::try_from(at.saturating_duration_since(self.now).as_millis()).unwrap_or(u64::MAX);
        self.wall_ms.saturating_add(left)
    }

    /// Returns what the wall clock has shown at `at`, which is not in the future.
    pub fn to_past_wall_ms(self, at: Instant) -> u64 {
        let ago = u64::try_from(self.now.saturating_duration_since(at).as_millis()).unwrap_or(u64::MAX);
        self.wall_ms.saturating_sub(ago)
    }

    /// Returns when the wall clock has shown `wall_ms`, or the present if this process cannot express that.
    pub fn to_past_instant(self, wall_ms: u64) -> Instant {
        let ago = Duration::from_millis(self.wall_ms.saturating_sub(wall_ms));
        self.now.checked_sub(ago).unwrap_or(self.now)
    }

    /// Returns when the wall clock has shown or will show `wall_ms`.
    pub fn to_any_instant(self, wall_ms: u64) -> Instant {
        if wall_ms < self.wall_ms { self.to_past_instant(wall_ms) } else { self.to_instant(wall_ms) }
    }

    /// Returns when the wall clock will show `wall_ms`, or the present if that has passed.
    pub fn to_instant(self, wall_ms: u64) -> Instant {
        let left = Duration::from_millis(wall_ms.saturating_sub(self.wall_ms));
        self.now.checked_add(left).unwrap_or(self.now)
    }
}
