//! The single entry point for publishes. Every new message passes [`PublishPipeline::submit`] on the node of its source.

use std::sync::Arc;

use rumormq_access::acl::AclRefusal;
use rumormq_access::callout::actions::CalloutAction;
use rumormq_custody::NodePhase;
use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{QoS, ReasonCode};
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::Topic;
use rumormq_router::observation::trace::{self, Happening};
use rumormq_router::{MatchCache, MatchedReceivers, Router};
use rumormq_rules::{RowOrigin, RuleEvent, sparkplug};
use rumormq_session::Session;

use super::PublishPipeline;
use super::claims::with_edge_properties;
use super::distribution::{PublisherAwaitingAck, acknowledge};
use super::resolved_topic::{ResolvedTopic, TopicResolver};
use crate::broker::auth::{Authorizer, AuthzDecision, AuthzTarget};
use crate::broker::client::{Client, Subscriber};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::delayed::DelayedEntry;
use crate::broker::naming::RewriteCache;
use crate::broker::record::{PendingWill, SessionRecord};
use crate::broker::retained::{RetainedFull, WhenRetainedFull};
use crate::cluster::RetainedWriteOrder;

/// Most delayed messages that are published at once, before other periodic work.
const DELAYED_PUBLISHES_PER_TICK: usize = 10_000;

/// The source of a new message. A variant's `Client` supplies the publisher's client identifier and user name.
pub(crate) enum PublishSource<'a> {
    /// A client or a bridge has sent a PUBLISH.
    Connection {
        client: &'a Arc<Client>,
        publisher: Option<&'a PublisherAwaitingAck<'a>>,
        /// Whether the client passes on messages that another broker has acknowledged.
        is_relay: bool,
        /// The topic as the client has written it.
        written: &'a str,
        authorizer: &'a mut Authorizer,
        recent: &'a mut RecentPublishTopicCache,
    },
    /// The HTTP API, a program that embeds the node, or a sink. Access rules do not apply.
    Operator {
        client: &'a Arc<Client>,
        publisher: Option<&'a PublisherAwaitingAck<'a>>,
        /// If a sink republishes a row: the client and the SQL rules that have caused the row.
        cause: Option<&'a RowOrigin>,
    },
    /// The will of a client, which was authorized at CONNECT. `RetainedWriteOrder` orders it among its topic's retained messages.
    Will(&'a Arc<Client>, RetainedWriteOrder),
    /// A delayed message that is due, with its publisher if that is still here. It was submitted once before, so its
    /// topic is final.
    Delayed(Option<&'a Arc<Client>>),
    /// The broker itself, below `$SYS` or `$sparkplug`.
    System,
}

/// The cached subscribers and rewrite results for the topics to which a connection has recently published.
pub(crate) struct RecentPublishTopicCache {
    /// The subscribers by topic. Only topics that have passed validation are cached.
    matches: MatchCache<Subscriber>,
    rewrites: RewriteCache,
}

/// The reason why a message is not accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PublishRejection {
    /// The publish is refused with this reason code in its acknowledgement.
    Refused(ReasonCode),
    /// An access rule denies the publish, and demands that the client is disconnected.
    Forbidden,
    /// The state cannot be saved, which the acknowledgement would promise.
    DiskFull,
    /// A node with a subscriber cannot be reached, and its buffer is full.
    ForwardFull,
    /// The message is to be retained, and does not fit.
    RetainedFull,
}

impl PublishRejection {
    /// Returns whether the node only lacks room, so that it may accept the message later.
    pub(crate) fn is_lack_of_room(self) -> bool {
        matches!(
            self,
            PublishRejection::Refused(ReasonCode::QuotaExceeded)
                | PublishRejection::DiskFull
                | PublishRejection::ForwardFull
                | PublishRejection::RetainedFull
        )
    }
}

