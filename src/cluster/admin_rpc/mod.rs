//! Questions that an operator has for all nodes, and their answers.
//!
//! A question travels on whichever way there is, over a link or through other nodes. A node that does
//! not answer in time is reported as such. This module does not know what the questions are about.

mod calls;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use parking_lot::Mutex;
use rumormq_gossip::{NodeName, ReplicaId};
use serde::{Deserialize, Serialize};
use tokio::sync::{Semaphore, mpsc};
use tokio::time::timeout_at;

use crate::cluster::context::ClusterContext;
use crate::cluster::membership::Peer;
use crate::cluster::sets::Sets;
use crate::cluster::transport::ClusterTransport;
use crate::cluster::wire::forward::append_skippable;
use crate::cluster::wire::kind;
use crate::machine::{clock, spawn_blocking};
pub use calls::IncomingCall;

/// Longest time to wait for an answer.
const PATIENCE: Duration = Duration::from_secs(2);
/// Longest answer, in bytes. It must not hold up the other traffic of a link.
const ANSWER_MAX: usize = 1 << 20;
/// Most questions of other nodes that this node answers at a time. More are refused.
const ANSWERING_MAX: usize = 8;
/// Most open questions of this node. More wait for their turn.
const ASKING_MAX: usize = 8;

/// Answers the questions of other nodes. It may take a while, because it is called where it does not block other work.
pub trait Answerer: Send + Sync + 'static {
    /// Returns the answer to a question of another node, in at most `max` bytes. A longer answer is not sent.
    fn answer(&self, question: &[u8], max: usize) -> Vec<u8>;
}

/// The answer of one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answered {
    /// The node.
    pub node: NodeName,
    /// Its answer.
    pub result: Result<Vec<u8>, Unanswered>,
}

/// The reason why there is no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unanswered {
    /// The node is not alive, as far as this node knows.
    #[error("it is dead, or cannot be heard from here")]
    Dead,
    /// The node is alive, but there is no way to it.
    #[error("there is no way to it, neither a link nor a node that relays")]
    NoWay,
    /// The node was asked, and has not answered in time.
    #[error("it has not answered within {} s", PATIENCE.as_secs())]
    Late,
    /// The node has too many questions to answer, has just started, or its answer is too long.
    #[error("it cannot answer now")]
    Busy,
}

/// The message with a question.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct RpcQuestion {
    id: u64,
    #[serde(with = "serde_bytes")]
    body: Vec<u8>,
}

/// The message with an answer.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct RpcAnswer {
    id: u64,
    /// `None` if the node cannot answer now.
    body: Option<serde_bytes::ByteBuf>,
}

/// The open questions in both directions.
pub struct AdminRpc {
    context: Arc<ClusterContext>,
    transport: Arc<ClusterTransport>,
    sets: Arc<Sets>,
    answerer: OnceLock<Weak<dyn Answerer>>,
    calls: calls::Calls,
    next: AtomicU64,
    asking: Semaphore,
    answering: Arc<Semaphore>,
    /// The lock guards the awaited answers. No other lock is taken while it is held.
    open_questions: Mutex<BTreeMap<u64, OpenQuestion>>,
}

/// A question to all nodes.
struct OpenQuestion {
    awaited: BTreeSet<ReplicaId>,
    /// The answers arrive here, at most one from each awaited node.
    answers: mpsc::UnboundedSender<(ReplicaId, Option<Vec<u8>>)>,
}

impl AdminRpc {
    pub(super) fn new(
        context: Arc<ClusterContext>,
        transport: Arc<ClusterTransport>,
        sets: Arc<Sets>,
    ) -> AdminRpc {
        AdminRpc {
            context,
            transport,
            sets,
            answerer: OnceLock::new(),
            calls: Default::default(),
            next: AtomicU64::new(0),
            asking: Semaphore::new(ASKING_MAX),
            answering: Arc::new(Semaphore::new(ANSWERING_MAX)),
            open_questions: Mutex::default(),
        }
    }
}

/// An open round. When it is dropped, no answers are awaited any more.
struct OpenGuard<'a> {
    admin_rpc: &'a AdminRpc,
    id: u64,
}

impl Drop for OpenGuard<'_> {
    fn drop(&mut self) {
        self.admin_rpc.open_questions.lock().remove(&self.id);
    }
}

