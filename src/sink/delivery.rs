//! One sink, and the task that takes its rows to the target.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;

use super::batch_size::BatchSize;
use super::courier::Courier;
use super::dead_letters::Order;
use super::target::Connection;
use super::writing::{Away, Progress};
use super::{REVIEW_EVERY, SinkConfig};
use crate::backlog::{BacklogSize, LossReason};
use crate::broker::{Broker, StoredRow};
use crate::cluster::{Cluster, wall_clock_ms};
use crate::log_throttle::LogThrottle;
use crate::machine::clock;
use crate::rules::{Row, SinkKeys};
use crate::topic::SubscriptionFilter;

/// The most bytes of a batch with more than one row.
pub(super) const BATCH_BYTES: usize = 1 << 20;
/// The first and the longest pause after a failure, and the longest that a target may ask for.
const PAUSES: (Duration, Duration) = (Duration::from_millis(100), Duration::from_secs(5));
const RETRY_AFTER_MAX: Duration = Duration::from_secs(3600);
/// The most orders of operators that wait for one sink.
const ORDERS_MAX: usize = 8;

/// A sink on this node.
pub(super) struct Sink {
    pub keys: SinkKeys,
    pub broker: Arc<Broker>,
    pub cluster: Arc<Cluster>,
    /// `None` while rows wait for a sink that is not configured here.
    pub config: watch::Sender<Option<Arc<SinkConfig>>>,
    pub orders: mpsc::Sender<Order>,
    /// The connection, with the configuration for which it was opened.
    connection: tokio::sync::Mutex<Option<(Arc<SinkConfig>, Connection)>>,
    status: Mutex<SinkStatus>,
}

/// The state of a sink on one node. The counts are of that node's rows, since its start.
#[derive(Clone, Debug, Default)]
pub struct SinkStatus {
    /// Its name.
    pub name: String,
    /// The kind of its target, if it is configured.
    pub kind: Option<&'static str>,
    /// Whether rows wait, and the last attempt has failed.
    pub is_failing: bool,
    /// The rows that the target has taken.
    pub written: u64,
    /// The rows that it has refused.
    pub refused: u64,
    /// The attempts that have failed.
    pub errors: u64,
    /// The last failure or refusal, after its time in milliseconds since 1970.
    pub last_error: Option<(u64, String)>,
    /// The rows that wait.
    pub waiting: BacklogSize,
    /// The dead letters that wait.
    pub dead_letters: usize,
}

impl Sink {
    pub fn new(
        keys: SinkKeys,
        broker: Arc<Broker>,
        cluster: Arc<Cluster>,
    ) -> (Arc<Sink>, mpsc::Receiver<Order>) {
        let ((orders, receiver), config) = (mpsc::channel(ORDERS_MAX), watch::Sender::new(None));
        let (connection, status) = Default::default();
        (Arc::new(Sink { keys, broker, cluster, config, orders, connection, status }), receiver)
    }

    pub fn status(&self) -> SinkStatus {
        let (counts, waiting) = (self.status.lock().clone(), self.broker.waiting_rows(&self.keys.rows));
        SinkStatus {
            name: self.keys.sink().to_owned(),
            kind: self.config.borrow().as_ref().map(|config| config.kind),
            is_failing: counts.is_failing && waiting.messages > 0,
            waiting,
            dead_letters: self.broker.waiting_rows(&self.keys.dead).messages,
            ..counts
        }
    }

    /// Returns the configuration if this node writes to the target itself.
    pub fn own_target(&self) -> Option<Arc<SinkConfig>> {
        self.config
            .borrow()
            .clone()
            .filter(|config| config.is_reached_from(self.cluster.context.site().name()))
    }

    /// Writes rows of this node or another one to the target.
    pub async fn write(&self, config: Arc<SinkConfig>, rows: &[Row]) -> Progress {
        let mut slot = self.connection.lock().await;
        let mut connection = match slot.take().filter(|(former, _)| Arc::ptr_eq(former, &config)) {
            Some((_, connection)) => connection,
            None => match Connection::open(&config, &self.broker).await {
                Ok(connection) => connection,
                Err(away) => return away.into(),
            },
        };
        let progress = connection.write(rows, config.timeout).await;
        *slot = progress.away.is_none().then_some((config, connection));
        progress
    }

