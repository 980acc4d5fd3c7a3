//! QUIC connections between nodes. TCP waits 200 ms or more for a lost retransmission, and QUIC a few round trips.
//!
//! For example, the Wi-Fi between nodes `a` and `b` loses packets. `a` dials `b` again with QUIC, so a lost packet no
//! longer stalls the messages on `alarms/1` for the client `panel` on `b`.
//!
//! A connection has one stream, on which the handshake and the frames of a [link](super::link) run as on TCP. So the
//! cookie and the certificates are checked in one place, and QUIC's own TLS proves nothing.
//!
//! | file | job |
//! |---|---|
//! | `port` | shares the one UDP socket with the membership gossip |
//! | `repeats` | holds back the early repeats of a connection that has left its LAN |
//! | `sender` | keeps the data that waits in a connection short |
//! | `settings` | has the timers, the limits and the TLS of the endpoint |
//! | `congestion` | does not take a loss for congestion while the round trip stays short |

// This module reads unauthenticated input, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod congestion;
mod port;
mod repeats;
mod sender;
mod settings;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use prometheus::IntCounter;
use quinn::{ClientConfig, Endpoint, RecvStream, SendStream, TokioRuntime, VarInt};
use rumormq_gossip::chitchat::Datagrams;
use rumormq_machine::socket::{DatagramSocket, PacketCount, SentPackets};
use rumormq_machine::wakeups::wait_while;
use rumormq_machine::{clock, spawn};
use tokio::sync::oneshot;
use tokio::time::timeout;

use crate::link_state::UNMEASURED_PATH_ROUND_TRIP;
#[cfg(any(test, fuzzing))]
pub(crate) use port::fuzz;
use port::{QuicAddressPermit, QuicAndGossipSocket, SharedRepeatSpacing};
pub use sender::QuicSender;

/// The longest time for the handshake of a connection that another node opens.
const QUIC_ACCEPT_HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a closing connection may take to deliver its last bytes.
const QUIC_CLOSE_LINGER: Duration = Duration::from_millis(500);

/// The node's QUIC endpoint for links, on the UDP socket that it shares with membership gossip.
pub struct QuicEndpoint {
    /// `None` when the node has ended.
    endpoint: Mutex<Option<Endpoint>>,
    client: ClientConfig,
    server: Option<quinn::ServerConfig>,
    port: Arc<QuicAndGossipSocket>,
}

/// The one stream of a connection.
pub struct QuicStream {
    /// The receiving half of the stream.
    pub read: RecvStream,
    /// The sending half of the stream.
    pub write: QuicSender,
    /// The handle that keeps the connection open.
    pub connection: QuicConnection,
}

/// A connection. When this is dropped, it delivers what was written and closes.
pub struct QuicConnection {
    connection: quinn::Connection,
    repeats: SharedRepeatSpacing,
    _in_use: oneshot::Sender<()>,
}

/// The timers of a connection. This does not keep it open.
#[derive(Debug)]
pub struct QuicTimers {
    connection: quinn::Connection,
    repeats: SharedRepeatSpacing,
}

impl QuicTimers {
    /// Returns the smoothed round trip, from which QUIC takes the time of a repeat.
    pub fn round_trip(&self) -> Duration {
        self.connection.rtt()
    }

    /// Sets the least time before a repeat.
    pub fn space_repeats(&self, pause: Duration) {
        self.repeats.lock().pause = pause;
    }
}

impl QuicEndpoint {
    /// Begins to read the socket. `accepts` says whether other nodes may connect. `dropped` counts the datagrams that
    /// belong to no connection, and `wire_bytes` the Ethernet frames of all that are sent.
    pub fn start(
        socket: DatagramSocket,
        accepts: bool,
        dropped: IntCounter,
        wire_bytes: IntCounter,
    ) -> io::Result<QuicEndpoint> {
        let port = Arc::new(QuicAndGossipSocket::new(socket, accepts, dropped, wire_bytes));
        let server = accepts.then(settings::server).transpose()?;
        let endpoint = Endpoint::new_with_abstract_socket(
            settings::endpoint(),
            server.clone(),
            port.clone(),
            Arc::new(TokioRuntime),
        )?;
        Ok(QuicEndpoint { endpoint: Mutex::new(Some(endpoint)), client: settings::client()?, server, port })
    }

    /// Returns the socket as the membership gossip sees it.
    pub fn gossip_socket(&self) -> Arc<dyn Datagrams> {
        self.port.clone()
    }