impl PublishPipeline {
    /// Renames, authorizes, delays, retains and distributes a message, and runs its rules. Returns whether it has a subscriber now. The
    /// source's publisher gets its acknowledgement as soon as the message is safe. After an error, the caller answers.
    ///
    /// Inlined, so that each caller has only the steps of its source.
    #[inline(always)]
    pub(crate) fn submit(
        &self,
        mut source: PublishSource<'_>,
        message: ApplicationMessage<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<bool, PublishRejection> {
        self.context.activity.note();
        let (client, publisher) = source.client_and_publisher();
        let (from, router) = (client.map(|client| &**client), &*self.router);
        let cause = if let PublishSource::Operator { cause, .. } = source { cause } else { None };
        let mut cached = source.cache_position(message.topic);
        let (resolved, time, birth, claimed);
        let (mut message, mut delay) = (message, None);
        if cached.is_none() || self.topics.must_resolve_again(message.topic, message.properties) {
            std::hint::cold_path();
            resolved = source.resolve(&self.topics, &message).or_else(|reason| {
                // Authorize first, so that a client without permission does not learn what else is wrong with the
                // topic.
                source.authorize_and_validate(self, &message)?;
                Err(PublishRejection::Refused(reason))
            })?;
            if let Some(resolved) = &resolved {
                (message.topic, delay) = (resolved.topic().unwrap_or(message.topic), resolved.delay);
                cached = source.cache_position(message.topic);
            }
            // Mark a message for the hub with its publisher and time. A delayed one was marked when first submitted.
            if !matches!(source, PublishSource::Delayed(_)) && self.topics.claims.include_topic(message.topic)
            {
                time = clock::cluster_ms().to_string();
                birth = self.sparkplug_birth_to_attach(&message);
                claimed = with_edge_properties(
                    message.properties,
                    from.map_or("", Client::own_id),
                    &time,
                    birth.as_deref(),
                );
                message.properties = &claimed;
            }
        }
        source.authorize_and_validate(self, &message)?;
        let mut uncached = None;
        if publisher.is_some() && (delay.is_some() || self.may_lack_capacity()) {
            let matches = source.matches(router, message.topic, cached, &mut uncached);
            self.check_room(message.retain, delay.is_some(), matches)?;
            cached = source.cache_position(message.topic);
        }
        if publisher.is_some() && (message.retain || delay.is_some()) {
            batch.note_change(&self.storage.gate, delay.is_some());
        }
        if let Some((delay, client)) = delay.zip(client) {
            let kept = self.delayed.push(batch.now + delay, message.to_message(), Arc::downgrade(client));
            kept.map_err(|_| PublishRejection::Refused(ReasonCode::QuotaExceeded))?;
            acknowledge(publisher, message.qos, ReasonCode::Success, batch);
            return Ok(!source.matches(router, message.topic, cached, &mut uncached).is_empty());
        }
        if self.topics.retains_sparkplug_births() {
            self.retain_sparkplug_birth(&message, batch);
        }
        let (mut retained, mut forwards) = (None, 0);
        if message.retain {
            batch.count_change();
            let at = if let PublishSource::Will(_, at) = source { at } else { RetainedWriteOrder::Now };
            // Drop an outdated will: its client has reconnected, and the topic has got a newer retained message since.
            if matches!(at, RetainedWriteOrder::Before(later) if self.retained.is_changed_at_or_after(message.topic, later))
            {
                return Ok(false);
            }
            [_, forwards] = self.retained.publishes();
            // A relay would repeat a refused message for ever, and hold up all its later ones.
            let when_full = match source {
                PublishSource::Connection { is_relay: true, .. } => WhenRetainedFull::Deliver,
                _ if publisher.is_some() => WhenRetainedFull::Refuse,
                _ => WhenRetainedFull::Deliver,
            };
            let written = self.retained.retain(&message, from, at, when_full, batch.now);
            retained = written.map_err(|RetainedFull| PublishRejection::RetainedFull)?;
        }
        // The match follows the change of the retained message. So a client that subscribes meanwhile gets the message
        // as a retained or as a live one.
        let matches = source.matches(router, message.topic, cached, &mut uncached);
        let is_watched = self.context.tracer.is_tracing_topics() | self.context.top_topics.is_on();
        let mut traced =
            if is_watched { self.context.count_and_trace_publish(&message, from, batch) } else { None };
        if !matches.rules.is_empty()
            || self.rules.has_rule_for_event(RuleEvent::MessageDropped) && matches.is_empty()
        {
            self.rules.run_rules(&message, matches, (from, cause), traced.as_mut(), batch);
        }
        if !matches.histories.is_empty() {
            self.histories.record(&message, &matches.histories, from, batch);
        }
        let is_matched = self.distribute(&message, matches, from, retained, publisher, batch);
        if let Some(retained) = retained {
            if let Some(from) = from.filter(|_| matches.is_withheld) {
                self.delivery.note_withheld(from, message.topic, retained.stamp, batch.now);
            }
            if self.retained.publishes()[1] != forwards {
                self.retained.handle_concurrent_publish(&message, retained.stamp, batch.now);
            }
        }
        if let Some(traced) = traced {
            self.context.trace_routed(&traced, message.topic, matches, true, batch);
        }
        Ok(is_matched)
    }

    /// Publishes a client's will, as if the client had published it [MQTT-3.8.3-3]. Nothing happens if the client has
    /// been connected to another node since.
    pub(crate) fn publish_will(
        &self,
        client: &Arc<Client>,
        will: PendingWill,
        batch: &mut FlushAndMetricsBatch,
    ) {
        if self.context.has_reconnected_elsewhere(client.id(), client.claim()) {
            return;
        }
        let connected = client.lock().note_will_published(client);
        let place = self
            .context
            .cluster()
            .map(|cluster| cluster.handovers.will_retain_order(client.id(), connected, batch.now));
        let Some(at) = place.unwrap_or(Some(RetainedWriteOrder::Now)) else { return };
        SessionEvent::emit(client.id(), || SessionChange::WillPublished { connected });
        will.into_message(batch.now).with_application(|application| {
            client.tell(|payload_max| {
                trace::message(Happening::WillPublished, Some(client.id()), application, payload_max)
            });
            // If the will is refused, there is no client left to tell.
            let _ = self.submit(PublishSource::Will(client, at), *application, batch);
        });
    }

    /// Publishes a retained message of the broker itself, which all nodes keep.
    pub fn publish_retained_broker_state(&self, topic: &str, payload: &[u8]) {
        let (Ok(topic), mut batch) = (Topic::new(topic), FlushAndMetricsBatch::new(clock::now())) else {
            return;
        };
        let message = ApplicationMessage {
            retain: true,
            ..ApplicationMessage::plain(topic, payload, QoS::AtLeastOnce)
        };
        // This cannot fail: the broker's own messages are never refused.
        let _ = self.submit(PublishSource::System, message, &mut batch);
        batch.finish(&self.context.metrics);
    }

    /// Returns the device's last birth, if the message is Sparkplug data that is not yet marked with a birth.
    #[cold]
    fn sparkplug_birth_to_attach(
        &self,
        message: &ApplicationMessage<'_>,
    ) -> Option<Arc<sparkplug::SparkplugBirth>> {
        let topic = message.topic.as_str();
        sparkplug::is_data_without_birth_id(topic, &message.properties.user_properties)
            .then(|| self.rules.last_sparkplug_birth(topic))?
    }

    /// If the message is a Sparkplug birth, retains it under its certificate topic. The certificate has QoS 1, so that
    /// it is saved and replicated at once.
    #[inline(never)]
    fn retain_sparkplug_birth(&self, message: &ApplicationMessage<'_>, batch: &mut FlushAndMetricsBatch) {
        if let Some((topic, true)) = sparkplug::birth_certificate_topic_for(message.topic.as_str())
            && let Ok(topic) = Topic::new(&topic)
        {
            let certificate = ApplicationMessage {
                topic,
                qos: QoS::AtLeastOnce,
                retain: true,
                expires_at: None,
                ..*message
            };
            let _ = self.submit(PublishSource::System, certificate, batch);
        }
    }

    /// Publishes the messages that are due.
    pub(crate) fn publish_delayed(&self, batch: &mut FlushAndMetricsBatch) {
        if self.context.phase() < NodePhase::Serving {
            return;
        }
        for _ in 0..DELAYED_PUBLISHES_PER_TICK {
            let Some(DelayedEntry { message, publisher }) = self.delayed.pop(batch.now) else { return };
            self.context.activity.note();
            if message.is_expired(batch.now) {
                self.context.metrics.messages_dropped.with_label_values(&["expired"]).inc();
                continue;
            }
            let publisher = publisher.upgrade();
            let source = PublishSource::Delayed(publisher.as_ref());
            message.with_application(|application| self.submit(source, *application, batch));
        }
    }

    /// Returns whether the disk, the backlogs or the buffer for a peer may lack room, so that publishes need a check.
    #[inline(always)]
    fn may_lack_capacity(&self) -> bool {
        self.storage.disk_is_failing_or_full()
            || self.context.blocks.is_full()
            || self
                .context
                .cluster()
                .is_some_and(|it| it.streams.may_refuse() || it.streams.may_have_full_peer())
    }

    /// Returns whether a message would join a backlog of this node.
    fn would_join_backlog(&self, matches: &MatchedReceivers<Subscriber>) -> bool {
        let is_behind = |subscriber: &Subscriber| {
            let state = subscriber.lock();
            state.attachment.is_none() || state.session.backlog().has_messages_in_blocks()
        };
        let peers = self.context.cluster().map(|cluster| cluster.context.destinations(&matches.peers));
        matches.locals.iter().any(|local| local.qos > QoS::AtMostOnce && is_behind(&local.subscriber))
            || matches.groups.iter().any(|group| {
                group.connected.is_empty()
                    && (!group.offline.is_empty()
                        || group.is_queue() && !self.shares.has_any_connected_member(&group.share))
            })
            || matches.groups.iter().any(|group| self.shares.has_backlog(&group.share))
            || matches
                .rules
                .iter()
                .flat_map(|rule| &rule.sinks)
                .any(|keys| self.shares.has_backlog(&keys.rows))
            || peers.iter().flatten().any(|peer| !peer.was_just_reachable())
    }

    /// Checks that the node has room to keep a message that it would acknowledge. Otherwise counts it as dropped.
    #[cold]
    fn check_room(
        &self,
        retain: bool,
        is_delayed: bool,
        matches: &MatchedReceivers<Subscriber>,
    ) -> Result<(), PublishRejection> {
        let cluster = self.context.cluster().filter(|_| !is_delayed);
        let (label, rejection) = if self.storage.refuses_unsavable(retain || is_delayed, matches) {
            ("disk_full", PublishRejection::DiskFull)
        } else if cluster.is_some_and(|cluster| cluster.streams.refuses(&matches.peers)) {
            ("forward_full", PublishRejection::ForwardFull)
        } else if !is_delayed
            && (self.context.blocks.is_full() && self.would_join_backlog(matches)
                || cluster.is_some_and(|it| it.streams.has_full_peer(&matches.peers)))
        {
            ("backlog_full", PublishRejection::Refused(ReasonCode::QuotaExceeded))
        } else {
            return Ok(());
        };
        self.context.metrics.messages_dropped.with_label_values(&[label]).inc();
        Err(rejection)
    }

    /// Publishes the will of a client whose node was lost, unless the client has connected since `claim`. Returns
    /// whether the will is published.
    pub(crate) fn publish_orphaned_will(
        &self,
        id: &str,
        claim: Stamp,
        will: PendingWill,
        batch: &mut FlushAndMetricsBatch,
    ) -> bool {
        // A claim from a clock that was ahead would outrank later claims. Then a lower claim counts as a reconnect,
        // too.
        let is_ahead = claim.ms() > clock::InstantWallConverter::read().wall_ms;
        let last = self.context.cluster().map(|cluster| cluster.sets.last_claim(id)).unwrap_or_default();
        let has_connected = last > claim || is_ahead && (Stamp(1)..claim).contains(&last);
        if !has_connected {
            let session = Session::new(self.context.limits().session.clone());
            let client = Arc::new(Client::new(id, session, SessionRecord::default()));
            client.set_claim(claim);
            self.publish_will(&client, will, batch);
        }
        !has_connected
    }
}

impl<'a> PublishSource<'a> {
    #[inline(always)]
    fn client_and_publisher(&self) -> (Option<&'a Arc<Client>>, Option<&'a PublisherAwaitingAck<'a>>) {
        match *self {
            PublishSource::Connection { client, publisher, .. }
            | PublishSource::Operator { client, publisher, .. } => (Some(client), publisher),
            PublishSource::Will(client, _) => (Some(client), None),
            PublishSource::Delayed(client) => (client, None),
            PublishSource::System => (None, None),
        }
    }

