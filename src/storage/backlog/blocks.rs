//! The table of a node's blocks of message bodies: where each is, and which have to be written, fetched or deleted.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock, Weak};

use bytes::Bytes;
use parking_lot::Mutex;
use rumormq_mqtt::message::BLOCK_NAME_BITS;
use tokio::sync::Notify;

use super::block_ref::{BlockRef, RefCountedBlock, Released};
use super::{BacklogBudget, BacklogUsage, Losses};
use crate::store::{StateFile, StoreChanges};

/// A block of message bodies that no backlog on this node refers to.
#[derive(Clone, Copy, Debug)]
pub struct UnusedBlock {
    /// The name of the block.
    pub name: u64,
    /// Whether backlogs on other nodes may refer to the block.
    pub is_shared: bool,
    /// Whether another node may need the block for messages that are not delivered yet.
    pub is_lent: bool,
}

/// All blocks of message bodies on a node, and the memory and disk budgets of its backlogs. No other lock is taken
/// while the table's lock is held.
#[derive(Debug, Default)]
pub struct BlockStore {
    table: Mutex<BlockTable>,
    budget: OnceLock<BacklogBudget>,
    /// The budget for the disk, if the volume has got more room since the start.
    raised_disk: AtomicUsize,
    /// The limits of histories and queues that were just replaced.
    pub former_limits: super::FormerRetentionLimits,
    pub(super) disk: OnceLock<Weak<StateFile>>,
    pub(super) loose: AtomicUsize,
    /// Whether a budget was used up at the last check.
    is_full: AtomicBool,
    pub(super) reads: super::reading::BlockReadPermits,
    /// Counts the clients that are loading their backlogs from the disk.
    pub fetchers: super::BacklogLoaderCount,
    /// Wakes the readers when a missing block has arrived or is given up.
    pub(super) settled: Notify,
    /// Wakes the task that fetches missing blocks.
    pub wanted: Notify,
    /// The acknowledged messages that were lost.
    pub losses: Losses,
    /// The topics of which backlogs keep only the newest message.
    pub latest_only: Arc<super::LatestOnlyTopics>,
    /// Detects jumps of the wall clock, which must not make stored messages older.
    pub clock: super::ClockStepDetector,
}

#[derive(Debug, Default)]
struct BlockTable {
    slots: BTreeMap<u64, BlockSlot>,
    last_name: u64,
    unsaved: Vec<u64>,
    removed: Vec<u64>,
    /// Blocks to fetch, the most urgent first. Some may have arrived, or be unused.
    missing: VecDeque<u64>,
    /// The bytes of the blocks that are here, of those in memory, and of those that wait for the disk.
    total: usize,
    in_memory: usize,
    unwritten: usize,
    /// The parts of `total` and of `in_memory` that were unused at the last check.
    unused: (usize, usize),
    /// The names of the blocks that were unused at the last check.
    unused_names: BTreeSet<u64>,
    released: Released,
    /// The blocks that no other node could supply. Some may have arrived since, or be unused.
    lost: BTreeSet<u64>,
}

#[derive(Debug)]
struct BlockSlot {
    block: Arc<RefCountedBlock>,
    place: BlockLocation,
    bytes: Option<Bytes>,
    /// Whether the block's bytes stay in memory until they are sent to the keeper, with the first messages that use
    /// them.
    awaits_keeper: bool,
    is_shared: bool,
    is_lent: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum BlockLocation {
    Missing,
    /// No node has the block.
    Lost,
    /// The block is in memory, and the node has no disk.
    Memory,
    Unwritten,
    Disk,
    /// The block is on the disk, but the last read failed. The read is retried, and other nodes are asked for the
    /// block.
    Unreadable,
}

impl BlockLocation {
    pub(super) fn is_on_disk(self) -> bool {
        matches!(self, BlockLocation::Disk | BlockLocation::Unreadable)
    }
}

impl BlockSlot {
    fn is_used(&self) -> bool {
        self.block.references() > 0
    }

