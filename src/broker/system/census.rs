//! Current numbers of sessions, subscriptions and messages.

use std::sync::Arc;

use rumormq_router::Router;

use crate::broker::auth::ClientAccessControl;
use crate::broker::client::Subscriber;
use crate::broker::context::BrokerContext;
use crate::broker::delayed::DelayedMessages;
use crate::broker::persistence::BrokerStorage;
use crate::broker::retained::RetainedMessages;
use crate::broker::sessions::Sessions;

/// Current numbers of sessions, subscriptions and messages.
#[derive(Clone, Copy, Debug, Default)]
pub struct BrokerGauges {
    /// Sessions with a connection.
    pub connected: usize,
    /// Sessions without a connection.
    pub disconnected: usize,
    /// Subscriptions of all sessions.
    pub subscriptions: usize,
    /// Messages that were sent and not acknowledged.
    pub inflight: usize,
    /// Messages that wait for their client.
    pub queued: usize,
    /// Groups of shared subscriptions with members on any node.
    pub shared_groups: usize,
    /// Bans of clients, users and addresses.
    pub bans: usize,
    /// Retained messages.
    pub retained_messages: usize,
    /// Bytes of the retained messages.
    pub retained_bytes: usize,
    /// Delayed publishes that wait.
    pub delayed: usize,
    /// Sessions and messages whose last change is not on disk yet.
    pub unsaved: usize,
    /// Nodes that have the sessions of this one, itself included.
    pub session_copies: usize,
}

/// Counts the broker's current sessions, subscriptions and messages.
pub struct BrokerGaugeCollector {
    context: Arc<BrokerContext>,
    router: Arc<Router<Subscriber>>,
    sessions: Arc<Sessions>,
    permissions: Arc<ClientAccessControl>,
    retained: Arc<RetainedMessages>,
    delayed: Arc<DelayedMessages>,
    storage: Arc<BrokerStorage>,
}

impl BrokerGaugeCollector {
    pub(crate) fn new(
        context: Arc<BrokerContext>,
        router: Arc<Router<Subscriber>>,
        sessions: Arc<Sessions>,
        permissions: Arc<ClientAccessControl>,
        retained: Arc<RetainedMessages>,
        delayed: Arc<DelayedMessages>,
        storage: Arc<BrokerStorage>,
    ) -> BrokerGaugeCollector {
        BrokerGaugeCollector { context, router, sessions, permissions, retained, delayed, storage }
    }

    /// Returns the current numbers. It locks every session except the compacted offline ones, so avoid it on hot paths.
    pub fn take(&self) -> BrokerGauges {
        let cluster = self.context.cluster().filter(|cluster| !cluster.replicas.has_declined_blocks());
        let replica = cluster.and_then(|cluster| cluster.replicas.replica_holder_of(&cluster.context.me()));
        let mut census = BrokerGauges {
            shared_groups: self.router.group_count(),
            bans: self.permissions.tables.ban_count(),
            retained_messages: self.retained.len(),
            retained_bytes: self.retained.bytes(),
            delayed: self.delayed.len(),
            unsaved: self.storage.unsaved(),
            session_copies: 1 + usize::from(replica.is_some()),
            ..BrokerGauges::default()
        };
        let sleeping = self.storage.sleepers.counts();
        (census.subscriptions, census.queued) = (sleeping.subscriptions, sleeping.queued);
        for client in self.sessions.awake() {
            let state = client.lock();
            census.connected += usize::from(state.attachment.is_some());
            census.subscriptions += state.record.subscriptions.len();
            census.inflight += state.session.inflight();
            census.queued += state.session.queued();
        }
        census.disconnected = self.sessions.registry().len().saturating_sub(census.connected);
        census
    }
}
