//! Collects the whole state of this node for a new keeper, one part with each batch of changes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::BrokerStorage;
use crate::broker::client::Client;
use crate::cluster::custody::replicas::ReplicaScope;

/// How many whole sessions are collected for one batch. Clients wait while they are collected.
const FULL_SYNC_SESSIONS_PER_BATCH: usize = 1000;

/// The part of this node's state that a new keeper has still to get. A session that changes meanwhile is sent at once,
/// as a whole.
#[derive(Default)]
pub struct ReplicaFullSync {
    left: Vec<Arc<Client>>,
    /// Whether the keeper has still to get some of the messages that wait here for other nodes.
    has_forwards: bool,
    /// Whether the keeper also gets the replicas of other nodes that this node passes on.
    passes_on: bool,
    /// Whether all sessions are also written to the disk again, not only sent to the keeper.
    rewrites: bool,
}

impl ReplicaFullSync {
    /// Returns whether the batches so far have all of this node's own state.
    pub fn is_complete(&self) -> bool {
        self.left.is_empty() && !self.has_forwards
    }

    /// Returns the number of sessions that are left.
    pub fn sessions(&self) -> usize {
        self.left.len()
    }

    /// Makes the full sync also rewrite the sessions that the disk has already.
    pub fn with_disk(self) -> ReplicaFullSync {
        ReplicaFullSync { rewrites: true, ..self }
    }

    pub(super) fn rewrites(&self) -> bool {
        self.rewrites
    }

    pub(super) fn passes_on(&self) -> bool {
        self.passes_on
    }

    /// Calls `resend` if the keeper still lacks messages that wait for other nodes. `resend` returns whether more are
    /// left.
    pub(super) fn resend_forwards(&mut self, resend: impl FnOnce() -> bool) {
        self.has_forwards = self.has_forwards && resend();
    }

    /// Takes the sessions that go with the next batch.
    pub(super) fn take_next(&mut self) -> Vec<Arc<Client>> {
        self.left.split_off(self.left.len().saturating_sub(FULL_SYNC_SESSIONS_PER_BATCH))
    }
}

impl BrokerStorage {
    /// Begins to send all state within `scope` to a new keeper, spread over the next batches. Turns on change tracking
    /// for that scope if it was off.
    pub fn begin_full_sync(&self, scope: ReplicaScope) -> ReplicaFullSync {
        if scope == ReplicaScope::Wills {
            self.unsaved.notes_wills.store(true, Ordering::Relaxed);
        } else if !self.unsaved.is_tracking_enabled() {
            self.note_unsaved();
            if let Some(cluster) = self.context.cluster() {
                cluster.streams.begin_storing(&BTreeMap::new());
            }
        }
        self.unsaved.sessions.begin_sync();
        self.unsaved.batches.begin_resend();
        // A session that opens after this listing marks itself as changed, so the keeper gets it, too.
        let left: Vec<_> = self.sessions.clients().collect();
        for client in left.iter().filter(|client| !client.is_packed_offline()) {
            self.track_for_saving(client, &mut client.lock());
        }
        if scope == ReplicaScope::Sessions {
            self.delayed.note_all_unsaved();
            self.unsaved.positions.note_all_unsaved();
            self.replicas.begin_resend();
            if let Some(cluster) = self.context.cluster() {
                cluster.streams.begin_resend();
                cluster.shared.begin_resend();
            }
        }
        ReplicaFullSync {
            left,
            has_forwards: scope == ReplicaScope::Sessions,
            passes_on: true,
            rewrites: false,
        }
    }
}
