//! Gives the cluster access to the replicas that this node holds of other nodes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use rumormq_access::SessionUser;
use rumormq_custody::{
    HeldWill, ReplicaMetadata, ReplicaNumber, ReplicaSummary, SessionStreamPosition, SupersededDiskData,
    WillNews,
};
use rumormq_gossip::{IncarnationId, Stamp};
use rumormq_machine::activity::PeriodicWorkSignal;
use rumormq_machine::clock;
use rumormq_mqtt::topic::Topic;
use rumormq_wire::custody::PublishedWill;

use super::ClusterHost;
use crate::broker::Broker;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::persistence::HeldReplicas;
use crate::broker::record::PendingWill;
use crate::broker::retained::value;
use crate::cluster::host::{MalformedSession, ReplicaHost, ReplicatedSession, RevivalReason};

impl ClusterHost {
    /// Calls `work` with the broker, if it still exists.
    fn with_broker<T: Default>(&self, work: impl FnOnce(&Broker) -> T) -> T {
        self.0.upgrade().map(|broker| work(&broker)).unwrap_or_default()
    }

    fn with_replicas<T: Default>(&self, work: impl FnOnce(&mut HeldReplicas) -> T) -> T {
        self.with_broker(|broker| work(&mut broker.storage.replicas()))
    }
}

impl ReplicaHost for ClusterHost {
    fn store_replica_batch(
        &self,
        of: &IncarnationId,
        series: u64,
        is_first: bool,
        changes: &[u8],
    ) -> Result<bool, MalformedSession> {
        self.with_replicas(|kept| Some(kept.apply(of, series, is_first, changes))).unwrap_or(Ok(false))
    }

    fn lacks_blocks(&self, of: &IncarnationId, series: u64) -> bool {
        self.with_replicas(|kept| kept.lacks_blocks(of, series))
    }

    fn replicas(&self) -> Vec<ReplicaSummary> {
        self.with_replicas(|kept| kept.list())
    }

    fn update_replica_head(&self, replica: ReplicaNumber, change: fn(&mut ReplicaMetadata)) {
        self.with_replicas(|kept| kept.update_replica_header(replica, change));
    }

    fn note_unfollowed(&self, replica: ReplicaNumber) {
        self.with_replicas(|kept| kept.note_unfollowed(replica));
    }

    fn note_silent(&self, replica: ReplicaNumber, is_silent: bool) {
        self.with_replicas(|kept| kept.note_silent(replica, is_silent));
    }

    fn pass_on(&self, replica: ReplicaNumber, is_passed_on: bool) {
        let has_news = self.with_replicas(|kept| {
            kept.pass_on(replica, is_passed_on);
            kept.has_news()
        });
        if has_news {
            self.request_save();
        }
    }

    fn replicated(&self, client: &str) -> Vec<ReplicatedSession> {
        self.with_replicas(|kept| kept.replicated(client))
    }

    fn replicated_user(&self, replica: ReplicaNumber, client: &str) -> Option<SessionUser> {
        self.with_replicas(|kept| kept.get(replica)?.session_user(client))
    }

    fn replicated_clients(&self, replica: ReplicaNumber, max: usize) -> Vec<Box<str>> {
        self.with_replicas(|kept| {
            kept.get(replica).into_iter().flat_map(|it| it.clients()).take(max).map(Box::from).collect()
        })
    }

    fn revive(
        &self,
        replicated: &ReplicatedSession,
        reason: RevivalReason,
        client: &str,
    ) -> Result<bool, MalformedSession> {
        let revived = self.0.upgrade().ok_or(MalformedSession)?.installer.revive(replicated, reason, client);
        // Remove the session from the replica only after it is installed, so that each saved batch has it in one of the
        // two.
        if revived != Ok(false) {
            self.drop_replicated_session(replicated.replica, client);
        }
        revived
    }

    fn replicated_positions(&self, replica: ReplicaNumber) -> BTreeMap<IncarnationId, SessionStreamPosition> {
        self.with_replicas(|kept| kept.get(replica).map(|replica| replica.positions()).unwrap_or_default())
    }

    fn drop_replicated_session(&self, replica: ReplicaNumber, client: &str) {
        self.with_replicas(|kept| kept.remove_session(replica, client));
    }

