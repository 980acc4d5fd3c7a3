//! Limits how much of a long frame is under way. TCP would fill the queue of the network with it, and nothing overtakes there.
//! Each part goes with a ping, whose answer confirms it. Short frames need none of this: their streams have windows.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

use crate::cluster::mesh::LinkProof;

/// The smallest window, which is also the first, and the largest.
const WINDOW: (usize, usize) = (8 << 10, 8 << 20);
/// The window aims at answers within this time and three of the shortest round trips, which leaves room to repair a loss.
const QUEUE: Duration = Duration::from_millis(100);

/// The parts that are not confirmed.
pub struct Flight {
    window: usize,
    /// The time and the bytes of each write.
    parts: VecDeque<(Instant, usize)>,
    adjusted: Instant,
}

impl Flight {
    pub fn new(now: Instant) -> Flight {
        Flight { window: WINDOW.0, parts: VecDeque::new(), adjusted: now }
    }

    pub fn handle_written(&mut self, bytes: usize, now: Instant) {
        self.parts.push_back((now, bytes));
    }

    /// Handles the last answer on a link with this shortest round trip. Returns whether the next part has to wait.
    pub fn is_full(&mut self, LinkProof { answered, asked }: LinkProof, shortest: Duration) -> bool {
        let was_limited = 2 * self.bytes() >= self.window;
        // The times in pings are rounded down.
        self.parts.retain(|(written, _)| *written > asked + Duration::from_micros(10));
        if was_limited && asked >= self.adjusted && answered > self.adjusted {
            let room = (3 * shortest + QUEUE).div_duration_f64(answered - asked).clamp(0.5, 2.0);
            self.window = ((self.window as f64 * room) as usize).clamp(WINDOW.0, WINDOW.1);
            self.adjusted = answered;
        }
        self.bytes() >= self.window
    }

    fn bytes(&self) -> usize {
        self.parts.iter().map(|(_, bytes)| bytes).sum()
    }
}
