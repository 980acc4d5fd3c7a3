//! Encodes an application message once for all subscribers that get the same bytes.

use std::num::NonZeroU32;
use std::ops::Range;
use std::sync::Arc;
use std::time::Instant;

use bytes::Bytes;
use prefetch_index::prefetch_index;
use rumormq_mqtt::codec::packet::{PacketId, Properties, PropertySet, ProtocolVersion, Publish, QoS};
use rumormq_mqtt::codec::{PublishHead, encode_publish_head};
use rumormq_mqtt::message::{
    ApplicationMessage, Message, PublishId, QueuedMessage, SHARED_PAYLOAD_MIN, forwarded,
    remaining_expiry_secs,
};
use rumormq_mqtt::topic::Topic;
use smallvec::SmallVec;

use super::LatestOnly;
use super::alias::outbound::{self, TopicAliasUse};
use super::outbox::{Outbox, recycle_buffer, spare_buffer};

/// Size of a line of the processor's cache, in bytes.
const CACHE_LINE: usize = 64;

/// The options of one subscriber's copy of a message.
#[derive(Clone, Copy, Debug)]
pub struct SubscriberCopyOptions<'a> {
    /// Protocol version of the subscriber's connection.
    pub version: ProtocolVersion,
    /// The subscriber's Maximum Packet Size, in bytes.
    pub max_packet_size: u32,
    /// QoS of the copy.
    pub qos: QoS,
    /// Retain flag of the copy.
    pub retain: bool,
    /// The subscription identifiers to send.
    pub identifiers: &'a [NonZeroU32],
    /// Set for QoS 1 and 2.
    pub packet_id: Option<PacketId>,
    /// Whether the message was sent before.
    pub dup: bool,
    /// Whether the topic is sent as a name or an alias.
    pub naming: TopicAliasUse,
    /// Number of bytes at the beginning of the topic that the subscriber does not see.
    pub hidden: usize,
}

/// The packet would exceed the receiver's Maximum Packet Size [MQTT-3.1.2-24], or the receiver sees nothing of the
/// topic.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UnsendablePacket;

/// The encoded forms of one message. Each is created when a subscriber needs it.
///
/// Frames are changed in place and never moved. Copying a struct just after its fields were written stalls the
/// processor, and on the way of a message such stalls cost more than the work.
#[derive(Debug)]
pub struct PublishFrames<'a> {
    application: &'a ApplicationMessage<'a>,
    now: Instant,
    /// Whether a subscriber has got a copy.
    has_copy: bool,
    /// `None` until a second subscriber needs a copy.
    encodings: Option<PublishEncodingCache>,
    topic_hash: Option<u64>,
    message: Option<Arc<Message>>,
    payload: Option<Bytes>,
    publish: Option<PublishId>,
    /// Set if the message replaces older ones of its topic in queues.
    pub latest_only: Option<LatestOnly<'a>>,
}

/// The encoded forms from which subscribers' packets are copied.
#[derive(Debug)]
struct PublishEncodingCache {
    bytes: Vec<u8>,
    /// One entry for each variant that was needed. There are rarely more than two.
    entries: SmallVec<EncodedPublish, 2>,
}

/// The options in which encoded forms differ. Packet identifier and topic alias are written into each copy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct PublishEncodingKey {
    has_properties: bool,
    has_alias: bool,
    retain: bool,
    qos: QoS,
    hidden: usize,
}

#[derive(Clone, Debug)]
struct EncodedPublish {
    variant: PublishEncodingKey,
    bytes: Range<usize>,
    packet_id_at: usize,
    topic_alias_at: usize,
    frame_len: usize,
}

