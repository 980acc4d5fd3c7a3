//! The half of a QUIC stream that writes. Like a TCP socket, it takes little more than it can send in a round trip, so
//! that pings and acknowledgements do not wait behind seconds of data.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use quinn::{Connection, SendStream};
use tokio::io::AsyncWrite;

use super::port::SharedRepeatSpacing;
use super::settings::AUTHENTICATED_RECEIVE_WINDOW;
use crate::link_state::FAST;

/// The bytes that the send buffer holds beyond its multiple of the congestion window. A slow path gets an eighth.
const SEND_BUFFER_EXTRA_BYTES: u64 = 32 << 10;

/// The writing half of a QUIC stream, with a send buffer that follows the congestion window.
pub struct QuicSender {
    stream: SendStream,
    connection: Connection,
    repeats: SharedRepeatSpacing,
    /// The most bytes that are written and not acknowledged.
    window: u64,
}

impl QuicSender {
    pub(super) fn new(
        stream: SendStream,
        connection: Connection,
        repeats: SharedRepeatSpacing,
    ) -> QuicSender {
        QuicSender { stream, connection, repeats, window: AUTHENTICATED_RECEIVE_WINDOW.into() }
    }
}

impl AsyncWrite for QuicSender {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let path = self.connection.stats().path;
        // The buffer grows with the loss, because all bytes behind a lost packet occupy it until that packet has
        // arrived.
        let windows = 1.5 + 12.0 * (path.lost_packets as f64 / path.sent_packets.max(1) as f64).sqrt();
        let window = match path.rtt > FAST {
            true => (path.cwnd as f64 * windows) as u64 + SEND_BUFFER_EXTRA_BYTES / 8,
            false => path.cwnd * 3 / 2 + SEND_BUFFER_EXTRA_BYTES,
        };
        let window = window.min(AUTHENTICATED_RECEIVE_WINDOW.into());
        if window.abs_diff(self.window) > self.window / 8 {
            self.window = window;
            self.connection.set_send_window(window);
        }
        self.repeats.lock().handle_write();
        AsyncWrite::poll_write(Pin::new(&mut self.stream), cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}
