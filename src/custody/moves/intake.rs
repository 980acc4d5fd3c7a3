//! Receives a session that another node has offered: whole for a fetch, or as a stale session that is merged into the one
//! here. If a step fails or is late, the offer is declined, and its holder offers the session again.

use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, Stamp};

use super::SessionOfferMessage;
use super::agenda::{Agenda, PartRequest};
use super::departure::PUBLISH_WAIT_BEFORE_MERGE;
use super::fence::FenceOrder;
use super::interface::*;
use crate::event::SessionChange;

/// The most stale sessions that are merged at a time. Further ones are declined for now.
const CONCURRENT_SESSION_MERGES_MAX: usize = 1024;

/// The receiving of one offered session.
pub(super) struct Intake {
    pub request: PartRequest,
    pub offer: SessionOffer,
    /// The claim of the fetch. `None` for a merge.
    claim: Option<Stamp>,
    stage: Stage,
    began: Instant,
    way: Option<(u64, u64)>,
    /// The pieces so far of the record or the snapshot, and their number.
    received: (Vec<u8>, u32),
}

/// The thing for which an intake waits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// The subscriptions.
    Record,
    Admitting,
    /// The other nodes learn the new routes.
    Routing {
        routes: u64,
        next_from: u64,
    },
    /// The end of this node's own stream to the holder.
    Marking {
        routes: u64,
        next_from: u64,
    },
    Snapshot,
    /// The publishes on their way here. Some are in the snapshot, too, and are cheaper to drop before the installation.
    Fencing,
    Installing,
    /// Whether the session here is the one that the client knows.
    Judging,
    StaleSnapshot,
    Merging,
    /// The other nodes learn the routes of merged subscriptions. Until then, messages still go to the stale session.
    MergedRouting,
    /// The session is stored. Its holder keeps it until then, in case this node fails.
    Storing,
    Over,
}

/// The reason why a session does not arrive from its holder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
pub(super) enum IntakeFailure {
    /// The holder does not have the session, or not for this node.
    Gone,
    /// The holder does not answer, or its path is lost.
    Silent,
    /// The holder has sent a malformed session.
    Malformed,
    /// The session is empty, and the client may never have learned of it. There may be another session that it knows.
    Unknown,
    /// This node's claim does not count any more.
    Unwanted,
}

/// The end of an intake for a fetch: the holder, and whether its session is here now.
pub(super) type IntakeEnd = Option<(IncarnationId, Result<(), IntakeFailure>)>;

impl Intake {
    /// Takes a whole session for the fetch with this claim.
    pub fn take(client: &ClientId, offer: SessionOffer, claim: Stamp, agenda: &mut Agenda) -> Intake {
        let mut intake = Intake::new(client, offer, Some(claim), agenda);
        intake.ask(Stage::Record, SessionOfferMessage::Take { complete: true }, agenda);
        intake
    }

    /// Merges a stale session.
    pub fn merge(client: &ClientId, offer: SessionOffer, agenda: &mut Agenda) -> Intake {
        let mut intake = Intake::new(client, offer, None, agenda);
        agenda.merges += 1;
        match agenda.merges > CONCURRENT_SESSION_MERGES_MAX {
            true => intake.put_off(agenda),
            false => intake.request.call(agenda, SessionCall::ReadAwareness),
        }
        intake
    }

    fn new(client: &ClientId, offer: SessionOffer, claim: Option<Stamp>, agenda: &Agenda) -> Intake {
        let (request, way) = (PartRequest::new(client), agenda.peer(&offer.node).and_then(|it| it.way));
        Intake {
            request,
            offer,
            claim,
            stage: Stage::Judging,
            began: agenda.now,
            way,
            received: (Vec::new(), 0),
        }
    }

    /// Returns the claim for which a whole session is still on its way.
    pub fn taken_for(&self) -> Option<Stamp> {
        self.claim.filter(|_| self.is_running())
    }

    pub fn is_merging(&self) -> bool {
        self.claim.is_none() && self.is_running()
    }

    pub fn is_over(&self) -> bool {
        self.stage == Stage::Over
    }

    fn is_running(&self) -> bool {
        !matches!(self.stage, Stage::Storing | Stage::Over)
    }

