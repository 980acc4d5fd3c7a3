//! The part of a session's queue that is not in memory. The broker reads the blocks, and says when to seal.

use std::sync::Arc;
use std::time::Instant;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::QueuedMessage;
use rumormq_storage::backlog::{
    Backlog, BacklogItem, BlockStore, ClockSteps, CountedPublishIds, MessageRun, MessageStub, UNLIMITED,
};

use super::Session;

/// The part of a run that is worth a block, in a queue that is long already.
const BURST_BLOCK_SIZE_DIVISOR: usize = 8;

impl Session {
    /// Returns the queued messages.
    #[inline]
    pub fn backlog(&self) -> &Backlog<QueuedMessage> {
        &self.queue
    }

    /// Returns the highest number that a message has got.
    pub fn last_number(&self) -> u64 {
        self.numbered
    }

    /// Returns whether the operator has limited the queue.
    pub fn has_queue_limit(&self) -> bool {
        self.limits.max_queued_messages.min(self.limits.max_queued_bytes) < UNLIMITED
    }

    /// Returns whether the operator's limit leaves no room for a message of this size beside those in the queue.
    pub fn lacks_room_for(&self, size: usize) -> bool {
        let bytes = self.queue.bytes() + size + size_of::<QueuedMessage>();
        !self.queue.is_empty()
            && (self.queue.len() >= self.limits.max_queued_messages || bytes > self.limits.max_queued_bytes)
    }

    /// Returns whether the queue has a whole run in memory that the client does not need soon.
    #[inline]
    pub fn has_run_to_seal(&self, blocks: &BlockStore) -> bool {
        let budget = blocks.budget();
        let window = if self.negotiated.is_some() { budget.window_bytes() } else { 0 };
        self.queue.has_run_to_seal(window, budget.bytes_per_message_run())
    }

    /// Returns whether so many messages have come for an offline client that they are cheaper to store as a block.
    pub fn has_burst_to_store_as_block(&self, blocks: &BlockStore) -> bool {
        let new = self.queue.loose().iter().rev().take_while(|queued| queued.saved == 0);
        self.negotiated.is_none()
            && self.queue.has_messages_in_blocks()
            && new.map(QueuedMessage::size).sum::<usize>()
                >= blocks.budget().bytes_per_message_run() / BURST_BLOCK_SIZE_DIVISOR
    }

    /// Seals the queued messages, but for the next `window` bytes if the client is connected. `is_shared` says whether
    /// other nodes may get the session.
    pub fn seal(
        &mut self,
        window: usize,
        blocks: &BlockStore,
        is_shared: bool,
        clocks: InstantWallConverter,
    ) {
        self.number_messages();
        let Some(queue) = self.queue.if_allocated() else { return };
        if self.negotiated.is_none() {
            queue.backlog.unload(|_| true);
        }
        let window = if self.negotiated.is_some() { window } else { 0 };
        let sealed = queue.backlog.seal((0, window), blocks, is_shared, clocks);
        queue.note_removed(&sealed);
    }

    /// See [`Backlog::join_last_runs`].
    pub fn join_last_runs(&mut self, blocks: &BlockStore) {
        self.queue.allocate().backlog.join_last_runs(blocks.budget().bytes_per_message_run());
    }

    /// Tells the node's budget how much memory the queue takes.
    #[inline]
    pub fn charge(&mut self, blocks: &Arc<BlockStore>) {
        if let Some(queue) = self.queue.if_allocated() {
            queue.backlog.charge(blocks);
        }
    }

    /// Returns the run that has to be loaded next, if the client is connected and has less than its window before it.
    #[inline]
    pub fn poll_load(&mut self, blocks: &BlockStore) -> Option<MessageRun> {
        let queue = self.queue.if_allocated()?;
        if self.negotiated.is_none() || !queue.has_messages_in_blocks() {
            queue.fetcher = None;
            return None;
        }
        let fetcher = queue.fetcher.get_or_insert_with(|| blocks.fetchers.join());
        let window = fetcher.share_of_window(blocks.budget().window_bytes());
        let urgent = queue.order.awaited_urgent().and_then(|number| queue.backlog.poll_load(number, 1));
        urgent.or_else(|| queue.backlog.poll_load(0, window))
    }

