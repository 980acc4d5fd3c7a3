//! The part of a stream that is on disk. It has the forwards that nobody but this node has to keep any more: their
//! publishers have been told that they are safe.

use std::ops::Range;
use std::sync::Arc;
use std::time::Instant;

use rumormq_gossip::Stamp;

use super::{Entry, ForwardStream};
use crate::cluster::forward::wire::Publication;
use crate::cluster::host::Receipt;
use crate::message::Message;

/// The numbers of the forwards on disk.
#[derive(Debug, Default)]
pub(super) struct SavedPart {
    /// These were written. Those before the stream's first forward can be deleted.
    written: Range<u64>,
    /// These belong to no forward of the stream any more.
    obsolete: Vec<Range<u64>>,
}

/// A forward in a form that outlives the stream.
#[derive(Clone, Debug)]
pub struct SavedForward {
    /// The stamp of the message if it was retained.
    pub retained: Option<Stamp>,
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
        let SavedPart { written, obsolete } = &mut self.saved;
        for sequence in obsolete.drain(..).flatten().chain(written.start..written.end.min(self.first)) {
            save(sequence, None);
        }
        let from = written.end.max(self.first);
        let new = self.entries.range((from - self.first) as usize..).take_while(|entry| entry.is_late());
        let mut next = from;
        for entry in new {
            if let Some(forward) = entry.saved() {
                save(next, Some(forward));
            }
            next += 1;
        }
        *written = self.first.min(next)..next;
        next - 1
    }

    /// Returns how many changes [`ForwardStream::save`] would report, or a little more.
    pub fn unsaved(&self) -> usize {
        let SavedPart { written, obsolete } = &self.saved;
        let deleted = written.end.min(self.first).saturating_sub(written.start);
        let next = written.end.max(self.first);
        let is_next_late = self.index_of(next).is_some_and(|at| self.entries[at].is_late());
        let added = if is_next_late { self.last() + 1 - next } else { 0 };
        let obsolete: u64 = obsolete.iter().map(|range| range.end - range.start).sum();
        (deleted + added + obsolete) as usize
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

    /// Appends a forward from before a restart. It gets a new number, and its place on disk is deleted. Without a
    /// forward, only that is done.
    pub fn restore(&mut self, former: u64, forward: Option<(Publication, SavedForward)>) {
        self.saved.note_obsolete(former);
        if let Some((publication, forward)) = forward {
            self.push(publication, forward.message, None, None, forward.since);
        }
    }
}

impl Entry {
    /// Returns the forward if plain subscribers get it. Messages for members of shared subscriptions go to other
    /// members.
    fn saved(&self) -> Option<SavedForward> {
        let replayed = self.replayed()?;
        let retained = replayed.publication.retained;
        Some(SavedForward { retained, message: replayed.message, since: self.since })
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
        budget.wait_for_disk(true);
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
        budget.wait_for_disk(false);
        stream.confirm_receipts(now, Duration::ZERO, &mut done);
        assert_eq!(done.iter().map(|receipt| receipt.slot).collect::<Vec<_>>(), [1, 2]);
    }
}
