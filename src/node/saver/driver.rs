//! The task that feeds the [`SaveTracker`] with batches, answers and time, and does what it says.

use std::future::pending;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_custody::event::NodeEvent;
use rumormq_custody::saver::{
    BatchChangesForKeeper, DeferredChanges, DiskState, PendingByBatch, ReplicaSendWindow, ReplicaSyncState,
    SaveProgress, SaveTracker, SyncPolicy,
};
use rumormq_machine::activity::{PeriodicWorkWatch, report_missed_wakeup};
use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_machine::{event, spawn, wakeups};
use rumormq_storage::store::StoreChanges;
use tokio::sync::{mpsc, oneshot};

use super::disk::{DiskJobResult, DiskWriter};
use super::{KEEPER_SEARCH_EVERY, PersistenceRequest, UnsyncedMark};
use crate::broker::{
    AfterSaveActions, Broker, CollectedSaveBatch, ReplicaFullSync, SaveBatchWaiters,
    append_body_blocks_for_keeper, as_delivery_progress, encode_changes_for_keeper,
};
use crate::cluster::Cluster;
use crate::cluster::custody::replicas::{OwnKeeperState, ReplicaAnswer, ReplicaScope, ReplicaTarget};
use crate::cluster::observe::LongWorkKind;

/// The time between two syncs of the data directory. Changes for which nothing waits are collected before each.
const DATA_DIR_SYNC_EVERY: Duration = Duration::from_millis(50);
/// The time between two batches without a data directory, unless a client waits for one.
const DISKLESS_REPLICA_BATCH_EVERY: Duration = Duration::from_millis(500);
/// The time between two batches of an idle node. They free space, and notice a step of the wall clock.
const IDLE_SAVE_EVERY: Duration = Duration::from_secs(1);
/// The largest step of the wall clock that stored times may be off by.
const WALL_CLOCK_JUMP_TOLERANCE: Duration = Duration::from_secs(30);

pub(super) struct PersistenceDriver {
    saver: SaveTracker,
    disk: Option<DiskWriter>,
    /// When acknowledgements wait for a sync of that disk.
    sync: Option<(SyncPolicy, Arc<UnsyncedMark>)>,
    /// The replica on the keeper, with the older state that it has still to get.
    replica: Option<(ReplicaTarget, ReplicaFullSync)>,
    deferred: DeferredChanges,
    /// The part of the changes that the keeper gets.
    scope: ReplicaScope,
    /// Whether the keeper gets nothing more.
    has_ended: bool,
    /// The states that the broker and the cluster were last told.
    shown: (Option<DiskState>, Option<ReplicaSyncState>),
    is_shown_as_stalled: bool,
    /// The work that waits until batches are written, safe, stored, and on the keeper.
    origins: PendingByBatch<SaveBatchWaiters>,
    waiting: PendingByBatch<SaveBatchWaiters>,
    stored: PendingByBatch<AfterSaveActions>,
    flushes: PendingByBatch<Vec<oneshot::Sender<()>>>,
    tick_at: Instant,
    /// Whether the next tick is only a sweep.
    is_asleep: bool,
    activity: PeriodicWorkWatch,
    /// When the last search for a keeper began.
    searched_at: Option<Instant>,
    /// The round trip to a keeper in this site. It is zero on a LAN.
    keeper_round_trip: Duration,
    /// The clocks at the last batch.
    clocks: InstantWallConverter,
    broker: Arc<Broker>,
    cluster: Arc<Cluster>,
}

impl PersistenceDriver {
    /// Creates the driver of a state whose times are by these `clocks`.
    pub fn new(
        disk: Option<DiskWriter>,
        sync: Option<(SyncPolicy, Arc<UnsyncedMark>)>,
        scope: ReplicaScope,
        clocks: InstantWallConverter,
        broker: Arc<Broker>,
        cluster: Arc<Cluster>,
    ) -> PersistenceDriver {
        let mut driver = PersistenceDriver {
            saver: SaveTracker::new(disk.is_some()),
            disk,
            sync,
            replica: None,
            deferred: DeferredChanges::default(),
            scope,
            has_ended: false,
            shown: (None, None),
            is_shown_as_stalled: false,
            origins: PendingByBatch::new(SaveBatchWaiters::append),
            waiting: PendingByBatch::new(SaveBatchWaiters::append),
            stored: PendingByBatch::new(AfterSaveActions::append),
            flushes: PendingByBatch::new(|all, later| all.extend(later)),
            tick_at: clocks.now,
            is_asleep: false,
            activity: broker.context.activity.watch(),
            searched_at: None,
            keeper_round_trip: Duration::ZERO,
            clocks,
            broker,
            cluster,
        };
        driver.tick_at = driver.next_tick(clock::now());
        driver.report_disk_and_keeper_state();
        driver
    }

