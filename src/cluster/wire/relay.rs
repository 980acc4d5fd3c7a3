//! The format of routed frames: a head that names the nodes at both ends, then whole frames, which no node in between reads.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use rumormq_gossip::ReplicaId;
use serde::{Deserialize, Serialize};

use super::frame::{self, Frame, FrameError};
use super::kind;

/// Frames are packed until they have this many bytes, so that a relay does not wait long for the end of a pack.
const PACK: usize = 256 << 10;

/// The head of a `RELAY` or `RELAYED` frame, which only nodes of 0.1.1 send.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RelayHead {
    /// The node that the frames are for, or in a `RELAYED` frame, the node that sent them.
    pub other: ReplicaId,
    /// Whether these frames may be dropped first.
    pub best_effort: bool,
}

/// Asks the destination of a stream of forwards for its position.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AskPosition {
    /// Identifies the question.
    pub token: u64,
}

/// The answer to [`AskPosition`]. Everything that was sent in the stream on this way before the question has arrived,
/// or is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    /// The token of the question.
    pub token: u64,
    /// The number of the last forward that was received without a gap.
    pub received: u64,
}

/// Appends `frames`, which must be whole, in as many relay frames as needed.
pub fn append_packed(out: &mut Vec<u8>, kind: u8, head: &impl Serialize, frames: &[u8]) {
    let mut rest = frames;
    while !rest.is_empty() {
        let (pack, others) = rest.split_at(pack_len(rest));
        // A single frame is within its limit, and the limit of relay frames has room for its head.
        let _ = append(out, kind, head, pack);
        rest = others;
    }
}

/// Appends one relay frame.
pub fn append(out: &mut Vec<u8>, kind: u8, head: &impl Serialize, frames: &[u8]) -> Result<(), FrameError> {
    frame::append(out, kind, true, |out| {
        // Writing to memory does not fail.
        let bytes = postcard::to_stdvec(head).unwrap_or_default();
        out.reserve(bytes.len() + frames.len());
        out.extend_from_slice(&bytes);
        out.extend_from_slice(frames);
    })
}

/// Returns the head of a relay frame and the frames after it, or `None` if the head is not valid.
pub fn read<H: serde::de::DeserializeOwned>(body: &[u8]) -> Option<(H, &[u8])> {
    postcard::take_from_bytes(body).ok()
}

/// Returns the length of the whole frames that make one pack, which has at least one frame.
fn pack_len(frames: &[u8]) -> usize {
    let mut len = 0;
    while let Ok(Some((_, next))) = Frame::parse(frames.get(len..).unwrap_or_default()) {
        if len > 0 && len + next > PACK {
            return len;
        }
        len += next;
    }
    // Bytes that are not a frame are passed on as they are.
    if len == 0 { frames.len() } else { len }
}

/// The most hops of a frame. It ends frames that go round while nodes disagree on the topology.
const HOPS_MAX: u8 = 128;

/// The head of a [`ROUTED`](kind::ROUTED) frame.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct RoutedHead {
    pub from: ReplicaId,
    pub to: ReplicaId,
    /// The number of further hops that the frames may take.
    pub hops: u8,
}

impl RoutedHead {
    pub fn new(from: ReplicaId, to: ReplicaId) -> RoutedHead {
        RoutedHead { from, to, hops: HOPS_MAX }
    }

    /// Returns the head of the frames that one end of a link has for the other end, `to`.
    pub fn direct(to: ReplicaId) -> RoutedHead {
        RoutedHead::new(to.clone(), to)
    }

    /// Returns whether this is [such a head](RoutedHead::direct).
    pub fn is_direct(&self) -> bool {
        self.from == self.to
    }

    /// Appends whole frames under this head.
    pub fn append(&self, out: &mut Vec<u8>, frames: &[u8]) {
        append_packed(out, kind::ROUTED, self, frames);
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;

    fn head(best_effort: bool) -> RelayHead {
        let name = NodeName::parse("a@h").expect("a name");
        RelayHead { other: ReplicaId { name, incarnation: Incarnation(7) }, best_effort }
    }

    /// Returns all frames in `out`, and the number of relay frames.
    fn unpack(mut out: &[u8], expected: &RelayHead) -> (Vec<(u8, Vec<u8>)>, usize) {
        let (mut frames, mut packs) = (Vec::new(), 0);
        while let Some((relay, used)) = Frame::parse(out).expect("valid") {
            assert!(relay.skip_if_unknown && relay.kind == kind::RELAY);
            let (head, mut inner) = read::<RelayHead>(relay.body).expect("a head");
            assert_eq!(head, *expected);
            while let Some((frame, used)) = Frame::parse(inner).expect("valid") {
                frames.push((frame.kind, frame.body.to_vec()));
                inner = &inner[used..];
            }
            assert!(inner.is_empty(), "whole frames");
            packs += 1;
            out = &out[used..];
        }
        assert!(out.is_empty());
        (frames, packs)
    }

    proptest! {
        #[test]
        fn frames_are_read_as_they_were_written(frames in vec((any::<u8>(), 0..100_000usize), 0..12), best_effort in any::<bool>()) {
            let frames: Vec<(u8, Vec<u8>)> = frames.into_iter().map(|(kind, len)| (kind, vec![kind; len])).collect();
            let mut plain = Vec::new();
            for (kind, body) in &frames {
                frame::append(&mut plain, *kind, false, |out| out.extend_from_slice(body)).expect("it fits");
            }
            let mut out = Vec::new();
            append_packed(&mut out, kind::RELAY, &head(best_effort), &plain);
            let (unpacked, packs) = unpack(&out, &head(best_effort));
            prop_assert_eq!(unpacked, frames);
            prop_assert!(packs <= 2 * plain.len() / PACK + 1);
        }

        #[test]
        fn arbitrary_bytes_do_no_harm(bytes in vec(any::<u8>(), 0..100)) {
            let _ = read::<RelayHead>(&bytes);
            append_packed(&mut Vec::new(), kind::RELAY, &head(false), &bytes);
        }
    }

    #[test]
    fn the_largest_frame_can_be_relayed() {
        let mut frame = Vec::new();
        frame::append(&mut frame, kind::FORWARD, false, |out| {
            out.resize(out.len() + frame::MAX_BODY_LEN, 1);
        })
        .expect("the largest");
        let long = format!("{}@h", "a".repeat(NodeName::MAX_LEN - 2));
        let name = NodeName::parse(&long).expect("the longest name");
        let head =
            RelayHead { other: ReplicaId { name, incarnation: Incarnation(u64::MAX) }, best_effort: true };
        let mut out = Vec::new();
        append_packed(&mut out, kind::RELAY, &head, &frame);
        let (relay, _) = Frame::parse(&out).expect("within the limit").expect("whole");
        assert_eq!(read::<RelayHead>(relay.body), Some((head, &frame[..])));
    }
}
