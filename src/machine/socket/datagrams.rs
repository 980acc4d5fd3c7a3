//! A UDP socket. It sends and receives many datagrams in one call, and answers from the address at which it was asked.

use std::io::{self, IoSliceMut};
use std::net::SocketAddr;
use std::task::{Context, Poll, ready};

use quinn::udp::{RecvMeta, Transmit, UdpSocketState};
use socket2::{Domain, SockRef, Socket, Type};
use tokio::io::Interest;
use tokio::net::UdpSocket;

use crate::current_simulated_machine;

/// The size of the system's buffers that is asked for. The system may grant less.
const UDP_SOCKET_BUFFER_BYTES: usize = 4 << 20;

/// A bound UDP port.
pub struct DatagramSocket {
    port: DatagramBackend,
    address: SocketAddr,
}

enum DatagramBackend {
    System(UdpSocket, UdpSocketState),
    Simulated(Box<dyn SimulatedDatagrams>),
}

/// A bound UDP port of a simulated machine.
pub trait SimulatedDatagrams: Send + Sync {
    /// Sends a datagram.
    fn send_to(&self, datagram: &[u8], to: SocketAddr);

    /// Copies the next datagram to `buffer`. Returns its length and its sender.
    fn poll_recv_from(&self, cx: &mut Context<'_>, buffer: &mut [u8]) -> Poll<(usize, SocketAddr)>;
}

impl DatagramSocket {
    /// Binds an IPv4 or IPv6 address.
    pub fn bind(address: SocketAddr) -> io::Result<DatagramSocket> {
        if let Some(machine) = current_simulated_machine() {
            return Ok(DatagramSocket {
                port: DatagramBackend::Simulated(machine.bind_datagrams(address)?),
                address,
            });
        }
        let socket = Socket::new(Domain::for_address(address), Type::DGRAM, None)?;
        super::enable_dual_stack(&socket, address)?;
        socket.bind(&address.into())?;
        let socket = std::net::UdpSocket::from(socket);
        let state = UdpSocketState::new((&socket).into())?;
        let options = SockRef::from(&socket);
        if let Err(error) = options
            .set_recv_buffer_size(UDP_SOCKET_BUFFER_BYTES)
            .and(options.set_send_buffer_size(UDP_SOCKET_BUFFER_BYTES))
        {
            tracing::debug!(%error, "the UDP socket keeps its small buffers");
        }
        Ok(DatagramSocket {
            address: socket.local_addr()?,
            port: DatagramBackend::System(UdpSocket::from_std(socket)?, state),
        })
    }

    /// Returns the bound address.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns how many datagrams of one size may be sent as one, and how many may arrive as one.
    pub fn max_gso_and_gro_segments(&self) -> (usize, usize) {
        match &self.port {
            DatagramBackend::System(_, state) => (state.max_gso_segments(), state.gro_segments()),
            DatagramBackend::Simulated(_) => (1, 1),
        }
    }

    /// Hands datagrams to the system, or fails at once if it has no room.
    pub fn try_send(&self, transmit: &Transmit<'_>) -> io::Result<()> {
        match &self.port {
            DatagramBackend::System(socket, state) => return state.try_send(socket.into(), transmit),
            DatagramBackend::Simulated(port) => port.send_to(transmit.contents, transmit.destination),
        }
        Ok(())
    }

    /// Fills some of the buffers, each with datagrams of one sender. Returns their number.
    pub fn poll_recv(
        &self,
        cx: &mut Context<'_>,
        buffers: &mut [IoSliceMut<'_>],
        metas: &mut [RecvMeta],
    ) -> Poll<io::Result<usize>> {
        match &self.port {
            DatagramBackend::System(socket, state) => loop {
                ready!(socket.poll_recv_ready(cx))?;
                match socket.try_io(Interest::READABLE, || state.recv(socket.into(), buffers, metas)) {
                    Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                    result => return Poll::Ready(result),
                }
            },
            DatagramBackend::Simulated(port) => {
                let (len, addr) = ready!(port.poll_recv_from(cx, &mut buffers[0]));
                metas[0] = RecvMeta { addr, len, stride: len, ecn: None, dst_ip: None };
                Poll::Ready(Ok(1))
            }
        }
    }
}
