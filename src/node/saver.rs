//! Collects the broker's changes and stores them: in the data directory, and on another node that has a copy.

use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use prometheus::IntCounter;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;

use super::blocking::blocking;
use super::budget::with_disk;
use super::configuration::Configuration;
use super::disk::DiskWriter;
use crate::backlog::{Budget, Exit, LossReason, Publishes, Receiver};
use crate::broker::write_blocks;
use crate::broker::{Broker, FullSync, Saving, Stored, write_changes};
use crate::cluster::copies::{CopyBatch, CopyOutcome, CopyScope, Keeper};
use crate::cluster::{Cluster, wakeups};
use crate::machine::clock;
use crate::machine::clock::Clocks;
use crate::store::{Changes, DataDir, Fsync, StateFile, StoreError, Sync};

/// The time between two batches for the data directory. A change is on disk after this time, as long as the disk keeps
/// up.
const WRITE_EVERY: Duration = Duration::from_millis(50);
/// The time between two batches without a data directory. If a client waits for a copy on another node, the batch is
/// sent at once.
const COPY_EVERY: Duration = Duration::from_millis(500);
/// The time between two searches for a node that can have the copy.
const CHECK_EVERY: Duration = Duration::from_millis(20);
/// The most bytes of changes that wait for a silent keeper. Beyond that, its copy begins anew.
const UNSENT_MAX: usize = 64 << 20;

/// The largest step of the wall clock that stored times may be off by.
const STEP_MAX: Duration = Duration::from_secs(30);

/// The data directory of a node.
pub(super) struct Directory {
    /// The directory itself.
    pub dir: Arc<DataDir>,
    /// When a write reaches the disk.
    pub fsync: Fsync,
    /// The counter of failed writes.
    pub errors: IntCounter,
}

/// The task that collects changes.
pub(super) struct Saver {
    requests: mpsc::UnboundedSender<Request>,
    task: JoinHandle<()>,
}

enum Request {
    /// Saves all changes now.
    Flush(oneshot::Sender<()>),
    /// Sends the keeper nothing more.
    EndCopy(oneshot::Sender<()>),
    /// The last request. `keeps_state` is false if the node belongs to no cluster any more.
    End { keeps_state: bool },
}

impl Saver {
    /// Restores the broker's state from the directory, and saves changes from then on. Another node gets the changes
    /// within `scope`, too.
    pub(super) async fn start(
        directory: Option<Directory>,
        scope: CopyScope,
        budget: Budget,
        broker: Arc<Broker>,
        cluster: Arc<Cluster>,
        configuration: Arc<Configuration>,
    ) -> Result<Saver, StoreError> {
        let fsync = directory.as_ref().map(|directory| directory.fsync);
        let disk = match directory {
            Some(directory) => {
                if StateFile::exists(&directory.dir) {
                    cluster.copies.note_restored();
                }
                Some(load(directory, budget, broker.clone(), configuration).await?)
            }
            None => {
                broker.context.blocks.set_budget(Budget { disk: None, ..budget });
                None
            }
        };
        let waits_for_disk = fsync == Some(Fsync::Always);
        if waits_for_disk {
            broker.storage.gate.wait_for_disk();
            broker.storage.note_disk(true);
        }
        let (requests, asked) = mpsc::unbounded_channel();
        let collector = Collector {
            disk,
            waits_for_disk,
            scope,
            has_ended: false,
            copying: None,
            searched_at: None,
            early: Stored::default(),
            clocks: Clocks::read(),
            broker,
            cluster,
        };
        Ok(Saver { requests, task: tokio::spawn(collector.run(asked)) })
    }

    /// Saves all changes, and waits until all that the node answers for is on another node, at most until `deadline`.
    pub(super) async fn flush(&self, cluster: &Cluster, deadline: Instant) {
        loop {
            self.ask(Request::Flush).await;
            if cluster.is_whole() || clock::now() >= deadline {
                return;
            }
            tokio::time::sleep(CHECK_EVERY).await;
        }
    }

    /// Sends the keeper nothing more, because it takes over its copy.
    pub(super) async fn end_copy(&self) {
        self.ask(Request::EndCopy).await;
    }

    async fn ask(&self, request: fn(oneshot::Sender<()>) -> Request) {
        let (done, is_done) = oneshot::channel();
        let _ = self.requests.send(request(done));
        let _ = is_done.await;
    }

    /// Saves all changes a last time, and ends the task.
    pub(super) async fn stop(self) {
        self.end(true).await;
    }

    /// Deletes the stored state, because the node has left its cluster, and ends the task.
    pub(super) async fn leave(self) {
        self.end(false).await;
    }

