//! An origin's record of one queue: which node has which job, how many more jobs each node takes, and which jobs wait
//! for a retry. A job is identified by its *place*, its position in the backlog. This module is pure.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;
use rumormq_machine::backoff::Backoff;
use rumormq_mqtt::message::{JobFailure, JobLeaseId, SharedDeliveryOutcome};

use super::table::QueueId;

/// The most bytes of unfinished jobs that an origin sends to a node, for each worker on that node.
const LEASED_JOB_BYTES_PER_WORKER_MAX: usize = 16 << 20;
/// While the failed jobs that wait for a retry have more bytes than this, no new job is given out.
const RETRY_PENDING_JOB_BYTES_MAX: usize = 16 << 20;
/// The delays between retries of a job that no worker may read. Each retry may cross the network.
const DENIED_JOB_RETRY_BACKOFF: Backoff = Backoff::from_millis(1000, 3_600_000);
/// The period over which the jobs that a node completes are counted, to estimate its rate.
const JOB_COMPLETION_RATE_PERIOD: Duration = Duration::from_secs(1);
/// How many round trips pass between a worker's acknowledgement and the arrival of its next job. On a long path, a
/// node's report first waits until its previous report is confirmed.
const ACK_TO_NEXT_JOB_ROUND_TRIPS: u32 = 3;
/// A node that has reported no room and has no jobs is tried again after this many `JOB_COMPLETION_RATE_PERIOD`s, because it may have
/// forgotten this origin.
const FULL_WORKER_NODE_RETRY_PERIODS: u8 = 10;

/// An origin's record of which node has which job of a queue, and which jobs wait for a retry. `handle_*` take input,
/// and `poll_*` give output.
pub(super) struct JobLeaseLedger {
    queue: QueueId,
    serial: u64,
    /// The incarnation of this node to which the workers' nodes report the outcomes of jobs.
    lender: Option<IncarnationId>,
    borrowers: Vec<WorkerNodeLeases>,
    /// The failed jobs that wait for a retry, by the time of the retry and their position in the backlog.
    paused: BTreeMap<(Instant, u64), JobAwaitingRetry>,
    /// Failed jobs with their retry delays. A delay begins only when another job has succeeded, which shows that the
    /// workers work.
    held: Vec<(Duration, JobAwaitingRetry)>,
    paused_bytes: usize,
    /// By backlog position, how often a job has found no worker that may read it. Reset when the workers or the access
    /// rules change.
    denials: BTreeMap<u64, u32>,
    /// The generation of the access rules, and the number of workers on each node. When either changes, denied jobs are
    /// retried.
    readers: (u64, Vec<usize>),
    /// When a job last succeeded, or the queue was last empty.
    progress_at: Instant,
    period_began: Instant,
}

/// An origin's record of a node with workers: the jobs sent to that node, and how many it takes.
#[derive(Default)]
pub(super) struct WorkerNodeLeases {
    /// The node that has the workers; `None` for this node.
    node: Option<IncarnationId>,
    /// The backlog position and the size of each unfinished job that was sent to the node.
    leases: BTreeMap<JobLeaseId, (u64, usize)>,
    bytes: usize,
    /// How many jobs the node's workers can have at a time. `None` until the node has reported that.
    room: Option<usize>,
    round: u8,
    closed_periods: u8,
    /// How many jobs the node has completed in the previous `JOB_COMPLETION_RATE_PERIOD`, and in the current one.
    done: (u32, u32),
}

pub(super) struct JobAwaitingRetry {
    pub place: u64,
    pub bytes: usize,
    /// The node on which the job has failed; `None` for this node.
    pub node: Option<IncarnationId>,
    /// Whether the job has failed because the access rules do not let the workers read it.
    pub is_denied: bool,
}

