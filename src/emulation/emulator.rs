//! Datagrams and streams on one channel.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use super::channel::{EmulatedIpChannel, frame_bytes};
use super::tcp::{self, EmulatedTcp, StreamEvent, TcpSegment};
use super::{NetworkProfile, NodePair};

/// Most bytes of one direction of a stream that are written and not read. The driver sees the reads, so it stops the writer.
pub const STREAM_UNREAD_BYTES_MAX: usize = 64 << 10;
const UDP_HEADER: usize = 8;
/// How long NAT lets in the answers to a datagram.
const NAT_MAPPING_TIMEOUT: Duration = Duration::from_secs(30);

/// One end of a stream. The end `2 * n` has dialled the end `2 * n + 1`.
pub type EndId = usize;

/// A network, with the kernels' part of TCP and UDP. `D` stands for a datagram.
///
/// A driver calls [`NetworkEmulator::poll`] at the time that [`NetworkEmulator::poll_timeout`] names. Every other call may change that time.
pub struct NetworkEmulator<D> {
    channel: EmulatedIpChannel<(NodePair, IpPayload<D>)>,
    ends: BTreeMap<EndId, EmulatedTcpEndpoint>,
    timers: BTreeSet<(Duration, EndId)>,
    events: VecDeque<(EndId, StreamEvent)>,
    /// When each node behind NAT has last sent a datagram to each other node.
    mappings: BTreeMap<NodePair, Duration>,
    sent: BTreeMap<usize, EthernetBytes>,
    /// The nodes that reach each other without the channel.
    lan: BTreeSet<usize>,
}

/// The output of an [`NetworkEmulator`].
#[derive(Debug, PartialEq, Eq)]
pub enum EmulatorOutput<D> {
    /// A datagram has arrived.
    Datagram(D),
    /// Something has happened at this end of a stream.
    Stream(EndId, StreamEvent),
}

/// The bytes that a node has sent, in whole Ethernet frames. Frames that were dropped or lost count, too.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EthernetBytes {
    /// UDP, which includes QUIC.
    pub datagrams: u64,
    /// TCP, with handshakes, acknowledgements and retransmissions.
    pub streams: u64,
}

struct EmulatedTcpEndpoint {
    /// The node of this end, and that of the other end.
    nodes: NodePair,
    tcp: EmulatedTcp,
    timer: Option<Duration>,
    wire_bytes: u64,
}

enum IpPayload<D> {
    Datagram(D),
    /// A segment for this end.
    Segment(EndId, TcpSegment),
    Reset(EndId),
}

impl<D> NetworkEmulator<D> {
    /// Creates an idle network.
    pub fn new(profile: NetworkProfile, seed: u64) -> NetworkEmulator<D> {
        let (ends, timers, events, mappings, sent, lan) = Default::default();
        NetworkEmulator {
            channel: EmulatedIpChannel::new(profile, seed),
            ends,
            timers,
            events,
            mappings,
            sent,
            lan,
        }
    }

    /// Changes the network. Frames that wait are sent at the new rate.
    pub fn set_profile(&mut self, profile: NetworkProfile) {
        self.channel.profile = profile;
    }

    /// Changes the share of frames that are lost.
    pub fn set_loss(&mut self, percent: f64) {
        self.channel.profile.loss_percent = percent;
    }

    /// Puts nodes on a LAN. Only their traffic with other nodes still takes the channel.
    pub fn set_lan(&mut self, nodes: impl IntoIterator<Item = usize>) {
        self.lan = nodes.into_iter().collect();
    }

    /// Returns the bytes that each node has sent on the channel since the last call.
    pub fn take_sent(&mut self) -> BTreeMap<usize, EthernetBytes> {
        std::mem::take(&mut self.sent)
    }

    /// Sends a datagram with a payload of `len` bytes.
    pub fn send_datagram(&mut self, now: Duration, nodes: NodePair, len: usize, datagram: D) {
        if self.channel.profile.is_behind_nat(nodes.0) {
            self.mappings.insert(nodes, now);
        }
        self.send(now, nodes, UDP_HEADER + len, IpPayload::Datagram(datagram));
    }

    /// Begins the handshake of a stream. `id` is an even number that was not used before.
    pub fn connect(&mut self, now: Duration, (from, to): NodePair, id: EndId) {
        for (end, nodes) in [(id, (from, to)), (id + 1, (to, from))] {
            self.ends.insert(
                end,
                EmulatedTcpEndpoint { nodes, tcp: EmulatedTcp::new(end == id), timer: None, wire_bytes: 0 },
            );
        }
        self.flush(now, id);
    }

    /// Sends bytes within the [`STREAM_UNREAD_BYTES_MAX`], or the end of the stream if there are none.
    pub fn write(&mut self, now: Duration, id: EndId, bytes: &[u8]) {
        if let Some(end) = self.ends.get_mut(&id) {
            end.tcp.handle_write(bytes);
            self.flush(now, id);
        }
    }

    /// Removes an end, and sends the other end a reset.
    pub fn abort(&mut self, now: Duration, id: EndId) {
        if let Some(end) = self.ends.get(&id) {
            self.send(now, end.nodes, tcp::TCP_HEADER_BYTES, IpPayload::Reset(id ^ 1));
            self.forget(id);
        }
    }

