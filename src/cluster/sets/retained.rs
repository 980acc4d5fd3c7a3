//! Writes retained messages to their replicated set. The node that a client publishes to does that. The messages of
//! other nodes arrive in [`replication`](super::replication).
//!
//! Keys are topics. Values belong to the broker and are not read here. If several nodes have written to a topic, the
//! highest stamp wins. Messages stay in the set when their writers leave.

use std::time::{Duration, Instant};

use rumormq_gossip::{Entry, MemberState, SetId, Stamp, Winner};
use rumormq_machine::clock;
use rumormq_stream::Receipt;
use rumormq_wire::gossip::{RETAINED_SET, SITE_LOCAL_RETAINED_SET};

use super::ReplicatedSets;
use super::held_acks::HeldAck;
use super::interest::SITE_LOCAL_SEQUENCE_BIT;
use super::replication::SetReplication;
use crate::cluster::host::{Host, HybridTime, RetainedSource, RetainedWrite};

/// Marks the tombstone of a retained message that was removed without telling subscribers.
pub const SILENT_RETAINED_REMOVAL_MARK: &[u8] = b"s";

/// On a slow network, retained messages are gathered for so many round trips.
const RETAINED_GATHERING_ROUND_TRIPS: u32 = 16;
/// The longest such time. It is short, because PUBACKs wait until all nodes have the messages.
const RETAINED_GATHERING_MAX: Duration = Duration::from_millis(1500);

/// How a new retained message is ordered against other writes to its topic. The latest write wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RetainedWriteOrder {
    /// The message gets the current time, and replaces all earlier ones.
    Now,
    /// The message comes just after both the last known one and this stamp. So it loses against a message that an
    /// unreachable node has retained meanwhile.
    Next(Stamp),
    /// The message comes just before this stamp, so a later message stays.
    Before(Stamp),
    /// Like `Now`, for an operator's removal, of which subscribers are not told.
    Silently,
}

impl ReplicatedSets {
    /// Returns the set for a topic's retained message, and the bit to add to its sequence numbers: `SITE_LOCAL_SEQUENCE_BIT` or 0.
    fn retained_set(&self, topic: &[u8]) -> (SetId, u64) {
        let site = self.context.site();
        let is_local =
            !site.local_topics.is_empty() && std::str::from_utf8(topic).is_ok_and(|it| site.is_local(it));
        if is_local { (SITE_LOCAL_RETAINED_SET, SITE_LOCAL_SEQUENCE_BIT) } else { (RETAINED_SET, 0) }
    }

    /// Returns the longest time for which retained messages are gathered, if the network is slow.
    fn retained_gathering(&self) -> Duration {
        (RETAINED_GATHERING_ROUND_TRIPS * self.context.round_trip_in_site()).min(RETAINED_GATHERING_MAX)
    }

    /// Sets the retained message of a topic, or clears it if `value` is `None`. The new stamp is later than `seen`, the
    /// stamp of the topic's previous message, which may be ahead of the set. The message is shown to the broker before
    /// this returns.
    fn retain(
        &self,
        topic: &str,
        value: Option<&[u8]>,
        remark: &[u8],
        seen: Stamp,
        now: Instant,
    ) -> RetainedWrite {
        let gathering = self.retained_gathering();
        self.with_replication(now, |replication| {
            let (node, key, at) = (&mut replication.node, topic.as_bytes(), Stamp::at(clock::cluster_time()));
            node.absorb(seen);
            node.absorb(at);
            let (set, mark) = self.retained_set(key);
            let written = node.lazily_within(gathering, |node| match value {
                Some(value) => node.write(set, key, value, at.ms(), now),
                None => node.clear_saying(set, key, remark, at.ms(), now),
            });
            // Pass the broker the set's own entry, so that both share the message's bytes.
            replication.pass_retained_to_broker(key, RetainedSource::Published, &*self.context.host, now);
            RetainedWrite { sequence: written.seq | mark, stamp: written.stamp }
        })
    }

