//! All copies on this node, and their changes for its disk and for its own keeper.
//!
//! A copy that is passed on is a part of this node's state. So it is a part of the copy of this node, and becomes a
//! copy of its own on the keeper, with that one as its parent.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::{Mutex, MutexGuard};
use rumormq_gossip::ReplicaId;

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

/// The bytes of copies that are passed on with one batch.
const PASS_BYTES: usize = 1 << 20;
/// The keys of dropped copies that one batch removes from the disk.
const REMOVALS_MAX: usize = 2000;
/// The most keepers through which a copy has come. Each of them was away when the next one passed it on.
const DEPTH_MAX: usize = 8;

/// The copies on this node. No other lock is taken while this one is held.
#[derive(Debug)]
pub(in crate::broker) struct CopiedStates(Mutex<Kept>);

#[derive(Debug, Default)]
pub struct Kept {
    blocks: Arc<Blocks>,
    copies: BTreeMap<CopyId, CopiedState>,
    /// The copies that are passed on, each with the last key that was sent if there are more.
    passed: BTreeMap<CopyId, Option<Box<[u8]>>>,
    /// The changes for the disk, if there is one, without those that each copy notes itself.
    for_disk: Option<Changes>,
    /// The keys that the disk still has of copies whose heads are removed.
    dropped: BTreeMap<CopyId, PackedMap>,
    /// The copies that their nodes have sent to this process.
    following: BTreeSet<CopyId>,
    /// The changes for the keeper, encoded.
    for_keeper: Vec<u8>,
}

