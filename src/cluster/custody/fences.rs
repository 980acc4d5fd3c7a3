//! Fences: a fence waits until the publishes that other nodes have already sent to this node have arrived. A moving
//! session needs one for the publishes that were sent before their origins knew its new owner.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_gossip::IncarnationId;
use rumormq_machine::{spawn, spawn_in};
use rumormq_stream::grace_period;
use rumormq_wire::gossip::{RETAINED_SET, SITE_LOCAL_RETAINED_SET};
use rumormq_wire::handover::HandoverMessage;
use rumormq_wire::origin_id_of;
use tokio::sync::oneshot;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout, timeout_at};

use crate::cluster::context::ClusterContext;
use crate::cluster::delivery::forward::ForwardStreams;
use crate::cluster::sets::ReplicatedSets;

/// The time between two checks whether a link is still up, and whether a claim still counts.
pub(in crate::cluster) const FENCE_LIVENESS_CHECK_EVERY: Duration = Duration::from_millis(50);

/// An origin's answer to a fence, which asks how much the origin has sent to this node so far.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PublishFenceReply {
    /// The number of the last publish in the origin's stream to this node.
    pub sequence: u64,
    /// How many publishes the origin had numbered when it knew the routes of the session's new owner. Those of them
    /// that are for this node are all in the stream to this node.
    pub publishes: u64,
}

/// The result of waiting for the publishes that all peers had in flight to this node.
#[derive(Debug, Default)]
pub struct InFlightPublishWaitResult {
    /// The origins from which everything has arrived, as in [`PublishId::origin`](rumormq_mqtt::message::PublishId::origin).
    /// Each has the number of its first publish that need not have come here.
    pub received: Vec<(u64, u64)>,
    /// The origins that could not be reached or did not answer in time.
    pub missing: BTreeSet<u64>,
}

/// Waits for publishes in flight from other nodes (a fence), and answers the nodes that wait for this node's.
pub struct InFlightPublishFences {
    context: Arc<ClusterContext>,
    streams: Arc<ForwardStreams>,
    sets: Arc<ReplicatedSets>,
    /// The unanswered fence requests of this node, by request number.
    open: Mutex<HashMap<u64, oneshot::Sender<PublishFenceReply>>>,
}

impl InFlightPublishFences {
    pub(crate) fn new(
        context: Arc<ClusterContext>,
        streams: Arc<ForwardStreams>,
        sets: Arc<ReplicatedSets>,
    ) -> InFlightPublishFences {
        InFlightPublishFences { context, streams, sets, open: Mutex::default() }
    }

    /// Waits, for at most `patience`, until the publishes in flight to this node have been delivered.
    ///
    /// `to` is a session's new owner with a sequence number in its routes. The wait covers all publishes that reachable
    /// nodes, and this one, had matched before they knew these routes; without `to`, all that they have matched by now.
    /// `asked` is a node that has answered already, with its answer. Nodes of other sites are asked only with `afar`,
    /// or if publishers wait for them anyway.
    pub(in crate::cluster) async fn fence(
        self: &Arc<Self>,
        asked: Option<(IncarnationId, PublishFenceReply)>,
        to: Option<(IncarnationId, u64)>,
        patience: Duration,
        afar: bool,
    ) -> InFlightPublishWaitResult {
        let missing = self.sets.origins.possible().into_keys().collect();
        let mut result = InFlightPublishWaitResult { received: Vec::new(), missing };
        let mut nodes = JoinSet::new();
        for peer in self.context.peers.all() {
            // A dead peer may still have a link.
            let Some(incarnation_id) =
                peer.destination().filter(|incarnation_id| peer.is_reachable_as(incarnation_id))
            else {
                continue;
            };
            // A moving session does not wait for a WAN link. It fetches its messages from other sites later.
            if !afar && !peer.is_awaited() {
                continue;
            }
            let (fences, to) = (self.clone(), to.clone());
            let known =
                asked.as_ref().filter(|(asked, _)| *asked == incarnation_id).map(|(_, fenced)| *fenced);
            spawn_in(
                &mut nodes,
                timeout(patience, async move {
                    let fenced = match known {
                        Some(fenced) => fenced,
                        None => fences.ask_fence(&incarnation_id, to).await?,
                    };
                    fences.streams.receive(&peer, &incarnation_id, fenced.sequence).await;
                    Some((incarnation_id, fenced))
                }),
            );
        }
        while let Some(joined) = nodes.join_next().await {
            // While this node stops, the tasks are cancelled.
            let Ok(Ok(Some((incarnation_id, fenced)))) = joined else { continue };
            result.missing.remove(&origin_id_of(&incarnation_id));
            result.received.push((origin_id_of(&incarnation_id), fenced.publishes));
        }
        // Link readers may still be delivering the last publishes that they have received, and local publishers may
        // still be appending to the streams. Wait for both.
        grace_period::wait_for_publishes_being_routed().await;
        result
    }

