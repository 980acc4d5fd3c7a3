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
//! | [`MessageRun`] | some hundred further messages. It says in which block each of them is, and has no bodies |
//! | block | the bodies of messages, with a name that is the same on all nodes. It never changes |
//! | [`BlockStore`] | all blocks of a node, in its data directory or else in memory, and the node's budgets |
//! | [`BacklogRemovalReason`] | why messages are removed: a receipt, an end or a loss. [`BlockStore::note_messages_removed`] takes it |
//!
//! Runs are small, so they are stored, replicated and moved with their session. Blocks travel separately: a node that
//! has a run and lacks one of its blocks fetches the block from any node that has it. This module knows nothing of
//! sessions or nodes.

mod block_ref;
mod blocks;
mod budget;
mod clock_steps;
mod entries;
mod event;
mod exit;
mod fetchers;
mod losses;
mod newest;
mod packed;
mod publish_set;
mod publishes;
mod purging;
mod queued;
mod reading;
mod retention;
mod run;
mod saved_runs;
mod sealing;
#[cfg(test)]
mod tests;
mod unknown;
mod urgent;
mod volume;

pub use block_ref::BlockRef;
pub use blocks::{BlockStore, UnusedBlock};
pub use budget::{BacklogBudget, BacklogSize, BacklogUsage, MESSAGE_RUN_BYTES, Overflow, UNLIMITED};
pub use clock_steps::{CLOCK_STEP_MIN_MS, ClockStepDetector, ClockSteps, LateDowntime};
pub use entries::{Backlog, BacklogEntry, BacklogItem, merge_entries_with_runs};
pub use event::{MessageEvent, MessageWay, NamedReceiver, Obsolescence};
pub use exit::{BacklogReceiver, BacklogRemovalReason, NoLongerOwedReason};
pub use fetchers::{BacklogLoadShare, BacklogLoaderCount};
pub use losses::{LossReason, LossReport, LossReportEntry, Losses, ReceiverLoss, UnclearedLosses};
pub use newest::{LatestOnlyMessage, LatestOnlyTopics, NewestMessages};
pub use packed::PackedBacklog;
pub use publish_set::PublishSet;
pub use publishes::CountedPublishIds;
pub use reading::LoadedMessageRun;
pub use retention::{FormerRetentionLimits, Retention, RetentionConfigTable};
pub use run::{EncodedDelivery, MessageRun, MessageStub};
pub use saved_runs::{MessageRunChanges, SavedMessageRuns};
pub use sealing::SharedBlockBuilder;
pub use unknown::{UnknownLoss, UnknownLosses};
pub use volume::DiskSpace;
