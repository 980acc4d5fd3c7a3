//! The one table of open requests and their deadlines, and the state that the parts of all sessions share.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;

use super::fence::{Fence, FenceOrder};
use super::interface::*;
use super::{ExpectedStaleSessions, HandoverMessage, SessionOfferMessage};

/// The open requests, the output, and the view of the cluster.
pub(super) struct Agenda {
    pub now: Instant,
    pub cluster: ClusterView,
    pub outputs: VecDeque<MoveOutput>,
    pub fences: BTreeMap<RequestId, Fence>,
    pub stale_sessions: ExpectedStaleSessions,
    /// The number of stale sessions that are being merged.
    pub merges: usize,
    /// The number of open requests that answer other nodes.
    pub peer_questions: usize,
    requests: BTreeMap<RequestId, OpenRequest>,
    deadlines: BTreeSet<(Instant, RequestId)>,
    last_number: u64,
}

/// The receiver of a request's outcome.
pub(super) enum Requester {
    Session(ClientId),
    Fence(RequestId),
    Peer(IncarnationId, PeerQuestion),
    /// The caller that has asked for the fence with this number.
    Caller(u64),
}

/// A question of another node that is being answered.
pub(super) enum PeerQuestion {
    Ask(ClientId),
    /// An `Ask` for a session that is not here.
    Denial(ClientId),
    Fence {
        token: u64,
        is_after: bool,
    },
}

struct OpenRequest {
    by: Requester,
    awaits: Awaited,
    deadline: Option<Instant>,
}

/// The source of a request's outcome.
#[derive(PartialEq)]
pub(super) enum Awaited {
    /// The driver, which has to be told when the outcome is not needed any more.
    Wait,
    /// The answer of this node.
    Answer(IncarnationId),
    /// A call, a fence, or only the deadline.
    Other,
}

impl Agenda {
    pub fn new(now: Instant) -> Agenda {
        Agenda {
            now,
            cluster: ClusterView::default(),
            outputs: VecDeque::new(),
            fences: BTreeMap::new(),
            stale_sessions: ExpectedStaleSessions::default(),
            merges: 0,
            peer_questions: 0,
            requests: BTreeMap::new(),
            deadlines: BTreeSet::new(),
            last_number: 0,
        }
    }

    /// Notes the time. Several threads read it before they give their input, so it may be a little behind.
    pub fn advance_to(&mut self, now: Instant) {
        self.now = self.now.max(now);
    }

    pub fn number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    /// Returns a node, unless it is dead or no path leads to it.
    pub fn peer(&self, node: &IncarnationId) -> Option<&PeerView> {
        self.cluster.peers.get(node)
    }

    /// Returns the time that a move from or to a node may take on its present path.
    pub fn patience_with(&self, node: &IncarnationId) -> Duration {
        self.peer(node).map_or(self.cluster.timeout, |it| it.timeout + it.stall)
    }

    /// Returns the time that is left for a step after a sign that a message from or to this node may be lost.
    pub fn patience_in_doubt(&self, node: &IncarnationId) -> Duration {
        self.cluster.timeout + self.peer(node).map(|it| it.stall).unwrap_or_default()
    }

    /// Returns the time for a wait that a move can do without.
    pub fn short_patience(&self) -> Duration {
        self.cluster.timeout / 4
    }

    pub fn send(&mut self, to: &IncarnationId, message: HandoverMessage) {
        self.outputs.push_back(MoveOutput::Send(to.clone(), message));
    }

    pub fn open(&mut self, by: Requester, awaits: Awaited, patience: Option<Duration>) -> RequestId {
        let (request, deadline) = (RequestId(self.number()), patience.map(|it| self.now + it));
        self.peer_questions += usize::from(matches!(by, Requester::Peer(..)));
        self.deadlines.extend(deadline.map(|at| (at, request)));
        self.requests.insert(request, OpenRequest { by, awaits, deadline });
        request
    }

    pub fn call(&mut self, by: Requester, client: ClientId, call: SessionCall) -> RequestId {
        let request = self.open(by, Awaited::Other, None);
        self.outputs.push_back(MoveOutput::Call(request, client, call));
        request
    }

    pub fn wait(&mut self, by: Requester, wait: MoveWait, patience: Option<Duration>) -> RequestId {
        let request = self.open(by, Awaited::Wait, patience);
        self.outputs.push_back(MoveOutput::Wait(request, wait));
        request
    }

    /// Closes a request that has its outcome. Returns its requester, unless it was closed before.
    pub fn close(&mut self, request: RequestId) -> Option<Requester> {
        let OpenRequest { by, deadline, .. } = self.requests.remove(&request)?;
        self.peer_questions -= usize::from(matches!(by, Requester::Peer(..)));
        deadline.inspect(|at| _ = self.deadlines.remove(&(*at, request)));
        Some(by)
    }

    /// Closes a request whose outcome is not needed any more.
    pub fn cancel(&mut self, request: RequestId) {
        self.cancel_wait(request);
        self.close(request);
        if let Some(fence) = self.fences.remove(&request) {
            fence.requests().for_each(|it| self.cancel(it));
        }
    }

