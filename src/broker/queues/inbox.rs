//! Holds the jobs of one queue that origins have passed to this node, and chooses a local worker for each. This module
//! is pure.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;
use rumormq_mqtt::message::{DeliveryTokenOrigin, JobFailure, JobLeaseId, Message, SharedDeliveryOutcome};
use rumormq_wire::{GroupMemberLoad, GroupRebalanceMessage};

use super::attempts::JobAttempts;
use super::table::QueueId;
use super::worker::{SentJob, WorkerId, Workers};

/// The jobs of one queue that wait on this node for a local worker. `handle_*` take input, and `poll_*` give output.
/// Outcomes are reported directly to the jobs' origins.
pub(super) struct JobInbox {
    queue: QueueId,
    jobs: VecDeque<JobAwaitingWorker>,
    /// The connected workers, each with its index among the members of the queue's group.
    crew: Vec<(WorkerId, usize)>,
    lenders: Vec<JobOriginState>,
    /// Whether this node has given its waiting jobs back for another node's workers. It takes no more until a local
    /// worker has room.
    has_yielded: bool,
    asked_at: Option<Instant>,
    /// Rotates the choice among workers with the same load.
    turn: usize,
}

/// A job that its origin has passed to this node, and that no worker was sent yet.
pub(super) struct JobAwaitingWorker {
    origin: Arc<dyn DeliveryTokenOrigin>,
    lease: JobLeaseId,
    /// The message as a worker gets it.
    pub message: Arc<Message>,
    /// The key for the strategies that choose a worker by hash.
    pub key: u64,
    isolation: Duration,
    avoided: Option<u32>,
    /// The workers that were found to lack read access to the job's topic.
    denied_to: Vec<WorkerId>,
    since: Instant,
}

/// An origin that has sent jobs for this node's workers.
struct JobOriginState {
    origin: Arc<dyn DeliveryTokenOrigin>,
    /// The lease (delivery attempt) of the last job that this node has accepted from the origin.
    accepted: JobLeaseId,
    round: u8,
    /// The number of jobs that the origin was last told this node's workers can take.
    told: Option<u32>,
}

/// The result of an attempt to send a job.
pub(super) enum JobSendResult {
    Sent,
    /// The session takes no message at the moment.
    Blocked,
    TooLarge,
    /// The worker may not read the job.
    Denied,
}

impl JobAwaitingWorker {
    pub fn new(
        origin: Arc<dyn DeliveryTokenOrigin>,
        lease: JobLeaseId,
        message: Arc<Message>,
        key: u64,
        since: Instant,
    ) -> JobAwaitingWorker {
        let attempts = JobAttempts::of(&message);
        let (isolation, avoided) = (attempts.poison_isolation_time(), attempts.worker_hash_to_avoid());
        JobAwaitingWorker {
            origin,
            lease,
            message: attempts.message_with_delivery_count(message),
            key,
            isolation,
            avoided,
            denied_to: Vec::new(),
            since,
        }
    }

    fn report(self, outcome: SharedDeliveryOutcome) {
        self.origin.report(self.lease.copy(), outcome);
    }
}

impl JobInbox {
    pub fn new(queue: QueueId) -> JobInbox {
        let (jobs, crew, lenders) = Default::default();
        JobInbox { queue, jobs, crew, lenders, has_yielded: false, asked_at: None, turn: 0 }
    }

    pub fn handle_offer(&mut self, job: JobAwaitingWorker) {
        let (incarnation_id, round) = (job.origin.incarnation_id(), job.lease.round());
        let at =
            self.lenders.iter().position(|it| it.origin.incarnation_id() == incarnation_id).unwrap_or_else(
                || {
                    let is_former = |it: &IncarnationId| {
                        it.name == incarnation_id.name && it.incarnation < incarnation_id.incarnation
                    };
                    self.lenders.retain(|it| !is_former(it.origin.incarnation_id()));
                    self.lenders.push(JobOriginState {
                        origin: job.origin.clone(),
                        accepted: job.lease,
                        round: round.max(1),
                        told: None,
                    });
                    self.lenders.len() - 1
                },
            );
        let lender = &mut self.lenders[at];
        if round != lender.round {
            (lender.origin, lender.told) = (job.origin.clone(), None);
            if round != 0 {
                return job.report(SharedDeliveryOutcome::Returned);
            }
        }
        lender.accepted = job.lease;
        self.jobs.push_back(job);
    }

