//! Drives the [`SessionSearch`] for a session that this node has claimed, and takes the offer that it chooses.

use std::sync::Arc;

use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_custody::{
    SessionOffer, SessionSearch, SessionSearchGoal, SessionSearchStep, SessionSearchTimes, SessionSearchView,
    Verdict,
};
use rumormq_gossip::{IncarnationId, Stamp};
use rumormq_machine::clock;
use rumormq_machine::wakeups::wait_while;
use rumormq_network::Standing;
use rumormq_wire::gossip::SESSION_CLAIMS_SET;
use rumormq_wire::handover::{HandoverMessage, SessionOfferMessage};
use tokio::time::{sleep, timeout_at};

use super::Handovers;
use super::arrivals::{SessionAnswer, SessionFetchInput, SessionFetchOutcome};
use super::transfer::{self, AcceptedOffer, SessionFetchFailure};
use crate::cluster::custody::fences::FENCE_LIVENESS_CHECK_EVERY;
use crate::cluster::host::ClientSessionAwareness;
use crate::cluster::observe::SessionMoveResult;

/// Fetches a session from the node that has it.
pub(super) async fn run(handovers: Arc<Handovers>, input: SessionFetchInput) {
    let (context, goal) = (&handovers.context, input.goal);
    let discards = goal == SessionSearchGoal::Discarded;
    // A new session does not wait until the old one has ended in another site.
    let former = input.former.clone().filter(|it| !discards || context.is_awaited(&it.name));
    let round_trip = former.as_ref().map(|it| context.round_trip_to(it)).unwrap_or_default();
    let times = SessionSearchTimes {
        repeat: FENCE_LIVENESS_CHECK_EVERY + 2 * round_trip,
        patience: context.session_move_timeout_with(former.as_ref()),
    };
    let mut search = SessionSearch::new(goal, former.clone(), times, clock::now());
    let mut fetch = SessionFetch { handovers: &handovers, input };
    let source = fetch.search(&mut search).await;
    let outcome = SessionFetchOutcome {
        expects_stale_session: !discards
            && former.is_some()
            && !source.as_ref().is_some_and(|it| search.has_asked(it)),
        has_ended: discards && search.has_former_owner_denied(),
    };
    let mut others = search.into_offers();
    let is_found = context.host.session_claim(&fetch.input.id).is_some();
    if !discards && is_found {
        fetch.merge_others(std::mem::take(&mut others), source).await;
    }
    let SessionFetchInput { id, finish, .. } = fetch.input;
    SessionEvent::emit(&id, || SessionChange::Sought { former, is_found });
    others.extend(handovers.arrivals.finish(&id, outcome, &finish));
    handovers.forget_unawaited_fetch(&id, None);
    others.into_iter().filter(|_| !discards).for_each(|holder| handovers.begin_merge(id.clone(), holder));
}

struct SessionFetch<'a> {
    handovers: &'a Arc<Handovers>,
    input: SessionFetchInput,
}

