//! Requests between nodes, and their responses.
//!
//! For example, `rumormq clients` on node `a` asks the members `b` and `c` for a page of their clients. A [`InterNodeRequest`]
//! names the type of its response, and each node has one [`PeerRequestDispatcher`] with the handlers. A request travels over a
//! link or through other nodes, and is repeated if that path changes. This folder does not know what the requests are
//! about.

mod dispatcher;
mod request;

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures_util::future::join_all;
use parking_lot::Mutex;
use rumormq_gossip::{IncarnationId, NodeName};
use rumormq_machine::expiring_map::{ExpiringMap, WhenFull};
use rumormq_machine::{clock, spawn};
use rumormq_network::{ClusterTransport, Peer, Standing};
use rumormq_wire::forward::append_skippable;
use rumormq_wire::kind;
use serde::{Deserialize, Serialize};
use serde_bytes::{ByteBuf, Bytes};
use tokio::sync::{Semaphore, oneshot};
use tokio::time::{sleep_until, timeout, timeout_at};

use crate::cluster::context::ClusterContext;
pub use dispatcher::{PEER_RESPONSE_BYTES_MAX, PeerRequestDispatcher};
pub use request::{
    InterNodeRequest, NoResponseReason, RequestClass, RequestFormat, decode_response, encode_request,
};

/// A request fails when its destination has been unreachable for this long.
const REQUEST_UNREACHABLE_TIMEOUT: Duration = Duration::from_secs(5);
/// The assumed bytes per second of the slowest WAN link. A request with a sink's rows is resent after its transfer time
/// at this rate plus [`REQUEST_UNREACHABLE_TIMEOUT`].
const SLOWEST_WAN_BYTES_PER_SECOND: u64 = 1000;
/// On a slow network, one in so many members is asked at a time.
const SLOW_NETWORK_MEMBERS_PER_REQUEST: usize = 8;
/// How many requests of a class are remembered, so that a repeat is not carried out again, and for how long.
const REQUEST_DEDUP_CACHE_LIMITS: (usize, Duration) = (1024, Duration::from_secs(600));
/// The longest response that is cached for a repeated request, except for a sink's rows. Other requests with longer
/// responses only read, so they can safely run again.
const CACHED_RESPONSE_LEN_MAX: usize = 1024;

/// The response of each node, or the reason why there is none.
pub type Responses<T> = Vec<(NodeName, Result<T, NoResponseReason>)>;

/// The body of a frame with a request or a response. A response is `None` if the node cannot answer now.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct WithRequestId<T> {
    id: u64,
    body: T,
}

/// Sends this node's requests to other nodes, and answers theirs.
pub struct InterNodeRequests {
    context: Arc<ClusterContext>,
    transport: Arc<ClusterTransport>,
    /// The handlers. Add them before the cluster starts.
    pub dispatcher: PeerRequestDispatcher,
    classes: [RequestClassState; 4],
    /// The requests that wait for their response, by node and number. No other lock is taken while this is held.
    pending: Mutex<BTreeMap<RequestKey, oneshot::Sender<Option<ByteBuf>>>>,
}

type RequestKey = (IncarnationId, u64);

struct RequestClassState {
    /// The permits for this node's requests. Further ones wait.
    asking: Semaphore,
    /// The permits for other nodes' requests. Further ones are refused.
    answering: Arc<Semaphore>,
    /// Other nodes' recent requests, each with its response once there is one.
    recent: Mutex<ExpiringMap<RequestKey, Option<Vec<u8>>>>,
}

impl RequestClass {
    /// For each class, in the order of the variants: how many requests a node sends at a time, and how many it answers.
    const PERMITS: [(usize, usize); 4] = [(8, 8), (8, 8), (64, 4), (512, 512)];

    fn request_frame_kind(self) -> u8 {
        if self == RequestClass::Rows { kind::CALL } else { kind::QUESTION }
    }
}

/// An encoded request for other nodes, with its class and its timeout.
pub struct EncodedRequest {
    body: Vec<u8>,
    class: RequestClass,
    patience: Duration,
}

impl EncodedRequest {
    /// Encodes a request.
    pub fn of<R: InterNodeRequest>(request: &R) -> EncodedRequest {
        EncodedRequest { body: encode_request(request), class: R::CLASS, patience: request.patience() }
    }

    /// Takes an operator's request that is encoded already.
    pub fn of_operator(body: Vec<u8>) -> EncodedRequest {
        EncodedRequest {
            body,
            class: RequestClass::Operator,
            patience: request::DEFAULT_PEER_REQUEST_TIMEOUT,
        }
    }

    /// Returns the time after which an unanswered request with a sink's rows is resent on the same path. Returns `None`
    /// for other requests, which do not wait that long.
    fn sink_rows_resend_timeout(&self) -> Option<Duration> {
        (self.class == RequestClass::Rows).then(|| {
            REQUEST_UNREACHABLE_TIMEOUT
                + Duration::from_secs(self.body.len() as u64 / SLOWEST_WAN_BYTES_PER_SECOND)
        })
    }
}

