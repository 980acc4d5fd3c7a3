//! Finds the messages of a backlog that its receiver will never get, without reading a block.

use rumormq_machine::clock::InstantWallConverter;

use super::blocks::BlockLocation;
use super::{
    Backlog, BacklogEntry, BlockRef, BlockStore, ClockSteps, CountedPublishIds, MessageEvent, MessageRun,
    Obsolescence,
};

impl MessageRun {
    /// Returns whether all messages of the run have expired. Forward jumps of the clock (`steps`) do not count.
    pub fn is_expired(&self, clocks: InstantWallConverter, steps: &ClockSteps) -> bool {
        self.times()
            .expired_ms
            .is_some_and(|at| at.saturating_add(steps.skipped_ms_since_queued(self)) <= clocks.wall_ms)
    }
}

impl<T: BacklogEntry> Backlog<T> {
    /// Returns the messages that have expired at this time. A stored group of messages counts only if all of it has
    /// expired.
    pub fn expired(&self, at: InstantWallConverter, steps: &ClockSteps) -> CountedPublishIds {
        let loose = self
            .loose()
            .iter()
            .filter(|it| it.message_for_block().is_some_and(|message| message.is_expired(at.now)));
        let mut expired: CountedPublishIds = loose.map(|entry| entry.describe().0).collect();
        self.unloaded_from(0)
            .filter(|run| run.is_expired(at, steps))
            .for_each(|run| expired.add_run(run, &(0..=u64::MAX)));
        expired
    }

    /// Removes the runs for which `is_expired` is true, and returns the number of their messages.
    pub fn remove_expired_runs(&mut self, is_expired: impl FnMut(&MessageRun) -> bool) -> usize {
        self.retain_stubs(is_expired, |stub| {
            MessageEvent::obsolete(Obsolescence::Expired, || stub.publish);
            false
        })
    }

    /// Emits that the message with this number is dropped as obsolete. Call this before its removal.
    #[inline]
    pub fn note_obsolete(&self, number: u64, why: Obsolescence) {
        MessageEvent::obsolete(why, || match self.entry(number) {
            Some(entry) => entry.describe().0,
            None => self.run_from(number)?.stubs().iter().find(|stub| stub.number == number)?.publish,
        });
    }

    /// Returns whether the backlog may have messages that have expired, or whose stored bodies are lost.
    pub fn may_need_purge(&self, clocks: InstantWallConverter) -> bool {
        self.has_messages_in_blocks() || self.expired(clocks, &ClockSteps::default()).count() > 0
    }

    /// Removes the messages whose blocks no node has, and returns them.
    pub fn remove_lost(&mut self, blocks: &BlockStore) -> CountedPublishIds {
        let is_lost = |block: &BlockRef| blocks.place(block.name()).0 == BlockLocation::Lost;
        let hit: Vec<u64> = self
            .unloaded_from(0)
            .filter(|run| run.blocks().iter().any(is_lost))
            .map(MessageRun::first)
            .collect();
        let mut lost = CountedPublishIds::default();
        self.retain_stubs(
            |run| hit.binary_search(&run.first()).is_ok(),
            |stub| {
                let goes = is_lost(&stub.block);
                lost.extend(goes.then_some(stub.publish));
                !goes
            },
        );
        lost
    }
}
