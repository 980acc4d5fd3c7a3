//! A worker: one connection that takes jobs from any number of queues. Tracks its jobs in flight, and its *window*, the
//! number of jobs that it may have. This module is pure.
//!
//! Without a `prefetch`, a worker's *window* starts small, so that a slow worker leaves the jobs to others. It grows to
//! twice the jobs that the worker is seen to handle at a time. A worker that acknowledges in batches shows nothing
//! until its batch is full, so the window also doubles while a worker is silent.

use std::collections::VecDeque;
use std::ops::{Index, IndexMut};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_mqtt::message::{DeliveryTokenOrigin, JobFailure, JobLeaseId, SharedDeliveryOutcome};
use smallvec::SmallVec;

use super::table::QueueId;

const WORKER_INITIAL_JOB_WINDOW: usize = 4;
/// A worker's acknowledgements within this time count as one burst, whose size shows how many jobs it handles at once.
const WORKER_ACK_BURST_SPAN: Duration = Duration::from_millis(50);
/// How long a new worker may be silent before its window (limit of jobs in flight) doubles, while no worker
/// acknowledges anything. The time grows with the window, because the worker may be busy with one long job. Once any
/// worker acknowledges, the longer stall time applies instead.
const NEW_WORKER_WINDOW_DOUBLES_AFTER: Duration = Duration::from_secs(1);
/// A worker has stalled when it is silent for this long, and four times as long as ever before.
const WORKER_STALL_TIMEOUT_MIN: Duration = Duration::from_secs(10);

/// The index of a worker in [`Workers`].
pub(super) type WorkerId = usize;

/// The workers of a node. `C` is a worker's connection.
pub(super) struct Workers<C> {
    slots: Vec<Option<Worker<C>>>,
    /// Counts the deliveries to all workers.
    deliveries: u64,
}

pub(super) struct Worker<C> {
    pub connection: C,
    /// The hash of the worker's client identifier.
    pub name: u32,
    /// The queue that waits for this worker to become idle, in order to send it alone a job that is suspected of
    /// crashing workers.
    pub drains_for: Option<QueueId>,
    /// The connection's Receive Maximum, or 0 once the connection has ended.
    receive_maximum: usize,
    in_flight: VecDeque<SentJob>,
    /// The number of the worker's jobs in flight, by queue.
    counts: SmallVec<(QueueId, usize), 1>,
    window: usize,
    grown_at: Instant,
    /// When the worker's latest burst of acknowledgements began, and how many it has had.
    burst: (Instant, usize),
    /// Since when the worker has had jobs without acknowledging any. `oldest_since` is when its oldest job became the
    /// oldest.
    silent_since: Instant,
    oldest_since: Instant,
    /// The longest time that the worker has taken to send its next acknowledgement. `None` until its first one.
    longest_silence: Option<Duration>,
    /// If the worker has a job that is suspected of crashing workers: how long it has to be silent before it gets
    /// another. Otherwise zero.
    isolation: Duration,
}

/// A job in flight.
pub(super) struct SentJob {
    /// This node's number for the delivery.
    pub delivery: JobLeaseId,
    pub origin: Arc<dyn DeliveryTokenOrigin>,
    pub lease: JobLeaseId,
}

impl<C> Worker<C> {
    pub fn new(connection: C, name: u32, receive_maximum: u16, now: Instant) -> Worker<C> {
        Worker {
            connection,
            name,
            drains_for: None,
            receive_maximum: receive_maximum.into(),
            in_flight: VecDeque::new(),
            counts: SmallVec::new(),
            window: WORKER_INITIAL_JOB_WINDOW,
            grown_at: now,
            burst: (now, 0),
            silent_since: now,
            oldest_since: now,
            longest_silence: None,
            isolation: Duration::ZERO,
        }
    }

