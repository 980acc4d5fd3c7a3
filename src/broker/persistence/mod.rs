//! Saves sessions, retained messages and delayed messages on disk, and restores them when the node restarts.
//!
//! For example, node A queues a QoS 1 message on `cmd/7` for the offline client `pump-7`. The next *batch*, a set of
//! changes that are saved together, takes the message to A's disk and to A's keeper B. Then the publisher gets its
//! PUBACK.
//!
//! The broker serves from memory, except for the paged-out parts ([runs](rumormq_storage::backlog)) of long backlogs. It notes
//! what changes (`UnsavedChanges`). The saver task regularly collects these changes ([`BrokerStorage::take_unsaved`]) and writes
//! them in one batch, so the disk has a recent and consistent state. Without a saver, nothing is noted.
//!
//! While all publishers of new messages still wait for their subscribers' acknowledgements, a batch leaves these
//! messages out. It then stores the sessions, and the positions in other nodes' streams, as they were before these
//! messages.

mod access_decisions;
mod batches;
mod bundles;
mod collecting;
mod durability_gate;
mod entries;
mod floors;
mod forwards;
mod full_sync;
mod groups;
mod positions;
mod replicas;
mod restore;
mod retained;
mod runs;
mod saved_message;
mod sessions;
mod shares;
mod sleepers;
mod stored_session;
mod wills;

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::{Mutex, RwLock, RwLockReadGuard};
use rumormq_custody::SessionStreamPosition;
use rumormq_gossip::{Entry, IncarnationId};
use rumormq_router::{MatchedReceivers, Router, ShareGroup};
use rumormq_storage::store::{StoreChanges, StoreTable};

use crate::broker::client::{DurabilityGate, PackedOfflineSessions, Subscriber};
use crate::broker::context::BrokerContext;
use crate::broker::delayed::DelayedMessages;
use crate::broker::routing::Routing;
use crate::broker::sessions::Sessions;
use crate::cluster::host::WhenStored;
pub use access_decisions::AccessDecisions;
use batches::SaveBatchNumbers;
pub use durability_gate::SaveBatchWaiters;
pub use entries::{decode_pair_or_default, write};
pub use full_sync::ReplicaFullSync;
use positions::SavedStreamPositions;
use replicas::HeldReplicasLock;
pub use replicas::{
    HeldReplicas, append_body_blocks_for_keeper, as_delivery_progress, encode_changes_for_keeper,
};
pub use restore::{RestoredEntryCounts, RestoredSession};
pub(crate) use saved_message::SavedMessage;
use sessions::UnsavedSessions;
use shares::{GroupMessagesHeldByOrigins, RestoredGroupMessages};
use wills::OrphanedWills;

/// The table of operators' access entries, such as bans. The value is the entry's timestamp (8 bytes, little endian),
/// followed by its value in the replicated set.
const ACCESS_ENTRIES_TABLE: StoreTable = StoreTable("access");
/// Delayed messages: a [`SavedDelayedMessage`] by number.
const DELAYED_MESSAGES_TABLE: StoreTable = StoreTable("delayed");

/// Collects this node's changes for its disk and its keeper, and holds the replicas of other nodes.
pub struct BrokerStorage {
    context: Arc<BrokerContext>,
    router: Arc<Router<Subscriber>>,
    sessions: Arc<Sessions>,
    routing: Arc<Routing>,
    delayed: Arc<DelayedMessages>,
    /// Changes that are not stored yet.
    unsaved: UnsavedChanges,
    /// Clients whose output waits until a change is stored.
    pub gate: Arc<DurabilityGate>,
    /// Bookkeeping for the persistent sessions of offline clients that are packed to save memory.
    pub sleepers: Arc<PackedOfflineSessions>,
    /// The replicas that this node holds as the keeper of other nodes.
    replicas: HeldReplicasLock,
    orphaned_wills: OrphanedWills,
}

impl BrokerStorage {
    pub(in crate::broker) fn new(
        context: Arc<BrokerContext>,
        router: Arc<Router<Subscriber>>,
        sessions: Arc<Sessions>,
        routing: Arc<Routing>,
        delayed: Arc<DelayedMessages>,
    ) -> BrokerStorage {
        let (unsaved, gate) =
            (UnsavedChanges::default(), Arc::new(DurabilityGate::new(context.activity.clone())));
        BrokerStorage {
            sleepers: Arc::new(PackedOfflineSessions::new(
                context.blocks.clone(),
                sessions.registry(),
                &unsaved.sessions.changed,
                gate.clone(),
            )),
            unsaved,
            gate,
            replicas: HeldReplicasLock::new(context.blocks.clone()),
            orphaned_wills: OrphanedWills::default(),
            context,
            router,
            sessions,
            routing,
            delayed,
        }
    }

