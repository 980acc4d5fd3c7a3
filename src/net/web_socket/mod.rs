//! MQTT over WebSocket: a stream of bytes in the payloads of binary frames.
//!
//! The library opens the WebSocket and formats the headers of frames. Payloads pass through without being stored. So an
//! idle connection has no buffer, and even a large message needs no additional memory. Packets may share frames and
//! extend over several of them [MQTT-6.0.0-2]; their size is limited where packets are read. Input is unmasked in
//! place. Output is written together with its header in one vectored write.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod client;
mod deframer;
mod opening;

use std::io::{self, IoSlice};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use smallvec::SmallVec;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio_tungstenite::tungstenite::protocol::frame::FrameHeader;
use tokio_tungstenite::tungstenite::protocol::frame::coding::{Control, Data, OpCode};

pub use self::client::WebSocketClient;
use rumormq_machine::pki::revocation::VerifiedClientCertificate;
use rumormq_session::outbox::VECTORED_WRITE_SLICES_MAX;

use self::deframer::WebSocketDeframer;
use super::opening_error::TransportHandshakeError;
use super::origins::AllowedWebOrigins;
use super::transport::ClientTransport;

/// Largest payload of a frame that is sent. Receivers may store a whole frame before they read it.
const WEBSOCKET_SENT_PAYLOAD_MAX: usize = 1 << 20;

/// The server's side of a WebSocket over a stream.
pub struct WebSocket<S> {
    stream: S,
    deframer: WebSocketDeframer,
    /// Headers of frames, and whole control frames, that are written before the next byte of payload.
    own: SmallVec<u8, 16>,
    control_written: usize,
    /// The bytes of payload that are left of the current frame.
    frame_left: usize,
    close_queued: bool,
    /// Whether the reader was told that the client sends no more payload.
    end_told: bool,
}

impl<S: ClientTransport> WebSocket<S> {
    /// Accepts the client's request for a WebSocket. Also returns whether the request is [local](AllowedWebOrigins::is_local).
    pub(super) async fn accept(
        stream: S,
        origins: AllowedWebOrigins,
    ) -> Result<(WebSocket<S>, bool), TransportHandshakeError> {
        let (stream, is_local) = opening::accept(stream, &origins)
            .await
            .map_err(|error| TransportHandshakeError::WebSocket(Box::new(error)))?;
        let socket = WebSocket {
            stream,
            deframer: WebSocketDeframer::default(),
            own: SmallVec::new(),
            control_written: 0,
            frame_left: 0,
            close_queued: false,
            end_told: false,
        };
        Ok((socket, is_local))
    }

    fn queue(&mut self, opcode: OpCode, payload: &[u8]) {
        self.queue_head(opcode, payload.len());
        self.own.extend(payload);
    }

    fn queue_head(&mut self, opcode: OpCode, payload_len: usize) {
        let head = FrameHeader { opcode, ..FrameHeader::default() };
        // Writing to memory does not fail.
        let _ = head.format(payload_len as u64, &mut self.own);
    }

    /// Queues the answer to a ping, which must be between two frames. Only one answer is queued at a time, so that
    /// pings of a client that does not read take no memory.
    fn queue_pong(&mut self) {
        if self.frame_left == 0
            && self.own.is_empty()
            && let Some(payload) = self.deframer.take_ping()
        {
            self.queue(OpCode::Control(Control::Pong), &payload);
        }
    }

    /// Notes that `count` bytes of headers and control frames were written.
    fn advance_framing_bytes(&mut self, count: usize) {
        self.control_written += count;
        if self.control_written == self.own.len() {
            self.own = SmallVec::new();
            self.control_written = 0;
        }
    }

    fn poll_write_framing_bytes(&mut self, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        while self.control_written < self.own.len() {
            let own = self.own.get(self.control_written..).unwrap_or_default();
            match ready!(Pin::new(&mut self.stream).poll_write(cx, own))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                count => self.advance_framing_bytes(count),
            }
        }
        Poll::Ready(Ok(()))
    }
}

impl<S: ClientTransport> ClientTransport for WebSocket<S> {
    fn tune_for_wan_link(&self) {
        self.stream.tune_for_wan_link();
    }

