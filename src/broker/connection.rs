//! The broker's side of an open connection: packets in, effects out. The module `net` reads and writes the bytes.

use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use bytes::Bytes;
use rumormq_access::ListenerScope;
use rumormq_access::callout::actions::CalloutAction;
use rumormq_mqtt::codec::packet::{
    Disconnect, Packet, PacketId, Properties, Publish, QoS, ReasonCode, Subscribe,
};
use rumormq_mqtt::codec::{AckKind, PlainAck};
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_mqtt::topic::Topic;
use rumormq_router::observation::trace::{self, Happening, TraceEvent};
use rumormq_session::Session;
use rumormq_session::ack_ring::OwedAck;
use rumormq_session::alias::TopicAliases;
use rumormq_storage::backlog::{BacklogReceiver, BacklogRemovalReason};

use super::Broker;
use super::auth::{Authorizer, AuthzDecision, AuthzTarget, ReAuthentication, auth};
use super::client::Client;
use super::connect::{AcceptedConnection, ConnectionEnding};
use super::context::FlushAndMetricsBatch;
use super::edges::{EdgePublishChecker, EdgePublishVerdict};
use super::naming::edge_status_topic;
use super::publish::{
    PublishRejection, PublishSource, PublisherAwaitingAck, RecentPublishTopicCache, acknowledge,
};
use super::settings::Limits;
use super::subscribe::PartialSubscriptionRequest;

/// The broker's side of an open connection.
pub struct ClientConnection {
    pub client: Arc<Client>,
    /// The number of this connection within the session. If the session has another epoch, it has left this connection.
    pub epoch: u64,
    aliases: TopicAliases,
    authorizer: Authorizer,
    /// Cached matches and rewrites for the topics of recent publishes. `None` while the client does not publish.
    recent: Option<Box<RecentPublishTopicCache>>,
    /// The limits that were in force when the connection was accepted. CONNACK has told them to the client.
    limits: Arc<Limits>,
    /// The state of re-authentication. `None` if the client used no Authentication Method.
    reauthentication: Option<Box<ReAuthentication>>,
    /// The remaining filters of a SUBSCRIBE or UNSUBSCRIBE that was too long to handle without yielding to other tasks.
    long_request: Option<Box<PartialSubscriptionRequest>>,
    /// The client's listener, if it has a mountpoint.
    mounted: Option<Arc<ListenerScope>>,
    /// Whether the client is a bridge of 3.1 or 3.1.1. Its subscriptions get the options that bridges of 5.0 request.
    is_bridge: bool,
    /// Whether the client has promised with [`BRIDGE_KEEP_ORDER_PROPERTY`](super::BRIDGE_KEEP_ORDER_PROPERTY) to repeat a publish that is refused for
    /// lack of room. Until it repeats `first_refused`, its other QoS 1 and 2 publishes are refused, too.
    keeps_order: bool,
    first_refused: Option<PacketId>,
    /// Checks the publishes on a connection between an edge node and its hub. `None` for all other connections.
    edge: Option<Box<EdgePublishChecker>>,
}

/// The reason why a connection ends after a packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PacketCloseReason {
    /// The client said DISCONNECT.
    Disconnected(ConnectionEnding),
    /// The client broke the protocol. It is told the reason code if its version allows that.
    Violation(ReasonCode),
}

/// The reason why the node does not read from a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadPauseReason {
    /// The client's publishes or subscriptions wait for other nodes.
    OtherNodes,
    /// The client does not read the answers to its packets.
    UnreadAnswers,
}

impl ClientConnection {
    /// Creates the state of a connection that was just accepted.
    pub fn new(client: Arc<Client>, epoch: u64, limits: Arc<Limits>) -> ClientConnection {
        let scope = client.lock().record.identity.scope().cloned();
        let mounted = scope.filter(|scope| !scope.mountpoint.is_empty());
        ClientConnection {
            authorizer: Authorizer::default(),
            recent: None,
            client,
            epoch,
            aliases: TopicAliases::default(),
            limits,
            reauthentication: None,
            long_request: None,
            mounted,
            is_bridge: false,
            keeps_order: false,
            first_refused: None,
            edge: None,
        }
    }

