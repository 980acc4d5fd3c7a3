//! The interface between the connection driver and its transports, and plain TCP, the only transport that other tasks
//! can write to directly.

use std::io::{self, IoSlice};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use rumormq_machine::pki::revocation::VerifiedClientCertificate;
use rumormq_machine::socket::{SocketReader, SocketStream, SocketWriter};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use crate::broker::client::DirectSocketWrite;

/// A stream that carries MQTT.
pub trait ClientTransport: AsyncRead + AsyncWrite + Unpin + Send + 'static {
    /// Returns a writer for other tasks, if the transport has one. Otherwise only the connection's own task writes.
    fn direct(&self) -> Option<Arc<dyn DirectSocketWrite>> {
        None
    }

    /// Returns the client's address, if it has one. Behind a proxy it is the address that the proxy names.
    fn peer(&self) -> Option<SocketAddr> {
        None
    }

    /// Returns whether the system holds something that was not read: bytes, or the end of the stream. The runtime may
    /// not have heard of it yet, so that a read is still pending.
    fn has_unread(&self) -> bool {
        false
    }

    /// Returns whether the client is a part of this node.
    fn is_internal(&self) -> bool {
        false
    }

    /// Returns the client's verified certificate, if it has shown one.
    fn certificate(&self) -> Option<&Arc<VerifiedClientCertificate>> {
        None
    }

    /// Prepares the connection for a long or thin WAN link.
    fn tune_for_wan_link(&self) {}
}

/// Plain TCP.
pub struct TcpTransport {
    read: SocketReader,
    write: Arc<SocketWriter>,
    peer: SocketAddr,
}

impl TcpTransport {
    /// Creates a transport from a connected stream. `peer` is the client's address.
    pub fn new(stream: SocketStream, peer: SocketAddr) -> TcpTransport {
        TcpTransport { read: stream.reader, write: Arc::new(stream.writer), peer }
    }

    /// Returns the client's address.
    pub(super) fn peer_address(&self) -> SocketAddr {
        self.peer
    }
}

impl ClientTransport for TcpTransport {
    fn tune_for_wan_link(&self) {
        self.write.control().tune_for_wan_link();
    }

    fn direct(&self) -> Option<Arc<dyn DirectSocketWrite>> {
        Some(self.write.clone())
    }

    fn has_unread(&self) -> bool {
        self.read.has_unread()
    }

    fn peer(&self) -> Option<SocketAddr> {
        Some(self.peer)
    }
}

impl DirectSocketWrite for SocketWriter {
    fn try_write_vectored(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        self.try_write(slices)
    }
}

impl AsyncRead for TcpTransport {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.read).poll_read(cx, buffer)
    }
}

impl AsyncWrite for TcpTransport {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(cx, &[IoSlice::new(bytes)])
    }

    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.write.poll_write_slices(cx, slices)
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(self.write.shut_down())
    }
}
