//! The three streams of a slow hop: urgent records, forwarded publishes, and all others. Each write has all urgent
//! records and a limited piece of the other two streams, so nothing waits behind a long message.

use std::io;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::Message;

use super::chunks::{CompressionWindow, LinkStreamDemultiplexer, LinkStreamMultiplexer};
use super::queue::{HopQueue, QueuedFrame};
use super::records::{HopDecoderOutput, HopRecordDecoder, HopRecordEncoder, WanControl};
use crate::cluster::link::MalformedWanFrame;
use crate::cluster::wire::BytesByPurpose;

/// The lowest and highest limit on the bytes that one write takes from a non-urgent stream. Small writes matter because
/// urgent records wait for the write in progress.
const NON_URGENT_WRITE_BYTES_MIN: usize = 2 << 10;
pub const NON_URGENT_WRITE_BYTES_MAX: usize = 64 << 10;
/// A stream counts as sending a long frame if its unsent bytes exceed both this number and two writes.
const LONG_FRAME_THRESHOLD_BYTES: usize = 16 << 10;
/// If a write takes longer than this, the next one is smaller.
const HOP_WRITE_TARGET_DURATION: Duration = Duration::from_millis(100);

/// Supplies this node's own frames, and the changes of the replicated sets, to the writer of a hop.
pub trait HopFrameSource {
    /// Moves the node's own frames into the queue of the hop. Returns whether there were any.
    fn refill(&mut self, now: Instant) -> bool;

    /// Returns the next urgent or non-urgent message of the replicated sets, on a hop that does not carry these in
    /// frames.
    fn poll_replicated_set_message(&mut self, is_urgent: bool, now: Instant) -> Option<Message>;
}

/// Builds the writes for a slow hop. It splits long frames, so that urgent frames can overtake them.
pub struct SlowHopWriter {
    chunks: LinkStreamMultiplexer,
    urgent: HopRecordEncoder,
    others: HopRecordEncoder,
    forwards: HopRecordEncoder,
    /// The most bytes of a stream in the present write.
    part: usize,
    /// Whether the last write was cut short by a limit, so that more bytes may be waiting.
    was_full: bool,
    /// Whether to pause long frames, because too many of their bytes are in flight.
    pub holds_long: bool,
    /// The bytes of publishes that go before the next non-urgent message of the replicated sets, so that both share the
    /// hop.
    frames_owed: usize,
    /// The time to which the times in pings are relative.
    started: Instant,
}

/// The most bytes that one write takes from each non-urgent stream. The size adapts to the speed of the hop.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HopWriteSize(usize);

/// The bytes for one write to a slow hop, with counters for the metrics.
#[derive(Debug, Default)]
pub struct HopWrite {
    /// The bytes to write. There are none if nothing waits.
    pub bytes: Vec<u8>,
    pub content: BytesByPurpose,
    /// The uncompressed bytes of the frames and control messages that were encoded for this write.
    pub plain: usize,
    /// The number of QoS 0 messages that were dropped because they had waited too long.
    pub dropped: u64,
}

/// Decodes the bytes of a `SlowHopWriter` into frames and control messages.
pub struct SlowHopReader {
    chunks: LinkStreamDemultiplexer,
    decoders: [HopRecordDecoder; 3],
}

/// A source that supplies no frames and no messages.
impl HopFrameSource for () {
    fn refill(&mut self, _: Instant) -> bool {
        false
    }

    fn poll_replicated_set_message(&mut self, _: bool, _: Instant) -> Option<Message> {
        None
    }
}

impl HopWriteSize {
    pub const FIRST: HopWriteSize = HopWriteSize(NON_URGENT_WRITE_BYTES_MIN);
    /// A size larger than the queue of a hop, so that one write takes everything.
    pub const WHOLE: HopWriteSize = HopWriteSize(256 << 20);

    /// Adapts the size to how long a write `took`; `was_full` says whether that write reached the size. Returns whether
    /// the hop is so fast that writes need no limit.
    pub fn handle_written(&mut self, was_full: bool, took: Duration) -> bool {
        if took > HOP_WRITE_TARGET_DURATION {
            self.0 = (self.0 / 2).max(NON_URGENT_WRITE_BYTES_MIN);
        } else if was_full {
            self.0 = (self.0 + NON_URGENT_WRITE_BYTES_MIN).min(NON_URGENT_WRITE_BYTES_MAX);
        }
        was_full && self.0 == NON_URGENT_WRITE_BYTES_MAX && took < HOP_WRITE_TARGET_DURATION / 16
    }
}

impl SlowHopWriter {
    pub fn new(compression: Option<CompressionWindow>, started: Instant) -> io::Result<SlowHopWriter> {
        let (chunks, [urgent, others, forwards]) =
            (LinkStreamMultiplexer::new(compression)?, <[HopRecordEncoder; 3]>::default());
        Ok(SlowHopWriter {
            chunks,
            urgent,
            others,
            forwards,
            part: NON_URGENT_WRITE_BYTES_MIN,
            was_full: false,
            holds_long: false,
            frames_owed: 0,
            started,
        })
    }

