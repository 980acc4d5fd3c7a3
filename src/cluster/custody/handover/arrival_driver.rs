//! Carries out the steps of an [`SessionFetchStateMachine`].

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_gossip::{IncarnationId, Stamp};
use rumormq_machine::wakeups::wait_while;
use rumormq_machine::{clock, spawn};
use rumormq_stream::grace_period;
use rumormq_wire::handover::{HandoverMessage, SessionOfferMessage};
use tokio::sync::{mpsc, watch};
use tokio::time::{sleep, timeout, timeout_at};

use super::arrival::{
    SessionFetchFailure, SessionFetchStateMachine, SessionFetchStep, SessionFetchStepOutcome,
};
use super::arrivals::SessionFetchInput;
use super::deadline::HandoverStepDeadline;
use super::{HANDOVER_INBOX_MESSAGES_MAX, Handovers, SessionOfferingNode};
use crate::cluster::context::MOVING_SESSION_BYTES_MAX;
use crate::cluster::custody::fences::FENCE_LIVENESS_CHECK_EVERY;
use crate::cluster::host::{ArrivingSessionHandle, ClientSessionAwareness, FinishArrival};
use crate::cluster::observe::SessionMoveResult;

/// Fetches a session from the node that has it.
pub(super) async fn run(handovers: Arc<Handovers>, beginning: SessionFetchInput) {
    let SessionFetchInput { id, former, discards, sequence, settled, finish } = beginning;
    // A new session does not wait until the old one has ended in another site.
    let former = former.filter(|it| !discards || handovers.context.is_awaited(&it.name));
    let deadline = HandoverStepDeadline::for_claim(
        sequence,
        handovers.context.session_move_timeout_with(former.as_ref()),
    );
    let mut driver = SessionFetchDriver {
        handovers: &handovers,
        id: &id,
        former,
        discards,
        settled,
        deadline,
        transfer: None,
    };
    let (mut arrival, mut step) = SessionFetchStateMachine::new(discards);
    let mut others = loop {
        match step {
            SessionFetchStep::Finish(others) => break others,
            next => step = arrival.handle(driver.carry_out(next).await),
        }
    };
    if !discards && handovers.context.host.session_claim(&id).is_some() {
        driver.merge_others(std::mem::take(&mut others)).await;
    }
    SessionEvent::emit(&id, || SessionChange::Sought {
        former: driver.former.clone(),
        is_found: handovers.context.host.session_claim(&id).is_some(),
    });
    drop(driver);
    let late = handovers.arrivals.finish(&id, &finish);
    handovers.forget_unawaited_fetch(&id, None);
    if discards {
        return;
    }
    for holder in others.into_iter().chain(late) {
        handovers.begin_merge(id.clone(), holder);
    }
}

/// Waits until another node has the newest claim on the session.
async fn await_claim_superseded(handovers: &Handovers, id: &str) {
    while handovers.sets.owner_elsewhere(id).is_none() {
        sleep(FENCE_LIVENESS_CHECK_EVERY).await;
    }
}

struct SessionFetchDriver<'a> {
    handovers: &'a Arc<Handovers>,
    id: &'a str,
    /// The former owner, if that is another node.
    former: Option<IncarnationId>,
    /// Whether the client wants a new session.
    discards: bool,
    /// Closed when all nodes have acknowledged the claim, or their time is over.
    settled: watch::Receiver<()>,
    deadline: HandoverStepDeadline,
    /// The session that is being taken.
    transfer: Option<IncomingSessionTransfer<'a>>,
}

/// A session that is being received from the node that has it.
struct IncomingSessionTransfer<'a> {
    offer: SessionOffer<'a>,
    began: Instant,
    /// The last bytes that the holder has sent: the subscriptions, and later the snapshot.
    received: Vec<u8>,
    subscribed: Option<SessionAwaitingMessages>,
}

/// A session that is subscribed here and has no messages yet.
struct SessionAwaitingMessages {
    arriving: Box<dyn ArrivingSessionHandle>,
    claim: Stamp,
    /// The number of this node's first publish that may have matched the session's new subscriptions here.
    next_from: u64,
}

