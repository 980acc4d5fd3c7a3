//! Carries out the machine's questions about sessions, and its changes of them.

use std::collections::HashMap;
use std::sync::Arc;

use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_custody::{
    ClaimPurpose, ClientId, ClientSessionAwareness, FenceScope, FencedOrigin, MergedSessionPart, MoveOutcome,
    NodePhase, PeerClaim, SessionCall, SessionClaims, SessionNotice,
};
use rumormq_gossip::{IncarnationId, Stamp};
use rumormq_machine::clock;

use super::Handovers;
use crate::cluster::host::{ArrivingSessionHandle, DepartingSessionHandle};
use crate::cluster::observe::SessionMoveResult;
use crate::cluster::sets::Claim;

/// The broker's handles to the sessions that are released or admitted.
pub(super) struct MovingSessions {
    handovers: Arc<Handovers>,
    pub departing: HashMap<ClientId, Box<dyn DepartingSessionHandle>>,
    arriving: HashMap<ClientId, Box<dyn ArrivingSessionHandle>>,
}

impl MovingSessions {
    pub fn new(handovers: Arc<Handovers>) -> MovingSessions {
        MovingSessions { handovers, departing: HashMap::new(), arriving: HashMap::new() }
    }

    pub fn handle_notice(&mut self, id: &ClientId, notice: SessionNotice) {
        let handovers @ Handovers { context, sets, pins, .. } = &*self.handovers;
        match notice {
            SessionNotice::Revive => {
                // The session has to leave with a position for every origin, also for those that heirs stand in for.
                if context.expects_member_changes() {
                    sets.origins.review_heirs();
                }
                handovers.revive(id);
            }
            SessionNotice::Reclaim(own, connected) => {
                let claim = sets.reclaim(id, own, connected, clock::now());
                SessionEvent::emit(id, || SessionChange::Reclaimed);
                context.host.set_claim(id, claim);
            }
            SessionNotice::Discard(claim) => drop(context.host.release(id, claim, ClaimPurpose::Discard)),
            SessionNotice::Keep(for_owner) => {
                self.departing.remove(id).expect("the session was released").keep();
                SessionEvent::emit(id, || SessionChange::Kept { for_owner });
            }
            SessionNotice::Forget(to, kept) => {
                let session = self.departing.remove(id).expect("the session was released");
                pins.keep_routes(id, &kept, session.filters());
                context.counters.takeovers_departed.inc();
                context.events.note_move(SessionMoveResult::Departed, id, &to.name);
                SessionEvent::emit(id, || SessionChange::Departed { to });
                session.forget();
            }
            SessionNotice::Unpin(not_needed) => pins.release_pins(&not_needed),
            SessionNotice::Abandon => drop(self.arriving.remove(id)),
            SessionNotice::Withdraw(claim) if context.host.session_claim(id) == Some(claim) => {}
            SessionNotice::Withdraw(claim) => {
                // Nothing is discarded: other nodes keep the session, or older versions of it.
                sets.retire_claim(id, claim, Stamp::default(), clock::now());
                handovers.handle_claims_cleared(id);
            }
            SessionNotice::Adopt(holder) => handovers.fetch_from(&holder, id),
            SessionNotice::Failed(holder) => {
                context.counters.takeovers_failed.inc();
                context.events.note_move(SessionMoveResult::Failed, id, &holder.name);
            }
            SessionNotice::Report(change) => SessionEvent::emit(id, || change),
        }
    }

    /// Returns the outcome of a call, or `None` if it has failed.
    pub fn handle_call(&mut self, id: &ClientId, call: SessionCall) -> Option<MoveOutcome> {
        let handovers @ Handovers { context, sets, streams, pins, readers, .. } = &*self.handovers;
        Some(match call {
            SessionCall::ReadOwner => MoveOutcome::Owner(sets.owner_elsewhere(id).map(peer_claim)),
            SessionCall::ReadClaims => MoveOutcome::Claims(handovers.read_claims(id)),
            SessionCall::ReadHeld => MoveOutcome::Held(context.host.session_claim(id)),
            SessionCall::ReadAwareness => MoveOutcome::Awareness(handovers.read_awareness(id)),
            SessionCall::Search(goal, holders, sequence) => {
                MoveOutcome::View(handovers.search_view(id, goal, holders, sequence))
            }
            SessionCall::AnswerAsk(asker) => handovers.answer_ask(id, &asker).then_some(MoveOutcome::Done)?,
            SessionCall::Release(claim, purpose) => {
                let session = context.host.release(id, claim, purpose);
                let held = session.as_ref().map(|it| Stamp(it.claim()));
                self.departing.extend(session.map(|it| (id.clone(), it)));
                MoveOutcome::Held(held)
            }
            SessionCall::EncodeRecord => MoveOutcome::Encoded(self.departing[id].record(), Vec::new()),
            SessionCall::EncodeSnapshot { owner, portion, passed, own_publishes } => {
                // The owner assumes that the session knows each origin that the fence has waited for.
                readers.register_current_origins();
                let session = &*self.departing[id];
                // The client waits for the snapshot. On a slow path, the bodies of its messages follow after the CONNACK.
                context.first_slow_piece_bytes(&owner).inspect(|bytes| session.page_out_beyond(*bytes));
                let (snapshot, pins) = pins.freeze(id, session, (&passed, own_publishes), portion, &owner)?;
                MoveOutcome::Encoded(snapshot, pins)
            }
            SessionCall::Admit(record) => {
                let (next_from, session) = (streams.publish_count(), context.host.admit(id, &record).ok()?);
                let (routes, is_unknown) = (session.last_route_sequence(), session.is_unknown());
                assert!(self.arriving.insert(id.clone(), session).is_none(), "{id} is admitted twice");
                MoveOutcome::Admitted { routes, next_from, is_unknown }
            }
            SessionCall::Install { holder, snapshot, claim, passed, began } => {
                let session = self.arriving.remove(id).expect("the session was admitted");
                handovers.install(id, session, &snapshot, claim, passed)?;
                context.counters.takeovers_arrived.inc();
                context.counters.session_move_seconds.observe(clock::since(began).as_secs_f64());
                context.events.note_move(SessionMoveResult::Arrived, id, &holder.name);
                SessionEvent::emit(id, || SessionChange::Arrived { from: holder });
                MoveOutcome::Done
            }
            SessionCall::Merge(holder, snapshot) => {
                let part = context.host.merge(id, &snapshot).ok()?;
                readers.watch(id);
                if part == MergedSessionPart::All {
                    context.counters.takeovers_merged.inc();
                    context.events.note_move(SessionMoveResult::Merged, id, &holder.name);
                }
                MoveOutcome::Merged(part)
            }
        })
    }
}