impl<'a> PublishFrames<'a> {
    /// Calls `act` with the frames of a message. Returns `None` if its topic is not valid.
    pub fn with_message<R>(
        message: &Arc<Message>,
        now: Instant,
        act: impl FnOnce(&mut PublishFrames<'_>) -> R,
    ) -> Option<R> {
        message.with_application(|application| {
            let mut frames = PublishFrames::new(application, now);
            frames.set_message(Some(message.clone()));
            act(&mut frames)
        })
    }

    /// Creates the frames of `application`.
    #[inline]
    pub fn new(application: &'a ApplicationMessage<'a>, now: Instant) -> PublishFrames<'a> {
        PublishFrames {
            application,
            now,
            has_copy: false,
            encodings: None,
            topic_hash: None,
            message: None,
            payload: None,
            publish: None,
            latest_only: None,
        }
    }

    /// Sets the owned copy of the message, if there is one already.
    pub fn set_message(&mut self, message: Option<Arc<Message>>) {
        self.message = message;
    }

    /// Sets the identifier of the publish, which is stored with the owned copy.
    pub fn set_publish_id(&mut self, publish: PublishId) {
        self.publish = Some(publish);
    }

    /// Returns the message.
    pub fn application(&self) -> &ApplicationMessage<'a> {
        self.application
    }

    /// Returns the identifier of the publish, if it has one.
    #[inline(always)]
    pub fn publish(&self) -> Option<PublishId> {
        self.message.as_ref().map_or(self.publish, |message| message.publish)
    }

    /// Returns whether the message may overtake or replace others in a queue.
    #[inline]
    pub fn may_reorder(&self) -> bool {
        self.latest_only.is_some() || self.publish().is_some_and(PublishId::is_urgent)
    }

    /// Returns the time at which the frames were created.
    pub fn now(&self) -> Instant {
        self.now
    }

    /// Returns the hash of the topic for topic aliases. It is computed once.
    pub(super) fn topic_hash(&mut self) -> u64 {
        *self.topic_hash.get_or_insert_with(|| outbound::hash(self.application.topic))
    }

    /// Returns the owned copy of the message. It is created once.
    pub fn message(&mut self) -> &Arc<Message> {
        self.message.get_or_insert_with(|| self.application.to_kept(self.publish, self.now))
    }

    /// Returns the message for a window from which nothing is sent again. It may be an [outline](Message::outline).
    /// `previous` is the newest message of that window. Often it is the same outline, and then nothing is allocated.
    #[inline]
    pub fn outline(&mut self, previous: Option<&Arc<Message>>) -> Arc<Message> {
        // Several subscribers share one owned copy.
        if self.has_copy || self.message.is_some() {
            return self.message().clone();
        }
        let topic = self.application.topic;
        match previous.filter(|previous| previous.matches_topic_and_time(topic, self.now)) {
            Some(same) => same.clone(),
            None => Message::outline(topic, self.now),
        }
    }

    /// Takes the owned copy out, if one was created.
    pub fn take_message(&mut self) -> Option<Arc<Message>> {
        self.message.take()
    }

    /// Appends the subscriber's copy to `outbox`.
    #[inline(always)]
    pub fn append(
        &mut self,
        copy: &SubscriberCopyOptions<'_>,
        outbox: &mut Outbox,
    ) -> Result<(), UnsendablePacket> {
        // Most messages have one subscriber, so the first copy is encoded in place and not kept.
        let is_first = !std::mem::replace(&mut self.has_copy, true);
        if is_first
            || !copy.identifiers.is_empty()
            || copy.dup
            || matches!(copy.naming, TopicAliasUse::Set(_))
        {
            append_inline_part(self.application, copy, self.now, outbox.buffer())?;
        } else {
            let encodings = self.encodings.get_or_insert_with(PublishEncodingCache::new);
            encodings.append(self.application, copy, self.now, outbox.buffer())?;
        }
        if is_payload_shared(self.application) {
            outbox.push_shared(self.shared_payload());
        }
        Ok(())
    }

    /// Returns the payload for outboxes. If the message is kept, that copy serves them, too.
    fn shared_payload(&mut self) -> Bytes {
        match &self.message {
            Some(message) => message.payload().clone(),
            None => self.payload.get_or_insert_with(|| self.application.payload_bytes()).clone(),
        }
    }
}

