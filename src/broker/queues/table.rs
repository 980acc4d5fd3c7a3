//! The state of all queues and workers of a node.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Instant;

use rumormq_machine::log_throttle::LogThrottle;
use rumormq_mqtt::topic::{SubscriptionFilter, TopicFilter};
use rumormq_router::ShareGroup;

use super::JobQueues;
use super::handing::WorkerConnection;
use super::inbox::JobInbox;
use super::ledger::JobLeaseLedger;
use super::worker::Workers;
use crate::broker::client::{Subscriber, UnsavedDeliveryBurst};
use crate::broker::naming::JOBS_TOPIC_PREFIX;
use crate::broker::settings::QueueLimits;

/// The suffix that turns a queue's name into the name of its dead-letter backlog. No queue can be declared with such a
/// name, so no worker can read that backlog.
const DEAD_LETTER_QUEUE_SUFFIX: &str = "/dead";

/// The index of a queue in the [`QueueTable`].
pub(super) type QueueId = u16;

#[derive(Default)]
pub(super) struct QueueTable {
    pub queues: Vec<ServedQueue>,
    ids: BTreeMap<String, QueueId>,
    pub workers: Workers<WorkerConnection>,
    /// The queues that the next call of `serve` has to work on.
    pub due: BTreeSet<QueueId>,
}

pub(super) struct ServedQueue {
    pub id: QueueId,
    /// The key of the backlog with the queue's jobs. `dead` is the key of its dead letters.
    pub share: Arc<SubscriptionFilter>,
    pub dead: Arc<SubscriptionFilter>,
    /// `$jobs/NAME/`, which precedes the topics of jobs for the workers that have subscribed with that prefix.
    pub prefix: String,
    /// The last worker that has missed its Keep Alive during a job, and when.
    pub blocked_worker: Option<(String, Instant)>,
    /// The queue's filter, cached like `limits` and `group` when it was last served. `None` if the cluster has
    /// forgotten the queue.
    pub filter: Option<TopicFilter>,
    pub limits: QueueLimits,
    pub group: Arc<ShareGroup<Subscriber>>,
    /// Whether the inbox's list of workers has to be rebuilt, because a worker has connected or disconnected.
    pub are_workers_stale: bool,
    pub ledger: JobLeaseLedger,
    pub inbox: JobInbox,
    /// The bursts of publishes whose publishers wait until the jobs are done or saved, each with the backlog position
    /// of its last job.
    pub turns: VecDeque<(u64, Arc<UnsavedDeliveryBurst>)>,
    /// The dead letters before this backlog position go back into the queue, because an operator has asked for a retry.
    pub retries_before: u64,
    pub warnings: LogThrottle<10>,
}

impl ServedQueue {
    pub fn name(&self) -> &str {
        self.share.filter.as_str()
    }
}

impl JobQueues {
    /// Finds or adds the queue whose jobs or dead letters have the key `share`, and marks it to be served.
    pub(super) fn open<'a>(
        &self,
        table: &'a mut QueueTable,
        share: &SubscriptionFilter,
        now: Instant,
    ) -> &'a mut ServedQueue {
        let name = share.filter.as_str();
        let name =
            name.strip_suffix(DEAD_LETTER_QUEUE_SUFFIX).filter(|name| !name.is_empty()).unwrap_or(name);
        let id = table.ids.get(name).copied().unwrap_or_else(|| self.add(table, name, share, now));
        debug_assert!(table.queues[usize::from(id)].id == id, "a queue is not at its own index");
        table.due.insert(id);
        &mut table.queues[usize::from(id)]
    }

    /// Adds a queue to the table. Reuses the slot of an idle queue that the cluster has forgotten, if there is one.
    fn add(&self, table: &mut QueueTable, name: &str, share: &SubscriptionFilter, now: Instant) -> QueueId {
        let is_forgotten = |queue: &ServedQueue| {
            queue.ledger.is_idle()
                && queue.inbox.is_unused()
                && self.permissions.tables.queue(queue.name()).is_none()
                && table.workers.iter().all(|(_, worker)| worker.count(queue.id) == 0)
        };
        let at = table.queues.iter().position(is_forgotten).unwrap_or(table.queues.len());
        let id = QueueId::try_from(at).expect("the cluster remembers fewer queues");
        // The name can be invalid only if a faulty peer has sent it. Then `share` serves as the key.
        let key = |name: &str| Arc::new(SubscriptionFilter::of_queue(name).unwrap_or_else(|_| share.clone()));
        let queue = ServedQueue {
            id,
            share: key(name),
            dead: key(&format!("{name}{DEAD_LETTER_QUEUE_SUFFIX}")),
            prefix: format!("{JOBS_TOPIC_PREFIX}{name}/"),
            blocked_worker: None,
            filter: None,
            limits: QueueLimits::default(),
            group: self.group(share),
            are_workers_stale: true,
            ledger: JobLeaseLedger::new(
                id,
                table.queues.get(at).map_or(0, |former| former.ledger.serial()),
                now,
            ),
            inbox: JobInbox::new(id),
            turns: VecDeque::new(),
            retries_before: 0,
            warnings: LogThrottle::default(),
        };
        match table.queues.get_mut(at) {
            Some(former) => _ = table.ids.remove(std::mem::replace(former, queue).name()),
            None => table.queues.push(queue),
        }
        table.ids.insert(name.to_owned(), id);
        id
    }

    pub(super) fn group(&self, share: &SubscriptionFilter) -> Arc<ShareGroup<Subscriber>> {
        let group = share.share.as_ref().and_then(|name| self.router.group(name, &share.filter));
        group.expect("the group of a queue always exists")
    }
}
