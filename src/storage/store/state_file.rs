//! The state of a node: keys and values in tables, and blocks, changed by atomic batches.
//!
//! | file | content |
//! |---|---|
//! | `state` | the number of the format; without this file the others do not count |
//! | `state-NUMBER-SALT.log` | a segment of the log: changes of tables, and the positions of blocks |
//! | `state-NUMBER.blocks` | a segment with blocks |
//! | `state.extent` | how far the log reaches |
//! | `state.reserve` | space for the time when the volume is full |

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use bytes::Bytes;
use parking_lot::Mutex;

use super::block_index::BlockIndex;
use super::disk::{DataDirIo, FsyncMode};
use super::engine::StoreWriteEngine;
use super::format::{self, DataDirLayout};
use super::names::STATE_FORMAT_FILE;
use super::redb_file::STORE_FORMAT_WITH_URGENT;
use super::{DataDir, StoreChanges, StoreCorruption, StoreError, StoreTable};

/// The state that a node keeps. `write`, `tidy` and `for_each` exclude each other. No other method waits for them.
pub struct StateFile {
    path: PathBuf,
    /// Keeps the directory locked while the state is open.
    disk: DataDirIo,
    engine: Mutex<StoreWriteEngine>,
    blocks: Arc<BlockIndex>,
    damage: Mutex<Vec<StoreCorruption>>,
    /// The size of the file `state`.
    format_bytes: u64,
    segment_bytes: AtomicU64,
    block_bytes: AtomicU64,
    wants_tidy: AtomicBool,
    /// Whether [`StateFile::allow_urgent_messages`] has succeeded.
    allows_urgent: AtomicBool,
}

impl StateFile {
    /// Opens the state of a data directory. Creates it if there is none, and converts a file of format 1. Damage to
    /// segments is no error: see [`StateFile::damage`].
    ///
    /// # Errors
    /// A file of format 1 is damaged, the state is of a later version, or the system refuses access.
    pub fn open(dir: Arc<DataDir>, sync: FsyncMode) -> Result<StateFile, StoreError> {
        let (disk, mut damage) = (DataDirIo { dir, sync }, Vec::new());
        DataDirLayout::find(&disk, &mut damage)?.make_current(&disk)?;
        let engine = StoreWriteEngine::read(disk.clone(), &mut damage)?;
        let state = StateFile {
            path: disk.path(STATE_FORMAT_FILE),
            format_bytes: disk.size_of(STATE_FORMAT_FILE)?,
            disk,
            blocks: engine.blocks.index.clone(),
            engine: Mutex::new(engine),
            damage: Mutex::new(damage),
            segment_bytes: AtomicU64::new(0),
            block_bytes: AtomicU64::new(0),
            wants_tidy: AtomicBool::new(false),
            allows_urgent: AtomicBool::new(false),
        };
        state.with_engine(StoreWriteEngine::recover)?;
        Ok(state)
    }

    /// Returns whether an earlier start has left a state.
    pub fn exists(dir: &DataDir) -> bool {
        dir.files().has(STATE_FORMAT_FILE).unwrap_or_default()
    }

    /// Returns the path of the file `state`.
    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns the damage that the start has found, and then any that was found in the log since. The next start does
    /// not report it again. Damage inside a block is found only when the block is read.
    pub fn damage(&self) -> Vec<StoreCorruption> {
        self.damage.lock().clone()
    }

    /// Calls `visit` with each key of a table and its value, in the order of the keys. `visit` may read blocks.
    ///
    /// # Errors
    /// A file cannot be read.
    pub fn for_each(&self, table: StoreTable, visit: impl FnMut(&[u8], &[u8])) -> Result<(), StoreError> {
        self.with_engine(|engine| engine.log.for_each(table.0.as_bytes(), visit))
    }

    /// Returns the id and length of each block, sorted by id.
    pub fn blocks(&self) -> Vec<(u64, usize)> {
        self.blocks.list()
    }

    /// Reads a block. Returns `None` if there is no block with this id.
    ///
    /// # Errors
    /// The block is damaged, or its file cannot be read.
    pub fn read_block(&self, id: u64) -> Result<Option<Bytes>, StoreError> {
        self.blocks.read(&self.disk, id)
    }

