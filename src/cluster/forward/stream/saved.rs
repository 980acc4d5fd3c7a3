//! The part of a stream that is stored, on disk and on the keeper. It has the forwards that may be in no other place:
//! those whose publishers have been told that they are safe, and those that the destination does not release.

use std::ops::Range;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::ForwardStream;
use crate::cluster::forward::replayable::Replayed;
use crate::cluster::forward::wire::Publication;
use crate::cluster::host::Receipt;
use crate::message::Message;

/// A destination releases a forward within this time, unless it has failed, or a session that is elsewhere needs it.
const RELEASED_WITHIN: Duration = Duration::from_secs(1);
/// The bytes of one stream that a new keeper gets with one batch.
pub const RESEND_BYTES: usize = 2 << 20;

/// The numbers of the stored forwards.
#[derive(Debug, Default)]
pub(super) struct SavedPart {
    /// These were written. Those before the stream's oldest forward can be deleted.
    written: Range<u64>,
    /// These belong to no forward of the stream any more.
    obsolete: Vec<Range<u64>>,
    /// These were written, and a new keeper has still to get them.
    resend: Range<u64>,
    /// Whether the accepted forwards are to be written.
    is_overdue: bool,
}

/// A forward in a form that outlives the stream.
#[derive(Clone, Debug)]
pub struct SavedForward {
    /// The number of the publish, and its stamp if it was retained.
    pub publication: Publication,
    /// The message.
    pub message: Arc<Message>,
    /// When it was appended.
    pub since: Instant,
}

impl SavedPart {
    /// Notes that the forwards get other numbers. They are written again.
    pub fn renumber(&mut self) {
        let written = std::mem::take(&mut self.written);
        self.obsolete.extend((!written.is_empty()).then_some(written));
    }

    fn note_obsolete(&mut self, sequence: u64) {
        match self.obsolete.last_mut() {
            Some(last) if last.end == sequence => last.end += 1,
            _ => self.obsolete.push(sequence..sequence + 1),
        }
    }
}

impl ForwardStream {
    /// Calls `save` with the number of each forward that has changed since the last call, and with the forward if it is
    /// to be written. Otherwise it is to be deleted. Returns the number of the last forward that is on disk then.
    pub fn save(&mut self, mut save: impl FnMut(u64, Option<SavedForward>)) -> u64 {
        let (oldest, written) = (self.oldest(), self.saved.written.clone());
        for sequence in self.saved.obsolete.drain(..).flatten().chain(written.start..written.end.min(oldest))
        {
            save(sequence, None);
        }
        let from = written.end.max(oldest);
        let waiting = from.max(self.first);
        let late =
            self.entries.iter().skip((waiting - self.first) as usize).take_while(|it| it.is_late()).count();
        let end =
            if std::mem::take(&mut self.saved.is_overdue) || late > 0 { waiting + late as u64 } else { from };
        self.forwards(from..end).for_each(|(sequence, forward)| save(sequence, Some(forward)));
        self.saved.written = oldest.min(end)..end;
        end - 1
    }

    /// Notes that a new keeper has none of the stored forwards.
    pub fn begin_resend(&mut self) {
        self.saved.resend = self.saved.written.clone();
    }

    /// Calls `save` with the next stored forwards that a new keeper lacks. Returns whether there are more.
    pub fn resend(&mut self, mut save: impl FnMut(u64, Option<SavedForward>)) -> bool {
        let (mut bytes, left) = (0, std::mem::take(&mut self.saved.resend));
        let next =
            self.forwards(left.start..left.end.min(self.saved.written.end)).find(|(sequence, forward)| {
                bytes += forward.message.size();
                save(*sequence, Some(forward.clone()));
                bytes >= RESEND_BYTES
            });
        self.saved.resend = next.map_or(0..0, |(last, _)| last + 1..left.end);
        !self.saved.resend.is_empty()
    }

    /// Notes whether the accepted forwards are to be stored, because their destination does not release them.
    pub fn review_accepted(&mut self, is_reachable: bool, now: Instant) {
        let unsaved = self.replayable.after(self.saved.written.end.saturating_sub(1)).next();
        self.saved.is_overdue |=
            unsaved.is_some_and(|(.., since)| !is_reachable || now >= *since + RELEASED_WITHIN);
    }

    /// Returns the forwards with these numbers that plain subscribers get, accepted or not. Messages for members of
    /// shared subscriptions go to other members.
    pub fn forwards(&self, numbers: Range<u64>) -> impl Iterator<Item = (u64, SavedForward)> {
        let accepted = self.replayable.after(numbers.start.saturating_sub(1)).cloned();
        let waiting = numbers.start.max(self.first)..numbers.end.min(self.last() + 1);
        let waiting = waiting.filter_map(|sequence| {
            let entry = &self.entries[self.index_of(sequence)?];
            Some((sequence, entry.replayed()?, entry.since))
        });
        let all = accepted.take_while(move |(sequence, ..)| *sequence < numbers.end).chain(waiting);
        all.map(|(sequence, Replayed { publication, message }, since)| {
            (sequence, SavedForward { publication, message, since })
        })
    }

    /// Returns the number of the oldest forward that is kept, or of the next one.
    fn oldest(&self) -> u64 {
        self.replayable.after(0).next().map_or(self.first, |(sequence, ..)| *sequence)
    }