    fn outdates(
        &self,
        replica: ReplicaNumber,
        last: Option<&(IncarnationId, u64)>,
    ) -> Option<SupersededDiskData> {
        self.with_replicas(|kept| kept.get(replica).map(|replica| replica.outdates(last)))
    }

    fn end_restored_sessions(&self) {
        self.with_broker(|broker| broker.endings.end_restored_sessions());
    }

    fn skip_unchanged(&self, replica: ReplicaNumber, batch: u64) {
        self.with_replicas(|kept| kept.skip_unchanged(replica, batch));
    }

    fn inherit_streams(&self, replica: ReplicaNumber) {
        self.with_broker(|broker| broker.storage.inherit_streams(replica));
    }

    fn take_rest(&self, replica: ReplicaNumber) {
        self.with_broker(|broker| broker.storage.take_rest(replica));
    }

    fn forget_replica(&self, replica: ReplicaNumber) {
        self.with_replicas(|kept| kept.forget(replica));
    }

    fn restored_batches(&self) -> Vec<(IncarnationId, u64)> {
        self.with_broker(|broker| broker.storage.restored_batches())
    }

    fn activity_signal(&self) -> Arc<PeriodicWorkSignal> {
        self.with_broker(|broker| broker.context.activity.clone())
    }

    fn request_save(&self) {
        self.with_broker(|broker| broker.storage.gate.request_save_now());
    }

    fn give_up_wills(&self, news: WillNews<'_>) {
        let Some(broker) = self.0.upgrade() else { return };
        let is_retained = |will: &PendingWill, connected: Stamp| {
            let topic = Topic::new(will.message.topic()).ok().filter(|_| will.message.retain);
            let found = topic.and_then(|topic| broker.retained.find(topic, clock::now())).map(|it| it.entry);
            found.is_some_and(|it| {
                it.stamp() >= connected && value::payload(Some(&it)) == will.message.payload()
            })
        };
        broker
            .storage
            .drop_orphaned_wills(|held, will| news.covers(held, || is_retained(will, held.connected)));
        let clients = match news {
            WillNews::Named(client, _) => Vec::from_iter(broker.sessions.find(client)),
            WillNews::DiskOutdated => Vec::new(),
            WillNews::Recorded { .. } | WillNews::Reunited => broker.sessions.awake().collect(),
        };
        for client in clients {
            let mut state = client.lock();
            let Some(will) = state.record.will.as_ref() else { continue };
            let held = HeldWill {
                client: client.id(),
                connected: state.connected(&client),
                claim: client.claim(),
                delay: will.delay,
                is_persistent: !state.record.expiry.is_zero(),
                is_orphan: false,
            };
            if news.covers(held, || is_retained(will, held.connected)) {
                broker.sessions.end_will(&client, &mut state);
            }
        }
    }

    fn drop_delayed_messages(&self, through: u64, only_restored: bool) {
        self.with_broker(|broker| broker.delayed.forget_through(through, only_restored));
    }

    fn drop_restored_shares(&self, origins: &[u64]) {
        self.with_broker(|broker| broker.storage.drop_restored_shares(origins));
    }

    fn publish_wills(&self, replica: ReplicaNumber, after: Duration) -> Option<Duration> {
        let (broker, mut batch) = (self.0.upgrade()?, FlushAndMetricsBatch::new(clock::now()));
        let mut last = None;
        let next = broker.storage.publish_replicated_wills(replica, after, batch.now, |id, claim, will| {
            let is_published = broker.publishing.publish_orphaned_will(id, claim, will, &mut batch);
            last = last.max(is_published.then_some(claim));
            is_published
        });
        let of = broker.storage.replicas().get(replica).map(|replica| replica.head.of.clone());
        if let (Some(cluster), Some(of), Some(last)) = (broker.context.cluster(), of, last) {
            cluster.sets.note_wills_published(&of, last, after, batch.now);
        }
        batch.finish(&broker.context.metrics);
        next
    }

    fn published_wills(&self, replica: ReplicaNumber, max: usize) -> Vec<PublishedWill> {
        self.with_replicas(|kept| kept.published_wills(replica, max))
    }

    fn forget_published(&self, replica: ReplicaNumber, numbers: &[u64]) {
        self.with_replicas(|kept| kept.forget_published(replica, numbers));
    }

    fn drop_replica_contents(&self, replica: ReplicaNumber) {
        self.with_replicas(|kept| kept.retire(replica));
    }
}
