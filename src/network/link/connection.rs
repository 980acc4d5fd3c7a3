//! A connection to another node, over either transport.

use rumormq_machine::socket::{PacketCount, SocketControl, SocketStream};
use tokio::io::{Join, join};

use super::tls::{ReadHalf, WriteHalf};
use crate::link_state::LinkTransport;
use crate::quic::{QuicConnection, QuicStream, QuicTimers};

/// The two directions of a connection as one stream.
pub type Halves = Join<ReadHalf, WriteHalf>;

/// An open connection before the handshake. Its other end is not authenticated yet.
pub struct UnauthenticatedConnection {
    /// The connection's bytes.
    pub stream: Halves,
    /// The connection's transport.
    pub carrier: TransportHandle,
}

/// The transport under a connection.
pub enum TransportHandle {
    /// TCP.
    Tcp(SocketControl),
    /// QUIC.
    Quic(QuicConnection),
}

impl From<SocketStream> for UnauthenticatedConnection {
    fn from(stream: SocketStream) -> UnauthenticatedConnection {
        stream.use_linear_retransmit_timeouts();
        let carrier = TransportHandle::Tcp(stream.control());
        UnauthenticatedConnection { stream: join(Box::new(stream.reader), Box::new(stream.writer)), carrier }
    }
}

impl From<QuicStream> for UnauthenticatedConnection {
    fn from(QuicStream { read, write, connection }: QuicStream) -> UnauthenticatedConnection {
        UnauthenticatedConnection {
            stream: join(Box::new(read), Box::new(write)),
            carrier: TransportHandle::Quic(connection),
        }
    }
}

impl TransportHandle {
    /// Returns which transport it is.
    pub fn transport(&self) -> LinkTransport {
        match self {
            TransportHandle::Tcp(_) => LinkTransport::Tcp,
            TransportHandle::Quic(_) => LinkTransport::Quic,
        }
    }

    /// Returns the counters of its packets.
    pub fn packets(&self) -> PacketCount {
        match self {
            TransportHandle::Tcp(socket) => socket.packets(),
            TransportHandle::Quic(connection) => connection.packets(),
        }
    }

    /// Returns the timers of a QUIC connection.
    pub(crate) fn quic_timers(&self) -> Option<QuicTimers> {
        match self {
            TransportHandle::Tcp(_) => None,
            TransportHandle::Quic(quic) => Some(quic.timers()),
        }
    }

    /// Returns a function that counts the peer's QUIC acknowledgements, as a sign of life. With TCP the count is 0,
    /// because the kernel also acknowledges for a suspended process.
    pub fn acknowledgements(&self) -> Box<dyn Fn() -> u64 + Send + Sync> {
        match self {
            TransportHandle::Tcp(_) => Box::new(|| 0),
            TransportHandle::Quic(connection) => Box::new(connection.acknowledgements()),
        }
    }

    /// Prepares the connection for its traffic, after the handshake. `is_wan_link` says that it leads to another site.
    pub fn prepare(&self, is_wan_link: bool) {
        match self {
            TransportHandle::Tcp(socket) if is_wan_link => drop(socket.use_bbr()),
            TransportHandle::Tcp(_) => {}
            TransportHandle::Quic(connection) => connection.raise_receive_window(),
        }
    }

    /// Sets whether TCP doubles its timeout with each retransmission. QUIC always does.
    pub fn back_off_at_once(&self, backs_off: bool) {
        if let TransportHandle::Tcp(socket) = self {
            socket.back_off_at_once(backs_off);
        }
    }

    /// Sets whether TCP's send buffer is kept small, so that urgent frames can overtake waiting ones. QUIC's always is.
    pub fn keep_short(&self, is_short: bool) {
        if let TransportHandle::Tcp(socket) = self {
            socket.keep_short(is_short);
        }
    }
}
