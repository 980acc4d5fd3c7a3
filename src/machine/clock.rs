//! The monotonic clock, the machine's wall clock, and the time of the cluster.

use std::cell::Cell;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use jiff::tz::TimeZone;

use super::current_simulated_machine;
use super::event::{self, PartEvent};

/// Returns the time on the monotonic clock. Unlike the clock of Tokio's timers, it includes the time for which the machine
/// has slept.
#[inline]
pub fn now() -> Instant {
    from_timer(tokio::time::Instant::now())
}

/// Converts a time for Tokio's timers. A timer that is set before a sleep fires late, so periodic work checks the deadlines
/// of data.
#[inline]
pub fn timer(at: Instant) -> tokio::time::Instant {
    at.checked_sub(slept()).unwrap_or(at).into()
}

/// Converts a time of Tokio's timers.
#[inline]
pub fn from_timer(at: impl Into<Instant>) -> Instant {
    at.into() + slept()
}

#[inline]
fn slept() -> Duration {
    current_simulated_machine().map_or_else(super::sleep::slept, |machine| machine.slept())
}

/// Returns how much time has passed since `earlier`.
#[inline]
pub fn since(earlier: Instant) -> Duration {
    now().saturating_duration_since(earlier)
}

/// Returns a time that stays the same while the process runs, and is not after the first call.
pub fn process_base_instant() -> Instant {
    static BEGINNING: OnceLock<Instant> = OnceLock::new();
    current_simulated_machine().map_or_else(|| *BEGINNING.get_or_init(now), |machine| machine.started())
}

/// Returns the time on the wall clock. It may jump in both directions. Only times from outside the cluster, such as
/// those of certificates, are compared with it.
pub fn wall() -> SystemTime {
    current_simulated_machine().map_or_else(SystemTime::now, |machine| machine.wall_clock())
}

/// Returns the machine's time zone, or UTC if it has none. The zone is [unknown](TimeZone::is_unknown) if `TZ` names one that
/// the machine lacks.
pub fn time_zone() -> TimeZone {
    let is_named = || std::env::var_os("TZ").is_some_and(|name| !name.is_empty() && name != "UTC");
    TimeZone::try_system().unwrap_or_else(|_| if is_named() { TimeZone::unknown() } else { TimeZone::UTC })
}

/// Returns the later one of the wall clock and the cluster's time. Tokens have expired if they have by either.
pub fn latest_wall() -> SystemTime {
    wall().max(UNIX_EPOCH + cluster_time())
}

/// Returns the time of the cluster since 1970. All stamps, stored times and expiries go by it. It begins at the [`wall`] clock,
/// and then advances with the monotonic clock. Only [`move_cluster_time`] sets it.
pub fn cluster_time() -> Duration {
    let (steady, moved_us) = with_cluster_clock(|it, time| (time, it.moved_us.load(Ordering::Relaxed)));
    let moved = Duration::from_micros(moved_us.unsigned_abs());
    if moved_us < 0 { steady.saturating_sub(moved) } else { steady + moved }.saturating_sub(HELD_BACK.get())
}

/// Returns the [`cluster_time`] in milliseconds.
pub fn cluster_ms() -> u64 {
    cluster_time().as_millis() as u64
}

/// Returns the [`cluster_time`] in microseconds.
pub fn cluster_us() -> u64 {
    cluster_time().as_micros() as u64
}

/// Returns the [`cluster_time`] in nanoseconds.
pub fn cluster_ns() -> u64 {
    cluster_time().as_nanos() as u64
}

/// Moves the cluster's time for this process by so many microseconds.
pub fn move_cluster_time(by_us: i64) {
    with_cluster_clock(|it, _| it.moved_us.fetch_add(by_us, Ordering::Relaxed));
    event::emit(|| PartEvent::ClockMoved(by_us));
}

/// Returns by how many microseconds the wall clock is ahead of the cluster's time.
pub fn wall_offset_us() -> i64 {
    wall_clock_jumps_us() - moved_us()
}

/// Returns by how many microseconds the cluster's time was moved while this process has run.
pub fn moved_us() -> i64 {
    with_cluster_clock(|it, _| it.moved_us.load(Ordering::Relaxed))
}

