//! The delay of a path: all that a stream, a replica or a handover learns of the network.

use std::ops::Add;
use std::time::Duration;

/// The bytes that one sender may queue on a network that has been full lately, and the round trip for which it may queue as many more.
const SEND_WINDOW_BURST: (usize, Duration) = (4800, Duration::from_millis(250));

/// The time that a request and its response take on a path.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PathDelay {
    /// The round trip if no packet is lost.
    pub round_trip: Duration,
    /// The extra time that retransmitting lost packets often takes.
    pub repair: Duration,
    /// The extra time spent in the queues of a congested network.
    pub queue: Duration,
    /// The time for which the send window may hold a frame back while the path works.
    pub stall: Duration,
}

impl PathDelay {
    /// The longest round trip of a LAN. A path with a longer one may have little bandwidth.
    pub const LAN_ROUND_TRIP_MAX: Duration = Duration::from_millis(15);

    /// Returns whether a large transfer may take long.
    pub fn may_have_low_bandwidth(self) -> bool {
        !self.stall.is_zero() || self.round_trip >= PathDelay::LAN_ROUND_TRIP_MAX
    }

    /// Returns the bytes that one sender may queue without holding up the others of its class.
    pub fn burst_bytes(self) -> usize {
        let (bytes, round_trip) = SEND_WINDOW_BURST;
        match self.stall {
            Duration::ZERO => usize::MAX,
            _ => bytes * (1 + self.round_trip.div_duration_f64(round_trip) as usize),
        }
    }

    /// Returns the time for which to wait for an answer.
    pub fn total(self) -> Duration {
        self.round_trip + self.repair + self.queue
    }
}

impl Add for PathDelay {
    type Output = PathDelay;

    fn add(self, other: PathDelay) -> PathDelay {
        PathDelay {
            round_trip: self.round_trip + other.round_trip,
            repair: self.repair + other.repair,
            queue: self.queue + other.queue,
            stall: self.stall.max(other.stall),
        }
    }
}
