//! Drives [`Moves`], the machine that moves a session to the node that its client has connected to. That machine's
//! documentation has the protocol.
//!
//! For example, client `car-7` leaves node A and connects to node B. On B, `pending_session` claims the session, and the
//! connection waits. `driver` then carries out the machine's output on both nodes, until B has the session.
//!
//! | file | job |
//! |---|---|
//! | `driver` | the one task that polls the machine |
//! | `calls`, `waits`, `lost_holders` | carry out its requests |
//! | `pending_session`, `move_permits` | the connections that wait for their sessions |
//! | `drain` | gives sessions to other nodes before a stop |
//! | `stale_sessions`, `late_wills` | follow up on sessions and wills that a partition has separated |

mod calls;
mod drain;
mod driver;
mod late_wills;
mod lost_holders;
mod move_permits;
mod pending_session;
mod stale_sessions;
mod waits;

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Instant;

use parking_lot::{Mutex, MutexGuard};
use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_custody::{ClientId, FenceScope, FencedOrigin, HandoverMessage, Moves};
use rumormq_gossip::{IncarnationId, NodeName, Stamp, Winner};
use rumormq_machine::clock;
use rumormq_machine::wakeups::earliest;
use tokio::sync::{Notify, oneshot};

use crate::cluster::context::ClusterContext;
use crate::cluster::custody::pins::MovedSessionPins;
use crate::cluster::custody::readers::CatchUpReaders;
use crate::cluster::delivery::forward::ForwardStreams;
use crate::cluster::sets::{Claim, ReplicatedSets};
pub use drain::{DrainTarget, preferred_node};
pub(in crate::cluster) use driver::run_session_moves;
use late_wills::LateWills;
use move_permits::SessionMovePermits;
pub use pending_session::{ConnectionSuperseded, PendingSession};

/// Manages the sessions that are moving to or from this node.
pub struct Handovers {
    context: Arc<ClusterContext>,
    streams: Arc<ForwardStreams>,
    sets: Arc<ReplicatedSets>,
    pub(in crate::cluster) pins: Arc<MovedSessionPins>,
    readers: Arc<CatchUpReaders>,
    /// No other lock is taken under this one.
    machine: Mutex<Moves>,
    /// Wakes the driver.
    has_output: Notify,
    /// The connections that wait for their sessions, and the callers that wait for fences, by their numbers.
    waiters: Mutex<HashMap<u64, oneshot::Sender<()>>>,
    fences: Mutex<HashMap<u64, WhenFenced>>,
    permits: Arc<SessionMovePermits>,
    /// For each restarted node, the clients whose sessions were moving to it when it last asked. See
    /// [`Handovers::has_sessions_returning_to`].
    moves_at_last_round: Mutex<HashMap<NodeName, (IncarnationId, HashSet<ClientId>)>>,
    late_wills: LateWills,
}

/// A callback for the end of a fence.
type WhenFenced = Box<dyn FnOnce(&Handovers, &[FencedOrigin]) + Send>;

impl Handovers {
    /// Creates the manager of session moves, with no move in progress.
    pub fn new(
        context: Arc<ClusterContext>,
        streams: Arc<ForwardStreams>,
        sets: Arc<ReplicatedSets>,
        pins: Arc<MovedSessionPins>,
        readers: Arc<CatchUpReaders>,
    ) -> Handovers {
        Handovers {
            machine: Mutex::new(Moves::new(clock::now())),
            has_output: Notify::new(),
            waiters: Mutex::default(),
            fences: Mutex::default(),
            permits: Arc::default(),
            moves_at_last_round: Mutex::default(),
            late_wills: LateWills::default(),
            context,
            streams,
            sets,
            pins,
            readers,
        }
    }

    /// Handles another node's claim that has become the newest on a session. If the session is here, it is offered to
    /// that node before the claim is acknowledged.
    pub(in crate::cluster) fn handle_winning_peer_claim(&self, winner: &Winner) {
        let Ok(id) = std::str::from_utf8(winner.entry.key()) else { return };
        let claim = Claim::of(winner);
        self.tell_late_will(id, &claim);
        // The fetch is read first, because it ends only when its session is here.
        let fetched = self.change(|moves| {
            moves.handle_claim_change(id);
            moves.fetch_claim(id)
        });
        let here = fetched.max(self.context.host.session_claim(id));
        let Some(own) = here.or_else(|| claim_of_replica_to_offer(id, &claim, &self.context)) else { return };
        // The session stays only if the claim here is strictly newer. Equal stamps are decided by node name, and the
        // other node has won.
        if own > claim.stamp {
            // The replicated claims may lack that of a session restored from a replica. The departure then claims it again.
            if own.0 < u64::MAX && fetched.is_none() {
                self.contest(id);
            }
            return;
        }
        SessionEvent::emit(id, || SessionChange::Claimed { by: claim.owner.clone() });
        self.contest(id);
        if own >= claim.value.discard_below {
            self.send_offer(id, &claim.owner, own);
        }
    }

