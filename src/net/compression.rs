//! A stream whose bytes are compressed with zstd from some point on. The link of an edge is, from its CONNACK.
//!
//! Each write ends a block, so the other end can read all that was written. Reads give unpacked bytes, so all limits count
//! those.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::io::{self, IoSlice, Write};
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use rumormq_machine::pki::revocation::VerifiedClientCertificate;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use zstd::stream::raw::{CParameter, DParameter, Decoder, Operation};
use zstd::stream::write::Encoder;

use super::transport::ClientTransport;
use crate::broker::client::DirectSocketWrite;

/// The first byte of a compressed stream. No CONNACK begins with it.
pub const COMPRESSED_STREAM_FIRST_BYTE: u8 = 0x28;
/// The bits of the distance over which repetitions are found, and of the tables that find them. A hub has a thousand of these.
const COMPRESSION_WINDOW_BITS: u32 = 16;
const COMPRESSION_TABLE_BITS: u32 = 13;
/// The most bytes of one write and of one read. A block is of no use until all of it has arrived.
const COMPRESSION_CHUNK_BYTES_MAX: usize = 16 << 10;
/// The most bytes that may come without giving any.
const INPUT_BYTES_WITHOUT_OUTPUT_MAX: usize = 2 << COMPRESSION_WINDOW_BITS;

/// A stream that passes bytes unchanged until [`CompressibleStream::enable_compression`] is called.
pub struct CompressibleStream<S> {
    stream: S,
    codec: Option<Box<CompressionCodec>>,
}

struct CompressionCodec {
    /// Its buffer has the bytes that the stream has not taken yet.
    encoder: Encoder<'static, Vec<u8>>,
    unpacker: StreamDecompressor,
}

/// The reading half. It is pure.
struct StreamDecompressor {
    decoder: Decoder<'static>,
    input: Vec<u8>,
    /// Whether the last step has filled its buffer, so that the decoder may have more.
    was_full: bool,
    barren: usize,
}

impl<S> CompressibleStream<S> {
    /// Wraps a stream.
    pub fn new(stream: S) -> CompressibleStream<S> {
        CompressibleStream { stream, codec: None }
    }

    /// Compresses both directions from now on. `received` has the compressed bytes that were read already.
    pub fn enable_compression(&mut self, received: &[u8]) -> io::Result<()> {
        let mut encoder = Encoder::new(Vec::new(), 3)?;
        [
            CParameter::WindowLog(COMPRESSION_WINDOW_BITS),
            CParameter::HashLog(COMPRESSION_TABLE_BITS),
            CParameter::ChainLog(COMPRESSION_TABLE_BITS),
        ]
        .into_iter()
        .try_for_each(|parameter| encoder.set_parameter(parameter))?;
        self.codec =
            Some(Box::new(CompressionCodec { encoder, unpacker: StreamDecompressor::new(received)? }));
        Ok(())
    }
}

impl StreamDecompressor {
    fn new(input: &[u8]) -> io::Result<StreamDecompressor> {
        let mut decoder = Decoder::new()?;
        decoder.set_parameter(DParameter::WindowLogMax(COMPRESSION_WINDOW_BITS))?;
        Ok(StreamDecompressor { decoder, input: input.to_vec(), was_full: false, barren: 0 })
    }

    fn has_more(&self) -> bool {
        self.was_full || !self.input.is_empty()
    }

    /// Unpacks into `output`, and returns the number of bytes. It is 0 if more input is needed.
    fn unpack(&mut self, output: &mut [u8]) -> io::Result<usize> {
        let malformed = |reason| {
            io::Error::new(
                io::ErrorKind::InvalidData,
                format!("the compressed stream is not valid: {reason}"),
            )
        };
        while self.has_more() && !output.is_empty() {
            let step = self
                .decoder
                .run_on_buffers(&self.input, output)
                .map_err(|error| malformed(error.to_string()))?;
            self.input.drain(..step.bytes_read);
            self.was_full = step.bytes_written == output.len();
            self.barren = if step.bytes_written > 0 { 0 } else { self.barren + step.bytes_read.max(1) };
            if self.barren > INPUT_BYTES_WITHOUT_OUTPUT_MAX {
                return Err(malformed("it has no content".to_owned()));
            }
            if step.bytes_written > 0 {
                return Ok(step.bytes_written);
            }
        }
        Ok(0)
    }
}

impl CompressionCodec {
    fn poll_read(
        &mut self,
        mut stream: Pin<&mut (dyn AsyncRead + Unpin)>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        loop {
            let room = buffer.initialize_unfilled_to(buffer.remaining().min(4 * COMPRESSION_CHUNK_BYTES_MAX));
            let count = self
                .unpacker
                .unpack(room)
                .inspect_err(|error| tracing::info!("a connection ends: {error}"))?;
            if count > 0 || buffer.remaining() == 0 {
                buffer.advance(count);
                return Poll::Ready(Ok(()));
            }
            let mut memory = [const { std::mem::MaybeUninit::uninit() }; COMPRESSION_CHUNK_BYTES_MAX];
            let mut packed = ReadBuf::uninit(&mut memory);
            ready!(stream.as_mut().poll_read(cx, &mut packed))?;
            if packed.filled().is_empty() {
                return Poll::Ready(Ok(()));
            }
            self.unpacker.input.extend_from_slice(packed.filled());
        }
    }

