//! The network between simulated machines, and their kernels' part of TCP and UDP.
//!
//! TCP repeats what a cut or a loss has kept from arriving, with pauses that grow, and gives up after 15 minutes. So a
//! connection outlives a short cut, and a machine that has lost its power closes none.
//!
//! Each way is a [`Line`] of its own, unless the nodes are on a [`named`] network.

mod named;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::task::{Poll, Waker};

use rumormq::emulation::{self, EndId, NetworkEmulator, StreamEvent};
use rumormq_machine::mdns::MdnsService;
use rumormq_machine::socket::SentPackets;
use serde::{Deserialize, Serialize};
use support::random::Random;

use super::{HostId, Millis};

/// Most bytes of one direction of a connection that are written and not read.
const WINDOW: usize = 256 << 10;
const FIRST_REPEAT: Millis = 200;
const LONGEST_REPEAT: Millis = 120_000;
const GIVE_UP: Millis = 900_000;
/// The bytes of the heads of a packet.
const HEADS: usize = 66;
/// Most datagrams that wait for their receiver.
const DATAGRAMS_MAX: usize = 200;

/// The quality of the way between two machines.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
pub struct Line {
    pub delay: Millis,
    /// The share of packets that are lost.
    pub loss: f64,
    /// Bytes in a millisecond, in each direction.
    pub rate: u64,
}

impl Line {
    pub const LAN: Line = Line { delay: 1, loss: 0.0, rate: 125_000 };
}

#[derive(Default)]
struct End {
    host: HostId,
    /// The [leased](Network::leases) address of this end, if the connection uses one.
    lease: Option<IpAddr>,
    /// Whether the connection is on the named network.
    is_emulated: bool,
    /// The port that was dialled, during a handshake on the named network.
    dialled_port: Option<u16>,
    /// The pieces that this end has written and the other has not got, with the earliest time of arrival. An empty
    /// piece is the end of the stream.
    unsent: VecDeque<(Millis, Vec<u8>)>,
    unsent_bytes: usize,
    /// Since when the first piece has failed to arrive, and how often.
    failing: Option<(Millis, u32)>,
    /// The packets that it has sent, and those of them that were repetitions.
    packets: (u64, u64),
    received: VecDeque<u8>,
    has_sent_all: bool,
    has_received_all: bool,
    is_reset: bool,
    /// Whether its process has closed it, or has ended.
    is_closed: bool,
    reader: Option<Waker>,
    /// A task may look for bytes without waiting for them. That must not take the place of the reader.
    peeker: Option<Waker>,
    writer: Option<Waker>,
}

/// The sender and the content of a datagram.
type Datagram = (SocketAddr, Vec<u8>);

/// A bound port with what has arrived there.
struct Inbox<T> {
    waiting: VecDeque<T>,
    waker: Option<Waker>,
}

/// Something that happens to one machine.
enum Arrival {
    /// The pieces that this end has written arrive at the other end.
    Pieces(EndId),
    Reset(EndId),
    Emulated(EndId, StreamEvent),
    Connection(u16, EndId),
    Datagram(u16, SocketAddr, Vec<u8>),
}

pub struct Network {
    pub now: Millis,
    random: Random,
    arrivals: BTreeMap<(Millis, u64), (HostId, Arrival)>,
    count: u64,
    ends: Vec<End>,
    emulator: Option<NetworkEmulator<(HostId, Arrival)>>,
    /// The machines of the cluster's nodes. Only the traffic between them is on the named network.
    pub nodes: BTreeSet<HostId>,
    listeners: BTreeMap<(HostId, u16), Inbox<EndId>>,
    datagrams: BTreeMap<(HostId, u16), Inbox<Datagram>>,
    /// When each way has sent what it has been given, in microseconds.
    busy_until: BTreeMap<(HostId, HostId), u64>,
    /// The ways that are cut, each with the number of faults that cut it.
    cuts: BTreeMap<(HostId, HostId), usize>,
    /// The ways on which only TCP passes.
    pub without_udp: BTreeSet<(HostId, HostId)>,
    /// The ways that are not a [`Line::LAN`].
    pub lines: BTreeMap<(HostId, HostId), Line>,
    pub without_power: BTreeSet<HostId>,
    /// The ways on which no connection opens and no datagram passes, as towards a machine behind NAT.
    pub walls: BTreeSet<(HostId, HostId)>,
    /// The bytes that were sent on each network link, with the heads of their packets and of the acknowledgements of
    /// these.
    pub carried: BTreeMap<(HostId, HostId), u64>,
    /// The addresses of machines on a second network, which may change. A connection falls silent when an end loses its address.
    pub leases: BTreeMap<HostId, IpAddr>,
    /// The services that each machine announces by mDNS.
    services: BTreeMap<HostId, Vec<MdnsService>>,
    /// A hash of all that was sent, with its time.
    traffic: DefaultHasher,
}