impl Handovers {
    fn read_claims(&self, id: &str) -> SessionClaims {
        let host = &self.context.host;
        let owner = self.sets.owner_elsewhere(id).map(|claim| claim.applied_to(|| host.session_user(id)));
        let (own, (connected, is_connected)) =
            (host.session_claim(id), host.connection(id).unwrap_or_default());
        let end = own.filter(|_| owner.is_none()).and_then(|own| self.sets.end_of(id, own));
        SessionClaims {
            discards: owner.as_ref().zip(own).is_some_and(|(claim, own)| claim.discards(own)),
            adopts: owner.as_ref().is_some_and(|it| it.value.adopts),
            connected_there: owner.as_ref().map(Claim::connected).unwrap_or_default(),
            owner: owner.map(peer_claim),
            own,
            connected,
            is_connected,
            end: end.map(|it| it.stamp),
            lacks_claim: self.sets.lacks_claim(id),
        }
    }

    fn read_awareness(&self, id: &str) -> Option<ClientSessionAwareness> {
        let host = &self.context.host;
        match host.session_claim(id) {
            _ if self.sets.is_owned_elsewhere(id) => None,
            Some(_) => Some(host.client_awareness(id)),
            // A starting node may own a session that it does not have: it may have claimed the session again while
            // handing it to the keeper.
            None => (self.context.phase() == NodePhase::Restored && self.sets.session_owner(id).is_some())
                .then_some(ClientSessionAwareness::Unknown),
        }
    }

    /// Offers a session from the replica of a dead node. Returns whether this node has nothing that it could offer. A
    /// session that is here is offered when the claim arrives.
    fn answer_ask(&self, id: &str, asker: &IncarnationId) -> bool {
        if self.context.host.session_claim(id).is_some() {
            return false;
        }
        let replicated = self.context.session_replica_of_down_node(id);
        replicated.as_ref().inspect(|it| self.offer_to_owner(id, it.claim));
        // This node may soon find the node of any other replica dead, and offer the session then.
        replicated.is_none() && self.context.host.replicated(id).iter().all(|it| it.nodes.contains(asker))
    }

    /// Installs a snapshot. Some publishes are both in it and on their way here, so the session remembers their names
    /// until their origins have `passed` a fence.
    fn install(
        &self,
        id: &ClientId,
        session: Box<dyn ArrivingSessionHandle>,
        snapshot: &[u8],
        claim: Stamp,
        passed: Option<Vec<FencedOrigin>>,
    ) -> Option<()> {
        let mut missing = self.origins_other_than(passed.as_deref().unwrap_or_default());
        missing.extend(passed.is_none().then(|| self.streams.number()));
        let finish = session.finish(snapshot, claim, &missing).ok()?;
        if passed.is_some() || self.context.host.origins(id).is_none_or(|(_, is_behind)| is_behind) {
            self.readers.watch(id);
        }
        if passed.is_none() {
            let id = id.clone();
            let then = move |handovers: &Handovers, passed: &[FencedOrigin]| {
                finish(&handovers.origins_other_than(passed));
                handovers.readers.watch(&id);
            };
            self.fence(FenceScope::Site, Box::new(then));
        }
        Some(())
    }

    fn origins_other_than(&self, passed: &[FencedOrigin]) -> Vec<u64> {
        let possible = self.sets.origins.possible().into_iter();
        possible.filter(|(_, origin)| passed.iter().all(|it| it.0 != *origin)).map(|it| it.0).collect()
    }
}

fn peer_claim(Claim { owner, stamp, .. }: Claim) -> PeerClaim {
    PeerClaim { owner, stamp }
}
