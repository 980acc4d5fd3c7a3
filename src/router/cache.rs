//! A cache of a publisher's recent matches.

use std::hash::BuildHasher;
use std::sync::Arc;

use hashbrown::{DefaultHashBuilder, HashTable};
use rumormq_mqtt::topic::Topic;

use super::matched::MatchedReceivers;
use super::{Router, SubscriberKey};

/// The matches of one publisher's topics with one router. Its size is limited in bytes; the least recently used matches
/// are removed first (by the clock algorithm). Repeating the last topic costs a string comparison, and another cached
/// topic costs a hash. Each also costs as many atomic loads as the topic has levels, plus one.
///
/// A cached match keeps its subscribers alive until it is looked up again or evicted, or the cache is dropped.
pub struct MatchCache<S> {
    publisher: Option<S>,
    capacity_bytes: usize,
    bytes: usize,
    slots: Vec<MatchCacheSlot<S>>,
    /// Maps the topic's hash to the position in `slots`.
    index: HashTable<u32>,
    hasher: DefaultHashBuilder,
    /// The position of the last topic that was looked up.
    last: usize,
    /// The position of the clock's hand.
    hand: usize,
}

struct MatchCacheSlot<S> {
    topic: Box<str>,
    hash: u64,
    /// Whether the topic was looked up again since the match was made, or since the hand passed. So topics that are
    /// seen once are removed before those in use.
    used: bool,
    matched: Arc<MatchedReceivers<S>>,
}

impl<S: SubscriberKey> MatchCache<S> {
    /// Enough for about 2,500 topics with one subscriber each, in bytes.
    pub const DEFAULT_CAPACITY_BYTES: usize = 1024 * 1024;

    /// Creates an empty cache, which takes no memory yet. `publisher` is the subscriber whose publishes are looked up,
    /// if it is one; its subscriptions with No Local are left out. If a single match is larger than the capacity, the
    /// cache holds only that one.
    pub fn new(publisher: Option<S>, capacity_bytes: usize) -> Self {
        MatchCache {
            publisher,
            capacity_bytes,
            bytes: 0,
            slots: Vec::new(),
            index: HashTable::new(),
            hasher: DefaultHashBuilder::default(),
            last: 0,
            hand: 0,
        }
    }

    /// Returns the current match of a topic. It includes all changes of the router that have returned before this call.
    pub fn look_up(&mut self, router: &Router<S>, topic: Topic<'_>) -> &Arc<MatchedReceivers<S>> {
        self.look_up_at(self.position(topic), router, topic)
    }

    /// Like [`MatchCache::look_up`], for a topic whose [`MatchCache::position`] is known.
    pub fn look_up_at(
        &mut self,
        position: Option<usize>,
        router: &Router<S>,
        topic: Topic<'_>,
    ) -> &Arc<MatchedReceivers<S>> {
        let position = match position {
            Some(position) => {
                if !router.is_current(&self.slots[position].matched) {
                    self.refresh(router, topic, position);
                }
                self.slots[position].used = true;
                position
            }
            None => self.insert(router, topic),
        };
        self.last = if self.bytes > self.capacity_bytes { self.shrink(position) } else { position };
        &self.slots[self.last].matched
    }

    /// Returns the position of a topic's match, if it is cached. It changes with the next topic that is looked up.
    #[inline]
    pub fn position(&self, topic: Topic<'_>) -> Option<usize> {
        let is_last = self.slots.get(self.last).is_some_and(|slot| *slot.topic == *topic.as_str());
        if is_last { Some(self.last) } else { self.find(topic.as_str()) }
    }

    #[inline(never)]
    fn find(&self, topic: &str) -> Option<usize> {
        let is_it = |&position: &u32| *self.slots[position as usize].topic == *topic;
        self.index.find(self.hasher.hash_one(topic), is_it).map(|&position| position as usize)
    }

    fn refresh(&mut self, router: &Router<S>, topic: Topic<'_>, position: usize) {
        let slot = &mut self.slots[position];
        self.bytes -= slot.bytes();
        slot.matched = Arc::new(router.matches(topic, self.publisher.as_ref()));
        self.bytes += slot.bytes();
    }

    fn insert(&mut self, router: &Router<S>, topic: Topic<'_>) -> usize {
        let hash = self.hasher.hash_one(topic.as_str());
        let matched = Arc::new(router.matches(topic, self.publisher.as_ref()));
        let slot = MatchCacheSlot { topic: topic.as_str().into(), hash, used: false, matched };
        self.bytes += slot.bytes();
        self.slots.push(slot);
        let position = self.slots.len() - 1;
        self.index.insert_unique(hash, position as u32, |&position| self.slots[position as usize].hash);
        position
    }

    /// Evicts matches until the rest fits or only the slot at `kept` is left. Returns the new position of that slot.
    fn shrink(&mut self, mut kept: usize) -> usize {
        while self.bytes > self.capacity_bytes && self.slots.len() > 1 {
            self.hand = if self.hand < self.slots.len() { self.hand } else { 0 };
            let used = std::mem::take(&mut self.slots[self.hand].used);
            if used || self.hand == kept {
                self.hand += 1;
            } else {
                let end = self.slots.len() - 1;
                self.evict(self.hand);
                kept = if kept == end { self.hand } else { kept };
            }
        }
        kept
    }

    /// Removes a slot. The last slot takes its position.
    fn evict(&mut self, position: usize) {
        let end = self.slots.len() - 1;
        let hash = self.slots[end].hash;
        if let Ok(entry) =
            self.index.find_entry(self.slots[position].hash, |&other| other as usize == position)
        {
            entry.remove();
        }
        if let Some(moved) = self.index.find_mut(hash, |&other| other as usize == end) {
            *moved = position as u32;
        }
        let slot = self.slots.swap_remove(position);
        self.bytes -= slot.bytes();
    }
}

impl<S> MatchCacheSlot<S> {
    fn bytes(&self) -> usize {
        // A bucket of the index takes 5 bytes. The allocations of the topic and the match have some overhead.
        const OVERHEAD: usize = 64;
        size_of::<Self>() + self.topic.len() + self.matched.bytes() + OVERHEAD
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::topic;

    fn topics(count: usize) -> Vec<String> {
        (0..count).map(|i| format!("a/{i}")).collect()
    }

    #[test]
    fn stays_within_its_capacity() {
        let router = Router::<u32>::new();
        let mut cache = MatchCache::new(None, 10_000);
        for text in topics(1000) {
            cache.look_up(&router, topic(&text));
            assert!(cache.bytes <= 10_000);
            assert_eq!(cache.bytes, cache.slots.iter().map(MatchCacheSlot::bytes).sum::<usize>());
            assert_eq!(cache.index.len(), cache.slots.len());
        }
        assert!(cache.slots.len() > 20);
    }

    #[test]
    fn a_match_larger_than_the_capacity_is_held_alone() {
        let router = Router::<u32>::new();
        let mut cache = MatchCache::new(None, 0);
        for text in topics(10) {
            let first = Arc::clone(cache.look_up(&router, topic(&text)));
            assert!(Arc::ptr_eq(&first, cache.look_up(&router, topic(&text))));
            assert_eq!(cache.slots.len(), 1);
        }
    }

    #[test]
    fn topics_in_use_outlive_topics_seen_once() {
        let router = Router::<u32>::new();
        let mut cache = MatchCache::new(None, 10_000);
        let hot = Arc::clone(cache.look_up(&router, topic("hot")));
        for text in topics(1000) {
            cache.look_up(&router, topic(&text));
            assert!(Arc::ptr_eq(&hot, cache.look_up(&router, topic("hot"))));
        }
    }
}
