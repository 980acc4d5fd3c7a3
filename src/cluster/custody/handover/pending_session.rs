//! Connections that wait for their sessions, which come from other nodes.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_custody::{FetchClaim, SessionSearchGoal, SessionSearchTimes, Verdict};
use rumormq_gossip::{IncarnationId, Stamp, Written};
use rumormq_machine::clock;
use tokio::sync::oneshot;

use super::Handovers;
use crate::cluster::sets::{Claim, OwnClaimResult, RequestedSessionKind};

/// The first pause before the question for a session is repeated. Two round trips are added.
const SESSION_QUESTION_REPEAT_AFTER: Duration = Duration::from_millis(50);

/// The error for a connection whose client has opened a newer one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ConnectionSuperseded;

/// A connection's wait for its session.
pub struct PendingSession {
    handovers: Arc<Handovers>,
    id: Box<str>,
    waiter: u64,
    finished: oneshot::Receiver<()>,
}

impl PendingSession {
    /// Waits until the session is here, or until this node stops looking for it.
    pub async fn wait(&mut self) -> Result<(), ConnectionSuperseded> {
        let _ = (&mut self.finished).await;
        let is_last = self.handovers.moves().is_last_waiter(&self.id, self.waiter);
        match is_last && self.handovers.sets.owner_elsewhere(&self.id).is_none() {
            true => Ok(()),
            false => Err(ConnectionSuperseded),
        }
    }
}

impl Drop for PendingSession {
    fn drop(&mut self) {
        self.handovers.waiters.lock().remove(&self.waiter);
        self.handovers.change(|moves| moves.handle_waiter_gone(&self.id, self.waiter));
    }
}

impl Handovers {
    /// Returns a future for the permit to [ask for a session](Handovers::ask_for_session), if another node of this site
    /// owns it. A move over a WAN link needs no permit: it mostly waits, and would hold one for long.
    pub fn move_permit(
        self: &Arc<Self>,
        id: &str,
    ) -> Option<impl Future<Output = impl Send + use<>> + use<>> {
        let owner = self.sets.owner_elsewhere(id)?.owner;
        let (handovers, is_near) = (self.clone(), !self.context.is_far(&owner.name));
        let delay =
            move || handovers.context.peers.find(&owner.name).map(|it| it.delay()).unwrap_or_default();
        is_near.then(|| self.permits.clone().acquire(delay))
    }

    /// Fetches a client's session from any node, for a connection that resumes it. With `discard`, only the end of the
    /// session is awaited, so that nothing of the client's old connection, above all its will, comes after the new one.
    /// Returns `None` if only this node can have the session, or if no other node is known to have the session to
    /// discard.
    pub fn ask_for_session(
        self: &Arc<Self>,
        id: &str,
        wanted: RequestedSessionKind,
        now: Instant,
    ) -> Option<PendingSession> {
        let (discard, context) = (wanted.discard, &self.context);
        let is_alone = !context.peers.all().iter().any(|peer| peer.is_reachable())
            && context.last_starts().iter().all(|it| context.verdict(it) == Verdict::Dead);
        let is_here = || {
            self.fetch_claim(id).is_none()
                && self.sets.session_owner(id).is_some_and(|claim| claim.owner == context.me())
                && context.host.session_claim(id).is_some()
        };
        if is_alone {
            SessionEvent::emit(id, || SessionChange::NotSought);
        }
        if is_alone || !discard && is_here() {
            if !discard {
                self.revive(id);
            }
            return None;
        }
        let is_elsewhere =
            || self.sets.owner_elsewhere(id).is_some_and(|claim| context.has_way_to(&claim.owner));
        let is_awaited = || self.moves().is_awaited(id);
        if discard && !is_awaited() && !is_elsewhere() {
            return None;
        }
        let waiter = context.number();
        let claim = || self.sets.write_claim(id, wanted, true, Stamp::default(), now);
        // A new session may be in a replica here before its claim has arrived, and a lost node cannot renew a hidden claim.
        // Then the replica tells which node to ask.
        let replicas = if discard { Vec::new() } else { context.host.replicated(id) };
        let mut nodes = replicas.into_iter().filter_map(|replicated| replicated.nodes.into_iter().next());
        let holder =
            nodes.find(|it| self.sets.last_claim(id).0 == 0 || context.verdict(it) == Verdict::Unknown);
        let (wake, finished) = oneshot::channel();
        self.waiters.lock().insert(waiter, wake);
        self.fetch(id, Some(waiter), discard, holder.filter(|it| *it != context.me()), claim);
        Some(PendingSession { handovers: self.clone(), id: id.into(), waiter, finished })
    }

