//! Retained messages: how publishes change them, and how filters find them.
//!
//! For example, a client of node A retains `ON` on `lamp/1`. The value is replicated to node B, where the client
//! `panel` gets it when it subscribes to `lamp/+`.
//!
//! In a cluster, the messages here are the values of a replicated set, and share its bytes. The set decides which
//! message wins. This folder finds messages by filter, and hides them when they have expired, for which no other node
//! is needed.

mod ahead;
mod lapses;
#[cfg(test)]
mod tests;
mod update;
pub mod value;

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::RwLock;
use rumormq_custody::NodePhase;
use rumormq_custody::event::RetainedEvent;
use rumormq_gossip::{Entry, Stamp};
use rumormq_machine::{clock, event};
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::{Topic, TopicFilter};
use rumormq_router::{RetainedSlot, RetainedTrie};

use crate::broker::context::BrokerContext;
use crate::broker::record::RetainedCursor;
use crate::broker::settings::Limits;
use crate::cluster::host::{HybridTime, RetainedSource};
use ahead::RetainedAwaitingReplication;
pub use lapses::{LapseId, MissedRetainedUpdate, MissedRetainedUpdates, RETAINED_FORWARD_TIMEOUT};
pub(crate) use update::{RetainedFull, WhenRetainedFull};
use value::RetainedMetadata;
pub use value::summary;

/// The retained message of each topic.
pub struct RetainedMessages {
    context: Arc<BrokerContext>,
    /// A single lock is enough: retained messages are set and read far less often than other messages are delivered.
    kept: RwLock<RetainedStore>,
    /// Whether the retained messages exceeded this node's limits at the last check.
    outgrown: AtomicBool,
    /// The number of retained publishes of this node, and of other nodes.
    publishes: [AtomicU64; 2],
}

#[derive(Default)]
struct RetainedStore {
    topics: RetainedTrie<Box<IndexedRetained>>,
    /// When to check the messages that expire.
    due: BTreeSet<(Instant, RetainedSlot)>,
    /// Counts the retained publishes that were also delivered live to this node's subscribers.
    live: u64,
    /// Number of messages that have not expired, and the memory that they take.
    visible: usize,
    bytes: usize,
    ahead: RetainedAwaitingReplication,
    lapses: MissedRetainedUpdates,
}

struct IndexedRetained {
    entry: Entry,
    /// The value of the counter `live` when the topic's last retained publish was delivered live; 0 if none was.
    number: u64,
    /// When the message expires. After that, when to check it again.
    due: Option<Instant>,
    /// Whether the message has expired. It stays, hidden, until the replicated set drops it, because some node has
    /// still to remove it there.
    expired: bool,
}

/// A message that a search has found.
#[derive(Clone, Debug)]
pub struct FoundRetainedMessage {
    /// The message.
    pub entry: Entry,
    /// When the message expires.
    pub expires_at: Option<Instant>,
}

/// Most messages that one step of a search finds.
const RETAINED_SEARCH_MATCHES_PER_STEP: usize = 1024;
/// Most topic levels that one step of a search visits.
const RETAINED_SEARCH_LEVELS_PER_STEP: usize = 4096;
/// Most expired messages that are handled at once.
const EXPIRED_RETAINED_PER_SWEEP: usize = 1000;
/// If the replicated set still has an expired message, the message is checked again after this time.
const EXPIRED_RETAINED_RECHECK_EVERY: Duration = Duration::from_secs(5);
/// Memory for a level of a topic, if no other topic shares it.
const RETAINED_TOPIC_LEVEL_BYTES: usize = 100;
/// Memory for a message in addition to its topic and value.
const RETAINED_MESSAGE_OVERHEAD_BYTES: usize = 250;

impl RetainedMessages {
    pub(super) fn new(context: Arc<BrokerContext>) -> RetainedMessages {
        RetainedMessages {
            context,
            kept: RwLock::default(),
            outgrown: AtomicBool::new(false),
            publishes: Default::default(),
        }
    }

