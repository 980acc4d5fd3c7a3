//! Runs on the jobs' origin: *lends* jobs to nodes whose workers have room, which means sending them but keeping them
//! stored, and acts on the reports of those nodes.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;
use rumormq_mqtt::message::{DeliveryTokenOrigin, JobFailure, JobLeaseId, Message, SharedDeliveryOutcome};
use rumormq_network::Peer;
use rumormq_router::{ShareGroup, ShareTarget, Strategy};
use rumormq_storage::backlog::BacklogEntry;
use rumormq_wire::forward::OwnedGroupDelivery;

use super::attempts::{JobAttempts, RetryDecision};
use super::inbox::JobAwaitingWorker;
use super::ledger::{EndedJobLeases, JobAwaitingRetry, JobLeaseLedger};
use super::mailbox::JobOutcomeReporter;
use super::table::ServedQueue;
use super::{JobQueues, WantedRuns};
use crate::broker::client::Subscriber;
use crate::cluster::Cluster;
use crate::cluster::delivery::shared::NamedBacklogs;
use crate::cluster::host::GroupBacklogEntry;

/// The most jobs of one queue that are handled in one pass, before other work gets to run.
pub(super) const QUEUE_JOBS_PER_PASS_MAX: usize = 1000;

/// A reachable node with connected workers, to which a job could be sent.
struct WorkerNode {
    target: ShareTarget,
    /// The node that has the workers; `None` for this node.
    peer: Option<(IncarnationId, Arc<Peer>)>,
    /// The node's index in the ledger, which records the jobs that each node has.
    borrower: usize,
    workers: usize,
    limit: usize,
    is_near: bool,
}

/// A job about to be sent: the chosen node, the attempt's identifier, the message, and the key for choosing a worker by
/// hash.
struct JobAssignment<'a>(&'a WorkerNode, JobLeaseId, Arc<Message>, u64);

impl JobQueues {
    /// Sends the nodes with workers as many of the queue's jobs as they have room for. The jobs stay stored here.
    pub(super) fn lend(
        &self,
        queue: &mut ServedQueue,
        cluster: &Cluster,
        wanted: &mut WantedRuns,
        now: Instant,
    ) {
        // Send no jobs while the keeper may have taken them over, or while this node stops and would not learn their
        // outcome.
        if cluster.replicas.awaits_takeover_notice(now) || cluster.replicas.is_stopping() {
            return;
        }
        let candidates = candidates(queue, cluster);
        queue.ledger.handle_acl_or_worker_change(
            self.permissions.generation(),
            candidates.iter().map(|it| it.workers),
            now,
        );
        let (loans, first_open) = cluster.shared.with_backlogs(|jobs| {
            let is_within_limits = self.limit(queue, jobs, now);
            self.continue_dead_letter_retry(queue, jobs, wanted, now);
            let loans = if is_within_limits {
                self.choose_job_assignments(queue, &candidates, jobs, cluster, now)
            } else {
                Vec::new()
            };
            // If no job was given out, load only the first of the paged-out jobs, and do not read ahead.
            let window = if loans.is_empty() { 1 } else { self.context.blocks.budget().window_bytes() };
            let (run, first) = jobs.change(&queue.share, |it| (it.poll_load(0, window), it.first_number()));
            wanted.extend(run.map(|run| (queue.share.clone(), run)));
            queue.ledger.handle_backlog(first.is_some(), now);
            (loans, jobs.leased_or_paused_jobs(&queue.share).map(|job| job.place).take(1).chain(first).min())
        });
        self.send_assigned_jobs(queue, loans, cluster, now);
        let is_done = |place: u64| first_open.is_none_or(|first| place < first);
        while let Some((_, turn)) = queue.turns.pop_front_if(|(last, turn)| is_done(*last) || turn.is_over())
        {
            if turn.note_session_ack() {
                turn.confirm(now);
            }
        }
    }