    async fn end(self, keeps_state: bool) {
        let _ = self.requests.send(Request::End { keeps_state });
        let _ = self.task.await;
    }
}

async fn load(
    directory: Directory,
    budget: Budget,
    broker: Arc<Broker>,
    configuration: Arc<Configuration>,
) -> Result<DiskWriter, StoreError> {
    let Directory { dir, fsync, errors } = directory;
    let sync = if fsync == Fsync::Never { Sync::No } else { Sync::Yes };
    let to = broker.clone();
    let state = blocking(move || {
        let state = Arc::new(StateFile::open(dir, sync)?);
        to.context.blocks.set_budget(with_disk(budget, &state));
        let restored = to.restore(&state, || configuration.update(None))?;
        for damage in state.damage() {
            tracing::error!(%damage, "the data directory is damaged, and the node goes on without what was hit: check the disk");
            to.context
                .blocks
                .note_exit(Exit::Loss(LossReason::Damage), Receiver::Unknown, || Publishes::unnamed(1));
        }
        if restored.unreadable > 0 {
            tracing::error!(
                path = %state.path().display(),
                entries = restored.unreadable,
                "entries of the data directory cannot be understood and are left out: report it"
            );
        }
        tracing::info!(
            sessions = restored.sessions,
            retained = restored.retained,
            delayed = restored.delayed,
            "the state of the last start is loaded"
        );
        Ok::<_, StoreError>(state)
    });
    Ok(DiskWriter::start(state.await?, broker, errors))
}

struct Collector {
    disk: Option<DiskWriter>,
    /// Whether clients learn of a change only when it is on disk.
    waits_for_disk: bool,
    /// The part of the changes that another node gets.
    scope: CopyScope,
    /// Whether the last batch is under way, which no other node gets.
    has_ended: bool,
    copying: Option<Copying>,
    /// When the last search for a node began.
    searched_at: Option<Instant>,
    /// The progress that counts with the next batch, because the keeper does not have its changes yet.
    early: Stored,
    /// The clocks at the last batch.
    clocks: Clocks,
    broker: Arc<Broker>,
    cluster: Arc<Cluster>,
}

/// The copy on another node, the keeper.
struct Copying {
    /// The sessions that the keeper has still to get.
    full_sync: FullSync,
    /// Changes that the keeper has still to get, encoded.
    unsent: Vec<u8>,
    /// The batch before these, if the keeper has not confirmed it.
    unconfirmed: Option<CopyBatch>,
    /// Whether the keeper has not answered since it fell silent.
    is_silent: bool,
    /// Whether the keeper lacks a part of the copies that are passed on, as of the last batch.
    is_passing: bool,
    /// Whether clients learn of a change only when the keeper has it. This begins shortly before the keeper has
    /// everything.
    is_awaited: bool,
    /// Whether other nodes know that the keeper has everything.
    is_named: bool,
}

impl Collector {
    /// Runs the task. If its [`Saver`] is dropped, the task ends without saving, like a crash.
    async fn run(mut self, mut requests: mpsc::UnboundedReceiver<Request>) {
        let pause = if self.disk.is_some() { WRITE_EVERY } else { COPY_EVERY };
        loop {
            tokio::select! {
                () = wakeups::sleep(pause) => self.save().await,
                // Clients that begin to wait during a batch share the next one.
                () = self.broker.storage.gate.batch_wanted() => self.save().await,
                request = requests.recv() => match request {
                    Some(Request::Flush(done)) => {
                        self.save().await;
                        let _ = done.send(());
                    }
                    Some(Request::EndCopy(done)) => {
                        self.stop_copying();
                        let _ = done.send(());
                    }
                    Some(Request::End { keeps_state }) => {
                        self.stop_copying();
                        if keeps_state {
                            self.broker.storage.let_qos0_wait(Duration::ZERO);
                            self.save().await;
                        }
                        if let Some(disk) = self.disk {
                            disk.end(keeps_state).await;
                        }
                        return;
                    }
                    None => return,
                },
            }
        }
    }