/// The backlog positions of the jobs that a workers' node has reported as done, returned unsent, or failed.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct EndedJobLeases {
    pub done: Vec<u64>,
    pub unsent: Vec<u64>,
    /// The backlog position of each failed job, its failure, and the hash of the worker's client identifier.
    pub failed: Vec<(u64, JobFailure, u32)>,
}

impl JobLeaseLedger {
    /// Creates an empty ledger. Its leases (delivery attempts) are numbered from `serial + 1`.
    pub fn new(queue: QueueId, serial: u64, now: Instant) -> JobLeaseLedger {
        JobLeaseLedger {
            queue,
            serial,
            lender: None,
            borrowers: Vec::new(),
            paused: BTreeMap::new(),
            held: Vec::new(),
            paused_bytes: 0,
            denials: BTreeMap::new(),
            readers: Default::default(),
            progress_at: now,
            period_began: now,
        }
    }

    /// Returns the index of a workers' node in `borrowers`, and adds the node if it is new. The index is valid until
    /// the next tick.
    pub fn index_of(&mut self, node: Option<&IncarnationId>) -> usize {
        self.borrowers.iter().position(|it| it.node.as_ref() == node).unwrap_or_else(|| {
            self.borrowers.push(WorkerNodeLeases { node: node.cloned(), ..WorkerNodeLeases::default() });
            self.borrowers.len() - 1
        })
    }

    pub fn worker_node_leases(&self, index: usize) -> &WorkerNodeLeases {
        &self.borrowers[index]
    }

    /// Records that the job at backlog position `place` is sent to the node with this index. Returns the identifier of
    /// that attempt.
    pub fn handle_job_leased(&mut self, index: usize, place: u64, bytes: usize) -> JobLeaseId {
        self.serial += 1;
        let lease = JobLeaseId::new(self.queue, self.serial, self.borrowers[index].round);
        self.borrowers[index].insert(lease, (place, bytes));
        lease
    }

    /// Applies a node's reports on the jobs that it was sent. A report on an attempt that has already ended is ignored.
    pub fn handle_reports(
        &mut self,
        from: Option<&IncarnationId>,
        reports: &[(JobLeaseId, SharedDeliveryOutcome)],
        now: Instant,
    ) -> EndedJobLeases {
        let (index, mut ended) = (self.index_of(from), EndedJobLeases::default());
        for &(lease, outcome) in reports {
            if let SharedDeliveryOutcome::Room { jobs, round } = outcome {
                ended.unsent.extend(self.borrowers[index].handle_capacity_report(lease, jobs, round));
                continue;
            }
            let Some(job) = self.borrowers[index].remove(lease) else {
                continue;
            };
            match outcome {
                SharedDeliveryOutcome::Consumed => ended.done.push(job.0),
                SharedDeliveryOutcome::Failed { failure, worker } => {
                    ended.failed.push((job.0, failure, worker))
                }
                SharedDeliveryOutcome::Moved => self.borrowers[index].insert(lease, job),
                SharedDeliveryOutcome::Returned | SharedDeliveryOutcome::Room { .. } => {
                    ended.unsent.push(job.0)
                }
            }
        }
        if !ended.done.is_empty() {
            // A job that was denied before has succeeded, so a worker with read access exists and was only busy. Retry
            // the other denied jobs soon.
            if !self.denials.is_empty() && ended.done.iter().any(|place| self.denials.contains_key(place)) {
                self.retry_denied(now + DENIED_JOB_RETRY_BACKOFF.first);
            }
            self.borrowers[index].done.1 += ended.done.len() as u32;
            self.progress_at = now;
            self.schedule_held_retries(now);
        }
        ended
    }

