//! Messages of shared subscriptions that wait until a member can be reached.

use std::collections::HashMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::entries::{for_each, read_number, write};
use super::{Clocks, Unsaved};
use crate::broker::{Broker, Storage};
use crate::cluster::Cluster;
use crate::cluster::shared::SharedMessage;
use crate::message::Message;
use crate::store::{Changes, StateFile, StoreError, Table};
use crate::topic::SubscriptionFilter;

/// A [`SavedShare`] by number.
pub(super) const SHARES: Table = Table("shares");

#[derive(Serialize, Deserialize)]
pub(super) struct SavedShare {
    /// The number of the message in [`MESSAGES`](super::sessions::MESSAGES).
    pub message: u64,
    share: String,
    /// The key for the strategies that choose a member by hash.
    key: u64,
}

/// The messages of a restored session that came through shared subscriptions from other nodes.
pub(super) struct RestoredShare {
    pub client: String,
    /// The number of each message in the session, with its origin.
    pub messages: Vec<(u64, u64)>,
}

impl SavedShare {
    pub fn to_shared(&self, message: Arc<Message>) -> Option<SharedMessage> {
        Some(SharedMessage::new(message, Arc::new(SubscriptionFilter::parse(&self.share).ok()?), self.key))
    }
}

impl Broker {
    /// Drops the restored messages of shared subscriptions whose origins are these. They have noticed the end of this
    /// node's last start, and have chosen other members.
    pub(super) fn drop_restored_shares(&self, origins: &[u64]) {
        for RestoredShare { client, messages } in
            std::mem::take(&mut *self.storage.unsaved.restored_shares.lock())
        {
            let Some(client) = self.sessions.registry.find(&client) else { continue };
            let numbers =
                messages.iter().filter(|(_, origin)| origins.contains(origin)).map(|(number, _)| *number);
            let mut state = client.lock();
            // After a merge, the numbers may be those of other messages.
            if state.record.lineage.ancestry.is_as_restored() {
                state.session.remove_numbers(&numbers.collect::<Vec<_>>());
                state.note_unsaved();
            }
        }
    }
}

impl Unsaved {
    pub(super) fn take_shares(&self, cluster: &Cluster, changes: &mut Changes, clocks: Clocks) {
        cluster.shared.save_waiting_shares(|number, waiting| {
            self.begin(1);
            let saved = waiting.map(|SharedMessage { message, share, key, .. }| {
                let message = self.sessions.put_message(changes, message, clocks);
                write(&SavedShare { message, share: share.to_string(), key: *key })
            });
            changes.set(SHARES, &number.to_be_bytes(), saved);
        });
    }
}

impl Storage {
    /// Restores the messages that wait for members of shared subscriptions.
    pub(super) fn restore_shares(
        &self,
        state: &StateFile,
        messages: &HashMap<u64, Arc<Message>>,
        unreadable: &mut usize,
        clocks: Clocks,
    ) -> Result<(), StoreError> {
        let Some(cluster) = self.context.cluster.get() else { return Ok(()) };
        let mut waiting = Vec::new();
        for_each(state, SHARES, unreadable, |number, saved: SavedShare| {
            // A message is deleted before the entry, so it may be missing.
            let message = messages.get(&saved.message).and_then(|message| saved.to_shared(message.clone()));
            waiting.push((read_number(number)?, message));
            Some(())
        })?;
        cluster.shared.restore_waiting_shares(waiting, clocks.now);
        Ok(())
    }
}