    /// Creates the state of a connection that was just accepted, including the access rules for its client.
    pub fn of(broker: &Broker, connected: AcceptedConnection) -> ClientConnection {
        let reauthentication = connected.method.map(|method| Box::new(ReAuthentication::new(method)));
        let AcceptedConnection {
            client, epoch, limits, is_bridge, keeps_order, edge, has_urgent_lane, ..
        } = connected;
        let authorizer = Authorizer::new(&broker.permissions, &client);
        ClientConnection {
            authorizer,
            reauthentication,
            is_bridge,
            keeps_order,
            edge: broker.edges.open(&client, epoch, edge, has_urgent_lane),
            ..ClientConnection::new(client, epoch, limits)
        }
    }

    /// Gives the client its automatic subscriptions. Call this when the connection is open and its CONNACK has been
    /// queued.
    pub fn handle_opened(&self, broker: &Arc<Broker>, batch: &mut FlushAndMetricsBatch) {
        broker.subscriptions.auto_subscribe(&self.client, self.epoch, batch);
        broker.subscriptions.resubscribe_newly_declared(&self.client, self.epoch, batch);
        if let Some(link) = self.edge.as_ref().map(|guard| guard.link())
            && let Some(rights) = &link.rights
        {
            // The edge's grant may have changed while its session was moving between nodes.
            broker.subscriptions.enforce_access_rules_on(&self.client, false, batch);
            if let Some(filters) = link.urgent_session_filters() {
                // If the filters cannot be left to the urgent session yet, the module `edge` tries again later.
                broker.subscriptions.divert_to_urgent_session(&self.client, &filters);
                broker.subscriptions.end_stale_edge_subscriptions(&self.client);
                broker
                    .publishing
                    .publish_retained_broker_state(&edge_status_topic(&rights.name, "state"), b"1");
            }
        }
    }

    /// Returns whether the packet has to wait for a verdict of the authorization service (`acl_url`). Call this before
    /// [`ClientConnection::handle_packet`], and again when [`ClientConnection::poll_authorization`] is ready.
    #[inline]
    pub fn awaits_authorization(&mut self, broker: &Broker, packet: &Packet<'_>, now: Instant) -> bool {
        self.authorizer.has_service(&broker.permissions, &self.client)
            && self.request_authorization(broker, packet, now)
    }

    #[cold]
    fn request_authorization(&mut self, broker: &Broker, packet: &Packet<'_>, now: Instant) -> bool {
        match packet {
            Packet::Publish(publish) => {
                let of_alias = || topic_of_alias(&self.aliases, self.mounted.as_deref(), publish);
                let topic = publish.topic.map(|topic| topic.as_str()).or_else(of_alias);
                let Some(topic) = topic else { return false }; // `handle_packet` refuses it.
                let action = CalloutAction::Publish { qos: publish.qos as u8, retain: publish.retain };
                self.authorizer.request(std::iter::once((action, topic)), now)
            }
            Packet::Subscribe(subscribe) => {
                let filters = subscribe.filters.iter().take(self.limits.max_filters_per_subscribe);
                let filters: Vec<_> = filters
                    .map(|(filter, _)| broker.routing.filter_for_authz_service(&self.client, filter))
                    .collect();
                self.authorizer
                    .request(filters.iter().map(|filter| (CalloutAction::Subscribe, &**filter)), now)
            }
            _ => false,
        }
    }

    /// Polls for the verdicts of the authorization service (`acl_url`) that the next packet waits for.
    pub fn poll_authorization(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        self.authorizer.poll(cx)
    }

