//! Tracks numbered batches of changes on their way to the disk and to the keeper. Several may be under way at once.
//!
//! For example, node A queues a publish to `farm/pump` for the offline client `pump` in batch 7. The publisher gets its
//! PUBACK when A has written batch 7, and A's keeper B has acknowledged it.
//!
//! | a batch is | when | and then |
//! |---|---|---|
//! | written | the kernel has it, so the end of the process does not lose it | other nodes get their acknowledgements |
//! | safe | it is written, and the keeper has it or it is synced, as [`SyncPolicy`] demands | clients get the output that follows from it |
//! | stored | it is safe and synced | other nodes may forget what they have sent for it |
//!
//! Each stage is reached in the order of the batches, so one number says how far it is.

mod deferral;
mod disk_queue;
mod pending;
mod replica_window;
mod sync_policy;
#[cfg(test)]
mod tests;

use std::time::Instant;

pub use deferral::{DeferredChanges, REPLICA_DEFERRAL_MAX};
pub use disk_queue::{DISK_HANGS_AFTER, DISK_STALLS_AFTER, DiskJob, DiskState, DiskWriteScheduler};
pub use pending::PendingByBatch;
pub use replica_window::{
    BatchChangesForKeeper, KEEPER_SILENT_AFTER, KeeperPathState, ReplicaPiece, ReplicaSendWindow,
    ReplicaSyncState,
};
pub use sync_policy::SyncPolicy;

/// Tracks how far a node's batches of changes are written, replicated and synced.
#[derive(Debug)]
pub struct SaveTracker {
    /// The batches on their way to the disk, if there is one.
    pub disk: Option<DiskWriteScheduler>,
    /// The batches on their way to the keeper, if there is one.
    pub replica: Option<ReplicaSendWindow>,
    /// How durable a batch has to be on disk before clients get their acknowledgements.
    pub promise: DiskDurabilityLevel,
    /// Whether a keeper has had a current replica, and this node has not gone on without it since.
    relies_on_keeper: bool,
    collected: u64,
    progress: SaveProgress,
}

/// How durable a batch of changes has to be on disk before clients get their acknowledgements.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskDurabilityLevel {
    /// The batch is written to the kernel, but need not be synced.
    Written,
    /// The batch is written. It also has to be synced, unless clients wait until a keeper has it.
    SyncedOrReplicated,
    /// The batch is synced to the disk.
    Synced,
}

/// The number of the last batch of changes that has reached each stage of durability. No number ever decreases.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SaveProgress {
    /// The last batch that was written to the kernel. While the disk fails or stalls, all batches count as written, and
    /// other nodes keep what they have sent.
    pub written: u64,
    /// The last batch that is durable enough to be acknowledged to clients, unless [`SaveTracker::has_no_working_storage`].
    pub safe: u64,
    /// The last batch that is synced to the disk, and is on the keeper if clients wait for that.
    pub stored: u64,
}

impl SaveTracker {
    /// Creates a saver without a keeper.
    pub fn new(has_disk: bool) -> SaveTracker {
        SaveTracker {
            disk: has_disk.then(DiskWriteScheduler::default),
            replica: None,
            promise: DiskDurabilityLevel::Written,
            relies_on_keeper: false,
            collected: 0,
            progress: SaveProgress::default(),
        }
    }

    /// Returns the number of the last batch.
    pub fn last_batch_number(&self) -> u64 {
        self.collected
    }

    /// Returns whether all batches are stored, and neither the disk nor a keeper that answers needs a further one.
    pub fn is_idle(&self) -> bool {
        self.progress.stored == self.collected
            && self.disk.as_ref().is_none_or(DiskWriteScheduler::works)
            && self.replica.as_ref().is_none_or(ReplicaSendWindow::is_idle)
    }

    /// Returns whether another batch could be written or sent now. Until then, changes accumulate for the next batch.
    pub fn has_room(&self) -> bool {
        match self.disk.as_ref().filter(|disk| disk.works()) {
            Some(disk) => !disk.is_writing(),
            None => self
                .replica
                .as_ref()
                .is_none_or(|replica| !replica.state().is_awaited() || replica.has_room()),
        }
    }

