//! Fetches a session that this node has claimed, and lets the connections go on that wait for it.

use std::time::Instant;

use rumormq_gossip::{IncarnationId, Stamp};

use super::HandoverMessage;
use super::agenda::{Agenda, PartRequest};
use super::fence::FenceOrder;
use super::intake::{Intake, IntakeFailure};
use super::interface::*;
use super::search::{SessionSearch, SessionSearchGoal, SessionSearchStep, SessionSearchView};
use crate::event::SessionChange;

/// The fetch of one session.
pub(super) struct Fetch {
    pub number: u64,
    pub request: PartRequest,
    /// The wait until the other nodes have the claim.
    pub settling: PartRequest,
    stage: Stage,
    /// The claim, once it is written.
    claim: Option<FetchClaim>,
    /// The search, while it runs.
    search: Option<SessionSearch>,
    /// The answers that no search has had: each node's offer, or `None` for its denial.
    answers: Vec<(IncarnationId, Option<SessionOffer>)>,
    /// The node from which the session has come.
    source: Option<IncarnationId>,
    is_found: bool,
    is_claim_hidden: bool,
    /// Whether another node has claimed the session since. That stays true if its claim is taken back.
    is_superseded: bool,
    result: FetchResult,
    /// The connections that wait for the session. The last one gets it.
    waiters: Vec<u64>,
}

/// The thing for which a fetch waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    Claiming,
    /// The answers of other nodes.
    Searching,
    /// The end of an intake.
    Taking,
    /// Whether the session is here.
    Checking,
    /// The acknowledgements of the claim, at most until this time. A recovering node offers its session before that.
    Settling(Instant),
    /// One more round trip, because a relayed acknowledgement can overtake an offer.
    Fencing(Instant),
    /// The merges with further holders. One of them may be newer, such as the replica of a node with an old disk.
    Merging,
    /// A connection that opens the session.
    Finished,
    Over,
}

impl Fetch {
    pub fn new(client: &ClientId, number: u64) -> Fetch {
        Fetch {
            number,
            request: PartRequest::new(client),
            settling: PartRequest::new(client),
            stage: Stage::Claiming,
            claim: None,
            search: None,
            answers: Vec::new(),
            source: None,
            is_found: false,
            is_claim_hidden: false,
            is_superseded: false,
            result: FetchResult::default(),
            waiters: Vec::new(),
        }
    }

    pub fn claim(&self) -> Stamp {
        self.result.claim
    }

    pub fn last_waiter(&self) -> Option<u64> {
        self.waiters.last().copied()
    }

    pub fn is_superseded(&self) -> bool {
        self.is_superseded
    }

    pub fn is_searching(&self) -> bool {
        self.stage == Stage::Searching
    }

    /// Returns whether the session may be on its way here, so that this node must not deny it. Two nodes whose claims are
    /// hidden would wait for each other's answers.
    pub fn may_bring_session(&self) -> bool {
        !(self.is_searching() && self.is_claim_hidden)
    }

    pub fn is_taking(&self) -> bool {
        self.stage == Stage::Taking
    }

    pub fn is_finished(&self) -> bool {
        matches!(self.stage, Stage::Finished | Stage::Over)
    }

    pub fn is_over(&self) -> bool {
        self.stage == Stage::Over
    }

    /// Returns whether the fetch will go on without an outcome of its own request.
    pub fn needs_no_request(&self) -> bool {
        matches!(self.stage, Stage::Claiming | Stage::Taking)
            || self.is_finished() && !self.waiters.is_empty()
    }

    pub fn handle_waiter(&mut self, waiter: u64, agenda: &mut Agenda) {
        self.waiters.push(waiter);
        agenda.outputs.extend(self.is_finished().then_some(MoveOutput::Wake(waiter)));
    }

    /// Handles a connection that has given up. The fetch goes on, so that the client's next attempt finds the session here.
    pub fn handle_waiter_gone(&mut self, waiter: u64, agenda: &mut Agenda) {
        self.waiters.retain(|it| *it != waiter);
        self.withdraw_if_forsaken(agenda);
    }

