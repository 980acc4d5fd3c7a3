//! On an edge, a message for the hub names its publisher and its time, because it may reach the hub days later.
//! Data of Sparkplug also names its birth.

use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::RwLock;

use crate::codec::packet::PropertySet;
use crate::rules::{EDGE_CLIENT, EDGE_TIME};
use crate::sparkplug::{BIRTH_MARK, Birth};
use crate::topic::{Topic, TopicFilter};

/// The topics that go to the hub.
#[derive(Default)]
pub struct Claims {
    filters: RwLock<Vec<TopicFilter>>,
    is_on: AtomicBool,
}

impl Claims {
    /// Has the messages of these topics carry claims from now on.
    pub fn replace(&self, filters: Vec<TopicFilter>) {
        self.is_on.store(true, Ordering::Relaxed);
        *self.filters.write() = filters;
    }

    /// Returns whether the node is an edge.
    #[inline]
    pub(super) fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Relaxed)
    }

    pub(super) fn concern(&self, topic: Topic<'_>) -> bool {
        self.is_on() && self.filters.read().iter().any(|filter| filter.matches(topic))
    }
}

/// Returns the properties with these claims, in place of any that the publisher has made itself.
#[cold]
pub(super) fn with_claims<'a>(
    set: &PropertySet<'a>,
    client: &'a str,
    time: &'a str,
    birth: Option<&'a Birth>,
) -> Box<PropertySet<'a>> {
    let mut set = Box::new(set.clone());
    set.user_properties.retain(|(name, _)| ![EDGE_CLIENT, EDGE_TIME].contains(name));
    set.user_properties.extend([(EDGE_CLIENT, client), (EDGE_TIME, time)]);
    set.user_properties.extend(birth.map(|birth| (BIRTH_MARK, &*birth.id)));
    set
}
