//! Reads the log at a start, and tells torn last batches from damage. It changes no file.

use std::hash::{BuildHasher, RandomState};
use std::ops::Range;

use super::entry::{LOG_ENTRY_HEAD_BYTES, LogEntryKind, read_u32_at};
use super::extent::CompleteLogExtent;
use super::scanner::{LogSegmentScanner, SegmentItem};
use super::{LogSegment, SegmentLog};
use crate::store::StoreError;
use crate::store::disk::DataDirIo;
use crate::store::names::{LOG_EXTENT_FILE, LogSegmentName};

/// The bytes that a disk writes completely or not at all.
const DISK_SECTOR_BYTES: u32 = 512;
const LOG_DAMAGE_CONSEQUENCE_TEXT: &str = "the changes there are lost, and their keys may have older values";

impl SegmentLog {
    /// Reads all segments, and notes their damage.
    pub fn read(disk: DataDirIo) -> Result<SegmentLog, StoreError> {
        let extent = CompleteLogExtent::read(&disk)?;
        let mut names: Vec<_> = disk.names()?.iter().filter_map(|name| LogSegmentName::parse(name)).collect();
        names.sort_by_key(|name| name.number);
        let mut log = SegmentLog::empty(disk);
        if extent.is_none() {
            let what =
                "the file is missing or unreadable, so a loss at either end of the log would not be noticed";
            log.damage.push(log.disk.damage(LOG_EXTENT_FILE, 0, what));
        }
        let lowest = names.first().map_or(1, |name| name.number);
        let extent = extent.unwrap_or(CompleteLogExtent { first: lowest, last: lowest, end: 0 });
        log.obsolete = names.extract_if(.., |name| name.number < extent.first).collect();
        let last = names.last().map_or(0, |name| name.number).max(extent.last);
        let mut expected = extent.first;
        for name in names {
            log.note_missing(expected..name.number);
            let known_end = if name.number == extent.last { extent.end } else { 0 };
            log.replay(name, (name.number == last).then_some(known_end))?;
            expected = name.number + 1;
        }
        if expected <= last {
            log.note_missing(expected..last + 1);
            log.begin_segment(last + 1);
        }
        Ok(log)
    }

    /// Adds an empty segment. Its file is created with the next write.
    pub(super) fn begin_segment(&mut self, number: u32) {
        let name = LogSegmentName { number, salt: RandomState::new().hash_one(number) as u32 };
        let before = std::mem::replace(&mut self.newest, LogSegment::new(name));
        self.older.extend((before.name.number != 0).then_some(before));
        self.tail = None;
    }

    fn note_missing(&mut self, numbers: Range<u32>) {
        if !numbers.is_empty() {
            let what = format!(
                "segments of the log are missing ({} from this one on); {LOG_DAMAGE_CONSEQUENCE_TEXT}",
                numbers.len()
            );
            self.damage.push(self.disk.damage(&format!("state-{:08}-*.log", numbers.start), 0, what));
            self.damaged_until = numbers.end;
        }
    }

    /// Applies the entries of a segment. `known_end` is given for the newest segment, which is not closed.
    fn replay(&mut self, name: LogSegmentName, known_end: Option<u32>) -> Result<(), StoreError> {
        let (disk, file) = (self.disk.clone(), name.file());
        let mut scanner = LogSegmentScanner::open(&disk, name)?;
        let len = match known_end {
            Some(known_end) => find_last_complete_batch_end(&mut scanner, known_end, &disk, &file)?,
            None => scanner.size,
        };
        let (mut is_closed, mut damage) = (false, Vec::new());
        scanner.scan(0..len, |found| match found {
            SegmentItem::Entry(offset, entry) => {
                is_closed = entry.kind == LogEntryKind::Close;
                self.index.apply(name.number, offset, entry);
                if entry.value.is_none() {
                    let what = match entry.kind {
                        LogEntryKind::Put => {
                            format!("a value in the table \"{}\" is lost", entry.table.escape_ascii())
                        }
                        _ => "the end of a batch is unreadable; nothing is lost".to_owned(),
                    };
                    damage.push((offset, what));
                }
            }
            SegmentItem::Unreadable(range) => {
                // These bytes may have closed the segment.
                is_closed = true;
                damage.push((
                    range.start,
                    format!("{} bytes are unreadable; {LOG_DAMAGE_CONSEQUENCE_TEXT}", range.len()),
                ));
            }
        })?;
        if scanner.size < len || (known_end.is_none() && !is_closed) {
            damage.push((scanner.size, format!("the file is cut off; {LOG_DAMAGE_CONSEQUENCE_TEXT}")));
        }
        self.begin_segment(name.number);
        self.newest = LogSegment { name, len, is_damaged: !damage.is_empty() };
        if self.newest.is_damaged {
            self.damaged_until = name.number + 1;
        }
        self.damage.extend(damage.into_iter().map(|(offset, what)| disk.damage(&file, offset.into(), what)));
        Ok(())
    }
}

/// Returns the end of the last batch that was completed, like all before it. Only batches that were not synced can be
/// torn.
fn find_last_complete_batch_end(
    scanner: &mut LogSegmentScanner<'_>,
    known_end: u32,
    disk: &DataDirIo,
    file: &str,
) -> Result<u32, StoreError> {
    let (mut synced, mut ends, mut faults, mut last_entry) = (known_end, Vec::new(), Vec::new(), 0);
    scanner.scan(known_end..u32::MAX, |found| match found {
        SegmentItem::Entry(offset, entry) => {
            last_entry = offset + entry.len;
            match entry.value {
                Some(value) if entry.kind == LogEntryKind::Commit && value.len() == 4 => {
                    synced = synced.max(read_u32_at(value, 0).min(offset));
                    ends.push(last_entry);
                }
                Some(_) => {}
                None => faults.push(offset),
            }
        }
        SegmentItem::Unreadable(range) => faults.push(range.end - 1),
    })?;
    let fault = faults.into_iter().find(|fault| *fault >= synced).unwrap_or(u32::MAX);
    let whole = ends.iter().copied().filter(|end| *end <= fault).fold(synced, u32::max);
    let last = ends.last().map_or(whole, |last| whole.max(*last));
    let end = if whole < last && !has_unwritten_sector(scanner, whole..last)? { last } else { whole };
    if end < last_entry {
        tracing::info!(path = %disk.path(file).display(), offset = end, "a write that was not completed is left out");
    }
    Ok(end)
}

/// Returns whether batches look torn. They were written over zeros, which a sector that the disk did not get still has.
fn has_unwritten_sector(scanner: &mut LogSegmentScanner<'_>, batch: Range<u32>) -> Result<bool, StoreError> {
    let mut at = batch.start;
    if scanner.bytes(at, LOG_ENTRY_HEAD_BYTES)?.iter().all(|byte| *byte == 0) {
        return Ok(true);
    }
    while at < batch.end {
        let next = (at - at % DISK_SECTOR_BYTES).saturating_add(DISK_SECTOR_BYTES).min(batch.end);
        if scanner.bytes(at, (next - at) as usize)?.iter().all(|byte| *byte == 0) {
            return Ok(true);
        }
        at = next;
    }
    Ok(false)
}