/// Returns the address of a machine. Addresses for loopback need no cookie and no users.
pub fn address_of(host: HostId, port: u16) -> SocketAddr {
    ([127, 0, 1, host as u8], port).into()
}

fn source(host: HostId, lease: Option<IpAddr>, port: u16) -> SocketAddr {
    lease.map_or(address_of(host, port), |ip| SocketAddr::new(ip, port))
}

fn host_at(address: SocketAddr) -> Option<HostId> {
    let IpAddr::V4(ip) = address.ip() else { return None };
    let [127, 0, 1, host] = ip.octets() else { return None };
    Some(host.into())
}

impl<T> Inbox<T> {
    fn bind(all: &mut BTreeMap<(HostId, u16), Inbox<T>>, host: HostId, port: u16) -> io::Result<()> {
        match all.insert((host, port), Inbox { waiting: VecDeque::new(), waker: None }) {
            None => Ok(()),
            Some(_) => Err(io::ErrorKind::AddrInUse.into()),
        }
    }

    fn push(&mut self, item: T) {
        self.waiting.push_back(item);
        wake(&mut self.waker);
    }

    fn poll(inbox: Option<&mut Inbox<T>>, waker: &Waker) -> Poll<T> {
        let Some(inbox) = inbox else { return Poll::Pending };
        inbox.waker = Some(waker.clone());
        inbox.waiting.pop_front().map_or(Poll::Pending, Poll::Ready)
    }
}

fn wake(waker: &mut Option<Waker>) {
    if let Some(waker) = waker.take() {
        waker.wake();
    }
}

impl Network {
    pub fn new(random: Random) -> Network {
        Network {
            now: 0,
            random,
            arrivals: BTreeMap::new(),
            count: 0,
            ends: Vec::new(),
            emulator: None,
            nodes: BTreeSet::new(),
            listeners: BTreeMap::new(),
            datagrams: BTreeMap::new(),
            busy_until: BTreeMap::new(),
            cuts: BTreeMap::new(),
            without_udp: BTreeSet::new(),
            lines: BTreeMap::new(),
            without_power: BTreeSet::new(),
            walls: BTreeSet::new(),
            carried: BTreeMap::new(),
            leases: BTreeMap::new(),
            services: BTreeMap::new(),
            traffic: DefaultHasher::new(),
        }
    }

    /// Returns a hash of all that was sent.
    pub fn traffic(&self) -> u64 {
        self.traffic.finish()
    }

    /// Returns when something arrives next, or the named network has work.
    pub fn next_arrival(&self) -> Option<Millis> {
        let timeout = self.emulator.as_ref().and_then(NetworkEmulator::poll_timeout);
        let timeout = timeout.map(|at| (at.as_nanos().div_ceil(1_000_000) as Millis).max(self.now + 1));
        self.arrivals.first_key_value().map(|((at, _), _)| *at).into_iter().chain(timeout).min()
    }

    /// Returns the machines at which something arrives now.
    pub fn receivers(&self) -> BTreeSet<HostId> {
        self.arrivals.range(..(self.now + 1, 0)).map(|(_, (host, _))| *host).collect()
    }

    /// Lets everything arrive that is due.
    pub fn deliver(&mut self) {
        while self.next_arrival().is_some_and(|at| at <= self.now) {
            let Some((_, (host, arrival))) = self.arrivals.pop_first() else { return };
            match arrival {
                Arrival::Pieces(from) => self.transmit(from),
                Arrival::Reset(end) => self.reset(end),
                Arrival::Emulated(end, event) => self.handle_stream_event(end, event),
                Arrival::Connection(port, end) => match self.listeners.get_mut(&(host, port)) {
                    Some(listener) if !self.ends[end].is_closed => listener.push(end),
                    _ => self.close(end),
                },
                Arrival::Datagram(port, from, bytes) => {
                    let inbox = self.datagrams.get_mut(&(host, port));
                    if let Some(inbox) = inbox.filter(|inbox| inbox.waiting.len() < DATAGRAMS_MAX) {
                        inbox.push((from, bytes));
                    }
                }
            }
        }
    }

