//! Tracks the blocks (message bodies) that a replica's runs (paged-out ranges of messages) refer to.
//!
//! A keeper has all runs of a replica, but may *decline* their blocks for lack of space. The blocks of a declined run
//! are neither fetched nor kept, so its messages are only on the replicated node.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;

use rumormq_storage::backlog::{BlockRef, BlockStore, MessageRun};
use rumormq_storage::store::StoreKey;

/// The blocks of message bodies that one replica refers to. The replica itself holds the encoded runs (paged-out ranges
/// of messages). The key of a run is the name of a backlog, followed by the number of the run's first message.
#[derive(Debug)]
pub struct ReplicaBodyBlocks {
    blocks: Arc<BlockStore>,
    /// The blocks of message bodies that this keeper keeps, by name, each with the number of runs that refer to it.
    accepted: BTreeMap<u64, (BlockRef, usize)>,
    declined: BTreeMap<StoreKey, MessageRun>,
    /// The names of the blocks that had to be fetched. Some may have arrived since.
    missing: Vec<u64>,
}

/// Returns the backlog's name from the key of a paged-out range of its messages, by cutting off the message number.
pub fn backlog_name_of_run_key(key: &[u8]) -> &[u8] {
    &key[..key.len().saturating_sub(size_of::<u64>())]
}

impl ReplicaBodyBlocks {
    pub fn new(blocks: Arc<BlockStore>) -> ReplicaBodyBlocks {
        ReplicaBodyBlocks {
            blocks,
            accepted: BTreeMap::new(),
            declined: BTreeMap::new(),
            missing: Vec::new(),
        }
    }

    /// Updates the block references when the encoded run under `key` changes from `former` to `new`. The blocks of a
    /// new run are always kept at first.
    pub fn replace(&mut self, key: &[u8], former: Option<&[u8]>, new: Option<&[u8]>) {
        new.and_then(|new| self.link(new)).inspect(|run| self.accept(run));
        if self.declined.remove(key).is_none() {
            former.and_then(|former| self.link(former)).inspect(|run| self.release(run));
        }
    }

    /// Decodes a run (a paged-out range of messages), and links it to its blocks. Blocks that this keeper has left out
    /// are fetched while the caller holds the run.
    pub fn link(&self, run: &[u8]) -> Option<MessageRun> {
        postcard::from_bytes::<MessageRun>(run).ok()?.link(&self.blocks)
    }

    fn accept(&mut self, run: &MessageRun) {
        for block in run.blocks() {
            self.missing.extend(Some(block.name()).filter(|name| self.blocks.is_missing(*name)));
            self.accepted.entry(block.name()).or_insert_with(|| (block.clone(), 0)).1 += 1;
        }
    }

    fn release(&mut self, run: &MessageRun) {
        for block in run.blocks() {
            let Entry::Occupied(mut counted) = self.accepted.entry(block.name()) else {
                panic!("the block of an accepted run is not counted")
            };
            debug_assert!(counted.get().1 > 0, "a block is kept although no run refers to it");
            counted.get_mut().1 -= 1;
            if counted.get().1 == 0 {
                counted.remove();
            }
        }
    }

    /// Stops keeping the message bodies of the encoded `run`, and remembers it under `key` so that they can be fetched
    /// later.
    pub fn decline(&mut self, key: &[u8], run: &[u8]) {
        if let Some(run) = self.decode_run_unless_evicted(key, run) {
            self.release(&run);
            self.declined.insert(key.into(), run.without_block_refs());
        }
    }

    fn decode_run_unless_evicted(&self, key: &[u8], run: &[u8]) -> Option<MessageRun> {
        if self.declined.contains_key(key) { None } else { self.link(run) }
    }

    /// Takes back runs whose message bodies were left out, as long as the bodies fit into `room` bytes. Returns the
    /// room that is left.
    pub fn readmit_evicted_runs(&mut self, mut room: usize) -> usize {
        while let Some(next) = self.declined.last_entry().filter(|next| next.get().block_bytes() <= room) {
            let run = next.remove();
            room -= run.block_bytes();
            run.link(&self.blocks).inspect(|run| self.accept(run));
        }
        room
    }

    /// Returns whether a block of message bodies that this keeper wants has not arrived yet.
    pub fn lacks_blocks(&mut self) -> bool {
        while self.missing.pop_if(|name| !self.blocks.is_missing(*name)).is_some() {}
        !self.missing.is_empty()
    }

    /// Returns the blocks of message bodies that this keeper keeps for the replica.
    pub fn blocks(&self) -> impl Iterator<Item = &BlockRef> {
        self.accepted.values().map(|(block, _)| block)
    }

    /// Estimates the bytes that the message bodies of the encoded `run` take on this node; a shared block counts in
    /// part. Returns `None` if the bodies are left out.
    pub fn cost(&self, key: &[u8], run: &[u8]) -> Option<usize> {
        let names: Vec<u64> =
            self.decode_run_unless_evicted(key, run)?.blocks().iter().map(BlockRef::name).collect();
        let here = names.iter().filter(|name| self.blocks.has(**name)).map(|name| &self.accepted[name]);
        Some(here.map(|(block, runs)| block.share() / runs).sum())
    }

    /// Returns the runs (paged-out ranges of messages) whose bodies this keeper has no room for, sorted by key.
    pub fn evicted_runs(&self) -> impl Iterator<Item = (&StoreKey, &MessageRun)> {
        self.declined.iter()
    }
}
