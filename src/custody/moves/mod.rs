//! Moves a session to the node that its client has connected to.
//!
//! For example, client `car-7` subscribes to `cmd/car-7` on node A, and later reconnects to node B. B claims the
//! session, fetches its subscriptions and queued messages from A, and then sends CONNACK with Session Present.
//!
//! The *owner* of a session is the node with the newest claim on it. A *holder* is any other node that has the session,
//! usually the former owner. An *origin* is a node whose clients have published messages that match the session's
//! subscriptions. Each origin keeps what it has sent to another node in a *stream*, in which every session has a
//! *position*. A session moves in two parts: the *snapshot*, and messages from origins that the holder could not reach
//! then. The owner [reads](crate::MissedMessageReader) them later.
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
//! | 10. The owner reads what origins that could not be reached have for the session. Then it tells the former owner, which lets them delete it. | `NotNeeded` | owner, former owner |
//!
//! Invariant: a holder forgets a session only on the owner's receipt for a snapshot of it. If a step fails or takes too
//! long, the holder keeps its session and offers it again (`Declined`, `Gone`). The owner's search waits for that until
//! the holder is dead.
//!
//! - *The holder is dead or cut off*, which looks the same: the node with a replica of its sessions answers in its place.
//!   If there is none, or it is dead, too, the client gets a new session.
//! - *The holder is back*: its session is *stale* now, and is merged into the owner's. If the owner has only adopted
//!   the session and the client is still connected to the holder, the holder claims it again.
//! - *A node leaves*: it asks others to claim its sessions (`Adopt`). These claims give way to a client that connects
//!   elsewhere.
//! - *The client wants a new session*: nothing moves. Its node only waits until the old session has ended.
//!
//! | file | job |
//! |---|---|
//! | `interface` | the outputs of [`Moves`], and their outcomes |
//! | `session` | the parts that concern one session |
//! | `fetch`, `search` | finds a session that this node has claimed, for the connections that wait |
//! | `intake` | receives an offered session, whole or for a merge |
//! | `departure` | hands a session over |
//! | `fence` | waits for the publishes that are on their way here |
//! | `agenda` | the one table of open requests and deadlines |
//! | `stale_sessions` | the clients of which another node may still offer an older session |

mod agenda;
mod departure;
mod fence;
mod fetch;
mod intake;
mod interface;
mod message;
mod search;
mod session;
mod stale_sessions;

use std::collections::{BTreeMap, VecDeque};
use std::time::Instant;

use rumormq_gossip::{IncarnationId, Stamp};

use agenda::{Agenda, Awaited, PeerQuestion, Requester};
use departure::Departure;
use fence::FenceOrder;
use fetch::Fetch;
pub use interface::*;
pub use message::{HandoverMessage, STREAM_PINS_PER_REQUEST_MAX, SessionOfferMessage};
pub use search::{SearchedNode, SessionSearchGoal, SessionSearchTimes, SessionSearchView};
use session::SessionMoves;
pub use stale_sessions::ExpectedStaleSessions;

/// The most messages of other nodes that wait to be handled. Further ones are lost, as on a broken link.
const WAITING_MESSAGES_MAX: usize = 1 << 18;
/// The most questions of other nodes that are answered at a time. The askers repeat further ones, or do without.
const OPEN_PEER_QUESTIONS_MAX: usize = 4096;
/// A build with assertions checks the invariants at each rest, unless more sessions than this are moving.
const CHECKED_SESSIONS_MAX: usize = 64;

/// All sessions that move to or from one node, with their fences and open requests.
///
/// `handle_*` takes input, and any task may call it. One driver takes the output with [`Moves::poll_output`], and carries
/// it out in order. That driver calls [`Moves::handle_cluster`] and [`Moves::handle_outcome`].
pub struct Moves {
    sessions: BTreeMap<ClientId, SessionMoves>,
    agenda: Agenda,
    /// The outcomes of waits. Like the inputs, each is handled when the output of the one before is carried out.
    waited: VecDeque<(RequestId, MoveOutcome)>,
    inputs: VecDeque<Input>,
    /// How many of the inputs are older than the view of the cluster. The others wait for a new view.
    surveyed: usize,
    has_cluster_changed: bool,
}

