//! Holds back output to clients until the changes that caused it are [safe](rumormq_custody::saver): written, and on the
//! keeper.
//!
//! 1. A task that changes stored state [holds back](crate::broker::client::ClientState::withhold) the output of every client
//!    that it tells about the change: SUBACK, and each packet of QoS 2. A PUBACK waits for its
//!    [turn](crate::broker::client::UnsavedDeliveryBurst) instead, and a QoS 1 message does not wait.
//! 2. The saver first sets that output aside, then collects the changes. So the batch has at least the changes that
//!    the output follows from.
//! 3. When the batch is safe, the output is sent.
//!
//! While the disk fails, nothing waits for it. Instead, [`BrokerStorage::refuses_unsavable`] refuses publishes that need the
//! disk.

use std::sync::Arc;

use rumormq_machine::clock;

use super::BrokerStorage;
use crate::broker::client::{BrokerCloseReason, Client, UnsavedDeliveryBurst};
use crate::cluster::SavedForwardPositions;

/// The most waiting clients and publishers that one task answers after a batch is saved.
const SAVE_WAITERS_RELEASED_PER_TASK: usize = 64;

/// The clients, publishers and outgoing streams whose output or acknowledgements wait until a batch of changes is
/// saved.
#[must_use]
#[derive(Default)]
pub struct SaveBatchWaiters {
    pub(super) batch: u64,
    pub(super) clients: Vec<Arc<Client>>,
    pub(super) turns: Vec<Arc<UnsavedDeliveryBurst>>,
    pub(super) streams: SavedForwardPositions,
}

impl SaveBatchWaiters {
    /// Returns whether any client or publisher waits.
    pub fn has_any(&self) -> bool {
        !self.clients.is_empty() || !self.turns.is_empty()
    }

    /// Adds the waiters of a later batch. All waiters then wait for that later batch.
    pub fn append(&mut self, mut later: SaveBatchWaiters) {
        self.clients.append(&mut later.clients);
        self.turns.append(&mut later.turns);
        (self.batch, self.streams) = (later.batch, later.streams);
    }

    /// Splits off some of the waiters for another task to release. Returns `None` if one task can release all that are
    /// left.
    pub fn split_off(&mut self) -> Option<SaveBatchWaiters> {
        (self.clients.len() + self.turns.len() > SAVE_WAITERS_RELEASED_PER_TASK).then(|| {
            let clients =
                self.clients.split_off(self.clients.len().saturating_sub(SAVE_WAITERS_RELEASED_PER_TASK));
            let turns =
                self.turns.split_off(self.turns.len() - (SAVE_WAITERS_RELEASED_PER_TASK - clients.len()));
            SaveBatchWaiters { batch: self.batch, clients, turns, ..SaveBatchWaiters::default() }
        })
    }
}

impl BrokerStorage {
    /// Assigns all held-back output to `batch`, and returns its clients. Call this before collecting the batch, so that
    /// the batch has the changes that caused the output.
    pub(super) fn assign_held_output_to_batch(&self, batch: u64) -> Vec<Arc<Client>> {
        let clients = self.gate.take_clients();
        for client in &clients {
            client.lock().assign_output_to_batch(batch);
        }
        clients
    }

    /// Sends the output that has waited for a batch.
    pub fn release_waiting(&self, SaveBatchWaiters { batch, clients, turns, streams }: SaveBatchWaiters) {
        let now = clock::now();
        turns.iter().for_each(|turn| turn.confirm(now));
        for client in clients {
            client.lock().release_output(batch);
            client.flush_uncounted(now);
            client.unthrottle();
        }
        if let Some(cluster) = self.context.cluster() {
            cluster.streams.handle_forwards_stored(&streams, now);
        }
    }

    /// Disconnects the clients whose output waits, because the disk has failed. They have not been told that anything
    /// succeeded, so they ask again on their next connection.
    pub fn disconnect_batch_waiters(&self, SaveBatchWaiters { clients, turns, .. }: SaveBatchWaiters) {
        turns.iter().for_each(|turn| turn.give_up());
        for client in clients {
            let state = client.lock();
            if let (Some(_), Some(attachment)) = (&state.gated, &state.attachment) {
                attachment.signal.close(BrokerCloseReason::DiskFailed);
            }
        }
    }
}
