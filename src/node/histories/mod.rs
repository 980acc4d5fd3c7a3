//! Reads [histories](rumormq_storage::history) from all nodes, for subscribers and for the HTTP API.

mod last_values;
mod pull;
mod subscribers;
mod views;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::time::Instant;

use rumormq_custody::NodePhase;
use rumormq_gossip::NodeName;
use rumormq_storage::history::{HistoryScanAnswer, HistoryScanQuery};
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;

use crate::broker::Broker;
use crate::cluster::Cluster;
use crate::cluster::requests::{InterNodeRequest, RequestClass, RequestFormat};
pub(super) use views::{local_history_views, sum};

/// The most rounds of questions at a time. Other readers wait for their turn.
const CONCURRENT_HISTORY_ROUNDS_MAX: usize = 4;
/// The most requests of the HTTP API at a time.
const HISTORY_API_REQUESTS_MAX: usize = 16;
/// The most kibibytes that all subscribers have of the newest records of their topics.
const LAST_VALUES_TOTAL_KIB_MAX: usize = 256 << 10;

/// Reads histories, and answers the readers of other nodes.
pub(super) struct HistoryReadService {
    broker: Arc<Broker>,
    cluster: Arc<Cluster>,
    rounds: Semaphore,
    requests: Semaphore,
    /// The nodes that have announced their stop or are starting, each with the time at which a reader first saw that.
    restarting: parking_lot::Mutex<BTreeMap<String, Instant>>,
    last_kib: Semaphore,
    /// The number of [`pull::HistoryPull`]s.
    pulls: AtomicUsize,
}

/// A query, and the name of the node that asks.
#[derive(Serialize, Deserialize)]
struct GetHistoryRecords(HistoryScanQuery, String);

impl InterNodeRequest for GetHistoryRecords {
    type Response = HistoryReply;
    const FORMAT: RequestFormat = RequestFormat::Postcard(b"H\x01");
    const RESPONSE_FORMAT: RequestFormat = RequestFormat::Postcard(b"H");
    const CLASS: RequestClass = RequestClass::History;
}

#[derive(Serialize, Deserialize)]
enum HistoryReply {
    /// Never sent. It keeps the numbers of the following variants.
    Reserved,
    Records(HistoryScanAnswer),
    /// The node has not got back all its records yet.
    Starting,
}

impl HistoryReadService {
    pub fn new(broker: Arc<Broker>, cluster: Arc<Cluster>) -> Arc<HistoryReadService> {
        Arc::new(HistoryReadService {
            broker,
            cluster,
            rounds: Semaphore::new(CONCURRENT_HISTORY_ROUNDS_MAX),
            requests: Semaphore::new(HISTORY_API_REQUESTS_MAX),
            restarting: Default::default(),
            last_kib: Semaphore::new(LAST_VALUES_TOTAL_KIB_MAX),
            pulls: AtomicUsize::new(0),
        })
    }

    /// Answers the readers of other nodes from now on.
    pub fn serve_requests(self: &Arc<Self>) {
        let dispatcher = &self.cluster.requests.dispatcher;

        dispatcher.serve(self, |GetHistoryRecords(query, asker): &GetHistoryRecords, here| {
            let is_far = NodeName::parse(asker).ok().is_none_or(|name| here.cluster.context.is_far(&name));
            Some(here.records(query, is_far))
        });
    }

    /// Has the leads of the other nodes measured, as long as any history is declared.
    pub async fn measure_peer_clock_leads(self: Arc<Self>) {
        loop {
            self.broker.histories.wait_until_any_declared().await;
            self.cluster.measure_clock_leads().await;
        }
    }

    fn records(&self, query: &HistoryScanQuery, is_far: bool) -> HistoryReply {
        match self.cluster.context.phase() < NodePhase::Serving {
            true => HistoryReply::Starting,
            false => HistoryReply::Records(self.broker.histories.answer(query, is_far)),
        }
    }
}
