//! The task that carries out the output of [`Moves`](rumormq_custody::Moves).

use std::collections::BTreeMap;

use std::sync::Arc;

use futures_util::future::{AbortHandle, Abortable, BoxFuture, abortable};
use futures_util::stream::FuturesUnordered;
use futures_util::{FutureExt, StreamExt};
use rumormq_custody::{ClusterView, MoveOutcome, MoveOutput, NodePhase, PeerView, RequestId, Verdict};
use rumormq_machine::clock;
use rumormq_network::Peer;
use tokio::task::coop::consume_budget;
use tokio::time::sleep_until;

use super::Handovers;
use super::calls::MovingSessions;
use super::lost_holders::IsJudged;

struct MoveDriver {
    handovers: Arc<Handovers>,
    is_judged: IsJudged,
    sessions: MovingSessions,
    waits: FuturesUnordered<Abortable<BoxFuture<'static, (RequestId, MoveOutcome)>>>,
    /// The means to cancel each of the waits.
    pending: BTreeMap<RequestId, AbortHandle>,
}

/// Moves sessions until the node stops.
pub(in crate::cluster) async fn run_session_moves(handovers: Arc<Handovers>, is_judged: IsJudged) {
    let mut changes = handovers.context.changes.subscribe();
    let (sessions, waits, pending) =
        (MovingSessions::new(handovers.clone()), Default::default(), BTreeMap::new());
    let mut driver = MoveDriver { handovers: handovers.clone(), is_judged, sessions, waits, pending };
    loop {
        let output = handovers.moves().poll_output(clock::now());
        if let Some(output) = output {
            driver.carry_out(output);
            consume_budget().await;
            continue;
        }
        let deadline = handovers.moves().poll_timeout();
        let timeout = async {
            match deadline {
                Some(at) => sleep_until(clock::timer(at)).await,
                None => std::future::pending().await,
            }
        };
        tokio::select! {
            biased;
            Ok(()) = changes.changed() => handovers.moves().handle_cluster_change(),
            Some(ended) = driver.waits.next() => ended.into_iter().for_each(|it| driver.handle_wait_end(it)),
            () = handovers.has_output.notified() => {}
            () = timeout => {}
        }
    }
}

impl MoveDriver {
    fn carry_out(&mut self, output: MoveOutput) {
        let handovers = &*self.handovers;
        match output {
            MoveOutput::Survey => {
                let cluster = handovers.cluster_view();
                handovers.moves().handle_cluster(cluster);
                // A steady flow of input must not starve the waits.
                while let Some(Some(ended)) = self.waits.next().now_or_never() {
                    ended.into_iter().for_each(|it| self.handle_wait_end(it));
                }
            }
            MoveOutput::Send(to, message) => handovers.context.send(&to, &message),
            MoveOutput::Notice(client, notice) => {
                self.sessions.handle_notice(&client, notice);
                // The periodic work cleans up after a move: the pins, and the information that is kept for merges.
                handovers.context.activity.note();
            }
            MoveOutput::Call(request, client, call) => {
                let outcome = self.sessions.handle_call(&client, call).unwrap_or(MoveOutcome::Failed);
                handovers.moves().handle_outcome(request, outcome, clock::now());
            }
            MoveOutput::Wait(request, wait) => {
                let wait = self.handovers.begin_wait(wait, &self.sessions, &self.is_judged);
                let (wait, handle) = abortable(wait.map(move |outcome| (request, outcome)).boxed());
                self.waits.push(wait);
                self.pending.insert(request, handle);
            }
            MoveOutput::Cancel(request) => self.pending.remove(&request).iter().for_each(AbortHandle::abort),
            MoveOutput::Wake(waiter) => drop(handovers.waiters.lock().remove(&waiter)),
            MoveOutput::Fenced(number, passed) => {
                let then = handovers.fences.lock().remove(&number);
                then.expect("each fence has its caller")(handovers, &passed);
            }
        }
    }

    fn handle_wait_end(&mut self, (request, outcome): (RequestId, MoveOutcome)) {
        self.pending.remove(&request);
        self.handovers.moves().handle_outcome(request, outcome, clock::now());
    }
}

impl Handovers {
    fn cluster_view(&self) -> ClusterView {
        let context = &self.context;
        let describe = |peer: &Arc<Peer>| {
            let (node, delay) = (peer.destination()?, peer.delay());
            let view = PeerView {
                way: peer.way(),
                answers: peer.answers(&node),
                is_reachable: peer.is_reachable_as(&node),
                is_far: peer.is_far(),
                is_awaited: peer.is_awaited(),
                round_trip: delay.total(),
                timeout: context.session_move_timeout_with(Some(&node)),
                stall: delay.stall,
            };
            (view.answers || context.verdict(&node) != Verdict::Dead).then_some((node, view))
        };
        ClusterView {
            peers: context.peers.all().iter().filter_map(describe).collect(),
            timeout: context.session_move_timeout(),
            is_starting: context.phase() == NodePhase::Restored,
            is_any_recovering: context.roster().is_any_recovering(),
            valid_until: context.verdicts_valid_until(),
        }
    }
}
