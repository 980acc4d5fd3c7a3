//! Publishes of an operator. They are like those of a client, but the ACL does not apply.

use std::future::poll_fn;
use std::num::NonZeroU16;
use std::sync::Arc;
use std::task::Poll;
use std::time::{Duration, Instant};

use super::delayed::DelayedFull;
use super::distribution::Publisher;
use super::resolved_topic::ResolvedTopic;
use super::rewrite::RewriteCache;
use super::subscriber::Subscriber;
use crate::access::Identity;
use crate::broker::Broker;
use crate::broker::batch::Batch;
use crate::broker::client::{Attachment, Client, Signal};
use crate::broker::sessions::SessionRecord;
use crate::codec;
use crate::codec::packet::{PacketId, ProtocolVersion, Publish, QoS, ReasonCode};
use crate::message::{ApplicationMessage, Message};
use crate::session::Session;
use crate::topic::discouraged_character;

/// Longest time to wait for the acknowledgement.
const PATIENCE: Duration = Duration::from_secs(10);

/// The result of an operator's publish.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Published {
    /// Whether there is a subscriber, on this node or another.
    pub matched: bool,
    /// Whether a client would have got its acknowledgement by now. For QoS 0, always true.
    pub acknowledged: bool,
}

/// The reason why a message was not published.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unpublished {
    /// The QoS is higher than the node allows.
    #[error("the node accepts no QoS above {0} (max_qos)")]
    QoS(u8),
    /// The node does not allow retained messages.
    #[error("the node accepts no retained messages (retain_available)")]
    Retain,
    /// The payload is marked as text, but is not valid UTF-8.
    #[error("the payload is not UTF-8, and payload_format_indicator says that it is")]
    PayloadFormat,
    /// The packet would be too large for any client to send.
    #[error("the packet would have more than {0} bytes, which is the node's limit (max_packet_size)")]
    TooLarge(u32),
    /// Nobody may publish to the topic, or a rule cannot rename it.
    #[error("this topic cannot be published to")]
    Topic,
    /// The topic belongs to the broker.
    #[error("topics below $SYS are reserved for the broker")]
    SystemTopic,
    /// There is no room for another delayed message.
    #[error(
        "there are as many delayed messages as the limits allow (max_delayed_messages, max_delayed_bytes)"
    )]
    DelayedFull,
    /// A node with a subscriber cannot be reached.
    #[error(
        "a node that wants it cannot be reached, and its buffer here is full (forward_overflow = \"refuse\")"
    )]
    ForwardFull,
}

impl Broker {
    /// Publishes a message for an operator. Waits until a client would get its acknowledgement.
    pub async fn publish_for_operator(&self, message: Message) -> Result<Published, Unpublished> {
        self.check(&message)?;
        let client = self.operator();
        let signal = Arc::new(Signal::default());
        client.lock().attach(Attachment {
            direct: None,
            signal: signal.clone(),
            peer: None,
            listener: None,
            port: None,
            certificate: None,
            waits_since: None,
        });
        let deadline = tokio::time::Instant::now() + PATIENCE;
        if message.qos > QoS::AtMostOnce {
            let caught_up = poll_fn(|cx| {
                signal.waker.register(cx.waker());
                if self.routing.wait_until_caught_up(&signal) { Poll::Pending } else { Poll::Ready(()) }
            });
            // This takes at most as long as clients wait.
            let _ = tokio::time::timeout_at(deadline, caught_up).await;
        }
        let matched = self.publish_as(&client, &message)?;
        let acknowledged = poll_fn(|cx| {
            signal.waker.register(cx.waker());
            let mut state = client.lock();
            // With this flag, the task that confirms the last publish wakes this one.
            state.throttled = true;
            if state.session.unacknowledged() == 0 { Poll::Ready(()) } else { Poll::Pending }
        });
        let acknowledged = tokio::time::timeout_at(deadline, acknowledged).await.is_ok();
        Ok(Published { matched, acknowledged })
    }

