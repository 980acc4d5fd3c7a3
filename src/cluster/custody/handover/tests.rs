//! A holder and an owner hand a session over in a world without sockets and clocks, in which anything may fail.

use std::collections::VecDeque;
use std::time::Duration;

use proptest::prelude::*;
use rumormq_gossip::{Incarnation, IncarnationId, NodeName, Stamp};
use rumormq_wire::handover::SessionOfferMessage;

use super::SessionOfferingNode;
use super::arrival::{self, SessionFetchFailure, SessionFetchStateMachine};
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

fn holder(name: &str, claim: u64) -> SessionOfferingNode {
    SessionOfferingNode { incarnation_id: node(name), offer: claim, claim: Stamp(claim) }
}

/// Returns the step that follows these outcomes.
fn departs(
    outcomes: impl IntoIterator<Item = departure::SessionSendStepOutcome>,
) -> departure::SessionSendStep {
    let (mut departure, first) = SessionSendStateMachine::new(TIMEOUT);
    outcomes.into_iter().fold(first, |_, outcome| departure.handle(outcome))
}

fn arrives(
    discards: bool,
    outcomes: impl IntoIterator<Item = arrival::SessionFetchStepOutcome>,
) -> arrival::SessionFetchStep {
    let (mut arrival, first) = SessionFetchStateMachine::new(discards);
    outcomes.into_iter().fold(first, |_, outcome| arrival.handle(outcome))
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

#[test]
fn the_newest_session_is_taken_first() {
    use arrival::SessionFetchStep as Step;
    use arrival::SessionFetchStepOutcome::*;
    let listed = Listed(vec![holder("a@h", 3), holder("b@h", 7), holder("c@h", 5)]);
    let first = [Answered(true), listed.clone()];
    assert_eq!(arrives(false, first.clone()), Step::Take(holder("b@h", 7)));
    let declined = first.clone().into_iter().chain([Failed(self::SessionFetchFailure::Silent), Done]);
    assert_eq!(arrives(false, declined), Step::Take(holder("c@h", 5)));
    let taken = first.into_iter().chain([Done, Done, Done, Done]);
    assert_eq!(arrives(false, taken), Step::Finish(vec![holder("a@h", 3), holder("c@h", 5)]));
}

/// The former owner may have claimed the session without receiving it.
#[test]
fn a_session_that_its_former_owner_lacks_is_expected_from_all() {
    use arrival::SessionFetchStep as Step;
    use arrival::SessionFetchStepOutcome::*;
    let missing =
        [Answered(true), Listed(vec![holder("a@h", 3)]), Failed(self::SessionFetchFailure::Gone), Done];
    assert_eq!(arrives(false, missing.clone()), Step::AwaitAll);
    let others = missing.into_iter().chain([Done, Listed(vec![])]);
    assert_eq!(arrives(false, others), Step::Finish(vec![]), "it waits only once");
    assert_eq!(arrives(false, [Answered(false)]), Step::AwaitAll);
    assert_eq!(arrives(true, [Answered(false)]), Step::Finish(vec![]), "a new session needs no old one");
}

#[test]
fn a_session_is_asked_for_again_if_the_last_offer_is_withdrawn() {
    use arrival::SessionFetchStep as Step;
    use arrival::SessionFetchStepOutcome::*;
    let withdrawn = [
        Answered(false),
        Done,
        Listed(vec![holder("a@h", 3)]),
        Failed(self::SessionFetchFailure::Gone),
        Done,
    ];
    assert_eq!(arrives(false, withdrawn.clone()), Step::Ask);
    assert_eq!(arrives(false, [withdrawn.clone(), withdrawn].concat()), Step::Finish(vec![]), "only once");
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

    /// Carries out a step of the new owner. Returns `None` if it waits for a message.
    fn owner_does(&mut self, step: &arrival::SessionFetchStep) -> Option<arrival::SessionFetchStepOutcome> {
        use arrival::{SessionFetchStep as Step, SessionFetchStepOutcome as Outcome};
        let receive = |world: &mut World| match world.to_owner.pop_front() {
            Some(_) => Some(Outcome::Done),
            None if world.fails() => Some(Outcome::Failed(SessionFetchFailure::Silent)),
            None => None,
        };
        match step {
            Step::Ask => self.is_offered.then_some(Outcome::Answered(true)),
            Step::AwaitAll => Some(Outcome::Done),
            Step::ListHolders => {
                let is_offered = std::mem::take(&mut self.is_offered);
                Some(Outcome::Listed(if is_offered { vec![holder("a@h", 1)] } else { Vec::new() }))
            }
            Step::Take(_) | Step::TakeSnapshot => receive(self),
            Step::Subscribe if self.fails() => Some(Outcome::Failed(SessionFetchFailure::Malformed)),
            Step::Subscribe => Some(Outcome::Done),
            Step::Install => {
                self.is_installed = true;
                self.send_to_holder(SessionOfferMessage::Installed);
                Some(Outcome::Done)
            }
            Step::Decline(_) => {
                self.send_to_holder(SessionOfferMessage::Declined);
                Some(Outcome::Done)
            }
            Step::Finish(_) => None,
        }
    }

    /// Sends the message with which the owner begins a step.
    fn owner_begins(&mut self, step: &arrival::SessionFetchStep) {
        let message = match step {
            arrival::SessionFetchStep::Take(_) => SessionOfferMessage::Take { complete: true },
            arrival::SessionFetchStep::TakeSnapshot => {
                SessionOfferMessage::ShipAfter { sequence: 1, routes: 2, next_from: 3 }
            }
            _ => return,
        };
        self.send_to_holder(message);
    }
}

proptest! {
    /// The holder forgets the session only when the owner has it, so one of them always has it, whatever is lost.
    #[test]
    fn a_session_is_never_lost(failures in prop::collection::vec(prop::bool::weighted(0.3), 0..40)) {
        let mut world = World { is_held: true, failures: failures.into(), ..World::default() };
        let (mut departure, mut holder_step) = SessionSendStateMachine::new(TIMEOUT);
        let (mut arrival, mut owner_step) = SessionFetchStateMachine::new(false);
        for _ in 0..500 {
            let held = world.holder_does(&holder_step);
            let owned = world.owner_does(&owner_step);
            if held.is_none() && owned.is_none() {
                // Both wait for a message that was lost. The holder notices first.
                holder_step = departure.handle(departure::SessionSendStepOutcome::Failed);
                if !matches!(owner_step, arrival::SessionFetchStep::Finish(_)) {
                    owner_step = arrival.handle(arrival::SessionFetchStepOutcome::Failed(SessionFetchFailure::Silent));
                    world.owner_begins(&owner_step);
                }
                continue;
            }
            if let Some(outcome) = held {
                holder_step = departure.handle(outcome);
            }
            if let Some(outcome) = owned {
                owner_step = arrival.handle(outcome);
                world.owner_begins(&owner_step);
            }
            prop_assert!(world.is_held || world.is_installed);
            if matches!(owner_step, arrival::SessionFetchStep::Finish(_)) {
                if world.is_installed {
                    // An offer of a session that was taken is answered at once.
                    world.to_holder.push_back(SessionOfferMessage::Installed);
                } else {
                    // The next connection of the client begins anew.
                    (arrival, owner_step) = SessionFetchStateMachine::new(false);
                    world.to_owner.clear();
                    world.to_holder.clear();
                }
            }
            if holder_step == departure::SessionSendStep::End {
                break;
            }
        }
        prop_assert!(world.is_installed && !world.is_held, "the session has moved in the end");
    }
}
