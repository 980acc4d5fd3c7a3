//! The events that a node reports to its application.

use std::time::Duration;

use crate::delta::SetId;
use crate::incarnation_id::{Incarnation, IncarnationId};
use crate::lane::Change;
use crate::membership::MemberState;
use crate::registers::Winner;

/// An event that the application may have to act on.
#[derive(Clone, Debug, PartialEq)]
pub enum Event {
    /// Another incarnation's lane of a plain set has changed. Events of one lane come in the lane's order. When a lane
    /// is dropped, everything that it held is in `removed`; a key that another lane still has stays in the set.
    Changed {
        /// The set.
        set: SetId,
        /// The owner of the lane.
        replica: IncarnationId,
        /// Elements that were added and removed.
        change: Change,
    },
    /// A key of a stamped set has another value, because another incarnation has written or because a lane was dropped.
    /// These events, [`Cleared`](Event::Cleared) and the results of this node's own writes together report all changes
    /// in order. An application that applies them always has what [`Node::winners`](crate::Node::winners) returns.
    ///
    /// If `replaced` was written by this node and `winner` was not, another incarnation has claimed a key that this
    /// node held. That is reported once.
    Won {
        /// The set.
        set: SetId,
        /// Key, value, stamp and writer.
        winner: Winner,
        /// The previous value; `None` if there was none.
        replaced: Option<Box<Winner>>,
    },
    /// A key of a stamped set has no value any more: another incarnation cleared it, or its value was dropped with an
    /// incarnation.
    Cleared {
        /// The set.
        set: SetId,
        /// The previous value.
        replaced: Winner,
    },
    /// The answer to [`Node::await_settled`](crate::Node::await_settled), in the order of `seq`: every live member that
    /// can be reached has applied `seq`, except those in `missed`.
    Settled {
        /// The set.
        set: SetId,
        /// Sequence number in this node's lane.
        seq: u64,
        /// Live members whose time to acknowledge was over.
        missed: Vec<IncarnationId>,
    },
    /// The last linked peer has acknowledged a local change. This is a sample: not every change of a burst is measured.
    Propagated {
        /// The set.
        set: SetId,
        /// Time from the local change to the last acknowledgement.
        elapsed: Duration,
    },
    /// A member has changed its state. `None` is an unknown state: before the first news of the member, or after it was
    /// dropped. A drop is reported once, with `to` being `None` or `Left`. If only third nodes had mentioned the
    /// member, `from` is `None` as well.
    Member {
        /// The member.
        replica: IncarnationId,
        /// The previous state.
        from: Option<MemberState>,
        /// The new state.
        to: Option<MemberState>,
    },
    /// This node's copy of a lane differed from its owner's. It is fetched again. This must never happen; alert the
    /// operator.
    Diverged {
        /// The set.
        set: SetId,
        /// The owner of the lane.
        replica: IncarnationId,
    },
    /// Two incarnations of one node are running at the same time: two nodes were given the same name. Both are kept;
    /// alert the operator.
    Conflict {
        /// The lower incarnation.
        older: IncarnationId,
        /// The higher incarnation.
        newer: IncarnationId,
    },
    /// The application must call [`Node::restart_lane`](crate::Node::restart_lane): other nodes no longer accept this
    /// lane.
    RestartLane {
        /// The reason.
        reason: RestartReason,
        /// The highest known incarnation of this node. The new one must be higher.
        after: Incarnation,
    },
}

/// The reason why a node must begin a new lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RestartReason {
    /// The node was away for so long that others have forgotten it.
    Forgotten,
    /// A start of this node with a higher incarnation is known and is not alive, so this start's clock was behind.
    /// Other nodes would take its writes for older than those of that start.
    Outdone,
    /// Other nodes have more of this node's lane than it has written: its incarnation was used before. Alert the
    /// operator.
    IncarnationReused,
}
