//! The beginning of every payload. The receiver sees from it who sent the message, its number and its age.

use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

/// Identifies a message, and has the time when it was sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PayloadStamp {
    /// The number of the run.
    pub run: u32,
    /// The number of the publisher, beginning with 0.
    pub publisher: u32,
    /// The number of the message, beginning with 0 for each publisher.
    pub number: u64,
    /// When the message was sent, or was due, in nanoseconds since 1970.
    pub sent: u64,
}

impl PayloadStamp {
    /// Length in bytes. No payload is shorter.
    pub const LEN: usize = 24;

    /// Returns the bytes for the payload.
    #[inline]
    pub fn to_bytes(self) -> [u8; PayloadStamp::LEN] {
        let mut bytes = [0; PayloadStamp::LEN];
        bytes[..4].copy_from_slice(&self.run.to_be_bytes());
        bytes[4..8].copy_from_slice(&self.publisher.to_be_bytes());
        bytes[8..16].copy_from_slice(&self.number.to_be_bytes());
        bytes[16..].copy_from_slice(&self.sent.to_be_bytes());
        bytes
    }

    /// Reads the beginning of a payload. Returns `None` if it is too short. Check [`PayloadStamp::run`] to see whether it is a
    /// stamp at all.
    #[inline]
    pub fn read(payload: &[u8]) -> Option<PayloadStamp> {
        let (run, rest) = payload.split_first_chunk()?;
        let (publisher, rest) = rest.split_first_chunk()?;
        let (number, rest) = rest.split_first_chunk()?;
        let (sent, _) = rest.split_first_chunk()?;
        Some(PayloadStamp {
            run: u32::from_be_bytes(*run),
            publisher: u32::from_be_bytes(*publisher),
            number: u64::from_be_bytes(*number),
            sent: u64::from_be_bytes(*sent),
        })
    }
}

/// A clock that never jumps, and that two processes of one machine share. It is the wall clock at the beginning of the
/// run plus the monotonic time since.
#[derive(Clone, Copy, Debug)]
pub struct MonotonicUnixClock {
    began: Instant,
    began_unix: Duration,
}

impl MonotonicUnixClock {
    /// Starts the clock.
    pub fn start() -> MonotonicUnixClock {
        let began_unix = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        MonotonicUnixClock { began: Instant::now(), began_unix }
    }

    /// Converts a time to nanoseconds since 1970.
    #[inline]
    pub fn unix_nanos(self, at: Instant) -> u64 {
        let time = self.began_unix + at.saturating_duration_since(self.began);
        u64::try_from(time.as_nanos()).unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stamp_is_read_as_it_was_written() {
        let stamp = PayloadStamp {
            run: 7,
            publisher: 1 << 20,
            number: u64::MAX - 1,
            sent: 1_700_000_000_000_000_001,
        };
        let mut payload = stamp.to_bytes().to_vec();
        payload.extend_from_slice(b"more");
        assert_eq!(PayloadStamp::read(&payload), Some(stamp));
        assert_eq!(PayloadStamp::read(&payload[..PayloadStamp::LEN - 1]), None);
    }
}
