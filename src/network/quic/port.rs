//! The one UDP socket of a node, shared by QUIC and the membership gossip.
//!
//! The task of the QUIC endpoint reads all datagrams. It keeps those that look like QUIC between nodes, and leaves all
//! others to the gossip, which counts and drops what is not its own.

use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::io::{self, IoSliceMut};
use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use parking_lot::{Mutex, RwLock};
use prometheus::IntCounter;
use quinn::udp::{RecvMeta, Transmit};
use quinn::{AsyncUdpSocket, UdpPoller};
use rumormq_gossip::chitchat::Datagrams;
use rumormq_machine::clock;
use rumormq_machine::socket::{DatagramSocket, frame_header_bytes, unmap_ipv4_address};
use tokio::sync::Notify;

use super::repeats::RepeatSpacing;

/// The prefix of all QUIC connection identifiers, which tells QUIC packets from gossip. Gossip has `MQ` at that offset.
pub(super) const QUIC_CONNECTION_ID_PREFIX: [u8; 2] = *b"ql";
/// The most datagrams, and the most bytes, that wait for the gossip. Further ones are dropped, as by the system.
const GOSSIP_INBOX_LIMITS: (usize, usize) = (4096, 1 << 20);
/// The shortest datagram that can open a connection (RFC 9000, 14.1).
const QUIC_INITIAL_DATAGRAM_LEN_MIN: usize = 1200;
const UDP_HEADER_BYTES: u64 = 8;

/// The UDP socket of the cluster port. It sorts incoming datagrams into QUIC and membership gossip.
pub(super) struct QuicAndGossipSocket {
    /// `None` when the node has ended, so that the port is free at once.
    socket: RwLock<Option<DatagramSocket>>,
    address: SocketAddr,
    accepts: bool,
    /// The number of QUIC connections with each address, and their repeats. Only the lock of those is taken while this is held.
    expected: Mutex<BTreeMap<SocketAddr, (usize, SharedRepeatSpacing)>>,
    dropped: IntCounter,
    wire_bytes: IntCounter,
    gossip: Mutex<GossipInbox>,
    arrived: Notify,
}

pub(super) type SharedRepeatSpacing = Arc<Mutex<RepeatSpacing>>;

#[derive(Default)]
struct GossipInbox {
    datagrams: VecDeque<(SocketAddr, Vec<u8>)>,
    bytes: usize,
}

/// Lets the datagrams of an address through to QUIC, until this is dropped.
pub(super) struct QuicAddressPermit(Arc<QuicAndGossipSocket>, SocketAddr, pub SharedRepeatSpacing);

/// The protocol of a datagram, by its first bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DatagramKind {
    /// An Initial packet of QUIC 1 that is long enough to open a connection.
    Opening,
    /// Any other packet of QUIC 1 between nodes.
    Quic,
    Other,
}

impl QuicAndGossipSocket {
    pub fn new(
        socket: DatagramSocket,
        accepts: bool,
        dropped: IntCounter,
        wire_bytes: IntCounter,
    ) -> QuicAndGossipSocket {
        let (address, socket) = (socket.address(), RwLock::new(Some(socket)));
        QuicAndGossipSocket {
            socket,
            address,
            accepts,
            expected: Mutex::default(),
            dropped,
            wire_bytes,
            gossip: Mutex::default(),
            arrived: Notify::new(),
        }
    }

    pub fn expect(self: &Arc<Self>, address: SocketAddr) -> QuicAddressPermit {
        let (address, mut expected) = (unmap_ipv4_address(address), self.expected.lock());
        let (count, repeats) = expected.entry(address).or_default();
        *count += 1;
        QuicAddressPermit(self.clone(), address, repeats.clone())
    }

    pub fn has_connections(&self) -> bool {
        !self.expected.lock().is_empty()
    }

    pub fn close(&self) {
        self.socket.write().take();
    }

