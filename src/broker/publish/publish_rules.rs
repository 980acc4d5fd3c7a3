//! The rules for the publishes of one connection, with their results for its recent topics.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;

use super::delayed::DelayedFull;
use super::distribution::Publisher;
use super::resolved_topic::ResolvedTopic;
use super::rewrite::RewriteCache;
use super::subscriber::Subscriber;
use crate::access::acl::Refusal;
use crate::access::actions::Actions;
use crate::broker::auth::AclCache;
use crate::broker::batch::Batch;
use crate::broker::client::Client;
use crate::broker::{Broker, Permissions, observe};
use crate::codec::packet::{Publish, ReasonCode};
use crate::message::ApplicationMessage;
use crate::router::MatchCache;
use crate::topic::Topic;

/// The rules for the publishes of one connection.
#[derive(Default)]
pub(crate) struct PublishRules {
    check: PublishCheck,
    /// `None` while the client does not publish.
    recent: Option<Box<RecentTopics>>,
}

/// The results for the recent topics of a connection.
struct RecentTopics {
    matches: MatchCache<Subscriber>,
    rewrites: RewriteCache,
}

/// The check whether a connection may send a publish.
#[derive(Default)]
struct PublishCheck {
    /// The client's permissions. `None` if everything is allowed.
    permits: Option<Box<AclCache>>,
    /// The generation of the ACL that the permissions are from.
    generation: u64,
}

/// The reason why a publish has not gone to its subscribers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unrouted {
    /// It waits until its time has come.
    Delayed,
    /// Its acknowledgement has this reason code.
    Refused(ReasonCode),
    /// The rules deny it, and disconnect the client.
    Forbidden,
    /// There is no room for it. The text is the reason in `messages_dropped_total`.
    NoRoom(&'static str),
}

impl PublishRules {
    /// Takes over the client's present permissions. Until then, it may publish everything.
    pub fn update(&mut self, broker: &Broker, client: &Client) {
        self.check.update(broker, client);
    }

    /// Returns whether matches are cached.
    pub fn remembers_matches(&self) -> bool {
        self.recent.is_some()
    }

    /// Clears the caches.
    pub fn forget(&mut self) {
        self.recent = None;
        if let Some(permits) = &mut self.check.permits {
            permits.clear();
        }
    }

    /// Applies the rules to a publish to `topic`, and gives it to its subscribers. `publisher` gets its acknowledgement
    /// as soon as they have it safely. If there is an error, the caller acknowledges.
    ///
    /// Inlined in its only caller, which saves a call for each publish.
    #[inline(always)]
    #[expect(
        clippy::too_many_arguments,
        reason = "the parts of one packet, which are borrowed from different places"
    )]
    pub fn apply(
        &mut self,
        broker: &Broker,
        topic: Topic<'_>,
        publish: &Publish<'_>,
        backing: Option<&Bytes>,
        client: &Arc<Client>,
        publisher: Option<&Publisher<'_>>,
        batch: &mut Batch,
    ) -> Result<(), Unrouted> {
        let properties = &publish.properties;
        let recent = &mut **self.recent.get_or_insert_with(|| RecentTopics::new(client));
        let (mut topic, mut cached) = (topic, recent.matches.position(topic));
        let mut detour = None;
        // Only topics that may be delivered to are in the cache.
        if cached.is_none() || broker.routing.may_resolve_otherwise(topic, properties) {
            std::hint::cold_path();
            detour = broker.routing.resolve_topic(client, topic, properties, &mut recent.rewrites).or_else(
                |reason| {
                    // A client that may not publish to the topic learns no more about it.
                    self.check.run(broker, topic, publish, client)?;
                    Err(Unrouted::Refused(reason))
                },
            )?;
            if let Some(renamed) = detour.as_ref().and_then(ResolvedTopic::topic) {
                (topic, cached) = (renamed, recent.matches.position(renamed));
            }
        }
        self.check.run(broker, topic, publish, client)?;
        let expiry = properties.message_expiry_interval_secs.map(|secs| Duration::from_secs(secs.into()));
        let application = ApplicationMessage {
            topic,
            payload: publish.payload,
            backing,
            qos: publish.qos,
            retain: publish.retain,
            properties,
            expires_at: expiry.map(|expiry| batch.now + expiry),
        };
        if let Some(delay) = detour.as_ref().and_then(|detour| detour.delay) {
            if publisher.is_some() && broker.storage.is_disk_failing() {
                return Err(Unrouted::NoRoom("disk_full"));
            }
            batch.note_change(&broker.storage.withheld);
            return Err(match broker.routing.delay(&application, delay, client, batch.now) {
                Ok(()) => Unrouted::Delayed,
                Err(DelayedFull) => Unrouted::Refused(ReasonCode::QuotaExceeded),
            });
        }
        if publisher.is_some() && broker.may_refuse() {
            if let Some(why) =
                broker.refuses(publish.retain, recent.matches.look_up(&broker.routing.router, topic))
            {
                return Err(Unrouted::NoRoom(why));
            }
            cached = recent.matches.position(topic);
        }
        if publish.retain {
            batch.count_change();
        }
        let retained = broker.routing.retain(&application, Some(client), batch.now);
        if retained.is_some() {
            batch.note_change(&broker.storage.withheld);
        }
        let matches = recent.matches.look_up_at(cached, &broker.routing.router, topic);
        broker.publish(&application, matches, Some(&**client), retained, publisher, batch);
        Ok(())
    }
}

