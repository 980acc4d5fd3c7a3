//! Bans clients on all nodes: refuses them, and ends their connections.

use std::net::SocketAddr;
use std::sync::Arc;

use rumormq_access::bans::BanTarget;
use rumormq_access::client_id::split_mounted_client_id;
use rumormq_access::{ConnectDenial, Identity};
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::Connect;

use super::ClientAccessControl;
use super::refused::ConnectRefused;
use crate::broker::client::{BrokerCloseReason, Client, ClientState};

impl ClientAccessControl {
    /// Refuses a client that is banned, or whose user is disabled or removed. Only an authenticated user name is checked.
    pub(crate) fn check_bans(
        &self,
        connect: &Connect<'_>,
        id: &str,
        identity: &Identity,
        peer: Option<SocketAddr>,
    ) -> Result<(), ConnectRefused> {
        let bans = &self.tables.bans;
        let address = peer.map(|peer| peer.ip());
        let is_banned = !bans.is_empty()
            && !identity.is_internal_client()
            && bans.has(id, identity.username(), address, clock::cluster_ms());
        let denial = is_banned
            .then_some(ConnectDenial::Banned)
            .or(self.is_locked_out(identity).then_some(ConnectDenial::Disabled));
        denial.map_or(Ok(()), |denial| Err(self.deny(denial, connect, peer)))
    }

    /// Ends the client's connection if it is banned, or if its user is disabled or removed. Returns whether it does.
    pub(crate) fn end_if_banned(&self, id: &str, state: &ClientState) -> bool {
        let (bans, identity) = (&self.tables.bans, &state.record.identity);
        if let Some(attachment) = state.attachment.as_ref().filter(|_| self.is_locked_out(identity)) {
            attachment.signal.close(BrokerCloseReason::Disabled);
            return true;
        }
        let Some(attachment) =
            state.attachment.as_ref().filter(|_| !bans.is_empty() && !identity.is_internal_client())
        else {
            return false;
        };
        let address = attachment.peer.map(|peer| peer.ip());
        let has = |id| bans.has(id, identity.username(), address, clock::cluster_ms());
        let is_banned = has(id) || split_mounted_client_id(id).is_some_and(|(_, own_id)| has(own_id));
        if is_banned {
            attachment.signal.close(BrokerCloseReason::Banned);
        }
        is_banned
    }

    /// Disconnects the clients of new bans, and returns their number. For a user, an address, or an identifier that
    /// several mountpoints may have, it looks at every session, so it takes some time.
    pub fn enforce_bans(&self) -> usize {
        let new = self.tables.take_new_bans();
        let ids = new.iter().map(|target| match target {
            BanTarget::Client(id) => self.sessions.registry().is_unambiguous(id).then_some(id),
            BanTarget::User(_) | BanTarget::Address(_) => None,
        });
        let end = |client: &Arc<Client>| self.end_if_banned(client.id(), &client.lock());
        match ids.collect::<Option<Vec<_>>>() {
            Some(ids) => ids.into_iter().filter_map(|id| self.sessions.find(id)).filter(end).count(),
            None => self.sessions.awake().filter(end).count(),
        }
    }
}
