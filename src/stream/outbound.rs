//! The sending end of a stream. It has the forwards that a destination has not released yet, limited in number, bytes and
//! age.

mod ahead;
mod dropping;
mod paging;
mod replacing;
mod saved;

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_mqtt::message::{JobLeaseId, Message};
use rumormq_storage::backlog::{
    BacklogEntry, BacklogItem, BacklogSize, CountedPublishIds, MessageEvent, NewestMessages, Obsolescence,
    merge_entries_with_runs,
};
use rumormq_wire::forward::{ForwardPosition, ForwardTargetGroups, PublishNumberAndStamp};

use super::budget::{ForwardBudget, StreamBudgetCharge};
use super::limits::ForwardLimits;
use super::log::{Forward, ForwardLog, ForwardStreamSnapshot, SavedForward};
use super::send_window::StreamSendWindow;
use super::sieve::UnroutedForwardFilter;
use crate::{PathDelay, Receipt};

/// How many delayed forwards, for which no publisher waits any more, may be in flight. They arrive in a burst, for
/// example after an outage, and the limit lets subscribers keep up.
const DELAYED_FORWARDS_WINDOW: u64 = 256;
/// For each multiple of this time in the path's delay, another `DELAYED_FORWARDS_WINDOW` delayed forwards may be in flight.
const PATH_DELAY_PER_EXTRA_WINDOW: Duration = Duration::from_millis(10);

/// Forwards of QoS 1 and 2 to one destination, oldest first.
#[derive(Debug)]
pub struct ForwardStream {
    log: ForwardLog,
    /// The position of the first forward that the destination has not accepted, or `last + 1`. Earlier forwards may be
    /// needed again if the destination crashes, or by a session that has moved from there.
    first: u64,
    /// The newest forward that was ever appended.
    last: u64,
    /// The count and the bytes of the forwards that the destination has accepted, and that are still kept.
    accepted: (usize, usize),
    /// How many of the accepted forwards were only for shared subscriptions. Nothing needs them any more.
    void: usize,
    /// The last forward that was sent or skipped on the current link or path.
    sent: u64,
    /// The last forward that the destination is known to have.
    acked: u64,
    /// The highest forward that was sent or skipped on any link or path.
    sent_ever: u64,
    /// The bytes that were sent on the current link and that the destination has not acknowledged.
    under_way: usize,
    pace: StreamSendWindow,
    /// The number of forwards with a publisher that waits for the destination.
    receipts: usize,
    /// The publishers that wait only until this node has stored their forwards, with the positions of these.
    awaiting_storage: Vec<(u64, Receipt)>,
    /// Whether a forward in memory may expire.
    has_expiring: bool,
    expired: u64,
    /// How many accepted forwards were dropped while the destination might still need them.
    unkept: u64,
    /// The dropped forwards that are still to be [reported as lost](ForwardStream::report_dropped_as_lost).
    dropped: CountedPublishIds,
    limits: ForwardLimits,
    charge: StreamBudgetCharge,
    /// The copy numbers of the shared-subscription messages that were dropped. This node must choose other members for
    /// them.
    lost: Vec<u64>,
    /// The copy numbers of the shared-subscription messages that the destination has accepted after their publishers
    /// stopped waiting. This node may have stored them, and can delete these entries.
    handed_on: Vec<u64>,
    /// The forwards up to this one count as stored.
    saved: u64,
    /// The forwards up to this one are to be stored, unless the destination accepts them before.
    to_store: u64,
    /// Whether the next save must include the forwards that the destination has accepted but may still need.
    is_overdue: bool,
    /// This node must store the forwards up to this position: the destination has accepted them, but does not keep them
    /// safe.
    pinned_through: u64,
    ahead: ahead::CopiesAhead,
    newest: Option<Box<NewestMessages>>,
    /// Set while sending waits until the destination has the forwards of this node's earlier incarnations.
    pub pause: Option<StreamPause>,
    /// Whether the destination was removed for good, so that the stream takes no more forwards.
    pub has_ended: bool,
    /// The filter for forwards that were queued while the destination's routes were unknown.
    pub sieve: UnroutedForwardFilter,
}

