//! One backlog, in the order of its message numbers. *Loose* entries are in memory. A *run* lists a group of messages
//! whose bodies are in blocks, and is *loaded* when a receiver needs them.

use std::collections::{VecDeque, vec_deque};
use std::iter::Peekable;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{Message, PublishId};

use super::{BlockRef, BlockStore, EncodedDelivery, MessageRun, MessageStub};

/// A message as one kind of backlog has it in memory.
pub trait BacklogEntry: Sized {
    /// An empty backlog with room for more entries than this releases its memory.
    const IDLE_CAPACITY: usize;

    /// Returns the entry's sequence number in the backlog. The newest entries may have none yet, and return `u64::MAX`.
    fn number(&self) -> u64;

    /// Returns the memory that the entry takes, in bytes.
    fn size(&self) -> usize;

    /// Returns whether the entry was loaded back into memory from a block.
    fn is_loaded(&self) -> bool;

    /// Returns whether the entry overtakes others.
    fn is_urgent(&self) -> bool {
        false
    }

    /// Returns the message if it may be moved into a block, or `None` if the entry has to stay in memory.
    fn message_for_block(&self) -> Option<&Arc<Message>>;

    /// Returns the entry's metadata: the identifier of the publish, the encoded delivery options, and when it was
    /// queued.
    fn describe(&self) -> (Option<PublishId>, EncodedDelivery, Option<Instant>);

    /// Rebuilds an entry from its metadata (`stub`) and the message read from a block. Returns `None` if the stub is
    /// malformed.
    fn load(stub: &MessageStub, message: Message, clocks: InstantWallConverter) -> Option<Self>;
}

/// A message of a backlog, in memory or not.
#[derive(Debug)]
pub enum BacklogItem<T> {
    /// A message that is held in memory.
    Loose(T),
    /// The metadata of a message whose body is in a block.
    Stub(MessageStub),
}

/// A queue of numbered messages. Some are in memory, and the rest are in runs: groups whose bodies are in blocks. A run
/// that was loaded into memory stays listed until all its messages are removed.
#[derive(Debug)]
pub struct Backlog<T> {
    pub(super) loose: VecDeque<T>,
    pub(super) loose_bytes: usize,
    /// The bytes that were appended since entries were last moved into blocks.
    pub(super) fresh_bytes: usize,
    slots: VecDeque<MessageRunSlot>,
    /// The count and the bytes of the messages that are only in blocks, and not loaded into memory.
    unloaded: (usize, usize),
    /// Messages with lower numbers were already removed, even if a loaded run (a stored group of messages) still lists
    /// them.
    floor: u64,
    /// No urgent message has a higher number.
    pub(super) last_urgent: u64,
    revision: u64,
    was_refunded: bool,
    pub(super) charge: Option<BacklogCharge>,
}

#[derive(Debug)]
struct MessageRunSlot {
    run: MessageRun,
    state: RunLoadState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RunLoadState {
    Unloaded,
    Requested,
    Loaded,
}

/// The bytes of one backlog's in-memory entries that count against the node's budget. Dropping it releases them.
#[derive(Debug)]
pub(super) struct BacklogCharge(Arc<BlockStore>, usize);

impl BacklogCharge {
    pub fn new(blocks: &Arc<BlockStore>) -> BacklogCharge {
        BacklogCharge(blocks.clone(), 0)
    }

    pub fn bytes(&self) -> usize {
        self.1
    }

    #[inline]
    pub fn set(&mut self, bytes: usize) {
        if self.1 != bytes {
            // If the backlog has shrunk, the wrapping addition subtracts the difference.
            self.0.loose.fetch_add(bytes.wrapping_sub(self.1), Ordering::Relaxed);
            self.1 = bytes;
        }
    }
}

impl Drop for BacklogCharge {
    fn drop(&mut self) {
        self.0.loose.fetch_sub(self.1, Ordering::Relaxed);
    }
}

impl<T> Default for Backlog<T> {
    fn default() -> Backlog<T> {
        Backlog::new()
    }
}

impl<T> Backlog<T> {
    /// Creates an empty backlog.
    pub const fn new() -> Backlog<T> {
        Backlog {
            loose: VecDeque::new(),
            loose_bytes: 0,
            fresh_bytes: 0,
            slots: VecDeque::new(),
            unloaded: (0, 0),
            floor: 0,
            last_urgent: 0,
            revision: 0,
            was_refunded: false,
            charge: None,
        }
    }
}

impl<T: BacklogEntry> Backlog<T> {
    // Queries.

