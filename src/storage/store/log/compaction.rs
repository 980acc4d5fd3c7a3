//! Gives the space of dead entries back: copies the live entries of the oldest segment forward, and removes it.

use super::entry::{LogBatch, LogEntryKind};
use super::scanner::{LogSegmentScanner, SegmentItem};
use super::{LOG_SEGMENT_BYTES, LogSegment, SegmentLog};
use crate::store::StoreError;
use crate::store::disk::FsyncMode;
use crate::store::engine::FreeDiskSpaceLevel;
use crate::store::names::DAMAGED_FILE_SUFFIX;

impl SegmentLog {
    /// Returns whether compaction is worth its writes.
    pub fn wants_compaction(&self, room: FreeDiskSpaceLevel) -> bool {
        let live = self.index.live_bytes();
        let tolerated = match room {
            FreeDiskSpaceLevel::Plenty => live + (2 << 20),
            FreeDiskSpaceLevel::Scarce => (live / 8).clamp(128 << 10, 512 << 10),
        };
        self.has_damaged_segments() || self.size() > live + tolerated
    }

    /// Returns whether a start would find damage that is known already.
    pub fn has_damaged_segments(&self) -> bool {
        self.oldest().name.number < self.damaged_until
    }

    /// Compacts about 1 MiB of the oldest segment. Returns the bytes that it has read.
    pub fn compact(&mut self) -> Result<u64, StoreError> {
        if self.older.is_empty() {
            self.close_segment()?;
        }
        let (LogSegment { name, len, .. }, from) = (self.oldest(), self.copied_until);
        let until = len.min(from.saturating_add(LOG_SEGMENT_BYTES as u32));
        let (mut batch, mut first_fault) = (LogBatch::default(), None);
        let reached = if self.disk.files().has(&name.file()).unwrap_or(true) {
            LogSegmentScanner::open(&self.disk, name)?.scan(from..until, |found| match found {
                SegmentItem::Entry(offset, entry) => {
                    let live = self.index.get(entry.table, entry.key).map(|live| (live.segment, live.offset));
                    match entry.value {
                        Some(value) if live == Some((name.number, offset)) => {
                            batch.push(LogEntryKind::Put, entry.table, entry.key, value);
                        }
                        Some(_) => {}
                        None => first_fault = first_fault.or(Some(offset)),
                    }
                }
                SegmentItem::Unreadable(range) => first_fault = first_fault.or(Some(range.start)),
            })?
        } else {
            from
        };
        if let Some(offset) = first_fault.or((reached < until).then_some(reached)) {
            self.note_damage(name.number, offset);
        }
        self.append(batch, FsyncMode::Yes)?;
        self.copied_until = reached.max(until);
        if self.copied_until >= len {
            self.remove_oldest()?;
        }
        Ok(u64::from(until - from.min(until)))
    }

    /// Notes damage that has happened since the start.
    pub(super) fn note_damage(&mut self, number: u32, offset: u32) {
        let mut segments = self.older.iter_mut().chain([&mut self.newest]);
        if let Some(segment) = segments.find(|segment| segment.name.number == number && !segment.is_damaged) {
            segment.is_damaged = true;
            self.damaged_until = self.damaged_until.max(number + 1);
            let what = "entries have become unreadable, and the next start will not have them";
            let damage = self.disk.damage(&segment.name.file(), offset.into(), what);
            tracing::error!(%damage, "the node's state is damaged: check the disk");
            self.damage.push(damage);
        }
    }

    fn remove_oldest(&mut self) -> Result<(), StoreError> {
        let Some(oldest) = self.older.pop_front() else { return Ok(()) };
        if let Err(error) = self.sync_extent() {
            self.older.push_front(oldest);
            return Err(error);
        }
        self.copied_until = 0;
        if oldest.is_damaged {
            self.index.forget_segment(oldest.name.number);
            return self.disk.set_aside(&oldest.name.file(), DAMAGED_FILE_SUFFIX);
        }
        self.obsolete.push(oldest.name);
        self.remove_obsolete()
    }

    /// Removes the files of segments that were compacted. The extent must be on disk.
    pub fn remove_obsolete(&mut self) -> Result<(), StoreError> {
        while let Some(name) = self.obsolete.last() {
            self.disk.remove(&name.file())?;
            self.obsolete.pop();
        }
        Ok(())
    }
}