    /// Closes all sockets of a process that has ended.
    pub fn end_process(&mut self, host: HostId) {
        self.listeners.retain(|(of, _), _| *of != host);
        self.datagrams.retain(|(of, _), _| *of != host);
        self.services.remove(&host);
        for end in 0..self.ends.len() {
            if self.ends[end].host == host {
                match self.without_power.contains(&host) {
                    true => {
                        self.emulator.iter_mut().for_each(|emulator| emulator.forget(end));
                        self.ends[end] = End { host, is_closed: true, is_reset: true, ..End::default() };
                    }
                    false => self.close(end),
                }
            }
        }
    }

    /// Cuts the way from one machine to another, or ends one cut of it.
    pub fn cut(&mut self, way: (HostId, HostId), is_cut: bool) {
        let count = self.cuts.remove(&way).unwrap_or(0);
        let count = if is_cut { count + 1 } else { count - 1 };
        self.cuts.extend((count > 0).then_some((way, count)));
    }

    fn line(&self, from: HostId, to: HostId) -> Line {
        self.lines.get(&(from, to)).copied().unwrap_or(Line::LAN)
    }

    /// Returns whether a packet gets from one machine to another.
    fn passes(&mut self, from: HostId, to: HostId) -> bool {
        !self.cuts.contains_key(&(from, to))
            && !self.without_power.contains(&to)
            && self.random.share() >= self.line(from, to).loss
    }

    /// Sends bytes, and returns when they arrive.
    fn send(&mut self, from: HostId, to: HostId, bytes: &[u8]) -> Millis {
        (self.now, from, to, bytes).hash(&mut self.traffic);
        *self.carried.entry((from, to)).or_default() +=
            (bytes.len() + 2 * HEADS * bytes.len().div_ceil(1400)) as u64;
        let line = self.line(from, to);
        let busy = self.busy_until.entry((from, to)).or_default();
        *busy = (*busy).max(1000 * self.now) + 1000 * bytes.len() as u64 / line.rate;
        *busy / 1000 + line.delay + self.random.number() % (line.delay / 2 + 2)
    }

    fn schedule(&mut self, at: Millis, host: HostId, arrival: Arrival) {
        self.count += 1;
        self.arrivals.insert((at.max(self.now + 1), self.count), (host, arrival));
    }

    /// Returns the machine with an address, and the lease from which another machine sends there.
    fn route(&self, from: HostId, to: SocketAddr) -> Option<(HostId, Option<IpAddr>)> {
        match self.leases.iter().find(|(_, lease)| **lease == to.ip()) {
            Some((host, _)) => Some((*host, Some(*self.leases.get(&from)?))),
            None => Some((host_at(to)?, None)),
        }
    }

    /// Returns whether both ends of a connection still have their addresses.
    fn has_addresses(&self, id: EndId) -> bool {
        let ends = [&self.ends[id], &self.ends[id ^ 1]];
        ends.iter().all(|end| end.lease.is_none() || end.lease == self.leases.get(&end.host).copied())
    }

    // UDP.

    /// Replaces the services of a machine, and returns those that it hears.
    pub fn exchange_services(&mut self, host: HostId, own: &[MdnsService]) -> Vec<MdnsService> {
        self.services.insert(host, own.to_vec());
        let heard = self.services.iter().filter(|(of, _)| !self.cuts.contains_key(&(**of, host)));
        heard.flat_map(|(_, services)| services.clone()).collect()
    }

    pub fn bind_datagrams(&mut self, host: HostId, port: u16) -> io::Result<()> {
        Inbox::bind(&mut self.datagrams, host, port)
    }

    pub fn send_datagram(&mut self, from: (HostId, u16), to: SocketAddr, bytes: &[u8]) {
        let Some((host, lease)) = self.route(from.0, to) else { return };
        let way = (from.0, host);
        let arrival = Arrival::Datagram(to.port(), source(from.0, lease, from.1), bytes.to_vec());
        // The keys of QUIC do not follow from the seed.
        let hashed = if bytes.starts_with(b"RMQ") { bytes } else { &vec![0; bytes.len()] };
        if self.is_emulated(from.0, host) {
            (self.now, way, hashed).hash(&mut self.traffic);
            self.with_emulator(|emulator, now| {
                emulator.send_datagram(now, way, bytes.len(), (host, arrival))
            });
        } else if self.has_udp(way) && self.passes(from.0, host) {
            let at = self.send(from.0, host, hashed);
            self.schedule(at, host, arrival);
        }
    }

    fn has_udp(&self, way: (HostId, HostId)) -> bool {
        !self.walls.contains(&way) && !self.without_udp.contains(&way)
    }