    /// Returns how the message is renamed or delayed, or `None` if it is not.
    #[inline(always)]
    fn resolve(
        &mut self,
        topics: &TopicResolver,
        message: &ApplicationMessage<'_>,
    ) -> Result<Option<ResolvedTopic>, ReasonCode> {
        let (client, cache) = match self {
            PublishSource::Connection { client, recent, .. } => (client, &mut recent.rewrites),
            PublishSource::Operator { client, .. } | PublishSource::Will(client, _) => {
                (client, &mut RewriteCache::default())
            }
            PublishSource::Delayed(_) | PublishSource::System => return Ok(None),
        };
        topics.resolve_topic(client, message.topic, message.properties, cache)
    }

    /// Checks that the source may publish to the message's topic, and that a payload marked as text is valid UTF-8.
    #[inline(always)]
    fn authorize_and_validate(
        &mut self,
        publishing: &PublishPipeline,
        message: &ApplicationMessage<'_>,
    ) -> Result<(), PublishRejection> {
        match self {
            PublishSource::Connection { client, authorizer, written, .. } => {
                let action = CalloutAction::Publish { qos: message.qos as u8, retain: message.retain };
                let target = AuthzTarget { written, resolved: Some(message.topic) };
                match authorizer.authorize(&publishing.permissions, client, action, target) {
                    AuthzDecision::Allow => {}
                    denial => return Err(report_denied_publish(publishing, client, message.topic, denial)),
                }
            }
            PublishSource::Operator { .. } => {}
            PublishSource::Will(..) | PublishSource::Delayed(_) | PublishSource::System => return Ok(()),
        }
        let is_text = message.properties.payload_format_indicator == Some(true);
        match is_text && std::str::from_utf8(message.payload).is_err() {
            true => Err(PublishRejection::Refused(ReasonCode::PayloadFormatInvalid)),
            false => Ok(()),
        }
    }

