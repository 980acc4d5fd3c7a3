//! The sending end of a stream. It has the forwards that a destination has not acknowledged yet, limited in number,
//! bytes and age.

mod saved;

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::budget::{Charge, ForwardBudget};
use super::limits::{ForwardLimits, ForwardOverflow};
use super::replayable::{ReplayableForwards, Replayed};
use super::send_window::SendWindow;
use super::wire::{Publication, Shares, StreamPosition};
use crate::cluster::host::Receipt;
use crate::message::Message;
use crate::topic::Topic;
use saved::SavedPart;
pub use saved::{RESEND_BYTES, SavedForward};

/// How many messages a live peer's buffer may hold beyond twice its limit. Clients may already have sent them when it
/// was full.
const LIVE_SLACK: usize = 4096;
/// The maximum number of messages that one non-urgent check covers, so that no task waits long for the stream.
const TIDY_MAX: usize = 4096;
/// How many forwards may be in flight while no publisher waits for the first of them. Such forwards have been delayed
/// and arrive together. They are limited so that subscribers, who have received nothing meanwhile, have room for them.
const LATE_WINDOW: u64 = 256;
/// An empty buffer with room for more messages than this releases its memory.
const IDLE_CAPACITY: usize = 16 << 10;

/// Forwards of QoS 1 and 2 to one destination, oldest first.
#[derive(Debug)]
pub struct ForwardStream {
    entries: VecDeque<Entry>,
    /// The sequence number of the first entry. The others follow without gaps.
    first: u64,
    /// The last forward that was sent or skipped on the current way.
    sent: u64,
    /// The last forward that the destination is known to have.
    acked: u64,
    /// The highest forward that was sent or skipped on any way.
    sent_ever: u64,
    bytes: usize,
    /// The bytes that were sent on the current link and that the destination has not acknowledged.
    under_way: usize,
    pace: SendWindow,
    /// The number of entries with a publisher that waits for the receipt.
    receipts: usize,
    /// The number of entries that expire, and the sequence number of the entry to check next.
    expiring: usize,
    look_at: u64,
    expired: u64,
    limits: ForwardLimits,
    charge: Charge,
    /// The numbers of the copies of dropped shared messages. Their origin must choose other members for them.
    lost: Vec<u64>,
    /// The forwards that the destination has accepted and not released.
    replayable: ReplayableForwards,
    saved: SavedPart,
    /// Whether nothing is sent for now.
    pub is_paused: bool,
}

#[derive(Debug)]
struct Entry {
    publication: Publication,
    /// `None` if the message has expired. Then its number is skipped.
    message: Option<Arc<Message>>,
    shares: Option<Box<Shares>>,
    /// The publisher that waits for the acknowledgement.
    receipt: Option<Receipt>,
    /// Whether the publisher waits only until this node has stored the forward.
    is_let_go: bool,
    since: Instant,
}

/// Forwards that wait for their acknowledgement.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Backlog {
    /// The number of forwards.
    pub messages: usize,
    /// Their size in bytes.
    pub bytes: usize,
    /// How long the oldest has waited.
    pub oldest: Duration,
}

/// The next frame to send.
#[derive(Debug)]
pub enum Outgoing<'a> {
    /// Announces that no forward up to this number will come.
    Skip(u64),
    /// A forward.
    Forward(Forwarding<'a>),
}

/// A forward to send.
#[derive(Debug)]
pub struct Forwarding<'a> {
    /// Its position in the stream.
    pub place: StreamPosition,
    /// The message.
    pub message: &'a Message,
    /// The receivers other than plain subscribers.
    pub shares: Option<&'a Shares>,
    /// Whether it was sent before on an earlier link.
    pub again: bool,
    /// Whether no publisher waits for it any more.
    pub late: bool,
}