    /// Handles a packet. `backing` is the buffer that the packet borrows from, if a message may keep a reference to it.
    #[inline(always)]
    pub fn handle_packet(
        &mut self,
        broker: &Arc<Broker>,
        packet: &Packet<'_>,
        backing: Option<&Bytes>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), PacketCloseReason> {
        if is_packet_monitoring_on(broker) {
            self.report_packet_to_monitors(broker, packet, batch.now);
        }
        let now = batch.now;
        match packet {
            Packet::Publish(publish) => {
                return match self.mounted.clone() {
                    None => self.handle_publish(broker, publish, None, backing, batch),
                    Some(scope) => {
                        self.handle_mounted_publish(&scope.mountpoint, broker, publish, backing, batch)
                    }
                };
            }
            Packet::PubAck(ack) => self.with_session(batch, |session, _| {
                self.note_delivery_acked(broker, session, ack.packet_id);
                session.handle_puback(ack, now);
            }),
            Packet::PubRec(ack) => self.with_session(batch, |session, _| {
                self.note_delivery_acked(broker, session, ack.packet_id);
                session.handle_pubrec(ack, now);
            }),
            Packet::PubRel(ack) => self.with_session(batch, |session, _| session.handle_pubrel(ack)),
            Packet::PubComp(ack) => self.with_session(batch, |session, _| session.handle_pubcomp(ack, now)),
            _ => return self.handle_non_publish_packet(broker, packet, batch),
        }
        Ok(())
    }

