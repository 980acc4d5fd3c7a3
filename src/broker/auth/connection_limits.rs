//! Enforces the `max_connections` of users. Each connection of such a user has a claim: a record that all nodes count.

use std::collections::HashMap;
use std::net::SocketAddr;

use parking_lot::Mutex;
use rumormq_access::{ConnectDenial, Identity};
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::Connect;

use super::ClientAccessControl;
use super::refused::ConnectRefused;

/// The user against whose limit each connection of this node counts, by client identifier. The lock is held while the
/// cluster's count changes, and is taken before the lock of a client.
#[derive(Debug, Default)]
pub(super) struct UserConnectionSlots(Mutex<HashMap<Box<str>, Box<str>>>);

/// A reservation within a user's limit of connections. Dropping it frees the slot, unless the connection is open by
/// then.
pub(crate) struct UserConnectionReservation<'a> {
    permissions: &'a ClientAccessControl,
    id: &'a str,
}

impl ClientAccessControl {
    /// Refuses a client whose user has all the connections that it may have. A client that replaces its own connection
    /// needs no further one.
    pub(crate) fn check_user_connection_limit(
        &self,
        connect: &Connect<'_>,
        id: &str,
        identity: &Identity,
        peer: Option<SocketAddr>,
    ) -> Result<(), ConnectRefused> {
        match self.connection_limit(identity).zip(self.context.cluster()) {
            Some(((user, limit), cluster)) if !cluster.sets.has_room_for_connection(user, id, limit) => {
                Err(self.deny(ConnectDenial::Connections, connect, peer))
            }
            _ => Ok(()),
        }
    }

    /// Like [`ClientAccessControl::check_user_connection_limit`], and also reserves one of the user's connections for the client.
    pub(crate) fn claim_connection<'a>(
        &'a self,
        connect: &Connect<'_>,
        id: &'a str,
        identity: &Identity,
        peer: Option<SocketAddr>,
    ) -> Result<UserConnectionReservation<'a>, ConnectRefused> {
        if let Some((user, _)) = self.connection_limit(identity) {
            let mut claimed = self.claimed_connections.0.lock();
            self.check_user_connection_limit(connect, id, identity, peer)?;
            self.reassign_connection_slot(&mut claimed, id, Some(user));
        }
        Ok(UserConnectionReservation { permissions: self, id })
    }

    /// Counts a client against its user's limit of connections if it is connected, and frees its slot otherwise. Must
    /// not be called while the client's lock is held.
    pub(crate) fn update_user_connection_count(&self, id: &str) {
        if !self.tables.rights.ever_had_connection_limit() {
            return;
        }
        let mut claimed = self.claimed_connections.0.lock();
        let connected =
            self.sessions.find(id).filter(|client| !client.is_packed_offline()).and_then(|client| {
                let state = client.lock();
                state.attachment.as_ref().map(|_| state.record.identity.clone())
            });
        let user = connected.as_ref().and_then(|identity| self.connection_limit(identity));
        self.reassign_connection_slot(&mut claimed, id, user.map(|(user, _)| user));
    }

    fn connection_limit<'a>(&self, identity: &'a Identity) -> Option<(&'a str, u32)> {
        let user = identity.username().filter(|_| self.tables.rights.ever_had_connection_limit())?;
        Some((user, self.tables.max_connections_of(user)?))
    }

    fn reassign_connection_slot(
        &self,
        claimed: &mut HashMap<Box<str>, Box<str>>,
        id: &str,
        user: Option<&str>,
    ) {
        let Some(cluster) = self.context.cluster() else { return };
        if let Some(former) = claimed.remove(id).filter(|former| Some(&**former) != user) {
            cluster.sets.release_user_connection(&former, id, clock::now());
        }
        if let Some(user) = user {
            cluster.sets.claim_connection(user, id, clock::now());
            claimed.insert(id.into(), user.into());
        }
    }
}

impl Drop for UserConnectionReservation<'_> {
    fn drop(&mut self) {
        self.permissions.update_user_connection_count(self.id);
    }
}
