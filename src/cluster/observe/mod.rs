//! Shows the cluster to operators: its state, counters, events, and the progress of long work. Nothing here changes a
//! route, a message or a session.
//!
//! For example, when the session of client `car-7` moves from node A to node B, B counts the move in
//! `rumormq_takeovers_total`, and adds an event that names the client and A.

mod convergence;
mod counters;
mod events;
mod long_work;

pub use convergence::{
    ClusterEvidence, ClusterState, Convergence, ConvergenceCause, ConvergenceTracker, LaggingLane,
    LaneProgress, MemberEvidence, OverdueLag, RECENT_CONVERGENCES_MAX,
};
pub use counters::ClusterCounters;
pub use events::{
    ClusterEventLog, EventSubject, NewClusterEvent, Newest, RecordedClusterEvent, SessionMoveResult,
};
pub use long_work::{LongWork, LongWorkKind, estimate_seconds_left};