    fn is_here(&self) -> bool {
        !matches!(self.place, BlockLocation::Missing | BlockLocation::Lost)
    }

    /// Returns whether the block has to be fetched from another node.
    fn needs_fetch(&self) -> bool {
        matches!(self.place, BlockLocation::Missing | BlockLocation::Unreadable)
    }

    /// Returns the bytes that the block adds to the table's sums `total`, `in_memory` and `unwritten`.
    fn accounted_bytes(&self) -> [usize; 3] {
        let counts = [self.is_here(), self.bytes.is_some(), self.place == BlockLocation::Unwritten];
        counts.map(|counts| if counts { self.block.size() } else { 0 })
    }
}

impl BlockTable {
    /// Applies `change` to a block's entry, and updates the table's byte counts.
    fn update_block_slot<T>(&mut self, name: u64, change: impl FnOnce(&mut BlockSlot) -> T) -> Option<T> {
        let slot = self.slots.get_mut(&name)?;
        let (before, result) = (slot.accounted_bytes(), change(slot));
        if slot.place == BlockLocation::Disk && !slot.awaits_keeper {
            slot.bytes = None;
        }
        let sums = [&mut self.total, &mut self.in_memory, &mut self.unwritten];
        for ((sum, before), after) in sums.into_iter().zip(before).zip(slot.accounted_bytes()) {
            *sum = *sum + after - before;
        }
        Some(result)
    }

    /// Returns a reference to a block. An unknown block is entered as missing.
    fn acquire_ref(&mut self, name: u64, size: usize) -> BlockRef {
        let new = || BlockSlot {
            block: RefCountedBlock::new(name, size, self.released.clone()),
            place: BlockLocation::Missing,
            bytes: None,
            awaits_keeper: false,
            is_shared: true,
            is_lent: false,
        };
        self.slots.entry(name).or_insert_with(new).block.refer()
    }

    fn fill(&mut self, name: u64, bytes: Bytes, has_disk: bool) {
        let place = if has_disk { BlockLocation::Unwritten } else { BlockLocation::Memory };
        let fits =
            |slot: &BlockSlot| (slot.needs_fetch() || !slot.is_here()) && slot.block.size() == bytes.len();
        if self.slots.get(&name).is_some_and(fits) {
            self.update_block_slot(name, |slot| (slot.place, slot.bytes) = (place, Some(bytes)));
            self.unsaved.extend(has_disk.then_some(name));
        }
    }

    fn is_missing(&self, name: u64) -> bool {
        self.slots.get(&name).is_some_and(|slot| slot.needs_fetch() && slot.is_used())
    }
}

impl BlockStore {
    // The node.

    /// Sets the budgets. Until then there are none.
    pub fn set_budget(&self, budget: BacklogBudget) {
        let _ = self.budget.set(budget);
    }

    /// Returns the budgets.
    #[inline]
    pub fn budget(&self) -> BacklogBudget {
        let budget = self.budget.get().copied().unwrap_or_default();
        BacklogBudget {
            disk: budget.disk.map(|disk| disk.max(self.raised_disk.load(Ordering::Relaxed))),
            ..budget
        }
    }

    /// Raises the disk budget to `bytes`, if the current budget is below seven eighths of that.
    pub fn raise_disk_budget(&self, bytes: usize) {
        if self.budget().disk.is_some_and(|disk| bytes - bytes / 8 > disk) {
            self.raised_disk.store(bytes, Ordering::Relaxed);
        }
    }

    /// Keeps blocks in this file from now on, and takes over those that it has.
    pub fn restore(&self, state: &Arc<StateFile>) {
        let _ = self.disk.set(Arc::downgrade(state));
        let mut table = self.table.lock();
        for (name, size) in state.blocks() {
            table.acquire_ref(name, size);
            table.update_block_slot(name, |slot| slot.place = BlockLocation::Disk);
        }
    }

