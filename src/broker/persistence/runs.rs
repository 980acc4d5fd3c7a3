//! Saves runs, the paged-out parts of backlogs, and collects their new blocks of message bodies for the keeper.

use std::sync::atomic::Ordering;

use rumormq_storage::backlog::{MessageRun, MessageRunChanges, UnclearedLosses};
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};

use super::BrokerStorage;
use super::entries::{for_each_raw, write};
use crate::broker::context::FlushAndMetricsBatch;

/// The table of message losses that no operator has seen yet: one [`UnclearedLosses`] under an empty key.
const UNSEEN_LOSSES_TABLE: StoreTable = StoreTable("losses");

/// The table of the wall clock's jumps: one [`ClockSteps`](rumormq_storage::backlog::ClockSteps) under an empty key.
const CLOCK_STEPS_TABLE: StoreTable = StoreTable("clock_steps");

impl BrokerStorage {
    /// Adds a backlog's new and removed runs (paged-out ranges of messages) to `changes`. A key is the backlog's name,
    /// followed by the number of the run's first message.
    pub(super) fn put_paged_run_changes(
        &self,
        changes: &mut StoreChanges,
        (table, name): (StoreTable, &[u8]),
        runs: MessageRunChanges,
    ) {
        let key = |run: &MessageRun| [name, &run.first().to_be_bytes()].concat();
        runs.removed.iter().for_each(|run| changes.remove(table, &key(run)));
        for run in &runs.added {
            changes.put(table, &key(run), write(run));
            let new = run
                .blocks()
                .iter()
                .filter_map(|it| Some((it.name(), self.context.blocks.take_for_keeper(it)?)));
            self.unsaved.for_keeper.lock().extend(new.collect::<Vec<_>>());
        }
    }

    /// Decodes a run (a paged-out range of messages), and links it to the blocks that hold the message bodies.
    pub(super) fn decode_paged_run(&self, bytes: &[u8]) -> Option<MessageRun> {
        postcard::from_bytes::<MessageRun>(bytes).ok()?.link(&self.context.blocks)
    }

    /// Applies backpressure: if the disk is congested, the current publisher is acknowledged only after the next save.
    #[cold]
    pub(in crate::broker) fn delay_ack_if_disk_congested(&self, batch: &mut FlushAndMetricsBatch) {
        if self.context.blocks.is_congested() {
            batch.note_change(&self.gate, true);
        }
    }

    pub(super) fn collect_loss_report_changes(&self, changes: &mut StoreChanges) {
        let losses = self
            .context
            .blocks
            .losses
            .take_unsaved()
            .filter(|_| self.unsaved.has_disk.load(Ordering::Relaxed));
        losses
            .into_iter()
            .for_each(|it| changes.set(UNSEEN_LOSSES_TABLE, &[], (it.messages > 0).then(|| write(&it))));
    }

    pub(super) fn collect_clock_step_changes(&self, changes: &mut StoreChanges) {
        let steps = self
            .context
            .blocks
            .clock
            .take_unsaved()
            .filter(|_| self.unsaved.has_disk.load(Ordering::Relaxed));
        steps.into_iter().for_each(|steps| changes.set(CLOCK_STEPS_TABLE, &[], Some(write(&steps))));
    }

    pub(super) fn restore_clock_steps(
        &self,
        state: &StateFile,
        unreadable: &mut usize,
    ) -> Result<(), StoreError> {
        for_each_raw(state, CLOCK_STEPS_TABLE, unreadable, |_, value| {
            postcard::from_bytes(value).ok().map(|steps| self.context.blocks.clock.restore(steps))
        })
    }

    pub(super) fn restore_losses(&self, state: &StateFile, unreadable: &mut usize) -> Result<(), StoreError> {
        for_each_raw(state, UNSEEN_LOSSES_TABLE, unreadable, |_, value| {
            self.context.blocks.losses.inherit(postcard::from_bytes::<UnclearedLosses>(value).ok()?);
            Some(())
        })
    }
}
