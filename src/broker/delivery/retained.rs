//! Sends retained messages to new subscriptions [MQTT-3.3.1-9].
//!
//! The messages are in the store already, so there is no need to queue them for the subscriber, or even to look for
//! them at once. Only the topic filters are remembered. The subscriber's own connection looks for the messages in small
//! steps, and sends them as fast as the client takes them.

use std::sync::Arc;
use std::time::Instant;

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::{Topic, TopicFilter};
use rumormq_router::MatchOptions;
use rumormq_session::frames::PublishFrames;

use super::{Deliverer, DeliveryCause};
use crate::broker::client::Client;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::record::{PendingRetainedDeliveries, RetainedCursor};
use crate::broker::retained::value;

/// Number of filters without a wildcard that are handled at once. Each matches one message at most.
const EXACT_FILTERS_BEFORE_YIELD: usize = 64;

impl Deliverer {
    /// Sends some of the client's retained messages, as many as its connection takes now. The connection is woken to
    /// continue: at once if it could take more, otherwise when its outbox is empty or an acknowledgement arrives.
    pub fn send_retained(&self, client: &Arc<Client>, epoch: u64, batch: &mut FlushAndMetricsBatch) {
        for _ in 0..EXACT_FILTERS_BEFORE_YIELD {
            let mut state = client.lock();
            if state.epoch != epoch || !state.session.is_idle() {
                return;
            }
            let owed = &mut state.record.owed_retained;
            let (current, next) = match owed.current.take() {
                Some(current) => (Some(current), None),
                None => (None, owed.waiting.pop_first()),
            };
            if let Some(subscription) =
                next.as_ref().and_then(|it| state.record.subscriptions.get_mut(&it.clone().into()))
            {
                subscription.skip_corrections_through(self.retained.missed_updates().last_change());
            }
            drop(state);
            let mut current = match (current, next) {
                (Some(current), _) => current,
                (None, Some(filter)) => Box::new((filter, self.retained.search())),
                (None, None) if self.resend_pending_retained(client, epoch, batch) => break,
                (None, None) => return,
            };
            let (filter, search) = &mut *current;
            let last = filter.has_wildcards();
            self.retained.search_on(filter, search);
            self.send_found_retained(client, epoch, filter, search, batch);
            if !put_back_retained_search(client, epoch, current) || last {
                break;
            }
        }
        let mut state = client.lock();
        if state.epoch != epoch {
            return;
        }
        if state.record.owed_retained.is_empty() {
            state.record.owed_retained = PendingRetainedDeliveries::default();
            state.owes_retained = false;
            state.note_record_unsaved();
        } else if state.session.is_idle() {
            state.wake_connection();
        }
    }

    /// Sends the messages that a search has found.
    fn send_found_retained(
        &self,
        client: &Arc<Client>,
        epoch: u64,
        filter: &TopicFilter,
        search: &mut RetainedCursor,
        batch: &mut FlushAndMetricsBatch,
    ) {
        loop {
            let state = client.lock();
            if state.epoch != epoch || !state.session.is_idle() {
                return;
            }
            let Some(subscription) = state.record.subscriptions.get(&filter.clone().into()).copied() else {
                return;
            };
            // The message is looked up and sent under the same lock. A newer message is stored before it is delivered,
            // so the client gets it after this one.
            let Some(found) = self.retained.take_found(search, batch.now) else { return };
            value::with_decoded_retained(&found.entry, found.expires_at, |application| {
                let frames = &mut PublishFrames::new(application, batch.now);
                self.deliver_copy(client, state, &subscription, DeliveryCause::Retained, frames, batch)
            });
        }
    }

    /// Sends the retained message of a topic to a session, or a message that clears it if the topic has none. Returns
    /// `false` if the session cannot send a message at once.
    pub fn offer_retained(&self, client: &Arc<Client>, topic: Topic<'_>, qos: QoS, now: Instant) -> bool {
        self.offer(client, topic, None, qos, now)
    }

    /// Like [`Deliverer::offer_retained`]. With a `payload`, it sends that in place of the retained message.
    pub fn offer(
        &self,
        client: &Arc<Client>,
        topic: Topic<'_>,
        payload: Option<&[u8]>,
        qos: QoS,
        now: Instant,
    ) -> bool {
        let state = client.lock();
        if !state.session.is_idle() {
            return false;
        }
        let mut batch = FlushAndMetricsBatch::new(now);
        let options = MatchOptions {
            qos,
            no_local: false,
            retain_as_published: true,
            identifier: None,
            restricted: false,
            is_prefixed: false,
            corrected_after: 0,
        };
        let deliver = |application: &ApplicationMessage<'_>| {
            let frames = &mut PublishFrames::new(application, now);
            let _ = self.deliver_copy(client, state, &options, DeliveryCause::Retained, frames, &mut batch);
        };
        // The message is looked up and sent under the same lock. A newer message is stored before it is delivered, so
        // the session gets it after this one.
        match self.retained.find(topic, now).filter(|_| payload.is_none()) {
            Some(found) => {
                value::with_decoded_retained(&found.entry, found.expires_at, deliver).unwrap_or(())
            }
            None => deliver(&ApplicationMessage::plain(topic, payload.unwrap_or_default(), qos)),
        }
        batch.finish(&self.context.metrics);
        true
    }
}

/// Returns an unfinished search to its client. Returns `false` if the client has another connection by now, which
/// starts the search again.
fn put_back_retained_search(
    client: &Client,
    epoch: u64,
    current: Box<(TopicFilter, RetainedCursor)>,
) -> bool {
    let mut state = client.lock();
    let here = state.epoch == epoch;
    let subscribed = state.record.subscriptions.contains_key(&current.0.clone().into());
    if !current.1.is_over() && subscribed && !state.record.ended {
        match here {
            true => state.record.owed_retained.current = Some(current),
            false => {
                state.schedule_retained_delivery(vec![current.0]);
            }
        }
    }
    here
}