    /// Runs the task. If the sender of requests is dropped, the task ends without saving, like a crash.
    pub async fn run(mut self, mut requests: mpsc::UnboundedReceiver<PersistenceRequest>) {
        let mut timer = std::pin::pin!(tokio::time::sleep_until(clock::timer(self.tick_at)));
        loop {
            let due = clock::timer(self.step(clock::now()).await);
            if due != timer.deadline() {
                timer.as_mut().reset(due);
            }
            let (disk, replica) = (self.disk.as_mut(), self.replica.as_mut());
            let answered = async {
                match replica {
                    Some((target, _)) => target.answered().await,
                    None => pending().await,
                }
            };
            tokio::select! {
                biased;
                request = requests.recv() => match request {
                    Some(PersistenceRequest::Flush(done)) => {
                        self.save_all().await;
                        self.flushes.push(self.saver.last_batch_number(), vec![done]);
                    }
                    Some(PersistenceRequest::ReplicateAll(done)) => {
                        if std::mem::replace(&mut self.scope, ReplicaScope::Sessions) != ReplicaScope::Sessions {
                            self.end_current_replica();
                            self.cluster.replicas.begin_replica_anew();
                        }
                        let _ = done.send(());
                    }
                    Some(PersistenceRequest::EndReplica(done)) => {
                        self.end_replication_permanently();
                        let _ = done.send(());
                    }
                    Some(PersistenceRequest::End { keeps_state }) => return self.end(keeps_state).await,
                    None => return,
                },
                Some(done) = async { disk?.finished().await } => self.handle_disk_job_result(done),
                () = answered => {}
                () = self.broker.storage.gate.changed() => {}
                () = self.activity.wait_until_active(), if self.is_asleep => {}
                () = &mut timer => {}
            }
        }
    }

    /// Does all that is due. Returns when to call again, unless something happens before.
    async fn step(&mut self, now: Instant) -> Instant {
        self.read_keeper_answer(now);
        if let Some(disk) = &mut self.saver.disk {
            disk.handle_tick(now);
            if (Some(disk.state()), disk.is_stalled()) != (self.shown.0, self.is_shown_as_stalled) {
                self.report_disk_and_keeper_state();
            }
        }
        let gate = &self.broker.storage.gate;
        let turns_due = gate.poll_unsaved_bursts(self.keeper_round_trip, now);
        if let Some((policy, mark)) = &self.sync {
            self.saver.promise = policy.level(gate.disk_works() && !mark.is_written());
        }
        let is_tick = now >= self.tick_at;
        if is_tick {
            if self.is_asleep
                && let Some((part, _)) = self.broker.storage.unsaved_by_part().next()
                && !self.activity.is_active()
            {
                report_missed_wakeup(part);
            }
            self.activity.begin_round();
        }
        let is_wanted = (is_tick || self.saver.has_room())
            && (gate.take_save_request()
                || self.saver.replica.as_ref().is_some_and(ReplicaSendWindow::wants_batch));
        if is_tick || is_wanted {
            self.save(is_wanted).await;
        }
        if is_tick {
            (self.tick_at, self.is_asleep) = (wakeups::next_aligned_tick(now, IDLE_SAVE_EVERY), true);
            let uncopied = self.replica.as_ref().map_or(0, |(_, full_sync)| full_sync.sessions());
            self.cluster.context.work.note(LongWorkKind::Replica, uncopied, now);
            self.request_sync();
        }
        let replica_due = self.send_replica_pieces(now);
        while let Some((job, disk)) = self.saver.poll_disk(now).zip(self.disk.as_mut()) {
            disk.start(job);
        }
        self.review_wait_for_keeper();
        let progress = self.saver.poll_progress();
        self.release_batch_waiters(progress);
        if let Some((policy, mark)) = &mut self.sync
            && mark.set_wanted(policy.poll_wants_mark(self.broker.storage.gate.waits_for_replica(), progress))
        {
            self.cluster.transport.note_identity_file_outdated();
        }
        if self.is_asleep && (self.activity.is_active() || self.has_work()) {
            (self.tick_at, self.is_asleep) = (self.tick_at.min(self.next_tick(now)), false);
        }
        [turns_due, replica_due].into_iter().flatten().fold(self.tick_at, Instant::min)
    }

