//! A line, the one [link](super::link) between two [sites](super::sites). It always has the streams of a slow [hop](super::hop).

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::Message;
use rumormq_gossip::probe::{Conditions, Meter};

use crate::cluster::hop::Control;
use crate::cluster::membership::Link;
use crate::cluster::mesh::Gauge;
use crate::cluster::sites::{LineEntry, SiteName};
use crate::cluster::wire::relay::RoutedHead;

/// The time between two pings. On an idle line, only the end that has dialled sends them.
pub const PING_EVERY: Duration = Duration::from_secs(4);
/// The longest time for which frames are gathered.
const GATHER_MAX: Duration = Duration::from_millis(100);
/// A line that carries more bytes a second has made its queue itself, and gains nothing from fuller packets.
const THIN_RATE_MAX: u64 = 8 << 10;

/// A line that is up.
pub struct Line {
    /// Its other end, its signals, and the peers whose first hop it is.
    pub link: Arc<Link>,
    /// The site at its other end.
    pub site: SiteName,
    /// See [`LineEntry::id`].
    pub id: u64,
    /// The most bytes a second in each direction.
    pub rate: Option<u64>,
    /// The counters of all lines to that site.
    pub counters: Arc<LineCounters>,
    /// Judges the lines to that site. No other lock is taken while this is held.
    pub(super) gauge: Arc<Mutex<Gauge>>,
    /// Measures the queue of the network, with the bytes of the line at the last answer.
    meter: Mutex<(Meter, u64)>,
    /// The round trip that other nodes were told, in milliseconds. It changes only by large steps.
    told_ms: AtomicU32,
}

/// The counters of all lines that a node has held to one site.
#[derive(Debug, Default)]
pub struct LineCounters {
    /// The lines that have opened.
    pub opened: AtomicU64,
    /// The bytes that were written, without the heads of packets.
    pub sent: AtomicU64,
    /// The bytes that were read.
    pub received: AtomicU64,
    /// The bytes of the frames behind `sent`, as links would have carried them.
    pub plain: AtomicU64,
    /// The packets that were sent, as far as the system tells.
    pub packets: AtomicU64,
    /// Those of them that had to be sent again.
    pub lost_packets: AtomicU64,
    /// The frames for which there was no room, or which had QoS 0 and waited too long.
    pub dropped: AtomicU64,
    /// The smoothed round trip of the present line in microseconds, or 0.
    pub round_trip_micros: AtomicU64,
}

impl Line {
    /// Creates a line with an empty queue.
    pub fn new(
        link: Arc<Link>,
        site: SiteName,
        id: u64,
        rate: Option<u64>,
        counters: Arc<LineCounters>,
        gauge: Arc<Mutex<Gauge>>,
    ) -> Line {
        Line { link, site, id, rate, counters, gauge, meter: Mutex::default(), told_ms: 0.into() }
    }

    /// Sends whole frames of one node to another.
    pub fn send(&self, head: &RoutedHead, frames: &[u8], now: Instant) {
        self.counters.dropped.fetch_add(self.link.pass(head, frames, now), Ordering::Relaxed);
    }

    /// Sends a message of the replicated sets.
    pub fn send_gossip(&self, message: Message) {
        self.send_control(Control::Gossip(message));
    }

    pub(super) fn ping(&self) {
        self.send_control(Control::Ping(0, self.round_trip().as_micros() as u64));
    }

    pub(super) fn send_control(&self, control: Control) {
        self.link.passing.lock().push_control(control);
        self.link.wake.notify_one();
    }

    /// Returns what other nodes are to know of the line.
    pub fn entry(&self) -> LineEntry {
        let (told, round_trip) = (self.told_ms.load(Ordering::Relaxed), self.link.round_trip());
        let present = u32::try_from((round_trip + 2 * self.gather()).as_millis()).unwrap_or(u32::MAX).max(1);
        // Each change crosses all lines of the cluster, so jitter must cause none once the first pings have told.
        let is_new = crate::machine::clock::since(self.link.started) < 2 * PING_EVERY;
        let is_near = present.abs_diff(told) <= (told / if is_new { 10 } else { 2 }).max(5) && told > 0;
        let round_trip_ms = if is_near { told } else { present };
        self.told_ms.store(round_trip_ms, Ordering::Relaxed);
        LineEntry { id: self.id, round_trip_ms }
    }

    /// Returns the smoothed round trip, with the time that pings wait in buffers.
    pub(super) fn round_trip(&self) -> Duration {
        Duration::from_micros(self.counters.round_trip_micros.load(Ordering::Relaxed))
    }

    pub(super) fn note_round_trip(&self, round_trip: Duration, now: Instant) {
        let round_trip = round_trip.clamp(Duration::from_micros(1), Duration::from_secs(60));
        self.measure_queue(round_trip, now);
        let round_trips = &mut self.gauge.lock().round_trips;
        round_trips.handle_answer(round_trip, Conditions::default(), now);
        self.counters.round_trip_micros.store(round_trips.smoothed().as_micros() as u64, Ordering::Relaxed);
        self.link.shortest_round_trip.store(round_trips.shortest().as_micros() as u64, Ordering::Relaxed);
    }

    fn measure_queue(&self, round_trip: Duration, now: Instant) {
        let bytes =
            self.counters.sent.load(Ordering::Relaxed) + self.counters.received.load(Ordering::Relaxed);
        let (meter, before) = &mut *self.meter.lock();
        let passed = meter.measured.map_or(PING_EVERY, |at| now.saturating_duration_since(at));
        let is_light =
            bytes.saturating_sub(std::mem::replace(before, bytes)) <= THIN_RATE_MAX * passed.as_secs().max(1);
        let shortest = self.link.round_trip();
        meter.handle_answer(if is_light || shortest.is_zero() { round_trip } else { shortest }, None, now);
    }

    /// Returns the state of the network, as pings show it. Unlike probes, they also wait for lost packets.
    pub(super) fn conditions(&self) -> Conditions {
        self.meter.lock().0.conditions
    }

    /// Returns the least time for which frames are gathered.
    pub(super) fn gather(&self) -> Duration {
        (self.link.round_trip() / 2).min(GATHER_MAX)
    }
}
