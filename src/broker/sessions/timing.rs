//! Sets and cancels the timers of sessions, wills and tokens.

use std::sync::{Arc, Weak};
use std::time::Instant;

use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_machine::clock;

use super::Sessions;
use crate::broker::client::{BrokerCloseReason, Client, ClientState};
use crate::broker::record::{SessionTimerKind, TimerKey};

impl Sessions {
    /// Lets the session end when its expiry interval has passed from now.
    pub(crate) fn set_expiry_timer(&self, client: &Arc<Client>, state: &mut ClientState, now: Instant) {
        self.set_expiry_timer_at(client, state, now + state.record.expiry);
    }

    /// Lets the session end at this time.
    pub(crate) fn set_expiry_timer_at(&self, client: &Arc<Client>, state: &mut ClientState, at: Instant) {
        let timer = self.set_timer(at, SessionTimerKind::SessionExpiry, client);
        state.record.timers.allocate().expiry = Some(timer);
        state.note_record_unsaved();
    }

    /// Lets the will be published at this time.
    pub(crate) fn set_will_timer(&self, client: &Arc<Client>, state: &mut ClientState, due: Instant) {
        let timer = self.set_timer(due, SessionTimerKind::Will, client);
        state.record.timers.allocate().will = Some(timer);
        state.note_record_unsaved();
    }

    /// Drops the will of the client's last connection, because another node has published it. That means that the
    /// connection is over. If it is still open, it is closed, so that the client connects and announces itself again.
    pub(crate) fn end_will(&self, client: &Client, state: &mut ClientState) {
        self.cancel_timer(state.record.timers.if_allocated().and_then(|timers| timers.will.take()));
        if state.record.will.take().is_none() {
            return;
        }
        state.note_record_unsaved();
        if let Some(attachment) = &state.attachment {
            tracing::info!(
                client = client.id(),
                "the connection is closed, for another node has published its will"
            );
            SessionEvent::emit(client.id(), || SessionChange::ClosingForWill);
            attachment.signal.close(BrokerCloseReason::Kicked { between_frames: true });
        }
    }

    /// Sets a timer of a client.
    pub(crate) fn set_timer(&self, at: Instant, due: SessionTimerKind, client: &Arc<Client>) -> TimerKey {
        self.context.activity.note();
        self.timers.lock().set(at, due, Arc::downgrade(client))
    }

    pub(crate) fn cancel_timer(&self, timer: Option<TimerKey>) {
        self.timers.lock().cancel(timer);
    }

    pub(crate) fn cancel_timers(&self, state: &mut ClientState) {
        let Some(set) = state.record.timers.if_allocated() else { return };
        let mut timers = self.timers.lock();
        timers.cancel(set.will.take());
        timers.cancel(set.expiry.take());
        timers.cancel(set.token.take());
    }

    /// Removes and returns the earliest timer if it is due.
    pub(crate) fn pop_timer(&self, now: Instant) -> Option<(TimerKey, SessionTimerKind, Weak<Client>)> {
        self.timers.lock().pop(now)
    }

    /// Sets the timers of all tokens again, because the cluster's time was set.
    pub(in crate::broker) fn reset_token_timers(&self) {
        for client in self.awake() {
            let mut state = client.lock();
            if state.record.timers.token.is_some() {
                self.set_token_timer(&client, &mut state);
            }
        }
    }

    /// Ends the client's connection when its token expires, unless the token is renewed before. Does nothing for
    /// clients without such a token.
    pub(crate) fn set_token_timer(&self, client: &Arc<Client>, state: &mut ClientState) {
        let Some(ends_at) = state.record.identity.ends_at() else { return };
        let left = ends_at.duration_since(clock::latest_wall()).unwrap_or_default();
        // If the expiry is too far away for an `Instant`, the token gets no timer.
        let Some(due) = clock::now().checked_add(left) else { return };
        let timer = self.set_timer(due, SessionTimerKind::TokenExpiry, client);
        self.cancel_timer(state.record.timers.allocate().token.replace(timer));
    }
}
