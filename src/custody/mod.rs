//! Custody: who answers for an acknowledged message, as state machines without sockets, clocks or tasks.
//!
//! The publisher's node, the *origin*, answers for a message until it has a receipt. It keeps a *stream* for each other
//! node. A session that needs more of a stream reads on from its position. Two laws hold for all of it:
//!
//! 1. A clock may start a retry or make another copy. It never ends data, and never restarts work that makes progress.
//!    Nor does the size of a table. The exceptions are expiry, the week and the budgets.
//! 2. An acknowledged message leaves a place by [one function](crate::backlog::Blocks::note_exit), which announces a loss.
//!
//! `handle_*` takes input, and `poll_*` gives output. Each machine asserts its invariants.
//!
//! | part | belongs to | decides |
//! |---|---|---|
//! | [`Positions`] | a session | in which streams it is behind, and which publishes it takes |
//! | [`Reader`] | a node, for each origin | whom it asks for which sessions, and when |
//! | [`Floors`] | a node | what origins have to keep of their streams to it |
//! | [`Successors`] | a node | when no session anywhere needs a stream, and when all heirs of one are known |
//! | [`Life`] | a start of a node | when it lets clients in, and when its earlier starts are accounted for |
//! | [`Rounds`] | a node that asks others | when it asks, whom it asks again, and when it has the [`Answers`] |
//! | [`Stopping`], [`Takeover`] | a node that stops; one that leaves or is forgotten | when it may go |
//! | [`Pulse`], [`Waking`] | a process | whether it has stood still, and when it reads from its clients again |
//! | [`Keeper`] | a node | what becomes of the copies that it has of other nodes |
//! | [`Founding`] | a node | whether it has served clients outside its cluster |
//! | [`CopyEvidence`] | a node that is lost | whether its copy had all of its state |
//! | [`Patience`] | a start or a stop | how long it waits for routes and copies |
//! | [`saver`] | a node | how far the batches of changes are written, on the keeper and on disk, and what is sent or written next |
//! | [`open_turns`] | a node | how long a delivery may wait for its subscriber's acknowledgement before it is saved |
//! | [`id_reserve`] | a session | which packet identifiers it may use without a save |
//! | [`unsettled`] | a node, for each origin | how far it may acknowledge that stream |

mod answers;
mod copy;
mod floors;
mod founding;
pub mod id_reserve;
mod keeper;
mod last_copy;
mod life;
pub mod open_turns;
mod parting;
mod patience;
mod positions;
mod read;
mod reader;
mod reader_sessions;
mod returning;
mod rounds;
pub mod saver;
mod successors;
#[cfg(test)]
mod tests;
pub mod unsettled;
mod waking;

pub use answers::{
    ClaimsAnswer, Forgotten, HeirsAnswer, Holdings, KeeperNames, LossesAnswer, NeededBlocks, NeedsAnswer,
    ReturnAnswer, StopAnswer,
};
pub use copy::{Accounted, CopyHead, CopyId, CopyStage, FoundState, KeptCopy, Outdated};
pub use floors::{Floors, Pin, PinId};
pub use founding::{Founding, LateJoin, MemberAge};
pub use keeper::{Duty, Keeper, KeeperStep, Sighting};
pub use last_copy::{CopyEnd, CopyEvidence, DiskEnd, StartEnd, StartEvidence};
pub use life::{Life, LifeStep, LifeTimes, Outlook, Phase};
pub use parting::{Stopping, Takeover};
pub use patience::Patience;
pub use positions::{NotNeeded, OwnStream, Positions, SessionPart, StreamPosition, Verdict};
pub use read::{Read, ReadEntry, ReadStream, Reply};
pub use reader::{Action, Progress, Reader, Sources, Step};
pub use returning::Settlement;
pub use rounds::{Answers, Pace, RoundStep, Rounds, Way};
pub use successors::Successors;
pub use waking::{Pulse, Standstill, Waking};

/// The rounds of questions in succession that count as evidence. A session or a run that moves during one may be in no
/// answer.
pub const QUIET_ROUNDS: u8 = 2;
