//! The stream of a slow link that all other frames overtake. It carries long transfers.

use std::collections::VecDeque;

use bytes::Bytes;
use rumormq_wire::frame::LinkFrame;
use rumormq_wire::gossip::is_retained_delta;

use super::queue::QueuedFrame;
use super::records::HopRecordEncoder;
use crate::window::PACKET_PAYLOAD_BYTES;

/// With this many waiting bytes, further frames travel with the publishes, whose queue holds their sender back.
const BACKGROUND_BYTES_MAX: usize = 4 << 20;
/// The first bytes of a transfer, which need no grant. They tell the peer not to ask for the same data.
const ANNOUNCING_BYTES: usize = 16;

/// The frames that wait for room in the node's [window](crate::window).
#[derive(Default)]
pub struct BackgroundStream {
    /// Whether a transfer may begin.
    pub is_open: bool,
    /// The bytes that the next write takes even without a grant.
    pub(super) announcing: usize,
    pub(super) encoder: HopRecordEncoder,
    /// All bytes that were ever encoded.
    encoded: u64,
    /// The long frames that are not written completely, each with the value of `encoded` at its end.
    long_frames: VecDeque<(Bytes, u64)>,
}

impl BackgroundStream {
    /// Takes a change of retained messages if it is long or follows a long one, and returns whether it did. A long frame that
    /// waits already is not sent twice.
    pub(super) fn offer(&mut self, QueuedFrame { head, frame, .. }: &QueuedFrame) -> bool {
        if !head.is_direct() || !matches!(LinkFrame::parse(frame), Ok(Some((it, _))) if is_retained_delta(it))
        {
            return false;
        }
        let (waiting, is_long) = (self.encoder.out.len(), frame.len() > PACKET_PAYLOAD_BYTES);
        if is_long && self.long_frames.iter().any(|(other, _)| other == frame) {
            return true;
        }
        match waiting {
            0 if is_long && self.is_open => self.announcing = ANNOUNCING_BYTES,
            1..BACKGROUND_BYTES_MAX => {}
            _ => return false,
        }
        self.encoder.encode_frame(head, frame);
        self.encoded += (self.encoder.out.len() - waiting) as u64;
        self.long_frames.extend(is_long.then(|| (frame.clone(), self.encoded)));
        true
    }

    /// Handles that bytes were taken from the encoder.
    pub(super) fn handle_written(&mut self) {
        let written = self.encoded - self.encoder.out.len() as u64;
        while self.long_frames.pop_front_if(|(_, end)| *end <= written).is_some() {}
        self.announcing = 0;
    }

    /// Returns whether no bytes wait.
    pub fn is_empty(&self) -> bool {
        self.encoder.out.is_empty()
    }
}
