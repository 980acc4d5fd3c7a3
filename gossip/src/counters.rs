//! The counters of a node, from its start.

/// Monotonic counters. Those that end in "must stay 0" are alarms.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counters {
    /// Deltas handed to links.
    pub delta_sent: u64,
    /// Deltas received from links.
    pub delta_received: u64,
    /// Deltas that moved a lane to a new sequence number.
    pub delta_applied: u64,
    /// Deltas kept until the rest of their interval has arrived.
    pub delta_staged: u64,
    /// Deltas that contained nothing new.
    pub delta_duplicate: u64,
    /// Deltas that arrived before the one they follow.
    pub delta_gap: u64,
    /// Waiting deltas that were dropped because their memory limit was reached.
    pub delta_waiting_dropped: u64,
    /// Deltas refused because the lane would become too large.
    pub delta_too_large: u64,
    /// Requests sent.
    pub pulls_sent: u64,
    /// Lanes brought forward by intervals that their owner sent on request.
    pub repair_range_origin: u64,
    /// Lanes brought forward by intervals that another node sent on request.
    pub repair_range_peer: u64,
    /// Lanes brought forward by a bitmap of live dots that their owner sent on request.
    pub repair_snapshot_origin: u64,
    /// Lanes brought forward by a bitmap of live dots that another node sent on request.
    pub repair_snapshot_peer: u64,
    /// Copies found to differ from the owner's lane; must stay 0.
    pub divergence_detected: u64,
    /// Live members that did not acknowledge a change in time.
    pub settle_timeouts: u64,
    /// Acknowledgements passed on between nodes without a link.
    pub acks_relayed: u64,
    /// Lanes of older incarnations dropped because the newer one is complete.
    pub superseded: u64,
    /// Incarnations dropped because they were dead for too long.
    pub forgotten: u64,
    /// Tombstones removed early because there were too many.
    pub tombstones_early: u64,
    /// Incarnations refused because there were too many.
    pub members_refused: u64,
    /// Messages about sets that this node does not have.
    pub unknown_set: u64,
    /// Messages that broke the protocol; must stay 0.
    pub messages_invalid: u64,
}
