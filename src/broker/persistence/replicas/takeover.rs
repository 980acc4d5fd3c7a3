//! Takes over the waiting messages and the wills of a lost node from its replica.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::MutexGuard;
use rumormq_custody::{ReplicaNumber, ReplicaTakeoverStage};
use rumormq_gossip::{IncarnationId, NodeName, Stamp};
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::PortableMessage;
use rumormq_session::image::MovedMessageAcceptor;
use rumormq_stream::ForwardStreamSnapshot;
use rumormq_wire::custody::PublishedWill;

use super::PUBLISHED_WILLS_TABLE;
use super::kept::HeldReplicas;
use super::replica::replica_entry_key;
use crate::broker::persistence::batches::LAST_SAVED_BATCH_TABLE;
use crate::broker::persistence::entries::write;
use crate::broker::persistence::forwards::{
    INHERITED_FORWARDS_TABLE, PAGED_FORWARDS_TABLE, PAGED_INHERITED_FORWARDS_TABLE, PENDING_FORWARDS_TABLE,
    PendingForwardEntry, decode_inherited_forward_key, decode_pending_forward_key,
};
use crate::broker::persistence::positions::STREAM_POSITIONS_TABLE;
use crate::broker::persistence::saved_message::SavedDelayedMessage;
use crate::broker::persistence::shares::{
    GROUP_MESSAGES_TABLE, PAGED_GROUP_MESSAGES_TABLE, StoredGroupBacklogs,
};
use crate::broker::persistence::wills::{SavedWill, WILLS_TABLE};
use crate::broker::persistence::{BrokerStorage, DELAYED_MESSAGES_TABLE};
use crate::broker::record::PendingWill;
use crate::cluster::delivery::forward::ForwardStreamId;
use crate::cluster::delivery::shared::NamedBacklogs;

impl BrokerStorage {
    /// Takes over the messages that a replica's node had still to forward to other nodes. See
    /// [`ReplicaHost::inherit_streams`](crate::cluster::host::ReplicaHost::inherit_streams).
    pub(crate) fn inherit_streams(&self, id: ReplicaNumber) {
        let (Some(cluster), clocks) = (self.context.cluster(), InstantWallConverter::read()) else { return };
        let kept = self.replicas.lock();
        let Some(replica) = kept.get(id) else { return };
        let own = replica.values(PENDING_FORWARDS_TABLE, &[]).filter_map(|(key, value)| {
            let (to, sequence) = decode_pending_forward_key(key)?;
            Some(((ForwardStreamId { origin: replica.head.of.clone(), to }, sequence), value))
        });
        let inherited = replica
            .values(INHERITED_FORWARDS_TABLE, &[])
            .filter_map(|(key, value)| Some((decode_inherited_forward_key(key)?, value)));
        let forwards = own.chain(inherited).filter_map(|(key, value)| {
            let saved = PendingForwardEntry::read(value)?;
            let message = self.context.accept_message(replica.message(saved.message, clocks)?);
            Some((key, saved.into_forward(message, clocks)))
        });
        let mut streams: BTreeMap<ForwardStreamId, ForwardStreamSnapshot> = BTreeMap::new();
        forwards
            .for_each(|((name, sequence), it)| streams.entry(name).or_default().loose.push((sequence, it)));
        let own = replica.runs(PAGED_FORWARDS_TABLE, &[]).filter_map(|(key, run)| {
            Some((
                ForwardStreamId { origin: replica.head.of.clone(), to: decode_pending_forward_key(key)?.0 },
                run,
            ))
        });
        let inherited = replica
            .runs(PAGED_INHERITED_FORWARDS_TABLE, &[])
            .filter_map(|(key, run)| Some((decode_inherited_forward_key(key)?.0, run)));
        own.chain(inherited).for_each(|(name, run)| streams.entry(name).or_default().runs.push(run));
        drop(kept);
        let me = cluster.context.me();
        for (name, forwards) in streams.into_iter().filter(|(name, _)| name.origin != me) {
            cluster.streams.inherit_all(&name, forwards);
        }
    }

    /// Completes a takeover: adopts a replica's forwards, delayed messages and group backlogs. See
    /// [`ReplicaHost::take_rest`](crate::cluster::host::ReplicaHost::take_rest).
    pub(crate) fn take_rest(&self, id: ReplicaNumber) {
        self.inherit_streams(id);
        let clocks = InstantWallConverter::read();
        let (delayed, mut shares) = {
            let kept = self.replicas.lock();
            let Some(replica) = kept.get(id) else { return };
            let mut shares = StoredGroupBacklogs::default();
            for (key, value) in replica.values(GROUP_MESSAGES_TABLE, &[]) {
                shares.add_message(key, value, |number| replica.message(number, clocks).map(Arc::new));
            }
            replica.runs(PAGED_GROUP_MESSAGES_TABLE, &[]).for_each(|(key, run)| _ = shares.add_run(key, run));
            (replica.numbered::<SavedDelayedMessage>(DELAYED_MESSAGES_TABLE).collect::<Vec<_>>(), shares)
        };
        let taken_shares = shares.backlog_position_ranges();
        let delayed_through = delayed.last().map_or(0, |(number, _)| *number);
        for (_, saved) in delayed {
            let left = saved.left_ms(clocks);
            if let Some(message) = saved.message.into_message(clocks) {
                self.delayed.adopt(left, PortableMessage::of(&message, clocks.now), clocks.now);
            }
        }
        if let Some(cluster) = self.context.cluster() {
            shares.drop_reassigned_by_origins(&cluster.context.live_origins());
            shares.install(cluster, NamedBacklogs::adopt, clocks.now);
        }
        let mut kept = self.replicas.lock();
        for child in kept.children(id) {
            match kept.get(child).is_some_and(|child| child.head.is_arriving) {
                true => kept.forget(child),
                false => kept.update_replica_header(child, |head| head.parent = None),
            }
        }
        kept.clear(id, &[LAST_SAVED_BATCH_TABLE, STREAM_POSITIONS_TABLE, WILLS_TABLE, PUBLISHED_WILLS_TABLE]);
        kept.update_replica_header(id, |head| {
            (head.stage, head.delayed_through, head.has_to_report) =
                (ReplicaTakeoverStage::Taken, delayed_through, true);
            head.taken_shares = taken_shares;
        });
    }

