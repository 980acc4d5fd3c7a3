//! Multiplexes the byte streams of a hop (urgent records, other records, publishes, background, urgent publishes) into one.
//! Each chunk is prefixed with its length and stream number, and all chunks may be compressed together.

use std::io::{self, Write};

use zstd::stream::raw::{CParameter, DParameter, Decoder, Operation};
use zstd::stream::write::Encoder;

use crate::link::MalformedWanFrame;

/// The zstd compression level.
const LINK_ZSTD_LEVEL: i32 = 3;
/// The most uncompressed bytes that one call of `LinkStreamDemultiplexer::read` produces.
const DECOMPRESS_STEP_BYTES_MAX: usize = 64 << 10;
/// The most bytes in one chunk of a multiplexed stream.
const MUX_CHUNK_BYTES_MAX: usize = 32 << 10;
/// The head of a chunk has two bits for its stream. For the fifth stream, this number is added to the length.
const FIFTH_STREAM_LENGTH_MARK: usize = 2 * MUX_CHUNK_BYTES_MAX;

/// The size of the zstd window, as a power of two.
#[derive(Clone, Copy, Debug)]
pub enum CompressionWindow {
    /// 128 KiB, which saves memory on the many links within a site.
    Small = 17,
    Large = 21,
}

/// Multiplexes five byte streams into one, and optionally compresses it.
pub struct LinkStreamMultiplexer(Option<Encoder<'static, Vec<u8>>>);

/// Decompresses the bytes of a link, and splits them into their five streams.
pub struct LinkStreamDemultiplexer {
    decoder: Option<Decoder<'static>>,
    /// The bytes of a chunk that is not complete.
    plain: Vec<u8>,
    /// Whether the last read has reached its output limit, so that the decompressor may hold more.
    was_full: bool,
    /// The bytes of each stream that were not taken yet.
    pub streams: [Vec<u8>; 5],
}

impl LinkStreamMultiplexer {
    pub fn new(compression: Option<CompressionWindow>) -> io::Result<LinkStreamMultiplexer> {
        let Some(bits) = compression.map(|it| it as u32) else { return Ok(LinkStreamMultiplexer(None)) };
        let mut encoder = Encoder::new(Vec::new(), LINK_ZSTD_LEVEL)?;
        for size in
            [CParameter::WindowLog(bits), CParameter::HashLog(bits - 4), CParameter::ChainLog(bits - 5)]
        {
            encoder.set_parameter(size)?;
        }
        Ok(LinkStreamMultiplexer(Some(encoder)))
    }

    /// Multiplexes and compresses `streams`. The result is flushed, so the receiver can decode all of it at once.
    pub fn write(&mut self, streams: [&[u8]; 5]) -> io::Result<Vec<u8>> {
        let mut plain = Vec::with_capacity(streams.iter().map(|it| it.len() + 4).sum());
        for (stream, bytes) in streams.into_iter().enumerate() {
            for chunk in bytes.chunks(MUX_CHUNK_BYTES_MAX) {
                let head = (chunk.len() + stream / 4 * FIFTH_STREAM_LENGTH_MARK) << 2 | (stream % 4);
                postcard::to_extend(&head, &mut plain).map_err(io::Error::other)?;
                plain.extend_from_slice(chunk);
            }
        }
        let Some(encoder) = &mut self.0 else { return Ok(plain) };
        encoder.write_all(&plain)?;
        encoder.flush()?;
        Ok(std::mem::take(encoder.get_mut()))
    }
}

impl LinkStreamDemultiplexer {
    pub fn new(is_compressed: bool) -> io::Result<LinkStreamDemultiplexer> {
        let mut decoder = is_compressed.then(Decoder::new).transpose()?;
        decoder
            .iter_mut()
            .try_for_each(|it| it.set_parameter(DParameter::WindowLogMax(CompressionWindow::Large as u32)))?;
        Ok(LinkStreamDemultiplexer {
            decoder,
            plain: Vec::new(),
            was_full: false,
            streams: Default::default(),
        })
    }

    /// Reads a bounded part of `input` into the streams. Returns whether another call may give more.
    pub fn read(&mut self, input: &mut &[u8]) -> Result<bool, MalformedWanFrame> {
        // zstd takes repeated calls without progress for an error.
        if input.is_empty() && !self.was_full {
            return Ok(false);
        }
        let before = self.plain.len();
        let used = match &mut self.decoder {
            None => self
                .plain
                .write(input.get(..DECOMPRESS_STEP_BYTES_MAX).unwrap_or(input))
                .map_err(|_| MalformedWanFrame)?,
            Some(decoder) => {
                self.plain.resize(before + DECOMPRESS_STEP_BYTES_MAX, 0);
                let out = self.plain.get_mut(before..).unwrap_or_default();
                let status = decoder.run_on_buffers(input, out).map_err(|_| MalformedWanFrame)?;
                self.plain.truncate(before + status.bytes_written);
                status.bytes_read
            }
        };
        *input = input.get(used..).unwrap_or_default();
        self.was_full = self.plain.len() == before + DECOMPRESS_STEP_BYTES_MAX;
        let has_more = self.was_full || !input.is_empty() && (used > 0 || self.plain.len() > before);
        let mut rest = &self.plain[..];
        loop {
            let (head, after) = match postcard::take_from_bytes::<usize>(rest) {
                Ok(parsed) => parsed,
                Err(postcard::DeserializerError::Decode(postcard::DecodeError::Pop(_))) => break,
                Err(_) => return Err(MalformedWanFrame),
            };
            let (length, marks) =
                ((head >> 2) % FIFTH_STREAM_LENGTH_MARK, (head >> 2) / FIFTH_STREAM_LENGTH_MARK);
            let stream =
                self.streams.get_mut(4 * marks + (head & 3)).filter(|_| length <= MUX_CHUNK_BYTES_MAX);
            let stream = stream.ok_or(MalformedWanFrame)?;
            let Some((chunk, after)) = after.split_at_checked(length) else { break };
            stream.extend_from_slice(chunk);
            rest = after;
        }
        self.plain.drain(..self.plain.len() - rest.len());
        Ok(has_more)
    }
}
