//! The session of a bridge on this node.

use std::collections::HashSet;
use std::io;
use std::num::NonZeroU16;
use std::sync::Arc;
use std::time::Duration;

use rumormq_access::lane::EdgePriorityLane;
use rumormq_machine::clock;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::encode_or_empty;
use rumormq_mqtt::codec::packet::{
    Connect, Disconnect, Packet, PacketId, Properties, PropertySet, QoS, ReasonCode, RetainHandling,
};
use rumormq_mqtt::topic::{Topic, TopicFilter};

use super::greeting::subscribe;
use super::relay::BRIDGE_LOCAL_MQTT_VERSION;
use super::retained::{LocalRetained, NO_RETAINED_DIGEST, PayloadDigest, digest};
use super::state_topic;
use super::subscriptions::BridgeSubscribeOptions;
use crate::broker::{BRIDGE_CLIENT_ID_PREFIX, BRIDGE_KEEP_ORDER_PROPERTY, Broker, Capabilities, Kick};
use crate::net::packet_stream::PacketStream;
use crate::net::pipe;

/// Longest time for this node to take the last packets of a connection.
const BRIDGE_LOCAL_CLOSE_TIMEOUT: Duration = Duration::from_secs(1);
/// Longest wait for the messages that other nodes have for the session of a removed bridge.
const REMOVED_BRIDGE_REPLAY_TIMEOUT: Duration = Duration::from_secs(10);

/// The session through which a bridge is a client of this node. It queues the messages for the other broker.
#[derive(Clone)]
pub struct BridgeLocalSession {
    broker: Arc<Broker>,
    /// The client identifier.
    id: String,
    /// The filters of the topics that go out.
    pub filters: Vec<(String, QoS)>,
    /// The filters whose messages go to the bridge's separate session for urgent topics, and not to this session.
    pub diverted: Vec<String>,
    /// The topic that tells whether the bridge is connected.
    pub state_topic: Option<String>,
}

/// The reason why the session cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum BridgeLocalSessionError {
    /// CONNACK has this reason code.
    #[error("this node refuses the bridge: {0:?}")]
    Refused(ReasonCode),
    /// The connection has ended.
    #[error("the connection to this node is lost: {0}")]
    Lost(#[from] io::Error),
    /// Another node has not replayed its messages for the session.
    #[error("a node that cannot be reached may have messages for it")]
    Incomplete,
}

impl BridgeLocalSession {
    /// Describes the session of the bridge `name` on the node `node`.
    pub fn new(broker: Arc<Broker>, name: &str, node: &str, lane: EdgePriorityLane) -> BridgeLocalSession {
        BridgeLocalSession {
            broker,
            id: lane.session(&format!("{BRIDGE_CLIENT_ID_PREFIX}{name}/{node}")),
            filters: Vec::new(),
            diverted: Vec::new(),
            state_topic: None,
        }
    }