    /// Returns a channel that gets a value when this node has delivered all that an origin has sent to it by now. It is
    /// closed without one if that takes long, or the origin cannot be reached.
    pub fn await_publishes_of(self: &Arc<Self>, origin: IncarnationId) -> oneshot::Receiver<()> {
        let ((done, awaited), fences) = (oneshot::channel(), self.clone());
        spawn(timeout(4 * self.context.session_move_timeout_with(Some(&origin)), async move {
            let peer = fences.context.peers.find(&origin.name)?;
            let fenced = fences.ask_fence(&origin, None).await?;
            fences.streams.receive(&peer, &origin, fenced.sequence).await;
            grace_period::wait_for_publishes_being_routed().await;
            done.send(()).ok()
        }));
        awaited
    }

    /// Tells `asker` the last position in this node's stream to it. First waits until this node knows the routes of the
    /// session's new owner `to`, if any, and until all publishes matched before that are in the streams.
    pub(in crate::cluster) fn answer_fence(
        self: &Arc<Self>,
        asker: IncarnationId,
        token: u64,
        to: Option<(IncarnationId, u64)>,
    ) {
        let Some(answers) = self.context.try_peer_request_permit() else { return };
        let fences = self.clone();
        spawn(async move {
            // The owner has announced its routes, but they may not arrive in time.
            if let Some((owner, routes)) = &to
                && *owner != fences.context.me()
                && !fences.sets.wait_for_routes_of(owner, *routes).await
            {
                return;
            }
            let publishes = fences.streams.publish_count();
            grace_period::wait_for_publishes_being_routed().await;
            drop(answers);
            let Some(peer) = fences.context.peers.find(&asker.name) else { return };
            let sequence = peer.last_forward_sequence();
            let answer = match to {
                None => HandoverMessage::Fenced { token, sequence },
                Some(_) => HandoverMessage::FencedAfter { token, sequence, publishes, unused: Vec::new() },
            };
            fences.context.send(&asker, &answer);
        });
    }

    /// Tells `asker` that this node does not have the session `id`. First waits for the other nodes to receive this
    /// node's publishes, because the will of the client's last connection may be among them.
    pub(in crate::cluster) fn answer_session_not_here(self: &Arc<Self>, asker: IncarnationId, id: Box<str>) {
        let Some(answers) = self.context.try_peer_request_permit() else { return };
        let fences = self.clone();
        spawn(async move {
            grace_period::wait_for_publishes_being_routed().await;
            fences.await_own_publishes_received().await;
            drop(answers);
            fences.context.send(&asker, &HandoverMessage::Nothing { id });
        });
    }

    /// Waits until all nodes that can be reached have the messages that this node has published by now, both retained
    /// ones and those for their subscribers. So everything that a client publishes on its next node comes later. Takes
    /// at most a quarter of the time that a connect waits for a session.
    pub(in crate::cluster) async fn await_own_publishes_received(&self) {
        let deadline = Instant::now() + self.context.session_move_timeout() / 4;
        let _ = timeout_at(deadline, self.sets.await_own_changes_replicated(RETAINED_SET)).await;
        let _ = timeout_at(deadline, self.sets.await_own_changes_replicated(SITE_LOCAL_RETAINED_SET)).await;
        for peer in self.context.peers.all() {
            let last = peer.last_forward_sequence();
            let is_waiting = || peer.is_awaited() && peer.is_reachable() && !peer.stream().is_done(last);
            peer.progress.wait_while(rumormq_machine::clock::from_timer(deadline), is_waiting).await;
        }
    }

    async fn ask_fence(
        &self,
        incarnation_id: &IncarnationId,
        to: Option<(IncarnationId, u64)>,
    ) -> Option<PublishFenceReply> {
        let token = self.context.number();
        let (asker, mut answer) = oneshot::channel();
        self.open.lock().insert(token, asker);
        let _asked = FenceRequestGuard { fences: self, token };
        let question = match to {
            Some((owner, routes)) => HandoverMessage::FenceAfter { token, owner, routes: vec![routes] },
            None => HandoverMessage::Fence { token },
        };
        loop {
            let way = self.context.way_to(incarnation_id);
            self.context.send(incarnation_id, &question);
            // A link or a relay that is replaced loses the question or its answer.
            while self.context.way_to(incarnation_id) == way {
                if let Ok(answer) = timeout(FENCE_LIVENESS_CHECK_EVERY, &mut answer).await {
                    return answer.ok();
                }
            }
            if !self.context.has_way_to(incarnation_id) {
                return None;
            }
        }
    }

    pub(in crate::cluster) fn handle_fence_reply(&self, token: u64, fenced: PublishFenceReply) {
        if let Some(asker) = self.open.lock().remove(&token) {
            let _ = asker.send(fenced);
        }
    }
}

/// A guard that removes an unanswered fence request from the table when the asking task stops waiting.
struct FenceRequestGuard<'a> {
    fences: &'a InFlightPublishFences,
    token: u64,
}

impl Drop for FenceRequestGuard<'_> {
    fn drop(&mut self) {
        self.fences.open.lock().remove(&self.token);
    }
}