    fn poll_write(
        &mut self,
        stream: Pin<&mut (dyn AsyncWrite + Unpin)>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        ready!(self.poll_drain(stream, cx))?;
        let mut taken = 0;
        for slice in slices {
            let part = slice.get(..COMPRESSION_CHUNK_BYTES_MAX - taken).unwrap_or(slice);
            self.encoder.write_all(part)?;
            taken += part.len();
        }
        self.encoder.flush()?;
        Poll::Ready(Ok(taken))
    }

    fn poll_drain(
        &mut self,
        mut stream: Pin<&mut (dyn AsyncWrite + Unpin)>,
        cx: &mut Context<'_>,
    ) -> Poll<io::Result<()>> {
        let unsent = self.encoder.get_mut();
        while !unsent.is_empty() {
            match ready!(stream.as_mut().poll_write(cx, unsent))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                count => drop(unsent.drain(..count)),
            }
        }
        Poll::Ready(Ok(()))
    }
}

impl<S: ClientTransport> ClientTransport for CompressibleStream<S> {
    fn direct(&self) -> Option<Arc<dyn DirectSocketWrite>> {
        self.stream.direct().filter(|_| self.codec.is_none())
    }

    fn peer(&self) -> Option<SocketAddr> {
        self.stream.peer()
    }

    fn has_unread(&self) -> bool {
        self.codec.as_ref().is_some_and(|codec| codec.unpacker.has_more()) || self.stream.has_unread()
    }

    fn is_internal(&self) -> bool {
        self.stream.is_internal()
    }

    fn certificate(&self) -> Option<&Arc<VerifiedClientCertificate>> {
        self.stream.certificate()
    }

    fn tune_for_wan_link(&self) {
        self.stream.tune_for_wan_link();
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for CompressibleStream<S> {
    #[inline]
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let CompressibleStream { stream, codec } = self.get_mut();
        match codec {
            None => Pin::new(stream).poll_read(cx, buffer),
            Some(codec) => codec.poll_read(Pin::new(stream), cx, buffer),
        }
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for CompressibleStream<S> {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll_write_vectored(cx, &[IoSlice::new(bytes)])
    }

    #[inline]
    fn poll_write_vectored(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let CompressibleStream { stream, codec } = self.get_mut();
        match codec {
            None => Pin::new(stream).poll_write_vectored(cx, slices),
            Some(codec) => codec.poll_write(Pin::new(stream), cx, slices),
        }
    }

    #[inline]
    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let CompressibleStream { stream, codec } = self.get_mut();
        if let Some(codec) = codec {
            ready!(codec.poll_drain(Pin::new(&mut *stream), cx))?;
        }
        Pin::new(stream).poll_flush(cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let CompressibleStream { stream, codec } = self.get_mut();
        if let Some(codec) = codec {
            ready!(codec.poll_drain(Pin::new(&mut *stream), cx))?;
        }
        Pin::new(stream).poll_shutdown(cx)
    }
}

/// Unpacks any bytes, as far as a connection would read them in a few turns.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let (Ok(mut unpacker), mut output) = (StreamDecompressor::new(data), [0; COMPRESSION_CHUNK_BYTES_MAX])
    else {
        return;
    };
    (0..100).take_while(|_| unpacker.unpack(&mut output).is_ok_and(|count| count > 0)).for_each(drop);
}

#[cfg(test)]
mod tests {
    use super::*;

    fn unpack(packed: &[u8]) -> io::Result<usize> {
        StreamDecompressor::new(packed)?.unpack(&mut [0; 100])
    }

    #[test]
    fn a_stream_with_a_larger_window_or_without_content_is_refused() {
        let packed = |window_bits| {
            let mut encoder = Encoder::new(Vec::new(), 3).unwrap();
            encoder.window_log(window_bits).and_then(|()| encoder.write_all(&[7; 1000])).unwrap();
            encoder.flush().unwrap();
            encoder.get_ref().clone()
        };
        assert_eq!(
            (packed(COMPRESSION_WINDOW_BITS)[0], unpack(&packed(COMPRESSION_WINDOW_BITS)).unwrap()),
            (COMPRESSED_STREAM_FIRST_BYTE, 100)
        );
        assert!(unpack(&packed(COMPRESSION_WINDOW_BITS + 1)).is_err());
        let empty_blocks =
            [&packed(COMPRESSION_WINDOW_BITS)[..6], &vec![0; INPUT_BYTES_WITHOUT_OUTPUT_MAX]].concat();
        assert!(unpack(&empty_blocks).unwrap_err().to_string().contains("no content"));
    }
}
