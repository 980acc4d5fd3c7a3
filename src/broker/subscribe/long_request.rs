//! Handles a long SUBSCRIBE or UNSUBSCRIBE in steps, between which other tasks run. A thousand filters take
//! milliseconds, in which no other client should wait. The client's next packets wait until the last filter is handled.

use std::sync::Arc;
use std::vec;

use rumormq_mqtt::codec::packet::{Subscribe, Unsubscribe};
use rumormq_storage::history::ReplayRequest;
use smol_str::SmolStr;

use super::SubscriptionManager;
use super::subscription::{RequestedFilter, SubscribeProgress};
use super::unsubscription::UnsubscribeProgress;
use crate::broker::client::Client;
use crate::broker::context::{FlushAndMetricsBatch, STATE_CHANGES_BEFORE_YIELD};

/// A partly handled SUBSCRIBE or UNSUBSCRIBE: its answer so far, and the filters that are left.
pub(crate) enum PartialSubscriptionRequest {
    Subscribe(SubscribeProgress, vec::IntoIter<RequestedFilter<SmolStr>>),
    Unsubscribe(UnsubscribeProgress, vec::IntoIter<SmolStr>),
}

impl SubscriptionManager {
    /// Adds subscriptions. When other nodes have the routes, SUBACK is sent, followed by the matching retained
    /// messages. Filters for which `is_forbidden` holds are refused. Returns the rest of a request that is too long for
    /// one call.
    pub(crate) fn subscribe(
        self: &Arc<Self>,
        client: &Arc<Client>,
        epoch: u64,
        subscribe: &Subscribe<'_>,
        is_forbidden: &mut dyn FnMut(&str) -> bool,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<PartialSubscriptionRequest> {
        let taken = subscribe.filters.iter().take(self.context.limits().max_filters_per_subscribe);
        let mut filters =
            taken.map(|&(text, options)| RequestedFilter { text, options, is_forbidden: is_forbidden(text) });
        let subscribed = SubscribeProgress {
            identifier: subscribe.properties.subscription_identifiers.first().copied(),
            offset: (subscribe.properties.user_properties.iter())
                .find_map(|(name, value)| (*name == ReplayRequest::OFFSET).then(|| (*value).into())),
            surplus: subscribe.filters.len() - filters.len(),
            ..SubscribeProgress::new(client, epoch, Some(subscribe.packet_id))
        };
        let subscribed =
            self.add_subscriptions(subscribed, &mut filters, STATE_CHANGES_BEFORE_YIELD, batch)?;
        let rest = filters.map(|RequestedFilter { text, options, is_forbidden }| RequestedFilter {
            text: text.into(),
            options,
            is_forbidden,
        });
        Some(PartialSubscriptionRequest::Subscribe(subscribed, rest.collect::<Vec<_>>().into_iter()))
    }

    /// Removes subscriptions and answers with UNSUBACK. Returns the rest of a request that is too long for one call.
    pub(crate) fn unsubscribe(
        &self,
        client: &Arc<Client>,
        epoch: u64,
        unsubscribe: &Unsubscribe<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<PartialSubscriptionRequest> {
        let mut filters = unsubscribe.filters.iter();
        let reasons = Vec::with_capacity(filters.len());
        let answer =
            UnsubscribeProgress { client: client.clone(), epoch, packet_id: unsubscribe.packet_id, reasons };
        let answer = self.remove_subscriptions(answer, &mut filters, batch)?;
        Some(PartialSubscriptionRequest::Unsubscribe(
            answer,
            filters.map(SmolStr::new).collect::<Vec<_>>().into_iter(),
        ))
    }
}

impl PartialSubscriptionRequest {
    /// Handles the next filters. Returns the request unless these were the last ones.
    #[cold]
    pub fn process_next_filters(
        self,
        subscriptions: &Arc<SubscriptionManager>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<PartialSubscriptionRequest> {
        Some(match self {
            PartialSubscriptionRequest::Subscribe(answer, mut filters) => {
                let answer = subscriptions.add_subscriptions(
                    answer,
                    &mut filters,
                    STATE_CHANGES_BEFORE_YIELD,
                    batch,
                )?;
                PartialSubscriptionRequest::Subscribe(answer, filters)
            }
            PartialSubscriptionRequest::Unsubscribe(answer, mut filters) => {
                PartialSubscriptionRequest::Unsubscribe(
                    subscriptions.remove_subscriptions(answer, &mut filters, batch)?,
                    filters,
                )
            }
        })
    }
}
