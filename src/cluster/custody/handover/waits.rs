//! Turns the machine's waits into futures. They have no deadlines: the machine cancels a wait that takes too long.

use std::sync::Arc;

use futures_util::FutureExt;
use futures_util::future::BoxFuture;
use rumormq_custody::{HandoverMessage, MoveOutcome, MoveWait, NodePhase, SessionOfferMessage, StreamMark};
use rumormq_gossip::IncarnationId;
use rumormq_machine::clock;
use rumormq_network::Peer;
use rumormq_stream::grace_period::wait_for_publishes_being_routed;
use rumormq_wire::gossip::{RETAINED_SET, ROUTES_SET, SESSION_CLAIMS_SET, SITE_LOCAL_RETAINED_SET};
use tokio::sync::oneshot;

use super::Handovers;
use super::calls::MovingSessions;
use super::lost_holders::IsJudged;

impl Handovers {
    /// Returns the future of a wait's outcome.
    pub(super) fn begin_wait(
        self: &Arc<Self>,
        wait: MoveWait,
        sessions: &MovingSessions,
        is_judged: &IsJudged,
    ) -> BoxFuture<'static, MoveOutcome> {
        let (this, is_judged) = (self.clone(), is_judged.clone());
        let settled = |set, sequence| {
            let mut settled = self.sets.settled(set, sequence, clock::now());
            done(async move { settled.changed().await })
        };
        match wait {
            MoveWait::Readiness(id) => {
                done(
                    async move { this.context.custody_news.wait_until(|| this.is_ready(&id, &is_judged)).await },
                )
            }
            // After a suspension, the packets are older than what the client has done elsewhere.
            MoveWait::ClientInput(id) => {
                match (!self.context.is_waking()).then(|| self.context.host.finish_received(&id)) {
                    Some(Some(handled)) => done(handled),
                    _ => done(async {}),
                }
            }
            MoveWait::ClientPublishes(id) => done(sessions.departing[&id].publishes_confirmed()),
            MoveWait::OwnPublishes => done(this.await_own_publishes()),
            MoveWait::OwnRoutes(sequence) => settled(ROUTES_SET, sequence),
            MoveWait::OwnClaims(sequence) => settled(SESSION_CLAIMS_SET, sequence),
            MoveWait::Stored => {
                let (sender, stored) = oneshot::channel();
                self.context.host.when_stored(Box::new(move || _ = sender.send(())));
                stored.map(|stored| outcome(stored.is_ok())).boxed()
            }
            MoveWait::Routing => done(wait_for_publishes_being_routed()),
            MoveWait::Stream(origin, sequence) => Box::pin(async move {
                let Some(peer) = this.context.peers.find(&origin.name) else { return MoveOutcome::Failed };
                this.streams.receive(&peer, &origin, sequence).await;
                MoveOutcome::Done
            }),
            MoveWait::Mark { to, routes } => this
                .mark(to, routes)
                .map(|mark| mark.map_or(MoveOutcome::Failed, MoveOutcome::Marked))
                .boxed(),
            MoveWait::Transmit { to, client, offer, bytes } => Box::pin(async move {
                let is_sent = this.context.send_pieces(&to, &bytes, |number, bytes, last| {
                    let step = SessionOfferMessage::NumberedPiece { number, bytes: bytes.to_vec(), last };
                    HandoverMessage::Session { id: (*client).into(), offer, step }
                });
                outcome(is_sent.await)
            }),
        }
    }

    /// Returns whether this node knows enough to hand a session over.
    fn is_ready(&self, id: &str, is_judged: &IsJudged) -> bool {
        // Peers drop relayed frames from a node that they have not met, and the retry takes seconds.
        let is_relayed = |peer: &Arc<Peer>| peer.is_reachable() && peer.link_id().is_none();
        let lacks_link =
            self.context.phase() == NodePhase::Restored && self.context.peers.all().iter().any(is_relayed);
        !(lacks_link
            || self.context.awaits_new_member_gossip(clock::now())
            || self.replica_may_be_obsolete(id, is_judged))
    }

    /// Waits until the reachable nodes have the messages that this node has published by now, both retained ones and
    /// those for their subscribers.
    async fn await_own_publishes(self: Arc<Self>) {
        wait_for_publishes_being_routed().await;
        self.sets.await_own_changes_replicated(RETAINED_SET).await;
        self.sets.await_own_changes_replicated(SITE_LOCAL_RETAINED_SET).await;
        for peer in self.context.peers.all() {
            let last = peer.last_forward_sequence();
            peer.progress
                .wait_until(|| !peer.is_awaited() || !peer.is_reachable() || peer.stream().is_done(last))
                .await;
        }
    }

    async fn mark(
        self: Arc<Self>,
        to: IncarnationId,
        routes: Option<(IncarnationId, u64)>,
    ) -> Option<StreamMark> {
        if let Some((owner, routes)) = routes.filter(|(owner, _)| *owner != self.context.me()) {
            self.sets.wait_for_routes_of(&owner, routes).await.then_some(())?;
        }
        let publishes = self.streams.publish_count();
        wait_for_publishes_being_routed().await;
        Some(StreamMark { sequence: self.context.peers.find(&to.name)?.last_forward_sequence(), publishes })
    }
}

fn done(wait: impl Future + Send + 'static) -> BoxFuture<'static, MoveOutcome> {
    wait.map(|_| MoveOutcome::Done).boxed()
}

fn outcome(is_done: bool) -> MoveOutcome {
    if is_done { MoveOutcome::Done } else { MoveOutcome::Failed }
}