    /// Claims a session and begins to fetch it, unless that has already begun. `holder` is asked for it if no other
    /// node has claimed it.
    pub(super) fn fetch(
        &self,
        id: &str,
        waiter: Option<u64>,
        discards: bool,
        holder: Option<IncarnationId>,
        claim: impl FnOnce() -> Written,
    ) {
        let Some(number) = self.change(|moves| moves.handle_wanted(id, waiter)) else { return };
        let (Written { seq, stamp, replaced }, context) = (claim(), &self.context);
        let goal = match () {
            () if discards => SessionSearchGoal::Discarded,
            () if replaced.is_some() || holder.is_some() => SessionSearchGoal::Known,
            () => SessionSearchGoal::Possible,
        };
        let former = replaced.map(|winner| winner.replica).filter(|it| *it != context.me()).or(holder);
        // A new session does not wait until the old one has ended in another site.
        let former = former.filter(|it| !discards || context.is_awaited(&it.name));
        let round_trip = former.as_ref().map(|it| context.round_trip_to(it)).unwrap_or_default();
        let times = SessionSearchTimes {
            repeat: SESSION_QUESTION_REPEAT_AFTER + 2 * round_trip,
            patience: context.session_move_timeout_with(former.as_ref()),
        };
        let claim = FetchClaim { stamp, sequence: seq, former, goal, times };
        self.change(|moves| moves.handle_claimed(id, number, claim, clock::now()));
    }

    /// Makes this node the owner of a session that it has already, or that no other node needs to be asked for.
    /// The claim is not older than `own`, with which the session is here.
    pub fn claim_session(
        &self,
        id: &str,
        wanted: RequestedSessionKind,
        own: Stamp,
        now: Instant,
    ) -> OwnClaimResult {
        let (me, discard) = (self.context.me(), wanted.discard);
        let fetched = self.change(|moves| moves.handle_opened(id)).filter(|it| !discard || it.has_ended);
        let fetched = fetched
            .map(|it| OwnClaimResult { stamp: it.claim, expects_stale_session: it.expects_stale_session });
        let is_valid = |claimed: &OwnClaimResult| {
            let names_user = |it: &Claim| wanted.user.is_none() || it.value.user == wanted.user;
            claimed.stamp >= own
                && self.sets.session_owner(id).is_some_and(|it| it.stamp != claimed.stamp || names_user(&it))
        };
        // Reuses the claim made for the fetch, unless the fetched session has ended, or now has another user.
        fetched.filter(is_valid).unwrap_or_else(|| {
            let Written { stamp, replaced, .. } = self.sets.write_claim(id, wanted, false, own, now);
            let is_elsewhere = !discard && replaced.is_some_and(|winner| winner.replica != me);
            let expects_stale_session = is_elsewhere || fetched.is_some_and(|it| it.expects_stale_session);
            OwnClaimResult { stamp, expects_stale_session }
        })
    }

    /// Offers a session to the node that has claimed it, if there is a later claim than `own`. Called when a session is
    /// here that was not when the claim arrived: the session is new, or this node has a replica of it, which the
    /// handover [continues](crate::cluster::host::ReplicaHost::revive).
    pub fn offer_to_owner(&self, id: &str, own: Stamp) {
        match self.sets.owner_elsewhere(id) {
            Some(claim) => {
                if self.contest(id) && !claim.discards(own) {
                    self.send_offer(id, &claim.owner, own);
                }
            }
            None => self.change(|moves| moves.handle_claim_change(id)),
        }
    }
}