    pub fn handle_sent(&mut self, job: SentJob, isolation: Duration, now: Instant) {
        if self.in_flight.is_empty() {
            debug_assert!(self.queues().next().is_none(), "jobs are counted for an idle worker");
            (self.silent_since, self.oldest_since, self.isolation) = (now, now, isolation);
        }
        match self.counts.iter_mut().find(|(queue, _)| *queue == job.delivery.queue()) {
            Some((_, count)) => *count += 1,
            None => self.counts.push((job.delivery.queue(), 1)),
        }
        self.in_flight.push_back(job);
    }

    /// Handles the PUBACK for a delivery, and tells the job's origin.
    pub fn handle_answer(&mut self, delivery: JobLeaseId, refusal: Option<JobFailure>, now: Instant) {
        let Some(at) = self.in_flight.iter().position(|job| job.delivery == delivery) else { return };
        let job = self.in_flight.remove(at).expect("it was found");
        let failed = |failure| SharedDeliveryOutcome::Failed { failure, worker: self.name };
        job.origin.report(job.lease.copy(), refusal.map_or(SharedDeliveryOutcome::Consumed, failed));
        self.counts
            .iter_mut()
            .filter(|(queue, _)| *queue == delivery.queue())
            .for_each(|(_, count)| *count -= 1);
        if self.silent_since != now || self.longest_silence.is_none() {
            self.longest_silence =
                self.longest_silence.max(Some(now.saturating_duration_since(self.silent_since)));
            self.burst = if now < self.burst.0 + WORKER_ACK_BURST_SPAN { self.burst } else { (now, 0) };
        }
        (self.silent_since, self.isolation) = (now, Duration::ZERO);
        self.oldest_since = if at == 0 { now } else { self.oldest_since };
        self.burst.1 += 1;
        self.window = self.window.max(2 * self.burst.1.max(at + 1));
    }

    /// Handles the end of the connection, and tells the origins of all its jobs. `failure` returns the failure of a
    /// delivery.
    pub fn handle_connection_end(&mut self, failure: impl Fn(JobLeaseId) -> JobFailure) {
        for job in self.in_flight.drain(..) {
            job.origin.report(
                job.lease.copy(),
                SharedDeliveryOutcome::Failed { failure: failure(job.delivery), worker: self.name },
            );
        }
        (self.receive_maximum, self.counts) = (0, SmallVec::new());
    }

    /// Adjusts how many jobs the worker may have in flight. `has_relief` says that each of its queues has a worker that
    /// is acknowledging jobs.
    pub fn handle_tick(&mut self, has_relief: bool, now: Instant) {
        // Reset what was learned about a worker that has long been idle, because its next jobs may be of another kind.
        if self.in_flight.is_empty() && now >= self.silent_since + WORKER_STALL_TIMEOUT_MIN {
            (self.window, self.longest_silence) = (WORKER_INITIAL_JOB_WINDOW, None);
        }
        let patience = match has_relief || self.longest_silence.is_some() {
            true => self.stall_threshold(),
            false => WORKER_STALL_TIMEOUT_MIN
                .min(NEW_WORKER_WINDOW_DOUBLES_AFTER * (self.window / WORKER_INITIAL_JOB_WINDOW) as u32),
        };
        if self.in_flight.len() >= self.window && now >= self.silent_since.max(self.grown_at) + patience {
            (self.window, self.grown_at) = (2 * self.window, now);
        }
    }

    /// Returns the failure to record for the worker's jobs if its connection is lost now.
    pub fn failure_on_connection_loss(&self) -> JobFailure {
        if self.in_flight.len() == 1 { JobFailure::LostAlone } else { JobFailure::LostInCompany }
    }

    /// Returns how many jobs of a queue with this `prefetch` the worker may have in flight.
    pub fn limit(&self, prefetch: Option<u16>) -> usize {
        prefetch.map_or(self.window, usize::from).min(self.receive_maximum)
    }

    pub fn has_room(&self, queue: QueueId, prefetch: Option<u16>) -> bool {
        self.count(queue) < self.limit(prefetch) && self.in_flight.len() < self.receive_maximum
    }

