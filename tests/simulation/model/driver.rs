//! Carries out the output of a node's machine on the model's session, as the node's real driver does on its broker.

use std::time::Duration;

use rumormq_custody::{
    ClientSessionAwareness, ClusterView, FencedOrigin, HandoverMessage, MergedSessionPart, MoveOutcome,
    MoveOutput, MoveWait, PeerView, SearchedNode, SessionCall, SessionClaims, SessionNotice,
    SessionOfferMessage, SessionPortion, SessionSearchView, StreamMark, StreamRetentionPinId, Verdict,
};
use rumormq_gossip::{IncarnationId, Stamp};

use super::node::{CLIENT, NODES, Pin, number_of};
use super::world::{PlantedFault, TIMEOUT, World};

impl World {
    /// Carries out all output of a node. With `dawdles`, a wait may go on although its condition holds.
    pub fn drive(&mut self, node: usize, dawdles: bool) {
        loop {
            while let Some(output) = self.nodes[node].moves.poll_output(self.now) {
                self.carry_out(node, output);
                self.write_lane(node, |_| {});
            }
            for (request, wait) in std::mem::take(&mut self.nodes[node].waits) {
                match (!dawdles || self.random.below(8) > 0).then(|| self.poll_wait(node, &wait)).flatten() {
                    Some(outcome) => self.nodes[node].moves.handle_outcome(request, outcome, self.now),
                    None => self.nodes[node].waits.push((request, wait)),
                }
            }
            if !self.nodes[node].moves.has_output() {
                return;
            }
        }
    }

    fn carry_out(&mut self, node: usize, output: MoveOutput) {
        self.trace(node, &output);
        match output {
            MoveOutput::Survey => {
                let cluster = self.cluster_view(node);
                self.nodes[node].moves.handle_cluster(cluster);
            }
            MoveOutput::Send(to, message) => self.send(node, &to, message),
            MoveOutput::Notice(_, notice) => self.handle_notice(node, notice),
            MoveOutput::Call(request, _, call) => {
                let outcome = self.handle_call(node, call).unwrap_or(MoveOutcome::Failed);
                self.trace(node, &outcome);
                self.nodes[node].moves.handle_outcome(request, outcome, self.now);
            }
            MoveOutput::Wait(request, wait) => self.nodes[node].waits.push((request, wait)),
            MoveOutput::Cancel(request) => self.nodes[node].waits.retain(|it| it.0 != request),
            MoveOutput::Wake(waiter) => self.wake(node, waiter),
            MoveOutput::Fenced(..) => unreachable!("the model asks for no fence of its own"),
        }
    }

    fn cluster_view(&self, node: usize) -> ClusterView {
        let describe = |other: usize| {
            let (way, verdict) = (self.ways[node][other]?, self.nodes[node].verdicts[other]);
            let view = PeerView {
                way: Some((way, 0)),
                answers: verdict == Verdict::Alive,
                is_reachable: true,
                is_far: self.is_lossy,
                is_awaited: true,
                round_trip: Duration::ZERO,
                timeout: TIMEOUT,
                stall: Duration::ZERO,
            };
            (verdict != Verdict::Dead).then(|| (self.present_start(other), view))
        };
        let peers = (0..NODES).filter(|it| *it != node).filter_map(describe).collect();
        let is_any_recovering = self.nodes.iter().any(|it| it.lanes[it.number].start > 1);
        ClusterView { peers, timeout: TIMEOUT, is_any_recovering, ..ClusterView::default() }
    }

