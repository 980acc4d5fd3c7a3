//! Decides which losses of forwarded messages are logged.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// Time between two warnings with the same reason.
const WARN_EVERY: Duration = Duration::from_secs(10);

/// The losses that were logged, so that each is logged once, and not too often.
#[derive(Debug, Default)]
pub struct LossAlarms {
    told: BTreeMap<&'static str, (u64, Instant)>,
    polled: Option<Instant>,
}

/// The number of messages that were dropped for one reason since the last warning.
#[derive(Debug, PartialEq, Eq)]
pub struct Loss {
    pub reason: &'static str,
    pub dropped: u64,
}

impl LossAlarms {
    /// Returns the losses to log now. `dropped` returns the counts from the start, by reason. It is called once a
    /// second.
    pub fn poll(&mut self, now: Instant, dropped: impl FnOnce() -> BTreeMap<&'static str, u64>) -> Vec<Loss> {
        if self.polled.is_some_and(|polled| now.saturating_duration_since(polled) < Duration::from_secs(1)) {
            return Vec::new();
        }
        self.polled = Some(now);
        let mut losses = Vec::new();
        for (reason, count) in dropped() {
            let told = self.told.get(reason).copied();
            // If a peer is gone, its counts are gone as well, so the sum can fall.
            let last = told.map_or(0, |(last, _)| last.min(count));
            let due = told.is_none_or(|(_, when)| now.saturating_duration_since(when) >= WARN_EVERY);
            if count > last && due {
                self.told.insert(reason, (count, now));
                losses.push(Loss { reason, dropped: count - last });
            } else if let Some((told, _)) = self.told.get_mut(reason) {
                *told = last;
            }
        }
        losses
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_loss_is_reported_once_and_not_too_often() {
        let mut alarms = LossAlarms::default();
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
