//! All replicas on this node, and their changes for this node's disk and for its own keeper.
//!
//! A keeper may *pass on* a replica: if node A is unreachable, its keeper B sends A's replica to B's keeper C, as a
//! part of B's state. On C it becomes a separate replica, whose *parent* is the replica of B.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};
use rumormq_custody::{ReplicaMetadata, ReplicaNumber, ReplicaSummary, ReplicaTakeoverStage};
use rumormq_gossip::IncarnationId;
use rumormq_storage::backlog::{BlockRef, BlockStore};
use rumormq_storage::store::{PackedMap, StateFile, StoreChanges, StoreError, StoreKey, StoreTable};
use rumormq_wire::origin_id_of;

use super::replica::{FLAG_KEY_ON_DISK, HeldNodeReplica, replica_entry_key};
use super::{
    HELD_REPLICAS_TABLE, PUBLISHED_WILLS_TABLE, REPLICA_SYNCED_UNTIL_SILENT_KEY,
    REPLICATED_BODY_BLOCKS_TABLE, ReplicatedChange, append_replicated_change, replicated_table_index,
};
use crate::broker::persistence::batches::LAST_SAVED_BATCH_TABLE;
use crate::broker::persistence::entries::{decode_number_key, write};
use crate::broker::persistence::wills::WILLS_TABLE;
use crate::cluster::host::{MalformedSession, ReplicatedSession};

/// How many bytes of other nodes' replicas this node passes on to its own keeper with one batch.
const REPLICA_RELAY_BYTES_PER_BATCH: usize = 1 << 20;
/// How many keys of dropped replicas one batch removes from the disk.
const REPLICA_KEY_REMOVALS_PER_BATCH: usize = 2000;
/// The longest chain of keepers through which a replica is passed on. Each of them was unreachable when the next one
/// passed it on.
const KEEPER_CHAIN_LENGTH_MAX: usize = 8;

/// The replicas on this node. No other lock is taken while this one is held.
#[derive(Debug)]
pub(in crate::broker) struct HeldReplicasLock(Mutex<HeldReplicas>);

#[derive(Debug, Default)]
pub struct HeldReplicas {
    blocks: Arc<BlockStore>,
    replicas: BTreeMap<ReplicaNumber, HeldNodeReplica>,
    /// The replicas that this node passes on to its own keeper. While a transfer is incomplete, the value is the last
    /// key sent.
    passed: BTreeMap<ReplicaNumber, Option<Box<[u8]>>>,
    /// Pending disk writes for replicas' metadata and for dropped replicas; each replica tracks its own entries. `None`
    /// without a disk.
    for_disk: Option<StoreChanges>,
    /// The keys of dropped replicas that have still to be deleted from the disk.
    dropped: BTreeMap<ReplicaNumber, PackedMap>,
    /// The replicas that this process has been receiving directly from their nodes, and has not merely restored from
    /// disk.
    following: BTreeSet<ReplicaNumber>,
    /// The encoded changes of passed-on replicas that this node has still to send to its own keeper.
    for_keeper: Vec<u8>,
}

