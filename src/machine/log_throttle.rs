//! Limits how often an event is logged. It has no clock: `now` is an argument.

use std::time::{Duration, Instant};

/// A limit of one log line in `SECS` seconds, which counts the events in between.
#[derive(Debug, Default)]
pub struct LogThrottle<const SECS: u64> {
    next_line: Option<Instant>,
    suppressed: u64,
}

impl<const SECS: u64> LogThrottle<SECS> {
    /// Counts an event. If it is to be logged, returns the number of events that were suppressed since the last line.
    pub fn admit(&mut self, now: Instant) -> Option<u64> {
        if self.next_line.is_some_and(|next_line| now < next_line) {
            self.suppressed += 1;
            return None;
        }
        self.next_line = Some(now + Duration::from_secs(SECS));
        Some(std::mem::take(&mut self.suppressed))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_tells_how_many_were_suppressed() {
        let (mut throttle, begin) = (LogThrottle::<10>::default(), Instant::now());
        let lines = [0, 1, 9, 10, 30].map(|secs| throttle.admit(begin + Duration::from_secs(secs)));
        assert_eq!(lines, [Some(0), None, None, Some(2), Some(0)]);
    }
}
