//! Tells the kinds of gossip frames apart, without decoding them.

use rumormq_gossip::SetId;

use super::frame::LinkFrame;
use super::kind;

/// The retained messages of the cluster, and those of one site.
pub const RETAINED_SETS: [SetId; 2] = [SetId(2), SetId(7)];
/// The first byte of a gossip frame's body, for a delta. The second byte is the set.
pub const DELTA: u8 = 0;
/// The first byte of the acknowledgement of a delta.
pub const ACK: u8 = 1;
/// The first byte of the request for a delta.
pub const PULL: u8 = 2;

/// Returns whether a frame has changes of retained messages.
pub fn is_retained_delta(frame: LinkFrame<'_>) -> bool {
    frame.kind == kind::GOSSIP
        && matches!(*frame.body, [DELTA, set, ..] if RETAINED_SETS.contains(&SetId(set)))
}