    /// Returns whether the next tick has work, even without activity.
    fn has_work(&self) -> bool {
        !self.saver.is_idle()
            || self.disk.as_ref().is_some_and(DiskWriter::needs_maintenance_sync)
            || self.broker.storage.unsaved() > 0
    }

    fn next_tick(&self, now: Instant) -> Instant {
        wakeups::next_aligned_tick(
            now,
            if self.disk.is_some() { DATA_DIR_SYNC_EVERY } else { DISKLESS_REPLICA_BATCH_EVERY },
        )
    }

    /// Collects a batch with all new messages.
    async fn save_all(&mut self) {
        self.broker.storage.gate.request_message_save();
        self.save(true).await;
    }

    /// Collects a batch. `is_wanted` says that it was asked for.
    async fn save(&mut self, is_wanted: bool) {
        let (before, clocks) = (self.clocks, InstantWallConverter::read());
        self.clocks = clocks;
        let step = Duration::from_millis(before.to_future_wall_ms(clocks.now).abs_diff(clocks.wall_ms));
        if step > WALL_CLOCK_JUMP_TOLERANCE && self.broker.storage.tracks_unsaved_changes() {
            tracing::info!(?step, "the clock was set, so all stored times are written again");
            self.write_all();
        }
        self.choose_keeper();
        let delay = self
            .replica
            .as_ref()
            .and_then(|(target, _)| self.cluster.replicas.delay_to(target))
            .unwrap_or_default();
        self.keeper_round_trip = delay.round_trip;
        if let Some(replica) = &mut self.saver.replica {
            // A network that was full lately may be a fast one. The send window shows what it carries.
            replica.burst_bytes = delay.burst_bytes().max(self.cluster.network.send_window().size());
            replica.is_slow =
                delay.may_have_low_bandwidth() || replica.is_slow && !replica.state().is_complete();
        }
        if !self.broker.storage.tracks_unsaved_changes() {
            return; // There is neither a disk nor a keeper, nor was there ever one.
        }
        let (mut nothing, mut changes) = (ReplicaFullSync::default(), StoreChanges::default());
        self.broker.storage.bundle_offline_messages(&mut changes).await;
        let with_full_sync =
            self.saver.replica.as_ref().is_some_and(ReplicaSendWindow::may_send_more_initial_state);
        let full_sync =
            self.replica.as_mut().filter(|_| with_full_sync).map_or(&mut nothing, |(_, full_sync)| full_sync);
        let saving = self.broker.storage.take_unsaved(full_sync, &mut changes);
        self.handle_batch(changes, saving, is_wanted);
    }

    /// Writes the whole state to the disk again, and begins the replica anew.
    fn write_all(&mut self) {
        self.end_current_replica();
        self.cluster.replicas.begin_replica_anew();
        let mut rest = self
            .disk
            .as_ref()
            .map(|_| self.broker.storage.begin_full_sync(ReplicaScope::Sessions).with_disk());
        while let Some(full_sync) = &mut rest {
            let mut changes = StoreChanges::default();
            let saving = self.broker.storage.take_unsaved(full_sync, &mut changes);
            rest.take_if(|it| it.is_complete());
            self.handle_batch(changes, saving, true);
        }
    }

    fn handle_batch(&mut self, changes: StoreChanges, saving: CollectedSaveBatch, is_wanted: bool) {
        let is_deferred = !is_wanted && !saving.is_urgent_for_keeper() && self.defer(&changes, clock::now());
        let CollectedSaveBatch { number, origins, waiting, stored, mut passed_on, is_passing, blocks } =
            saving;
        let is_in_use = waiting.has_any() || origins.has_any() || self.cluster.context.has_had_publishes();
        if let Some((policy, _)) = self.sync.as_mut().filter(|_| is_in_use) {
            policy.handle_use();
        }
        let for_keeper = self.replica.as_ref().map(|(_, full_sync)| {
            let has_sessions = self.scope == ReplicaScope::Sessions;
            let bytes = (!is_deferred).then(|| {
                let mut bytes = encode_changes_for_keeper(&changes, self.scope);
                bytes.splice(..0, encode_changes_for_keeper(&self.deferred.take(), self.scope));
                if has_sessions {
                    bytes.append(&mut passed_on);
                    append_body_blocks_for_keeper(&mut bytes, &blocks);
                }
                bytes
            });
            BatchChangesForKeeper {
                bytes,
                is_filled: full_sync.is_complete(),
                is_passing: is_passing && has_sessions,
            }
        });
        // The next batch may have more, such as the rest of a bundle.
        self.broker.context.activity.note_if(|| !changes.is_empty());
        self.saver.handle_batch(number, !changes.is_empty(), for_keeper, clock::now());
        if let Some(disk) = &mut self.disk {
            disk.add(changes);
        }
        if stored.is_awaited() {
            self.request_sync();
        }
        self.origins.push(number, origins);
        self.waiting.push(number, waiting);
        self.stored.push(number, stored);
    }

