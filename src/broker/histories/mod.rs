//! Records this node's publishes in [histories](rumormq_storage::history), deletes old records, and delivers records to sessions.
//!
//! For example, node A records the publishes to `farm/#` in the history `farm`. The client `dashboard` subscribes to
//! `$replay/farm/1h/farm/#`, and gets the last hour's records. This folder asks no other node for records:
//! `node::histories` does that, with a task for each [`HistoryReader`].

mod answering;
mod declarations;
mod readers;
mod redating;
mod retention;
mod room;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;

use parking_lot::Mutex;
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::QoS;
use rumormq_mqtt::message::ApplicationMessage;
use rumormq_router::Router;
use rumormq_storage::history::History;
use tokio::sync::Notify;

use crate::broker::client::{Client, Subscriber};
use crate::broker::context::{BrokerContext, FlushAndMetricsBatch};
use crate::broker::delivery::Deliverer;
use crate::broker::persistence::BrokerStorage;
pub use readers::{HistoryReader, ReplayOutcome};
pub use retention::HistorySize;

/// Records, deletes and replays the history records on this node. No other lock is taken under its own.
pub struct Histories {
    context: Arc<BrokerContext>,
    router: Arc<Router<Subscriber>>,
    storage: Arc<BrokerStorage>,
    delivery: Arc<Deliverer>,
    /// Whether records come so much faster than the disk takes them that they fill the memory.
    is_flooded: AtomicBool,
    /// The readers that have no task yet.
    new_readers: Mutex<Vec<HistoryReader>>,
    has_new_readers: Notify,
    /// Notified when histories are declared.
    declared: Notify,
    former: Mutex<declarations::FormerDeclarations>,
    /// The damaged blocks whose loss was already reported.
    announced: Mutex<BTreeSet<u64>>,
    redating: Mutex<Option<redating::HistoryTimestampRepair>>,
    reprieves: Mutex<retention::RetentionExtensions>,
    room: room::HistoryStorageUsage,
}

impl Histories {
    pub(super) fn new(
        context: Arc<BrokerContext>,
        router: Arc<Router<Subscriber>>,
        storage: Arc<BrokerStorage>,
        delivery: Arc<Deliverer>,
    ) -> Histories {
        Histories {
            context,
            router,
            storage,
            delivery,
            is_flooded: AtomicBool::new(false),
            new_readers: Mutex::default(),
            has_new_readers: Notify::new(),
            declared: Notify::new(),
            former: Mutex::default(),
            announced: Mutex::default(),
            redating: Mutex::default(),
            reprieves: Mutex::default(),
            room: room::HistoryStorageUsage::default(),
        }
    }

    /// Waits until any history is declared. Only one task calls this.
    pub async fn wait_until_any_declared(&self) {
        while self.router.histories().is_empty() {
            self.declared.notified().await;
        }
    }

    /// Returns the time in microseconds by the cluster's most advanced clock, so that the records of a publisher that
    /// moves to another node stay in order.
    pub fn now(&self) -> u64 {
        clock::cluster_us() + self.context.cluster().map_or(0, |it| it.context.clock.largest_member_lead_us())
    }

    /// Records a new message. Its publisher's acknowledgement then waits until the records are safe.
    #[inline(never)]
    pub(in crate::broker) fn record(
        &self,
        message: &ApplicationMessage<'_>,
        histories: &[Arc<History>],
        from: Option<&Client>,
        batch: &mut FlushAndMetricsBatch,
    ) {
        if message.qos == QoS::AtMostOnce && self.is_flooded.load(Relaxed) {
            return self.context.metrics.messages_dropped.with_label_values(&["backlog_full"]).inc();
        }
        let recorder = || crc32fast::hash(self.context.node_name().as_bytes()).into();
        let (client, now) = (from.map_or("", Client::own_id), self.now());
        self.context.with_groups(|backlogs| {
            for history in histories {
                backlogs.record(&history.config, (recorder, now), client, message);
                history.counts.recorded.fetch_add(1, Relaxed);
            }
        });
        if message.qos > QoS::AtMostOnce {
            batch.note_change(&self.storage.gate, true);
        }
    }
}
