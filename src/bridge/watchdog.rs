//! Detects a hanging hub sooner than the Keep Alive does, and allows for a slow WAN link. It is pure: `now` is an
//! argument.
//!
//! The hub answers each message and each ping. How long that may take follows from the answers so far.

use std::time::{Duration, Instant};

/// The time that the hub has for an answer, besides the time on the WAN link.
const HUB_RESPONSE_BASE_TIMEOUT: Duration = Duration::from_secs(8);
/// The bytes that a WAN link carries in the time of a round trip, at least: those of two small packets with their
/// headers.
const WAN_BYTES_PER_ROUND_TRIP_MIN: usize = 256;
/// The bytes that may have to arrive before any can be read: a compressed block, or a record of TLS.
const BYTES_BEFORE_READABLE_MAX: usize = 16 << 10;
/// After the watchdog has closed a silent connection, it closes no other for this long. The WAN link may only have
/// become slower, so it is measured anew.
const WATCHDOG_PAUSE_AFTER_CLOSE: Duration = Duration::from_secs(120);

/// Decides when an edge node gives up a connection on which its hub does not answer.
#[derive(Default)]
pub struct HubSilenceWatchdog {
    /// The shortest round trip of this connection.
    round_trip: Duration,
    /// The longest recent silence that an answer has ended.
    slowest: Duration,
    /// While a packet is unanswered: when the wait began, and when the hub's current silence began.
    waiting: Option<(Instant, Instant)>,
    last_verdict: Option<Instant>,
}

impl HubSilenceWatchdog {
    /// Handles a new connection, whose handshakes have taken this time. Those are at least two round trips.
    pub fn handle_connected(&mut self, handshakes: Duration) {
        (self.round_trip, self.waiting) = (handshakes / 2, None);
    }

    /// Notes a sign of life from the hub, which restarts the wait for its answer.
    pub fn handle_progress(&mut self, now: Instant) {
        if let Some((_, silent_since)) = &mut self.waiting {
            self.slowest = self.slowest.max(now.saturating_duration_since(*silent_since));
            *silent_since = now;
        }
    }

    /// Lets slow answers of the past count less. Call this with each ping.
    pub fn handle_tick(&mut self) {
        self.slowest = self.slowest * 3 / 4;
    }

    /// Notes that a connection was given up for its silence.
    pub fn handle_verdict(&mut self, now: Instant) {
        self.last_verdict = Some(now);
    }

    /// Returns when to give up the connection. `unanswered` has the bytes of the oldest packet without an answer.
    pub fn poll(&mut self, unanswered: Option<usize>, now: Instant) -> Option<Instant> {
        if let Some((asked, _)) = self.waiting.take_if(|_| unanswered.is_none()) {
            self.round_trip = self.round_trip.min(now.saturating_duration_since(asked));
        }
        let patience = self.patience(unanswered?);
        let deadline = self.waiting.get_or_insert((now, now)).1 + patience;
        Some(self.last_verdict.map_or(deadline, |at| deadline.max(at + WATCHDOG_PAUSE_AFTER_CLOSE)))
    }

    /// Returns how long the answer to a packet of this size may take.
    pub fn patience(&self, bytes: usize) -> Duration {
        let round_trips = (bytes.max(BYTES_BEFORE_READABLE_MAX) / WAN_BYTES_PER_ROUND_TRIP_MIN) as u32;
        HUB_RESPONSE_BASE_TIMEOUT + (self.round_trip * round_trips).max(4 * self.slowest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn patience_follows_the_line_and_the_packet() {
        let (mut watchdog, start) = (HubSilenceWatchdog::default(), Instant::now());
        let at = |millis| start + Duration::from_millis(millis);
        watchdog.handle_connected(Duration::from_secs(2));
        assert_eq!(watchdog.poll(Some(2), at(0)), Some(at(72_000)));
        watchdog.handle_progress(at(100));
        assert_eq!(watchdog.poll(None, at(100)), None);
        assert_eq!(watchdog.poll(Some(2), at(1000)), Some(at(15_400)));
        assert_eq!(watchdog.poll(Some(256_000), at(2000)), Some(at(109_000)));
        watchdog.handle_progress(at(6000));
        assert_eq!(watchdog.poll(Some(2), at(6000)), Some(at(34_000)));
        watchdog.handle_verdict(at(34_000));
        watchdog.handle_connected(Duration::ZERO);
        assert_eq!(watchdog.poll(Some(2), at(35_000)), Some(at(154_000)));
    }
}