    /// Returns the number of messages.
    #[inline]
    pub fn len(&self) -> usize {
        self.loose.len() + self.unloaded.0
    }

    /// Returns whether there is no message.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the memory that all entries would take, in bytes.
    #[inline]
    pub fn bytes(&self) -> usize {
        self.loose_bytes + self.unloaded.1
    }

    /// Returns the bytes of the entries that are in memory.
    pub fn loose_bytes(&self) -> usize {
        self.loose_bytes
    }

    /// Returns the entries that are in memory, oldest first.
    #[inline]
    pub fn loose(&self) -> &VecDeque<T> {
        &self.loose
    }

    /// Returns the entries in memory from this index on. Their sizes and their order must not change.
    #[inline]
    pub fn in_memory_entries_mut(&mut self, from: usize) -> vec_deque::IterMut<'_, T> {
        self.loose.range_mut(from..)
    }

    /// Returns the index of the first entry in memory that has at least this number.
    #[inline]
    pub fn index_of(&self, number: u64) -> usize {
        // Message numbers usually have no gaps, so try the offset from the first entry before a binary search.
        let guess = number.saturating_sub(self.loose.front().map_or(number, T::number)) as usize;
        match self
            .loose
            .get(guess)
            .map_or(self.loose.back().is_none_or(|it| it.number() < number), |it| it.number() == number)
        {
            true => guess.min(self.loose.len()),
            false => self.loose.partition_point(|entry| entry.number() < number),
        }
    }

    /// Returns the entry with this number, if it is in memory.
    #[inline]
    pub fn entry(&self, number: u64) -> Option<&T> {
        self.loose.get(self.index_of(number)).filter(|entry| entry.number() == number)
    }

    /// Returns the entries in memory from this number on, up to the first message that has to be loaded from a block.
    #[inline]
    pub fn loaded_from(&self, number: u64) -> impl Iterator<Item = &T> {
        let end = if self.has_messages_in_blocks() {
            self.unloaded_from(number).next().map_or(u64::MAX, MessageRun::first)
        } else {
            u64::MAX
        };
        self.loose.range(self.index_of(number)..).take_while(move |entry| entry.number() < end)
    }

    /// Returns the sequence number of the backlog's first message from `number` on. For messages that are not loaded, the
    /// result is only a lower bound.
    #[inline]
    pub fn next_number(&self, number: u64) -> Option<u64> {
        let loose = self.loose.get(self.index_of(number)).map(T::number);
        let run = self.has_messages_in_blocks().then(|| self.unloaded_from(number).next()).flatten();
        loose.into_iter().chain(run.map(|run| run.first().max(number))).min()
    }

    /// Returns the count and the bytes of the messages before this number. Both are estimated if the number falls
    /// within a stored group of messages that is not loaded.
    pub fn size_before(&self, number: u64) -> (usize, usize) {
        let loose = self.loose.range(..self.index_of(number)).map(|entry| (1, entry.size()));
        let runs = self.slots.iter().take_while(|slot| slot.run.first() < number);
        let runs =
            runs.filter(|slot| slot.state != RunLoadState::Loaded).map(|MessageRunSlot { run, .. }| {
                let count = if run.last() < number {
                    run.count()
                } else {
                    run.count().min((number - run.first()) as usize)
                };
                (count, (run.bytes() as u64 * count as u64 / run.count() as u64) as usize)
            });
        loose.chain(runs).fold((0, 0), |sum, (count, bytes)| (sum.0 + count, sum.1 + bytes))
    }