impl PublishEncodingCache {
    fn new() -> PublishEncodingCache {
        PublishEncodingCache { bytes: spare_buffer(), entries: SmallVec::new() }
    }

    /// Like [`append_inline_part`], but encodes only the first copy of each variant.
    #[inline]
    fn append(
        &mut self,
        application: &ApplicationMessage<'_>,
        copy: &SubscriberCopyOptions<'_>,
        now: Instant,
        out: &mut Vec<u8>,
    ) -> Result<(), UnsendablePacket> {
        let variant = PublishEncodingKey {
            has_properties: copy.version == ProtocolVersion::V500,
            has_alias: matches!(copy.naming, TopicAliasUse::Alias(_)),
            retain: copy.retain,
            qos: copy.qos,
            hidden: copy.hidden,
        };
        let at = match self.entries.iter().position(|encoded| encoded.variant == variant) {
            Some(at) => at,
            None => self.encode(variant, application, copy, now)?,
        };
        let encoded = &self.entries[at];
        if encoded.frame_len > copy.max_packet_size as usize {
            return Err(UnsendablePacket);
        }
        let start = out.len();
        out.extend_from_slice(&self.bytes[encoded.bytes.clone()]);
        if let Some(packet_id) = copy.packet_id {
            let at = start + encoded.packet_id_at;
            out[at..at + 2].copy_from_slice(&packet_id.get().to_be_bytes());
        }
        if let TopicAliasUse::Alias(alias) = copy.naming {
            let at = start + encoded.topic_alias_at;
            out[at..at + 2].copy_from_slice(&alias.get().to_be_bytes());
        }
        prefetch_spare_capacity(out);
        Ok(())
    }

    /// Adds a variant, and returns its position.
    #[inline(never)]
    fn encode(
        &mut self,
        variant: PublishEncodingKey,
        application: &ApplicationMessage<'_>,
        copy: &SubscriberCopyOptions<'_>,
        now: Instant,
    ) -> Result<usize, UnsendablePacket> {
        let start = self.bytes.len();
        // The packet identifier and the alias are overwritten in each copy.
        let head = encode_head(application, copy, now, &mut self.bytes)?;
        if !is_payload_shared(application) {
            self.bytes.extend_from_slice(application.payload);
        }
        self.entries.push(EncodedPublish {
            variant,
            bytes: start..self.bytes.len(),
            packet_id_at: head.packet_id_at.map_or(0, |at| at - start),
            topic_alias_at: head.topic_alias_at.map_or(0, |at| at - start),
            frame_len: head.frame_len,
        });
        Ok(self.entries.len() - 1)
    }
}

impl Drop for PublishEncodingCache {
    fn drop(&mut self) {
        recycle_buffer(std::mem::take(&mut self.bytes));
    }
}

/// Fetches the memory for the next small packet into the processor's cache. The outboxes of many subscribers do not fit
/// there together, and the lock of each subscriber waits until the bytes for the one before are stored.
#[inline]
fn prefetch_spare_capacity(buffer: &[u8]) {
    prefetch_index(buffer, buffer.len() + CACHE_LINE);
    prefetch_index(buffer, buffer.len() + 2 * CACHE_LINE);
}

/// Appends a queued message to `outbox`.
pub fn append_queued(
    queued: &QueuedMessage,
    copy: &SubscriberCopyOptions<'_>,
    now: Instant,
    outbox: &mut Outbox,
) -> Result<(), UnsendablePacket> {
    let append = |application: &ApplicationMessage<'_>| {
        append_inline_part(application, copy, now, outbox.buffer())?;
        if is_payload_shared(application) {
            outbox.push_shared(queued.message.payload().clone());
        }
        Ok(())
    };
    queued.message.with_application(append).unwrap_or(Ok(()))
}

/// Returns whether outboxes share the payload instead of copying it.
fn is_payload_shared(application: &ApplicationMessage<'_>) -> bool {
    application.payload.len() >= SHARED_PAYLOAD_MIN
}

