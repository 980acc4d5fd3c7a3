//! The batches on their way to the disk. One write and one sync run at a time, beside each other.

use std::time::{Duration, Instant};

/// The shortest pause between the starts of two attempts after an error. The pause is also at least four times as long
/// as the failed attempt took, because it takes seconds to open a large file again.
const DISK_RETRY_PAUSE_MIN: Duration = Duration::from_secs(1);
/// Other nodes do not wait for a job that has run for this long. Clients see nothing of that, so a slow card does not flap.
pub const DISK_STALLS_AFTER: Duration = Duration::from_secs(2);
/// A disk fails if a job has run for this long. It works again after a job that takes less than half of it.
pub const DISK_HANGS_AFTER: Duration = Duration::from_secs(8);
/// A longer time between two ticks was a suspension of the process, for which the disk is not to blame.
const TICK_PAUSE_MAX: Duration = Duration::from_millis(1500);

/// Schedules the writes and syncs of batches of changes. Each stage stores the number of its oldest non-empty batch.
#[derive(Debug, Default)]
pub struct DiskWriteScheduler {
    state: DiskState,
    queued: Option<u64>,
    writing: Option<RunningDiskJob>,
    unsynced: Option<u64>,
    syncing: Option<RunningDiskJob>,
    /// The first and the last batch after whose write a sync is wanted.
    sync_after: Option<(u64, u64)>,
    ticked: Option<Instant>,
}

/// The health of the disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DiskState {
    /// No job has failed since the last synced write.
    #[default]
    Working,
    /// A job has failed. The next attempt is at this time.
    Failing(Instant),
    /// A job has run for [`DISK_HANGS_AFTER`], and no quick one has followed.
    Hanging,
}

/// A disk operation that blocks its thread.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DiskJob {
    /// Gives the kernel the changes of all batches so far.
    Write,
    /// Writes the changes of all batches so far, and waits until everything ever written is synced to the disk.
    WriteAndSync,
    /// Waits until the disk has all that is written, and does upkeep.
    Sync,
}

#[derive(Clone, Copy, Debug)]
struct RunningDiskJob {
    first: Option<u64>,
    began: Instant,
}

impl DiskState {
    /// Returns the state's name in traces.
    pub fn name(self) -> &'static str {
        match self {
            DiskState::Working => "disk working",
            DiskState::Failing(_) => "disk failing",
            DiskState::Hanging => "disk hanging",
        }
    }
}

impl DiskWriteScheduler {
    /// Returns the health of the disk.
    pub fn state(&self) -> DiskState {
        self.state
    }

    /// Returns whether the disk works.
    pub fn works(&self) -> bool {
        self.state == DiskState::Working
    }

    /// Returns whether a job had run for [`DISK_STALLS_AFTER`] at the last tick.
    pub fn is_stalled(&self) -> bool {
        self.longest_job() >= DISK_STALLS_AFTER
    }

    fn longest_job(&self) -> Duration {
        let began = self.writing.iter().chain(&self.syncing).map(|job| job.began).min();
        self.ticked.zip(began).map_or(Duration::ZERO, |(now, began)| now.saturating_duration_since(began))
    }

    /// Notes how long the jobs have run. Call this at least once a second.
    pub fn handle_tick(&mut self, now: Instant) {
        let pause =
            self.ticked.replace(now).map_or(Duration::ZERO, |last| now.saturating_duration_since(last));
        for job in self.writing.iter_mut().chain(&mut self.syncing).filter(|_| pause > TICK_PAUSE_MAX) {
            job.began = (job.began + pause).min(now);
        }
        if self.longest_job() >= DISK_HANGS_AFTER {
            self.state = DiskState::Hanging;
        }
    }

    pub(super) fn is_writing(&self) -> bool {
        self.writing.is_some()
    }

    pub(super) fn first_unwritten(&self) -> Option<u64> {
        self.writing.and_then(|job| job.first).or(self.queued)
    }

    pub(super) fn first_unsynced(&self) -> Option<u64> {
        let stages = [self.syncing.and_then(|job| job.first), self.unsynced, self.first_unwritten()];
        stages.into_iter().flatten().min()
    }

    pub(super) fn handle_batch(&mut self, batch: u64) {
        self.queued.get_or_insert(batch);
    }

    /// Asks for a sync as soon as this batch is written. With `has_upkeep`, the job runs even if everything is synced,
    /// because it also does the store's maintenance.
    pub fn request_sync(&mut self, batch: u64, has_upkeep: bool) {
        if has_upkeep || self.unsynced.or(self.first_unwritten()).is_some() {
            self.sync_after = Some((self.sync_after.map_or(batch, |(first, _)| first), batch));
        }
    }

    /// Returns the next job to start. With `waits_for_sync`, clients wait until their batches are synced.
    pub(super) fn poll_job(&mut self, waits_for_sync: bool, now: Instant) -> Option<DiskJob> {
        let is_due = match self.state {
            DiskState::Working => self.queued.is_some(),
            DiskState::Failing(retry_at) => now >= retry_at,
            DiskState::Hanging => self.syncing.is_none(),
        };
        if is_due && self.writing.is_none() {
            self.writing = Some(RunningDiskJob { first: self.queued.take(), began: now });
            return Some(if waits_for_sync || !self.works() {
                DiskJob::WriteAndSync
            } else {
                DiskJob::Write
            });
        }
        let unwritten = self.first_unwritten().unwrap_or(u64::MAX);
        let is_due = self.sync_after.is_some_and(|(first, _)| first < unwritten)
            || waits_for_sync && self.unsynced.is_some();
        if !is_due || self.syncing.is_some() || !self.works() {
            return None;
        }
        self.sync_after =
            self.sync_after.filter(|(_, last)| *last >= unwritten).map(|(_, last)| (last, last));
        self.syncing = Some(RunningDiskJob { first: self.unsynced.take(), began: now });
        Some(DiskJob::Sync)
    }

    /// Handles the end of a disk job. If a write has failed, the next write includes its changes.
    pub fn handle_done(&mut self, job: DiskJob, has_succeeded: bool, now: Instant) {
        let running = if job == DiskJob::Sync { self.syncing.take() } else { self.writing.take() };
        let RunningDiskJob { first, began } = running.expect("the job was started");
        match (job, has_succeeded) {
            (DiskJob::Write, true) => self.unsynced = self.unsynced.or(first),
            (DiskJob::WriteAndSync, true) => {
                self.unsynced = None;
                if self.state != DiskState::Hanging || now < began + DISK_HANGS_AFTER / 2 {
                    self.state = DiskState::Working;
                }
            }
            (DiskJob::Sync, true) => {}
            (DiskJob::Write | DiskJob::WriteAndSync, false) => self.queued = first.or(self.queued),
            (DiskJob::Sync, false) => self.unsynced = first.or(self.unsynced),
        }
        if !has_succeeded {
            let took = now.saturating_duration_since(began).min(DISK_HANGS_AFTER);
            self.state = DiskState::Failing(began + DISK_RETRY_PAUSE_MIN.max(4 * took));
        }
    }
}
