//! Declared queues: each job goes to one worker, anywhere in the cluster.
//!
//! For example, a client of node A publishes to `orders/new`, which the queue `orders` collects. A stores the job, and
//! sends it to node B, where the worker `packer-1` is connected. B reports the worker's PUBACK, and A deletes the job.
//!
//! **A job stays with its origin, the node of its publisher, until a worker has acknowledged it.** The origin *lends*
//! it to a node with workers, which may be the origin itself; each such attempt is a *lease*. That node stores nothing,
//! and a worker's session has only what was sent to it. The folder does not know how jobs are stored, or how they
//! travel between nodes.
//!
//! | message | from | meaning |
//! |---|---|---|
//! | a forward with a [`JobLeaseId`] | the origin | a job, within the last `Room`. It waits in the inbox if another origin has taken that room |
//! | `Consumed`, `Failed` | the workers' node | a worker has done the job, or has not |
//! | `Returned` | the workers' node | no worker was sent the job |
//! | `Room` | the workers' node | how many jobs its workers take. A new round voids the leases under way, which keeps the order |
//! | [`GroupRebalanceMessage`] | a workers' node, to the others | jobs wait in its inbox. If another node answers, they return to their origins |
//!
//! | side | pure core | driver |
//! |---|---|---|
//! | origin | `ledger`, `attempts` | `lending`, `limits` |
//! | workers' node | `inbox`, `worker` | `handing` |
//!
//! All input passes the mailbox, and one task [serves](JobQueues::serve) it. The lock of the table comes before all others.

mod attempts;
mod handing;
mod inbox;
mod intake;
mod ledger;
mod lending;
mod limits;
mod mailbox;
mod orders;
mod table;
#[cfg(test)]
mod tests;
mod worker;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_gossip::IncarnationId;
use rumormq_mqtt::message::{JobLeaseId, SharedDeliveryOutcome};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_router::{GroupMemberSelector, Router, Strategy};
use rumormq_storage::backlog::MessageRun;
use rumormq_wire::GroupRebalanceMessage;

use crate::broker::auth::ClientAccessControl;
use crate::broker::client::{Client, Subscriber};
use crate::broker::context::{BrokerContext, FlushAndMetricsBatch};
use crate::broker::delivery::Deliverer;
use crate::broker::persistence::BrokerStorage;
use crate::broker::settings::QueueConfig;
use crate::cluster::Cluster;
use mailbox::{QueueEvent, QueueEventMailbox};
pub use orders::{InspectedJob, LocalQueueStats};
use table::QueueTable;

/// The paged-out ranges of jobs (runs) that have to be loaded, each with the key of its backlog.
pub type WantedRuns = Vec<(Arc<SubscriptionFilter>, MessageRun)>;

/// The queues of one node: the jobs that were published here, and the workers that are connected here.
pub struct JobQueues {
    context: Arc<BrokerContext>,
    permissions: Arc<ClientAccessControl>,
    storage: Arc<BrokerStorage>,
    delivery: Arc<Deliverer>,
    router: Arc<Router<Subscriber>>,
    strategy: Strategy,
    mailbox: Arc<QueueEventMailbox>,
    table: Mutex<QueueTable>,
    is_in_use: AtomicBool,
}

impl JobQueues {
    pub(crate) fn new(
        context: Arc<BrokerContext>,
        permissions: Arc<ClientAccessControl>,
        storage: Arc<BrokerStorage>,
        delivery: Arc<Deliverer>,
        router: Arc<Router<Subscriber>>,
    ) -> JobQueues {
        JobQueues {
            strategy: context.limits().shared_strategy,
            context,
            permissions,
            storage,
            delivery,
            router,
            mailbox: Arc::default(),
            table: Mutex::default(),
            is_in_use: false.into(),
        }
    }

    /// Replaces the declared queues: only these collect new jobs from now on. Waiting jobs of other queues are kept.
    pub fn declare(&self, queues: &[QueueConfig]) {
        self.permissions.tables.replace_queues(queues);
        let route = |queue: &QueueConfig| {
            Some((queue.terms.filter.clone(), SubscriptionFilter::of_queue(&queue.name).ok()?))
        };
        self.router.replace_queues(queues.iter().filter_map(route).collect());
        for QueueConfig { name, terms } in queues {
            let is_subscribed = |text: String| {
                let shared = SubscriptionFilter::parse(&format!("$share/$queue/{text}")).ok();
                shared.and_then(|it| self.router.group(it.share.as_ref()?, &it.filter)).is_some()
            };
            if is_subscribed(name.clone()) || is_subscribed(format!("{name}/{}", terms.filter)) {
                tracing::warn!(
                    queue = name,
                    "clients have subscribed to a queue before it was declared, and get none of its jobs: restart them, so that they subscribe again"
                );
            }
        }
    }

    /// Notes that a queue may have jobs to give out.
    pub(crate) fn note_jobs_available(&self, share: &Arc<SubscriptionFilter>) {
        self.mailbox.post(QueueEvent::Jobs(share.clone()));
    }

