//! Runs the jobs for the data directory on threads that may block.

use std::sync::Arc;
use std::time::Duration;

use prometheus::IntCounter;
use rumormq_custody::saver::{DISK_HANGS_AFTER, DiskJob, DiskState};
use rumormq_machine::{BlockingTask, spawn_blocking};
use rumormq_storage::store::{StateFile, StoreChanges, StoreError};

use crate::broker::Broker;
use crate::node::blocking::blocking;

/// The state file, with the changes that are not written yet.
pub(super) struct DiskWriter {
    state: Arc<StateFile>,
    broker: Arc<Broker>,
    errors: IntCounter,
    changes: StoreChanges,
    writing: Option<BlockingTask<DiskJobResult>>,
    syncing: Option<BlockingTask<DiskJobResult>>,
    /// Whether the volume was nearly full after the last job.
    is_short: bool,
    /// Whether the operator has set no budget.
    follows_volume: bool,
}

/// The result of a job.
pub(super) struct DiskJobResult {
    pub job: DiskJob,
    /// The names of the blocks that were written, or the error with the changes that were not.
    result: Result<Vec<u64>, (StoreError, StoreChanges)>,
    free: Option<u64>,
}

impl DiskWriter {
    pub fn new(
        state: Arc<StateFile>,
        broker: Arc<Broker>,
        errors: IntCounter,
        follows_volume: bool,
    ) -> DiskWriter {
        let changes = StoreChanges::default();
        DiskWriter {
            state,
            broker,
            errors,
            changes,
            writing: None,
            syncing: None,
            is_short: false,
            follows_volume,
        }
    }

    /// Adds changes to those of the next write.
    pub fn add(&mut self, changes: StoreChanges) {
        self.changes.append(changes);
    }

    /// Returns whether a sync has work even if nothing was written.
    pub fn needs_maintenance_sync(&self) -> bool {
        self.is_short || self.state.wants_tidy()
    }

    /// Starts a job.
    pub fn start(&mut self, job: DiskJob) {
        let (running, changes) = match job {
            DiskJob::Sync => (&mut self.syncing, StoreChanges::default()),
            DiskJob::Write | DiskJob::WriteAndSync => (&mut self.writing, std::mem::take(&mut self.changes)),
        };
        let state = self.state.clone();
        let may_have_urgent = job != DiskJob::Sync && self.broker.has_urgent_topics();
        let former = running.replace(spawn_blocking(move || {
            // On a full disk the changes must still be tried, because they may make room. The next job tries again.
            let _ = may_have_urgent.then(|| state.allow_urgent_messages());
            run(&state, job, changes)
        }));
        assert!(former.is_none(), "two jobs of one kind run");
    }

    /// Resolves when a job has ended. Returns `None` if none runs.
    pub async fn finished(&mut self) -> Option<DiskJobResult> {
        let ended = tokio::select! {
            biased;
            Some(ended) = wait_for_disk_job(&mut self.writing) => ended,
            Some(ended) = wait_for_disk_job(&mut self.syncing) => ended,
            else => return None,
        };
        Some(ended)
    }

    /// Reports the result of a job, and returns whether it has succeeded. `has_worked` says whether the disk had until
    /// then. After a failure the node keeps serving.
    pub fn handle_done(
        &mut self,
        DiskJobResult { result, free, .. }: DiskJobResult,
        has_worked: bool,
    ) -> bool {
        let blocks = &self.broker.context.blocks;
        let volume = free.and_then(|free| blocks.measure_disk_space(Some(free)));
        if let Some(volume) = volume.filter(|_| self.follows_volume) {
            blocks.raise_disk_budget(usize::try_from(volume.capacity() / 2).unwrap_or(usize::MAX));
        }
        let is_short = volume.is_some_and(|it| {
            it.is_low_on_space(blocks.usage().disk, self.broker.histories.evictable_bytes())
        });
        self.broker.storage.note_short_of_space(is_short);
        let was_short = std::mem::replace(&mut self.is_short, is_short);
        if was_short && !is_short {
            tracing::info!("the volume of the data directory has room again");
        } else if !was_short && is_short && result.is_ok() {
            tracing::warn!(
                free,
                "the volume of the data directory is nearly full, so QoS 1 and 2 publishes for persistent sessions are refused: make room"
            );
        }
        match result {
            Ok(blocks) => {
                self.broker.context.blocks.handle_written(blocks.into_iter());
                true
            }
            Err((error, changes)) => {
                let later = std::mem::replace(&mut self.changes, changes);
                self.changes.append(later);
                self.errors.inc();
                if has_worked {
                    tracing::error!(
                        %error,
                        "the node's state cannot be written: check that its disk has room and works; the node tries again, and refuses \
                         QoS 1 and 2 publishes for persistent sessions meanwhile"
                    );
                }
                false
            }
        }
    }

    /// Logs that the disk has begun to hang, or works again.
    pub fn log_state(&self, state: DiskState) {
        let path = self.state.path().display();
        match state {
            DiskState::Working => tracing::info!(%path, "the node's state is written again"),
            DiskState::Failing(_) => {}
            DiskState::Hanging => {
                self.errors.inc();
                tracing::error!(
                    %path,
                    seconds = DISK_HANGS_AFTER.as_secs(),
                    "the disk hangs: check it; the node refuses QoS 1 and 2 publishes for persistent sessions until it answers again"
                );
            }
        }
    }

    /// Writes and syncs the remaining changes. No job may run.
    pub async fn write_and_sync_remaining(self) {
        let DiskWriter { state, changes, .. } = self;
        if blocking(move || state.write(&changes).or_else(|_| state.write_into_reserve(&changes)))
            .await
            .is_err()
        {
            tracing::error!(
                "the node stops without its last changes, which may be acknowledged messages: check its disk, and whether a keeper had them"
            );
        }
    }

    /// Deletes the state. No job may run.
    pub async fn delete(self) {
        // A block may be read just now.
        let mut shared = self.state;
        let state = loop {
            match Arc::try_unwrap(shared) {
                Ok(state) => break state,
                Err(in_use) => shared = in_use,
            }
            tokio::time::sleep(Duration::from_millis(40)).await;
        };
        if let Err(error) = blocking(move || state.delete()).await {
            tracing::error!(%error, "the node has left its cluster and would find its old state at its next start: remove the file");
        }
    }
}

fn run(state: &StateFile, job: DiskJob, changes: StoreChanges) -> DiskJobResult {
    let result = match job {
        DiskJob::Write => state.write_unsynced(&changes),
        DiskJob::WriteAndSync => state.write(&changes),
        DiskJob::Sync => state.sync(),
    };
    // Space comes back step by step. If a step fails, so will the next batch, which reports it.
    if job == DiskJob::Sync && result.is_ok() && state.wants_tidy() {
        let _ = state.tidy();
    }
    let result = match result {
        Ok(()) => Ok(changes.added_block_ids().collect()),
        Err(error) => Err((error, changes)),
    };
    DiskJobResult { job, result, free: state.free_bytes() }
}

/// Waits for the job, if one runs. Panics go on here.
async fn wait_for_disk_job(job: &mut Option<BlockingTask<DiskJobResult>>) -> Option<DiskJobResult> {
    let ended = job.as_mut()?.await;
    *job = None;
    Some(ended.unwrap_or_else(|panic| std::panic::resume_unwind(panic.into_panic())))
}
