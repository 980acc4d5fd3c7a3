//! Sinks: they take rows from their backlogs to databases, services and topics.
//!
//! A row leaves its backlog only when the target has it, or when it is a dead letter. One batch is under way at a time, so
//! rows keep their order. The module does not know how rows are made, stored or copied.
//!
//! | file | job |
//! |---|---|
//! | `config`, `credentials` | a table `[[sink]]`; its secrets and certificates |
//! | `delivery` | the task that empties a backlog |
//! | `inquiry` | decides what to send next, and whether a row or the target is at fault |
//! | `writing` | one attempt, and its result |
//! | `targets` | encodes and sends rows, and says what an answer means |
//! | `courier` | has another node write rows, if the target is in another site |
//! | `dead_letters` | the task that publishes dead letters, or tries them again |

mod config;
mod courier;
mod credentials;
mod dead_letters;
mod delivery;
mod inquiry;
mod keys;
mod targets;
#[cfg(test)]
mod tests;
mod writing;

use std::collections::BTreeMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

pub use config::SinkConfig;
pub(crate) use credentials::{SecretAccessPolicy, SecretUse, SinkSecretSource};
pub use dead_letters::{SinkAction, SinkCommandResult};
use delivery::Sink;
pub use delivery::SinkStatus;
use parking_lot::Mutex;
use rumormq_machine::{clock, spawn_in, wakeups};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_rules::{RuleConfig, SinkBacklogKeys};
use tokio::task::JoinSet;

use crate::broker::Broker;
use crate::cluster::Cluster;

/// The time between two searches for backlogs that this node has taken over.
const SINK_BACKLOG_SCAN_EVERY: Duration = Duration::from_secs(1);
/// The time in which sinks may empty their backlogs when the node stops.
const SINK_SHUTDOWN_FLUSH_TIMEOUT: Duration = Duration::from_secs(2);

/// The sinks of a node: those that are configured, and those for which rows wait. They end when this is dropped.
pub struct Sinks {
    broker: Arc<Broker>,
    cluster: Arc<Cluster>,
    /// Each sink with its tasks; `None` when the node stops.
    running: Mutex<Option<BTreeMap<String, RunningSink>>>,
}

type RunningSink = (Arc<Sink>, JoinSet<()>);

impl Sinks {
    /// Creates the sinks of a node, which has none yet. The future serves them for as long as they exist.
    pub fn new(broker: Arc<Broker>, cluster: Arc<Cluster>) -> (Arc<Sinks>, impl Future<Output = ()> + use<>) {
        let sinks = Arc::new(Sinks { broker, cluster, running: Mutex::new(Some(BTreeMap::new())) });
        sinks
            .cluster
            .requests
            .dispatcher
            .serve_async(&sinks, |rows, sinks| Box::pin(courier::answer(rows, sinks)));
        let serving = reconcile_sinks_periodically(Arc::downgrade(&sinks));
        (sinks, serving)
    }

    /// Puts these rules and sinks into force, in place of all others. Each sink connects anew, and keeps its backlog.
    pub fn replace(&self, rules: &[RuleConfig], sinks: &[SinkConfig]) {
        if let Some(running) = &mut *self.running.lock() {
            sinks.iter().for_each(|config| self.start(running, &config.name));
            for (name, (sink, _)) in running {
                sink.config
                    .send_replace(sinks.iter().find(|config| config.name == *name).cloned().map(Arc::new));
            }
        }
        let keeping: Vec<_> = sinks.iter().filter(|it| it.keeps_properties()).map(|it| &*it.name).collect();
        self.broker.rules.replace_rules(
            rules.iter().cloned().chain(sinks.iter().filter_map(SinkConfig::implicit_topics_rule)),
            &keeping,
        );
    }

    /// Returns the state of each sink on this node, by name.
    pub fn statuses(&self) -> Vec<SinkStatus> {
        self.all().iter().map(|sink| sink.status()).collect()
    }

    /// Returns whether this is the backlog of a sink whose target takes rows.
    pub fn is_target_accepting_rows(&self, key: &SubscriptionFilter) -> bool {
        let sink = SinkBacklogKeys::sink_of(key).and_then(|name| self.find(name));
        sink.is_some_and(|sink| *sink.keys.rows == *key && !sink.status().is_failing)
    }

    /// Does what an operator asks of a sink's backlogs on this node. Returns `None` if it has no such sink.
    pub async fn act(&self, name: &str, action: SinkAction) -> Option<SinkCommandResult> {
        self.find(name)?.act(action).await
    }

    /// Ends the sinks. Those whose targets take rows get a moment to empty their backlogs.
    pub async fn stop(&self) {
        let (began, is_busy) =
            (clock::now(), |sink: &SinkStatus| sink.waiting.messages > 0 && !sink.is_failing);
        while self.statuses().iter().any(is_busy) && clock::since(began) < SINK_SHUTDOWN_FLUSH_TIMEOUT {
            tokio::time::sleep(SINK_SHUTDOWN_FLUSH_TIMEOUT / 200).await;
        }
        self.abort();
    }

    /// Ends the sinks at once.
    pub fn abort(&self) {
        self.running.lock().take();
    }

    fn all(&self) -> Vec<Arc<Sink>> {
        self.running.lock().iter().flat_map(BTreeMap::values).map(|(sink, _)| sink.clone()).collect()
    }

    fn find(&self, name: &str) -> Option<Arc<Sink>> {
        Some(self.running.lock().as_ref()?.get(name)?.0.clone())
    }

    fn start(&self, running: &mut BTreeMap<String, RunningSink>, name: &str) {
        let Some(keys) = SinkBacklogKeys::of(name).filter(|_| !running.contains_key(name)) else { return };
        let (sink, orders) = Sink::new(keys, self.broker.clone(), self.cluster.clone());
        let mut tasks = JoinSet::new();
        spawn_in(&mut tasks, delivery::run(sink.clone()));
        spawn_in(&mut tasks, dead_letters::run(sink.clone(), orders));
        running.insert(name.to_owned(), (sink, tasks));
    }

    /// Starts and ends the sinks that are not configured, as their backlogs come and go.
    fn reconcile_unconfigured_sinks(&self) {
        let waiting = self.broker.rules.sinks_with_backlogs();
        if let Some(running) = &mut *self.running.lock() {
            running.retain(|name, (sink, _)| sink.config.borrow().is_some() || waiting.contains(name));
            waiting.iter().for_each(|name| self.start(running, name));
        }
    }
}

async fn reconcile_sinks_periodically(sinks: Weak<Sinks>) {
    loop {
        wakeups::sleep_to_aligned_tick(SINK_BACKLOG_SCAN_EVERY).await;
        let Some(sinks) = sinks.upgrade() else { return };
        sinks.reconcile_unconfigured_sinks();
    }
}

/// Checks that the secrets and certificates of a sink can be read. It blocks.
pub fn check_credentials_readable(config: &SinkConfig) -> Result<(), String> {
    config.credentials.read().map(drop).map_err(|reason| format!("sink {}: {reason}", config.name))
}

/// Connects to the target of a sink, and asks it what can be asked without writing a row.
pub async fn test_target_connection(config: &SinkConfig) -> Result<(), String> {
    targets::TargetConnection::test_without_writing(config)
        .await
        .map_err(|away| format!("sink {}: {}", config.name, away.reason.reveal()))
}