    /// Removes an end without a packet. The other end gets a reset when it sends again.
    pub fn forget(&mut self, id: EndId) {
        if let Some(at) = self.ends.remove(&id).and_then(|end| end.timer) {
            self.timers.remove(&(at, id));
        }
        if self.ends.get(&(id ^ 1)).is_some_and(|other| other.tcp.is_listening()) {
            self.ends.remove(&(id ^ 1));
        }
    }

    /// Returns the number of segments that an end has sent, and of the retransmissions among them.
    pub fn packets(&self, id: EndId) -> Option<(u64, u64)> {
        self.ends.get(&id).map(|end| end.tcp.packets())
    }

    /// Returns the bytes of the Ethernet frames that an end has sent.
    pub fn wire_bytes(&self, id: EndId) -> Option<u64> {
        self.ends.get(&id).map(|end| end.wire_bytes)
    }

    /// Returns the next delivery. `passes` can drop each packet that arrives; for TCP it also gets the receiving end.
    pub fn poll(
        &mut self,
        now: Duration,
        mut passes: impl FnMut(NodePair, Option<EndId>) -> bool,
    ) -> Option<EmulatorOutput<D>> {
        loop {
            if let Some((id, event)) = self.events.pop_front() {
                return Some(EmulatorOutput::Stream(id, event));
            }
            match self.channel.poll(now) {
                Some((nodes, payload)) if !self.passes_nat(now, nodes, &payload) => {}
                Some((nodes, IpPayload::Datagram(datagram))) if passes(nodes, None) => {
                    return Some(EmulatorOutput::Datagram(datagram));
                }
                Some((nodes, IpPayload::Segment(id, segment))) if passes(nodes, Some(id)) => {
                    self.receive(now, nodes, id, segment);
                }
                Some((nodes, IpPayload::Reset(id))) if passes(nodes, Some(id)) => self.reset(id),
                Some(_) => {}
                None => {
                    let (_, id) = *self.timers.first().filter(|(at, _)| *at <= now)?;
                    self.flush(now, id);
                }
            }
        }
    }

    /// Returns when to poll next, unless the network is idle.
    pub fn poll_timeout(&self) -> Option<Duration> {
        let event = self.events.front().map(|_| Duration::ZERO);
        [event, self.channel.poll_timeout(), self.timers.first().map(|(at, _)| *at)]
            .into_iter()
            .flatten()
            .min()
    }

    fn passes_nat(&self, now: Duration, (from, to): NodePair, payload: &IpPayload<D>) -> bool {
        match payload {
            _ if !self.channel.profile.is_behind_nat(to) => true,
            IpPayload::Datagram(_) => {
                self.mappings.get(&(to, from)).is_some_and(|at| now < *at + NAT_MAPPING_TIMEOUT)
            }
            IpPayload::Segment(id, _) | IpPayload::Reset(id) => id.is_multiple_of(2),
        }
    }

    fn receive(&mut self, now: Duration, (from, to): NodePair, id: EndId, segment: TcpSegment) {
        let Some(end) = self.ends.get_mut(&id) else {
            return self.send(now, (to, from), tcp::TCP_HEADER_BYTES, IpPayload::Reset(id ^ 1));
        };
        let events =
            end.tcp.handle_segment(now, segment, Duration::from_millis(self.channel.profile.jitter_ms));
        self.events.extend(events.into_iter().map(|event| (id, event)));
        self.flush(now, id);
    }

    fn reset(&mut self, id: EndId) {
        if self.ends.contains_key(&id) {
            self.forget(id);
            self.events.push_back((id, StreamEvent::Reset));
        }
    }

    /// Sends the segments of an end that are due, and sets its timer.
    fn flush(&mut self, now: Duration, id: EndId) {
        let end = self.ends.get_mut(&id).expect("the caller has found the end");
        let (nodes, segments) = (end.nodes, Vec::from_iter(std::iter::from_fn(|| end.tcp.poll_segment(now))));
        if let Some(at) = std::mem::replace(&mut end.timer, end.tcp.poll_timeout()) {
            self.timers.remove(&(at, id));
        }
        end.wire_bytes += segments.iter().map(|it| frame_bytes(it.size())).sum::<u64>();
        self.timers.extend(end.timer.map(|at| (at, id)));
        if end.tcp.has_timed_out() {
            return self.reset(id);
        }
        if end.tcp.has_finished() {
            self.forget(id);
        }
        for segment in segments {
            self.send(now, nodes, segment.size(), IpPayload::Segment(id ^ 1, segment));
        }
    }

    fn send(&mut self, now: Duration, nodes: NodePair, len: usize, payload: IpPayload<D>) {
        if self.lan.contains(&nodes.0) && self.lan.contains(&nodes.1) {
            return self.channel.bypass(now, (nodes, payload));
        }
        let EthernetBytes { datagrams, streams } = self.sent.entry(nodes.0).or_default();
        let count = if matches!(payload, IpPayload::Datagram(_)) { datagrams } else { streams };
        *count += self.channel.send(now, nodes.0, len, (nodes, payload));
    }
}
