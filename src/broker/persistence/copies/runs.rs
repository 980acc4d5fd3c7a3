//! The blocks of a copy's runs.
//!
//! A keeper has all runs of a copy, but may decline their blocks. A declined run refers to no block, so its blocks are
//! neither fetched nor kept. Its messages are then only on the copy's node.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;

use crate::backlog::{BlockRef, Blocks, Run};
use crate::store::Key;

/// The blocks of one copy, which has the runs themselves, encoded. The key of a run is the name of a backlog, followed by the
/// number of the run's first message.
#[derive(Debug)]
pub struct CopiedRuns {
    blocks: Arc<Blocks>,
    /// The blocks of the accepted runs by name, each with the number of these runs.
    accepted: BTreeMap<u64, (BlockRef, usize)>,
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

    /// Notes that a key has another run than `former`, which is accepted, or none.
    pub fn replace(&mut self, key: &[u8], former: Option<&[u8]>, new: Option<&[u8]>) {
        new.and_then(|new| self.link(new)).inspect(|run| self.accept(run));
        if self.declined.remove(key).is_none() {
            former.and_then(|former| self.link(former)).inspect(|run| self.release(run));
        }
    }

    /// Decodes a run. If it is declined, its blocks are fetched while the caller has it.
    pub fn link(&self, run: &[u8]) -> Option<Run> {
        postcard::from_bytes::<Run>(run).ok()?.link(&self.blocks)
    }

    fn accept(&mut self, run: &Run) {
        for block in run.blocks() {
            self.missing.extend(Some(block.name()).filter(|name| self.blocks.is_missing(*name)));
            self.accepted.entry(block.name()).or_insert_with(|| (block.clone(), 0)).1 += 1;
        }
    }

    fn release(&mut self, run: &Run) {
        for block in run.blocks() {
            let Entry::Occupied(mut counted) = self.accepted.entry(block.name()) else {
                panic!("the block of an accepted run is not counted")
            };
            counted.get_mut().1 -= 1;
            if counted.get().1 == 0 {
                counted.remove();
            }
        }
    }

    /// Declines the blocks of the run that a key has.
    pub fn decline(&mut self, key: &[u8], run: &[u8]) {
        if let Some(run) = self.if_accepted(key, run) {
            self.release(&run);
            self.declined.insert(key.into(), run.unlinked());
        }
    }

    fn if_accepted(&self, key: &[u8], run: &[u8]) -> Option<Run> {
        if self.declined.contains_key(key) { None } else { self.link(run) }
    }

    /// Accepts declined runs as long as their blocks fit into `room` bytes. Returns the room that is left.
    pub fn accept_within(&mut self, mut room: usize) -> usize {
        while let Some(next) = self.declined.last_entry().filter(|next| next.get().block_bytes() <= room) {
            let run = next.remove();
            room -= run.block_bytes();
            run.link(&self.blocks).inspect(|run| self.accept(run));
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
        self.accepted.values().map(|(block, _)| block)
    }

    /// Returns about the bytes that are here only for the run that a key has, unless it is declined.
    pub fn cost(&self, key: &[u8], run: &[u8]) -> Option<usize> {
        let names: Vec<u64> = self.if_accepted(key, run)?.blocks().iter().map(BlockRef::name).collect();
        let here = names.iter().filter(|name| self.blocks.has(**name)).map(|name| &self.accepted[name]);
        Some(here.map(|(block, runs)| block.share() / runs).sum())
    }

    /// Returns the declined runs in order.
    pub fn declined(&self) -> impl Iterator<Item = (&Key, &Run)> {
        self.declined.iter()
    }
}
