//! The receipts of keepers. A keeper that takes over a replica writes a *receipt* to the replicated set. The receipt stays
//! after the keeper has dropped the replica.

use std::collections::BTreeMap;
use std::time::Instant;

use rumormq_custody::{IncarnationEnd, IncarnationEvidence, ReplicationEndReason};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use rumormq_wire::gossip::ACCESS_CONTROL_SET;

use super::ReplicatedSets;

/// The prefix of the key under which keepers record that they have taken over a node's replicas. The node's name
/// follows.
pub const TAKEOVER_RECORD_KEY_PREFIX: &str = "taken/";
/// The most incarnations of one node for which a keeper's takeover stays on record.
const TAKEOVER_RECORDS_PER_NODE_MAX: usize = 3;

/// For each incarnation that a keeper has taken over: the number and the fate of its last replica, and how it ended.
type Receipts = BTreeMap<Incarnation, (Option<(u64, ReplicationEndReason)>, IncarnationEnd)>;

impl ReplicatedSets {
    /// Returns the receipts for the replicas of a node.
    pub(in crate::cluster) fn takeover_records(&self, of: &NodeName) -> Receipts {
        let stored =
            self.node().winner(ACCESS_CONTROL_SET, format!("{TAKEOVER_RECORD_KEY_PREFIX}{of}").as_bytes());
        stored.and_then(|it| postcard::from_bytes(it.entry.value()?).ok()).unwrap_or_default()
    }

    /// Tells all nodes that this node has taken over the replica of the incarnation `of`.
    pub(in crate::cluster) fn write_takeover_record(
        &self,
        of: &IncarnationId,
        evidence: &IncarnationEvidence,
        now: Instant,
    ) {
        let mut receipts = self.takeover_records(&of.name);
        receipts.insert(of.incarnation, (evidence.replica, evidence.end));
        while receipts.len() > TAKEOVER_RECORDS_PER_NODE_MAX {
            receipts.pop_first();
        }
        let value = postcard::to_vec(&receipts).expect("receipts are plain data");
        self.write_access(format!("{TAKEOVER_RECORD_KEY_PREFIX}{}", of.name).as_bytes(), &value, now);
    }
}