/// Appends a subscriber's packet, without a payload that [is shared](is_payload_shared).
fn append_inline_part(
    application: &ApplicationMessage<'_>,
    copy: &SubscriberCopyOptions<'_>,
    now: Instant,
    out: &mut Vec<u8>,
) -> Result<(), UnsendablePacket> {
    let start = out.len();
    let frame_len = match has_full_topic_no_properties(application, copy) {
        // Here the compiler sees that there are no properties, and writes the fields without building a packet.
        true => encode_publish(application, copy, Some(application.topic), Properties::NONE, out)?.frame_len,
        false => encode_head(application, copy, now, out)?.frame_len,
    };
    if frame_len > copy.max_packet_size as usize {
        out.truncate(start);
        return Err(UnsendablePacket);
    }
    if !is_payload_shared(application) {
        out.extend_from_slice(application.payload);
    }
    Ok(())
}

/// Returns whether the subscriber's packet has the whole topic and no properties.
#[inline]
fn has_full_topic_no_properties(
    application: &ApplicationMessage<'_>,
    copy: &SubscriberCopyOptions<'_>,
) -> bool {
    copy.hidden == 0 && !has_properties(application, copy)
}

/// Returns whether the subscriber's packet has properties if its version carries them.
#[inline]
fn has_properties(application: &ApplicationMessage<'_>, copy: &SubscriberCopyOptions<'_>) -> bool {
    application.expires_at.is_some()
        || !copy.identifiers.is_empty()
        || !matches!(copy.naming, TopicAliasUse::Name)
        || forwarded(application.properties)
}

#[inline(never)]
fn encode_head(
    application: &ApplicationMessage<'_>,
    copy: &SubscriberCopyOptions<'_>,
    now: Instant,
    out: &mut Vec<u8>,
) -> Result<PublishHead, UnsendablePacket> {
    let set = application.properties;
    let (name, response_topic) = match copy.hidden {
        0 => (application.topic, set.response_topic),
        hidden => {
            let (mountpoint, name) = application.topic.as_str().split_at(hidden);
            // The subscriber could not publish to a topic elsewhere.
            let response = set.response_topic.and_then(|topic| topic.as_str().strip_prefix(mountpoint));
            (
                Topic::new(name).map_err(|_| UnsendablePacket)?,
                response.and_then(|topic| Topic::new(topic).ok()),
            )
        }
    };
    let (topic, topic_alias) = match copy.naming {
        TopicAliasUse::Name => (Some(name), None),
        TopicAliasUse::Set(alias) => (Some(name), Some(alias)),
        TopicAliasUse::Alias(alias) => (None, Some(alias)),
    };
    let properties = match has_properties(application, copy) {
        false => Properties::NONE,
        true => Properties::from(PropertySet {
            payload_format_indicator: set.payload_format_indicator,
            message_expiry_interval_secs: remaining_expiry_secs(application.expires_at, now),
            content_type: set.content_type,
            response_topic,
            correlation_data: set.correlation_data,
            user_properties: set.user_properties.clone(),
            subscription_identifiers: copy.identifiers.to_vec(),
            topic_alias,
            ..PropertySet::EMPTY
        }),
    };
    encode_publish(application, copy, topic, properties, out)
}

#[inline(always)]
fn encode_publish(
    application: &ApplicationMessage<'_>,
    copy: &SubscriberCopyOptions<'_>,
    topic: Option<Topic<'_>>,
    properties: Properties<'_>,
    out: &mut Vec<u8>,
) -> Result<PublishHead, UnsendablePacket> {
    let publish = Publish {
        dup: copy.dup,
        qos: copy.qos,
        retain: copy.retain,
        topic,
        packet_id: copy.packet_id,
        properties,
        payload: application.payload,
    };
    encode_publish_head(&publish, copy.version, out).map_err(|_| UnsendablePacket)
}
