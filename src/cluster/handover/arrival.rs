//! The decisions of a node that has claimed a session and fetches it. They need no socket, clock or task: the
//! [driver](super::arrival_driver) carries out each [`ArrivalStep`] and reports its [`ArrivalOutcome`].
//!
//! | state | step | good outcome | otherwise |
//! |---|---|---|---|
//! | `Asking` | ask the former owner | `Choosing`, if it has the session | `AwaitingAll`, or `Choosing` if the time is over. If the client wants a new session, end |
//! | `AwaitingAll` | wait until all nodes have acknowledged the claim, so that all holders are known | `Choosing` | `Choosing` |
//! | `Choosing` | list the holders | `Taking` from the one with the newest claim | `AwaitingAll` once, then end |
//! | `Taking` | get the subscriptions | `Subscribing` | `Declining` |
//! | `Subscribing` | subscribe, and wait until all nodes know the routes | `TakingSnapshot` | `Declining` |
//! | `TakingSnapshot` | get the snapshot | `Installing` | `Declining` |
//! | `Installing` | continue with the session | end | `Declining` |
//! | `Declining` | tell the holder | `Taking` from the next one | `Asking` once more, if the holder has gone: its keeper answers |

use super::Holder;
use crate::thin::ThinSort;

/// The state machine with which this node fetches a session that it has claimed.
#[derive(Debug)]
pub struct SessionArrival {
    state: ArrivalState,
    /// Whether the client wants a new session. Then only the end of the old one is awaited.
    discards: bool,
    /// Whether the wait for offers is over, so that no further node is expected to offer the session.
    asked_all: bool,
    /// Whether a node that offered the session has fallen silent or withdrawn, and whether the one retry has been used.
    retry: (bool, bool),
    /// The nodes whose offers of the session have not been tried yet, the newest claim last.
    holders: Vec<Holder>,
}

/// The stage of fetching a session. The module's documentation lists the transitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ArrivalState {
    Asking,
    AwaitingAll,
    Choosing,
    Taking,
    Subscribing,
    TakingSnapshot,
    Installing,
    Declining,
    Over,
}

/// The next action for the task that fetches a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ArrivalStep {
    /// Asks the former owner for the session, or the node with a replica if that owner cannot be reached. Leads to
    /// [`ArrivalOutcome::Answered`].
    Ask,
    /// Waits until all nodes have acknowledged the claim. A node that has the session offers it before it acknowledges.
    AwaitAll,
    /// Lists the nodes that have offered the session. Leads to [`ArrivalOutcome::Listed`].
    ListHolders,
    /// Accepts the offer of this node, and waits for the subscriptions.
    Take(Holder),
    /// Subscribes the session here, and waits until every node that can be reached has the routes.
    Subscribe,
    /// Tells the node that has the session that the new routes are known, and waits for the session's snapshot.
    TakeSnapshot,
    /// Installs the received session on this node, and confirms that to the node that sent it.
    Install,
    /// Declines the offered session, for this reason.
    Decline(ArrivalFailure),
    /// Ends the fetch, and lets the client's CONNECT proceed. The listed nodes have older sessions that were not taken.
    Finish(Vec<Holder>),
}

/// The result of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ArrivalOutcome {
    /// Whether the former owner has the session.
    Answered(bool),
    /// The nodes that have offered the session.
    Listed(Vec<Holder>),
    /// The step is done.
    Done,
    /// The session does not arrive from this holder.
    Failed(ArrivalFailure),
    /// Another node has claimed the session since, or the time is over.
    Interrupted,
}

/// The reason why a session does not arrive from its holder.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArrivalFailure {
    /// The holder does not have the session, or not for this node.
    Gone,
    /// The holder does not answer, or its link is lost.
    Silent,
    /// The holder has sent a malformed session.
    Malformed,
    /// The session is empty, and the client may never have learned of it. There may be another session that it knows.
    Unknown,
    /// No connection waits for the session any more, or another node has claimed it.
    Unwanted,
}

impl SessionArrival {
    /// Returns the arrival of a session, with its first step.
    pub fn new(discards: bool) -> (SessionArrival, ArrivalStep) {
        (
            SessionArrival {
                state: ArrivalState::Asking,
                discards,
                asked_all: false,
                retry: (false, false),
                holders: Vec::new(),
            },
            ArrivalStep::Ask,
        )
    }

    /// Handles the outcome of the last step, and returns the next step. [`ArrivalStep::Finish`] is the last one.
    pub fn handle(&mut self, outcome: ArrivalOutcome) -> ArrivalStep {
        let (state, step) = match (self.state, outcome) {
            (ArrivalState::Asking, _) if self.discards => self.finish(),
            // A node hands a session only to the node with the newest claim, so there is no need to wait for all nodes.
            (ArrivalState::Asking, ArrivalOutcome::Answered(true)) => {
                (ArrivalState::Choosing, ArrivalStep::ListHolders)
            }
            (ArrivalState::Asking, ArrivalOutcome::Answered(false)) => {
                (ArrivalState::AwaitingAll, ArrivalStep::AwaitAll)
            }
            (ArrivalState::Asking | ArrivalState::AwaitingAll, _) => {
                self.asked_all = true;
                (ArrivalState::Choosing, ArrivalStep::ListHolders)
            }
            (ArrivalState::Choosing, ArrivalOutcome::Listed(mut holders)) => {
                holders.thin_sort_by_key(|holder| holder.claim);
                self.holders = holders;
                self.take_next()
            }
            (ArrivalState::Taking, ArrivalOutcome::Done) => {
                (ArrivalState::Subscribing, ArrivalStep::Subscribe)
            }
            (ArrivalState::Subscribing, ArrivalOutcome::Done) => {
                (ArrivalState::TakingSnapshot, ArrivalStep::TakeSnapshot)
            }
            (ArrivalState::TakingSnapshot, ArrivalOutcome::Done) => {
                (ArrivalState::Installing, ArrivalStep::Install)
            }
            (
                ArrivalState::Taking
                | ArrivalState::Subscribing
                | ArrivalState::TakingSnapshot
                | ArrivalState::Installing,
                ArrivalOutcome::Failed(failed),
            ) => {
                // Asks once more if the offering node fell silent or withdrew. A keeper withdraws its offer when the
                // session's own node is back, which then has the session.
                self.retry.0 |=
                    failed == ArrivalFailure::Silent || (failed == ArrivalFailure::Gone && self.asked_all);
                (ArrivalState::Declining, ArrivalStep::Decline(failed))
            }
            (ArrivalState::Declining, _) => self.take_next(),
            _ => self.finish(),
        };
        self.state = state;
        step
    }

    /// Takes the session of the holder with the newest claim. The former owner may have claimed the session without
    /// receiving it. Then another node still has it, and offers it to the node with the latest claim.
    fn take_next(&mut self) -> (ArrivalState, ArrivalStep) {
        debug_assert!(self.holders.is_sorted_by_key(|it| it.claim), "offers are not sorted by claim");
        match self.holders.pop() {
            Some(holder) => (ArrivalState::Taking, ArrivalStep::Take(holder)),
            None if self.retry == (true, false) => {
                (self.retry.1, self.asked_all) = (true, false);
                (ArrivalState::Asking, ArrivalStep::Ask)
            }
            None if !self.asked_all => (ArrivalState::AwaitingAll, ArrivalStep::AwaitAll),
            None => self.finish(),
        }
    }

    fn finish(&mut self) -> (ArrivalState, ArrivalStep) {
        (ArrivalState::Over, ArrivalStep::Finish(std::mem::take(&mut self.holders)))
    }
}