impl<'a> SessionFetchDriver<'a> {
    async fn carry_out(&mut self, step: SessionFetchStep) -> SessionFetchStepOutcome {
        let (handovers, id, mut deadline) = (self.handovers, self.id, self.deadline);
        match step {
            SessionFetchStep::Ask => tokio::select! {
                answered = self.await_former_owner_offer() => {
                    answered.map_or(SessionFetchStepOutcome::Interrupted, SessionFetchStepOutcome::Answered)
                }
                () = await_claim_superseded(handovers, id) => SessionFetchStepOutcome::Interrupted,
            },
            SessionFetchStep::AwaitAll => {
                // Without a former owner there is most likely no session to wait for.
                let awaited = if self.former.is_some() { handovers.context.reachable() } else { Vec::new() };
                tokio::select! {
                    _ = deadline.bound(handovers, &awaited, self.await_all_session_offers()) => SessionFetchStepOutcome::Done,
                    () = await_claim_superseded(handovers, id) => SessionFetchStepOutcome::Interrupted,
                }
            }
            SessionFetchStep::ListHolders => SessionFetchStepOutcome::Listed(self.take_newer_holders()),
            SessionFetchStep::Take(ref holder) => {
                let offer = SessionOffer::new(handovers, id, holder.clone());
                self.transfer = Some(IncomingSessionTransfer {
                    offer,
                    began: clock::now(),
                    received: Vec::new(),
                    subscribed: None,
                });
                self.take(step).await
            }
            SessionFetchStep::Subscribe | SessionFetchStep::TakeSnapshot | SessionFetchStep::Install => {
                self.take(step).await
            }
            SessionFetchStep::Decline(failed) => {
                self.decline(failed);
                SessionFetchStepOutcome::Done
            }
            SessionFetchStep::Finish(_) => SessionFetchStepOutcome::Done,
        }
    }

    /// Waits for the answer of the former owner. Returns whether it offers the session. If that node is silent, the
    /// node with the replica of its sessions is asked. Returns `None` if the time is over.
    async fn await_former_owner_offer(&mut self) -> Option<bool> {
        let SessionFetchDriver { handovers, id, discards, mut deadline, .. } = *self;
        let Some(former) = &self.former else { return Some(false) };
        let awaited = if discards { &[] } else { self.former.as_slice() };
        match deadline.bound(handovers, awaited, ask(handovers, id, former)).await {
            Some(Some(offered)) => return Some(offered),
            None if handovers.is_peer_responsive(former) => return None,
            Some(None) | None => {}
        }
        // If this node has a replica of the silent owner, the session is restored from it, and no other node has to
        // offer it.
        handovers.revive(id);
        let is_missing = || {
            !discards
                && handovers.context.host.session_claim(id).is_none()
                && handovers.arrivals.holders(id).is_empty()
        };
        // The keeper gets a full timeout, however long the wait for the former owner has taken.
        if is_missing() {
            deadline.extend(handovers.context.session_move_timeout());
        }
        let awaited = if is_missing() { handovers.context.reachable() } else { Vec::new() };
        deadline.bound(handovers, &awaited, ask_keeper(handovers, id, former, is_missing)).await
    }

    /// Carries out one step of the session's transfer, and aborts if a third node claims the session. That node may be
    /// waiting for this one, and the node that has the session serves only the newest claim.
    async fn take(&mut self, step: SessionFetchStep) -> SessionFetchStepOutcome {
        let (handovers, id) = (self.handovers, self.id);
        let Some(transfer) = &mut self.transfer else {
            return SessionFetchStepOutcome::Failed(SessionFetchFailure::Unwanted);
        };
        let work = async {
            match step {
                SessionFetchStep::Subscribe => transfer.subscribe().await,
                SessionFetchStep::TakeSnapshot => transfer.receive_snapshot().await,
                SessionFetchStep::Install => transfer.install().await,
                _ => transfer.receive_subscriptions().await,
            }
        };
        let done = tokio::select! {
            biased;
            () = await_claim_superseded(handovers, id) => Err(SessionFetchFailure::Unwanted),
            done = work => done,
        };
        done.map_or_else(SessionFetchStepOutcome::Failed, |()| SessionFetchStepOutcome::Done)
    }

    /// Takes the offers whose sessions are not older than the session that is already here. Older ones are merged into
    /// it later.
    fn take_newer_holders(&self) -> Vec<SessionOfferingNode> {
        let (host, handovers) = (&self.handovers.context.host, self.handovers);
        let departs = handovers.departures.lock().contains_key(self.id);
        let stays = !departs && host.client_awareness(self.id) == ClientSessionAwareness::Known;
        let own = host.session_claim(self.id).filter(|own| stays && own.0 < u64::MAX);
        handovers.arrivals.take_offers_since(self.id, own.unwrap_or_default())
    }

