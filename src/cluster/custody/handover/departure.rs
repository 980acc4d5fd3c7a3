//! The decisions of a node that hands over a session. They need no socket, clock or task: the
//! [driver](super::departure_driver) carries out each [`SessionSendStep`] and reports its [`SessionSendStepOutcome`].
//!
//! | state | step | good outcome | otherwise |
//! |---|---|---|---|
//! | `ReadingClaims` | wait for the client's packets, look who owns the session | `Releasing`, if another node does. If its claim is only a guess or was taken back, claim again and end | end |
//! | `Releasing` | end the client's connection here | `Offering`, if there is a session to hand over | say that there is none, end |
//! | `Offering` | offer the session | `Offered` | |
//! | `Offered` | wait for the new owner | `SendingRecord`, or `Fencing` if it wants only messages | `Pausing` |
//! | `SendingRecord` | send the subscriptions | `AwaitingRoutes` | `Pausing` |
//! | `AwaitingRoutes` | wait until all nodes know the new owner's routes | `Fencing` | `Pausing` |
//! | `Fencing` | wait for publishes that were matched before | `SendingSnapshot` | `Pausing` |
//! | `SendingSnapshot` | send a snapshot of the session | `AwaitingEnd` | `Pausing` |
//! | `AwaitingEnd` | wait until the new owner has stored it | forget the session, end | `Pausing` |
//! | `Pausing` | keep the session, and wait a little | `ReadingClaims` | |

use std::time::Duration;

use rumormq_gossip::Stamp;
use rumormq_wire::handover::SessionOfferMessage;

use crate::cluster::host::{ClaimPurpose, SessionPortion};
use crate::cluster::sets::Claim;

/// The state machine with which this node hands over a session that another node has claimed.
#[derive(Debug)]
pub struct SessionSendStateMachine {
    state: SessionSendState,
    /// The time within which a connect should have its session. Some steps take a multiple of it.
    timeout: Duration,
    /// Whether the node with the newest claim has been told that the session is here.
    is_known: bool,
}

/// The stage of handing over a session; the module's documentation lists the transitions. Each `u64` identifies the
/// offer that the new owner has accepted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SessionSendState {
    ReadingClaims,
    Releasing,
    Offering,
    Offered,
    SendingRecord(u64),
    AwaitingRoutes(u64),
    Fencing(u64, SessionPortion),
    SendingSnapshot(u64),
    AwaitingEnd,
    Pausing,
    Over,
}

/// The next action for the task that hands over a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SessionSendStep {
    /// Waits until the packets that the client has sent here are handled, and looks who owns the session. Leads to
    /// [`SessionSendStepOutcome::Claims`].
    ReadClaims,
    /// Claims the session again for this node. The fields are the session's current claim here, and the claim of its
    /// client's last connection.
    Reclaim(Stamp, Stamp),
    /// Gives the session up for this claim. Leads to [`SessionSendStepOutcome::Released`].
    Release(Claim, ClaimPurpose),
    /// Waits until all nodes have what the client has published here, and tells the new owner that there is no session.
    Deny,
    /// Offers the session to the new owner, unless that was done, and waits until all nodes have what the client has
    /// published here. So the client's publishes on its next node cannot overtake these.
    Offer {
        /// Whether the new owner has already been told that the session is here.
        is_known: bool,
    },
    /// Waits for the new owner's next message, about this offer if one is given. Leads to [`SessionSendStepOutcome::Received`].
    Receive {
        /// The number of the offer.
        offer: Option<u64>,
        /// The longest time to wait.
        patience: Duration,
        /// The longest time to wait once a third node has claimed the session. The awaited node may have crashed.
        patience_if_superseded: Duration,
    },
    /// Sends what the new owner needs to subscribe the session.
    SendRecord(u64),
    /// Waits until the publishes have arrived that other nodes had matched before they knew the new owner's routes.
    Fence(Option<NewOwnerRouteWatermark>),
    /// Takes a snapshot of the session, or of a part of it, and sends it.
    SendSnapshot(u64, SessionPortion),
    /// Forgets the session, because the new owner has stored it.
    Forget,
    /// Keeps the session, and waits a little before it is offered again.
    Keep,
    /// Nothing is left to do.
    End,
}

