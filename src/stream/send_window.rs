//! Limits how much of a stream is in flight at a time.
//!
//! Everything that is written to a socket delays what is written later: acknowledgements, pings, routes and QoS 0
//! messages. So a buffer that drains after an outage is not written to the link at once, but follows the
//! acknowledgements. The window grows while these return about as fast as the fastest so far. It shrinks when the data
//! in flight takes much longer than that. The delay is measured, as in LEDBAT (RFC 6817), because on a slow link the
//! queue in front of it must stay short.

use std::time::{Duration, Instant};

use crate::PathDelay;

/// The bytes that may be in flight on a new link.
const INITIAL_SEND_WINDOW_BYTES: usize = 64 << 10;
/// The smallest window. A link that takes long for so few bytes is slow.
const SEND_WINDOW_BYTES_MIN: usize = 16 << 10;

/// The largest window. It is enough for 40 MB/s at 100 ms.
const SEND_WINDOW_BYTES_MAX: usize = 4 << 20;
/// The window grows while the stream causes less delay than this.
const WINDOW_GROWS_BELOW_DELAY: Duration = Duration::from_millis(20);
/// The window shrinks when the stream causes more delay than this.
const WINDOW_SHRINKS_ABOVE_DELAY: Duration = Duration::from_millis(80);

/// Limits the bytes that one stream has in flight on one link, by the delay of the acknowledgements.
#[derive(Debug)]
pub struct StreamSendWindow {
    window: usize,
    /// The shortest time until an acknowledgement so far.
    quickest: Option<Duration>,
    /// The longest recent time until an acknowledgement. It decays with each measurement.
    pub slowest: Duration,
    /// The forward whose acknowledgement is timed, and when it was sent.
    timed: Option<(u64, Instant)>,
    /// Whether the window has been full since the last measurement. Otherwise a short delay is no reason to let it
    /// grow.
    limited: bool,
    /// The network delay to the destination. `is_far` says whether the destination is in another site.
    pub delay: PathDelay,
    pub is_far: bool,
}

impl Default for StreamSendWindow {
    fn default() -> Self {
        StreamSendWindow {
            window: INITIAL_SEND_WINDOW_BYTES,
            quickest: None,
            slowest: Duration::ZERO,
            timed: None,
            limited: false,
            delay: PathDelay::default(),
            is_far: false,
        }
    }
}

impl StreamSendWindow {
    /// Returns to the initial window, because the link or path has changed.
    pub fn reset(&mut self) {
        *self = StreamSendWindow {
            slowest: self.slowest,
            delay: self.delay,
            is_far: self.is_far,
            ..StreamSendWindow::default()
        };
    }

    /// Returns how many bytes may be in flight. A single message may exceed this.
    pub fn window(&self) -> usize {
        debug_assert!(self.window >= SEND_WINDOW_BYTES_MIN, "the window is below its minimum");
        self.window
    }

    /// Notes that the window is full and there is more to send.
    pub fn handle_full(&mut self) {
        self.limited = true;
    }

    /// Notes that the forward of this number is sent.
    pub fn handle_sent(&mut self, sequence: u64, now: Instant) {
        self.timed.get_or_insert((sequence, now));
    }

    /// Notes that all forwards up to this number have arrived.
    pub fn handle_ack(&mut self, sequence: u64, now: Instant) {
        let Some((_, sent)) = self.timed.take_if(|(timed, _)| *timed <= sequence) else { return };
        let took = now.saturating_duration_since(sent);
        let quickest = self.quickest.map_or(took, |quickest| quickest.min(took));
        (self.quickest, self.slowest) = (Some(quickest), took.max(self.slowest * 3 / 4));
        let limited = std::mem::take(&mut self.limited);
        // The thresholds allow for retransmissions, which are no sign of a queue: each lost packet delays all later
        // ones by a round trip.
        let PathDelay { round_trip, repair, .. } = self.delay;
        let grows_below = WINDOW_GROWS_BELOW_DELAY + 4 * round_trip + repair;
        let shrinks_above = WINDOW_SHRINKS_ABOVE_DELAY + 10 * round_trip + 3 * repair;
        match took - quickest {
            caused if caused < grows_below && limited => {
                self.window = (2 * self.window).min(SEND_WINDOW_BYTES_MAX)
            }
            caused if caused > shrinks_above => self.window = (self.window / 2).max(SEND_WINDOW_BYTES_MIN),
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends without end over a link with this speed and round trip. Returns the bytes that arrived in ten seconds, and
    /// the most that were in flight in the last five.
    fn run(bytes_per_sec: f64, round_trip: Duration) -> (f64, usize) {
        const MESSAGE: usize = 1000;
        let began = Instant::now();
        let mut pace = StreamSendWindow::default();
        let (mut sent, mut acked, mut most) = (0u64, 0u64, 0);
        // For each message in flight, the time when it has passed the slowest part of the link and is acknowledged.
        let mut under_way = std::collections::VecDeque::new();
        let mut free_at = began;
        let mut now = began;
        while now < began + Duration::from_secs(10) {
            while under_way.len() * MESSAGE < pace.window() {
                sent += 1;
                pace.handle_sent(sent, now);
                free_at = free_at.max(now) + Duration::from_secs_f64(MESSAGE as f64 / bytes_per_sec);
                under_way.push_back(free_at + round_trip);
            }
            pace.handle_full();
            if now > began + Duration::from_secs(5) {
                most = most.max(under_way.len() * MESSAGE);
            }
            now = under_way.pop_front().expect("one is under way");
            acked += 1;
            pace.handle_ack(acked, now);
        }
        (acked as f64 * MESSAGE as f64, most)
    }

    #[test]
    fn a_link_is_filled_and_its_queue_stays_short() {
        for (megabits, round_trip_ms) in
            [(1.0, 1), (1.0, 100), (10.0, 20), (100.0, 1), (100.0, 100), (1000.0, 5)]
        {
            let bytes_per_sec = megabits * 1e6 / 8.0;
            let round_trip = Duration::from_millis(round_trip_ms);
            let (arrived, under_way) = run(bytes_per_sec, round_trip);
            let used = arrived / (10.0 * bytes_per_sec);
            let delay = under_way as f64 / bytes_per_sec;
            println!("{megabits} Mbit/s, {round_trip:?}: {:.0} % used, {delay:.3} s under way", used * 100.0);
            assert!(used > 0.8, "{used}");
            assert!(delay < round_trip.as_secs_f64() + 0.3, "{delay} s");
        }
    }

    #[test]
    fn a_peer_that_acknowledges_what_it_likes_gets_a_window_within_its_bounds() {
        let mut pace = StreamSendWindow::default();
        let now = Instant::now();
        pace.handle_ack(u64::MAX, now);
        for number in 1..100 {
            pace.handle_sent(number, now);
            pace.handle_ack(u64::MAX, now);
        }
        assert_eq!(pace.window(), INITIAL_SEND_WINDOW_BYTES, "so little does not fill it");
        for number in 1..100 {
            pace.handle_sent(number, now);
            pace.handle_full();
            pace.handle_ack(u64::MAX, now);
        }
        assert_eq!(pace.window(), SEND_WINDOW_BYTES_MAX);
        for number in 1..100 {
            pace.handle_sent(number, now);
            pace.handle_ack(number, now + Duration::from_secs(60));
        }
        assert_eq!(pace.window(), SEND_WINDOW_BYTES_MIN);
    }
}