    /// Notes that all backlogs are restored from disk. Blocks that none of them uses are marked as possibly needed by
    /// other nodes, which may have taken over their messages before the restart.
    pub fn finish_restore(&self) {
        self.table.lock().slots.values_mut().for_each(|slot| slot.is_lent = !slot.is_used());
    }

    /// Returns the bytes that backlogs take. An unreferenced block still counts until [`BlockStore::mark_and_list_unused`] has found it.
    pub fn usage(&self) -> BacklogUsage {
        let (table, loose) = (self.table.lock(), self.loose.load(Ordering::Relaxed));
        let disk = if self.has_disk() { table.total.saturating_sub(table.unused.0) } else { 0 };
        BacklogUsage { loose, memory: loose + table.in_memory.saturating_sub(table.unused.1), disk }
    }

    /// Returns the bytes of the messages that all backlogs hold individually in memory, outside of blocks.
    pub fn loose_bytes(&self) -> usize {
        self.loose.load(Ordering::Relaxed)
    }

    /// Notes whether a budget is used up.
    pub fn note_full(&self, is_full: bool) {
        self.is_full.store(is_full, Ordering::Relaxed);
    }

    /// Returns whether a budget was used up at the last check.
    #[inline]
    pub fn is_full(&self) -> bool {
        self.is_full.load(Ordering::Relaxed)
    }

    /// Returns whether blocks come faster than the disk takes them.
    pub fn is_congested(&self) -> bool {
        self.table.lock().unwritten > self.budget().unwritten_max()
    }

    /// Returns whether the node has any block, or refers to one.
    pub fn has_any(&self) -> bool {
        !self.table.lock().slots.is_empty()
    }

    /// Returns the names of the blocks that are here.
    pub fn names(&self) -> Vec<u64> {
        self.table.lock().slots.iter().filter(|(_, slot)| slot.is_here()).map(|(name, _)| *name).collect()
    }

    fn has_disk(&self) -> bool {
        self.disk.get().is_some()
    }

    // Runs.

    /// Adds a new block. With `is_shared`, it belongs to a backlog that other nodes may get.
    pub(super) fn create(&self, bytes: Bytes, is_shared: bool) -> BlockRef {
        let mut table = self.table.lock();
        // Block names count up from a random number, so that no two incarnations of any nodes use the same name.
        if table.last_name == 0 {
            table.last_name = getrandom::u64().unwrap_or_default() >> (65 - BLOCK_NAME_BITS);
        }
        table.last_name += 1;
        let name = table.last_name;
        let block = table.acquire_ref(name, bytes.len());
        table.fill(name, bytes, self.has_disk());
        table.update_block_slot(name, |slot| (slot.is_shared, slot.awaits_keeper) = (is_shared, is_shared));
        drop(table);
        // Check the budget now, because a burst of publishes may be over before the next periodic check.
        if self.budget().refuses(self.usage()) {
            self.note_full(true);
        }
        block
    }

    /// Returns an existing block for reuse by another backlog, if it is present and in use. A backlog that other nodes
    /// may get (`is_shared`) can only reuse a block that is marked as shared.
    pub(super) fn find(&self, name: u64, is_shared: bool) -> Option<BlockRef> {
        let table = self.table.lock();
        let slot = table.slots.get(&name)?;
        (slot.is_here() && slot.is_used() && slot.is_shared >= is_shared).then(|| slot.block.refer())
    }

    /// Returns a reference to a block for a backlog that came from disk or from another node. A missing block is
    /// fetched.
    pub(super) fn link(&self, name: u64, size: usize) -> BlockRef {
        let mut table = self.table.lock();
        let was_wanted = table.is_missing(name);
        let block = table.acquire_ref(name, size);
        if !was_wanted && table.is_missing(name) {
            table.missing.push_back(name);
            self.wanted.notify_one();
        }
        block
    }