    /// Returns whether the limits allow a retained message of `value_len` bytes in place of the topic's present one.
    /// A message that replaces another may exceed `max_retained_bytes` by `reserve`, and always fits if it is no larger.
    fn has_room(&self, topic: Topic<'_>, value_len: usize, limits: &Limits, reserve: usize) -> bool {
        let (kept, needed) = (self.kept.read(), memory(topic.as_str().as_bytes(), value_len));
        match kept.topics.message(topic).filter(|held| !held.expired) {
            Some(former) => {
                let freed = retained_memory_bytes(&former.entry);
                needed <= freed
                    || kept.bytes - freed + needed <= limits.max_retained_bytes.saturating_add(reserve)
            }
            None => {
                topic.levels().count() <= limits.max_filter_levels
                    && kept.visible < limits.max_retained_messages
                    && kept.bytes + needed <= limits.max_retained_bytes
            }
        }
    }

    /// Returns whether the topic has a message.
    pub fn contains(&self, topic: Topic<'_>) -> bool {
        self.kept.read().topics.place(topic).is_some()
    }

    /// Returns the topic's message, unless it has expired.
    pub fn find(&self, topic: Topic<'_>, now: Instant) -> Option<FoundRetainedMessage> {
        let kept = self.kept.read();
        let held = kept.topics.message(topic).filter(|held| held.is_visible(now))?;
        Some(FoundRetainedMessage { entry: held.entry.clone(), expires_at: held.due })
    }

    /// Calls `read` with the payload of a topic's retained message, if it has one.
    pub fn with_payload<R>(
        &self,
        topic: Topic<'_>,
        now: Instant,
        read: impl FnOnce(&[u8]) -> R,
    ) -> Option<R> {
        let found = self.find(topic, now)?;
        value::with_decoded_retained(&found.entry, found.expires_at, |application| read(application.payload))
    }

    /// Returns the stamp of the topic's message, or of its removal. It is the lowest stamp if none is known.
    fn stamp(&self, topic: Topic<'_>) -> Stamp {
        let kept = self.kept.read();
        let held = kept.topics.message(topic).map(|held| held.entry.stamp());
        held.max(kept.ahead.stamp(topic.as_str().as_bytes())).unwrap_or_default()
    }

    /// Returns the time by which an entry expires: steps of the clock since its publish do not count.
    fn time_for(&self, entry: &Entry, time: HybridTime) -> HybridTime {
        let skipped = self.context.blocks.clock.skipped_since(entry.stamp().ms());
        HybridTime { stamp_ms: time.stamp_ms.saturating_sub(skipped), ..time }
    }

    /// Brings the expiries forward that a downtime has shortened.
    pub(super) fn reset_expiries(&self) {
        let (RetainedStore { topics, due, .. }, now) =
            (&mut *self.kept.write(), rumormq_machine::clock::now());
        let time = HybridTime { now, stamp_ms: rumormq_machine::clock::cluster_ms() };
        for (at, place) in std::mem::take(due) {
            let Some(held) = topics.at_mut(place) else { continue };
            let at = expiry_of(&held.entry, self.time_for(&held.entry, time)).map_or(at, |it| it.min(at));
            held.due = Some(at);
            due.insert((at, place));
        }
    }

    /// Makes `entry` the retained message that subscribers find for its topic. An entry without a value clears the
    /// topic.
    pub fn show(&self, entry: &Entry, source: RetainedSource, time: HybridTime) {
        let Some(topic) = value::topic(entry) else { return };
        let mut kept = self.kept.write();
        let superseded = kept.ahead.supersede(entry.key(), Some(entry.stamp()));
        if source == RetainedSource::Learned && !superseded {
            return;
        }
        let former = kept.show(topic, entry, source, self.time_for(entry, time));
        if source == RetainedSource::Learned && self.is_initial_sync_done() {
            let present = Some(entry).filter(|it| it.value().is_some());
            kept.lapses.handle_replicated_change(
                entry.key(),
                former.as_ref(),
                present,
                entry.stamp(),
                time.now,
            );
        }
    }