/// How far a session's new owner was in its routes and publishes when it had added the session's subscriptions. See
/// [`SessionOfferMessage::ShipAfter`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NewOwnerRouteWatermark {
    /// The last forward in the new owner's own stream to this node.
    pub sequence: u64,
    /// The sequence number of the new owner's last route change for the session.
    pub routes: u64,
    /// The number of the new owner's first publish that may have matched the session's new routes.
    pub next_from: u64,
}

/// The result of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SessionSendStepOutcome {
    /// The claims on the session.
    Claims(SessionClaims),
    /// Whether there is a session to hand over.
    Released(bool),
    /// A message of the new owner about the offer with this number.
    Received(u64, SessionOfferMessage),
    /// The step is done.
    Done,
    /// The new owner does not answer, cannot be reached, or does not own the session any more.
    Failed,
}

/// The claims on a session that is here.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SessionClaims {
    /// The newest claim, if it is another node's.
    pub owner: Option<Claim>,
    /// The claim with which the session is here.
    pub own: Option<Stamp>,
    /// The claim with which the client has last connected to the session here.
    pub connected: Stamp,
    /// Whether the client is still connected to this node.
    pub is_connected: bool,
    /// The claim that has ended the session, if no node owns it.
    pub end: Option<Claim>,
    /// Whether no node has a valid claim on the session, although the session needs one.
    pub lacks_claim: bool,
}

impl SessionSendStateMachine {
    /// Creates the state machine, and returns it with its first step. The claiming node has already been offered the
    /// session.
    pub fn new(timeout: Duration) -> (SessionSendStateMachine, SessionSendStep) {
        (
            SessionSendStateMachine { state: SessionSendState::ReadingClaims, timeout, is_known: true },
            SessionSendStep::ReadClaims,
        )
    }