    fn send(&self, transmit: &Transmit<'_>) -> io::Result<()> {
        self.socket.read().as_ref().ok_or(io::ErrorKind::NotConnected)?.try_send(transmit)?;
        let Transmit { destination, contents, segment_size, .. } = transmit;
        let datagrams = segment_size.map_or(1, |size| contents.len().div_ceil(size.max(1))) as u64;
        let headers = datagrams * (frame_header_bytes(*destination) + UDP_HEADER_BYTES);
        self.wire_bytes.inc_by(contents.len() as u64 + headers);
        Ok(())
    }

    /// Returns whether a datagram is a repeat that comes too early. A handshake has timers of its own.
    fn withholds(&self, Transmit { destination, contents, .. }: &Transmit<'_>) -> bool {
        let (expected, has_short_header) =
            (self.expected.lock(), contents.first().is_some_and(|it| *it < 0x80));
        let repeats = expected.get(&unmap_ipv4_address(*destination)).filter(|_| has_short_header);
        repeats.is_some_and(|(_, repeats)| !repeats.lock().admit(contents.len(), clock::now()))
    }

    /// Returns whether a datagram is for QUIC. Any other is passed on or dropped here.
    fn sort(&self, datagram: &[u8], from: SocketAddr) -> bool {
        match DatagramKind::of(datagram) {
            DatagramKind::Opening if self.accepts => return true,
            DatagramKind::Opening | DatagramKind::Quic
                if let Some((_, repeats)) = self.expected.lock().get(&from) =>
            {
                repeats.lock().handle_arrival();
                return true;
            }
            DatagramKind::Opening | DatagramKind::Quic => self.dropped.inc(),
            DatagramKind::Other => {
                let mut inbox = self.gossip.lock();
                if inbox.datagrams.len() < GOSSIP_INBOX_LIMITS.0 && inbox.bytes < GOSSIP_INBOX_LIMITS.1 {
                    inbox.bytes += datagram.len();
                    inbox.datagrams.push_back((from, datagram.to_vec()));
                    self.arrived.notify_one();
                }
            }
        }
        false
    }

    fn next_gossip(&self) -> Option<(SocketAddr, Vec<u8>)> {
        let mut inbox = self.gossip.lock();
        inbox.datagrams.pop_front().inspect(|(_, datagram)| inbox.bytes -= datagram.len())
    }
}

impl DatagramKind {
    fn of(datagram: &[u8]) -> DatagramKind {
        // The first bit marks a long header, and the second is always set (RFC 9000, 17.2 and 17.3).
        match *datagram {
            [0xc0..=0xcf, 0, 0, 0, 1, ..] if datagram.len() >= QUIC_INITIAL_DATAGRAM_LEN_MIN => {
                DatagramKind::Opening
            }
            [0xc0..=0xff, 0, 0, 0, 1, ..] => DatagramKind::Quic,
            [0x40..=0x7f, first, second, ..] if [first, second] == QUIC_CONNECTION_ID_PREFIX => {
                DatagramKind::Quic
            }
            _ => DatagramKind::Other,
        }
    }
}

/// Moves the datagrams that `stays` accepts to the front of `buffer`, and returns their total length. Each datagram but
/// the last has `stride` bytes.
fn retain_datagrams(buffer: &mut [u8], stride: usize, mut stays: impl FnMut(&[u8]) -> bool) -> usize {
    let (stride, mut kept) = (stride.max(1), 0);
    // An empty buffer is one empty datagram.
    for start in (0..buffer.len().max(1)).step_by(stride) {
        let range = start..buffer.len().min(start + stride);
        if stays(buffer.get(range.clone()).unwrap_or_default()) {
            if kept < start {
                buffer.copy_within(range.clone(), kept);
            }
            kept += range.len();
        }
    }
    kept
}

impl AsyncUdpSocket for QuicAndGossipSocket {
    fn create_io_poller(self: Arc<Self>) -> Pin<Box<dyn UdpPoller>> {
        Box::pin(AlwaysWritablePoller)
    }

