//! Merges the messages of two holdings of a session, by their [versions](super::version).

use std::collections::{HashMap, HashSet, VecDeque};

use rumormq_mqtt::message::{PublishId, QueuedMessage};
use rumormq_storage::backlog::{BacklogEntry, BacklogItem, MessageRun};

use super::Session;
use super::image::SessionProtocolSnapshot;
use super::version::{SessionMessageId, SessionVersion};

impl Session {
    /// Removes the queued messages that the client has got from another holding. `own` is this session's version.
    pub fn forget_delivered(
        &mut self,
        own: &SessionVersion,
        other: &SessionProtocolSnapshot,
        version: &SessionVersion,
    ) {
        let loose: HashSet<SessionMessageId> =
            other.messages.keys().filter_map(|number| version.dot(*number)).collect();
        let run_with = |number: u64| other.runs.get(other.runs.partition_point(|run| run.last() < number));
        let mut last_run: Option<(u64, Vec<u64>)> = None;
        let mut waits = |number: u64, dot: SessionMessageId| {
            let is_queued = number >= other.progress.queue_from && version.dot(number) == Some(dot);
            let Some(run) = run_with(number).filter(|_| is_queued) else { return loose.contains(&dot) };
            last_run.take_if(|(first, _)| *first != run.first());
            let (_, numbers) = last_run
                .get_or_insert_with(|| (run.first(), run.stubs().iter().map(|it| it.number).collect()));
            numbers.binary_search(&number).is_ok() || loose.contains(&dot)
        };
        // A merge gives a message another number.
        let named = other.waiting();
        let mut is_delivered = |number: u64, publish: Option<PublishId>| {
            own.dot(number).is_some_and(|dot| version.has_had(dot) && !waits(number, dot))
                && publish.is_none_or(|publish| !named.contains(publish))
        };
        self.take_queued_if(|queued| {
            queued.token.is_none() && is_delivered(queued.saved, queued.message.publish)
        });
        if let Some(queue) = self.queue.if_allocated() {
            let is_twin = |run: &MessageRun| {
                run.first() >= other.progress.queue_from && run_with(run.first()) == Some(run)
            };
            queue.backlog.retain_stubs(|run| !is_twin(run), |stub| !is_delivered(stub.number, stub.publish));
        }
        self.note_delivered(&other.delivered());
    }

    /// Puts the queued publishes of each origin in the order of their numbers. Late ones may have been appended.
    pub fn restore_order(&mut self) {
        self.number_messages();
        let Some(first) = self.first_out_of_order() else { return };
        let queue = self.queue.allocate();
        let tail: Vec<BacklogItem<QueuedMessage>> = queue.backlog.split_off(first).collect();
        queue.note_removed(
            tail.iter()
                .filter_map(|item| if let BacklogItem::Loose(queued) = item { Some(queued) } else { None }),
        );
        let name = |item: &BacklogItem<QueuedMessage>| match item {
            BacklogItem::Loose(queued) => publish_id_unless_shared(queued),
            BacklogItem::Stub(stub) => stub.publish,
        };
        // Each origin keeps its places in the queue.
        let places: Vec<Option<u64>> = tail.iter().map(|item| name(item).map(|it| it.origin)).collect();
        let mut by_origin: HashMap<Option<u64>, VecDeque<BacklogItem<QueuedMessage>>> = HashMap::new();
        tail.into_iter()
            .zip(&places)
            .for_each(|(item, origin)| by_origin.entry(*origin).or_default().push_back(item));
        by_origin.values_mut().for_each(|own| own.make_contiguous().sort_by_key(name));
        self.push_items(places.iter().filter_map(|origin| by_origin.get_mut(origin)?.pop_front()));
    }

    /// Returns the number of the first queued message that comes before an earlier publish of its origin.
    fn first_out_of_order(&self) -> Option<u64> {
        let loose = self.queue.iter().filter_map(|it| Some((it.number(), publish_id_unless_shared(it)?)));
        let loose = loose.map(|(number, publish)| (number, publish.origin, publish.number..=publish.number));
        let mut named: Vec<_> =
            loose.chain(self.queue.unloaded_from(0).flat_map(MessageRun::publishes)).collect();
        named.sort_by_key(|(number, ..)| *number);
        let (mut lowest, mut first) = (HashMap::new(), None);
        for (number, origin, publishes) in named.into_iter().rev() {
            let lowest = lowest.entry(origin).or_insert(*publishes.end());
            first = if *publishes.end() > *lowest { Some(number) } else { first };
            *lowest = *publishes.start().min(lowest);
        }
        first
    }
}

/// Returns the name of a message. One of a shared subscription has none, because it came to this session alone.
fn publish_id_unless_shared(queued: &QueuedMessage) -> Option<PublishId> {
    queued.message.publish.filter(|_| queued.token.is_none())
}
