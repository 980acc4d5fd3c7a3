//! Sends corrections. A correction gives a subscriber a topic's current retained message, or an empty one if the topic
//! was cleared, as a live publish. It is needed when the subscriber's last value is outdated, as after a partition.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::Stamp;
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::Topic;
use rumormq_router::{CombinedSubscriptionOptions, GroupMemberSelector, MatchOptions};
use rumormq_session::SessionDeliveryOutcome;
use rumormq_session::frames::PublishFrames;

use super::last_publishes::LastRetainedPublishes;
use super::{Deliverer, DeliveryCause, is_for_urgent_session};
use crate::broker::client::{Client, ClientGuard, ClientState};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::record::RetainedCorrection;
use crate::broker::retained::value;

/// The most corrections (resent retained messages) that a connection sends before it lets other tasks run.
const RETAINED_RESENDS_BEFORE_YIELD: usize = 256;
/// The most topics whose publisher with No Local is remembered. Beyond that, the oldest is forgotten.
const NO_LOCAL_TOPICS_MAX: usize = 1 << 20;

/// The node's notes on clients, which decide which retained messages to resend to them as corrections. No other
/// lock is taken under these locks.
pub(super) struct RetainedResendState {
    /// The stamp and the publisher of each retained message that No Local has withheld. Topics and clients are hashed.
    withheld: Mutex<ExpiringMap<u64, (Stamp, u64)>>,
    pub last: LastRetainedPublishes,
    sent: AtomicU64,
}

impl Default for RetainedResendState {
    fn default() -> RetainedResendState {
        let withheld = Mutex::new(ExpiringMap::new(NO_LOCAL_TOPICS_MAX, WhenFull::ReplaceEarliest));
        RetainedResendState { withheld, last: LastRetainedPublishes::default(), sent: AtomicU64::new(0) }
    }
}

impl Deliverer {
    /// Returns how many retained messages were sent or queued to correct a subscriber's outdated value.
    pub fn retained_resend_count(&self) -> u64 {
        self.corrections.sent.load(Ordering::Relaxed)
    }

    /// Remembers that a client with No Local has published this retained message, so that it is not sent back later.
    #[cold]
    pub(crate) fn note_withheld(&self, client: &Client, topic: Topic<'_>, stamp: Stamp, now: Instant) {
        let (topic, client) = (
            GroupMemberSelector::affinity_key_of(topic.as_str()),
            GroupMemberSelector::affinity_key_of(client.id()),
        );
        self.corrections.withheld.lock().insert(topic, (stamp, client), now, now);
    }

    /// Exempts a session that has just arrived from corrections for earlier changes of retained messages. The session
    /// has got those publishes on its former node.
    pub(crate) fn skip_earlier_retained_resends(&self, state: &mut ClientState) {
        let through = self.retained.missed_updates().last_change();
        state.record.subscriptions.values_mut().for_each(|it| it.skip_corrections_through(through));
    }

    /// Sends a session the current retained messages of those `topics` that it subscribes to. These topics have changed
    /// while the session did not exist.
    pub(crate) fn send_missed_retained(&self, client: &Arc<Client>, topics: &BTreeSet<String>) {
        let filters = if topics.is_empty() { return } else { client.lock().record.unshared_filters() };
        let (mut batch, mut missed) =
            (FlushAndMetricsBatch::new(rumormq_machine::clock::now()), BTreeSet::new());
        for filter in filters {
            let prefix = Vec::from_iter(filter.literal_prefix()).join("/");
            missed.extend(topics.range(prefix.clone()..).take_while(|it| it.starts_with(&prefix)));
        }
        for topic in missed {
            let correction = RetainedCorrection {
                topic: topic.as_bytes().into(),
                stamp: Stamp::default(),
                qos: Some(QoS::AtLeastOnce),
                subscribed: 0..MatchOptions::UNCORRECTED,
                is_only_copy: false,
            };
            self.schedule_retained_resend(client, QoS::AtLeastOnce, &Arc::new(correction), &mut batch);
        }
        batch.finish(&self.context.metrics);
    }