    /// Makes a retained publish that another node has forwarded visible, possibly before the replicated set has it,
    /// because new subscribers must not get an older message. If the topic has a newer message, records that
    /// subscribers need that one again.
    fn expose_before_replication(&self, entry: &Entry, time: HybridTime) {
        let Some(topic) = value::topic(entry) else { return };
        let mut kept = self.kept.write();
        let shown = kept.topics.message(topic).map(|held| &held.entry);
        let stamp = shown.map(Entry::stamp).or_else(|| {
            kept.ahead.stamp(entry.key()).max(kept.lapses.of(entry.key()).map(|lapse| lapse.stamp))
        });
        // Compare the payloads too, because two nodes may give different messages the same timestamp.
        if stamp == Some(entry.stamp())
            && (shown.is_none() || value::payload(shown) == value::payload(Some(entry)))
        {
            kept.lapses.end(entry.key());
        } else if stamp < Some(entry.stamp()) && kept.ahead.insert(entry, time.now) {
            kept.show(topic, entry, RetainedSource::Published, time);
        } else {
            kept.lapses.handle_mismatched_delivery(entry, stamp.unwrap_or_default(), time.now);
        }
    }

    /// Returns whether the node has caught up with its cluster since its start. Until then, all messages are new to it.
    fn is_initial_sync_done(&self) -> bool {
        self.context.cluster().is_some_and(|cluster| cluster.context.phase() >= NodePhase::Serving)
    }

