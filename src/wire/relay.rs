//! The header of routed frames, and the messages by which the two ends of a relayed path agree on a stream's position.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use rumormq_gossip::IncarnationId;
use serde::{Deserialize, Serialize};

use super::frame::{self, FrameError};

/// Asks the destination of a stream of forwards for its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamPositionRequest {
    /// Identifies the question.
    pub token: u64,
}

/// The answer to [`StreamPositionRequest`]. Every publish that was sent on this path before the question has arrived, or is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StreamPositionReply {
    /// The token of the question.
    pub token: u64,
    /// The number of the last forward that was received without a gap.
    pub received: u64,
}

/// Appends one frame that contains a head and other frames.
pub fn append_wrapping_frame(
    out: &mut Vec<u8>,
    kind: u8,
    head: &impl Serialize,
    frames: &[u8],
) -> Result<(), FrameError> {
    frame::append(out, kind, true, |out| {
        // Writing to memory does not fail.
        let bytes = postcard::to_vec(head).unwrap_or_default();
        out.reserve(bytes.len() + frames.len());
        out.extend_from_slice(&bytes);
        out.extend_from_slice(frames);
    })
}

/// Returns the head that [`append_wrapping_frame`] has written and the frames after it, or `None` if the head is not valid.
pub fn read<H: serde::de::DeserializeOwned>(body: &[u8]) -> Option<(H, &[u8])> {
    postcard::take_from_bytes(body).ok()
}

/// The hops that every frame may take. A limit ends routing loops while nodes disagree on the topology.
const HOP_LIMIT_MIN: u8 = 128;

/// The two ends of routed frames.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RoutedHead {
    /// The sender.
    pub from: IncarnationId,
    /// The destination.
    pub to: IncarnationId,
    /// The number of further hops that the frames may take.
    pub hops: u8,
}

impl RoutedHead {
    /// Returns the header for frames between these nodes.
    pub fn new(from: IncarnationId, to: IncarnationId) -> RoutedHead {
        RoutedHead { from, to, hops: HOP_LIMIT_MIN }
    }

    /// Returns the header for frames on the path with this hash. Paths start with different hop limits, so that the receiver can
    /// tell two of equal length apart, and drops a QoS 0 message that a later one has overtaken [MQTT-4.6.0-6].
    pub fn on_path(from: IncarnationId, to: IncarnationId, path: u64) -> RoutedHead {
        RoutedHead { from, to, hops: HOP_LIMIT_MIN + (path % u64::from(u8::MAX - HOP_LIMIT_MIN)) as u8 }
    }

    /// Returns the header for frames that go only to `to`, the other end of a link. Both its ends are set to `to`.
    pub fn direct(to: IncarnationId) -> RoutedHead {
        RoutedHead::new(to.clone(), to)
    }

    /// Returns whether the frames are [only for the other end of the link](RoutedHead::direct), and not routed.
    pub fn is_direct(&self) -> bool {
        self.from == self.to
    }
}
