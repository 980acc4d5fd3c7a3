//! Runs on the workers' node: tracks the workers' connections, sends them jobs, and acts on their acknowledgements.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{
    DeliveryToken, DeliveryTokenOrigin, JobFailure, JobLeaseId, SharedDeliveryOutcome,
};
use rumormq_mqtt::topic::Topic;
use rumormq_router::{GroupMemberSelector, MatchOptions};
use rumormq_session::frames::PublishFrames;
use rumormq_session::{DropReason, Session, SessionDeliveryOutcome};
use rumormq_wire::{GroupMemberLoad, GroupRebalanceMessage};

use super::JobQueues;
use super::inbox::{JobAwaitingWorker, JobSendResult};
use super::mailbox::JobOutcomeReporter;
use super::table::{QueueId, QueueTable, ServedQueue};
use super::worker::{Worker, WorkerId};
use crate::broker::client::{BrokerCloseReason, Client};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::delivery::{
    CachedReadAccess, DeliveryCause, DeliverySkipReason, JobOrRecordAccess, QueueOrHistorySubscription,
};
use crate::cluster::Cluster;

/// The connection of a worker.
pub(super) struct WorkerConnection {
    pub client: Arc<Client>,
    epoch: u64,
    reporter: Arc<dyn DeliveryTokenOrigin>,
    rights: BTreeMap<QueueId, Option<CachedReadAccess>>,
}

impl JobQueues {
    /// Reads the present limits and workers of a queue.
    pub(super) fn refresh(&self, table: &mut QueueTable, id: QueueId, cluster: &Cluster, now: Instant) {
        let (queue, workers) = (&mut table.queues[usize::from(id)], &mut table.workers);
        (queue.filter, queue.limits) = self
            .permissions
            .tables
            .queue(queue.name())
            .map(|it| (Some(it.filter), it.limits))
            .unwrap_or_default();
        let former = std::mem::replace(&mut queue.group, self.group(&queue.share));
        let is_same = Arc::ptr_eq(&former, &queue.group) || former.connected == queue.group.connected;
        if !std::mem::take(&mut queue.are_workers_stale) && is_same {
            return;
        }
        queue.inbox.worker_ids().for_each(|worker| _ = workers[worker].drains_for.take_if(|it| *it == id));
        let key = |it: &WorkerConnection| (Arc::as_ptr(&it.client), it.epoch);
        let known: HashMap<_, _> = workers.iter().map(|(id, worker)| (key(&worker.connection), id)).collect();
        let crew = queue.group.connected.iter().enumerate().filter_map(|(index, member)| {
            let (client, state) = (member.subscriber.0.clone(), member.subscriber.lock());
            let (epoch, negotiated) = (state.epoch, state.session.negotiated()?);
            state.attachment.as_ref().filter(|it| it.signal.closing().is_none())?;
            drop(state);
            let id = known.get(&(Arc::as_ptr(&client), epoch)).copied().unwrap_or_else(|| {
                workers.insert(|id| {
                    let (mailbox, name) =
                        (self.mailbox.clone(), GroupMemberSelector::affinity_key_of(client.id()) as u32);
                    let reporter =
                        Arc::new(JobOutcomeReporter { mailbox, worker: Some(id), me: cluster.context.me() });
                    Worker::new(
                        WorkerConnection { client, epoch, reporter, rights: BTreeMap::new() },
                        name,
                        negotiated.receive_maximum,
                        now,
                    )
                })
            });
            (!workers[id].has_ended()).then_some((id, index))
        });
        queue.inbox.set_workers(crew.collect());
    }

