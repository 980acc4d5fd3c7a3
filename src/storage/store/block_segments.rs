//! The segments that hold blocks: appending to them, counting their live bytes, and removing them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use rumormq_machine::files::File;

use super::block_index::{BLOCK_POSITIONS_TABLE, BlockIndex, BlockPosition};
use super::disk::DataDirIo;
use super::engine::FreeDiskSpaceLevel;
use super::log::SegmentLog;
use super::names::{
    BLOCK_SEGMENT_SUFFIX, DAMAGED_FILE_SUFFIX, FREED_SEGMENT_SUFFIX, block_segment_file_name,
    parse_block_segment_number,
};
use super::{StoreCorruption, StoreError};

/// The size of a segment, unless one block is larger. The reserve must hold the live part of a sparse one.
const BLOCK_SEGMENT_BYTES: u64 = 4 << 20;

/// The segments with blocks.
pub(super) struct BlockSegments {
    disk: DataDirIo,
    pub index: Arc<BlockIndex>,
    segments: BTreeMap<u32, BlockSegment>,
    /// The segment that takes blocks. Each start begins a new one.
    open: Option<OpenSegment>,
    last_number: u32,
    /// Blocks that are gone, while the log still has their positions. The next batch removes them there.
    pub unlogged: BTreeSet<u64>,
    /// The numbers of empty files that tell a start that the absence of `unlogged` blocks is no damage.
    freed: BTreeSet<u32>,
}

#[derive(Default)]
struct BlockSegment {
    len: u64,
    live: u64,
    ids: BTreeSet<u64>,
}

struct OpenSegment {
    number: u32,
    file: Box<dyn File>,
    /// The end of what was written. It is beyond the segment's length until the log has the positions.
    end: u64,
    is_synced: bool,
}

impl BlockSegments {
    /// Takes the positions from the log and the sizes of the files, and adds to `damage`. It changes no file.
    pub fn read(
        disk: DataDirIo,
        log: &mut SegmentLog,
        damage: &mut Vec<StoreCorruption>,
    ) -> Result<BlockSegments, StoreError> {
        let (mut segments, mut freed) = (BTreeMap::new(), BTreeSet::new());
        for name in disk.names()? {
            if let Some(number) = parse_block_segment_number(&name, BLOCK_SEGMENT_SUFFIX) {
                segments
                    .insert(number, BlockSegment { len: disk.size_of(&name)?, ..BlockSegment::default() });
            }
            freed.extend(parse_block_segment_number(&name, FREED_SEGMENT_SUFFIX));
        }
        let last_number = segments.keys().chain(&freed).copied().max().unwrap_or(0);
        let (index, unlogged) = (Arc::default(), BTreeSet::new());
        let mut blocks = BlockSegments { disk, index, segments, open: None, last_number, unlogged, freed };
        let mut lost = BTreeMap::<u32, usize>::new();
        log.for_each(BLOCK_POSITIONS_TABLE, |key, value| {
            let (Ok(id), Some(position)) = (key.try_into(), BlockPosition::decode(value)) else { return };
            let id = u64::from_be_bytes(id);
            blocks.last_number = blocks.last_number.max(position.segment);
            if blocks.segments.get(&position.segment).is_some_and(|segment| position.end() <= segment.len) {
                return blocks.set(id, Some(position));
            }
            blocks.unlogged.insert(id);
            if !blocks.freed.contains(&position.segment) {
                *lost.entry(position.segment).or_default() += 1;
            }
        })?;
        damage.extend(lost.into_iter().map(|(number, count)| {
            let len = blocks.segments.get(&number).map(|segment| segment.len);
            let what = format!("the file is {}; blocks lost: {count}", len.map_or("missing", |_| "cut off"));
            blocks.disk.damage(&block_segment_file_name(number, BLOCK_SEGMENT_SUFFIX), len.unwrap_or(0), what)
        }));
        Ok(blocks)
    }

    /// Returns the bytes of all segments.
    pub fn size(&self) -> u64 {
        self.segments.values().map(|segment| segment.len).sum()
    }

    /// Appends a block. It counts only after [`BlockSegments::sync`] and [`BlockSegments::set`].
    pub fn append(&mut self, bytes: &[u8], checksum: u32) -> Result<BlockPosition, StoreError> {
        let len = bytes.len() as u64;
        if self.open.as_ref().is_some_and(|open| open.end + len > BLOCK_SEGMENT_BYTES) {
            self.sync()?;
            self.open = None;
        }
        let open = match &mut self.open {
            Some(open) => open,
            none => {
                self.last_number += 1;
                let name = block_segment_file_name(self.last_number, BLOCK_SEGMENT_SUFFIX);
                self.segments.insert(self.last_number, BlockSegment::default());
                let file = self.disk.files().open(&name).map_err(self.disk.failed("create", &name))?;
                self.disk.sync_names().map_err(self.disk.failed("create", &name))?;
                none.insert(OpenSegment { number: self.last_number, file, end: 0, is_synced: true })
            }
        };
        open.is_synced = false;
        open.file.write(open.end, bytes).map_err(
            self.disk.failed("write", &block_segment_file_name(open.number, BLOCK_SEGMENT_SUFFIX)),
        )?;
        let position =
            BlockPosition { segment: open.number, offset: open.end as u32, len: len as u32, checksum };
        open.end += len;
        Ok(position)
    }

