//! Operator commands that inspect, purge or retry this node's part of a queue.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_mqtt::message::Message;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::{BacklogReceiver, BacklogRemovalReason, BacklogSize, NoLongerOwedReason};

use super::attempts::JobAttempts;
use super::handing::WorkerConnection;
use super::lending::QUEUE_JOBS_PER_PASS_MAX;
use super::table::ServedQueue;
use super::worker::Workers;
use super::{JobQueues, WantedRuns};
use crate::cluster::Cluster;
use crate::cluster::delivery::shared::NamedBacklogs;
use crate::cluster::host::GroupBacklogEntry;

/// A queue or a worker counts as stuck after this time without progress, plus the queue's `ack_wait` if it has one.
const QUEUE_OR_WORKER_STUCK_AFTER: Duration = Duration::from_secs(60);
const DISCARDED_JOB_OUTCOME: BacklogRemovalReason = BacklogRemovalReason::End(NoLongerOwedReason::Discarded);

/// The statistics of a queue on one node.
#[derive(Debug, Default)]
pub struct LocalQueueStats {
    /// The workers that are connected here.
    pub workers: usize,
    /// The jobs stored on this node that wait to be given out or retried.
    pub waiting: BacklogSize,
    /// The number of jobs stored on this node that are out with the workers of any node.
    pub lent: usize,
    /// The number of jobs, from any origin, that were passed to this node and still wait for a local worker.
    pub unsent: usize,
    /// The waiting jobs that no worker may read.
    pub denied: usize,
    /// This node's dead letters.
    pub dead: usize,
    /// If the queue is stuck: for how long none of this node's jobs has succeeded, or a local worker has left one job
    /// unacknowledged.
    pub stuck_for: Option<Duration>,
    /// The client identifier of a local worker that has left a job unacknowledged for too long.
    pub stuck_worker: Option<String>,
    /// A worker that has lately missed its Keep Alive during a job.
    pub blocked_worker: Option<String>,
}

/// A job or a dead letter that an operator looks at.
#[derive(Debug)]
pub struct InspectedJob {
    /// The job's message.
    pub message: Arc<Message>,
    /// How often the job was delivered to a worker.
    pub deliveries: u32,
    /// The last failure.
    pub reason: Option<String>,
}

impl JobQueues {
    /// Returns the statistics of a queue on this node.
    pub fn numbers(&self, name: &str) -> LocalQueueStats {
        self.with_queue(name, |queue, workers, cluster| {
            let clocks = InstantWallConverter::read();
            let (waiting, dead) = cluster.shared.with_backlogs(|jobs| {
                let mut size = jobs.backlog(&queue.share).map(|it| it.size(clocks)).unwrap_or_default();
                for job in jobs_awaiting_retry(queue, jobs) {
                    let age =
                        clocks.now.saturating_duration_since(job.message.taken_at.unwrap_or(clocks.now));
                    size.messages += 1;
                    (size.bytes, size.oldest) = (size.bytes + job.message.size(), size.oldest.max(age));
                }
                (size, jobs.backlog(&queue.dead).map_or(0, |it| it.len()))
            });
            let patience =
                QUEUE_OR_WORKER_STUCK_AFTER + Duration::from_millis(queue.limits.ack_wait_ms.unwrap_or(0));
            let owed = workers
                .iter()
                .filter_map(|(_, it)| Some((it.oldest(queue.id, clocks.now)?.1, it.connection.client.id())));
            let worker = owed.max().filter(|(time, _)| *time >= patience);
            let has_jobs = waiting.messages + queue.ledger.lent() > 0;
            let own = Some(queue.ledger.time_without_progress(clocks.now))
                .filter(|time| has_jobs && *time >= patience);
            LocalQueueStats {
                workers: self.group(&queue.share).connected.len(),
                waiting,
                lent: queue.ledger.lent(),
                denied: queue.ledger.paused().filter(|it| it.is_denied).count(),
                unsent: queue.inbox.messages().count(),
                dead,
                stuck_for: own.max(worker.map(|(time, _)| time)),
                blocked_worker: queue
                    .blocked_worker
                    .clone()
                    .filter(|(_, at)| clocks.now < *at + 10 * QUEUE_OR_WORKER_STUCK_AFTER)
                    .map(|(id, _)| id),
                stuck_worker: worker.map(|(_, id)| id.to_owned()),
            }
        })
    }

    /// Returns the `count` oldest waiting jobs, or with `of_dead` the oldest dead letters. Blocks the thread while it
    /// reads the disk.
    pub fn oldest(&self, name: &str, of_dead: bool, count: usize) -> Vec<InspectedJob> {
        let (mut messages, mut entries, runs) = self.with_queue(name, |queue, _, cluster| {
            let unsent: Vec<_> = queue.inbox.messages().filter(|_| !of_dead).take(count).cloned().collect();
            cluster.shared.with_backlogs(|jobs| {
                let backlog = jobs.backlog(if of_dead { &queue.dead } else { &queue.share });
                let loose = backlog.into_iter().flat_map(|it| it.loose()).take(count);
                let entries: Vec<_> =
                    loose.chain(jobs_awaiting_retry(queue, jobs).filter(|_| !of_dead)).cloned().collect();
                let runs: Vec<_> =
                    backlog.into_iter().flat_map(|it| it.unloaded_from(0)).take(count).cloned().collect();
                (unsent, entries, runs)
            })
        });
        for run in runs {
            if entries.iter().filter(|it| it.place < run.first()).count() < count {
                entries.extend(
                    self.context
                        .blocks
                        .load_blocking(&run)
                        .into_iter()
                        .flat_map(|it| it.entries(InstantWallConverter::read()).0),
                );
            }
        }
        entries.sort_by_key(|entry| entry.place);
        messages.extend(entries.into_iter().map(|entry| entry.message));
        let shown = |message: Arc<Message>| {
            let attempts = JobAttempts::of(&message);
            InspectedJob { message, deliveries: attempts.deliveries, reason: attempts.reason() }
        };
        messages.into_iter().take(count).map(shown).collect()
    }

