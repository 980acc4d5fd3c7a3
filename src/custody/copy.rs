//! The facts about a copy and about a disk by which the two are compared. They are stored, and sent to other nodes.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use rumormq_gossip::ReplicaId;
use serde::{Deserialize, Serialize};

/// The number of a copy on this node.
pub type CopyId = u64;

/// The facts about a copy that are stored with it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CopyHead {
    /// The node whose state it is.
    pub of: ReplicaId,
    /// That node's number for the copy.
    pub series: u64,
    /// The copy of the keeper that has passed this one on. This one counts only while that keeper is away, too.
    pub parent: Option<CopyId>,
    /// Whether that keeper has still to send a part of it. Then it is not used.
    pub is_arriving: bool,
    /// Whether its node has sent all of its state.
    pub is_complete: bool,
    /// Its stage.
    pub stage: CopyStage,
    /// The number of the last delayed message that was taken from it.
    pub delayed_through: u64,
    /// The places of the messages for shared subscriptions that were taken over.
    pub taken_shares: Vec<RangeInclusive<u64>>,
    /// Whether the keeper has still to report the takeover to the copy's node.
    pub has_to_report: bool,
    /// Whether sessions were left out because its node's disk has them.
    pub is_partial: bool,
}

/// The stage of a copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum CopyStage {
    /// It has all that its node has sent.
    Intact,
    /// A session or a will was taken from it, so its node cannot continue it.
    Used,
    /// It was taken over, but for wills that wait for their delay.
    Taken,
    /// It is not needed any more. It stays until its node knows what was taken from it.
    Retired,
}

/// A copy on this node.
#[derive(Clone, Debug)]
pub struct KeptCopy {
    /// Its number.
    pub id: CopyId,
    /// Its head.
    pub head: CopyHead,
    /// Its node, and then the keepers that have passed it on.
    pub nodes: Vec<ReplicaId>,
    /// The number of its last batch.
    pub batch: Option<u64>,
    /// Whether all of it is on its way to this node's own keeper.
    pub is_passed_on: bool,
    /// The number of its sessions.
    pub sessions: usize,
    /// Whether it has wills without sessions that are still to be published.
    pub has_wills: bool,
    /// Whether wills were published of which its node does not know.
    pub has_published: bool,
    /// Whether this node has declined any of its blocks.
    pub has_declined: bool,
    /// Whether its keeper has run for as long as it has heard its node.
    pub has_followed: bool,
}

/// The state that a node has of its earlier starts.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FoundState {
    /// Whether it has found a state on its disk.
    pub is_restored: bool,
    /// The last batch of each earlier start that this state has.
    pub batches: Vec<(ReplicaId, u64)>,
}

/// How much of a node's disk is outdated by its copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Outdated {
    /// The disk may have changes that the copy lacks.
    Nothing,
    /// The wills of sessions that end with their connection. The copy has no more than those.
    Wills,
    /// Also the delayed messages.
    Delayed,
    /// Also the sessions. One that the copy lacks has ended or moved.
    Sessions,
}

/// The earlier starts of a node whose sessions it has found again.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Accounted {
    /// Whether it has found a state on its disk. A start that has stored nothing is not named there.
    pub is_restored: bool,
    /// The last start that its disk has. The earlier ones count, too.
    pub stored: Option<ReplicaId>,
    /// The starts whose copies a keeper has taken over.
    pub taken: BTreeSet<ReplicaId>,
}

impl Accounted {
    /// Returns whether an earlier start is lost.
    pub fn lacks(&self, start: &ReplicaId) -> bool {
        Some(start) > self.stored.as_ref() && !self.taken.contains(start)
    }

    /// Returns whether the disk has a later start than this one, and not this one. That later start has begun without it, and
    /// has ended before it had accounted for it.
    pub fn skips(&self, start: &ReplicaId, disk: &FoundState) -> bool {
        Some(start) < self.stored.as_ref() && disk.batch_of(start).is_none() && !self.taken.contains(start)
    }

    /// Returns whether neither the disk nor a copy has had any earlier start.
    pub fn is_empty(&self) -> bool {
        !self.is_restored && self.taken.is_empty()
    }
}

impl KeptCopy {
    /// Returns whether it may have content that no other place has.
    pub fn is_untaken(&self) -> bool {
        self.head.stage < CopyStage::Taken
    }

    /// Returns whether anything was taken from it of which its node does not know.
    pub fn has_news(&self) -> bool {
        self.has_published || self.head.has_to_report
    }
}

impl FoundState {
    /// Returns the last batch that it has of a start.
    pub fn batch_of(&self, start: &ReplicaId) -> Option<u64> {
        self.batches.iter().find(|(of, _)| of == start).map(|(_, batch)| *batch)
    }
}
