//! The streams of a slow hop: urgent records, urgent publishes, ordinary ones, background, and all others. Each write has all
//! urgent records and a limited piece of the other streams, so nothing waits behind a long message.

use std::io;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::Message;
use rumormq_wire::BytesByPurpose;

use super::background::BackgroundStream;
use super::chunks::{CompressionWindow, LinkStreamDemultiplexer, LinkStreamMultiplexer};
use super::queue::{HopDrops, HopQueue, QueuedFrame};
use super::records::{HopDecoderOutput, HopRecordDecoder, HopRecordEncoder, WanControl};
use crate::link::MalformedWanFrame;
use crate::window::{FULL_WRITE_BYTES_MIN, SendClass, SendGrant};

/// The lowest and highest limit on the bytes that one write takes from a non-urgent stream. Small writes matter because
/// urgent records wait for the write in progress.
const NON_URGENT_WRITE_BYTES_MIN: usize = 2 << 10;
pub const NON_URGENT_WRITE_BYTES_MAX: usize = 64 << 10;
/// A stream counts as sending a long frame if its unsent bytes exceed both this number and two writes.
const LONG_FRAME_THRESHOLD_BYTES: usize = 16 << 10;
/// With this many waiting bytes, urgent frames need no room in the window, so that the socket holds their sender back.
const CONTROL_BYTES_MAX: usize = 4 << 20;
/// If a write takes longer than this, the next one is smaller.
const HOP_WRITE_TARGET_DURATION: Duration = Duration::from_millis(100);

/// Supplies this node's own frames, and the changes of the replicated sets, to the writer of a hop.
pub trait HopFrameSource {
    /// Moves the node's own frames into the queue of the hop. Returns whether there were any.
    fn refill(&mut self, now: Instant) -> bool;

    /// Returns the next urgent or non-urgent message of the replicated sets, on a hop that does not carry these in
    /// frames.
    fn poll_replicated_set_message(&mut self, is_urgent: bool, now: Instant) -> Option<Message>;

    /// Returns the role of an urgent frame.
    fn role_of(&self, _frame: &[u8]) -> HopFrameRole {
        HopFrameRole::Question
    }
}

/// The part that an urgent frame has in the exchange with the peer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HopFrameRole {
    /// The peer waits for the frame, so it needs no room in the window.
    Answer,
    /// An answer that must not overtake earlier questions.
    OrderedAnswer,
    /// A frame that the peer neither waits for nor answers.
    News,
    Question,
}

/// Builds the writes for a slow hop. It splits long frames, so that urgent frames can overtake them.
///
/// Call [`encode`](SlowHopWriter::encode), and then [`poll_write`](SlowHopWriter::poll_write).
pub struct SlowHopWriter {
    chunks: LinkStreamMultiplexer,
    urgent: HopRecordEncoder,
    others: HopRecordEncoder,
    forwards: HopRecordEncoder,
    urgent_forwards: HopRecordEncoder,
    pub background: BackgroundStream,
    /// The bytes of each non-urgent stream that are encoded ahead.
    part: usize,
    /// Whether a limit has cut the last write short, so that more bytes may be waiting.
    was_full: bool,
    /// The urgent frames that wait for room, each with whether it is a question.
    control: Vec<(QueuedFrame, bool)>,
    control_bytes: usize,
    /// The counters of the next write.
    next: HopWrite,
    /// The bytes of publishes that go before the next non-urgent message of the replicated sets, so that both share the
    /// hop.
    frames_owed: usize,
    /// The time to which the times in pings are relative.
    started: Instant,
}

/// The most bytes that one write takes from each stream. It takes all answers.
#[derive(Clone, Copy, Debug, Default)]
pub struct HopWriteLimits {
    /// Whether it takes the other urgent frames. Publishes must not overtake them.
    pub control: bool,
    pub others: usize,
    pub forwards: usize,
    pub urgent_forwards: usize,
    pub background: usize,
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
    /// Whether the peer will answer any of the bytes.
    pub has_question: bool,
    /// Whether the bytes are more than answers.
    pub takes_room: bool,
    /// The uncompressed bytes of the frames and control messages that were encoded for this write.
    pub plain: usize,
    /// The messages that were dropped because they had waited too long.
    pub dropped: HopDrops,
}

