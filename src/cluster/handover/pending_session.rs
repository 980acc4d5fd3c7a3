//! Connections that wait for their sessions, which come from other nodes.

use std::sync::Arc;
use std::time::Instant;

use tokio::sync::watch;

use super::Wanted;
use crate::cluster::{Cluster, Peer};

/// The error for a connection whose client has opened a newer one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Superseded;

/// A connection's wait for its session.
pub struct PendingSession {
    cluster: Arc<Cluster>,
    id: Box<str>,
    waiter: u64,
    finished: watch::Receiver<bool>,
}

impl PendingSession {
    /// Waits until the session is here, or until this node stops looking for it.
    pub async fn wait(&mut self) -> Result<(), Superseded> {
        let _ = self.finished.wait_for(|finished| *finished).await;
        let is_last = self.cluster.handovers.arrivals.is_last(&self.id, self.waiter);
        match is_last && self.cluster.sets.owner_elsewhere(&self.id).is_none() {
            true => Ok(()),
            false => Err(Superseded),
        }
    }
}

impl Drop for PendingSession {
    fn drop(&mut self) {
        self.cluster.forget_arrival(&self.id, Some(self.waiter));
    }
}

impl Cluster {
    /// Returns the wait for a permit to [ask for a session](Cluster::ask_for_session), if another node of this site owns it.
    /// A move over a line mostly waits, and would hold its permit for long.
    pub fn move_permit(&self, id: &str) -> Option<impl Future<Output = impl Send + use<>> + use<>> {
        let owner = self.sets.owner_elsewhere(id)?.owner;
        (!self.context.is_far(&owner.name)).then(|| self.handovers.moves.clone().acquire_owned())
    }

    /// Fetches a client's session from any node, for a connection that resumes it. With `discard`, only the end of the
    /// session is awaited, so that nothing of the client's old connection, above all its will, comes after the new one.
    /// Returns `None` if only this node can have the session, or if no other node is known to have the session to
    /// discard.
    pub fn ask_for_session(
        self: &Arc<Self>,
        id: &str,
        wanted: Wanted,
        now: Instant,
    ) -> Option<PendingSession> {
        let discard = wanted.discard;

        // A node that stops still hands its sessions over.
        let answers = |peer: &Arc<Peer>| peer.destination().is_some_and(|it| peer.answers(&it, now));
        let is_alone = !self.context.peers.all().iter().any(|peer| peer.is_reachable() || answers(peer));
        // In this order, a node that fails just now is either asked, or its copy is used.
        if !discard {
            self.revive(id);
        }
        if is_alone {
            return None;
        }
        let is_elsewhere =
            || self.sets.owner_elsewhere(id).is_some_and(|claim| self.context.has_way_to(&claim.owner));
        if discard && !self.handovers.arrivals.is_awaited(id) && !is_elsewhere() {
            return None;
        }
        let waiter = self.handovers.number();
        let has_begun = self.handovers.arrivals.claim(id).is_some();
        let is_own = self.sets.session_owner(id).is_some_and(|claim| claim.owner == self.sets.me());
        if !has_begun && is_own && self.context.host.session_claim(id).is_some() {
            return None;
        }
        let claim = || self.write_claim(id, wanted, true, now);
        // The copy of a new session may be here before its claim.
        let copies = (!discard && self.sets.last_claim(id).0 == 0).then(|| self.context.host.copied(id));
        let holder = copies.into_iter().flatten().find_map(|copied| copied.nodes.into_iter().next());
        let finished = self.begin_arrival(
            id,
            Some(waiter),
            discard,
            holder.filter(|it| *it != self.sets.me()),
            claim,
            now,
        );
        Some(PendingSession { cluster: self.clone(), id: id.into(), waiter, finished })
    }
}
