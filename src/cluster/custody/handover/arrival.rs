//! The decisions of a node that has claimed a session and fetches it. They need no socket, clock or task: the
//! [driver](super::arrival_driver) carries out each [`SessionFetchStep`] and reports its [`SessionFetchStepOutcome`].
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

use super::SessionOfferingNode;

/// The state machine with which this node fetches a session that it has claimed.
#[derive(Debug)]
pub struct SessionFetchStateMachine {
    state: SessionFetchState,
    /// Whether the client wants a new session. Then only the end of the old one is awaited.
    discards: bool,
    /// Whether the wait for offers is over, so that no further node is expected to offer the session.
    asked_all: bool,
    /// Whether a node that offered the session has fallen silent or withdrawn, and whether the one retry has been used.
    retry: (bool, bool),
    /// The nodes whose offers of the session have not been tried yet, the newest claim last.
    holders: Vec<SessionOfferingNode>,
}

/// The stage of fetching a session. The module's documentation lists the transitions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum SessionFetchState {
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
pub enum SessionFetchStep {
    /// Asks the former owner for the session, or the node with a replica if that owner cannot be reached. Leads to
    /// [`SessionFetchStepOutcome::Answered`].
    Ask,
    /// Waits until all nodes have acknowledged the claim. A node that has the session offers it before it acknowledges.
    AwaitAll,
    /// Lists the nodes that have offered the session. Leads to [`SessionFetchStepOutcome::Listed`].
    ListHolders,
    /// Accepts the offer of this node, and waits for the subscriptions.
    Take(SessionOfferingNode),
    /// Subscribes the session here, and waits until every node that can be reached has the routes.
    Subscribe,
    /// Tells the node that has the session that the new routes are known, and waits for the session's snapshot.
    TakeSnapshot,
    /// Installs the received session on this node, and confirms that to the node that sent it.
    Install,
    /// Declines the offered session, for this reason.
    Decline(SessionFetchFailure),
    /// Ends the fetch, and lets the client's CONNECT proceed. The listed nodes have older sessions that were not taken.
    Finish(Vec<SessionOfferingNode>),
}

/// The result of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SessionFetchStepOutcome {
    /// Whether the former owner has the session.
    Answered(bool),
    /// The nodes that have offered the session.
    Listed(Vec<SessionOfferingNode>),
    /// The step is done.
    Done,
    /// The session does not arrive from this holder.
    Failed(SessionFetchFailure),
    /// Another node has claimed the session since, or the time is over.
    Interrupted,
}

/// The reason why a session does not arrive from its holder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
pub enum SessionFetchFailure {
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

impl SessionFetchStateMachine {
    /// Returns the arrival of a session, with its first step.
    pub fn new(discards: bool) -> (SessionFetchStateMachine, SessionFetchStep) {
        (
            SessionFetchStateMachine {
                state: SessionFetchState::Asking,
                discards,
                asked_all: false,
                retry: (false, false),
                holders: Vec::new(),
            },
            SessionFetchStep::Ask,
        )
    }

    /// Handles the outcome of the last step, and returns the next step. [`SessionFetchStep::Finish`] is the last one.
    pub fn handle(&mut self, outcome: SessionFetchStepOutcome) -> SessionFetchStep {
        let (state, step) = match (self.state, outcome) {
            (SessionFetchState::Asking, _) if self.discards => self.finish(),
            // A node hands a session only to the node with the newest claim, so there is no need to wait for all nodes.
            (SessionFetchState::Asking, SessionFetchStepOutcome::Answered(true)) => {
                (SessionFetchState::Choosing, SessionFetchStep::ListHolders)
            }
            (SessionFetchState::Asking, SessionFetchStepOutcome::Answered(false)) => {
                (SessionFetchState::AwaitingAll, SessionFetchStep::AwaitAll)
            }
            (SessionFetchState::Asking | SessionFetchState::AwaitingAll, _) => {
                self.asked_all = true;
                (SessionFetchState::Choosing, SessionFetchStep::ListHolders)
            }
            (SessionFetchState::Choosing, SessionFetchStepOutcome::Listed(mut holders)) => {
                holders.sort_by_key(|holder| holder.claim);
                self.holders = holders;
                self.fetch_from_newest_holder()
            }
            (SessionFetchState::Taking, SessionFetchStepOutcome::Done) => {
                (SessionFetchState::Subscribing, SessionFetchStep::Subscribe)
            }
            (SessionFetchState::Subscribing, SessionFetchStepOutcome::Done) => {
                (SessionFetchState::TakingSnapshot, SessionFetchStep::TakeSnapshot)
            }
            (SessionFetchState::TakingSnapshot, SessionFetchStepOutcome::Done) => {
                (SessionFetchState::Installing, SessionFetchStep::Install)
            }
            (
                SessionFetchState::Taking
                | SessionFetchState::Subscribing
                | SessionFetchState::TakingSnapshot
                | SessionFetchState::Installing,
                SessionFetchStepOutcome::Failed(failed),
            ) => {
                // Asks once more if the offering node fell silent or withdrew. A keeper withdraws its offer when the
                // session's own node is back, which then has the session.
                self.retry.0 |= failed == SessionFetchFailure::Silent
                    || (failed == SessionFetchFailure::Gone && self.asked_all);
                (SessionFetchState::Declining, SessionFetchStep::Decline(failed))
            }
            (SessionFetchState::Declining, _) => self.fetch_from_newest_holder(),
            _ => self.finish(),
        };
        self.state = state;
        step
    }

    /// Takes the session of the holder with the newest claim. The former owner may have claimed the session without
    /// receiving it. Then another node still has it, and offers it to the node with the latest claim.
    fn fetch_from_newest_holder(&mut self) -> (SessionFetchState, SessionFetchStep) {
        debug_assert!(self.holders.is_sorted_by_key(|it| it.claim), "offers are not sorted by claim");
        match self.holders.pop() {
            Some(holder) => (SessionFetchState::Taking, SessionFetchStep::Take(holder)),
            None if self.retry == (true, false) => {
                (self.retry.1, self.asked_all) = (true, false);
                (SessionFetchState::Asking, SessionFetchStep::Ask)
            }
            None if !self.asked_all => (SessionFetchState::AwaitingAll, SessionFetchStep::AwaitAll),
            None => self.finish(),
        }
    }

    fn finish(&mut self) -> (SessionFetchState, SessionFetchStep) {
        (SessionFetchState::Over, SessionFetchStep::Finish(std::mem::take(&mut self.holders)))
    }
}