    /// Handles the plain PUBACK, PUBREC, PUBREL and PUBCOMP packets at the beginning of `input`, until the task has to
    /// yield. Returns the remaining bytes. A busy client sends many in a row, and here they share one lock. While
    /// clients are traced or watched for slowness, all packets are left to [`ClientConnection::handle_packet`].
    pub fn handle_plain_acks<'a>(
        &self,
        broker: &Broker,
        mut input: &'a [u8],
        batch: &mut FlushAndMetricsBatch,
    ) -> &'a [u8] {
        if is_packet_monitoring_on(broker) {
            return input;
        }
        self.with_session(batch, |session, batch| {
            while let Some((plain, rest)) = PlainAck::split(input).filter(|_| !batch.is_used_up()) {
                let ack = &plain.to_ack();
                match plain.kind {
                    AckKind::PubAck => {
                        self.note_delivery_acked(broker, session, ack.packet_id);
                        session.handle_puback(ack, batch.now);
                    }
                    AckKind::PubRec => {
                        self.note_delivery_acked(broker, session, ack.packet_id);
                        session.handle_pubrec(ack, batch.now);
                    }
                    AckKind::PubRel => session.handle_pubrel(ack),
                    AckKind::PubComp => session.handle_pubcomp(ack, batch.now),
                }
                batch.count_packet(plain.kind as u8);
                input = rest;
            }
        });
        input
    }

    /// Notes that the client has acknowledged the message with this packet identifier.
    #[inline(always)]
    fn note_delivery_acked(&self, broker: &Broker, session: &Session, packet_id: PacketId) {
        let names = || session.published(packet_id).map(|message| message.publish).into_iter().collect();
        broker.context.blocks.note_messages_removed(
            BacklogRemovalReason::Receipt,
            BacklogReceiver::Client(self.client.id()),
            names,
        );
    }

    /// Handles any packet other than PUBLISH and its acknowledgements. This is a separate function, so that the code
    /// for those frequent packets can be inlined.
    fn handle_non_publish_packet(
        &mut self,
        broker: &Arc<Broker>,
        packet: &Packet<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), PacketCloseReason> {
        match packet {
            Packet::PingReq => {
                let mut state = self.client.lock();
                if state.epoch == self.epoch
                    && (state.send_pingresp_ahead() || state.session.send(&Packet::PingResp))
                {
                    broker.context.metrics.packets_out.pingresp.inc();
                    if state.touch() {
                        batch.touched.push(self.client.clone());
                    }
                }
            }
            Packet::Subscribe(subscribe) => {
                if self.announces_limits() {
                    self.limits
                        .capabilities
                        .check_subscribe(subscribe)
                        .map_err(PacketCloseReason::Violation)?;
                }
                let mut is_forbidden = |filter: &str| {
                    let written = &*broker.routing.filter_for_authz_service(&self.client, filter);
                    let target = AuthzTarget { written, resolved: None };
                    self.authorizer.authorize(
                        &broker.permissions,
                        &self.client,
                        CalloutAction::Subscribe,
                        target,
                    ) != AuthzDecision::Allow
                };
                let of_bridge = self.is_bridge.then(|| of_bridge(subscribe));
                let subscribe = of_bridge.as_ref().unwrap_or(subscribe);
                self.long_request = broker
                    .subscriptions
                    .subscribe(&self.client, self.epoch, subscribe, &mut is_forbidden, batch)
                    .map(Box::new);
                batch.touch(&self.client);
            }
            Packet::Unsubscribe(unsubscribe) => {
                // UNSUBACK has no reason code for too many filters, and none at all in 3.1.1. So the connection ends.
                if unsubscribe.filters.len() > self.limits.max_filters_per_subscribe {
                    return Err(PacketCloseReason::Violation(ReasonCode::QuotaExceeded));
                }
                self.long_request = broker
                    .subscriptions
                    .unsubscribe(&self.client, self.epoch, unsubscribe, batch)
                    .map(Box::new);
                batch.touch(&self.client);
            }
            Packet::Disconnect(disconnect) => return Err(self.handle_disconnect(disconnect)),
            Packet::Auth(packet) => {
                // Only a client that connected with an Authentication Method may send AUTH [MQTT-4.12.0-7].
                let state = self.reauthentication.as_mut();
                let state = state.ok_or(PacketCloseReason::Violation(ReasonCode::ProtocolError))?;
                let reply = state
                    .handle_auth(&broker.permissions, &self.client, packet)
                    .map_err(PacketCloseReason::Violation)?;
                if let Some(identity) = reply.proved
                    && broker.subscriptions.renew_token(&self.client, self.epoch, identity)
                {
                    self.authorizer = Authorizer::new(&broker.permissions, &self.client);
                }
                let answer = auth(reply.reason, state.method(), &reply.data);
                let mut client = self.client.lock();
                if client.epoch == self.epoch && client.session.send(&answer) {
                    broker.context.metrics.packets_out.auth.inc();
                }
                drop(client);
                batch.touch(&self.client);
            }
            // A second CONNECT [MQTT-3.1.0-2], and packets that only servers send.
            _ => return Err(PacketCloseReason::Violation(ReasonCode::ProtocolError)),
        }
        Ok(())
    }

    /// Reports a packet to traces and to the list of slow subscribers.
    #[cold]
    fn report_packet_to_monitors(&self, broker: &Broker, packet: &Packet<'_>, now: Instant) {
        if let (true, Packet::PubAck(ack) | Packet::PubRec(ack)) = (broker.context.slow.is_on(), packet) {
            broker.context.note_acknowledged(&self.client, self.epoch, ack.packet_id, now);
        }
        if broker.context.tracer.is_tracing_clients() {
            self.trace_received(packet);
        }
    }

    fn trace_received(&self, packet: &Packet<'_>) {
        let topic = match packet {
            Packet::Publish(publish) if publish.topic.is_none() => {
                topic_of_alias(&self.aliases, self.mounted.as_deref(), publish)
            }
            _ => None,
        };
        self.client.tell(|payload_max| {
            let told = trace::packet(Happening::Received, self.client.id(), packet, payload_max);
            TraceEvent { topic: told.topic.or_else(|| topic.map(str::to_owned)), ..told }
        });
    }

    /// Returns whether the client's version has a CONNACK that announces limits.
    fn announces_limits(&self) -> bool {
        let negotiated = self.client.lock().session.negotiated();
        negotiated.is_some_and(|negotiated| negotiated.announced_receive_maximum.is_some())
    }

    /// Returns whether matches of the client's publishes are cached.
    pub fn has_cached_matches(&self) -> bool {
        self.recent.is_some()
    }

    /// Clears the caches for the client's next publish. Call this when the client has not published for a while.
    pub fn clear_publish_caches(&mut self) {
        self.recent = None;
        self.authorizer.clear_cache();
    }

    /// Lets `handle` change the session, and flushes its output. Does nothing if another connection has the session by
    /// now, because late packets of this connection do not concern the new one.
    fn with_session(
        &self,
        batch: &mut FlushAndMetricsBatch,
        handle: impl FnOnce(&mut Session, &mut FlushAndMetricsBatch),
    ) {
        let mut state = self.client.lock();
        if state.epoch != self.epoch {
            return;
        }
        handle(&mut state.session, batch);
        if state.touch() {
            batch.touched.push(self.client.clone());
        }
        if state.save_state.is_some() {
            let turns = state.note_acknowledged();
            drop(state);
            turns.iter().for_each(|turn| turn.confirm(batch.now));
        }
    }

    /// Handles the next filters of an unfinished SUBSCRIBE or UNSUBSCRIBE. Returns `true` if there was such a packet:
    /// the caller must then yield before it handles another packet.
    #[inline]
    pub fn continue_subscription_request(
        &mut self,
        broker: &Arc<Broker>,
        batch: &mut FlushAndMetricsBatch,
    ) -> bool {
        let Some(request) = self.long_request.take() else { return false };
        self.long_request = request.process_next_filters(&broker.subscriptions, batch).map(Box::new);
        batch.touch(&self.client);
        batch.flush();
        true
    }

    /// Continues to send retained messages that the client still has to get. Returns the reason if the node must not
    /// read from the client at the moment. The connection is woken when that may have changed. Call this before each
    /// read.
    pub fn before_read(&self, broker: &Broker, batch: &mut FlushAndMetricsBatch) -> Option<ReadPauseReason> {
        let limits = &*self.limits;
        let mut state = self.client.lock();
        if state.epoch != self.epoch {
            return None;
        }
        if state.owes_retained {
            drop(state);
            broker.delivery.send_retained(&self.client, self.epoch, batch);
            batch.flush();
            state = self.client.lock();
        }
        if state.session.backlog().is_in_use() {
            broker.context.page_backlog(&self.client, &mut state);
        }
        if state.is_awaited_by_queue && state.session.is_idle() {
            state.is_awaited_by_queue = false;
            broker.queues.note_room();
        }
        if state.wakes_readers && state.session.is_idle() {
            broker.histories.wake_readers(&self.client, &mut state);
        }
        let maximum = usize::from(limits.session.receive_maximum.get());
        // A client that was told the Receive Maximum respects it by itself, and its other packets are still read
        // [MQTT-4.9.0-3]. Publishes of its former connections count as well, so there is a limit in any case.
        let told = state.session.negotiated().is_some_and(|n| n.announced_receive_maximum.is_some());
        let maximum = if told { 4 * maximum } else { maximum };
        let waits = state.session.owed_ack_count() >= maximum
            || state.pending_subscribes >= limits.max_pending_subscribes;
        // Messages are no longer added when the outbox is full. A much larger outbox consists of answers to the
        // client's own packets.
        let messages_max = limits.session.max_outbox_bytes + limits.max_packet_size as usize;
        let is_not_reading = state.session.outbox().len() > messages_max + limits.session.max_outbox_bytes;
        state.throttled = waits || is_not_reading;
        if waits {
            Some(ReadPauseReason::OtherNodes)
        } else {
            is_not_reading.then_some(ReadPauseReason::UnreadAnswers)
        }
    }

    /// Puts the client's mountpoint in front of a publish's topic, and handles the publish. Topic aliases therefore
    /// stand for topics that include the mountpoint.
    fn handle_mounted_publish(
        &mut self,
        mountpoint: &str,
        broker: &Broker,
        publish: &Publish<'_>,
        backing: Option<&Bytes>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), PacketCloseReason> {
        let handle = |topic: Option<Topic<'_>>, properties: Properties<'_>| {
            let Publish { dup, qos, retain, packet_id, payload, topic: written, .. } = *publish;
            let publish = Publish { dup, qos, retain, topic, packet_id, properties, payload };
            self.handle_publish(broker, &publish, written, backing, batch)
        };
        broker
            .topics
            .with_mounted(mountpoint, publish.topic, &publish.properties, handle)
            .unwrap_or(Err(PacketCloseReason::Violation(ReasonCode::TopicNameInvalid)))
    }

    /// Handles a publish. `written` is its topic before a mountpoint was put in.
    fn handle_publish(
        &mut self,
        broker: &Broker,
        publish: &Publish<'_>,
        written: Option<Topic<'_>>,
        backing: Option<&Bytes>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), PacketCloseReason> {
        let topic = self
            .aliases
            .resolve(publish, self.limits.topic_alias_maximum)
            .map_err(PacketCloseReason::Violation)?;
        if !publish.properties.subscription_identifiers.is_empty() {
            return Err(PacketCloseReason::Violation(ReasonCode::ProtocolError)); // [MQTT-3.3.4-6]
        }
        self.limits.capabilities.check_publish(publish).map_err(PacketCloseReason::Violation)?;
        if self.edge.as_mut().is_some_and(|guard| guard.have_rights_changed(&broker.edges)) {
            return Err(PacketCloseReason::Violation(ReasonCode::AdministrativeAction));
        }
        batch.count_received(publish.qos);
        // If only the packet identifier were on disk, a crash would lose the message. If only the message were on disk,
        // it would be delivered twice.
        let _atomic = (publish.qos == QoS::ExactlyOnce).then(|| broker.storage.begin_atomic_change());
        let publisher = publish.packet_id.map(|packet_id| PublisherAwaitingAck {
            client: &self.client,
            epoch: self.epoch,
            packet_id,
        });
        let publisher = publisher.as_ref();
        if let Some(publisher) = publisher
            && !publisher.begin(&broker.storage, publish, batch).map_err(PacketCloseReason::Violation)?
        {
            return Ok(());
        }
        if let Some(first) = self.first_refused
            && let Some(packet_id) = publish.packet_id
        {
            std::hint::cold_path();
            if packet_id != first {
                acknowledge(publisher, publish.qos, ReasonCode::QuotaExceeded, batch);
                return Ok(());
            }
            self.first_refused = None;
        }
        let properties = &*publish.properties;
        let expiry = properties.message_expiry_interval_secs.map(|secs| Duration::from_secs(secs.into()));
        let Publish { payload, qos, retain, .. } = *publish;
        let expires_at = expiry.map(|expiry| batch.now + expiry);
        let stamped;
        let mut message = ApplicationMessage { topic, payload, backing, qos, retain, properties, expires_at };
        if let Some(guard) = &mut self.edge {
            std::hint::cold_path();
            match guard.admit(&broker.edges, &message, broker.topics.certifies, batch.now) {
                EdgePublishVerdict::Unchanged => {}
                EdgePublishVerdict::Stamped(properties, retain) => {
                    stamped = properties;
                    (message.properties, message.retain) = (&stamped, retain);
                }
                EdgePublishVerdict::Answered(reason) => {
                    acknowledge(publisher, qos, reason, batch);
                    return Ok(());
                }
            }
        }
        let source = PublishSource::Connection {
            client: &self.client,
            publisher,
            is_relay: self.is_bridge || self.keeps_order,
            written: written
                .map_or_else(|| without_mountpoint(topic.as_str(), self.mounted.as_deref()), Topic::as_str),
            authorizer: &mut self.authorizer,
            recent: self.recent.get_or_insert_with(|| RecentPublishTopicCache::new(&self.client)),
        };
        match broker.publishing.submit(source, message, batch) {
            Ok(_) => Ok(()),
            Err(rejection) => {
                self.first_refused = self
                    .first_refused
                    .or(publish.packet_id.filter(|_| self.keeps_order && rejection.is_lack_of_room()));
                self.reject(rejection, publisher, qos, batch)
            }
        }
    }

    /// Answers a publish that is not accepted.
    #[cold]
    fn reject(
        &self,
        rejection: PublishRejection,
        publisher: Option<&PublisherAwaitingAck<'_>>,
        qos: QoS,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), PacketCloseReason> {
        let (reason, disconnects) = match rejection {
            PublishRejection::Refused(reason) if !rejection.is_lack_of_room() => {
                (reason, reason == ReasonCode::PayloadFormatInvalid && publisher.is_none())
            }
            PublishRejection::Forbidden => (ReasonCode::NotAuthorized, true),
            PublishRejection::Refused(_)
            | PublishRejection::DiskFull
            | PublishRejection::ForwardFull
            | PublishRejection::RetainedFull => {
                let reason = ReasonCode::QuotaExceeded;
                // A client of 3.1.1 is disconnected: the only answer to its publish is an acknowledgement, which would
                // promise delivery [MQTT-3.3.5-2 of 3.1.1]. It may send the publish again with the same identifier.
                if let Some(&PublisherAwaitingAck { packet_id, .. }) =
                    publisher.filter(|_| !self.announces_limits())
                {
                    self.client
                        .lock()
                        .session
                        .ack_from_earlier_connection(OwedAck { packet_id, qos, reason }, 0);
                    return Err(PacketCloseReason::Violation(reason));
                }
                (reason, false)
            }
        };
        acknowledge(publisher, qos, reason, batch);
        if disconnects { Err(PacketCloseReason::Violation(reason)) } else { Ok(()) }
    }

    fn handle_disconnect(&self, disconnect: &Disconnect<'_>) -> PacketCloseReason {
        // The hub sets the will and the session expiry of an edge node, so DISCONNECT changes neither.
        if self.edge.is_some() {
            return PacketCloseReason::Disconnected(ConnectionEnding {
                publish_will: true,
                expiry_secs: None,
                cause: "normal",
            });
        }
        let expiry_secs = disconnect.properties.session_expiry_interval_secs;
        let had_none = self.client.lock().record.expiry.is_zero();
        if had_none && expiry_secs.is_some_and(|secs| secs > 0) {
            return PacketCloseReason::Violation(ReasonCode::ProtocolError); // 3.14.2.2.2
        }
        let publish_will = disconnect.reason != ReasonCode::Success;
        PacketCloseReason::Disconnected(ConnectionEnding { publish_will, expiry_secs, cause: "normal" })
    }
}