    /// Marks a changed access entry, such as a ban, for the next write to disk. `None` removes the key.
    pub(super) fn note_access_entry_changed(&self, key: &[u8], entry: Option<&Entry>) {
        self.context.activity.note();
        if self.unsaved.has_disk.load(Ordering::Relaxed) {
            self.unsaved.access.lock().insert(key.into(), entry.cloned());
        }
    }
}

/// The changes since the last write.
#[derive(Default)]
struct UnsavedChanges {
    /// Whether changes are tracked for saving. That starts when the node has a disk, or replicates its sessions.
    is_on: AtomicBool,
    /// Whether wills are tracked even if other changes are not, because the keeper's replica has only wills.
    notes_wills: AtomicBool,
    /// Whether the node has a disk. Retained messages are tracked only for a disk, because the keeper has them anyway.
    has_disk: AtomicBool,
    retained: retained::UnsavedRetainedLock,
    /// The access entries, such as bans, that have changed since the last write. `None` stands for a removed key.
    access: Mutex<HashMap<Box<[u8]>, Option<Entry>>>,
    sessions: UnsavedSessions,
    positions: SavedStreamPositions,
    batches: SaveBatchNumbers,
    groups: groups::SavedGroupsWithRemoteMembers,
    /// The new blocks of message bodies, by name, that go to the keeper with the batch that is being collected.
    for_keeper: Mutex<Vec<(u64, Bytes)>>,
    /// Messages of shared subscriptions in restored sessions that their origins also held, and may have given to other
    /// members since.
    restored_shares: Mutex<Vec<RestoredGroupMessages>>,
    restored_jobs: Mutex<GroupMessagesHeldByOrigins>,
    /// The callbacks to run when all changes so far are stored.
    awaited: Mutex<Vec<WhenStored>>,
    /// Read-locked during changes that go into one batch, write-locked while a batch is collected.
    atomic: RwLock<()>,
    /// The number of the last batch.
    batch: AtomicU64,
    /// The number of changes that were taken to be written and are not reported as stored yet.
    under_way: AtomicUsize,
    /// The part of `under_way` that belongs to the current batch.
    collected: AtomicUsize,
    /// Whether the last batch could not be written.
    is_failing: AtomicBool,
    /// Whether a write or a sync has run for seconds.
    is_stalled: AtomicBool,
    /// Whether the volume is nearly full.
    is_short: AtomicBool,
}

/// A batch of changes that was collected and is not stored yet, with the clients and nodes that wait for it.
pub struct CollectedSaveBatch {
    /// The number of the batch, counted from 1.
    pub number: u64,
    /// The other nodes that wait until the batch is written. Pass them to [`BrokerStorage::release_waiting`].
    pub origins: SaveBatchWaiters,
    /// The clients that wait until the disk and the keeper have the batch. Pass them to [`BrokerStorage::release_waiting`] or
    /// [`BrokerStorage::disconnect_batch_waiters`].
    pub waiting: SaveBatchWaiters,
    /// The value for [`BrokerStorage::handle_stored`], once the batch is stored.
    pub stored: AfterSaveActions,
    /// Encoded changes for the keeper only: other nodes' replicas that this node passes on, and sessions that the disk
    /// has already.
    pub passed_on: Vec<u8>,
    /// Whether, before this batch, the keeper still lacked a part of the other nodes' replicas that this node passes
    /// on.
    pub is_passing: bool,
    /// The new blocks of message bodies, by name. The keeper gets them with the backlog entries that refer to them.
    pub blocks: Vec<(u64, Bytes)>,
}

/// The bookkeeping to do once a batch of changes is stored: positions to confirm to other nodes, and callbacks to run.
#[derive(Default)]
pub struct AfterSaveActions {
    /// For each origin, the position in its stream of forwarded messages that the saved sessions have reached.
    positions: BTreeMap<IncarnationId, SessionStreamPosition>,
    /// The number of changes in the batch.
    count: usize,
    /// The callbacks to run when the batch is stored.
    awaited: Vec<WhenStored>,
}

