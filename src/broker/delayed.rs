//! Publishes to `$delayed/SECONDS/TOPIC`, which wait until their time has come.

use std::collections::BTreeMap;
use std::sync::Weak;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use prometheus::IntCounter;
use rumormq_mqtt::message::{Message, PortableMessage};
use rumormq_mqtt::topic::{Topic, TopicError};

use super::client::Client;
use super::context::BrokerMetrics;

/// Longest delay, in seconds.
const PUBLISH_DELAY_SECS_MAX: u64 = 4_294_967;

const DELAYED_TOPIC_PREFIX: &str = "$delayed/";

/// The delayed messages that are not due yet. The limits only refuse new publishes: a message that any node has
/// acknowledged is never dropped.
#[derive(Debug)]
pub struct DelayedMessages {
    max_messages: usize,
    max_bytes: usize,
    /// Counts the messages for which there was no room.
    refused: IntCounter,
    /// The lock is held for one access at a time. No other lock is taken while it is held.
    waiting: Mutex<DelayedQueue>,
}

#[derive(Debug, Default)]
struct DelayedQueue {
    /// By due time; messages with the same time are in the order of their arrival.
    messages: BTreeMap<DelayedKey, DelayedEntry>,
    arrived: u64,
    /// The highest number of a message that was restored from an earlier incarnation of this node.
    restored: u64,
    bytes: usize,
    /// Whether publishing is suspended, because the keeper is about to take the delayed messages over.
    is_held: bool,
    /// Messages that were added or removed since [`DelayedMessages::take_unsaved`]. `None` if they are not stored.
    unsaved: Option<Vec<DelayedKey>>,
}

/// The due time of a message, and its number.
type DelayedKey = (Instant, u64);

#[derive(Debug)]
pub(super) struct DelayedEntry {
    pub message: Message,
    /// The publisher. Its subscriptions with No Local do not get the message.
    pub publisher: Weak<Client>,
}

/// The error when another delayed message would exceed `max_delayed_messages` or `max_delayed_bytes`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DelayedFull;

impl DelayedMessages {
    pub(crate) fn new(max_messages: usize, max_bytes: usize, metrics: &BrokerMetrics) -> DelayedMessages {
        let refused = metrics.messages_dropped.with_label_values(&["delayed_full"]);
        DelayedMessages { max_messages, max_bytes, refused, waiting: Mutex::default() }
    }

    /// Returns the number of waiting messages.
    pub(crate) fn len(&self) -> usize {
        self.waiting.lock().messages.len()
    }

    /// Begins to track which messages are added and removed, so that these changes can be saved.
    pub fn note_unsaved(&self) {
        self.waiting.lock().unsaved.get_or_insert_default();
    }

    /// Marks all waiting messages as unsaved, so that the next save writes them all.
    pub fn note_all_unsaved(&self) {
        let mut waiting = self.waiting.lock();
        let all: Vec<DelayedKey> = waiting.messages.keys().copied().collect();
        waiting.unsaved.get_or_insert_default().extend(all);
    }

    /// Returns how many messages were added or removed since [`DelayedMessages::take_unsaved`].
    pub fn unsaved(&self) -> usize {
        self.waiting.lock().unsaved.as_ref().map_or(0, Vec::len)
    }

    /// Calls `visit` with the number of each message that was added or removed since the last call. If it is still
    /// waiting, its due time and the message are passed, too.
    pub fn take_unsaved(&self, mut visit: impl FnMut(u64, Option<(Instant, &Message)>)) {
        let mut waiting = self.waiting.lock();
        for key in waiting.unsaved.as_mut().map(std::mem::take).unwrap_or_default() {
            visit(key.1, waiting.messages.get(&key).map(|entry| (key.0, &entry.message)));
        }
    }

    /// Restores a message that had this number before the node was restarted.
    pub fn restore(&self, number: u64, due: Instant, message: Message) {
        let mut waiting = self.waiting.lock();
        waiting.bytes += message.size();
        waiting.arrived = waiting.arrived.max(number);
        waiting.restored = waiting.arrived;
        waiting.messages.insert((due, number), DelayedEntry { message, publisher: Weak::new() });
    }

    /// Numbers new messages from the node's start time (milliseconds since 1970). The numbers must exceed those of
    /// earlier incarnations, because a keeper may refer to those at any time.
    pub fn seed_message_numbers(&self, started_ms: u64) {
        let mut waiting = self.waiting.lock();
        waiting.arrived = waiting.arrived.max(started_ms.min(1 << 42) << 20);
    }

    /// Keeps a message until `due`.
    pub(super) fn push(
        &self,
        due: Instant,
        message: Message,
        publisher: Weak<Client>,
    ) -> Result<(), DelayedFull> {
        let mut waiting = self.waiting.lock();
        if waiting.messages.len() >= self.max_messages || waiting.bytes + message.size() > self.max_bytes {
            self.refused.inc();
            return Err(DelayedFull);
        }
        waiting.insert(due, DelayedEntry { message, publisher });
        Ok(())
    }

    /// Takes over a delayed message from another node, even beyond the limits. It is due `due_ms` after `now`.
    pub(crate) fn adopt(&self, due_ms: u64, message: PortableMessage, now: Instant) {
        let left = Duration::from_millis(due_ms).min(Duration::from_secs(PUBLISH_DELAY_SECS_MAX));
        if let Some(message) = message.into_message(now) {
            self.waiting.lock().insert(now + left, DelayedEntry { message, publisher: Weak::new() });
        }
    }

