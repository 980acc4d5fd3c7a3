//! The retained messages that a client still has to get.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Range;
use std::sync::Arc;

use rumormq_gossip::Stamp;
use rumormq_machine::sparse::BoxOnWrite;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::topic::TopicFilter;
use rumormq_router::RetainedSlot;

/// The retained messages that a client still has to get. If it subscribes to a filter again before its messages are
/// sent, they are sent once.
#[derive(Debug, Default)]
pub struct PendingRetainedDeliveries {
    /// The filters whose retained messages are still to be sent. There are never more than the client has
    /// subscriptions.
    pub waiting: BTreeSet<TopicFilter>,
    /// The filter whose messages are being sent.
    pub current: Option<Box<(TopicFilter, RetainedCursor)>>,
    /// Changes of retained messages that the client may have missed. They are sent when the client can take more.
    pub corrections: BoxOnWrite<OwedCorrections>,
}

/// By topic, the latest change of its retained message that a client may have missed and has still to get.
pub type OwedCorrections = BTreeMap<Arc<[u8]>, Arc<RetainedCorrection>>;

/// A topic's current retained message, or its removal, to send to subscribers whose last message may be another one,
/// for example after a partition.
#[derive(Debug)]
pub struct RetainedCorrection {
    pub topic: Arc<[u8]>,
    /// The stamp of the message, or of its removal.
    pub stamp: Stamp,
    /// The QoS of the message; `None` for a removal.
    pub qos: Option<QoS>,
    /// Selects the subscriptions that get this correction: those whose
    /// [`corrected_after`](rumormq_router::MatchOptions::corrected_after) is in this range.
    pub subscribed: Range<u64>,
    /// Whether the original publish never reaches this node, so that subscribers get the message only through this
    /// correction.
    pub is_only_copy: bool,
}

impl PendingRetainedDeliveries {
    /// Removes a filter whose subscription has ended.
    pub fn forget(&mut self, filter: &TopicFilter) {
        self.waiting.remove(filter);
        if self.current.as_ref().is_some_and(|current| current.0 == *filter) {
            self.current = None;
        }
    }

    /// Returns the filters whose retained messages are not all sent yet.
    pub fn filters(&self) -> Vec<TopicFilter> {
        let current = self.current.as_ref().map(|current| current.0.clone());
        self.waiting.iter().cloned().chain(current).collect()
    }

    /// Returns whether no retained message is left to send to the client.
    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty() && self.current.is_none() && self.corrections.is_empty()
    }
}

/// A running search for the retained messages that a filter matches. It holds only their slots in the trie, so that it
/// does not keep the messages in memory.
#[derive(Debug)]
pub struct RetainedCursor {
    /// The count of retained publishes when the search began. Later ones are skipped, because the subscriber got them
    /// live.
    pub(crate) live: u64,
    /// Messages that were found and not sent yet. Their number is limited.
    pub(crate) found: VecDeque<RetainedSlot>,
    pub(crate) rest: rumormq_router::RetainedTreeSearch,
}

impl RetainedCursor {
    /// Returns whether all messages have been found and taken.
    pub fn is_over(&self) -> bool {
        self.found.is_empty() && self.rest.is_over()
    }
}
