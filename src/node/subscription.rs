//! A subscription of the program that embeds the node: a client that is connected through memory instead of a socket.

use std::collections::VecDeque;
use std::num::NonZeroU16;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use rumormq_machine::clock;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{
    Ack, Connect, Packet, PacketId, Properties, PropertySet, ProtocolVersion, QoS, ReasonCode,
    RetainHandling, Subscribe, SubscriptionOptions,
};
use rumormq_mqtt::message::{ApplicationMessage, Message};

use crate::broker::Broker;
use crate::net::packet_stream::PacketStream;
use crate::net::pipe;

/// The protocol version between the program and the node.
const IN_PROCESS_MQTT_VERSION: ProtocolVersion = ProtocolVersion::V500;
/// Messages of QoS 1 that the node sends before the program has taken the first.
const RECEIVE_MAXIMUM: NonZeroU16 = NonZeroU16::new(100).unwrap();

/// The messages for one topic filter. [`Node::subscribe`](super::Node::subscribe) makes it.
///
/// To the node this is a client with a session of its own, which ends when the subscription is dropped. Messages that
/// the program has not taken yet wait in that session, within the same limits as those of any client
/// (`max_queued_messages`, `max_queued_bytes`).
pub struct Subscription {
    stream: PacketStream,
    /// PUBLISH packets that came before SUBACK, at most [`RECEIVE_MAXIMUM`].
    early: VecDeque<Bytes>,
    /// The message that was returned last, which is acknowledged when the program asks for the next one.
    taken: Option<PacketId>,
}

/// Why a program does not get a subscription.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SubscribeError {
    /// The topic filter is malformed, or the node's limits do not allow it.
    #[error("the node refuses the subscription: {0:?}")]
    Refused(ReasonCode),
    /// The node stops.
    #[error("the node stops")]
    Stopped,
}

impl Subscription {
    /// Connects to the broker and subscribes. Returns when SUBACK has come.
    pub(super) async fn open(broker: &Arc<Broker>, filter: &str) -> Result<Subscription, SubscribeError> {
        let stream = PacketStream::new(Box::new(pipe::connect(broker)), u32::MAX);
        let mut subscription = Subscription { stream, early: VecDeque::new(), taken: None };
        subscription.send(&connect());
        let options = SubscriptionOptions {
            qos: QoS::AtLeastOnce,
            no_local: false,
            retain_as_published: true,
            retain_handling: RetainHandling::Send,
        };
        let subscribe = Subscribe {
            packet_id: PacketId::MIN,
            filters: vec![(filter, options)],
            properties: Properties::NONE,
        };
        if !subscription.send(&Packet::Subscribe(subscribe)) {
            return Err(SubscribeError::Refused(ReasonCode::TopicFilterInvalid));
        }
        loop {
            let frame = subscription.next_frame().await.ok_or(SubscribeError::Stopped)?;
            let reason = match codec::decode(&frame, IN_PROCESS_MQTT_VERSION) {
                Ok(Packet::ConnAck(connack)) => connack.reason,
                Ok(Packet::SubAck(suback)) => match suback.reasons[..] {
                    [reason] if reason.is_error() => reason,
                    _ => return Ok(subscription),
                },
                Ok(Packet::Publish(publish)) => {
                    // The program is not subscribed yet, so one of QoS 0 may be lost.
                    if publish.qos > QoS::AtMostOnce {
                        subscription.early.push_back(frame.clone());
                    }
                    continue;
                }
                Ok(Packet::Disconnect(disconnect)) => disconnect.reason,
                _ => return Err(SubscribeError::Stopped),
            };
            if reason != ReasonCode::Success {
                return Err(SubscribeError::Refused(reason));
            }
        }
    }

    /// Waits for the next message. Returns none when the subscription has ended: the node stops, or an operator has
    /// disconnected the client.
    ///
    /// A message of QoS 1 is acknowledged when this is called again. If the subscription is dropped before, another
    /// member of a shared subscription gets the message. It is safe to drop the future, as `select!` does: no message
    /// is lost.
    pub async fn next(&mut self) -> Option<Message> {
        if let Some(packet_id) = self.taken.take() {
            self.send(&Packet::PubAck(Ack {
                packet_id,
                reason: ReasonCode::Success,
                properties: Properties::NONE,
            }));
        }
        loop {
            let frame = match self.early.pop_front() {
                Some(frame) => frame,
                None => self.next_frame().await?,
            };
            match codec::decode(&frame, IN_PROCESS_MQTT_VERSION).ok()? {
                Packet::Publish(publish) => {
                    self.taken = publish.packet_id;
                    let expiry = publish.properties.message_expiry_interval_secs;
                    let application = ApplicationMessage {
                        topic: publish.topic?,
                        payload: publish.payload,
                        backing: Some(&frame),
                        qos: publish.qos,
                        retain: publish.retain,
                        properties: &publish.properties,
                        expires_at: expiry.map(|secs| clock::now() + Duration::from_secs(secs.into())),
                    };
                    return Some(application.to_message());
                }
                Packet::Disconnect(_) => return None,
                _ => {}
            }
        }
    }

