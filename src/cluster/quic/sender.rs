//! The half of a QUIC stream that writes. Like a TCP socket, it takes little more than it can send in a round trip, so that
//! pings and acknowledgements do not wait behind seconds of data.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use quinn::{Connection, SendStream};
use tokio::io::AsyncWrite;

use super::settings::WINDOW;

/// The bytes that it takes besides one and a half congestion windows.
const SPARE: u64 = 32 << 10;

/// The half that writes.
pub struct QuicSender {
    stream: SendStream,
    connection: Connection,
    /// The most bytes that are written and not acknowledged.
    window: u64,
}

impl QuicSender {
    pub(super) fn new(stream: SendStream, connection: Connection) -> QuicSender {
        QuicSender { stream, connection, window: WINDOW.into() }
    }
}

impl AsyncWrite for QuicSender {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let window = (self.connection.stats().path.cwnd * 3 / 2 + SPARE).min(WINDOW.into());
        if window.abs_diff(self.window) > self.window / 8 {
            self.window = window;
            self.connection.set_send_window(window);
        }
        AsyncWrite::poll_write(Pin::new(&mut self.stream), cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
