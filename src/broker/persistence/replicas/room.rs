//! Limits the space that replicas take on their keeper.
//!
//! A keeper that lacks space *declines* (does not store) blocks of paged-out message bodies, but never the rest of a
//! replica. The largest backlog loses its blocks first, so that smaller backlogs stay fully replicated.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap, VecDeque};

use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_storage::store::StoreKey;

use super::replica::{HeldNodeReplica, is_history_run_key};
use super::runs::backlog_name_of_run_key;
use crate::broker::persistence::BrokerStorage;

/// Replicas may always use the backlog budget divided by this number, however large the keeper's own backlogs are.
const REPLICA_RESERVED_BUDGET_DIVISOR: usize = 8;

/// The messages of another node's backlog for which this node, its keeper, has no room.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnderReplicatedBacklog {
    /// The node that owns the backlog.
    pub node: NodeName,
    /// The client, group or sink that the messages wait for. `None` if they wait for another node.
    pub receiver: Option<String>,
    /// The number of messages whose bodies are not replicated.
    pub messages: u64,
}

/// The size of the history records in one replica.
pub struct ReplicaHistorySize {
    /// The node whose state the replica holds.
    pub of: IncarnationId,
    /// The bytes of history records that this keeper stores.
    pub here: usize,
    /// The bytes of all history records in the replica, including those for which this keeper has no room.
    pub all: usize,
}

impl BrokerStorage {
    /// Frees about `bytes` by dropping the oldest message bodies of the largest backlogs in replicas. Only replicas
    /// from a node that `answers` are affected, because other bodies may exist nowhere else. Returns the bytes freed.
    pub(in crate::broker) fn evict_replica_bodies(
        &self,
        bytes: usize,
        answers: impl Fn(&IncarnationId) -> bool,
    ) -> usize {
        let blocks = &self.context.blocks;
        self.evict_replica_bodies_where(
            bytes,
            blocks.budget().block_limit_and_usage(blocks.usage()).0 / REPLICA_RESERVED_BUDGET_DIVISOR,
            answers,
            |_| true,
        )
    }

    /// Like [`BrokerStorage::evict_replica_bodies`], but frees space only from replicated history records, and may drop all of
    /// them.
    pub(in crate::broker) fn evict_replica_history_records(
        &self,
        bytes: usize,
        answers: impl Fn(&IncarnationId) -> bool,
    ) -> usize {
        if bytes == 0 { 0 } else { self.evict_replica_bodies_where(bytes, 0, answers, is_history_run_key) }
    }

    /// Returns the bytes that the records of histories take in each replica.
    pub(in crate::broker) fn replica_history_sizes(&self) -> Vec<ReplicaHistorySize> {
        let of_copy = |replica: &mut HeldNodeReplica| {
            let here = replica.history_record_bytes();
            let declined: usize = replica
                .runs
                .evicted_runs()
                .filter(|(key, _)| is_history_run_key(key))
                .map(|(_, run)| run.block_bytes())
                .sum();
            ReplicaHistorySize { of: replica.head.of.clone(), here, all: here + declined }
        };
        self.replicas.lock().all_mut().map(of_copy).collect()
    }

    /// Frees about `bytes` by dropping replicated message bodies whose keys `may_go` accepts, but leaves about
    /// `reserve` bytes of them. Returns the bytes freed.
    fn evict_replica_bodies_where(
        &self,
        bytes: usize,
        reserve: usize,
        answers: impl Fn(&IncarnationId) -> bool,
        may_go: fn(&[u8]) -> bool,
    ) -> usize {
        let mut replicas = self.replicas.lock().list();
        replicas.retain(|replica| replica.nodes.last().is_some_and(&answers));
        let mut kept = self.replicas.lock();
        let mut backlogs: BTreeMap<_, VecDeque<(StoreKey, usize)>> = BTreeMap::new();
        for id in replicas.iter().map(|replica| replica.id) {
            for (key, cost) in kept
                .get(id)
                .into_iter()
                .flat_map(|replica| replica.bytes_per_paged_run())
                .filter(|it| may_go(&it.0))
            {
                backlogs
                    .entry((id, StoreKey::from(backlog_name_of_run_key(&key))))
                    .or_default()
                    .push_back((key, cost));
            }
        }
        let sized =
            backlogs.into_iter().map(|(name, runs)| (runs.iter().map(|it| it.1).sum::<usize>(), name, runs));
        let mut largest: BinaryHeap<_> = sized.collect();
        let wanted = bytes.min(largest.iter().map(|it| it.0).sum::<usize>().saturating_sub(reserve));
        let mut freed = 0;
        while let Some((size, name, mut runs)) = largest.pop().filter(|_| freed < wanted) {
            let Some(((key, cost), replica)) = runs.pop_front().zip(kept.get_mut(name.0)) else { continue };
            if replica.runs.evicted_runs().next().is_none() {
                tracing::warn!(node = %replica.head.of, "there is no room for a replica of this node's largest backlogs, which `rumormq status` names: raise backlog_disk or backlog_memory");
            }
            replica.decline(&key);
            freed += cost;
            largest.push((size - cost, name, runs));
        }
        freed
    }

    /// Fetches message bodies that replicas have left out for lack of space, as far as they fit into `room` bytes.
    pub(in crate::broker) fn refetch_evicted_replica_bodies(&self, room: usize) {
        let mut kept = self.replicas.lock();
        // Wait until earlier fetches have ended, because blocks count against the budget only when they have arrived.
        if !kept.all_mut().any(|replica| replica.runs.lacks_blocks()) {
            kept.all_mut().fold(room, |room, replica| replica.runs.readmit_evicted_runs(room));
        }
    }

    /// Returns the backlogs of other nodes that this keeper has no room to replicate in full, sorted by missing
    /// messages, most first.
    pub fn under_replicated_backlogs(&self) -> Vec<UnderReplicatedBacklog> {
        let mut all = Vec::new();
        for replica in self.replicas.lock().all_mut() {
            let mut counts: BTreeMap<&[u8], u64> = BTreeMap::new();
            replica.runs.evicted_runs().for_each(|(key, run)| {
                *counts.entry(backlog_name_of_run_key(key)).or_default() += run.count() as u64
            });
            all.extend(counts.into_iter().map(|(name, messages)| UnderReplicatedBacklog {
                node: replica.head.of.name.clone(),
                receiver: replica.backlog_receiver_name(name),
                messages,
            }));
        }
        all.sort_by_key(|backlog| Reverse(backlog.messages));
        all
    }
}
