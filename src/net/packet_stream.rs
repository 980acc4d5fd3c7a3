//! The client's side of a connection, which reads and writes packets. Bridges and programs that embed a node use it.

use std::io;

use bytes::{Buf, Bytes, BytesMut};
use rumormq_mqtt::codec;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, ReadHalf, WriteHalf, split};

/// A transport to a broker.
pub trait Stream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> Stream for T {}

/// A client's connection to a broker.
pub struct PacketStream {
    read: ReadHalf<Box<dyn Stream>>,
    write: WriteHalf<Box<dyn Stream>>,
    input: BytesMut,
    /// Bytes that are still to be written.
    pub output: BytesMut,
    /// Whether the transport may still have written bytes in its buffer.
    unflushed: bool,
    /// The largest packet that is accepted.
    max_packet_size: u32,
    /// The bytes of a skipped packet that are still to come.
    skipped: usize,
}

/// The result of [`PacketStream::progress`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StreamProgress {
    /// Bytes were read.
    Read,
    /// Bytes were written.
    Written,
}

impl PacketStream {
    /// Creates a connection on a new transport.
    pub fn new(stream: Box<dyn Stream>, max_packet_size: u32) -> PacketStream {
        let (read, write) = split(stream);
        let (input, output) = (BytesMut::new(), BytesMut::new());
        PacketStream { read, write, input, output, unflushed: false, max_packet_size, skipped: 0 }
    }

    /// Puts bytes that were read from the transport before in front of all others.
    #[must_use]
    pub fn after(mut self, received: &[u8]) -> PacketStream {
        self.input.extend_from_slice(received);
        self
    }

    /// Reads or writes, whichever is possible first. If `may_read` is `false`, it only writes. No data is lost if the
    /// future is dropped.
    pub async fn progress(&mut self, may_read: bool) -> io::Result<StreamProgress> {
        let PacketStream { read, write, input, output, unflushed, .. } = self;
        let writes = !output.is_empty();
        let flushes = *unflushed;
        let writing = async {
            match writes {
                true => write.write_buf(output).await,
                false => write.flush().await.map(|()| 0),
            }
        };
        tokio::select! {
            count = read.read_buf(input), if may_read => match count? {
                0 => Err(io::ErrorKind::UnexpectedEof.into()),
                _ => Ok(StreamProgress::Read),
            },
            count = writing, if writes || flushes => {
                let count = count?;
                *unflushed = writes;
                if writes && count == 0 { Err(io::ErrorKind::WriteZero.into()) } else { Ok(StreamProgress::Written) }
            }
            else => std::future::pending().await,
        }
    }

    /// Returns the next complete packet that was read, if there is one.
    pub fn next_frame(&mut self) -> io::Result<Option<Bytes>> {
        let skipped = self.skipped.min(self.input.len());
        self.input.advance(skipped);
        self.skipped -= skipped;
        let length = codec::frame_len(&self.input, self.max_packet_size)
            .map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
        let whole = length.filter(|length| *length <= self.input.len());
        Ok(whole.map(|length| self.input.split_to(length).freeze()))
    }

    /// Returns the bytes that were read and not taken.
    pub fn unread(&self) -> &[u8] {
        &self.input
    }

    /// Drops the next `len` bytes, including those that are still to be read.
    pub fn skip(&mut self, len: usize) {
        self.skipped += len;
    }

    /// Sends these bytes and returns the next packet.
    pub async fn ask(&mut self, question: &[u8]) -> io::Result<Bytes> {
        self.output.extend_from_slice(question);
        loop {
            if let Some(frame) = self.next_frame()? {
                return Ok(frame);
            }
            self.progress(true).await?;
        }
    }
}
