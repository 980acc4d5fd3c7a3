//! Notes which sessions differ from their stored copies, and which of their output has to wait for that.

use std::collections::VecDeque;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use smallvec::SmallVec;

use super::gated_output::DurabilityGate;
use super::sleepers::Sleepers;
use super::unsaved_turn::UnsavedTurn;
use super::{Client, ClientState};
use crate::custody::id_reserve::{IdReserve, IdSupply};
use crate::session::saved::SavedMessages;

/// A client that has more messages to acknowledge than this will not have a new one soon.
const AHEAD_MAX: u32 = 1 << 15;

/// The link between a session and its stored copy.
pub struct StoredCopy {
    pub number: u64,
    pub client: Weak<Client>,
    /// The broker's list of changed sessions.
    pub changed: Weak<Mutex<Vec<Arc<Client>>>>,
    pub gate: Arc<DurabilityGate>,
    pub sleepers: Arc<Sleepers>,
    /// Whether the session is in `changed`.
    pub is_noted: bool,
    /// Whether the next save has to have the new messages. Otherwise their publishers still wait, and nothing else has
    /// changed but the progress of deliveries.
    pub needs_messages: bool,
    /// Whether something other than the session's messages has changed, too.
    pub is_record_changed: bool,
    pub messages: SavedMessages,
    /// The number of the last copy of the node's state that has got the whole session.
    pub copied: u64,
    pub parts: StoredParts,
    /// `None` while the client is not connected.
    pub ahead: Option<Box<AheadOfCopy>>,
}

/// The parts of a session that are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoredParts {
    /// Its will, because the session ends with its connection, or sessions are not stored.
    Will,
    /// Its will, and its messages of shared subscriptions. These are their groups', and outlive the session.
    Jobs,
    /// All of it.
    All,
}

/// The deliveries by which a connection is ahead of its session's stored copy.
#[derive(Default)]
pub struct AheadOfCopy {
    /// The turns that wait for the client, oldest first. Each has the [count](crate::session::Session::delivery_counts)
    /// at which its last delivery has ended.
    turns: VecDeque<(u32, Arc<UnsavedTurn>)>,
    pub ids: IdReserve,
}

/// Turns whose last delivery was acknowledged. Confirm them when the client is not locked any more.
pub type AcknowledgedTurns = SmallVec<[Arc<UnsavedTurn>; 4]>;

impl StoredCopy {
    /// Notes the session for the next batch.
    #[inline]
    pub fn note(&mut self) {
        if !self.is_noted
            && let Some((client, changed)) = self.client.upgrade().zip(self.changed.upgrade())
        {
            self.is_noted = true;
            changed.lock().push(client);
            self.gate.activity.note();
        }
    }

    /// Like [`StoredCopy::note`], for a batch that has the new messages of all sessions.
    pub fn note_with_messages(&mut self) {
        self.note();
        if !std::mem::replace(&mut self.needs_messages, true) && self.parts != StoredParts::Will {
            self.gate.want_messages();
        }
        // Messages may have changed their places, so these turns wait for the batch.
        if let Some(ahead) = &mut self.ahead {
            ahead.turns.clear();
        }
    }
}

impl ClientState {
    /// Returns whether the session outlives its connection and is stored.
    pub fn is_stored(&self) -> bool {
        self.gate().is_some()
    }

    /// Returns the node's gate, if the session is stored.
    #[inline]
    pub fn gate(&self) -> Option<&Arc<DurabilityGate>> {
        self.stored_copy.as_ref().filter(|copy| copy.parts == StoredParts::All).map(|copy| &copy.gate)
    }

    /// Returns the link to the stored copy, if that has a new message of this kind.
    #[inline]
    pub fn copy_for(&mut self, is_shared: bool) -> Option<&mut StoredCopy> {
        let has_it = |parts| parts == StoredParts::All || is_shared && parts == StoredParts::Jobs;
        self.stored_copy.as_deref_mut().filter(|copy| has_it(copy.parts))
    }

    /// Notes that messages or packet identifiers of the session change, and holds back the client's output until the
    /// change is safe. Returns the list of waiting clients if the output of other clients that learn of the change
    /// has to wait, too.
    pub fn note_unsaved(&mut self) -> Option<Arc<DurabilityGate>> {
        let copy = self.stored_copy.as_mut().filter(|copy| copy.parts == StoredParts::All)?;
        copy.note_with_messages();
        if !copy.gate.is_on() {
            return None;
        }
        let (client, gate) = (copy.client.upgrade()?, copy.gate.clone());
        self.withhold(&client, &gate);
        Some(gate)
    }

