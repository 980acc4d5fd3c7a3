//! Moves a session to the node that its client has connected to.
//!
//! For example, client `car-7` subscribes to `cmd/car-7` on node A, and later reconnects to node B. B claims the
//! session, fetches its subscriptions and queued messages from A, and then sends CONNACK with Session Present.
//!
//! The *owner* of a session is the node with the newest claim on it. A *holder* is any other node that has the session,
//! usually the former owner. An *origin* is a node whose clients have published messages that match the session's
//! subscriptions. Each origin keeps what it has sent to another node in a *stream*, in which every session has a
//! *position*. A session moves in two parts: the *snapshot*, and messages from origins that the holder could not reach
//! then. The owner [reads](crate::cluster::custody::readers) them later.
//!
//! | step | message | from, to |
//! |---|---|---|
//! | 1. The client connects. Its node claims the session on all nodes, and asks the former owner. | `Ask` | owner, holder |
//! | 2. The holder ends the client's old connection, and goes on queueing messages for it. | `Holding`, or `Nothing` | holder, owner |
//! | 3. The owner takes the newest session that it is offered. | `Take` | owner, holder |
//! | 4. The holder sends the subscriptions. | `NumberedPiece` | holder, owner |
//! | 5. The owner subscribes them, and holds what arrives until all nodes know its routes. | `ShipAfter` | owner, holder |
//! | 6. The holder waits for publishes that were on their way to it before all nodes knew these routes. | `FenceAfter`, `FencedAfter` | holder, origins |
//! | 7. The holder sends the snapshot, with its positions in the streams of origins that it cannot reach. | `NumberedPiece` | holder, owner |
//! | 8. The owner goes on with the session, and lets the client in. | | |
//! | 9. The holder forgets the session as soon as it is stored: on the owner's disk, and on the node that has the owner's replica. | `Installed` | owner, holder |
//! | 10. The owner reads what origins that could not be reached have for the session. Then it tells the former owner, which lets them delete it. | `FinishedCatchUpRange` | owner, former owner |
//!
//! If a step fails or takes too long, the holder keeps its session and offers it again (`Declined`, `Gone`). The owner's
//! [search](rumormq_custody::SessionSearch) waits for that until the holder is dead.
//!
//! - *The holder is dead or cut off*, which looks the same: the node with a [replica](crate::cluster::custody::replicas) of its sessions
//!   answers in its place. The replica has everything that clients were told until the node was cut off. If there is
//!   none, or it cannot be reached either, the client gets a new session.
//! - *The holder is back*: its session is *stale* now, and is merged into the owner's. If the owner has only adopted
//!   the session and the client is still connected to the holder, the holder claims it again.
//! - *A node leaves*: it asks others to claim its sessions (`Adopt`, see `drain`). These claims give way to a client
//!   that connects elsewhere.
//! - *The client wants a new session*: nothing moves. Its node only waits until the old session has ended.
//!
//! `departure` decides what a holder does next, and the search does that for an owner. They are state machines without
//! sockets, clocks and tasks. Their drivers carry out the steps, one task for each session that moves.

mod arrival_driver;
mod arrivals;
mod deadline;
mod departure;
mod departure_driver;
mod drain;
mod late_wills;
mod lost_holders;
mod move_permits;
mod pending_session;
mod stale_sessions;
#[cfg(test)]
mod tests;
mod transfer;

use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::SessionOffer;
use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_gossip::{IncarnationId, NodeName, Stamp, Winner};
use rumormq_machine::spawn_in;
use rumormq_machine::wakeups::earliest;
use rumormq_wire::handover::{HandoverMessage, SessionOfferMessage};
use tokio::sync::mpsc;
use tokio::task::JoinSet;

use crate::cluster::context::ClusterContext;
use crate::cluster::custody::fences::{InFlightPublishFences, PublishFenceReply};
use crate::cluster::custody::pins::MovedSessionPins;
use crate::cluster::custody::readers::CatchUpReaders;
use crate::cluster::delivery::forward::ForwardStreams;
use crate::cluster::sets::{Claim, ReplicatedSets};
use arrivals::{SessionAnswer, SessionFetchInput, SessionFetches};
pub use drain::{DrainTarget, preferred_node};
use late_wills::LateWills;
use lost_holders::IsJudged;
use move_permits::SessionMovePermits;
pub use pending_session::{ConnectionSuperseded, PendingSession};
use stale_sessions::ExpectedStaleSessions;

