//! The way of a message to its subscribers, on this node and others.

use std::sync::Arc;

use rumormq_gossip::Stamp;

use super::resolved_topic::ResolvedTopic;
use super::rewrite::RewriteCache;
use super::subscriber::Subscriber;
use crate::broker::batch::Batch;
use crate::broker::client::{Client, ClientState};
use crate::broker::sessions::PendingWill;
use crate::broker::{Broker, BrokerContext};
use crate::cluster::Retained;
use crate::cluster::host::{Confirm, Receipt};
use crate::codec::packet::{PacketId, Publish, QoS, ReasonCode};
use crate::message::{ApplicationMessage, Message, PublishId};
use crate::observation::trace::{self, Happening};
use crate::router::Match;
use crate::session::ack_ring::{Owed, Slot};
use crate::session::frames::Frames;
use crate::session::{Delivery, Incoming};

/// A publisher that has to get a PUBACK or PUBREC.
pub(crate) struct Publisher<'a> {
    pub client: &'a Arc<Client>,
    pub epoch: u64,
    pub packet_id: PacketId,
}

impl Broker {
    /// Delivers the message to every subscriber on this node, to every node with a matching route, and to one member of
    /// each shared subscription. It is acknowledged when all of them have it safely, and if it is `retained`, when all
    /// nodes have it. `from` is the client that published it.
    pub(crate) fn publish(
        &self,
        application: &ApplicationMessage<'_>,
        matches: &Match<Subscriber>,
        from: Option<&Client>,
        retained: Option<Retained>,
        publisher: Option<&Publisher<'_>>,
        batch: &mut Batch,
    ) {
        if self.context.tracer.is_on_topics() | self.context.top_topics.is_on() {
            return self.publish_watched(application, matches, from, retained, publisher, batch);
        }
        self.distribute(application, matches, from, retained, publisher, batch);
    }

    /// Publishes a message while there are traces or counts of topics.
    #[cold]
    #[inline(never)]
    fn publish_watched(
        &self,
        application: &ApplicationMessage<'_>,
        matches: &Match<Subscriber>,
        from: Option<&Client>,
        retained: Option<Retained>,
        publisher: Option<&Publisher<'_>>,
        batch: &mut Batch,
    ) {
        if self.context.top_topics.is_on() {
            self.context.top_topics.add(application.topic.as_str(), application.payload.len());
        }
        let traced = self
            .context
            .tracer
            .is_on_topics()
            .then(|| self.context.trace_published(application, from, batch));
        self.distribute(application, matches, from, retained, publisher, batch);
        if let Some(traced) = traced {
            self.context.trace_routed(&traced, application.topic, matches, true, batch);
        }
    }

    /// Inlined in both callers, which saves a call for each publish.
    #[inline(always)]
    fn distribute(
        &self,
        application: &ApplicationMessage<'_>,
        matches: &Match<Subscriber>,
        from: Option<&Client>,
        retained: Option<Retained>,
        publisher: Option<&Publisher<'_>>,
        batch: &mut Batch,
    ) {
        let peers = &matches.peers;
        let reason = match matches.locals.is_empty() && peers.is_empty() && matches.groups.is_empty() {
            true => ReasonCode::NoMatchingSubscribers,
            false => ReasonCode::Success,
        };
        // The message gets its identity before it is delivered, if it also goes to other nodes: its subscribers may
        // move there.
        let mut publication = None;
        if application.qos != QoS::AtMostOnce
            && let Some(cluster) = self.context.cluster.get()
            && !peers.is_empty()
        {
            publication = Some(cluster.streams.next_publication(retained));
        }
        let publish = publication
            .and_then(|publication| Some(self.context.cluster.get()?.streams.publish_id(publication)));
        let mut message = self.deliver(application, publish, matches, batch);
        let mut shares = Vec::new();
        if !matches.groups.is_empty() {
            let for_others = self.share_out(application, matches, from, message, batch);
            (shares, message) = (for_others.shares, for_others.message);
        }
        let cluster = match self.context.cluster.get() {
            Some(cluster) if !(peers.is_empty() && shares.is_empty()) || retained.is_some() => cluster,
            _ => return acknowledge(publisher, application.qos, reason, batch),
        };
        let destinations = cluster.streams.destinations_of(peers, shares);
        if application.qos == QoS::AtMostOnce {
            return cluster.streams.forward_at_most_once(&destinations, application, retained, batch.now);
        }
        let waits = destinations.len() as u32 + u32::from(retained.is_some());
        let slot = publisher.and_then(|publisher| {
            publisher.acknowledge(&mut publisher.client.lock(), application.qos, reason, waits, batch)
        });
        let receipt = || {
            let to: Arc<dyn Confirm> = publisher?.client.clone();
            Some(Receipt { to, slot: slot?.0 })
        };
        if !destinations.is_empty() {
            let message = message.unwrap_or_else(|| Arc::new(application.to_message()));
            let publication = publication.unwrap_or_else(|| cluster.streams.next_publication(retained));
            if cluster.streams.forward(destinations, publication, message, receipt, batch.now) {
                self.storage.withheld.wake_writer();
            }
        }
        if let Some((retained, receipt)) = retained.zip(receipt()) {
            cluster.when_retained(retained, receipt, batch.now);
        }
        if let Some(publisher) = publisher {
            batch.touch(publisher.client);
        }
    }

    /// Returns whether any publishes may have to be refused.
    #[inline]
    pub(super) fn may_refuse(&self) -> bool {
        self.storage.is_disk_failing()
            || self.context.cluster.get().is_some_and(|cluster| cluster.streams.may_refuse())
    }

