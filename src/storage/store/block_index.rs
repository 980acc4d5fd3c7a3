//! The positions of blocks, and reading them. A reader never waits for a write.

use std::collections::BTreeMap;
use std::io;

use bytes::Bytes;
use parking_lot::Mutex;

use super::disk::DataDirIo;
use super::log::read_u32_at;
use super::names::{BLOCK_SEGMENT_SUFFIX, block_segment_file_name};
use super::{StoreCorruption, StoreError};

/// The table of the log that maps the id of each block to its [`BlockPosition`].
pub(super) const BLOCK_POSITIONS_TABLE: &[u8] = b"#blocks";

/// The position and checksum of a block. A segment holds nothing but the bytes of its blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct BlockPosition {
    pub segment: u32,
    pub offset: u32,
    pub len: u32,
    pub checksum: u32,
}

impl BlockPosition {
    pub fn encode(self) -> Vec<u8> {
        [self.segment, self.offset, self.len, self.checksum].map(u32::to_le_bytes).concat()
    }

    pub fn decode(bytes: &[u8]) -> Option<BlockPosition> {
        let [segment, offset, len, checksum] =
            (bytes.len() == 16).then(|| [0, 4, 8, 12].map(|at| read_u32_at(bytes, at)))?;
        Some(BlockPosition { segment, offset, len, checksum })
    }

    pub fn end(self) -> u64 {
        u64::from(self.offset) + u64::from(self.len)
    }

    /// Returns the bytes at this position without checking them, or `None` if the file is missing or cut off.
    pub fn read(self, disk: &DataDirIo) -> Result<Option<Vec<u8>>, StoreError> {
        let (name, mut bytes) =
            (block_segment_file_name(self.segment, BLOCK_SEGMENT_SUFFIX), vec![0; self.len as usize]);
        match disk.files().open_to_read(&name).and_then(|file| file.read(self.offset.into(), &mut bytes)) {
            Ok(()) => Ok(Some(bytes)),
            Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::UnexpectedEof) => {
                Ok(None)
            }
            Err(error) => Err(disk.failed("read", &name)(error)),
        }
    }

    /// Returns the block at this position, or its damage.
    pub fn read_checked(
        self,
        disk: &DataDirIo,
        id: u64,
    ) -> Result<Result<Bytes, StoreCorruption>, StoreError> {
        let fault = match self.read(disk)? {
            Some(bytes) if crc32fast::hash(&bytes) == self.checksum => return Ok(Ok(bytes.into())),
            Some(_) => "does not match its checksum",
            None => "is missing",
        };
        let what = format!("block {id:016x} of {} bytes {fault}", self.len);
        Ok(Err(disk.damage(
            &block_segment_file_name(self.segment, BLOCK_SEGMENT_SUFFIX),
            self.offset.into(),
            what,
        )))
    }
}

/// The positions of all blocks, by id. The lock is never held during I/O.
#[derive(Default)]
pub(super) struct BlockIndex(Mutex<BTreeMap<u64, BlockPosition>>);

impl BlockIndex {
    pub fn get(&self, id: u64) -> Option<BlockPosition> {
        self.0.lock().get(&id).copied()
    }

    /// Sets or removes the position of a block. Returns the former one.
    pub fn set(&self, id: u64, position: Option<BlockPosition>) -> Option<BlockPosition> {
        match position {
            Some(position) => self.0.lock().insert(id, position),
            None => self.0.lock().remove(&id),
        }
    }

    /// Returns the id and length of each block, sorted.
    pub fn list(&self) -> Vec<(u64, usize)> {
        self.0.lock().iter().map(|(id, position)| (*id, position.len as usize)).collect()
    }

    /// Reads and checks a block.
    pub fn read(&self, disk: &DataDirIo, id: u64) -> Result<Option<Bytes>, StoreError> {
        while let Some(position) = self.get(id) {
            match position.read_checked(disk, id)? {
                Ok(bytes) => return Ok(Some(bytes)),
                // The block was moved or removed meanwhile.
                Err(_) if self.get(id) != Some(position) => {}
                Err(StoreCorruption { path, offset, what }) => {
                    return Err(StoreError::Damaged { path, reason: format!("at byte {offset}: {what}") });
                }
            }
        }
        Ok(None)
    }
}
