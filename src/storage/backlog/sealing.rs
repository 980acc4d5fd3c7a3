//! Seals a backlog's in-memory entries: their bodies go into a block, and a run with their metadata takes their place.

use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{BLOCK_MESSAGES_MAX, Message, PortableMessage};
use serde::Serialize;

use super::packed::PACKED_BACKLOG_ENTRIES_MAX;
use super::run::MessageRunTimes;
use super::{Backlog, BacklogEntry, BlockRef, BlockStore, MessageRun, MessageStub};

/// A backlog reuses another backlog's block only if its messages make up at least 1/`BLOCK_REUSE_SHARE_DIVISOR` of the block.
/// Otherwise a few old messages would keep many blocks alive.
const BLOCK_REUSE_SHARE_DIVISOR: usize = 4;

/// The bytes after which a [`SharedBlockBuilder`] is full. One message may keep all of it on the disk.
const SHARED_BLOCK_FULL_BYTES: usize = 16 << 10;

/// Collects the message bodies of several short backlogs into one block. The backlogs refer to that block when they
/// move their messages out of memory next.
pub struct SharedBlockBuilder<'a> {
    blocks: &'a BlockStore,
    messages: Vec<Arc<Message>>,
    bytes: usize,
}

impl<'a> SharedBlockBuilder<'a> {
    /// Creates a builder whose blocks go to this store.
    pub fn new(blocks: &'a BlockStore) -> SharedBlockBuilder<'a> {
        SharedBlockBuilder { blocks, messages: Vec::new(), bytes: 0 }
    }

    /// Adds the bodies of a backlog's entries, unless these are worth a block of their own.
    pub fn add<T: BacklogEntry>(&mut self, entries: &[T]) {
        let messages = || entries.iter().filter_map(T::message_for_block);
        if messages().map(|it| body_bytes(it)).sum::<usize>() * BLOCK_REUSE_SHARE_DIVISOR
            >= shared_block_full_bytes(self.blocks)
        {
            return;
        }
        for message in messages() {
            let block = message.in_block.get().and_then(|(name, _)| self.blocks.find(name, true));
            let is_written = block.is_some_and(|block| is_small_enough_to_share(&block, self.blocks));
            if !is_written && !self.messages.iter().any(|other| Arc::ptr_eq(other, message)) {
                self.bytes += body_bytes(message);
                self.messages.push(message.clone());
            }
        }
    }

    /// Returns whether the block is too large to take the messages of another backlog.
    pub fn is_full(&self) -> bool {
        self.bytes >= shared_block_full_bytes(self.blocks)
    }

    /// Creates the block. Keep the returned reference until the backlogs refer to the block themselves, by `seal`.
    pub fn finish(self, clocks: InstantWallConverter) -> Option<BlockRef> {
        let bodies: Vec<_> =
            self.messages.iter().map(|it| Some(PortableMessage::borrowed(it, clocks.now))).collect();
        let block = create_block(&bodies, self.blocks, true, clocks)?;
        self.messages.iter().zip(0..).for_each(|(message, index)| message.in_block.set(block.name(), index));
        Some(block)
    }
}

fn shared_block_full_bytes(blocks: &BlockStore) -> usize {
    SHARED_BLOCK_FULL_BYTES.min(blocks.budget().bytes_per_message_run() / 2)
}

/// Returns whether a short backlog may refer to a block for a single message.
fn is_small_enough_to_share(block: &BlockRef, blocks: &BlockStore) -> bool {
    block.size() <= 2 * shared_block_full_bytes(blocks)
}

/// Estimates the bytes that a message takes in a block, including its publish identifier and flags.
fn body_bytes(message: &Message) -> usize {
    message.size() - size_of::<Message>() + 24
}

fn create_block(
    bodies: &[Option<impl Serialize>],
    blocks: &BlockStore,
    is_shared: bool,
    clocks: InstantWallConverter,
) -> Option<BlockRef> {
    let encode = || postcard::to_vec(&(clocks.wall_ms, bodies)).expect("bodies can be encoded");
    (!bodies.is_empty()).then(|| blocks.create(encode().into_boxed_slice().into(), is_shared))
}

impl<T: BacklogEntry> Backlog<T> {
    /// Returns whether it is worth moving entries into a block: `run_bytes` are new, and in memory beyond `window`
    /// bytes.
    #[inline]
    pub fn has_run_to_seal(&self, window: usize, run_bytes: usize) -> bool {
        self.fresh_bytes >= run_bytes && self.loose_bytes >= window + run_bytes
    }

