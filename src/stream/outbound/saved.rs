//! Decides which forwards of a stream are stored, on disk and on the keeper. These are the ones that no other node may
//! have: those whose publishers are told that they are safe, and those that the destination does not allow to be
//! deleted.

use std::time::Instant;

use rumormq_custody::saver::REPLICA_DEFERRAL_MAX;
use rumormq_storage::backlog::MessageRun;

use super::ForwardStream;
use super::paging::FORWARD_RELEASE_TIMEOUT;
use crate::Receipt;
use crate::log::{Forward, ForwardLog, SavedForward};

impl ForwardStream {
    /// Calls `save` for each forward that has changed since the last call: with the forward to write it, or with `None`
    /// to delete it. Returns the position up to which the stream is stored once its paged-out runs are saved, too.
    pub fn save(&mut self, save: impl FnMut(u64, Option<SavedForward>)) -> u64 {
        let from = self.saved + 1;
        let sealed = self.log.runs().next_back().map_or(0, MessageRun::last);
        let accepted = std::mem::take(&mut self.is_overdue).then_some(self.first - 1);
        let late = self.unsaved_delayed_forwards(sealed).last().map(|forward| forward.sequence);
        let released = self.log.first_number().map_or(self.last, |oldest| oldest - 1);
        let wanted = Some(self.to_store).filter(|last| *last >= self.first);
        self.saved = self.saved.max(sealed).max(late.max(accepted).max(wanted).unwrap_or(0)).max(released);
        self.log.save(from..self.saved + 1, save);
        self.saved
    }

    /// Notes that the next save is to have all forwards so far, unless the destination accepts them before.
    pub fn store_unaccepted(&mut self) {
        self.to_store = self.last;
    }

    /// Returns the copy numbers of the shared-subscription messages in the unaccepted forwards that count as stored since
    /// the position `after`. These copies are stored in place of their forwards, whether or not a publisher waits for that.
    pub fn shared_copies_saved_after(&self, after: u64) -> impl Iterator<Item = u64> {
        let forwards = self.log.loose().range(self.log.index_of(self.first.max(after + 1))..);
        let shares =
            forwards.take_while(|it| it.sequence <= self.saved).filter_map(|it| it.shares.as_deref());
        shares.flat_map(|shares| &shares.list).map(|share| share.copy)
    }

    /// Returns the position up to which the stream is stored.
    pub fn saved_position(&self) -> u64 {
        self.saved
    }

    /// Returns the unaccepted, unstored forwards after the position `after`, up to the first one for which a publisher
    /// waits.
    fn unsaved_delayed_forwards(&self, after: u64) -> impl Iterator<Item = &Forward> {
        let from = self.first.max(self.saved.max(after) + 1);
        self.log.loose().range(self.log.index_of(from)..).take_while(|forward| forward.receipt.is_none())
    }

    /// Returns the stream's log, for storing and restoring that does not affect sending.
    pub fn stored(&mut self) -> &mut ForwardLog {
        &mut self.log
    }

    /// Marks the accepted forwards to be stored if the destination is unreachable, or is late in allowing their
    /// deletion.
    pub fn mark_accepted_to_save_if_due(&mut self, is_reachable: bool, now: Instant) {
        // The destination's replica may only be waiting for its turn. Replicating the forwards from here, too, would slow it
        // down further.
        let patience = FORWARD_RELEASE_TIMEOUT
            + REPLICA_DEFERRAL_MAX * u32::from(self.delay().may_have_low_bandwidth())
            + 60 * self.delay().stall
            + 8 * self.delay().total() * u32::from(!self.pace.is_far);
        let oldest = self.unsaved_accepted().next().map(|forward| forward.since);
        self.is_overdue |= oldest.is_some_and(|since| !is_reachable || now >= since + patience);
    }

    /// Returns whether a publisher waits, or a forward is on its way or may soon have to be stored.
    pub fn is_busy(&self, is_reachable: bool) -> bool {
        self.receipts > 0
            || !self.awaiting_storage.is_empty()
            || is_reachable && !self.is_empty()
            || self.unsaved_accepted().next().is_some()
    }

    fn unsaved_accepted(&self) -> impl Iterator<Item = &Forward> {
        let unsaved = self.log.loose().range(self.log.index_of(self.saved + 1)..);
        unsaved.take_while(|forward| forward.sequence < self.first).filter(|forward| forward.is_plain())
    }

    /// Returns about how many changes [`ForwardStream::save`] would report. It is 0 only if there are none.
    pub fn unsaved(&self) -> usize {
        let from = self.log.index_of(self.first.max(self.saved + 1));
        let wanted = self.log.index_of(self.to_store + 1).saturating_sub(from);
        let unaccepted = self.unsaved_delayed_forwards(0).count().max(wanted);
        self.log.unsaved()
            + unaccepted
            + if unaccepted > 0 || self.is_overdue { self.unsaved_accepted().count() } else { 0 }
    }