    /// Returns the next write: all urgent records, and at most `size` bytes each of publishes and of other records.
    pub fn poll_next_write(
        &mut self,
        size: HopWriteSize,
        queue: &Mutex<HopQueue>,
        source: &mut dyn HopFrameSource,
        now: Instant,
    ) -> io::Result<HopWrite> {
        self.part = size.0;
        let mut part = HopWrite::default();
        source.refill(now);
        self.encode_forwards(queue, source, &mut part, now);
        while self.others.out.len() < self.part
            && let Some(queued) = { queue.lock().pop_non_urgent_non_publish() }
        {
            part.plain += append_queued_frame(&mut self.others, &queued);
        }
        // Urgent records are encoded last but written first, so that route changes arrive before the publishes that
        // followed them.
        source.refill(now);
        self.encode_urgent(queue, source, &mut part, now);
        let most = [&self.others, &self.forwards]
            .map(|it| if self.holds_long && self.is_writing_long_frame(it) { 0 } else { self.part });
        let streams =
            [(&mut self.urgent, usize::MAX), (&mut self.others, most[0]), (&mut self.forwards, most[1])];
        let [urgent, others, forwards] = streams.map(|(HopRecordEncoder { out, uncounted, .. }, most)| {
            let bytes: Vec<u8> = out.drain(..most.min(out.len())).collect();
            uncounted.move_to(&mut part.content, bytes.len());
            if out.is_empty() {
                out.shrink_to(2 * NON_URGENT_WRITE_BYTES_MAX);
            }
            bytes
        });
        self.was_full = others.len().max(forwards.len()) == self.part || most.contains(&0);
        if urgent.len() + others.len() + forwards.len() > 0 {
            part.bytes = self.chunks.write([&urgent, &others, &forwards])?;
        }
        Ok(part)
    }

    /// Returns whether the last write may have left records behind.
    pub fn has_more(&self) -> bool {
        self.was_full
    }

    /// Returns whether much of a long frame is still to be written.
    pub fn has_long_frame_pending(&self) -> bool {
        self.is_writing_long_frame(&self.others) || self.is_writing_long_frame(&self.forwards)
    }

    fn is_writing_long_frame(&self, stream: &HopRecordEncoder) -> bool {
        stream.out.len() > LONG_FRAME_THRESHOLD_BYTES.max(2 * self.part)
    }

    fn encode_forwards(
        &mut self,
        queue: &Mutex<HopQueue>,
        source: &mut dyn HopFrameSource,
        part: &mut HopWrite,
        now: Instant,
    ) {
        while self.forwards.out.len() < self.part {
            if self.frames_owed == 0 && self.encode_next_set_message(source, part, now) {
                continue;
            }
            let next = queue.lock().pop(&mut part.dropped, now);
            match next {
                Some(queued) => {
                    self.frames_owed = self.frames_owed.saturating_sub(queued.frame.len());
                    part.plain += append_queued_frame(&mut self.forwards, &queued);
                }
                None if source.refill(now) || self.encode_next_set_message(source, part, now) => {}
                None => break,
            }
        }
    }

    /// Encodes the next non-urgent message of the replicated sets. Returns whether there was one.
    fn encode_next_set_message(
        &mut self,
        source: &mut dyn HopFrameSource,
        part: &mut HopWrite,
        now: Instant,
    ) -> bool {
        let bytes = source
            .poll_replicated_set_message(false, now)
            .map(|it| self.forwards.encode_control(WanControl::Gossip(it)));
        part.plain += bytes.unwrap_or_default();
        self.frames_owed = bytes.unwrap_or(self.part);
        bytes.is_some()
    }

    fn encode_urgent(
        &mut self,
        queue: &Mutex<HopQueue>,
        source: &mut dyn HopFrameSource,
        part: &mut HopWrite,
        now: Instant,
    ) {
        while let Some(message) = source.poll_replicated_set_message(true, now) {
            part.plain += self.urgent.encode_control(WanControl::Gossip(message));
        }
        let micros = now.saturating_duration_since(self.started).as_micros() as u64;
        let (controls, frames) = queue.lock().take_urgent();
        for mut control in controls {
            // The current time is added only here, so that the wait in the queue does not count as round trip. For a
            // pong, the reader has subtracted the time of the ping's arrival.
            if let WanControl::Ping(sent, _) | WanControl::Pong(sent) = &mut control {
                *sent = sent.wrapping_add(micros);
            }
            part.plain += self.urgent.encode_control(control);
        }
        part.plain +=
            frames.iter().map(|queued| append_queued_frame(&mut self.urgent, queued)).sum::<usize>();
    }
}

/// Appends a frame to a stream, and returns its length.
fn append_queued_frame(stream: &mut HopRecordEncoder, queued: &QueuedFrame) -> usize {
    stream.encode_frame(&queued.head, &queued.frame);
    queued.frame.len()
}

impl SlowHopReader {
    pub fn new(is_compressed: bool) -> io::Result<SlowHopReader> {
        Ok(SlowHopReader {
            chunks: LinkStreamDemultiplexer::new(is_compressed)?,
            decoders: Default::default(),
        })
    }

    /// Reads a bounded part of `input`, and gives the complete records to `handle`. Returns whether another call may
    /// give more.
    pub fn read<E: From<MalformedWanFrame>>(
        &mut self,
        input: &mut &[u8],
        mut handle: impl FnMut(HopDecoderOutput<'_>) -> Result<(), E>,
    ) -> Result<bool, E> {
        let has_more = self.chunks.read(input)?;
        for (stream, decoder) in self.chunks.streams.iter_mut().zip(&mut self.decoders) {
            decoder.read(stream, &mut handle)?;
        }
        Ok(has_more)
    }
}
