//! Tracks which sessions have unsaved changes, and which of their output has to wait until those are saved.

use std::collections::VecDeque;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use rumormq_custody::id_reserve::{PacketIdSupply, ReservedPacketIds};
use rumormq_session::saved::SavedSessionState;
use smallvec::SmallVec;

use super::gated_output::DurabilityGate;
use super::sleepers::PackedOfflineSessions;
use super::unsaved_turn::UnsavedDeliveryBurst;
use super::{Client, ClientState};

/// If a subscriber has more unacknowledged messages than this, a publisher does not wait for its acknowledgement, and
/// the new message is saved instead.
const UNACKED_BEFORE_SAVE_MAX: u32 = 1 << 15;

/// Tracks what the disk and the keeper have of a session, and what has changed since.
pub struct SessionSaveState {
    pub number: u64,
    pub client: Weak<Client>,
    /// The broker's list of changed sessions.
    pub changed: Weak<Mutex<Vec<Arc<Client>>>>,
    pub gate: Arc<DurabilityGate>,
    pub sleepers: Arc<PackedOfflineSessions>,
    /// Whether the session is already in the broker's list of sessions to save.
    pub is_noted: bool,
    /// Whether the next save has to include the session's new messages. If not, their publishers are still
    /// unacknowledged, and only the progress of deliveries has changed.
    pub needs_messages: bool,
    /// Whether the session has unsaved changes other than messages, such as subscriptions or its will.
    pub is_record_changed: bool,
    pub messages: SavedSessionState,
    /// The number of the last replica of this node that was sent the whole session.
    pub replicated: u64,
    pub parts: StoredSessionParts,
    /// The deliveries that were sent without being saved first. `None` while the client is offline.
    pub ahead: Option<Box<UnsavedDeliveries>>,
}

/// The parts of a session that are stored.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum StoredSessionParts {
    /// Only the will is saved, because the session ends with its connection, or this node saves no sessions.
    Will,
    /// The will and the messages of shared subscriptions are saved. Those messages belong to their groups, and outlive
    /// the session.
    Jobs,
    /// The whole session is saved.
    All,
}

/// Tracks the messages that a connected client is sent before they are saved.
#[derive(Default)]
pub struct UnsavedDeliveries {
    /// The publishers' turns (bursts of deliveries) that wait for this client's acknowledgements, oldest first. Each
    /// has the [count](rumormq_session::Session::ended_and_target_deliveries) of ended deliveries at which it is complete.
    turns: VecDeque<(u32, Arc<UnsavedDeliveryBurst>)>,
    pub ids: ReservedPacketIds,
}

/// Publishers' turns (bursts of deliveries) that all subscribers have acknowledged. Confirm them after unlocking the
/// client.
pub type AcknowledgedTurns = SmallVec<Arc<UnsavedDeliveryBurst>, 4>;

impl SessionSaveState {
    /// Marks the session as changed, so that the next batch saves it.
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

