//! Keeps a client from continuing or ending the persistent session of another user.
//!
//! For example, alice's session `meter` is on node A, and bob connects to node B with that identifier. The claim names
//! alice, so B refuses bob, and the session stays where it is. If the claim names no user, B fetches the session to see.

use std::net::SocketAddr;
use std::sync::Arc;

use rumormq_access::edge::edge_name;
use rumormq_access::{Identity, SessionUser};
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::ReasonCode;

use super::ClientConnector;
use crate::broker::auth::ConnectRefused;
use crate::broker::client::{Client, ClientState};
use crate::broker::context::IncidentKind;

/// A node's knowledge of the user of a client's earlier session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum EarlierSession {
    /// There is no persistent session, or the client may have it.
    Permitted,
    /// Another node has a persistent session, and only that session can tell its user.
    OfUnknownUser,
}

impl ClientConnector {
    /// Refuses a client whose identifier has a persistent session of another user, before that session is disturbed.
    pub(super) fn check_session_user(
        &self,
        id: &str,
        identity: &Identity,
        peer: Option<SocketAddr>,
    ) -> Result<EarlierSession, ConnectRefused> {
        let cluster = self.context.cluster();
        let here =
            self.sessions.find(id).filter(|_| cluster.is_none_or(|it| !it.sets.is_owned_elsewhere(id)));
        let other = match here {
            Some(client) => other_user(id, &client.lock(), identity),
            None => {
                match cluster
                    .and_then(|it| it.sets.persistent_claim(id))
                    .filter(|_| edge_name(id).is_none() && !identity.is_internal_client())
                {
                    Some(claim) if claim.user.is_none() => return Ok(EarlierSession::OfUnknownUser),
                    claim => claim.and_then(|it| it.user).filter(|it| !it.admits(&identity.session_user())),
                }
            }
        };
        other.map_or(Ok(EarlierSession::Permitted), |user| {
            Err(self.refuse_other_user(id, &user, identity, peer))
        })
    }

    /// Names the user in the claim of a session that was fetched for another user's client, so that no node fetches it for
    /// that client again. `client` must not be locked.
    pub(super) fn correct_claim(&self, client: &Arc<Client>, user: &SessionUser) {
        let (id, Some(cluster)) = (client.id(), self.context.cluster()) else { return };
        let claimed = cluster.sets.persistent_claim(id).and_then(|it| it.user);
        if claimed.as_ref() != Some(user) && !cluster.sets.is_owned_elsewhere(id) {
            let connected = client.lock().connected(client);
            client.set_claim(cluster.sets.reclaim(id, client.last_claim(), connected, clock::now()));
            client.lock().note_record_unsaved();
        }
    }

    /// Logs the refusal of a client whose identifier belongs to a session of `session_user`.
    pub(super) fn refuse_other_user(
        &self,
        id: &str,
        session_user: &SessionUser,
        identity: &Identity,
        peer: Option<SocketAddr>,
    ) -> ConnectRefused {
        let user = identity.session_user();
        let reason = format!("its identifier has a persistent session of {session_user}, not of {user}");
        tracing::warn!(
            client = id,
            %user,
            %session_user,
            peer = peer.map(tracing::field::display),
            "client refused: its identifier has a persistent session of another user; give it another identifier, or delete that \
             session with `rumormq kick`"
        );
        self.context.incidents.note(id, IncidentKind::Refused, reason);
        ConnectRefused(ReasonCode::ClientIdentifierNotValid)
    }
}

/// Returns the user of a session, if it is persistent, and a client with this identity may not have it.
pub(super) fn other_user(id: &str, state: &ClientState, identity: &Identity) -> Option<SessionUser> {
    let is_other = state.epoch > 0 && state.record.identity != *identity;
    is_other.then(|| state.record.protected_user(id))?.filter(|user| !user.admits(&identity.session_user()))
}
