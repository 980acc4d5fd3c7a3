//! The queues that are declared on this node, and those that the cluster remembers.
//!
//! A queue that is no longer declared may still have messages on any node. So its terms are in the replicated set, until an
//! operator purges it.

use std::collections::BTreeMap;

use parking_lot::RwLock;

use super::ClusterTables;
use super::catalog::ClusterTableRow;
use crate::broker::settings::{QueueConfig, QueueFilterAndLimits};

/// The prefix of the keys of queues.
pub(super) const QUEUE_KEY_PREFIX: &str = "queue/";

#[derive(Debug, Default)]
pub(super) struct KnownQueues {
    declared: RwLock<BTreeMap<String, QueueFilterAndLimits>>,
    remembered: RwLock<BTreeMap<String, QueueFilterAndLimits>>,
}

impl ClusterTables {
    pub(super) fn apply_queue(&self, row: ClusterTableRow<'_>) -> Option<u64> {
        match serde_json::from_slice(row.value) {
            Ok(terms) => self.queues.remembered.write().insert(row.name.to_owned(), terms),
            Err(_) => self.queues.remembered.write().remove(row.name),
        };
        None
    }

    /// Returns the settings of a queue that is declared on this node, or that the cluster remembers.
    pub fn queue(&self, name: &str) -> Option<QueueFilterAndLimits> {
        let KnownQueues { declared, remembered } = &self.queues;
        let own = declared.read().get(name).cloned();
        own.or_else(|| remembered.read().get(name).cloned())
    }

    /// Returns all declared and remembered queues by name, each with whether it is declared on this node.
    pub fn queues(&self) -> BTreeMap<String, (QueueFilterAndLimits, bool)> {
        let KnownQueues { declared, remembered } = &self.queues;
        let (remembered, declared) = (remembered.read().clone(), declared.read().clone());
        let all = remembered.into_iter().map(|(name, terms)| (name, (terms, false)));
        all.chain(declared.into_iter().map(|(name, terms)| (name, (terms, true)))).collect::<BTreeMap<_, _>>()
    }

    pub(in crate::broker) fn replace_queues(&self, queues: &[QueueConfig]) {
        *self.queues.declared.write() =
            queues.iter().map(|queue| (queue.name.clone(), queue.terms.clone())).collect();
    }

    /// Writes the queues that are declared here to the replicated table, so that they outlive their declaration.
    pub fn replicate_declared_queues(&self) {
        let KnownQueues { declared, remembered } = &self.queues;
        let declared = declared.read().clone();
        for (name, terms) in declared {
            if remembered.read().get(&name) != Some(&terms) {
                self.write(&format!("{QUEUE_KEY_PREFIX}{name}"), Some(&terms));
            }
        }
    }

    /// Has all nodes forget a queue that is no longer declared.
    pub fn forget_queue(&self, name: &str) {
        self.write(&format!("{QUEUE_KEY_PREFIX}{name}"), None::<&QueueFilterAndLimits>);
    }
}
