//! The broker's part in moving sessions between nodes: it gives snapshots out and installs them.
//!
//! A session that moves loses no message and gets none twice. `cluster::handover` decides which node owns a session and
//! carries the snapshot; this folder knows no peers.

mod message_interner;
mod moves;
mod replays;
mod snapshot;
mod stale_session;

pub(super) use message_interner::MessageInterner;
#[cfg(any(test, fuzzing))]
pub(crate) use snapshot::fuzz;
pub(super) use snapshot::{PortableRecord, PortableSession, PortableWill, subscriptions};
