//! Gives each publish an ID that is unique in the cluster, and says whether it is urgent.

use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::{Mutex, MutexGuard};
use rumormq_gossip::IncarnationId;
use rumormq_mqtt::message::{PublishId, first_urgent_number, is_urgent_number};
use rumormq_mqtt::topic::{LiveFilterList, Topic, TopicFilter};
use rumormq_wire::forward::PublishNumberAndStamp;
use rumormq_wire::origin_id_of;

use super::streams::ForwardStreams;
use crate::cluster::host::RetainedWrite;

/// The numbers of this node's publishes.
#[derive(Debug)]
pub(super) struct PublishNumbering {
    next: AtomicU64,
    /// The number of this incarnation, see [`origin_id_of`].
    origin: AtomicU64,
    urgent: LiveFilterList,
    urgent_turn: Mutex<()>,
}

/// The turn of one urgent publish, from its number until it is in all streams. So streams have urgent publishes strictly in the
/// order of their numbers, on which the sessions that take them ahead rely.
pub struct UrgentTurn<'a>(#[expect(dead_code, reason = "it is held")] MutexGuard<'a, ()>);

impl PublishNumbering {
    /// Begins with the first publish of `me`.
    pub fn new(me: &IncarnationId) -> PublishNumbering {
        PublishNumbering {
            next: AtomicU64::new(0),
            origin: AtomicU64::new(origin_id_of(me)),
            urgent: LiveFilterList::default(),
            urgent_turn: Mutex::default(),
        }
    }
}

impl ForwardStreams {
    /// Sets the filters of the topics whose publishes on this node are urgent from now on.
    pub fn replace_urgent_topics(&self, filters: &[TopicFilter]) {
        self.publications.urgent.replace(filters);
    }

    /// Returns whether any topic is urgent.
    pub fn has_urgent_topics(&self) -> bool {
        !self.publications.urgent.is_empty()
    }

    /// Waits for the turn of a publish, if its topic is urgent.
    #[inline]
    pub fn begin_if_urgent(&self, topic: Topic<'_>) -> Option<UrgentTurn<'_>> {
        self.publications
            .urgent
            .matches(topic.as_str())
            .then(|| UrgentTurn(self.publications.urgent_turn.lock()))
    }

    /// Numbers the next publish of this node. With a turn, the publish is urgent.
    pub fn next_publication(
        &self,
        retained: Option<RetainedWrite>,
        urgent: Option<&UrgentTurn<'_>>,
    ) -> PublishNumberAndStamp {
        let next = &self.publications.next;
        let number = loop {
            if urgent.is_some() {
                next.fetch_max(first_urgent_number(next.load(Ordering::Relaxed)), Ordering::Relaxed);
            }
            let number = next.fetch_add(1, Ordering::Relaxed);
            if is_urgent_number(number) == urgent.is_some() {
                break number;
            }
        };
        PublishNumberAndStamp { number, retained: retained.map(|retained| retained.stamp) }
    }

    /// Returns the cluster-wide ID of one of this node's publishes.
    pub fn publish_id(&self, publication: PublishNumberAndStamp) -> PublishId {
        PublishId { origin: self.publications.origin.load(Ordering::Relaxed), number: publication.number }
    }

    /// Returns the number that stands for this incarnation in publish IDs, see [`origin_id_of`].
    pub fn number(&self) -> u64 {
        self.publications.origin.load(Ordering::Relaxed)
    }

    /// Returns a number that is above those of all publishes so far, and not above that of any later one.
    pub(crate) fn publish_count(&self) -> u64 {
        self.publications.next.load(Ordering::Acquire)
    }

    /// Makes `me`, this node's new incarnation, the origin in the IDs of further publishes.
    pub(crate) fn begin_incarnation(&self, me: &IncarnationId) {
        self.publications.origin.store(origin_id_of(me), Ordering::Relaxed);
    }
}
