//! The client's side of a WebSocket, as a stream of the bytes in its binary messages.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::Bytes;
use futures_util::{Sink, Stream as _};
use rumormq_machine::http_client::HTTP_USER_AGENT;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::tungstenite::{ClientRequestBuilder, Error, Message};
use tokio_tungstenite::{WebSocketStream, client_async_with_config};

use super::WEBSOCKET_SENT_PAYLOAD_MAX;
use crate::net::packet_stream::Stream;

/// A WebSocket to a broker.
pub struct WebSocketClient {
    socket: WebSocketStream<Box<dyn Stream>>,
    unread: Bytes,
}

impl WebSocketClient {
    /// Asks the server at the other end of the stream for a WebSocket with MQTT.
    pub async fn open(url: hyper::Uri, stream: Box<dyn Stream>) -> io::Result<WebSocketClient> {
        let request = ClientRequestBuilder::new(url)
            .with_sub_protocol("mqtt")
            .with_header("User-Agent", HTTP_USER_AGENT);
        let config = WebSocketConfig::default().read_buffer_size(8 << 10).write_buffer_size(0);
        let config = config
            .max_message_size(Some(WEBSOCKET_SENT_PAYLOAD_MAX))
            .max_frame_size(Some(WEBSOCKET_SENT_PAYLOAD_MAX));
        let (socket, _) = client_async_with_config(request, stream, Some(config)).await.map_err(to_io)?;
        Ok(WebSocketClient { socket, unread: Bytes::new() })
    }
}

fn to_io(error: Error) -> io::Error {
    match error {
        Error::Io(error) => error,
        other => io::Error::other(format!("WebSocket: {other}")),
    }
}

impl AsyncRead for WebSocketClient {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        while self.unread.is_empty() {
            match ready!(Pin::new(&mut self.socket).poll_next(cx)).transpose().map_err(to_io)? {
                Some(Message::Binary(bytes)) => self.unread = bytes,
                None | Some(Message::Close(_)) => return Poll::Ready(Ok(())),
                Some(_) => {}
            }
        }
        let count = self.unread.len().min(buffer.remaining());
        buffer.put_slice(&self.unread.split_to(count));
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for WebSocketClient {
    /// Takes the next message only when the last one is written, so that few bytes wait here.
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        ready!(self.as_mut().poll_flush(cx))?;
        ready!(Pin::new(&mut self.socket).poll_ready(cx)).map_err(to_io)?;
        Pin::new(&mut self.socket)
            .start_send(Message::Binary(Bytes::copy_from_slice(bytes)))
            .map_err(to_io)?;
        Poll::Ready(Ok(bytes.len()))
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_flush(cx).map_err(to_io)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.socket).poll_close(cx).map_err(to_io)
    }
}