    /// Raises the format, so that no release opens the state that would misread sessions with urgent messages.
    ///
    /// # Errors
    /// The disk is full or fails.
    pub fn allow_urgent_messages(&self) -> Result<(), StoreError> {
        if !self.allows_urgent.load(Ordering::Relaxed) {
            format::replace_format(&self.disk, STORE_FORMAT_WITH_URGENT)?;
            self.allows_urgent.store(true, Ordering::Relaxed);
        }
        Ok(())
    }

    /// Makes all of the changes, or none. When this returns, they are on disk, like all before. After an error it is not known
    /// whether they are, and the blocks that they remove may be gone in any case. They may be written again.
    ///
    /// # Errors
    /// The disk is full or fails. Changes that remove at least twice what they add may use the reserve.
    pub fn write(&self, changes: &StoreChanges) -> Result<(), StoreError> {
        self.with_engine(|engine| engine.write(changes, FsyncMode::Yes))
    }

    /// Like [`StateFile::write`], but returns when the kernel has the changes. The end of the process does not lose
    /// them. A power cut before the next [`StateFile::sync`] may, together with all later ones.
    ///
    /// # Errors
    /// See [`StateFile::write`].
    pub fn write_unsynced(&self, changes: &StoreChanges) -> Result<(), StoreError> {
        self.with_engine(|engine| engine.write(changes, FsyncMode::No))
    }

    /// Waits until the disk has all changes so far. Other threads may write meanwhile.
    ///
    /// # Errors
    /// The disk fails. The next [`StateFile::write`] that succeeds makes up for it.
    pub fn sync(&self) -> Result<(), StoreError> {
        let Some(sync) = self.engine.lock().log.begin_sync()? else { return Ok(()) };
        let result = self.disk.sync(&*sync.file);
        self.engine.lock().log.finish_sync(&sync, result)
    }

    /// Like [`StateFile::write`], with the space that is held for freeing space. This is for a node's last changes.
    ///
    /// # Errors
    /// The disk fails, or they do not fit.
    pub fn write_into_reserve(&self, changes: &StoreChanges) -> Result<(), StoreError> {
        self.with_engine(|engine| engine.write_into_reserve(changes))
    }

    /// Returns whether [`StateFile::tidy`] has work. After an error it returns `false` until a write succeeds.
    pub fn wants_tidy(&self) -> bool {
        self.wants_tidy.load(Ordering::Relaxed)
    }

    /// Gives dead space back, by one step of at most a few MiB. Returns whether there is more to do.
    ///
    /// # Errors
    /// The disk is full or fails. Nothing is lost.
    pub fn tidy(&self) -> Result<bool, StoreError> {
        self.with_engine(StoreWriteEngine::tidy).map(|()| self.wants_tidy())
    }

    /// Returns the bytes of the state's files, without those that were set aside. It does not block.
    pub fn size(&self) -> u64 {
        self.format_bytes + self.segment_bytes.load(Ordering::Relaxed) + self.disk.dir.reserve.size()
    }

    /// Returns the part of [`StateFile::size`] that the segments with blocks take.
    pub fn size_of_blocks(&self) -> u64 {
        self.block_bytes.load(Ordering::Relaxed)
    }

    /// Returns the bytes that can still be written to the volume, if the system tells.
    pub fn free_bytes(&self) -> Option<u64> {
        self.disk.files().free_bytes().ok()
    }

    /// Deletes the state. If this is interrupted, the next start finds all of the state or none.
    ///
    /// # Errors
    /// The system refuses.
    pub fn delete(self) -> Result<(), StoreError> {
        drop(self.engine);
        format::delete_stored_state(&self.disk)
    }

    /// Works with the engine, and then publishes what other threads may ask without waiting.
    fn with_engine(
        &self,
        work: impl FnOnce(&mut StoreWriteEngine) -> Result<(), StoreError>,
    ) -> Result<(), StoreError> {
        let mut engine = self.engine.lock();
        let done = work(&mut engine);
        self.segment_bytes.store(engine.size(), Ordering::Relaxed);
        self.block_bytes.store(engine.blocks.size(), Ordering::Relaxed);
        self.wants_tidy.store(done.is_ok() && engine.wants_tidy(), Ordering::Relaxed);
        self.damage.lock().append(&mut engine.log.damage);
        done
    }
}
