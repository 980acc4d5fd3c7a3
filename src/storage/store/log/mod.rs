//! The log: the changes of all tables, appended in batches to numbered segments.
//!
//! A batch lies in one segment and ends with a commit entry. That entry says how far the segment was synced, so only
//! the batches after this point can be torn. Segments are removed oldest first, so a removal outlives every value that it has removed. This
//! module knows nothing of blocks.

mod compaction;
mod entry;
mod extent;
mod index;
mod reader;
mod replay;
mod scanner;

use std::collections::VecDeque;
use std::io;
use std::sync::Arc;

pub(super) use self::entry::{LogBatch, LogEntryKind, read_u32_at};
use rumormq_machine::files::File;

use self::extent::CompleteLogExtent;
use self::index::LogIndex;
use super::disk::{DataDirIo, FsyncMode};
use super::names::{LOG_EXTENT_FILE, LogSegmentName};
use super::{StoreCorruption, StoreError};

/// The size of a segment, unless one batch is larger. Compaction needs this much room.
const LOG_SEGMENT_BYTES: usize = 1 << 20;
/// The step in which a segment is filled with zeros ahead. Syncing a batch that overwrites them changes no metadata.
const SEGMENT_ZERO_FILL_STEP_BYTES: u32 = 32 << 10;
const DISK_PAGE_BYTES: u32 = 4096;

/// The segments of the log, and the index of their live entries.
pub(super) struct SegmentLog {
    disk: DataDirIo,
    index: LogIndex,
    /// The closed segments, oldest first.
    older: VecDeque<LogSegment>,
    /// The segment that takes batches.
    newest: LogSegment,
    /// `None` while the file of the newest segment may be missing, or may hold the remains of a failed write.
    tail: Option<LogTail>,
    /// The last bytes of the newest segment, which are not synced. They are written again after an error, because the
    /// kernel may have dropped them.
    unsynced: Vec<u8>,
    /// Segments that were compacted, and whose files are still there.
    obsolete: Vec<LogSegmentName>,
    /// The offset in the oldest segment up to which the live entries have been copied.
    copied_until: u32,
    /// The segments before this number are compacted in any case, because some are damaged or missing.
    damaged_until: u32,
    /// The damage that was found and not yet taken.
    pub damage: Vec<StoreCorruption>,
}

#[derive(Clone, Copy)]
struct LogSegment {
    name: LogSegmentName,
    /// The end of its last entry.
    len: u32,
    is_damaged: bool,
}

impl LogSegment {
    fn new(name: LogSegmentName) -> LogSegment {
        LogSegment { name, len: 0, is_damaged: false }
    }
}

/// The files that a batch is written to.
struct LogTail {
    segment: Box<dyn File>,
    /// The segment once more, for a [`PendingSync`]. The kernel reports a lost write once to each open file.
    twin: Arc<dyn File>,
    extent: Box<dyn File>,
    /// The length of the segment's file.
    size: u32,
}

/// A sync that runs while the log takes further batches.
pub(super) struct PendingSync {
    pub file: Arc<dyn File>,
    name: LogSegmentName,
    /// The end of the last batch before it.
    end: u32,
}

impl SegmentLog {
    /// Creates a log in a directory that has none.
    pub fn create(disk: DataDirIo) -> Result<SegmentLog, StoreError> {
        let mut log = SegmentLog::empty(disk);
        log.begin_segment(1);
        log.sync_extent()?;
        Ok(log)
    }

    /// Returns a log that needs a first segment. The number 0 stands for none.
    fn empty(disk: DataDirIo) -> SegmentLog {
        SegmentLog {
            disk,
            index: LogIndex::default(),
            older: VecDeque::new(),
            newest: LogSegment::new(LogSegmentName { number: 0, salt: 0 }),
            tail: None,
            unsynced: Vec::new(),
            obsolete: Vec::new(),
            copied_until: 0,
            damaged_until: 0,
            damage: Vec::new(),
        }
    }

    /// Returns the length of a key's entry, if the key has a value.
    pub fn len_of(&self, table: &[u8], key: &[u8]) -> Option<u32> {
        self.index.get(table, key).map(|position| position.len)
    }

    /// Returns the number of keys in all tables.
    pub fn keys(&self) -> u64 {
        self.index.keys()
    }

    /// Returns the bytes of all segments.
    pub fn size(&self) -> u64 {
        let newest = self.tail.as_ref().map_or(self.newest.len, |tail| tail.size);
        self.older.iter().map(|segment| u64::from(segment.len)).sum::<u64>() + u64::from(newest)
    }

    /// Appends a batch. With [`FsyncMode::Yes`], it waits until the disk has this batch and all before it. After an error a
    /// start may find the batch, until [`SegmentLog::settle`].
    pub fn append(&mut self, mut batch: LogBatch, sync: FsyncMode) -> Result<(), StoreError> {
        if batch.len() == 0 {
            return if sync == FsyncMode::Yes { self.sync() } else { Ok(()) };
        }
        if batch.len() > i32::MAX as usize {
            return Err(self.disk.failed("write", &self.newest.name.file())(
                io::ErrorKind::FileTooLarge.into(),
            ));
        }
        if self.newest.len > 0 && self.newest.len as usize + batch.len() > LOG_SEGMENT_BYTES {
            self.close_segment()?;
        }
        self.settle()?;
        let LogSegment { name, len: start, .. } = self.newest;
        batch.push(LogEntryKind::Commit, &[], &[], &self.synced_offset().to_le_bytes());
        let bytes = batch.encode(name.salt, start);
        let end = start + bytes.len() as u32;
        self.with_tail(|disk, tail| {
            tail.segment.write(start.into(), bytes)?;
            tail.zero_ahead(end);
            if sync == FsyncMode::Yes { disk.sync(&*tail.segment) } else { Ok(()) }
        })?;
        self.newest.len = end;
        match sync {
            FsyncMode::Yes => self.note_synced(end),
            FsyncMode::No => self.unsynced.extend_from_slice(bytes),
        }
        batch.entries().for_each(|(at, entry)| self.index.apply(name.number, start + at, entry));
        Ok(())
    }

