//! A connection to another node, over either transport.

use tokio::io::{Join, join};

use super::tls::{ReadHalf, WriteHalf};
use crate::cluster::mesh::Transport;
use crate::cluster::quic::{QuicConnection, QuicStream};
use crate::machine::socket::{PacketCount, SocketControl, SocketStream};

/// The two directions of a connection as one stream.
pub type Halves = Join<ReadHalf, WriteHalf>;

/// A connection that has opened, and whose other end has proved nothing yet.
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

    /// Prepares the connection for a link, after its handshake. Keep the result for as long as the link lasts.
    pub fn into_link(self) -> Option<QuicConnection> {
        let Carrier::Quic(connection) = self else { return None };
        connection.trust();
        Some(connection)
    }

    /// Like [`Carrier::into_link`], for a line.
    pub fn into_line(self) -> Option<QuicConnection> {
        if let Carrier::Tcp(socket) = &self {
            socket.tune_for_line();
        }
        self.into_link()
    }
}