impl ForwardStream {
    /// Creates an empty stream. The first forward has number 1.
    pub fn new(limits: ForwardLimits, budget: Arc<ForwardBudget>) -> ForwardStream {
        ForwardStream {
            entries: VecDeque::new(),
            first: 1,
            sent: 0,
            acked: 0,
            sent_ever: 0,
            bytes: 0,
            under_way: 0,
            pace: SendWindow::default(),
            receipts: 0,
            expiring: 0,
            look_at: 0,
            expired: 0,
            limits,
            charge: Charge::new(budget),
            lost: Vec::new(),
            replayable: ReplayableForwards::default(),
            saved: SavedPart::default(),
            is_paused: false,
        }
    }

    /// Appends a forward. This may exceed the limits. Then call [`ForwardStream::trim`], or accept no more forwards.
    pub fn push(
        &mut self,
        publication: Publication,
        message: Arc<Message>,
        shares: Option<Box<Shares>>,
        receipt: Option<Receipt>,
        now: Instant,
    ) {
        self.bytes += message.size();
        self.charge.set(self.bytes);
        self.receipts += usize::from(receipt.is_some());
        self.expiring += usize::from(message.expires_at.is_some());
        self.entries.push_back(Entry {
            publication,
            message: Some(message),
            shares,
            receipt,
            is_let_go: false,
            since: now,
        });
    }

    /// Notes that the destination of the last forward cannot be reached, so that its publisher does not wait for it.
    pub fn confirm_last(&mut self, done: &mut Vec<Receipt>) {
        if let Some(last) = self.entries.len().checked_sub(1) {
            self.confirm(last, done);
        }
    }

    /// Returns the number of the newest forward that was ever appended.
    pub fn last(&self) -> u64 {
        self.first + self.entries.len() as u64 - 1
    }

    /// Returns whether no forward up to this one waits for an acknowledgement.
    pub fn is_done(&self, sequence: u64) -> bool {
        self.entries.is_empty() || self.first > sequence
    }

    /// Returns whether no forward waits for an acknowledgement.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Returns whether the stream has reached its own limits, or all buffers together have reached theirs.
    pub fn is_full(&self) -> bool {
        self.entries.len() >= self.limits.messages
            || self.bytes >= self.limits.bytes
            || self.charge.budget().is_over()
    }

    /// Returns whether the destination must still get a forward that no publisher waits for any more.
    pub fn is_late(&self) -> bool {
        self.entries.front().is_some_and(Entry::is_late)
    }

    /// Drops the oldest forwards until the limits are kept. Returns how many were dropped. For a live peer there is
    /// twice as much room and a little more, because its publishers are slowed down. With
    /// [`ForwardOverflow::Refuse`], the room is doubled, too, because acknowledged messages must not be dropped. The
    /// receipts of the dropped forwards are added to `done`, because no acknowledgement will confirm them.
    pub fn trim(&mut self, live: bool, done: &mut Vec<Receipt>) -> u64 {
        let ForwardLimits { messages, bytes, overflow, .. } = self.limits;
        let lenient = live || overflow == ForwardOverflow::Refuse;
        let (messages, bytes) =
            if lenient { (2 * messages + LIVE_SLACK, 2 * bytes) } else { (messages, bytes) };
        let mut dropped = 0;
        while self.entries.len() > messages || self.bytes > bytes {
            dropped += self.lose_oldest(done);
        }
        dropped
    }

    /// Drops the oldest forwards until at least `bytes` bytes are freed. Returns how many messages were dropped.
    pub fn give_up(&mut self, bytes: usize, done: &mut Vec<Receipt>) -> u64 {
        let rest = self.bytes.saturating_sub(bytes);
        let mut dropped = 0;
        while self.bytes > rest {
            dropped += self.lose_oldest(done);
        }
        dropped
    }