/// The forwards that wait behind those of earlier incarnations.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum StreamPause {
    /// Early copies of urgent forwards are still sent.
    Ordinary,
    /// The earlier incarnations have urgent forwards, too.
    All,
}

/// The next frame to send.
#[derive(Debug)]
pub enum OutgoingStreamFrame<'a> {
    /// Announces that no forward up to this number will come.
    Skip(u64),
    /// Carries one forwarded message.
    Forward(OutgoingForward<'a>),
}

/// A forward to send.
#[derive(Debug)]
pub struct OutgoingForward<'a> {
    /// The forward's position in the stream.
    pub place: ForwardPosition,
    /// The message.
    pub message: &'a Message,
    /// The shared subscriptions for which the destination is to choose a member.
    pub shares: Option<&'a ForwardTargetGroups>,
    /// Whether the forward was already sent on an earlier link.
    pub again: bool,
    /// Whether no publisher waits for the forward's acknowledgement any more.
    pub late: bool,
}

impl ForwardStream {
    /// Creates an empty stream. The first forward has number 1.
    pub fn new(limits: ForwardLimits, budget: Arc<ForwardBudget>) -> ForwardStream {
        ForwardStream {
            log: ForwardLog::default(),
            first: 1,
            last: 0,
            accepted: (0, 0),
            void: 0,
            sent: 0,
            acked: 0,
            sent_ever: 0,
            under_way: 0,
            pace: StreamSendWindow::default(),
            receipts: 0,
            awaiting_storage: Vec::new(),
            has_expiring: false,
            expired: 0,
            unkept: 0,
            dropped: CountedPublishIds::default(),
            limits,
            charge: StreamBudgetCharge::new(budget),
            lost: Vec::new(),
            handed_on: Vec::new(),
            saved: 0,
            to_store: 0,
            is_overdue: false,
            pinned_through: 0,
            ahead: Default::default(),
            newest: None,
            pause: None,
            has_ended: false,
            sieve: UnroutedForwardFilter::Off,
        }
    }

    /// Appends a forward. This may exceed the limits. Then call [`ForwardStream::trim`], or accept no more forwards.
    pub fn push(
        &mut self,
        publication: PublishNumberAndStamp,
        message: Arc<Message>,
        shares: Option<Box<ForwardTargetGroups>>,
        receipt: Option<Receipt>,
        now: Instant,
    ) {
        self.last += 1;
        self.receipts += usize::from(receipt.is_some());
        // No publisher would send this message again, so it has to be stored, also behind forwards whose publishers still wait.
        if receipt.is_none() && self.receipts > 0 {
            self.store_unaccepted();
        }
        self.has_expiring |= message.expires_at.is_some();
        let is_latest_only = self.charge.budget().blocks().latest_only.filters.matches(message.topic());
        let mut forward = Forward::new(self.last, SavedForward { publication, message, since: now });
        (forward.shares, forward.receipt) = (shares, receipt);
        self.log.backlog.push(forward);
        if is_latest_only {
            self.replace_older();
        }
        self.charge.set(self.unacked_count_and_bytes().1);
    }

    /// Appends the forwards of another stream. No publisher waits for them.
    pub fn append(&mut self, ForwardStreamSnapshot { loose, runs }: ForwardStreamSnapshot) {
        let loose = loose.into_iter().map(|(sequence, forward)| Forward::new(sequence, forward));
        let mut items = merge_entries_with_runs(loose, runs).peekable();
        while let Some(item) = items.next() {
            match item {
                BacklogItem::Loose(it) => self.push(it.publication, it.message, None, None, it.since),
                BacklogItem::Stub(stub) => {
                    let mut stubs = stub.collect_consecutive(&mut items);
                    (self.last + 1..).zip(&mut stubs).for_each(|(number, stub)| stub.number = number);
                    self.last += stubs.len() as u64;
                    self.log.backlog.push_stubs(stubs);
                }
            }
        }
        self.recount_accepted();
    }