    /// Returns how many changes [`ForwardStream::save`] would report, or a little more.
    pub fn unsaved(&self) -> usize {
        let SavedPart { written, obsolete, is_overdue, .. } = &self.saved;
        let deleted = written.end.min(self.oldest()).saturating_sub(written.start);
        let next = written.end.max(self.first);
        let is_next_late = self.index_of(next).is_some_and(|at| self.entries[at].is_late());
        let added = if is_next_late { self.last() + 1 - next } else { 0 };
        let accepted = self.replayable.after(written.end.saturating_sub(1)).len();
        let obsolete: u64 = obsolete.iter().map(|range| range.end - range.start).sum();
        (deleted + added + obsolete) as usize + if is_next_late || *is_overdue { accepted } else { 0 }
    }

    /// Confirms the receipts that have waited until the forwards up to this one are on disk.
    pub fn handle_saved(&mut self, sequence: u64, done: &mut Vec<Receipt>) {
        if self.receipts == 0 {
            return;
        }
        let count = (sequence + 1).saturating_sub(self.first).min(self.entries.len() as u64);
        for entry in self.entries.range_mut(..count as usize).filter(|entry| entry.is_late()) {
            self.receipts -= usize::from(entry.receipt.is_some());
            done.extend(entry.receipt.take());
        }
    }

    /// Notes that a forward from before a restart is stored under this number. It is deleted there.
    pub fn delete_saved(&mut self, former: u64) {
        self.saved.note_obsolete(former);
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::time::Duration;

    use super::super::ForwardLimits;
    use super::*;
    use crate::cluster::forward::budget::ForwardBudget;
    use crate::cluster::host::Confirm;
    use crate::topic::Topic;

    struct Publisher;

    impl Confirm for Publisher {
        fn confirm(&self, _: &[Receipt], _: Instant) {}
    }

    fn receipt(slot: u64) -> Receipt {
        Receipt { to: Arc::new(Publisher), slot }
    }

    #[test]
    fn what_publishers_need_not_wait_for_is_saved() {
        let now = Instant::now();
        let mut stream =
            ForwardStream::new(ForwardLimits::default(), Arc::new(ForwardBudget::new(usize::MAX)));
        let mut disk: BTreeMap<u64, String> = BTreeMap::new();
        let mut save = |stream: &mut ForwardStream| {
            let unsaved = stream.unsaved();
            let mut changes = 0;
            stream.save(|sequence, forward| {
                changes += 1;
                match forward {
                    Some(forward) => drop(disk.insert(sequence, forward.message.topic().to_owned())),
                    None => assert!(disk.remove(&sequence).is_some()),
                }
            });
            assert!(changes <= unsaved);
            assert_eq!(stream.unsaved(), 0);
            disk.iter().map(|(sequence, topic)| format!("{sequence} {topic}")).collect::<Vec<_>>().join(", ")
        };
        let push = |stream: &mut ForwardStream, topic: &str, receipt| {
            let message = Arc::new(Message::new(Topic::new(topic).unwrap(), ""));
            stream.push(Publication { number: 0, retained: None }, message, None, receipt, now);
        };
        push(&mut stream, "a", None);
        push(&mut stream, "b", None);
        push(&mut stream, "waits", Some(receipt(1)));
        push(&mut stream, "c", None);
        assert_eq!(save(&mut stream), "1 a, 2 b");
        stream.confirm_receipts(now, Duration::ZERO, &mut Vec::new());
        assert_eq!(save(&mut stream), "1 a, 2 b, 3 waits, 4 c");
        stream.handle_ack(2, 2, now, &mut Vec::new());
        assert_eq!(save(&mut stream), "3 waits, 4 c");
        // The destination remembers an earlier stream of this node.
        stream.handle_link_up(9, now, &mut Vec::new());
        assert_eq!(save(&mut stream), "10 waits, 11 c");
        stream.handle_ack(11, 11, now, &mut Vec::new());
        assert_eq!(save(&mut stream), "");
    }

    #[test]
    fn publishers_wait_until_the_message_for_an_unreachable_node_is_on_disk() {
        let now = Instant::now();
        let budget = Arc::new(ForwardBudget::new(usize::MAX));
        budget.wait_for_storage(true);
        let mut stream = ForwardStream::new(ForwardLimits::default(), budget.clone());
        let mut done = Vec::new();
        let message = || Arc::new(Message::new(Topic::new("t").unwrap(), ""));
        let publication = Publication { number: 0, retained: None };
        stream.push(publication, message(), None, Some(receipt(1)), now);
        stream.confirm_last(&mut done);
        assert!(done.is_empty());
        let saved = stream.save(|_, _| {});
        stream.push(publication, message(), None, Some(receipt(2)), now);
        stream.confirm_last(&mut done);
        stream.handle_saved(saved, &mut done);
        assert_eq!(done.iter().map(|receipt| receipt.slot).collect::<Vec<_>>(), [1]);
        // The disk fails.
        budget.wait_for_storage(false);
        stream.confirm_receipts(now, Duration::ZERO, &mut done);
        assert_eq!(done.iter().map(|receipt| receipt.slot).collect::<Vec<_>>(), [1, 2]);
    }
}
