//! Topic aliases that a client has set on its connection (3.3.2.3.4). `outbound` has those that the broker sets.

pub(crate) mod outbound;

use std::num::NonZeroU16;

use rumormq_mqtt::codec::packet::{Publish, ReasonCode};
use rumormq_mqtt::topic::Topic;

/// Topics by alias, for one direction of one connection [MQTT-3.3.2-7].
#[derive(Debug, Default)]
pub struct TopicAliases {
    topics: Vec<Option<Box<str>>>,
}

impl TopicAliases {
    /// Returns the topic of a publish, and notes the alias that it sets. `maximum` is the highest alias that the client
    /// may use. The error is the reason code with which the connection ends.
    #[inline]
    pub fn resolve<'a>(&'a mut self, publish: &Publish<'a>, maximum: u16) -> Result<Topic<'a>, ReasonCode> {
        match (publish.topic, publish.properties.topic_alias) {
            (Some(topic), None) => Ok(topic),
            _ => self.resolve_alias(publish, maximum),
        }
    }

    /// This is a function of its own so that publishes without an alias do without a call.
    #[inline(never)]
    fn resolve_alias<'a>(&'a mut self, publish: &Publish<'a>, maximum: u16) -> Result<Topic<'a>, ReasonCode> {
        match (publish.topic, publish.properties.topic_alias) {
            (_, Some(alias)) if alias.get() > maximum => Err(ReasonCode::TopicAliasInvalid), // [MQTT-3.3.2-9]
            (Some(topic), Some(alias)) => {
                self.set(alias, topic.as_str());
                Ok(topic)
            }
            // An alias that was not set is a different error (3.3.4).
            (None, Some(alias)) => {
                let topic = self.topic(alias).and_then(|topic| Topic::new(topic).ok());
                topic.ok_or(ReasonCode::ProtocolError)
            }
            (_, None) => Err(ReasonCode::ProtocolError),
        }
    }

    /// Sets `alias`, which is in range. The memory grows with the highest alias that was set.
    fn set(&mut self, alias: NonZeroU16, topic: &str) {
        let at = usize::from(alias.get()) - 1;
        if self.topics.len() <= at {
            self.topics.resize(at + 1, None);
        }
        self.topics[at] = Some(topic.into());
    }

    /// Returns the topic of `alias`, if it was set.
    pub fn topic(&self, alias: NonZeroU16) -> Option<&str> {
        self.topics.get(usize::from(alias.get()) - 1)?.as_deref()
    }
}