    /// Handles that a session has no valid claim any more. Either the session here has ended with that, or it is claimed
    /// again. A claim that is taken back also hides those that other nodes have made meanwhile.
    pub(in crate::cluster) fn handle_claims_cleared(&self, id: &str) {
        match self.context.host.session_claim(id) {
            Some(_) => _ = self.contest(id),
            None => self.change(|moves| moves.handle_claim_change(id)),
        }
    }

    /// Handles a peer's message about a session or about streams.
    pub(in crate::cluster) fn handle_handover(&self, from: &IncarnationId, message: HandoverMessage) {
        match message {
            HandoverMessage::Adopt { id } => self.adopt(from, &id),
            HandoverMessage::AskNeeded { pins } => {
                self.pins.answer_needs(from.name.as_str(), pins, |origin| self.readers.knows(origin))
            }
            HandoverMessage::NotNeeded { pins } => self.pins.release_pins(&pins),
            message => self.change(|moves| moves.handle_message(from, message)),
        }
    }

    /// Returns when to call [`Handovers::handle_tick`].
    pub(in crate::cluster) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        earliest([self.pins.poll_timeout(now), self.poll_stale_sessions_timeout(now)])
    }

    /// Does the periodic work of sessions that have moved.
    pub(in crate::cluster) fn handle_tick(&self, now: Instant) {
        self.pins.handle_tick(|id| self.moves().is_departing(id), |origin| self.readers.knows(origin), now);
        self.review_stale_sessions(now);
    }

    /// Returns the clients whose sessions are being handed over.
    pub(in crate::cluster) fn departing(&self) -> Vec<ClientId> {
        self.moves().departing()
    }

    /// Returns the clients whose sessions are being handed over to this owner.
    pub(in crate::cluster) fn departing_to(&self, owner: &IncarnationId) -> Vec<ClientId> {
        let mut ids = self.departing();
        ids.retain(|id| self.sets.owner_elsewhere(id).is_some_and(|claim| claim.owner == *owner));
        ids
    }

    /// Returns a channel that gets a value when this node has delivered all that an origin has sent to it by now. It is
    /// closed without one if that takes long, or the origin cannot be reached.
    pub fn await_publishes_of(&self, origin: IncarnationId) -> oneshot::Receiver<()> {
        let (done, awaited) = oneshot::channel();
        let then =
            move |_: &Handovers, passed: &[FencedOrigin]| _ = (!passed.is_empty()).then(|| done.send(()));
        self.fence(FenceScope::Origin(origin), Box::new(then));
        awaited
    }

    fn fence(&self, scope: FenceScope, then: WhenFenced) {
        // The driver needs this lock to end the fence.
        let mut fences = self.fences.lock();
        fences.insert(self.change(|moves| moves.handle_fence(scope)), then);
    }

    /// Lets the machine decide whether the session here departs. Returns whether that was not running yet.
    fn contest(&self, id: &str) -> bool {
        self.change(|moves| moves.handle_contested(id, clock::now()))
    }

    fn send_offer(&self, id: &str, owner: &IncarnationId, own: Stamp) {
        if self.context.has_way_to(owner) {
            let offer = self.moves().offer(id, owner, own);
            self.context.send(owner, &offer);
        }
    }

    fn fetch_claim(&self, id: &str) -> Option<Stamp> {
        self.moves().fetch_claim(id)
    }

    /// Locks the machine for a question, or for the driver.
    fn moves(&self) -> MutexGuard<'_, Moves> {
        self.machine.lock()
    }

    /// Gives the machine input, and wakes the driver if there is output.
    fn change<T>(&self, change: impl FnOnce(&mut Moves) -> T) -> T {
        let mut moves = self.moves();
        let (result, has_output) = (change(&mut moves), moves.has_output());
        drop(moves);
        if has_output {
            self.has_output.notify_one();
        }
        result
    }
}

/// Returns the claim of a session of which this node has only a replica, if the replica must be offered to the claiming
/// node. This is so if the replica's node is dead. A node that has restarted with the session has the same
/// claim, and [asks for the replica](crate::cluster::custody::replicas) itself.
fn claim_of_replica_to_offer(id: &str, claim: &Claim, context: &ClusterContext) -> Option<Stamp> {
    let replicated = context.session_replica_of_down_node(id)?;
    let claim = claim.clone().applied_to(|| context.host.replicated_user(replicated.replica, id));
    (claim.stamp > replicated.claim && !claim.discards(replicated.claim)).then_some(replicated.claim)
}