    /// Keeps the changes for a later batch if the keeper can do without them. Returns whether any changes are kept.
    fn defer(&mut self, changes: &StoreChanges, now: Instant) -> bool {
        self.saver.replica.as_ref().is_some_and(ReplicaSendWindow::may_defer)
            && self.deferred.has_time(now)
            && as_delivery_progress(changes).is_some_and(|progress| self.deferred.add(progress, now))
    }

    fn request_sync(&mut self) {
        let batch = self.saver.last_batch_number();
        if let Some((queue, disk)) = self.saver.disk.as_mut().zip(self.disk.as_ref()) {
            queue.request_sync(batch, disk.needs_maintenance_sync());
        }
    }

    fn handle_disk_job_result(&mut self, done: DiskJobResult) {
        if let Some((queue, disk)) = self.saver.disk.as_mut().zip(self.disk.as_mut()) {
            let job = done.job;
            let has_succeeded = disk.handle_done(done, queue.works());
            queue.handle_done(job, has_succeeded, clock::now());
        }
        self.report_disk_and_keeper_state();
    }

    /// Tells those that have waited for batches.
    fn release_batch_waiters(&mut self, progress: SaveProgress) {
        let storage = &self.broker.storage;
        storage.gate.note_batch_durable(progress.safe);
        if let Some(origins) = self.origins.take_through(progress.written) {
            storage.release_waiting(origins);
        }
        match self.waiting.take_through(progress.safe) {
            Some(waiting) if self.saver.has_no_working_storage() => storage.disconnect_batch_waiters(waiting),
            Some(mut waiting) => {
                while let Some(share) = waiting.split_off() {
                    let broker = self.broker.clone();
                    spawn(async move { broker.storage.release_waiting(share) });
                }
                storage.release_waiting(waiting);
            }
            None => {}
        }
        if let Some(stored) = self.stored.take_through(progress.stored) {
            storage.handle_stored(stored);
        }
        let answering =
            self.saver.replica.as_ref().filter(|replica| replica.state() != ReplicaSyncState::Silent);
        let flushes = self.flushes.take_through(answering.map_or(u64::MAX, ReplicaSendWindow::replicated));
        flushes.into_iter().flatten().for_each(|done| _ = done.send(()));
    }

    /// Chooses the node that has the replica. If the former one is lost, the replica begins anew on another node.
    fn choose_keeper(&mut self) {
        let now = clock::now();
        if self.has_ended
            || self.replica.is_none() && self.searched_at.is_some_and(|at| now < at + KEEPER_SEARCH_EVERY)
        {
            return;
        }
        self.searched_at = Some(now);
        if self.saver.replica.as_ref().is_some_and(ReplicaSendWindow::is_overflown) {
            self.cluster.replicas.begin_replica_anew();
        }
        match self.cluster.replicas.check_or_choose_keeper(self.scope) {
            None => self.end_current_replica(),
            Some(OwnKeeperState::Working) if self.replica.is_some() => {}
            Some(OwnKeeperState::Silent) => {
                self.saver.replica.iter_mut().for_each(ReplicaSendWindow::handle_silence)
            }
            Some(OwnKeeperState::New | OwnKeeperState::Working) => {
                self.end_current_replica();
                if let Some(target) = self.cluster.replicas.target() {
                    self.replica = Some((target, self.broker.storage.begin_full_sync(self.scope)));
                    self.saver.handle_new_keeper(now);
                }
            }
        }
        self.report_disk_and_keeper_state();
    }

    fn read_keeper_answer(&mut self, now: Instant) {
        let Some(((target, _), window)) = self.replica.as_mut().zip(self.saver.replica.as_mut()) else {
            return;
        };
        let replicas = &self.cluster.replicas;
        match target.answer() {
            ReplicaAnswer::Refused => self.end_current_replica(),
            ReplicaAnswer::Pieces(pieces) if window.is_busy() => {
                let may_await = self.scope == ReplicaScope::Sessions && !replicas.is_keeper_in_other_site();
                window.handle_ack(pieces, replicas.keeper_lacks_blocks(), may_await, now);
                self.report_disk_and_keeper_state();
            }
            ReplicaAnswer::Pieces(_) => {}
        }
    }