    /// Returns whether there is a message with this number.
    pub fn contains(&self, number: u64) -> bool {
        let has_it =
            |run: &MessageRun| run.first() <= number && run.stubs().iter().any(|stub| stub.number == number);
        self.entry(number).is_some() || self.unloaded_from(number).next().is_some_and(has_it)
    }

    /// Returns all runs (groups of messages whose bodies are in blocks), whether loaded into memory or not.
    pub fn runs(&self) -> impl DoubleEndedIterator<Item = &MessageRun> {
        self.slots.iter().map(|slot| &slot.run)
    }

    /// Returns the runs (stored groups of messages) that are not loaded into memory, and reach at least this number.
    pub fn unloaded_from(&self, number: u64) -> impl Iterator<Item = &MessageRun> {
        let slots = self.slots.range(self.slots.partition_point(|slot| slot.run.last() < number)..);
        slots.filter(|slot| slot.state != RunLoadState::Loaded).map(|slot| &slot.run)
    }

    /// Returns the first run (stored group of messages) that has a message with at least this number.
    pub fn run_from(&self, number: u64) -> Option<&MessageRun> {
        self.slots.get(self.slots.partition_point(|slot| slot.run.last() < number)).map(|slot| &slot.run)
    }

    /// Returns the first run (stored group of messages) for which `is_reached` is true. The search is binary, so the
    /// predicate must be true for all later runs.
    pub fn first_run(&self, is_reached: impl Fn(&MessageRun) -> bool) -> Option<&MessageRun> {
        self.slots.get(self.slots.partition_point(|slot| !is_reached(&slot.run))).map(|slot| &slot.run)
    }

    /// Returns whether any of the backlog's messages are stored in blocks.
    #[inline]
    pub fn has_messages_in_blocks(&self) -> bool {
        !self.slots.is_empty()
    }

    /// Returns the number of the oldest message.
    pub fn first_number(&self) -> Option<u64> {
        self.next_number(0)
    }

    /// Estimates the bytes freed by dropping the oldest entry, or the oldest stored group of messages if that is not
    /// loaded. A block or a message that other backlogs share counts proportionally.
    pub fn bytes_freed_by_oldest(&self) -> usize {
        match self.loaded_from(0).next() {
            Some(entry) => entry.size() / entry.message_for_block().map_or(1, Arc::strong_count),
            None => self.runs().next().map_or(0, |run| run.blocks().iter().map(BlockRef::share).sum()),
        }
    }

    /// Returns a counter that rises whenever a run (stored group of messages) is added or removed.
    pub(super) fn run_list_revision(&self) -> u64 {
        self.revision
    }

    // Changes.

    /// Appends an entry.
    #[inline]
    pub fn push(&mut self, entry: T) {
        let size = entry.size();
        self.loose_bytes += size;
        self.fresh_bytes += size;
        if entry.is_urgent() {
            self.last_urgent = entry.number();
        }
        self.loose.push_back(entry);
    }

    /// Adds messages whose bodies are already in blocks. Their numbers must rise, and must not overlap an existing run.
    pub fn push_stubs(&mut self, stubs: impl IntoIterator<Item = MessageStub>) {
        MessageRun::of(stubs).into_iter().for_each(|run| self.insert_run(run));
    }

    /// Adds a run (stored group of messages). Its range of numbers must not overlap that of another run.
    pub fn insert_run(&mut self, run: MessageRun) {
        let at = self.slots.partition_point(|slot| slot.run.first() < run.first());
        self.insert_slot(at, MessageRunSlot { run, state: RunLoadState::Unloaded });
    }

    /// Adds those messages of a run (stored group of messages) that the backlog lacks. Messages whose numbers fall
    /// within one of the backlog's own runs are left out.
    pub fn merge_run(&mut self, run: MessageRun) {
        let is_free = |from: u64, to: u64| self.run_from(from).is_none_or(|other| other.first() > to);
        if is_free(run.first(), run.last())
            && self.next_number(run.first()).is_none_or(|next| next > run.last())
        {
            return self.insert_run(run);
        }
        let mut stubs = run.stubs();
        stubs.retain(|stub| is_free(stub.number, stub.number) && !self.contains(stub.number));
        let runs: Vec<_> =
            stubs.chunk_by(|one, next| is_free(one.number, next.number)).map(<[_]>::to_vec).collect();
        runs.into_iter().for_each(|stubs| self.push_stubs(stubs));
    }

