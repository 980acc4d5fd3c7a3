//! The runs of a copy.
//!
//! A keeper has all runs of a copy, but may decline their blocks. A declined run refers to no block, so its blocks are
//! neither fetched nor kept. Its messages are then only on the copy's node.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::backlog::{BlockRef, Blocks, Run};
use crate::store::Key;

/// The runs of one copy. A key is the name of a backlog, followed by the number of the run's first message.
#[derive(Debug)]
pub struct CopiedRuns {
    blocks: Arc<Blocks>,
    accepted: BTreeMap<Key, Run>,
    declined: BTreeMap<Key, Run>,
    /// The blocks of accepted runs that were missing at some time.
    missing: Vec<u64>,
}

/// Returns the name of the backlog in the key of a run.
pub fn backlog_of(key: &[u8]) -> &[u8] {
    &key[..key.len().saturating_sub(size_of::<u64>())]
}

impl CopiedRuns {
    pub fn new(blocks: Arc<Blocks>) -> CopiedRuns {
        CopiedRuns { blocks, accepted: BTreeMap::new(), declined: BTreeMap::new(), missing: Vec::new() }
    }

    /// Gives a key an encoded run, which is accepted, or removes the key.
    pub fn set(&mut self, key: Key, value: Option<&[u8]>) {
        self.declined.remove(&key);
        let _kept_meanwhile = self.accepted.remove(&key);
        if let Some(run) = value.and_then(|value| postcard::from_bytes(value).ok()) {
            self.accept(key, &run);
        }
    }

    fn accept(&mut self, key: Key, run: &Run) {
        let Some(run) = run.link(&self.blocks) else { return };
        self.missing
            .extend(run.blocks().iter().map(BlockRef::name).filter(|name| self.blocks.is_missing(*name)));
        self.accepted.insert(key, run);
    }

    /// Declines the blocks of a run.
    pub fn decline(&mut self, key: &[u8]) {
        self.declined.extend(self.accepted.remove_entry(key).map(|(key, run)| (key, run.unlinked())));
    }

    /// Accepts declined runs as long as their blocks fit into `room` bytes. Returns the room that is left.
    pub fn accept_within(&mut self, mut room: usize) -> usize {
        while let Some(next) = self.declined.last_entry().filter(|next| next.get().block_bytes() <= room) {
            let (key, run) = next.remove_entry();
            room -= run.block_bytes();
            self.accept(key, &run);
        }
        room
    }

    /// Returns whether a block of an accepted run has still to come.
    pub fn lacks_blocks(&mut self) -> bool {
        while self.missing.pop_if(|name| !self.blocks.is_missing(*name)).is_some() {}
        !self.missing.is_empty()
    }

    /// Returns the blocks of the accepted runs.
    pub fn blocks(&self) -> impl Iterator<Item = &BlockRef> {
        self.accepted.values().flat_map(Run::blocks)
    }

    /// Returns the keys of the accepted runs in order, each with about the bytes that are here only for that run.
    pub fn costs(&self) -> impl Iterator<Item = (&Key, usize)> {
        let cost = |run: &Run| {
            run.blocks().iter().filter(|it| self.blocks.has(it.name())).map(BlockRef::share).sum()
        };
        self.accepted.iter().map(move |(key, run)| (key, cost(run)))
    }

    /// Returns the declined runs in order.
    pub fn declined(&self) -> impl Iterator<Item = (&Key, &Run)> {
        self.declined.iter()
    }

    /// Returns the keys that begin with `prefix` in order, with their runs. The blocks of a declined run are fetched
    /// while the caller has it.
    pub fn linked(&self, prefix: &Key) -> Vec<(&Key, Run)> {
        let [accepted, declined] = [&self.accepted, &self.declined]
            .map(|runs| runs.range(prefix.clone()..).take_while(move |(key, _)| key.starts_with(prefix)));
        let declined = declined.filter_map(|(key, run)| Some((key, run.link(&self.blocks)?)));
        let mut all: Vec<_> = accepted.map(|(key, run)| (key, run.clone())).chain(declined).collect();
        all.sort_by_key(|(key, _)| *key);
        all
    }
}
