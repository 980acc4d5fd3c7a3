//! Chooses the number of rows that a slow target can finish in time. This module is pure.

use std::time::Duration;

use super::writing::Away;

/// A failure after this time may be the timeout of a gateway or of the server, which a smaller batch would meet.
const SLOW_FAILURE: Duration = Duration::from_millis(900);

/// The most rows of the next batch.
pub(super) struct BatchSize(pub usize);

impl BatchSize {
    pub const UNLIMITED: BatchSize = BatchSize(usize::MAX);

    /// Handles the end of an attempt with so many rows, which had `timeout` for each request.
    pub fn handle_attempt(&mut self, rows: usize, took: Duration, timeout: Duration, away: Option<&Away>) {
        self.0 = match away {
            _ if took >= timeout / 2 => rows.div_ceil(4),
            Some(away) if took >= SLOW_FAILURE && away.retry_after.is_zero() => rows.div_ceil(4),
            Some(_) => self.0,
            None if took < timeout / 8 => self.0.saturating_mul(2),
            None => self.0.saturating_add(self.0.div_ceil(8)),
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the seconds for 10,000 rows, if a request takes this long and fails after 10 s.
    fn seconds(mut size: BatchSize, millis: fn(u64) -> u64) -> u64 {
        let (mut left, mut total, gateway) = (10_000, Duration::ZERO, Duration::from_secs(10));
        while left > 0 && total.as_secs() < 3600 {
            let rows = size.0.min(1000).min(left);
            let took = Duration::from_millis(millis(rows as u64)).min(gateway);
            let away = (took == gateway).then(|| Away::because("status 504"));
            size.handle_attempt(rows, took, Duration::from_secs(30), away.as_ref());
            (left, total) = (if away.is_some() { left } else { left - rows }, total + took);
        }
        total.as_secs()
    }

    #[test]
    fn batches_shrink_until_they_pass_a_gateway() {
        assert!(seconds(BatchSize::UNLIMITED, |rows| 20 * rows) < 300);
    }

    #[test]
    fn batches_grow_again_if_the_target_is_as_slow_for_any_size() {
        assert!(seconds(BatchSize(1), |_| 5000) < 300);
    }
}
