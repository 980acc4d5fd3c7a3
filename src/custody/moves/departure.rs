//! Hands a session over to the node whose claim counts. A departure ends when that node has stored the session, or when
//! this node owns it again. A step that fails or is late leads to `Paused`, and the session stays here.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, Stamp};

use super::agenda::{Agenda, PartRequest};
use super::fence::{FenceOrder, OwnerRoutes};
use super::interface::*;
use super::{HandoverMessage, SessionOfferMessage};
use crate::StreamRetentionPinId;

/// How long a stale session waits for the publishes that other nodes have buffered for it, before it is sent.
pub(super) const PUBLISH_WAIT_BEFORE_MERGE: Duration = Duration::from_secs(10);
/// The pause before a session that no node has taken is offered again.
const SESSION_REOFFER_AFTER: Duration = Duration::from_millis(500);

/// The handing over of one session.
pub(super) struct Departure {
    pub request: PartRequest,
    stage: Stage,
    began: Instant,
    /// The claim for which the session was last released, and the path to its owner then.
    claim: Option<PeerClaim>,
    way: Option<(u64, u64)>,
    /// The claim with which the session is here.
    held: Stamp,
    /// The node that has got an offer since the last release.
    offered: Option<IncarnationId>,
    /// The last answer of each node to an offer, until the session is released for that node.
    answers: BTreeMap<IncarnationId, (u64, SessionOfferMessage)>,
    /// The routes of the session on the owner that takes it whole.
    routes: Option<OwnerRoutes>,
    /// The receiver and the offer of the last snapshot, and `held` at that time. Only its receipt counts.
    shipped: Option<(IncarnationId, u64, Stamp)>,
    /// The pins that make origins keep the messages which the snapshots lack.
    pins: Vec<StreamRetentionPinId>,
    /// Whether the session was contested again after the claims were read.
    is_outdated: bool,
}

/// The thing for which a departure waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// The end of a fetch: the session may still be on its way here.
    New,
    /// This node's readiness.
    Starting,
    /// The packets that the client has sent here.
    Draining,
    /// The claims.
    Reading,
    /// The end of the client's connection.
    Releasing,
    /// The spreading of the client's publishes, before the owner is told that there is no session.
    Denying,
    /// The check that there is still no session.
    Denied,
    /// The spreading of the client's publishes, so that those on its next node cannot overtake them.
    Flushing,
    /// The owner's answer to the offer.
    Offered,
    /// A step of the transfer for the offer with this number.
    Transfer(u64, Step),
    /// The time for the next offer.
    Paused,
    Over,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Step {
    EncodingRecord,
    SendingRecord,
    /// The owner subscribes the session, and waits until all nodes know its routes.
    AwaitingRoutes,
    /// The client's own publishes are confirmed.
    Confirming,
    /// The owner's routes arrive here. They may come through a third node, and so later than `ShipAfter`.
    Marking,
    /// The publishes of other nodes arrive. The number is that of this node's first publish with the owner's routes.
    Fencing(u64),
    EncodingSnapshot,
    SendingSnapshot,
    /// The owner stores the session.
    AwaitingReceipt,
}

impl Departure {
    pub fn new(client: &ClientId, now: Instant) -> Departure {
        Departure {
            request: PartRequest::new(client),
            stage: Stage::New,
            began: now,
            claim: None,
            way: None,
            held: Stamp::default(),
            offered: None,
            answers: BTreeMap::new(),
            routes: None,
            shipped: None,
            pins: Vec::new(),
            is_outdated: false,
        }
    }

    pub fn is_new(&self) -> bool {
        self.stage == Stage::New
    }

    pub fn is_over(&self) -> bool {
        self.stage == Stage::Over
    }

    pub fn note_offered(&mut self, to: &IncarnationId) {
        self.offered = Some(to.clone());
    }

    pub fn handle_contested(&mut self) {
        self.is_outdated = true;
    }

    pub fn start(&mut self, agenda: &mut Agenda) {
        let (wait, patience) = (MoveWait::Readiness(self.request.client.clone()), agenda.cluster.timeout / 2);
        self.wait(Stage::Starting, wait, Some(patience), agenda);
    }