    /// Drops the messages with numbers up to `last`, because another node publishes them. With `only_restored`, the
    /// messages that this incarnation has added stay.
    pub(crate) fn forget_through(&self, last: u64, only_restored: bool) {
        let mut waiting = self.waiting.lock();
        let last = if only_restored { last.min(waiting.restored) } else { last };
        let gone: Vec<_> = waiting.messages.extract_if(.., |key, _| key.1 <= last).collect();
        for (key, entry) in gone {
            waiting.bytes -= entry.message.size();
            waiting.note_changed_key(key);
        }
    }

    /// Stops publishing delayed messages, because the keeper is about to take them over. Returns whether any wait.
    pub fn hold(&self) -> bool {
        let mut waiting = self.waiting.lock();
        waiting.is_held = true;
        !waiting.messages.is_empty()
    }

    /// Takes the next message that is due.
    pub(super) fn pop(&self, now: Instant) -> Option<DelayedEntry> {
        let mut waiting = Some(self.waiting.lock()).filter(|waiting| !waiting.is_held)?;
        let (key, entry) =
            waiting.messages.first_entry().filter(|entry| entry.key().0 <= now)?.remove_entry();
        waiting.bytes -= entry.message.size();
        waiting.note_changed_key(key);
        Some(entry)
    }
}

impl DelayedQueue {
    fn insert(&mut self, due: Instant, entry: DelayedEntry) {
        self.bytes += entry.message.size();
        self.arrived += 1;
        debug_assert!(self.arrived > self.restored, "a new message has the number of a restored one");
        self.messages.insert((due, self.arrived), entry);
        self.note_changed_key((due, self.arrived));
    }

    /// Notes that a message was added or removed.
    fn note_changed_key(&mut self, key: DelayedKey) {
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.push(key);
        }
    }
}

/// Returns the delay and the topic in a topic name. There is no delay if it does not begin with `$delayed/`.
///
/// # Errors
/// Returns an error if the name begins with `$delayed/`, but no delay of at most [`PUBLISH_DELAY_SECS_MAX`] seconds or no valid
/// topic follows.
pub fn split(topic: Topic<'_>) -> Result<(Option<Duration>, Topic<'_>), TopicError> {
    let Some(rest) = topic.as_str().strip_prefix(DELAYED_TOPIC_PREFIX) else { return Ok((None, topic)) };
    let (secs, name) = rest.split_once('/').ok_or(TopicError::Empty)?;
    let digits = secs.bytes().all(|byte| byte.is_ascii_digit());
    let secs = secs.parse().ok().filter(|&secs: &u64| digits && secs <= PUBLISH_DELAY_SECS_MAX);
    let secs = secs.filter(|_| !name.starts_with(DELAYED_TOPIC_PREFIX)).ok_or(TopicError::Empty)?;
    Ok((Some(Duration::from_secs(secs)), Topic::new(name)?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_topic_contains_the_delay() {
        let split = |text: &str| {
            let (delay, topic) = split(Topic::new(text).unwrap()).ok()?;
            Some((delay.map(|delay| delay.as_secs()), topic.as_str().to_owned()))
        };
        for (text, delay, topic) in [
            ("a/b", None, "a/b"),
            ("$delayed", None, "$delayed"),
            ("$delayedx/5/a", None, "$delayedx/5/a"),
            ("$delayed/0/a", Some(0), "a"),
            ("$delayed/5/a/b", Some(5), "a/b"),
            ("$delayed/5//", Some(5), "/"),
            ("$delayed/4294967/a", Some(4_294_967), "a"),
        ] {
            assert_eq!(split(text), Some((delay, topic.to_owned())), "{text}");
        }
        for text in [
            "$delayed/",
            "$delayed/5",
            "$delayed/5/",
            "$delayed//a",
            "$delayed/-5/a",
            "$delayed/x/a",
            "$delayed/5.5/a",
            "$delayed/4294968/a",
            "$delayed/99999999999999999999999/a",
            "$delayed/5/$delayed/5/a",
        ] {
            assert_eq!(split(text), None, "{text}");
        }
    }

    fn message(payload: &[u8]) -> Message {
        Message::new(Topic::new("a").unwrap(), payload)
    }

    #[test]
    fn due_messages_come_in_order_and_make_room() {
        let now = Instant::now();
        let delayed = DelayedMessages::new(3, usize::MAX, &BrokerMetrics::new());
        let at = |secs| now + Duration::from_secs(secs);
        for (secs, payload) in [(2, b"c"), (1, b"a"), (1, b"b")] {
            delayed.push(at(secs), message(payload), Weak::new()).unwrap();
        }
        assert_eq!(delayed.push(at(1), message(b"d"), Weak::new()), Err(DelayedFull));
        assert!(delayed.pop(now).is_none());
        let order: Vec<_> = std::iter::from_fn(|| delayed.pop(at(2))).map(|entry| entry.message).collect();
        assert_eq!(
            order.iter().map(|message| &message.payload()[..]).collect::<Vec<_>>(),
            [b"a", b"b", b"c"]
        );
        assert_eq!(delayed.waiting.lock().bytes, 0);
    }

    #[test]
    fn bytes_are_bounded() {
        let delayed = DelayedMessages::new(100, 2 * message(&[0; 1000]).size(), &BrokerMetrics::new());
        let now = Instant::now();
        delayed.push(now, message(&[0; 1000]), Weak::new()).unwrap();
        delayed.push(now, message(&[0; 1000]), Weak::new()).unwrap();
        assert_eq!(delayed.push(now, message(b""), Weak::new()), Err(DelayedFull));
    }
}
