//! Application messages. They are borrowed while they are forwarded, and owned if they have to be kept.

mod carried;

mod delivery_token;
mod in_block;
mod lease;
mod on_disk;
mod urgency;

use std::num::NonZeroU32;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use smol_str::SmolStr;

use crate::codec::packet::{Properties, PropertySet, QoS};
use crate::topic::{Topic, discouraged_character};
pub use carried::ForwardedProperties;
pub use delivery_token::{
    DeliveryToken, DeliveryTokenOrigin, PortableDeliveryToken, SharedDeliveryOutcome, StoredGroupBacklogEntry,
};
pub use in_block::{BLOCK_MESSAGES_MAX, BLOCK_NAME_BITS, MessageBlockPosition};
pub use lease::{JobFailure, JobLeaseId};
pub use on_disk::{DeletableMessages, MessageDiskCopySlot};
pub use urgency::{first_urgent_number, is_urgent_number};

/// Payloads of at least this many bytes are shared instead of copied.
pub const SHARED_PAYLOAD_MIN: usize = 2048;

/// An application message on its way to subscribers. It borrows from a packet, a will or a stored message.
#[derive(Clone, Copy, Debug)]
pub struct ApplicationMessage<'a> {
    /// The topic of the publish.
    pub topic: Topic<'a>,
    /// The payload.
    pub payload: &'a [u8],
    /// The buffer that has the payload, if it can be shared without a copy.
    pub backing: Option<&'a Bytes>,
    /// QoS of the publish.
    pub qos: QoS,
    /// Retain flag of the publish.
    pub retain: bool,
    /// Properties of the publish. Only those that are forwarded with a message are used.
    pub properties: &'a PropertySet<'a>,
    /// When the message expires [MQTT-3.3.2-5].
    pub expires_at: Option<Instant>,
}

impl<'a> ApplicationMessage<'a> {
    /// Creates a message without properties or retain flag, which never expires.
    pub fn plain(topic: Topic<'a>, payload: &'a [u8], qos: QoS) -> ApplicationMessage<'a> {
        let properties = const { &PropertySet::EMPTY };
        ApplicationMessage { topic, payload, backing: None, qos, retain: false, properties, expires_at: None }
    }

    /// Returns the first character of the topic or response topic that makes some subscribers treat the packet as
    /// malformed.
    #[inline]
    pub fn discouraged_character(&self) -> Option<char> {
        let response_topic = || discouraged_character(self.properties.response_topic?.as_str());
        discouraged_character(self.topic.as_str()).or_else(response_topic)
    }

    /// Returns the payload as bytes that outlive the borrow. A large payload is shared if possible. Others are copied,
    /// so that a small message does not keep a whole read buffer in memory.
    pub fn payload_bytes(&self) -> Bytes {
        match self.backing {
            Some(backing) if self.payload.len() >= SHARED_PAYLOAD_MIN => backing.slice_ref(self.payload),
            _ => Bytes::copy_from_slice(self.payload),
        }
    }

    /// Returns an owned copy that this node keeps for its subscribers from `now` on.
    pub fn to_kept(&self, publish: Option<PublishId>, now: Instant) -> Arc<Message> {
        Arc::new(Message { publish, taken_at: Some(now), ..self.to_message() })
    }

    /// Returns an owned copy.
    #[inline(always)]
    pub fn to_message(&self) -> Message {
        Message {
            topic: self.topic.as_str().into(),
            payload: self.payload_bytes(),
            qos: self.qos,
            retain: self.retain,
            properties: MessageProperties::of(self.properties),
            expires_at: self.expires_at,
            publish: None,
            taken_at: None,
            on_disk: MessageDiskCopySlot::default(),
            in_block: MessageBlockPosition::default(),
        }
    }
}

/// Identifies a publish in the whole cluster. So copies that arrive from different nodes are recognized as the same
/// publish.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
pub struct PublishId {
    /// Identifies the incarnation of the node where the message was published.
    pub origin: u64,
    /// The origin's number for the publish.
    pub number: u64,
}

/// An owned application message.
#[derive(Clone, Debug)]
pub struct Message {
    topic: SmolStr,
    payload: Bytes,
    /// QoS of the publish.
    pub qos: QoS,
    /// Retain flag of the publish.
    pub retain: bool,
    properties: Option<Box<MessageProperties>>,
    /// When the message expires.
    pub expires_at: Option<Instant>,
    /// The identifier of the publish, if copies went to other nodes.
    pub publish: Option<PublishId>,
    /// When this node got the message for its subscribers, if that is known.
    pub taken_at: Option<Instant>,
    /// The copy on disk. All sessions with the message share it.
    pub on_disk: MessageDiskCopySlot,
    /// The place of its body in a block.
    pub in_block: MessageBlockPosition,
}

