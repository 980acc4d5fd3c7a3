//! Moves a stream's forwards out of memory into blocks, and loads them again for sending.

use std::time::{Duration, Instant};

use rumormq_machine::clock::InstantWallConverter;
use rumormq_storage::backlog::{ClockSteps, MessageRun};

use super::ForwardStream;
use crate::log::Forward;

/// A destination allows a forward's deletion within this time, unless it has failed, or a session elsewhere needs the
/// forward.
pub(super) const FORWARD_RELEASE_TIMEOUT: Duration = Duration::from_secs(1);

impl ForwardStream {
    /// Moves forwards that will wait for some time into blocks, and asks to load those that are sent next. Call this
    /// periodically, and after appending or sending forwards for which no publisher waits.
    pub fn page(&mut self, is_reachable: bool, now: Instant) {
        let blocks = self.charge.budget().blocks().clone();
        let budget = blocks.budget();
        let window = if is_reachable { budget.window_bytes() + self.under_way } else { 0 };
        let is_slow = || self.is_late() || self.log.age_from(0, now) >= FORWARD_RELEASE_TIMEOUT;
        if self.log.has_run_to_seal(window, budget.bytes_per_message_run()) && is_slow() {
            self.drop_accepted_shares();
            self.log.backlog.unload(|_| !is_reachable);
            self.log.seal((self.first, window), &blocks);
            self.recount_accepted();
        }
        self.log.backlog.charge(&blocks);
        if is_reachable {
            self.ask_for_run();
        }
    }

    /// Wakes the task that loads paged-out forwards, if any are to be sent soon.
    #[inline]
    pub fn ask_for_run(&self) {
        if self.log.has_messages_in_blocks()
            && (self.log.wants_load(self.next_to_send(), self.paging_window_bytes())
                || self.ahead.awaited().is_some_and(|urgent| self.log.wants_load(urgent, 1)))
        {
            self.charge.budget().request_page_in();
        }
    }

    /// Returns whether the oldest forward cannot be sent, so that no acknowledgement can come. It is then not in
    /// memory, or waits behind the forwards of an earlier incarnation. That lasts for as long as a block cannot be
    /// read.
    pub fn is_blocked(&self) -> bool {
        !self.is_empty()
            && self.sent < self.first
            && (self.pause.is_some() || self.log.loaded_from(self.first).next().is_none())
    }

    /// Returns the next run of paged-out forwards that must be loaded for sending. Each run is returned once.
    pub fn poll_load(&mut self) -> Option<MessageRun> {
        let (from, window) = (self.next_to_send(), self.paging_window_bytes());
        let urgent = self.ahead.awaited().and_then(|urgent| self.log.backlog.poll_load(urgent, 1));
        urgent.or_else(|| self.log.backlog.poll_load(from, window))
    }

    /// Adds the `forwards` that were loaded for a paged-out run. Returns `false` if the run is not needed any more.
    pub fn handle_loaded(&mut self, run: &MessageRun, forwards: Vec<Forward>) -> bool {
        self.has_expiring |= forwards.iter().any(|forward| forward.message.expires_at.is_some());
        let is_needed = self.log.backlog.handle_loaded(run, forwards);
        self.recount_accepted();
        is_needed
    }

    /// Drops each unsent run of paged-out forwards in which all messages have expired.
    pub fn purge_runs(&mut self, clocks: InstantWallConverter, steps: &ClockSteps) {
        let from = self.next_to_send();
        let is_expired = |run: &MessageRun| run.first() >= from && run.is_expired(clocks, steps);
        self.expired += self.log.backlog.remove_expired_runs(is_expired) as u64;
        self.recount_accepted();
    }

    pub(super) fn next_to_send(&self) -> u64 {
        self.first.max(self.sent + 1)
    }

    fn paging_window_bytes(&self) -> usize {
        self.charge.budget().blocks().budget().window_bytes()
    }
}