    /// Notes that the destination of the last forward cannot be reached, so that its publisher does not wait for it.
    pub fn unblock_last_publisher(&mut self, done: &mut Vec<Receipt>) {
        self.unblock_publishers_while(self.last, |_| true, done);
    }

    /// Returns the number of the newest forward that was ever appended.
    pub fn last(&self) -> u64 {
        self.last
    }

    /// Returns the position of the newest forward that is kept, or 0. The destination will eventually reach that
    /// position.
    pub fn newest_kept_position(&self) -> u64 {
        self.log.last_number()
    }

    /// Returns whether no forward up to this one waits for an acknowledgement.
    pub fn is_done(&self, sequence: u64) -> bool {
        self.is_empty() || self.first > sequence
    }

    /// Returns whether no forward waits for an acknowledgement.
    pub fn is_empty(&self) -> bool {
        self.first > self.last
    }

    /// Returns whether the stream has reached its own limits, or all buffers together have reached theirs.
    pub fn is_full(&self) -> bool {
        let (messages, bytes) = self.unacked_count_and_bytes();
        messages >= self.limits.messages || bytes >= self.limits.bytes || self.charge.budget().is_over()
    }

    /// Returns whether the destination must still get a forward that no publisher waits for any more.
    pub fn is_late(&self) -> bool {
        !self.is_empty()
            && self.log.loaded_from(self.first).next().is_none_or(|oldest| oldest.receipt.is_none())
    }

    /// Resumes the stream on a new link or path. The destination has received the forwards up to `received`.
    pub fn handle_link_up(&mut self, received: u64, now: Instant, done: &mut Vec<Receipt>) {
        // Caps the position, so that a peer which claims a huge one cannot make the sequence numbers overflow.
        let received = received.min(u64::MAX / 4);
        if received > self.last {
            self.renumber_after(received);
        }
        // The destination may be ahead of what was sent from here, if another node has delivered forwards in this
        // node's place.
        self.sent_ever = self.sent_ever.max(received);
        self.mark_unaccepted_after(received, now);
        // The destination may have the newest forwards only in memory, so this node stores them. The next
        // acknowledgement tells which may be deleted.
        if self.charge.budget().publishers_wait_for_storage() && received >= self.first {
            self.handle_received_not_durable(received, done);
        }
        self.accept(received, now, done);
        self.acked = received;
        self.rewind();
    }

    /// Sends everything again that the destination is not known to have, because the link or path has changed.
    pub fn rewind(&mut self) {
        self.sent = self.acked;
        self.under_way = 0;
        self.pace.reset();
        self.ahead = Default::default();
    }

    /// Returns when the oldest forward was appended that was sent and is not acknowledged.
    pub fn waiting_since(&self) -> Option<Instant> {
        self.log.loaded_from(self.first).next().filter(|_| self.first <= self.sent).map(|oldest| oldest.since)
    }

    /// Renumbers the unaccepted forwards to follow `received`, which is beyond this stream's last position. The
    /// destination may remember an earlier stream of this incarnation, which was dropped when the peer was removed.
    pub fn renumber_after(&mut self, received: u64) {
        let (first, shift) = (self.first, received + 1 - self.first);
        let mut items = self.log.backlog.split_off(first).peekable();
        while let Some(item) = items.next() {
            match item {
                BacklogItem::Loose(mut forward) => {
                    self.log.mark_for_deletion([&forward]);
                    forward.sequence += shift;
                    self.log.backlog.push(forward);
                }
                BacklogItem::Stub(stub) => {
                    let mut stubs = stub.collect_consecutive(&mut items);
                    stubs.iter_mut().for_each(|stub| stub.number += shift);
                    self.log.backlog.push_stubs(stubs);
                }
            }
        }
        self.awaiting_storage.iter_mut().for_each(|(sequence, _)| *sequence += shift);
        self.to_store += if self.to_store >= first { shift } else { 0 };
        (self.first, self.last, self.saved) = (first + shift, self.last + shift, self.saved.min(first - 1));
        self.sent_ever = received;
    }