    /// Returns where a block is, and its bytes if they are in memory.
    pub(super) fn place(&self, name: u64) -> (BlockLocation, Option<Bytes>) {
        self.table
            .lock()
            .slots
            .get(&name)
            .map_or((BlockLocation::Lost, None), |slot| (slot.place, slot.bytes.clone()))
    }

    // The disk and the keeper.

    /// Adds the removals of deleted blocks to `changes`. Call this before the backlogs' changes are added to the batch.
    pub fn take_removed(&self, changes: &mut StoreChanges) {
        std::mem::take(&mut self.table.lock().removed)
            .into_iter()
            .for_each(|name| changes.remove_block(name));
    }

    /// Adds the new blocks to `changes`. Call this after the backlogs' changes are added to the batch.
    pub fn take_unsaved(&self, changes: &mut StoreChanges) {
        let table = &mut *self.table.lock();
        for name in std::mem::take(&mut table.unsaved) {
            if let Some(bytes) = table.slots.get(&name).and_then(|slot| slot.bytes.clone()) {
                changes.put_block(name, bytes);
            }
        }
    }

    /// Notes that these blocks are on disk.
    pub fn handle_written(&self, names: impl Iterator<Item = u64>) {
        let mut table = self.table.lock();
        for name in names {
            table.update_block_slot(name, |slot| {
                slot.place =
                    if slot.place == BlockLocation::Unwritten { BlockLocation::Disk } else { slot.place }
            });
        }
    }

    /// Returns the bytes of a new block, to be sent to the keeper with the first messages that use it. Later calls
    /// return `None`.
    pub fn take_for_keeper(&self, block: &BlockRef) -> Option<Bytes> {
        let take =
            |slot: &mut BlockSlot| slot.bytes.clone().filter(|_| std::mem::take(&mut slot.awaits_keeper));
        self.table.lock().update_block_slot(block.name(), take)?
    }

    // Other nodes.

    /// Adds a block that another node has sent.
    pub fn insert(&self, name: u64, bytes: Bytes) -> BlockRef {
        let mut table = self.table.lock();
        let block = table.acquire_ref(name, bytes.len());
        table.fill(name, bytes, self.has_disk());
        self.settled.notify_waiters();
        block
    }

    /// Notes the result of reading a block from disk. Returns whether the block's state has changed. A block that is
    /// damaged or unreadable is fetched from another node.
    pub(super) fn handle_read(&self, name: u64, found: BlockLocation) -> bool {
        let note = |slot: &mut BlockSlot| {
            slot.place.is_on_disk() && std::mem::replace(&mut slot.place, found) != found
        };
        let is_news = self.table.lock().update_block_slot(name, note) == Some(true);
        if is_news && found != BlockLocation::Disk {
            self.hurry(name);
        }
        is_news
    }

    /// Lets a missing block be fetched next, because a receiver waits for it.
    pub(super) fn hurry(&self, name: u64) {
        let mut table = self.table.lock();
        if !table.missing.iter().take(64).any(|next| *next == name) {
            table.missing.push_front(name);
        }
        self.wanted.notify_one();
    }

    /// Takes the next block to fetch. Unless it arrives, pass it to [`BlockStore::postpone_fetch`] or [`BlockStore::note_no_peer_has_block`].
    pub fn next_missing(&self) -> Option<u64> {
        let mut table = self.table.lock();
        while let Some(name) = table.missing.pop_front() {
            if table.is_missing(name) {
                return Some(name);
            }
        }
        None
    }

    /// Lets a missing block be fetched after all others.
    pub fn postpone_fetch(&self, name: u64) {
        self.table.lock().missing.push_back(name);
    }

