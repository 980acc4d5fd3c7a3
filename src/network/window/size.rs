//! The size of the send window. It follows the queue that the quickest answer of each round trip shows, because slower
//! answers may have waited for a retransmission.

use std::time::{Duration, Instant};

/// The bytes that fit into a packet, beside a ping and all headers.
pub const PACKET_PAYLOAD_BYTES: usize = 1080;
/// A shorter write leaves much of its packet unused.
pub const FULL_WRITE_BYTES_MIN: usize = PACKET_PAYLOAD_BYTES * 3 / 4;
/// The size of a new window, and of one that is not used.
const INITIAL_WINDOW_BYTES: usize = 2 * PACKET_PAYLOAD_BYTES;
/// The least size still carries a few readings in each round trip.
const WINDOW_BYTES_MIN: usize = PACKET_PAYLOAD_BYTES;
pub(super) const WINDOW_BYTES_MAX: usize = 8 << 20;
/// An answer is late if it waits in queues for longer than this time plus two shortest round trips. That leaves time to
/// retransmit a lost packet.
const TARGET_QUEUEING_DELAY: Duration = Duration::from_millis(100);
/// A later answer is taken to have waited for retransmissions, because networks drop packets that wait so long.
const QUEUEING_DELAY_MAX: Duration = Duration::from_secs(1);
/// The window stops growing if an answer takes this time plus two shortest round trips, with its wait in the socket. The
/// transport then sends less than the window allows, and more would only wait in front of later frames.
const SOCKET_DELAY_MAX: Duration = Duration::from_secs(4);
/// In a smaller window, most lost packets are the last in flight, and only a timer reveals them.
const LOSSY_WINDOW_BYTES: usize = 32 * PACKET_PAYLOAD_BYTES;
/// A size that no answer has confirmed for this long is forgotten, because the network may have changed.
const WINDOW_VALID_FOR: Duration = Duration::from_secs(10);
/// The window halves after so many missing answers in a row.
const MISSES_BEFORE_HALVING: u32 = 3;

/// The limit on unanswered bytes, with the measurements of the present round trip.
#[derive(Debug)]
pub(super) struct WindowSize {
    pub bytes: usize,
    /// The time that the quickest answer of the last round trip has spent in queues.
    pub queueing: Duration,
    /// Whether the last round trip had only late answers, or none.
    pub is_congested: bool,
    misses: u32,
    round: WindowRound,
}

#[derive(Debug)]
struct WindowRound {
    began: Instant,
    most_used: usize,
    /// The time that the quickest answer took, and the shortest round trip of its path.
    quickest: (Duration, Duration),
}

impl WindowRound {
    fn new(began: Instant) -> WindowRound {
        WindowRound { began, most_used: 0, quickest: (Duration::MAX, Duration::ZERO) }
    }
}

impl WindowSize {
    pub fn new(now: Instant) -> WindowSize {
        WindowSize {
            bytes: INITIAL_WINDOW_BYTES,
            queueing: Duration::ZERO,
            is_congested: false,
            misses: 0,
            round: WindowRound::new(now),
        }
    }

    /// Handles the bytes that are in flight after a write.
    pub fn handle_use(&mut self, used: usize) {
        self.round.most_used = self.round.most_used.max(used);
    }

    /// Handles that no bytes are in flight.
    pub fn handle_idle(&mut self, now: Instant) {
        if now > self.round.began + WINDOW_VALID_FOR {
            *self = WindowSize::new(now);
        }
    }

    /// Handles the answer to a ping that has left at `asked`, on a path with the round trip `shortest`.
    pub fn handle_answer(&mut self, asked: Instant, took: Duration, shortest: Duration, now: Instant) {
        self.round.quickest = self.round.quickest.min((took, shortest));
        self.misses = 0;
        if asked < self.round.began {
            return;
        }
        let WindowRound { most_used, quickest: (took, shortest), .. } =
            std::mem::replace(&mut self.round, WindowRound::new(now));
        let room = (3 * shortest + TARGET_QUEUEING_DELAY).div_duration_f64(took);
        (self.queueing, self.is_congested) =
            (took.saturating_sub(shortest).min(QUEUEING_DELAY_MAX), room < 1.0);
        // A step goes half of the way, because its effect shows only one round trip later.
        let factor = if self.is_congested { 0.7 } else { f64::midpoint(1.0, room).clamp(1.125, 2.0) };
        let factor = factor.min((SOCKET_DELAY_MAX + 2 * shortest).div_duration_f64(now - asked).max(1.0));
        let most = (2 * most_used).clamp(INITIAL_WINDOW_BYTES, WINDOW_BYTES_MAX);
        self.bytes = ((self.bytes as f64 * factor) as usize).clamp(WINDOW_BYTES_MIN, most);
    }

    /// Handles an answer on a link with waiting bytes, if probes have seen no queue lately. Returns whether it was so late that
    /// it has waited for a retransmission timer. A small window then grows, or it would take minutes to leave that state.
    pub fn handle_answer_without_queue(&mut self, asked: Instant, shortest: Duration, now: Instant) -> bool {
        let is_starved = self.bytes < LOSSY_WINDOW_BYTES && now > asked + QUEUEING_DELAY_MAX + 2 * shortest;
        if is_starved && asked >= self.round.began {
            (self.bytes, self.misses, self.round) = (2 * self.bytes, 0, WindowRound::new(now));
        }
        is_starved
    }

    /// Handles that the shortest round trip is not known, so that no answer can show a queue.
    pub fn handle_doubt(&mut self) {
        (self.bytes, self.is_congested) = (WINDOW_BYTES_MIN, true);
    }

    /// Handles that an answer is overdue.
    pub fn handle_miss(&mut self) {
        self.misses += 1;
        if self.misses == MISSES_BEFORE_HALVING {
            (self.bytes, self.is_congested, self.misses) = ((self.bytes / 2).max(WINDOW_BYTES_MIN), true, 0);
        }
    }
}
