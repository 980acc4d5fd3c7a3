//! The congestion window of QUIC between nodes.
//!
//! CUBIC takes each loss for congestion, and at 30 % loss keeps two packets in flight. So its window has a minimum (the
//! floor) here, which follows the round trip (as in FAST TCP). The floor grows while no queue builds up, and shrinks
//! when one does. On a link that other traffic fills, it falls below CUBIC's window, and the connection takes the share
//! of any other.
//!
//! Jitter lengthens the mean round trip as a queue does. But a queue changes little from one answer to the next, so
//! that change is measured, and allowed for.

use std::any::Any;
use std::sync::Arc;
use std::time::{Duration, Instant};

use quinn::congestion::{Controller, ControllerFactory, CubicConfig};
use quinn_proto::RttEstimator;

/// The queueing delay that is tolerated before the minimum congestion window shrinks, in addition to an eighth of the
/// shortest round trip. Busy nodes answer that much later.
const TOLERATED_QUEUEING_DELAY: Duration = Duration::from_millis(4);
/// The multiple of the measured jitter that is added to the tolerated queueing delay.
const TOLERATED_JITTER_FACTOR: u32 = 4;
/// The least time between two adjustments of the minimum congestion window to the round trip.
const CONGESTION_ROUND_MIN: Duration = Duration::from_millis(8);
/// From this share of lost bytes on, queueing delay is judged by the quickest acknowledgement of a round trip, because
/// slower ones may follow a lost one. Below it, the mean is used, because the first packet of a burst passes before the
/// burst has filled the queue.
const HEAVY_PACKET_LOSS_THRESHOLD: f64 = 0.15;
/// After this time and this many round trips, the minimum congestion window is halved for [`MIN_RTT_PROBE_ROUNDS`]. That drains
/// the connection's own queue, and reveals the true shortest round trip. A connection that began behind a queue would
/// otherwise never yield to other traffic.
const MIN_RTT_PROBE_AFTER: (Duration, u32) = (Duration::from_secs(1), 10);
const MIN_RTT_PROBE_ROUNDS: u32 = 2;
/// The smallest congestion window, in packets. With fewer, most losses would be noticed only by a timer.
const CONGESTION_WINDOW_PACKETS_MIN: f64 = 4.0;
/// The cap on the minimum congestion window, in bytes. The stream's flow control allows no more anyway.
const CONGESTION_WINDOW_FLOOR_MAX: f64 = (4 << 20) as f64;
/// The bytes over which losses are counted. If half of them are lost, something drops packets without queueing them.
const PACKET_LOSS_SAMPLE_BYTES: u64 = 64 * 1200;

/// Builds congestion controllers that tolerate random loss: CUBIC with an adaptive minimum window.
pub(super) struct LossTolerantCubicFactory;

struct LossTolerantCubic {
    cubic: Box<dyn Controller>,
    floor: MinimumCongestionWindow,
    /// Whether CUBIC is in its first slow start.
    is_starting: bool,
}

#[derive(Clone, Copy, Debug)]
struct MinimumCongestionWindow {
    bytes: f64,
    least: f64,
    round: CongestionRound,
    /// When the window was last halved to measure the shortest round trip, and the number of round trips since.
    paused: (Instant, u32),
    acked: u64,
    lost: u64,
    /// Whether the last measured share of lost bytes has reached [`HEAVY_PACKET_LOSS_THRESHOLD`].
    is_heavy: bool,
    jitter: RoundTripJitter,
}

/// The usual change of the round trip between two acknowledgements (RFC 3550, 6.4.1).
#[derive(Clone, Copy, Debug, Default)]
struct RoundTripJitter {
    /// The round trip of the newest packet in the present acknowledgement, and in the one before.
    newest: Option<Duration>,
    former: Option<Duration>,
    mean: Duration,
}

impl RoundTripJitter {
    fn handle_end_of_acks(&mut self) {
        let Some(newest) = self.newest.take() else { return };
        let change = self.former.replace(newest).map_or(Duration::ZERO, |former| former.abs_diff(newest));
        self.mean = (15 * self.mean + change) / 16;
    }
}

