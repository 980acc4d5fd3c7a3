//! A holder and an owner hand a session over in a world without sockets and clocks, in which anything may fail.

use std::collections::VecDeque;
use std::time::Duration;

use proptest::prelude::*;
use rumormq_gossip::{Incarnation, IncarnationId, NodeName, Stamp};
use rumormq_wire::handover::SessionOfferMessage;

use super::departure::{self, NewOwnerRouteWatermark, SessionClaims, SessionSendStateMachine};
use crate::cluster::host::{ClaimPurpose, SessionPortion};
use crate::cluster::sets::{Claim, ClaimValue};

const TIMEOUT: Duration = Duration::from_secs(4);

fn node(name: &str) -> IncarnationId {
    IncarnationId { name: NodeName::parse(name).expect("a name"), incarnation: Incarnation(1) }
}

fn claim(owner: &str, stamp: u64) -> Claim {
    Claim { owner: node(owner), stamp: Stamp(stamp), value: ClaimValue::default() }
}

/// Returns the step that follows these outcomes.
fn departs(
    outcomes: impl IntoIterator<Item = departure::SessionSendStepOutcome>,
) -> departure::SessionSendStep {
    let (mut departure, first) = SessionSendStateMachine::new(TIMEOUT);
    outcomes.into_iter().fold(first, |_, outcome| departure.handle(outcome))
}

#[test]
fn the_claim_decides_what_becomes_of_a_session() {
    use departure::SessionSendStep as Step;
    use departure::SessionSendStepOutcome::Claims;
    let checked = |value: ClaimValue, own: u64| {
        let owner = Some(Claim { value, ..claim("b@h", 9) });
        departs([Claims(SessionClaims { owner, own: Some(Stamp(own)), ..SessionClaims::default() })])
    };
    let purpose = |step| match step {
        Step::Release(_, purpose) => purpose,
        other => panic!("{other:?}"),
    };
    let value = ClaimValue { discard_below: Stamp(5), ..ClaimValue::default() };
    assert_eq!(purpose(checked(value.clone(), 4)), ClaimPurpose::Discard);
    assert_eq!(purpose(checked(value.clone(), 5)), ClaimPurpose::Resume);
    assert_eq!(purpose(checked(ClaimValue { adopts: true, ..value }, 5)), ClaimPurpose::Keep);
    assert_eq!(departs([Claims(SessionClaims::default())]), Step::End, "it is this node's again");
    let end = Some(claim("b@h", 9));
    let ended = Claims(SessionClaims { end, ..SessionClaims::default() });
    assert!(matches!(departs([ended.clone()]), Step::Release(_, ClaimPurpose::Discard)));
    assert_eq!(departs([ended, departure::SessionSendStepOutcome::Released(false)]), Step::End);
}

/// The node with the session may see only the last of several claims.
#[test]
fn a_void_will_stays_void_after_further_claims() {
    let first = ClaimValue::discarding_older_sessions(Some(&claim("a@h", 3)), Stamp(7), true);
    assert_eq!((first.discard_below, first.cancel_wills_below), (Stamp(7), Stamp(7)));
    let next = ClaimValue::discarding_older_sessions(
        Some(&Claim { value: first, ..claim("b@h", 9) }),
        Stamp(8),
        false,
    );
    let next = Claim { value: next, ..claim("b@h", 11) };
    assert!(next.discards(Stamp(3)) && next.cancels_will(Stamp(3)));
    assert!(
        next.discards(Stamp(9)) && !next.cancels_will(Stamp(9)),
        "the client has waited for the end of this one"
    );
}

#[test]
fn a_holder_without_the_session_says_so() {
    use departure::SessionSendStep as Step;
    use departure::SessionSendStepOutcome::*;
    let checked = Claims(SessionClaims { owner: Some(claim("b@h", 9)), ..SessionClaims::default() });
    assert_eq!(departs([checked.clone(), Released(false)]), Step::Deny);
    assert_eq!(departs([checked, Released(false), Done]), Step::End);
}

/// A session that moves from one node to another, over links that lose messages.
#[derive(Default)]
struct World {
    to_owner: VecDeque<SessionOfferMessage>,
    to_holder: VecDeque<SessionOfferMessage>,
    /// Whether the holder has the session.
    is_held: bool,
    /// Whether the owner has continued with it.
    is_installed: bool,
    is_offered: bool,
    /// The pieces that the owner has got since it accepted an offer.
    pieces: Option<u8>,
    /// For each message and each wait, whether it fails.
    failures: VecDeque<bool>,
}

