//! Measures how long messages take from being read to being written. It costs one more look at the clock now and then.

use std::cell::Cell;
use std::num::NonZeroU32;
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use rumormq_machine::clock;

/// Each thread measures the delivery latency at most once in this time. Deliveries in between are assumed to be
/// similar.
const DELIVERY_LATENCY_SAMPLE_EVERY: Duration = Duration::from_millis(1);

thread_local! {
    static TIMED_LAST: Cell<Option<Instant>> = const { Cell::new(None) };
}

/// Returns whether this thread should sample the latency of the deliveries that begin at `now`.
pub fn is_latency_sample_due(now: Instant) -> bool {
    TIMED_LAST.get().is_none_or(|last| now.saturating_duration_since(last) >= DELIVERY_LATENCY_SAMPLE_EVERY)
}

/// Returns the time since `now`, when the sampled deliveries began, and records that this thread has taken a sample.
pub fn time(now: Instant) -> Duration {
    TIMED_LAST.set(Some(now));
    clock::since(now)
}

/// The time when the oldest unwritten message was read, if it is measured. It has four bytes, because every client has
/// one.
#[derive(Clone, Copy, Debug, Default)]
pub struct DeliveryLatencyStart(Option<NonZeroU32>);

/// [`DeliveryLatencyStart`] counts microseconds from this time.
static BEGINNING: LazyLock<Instant> = LazyLock::new(clock::now);

impl DeliveryLatencyStart {
    /// Notes that a message was read at `now`. If an earlier message still waits, its time stays.
    pub fn note(&mut self, now: Instant) {
        self.0 = self.0.or_else(|| NonZeroU32::new(wrapping_micros_since_start(now)));
    }

    /// Returns how long the message has waited so far.
    pub fn age(self, now: Instant) -> Option<Duration> {
        Some(Duration::from_micros(u64::from(wrapping_micros_since_start(now).wrapping_sub(self.0?.get()))))
    }

    /// Returns how long the message has waited, and clears the time. After more than an hour, the result starts again
    /// at zero.
    #[inline]
    pub fn take(&mut self) -> Option<Duration> {
        let read_at = self.0.take()?;
        Some(Duration::from_micros(u64::from(
            wrapping_micros_since_start(clock::now()).wrapping_sub(read_at.get()),
        )))
    }
}

/// Returns the lower 32 bits of the microseconds since `BEGINNING`; zero for earlier times.
fn wrapping_micros_since_start(at: Instant) -> u32 {
    at.saturating_duration_since(*BEGINNING).as_micros() as u32
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_that_waits_is_timed_once_and_from_the_first() {
        let begin = *BEGINNING;
        let mut read_at = DeliveryLatencyStart::default();
        assert_eq!(read_at.take(), None);
        while begin.elapsed() < Duration::from_millis(2) {
            std::hint::spin_loop();
        }
        read_at.note(begin + Duration::from_millis(1));
        read_at.note(Instant::now());
        let took = read_at.take().expect("noted");
        assert!(took >= Duration::from_millis(1) && took <= begin.elapsed(), "{took:?}");
        assert_eq!(read_at.take(), None);
    }

    #[test]
    fn turns_are_timed_now_and_then() {
        let begin = Instant::now();
        assert!(is_latency_sample_due(begin));
        time(begin);
        assert!(!is_latency_sample_due(begin + DELIVERY_LATENCY_SAMPLE_EVERY / 2));
        assert!(is_latency_sample_due(begin + DELIVERY_LATENCY_SAMPLE_EVERY));
    }
}