/// A message in a form that can be sent to another node. It has the rest of the expiry interval instead of a time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PortableMessage {
    topic: Box<str>,
    #[serde(with = "serde_bytes")]
    payload: Vec<u8>,
    qos: QoS,
    retain: bool,
    properties: Option<Box<MessageProperties>>,
    remaining_ms: Option<u64>,
    publish: Option<PublishId>,
}

/// An encoded [`PortableMessage`] whose topic and payload are not copied yet.
#[derive(Deserialize)]
pub struct PortableMessageRef<'a>(
    &'a str,
    &'a [u8],
    QoS,
    bool,
    Option<Box<MessageProperties>>,
    Option<u64>,
    Option<PublishId>,
);

impl PortableMessageRef<'_> {
    /// Returns the payload.
    pub fn payload(&self) -> &[u8] {
        self.1
    }

    /// Returns a copy that owns its bytes.
    pub fn into_owned(self) -> PortableMessage {
        let PortableMessageRef(topic, payload, qos, retain, properties, remaining_ms, publish) = self;
        PortableMessage {
            topic: topic.into(),
            payload: payload.to_vec(),
            qos,
            retain,
            properties,
            remaining_ms,
            publish,
        }
    }
}

impl PortableMessage {
    /// Converts a message at `now`.
    pub fn of(message: &Message, now: Instant) -> PortableMessage {
        let remaining = message.expires_at.map(|expires_at| expires_at.saturating_duration_since(now));
        PortableMessage {
            topic: message.topic().into(),
            payload: message.payload.to_vec(),
            qos: message.qos,
            retain: message.retain,
            properties: message.properties.clone(),
            remaining_ms: remaining.map(|remaining| remaining.as_millis() as u64),
            publish: message.publish,
        }
    }

    /// Returns a value that is encoded like [`PortableMessage::of`], and copies nothing.
    pub fn borrowed(message: &Message, now: Instant) -> impl Serialize {
        let remaining = message.expires_at.map(|expires_at| expires_at.saturating_duration_since(now));
        let Message { payload, qos, retain, properties, publish, .. } = message;
        let remaining_ms = remaining.map(|remaining| remaining.as_millis() as u64);
        (message.topic(), serde_bytes::Bytes::new(payload), qos, retain, properties, remaining_ms, publish)
    }

    /// Returns the topic of the publish.
    pub fn topic(&self) -> &str {
        &self.topic
    }

    /// Returns a message without content, which has expired.
    pub fn expired() -> PortableMessage {
        let (topic, payload, qos) = ("$".into(), Vec::new(), QoS::AtLeastOnce);
        PortableMessage {
            topic,
            payload,
            qos,
            retain: false,
            properties: None,
            remaining_ms: Some(0),
            publish: None,
        }
    }

    /// Shortens the rest of the expiry interval by this time.
    pub fn aged(self, by: Duration) -> PortableMessage {
        let by = u64::try_from(by.as_millis()).unwrap_or(u64::MAX);
        PortableMessage { remaining_ms: self.remaining_ms.map(|left| left.saturating_sub(by)), ..self }
    }

    /// Returns the owned message. Returns `None` if the topic or response topic is invalid, or has a character that
    /// makes some subscribers treat the packet as malformed. The first release accepted such topics.
    pub fn into_message(self, now: Instant) -> Option<Message> {
        let response_topic =
            self.properties.as_ref().and_then(|properties| properties.response_topic.as_deref());
        for topic in [Some(&*self.topic), response_topic].into_iter().flatten() {
            Topic::new(topic).ok().filter(|topic| discouraged_character(topic.as_str()).is_none())?;
        }
        let expires_at = match self.remaining_ms {
            None => None,
            Some(remaining) => Some(now.checked_add(Duration::from_millis(remaining))?),
        };
        Some(Message {
            topic: self.topic.into(),
            payload: self.payload.into(),
            qos: self.qos,
            retain: self.retain,
            properties: self.properties,
            expires_at,
            publish: self.publish,
            taken_at: Some(now),
            on_disk: MessageDiskCopySlot::default(),
            in_block: MessageBlockPosition::default(),
        })
    }
}

/// Properties that are forwarded unaltered with a message [MQTT-3.3.2-4, MQTT-3.3.2-15 to -20].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct MessageProperties {
    payload_format_indicator: Option<bool>,
    content_type: Option<Box<str>>,
    response_topic: Option<Box<str>>,
    correlation_data: Option<Box<[u8]>>,
    user_properties: Vec<(Box<str>, Box<str>)>,
}

