//! A compact form of a short backlog, for an offline client.

use std::sync::Arc;

use rumormq_machine::clock::InstantWallConverter;

use super::entries::BacklogCharge;
use super::{Backlog, BacklogEntry, BlockRef, BlockStore, MessageRun};

/// The most in-memory entries (and, below, runs) with which a backlog is packed into compact form. Each costs packing
/// time.
pub(super) const PACKED_BACKLOG_ENTRIES_MAX: usize = 64;
const PACKED_BACKLOG_RUNS_MAX: usize = 32;

/// A short backlog in compact, encoded form, for an offline client. It can only be appended to.
#[derive(Debug)]
pub struct PackedBacklog<T> {
    loose: Vec<T>,
    runs: Box<[u8]>,
    /// References that keep the blocks of message bodies alive, in the order in which the encoded `runs` use them.
    links: Box<[BlockRef]>,
    len: usize,
    bytes: usize,
    expires_ms: u64,
    charge: BacklogCharge,
}

impl<T: BacklogEntry> Backlog<T> {
    /// Returns whether the backlog can be put into compact form: it is short, and no stored message is loaded or
    /// requested.
    pub fn may_pack(&self) -> bool {
        self.loose.len() <= PACKED_BACKLOG_ENTRIES_MAX
            && self.runs().nth(PACKED_BACKLOG_RUNS_MAX).is_none()
            && self.is_unloaded()
    }
}

impl<T: BacklogEntry> PackedBacklog<T> {
    /// Packs a backlog for which [`Backlog::may_pack`] holds.
    pub fn new(mut backlog: Backlog<T>, blocks: &Arc<BlockStore>) -> PackedBacklog<T> {
        assert!(backlog.may_pack(), "a backlog in use is packed");
        let mut runs = Vec::with_capacity(256);
        for run in backlog.runs() {
            postcard::to_extend(run, &mut runs).expect("a run can be encoded");
        }
        let mut packed = PackedBacklog {
            loose: Vec::with_capacity(backlog.loose.len()),
            runs: runs.as_slice().into(),
            links: backlog.runs().flat_map(MessageRun::blocks).cloned().collect(),
            len: backlog.len() - backlog.loose.len(),
            bytes: backlog.bytes() - backlog.loose_bytes,
            expires_ms: backlog.runs().filter_map(|run| run.times().expired_ms).min().unwrap_or(u64::MAX),
            charge: BacklogCharge::new(blocks),
        };
        backlog.loose.drain(..).for_each(|entry| packed.push(entry, 1));
        packed
    }

    /// Returns the backlog, and apart from it the entries that have no number yet.
    pub fn unpack(mut self) -> (Backlog<T>, Vec<T>) {
        let (mut backlog, mut links) = (Backlog::new(), self.links.into_iter());
        decode_message_runs(&self.runs).for_each(|run| backlog.insert_run(run.with_block_refs(&mut links)));
        let new = self.loose.split_off(first_unnumbered(&self.loose));
        self.loose.into_iter().for_each(|entry| backlog.push(entry));
        backlog.charge = Some(self.charge);
        (backlog, new)
    }

    /// Returns whether a further entry leaves the backlog short, with less than `run_bytes` in memory.
    pub fn has_room(&self, entry: &T, run_bytes: usize) -> bool {
        self.loose.len() < PACKED_BACKLOG_ENTRIES_MAX && self.loose_bytes() + entry.size() < run_bytes
    }

    /// Appends an entry, and charges the budget only this backlog's share of a message that has `holders` holders so
    /// far. At the full size for each, one publish to a fleet would seem to exceed the budget, and move all backlogs
    /// into blocks at once.
    pub fn push(&mut self, entry: T, holders: usize) {
        if let Some(at) = entry.message_for_block().and_then(|message| message.expires_at) {
            self.expires_ms = self.expires_ms.min(InstantWallConverter::read().to_future_wall_ms(at));
        }
        (self.len, self.bytes) = (self.len + 1, self.bytes + entry.size());
        self.charge.set(self.loose_bytes() + (entry.size() / holders + size_of::<T>()).min(entry.size()));
        self.loose.reserve_exact(1);
        self.loose.push(entry);
    }

    /// Returns the entries that are in memory.
    pub fn loose(&self) -> &[T] {
        &self.loose
    }

    /// Returns whether a newly appended entry, which has no number yet, duplicates a publish that is earlier in the
    /// backlog.
    pub fn repeats_a_publish(&self) -> bool {
        let names = || self.loose.iter().map(|entry| entry.message_for_block()?.publish);
        let mut new = names()
            .enumerate()
            .skip(first_unnumbered(&self.loose))
            .filter_map(|(at, name)| Some((at, name?)));
        new.any(|(at, name)| {
            let has_it = |run: MessageRun| {
                run.publishes()
                    .any(|(_, origin, numbers)| origin == name.origin && numbers.contains(&name.number))
            };
            names().take(at).any(|earlier| earlier == Some(name))
                || decode_message_runs(&self.runs).any(has_it)
        })
    }

    /// Returns the entries that have no number yet.
    pub fn unnumbered_mut(&mut self) -> &mut [T] {
        let first = first_unnumbered(&self.loose);
        &mut self.loose[first..]
    }

    /// Returns the bytes that the in-memory entries count against the node's budget.
    pub fn loose_bytes(&self) -> usize {
        self.charge.bytes()
    }

    /// Returns the number of messages.
    pub fn count(&self) -> usize {
        self.len
    }

    /// Returns the memory that all messages would take if they were loaded, in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns when the first in-memory message, or whole stored group of messages, expires, in milliseconds since
    /// 1970.
    pub fn expires_ms(&self) -> u64 {
        self.expires_ms
    }

    /// Returns whether the backlog has expired messages, or messages in one of the `lost` blocks. `lost` must be
    /// sorted.
    pub fn needs_purge(&self, wall_ms: u64, lost: &[u64]) -> bool {
        self.expires_ms <= wall_ms || self.links.iter().any(|block| lost.binary_search(&block.name()).is_ok())
    }
}

fn first_unnumbered(loose: &[impl BacklogEntry]) -> usize {
    loose.partition_point(|entry| entry.number() < u64::MAX)
}

fn decode_message_runs(mut runs: &[u8]) -> impl Iterator<Item = MessageRun> {
    std::iter::from_fn(move || {
        (!runs.is_empty()).then(|| {
            let run;
            (run, runs) = postcard::take_from_bytes(runs).expect("a packed run can be decoded");
            run
        })
    })
}