/// Decodes the bytes of a `SlowHopWriter` into frames and control messages.
pub struct SlowHopReader {
    chunks: LinkStreamDemultiplexer,
    decoders: [HopRecordDecoder; 5],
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

    /// Adapts the size to how long a write `took`; `was_full` says whether that write reached the size.
    pub fn handle_written(&mut self, was_full: bool, took: Duration) {
        if took > HOP_WRITE_TARGET_DURATION {
            self.0 = (self.0 / 2).max(NON_URGENT_WRITE_BYTES_MIN);
        } else if was_full {
            self.0 = (self.0 + NON_URGENT_WRITE_BYTES_MIN).min(NON_URGENT_WRITE_BYTES_MAX);
        }
    }

    /// Returns the size that a grant allows.
    pub fn of(grant: SendGrant) -> HopWriteSize {
        HopWriteSize(grant.bytes)
    }
}

impl SlowHopWriter {
    pub fn new(compression: Option<CompressionWindow>, started: Instant) -> io::Result<SlowHopWriter> {
        let (chunks, [urgent, others, forwards, urgent_forwards]) =
            (LinkStreamMultiplexer::new(compression)?, <[HopRecordEncoder; 4]>::default());
        Ok(SlowHopWriter {
            chunks,
            urgent,
            others,
            forwards,
            urgent_forwards,
            background: BackgroundStream::default(),
            part: NON_URGENT_WRITE_BYTES_MIN,
            was_full: false,
            control: Vec::new(),
            control_bytes: 0,
            next: HopWrite::default(),
            frames_owed: 0,
            started,
        })
    }

    /// Encodes all urgent frames, and about `size` bytes each of publishes and of other frames.
    pub fn encode(
        &mut self,
        size: HopWriteSize,
        queue: &Mutex<HopQueue>,
        source: &mut dyn HopFrameSource,
        now: Instant,
    ) {
        self.part = size.0;
        source.refill(now);
        self.encode_urgent_forwards(queue, now);
        self.encode_forwards(queue, source, now);
        while self.others.out.len() < self.part
            && let Some(queued) = { queue.lock().pop_non_urgent_non_publish() }
        {
            self.next.plain += append_queued_frame(&mut self.others, &queued);
        }
        // Urgent records are encoded last but written first, so that route changes arrive before the publishes that
        // followed them.
        source.refill(now);
        self.encode_urgent_forwards(queue, now);
        source.refill(now);
        self.encode_urgent(queue, source, now);
    }

    /// Returns whether encoded bytes need room in the window, for each of [`SendClass::ALL`].
    pub fn waiting_classes(&self) -> [bool; SendClass::ALL.len()] {
        SendClass::ALL.map(|class| match class {
            SendClass::Control => !self.control.is_empty(),
            SendClass::Urgent => !self.urgent_forwards.out.is_empty(),
            SendClass::Messages => !self.forwards.out.is_empty(),
            SendClass::Replicas => !self.others.out.is_empty(),
            SendClass::Background => !self.background.is_empty(),
        })
    }

    /// Returns whether encoded bytes need no room in the window.
    pub fn has_answer(&self) -> bool {
        !self.urgent.out.is_empty() || self.background.announcing > 0
    }

    /// Returns the write for a grant. Limits count bytes before compression, so it takes more until a packet is full.
    pub fn poll_granted_write(
        &mut self,
        grant: SendGrant,
        queue: &Mutex<HopQueue>,
        source: &mut dyn HopFrameSource,
        now: Instant,
    ) -> io::Result<HopWrite> {
        loop {
            let rest = SendGrant { bytes: grant.bytes - self.next.bytes.len(), ..grant };
            self.next = self.poll_write(self.limits_of(rest))?;
            if self.next.bytes.len() >= FULL_WRITE_BYTES_MIN.min(grant.bytes) {
                break;
            }
            self.encode(HopWriteSize::of(grant), queue, source, now);
            if self.waiting_classes().get(grant.class as usize) != Some(&true) {
                break;
            }
        }
        Ok(std::mem::take(&mut self.next))
    }