impl MessageProperties {
    fn of(set: &PropertySet<'_>) -> Option<Box<MessageProperties>> {
        forwarded(set).then(|| {
            Box::new(MessageProperties {
                payload_format_indicator: set.payload_format_indicator,
                content_type: set.content_type.map(Into::into),
                response_topic: set.response_topic.map(|topic| topic.as_str().into()),
                correlation_data: set.correlation_data.map(Into::into),
                user_properties: set.user_properties.iter().map(|&(k, v)| (k.into(), v.into())).collect(),
            })
        })
    }

    fn size(&self) -> usize {
        let length = |text: &Option<Box<str>>| text.as_ref().map_or(0, |text| text.len());
        size_of::<MessageProperties>()
            + length(&self.content_type)
            + length(&self.response_topic)
            + self.correlation_data.as_ref().map_or(0, |data| data.len())
            + self.user_properties.iter().map(|(k, v)| k.len() + v.len() + 32).sum::<usize>()
    }
}

/// Returns whether `set` has any property that is forwarded with a message.
pub fn forwarded(set: &PropertySet<'_>) -> bool {
    set.payload_format_indicator.is_some()
        || set.content_type.is_some()
        || set.response_topic.is_some()
        || set.correlation_data.is_some()
        || !set.user_properties.is_empty()
}

impl Message {
    /// Creates a message with QoS 1, not retained, without properties or expiry.
    pub fn new(topic: Topic<'_>, payload: impl AsRef<[u8]>) -> Message {
        let application = ApplicationMessage {
            topic,
            payload: payload.as_ref(),
            backing: None,
            qos: QoS::AtLeastOnce,
            retain: false,
            properties: &PropertySet::EMPTY,
            expires_at: None,
        };
        application.to_message()
    }

    /// Creates the message in which a backlog has the encoded row of a sink, since `now`.
    pub fn from_sink_row(row: Bytes, now: Instant) -> Message {
        Message {
            topic: SmolStr::new_static("row"),
            payload: row,
            qos: QoS::AtLeastOnce,
            retain: false,
            properties: None,
            expires_at: None,
            publish: None,
            taken_at: Some(now),
            on_disk: MessageDiskCopySlot::default(),
            in_block: MessageBlockPosition::default(),
        }
    }

    /// Returns the topic of the publish.
    pub fn topic(&self) -> &str {
        &self.topic
    }

    /// Sets the identifier of the publish.
    pub fn named(self, publish: Option<PublishId>) -> Message {
        Message { publish, ..self }
    }

    /// Creates an outline: a message with only a topic and the time when this node got it. That is enough to find slow
    /// subscribers. An outline stands for a message that was sent and is never sent again.
    pub fn outline(topic: Topic<'_>, taken_at: Instant) -> Arc<Message> {
        Arc::new(Message { taken_at: Some(taken_at), ..Message::new(topic, []) })
    }

    /// Returns whether this message can serve as the outline with this topic and time.
    #[inline]
    pub fn matches_topic_and_time(&self, topic: Topic<'_>, taken_at: Instant) -> bool {
        self.payload.is_empty() && self.taken_at == Some(taken_at) && self.topic == topic.as_str()
    }

    /// Returns the payload.
    pub fn payload(&self) -> &Bytes {
        &self.payload
    }

