//! Implements the traits through which the cluster calls the broker. Each call goes on to the part that does the work.
//!
//! For example, the client `pump` subscribes to `farm/pump` on node B. When that route reaches node A, A's cluster
//! calls `insert_routes`, which adds it to A's router.

mod readers;
mod replicas;

use std::sync::{Arc, Weak};
use std::time::Instant;

use rumormq_access::SessionUser;
use rumormq_gossip::{Entry, IncarnationId, Stamp};
use rumormq_mqtt::message::{DeliveryTokenOrigin, JobLeaseId, SharedDeliveryOutcome};
use rumormq_mqtt::topic::{SubscriptionFilter, Topic, TopicFilter};
use rumormq_router::{GroupMemberCount, PeerGroupMembers, PeerIndex};
use rumormq_wire::GroupRebalanceMessage;

use crate::broker::Broker;
use crate::broker::client::Handled;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::publish::ForwardedPublishReceiver;
use crate::cluster::host::{
    ArrivingSessionHandle, ClaimPurpose, ClientSessionAwareness, DepartingSessionHandle, ForwardHost,
    HybridTime, InboundForwardHandler, MalformedSession, MergedSessionPart, ReplicatedDataHost,
    RetainedSource, RouteHost, SessionHost, SharedMessage, WhenStored,
};

/// The cluster's handle to the broker. The reference is weak, so that the cluster does not keep the broker alive.
pub struct ClusterHost(pub Weak<Broker>);

impl RouteHost for ClusterHost {
    fn insert_routes(&self, filters: &[TopicFilter], peer: PeerIndex) {
        if let Some(broker) = self.0.upgrade() {
            broker.router.insert_routes(filters, peer);
        }
    }

    fn remove_route(&self, filter: &TopicFilter, peer: PeerIndex) {
        if let Some(broker) = self.0.upgrade() {
            broker.router.remove_route(filter, peer);
        }
    }

    fn set_peer_members(&self, share: &SubscriptionFilter, members: PeerGroupMembers) {
        if let Some(broker) = self.0.upgrade() {
            broker.shares.set_peer_members(share, members);
            broker.context.cluster().inspect(|cluster| cluster.streams.note_remote_shared_group(share));
            broker.storage.note_remote_members_changed(share);
        }
    }

    fn remove_peer_members(&self, share: &SubscriptionFilter, peer: PeerIndex) {
        if let (Some(broker), Some(name)) = (self.0.upgrade(), &share.share) {
            broker.router.remove_peer_members(name, &share.filter, peer);
            broker.storage.note_remote_members_changed(share);
        }
    }

    fn is_routed(&self, topic: &str, peer: PeerIndex) -> bool {
        let matched = self
            .0
            .upgrade()
            .zip(Topic::new(topic).ok())
            .map(|(broker, topic)| broker.router.matches(topic, None));
        matched.is_none_or(|matched| matched.peers.iter().any(|other| other == peer))
    }

    fn local_group_members(&self, share: &SubscriptionFilter) -> GroupMemberCount {
        let group = self.0.upgrade().and_then(|broker| broker.shares.group(share));
        group.map(|group| group.members()).unwrap_or_default()
    }
}

impl ReplicatedDataHost for ClusterHost {
    fn show_retained(&self, entry: &Entry, source: RetainedSource, time: HybridTime) {
        if let Some(broker) = self.0.upgrade() {
            broker.retained.show(entry, source, time);
            broker.storage.note_retained(entry);
        }
    }

    fn handle_retained_removed(&self, key: &[u8], stamp: Option<Stamp>) {
        if let Some(broker) = self.0.upgrade() {
            broker.retained.hide(key, stamp);
            broker.storage.note_retained_cleared(key, stamp);
        }
    }

    fn handle_access_entry(&self, entry: &Entry) {
        if let Some(broker) = self.0.upgrade() {
            broker.tables.handle_entry(entry.key(), Some((entry.value().unwrap_or_default(), entry.stamp())));
            broker.storage.note_access_entry_changed(entry.key(), Some(entry));
        }
    }

    fn handle_access_removed(&self, key: &[u8]) {
        if let Some(broker) = self.0.upgrade() {
            broker.tables.handle_entry(key, None);
            broker.storage.note_access_entry_changed(key, None);
        }
    }

    fn handle_exclusive_lost(&self, filter: TopicFilter) {
        if let Some(broker) = self.0.upgrade() {
            broker.routing.handle_exclusive_lost(filter);
        }
    }
}

impl ForwardHost for ClusterHost {
    fn open_inbound(&self, origin: Arc<dyn DeliveryTokenOrigin>) -> Box<dyn InboundForwardHandler> {
        Box::new(ForwardedPublishReceiver::new(
            self.0.upgrade().map_or_else(Weak::new, |it| Arc::downgrade(&it.publishing)),
            origin,
        ))
    }

