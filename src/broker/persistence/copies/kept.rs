//! All replicas on this node, and their changes for this node's disk and for its own keeper.
//!
//! A keeper may *pass on* a replica: if node A is unreachable, its keeper B sends A's replica to B's keeper C, as a
//! part of B's state. On C it becomes a separate replica, whose *parent* is the replica of B.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};
use rumormq_gossip::IncarnationId;

use super::copy::{CopiedState, ON_DISK, key_in};
use super::{BLOCKS, Change, FOLLOWED, KEPT, PUBLISHED, append, place_of};
use crate::backlog::{BlockRef, Blocks};
use crate::broker::persistence::batches::BATCHES;
use crate::broker::persistence::entries::{read_number, write};
use crate::broker::persistence::wills::WILLS;
use crate::cluster::host::Copied;
use crate::cluster::host::MalformedSession;
use crate::cluster::origin_of;
use crate::custody::{CopyHead, CopyId, CopyStage, KeptCopy};
use crate::store::{Changes, Key, PackedMap, StateFile, StoreError, Table};
use crate::thin::ThinSort;

/// How many bytes of other nodes' replicas this node passes on to its own keeper with one batch.
const PASS_BYTES: usize = 1 << 20;
/// How many keys of dropped replicas one batch removes from the disk.
const REMOVALS_MAX: usize = 2000;
/// The longest chain of keepers through which a replica is passed on. Each of them was unreachable when the next one
/// passed it on.
const DEPTH_MAX: usize = 8;

/// The replicas on this node. No other lock is taken while this one is held.
#[derive(Debug)]
pub(in crate::broker) struct CopiedStates(Mutex<Kept>);

#[derive(Debug, Default)]
pub struct Kept {
    blocks: Arc<Blocks>,
    copies: BTreeMap<CopyId, CopiedState>,
    /// The replicas that this node passes on to its own keeper. While a transfer is incomplete, the value is the last
    /// key sent.
    passed: BTreeMap<CopyId, Option<Box<[u8]>>>,
    /// Pending disk writes for replicas' metadata and for dropped replicas; each replica tracks its own entries. `None`
    /// without a disk.
    for_disk: Option<Changes>,
    /// The keys of dropped replicas that have still to be deleted from the disk.
    dropped: BTreeMap<CopyId, PackedMap>,
    /// The replicas that this process has been receiving directly from their nodes, and has not merely restored from
    /// disk.
    following: BTreeSet<CopyId>,
    /// The encoded changes of passed-on replicas that this node has still to send to its own keeper.
    for_keeper: Vec<u8>,
}

impl CopiedStates {
    pub(in crate::broker) fn new(blocks: Arc<Blocks>) -> CopiedStates {
        CopiedStates(Mutex::new(Kept { blocks, ..Kept::default() }))
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, Kept> {
        self.0.lock()
    }

    /// Restores the replicas of an earlier incarnation, and notes changes for the disk from then on.
    pub(in crate::broker) fn restore(
        &self,
        state: &StateFile,
        unreadable: &mut usize,
    ) -> Result<(), StoreError> {
        let kept = &mut *self.lock();
        state.for_each(KEPT, |key, value| {
            match key.split_first_chunk().map(|(id, key)| (u64::from_be_bytes(*id), key)) {
                Some((id, [])) if let Ok(head) = postcard::from_bytes(value) => {
                    drop(kept.copies.insert(id, CopiedState::new(head, true, kept.blocks.clone())))
                }
                Some((id, key)) if let Some(copy) = kept.copies.get_mut(&id) => {
                    copy.set(key.into(), Some(value), false)
                }
                Some((id, key @ [_, ..])) => {
                    kept.dropped.entry(id).or_default().insert(key, &[], |_| ON_DISK)
                }
                _ => *unreadable += 1,
            }
        })?;
        kept.for_disk = Some(Changes::default());
        Ok(())
    }

    /// Restarts the transfer of all replicas that this node passes on, because its new keeper has none of them.
    pub(in crate::broker) fn begin_resend(&self) {
        let mut kept = self.lock();
        let passed = std::mem::take(&mut kept.passed);
        kept.for_keeper.clear();
        kept.list()
            .iter()
            .filter(|copy| passed.contains_key(&copy.id))
            .for_each(|copy| kept.pass_on(copy.id, true));
    }

    /// Takes the replicas' changes for the disk, and the encoded changes for this node's keeper. With `with_full_sync`,
    /// the latter include the next part of the replicas that are being passed on. Also returns whether such a transfer
    /// was incomplete.
    pub(in crate::broker) fn take_unsaved(&self, with_full_sync: bool) -> (Changes, Vec<u8>, bool) {
        let mut kept = self.lock();
        let is_filling = kept.passed.values().any(Option::is_some);
        if with_full_sync && is_filling {
            kept.fill();
        }
        if let Some(id) = kept.dropped.keys().next().copied() {
            kept.remove_dropped(id, REMOVALS_MAX);
        }
        let mut for_disk = kept.for_disk.as_mut().map(std::mem::take).unwrap_or_default();
        kept.copies.iter_mut().for_each(|(id, copy)| take_unwritten(*id, copy, &mut for_disk));
        (for_disk, std::mem::take(&mut kept.for_keeper), is_filling)
    }
}

impl Kept {
    pub fn get(&self, id: CopyId) -> Option<&CopiedState> {
        self.copies.get(&id)
    }

