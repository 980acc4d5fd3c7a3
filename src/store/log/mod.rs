//! The log: the changes of all tables, appended in batches to numbered segments.
//!
//! A batch lies in one segment and ends with a commit entry. It is on disk before the next one begins, so only the last
//! batch can be torn. Segments are removed oldest first, so a removal outlives every value that it has removed. This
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

pub(super) use self::entry::{Batch, Kind, word};
use self::extent::Extent;
use self::index::Index;
use super::disk::Disk;
use super::names::{EXTENT, LogName};
use super::{Damage, StoreError};
use crate::machine::files::File;

/// The size of a segment, unless one batch is larger. Compaction needs this much room.
const SEGMENT_BYTES: usize = 1 << 20;
/// The step in which a segment is filled with zeros ahead. Syncing a batch that overwrites them changes no metadata.
const ZEROED_AHEAD: u32 = 32 << 10;
const PAGE: u32 = 4096;

/// The segments of the log, and the index of their live entries.
pub(super) struct Log {
    disk: Disk,
    index: Index,
    /// The closed segments, oldest first.
    older: VecDeque<Segment>,
    /// The segment that takes batches.
    newest: Segment,
    /// `None` while the file of the newest segment may be missing, or may hold the remains of a failed write.
    tail: Option<Tail>,
    /// Segments that were compacted, and whose files are still there.
    obsolete: Vec<LogName>,
    /// The offset in the oldest segment up to which the live entries have been copied.
    copied_until: u32,
    /// The segments before this number are compacted in any case, because some are damaged or missing.
    damaged_until: u32,
    /// The damage that was found and not yet taken.
    pub damage: Vec<Damage>,
}

#[derive(Clone, Copy)]
struct Segment {
    name: LogName,
    /// The end of its last entry.
    len: u32,
    is_damaged: bool,
}

impl Segment {
    fn new(name: LogName) -> Segment {
        Segment { name, len: 0, is_damaged: false }
    }
}

/// The files that a batch is written to.
struct Tail {
    segment: Box<dyn File>,
    extent: Box<dyn File>,
    /// The length of the segment's file.
    size: u32,
}

impl Log {
    /// Creates a log in a directory that has none.
    pub fn create(disk: Disk) -> Result<Log, StoreError> {
        let mut log = Log::empty(disk);
        log.begin_segment(1);
        log.sync_extent()?;
        Ok(log)
    }

    /// Returns a log that needs a first segment. The number 0 stands for none.
    fn empty(disk: Disk) -> Log {
        Log {
            disk,
            index: Index::default(),
            older: VecDeque::new(),
            newest: Segment::new(LogName { number: 0, salt: 0 }),
            tail: None,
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

    /// Appends a batch, and waits for the disk. After an error a start may find the batch, until [`Log::settle`].
    pub fn append(&mut self, mut batch: Batch) -> Result<(), StoreError> {
        if batch.len() == 0 {
            return Ok(());
        }
        if batch.len() > i32::MAX as usize {
            return Err(self.disk.failed("write", &self.newest.name.file())(
                io::ErrorKind::FileTooLarge.into(),
            ));
        }
        if self.newest.len > 0 && self.newest.len as usize + batch.len() > SEGMENT_BYTES {
            self.close_segment()?;
        }
        let Segment { name, len: start, .. } = self.newest;
        batch.push(Kind::Commit, &[], &[], &start.to_le_bytes());
        let end = start + batch.len() as u32;
        let extent = Extent { end, ..self.extent() };
        self.with_tail(|disk, tail| {
            tail.segment.write(start.into(), batch.encode(name.salt, start))?;
            tail.zero_ahead(end);
            disk.sync(&*tail.segment)?;
            // The batch is complete without it.
            let _ = tail.extent.write(0, &extent.encode());
            Ok(())
        })?;
        self.newest.len = end;
        batch.entries().for_each(|(at, entry)| self.index.apply(name.number, start + at, entry));
        Ok(())
    }

    /// Makes sure that the disk has the batches that this log knows, and nothing after them.
    pub fn settle(&mut self) -> Result<(), StoreError> {
        self.with_tail(|_, _| Ok(()))
    }

    /// Writes the extent, and waits for the disk.
    pub fn sync_extent(&mut self) -> Result<(), StoreError> {
        let extent = self.extent();
        self.with_tail(|disk, tail| {
            tail.extent.write(0, &extent.encode())?;
            disk.sync(&*tail.extent)
        })
    }

    fn extent(&self) -> Extent {
        Extent { first: self.oldest().name.number, last: self.newest.name.number, end: self.newest.len }
    }

    fn oldest(&self) -> Segment {
        *self.older.front().unwrap_or(&self.newest)
    }

    fn close_segment(&mut self) -> Result<(), StoreError> {
        let Segment { name, len, .. } = self.newest;
        let mut close = Batch::default();
        close.push(Kind::Close, &[], &[], &[]);
        let end = len + close.len() as u32;
        self.with_tail(|disk, tail| {
            tail.segment.write(len.into(), close.encode(name.salt, len))?;
            tail.segment.resize(end.into())?;
            disk.sync(&*tail.segment)
        })?;
        self.newest.len = end;
        self.begin_segment(name.number + 1);
        Ok(())
    }

    /// Works with the newest segment. After an error, the next call first cuts off what the work has left.
    fn with_tail(&mut self, work: impl FnOnce(&Disk, &mut Tail) -> io::Result<()>) -> Result<(), StoreError> {
        let tail = self.tail.take().map_or_else(|| Tail::open(&self.disk, self.newest), Ok);
        let worked = tail.and_then(|mut tail| work(&self.disk, &mut tail).map(|()| tail));
        self.tail = Some(worked.map_err(self.disk.failed("write", &self.newest.name.file()))?);
        Ok(())
    }
}

impl Tail {
    fn open(disk: &Disk, newest: Segment) -> io::Result<Tail> {
        let (segment, extent) = (disk.files().open(&newest.name.file())?, disk.files().open(EXTENT)?);
        segment.resize(newest.len.into())?;
        disk.sync(&*segment)?;
        disk.sync_names()?;
        Ok(Tail { segment, extent, size: newest.len })
    }

    /// Writes zeros after `end`, as far as there is room. Larger writes would make the kernel cache larger pages.
    fn zero_ahead(&mut self, end: u32) {
        self.size = self.size.max(end);
        while self.size < end.next_multiple_of(ZEROED_AHEAD) {
            let len = PAGE - self.size % PAGE;
            if self.segment.write(self.size.into(), &[0; PAGE as usize][..len as usize]).is_err() {
                return;
            }
            self.size += len;
        }
    }
}
