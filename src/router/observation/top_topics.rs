//! The topics with the most publishes. They are counted only on request.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use super::heavy_hitters::{HeavyHitter, HeavyHitters};

/// Most counts that run at a time.
pub const RUNNING_TOPIC_COUNTS_MAX: usize = 4;
/// Number of topics that each count keeps, by messages and by bytes.
pub const TOP_TOPICS_TRACKED_MAX: usize = 1000;
/// How long a count is kept after its time, until it is fetched.
const FINISHED_TOPIC_COUNT_TTL: Duration = Duration::from_secs(10);
/// The number of bytes by which longer topics are counted.
const TOP_TOPIC_NAME_BYTES_MAX: usize = 256;

/// The running counts.
#[derive(Debug, Default)]
pub struct TopTopics {
    on: AtomicBool,
    /// The lock is a leaf: no other lock is taken while it is held.
    counts: Mutex<Vec<RunningTopicCount>>,
}

#[derive(Debug)]
struct RunningTopicCount {
    /// The name by which it is fetched.
    id: String,
    begun: Instant,
    ends: Instant,
    messages: HeavyHitters,
    bytes: HeavyHitters,
}

/// The result of a count.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Counted {
    /// The duration of the count.
    pub time: Duration,
    /// The topics with the most publishes.
    pub messages: TopicRanking,
    /// The topics with the most bytes, including topic names and payloads.
    pub bytes: TopicRanking,
}

/// Topics in descending order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TopicRanking {
    /// The topics in the list.
    pub topics: Vec<HeavyHitter>,
    /// The total of all publishes, or of all bytes.
    pub total: u64,
    /// The most that a topic can have if it is not in the list.
    pub unlisted_max: u64,
}

/// Too many counts are running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{} counts of topics are running already: wait until one ends", RUNNING_TOPIC_COUNTS_MAX)]
pub struct CountsFull;

impl TopTopics {
    /// Returns whether a count is running.
    #[inline]
    pub fn is_on(&self) -> bool {
        self.on.load(Ordering::Relaxed)
    }

    /// Begins a count for `time`. It continues until it is fetched by this name.
    pub fn begin(&self, id: &str, time: Duration, now: Instant) -> Result<(), CountsFull> {
        let mut counts = self.counts.lock();
        if counts.iter().any(|count| count.id == id) {
            return Ok(());
        }
        if counts.len() >= RUNNING_TOPIC_COUNTS_MAX {
            return Err(CountsFull);
        }
        let [messages, bytes] = [(); 2].map(|()| HeavyHitters::new(TOP_TOPICS_TRACKED_MAX));
        counts.push(RunningTopicCount { id: id.to_owned(), begun: now, ends: now + time, messages, bytes });
        self.on.store(true, Ordering::Relaxed);
        Ok(())
    }

    /// Counts a publish with a payload of `payload` bytes.
    pub fn add(&self, topic: &str, payload: usize) {
        let end = topic.floor_char_boundary(TOP_TOPIC_NAME_BYTES_MAX);
        let bytes = (topic.len() + payload) as u64;
        for count in self.counts.lock().iter_mut() {
            count.messages.add(&topic[..end], 1);
            count.bytes.add(&topic[..end], bytes);
        }
    }

    /// Ends the count with this name and returns its result, or `None` if there is no such count.
    pub fn fetch(&self, id: &str, now: Instant) -> Option<Counted> {
        let mut counts = self.counts.lock();
        let at = counts.iter().position(|count| count.id == id)?;
        let count = counts.swap_remove(at);
        self.on.store(!counts.is_empty(), Ordering::Relaxed);
        drop(counts);
        let ranking = |heavy: HeavyHitters| {
            let (total, unlisted_max) = (heavy.total(), heavy.unlisted_weight_max());
            TopicRanking { topics: heavy.into_hitters(), total, unlisted_max }
        };
        let time = now.saturating_duration_since(count.begun);
        Some(Counted { time, messages: ranking(count.messages), bytes: ranking(count.bytes) })
    }

    /// Drops counts that were not fetched in time. Call this regularly.
    pub fn tidy(&self, now: Instant) {
        if self.is_on() {
            let mut counts = self.counts.lock();
            counts.retain(|count| now < count.ends + FINISHED_TOPIC_COUNT_TTL);
            self.on.store(!counts.is_empty(), Ordering::Relaxed);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_count_has_the_messages_of_its_own_time() {
        let (top, now, time) = (TopTopics::default(), Instant::now(), Duration::from_secs(5));
        assert!(!top.is_on());
        top.begin("one", time, now).expect("room");
        top.add("a", 9);
        top.begin("two", time, now + time).expect("room");
        (0..3).for_each(|_| top.add("b", 1));
        let one = top.fetch("one", now + time).expect("counted");
        let ranked = |ranking: &TopicRanking| -> Vec<(Box<str>, u64)> {
            ranking.topics.iter().map(|topic| (topic.text.clone(), topic.weight)).collect()
        };
        assert_eq!((ranked(&one.messages), one.time), (vec![("b".into(), 3), ("a".into(), 1)], time));
        assert_eq!((ranked(&one.bytes), one.bytes.total), (vec![("a".into(), 10), ("b".into(), 6)], 16));
        assert_eq!(top.fetch("one", now), None, "once");
        assert!(top.is_on());
        let two = top.fetch("two", now + 2 * time).expect("counted");
        assert_eq!((ranked(&two.messages), two.messages.total), (vec![("b".into(), 3)], 3));
        assert!(!top.is_on());
    }

    #[test]
    fn counts_are_limited_and_end() {
        let (top, now, time) = (TopTopics::default(), Instant::now(), Duration::from_secs(5));
        (0..RUNNING_TOPIC_COUNTS_MAX).for_each(|id| top.begin(&id.to_string(), time, now).expect("room"));
        assert_eq!(top.begin("one more", time, now), Err(CountsFull));
        assert_eq!(top.begin("0", time, now), Ok(()), "it is going on");
        top.tidy(now + Duration::from_secs(14));
        assert!(top.is_on());
        top.tidy(now + Duration::from_secs(15));
        assert!(!top.is_on() && top.fetch("0", now).is_none());
    }

    #[test]
    fn long_topics_count_by_their_beginning() {
        let (top, now) = (TopTopics::default(), Instant::now());
        top.begin("it", Duration::ZERO, now).expect("room");
        top.add(&"ä".repeat(30_000), 5);
        let counted = top.fetch("it", now).expect("counted");
        assert_eq!((counted.bytes.total, counted.bytes.topics[0].text.len()), (60_005, 256));
    }
}
