//! An edge node adds the publisher and the time to each message for the hub, as user properties, because the message
//! may arrive days later. Sparkplug data also gets the identifier of its birth message.

use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::RwLock;
use rumormq_mqtt::codec::packet::PropertySet;
use rumormq_mqtt::topic::{Topic, TopicFilter};
use rumormq_rules::sparkplug::{BIRTH_ID_USER_PROPERTY, SparkplugBirth};
use rumormq_rules::{EDGE_CLIENT_USER_PROPERTY, EDGE_TIME_USER_PROPERTY};

/// The filters of the topics that this edge node sends to its hub. Their messages are marked with publisher and time.
#[derive(Default)]
pub struct HubBoundTopics {
    filters: RwLock<Vec<TopicFilter>>,
    is_on: AtomicBool,
}

impl HubBoundTopics {
    /// Sets the filters whose messages are marked with their publisher and time from now on.
    pub fn replace(&self, filters: Vec<TopicFilter>) {
        self.is_on.store(true, Ordering::Relaxed);
        *self.filters.write() = filters;
    }

    /// Returns whether the node is an edge.
    #[inline]
    pub(super) fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Relaxed)
    }

    pub(super) fn include_topic(&self, topic: Topic<'_>) -> bool {
        self.is_on() && self.filters.read().iter().any(|filter| filter.matches(topic))
    }
}

/// Returns `set` with user properties for the publisher, the time and the Sparkplug birth. A publisher or time that the
/// client has set itself is replaced.
#[cold]
pub(super) fn with_edge_properties<'a>(
    set: &PropertySet<'a>,
    client: &'a str,
    time: &'a str,
    birth: Option<&'a SparkplugBirth>,
) -> Box<PropertySet<'a>> {
    let mut set = Box::new(set.clone());
    set.user_properties
        .retain(|(name, _)| ![EDGE_CLIENT_USER_PROPERTY, EDGE_TIME_USER_PROPERTY].contains(name));
    set.user_properties.extend([(EDGE_CLIENT_USER_PROPERTY, client), (EDGE_TIME_USER_PROPERTY, time)]);
    set.user_properties.extend(birth.map(|birth| (BIRTH_ID_USER_PROPERTY, &*birth.id)));
    set
}
