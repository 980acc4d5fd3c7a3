//! Estimates the share of lost packets from the counters of a transport.

use std::time::{Duration, Instant};

/// The most packets that the estimate rests on. More would hide the first losses of a busy link, which slow TCP down at once.
const PACKETS_MAX: f64 = 200.0;
/// The fewest packets that it assumes, so that one loss on an idle link is not taken for many.
const PACKETS_MIN: f64 = 20.0;
/// The time after which a packet counts half.
const HALF_LIFE: Duration = Duration::from_secs(8);
/// A link becomes lossy with more than one recent loss.
const LOSSY_FROM: f64 = 1.5;
/// A link stays lossy until it has lost less than this share for [`CALM`].
const CLEAN_BELOW: f64 = 0.001;
const CALM: Duration = Duration::from_secs(60);

/// The recent packets towards one node.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LossMeter {
    sent: f64,
    lost: f64,
    measured: Option<Instant>,
    lossy_until: Option<Instant>,
}

impl LossMeter {
    /// Handles the numbers of packets that were sent and lost since the last call.
    pub fn handle_packets(&mut self, sent: u64, lost: u64, now: Instant) {
        let passed =
            self.measured.replace(now).map_or(Duration::ZERO, |at| now.saturating_duration_since(at));
        let kept = 0.5_f64.powf(passed.div_duration_f64(HALF_LIFE));
        let (sent, lost) = (self.sent * kept + sent as f64, self.lost * kept + lost as f64);
        let scale = (PACKETS_MAX / sent.max(1.0)).min(1.0);
        (self.sent, self.lost) = (sent * scale, lost * scale);
        if self.lost >= LOSSY_FROM || self.is_lossy(now) && self.share() >= CLEAN_BELOW {
            self.take_for_lossy(now);
        }
    }

    /// Lets the link count as lossy for a while.
    pub fn take_for_lossy(&mut self, now: Instant) {
        self.lossy_until = Some(now + CALM);
    }

    pub fn is_lossy(&self, now: Instant) -> bool {
        self.lossy_until.is_some_and(|until| now < until)
    }

    pub fn share(&self) -> f64 {
        (self.lost / self.sent.max(PACKETS_MIN)).min(1.0)
    }
}