    pub fn handle_claimed(&mut self, claim: FetchClaim, agenda: &mut Agenda) {
        self.search = Some(SessionSearch::new(claim.goal, claim.former.clone(), claim.times, agenda.now));
        self.settling.wait(agenda, MoveWait::OwnClaims(claim.sequence), None);
        (self.stage, self.result.claim, self.claim) = (Stage::Searching, claim.stamp, Some(claim));
        std::mem::take(&mut self.answers)
            .into_iter()
            .for_each(|(from, offer)| self.handle_answer(from, offer));
    }

    /// Handles a node's offer, or with `None` its denial.
    pub fn handle_answer(&mut self, from: IncarnationId, offer: Option<SessionOffer>) {
        match (&mut self.search, offer) {
            (Some(search), Some(offer)) => search.handle_offer(offer),
            (Some(search), None) => search.handle_denial(from),
            (None, offer) => {
                self.answers.retain(|(node, _)| *node != from);
                self.answers.push((from, offer));
            }
        }
    }

    /// Goes on with the search, unless another node has claimed the session.
    pub fn review(&mut self, is_owned_elsewhere: bool, agenda: &mut Agenda) {
        self.is_superseded |= is_owned_elsewhere && self.claim.is_some();
        let (Stage::Searching, Some(search), Some(claim)) = (self.stage, &self.search, &self.claim) else {
            return;
        };
        match self.is_superseded {
            true => self.end_search(agenda),
            false => self
                .request
                .call(agenda, SessionCall::Search(search.goal(), search.holders(), claim.sequence)),
        }
    }

    /// Handles the view for the search. Returns the intake of the offer that it chooses. `departs` says whether the copy
    /// here is being handed over.
    pub fn handle_view(
        &mut self,
        mut view: SessionSearchView,
        departs: bool,
        agenda: &mut Agenda,
    ) -> Option<Intake> {
        let search = self.search.as_mut().expect("a view is for a search");
        self.is_claim_hidden = view.is_claim_hidden;
        view.is_claim_settled = !self.settling.is_open(agenda);
        view.own_claim = if departs { Stamp::default() } else { view.own_claim };
        match search.poll(&view, agenda.now) {
            SessionSearchStep::Wait(ask) => {
                ask.iter().for_each(|to| agenda.send(to, HandoverMessage::Ask { id: self.request.id() }));
                let pause = search.poll_timeout(agenda.now) - agenda.now;
                self.request.expire_in(agenda, pause);
            }
            SessionSearchStep::Take(offer) => {
                self.stage = Stage::Taking;
                return Some(Intake::take(&self.request.client, offer, self.result.claim, agenda));
            }
            SessionSearchStep::End => self.end_search(agenda),
        }
        None
    }

    /// Handles the end of the intake from this holder.
    pub fn handle_intake(
        &mut self,
        holder: IncarnationId,
        result: Result<(), IntakeFailure>,
        agenda: &mut Agenda,
    ) {
        let search = self.search.as_mut().expect("an intake is for a search");
        match result {
            Ok(()) => {
                self.source = Some(holder);
                self.end_search(agenda);
            }
            Err(failure) => {
                search.handle_failure(
                    holder,
                    matches!(failure, IntakeFailure::Malformed | IntakeFailure::Unknown),
                );
                self.stage = Stage::Searching;
            }
        }
    }