    /// Begins a replica on a new keeper. It gets the batches from now on.
    pub fn handle_new_keeper(&mut self, now: Instant) {
        self.replica = Some(ReplicaSendWindow::new(self.collected, now));
    }

    /// Handles the next batch. `for_keeper` is given if there is a keeper.
    pub fn handle_batch(
        &mut self,
        batch: u64,
        changes_disk: bool,
        for_keeper: Option<BatchChangesForKeeper>,
        now: Instant,
    ) {
        assert_eq!(batch, self.collected + 1, "a batch is missing");
        assert_eq!(for_keeper.is_some(), self.replica.is_some(), "the keeper has to get each batch");
        self.collected = batch;
        if let Some(disk) = self.disk.as_mut().filter(|_| changes_disk) {
            disk.handle_batch(batch);
        }
        if let Some((replica, for_keeper)) = self.replica.as_mut().zip(for_keeper) {
            replica.handle_batch(batch, for_keeper, now);
        }
    }

    /// Handles whether this process was suspended lately. Call this after each change of the replica's state.
    ///
    /// The keeper may take a suspended node for dead, and continue its sessions. So until the node has a current replica
    /// again, or has run for a while, no batch becomes safe: the keeper would repeat its deliveries.
    pub fn handle_suspension(&mut self, was_suspended: bool) {
        self.relies_on_keeper = self.has_current_replica() || self.relies_on_keeper && was_suspended;
    }

    /// Returns whether clients learn of a change only when a keeper has it.
    pub fn waits_for_keeper(&self) -> bool {
        self.relies_on_keeper || self.awaited_replica().is_some()
    }

    /// Returns the next job to start for the disk.
    pub fn poll_disk(&mut self, now: Instant) -> Option<DiskJob> {
        let waits_for_sync = self.waits_for_sync();
        self.disk.as_mut()?.poll_job(waits_for_sync, now)
    }

    /// Returns how far the batches are written, safe to acknowledge, and synced.
    pub fn poll_progress(&mut self) -> SaveProgress {
        let before = |first: Option<u64>| first.map_or(self.collected, |first| first - 1);
        let working = self.disk.as_ref().filter(|disk| disk.works());
        let written = before(working.and_then(DiskWriteScheduler::first_unwritten));
        let synced = before(self.disk.as_ref().and_then(DiskWriteScheduler::first_unsynced));
        let replicated = match self.relies_on_keeper && !self.has_current_replica() {
            true => 0,
            false => self.awaited_replica().map_or(self.collected, ReplicaSendWindow::replicated),
        };
        let promised = if self.waits_for_sync() && working.is_some() { synced } else { written };
        let last = self.progress;
        let progress = SaveProgress {
            written: last.written.max(if working.is_some_and(DiskWriteScheduler::is_stalled) {
                self.collected
            } else {
                written
            }),
            safe: last.safe.max(promised.min(replicated)),
            stored: last.stored.max(synced.min(replicated)),
        };
        let stages = [progress.stored, progress.safe, progress.written, self.collected];
        assert!(stages.is_sorted(), "a batch has skipped a stage: {self:?}");
        self.progress = progress;
        progress
    }

    /// Returns whether the disk fails and no keeper stands in for it. Clients must not be told that a batch is safe.
    pub fn has_no_working_storage(&self) -> bool {
        self.disk.as_ref().is_some_and(|disk| !disk.works())
            && (self.promise == DiskDurabilityLevel::Synced || self.awaited_replica().is_none())
    }

    fn has_current_replica(&self) -> bool {
        self.replica.as_ref().is_some_and(|replica| replica.state() == ReplicaSyncState::Awaited)
    }

    fn awaited_replica(&self) -> Option<&ReplicaSendWindow> {
        self.replica.as_ref().filter(|replica| replica.state().is_awaited())
    }

    fn waits_for_sync(&self) -> bool {
        match self.promise {
            DiskDurabilityLevel::Written => false,
            DiskDurabilityLevel::SyncedOrReplicated => self.awaited_replica().is_none(),
            DiskDurabilityLevel::Synced => true,
        }
    }
}
