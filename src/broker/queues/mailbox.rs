//! The events for the task that serves the queues. A task may post an event while it holds any lock.
//!
//! Consecutive events of one kind are merged. The in-flight limits of publishers and workers bound their number.

use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_gossip::IncarnationId;
use rumormq_mqtt::message::{DeliveryTokenOrigin, JobLeaseId, SharedDeliveryOutcome};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_wire::GroupRebalanceMessage;
use tokio::sync::Notify;

use super::inbox::JobAwaitingWorker;
use super::worker::WorkerId;
use crate::broker::client::{Client, UnsavedDeliveryBurst};

pub(super) enum QueueEvent {
    /// The queue may have jobs to give out.
    Jobs(Arc<SubscriptionFilter>),
    /// The queue has new jobs up to this backlog position, whose publisher waits until they are done or saved.
    Awaited(Arc<SubscriptionFilter>, u64, Arc<UnsavedDeliveryBurst>),
    /// A worker has subscribed or connected.
    Worker(Arc<SubscriptionFilter>),
    /// Other nodes have sent these jobs for this node's workers.
    Offers(Arc<SubscriptionFilter>, Vec<JobAwaitingWorker>),
    /// Deliveries to a worker have ended.
    Answers(WorkerId, Vec<(JobLeaseId, SharedDeliveryOutcome)>),
    /// A workers' node reports the outcomes of jobs that this node has sent it. `None` stands for this node.
    Reports(Option<IncarnationId>, Vec<(JobLeaseId, SharedDeliveryOutcome)>),
    /// The connection with this epoch ends, because its client has missed its Keep Alive.
    KeepAliveMissed(Arc<Client>, u64),
    Rebalance(IncarnationId, GroupRebalanceMessage),
    Tick,
}

#[derive(Default)]
pub(super) struct QueueEventMailbox {
    events: Mutex<Vec<QueueEvent>>,
    pub wake: Arc<Notify>,
}

/// Posts the outcomes of jobs to the mailbox: as the answers of `worker`, or, if that is `None`, as this node's reports
/// on its own jobs.
pub(super) struct JobOutcomeReporter {
    pub mailbox: Arc<QueueEventMailbox>,
    pub worker: Option<WorkerId>,
    pub me: IncarnationId,
}

impl QueueEventMailbox {
    pub fn post(&self, event: QueueEvent) {
        self.merge(|last| match (last, &event) {
            (Some(QueueEvent::Jobs(last)), QueueEvent::Jobs(share)) if last == share => None,
            _ => Some(event),
        });
    }

    /// Makes the publisher of `turn` wait until the job at backlog position `place` is done or saved.
    pub fn post_publisher_awaits_job(
        &self,
        share: &Arc<SubscriptionFilter>,
        place: u64,
        turn: &Arc<UnsavedDeliveryBurst>,
    ) {
        self.merge(|last| match last {
            Some(QueueEvent::Awaited(of, last, same)) if of == share && Arc::ptr_eq(same, turn) => {
                *last = place;
                None
            }
            _ => {
                turn.expect_session_ack();
                Some(QueueEvent::Awaited(share.clone(), place, turn.clone()))
            }
        });
    }

    /// Posts a job that another node has sent for the queue `name`. Ignores the job if that is not a valid queue name.
    pub fn post_offer(&self, name: &str, job: JobAwaitingWorker) {
        self.merge(|last| match last {
            Some(QueueEvent::Offers(of, jobs)) if of.filter.as_str() == name => {
                jobs.push(job);
                None
            }
            _ => Some(QueueEvent::Offers(Arc::new(SubscriptionFilter::of_queue(name).ok()?), vec![job])),
        });
    }

    /// Calls `merge` with the last event, and appends the event that it returns.
    fn merge(&self, merge: impl FnOnce(Option<&mut QueueEvent>) -> Option<QueueEvent>) {
        let mut events = self.events.lock();
        let (was_empty, event) = (events.is_empty(), merge(events.last_mut()));
        events.extend(event);
        drop(events);
        if was_empty {
            self.wake();
        }
    }

    pub fn take(&self) -> Vec<QueueEvent> {
        std::mem::take(&mut *self.events.lock())
    }

    pub fn wake(&self) {
        self.wake.notify_one();
    }

    pub async fn changed(&self) {
        self.wake.notified().await;
    }
}

impl DeliveryTokenOrigin for JobOutcomeReporter {
    fn report(&self, copy: u64, outcome: SharedDeliveryOutcome) {
        let report = (JobLeaseId::of_copy(copy).expect("queues have only leases"), outcome);
        self.mailbox.merge(|last| {
            match (last, self.worker) {
                (Some(QueueEvent::Answers(of, all)), Some(worker)) if *of == worker => all.push(report),
                (Some(QueueEvent::Reports(None, all)), None) => all.push(report),
                (_, Some(worker)) => return Some(QueueEvent::Answers(worker, vec![report])),
                (_, None) => return Some(QueueEvent::Reports(None, vec![report])),
            }
            None
        });
    }

    fn incarnation_id(&self) -> &IncarnationId {
        &self.me
    }
}
