//! Measures for how long the machine has slept, which Linux's monotonic clock leaves out.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use rustix::time::{ClockId, clock_gettime};

/// A shorter difference is an error of the measurement.
const SLEEP_MS_MIN: i64 = 100;

/// Returns for how long the machine has slept since the first call.
#[inline]
pub(super) fn slept() -> Duration {
    static BEFORE_MS: OnceLock<i64> = OnceLock::new();
    static SLEPT_MS: AtomicI64 = AtomicI64::new(0);
    static MEASURED_AT_MS: AtomicI64 = AtomicI64::new(i64::MIN);
    // The coarse wall clock is the cheapest one that jumps when the machine wakes.
    let wall = read_ms(ClockId::RealtimeCoarse);
    if wall.abs_diff(MEASURED_AT_MS.load(Ordering::Acquire)) >= SLEEP_MS_MIN as u64 {
        // In this order, a pause between the two readings can only make the result too small.
        let measure = || read_ms(ClockId::Boottime) - read_ms(ClockId::Monotonic);
        let slept = measure() - *BEFORE_MS.get_or_init(|| measure().max(measure()));
        if slept >= SLEPT_MS.load(Ordering::Relaxed) + SLEEP_MS_MIN {
            SLEPT_MS.fetch_max(slept, Ordering::Relaxed);
        }
        MEASURED_AT_MS.store(wall, Ordering::Release);
    }
    Duration::from_millis(SLEPT_MS.load(Ordering::Relaxed) as u64)
}

fn read_ms(clock: ClockId) -> i64 {
    let time = clock_gettime(clock);
    time.tv_sec * 1000 + time.tv_nsec / 1_000_000
}
