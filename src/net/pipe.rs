//! Connections without a socket, for clients that are a part of the node.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncWrite, DuplexStream, ReadBuf};

use super::admission::ConnectionPermit;
use super::connection::ConnectionTask;
use super::transport::ClientTransport;
use crate::broker::Broker;

/// Most bytes that are buffered in each direction.
const PIPE_BUFFER_BYTES: usize = 64 << 10;

/// Connects to the broker as a part of the node. The client needs no authentication, may do everything, and counts
/// against no limit.
pub fn connect(broker: &Arc<Broker>) -> DuplexStream {
    let (ours, theirs) = tokio::io::duplex(PIPE_BUFFER_BYTES);
    tokio::spawn(ConnectionTask::new(broker.clone(), InProcessTransport(theirs), ConnectionPermit::INTERNAL));
    ours
}

/// The broker's end of the connection.
struct InProcessTransport(DuplexStream);

impl ClientTransport for InProcessTransport {
    fn is_internal(&self) -> bool {
        true
    }
}

impl AsyncRead for InProcessTransport {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_read(cx, buffer)
    }
}

impl AsyncWrite for InProcessTransport {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(cx)
    }
}
