//! The fate of publishes to a topic, beside its subscribers: the queues and rules that take them, and the denials.

use std::cmp::Reverse;

use rumormq_mqtt::topic::{SubscriptionFilter, Topic, TopicFilter};

use crate::admin::view::{ConsumerView, DeniedPublishView};
use crate::broker::Broker;

/// The most denied publishes of an answer.
const SHOWN_DENIED_PUBLISHES_MAX: usize = 10;

pub(super) fn queues(broker: &Broker, topic: Topic<'_>) -> Vec<ConsumerView> {
    let all = broker.tables.queues().into_iter();
    let matching = all.filter(|(_, (terms, is_declared))| *is_declared && terms.filter.matches(topic));
    matching
        .map(|(name, (terms, _))| ConsumerView { name, filter: terms.filter.to_string(), to: Vec::new() })
        .collect()
}

pub(super) fn rules(broker: &Broker, topic: Topic<'_>) -> Vec<ConsumerView> {
    let rules = broker.rules.set().of_topic(topic);
    let views = rules.iter().map(|rule| ConsumerView {
        name: rule.name.to_string(),
        filter: rule
            .statement
            .filters
            .iter()
            .find(|it| it.matches(topic))
            .map(ToString::to_string)
            .unwrap_or_default(),
        to: rule.sinks.iter().map(|keys| keys.sink().to_owned()).collect(),
    });
    views.collect()
}

pub(super) fn histories(broker: &Broker, topic: Topic<'_>) -> Vec<ConsumerView> {
    let all = broker.router.histories();
    let matching = all.iter().map(|it| &it.config).filter(|it| it.filter.matches(topic));
    matching
        .map(|it| ConsumerView { name: it.name.clone(), filter: it.filter.to_string(), to: Vec::new() })
        .collect()
}

pub(super) fn denied_publishes(broker: &Broker, subscriptions: &[String]) -> Vec<DeniedPublishView> {
    let of_topics = |it: SubscriptionFilter| {
        it.queue().map_or(Some(it.filter.clone()), |name| Some(broker.tables.queue(name)?.filter))
    };
    let filters: Vec<TopicFilter> =
        subscriptions.iter().filter_map(|text| of_topics(SubscriptionFilter::parse(text).ok()?)).collect();
    let mut denied = Vec::new();
    broker.permissions.for_each_denied_publish(|topic, client, at_ms, refusal| {
        if Topic::new(topic).is_ok_and(|topic| filters.iter().any(|filter| filter.matches(topic))) {
            denied.push(DeniedPublishView {
                at_ms,
                client: client.to_owned(),
                topic: topic.to_owned(),
                reason: refusal.to_string(),
            });
        }
    });
    denied.sort_by_key(|denied| Reverse(denied.at_ms));
    denied.truncate(SHOWN_DENIED_PUBLISHES_MAX);
    denied
}