    /// Read-locks the lapses: the topics whose subscribers may have missed the current retained message.
    pub fn missed_updates(&self) -> impl std::ops::Deref<Target = MissedRetainedUpdates> + '_ {
        parking_lot::RwLockReadGuard::map(self.kept.read(), |kept| &kept.lapses)
    }

    /// Returns the next topic whose subscribers have not got its changed retained message in time. See
    /// [`MissedRetainedUpdates::poll_overdue`].
    pub fn poll_missed_update(&self, now: Instant) -> Option<LapseId> {
        self.kept.write().lapses.poll_overdue(now)
    }

    /// Removes a lapse (the record that subscribers may have missed a retained message), unless it has changed after
    /// change number `change`. Returns whether it was removed.
    pub fn clear_missed_update(&self, id: &LapseId, change: u64) -> bool {
        let lapses = &mut self.kept.write().lapses;
        let is_same = lapses.get(id).is_some_and(|lapse| lapse.change == change);
        if is_same {
            lapses.end(&id.0);
        }
        is_same
    }

    /// Takes the topics whose forwarded retained messages the replicated set has not got in time. These topics go back
    /// to the set's value.
    fn take_overdue(&self, now: Instant) -> Vec<Box<[u8]>> {
        let is_overdue = self.kept.read().ahead.is_overdue(now);
        if is_overdue && self.context.cluster().is_none_or(|cluster| cluster.sets.has_all_retained()) {
            self.kept.write().ahead.take_overdue(now)
        } else {
            Vec::new()
        }
    }

    /// Removes the message of a topic.
    pub fn hide(&self, key: &[u8], stamp: Option<Stamp>) {
        let Some(topic) = std::str::from_utf8(key).ok().and_then(|name| Topic::new(name).ok()) else {
            return;
        };
        let mut kept = self.kept.write();
        if kept.ahead.supersede(key, stamp)
            && let Some(place) = kept.topics.place(topic)
        {
            let former = kept.remove(place);
            if self.is_initial_sync_done() {
                kept.lapses.handle_replicated_change(
                    key,
                    former.as_ref(),
                    None,
                    stamp.unwrap_or_default(),
                    clock::now(),
                );
            }
        }
    }

    /// Hides retained messages that have expired. Returns up to `EXPIRED_RETAINED_PER_SWEEP` of them, for removal from the replicated set.
    fn sweep(&self, now: Instant) -> Vec<Entry> {
        let is_due = |kept: &RetainedStore| kept.due.first().is_some_and(|(at, _)| *at <= now);
        if is_due(&self.kept.read()) { self.kept.write().sweep(now) } else { Vec::new() }
    }

    /// Begins a search for the messages that a filter matches.
    pub(super) fn search(&self) -> RetainedCursor {
        RetainedCursor {
            live: self.kept.read().live,
            found: VecDeque::new(),
            rest: rumormq_router::RetainedTreeSearch::default(),
        }
    }

    /// Continues the search by a limited step, if no found messages are left. `filter` must be the same in all calls.
    pub(super) fn search_on(&self, filter: &TopicFilter, search: &mut RetainedCursor) {
        if search.found.is_empty() {
            let kept = self.kept.read();
            kept.topics.search_on(
                filter,
                &mut search.rest,
                &mut search.found,
                RETAINED_SEARCH_MATCHES_PER_STEP,
                RETAINED_SEARCH_LEVELS_PER_STEP,
            );
        }
    }

    /// Takes the next message that was found. Messages that have expired are skipped, and those for which a later one
    /// was published since.
    pub(super) fn take_found(
        &self,
        search: &mut RetainedCursor,
        now: Instant,
    ) -> Option<FoundRetainedMessage> {
        let kept = self.kept.read();
        while let Some(place) = search.found.pop_front() {
            let Some(held) = kept.topics.at(place) else { continue };
            if held.number <= search.live && held.is_visible(now) {
                return Some(FoundRetainedMessage { entry: held.entry.clone(), expires_at: held.due });
            }
        }
        None
    }

    /// Calls `visit` with every message that the filter matches, or with all messages, and with the time when it
    /// expires. The order is not defined. The lock is held for small parts only.
    pub fn for_each(
        &self,
        filter: Option<&TopicFilter>,
        now: Instant,
        mut visit: impl FnMut(&RetainedMetadata<'_>, Option<Instant>),
    ) {
        self.for_each_stored(filter, now, |held| {
            value::summary(&held.entry).iter().for_each(|it| visit(it, held.due))
        });
    }

    /// Returns the sequence number of the last retained publish that was delivered live to subscribers.
    pub fn last_change(&self) -> u64 {
        self.kept.read().live
    }

    /// Like [`RetainedMessages::for_each`], but passes the whole message, and the sequence number of its topic's last
    /// live delivery, or 0.
    pub fn for_each_full_message(
        &self,
        filter: &TopicFilter,
        now: Instant,
        mut visit: impl FnMut(&ApplicationMessage<'_>, u64),
    ) {
        self.for_each_stored(Some(filter), now, |held| {
            value::with_decoded_retained(&held.entry, None, |it| visit(it, held.number));
        });
    }

    fn for_each_stored(
        &self,
        filter: Option<&TopicFilter>,
        now: Instant,
        mut visit: impl FnMut(&IndexedRetained),
    ) {
        let (all, mut rest) = (TopicFilter::everything(), rumormq_router::RetainedTreeSearch::default());
        if filter.is_none() {
            rest = rumormq_router::RetainedTreeSearch::including_dollar_topics();
        }
        let mut found = Vec::new();
        while !rest.is_over() {
            let kept = self.kept.read();
            kept.topics.search_on(
                filter.unwrap_or(&all),
                &mut rest,
                &mut found,
                RETAINED_SEARCH_MATCHES_PER_STEP,
                RETAINED_SEARCH_LEVELS_PER_STEP,
            );
            let held = found.drain(..).filter_map(|place| kept.topics.at(place));
            held.filter(|held| held.is_visible(now)).for_each(|held| visit(held));
        }
    }

    /// Returns whether there are more messages than a node may take, and there were not at the last call. This happens
    /// if several nodes accept messages at the same time. Accepted messages are kept.
    fn has_newly_exceeded_limits(&self, limits: &Limits) -> bool {
        let (messages, bytes) = {
            let kept = self.kept.read();
            (kept.visible, kept.bytes)
        };
        let outgrown = messages > limits.max_retained_messages || bytes > limits.max_retained_bytes;
        outgrown & !self.outgrown.swap(outgrown, Ordering::Relaxed)
    }

    /// Returns the number of messages.
    pub(super) fn len(&self) -> usize {
        self.kept.read().visible
    }

    /// Returns the memory that the messages take, in bytes.
    pub fn bytes(&self) -> usize {
        self.kept.read().bytes
    }
}

impl RetainedStore {
    /// Sets or clears the retained message of `topic`. Returns the previous message, unless that has expired.
    fn show(
        &mut self,
        topic: Topic<'_>,
        entry: &Entry,
        source: RetainedSource,
        time: HybridTime,
    ) -> Option<Entry> {
        event::emit_frequent(|| RetainedEvent {
            topic: topic.as_str().into(),
            stamp: entry.stamp(),
            is_own: matches!(source, RetainedSource::Published),
        });
        let former = self.topics.place(topic);
        let number = match source {
            RetainedSource::Published => {
                self.lapses.end(entry.key());
                self.live += 1;
                self.live
            }
            RetainedSource::Learned => {
                former.and_then(|place| self.topics.at(place)).map_or(0, |held| held.number)
            }
        };
        // An entry that is not a valid message clears the topic. Every node decides alike.
        if value::summary(entry).is_none() {
            return self.remove(former?);
        }
        let due = expiry_of(entry, time);
        let former = former.and_then(|place| self.subtract_from_counts(place));
        let held = IndexedRetained { entry: entry.clone(), number, due, expired: false };
        self.bytes += retained_memory_bytes(&held.entry);
        self.visible += 1;
        let (place, _) = self.topics.insert(topic, Box::new(held));
        self.due.extend(due.map(|at| (at, place)));
        former
    }

    fn remove(&mut self, place: RetainedSlot) -> Option<Entry> {
        let former = self.subtract_from_counts(place);
        self.topics.remove_at(place);
        former
    }

    /// Subtracts a message that will be removed or replaced from the counts. Returns it, unless it has expired.
    fn subtract_from_counts(&mut self, place: RetainedSlot) -> Option<Entry> {
        let held = self.topics.at(place)?;
        if let Some(at) = held.due {
            self.due.remove(&(at, place));
        }
        if !held.expired {
            self.bytes -= retained_memory_bytes(&held.entry);
            self.visible -= 1;
        }
        (!held.expired).then(|| held.entry.clone())
    }

    fn sweep(&mut self, now: Instant) -> Vec<Entry> {
        let mut expired = Vec::new();
        while expired.len() < EXPIRED_RETAINED_PER_SWEEP {
            let Some(&(at, place)) = self.due.first().filter(|(at, _)| *at <= now) else { break };
            self.due.remove(&(at, place));
            let Some(held) = self.topics.at_mut(place) else { continue };
            if !std::mem::replace(&mut held.expired, true) {
                self.bytes -= retained_memory_bytes(&held.entry);
                self.visible -= 1;
            }
            debug_assert!(held.due == Some(at), "the expiry index disagrees with a retained message");
            held.due = Some(now + EXPIRED_RETAINED_RECHECK_EVERY);
            expired.push(held.entry.clone());
            self.due.insert((now + EXPIRED_RETAINED_RECHECK_EVERY, place));
        }
        expired
    }
}

impl IndexedRetained {
    fn is_visible(&self, now: Instant) -> bool {
        !self.expired && self.due.is_none_or(|at| at > now)
    }
}

fn expiry_of(entry: &Entry, time: HybridTime) -> Option<Instant> {
    let ends_ms = entry.stamp().ms().saturating_add(value::summary(entry)?.lifetime?.as_millis() as u64);
    Some(time.now + Duration::from_millis(ends_ms.saturating_sub(time.stamp_ms)))
}

fn retained_memory_bytes(entry: &Entry) -> usize {
    memory(entry.key(), entry.value().map_or(0, <[u8]>::len))
}

/// Returns the memory that a message takes, including the levels of its topic.
fn memory(topic: &[u8], value_len: usize) -> usize {
    let levels = topic.iter().filter(|byte| **byte == b'/').count() + 1;
    RETAINED_MESSAGE_OVERHEAD_BYTES + 2 * topic.len() + value_len + levels * RETAINED_TOPIC_LEVEL_BYTES
}
