//! Saves retained messages, and the tombstones of cleared ones, on disk. They are not sent to the keeper, because every
//! node has them.

use std::collections::{HashMap, HashSet};
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{Entry, Stamp};
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};

use super::BrokerStorage;
use super::restore::{RestoredEntryCounts, entries};
use crate::broker::retained::summary;
use crate::broker::settings::is_too_large_for_links;

/// The key is the topic. The value is the stamp (8 bytes, little endian), followed by the value in the replicated set.
/// A tombstone has only the stamp.
const RETAINED_MESSAGES_TABLE: StoreTable = StoreTable("retained");
/// The time between two searches for stored tombstones that the replicated set has no longer.
const RETAINED_TOMBSTONE_SWEEP_EVERY: Duration = Duration::from_secs(600);

/// The changes of retained messages that are not on disk yet. No other lock is taken under this one.
#[derive(Default)]
pub(super) struct UnsavedRetainedLock(Mutex<UnsavedRetained>);

#[derive(Default)]
struct UnsavedRetained {
    /// The new value by topic. `None` stands for a topic of which nothing is to be stored.
    changed: HashMap<Box<[u8]>, Option<UnsavedRetainedValue>>,
    /// When the pending changes have to be written to disk. `None` if there are none.
    due: Option<Instant>,
    /// How long a retained message with QoS 0 may wait before it is written to disk.
    qos0_wait: Duration,
    /// The topics with a tombstone on disk.
    cleared: HashSet<Box<[u8]>>,
    swept_at: Option<Instant>,
}

enum UnsavedRetainedValue {
    Message(Entry),
    Cleared(Stamp),
}

impl UnsavedRetainedLock {
    /// Returns the number of changes.
    pub fn len(&self) -> usize {
        self.0.lock().changed.len()
    }

    fn note_topic_change(&self, topic: &[u8], change: Option<UnsavedRetainedValue>) {
        let may_wait = matches!(&change, Some(UnsavedRetainedValue::Message(it)) if summary(it).is_some_and(|it| it.qos == QoS::AtMostOnce));
        let pending = &mut *self.0.lock();
        match change {
            Some(UnsavedRetainedValue::Cleared(_)) => pending.cleared.insert(topic.into()),
            _ => !pending.cleared.is_empty() && pending.cleared.remove(topic),
        };
        pending.changed.insert(topic.into(), change);
        if !may_wait {
            pending.due = Some(clock::process_base_instant());
        }
        pending.due.get_or_insert_with(|| clock::now() + pending.qos0_wait);
    }
}

impl BrokerStorage {
    /// Sets how long retained messages with QoS 0 may wait for the disk. Those that wait now go with the next batch.
    pub fn set_qos0_retained_save_delay(&self, time: Duration) {
        let mut pending = self.unsaved.retained.0.lock();
        (pending.qos0_wait, pending.due) = (time, pending.due.map(|_| clock::process_base_instant()));
    }

    /// Marks a topic's new retained message, or its tombstone, to be written to disk.
    pub(in crate::broker) fn note_retained(&self, entry: &Entry) {
        if self.unsaved.has_disk.load(Ordering::Relaxed) {
            let change = entry.value().map_or(UnsavedRetainedValue::Cleared(entry.stamp()), |_| {
                UnsavedRetainedValue::Message(entry.clone())
            });
            self.unsaved.retained.note_topic_change(entry.key(), Some(change));
            self.context.activity.note();
        }
    }

    /// Notes that a topic has no retained message any more. `stamp` is that of its tombstone.
    pub(in crate::broker) fn note_retained_cleared(&self, topic: &[u8], stamp: Option<Stamp>) {
        if self.unsaved.has_disk.load(Ordering::Relaxed) {
            self.unsaved.retained.note_topic_change(topic, stamp.map(UnsavedRetainedValue::Cleared));
            self.context.activity.note();
        }
    }

    /// Adds the changed retained messages to `changes`, if it is time to write them.
    pub(super) fn collect_retained_changes(&self, changes: &mut StoreChanges, now: Instant) {
        let changed = {
            let mut pending = self.unsaved.retained.0.lock();
            let Some(_) = pending.due.take_if(|due| *due <= now) else { return };
            self.unsaved.count_as_being_written(pending.changed.len());
            std::mem::take(&mut pending.changed)
        };
        let write = |change| match change {
            UnsavedRetainedValue::Message(entry) => {
                [&entry.stamp().0.to_le_bytes(), entry.value().unwrap_or_default()].concat()
            }
            UnsavedRetainedValue::Cleared(stamp) => stamp.0.to_le_bytes().to_vec(),
        };
        changed
            .into_iter()
            .for_each(|(topic, change)| changes.set(RETAINED_MESSAGES_TABLE, &topic, change.map(write)));
    }

    /// Marks for deletion the tombstones on disk that the replicated set has dropped. Does so at most once in
    /// `RETAINED_TOMBSTONE_SWEEP_EVERY`.
    pub(super) fn sweep_tombstones(&self, now: Instant) {
        let mut pending = self.unsaved.retained.0.lock();
        let is_due = now >= *pending.swept_at.get_or_insert(now) + RETAINED_TOMBSTONE_SWEEP_EVERY;
        let Some(cluster) = self.context.cluster().filter(|_| is_due) else { return };
        pending.swept_at = Some(now);
        let cleared: Vec<_> = pending.cleared.iter().cloned().collect();
        drop(pending);
        for topic in cleared {
            cluster
                .sets
                .if_retained_is_unknown(&topic, || self.unsaved.retained.note_topic_change(&topic, None));
        }
    }

    pub(super) fn restore_retained(
        &self,
        state: &StateFile,
        restored: &mut RestoredEntryCounts,
        now: Instant,
    ) -> Result<(), StoreError> {
        let stored = entries(state, RETAINED_MESSAGES_TABLE, &mut restored.unreadable)?;
        let cleared = stored.iter().filter(|(_, value, _)| value.is_empty());
        self.unsaved.retained.0.lock().cleared =
            cleared.clone().map(|(topic, ..)| topic[..].into()).collect();
        restored.retained = stored.len() - cleared.count();
        let Some(cluster) = self.context.cluster() else { return Ok(()) };
        // A restored tombstone gets its full lifetime again. So tombstones much older than the newest entry are not
        // restored.
        let newest_ms = stored.iter().map(|(.., stamp)| stamp.ms()).max().unwrap_or_default();
        let oldest_ms = newest_ms.saturating_sub(cluster.sets.retained_tombstone_ttl().as_millis() as u64);
        let kept = stored.iter().filter(|(_, value, stamp)| !value.is_empty() || stamp.ms() >= oldest_ms);
        // Imports of release 0.1.4 have stored messages of any size.
        let (too_large, kept): (Vec<_>, Vec<_>) =
            kept.partition(|(topic, value, _)| is_too_large_for_links(topic.len() + value.len()));
        for (topic, value, stamp) in too_large {
            tracing::error!(
                topic = ?String::from_utf8_lossy(topic),
                "a retained message is larger than 15 MiB, so only this node has it: replace or clear it"
            );
            cluster.sets.show_unreplicated_retained(&Entry::new(topic, Some(value), *stamp), now);
        }
        cluster.sets.restore_retained(
            kept.into_iter().map(|(topic, value, stamp)| {
                (&topic[..], Some(&value[..]).filter(|it| !it.is_empty()), *stamp)
            }),
            now,
        );
        Ok(())
    }
}