impl CopiedStates {
    pub(in crate::broker) fn new(blocks: Arc<Blocks>) -> CopiedStates {
        CopiedStates(Mutex::new(Kept { blocks, ..Kept::default() }))
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, Kept> {
        self.0.lock()
    }

    /// Restores the copies of an earlier start, and notes changes for the disk from then on.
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

    /// Notes that a new keeper has none of the copies that are passed on.
    pub(in crate::broker) fn begin_resend(&self) {
        let mut kept = self.lock();
        let passed = std::mem::take(&mut kept.passed);
        kept.for_keeper.clear();
        kept.list()
            .iter()
            .filter(|copy| passed.contains_key(&copy.id))
            .for_each(|copy| kept.pass_on(copy.id, true));
    }

    /// Takes the changes for the disk and those for the keeper. With `with_full_sync`, these have the next part of the copies
    /// that the keeper has still to get. Also returns whether there was such a part.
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

    /// Returns the node of a copy, and then the keepers that have passed it on.
    fn nodes(&self, copy: &CopiedState) -> Vec<ReplicaId> {
        let chain = std::iter::successors(Some(copy), |copy| self.copies.get(&copy.head.parent?));
        chain.take(DEPTH_MAX + 1).map(|copy| copy.head.of.clone()).collect()
    }

    /// Returns the copies, each after its parent.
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

    /// Returns the copies that have a session of this client.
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

    /// Applies a batch of a node. Returns `false` if its copy is not intact.
    pub fn apply(
        &mut self,
        of: &ReplicaId,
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
        // The batch is read first, so that the copy has all of it or nothing.
        let mut changes = Vec::new();
        while !bytes.is_empty() {
            let (change, rest): (Change<'_>, _) =
                postcard::take_from_bytes(bytes).map_err(|_| MalformedSession)?;
            changes.push(change);
            bytes = rest;
        }

        // The new blocks come first, so that their runs do not ask for them.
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

    /// Applies a change of a copy that the node of the copy `container` passes on.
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

    /// Gives a key of a copy a value, or removes it.
    pub fn set(&mut self, id: CopyId, key: Key, value: Option<&[u8]>) {
        if let Some(copy) = self.copies.get_mut(&id) {
            if self.passed.contains_key(&id) {
                append(&mut self.for_keeper, KEPT, &Key::joined(&id.to_be_bytes(), &key), value);
            }
            copy.set(key, value, true);
        }
    }

    /// Removes about `max` keys of a dropped copy from the disk.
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
        // A start would take the keys of an earlier copy with this number for those of this one.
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

    /// Notes that a copy has reached a stage.
    pub fn advance(&mut self, id: CopyId, stage: CopyStage) {
        self.change_head(id, |head| head.stage = head.stage.max(stage));
    }

    /// Notes whether the node of a copy is silent. The next start of this node still knows it.
    pub fn note_silent(&mut self, id: CopyId, is_silent: bool) {
        if self.following.contains(&id) && self.is_marked(id) != is_silent {
            self.set(id, key_in(BATCHES, FOLLOWED), is_silent.then_some(&[]));
        }
    }

    /// Notes that the node of a copy may have gone on while this process stood still. Its next piece ends that doubt.
    pub fn note_unfollowed(&mut self, id: CopyId) {
        self.note_silent(id, false);
        self.following.remove(&id);
    }

    fn is_marked(&self, id: CopyId) -> bool {
        self.copies.get(&id).is_some_and(|copy| copy.values(BATCHES, FOLLOWED).next().is_some())
    }

    /// Sets whether a copy is passed on.
    pub fn pass_on(&mut self, id: CopyId, is_passed: bool) {
        if is_passed && self.copies.contains_key(&id) && !self.passed.contains_key(&id) {
            self.passed.insert(id, Some(Box::default()));
            self.pass_head(id);
        } else if !is_passed && self.passed.remove(&id).is_some() {
            append(&mut self.for_keeper, KEPT, &id.to_be_bytes(), None);
        }
    }

    /// Returns whether there are changes for the keeper.
    pub fn has_news(&self) -> bool {
        !self.for_keeper.is_empty() || self.passed.values().any(Option::is_some)
    }

    /// Adds the next part of the copies that are passed on to the changes for the keeper.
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

    /// Removes a client's session from a copy.
    pub fn remove_session(&mut self, id: CopyId, client: &str) {
        for key in self.copies.get(&id).map(|copy| copy.keys_of(client)).unwrap_or_default() {
            self.set(id, key, None);
        }
        self.advance(id, CopyStage::Used);
    }

    /// Leaves out the sessions of a copy that have not changed after this batch.
    pub fn skip_unchanged(&mut self, id: CopyId, batch: u64) {
        if self.copies.get_mut(&id).is_some_and(|copy| copy.skip_unchanged(batch)) {
            self.change_head(id, |head| head.is_partial = true);
        }
    }

    /// Removes all of a copy but these tables.
    pub fn clear(&mut self, id: CopyId, but: &[Table]) {
        self.copies.get(&id).inspect(|copy| self.blocks.lend(copy.runs.blocks().map(BlockRef::name)));
        let stays = |key: &[u8]| but.iter().any(|table| key.starts_with(&key_in(*table, &[])));
        let all = self.copies.get(&id).into_iter().flat_map(|copy| copy.after(&[]));
        let keys: Vec<Key> = all.map(|(key, _)| key).filter(|key| !stays(key)).map(Key::from).collect();
        keys.into_iter().for_each(|key| self.set(id, key, None));
    }

    /// Returns whether a block of a node's copy with this number, or of one that has come with it, has still to come.
    pub fn lacks_blocks(&mut self, of: &ReplicaId, series: u64) -> bool {
        let mut ids = vec![combine(origin_of(of), series)];
        for _ in 0..=DEPTH_MAX {
            if ids.iter().any(|id| self.copies.get_mut(id).is_some_and(|copy| copy.runs.lacks_blocks())) {
                return true;
            }
            ids = ids.iter().flat_map(|id| self.children(*id)).collect();
        }
        false
    }

    /// Returns the copies that have come with this one.
    pub fn children(&self, id: CopyId) -> Vec<CopyId> {
        self.copies.iter().filter(|(_, copy)| copy.head.parent == Some(id)).map(|(child, _)| *child).collect()
    }

    /// Drops a copy, and those that have come with it.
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

/// Returns a number that stands for two others.
fn combine(one: u64, other: u64) -> CopyId {
    (one.rotate_left(23) ^ other).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}