    /// Gives the session the configured subscriptions, so that it queues messages even while the other broker is
    /// unreachable. Returns whether the session already existed, and how many queued messages were dropped because
    /// `goes_out` rejects their topics.
    pub async fn prepare(
        &self,
        goes_out: impl Fn(Topic<'_>) -> bool,
    ) -> Result<(bool, usize), BridgeLocalSessionError> {
        let (mut stream, was_present) = self.connect(NonZeroU16::MIN).await?;
        self.subscribe(&mut stream, QoS::ExactlyOnce);
        let mut unanswered = self.filters.len();
        while unanswered > 0 {
            let frame = stream.ask(&[]).await?;
            unanswered -= usize::from(matches!(
                codec::decode(&frame, BRIDGE_LOCAL_MQTT_VERSION),
                Ok(Packet::SubAck(_))
            ));
        }
        if EdgePriorityLane::of_session(&self.id).0 == EdgePriorityLane::Ordinary {
            self.unsubscribe_unconfigured();
        }
        Ok((was_present, self.broker.sessions.retain_queued_by_topic(&self.id, goes_out)))
    }

    /// Hands the urgent topics from this ordinary session to `urgent`, and takes back topics that are no longer urgent.
    /// Call `prepare` on both sessions first. Returns `false` if the call must be repeated, because other nodes still
    /// replay messages for a session.
    pub fn reassign_urgent_topics(&self, urgent: Option<&BridgeLocalSession>) -> bool {
        let Broker { sessions, subscriptions, .. } = &*self.broker;
        let Some(client) = sessions.find(&self.id) else { return false };
        // This node may have refused the urgent session, or some of its subscriptions.
        let is_taken =
            |filter: &&String| urgent.is_some_and(|it| subscriptions.is_subscribed(&it.id, filter));
        let has_diverted = subscriptions.divert_to_urgent_session(
            &client,
            &self.diverted.iter().filter(is_taken).cloned().collect::<Vec<_>>(),
        );
        if urgent.is_some_and(BridgeLocalSession::awaits_replay) {
            return false;
        }
        urgent.inspect(|urgent| urgent.unsubscribe_unconfigured());
        has_diverted
    }

    /// Returns whether any node has the session.
    pub fn exists(&self) -> bool {
        self.broker.sessions.exists(&self.id)
    }

    /// Returns whether the session has neither subscriptions nor messages.
    pub fn is_unused(&self) -> bool {
        self.broker.sessions.filters_of(&self.id).is_empty() && self.backlog() == 0
    }

    pub fn end(&self) {
        self.broker.endings.kick(&self.id, Kick::Session);
    }

    fn awaits_replay(&self) -> bool {
        self.broker.sessions.find(&self.id).is_some_and(|client| client.lock().session.positions().is_some())
    }

    fn unsubscribe_unconfigured(&self) {
        let filters: Vec<&str> =
            self.filters.iter().map(|(filter, _)| filter).chain(&self.diverted).map(String::as_str).collect();
        for filter in self.broker.subscriptions.end_subscriptions_except(&self.id, &filters, clock::now()) {
            tracing::info!(
                client = self.id,
                filter,
                "the bridge unsubscribes from a topic that is no longer configured"
            );
        }
    }

    /// Replaces the session by one without subscriptions and messages.
    pub async fn begin_anew(&self) -> Result<(), BridgeLocalSessionError> {
        close(self.open(NonZeroU16::MIN, true).await?.0).await;
        Ok(())
    }

    /// Forgets the packet identifiers of the other broker's QoS 2 messages. Its new session uses them for new messages.
    pub fn forget_received(&self) {
        self.broker.sessions.forget_received(&self.id);
    }

    /// Queues a PUBLISH of `1` (connected) to the bridge's local state topic, if one is configured.
    pub fn publish_connected_state(&self, stream: &mut PacketStream) {
        let retain = self.broker.context.limits().capabilities.retain_available;
        stream.output.extend_from_slice(&state_topic::connected(
            self.state_topic.as_deref(),
            retain,
            BRIDGE_LOCAL_MQTT_VERSION,
        ));
    }

    /// Opens a connection, up to CONNACK. Returns it, and whether the session was present.
    pub async fn connect(
        &self,
        receive_maximum: NonZeroU16,
    ) -> Result<(PacketStream, bool), BridgeLocalSessionError> {
        self.open(receive_maximum, false).await
    }

    async fn open(
        &self,
        receive_maximum: NonZeroU16,
        clean_start: bool,
    ) -> Result<(PacketStream, bool), BridgeLocalSessionError> {
        let Capabilities { max_qos, retain_available, .. } = self.broker.context.limits().capabilities;
        let mut stream = PacketStream::new(Box::new(pipe::connect(&self.broker)), u32::MAX);
        let connect = Connect {
            version: BRIDGE_LOCAL_MQTT_VERSION,
            clean_start,
            keep_alive_secs: 0,
            client_id: &self.id,
            will: state_topic::will(
                self.state_topic.as_deref(),
                max_qos.min(QoS::AtLeastOnce),
                retain_available,
            ),
            username: None,
            password: None,
            properties: PropertySet {
                session_expiry_interval_secs: Some(u32::MAX),
                receive_maximum: Some(receive_maximum),
                user_properties: vec![BRIDGE_KEEP_ORDER_PROPERTY],
                ..PropertySet::EMPTY
            }
            .into(),
        };
        let answer = stream
            .ask(&encode_or_empty(&Packet::Connect(Box::new(connect)), BRIDGE_LOCAL_MQTT_VERSION))
            .await?;
        match codec::decode(&answer, BRIDGE_LOCAL_MQTT_VERSION) {
            Ok(Packet::ConnAck(connack)) if connack.reason == ReasonCode::Success => {
                Ok((stream, connack.session_present))
            }
            Ok(Packet::ConnAck(connack)) => Err(BridgeLocalSessionError::Refused(connack.reason)),
            _ => Err(BridgeLocalSessionError::Refused(ReasonCode::ProtocolError)),
        }
    }

    /// Queues a SUBSCRIBE for each outgoing filter. Only `$SYS/` filters request retained messages: `RetainedCatchUp` sends the
    /// other retained messages if they have changed.
    pub fn subscribe(&self, stream: &mut PacketStream, maximum_qos: QoS) {
        for (filter, qos) in &self.filters {
            let retain_handling =
                if is_system(filter) { RetainHandling::Send } else { RetainHandling::DoNotSend };
            let options = BridgeSubscribeOptions {
                version: BRIDGE_LOCAL_MQTT_VERSION,
                maximum_qos,
                retain_handling,
                identifier: None,
            };
            stream.output.extend_from_slice(&subscribe(PacketId::MAX, filter, *qos, options));
        }
    }

    /// Returns whether the session is on this node.
    pub fn is_here(&self) -> bool {
        self.broker.sessions.find(&self.id).is_some_and(|client| client.summary().is_some())
    }

    /// Returns the topics that have a retained message and match a filter. It blocks if there are many.
    pub fn retained_topics(&self) -> Vec<String> {
        let mut topics = Vec::new();
        for filter in self.filters.iter().filter_map(|(filter, _)| TopicFilter::parse(filter).ok()) {
            self.broker.retained.for_each(Some(&filter), clock::now(), |message, _| {
                topics.push(message.topic.as_str().to_owned());
            });
        }
        topics
    }

    /// Ends the subscriptions of a bridge that is no longer configured. Its messages stay until the session expires,
    /// because the bridge may be missing by mistake.
    pub async fn retire(&self, name: &str) -> Result<(), BridgeLocalSessionError> {
        // The session may be on another node. A connection brings it here, but its expiry begins again.
        if self.broker.sessions.find(&self.id).is_none() {
            self.connect(NonZeroU16::MIN).await?;
        }
        // After the session has moved here, other nodes may still have acknowledged messages for it. Its subscriptions
        // must stay until those messages are replayed.
        let deadline = clock::now() + REMOVED_BRIDGE_REPLAY_TIMEOUT;
        while self.awaits_replay() {
            if clock::now() >= deadline {
                return Err(BridgeLocalSessionError::Incomplete);
            }
            tokio::time::sleep(REMOVED_BRIDGE_REPLAY_TIMEOUT / 200).await;
        }
        self.broker.subscriptions.end_subscriptions_except(&self.id, &[], clock::now());
        match self.backlog() {
            0 => self.end(),
            messages => tracing::warn!(
                bridge = name,
                client = self.id,
                messages,
                "the bridge is no longer configured, and its messages wait until max_session_expiry: bring it back to \
                 deliver them, or remove them with `rumormq kick`"
            ),
        }
        Ok(())
    }
}

impl LocalRetained for BridgeLocalSession {
    fn value(&self, topic: Topic<'_>) -> PayloadDigest {
        self.broker.retained.with_payload(topic, clock::now(), digest).unwrap_or(NO_RETAINED_DIGEST)
    }

