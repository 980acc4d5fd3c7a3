//! The queues of the cluster, as the HTTP API and the metrics show them, and the orders for them.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::sync::Arc;

use rumormq_machine::clock;
use serde::{Deserialize, Serialize};

use super::{ConsoleInspector, clients};
use crate::admin::view::{
    JobView, PurgedQueueView, QueueActedView, QueueAction, QueueStateView, QueueStatesView, QueueView,
};
use crate::broker::{Broker, InspectedJob, QueueFilterAndLimits};
use crate::node::requests::{ActOnQueue, GetQueues, PurgeQueue};

/// The most jobs that are shown.
const SHOWN_JOBS_MAX: usize = 20;

/// The numbers of a queue on one node. Each job counts on its origin.
#[derive(Serialize, Deserialize)]
pub(in crate::node) struct NodeQueueStats {
    #[serde(flatten)]
    pub state: QueueStateView,
    /// The jobs that wait on this node for a worker, while their origins count them as in flight.
    unsent: u64,
}

/// Returns the queues with the numbers of this node.
pub(in crate::node) fn local_queue_stats(broker: &Broker) -> Vec<NodeQueueStats> {
    let part = |(name, (terms, declared)): (String, (QueueFilterAndLimits, bool))| {
        let numbers = broker.queues.numbers(&name);
        let queue = QueueView {
            name,
            filter: terms.filter.to_string(),
            declared,
            workers: numbers.workers as u64,
            waiting: numbers.waiting.messages as u64,
            waiting_bytes: numbers.waiting.bytes as u64,
            oldest_ms: numbers.waiting.oldest.as_millis() as u64,
        };
        let state = QueueStateView {
            queue,
            in_flight: numbers.lent as u64,
            dead_letters: numbers.dead as u64,
            denied: numbers.denied as u64,
            stuck_ms: numbers.stuck_for.map(|time| time.as_millis() as u64),
            stuck_worker: numbers.stuck_worker,
            blocked_worker: numbers.blocked_worker,
        };
        NodeQueueStats { state, unsent: numbers.unsent as u64 }
    };
    broker.tables.queues().into_iter().map(part).collect()
}

/// Returns the queues that need an operator, with the numbers of this node.
pub(super) fn queues_needing_attention(broker: &Broker) -> Vec<QueueStateView> {
    let states = local_queue_stats(broker).into_iter().map(|part| part.state);
    states
        .filter(|it| {
            it.stuck_ms.is_some() || it.dead_letters > 0 || it.denied > 0 || it.blocked_worker.is_some()
        })
        .collect()
}

/// Returns the queues with the numbers of all nodes.
pub(super) async fn list(inspector: Arc<ConsoleInspector>) -> QueueStatesView {
    let (nodes, missing) = inspector.ask_all(GetQueues).await;
    let parts = || nodes.iter().flat_map(|(_, parts)| parts);
    let mut all = sum(parts().map(|part| &part.state));
    for part in parts() {
        let Some(sum) = all.get_mut(&*part.state.queue.name) else { continue };
        let unsent = part.unsent.min(sum.in_flight);
        (sum.in_flight, sum.queue.waiting) =
            (sum.in_flight - unsent, sum.queue.waiting.saturating_add(unsent));
    }
    QueueStatesView { queues: all.into_values().collect(), missing }
}

/// Adds up the numbers of nodes, by queue.
pub(super) fn sum<'a>(parts: impl Iterator<Item = &'a QueueStateView>) -> BTreeMap<&'a str, QueueStateView> {
    let mut all: BTreeMap<&str, QueueStateView> = BTreeMap::new();
    for part in parts {
        let add = |sum: &mut QueueStateView| {
            sum.queue.declared |= part.queue.declared;
            sum.queue.workers = sum.queue.workers.saturating_add(part.queue.workers);
            sum.queue.waiting = sum.queue.waiting.saturating_add(part.queue.waiting);
            sum.queue.waiting_bytes = sum.queue.waiting_bytes.saturating_add(part.queue.waiting_bytes);
            sum.queue.oldest_ms = sum.queue.oldest_ms.max(part.queue.oldest_ms);
            sum.in_flight = sum.in_flight.saturating_add(part.in_flight);
            sum.dead_letters = sum.dead_letters.saturating_add(part.dead_letters);
            sum.denied = sum.denied.saturating_add(part.denied);
            sum.blocked_worker = sum.blocked_worker.take().or_else(|| part.blocked_worker.clone());
            sum.stuck_ms = sum.stuck_ms.max(part.stuck_ms);
            sum.stuck_worker = sum.stuck_worker.take().or_else(|| part.stuck_worker.clone());
        };
        all.entry(&part.queue.name).and_modify(add).or_insert_with(|| part.clone());
    }
    all
}