    /// Handles the outcome of the intake's request. `is_awaited` says whether a connection waits for the session.
    pub fn handle_outcome(
        &mut self,
        outcome: MoveOutcome,
        is_awaited: bool,
        agenda: &mut Agenda,
    ) -> IntakeEnd {
        let holder = self.offer.node.clone();
        match (self.stage, outcome) {
            (Stage::Admitting, MoveOutcome::Admitted { is_unknown: true, .. }) if is_awaited => {
                return self.fail(IntakeFailure::Unknown, agenda);
            }
            (Stage::Admitting, MoveOutcome::Admitted { routes, next_from, .. }) => {
                self.await_routes(Stage::Routing { routes, next_from }, routes, agenda)
            }
            // An origin that lacks the routes does not pass the holder's fence, so the session reads its messages later.
            (Stage::Routing { routes, next_from }, _) => {
                self.stage = Stage::Marking { routes, next_from };
                self.request.wait(agenda, MoveWait::Mark { to: holder, routes: None }, None);
            }
            (Stage::Marking { routes, next_from }, MoveOutcome::Marked(StreamMark { sequence, .. })) => self
                .ask(Stage::Snapshot, SessionOfferMessage::ShipAfter { sequence, routes, next_from }, agenda),
            (Stage::Fencing, MoveOutcome::Fenced(passed)) => self.install(Some(passed), agenda),
            (Stage::Installing, MoveOutcome::Done) => {
                self.store(agenda);
                return Some((holder, Ok(())));
            }
            (Stage::Judging, MoveOutcome::Awareness(awareness)) => self.judge(awareness, agenda),
            (Stage::Merging, MoveOutcome::Merged(MergedSessionPart::Subscriptions { routed_by })) => {
                self.await_routes(Stage::MergedRouting, routed_by, agenda)
            }
            (Stage::MergedRouting, _) => self.put_off(agenda),
            (Stage::Merging, MoveOutcome::Merged(MergedSessionPart::All)) => self.store(agenda),
            (Stage::Storing, outcome) => {
                // The receipt may be lost.
                self.expect_offer(agenda);
                if matches!(outcome, MoveOutcome::Done) {
                    self.send(SessionOfferMessage::Installed, agenda);
                }
                self.leave(Stage::Over, agenda);
            }
            (Stage::Admitting | Stage::Installing | Stage::Merging, _) => {
                return self.fail(IntakeFailure::Malformed, agenda);
            }
            _ => return self.fail(IntakeFailure::Silent, agenda),
        }
        None
    }

    /// Handles a message of the holder.
    pub fn handle_step(
        &mut self,
        step: SessionOfferMessage,
        is_awaited: bool,
        agenda: &mut Agenda,
    ) -> IntakeEnd {
        let SessionOfferMessage::NumberedPiece { number, bytes, last } = step else {
            return self.needs_holder().then(|| self.fail(IntakeFailure::Gone, agenda))?;
        };
        if !self.awaits_piece() {
            return None;
        }
        // A piece may be lost on its way through a third node.
        if number != self.received.1 {
            return self.fail(IntakeFailure::Silent, agenda);
        }
        if self.received.0.len() + bytes.len() > MOVING_SESSION_BYTES_MAX {
            return self.fail(IntakeFailure::Malformed, agenda);
        }
        self.received.0.extend(bytes);
        self.received.1 += 1;
        match self.stage {
            _ if !last => self.await_piece(agenda),
            Stage::Record => {
                self.stage = Stage::Admitting;
                self.request.call(agenda, SessionCall::Admit(std::mem::take(&mut self.received).0));
            }
            Stage::Snapshot if is_awaited => self.install(None, agenda),
            Stage::Snapshot => {
                self.stage = Stage::Fencing;
                let patience = agenda.short_patience();
                self.request.fence(agenda, FenceOrder { scope: FenceScope::Site, routes: None, patience });
            }
            _ => {
                self.stage = Stage::Merging;
                let snapshot = std::mem::take(&mut self.received).0;
                self.request.call(agenda, SessionCall::Merge(self.offer.node.clone(), snapshot));
            }
        }
        None
    }

    /// Handles the present paths. `wanted` is the claim of the running fetch, if it still counts.
    pub fn review(&mut self, wanted: Option<Stamp>, agenda: &mut Agenda) -> IntakeEnd {
        // The node with a newer claim may be waiting for this one, and the holder serves only that node.
        if self.taken_for().is_some_and(|claim| Some(claim) != wanted) {
            return self.fail(IntakeFailure::Unwanted, agenda);
        }
        match agenda.peer(&self.offer.node).map(|it| it.way) {
            None if self.needs_holder() => return self.fail(IntakeFailure::Silent, agenda),
            Some(way) if std::mem::replace(&mut self.way, way) != way => self.doubt(agenda),
            _ => {}
        }
        None
    }

    /// Shortens the wait for the next piece, because a message may be lost.
    pub fn doubt(&mut self, agenda: &mut Agenda) {
        if self.awaits_piece() {
            self.request.shorten(agenda, agenda.patience_in_doubt(&self.offer.node));
        }
    }

    fn awaits_piece(&self) -> bool {
        matches!(self.stage, Stage::Record | Stage::Snapshot | Stage::StaleSnapshot)
    }

