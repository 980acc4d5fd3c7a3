//! Knows which keys of the replicated tables are withdrawn, and when keys expire. This module is pure.

use std::collections::{HashMap, HashSet};
use std::time::{Duration, Instant};

use rumormq_gossip::Stamp;

use super::catalog::{ClusterTableRow, ClusterTableSpec, TOMBSTONE_MONTH_TTL_MS, TombstoneRetention};

/// The most tombstones of deleted keys that are kept without expiry. Beyond this number, the oldest are forgotten.
const PERMANENT_TOMBSTONES_MAX: usize = 1_000_000;
/// The time between two searches for expired entries.
const EXPIRED_TABLE_ENTRY_SWEEP_EVERY: Duration = Duration::from_secs(1);
/// The time until the removal of an expired entry is tried again. Only its writer removes it, and may be down.
const EXPIRED_ENTRY_REMOVAL_RETRY_MS: u64 = 60_000;

#[derive(Debug, Default)]
pub(super) struct ClusterTableKeyLifetimes {
    /// The stamp of each entry that expires, and when it does, in milliseconds since 1970.
    expiring: HashMap<Box<str>, (Stamp, u64)>,
    /// The deleted keys whose tombstones never expire, each with the stamp of its deletion.
    withdrawals: HashMap<Box<str>, Stamp>,
    /// The keys that have a value and belong to a table that is backed up.
    backed_up: HashSet<Box<str>>,
    tidied: Option<Instant>,
}

impl ClusterTableKeyLifetimes {
    pub fn insert(
        &mut self,
        table: &ClusterTableSpec,
        ClusterTableRow { key, value, stamp, .. }: ClusterTableRow<'_>,
        mut expires_ms: Option<u64>,
    ) {
        match (value, table.withdrawal) {
            ([], TombstoneRetention::Forever) => _ = self.withdrawals.insert(key.into(), stamp),
            ([], TombstoneRetention::Month) => {
                expires_ms = Some(stamp.ms().saturating_add(TOMBSTONE_MONTH_TTL_MS))
            }
            _ => self.backed_up.extend(table.backup.map(|_| key.into())),
        }
        self.expiring.extend(expires_ms.map(|at| (key.into(), (stamp, at))));
    }

    pub fn remove(&mut self, key: &str) {
        self.expiring.remove(key);
        self.withdrawals.remove(key);
        self.backed_up.remove(key);
    }

    /// Returns the keys that a backup may have, with or without a value.
    pub fn exportable_keys(&self) -> impl Iterator<Item = &str> {
        self.backed_up.iter().chain(self.withdrawals.keys()).map(|key| &**key)
    }

    /// Returns the expired entries, or `None` if the last search was a moment ago.
    pub fn poll_expired(&mut self, now: Instant, now_ms: u64) -> Option<Vec<(String, Stamp)>> {
        if self.tidied.is_some_and(|at| now < at + EXPIRED_TABLE_ENTRY_SWEEP_EVERY) {
            return None;
        }
        self.tidied = Some(now);
        self.limit_permanent_tombstones(PERMANENT_TOMBSTONES_MAX);
        let expired =
            self.expiring.iter_mut().filter(|(_, (_, at))| *at <= now_ms).map(|(key, (stamp, at))| {
                *at = now_ms + EXPIRED_ENTRY_REMOVAL_RETRY_MS;
                (key.to_string(), *stamp)
            });
        Some(expired.collect())
    }

    fn limit_permanent_tombstones(&mut self, max: usize) {
        let surplus @ 1.. = self.withdrawals.len().saturating_sub(max) else { return };
        let last = *Vec::from_iter(self.withdrawals.values().copied()).select_nth_unstable(surplus - 1).1;
        let oldest = self.withdrawals.extract_if(|_, stamp| *stamp <= last);
        self.expiring.extend(oldest.map(|(key, stamp)| (key, (stamp, 0))));
        debug_assert!(self.withdrawals.len() <= max, "too many withdrawals are left");
        tracing::warn!(
            until_ms = last.ms(),
            "the cluster forgets its oldest withdrawals of rights: remove the backups and the disks of stopped nodes from before that time"
        );
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with(entries: &[(&str, &str, Option<u64>)]) -> ClusterTableKeyLifetimes {
        let mut lifetimes = ClusterTableKeyLifetimes::default();
        for ((key, value, expires_ms), at_ms) in entries.iter().zip(1..) {
            let (table, name) = ClusterTableSpec::of(key).unwrap();
            lifetimes.insert(
                table,
                ClusterTableRow { key, name, value: value.as_bytes(), stamp: Stamp::at_ms(at_ms) },
                *expires_ms,
            );
        }
        lifetimes
    }

    fn expired(lifetimes: &mut ClusterTableKeyLifetimes, now_ms: u64) -> Vec<String> {
        let expired = lifetimes.poll_expired(Instant::now() + Duration::from_millis(now_ms), now_ms);
        expired.unwrap().into_iter().map(|(key, _)| key).collect()
    }

    #[test]
    fn entries_expire_and_withdrawn_rights_do_not() {
        let all = &mut with(&[
            ("queue/q", "", None),
            ("ban/client/a", "{}", Some(5000)),
            ("rights/roles/ann", "", None),
        ]);
        assert_eq!(expired(all, 4000), [""; 0]);
        assert_eq!(expired(all, 5000), ["ban/client/a"]);
        assert_eq!(expired(all, 6000), [""; 0], "another node may remove it first");
        assert_eq!(expired(all, 5000 + EXPIRED_ENTRY_REMOVAL_RETRY_MS), ["ban/client/a"]);
        all.remove("ban/client/a");
        assert_eq!(expired(all, TOMBSTONE_MONTH_TTL_MS), [""; 0]);
        assert_eq!(expired(all, 1200 * TOMBSTONE_MONTH_TTL_MS), ["queue/q"]);
    }

    #[test]
    fn beyond_the_limit_the_oldest_withdrawal_goes() {
        let all = &mut with(&[("user/a", "", None), ("user/b", "", None), ("user/c", "", None)]);
        all.limit_permanent_tombstones(2);
        assert_eq!(expired(all, 10), ["user/a"]);
    }
}
