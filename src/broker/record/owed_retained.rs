//! The retained messages that a client still has to get.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;
use std::sync::Arc;

use rumormq_gossip::Stamp;

use crate::codec::packet::QoS;
use crate::router::{self, RetainedSlot};
use crate::sparse::{Empty, Sparse};
use crate::topic::TopicFilter;

/// The retained messages that a client still has to get. If it subscribes to a filter again before its messages are
/// sent, they are sent once.
#[derive(Debug, Default)]
pub struct OwedRetained {
    /// There are never more filters than the client has subscriptions.
    pub waiting: BTreeSet<TopicFilter>,
    /// The filter whose messages are being sent.
    pub current: Option<Box<(TopicFilter, RetainedSearch)>>,
    /// The corrections that wait until the client has room.
    pub corrections: Sparse<OwedCorrections>,
}

/// The last correction of each topic.
pub type OwedCorrections = BTreeMap<Arc<[u8]>, Arc<Correction>>;

impl Empty for OwedCorrections {
    const EMPTY: &'static OwedCorrections = &BTreeMap::new();
}

/// A retained message, or its removal, for subscribers that may have got another message last.
#[derive(Debug)]
pub struct Correction {
    pub topic: Arc<[u8]>,
    /// The stamp of the message, or of its removal.
    pub stamp: Stamp,
    /// The QoS of the message; `None` for a removal.
    pub qos: Option<QoS>,
    /// The values of [`corrected_after`](crate::router::MatchOptions::corrected_after) for which it is meant.
    pub subscribed: Range<u64>,
    /// Whether the publish itself has not come to this node, and will not.
    pub is_only_copy: bool,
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
        self.waiting.is_empty() && self.current.is_none() && self.corrections.is_empty()
    }
}

/// A running search for the messages that a filter matches. It holds only their places, so that it does not keep the
/// messages in memory.
#[derive(Debug)]
pub struct RetainedSearch {
    /// Number of live changes before the search began. The subscriber of this search got later ones as live messages.
    pub(crate) live: u64,
    /// Messages that were found and not sent yet. Their number is limited.
    pub(crate) found: VecDeque<RetainedSlot>,
    pub(crate) rest: router::Search,
}

impl RetainedSearch {
    /// Returns whether all messages have been found and taken.
    pub fn is_over(&self) -> bool {
        self.found.is_empty() && self.rest.is_over()
    }
}