    /// Does the periodic work. Returns the nodes that will not report any more, each with its open leases (delivery
    /// attempts), which the caller has to end.
    pub fn handle_tick(
        &mut self,
        me: &IncarnationId,
        is_gone: impl Fn(&IncarnationId) -> bool,
        now: Instant,
    ) -> Vec<(IncarnationId, Vec<JobLeaseId>)> {
        if now >= self.period_began + JOB_COMPLETION_RATE_PERIOD {
            debug_assert!(
                self.borrowers.iter().all(|it| it.bytes == 0 || !it.leases.is_empty()),
                "bytes are counted for a node that has no job"
            );
            self.period_began = now;
            self.borrowers.iter_mut().for_each(WorkerNodeLeases::handle_rate_period_end);
        }
        let is_renewed = self.lender.replace(me.clone()).is_some_and(|former| former != *me);
        let mut lost = Vec::new();
        self.borrowers.retain_mut(|it| {
            let Some(node) = it.node.as_ref().filter(|node| is_renewed || is_gone(node)) else { return true };
            (it.room, it.round) = (None, 0);
            lost.extend((!it.leases.is_empty()).then(|| (node.clone(), it.leases.keys().copied().collect())));
            !it.leases.is_empty()
        });
        lost
    }

    /// Schedules the retry of a failed job after `pause`. With `awaits_witness`, the pause begins only when another job
    /// has succeeded, or no other job can be tried.
    pub fn handle_retry_scheduled(
        &mut self,
        job: JobAwaitingRetry,
        pause: Duration,
        awaits_witness: bool,
        now: Instant,
    ) {
        self.paused_bytes += job.bytes;
        match awaits_witness {
            true => self.held.push((pause, job)),
            false => _ = self.paused.insert((now + pause, job.place), job),
        }
    }

    /// Returns the retry delay for a job that no worker may read. Returns `None` if so many jobs wait for a retry that
    /// they would soon block the queue.
    pub fn handle_job_access_denied(&mut self, place: u64) -> Option<Duration> {
        let count = self.denials.remove(&place).unwrap_or(0) + 1;
        (self.paused_bytes < RETRY_PENDING_JOB_BYTES_MAX / 2).then(|| {
            self.denials.insert(place, count);
            // The job visits all nodes with workers between two pauses.
            let nodes = self.readers.1.len().max(1) as u32;
            if count.is_multiple_of(nodes) {
                DENIED_JOB_RETRY_BACKOFF.pause(3 * (count / nodes) - 2)
            } else {
                Duration::ZERO
            }
        })
    }

    /// Retries the jobs that no worker was allowed to read, if the access rules or the number of workers on a node have
    /// changed.
    pub fn handle_acl_or_worker_change(
        &mut self,
        generation: u64,
        workers: impl Iterator<Item = usize> + Clone,
        now: Instant,
    ) {
        if generation != self.readers.0 || !workers.clone().eq(self.readers.1.iter().copied()) {
            self.readers = (generation, workers.collect());
            self.retry_denied(now);
        }
    }

    fn retry_denied(&mut self, at: Instant) {
        self.denials.clear();
        let denied = Vec::from_iter(self.paused.extract_if((at, 0).., |_, job| job.is_denied));
        self.paused.extend(denied.into_iter().map(|(_, job)| ((at, job.place), job)));
    }

    /// Records whether jobs wait in the backlog. If no new job can be tried, failed jobs stop waiting for another job
    /// to succeed.
    pub fn handle_backlog(&mut self, has_jobs: bool, now: Instant) {
        if !has_jobs || self.is_congested() {
            self.schedule_held_retries(now);
        }
        if !has_jobs && self.is_idle() {
            self.progress_at = now;
        }
    }

    fn schedule_held_retries(&mut self, now: Instant) {
        self.paused.extend(self.held.drain(..).map(|(pause, job)| ((now + pause, job.place), job)));
    }

    /// Returns the failed job whose retry is most overdue, if any. It stays listed until [`JobLeaseLedger::handle_retried`].
    pub fn poll_retry(&self, now: Instant) -> Option<&JobAwaitingRetry> {
        self.paused.first_key_value().filter(|((until, _), _)| *until <= now).map(|(_, job)| job)
    }

