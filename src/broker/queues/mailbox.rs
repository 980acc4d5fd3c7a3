//! The input of the task that serves the queues. Any lock may be held by a task that adds to it.
//!
//! Input of one kind in a row becomes one event. The windows of publishers and workers bound it.

use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;
use tokio::sync::Notify;

use super::inbox::Offered;
use super::worker::WorkerId;
use crate::broker::client::Client;
use crate::broker::client::UnsavedTurn;
use crate::cluster::wire::Rebalance;
use crate::message::{LeaseId, ShareOutcome, TokenOrigin};
use crate::topic::SubscriptionFilter;

pub(super) enum Event {
    /// The queue may have jobs to give out.
    Jobs(Arc<SubscriptionFilter>),
    /// The queue has new jobs up to this place, whose publisher waits.
    Awaited(Arc<SubscriptionFilter>, u64, Arc<UnsavedTurn>),
    /// A worker has subscribed or connected.
    Worker(Arc<SubscriptionFilter>),
    /// Other nodes lend these jobs.
    Offers(Arc<SubscriptionFilter>, Vec<Offered>),
    /// Deliveries to a worker have ended.
    Answers(WorkerId, Vec<(LeaseId, ShareOutcome)>),
    /// Another node reports on its leases, or this node does.
    Reports(Option<ReplicaId>, Vec<(LeaseId, ShareOutcome)>),
    /// The connection with this epoch ends, because its client has missed its Keep Alive.
    KeepAliveMissed(Arc<Client>, u64),
    Rebalance(ReplicaId, Rebalance),
    Tick,
}

#[derive(Default)]
pub(super) struct Mailbox {
    events: Mutex<Vec<Event>>,
    pub wake: Arc<Notify>,
}

/// Posts the outcomes of a worker's deliveries, or without a worker those of this node's leases to itself.
pub(super) struct Reporter {
    pub mailbox: Arc<Mailbox>,
    pub worker: Option<WorkerId>,
    pub me: ReplicaId,
}

impl Mailbox {
    pub fn post(&self, event: Event) {
        self.merge(|last| match (last, &event) {
            (Some(Event::Jobs(last)), Event::Jobs(share)) if last == share => None,
            _ => Some(event),
        });
    }

    /// Lets a turn wait for the job at this place.
    pub fn post_awaited(&self, share: &Arc<SubscriptionFilter>, place: u64, turn: &Arc<UnsavedTurn>) {
        self.merge(|last| match last {
            Some(Event::Awaited(of, last, same)) if of == share && Arc::ptr_eq(same, turn) => {
                *last = place;
                None
            }
            _ => {
                turn.open_one();
                Some(Event::Awaited(share.clone(), place, turn.clone()))
            }
        });
    }

    /// Posts a job for the queue with this name. A name that no queue can have is a peer's nonsense, and its job is ignored.
    pub fn post_offer(&self, name: &str, job: Offered) {
        self.merge(|last| match last {
            Some(Event::Offers(of, jobs)) if of.filter.as_str() == name => {
                jobs.push(job);
                None
            }
            _ => Some(Event::Offers(Arc::new(SubscriptionFilter::of_queue(name).ok()?), vec![job])),
        });
    }

    /// Calls `merge` with the last event, and appends the event that it returns.
    fn merge(&self, merge: impl FnOnce(Option<&mut Event>) -> Option<Event>) {
        let mut events = self.events.lock();
        let (was_empty, event) = (events.is_empty(), merge(events.last_mut()));
        events.extend(event);
        drop(events);
        if was_empty {
            self.wake();
        }
    }

    pub fn take(&self) -> Vec<Event> {
        std::mem::take(&mut *self.events.lock())
    }

    pub fn wake(&self) {
        self.wake.notify_one();
    }

    pub async fn changed(&self) {
        self.wake.notified().await;
    }
}

impl TokenOrigin for Reporter {
    fn report(&self, copy: u64, outcome: ShareOutcome) {
        let report = (LeaseId::of_copy(copy).expect("queues have only leases"), outcome);
        self.mailbox.merge(|last| {
            match (last, self.worker) {
                (Some(Event::Answers(of, all)), Some(worker)) if *of == worker => all.push(report),
                (Some(Event::Reports(None, all)), None) => all.push(report),
                (_, Some(worker)) => return Some(Event::Answers(worker, vec![report])),
                (_, None) => return Some(Event::Reports(None, vec![report])),
            }
            None
        });
    }

    fn replica(&self) -> &ReplicaId {
        &self.me
    }
}
