//! Writes changes to the log and to the segments of blocks, in an order that every crash can follow.
//!
//! Blocks are on disk before the log has their positions. A segment is removed when the log has no position in it.

use super::block_index::{BLOCK_POSITIONS_TABLE, BlockPosition};
use super::block_segments::BlockSegments;
use super::disk::{DataDirIo, FsyncMode, is_disk_full_io_error};
use super::log::{LogBatch, LogEntryKind, SegmentLog};
use super::reserve::DISK_RESERVE_BYTES;
use super::{StoreChanges, StoreCorruption, StoreError};

/// The most steps of compaction that one write takes to make room on a full volume.
const FULL_DISK_COMPACTION_STEPS_MAX: usize = 16;
/// The part of the reserve that is kept for compacting a segment of the log.
const COMPACTION_RESERVE_BYTES: u64 = 1280 << 10;

/// The room on the volume. It decides how much dead space is worth a compaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FreeDiskSpaceLevel {
    Plenty,
    /// A write has just failed for lack of room.
    Scarce,
}

/// The writing side of a state file.
pub(super) struct StoreWriteEngine {
    disk: DataDirIo,
    pub log: SegmentLog,
    pub blocks: BlockSegments,
}

/// The new positions of blocks. `None` removes the block.
type Moves = Vec<(u64, Option<BlockPosition>)>;

impl StoreWriteEngine {
    /// Reads the state, and adds what it finds to `damage`. It changes no file.
    pub fn read(disk: DataDirIo, damage: &mut Vec<StoreCorruption>) -> Result<StoreWriteEngine, StoreError> {
        let mut log = SegmentLog::read(disk.clone())?;
        let blocks = BlockSegments::read(disk.clone(), &mut log, damage)?;
        Ok(StoreWriteEngine { disk, log, blocks })
    }

    /// Cleans up after a crash, and sets damaged segments aside, so that the next start finds no damage.
    pub fn recover(&mut self) -> Result<(), StoreError> {
        self.log.settle()?;
        if !self.log.damage.is_empty() {
            self.blocks.set_aside_empty()?;
        }
        self.blocks.remove_empty();
        // The node can start without the rest. Later writes and compactions catch up.
        if let Err(error) = self.repair() {
            tracing::warn!(%error, "the node's state cannot be tidied at the start: check its volume");
        }
        self.refill_reserve();
        Ok(())
    }

    fn repair(&mut self) -> Result<(), StoreError> {
        self.log.sync_extent()?;
        self.log.remove_obsolete()?;
        self.commit(&StoreChanges::default(), FsyncMode::Yes)?;
        while self.log.has_damaged_segments() {
            self.log.compact()?;
        }
        Ok(())
    }

    /// Returns the bytes of all segments.
    pub fn size(&self) -> u64 {
        self.log.size() + self.blocks.size()
    }

    /// Makes all of the changes or none, except that a full volume does not keep blocks from being removed.
    pub fn write(&mut self, changes: &StoreChanges, sync: FsyncMode) -> Result<(), StoreError> {
        self.refill_reserve();
        let written = match self.commit(changes, sync) {
            Err(error) if caused_by_full_disk(&error) => self.write_to_full_volume(changes),
            written => written,
        };
        if written.is_ok() {
            // The changes are written, whatever happens here. The next `tidy` reports a lasting error.
            let _ = self.compact_in_proportion_to(changes);
        }
        self.refill_reserve();
        written
    }

    /// See [`StateFile::write_into_reserve`](super::StateFile::write_into_reserve).
    pub fn write_into_reserve(&mut self, changes: &StoreChanges) -> Result<(), StoreError> {
        // The next start writes a few small files.
        let spare = self.disk.dir.reserve.size().saturating_sub(256 << 10);
        self.with_reserved_disk_space(spare, |it| it.commit(changes, FsyncMode::Yes))
    }

    /// Returns whether [`StoreWriteEngine::tidy`] has work.
    pub fn wants_tidy(&self) -> bool {
        self.has_dead_space(FreeDiskSpaceLevel::Plenty)
    }