    /// Removes the oldest message, unless that has to be loaded first.
    #[inline]
    pub fn pop(&mut self) -> Option<T> {
        if self.has_messages_in_blocks() {
            let number = self.loose.front()?.number();
            if self.unloaded_from(0).next().is_some_and(|run| run.first() < number) {
                return None;
            }
            self.floor = number.saturating_add(1);
            if self
                .slots
                .front()
                .is_some_and(|it| it.state == RunLoadState::Loaded && it.run.last() <= number)
            {
                self.remove_slot(0);
            }
        }
        let entry = self.loose.pop_front()?;
        self.loose_bytes -= entry.size();
        if self.loose.is_empty() {
            self.fresh_bytes = 0;
            self.release_freed_budget();
            if self.loose.capacity() > T::IDLE_CAPACITY {
                self.loose = VecDeque::new();
            }
        }
        Some(entry)
    }

    /// Removes all messages up to this number. Calls `removed` with those that were in memory.
    #[inline]
    pub fn remove_through(&mut self, number: u64, mut removed: impl FnMut(T)) {
        loop {
            while self.loose.front().is_some_and(|entry| entry.number() <= number)
                && let Some(entry) = self.pop()
            {
                removed(entry);
            }
            let Some(slot) = self.slots.front().filter(|slot| slot.run.first() <= number) else { return };
            match slot.state {
                _ if slot.run.last() <= number => drop(self.remove_slot(0)),
                RunLoadState::Loaded => return,
                _ => drop(self.retain_in_run(0, &mut |stub| stub.number > number)),
            }
        }
    }

    /// Removes the message with this number. Returns `None` if there is none, and else its entry if that was in memory.
    pub fn remove(&mut self, number: u64) -> Option<Option<T>> {
        let at = self.entry(number).map(|_| self.index_of(number));
        let (before, entry) = (self.len(), at.and_then(|at| self.loose.remove(at)));
        self.loose_bytes -= entry.as_ref().map_or(0, T::size);
        let slot = self.slots.partition_point(|slot| slot.run.last() < number);
        if entry.as_ref().is_none_or(T::is_loaded)
            && self.slots.get(slot).is_some_and(|it| it.run.first() <= number)
        {
            self.retain_in_run(slot, &mut |stub| stub.number != number);
        }
        self.release_freed_budget();
        (self.len() < before).then_some(entry)
    }

    /// Removes the entries in memory for which `take` returns `true`. Returns them in order.
    pub fn take_if(&mut self, mut take: impl FnMut(&T) -> bool) -> Vec<T> {
        let (taken, left): (Vec<_>, Vec<_>) =
            std::mem::take(&mut self.loose).into_iter().partition(|it| take(it));
        self.loose = left.into();
        self.loose_bytes -= taken.iter().map(T::size).sum::<usize>();
        self.release_freed_budget();
        let loaded: Vec<u64> = taken.iter().filter(|it| it.is_loaded()).map(T::number).collect();
        if let Some((first, last)) = loaded.first().zip(loaded.last()) {
            let is_hit = |run: &MessageRun| run.first() <= *last && *first <= run.last();
            self.retain_stubs(is_hit, |stub| loaded.binary_search(&stub.number).is_err());
        }
        taken
    }

    /// Removes the messages stored in blocks for which `stays` is false, whether loaded or not. `stays` may change a
    /// message's metadata, except its number. Only runs that `is_concerned` accepts are searched. Returns the count
    /// removed.
    pub fn retain_stubs(
        &mut self,
        mut is_concerned: impl FnMut(&MessageRun) -> bool,
        mut stays: impl FnMut(&mut MessageStub) -> bool,
    ) -> usize {
        let (before, mut at) = (self.len(), 0);
        while let Some(slot) = self.slots.get(at) {
            at += if is_concerned(&slot.run) { self.retain_in_run(at, &mut stays) } else { 1 };
        }
        before - self.len()
    }

