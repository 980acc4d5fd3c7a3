//! Carries out the steps of a [`SessionSendStateMachine`].

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_custody::{NodePhase, StreamRetentionPinId};
use rumormq_gossip::IncarnationId;
use rumormq_machine::clock;
use rumormq_network::Peer;
use rumormq_wire::handover::{HandoverMessage, SessionOfferMessage};
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

use super::deadline::HandoverStepDeadline;
use super::departure::{
    NewOwnerRouteWatermark, SessionClaims, SessionSendStateMachine, SessionSendStep, SessionSendStepOutcome,
};
use super::lost_holders::IsJudged;
use super::{HANDOVER_INBOX_MESSAGES_MAX, Handovers, MessageFromNewOwner, PUBLISH_WAIT_BEFORE_MERGE};
use crate::cluster::custody::fences::{
    FENCE_LIVENESS_CHECK_EVERY, InFlightPublishWaitResult, PublishFenceReply,
};
use crate::cluster::host::{DepartingSessionHandle, SessionPortion};
use crate::cluster::observe::SessionMoveResult;
use crate::cluster::sets::Claim;

/// The time between two offers of a session that no node takes.
const SESSION_REOFFER_EVERY: Duration = Duration::from_millis(500);
/// How long to wait for a restarted node to say what its disk has, before a session is taken from its replica.
const RESTART_DISK_REPORT_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a starting node waits for direct links to its peers before it hands over a session.
const LINK_WAIT_BEFORE_HANDOVER: Duration = Duration::from_secs(1);

/// Hands a session over to the node whose claim counts. Returns when that node has the session, or when this node owns
/// it again.
pub(super) async fn run(
    handovers: Arc<Handovers>,
    is_judged: IsJudged,
    id: Box<str>,
    messages: mpsc::Receiver<MessageFromNewOwner>,
) {
    // The first offer was sent just before this task began. It was lost if no link or path led to the new owner.
    let owner = handovers.sets.owner_elsewhere(&id).map(|it| it.owner);
    let was_offered = owner.is_none_or(|it| handovers.context.has_way_to(&it));
    // The session may still be on its way here.
    handovers.arrivals.finished(&id).await;
    // A starting node waits for direct links. Peers drop relayed frames from a node that they have not met, and the
    // retry takes seconds.
    let is_relayed = |peer: &Arc<Peer>| peer.is_reachable() && peer.link_id().is_none();
    let lacks_link = || {
        handovers.context.phase() == NodePhase::Restored
            && handovers.context.peers.all().iter().any(is_relayed)
    };
    let news = &handovers.context.custody_news;
    news.wait_while(clock::now() + LINK_WAIT_BEFORE_HANDOVER, || {
        lacks_link() || handovers.context.awaits_new_member_gossip(clock::now())
    })
    .await;
    // Updates which nodes hold messages of ended origins, so that the session leaves with a position for every origin.
    if handovers.context.expects_member_changes() {
        handovers.sets.origins.review_heirs();
    }
    news.wait_while(clock::now() + RESTART_DISK_REPORT_TIMEOUT, || {
        handovers.replica_may_be_obsolete(&id, &is_judged)
    })
    .await;
    handovers.revive(&id);
    let mut driver = SessionSendDriver {
        handovers: &handovers,
        id: &id,
        messages,
        later: VecDeque::new(),
        owner: handovers.context.me(),
        was_offered,
        session: None,
        began: clock::now(),
        fence: InFlightPublishWaitResult::default(),
        pins: Vec::new(),
    };
    let (mut departure, mut step) = SessionSendStateMachine::new(
        handovers
            .context
            .session_move_timeout_with(handovers.sets.owner_elsewhere(&id).map(|it| it.owner).as_ref()),
    );
    while step != SessionSendStep::End {
        step = departure.handle(driver.carry_out(step).await);
    }
    let SessionSendDriver { mut messages, mut later, pins, .. } = driver;
    handovers.pins.release_pins(&pins);
    handovers.departures.lock().remove(&id);
    while let Ok(message) = messages.try_recv() {
        later.push_back(message);
    }
    for MessageFromNewOwner { owner, offer, step } in later {
        if matches!(step, SessionOfferMessage::Take { .. }) {
            handovers.context.send_step(&owner, &id, offer, SessionOfferMessage::Gone);
        }
    }
    // The session may have returned and moved away again in the meantime.
    if handovers.sets.owner_elsewhere(&id).is_some() && handovers.context.host.session_claim(&id).is_some() {
        sleep(Duration::from_millis(1)).await;
        handovers.begin_session_send(&id);
    }
}