    /// Puts a packet into the output. Returns false for a packet that has no encoding, such as a text above 65,535
    /// bytes.
    fn send(&mut self, packet: &Packet<'_>) -> bool {
        let mut frame = Vec::new();
        let is_encoded = codec::encode(packet, IN_PROCESS_MQTT_VERSION, u32::MAX, &mut frame).is_ok();
        self.stream.output.extend_from_slice(&frame);
        is_encoded
    }

    /// Waits for a packet. Returns `None` when the connection has ended.
    async fn next_frame(&mut self) -> Option<Bytes> {
        self.stream.ask(&[]).await.ok()
    }
}

/// A client without a name, whose session ends with its connection.
fn connect() -> Packet<'static> {
    Packet::Connect(Box::new(Connect {
        version: IN_PROCESS_MQTT_VERSION,
        clean_start: true,
        keep_alive_secs: 0,
        client_id: "",
        will: None,
        username: None,
        password: None,
        properties: PropertySet { receive_maximum: Some(RECEIVE_MAXIMUM), ..PropertySet::EMPTY }.into(),
    }))
}

#[cfg(test)]
mod tests {
    use rumormq_mqtt::topic::Topic;

    use super::*;
    use crate::broker::client::BrokerCloseReason;
    use crate::broker::{Capabilities, Limits};

    async fn publish(broker: &Broker, topic: &str, payload: &str, retain: bool) {
        let mut message = Message::new(Topic::new(topic).unwrap(), payload);
        message.retain = retain;
        assert!(broker.publishing.publish_for_operator(message).await.unwrap().acknowledged);
    }

    #[tokio::test]
    async fn messages_come_in_order_retained_ones_first() {
        let broker = Arc::new(Broker::new(Limits::default()));
        publish(&broker, "t/state", "on", true).await;
        let mut subscription = Subscription::open(&broker, "t/#").await.unwrap();
        let count = 3 * usize::from(RECEIVE_MAXIMUM.get());
        for number in 0..count {
            publish(&broker, "t/number", &number.to_string(), false).await;
        }
        let first = subscription.next().await.unwrap();
        assert_eq!((first.topic(), &first.payload()[..], first.retain), ("t/state", &b"on"[..], true));
        for number in 0..count {
            let message = subscription.next().await.unwrap();
            assert_eq!(
                (message.topic(), &message.payload()[..]),
                ("t/number", number.to_string().as_bytes())
            );
            assert_eq!((message.qos, message.retain), (QoS::AtLeastOnce, false));
        }
    }

    #[tokio::test]
    async fn a_malformed_filter_is_refused() {
        let broker = Arc::new(Broker::new(Limits::default()));
        for filter in ["", "a/#/b", &"a".repeat(65_536)] {
            let refused = Subscription::open(&broker, filter).await.err();
            assert_eq!(refused, Some(SubscribeError::Refused(ReasonCode::TopicFilterInvalid)), "{filter:.9}");
        }
    }

    #[tokio::test]
    async fn a_subscription_ends_with_the_node_and_its_session_with_the_subscription() {
        let broker = Arc::new(Broker::new(Limits::default()));
        let dropped = Subscription::open(&broker, "t").await.unwrap();
        let mut subscription = Subscription::open(&broker, "t").await.unwrap();
        assert_eq!(broker.census.take().subscriptions, 2);
        drop(dropped);
        while broker.census.take().subscriptions > 1 {
            tokio::task::yield_now().await;
        }
        broker.sessions.close_all(BrokerCloseReason::ShuttingDown);
        assert!(subscription.next().await.is_none());
    }

    #[tokio::test]
    async fn the_longest_keep_alive_of_clients_is_not_for_parts_of_the_node() {
        let capabilities = Capabilities { max_keep_alive: Duration::from_secs(1), ..Capabilities::default() };
        let broker = Arc::new(Broker::new(Limits { capabilities, ..Limits::default() }));
        let stream = PacketStream::new(Box::new(pipe::connect(&broker)), u32::MAX);
        let mut client = Subscription { stream, early: VecDeque::new(), taken: None };
        client.send(&connect());
        let frame = client.next_frame().await.unwrap();
        let Ok(Packet::ConnAck(connack)) = codec::decode(&frame, IN_PROCESS_MQTT_VERSION) else {
            panic!("{frame:?}")
        };
        assert_eq!(connack.properties.server_keep_alive_secs, None);
    }
}
