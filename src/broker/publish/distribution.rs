//! Distributes a message to its subscribers, on this node and others, and acknowledges it.

use std::sync::Arc;

use rumormq_mqtt::codec::packet::{PacketId, Publish, QoS, ReasonCode};
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_network::Peer;
use rumormq_router::MatchedReceivers;
use rumormq_session::IncomingPublishAction;
use rumormq_session::ack_ring::{AckSlot, OwedAck};
use rumormq_storage::backlog::MessageEvent;
use rumormq_stream::{Receipt, WaitingPublisher};
use rumormq_wire::forward::ForwardTargetGroups;

use super::PublishPipeline;
use crate::broker::client::{Client, ClientState, SenderAwaitingAck, Subscriber, WaitingSenderKind};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::delivery::PublishArrivalPath;
use crate::broker::persistence::BrokerStorage;
use crate::cluster::RetainedWrite;

/// A publisher that has to get a PUBACK or PUBREC.
pub(crate) struct PublisherAwaitingAck<'a> {
    pub client: &'a Arc<Client>,
    pub epoch: u64,
    pub packet_id: PacketId,
}

impl PublishPipeline {
    /// Delivers the message to every subscriber on this node, to every node with a matching route, and to one member of
    /// each shared subscription. It is acknowledged when all of them have it safely, and if it is `retained`, when all
    /// nodes have it. `from` is the client that published it. Returns whether there is a subscriber.
    pub(super) fn distribute(
        &self,
        application: &ApplicationMessage<'_>,
        matches: &MatchedReceivers<Subscriber>,
        from: Option<&Client>,
        retained: Option<RetainedWrite>,
        publisher: Option<&PublisherAwaitingAck<'_>>,
        batch: &mut FlushAndMetricsBatch,
    ) -> bool {
        let peers = &matches.peers;
        let is_matched = !matches.is_empty();
        let reason = if is_matched { ReasonCode::Success } else { ReasonCode::NoMatchingSubscribers };
        // Number the publish before delivering it: sessions that move and reports of losses identify it by that number.
        let (mut publication, mut publish) = (None, None);
        let urgent = self.context.cluster().and_then(|it| it.streams.begin_if_urgent(application.topic));
        if application.qos != QoS::AtMostOnce
            && let Some(cluster) = self.context.cluster()
            && !(peers.is_empty() && matches.locals.is_empty() && matches.groups.is_empty())
        {
            let numbered = cluster.streams.next_publication(retained, urgent.as_ref());
            let name = cluster.streams.publish_id(numbered);
            MessageEvent::named(name, application.topic.as_str(), application.payload);
            (publication, publish) = (Some(numbered), Some(name));
        }
        // Mark the publish as seen by its No Local publisher. Another node may also have the publisher's session and
        // queue the message there. A merge must not then deliver it [MQTT-3.8.3-3].
        if let Some(from) = from.filter(|_| matches.is_withheld && !peers.is_empty()) {
            from.lock().session.note(publish);
        }
        // Only a PUBACK may wait for subscribers instead of a save. A PUBREC needs its packet identifier saved anyway.
        batch.waiter = (publisher.is_some() && application.qos == QoS::AtLeastOnce)
            .then_some(WaitingSenderKind::Publisher);
        let mut message =
            self.delivery.deliver(application, (publish, PublishArrivalPath::Local), matches, batch);
        if batch.has_sealed {
            batch.has_sealed = false;
            self.storage.delay_ack_if_disk_congested(batch);
        }
        let mut shares = None;
        if !matches.groups.is_empty() {
            let for_others =
                self.shares.dispatch_to_groups(application, publish, matches, from, message, batch);
            (shares, message) = (Some(for_others.shares).filter(|it| !it.is_empty()), for_others.message);
        }
        batch.waiter = None;
        let keeps_own = std::mem::take(&mut batch.keeps_own);
        let cluster = match self.context.cluster() {
            Some(cluster) if !peers.is_empty() || shares.is_some() || retained.is_some() || keeps_own => {
                cluster
            }
            _ => {
                acknowledge(publisher, application.qos, reason, batch);
                return is_matched;
            }
        };
        let mut destinations = match shares {
            Some(shares) => cluster.streams.destinations_of(peers, shares),
            None => cluster.streams.destinations(peers),
        };
        if cluster.context.site().is_local(application.topic.as_str()) {
            destinations.retain(|(peer, shares)| peer.is_near() || shares.is_some());
        }
        if keeps_own {
            cluster.streams.add_self_as_destination(&mut destinations);
        }
        if application.qos == QoS::AtMostOnce {
            let publication = cluster.streams.next_publication(retained, urgent.as_ref());
            cluster.streams.forward_at_most_once(&destinations, application, publication, batch.now);
            return is_matched;
        }
        let waits = destinations.len() as u32 + u32::from(retained.is_some());
        let slot = publisher.and_then(|publisher| {
            publisher.acknowledge(&mut publisher.client.lock(), application.qos, reason, waits, batch)
        });
        let receipt = || {
            let to: Arc<dyn WaitingPublisher> = publisher?.client.clone();
            Some(Receipt { to, slot: slot?.0 })
        };
        if !destinations.is_empty() {
            let message = message.unwrap_or_else(|| Arc::new(application.to_message().named(publish)));
            let publication =
                publication.unwrap_or_else(|| cluster.streams.next_publication(retained, urgent.as_ref()));
            let stored_for = match publisher.zip(slot) {
                Some((publisher, slot)) if application.qos == QoS::ExactlyOnce && retained.is_none() => {
                    publisher.save_qos2_packet_id(slot, &destinations)
                }
                _ => None,
            };
            if cluster.streams.forward(destinations, publication, message, receipt, batch.now) {
                self.storage.gate.request_save_now();
            }
            if let Some(peers) = stored_for {
                peers.iter().for_each(|peer| cluster.streams.store_unaccepted(peer));
            }
        }
        if let Some((retained, receipt)) = retained.zip(receipt()) {
            cluster.sets.confirm_when_retained_replicated(retained, receipt, batch.now);
        }
        if let Some(publisher) = publisher {
            batch.touch(publisher.client);
        }
        is_matched
    }
}