    /// Confirms the receipts that have waited until the forwards up to this one are stored.
    pub fn confirm_stored(&mut self, sequence: u64, done: &mut Vec<Receipt>) {
        done.extend(
            self.awaiting_storage.extract_if(.., |(at, _)| *at <= sequence).map(|(_, receipt)| receipt),
        );
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::sync::Arc;
    use std::time::Duration;

    use rumormq_mqtt::message::Message;
    use rumormq_mqtt::topic::{SubscriptionFilter, Topic};
    use rumormq_wire::forward::{ForwardTargetGroups, OwnedGroupDelivery, PublishNumberAndStamp};

    use super::super::ForwardLimits;
    use super::*;
    use crate::WaitingPublisher;
    use crate::budget::ForwardBudget;

    struct Publisher;

    impl WaitingPublisher for Publisher {
        fn confirm(&self, _: &[Receipt], _: Instant) {}
    }

    fn receipt(slot: u64) -> Receipt {
        Receipt { to: Arc::new(Publisher), slot }
    }

    #[test]
    fn what_publishers_need_not_wait_for_is_saved() {
        let now = Instant::now();
        let mut stream = ForwardStream::new(
            ForwardLimits::default(),
            Arc::new(ForwardBudget::new(usize::MAX, Arc::default())),
        );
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
            stream.push(PublishNumberAndStamp { number: 0, retained: None }, message, None, receipt, now);
        };
        push(&mut stream, "a", None);
        push(&mut stream, "b", None);
        push(&mut stream, "waits", Some(receipt(1)));
        assert_eq!(save(&mut stream), "1 a, 2 b");
        push(&mut stream, "c", None);
        assert_eq!(save(&mut stream), "1 a, 2 b, 3 waits, 4 c");
        stream.confirm_overdue_receipts(now, Duration::ZERO, &mut Vec::new());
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
    fn a_stream_that_ends_leaves_no_publisher_waiting_for_storage() {
        let (now, budget) = (Instant::now(), Arc::new(ForwardBudget::new(usize::MAX, Arc::default())));
        budget.wait_for_storage(true);
        let (mut stream, mut done) = (ForwardStream::new(ForwardLimits::default(), budget), Vec::new());
        let message = Arc::new(Message::new(Topic::new("t").unwrap(), ""));
        stream.push(
            PublishNumberAndStamp { number: 0, retained: None },
            message,
            None,
            Some(receipt(1)),
            now,
        );
        stream.handle_received_not_durable(1, &mut done);
        assert!(done.is_empty());
        stream.clear(now, &mut done);
        assert_eq!(done.len(), 1);
    }

    #[test]
    fn publishers_wait_until_the_message_for_an_unreachable_node_is_on_disk() {
        let now = Instant::now();
        let budget = Arc::new(ForwardBudget::new(usize::MAX, Arc::default()));
        budget.wait_for_storage(true);
        let mut stream = ForwardStream::new(ForwardLimits::default(), budget.clone());
        let mut done = Vec::new();
        let message = || Arc::new(Message::new(Topic::new("t").unwrap(), ""));
        let publication = PublishNumberAndStamp { number: 0, retained: None };
        stream.push(publication, message(), None, Some(receipt(1)), now);
        stream.unblock_last_publisher(&mut done);
        assert!(done.is_empty());
        let saved = stream.save(|_, _| {});
        stream.push(publication, message(), None, Some(receipt(2)), now);
        stream.unblock_last_publisher(&mut done);
        stream.confirm_stored(saved, &mut done);
        assert_eq!(done.iter().map(|receipt| receipt.slot).collect::<Vec<_>>(), [1]);
        // The disk fails.
        budget.wait_for_storage(false);
        stream.confirm_overdue_receipts(now, Duration::ZERO, &mut done);
        assert_eq!(done.iter().map(|receipt| receipt.slot).collect::<Vec<_>>(), [1, 2]);
    }

    /// Without a disk and a keeper, no publisher waits for storage. A later keeper still needs the message.
    #[test]
    fn a_shared_message_is_saved_once_although_its_publisher_has_not_waited_for_that() {
        let (now, budget) = (Instant::now(), Arc::new(ForwardBudget::new(usize::MAX, Arc::default())));
        let (mut stream, mut done) = (ForwardStream::new(ForwardLimits::default(), budget), Vec::new());
        let share = Arc::new(SubscriptionFilter::parse("$share/g/t").unwrap());
        let groups =
            ForwardTargetGroups { only: true, list: [OwnedGroupDelivery { share, key: 0, copy: 7 }].into() };
        let message = Arc::new(Message::new(Topic::new("t").unwrap(), ""));
        let publication = PublishNumberAndStamp { number: 0, retained: None };
        stream.push(publication, message, Some(Box::new(groups)), Some(receipt(1)), now);
        let save = |stream: &mut ForwardStream| {
            let before = stream.saved_position();
            stream.save(|_, _| {});
            Vec::from_iter(stream.shared_copies_saved_after(before))
        };
        assert_eq!(save(&mut stream), [0; 0]);
        stream.confirm_overdue_receipts(now, Duration::ZERO, &mut done);
        assert_eq!((done.len(), save(&mut stream), save(&mut stream)), (1, vec![7], vec![]));
    }
}