impl InterNodeRequests {
    pub(super) fn new(context: Arc<ClusterContext>, transport: Arc<ClusterTransport>) -> InterNodeRequests {
        let classes = RequestClass::PERMITS.map(|(asking, answering)| RequestClassState {
            asking: Semaphore::new(asking),
            answering: Arc::new(Semaphore::new(answering)),
            recent: Mutex::new(ExpiringMap::new(REQUEST_DEDUP_CACHE_LIMITS.0, WhenFull::ReplaceEarliest)),
        });
        InterNodeRequests {
            context,
            transport,
            dispatcher: PeerRequestDispatcher::default(),
            classes,
            pending: Mutex::default(),
        }
    }

    /// Asks the other members that `is_asked` accepts. Returns a result for each of them, sorted by name.
    pub async fn ask<R: InterNodeRequest>(
        &self,
        request: &R,
        is_asked: &(dyn Fn(&NodeName) -> bool + Sync),
    ) -> Responses<R::Response> {
        let responses = self.ask_encoded(EncodedRequest::of(request), is_asked).await.into_iter();
        responses.map(|(node, response)| (node, response.and_then(|it| decode_response::<R>(&it)))).collect()
    }

    /// Asks one other member. Returns `None` if there is no such member.
    pub async fn ask_one<R: InterNodeRequest>(
        &self,
        request: &R,
        member: &str,
    ) -> Option<Result<R::Response, NoResponseReason>> {
        Some(self.ask(request, &|name| name.as_str() == member).await.pop()?.1)
    }

    /// Like [`InterNodeRequests::ask`], but takes an encoded request and returns the responses as bytes.
    pub async fn ask_encoded(
        &self,
        request: EncodedRequest,
        is_asked: &(dyn Fn(&NodeName) -> bool + Sync),
    ) -> Responses<Vec<u8>> {
        let deadline = clock::now()
            + request.patience
            + 2 * (self.context.round_trip() + request.sink_rows_resend_timeout().unwrap_or_default());
        let mut members = self.members();
        members.retain(|name, _| is_asked(name));
        // A node that stops has the only readable records until its keeper has taken them over.
        let stopping = BTreeMap::from_iter(members.iter().filter_map(|(name, start)| {
            let is_stopping =
                request.class == RequestClass::History && *start == Err(NoResponseReason::Stopped);
            let last = self.context.roster().last_start(name).filter(|_| is_stopping)?;
            self.context.answers(&last).then(|| (name.clone(), Ok(last)))
        }));
        members.extend(stopping.clone());
        let permit =
            timeout_at(clock::timer(deadline), self.classes[request.class as usize].asking.acquire()).await;
        let (request, has_permit) = (&request, permit.is_ok());
        // Each member has a window of its own. If all answered at once, they would fill a slow network together.
        let pacing = self.transport.request_pacing();
        let is_paced = |to: &IncarnationId| self.context.answers(to) && !self.context.is_far(&to.name);
        let turns = &Semaphore::new(members.len().div_ceil(SLOW_NETWORK_MEMBERS_PER_REQUEST));
        let mut responses = join_all(members.into_iter().map(|(name, start)| async move {
            match start {
                Ok(start)
                    if has_permit
                        && let Some((extra, turn_time)) = pacing
                        && is_paced(&start) =>
                {
                    let turn = turns.acquire().await;
                    let mut exchange = pin!(self.exchange(start, request, deadline + extra));
                    // A member that takes long is probably busy, so the next one is asked meanwhile.
                    let early = timeout(turn_time, &mut exchange).await;
                    drop(turn);
                    (name, if let Ok(response) = early { response } else { exchange.await })
                }
                Ok(start) if has_permit => (name, self.exchange(start, request, deadline).await),
                unasked => (name, unasked.and(Err(NoResponseReason::Late))),
            }
        }))
        .await;
        for (_, response) in responses.iter_mut().filter(|it| it.1.is_err() && stopping.contains_key(&it.0)) {
            *response = Err(NoResponseReason::Stopped);
        }
        responses
    }

    /// Returns the members that are down or unreachable.
    pub fn absent_members(&self) -> Vec<NodeName> {
        self.members().into_iter().filter_map(|(name, start)| start.is_err().then_some(name)).collect()
    }

    /// Returns the live incarnation of each other member, or the reason why it has none.
    fn members(&self) -> BTreeMap<NodeName, Result<IncarnationId, NoResponseReason>> {
        let (mut members, roster) = (BTreeMap::new(), self.context.roster());
        members.extend(roster.outside_sets().map(|name| (name.clone(), Err(NoResponseReason::Dead))));
        members.extend(
            roster.names_in(Standing::Stopped).map(|name| (name.clone(), Err(NoResponseReason::Stopped))),
        );
        let expected = self.context.members_to_ask(clock::now());
        members.extend(expected.into_iter().map(|(name, start)| (name, start.ok_or(NoResponseReason::Dead))));
        members
    }

