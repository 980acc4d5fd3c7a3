//! Spaces the repeats of a QUIC connection whose timers are those of a LAN. The module does no I/O.
//!
//! Such a connection repeats an unanswered packet after a few milliseconds, and the peer acknowledges each copy. On a radio, one
//! reading then causes over thirty packets before the first answer can correct the timers.

use std::time::{Duration, Instant};

/// A longer datagram may belong to a burst that an acknowledgement has released, and always passes.
const FULL_DATAGRAM_BYTES_MIN: usize = 1100;

/// Tells the repeats to one address from new packets. A write causes a packet, and so does a packet that arrives.
#[derive(Debug, Default)]
pub(super) struct RepeatSpacing {
    /// The least time before a repeat.
    pub pause: Duration,
    /// The number of repeats that were not sent. QUIC takes them for lost.
    pub withheld: u64,
    /// The number of packets that may still be new.
    expected: u32,
    sent: Option<Instant>,
}

impl RepeatSpacing {
    /// Handles a write to the connection. Flow control may split it.
    pub fn handle_write(&mut self) {
        self.expected = 2;
    }

    /// Handles a packet from the peer.
    pub fn handle_arrival(&mut self) {
        self.expected = self.expected.max(1);
    }

    /// Returns whether to send a datagram.
    pub fn admit(&mut self, bytes: usize, now: Instant) -> bool {
        let is_new = bytes >= FULL_DATAGRAM_BYTES_MIN || self.expected > 0;
        if !is_new && self.sent.is_some_and(|at| now < at + self.pause) {
            self.withheld += 1;
            return false;
        }
        self.expected = self.expected.saturating_sub(u32::from(bytes < FULL_DATAGRAM_BYTES_MIN));
        self.sent = Some(now);
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeats_wait_for_the_pause_and_new_packets_do_not() {
        let (start, pause) = (Instant::now(), Duration::from_millis(50));
        let mut spacing = RepeatSpacing { pause, ..RepeatSpacing::default() };
        let admit = |it: &mut RepeatSpacing, bytes, ms| it.admit(bytes, start + Duration::from_millis(ms));
        spacing.handle_write();
        let sent = [0, 2, 6, 14, 30, 62, 63].map(|ms| admit(&mut spacing, 100, ms));
        assert_eq!(sent, [true, true, false, false, false, true, false]);
        assert!(admit(&mut spacing, 1200, 64));
        spacing.handle_arrival();
        assert!(admit(&mut spacing, 50, 65) && !admit(&mut spacing, 50, 66));
        assert_eq!(spacing.withheld, 5);
    }
}