    /// Returns the reason why a QoS 1 or 2 publish with these matches is refused, as in `messages_dropped_total`.
    /// `forward_full`: a node with a subscriber cannot be reached, and its buffer is full. `disk_full`: the state
    /// cannot be saved, which the acknowledgement would promise.
    pub(super) fn refuses(&self, retain: bool, matches: &Match<Subscriber>) -> Option<&'static str> {
        if self.storage.refuses_unsavable(retain, matches) {
            return Some("disk_full");
        }
        let is_full =
            self.context.cluster.get().is_some_and(|cluster| cluster.streams.refuses(&matches.peers));
        is_full.then_some("forward_full")
    }

    /// Publishes a client's will, as if the client had published it [MQTT-3.8.3-3]. Nothing happens if the client has
    /// been connected to another node since.
    pub(crate) fn publish_will(&self, client: &Arc<Client>, will: PendingWill, batch: &mut Batch) {
        if self.context.is_will_void(client.id(), client.claim()) {
            return;
        }
        will.into_message(batch.now).with_application(|application| {
            client.tell(|payload_max| {
                trace::message(Happening::WillPublished, Some(client.id()), application, payload_max)
            });
            let cache = &mut RewriteCache::default();
            let detour = self.routing.resolve_topic(client, application.topic, application.properties, cache);
            let Ok(detour) = detour else { return };
            let topic = detour.as_ref().and_then(ResolvedTopic::topic).unwrap_or(application.topic);
            let application = &ApplicationMessage { topic, ..*application };
            if let Some(ResolvedTopic { delay: Some(delay), .. }) = detour {
                // If it is refused, there is no client left to tell.
                let _ = self.routing.delay(application, delay, client, batch.now);
                return;
            }
            let retained = self.routing.retain(application, Some(client), batch.now);
            let matches = self.routing.router.matches(topic, Some(&Subscriber(client.clone())));
            self.publish(application, &matches, Some(client), retained, None, batch);
        });
    }

    /// Delivers a message to the subscribers on this node. Returns the copy of the message, if one was needed.
    pub(crate) fn deliver(
        &self,
        application: &ApplicationMessage<'_>,
        publish: Option<PublishId>,
        matches: &Match<Subscriber>,
        batch: &mut Batch,
    ) -> Option<Arc<Message>> {
        if matches.locals.is_empty() {
            return None;
        }
        let mut frames = Frames::new(application, batch.now);
        if let Some(publish) = publish {
            frames.set_publish(publish);
        }
        for local in &matches.locals {
            if local.restricted && !self.permissions.may_receive(&local.subscriber, application.topic) {
                continue;
            }
            let delivery = Delivery {
                qos: local.qos,
                retain: application.retain && local.retain_as_published,
                identifiers: &local.identifiers,
                token: None,
            };
            local.subscriber.deliver(&mut frames, delivery, batch);
        }
        frames.take_message()
    }
}

impl BrokerContext {
    /// Returns whether a client has been connected to another node since this claim on its session.
    pub(crate) fn is_will_void(&self, id: &str, claim: Stamp) -> bool {
        self.cluster.get().is_some_and(|cluster| cluster.sets.is_will_void(id, claim))
    }
}

/// Acknowledges a publish that need not wait for other nodes.
pub(crate) fn acknowledge(
    publisher: Option<&Publisher<'_>>,
    qos: QoS,
    reason: ReasonCode,
    batch: &mut Batch,
) {
    if let Some(publisher) = publisher {
        let mut state = publisher.client.lock();
        publisher.acknowledge(&mut state, qos, reason, 0, batch);
        batch.touch_locked(publisher.client, &mut state);
    }
}

impl Publisher<'_> {
    /// Notes a QoS 1 or 2 publish in the session. Returns whether it is to be published, and not one that was received
    /// before or on a former connection. The error is the reason code with which the connection ends.
    #[inline]
    pub fn begin(
        &self,
        broker: &Broker,
        publish: &Publish<'_>,
        batch: &mut Batch,
    ) -> Result<bool, ReasonCode> {
        let mut state = self.client.lock();
        if state.epoch != self.epoch {
            return Ok(false); // Unacknowledged, so the client sends it again on its new connection.
        }
        if publish.qos == QoS::ExactlyOnce {
            batch.note_unsaved(&mut state);
        }
        match state.session.handle_publish(publish.qos, self.packet_id, publish.dup) {
            Incoming::New => Ok(true),
            // The publish was accepted before the disk failed, so it can neither be acknowledged nor refused.
            Incoming::Duplicate
                if broker.storage.is_disk_failing() && broker.storage.withheld.waits_for_disk() =>
            {
                Err(ReasonCode::QuotaExceeded)
            }
            Incoming::Duplicate => {
                drop(state);
                batch.touch(self.client);
                Ok(false)
            }
            Incoming::ReceiveMaximumExceeded => Err(ReasonCode::ReceiveMaximumExceeded),
        }
    }

    fn acknowledge(
        &self,
        state: &mut ClientState,
        qos: QoS,
        reason: ReasonCode,
        pending: u32,
        batch: &mut Batch,
    ) -> Option<Slot> {
        let owed = Owed { packet_id: self.packet_id, qos, reason };
        if qos == QoS::ExactlyOnce {
            batch.note_unsaved(state);
        }
        batch.withhold(self.client, state);
        match state.epoch == self.epoch {
            true => state.session.acknowledge(owed, pending),
            false => state.session.acknowledge_former(owed, pending),
        }
    }
}