    async fn exchange(
        &self,
        to: IncarnationId,
        request: &EncodedRequest,
        deadline: Instant,
    ) -> Result<Vec<u8>, NoResponseReason> {
        let peer = self
            .context
            .peers
            .find(&to.name)
            .filter(|it| it.has_way_to(&to))
            .ok_or(NoResponseReason::NoWay)?;
        let frame = WithRequestId { id: self.context.number(), body: Bytes::new(&request.body) };
        let (sender, mut response) = oneshot::channel();
        let pending = PendingRequestGuard { requests: self, key: (to.clone(), frame.id) };
        self.pending.lock().insert(pending.key.clone(), sender);
        let without_network = deadline.min(clock::now() + request.patience);
        let (mut changes, mut sent_on, mut repeat_at, mut give_up_at) =
            (self.context.changes.subscribe(), None, None, None);
        loop {
            let (now, way) = (clock::now(), peer.way());
            give_up_at =
                (!peer.is_reachable_as(&to)).then(|| give_up_at.unwrap_or(now + REQUEST_UNREACHABLE_TIMEOUT));
            if give_up_at.is_some_and(|at| at <= now) {
                return Err(NoResponseReason::NoWay);
            }
            // An operator's request to an unreachable node of this site gets no extra time for a slow network.
            let is_gone = give_up_at.is_some() && request.class == RequestClass::Operator && !peer.is_far();
            let deadline = if is_gone { without_network } else { deadline };
            if deadline <= now {
                return Err(NoResponseReason::Late);
            }
            if sent_on.is_none_or(|sent_on| sent_on != way) || repeat_at.is_some_and(|at| at <= now) {
                peer.send(&to, |out| append_skippable(out, request.class.request_frame_kind(), &frame));
                (sent_on, repeat_at) = (Some(way), request.sink_rows_resend_timeout().map(|time| now + time));
            }
            tokio::select! {
                biased;
                body = &mut response => return body.ok().flatten().map(ByteBuf::into_vec).ok_or(NoResponseReason::Busy),
                Ok(()) = changes.changed() => {}
                () = sleep_until(clock::timer([repeat_at, give_up_at].into_iter().flatten().fold(deadline, Ord::min))) => {}
            }
        }
    }

    /// Answers a request that has come in a frame of this type.
    pub(crate) fn handle_request(
        self: &Arc<Self>,
        peer: &Arc<Peer>,
        from: &IncarnationId,
        frame: u8,
        request: WithRequestId<ByteBuf>,
    ) {
        let key = (from.clone(), request.id);
        let Some((class, handler)) = self.dispatcher.find(frame, &request.body) else {
            return respond(peer, &key, Some(request::UNKNOWN_REQUEST_RESPONSE));
        };
        let (state, now) = (&self.classes[class as usize], clock::now());
        let mut recent = state.recent.lock();
        let permit = match (recent.peek(&key).cloned(), state.answering.clone().try_acquire_owned()) {
            (None, Ok(permit)) => permit,
            (Some(None), _) => return,
            (response, _) => {
                drop(recent);
                return respond(peer, &key, response.flatten().as_deref());
            }
        };
        recent.insert(key.clone(), None, now + REQUEST_DEDUP_CACHE_LIMITS.1, now);
        let (requests, peer) = (self.clone(), peer.clone());
        spawn(async move {
            let response = handler(request.body.into_vec()).await;
            drop(permit);
            let (recent, now) = (&requests.classes[class as usize].recent, clock::now());
            match response
                .as_ref()
                .filter(|it| class == RequestClass::Rows || it.len() <= CACHED_RESPONSE_LEN_MAX)
            {
                Some(kept) => {
                    _ = recent.lock().insert(
                        key.clone(),
                        Some(kept.clone()),
                        now + REQUEST_DEDUP_CACHE_LIMITS.1,
                        now,
                    )
                }
                None => _ = recent.lock().remove(&key),
            }
            respond(&peer, &key, response.as_deref());
        });
    }

    /// Handles a response. Unexpected and repeated ones are ignored.
    pub(crate) fn handle_response(&self, from: &IncarnationId, response: WithRequestId<Option<ByteBuf>>) {
        if let Some(asker) = self.pending.lock().remove(&(from.clone(), response.id)) {
            // The task that has asked may have ended.
            let _ = asker.send(response.body.filter(|body| body.len() <= PEER_RESPONSE_BYTES_MAX));
        }
    }
}

/// A guard that removes a request from the table of pending requests when its task stops waiting.
struct PendingRequestGuard<'a> {
    requests: &'a InterNodeRequests,
    key: RequestKey,
}

impl Drop for PendingRequestGuard<'_> {
    fn drop(&mut self) {
        self.requests.pending.lock().remove(&self.key);
    }
}

fn respond(peer: &Peer, (to, id): &RequestKey, body: Option<&[u8]>) {
    let body = body.filter(|body| body.len() <= PEER_RESPONSE_BYTES_MAX).map(Bytes::new);
    peer.send(to, |out| append_skippable(out, kind::ANSWER, &WithRequestId { id: *id, body }));
}
