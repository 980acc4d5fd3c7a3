//! The metadata by which a keeper's replica is compared with the disk of a restarted node. It is stored, and sent to
//! other nodes.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use rumormq_gossip::IncarnationId;
use serde::{Deserialize, Serialize};

/// The local identifier of a replica that this node holds.
pub type ReplicaNumber = u64;

/// The metadata that a keeper stores with a replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaMetadata {
    /// The incarnation whose state the replica holds.
    pub of: IncarnationId,
    /// The serial number that the replicated node gave this replica. A newer replica has a higher number.
    pub series: u64,
    /// If another keeper has passed this replica on to this node: the replica of that keeper's own state. A passed-on
    /// replica is used only while that keeper is unreachable, too.
    pub parent: Option<ReplicaNumber>,
    /// Whether the keeper that passes this replica on has not sent all of it yet. Until then the replica is not used.
    pub is_arriving: bool,
    /// Whether the replicated node has sent all of its state.
    pub is_complete: bool,
    /// How far the takeover of the replica has come.
    pub stage: ReplicaTakeoverStage,
    /// The number of the last delayed message that the keeper has taken over from the replica.
    pub delayed_through: u64,
    /// The backlog numbers of the shared subscriptions' messages that the keeper has taken over from the replica.
    pub taken_shares: Vec<RangeInclusive<u64>>,
    /// Whether the keeper still has to tell the replicated node about the takeover.
    pub has_to_report: bool,
    /// Whether sessions were removed from the replica because the restarted node has them on its own disk.
    pub is_partial: bool,
}

/// How far a keeper has taken over a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum ReplicaTakeoverStage {
    /// Nothing was taken over: the replica has everything that the replicated node has sent.
    Intact,
    /// The keeper has taken a session or a will out of the replica, so the replicated node cannot go on updating it.
    Used,
    /// The keeper has taken over the whole replica, except for wills whose delay has not passed.
    Taken,
    /// The replica's content is no longer needed. Its metadata stays until the replicated node knows what was taken
    /// over.
    Retired,
}

/// A summary of a replica that this node holds as a keeper.
#[derive(Clone, Debug)]
pub struct ReplicaSummary {
    /// The number of the replica.
    pub id: ReplicaNumber,
    /// The metadata that is stored with the replica.
    pub head: ReplicaMetadata,
    /// The replicated node, followed by the keepers that have passed the replica on to this node.
    pub nodes: Vec<IncarnationId>,
    /// The number of the last batch of changes that the replica has received.
    pub batch: Option<u64>,
    /// Whether the whole replica is on its way to this node's own keeper.
    pub is_passed_on: bool,
    /// The number of sessions in the replica.
    pub sessions: usize,
    /// Whether the replica has unpublished wills of clients without a persistent session.
    pub has_wills: bool,
    /// Whether the keeper has published wills from the replica, and the replicated node does not know that yet.
    pub has_published: bool,
    /// Whether this node has declined to store any of the replica's blocks of message bodies.
    pub has_declined: bool,
    /// Whether the keeper kept running until the replicated node fell silent, and so missed none of its changes.
    pub has_followed: bool,
}

/// The state that a starting node has found on its disk from its earlier incarnations.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateOnDisk {
    /// Whether the disk had any saved state.
    pub is_restored: bool,
    /// For each earlier incarnation, the number of its last batch of changes that is on the disk.
    pub batches: Vec<(IncarnationId, u64)>,
}

/// Which data on a restarted node's disk is superseded by the replica on its keeper.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SupersededDiskData {
    /// The disk may have changes that the replica lacks.
    Nothing,
    /// The wills of non-persistent sessions on the disk are superseded. The replica holds nothing else.
    Wills,
    /// The wills and the delayed messages on the disk are superseded.
    Delayed,
    /// The wills, delayed messages and sessions on the disk are superseded. A session that the replica lacks has ended
    /// or moved.
    Sessions,
}

/// The earlier incarnations of a node whose sessions were recovered, from the node's disk or from a replica.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RecoveredIncarnations {
    /// Whether the node has found saved state on its disk. An incarnation that stored nothing is not listed on the
    /// disk.
    pub is_restored: bool,
    /// The newest incarnation whose state is on the disk. All older incarnations count as recovered, too.
    pub stored: Option<IncarnationId>,
    /// The incarnations whose replicas a keeper has taken over.
    pub taken: BTreeSet<IncarnationId>,
}

impl RecoveredIncarnations {
    /// Returns whether the state of the earlier incarnation `start` is lost: neither the disk nor a replica had it.
    pub fn lacks(&self, start: &IncarnationId) -> bool {
        Some(start) > self.stored.as_ref() && !self.taken.contains(start)
    }

    /// Returns whether the disk has a newer incarnation than `start`, but `start` itself was never recovered. The newer
    /// incarnation began without that state, and ended before it had recovered it or reported it lost.
    pub fn has_skipped_incarnation(&self, start: &IncarnationId, disk: &StateOnDisk) -> bool {
        Some(start) < self.stored.as_ref()
            && disk.last_batch_of(start).is_none()
            && !self.taken.contains(start)
    }

    /// Returns whether no earlier incarnation was recovered, neither from the disk nor from a replica.
    pub fn is_empty(&self) -> bool {
        !self.is_restored && self.taken.is_empty()
    }
}

impl ReplicaSummary {
    /// Returns whether the replica is neither taken over nor retired, so it may hold data that exists nowhere else.
    pub fn is_untaken(&self) -> bool {
        self.head.stage < ReplicaTakeoverStage::Taken
    }

    /// Returns whether the disk of the restarted node has all that the replica has.
    pub fn is_covered_by(&self, disk: &StateOnDisk) -> bool {
        if self.batch.is_some() { disk.last_batch_of(&self.head.of) >= self.batch } else { disk.is_restored }
    }

    /// Returns whether the keeper has published wills or taken over state that the replicated node does not know of
    /// yet.
    pub fn has_news(&self) -> bool {
        self.has_published || self.head.has_to_report
    }
}

impl StateOnDisk {
    /// Returns the number of the last batch of changes that the disk has from the incarnation `start`.
    pub fn last_batch_of(&self, start: &IncarnationId) -> Option<u64> {
        self.batches.iter().find(|(of, _)| of == start).map(|(_, batch)| *batch)
    }
}
