//! The encoding of a retained message as a value in the replicated set.
//!
//! The bytes are the same on all nodes. So they have the whole lifetime of the message, which begins with the stamp of
//! its entry, and not the remaining time.

use std::time::{Duration, Instant};

use bytes::Bytes;
use rumormq_gossip::Entry;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::{
    ApplicationMessage, ForwardedProperties, SHARED_PAYLOAD_MIN, remaining_expiry_secs,
};
use rumormq_mqtt::topic::Topic;
use serde::{Deserialize, Serialize};

/// The start of an encoded retained message. The payload follows it.
#[derive(Debug, Serialize, Deserialize)]
struct RetainedHeader<'a> {
    qos: u8,
    /// Message Expiry Interval of the publish.
    lifetime_secs: Option<u32>,
    #[serde(borrow)]
    properties: Option<ForwardedProperties<'a>>,
}

/// Encodes a message.
pub fn encode_retained_message(application: &ApplicationMessage<'_>, now: Instant) -> Vec<u8> {
    let head = RetainedHeader {
        qos: application.qos as u8,
        lifetime_secs: remaining_expiry_secs(application.expires_at, now),
        properties: ForwardedProperties::of(application.properties),
    };
    // Writing to memory what serde can express does not fail.
    let mut value = postcard::to_vec(&head).expect("a head can be encoded");
    value.extend_from_slice(application.payload);
    value
}

/// The properties of a retained message, without its payload.
#[derive(Clone, Copy, Debug)]
pub struct RetainedMetadata<'a> {
    /// The topic.
    pub topic: Topic<'a>,
    /// QoS of the publish.
    pub qos: QoS,
    /// How long the message lives, beginning with its stamp.
    pub lifetime: Option<Duration>,
    /// Bytes of the payload.
    pub payload_len: usize,
    /// When it was published, in milliseconds since 1970.
    pub published_ms: u64,
}

/// Returns the properties of an entry's message, or `None` if its topic was cleared, or a peer has sent an invalid
/// message.
pub fn summary(entry: &Entry) -> Option<RetainedMetadata<'_>> {
    let (head, payload) = split(entry)?;
    Some(RetainedMetadata {
        topic: topic(entry)?,
        qos: qos(head.qos)?,
        lifetime: head.lifetime_secs.map(|secs| Duration::from_secs(secs.into())),
        payload_len: payload.len(),
        published_ms: entry.stamp().ms(),
    })
}

/// Calls `deliver` with the message. A large payload is not copied: it shares the bytes of the entry. Returns `None` if
/// the entry is not a valid message, or some subscribers could not accept it.
pub fn with_decoded_retained<R>(
    entry: &Entry,
    expires_at: Option<Instant>,
    deliver: impl FnOnce(&ApplicationMessage<'_>) -> R,
) -> Option<R> {
    let (head, payload) = split(entry)?;
    let properties = ForwardedProperties::read(head.properties).ok()?;
    let shared = (payload.len() >= SHARED_PAYLOAD_MIN).then(|| {
        let value = Bytes::from_owner(EntryBytes(entry.clone()));
        value.slice(value.len() - payload.len()..)
    });
    let application = ApplicationMessage {
        topic: topic(entry)?,
        payload: shared.as_deref().unwrap_or(payload),
        backing: shared.as_ref(),
        qos: qos(head.qos)?,
        retain: true,
        properties: &properties,
        expires_at,
    };
    // Do not deliver a topic with discouraged characters, which the first release accepted. The message stays in the
    // replicated set, and can be cleared.
    application.discouraged_character().is_none().then(|| deliver(&application))
}

/// Keeps the bytes of an entry while a payload in them is needed.
struct EntryBytes(Entry);

impl AsRef<[u8]> for EntryBytes {
    fn as_ref(&self) -> &[u8] {
        self.0.value().unwrap_or_default()
    }
}

/// Returns the topic of an entry, even if it was cleared.
pub fn topic(entry: &Entry) -> Option<Topic<'_>> {
    Topic::new(std::str::from_utf8(entry.key()).ok()?).ok()
}

/// Returns the payload of an entry's message. It is empty if there is none.
pub fn payload(entry: Option<&Entry>) -> &[u8] {
    entry.and_then(split).map_or(&[], |(_, payload)| payload)
}

fn split(entry: &Entry) -> Option<(RetainedHeader<'_>, &[u8])> {
    postcard::take_from_bytes(entry.value()?).ok()
}

fn qos(byte: u8) -> Option<QoS> {
    [QoS::AtMostOnce, QoS::AtLeastOnce, QoS::ExactlyOnce].into_iter().find(|qos| *qos as u8 == byte)
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::option;
    use proptest::prelude::*;
    use rumormq_gossip::Stamp;
    use rumormq_mqtt::codec::packet::PropertySet;

    use super::*;

    proptest! {
        #[test]
        fn a_message_is_read_as_it_was_written(
            name in "[a-z/]{1,20}", len in prop_oneof![1..50usize, 2000..2100usize], byte in any::<u8>(),
            number in 0..3u8, lifetime in option::of(0..100_000u32), content_type in option::of("[a-z]{0,9}"),
            user in vec(("[a-z]{0,5}", "[a-z]{0,5}"), 0..3),
        ) {
            let now = Instant::now();
            let payload = vec![byte; len];
            let set = PropertySet {
                content_type: content_type.as_deref(),
                user_properties: user.iter().map(|(k, v)| (k.as_str(), v.as_str())).collect(),
                ..PropertySet::EMPTY
            };
            let lifetime = lifetime.map(|secs| Duration::from_secs(secs.into()));
            let application = ApplicationMessage {
                topic: Topic::new(&name).unwrap(),
                payload: &payload,
                backing: None,
                qos: qos(number).unwrap(),
                retain: true,
                properties: &set,
                expires_at: lifetime.map(|lifetime| now + lifetime),
            };
            let entry = Entry::new(name.as_bytes(), Some(&encode_retained_message(&application, now)), Stamp(1));
            let summary = summary(&entry).unwrap();
            prop_assert_eq!((summary.topic, summary.qos), (application.topic, application.qos));
            prop_assert_eq!((summary.lifetime, summary.payload_len), (lifetime, len));
            with_decoded_retained(&entry, application.expires_at, |read| {
                assert_eq!((read.topic, read.payload, read.qos, read.retain), (application.topic, &payload[..], application.qos, true));
                assert_eq!((read.properties, read.expires_at), (&set, application.expires_at));
                assert_eq!(read.backing.is_some(), len >= SHARED_PAYLOAD_MIN, "large ones are shared");
            }).unwrap();
        }

        #[test]
        fn arbitrary_entries_cause_no_panic(key in vec(any::<u8>(), 0..9), value in vec(any::<u8>(), 0..40)) {
            let entry = Entry::new(&key, Some(&value), Stamp(1));
            let _ = summary(&entry);
            let _ = with_decoded_retained(&entry, None, |_| ());
        }
    }
}
