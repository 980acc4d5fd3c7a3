//! Decides which losses of forwarded messages are logged.

use std::collections::BTreeMap;
use std::time::Instant;

use rumormq_machine::log_throttle::LogThrottle;

/// The losses that were logged, so that each is logged once, and not too often.
#[derive(Debug, Default)]
pub struct LossWarningLimiter {
    /// For each reason: the count of dropped messages at the last warning, and the rate limit for warnings.
    logged: BTreeMap<&'static str, (u64, LogThrottle<10>)>,
    polls: LogThrottle<1>,
}

/// The number of messages that were dropped for one reason since the last warning.
#[derive(Debug, PartialEq, Eq)]
pub struct DroppedForwards {
    pub reason: &'static str,
    pub dropped: u64,
}

impl LossWarningLimiter {
    /// Returns the losses to log now. `dropped` returns the counts from the start, by reason. It is called once a
    /// second.
    pub fn poll(
        &mut self,
        now: Instant,
        dropped: impl FnOnce() -> BTreeMap<&'static str, u64>,
    ) -> Vec<DroppedForwards> {
        let Some(_) = self.polls.admit(now) else { return Vec::new() };
        let mut losses = Vec::new();
        for (reason, count) in dropped() {
            let (logged, throttle) = self.logged.entry(reason).or_default();
            // If a peer is gone, its counts are gone as well, so the sum can fall.
            *logged = count.min(*logged);
            if count > *logged && throttle.admit(now).is_some() {
                losses.push(DroppedForwards { reason, dropped: count - *logged });
                *logged = count;
            }
        }
        losses
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn each_loss_is_reported_once_and_not_too_often() {
        let mut alarms = LossWarningLimiter::default();
        let began = Instant::now();
        let mut poll = |secs: u64, age: u64, overflow: u64| {
            let counts = || BTreeMap::from([("age", age), ("overflow", overflow)]);
            let losses = alarms.poll(began + Duration::from_secs(secs), counts);
            losses.into_iter().map(|loss| (loss.reason, loss.dropped)).collect::<Vec<_>>()
        };
        assert_eq!(poll(0, 0, 0), []);
        assert_eq!(poll(1, 0, 5), [("overflow", 5)]);
        assert_eq!(poll(2, 1, 9), [("age", 1)], "a cause of its own");
        assert_eq!(poll(11, 1, 20), [("overflow", 15)], "what came in between is not forgotten");
        assert_eq!(poll(60, 1, 20), []);
        assert_eq!(poll(61, 1, 3), [], "a peer is gone, with its counts");
        assert_eq!(poll(62, 1, 4), [("overflow", 1)]);
    }
}