    /// Waits until the disk has all batches.
    fn sync(&mut self) -> Result<(), StoreError> {
        if !self.unsynced.is_empty() {
            self.with_tail(|disk, tail| disk.sync(&*tail.segment))?;
            self.note_synced(self.newest.len);
        }
        Ok(())
    }

    /// Returns the sync that brings all batches to the disk, unless it has them. Pass its result to [`SegmentLog::finish_sync`].
    pub fn begin_sync(&mut self) -> Result<Option<PendingSync>, StoreError> {
        self.settle()?;
        let LogSegment { name, len: end, .. } = self.newest;
        let tail = self.tail.as_ref().filter(|_| !self.unsynced.is_empty());
        Ok(tail.map(|tail| PendingSync { file: tail.twin.clone(), name, end }))
    }

    /// Handles the result of a sync.
    pub fn finish_sync(&mut self, sync: &PendingSync, result: io::Result<()>) -> Result<(), StoreError> {
        if sync.name.number != self.newest.name.number || sync.end <= self.synced_offset() {
            return Ok(()); // A later sync has succeeded meanwhile.
        }
        match result {
            Ok(()) => self.note_synced(sync.end),
            Err(_) => self.tail = None,
        }
        result.map_err(self.disk.failed("write", &sync.name.file()))
    }

    /// Returns how far the newest segment is on disk.
    fn synced_offset(&self) -> u32 {
        self.newest.len - self.unsynced.len() as u32
    }

    /// Notes that the newest segment is on disk up to `end`.
    fn note_synced(&mut self, end: u32) {
        let left = (self.newest.len - end) as usize;
        self.unsynced = self.unsynced[self.unsynced.len() - left..].to_vec();
        if let Some(tail) = &self.tail {
            // The batches are complete without it.
            let _ = tail.extent.write(0, &self.extent().encode());
        }
    }

    /// Makes sure that the files have the batches that this log knows, and nothing after them.
    pub fn settle(&mut self) -> Result<(), StoreError> {
        self.with_tail(|_, _| Ok(()))
    }

    /// Writes the extent, and waits for the disk.
    pub fn sync_extent(&mut self) -> Result<(), StoreError> {
        self.sync()?;
        let extent = self.extent();
        self.with_tail(|disk, tail| {
            tail.extent.write(0, &extent.encode())?;
            disk.sync(&*tail.extent)
        })
    }

    fn extent(&self) -> CompleteLogExtent {
        CompleteLogExtent {
            first: self.oldest().name.number,
            last: self.newest.name.number,
            end: self.synced_offset(),
        }
    }

    fn oldest(&self) -> LogSegment {
        *self.older.front().unwrap_or(&self.newest)
    }

    fn close_segment(&mut self) -> Result<(), StoreError> {
        let LogSegment { name, len, .. } = self.newest;
        let mut close = LogBatch::default();
        close.push(LogEntryKind::Close, &[], &[], &[]);
        let end = len + close.len() as u32;
        self.with_tail(|disk, tail| {
            tail.segment.write(len.into(), close.encode(name.salt, len))?;
            tail.segment.resize(end.into())?;
            disk.sync(&*tail.segment)
        })?;
        (self.newest.len, self.unsynced) = (end, Vec::new());
        self.begin_segment(name.number + 1);
        Ok(())
    }

    /// Works with the newest segment. After an error, the next call first cuts off what the work has left.
    fn with_tail(
        &mut self,
        work: impl FnOnce(&DataDirIo, &mut LogTail) -> io::Result<()>,
    ) -> Result<(), StoreError> {
        let tail = self.tail.take().map_or_else(|| self.open_tail(), Ok);
        let worked = tail.and_then(|mut tail| work(&self.disk, &mut tail).map(|()| tail));
        self.tail = Some(worked.map_err(|error| self.disk.failed("write", &self.newest.name.file())(error))?);
        Ok(())
    }

    /// Opens the newest segment, and waits until the disk has exactly the batches that this log knows.
    fn open_tail(&mut self) -> io::Result<LogTail> {
        let (files, LogSegment { name, len, .. }) = (self.disk.files(), self.newest);
        let (segment, extent) = (files.open(&name.file())?, files.open(LOG_EXTENT_FILE)?);
        segment.resize(len.into())?;
        if !self.unsynced.is_empty() {
            segment.write(self.synced_offset().into(), &self.unsynced)?;
        }
        self.disk.sync(&*segment)?;
        self.disk.sync_names()?;
        self.unsynced = Vec::new();
        Ok(LogTail { segment, twin: files.open(&name.file())?.into(), extent, size: len })
    }
}

impl LogTail {
    /// Writes zeros after `end`, as far as there is room. Larger writes would make the kernel cache larger pages.
    fn zero_ahead(&mut self, end: u32) {
        self.size = self.size.max(end);
        while self.size < end.next_multiple_of(SEGMENT_ZERO_FILL_STEP_BYTES) {
            let len = DISK_PAGE_BYTES - self.size % DISK_PAGE_BYTES;
            if self.segment.write(self.size.into(), &[0; DISK_PAGE_BYTES as usize][..len as usize]).is_err() {
                return;
            }
            self.size += len;
        }
    }
}