    pub fn handle_outcome(&mut self, outcome: MoveOutcome, agenda: &mut Agenda) {
        match (self.stage, outcome) {
            (Stage::Starting, _) => {
                self.request.notify(agenda, SessionNotice::Revive);
                self.drain(agenda);
            }
            (Stage::Draining, _) => {
                self.is_outdated = false;
                self.call(Stage::Reading, SessionCall::ReadClaims, agenda);
            }
            (Stage::Reading, MoveOutcome::Claims(claims)) => self.decide(claims, agenda),
            (Stage::Releasing, MoveOutcome::Held(Some(held))) => {
                let owner = self.owner();
                self.held = held;
                let is_answered =
                    self.answers.get(&owner).is_some_and(|it| it.1 != SessionOfferMessage::Declined);
                if self.offered.take().as_ref() != Some(&owner) && !is_answered {
                    self.answers.remove(&owner);
                    self.offer(agenda);
                }
                self.wait(Stage::Flushing, MoveWait::OwnPublishes, Some(agenda.short_patience()), agenda);
            }
            (Stage::Releasing, _) => {
                self.wait(Stage::Denying, MoveWait::OwnPublishes, Some(agenda.short_patience()), agenda)
            }
            (Stage::Denying, _) => self.call(Stage::Denied, SessionCall::ReadHeld, agenda),
            (Stage::Denied, MoveOutcome::Held(None)) => {
                agenda.send(&self.owner(), HandoverMessage::Nothing { id: self.request.id() });
                self.end(agenda);
            }
            (Stage::Denied, _) => self.pause(agenda),
            (Stage::Flushing, _) => self.await_answer(agenda),
            (Stage::Offered, _) => self.retry(agenda),
            (Stage::Transfer(offer, step), outcome) => self.transfer(offer, step, outcome, agenda),
            (Stage::Paused, _) => self.drain(agenda),
            (Stage::New | Stage::Reading | Stage::Over, outcome) => {
                unreachable!("{outcome:?} is not awaited")
            }
        }
    }

    /// Handles a message of a node that has claimed the session.
    pub fn handle_step(
        &mut self,
        from: IncarnationId,
        offer: u64,
        step: SessionOfferMessage,
        agenda: &mut Agenda,
    ) {
        use SessionOfferMessage::{Declined, Installed, ShipAfter, Take};
        let is_owner = self.is_owner(&from);
        match (self.stage, step) {
            (
                Stage::Transfer(own, Step::SendingRecord | Step::AwaitingRoutes),
                ShipAfter { sequence, routes, next_from },
            ) if is_owner && own == offer => {
                let mark = StreamMark { sequence, publishes: next_from };
                self.routes = Some(OwnerRoutes { owner: from, sequence: routes, mark });
                self.confirm_publishes(offer, agenda);
            }
            (_, ShipAfter { .. }) => self.request.send_step(agenda, &from, offer, SessionOfferMessage::Gone),
            (Stage::Transfer(own, _), Installed) if is_owner && self.is_receipt(offer) => {
                if own != offer {
                    self.request.send_step(agenda, &from, own, SessionOfferMessage::Gone);
                }
                self.forget(agenda);
            }
            (Stage::Transfer(own, _), Declined) if is_owner && own == offer => {
                self.stage = Stage::Offered;
                self.retry_later(agenda);
            }
            // The owner has begun anew.
            (Stage::Transfer(..), step @ Take { .. }) if is_owner => {
                self.answers.insert(from, (offer, step));
                self.retry(agenda);
            }
            (Stage::Transfer(..), _) | (Stage::Paused, Declined) if is_owner => {}
            (stage, step) => {
                self.answers.insert(from, (offer, step));
                match stage {
                    Stage::Offered if is_owner => self.await_answer(agenda),
                    Stage::Paused if is_owner => self.drain(agenda),
                    _ => {}
                }
            }
        }
    }

    /// Handles a node's question for the session.
    pub fn handle_ask(&mut self, from: &IncarnationId, agenda: &mut Agenda) {
        match self.stage {
            _ if !self.is_owner(from) => {}
            // Messages between sites are not repeated, so the offer may be lost.
            Stage::Offered if agenda.peer(from).is_some_and(|it| it.is_far) => self.offer(agenda),
            // An owner that takes a session asks for none, so it has given up.
            Stage::Transfer(..) => self.doubt(agenda),
            _ => {}
        }
    }

    /// Handles the newest claim of another node, and the present paths.
    pub fn review(&mut self, claim: Option<&PeerClaim>, agenda: &mut Agenda) {
        let Some(own) = &self.claim else { return };
        let (is_same, is_same_owner) = (claim == Some(own), claim.is_some_and(|it| it.owner == own.owner));
        let way = agenda.peer(&own.owner).map(|it| it.way);
        let is_new_way = std::mem::replace(&mut self.way, way.flatten()) != way.flatten();
        match self.stage {
            Stage::Paused if self.is_outdated || !is_same || is_new_way && way.is_some() => {
                self.drain(agenda)
            }
            // The former owner may have the session, and confirm it in a moment.
            Stage::Transfer(_, Step::AwaitingReceipt) if !is_same_owner && way.is_some() => {
                self.request.shorten(agenda, agenda.short_patience())
            }
            Stage::Flushing | Stage::Offered if !is_same => self.retry(agenda),
            Stage::Transfer(..) if !is_same_owner => self.retry(agenda),
            Stage::Offered | Stage::Transfer(..) if way.is_none() => self.retry_later(agenda),
            Stage::Offered | Stage::Transfer(..) if is_new_way => self.doubt(agenda),
            _ => {}
        }
    }

