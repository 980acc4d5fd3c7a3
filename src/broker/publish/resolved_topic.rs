//! Publishes that are not simply delivered to their topic: a rule renames the topic, the message has to wait, or the
//! topic belongs to the broker. Topics that some subscribers could not accept are refused here.

use std::sync::Arc;
use std::time::Duration;

use rumormq_access::edge::edge_name;
use rumormq_mqtt::codec::packet::{PropertySet, ReasonCode};
use rumormq_mqtt::topic::{Topic, TopicError, discouraged_character};
use rumormq_rules::sparkplug::SPARKPLUG_CERTIFICATE_PREFIX;

use super::claims::HubBoundTopics;
use crate::broker::client::Client;
use crate::broker::context::BrokerContext;
use crate::broker::delayed;
use crate::broker::naming::{
    ClientIdAndUsername, RewriteCache, RewrittenTopic, SYS_TOPIC_ROOT, TopicRewriteRules,
    is_own_bridge_state, is_own_edge_state,
};
use crate::broker::routing::Routing;

/// The rules that make the final topic of a publish: mountpoint, delay and renaming.
pub struct TopicResolver {
    context: Arc<BrokerContext>,
    routing: Arc<Routing>,
    rewrite: Arc<TopicRewriteRules>,
    /// Whether `$delayed/SECONDS/TOPIC` is a delayed publish, and not a topic like any other.
    delays: bool,
    /// Whether births of Sparkplug are retained as certificates, which no client may then publish.
    pub certifies: bool,
    /// On an edge node, the topics for the hub, whose messages are marked with their publisher and time.
    pub claims: HubBoundTopics,
}

/// The final topic and the delay of a publish that is renamed or delayed.
#[derive(Debug)]
pub(super) struct ResolvedTopic {
    topic: Arc<str>,
    /// How long the message has to wait.
    pub delay: Option<Duration>,
}

impl ResolvedTopic {
    /// Returns the topic to deliver to.
    pub fn topic(&self) -> Option<Topic<'_>> {
        Topic::new(&self.topic).ok()
    }
}

impl TopicResolver {
    pub(crate) fn new(
        context: Arc<BrokerContext>,
        routing: Arc<Routing>,
        rewrite: Arc<TopicRewriteRules>,
        delays: bool,
        certifies: bool,
    ) -> TopicResolver {
        TopicResolver { context, routing, rewrite, delays, certifies, claims: HubBoundTopics::default() }
    }

    /// Returns whether Sparkplug births are retained as certificates. An edge node retains them even without
    /// `sparkplug_aware`, because its grant may cover them later.
    #[inline]
    pub(super) fn retains_sparkplug_births(&self) -> bool {
        self.certifies | self.claims.is_on()
    }

    /// Returns the delay in a topic and the rest of it, if delayed publishes are on.
    pub(super) fn split_delay<'a>(
        &self,
        topic: Topic<'a>,
    ) -> Result<(Option<Duration>, Topic<'a>), TopicError> {
        if self.delays { delayed::split(topic) } else { Ok((None, topic)) }
    }

    /// Returns the topic of a will without `$delayed/SECONDS/`, and the result of the rewrite rules for that topic.
    pub(crate) fn rewrite_will_topic<'a>(
        &self,
        topic: Topic<'a>,
        names: ClientIdAndUsername<'_>,
    ) -> (Topic<'a>, RewrittenTopic) {
        let topic = self.split_delay(topic).map_or(topic, |(_, named)| named);
        (topic, self.rewrite.topic(topic, names))
    }

    /// Returns whether a publish needs `resolve_topic` even though an earlier publish to its topic was delivered.
    #[inline]
    pub(super) fn must_resolve_again(&self, topic: Topic<'_>, properties: &PropertySet<'_>) -> bool {
        topic.is_system()
            || self.rewrite.concerns_publishes()
            || self.claims.is_on()
            || properties.response_topic.is_some()
    }

    /// Returns the final topic and the delay of a publish, or `None` if it is neither renamed nor delayed. A reserved
    /// or invalid topic is counted as a drop, and the error is the reason code for the acknowledgement.
    #[cold]
    pub(super) fn resolve_topic(
        &self,
        client: &Client,
        topic: Topic<'_>,
        properties: &PropertySet<'_>,
        cache: &mut RewriteCache,
    ) -> Result<Option<ResolvedTopic>, ReasonCode> {
        let refuse = |label: &str, reason: ReasonCode| {
            self.context.metrics.messages_dropped.with_label_values(&[label]).inc();
            reason
        };
        let invalid = || refuse("topic_invalid", ReasonCode::TopicNameInvalid);
        let (delay, named) = self.split_delay(topic).map_err(|_| invalid())?;
        let renamed = match self.rewrite.concerns_publishes() {
            true => cache.look_up(named, || {
                let identity = client.lock().record.identity.clone();
                self.rewrite.topic(
                    named,
                    ClientIdAndUsername { client_id: client.own_id(), user_name: identity.username() },
                )
            }),
            false => RewrittenTopic::Same,
        };
        let resolved = match (renamed, delay) {
            (RewrittenTopic::Same, None) => None,
            (RewrittenTopic::Same, delay) => Some(ResolvedTopic { topic: named.as_str().into(), delay }),
            (RewrittenTopic::To(topic), delay) => Some(ResolvedTopic { topic, delay }),
            (RewrittenTopic::Unfit, _) => return Err(invalid()),
        };
        let destination = resolved.as_ref().map_or(Some(topic), ResolvedTopic::topic).ok_or_else(invalid)?;
        let is_own_state = resolved.is_none()
            && (is_own_bridge_state(topic.as_str(), client.own_id())
                || is_own_edge_state(topic.as_str(), client.id()));
        let is_certificate =
            self.retains_sparkplug_births() && destination.as_str().starts_with(SPARKPLUG_CERTIFICATE_PREFIX);
        // An edge node may publish Sparkplug certificates: `EdgePublishChecker` has checked the topic against its grant.
        let is_of_edge = resolved.is_none() && edge_name(client.id()).is_some();
        if destination.levels().next() == Some(SYS_TOPIC_ROOT) && !is_own_state
            || self.routing.is_reserved(destination.as_str())
            || is_certificate && !is_of_edge
        {
            return Err(refuse("system_topic", ReasonCode::NotAuthorized));
        }
        for topic in [Some(destination), properties.response_topic].into_iter().flatten() {
            if let Some(character) = discouraged_character(topic.as_str()) {
                tracing::info!(
                    client = client.id(),
                    topic = ?topic.as_str(),
                    "publish refused: the topic contains {character:?}, which some clients treat as malformed"
                );
                return Err(invalid());
            }
        }
        Ok(resolved)
    }
}