impl CollectedSaveBatch {
    /// Returns whether anything waits until the keeper has the batch, or the batch has more for the keeper than its changes.
    pub fn is_urgent_for_keeper(&self) -> bool {
        !(self.waiting.clients.is_empty() && self.waiting.turns.is_empty())
            || self.stored.is_awaited()
            || self.is_passing
            || !(self.passed_on.is_empty() && self.blocks.is_empty())
    }
}

impl AfterSaveActions {
    /// Adds the next batch, which is stored together with this one.
    pub fn append(&mut self, next: AfterSaveActions) {
        self.positions = next.positions;
        self.count += next.count;
        self.awaited.extend(next.awaited);
    }

    /// Returns whether any callback waits for the batch to be stored.
    pub fn is_awaited(&self) -> bool {
        !self.awaited.is_empty()
    }
}

impl UnsavedChanges {
    fn is_tracking_enabled(&self) -> bool {
        self.is_on.load(Ordering::Relaxed)
    }

    fn tracks_wills(&self) -> bool {
        self.is_tracking_enabled() || self.notes_wills.load(Ordering::Relaxed)
    }

    /// Counts `count` more changes as being written. The caller holds the lock under which they were noted.
    fn count_as_being_written(&self, count: usize) {
        self.under_way.fetch_add(count, Ordering::AcqRel);
        self.collected.fetch_add(count, Ordering::Relaxed);
    }

    /// Adds the access entries, such as bans, that have changed since the last call to `changes`.
    fn collect_access_changes(&self, changes: &mut StoreChanges) {
        let entries = {
            let mut changed = self.access.lock();
            self.count_as_being_written(changed.len());
            std::mem::take(&mut *changed)
        };
        for (key, entry) in entries {
            let write = |entry: Entry| Some([&entry.stamp().0.to_le_bytes(), entry.value()?].concat());
            changes.set(ACCESS_ENTRIES_TABLE, &key, entry.and_then(write));
        }
    }
}

impl BrokerStorage {
    /// Starts to note changes for [`BrokerStorage::take_unsaved`].
    pub(super) fn note_unsaved(&self) {
        self.unsaved.is_on.store(true, Ordering::Relaxed);
        self.delayed.note_unsaved();
        if let Some(cluster) = self.context.cluster() {
            cluster.streams.begin_saving();
            cluster.shared.with_backlogs(|it| it.begin_saving());
        }
    }

    /// Returns whether changes are noted for [`BrokerStorage::take_unsaved`].
    pub fn tracks_unsaved_changes(&self) -> bool {
        self.unsaved.tracks_wills()
    }

    /// Returns the number of the next batch, which will save all changes made so far.
    pub(super) fn next_batch_number(&self) -> u64 {
        self.unsaved.batch.load(Ordering::Relaxed) + 1
    }