    /// Chooses the jobs to send, and a node for each: first the failed jobs whose retry is due, then the oldest of the
    /// backlog.
    fn choose_job_assignments<'a>(
        &self,
        ServedQueue { share, group, ledger, .. }: &mut ServedQueue,
        candidates: &'a [WorkerNode],
        jobs: &mut NamedBacklogs,
        cluster: &Cluster,
        now: Instant,
    ) -> Vec<JobAssignment<'a>> {
        let (mut loans, mut expired) = (Vec::new(), Vec::new());
        let mut takes = |ledger: &mut JobLeaseLedger,
                         job: &GroupBacklogEntry,
                         avoided: Option<ShareTarget>,
                         is_denied: bool| {
            if loans.len() + expired.len() >= QUEUE_JOBS_PER_PASS_MAX {
                self.note_jobs_available(share);
                return false;
            }
            if job.message.is_expired(now) {
                expired.push(job.place);
                return true;
            }
            let chosen = match is_denied {
                true => next_node_round_robin(candidates, avoided, job, cluster)
                    .filter(|it| ledger.worker_node_leases(it.borrower).has_room(it.limit, it.workers)),
                false => self.choose_node(group, ledger, candidates, job, avoided, cluster),
            };
            let Some(to) = chosen else {
                return false;
            };
            loans.push(JobAssignment(
                to,
                ledger.handle_job_leased(to.borrower, job.place, job.size()),
                job.message.clone(),
                job.key,
            ));
            true
        };
        while let Some(&JobAwaitingRetry { place, ref node, is_denied, .. }) = ledger.poll_retry(now) {
            // Avoid the node on which the job has failed only if it has one worker, or denied access. Otherwise that
            // node picks another worker itself.
            let has_failed = |it: &&WorkerNode| {
                (it.workers == 1 || is_denied) && it.peer.as_ref().map(|it| &it.0) == node.as_ref()
            };
            let avoided = candidates.iter().find(has_failed).map(|it| it.target);
            if jobs.lent(share, place).is_some_and(|job| !takes(ledger, job, avoided, is_denied)) {
                break;
            }
            ledger.handle_retried();
        }
        if !ledger.is_congested() {
            jobs.lend(share, |job| takes(ledger, job, None, false));
        }
        if !expired.is_empty() {
            self.context
                .metrics
                .messages_dropped
                .with_label_values(&["expired"])
                .inc_by(expired.len() as u64);
            jobs.settle(share, expired);
        }
        loans
    }

    /// Returns the node for a job, or `None` if the job has to wait.
    fn choose_node<'a>(
        &self,
        group: &ShareGroup<Subscriber>,
        ledger: &JobLeaseLedger,
        candidates: &'a [WorkerNode],
        job: &GroupBacklogEntry,
        avoided: Option<ShareTarget>,
        cluster: &Cluster,
    ) -> Option<&'a WorkerNode> {
        let choice = self.worker_selection_params(job.key, cluster);
        let may_get = |it: &WorkerNode| {
            (it.limit > 0 || choice.is_pinned_to_one_member())
                && (it.is_near || !cluster.context.site().is_local(job.message.topic()))
        };
        // Prefer a node on which the job has not just failed, and then a node of this site.
        let rank = |it: &WorkerNode| (Some(it.target) == avoided, !it.is_near);
        let best = candidates.iter().filter(|it| may_get(it)).map(rank).min()?;
        let find = |target| candidates.iter().find(|it| it.target == target);
        let among = |fits: &dyn Fn(&WorkerNode) -> bool| {
            let admits = |target| find(target).is_some_and(|it| fits(it) && rank(it) == best && may_get(it));
            group.choose_node(choice, |members| members.connected, admits).and_then(find)
        };
        let has_room =
            |it: &WorkerNode| ledger.worker_node_leases(it.borrower).has_room(it.limit, it.workers);
        let has_idle =
            |it: &WorkerNode| ledger.worker_node_leases(it.borrower).lent() < it.workers && has_room(it);
        match choice.strategy {
            _ if choice.is_pinned_to_one_member() => among(&|_| true).filter(|it| has_room(it)),
            Strategy::RoundRobin | Strategy::Random if candidates.iter().any(has_idle) => {
                among(&has_idle).or_else(|| among(&has_room))
            }
            _ => among(&has_room),
        }
    }

    fn send_assigned_jobs(
        &self,
        queue: &mut ServedQueue,
        loans: Vec<JobAssignment<'_>>,
        cluster: &Cluster,
        now: Instant,
    ) {
        let mut own: Option<Arc<dyn DeliveryTokenOrigin>> = None;
        for JobAssignment(to, lease, message, key) in loans {
            let Some((_, peer)) = &to.peer else {
                let reporter = || JobOutcomeReporter {
                    mailbox: self.mailbox.clone(),
                    worker: None,
                    me: cluster.context.me(),
                };
                let origin = own.get_or_insert_with(|| Arc::new(reporter())).clone();
                queue.inbox.handle_offer(JobAwaitingWorker::new(origin, lease, message, key, now));
                continue;
            };
            let share = OwnedGroupDelivery { share: queue.share.clone(), key, copy: lease.copy() };
            cluster.streams.forward_to_shared_group(peer.clone(), share, message, || None, now);
        }
    }

    /// Applies the outcomes that a workers' node reports: deletes done jobs, and requeues, delays or dead-letters the
    /// others.
    pub(super) fn apply_reports(
        &self,
        queue: &mut ServedQueue,
        from: Option<&IncarnationId>,
        reports: &[(JobLeaseId, SharedDeliveryOutcome)],
        cluster: &Cluster,
        now: Instant,
    ) {
        let EndedJobLeases { done, unsent: mut back, failed } =
            queue.ledger.handle_reports(from, reports, now);
        let has_failures = failed.iter().any(|(_, failure, _)| *failure != JobFailure::DENIED);
        cluster.shared.with_backlogs(|jobs| {
            jobs.settle(&queue.share, done);
            for (place, failure, worker) in failed {
                let Some(job) = jobs.lent(&queue.share, place) else { continue };
                let mut attempts = JobAttempts::of(&job.message);
                let paused = JobAwaitingRetry {
                    place,
                    bytes: job.size(),
                    node: from.cloned(),
                    is_denied: failure == JobFailure::DENIED,
                };
                if paused.is_denied
                    && let Some(pause) = queue.ledger.handle_job_access_denied(place)
                {
                    queue.ledger.handle_retry_scheduled(paused, pause, false, now);
                    continue;
                }
                let ruling = attempts.handle_failure(failure, worker, queue.limits.max_deliveries);
                let mut message = attempts.write(&job.message);
                match ruling {
                    RetryDecision::Return => back.push(place),
                    RetryDecision::Pause(pause) => {
                        queue.ledger.handle_retry_scheduled(paused, pause, false, now)
                    }
                    RetryDecision::AwaitWitness(pause) => {
                        queue.ledger.handle_retry_scheduled(paused, pause, true, now)
                    }
                    RetryDecision::DeadLetter => {
                        note_dead_letter(queue, &message, attempts, now);
                        // A dead letter does not expire: an operator decides whether it is still wanted.
                        message.expires_at = None;
                        jobs.move_leased_job(&queue.share, place, &queue.dead, message);
                        continue;
                    }
                }
                jobs.replace_job_message(&queue.share, place, message);
            }
            jobs.take_back(&queue.share, back);
        });
        if has_failures {
            self.storage.gate.request_save_now();
        }
    }

    /// Takes back the jobs of the nodes that are gone. Their workers may have got them.
    pub(super) fn reclaim_jobs_of_lost_nodes(
        &self,
        queue: &mut ServedQueue,
        cluster: &Cluster,
        now: Instant,
    ) {
        let outcome = SharedDeliveryOutcome::Failed { failure: JobFailure::Interrupted, worker: 0 };
        for (node, leases) in
            queue.ledger.handle_tick(&cluster.context.me(), |node| !cluster.context.is_running(node), now)
        {
            cluster.shared.revoke_leases(&node, &leases);
            let reports: Vec<_> = leases.into_iter().map(|lease| (lease, outcome)).collect();
            self.apply_reports(queue, Some(&node), &reports, cluster, now);
        }
    }
}

