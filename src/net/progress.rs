//! The speed at which a packet arrives. Its bytes are a sign of life only if they arrive fast enough.

use std::time::Instant;

/// Mean rate in bytes a second below which the bytes of a packet do not count as a sign of life. The slowest
/// connections of devices (2G, at worst about 1,000 bytes a second) are twice as fast. At this rate a packet of 1 MiB
/// may take 35 minutes, and a packet that arrives byte by byte one and a half times the Keep Alive.
const KEEP_ALIVE_BYTE_RATE_MIN: u128 = 512;

/// The progress of the packet that is arriving.
#[derive(Debug, Default)]
pub(super) struct IncomingPacketProgress {
    since: Option<Instant>,
}

impl IncomingPacketProgress {
    /// Notes how many bytes of the packet have arrived. Returns whether that is a sign of life.
    pub fn handle_bytes(&mut self, received: usize, now: Instant) -> bool {
        let since = *self.since.get_or_insert(now);
        received as u128 * 1000 >= KEEP_ALIVE_BYTE_RATE_MIN * now.saturating_duration_since(since).as_millis()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    /// Returns for how many seconds a client with this Keep Alive can send at this rate before it counts as silent.
    fn lasts(keep_alive_secs: u64, rate: usize) -> u64 {
        let (mut progress, begin) = (IncomingPacketProgress::default(), Instant::now());
        let mut alive = 0;
        (1..10_000)
            .find(|&secs| {
                if progress.handle_bytes(rate * secs as usize, begin + Duration::from_secs(secs)) {
                    alive = secs;
                }
                2 * (secs - alive) > 3 * keep_alive_secs
            })
            .unwrap_or(u64::MAX)
    }

    #[test]
    fn a_slow_client_may_go_on_and_a_dribbling_one_may_not() {
        assert_eq!(lasts(10, 1000), u64::MAX);
        assert!(lasts(10, 1) < 20);
        assert!(lasts(10, 400) < 60);
    }
}
