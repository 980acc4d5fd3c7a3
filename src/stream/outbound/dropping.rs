//! Drops the forwards of a stream that have expired, are too old, or exceed a limit.

use std::time::Instant;

use rumormq_mqtt::message::JobLeaseId;
use rumormq_storage::backlog::{
    BacklogEntry, BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason, MessageEvent,
    Obsolescence, Overflow,
};

use super::ForwardStream;
use crate::Receipt;
use crate::limits::ForwardLimits;
use crate::log::Forward;

/// How many messages a live peer's buffer may hold beyond twice its limit. Clients may already have sent them when it
/// was full.
const LIVE_PEER_EXTRA_MESSAGES: usize = 4096;

impl ForwardStream {
    /// Drops the oldest forwards until the limits are kept. Returns how many were dropped. For a live peer there is
    /// twice as much room and a little more, because its publishers are slowed down. With
    /// [`Overflow::Refuse`], the room is doubled, too, because acknowledged messages must not be dropped. The
    /// receipts of the dropped forwards are added to `done`, because no acknowledgement will confirm them.
    #[inline]
    pub fn trim(&mut self, live: bool, done: &mut Vec<Receipt>) -> u64 {
        let ForwardLimits { messages, bytes, overflow, .. } = self.limits;
        let lenient = live || overflow == Overflow::Refuse;
        let (messages, bytes) =
            if lenient { (2 * messages + LIVE_PEER_EXTRA_MESSAGES, 2 * bytes) } else { (messages, bytes) };
        let mut dropped = 0;
        while (self.unacked_count_and_bytes().0 > messages || self.unacked_count_and_bytes().1 > bytes)
            && !self.is_empty()
        {
            dropped += self.drop_unaccepted_through(self.first, done);
        }
        dropped
    }

    /// Drops the oldest forwards until at least `bytes` bytes are freed. Returns how many messages were dropped.
    pub fn give_up(&mut self, bytes: usize, done: &mut Vec<Receipt>) -> u64 {
        self.log
            .position_after_bytes(self.first, bytes)
            .map_or(0, |last| self.drop_unaccepted_through(last, done))
    }

    /// Drops all forwards. Returns those that were not accepted.
    pub fn clear(&mut self, now: Instant, done: &mut Vec<Receipt>) -> CountedPublishIds {
        self.handle_ack(0, u64::MAX, now, done);
        let waiting = self.log.publishes(self.first..=u64::MAX);
        self.give_up(usize::MAX, done);
        // No batch will store this stream's forwards any more.
        done.extend(self.awaiting_storage.drain(..).map(|(_, receipt)| receipt));
        self.dropped = CountedPublishIds::default();
        waiting
    }

    /// Drops at least `bytes` of the oldest forwards, including accepted ones that are still kept. Returns the dropped
    /// publishes for non-shared subscriptions. Those for shared subscriptions go to other members.
    pub fn free(&mut self, bytes: usize, done: &mut Vec<Receipt>) -> CountedPublishIds {
        let last = self.log.position_after_bytes(0, bytes).unwrap_or_default();
        let lost = self.log.publishes_if(0..=last, Forward::is_plain);
        match last >= self.first {
            true => _ = self.drop_unaccepted_through(last, done),
            false => self.drop_accepted(last),
        }
        self.dropped = CountedPublishIds::default();
        lost
    }

    /// Reports the forwards for the node `to` that were dropped for a limit or their age as possibly lost.
    pub fn report_dropped_as_lost(&mut self, reason: LossReason, to: &str) {
        let dropped = std::mem::take(&mut self.dropped);
        self.charge.budget().blocks().note_messages_removed(
            BacklogRemovalReason::PossibleLoss(reason),
            BacklogReceiver::Node(to),
            || dropped,
        );
    }

    /// Returns the bytes of all forwards, accepted or not.
    pub fn kept_bytes(&self) -> usize {
        self.log.bytes()
    }

    /// Drops expired messages, and messages that have waited too long for an unreachable destination. Each call handles
    /// a limited number of them. Returns how many were too old. [`ForwardStream::take_expired`] returns the number of
    /// the others.
    pub fn tidy(&mut self, reachable: bool, now: Instant, done: &mut Vec<Receipt>) -> u64 {
        let old = (!reachable).then(|| self.log.last_older_than(self.first, self.limits.age, now)).flatten();
        let aged = old.map_or(0, |last| self.drop_unaccepted_through(last, done));
        if self.has_expiring {
            // Messages in flight are not checked.
            self.drop_expired(if reachable { self.first.max(self.sent + 1) } else { self.first }, now);
        }
        self.advance_past_dropped(done);
        aged
    }

