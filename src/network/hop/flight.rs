//! Limits how many bytes of a long frame are in flight. TCP would otherwise fill the network's queue, where urgent
//! frames cannot overtake. Each write goes with a ping, whose answer confirms it. Short frames need no such limit,
//! because their streams have flow control.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::link_state::LinkLivenessProof;

/// The lowest and highest limit on the unconfirmed bytes of long frames. A link starts with the lowest.
const LONG_FRAME_WINDOW_BYTES_RANGE: (usize, usize) = (8 << 10, 8 << 20);
/// The limit on bytes in flight is adjusted so that pings are answered within this time plus three shortest round
/// trips. That leaves time to retransmit a lost packet.
const TARGET_QUEUEING_DELAY: Duration = Duration::from_millis(100);

/// A congestion window for long frames: the writes that no ping answer has confirmed yet, and a limit on their bytes.
pub struct LongFrameCongestionWindow {
    window: usize,
    /// The time and the bytes of each write.
    parts: VecDeque<(Instant, usize)>,
    adjusted: Instant,
}

impl LongFrameCongestionWindow {
    pub fn new(now: Instant) -> LongFrameCongestionWindow {
        LongFrameCongestionWindow {
            window: LONG_FRAME_WINDOW_BYTES_RANGE.0,
            parts: VecDeque::new(),
            adjusted: now,
        }
    }

    pub fn handle_written(&mut self, bytes: usize, now: Instant) {
        self.parts.push_back((now, bytes));
    }

    /// Confirms the writes up to the last answered ping, and adjusts the window. `shortest` is the link's shortest
    /// round trip. Returns whether the next write of a long frame must wait.
    pub fn is_full(
        &mut self,
        LinkLivenessProof { answered, asked }: LinkLivenessProof,
        shortest: Duration,
    ) -> bool {
        let was_limited = 2 * self.bytes() >= self.window;
        // The times in pings are rounded down.
        self.parts.retain(|(written, _)| *written > asked + Duration::from_micros(10));
        if was_limited && asked >= self.adjusted && answered > self.adjusted {
            let room =
                (3 * shortest + TARGET_QUEUEING_DELAY).div_duration_f64(answered - asked).clamp(0.5, 2.0);
            self.window = ((self.window as f64 * room) as usize)
                .clamp(LONG_FRAME_WINDOW_BYTES_RANGE.0, LONG_FRAME_WINDOW_BYTES_RANGE.1);
            self.adjusted = answered;
        }
        self.bytes() >= self.window
    }

    fn bytes(&self) -> usize {
        self.parts.iter().map(|(_, bytes)| bytes).sum()
    }
}
