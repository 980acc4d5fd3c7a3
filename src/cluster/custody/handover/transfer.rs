//! Receives a session from a node that has offered it.

use std::sync::Arc;
use std::time::Duration;

use rumormq_custody::SessionOffer;
use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_machine::{clock, spawn};
use rumormq_stream::grace_period;
use rumormq_wire::handover::SessionOfferMessage;
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::deadline::HandoverStepDeadline;
use super::{HANDOVER_INBOX_MESSAGES_MAX, Handovers};
use crate::cluster::context::MOVING_SESSION_BYTES_MAX;
use crate::cluster::custody::fences::FENCE_LIVENESS_CHECK_EVERY;
use crate::cluster::host::FinishArrival;
use crate::cluster::observe::SessionMoveResult;

/// The reason why a session does not arrive from its holder.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
pub enum SessionFetchFailure {
    /// The holder does not have the session, or not for this node.
    Gone,
    /// The holder does not answer, or its link is lost.
    Silent,
    /// The holder has sent a malformed session.
    Malformed,
    /// The session is empty, and the client may never have learned of it. There may be another session that it knows.
    Unknown,
    /// This node's claim does not count any more.
    Unwanted,
}

/// Takes an offered session: first its subscriptions, and its snapshot when all nodes know the new routes.
pub(super) async fn take(offer: &mut AcceptedOffer<'_>) -> Result<(), SessionFetchFailure> {
    let (handovers, id, from, began) = (offer.handovers, offer.id, offer.holder.node.clone(), clock::now());
    let patience = || handovers.context.session_move_timeout_with(Some(&from));
    offer.send_step(SessionOfferMessage::Take { complete: true });
    let record = offer.receive(patience()).await?;

    let claim = handovers.arrivals.claim(id).ok_or(SessionFetchFailure::Unwanted)?;
    // Publishes of this node from here on may be matched with the routes that are added now.
    let next_from = handovers.streams.publish_count();
    let arriving = handovers.context.host.admit(id, &record).map_err(|_| SessionFetchFailure::Malformed)?;
    if arriving.is_unknown() && handovers.arrivals.is_waited_for(id) {
        return Err(SessionFetchFailure::Unknown);
    }
    let routes = arriving.last_route_sequence();
    handovers.await_routes_propagated(routes).await;
    grace_period::wait_for_publishes_being_routed().await;

    let sequence =
        handovers.context.peer(&from.name).ok_or(SessionFetchFailure::Silent)?.last_forward_sequence();
    offer.send_step(SessionOfferMessage::ShipAfter { sequence, routes, next_from });
    // The holder may need a whole timeout to prepare the snapshot.
    let snapshot = offer.receive(2 * patience()).await?;

    // Some publishes are both in the snapshot and in flight to this node, so the session must remember their IDs to
    // drop the duplicates. If no client waits, it is cheaper to let them arrive first.
    let is_urgent = handovers.arrivals.is_waited_for(id);
    let missing = match is_urgent {
        true => handovers.sets.origins.possible().into_keys().chain([handovers.streams.number()]).collect(),
        false => await_inbound_publishes(handovers).await,
    };
    let finish = arriving.finish(&snapshot, claim, &missing).map_err(|_| SessionFetchFailure::Malformed)?;
    match is_urgent {
        true => {
            if handovers.context.host.origins(id).is_none_or(|(_, is_behind)| is_behind) {
                handovers.readers.watch(id);
            }
            spawn(end_deduplication(handovers.clone(), id.into(), finish));
        }
        false => handovers.readers.watch(id),
    }
    let holder = &offer.holder;
    offer.confirm();
    handovers.context.counters.takeovers_arrived.inc();
    handovers.context.counters.session_move_seconds.observe(clock::since(began).as_secs_f64());
    handovers.context.events.note_move(SessionMoveResult::Arrived, id, &holder.node.name);
    SessionEvent::emit(id, || SessionChange::Arrived { from: holder.node.clone() });
    Ok(())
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

/// Another node's offer of a session, with the channel that receives that node's messages about it.
pub(super) struct AcceptedOffer<'a> {
    handovers: &'a Arc<Handovers>,
    id: &'a str,
    pub(super) holder: SessionOffer,
    steps: mpsc::Receiver<SessionOfferMessage>,
    /// Identifies the link or path to the offering node at the last check. A change may have lost messages.
    way: Option<(u64, u64)>,
}

impl<'a> AcceptedOffer<'a> {
    pub(super) fn new(handovers: &'a Arc<Handovers>, id: &'a str, holder: SessionOffer) -> AcceptedOffer<'a> {
        let (to_task, steps) = mpsc::channel(HANDOVER_INBOX_MESSAGES_MAX);
        handovers.offers.lock().insert((holder.node.clone(), holder.number), to_task);
        let way = handovers.context.way_to(&holder.node);
        AcceptedOffer { handovers, id, holder, steps, way }
    }

    pub(super) fn send_step(&self, step: SessionOfferMessage) {
        self.handovers.context.send_step(&self.holder.node, self.id, self.holder.number, step);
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
            handovers.context.send_step(&holder.node, &id, holder.number, SessionOfferMessage::Installed);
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
                    if deadline.has_passed(self.handovers, Some(&self.holder.node))
                        || !self.handovers.context.has_way_to(&self.holder.node) =>
                {
                    return Err(SessionFetchFailure::Silent);
                }
                Err(_) => {
                    let way = self.handovers.context.way_to(&self.holder.node);
                    if std::mem::replace(&mut self.way, way) != way {
                        deadline.shorten(self.handovers.context.session_move_timeout());
                    }
                }
            }
        }
    }
}

impl Drop for AcceptedOffer<'_> {
    fn drop(&mut self) {
        self.handovers.offers.lock().remove(&(self.holder.node.clone(), self.holder.number));
    }
}
