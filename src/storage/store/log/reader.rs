//! Reads a table in the order of its keys. It holds all keys of the table in memory, and a part of the values.

use std::ops::Range;

use super::SegmentLog;
use super::index::EntryPosition;
use super::scanner::LogSegmentScanner;
use crate::store::StoreError;

/// The bytes of entries whose values are held at once. They are read in the order of the log.
const LOG_READ_CHUNK_BYTES: u64 = 32 << 20;
/// The most bytes between two entries that are read with one call.
const COALESCED_READ_GAP_MAX: u32 = 8 << 10;

impl SegmentLog {
    /// Calls `visit` with each key of a table and its value, in the order of the keys.
    pub fn for_each(&mut self, table: &[u8], mut visit: impl FnMut(&[u8], &[u8])) -> Result<(), StoreError> {
        let positions = self.index.positions(table);
        let (mut keys, mut rows) = (Vec::new(), Vec::with_capacity(positions.len()));
        self.read_entries(&positions, |at, key, _| {
            rows.push((append_and_get_range(&mut keys, key), positions[at]))
        })?;
        rows.sort_by(|a, b| keys[a.0.clone()].cmp(&keys[b.0.clone()]));
        let mut rows = &rows[..];
        while !rows.is_empty() {
            let mut bytes = 0;
            let fits = |row: &&(Range<usize>, EntryPosition)| {
                bytes += u64::from(row.1.len);
                bytes <= LOG_READ_CHUNK_BYTES
            };
            let (part, rest) = rows.split_at(rows.iter().take_while(fits).count().max(1));
            let mut order: Vec<usize> = (0..part.len()).collect();
            order.sort_unstable_by_key(|row| part[*row].1);
            let positions: Vec<_> = order.iter().map(|row| part[*row].1).collect();
            let (mut values, mut ranges) = (Vec::new(), vec![None; part.len()]);
            self.read_entries(&positions, |at, _, value| {
                ranges[order[at]] = Some(append_and_get_range(&mut values, value))
            })?;
            for ((key, _), range) in part.iter().zip(ranges) {
                range.into_iter().for_each(|range| visit(&keys[key.clone()], &values[range]));
            }
            rows = rest;
        }
        Ok(())
    }

    /// Calls `visit` with the index in `positions`, the key and the value of each entry. The positions are sorted.
    fn read_entries(
        &mut self,
        positions: &[EntryPosition],
        mut visit: impl FnMut(usize, &[u8], &[u8]),
    ) -> Result<(), StoreError> {
        let (disk, mut at) = (self.disk.clone(), 0);
        let names: Vec<_> = self.older.iter().chain([&self.newest]).map(|segment| segment.name).collect();
        for name in names {
            let count = positions[at..].partition_point(|position| position.segment == name.number);
            if count == 0 {
                continue;
            }
            let mut scanner = LogSegmentScanner::open(&disk, name)?;
            for run in positions[at..at + count]
                .chunk_by(|a, b| b.offset - (a.offset + a.len) <= COALESCED_READ_GAP_MAX)
            {
                scanner.read_ahead_until = run.last().map_or(0, |last| last.offset + last.len);
                for position in run {
                    match scanner.entry(position.offset)?.and_then(|entry| Some((entry.key, entry.value?))) {
                        Some((key, value)) => visit(at, key, value),
                        None => self.note_damage(name.number, position.offset),
                    }
                    at += 1;
                }
            }
        }
        Ok(())
    }
}

/// Appends bytes to a buffer, and returns where they are.
fn append_and_get_range(buffer: &mut Vec<u8>, bytes: &[u8]) -> Range<usize> {
    buffer.extend_from_slice(bytes);
    buffer.len() - bytes.len()..buffer.len()
}