    /// Takes one step of compaction.
    pub fn tidy(&mut self) -> Result<(), StoreError> {
        let tidied = match self.compact(FreeDiskSpaceLevel::Plenty) {
            Err(error) if caused_by_full_disk(&error) => {
                self.with_reserved_disk_space(DISK_RESERVE_BYTES, |it| it.compact(FreeDiskSpaceLevel::Plenty))
            }
            tidied => tidied,
        };
        self.refill_reserve();
        tidied
    }

    fn write_to_full_volume(&mut self, changes: &StoreChanges) -> Result<(), StoreError> {
        let (added, removed) = self.bytes_added_and_removed(changes);
        self.log.settle()?;
        changes
            .block_changes()
            .filter(|(_, bytes)| bytes.is_none())
            .for_each(|(id, _)| self.blocks.give_up(id));
        self.blocks.remove_empty();
        if self.has_dead_space(FreeDiskSpaceLevel::Scarce) {
            // The write below tells whether this has made enough room.
            let _ = self.with_reserved_disk_space(DISK_RESERVE_BYTES, |it| {
                (0..FULL_DISK_COMPACTION_STEPS_MAX).try_for_each(|_| it.compact(FreeDiskSpaceLevel::Scarce))
            });
        }
        self.refill_reserve();
        match self.commit(changes, FsyncMode::Yes) {
            Err(error) if caused_by_full_disk(&error) && 2 * added <= removed => {
                let bytes = added + self.batch(changes, &Moves::new()).len() as u64;
                let bytes = bytes + 64 * changes.block_changes().count() as u64;
                // Without room for a compaction, the removals would never give their space back.
                let spare = self
                    .disk
                    .dir
                    .reserve
                    .size()
                    .saturating_sub(COMPACTION_RESERVE_BYTES.min(self.log.size()));
                if spare == 0 {
                    return Err(error);
                }
                self.with_reserved_disk_space(bytes.min(spare), |it| it.commit(changes, FsyncMode::Yes))
            }
            written => written,
        }
    }

    /// Returns the live bytes that the changes add, and those that they remove or replace.
    fn bytes_added_and_removed(&self, changes: &StoreChanges) -> (u64, u64) {
        let keys = changes.iter().map(|(table, key, value)| {
            let new = value.map_or(0, |value| LogBatch::entry_len(table.0.as_bytes(), key, value));
            (new, self.log.len_of(table.0.as_bytes(), key))
        });
        let blocks = changes.block_changes().map(|(id, bytes)| {
            (bytes.map_or(0, |bytes| bytes.len()), self.blocks.index.get(id).map(|position| position.len))
        });
        keys.chain(blocks)
            .fold((0, 0), |sum, (new, old)| (sum.0 + new as u64, sum.1 + u64::from(old.unwrap_or(0))))
    }

    /// Compacts in proportion to a write, so that dead space stays bounded without calls of `tidy`.
    fn compact_in_proportion_to(&mut self, changes: &StoreChanges) -> Result<(), StoreError> {
        let written = changes.iter().map(|(table, key, value)| {
            LogBatch::entry_len(table.0.as_bytes(), key, value.unwrap_or_default()) as u64
        });
        let mut budget = 4 * written.sum::<u64>() + 1;
        while budget > 0 && self.log.wants_compaction(FreeDiskSpaceLevel::Plenty) {
            budget = budget.saturating_sub(self.log.compact()?.max(1));
        }
        let appended: usize = changes.block_changes().filter_map(|(_, bytes)| Some(bytes?.len())).sum();
        for _ in 0..appended.div_ceil(1 << 20) {
            if self.blocks.has_excess_dead_space() {
                self.compact_blocks(FreeDiskSpaceLevel::Plenty)?;
            }
        }
        Ok(())
    }

    fn has_dead_space(&self, room: FreeDiskSpaceLevel) -> bool {
        self.blocks.sparsest_segment_blocks(room).is_some() || self.log.wants_compaction(room)
    }

    fn compact(&mut self, room: FreeDiskSpaceLevel) -> Result<(), StoreError> {
        if self.log.wants_compaction(room) { self.log.compact().map(drop) } else { self.compact_blocks(room) }
    }

