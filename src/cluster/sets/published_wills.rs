//! Tells a node that a keeper has published the wills of its clients.
//!
//! The keeper's own notice ends with its replica, which may be dropped before the two meet. So the fact is also a
//! tombstone in the set of claims, which every node passes on. Its key is no client identifier, because it begins with
//! U+0000.

use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, Stamp};
use rumormq_machine::clock;
use rumormq_wire::gossip::SESSION_CLAIMS_SET;

use super::ReplicatedSets;

impl ReplicatedSets {
    /// Records for all nodes that a keeper has published the wills of the node `of` that have no persistent session.
    /// This covers connections with claims up to `claim`, and will delays up to `delay`.
    pub fn note_wills_published(&self, of: &IncarnationId, claim: Stamp, delay: Duration, now: Instant) {
        let claim = self.wills_published(of).map_or(claim, |(former, _)| former.max(claim));
        let remark = postcard::to_vec(&(claim, delay)).expect("numbers can be encoded");
        self.with_replication(now, |it| {
            it.node.clear_saying(SESSION_CLAIMS_SET, key(of).as_bytes(), &remark, clock::cluster_ms(), now)
        });
    }

    /// Returns up to which claim and which will delay a keeper has published the wills of the node `of`.
    pub(crate) fn wills_published(&self, of: &IncarnationId) -> Option<(Stamp, Duration)> {
        postcard::from_bytes(self.node().latest(SESSION_CLAIMS_SET, key(of).as_bytes())?.entry.remark()).ok()
    }
}

fn key(of: &IncarnationId) -> String {
    format!("\0wills/{of}")
}
