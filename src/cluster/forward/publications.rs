//! Gives each publish an ID that is unique in the cluster.

use std::sync::atomic::{AtomicU64, Ordering};

use rumormq_gossip::IncarnationId;

use super::streams::ForwardStreams;
use crate::cluster::host::RetainedWrite;
use crate::cluster::wire::forward::PublishNumberAndStamp;
use crate::cluster::wire::origin_id_of;
use crate::message::PublishId;

/// The numbers of this node's publishes.
#[derive(Debug)]
pub(super) struct PublishNumbering {
    next: AtomicU64,
    /// The number of this incarnation, see [`origin_id_of`].
    origin: AtomicU64,
}

impl PublishNumbering {
    /// Begins with the first publish of `me`.
    pub fn new(me: &IncarnationId) -> PublishNumbering {
        PublishNumbering { next: AtomicU64::new(0), origin: AtomicU64::new(origin_id_of(me)) }
    }
}

impl ForwardStreams {
    /// Numbers the next publish of this node.
    pub fn next_publication(&self, retained: Option<RetainedWrite>) -> PublishNumberAndStamp {
        let number = self.publications.next.fetch_add(1, Ordering::Relaxed);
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

    /// Returns how many publishes have been numbered.
    pub(crate) fn publish_count(&self) -> u64 {
        self.publications.next.load(Ordering::Acquire)
    }

    /// Makes `me`, this node's new incarnation, the origin in the IDs of further publishes.
    pub(crate) fn begin_incarnation(&self, me: &IncarnationId) {
        self.publications.origin.store(origin_id_of(me), Ordering::Relaxed);
    }
}
