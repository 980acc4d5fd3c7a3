//! Holds back output to clients until the changes behind it are on disk (`fsync = always`), or on another node
//! (`session_copies`).
//!
//! 1. A task that changes stored state [holds back](crate::broker::client::ClientState::withhold) the output of every client
//!    that it tells about the change: PUBACK to the publisher, PUBLISH to the subscriber, SUBACK.
//! 2. The writer first sets that output aside, then collects the changes, and writes them. So the batch has at least
//!    the changes that the output follows from.
//! 3. When the batch is where it has to be, the output is sent.
//!
//! While the disk fails, nothing is held back. Instead, [`Storage::refuses_unsavable`] refuses publishes that need the
//! disk.

use std::sync::Arc;

use crate::broker::Storage;
use crate::broker::client::{Client, Close};
use crate::machine::clock;

impl Storage {
    /// Sets aside the output that waits. The changes that are collected after this include those behind the output.
    pub(super) fn cover_gated(&self) -> Vec<Arc<Client>> {
        let clients = self.gate.take_clients();
        for client in &clients {
            client.lock().cover_output();
        }
        clients
    }

    /// Sends what was set aside for these clients.
    pub(super) fn release_gated(&self, clients: Vec<Arc<Client>>) {
        let now = clock::now();
        for client in clients {
            client.lock().release_output();
            client.flush_uncounted(now);
            client.unthrottle();
        }
    }

    /// Disconnects the clients whose output waits, because the disk has failed. They have not been told that anything
    /// succeeded, so they ask again on their next connection.
    pub(super) fn give_up_gated(&self, covered: Vec<Arc<Client>>) {
        self.gate.pause();
        for client in covered.into_iter().chain(self.gate.take_clients()) {
            let state = client.lock();
            if let (Some(_), Some(attachment)) = (&state.gated, &state.attachment) {
                attachment.signal.close(Close::DiskFailed);
            }
        }
    }
}
