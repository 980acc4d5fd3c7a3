//! Clients as operators see them.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_router::MatchOptions;

use super::Client;
use crate::broker::record::{ConnectionRecord, PackedSessionRecord};

/// The backlog of a connected client.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientBacklogLag {
    /// The age of the oldest message that the client has not received or not acknowledged, but not longer than it has
    /// been connected.
    pub waiting: Duration,
    /// The topic of the oldest unacknowledged message, if it is known.
    pub topic: Option<String>,
    /// Number of messages that were sent and not acknowledged.
    pub inflight: usize,
    /// Number of messages that wait.
    pub queued: usize,
    /// Number of bytes that the client's socket does not accept.
    pub outbox_bytes: usize,
}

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
            unacknowledged: state.session.owed_ack_count(),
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

    /// Returns whether the client's user name, its last address or any of its filters satisfies the respective
    /// predicate. Does not unpack an offline session.
    pub fn has_any(
        &self,
        user: impl Fn(&str) -> bool,
        address: impl Fn(SocketAddr) -> bool,
        filter: impl Fn(&TopicFilter) -> bool,
    ) -> bool {
        match self.lock_without_unpacking() {
            Ok(state) => {
                state.record.identity.username().is_some_and(user)
                    || state.record.connection.as_ref().and_then(|it| it.peer).is_some_and(address)
                    || state.record.subscriptions.keys().any(|it| filter(&it.filter))
            }
            Err(mut asleep) => {
                let (identity, record) = asleep.sleeper().record();
                let (mut filters, peer) = PackedSessionRecord::peek(record);
                identity.username().is_some_and(user)
                    || peer.is_some_and(address)
                    || filters.any(|it| filter(&it))
            }
        }
    }

    /// Returns the client's backlog, or `None` if it is not connected.
    pub fn lag(&self, now: Instant) -> Option<ClientBacklogLag> {
        let mut state = self.lock();
        if state.attachment.is_none() || state.record.ended {
            return None;
        }
        let outbox_bytes = state.session.outbox().len();
        let oldest = state.session.oldest().and_then(|message| Some((message.taken_at?, message)));
        let waiting = oldest.map(|(taken_at, _)| now.saturating_duration_since(taken_at)).unwrap_or_default();
        let blocked = state.write_blocked_for(now).filter(|_| outbox_bytes > 0).unwrap_or_default();
        Some(ClientBacklogLag {
            waiting: waiting.min(state.record.connected_for()).max(blocked),
            topic: oldest.map(|(_, message)| message.topic().to_owned()),
            inflight: state.session.inflight(),
            queued: state.session.queued(),
            outbox_bytes,
        })
    }
}
