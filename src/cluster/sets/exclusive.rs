//! Claims on exclusive subscriptions. There is a register for each filter, and its value is the client that has the
//! subscription.

use std::time::Instant;

use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use rumormq_mqtt::topic::TopicFilter;
use rumormq_wire::gossip::EXCLUSIVE_CLAIMS_SET;

use super::ReplicatedSets;

impl ReplicatedSets {
    /// Claims the filter for a client of this node. Returns `false` and changes nothing if another client of a live
    /// node has it.
    pub fn claim_exclusive(&self, filter: &TopicFilter, client_id: &str, now: Instant) -> bool {
        let key = filter.as_str().as_bytes();
        self.with_replication(now, |replication| {
            let node = &mut replication.node;
            let holder = node.winner(EXCLUSIVE_CLAIMS_SET, key);
            let holder = holder.filter(|holder| node.is_visible(&holder.replica));
            match holder {
                Some(holder) if holder.entry.value() != Some(client_id.as_bytes()) => return false,
                // This node already has the claim for this client, so there is nothing to write.
                Some(holder) if holder.replica == *node.me() => {}
                _ => drop(node.write(
                    EXCLUSIVE_CLAIMS_SET,
                    key,
                    client_id.as_bytes(),
                    clock::cluster_ms(),
                    now,
                )),
            }
            true
        })
    }

    /// Restores the claim that a client had before the node was restarted, with the stamp of its session. If another
    /// client has claimed the filter since, that one keeps it. Call this before the node talks to any other.
    pub fn restore_exclusive(&self, filter: &TopicFilter, client_id: &str, stamp: Stamp, now: Instant) {
        self.with_replication(now, |replication| {
            let (key, value) = (filter.as_str().as_bytes(), client_id.as_bytes());
            replication.node.restore(EXCLUSIVE_CLAIMS_SET, key, Some(value), stamp, now);
        });
    }

    /// Takes over the claim of a client whose session has moved to this node. Returns `false` if the client has no
    /// claim.
    pub fn take_over_exclusive_claim(&self, filter: &TopicFilter, client_id: &str, now: Instant) -> bool {
        let key = filter.as_str().as_bytes();
        self.with_replication(now, |replication| {
            let node = &mut replication.node;
            let holder = node.winner(EXCLUSIVE_CLAIMS_SET, key);
            let Some(holder) = holder.filter(|holder| holder.entry.value() == Some(client_id.as_bytes()))
            else {
                return false;
            };
            if holder.replica != *node.me() {
                node.write(EXCLUSIVE_CLAIMS_SET, key, client_id.as_bytes(), clock::cluster_ms(), now);
            }
            true
        })
    }

    /// Gives up a claim of this node, unless another client has the filter by now.
    pub fn release_exclusive(&self, filter: &TopicFilter, now: Instant) {
        self.with_replication(now, |replication| {
            replication.node.retire(
                EXCLUSIVE_CLAIMS_SET,
                filter.as_str().as_bytes(),
                clock::cluster_ms(),
                now,
            );
        });
    }
}
