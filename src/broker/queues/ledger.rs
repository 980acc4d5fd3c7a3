//! An origin's record of one queue: which node has which job, how many more it takes, and which jobs pause. Jobs are named by
//! their places. This module is pure.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_gossip::ReplicaId;

use super::table::QueueId;
use crate::backoff::Backoff;
use crate::message::{JobFailure, LeaseId, ShareOutcome};

/// The most bytes that are lent for each worker.
const BYTES_A_WORKER: usize = 16 << 20;
/// While the jobs that pause have more bytes than this, the backlog gives out no further job.
const PAUSED_BYTES_MAX: usize = 16 << 20;
/// The pauses of a job that no worker may read. Each try may cross the network.
const DENIED_PAUSES: Backoff = Backoff::from_millis(1000, 3_600_000);
/// The time over which a node's rate is measured.
const RATE_PERIOD: Duration = Duration::from_secs(1);
/// The round trips from a worker's answer until its next job arrives. On a long path, a report waits for the confirmation of the last.
const ROUND_TRIPS: u32 = 3;
/// A node without room and without jobs is tried again after so many periods, because it may have forgotten this one.
const CLOSED_PERIODS: u8 = 10;

/// `handle_*` take input, and `poll_*` give output.
pub(super) struct Ledger {
    queue: QueueId,
    serial: u64,
    /// The incarnation of this node to which the borrowers report.
    lender: Option<ReplicaId>,
    borrowers: Vec<Borrower>,
    /// By the end of the pause, and the place.
    paused: BTreeMap<(Instant, u64), PausedJob>,
    /// The jobs whose pauses begin when another job has passed.
    held: Vec<(Duration, PausedJob)>,
    paused_bytes: usize,
    /// How often each job was denied since the workers or their rights have changed, by its place.
    denials: BTreeMap<u64, u32>,
    /// The generation of the access rules, and the number of workers on each node.
    readers: (u64, Vec<usize>),
    /// When a job has last passed, or there was none to do.
    progress_at: Instant,
    period_began: Instant,
}

/// A node with workers.
#[derive(Default)]
pub(super) struct Borrower {
    /// `None` for this node.
    node: Option<ReplicaId>,
    /// The place and the bytes of each job that it has.
    leases: BTreeMap<LeaseId, (u64, usize)>,
    bytes: usize,
    /// The number of jobs that its workers take, once it has told that.
    room: Option<usize>,
    round: u8,
    closed_periods: u8,
    /// The jobs that it has done in the last period, and in the present one.
    done: (u32, u32),
}

pub(super) struct PausedJob {
    pub place: u64,
    pub bytes: usize,
    /// The node on which it has failed; `None` for this one.
    pub node: Option<ReplicaId>,
    /// Whether the workers of that node may not read it.
    pub is_denied: bool,
}

/// The jobs whose leases have ended.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct EndedLeases {
    pub done: Vec<u64>,
    pub unsent: Vec<u64>,
    /// Each has its failure and its worker.
    pub failed: Vec<(u64, JobFailure, u32)>,
}