    /// Removes the messages with at least this number, and returns them in order.
    pub fn split_off(&mut self, number: u64) -> impl Iterator<Item = BacklogItem<T>> + use<T> {
        let mut runs = Vec::new();
        while self.slots.back().is_some_and(|slot| slot.run.first() >= number.max(self.floor)) {
            runs.extend(self.remove_slot(self.slots.len() - 1).map(|slot| slot.run));
        }
        let mut split = Vec::new();
        self.retain_stubs(
            |run| run.last() >= number,
            |stub| {
                split.extend((stub.number >= number).then(|| stub.clone()));
                stub.number < number
            },
        );
        let loose = self.loose.split_off(self.index_of(number));
        self.loose_bytes -= loose.iter().map(T::size).sum::<usize>();
        self.release_freed_budget();
        let runs = MessageRun::of(split).into_iter().chain(runs.into_iter().rev()).collect();
        merge_entries_with_runs(loose.into_iter().filter(|entry| !entry.is_loaded()), runs)
    }

    /// Rebuilds the run (stored group of messages) at this index with only the messages that `stays` accepts. Returns
    /// how many runs replace it.
    fn retain_in_run(&mut self, at: usize, stays: &mut impl FnMut(&mut MessageStub) -> bool) -> usize {
        let MessageRunSlot { run, state } = &self.slots[at];
        let (is_loaded, was_doubtful) = (*state == RunLoadState::Loaded, run.is_doubtful());
        let (mut stubs, mut gone, floor) = (run.stubs(), Vec::new(), if is_loaded { self.floor } else { 0 });
        stubs.retain_mut(|stub| {
            let is_removed = stub.number >= floor && !stays(stub);
            gone.extend(is_removed.then_some(stub.number));
            stub.number >= floor && !is_removed
        });
        if gone.is_empty() && stubs.iter().all(|stub| stub.is_doubtful == was_doubtful) {
            return 1;
        }
        self.remove_slot(at);
        if is_loaded {
            self.drop_loaded(|number| gone.binary_search(&number).is_ok());
        }
        let (runs, state) =
            (MessageRun::of(stubs), if is_loaded { RunLoadState::Loaded } else { RunLoadState::Unloaded });
        let count = runs.len();
        (at..).zip(runs).for_each(|(at, run)| self.insert_slot(at, MessageRunSlot { run, state }));
        count
    }

    fn drop_loaded(&mut self, goes: impl Fn(u64) -> bool) {
        self.loose.retain(|entry| {
            let goes = entry.is_loaded() && goes(entry.number());
            self.loose_bytes -= if goes { entry.size() } else { 0 };
            !goes
        });
        self.release_freed_budget();
    }

    /// Releases from the node's budget the memory of entries that were removed. This cannot wait for the next `charge`,
    /// which is not called for an idle backlog.
    #[inline]
    pub(super) fn release_freed_budget(&mut self) {
        self.check_counters();
        if let Some(charge) = self.charge.as_mut().filter(|charge| charge.1 > self.loose_bytes) {
            charge.set(self.loose_bytes);
            self.was_refunded = true;
        }
    }

    /// Asserts in a debug build that the counters equal the contents. A long backlog is checked only at some lengths.
    #[inline]
    fn check_counters(&self) {
        let length = self.loose.len() + self.slots.len();
        if cfg!(debug_assertions) && (length < 32 || length.is_power_of_two()) {
            let loose: usize = self.loose.iter().map(T::size).sum();
            let unloaded =
                self.unloaded_from(0).fold((0, 0), |sum, run| (sum.0 + run.count(), sum.1 + run.bytes()));
            assert_eq!(
                (self.loose_bytes, self.unloaded),
                (loose, unloaded),
                "a backlog miscounts its messages"
            );
        }
    }