    async fn save(&mut self) {
        let (before, clocks) = (self.clocks, Clocks::read());
        self.clocks = clocks;
        let step = Duration::from_millis(before.to_wall_ms(clocks.now).abs_diff(clocks.wall_ms));
        if step > STEP_MAX && self.broker.storage.notes_unsaved() {
            tracing::info!(?step, "the clock was set, so all stored times are written again");
            self.write_all().await;
        }
        self.choose_keeper();
        if !self.broker.storage.notes_unsaved() {
            return; // There is neither a disk nor a keeper, nor was there ever one.
        }
        self.broker.storage.note_congestion(self.broker.context.blocks.is_congested());
        self.save_batch().await;
        if let Some(copying) = &mut self.copying
            && self.scope == CopyScope::Sessions
            && !copying.is_awaited
            && !self.cluster.copies.is_keeper_far()
            && !copying.is_silent
            && copying.full_sync.is_complete()
        {
            // Only the last changes are missing, so the next batch completes the copy.
            copying.is_awaited = true;
            self.broker.storage.wait_for_copy(true);
            self.save_batch().await;
        }
        if self.copying.as_ref().is_some_and(|it| {
            !it.is_silent
                && (!it.is_named && !self.cluster.copies.keeper_lacks_blocks()
                    || it.is_passing
                    || !it.full_sync.is_complete())
        }) {
            self.broker.storage.gate.wake_writer();
        }
    }

    /// Writes the whole state to the disk again, and begins the copy anew.
    async fn write_all(&mut self) {
        self.end_copying();
        self.cluster.copies.begin_copy_anew();
        let mut rest = self.disk.as_ref().map(|_| self.broker.begin_full_sync(CopyScope::Sessions));
        while let Some(full_sync) = &mut rest {
            let mut changes = Changes::default();
            let saving = self.broker.take_unsaved(full_sync, &mut changes, true);
            rest.take_if(|it| it.is_complete());
            self.write(changes, saving).await;
        }
    }

    async fn save_batch(&mut self) {
        let (mut changes, saving) = self.collect(true);
        if self.awaits_keeper() {
            self.write_early(std::mem::take(&mut changes));
            self.copy().await;
            self.write(changes, saving).await;
        } else {
            self.write(changes, saving).await;
            self.copy().await;
        }
    }

    /// Returns whether clients learn of a change only when the keeper has it.
    fn awaits_keeper(&self) -> bool {
        self.copying.as_ref().is_some_and(|copying| copying.is_awaited)
    }

    /// Collects the changes since the last batch for the disk and the keeper. With `fills`, it also collects the next
    /// sessions that the keeper has still to get. Without it, a batch is on its way to the keeper. If clients wait for
    /// the keeper, they learn of these changes with the next batch.
    fn collect(&mut self, fills: bool) -> (Changes, Saving) {
        let covers = fills || !self.awaits_keeper();
        let (mut nothing, mut changes) = (FullSync::default(), Changes::default());
        let full_sync =
            self.copying.as_mut().filter(|_| fills).map_or(&mut nothing, |copying| &mut copying.full_sync);
        let mut saving = self.broker.take_unsaved(full_sync, &mut changes, covers);
        if let Some(copying) = &mut self.copying {
            copying.unsent.extend(write_changes(&changes, self.scope));
            if self.scope == CopyScope::Sessions {
                copying.unsent.append(&mut saving.passed_on);
                write_blocks(&mut copying.unsent, &std::mem::take(&mut saving.blocks));
                copying.is_passing = saving.is_passing || copying.is_passing && !fills;
            }
            if copying.is_passing {
                self.cluster.copies.note_whole(false);
            }
        }
        let mut progress = std::mem::take(&mut self.early);
        progress.append(saving.stored);
        (changes, Saving { stored: progress, ..saving })
    }

    /// Gives changes to the disk before the keeper has them, because the keeper may be silent.
    fn write_early(&self, changes: Changes) {
        if let Some(disk) = self.disk.as_ref().filter(|_| !changes.is_empty()) {
            disk.write(changes, None);
        }
    }

    async fn write(&mut self, changes: Changes, Saving { waiting, stored, .. }: Saving) {
        let is_changed = !changes.is_empty() || !stored.is_empty();
        let is_written = match &self.disk {
            None => {
                self.broker.storage.handle_stored(stored);
                true
            }
            Some(disk) if self.waits_for_disk && is_changed => disk.write_now(changes, stored).await,
            // If the keeper has just fallen silent, the changes have gone to the disk early, and are not among these.
            Some(disk)
                if (is_changed || waiting.has_clients()) && self.broker.storage.gate.disk_stands_in() =>
            {
                disk.write_now(changes, stored).await
            }
            // This only slows down publishers. Nobody was promised that the disk has the changes.
            Some(disk) if self.broker.context.blocks.is_congested() => {
                disk.write_now(changes, stored).await;
                true
            }
            Some(disk) => {
                disk.write(changes, Some(stored));
                true
            }
        };
        match is_written {
            true => self.broker.storage.release_waiting(waiting),
            false => self.broker.storage.give_up_waiting(waiting),
        }
    }