/// How many messages of one handover may wait for its task.
const HANDOVER_INBOX_MESSAGES_MAX: usize = 1024;
/// How long an older session waits for the publishes that other nodes have buffered for it, before it is sent to be
/// merged.
const PUBLISH_WAIT_BEFORE_MERGE: Duration = Duration::from_secs(10);
/// How many stale sessions are merged at the same time. Others have to wait.
const CONCURRENT_SESSION_MERGES_MAX: usize = 1024;

/// Manages the sessions that are moving to or from this node. Its locks are held only for look-ups.
pub struct Handovers {
    context: Arc<ClusterContext>,
    streams: Arc<ForwardStreams>,
    sets: Arc<ReplicatedSets>,
    fences: Arc<InFlightPublishFences>,
    pub(in crate::cluster) pins: Arc<MovedSessionPins>,
    readers: Arc<CatchUpReaders>,
    arrivals: SessionFetches,
    moves: Arc<SessionMovePermits>,
    /// The tasks that handle messages of new owners, by client identifier.
    departures: Mutex<HashMap<Box<str>, mpsc::Sender<MessageFromNewOwner>>>,
    /// For each restarted node, the clients whose sessions were moving to it when it last asked. See
    /// [`Handovers::has_sessions_returning_to`].
    moves_at_last_round: Mutex<HashMap<NodeName, (IncarnationId, ClientIds)>>,
    /// The channels to the tasks that receive sessions, by offering node and number of the offer.
    offers: Mutex<HashMap<(IncarnationId, u64), mpsc::Sender<SessionOfferMessage>>>,
    late_wills: LateWills,
    stale_sessions: ExpectedStaleSessions,
    /// For each client, how many stale sessions are being merged or wait for that.
    merging: CountsByClient,
    /// For each client, how many nodes that have sent its session wait for the confirmation that it is stored here.
    confirming: CountsByClient,
    jobs: mpsc::UnboundedSender<HandoverTask>,
    waiting_jobs: Mutex<Option<mpsc::UnboundedReceiver<HandoverTask>>>,
}

type ClientIds = HashSet<Box<str>>;

/// A message of a new owner about a session that is here.
struct MessageFromNewOwner {
    owner: IncarnationId,
    offer: u64,
    step: SessionOfferMessage,
}

/// A count for each client.
#[derive(Default)]
struct CountsByClient(Mutex<HashMap<Box<str>, usize>>);

impl CountsByClient {
    fn add(&self, id: &str) {
        *self.0.lock().entry(id.into()).or_default() += 1;
    }

    fn remove(&self, id: &str) {
        let mut counts = self.0.lock();
        let Some(count) = counts.get_mut(id) else { return };
        *count = count.saturating_sub(1);
        if *count == 0 {
            counts.remove(id);
        }
    }

    fn contains(&self, id: &str) -> bool {
        self.0.lock().contains_key(id)
    }
}

/// A request to spawn a task that fetches, hands over or merges a session.
enum HandoverTask {
    Arrive(SessionFetchInput),
    Depart { id: Box<str>, messages: mpsc::Receiver<MessageFromNewOwner> },
    Merge { id: Box<str>, holder: SessionOffer },
}

impl Handovers {
    /// Creates the manager of session moves, with no move in progress.
    pub fn new(
        context: Arc<ClusterContext>,
        streams: Arc<ForwardStreams>,
        sets: Arc<ReplicatedSets>,
        fences: Arc<InFlightPublishFences>,
        pins: Arc<MovedSessionPins>,
        readers: Arc<CatchUpReaders>,
    ) -> Handovers {
        let (jobs, waiting_jobs) = mpsc::unbounded_channel();
        Handovers {
            arrivals: SessionFetches::default(),
            moves: Arc::default(),
            departures: Mutex::default(),
            moves_at_last_round: Mutex::default(),
            offers: Mutex::default(),
            late_wills: LateWills::default(),
            stale_sessions: ExpectedStaleSessions::default(),
            merging: CountsByClient::default(),
            confirming: CountsByClient::default(),
            jobs,
            waiting_jobs: Mutex::new(Some(waiting_jobs)),
            context,
            streams,
            sets,
            fences,
            pins,
            readers,
        }
    }