impl AdminRpc {
    /// Asks every other member, and waits a limited time for their answers. They are sorted by name. Members that have
    /// left or stopped are skipped.
    pub async fn ask_members(&self, question: &[u8]) -> Vec<Answered> {
        self.ask_some(question, |_| true).await
    }

    /// Like [`AdminRpc::ask_members`], for the members that `is_asked` accepts.
    pub async fn ask_some(&self, question: &[u8], is_asked: impl Fn(&NodeName) -> bool) -> Vec<Answered> {
        let deadline = tokio::time::Instant::now() + PATIENCE + 2 * self.context.round_trip();
        let mut results: BTreeMap<NodeName, Result<Vec<u8>, Unanswered>> = BTreeMap::new();
        let mut asked: BTreeMap<ReplicaId, Arc<Peer>> = BTreeMap::new();
        for (name, replica) in self
            .sets
            .askable(self.transport.recent_members(clock::now()))
            .into_iter()
            .filter(|it| is_asked(&it.0))
        {
            let peer = self.context.peers.find(&name);
            match (replica, peer) {
                (None, _) => drop(results.insert(name, Err(Unanswered::Dead))),
                (Some(replica), Some(peer)) if peer.has_way_to(&replica) => {
                    asked.insert(replica, peer);
                }
                (Some(_), _) => drop(results.insert(name, Err(Unanswered::NoWay))),
            }
        }
        let turn = timeout_at(deadline, self.asking.acquire()).await;
        if let Ok(Ok(_turn)) = turn {
            let (answers, mut coming) = mpsc::unbounded_channel();
            let id = self.next.fetch_add(1, Ordering::Relaxed);
            let awaited = asked.keys().cloned().collect();
            self.open_questions.lock().insert(id, OpenQuestion { awaited, answers });
            let _open = OpenGuard { admin_rpc: self, id };
            let question = RpcQuestion { id, body: question.to_vec() };
            for (replica, peer) in &asked {
                peer.send(replica, |out| append_skippable(out, kind::QUESTION, &question));
            }
            while !asked.is_empty() {
                let Ok(Some((replica, answer))) = timeout_at(deadline, coming.recv()).await else { break };
                asked.remove(&replica);
                results.insert(replica.name, answer.ok_or(Unanswered::Busy));
            }
        }
        results.extend(asked.into_keys().map(|replica| (replica.name, Err(Unanswered::Late))));
        results.into_iter().map(|(node, result)| Answered { node, result }).collect()
    }

    /// Sets the answerer for the questions of other nodes.
    pub fn answer_by(&self, answerer: Weak<dyn Answerer>) {
        // A second answerer is a mistake of the caller and is ignored.
        let _ = self.answerer.set(answerer);
    }

    /// Answers a question of another node.
    pub(crate) fn handle_question(&self, peer: &Arc<Peer>, from: &ReplicaId, question: RpcQuestion) {
        let answerer = self.answerer.get().and_then(Weak::upgrade);
        let turn = self.answering.clone().try_acquire_owned();
        let (Some(answerer), Ok(turn)) = (answerer, turn) else {
            return send_answer(peer, from, question.id, None);
        };
        let (peer, from) = (peer.clone(), from.clone());
        spawn_blocking(move || {
            send_answer(&peer, &from, question.id, Some(answerer.answer(&question.body, ANSWER_MAX)));
            drop(turn);
        });
    }

    /// Handles the answer of another node. Unexpected and repeated answers are ignored.
    pub(crate) fn handle_answer(&self, from: &ReplicaId, answer: RpcAnswer) {
        if let Some(open) = self.open_questions.lock().get_mut(&answer.id)
            && open.awaited.remove(from)
        {
            let body =
                answer.body.map(serde_bytes::ByteBuf::into_vec).filter(|body| body.len() <= ANSWER_MAX);
            // The task that asked may have ended.
            let _ = open.answers.send((from.clone(), body));
        }
    }
}

fn send_answer(peer: &Peer, to: &ReplicaId, id: u64, body: Option<Vec<u8>>) {
    let body = body.filter(|body| body.len() <= ANSWER_MAX).map(Into::into);
    peer.send(to, |out| append_skippable(out, kind::ANSWER, &RpcAnswer { id, body }));
}