    pub fn set_workers(&mut self, crew: Vec<(WorkerId, usize)>) {
        self.crew = crew;
    }

    /// Gives all unsent jobs back to their origins, including jobs still in transit to this node. The origins send no
    /// more until they are told of room again, so that newer jobs do not overtake the ones that fail meanwhile.
    pub fn begin_round(&mut self) {
        for lender in &mut self.lenders {
            (lender.round, lender.told) = (lender.round % JobLeaseId::LAST_ROUND + 1, None);
            lender.report_capacity_if_changed(0);
        }
        self.jobs.drain(..).for_each(|job| job.report(SharedDeliveryOutcome::Returned));
    }

    /// Gives the waiting jobs back to their origins, because another node has said that it has free workers.
    pub fn handle_free_workers_elsewhere(&mut self) {
        if !self.jobs.is_empty() {
            self.has_yielded = true;
            self.begin_round();
        }
    }

    /// Drops the jobs of the origins that are gone, and forgets the origins that the cluster has forgotten.
    pub fn handle_tick(
        &mut self,
        is_gone: impl Fn(&IncarnationId) -> bool,
        is_known: impl Fn(&IncarnationId) -> bool,
    ) {
        if self.jobs.front().is_some_and(|job| is_gone(job.origin.incarnation_id())) {
            self.begin_round();
        }
        self.lenders.retain(|it| is_known(it.origin.incarnation_id()));
    }

    /// Drops all jobs for good, and returns their messages.
    pub fn purge(&mut self) -> Vec<Arc<Message>> {
        let messages = self.messages().cloned().collect();
        self.jobs.drain(..).for_each(|job| job.report(SharedDeliveryOutcome::Consumed));
        messages
    }

    /// Sends jobs as far as workers take them, and tells the origins how many jobs the workers can take. `named`
    /// returns the group member that has to get a job, if the strategy fixes one. `send` gets a connection, its member
    /// index, the job and the number of the delivery.
    pub fn hand_out<C>(
        &mut self,
        workers: &mut Workers<C>,
        prefetch: Option<u16>,
        named: impl Fn(&JobAwaitingWorker) -> Option<usize>,
        mut send: impl FnMut(&mut C, usize, &JobAwaitingWorker, JobLeaseId) -> JobSendResult,
        now: Instant,
    ) {
        let queue = self.queue;
        if self.crew.is_empty() && !self.jobs.is_empty() {
            self.begin_round();
        }
        self.crew.iter().for_each(|(id, _)| _ = workers[*id].drains_for.take_if(|it| *it == queue));
        let mut open: Vec<_> =
            self.crew.iter().copied().filter(|(id, _)| workers[*id].has_room(queue, prefetch)).collect();
        self.has_yielded &= open.is_empty();
        let mut next = 0;
        while let Some(job) = self.jobs.get(next).filter(|_| !open.is_empty()) {
            if job.message.is_expired(now) {
                self.take(next).report(SharedDeliveryOutcome::Returned);
                continue;
            }
            let is_other =
                |id: WorkerId, name: u32| workers[id].name != name && !workers[id].has_stalled(now);
            let avoided = job.avoided.filter(|name| {
                job.denied_to.is_empty() && self.crew.iter().any(|(id, _)| is_other(*id, *name))
            });
            let member = named(job).filter(|_| avoided.is_none() && job.denied_to.is_empty());
            let fits = |at: &usize| {
                let (id, index) = open[*at];
                workers[id].admits(queue, job.isolation, now)
                    && !job.denied_to.contains(&id)
                    && avoided.is_none_or(|name| is_other(id, name))
                    && member.is_none_or(|member| member == index)
            };
            let first = self.turn % open.len();
            let in_turn = (first..open.len()).chain(0..first).filter(fits);
            let Some(at) = least_loaded(in_turn, |at| workers[open[at].0].load()) else {
                // Give a job that the idle workers may not read back to its origin, or it would crowd out jobs that
                // they may read.
                if !job.denied_to.is_empty() {
                    self.take(next)
                        .report(SharedDeliveryOutcome::Failed { failure: JobFailure::DENIED, worker: 0 });
                    continue;
                }
                if avoided.is_none() && (member.is_none() || !job.isolation.is_zero()) {
                    if !job.isolation.is_zero() {
                        open.iter().for_each(|(id, _)| workers[*id].drains_for = Some(queue));
                    }
                    break;
                }
                // This job has to wait for a particular worker. Skip it, so that later jobs are not held up.
                next += 1;
                continue;
            };
            let ((id, index), delivery) = (open[at], workers.next_delivery_id(queue));
            let worker = &mut workers[id];
            match send(&mut worker.connection, index, job, delivery) {
                JobSendResult::Sent => {
                    let JobAwaitingWorker { origin, lease, isolation, .. } = self.take(next);
                    worker.handle_sent(SentJob { delivery, origin, lease }, isolation, now);
                    self.turn = at + 1;
                    if !worker.has_room(queue, prefetch) {
                        open.remove(at);
                    }
                }
                JobSendResult::TooLarge => {
                    self.take(next).report(SharedDeliveryOutcome::Failed {
                        failure: JobFailure::TooLarge,
                        worker: worker.name,
                    });
                }
                JobSendResult::Denied => self.jobs[next].denied_to.push(id),
                JobSendResult::Blocked => _ = open.remove(at),
            }
        }
        let takes_jobs = !self.has_yielded && (!open.is_empty() || self.makes_progress(workers, now));
        let room: usize =
            self.crew.iter().filter(|_| takes_jobs).map(|(id, _)| workers[*id].limit(prefetch)).sum();
        self.lenders
            .iter_mut()
            .for_each(|lender| lender.report_capacity_if_changed(u32::try_from(room).unwrap_or(u32::MAX)));
    }