    /// Notes that a queue has a new worker, or one with a new connection.
    pub(crate) fn note_worker_connected(&self, share: &SubscriptionFilter) {
        self.mailbox.post(QueueEvent::Worker(Arc::new(share.clone())));
    }

    /// Notes that a client has missed its Keep Alive. Call this before its connection ends.
    pub fn note_keep_alive_missed(&self, client: &Arc<Client>, epoch: u64) {
        if self.is_in_use() {
            self.mailbox.post(QueueEvent::KeepAliveMissed(client.clone(), epoch));
        }
    }

    /// Notes that a worker's session has room again, which other messages had taken.
    pub(crate) fn note_room(&self) {
        self.mailbox.wake();
    }

    /// Handles another node's reports on the jobs that this node has sent to its workers.
    pub(crate) fn handle_reports(
        &self,
        from: &IncarnationId,
        reports: Vec<(JobLeaseId, SharedDeliveryOutcome)>,
    ) {
        self.mailbox.post(QueueEvent::Reports(Some(from.clone()), reports));
    }

    /// Handles another node's question whether this node has free workers, or its answer to such a question.
    pub(crate) fn handle_rebalance(&self, from: &IncarnationId, rebalance: GroupRebalanceMessage) {
        self.mailbox.post(QueueEvent::Rebalance(from.clone(), rebalance));
    }

    /// Returns whether this node has had a job or a worker.
    pub(crate) fn is_in_use(&self) -> bool {
        self.is_in_use.load(Ordering::Relaxed)
    }

    /// Makes the next call of `serve` do the periodic work.
    pub(crate) fn handle_tick(&self) {
        if self.is_in_use() {
            self.mailbox.post(QueueEvent::Tick);
        }
    }

    /// Waits until [`JobQueues::serve`] has work.
    pub async fn changed(&self) {
        self.mailbox.changed().await;
    }

    /// Handles the pending events, and gives out jobs. Returns the paged-out ranges of jobs to load; pass each to
    /// [`BrokerContext::handle_group_loaded`] when it is read.
    pub fn serve(&self, cluster: &Cluster, now: Instant) -> WantedRuns {
        let (mut table, mut batch, mut wanted) =
            (self.table.lock(), FlushAndMetricsBatch::new(now), Vec::new());
        self.is_in_use.store(true, Ordering::Relaxed);
        self.read_mailbox(&mut table, cluster, now);
        let mut due = Vec::from_iter(std::mem::take(&mut table.due));
        for id in &due {
            self.refresh(&mut table, *id, cluster, now);
            self.lend(&mut table.queues[usize::from(*id)], cluster, &mut wanted, now);
        }
        // Serve the queue with the longest-waiting job first, so that a worker of several queues gets that job.
        due.sort_by_key(|id| table.queues[usize::from(*id)].inbox.waiting_since());
        due.into_iter().for_each(|id| self.hand_out(&mut table, id, cluster, &mut batch));
        drop(table);
        batch.finish(&self.context.metrics);
        wanted
    }

    fn read_mailbox(&self, table: &mut QueueTable, cluster: &Cluster, now: Instant) {
        // Two passes: a worker's answer to a job of this node posts a report, which the second pass handles.
        for _ in 0..2 {
            self.mailbox.take().into_iter().for_each(|event| self.handle_event(table, event, cluster, now));
        }
    }

    fn handle_event(&self, table: &mut QueueTable, event: QueueEvent, cluster: &Cluster, now: Instant) {
        match event {
            QueueEvent::Jobs(share) => _ = self.open(table, &share, now),
            QueueEvent::Awaited(share, place, turn) => {
                self.open(table, &share, now).turns.push_back((place, turn))
            }
            QueueEvent::Worker(share) => self.open(table, &share, now).are_workers_stale = true,
            QueueEvent::Offers(share, jobs) => {
                let inbox = &mut self.open(table, &share, now).inbox;
                jobs.into_iter().for_each(|job| inbox.handle_offer(job));
            }
            QueueEvent::Answers(worker, answers) => table.handle_answers(worker, answers, cluster, now),
            QueueEvent::Reports(from, reports) => {
                for reports in reports.chunk_by(|one, next| one.0.queue() == next.0.queue()) {
                    let Some(queue) = table.queues.get_mut(usize::from(reports[0].0.queue())) else {
                        continue;
                    };
                    table.due.insert(queue.id);
                    self.apply_reports(queue, from.as_ref(), reports, cluster, now);
                }
            }
            QueueEvent::Rebalance(from, rebalance) => self.rebalance(table, &from, rebalance, cluster, now),
            QueueEvent::KeepAliveMissed(client, epoch) => table.handle_keep_alive_missed(&client, epoch, now),
            QueueEvent::Tick => {
                self.tick_workers(table, cluster, now);
                for queue in &mut table.queues {
                    self.reclaim_jobs_of_lost_nodes(queue, cluster, now);
                    table.due.insert(queue.id);
                }
            }
        }
    }

    fn worker_selection_params(&self, key: u64, cluster: &Cluster) -> GroupMemberSelector {
        GroupMemberSelector { strategy: self.strategy, key, me: cluster.context.identity() }
    }
}