    fn begin(&self, job: HandoverTask) {
        // If the receiving task is gone, the node has ended.
        let _ = self.jobs.send(job);
    }

    fn begin_merge(&self, id: Box<str>, holder: SessionOffer) {
        self.merging.add(&id);
        self.begin(HandoverTask::Merge { id, holder });
    }

    /// Handles another node's claim that has become the newest on a session. If the session is here, it is offered to
    /// that node before the claim is acknowledged.
    pub(in crate::cluster) fn handle_winning_peer_claim(&self, winner: &Winner) {
        let Ok(id) = std::str::from_utf8(winner.entry.key()) else { return };
        let claim = Claim::of(winner);
        self.tell_late_will(id, &claim);
        let here = self.context.host.session_claim(id).max(self.arrivals.claim(id));
        let Some(own) = here.or_else(|| claim_of_replica_to_offer(id, &claim, &self.context)) else { return };
        // The session stays only if the claim here is strictly newer. Equal stamps are decided by node name, and the
        // other node has won.
        if own > claim.stamp {
            // The replicated claims may lack that of a session restored from a replica. The departure task then claims
            // it again.
            if own.0 < u64::MAX && self.arrivals.claim(id).is_none() {
                self.begin_session_send(id);
            }
            return;
        }
        SessionEvent::emit(id, || SessionChange::Claimed { by: claim.owner.clone() });
        if own >= claim.value.discard_below {
            self.context.send_offer(&claim.owner, id, own);
        }
        self.begin_session_send(id);
    }

    /// Handles that a session has no valid claim any more. Either the session here has ended with that, or it is claimed
    /// again. A claim that is taken back also hides those that other nodes have made meanwhile.
    pub(in crate::cluster) fn handle_claims_cleared(&self, id: &str) {
        if self.context.host.session_claim(id).is_some() {
            self.begin_session_send(id);
        }
    }

    /// Returns the clients whose sessions are being handed over.
    pub(in crate::cluster) fn departing(&self) -> Vec<Box<str>> {
        self.departures.lock().keys().cloned().collect()
    }

    /// Begins to hand a session over. Returns `false` if a task already does that.
    fn begin_session_send(&self, id: &str) -> bool {
        let mut departures = self.departures.lock();
        if departures.contains_key(id) {
            return false;
        }
        let (to_task, messages) = mpsc::channel(HANDOVER_INBOX_MESSAGES_MAX);
        departures.insert(id.into(), to_task);
        self.begin(HandoverTask::Depart { id: id.into(), messages });
        true
    }

    /// Runs the handovers until the node stops.
    pub(in crate::cluster) async fn run(self: Arc<Self>, is_judged: IsJudged) {
        let Some(mut jobs) = self.waiting_jobs.lock().take() else { return };
        let (mut tasks, mut merges) = (JoinSet::new(), JoinSet::new());
        loop {
            tokio::select! {
                job = jobs.recv() => match job {
                    None => return,
                    Some(HandoverTask::Arrive(beginning)) => {
                        spawn_in(&mut tasks, arrival_driver::run(self.clone(), beginning));
                    }
                    Some(HandoverTask::Depart { id, messages }) => {
                        spawn_in(&mut tasks, departure_driver::run(self.clone(), is_judged.clone(), id, messages));
                    }
                    Some(HandoverTask::Merge { id, holder }) if merges.len() < CONCURRENT_SESSION_MERGES_MAX => {
                        spawn_in(&mut merges, stale_sessions::merge(self.clone(), id, holder));
                    }
                    Some(HandoverTask::Merge { id, holder }) => {
                        self.merging.remove(&id);
                        self.put_off_merge(&id, &holder);
                    }
                },
                Some(_) = tasks.join_next() => {}
                Some(_) = merges.join_next() => {}
            }
            // Wakes the periodic work, which cleans up after a move: the marks in streams, and the information kept for
            // merges.
            self.context.activity.note();
        }
    }

    /// Returns when to call [`Handovers::handle_tick`].
    pub(in crate::cluster) fn poll_timeout(&self, now: Instant) -> Option<Instant> {
        earliest([self.pins.poll_timeout(now), self.stale_sessions.poll_timeout(now)])
    }

    /// Does the periodic work of sessions that have moved.
    pub(in crate::cluster) fn handle_tick(self: &Arc<Self>, now: Instant) {
        self.pins.handle_tick(
            |id| self.departures.lock().contains_key(id),
            |origin| self.readers.knows(origin),
            now,
        );
        stale_sessions::tick(self, now);
    }