    fn take(&mut self, at: usize) -> JobAwaitingWorker {
        self.jobs.remove(at).expect("the job is in the inbox")
    }

    /// If a job has waited here for too long, returns the local workers' load, with which to ask other nodes for free
    /// workers.
    pub fn poll_question<C>(&mut self, workers: &Workers<C>, now: Instant) -> Option<GroupMemberLoad> {
        let since = self.waiting_since()?;
        (now >= self.asked_at.map_or(since, |at| at.max(since)) + GroupRebalanceMessage::PATIENCE).then(
            || {
                self.asked_at = Some(now);
                if self.makes_progress(workers, now) {
                    GroupMemberLoad::Busy
                } else {
                    GroupMemberLoad::Stalled
                }
            },
        )
    }

    /// Returns whether this node's workers would take a job sooner than workers with this load.
    pub fn is_less_loaded_than<C>(
        &self,
        theirs: GroupMemberLoad,
        workers: &Workers<C>,
        now: Instant,
    ) -> bool {
        let has_idle = self.jobs.is_empty() && self.crew.iter().any(|(id, _)| workers[*id].load() == 0);
        has_idle || theirs == GroupMemberLoad::Stalled && self.makes_progress(workers, now)
    }

    fn makes_progress<C>(&self, workers: &Workers<C>, now: Instant) -> bool {
        self.crew.iter().any(|(id, _)| !workers[*id].has_stalled(now))
    }

    pub fn waiting_since(&self) -> Option<Instant> {
        self.jobs.front().map(|job| job.since)
    }

    pub fn messages(&self) -> impl Iterator<Item = &Arc<Message>> {
        self.jobs.iter().map(|job| &job.message)
    }

    pub fn worker_ids(&self) -> impl Iterator<Item = WorkerId> {
        self.crew.iter().map(|(id, _)| *id)
    }

    /// Returns whether the queue has neither waiting jobs in this inbox nor workers on this node.
    pub fn is_unused(&self) -> bool {
        self.jobs.is_empty() && self.crew.is_empty()
    }
}

impl JobOriginState {
    fn report_capacity_if_changed(&mut self, jobs: u32) {
        if self.told.replace(jobs) != Some(jobs) {
            self.origin.report(self.accepted.copy(), SharedDeliveryOutcome::Room { jobs, round: self.round });
        }
    }
}

/// Returns the first of the workers with the lowest load.
fn least_loaded(workers: impl Iterator<Item = usize>, load: impl Fn(usize) -> usize) -> Option<usize> {
    let mut least = None;
    for worker in workers {
        match load(worker) {
            0 => return Some(worker),
            load if least.is_none_or(|(_, least)| load < least) => least = Some((worker, load)),
            _ => {}
        }
    }
    least.map(|(worker, _)| worker)
}
