//! Changes that are written to a state file in one batch.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use bytes::Bytes;

use super::StoreKey;

/// A named group of keys in a state file. The name has at most 255 bytes, and does not begin with `#`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct StoreTable(pub &'static str);

/// Changes that reach the disk together or not at all. If a key changes several times, the last change counts.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct StoreChanges {
    /// The new values by key, so that neighbours are written together. `None` removes the key. No table is empty.
    tables: BTreeMap<StoreTable, TableChanges>,
    /// The new blocks by id. `None` removes the block.
    blocks: BTreeMap<u64, Option<Bytes>>,
}

type TableChanges = BTreeMap<StoreKey, Option<Vec<u8>>>;

impl StoreChanges {
    /// Gives the key a value.
    pub fn put(&mut self, table: StoreTable, key: &[u8], value: Vec<u8>) {
        self.set(table, key, Some(value));
    }

    /// Removes the key, if it is there.
    pub fn remove(&mut self, table: StoreTable, key: &[u8]) {
        self.set(table, key, None);
    }

    /// Gives the key a value, or removes it.
    pub fn set(&mut self, table: StoreTable, key: &[u8], value: Option<Vec<u8>>) {
        self.tables.entry(table).or_default().insert(key.into(), value);
    }

    /// Stores a block. It replaces a block with the same id, which mends a damaged one.
    pub fn put_block(&mut self, id: u64, bytes: Bytes) {
        self.blocks.insert(id, Some(bytes));
    }

    /// Removes the block, if it is there. Nothing may need the block any more: on a full volume it is removed even if
    /// the other changes cannot be written.
    pub fn remove_block(&mut self, id: u64) {
        self.blocks.insert(id, None);
    }

    /// Returns the ids of the blocks that are stored.
    pub fn added_block_ids(&self) -> impl Iterator<Item = u64> {
        self.block_changes().filter_map(|(id, bytes)| bytes.map(|_| id))
    }

    /// Returns the changes of blocks. `None` removes the block.
    pub(super) fn block_changes(&self) -> impl Iterator<Item = (u64, Option<&Bytes>)> {
        self.blocks.iter().map(|(id, bytes)| (*id, bytes.as_ref()))
    }

    /// Returns whether a table has changes.
    pub fn has(&self, table: StoreTable) -> bool {
        self.tables.contains_key(&table)
    }

    /// Adds later changes.
    pub fn append(&mut self, later: StoreChanges) {
        for (table, values) in later.tables {
            match self.tables.entry(table) {
                Entry::Vacant(free) => _ = free.insert(values),
                Entry::Occupied(earlier) => earlier.into_mut().extend(values),
            }
        }
        self.blocks.extend(later.blocks);
    }

    /// Returns whether there is nothing to write.
    pub fn is_empty(&self) -> bool {
        self.tables.is_empty() && self.blocks.is_empty()
    }

    /// Returns the changes of keys, table by table.
    pub fn iter(&self) -> impl Iterator<Item = (StoreTable, &[u8], Option<&[u8]>)> {
        self.tables
            .iter()
            .flat_map(|(table, values)| values.iter().map(|(key, value)| (*table, &**key, value.as_deref())))
    }
}