    fn insert_slot(&mut self, at: usize, slot: MessageRunSlot) {
        if slot.state != RunLoadState::Loaded {
            self.unloaded = (self.unloaded.0 + slot.run.count(), self.unloaded.1 + slot.run.bytes());
        }
        self.last_urgent = self.last_urgent.max(slot.run.urgent_numbers().last().unwrap_or(0));
        self.slots.insert(at, slot);
        self.revision += 1;
    }

    fn remove_slot(&mut self, at: usize) -> Option<MessageRunSlot> {
        let slot = self.slots.remove(at)?;
        if slot.state != RunLoadState::Loaded {
            self.unloaded = (self.unloaded.0 - slot.run.count(), self.unloaded.1 - slot.run.bytes());
        }
        if self.slots.is_empty() {
            self.slots = VecDeque::new();
            debug_assert_eq!(self.unloaded, (0, 0), "a backlog without runs counts unloaded messages");
        }
        self.revision += 1;
        Some(slot)
    }

    // Memory.

    /// Returns the index of the next run (stored group of messages) to load for a receiver at message `from`. Returns
    /// `None` if the run is already requested, or about `window` bytes before it are still in memory.
    fn next_run_to_load(&self, from: u64, window: usize) -> Option<usize> {
        let first = self.slots.partition_point(|slot| slot.run.last() < from);
        let at = (first..self.slots.len()).find(|at| self.slots[*at].state != RunLoadState::Loaded)?;
        let MessageRunSlot { run, state } = &self.slots[at];
        let before = self.index_of(run.first()).saturating_sub(self.index_of(from));
        (*state == RunLoadState::Unloaded && before * (self.loose_bytes / self.loose.len().max(1)) < window)
            .then_some(at)
    }

    /// Returns whether [`Backlog::poll_load`] would return stored messages to load.
    pub fn wants_load(&self, from: u64, window: usize) -> bool {
        self.next_run_to_load(from, window).is_some()
    }

    /// Returns the next run (stored group of messages) to load for a receiver at message `from`, if fewer than `window`
    /// bytes are in memory ahead of the receiver. Each run is returned once.
    pub fn poll_load(&mut self, from: u64, window: usize) -> Option<MessageRun> {
        let at = self.next_run_to_load(from, window)?;
        self.slots[at].state = RunLoadState::Requested;
        Some(self.slots[at].run.clone())
    }

    /// Inserts the `entries` that were read from blocks for `run`. Messages of the run that are not among them are
    /// removed. Returns `false` if the run has been replaced or removed meanwhile.
    pub fn handle_loaded(&mut self, run: &MessageRun, entries: Vec<T>) -> bool {
        let at = self.slots.partition_point(|slot| slot.run.first() < run.first());
        let Some(slot) =
            self.slots.get_mut(at).filter(|it| it.run.is(run) && it.state != RunLoadState::Loaded)
        else {
            return false;
        };
        slot.state = RunLoadState::Loaded;
        self.unloaded = (self.unloaded.0 - run.count(), self.unloaded.1 - run.bytes());
        self.floor = self.floor.min(run.first());
        let numbers: Vec<u64> = entries.iter().map(T::number).collect();
        self.insert_in_memory(entries);
        if numbers.len() < run.count() {
            self.retain_in_run(at, &mut |stub| numbers.binary_search(&stub.number).is_ok());
        }
        true
    }

    /// Merges entries into the in-memory entries by number. `entries` must be sorted by number.
    pub fn insert_in_memory(&mut self, entries: Vec<T>) {
        let Some(first) = entries.first().map(T::number) else { return };
        let bytes: usize = entries.iter().map(T::size).sum();
        self.loose_bytes += bytes;
        self.last_urgent =
            self.last_urgent.max(entries.iter().rfind(|it| it.is_urgent()).map_or(0, T::number));
        self.fresh_bytes += if entries[0].is_loaded() { 0 } else { bytes };
        let mut later = self.loose.split_off(self.index_of(first));
        for entry in entries {
            while let Some(before) = later.pop_front_if(|it| it.number() < entry.number()) {
                self.loose.push_back(before);
            }
            self.loose.push_back(entry);
        }
        self.loose.append(&mut later);
    }

