//! Divides topics between the ordinary and the urgent session of a bridge or an edge.
//!
//! No filter can leave out topics. So the ordinary session also subscribes to the urgent filters, with the identifier
//! [`SKIP_URGENT_SUBSCRIPTION_ID`], and gets no message that matches such a subscription. Callers keep one invariant: a filter is diverted only
//! while the urgent session is subscribed to it.

use std::sync::Arc;

use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{QoS, RetainHandling, SubscriptionOptions};
use rumormq_router::MatchOptions;

use super::SubscriptionManager;
use super::subscription::{RequestedFilter, SubscribeProgress};
use crate::broker::client::Client;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::naming::SKIP_URGENT_SUBSCRIPTION_ID;

impl SubscriptionManager {
    /// Makes the ordinary session of a bridge or an edge skip exactly these filters, which its urgent session carries.
    /// Returns `false` if the call has to be repeated: other nodes still replay earlier messages, which the urgent
    /// session may not have.
    pub fn divert_to_urgent_session(self: &Arc<Self>, client: &Arc<Client>, filters: &[String]) -> bool {
        let mut batch = FlushAndMetricsBatch::new(clock::now());
        let parsed = filters
            .iter()
            .filter_map(|text| Some((self.routing.resolve_requested_filter(client, text).ok()?.0, text)));
        let mut wanted: Vec<_> = parsed.collect();
        let (count, changing) = (wanted.len(), client.lock_subscription_changes());
        let state = client.lock();
        let (epoch, present) = (state.epoch, state.record.subscriptions.clone());
        if state.session.positions().is_some() {
            wanted.retain(|(filter, _)| {
                present.get(filter).is_some_and(|it| it.identifier == Some(SKIP_URGENT_SUBSCRIPTION_ID))
            });
        }
        drop(state);
        let changed = present.iter().filter_map(|(filter, options)| {
            let identifier = wanted.iter().any(|it| it.0 == *filter).then_some(SKIP_URGENT_SUBSCRIPTION_ID);
            (identifier != options.identifier)
                .then(|| (filter.clone(), MatchOptions { identifier, ..*options }))
        });
        self.routing.replace_subscription_options(client, changed.collect(), batch.now);
        drop(changing);
        let (qos, retain_handling) = (QoS::AtMostOnce, RetainHandling::DoNotSend);
        let options = SubscriptionOptions { qos, no_local: true, retain_as_published: true, retain_handling };
        let new = wanted.iter().filter(|(filter, _)| !present.contains_key(filter));
        let new: Vec<_> =
            new.map(|(_, text)| RequestedFilter { text, options, is_forbidden: false }).collect();
        if !new.is_empty() {
            let subscribed = SubscribeProgress {
                identifier: Some(SKIP_URGENT_SUBSCRIPTION_ID),
                ..SubscribeProgress::new(client, epoch, None)
            };
            self.add_subscriptions(subscribed, &mut new.into_iter(), usize::MAX, &mut batch);
        }
        batch.finish(&self.context.metrics);
        wanted.len() == count
    }

    /// Returns whether a session on this node has the subscription that a SUBSCRIBE with this filter would make.
    pub fn is_subscribed(&self, id: &str, filter: &str) -> bool {
        let Some(client) = self.sessions.find(id) else { return false };
        let requested = self.routing.resolve_requested_filter(&client, filter);
        requested.is_ok_and(|(filter, _)| client.lock().record.subscriptions.contains_key(&filter))
    }

    /// Ends the subscriptions of an edge's ordinary session that neither exclude urgent topics nor are in its grant.
    pub(crate) fn end_stale_edge_subscriptions(&self, client: &Arc<Client>) {
        let changing = client.lock_subscription_changes();
        let (granted, mut former) =
            (self.routing.automatic_filters(client), client.lock().record.subscriptions.clone());
        // `granted` is empty while the edge's grant is not in force. Then no subscription ends.
        former
            .retain(|filter, it| it.identifier.is_none() && !granted.is_empty() && !granted.contains(filter));
        self.end_subscriptions(client, former.into_keys().collect(), changing, None, clock::now());
    }
}