fn candidates(ServedQueue { group, ledger, .. }: &mut ServedQueue, cluster: &Cluster) -> Vec<WorkerNode> {
    let context = &cluster.context;
    let others = group.peers().iter().filter_map(|it| {
        Some((ShareTarget::Peer(it.peer), it.members.connected as usize, Some(context.reached(it.peer)?)))
    });
    let candidate = |(target, workers, peer): (_, usize, Option<(IncarnationId, Arc<Peer>)>)| {
        let (is_near, round_trip) = match &peer {
            Some((_, peer)) => (!context.has_sites() || peer.is_near(), peer.round_trip()),
            None => (true, Duration::ZERO),
        };
        let borrower = ledger.index_of(peer.as_ref().map(|(node, _)| node));
        let limit = ledger.worker_node_leases(borrower).limit(workers, round_trip);
        WorkerNode { target, peer, borrower, workers, limit, is_near }
    };
    let all = [(ShareTarget::Here, group.connected.len(), None)].into_iter().chain(others);
    all.filter(|(_, workers, _)| *workers > 0).map(candidate).collect()
}

/// Returns the node that follows `last`. A job visits all nodes in this way, until it finds a worker that may read it.
fn next_node_round_robin<'a>(
    candidates: &'a [WorkerNode],
    last: Option<ShareTarget>,
    job: &GroupBacklogEntry,
    cluster: &Cluster,
) -> Option<&'a WorkerNode> {
    let (tried, further) =
        candidates.split_at(candidates.iter().position(|it| Some(it.target) == last).map_or(0, |at| at + 1));
    further
        .iter()
        .chain(tried)
        .find(|it| it.limit > 0 && (it.is_near || !cluster.context.site().is_local(job.message.topic())))
}

fn note_dead_letter(queue: &mut ServedQueue, message: &Message, attempts: JobAttempts, now: Instant) {
    // The job leaves the queue without being done. So waiting publishers must be acknowledged by the next save, not by
    // the queue's progress.
    queue.turns.clear();
    if let Some(suppressed) = queue.warnings.admit(now) {
        tracing::warn!(
            queue = queue.name(),
            topic = message.topic(),
            deliveries = attempts.deliveries,
            reason = attempts.reason(),
            suppressed,
            "a job is a dead letter: look at it with `rumormq queues --show`, then retry or discard it"
        );
    }
}