    pub fn poll_datagram(&mut self, at: (HostId, u16), waker: &Waker) -> Poll<Datagram> {
        Inbox::poll(self.datagrams.get_mut(&at), waker)
    }

    // TCP.

    pub fn listen(&mut self, host: HostId, port: u16) -> io::Result<()> {
        Inbox::bind(&mut self.listeners, host, port)
    }

    pub fn stop_listening(&mut self, at: (HostId, u16)) {
        for end in self.listeners.remove(&at).into_iter().flat_map(|listener| listener.waiting) {
            self.close(end);
        }
    }

    pub fn poll_accept(&mut self, at: (HostId, u16), waker: &Waker) -> Poll<(EndId, SocketAddr)> {
        let accepted = Inbox::poll(self.listeners.get_mut(&at), waker);
        accepted.map(|end| {
            (
                end,
                source(self.ends[end ^ 1].host, self.ends[end ^ 1].lease, 32_768 + (end / 2 % 28_000) as u16),
            )
        })
    }

    /// Sends a SYN. Returns the answer and the time until it arrives, unless there is none. On the named network, the answer
    /// comes from [`Network::poll_opened`].
    pub fn dial(&mut self, from: HostId, address: SocketAddr) -> Option<(io::Result<EndId>, Millis)> {
        let (to, lease) = self.route(from, address)?;
        let end = self.ends.len();
        let ends = [(from, lease), (to, lease.map(|_| address.ip()))].map(|(host, lease)| End {
            host,
            lease,
            ..End::default()
        });
        if self.is_emulated(from, to) {
            self.ends.extend(ends.map(|end| End {
                is_emulated: true,
                dialled_port: Some(address.port()),
                ..end
            }));
            self.with_emulator(|emulator, now| emulator.connect(now, (from, to), end));
            return Some((Ok(end), 0));
        }
        *self.carried.entry((from, to)).or_default() += HEADS as u64;
        (!self.walls.contains(&(from, to)) && self.passes(from, to) && self.passes(to, from)).then_some(())?;
        let round_trip = self.line(from, to).delay + self.line(to, from).delay;
        if !self.listeners.contains_key(&(to, address.port())) {
            return Some((Err(io::ErrorKind::ConnectionRefused.into()), round_trip));
        }
        self.ends.extend(ends);
        self.schedule(self.now + round_trip, to, Arrival::Connection(address.port(), end + 1));
        Some((Ok(end), round_trip))
    }

    /// Returns at most `max` bytes that have arrived. They are removed unless `peeks` is set.
    pub fn poll_read(
        &mut self,
        id: EndId,
        max: usize,
        peeks: bool,
        waker: &Waker,
    ) -> Poll<io::Result<Vec<u8>>> {
        let end = &mut self.ends[id];
        if end.received.is_empty() && !end.has_received_all {
            if end.is_reset {
                return Poll::Ready(Err(io::ErrorKind::ConnectionReset.into()));
            }
            *(if peeks { &mut end.peeker } else { &mut end.reader }) = Some(waker.clone());
            return Poll::Pending;
        }
        let bytes: Vec<u8> = end.received.iter().take(max).copied().collect();
        if !peeks {
            end.received.drain(..bytes.len());
            wake(&mut self.ends[id ^ 1].writer);
        }
        Poll::Ready(Ok(bytes))
    }

    pub fn packets(&self, id: EndId) -> SentPackets {
        let emulator = self.emulator.as_ref();
        let (count, lost) = emulator.and_then(|it| it.packets(id)).unwrap_or(self.ends[id].packets);
        SentPackets { count, lost, wire_bytes: emulator.and_then(|it| it.wire_bytes(id)).unwrap_or(0) }
    }

    fn room(&self, id: EndId) -> usize {
        let window = if self.ends[id].is_emulated { emulation::STREAM_UNREAD_BYTES_MAX } else { WINDOW };
        window.saturating_sub(self.ends[id].unsent_bytes + self.ends[id ^ 1].received.len())
    }

    pub fn poll_writable(&mut self, id: EndId, waker: &Waker) -> Poll<()> {
        if self.room(id) > 0 || self.ends[id].is_reset || self.ends[id].has_sent_all {
            return Poll::Ready(());
        }
        self.ends[id].writer = Some(waker.clone());
        Poll::Pending
    }

    pub fn write(&mut self, id: EndId, mut bytes: Vec<u8>) -> io::Result<usize> {
        if self.ends[id].is_reset || self.ends[id].has_sent_all {
            return Err(io::ErrorKind::BrokenPipe.into());
        }
        if self.room(id) == 0 {
            return Err(io::ErrorKind::WouldBlock.into());
        }
        bytes.truncate(self.room(id));
        let count = bytes.len();
        if count > 0 {
            self.enqueue(id, bytes);
        }
        Ok(count)
    }