    /// Returns a guard that delays the collection of changes, so that all changes made under it are saved in one batch.
    pub(super) fn begin_atomic_change(&self) -> Option<RwLockReadGuard<'_, ()>> {
        self.unsaved.is_tracking_enabled().then(|| self.unsaved.atomic.read())
    }

    /// Handles a batch that is now stored: lets the origins drop the forwarded messages that it covers, and runs the
    /// waiting callbacks.
    pub fn handle_stored(&self, stored: AfterSaveActions) {
        self.unsaved.under_way.fetch_sub(stored.count, Ordering::AcqRel);
        // If this node does not save sessions, it has no saved stream positions to confirm.
        if let Some(cluster) = self.context.cluster().filter(|_| self.unsaved.is_tracking_enabled()) {
            cluster.streams.handle_stored(&stored.positions);
        }
        stored.awaited.into_iter().for_each(|then| then());
    }

    /// Calls `then` when the present state is on disk, and on the keeper if there is one. Calls it at once if this node
    /// saves nothing, or the disk fails.
    pub(super) fn when_stored(&self, then: WhenStored) {
        if !self.unsaved.is_tracking_enabled() || self.is_disk_failing() {
            return then();
        }
        self.unsaved.awaited.lock().push(then);
        self.gate.request_save_now();
    }

    /// Notes whether the disk works. After a failure, QoS 1 and 2 publishes that need the disk are refused until a
    /// write succeeds.
    pub fn note_disk(&self, works: bool) {
        // Refuse publishes while the settings below change. Otherwise one could be acknowledged without waiting for the
        // disk.
        self.unsaved.is_failing.store(true, Ordering::Release);
        self.let_origins_keep_forwards(!works || self.is_disk_stalled());
        self.gate.note_disk(works);
        self.gate_acks_on_saved_forwards();
        self.unsaved.is_failing.store(!works, Ordering::Release);
    }

    /// Notes whether a write or a sync has run for seconds. Other nodes then store their forwards themselves.
    pub fn note_disk_stalled(&self, is_stalled: bool) {
        self.unsaved.is_stalled.store(is_stalled, Ordering::Relaxed);
        self.let_origins_keep_forwards(is_stalled || self.is_disk_failing());
    }

    fn let_origins_keep_forwards(&self, keeps: bool) {
        self.context.cluster().inspect(|cluster| cluster.streams.lock_retention_pins().lacks_disk = keeps);
    }

    /// Returns whether a write or a sync has run for seconds.
    pub(crate) fn is_disk_stalled(&self) -> bool {
        self.unsaved.is_stalled.load(Ordering::Relaxed)
    }

    /// Returns whether the disk fails or hangs although it has room.
    pub(crate) fn is_disk_broken(&self) -> bool {
        self.is_disk_failing() && (self.is_disk_stalled() || !self.unsaved.is_short.load(Ordering::Relaxed))
    }

    /// Sets whether clients learn of a change only when the keeper has it.
    pub fn wait_for_replica(&self, waits: bool) {
        self.gate.wait_for_replica(waits);
        self.gate_acks_on_saved_forwards();
    }

    /// Makes publishers wait until their messages for unreachable nodes are saved, if there is a disk or a keeper to
    /// save them.
    fn gate_acks_on_saved_forwards(&self) {
        if let Some(cluster) = self.context.cluster() {
            cluster.streams.wait_for_storage(self.gate.is_on());
        }
    }

    /// Returns whether the last batch could not be written.
    #[inline]
    pub(crate) fn is_disk_failing(&self) -> bool {
        self.unsaved.is_failing.load(Ordering::Relaxed)
    }

    /// Records whether the disk is nearly full. While it is, publishes are refused as after a disk failure.
    pub fn note_short_of_space(&self, is_short: bool) {
        self.unsaved.is_short.store(is_short, Ordering::Relaxed);
    }

    /// Returns whether the disk fails or is nearly full.
    #[inline]
    pub fn disk_is_failing_or_full(&self) -> bool {
        self.is_disk_failing() || self.unsaved.is_short.load(Ordering::Relaxed)
    }

    /// Resolves when the present state is stored, or after `limit`. Returns whether it is stored.
    pub async fn stored(&self, limit: Duration) -> bool {
        let (stored, is_stored) = tokio::sync::oneshot::channel();
        self.when_stored(Box::new(move || _ = stored.send(())));
        tokio::time::timeout(limit, is_stored).await.is_ok() && !self.is_disk_failing()
    }

    /// Blocks the thread until the present state is stored, for at most `limit`. Returns whether it is.
    pub fn await_stored(&self, limit: Duration) -> bool {
        let (stored, is_stored) = std::sync::mpsc::channel();
        self.when_stored(Box::new(move || _ = stored.send(())));
        is_stored.recv_timeout(limit).is_ok() && !self.is_disk_failing()
    }

    /// Returns whether to refuse a QoS 1 or 2 publish because the disk fails or is nearly full. That applies if the
    /// message has to be saved: it is retained, or is for a persistent session, a group's backlog, a queue, an SQL rule
    /// or a history.
    #[cold]
    pub(super) fn refuses_unsavable(&self, retain: bool, matches: &MatchedReceivers<Subscriber>) -> bool {
        let is_stored = |subscriber: &Subscriber| subscriber.lock().is_stored();
        let members = |group: &Arc<ShareGroup<Subscriber>>| {
            group.is_queue()
                || group.connected.iter().chain(&group.offline).any(|member| is_stored(&member.subscriber))
                || self.context.cluster().is_some_and(|cluster| cluster.shared.has_backlog(&group.share))
        };
        self.disk_is_failing_or_full()
            && (retain
                || !matches.rules.is_empty()
                || !matches.histories.is_empty()
                || matches.locals.iter().any(|local| is_stored(&local.subscriber))
                || matches.groups.iter().any(members))
    }
}
