//! The sessions of this node: the table of clients, their records, and their ends.
//!
//! A client identifier has at most one session here, and a session without a connection has a timer for its end. The
//! folder does not know where sessions are stored or where they move.

mod bridge_sessions;
mod expiry;
mod lineage;
mod packed_record;
mod record;
mod registry;
mod summary;
mod timers;

use std::sync::{Arc, Weak};
use std::time::Instant;

use parking_lot::Mutex;
use tokio::sync::futures::Notified;

use super::client::{Client, Close};
use super::context::BrokerContext;
use super::persistence::OrphanedWills;
#[cfg(test)]
pub(super) use expiry::DEPARTING;
pub(super) use lineage::{Ancestry, ForkNotes, Fresh, Lineage};
pub(super) use packed_record::PackedRecord;
pub use record::ConnectionRecord;
pub(super) use record::{PendingWill, SessionRecord, granted};
pub(super) use registry::Registry;
pub use summary::{ClientSummary, Kick};
use timers::Timers;
pub(super) use timers::{Due, TimerKey};

/// All sessions of this node.
pub struct Sessions {
    pub(super) context: Arc<BrokerContext>,
    pub(super) registry: Arc<Registry>,
    /// The timers of sessions without a connection. This lock is taken under a client's lock, never the other way
    /// round.
    timers: Mutex<Timers<Weak<Client>>>,
    /// Wills of clients whose connections ended with their node.
    pub(super) orphaned_wills: OrphanedWills,
    /// The sessions that have gone on from copies.
    adopted: Mutex<Vec<Weak<Client>>>,
}

impl Sessions {
    pub(super) fn new(context: Arc<BrokerContext>) -> Sessions {
        Sessions {
            context,
            registry: Arc::default(),
            timers: Mutex::default(),
            orphaned_wills: OrphanedWills::default(),
            adopted: Mutex::default(),
        }
    }

    /// Waits until this node gets a session although it had none.
    pub fn first_session(&self) -> Notified<'_> {
        self.registry.first_client()
    }

    /// Notes that a session goes on from the copy of a lost node.
    pub(super) fn note_adopted(&self, client: &Arc<Client>) {
        self.adopted.lock().push(Arc::downgrade(client));
    }

    /// Returns the sessions that have gone on from copies since the last call.
    pub fn take_adopted(&self) -> Vec<Weak<Client>> {
        std::mem::take(&mut self.adopted.lock())
    }

    /// Returns whether the timer of any session is due at this time.
    pub(super) fn has_due_timer(&self, at: Instant) -> bool {
        self.timers.lock().has_due(at)
    }

    /// Closes all connections, because the node stops.
    pub fn close_all(&self, why: Close) {
        for client in self.registry.awake() {
            if let Some(attachment) = &client.lock().attachment {
                attachment.signal.close(why);
            }
        }
    }
}