    pub fn shut_down(&mut self, id: EndId) {
        if !std::mem::replace(&mut self.ends[id].has_sent_all, true) && !self.ends[id].is_reset {
            self.enqueue(id, Vec::new());
        }
    }

    /// Closes an end. If it has not read everything, the connection is reset.
    pub fn close(&mut self, id: EndId) {
        if std::mem::replace(&mut self.ends[id].is_closed, true) {
            return;
        }
        (self.ends[id].reader, self.ends[id].peeker, self.ends[id].writer) = (None, None, None);
        if self.ends[id].dialled_port.is_some() {
            return self.with_emulator(|emulator, _| emulator.forget(id));
        }
        if std::mem::take(&mut self.ends[id].received).is_empty() {
            return self.shut_down(id);
        }
        if self.ends[id].is_emulated {
            return self.abort(id);
        }
        // Bytes that are on their way still arrive.
        let last = self.ends[id].unsent.back().map_or(self.now, |(at, _)| *at);
        self.ends[id].has_sent_all = true;
        self.send_reset(id, last);
    }

    fn send_reset(&mut self, from: EndId, after: Millis) {
        let (host, other) = (self.ends[from].host, self.ends[from ^ 1].host);
        if self.passes(host, other) && self.has_addresses(from) {
            self.schedule(after + self.line(host, other).delay, other, Arrival::Reset(from ^ 1));
        }
    }

    fn reset(&mut self, id: EndId) {
        let end = &mut self.ends[id];
        (end.is_reset, end.unsent_bytes) = (true, 0);
        end.unsent.clear();
        wake(&mut end.reader);
        wake(&mut end.peeker);
        wake(&mut end.writer);
    }

    fn enqueue(&mut self, id: EndId, bytes: Vec<u8>) {
        self.ends[id].unsent_bytes += bytes.len();
        if self.ends[id].is_emulated {
            (self.now, id, &bytes).hash(&mut self.traffic);
            return self.with_emulator(|emulator, now| emulator.write(now, id, &bytes));
        }
        let to = self.ends[id ^ 1].host;
        let at = self.send(self.ends[id].host, to, &bytes);
        let end = &mut self.ends[id];
        end.packets.0 += bytes.len().div_ceil(1400) as u64;
        end.unsent.push_back((at, bytes));
        if end.unsent.len() == 1 {
            self.schedule(at, to, Arrival::Pieces(id));
        }
    }

    /// Gives an end the next piece.
    fn receive(&mut self, id: EndId, bytes: Vec<u8>) {
        // The sender may have been reset while the piece was under way.
        self.ends[id ^ 1].unsent_bytes = self.ends[id ^ 1].unsent_bytes.saturating_sub(bytes.len());
        let end = &mut self.ends[id];
        end.has_received_all |= bytes.is_empty();
        end.received.extend(bytes);
        wake(&mut end.reader);
        wake(&mut end.peeker);
    }

    /// Gives the other end the pieces that are due, or plans the next attempt.
    fn transmit(&mut self, id: EndId) {
        let (from, to, now) = (self.ends[id].host, self.ends[id ^ 1].host, self.now);
        if self.ends[id].unsent.is_empty() {
            return;
        }
        if !self.passes(from, to) || self.cuts.contains_key(&(to, from)) || !self.has_addresses(id) {
            let (since, times) = self.ends[id].failing.unwrap_or((now, 0));
            let end = &mut self.ends[id];
            (end.failing, end.packets) = (Some((since, times + 1)), (end.packets.0 + 1, end.packets.1 + 1));
            // The first repetitions are at even intervals, as for thin streams in Linux.
            let pause = (FIRST_REPEAT << times.saturating_sub(6).min(10)).min(LONGEST_REPEAT);
            return match now - since < GIVE_UP {
                true => self.schedule(now + pause, to, Arrival::Pieces(id)),
                false => self.schedule(now, from, Arrival::Reset(id)),
            };
        }
        self.ends[id].failing = None;
        if self.ends[id ^ 1].is_closed {
            return self.schedule(now + self.line(to, from).delay, from, Arrival::Reset(id));
        }
        while let Some((_, bytes)) = self.ends[id].unsent.pop_front_if(|(at, _)| *at <= now) {
            self.receive(id ^ 1, bytes);
        }
        if let Some((at, _)) = self.ends[id].unsent.front() {
            self.schedule(*at, to, Arrival::Pieces(id));
        }
    }
}