    /// Like [`ClientState::note_unsaved`], for a change that at most this client learns of. Its output is already in
    /// the outbox, and waits only as far as [`ClientState::note_sent`] says.
    pub fn note_answered(&mut self) {
        self.note_stored_form();
        self.note_sent();
    }

    /// Notes a change of the queue that no client learns of.
    pub fn note_stored_form(&mut self) {
        self.stored_copy
            .iter_mut()
            .filter(|copy| copy.parts == StoredParts::All)
            .for_each(|copy| copy.note_with_messages());
    }

    /// Notes that deliveries have got on. QoS 1 messages in the outbox leave at once if their packet identifiers are
    /// reserved. Output of QoS 2 waits until the change is safe.
    #[inline]
    pub fn note_sent(&mut self) {
        let Some(copy) = self.stored_copy.as_mut().filter(|copy| copy.parts == StoredParts::All) else {
            return;
        };
        copy.note();
        if self.session.outbox().is_empty() || !copy.gate.is_on() {
            return;
        }
        let waits = if self.session.take_exactly_once() || copy.gate.waits_for_disk() {
            true
        } else if self.session.inflight() > 0 {
            let supply =
                copy.ahead.get_or_insert_default().ids.poll(self.session.next_id(), || copy.gate.safe());
            if supply == IdSupply::Low {
                copy.gate.wake_writer();
            }
            supply == IdSupply::Exhausted
        } else {
            false
        };
        if waits {
            self.note_unsaved();
        }
    }

    /// Notes that publishes of the client are confirmed. A PUBREC waits until its packet identifier is safe.
    #[inline]
    pub fn note_confirmed(&mut self) {
        if self.stored_copy.is_some() && self.session.take_exactly_once() {
            self.note_unsaved();
        }
    }

    /// Lets a turn wait until the client has acknowledged its newest message, which has QoS 1. Returns `false` if that
    /// will not be soon, or the message has to be saved anyway.
    #[inline]
    pub fn await_acknowledgement(&mut self, turn: &Arc<UnsavedTurn>) -> bool {
        let Some(copy) = &mut self.stored_copy else { return false };
        let (ended, newest) = self.session.delivery_counts();
        if self.attachment.is_none()
            || copy.gate.waits_for_disk()
            || !self.session.may_save_without_new()
            || newest.wrapping_sub(ended) > AHEAD_MAX
        {
            return false;
        }
        copy.note();
        let turns = &mut copy.ahead.get_or_insert_default().turns;
        match turns.back_mut() {
            Some((last, of)) if Arc::ptr_eq(of, turn) => *last = newest,
            _ => {
                while turns.pop_front_if(|(_, oldest)| oldest.is_over()).is_some() {}
                turn.open_one();
                turns.push_back((newest, turn.clone()));
            }
        }
        true
    }

    /// Returns whether turns wait for the client's acknowledgements.
    #[inline]
    pub fn is_awaited(&self) -> bool {
        self.stored_copy.as_ref().and_then(|copy| copy.ahead.as_ref()).is_some_and(|it| !it.turns.is_empty())
    }

    /// Notes that the session has handled acknowledgements of its client.
    pub fn note_acknowledged(&mut self) -> AcknowledgedTurns {
        let (mut done, (ended, _)) = (AcknowledgedTurns::new(), self.session.delivery_counts());
        if let Some(ahead) = self.stored_copy.as_mut().and_then(|copy| copy.ahead.as_mut()) {
            let has_ended = |last: u32| ended.wrapping_sub(last).cast_signed() >= 0;
            while let Some((_, turn)) = ahead.turns.pop_front_if(|(last, _)| has_ended(*last)) {
                if turn.close_one() {
                    done.push(turn);
                }
            }
        }
        self.note_sent();
        done
    }

    /// Notes that the client has connected. Messages that are sent with CONNACK wait until the session is stored.
    pub fn note_opened(&mut self) {
        if let Some(copy) = &mut self.stored_copy {
            (copy.is_record_changed, copy.ahead) = (true, None);
            copy.note_with_messages();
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