    /// Sends the jobs that origins have passed to this node to the queue's local workers.
    pub(super) fn hand_out(
        &self,
        table: &mut QueueTable,
        id: QueueId,
        cluster: &Cluster,
        batch: &mut FlushAndMetricsBatch,
    ) {
        let (ServedQueue { share, group, inbox, filter, prefix, limits, .. }, now) =
            (&mut table.queues[usize::from(id)], batch.now);
        let named = |job: &JobAwaitingWorker| {
            let choice = self.worker_selection_params(job.key, cluster);
            choice.is_pinned_to_one_member().then(|| group.choose_member(choice, &group.connected))
        };
        let send = |to: &mut WorkerConnection,
                    member: usize,
                    job: &JobAwaitingWorker,
                    delivery: JobLeaseId| {
            let options = group.connected[member].subscription;
            let (Some(filter), Ok(topic)) = (&*filter, Topic::new(job.message.topic())) else {
                return JobSendResult::Denied;
            };
            let source = QueueOrHistorySubscription {
                subscription: share,
                qos: options.qos,
                filter,
                answered: &self.mailbox.wake,
            };
            let restricted = match self.delivery.check_job_or_record_access(
                &to.client,
                source,
                to.rights.entry(id).or_default(),
                topic,
            ) {
                JobOrRecordAccess::Unknown => return JobSendResult::Blocked,
                JobOrRecordAccess::Denied | JobOrRecordAccess::Unanswered => return JobSendResult::Denied,
                access => access == JobOrRecordAccess::ByRules,
            };
            let token = Arc::new(DeliveryToken::of_copy(share.clone(), to.reporter.clone(), delivery.copy()));
            let sending = self.send(to, MatchOptions { restricted, ..options }, prefix, job, &token, batch);
            if !matches!(sending, JobSendResult::Sent) {
                token.release();
            }
            sending
        };
        inbox.hand_out(&mut table.workers, limits.prefetch, named, send, now);
        // While jobs wait, serve this queue in every pass: a worker's acknowledgement for any other queue may make room
        // for them.
        table.due.extend(inbox.waiting_since().map(|_| id));
    }

    fn send(
        &self,
        to: &WorkerConnection,
        subscription: MatchOptions,
        prefix: &str,
        job: &JobAwaitingWorker,
        token: &Arc<DeliveryToken>,
        batch: &mut FlushAndMetricsBatch,
    ) -> JobSendResult {
        // Jobs use at most QoS 1, but a session saved by release 0.1.1 may have been granted QoS 2.
        let subscription = MatchOptions { qos: subscription.qos.min(QoS::AtLeastOnce), ..subscription };
        let mut state = to.client.lock();
        if state.epoch != to.epoch || !state.session.is_ready_for(subscription.qos) {
            state.is_awaited_by_queue = true;
            return JobSendResult::Blocked;
        }
        let delivered = PublishFrames::with_message(&job.message, batch.now, |frames| {
            let occasion = DeliveryCause::Shared(token, Session::is_ready_for);
            let prefix = if subscription.is_prefixed { prefix } else { "" };
            self.delivery.deliver_job_or_record(
                &to.client,
                state,
                (subscription, prefix),
                occasion,
                frames,
                batch,
            )
        });
        match delivered {
            Some(Ok(SessionDeliveryOutcome::Sent)) => JobSendResult::Sent,
            Some(Ok(SessionDeliveryOutcome::Dropped(DropReason::PacketTooLarge))) => JobSendResult::TooLarge,
            Some(Err(DeliverySkipReason::Denied)) => JobSendResult::Denied,
            _ => JobSendResult::Blocked,
        }
    }

    /// Does the periodic work of the workers' node: adjusts windows, enforces `ack_wait`, and asks other nodes to take
    /// jobs that wait too long.
    pub(super) fn tick_workers(&self, table: &mut QueueTable, cluster: &Cluster, now: Instant) {
        let in_crews: HashSet<WorkerId> =
            table.queues.iter().flat_map(|queue| queue.inbox.worker_ids()).collect();
        let is_served =
            |queue: &ServedQueue| queue.inbox.worker_ids().any(|id| table.workers[id].is_answering(now));
        let are_served: Vec<bool> = table.queues.iter().map(is_served).collect();
        for id in table.workers.iter().map(|(id, _)| id).collect::<Vec<_>>() {
            let has_relief = table.workers[id].queues().all(|queue| are_served[usize::from(queue)]);
            table.workers[id].handle_tick(has_relief, now);
            table.disconnect_if_ack_overdue(id, now);
            if table.workers[id].load() == 0 && !in_crews.contains(&id) {
                table.workers.remove(id);
            }
        }
        let is_me = |node: &IncarnationId| node.name == *cluster.context.name_of_node();
        for ServedQueue { group, inbox, .. } in &mut table.queues {
            inbox.handle_tick(
                |it| !is_me(it) && !cluster.context.is_running(it),
                |it| is_me(it) || cluster.shared.knows(it),
            );
            if let Some(load) = inbox
                .poll_question(&table.workers, now)
                .filter(|_| !self.worker_selection_params(0, cluster).is_pinned_to_one_member())
            {
                cluster.shared.announce_group_backlog(&group.share, group.peers(), load);
            }
        }
    }

