//! Notes which sessions differ from their stored copies.

use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use super::{Client, ClientState, DurabilityGate};
use crate::session::saved::SavedMessages;

/// The link between a session and its stored copy.
pub struct StoredCopy {
    pub number: u64,
    pub client: Weak<Client>,
    /// The broker's list of changed sessions.
    pub changed: Weak<Mutex<Vec<Arc<Client>>>>,
    pub gate: Arc<DurabilityGate>,
    /// Whether the session is in `changed`.
    pub is_noted: bool,
    /// Whether something other than the session's messages has changed, too.
    pub is_record_changed: bool,
    pub messages: SavedMessages,
    /// The number of the last copy of the node's state that has got the whole session.
    pub copied: u64,
    /// Whether only the will is stored, because the session ends with its connection, or sessions are not stored.
    pub is_will_only: bool,
}

impl StoredCopy {
    fn note(&mut self) {
        if !self.is_noted
            && let Some((client, changed)) = self.client.upgrade().zip(self.changed.upgrade())
        {
            self.is_noted = true;
            changed.lock().push(client);
        }
    }
}

impl ClientState {
    /// Returns whether the session outlives its connection and is stored.
    pub fn is_stored(&self) -> bool {
        self.stored_copy.as_ref().is_some_and(|copy| !copy.is_will_only)
    }

    /// Notes that messages or packet identifiers of the session change, and holds back the client's output until the
    /// change is stored. Returns the list of waiting clients if the output of other clients that learn of the change
    /// has to wait, too.
    pub fn note_unsaved(&mut self) -> Option<Arc<DurabilityGate>> {
        let copy = self.stored_copy.as_mut().filter(|copy| !copy.is_will_only)?;
        copy.note();
        if !copy.gate.is_on() {
            return None;
        }
        let (client, gate) = (copy.client.upgrade()?, copy.gate.clone());
        self.withhold(&client, &gate);
        Some(gate)
    }

    /// Like [`ClientState::note_unsaved`], for a change that at most this client learns of. Its output is already in
    /// the outbox. A change without output may wait for the next batch.
    #[inline]
    pub fn note_answered(&mut self) {
        if let Some(copy) = &mut self.stored_copy
            && !copy.is_will_only
        {
            copy.note();
            if copy.gate.is_on() && !self.session.outbox().is_empty() {
                self.note_unsaved();
            }
        }
    }

    /// Notes a change of the queue that no client learns of.
    pub fn note_stored_form(&mut self) {
        self.stored_copy.iter_mut().filter(|copy| !copy.is_will_only).for_each(|copy| copy.note());
    }

    /// Notes that the client has connected. Messages that are sent with CONNACK wait until the session is stored.
    pub fn note_opened(&mut self) {
        if let Some(copy) = &mut self.stored_copy {
            copy.is_record_changed = true;
            copy.note();
            if copy.gate.waits_for_disk() || self.session.inflight() > 0 {
                self.note_unsaved();
            }
        }
    }

    /// Notes that something other than the session's messages has changed, too, and holds back the client's output
    /// until that is stored. So a SUBACK waits for its subscriptions.
    pub fn note_record_unsaved(&mut self) {
        if let Some(copy) = &mut self.stored_copy {
            copy.is_record_changed = true;
            copy.note();
            self.note_unsaved();
        }
    }
}