    /// Frees the memory of the loaded runs (stored groups of messages) that `goes` selects. They can be loaded again.
    pub fn unload(&mut self, goes: impl Fn(&MessageRun) -> bool) {
        let is_meant = |slot: &MessageRunSlot| slot.state == RunLoadState::Loaded && goes(&slot.run);
        while let Some(at) = self.slots.iter().position(is_meant) {
            let MessageRunSlot { run, state } = &mut self.slots[at];
            let (numbers, floor) = (run.first()..=run.last(), self.floor);
            *state = RunLoadState::Unloaded;
            self.unloaded = (self.unloaded.0 + run.count(), self.unloaded.1 + run.bytes());
            self.drop_loaded(|number| numbers.contains(&number));
            if *numbers.start() < floor {
                self.retain_in_run(at, &mut |stub| stub.number >= floor);
            }
        }
    }

    /// Tells the node's budget how many bytes this backlog's in-memory entries take.
    #[inline]
    pub fn charge(&mut self, blocks: &Arc<BlockStore>) {
        self.check_counters();
        self.was_refunded = false;
        self.charge.get_or_insert_with(|| BacklogCharge::new(blocks)).set(self.loose_bytes);
    }

    /// Returns whether none of the messages in blocks is loaded into memory, or requested for loading.
    pub(super) fn is_unloaded(&self) -> bool {
        self.slots.iter().all(|slot| slot.state == RunLoadState::Unloaded)
    }

    /// Merges the last two runs (stored groups of messages) if together they have less than `run_bytes`, and no message
    /// is in memory.
    pub fn join_last_runs(&mut self, run_bytes: usize) {
        let Some(at) = self.slots.len().checked_sub(2) else { return };
        let last = || self.slots.range(at..).map(|slot| &slot.run);
        if self.loose.is_empty()
            && self.is_unloaded()
            && last().map(MessageRun::bytes).sum::<usize>() < run_bytes
            && last().all(|run| !run.is_doubtful())
            && let [joined] = &*MessageRun::of(last().flat_map(MessageRun::stubs))
        {
            self.remove_slot(at + 1);
            self.remove_slot(at);
            self.insert_run(joined.clone());
        }
    }

    /// Returns whether the backlog has messages, or has had any since it last reported its size to the budget.
    #[inline]
    pub fn is_in_use(&self) -> bool {
        !self.is_empty() || self.was_refunded
    }
}

impl MessageStub {
    /// Collects this stub (metadata of a stored message) and the stubs that directly follow it in `items`, at most
    /// 1024.
    pub fn collect_consecutive<T>(
        self,
        items: &mut Peekable<impl Iterator<Item = BacklogItem<T>>>,
    ) -> Vec<MessageStub> {
        let following =
            std::iter::from_fn(|| match items.next_if(|item| matches!(item, BacklogItem::Stub(_)))? {
                BacklogItem::Stub(stub) => Some(stub),
                BacklogItem::Loose(_) => None,
            });
        [self].into_iter().chain(following).take(1024).collect()
    }
}

/// Merges in-memory entries with the stored messages of `runs`, in the order of their numbers.
pub fn merge_entries_with_runs<T: BacklogEntry, I: Iterator<Item = T>>(
    loose: I,
    runs: Vec<MessageRun>,
) -> impl Iterator<Item = BacklogItem<T>> + use<T, I> {
    let (mut loose, mut stubs) = (loose.peekable(), runs.into_iter().flat_map(|run| run.stubs()).peekable());
    std::iter::from_fn(move || {
        match loose.next_if(|entry| stubs.peek().is_none_or(|it| entry.number() < it.number)) {
            Some(entry) => Some(BacklogItem::Loose(entry)),
            None => stubs.next().map(BacklogItem::Stub),
        }
    })
}