    /// Marks the forwards after `received` as unaccepted again, because the destination has restarted and lost them.
    /// Those that are still kept are sent again.
    fn mark_unaccepted_after(&mut self, received: u64, now: Instant) {
        if received + 1 < self.first {
            self.drop_accepted_shares();
            let (first, from) = (self.first, self.log.index_of(received + 1));
            self.log
                .backlog
                .in_memory_entries_mut(from)
                .take_while(|it| it.sequence < first)
                .for_each(|it| it.since = now);
            self.first = received + 1;
            self.recount_accepted();
        }
    }

    /// Sets the network delay to the destination, and whether the destination is in another site.
    pub fn set_delay(&mut self, delay: PathDelay, is_far: bool) {
        (self.pace.delay, self.pace.is_far) = (delay, is_far);
    }

    /// Returns the network delay to the destination: the time that an acknowledgement takes.
    pub fn delay(&self) -> PathDelay {
        self.pace.delay
    }

    /// Returns the longest time that an acknowledgement has taken lately, with the queues of all hops.
    pub fn slowest_recent_ack(&self) -> Duration {
        self.pace.slowest
    }

    /// Returns the last forward that was sent or skipped on the current link or path.
    pub fn sent(&self) -> u64 {
        self.sent
    }

    /// Returns an upper bound on the number of forwards that were not sent on the current link or path.
    pub fn unsent(&self) -> u64 {
        self.last.saturating_sub(self.sent.max(self.first - 1))
    }

    /// Returns the number of the next publish to send and its size, if it is in memory.
    pub fn peek(&self) -> Option<(u64, usize)> {
        self.log
            .loaded_from((self.sent + 1).max(self.first))
            .next()
            .map(|it| (it.publication.number, it.size()))
    }