    /// Returns a request whose time is over. It stays open until its requester is told.
    pub fn pop_late(&mut self) -> Option<RequestId> {
        let (_, request) = *self.deadlines.first().filter(|(at, _)| *at <= self.now)?;
        self.deadlines.pop_first();
        self.requests.entry(request).and_modify(|it| it.deadline = None);
        self.cancel_wait(request);
        Some(request)
    }

    pub fn next_deadline(&self) -> Option<Instant> {
        self.deadlines.first().map(|(at, _)| *at)
    }

    pub fn awaits(&self, request: RequestId) -> Option<&Awaited> {
        self.requests.get(&request).map(|it| &it.awaits)
    }

    pub fn open_requests(&self) -> usize {
        self.requests.len()
    }

    /// Checks the table against the number of requests that sessions wait for, and the number of their merges.
    pub fn check_invariants(&self, of_sessions: usize, merges: usize) {
        let count = |is_it: fn(&Requester) -> bool| self.requests.values().filter(|it| is_it(&it.by)).count();
        assert_eq!(count(|by| matches!(by, Requester::Session(_))), of_sessions, "a request has no part");
        assert_eq!(count(|by| matches!(by, Requester::Peer(..))), self.peer_questions);
        let of_fences = Vec::from_iter(self.fences.values().flat_map(Fence::requests));
        assert_eq!(count(|by| matches!(by, Requester::Fence(_))), of_fences.len(), "a request has no fence");
        assert!(of_fences.iter().chain(self.fences.keys()).all(|it| self.requests.contains_key(it)));
        let deadlines = self.requests.iter().filter_map(|(request, it)| Some((it.deadline?, *request)));
        assert_eq!(BTreeSet::from_iter(deadlines), self.deadlines);
        assert_eq!(self.merges, merges);
    }

    fn cancel_wait(&mut self, request: RequestId) {
        if let Some(open) = self.requests.get_mut(&request).filter(|it| it.awaits == Awaited::Wait) {
            open.awaits = Awaited::Other;
            self.outputs.push_back(MoveOutput::Cancel(request));
        }
    }
}

/// The request for which a part of a session waits. A new request replaces the former one.
pub(super) struct PartRequest {
    pub client: ClientId,
    request: Option<RequestId>,
}

impl PartRequest {
    pub fn new(client: &ClientId) -> PartRequest {
        PartRequest { client: client.clone(), request: None }
    }

    pub fn is(&self, request: RequestId) -> bool {
        self.request == Some(request)
    }

    pub fn is_open(&self, agenda: &Agenda) -> bool {
        self.request.is_some_and(|it| agenda.requests.contains_key(&it))
    }

    pub fn call(&mut self, agenda: &mut Agenda, call: SessionCall) {
        let by = self.begin(agenda);
        self.request = Some(agenda.call(by, self.client.clone(), call));
    }

    pub fn wait(&mut self, agenda: &mut Agenda, wait: MoveWait, patience: Option<Duration>) {
        let by = self.begin(agenda);
        self.request = Some(agenda.wait(by, wait, patience));
    }

    /// Waits for nothing but the end of this time.
    pub fn expire_in(&mut self, agenda: &mut Agenda, time: Duration) {
        let by = self.begin(agenda);
        self.request = Some(agenda.open(by, Awaited::Other, Some(time)));
    }

    pub fn fence(&mut self, agenda: &mut Agenda, order: FenceOrder) {
        let by = self.begin(agenda);
        self.request = Some(agenda.fence(by, order));
    }

    /// Lets a request with a deadline last for at most this time from now.
    pub fn shorten(&self, agenda: &mut Agenda, time: Duration) {
        let (at, Some(request)) = (agenda.now + time, self.request) else { return };
        let deadline = agenda.requests.get_mut(&request).and_then(|it| it.deadline.as_mut());
        if let Some(deadline) = deadline.filter(|it| at < **it) {
            agenda.deadlines.remove(&(std::mem::replace(deadline, at), request));
            agenda.deadlines.insert((at, request));
        }
    }

    pub fn cancel(&mut self, agenda: &mut Agenda) {
        self.request.take().into_iter().for_each(|it| agenda.cancel(it));
    }

    pub fn notify(&self, agenda: &mut Agenda, notice: SessionNotice) {
        agenda.outputs.push_back(MoveOutput::Notice(self.client.clone(), notice));
    }

    pub fn send_step(&self, agenda: &mut Agenda, to: &IncarnationId, offer: u64, step: SessionOfferMessage) {
        agenda.send(to, HandoverMessage::Session { id: self.id(), offer, step });
    }

    /// Returns the client identifier for a message.
    pub fn id(&self) -> Box<str> {
        (*self.client).into()
    }

    fn begin(&mut self, agenda: &mut Agenda) -> Requester {
        self.cancel(agenda);
        Requester::Session(self.client.clone())
    }
}
