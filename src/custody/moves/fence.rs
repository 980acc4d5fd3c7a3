//! A fence waits until the publishes that other nodes have already sent to this node have arrived. A moving session needs
//! one for the publishes that were sent before their origins knew its new owner.
//!
//! Its deadline guesses nothing: the result lists only the origins that have passed, and the caller pins the others.

use std::collections::BTreeMap;
use std::time::Duration;

use rumormq_gossip::IncarnationId;

use super::HandoverMessage;
use super::agenda::{Agenda, Awaited, Requester};
use super::interface::*;

/// The parameters of a fence.
pub(super) struct FenceOrder {
    pub scope: FenceScope,
    /// With this, the fence covers the publishes that were matched before these routes were known. Otherwise it covers
    /// those that are matched by now.
    pub routes: Option<OwnerRoutes>,
    pub patience: Duration,
}

/// The routes that a session has on its new owner.
#[derive(Clone, Debug)]
pub(super) struct OwnerRoutes {
    pub owner: IncarnationId,
    /// The sequence number of the last of these routes.
    pub sequence: u64,
    /// The end of the owner's own stream to this node when it had added them.
    pub mark: StreamMark,
}

/// A running fence.
pub(super) struct Fence {
    routes: Option<OwnerRoutes>,
    awaited: BTreeMap<IncarnationId, AwaitedOrigin>,
    passed: Vec<FencedOrigin>,
    /// The deadline while origins are awaited. Then the wait for the deliveries that are still running.
    end: RequestId,
}

struct AwaitedOrigin {
    /// The question, and after the answer the wait for the stream.
    request: RequestId,
    answer: Option<StreamMark>,
    way: Option<(u64, u64)>,
}

impl Agenda {
    /// Begins a fence. Its outcome is [`MoveOutcome::Fenced`].
    pub fn fence(&mut self, by: Requester, FenceOrder { scope, routes, patience }: FenceOrder) -> RequestId {
        let id = self.open(by, Awaited::Other, None);
        let end = self.open(Requester::Fence(id), Awaited::Other, Some(patience));
        let mut fence = Fence { routes, awaited: BTreeMap::new(), passed: Vec::new(), end };
        let is_asked = |(origin, peer): &(&IncarnationId, &PeerView)| match &scope {
            FenceScope::Site => peer.is_reachable && peer.is_awaited,
            FenceScope::Cluster => peer.is_reachable,
            FenceScope::Origin(only) => only == *origin,
        };
        for origin in Vec::from_iter(self.cluster.peers.iter().filter(is_asked).map(|it| it.0.clone())) {
            match fence.routes.as_ref().filter(|it| it.owner == origin) {
                Some(routes) => fence.await_stream(id, origin, routes.mark, self),
                None => fence.ask(id, origin, self),
            }
        }
        fence.close_if_complete(id, self);
        self.fences.insert(id, fence);
        id
    }

    /// Handles the outcome of a fence's request. Returns the origins that have passed, if the fence ends.
    pub fn handle_fence_outcome(
        &mut self,
        id: RequestId,
        request: RequestId,
        outcome: MoveOutcome,
    ) -> Option<Vec<FencedOrigin>> {
        let mut fence = self.fences.remove(&id).expect("the requests of a fence end with it");
        let found = fence.awaited.extract_if(.., |_, it| it.request == request).next();
        match (found, outcome) {
            (None, _) if fence.awaited.is_empty() => return Some(fence.passed),
            (None, _) => std::mem::take(&mut fence.awaited).values().for_each(|it| self.cancel(it.request)),
            (Some((origin, _)), MoveOutcome::Marked(mark)) => fence.await_stream(id, origin, mark, self),
            (Some((origin, AwaitedOrigin { answer: Some(mark), .. })), MoveOutcome::Done) => {
                fence.passed.push((origin, mark.publishes))
            }
            (Some(_), _) => {}
        }
        fence.close_if_complete(id, self);
        self.fences.insert(id, fence);
        None
    }

    /// Gives up the origins that are lost, and repeats the questions that a change of path may have lost.
    pub fn review_fences(&mut self) {
        let mut fences = std::mem::take(&mut self.fences);
        for (id, fence) in fences.iter_mut().filter(|(_, it)| !it.awaited.is_empty()) {
            let is_in_doubt = |origin: &IncarnationId, it: &mut AwaitedOrigin| {
                self.peer(origin).is_none_or(|peer| it.answer.is_none() && peer.way != it.way)
            };
            for (origin, former) in Vec::from_iter(fence.awaited.extract_if(.., is_in_doubt)) {
                self.cancel(former.request);
                if self.peer(&origin).is_some() {
                    fence.ask(*id, origin, self);
                }
            }
            fence.close_if_complete(*id, self);
        }
        self.fences = fences;
    }
}

impl Fence {
    /// Returns the open requests of the fence.
    pub fn requests(&self) -> impl Iterator<Item = RequestId> {
        self.awaited.values().map(|it| it.request).chain([self.end])
    }

    fn ask(&mut self, id: RequestId, origin: IncarnationId, agenda: &mut Agenda) {
        let request = agenda.open(Requester::Fence(id), Awaited::Answer(origin.clone()), None);
        let question = match &self.routes {
            Some(OwnerRoutes { owner, sequence, .. }) => HandoverMessage::FenceAfter {
                token: request.0,
                owner: owner.clone(),
                routes: vec![*sequence],
            },
            None => HandoverMessage::Fence { token: request.0 },
        };
        agenda.send(&origin, question);
        let way = agenda.peer(&origin).and_then(|it| it.way);
        self.awaited.insert(origin, AwaitedOrigin { request, answer: None, way });
    }

    fn await_stream(&mut self, id: RequestId, origin: IncarnationId, mark: StreamMark, agenda: &mut Agenda) {
        let request =
            agenda.wait(Requester::Fence(id), MoveWait::Stream(origin.clone(), mark.sequence), None);
        self.awaited.insert(origin, AwaitedOrigin { request, answer: Some(mark), way: None });
    }

    fn close_if_complete(&mut self, id: RequestId, agenda: &mut Agenda) {
        if self.awaited.is_empty() {
            agenda.cancel(self.end);
            // Link readers may still be delivering the last publishes, and local publishers appending to the streams.
            self.end = agenda.wait(Requester::Fence(id), MoveWait::Routing, None);
        }
    }
}