enum Input {
    Message(IncarnationId, HandoverMessage),
    /// The claims on a session, or the paths to other nodes, may have changed.
    Review(ClientId),
    Late(RequestId),
    Fence(u64, FenceScope),
}

impl Moves {
    /// Creates the machine of a node on which no session moves.
    pub fn new(now: Instant) -> Moves {
        Moves {
            sessions: BTreeMap::new(),
            agenda: Agenda::new(now),
            waited: VecDeque::new(),
            inputs: VecDeque::new(),
            surveyed: 0,
            has_cluster_changed: false,
        }
    }

    // The owner's side.

    /// Handles the wish for a session, of the connection `waiter` if there is one. Returns the number of a new fetch.
    /// Then claim the session, and call [`Moves::handle_claimed`]. The fetch comes first, because other nodes send their
    /// offers as soon as they see the claim.
    pub fn handle_wanted(&mut self, client: &str, waiter: Option<u64>) -> Option<u64> {
        let (session, agenda) = self.session(client);
        let number = session.fetch.is_none().then(|| agenda.number());
        let fetch = session.fetch.get_or_insert_with(|| Fetch::new(&session.client, number.unwrap_or(0)));
        waiter.inspect(|waiter| fetch.handle_waiter(*waiter, agenda));
        number
    }

    /// Handles the claim that this node has written for a fetch.
    pub fn handle_claimed(&mut self, client: &str, number: u64, claim: FetchClaim, now: Instant) {
        self.agenda.advance_to(now);
        if let Some(session) = self.sessions.get_mut(client) {
            session.handle_claimed(number, claim, &mut self.agenda);
            self.review(client);
        }
    }

    /// Handles that a connection has stopped waiting for its session.
    pub fn handle_waiter_gone(&mut self, client: &str, waiter: u64) {
        let Some(session) = self.sessions.get_mut(client) else { return };
        session.fetch.iter_mut().for_each(|it| it.handle_waiter_gone(waiter, &mut self.agenda));
        session.fetch.take_if(|it| it.is_over());
        if session.is_idle() {
            self.sessions.remove(client);
        }
    }

    /// Handles that a connection opens the session, which ends its fetch. Returns that fetch's result.
    pub fn handle_opened(&mut self, client: &str) -> Option<FetchResult> {
        let session = self.sessions.get_mut(client)?;
        let result = session.fetch.take()?.end(&mut self.agenda);
        match session.is_idle() {
            true => drop(self.sessions.remove(client)),
            false => self.review(client),
        }
        Some(result)
    }

    // The holder's side.

    /// Handles that the session here may belong to another node. Returns whether its departure begins now.
    pub fn handle_contested(&mut self, client: &str, now: Instant) -> bool {
        let (session, _) = self.session(client);
        let is_new = session.departure.is_none();
        session.departure.get_or_insert_with(|| Departure::new(&session.client, now)).handle_contested();
        self.review(client);
        is_new
    }

    /// Returns an offer of the departing session, which is here with `claim`. The caller sends it to `owner` at once: an
    /// offer has to precede the acknowledgement of the owner's claim.
    pub fn offer(&mut self, client: &str, owner: &IncarnationId, claim: Stamp) -> HandoverMessage {
        let departure = self.sessions.get_mut(client).and_then(|it| it.departure.as_mut());
        departure.into_iter().for_each(|it| it.note_offered(owner));
        HandoverMessage::Holding { id: client.into(), offer: self.agenda.number(), claim }
    }

    // Other input.

    /// Handles that the newest claim on a session may have changed.
    pub fn handle_claim_change(&mut self, client: &str) {
        self.review(client);
    }