impl HeldReplicasLock {
    pub(in crate::broker) fn new(blocks: Arc<BlockStore>) -> HeldReplicasLock {
        HeldReplicasLock(Mutex::new(HeldReplicas { blocks, ..HeldReplicas::default() }))
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, HeldReplicas> {
        self.0.lock()
    }

    /// Restores the replicas of an earlier incarnation, and notes changes for the disk from then on.
    pub(in crate::broker) fn restore(
        &self,
        state: &StateFile,
        unreadable: &mut usize,
    ) -> Result<(), StoreError> {
        let kept = &mut *self.lock();
        state.for_each(HELD_REPLICAS_TABLE, |key, value| {
            match key.split_first_chunk().map(|(id, key)| (u64::from_be_bytes(*id), key)) {
                Some((id, [])) if let Ok(head) = postcard::from_bytes(value) => {
                    drop(kept.replicas.insert(id, HeldNodeReplica::new(head, true, kept.blocks.clone())))
                }
                Some((id, key)) if let Some(replica) = kept.replicas.get_mut(&id) => {
                    replica.set(key.into(), Some(value), false)
                }
                Some((id, key @ [_, ..])) => {
                    kept.dropped.entry(id).or_default().insert(key, &[], |_| FLAG_KEY_ON_DISK)
                }
                _ => *unreadable += 1,
            }
        })?;
        kept.for_disk = Some(StoreChanges::default());
        Ok(())
    }

    /// Restarts the transfer of all replicas that this node passes on, because its new keeper has none of them.
    pub(in crate::broker) fn begin_resend(&self) {
        let mut kept = self.lock();
        let passed = std::mem::take(&mut kept.passed);
        kept.for_keeper.clear();
        kept.list()
            .iter()
            .filter(|replica| passed.contains_key(&replica.id))
            .for_each(|replica| kept.pass_on(replica.id, true));
    }

    /// Takes the replicas' changes for the disk, and the encoded changes for this node's keeper. With `with_full_sync`,
    /// the latter include the next part of the replicas that are being passed on. Also returns whether such a transfer
    /// was incomplete.
    pub(in crate::broker) fn take_unsaved(&self, with_full_sync: bool) -> (StoreChanges, Vec<u8>, bool) {
        let mut kept = self.lock();
        let is_filling = kept.passed.values().any(Option::is_some);
        if with_full_sync && is_filling {
            kept.fill();
        }
        if let Some(id) = kept.dropped.keys().next().copied() {
            kept.purge_dropped_replica_keys(id, REPLICA_KEY_REMOVALS_PER_BATCH);
        }
        let mut for_disk = kept.for_disk.as_mut().map(std::mem::take).unwrap_or_default();
        kept.replicas
            .iter_mut()
            .for_each(|(id, replica)| collect_replica_changes(*id, replica, &mut for_disk));
        (for_disk, std::mem::take(&mut kept.for_keeper), is_filling)
    }
}

impl HeldReplicas {
    pub fn get(&self, id: ReplicaNumber) -> Option<&HeldNodeReplica> {
        self.replicas.get(&id)
    }

    pub fn get_mut(&mut self, id: ReplicaNumber) -> Option<&mut HeldNodeReplica> {
        self.replicas.get_mut(&id)
    }

    pub fn all_mut(&mut self) -> impl Iterator<Item = &mut HeldNodeReplica> {
        self.replicas.values_mut()
    }

    /// Returns the node of a replica, and then the keepers that have passed it on.
    fn owner_and_relaying_keepers(&self, replica: &HeldNodeReplica) -> Vec<IncarnationId> {
        let chain = std::iter::successors(Some(replica), |replica| self.replicas.get(&replica.head.parent?));
        chain.take(KEEPER_CHAIN_LENGTH_MAX + 1).map(|replica| replica.head.of.clone()).collect()
    }

    /// Describes all replicas. A replica that was passed on inside another one comes after that one.
    pub fn list(&self) -> Vec<ReplicaSummary> {
        let describe = |(id, replica): (&ReplicaNumber, &HeldNodeReplica)| ReplicaSummary {
            id: *id,
            head: replica.head.clone(),
            nodes: self.owner_and_relaying_keepers(replica),
            batch: replica.batch,
            is_passed_on: self.passed.get(id).is_some_and(Option::is_none),
            sessions: replica.sessions(),
            has_wills: replica.has(WILLS_TABLE),
            has_followed: self.following.contains(id) || self.is_marked_synced_until_silent(*id),
            has_published: replica.has(PUBLISHED_WILLS_TABLE),
            has_declined: replica.runs.evicted_runs().next().is_some(),
        };
        let mut list: Vec<ReplicaSummary> = self.replicas.iter().map(describe).collect();
        list.sort_by_key(|replica| replica.nodes.len());
        list
    }

    /// Returns the replicas that have a session of this client.
    pub fn replicated(&self, client: &str) -> Vec<ReplicatedSession> {
        let replicated = self.replicas.iter().filter(|(_, replica)| !replica.head.is_arriving).filter_map(
            |(id, replica)| {
                let (claim, connected) = replica.claims(client)?;
                Some(ReplicatedSession {
                    replica: *id,
                    nodes: self.owner_and_relaying_keepers(replica),
                    claim,
                    connected,
                    series: replica.head.series,
                })
            },
        );
        replicated.collect()
    }