    /// Like [`ReplicatedSets::retain`], but `at` chooses the message's stamp. Returns `None` if a later message is known.
    pub fn retain_at(
        &self,
        topic: &str,
        value: Option<&[u8]>,
        seen: Stamp,
        at: RetainedWriteOrder,
        now: Instant,
    ) -> Option<RetainedWrite> {
        let key = topic.as_bytes();
        let stamp = match at {
            RetainedWriteOrder::Now => return Some(self.retain(topic, value, &[], seen, now)),
            RetainedWriteOrder::Silently => {
                return Some(self.retain(topic, value, SILENT_RETAINED_REMOVAL_MARK, seen, now));
            }
            RetainedWriteOrder::Next(at_least) => {
                let latest = self.replication.lock().latest_retained(key).map(|latest| latest.entry.stamp());
                Stamp(latest.unwrap_or_default().max(seen).max(at_least).0.saturating_add(1))
            }
            RetainedWriteOrder::Before(stamp) => {
                Some(Stamp(stamp.0.saturating_sub(1))).filter(|stamp| *stamp > seen)?
            }
        };
        self.with_replication(now, |replication| {
            let (set, mark) = self.retained_set(key);
            let sequence = replication.node.restore(set, key, value, stamp, now)? | mark;
            replication.pass_retained_to_broker(key, RetainedSource::Published, &*self.context.host, now);
            Some(RetainedWrite { sequence, stamp })
        })
    }