    /// Returns the next frame to send. Returns `None` if there is none, the window is full, or the next forward is not
    /// in memory.
    pub fn poll_send(&mut self, now: Instant) -> Option<OutgoingStreamFrame<'_>> {
        let from = (self.sent + 1).max(self.first);
        if self.pause.is_some() || self.sent >= self.last {
            return None;
        }
        if self.has_expiring && self.log.loaded_from(from).next().is_some_and(|it| it.message.is_expired(now))
        {
            self.drop_expired(from, now);
        }
        let next = self.log.next_number(from).unwrap_or(self.last + 1);
        if next > self.sent + 1 {
            self.note_sent(next - 1);
            return Some(OutgoingStreamFrame::Skip(self.sent));
        }
        if (self.newest.is_some() || matches!(self.sieve, UnroutedForwardFilter::Open(..)))
            && let Some(last) = self.last_unwanted_from(next)
        {
            self.log.backlog.unload(|run| run.first() >= next && run.last() <= last);
            self.note_sent(last);
            return Some(OutgoingStreamFrame::Skip(last));
        }
        if self.under_way >= self.pace.window() {
            self.pace.handle_full();
            return None;
        }
        if next - self.first >= DELAYED_FORWARDS_WINDOW
            && !self.pace.is_far
            && self.is_late()
            // Replaced and expired forwards have left gaps in the numbers.
            && (self.log.index_of(next) - self.log.index_of(self.first)) as u64 >= self.delayed_forwards_window()
        {
            return None;
        }
        let forward = self.log.entry(next)?;
        let again = next <= self.sent_ever;
        (self.sent, self.sent_ever) = (next, self.sent_ever.max(next));
        self.under_way += forward.size();
        self.pace.handle_sent(next, now);
        let place = ForwardPosition { sequence: next, publication: forward.publication };
        let (shares, late) = (forward.shares.as_deref(), forward.receipt.is_none());
        Some(OutgoingStreamFrame::Forward(OutgoingForward {
            place,
            message: &forward.message,
            shares,
            again,
            late,
        }))
    }

    /// Returns the end of the forwards from this position on that are skipped. Counts those that newer ones have replaced.
    fn last_unwanted_from(&self, next: u64) -> Option<u64> {
        let unwanted = || self.log.loaded_from(next).take_while(|it| self.is_unwanted(it));
        let replaced = unwanted()
            .filter(|it| self.is_replaced(it))
            .inspect(|it| MessageEvent::obsolete(Obsolescence::Replaced, || it.describe().0))
            .filter(|it| it.sequence > self.sent_ever)
            .count();
        self.newest.iter().filter(|_| replaced > 0).for_each(|newest| newest.count_replaced(replaced as u64));
        unwanted().last().map(|it| it.sequence)
    }

    fn is_unwanted(&self, forward: &Forward) -> bool {
        forward.shares.is_none() && self.sieve.drops(forward.message.topic()) || self.is_replaced(forward)
    }

    /// Returns the copy numbers of the shared-subscription messages that the destination has stored since the last
    /// call. This node can delete them from its own disk.
    pub fn take_copies_stored_by_peer(&mut self) -> Vec<u64> {
        std::mem::take(&mut self.handed_on)
    }

    /// Withdraws from the queued forwards the shared subscriptions whose copy numbers `is_revoked` accepts, because
    /// members on other nodes get these messages now.
    pub fn revoke(&mut self, is_revoked: impl Fn(u64) -> bool) {
        for shares in self.log.backlog.in_memory_entries_mut(0).filter_map(|forward| forward.shares.as_mut())
        {
            shares.list.retain(|share| !is_revoked(share.copy));
        }
    }

    /// Handles an acknowledgement: the destination has accepted all forwards up to `sequence`, and no session needs
    /// those up to `released` any more. Returns how many forwards are newly accepted.
    pub fn handle_ack(&mut self, sequence: u64, released: u64, now: Instant, done: &mut Vec<Receipt>) -> u64 {
        let settled = self.accept(sequence, now, done);
        self.release(released);
        self.trim_accepted();
        settled
    }

    /// Notes that the destination has the forwards up to `sequence`, but does not keep them safe. Their publishers wait
    /// until this node has stored them.
    pub fn handle_received_not_durable(&mut self, sequence: u64, done: &mut Vec<Receipt>) {
        self.unblock_publishers_while(self.first, |forward| forward.sequence <= sequence, done);
        (self.pinned_through, self.is_overdue) = (self.pinned_through.max(sequence.min(self.last)), true);
    }

    /// Returns the publishes of the forwards at these positions.
    pub fn publishes(&self, positions: std::ops::RangeInclusive<u64>) -> CountedPublishIds {
        self.log.publishes(positions)
    }

    /// Returns the forwards after `position` that non-shared subscriptions on the destination have received or will
    /// receive.
    pub fn forwards_after(&self, position: u64) -> ForwardStreamSnapshot {
        self.log.after(position)
    }

    fn accept(&mut self, sequence: u64, now: Instant, done: &mut Vec<Receipt>) -> u64 {
        let (sequence, before, from) =
            (sequence.min(self.last), self.accepted.0, self.log.index_of(self.first));
        for forward in self.log.backlog.in_memory_entries_mut(from).take_while(|it| it.sequence <= sequence) {
            if let (None, Some(shares)) = (&forward.receipt, &forward.shares)
                && forward.sequence > self.pinned_through
            {
                let copies = shares.list.iter().map(|share| share.copy);
                self.handed_on.extend(copies.filter(|copy| JobLeaseId::of_copy(*copy).is_none()));
            }
            self.receipts -= usize::from(forward.receipt.is_some());
            done.extend(forward.receipt.take());
            if forward.sequence <= self.sent {
                self.under_way = self.under_way.saturating_sub(forward.size());
            }
            self.accepted = (self.accepted.0 + 1, self.accepted.1 + forward.size());
            forward.shares.take_if(|shares| !shares.only);
            self.void += usize::from(forward.shares.is_some());
        }
        self.first = self.first.max(sequence + 1);
        self.advance_past_dropped(done);
        if self.log.has_messages_in_blocks() {
            let first = self.first;
            self.log.backlog.unload(|run| run.last() < first);
            self.recount_accepted();
        }
        self.pace.handle_ack(sequence, now);
        self.acked = self.acked.max(sequence);
        self.accepted.0.saturating_sub(before) as u64
    }

    /// Drops the accepted forwards up to this one.
    fn release(&mut self, released: u64) {
        let had_runs = self.log.has_messages_in_blocks();
        self.log.backlog.remove_through(released.min(self.first - 1), |forward| {
            self.accepted =
                (self.accepted.0.saturating_sub(1), self.accepted.1.saturating_sub(forward.size()));
            self.void -= usize::from(forward.shares.is_some() && self.void > 0);
        });
        if had_runs {
            self.recount_accepted();
        }
    }

    /// Advances `first` past dropped forwards. Adds to `done` the receipts that waited for storage, and whose forwards
    /// are now accepted or dropped.
    fn advance_past_dropped(&mut self, done: &mut Vec<Receipt>) {
        self.skip_gap();
        if !self.awaiting_storage.is_empty() {
            let accepted = self.pinned_through + 1..self.first;
            let goes = |(at, _): &mut (u64, Receipt)| *at == 0 || accepted.contains(at);
            done.extend(self.awaiting_storage.extract_if(.., goes).map(|(_, receipt)| receipt));
        }
    }

    fn skip_gap(&mut self) {
        self.first = self.log.next_number(self.first).unwrap_or(self.last + 1);
        if self.sent < self.first {
            self.under_way = 0;
        }
        self.charge.set(self.unacked_count_and_bytes().1);
    }

    /// Counts the accepted forwards again, after a change that was not at either end of the stream.
    fn recount_accepted(&mut self) {
        self.accepted = self.log.size_before(self.first);
        self.skip_gap();
    }

    /// Confirms the receipts of forwards that were appended before `now - patience`. Their publishers do not wait for
    /// the acknowledgement any longer: it is enough that the forwards are in the buffer, and stored if clients wait
    /// for that.
    pub fn confirm_overdue_receipts(&mut self, now: Instant, patience: Duration, done: &mut Vec<Receipt>) {
        if !self.charge.budget().publishers_wait_for_storage() {
            self.confirm_stored(u64::MAX, done);
        }
        if self.receipts > 0 {
            self.unblock_publishers_while(
                self.first,
                |forward| now.saturating_duration_since(forward.since) >= patience,
                done,
            );
        }
    }

    /// Stops publishers from waiting for the destination, for the forwards from position `from` on while `goes` holds.
    /// Their receipts go to `done`, or wait for storage if that is required.
    fn unblock_publishers_while(
        &mut self,
        from: u64,
        goes: impl Fn(&Forward) -> bool,
        done: &mut Vec<Receipt>,
    ) {
        let (waits_for_storage, from) =
            (self.charge.budget().publishers_wait_for_storage(), self.log.index_of(from));
        let waiting = self
            .log
            .backlog
            .in_memory_entries_mut(from)
            .filter(|it| it.receipt.is_some())
            .take_while(|it| goes(it));
        for (sequence, receipt) in waiting.filter_map(|it| Some((it.sequence, it.receipt.take()?))) {
            self.receipts -= 1;
            match waits_for_storage {
                true => self.awaiting_storage.push((sequence, receipt)),
                false => done.push(receipt),
            }
        }
    }

    /// Returns the count, bytes and age of the forwards that the destination has not acknowledged.
    pub fn backlog(&self, now: Instant) -> BacklogSize {
        let (messages, bytes) = self.unacked_count_and_bytes();
        BacklogSize { messages, bytes, oldest: self.log.age_from(self.first, now) }
    }

    /// Returns the count and the bytes of the forwards that the destination has not acknowledged.
    #[inline]
    fn unacked_count_and_bytes(&self) -> (usize, usize) {
        (self.log.len().saturating_sub(self.accepted.0), self.log.bytes().saturating_sub(self.accepted.1))
    }

    fn delayed_forwards_window(&self) -> u64 {
        DELAYED_FORWARDS_WINDOW
            * (1 + self.pace.delay.total().div_duration_f64(PATH_DELAY_PER_EXTRA_WINDOW) as u64)
    }

    fn note_sent(&mut self, sequence: u64) {
        self.sent = sequence;
        self.sent_ever = self.sent_ever.max(sequence);
    }
}
