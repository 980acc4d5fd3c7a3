//! A connection to another node, over either transport.

use tokio::io::{Join, join};

use super::tls::{ReadHalf, WriteHalf};
use crate::cluster::link_state::Transport;
use crate::cluster::quic::{QuicConnection, QuicStream};
use crate::machine::socket::{PacketCount, SocketControl, SocketStream};

/// The two directions of a connection as one stream.
pub type Halves = Join<ReadHalf, WriteHalf>;

/// An open connection before the handshake. Its other end is not authenticated yet.
pub struct Connection {
    /// The connection's bytes.
    pub stream: Halves,
    /// The connection's transport.
    pub carrier: Carrier,
}

/// The transport under a connection.
pub enum Carrier {
    /// TCP.
    Tcp(SocketControl),
    /// QUIC.
    Quic(QuicConnection),
}

impl From<SocketStream> for Connection {
    fn from(stream: SocketStream) -> Connection {
        stream.repeat_evenly();
        let carrier = Carrier::Tcp(stream.control());
        Connection { stream: join(Box::new(stream.reader), Box::new(stream.writer)), carrier }
    }
}

impl From<QuicStream> for Connection {
    fn from(QuicStream { read, write, connection }: QuicStream) -> Connection {
        Connection { stream: join(Box::new(read), Box::new(write)), carrier: Carrier::Quic(connection) }
    }
}

impl Carrier {
    /// Returns which transport it is.
    pub fn transport(&self) -> Transport {
        match self {
            Carrier::Tcp(_) => Transport::Tcp,
            Carrier::Quic(_) => Transport::Quic,
        }
    }

    /// Returns the counters of its packets.
    pub fn packets(&self) -> PacketCount {
        match self {
            Carrier::Tcp(socket) => socket.packets(),
            Carrier::Quic(connection) => connection.packets(),
        }
    }

    /// Returns a function that counts the peer's QUIC acknowledgements, as a sign of life. With TCP the count is 0,
    /// because the kernel also acknowledges for a suspended process.
    pub fn acknowledgements(&self) -> Box<dyn Fn() -> u64 + Send + Sync> {
        match self {
            Carrier::Tcp(_) => Box::new(|| 0),
            Carrier::Quic(connection) => Box::new(connection.acknowledgements()),
        }
    }

    /// Prepares the connection for its traffic, after the handshake. `is_wan_link` says that it leads to another site.
    pub fn prepare(&self, is_wan_link: bool) {
        match self {
            Carrier::Tcp(socket) if is_wan_link => drop(socket.use_bbr()),
            Carrier::Tcp(_) => {}
            Carrier::Quic(connection) => connection.trust(),
        }
    }

    /// Sets whether TCP's send buffer is kept small, so that urgent frames can overtake waiting ones. QUIC's always is.
    pub fn keep_short(&self, is_short: bool) {
        if let Carrier::Tcp(socket) = self {
            socket.keep_short(is_short);
        }
    }
}
