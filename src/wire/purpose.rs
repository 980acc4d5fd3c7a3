//! Sorts the bytes between nodes by their purpose.

use strum::{IntoStaticStr, VariantArray};

use super::frame::LinkFrame;
use super::{ReliableFrameHead, kind, relay};

/// The reason why a node sends bytes to another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum TrafficPurpose {
    /// Gossip about members, pings and handshakes.
    Membership,
    /// The changes and digests of the replicated sets.
    Repair,
    /// Replicas of sessions, their custody, and sessions that move.
    Replicas,
    /// Forwards, their acknowledgements, and rows for sinks.
    Messages,
    /// Questions to other nodes, and their answers.
    Queries,
}

/// A number of bytes for each purpose, in the order of [`TrafficPurpose::ALL`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BytesByPurpose(pub [u64; TrafficPurpose::ALL.len()]);

impl TrafficPurpose {
    /// All purposes.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the purpose of a frame. A `LETTER` has the purpose of the frame that it wraps.
    pub fn of(frame: LinkFrame<'_>) -> TrafficPurpose {
        let enclosed =
            || Some(LinkFrame::parse(relay::read::<ReliableFrameHead>(frame.body)?.1).ok()??.0.kind);
        let kind = if frame.kind == kind::LETTER { enclosed().unwrap_or(kind::LETTER) } else { frame.kind };
        match kind {
            kind::HELLO | kind::PING | kind::PONG | kind::GOODBYE | kind::MEMBERSHIP => {
                TrafficPurpose::Membership
            }
            kind::GOSSIP | kind::FAR_GOSSIP => TrafficPurpose::Repair,
            kind::HANDOVER | kind::LETTER | kind::LETTER_ACK => TrafficPurpose::Replicas,
            kind::QUESTION | kind::ANSWER => TrafficPurpose::Queries,
            _ => TrafficPurpose::Messages,
        }
    }

    /// Returns the purpose's name in metrics and reports.
    pub fn label(self) -> &'static str {
        self.into()
    }
}

impl BytesByPurpose {
    /// Adds bytes of one purpose.
    pub fn add(&mut self, purpose: TrafficPurpose, bytes: usize) {
        self.0[purpose as usize] += bytes as u64;
    }

    /// Returns the same proportions with the sum `total`, as after compression or encryption.
    pub fn scaled_to(self, total: usize) -> BytesByPurpose {
        let (mut unscaled, mut left) = (self.0.iter().sum::<u64>(), total as u64);
        BytesByPurpose(self.0.map(|bytes| {
            let share = match bytes {
                0 => 0,
                _ if bytes == unscaled => left,
                _ => bytes.saturating_mul(left) / unscaled,
            };
            (unscaled, left) = (unscaled - bytes, left - share);
            share
        }))
    }

    /// Moves `bytes` to another count, from each purpose in proportion.
    pub fn move_to(&mut self, other: &mut BytesByPurpose, bytes: usize) {
        let moved = self.scaled_to(bytes);
        for ((from, to), moved) in self.0.iter_mut().zip(&mut other.0).zip(moved.0) {
            (*from, *to) = (from.saturating_sub(moved), *to + moved);
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::forward::append_small_frame;

    #[test]
    fn a_letter_has_the_purpose_of_its_content() {
        for (kind, purpose) in
            [(kind::HANDOVER, TrafficPurpose::Replicas), (kind::ANSWER, TrafficPurpose::Queries)]
        {
            let (mut content, mut letter) = (Vec::new(), Vec::new());
            append_small_frame(&mut content, kind, &7_u8);
            relay::append_wrapping_frame(&mut letter, kind::LETTER, &(300_u64, 2_u64), &content).unwrap();
            assert_eq!(TrafficPurpose::of(LinkFrame::parse(&letter).unwrap().unwrap().0), purpose);
        }
    }

    proptest! {
        #[test]
        fn bytes_that_move_in_parts_keep_their_purposes(all in any::<[u8; 5]>(), part in 1..300_u64) {
            let all = BytesByPurpose(all.map(u64::from));
            let (mut from, mut to, mut left) = (all, BytesByPurpose::default(), all.0.iter().sum::<u64>());
            while left > 0 {
                from.move_to(&mut to, part.min(left) as usize);
                left -= part.min(left);
            }
            prop_assert_eq!((from, to), (BytesByPurpose::default(), all));
        }
    }
}