    /// Restores the retained messages and tombstones that the node had before it was restarted, and shows them. If a
    /// peer has a later message for a topic, that one wins. Call this before the node talks to any other.
    pub fn restore_retained<'a>(
        &self,
        messages: impl Iterator<Item = (&'a [u8], Option<&'a [u8]>, Stamp)>,
        now: Instant,
    ) {
        self.with_replication(now, |replication| {
            for (topic, value, stamp) in messages {
                if replication.node.restore(self.retained_set(topic).0, topic, value, stamp, now).is_some() {
                    replication.pass_retained_to_broker(
                        topic,
                        RetainedSource::Learned,
                        &*self.context.host,
                        now,
                    );
                }
            }
        });
    }

    /// Shows a stored message to this node's subscribers only. Any later message of its topic replaces it.
    pub fn show_unreplicated_retained(&self, entry: &Entry, now: Instant) {
        self.with_replication(now, |replication| {
            self.context.host.show_retained(entry, RetainedSource::Learned, replication.hybrid_time(now));
        });
    }

    /// Confirms `receipt` when the other members have the message. A [slow one](super::held_acks) has `puback_timeout` for that.
    pub fn confirm_when_retained_replicated(&self, retained: RetainedWrite, receipt: Receipt, now: Instant) {
        self.with_replication(now, |replication| {
            let (is_local, sequence) = (
                usize::from(retained.sequence & SITE_LOCAL_SEQUENCE_BIT != 0),
                retained.sequence & !SITE_LOCAL_SEQUENCE_BIT,
            );
            replication.retained_waiters[is_local].wait(sequence, receipt, now);
            replication.node.await_settled_in_batch(
                [RETAINED_SET, SITE_LOCAL_RETAINED_SET][is_local],
                sequence,
                now,
            );
        });
    }

    /// Handles retained messages that have expired. Those that this node has written are removed from the set.
    pub fn expire_retained(&self, entries: &[Entry], now: Instant) {
        self.with_replication(now, |replication| {
            for entry in entries {
                let expired = [RETAINED_SET, SITE_LOCAL_RETAINED_SET]
                    .into_iter()
                    .find_map(|set| replication.node.expire(set, entry.key(), entry.stamp(), now));
                if expired.is_some() {
                    self.context.host.handle_retained_removed(entry.key(), Some(entry.stamp()));
                }
            }
        });
    }

    /// Resets the broker's retained messages for these topics to those in the replicated set.
    pub fn reload_retained_into_broker(&self, keys: &[Box<[u8]>], now: Instant) {
        self.with_replication(now, |replication| {
            for key in keys {
                if !replication.pass_retained_to_broker(
                    key,
                    RetainedSource::Learned,
                    &*self.context.host,
                    now,
                ) {
                    self.context.host.handle_retained_removed(key, None);
                }
            }
        });
    }

    /// Returns the retained message of a topic as it is in the set, and its writer.
    pub fn retained(&self, topic: &str) -> Option<Winner> {
        self.retained_or_cleared(topic.as_bytes()).filter(|latest| latest.entry.value().is_some())
    }

    /// Like [`ReplicatedSets::retained`], but it also returns a tombstone.
    pub fn retained_or_cleared(&self, topic: &[u8]) -> Option<Winner> {
        self.replication.lock().latest_retained(topic)
    }

    /// Returns whether this node has applied all changes that it knows of.
    pub fn has_converged(&self) -> bool {
        self.node().converged()
    }

    /// Returns whether no retained message is still to come: this node has converged, and no member is unreachable.
    pub fn has_all_retained(&self) -> bool {
        let node = self.node();
        let is_unreachable =
            |it| matches!(node.member_state(it), Some(MemberState::Suspect | MemberState::Dead));
        node.converged() && !node.replicas().any(is_unreachable)
    }

    /// Calls `then` if the set has neither a message nor a tombstone for a topic. The set does not change meanwhile.
    pub fn if_retained_is_unknown(&self, topic: &[u8], then: impl FnOnce()) {
        let replication = self.replication.lock();
        replication.latest_retained(topic).is_none().then(then);
    }

    /// Returns how long a node may be down or unreachable without bringing cleared retained messages back.
    pub fn retained_tombstone_ttl(&self) -> Duration {
        self.context.config.gossip.tombstone_ttl.max(self.context.config.forward.age)
    }

    /// Returns whether a retained publish or a late SUBACK waits for other nodes.
    pub(crate) fn has_waiting_acks(&self) -> bool {
        let replication = self.replication.lock();
        !replication.held_acks.is_empty()
            || replication.retained_waiters.iter().any(|waiters| !waiters.is_empty())
    }

    /// Ends the wait for slow nodes of the retained publishes that have waited for `puback_timeout`. Also releases the
    /// acknowledgements that have waited for a verdict.
    pub(crate) fn release_waiting_acks(&self, now: Instant) {
        let patience =
            self.context.config.puback_timeout + 2 * self.context.round_trip() + self.retained_gathering();
        self.with_replication(now, |SetReplication { retained_waiters, held_acks, .. }| {
            for (set, waiters) in [RETAINED_SET, SITE_LOCAL_RETAINED_SET].into_iter().zip(retained_waiters) {
                for (sequence, receipt) in waiters.release(now, patience) {
                    held_acks.hold(set, sequence, HeldAck::Retained(receipt));
                }
            }
        });
    }
}

impl SetReplication {
    pub(super) fn hybrid_time(&self, now: Instant) -> HybridTime {
        let wall_ms = clock::cluster_ms();
        HybridTime { now, stamp_ms: wall_ms + self.node.stamps_ahead_ms(wall_ms) }
    }

    /// Returns a topic's latest retained message or tombstone, from the cluster-wide or the site-local set. Both have
    /// an entry if the topic has not always been site-local.
    pub(super) fn latest_retained(&self, topic: &[u8]) -> Option<Winner> {
        let local =
            self.has_local_retained.then(|| self.node.latest(SITE_LOCAL_RETAINED_SET, topic)).flatten();
        self.node.latest(RETAINED_SET, topic).into_iter().chain(local).max_by_key(|it| it.entry.stamp())
    }

    /// Shows the broker the entry that the set has for a topic. Returns whether there is one.
    fn pass_retained_to_broker(
        &self,
        topic: &[u8],
        source: RetainedSource,
        host: &dyn Host,
        now: Instant,
    ) -> bool {
        let latest = self.latest_retained(topic);
        latest.map(|latest| host.show_retained(&latest.entry, source, self.hybrid_time(now))).is_some()
    }
}