    fn needs_holder(&self) -> bool {
        self.awaits_piece() || matches!(self.stage, Stage::Routing { .. } | Stage::Marking { .. })
    }

    fn judge(&mut self, awareness: Option<ClientSessionAwareness>, agenda: &mut Agenda) {
        let from = self.offer.node.clone();
        match awareness {
            None => {
                self.send(SessionOfferMessage::Declined, agenda);
                self.leave(Stage::Over, agenda);
            }
            Some(ClientSessionAwareness::Known) => {
                self.request.notify(agenda, SessionNotice::Report(SessionChange::Merging { from }));
                self.ask(Stage::StaleSnapshot, SessionOfferMessage::Take { complete: false }, agenda);
            }
            // The client may still make the subscriptions that the stale session's messages belong to.
            Some(ClientSessionAwareness::Recent) => self.put_off(agenda),
            Some(ClientSessionAwareness::Unknown) => {
                self.request.notify(agenda, SessionNotice::Adopt(from));
                self.leave(Stage::Over, agenda);
            }
        }
    }

    fn ask(&mut self, stage: Stage, step: SessionOfferMessage, agenda: &mut Agenda) {
        self.stage = stage;
        self.send(step, agenda);
        self.await_piece(agenda);
    }

    fn await_piece(&mut self, agenda: &mut Agenda) {
        let fence =
            if self.stage == Stage::StaleSnapshot { PUBLISH_WAIT_BEFORE_MERGE } else { Duration::ZERO };
        // The holder may need a whole timeout to prepare the snapshot.
        let patience =
            agenda.peer(&self.offer.node).map(|_| fence + 2 * agenda.patience_with(&self.offer.node));
        self.request.expire_in(agenda, patience.unwrap_or_default());
    }

    fn await_routes(&mut self, stage: Stage, sequence: u64, agenda: &mut Agenda) {
        self.stage = stage;
        let patience = 2 * agenda.cluster.timeout;
        self.request.wait(agenda, MoveWait::OwnRoutes(sequence), Some(patience));
    }

    fn install(&mut self, passed: Option<Vec<FencedOrigin>>, agenda: &mut Agenda) {
        let (holder, snapshot) = (self.offer.node.clone(), std::mem::take(&mut self.received).0);
        let claim = self.claim.expect("only a fetch installs a session");
        self.stage = Stage::Installing;
        self.request
            .call(agenda, SessionCall::Install { holder, snapshot, claim, passed, began: self.began });
    }

    fn store(&mut self, agenda: &mut Agenda) {
        self.leave(Stage::Storing, agenda);
        self.request.wait(agenda, MoveWait::Stored, None);
    }

    fn fail(&mut self, failure: IntakeFailure, agenda: &mut Agenda) -> IntakeEnd {
        let from = self.offer.node.clone();
        if failure != IntakeFailure::Gone {
            self.send(SessionOfferMessage::Declined, agenda);
        }
        self.leave(Stage::Over, agenda);
        // Another node may have taken a stale session, and a client needs no session that it does not know.
        if failure != if self.claim.is_none() { IntakeFailure::Gone } else { IntakeFailure::Unknown } {
            self.request.notify(agenda, SessionNotice::Failed(from.clone()));
        }
        if self.claim.is_none() {
            self.expect_offer(agenda);
            return None;
        }
        self.request.notify(agenda, SessionNotice::Abandon);
        let change = SessionChange::NotArrived { from: from.clone(), why: failure.into() };
        self.request.notify(agenda, SessionNotice::Report(change));
        Some((from, Err(failure)))
    }

    /// Declines a merge for now.
    fn put_off(&mut self, agenda: &mut Agenda) {
        self.expect_offer(agenda);
        self.send(SessionOfferMessage::Declined, agenda);
        self.leave(Stage::Over, agenda);
    }

    /// Keeps the information that the session needs for a merge, until the holder has had the time for another offer.
    fn expect_offer(&self, agenda: &mut Agenda) {
        let timeout = agenda.peer(&self.offer.node).map_or(agenda.cluster.timeout, |it| it.timeout);
        // A holder that misses the answer to its offer waits for a whole timeout.
        let due = agenda.now + if self.claim.is_none() { 2 * timeout } else { Duration::ZERO };
        agenda.stale_sessions.expect_offer_until(&self.request.client, due, agenda.now);
    }

    /// Goes on to a stage in which nothing is received any more.
    fn leave(&mut self, stage: Stage, agenda: &mut Agenda) {
        agenda.merges -= usize::from(self.is_merging());
        self.stage = stage;
        self.request.cancel(agenda);
    }

    fn send(&self, step: SessionOfferMessage, agenda: &mut Agenda) {
        self.request.send_step(agenda, &self.offer.node, self.offer.number, step);
    }
}
