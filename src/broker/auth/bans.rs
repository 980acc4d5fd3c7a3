//! Bans clients on all nodes: refuses them, and ends their connections.

use std::net::SocketAddr;
use std::sync::Arc;

use super::Permissions;
use super::refused::Refused;
use super::replicated_access::{BAN, BansFull};
use crate::access::bans::{Ban, BanTarget};
use crate::access::client_id::split_id;
use crate::access::{Denial, Identity};
use crate::broker::client::{Client, ClientState, Close};
use crate::codec::packet::Connect;
use crate::machine::clock;

impl Permissions {
    /// Bans clients on all nodes. Those that are connected are disconnected soon. A former ban of the same target is
    /// replaced.
    ///
    /// # Errors
    /// There are as many bans as there may be.
    pub fn ban(&self, target: &BanTarget, ban: &Ban) -> Result<(), BansFull> {
        let (bans, max) = (&self.replicated.bans, self.context.limits().max_bans);
        if bans.len() >= max && bans.get(target).is_none() {
            return Err(BansFull(max));
        }
        self.write_access(&format!("{BAN}{target}"), Some(ban));
        tracing::info!(%target, reason = ban.reason, until_ms = ban.until_ms, "clients are banned");
        Ok(())
    }

    /// Lifts a ban on all nodes. Returns `false` if there is none.
    pub fn unban(&self, target: &BanTarget) -> bool {
        if self.replicated.bans.get(target).is_none() {
            return false;
        }
        self.write_access(&format!("{BAN}{target}"), None::<&Ban>);
        tracing::info!(%target, "a ban is lifted");
        true
    }

    /// Calls `visit` with each ban in force, in no order.
    pub fn for_each_ban(&self, mut visit: impl FnMut(&BanTarget, &Ban)) {
        let now_ms = clock::cluster_ms();
        self.replicated.bans.for_each(|target, ban| {
            if !ban.has_ended(now_ms) {
                visit(target, ban);
            }
        });
    }

    /// Returns the number of bans.
    pub fn ban_count(&self) -> usize {
        self.replicated.bans.len()
    }

    /// Refuses a client that is banned, or whose user is disabled. Its user name counts once it is proved.
    pub(crate) fn check_bans(
        &self,
        connect: &Connect<'_>,
        id: &str,
        identity: &Identity,
        peer: Option<SocketAddr>,
    ) -> Result<(), Refused> {
        let bans = &self.replicated.bans;
        let address = peer.map(|peer| peer.ip());
        let is_banned = !bans.is_empty()
            && !identity.is_node()
            && bans.has(id, identity.username(), address, clock::cluster_ms());
        let denial =
            is_banned.then_some(Denial::Banned).or(self.is_disabled(identity).then_some(Denial::Disabled));
        denial.map_or(Ok(()), |denial| Err(self.deny(denial, connect, peer)))
    }

    /// Returns whether there are new bans to enforce.
    pub fn has_new_bans(&self) -> bool {
        !self.replicated.new_bans.lock().is_empty()
    }

    /// Ends the client's connection if it is banned, or if its user is disabled. Returns whether it does.
    pub(crate) fn end_if_banned(&self, id: &str, state: &ClientState) -> bool {
        let (bans, identity) = (&self.replicated.bans, &state.record.identity);
        if let Some(attachment) = state.attachment.as_ref().filter(|_| self.is_disabled(identity)) {
            attachment.signal.close(Close::Disabled);
            return true;
        }
        let Some(attachment) = state.attachment.as_ref().filter(|_| !bans.is_empty() && !identity.is_node())
        else {
            return false;
        };
        let address = attachment.peer.map(|peer| peer.ip());
        let has = |id| bans.has(id, identity.username(), address, clock::cluster_ms());
        let is_banned = has(id) || split_id(id).is_some_and(|(_, own_id)| has(own_id));
        if is_banned {
            attachment.signal.close(Close::Banned);
        }
        is_banned
    }

    /// Disconnects the clients of new bans, and returns their number. For a user, an address, or an identifier that
    /// several mountpoints may have, it looks at every session, so it takes some time.
    pub fn enforce_bans(&self) -> usize {
        let new = self.replicated.take_new_bans();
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