    /// Returns how many messages have expired since the last call.
    pub fn take_expired(&mut self) -> u64 {
        std::mem::take(&mut self.expired)
    }

    /// Returns the copy numbers of the shared-subscription messages that were dropped since the last call.
    pub fn take_lost(&mut self) -> Vec<u64> {
        self.lost.extract_if(.., |copy| JobLeaseId::of_copy(*copy).is_none()).collect()
    }

    /// Returns the lease numbers of the queue jobs that were dropped from the stream since the last call.
    pub fn take_lost_leases(&mut self) -> Vec<u64> {
        self.lost.extract_if(.., |copy| JobLeaseId::of_copy(*copy).is_some()).collect()
    }

    /// Returns how many accepted forwards were dropped before the destination had released them, and resets that
    /// number.
    pub fn take_dropped_accepted(&mut self) -> u64 {
        std::mem::take(&mut self.unkept)
    }

    /// Drops the expired forwards in memory from this position on.
    pub(super) fn drop_expired(&mut self, from: u64, now: Instant) {
        self.drop_as_expired(from, |message| message.is_expired(now));
    }

    /// Drops the unsent forwards in memory that have expired during a downtime.
    pub fn drop_expired_in(&mut self, downtime: rumormq_storage::backlog::LateDowntime, now: Instant) {
        self.drop_as_expired(self.next_to_send(), |message| downtime.has_ended(message, now));
    }

    fn drop_as_expired(&mut self, from: u64, has_ended: impl Fn(&rumormq_mqtt::message::Message) -> bool) {
        let is_expired = |forward: &Forward| forward.sequence >= from && has_ended(&forward.message);
        if self.log.loose().iter().any(is_expired) {
            for mut forward in self.log.take_if(is_expired) {
                self.expired += 1;
                MessageEvent::obsolete(Obsolescence::Expired, || forward.describe().0);
                self.note_dropped(&mut forward);
            }
            self.recount_accepted();
        }
        self.has_expiring = self.log.loose().iter().any(|forward| forward.message.expires_at.is_some());
    }

    /// Keeps the accepted forwards within half of the limits, so that a session that no node takes over does not slow down
    /// publishers.
    #[inline]
    pub(super) fn trim_accepted(&mut self) {
        if self.void > 64 && self.void > self.log.loose().len() / 2 {
            self.drop_accepted_shares();
        }
        while (self.accepted.0 > self.limits.messages / 2 || self.accepted.1 > self.limits.bytes / 2)
            && let Some(oldest) = self.log.first_number().filter(|oldest| *oldest < self.first)
        {
            self.drop_accepted(oldest);
        }
    }

    fn drop_accepted(&mut self, through: u64) {
        let plain = |stream: &ForwardStream| stream.accepted.0.saturating_sub(stream.void);
        let before = plain(self);
        self.release(through);
        self.unkept += before.saturating_sub(plain(self)) as u64;
    }

    pub(super) fn drop_accepted_shares(&mut self) {
        let first = self.first;
        if std::mem::take(&mut self.void) > 0 {
            self.log.take_if(|forward| forward.sequence < first && !forward.is_plain());
            self.recount_accepted();
        }
    }

    /// Drops all forwards up to `last`, which the destination has not accepted. Returns how many the destination will
    /// not get.
    fn drop_unaccepted_through(&mut self, last: u64, done: &mut Vec<Receipt>) -> u64 {
        self.drop_accepted(self.first - 1);
        self.dropped.add(&self.log.publishes_if(0..=last, Forward::is_plain));
        let (before, mut dropped) = (self.log.len(), Vec::new());
        self.log.backlog.remove_through(last, |forward| dropped.push(forward));
        dropped.iter_mut().for_each(|forward| self.note_dropped(forward));
        (self.first, self.accepted) = (last + 1, (0, 0));
        self.advance_past_dropped(done);
        (before - self.log.len()) as u64
    }

    /// Updates the counts for a dropped forward. Its receipt is queued to be confirmed with those that wait for
    /// storage, and its shared subscriptions are marked as needing another member.
    fn note_dropped(&mut self, forward: &mut Forward) {
        if forward.sequence <= self.sent {
            self.under_way = self.under_way.saturating_sub(forward.size());
        }
        self.receipts -= usize::from(forward.receipt.is_some());
        self.awaiting_storage.extend(forward.receipt.take().map(|receipt| (0, receipt)));
        self.lost
            .extend(forward.shares.take().iter().flat_map(|shares| &shares.list).map(|share| share.copy));
    }
}