    /// Never fails. A datagram that the system does not take at once is lost, as on any network.
    fn try_send(&self, transmit: &Transmit<'_>) -> io::Result<()> {
        // Stateless resets are not sent. They lack the prefix `QUIC_CONNECTION_ID_PREFIX`, so the receiver would count them as malformed
        // gossip.
        if DatagramKind::of(transmit.contents) != DatagramKind::Other
            && !self.withholds(transmit)
            && let Err(error) = self.send(transmit)
        {
            tracing::trace!(to = %transmit.destination, %error, "a QUIC datagram was not sent");
        }
        Ok(())
    }

    /// Receives datagrams, and diverts the gossip. It never fails, because an error would end both QUIC and gossip.
    fn poll_recv(
        &self,
        cx: &mut Context<'_>,
        buffers: &mut [IoSliceMut<'_>],
        metas: &mut [RecvMeta],
    ) -> Poll<io::Result<usize>> {
        let received = match &*self.socket.read() {
            Some(socket) => ready!(socket.poll_recv(cx, buffers, metas)),
            None => return Poll::Pending,
        };
        let count = received
            .inspect_err(|error| tracing::debug!(%error, "the UDP socket failed to receive"))
            .unwrap_or(0);
        for (buffer, meta) in buffers.iter_mut().zip(metas).take(count) {
            let (from, buffer) =
                (unmap_ipv4_address(meta.addr), buffer.get_mut(..meta.len).unwrap_or_default());
            meta.len = retain_datagrams(buffer, meta.stride, |datagram| self.sort(datagram, from));
        }
        Poll::Ready(Ok(count))
    }

    fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(self.address)
    }

    fn max_transmit_segments(&self) -> usize {
        self.socket.read().as_ref().map_or(1, |socket| socket.max_gso_and_gro_segments().0)
    }

    fn max_receive_segments(&self) -> usize {
        self.socket.read().as_ref().map_or(1, |socket| socket.max_gso_and_gro_segments().1)
    }
}

#[async_trait::async_trait]
impl Datagrams for QuicAndGossipSocket {
    async fn ready(&self) -> io::Result<()> {
        Ok(())
    }

    fn try_send_to(&self, contents: &[u8], to: SocketAddr) -> io::Result<()> {
        let destination = match (self.address, to.ip()) {
            (SocketAddr::V6(_), IpAddr::V4(ip)) => SocketAddr::new(ip.to_ipv6_mapped().into(), to.port()),
            _ => to,
        };
        self.send(&Transmit { destination, ecn: None, contents, segment_size: None, src_ip: None })
    }

    async fn recv_from(&self, buffer: &mut [u8]) -> io::Result<(usize, SocketAddr)> {
        loop {
            if let Some((from, datagram)) = self.next_gossip() {
                return Ok((io::Read::read(&mut &datagram[..], buffer)?, from));
            }
            self.arrived.notified().await;
        }
    }
}

impl Drop for QuicAddressPermit {
    fn drop(&mut self) {
        let mut expected = self.0.expected.lock();
        expected.entry(self.1).and_modify(|(count, _)| *count -= 1);
        expected.retain(|_, (count, _)| *count > 0);
    }
}

impl fmt::Debug for QuicAndGossipSocket {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.address.fmt(f)
    }
}

#[derive(Debug)]
struct AlwaysWritablePoller;

impl UdpPoller for AlwaysWritablePoller {
    fn poll_writable(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}

/// Fuzzes the sorting of datagrams: the first byte of `data` is their size. No gossip may be taken for QUIC.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let Some((&stride, datagrams)) = data.split_first() else { return };
    let (mut buffer, is_quic) =
        (datagrams.to_vec(), |datagram: &[u8]| DatagramKind::of(datagram) != DatagramKind::Other);
    let kept = retain_datagrams(&mut buffer, stride.into(), is_quic);
    let expected: Vec<&[u8]> = datagrams.chunks(stride.max(1).into()).filter(|it| is_quic(it)).collect();
    assert_eq!(buffer.get(..kept), Some(&*expected.concat()));
    assert!(expected.iter().all(|datagram| !datagram.starts_with(b"RMQ")));
}