    /// Handles a peer's message about a session or about streams.
    pub(in crate::cluster) fn handle_handover(
        self: &Arc<Self>,
        from: &IncarnationId,
        message: HandoverMessage,
    ) {
        match message {
            HandoverMessage::Holding { id, offer, claim } => {
                let offer = SessionAnswer::Offer(SessionOffer { node: from.clone(), number: offer, claim });
                if let Some(SessionAnswer::Offer(holder)) = self.arrivals.handle_answer(&id, offer) {
                    self.begin_merge(id, holder);
                }
            }
            // Messages between sites are not repeated, so the first offer may be lost.
            HandoverMessage::Ask { id }
                if self.context.is_far(&from.name)
                    && self.departures.lock().contains_key(&id)
                    && let Some(claim) = self.context.host.session_claim(&id)
                    && self
                        .sets
                        .owner_elsewhere(&id)
                        .is_some_and(|it| it.owner == *from && !it.discards(claim)) =>
            {
                self.context.send_offer(from, &id, claim)
            }
            // A node that has the session offers it when the claim arrives, or has already done so. If the session ends
            // because of the claim, the departure task answers.
            HandoverMessage::Ask { id } => {
                if self.context.host.session_claim(&id).is_none()
                    && self.arrivals.claim(&id).is_none()
                    && !self.departures.lock().contains_key(&id)
                {
                    match self.context.session_replica_of_down_node(&id) {
                        Some(replicated) => self.offer_to_owner(&id, replicated.claim),
                        // Answers "no session" only if each replica here with that session came from the asker.
                        // Otherwise this node may soon find the session's node dead, and offer the session
                        // itself.
                        None if self
                            .context
                            .host
                            .replicated(&id)
                            .iter()
                            .all(|it| it.nodes.contains(from)) =>
                        {
                            self.fences.answer_session_not_here(from.clone(), id)
                        }
                        None => {}
                    }
                }
            }
            HandoverMessage::Nothing { id } => {
                _ = self.arrivals.handle_answer(&id, SessionAnswer::Denial(from.clone()))
            }
            HandoverMessage::Session { id, offer, step } => match step {
                SessionOfferMessage::Take { .. }
                | SessionOfferMessage::ShipAfter { .. }
                | SessionOfferMessage::Installed
                | SessionOfferMessage::Declined => {
                    let task = self.departures.lock().get(&id).cloned();
                    let message = MessageFromNewOwner { owner: from.clone(), offer, step };
                    // If the task cannot take the message, it is lost as on a broken link.
                    if task.is_none_or(|task| task.try_send(message).is_err()) {
                        self.context.send_step(from, &id, offer, SessionOfferMessage::Gone);
                    }
                }
                SessionOfferMessage::NumberedPiece { .. } | SessionOfferMessage::Gone => {
                    let task = self.offers.lock().get(&(from.clone(), offer)).cloned();
                    let _ = task.map(|task| task.try_send(step));
                }
                SessionOfferMessage::Unused1 | SessionOfferMessage::Unused2 => {}
            },
            HandoverMessage::Adopt { id } => self.adopt(from, &id),
            HandoverMessage::Fence { token } => self.fences.answer_fence(from.clone(), token, None),
            HandoverMessage::Fenced { token, sequence } => {
                self.fences.handle_fence_reply(token, PublishFenceReply { sequence, publishes: 0 });
            }
            HandoverMessage::FenceAfter { token, owner, routes } => {
                self.fences.answer_fence(
                    from.clone(),
                    token,
                    Some((owner, routes.into_iter().max().unwrap_or(0))),
                );
            }
            HandoverMessage::FencedAfter { token, sequence, publishes, .. } => {
                self.fences.handle_fence_reply(token, PublishFenceReply { sequence, publishes });
            }
            HandoverMessage::Unused1
            | HandoverMessage::Unused2
            | HandoverMessage::Unused3
            | HandoverMessage::Unused4 => {}
            HandoverMessage::AskNeeded { pins } => {
                self.pins.answer_needs(from.name.as_str(), pins, |origin| self.readers.knows(origin))
            }
            HandoverMessage::NotNeeded { pins } => self.pins.release_pins(&pins),
        }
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
