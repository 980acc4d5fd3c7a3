//! Packs what a link carries for further nodes. A link that carries only the frames of its two ends writes them as they are.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::queue::Queued;
use super::records::Encoder;
use crate::cluster::wire::frame::{self, Frame};
use crate::cluster::wire::relay::RoutedHead;
use crate::cluster::wire::{BytesByPurpose, Purpose, kind};

/// The most bytes of records in one frame. A record may go on in the next frame.
const FRAME_MAX: usize = 256 << 10;
/// For this long after this node has sent frames through the peer, those for the peer itself are records, too. They may have
/// the same messages.
const SHARED_FOR: Duration = Duration::from_secs(1);
/// After this time without records, both ends drop the messages that they remember.
const FORGOTTEN_AFTER: Duration = Duration::from_secs(10);

/// The frames for one write, in their order.
pub struct Batch<'a> {
    /// This node's frames for further nodes. The peer passes them on before it reads what this node has told it later.
    pub carried: Vec<(Arc<RoutedHead>, Vec<u8>)>,
    /// This node's frames for the peer. The packed batch replaces them.
    pub own: &'a mut Vec<u8>,
    /// The frames of other nodes. They stay behind the changes of the replicated sets that have come before them.
    pub passing: Vec<Queued>,
}

/// The packing end of a link.
#[derive(Debug)]
pub struct Packer {
    /// The head that stands for the link itself.
    direct: Arc<RoutedHead>,
    encoder: Encoder,
    /// When there were last any records, and when any with this node's frames for further nodes.
    used: Option<Instant>,
    carried: Option<Instant>,
}

impl Packer {
    /// Creates the packer of a new link.
    pub fn new(direct: RoutedHead) -> Packer {
        Packer { direct: Arc::new(direct), encoder: Encoder::default(), used: None, carried: None }
    }

    /// Packs a batch into the place of its `own` frames.
    pub fn pack(&mut self, Batch { carried, own, passing }: Batch<'_>, now: Instant) {
        carried.iter().for_each(|(head, frames)| self.encoder.encode_frames(head, frames));
        self.carried =
            if carried.is_empty() { self.carried.filter(|at| now < *at + SHARED_FOR) } else { Some(now) };
        if self.carried.is_some() {
            self.encoder.encode_frames(&self.direct, own);
            own.clear();
        }
        passing.iter().for_each(|queued| self.encoder.encode_frame(&queued.head, &queued.frame));
        // Frames of these sizes fit.
        let mut append = |records: &[u8]| {
            _ = frame::append(own, kind::RECORDS, false, |out| out.extend_from_slice(records))
        };
        if !self.encoder.out.is_empty() {
            self.used = Some(now);
            Vec::from(std::mem::take(&mut self.encoder.out)).chunks(FRAME_MAX).for_each(append);
        } else if self.used.take_if(|at| now >= *at + FORGOTTEN_AFTER).is_some() {
            self.encoder = Encoder::default();
            append(&[]);
        }
    }

    /// Returns the content of a write: the batch that was packed last, and any frames behind it.
    pub fn take_content(&mut self, mut frames: &[u8]) -> BytesByPurpose {
        let mut content = std::mem::take(&mut self.encoder.uncounted);
        while let Ok(Some((frame, length))) = Frame::parse(frames) {
            if frame.kind != kind::RECORDS {
                content.add(Purpose::of(frame), length);
            }
            frames = frames.get(length..).unwrap_or_default();
        }
        content
    }
}
