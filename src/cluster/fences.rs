//! Waits for publishes that other nodes have sent before they knew the session's new owner.

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;
use tokio::sync::oneshot;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout, timeout_at};

use super::context::ClusterContext;
use super::forward::Streams;
use super::sets::{LOCAL_RETAINED, RETAINED, Sets};
use super::stream::grace_period;
use super::wire::handover::HandoverMessage;
use super::wire::origin_of;
use crate::machine::{spawn, spawn_in};

/// The time between two checks whether a link is still up, and whether a claim still counts.
pub(super) const CHECK_EVERY: Duration = Duration::from_millis(50);

/// A node's answer about its publishes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fenced {
    /// The last forward in its stream to this node.
    pub sequence: u64,
    /// How many publishes it had numbered when it knew the new owner's routes. Each of them is in the stream to this
    /// node, or in no stream.
    pub publishes: u64,
}

/// The result of a fence around all peers.
#[derive(Debug, Default)]
pub struct FenceResult {
    /// The origins from which everything has arrived, as in [`PublishId::origin`](crate::message::PublishId::origin).
    /// Each has the number of its first publish that need not have come here.
    pub received: Vec<(u64, u64)>,
    /// The origins that could not be reached or did not answer in time.
    pub missing: BTreeSet<u64>,
}

/// Asks for fences, and answers those of other nodes.
pub struct Fences {
    context: Arc<ClusterContext>,
    streams: Arc<Streams>,
    sets: Arc<Sets>,
    /// The fences that wait for their answers, by token.
    open: Mutex<HashMap<u64, oneshot::Sender<Fenced>>>,
}

impl Fences {
    pub(crate) fn new(context: Arc<ClusterContext>, streams: Arc<Streams>, sets: Arc<Sets>) -> Fences {
        Fences { context, streams, sets, open: Mutex::default() }
    }

    /// Waits until this node has received all publishes that linked nodes, and this one, had matched before they knew
    /// the routes of a session's new owner `to`, up to a sequence number in the set of routes. Without a new owner,
    /// waits for everything that they have matched by now. `asked` is a node that was asked already, with its answer.
    /// Other sites are asked with `afar`, or if clients wait for them anyway.
    pub(in crate::cluster) async fn fence(
        self: &Arc<Self>,
        asked: Option<(ReplicaId, Fenced)>,
        to: Option<(ReplicaId, u64)>,
        patience: Duration,
        afar: bool,
    ) -> FenceResult {
        let missing = self.sets.present_replicas().into_keys().collect();
        let mut result = FenceResult { received: Vec::new(), missing };
        let mut nodes = JoinSet::new();
        for peer in self.context.peers.all() {
            // A dead peer may still have a link.
            let Some(replica) = peer.destination().filter(|replica| peer.is_reachable_as(replica)) else {
                continue;
            };
            // The session does not wait for a line. It reads later what origins in other sites have for it.
            if !afar && !peer.is_awaited() {
                continue;
            }
            let (fences, to) = (self.clone(), to.clone());
            let known = asked.as_ref().filter(|(asked, _)| *asked == replica).map(|(_, fenced)| *fenced);
            spawn_in(
                &mut nodes,
                timeout(patience, async move {
                    let fenced = match known {
                        Some(fenced) => fenced,
                        None => fences.ask_fence(&replica, to).await?,
                    };
                    fences.streams.receive(&peer, &replica, fenced.sequence).await;
                    Some((replica, fenced))
                }),
            );
        }
        while let Some(joined) = nodes.join_next().await {
            // While this node stops, the tasks are cancelled.
            let Ok(Ok(Some((replica, fenced)))) = joined else { continue };
            result.missing.remove(&origin_of(&replica));
            result.received.push((origin_of(&replica), fenced.publishes));
        }
        // The link turns that have received the last forwards still deliver them. This node's own publishes are added
        // to the streams meanwhile.
        grace_period::wait().await;
        result
    }

