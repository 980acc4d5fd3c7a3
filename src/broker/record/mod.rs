//! The broker's data of one session beside the protocol state, and the forms in which it is packed, stored and moved.
//!
//! For example, client `pump-7` subscribes to `cmd/7` on node A, which adds the filter to its `SessionRecord`. When the
//! client reconnects to node B, the record moves there inside a `SessionSnapshot`.
//!
//! The folder has no locks, and knows no other sessions.

mod image;
mod lineage;
mod losses;
mod owed_retained;
mod packed_record;
mod portable_record;
mod readings;
mod session_record;
mod timers;

pub use image::{SessionSnapshot, SessionSnapshotHeader, WillSnapshot};
pub use lineage::{SessionMergeLog, SessionMergeMetadata, SessionRecoveryPoint};
pub use losses::log_client_message_loss;
pub use owed_retained::{PendingRetainedDeliveries, RetainedCorrection, RetainedCursor};
pub use packed_record::PackedSessionRecord;
pub use portable_record::SessionRecordSnapshot;
pub use readings::{ReplayProgress, SessionReplays};
pub(super) use session_record::protocol;
pub use session_record::{ConnectionRecord, PendingWill, SessionRecord};
pub use timers::{SessionTimerKind, TimerKey, Timers};

#[cfg(any(test, fuzzing))]
pub(crate) use image::fuzz;