    /// Moves the blocks of the sparsest segment. A damaged block keeps its checksum, so that its reader is told.
    fn compact_blocks(&mut self, room: FreeDiskSpaceLevel) -> Result<(), StoreError> {
        let Some(ids) = self.blocks.sparsest_segment_blocks(room) else { return Ok(()) };
        let old: Vec<_> = ids.iter().filter_map(|id| Some((*id, self.blocks.index.get(*id)?))).collect();
        if old.first().is_some_and(|(_, position)| position.segment == self.blocks.last_number()) {
            self.blocks.close();
        }
        let disk = self.disk.clone();
        self.transact(&StoreChanges::default(), FsyncMode::Yes, |blocks| {
            let copy = |(id, position): (u64, BlockPosition)| {
                let bytes = position.read(&disk)?.unwrap_or_else(|| vec![0; position.len as usize]);
                Ok((id, Some(blocks.append(&bytes, position.checksum)?)))
            };
            old.into_iter().map(copy).collect()
        })
    }

    fn commit(&mut self, changes: &StoreChanges, sync: FsyncMode) -> Result<(), StoreError> {
        self.transact(changes, sync, |blocks| {
            let mut append = |bytes: &bytes::Bytes| blocks.append(bytes, crc32fast::hash(bytes));
            changes.block_changes().map(|(id, bytes)| Ok((id, bytes.map(&mut append).transpose()?))).collect()
        })
    }

    /// Appends blocks, and then one batch with their positions and the changes of keys.
    fn transact(
        &mut self,
        changes: &StoreChanges,
        sync: FsyncMode,
        append: impl FnOnce(&mut BlockSegments) -> Result<Moves, StoreError>,
    ) -> Result<(), StoreError> {
        self.log.settle()?;
        let first = self.blocks.last_number();
        let logged = append(&mut self.blocks).and_then(|moves| {
            self.blocks.sync()?;
            // A segment of blocks is removed below, and then the disk must not have a position in it.
            let only_adds = moves.iter().all(|(id, _)| self.blocks.index.get(*id).is_none());
            let sync = if only_adds && self.blocks.unlogged.is_empty() { sync } else { FsyncMode::Yes };
            self.log.append(self.batch(changes, &moves), sync)?;
            Ok(moves)
        });
        match &logged {
            Ok(moves) => {
                self.blocks.unlogged.clear();
                moves.iter().for_each(|(id, position)| self.blocks.set(*id, *position));
                self.blocks.remove_empty();
            }
            Err(_) => {
                self.blocks.close();
                // Until the log is settled, a start may find the batch, and needs its blocks.
                if self.log.settle().is_ok() {
                    self.blocks.truncate_failed_write(first);
                    self.blocks.remove_empty();
                }
            }
        }
        logged.map(drop)
    }

    fn batch(&self, changes: &StoreChanges, moves: &Moves) -> LogBatch {
        let mut batch = LogBatch::default();
        let mut set = |table: &[u8], key: &[u8], value: Option<&[u8]>| match value {
            Some(value) => batch.push(LogEntryKind::Put, table, key, value),
            None if self.log.len_of(table, key).is_some() => {
                batch.push(LogEntryKind::Remove, table, key, &[])
            }
            None => {}
        };
        for (id, position) in self.blocks.unlogged.iter().map(|id| (*id, None)).chain(moves.iter().copied()) {
            set(BLOCK_POSITIONS_TABLE, &id.to_be_bytes(), position.map(BlockPosition::encode).as_deref());
        }
        changes.iter().for_each(|(table, key, value)| set(table.0.as_bytes(), key, value));
        batch
    }

    fn with_reserved_disk_space<T>(
        &mut self,
        bytes: u64,
        work: impl FnOnce(&mut StoreWriteEngine) -> T,
    ) -> T {
        let dir = self.disk.dir.clone();
        dir.reserve.lend(dir.files(), bytes, || work(self))
    }

    fn refill_reserve(&self) {
        self.disk.dir.reserve.refill(self.disk.files(), self.size());
    }
}

fn caused_by_full_disk(error: &StoreError) -> bool {
    matches!(error, StoreError::Io { error, .. } if is_disk_full_io_error(error))
}
