//! A bounded cache of results for a connection's recent topics. A repeated topic costs one look-up.

use std::collections::HashMap;

use rumormq_mqtt::topic::Topic;

/// Memory for an entry in addition to its topic and the heap memory of its value.
const TOPIC_CACHE_ENTRY_OVERHEAD: usize = 96;

/// A value that a `PerTopicCache` can cache.
pub(crate) trait TopicCacheValue: Clone {
    /// Returns the heap memory of the value in bytes.
    fn heap_size(&self) -> usize {
        0
    }
}

/// A cache by topic. It is cleared when it would exceed `MAX_BYTES`.
#[derive(Debug)]
pub(crate) struct PerTopicCache<V, const MAX_BYTES: usize> {
    known: HashMap<Box<str>, V>,
    /// Memory of the entries.
    bytes: usize,
}

impl<V, const MAX_BYTES: usize> Default for PerTopicCache<V, MAX_BYTES> {
    fn default() -> Self {
        PerTopicCache { known: HashMap::new(), bytes: 0 }
    }
}

impl<V: TopicCacheValue, const MAX_BYTES: usize> PerTopicCache<V, MAX_BYTES> {
    /// Returns the cached value for the topic, or caches the one that `find` returns.
    pub fn look_up(&mut self, topic: Topic<'_>, find: impl FnOnce() -> V) -> V {
        if let Some(known) = self.known.get(topic.as_str()) {
            return known.clone();
        }
        let found = find();
        let size = entry_size(topic.as_str(), &found);
        if self.bytes + size > MAX_BYTES {
            self.clear();
        }
        if size <= MAX_BYTES {
            self.bytes += size;
            debug_assert!(self.bytes <= MAX_BYTES, "the cache exceeds its limit");
            self.known.insert(topic.as_str().into(), found.clone());
        }
        found
    }

    /// Clears the cache and releases its memory.
    pub fn clear(&mut self) {
        *self = PerTopicCache::default();
    }
}

fn entry_size(topic: &str, found: &impl TopicCacheValue) -> usize {
    TOPIC_CACHE_ENTRY_OVERHEAD + topic.len() + found.heap_size()
}

#[cfg(test)]
mod tests {
    use super::*;

    impl TopicCacheValue for Box<str> {
        fn heap_size(&self) -> usize {
            self.len()
        }
    }

    const MAX_BYTES: usize = 128 << 10;

    #[test]
    fn remembered_results_are_limited() {
        let mut memo = PerTopicCache::<Box<str>, MAX_BYTES>::default();
        for (len, count) in [(1, 2000), (60_000, 20), (65_529, 3)] {
            for n in 0..count {
                let (name, found) = (format!("x/y/{n:0len$}"), format!("z/y/{n:0len$}"));
                let topic = Topic::new(&name).expect("a topic");
                assert_eq!(*memo.look_up(topic, || found.as_str().into()), *found);
                if len < 60_000 {
                    assert_eq!(*memo.look_up(topic, || panic!("it is known")), *found);
                }
                let bytes: usize = memo.known.iter().map(|(topic, found)| entry_size(topic, found)).sum();
                assert_eq!(memo.bytes, bytes);
                assert!(bytes <= MAX_BYTES);
            }
        }
        memo.clear();
        assert_eq!((memo.known.capacity(), memo.bytes), (0, 0));
    }
}