impl World {
    fn fails(&mut self) -> bool {
        self.failures.pop_front().unwrap_or(false)
    }

    fn send_piece(&mut self) {
        if !self.fails() {
            self.to_owner.push_back(SessionOfferMessage::NumberedPiece {
                number: 0,
                bytes: Vec::new(),
                last: true,
            });
        }
    }

    fn send_to_holder(&mut self, step: SessionOfferMessage) {
        if !self.fails() {
            self.to_holder.push_back(step);
        }
    }

    /// Carries out a step of the holder. Returns `None` if it waits for a message.
    fn holder_does(
        &mut self,
        step: &departure::SessionSendStep,
    ) -> Option<departure::SessionSendStepOutcome> {
        use departure::{SessionSendStep as Step, SessionSendStepOutcome as Outcome};
        Some(match step {
            Step::ReadClaims => Outcome::Claims(SessionClaims {
                owner: Some(claim("b@h", 9)),
                own: self.is_held.then_some(Stamp(1)),
                ..SessionClaims::default()
            }),
            Step::Release(..) => Outcome::Released(self.is_held),
            Step::Offer { .. } => {
                self.is_offered = true;
                Outcome::Done
            }
            Step::Receive { .. } => match self.to_holder.pop_front() {
                Some(step) => Outcome::Received(1, step),
                None if self.fails() => Outcome::Failed,
                None => return None,
            },
            Step::SendRecord(_) => {
                self.send_piece();
                Outcome::Done
            }
            Step::Fence(after) => {
                assert_eq!(*after, Some(NewOwnerRouteWatermark { sequence: 1, routes: 2, next_from: 3 }));
                if self.fails() { Outcome::Failed } else { Outcome::Done }
            }
            Step::SendSnapshot(_, portion) => {
                assert_eq!(*portion, SessionPortion::Whole);
                self.send_piece();
                Outcome::Done
            }
            Step::Forget => {
                assert!(self.is_installed, "the session is lost");
                self.is_held = false;
                Outcome::Done
            }
            Step::Deny | Step::Keep | Step::End | Step::Reclaim(..) => Outcome::Done,
        })
    }

    /// Lets the new owner react to an offer or a piece, or give up its wait. Returns whether it has done anything.
    fn owner_acts(&mut self) -> bool {
        let step = match (self.pieces, self.to_owner.pop_front()) {
            (None, _) if std::mem::take(&mut self.is_offered) => match self.is_installed {
                true => SessionOfferMessage::Installed,
                false => SessionOfferMessage::Take { complete: true },
            },
            (Some(0), Some(_)) => SessionOfferMessage::ShipAfter { sequence: 1, routes: 2, next_from: 3 },
            (Some(_), Some(_)) => SessionOfferMessage::Installed,
            (Some(_), None) if self.is_offered || self.fails() => SessionOfferMessage::Declined,
            _ => return false,
        };
        self.is_installed |= step == SessionOfferMessage::Installed;
        self.pieces = match step {
            SessionOfferMessage::Take { .. } => Some(0),
            SessionOfferMessage::ShipAfter { .. } => Some(1),
            _ => None,
        };
        self.send_to_holder(step);
        true
    }
}

proptest! {
    /// The holder forgets the session only when the owner has it, so one of them always has it, whatever is lost.
    #[test]
    fn a_session_is_never_lost(failures in prop::collection::vec(prop::bool::weighted(0.3), 0..40)) {
        let mut world = World { is_held: true, failures: failures.into(), ..World::default() };
        let (mut departure, mut step) = SessionSendStateMachine::new(TIMEOUT);
        for _ in 0..1000 {
            match (world.holder_does(&step), world.owner_acts()) {
                (Some(outcome), _) => step = departure.handle(outcome),
                // Both wait for a message that was lost.
                (None, false) => step = departure.handle(departure::SessionSendStepOutcome::Failed),
                (None, true) => {}
            }
            prop_assert!(world.is_held || world.is_installed);
        }
        prop_assert!(world.is_installed && !world.is_held, "the session has moved in the end");
    }
}