    /// Handles a message of another node. [`HandoverMessage::Adopt`] and the messages about pins are not for this machine.
    pub fn handle_message(&mut self, from: &IncarnationId, message: HandoverMessage) {
        match message {
            HandoverMessage::Fence { token } => self.answer_fence(from, token, None),
            HandoverMessage::FenceAfter { token, owner, routes } => {
                self.answer_fence(from, token, Some((owner, routes.into_iter().max().unwrap_or(0))))
            }
            // An offer must not wait among the inputs: the search would see the acknowledgement that has followed it.
            HandoverMessage::Holding { id, offer, claim } if self.is_awaited(&id) => {
                let (session, agenda) = self.session(&id);
                session.handle_answer(
                    from.clone(),
                    Some(SessionOffer { node: from.clone(), number: offer, claim }),
                    agenda,
                );
                self.review(&id);
            }
            HandoverMessage::Nothing { id } if self.is_awaited(&id) => {
                let (session, agenda) = self.session(&id);
                session.handle_answer(from.clone(), None, agenda);
                self.review(&id);
            }
            _ if self.inputs.len() >= WAITING_MESSAGES_MAX => {}
            message => self.inputs.push_back(Input::Message(from.clone(), message)),
        }
    }

    /// Handles the wish for a fence. [`MoveOutput::Fenced`] with the returned number tells of its end.
    pub fn handle_fence(&mut self, scope: FenceScope) -> u64 {
        let number = self.agenda.number();
        self.inputs.push_back(Input::Fence(number, scope));
        number
    }

    /// Handles that members, paths or verdicts may have changed.
    pub fn handle_cluster_change(&mut self) {
        self.has_cluster_changed |= !self.is_idle();
    }

    /// Handles the answer to [`MoveOutput::Survey`].
    pub fn handle_cluster(&mut self, cluster: ClusterView) {
        let ways = |it: &ClusterView| Vec::from_iter(it.peers.iter().map(|(to, it)| (to.clone(), it.way)));
        let has_changed =
            ways(&std::mem::replace(&mut self.agenda.cluster, cluster)) != ways(&self.agenda.cluster);
        if std::mem::take(&mut self.has_cluster_changed) || has_changed {
            self.agenda.review_fences();
            let unlisted = self.sessions.values_mut().filter(|it| !it.is_listed);
            for session in unlisted {
                session.is_listed = true;
                self.inputs.push_back(Input::Review(session.client.clone()));
            }
        }
    }

    /// Handles the outcome of a [`MoveOutput::Call`] or a [`MoveOutput::Wait`].
    pub fn handle_outcome(&mut self, request: RequestId, outcome: MoveOutcome, now: Instant) {
        self.agenda.advance_to(now);
        match self.agenda.awaits(request) {
            Some(Awaited::Wait) => self.waited.push_back((request, outcome)),
            _ => self.process_outcome(request, outcome),
        }
    }

    // Output.

    /// Returns the next thing for the driver to do.
    pub fn poll_output(&mut self, now: Instant) -> Option<MoveOutput> {
        self.agenda.advance_to(now);
        while self.agenda.outputs.is_empty() {
            if let Some((request, outcome)) = self.waited.pop_front() {
                self.process_outcome(request, outcome);
            } else if let Some(input) = self.inputs.pop_front_if(|_| self.surveyed > 0) {
                self.surveyed -= 1;
                self.process(input);
            } else {
                break;
            }
        }
        if let Some(output) = self.agenda.outputs.pop_front() {
            return Some(output);
        }
        self.inputs.extend(std::iter::from_fn(|| self.agenda.pop_late()).map(Input::Late));
        if self.agenda.cluster.valid_until.take_if(|until| *until <= now).is_some() {
            self.handle_cluster_change();
        }
        self.surveyed = self.inputs.len();
        if cfg!(debug_assertions) && !self.has_output() && self.sessions.len() <= CHECKED_SESSIONS_MAX {
            self.check_invariants();
        }
        self.has_output().then_some(MoveOutput::Survey)
    }

    /// Returns whether [`Moves::poll_output`] has work now.
    pub fn has_output(&self) -> bool {
        !(self.agenda.outputs.is_empty() && self.waited.is_empty() && self.inputs.is_empty())
            || self.has_cluster_changed
    }

    /// Returns when [`Moves::poll_output`] has work without any further input.
    pub fn poll_timeout(&self) -> Option<Instant> {
        let verdicts = self.agenda.cluster.valid_until.filter(|_| !self.is_idle());
        self.agenda.next_deadline().into_iter().chain(verdicts).min()
    }

    // Queries.

