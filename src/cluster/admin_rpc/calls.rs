//! Calls: questions to one node that may be long, and whose answers may take long. Sinks send rows with them.
//!
//! A call is repeated if it may be lost. The called node remembers its recent calls, and carries out each of them once.

use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::{AdminRpc, OpenGuard, OpenQuestion, RpcQuestion, Unanswered, send_answer};
use crate::cluster::membership::Peer;
use crate::cluster::wire::forward::append_skippable;
use crate::cluster::wire::kind;
use crate::expiring_map::{ExpiringMap, WhenFull};
use crate::machine::clock;

/// The time between two checks whether the way to the called node is still the same.
const CHECK_EVERY: Duration = Duration::from_millis(250);
/// A call fails when its node has not been reached for this time.
const AWAY_MAX: Duration = Duration::from_secs(5);
/// The bytes a second of the slowest line. A call is repeated when it could have crossed that, and [`AWAY_MAX`] has passed.
const SLOWEST_RATE: u64 = 1000;
/// How many calls are remembered, and for how long.
const REMEMBERED: (usize, Duration) = (1024, Duration::from_secs(600));

/// The recent calls by their node and number, each with its answer once there is one.
type RecentCalls = Arc<Mutex<ExpiringMap<(ReplicaId, u64), Option<Vec<u8>>>>>;

/// The calls of other nodes.
pub(super) struct Calls {
    receiver: OnceLock<mpsc::Sender<IncomingCall>>,
    recent: RecentCalls,
}

/// A call of another node.
pub struct IncomingCall {
    peer: Arc<Peer>,
    from: ReplicaId,
    question: RpcQuestion,
    recent: RecentCalls,
}

impl Default for Calls {
    fn default() -> Calls {
        let recent = Arc::new(Mutex::new(ExpiringMap::new(REMEMBERED.0, WhenFull::ReplaceEarliest)));
        Calls { receiver: OnceLock::new(), recent }
    }
}

impl IncomingCall {
    /// Returns the question.
    pub fn body(&self) -> &[u8] {
        &self.question.body
    }

    /// Sends the answer.
    pub fn answer(self, body: Vec<u8>) {
        self.remember(Some(body.clone()));
        send_answer(&self.peer, &self.from, self.question.id, Some(body));
    }

    fn remember(&self, answer: Option<Vec<u8>>) {
        let (key, now) = ((self.from.clone(), self.question.id), clock::now());
        self.recent.lock().insert(key, answer, now + REMEMBERED.1, now);
    }
}

impl AdminRpc {
    /// Calls a node, which may take this long for its work.
    pub async fn call(&self, peer: &Peer, body: Vec<u8>, work: Duration) -> Result<Vec<u8>, Unanswered> {
        let (to, began) = (peer.destination().ok_or(Unanswered::NoWay)?, clock::now());
        let (answers, mut coming) = mpsc::unbounded_channel();
        let id = self.next.fetch_add(1, Ordering::Relaxed);
        self.open_questions.lock().insert(id, OpenQuestion { awaited: [to.clone()].into(), answers });
        let _open = OpenGuard { admin_rpc: self, id };
        let crossing = AWAY_MAX + Duration::from_secs(body.len() as u64 / SLOWEST_RATE);
        let (question, mut sent, mut reached) = (RpcQuestion { id, body }, None, began);
        while clock::since(reached) < AWAY_MAX && clock::since(began) < work + 2 * crossing {
            if let Some(way) = peer.way().filter(|_| peer.is_reachable_as(&to)) {
                reached = clock::now();
                if sent.is_none_or(|(on, at)| on != way || reached > at + crossing) {
                    peer.send(&to, |out| append_skippable(out, kind::CALL, &question));
                    sent = Some((way, reached));
                }
            }
            if let Ok(answer) = timeout(CHECK_EVERY, coming.recv()).await {
                return answer.and_then(|(_, body)| body).ok_or(Unanswered::Busy);
            }
        }
        Err(Unanswered::NoWay)
    }

    /// Sets the receiver of other nodes' calls. Those for which it has no room are refused.
    pub fn take_calls(&self, calls: mpsc::Sender<IncomingCall>) {
        let _ = self.calls.receiver.set(calls);
    }

    pub(crate) fn handle_call(&self, peer: &Arc<Peer>, from: &ReplicaId, question: RpcQuestion) {
        let known = self.calls.recent.lock().peek(&(from.clone(), question.id)).cloned();
        match (known, self.calls.receiver.get().and_then(|calls| calls.try_reserve().ok())) {
            (Some(None), _) => {}
            (None, Some(room)) => {
                let call = IncomingCall {
                    peer: peer.clone(),
                    from: from.clone(),
                    question,
                    recent: self.calls.recent.clone(),
                };
                call.remember(None);
                room.send(call);
            }
            (answer, _) => send_answer(peer, from, question.id, answer.flatten()),
        }
    }
}