    fn has_unread(&self) -> bool {
        self.stream.has_unread()
    }

    fn peer(&self) -> Option<SocketAddr> {
        self.stream.peer()
    }

    fn certificate(&self) -> Option<&Arc<VerifiedClientCertificate>> {
        self.stream.certificate()
    }
}

impl<S: ClientTransport> AsyncRead for WebSocket<S> {
    /// Reads payload. The end of the WebSocket is reported once, as the end of the stream, even if it came with the
    /// last payload. Further input is dropped until the peer closes the connection.
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let start = buffer.filled().len();
        loop {
            if self.deframer.has_ping() {
                // Errors show when the stream is read.
                let _ = self.as_mut().poll_flush(cx);
            }
            buffer.set_filled(start);
            let had_ended = self.deframer.has_ended();
            if had_ended && !self.close_queued && !std::mem::replace(&mut self.end_told, true) {
                return Poll::Ready(Ok(()));
            }
            ready!(Pin::new(&mut self.stream).poll_read(cx, buffer))?;
            let read = buffer.filled_mut().get_mut(start..).unwrap_or_default();
            if read.is_empty() {
                return Poll::Ready(Ok(()));
            }
            if had_ended {
                continue;
            }
            let payload = self.deframer.handle_bytes(read);
            buffer.set_filled(start + payload);
            if payload > 0 {
                return Poll::Ready(Ok(()));
            }
            if self.deframer.has_ended() {
                self.end_told = true;
                return Poll::Ready(Ok(()));
            }
        }
    }
}

impl<S: ClientTransport> AsyncWrite for WebSocket<S> {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(cx, &[IoSlice::new(bytes)])
    }

    /// Writes a part of a frame. The length of a frame is the length of what could be written when it began. After a
    /// partial write, the caller must continue with the same bytes, as with any stream.
    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let this = &mut *self;
        if this.frame_left == 0 {
            let length =
                slices.iter().map(|slice| slice.len()).sum::<usize>().min(WEBSOCKET_SENT_PAYLOAD_MAX);
            if length == 0 {
                return Poll::Ready(Ok(0));
            }
            this.queue_pong();
            this.queue_head(OpCode::Data(Data::Binary), length);
            this.frame_left = length;
        }
        loop {
            let mut all: SmallVec<IoSlice<'_>, { VECTORED_WRITE_SLICES_MAX + 1 }> = SmallVec::new();
            let own = this.own.get(this.control_written..).unwrap_or_default();
            if !own.is_empty() {
                all.push(IoSlice::new(own));
            }
            let mut left = this.frame_left;
            for slice in slices {
                let part = slice.get(..left).unwrap_or(slice);
                left -= part.len();
                if !part.is_empty() {
                    all.push(IoSlice::new(part));
                }
            }
            let own = own.len();
            let count = ready!(Pin::new(&mut this.stream).poll_write_vectored(cx, &all))?;
            drop(all);
            this.advance_framing_bytes(count.min(own));
            if count == 0 || count > own {
                let payload = count.saturating_sub(own);
                this.frame_left -= payload;
                return Poll::Ready(Ok(payload));
            }
        }
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.queue_pong();
        ready!(self.poll_write_framing_bytes(cx))?;
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    /// Sends a close frame, unless a frame is incomplete.
    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        if self.frame_left == 0 {
            if !std::mem::replace(&mut self.close_queued, true) {
                let code = self.deframer.close_code().to_be_bytes();
                self.queue(OpCode::Control(Control::Close), &code);
            }
            ready!(self.poll_write_framing_bytes(cx))?;
        }
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

/// Reads the frames of a client: first all bytes at once, and then in pieces. The payload must be the same. The first
/// byte is the length of the pieces.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let Some((length, data)) = data.split_first() else { return };
    let read = |length: usize| {
        let (mut deframer, mut payload) = (WebSocketDeframer::default(), Vec::new());
        for piece in data.chunks(length) {
            let mut piece = piece.to_vec();
            let count = deframer.handle_bytes(&mut piece);
            payload.extend_from_slice(&piece[..count]);
        }
        (payload, deframer.take_ping(), deframer.has_ended(), deframer.close_code())
    };
    assert_eq!(read(data.len().max(1)), read(usize::from(*length).max(1)));
}