    /// Like [`SessionSaveState::note`], and also makes the next batch save the new messages of all sessions.
    pub fn note_change_and_save_messages(&mut self) {
        self.note();
        if !std::mem::replace(&mut self.needs_messages, true) && self.parts != StoredSessionParts::Will {
            self.gate.request_message_save();
        }
        // The queue may have been reordered, so counting acknowledgements no longer works. The publishers wait for the
        // save instead.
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

    /// Returns the gate that holds output back until changes are saved, or `None` unless the whole session is saved.
    #[inline]
    pub fn gate(&self) -> Option<&Arc<DurabilityGate>> {
        self.save_state
            .as_ref()
            .filter(|saving| saving.parts == StoredSessionParts::All)
            .map(|saving| &saving.gate)
    }

    /// Returns the tracker of the session's saved state, if a new message has to be saved. `is_shared` says whether the
    /// message comes through a shared subscription.
    #[inline]
    pub fn save_state_for(&mut self, is_shared: bool) -> Option<&mut SessionSaveState> {
        let has_it =
            |parts| parts == StoredSessionParts::All || is_shared && parts == StoredSessionParts::Jobs;
        self.save_state.as_deref_mut().filter(|saving| has_it(saving.parts))
    }

    /// Marks the session's messages or packet identifiers as changed, and holds back the client's output until the
    /// change is saved. Returns the gate if other clients that learn of the change have to wait, too.
    pub fn note_unsaved(&mut self) -> Option<Arc<DurabilityGate>> {
        let saving = self.save_state.as_mut().filter(|saving| saving.parts == StoredSessionParts::All)?;
        saving.note_change_and_save_messages();
        if !saving.gate.is_on() {
            return None;
        }
        let (client, gate) = (saving.client.upgrade()?, saving.gate.clone());
        self.withhold(&client, &gate);
        Some(gate)
    }

    /// Like [`ClientState::note_unsaved`], for a change that at most this client learns of. Its output is already in
    /// the outbox, and waits only as far as [`ClientState::note_sent`] says.
    pub fn note_unsaved_private_change(&mut self) {
        self.note_unsaved_internal_change();
        self.note_sent();
    }

    /// Marks the session's queue for saving without holding back any output, for a change that no client learns of.
    pub fn note_unsaved_internal_change(&mut self) {
        self.save_state
            .iter_mut()
            .filter(|saving| saving.parts == StoredSessionParts::All)
            .for_each(|saving| saving.note_change_and_save_messages());
    }

    /// Marks the progress of deliveries for saving. QoS 1 messages in the outbox are sent at once if the saved session
    /// reserves their packet identifiers. QoS 2 output waits until the change is saved.
    #[inline]
    pub fn note_sent(&mut self) {
        let Some(saving) = self.save_state.as_mut().filter(|saving| saving.parts == StoredSessionParts::All)
        else {
            return;
        };
        saving.note();
        if self.session.outbox().is_empty() || !saving.gate.is_on() {
            return;
        }
        let waits = if self.session.take_qos2_progress_flag() || saving.gate.waits_for_disk() {
            true
        } else if self.session.inflight() > 0 {
            let supply = saving
                .ahead
                .get_or_insert_default()
                .ids
                .poll(self.session.next_id(), || saving.gate.last_durable_batch());
            if supply == PacketIdSupply::Low {
                saving.gate.request_save_now();
            }
            supply == PacketIdSupply::Exhausted
        } else {
            false
        };
        if waits {
            self.note_unsaved();
        }
    }

    /// Handles newly queued acknowledgements of the client's publishes: holds a PUBREC back until its packet identifier
    /// is saved.
    #[inline]
    pub fn hold_pubrec_until_saved(&mut self) {
        if self.save_state.is_some() && self.session.take_qos2_progress_flag() {
            self.note_unsaved();
        }
    }

    /// Makes the publisher of `turn` wait until this client has acknowledged its newest message, which has QoS 1.
    /// Returns `false` if that will not be soon, or the message has to be saved anyway.
    #[inline]
    pub fn await_acknowledgement(&mut self, turn: &Arc<UnsavedDeliveryBurst>) -> bool {
        let Some(saving) = &mut self.save_state else { return false };
        let (ended, newest) = self.session.ended_and_target_deliveries();
        if self.attachment.is_none()
            || saving.gate.waits_for_disk()
            || !self.session.may_save_without_new()
            || newest.wrapping_sub(ended) > UNACKED_BEFORE_SAVE_MAX
        {
            return false;
        }
        saving.note();
        let turns = &mut saving.ahead.get_or_insert_default().turns;
        match turns.back_mut() {
            Some((last, of)) if Arc::ptr_eq(of, turn) => *last = newest,
            _ => {
                while turns.pop_front_if(|(_, oldest)| oldest.is_over()).is_some() {}
                turn.expect_session_ack();
                turns.push_back((newest, turn.clone()));
            }
        }
        true
    }

    /// Returns whether any publisher waits for this client to acknowledge a message.
    #[inline]
    pub fn is_awaited(&self) -> bool {
        self.save_state
            .as_ref()
            .and_then(|saving| saving.ahead.as_ref())
            .is_some_and(|it| !it.turns.is_empty())
    }

    /// Call this after the session has handled acknowledgements. Returns the publishers' turns (bursts of deliveries)
    /// that now wait for no subscriber.
    pub fn note_acknowledged(&mut self) -> AcknowledgedTurns {
        let (mut done, (ended, _)) = (AcknowledgedTurns::new(), self.session.ended_and_target_deliveries());
        if let Some(ahead) = self.save_state.as_mut().and_then(|saving| saving.ahead.as_mut()) {
            let has_ended = |last: u32| ended.wrapping_sub(last).cast_signed() >= 0;
            while let Some((_, turn)) = ahead.turns.pop_front_if(|(last, _)| has_ended(*last)) {
                if turn.note_session_ack() {
                    done.push(turn);
                }
            }
        }
        self.note_sent();
        done
    }

    /// Notes that the client has connected. Messages that are sent with CONNACK wait until the session is stored.
    pub fn note_opened(&mut self) {
        if let Some(saving) = &mut self.save_state {
            (saving.is_record_changed, saving.ahead) = (true, None);
            saving.note_change_and_save_messages();
            if saving.gate.waits_for_disk() || self.session.inflight() > 0 {
                self.note_unsaved();
            }
        }
    }

    /// Like [`ClientState::note_record_unsaved`], for a change that no client learns of. No output waits for it.
    pub fn note_unsaved_internal_record_change(&mut self) {
        if let Some(saving) = &mut self.save_state {
            saving.is_record_changed = true;
            saving.note();
        }
        self.note_unsaved_internal_change();
    }

    /// Notes that something other than the session's messages has changed, too, and holds back the client's output
    /// until that is stored. So a SUBACK waits for its subscriptions.
    pub fn note_record_unsaved(&mut self) {
        if let Some(saving) = &mut self.save_state {
            saving.is_record_changed = true;
            saving.note();
            self.note_unsaved();
        }
    }
}