    /// Returns whether the worker may get a job of `queue` now, given that jobs suspected of crashing workers run
    /// alone. `isolation` is how long the job has to run alone; zero for an ordinary job.
    pub fn admits(&self, queue: QueueId, isolation: Duration, now: Instant) -> bool {
        let silence = isolation.max(self.isolation);
        (!isolation.is_zero() || self.drains_for.is_none_or(|other| other == queue))
            && (silence.is_zero() || self.in_flight.is_empty() || now >= self.silent_since + silence)
    }

    pub fn has_stalled(&self, now: Instant) -> bool {
        !self.in_flight.is_empty() && now >= self.silent_since + self.stall_threshold()
    }

    /// Returns whether the worker has acknowledged a job, and has not stalled since.
    pub fn is_answering(&self, now: Instant) -> bool {
        self.longest_silence.is_some() && !self.has_stalled(now)
    }

    fn stall_threshold(&self) -> Duration {
        WORKER_STALL_TIMEOUT_MIN.max(4 * self.longest_silence.unwrap_or_default())
    }

    /// Returns the worker's oldest job in flight if it belongs to `queue`, and for how long it has been the oldest.
    pub fn oldest(&self, queue: QueueId, now: Instant) -> Option<(JobLeaseId, Duration)> {
        let job = self.in_flight.front().filter(|job| job.delivery.queue() == queue)?;
        Some((job.delivery, now.saturating_duration_since(self.oldest_since)))
    }

    pub fn has(&self, delivery: JobLeaseId) -> bool {
        self.in_flight.iter().any(|job| job.delivery == delivery)
    }

    pub fn has_ended(&self) -> bool {
        self.receive_maximum == 0
    }

    /// Returns the number of the worker's jobs in flight.
    pub fn load(&self) -> usize {
        self.in_flight.len()
    }

    pub fn count(&self, queue: QueueId) -> usize {
        self.counts.iter().find(|(of, _)| *of == queue).map_or(0, |(_, count)| *count)
    }

    /// Returns the queues from which the worker has jobs in flight.
    pub fn queues(&self) -> impl Iterator<Item = QueueId> {
        self.counts.iter().filter(|(_, count)| *count > 0).map(|(queue, _)| *queue)
    }
}

impl<C> Default for Workers<C> {
    fn default() -> Self {
        Workers { slots: Vec::new(), deliveries: 0 }
    }
}

impl<C> Workers<C> {
    /// Adds the worker that `make` returns for its index.
    pub fn insert(&mut self, make: impl FnOnce(WorkerId) -> Worker<C>) -> WorkerId {
        let id = self.slots.iter().position(Option::is_none).unwrap_or(self.slots.len());
        self.slots.resize_with(self.slots.len().max(id + 1), || None);
        self.slots[id] = Some(make(id));
        id
    }

    pub fn remove(&mut self, id: WorkerId) {
        self.slots[id] = None;
    }

    pub fn get_mut(&mut self, id: WorkerId) -> Option<&mut Worker<C>> {
        self.slots.get_mut(id)?.as_mut()
    }

    pub fn iter(&self) -> impl Iterator<Item = (WorkerId, &Worker<C>)> {
        self.slots.iter().enumerate().filter_map(|(id, slot)| Some((id, slot.as_ref()?)))
    }

    /// Returns a new delivery number. It is unique across workers, so a late outcome for a removed worker matches no
    /// job of its successor.
    pub fn next_delivery_id(&mut self, queue: QueueId) -> JobLeaseId {
        self.deliveries += 1;
        JobLeaseId::new(queue, self.deliveries, 0)
    }
}

impl<C> Index<WorkerId> for Workers<C> {
    type Output = Worker<C>;

    fn index(&self, id: WorkerId) -> &Worker<C> {
        self.slots[id].as_ref().expect("a worker stays while a queue names it")
    }
}

impl<C> IndexMut<WorkerId> for Workers<C> {
    fn index_mut(&mut self, id: WorkerId) -> &mut Worker<C> {
        self.get_mut(id).expect("a worker stays while a queue names it")
    }
}