    /// Opens a connection on a network with this round trip. It tries until the future is dropped.
    pub async fn connect(&self, address: SocketAddr, delay: Duration) -> io::Result<QuicStream> {
        let (endpoint, expected) =
            (self.endpoint().ok_or(io::ErrorKind::NotConnected)?, self.port.expect(address));
        let mut client = self.client.clone();
        client.transport_config(settings::transport(delay));
        let connecting = endpoint.connect_with(client, address, settings::QUIC_ALPN_AND_SERVER_NAME);
        let connection = connecting.map_err(io::Error::other)?.await?;
        Ok(QuicStream::new(connection.open_bi().await?, connection, expected))
    }

    /// Waits for an incoming connection. Returns its address and a future that completes the handshake, or `None` when
    /// this node has stopped. `delay` gives the expected round trip to an address.
    pub async fn accept(
        &self,
        delay: &(dyn Fn(SocketAddr) -> Duration + Sync),
    ) -> Option<(SocketAddr, impl Future<Output = io::Result<QuicStream>> + use<>)> {
        let endpoint = self.endpoint()?;
        let incoming = loop {
            match endpoint.accept().await? {
                incoming if incoming.remote_address_validated() => break incoming,
                // The source address may be forged. A Retry validates it without keeping state or amplifying traffic.
                incoming => drop(incoming.retry()),
            }
        };
        let address = rumormq_machine::socket::unmap_ipv4_address(incoming.remote_address());
        let expected = self.port.expect(address);
        let (mut server, delay) = (self.server.clone()?, delay(address));
        server.transport_config(settings::transport(delay));
        let opening = async move {
            let connection = incoming.accept_with(Arc::new(server))?.await?;
            Ok(QuicStream::new(connection.accept_bi().await?, connection, expected))
        };
        Some((address, async move {
            timeout(QUIC_ACCEPT_HANDSHAKE_TIMEOUT + 16 * delay.max(UNMEASURED_PATH_ROUND_TRIP), opening)
                .await?
        }))
    }

    /// Waits until the connections whose links have ended are closed.
    pub async fn finish(&self) {
        if self.port.has_connections() {
            wait_while(clock::now() + 2 * QUIC_CLOSE_LINGER, || self.port.has_connections()).await;
        }
    }

    /// Closes the socket at once.
    pub fn abort(&self) {
        self.port.close();
        self.endpoint.lock().take().inspect(|endpoint| endpoint.close(VarInt::default(), b""));
    }

    fn endpoint(&self) -> Option<Endpoint> {
        self.endpoint.lock().clone()
    }
}

impl QuicStream {
    fn new(
        (write, read): (SendStream, RecvStream),
        connection: quinn::Connection,
        expected: QuicAddressPermit,
    ) -> QuicStream {
        let ((in_use, ended), delivered, closing) = (oneshot::channel(), write.stopped(), connection.clone());
        let repeats = expected.2.clone();
        spawn(async move {
            let _ = ended.await;
            let _ = timeout(QUIC_CLOSE_LINGER, delivered).await;
            closing.close(VarInt::default(), b"");
            // Keep receiving for a while: the peer may miss the CONNECTION_CLOSE, which is repeated in answer to its
            // packets.
            tokio::time::sleep((3 * closing.rtt()).clamp(QUIC_CLOSE_LINGER / 50, QUIC_CLOSE_LINGER)).await;
            drop(expected);
        });
        let write = QuicSender::new(write, connection.clone(), repeats.clone());
        QuicStream { read, write, connection: QuicConnection { connection, repeats, _in_use: in_use } }
    }
}

impl QuicConnection {
    /// Raises the receive window. Call this once the peer has authenticated as a node.
    pub fn raise_receive_window(&self) {
        self.connection.set_receive_window(settings::AUTHENTICATED_RECEIVE_WINDOW);
    }

    /// Returns the connection's timers.
    pub fn timers(&self) -> QuicTimers {
        QuicTimers { connection: self.connection.clone(), repeats: self.repeats.clone() }
    }

    /// Returns a function that counts the acknowledgements of the other end.
    pub fn acknowledgements(&self) -> impl Fn() -> u64 + Send + Sync + use<> {
        let connection = self.connection.clone();
        move || connection.stats().frame_rx.acks
    }

    /// Returns a handle that reads how many packets the connection has sent and lost.
    pub fn packets(&self) -> PacketCount {
        let (connection, repeats) = (self.connection.clone(), self.repeats.clone());
        let before = repeats.lock().withheld;
        PacketCount::new(move || {
            let path = connection.stats().path;
            let withheld = repeats.lock().withheld - before;
            let [count, lost] = [path.sent_packets, path.lost_packets].map(|it| it.saturating_sub(withheld));
            // The socket counts the bytes of all datagrams.
            Some(SentPackets { count, lost, wire_bytes: 0 })
        })
    }
}
