//! Claims on the connections of users that have a limit. They are in the set of exclusive claims, which ends the claims
//! of a node that is gone. A key is NUL, the user, NUL and the client identifier, so it is no topic filter.

use std::collections::HashMap;
use std::time::Instant;

use rumormq_gossip::IncarnationId;
use rumormq_machine::clock;
use rumormq_wire::gossip::EXCLUSIVE_CLAIMS_SET;

use super::ReplicatedSets;

/// The node of each claimed connection, by user and by client identifier.
#[derive(Debug, Default)]
pub(super) struct UserConnections(HashMap<Box<str>, HashMap<Box<str>, IncarnationId>>);

impl UserConnections {
    /// Notes the node that has the claim with this key. Other keys of the set are ignored.
    pub fn handle_claim(&mut self, key: &[u8], node: Option<&IncarnationId>) {
        let names = str::from_utf8(key).ok().and_then(|key| key.strip_prefix('\0')?.split_once('\0'));
        let Some((user, id)) = names else { return };
        let clients = self.0.entry(user.into()).or_default();
        match node {
            Some(node) => clients.insert(id.into(), node.clone()),
            None => clients.remove(id),
        };
        if clients.is_empty() {
            self.0.remove(user);
        }
    }
}

impl ReplicatedSets {
    /// Returns whether a user has fewer than `limit` connections on live nodes, without that of the client `id`.
    pub fn has_room_for_connection(&self, user: &str, id: &str, limit: u32) -> bool {
        let (replication, limit) = (self.replication.lock(), limit as usize);
        let Some(clients) = replication.user_connections.0.get(user).filter(|it| it.len() >= limit) else {
            return true;
        };
        let is_live = |node: &IncarnationId| replication.node.is_visible(node);
        // A client that is already connected may always reconnect, even if the limit has been lowered since.
        clients.get(id).is_some_and(is_live)
            || clients.values().filter(|node| is_live(node)).nth(limit.max(1) - 1).is_none()
    }

    /// Claims a connection for this node.
    pub fn claim_connection(&self, user: &str, id: &str, now: Instant) {
        let key = key(user, id);
        self.with_replication(now, |replication| {
            let me = replication.node.me().clone();
            if replication.node.winner(EXCLUSIVE_CLAIMS_SET, &key).is_none_or(|holder| holder.replica != me) {
                replication.node.write(EXCLUSIVE_CLAIMS_SET, &key, &[], clock::cluster_ms(), now);
                replication.user_connections.handle_claim(&key, Some(&me));
            }
        });
    }

    /// Gives up a claim of this node, unless the client has connected to another one since.
    pub fn release_user_connection(&self, user: &str, id: &str, now: Instant) {
        let key = key(user, id);
        self.with_replication(now, |replication| {
            if replication.node.retire(EXCLUSIVE_CLAIMS_SET, &key, clock::cluster_ms(), now).is_some() {
                replication.user_connections.handle_claim(&key, None);
            }
        });
    }
}

fn key(user: &str, id: &str) -> Vec<u8> {
    format!("\0{user}\0{id}").into_bytes()
}