impl SessionFetch<'_> {
    /// Runs the search until it ends, or the claim does not count any more. Returns the node from which the session has come.
    async fn search(&mut self, search: &mut SessionSearch) -> Option<IncarnationId> {
        let (handovers, id) = (self.handovers, self.input.id.clone());
        loop {
            for answer in handovers.arrivals.take_answers(&id, self.input.claim)? {
                match answer {
                    SessionAnswer::Offer(offer) => search.handle_offer(offer),
                    SessionAnswer::Denial(from) => search.handle_denial(from),
                }
            }
            if handovers.sets.is_owned_elsewhere(&id) {
                return None;
            }
            if self.input.goal != SessionSearchGoal::Discarded && handovers.revive(&id) {
                search.handle_revived();
            }
            match search.poll(self, clock::now()) {
                SessionSearchStep::End => return None,
                SessionSearchStep::Wait(ask) => {
                    ask.iter()
                        .for_each(|to| handovers.context.send(to, &HandoverMessage::Ask { id: id.clone() }));
                    let is_settled = self.is_claim_settled();
                    tokio::select! {
                        () = self.input.answered.notified() => {}
                        _ = self.input.settled.changed(), if !is_settled => {}
                        () = sleep(FENCE_LIVENESS_CHECK_EVERY) => {}
                    }
                }
                SessionSearchStep::Take(offer) => {
                    let holder = offer.node.clone();
                    match self.take(offer).await {
                        Ok(()) => return Some(holder),
                        Err(SessionFetchFailure::Malformed | SessionFetchFailure::Unknown) => {
                            search.handle_failure(holder, true)
                        }
                        Err(_) => search.handle_failure(holder, false),
                    }
                }
            }
        }
    }

    /// Takes a session, and aborts if a third node claims it. That node may be waiting for this one, and the holder serves
    /// only the newest claim.
    async fn take(&self, offer: SessionOffer) -> Result<(), SessionFetchFailure> {
        let (handovers, id) = (self.handovers, &*self.input.id);
        let mut offer = AcceptedOffer::new(handovers, id, offer);
        let superseded = async {
            while !handovers.sets.is_owned_elsewhere(id) {
                sleep(FENCE_LIVENESS_CHECK_EVERY).await;
            }
        };
        let taken = tokio::select! {
            biased;
            () = superseded => Err(SessionFetchFailure::Unwanted),
            taken = transfer::take(&mut offer) => taken,
        };
        taken.inspect_err(|failed| {
            let from = &offer.holder.node;
            if *failed != SessionFetchFailure::Unknown {
                handovers.context.counters.takeovers_failed.inc();
                handovers.context.events.note_move(SessionMoveResult::Failed, id, &from.name);
            }
            SessionEvent::emit(id, || SessionChange::NotArrived { from: from.clone(), why: failed.into() });
            offer.send_step(SessionOfferMessage::Declined);
        })
    }

    /// Merges the sessions of further holders before the client is let in. One of them may be newer, such as the
    /// replica of a node that has restarted with an older state. The session here has come from `source`.
    async fn merge_others(&mut self, mut holders: Vec<SessionOffer>, source: Option<IncarnationId>) {
        let (handovers, SessionFetchInput { id, claim, former, settled, .. }) =
            (self.handovers, &mut self.input);
        let patience = handovers.context.session_move_timeout();
        let deadline = clock::now() + patience / 2;
        if handovers.context.roster().is_any_recovering() {
            let offers = async {
                let _ = settled.changed().await;
                // A relayed acknowledgement of the claim can overtake an offer, so one more round trip follows.
                if former.is_some() {
                    handovers.fences.fence(None, None, patience / 4, true).await;
                }
            };
            let _ = timeout_at(clock::timer(deadline), offers).await;
        }
        let answers = handovers.arrivals.take_answers(id, *claim).into_iter().flatten();
        holders.extend(answers.filter_map(SessionAnswer::into_offer));
        holders.retain(|it| Some(&it.node) != source.as_ref());
        if !holders.is_empty() {
            holders.into_iter().for_each(|holder| handovers.begin_merge(id.clone(), holder));
            wait_while(deadline, || handovers.merging.contains(id)).await;
        }
    }

    fn has_acknowledged(&self, member: &IncarnationId) -> bool {
        self.handovers.sets.node().acknowledged_by(SESSION_CLAIMS_SET, member) >= self.input.sequence
    }
}

impl SessionSearchView for SessionFetch<'_> {
    fn verdict(&self, start: &IncarnationId) -> Verdict {
        self.handovers.context.verdict(start)
    }

    fn stand_ins(&self, start: &IncarnationId) -> Vec<IncarnationId> {
        let context = &self.handovers.context;
        // A node that has just started may not know the keeper. A replica here then names the keepers that have passed it on.
        let replicas = context.host.replicated(&self.input.id).into_iter();
        let passers = replicas.flat_map(|it| it.nodes.into_iter().skip_while(|node| node != start).skip(1));
        let later = context.roster().last_start(&start.name).filter(|it| it > start);
        let all = passers.chain(later).chain(self.handovers.keeper_of(start));
        all.filter(|it| *it != context.me()).collect()
    }

    fn members(&self) -> Vec<IncarnationId> {
        self.handovers.context.last_starts()
    }

    fn has_claim(&self, member: &IncarnationId) -> bool {
        let context = &self.handovers.context;
        // Other sites and stopping nodes do not acknowledge claims.
        let is_exempt = context.is_far(&member.name)
            || context.roster().standing(&member.name) == Some(Standing::Stopped);
        is_exempt || self.has_acknowledged(member)
    }

    fn is_claim_settled(&self) -> bool {
        self.input.settled.has_changed().is_err()
    }

    fn may_lack_claims(&self) -> bool {
        let context = &self.handovers.context;
        let (roster, has_listened) = (context.roster(), context.has_listened());
        let is_unheard =
            |it: &IncarnationId| !has_listened || roster.standing(&it.name) == Some(Standing::Arriving);
        let mut members = self.members().into_iter();
        members.any(|it| is_unheard(&it) && !self.has_claim(&it) && context.verdict(&it) != Verdict::Dead)
    }

    fn own_claim(&self) -> Stamp {
        let (host, id) = (&self.handovers.context.host, &*self.input.id);
        let departs = self.handovers.departures.lock().contains_key(id);
        let stays = !departs && host.client_awareness(id) == ClientSessionAwareness::Known;
        host.session_claim(id).filter(|own| stays && own.0 < u64::MAX).unwrap_or_default()
    }
}