    /// Notes that no other node has a block. The block's messages are lost, unless it is on this node.
    pub fn note_no_peer_has_block(&self, name: u64) {
        let mut table = self.table.lock();
        table.lost.insert(name);
        table.update_block_slot(name, |slot| match slot.place {
            BlockLocation::Missing => slot.place = BlockLocation::Lost,
            BlockLocation::Unreadable => slot.place = BlockLocation::Disk,
            _ => {}
        });
        self.settled.notify_waiters();
    }

    /// Returns the sorted names of the blocks that backlogs here refer to, but that no node has.
    pub fn lost(&self) -> Vec<u64> {
        let BlockTable { lost, slots, .. } = &mut *self.table.lock();
        lost.retain(|name| slots.get(name).is_some_and(|slot| slot.place == BlockLocation::Lost));
        lost.iter().copied().collect()
    }

    /// Returns the bytes of a block that is here or is referred to.
    pub fn size_of(&self, name: u64) -> usize {
        self.table.lock().slots.get(&name).map_or(0, |slot| slot.block.size())
    }

    /// Returns whether a backlog here refers to this block, and the block still has to be fetched.
    pub fn is_missing(&self, name: u64) -> bool {
        self.table.lock().is_missing(name)
    }

    /// Returns whether a backlog here refers to this block, and the block still has to be fetched or written to disk.
    pub fn is_unfetched_or_unwritten(&self, name: u64) -> bool {
        let is_unsafe = |slot: &BlockSlot| {
            slot.is_used() && (slot.needs_fetch() || slot.place == BlockLocation::Unwritten)
        };
        self.table.lock().slots.get(&name).is_some_and(is_unsafe)
    }

    /// Notes that another node may need these blocks for messages that are not delivered yet.
    pub fn lend(&self, names: impl Iterator<Item = u64>) {
        let mut table = self.table.lock();
        names.for_each(|name| {
            _ = table.update_block_slot(name, |slot| (slot.is_shared, slot.is_lent) = (true, true))
        });
    }

    /// Returns this node's blocks of message bodies that nothing refers to any more. Their bytes stop counting towards the
    /// backlogs' size limit.
    pub fn mark_and_list_unused(&self) -> Vec<UnusedBlock> {
        let table = &mut *self.table.lock();
        debug_assert_eq!(
            [table.total, table.in_memory, table.unwritten],
            [0, 1, 2].map(|kind| table
                .slots
                .values()
                .map(|slot| slot.accounted_bytes()[kind])
                .sum::<usize>()),
            "the sums of the blocks are wrong"
        );
        table.unused_names.extend(std::mem::take(&mut *table.released.lock()));
        table.unused_names.retain(|name| {
            let Some(slot) = table.slots.get(name).filter(|slot| !slot.is_used()) else { return false };
            let is_here = slot.is_here();
            if !is_here {
                table.slots.remove(name);
            }
            is_here
        });
        let unused = || table.unused_names.iter().map(|name| (name, &table.slots[name]));
        table.unused = unused().fold((0, 0), |sum, (_, slot)| {
            (sum.0 + slot.accounted_bytes()[0], sum.1 + slot.accounted_bytes()[1])
        });
        let describe = |(name, slot): (&u64, &BlockSlot)| UnusedBlock {
            name: *name,
            is_shared: slot.is_shared,
            is_lent: slot.is_lent,
        };
        unused().map(describe).collect()
    }

    /// Deletes these blocks, unless something refers to them again.
    pub fn delete(&self, names: impl Iterator<Item = u64>) {
        let mut table = self.table.lock();
        for name in names {
            if let Some([total, in_memory, _]) =
                table.slots.get(&name).filter(|it| !it.is_used()).map(BlockSlot::accounted_bytes)
            {
                table.unused =
                    (table.unused.0.saturating_sub(total), table.unused.1.saturating_sub(in_memory));
                table.update_block_slot(name, |slot| (slot.place, slot.bytes) = (BlockLocation::Lost, None));
                table.slots.remove(&name);
                table.removed.extend(self.has_disk().then_some(name));
            }
        }
    }
}