    /// Drops expired messages, and messages that have waited too long for an unreachable destination. Each call handles
    /// a limited number of them. Returns how many were too old. [`ForwardStream::take_expired`] returns the number of
    /// the others.
    pub fn tidy(&mut self, reachable: bool, now: Instant, done: &mut Vec<Receipt>) -> u64 {
        let mut aged = 0;
        if !reachable {
            let is_old = |entry: &Entry| now.saturating_duration_since(entry.since) >= self.limits.age;
            let old = self.entries.iter().take(TIDY_MAX).take_while(|entry| is_old(entry)).count();
            for _ in 0..old {
                aged += self.lose_oldest(done);
            }
        }
        if self.expiring > 0 {
            // Messages in flight are not checked.
            let from = if reachable { self.sent + 1 } else { self.first };
            let at = self.look_at.max(from).max(self.first) - self.first;
            let until = (at as usize + TIDY_MAX).min(self.entries.len());
            for at in at as usize..until {
                if self.entries[at].is_expired(now) {
                    self.bury(at);
                    self.confirm(at, done);
                }
            }
            self.look_at = if until == self.entries.len() { 0 } else { self.first + until as u64 };
        }
        self.drop_buried(done);
        aged
    }

    /// Returns how many messages have expired since the last call.
    pub fn take_expired(&mut self) -> u64 {
        std::mem::take(&mut self.expired)
    }

    /// Notes that there is a way to the destination, which has received the stream up to `received`.
    pub fn handle_link_up(&mut self, received: u64, now: Instant, done: &mut Vec<Receipt>) {
        // No real stream reaches such a number. If a peer claims it, there must still be numbers left.
        let received = received.min(u64::MAX / 2);
        if received > self.last() {
            self.continue_after(received);
        }
        // An heir may have delivered forwards that were not sent from here.
        self.sent_ever = self.sent_ever.max(received);
        self.under_way = 0;
        self.take_back(received, now);
        // The next acknowledgement tells which of these forwards the destination has released.
        self.accept(received, now, done);
        self.acked = received;
        self.rewind();
    }

    /// Sends everything again that the destination is not known to have, because the way has changed.
    pub fn rewind(&mut self) {
        self.sent = self.acked;
        self.under_way = 0;
        self.pace = SendWindow::default();
    }

    /// Returns when the oldest forward was appended that was sent and is not acknowledged.
    pub fn waiting_since(&self) -> Option<Instant> {
        self.entries.front().filter(|_| self.first <= self.sent).map(|oldest| oldest.since)
    }

    /// Continues the stream after `received`, which is more than this stream has ever had. The destination may remember
    /// an earlier stream of this replica, which was dropped together with the destination.
    pub fn continue_after(&mut self, received: u64) {
        self.saved.renumber();
        self.first = received + 1;
        self.sent_ever = received;
        self.look_at = 0;
    }

    /// Takes back forwards after `received` that the destination had accepted. It has restarted since and does not have
    /// them any more. Those that are still kept are sent again.
    fn take_back(&mut self, received: u64, now: Instant) {
        for (sequence, Replayed { publication, message }, _) in
            self.replayable.take_after(received).into_iter().rev()
        {
            // The forwards between them were for groups only, or are not kept. Their numbers are skipped.
            while self.first > sequence + 1 {
                self.first -= 1;
                let publication = Publication { number: 0, retained: None };
                self.entries.push_front(Entry {
                    publication,
                    message: None,
                    shares: None,
                    receipt: None,
                    is_let_go: false,
                    since: now,
                });
            }
            self.first = sequence;
            self.bytes += message.size();
            self.expiring += usize::from(message.expires_at.is_some());
            self.entries.push_front(Entry {
                publication,
                message: Some(message),
                shares: None,
                receipt: None,
                is_let_go: false,
                since: now,
            });
        }
        self.charge.set(self.bytes);
    }

