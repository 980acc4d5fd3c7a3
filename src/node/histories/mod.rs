//! Reads [histories](crate::history) from all nodes, for subscribers and for the HTTP API.

mod clocks;
mod pull;
mod subscribers;
mod views;

use std::sync::Arc;
use std::sync::atomic::AtomicUsize;

use rumormq_gossip::NodeName;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;

use crate::broker::{Broker, Histories, READERS_MAX};
use crate::cluster::Cluster;
use crate::custody::Phase;
use crate::history::{Answer, Query};
pub(super) use views::{of_node, sum};

/// The first byte of a question and of its reply. Other questions between nodes are JSON.
const MARK: u8 = b'H';
/// The most rounds of questions at a time. Other readers wait for their turn.
const ROUNDS_MAX: usize = 4;
/// The most requests of the HTTP API at a time.
const REQUESTS_MAX: usize = 16;
/// The most kibibytes that all subscribers have of the newest records of their topics.
const LAST_KIB_MAX: usize = 256 << 10;

/// Reads histories, and answers the readers of other nodes.
pub(super) struct HistoryReading {
    broker: Arc<Broker>,
    cluster: Arc<Cluster>,
    rounds: Semaphore,
    requests: Semaphore,
    subscribers: Semaphore,
    last_kib: Semaphore,
    /// The number of [`pull::Pull`]s.
    pulls: AtomicUsize,
}

#[derive(Serialize, Deserialize)]
enum Question {
    Time,
    /// A query, and the name of the node that asks.
    Records(Query, String),
}

#[derive(Serialize, Deserialize)]
enum Reply {
    Time(u64),
    Records(Answer),
    /// The node has not got back all its records yet.
    Starting,
}

impl HistoryReading {
    pub fn new(broker: Arc<Broker>, cluster: Arc<Cluster>) -> Arc<HistoryReading> {
        Arc::new(HistoryReading {
            broker,
            cluster,
            rounds: Semaphore::new(ROUNDS_MAX),
            requests: Semaphore::new(REQUESTS_MAX),
            subscribers: Semaphore::new(READERS_MAX),
            last_kib: Semaphore::new(LAST_KIB_MAX),
            pulls: AtomicUsize::new(0),
        })
    }

    /// Returns the reply to another node's question, if that is about histories. It blocks.
    pub fn answer(&self, question: &[u8]) -> Option<Vec<u8>> {
        Some(encode(&match decode(question)? {
            Question::Time => Reply::Time(Histories::own_time()),
            Question::Records(query, asker) => {
                let is_far =
                    NodeName::parse(&asker).ok().is_none_or(|name| self.cluster.context.is_far(&name));
                self.records(&query, is_far)
            }
        }))
    }

    fn records(&self, query: &Query, is_far: bool) -> Reply {
        match self.cluster.context.phase() < Phase::Serving {
            true => Reply::Starting,
            false => Reply::Records(self.broker.histories.answer(query, is_far)),
        }
    }
}

fn encode(value: &impl Serialize) -> Vec<u8> {
    postcard::to_extend(value, vec![MARK]).expect("plain data can be written to memory")
}

/// Returns `None` for bytes that are not about histories, or are malformed.
fn decode<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Option<T> {
    postcard::from_bytes(bytes.strip_prefix(&[MARK])?).ok()
}
