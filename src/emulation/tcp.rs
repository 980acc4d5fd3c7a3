//! A small TCP with the timers of Linux: delayed and selective acknowledgements, a congestion window, and retransmission with
//! backoff. It numbers segments instead of bytes.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use rumormq_machine::socket::TCP_SEGMENT_BYTES_MAX;

/// The size of a header with timestamps.
pub(super) const TCP_HEADER_BYTES: usize = 20 + TCP_TIMESTAMP_OPTION_BYTES;
const TCP_TIMESTAMP_OPTION_BYTES: usize = 12;
const SYN_OPTIONS_BYTES: usize = 8;
const ACK_DELAY: Duration = Duration::from_millis(40);
const FIRST_RTO: Duration = Duration::from_secs(1);
const RTO_MIN: Duration = Duration::from_millis(200);
const RTO_MAX: Duration = Duration::from_secs(120);
/// The SYNs that are repeated before the timeout begins to double (`tcp_syn_linear_timeouts`, since Linux 6.5).
const SYN_LINEAR_TIMEOUTS: u32 = 4;
/// The repeats after which a connection fails: of a SYN, of its answer, and of data.
const SYN_RETRIES: u32 = SYN_LINEAR_TIMEOUTS + 6;
const SYN_ACK_RETRIES: u32 = 5;
const TCP_DATA_RETRIES: u32 = 21;
/// The congestion window at first and at most, in segments.
const INITIAL_CONGESTION_WINDOW: f64 = 10.0;
const CONGESTION_WINDOW_MAX: f64 = 128.0;
/// The share of the congestion window that CUBIC keeps after a loss.
const CUBIC_BETA: f64 = 0.7;

/// An event at one end of a stream.
#[derive(Debug, PartialEq, Eq)]
pub enum StreamEvent {
    /// The handshake is complete.
    Opened,
    /// The next bytes have arrived. No bytes mean the end of the stream.
    Received(Vec<u8>),
    /// The other end is gone, or has not answered for too long.
    Reset,
}

/// The time and the serial number of a transmission.
type TransmissionStamp = (Duration, u64);

pub(super) struct TcpSegment {
    /// The segment's number, stamp and bytes, unless it only acknowledges. Number 0 is the SYN; another empty one is the FIN.
    data: Option<(u64, TransmissionStamp, Vec<u8>)>,
    /// The first number that the sender of this segment lacks, and the higher numbers that it has.
    ack: u64,
    selective: Vec<u64>,
    /// The latest transmission that it has received.
    echo: TransmissionStamp,
}

impl TcpSegment {
    fn is_syn(&self) -> bool {
        matches!(self.data, Some((0, ..)))
    }

    /// Returns the size with the TCP header.
    pub fn size(&self) -> usize {
        TCP_HEADER_BYTES
            + if self.is_syn() {
                SYN_OPTIONS_BYTES
            } else {
                self.data.as_ref().map_or(0, |data| data.2.len())
            }
    }
}

/// One end of a connection. `handle_*` takes input, `poll_*` gives output.
pub(super) struct EmulatedTcp {
    sender: SendHalf,
    receiver: ReceiveHalf,
}

#[derive(Default)]
struct SendHalf {
    dials: bool,
    /// The contents of the segments that were never sent.
    unsent: VecDeque<Vec<u8>>,
    next: u64,
    in_flight: BTreeMap<u64, (TransmissionStamp, Vec<u8>)>,
    lost: BTreeMap<u64, Vec<u8>>,
    is_open: bool,
    has_finished: bool,
    transmissions: u64,
    window: f64,
    slow_start_threshold: f64,
    /// The last transmission before the window was reduced. Losses up to it do not reduce the window again.
    recovery: u64,
    /// The smoothed round trip and its variation (RFC 6298).
    round_trip: Option<(Duration, Duration)>,
    timeouts: u32,
    retransmit_at: Option<Duration>,
}

#[derive(Default)]
struct ReceiveHalf {
    next: u64,
    out_of_order: BTreeMap<u64, Vec<u8>>,
    has_finished: bool,
    echo: TransmissionStamp,
    acknowledge_at: Option<Duration>,
}