    /// Sends a client a topic's current retained message, now or later. `granted` is its subscriptions' highest QoS.
    pub(super) fn schedule_retained_resend(
        &self,
        client: &Arc<Client>,
        granted: QoS,
        correction: &Arc<RetainedCorrection>,
        batch: &mut FlushAndMetricsBatch,
    ) {
        // The session has got a publish of this topic late, perhaps this very message. `resend_after_late_publishes` will compare it
        // with the retained message, and correct it if necessary.
        if self.corrections.last.has_come_late(client, &correction.topic) {
            return;
        }
        let is_kept = granted.min(correction.qos.unwrap_or(QoS::AtLeastOnce)) > QoS::AtMostOnce;
        if client.is_packed_offline() && !is_kept {
            return;
        }
        let mut state = client.lock();
        if !state.record.is_here() || state.record.departs {
            return;
        }
        if is_kept && state.record.expiry > Duration::ZERO && !state.session.has_queue_limit() {
            // Queue the correction now, because a persistent session's queue is saved and moves with it.
            self.resend_one_retained(client, state, correction, batch);
        } else if is_kept || state.attachment.is_some() {
            state
                .record
                .owed_retained
                .corrections
                .allocate()
                .insert(correction.topic.clone(), correction.clone());
            state.owes_retained = true;
            state.wake_connection();
        }
    }

    /// Sends some of the corrections (current retained messages) that wait for a client. Returns `false` if its
    /// connection has to write first.
    pub(super) fn resend_pending_retained(
        &self,
        client: &Arc<Client>,
        epoch: u64,
        batch: &mut FlushAndMetricsBatch,
    ) -> bool {
        for _ in 0..RETAINED_RESENDS_BEFORE_YIELD {
            let mut state = client.lock();
            if state.epoch != epoch || state.record.owed_retained.corrections.is_empty() {
                break;
            }
            // Do not fill the outbox with corrections: live QoS 0 messages need room there, too.
            if !state.session.is_idle() || state.session.outbox_needs_flush() {
                return false;
            }
            if let Some((_, correction)) = state.record.owed_retained.corrections.allocate().pop_first() {
                self.resend_one_retained(client, state, &correction, batch);
            }
        }
        true
    }

    fn resend_one_retained(
        &self,
        client: &Arc<Client>,
        state: ClientGuard<'_>,
        correction: &RetainedCorrection,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<()> {
        let (topic, record) = (topic_of_retained_key(&correction.topic)?, &state.record);
        // The message is looked up and sent under the client's lock, so a newer one follows it.
        let found = self.retained.find(topic, batch.now);
        let stamp = found.as_ref().map_or(correction.stamp, |found| found.entry.stamp());
        // A session on its way here has no claim yet. Its former node may still deliver the publish.
        let is_arriving = state.attachment.is_none() && client.last_claim() == Stamp::default();
        let is_elsewhere = record.expiry > Duration::ZERO
            && !record.identity.is_internal_client()
            && (is_arriving || state.connected(client) > stamp || state.session.positions().is_some());
        let is_own = || {
            let withheld = self
                .corrections
                .withheld
                .lock()
                .peek(&GroupMemberSelector::affinity_key_of(topic.as_str()))
                .copied();
            is_elsewhere || withheld == Some((stamp, GroupMemberSelector::affinity_key_of(client.id())))
        };
        let matching =
            record.subscriptions.iter().filter(|(it, _)| it.share.is_none() && it.filter.matches(topic));
        let matching = Vec::from_iter(matching.map(|(_, options)| options));
        let is_meant = |it: &&MatchOptions| {
            correction.subscribed.contains(&it.corrected_after) && !(it.no_local && is_own())
        };
        let options = CombinedSubscriptionOptions::of_all(matching.iter().copied().filter(is_meant))?;
        let all = CombinedSubscriptionOptions::of_all(matching.into_iter())
            .filter(|all| !is_for_urgent_session(client, &all.identifiers))?;
        let may_repeat = !correction.is_only_copy || is_elsewhere || stamp != correction.stamp;
        let now = batch.now;
        let deliver = |message: &ApplicationMessage<'_>| {
            (!may_repeat || message.qos.min(all.qos) < QoS::ExactlyOnce).then_some(())?;
            self.deliver_copy(
                client,
                state,
                &options,
                DeliveryCause::Live,
                &mut PublishFrames::new(message, now),
                batch,
            )
            .ok()
        };
        let delivered = match found {
            Some(found) => value::with_decoded_retained(&found.entry, found.expires_at, deliver)?,
            None if correction.qos.is_some() => None,
            None => deliver(&ApplicationMessage {
                retain: true,
                ..ApplicationMessage::plain(topic, &[], QoS::AtLeastOnce)
            }),
        };
        self.corrections.sent.fetch_add(
            matches!(delivered?, SessionDeliveryOutcome::Sent | SessionDeliveryOutcome::Queued).into(),
            Ordering::Relaxed,
        );
        Some(())
    }
}

/// Returns the topic of a key in the set of retained messages.
pub(super) fn topic_of_retained_key(key: &[u8]) -> Option<Topic<'_>> {
    Topic::new(std::str::from_utf8(key).ok()?).ok()
}
