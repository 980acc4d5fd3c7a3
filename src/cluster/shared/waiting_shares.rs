//! Messages of shared subscriptions that wait until a member can be reached. They are stored on the disk and on the
//! keeper, so that they outlive the node.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Instant;

use super::{SharedCopies, SharedMessage};
use crate::cluster::host::{Confirm, Receipt};
use crate::message::{OnDisk, Unneeded};
use crate::topic::SubscriptionFilter;

/// The waiting messages by their place in the order of publishing.
#[derive(Debug, Default)]
pub struct WaitingShares {
    messages: BTreeMap<u64, SharedMessage>,
    places: HashMap<Arc<SubscriptionFilter>, BTreeSet<u64>>,
    /// The places of messages that are not on disk. `None` if the node stores nothing.
    unsaved: Option<BTreeSet<u64>>,
    /// The highest number of a message on disk.
    last_saved: u64,
    /// Messages on disk that wait no longer.
    unneeded: Unneeded,
}

/// The place on disk of a message that is on its way to another node. It is given up when that node has the message.
#[derive(Debug)]
pub struct UntilConfirmed(#[expect(dead_code, reason = "it is only dropped")] OnDisk);

impl UntilConfirmed {
    /// Takes the place, if there is one. Returns the receipts that keep it.
    pub fn receipt(on_disk: &mut OnDisk) -> impl Fn() -> Option<Receipt> + use<> {
        let place = std::mem::take(on_disk);
        let place = place.number().map(|_| Arc::new(UntilConfirmed(place)));
        move || Some(Receipt { to: place.clone()?, slot: 0 })
    }
}

impl Confirm for UntilConfirmed {
    fn confirm(&self, _receipts: &[Receipt], _now: Instant) {}
}

impl WaitingShares {
    /// Adds a message. `place` must be free.
    pub fn insert(&mut self, place: u64, message: SharedMessage) {
        if let Some(unsaved) = &mut self.unsaved
            && message.on_disk.number().is_none()
        {
            unsaved.insert(place);
        }
        self.places.entry(message.share.clone()).or_default().insert(place);
        self.messages.insert(place, SharedMessage { waits_as: Some(place), ..message });
    }

    /// Removes the message at this place.
    pub fn remove(&mut self, place: u64) -> Option<SharedMessage> {
        let message = self.messages.remove(&place)?;
        if let Some(places) = self.places.get_mut(&message.share) {
            places.remove(&place);
            if places.is_empty() {
                self.places.remove(&message.share);
            }
        }
        Some(message)
    }

    /// Returns the place of the oldest message.
    pub fn first(&self) -> Option<u64> {
        self.messages.first_key_value().map(|(place, _)| *place)
    }

    /// Returns the place of the oldest message for this shared subscription.
    pub fn first_for(&self, share: &SubscriptionFilter) -> Option<u64> {
        self.places.get(share)?.first().copied()
    }

    /// Returns the shared subscriptions for which messages wait.
    pub fn shares(&self) -> impl Iterator<Item = &Arc<SubscriptionFilter>> {
        self.places.keys()
    }

    /// Returns the number of messages.
    pub fn count(&self) -> usize {
        self.messages.len()
    }

    /// Calls `save` with the number on disk of each message that has to be written, and of each that can be deleted.
    pub fn save(&mut self, mut save: impl FnMut(u64, Option<&SharedMessage>)) {
        for number in std::mem::take(&mut *self.unneeded.lock()) {
            save(number, None);
        }
        for place in self.unsaved.as_mut().map(std::mem::take).unwrap_or_default() {
            if let Some(message) = self.messages.get(&place) {
                let number = message.on_disk.number().unwrap_or_else(|| {
                    self.last_saved += 1;
                    message.on_disk.set(self.last_saved, &self.unneeded);
                    self.last_saved
                });
                save(number, Some(message));
            }
        }
    }

    /// Returns how many messages [`WaitingShares::save`] would report, or a few more.
    pub fn unsaved(&self) -> usize {
        self.unneeded.lock().len() + self.unsaved.as_ref().map_or(0, BTreeSet::len)
    }

    /// Notes from now on which messages are not on disk.
    pub fn begin_saving(&mut self) {
        self.unsaved.get_or_insert_default();
    }

    /// Notes that all messages are to be written again.
    fn begin_resend(&mut self) {
        self.unsaved = Some(self.messages.keys().copied().collect());
    }

    /// Returns the place on disk of a message from before a restart.
    fn restore_place(&mut self, number: u64) -> OnDisk {
        self.last_saved = self.last_saved.max(number);
        let on_disk = OnDisk::default();
        on_disk.set(number, &self.unneeded);
        on_disk
    }
}

impl SharedCopies {
    /// See [`WaitingShares::save`].
    pub fn save_waiting_shares(&self, save: impl FnMut(u64, Option<&SharedMessage>)) {
        self.table.lock().waiting.save(save);
    }

    /// See [`WaitingShares::unsaved`].
    pub fn unsaved_shares(&self) -> usize {
        self.table.lock().waiting.unsaved()
    }

    /// Saves waiting messages from now on.
    pub fn begin_saving(&self) {
        self.table.lock().waiting.begin_saving();
    }

    /// Notes that a new keeper has none of the waiting messages.
    pub fn begin_resend(&self) {
        self.table.lock().waiting.begin_resend();
    }

    /// Takes over the waiting messages of a lost node.
    pub fn adopt_waiting_shares(&self, waiting: Vec<SharedMessage>, now: Instant) {
        let group_unknown_until = Some(now + self.context.config.gossip.forget_after);
        for message in waiting {
            self.table.lock().keep(SharedMessage { group_unknown_until, ..message }, None);
        }
    }

    /// Restores the messages from before a restart, with their numbers on disk.
    pub fn restore_waiting_shares(&self, waiting: Vec<(u64, Option<SharedMessage>)>, now: Instant) {
        // The other nodes have forgotten the members by then, if those are still away.
        let group_unknown_until = Some(now + self.context.config.gossip.forget_after);
        let mut table = self.table.lock();
        for (number, message) in waiting {
            // Without a message, this deletes the number.
            let on_disk = table.waiting.restore_place(number);
            if let Some(message) = message {
                table.keep(SharedMessage { on_disk, group_unknown_until, ..message }, None);
            }
        }
    }
}