    /// Publishes the wills in a replica whose delay is at most `after`. Returns the shortest delay of the remaining
    /// wills.
    pub(crate) fn publish_replicated_wills(
        &self,
        replica: ReplicaNumber,
        after: Duration,
        now: Instant,
        mut publish: impl FnMut(&str, Stamp, PendingWill) -> bool,
    ) -> Option<Duration> {
        let wills: Vec<(u64, SavedWill)> = self
            .replicas
            .lock()
            .get(replica)
            .map(|replica| replica.numbered(WILLS_TABLE).collect())
            .unwrap_or_default();
        let (due, waiting): (Vec<_>, Vec<_>) =
            wills.into_iter().partition(|(_, it)| it.will.delay() <= after);
        for (number, SavedWill { client, claim, will }) in due {
            let is_published =
                will.into_pending(now).is_some_and(|will| publish(&client, Stamp(claim), will));
            let (mut kept, key) = (self.replicas.lock(), number.to_be_bytes());
            kept.set(replica, replica_entry_key(WILLS_TABLE, &key), None);
            kept.set(
                replica,
                replica_entry_key(PUBLISHED_WILLS_TABLE, &key),
                is_published.then(|| write(&(client, claim))).as_deref(),
            );
            kept.advance(replica, ReplicaTakeoverStage::Used);
        }
        waiting.iter().map(|(_, it)| it.will.delay()).min()
    }

    /// Returns the topics of the retained wills in the replicas of all nodes but one.
    pub(crate) fn replicated_will_topics(&self, except: &NodeName) -> BTreeSet<String> {
        let (kept, now) = (self.replicas.lock(), rumormq_machine::clock::now());
        let others =
            kept.list().into_iter().filter(|it| it.head.of.name != *except).filter_map(|it| kept.get(it.id));
        let wills = others
            .flat_map(|it| it.numbered::<SavedWill>(WILLS_TABLE))
            .filter_map(|(_, it)| it.will.into_pending(now));
        wills.filter(|it| it.message.retain).map(|it| it.message.topic().to_owned()).collect()
    }

    /// Locks the replicas of other nodes' states.
    pub(crate) fn replicas(&self) -> MutexGuard<'_, HeldReplicas> {
        self.replicas.lock()
    }

    /// Returns the number of the last batch that each earlier incarnation of this node has saved on the disk.
    pub(crate) fn restored_batches(&self) -> Vec<(IncarnationId, u64)> {
        self.unsaved.batches.last_batch_per_incarnation()
    }
}

impl HeldReplicas {
    /// Returns up to `max` wills that this keeper has published from a replica, and has not yet reported to the
    /// replicated node.
    pub fn published_wills(&self, replica: ReplicaNumber, max: usize) -> Vec<PublishedWill> {
        let wills = self.get(replica).into_iter().flat_map(|replica| replica.numbered(PUBLISHED_WILLS_TABLE));
        wills.take(max).map(|(number, (client, claim))| (number, client, Stamp(claim))).collect()
    }

    /// Notes that a replica's node knows that these wills are published.
    pub fn forget_published(&mut self, replica: ReplicaNumber, numbers: &[u64]) {
        let keys =
            numbers.iter().map(|number| replica_entry_key(PUBLISHED_WILLS_TABLE, &number.to_be_bytes()));
        keys.for_each(|key| self.set(replica, key, None));
    }

    /// Drops a replica. If its node has still to learn of a takeover or of published wills, keeps only the entries for
    /// that report.
    pub fn retire(&mut self, replica: ReplicaNumber) {
        if self
            .get(replica)
            .is_some_and(|replica| !replica.has(PUBLISHED_WILLS_TABLE) && !replica.head.has_to_report)
        {
            return self.forget(replica);
        }
        self.children(replica).into_iter().for_each(|child| self.forget(child));
        self.clear(replica, &[LAST_SAVED_BATCH_TABLE, STREAM_POSITIONS_TABLE, PUBLISHED_WILLS_TABLE]);
        self.advance(replica, ReplicaTakeoverStage::Retired);
    }
}