/// Returns by how many microseconds the wall clock was set forward while this process has run.
pub fn wall_clock_jumps_us() -> i64 {
    with_cluster_clock(|_, time| wall_since_unix_epoch().as_micros() as i64 - time.as_micros() as i64)
}

/// Does work for which the cluster's time is earlier by `skipped`. Other threads are not affected.
pub fn with_earlier_cluster_time<T>(skipped: Duration, work: impl FnOnce() -> T) -> T {
    let outer = HELD_BACK.replace(skipped);
    let result = work();
    HELD_BACK.set(outer);
    result
}

thread_local! {
    static HELD_BACK: Cell<Duration> = const { Cell::new(Duration::ZERO) };
}

/// The state of the cluster's time in one process.
#[derive(Debug, Default)]
pub struct ClusterClockState {
    /// The monotonic clock and the wall clock at the first use.
    origin: OnceLock<(Instant, Duration)>,
    moved_us: AtomicI64,
}

/// Calls `work` with the time that the wall clock would show if it had never been set.
fn with_cluster_clock<T>(work: impl FnOnce(&ClusterClockState, Duration) -> T) -> T {
    static STEADY: ClusterClockState =
        ClusterClockState { origin: OnceLock::new(), moved_us: AtomicI64::new(0) };
    let machine = current_simulated_machine();
    // A real process may have several runtimes, each with its own paused clock.
    let steady = machine.as_deref().map_or(&STEADY, |it| it.cluster_clock_state());
    let read = || if machine.is_some() { now() } else { Instant::now() + slept() };
    let (at, time) = *steady.origin.get_or_init(|| read_together(read, wall_since_unix_epoch));
    work(steady, time + read().saturating_duration_since(at))
}

/// Reads the monotonic clock and the wall clock at the same moment. The system may pause the thread between two readings.
/// The cluster's time would then be off by that pause for as long as the process runs, and order a client's CONNECTs to
/// two nodes wrongly. So the closest of several pairs counts.
fn read_together(monotonic: impl Fn() -> Instant, wall: impl Fn() -> Duration) -> (Instant, Duration) {
    let pairs = [(); 5].map(|()| (monotonic(), wall(), monotonic()));
    let closest = pairs.into_iter().min_by_key(|(before, _, after)| *after - *before);
    closest.map(|(before, wall, _)| (before, wall)).expect("there are pairs")
}

fn wall_since_unix_epoch() -> Duration {
    wall().duration_since(UNIX_EPOCH).unwrap_or_default()
}

/// Both clocks at one moment. They convert between `Instant`s, which mean nothing to another process, and the wall
/// clock.
#[derive(Clone, Copy, Debug)]
pub struct InstantWallConverter {
    /// The monotonic clock.
    pub now: Instant,
    /// The [time of the cluster](cluster_time), in milliseconds since 1970.
    pub wall_ms: u64,
}

impl InstantWallConverter {
    /// Reads both clocks.
    pub fn read() -> InstantWallConverter {
        InstantWallConverter { now: now(), wall_ms: cluster_ms() }
    }

    /// Returns what the wall clock will show at `at`, which is not in the past.
    pub fn to_future_wall_ms(self, at: Instant) -> u64 {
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
        if wall_ms < self.wall_ms { self.to_past_instant(wall_ms) } else { self.to_future_instant(wall_ms) }
    }

    /// Returns when the wall clock will show `wall_ms`, or the present if that has passed.
    pub fn to_future_instant(self, wall_ms: u64) -> Instant {
        let left = Duration::from_millis(wall_ms.saturating_sub(self.wall_ms));
        self.now.checked_add(left).unwrap_or(self.now)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pause_between_two_readings_does_not_shift_the_cluster_time() {
        let (began, elapsed, pause) = (Instant::now(), Cell::new(Duration::ZERO), Cell::new(8));
        let wall = || {
            elapsed.set(elapsed.get() + Duration::from_millis(pause.take()));
            elapsed.get()
        };
        let (at, time) = read_together(|| began + elapsed.get(), wall);
        assert_eq!(at - began, time);
    }
}