    fn offer(&self, topic: Topic<'_>, qos: QoS) -> bool {
        // The node's own `$SYS/` values are not in the retained store. They are skipped, or they would be sent as
        // deletions.
        is_system(topic.as_str()) && self.value(topic) == NO_RETAINED_DIGEST
            || self
                .broker
                .sessions
                .find(&self.id)
                .is_some_and(|client| self.broker.delivery.offer_retained(&client, topic, qos, clock::now()))
    }

    fn backlog(&self) -> usize {
        let summary = self.broker.sessions.find(&self.id).and_then(|client| client.summary());
        summary.map_or(0, |session| session.inflight + session.queued)
    }
}

fn is_system(topic: &str) -> bool {
    topic.starts_with("$SYS/")
}

/// Closes the bridge's connection to this node after the node has handled the pending output. The node publishes the
/// will. Messages that arrive meanwhile are sent again on the next connection.
pub async fn close(mut stream: PacketStream) {
    let goodbye = Disconnect { reason: ReasonCode::DisconnectWithWill, properties: Properties::NONE };
    stream
        .output
        .extend_from_slice(&encode_or_empty(&Packet::Disconnect(goodbye), BRIDGE_LOCAL_MQTT_VERSION));
    let closed = async { while stream.ask(&[]).await.is_ok() {} };
    let _ = tokio::time::timeout(BRIDGE_LOCAL_CLOSE_TIMEOUT, closed).await;
}

/// Unsubscribes the sessions of this node's bridges whose names are not in `kept`, and adds those names to `kept`. A
/// session for urgent topics is listed as the bridge's name with the suffix of its client identifier.
pub async fn unsubscribe_removed_bridges(broker: &Arc<Broker>, node: &str, kept: &mut HashSet<String>) {
    for id in broker.sessions.bridge_sessions() {
        let (lane, ordinary) = EdgePriorityLane::of_session(&id);
        let Some((name, of)) =
            ordinary.strip_prefix(BRIDGE_CLIENT_ID_PREFIX).and_then(|rest| rest.split_once('/'))
        else {
            continue;
        };
        if of != node || !kept.insert(lane.session(name)) {
            continue;
        }
        if let Err(error) = BridgeLocalSession::new(broker.clone(), name, node, lane).retire(name).await {
            tracing::warn!(client = id, %error, "a bridge that is no longer configured stays subscribed: remove it with `rumormq kick`");
        }
    }
}
