//! Options and counters of a TCP connection that belongs to other code by now.

use std::net::SocketAddr;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Once, Weak};
use std::{fmt, io};

use socket2::{SockRef, Socket};

use super::diagnostics::{INET_DIAG_MESSAGE_BYTES, describe_tcp_socket};
use super::{SimulatedStream, SocketStream, SocketWriter};

/// The most bytes that wait in the system before they are sent. Later ones can still be overtaken.
#[cfg(target_os = "linux")]
const KERNEL_UNSENT_BYTES_MAX: u32 = 8 << 10;

/// The bytes of a TCP header with timestamps.
const TCP_HEADER_BYTES: u64 = 32;

/// A second handle of a connection, which stays open as long as this exists. On a simulated machine it only counts packets.
pub struct SocketControl(Option<Socket>, Option<Weak<dyn SimulatedStream>>);

/// The counters of a connection's packets.
pub struct PacketCount(Box<dyn Fn() -> Option<SentPackets> + Send + Sync>);

/// The packets that a connection has sent.
#[derive(Clone, Copy, Debug, Default)]
pub struct SentPackets {
    /// The packets with data.
    pub count: u64,
    /// The packets that were lost.
    pub lost: u64,
    /// The bytes of all Ethernet frames, with handshakes, acknowledgements and retransmissions.
    pub wire_bytes: u64,
}

/// Returns the bytes of the Ethernet and IP headers of a packet to an address.
pub fn frame_header_bytes(to: SocketAddr) -> u64 {
    14 + if to.ip().to_canonical().is_ipv4() { 20 } else { 40 }
}

impl SocketStream {
    /// Returns a second handle.
    pub fn control(&self) -> SocketControl {
        self.writer.control()
    }
}

impl SocketWriter {
    /// Returns a second handle of the connection.
    pub fn control(&self) -> SocketControl {
        match self {
            SocketWriter::System(writer) => {
                SocketControl(SockRef::from(writer.as_ref()).try_clone().ok(), None)
            }
            SocketWriter::Simulated(stream) => SocketControl(None, Some(Arc::downgrade(stream))),
        }
    }
}

impl SocketControl {
    /// Prepares the connection for a long WAN link that loses packets: BBR does not take a loss for congestion.
    pub fn tune_for_wan_link(&self) {
        self.keep_short(true);
        if let Err(error) = self.use_bbr() {
            static WARNED: Once = Once::new();
            WARNED.call_once(|| {
                tracing::warn!(
                    %error,
                    "the WAN link cannot use BBR, and is slow if it loses packets: load the module tcp_bbr, and allow it in \
                     net.ipv4.tcp_allowed_congestion_control"
                );
            });
        }
    }

    /// Chooses BBR as the congestion control.
    pub fn use_bbr(&self) -> io::Result<()> {
        #[cfg(target_os = "linux")]
        if let Some(socket) = &self.0 {
            socket.set_tcp_congestion(b"bbr")?;
        }
        Ok(())
    }

    /// Sets whether few bytes wait in the system. Without support of the system, the connection works as usual.
    #[cfg_attr(not(target_os = "linux"), expect(unused_variables))]
    pub fn keep_short(&self, is_short: bool) {
        #[cfg(target_os = "linux")]
        if let Some(socket) = &self.0 {
            let _ = socket.set_tcp_notsent_lowat(if is_short { KERNEL_UNSENT_BYTES_MAX } else { 0 });
        }
    }

    /// Sets whether the timeout doubles with each retransmission, also while few packets are unanswered.
    #[cfg_attr(not(target_os = "linux"), expect(unused_variables))]
    pub fn back_off_at_once(&self, backs_off: bool) {
        #[cfg(target_os = "linux")]
        if let Some(socket) = &self.0 {
            let _ = socket.set_tcp_thin_linear_timeouts(!backs_off);
        }
    }

    /// Returns the counters of the connection's packets. They do not keep it open.
    pub fn packets(&self) -> PacketCount {
        let ends =
            |socket: &Socket| socket.local_addr().ok()?.as_socket().zip(socket.peer_addr().ok()?.as_socket());
        let (ends, simulated) =
            (self.0.as_ref().filter(|_| cfg!(target_os = "linux")).and_then(ends), self.1.clone());
        self.0.iter().zip(ends).for_each(|(socket, ends)| warn_once_without_packet_counts(socket, ends));
        PacketCount::new(move || match ends {
            Some((local, remote)) => tcp_sent_packets(local, remote),
            None => Some(simulated.as_ref()?.upgrade()?.packets()),
        })
    }
}

