//! A rate with bursts.

use std::time::{Duration, Instant};

/// Counts what is used of a rate. The allowance of a second may be used at once. The rate is an argument, because it
/// can change at any time.
#[derive(Clone, Copy, Debug)]
pub(super) struct TokenBucket {
    /// The time at which nothing would be used any more (the generic cell rate algorithm, ITU-T I.371).
    empty_at: Instant,
}

const TOKEN_BUCKET_BURST_WINDOW: Duration = Duration::from_secs(1);

impl TokenBucket {
    /// Creates a bucket of which nothing is used.
    pub fn new(now: Instant) -> TokenBucket {
        TokenBucket { empty_at: now }
    }

    /// Uses `amount`, of which `rate` are allowed in a second, even if more is used than is there.
    pub fn spend(&mut self, amount: usize, rate: usize, now: Instant) {
        let nanos = (amount as u128 * 1_000_000_000).div_ceil(rate.max(1) as u128);
        let time = Duration::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX));
        let from = self.empty_at.max(now);
        self.empty_at = from.checked_add(time).unwrap_or(from);
    }

    /// Returns how long to wait until something may be used again.
    pub fn wait(&self, now: Instant) -> Duration {
        let used = self.empty_at.saturating_duration_since(now);
        // At the limit, the wait is the time for the smallest amount.
        if used < TOKEN_BUCKET_BURST_WINDOW {
            Duration::ZERO
        } else {
            used - TOKEN_BUCKET_BURST_WINDOW + Duration::from_millis(1)
        }
    }

    /// Returns whether nothing is used.
    pub fn is_unused(&self, now: Instant) -> bool {
        self.empty_at <= now
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns how many are allowed within this time, if each is used as soon as it may be.
    fn allowed(rate: usize, time: Duration) -> usize {
        let begin = Instant::now();
        let (mut bucket, mut now, mut count) = (TokenBucket::new(begin), begin, 0);
        loop {
            now += bucket.wait(now);
            if now >= begin + time {
                return count;
            }
            bucket.spend(1, rate, now);
            count += 1;
        }
    }

    #[test]
    fn a_second_may_be_used_at_once_and_then_the_rate_counts() {
        for rate in [1, 2, 3, 10, 100] {
            assert_eq!(allowed(rate, Duration::from_millis(1)), rate);
            let within_ten = allowed(rate, Duration::from_secs(10));
            assert!((10 * rate..=11 * rate).contains(&within_ten), "{rate}: {within_ten}");
        }
    }

    #[test]
    fn what_is_too_much_has_to_be_waited_for() {
        let begin = Instant::now();
        let mut bucket = TokenBucket::new(begin);
        bucket.spend(50, 10, begin);
        let wait = bucket.wait(begin);
        assert!(wait >= Duration::from_secs(4) && wait < Duration::from_secs(5), "{wait:?}");
        assert_eq!(bucket.wait(begin + wait), Duration::ZERO);
        assert!(!bucket.is_unused(begin + wait) && bucket.is_unused(begin + Duration::from_secs(5)));
        bucket.spend(usize::MAX, 0, begin);
        assert!(bucket.wait(begin) > Duration::from_secs(3600));
    }
}