    /// Returns the next frame for the current way. Returns `None` while the window is full.
    pub fn poll_send(&mut self, now: Instant) -> Option<Outgoing<'_>> {
        if self.is_paused {
            return None;
        }
        let mut next = (self.sent + 1).max(self.first);
        while let Some(at) = self.index_of(next)
            && self.bury_expired(at, now)
        {
            next += 1;
        }
        if next > self.sent + 1 {
            self.note_sent(next - 1);
            return Some(Outgoing::Skip(self.sent));
        }
        let at = self.index_of(next)?;
        if self.under_way >= self.pace.window() {
            self.pace.handle_full();
            return None;
        }
        if next - self.first >= LATE_WINDOW && self.is_late() {
            return None;
        }
        let again = next <= self.sent_ever;
        self.note_sent(next);
        let entry = self.entries.get(at)?;
        let message = entry.message.as_ref()?;
        self.under_way += message.size();
        self.pace.handle_sent(next, now);
        let place = StreamPosition { sequence: next, publication: entry.publication };
        let (shares, late) = (entry.shares.as_deref(), entry.is_late());
        Some(Outgoing::Forward(Forwarding { place, message, shares, again, late }))
    }

    /// Removes shared messages for which other nodes choose members now.
    pub fn revoke(&mut self, is_revoked: impl Fn(u64) -> bool) {
        for shares in self.entries.iter_mut().filter_map(|entry| entry.shares.as_mut()) {
            shares.list.retain(|share| !is_revoked(share.copy));
        }
    }

    /// Returns the copies of shared messages that were dropped since the last call.
    pub fn take_lost(&mut self) -> Vec<u64> {
        std::mem::take(&mut self.lost)
    }

    /// Notes that the destination has accepted all forwards up to `sequence`, and has released those up to `released`,
    /// which sessions that have moved from there do not need any more. Returns how many forwards are settled by this.
    pub fn handle_ack(&mut self, sequence: u64, released: u64, now: Instant, done: &mut Vec<Receipt>) -> u64 {
        self.replayable.release(released);
        self.accept(sequence, now, done)
    }

    /// Returns the publishes after `position` that plain subscribers of the destination have received or will receive,
    /// and whose topics `matches` accepts, oldest first.
    pub fn replay(&self, position: u64, matches: &dyn Fn(Topic<'_>) -> bool) -> Vec<Replayed> {
        let waiting = self.entries.iter().zip(self.first..).filter(|(_, sequence)| *sequence > position);
        let waiting = waiting.filter_map(|(entry, _)| entry.replayed());
        let all = self.replayable.after(position).map(|(_, replayed, _)| replayed.clone()).chain(waiting);
        all.filter(|replayed| Topic::new(replayed.message.topic()).is_ok_and(matches)).collect()
    }

    /// Returns how many accepted forwards were dropped before the destination had released them, and resets that
    /// number.
    pub fn take_unkept(&mut self) -> u64 {
        self.replayable.take_dropped()
    }

    fn accept(&mut self, sequence: u64, now: Instant, done: &mut Vec<Receipt>) -> u64 {
        let mut acked = 0;
        while !self.entries.is_empty() && self.first <= sequence {
            if self.first > self.replayable.released()
                && let Some((replayed, since)) =
                    self.entries.front().and_then(|it| Some((it.replayed()?, it.since)))
            {
                self.replayable.push(self.first, replayed, since, &self.limits);
            }
            acked += self.drop_oldest(done);
        }
        self.drop_buried(done);
        self.pace.handle_ack(sequence, now);
        self.acked = self.acked.max(sequence.min(self.last()));
        acked
    }

    /// Confirms the receipts of forwards that were appended before `now - patience`. Their publishers do not wait for
    /// the acknowledgement any longer: it is enough that the forwards are in the buffer, and stored if clients wait
    /// for that.
    pub fn confirm_receipts(&mut self, now: Instant, patience: Duration, done: &mut Vec<Receipt>) {
        if self.receipts == 0 {
            return;
        }
        for at in 0..self.entries.len() {
            if now.saturating_duration_since(self.entries[at].since) < patience {
                return;
            }
            self.confirm(at, done);
        }
    }

    /// Returns the forwards that wait for their acknowledgement.
    pub fn backlog(&self, now: Instant) -> Backlog {
        let oldest = self.entries.front().map(|entry| now.saturating_duration_since(entry.since));
        Backlog { messages: self.entries.len(), bytes: self.bytes, oldest: oldest.unwrap_or_default() }
    }

    fn index_of(&self, sequence: u64) -> Option<usize> {
        let at = usize::try_from(sequence.checked_sub(self.first)?).ok()?;
        (at < self.entries.len()).then_some(at)
    }

    fn note_sent(&mut self, sequence: u64) {
        self.sent = sequence;
        self.sent_ever = self.sent_ever.max(sequence);
    }

    fn confirm(&mut self, at: usize, done: &mut Vec<Receipt>) {
        let waits_for_storage = self.charge.budget().waits_for_storage();
        let entry = &mut self.entries[at];
        entry.is_let_go = true;
        if waits_for_storage && entry.message.is_some() {
            return;
        }
        if let Some(receipt) = entry.receipt.take() {
            self.receipts -= 1;
            done.push(receipt);
        }
    }

    /// Returns whether the entry has no message any more. Removes the message if it has expired by now.
    fn bury_expired(&mut self, at: usize, now: Instant) -> bool {
        let entry = &self.entries[at];
        if entry.is_expired(now) {
            self.bury(at);
        }
        self.entries[at].message.is_none()
    }

    /// Removes an expired message. Its entry stays, because its number is still used.
    fn bury(&mut self, at: usize) {
        let carried = self.first + at as u64 <= self.sent;
        let entry = &mut self.entries[at];
        let Some(message) = entry.message.take() else { return };
        self.lost.extend(entry.take_copies());
        self.expired += 1;
        if carried {
            self.under_way = self.under_way.saturating_sub(message.size());
        }
        self.expiring -= usize::from(message.expires_at.is_some());
        self.bytes -= message.size();
        self.charge.set(self.bytes);
    }

    fn drop_buried(&mut self, done: &mut Vec<Receipt>) {
        while self.entries.front().is_some_and(|entry| entry.message.is_none()) {
            self.drop_oldest(done);
        }
    }

    /// Drops the oldest forward, which the destination will not get. Returns the number of lost messages, which is 0 if
    /// the message had expired.
    fn lose_oldest(&mut self, done: &mut Vec<Receipt>) -> u64 {
        if let Some(entry) = self.entries.front_mut() {
            self.lost.extend(entry.take_copies());
        }
        self.drop_oldest(done)
    }

    fn drop_oldest(&mut self, done: &mut Vec<Receipt>) -> u64 {
        let Some(entry) = self.entries.pop_front() else { return 0 };
        self.first += 1;
        if self.entries.is_empty() && self.entries.capacity() > IDLE_CAPACITY {
            self.entries = VecDeque::new();
        }
        self.receipts -= usize::from(entry.receipt.is_some());
        done.extend(entry.receipt);
        let Some(message) = entry.message else { return 0 };
        if self.first <= self.sent + 1 {
            self.under_way = self.under_way.saturating_sub(message.size());
        }
        self.expiring -= usize::from(message.expires_at.is_some());
        self.bytes -= message.size();
        self.charge.set(self.bytes);
        1
    }
}

impl Entry {
    /// Returns the publish if plain subscribers get it.
    fn replayed(&self) -> Option<Replayed> {
        let is_plain = self.shares.as_ref().is_none_or(|shares| !shares.only);
        let message = self.message.as_ref().filter(|_| is_plain)?;
        Some(Replayed { publication: self.publication, message: message.clone() })
    }

    fn is_expired(&self, now: Instant) -> bool {
        self.message.as_ref().is_some_and(|message| message.is_expired(now))
    }

    fn is_late(&self) -> bool {
        self.is_let_go || self.receipt.is_none()
    }

    fn take_copies(&mut self) -> impl Iterator<Item = u64> + use<> {
        let shares = self.shares.take().map_or_else(Default::default, |shares| shares.list);
        shares.into_iter().map(|share| share.copy)
    }
}