    /// Decodes the rows up to the first that cannot be read. If that is the oldest, it is removed as a loss.
    pub fn decode(&self, key: &Arc<SubscriptionFilter>, stored: &[StoredRow]) -> Vec<Row> {
        let rows: Vec<Row> = stored.iter().map_while(|(_, bytes)| Row::decode(bytes)).collect();
        if let Some((place, _)) = stored.first().filter(|_| rows.is_empty()) {
            let lost = self.broker.remove_rows(key, *place) as u64;
            self.broker.context.blocks.losses.note(LossReason::Damage, &key.to_string(), lost);
        }
        rows
    }

    /// Removes the rows that are done, after the refused ones have become dead letters.
    fn settle(&self, stored: &[StoredRow], progress: &Progress) {
        let done = &stored[..progress.done.min(stored.len())];
        for (index, reason) in &progress.refused {
            if let Some(row) = done.get(*index).and_then(|(_, bytes)| Row::decode(bytes)) {
                self.broker.context.keep_dead_letter(&self.keys, row, reason);
            }
        }
        done.last().inspect(|(place, _)| _ = self.broker.remove_rows(&self.keys.rows, *place));
        let mut status = self.status.lock();
        status.written += done.len().saturating_sub(progress.refused.len()) as u64;
        status.refused += progress.refused.len() as u64;
        status.errors += u64::from(progress.away.is_some());
        if std::mem::replace(&mut status.is_failing, progress.away.is_some()) && progress.away.is_none() {
            tracing::info!(sink = self.keys.sink(), "the target takes rows again");
        }
        if let Some(reason) =
            progress.away.as_ref().map(|away| &away.reason).or(progress.refused.last().map(|it| &it.1))
        {
            status.last_error = Some((wall_clock_ms(), reason.clone()));
        }
    }
}

/// Takes the rows of a sink to its target, one batch at a time, for ever.
pub(super) async fn run(sink: Arc<Sink>) {
    let (mut changes, mut begun) = (sink.config.subscribe(), sink.broker.context.rules.watch_backlogs());
    let (mut courier, mut pause, mut log) = (Courier::default(), PAUSES.0, ProblemLog::default());
    let mut size = BatchSize::UNLIMITED;
    loop {
        let (config, waiting) =
            (changes.borrow_and_update().clone(), sink.broker.waiting_rows(&sink.keys.rows));
        let (batch_rows, wait) =
            config.as_ref().map_or((1000, Duration::ZERO), |it| (it.batch_rows, it.batch_wait));
        if (1..batch_rows).contains(&waiting.messages) && waiting.oldest < wait {
            tokio::time::sleep((wait - waiting.oldest).min(REVIEW_EVERY / 20)).await;
            continue;
        }
        let target = sink.own_target();
        let bytes = if target.is_some() { BATCH_BYTES } else { courier.batch_bytes };
        let stored = sink.broker.first_rows(&sink.keys.rows, batch_rows.min(size.0), bytes).await;
        if stored.is_empty() {
            let _ =
                timeout(if waiting.messages > 0 { PAUSES.0 } else { REVIEW_EVERY }, begun.changed()).await;
            continue;
        }
        let began = clock::now();
        let progress = match target {
            Some(config) => sink.write(config, &sink.decode(&sink.keys.rows, &stored)).await,
            None => courier.send(&sink, config.as_deref(), &stored).await,
        };
        if let Some(config) = &config {
            size.handle_attempt(stored.len(), clock::since(began), config.timeout, progress.away.as_ref());
        }
        sink.settle(&stored, &progress);
        log.note(sink.keys.sink(), &progress);
        let Some(Away { retry_after, .. }) = progress.away else {
            pause = PAUSES.0;
            tokio::task::yield_now().await;
            continue;
        };
        let _ = timeout(pause.max(retry_after.min(RETRY_AFTER_MAX)), changes.changed()).await;
        pause = PAUSES.1.min(2 * pause);
    }
}

#[derive(Default)]
struct ProblemLog {
    away: LogThrottle<60>,
    refused: LogThrottle<60>,
}

impl ProblemLog {
    fn note(&mut self, sink: &str, progress: &Progress) {
        if let Some(Away { reason, .. }) = &progress.away
            && self.away.admit(clock::now()).is_some()
        {
            tracing::warn!(
                sink,
                ?reason,
                "rows wait, and the sink tries again: check its target and [[sink]]"
            );
        }
        if let Some((_, reason)) = progress.refused.first()
            && self.refused.admit(clock::now()).is_some()
        {
            tracing::warn!(
                sink,
                ?reason,
                "refused rows are dead letters: look at them with `rumormq sinks --show`"
            );
        }
    }
}