    fn handle_notice(&mut self, node: usize, notice: SessionNotice) {
        let it = &mut self.nodes[node];
        match notice {
            SessionNotice::Reclaim(own, _) => {
                let stamp = it.latest().map_or(0, |it| it.0).max(own.0) + 1;
                it.session.iter_mut().for_each(|it| it.claim = stamp);
                self.write_lane(node, |lane| lane.claim = Some((stamp, true)));
            }
            SessionNotice::Keep(_) if self.planted != Some(PlantedFault::ForgetWithoutReceipt) => {
                it.released.take().expect("the session was released");
            }
            SessionNotice::Keep(_) | SessionNotice::Forget(..) => {
                let released = it.released.take().expect("the session was released");
                it.session.take_if(|it| it.claim == released);
                self.receipts += 1;
            }
            SessionNotice::Unpin(pins) => it
                .pins
                .retain(|pin| !pins.iter().any(|it| (it.origin, it.claim) == (pin.origin as u64, pin.claim))),
            SessionNotice::Abandon => it.admitted = None,
            SessionNotice::Withdraw(claim) if it.held() != Some(claim) => {
                if it.latest() == Some((claim.0, node, true)) {
                    self.write_lane(node, |lane| lane.claim = Some((claim.0 + 1, false)));
                }
                self.handle_claims(node);
            }
            SessionNotice::Discard(_) | SessionNotice::Adopt(_) => {
                unreachable!("the client knows its session")
            }
            _ => {}
        }
    }

    fn handle_call(&mut self, node: usize, call: SessionCall) -> Option<MoveOutcome> {
        let it = &mut self.nodes[node];
        Some(match call {
            SessionCall::ReadOwner => MoveOutcome::Owner(it.owner_elsewhere()),
            SessionCall::ReadClaims => {
                let (owner, own, lacks_claim) = (it.owner_elsewhere(), it.held(), it.owner().is_none());
                MoveOutcome::Claims(SessionClaims { owner, own, lacks_claim, ..SessionClaims::default() })
            }
            SessionCall::ReadHeld => MoveOutcome::Held(it.held()),
            SessionCall::ReadAwareness => {
                let is_here = it.session.is_some() && it.owner_elsewhere().is_none();
                MoveOutcome::Awareness(is_here.then_some(ClientSessionAwareness::Known))
            }
            SessionCall::Search(_, holders, sequence) => {
                MoveOutcome::View(self.search_view(node, holders, sequence))
            }
            SessionCall::AnswerAsk(_) => it.session.is_none().then_some(MoveOutcome::Done)?,
            SessionCall::Release(claim, _) => {
                assert!(it.released.is_none(), "the session is released twice");
                it.released = it.held().filter(|own| *own <= claim).map(|it| it.0);
                MoveOutcome::Held(it.released.map(Stamp))
            }
            SessionCall::EncodeRecord => MoveOutcome::Encoded(vec![0; 2], Vec::new()),
            SessionCall::EncodeSnapshot { portion, passed, .. } => self.freeze(node, portion, &passed)?,
            SessionCall::Admit(_) => {
                assert!(it.admitted.replace(0).is_none(), "the session is admitted twice");
                self.write_lane(node, |_| {});
                MoveOutcome::Admitted {
                    routes: self.nodes[node].lanes[node].sequence,
                    next_from: 0,
                    is_unknown: false,
                }
            }
            SessionCall::Install { snapshot, claim, .. } => {
                let held = it.admitted.take().expect("the session was admitted");
                (it.held() < Some(claim)).then_some(())?;
                let session = it.session.get_or_insert_default();
                session.merge(self.snapshots[index_of(&snapshot)].clone());
                (session.claim, session.messages) = (claim.0, session.messages | held);
                MoveOutcome::Done
            }
            SessionCall::Merge(_, snapshot) => {
                it.session
                    .as_mut()
                    .filter(|own| it.released != Some(own.claim))?
                    .merge(self.snapshots[index_of(&snapshot)].clone());
                MoveOutcome::Merged(MergedSessionPart::All)
            }
        })
    }

