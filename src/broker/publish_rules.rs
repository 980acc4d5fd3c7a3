//! The rules for the publishes of one connection, with their results for its recent topics.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;

use super::Broker;
use super::batch::Batch;
use super::client::Client;
use super::delayed::DelayedFull;
use super::detour::Detour;
use super::permits::Permits;
use super::publish::Publisher;
use super::rewrite::RewriteCache;
use super::subscriber::Subscriber;
use super::{Permissions, system};
use crate::access::acl::Refusal;
use crate::access::actions::Actions;
use crate::codec::packet::{Publish, ReasonCode};
use crate::message::Application;
use crate::router::MatchCache;
use crate::topic::Topic;

/// The rules for the publishes of one connection.
pub(super) struct PublishRules {
    matches: MatchCache<Subscriber>,
    rewrites: RewriteCache,
    /// The client's permissions. `None` if everything is allowed.
    permits: Option<Box<Permits>>,
    /// The generation of the ACL that the permissions are from.
    generation: u64,
}

/// The reason why a publish has not gone to its subscribers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Unrouted {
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
    /// Creates the rules for a client that may publish everything.
    pub fn new(client: &Arc<Client>) -> PublishRules {
        let subscriber = Some(Subscriber(client.clone()));
        PublishRules {
            matches: MatchCache::new(subscriber, MatchCache::<Subscriber>::DEFAULT_CAPACITY_BYTES),
            rewrites: RewriteCache::default(),
            permits: None,
            generation: 0,
        }
    }

    /// Takes over the client's present permissions.
    #[cold]
    pub fn update(&mut self, broker: &Broker, client: &Client) {
        // The generation is read first, so that rules which change meanwhile are noticed at the next publish.
        self.generation = broker.permissions.rules.load(Ordering::Acquire);
        self.permits = broker.permissions.permits(client);
    }

    /// Returns whether matches are cached.
    pub fn remembers_matches(&self) -> bool {
        !self.matches.is_empty()
    }

    /// Clears the caches.
    pub fn forget(&mut self) {
        self.matches.clear();
        self.rewrites.clear();
        if let Some(permits) = &mut self.permits {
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
        publisher: Option<Publisher<'_>>,
        batch: &mut Batch,
    ) -> Result<(), Unrouted> {
        let properties = &publish.properties;
        let (mut topic, mut cached) = (topic, self.matches.position(topic));
        let mut detour = None;
        // Only topics that may be delivered to are in the cache.
        if cached.is_none() || broker.routing.may_detour(topic, properties) {
            detour = self.detour(broker, topic, publish, client)?;
            if let Some(renamed) = detour.as_ref().and_then(Detour::topic) {
                (topic, cached) = (renamed, self.matches.position(renamed));
            }
        }
        self.check(broker, topic, publish, client)?;
        let expiry = properties.message_expiry_interval_secs.map(|secs| Duration::from_secs(secs.into()));
        let application = Application {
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
                broker.refuses(publish.retain, self.matches.look_up(&broker.routing.router, topic))
            {
                return Err(Unrouted::NoRoom(why));
            }
            cached = self.matches.position(topic);
        }
        if publish.retain {
            batch.count_changes(1);
        }
        let retained = broker.routing.retain(&application, Some(client), batch.now);
        if retained.is_some() {
            batch.note_change(&broker.storage.withheld);
        }
        let matches = self.matches.look_up_at(cached, &broker.routing.router, topic);
        broker.publish(&application, matches, Some(&**client), retained, publisher, batch);
        Ok(())
    }

    /// Returns how a publish is changed, if it is.
    #[cold]
    fn detour(
        &mut self,
        broker: &Broker,
        topic: Topic<'_>,
        publish: &Publish<'_>,
        client: &Client,
    ) -> Result<Option<Detour>, Unrouted> {
        broker.routing.detour(client, topic, &publish.properties, &mut self.rewrites).or_else(|reason| {
            // A client that may not publish to the topic learns no more about it.
            self.check(broker, topic, publish, client)?;
            Err(Unrouted::Refused(reason))
        })
    }

    /// Checks that the client may publish to the topic, and that the payload is what the publish says.
    #[inline(always)]
    fn check(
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
            && !permits.may_publish(client.id(), topic, action())
            && !system::is_own_bridge_state(topic.as_str(), client.id())
        {
            let refusal = permits.refusal(client.id(), topic, action()).unwrap_or(Refusal::NotAllowed);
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
    pub(super) fn refuse_publish(&self, client: &Client, topic: Topic<'_>, refusal: Refusal) -> Unrouted {
        self.context.metrics.messages_dropped.with_label_values(&["denied"]).inc();
        self.report_denied(client, "publish", topic.as_str(), refusal);
        match refusal {
            Refusal::Disconnected(_) => Unrouted::Forbidden,
            _ => Unrouted::Refused(ReasonCode::NotAuthorized),
        }
    }
}