impl EmulatedTcp {
    pub fn new(dials: bool) -> EmulatedTcp {
        let sender = SendHalf {
            dials,
            unsent: [Vec::new()].into(),
            window: INITIAL_CONGESTION_WINDOW,
            slow_start_threshold: CONGESTION_WINDOW_MAX,
            ..SendHalf::default()
        };
        EmulatedTcp { sender, receiver: ReceiveHalf::default() }
    }

    /// Queues bytes, or the end of the stream if there are none. Bytes that have to wait share segments.
    pub fn handle_write(&mut self, mut bytes: &[u8]) {
        const MSS: usize = TCP_SEGMENT_BYTES_MAX - TCP_TIMESTAMP_OPTION_BYTES;
        let unsent = &mut self.sender.unsent;
        if bytes.is_empty() {
            self.sender.has_finished = true;
            return unsent.push_back(Vec::new());
        }
        if let Some(last) = unsent.back_mut().filter(|last| !last.is_empty()) {
            let (fitting, rest) = bytes.split_at(bytes.len().min(MSS - last.len()));
            last.extend(fitting);
            bytes = rest;
        }
        unsent.extend(bytes.chunks(MSS).map(<[u8]>::to_vec));
    }

    /// Handles a segment of the other end. A segment that is overtaken by less than `reordering` is not taken for lost.
    pub fn handle_segment(
        &mut self,
        now: Duration,
        segment: TcpSegment,
        reordering: Duration,
    ) -> Vec<StreamEvent> {
        let mut events = Vec::new();
        if segment.ack > 0 && !std::mem::replace(&mut self.sender.is_open, true) {
            events.push(StreamEvent::Opened);
        }
        self.sender.handle_ack(now, &segment, reordering);
        let Some((number, stamp, bytes)) = segment.data else { return events };
        if number == 0 && !self.sender.is_open {
            // The SYN is repeated, so the answer to it was lost.
            self.sender.declare_lost(|_| true);
        }
        let receiver = &mut self.receiver;
        let is_usual = number == receiver.next && receiver.out_of_order.is_empty() && !bytes.is_empty();
        let may_wait = is_usual && receiver.acknowledge_at.is_none();
        receiver.acknowledge_at = Some(if may_wait { now + ACK_DELAY } else { now });
        receiver.echo = receiver.echo.max(stamp);
        if number >= receiver.next {
            receiver.out_of_order.insert(number, bytes);
        }
        while let Some(bytes) = receiver.out_of_order.remove(&receiver.next) {
            if receiver.next > 0 {
                receiver.has_finished = bytes.is_empty();
                events.push(StreamEvent::Received(bytes));
            }
            receiver.next += 1;
        }
        events
    }

    /// Returns the next segment to send.
    pub fn poll_segment(&mut self, now: Duration) -> Option<TcpSegment> {
        let data = if self.is_listening() { None } else { self.sender.poll_data(now) };
        let receiver = &mut self.receiver;
        if data.is_none() && receiver.acknowledge_at.is_none_or(|at| at > now) {
            return None;
        }
        receiver.acknowledge_at = None;
        let selective = receiver.out_of_order.keys().copied().collect();
        Some(TcpSegment { data, ack: receiver.next, selective, echo: receiver.echo })
    }

    pub fn poll_timeout(&self) -> Option<Duration> {
        self.sender.retransmit_at.into_iter().chain(self.receiver.acknowledge_at).min()
    }

    /// Returns the number of segments that were sent, and of the retransmissions among them.
    pub fn packets(&self) -> (u64, u64) {
        (self.sender.transmissions, self.sender.transmissions - self.sender.next)
    }

    /// Returns whether this end still waits for the first SYN.
    pub fn is_listening(&self) -> bool {
        !self.sender.dials && self.receiver.next == 0
    }

    pub fn has_timed_out(&self) -> bool {
        let SendHalf { timeouts, is_open, dials, .. } = self.sender;
        let of_handshake = if dials { SYN_RETRIES } else { SYN_ACK_RETRIES };
        timeouts > if is_open { TCP_DATA_RETRIES } else { of_handshake }
    }