    pub fn get_mut(&mut self, id: CopyId) -> Option<&mut CopiedState> {
        self.copies.get_mut(&id)
    }

    pub fn all_mut(&mut self) -> impl Iterator<Item = &mut CopiedState> {
        self.copies.values_mut()
    }

    /// Returns the node of a replica, and then the keepers that have passed it on.
    fn nodes(&self, copy: &CopiedState) -> Vec<IncarnationId> {
        let chain = std::iter::successors(Some(copy), |copy| self.copies.get(&copy.head.parent?));
        chain.take(DEPTH_MAX + 1).map(|copy| copy.head.of.clone()).collect()
    }

    /// Describes all replicas. A replica that was passed on inside another one comes after that one.
    pub fn list(&self) -> Vec<KeptCopy> {
        let describe = |(id, copy): (&CopyId, &CopiedState)| KeptCopy {
            id: *id,
            head: copy.head.clone(),
            nodes: self.nodes(copy),
            batch: copy.batch,
            is_passed_on: self.passed.get(id).is_some_and(Option::is_none),
            sessions: copy.sessions(),
            has_wills: copy.has(WILLS),
            has_followed: self.following.contains(id) || self.is_marked(*id),
            has_published: copy.has(PUBLISHED),
            has_declined: copy.runs.declined().next().is_some(),
        };
        let mut list: Vec<KeptCopy> = self.copies.iter().map(describe).collect();
        list.thin_sort_by_key(|copy| copy.nodes.len());
        list
    }

