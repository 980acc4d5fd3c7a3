//! The time for which a link gathers messages after a short write. On a full network, the headers and acknowledgements of a
//! packet cost ten times as much as a compressed reading, so fewer packets carry more readings (Nagle's algorithm).

use std::time::{Duration, Instant};

/// Links gather for this many times the network's queue, up to the second value. That is less than a second, so
/// that a sensor with one reading a second does not wait.
const GATHERING_PER_QUEUE_AND_MAX: (u32, Duration) = (6, Duration::from_millis(800));
/// The time halves within this period. Gathering shortens the queue, so it must not end as soon as the queue has.
const GATHERING_HALF_LIFE: Duration = Duration::from_secs(8);

/// The time for which all links of a node gather, and when it was set.
#[derive(Debug, Default)]
pub(super) struct GatheringTime(Option<(Duration, Instant)>);

impl GatheringTime {
    /// Handles the queue of a network that was full lately.
    pub fn handle_queue(&mut self, queueing: Duration, now: Instant) {
        let (factor, most) = GATHERING_PER_QUEUE_AND_MAX;
        let time = (factor * queueing).min(most);
        if time > self.at(now) {
            self.0 = Some((time, now));
        }
    }

    /// Returns the present time to gather.
    pub fn at(&self, now: Instant) -> Duration {
        let Some((time, since)) = self.0 else { return Duration::ZERO };
        time.mul_f64(0.5_f64.powf(now.saturating_duration_since(since).div_duration_f64(GATHERING_HALF_LIFE)))
    }
}