    pub(super) fn rebalance(
        &self,
        table: &mut QueueTable,
        from: &IncarnationId,
        rebalance: GroupRebalanceMessage,
        cluster: &Cluster,
        now: Instant,
    ) {
        let id = self.open(table, &rebalance.share, now).id;
        let inbox = &mut table.queues[usize::from(id)].inbox;
        match rebalance.members {
            GroupMemberLoad::Available => inbox.handle_free_workers_elsewhere(),
            theirs if inbox.is_less_loaded_than(theirs, &table.workers, now) => {
                cluster.shared.send_group_member_load(from, &rebalance.share, GroupMemberLoad::Available);
            }
            _ => {}
        }
    }
}

impl QueueTable {
    /// Handles the outcomes of deliveries to a worker. A job that comes back neither done nor failed means that the
    /// worker's connection has ended.
    pub fn handle_answers(
        &mut self,
        id: WorkerId,
        answers: Vec<(JobLeaseId, SharedDeliveryOutcome)>,
        cluster: &Cluster,
        now: Instant,
    ) {
        self.due.extend(self.workers.get_mut(id).iter().flat_map(|worker| worker.queues()));
        for (delivery, outcome) in answers {
            let Some(worker) = self.workers.get_mut(id) else { return };
            match outcome {
                SharedDeliveryOutcome::Consumed => worker.handle_answer(delivery, None, now),
                SharedDeliveryOutcome::Failed { failure, .. } => {
                    worker.handle_answer(delivery, Some(failure), now)
                }
                _ if worker.has(delivery) => {
                    let failure = if cluster.replicas.is_stopping() {
                        JobFailure::Interrupted
                    } else {
                        worker.failure_on_connection_loss()
                    };
                    self.end_worker(id, |_| failure);
                }
                _ => {}
            }
        }
    }

    /// Handles a worker that has missed its Keep Alive. This is called before the worker's session gives its jobs back.
    pub fn handle_keep_alive_missed(&mut self, client: &Arc<Client>, epoch: u64, now: Instant) {
        let is_it = |it: &WorkerConnection| Arc::ptr_eq(&it.client, client) && it.epoch == epoch;
        let Some((id, worker)) = self.workers.iter().find(|(_, it)| is_it(&it.connection)) else { return };
        worker
            .queues()
            .for_each(|it| self.queues[usize::from(it)].blocked_worker = Some((client.id().to_owned(), now)));
        if worker.load() == 1 {
            self.due.extend(worker.queues());
            self.end_worker(id, |_| JobFailure::KEEP_ALIVE);
        }
    }

    fn end_worker(&mut self, id: WorkerId, failure: impl Fn(JobLeaseId) -> JobFailure) {
        for queue in self.workers[id].queues() {
            let queue = &mut self.queues[usize::from(queue)];
            queue.are_workers_stale = true;
            queue.inbox.begin_round();
        }
        self.workers[id].handle_connection_end(failure);
    }

    /// Disconnects a worker that has had a job for longer than its queue's `ack_wait`. MQTT has no other way to take a
    /// PUBLISH back.
    fn disconnect_if_ack_overdue(&mut self, id: WorkerId, now: Instant) {
        let worker = &self.workers[id];
        let overdue = worker.queues().find_map(|queue| {
            let ack_wait = Duration::from_millis(self.queues[usize::from(queue)].limits.ack_wait_ms?);
            worker.oldest(queue, now).filter(|(_, due_for)| *due_for >= ack_wait)
        });
        let Some((overdue, _)) = overdue else { return };
        let WorkerConnection { client, epoch, .. } = &worker.connection;
        tracing::warn!(
            client = client.id(),
            queue = self.queues[usize::from(overdue.queue())].name(),
            "a worker has not acknowledged a job in time, and is disconnected: check the worker, or raise ack_wait"
        );
        let state = client.lock();
        state
            .attachment
            .iter()
            .filter(|_| state.epoch == *epoch)
            .for_each(|it| it.signal.close(BrokerCloseReason::AckWait));
        drop(state);
        self.end_worker(id, |it| if it == overdue { JobFailure::Overdue } else { JobFailure::Interrupted });
    }
}