    /// Returns a channel that gets a value when this node has delivered all that an origin has sent to it by now. It is closed
    /// without one if that takes long, or the origin cannot be reached.
    pub fn await_publishes_of(self: &Arc<Self>, origin: ReplicaId) -> oneshot::Receiver<()> {
        let ((done, awaited), fences) = (oneshot::channel(), self.clone());
        spawn(timeout(4 * self.context.move_timeout_with(Some(&origin)), async move {
            let peer = fences.context.peers.find(&origin.name)?;
            let fenced = fences.ask_fence(&origin, None).await?;
            fences.streams.receive(&peer, &origin, fenced.sequence).await;
            grace_period::wait().await;
            done.send(()).ok()
        }));
        awaited
    }

    /// Answers when this node knows the routes of the new owner `to`, if there is one, and when all publishes that it
    /// matched before are in its streams.
    pub(super) fn answer_fence(self: &Arc<Self>, asker: ReplicaId, token: u64, to: Option<(ReplicaId, u64)>) {
        let Some(answers) = self.context.enter_answer() else { return };
        let fences = self.clone();
        spawn(async move {
            // The owner has announced its routes, but they may not arrive in time.
            if let Some((owner, routes)) = &to
                && *owner != fences.context.me()
                && !fences.sets.learns_routes(owner, *routes).await
            {
                return;
            }
            let publishes = fences.streams.publish_count();
            grace_period::wait().await;
            drop(answers);
            let Some(peer) = fences.context.peers.find(&asker.name) else { return };
            let sequence = peer.last_forward();
            let answer = match to {
                None => HandoverMessage::Fenced { token, sequence },
                Some(_) => HandoverMessage::FencedAfter { token, sequence, publishes, unused: Vec::new() },
            };
            fences.context.send(&asker, &answer);
        });
    }

    /// Answers that this node does not have the session. First all nodes get the will of the client's last connection,
    /// which may still be on its way.
    pub(super) fn answer_nothing(self: &Arc<Self>, asker: ReplicaId, id: Box<str>) {
        let Some(answers) = self.context.enter_answer() else { return };
        let fences = self.clone();
        spawn(async move {
            grace_period::wait().await;
            fences.settle_publishes().await;
            drop(answers);
            fences.context.send(&asker, &HandoverMessage::Nothing { id });
        });
    }

    /// Waits until all nodes that can be reached have the messages that this node has published by now, both retained
    /// ones and those for their subscribers. So everything that a client publishes on its next node comes later. Takes
    /// at most a quarter of the time that a connect waits for a session.
    pub(super) async fn settle_publishes(&self) {
        let deadline = Instant::now() + self.context.move_timeout() / 4;
        let _ = timeout_at(deadline, self.sets.settle_own(RETAINED)).await;
        let _ = timeout_at(deadline, self.sets.settle_own(LOCAL_RETAINED)).await;
        for peer in self.context.peers.all() {
            let last = peer.last_forward();
            let is_waiting = || peer.is_awaited() && peer.is_reachable() && !peer.stream().is_done(last);
            peer.progress.wait_while(deadline.into_std(), is_waiting).await;
        }
    }

    async fn ask_fence(&self, replica: &ReplicaId, to: Option<(ReplicaId, u64)>) -> Option<Fenced> {
        let token = self.context.number();
        let (asker, mut answer) = oneshot::channel();
        self.open.lock().insert(token, asker);
        let _asked = Asked { fences: self, token };
        let question = match to {
            Some((owner, routes)) => HandoverMessage::FenceAfter { token, owner, routes: vec![routes] },
            None => HandoverMessage::Fence { token },
        };
        loop {
            let way = self.context.way_to(replica);
            self.context.send(replica, &question);
            // A link or a relay that is replaced loses the question or its answer.
            while self.context.way_to(replica) == way {
                if let Ok(answer) = timeout(CHECK_EVERY, &mut answer).await {
                    return answer.ok();
                }
            }
            if !self.context.has_way_to(replica) {
                return None;
            }
        }
    }

    pub(super) fn handle_fenced(&self, token: u64, fenced: Fenced) {
        if let Some(asker) = self.open.lock().remove(&token) {
            let _ = asker.send(fenced);
        }
    }
}

/// A question to another node. It is forgotten when no task waits for the answer any more.
struct Asked<'a> {
    fences: &'a Fences,
    token: u64,
}

impl Drop for Asked<'_> {
    fn drop(&mut self) {
        self.fences.open.lock().remove(&self.token);
    }
}
