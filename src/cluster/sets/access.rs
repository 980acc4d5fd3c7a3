//! Operators' changes to users, bans and the like, in the replicated set `ACCESS_CONTROL_SET`. The node that is asked writes a
//! change, and all nodes pass it to their broker.
//!
//! A change is taken back by writing another value, not by clearing the key: a node that was down for long, and returns
//! with the former value, then still finds a later one.

use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, Stamp};
use rumormq_machine::clock;
use rumormq_wire::gossip::ACCESS_CONTROL_SET;
use serde::{Deserialize, Serialize};

use super::ReplicatedSets;

/// The prefix of the key of an operator's order to forget a member. The member's name follows.
pub const FORGET_ORDER_KEY_PREFIX: &str = "forget/";

/// Longest time that an operator waits for a change, such as a ban, to reach other nodes.
const ACCESS_REPLICATION_TIMEOUT: Duration = Duration::from_secs(3);

/// The stamps of withdrawals lie above those of any clock: this one is in the year 4199.
const WITHDRAWAL_STAMPS_FROM: u64 = 1 << 62;
/// A withdrawal's stamp exceeds the one that it replaces by more than the changes that other nodes can make meanwhile.
const WITHDRAWAL_STAMP_LEAD: u64 = 1 << 24;

/// A position in one node's changes to users, bans and the like. Other nodes can be checked for having reached it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct AccessWatermark {
    origin: IncarnationId,
    sequence: u64,
}

impl ReplicatedSets {
    /// Waits until every reachable live node has this node's changes to users, bans and the like, or the time is over.
    /// Returns the position of the last change.
    pub async fn spread_access(&self) -> AccessWatermark {
        let watermark =
            AccessWatermark { origin: self.context.me(), sequence: self.last_change(ACCESS_CONTROL_SET) };
        // A timeout is no error: with the watermark, the caller can find the nodes that lack the changes.
        let _ = tokio::time::timeout(
            ACCESS_REPLICATION_TIMEOUT,
            self.await_own_changes_replicated(ACCESS_CONTROL_SET),
        )
        .await;
        watermark
    }

    /// Sets the value of a key on all nodes. The value is shown to the broker before this returns.
    pub fn write_access(&self, key: &[u8], value: &[u8], now: Instant) {
        self.with_replication(now, |replication| {
            replication.node.write(ACCESS_CONTROL_SET, key, value, clock::cluster_ms(), now);
            self.pass_access_entry_to_broker(&replication.node, key);
        });
    }

    /// Like [`ReplicatedSets::write_access`], for a change that takes access away. It beats each grant that was made without knowing
    /// of it, whatever the clocks say. A grant that knows of it gets the next stamp, and wins. Of two withdrawals, the one
    /// that lasts longer wins: `until_ms` is the end of a ban that has one.
    pub fn write_withdrawal(&self, key: &[u8], value: &[u8], until_ms: Option<u64>, now: Instant) {
        self.with_replication(now, |replication| {
            let known = replication.node.latest(ACCESS_CONTROL_SET, key).map_or(0, |it| it.entry.stamp().0);
            let (half, at) =
                (WITHDRAWAL_STAMPS_FROM / 2, Stamp::at_ms(until_ms.unwrap_or_else(clock::cluster_ms)).0);
            let is_lasting = u64::from(until_ms.is_none());
            let by_time = WITHDRAWAL_STAMPS_FROM + is_lasting * half + at.min(half - 1);
            let stamp = by_time.max(known.saturating_add(WITHDRAWAL_STAMP_LEAD << is_lasting));
            replication.node.restore(ACCESS_CONTROL_SET, key, Some(value), Stamp(stamp), now);
            self.pass_access_entry_to_broker(&replication.node, key);
        });
    }

    /// Passes the latest value of a key to the broker, after this node has written the key.
    pub(super) fn pass_access_entry_to_broker(&self, node: &rumormq_gossip::Node, key: &[u8]) {
        node.latest(ACCESS_CONTROL_SET, key)
            .inspect(|latest| self.context.host.handle_access_entry(&latest.entry));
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
                if replication.node.restore(ACCESS_CONTROL_SET, key, Some(value), stamp, now).is_some()
                    && let Some(latest) = replication.node.latest(ACCESS_CONTROL_SET, key)
                {
                    self.context.host.handle_access_entry(&latest.entry);
                }
            }
        });
    }

    /// Removes values whose time is over. Only the node that has a value in its part of the set removes it. The others
    /// hear of that.
    pub fn expire_access<'a>(&self, ended: impl Iterator<Item = (&'a [u8], Stamp)>, now: Instant) {
        self.with_replication(now, |replication| {
            for (key, stamp) in ended {
                if replication.node.expire(ACCESS_CONTROL_SET, key, stamp, now).is_some() {
                    self.context.host.handle_access_removed(key);
                }
            }
        });
    }

    /// Returns whether this node has applied the changes to users, bans and the like up to a watermark.
    pub fn has_access_changes_up_to(&self, watermark: &AccessWatermark) -> bool {
        let applied = self.node().applied(ACCESS_CONTROL_SET, &watermark.origin);
        applied.map_or(0, |head| head.seq) >= watermark.sequence
    }

    /// Returns the value of a key with its timestamp. The value is empty if an operator has taken the entry back.
    pub fn access_entry(&self, key: &[u8]) -> Option<(Vec<u8>, Stamp)> {
        let latest = self.node().latest(ACCESS_CONTROL_SET, key)?;
        Some((latest.entry.value()?.to_vec(), latest.entry.stamp()))
    }

    /// Like [`ReplicatedSets::write_access`], with the lowest stamp that replaces the known value. Any write with a real time
    /// beats it.
    pub fn write_access_with_lowest_stamp(&self, key: &[u8], value: &[u8], now: Instant) {
        self.with_replication(now, |replication| {
            if replication.node.write_next(ACCESS_CONTROL_SET, key, value, now).is_none() {
                // Of two nodes that write a new key at once, the one that withdraws it wins.
                replication.node.restore(
                    ACCESS_CONTROL_SET,
                    key,
                    Some(value),
                    Stamp(1 + u64::from(value.is_empty())),
                    now,
                );
            }
            self.pass_access_entry_to_broker(&replication.node, key);
        });
    }
}