    /// Handles the outcome of the last step, and returns the next step.
    pub fn handle(&mut self, outcome: SessionSendStepOutcome) -> SessionSendStep {
        let (state, step) = match (self.state, outcome) {
            (
                SessionSendState::ReadingClaims,
                SessionSendStepOutcome::Claims(SessionClaims {
                    owner: Some(claim),
                    own,
                    connected,
                    is_connected,
                    ..
                }),
            ) => {
                let is_guess = claim.value.adopts && (Stamp(1)..=connected).contains(&claim.connected());
                match own {
                    Some(own) if claim.discards(own) => {
                        (SessionSendState::Releasing, SessionSendStep::Release(claim, ClaimPurpose::Discard))
                    }
                    // Claims the session again if the claim here is newer, or the other node has only adopted a session
                    // whose client is connected here. `u64::MAX` stands for a claim that is still being made.
                    Some(own) if own.0 < u64::MAX && (own > claim.stamp || is_connected && is_guess) => {
                        (SessionSendState::Over, SessionSendStep::Reclaim(own, connected))
                    }
                    _ => {
                        let purpose = if claim.connected() > connected {
                            ClaimPurpose::Resume
                        } else {
                            ClaimPurpose::Keep
                        };
                        (SessionSendState::Releasing, SessionSendStep::Release(claim, purpose))
                    }
                }
            }
            (
                SessionSendState::ReadingClaims,
                SessionSendStepOutcome::Claims(SessionClaims { end: Some(end), .. }),
            ) => (SessionSendState::Over, SessionSendStep::Release(end, ClaimPurpose::Discard)),
            // Another node has withdrawn its claim without getting the session, so this node claims the session again.
            (
                SessionSendState::ReadingClaims,
                SessionSendStepOutcome::Claims(SessionClaims {
                    lacks_claim: true,
                    own: Some(own),
                    connected,
                    ..
                }),
            ) if (1..u64::MAX).contains(&own.0) => {
                (SessionSendState::Over, SessionSendStep::Reclaim(own, connected))
            }
            (SessionSendState::Releasing, SessionSendStepOutcome::Released(true)) => {
                let is_known = std::mem::replace(&mut self.is_known, false);
                (SessionSendState::Offering, SessionSendStep::Offer { is_known })
            }
            (SessionSendState::Releasing, _) => (SessionSendState::Over, SessionSendStep::Deny),
            (SessionSendState::Offering, _) => (SessionSendState::Offered, self.await_message_step(None, 1)),
            (SessionSendState::Offered, SessionSendStepOutcome::Received(offer, message)) => match message {
                SessionOfferMessage::Take { complete: true } => {
                    (SessionSendState::SendingRecord(offer), SessionSendStep::SendRecord(offer))
                }
                SessionOfferMessage::Take { complete: false } => (
                    SessionSendState::Fencing(offer, SessionPortion::StaleSession),
                    SessionSendStep::Fence(None),
                ),
                SessionOfferMessage::Installed => (SessionSendState::Over, SessionSendStep::Forget),
                // Keeps the session to offer it again: the new owner may have declined only because its client was not
                // connected yet.
                SessionOfferMessage::Declined => (SessionSendState::Pausing, SessionSendStep::Keep),
                _ => (SessionSendState::Offered, self.await_message_step(None, 1)),
            },
            (SessionSendState::SendingRecord(offer), SessionSendStepOutcome::Done) => {
                // Allows three timeouts, because the new owner waits for its routes to reach all nodes, as it does
                // before a SUBACK.
                (SessionSendState::AwaitingRoutes(offer), self.await_message_step(Some(offer), 3))
            }
            (
                SessionSendState::AwaitingRoutes(offer),
                SessionSendStepOutcome::Received(
                    _,
                    SessionOfferMessage::ShipAfter { sequence, routes, next_from },
                ),
            ) => {
                let routes = NewOwnerRouteWatermark { sequence, routes, next_from };
                (
                    SessionSendState::Fencing(offer, SessionPortion::Whole),
                    SessionSendStep::Fence(Some(routes)),
                )
            }
            (SessionSendState::Fencing(offer, portion), SessionSendStepOutcome::Done) => {
                (SessionSendState::SendingSnapshot(offer), SessionSendStep::SendSnapshot(offer, portion))
            }
            (SessionSendState::SendingSnapshot(offer), SessionSendStepOutcome::Done) => {
                // The new owner has the session, and answers when it is stored.
                let (patience, patience_if_superseded) = (3 * self.timeout, self.timeout / 4);
                (
                    SessionSendState::AwaitingEnd,
                    SessionSendStep::Receive { offer: Some(offer), patience, patience_if_superseded },
                )
            }
            (
                SessionSendState::AwaitingEnd,
                SessionSendStepOutcome::Received(_, SessionOfferMessage::Installed),
            ) => (SessionSendState::Over, SessionSendStep::Forget),
            (SessionSendState::ReadingClaims | SessionSendState::Over, _) => {
                (SessionSendState::Over, SessionSendStep::End)
            }
            (SessionSendState::Pausing, _) => (SessionSendState::ReadingClaims, SessionSendStep::ReadClaims),
            (
                SessionSendState::Offered
                | SessionSendState::SendingRecord(_)
                | SessionSendState::AwaitingRoutes(_)
                | SessionSendState::Fencing(..)
                | SessionSendState::SendingSnapshot(_)
                | SessionSendState::AwaitingEnd,
                _,
            ) => (SessionSendState::Pausing, SessionSendStep::Keep),
        };
        self.state = state;
        step
    }

    fn await_message_step(&self, offer: Option<u64>, timeouts: u32) -> SessionSendStep {
        let patience = timeouts * self.timeout;
        SessionSendStep::Receive { offer, patience, patience_if_superseded: Duration::ZERO }
    }
}