    /// Waits until all nodes that can be reached have acknowledged the claim, and until their offers are here.
    async fn await_all_session_offers(&mut self) {
        let _ = self.settled.changed().await;
        // A node sends its offer before it acknowledges the claim, but a relayed acknowledgement can overtake the
        // offer. So one more round trip to all nodes follows. Without a former owner, no offer is expected.
        if self.former.is_some() {
            // Other sites are asked, too. The session may have moved to one, which has not acknowledged the claim.
            self.handovers
                .fences
                .fence(None, None, self.handovers.context.session_move_timeout() / 4, true)
                .await;
        }
    }

    /// Merges the sessions of further holders before the client is let in. One of them may be newer, such as the
    /// replica of a node that has restarted with an older state.
    async fn merge_others(&mut self, mut holders: Vec<SessionOfferingNode>) {
        let (handovers, id) = (self.handovers, self.id);
        let deadline = clock::now() + handovers.context.session_move_timeout() / 2;
        if handovers.context.roster().is_any_recovering() {
            let _ = timeout_at(clock::timer(deadline), self.await_all_session_offers()).await;
        }
        holders.extend(handovers.arrivals.take_offers_since(id, Stamp::default()));
        if !holders.is_empty() {
            holders.into_iter().for_each(|holder| handovers.begin_merge(id.into(), holder));
            wait_while(deadline, || handovers.merging.contains(id)).await;
        }
    }

    fn decline(&mut self, failed: SessionFetchFailure) {
        if failed == SessionFetchFailure::Silent {
            self.deadline.extend(self.handovers.context.session_move_timeout() / 2);
        }
        // Drops the half-received session before the offering node is told that it is declined.
        let Some(IncomingSessionTransfer { offer, .. }) = self.transfer.take() else { return };
        // The former owner may never have got the session. So the retry asks the silent offering node, and then its
        // keeper.
        if failed == SessionFetchFailure::Silent && self.former.as_ref() != Some(&offer.holder.incarnation_id)
        {
            self.handovers.arrivals.ask_instead(self.id, &offer.holder.incarnation_id);
            self.former = Some(offer.holder.incarnation_id.clone());
        }
        if failed != SessionFetchFailure::Unknown {
            self.handovers.context.counters.takeovers_failed.inc();
            self.handovers.context.events.note_move(
                SessionMoveResult::Failed,
                self.id,
                &offer.holder.incarnation_id.name,
            );
        }
        SessionEvent::emit(self.id, || SessionChange::NotArrived {
            from: offer.holder.incarnation_id.clone(),
            why: failed.into(),
        });
        offer.send_step(SessionOfferMessage::Declined);
    }
}

/// Asks the node with the replica of a silent node's sessions. Returns whether it offers the session.
///
/// A keeper is silent for a moment when its path changes, for example because that has led through the lost node. While
/// the session is missing, a keeper in this site is given up only when it cannot be reached.
async fn ask_keeper(
    handovers: &Handovers,
    id: &str,
    former: &IncarnationId,
    is_missing: impl Fn() -> bool,
) -> bool {
    let (context, mut has_asked_all) = (&handovers.context, false);
    loop {
        // A node that has just started may not know the keeper. A replica here then names the keepers that have passed
        // it on.
        let passers = context.host.replicated(id).into_iter().flat_map(|replicated| replicated.nodes);
        let mut keepers: Vec<_> = handovers.keeper_of(former).into_iter().chain(passers).collect();
        keepers.retain(|it| *it != context.me());
        if let Some(keeper) = keepers.iter().find(|it| context.answers(it)) {
            handovers.arrivals.ask_instead(id, keeper);
            match ask(handovers, id, keeper).await {
                Some(true) => return true,
                Some(false) => keepers.clear(),
                None => {}
            }
        }
        // The keeper may have changed just now, or may have passed the replica on.
        handovers.revive(id);
        if !std::mem::replace(&mut has_asked_all, true) {
            for incarnation_id in context.peers.all().iter().filter_map(|peer| peer.destination()) {
                context.send(&incarnation_id, &HandoverMessage::Ask { id: id.into() });
            }
        }
        if !is_missing() || !keepers.iter().any(|it| context.is_reachable(it) && !context.is_far(&it.name)) {
            return false;
        }
        sleep(FENCE_LIVENESS_CHECK_EVERY).await;
    }
}

/// Asks for the session repeatedly, because a node does not answer while the session is about to end. Returns `None` if
/// the node is silent.
async fn ask(handovers: &Handovers, id: &str, former: &IncarnationId) -> Option<bool> {
    while handovers.context.answers(former) {
        handovers.context.send(former, &HandoverMessage::Ask { id: id.into() });
        if let Ok(offered) = timeout(
            FENCE_LIVENESS_CHECK_EVERY + 2 * handovers.context.round_trip_to(former),
            handovers.arrivals.is_offered(id),
        )
        .await
        {
            return Some(offered);
        }
        // A keeper stays silent while it can reach the replica's node. So an offer from that node counts as the
        // keeper's "no".
        let has_replica_there =
            |it: &SessionOfferingNode| handovers.keeper_of(&it.incarnation_id).as_ref() == Some(former);
        if handovers.arrivals.holders(id).iter().any(has_replica_there) {
            return Some(false);
        }
    }
    None
}

