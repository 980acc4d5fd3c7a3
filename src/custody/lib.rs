//! Custody: which node is responsible for an acknowledged message, as state machines without sockets, clocks or tasks.
//!
//! For example, node A queues a publish to `farm/pump` for node B, which has the session of the client `pump`. B dies,
//! and `pump` reconnects to node C. A keeps the message until C has read it for that session.
//!
//! The publisher's node, the *origin*, is responsible for a message until another node confirms it. The origin keeps a
//! *stream* of numbered messages for each other node. A session that lacks some of a stream is *behind*, and reads on
//! from its position: from the origin, or from an *heir* that has taken over the origin's streams. Two rules hold:
//!
//! 1. A timeout may start a retry or a new replica. Neither a timeout nor the size of a table deletes data, or restarts
//!    work that makes progress. The exceptions are expiry, the week for which a node is awaited, and the budgets.
//! 2. Each removal of an acknowledged message passes [one function](rumormq_storage::backlog::BlockStore::note_messages_removed), which reports
//!    losses.
//!
//! `handle_*` takes input, and `poll_*` gives output. Each machine asserts its invariants. Their drivers emit an [`event`] for
//! each decision.
//!
//! | part | belongs to | decides |
//! |---|---|---|
//! | [`Verdicts`] | a process | whether another node is alive, dead or unknown |
//! | [`Moves`] | a node | each step of the sessions that move to it or from it, with their fences and merges |
//! | [`SessionCatchUpPositions`] | a session | in which streams it is behind, and which publishes it takes |
//! | [`MissedMessageReader`] | a node, for each origin | whom it asks for which sessions, and when |
//! | [`StreamRetentionPins`] | a node | what origins have to keep of their streams to it |
//! | [`UnneededRoundsByOrigin`] | a node | when no session anywhere needs a stream, and when all heirs of one are known |
//! | [`NodeLifecycle`] | an incarnation | when it accepts clients, and when earlier incarnations are recovered |
//! | [`Rounds`] | a node that asks others | when it asks, whom it asks again, and when it has the [`RoundAnswers`] |
//! | [`ReplicationWaitOnStop`], [`DepartedNodeTakeover`] | a node that stops; one that leaves or is forgotten | when it may go |
//! | [`SuspensionDetector`], [`WaitAfterSuspension`] | a process | whether it was suspended, and when it reads from its clients again |
//! | [`Keeper`] | a node | what becomes of the replicas that it has of other nodes |
//! | [`ClusterFoundingTime`] | a node | whether it has served clients outside its cluster |
//! | [`ReplicaEvidence`] | a node that is lost | whether its replica had all of its state |
//! | [`WillWatch`], [`WillNews`] | a node | which of its wills another node has published |
//! | [`ProgressDeadline`] | a node that starts or stops | how long it waits for routes and replicas |
//! | [`saver`] | a node | how far the batches of changes are written, on the keeper and on disk, and what is sent or written next |
//! | [`open_turns`] | a node | how long a delivery may wait for its subscriber's acknowledgement before it is saved |
//! | [`id_reserve`] | a session | which packet identifiers it may use without a save |
//! | [`unsettled`] | a node, for each origin | how far it may acknowledge that stream |

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

mod answers;
pub mod event;
mod floors;
mod founding;
pub mod id_reserve;
mod keeper;
mod last_replica;
mod life;
mod liveness;
mod moves;
pub mod open_turns;
mod parting;
mod patience;
mod positions;
mod read;
mod reader;
mod reader_sessions;
mod replica;
mod returning;
mod rounds;
pub mod saver;
mod successors;
#[cfg(test)]
mod tests;
pub mod unsettled;
mod wills;

pub use answers::{
    ClaimsAnswer, ForgetMemberAnswer, HeirSearchAnswer, KeeperNames, MessagesNeededAnswer, NeededBlocks,
    RecoveryAnswer, SafeToStopAnswer, TakeoverAnswer, UnmovedSessions,
};
pub use floors::{StreamRetentionPin, StreamRetentionPinId, StreamRetentionPins};
pub use founding::{ClusterFoundingTime, LateClusterJoinStage, MemberClusterAge, UnjoinedPublishes};
pub use keeper::{Keeper, KeeperDuty, KeeperObservation, KeeperStep};
pub use last_replica::{
    DiskStateCompleteness, IncarnationEnd, IncarnationEvidence, ReplicaEvidence, ReplicationEndReason,
};
pub use life::{LifecycleStep, LifecycleTimeouts, NodeLifecycle, NodePhase, RecoveryView};
pub use liveness::{
    ProcessSuspension, SignsOfLife, SuspensionDetector, Verdict, Verdicts, WaitAfterSuspension,
};
pub use moves::*;
pub use parting::{DepartedNodeTakeover, ReplicationWaitOnStop};
pub use patience::ProgressDeadline;
pub use positions::{
    FinishedCatchUpRange, PublishArrivalVerdict, SessionCatchUpPositions, SessionCatchUpRange,
    SessionStreamPosition, StreamToCurrentOwner,
};
pub use read::{CatchUpReplyEntry, CatchUpRequest, CatchUpStreamSelection, StreamReadReply};
pub use reader::{
    CatchUpAction, CatchUpReplyEffect, CatchUpSourceNodes, MissedMessageReader, PendingCatchUpRequest,
};
pub use replica::{
    RecoveredIncarnations, ReplicaMetadata, ReplicaNumber, ReplicaSummary, ReplicaTakeoverStage, StateOnDisk,
    SupersededDiskData,
};
pub use returning::RecoveryStage;
pub use rounds::{QuestionPath, QuestionRoundPauseRange, QuestionRoundStep, RoundAnswers, Rounds};
pub use successors::UnneededRoundsByOrigin;
pub use wills::{HeldWill, WillNews, WillWatch};

/// How many successive rounds of questions to all nodes must find nothing before that counts as proof. One is not
/// enough: a session or backlog that moves during a round may appear in no answer.
pub const EMPTY_QUESTION_ROUNDS_NEEDED: u8 = 2;