    /// Takes the messages of a run that the client is to get, and sends the first. Returns `false` if the run is not
    /// needed any more.
    pub fn handle_loaded(&mut self, run: &MessageRun, messages: Vec<QueuedMessage>, now: Instant) -> bool {
        let is_needed = self.queue.allocate().backlog.handle_loaded(run, messages);
        self.send_waiting_messages(now);
        is_needed
    }

    /// Notes that the messages in runs have to be checked against subscriptions and rights when they are loaded.
    pub fn recheck_runs_on_load(&mut self) {
        if let Some(queue) = self.queue.if_allocated() {
            queue.backlog.unload(|_| true);
            let doubt = |stub: &mut MessageStub| {
                stub.is_doubtful = true;
                true
            };
            queue.backlog.retain_stubs(|run| !run.is_doubtful(), doubt);
        }
    }

    /// Drops the runs whose messages have all expired.
    pub fn purge_runs(&mut self, clocks: InstantWallConverter, steps: &ClockSteps) {
        if let Some(queue) = self.queue.if_allocated() {
            let is_expired = |run: &MessageRun| run.is_expired(clocks, steps);
            self.expired +=
                queue.backlog.remove_expired_runs(is_expired) as u64 + queue.purge_expired(clocks.now);
        }
    }

    /// Drops the queued messages in memory that have expired during a downtime, and returns them.
    pub fn drop_expired_in(
        &mut self,
        downtime: rumormq_storage::backlog::LateDowntime,
        now: Instant,
    ) -> CountedPublishIds {
        let Some(queue) = self.queue.if_allocated() else { return CountedPublishIds::default() };
        let expired = queue.take_if(|queued| downtime.has_ended(&queued.message, now));
        expired.iter().for_each(QueuedMessage::consume);
        expired.iter().map(|queued| queued.message.publish).collect()
    }

    /// Removes the queued messages whose blocks no node has, and returns them.
    pub fn remove_lost(&mut self, blocks: &BlockStore) -> CountedPublishIds {
        self.queue.if_allocated().map(|queue| queue.backlog.remove_lost(blocks)).unwrap_or_default()
    }

    /// Drops the oldest queued message, or the oldest run, and returns them.
    pub fn drop_oldest(&mut self) -> CountedPublishIds {
        self.number_messages();
        let Some(queue) = self.queue.if_allocated() else { return CountedPublishIds::default() };
        queue.backlog.remove_oldest(|queued| queued.consume())
    }

    /// Returns the messages that the client has not acknowledged, sent or not. Those of shared subscriptions are left
    /// out, because they go to other members.
    pub fn owed(&self) -> CountedPublishIds {
        let mut owed = self.queue.publishes_if(0..=u64::MAX, |queued| queued.token.is_none());
        owed.extend(self.sent().filter(|it| it.token.is_none()).map(|it| it.message.publish));
        owed
    }

    /// Appends messages from a backup, whatever the limits say, and sends the first.
    pub fn append_imported(&mut self, messages: impl Iterator<Item = QueuedMessage>, now: Instant) {
        self.push_items(messages.map(BacklogItem::Loose));
        self.send_waiting_messages(now);
    }

    /// Appends messages under new numbers.
    pub(super) fn push_items(&mut self, items: impl Iterator<Item = BacklogItem<QueuedMessage>>) {
        let mut items = items.peekable();
        while let Some(item) = items.next() {
            let first = match item {
                BacklogItem::Stub(first) => first,
                BacklogItem::Loose(queued) => {
                    self.queue.allocate().push(queued.saved_as(0));
                    continue;
                }
            };
            let mut stubs = first.collect_consecutive(&mut items);
            (self.number_messages() + 1..).zip(&mut stubs).for_each(|(number, stub)| stub.number = number);
            self.numbered += stubs.len() as u64;
            self.queue.allocate().backlog.push_stubs(stubs);
        }
    }

    /// Appends messages from the runs of a stale session, unless this one has had them.
    pub fn merge_stale_session_stubs(&mut self, mut stubs: Vec<MessageStub>) {
        stubs.retain_mut(|stub| {
            let is_new = stub.publish.is_none_or(|publish| !self.has_had(publish));
            self.note(stub.publish);
            stub.is_doubtful = true;
            is_new
        });
        self.push_items(stubs.into_iter().map(BacklogItem::Stub));
    }

    /// Returns the number of the oldest queued message, if it has one.
    pub(super) fn oldest_queued_number(&self) -> Option<u64> {
        self.queue.first_number().filter(|number| *number < u64::MAX)
    }
}