/// Acknowledges a publish that need not wait for other nodes.
#[inline(always)]
pub(crate) fn acknowledge(
    publisher: Option<&PublisherAwaitingAck<'_>>,
    qos: QoS,
    reason: ReasonCode,
    batch: &mut FlushAndMetricsBatch,
) {
    if let Some(publisher) = publisher {
        let mut state = publisher.client.lock();
        publisher.acknowledge(&mut state, qos, reason, 0, batch);
        batch.mark_for_flush_locked(publisher.client, &mut state);
    }
}

impl PublisherAwaitingAck<'_> {
    /// Notes a QoS 1 or 2 publish in the session. Returns whether it is to be published, and not one that was received
    /// before or on a former connection. The error is the reason code with which the connection ends.
    #[inline]
    pub fn begin(
        &self,
        storage: &BrokerStorage,
        publish: &Publish<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<bool, ReasonCode> {
        let mut state = self.client.lock();
        if state.epoch != self.epoch {
            return Ok(false); // Unacknowledged, so the client sends it again on its new connection.
        }
        if publish.qos == QoS::ExactlyOnce {
            batch.note_unsaved(&mut state);
            // A publish that was accepted before the disk failed can neither be acknowledged nor refused.
            let is_unwritable = storage.is_disk_failing() && !storage.gate.is_on();
            if is_unwritable && state.session.is_unreleased(self.packet_id) {
                return Err(ReasonCode::QuotaExceeded);
            }
        }
        match state.session.handle_publish(publish.qos, self.packet_id, publish.dup) {
            IncomingPublishAction::New => Ok(true),

            IncomingPublishAction::Duplicate => {
                drop(state);
                batch.touch(self.client);
                Ok(false)
            }
            IncomingPublishAction::ReceiveMaximumExceeded => Err(ReasonCode::ReceiveMaximumExceeded),
        }
    }

    #[inline(always)]
    fn acknowledge(
        &self,
        state: &mut ClientState,
        qos: QoS,
        reason: ReasonCode,
        pending: u32,
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<AckSlot> {
        let owed = OwedAck { packet_id: self.packet_id, qos, reason };
        if qos == QoS::ExactlyOnce {
            batch.note_unsaved(state);
        }
        batch.withhold(self.client, state);
        let turn = batch.burst_without_waiter();
        let pending = pending + u32::from(turn.is_some());
        let slot = match state.epoch == self.epoch {
            true => state.session.acknowledge(owed, pending),
            false => state.session.ack_from_earlier_connection(owed, pending),
        };
        if let (Some(turn), Some(slot)) = (turn, slot) {
            turn.set_waiter(SenderAwaitingAck::Publisher(self.client.clone(), slot));
        }
        slot
    }

    /// Has the next save include the packet identifier of a QoS 2 publish that peers have not confirmed yet. Returns
    /// the peers whose forwarded messages must be saved with it. Returns `None` if the session is not saved, or if the
    /// publish is forwarded to a group: such forwards are not stored.
    #[cold]
    fn save_qos2_packet_id(
        &self,
        slot: AckSlot,
        destinations: &[(Arc<Peer>, Option<Box<ForwardTargetGroups>>)],
    ) -> Option<Vec<Arc<Peer>>> {
        let mut state = self.client.lock();
        if !state.is_stored() || destinations.iter().any(|(_, shares)| shares.is_some()) {
            return None;
        }
        state.session.note_publish_stored(slot);
        Some(destinations.iter().map(|(peer, _)| peer.clone()).collect())
    }
}
