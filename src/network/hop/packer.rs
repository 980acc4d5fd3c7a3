//! Encodes the frames that a link relays as records, which carry a message for several nodes only once. A link that
//! carries only the frames of its two ends writes them unchanged.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_wire::frame::{self, LinkFrame};
use rumormq_wire::relay::RoutedHead;
use rumormq_wire::{BytesByPurpose, TrafficPurpose, kind};

use super::queue::QueuedFrame;
use super::records::HopRecordEncoder;
use super::streams::NON_URGENT_WRITE_BYTES_MAX;

/// The most bytes of records in one frame. A record may go on in the next frame.
const RECORD_BYTES_PER_FRAME_MAX: usize = 256 << 10;
/// For this long after this node has routed frames through a peer, the frames for that peer itself are deduplicated
/// too, because they may carry the same messages.
const DEDUP_DIRECT_FRAMES_FOR: Duration = Duration::from_secs(1);
/// After this long without relayed frames, both ends of a link drop their deduplication cache.
const DEDUP_CACHE_IDLE_TIMEOUT: Duration = Duration::from_secs(10);

/// The frames for one write to a link, which are sent in the order of these fields.
pub struct LinkWriteBatch<'a> {
    /// This node's frames that the peer relays. They go first, so that the peer passes them on before it reads later
    /// frames for itself.
    pub carried: Vec<(Arc<RoutedHead>, Vec<u8>)>,
    /// This node's frames for the peer itself. `RelayedFrameDedupEncoder::pack` also leaves its output in this buffer.
    pub own: &'a mut Vec<u8>,
    /// The frames that this node relays for others. They go last, so that they cannot overtake earlier changes of the
    /// replicated sets.
    pub passing: Vec<QueuedFrame>,
}

impl LinkWriteBatch<'_> {
    /// Returns whether any frame is longer than one write of a slow hop.
    pub fn has_long_frame(&self) -> bool {
        let (carried, passing) =
            (self.carried.iter().map(|it| &it.1[..]), self.passing.iter().map(|it| &it.frame[..]));
        carried.chain(passing).chain([&self.own[..]]).any(has_long_frame)
    }
}

/// Encodes the relayed frames of a link, so that a message for several nodes is sent only once.
#[derive(Debug)]
pub struct RelayedFrameDedupEncoder {
    /// The routing header for frames that go to the peer itself.
    direct: Arc<RoutedHead>,
    encoder: HopRecordEncoder,
    /// When records were last written. `carried` is when this node last routed its own frames through the peer.
    used: Option<Instant>,
    carried: Option<Instant>,
}

impl RelayedFrameDedupEncoder {
    /// Creates the packer of a new link.
    pub fn new(direct: RoutedHead) -> RelayedFrameDedupEncoder {
        RelayedFrameDedupEncoder {
            direct: Arc::new(direct),
            encoder: HopRecordEncoder::default(),
            used: None,
            carried: None,
        }
    }

    /// Encodes the frames of a batch, and leaves the bytes to write in its buffer `own`.
    pub fn pack(&mut self, LinkWriteBatch { carried, own, passing }: LinkWriteBatch<'_>, now: Instant) {
        carried.iter().for_each(|(head, frames)| self.encoder.encode_frames(head, frames));
        self.carried = if carried.is_empty() {
            self.carried.filter(|at| now < *at + DEDUP_DIRECT_FRAMES_FOR)
        } else {
            Some(now)
        };
        if self.carried.is_some() {
            self.encoder.encode_frames(&self.direct, own);
            own.clear();
        }
        passing.iter().for_each(|queued| self.encoder.encode_frame(&queued.head, &queued.frame));
        // Appending cannot fail, because `RECORD_BYTES_PER_FRAME_MAX` is below the size limit of a frame.
        let mut append = |records: &[u8]| {
            _ = frame::append(own, kind::RECORDS, false, |out| out.extend_from_slice(records))
        };
        if !self.encoder.out.is_empty() {
            self.used = Some(now);
            Vec::from(std::mem::take(&mut self.encoder.out))
                .chunks(RECORD_BYTES_PER_FRAME_MAX)
                .for_each(append);
        } else if self.used.take_if(|at| now >= *at + DEDUP_CACHE_IDLE_TIMEOUT).is_some() {
            self.encoder = HopRecordEncoder::default();
            append(&[]);
        }
    }

    /// Returns the bytes of a write by purpose, for the traffic metrics. `frames` has the last output of `pack`, and
    /// any frames appended to it.
    pub fn take_byte_counts(&mut self, mut frames: &[u8]) -> BytesByPurpose {
        let mut content = std::mem::take(&mut self.encoder.uncounted);
        while let Ok(Some((frame, length))) = LinkFrame::parse(frames) {
            if frame.kind != kind::RECORDS {
                content.add(TrafficPurpose::of(frame), length);
            }
            frames = frames.get(length..).unwrap_or_default();
        }
        content
    }
}

fn has_long_frame(mut frames: &[u8]) -> bool {
    while frames.len() > NON_URGENT_WRITE_BYTES_MAX
        && let Ok(Some((_, length))) = LinkFrame::parse(frames)
    {
        if length > NON_URGENT_WRITE_BYTES_MAX {
            return true;
        }
        frames = frames.get(length..).unwrap_or_default();
    }
    false
}
