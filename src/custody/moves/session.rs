//! The parts that concern one session on this node, and the order between them.

use rumormq_gossip::IncarnationId;

use super::SessionOfferMessage;
use super::agenda::{Agenda, PartRequest};
use super::departure::Departure;
use super::fetch::Fetch;
use super::intake::{Intake, IntakeEnd};
use super::interface::*;

/// The moves of one session. It may be fetched while an earlier copy departs, if its client moves on and returns.
pub(super) struct SessionMoves {
    pub client: ClientId,
    pub fetch: Option<Fetch>,
    pub departure: Option<Departure>,
    intakes: Vec<Intake>,
    /// Whether a review of the session is among the inputs.
    pub is_listed: bool,
    /// The question for the newest claim, with which each review begins.
    review: PartRequest,
}

impl SessionMoves {
    pub fn new(client: ClientId) -> SessionMoves {
        let review = PartRequest::new(&client);
        SessionMoves { client, fetch: None, departure: None, intakes: Vec::new(), is_listed: false, review }
    }

    pub fn is_idle(&self) -> bool {
        self.fetch.is_none() && self.departure.is_none() && self.intakes.is_empty()
    }

    pub fn has_copy_elsewhere(&self) -> bool {
        self.intakes.iter().any(|it| it.taken_for().is_none())
    }

    pub fn merges(&self) -> usize {
        self.intakes.iter().filter(|it| it.is_merging()).count()
    }

    /// Lets all parts check their decisions against the newest claim and the present paths.
    pub fn review(&mut self, agenda: &mut Agenda) {
        if !self.is_idle() {
            self.review.call(agenda, SessionCall::ReadOwner);
        }
    }

    /// Handles the claim for the fetch with this number. Review the session then.
    pub fn handle_claimed(&mut self, number: u64, claim: FetchClaim, agenda: &mut Agenda) {
        if let Some(fetch) = self.fetch.as_mut().filter(|it| it.number == number) {
            // A running review may have read the claim before this one.
            self.review.cancel(agenda);
            fetch.handle_claimed(claim, agenda);
        }
    }

    /// Handles a node's offer, or with `None` its denial. Review the session then.
    pub fn handle_answer(&mut self, from: IncarnationId, offer: Option<SessionOffer>, agenda: &mut Agenda) {
        // A holder that offers its session again may have given up the running transfer.
        self.intakes
            .iter_mut()
            .filter(|it| it.offer.node == from && offer.is_some())
            .for_each(|it| it.doubt(agenda));
        match self.fetch.as_mut().filter(|it| !it.is_finished()) {
            Some(fetch) => fetch.handle_answer(from, offer),
            None => self.merge(Vec::from_iter(offer), agenda),
        }
    }

    pub fn handle_step(
        &mut self,
        from: IncarnationId,
        offer: u64,
        step: SessionOfferMessage,
        agenda: &mut Agenda,
    ) {
        use SessionOfferMessage::*;
        match (&step, &mut self.departure) {
            (Take { .. } | ShipAfter { .. } | Installed | Declined, Some(departure)) => {
                departure.handle_step(from, offer, step, agenda)
            }
            (Take { .. } | ShipAfter { .. }, None) => self.review.send_step(agenda, &from, offer, Gone),
            (NumberedPiece { .. } | Gone, _) => {
                let is_awaited = self.is_awaited();
                let intake =
                    self.intakes.iter_mut().find(|it| (&it.offer.node, it.offer.number) == (&from, offer));
                let end = intake.and_then(|it| it.handle_step(step, is_awaited, agenda));
                self.handle_intake_end(end, agenda);
            }
            (Installed | Declined | Unused1 | Unused2, _) => {}
        }
    }

    pub fn handle_outcome(&mut self, request: RequestId, outcome: MoveOutcome, agenda: &mut Agenda) {
        let (is_awaited, departs) = (self.is_awaited(), self.departure.is_some());
        if let Some(departure) = self.departure.as_mut().filter(|it| it.request.is(request)) {
            departure.handle_outcome(outcome, agenda);
        } else if let Some(intake) = self.intakes.iter_mut().find(|it| it.request.is(request)) {
            let end = intake.handle_outcome(outcome, is_awaited, agenda);
            self.handle_intake_end(end, agenda);
        } else if let MoveOutcome::Owner(claim) = outcome {
            self.handle_owner(claim, agenda);
        } else if let Some(fetch) = &mut self.fetch {
            match outcome {
                MoveOutcome::View(view) => self.intakes.extend(fetch.handle_view(view, departs, agenda)),
                _ if fetch.is_searching() || fetch.settling.is(request) => self.review_if_searching(agenda),
                outcome => {
                    let offers = fetch.handle_outcome(outcome, agenda);
                    self.merge(offers, agenda);
                }
            }
        }
    }