impl IncomingSessionTransfer<'_> {
    async fn receive_subscriptions(&mut self) -> Result<(), SessionFetchFailure> {
        self.offer.send_step(SessionOfferMessage::Take { complete: true });
        self.received = self
            .offer
            .receive(
                self.offer
                    .handovers
                    .context
                    .session_move_timeout_with(Some(&self.offer.holder.incarnation_id)),
            )
            .await?;
        Ok(())
    }

    async fn subscribe(&mut self) -> Result<(), SessionFetchFailure> {
        let record = std::mem::take(&mut self.received);
        self.subscribed = Some(subscribe(self.offer.handovers, self.offer.id, &record).await?);
        Ok(())
    }

    async fn receive_snapshot(&mut self) -> Result<(), SessionFetchFailure> {
        let handovers = self.offer.handovers;
        let peer = handovers
            .context
            .peers
            .find(&self.offer.holder.incarnation_id.name)
            .ok_or(SessionFetchFailure::Silent)?;
        let SessionAwaitingMessages { arriving, next_from, .. } =
            self.subscribed.as_ref().ok_or(SessionFetchFailure::Gone)?;
        let (sequence, routes, next_from) =
            (peer.last_forward_sequence(), arriving.last_route_sequence(), *next_from);
        self.offer.send_step(SessionOfferMessage::ShipAfter { sequence, routes, next_from });
        // Waits for twice the timeout, because the sender may need a whole one to prepare the snapshot. A lost link
        // ends the wait.
        self.received = self
            .offer
            .receive(2 * handovers.context.session_move_timeout_with(Some(&self.offer.holder.incarnation_id)))
            .await?;
        Ok(())
    }

    async fn install(&mut self) -> Result<(), SessionFetchFailure> {
        let (handovers, id) = (self.offer.handovers, self.offer.id);
        // Some publishes are both in the snapshot and in flight to this node, so the session must remember their IDs to
        // drop the duplicates. If no client waits, it is cheaper to let them arrive first.
        let is_urgent = handovers.arrivals.is_waited_for(id);
        let missing = match is_urgent {
            true => {
                handovers.sets.origins.possible().into_keys().chain([handovers.streams.number()]).collect()
            }
            false => await_inbound_publishes(handovers).await,
        };
        let SessionAwaitingMessages { arriving, claim, .. } =
            self.subscribed.take().ok_or(SessionFetchFailure::Gone)?;
        let finish =
            arriving.finish(&self.received, claim, &missing).map_err(|_| SessionFetchFailure::Malformed)?;
        match is_urgent {
            true => {
                if handovers.context.host.origins(id).is_none_or(|(_, is_behind)| is_behind) {
                    handovers.readers.watch(id);
                }
                spawn(end_deduplication(handovers.clone(), id.into(), finish));
            }
            false => handovers.readers.watch(id),
        }
        let holder = &self.offer.holder;
        self.offer.confirm();
        handovers.arrivals.handle_arrived(id, &holder.incarnation_id);
        handovers.context.counters.takeovers_arrived.inc();
        handovers.context.counters.session_move_seconds.observe(clock::since(self.began).as_secs_f64());
        handovers.context.events.note_move(SessionMoveResult::Arrived, id, &holder.incarnation_id.name);
        SessionEvent::emit(id, || SessionChange::Arrived { from: holder.incarnation_id.clone() });
        Ok(())
    }
}

/// Waits until everything has arrived that other nodes have sent here by now. Returns the origins that could not be
/// reached.
async fn await_inbound_publishes(handovers: &Arc<Handovers>) -> Vec<u64> {
    handovers
        .fences
        .fence(None, None, handovers.context.session_move_timeout() / 4, false)
        .await
        .missing
        .into_iter()
        .collect()
}

/// Waits for the publishes in flight to this node, and then lets a moved session forget the IDs that it kept to drop
/// duplicates.
async fn end_deduplication(handovers: Arc<Handovers>, id: Box<str>, finish: FinishArrival) {
    finish(&await_inbound_publishes(&handovers).await);
    handovers.readers.watch(&id);
}

