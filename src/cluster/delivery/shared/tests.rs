use std::collections::BTreeMap;
use std::sync::Arc;

use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{Message, SharedDeliveryOutcome};
use rumormq_mqtt::topic::{SubscriptionFilter, Topic};
use rumormq_storage::backlog::{BacklogBudget, BacklogEntry, BlockStore, MessageRun};

use super::unacknowledged_shares::{GroupLoad, UnackedSharedMessages};
use crate::cluster::host::{GroupBacklogEntry, SharedMessage};

use super::*;

fn incarnation_id(name: &str) -> IncarnationId {
    IncarnationId { name: NodeName::parse(name).expect("a name"), incarnation: Incarnation(1) }
}

fn share() -> Arc<SubscriptionFilter> {
    Arc::new(SubscriptionFilter::parse("$share/g/t").expect("a filter"))
}

fn kept(number: u32) -> SharedMessage {
    let (topic, payload) = (Topic::new("t").expect("a topic"), number.to_be_bytes());
    SharedMessage::new(Arc::new(Message::new(topic, payload)), share(), number.into())
}

fn number(entry: &GroupBacklogEntry) -> u32 {
    let number = u32::from_be_bytes(entry.message.payload()[..].try_into().expect("a number"));
    assert_eq!(entry.key, u64::from(number));
    number
}

#[test]
fn a_copy_is_kept_until_its_holder_reports_on_it() {
    let (a, b, mut held) = (incarnation_id("a@h"), incarnation_id("b@h"), UnackedSharedMessages::default());
    let copies = [1, 2, 3, 4].map(|number| held.keep(kept(number), &a));
    assert!(held.handle_report(&a, copies[0], SharedDeliveryOutcome::Consumed).is_some());
    assert!(held.handle_report(&b, copies[1], SharedDeliveryOutcome::Returned).is_none(), "not its to say");
    assert_eq!(
        held.handle_report(&a, copies[1], SharedDeliveryOutcome::Returned).map(|it| number(&it.entry)),
        Some(2)
    );
    assert!(held.handle_report(&a, copies[1], SharedDeliveryOutcome::Returned).is_none(), "once");
    assert!(held.handle_report(&b, copies[2], SharedDeliveryOutcome::Moved).is_none());
    let one = GroupLoad { messages: 1, bytes: kept(1).entry.size() };
    assert_eq!(held.loads(&share()).collect::<Vec<_>>(), [(&a, one), (&b, one)]);
    assert_eq!(held.take_held(&a).values().map(|it| number(&it.entry)).collect::<Vec<_>>(), [4]);
    assert!(held.take(copies[2]).is_some());
    assert_eq!((held.count(), held.bytes(), held.loads(&share()).count()), (0, 0, 0));
}

#[test]
fn the_oldest_copies_are_dropped_and_never_the_newest() {
    let (a, b, mut held) = (incarnation_id("a@h"), incarnation_id("b@h"), UnackedSharedMessages::default());
    let copies = [held.keep(kept(1), &b), held.keep(kept(2), &a), held.keep(kept(3), &b)];
    assert!(held.drop_oldest() && held.take(copies[0]).is_none());
    assert!(held.drop_oldest() && !held.drop_oldest());
    assert!(held.take(copies[2]).is_some());
}

#[test]
fn a_message_without_a_copy_is_lost_unless_a_member_acknowledges_it() {
    let (a, b, mut held) = (incarnation_id("a@h"), incarnation_id("b@h"), UnackedSharedMessages::default());
    let copies = [1, 2, 3, 4, 5].map(|number| held.keep(kept(number), &a));
    while held.drop_oldest() {}
    for (holder, copy, outcome, lost) in [
        (&a, copies[0], SharedDeliveryOutcome::Consumed, 0),
        (&a, copies[1], SharedDeliveryOutcome::Returned, 1),
        (&b, copies[2], SharedDeliveryOutcome::Moved, 0),
    ] {
        assert!(held.handle_report(holder, copy, outcome).is_none());
        assert_eq!(held.take_lost().len(), lost);
    }
    assert_eq!((held.take_held(&a).len(), held.take_lost().len()), (1, 1));
    assert_eq!((held.take_held(&b).len(), held.take_lost().len(), held.bytes()), (0, 1, 0));
}