    /// Sends the keeper what it is to get now. Returns when to call again, unless the keeper answers before.
    fn send_replica_pieces(&mut self, now: Instant) -> Option<Instant> {
        let (target, _) = self.replica.as_ref()?;
        let window = self.saver.replica.as_mut()?;
        let mut due = None;
        if window.is_busy() {
            let way = self.cluster.replicas.way_to(target);
            window.handle_way(way, now);
            let mut has_room = way.is_reachable && way.has_room;
            while has_room && let Some(piece) = window.poll_piece(now) {
                has_room = self.cluster.replicas.send_piece(target, piece);
            }
            due = match window.state() {
                ReplicaSyncState::Silent => None,
                _ if window.has_piece() => Some(now + Duration::from_millis(1)),
                _ => Some(wakeups::next_aligned_tick(now, DATA_DIR_SYNC_EVERY)),
            };
        }
        self.report_disk_and_keeper_state();
        due
    }

    /// Ends the replica. Clients do not wait for it any more.
    fn end_current_replica(&mut self) {
        (self.replica, self.saver.replica, self.deferred) = Default::default();
        self.report_disk_and_keeper_state();
    }

    /// Ends the replica for good. Origins keep the forwards that it does not have.
    fn end_replication_permanently(&mut self) {
        self.has_ended = true;
        self.cluster.streams.hold();
        self.end_current_replica();
    }

    /// Tells the broker and the cluster what follows from the states of disk and keeper.
    fn report_disk_and_keeper_state(&mut self) {
        let disk = self.saver.disk.as_ref().map(|disk| disk.state());
        let keeper = self.saver.replica.as_ref().map(ReplicaSendWindow::state);
        let (former_disk, former) = std::mem::replace(&mut self.shown, (disk, keeper));
        if let Some(disk) = disk.filter(|disk| Some(disk.name()) != former_disk.map(DiskState::name)) {
            event::reached("saver", disk.name());
            self.broker.storage.note_disk(disk == DiskState::Working);
            if let Some((writer, _)) = self.disk.as_ref().zip(former_disk) {
                writer.log_state(disk);
                self.cluster.replicas.announce_disk(disk == DiskState::Working);
            }
        }
        let is_stalled = self.saver.disk.as_ref().is_some_and(|disk| disk.is_stalled());
        if std::mem::replace(&mut self.is_shown_as_stalled, is_stalled) != is_stalled {
            self.broker.storage.note_disk_stalled(is_stalled);
        }
        let is_silent = keeper == Some(ReplicaSyncState::Silent);
        if let Some((target, _)) = self.replica.as_ref().filter(|_| is_silent || keeper != former) {
            self.cluster.replicas.note_silent(target, is_silent);
        }
        if keeper != former {
            self.broker.context.activity.note();
            let state = keeper.map_or("no keeper", ReplicaSyncState::name);
            event::reached("saver", state);
            event::emit(|| {
                NodeEvent::Replica(
                    self.replica.as_ref().map(|(target, _)| target.keeper().clone()).zip(keeper),
                )
            });
            let is_awaited = keeper.is_some_and(ReplicaSyncState::is_awaited);
            if former.is_some_and(ReplicaSyncState::is_awaited) && !is_awaited && !self.has_ended {
                // The keeper may continue the sessions in its replica, so these are ready for a merge.
                self.broker.sessions.start_all_merge_logs();
            }
            self.review_wait_for_keeper();
            if keeper.is_some_and(ReplicaSyncState::is_complete) {
                self.cluster.replicas.announce_replica_complete(self.scope);
            }
            if is_silent {
                self.broker.storage.gate.request_save_now(); // The next batch looks for another keeper.
            }
        }
        self.cluster
            .replicas
            .set_own_replica_complete(self.saver.replica.as_ref().is_some_and(ReplicaSendWindow::is_whole));
    }

    fn review_wait_for_keeper(&mut self) {
        self.saver.handle_suspension(!self.has_ended && self.cluster.context.was_suspended());
        let (storage, waits) = (&self.broker.storage, self.saver.waits_for_keeper());
        if storage.gate.waits_for_replica() != waits {
            storage.wait_for_replica(waits);
        }
    }

    /// Writes the last changes or deletes the state.
    async fn end(mut self, keeps_state: bool) {
        self.end_replication_permanently();
        if keeps_state {
            self.broker.storage.set_qos0_retained_save_delay(Duration::ZERO);
            self.save_all().await;
        }
        let Some(mut disk) = self.disk else { return };
        while let Some(done) = disk.finished().await {
            disk.handle_done(done, true);
        }
        if keeps_state { disk.write_and_sync_remaining().await } else { disk.delete().await }
    }
}
