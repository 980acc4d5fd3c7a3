//! Collects the broker's changes and stores them: in the data directory, and on another node that has a replica.
//!
//! [`custody::saver`](rumormq_custody::saver) decides. `driver` feeds it, and `disk` runs its jobs.

mod disk;
mod driver;
mod unsynced_mark;

use std::sync::Arc;
use std::time::{Duration, Instant};

use prometheus::IntCounter;
use rumormq_custody::ProgressDeadline;
use rumormq_custody::saver::SyncPolicy;
use rumormq_machine::{clock, spawn};
use rumormq_storage::backlog::{
    BacklogBudget, BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason,
};
use rumormq_storage::store::{DataDir, Fsync, FsyncMode, StateFile, StoreError};
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;

use super::blocking::blocking;
use super::budget::with_default_disk_budget;
use super::configuration::ConfigApplier;
use crate::broker::Broker;
use crate::cluster::Cluster;
use crate::cluster::custody::replicas::ReplicaScope;
use disk::DiskWriter;
use driver::PersistenceDriver;
pub(super) use unsynced_mark::UnsyncedMark;

/// The time between two searches for a node that can have the replica.
const KEEPER_SEARCH_EVERY: Duration = Duration::from_millis(20);
/// The time after which a replica that gets no further counts as stuck.
const REPLICA_STALL_TIMEOUT: Duration = Duration::from_secs(5);

/// The data directory of a node.
pub(super) struct PersistenceDirectory {
    /// The directory itself.
    pub dir: Arc<DataDir>,
    /// When a write reaches the disk.
    pub fsync: Fsync,
    /// Whether the file `identity` allows acknowledgements before a sync.
    pub mark: Arc<UnsyncedMark>,
    /// The counter of failed writes.
    pub errors: IntCounter,
    /// The downtime by which nothing in it ages.
    pub skipped: Duration,
    /// The budget for the disk in the last run.
    pub last_budget: Option<u64>,
}

/// The task that collects changes.
pub(super) struct PersistenceHandle {
    requests: mpsc::UnboundedSender<PersistenceRequest>,
    task: JoinHandle<()>,
}

enum PersistenceRequest {
    /// Collects all changes now, and waits until the keeper has them or is silent.
    Flush(oneshot::Sender<()>),
    /// Sends the keeper all of the state from now on, and not only the wills.
    ReplicateAll(oneshot::Sender<()>),
    /// Sends the keeper nothing more.
    EndReplica(oneshot::Sender<()>),
    /// The last request. `keeps_state` is false if the node belongs to no cluster any more.
    End { keeps_state: bool },
}

impl PersistenceHandle {
    /// Restores the broker's state from the directory, and saves changes from then on. Another node gets the changes
    /// within `scope`, too.
    pub(super) async fn start(
        directory: Option<PersistenceDirectory>,
        scope: ReplicaScope,
        budget: BacklogBudget,
        broker: Arc<Broker>,
        cluster: Arc<Cluster>,
        configuration: Arc<ConfigApplier>,
    ) -> Result<PersistenceHandle, StoreError> {
        let sync = directory.as_ref().map(|it| (SyncPolicy::new(it.fsync), it.mark.clone()));
        let stored_at = clock::with_earlier_cluster_time(
            directory.as_ref().map_or(Duration::ZERO, |it| it.skipped),
            clock::InstantWallConverter::read,
        );
        let disk = match directory {
            Some(directory) => {
                if StateFile::exists(&directory.dir) {
                    cluster.replicas.note_restored();
                }
                let is_always = directory.fsync == Fsync::Always;
                let disk = load(directory, budget, broker.clone(), configuration).await?;
                if is_always {
                    broker.storage.gate.require_disk_sync();
                }
                Some(disk)
            }
            None => {
                broker.context.blocks.set_budget(BacklogBudget { disk: None, ..budget });
                None
            }
        };
        let (requests, asked) = mpsc::unbounded_channel();
        Ok(PersistenceHandle {
            requests,
            task: spawn(PersistenceDriver::new(disk, sync, scope, stored_at, broker, cluster).run(asked)),
        })
    }

    /// Saves all changes, and waits until all that the node answers for is on another node. After `deadline`, it waits
    /// only while replicas make progress.
    pub(super) async fn flush(&self, cluster: &Cluster, deadline: Instant) {
        let mut patience = ProgressDeadline::new(deadline, REPLICA_STALL_TIMEOUT);
        loop {
            self.ask(PersistenceRequest::Flush).await;
            if cluster.replicas.is_whole()
                || !patience.lasts(cluster.context.session_work_left_by_node(), clock::now())
            {
                return;
            }
            tokio::time::sleep(KEEPER_SEARCH_EVERY).await;
        }
    }

    /// Lets the keeper have all that the node answers for, and not only the wills.
    pub(super) async fn enable_full_replication(&self) {
        self.ask(PersistenceRequest::ReplicateAll).await;
    }

    /// Sends the keeper nothing more, because it takes over its replica.
    pub(super) async fn end_replica(&self) {
        self.ask(PersistenceRequest::EndReplica).await;
    }

    async fn ask(&self, request: fn(oneshot::Sender<()>) -> PersistenceRequest) {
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
        let _ = self.requests.send(PersistenceRequest::End { keeps_state });
        let _ = self.task.await;
    }
}

async fn load(
    directory: PersistenceDirectory,
    budget: BacklogBudget,
    broker: Arc<Broker>,
    configuration: Arc<ConfigApplier>,
) -> Result<DiskWriter, StoreError> {
    let PersistenceDirectory { dir, fsync, errors, skipped, last_budget, .. } = directory;
    let sync = if fsync == Fsync::Never { FsyncMode::No } else { FsyncMode::Yes };
    let to = broker.clone();
    let state = blocking(move || {
        let state = Arc::new(StateFile::open(dir, sync)?);
        to.context.blocks.set_budget(with_default_disk_budget(budget, &state, last_budget));
        let restored =
            clock::with_earlier_cluster_time(skipped, || to.restore(&state, || configuration.update(None)))?;
        for damage in state.damage() {
            tracing::error!(%damage, "the data directory is damaged, and the node goes on without what was hit: check the disk");
            to.context.blocks.note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::Damage),
                BacklogReceiver::Unknown,
                || CountedPublishIds::unnamed(1),
            );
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
    Ok(DiskWriter::new(state.await?, broker, errors, budget.disk.is_none()))
}
