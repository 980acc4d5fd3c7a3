//! The queues that are declared on this node, and those that the cluster remembers.
//!
//! A queue that is no longer declared may still have messages on any node. So its terms are in the replicated set, until an
//! operator purges it.

use std::collections::BTreeMap;

use parking_lot::RwLock;

use super::Permissions;
use crate::broker::settings::{QueueConfig, QueueTerms};
use crate::thin::ThinCollect;

/// The prefix of the keys of queues.
pub(super) const QUEUE: &str = "queue/";

#[derive(Debug, Default)]
pub(super) struct KnownQueues {
    declared: RwLock<BTreeMap<String, QueueTerms>>,
    remembered: RwLock<BTreeMap<String, QueueTerms>>,
}

impl KnownQueues {
    /// Notes the value of a key. An empty one removes the queue.
    pub fn show(&self, key: &str, value: &[u8]) {
        let Some(name) = key.strip_prefix(QUEUE) else { return };
        match serde_json::from_slice(value) {
            Ok(terms) => self.remembered.write().insert(name.to_owned(), terms),
            Err(_) => self.remembered.write().remove(name),
        };
    }

    pub fn keys(&self) -> Vec<String> {
        self.remembered.read().keys().map(|name| format!("{QUEUE}{name}")).collect()
    }
}

impl Permissions {
    /// Returns the terms of a queue that workers can read.
    pub fn queue(&self, name: &str) -> Option<QueueTerms> {
        let KnownQueues { declared, remembered } = &self.replicated.queues;
        let own = declared.read().get(name).cloned();
        own.or_else(|| remembered.read().get(name).cloned())
    }

    /// Returns all such queues by name, each with whether it is declared on this node.
    pub fn queues(&self) -> BTreeMap<String, (QueueTerms, bool)> {
        let KnownQueues { declared, remembered } = &self.replicated.queues;
        let (remembered, declared) = (remembered.read().clone(), declared.read().clone());
        let all = remembered.into_iter().map(|(name, terms)| (name, (terms, false)));
        all.chain(declared.into_iter().map(|(name, terms)| (name, (terms, true)))).collect_map()
    }

    pub(in crate::broker) fn replace_queues(&self, queues: &[QueueConfig]) {
        *self.replicated.queues.declared.write() =
            queues.iter().map(|queue| (queue.name.clone(), queue.terms.clone())).collect();
    }

    /// Has all nodes remember the queues that are declared here.
    pub fn remember_queues(&self) {
        let KnownQueues { declared, remembered } = &self.replicated.queues;
        let declared = declared.read().clone();
        for (name, terms) in declared {
            if remembered.read().get(&name) != Some(&terms) {
                self.write_access(&format!("{QUEUE}{name}"), Some(&terms));
            }
        }
    }

    /// Has all nodes forget a queue that is no longer declared.
    pub fn forget_queue(&self, name: &str) {
        self.write_access(&format!("{QUEUE}{name}"), None::<&QueueTerms>);
    }
}
