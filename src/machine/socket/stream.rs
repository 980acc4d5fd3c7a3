//! A TCP connection.

use std::future::poll_fn;
use std::io::{self, IoSlice};
use std::mem::MaybeUninit;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};

use socket2::SockRef;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};

/// A TCP connection. It is closed when both halves are dropped.
pub struct SocketStream {
    /// The half that reads.
    pub reader: SocketReader,
    /// The half that writes.
    pub writer: SocketWriter,
}

/// The half of a connection that reads.
pub enum SocketReader {
    /// On a socket of the operating system.
    System(OwnedReadHalf),
    /// On a simulated machine.
    Simulated(Arc<dyn SimulatedStream>),
}

/// The half of a connection that writes. Several tasks may share it.
pub enum SocketWriter {
    /// On a socket of the operating system.
    System(OwnedWriteHalf),
    /// On a simulated machine.
    Simulated(Arc<dyn SimulatedStream>),
}

/// One end of a connection between simulated machines. It is closed when it is dropped.
pub trait SimulatedStream: Send + Sync {
    /// Copies the bytes that have arrived to `buffer`. Unless `peeks` is set, they are removed.
    fn poll_read(&self, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>, peeks: bool) -> Poll<io::Result<()>>;

    /// Resolves when a write would not fail for lack of room.
    fn poll_writable(&self, cx: &mut Context<'_>) -> Poll<()>;

    /// Writes as much as there is room for.
    fn try_write(&self, slices: &[IoSlice<'_>]) -> io::Result<usize>;

    /// Tells the other end that nothing more is written.
    fn shut_down(&self);

    /// Returns the packets that were sent.
    fn packets(&self) -> super::SentPackets;
}

impl From<TcpStream> for SocketStream {
    fn from(stream: TcpStream) -> SocketStream {
        let (reader, writer) = stream.into_split();
        SocketStream { reader: SocketReader::System(reader), writer: SocketWriter::System(writer) }
    }
}

impl From<Arc<dyn SimulatedStream>> for SocketStream {
    fn from(stream: Arc<dyn SimulatedStream>) -> SocketStream {
        SocketStream {
            reader: SocketReader::Simulated(stream.clone()),
            writer: SocketWriter::Simulated(stream),
        }
    }
}

impl SocketStream {
    /// Returns the address of this end, if it is on a socket of the operating system.
    pub fn local_address(&self) -> io::Result<SocketAddr> {
        match &self.reader {
            SocketReader::System(reader) => reader.local_addr(),
            SocketReader::Simulated(_) => Err(io::ErrorKind::Unsupported.into()),
        }
    }

    /// Waits for bytes, and copies them without removing them. Returns their number.
    pub async fn peek(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match &mut self.reader {
            SocketReader::System(reader) => reader.peek(buffer).await,
            SocketReader::Simulated(stream) => {
                let mut buffer = ReadBuf::new(buffer);
                poll_fn(|cx| stream.poll_read(cx, &mut buffer, true)).await?;
                Ok(buffer.filled().len())
            }
        }
    }

    /// Repeats lost packets at even intervals at first, as long as few are in flight. TCP normally doubles the time
    /// before each repetition. Without support of the system, the connection works as usual.
    pub fn use_linear_retransmit_timeouts(&self) {
        #[cfg(target_os = "linux")]
        if let SocketWriter::System(writer) = &self.writer
            && let Err(error) = SockRef::from(writer.as_ref()).set_tcp_thin_linear_timeouts(true)
        {
            tracing::debug!(%error, "no linear timeouts for links");
        }
    }
}

impl SocketReader {
    /// Returns whether the system holds something that was not read: bytes, or the end of the stream.
    pub fn has_unread(&self) -> bool {
        match self {
            SocketReader::System(reader) => {
                SockRef::from(reader.as_ref()).peek(&mut [MaybeUninit::uninit()]).is_ok()
            }
            SocketReader::Simulated(stream) => {
                let mut cx = Context::from_waker(Waker::noop());
                matches!(stream.poll_read(&mut cx, &mut ReadBuf::new(&mut [0]), true), Poll::Ready(Ok(())))
            }
        }
    }
}

impl SocketWriter {
    /// Writes as much as there is room for, without waiting.
    #[inline]
    pub fn try_write(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        match (self, slices) {
            (SocketWriter::System(writer), [one]) => writer.try_write(one),
            (SocketWriter::System(writer), many) => writer.try_write_vectored(many),
            (SocketWriter::Simulated(stream), slices) => stream.try_write(slices),
        }
    }

    /// Waits for room, and writes as much as fits. Only one task may wait at a time.
    pub fn poll_write_slices(&self, cx: &mut Context<'_>, slices: &[IoSlice<'_>]) -> Poll<io::Result<usize>> {
        loop {
            match self {
                SocketWriter::System(writer) => ready!(writer.as_ref().poll_write_ready(cx))?,
                SocketWriter::Simulated(stream) => ready!(stream.poll_writable(cx)),
            }
            match self.try_write(slices) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                result => return Poll::Ready(result),
            }
        }
    }

    /// Tells the other end that nothing more is written.
    pub fn shut_down(&self) -> io::Result<()> {
        match self {
            SocketWriter::System(writer) => {
                SockRef::from(writer.as_ref()).shutdown(std::net::Shutdown::Write)
            }
            SocketWriter::Simulated(stream) => {
                stream.shut_down();
                Ok(())
            }
        }
    }
}

impl AsyncRead for SocketReader {
    #[inline]
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        match self.get_mut() {
            SocketReader::System(reader) => Pin::new(reader).poll_read(cx, buffer),
            SocketReader::Simulated(stream) => stream.poll_read(cx, buffer, false),
        }
    }
}

impl AsyncWrite for SocketWriter {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll_write_slices(cx, &[IoSlice::new(bytes)])
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(self.shut_down())
    }
}

impl AsyncRead for SocketStream {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.get_mut().reader).poll_read(cx, buffer)
    }
}

impl AsyncWrite for SocketStream {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.writer.poll_write_slices(cx, &[IoSlice::new(bytes)])
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(self.writer.shut_down())
    }
}