/// Returns whether traces or the list of slow subscribers have to see the packets of clients.
#[inline]
fn is_packet_monitoring_on(broker: &Broker) -> bool {
    broker.context.tracer.is_tracing_clients() | broker.context.slow.is_on()
}

/// Returns the topic that a publish names by its alias, as the client writes it.
fn topic_of_alias<'a>(
    aliases: &'a TopicAliases,
    mounted: Option<&ListenerScope>,
    publish: &Publish<'_>,
) -> Option<&'a str> {
    let topic = aliases.topic(publish.properties.topic_alias?)?;
    Some(without_mountpoint(topic, mounted))
}

/// Returns the topic as the client writes it.
fn without_mountpoint<'a>(topic: &'a str, mounted: Option<&ListenerScope>) -> &'a str {
    mounted.and_then(|scope| topic.strip_prefix(&*scope.mountpoint)).unwrap_or(topic)
}

/// Returns the SUBSCRIBE of an MQTT 3 bridge with the options that it implies: No Local and Retain As Published.
fn of_bridge<'a>(subscribe: &Subscribe<'a>) -> Subscribe<'a> {
    let mut subscribe = subscribe.clone();
    for (filter, options) in &mut subscribe.filters {
        options.no_local = rumormq_mqtt::topic::allows_no_local(filter);
        options.retain_as_published = true;
    }
    subscribe
}
