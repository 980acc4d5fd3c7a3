//! Reads a segment of the log from front to back, and finds the next entry after damage.

use std::io;
use std::ops::Range;

use rumormq_machine::files::File;

use super::entry::{LOG_ENTRY_HEAD_BYTES, LogEntry, LogEntryHead};
use crate::store::StoreError;
use crate::store::disk::DataDirIo;
use crate::store::names::LogSegmentName;

/// The bytes that are read at once, unless an entry is longer.
const SEGMENT_SCAN_READ_BYTES: usize = 256 << 10;

/// A part of a segment.
pub enum SegmentItem<'a> {
    /// An entry at this offset.
    Entry(u32, LogEntry<'a>),
    /// Bytes that are no entry.
    Unreadable(Range<u32>),
}

/// A segment that is open for reading.
pub struct LogSegmentScanner<'a> {
    disk: &'a DataDirIo,
    name: LogSegmentName,
    file: Box<dyn File>,
    /// The length of the file.
    pub size: u32,
    /// The end of the bytes that are worth reading before they are asked for.
    pub read_ahead_until: u32,
    window: Vec<u8>,
    window_start: u32,
}

impl<'a> LogSegmentScanner<'a> {
    pub fn open(disk: &'a DataDirIo, name: LogSegmentName) -> Result<LogSegmentScanner<'a>, StoreError> {
        let file_name = name.file();
        let file = disk.files().open_to_read(&file_name).map_err(disk.failed("read", &file_name))?;
        let size = file.size().map_err(disk.failed("read", &file_name))?.try_into().unwrap_or(u32::MAX);
        Ok(LogSegmentScanner {
            disk,
            name,
            file,
            size,
            read_ahead_until: size,
            window: Vec::new(),
            window_start: 0,
        })
    }

    /// Calls `visit` with each part that begins in `range`. Returns the offset where the next part begins.
    pub fn scan(
        &mut self,
        range: Range<u32>,
        mut visit: impl FnMut(SegmentItem<'_>),
    ) -> Result<u32, StoreError> {
        let (mut at, end) = (range.start, range.end.min(self.size));
        let mut sound_until = at;
        while at < end {
            let Some(head) = self.head(at)? else {
                at += 1;
                continue;
            };
            let bytes = self.bytes(at, head.len())?;
            let next = at + bytes.len() as u32;
            if let Some(entry) = head.entry(bytes) {
                if sound_until < at {
                    visit(SegmentItem::Unreadable(sound_until..at));
                }
                visit(SegmentItem::Entry(at, entry));
                sound_until = next;
            }
            at = next;
        }
        if sound_until < at {
            visit(SegmentItem::Unreadable(sound_until..at));
        }
        Ok(at)
    }

    /// Returns the entry at an offset, if there is one.
    pub fn entry(&mut self, at: u32) -> Result<Option<LogEntry<'_>>, StoreError> {
        let Some(head) = self.head(at)? else { return Ok(None) };
        Ok(head.entry(self.bytes(at, head.len())?))
    }

    fn head(&mut self, at: u32) -> Result<Option<LogEntryHead>, StoreError> {
        let salt = self.name.salt;
        Ok(LogEntryHead::decode(self.bytes(at, LOG_ENTRY_HEAD_BYTES)?, salt, at))
    }

    /// Returns `len` bytes from an offset on, or fewer at the end of the file.
    pub fn bytes(&mut self, at: u32, len: usize) -> Result<&[u8], StoreError> {
        let left = self.size.saturating_sub(at) as usize;
        let len = len.min(left);
        if at < self.window_start || (at - self.window_start) as usize + len > self.window.len() {
            let ahead = SEGMENT_SCAN_READ_BYTES.min(self.read_ahead_until.saturating_sub(at) as usize);
            self.fill(at, len.max(ahead).min(left)).map_err(self.disk.failed("read", &self.name.file()))?;
        }
        Ok(&self.window[(at - self.window_start) as usize..][..len])
    }

    fn fill(&mut self, at: u32, len: usize) -> io::Result<()> {
        (self.window, self.window_start) = (vec![0; len], at);
        self.file.read(at.into(), &mut self.window)
    }
}