/// Backlogs with short runs, and their disk.
struct Stored {
    blocks: Arc<BlockStore>,
    waiting: NamedBacklogs,
    messages: BTreeMap<u64, GroupBacklogEntry>,
    runs: BTreeMap<u64, MessageRun>,
}

impl Stored {
    fn with(count: u32) -> Stored {
        let blocks = Arc::new(BlockStore::default());
        blocks.set_budget(BacklogBudget { memory: 1 << 20, ..BacklogBudget::default() });
        let mut waiting = NamedBacklogs::new(blocks.clone(), 0);
        waiting.begin_saving();
        (0..count).for_each(|number| _ = waiting.insert(kept(number)));
        Stored { blocks, waiting, messages: BTreeMap::new(), runs: BTreeMap::new() }
    }

    /// Writes a batch, and returns the messages on disk.
    fn save(&mut self) -> StoredGroupBacklog {
        self.waiting.save(|change| match change {
            BacklogChange::Message(number, Some(kept)) => {
                drop(self.messages.insert(number, kept.entry.clone()))
            }
            BacklogChange::Message(number, None) => drop(self.messages.remove(&number)),
            BacklogChange::Runs(_, changes) => {
                changes.removed.iter().for_each(|run| drop(self.runs.remove(&run.first())));
                self.runs.extend(changes.added.into_iter().map(|run| (run.first(), run)));
            }
        });
        assert_eq!(self.waiting.unsaved(), 0);
        let loose = self.messages.iter().map(|(number, entry)| (entry.place, (*number, entry.clone())));
        StoredGroupBacklog { loose: loose.collect(), runs: self.runs.values().cloned().collect() }
    }

    fn restart(&mut self) {
        let stored = self.save();
        self.waiting = NamedBacklogs::new(self.blocks.clone(), 0);
        self.waiting.restore(&BacklogKey::Owed(share()), stored);
    }

    fn take(&mut self) -> Option<GroupBacklogEntry> {
        if let Some(run) = self.waiting.change(&share(), |backlog| backlog.poll_load(0, 1)) {
            let (entries, _) =
                self.blocks.load_blocking(&run).expect("it is here").entries(InstantWallConverter::read());
            assert!(self.waiting.handle_loaded(&share(), &run, entries));
        }
        let first = self.waiting.backlog(&share())?.loaded_from(0).next()?.clone();
        self.waiting.remove(&share(), first.place);
        Some(first)
    }

    fn take_all(&mut self) -> Vec<u32> {
        std::iter::from_fn(|| self.take()).map(|entry| number(&entry)).collect()
    }
}

#[test]
fn a_long_backlog_keeps_its_order_through_restarts() {
    let mut stored = Stored::with(5000);
    assert!(stored.blocks.usage().loose < 30_000, "most of it is sealed");
    for expected in 0..5000 {
        if expected % 333 == 0 {
            stored.restart();
        }
        assert_eq!(stored.take().as_ref().map(number), Some(expected));
    }
    let left = stored.save();
    assert_eq!((left.loose.len(), left.runs.len(), stored.waiting.bytes()), (0, 0, 0));
}

#[test]
fn a_message_that_comes_back_gets_its_place_again() {
    let mut stored = Stored::with(3);
    let entry = stored.take().expect("the first");
    stored.waiting.insert(SharedMessage { share: share(), entry });
    assert_eq!(stored.take_all(), [0, 1, 2]);
}

#[test]
fn a_message_is_on_disk_until_another_node_has_it() {
    let mut stored = Stored::with(1);
    let receipt = stored.take().expect("the message").take_receipt_factory()();
    assert_eq!(stored.save().loose.len(), 1, "it is on its way");
    drop(receipt);
    assert_eq!(stored.save().loose.len(), 0);
}

#[test]
fn the_backlog_of_a_lost_node_follows_the_own_one() {
    let mut stored = Stored::with(2000);
    let copy = stored.save();
    stored.waiting.adopt(&BacklogKey::Owed(share()), copy);
    stored.restart();
    assert_eq!(stored.take_all(), (0..2000).chain(0..2000).collect::<Vec<_>>());
}
