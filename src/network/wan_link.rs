//! A WAN link, the one [link](crate::link) between two [sites](crate::sites). Its frames are always packed as on a slow
//! [hop](crate::hop), so that urgent ones can overtake.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::Message;
use rumormq_gossip::probe::{NetworkConditions, NetworkConditionsMeter};
use rumormq_wire::relay::RoutedHead;

use crate::hop::WanControl;
use crate::link_state::LinkQualityGauge;
use crate::membership::Link;
use crate::sites::{SiteName, WanLinkEntry};

/// The time between two pings. On an idle WAN link, only the end that has dialled sends them.
pub const WAN_LINK_PING_EVERY: Duration = Duration::from_secs(4);
/// The cap on the basic time for which a WAN link collects frames, to send them in fewer packets.
const WAN_BATCHING_DELAY_MAX: Duration = Duration::from_millis(100);
/// Above this traffic, in bytes a second, late pings do not count as a congested network: the WAN link has caused the
/// queue itself, and gains nothing from fuller packets.
const LOW_BANDWIDTH_BYTE_RATE_MAX: u64 = 8 << 10;

/// A WAN link that is up.
pub struct WanLink {
    /// The underlying link: the node at the other end, the wake-ups, and the peers that are reached through it.
    pub link: Arc<Link>,
    /// The site at its other end.
    pub site: SiteName,
    /// Identifies the WAN link. The number is equal at both ends, and higher for a later link.
    pub id: u64,
    /// The most bytes a second in each direction.
    pub rate: Option<u64>,
    /// The counters that all successive WAN links to the other site share.
    pub counters: Arc<WanLinkCounters>,
    /// Measures round trips and loss to the other site, and picks TCP or QUIC. No other lock is taken under this one.
    pub(crate) gauge: Arc<Mutex<LinkQualityGauge>>,
    /// The estimator of queueing in the network, and the bytes sent and received up to the last round-trip sample.
    meter: Mutex<(NetworkConditionsMeter, u64)>,
    /// The round trip that other nodes were told, in milliseconds. It changes only by large steps.
    told_ms: AtomicU32,
}

/// The counters of all WAN links that a node has had to one site.
#[derive(Debug, Default)]
pub struct WanLinkCounters {
    /// The number of WAN links that have opened.
    pub opened: AtomicU64,
    /// The bytes that were written, without packet headers.
    pub sent: AtomicU64,
    /// The bytes that were read.
    pub received: AtomicU64,
    /// The size of the sent frames before packing and compression, in bytes.
    pub plain: AtomicU64,
    /// The packets that were sent, as far as the system tells.
    pub packets: AtomicU64,
    /// The packets that had to be retransmitted.
    pub lost_packets: AtomicU64,
    /// The frames for which there was no room, or which had QoS 0 and waited too long.
    pub dropped: AtomicU64,
    /// The smoothed round trip of the current WAN link in microseconds, or 0.
    round_trip_micros: AtomicU64,
}

impl WanLink {
    /// Creates a WAN link that has no measurements yet.
    pub fn new(
        link: Arc<Link>,
        site: SiteName,
        id: u64,
        rate: Option<u64>,
        counters: Arc<WanLinkCounters>,
        gauge: Arc<Mutex<LinkQualityGauge>>,
    ) -> WanLink {
        WanLink { link, site, id, rate, counters, gauge, meter: Mutex::default(), told_ms: 0.into() }
    }

    /// Queues whole frames from node `head.from` to node `head.to`. Frames that find no room are dropped and counted.
    pub fn send(&self, head: &RoutedHead, frames: &[u8], now: Instant) {
        self.counters.dropped.fetch_add(self.link.pass(head, frames, now), Ordering::Relaxed);
    }

    /// Sends a message of the replicated sets.
    pub fn send_gossip(&self, message: Message) {
        self.send_control(WanControl::Gossip(message));
    }

    pub(crate) fn ping(&self) {
        self.send_control(WanControl::Ping(0, self.round_trip().as_micros() as u64));
    }

    pub(crate) fn send_control(&self, control: WanControl) {
        self.link.passing.lock().push_control(control);
        self.link.wake.notify_one();
    }

    /// Returns the id and the round trip of this WAN link, as published to other nodes.
    pub fn entry(&self) -> WanLinkEntry {
        let (told, round_trip) = (self.told_ms.load(Ordering::Relaxed), self.link.round_trip());
        let present = u32::try_from((round_trip + 2 * self.gather()).as_millis()).unwrap_or(u32::MAX).max(1);
        // Each published change crosses all WAN links, so after the first pings only a large change is published.
        let is_new = rumormq_machine::clock::since(self.link.started) < 2 * WAN_LINK_PING_EVERY;
        let is_near = present.abs_diff(told) <= (told / if is_new { 10 } else { 2 }).max(5) && told > 0;
        let round_trip_ms = if is_near { told } else { present };
        self.told_ms.store(round_trip_ms, Ordering::Relaxed);
        WanLinkEntry { id: self.id, round_trip_ms }
    }

    /// Returns the smoothed round trip, with the time that pings wait in buffers.
    pub(crate) fn round_trip(&self) -> Duration {
        Duration::from_micros(self.counters.round_trip_micros.load(Ordering::Relaxed))
    }

    pub(crate) fn note_round_trip(&self, round_trip: Duration, now: Instant) {
        let round_trip = round_trip.clamp(Duration::from_micros(1), Duration::from_secs(60));
        self.measure_queueing_delay(round_trip, now);
        let round_trips = &mut self.gauge.lock().round_trips;
        round_trips.handle_answer(round_trip, NetworkConditions::default(), now);
        self.counters.round_trip_micros.store(round_trips.smoothed().as_micros() as u64, Ordering::Relaxed);
        self.link.shortest_round_trip.store(round_trips.shortest().as_micros() as u64, Ordering::Relaxed);
    }

    fn measure_queueing_delay(&self, round_trip: Duration, now: Instant) {
        let bytes =
            self.counters.sent.load(Ordering::Relaxed) + self.counters.received.load(Ordering::Relaxed);
        let (meter, before) = &mut *self.meter.lock();
        let passed = meter.measured.map_or(WAN_LINK_PING_EVERY, |at| now.saturating_duration_since(at));
        let is_light = bytes.saturating_sub(std::mem::replace(before, bytes))
            <= LOW_BANDWIDTH_BYTE_RATE_MAX * passed.as_secs().max(1);
        let shortest = self.link.round_trip();
        meter.handle_answer(if is_light || shortest.is_zero() { round_trip } else { shortest }, None, now);
    }

    /// Returns the network's delay and queueing, as measured by pings. Unlike probes, pings also wait for
    /// retransmissions.
    pub(crate) fn conditions(&self) -> NetworkConditions {
        self.meter.lock().0.conditions
    }

    /// Returns the least time for which the writer collects frames, to send them in fewer packets.
    pub(crate) fn gather(&self) -> Duration {
        (self.link.round_trip() / 2).min(WAN_BATCHING_DELAY_MAX)
    }
}