    /// Chooses the node that has the copy. If the former one is lost, the copy begins anew on another node.
    fn choose_keeper(&mut self) {
        if self.has_ended
            || self.copying.is_none()
                && self.searched_at.is_some_and(|searched_at| clock::since(searched_at) < CHECK_EVERY)
        {
            return;
        }
        self.searched_at = Some(clock::now());
        if self.copying.as_ref().is_some_and(|it| it.is_silent && it.unsent.len() > UNSENT_MAX) {
            self.cluster.copies.begin_copy_anew();
        }
        match self.cluster.keeper(self.scope) {
            None => self.end_copying(),
            Some(Keeper::Working) if self.copying.is_some() => {}
            Some(Keeper::Silent) => self.handle_silence(),
            Some(Keeper::New | Keeper::Working) => {
                self.end_copying();
                self.copying = Some(Copying {
                    full_sync: self.broker.begin_full_sync(self.scope),
                    unsent: Vec::new(),
                    unconfirmed: None,
                    is_silent: false,
                    is_passing: false,
                    is_awaited: false,
                    is_named: false,
                });
            }
        }
    }

    /// Goes on without the keeper. It may continue the sessions in its copy, so these are ready for a merge.
    fn handle_silence(&mut self) {
        let Some(copying) = &mut self.copying else { return };
        self.cluster.copies.note_whole(false);
        (copying.is_silent, copying.is_named) = (true, false);
        if std::mem::take(&mut copying.is_awaited) {
            if !self.has_ended {
                self.broker.sessions.expect_stale_sessions();
            }
            self.broker.storage.wait_for_copy(false);
        }
    }

    /// Ends the copy. Clients do not wait for it any more.
    fn end_copying(&mut self) {
        self.handle_silence();
        self.copying = None;
    }

    /// Ends the copy for good. Origins keep the forwards that it does not have.
    fn stop_copying(&mut self) {
        self.has_ended = true;
        self.cluster.streams.hold();
        self.end_copying();
    }

    /// Sends the keeper what it has still to get. Further changes reach the disk meanwhile. If no client waits for the
    /// keeper, clients learn of them.
    async fn copy(&mut self) {
        let Some(batch) = self.next_batch() else { return };
        let (cluster, is_awaited) = (self.cluster.clone(), self.awaits_keeper());
        let outcome = {
            let mut copied = pin!(cluster.copies.copy(&batch));
            loop {
                tokio::select! {
                    biased;
                    outcome = &mut copied => break outcome,
                    () = tokio::time::sleep(WRITE_EVERY), if self.disk.is_some() => {}
                    () = self.broker.storage.gate.batch_wanted(), if !is_awaited => {}
                }
                let (changes, saving) = self.collect(false);
                if is_awaited {
                    self.write_early(changes);
                    self.early = saving.stored;
                } else {
                    self.write(changes, saving).await;
                }
            }
        };
        match (outcome, &mut self.copying) {
            (CopyOutcome::Copied, _) => self.handle_copied(),
            (CopyOutcome::Silent, Some(copying)) => {
                copying.unconfirmed = Some(batch);
                self.handle_silence();
            }
            _ => self.end_copying(),
        }
    }

    /// Returns the next batch for the keeper. Returns `None` if none is due.
    fn next_batch(&mut self) -> Option<CopyBatch> {
        let copying = self.copying.as_mut()?;
        // The first batches are sent even if they are empty, because they show that the keeper has everything.
        let has_all = copying.is_named && !self.cluster.copies.keeper_lacks_blocks();
        if copying.unconfirmed.is_some() || has_all && copying.unsent.is_empty() {
            self.cluster.copies.note_whole(copying.is_named && !copying.is_passing);
            return copying.unconfirmed.take();
        }
        let batch = self.cluster.copies.next_batch(std::mem::take(&mut copying.unsent));
        if batch.is_none() {
            self.end_copying();
        }
        batch
    }

    fn handle_copied(&mut self) {
        let Some(copying) = &mut self.copying else { return };
        copying.is_silent = false;
        // No client waits for the copy of a will, nor for one in another site.
        let is_complete = copying.full_sync.is_complete()
            && (copying.is_awaited || self.scope == CopyScope::Wills || self.cluster.copies.is_keeper_far());
        if is_complete
            && !self.cluster.copies.keeper_lacks_blocks()
            && !std::mem::replace(&mut copying.is_named, true)
        {
            self.cluster.name_keeper(self.scope);
        }
        self.cluster.copies.note_whole(copying.is_named && !copying.is_passing);
    }
}
