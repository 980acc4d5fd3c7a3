//! How publishes change retained messages.

use std::sync::atomic::Ordering;
use std::time::Instant;

use rumormq_custody::event::NodeEvent;
use rumormq_gossip::{Entry, Stamp};
use rumormq_machine::event;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::Topic;

use super::{RetainedMessages, value};
use crate::broker::client::Client;
use crate::cluster::host::{HybridTime, RetainedSource};
use crate::cluster::{RetainedWrite, RetainedWriteOrder};

/// The part of `max_retained_bytes` by which messages that cannot be refused may exceed it: an eighth.
const RETAINED_RESERVE_DIVISOR: usize = 8;

/// The outcome for a retained message that does not fit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WhenRetainedFull {
    /// Its publisher is told, and nothing changes.
    Refuse,
    /// Nobody can be told, as with a will. The message may use the reserve, so that "offline" still replaces "online".
    /// Beyond that it is only delivered, and its topic has no retained message any more [MQTT-3.3.1-7 of 3.1.1].
    Deliver,
}

/// The error for a retained message that is refused for lack of room.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RetainedFull;

impl RetainedMessages {
    /// Stores the message as the retained one of its topic, or clears the topic if the payload is empty
    /// [MQTT-3.3.1-5, MQTT-3.3.1-6]. `from` is the publisher, and `at` chooses the timestamp that orders the message
    /// among the topic's others.
    #[cold]
    pub(crate) fn retain(
        &self,
        application: &ApplicationMessage<'_>,
        from: Option<&Client>,
        at: RetainedWriteOrder,
        when_full: WhenRetainedFull,
        now: Instant,
    ) -> Result<Option<RetainedWrite>, RetainedFull> {
        let topic = application.topic;
        let value =
            (!application.payload.is_empty()).then(|| value::encode_retained_message(application, now));
        let fits = value.as_ref().is_none_or(|value| {
            let limits = self.context.limits();
            let reserve = match when_full {
                WhenRetainedFull::Refuse => 0,
                WhenRetainedFull::Deliver => limits.max_retained_bytes / RETAINED_RESERVE_DIVISOR,
            };
            let has_room = || self.has_room(topic, value.len(), &limits, reserve);
            has_room() || {
                // Remove expired messages, which may make room.
                self.tidy(now);
                has_room()
            }
        });
        if !fits {
            self.context.metrics.messages_dropped.with_label_values(&["retained_full"]).inc();
            tracing::warn!(
                client = from.map(Client::id),
                topic = topic.as_str(),
                "a message is not retained, for there is no room: raise max_retained_messages or max_retained_bytes, or \
                 forbid its publisher to retain messages"
            );
            if when_full == WhenRetainedFull::Refuse {
                return Err(RetainedFull);
            }
            if !self.contains(topic) {
                return Ok(None);
            }
        }
        let value = value.as_deref().filter(|_| fits);
        let Some(cluster) = self.context.cluster() else {
            self.show(
                &Entry::new(topic.as_str().as_bytes(), value, Stamp::default()),
                RetainedSource::Published,
                HybridTime { now, stamp_ms: 0 },
            );
            return Ok(None);
        };
        // A message that expires needs the current time as its timestamp, because its lifetime counts from that.
        let at = match at {
            _ if application.expires_at.is_some() => RetainedWriteOrder::Now,
            // Input that may have waited through a suspension is still no older than its connection.
            RetainedWriteOrder::Now if let Some(since) = cluster.context.stale_input_since(now) => {
                RetainedWriteOrder::Next(from.map_or(since, |it| it.lock().connected(it).max(since)))
            }
            at => at,
        };
        let retained = cluster.sets.retain_at(topic.as_str(), value, self.stamp(topic), at, now);
        self.publishes[0].fetch_add(1, Ordering::AcqRel);
        Ok(retained)
    }

    /// Makes a forwarded message visible as retained, without waiting for the replicated set. Its origin has retained
    /// it at `stamp`.
    #[cold]
    pub(crate) fn retain_before_replication(
        &self,
        application: &ApplicationMessage<'_>,
        stamp: Stamp,
        now: Instant,
    ) {
        self.expose_before_replication(
            &build_retained_entry(application, stamp, now),
            HybridTime::now_at_least(stamp, now),
        );
        self.publishes[1].fetch_add(1, Ordering::AcqRel);
    }

    /// Returns the number of retained publishes of this node, and of other nodes.
    pub(crate) fn publishes(&self) -> [u64; 2] {
        let [own, others] = &self.publishes;
        [own.load(Ordering::Acquire), others.load(Ordering::Acquire)]
    }

    /// Checks a retained publish that was delivered concurrently with others. If the topic has a newer message,
    /// subscribers may have got that first, and are marked to get it again.
    #[cold]
    pub(crate) fn handle_concurrent_publish(
        &self,
        application: &ApplicationMessage<'_>,
        stamp: Stamp,
        now: Instant,
    ) {
        let present = self.stamp(application.topic);
        if present > stamp {
            self.kept.write().lapses.handle_mismatched_delivery(
                &build_retained_entry(application, stamp, now),
                present,
                now,
            );
        }
    }

    /// Returns whether a topic's message, or its removal, has this stamp or a later one.
    pub(crate) fn is_changed_at_or_after(&self, topic: Topic<'_>, stamp: Stamp) -> bool {
        self.stamp(topic) >= stamp
    }

    /// Clears the retained message of a topic on all nodes. Returns `false` if there is none. Subscribers are not told.
    pub fn clear(&self, topic: Topic<'_>, now: Instant) -> bool {
        let there = self.contains(topic);
        if there {
            match self.context.cluster() {
                Some(cluster) => drop(cluster.sets.retain_at(
                    topic.as_str(),
                    None,
                    self.stamp(topic),
                    RetainedWriteOrder::Silently,
                    now,
                )),
                None => self.hide(topic.as_str().as_bytes(), None),
            }
        }
        there
    }

    /// Does the periodic work for retained messages.
    pub(crate) fn tidy(&self, now: Instant) {
        if self.has_newly_exceeded_limits(&self.context.limits()) {
            let (messages, bytes) = (self.len(), self.bytes());
            tracing::warn!(
                messages,
                bytes,
                "all nodes together have accepted more retained messages than the limit of a node; they are kept: \
                 raise max_retained_messages and max_retained_bytes, or clear some"
            );
        }
        let expired = self.sweep(now);
        let overdue = self.take_overdue(now);
        for topic in &overdue {
            event::emit(|| NodeEvent::RetainedWithdrawn {
                topic: String::from_utf8_lossy(topic).into_owned(),
            });
        }
        match self.context.cluster() {
            Some(cluster) => {
                if !expired.is_empty() {
                    cluster.sets.expire_retained(&expired, now);
                }
                if !overdue.is_empty() {
                    cluster.sets.reload_retained_into_broker(&overdue, now);
                }
            }
            None => expired.iter().for_each(|entry| self.hide(entry.key(), None)),
        }
    }

    /// Returns a topic's retained message for a backup.
    pub fn back_up_retained(&self, topic: &str) -> Option<Vec<u8>> {
        let entry = self.find(Topic::new(topic).ok()?, rumormq_machine::clock::now())?.entry;
        Some([&entry.stamp().0.to_le_bytes(), entry.value()?].concat())
    }
}

fn build_retained_entry(application: &ApplicationMessage<'_>, stamp: Stamp, now: Instant) -> Entry {
    let value = (!application.payload.is_empty()).then(|| value::encode_retained_message(application, now));
    Entry::new(application.topic.as_str().as_bytes(), value.as_deref(), stamp)
}
