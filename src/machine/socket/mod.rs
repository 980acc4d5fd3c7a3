//! TCP and UDP sockets. Small packets are sent at once on all connections.

mod control;
mod datagrams;
mod diagnostics;
mod dialing;
mod interfaces;
mod owner;
mod stream;

use std::fmt::Debug;
use std::future::poll_fn;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::task::{Context, Poll};

use socket2::{Domain, Protocol, Socket, Type};
use tokio::net::{TcpListener, TcpSocket};

use super::current_simulated_machine;
pub use control::{PacketCount, SentPackets, SocketControl, frame_header_bytes};
pub use datagrams::{DatagramSocket, SimulatedDatagrams};
pub use dialing::{connect_by_name, connect_rotating_addresses, connect_to_any, interleave_families};
pub use interfaces::InterfaceWatch;
pub use owner::OpenTcpSocket;
pub use stream::{SimulatedStream, SocketReader, SocketStream, SocketWriter};

/// Most connections that the kernel queues before they are accepted.
const TCP_LISTEN_BACKLOG: i32 = 4096;
/// The largest TCP segment of a connection to another machine, in both directions. Tunnels and mobile networks often drop larger
/// packets without a notice. With its headers, this fits the 1,280 bytes that every network with IPv6 carries.
pub const TCP_SEGMENT_BYTES_MAX: usize = 1200;
/// The beginnings of the names of interfaces that usually lead only to containers and virtual machines.
const VIRTUAL_INTERFACE_PREFIXES: [&str; 7] = ["br-", "cni", "docker", "lxcbr", "lxdbr", "podman", "virbr"];

/// A bound TCP port.
#[derive(Debug)]
pub struct SocketListener {
    port: ListenerBackend,
    address: SocketAddr,
}

#[derive(Debug)]
enum ListenerBackend {
    System(TcpListener),
    Simulated(Box<dyn SimulatedListener>),
}

/// A bound TCP port of a simulated machine.
pub trait SimulatedListener: Debug + Send + Sync {
    /// Returns the next connection, and the address of its other end.
    fn poll_accept(&self, cx: &mut Context<'_>) -> Poll<(Arc<dyn SimulatedStream>, SocketAddr)>;
}

impl SocketListener {
    /// Binds an IPv4 or IPv6 address. Port 0 is any free one.
    pub fn bind(address: SocketAddr) -> io::Result<SocketListener> {
        if let Some(machine) = current_simulated_machine() {
            return Ok(SocketListener {
                port: ListenerBackend::Simulated(machine.listen(address)?),
                address,
            });
        }
        let socket = match Socket::new(Domain::for_address(address), Type::STREAM, Some(Protocol::TCP)) {
            // `[::]` stands for all addresses, also on a machine without IPv6.
            Err(_) if address.is_ipv6() && address.ip().is_unspecified() => {
                return SocketListener::bind(SocketAddr::from(([0; 4], address.port())));
            }
            made => made?,
        };
        enable_dual_stack(&socket, address)?;
        socket.set_reuse_address(true)?;
        socket.set_nonblocking(true)?;
        socket.set_tcp_nodelay(true)?; // Accepted sockets inherit the option.
        limit_tcp_segment_size(&socket, address);
        socket.bind(&address.into())?;
        socket.listen(TCP_LISTEN_BACKLOG)?;
        let listener = TcpListener::from_std(socket.into())?;
        Ok(SocketListener { address: listener.local_addr()?, port: ListenerBackend::System(listener) })
    }

    /// Returns the bound address.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Returns the next connection, and the address of its other end.
    pub async fn accept(&self) -> io::Result<(SocketStream, SocketAddr)> {
        match &self.port {
            ListenerBackend::System(listener) => {
                let (stream, mut peer) = listener.accept().await?;
                // A listener on `[::]` sees IPv4 addresses as IPv6 ones.
                peer.set_ip(peer.ip().to_canonical());
                Ok((stream.into(), peer))
            }
            ListenerBackend::Simulated(listener) => {
                let (stream, peer) = poll_fn(|cx| listener.poll_accept(cx)).await;
                Ok((stream.into(), peer))
            }
        }
    }
}

/// Opens a TCP connection.
pub async fn connect(address: SocketAddr) -> io::Result<SocketStream> {
    if let Some(machine) = current_simulated_machine() {
        return Ok(machine.connect(address).await?.into());
    }
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    limit_tcp_segment_size(&socket2::SockRef::from(&socket), address);
    let stream = socket.connect(address).await?;
    stream.set_nodelay(true)?;
    Ok(stream.into())
}

/// Lets `[::]` stand for the addresses of IPv4, too, whatever `net.ipv6.bindv6only` says.
fn enable_dual_stack(socket: &Socket, address: SocketAddr) -> io::Result<()> {
    if address.is_ipv6() && address.ip().is_unspecified() { socket.set_only_v6(false) } else { Ok(()) }
}

/// Applies [`TCP_SEGMENT_BYTES_MAX`] to a socket that is about to listen on an address, or to connect to it.
fn limit_tcp_segment_size(socket: &Socket, address: SocketAddr) {
    if !address.ip().is_loopback()
        && let Err(error) = socket.set_tcp_mss(TCP_SEGMENT_BYTES_MAX as u32)
    {
        tracing::debug!(%error, "the size of segments cannot be limited");
    }
}

/// Returns the addresses at which other machines may reach this one, the most likely one first.
pub fn own_addresses() -> io::Result<Vec<IpAddr>> {
    if let Some(machine) = current_simulated_machine() {
        return Ok(machine.addresses());
    }
    let mut interfaces = if_addrs::get_if_addrs()?;
    // A link-local address of IPv6 means nothing without the name of the peer's own interface.
    interfaces.retain(|it| !(it.is_loopback() || it.ip().is_ipv6() && it.is_link_local()));
    let is_inner = |name: &str| VIRTUAL_INTERFACE_PREFIXES.iter().any(|prefix| name.starts_with(prefix));
    let temporary = interfaces::temporary_addresses();
    interfaces.sort_by_key(|it| {
        (
            temporary.contains(&it.ip()),
            is_inner(&it.name),
            !it.is_oper_up(),
            it.is_link_local(),
            it.ip().is_ipv6(),
        )
    });
    Ok(interfaces.iter().map(if_addrs::Interface::ip).collect())
}

/// Returns the addresses of `HOST:PORT`. Simulated machines have no names.
pub async fn resolve(host: &str) -> io::Result<Vec<SocketAddr>> {
    match current_simulated_machine() {
        Some(_) => Ok(vec![host.parse().map_err(io::Error::other)?]),
        None => Ok(tokio::net::lookup_host(host).await?.collect()),
    }
}

/// Returns an address as its sender knows it. A socket that is bound to `[::]` has IPv4 addresses in their mapped form.
pub fn unmap_ipv4_address(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn both_ends_send_small_packets_at_once() {
        let listener = SocketListener::bind(([127, 0, 0, 1], 0).into()).expect("a port");
        let dialled = connect(listener.address()).await.expect("a connection");
        let (accepted, _) = listener.accept().await.expect("a connection");
        for stream in [dialled, accepted] {
            let SocketWriter::System(writer) = stream.writer else { panic!("nothing is simulated") };
            assert!(writer.as_ref().nodelay().expect("an option"));
        }
    }
}
