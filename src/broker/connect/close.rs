//! Closes connections, and decides what happens to their sessions and wills.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_machine::clock;
use rumormq_router::observation::trace::{Happening, TraceEvent};

use super::ClientConnector;
use crate::broker::client::{Client, ClientGuard};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::record::PendingWill;

/// The way in which a connection ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConnectionEnding {
    /// Whether the will is published: the client sent no DISCONNECT, or one that asks for it (0x04).
    pub publish_will: bool,
    /// The Session Expiry Interval in the DISCONNECT.
    pub expiry_secs: Option<u32>,
    /// The cause for operators who watch clients connect and disconnect.
    pub cause: &'static str,
}

impl ConnectionEnding {
    /// The cause if the client has missed its Keep Alive.
    pub const KEEP_ALIVE: &str = "keepalive_timeout";
}

impl ClientConnector {
    /// Handles the end of a connection. `ending` says whether it was a failure, and whether a DISCONNECT changed the
    /// Session Expiry Interval.
    pub fn disconnect(
        &self,
        client: &Arc<Client>,
        epoch: u64,
        ending: ConnectionEnding,
        batch: &mut FlushAndMetricsBatch,
    ) {
        self.context.metrics.connections.dec();
        let mut state = client.lock();
        batch.count_written(&state.take_written());
        let identity = state.record.identity.clone();
        if ending.cause == ConnectionEnding::KEEP_ALIVE && state.session.sent().any(|it| it.is_leased()) {
            self.shares.queues.note_keep_alive_missed(client, epoch);
        }
        let is_former = state.epoch != epoch;
        let connection = state.record.end_of(epoch);
        let cause = if is_former && ending.cause != "kicked" { "takenover" } else { ending.cause };
        state.tell(|_| TraceEvent::of(Happening::Disconnected, client.id()).with("cause", cause));
        if is_former {
            drop(state);
        } else if self.end_connection(client, state, ending, batch) {
            self.shares.reassign_after_close(client, batch);
        }
        self.permissions.update_user_connection_count(client.id());
        self.system.announce_disconnected(client.id(), &identity, connection, cause, batch);
    }

    /// Handles the end of the client's current connection. `state` is the client's locked state. Returns whether the
    /// session stays.
    fn end_connection(
        &self,
        client: &Arc<Client>,
        mut state: ClientGuard<'_>,
        ending: ConnectionEnding,
        batch: &mut FlushAndMetricsBatch,
    ) -> bool {
        state.note_heard();
        if state.record.timers.token.is_some() {
            self.sessions.cancel_timer(state.record.timers.allocate().token.take());
        }
        state.attachment = None;
        state.gated = None;
        state.session.handle_disconnected();
        if let Some(connection) = &mut state.record.connection {
            connection.since_ms = clock::cluster_ms();
        }
        if !ending.publish_will {
            state.record.will = None; // [MQTT-3.14.4-3]
        }
        if let Some(secs) = ending.expiry_secs {
            state.record.expiry =
                self.context.limits().max_session_expiry.min(Duration::from_secs(secs.into()));
        }
        if state.record.expiry.is_zero() {
            self.endings.note_closed_session(client, &state, !ending.publish_will);
            self.endings.end_session(client, state, batch);
            return false;
        }
        state.record.identity.note_connection_ended(client.own_id());
        let now: Instant = batch.now;
        self.sessions.set_expiry_timer(client, &mut state, now);
        let delay = state.record.will.as_ref().map(|will| will.delay.min(state.record.expiry));
        match delay {
            None => {}
            Some(delay) if delay.is_zero() => {
                let will: Option<Box<PendingWill>> = state.record.will.take();
                drop(state);
                if let Some(will) = will {
                    self.publishing.publish_will(client, *will, batch);
                }
            }
            Some(delay) => {
                self.sessions.set_will_timer(client, &mut state, now + delay);
            }
        }
        true
    }
}
