//! Clients as operators see them, and ways to disconnect them.

use std::sync::Arc;
use std::time::Duration;

use super::record::ConnectionRecord;
use crate::backlog::EndReason;
use crate::broker::batch::Batch;
use crate::broker::client::{Client, Close};
use crate::broker::{Broker, Sessions};
use crate::machine::clock;
use crate::router::MatchOptions;
use crate::topic::SubscriptionFilter;

/// The state of a client's session at one moment.
#[derive(Clone, Debug)]
pub struct ClientSummary {
    /// The client identifier.
    pub id: String,
    /// The user name with which the client has authenticated.
    pub username: Option<String>,
    /// Whether a connection is open.
    pub connected: bool,
    /// The current connection, or the last one. `None` if the session came from another node and has had no connection
    /// here.
    pub connection: Option<ConnectionRecord>,
    /// How long the session outlives its connection.
    pub expiry: Duration,
    /// Number of subscriptions.
    pub subscriptions: usize,
    /// Number of messages that were sent to the client and not acknowledged.
    pub inflight: usize,
    /// Number of messages that wait for the client.
    pub queued: usize,
    /// Number of publishes of the client that are not acknowledged yet.
    pub unacknowledged: usize,
    /// Whether a will is published if the connection is lost.
    pub has_will: bool,
}

/// The treatment of the session when an operator disconnects its client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Kick {
    /// The session ends.
    Session,
    /// The session stays, as after any other loss of the connection.
    Connection,
}

impl Sessions {
    /// Returns all clients with a session on this node, in no order.
    pub fn clients(&self) -> impl Iterator<Item = Arc<Client>> {
        self.registry.clients()
    }

    /// Returns the clients whose sessions do not sleep, in no order.
    pub fn awake(&self) -> impl Iterator<Item = Arc<Client>> {
        self.registry.awake()
    }

    /// Returns the client with this identifier.
    pub fn find(&self, id: &str) -> Option<Arc<Client>> {
        self.registry.find(id)
    }

    /// Returns the client with this identifier, if it has a session on this node.
    pub fn client(&self, id: &str) -> Option<Arc<Client>> {
        self.registry.find(id)
    }
}

impl Broker {
    /// Ends the connection of a client, and its session if requested. The will is published. Returns `false` if there
    /// is no such session, or no connection to end.
    pub fn kick(&self, id: &str, kick: Kick) -> bool {
        let Some(client) = self.sessions.registry.find(id) else { return false };
        let mut state = client.lock();
        if !state.record.is_here() {
            return false;
        }
        match kick {
            Kick::Connection => match &state.attachment {
                None => return false,
                Some(attachment) => attachment.signal.close(Close::Kicked { between_frames: true }),
            },
            Kick::Session => {
                let mut batch = Batch::new(clock::now());
                state.kick();
                self.note_session_end(&client, &state, EndReason::Discarded);
                self.end_session(&client, state, &mut batch);
                batch.flush();
                batch.report(&self.context.metrics);
            }
        }
        tracing::info!(client = id, ?kick, "an operator has kicked a client");
        true
    }
}

impl Client {
    /// Returns the state of the client's session, or `None` if the session has ended or moved to another node.
    pub fn summary(&self) -> Option<ClientSummary> {
        let state = self.lock();
        let record = &state.record;
        record.is_here().then(|| ClientSummary {
            id: self.id().to_owned(),
            username: record.identity.username().map(str::to_owned),
            connected: state.attachment.is_some(),
            connection: record.connection.as_deref().cloned(),
            expiry: record.expiry,
            subscriptions: record.subscriptions.len(),
            inflight: state.session.inflight(),
            queued: state.session.queued(),
            unacknowledged: state.session.unacknowledged(),
            has_will: record.will.is_some(),
        })
    }

    /// Calls `visit` with each subscription, in no order. The client's lock is held meanwhile, so `visit` should filter
    /// before it copies.
    pub fn for_each_subscription(&self, mut visit: impl FnMut(&SubscriptionFilter, &MatchOptions)) {
        let state = self.lock();
        if state.record.is_here() {
            state.record.subscriptions.iter().for_each(|(filter, subscription)| visit(filter, subscription));
        }
    }
}