impl RecentTopics {
    #[cold]
    fn new(client: &Arc<Client>) -> Box<RecentTopics> {
        let subscriber = Some(Subscriber(client.clone()));
        let matches = MatchCache::new(subscriber, MatchCache::<Subscriber>::DEFAULT_CAPACITY_BYTES);
        Box::new(RecentTopics { matches, rewrites: RewriteCache::default() })
    }
}

impl PublishCheck {
    #[cold]
    fn update(&mut self, broker: &Broker, client: &Client) {
        // The generation is read first, so that rules which change meanwhile are noticed at the next publish.
        self.generation = broker.permissions.rules.load(Ordering::Acquire);
        self.permits = broker.permissions.permits(client);
    }

    /// Checks that the client may publish to the topic, and that the payload is what the publish says.
    #[inline(always)]
    fn run(
        &mut self,
        broker: &Broker,
        topic: Topic<'_>,
        publish: &Publish<'_>,
        client: &Client,
    ) -> Result<(), Unrouted> {
        if broker.permissions.rules.load(Ordering::Relaxed) != self.generation {
            self.update(broker, client);
        }
        let action = || Actions::publish(publish.qos as u8, publish.retain);
        if let Some(permits) = &mut self.permits
            && !permits.may_publish(client.own_id(), topic, action())
            && !observe::is_own_bridge_state(topic.as_str(), client.own_id())
        {
            let refusal = permits.refusal(client.own_id(), topic, action()).unwrap_or(Refusal::NotAllowed);
            return Err(broker.permissions.refuse_publish(client, topic, refusal));
        }
        let is_text = publish.properties.payload_format_indicator == Some(true);
        match is_text && std::str::from_utf8(publish.payload).is_err() {
            true => Err(Unrouted::Refused(ReasonCode::PayloadFormatInvalid)),
            false => Ok(()),
        }
    }
}

impl Permissions {
    /// Reports and counts a publish that the client may not send.
    #[cold]
    pub(crate) fn refuse_publish(&self, client: &Client, topic: Topic<'_>, refusal: Refusal) -> Unrouted {
        self.context.metrics.messages_dropped.with_label_values(&["denied"]).inc();
        self.report_denied(client, "publish", topic.as_str(), refusal);
        match refusal {
            Refusal::Disconnected(_) => Unrouted::Forbidden,
            _ => Unrouted::Refused(ReasonCode::NotAuthorized),
        }
    }
}