    /// Returns whether no session moves, and no request is open.
    pub fn is_idle(&self) -> bool {
        self.sessions.is_empty() && self.agenda.open_requests() == 0
    }

    /// Returns the claim of a session's fetch. It is 0 while the claim is being written.
    pub fn fetch_claim(&self, client: &str) -> Option<Stamp> {
        self.fetch(client).map(Fetch::claim)
    }

    /// Returns whether a fetched session has still to arrive.
    pub fn is_awaited(&self, client: &str) -> bool {
        self.fetch(client).is_some_and(|it| !it.is_finished())
    }

    /// Returns whether a connection gets the session: it is the last one that has asked for it, also on other nodes.
    pub fn is_last_waiter(&self, client: &str, waiter: u64) -> bool {
        self.fetch(client).is_some_and(|it| it.last_waiter() == Some(waiter) && !it.is_superseded())
    }

    /// Returns whether any session is being fetched.
    pub fn has_fetches(&self) -> bool {
        self.sessions.values().any(|it| it.fetch.is_some())
    }

    /// Returns whether a session is being handed over.
    pub fn is_departing(&self, client: &str) -> bool {
        self.sessions.get(client).is_some_and(|it| it.departure.is_some())
    }

    /// Returns the clients whose sessions are being handed over.
    pub fn departing(&self) -> Vec<ClientId> {
        self.sessions.values().filter(|it| it.departure.is_some()).map(|it| it.client.clone()).collect()
    }

    /// Returns whether an older copy of a session is being merged, or its holder still waits for the receipt.
    pub fn has_copy_elsewhere(&self, client: &str) -> bool {
        self.sessions.get(client).is_some_and(SessionMoves::has_copy_elsewhere)
    }

    /// Returns the clients of which another node may still offer an older session.
    pub fn stale_sessions(&mut self) -> &mut ExpectedStaleSessions {
        &mut self.agenda.stale_sessions
    }

    /// Checks that each part with work will be woken, and that each open request has a part that waits for it. Call this
    /// when there is no output.
    ///
    /// # Panics
    /// An invariant does not hold.
    pub fn check_invariants(&self) {
        let of_sessions = self.sessions.values().map(|it| it.check_invariants(&self.agenda)).sum();
        let merges = self.sessions.values().map(SessionMoves::merges).sum();
        self.agenda.check_invariants(of_sessions, merges);
    }

    fn process(&mut self, input: Input) {
        match input {
            Input::Message(from, message) => self.process_message(from, message),
            Input::Review(client) => self.with_session(&client, |session, agenda| {
                session.is_listed = false;
                session.review(agenda);
            }),
            Input::Late(request) => self.process_outcome(request, MoveOutcome::Late),
            Input::Fence(number, scope) => {
                let patience = match &scope {
                    FenceScope::Origin(origin) => 4 * self.agenda.patience_with(origin),
                    FenceScope::Site | FenceScope::Cluster => self.agenda.short_patience(),
                };
                self.agenda.fence(Requester::Caller(number), FenceOrder { scope, routes: None, patience });
            }
        }
    }

    fn process_outcome(&mut self, request: RequestId, outcome: MoveOutcome) {
        match self.agenda.close(request) {
            None => {}
            Some(Requester::Session(client)) => {
                self.with_session(&client, |session, agenda| session.handle_outcome(request, outcome, agenda))
            }
            Some(Requester::Fence(fence)) => {
                if let Some(passed) = self.agenda.handle_fence_outcome(fence, request, outcome) {
                    self.process_outcome(fence, MoveOutcome::Fenced(passed));
                }
            }
            Some(Requester::Peer(asker, question)) => self.answer(asker, question, outcome),
            Some(Requester::Caller(number)) => {
                let MoveOutcome::Fenced(passed) = outcome else {
                    unreachable!("a caller asks only for fences")
                };
                self.agenda.outputs.push_back(MoveOutput::Fenced(number, passed));
            }
        }
    }

