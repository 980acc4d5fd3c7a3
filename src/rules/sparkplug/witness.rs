//! Finds the birth of data that has crossed the link of an edge without a mark.
//!
//! Births have QoS 0. Any may have been lost between two connections, and one may overtake data that has waited.

use std::collections::HashMap;
use std::hash::BuildHasher;

use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::ApplicationMessage;

use super::{birth_certificate_topic_for, birth_id, is_data_without_birth_id};

/// The most senders of one connection. The data of further ones gets no names.
const TRACKED_SPARKPLUG_SENDERS_MAX: usize = 10_000;

/// The births that one connection has carried.
#[derive(Default)]
pub struct SparkplugBirthTracker {
    /// By a hash of the topic of the certificate, which may be long.
    births: HashMap<u64, SeenBirth>,
}

struct SeenBirth {
    id: String,
    qos: QoS,
    published_ms: Option<u64>,
}

impl SparkplugBirthTracker {
    /// Handles a message of the connection. Returns the mark that it lacks. `published_ms` gives its time at its source.
    pub fn handle(
        &mut self,
        message: &ApplicationMessage<'_>,
        published_ms: impl Fn() -> Option<u64>,
    ) -> Option<&str> {
        let ApplicationMessage { topic, qos, payload, properties, .. } = *message;
        let (certificate, is_birth) = birth_certificate_topic_for(topic.as_str())?;
        let (key, published_ms) = (self.births.hasher().hash_one(certificate), published_ms());
        if is_birth && (self.births.len() < TRACKED_SPARKPLUG_SENDERS_MAX || self.births.contains_key(&key)) {
            self.births.insert(key, SeenBirth { id: birth_id(payload), qos, published_ms });
        }
        let is_earlier = |birth: &&SeenBirth| {
            birth.qos == qos || birth.published_ms.zip(published_ms).is_some_and(|(birth, data)| birth < data)
        };
        is_data_without_birth_id(topic.as_str(), &properties.user_properties)
            .then(|| self.births.get(&key).filter(is_earlier).map_or("", |birth| &birth.id))
    }
}

#[cfg(test)]
mod tests {
    use rumormq_mqtt::topic::Topic;

    use super::*;

    #[test]
    fn data_gets_only_a_birth_that_came_before_it() {
        let (mut witness, id) = (SparkplugBirthTracker::default(), birth_id(b"x"));
        for (kind, qos, published_ms, mark) in [
            ("NDATA", QoS::AtMostOnce, Some(1), Some("")),
            ("NBIRTH", QoS::AtMostOnce, Some(5), None),
            ("NDATA", QoS::AtMostOnce, None, Some(&*id)),
            ("NDATA", QoS::AtLeastOnce, Some(4), Some("")),
            ("NDATA", QoS::AtLeastOnce, None, Some("")),
            ("NDATA", QoS::AtLeastOnce, Some(6), Some(&*id)),
        ] {
            let topic = format!("spBv1.0/g/{kind}/n");
            let message = ApplicationMessage::plain(Topic::new(&topic).unwrap(), b"x", qos);
            assert_eq!(witness.handle(&message, || published_ms), mark, "{kind} {qos:?} {published_ms:?}");
        }
    }
}
