//! Finds the waiting messages that a newer one replaces, for the topics of the setting `latest_only`.
//!
//! For example, `car/7/position` has message 4 in a queue. Message 9 has the same topic, so it is appended, and 4 is removed.
//!
//! The newer message goes to the end, which keeps the order. A topic that changes faster than its queue advances would then never
//! get through. So a message stays once the receiver has reached the place of the first one that it has replaced.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hash, RandomState};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use rumormq_mqtt::topic::LiveFilterList;
use smallvec::SmallVec;

/// The most topics for which one queue knows its newest message. Messages of further topics are not replaced.
const NEWEST_TOPICS_MAX: usize = 100_000;

/// The setting `latest_only` of a node, and what it has saved.
#[derive(Debug, Default)]
pub struct LatestOnlyTopics {
    /// The filters of these topics.
    pub filters: LiveFilterList,
    replaced: AtomicU64,
}

/// The newest waiting message of each `latest_only` topic in one queue, whose messages have rising numbers.
#[derive(Debug)]
pub struct NewestMessages {
    setting: Arc<LatestOnlyTopics>,
    hasher: RandomState,
    /// By the hash of the topic, and the origin.
    waiting: BTreeMap<(u64, u64), Waiting>,
    /// The messages that may be queued until the next search for those that have left.
    prunes_after: usize,
    /// The messages below this number were queued before, and may be unknown here.
    known_from: u64,
}

#[derive(Clone, Copy, Debug)]
struct Waiting {
    number: u64,
    /// The number of the first message that this one stands for.
    first: u64,
    is_local: bool,
}

/// A message of a `latest_only` topic in a queue.
#[derive(Clone, Copy, Debug)]
pub struct LatestOnlyMessage<K> {
    /// The topic, and all else in which two messages have to agree. A retained message, for one, yields only to another.
    pub key: K,
    /// The origin of the publish.
    pub origin: u64,
    /// Its number in the queue.
    pub number: u64,
    /// Whether it is being published on this node. Only then is it certain to be newer than the messages of other origins.
    pub is_local: bool,
}

impl LatestOnlyTopics {
    /// Returns the number of waiting messages that newer ones have replaced.
    pub fn replaced(&self) -> u64 {
        self.replaced.load(Ordering::Relaxed)
    }
}

impl NewestMessages {
    /// Creates the index of a queue, from the message with this number on.
    pub fn new(setting: Arc<LatestOnlyTopics>, known_from: u64) -> NewestMessages {
        NewestMessages {
            setting,
            hasher: RandomState::new(),
            waiting: BTreeMap::new(),
            prunes_after: 0,
            known_from,
        }
    }

    /// Notes a message that is appended. `passed` is the last number that the receiver has taken. Returns the numbers of the
    /// messages to remove; [count](NewestMessages::count_replaced) those that are still there.
    pub fn handle_queued(&mut self, new: LatestOnlyMessage<impl Hash>, passed: u64) -> SmallVec<u64, 2> {
        if self.prunes_after == 0 {
            self.waiting.retain(|_, it| it.number > passed);
            self.prunes_after = self.waiting.len() + 64;
        }
        self.prunes_after -= 1;
        let topic = self.hasher.hash_one(new.key);
        let origins = if new.is_local { 0..=u64::MAX } else { new.origin..=new.origin };
        let older = self.waiting.extract_if((topic, *origins.start())..=(topic, *origins.end()), |_, _| true);
        let replaced: SmallVec<Waiting, 2> = older.map(|(_, it)| it).filter(|it| it.first > passed).collect();
        let first = replaced.iter().map(|it| it.first).min().unwrap_or(new.number);
        if self.waiting.len() < NEWEST_TOPICS_MAX {
            self.waiting
                .insert((topic, new.origin), Waiting { number: new.number, first, is_local: new.is_local });
        }
        replaced.iter().map(|it| it.number).collect()
    }

    /// Returns whether a newer message waits for one that was queued before the index began. Such a message is skipped when its
    /// turn comes.
    pub fn replaces_unknown(&self, old: LatestOnlyMessage<impl Hash>) -> bool {
        old.number < self.known_from && {
            let topic = self.hasher.hash_one(old.key);
            self.waiting
                .range((topic, 0)..=(topic, u64::MAX))
                .any(|((_, origin), it)| it.first > old.number && (it.is_local || *origin == old.origin))
        }
    }

    /// Counts messages that were removed or skipped for newer ones.
    pub fn count_replaced(&self, count: u64) {
        self.setting.replaced.fetch_add(count, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn message(key: &str, origin: u64, number: u64) -> LatestOnlyMessage<&str> {
        LatestOnlyMessage { key, origin, number, is_local: origin == 0 }
    }

    #[test]
    fn a_message_replaces_those_that_are_certain_to_be_older() {
        let mut newest = NewestMessages::new(Arc::default(), 1);
        let queued = [("a", 1), ("b", 1), ("a", 2), ("a", 1), ("a", 0), ("a", 1)].into_iter().zip(1..);
        let replaced = queued
            .map(|((key, origin), number)| newest.handle_queued(message(key, origin, number), 0).to_vec());
        assert_eq!(Vec::from_iter(replaced), [vec![], vec![], vec![], vec![1], vec![4, 3], vec![]]);
    }

    #[test]
    fn a_topic_gets_through_a_queue_that_is_slower_than_its_changes() {
        let (mut newest, mut queue) = (NewestMessages::new(Arc::default(), 1), BTreeMap::new());
        queue.extend((1..=50).map(|number| (number, false)));
        let (mut passed, mut positions) = (0, 0);
        for number in (51..1051).step_by(2) {
            queue.extend([(number, false), (number + 1, true)]);
            for older in newest.handle_queued(message("position", 1, number + 1), passed) {
                assert_eq!(queue.remove(&older), Some(true));
            }
            let (number, is_position) = queue.pop_first().unwrap();
            (passed, positions) = (number, positions + usize::from(is_position));
            assert!(queue.values().filter(|is_position| **is_position).count() <= 2);
        }
        assert!(positions >= 4, "{positions}");
    }

    #[test]
    fn earlier_messages_are_skipped_only_for_a_newer_one_of_their_topic() {
        let mut newest = NewestMessages::new(Arc::default(), 10);
        newest.handle_queued(message("a", 1, 10), 0);
        let asked = [message("a", 1, 3), message("a", 2, 4), message("b", 1, 5), message("a", 1, 10)];
        assert_eq!(asked.map(|it| newest.replaces_unknown(it)), [true, false, false, false]);
    }
}
