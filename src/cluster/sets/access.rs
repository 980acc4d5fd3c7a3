//! Decisions of operators about clients while the nodes run, in the replicated set. The node that is asked writes
//! it, and all nodes show it to their broker.
//!
//! A decision is taken back by writing another value, not by clearing the key: a node that was away for long, and
//! returns with the former value, then still finds a later one.

use std::time::{Duration, Instant};

use rumormq_gossip::{ReplicaId, Stamp};
use serde::{Deserialize, Serialize};

use super::Sets;
use super::interest::ACCESS;
use crate::machine::clock;

/// Longest time that an operator waits for a decision to reach other nodes.
const SPREAD_MAX: Duration = Duration::from_secs(3);

/// The decisions that a node has written up to some moment.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AccessWatermark {
    origin: ReplicaId,
    sequence: u64,
}

impl Sets {
    /// Waits until every live node that can be reached has the decisions that this node has written so far, or has not
    /// confirmed them in time. Returns their watermark.
    pub async fn spread_access(&self) -> AccessWatermark {
        let watermark = AccessWatermark { origin: self.context.me(), sequence: self.last_change(ACCESS) };
        // The watermark shows which nodes were too late.
        let _ = tokio::time::timeout(SPREAD_MAX, self.settle_own(ACCESS)).await;
        watermark
    }

    /// Sets the value of a key on all nodes. The value is shown to the broker before this returns.
    pub fn write_access(&self, key: &[u8], value: &[u8], now: Instant) {
        self.with_replication(now, |replication| {
            replication.node.write(ACCESS, key, value, clock::cluster_ms(), now);
            self.show_latest_access(&replication.node, key);
        });
    }

    /// Shows the broker the value that a key has after a write of this node.
    pub(super) fn show_latest_access(&self, node: &rumormq_gossip::Node, key: &[u8]) {
        node.latest(ACCESS, key).inspect(|latest| self.context.host.show_access(&latest.entry));
    }

    /// Restores the values that the node had before it was restarted, and shows them. If a peer has a later value for a
    /// key, that one wins. Call this before the node talks to any other.
    pub fn restore_access<'a>(
        &self,
        entries: impl Iterator<Item = (&'a [u8], &'a [u8], Stamp)>,
        now: Instant,
    ) {
        self.with_replication(now, |replication| {
            for (key, value, stamp) in entries {
                if replication.node.restore(ACCESS, key, Some(value), stamp, now).is_some()
                    && let Some(latest) = replication.node.latest(ACCESS, key)
                {
                    self.context.host.show_access(&latest.entry);
                }
            }
        });
    }

    /// Removes values whose time is over. Only the node that has a value in its part of the set removes it. The others
    /// hear of that.
    pub fn expire_access<'a>(&self, ended: impl Iterator<Item = (&'a [u8], Stamp)>, now: Instant) {
        self.with_replication(now, |replication| {
            for (key, stamp) in ended {
                if replication.node.expire(ACCESS, key, stamp, now).is_some() {
                    self.context.host.hide_access(key);
                }
            }
        });
    }

    /// Returns whether the broker has been shown all decisions up to a watermark.
    pub fn has_access_up_to(&self, watermark: &AccessWatermark) -> bool {
        let applied = self.node().applied(ACCESS, &watermark.origin);
        applied.map_or(0, |head| head.seq) >= watermark.sequence
    }

    /// Returns the value of a key with its stamp. The value of a withdrawal is empty.
    pub fn access_entry(&self, key: &[u8]) -> Option<(Vec<u8>, Stamp)> {
        let latest = self.node().latest(ACCESS, key)?;
        Some((latest.entry.value()?.to_vec(), latest.entry.stamp()))
    }

    /// Like [`Sets::write_access`], with the lowest stamp that replaces the known value. Any write with a real time beats it.
    pub fn write_access_weakly(&self, key: &[u8], value: &[u8], now: Instant) {
        self.with_replication(now, |replication| {
            if replication.node.write_next(ACCESS, key, value, now).is_none() {
                // Of two nodes that write a new key at once, the one that withdraws it wins.
                replication.node.restore(
                    ACCESS,
                    key,
                    Some(value),
                    Stamp(1 + u64::from(value.is_empty())),
                    now,
                );
            }
            self.show_latest_access(&replication.node, key);
        });
    }
}
