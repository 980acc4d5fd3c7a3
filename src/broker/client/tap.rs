//! Reports a client's events to its traces.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use rumormq_machine::clock;
use rumormq_router::observation::trace::{Happening, OutgoingPacketTraceTap, Trace, TraceEvent, message};
use rumormq_session::SessionDeliveryOutcome;
use rumormq_session::frames::PublishFrames;
use rumormq_session::outbox::Outbox;

use super::{Client, ClientState};

impl Client {
    /// Returns whether the client may be traced.
    #[inline]
    pub fn is_traced(&self) -> bool {
        self.traced.load(Ordering::Relaxed)
    }

    /// Attaches an operator's trace to this client, and adds a first event that describes the existing session.
    pub(crate) fn trace(&self, trace: &Arc<Trace>) {
        let mut state = self.lock();
        if !state.record.is_here() {
            return;
        }
        trace.push(clock::cluster_ms(), |_| {
            let connected = state.attachment.is_some();
            state.describe(TraceEvent::of(Happening::Found, self.id()).with("connected", connected))
        });
        self.attach_trace(&mut state, trace);
    }

    /// Attaches an operator's trace to this client, without adding an event.
    pub(crate) fn attach_trace(&self, state: &mut ClientState, trace: &Arc<Trace>) {
        let tap = OutgoingPacketTraceTap::for_open_connection(
            self.id(),
            state.session.outbound_aliases(),
            state.session.outbox().len(),
        );
        state.tap.get_or_insert_with(|| Box::new(tap)).add(trace);
        self.traced.store(true, Ordering::Relaxed);
    }

    /// Adds an event to the client's traces, if there are any.
    pub fn tell(&self, make: impl Fn(usize) -> TraceEvent) {
        if self.is_traced() {
            self.emit_trace_event(make);
        }
    }

    #[cold]
    fn emit_trace_event(&self, make: impl Fn(usize) -> TraceEvent) {
        let mut state = self.lock();
        if state.tap.as_mut().is_none_or(|tap| tap.is_over()) {
            state.tap = None;
            self.traced.store(false, Ordering::Relaxed);
        }
        state.tell(make);
    }
}

impl ClientState {
    /// Adds an event to the client's traces, if there are any.
    pub(crate) fn tell(&self, make: impl Fn(usize) -> TraceEvent) {
        if let Some(tap) = &self.tap {
            tap.tell(clock::cluster_ms(), make);
        }
    }

    /// Passes output that is about to be written to the client's traces.
    #[cold]
    pub fn trace_written(&mut self, bytes: &Outbox) {
        if self.tap.as_mut().is_some_and(|tap| tap.is_over()) {
            self.tap = None;
        }
        if let (Some(tap), Some(negotiated)) = (&mut self.tap, self.session.negotiated()) {
            tap.handle_written(&bytes.to_vec(), negotiated.version, clock::cluster_ms());
        }
    }

    /// Adds an event to the client's traces if a message for it was queued or dropped instead of sent.
    #[cold]
    pub(crate) fn trace_unsent(
        &self,
        id: &str,
        frames: &PublishFrames<'_>,
        delivered: SessionDeliveryOutcome,
    ) {
        let (event, why) = match delivered {
            SessionDeliveryOutcome::Queued => (Happening::Queued, None),
            SessionDeliveryOutcome::Dropped(reason) => (Happening::Dropped, Some(reason.label())),
            SessionDeliveryOutcome::Sent
            | SessionDeliveryOutcome::Known
            | SessionDeliveryOutcome::PassedOver => return,
        };
        self.tell(|payload_max| {
            message(event, Some(id), frames.application(), payload_max)
                .with_some("why", why)
                .with("queued", self.session.queued())
                .with("inflight", self.session.inflight())
        });
    }

    /// Adds details of the session and its connection to an event.
    pub(crate) fn describe(&self, told: TraceEvent) -> TraceEvent {
        let connection = self.record.connection.as_ref();
        told.with_some("address", connection.and_then(|connection| connection.peer))
            .with_some("listener", connection.and_then(|connection| connection.listener.as_deref()))
            .with_some("username", self.record.identity.username())
            .with("session_expiry", self.record.expiry.as_secs())
            .with("subscriptions", self.record.subscriptions.len())
            .with("queued", self.session.queued())
            .with("inflight", self.session.inflight())
    }
}
