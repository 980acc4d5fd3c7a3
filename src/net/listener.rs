//! Accepts connections.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::net::TcpListener;

use super::admission::{Admission, Port};
use super::opening;
use super::protocol::Protocol;

/// A bound address for clients.
pub struct Listener {
    listener: TcpListener,
    address: SocketAddr,
    protocol: Protocol,
    port: Port,
}

/// Most connections that the kernel queues before they are accepted.
const BACKLOG: i32 = 4096;
/// Pause after an accept failed for lack of memory or file descriptors.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

impl Listener {
    /// Binds an IPv4 or IPv6 `address` for clients that use `protocol`. Port 0 is any free one. The broker's limits and
    /// access rules for the listener have its `name`.
    pub fn bind(name: Arc<str>, address: SocketAddr, protocol: Protocol) -> io::Result<Listener> {
        let socket = socket2::Socket::new(
            socket2::Domain::for_address(address),
            socket2::Type::STREAM,
            Some(socket2::Protocol::TCP),
        )?;
        socket.set_reuse_address(true)?;
        socket.set_nonblocking(true)?;
        // Otherwise small packets would wait for acknowledgements. Accepted sockets inherit the option.
        socket.set_tcp_nodelay(true)?;
        socket.bind(&address.into())?;
        socket.listen(BACKLOG)?;
        let listener = TcpListener::from_std(socket.into())?;
        let address = listener.local_addr()?;
        let port = Port { listener: name, number: address.port(), in_use: Arc::default() };
        Ok(Listener { listener, address, protocol, port })
    }

    /// Returns the bound address.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Accepts connections until the task is dropped. Each connection has its own task.
    pub async fn run(self, admission: Arc<Admission>) {
        loop {
            match self.listener.accept().await {
                Ok((stream, peer)) => {
                    let Some(permit) = admission.enter(&self.port) else { continue };
                    opening::serve(&admission, &self.protocol, stream, peer, permit);
                    // A client's connections are to be read in the order in which it opened them. Without this, the
                    // runtime begins with the last one of those that are accepted together.
                    tokio::task::yield_now().await;
                    let pause = admission.pause_after_accept(Instant::now());
                    if !pause.is_zero() {
                        tokio::time::sleep(pause).await;
                    }
                }
                Err(error) => {
                    tracing::warn!(%error, "cannot accept a connection: raise the limit of open files (ulimit -n, LimitNOFILE=), or lower max_connections");
                    tokio::time::sleep(ACCEPT_PAUSE).await;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn accepted_sockets_send_small_packets_at_once() {
        let bound =
            Listener::bind("mqtt".into(), ([127, 0, 0, 1], 0).into(), Protocol::Mqtt).expect("a port");
        let _client = tokio::net::TcpStream::connect(bound.address()).await.expect("a connection");
        let (accepted, _) = bound.listener.accept().await.expect("a connection");
        assert!(accepted.nodelay().expect("an option"));
    }
}