impl Ledger {
    /// Creates a ledger whose leases follow the one with this serial number.
    pub fn new(queue: QueueId, serial: u64, now: Instant) -> Ledger {
        Ledger {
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

    /// Returns the index of a node among the borrowers. It holds until the next tick.
    pub fn index_of(&mut self, node: Option<&ReplicaId>) -> usize {
        self.borrowers.iter().position(|it| it.node.as_ref() == node).unwrap_or_else(|| {
            self.borrowers.push(Borrower { node: node.cloned(), ..Borrower::default() });
            self.borrowers.len() - 1
        })
    }

    pub fn borrower(&self, index: usize) -> &Borrower {
        &self.borrowers[index]
    }

    /// Notes that the borrower with this index gets a job.
    pub fn handle_lent(&mut self, index: usize, place: u64, bytes: usize) -> LeaseId {
        self.serial += 1;
        let lease = LeaseId::new(self.queue, self.serial, self.borrowers[index].round);
        self.borrowers[index].insert(lease, (place, bytes));
        lease
    }

    /// Handles the reports of a node. Those on leases that have ended are ignored.
    pub fn handle_reports(
        &mut self,
        from: Option<&ReplicaId>,
        reports: &[(LeaseId, ShareOutcome)],
        now: Instant,
    ) -> EndedLeases {
        let (index, mut ended) = (self.index_of(from), EndedLeases::default());
        for &(lease, outcome) in reports {
            if let ShareOutcome::Room { jobs, round } = outcome {
                ended.unsent.extend(self.borrowers[index].handle_room(lease, jobs, round));
                continue;
            }
            let Some(job) = self.borrowers[index].remove(lease) else {
                continue;
            };
            match outcome {
                ShareOutcome::Consumed => ended.done.push(job.0),
                ShareOutcome::Failed { failure, worker } => ended.failed.push((job.0, failure, worker)),
                ShareOutcome::Moved => self.borrowers[index].insert(lease, job),
                ShareOutcome::Returned | ShareOutcome::Room { .. } => ended.unsent.push(job.0),
            }
        }
        if !ended.done.is_empty() {
            // A worker may read such jobs, and was only busy.
            if !self.denials.is_empty() && ended.done.iter().any(|place| self.denials.contains_key(place)) {
                self.retry_denied(now + DENIED_PAUSES.first);
            }
            self.borrowers[index].done.1 += ended.done.len() as u32;
            self.progress_at = now;
            self.release_held(now);
        }
        ended
    }

    /// Does the periodic work. Returns the leases of the nodes that will not report any more, which the caller has to end.
    pub fn handle_tick(
        &mut self,
        me: &ReplicaId,
        is_gone: impl Fn(&ReplicaId) -> bool,
        now: Instant,
    ) -> Vec<(ReplicaId, Vec<LeaseId>)> {
        if now >= self.period_began + RATE_PERIOD {
            self.period_began = now;
            self.borrowers.iter_mut().for_each(Borrower::handle_period);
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

    /// Lets a job pause. With `awaits_witness`, the pause begins when another job has passed, or no other can be tried.
    pub fn handle_paused(&mut self, job: PausedJob, pause: Duration, awaits_witness: bool, now: Instant) {
        self.paused_bytes += job.bytes;
        match awaits_witness {
            true => self.held.push((pause, job)),
            false => _ = self.paused.insert((now + pause, job.place), job),
        }
    }

    /// Returns the pause for a job that no worker may read, or `None` if such jobs would soon hold up the others.
    pub fn handle_denied(&mut self, place: u64) -> Option<Duration> {
        let count = self.denials.remove(&place).unwrap_or(0) + 1;
        (self.paused_bytes < PAUSED_BYTES_MAX / 2).then(|| {
            self.denials.insert(place, count);
            // The job visits all nodes with workers between two pauses.
            let nodes = self.readers.1.len().max(1) as u32;
            if count.is_multiple_of(nodes) {
                DENIED_PAUSES.pause(3 * (count / nodes) - 2)
            } else {
                Duration::ZERO
            }
        })
    }

    /// Ends the pauses of the denied jobs if the access rules or the workers of the nodes have changed.
    pub fn handle_readers(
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

    /// Notes whether jobs wait in the backlog.
    pub fn handle_backlog(&mut self, has_jobs: bool, now: Instant) {
        if !has_jobs || self.is_congested() {
            self.release_held(now);
        }
        if !has_jobs && self.is_idle() {
            self.progress_at = now;
        }
    }

    fn release_held(&mut self, now: Instant) {
        self.paused.extend(self.held.drain(..).map(|(pause, job)| ((now + pause, job.place), job)));
    }

    /// Returns the job whose pause has ended first. It stays until [`Ledger::handle_retried`].
    pub fn poll_retry(&self, now: Instant) -> Option<&PausedJob> {
        self.paused.first_key_value().filter(|((until, _), _)| *until <= now).map(|(_, job)| job)
    }

    pub fn handle_retried(&mut self) {
        self.paused_bytes -= self.paused.pop_first().map_or(0, |(_, job)| job.bytes);
    }

    /// Keeps only the pauses of the jobs whose places `stays` accepts.
    pub fn retain_paused(&mut self, mut stays: impl FnMut(u64) -> bool) {
        self.paused.retain(|_, job| stays(job.place));
        self.held.retain(|(_, job)| stays(job.place));
        self.paused_bytes = self.paused().map(|job| job.bytes).sum();
    }

    pub fn paused(&self) -> impl Iterator<Item = &PausedJob> {
        self.paused.values().chain(self.held.iter().map(|(_, job)| job))
    }

    /// Returns whether so many jobs pause that no further one is tried.
    pub fn is_congested(&self) -> bool {
        self.paused_bytes > PAUSED_BYTES_MAX
    }

    /// Returns the number of leases.
    pub fn lent(&self) -> usize {
        self.borrowers.iter().map(Borrower::lent).sum()
    }

    /// Returns whether no job is lent or pauses.
    pub fn is_idle(&self) -> bool {
        self.lent() == 0 && self.paused().next().is_none()
    }

    /// Returns for how long there have been jobs, of which none has passed.
    pub fn without_progress(&self, now: Instant) -> Duration {
        now.saturating_duration_since(self.progress_at)
    }

    pub fn serial(&self) -> u64 {
        self.serial
    }
}

impl Borrower {
    /// Returns how many leases it may have. `untold` is its room until it has told that. It gets as many jobs beyond its room
    /// as it does until a report takes effect, so that its workers do not wait for a long path.
    pub fn limit(&self, untold: usize, round_trip: Duration) -> usize {
        let under_way = (round_trip * ROUND_TRIPS * self.done.0).div_duration_f32(RATE_PERIOD) as usize;
        self.room.map_or(untold, |room| if room > 0 { room + under_way } else { 0 })
    }

    pub fn has_room(&self, limit: usize, workers: usize) -> bool {
        self.lent() < limit && self.bytes < workers.saturating_mul(BYTES_A_WORKER)
    }

    pub fn lent(&self) -> usize {
        self.leases.len()
    }

    fn handle_period(&mut self) {
        self.done = (self.done.1, 0);
        self.closed_periods =
            if self.room == Some(0) && self.leases.is_empty() { self.closed_periods + 1 } else { 0 };
        if self.closed_periods == CLOSED_PERIODS {
            (self.room, self.round, self.closed_periods) = (None, 0, 0);
        }
    }

    /// Returns the places of the jobs that a new round makes void: those after the last one that the node has accepted.
    fn handle_room(&mut self, accepted: LeaseId, jobs: u32, round: u8) -> Vec<u64> {
        self.room = Some(jobs as usize);
        if std::mem::replace(&mut self.round, round) == round {
            return Vec::new();
        }
        let later = self.leases.range(accepted..).map(|(lease, _)| *lease);
        let void: Vec<_> = later.filter(|lease| *lease != accepted && lease.round() != 0).collect();
        void.into_iter().filter_map(|lease| Some(self.remove(lease)?.0)).collect()
    }

    fn insert(&mut self, lease: LeaseId, job: (u64, usize)) {
        self.bytes += job.1;
        self.leases.insert(lease, job);
    }

    fn remove(&mut self, lease: LeaseId) -> Option<(u64, usize)> {
        self.leases.remove(&lease).inspect(|(_, bytes)| self.bytes -= bytes)
    }
}
