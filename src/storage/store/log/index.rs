//! The position of each key's value in the log.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};

use hashbrown::HashTable;

use super::entry::{LogEntry, LogEntryKind};

/// The position of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct EntryPosition {
    pub segment: u32,
    pub offset: u32,
    pub len: u32,
}

/// 96 bits of a keyed hash. They stand for a key, so that a key of any length takes a slot of 24 bytes.
type KeyDigest = [u32; 3];
type IndexSlots = HashTable<(KeyDigest, EntryPosition)>;

/// The live entries. Nothing that it returns depends on the order of its hash tables.
#[derive(Default)]
pub struct LogIndex {
    tables: BTreeMap<Box<[u8]>, IndexSlots>,
    hasher: RandomState,
    live_bytes: u64,
}

impl LogIndex {
    /// Notes an entry that is later than all before. A damaged value removes its key, so that no older value returns.
    pub fn apply(&mut self, segment: u32, offset: u32, entry: LogEntry<'_>) {
        if !matches!(entry.kind, LogEntryKind::Put | LogEntryKind::Remove) {
            return;
        }
        let digest = self.digest(entry.key);
        let slots = match self.tables.get_mut(entry.table) {
            Some(slots) => slots,
            None => self.tables.entry(entry.table.into()).or_default(),
        };
        let is_put = entry.kind == LogEntryKind::Put && entry.value.is_some();
        let position = EntryPosition { segment, offset, len: if is_put { entry.len } else { 0 } };
        let former = match slots.find_entry(hash(&digest), |slot| slot.0 == digest) {
            // A removal leaves a mark in the table, and marks make it grow.
            Ok(mut slot) if is_put => std::mem::replace(&mut slot.get_mut().1, position).len,
            Ok(slot) => slot.remove().0.1.len,
            Err(_) if is_put => {
                slots.insert_unique(hash(&digest), (digest, position), |slot| hash(&slot.0));
                0
            }
            Err(_) => 0,
        };
        self.live_bytes = self.live_bytes + u64::from(position.len) - u64::from(former);
        if slots.num_buckets() > 1024 + 4 * slots.len() {
            slots.shrink_to(slots.len() * 3 / 2, |slot| hash(&slot.0));
        }
    }

    pub fn get(&self, table: &[u8], key: &[u8]) -> Option<EntryPosition> {
        let digest = self.digest(key);
        self.tables.get(table)?.find(hash(&digest), |slot| slot.0 == digest).map(|slot| slot.1)
    }

    /// Returns the positions of a table's entries, sorted.
    pub fn positions(&self, table: &[u8]) -> Vec<EntryPosition> {
        let mut positions: Vec<_> = self.tables.get(table).into_iter().flatten().map(|slot| slot.1).collect();
        positions.sort_unstable();
        positions
    }

    /// Forgets the entries in a segment.
    pub fn forget_segment(&mut self, segment: u32) {
        for slots in self.tables.values_mut() {
            let forgotten = slots.extract_if(|slot| slot.1.segment == segment);
            self.live_bytes -= forgotten.map(|slot| u64::from(slot.1.len)).sum::<u64>();
        }
    }

    /// Returns the number of keys.
    pub fn keys(&self) -> u64 {
        self.tables.values().map(|slots| slots.len() as u64).sum()
    }

    /// Returns the length of all live entries.
    pub fn live_bytes(&self) -> u64 {
        self.live_bytes
    }

    fn digest(&self, key: &[u8]) -> KeyDigest {
        let [low, high] = [0u8, 1].map(|half| self.hasher.hash_one((half, key)));
        [low as u32, (low >> 32) as u32, high as u32]
    }
}

fn hash(digest: &KeyDigest) -> u64 {
    u64::from(digest[0]) | u64::from(digest[1]) << 32
}