    /// Returns the limits of a write under a grant. Another class than the granted one adds its bytes if they fit as a whole.
    fn limits_of(&self, SendGrant { class, bytes, .. }: SendGrant) -> HopWriteLimits {
        let limit = |of, stream: &HopRecordEncoder| {
            let is_taken = of == class || class != SendClass::Background && stream.out.len() <= bytes;
            if is_taken { bytes } else { 0 }
        };
        HopWriteLimits {
            control: true,
            others: limit(SendClass::Replicas, &self.others),
            forwards: limit(SendClass::Messages, &self.forwards),
            urgent_forwards: limit(SendClass::Urgent, &self.urgent_forwards),
            background: if class == SendClass::Background { bytes } else { 0 },
        }
    }

    /// Returns the limits of a write of the encoded size, in which a long frame may have to pause.
    pub fn limits_of_encoded_size(&self, holds_long: bool) -> HopWriteLimits {
        let [others, forwards, urgent_forwards] = [&self.others, &self.forwards, &self.urgent_forwards]
            .map(|it| if holds_long && self.is_writing_long_frame(it) { 0 } else { self.part });
        HopWriteLimits { control: true, others, forwards, urgent_forwards, background: 0 }
    }

    /// Returns the next write.
    pub fn poll_write(&mut self, limits: HopWriteLimits) -> io::Result<HopWrite> {
        if limits.control {
            self.release_control();
        }
        let mut write = std::mem::take(&mut self.next);
        self.was_full = [
            (&self.others, limits.others),
            (&self.forwards, limits.forwards),
            (&self.urgent_forwards, limits.urgent_forwards),
        ]
        .iter()
        .any(|(stream, most)| stream.out.len() >= self.part.min(most.saturating_add(1)));
        let streams = [
            (&mut self.urgent, usize::MAX),
            (&mut self.others, limits.others),
            (&mut self.forwards, limits.forwards),
            (&mut self.background.encoder, limits.background.max(self.background.announcing)),
            (&mut self.urgent_forwards, limits.urgent_forwards),
        ];
        let parts = streams.map(|(HopRecordEncoder { out, uncounted, .. }, most)| {
            let bytes: Vec<u8> = out.drain(..most.min(out.len())).collect();
            uncounted.move_to(&mut write.content, bytes.len());
            if out.is_empty() {
                out.shrink_to(2 * NON_URGENT_WRITE_BYTES_MAX);
            }
            bytes
        });
        self.background.handle_written();
        let [_, others, forwards, _, urgent_forwards] = &parts;
        write.has_question |= others.len() + forwards.len() + urgent_forwards.len() + limits.background > 0;
        write.takes_room |= write.has_question;
        if parts.iter().any(|part| !part.is_empty()) {
            write.bytes.append(&mut self.chunks.write(parts.each_ref().map(Vec::as_slice))?);
        }
        Ok(write)
    }

    /// Returns whether the last write may have left records behind, other than background.
    pub fn has_more(&self) -> bool {
        self.was_full
    }

    /// Returns whether much of a long frame is still to be written.
    pub fn has_long_frame_pending(&self) -> bool {
        [&self.others, &self.forwards, &self.urgent_forwards].iter().any(|it| self.is_writing_long_frame(it))
    }

    fn is_writing_long_frame(&self, stream: &HopRecordEncoder) -> bool {
        stream.out.len() > LONG_FRAME_THRESHOLD_BYTES.max(2 * self.part)
    }

    fn encode_urgent_forwards(&mut self, queue: &Mutex<HopQueue>, now: Instant) {
        let stream = &mut self.urgent_forwards;
        while stream.out.len() < self.part
            && let Some(queued) = { queue.lock().pop(true, &mut self.next.dropped, now) }
        {
            self.next.plain += append_queued_frame(stream, &queued);
        }
    }