    /// Returns whether both directions have arrived completely.
    pub fn has_finished(&self) -> bool {
        let SendHalf { has_finished, unsent, in_flight, lost, .. } = &self.sender;
        *has_finished
            && self.receiver.has_finished
            && unsent.is_empty()
            && in_flight.is_empty()
            && lost.is_empty()
    }
}

impl SendHalf {
    fn handle_ack(&mut self, now: Duration, segment: &TcpSegment, reordering: Duration) {
        let is_missing = |number: &u64| *number >= segment.ack && !segment.selective.contains(number);
        let before = self.in_flight.len() + self.lost.len();
        self.in_flight.retain(|number, _| is_missing(number));
        self.lost.retain(|number, _| is_missing(number));
        let acknowledged = (before - self.in_flight.len() - self.lost.len()) as f64;
        if acknowledged == 0.0 {
            return;
        }
        let sample = now.saturating_sub(segment.echo.0);
        self.round_trip = Some(self.round_trip.map_or((sample, sample / 2), |(smoothed, variation)| {
            ((7 * smoothed + sample) / 8, (3 * variation + smoothed.abs_diff(sample)) / 4)
        }));
        // Only a window that is in use grows.
        if 2.0 * before as f64 >= self.window {
            let step = if self.window < self.slow_start_threshold { 1.0 } else { 1.0 / self.window };
            self.window = (self.window + acknowledged * step).min(CONGESTION_WINDOW_MAX);
        }
        // A segment is lost if a later transmission has arrived (RFC 8985).
        self.declare_lost(|(at, serial)| (at + reordering, serial) < segment.echo);
        self.timeouts = 0;
        self.retransmit_at = (!self.in_flight.is_empty()).then(|| now + self.timeout());
    }

    fn poll_data(&mut self, now: Duration) -> Option<(u64, TransmissionStamp, Vec<u8>)> {
        if self.retransmit_at.take_if(|at| *at <= now).is_some() {
            self.declare_lost(|_| true);
            (self.window, self.timeouts) = (1.0, self.timeouts + 1);
        }
        if self.in_flight.len() >= if self.is_open { self.window as usize } else { 1 } {
            return None;
        }
        let (number, bytes) = self.lost.pop_first().or_else(|| {
            let bytes = self.unsent.pop_front()?;
            self.next += 1;
            Some((self.next - 1, bytes))
        })?;
        self.transmissions += 1;
        let stamp = (now, self.transmissions);
        self.in_flight.insert(number, (stamp, bytes.clone()));
        self.retransmit_at = self.retransmit_at.or(Some(now + self.timeout()));
        Some((number, stamp, bytes))
    }

    fn declare_lost(&mut self, is_lost: impl Fn(TransmissionStamp) -> bool) {
        for (number, ((_, serial), bytes)) in self.in_flight.extract_if(.., |_, (stamp, _)| is_lost(*stamp)) {
            self.lost.insert(number, bytes);
            if serial > self.recovery && self.timeouts == 0 {
                self.window = (self.window * CUBIC_BETA).max(2.0);
                (self.slow_start_threshold, self.recovery) = (self.window, self.transmissions);
            }
        }
    }

    /// Returns the retransmission timeout.
    fn timeout(&self) -> Duration {
        let base =
            self.round_trip.map_or(FIRST_RTO, |(smoothed, variation)| smoothed + RTO_MIN.max(4 * variation));
        let without_doubling = match (self.is_open, self.dials) {
            (false, true) => SYN_LINEAR_TIMEOUTS,
            (false, false) => 0,
            // Links set `TCP_THIN_LINEAR_TIMEOUTS`, which delays the backoff while few segments are outstanding.
            (true, _) if self.in_flight.len() + self.lost.len() < 4 => 6,
            // The first retransmission stands for a tail loss probe.
            (true, _) => 1,
        };
        (base * (1 << self.timeouts.saturating_sub(without_doubling))).min(RTO_MAX)
    }
}