    /// Removes the parts that are over, and lets those go on that have waited for them.
    pub fn advance(&mut self, agenda: &mut Agenda) {
        self.intakes.retain(|it| !it.is_over());
        if self.merges() == 0 {
            let offers = self.fetch.as_mut().map(|it| it.handle_merged(agenda)).unwrap_or_default();
            self.merge(offers, agenda);
        }
        self.fetch.take_if(|it| it.is_over());
        self.departure.take_if(|it| it.is_over());
        if self.fetch.as_ref().is_none_or(Fetch::is_finished) {
            self.departure.iter_mut().filter(|it| it.is_new()).for_each(|it| it.start(agenda));
        }
        if self.is_idle() {
            self.review.cancel(agenda);
        }
    }

    /// Checks that each part waits for something that will come. Returns the number of open requests.
    pub fn check_invariants(&self, agenda: &Agenda) -> usize {
        let (client, fetch) = (&self.client, self.fetch.as_ref());
        assert!(!self.is_idle() && !self.is_listed, "{client} is listed without need");
        let is_fetching = fetch.is_some_and(|it| !it.is_finished());
        let is_awake = |it: &Departure| it.request.is_open(agenda) || it.is_new() && is_fetching;
        assert!(self.departure.iter().all(is_awake), "the departure of {client} is asleep");
        let is_awake = |it: &Fetch| it.request.is_open(agenda) != it.needs_no_request();
        assert!(fetch.is_none_or(is_awake), "the fetch of {client} is asleep");
        assert!(self.intakes.iter().all(|it| it.request.is_open(agenda)), "an intake of {client} is asleep");
        let taken = Vec::from_iter(self.intakes.iter().filter_map(Intake::taken_for));
        assert_eq!(
            taken,
            Vec::from_iter(fetch.filter(|it| it.is_taking()).map(Fetch::claim)),
            "for {client}"
        );
        let of_fetch = fetch.into_iter().flat_map(|it| [&it.request, &it.settling]);
        let others =
            self.intakes.iter().map(|it| &it.request).chain(self.departure.iter().map(|it| &it.request));
        of_fetch.chain(others).filter(|it| it.is_open(agenda)).count()
    }

    fn handle_owner(&mut self, claim: Option<PeerClaim>, agenda: &mut Agenda) {
        let taking = self.fetch.as_mut().filter(|it| it.is_taking());
        let wanted = taking.as_ref().map(|it| it.claim()).filter(|_| claim.is_none());
        let ends = Vec::from_iter(self.intakes.iter_mut().filter_map(|it| it.review(wanted, agenda)));
        if let Some((fetch, (holder, result))) = taking.zip(ends.into_iter().next()) {
            fetch.handle_intake(holder, result, agenda);
        }
        self.fetch.iter_mut().for_each(|it| it.review(claim.is_some(), agenda));
        self.departure.iter_mut().for_each(|it| it.review(claim.as_ref(), agenda));
    }

    fn handle_intake_end(&mut self, end: IntakeEnd, agenda: &mut Agenda) {
        if let Some((fetch, (holder, result))) = self.fetch.as_mut().filter(|it| it.is_taking()).zip(end) {
            fetch.handle_intake(holder, result, agenda);
            self.review_if_searching(agenda);
        }
    }

    fn review_if_searching(&mut self, agenda: &mut Agenda) {
        if self.fetch.as_ref().is_some_and(Fetch::is_searching) {
            self.review(agenda);
        }
    }

    /// Merges offered sessions. A holder with a running intake offers its session again if it still has one after that.
    fn merge(&mut self, offers: Vec<SessionOffer>, agenda: &mut Agenda) {
        for offer in offers {
            if self.intakes.iter().all(|it| it.offer.node != offer.node) {
                self.intakes.push(Intake::merge(&self.client, offer, agenda));
                self.intakes.retain(|it| !it.is_over());
            }
        }
    }

    fn is_awaited(&self) -> bool {
        self.fetch.as_ref().is_some_and(|it| it.last_waiter().is_some())
    }
}
