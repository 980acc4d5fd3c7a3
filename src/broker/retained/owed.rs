//! The retained messages that a client still has to get.

use std::collections::BTreeSet;

use super::RetainedSearch;
use crate::topic::TopicFilter;

/// The retained messages that a client still has to get. If it subscribes to a filter again before its messages are
/// sent, they are sent once.
#[derive(Debug, Default)]
pub struct OwedRetained {
    /// There are never more filters than the client has subscriptions.
    pub waiting: BTreeSet<TopicFilter>,
    /// The filter whose messages are being sent.
    pub current: Option<Box<(TopicFilter, RetainedSearch)>>,
}

impl OwedRetained {
    /// Removes a filter whose subscription has ended.
    pub fn forget(&mut self, filter: &TopicFilter) {
        self.waiting.remove(filter);
        if self.current.as_ref().is_some_and(|current| current.0 == *filter) {
            self.current = None;
        }
    }

    /// Returns all filters.
    pub fn filters(&self) -> Vec<TopicFilter> {
        let current = self.current.as_ref().map(|current| current.0.clone());
        self.waiting.iter().cloned().chain(current).collect()
    }

    /// Returns whether the client has got all of them.
    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty() && self.current.is_none()
    }
}