struct SessionSendDriver<'a> {
    handovers: &'a Arc<Handovers>,
    id: &'a str,
    messages: mpsc::Receiver<MessageFromNewOwner>,
    /// Messages that were set aside, because they are from another node or about another offer than the current one.
    later: VecDeque<MessageFromNewOwner>,
    /// The node that gets the session.
    owner: IncarnationId,
    /// Whether a link or path led to the new owner when the first offer was sent.
    was_offered: bool,
    session: Option<Box<dyn DepartingSessionHandle>>,
    began: Instant,
    /// The nodes whose publishes have arrived, and those that could not be reached.
    fence: InFlightPublishWaitResult,
    /// The marks that make origins keep the messages which are missing from the snapshots sent so far.
    pins: Vec<StreamRetentionPinId>,
}

impl SessionSendDriver<'_> {
    async fn carry_out(&mut self, step: SessionSendStep) -> SessionSendStepOutcome {
        let (handovers, id) = (self.handovers, self.id);
        match step {
            SessionSendStep::ReadClaims => SessionSendStepOutcome::Claims(self.read_claims().await),
            SessionSendStep::Reclaim(own, connected) => {
                let claim = handovers.sets.reclaim(id, own, connected, clock::now());
                SessionEvent::emit(id, || SessionChange::Reclaimed);
                handovers.context.host.set_claim(id, claim);
                SessionSendStepOutcome::Done
            }
            SessionSendStep::Release(claim, purpose) => {
                self.session = handovers.context.host.release(id, claim.stamp, purpose);
                self.owner = claim.owner;
                SessionSendStepOutcome::Released(self.session.is_some())
            }
            SessionSendStep::Deny => {
                handovers.fences.await_own_publishes_received().await;
                if handovers.context.host.session_claim(id).is_none() {
                    handovers.context.send(&self.owner, &HandoverMessage::Nothing { id: id.into() });
                }
                SessionSendStepOutcome::Done
            }
            SessionSendStep::Offer { is_known } => {
                if let Some(claim) =
                    handovers.context.host.session_claim(id).filter(|_| !is_known || !self.was_offered)
                {
                    handovers.context.send_offer(&self.owner, id, claim);
                }
                handovers.fences.await_own_publishes_received().await;
                SessionSendStepOutcome::Done
            }
            SessionSendStep::Receive { offer, mut patience, patience_if_superseded } => {
                // Another site drops the offer of a node that it has not heard of yet, so the first ones are repeated soon.
                if offer.is_none() {
                    let first = match handovers.context.phase() == NodePhase::Restored
                        && handovers.context.is_far(&self.owner.name)
                    {
                        true => SESSION_REOFFER_EVERY + 2 * handovers.context.round_trip_to(&self.owner),
                        false => handovers.context.session_move_timeout(),
                    };
                    patience = patience.min(first + clock::since(self.began));
                }
                match self.receive(offer, patience, patience_if_superseded).await {
                    Some((offer, message)) => SessionSendStepOutcome::Received(offer, message),
                    None => SessionSendStepOutcome::Failed,
                }
            }
            SessionSendStep::SendRecord(offer) => {
                let record = self.session.as_ref().map(|session| session.record()).unwrap_or_default();
                self.send_session_bytes(offer, &record).await
            }
            SessionSendStep::Fence(after) => self.fence_in_flight_publishes(after).await,
            SessionSendStep::SendSnapshot(offer, portion) => self.send_snapshot(offer, portion).await,
            SessionSendStep::Forget => {
                let filters = self.session.as_ref().map(|session| session.filters()).unwrap_or_default();
                handovers.pins.keep_routes(id, &std::mem::take(&mut self.pins), filters);
                handovers.context.counters.takeovers_departed.inc();
                handovers.context.events.note_move(SessionMoveResult::Departed, id, &self.owner.name);
                SessionEvent::emit(id, || SessionChange::Departed { to: self.owner.clone() });
                self.session.take().inspect(|session| session.forget());
                SessionSendStepOutcome::Done
            }
            SessionSendStep::Keep => {
                // While the new owner answers, it may still confirm the last snapshot, so origins must go on keeping
                // its messages.
                if !handovers.context.answers(&self.owner) {
                    handovers.pins.release_pins(&std::mem::take(&mut self.pins));
                }
                self.session.take().inspect(|session| session.keep());
                SessionEvent::emit(id, || SessionChange::Kept { for_owner: self.owner.clone() });
                let _ = timeout(SESSION_REOFFER_EVERY, self.await_new_owner_superseded()).await;
                SessionSendStepOutcome::Done
            }
            SessionSendStep::End => SessionSendStepOutcome::Done,
        }
    }

    /// Returns the time limit for each step that prepares the snapshot: a quarter of the time that a CONNECT waits for
    /// its session.
    fn snapshot_step_timeout(&self) -> Duration {
        self.handovers.context.session_move_timeout() / 4
    }

    async fn read_claims(&self) -> SessionClaims {
        // First handles the packets that the client has sent here, above all a DISCONNECT. That is skipped after a
        // suspension of this process, when they are older than what the client has done elsewhere.
        if !self.handovers.context.is_waking()
            && let Some(handled) = self.handovers.context.host.finish_received(self.id)
        {
            let _ = timeout(self.snapshot_step_timeout(), handled).await;
        }
        let user = || self.handovers.context.host.session_user(self.id);
        let owner = self.handovers.sets.owner_elsewhere(self.id).map(|claim| claim.applied_to(user));
        let own = self.handovers.context.host.session_claim(self.id);
        let end = own.filter(|_| owner.is_none()).and_then(|own| self.handovers.sets.end_of(self.id, own));
        let (connected, is_connected) = self.handovers.context.host.connection(self.id).unwrap_or_default();
        let lacks_claim = self.handovers.sets.lacks_claim(self.id);
        SessionClaims { owner, own, connected, is_connected, end, lacks_claim }
    }

    async fn fence_in_flight_publishes(
        &mut self,
        after: Option<NewOwnerRouteWatermark>,
    ) -> SessionSendStepOutcome {
        let (handovers, session) = (self.handovers, self.session.as_deref());
        let settled = clock::now() + handovers.context.session_move_timeout() / 2;
        while session.is_some_and(|session| !session.are_publishes_confirmed()) && clock::now() < settled {
            sleep(Duration::from_millis(1)).await;
        }
        let to = after.map(|after| (self.owner.clone(), after.routes));
        // Waits for the new owner's routes. They may come through a third node, and so later than the request for the
        // snapshot.
        if let Some((owner, routes)) = &to {
            let learns = timeout(
                handovers.context.session_move_timeout_with(Some(owner)) / 4,
                handovers.sets.wait_for_routes_of(owner, *routes),
            );
            let knows = tokio::select! {
                knows = learns => knows.unwrap_or(false),
                () = self.await_new_owner_superseded() => false,
            };
            if !knows {
                return SessionSendStepOutcome::Failed;
            }
        }
        let own = handovers.streams.publish_count();
        let asked = after.map(|NewOwnerRouteWatermark { sequence, next_from, .. }| {
            (self.owner.clone(), PublishFenceReply { sequence, publishes: next_from })
        });
        let patience = if after.is_some() { self.snapshot_step_timeout() } else { PUBLISH_WAIT_BEFORE_MERGE };
        let fence = tokio::select! {
            fence = handovers.fences.fence(asked, to, patience, false) => fence,
            // Stops waiting for publishes in flight if a third node claims the session, so that this claim is not
            // delayed.
            () = self.await_new_owner_superseded() => return SessionSendStepOutcome::Failed,
        };
        // Tells the sessions of all current origins. The new owner assumes that the session knows each origin that was
        // just waited for.
        handovers.readers.register_current_origins();
        self.fence = fence;
        // Before a merge, an origin may answer without knowing the owner's routes, and go on sending only to this node.
        if after.is_none() {
            self.fence.missing.extend(self.fence.received.iter().map(|(origin, _)| *origin));
        }
        self.fence.received.push((handovers.streams.number(), own));
        SessionSendStepOutcome::Done
    }

    async fn send_snapshot(&mut self, offer: u64, portion: SessionPortion) -> SessionSendStepOutcome {
        let fence = std::mem::take(&mut self.fence);
        // The client waits for the snapshot. On a slow path, the bodies of its messages follow after the CONNACK.
        if let Some((session, bytes)) =
            self.session.as_ref().zip(self.handovers.context.first_slow_piece_bytes(&self.owner))
        {
            session.page_out_beyond(bytes);
        }
        let frozen = self
            .session
            .as_ref()
            .and_then(|session| self.handovers.pins.freeze(self.id, &**session, fence, portion, &self.owner));
        let Some((state, pins)) = frozen else {
            self.handovers.context.send_step(&self.owner, self.id, offer, SessionOfferMessage::Gone);
            return SessionSendStepOutcome::Failed;
        };
        let new: Vec<_> = pins.into_iter().filter(|pin| !self.pins.contains(pin)).collect();
        self.pins.extend(new);
        self.send_session_bytes(offer, &state).await
    }

    /// Waits until the claim of the new owner does not count any more.
    async fn await_new_owner_superseded(&self) {
        let is_owner = |claim: Claim| claim.owner == self.owner;
        while self.handovers.sets.owner_elsewhere(self.id).is_some_and(is_owner) {
            sleep(FENCE_LIVENESS_CHECK_EVERY).await;
        }
    }

    async fn send_session_bytes(&self, offer: u64, bytes: &[u8]) -> SessionSendStepOutcome {
        let is_sent = self.handovers.context.send_pieces(&self.owner, bytes, |number, bytes, last| {
            let step = SessionOfferMessage::NumberedPiece { number, bytes: bytes.to_vec(), last };
            HandoverMessage::Session { id: self.id.into(), offer, step }
        });
        if is_sent.await { SessionSendStepOutcome::Done } else { SessionSendStepOutcome::Failed }
    }

    /// Returns the next message of the new owner, about this offer if one is given. Messages of other nodes are kept
    /// for later.
    async fn receive(
        &mut self,
        offer: Option<u64>,
        patience: Duration,
        patience_if_superseded: Duration,
    ) -> Option<(u64, SessionOfferMessage)> {
        let owner = self.owner.clone();
        let wanted = |message: &MessageFromNewOwner| {
            message.owner == owner && offer.is_none_or(|offer| offer == message.offer)
        };
        if let Some(at) = self.later.iter().position(wanted)
            && let Some(message) = self.later.remove(at)
        {
            return Some((message.offer, message.step));
        }
        let (mut deadline, mut is_superseded) = (HandoverStepDeadline::after(patience), false);
        let way = self.handovers.context.way_to(&owner);
        while self.handovers.context.has_way_to(&owner) {
            // Follows the timeout as it shrinks with the network's congestion. The offer must be repeated soon, because
            // the new owner does not expect an older session for long.
            if offer.is_none() {
                deadline.shorten(self.handovers.context.session_move_timeout_with(Some(&owner)));
            }
            if self.handovers.context.way_to(&owner) != way {
                deadline.shorten(self.handovers.context.session_move_timeout());
            }
            if !is_superseded
                && self.handovers.sets.owner_elsewhere(self.id).is_some_and(|it| it.owner != owner)
            {
                is_superseded = true;
                deadline.shorten(patience_if_superseded);
            }
            // Network delays extend the deadline only once an offer is accepted. Before that, repeating the offer costs
            // little.
            if deadline.has_passed(self.handovers, (offer.is_some() && !is_superseded).then_some(&owner)) {
                return None;
            }
            match timeout(FENCE_LIVENESS_CHECK_EVERY, self.messages.recv()).await {
                Ok(Some(message)) if wanted(&message) => return Some((message.offer, message.step)),
                Ok(Some(message)) => {
                    if self.later.len() < HANDOVER_INBOX_MESSAGES_MAX {
                        self.later.push_back(message);
                    }
                }
                Ok(None) => return None,
                Err(_) => {}
            }
        }
        None
    }
}
