//! The filters of a setting that may change while messages are matched against it.

use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::RwLock;

use super::{Topic, TopicFilter};

/// A short list of filters. While it is empty, a match costs one load. No other lock is taken under its own.
#[doc(hidden)]
#[derive(Debug, Default)]
pub struct LiveFilterList {
    has_any: AtomicBool,
    filters: RwLock<Vec<TopicFilter>>,
}

impl LiveFilterList {
    /// Replaces the filters.
    pub fn replace(&self, filters: &[TopicFilter]) {
        let mut own = self.filters.write();
        *own = filters.to_vec();
        self.has_any.store(!filters.is_empty(), Ordering::Relaxed);
    }

    /// Returns whether there is no filter.
    #[inline]
    pub fn is_empty(&self) -> bool {
        !self.has_any.load(Ordering::Relaxed)
    }

    /// Returns whether one of the filters matches a topic name.
    #[inline]
    pub fn matches(&self, topic: &str) -> bool {
        !self.is_empty() && self.has_match(topic)
    }

    fn has_match(&self, topic: &str) -> bool {
        Topic::new(topic).is_ok_and(|topic| self.filters.read().iter().any(|filter| filter.matches(topic)))
    }
}