    fn freeze(
        &mut self,
        node: usize,
        portion: SessionPortion,
        passed: &[FencedOrigin],
    ) -> Option<MoveOutcome> {
        let it = &mut self.nodes[node];
        let mut snapshot = it.session.clone().filter(|session| Some(session.claim) == it.released)?;
        let has_passed =
            |origin| portion == SessionPortion::Whole && passed.iter().any(|it| number_of(&it.0) == origin);
        let open = (0..NODES).filter(|origin| *origin != node && !has_passed(*origin));
        let pins = Vec::from_iter(open.map(|origin| Pin {
            former: node,
            origin,
            claim: snapshot.claim,
            position: it.received[origin],
        }));
        it.pins.extend(&pins);
        snapshot.behind.extend(&pins);
        self.snapshots.push(snapshot);
        let ids = pins.iter().map(|it| StreamRetentionPinId {
            client: CLIENT.into(),
            origin: it.origin as u64,
            claim: it.claim,
        });
        Some(MoveOutcome::Encoded((self.snapshots.len() as u16 - 1).to_le_bytes().into(), ids.collect()))
    }

    fn search_view(&self, node: usize, holders: Vec<IncarnationId>, sequence: u64) -> SessionSearchView {
        let (it, members) =
            (&self.nodes[node], (0..NODES).filter(|it| *it != node).map(|it| self.present_start(it)));
        let describe = |start: IncarnationId| {
            let (number, present) = (number_of(&start), self.present_start(number_of(&start)));
            let verdict = match it.verdicts[number] {
                _ if start != present => Verdict::Dead,
                Verdict::Unknown if self.planted == Some(PlantedFault::SilenceAsVerdict) => Verdict::Dead,
                verdict => verdict,
            };
            let stand_ins = Vec::from_iter((start != present).then_some(present));
            (start, SearchedNode { verdict, has_claim: it.acknowledged[number] >= sequence, stand_ins })
        };
        SessionSearchView {
            nodes: holders.into_iter().chain(members.clone()).map(describe).collect(),
            members: members.collect(),
            is_claim_hidden: it.owner().is_none(),
            own_claim: it.held().unwrap_or_default(),
            ..SessionSearchView::default()
        }
    }

    /// Returns the outcome of a wait, if it is over.
    fn poll_wait(&mut self, node: usize, wait: &MoveWait) -> Option<MoveOutcome> {
        let (it, is_planted) = (&mut self.nodes[node], |fault| self.planted == Some(fault));
        let is_over = match wait {
            MoveWait::OwnRoutes(sequence) | MoveWait::OwnClaims(sequence) => (0..NODES).all(|other| {
                other == node || it.acknowledged[other] >= *sequence || it.verdicts[other] != Verdict::Alive
            }),
            MoveWait::Stored if !is_planted(PlantedFault::ReceiptBeforeStoring) => {
                it.save();
                true
            }
            MoveWait::Stream(origin, sequence) if !is_planted(PlantedFault::FenceWithoutStreams) => {
                it.received[number_of(origin)] as u64 >= *sequence
            }
            MoveWait::Mark { to, routes } => {
                let has_routes = routes
                    .as_ref()
                    .is_none_or(|(owner, routes)| it.lanes[number_of(owner)].sequence >= *routes);
                let sequence = self.streams[node][number_of(to)].len() as u64;
                return has_routes.then_some(MoveOutcome::Marked(StreamMark { sequence, publishes: 0 }));
            }
            MoveWait::Transmit { to, offer, bytes, .. } => {
                for (byte, number) in bytes.iter().zip(0..) {
                    let step =
                        SessionOfferMessage::NumberedPiece { number, bytes: vec![*byte], last: number == 1 };
                    self.send(node, to, HandoverMessage::Session { id: CLIENT.into(), offer: *offer, step });
                }
                return Some(if self.has_way(node, to) { MoveOutcome::Done } else { MoveOutcome::Failed });
            }
            _ => true,
        };
        is_over.then_some(MoveOutcome::Done)
    }
}

fn index_of(snapshot: &[u8]) -> usize {
    u16::from_le_bytes(snapshot.try_into().expect("both pieces have arrived")).into()
}
