//! Estimates the share of lost packets from the counters of a transport.

use std::time::{Duration, Instant};

use rumormq_gossip::probe::NetworkConditions;

/// The most packets that the estimate rests on. More would hide the first losses of a busy link, which slow TCP down at
/// once.
const LOSS_SAMPLE_PACKETS_MAX: f64 = 200.0;
/// Losses are divided by at least this many packets, so that one loss on an idle link is not taken for a high rate.
const LOSS_SAMPLE_PACKETS_MIN: f64 = 20.0;
/// The time after which a packet has half its weight in the loss estimate.
const PACKET_LOSS_HALF_LIFE: Duration = Duration::from_secs(8);
/// A link becomes lossy with more than one recent loss.
const LOSSY_LINK_THRESHOLD: f64 = 1.5;
/// A link stays lossy until it has lost less than this share for [`CLEAR_LOSSY_MARK_AFTER`].
const CLEAN_LINK_LOSS_RATE_MAX: f64 = 0.001;
pub(super) const CLEAR_LOSSY_MARK_AFTER: Duration = Duration::from_secs(60);

/// A network with a longer round trip counts as slow, and may have little bandwidth. There, a detour or a new
/// connection needs stronger evidence of loss.
pub const FAST: Duration = rumormq_stream::PathDelay::LAN_ROUND_TRIP_MAX;
/// While at least this share of probes is lost, the loss estimate of an idle link on a slow network does not fade.
const LOSSY_NETWORK_PROBE_LOSS_MIN: f64 = 0.02;

/// Returns whether a network was congested lately, or has so long a round trip that its bandwidth may be low.
pub fn is_slow(network: NetworkConditions) -> bool {
    network.is_thin || network.shortest() > FAST
}

/// A decaying estimate of the packet loss towards one node.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct PacketLossMeter {
    sent: f64,
    lost: f64,
    measured: Option<Instant>,
    /// When the recent losses began.
    losing_since: Option<Instant>,
    lossy_until: Option<Instant>,
}

impl PacketLossMeter {
    /// Handles the numbers of packets that were sent and lost since the last call. `is_busy` says that many messages
    /// are under way, and `lan_confirmed` when the last ping or probe was sent whose answer was in time for a LAN.
    pub fn handle_packets(
        &mut self,
        (sent, lost): (u64, u64),
        is_busy: bool,
        network: NetworkConditions,
        lan_confirmed: Option<Instant>,
        now: Instant,
    ) {
        let passed =
            self.measured.replace(now).map_or(Duration::ZERO, |at| now.saturating_duration_since(at));
        let floor = if network.loss >= LOSSY_NETWORK_PROBE_LOSS_MIN && network.shortest() > FAST {
            (2.0 * LOSS_SAMPLE_PACKETS_MIN / self.sent).min(1.0)
        } else {
            0.0
        };
        let kept = 0.5_f64.powf(passed.div_duration_f64(PACKET_LOSS_HALF_LIFE)).max(floor);
        let (sent, lost) = (self.sent * kept + sent as f64, self.lost * kept + lost as f64);
        let scale = (LOSS_SAMPLE_PACKETS_MAX / sent.max(1.0)).min(1.0);
        (self.sent, self.lost) = (sent * scale, lost * scale);
        // Whether changing to QUIC is worthwhile. It is not if TCP already saturates the network.
        // The losses may also be the first sign of a slower network, which handshakes would fill.
        self.losing_since =
            (self.lost >= LOSSY_LINK_THRESHOLD / 3.0).then(|| self.losing_since.unwrap_or(now));
        let has_many_packets = self.sent >= LOSS_SAMPLE_PACKETS_MAX * 0.99;
        let pays = match (network.shortest() <= FAST, network.is_thin) {
            (true, is_thin) => !is_thin && lan_confirmed >= self.losing_since,
            (false, false) => is_busy || has_many_packets,
            // Packets count only while there is no queue, so this network has room for more than TCP sends.
            (false, true) => is_busy && has_many_packets,
        };
        if self.lost >= LOSSY_LINK_THRESHOLD && pays
            || self.lossy_until.is_some() && self.share() >= CLEAN_LINK_LOSS_RATE_MAX
        {
            self.mark_lossy(now);
        }
        self.lossy_until.take_if(|until| *until <= now);
    }

    /// Returns whether a link on a fast network has had a recent loss, but needs more samples to count as lossy.
    pub fn is_doubtful(&self, network: NetworkConditions) -> bool {
        network.delay <= FAST && !self.is_lossy() && self.lost >= LOSSY_LINK_THRESHOLD / 3.0
    }

    /// Returns the share of lost packets. On a slow network, the part that chance explains is left out.
    pub fn significant_loss_rate(&self, network: NetworkConditions) -> f64 {
        let chance = if network.shortest() <= FAST { 0.0 } else { 1.5 * self.lost.sqrt() };
        PacketLossMeter { lost: (self.lost - chance).max(0.0), ..*self }.share()
    }

    /// Marks the link as lossy until at least `now + CLEAR_LOSSY_MARK_AFTER`.
    pub fn mark_lossy(&mut self, now: Instant) {
        self.lossy_until = self.lossy_until.max(Some(now + CLEAR_LOSSY_MARK_AFTER));
    }

    /// Clears the lossy mark without waiting for [`CLEAR_LOSSY_MARK_AFTER`] to pass, if the measured loss is already negligible.
    pub fn clear_lossy_if_clean(&mut self) {
        if self.share() < CLEAN_LINK_LOSS_RATE_MAX {
            self.lossy_until = None;
        }
    }

    pub fn is_lossy(&self) -> bool {
        self.lossy_until.is_some()
    }

    pub fn share(&self) -> f64 {
        (self.lost / self.sent.max(LOSS_SAMPLE_PACKETS_MIN)).min(1.0)
    }
}