    /// Returns the replicas that have a session of this client.
    pub fn copied(&self, client: &str) -> Vec<Copied> {
        let copied =
            self.copies.iter().filter(|(_, copy)| !copy.head.is_arriving).filter_map(|(id, copy)| {
                let (claim, connected) = copy.claims(client)?;
                Some(Copied {
                    copy: *id,
                    nodes: self.nodes(copy),
                    claim,
                    connected,
                    series: copy.head.series,
                })
            });
        copied.collect()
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
        let id = combine(origin_of(of), series);
        if is_first {
            self.forget(id);
            let head = CopyHead {
                of: of.clone(),
                series,
                parent: None,
                is_arriving: false,
                is_complete: false,
                stage: CopyStage::Intact,
                delayed_through: 0,
                taken_shares: Vec::new(),
                has_to_report: false,
                is_partial: false,
            };
            self.set_head(id, head);
        }
        if self.copies.get(&id).is_none_or(|copy| copy.head.stage != CopyStage::Intact) {
            return Ok(false);
        }
        self.following.insert(id);
        // The batch is read first, so that the replica has all of it or nothing.
        let mut changes = Vec::new();
        while !bytes.is_empty() {
            let (change, rest): (Change<'_>, _) =
                postcard::take_from_bytes(bytes).map_err(|_| MalformedSession)?;
            changes.push(change);
            bytes = rest;
        }

        // Insert the new blocks of message bodies first, so that the entries that refer to them do not fetch them.
        let new = changes.extract_if(.., |change| change.0 == const { place_of(BLOCKS) });
        let new = new.filter_map(|Change(_, name, bytes)| {
            Some(self.blocks.insert(read_number(name)?, Bytes::copy_from_slice(bytes?)))
        });
        let _kept_meanwhile: Vec<BlockRef> = new.collect();
        for Change(place, key, value) in changes {
            match place == const { place_of(KEPT) } {
                true => self.apply_passed(id, key, value),
                false => self.set(id, Key::joined(&[place], key), value),
            }
        }
        Ok(true)
    }

    /// Applies a change of a nested replica: one that the node replicated in `container` holds, and passes on to this
    /// node.
    fn apply_passed(&mut self, container: CopyId, key: &[u8], value: Option<&[u8]>) {
        let Some((id, key)) = key.split_first_chunk() else { return };
        let id = combine(container, u64::from_be_bytes(*id));
        if !key.is_empty() {
            return self.set(id, key.into(), value);
        }
        let Some(head) = value.and_then(|value| postcard::from_bytes::<CopyHead>(value).ok()) else {
            return self.forget(id);
        };
        let parent = head.parent.map(|parent| combine(container, parent)).filter(|it| *it != id);
        let parent = parent.filter(|parent| self.copies.contains_key(parent)).unwrap_or(container);
        if self.copies.get(&parent).is_some_and(|parent| self.nodes(parent).len() <= DEPTH_MAX) {
            self.set_head(id, CopyHead { parent: Some(parent), ..head });
        }
    }

    /// Gives a key of a replica a value, or removes it.
    pub fn set(&mut self, id: CopyId, key: Key, value: Option<&[u8]>) {
        if let Some(copy) = self.copies.get_mut(&id) {
            if self.passed.contains_key(&id) {
                append(&mut self.for_keeper, KEPT, &Key::joined(&id.to_be_bytes(), &key), value);
            }
            copy.set(key, value, true);
        }
    }

    /// Removes about `max` keys of a dropped replica from the disk.
    fn remove_dropped(&mut self, id: CopyId, mut max: usize) {
        let Some((keys, changes)) = self.dropped.get_mut(&id).zip(self.for_disk.as_mut()) else { return };
        while max > 0 && !keys.is_empty() {
            max = max.saturating_sub(keys.remove_first(|entry| {
                if entry.flags & ON_DISK != 0 {
                    changes.remove(KEPT, &Key::joined(&id.to_be_bytes(), entry.key));
                }
            }));
        }
        if keys.is_empty() {
            self.dropped.remove(&id);
        }
    }

    fn set_head(&mut self, id: CopyId, head: CopyHead) {
        // Finish deleting any dropped replica with this number. After a restart, its keys would seem to belong to the
        // new one.
        self.remove_dropped(id, usize::MAX);
        self.for_disk.iter_mut().for_each(|changes| changes.put(KEPT, &id.to_be_bytes(), write(&head)));
        let copy = self
            .copies
            .entry(id)
            .or_insert_with(|| CopiedState::new(head.clone(), self.for_disk.is_some(), self.blocks.clone()));
        copy.head = head;
        self.pass_head(id);
    }

    fn pass_head(&mut self, id: CopyId) {
        if let Some((copy, last)) = self.copies.get(&id).zip(self.passed.get(&id)) {
            let head = CopyHead { is_arriving: last.is_some(), ..copy.head.clone() };
            append(&mut self.for_keeper, KEPT, &id.to_be_bytes(), Some(&write(&head)));
        }
    }

    pub fn change_head(&mut self, id: CopyId, change: impl FnOnce(&mut CopyHead)) {
        let Some(former) = self.copies.get(&id).map(|copy| &copy.head) else { return };
        let mut head = former.clone();
        change(&mut head);
        if head != *former {
            self.set_head(id, head);
        }
    }

    /// Raises the takeover stage of a replica to `stage`. The stage never goes back.
    pub fn advance(&mut self, id: CopyId, stage: CopyStage) {
        self.change_head(id, |head| head.stage = head.stage.max(stage));
    }

    /// Records in a replica whether this keeper has seen the replicated node fall silent. The mark survives a restart.
    pub fn note_silent(&mut self, id: CopyId, is_silent: bool) {
        if self.following.contains(&id) && self.is_marked(id) != is_silent {
            self.set(id, key_in(BATCHES, FOLLOWED), is_silent.then_some(&[]));
        }
    }

    /// Marks a replica as possibly outdated, because its node may have kept running while this process was suspended.
    /// The next batch from that node clears the mark.
    pub fn note_unfollowed(&mut self, id: CopyId) {
        self.note_silent(id, false);
        self.following.remove(&id);
    }

    fn is_marked(&self, id: CopyId) -> bool {
        self.copies.get(&id).is_some_and(|copy| copy.values(BATCHES, FOLLOWED).next().is_some())
    }

    /// Starts or stops passing another node's replica on to this node's own keeper.
    pub fn pass_on(&mut self, id: CopyId, is_passed: bool) {
        if is_passed && self.copies.contains_key(&id) && !self.passed.contains_key(&id) {
            self.passed.insert(id, Some(Box::default()));
            self.pass_head(id);
        } else if !is_passed && self.passed.remove(&id).is_some() {
            append(&mut self.for_keeper, KEPT, &id.to_be_bytes(), None);
        }
    }

    /// Returns whether any data of passed-on replicas has still to be sent to this node's keeper.
    pub fn has_news(&self) -> bool {
        !self.for_keeper.is_empty() || self.passed.values().any(Option::is_some)
    }

    /// Queues about `PASS_BYTES` more of the replicas that this node is passing on to its keeper.
    fn fill(&mut self) {
        let limit = self.for_keeper.len() + PASS_BYTES;
        let open: Vec<_> = self.passed.iter().filter_map(|(id, last)| Some((*id, last.clone()?))).collect();
        for (id, last) in open {
            let Some(copy) = self.copies.get(&id).filter(|_| self.for_keeper.len() < limit) else { continue };
            let last = copy.after(&last).find(|(key, value)| {
                append(&mut self.for_keeper, KEPT, &[&id.to_be_bytes(), *key].concat(), Some(value));
                self.for_keeper.len() >= limit
            });
            self.passed.insert(id, last.map(|(key, _)| key.into()));
            self.pass_head(id);
        }
    }

    /// Removes a client's session from a replica.
    pub fn remove_session(&mut self, id: CopyId, client: &str) {
        for key in self.copies.get(&id).map(|copy| copy.keys_of(client)).unwrap_or_default() {
            self.set(id, key, None);
        }
        self.advance(id, CopyStage::Used);
    }

    /// Hides a replica's sessions that have not changed after `batch`, if possible, and then marks the replica as
    /// partial.
    pub fn skip_unchanged(&mut self, id: CopyId, batch: u64) {
        if self.copies.get_mut(&id).is_some_and(|copy| copy.skip_unchanged(batch)) {
            self.change_head(id, |head| head.is_partial = true);
        }
    }

    /// Removes all entries of a replica, except those of the tables in `but`.
    pub fn clear(&mut self, id: CopyId, but: &[Table]) {
        self.copies.get(&id).inspect(|copy| self.blocks.lend(copy.runs.blocks().map(BlockRef::name)));
        let stays = |key: &[u8]| but.iter().any(|table| key.starts_with(&key_in(*table, &[])));
        let all = self.copies.get(&id).into_iter().flat_map(|copy| copy.after(&[]));
        let keys: Vec<Key> = all.map(|(key, _)| key).filter(|key| !stays(key)).map(Key::from).collect();
        keys.into_iter().for_each(|key| self.set(id, key, None));
    }

    /// Returns whether message bodies have still to arrive for replica number `series` of the node `of`, or for a
    /// replica that was passed on inside it.
    pub fn lacks_blocks(&mut self, of: &IncarnationId, series: u64) -> bool {
        let mut ids = vec![combine(origin_of(of), series)];
        for _ in 0..=DEPTH_MAX {
            if ids.iter().any(|id| self.copies.get_mut(id).is_some_and(|copy| copy.runs.lacks_blocks())) {
                return true;
            }
            ids = ids.iter().flat_map(|id| self.children(*id)).collect();
        }
        false
    }

    /// Returns the replicas of further nodes that were passed on inside the replica `id`.
    pub fn children(&self, id: CopyId) -> Vec<CopyId> {
        self.copies.iter().filter(|(_, copy)| copy.head.parent == Some(id)).map(|(child, _)| *child).collect()
    }

    /// Drops a replica, and the replicas that were passed on inside it.
    pub fn forget(&mut self, id: CopyId) {
        self.pass_on(id, false);
        self.following.remove(&id);
        let Some(copy) = self.copies.remove(&id) else { return };
        self.blocks.lend(copy.runs.blocks().map(BlockRef::name));
        if let Some(changes) = &mut self.for_disk {
            changes.remove(KEPT, &id.to_be_bytes());
            self.dropped.insert(id, copy.into_keys());
        }
        self.children(id).into_iter().for_each(|child| self.forget(child));
    }
}

fn take_unwritten(id: CopyId, copy: &mut CopiedState, changes: &mut Changes) {
    copy.take_unwritten(|key, value| {
        changes.set(KEPT, &Key::joined(&id.to_be_bytes(), key), value.map(<[u8]>::to_vec))
    });
}

/// Hashes two numbers into the identifier of a replica.
fn combine(one: u64, other: u64) -> CopyId {
    (one.rotate_left(23) ^ other).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}
