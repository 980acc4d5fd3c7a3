//! Messages of shared subscriptions that wait until a member can be reached.

use std::collections::HashMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::entries::{for_each, read_number, write};
use super::{Clocks, Unsaved};
use crate::broker::Storage;
use crate::cluster::Cluster;
use crate::cluster::shared::SharedMessage;
use crate::message::Message;
use crate::store::{Changes, StateFile, StoreError, Table};
use crate::topic::SubscriptionFilter;

/// A [`SavedShare`] by number.
const SHARES: Table = Table("shares");

#[derive(Serialize, Deserialize)]
struct SavedShare {
    /// The number of the message in [`MESSAGES`](super::sessions::MESSAGES).
    message: u64,
    share: String,
    /// The key for the strategies that choose a member by hash.
    key: u64,
}

impl Unsaved {
    pub(super) fn take_shares(&self, cluster: &Cluster, changes: &mut Changes, clocks: Clocks) {
        cluster.shared.save_waiting_shares(|number, waiting| {
            self.begin(1);
            let saved = waiting.map(|SharedMessage { message, share, key, .. }| {
                let message = self.sessions.put_message(changes, message, false, clocks);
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
            let share = SubscriptionFilter::parse(&saved.share).ok()?;
            // A message is deleted before the entry, so it may be missing.
            let message = messages.get(&saved.message).cloned();
            let message = message.map(|message| SharedMessage::new(message, Arc::new(share), saved.key));
            waiting.push((read_number(number)?, message));
            Some(())
        })?;
        cluster.shared.restore_waiting_shares(waiting, clocks.now);
        Ok(())
    }
}
