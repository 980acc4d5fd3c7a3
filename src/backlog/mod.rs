//! Backlogs: numbered messages that wait, of which only a few are in memory.
//!
//! For example, node A queues a million publishes to `farm/pump` for the offline client `pump`. It *seals* them: their
//! bodies go into blocks on disk, and only small runs stay in memory. When `pump` connects, A loads one run after
//! another.
//!
//! | type | what it is |
//! |---|---|
//! | [`Backlog`] | the messages for one session, shared subscription or node, in the order of their numbers |
//! | loose entry | a message of a backlog that is in memory: the next ones to be sent, and the newest |
//! | [`Run`] | some hundred further messages. It says in which block each of them is, and has no bodies |
//! | block | the bodies of messages, with a name that is the same on all nodes. It never changes |
//! | [`Blocks`] | all blocks of a node, in its data directory or else in memory, and the node's budgets |
//! | [`Exit`] | why messages are removed: a receipt, an end or a loss. [`Blocks::note_exit`] takes it |
//!
//! Runs are small, so they are stored, replicated and moved with their session. Blocks travel separately: a node that
//! has a run and lacks one of its blocks fetches the block from any node that has it. This module knows nothing of
//! sessions or nodes.

mod block_ref;
mod blocks;
mod budget;
mod clock_steps;
mod entries;
mod exit;
mod fetchers;
mod losses;
mod packed;
mod publish_set;
mod publishes;
mod purging;
mod reading;
mod retention;
mod run;
mod saved_runs;
mod sealing;
#[cfg(test)]
mod tests;
mod volume;

pub use block_ref::BlockRef;
pub use blocks::{Blocks, UnusedBlock};
pub use budget::{BacklogBudget, BacklogSize, Overflow, UNLIMITED, Usage};
pub use clock_steps::{ClockSteps, ClockWatch};
pub use entries::{Backlog, BacklogEntry, BacklogItem, interleave};
pub use exit::{BacklogReceiver, EndReason, Exit, trace_name};
pub use fetchers::{Fetcher, Fetchers};
pub use losses::{LossReason, LossReport, Losses, NamedLoss, ReceiverLoss, UnseenLosses, default_at_end};
pub use packed::PackedBacklog;
pub use publish_set::PublishSet;
pub use publishes::Publishes;
pub use reading::LoadedRun;
pub use retention::{FormerLimits, KeptBy, Retention};
pub use run::{EncodedDelivery, MessageStub, Run};
pub use saved_runs::{RunChanges, SavedRuns};
pub use sealing::SharedBlock;
pub use volume::Volume;
