use std::sync::atomic::{AtomicU64, Ordering};

use super::sizes::Sizes;
use crate::seal::Rejections;

/// The counters of the membership, for metrics. They only grow.
#[derive(Debug, Default)]
pub struct GossipCounters {
    rejected: Rejections,
    incoming: Sizes,
    outgoing: Sizes,
    members_refused: AtomicU64,
    restarts: AtomicU64,
}

impl GossipCounters {
    /// Returns the refused datagrams and messages, by reason.
    pub fn rejected(&self) -> &Rejections {
        &self.rejected
    }

    /// Returns the sizes of received datagrams, refused ones included.
    pub fn incoming(&self) -> &Sizes {
        &self.incoming
    }

    /// Returns the sizes of sent datagrams.
    pub fn outgoing(&self) -> &Sizes {
        &self.outgoing
    }

    /// Returns how often a member was mentioned that is not admitted, because the cluster is full or the member's name
    /// is invalid.
    pub fn members_refused(&self) -> u64 {
        self.members_refused.load(Ordering::Relaxed)
    }

    /// Returns how often chitchat failed on received data and was restarted.
    pub fn restarts(&self) -> u64 {
        self.restarts.load(Ordering::Relaxed)
    }

    pub(super) fn received(&self, len: usize) {
        self.incoming.count_one(len);
    }

    pub(super) fn sent(&self, len: usize) {
        self.outgoing.count_one(len);
    }

    pub(super) fn refused(&self, members: u64) {
        self.members_refused.fetch_add(members, Ordering::Relaxed);
    }

    pub(super) fn restarted(&self) {
        self.restarts.fetch_add(1, Ordering::Relaxed);
    }
}