    /// Checks what would disconnect a client, or what a client could not send at all.
    fn check(&self, message: &Message) -> Result<(), Unpublished> {
        let limits = self.context.limits();
        let capabilities = &limits.capabilities;
        if message.qos > capabilities.max_qos {
            return Err(Unpublished::QoS(capabilities.max_qos as u8));
        }
        if message.retain && !capabilities.retain_available {
            return Err(Unpublished::Retain);
        }
        let properties = message.properties();
        let response_topic = properties.response_topic.map(|topic| topic.as_str());
        if [Some(message.topic()), response_topic]
            .into_iter()
            .flatten()
            .any(|it| discouraged_character(it).is_some())
        {
            return Err(Unpublished::Topic);
        }
        if properties.payload_format_indicator == Some(true)
            && std::str::from_utf8(message.payload()).is_err()
        {
            return Err(Unpublished::PayloadFormat);
        }
        let max_packet_size = limits.max_packet_size;
        let packet = Publish {
            dup: false,
            qos: message.qos,
            retain: message.retain,
            topic: crate::topic::Topic::new(message.topic()).ok(),
            packet_id: None,
            properties,
            payload: message.payload(),
        };
        let head = codec::encode_publish_head(&packet, ProtocolVersion::V500, &mut Vec::new());
        match head.is_ok_and(|head| head.frame_len <= max_packet_size as usize) {
            true => Ok(()),
            false => Err(Unpublished::TooLarge(max_packet_size)),
        }
    }

    /// Returns a client that belongs to no connection and is not in the registry.
    fn operator(&self) -> Arc<Client> {
        let record = SessionRecord { identity: Identity::NODE, ..SessionRecord::default() };
        Arc::new(Client::new("", Session::new(self.context.limits().session.clone()), record))
    }

    /// Publishes the message. Returns whether there is a subscriber.
    fn publish_as(&self, client: &Arc<Client>, message: &Message) -> Result<bool, Unpublished> {
        let mut batch = Batch::new(Instant::now());
        let epoch = client.lock().epoch;
        let publisher = (message.qos > QoS::AtMostOnce).then(|| Publisher {
            client,
            epoch,
            packet_id: PacketId::from(NonZeroU16::MIN),
        });
        let result = message.with_application(|application| {
            let cache = &mut RewriteCache::default();
            let detour = self.routing.resolve_topic(client, application.topic, application.properties, cache);
            let detour = detour.map_err(|reason| match reason {
                ReasonCode::NotAuthorized => Unpublished::SystemTopic,
                _ => Unpublished::Topic,
            })?;
            let topic = detour.as_ref().and_then(ResolvedTopic::topic).unwrap_or(application.topic);
            let application = &ApplicationMessage { topic, ..*application };
            let matches = self.routing.router.matches(topic, Some(&Subscriber(client.clone())));
            let matched =
                !(matches.locals.is_empty() && matches.peers.is_empty() && matches.groups.is_empty());
            if let Some(ResolvedTopic { delay: Some(delay), .. }) = detour {
                let kept = self.routing.delay(application, delay, client, batch.now);
                return kept.map(|()| matched).map_err(|DelayedFull| Unpublished::DelayedFull);
            }
            if publisher.is_some()
                && self.may_refuse()
                && let Some(why) = self.refuses(application.retain, &matches)
            {
                self.context.metrics.messages_dropped.with_label_values(&[why]).inc();
                return Err(Unpublished::ForwardFull);
            }
            let retained = self.routing.retain(application, Some(client), batch.now);
            // A client that has subscribed since the first match gets the message as a retained or as a live one.
            let matches = self.routing.router.matches(topic, Some(&Subscriber(client.clone())));
            self.publish(application, &matches, Some(client), retained, publisher.as_ref(), &mut batch);
            Ok(matched)
        });
        batch.flush();
        batch.report(&self.context.metrics);
        result.unwrap_or(Err(Unpublished::Topic))
    }
}