    fn decide(&mut self, claims: SessionClaims, agenda: &mut Agenda) {
        let SessionClaims { owner, own, connected, connected_there, .. } = claims;
        let own = own.filter(|own| own.0 < u64::MAX);
        let Some(claim) = owner else {
            // A claim that was taken back also hides the claim of this node.
            let reclaimed = own.filter(|own| claims.lacks_claim && own.0 > 0);
            let notice = claims.end.map(SessionNotice::Discard);
            let notice = notice.or(reclaimed.map(|own| SessionNotice::Reclaim(own, connected)));
            notice.into_iter().for_each(|it| self.request.notify(agenda, it));
            return self.end(agenda);
        };
        // The other node has only adopted a session whose client is still connected here.
        let is_mistaken =
            claims.is_connected && claims.adopts && (Stamp(1)..=connected).contains(&connected_there);
        let purpose = match own {
            _ if claims.discards => ClaimPurpose::Discard,
            Some(own) if own > claim.stamp || is_mistaken => {
                self.request.notify(agenda, SessionNotice::Reclaim(own, connected));
                return self.end(agenda);
            }
            _ if connected_there > connected => ClaimPurpose::Resume,
            _ => ClaimPurpose::Keep,
        };
        self.call(Stage::Releasing, SessionCall::Release(claim.stamp, purpose), agenda);
        self.way = agenda.peer(&claim.owner).and_then(|it| it.way);
        self.claim = Some(claim);
    }

    fn await_answer(&mut self, agenda: &mut Agenda) {
        let owner = self.owner();
        self.stage = Stage::Offered;
        match (self.answers.remove(&owner), agenda.peer(&owner).copied()) {
            (Some((offer, SessionOfferMessage::Installed)), _) if self.is_receipt(offer) => {
                self.forget(agenda)
            }
            // The owner may have declined only because its client has just connected.
            (Some((_, SessionOfferMessage::Declined)), _) | (_, None) => self.retry_later(agenda),
            (Some((offer, SessionOfferMessage::Take { complete: true })), _) => {
                self.call(Stage::Transfer(offer, Step::EncodingRecord), SessionCall::EncodeRecord, agenda)
            }
            (Some((offer, SessionOfferMessage::Take { complete: false })), _) => {
                self.routes = None;
                self.confirm_publishes(offer, agenda);
            }
            (answer, Some(peer)) => {
                // The receipt for another snapshot has stood in for an offer.
                if answer.is_some() {
                    self.offer(agenda);
                }
                // Another site drops the offers of a node that it has not heard of yet, so the first are repeated soon.
                let first = match agenda.cluster.is_starting && peer.is_far {
                    true => SESSION_REOFFER_AFTER + 2 * peer.round_trip,
                    false => agenda.cluster.timeout,
                };
                self.request.expire_in(agenda, peer.timeout.min(first + (agenda.now - self.began)));
            }
        }
    }

    fn confirm_publishes(&mut self, offer: u64, agenda: &mut Agenda) {
        let wait = MoveWait::ClientPublishes(self.request.client.clone());
        self.wait(Stage::Transfer(offer, Step::Confirming), wait, Some(agenda.cluster.timeout / 2), agenda);
    }

    fn transfer(&mut self, offer: u64, step: Step, outcome: MoveOutcome, agenda: &mut Agenda) {
        let (owner, client) = (self.owner(), self.request.client.clone());
        let (patience, at) = (agenda.patience_with(&owner), |step| Stage::Transfer(offer, step));
        match (step, outcome) {
            (Step::EncodingRecord, MoveOutcome::Encoded(bytes, _)) => {
                let wait = MoveWait::Transmit { to: owner, client, offer, bytes };
                self.wait(at(Step::SendingRecord), wait, None, agenda);
            }
            // The owner waits up to twice the time for its routes.
            (Step::SendingRecord, MoveOutcome::Done) => {
                self.stage = at(Step::AwaitingRoutes);
                self.request.expire_in(agenda, 3 * patience);
            }
            (Step::Confirming, _) => {
                let routes = self.routes.as_ref().map(|it| (owner.clone(), it.sequence));
                self.wait(at(Step::Marking), MoveWait::Mark { to: owner, routes }, Some(patience), agenda);
            }
            (Step::Marking, MoveOutcome::Marked(mark)) => {
                let routes = self.routes.clone();
                let patience =
                    if routes.is_some() { agenda.short_patience() } else { PUBLISH_WAIT_BEFORE_MERGE };
                self.stage = at(Step::Fencing(mark.publishes));
                self.request.fence(agenda, FenceOrder { scope: FenceScope::Site, routes, patience });
            }
            (Step::Fencing(own_publishes), MoveOutcome::Fenced(passed)) => {
                let portion =
                    if self.routes.is_some() { SessionPortion::Whole } else { SessionPortion::StaleSession };
                let call = SessionCall::EncodeSnapshot { owner, portion, passed, own_publishes };
                self.call(at(Step::EncodingSnapshot), call, agenda);
            }
            (Step::EncodingSnapshot, MoveOutcome::Encoded(bytes, mut pins)) => {
                pins.retain(|pin| !self.pins.contains(pin));
                self.pins.extend(pins);
                self.shipped = Some((owner.clone(), offer, self.held));
                let wait = MoveWait::Transmit { to: owner, client, offer, bytes };
                self.wait(at(Step::SendingSnapshot), wait, None, agenda);
            }
            (Step::SendingSnapshot, MoveOutcome::Done) => {
                self.stage = at(Step::AwaitingReceipt);
                self.request.expire_in(agenda, 3 * patience);
            }
            _ => self.retry_later(agenda),
        }
    }