    /// Returns the properties that are forwarded with the message.
    pub fn properties(&self) -> Properties<'_> {
        let Some(kept) = &self.properties else { return Properties::NONE };
        let set = PropertySet {
            payload_format_indicator: kept.payload_format_indicator,
            content_type: kept.content_type.as_deref(),
            response_topic: kept.response_topic.as_deref().and_then(|topic| Topic::new(topic).ok()),
            correlation_data: kept.correlation_data.as_deref(),
            user_properties: kept.user_properties.iter().map(|(k, v)| (&**k, &**v)).collect(),
            ..PropertySet::EMPTY
        };
        set.into()
    }

    /// Returns the value of the first user property with this name.
    #[inline]
    pub fn user_property(&self, name: &str) -> Option<&str> {
        self.properties
            .as_ref()?
            .user_properties
            .iter()
            .find(|(key, _)| **key == *name)
            .map(|(_, value)| &**value)
    }

    /// Returns a copy that has only this value for a user property, or none. It is not stored anywhere yet.
    pub fn with_user_property(&self, name: &str, value: Option<&str>) -> Message {
        let mut copy = Message { in_block: MessageBlockPosition::default(), ..self.clone() };
        let all = &mut copy.properties.get_or_insert_default().user_properties;
        all.retain(|(key, _)| **key != *name);
        all.extend(value.map(|value| (name.into(), value.into())));
        copy
    }

    /// Calls `deliver` with the message in its borrowed form.
    pub fn with_application<R>(&self, deliver: impl FnOnce(&ApplicationMessage<'_>) -> R) -> Option<R> {
        let properties = self.properties();
        let topic = Topic::new(&self.topic).ok()?;
        Some(deliver(&ApplicationMessage {
            topic,
            payload: &self.payload,
            backing: Some(&self.payload),
            qos: self.qos,
            retain: self.retain,
            properties: &properties,
            expires_at: self.expires_at,
        }))
    }

    /// Returns the approximate memory in bytes.
    pub fn size(&self) -> usize {
        let properties = self.properties.as_ref().map_or(0, |properties| properties.size());
        size_of::<Message>() + self.topic.len() + self.payload.len() + properties
    }

    /// Returns whether this is the same message, which has come here twice. The times at which the two expire may
    /// differ a little.
    pub fn is_same(&self, other: &Message) -> bool {
        let expire_together = match (self.expires_at, other.expires_at) {
            (Some(one), Some(other)) => one.max(other) - one.min(other) < Duration::from_secs(1),
            (one, other) => one == other,
        };
        let content = |message: &Message| (message.publish, message.qos, message.retain);
        expire_together
            && content(self) == content(other)
            && (&self.topic, &self.payload, &self.properties)
                == (&other.topic, &other.payload, &other.properties)
    }

    /// Returns whether the message has expired.
    pub fn is_expired(&self, now: Instant) -> bool {
        self.expires_at.is_some_and(|expires_at| expires_at <= now)
    }
}

/// Returns the Message Expiry Interval to send at `now`: the remaining time in whole seconds, rounded up
/// [MQTT-3.3.2-6].
pub fn remaining_expiry_secs(expires_at: Option<Instant>, now: Instant) -> Option<u32> {
    let left = expires_at?.saturating_duration_since(now);
    let secs = (left + Duration::from_nanos(999_999_999)).as_secs();
    Some(u32::try_from(secs).unwrap_or(u32::MAX))
}

/// A message for one subscriber.
#[derive(Clone, Debug)]
pub struct QueuedMessage {
    /// The message, shared by all its subscribers.
    pub message: Arc<Message>,
    /// QoS of the delivery.
    pub qos: QoS,
    /// Retain flag of the delivery.
    pub retain: bool,
    identifiers: Option<Arc<[NonZeroU32]>>,
    /// Set for a message of a shared subscription.
    pub token: Option<Arc<DeliveryToken>>,
    /// The number of the message in its session; 0 if it has none yet.
    pub saved: u64,
    /// Whether it comes from a run of its queue, and is not stored by itself.
    pub is_loaded: bool,
}

impl QueuedMessage {
    /// Creates the copy of `message` for one subscriber.
    #[inline]
    pub fn new(message: Arc<Message>, qos: QoS, retain: bool, identifiers: &[NonZeroU32]) -> QueuedMessage {
        let identifiers = (!identifiers.is_empty()).then(|| identifiers.into());
        QueuedMessage { message, qos, retain, identifiers, token: None, saved: 0, is_loaded: false }
    }

    /// Sets the token, if the subscriber gets the message as a member of a group.
    #[inline]
    pub fn with_token(self, token: Option<&Arc<DeliveryToken>>) -> QueuedMessage {
        QueuedMessage { token: token.cloned(), ..self }
    }

    /// Sets the number of the message in its session.
    pub fn saved_as(self, number: u64) -> QueuedMessage {
        QueuedMessage { saved: number, is_loaded: false, ..self }
    }

    /// Settles the message, because its subscriber has it or does not need it. No other member gets it.
    pub fn consume(&self) {
        if let Some(token) = &self.token {
            token.consume();
        }
    }

    /// Returns whether it is a job that stays with its origin. A session neither stores it nor has it beyond its connection.
    pub fn is_leased(&self) -> bool {
        self.token.as_ref().is_some_and(|token| token.is_lease())
    }

    /// Returns the identifiers of the matching subscriptions.
    pub fn identifiers(&self) -> &[NonZeroU32] {
        self.identifiers.as_deref().unwrap_or(&[])
    }

    /// Returns the bytes that count for the limit of a queue. A message with several subscribers counts in full for
    /// each.
    pub fn size(&self) -> usize {
        self.message.size() + size_of::<QueuedMessage>() + size_of_val(self.identifiers())
    }
}