    /// Drops the jobs that no worker was sent, and returns their number. This node's jobs in flight are not retried if
    /// they fail.
    pub fn purge(&self, name: &str) -> usize {
        self.with_queue(name, |queue, _, cluster| {
            let unsent = &queue.inbox.purge();
            cluster.shared.with_backlogs(|jobs| {
                let (count, receiver) =
                    (jobs_awaiting_retry(queue, jobs).count(), BacklogReceiver::Group(&queue.share));
                let messages = jobs.leased_or_paused_jobs(&queue.share).map(|job| &job.message).chain(unsent);
                self.context.blocks.note_messages_removed(DISCARDED_JOB_OUTCOME, receiver, || {
                    messages.map(|it| it.publish).collect()
                });
                jobs.settle(
                    &queue.share,
                    jobs.leased_or_paused_jobs(&queue.share).map(|job| job.place).collect::<Vec<_>>(),
                );
                queue.ledger.retain_pending_retries(|_| false);
                count + unsent.len() + self.discard_all_jobs(&queue.share, jobs)
            })
        })
    }

    /// Drops the dead letters, and returns their number.
    pub fn discard(&self, name: &str) -> usize {
        self.with_queue(name, |queue, _, cluster| {
            cluster.shared.with_backlogs(|jobs| self.discard_all_jobs(&queue.dead, jobs))
        })
    }

    fn discard_all_jobs(&self, share: &Arc<SubscriptionFilter>, jobs: &mut NamedBacklogs) -> usize {
        jobs.change(share, |backlog| {
            let count = backlog.len();
            self.context.blocks.note_messages_removed(
                DISCARDED_JOB_OUTCOME,
                BacklogReceiver::Group(share),
                || backlog.publishes(0..=u64::MAX),
            );
            backlog.remove_through(u64::MAX - 1, drop);
            self.storage.gate.request_save_now();
            count
        })
    }

    /// Appends the dead letters to the queue as new jobs, and returns their number. If there are many, the rest moves
    /// in the background.
    pub fn retry(&self, name: &str) -> usize {
        self.with_queue(name, |queue, _, cluster| {
            cluster.shared.with_backlogs(|jobs| {
                let Some(letters) = jobs.backlog(&queue.dead) else { return 0 };
                let last = letters
                    .loose()
                    .back()
                    .map(|it| it.place)
                    .max(letters.runs().next_back().map(|it| it.last()));
                let count = letters.len();
                queue.retries_before = last.map_or(0, |last| last + 1);
                self.requeue_loaded_dead_letters(queue, jobs, clock::now());
                count
            })
        })
    }

    /// Moves further dead letters back into the queue, if an operator's [retry](JobQueues::retry) is not complete.
    pub(super) fn continue_dead_letter_retry(
        &self,
        queue: &ServedQueue,
        jobs: &mut NamedBacklogs,
        wanted: &mut WantedRuns,
        now: Instant,
    ) {
        if jobs
            .backlog(&queue.dead)
            .and_then(|it| it.first_number())
            .is_some_and(|first| first < queue.retries_before)
        {
            self.requeue_loaded_dead_letters(queue, jobs, now);
            wanted.extend(
                jobs.change(&queue.dead, |it| it.poll_load(0, 1)).map(|run| (queue.dead.clone(), run)),
            );
        }
    }

    fn requeue_loaded_dead_letters(&self, queue: &ServedQueue, jobs: &mut NamedBacklogs, now: Instant) {
        let mut letters = Vec::new();
        jobs.lend(&queue.dead, |letter| {
            let goes = letter.place < queue.retries_before && letters.len() < QUEUE_JOBS_PER_PASS_MAX;
            letters.extend(goes.then(|| (letter.place, JobAttempts::clear(letter.message.clone()))));
            goes
        });
        if !letters.is_empty() {
            self.note_jobs_available(&queue.share);
            self.storage.gate.request_save_now();
        }
        for (place, message) in letters {
            let mut message = Arc::unwrap_or_clone(message);
            message.taken_at = Some(now);
            jobs.move_leased_job(&queue.dead, place, &queue.share, message);
        }
    }

    /// Calls `work` with a queue, after all input so far is handled.
    fn with_queue<T: Default>(
        &self,
        name: &str,
        work: impl FnOnce(&mut ServedQueue, &Workers<WorkerConnection>, &Cluster) -> T,
    ) -> T {
        let Some((cluster, share)) = self.context.cluster().zip(SubscriptionFilter::of_queue(name).ok())
        else {
            return T::default();
        };
        let (table, now) = (&mut *self.table.lock(), clock::now());
        self.read_mailbox(table, cluster, now);
        let id = self.open(table, &share, now).id;
        self.mailbox.wake();
        work(&mut table.queues[usize::from(id)], &table.workers, cluster)
    }
}

fn jobs_awaiting_retry<'a>(
    queue: &'a ServedQueue,
    jobs: &'a NamedBacklogs,
) -> impl Iterator<Item = &'a GroupBacklogEntry> {
    queue.ledger.paused().filter_map(|job| jobs.lent(&queue.share, job.place))
}