/// Carries out an order on all nodes.
pub(super) async fn run_queue_action_on_cluster(
    inspector: Arc<ConsoleInspector>,
    name: String,
    action: QueueAction,
) -> Option<QueueActedView> {
    inspector.node.broker.tables.queue(&name)?;
    let (nodes, missing) = inspector.ask_all(ActOnQueue { name, action }).await;
    let count = nodes.iter().map(|(_, acted)| acted.count).fold(0, u64::saturating_add);
    let mut jobs: Vec<_> = nodes.into_iter().flat_map(|(_, acted)| acted.jobs).collect();
    jobs.sort_by_key(|job| Reverse(job.message.age_ms));
    jobs.truncate(SHOWN_JOBS_MAX);
    Some(QueueActedView { count, jobs, missing })
}

/// Carries out an order on this node. It blocks.
pub(in crate::node) fn run_queue_action_locally(
    inspector: &ConsoleInspector,
    name: &str,
    action: QueueAction,
) -> QueueActedView {
    let (broker, now) = (&inspector.node.broker, clock::now());
    let (queues, numbers) = (&broker.queues, broker.queues.numbers(name));
    let (count, shown) = match action {
        QueueAction::Peek => {
            (numbers.waiting.messages + numbers.unsent, queues.oldest(name, false, SHOWN_JOBS_MAX))
        }
        QueueAction::Show => (numbers.dead, queues.oldest(name, true, SHOWN_JOBS_MAX)),
        QueueAction::Retry => (queues.retry(name), Vec::new()),
        QueueAction::Discard => (queues.discard(name), Vec::new()),
    };
    let view = |InspectedJob { message, deliveries, reason }| JobView {
        message: clients::waiting_message_view(&message, message.qos, now),
        node: inspector.own_node_name(),
        deliveries,
        reason,
    };
    QueueActedView { count: count as u64, jobs: shown.into_iter().map(view).collect(), missing: Vec::new() }
}

/// Drops the jobs of a queue on all nodes. A queue that no node declares is forgotten, with its dead letters.
pub(super) async fn purge_queue_on_cluster(
    inspector: Arc<ConsoleInspector>,
    name: String,
) -> Option<PurgedQueueView> {
    let tables = &inspector.node.broker.tables;
    tables.queue(&name)?;
    let ask = || inspector.ask_all(PurgeQueue { name: name.clone() });
    // The second round finds the jobs that were between two nodes during the first.
    let ((first, _), (second, missing)) = (ask().await, ask().await);
    let mut count = first.iter().chain(&second).map(|(_, (count, _))| *count).fold(0, u64::saturating_add);
    if missing.is_empty() && second.iter().all(|(_, (_, is_declared))| !is_declared) {
        count = count.saturating_add(
            run_queue_action_on_cluster(inspector.clone(), name.clone(), QueueAction::Discard).await?.count,
        );
        tables.forget_queue(&name);
    }
    Some(PurgedQueueView { count, missing })
}

/// Drops this node's part of a queue. Returns the number of jobs, and whether the node declares the queue.
pub(in crate::node) fn purge_queue_locally(broker: &Broker, name: &str) -> (u64, bool) {
    let is_declared = broker.tables.queues().get(name).is_some_and(|(_, declared)| *declared);
    (broker.queues.purge(name) as u64, is_declared)
}