    fn share_again(&self, kept: Vec<SharedMessage>, except: Option<&IncarnationId>, now: Instant) {
        let Some(broker) = self.0.upgrade() else { return };
        let mut batch = FlushAndMetricsBatch::new(now);
        for kept in kept {
            broker.shares.share(kept, except, &mut batch);
        }
        batch.finish(&broker.context.metrics);
    }

    fn handle_lease_reports(&self, from: &IncarnationId, reports: Vec<(JobLeaseId, SharedDeliveryOutcome)>) {
        if let Some(broker) = self.0.upgrade() {
            broker.queues.handle_reports(from, reports);
        }
    }

    fn handle_rebalance(&self, from: &IncarnationId, rebalance: GroupRebalanceMessage, now: Instant) {
        let Some(broker) = self.0.upgrade() else { return };
        match rebalance.share.queue() {
            Some(_) => broker.queues.handle_rebalance(from, rebalance),
            None => broker.shares.handle_rebalance(from, rebalance, now),
        }
    }

    fn received_publishes(&self) -> u64 {
        let Some(broker) = self.0.upgrade() else { return 0 };
        broker.context.metrics.messages_received[1..].iter().map(|counter| counter.get()).sum()
    }

    fn handle_route_wait_ended(&self) {
        if let Some(broker) = self.0.upgrade() {
            broker.route_barrier.release();
        }
    }
}

impl SessionHost for ClusterHost {
    fn session_claim(&self, id: &str) -> Option<Stamp> {
        Some(self.0.upgrade()?.sessions.find(id)?.claim())
    }

    fn connection(&self, id: &str) -> Option<(Stamp, bool)> {
        let client = self.0.upgrade()?.sessions.find(id)?;
        let state = client.lock();
        Some((state.connected(&client), state.attachment.is_some()))
    }

    fn is_persistent(&self, id: &str) -> bool {
        let client = self.0.upgrade().and_then(|broker| broker.sessions.find(id));
        client.is_some_and(|client| !client.lock().record.expiry.is_zero())
    }

    fn session_user(&self, id: &str) -> Option<SessionUser> {
        self.0.upgrade()?.sessions.find(id)?.lock().record.protected_user(id)
    }

    fn set_claim(&self, id: &str, claim: Stamp) {
        if let Some(client) = self.0.upgrade().and_then(|broker| broker.sessions.find(id)) {
            client.set_claim(claim);
            client.lock().note_record_unsaved();
        }
    }

    fn finish_received(&self, id: &str) -> Option<Handled> {
        self.0.upgrade()?.sessions.finish_received(id)
    }

    fn release(&self, id: &str, to: Stamp, purpose: ClaimPurpose) -> Option<Box<dyn DepartingSessionHandle>> {
        self.0.upgrade()?.departures.release(id, to, purpose)
    }

    fn admit(&self, id: &str, record: &[u8]) -> Result<Box<dyn ArrivingSessionHandle>, MalformedSession> {
        self.0.upgrade().ok_or(MalformedSession)?.installer.admit(id, record)
    }

    fn client_awareness(&self, id: &str) -> ClientSessionAwareness {
        let client = self.0.upgrade().and_then(|broker| broker.sessions.find(id));
        client.map_or(ClientSessionAwareness::Known, |client| client.lock().session_awareness())
    }

    fn is_unmerged_and_newer_than(&self, id: &str, claim: Stamp) -> bool {
        let client = self.0.upgrade().and_then(|broker| broker.sessions.find(id));
        client.is_some_and(|client| {
            let lineage = &client.lock().record.lineage;
            lineage.began > Some(claim.0) && !lineage.ancestry.version.has_merged()
        })
    }

    fn merge(&self, id: &str, state: &[u8]) -> Result<MergedSessionPart, MalformedSession> {
        self.0.upgrade().ok_or(MalformedSession)?.installer.merge(id, state)
    }

    fn sessions_with_merge_state(&self) -> Vec<Box<str>> {
        let Some(broker) = self.0.upgrade() else { return Vec::new() };
        let clients = broker.sessions.awake().filter(|it| it.lock().session.expects_stale_session());
        clients.map(|client| client.id().into()).collect()
    }

    fn expects_no_stale_session(&self, id: &str) {
        if let Some(broker) = self.0.upgrade() {
            broker.sessions.expects_no_stale_session(id);
        }
    }

    fn when_stored(&self, then: WhenStored) {
        if let Some(broker) = self.0.upgrade() {
            broker.storage.when_stored(then);
        }
    }
}
