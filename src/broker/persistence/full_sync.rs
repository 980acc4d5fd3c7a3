//! Collects the whole state of a node, one part with each batch, for another node that has nothing of it yet.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use crate::broker::Broker;
use crate::broker::client::Client;
use crate::cluster::copies::CopyScope;

/// How many whole sessions are collected for one batch. Clients wait while they are collected.
const SESSIONS_MAX: usize = 1000;

/// The sessions that another node has still to get. Until it has them, it also gets their changes, which do no harm.
#[derive(Default)]
pub struct FullSync {
    left: Vec<Arc<Client>>,
}

impl FullSync {
    /// Returns whether the batches so far have everything.
    pub fn is_complete(&self) -> bool {
        self.left.is_empty()
    }

    /// Takes the sessions that go with the next batch.
    pub(super) fn take_next(&mut self) -> Vec<Arc<Client>> {
        self.left.split_off(self.left.len().saturating_sub(SESSIONS_MAX))
    }
}

impl Broker {
    /// Begins to collect this part of the state with the next batches. From now on its changes are noted, if they were
    /// not before.
    pub fn begin_full_sync(&self, scope: CopyScope) -> FullSync {
        if scope == CopyScope::Wills {
            self.storage.unsaved.notes_wills.store(true, Ordering::Relaxed);
        } else if !self.storage.unsaved.is_on() {
            self.note_unsaved();
            if let Some(cluster) = self.context.cluster.get() {
                cluster.streams.begin_storing(&BTreeMap::new());
            }
        }
        // A session that a client opens from now on is noted by itself.
        let left: Vec<_> = self.sessions.registry.clients().collect();
        for client in &left {
            self.storage.tie_to_copy(client, &mut client.lock());
        }
        if scope == CopyScope::Sessions {
            self.delayed.note_all_unsaved();
            self.storage.unsaved.positions.note_all_unsaved();
        }
        FullSync { left }
    }
}