/// Adds the subscriptions in `record` for a session that is moving here, and waits until other nodes have the routes.
async fn subscribe(
    handovers: &Handovers,
    id: &str,
    record: &[u8],
) -> Result<SessionAwaitingMessages, SessionFetchFailure> {
    let claim = handovers.arrivals.claim(id).ok_or(SessionFetchFailure::Unwanted)?;
    // Publishes of this node from here on may be matched with the routes that are added now.
    let next_from = handovers.streams.publish_count();
    let arriving = handovers.context.host.admit(id, record).map_err(|_| SessionFetchFailure::Malformed)?;
    if arriving.is_unknown() && handovers.arrivals.is_waited_for(id) {
        return Err(SessionFetchFailure::Unknown);
    }
    handovers.await_routes_propagated(arriving.last_route_sequence()).await;
    grace_period::wait_for_publishes_being_routed().await;
    Ok(SessionAwaitingMessages { arriving, claim, next_from })
}

/// Another node's offer of a session, with the channel that receives that node's messages about it.
pub(super) struct SessionOffer<'a> {
    handovers: &'a Arc<Handovers>,
    id: &'a str,
    holder: SessionOfferingNode,
    steps: mpsc::Receiver<SessionOfferMessage>,
    /// Identifies the link or path to the offering node at the last check. A change may have lost messages.
    way: Option<(u64, u64)>,
}

impl<'a> SessionOffer<'a> {
    pub(super) fn new(
        handovers: &'a Arc<Handovers>,
        id: &'a str,
        holder: SessionOfferingNode,
    ) -> SessionOffer<'a> {
        let (to_task, steps) = mpsc::channel(HANDOVER_INBOX_MESSAGES_MAX);
        handovers.offers.lock().insert((holder.incarnation_id.clone(), holder.offer), to_task);
        let way = handovers.context.way_to(&holder.incarnation_id);
        SessionOffer { handovers, id, holder, steps, way }
    }

    pub(super) fn send_step(&self, step: SessionOfferMessage) {
        self.handovers.context.send_step(&self.holder.incarnation_id, self.id, self.holder.offer, step);
    }

    /// Confirms the session's arrival to the node that sent it, as soon as it is stored here. That node keeps the
    /// session until then, in case this node fails.
    pub(super) fn confirm(&self) {
        let (handovers, id, holder) = (self.handovers.clone(), self.id.to_owned(), self.holder.clone());
        // Counts the confirmation as pending, because the sender may offer the session again until the confirmation
        // arrives.
        handovers.confirming.add(&id);
        self.handovers.context.host.when_stored(Box::new(move || {
            handovers.note_possible_stale_session(&id, clock::now());
            handovers.confirming.remove(&id);
            handovers.context.send_step(
                &holder.incarnation_id,
                &id,
                holder.offer,
                SessionOfferMessage::Installed,
            );
        }));
    }

    /// Receives all pieces up to the last one. Each piece extends the deadline.
    pub(super) async fn receive(&mut self, patience: Duration) -> Result<Vec<u8>, SessionFetchFailure> {
        let (mut received, mut pieces) = (Vec::new(), 0..);
        let mut deadline = HandoverStepDeadline::after(patience);
        loop {
            match timeout(FENCE_LIVENESS_CHECK_EVERY, self.steps.recv()).await {
                Ok(Some(SessionOfferMessage::NumberedPiece { number, bytes, last })) => {
                    if pieces.next() != Some(number) {
                        return Err(SessionFetchFailure::Silent); // One before it was lost on its way through a third node.
                    }
                    received.extend_from_slice(&bytes);
                    if received.len() > MOVING_SESSION_BYTES_MAX {
                        return Err(SessionFetchFailure::Malformed);
                    }
                    if last {
                        return Ok(received);
                    }
                    deadline = HandoverStepDeadline::after(patience);
                }
                Ok(_) => return Err(SessionFetchFailure::Gone),
                Err(_)
                    if deadline.has_passed(self.handovers, [&self.holder.incarnation_id])
                        || !self.handovers.context.has_way_to(&self.holder.incarnation_id) =>
                {
                    return Err(SessionFetchFailure::Silent);
                }
                Err(_) => {
                    let way = self.handovers.context.way_to(&self.holder.incarnation_id);
                    if std::mem::replace(&mut self.way, way) != way {
                        deadline.shorten(self.handovers.context.session_move_timeout());
                    }
                }
            }
        }
    }
}

impl Drop for SessionOffer<'_> {
    fn drop(&mut self) {
        self.handovers.offers.lock().remove(&(self.holder.incarnation_id.clone(), self.holder.offer));
    }
}