    /// Applies a batch of changes from the node `of` to its replica. Returns `false` if the replica is missing or no
    /// longer intact, for example after a takeover.
    pub fn apply(
        &mut self,
        of: &IncarnationId,
        series: u64,
        is_first: bool,
        mut bytes: &[u8],
    ) -> Result<bool, MalformedSession> {
        let id = hash_into_replica_id(origin_id_of(of), series);
        if is_first {
            self.forget(id);
            let head = ReplicaMetadata {
                of: of.clone(),
                series,
                parent: None,
                is_arriving: false,
                is_complete: false,
                stage: ReplicaTakeoverStage::Intact,
                delayed_through: 0,
                taken_shares: Vec::new(),
                has_to_report: false,
                is_partial: false,
            };
            self.set_replica_header(id, head);
        }
        if self.replicas.get(&id).is_none_or(|replica| replica.head.stage != ReplicaTakeoverStage::Intact) {
            return Ok(false);
        }
        self.following.insert(id);
        // The batch is read first, so that the replica has all of it or nothing.
        let mut changes = Vec::new();
        while !bytes.is_empty() {
            let (change, rest): (ReplicatedChange<'_>, _) =
                postcard::take_from_bytes(bytes).map_err(|_| MalformedSession)?;
            changes.push(change);
            bytes = rest;
        }

        // Insert the new blocks of message bodies first, so that the entries that refer to them do not fetch them.
        let new = changes.extract_if(.., |change| {
            change.0 == const { replicated_table_index(REPLICATED_BODY_BLOCKS_TABLE) }
        });
        let new = new.filter_map(|ReplicatedChange(_, name, bytes)| {
            Some(self.blocks.insert(decode_number_key(name)?, Bytes::copy_from_slice(bytes?)))
        });
        let _kept_meanwhile: Vec<BlockRef> = new.collect();
        for ReplicatedChange(place, key, value) in changes {
            match place == const { replicated_table_index(HELD_REPLICAS_TABLE) } {
                true => self.apply_nested_replica_change(id, key, value),
                false => self.set(id, StoreKey::joined(&[place], key), value),
            }
        }
        Ok(true)
    }

    /// Applies a change of a nested replica: one that the node replicated in `container` holds, and passes on to this
    /// node.
    fn apply_nested_replica_change(&mut self, container: ReplicaNumber, key: &[u8], value: Option<&[u8]>) {
        let Some((id, key)) = key.split_first_chunk() else { return };
        let id = hash_into_replica_id(container, u64::from_be_bytes(*id));
        if !key.is_empty() {
            return self.set(id, key.into(), value);
        }
        let Some(head) = value.and_then(|value| postcard::from_bytes::<ReplicaMetadata>(value).ok()) else {
            return self.forget(id);
        };
        let parent = head.parent.map(|parent| hash_into_replica_id(container, parent)).filter(|it| *it != id);
        let parent = parent.filter(|parent| self.replicas.contains_key(parent)).unwrap_or(container);
        if self
            .replicas
            .get(&parent)
            .is_some_and(|parent| self.owner_and_relaying_keepers(parent).len() <= KEEPER_CHAIN_LENGTH_MAX)
        {
            self.set_replica_header(id, ReplicaMetadata { parent: Some(parent), ..head });
        }
    }

    /// Gives a key of a replica a value, or removes it.
    pub fn set(&mut self, id: ReplicaNumber, key: StoreKey, value: Option<&[u8]>) {
        if let Some(replica) = self.replicas.get_mut(&id) {
            if self.passed.contains_key(&id) {
                append_replicated_change(
                    &mut self.for_keeper,
                    HELD_REPLICAS_TABLE,
                    &StoreKey::joined(&id.to_be_bytes(), &key),
                    value,
                );
            }
            replica.set(key, value, true);
        }
    }

    /// Removes about `max` keys of a dropped replica from the disk.
    fn purge_dropped_replica_keys(&mut self, id: ReplicaNumber, mut max: usize) {
        let Some((keys, changes)) = self.dropped.get_mut(&id).zip(self.for_disk.as_mut()) else { return };
        while max > 0 && !keys.is_empty() {
            max = max.saturating_sub(keys.remove_first_entries(|entry| {
                if entry.flags & FLAG_KEY_ON_DISK != 0 {
                    changes.remove(HELD_REPLICAS_TABLE, &StoreKey::joined(&id.to_be_bytes(), entry.key));
                }
            }));
        }
        if keys.is_empty() {
            self.dropped.remove(&id);
        }
    }

    fn set_replica_header(&mut self, id: ReplicaNumber, head: ReplicaMetadata) {
        // Finish deleting any dropped replica with this number. After a restart, its keys would seem to belong to the
        // new one.
        self.purge_dropped_replica_keys(id, usize::MAX);
        self.for_disk
            .iter_mut()
            .for_each(|changes| changes.put(HELD_REPLICAS_TABLE, &id.to_be_bytes(), write(&head)));
        let replica = self.replicas.entry(id).or_insert_with(|| {
            HeldNodeReplica::new(head.clone(), self.for_disk.is_some(), self.blocks.clone())
        });
        replica.head = head;
        self.relay_header_to_keeper(id);
    }

    fn relay_header_to_keeper(&mut self, id: ReplicaNumber) {
        if let Some((replica, last)) = self.replicas.get(&id).zip(self.passed.get(&id)) {
            let head = ReplicaMetadata { is_arriving: last.is_some(), ..replica.head.clone() };
            append_replicated_change(
                &mut self.for_keeper,
                HELD_REPLICAS_TABLE,
                &id.to_be_bytes(),
                Some(&write(&head)),
            );
        }
    }

    pub fn update_replica_header(&mut self, id: ReplicaNumber, change: impl FnOnce(&mut ReplicaMetadata)) {
        let Some(former) = self.replicas.get(&id).map(|replica| &replica.head) else { return };
        let mut head = former.clone();
        change(&mut head);
        if head != *former {
            self.set_replica_header(id, head);
        }
    }

    /// Raises the takeover stage of a replica to `stage`. The stage never goes back.
    pub fn advance(&mut self, id: ReplicaNumber, stage: ReplicaTakeoverStage) {
        self.update_replica_header(id, |head| head.stage = head.stage.max(stage));
    }

    /// Records in a replica whether this keeper has seen the replicated node fall silent. The mark survives a restart.
    pub fn note_silent(&mut self, id: ReplicaNumber, is_silent: bool) {
        if self.following.contains(&id) && self.is_marked_synced_until_silent(id) != is_silent {
            self.set(
                id,
                replica_entry_key(LAST_SAVED_BATCH_TABLE, REPLICA_SYNCED_UNTIL_SILENT_KEY),
                is_silent.then_some(&[]),
            );
        }
    }

    /// Marks a replica as possibly outdated, because its node may have kept running while this process was suspended.
    /// The next batch from that node clears the mark.
    pub fn note_unfollowed(&mut self, id: ReplicaNumber) {
        self.note_silent(id, false);
        self.following.remove(&id);
    }

    fn is_marked_synced_until_silent(&self, id: ReplicaNumber) -> bool {
        self.replicas.get(&id).is_some_and(|replica| {
            replica.values(LAST_SAVED_BATCH_TABLE, REPLICA_SYNCED_UNTIL_SILENT_KEY).next().is_some()
        })
    }

    /// Starts or stops passing another node's replica on to this node's own keeper.
    pub fn pass_on(&mut self, id: ReplicaNumber, is_passed: bool) {
        if is_passed && self.replicas.contains_key(&id) && !self.passed.contains_key(&id) {
            self.passed.insert(id, Some(Box::default()));
            self.relay_header_to_keeper(id);
        } else if !is_passed && self.passed.remove(&id).is_some() {
            append_replicated_change(&mut self.for_keeper, HELD_REPLICAS_TABLE, &id.to_be_bytes(), None);
        }
    }

    /// Returns whether any data of passed-on replicas has still to be sent to this node's keeper.
    pub fn has_news(&self) -> bool {
        !self.for_keeper.is_empty() || self.passed.values().any(Option::is_some)
    }

    /// Queues about `REPLICA_RELAY_BYTES_PER_BATCH` more of the replicas that this node is passing on to its keeper.
    fn fill(&mut self) {
        let limit = self.for_keeper.len() + REPLICA_RELAY_BYTES_PER_BATCH;
        let open: Vec<_> = self.passed.iter().filter_map(|(id, last)| Some((*id, last.clone()?))).collect();
        for (id, last) in open {
            let Some(replica) = self.replicas.get(&id).filter(|_| self.for_keeper.len() < limit) else {
                continue;
            };
            let last = replica.after(&last).find(|(key, value)| {
                append_replicated_change(
                    &mut self.for_keeper,
                    HELD_REPLICAS_TABLE,
                    &[&id.to_be_bytes(), *key].concat(),
                    Some(value),
                );
                self.for_keeper.len() >= limit
            });
            self.passed.insert(id, last.map(|(key, _)| key.into()));
            self.relay_header_to_keeper(id);
        }
    }

    /// Removes a client's session from a replica.
    pub fn remove_session(&mut self, id: ReplicaNumber, client: &str) {
        for key in self.replicas.get(&id).map(|replica| replica.keys_of(client)).unwrap_or_default() {
            self.set(id, key, None);
        }
        self.advance(id, ReplicaTakeoverStage::Used);
    }

    /// Hides a replica's sessions that have not changed after `batch`, if possible, and then marks the replica as
    /// partial.
    pub fn skip_unchanged(&mut self, id: ReplicaNumber, batch: u64) {
        if self.replicas.get_mut(&id).is_some_and(|replica| replica.skip_unchanged(batch)) {
            self.update_replica_header(id, |head| head.is_partial = true);
        }
    }

    /// Removes all entries of a replica, except those of the tables in `but`.
    pub fn clear(&mut self, id: ReplicaNumber, but: &[StoreTable]) {
        self.replicas.get(&id).inspect(|replica| self.blocks.lend(replica.runs.blocks().map(BlockRef::name)));
        let stays = |key: &[u8]| but.iter().any(|table| key.starts_with(&replica_entry_key(*table, &[])));
        let all = self.replicas.get(&id).into_iter().flat_map(|replica| replica.after(&[]));
        let keys: Vec<StoreKey> =
            all.map(|(key, _)| key).filter(|key| !stays(key)).map(StoreKey::from).collect();
        keys.into_iter().for_each(|key| self.set(id, key, None));
    }

    /// Returns whether message bodies have still to arrive for replica number `series` of the node `of`, or for a
    /// replica that was passed on inside it.
    pub fn lacks_blocks(&mut self, of: &IncarnationId, series: u64) -> bool {
        let mut ids = vec![hash_into_replica_id(origin_id_of(of), series)];
        for _ in 0..=KEEPER_CHAIN_LENGTH_MAX {
            if ids
                .iter()
                .any(|id| self.replicas.get_mut(id).is_some_and(|replica| replica.runs.lacks_blocks()))
            {
                return true;
            }
            ids = ids.iter().flat_map(|id| self.children(*id)).collect();
        }
        false
    }

    /// Returns the replicas of further nodes that were passed on inside the replica `id`.
    pub fn children(&self, id: ReplicaNumber) -> Vec<ReplicaNumber> {
        self.replicas
            .iter()
            .filter(|(_, replica)| replica.head.parent == Some(id))
            .map(|(child, _)| *child)
            .collect()
    }

    /// Drops a replica, and the replicas that were passed on inside it.
    pub fn forget(&mut self, id: ReplicaNumber) {
        self.pass_on(id, false);
        self.following.remove(&id);
        let Some(replica) = self.replicas.remove(&id) else { return };
        self.blocks.lend(replica.runs.blocks().map(BlockRef::name));
        if let Some(changes) = &mut self.for_disk {
            changes.remove(HELD_REPLICAS_TABLE, &id.to_be_bytes());
            self.dropped.insert(id, replica.into_keys());
        }
        self.children(id).into_iter().for_each(|child| self.forget(child));
    }
}

fn collect_replica_changes(id: ReplicaNumber, replica: &mut HeldNodeReplica, changes: &mut StoreChanges) {
    replica.take_unwritten(|key, value| {
        changes.set(HELD_REPLICAS_TABLE, &StoreKey::joined(&id.to_be_bytes(), key), value.map(<[u8]>::to_vec))
    });
}

/// Hashes two numbers into the identifier of a replica.
fn hash_into_replica_id(one: u64, other: u64) -> ReplicaNumber {
    (one.rotate_left(23) ^ other).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}
