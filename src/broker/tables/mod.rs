//! The tables that every node has: users, bans, operators, edges, invitations, queues and the configuration.
//!
//! For example, `rumormq users add ann` writes the key `user/ann` to a replicated set. Each node passes the key's latest value to
//! [`ClusterTables::handle_entry`], which updates the table of users. `users remove ann` writes an empty value, a *withdrawal*.
//! The withdrawal stays in the set, so the old value loses when an old disk or a backup brings it back.
//!
//! `catalog` declares each table. Unknown keys and fields belong to later releases: they are kept and have no effect.
//! This folder decides nothing about clients; `auth` does.

mod backup;
mod bans;
mod catalog;
mod edges;
mod invitations;
mod lifetimes;
mod queues;
mod revisions;
mod user_rights;
mod users;

use std::sync::Arc;
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_access::bans::{BanTarget, Bans};
use rumormq_access::team::{OperatorsAndAuditLog, TeamEntry};
use rumormq_gossip::Stamp;
use rumormq_machine::clock;
use serde::Serialize;

use crate::broker::context::BrokerContext;
pub use backup::{BackupKeyKind, UserOrBanRestoreError};
pub use bans::BansFull;
pub(super) use catalog::AccessRowKind;
use catalog::{ClusterTableRow, ClusterTableSpec};
pub use edges::{AddEdgeError, EdgeRights, UnrevokedEdge};
pub use invitations::InvitationRecord;
pub use revisions::ClusterConfigRevision;
pub use user_rights::{UserEdit, UserEditError, UserRights};
pub use users::UserRefused;

/// This node's view of the replicated tables.
pub struct ClusterTables {
    context: Arc<BrokerContext>,
    pub(super) bans: Bans,
    /// Bans whose clients may still be connected.
    new_bans: Mutex<Vec<BanTarget>>,
    users: Mutex<users::UserTable>,
    pub(super) rights: user_rights::UserRightsTable,
    revisions: revisions::ConfigRevisionTable,
    queues: queues::KnownQueues,
    edges: edges::EdgeRegister,
    invitations: invitations::InvitationRegister,
    team: OperatorsAndAuditLog,
    lifetimes: Mutex<lifetimes::ClusterTableKeyLifetimes>,
}

impl ClusterTables {
    pub(super) fn new(context: Arc<BrokerContext>) -> ClusterTables {
        let (bans, new_bans, users, rights, revisions, queues, edges, invitations, team, lifetimes) =
            Default::default();
        ClusterTables {
            context,
            bans,
            new_bans,
            users,
            rights,
            revisions,
            queues,
            edges,
            invitations,
            team,
            lifetimes,
        }
    }

    /// Applies the latest value of a key to its table. `None` means that the key has expired.
    pub(crate) fn handle_entry(&self, key: &[u8], entry: Option<(&[u8], Stamp)>) {
        let Ok(key) = str::from_utf8(key) else { return };
        let Some((table, name)) = ClusterTableSpec::of(key) else { return };
        let (value, stamp) = entry.unwrap_or_default();
        let row = ClusterTableRow { key, name, value, stamp };
        let expires_ms = (table.apply)(self, row);
        let mut lifetimes = self.lifetimes.lock();
        lifetimes.remove(key);
        if entry.is_some() {
            lifetimes.insert(table, row, expires_ms);
        }
    }

    /// Removes the entries that have expired.
    pub(crate) fn handle_tick(&self, now: Instant) {
        let Some(mut expired) = self.lifetimes.lock().poll_expired(now, clock::cluster_ms()) else { return };
        self.acknowledge_missed_invitations();
        expired.extend(self.team.surplus());
        expired.iter().for_each(|(key, _)| self.drop_ended_ban(key));
        match self.context.cluster().filter(|_| !expired.is_empty()) {
            Some(cluster) => {
                cluster.sets.expire_access(expired.iter().map(|(key, stamp)| (key.as_bytes(), *stamp)), now)
            }
            None => expired.iter().for_each(|(key, _)| self.handle_entry(key.as_bytes(), None)),
        }
    }

    /// Returns the operators and the audit log.
    pub fn team(&self) -> &OperatorsAndAuditLog {
        &self.team
    }

    /// Writes entries for operators or for the audit log on all nodes.
    pub fn write_team(&self, entries: Vec<TeamEntry>) {
        entries.iter().for_each(|(key, value)| self.write_encoded(key, value));
    }

    /// Sets the value of a key on all nodes. `None` withdraws it.
    fn write(&self, key: &str, value: Option<&impl Serialize>) {
        self.write_encoded(key, &value.map(to_json).unwrap_or_default());
    }

    /// Like [`ClusterTables::write`], for a change that takes access away. It wins against changes that did not know of it.
    fn write_withdrawal(&self, key: &str, value: Option<&impl Serialize>) {
        self.write_withdrawal_until(key, value, None);
    }

    fn write_withdrawal_until(&self, key: &str, value: Option<&impl Serialize>, until_ms: Option<u64>) {
        let value = value.map(to_json).unwrap_or_default();
        match self.context.cluster() {
            Some(cluster) => cluster.sets.write_withdrawal(key.as_bytes(), &value, until_ms, clock::now()),
            None => self.write_encoded(key, &value),
        }
    }

    fn write_encoded(&self, key: &str, value: &[u8]) {
        debug_assert!(ClusterTableSpec::of(key).is_some(), "{key} belongs to no table");
        match self.context.cluster() {
            Some(cluster) => cluster.sets.write_access(key.as_bytes(), value, clock::now()),
            None => self.handle_entry(key.as_bytes(), Some((value, Stamp::at_ms(clock::cluster_ms())))),
        }
    }

    /// Writes a value that loses against any change by an operator of which this node has not heard yet.
    fn write_with_low_precedence(&self, key: &str, value: &[u8]) {
        match self.context.cluster() {
            Some(cluster) => cluster.sets.write_access_with_lowest_stamp(key.as_bytes(), value, clock::now()),
            None => self.write_encoded(key, value),
        }
    }
}

fn to_json(value: &impl Serialize) -> Vec<u8> {
    serde_json::to_vec(value).expect("plain data is JSON")
}
