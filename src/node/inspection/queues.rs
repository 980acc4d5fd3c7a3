//! The queues of the cluster, as the HTTP API and the metrics show them.

use std::collections::BTreeMap;

use crate::admin::view::QueueView;
use crate::broker::{Broker, QueueTerms};
use crate::cluster::Cluster;
use crate::machine::clock::Clocks;
use crate::topic::SubscriptionFilter;

/// Returns the queues with the numbers of this node.
pub(in crate::node) fn of_node(broker: &Broker, cluster: &Cluster) -> Vec<QueueView> {
    let view = |(name, (terms, declared)): (String, (QueueTerms, bool))| {
        let share = SubscriptionFilter::of_queue(&name).ok()?;
        let size = cluster.shared.with_backlogs(|it| it.backlog(&share).map(|it| it.size(Clocks::read())));
        let size = size.unwrap_or_default();
        Some(QueueView {
            name,
            filter: terms.filter.to_string(),
            declared,
            workers: broker.shares.group(&share)?.connected.len() as u64,
            waiting: size.messages as u64,
            waiting_bytes: size.bytes as u64,
            oldest_ms: size.oldest.as_millis() as u64,
        })
    };
    broker.permissions.queues().into_iter().filter_map(view).collect()
}

/// Adds up the numbers of all nodes.
pub(super) fn sum(parts: impl Iterator<Item = QueueView>) -> Vec<QueueView> {
    let mut all: BTreeMap<String, QueueView> = BTreeMap::new();
    for part in parts {
        let empty =
            || QueueView { name: part.name.clone(), filter: part.filter.clone(), ..QueueView::default() };
        let sum = all.entry(part.name.clone()).or_insert_with(empty);
        sum.declared |= part.declared;
        sum.workers = sum.workers.saturating_add(part.workers);
        sum.waiting = sum.waiting.saturating_add(part.waiting);
        sum.waiting_bytes = sum.waiting_bytes.saturating_add(part.waiting_bytes);
        sum.oldest_ms = sum.oldest_ms.max(part.oldest_ms);
    }
    all.into_values().collect()
}

/// Drops this node's part of a queue. Returns the number of messages, and whether the node declares the queue.
pub(in crate::node) fn purge(broker: &Broker, name: &str) -> (u64, bool) {
    let is_declared = broker.permissions.queues().get(name).is_some_and(|(_, declared)| *declared);
    (broker.shares.purge_queue(name) as u64, is_declared)
}