    #[inline(always)]
    fn cache_position(&self, topic: Topic<'_>) -> Option<usize> {
        let PublishSource::Connection { recent, .. } = self else { return None };
        recent.matches.position(topic)
    }

    /// Returns the receivers of a topic, without the source's subscriptions with No Local. A source without a cache
    /// keeps them in `uncached`.
    #[inline(always)]
    fn matches<'m>(
        &'m mut self,
        router: &Router<Subscriber>,
        topic: Topic<'_>,
        position: Option<usize>,
        uncached: &'m mut Option<MatchedReceivers<Subscriber>>,
    ) -> &'m MatchedReceivers<Subscriber> {
        match self {
            PublishSource::Connection { recent, .. } => recent.matches.look_up_at(position, router, topic),
            other => {
                let subscriber = other.client_and_publisher().0.cloned().map(Subscriber);
                uncached.insert(router.matches(topic, subscriber.as_ref()))
            }
        }
    }
}

impl RecentPublishTopicCache {
    #[cold]
    pub fn new(client: &Arc<Client>) -> Box<RecentPublishTopicCache> {
        let subscriber = Some(Subscriber(client.clone()));
        let matches = MatchCache::new(subscriber, MatchCache::<Subscriber>::DEFAULT_CAPACITY_BYTES);
        Box::new(RecentPublishTopicCache { matches, rewrites: RewriteCache::default() })
    }
}

/// Reports and counts a publish that the client may not send. A missing verdict of the authorization service counts as
/// a denial, because the publish can no longer wait.
#[cold]
fn report_denied_publish(
    publishing: &PublishPipeline,
    client: &Client,
    topic: Topic<'_>,
    decision: AuthzDecision,
) -> PublishRejection {
    let refusal = if let AuthzDecision::Deny(refusal) = decision { refusal } else { AclRefusal::Service };
    publishing.context.metrics.messages_dropped.with_label_values(&["denied"]).inc();
    publishing.permissions.report_denied(client, "publish", topic.as_str(), refusal);
    match refusal {
        AclRefusal::Disconnected(_) => PublishRejection::Forbidden,
        _ => PublishRejection::Refused(ReasonCode::NotAuthorized),
    }
}