    /// Handles the outcome of a request after the search. Returns the offers to merge.
    pub fn handle_outcome(&mut self, outcome: MoveOutcome, agenda: &mut Agenda) -> Vec<SessionOffer> {
        let has_former = self.claim.as_ref().is_some_and(|it| it.former.is_some());
        match (self.stage, outcome) {
            (Stage::Checking, MoveOutcome::Held(held)) => {
                let (patience, claim) = (agenda.cluster.timeout / 2, self.claim.as_ref());
                self.is_found = held.is_some();
                match claim.filter(|it| it.goal != SessionSearchGoal::Discarded && self.is_found) {
                    None => return self.finish(agenda),
                    Some(claim) if agenda.cluster.is_any_recovering => {
                        self.stage = Stage::Settling(agenda.now + patience);
                        self.request.wait(agenda, MoveWait::OwnClaims(claim.sequence), Some(patience));
                    }
                    Some(_) => return self.merge_until(agenda.now + patience, agenda),
                }
            }
            (Stage::Settling(end), MoveOutcome::Done) if has_former => {
                let patience = agenda.short_patience().min(end - agenda.now);
                self.stage = Stage::Fencing(end);
                self.request.fence(agenda, FenceOrder { scope: FenceScope::Cluster, routes: None, patience });
            }
            (Stage::Settling(end) | Stage::Fencing(end), _) => return self.merge_until(end, agenda),
            (Stage::Merging, _) => return self.finish(agenda),
            (stage, outcome) => unreachable!("{outcome:?} is not awaited in {stage:?}"),
        }
        Vec::new()
    }

    /// Handles that no merge is running. Returns further offers to merge.
    pub fn handle_merged(&mut self, agenda: &mut Agenda) -> Vec<SessionOffer> {
        if self.stage == Stage::Merging { self.finish(agenda) } else { Vec::new() }
    }

    /// Ends the fetch because a connection opens the session. The holders of unused offers repeat them.
    pub fn end(mut self, agenda: &mut Agenda) -> FetchResult {
        if !self.is_finished() {
            self.wake_waiters(agenda);
        }
        self.result
    }

    fn end_search(&mut self, agenda: &mut Agenda) {
        let (Some(search), Some(claim)) = (self.search.take(), &self.claim) else { return };
        let discards = claim.goal == SessionSearchGoal::Discarded;
        let is_from_holder = self.source.as_ref().is_some_and(|it| search.has_asked(it));
        self.result.expects_stale_session = !discards && claim.former.is_some() && !is_from_holder;
        self.result.has_ended = discards && search.has_former_owner_denied();
        self.answers = search.into_offers().into_iter().map(|it| (it.node.clone(), Some(it))).collect();
        self.stage = Stage::Checking;
        self.request.call(agenda, SessionCall::ReadHeld);
    }

    fn merge_until(&mut self, end: Instant, agenda: &mut Agenda) -> Vec<SessionOffer> {
        let offers = self.take_offers();
        if offers.is_empty() {
            return self.finish(agenda);
        }
        self.stage = Stage::Merging;
        self.request.expire_in(agenda, end - agenda.now);
        offers
    }

    fn finish(&mut self, agenda: &mut Agenda) -> Vec<SessionOffer> {
        let former = self.claim.as_ref().and_then(|it| it.former.clone());
        let change = SessionChange::Sought { former, is_found: self.is_found };
        self.request.notify(agenda, SessionNotice::Report(change));
        self.stage = Stage::Finished;
        self.wake_waiters(agenda);
        self.withdraw_if_forsaken(agenda);
        self.take_offers()
    }

    fn take_offers(&mut self) -> Vec<SessionOffer> {
        let discards = self.claim.as_ref().is_some_and(|it| it.goal == SessionSearchGoal::Discarded);
        let offers = self.answers.drain(..).filter_map(|(_, offer)| offer);
        offers.filter(|it| !discards && Some(&it.node) != self.source.as_ref()).collect()
    }

    fn wake_waiters(&mut self, agenda: &mut Agenda) {
        self.request.cancel(agenda);
        self.settling.cancel(agenda);
        agenda.outputs.extend(self.waiters.iter().copied().map(MoveOutput::Wake));
    }

    fn withdraw_if_forsaken(&mut self, agenda: &mut Agenda) {
        if self.stage == Stage::Finished && self.waiters.is_empty() {
            self.stage = Stage::Over;
            self.request.notify(agenda, SessionNotice::Withdraw(self.result.claim));
        }
    }
}