    fn encode_forwards(&mut self, queue: &Mutex<HopQueue>, source: &mut dyn HopFrameSource, now: Instant) {
        while self.forwards.out.len() < self.part {
            if self.frames_owed == 0 && self.encode_next_set_message(source, now) {
                continue;
            }
            let next = queue.lock().pop(false, &mut self.next.dropped, now);
            match next {
                Some(queued) if self.background.offer(&queued) => {}
                Some(queued) => {
                    self.frames_owed = self.frames_owed.saturating_sub(queued.frame.len());
                    self.next.plain += append_queued_frame(&mut self.forwards, &queued);
                }
                None if source.refill(now) || self.encode_next_set_message(source, now) => {}
                None => break,
            }
        }
    }

    /// Encodes the next non-urgent message of the replicated sets. Returns whether there was one.
    fn encode_next_set_message(&mut self, source: &mut dyn HopFrameSource, now: Instant) -> bool {
        let bytes = source
            .poll_replicated_set_message(false, now)
            .map(|it| self.forwards.encode_control(WanControl::Gossip(it)));
        self.next.plain += bytes.unwrap_or_default();
        self.frames_owed = bytes.unwrap_or(self.part);
        bytes.is_some()
    }

    fn encode_urgent(&mut self, queue: &Mutex<HopQueue>, source: &mut dyn HopFrameSource, now: Instant) {
        while let Some(message) = source.poll_replicated_set_message(true, now) {
            self.next.plain += self.urgent.encode_control(WanControl::Gossip(message));
        }
        let micros = now.saturating_duration_since(self.started).as_micros() as u64;
        let (controls, frames) = queue.lock().take_urgent();
        for mut control in controls {
            // The current time is added only here, so that the wait in the queue does not count as round trip. For a
            // pong, the reader has subtracted the time of the ping's arrival.
            if let WanControl::Ping(sent, _) | WanControl::Pong(sent) = &mut control {
                *sent = sent.wrapping_add(micros);
            }
            self.next.plain += self.urgent.encode_control(control);
        }
        for queued in frames {
            match source.role_of(&queued.frame) {
                HopFrameRole::Question => self.hold_control(queued, true),
                HopFrameRole::News => self.hold_control(queued, false),
                HopFrameRole::OrderedAnswer if !self.control.is_empty() => self.hold_control(queued, false),
                HopFrameRole::OrderedAnswer | HopFrameRole::Answer => {
                    self.next.plain += append_queued_frame(&mut self.urgent, &queued)
                }
            }
        }
    }

    fn hold_control(&mut self, queued: QueuedFrame, is_question: bool) {
        self.control_bytes += queued.frame.len();
        self.control.push((queued, is_question));
        if self.control_bytes > CONTROL_BYTES_MAX {
            self.release_control();
        }
    }

    /// Adds the urgent frames that wait for room to the next write.
    fn release_control(&mut self) {
        self.control_bytes = 0;
        for (queued, is_question) in std::mem::take(&mut self.control) {
            self.next.plain += append_queued_frame(&mut self.urgent, &queued);
            (self.next.takes_room, self.next.has_question) = (true, self.next.has_question || is_question);
        }
    }
}

/// Appends a frame to a stream, and returns its length.
fn append_queued_frame(stream: &mut HopRecordEncoder, queued: &QueuedFrame) -> usize {
    stream.encode_frame(&queued.head, &queued.frame);
    queued.frame.len()
}

impl SlowHopReader {
    /// Creates the reader for the beginning of the streams.
    pub fn new(is_compressed: bool) -> io::Result<SlowHopReader> {
        Ok(SlowHopReader {
            chunks: LinkStreamDemultiplexer::new(is_compressed)?,
            decoders: Default::default(),
        })
    }

    /// Returns whether only the beginning of a background frame has arrived.
    pub fn awaits_background(&self) -> bool {
        let [_, _, _, background, _] = &self.chunks.streams;
        !background.is_empty()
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