    /// Waits until the appended blocks are on disk.
    pub fn sync(&mut self) -> Result<(), StoreError> {
        if let Some(open) = self.open.as_mut().filter(|open| !open.is_synced) {
            self.disk.sync(&*open.file).map_err(
                self.disk.failed("write", &block_segment_file_name(open.number, BLOCK_SEGMENT_SUFFIX)),
            )?;
            open.is_synced = true;
        }
        Ok(())
    }

    /// Notes the new position of a block, or that it is gone.
    pub fn set(&mut self, id: u64, position: Option<BlockPosition>) {
        if let Some(old) = self.index.set(id, position)
            && let Some(segment) = self.segments.get_mut(&old.segment)
        {
            segment.live -= u64::from(old.len);
            segment.ids.remove(&id);
        }
        if let Some(new) = position {
            let segment = self.segments.entry(new.segment).or_default();
            segment.len = segment.len.max(new.end());
            segment.live += u64::from(new.len);
            segment.ids.insert(id);
        }
    }

    /// Gives a block up before the log says so.
    pub fn give_up(&mut self, id: u64) {
        if self.index.get(id).is_some() {
            self.set(id, None);
            self.unlogged.insert(id);
        }
    }

    /// Makes the next block begin a new segment.
    pub fn close(&mut self) {
        self.open = None;
    }

    /// Returns the number of the segment that the next block may be appended to.
    pub fn last_number(&self) -> u32 {
        self.last_number
    }

    /// Cuts off what a failed write has appended to the segments from `first` on. The log must be settled.
    pub fn truncate_failed_write(&mut self, first: u32) {
        for (number, segment) in self.segments.range(first..) {
            // If this fails, the bytes go with their segment.
            let _ = self
                .disk
                .files()
                .open(&block_segment_file_name(*number, BLOCK_SEGMENT_SUFFIX))
                .and_then(|file| file.resize(segment.len));
        }
    }

    /// Sets aside the segments without blocks. After damage to the log they may hold blocks that have lost their positions.
    pub fn set_aside_empty(&mut self) -> Result<(), StoreError> {
        let mut empty = self.segments.extract_if(.., |_, segment| segment.ids.is_empty());
        empty.try_for_each(|(number, _)| {
            self.disk.set_aside(&block_segment_file_name(number, BLOCK_SEGMENT_SUFFIX), DAMAGED_FILE_SUFFIX)
        })
    }

    /// Removes the segments without blocks. The log must be settled. If a removal fails, the next call tries again.
    pub fn remove_empty(&mut self) {
        let disk = &self.disk;
        self.open.take_if(|open| self.segments.get(&open.number).is_none_or(|it| it.ids.is_empty()));
        self.segments.retain(|number, segment| {
            if !segment.ids.is_empty() {
                return true;
            }
            if self.unlogged.is_empty() || segment.len == 0 {
                return disk.remove(&block_segment_file_name(*number, BLOCK_SEGMENT_SUFFIX)).is_err();
            }
            self.freed.insert(*number);
            disk.files()
                .rename(
                    &block_segment_file_name(*number, BLOCK_SEGMENT_SUFFIX),
                    &block_segment_file_name(*number, FREED_SEGMENT_SUFFIX),
                )
                .is_err()
        });
        self.freed.retain(|number| {
            let name = block_segment_file_name(*number, FREED_SEGMENT_SUFFIX);
            if self.unlogged.is_empty() {
                return disk.remove(&name).is_err();
            }
            let _ = disk.files().open(&name).and_then(|file| file.resize(0));
            true
        });
    }

    /// Returns whether more than a third of all bytes is dead, beyond a few segments.
    pub fn has_excess_dead_space(&self) -> bool {
        let live: u64 = self.segments.values().map(|segment| segment.live).sum();
        self.size() > live + live / 2 + 4 * BLOCK_SEGMENT_BYTES
    }

    /// Returns the blocks of the sparsest segment, if moving them is worth the writes.
    pub fn sparsest_segment_blocks(&self, room: FreeDiskSpaceLevel) -> Option<&BTreeSet<u64>> {
        let max_live_percent = match room {
            FreeDiskSpaceLevel::Scarce => 80,
            FreeDiskSpaceLevel::Plenty if self.has_excess_dead_space() => 66,
            // A backlog that is being delivered empties its segments without help.
            FreeDiskSpaceLevel::Plenty => 25,
        };
        let percent = |segment: &BlockSegment| segment.live * 100 / segment.len;
        let candidates =
            self.segments.values().filter(|it| !it.ids.is_empty() && it.len >= it.live + (64 << 10));
        let sparsest = candidates.min_by_key(|segment| percent(segment))?;
        (percent(sparsest) <= max_live_percent).then_some(&sparsest.ids)
    }
}
