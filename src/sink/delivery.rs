//! One sink, and the task that takes its rows to the target.

use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_machine::clock;
use rumormq_machine::log_throttle::LogThrottle;
use rumormq_machine::sensitive::Sensitive;
use rumormq_machine::suspicion::CHEAP_RETRY_BACKOFF;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_rules::{Row, SinkBacklogKeys};
use rumormq_storage::backlog::{BacklogRemovalReason, BacklogSize, LossReason};
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;

use super::courier::{self, SinkRowForwarder};
use super::dead_letters::DeadLetterCommand;
use super::inquiry::{RowSelection, SinkRetryState, WriteAttemptEffects, WriteAttemptTiming};
use super::targets::TargetConnection;
use super::writing::{WriteAttemptOutcome, WriteFailureBlame, WritePurpose};
use super::{SINK_BACKLOG_SCAN_EVERY, SinkConfig};
use crate::broker::{Broker, StoredRow};
use crate::cluster::Cluster;

/// The most bytes of a batch with more than one row, for most targets.
pub(super) const SINK_BATCH_BYTES_MAX: usize = 1 << 20;
/// The most orders of operators that wait for one sink.
const PENDING_SINK_COMMANDS_MAX: usize = 8;

/// A sink on this node.
pub(super) struct Sink {
    pub keys: SinkBacklogKeys,
    pub broker: Arc<Broker>,
    pub cluster: Arc<Cluster>,
    /// `None` while rows wait for a sink that is not configured here.
    pub config: watch::Sender<Option<Arc<SinkConfig>>>,
    pub orders: mpsc::Sender<DeadLetterCommand>,
    connection: tokio::sync::Mutex<Option<OpenTargetConnection>>,
    status: Mutex<SinkStatus>,
}

struct OpenTargetConnection {
    connection: TargetConnection,
    /// The configuration for which it was opened, and the time.
    config: Arc<SinkConfig>,
    opened: Instant,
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
    /// The rows that have changed nothing, because the target has them or newer ones.
    pub skipped: u64,
    /// The rows that it has refused.
    pub refused: u64,
    /// The attempts that have failed.
    pub errors: u64,
    /// The last failure or refusal, after its time in milliseconds since 1970.
    pub last_error: Option<(u64, Sensitive)>,
    /// The rows that wait.
    pub waiting: BacklogSize,
    /// The dead letters that wait.
    pub dead_letters: usize,
}

impl Sink {
    pub fn new(
        keys: SinkBacklogKeys,
        broker: Arc<Broker>,
        cluster: Arc<Cluster>,
    ) -> (Arc<Sink>, mpsc::Receiver<DeadLetterCommand>) {
        let ((orders, receiver), config) =
            (mpsc::channel(PENDING_SINK_COMMANDS_MAX), watch::Sender::new(None));
        let (connection, status) = Default::default();
        (Arc::new(Sink { keys, broker, cluster, config, orders, connection, status }), receiver)
    }

    pub fn status(&self) -> SinkStatus {
        let (counts, waiting) = (self.status.lock().clone(), self.broker.rules.waiting_rows(&self.keys.rows));
        SinkStatus {
            name: self.keys.sink().to_owned(),
            kind: self.config.borrow().as_ref().map(|config| config.kind),
            is_failing: counts.is_failing && waiting.messages > 0,
            waiting,
            dead_letters: self.broker.rules.waiting_rows(&self.keys.dead).messages,
            ..counts
        }
    }

    /// Returns the configuration if this node writes to the target itself.
    pub fn config_if_writing_directly(&self) -> Option<Arc<SinkConfig>> {
        self.config
            .borrow()
            .clone()
            .filter(|config| config.is_written_directly_from(self.cluster.context.site().name()))
    }

    /// Sends rows of this node or another one to the target.
    pub async fn attempt(
        &self,
        config: Arc<SinkConfig>,
        rows: &[Row],
        purpose: WritePurpose,
    ) -> WriteAttemptOutcome {
        let mut slot = self.connection.lock().await;
        let mut open = match slot.take().filter(|open| Arc::ptr_eq(&open.config, &config)) {
            Some(open) => open,
            None => match TargetConnection::open(&config, &self.broker).await {
                Ok(connection) => OpenTargetConnection { connection, config, opened: clock::now() },
                Err(away) => return away.into(),
            },
        };
        let attempt = open.connection.attempt(rows, purpose, open.config.timeout).await;
        // A new connection reads the secrets again, and may reach another server.
        let is_kept = attempt.failure.as_ref().is_none_or(|failure| match failure.blame {
            WriteFailureBlame::Target | WriteFailureBlame::NoAnswer => false,
            _ => clock::since(open.opened) < CHEAP_RETRY_BACKOFF.longest,
        });
        *slot = is_kept.then_some(open);
        attempt
    }

    /// Decodes the rows up to the first that cannot be read. If that is the oldest, it is removed as a loss.
    pub fn decode(&self, key: &Arc<SubscriptionFilter>, stored: &[StoredRow]) -> Vec<Row> {
        let rows: Vec<Row> = stored.iter().map_while(|(_, bytes)| Row::decode(bytes)).collect();
        if let Some((place, _)) = stored.first().filter(|_| rows.is_empty()) {
            self.broker.rules.remove_rows(key, *place, BacklogRemovalReason::Loss(LossReason::Damage));
        }
        rows
    }