    /// Moves in-memory entries into blocks, except the `window` bytes that a receiver at message `from` takes next. All
    /// entries must have numbers. `is_shared` says whether other nodes may get the backlog. Returns the moved entries.
    pub fn seal(
        &mut self,
        (from, window): (u64, usize),
        blocks: &BlockStore,
        is_shared: bool,
        clocks: InstantWallConverter,
    ) -> Vec<T> {
        self.fresh_bytes = 0;
        let (mut left, mut sealed) = (window, Vec::new());
        for entry in std::mem::take(&mut self.loose) {
            let is_next = entry.number() >= from && left > 0;
            left = if is_next { left.saturating_sub(entry.size()) } else { left };
            let number = entry.number();
            let is_within_run = || self.run_from(number).is_some_and(|run| run.first() < number);
            match is_next || entry.is_loaded() || entry.message_for_block().is_none() || is_within_run() {
                true => self.loose.push_back(entry),
                false => sealed.push(entry),
            }
        }
        self.loose_bytes -= sealed.iter().map(T::size).sum::<usize>();
        self.release_freed_budget();
        let (mut rest, run_bytes) = (&sealed[..], blocks.budget().bytes_per_message_run());
        while let Some(first) = rest.first() {
            let (end, mut bytes) = (self.run_from(first.number()).map_or(u64::MAX, MessageRun::first), 0);
            let fits = |entry: &&T| {
                let fits = bytes < 2 * run_bytes && entry.number() < end;
                bytes += entry.size();
                fits
            };
            let chunk;
            (chunk, rest) =
                rest.split_at(rest.iter().take(BLOCK_MESSAGES_MAX).take_while(fits).count().max(1));
            self.push_stubs(store_bodies_in_blocks(chunk, blocks, is_shared, clocks));
        }
        sealed
    }
}

/// Returns the metadata (stubs) that replaces these entries. Bodies that are in no suitable block yet go into a new
/// block.
fn store_bodies_in_blocks<'a, T: BacklogEntry>(
    entries: &'a [T],
    blocks: &BlockStore,
    is_shared: bool,
    clocks: InstantWallConverter,
) -> Vec<MessageStub> {
    let messages = || entries.iter().filter_map(|entry| Some((entry, &**entry.message_for_block()?)));
    let mut used: BTreeMap<u64, usize> = BTreeMap::new();
    for (_, message) in messages() {
        let size = body_bytes(message);
        message.in_block.get().into_iter().for_each(|(name, _)| *used.entry(name).or_default() += size);
    }
    let is_worth_it = |(name, bytes): (u64, usize)| {
        let block = blocks.find(name, is_shared)?;
        let is_short =
            entries.len() <= PACKED_BACKLOG_ENTRIES_MAX && is_small_enough_to_share(&block, blocks);
        (is_short || bytes * BLOCK_REUSE_SHARE_DIVISOR >= block.size()).then_some((name, block))
    };
    let known: BTreeMap<u64, BlockRef> = used.into_iter().filter_map(is_worth_it).collect();
    let (mut bodies, mut taken) = (Vec::new(), HashSet::new());
    let place = |(_, message): (&T, &'a Message)| {
        // A message that occurs twice is stored twice, because loading consumes each stored body only once.
        let found =
            message.in_block.get().filter(|place| known.contains_key(&place.0) && taken.insert(*place));
        found.map(|(name, index)| (known.get(&name), index)).unwrap_or_else(|| {
            bodies.push(Some(PortableMessage::borrowed(message, clocks.now)));
            (None, bodies.len() as u32 - 1)
        })
    };
    let places: Vec<_> = messages().map(place).collect();
    let new = create_block(&bodies, blocks, is_shared, clocks);
    let stub = |((entry, message), (block, index)): ((&T, &Message), (Option<&BlockRef>, u32))| {
        let block = block.or(new.as_ref())?.clone();
        message.in_block.set(block.name(), index);
        let (publish, how, since) = entry.describe();
        let since_ms = clocks.to_past_wall_ms(since.unwrap_or(clocks.now));
        let expired_ms = message.expires_at.map(|at| clocks.to_future_wall_ms(at));
        let times = MessageRunTimes { oldest_ms: since_ms, newest_ms: since_ms, expired_ms };
        let size = u32::try_from(entry.size()).unwrap_or(u32::MAX);
        Some(MessageStub {
            number: entry.number(),
            publish,
            how,
            is_doubtful: false,
            times,
            block,
            index,
            size,
        })
    };
    messages().zip(places).filter_map(stub).collect()
}