impl PacketCount {
    /// Creates counters that a function reads.
    pub fn new(read: impl Fn() -> Option<SentPackets> + Send + Sync + 'static) -> PacketCount {
        PacketCount(Box::new(read))
    }

    /// Returns the number of packets that were sent, and of those that were lost.
    pub fn read(&self) -> Option<(u64, u64)> {
        self.0().map(|sent| (sent.count, sent.lost))
    }

    /// Returns [`SentPackets::wire_bytes`].
    pub fn wire_bytes(&self) -> Option<u64> {
        self.0().map(|sent| sent.wire_bytes)
    }
}

impl fmt::Debug for PacketCount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PacketCount")
    }
}

/// Warns if the system counts no packets for the first connection that stays open while it is asked.
fn warn_once_without_packet_counts(socket: &Socket, ends: (SocketAddr, SocketAddr)) {
    static IS_KNOWN: AtomicBool = AtomicBool::new(false);
    if !IS_KNOWN.load(Relaxed)
        && let Some(counts) = counts_packets(socket, ends)
        && !IS_KNOWN.swap(true, Relaxed)
        && !counts
    {
        tracing::warn!(
            "links and WAN links cannot count their lost packets, so no link changes to QUIC by itself: load the kernel's module \
             tcp_diag, allow AF_NETLINK (RestrictAddressFamilies= of systemd), or set --cluster-transport"
        );
    }
}

/// Returns whether the system counts the packets of a connection, or `None` if the connection has ended. A kernel without
/// `tcp_diag` answers as if there were no such connection.
fn counts_packets(socket: &Socket, (local, remote): (SocketAddr, SocketAddr)) -> Option<bool> {
    let counts = tcp_sent_packets(local, remote).is_some();
    (counts || socket.peer_addr().is_ok()).then_some(counts)
}

/// Returns the packets that a TCP connection has sent. It asks Linux's `sock_diag`, because `TCP_INFO` has no safe interface.
fn tcp_sent_packets(local: SocketAddr, remote: SocketAddr) -> Option<SentPackets> {
    const TCP_INFO: u16 = 2;
    let message = describe_tcp_socket(local, remote)?;
    let mut rest = message.get(INET_DIAG_MESSAGE_BYTES..)?;
    loop {
        let [length, kind] = [0, 2].map(|at| rest.get(at..)?.first_chunk().copied().map(u16::from_ne_bytes));
        if kind? == TCP_INFO {
            let field = |at: usize| Some(u32::from_ne_bytes(*rest.get(4 + at..)?.first_chunk()?).into());
            // These are `tcpi_data_segs_out`, `tcpi_total_retrans` and `tcpi_dsack_dups`.
            let (sent, repeated, needless): (u64, u64, _) = (field(156)?, field(100)?, field(216));
            // These are `tcpi_segs_out` and `tcpi_bytes_sent`.
            let headers = field(136)? * (frame_header_bytes(remote) + TCP_HEADER_BYTES);
            let payload =
                rest.get(4 + 200..).and_then(<[u8]>::first_chunk).copied().map_or(0, u64::from_ne_bytes);
            // A receiver that is only busy gets a packet twice, and says so.
            let lost = repeated.saturating_sub(needless.unwrap_or(0));
            return Some(SentPackets { count: sent, lost, wire_bytes: headers + payload });
        }
        rest = rest.get(usize::from(length?).max(4).next_multiple_of(4)..)?;
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::net::{Ipv4Addr, UdpSocket};

    use super::*;

    /// The kernel has no TCP counters for a UDP socket, and says so with the error of a missing `tcp_diag`.
    #[test]
    fn an_open_connection_without_counters_is_told_from_one_that_has_ended() {
        let socket = Socket::from(UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap());
        let own = socket.local_addr().unwrap();
        let ends = (own.as_socket().unwrap(), own.as_socket().unwrap());
        assert_eq!(counts_packets(&socket, ends), None);
        socket.connect(&own).unwrap();
        assert_eq!(counts_packets(&socket, ends), Some(false));
    }
}