/// The measurements that are collected during the current round trip.
#[derive(Clone, Copy, Debug)]
struct CongestionRound {
    began: Instant,
    /// Whether the congestion window, and not the application, has limited sending in this round trip.
    is_limited: bool,
    quickest: Duration,
}

impl CongestionRound {
    fn new(began: Instant) -> CongestionRound {
        CongestionRound { began, is_limited: false, quickest: Duration::MAX }
    }
}

impl ControllerFactory for LossTolerantCubicFactory {
    fn build(self: Arc<Self>, now: Instant, mtu: u16) -> Box<dyn Controller> {
        let cubic = Arc::new(CubicConfig::default()).build(now, mtu);
        Box::new(LossTolerantCubic {
            floor: MinimumCongestionWindow::new(cubic.initial_window(), mtu, now),
            cubic,
            is_starting: true,
        })
    }
}

impl MinimumCongestionWindow {
    fn new(bytes: u64, mtu: u16, now: Instant) -> MinimumCongestionWindow {
        MinimumCongestionWindow {
            bytes: bytes as f64,
            least: CONGESTION_WINDOW_PACKETS_MIN * f64::from(mtu),
            round: CongestionRound::new(now),
            paused: (now, MIN_RTT_PROBE_ROUNDS),
            acked: 0,
            lost: 0,
            is_heavy: false,
            jitter: RoundTripJitter::default(),
        }
    }

    /// Handles the acknowledgement of a packet, with the shortest round trip so far and the recent mean. Returns
    /// whether it ends a round trip that was held up by a queue.
    fn handle_ack(
        &mut self,
        sent: Instant,
        is_limited: bool,
        [shortest, mean]: [Duration; 2],
        now: Instant,
    ) -> bool {
        self.round.is_limited |= is_limited;
        let took = now.saturating_duration_since(sent);
        self.round.quickest = self.round.quickest.min(took);
        self.jitter.newest = Some(self.jitter.newest.map_or(took, |newest| newest.min(took)));
        if sent > self.round.began && now >= self.round.began + CONGESTION_ROUND_MIN {
            let CongestionRound { is_limited, quickest, .. } =
                std::mem::replace(&mut self.round, CongestionRound::new(now));
            let most = if is_limited && self.paused.1 > MIN_RTT_PROBE_ROUNDS { 2.0 } else { 1.0 };
            let is_due =
                now >= self.paused.0 + MIN_RTT_PROBE_AFTER.0 && self.paused.1 >= MIN_RTT_PROBE_AFTER.1;
            self.paused = if is_due { (now, 0) } else { (self.paused.0, self.paused.1 + 1) };
            let jitter = (TOLERATED_JITTER_FACTOR * self.jitter.mean).min(shortest * 3 / 4);
            let room = (shortest + shortest / 8 + TOLERATED_QUEUEING_DELAY + jitter)
                .div_duration_f64(if self.is_heavy { quickest } else { mean });
            self.scale(room.clamp(0.5, most));
            return room < 1.0;
        }
        false
    }

    fn window(&self) -> u64 {
        (if self.paused.1 < MIN_RTT_PROBE_ROUNDS { self.least.max(self.bytes / 2.0) } else { self.bytes })
            as u64
    }

    fn count(&mut self, acked: u64, lost: u64) {
        (self.acked, self.lost) = (self.acked + acked, self.lost + lost);
        if self.acked + self.lost >= PACKET_LOSS_SAMPLE_BYTES.max(self.bytes as u64) {
            self.scale(if self.lost > self.acked { 0.25 } else { 1.0 });
            self.is_heavy = self.lost as f64 >= HEAVY_PACKET_LOSS_THRESHOLD * (self.acked + self.lost) as f64;
            (self.acked, self.lost) = (0, 0);
        }
    }

    fn scale(&mut self, factor: f64) {
        self.bytes = (self.bytes * factor).clamp(self.least, CONGESTION_WINDOW_FLOOR_MAX);
    }
}

impl Controller for LossTolerantCubic {
    fn on_sent(&mut self, now: Instant, bytes: u64, last_packet_number: u64) {
        self.cubic.on_sent(now, bytes, last_packet_number);
    }