    pub fn handle_retried(&mut self) {
        self.paused_bytes -= self.paused.pop_first().map_or(0, |(_, job)| job.bytes);
    }

    /// Cancels the retry of each job for whose backlog position `stays` returns `false`.
    pub fn retain_pending_retries(&mut self, mut stays: impl FnMut(u64) -> bool) {
        self.paused.retain(|_, job| stays(job.place));
        self.held.retain(|(_, job)| stays(job.place));
        self.paused_bytes = self.paused().map(|job| job.bytes).sum();
    }

    pub fn paused(&self) -> impl Iterator<Item = &JobAwaitingRetry> {
        self.paused.values().chain(self.held.iter().map(|(_, job)| job))
    }

    /// Returns whether so many failed jobs wait for a retry that no new job is given out.
    pub fn is_congested(&self) -> bool {
        self.paused_bytes > RETRY_PENDING_JOB_BYTES_MAX
    }

    /// Returns the number of jobs that were sent to workers' nodes and have no outcome yet.
    pub fn lent(&self) -> usize {
        self.borrowers.iter().map(WorkerNodeLeases::lent).sum()
    }

    /// Returns whether no job is out with a workers' node or waits for a retry.
    pub fn is_idle(&self) -> bool {
        self.lent() == 0 && self.paused().next().is_none()
    }

    /// Returns for how long the queue has had jobs without any of them succeeding.
    pub fn time_without_progress(&self, now: Instant) -> Duration {
        now.saturating_duration_since(self.progress_at)
    }

    pub fn serial(&self) -> u64 {
        self.serial
    }
}

impl WorkerNodeLeases {
    /// Returns how many unfinished jobs the node may have; `untold` until it has reported its room. Beyond that room,
    /// it gets as many jobs as it completes while a report takes effect, so that its workers do not idle on a long
    /// path.
    pub fn limit(&self, untold: usize, round_trip: Duration) -> usize {
        let under_way = (round_trip * ACK_TO_NEXT_JOB_ROUND_TRIPS * self.done.0)
            .div_duration_f32(JOB_COMPLETION_RATE_PERIOD) as usize;
        self.room.map_or(untold, |room| if room > 0 { room + under_way } else { 0 })
    }

    pub fn has_room(&self, limit: usize, workers: usize) -> bool {
        self.lent() < limit && self.bytes < workers.saturating_mul(LEASED_JOB_BYTES_PER_WORKER_MAX)
    }

    pub fn lent(&self) -> usize {
        self.leases.len()
    }

    fn handle_rate_period_end(&mut self) {
        self.done = (self.done.1, 0);
        self.closed_periods =
            if self.room == Some(0) && self.leases.is_empty() { self.closed_periods + 1 } else { 0 };
        if self.closed_periods == FULL_WORKER_NODE_RETRY_PERIODS {
            (self.room, self.round, self.closed_periods) = (None, 0, 0);
        }
    }

    /// Records that the node has room for `jobs`. A new `round` means that the node rejects the jobs sent after
    /// `accepted`; returns their backlog positions.
    fn handle_capacity_report(&mut self, accepted: JobLeaseId, jobs: u32, round: u8) -> Vec<u64> {
        self.room = Some(jobs as usize);
        if std::mem::replace(&mut self.round, round) == round {
            return Vec::new();
        }
        let later = self.leases.range(accepted..).map(|(lease, _)| *lease);
        let void: Vec<_> = later.filter(|lease| *lease != accepted && lease.round() != 0).collect();
        void.into_iter().filter_map(|lease| Some(self.remove(lease)?.0)).collect()
    }

    fn insert(&mut self, lease: JobLeaseId, job: (u64, usize)) {
        self.bytes += job.1;
        self.leases.insert(lease, job);
    }

    fn remove(&mut self, lease: JobLeaseId) -> Option<(u64, usize)> {
        self.leases.remove(&lease).inspect(|(_, bytes)| self.bytes -= bytes)
    }
}