    /// Shortens the wait for the owner, because a message may be lost.
    fn doubt(&mut self, agenda: &mut Agenda) {
        self.request.shorten(agenda, agenda.patience_in_doubt(&self.owner()));
    }

    fn offer(&mut self, agenda: &mut Agenda) {
        let offer =
            HandoverMessage::Holding { id: self.request.id(), offer: agenda.number(), claim: self.held };
        agenda.send(&self.owner(), offer);
    }

    fn retry(&mut self, agenda: &mut Agenda) {
        self.keep(agenda);
        self.drain(agenda);
    }

    fn retry_later(&mut self, agenda: &mut Agenda) {
        self.keep(agenda);
        self.pause(agenda);
    }

    /// Keeps the released session here.
    fn keep(&mut self, agenda: &mut Agenda) {
        let owner = self.owner();
        self.request.cancel(agenda);
        if let Stage::Transfer(offer, _) = self.stage {
            self.request.send_step(agenda, &owner, offer, SessionOfferMessage::Gone);
        }
        // While the owner answers, it may still confirm the last snapshot, so origins must go on keeping its messages.
        if !agenda.peer(&owner).is_some_and(|it| it.answers) {
            self.unpin(agenda);
        }
        self.offered.take_if(|it| *it == owner);
        self.request.notify(agenda, SessionNotice::Keep(owner));
    }

    fn forget(&mut self, agenda: &mut Agenda) {
        let notice = SessionNotice::Forget(self.owner(), std::mem::take(&mut self.pins));
        self.request.notify(agenda, notice);
        self.end(agenda);
    }

    fn pause(&mut self, agenda: &mut Agenda) {
        if self.is_outdated {
            return self.drain(agenda);
        }
        self.stage = Stage::Paused;
        self.request.expire_in(agenda, SESSION_REOFFER_AFTER);
    }

    fn drain(&mut self, agenda: &mut Agenda) {
        let wait = MoveWait::ClientInput(self.request.client.clone());
        self.wait(Stage::Draining, wait, Some(agenda.short_patience()), agenda);
    }

    fn end(&mut self, agenda: &mut Agenda) {
        self.request.cancel(agenda);
        self.unpin(agenda);
        // The session may have returned and have been claimed again in the meantime.
        if self.is_outdated {
            self.stage = Stage::New;
            return;
        }
        self.stage = Stage::Over;
        for (node, (offer, step)) in std::mem::take(&mut self.answers) {
            if matches!(step, SessionOfferMessage::Take { .. }) {
                self.request.send_step(agenda, &node, offer, SessionOfferMessage::Gone);
            }
        }
    }

    fn unpin(&mut self, agenda: &mut Agenda) {
        self.shipped = None;
        if !self.pins.is_empty() {
            let notice = SessionNotice::Unpin(std::mem::take(&mut self.pins));
            self.request.notify(agenda, notice);
        }
    }

    fn is_receipt(&self, offer: u64) -> bool {
        self.shipped == Some((self.owner(), offer, self.held))
    }

    fn is_owner(&self, node: &IncarnationId) -> bool {
        self.claim.as_ref().is_some_and(|it| it.owner == *node)
    }

    fn owner(&self) -> IncarnationId {
        self.claim.as_ref().expect("the session was released for a claim").owner.clone()
    }

    fn call(&mut self, stage: Stage, call: SessionCall, agenda: &mut Agenda) {
        self.stage = stage;
        self.request.call(agenda, call);
    }

    fn wait(&mut self, stage: Stage, wait: MoveWait, patience: Option<Duration>, agenda: &mut Agenda) {
        self.stage = stage;
        self.request.wait(agenda, wait, patience);
    }
}