    fn on_ack(&mut self, now: Instant, sent: Instant, bytes: u64, app_limited: bool, rtt: &RttEstimator) {
        self.cubic.on_ack(now, sent, bytes, app_limited, rtt);
        self.floor.count(bytes, 0);
        // The slow start ends at the first sign of a queue, as in Linux. It would otherwise crowd other connections
        // out.
        if self.floor.handle_ack(sent, !app_limited, [rtt.min(), rtt.get()], now)
            && std::mem::take(&mut self.is_starting)
        {
            self.cubic.on_congestion_event(now, sent, false, 0);
        }
    }

    fn on_end_acks(&mut self, _: Instant, _: u64, _: bool, _: Option<u64>) {
        self.floor.jitter.handle_end_of_acks();
    }

    fn on_congestion_event(&mut self, now: Instant, sent: Instant, is_persistent: bool, lost_bytes: u64) {
        self.cubic.on_congestion_event(now, sent, is_persistent, lost_bytes);
        self.floor.count(0, lost_bytes);
        self.is_starting = false;
    }

    fn on_mtu_update(&mut self, mtu: u16) {
        self.cubic.on_mtu_update(mtu);
    }

    fn window(&self) -> u64 {
        self.cubic.window().max(self.floor.window())
    }

    fn clone_box(&self) -> Box<dyn Controller> {
        Box::new(LossTolerantCubic { cubic: self.cubic.clone_box(), ..*self })
    }

    fn initial_window(&self) -> u64 {
        self.cubic.initial_window()
    }

    fn into_any(self: Box<Self>) -> Box<dyn Any> {
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the floor after 100 round trips of a sender that always has more, on a path of 50 ms. `round_trip` gives
    /// the present one in milliseconds, and `loss` the share of lost bytes, both for the bytes in flight.
    fn floor_after(round_trip: impl Fn(f64) -> f64, loss: impl Fn(f64) -> f64) -> f64 {
        let (mut now, shortest) = (Instant::now(), Duration::from_millis(50));
        let mut floor = MinimumCongestionWindow::new(12_000, 1200, now);
        for _ in 0..100 {
            let (present, lost) =
                (Duration::from_secs_f64(round_trip(floor.bytes) / 1000.0), loss(floor.bytes));
            let sent = now + Duration::from_micros(1);
            now += present;
            floor.count((floor.bytes * (1.0 - lost)) as u64, (floor.bytes * lost) as u64);
            floor.handle_ack(sent, true, [shortest, present], now);
        }
        floor.bytes
    }

    /// The bytes that fill 10 Mbit/s for 50 ms.
    const PIPE: f64 = 62_500.0;

    #[test]
    fn random_loss_does_not_keep_the_floor_from_filling_the_path() {
        let floor = floor_after(|bytes| 50.0 * (bytes / PIPE).max(1.0), |_| 0.3);
        assert!((PIPE..1.5 * PIPE).contains(&floor), "{floor}");
    }

    #[test]
    fn the_floor_gives_way_to_the_queue_of_other_traffic() {
        assert_eq!(floor_after(|_| 100.0, |_| 0.0), 4800.0);
    }

    #[test]
    fn a_floor_that_began_behind_a_queue_finds_the_true_round_trip() {
        let (mut now, mut shortest) = (Instant::now(), Duration::MAX);
        let mut floor = MinimumCongestionWindow::new(3 * PIPE as u64, 1200, now);
        for _ in 0..100 {
            let (sent, took) = (now + Duration::from_micros(1), (floor.window() as f64 / PIPE).max(1.0));
            now += Duration::from_millis(50).mul_f64(took);
            shortest = shortest.min(now - sent);
            floor.handle_ack(sent, true, [shortest, now - sent], now);
        }
        assert!((PIPE..1.5 * PIPE).contains(&floor.bytes), "{floor:?}");
    }

    #[test]
    fn the_floor_is_bounded_where_packets_are_dropped_without_a_queue() {
        let floor = floor_after(|_| 50.0, |bytes| (1.0 - PIPE / bytes).max(0.0));
        assert!(floor < 4.0 * PIPE, "{floor}");
    }
}