    fn process_message(&mut self, from: IncarnationId, message: HandoverMessage) {
        match message {
            HandoverMessage::Holding { id, offer, claim } => {
                let offer = SessionOffer { node: from.clone(), number: offer, claim };
                self.with_session(&id, |session, agenda| session.handle_answer(from, Some(offer), agenda));
                self.review(&id);
            }
            HandoverMessage::Ask { id } => self.with_session(&id, |session, agenda| {
                if let Some(departure) = session.departure.as_mut().filter(|it| !it.is_new()) {
                    departure.handle_ask(&from, agenda);
                } else if !session.fetch.as_ref().is_some_and(Fetch::may_bring_session)
                    && agenda.peer_questions < OPEN_PEER_QUESTIONS_MAX
                {
                    let (client, call) = (session.client.clone(), SessionCall::AnswerAsk(from.clone()));
                    agenda.call(Requester::Peer(from, PeerQuestion::Ask(client.clone())), client, call);
                }
            }),
            HandoverMessage::Session { id, offer, step } => {
                self.with_session(&id, |session, agenda| session.handle_step(from, offer, step, agenda))
            }
            HandoverMessage::Fenced { token, sequence } => {
                self.handle_fence_reply(&from, token, StreamMark { sequence, publishes: 0 })
            }
            HandoverMessage::FencedAfter { token, sequence, publishes, .. } => {
                self.handle_fence_reply(&from, token, StreamMark { sequence, publishes })
            }
            _ => {}
        }
    }

    fn handle_fence_reply(&mut self, from: &IncarnationId, token: u64, mark: StreamMark) {
        if matches!(self.agenda.awaits(RequestId(token)), Some(Awaited::Answer(of)) if of == from) {
            self.process_outcome(RequestId(token), MoveOutcome::Marked(mark));
        }
    }

    fn answer_fence(&mut self, asker: &IncarnationId, token: u64, routes: Option<(IncarnationId, u64)>) {
        if self.agenda.peer_questions < OPEN_PEER_QUESTIONS_MAX {
            let by =
                Requester::Peer(asker.clone(), PeerQuestion::Fence { token, is_after: routes.is_some() });
            self.agenda.wait(by, MoveWait::Mark { to: asker.clone(), routes }, None);
        }
    }

    fn answer(&mut self, asker: IncarnationId, question: PeerQuestion, outcome: MoveOutcome) {
        let answer = match (question, outcome) {
            // The will of the client's last connection may be among this node's publishes.
            (PeerQuestion::Ask(client), MoveOutcome::Done) => {
                let patience = self.agenda.short_patience();
                let by = Requester::Peer(asker, PeerQuestion::Denial(client));
                self.agenda.wait(by, MoveWait::OwnPublishes, Some(patience));
                return;
            }
            (PeerQuestion::Denial(client), _) => HandoverMessage::Nothing { id: (*client).into() },
            (PeerQuestion::Fence { token, is_after }, MoveOutcome::Marked(mark)) => {
                let StreamMark { sequence, publishes } = mark;
                match is_after {
                    true => HandoverMessage::FencedAfter { token, sequence, publishes, unused: Vec::new() },
                    false => HandoverMessage::Fenced { token, sequence },
                }
            }
            (PeerQuestion::Ask(_) | PeerQuestion::Fence { .. }, _) => return,
        };
        self.agenda.send(&asker, answer);
    }

    fn fetch(&self, client: &str) -> Option<&Fetch> {
        self.sessions.get(client)?.fetch.as_ref()
    }

    fn review(&mut self, client: &str) {
        if let Some(session) = self.sessions.get_mut(client).filter(|it| !it.is_listed) {
            session.is_listed = true;
            self.inputs.push_back(Input::Review(session.client.clone()));
        }
    }

    fn session(&mut self, client: &str) -> (&mut SessionMoves, &mut Agenda) {
        if !self.sessions.contains_key(client) {
            let client = ClientId::from(client);
            self.sessions.insert(client.clone(), SessionMoves::new(client));
        }
        (self.sessions.get_mut(client).expect("it was just inserted"), &mut self.agenda)
    }

    fn with_session(&mut self, client: &str, change: impl FnOnce(&mut SessionMoves, &mut Agenda)) {
        let (session, agenda) = self.session(client);
        change(session, agenda);
        session.advance(agenda);
        if session.is_idle() {
            self.sessions.remove(client);
        }
    }
}