    /// Reads the rows of a request, within the limits of a batch.
    async fn read(&self, request: RowSelection, batch_rows: usize, bytes: usize) -> Vec<StoredRow> {
        let (from, count) = match request {
            RowSelection::Oldest(count) => (0, count.min(batch_rows)),
            RowSelection::After(place) => (place + 1, 1),
            RowSelection::Newest => (self.broker.rules.newest_row_sequence(&self.keys.rows), 1),
        };
        self.broker.rules.rows_from(&self.keys.rows, from, count, bytes).await
    }

    /// Removes the rows that are done, after the refused ones have become dead letters.
    fn remove_finished_rows(&self, stored: &[StoredRow], ruling: &WriteAttemptEffects) {
        let done = &stored[..ruling.done];
        for (index, reason) in &ruling.refused {
            if let Some(row) = Row::decode(&done[*index].1) {
                self.broker.rules.append_dead_letter(&self.keys, row, reason.reveal());
            }
        }
        done.last().inspect(|(place, _)| {
            _ = self.broker.rules.remove_rows(&self.keys.rows, *place, BacklogRemovalReason::Receipt)
        });
        let mut status = self.status.lock();
        status.written += (done.len() - ruling.refused.len() - ruling.skipped) as u64;
        status.skipped += ruling.skipped as u64;
        status.refused += ruling.refused.len() as u64;
        if ruling.waiting_for.is_some() {
            (status.errors, status.is_failing) = (status.errors + 1, true);
        } else if !done.is_empty() && std::mem::take(&mut status.is_failing) && ruling.refused.is_empty() {
            tracing::info!(sink = self.keys.sink(), "the target takes rows again");
        }
        if let Some(reason) = ruling.waiting_for.as_ref().or(ruling.refused.last().map(|it| &it.1)) {
            status.last_error = Some((clock::cluster_ms(), reason.clone()));
        }
    }
}

/// Takes the rows of a sink to its target, one request at a time, for ever.
pub(super) async fn run(sink: Arc<Sink>) {
    let (mut changes, mut begun) = (sink.config.subscribe(), sink.broker.rules.watch_backlogs());
    let (mut courier, mut inquiry, mut log) =
        (SinkRowForwarder::default(), SinkRetryState::default(), SinkProblemLog::default());
    let mut config = None;
    loop {
        let latest = changes.borrow_and_update().clone();
        if latest.as_ref().map(Arc::as_ptr) != config.as_ref().map(Arc::as_ptr) {
            // The evidence was about another target.
            (config, inquiry) = (latest, SinkRetryState::default());
        }
        let (request, waiting) = (inquiry.poll_request(), sink.broker.rules.waiting_rows(&sink.keys.rows));
        let (batch_rows, wait, limit) =
            config.as_ref().map_or((1000, Duration::ZERO, courier::ROW_FORWARD_DEFAULT_TIMEOUT), |it| {
                (it.batch_rows, it.batch_wait, it.timeout)
            });
        if (1..batch_rows).contains(&waiting.messages) && waiting.oldest < wait {
            tokio::time::sleep((wait - waiting.oldest).min(SINK_BACKLOG_SCAN_EVERY / 20)).await;
            continue;
        }
        let (target, purpose) = (sink.config_if_writing_directly(), request.purpose());
        let bytes = target.as_ref().map_or(courier.batch_bytes, |it| it.batch_bytes);
        let stored = sink.read(request, batch_rows, bytes).await;
        let ruling = match (purpose, stored.first()) {
            (WritePurpose::Write, None) => {
                let patience =
                    if waiting.messages > 0 { CHEAP_RETRY_BACKOFF.first } else { SINK_BACKLOG_SCAN_EVERY };
                let _ = timeout(patience, begun.changed()).await;
                continue;
            }
            (WritePurpose::Write, Some((place, _))) if let Some(ruling) = inquiry.handle_oldest(*place) => {
                ruling
            }
            (WritePurpose::Evidence, None) => inquiry.handle_no_row(waiting.messages, clock::now()),
            _ => {
                let began = clock::now();
                let attempt = match (target, purpose) {
                    (None, _) => courier.send(&sink, config.as_deref(), &stored, purpose).await,
                    (Some(config), WritePurpose::Write) => {
                        sink.attempt(config, &sink.decode(&sink.keys.rows, &stored), purpose).await
                    }
                    (Some(config), WritePurpose::Evidence) => {
                        sink.attempt(config, Row::decode(&stored[0].1).as_slice(), purpose).await
                    }
                };
                let places: Vec<u64> = stored.iter().map(|(place, _)| *place).collect();
                let timing =
                    WriteAttemptTiming { took: clock::since(began), timeout: limit, now: clock::now() };
                inquiry.handle_attempt(&places, attempt, timing)
            }
        };
        sink.remove_finished_rows(&stored, &ruling);
        log.note(sink.keys.sink(), &ruling);
        match ruling.pause {
            Duration::ZERO => tokio::task::yield_now().await,
            pause => _ = timeout(pause, changes.changed()).await,
        }
    }
}

#[derive(Default)]
struct SinkProblemLog {
    away: LogThrottle<60>,
    refused: LogThrottle<60>,
}

impl SinkProblemLog {
    fn note(&mut self, sink: &str, ruling: &WriteAttemptEffects) {
        if let Some(reason) = &ruling.waiting_for
            && self.away.admit(clock::now()).is_some()
        {
            tracing::warn!(
                sink,
                reason = reason.error_summary(),
                "rows wait, and the sink tries again: check its target and [[sink]]; `rumormq sinks` has the error"
            );
        }
        if let Some((_, reason)) = ruling.refused.first()
            && self.refused.admit(clock::now()).is_some()
        {
            tracing::warn!(
                sink,
                reason = reason.error_summary(),
                "refused rows are dead letters: look at them with `rumormq sinks --show`"
            );
        }
    }
}
