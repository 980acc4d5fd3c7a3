//! Adds the new messages of sleepers (packed offline sessions) to a batch in small steps, before the rest of the batch
//! is collected.
//!
//! No incoming stream delivers while a batch is collected, so a publish to a whole fleet would stall all streams.
//! Adding a message early is safe: the batch is written as a whole, and its stream positions are read later.

use std::sync::Arc;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_storage::store::StoreChanges;

use super::BrokerStorage;
use crate::broker::client::Client;

/// How many changed sessions are examined before the task yields to others.
const UNSAVED_SESSIONS_PER_YIELD: usize = 256;

impl BrokerStorage {
    /// Adds the new messages of packed offline sessions to `changes`. Pass `changes` to [`BrokerStorage::take_unsaved`] next.
    pub async fn bundle_offline_messages(&self, changes: &mut StoreChanges) {
        if self.sleepers.counts().loose_bytes == 0 {
            return;
        }
        // Let forwarded messages that are being delivered reach all their sessions, or this pass would miss those
        // sessions.
        self.context.cluster().inspect(|cluster| cluster.streams.await_deliveries());
        let (unsaved, mut passed) = (&self.unsaved.sessions, 0);
        // Bound the loop, because publishers may mark sessions as changed as fast as it handles them.
        for _ in 0..=self.sessions.registry().len() / UNSAVED_SESSIONS_PER_YIELD {
            let clocks = InstantWallConverter::read();
            for client in self.take_changed_offline_sessions(&mut passed) {
                let new = client
                    .lock_without_unpacking()
                    .err()
                    .and_then(|mut it| it.sleeper().save_new(unsaved.replica_generation()));
                if let Some((session, new)) = new {
                    self.gate.request_message_save();
                    unsaved.add_to_bundle(changes, session, new, clocks);
                } else {
                    let mut changed = unsaved.changed.lock();
                    let last = changed.len();
                    changed.push(client);
                    changed.swap(passed, last);
                    passed += 1;
                }
            }
            if unsaved.len() < passed + UNSAVED_SESSIONS_PER_YIELD {
                return;
            }
            tokio::task::yield_now().await;
        }
    }

    /// Takes up to `UNSAVED_SESSIONS_PER_YIELD` packed offline sessions from the list of changed sessions. `passed` counts the sessions at
    /// the front of the list that are left for the ordinary collection.
    fn take_changed_offline_sessions(&self, passed: &mut usize) -> Vec<Arc<Client>> {
        let (mut changed, mut sleepers) = (self.unsaved.sessions.changed.lock(), Vec::new());
        debug_assert!(*passed <= changed.len(), "skipped sessions have left the list of changed ones");
        for _ in 0..UNSAVED_SESSIONS_PER_YIELD.min(changed.len() - *passed) {
            match changed[*passed].is_packed_offline() {
                true => sleepers.push(changed.swap_remove(*passed)),
                false => *passed += 1,
            }
        }
        self.unsaved.count_as_being_written(sleepers.len());
        sleepers
    }
}
