//! Writes batches of changes to the data directory.

use std::sync::Arc;
use std::time::{Duration, Instant};

use prometheus::IntCounter;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinHandle;

use super::blocking::blocking;
use crate::broker::{Broker, Stored};
use crate::machine::clock;
use crate::store::{Changes, StateFile};

/// The time between two writes, unless a client waits for one.
const WRITE_EVERY: Duration = Duration::from_millis(40);
/// The shortest pause between the starts of two attempts after an error. The pause is also at least four times as long
/// as the failed attempt took, because it takes seconds to open a large file again.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// Publishes are refused while less than this is free, and less than a quarter of what the state can have. So what was
/// acknowledged until then still fits.
const FREE_MIN: u64 = 64 << 20;

/// The task that writes. If it is dropped, the task ends without writing, like a crash.
pub(super) struct DiskWriter {
    jobs: mpsc::UnboundedSender<Job>,
    task: JoinHandle<()>,
}

enum Job {
    Write(Changes, Option<Stored>, Option<oneshot::Sender<bool>>),
    /// The last job. `keeps_state` is false if the node belongs to no cluster any more.
    End {
        keeps_state: bool,
    },
}

impl DiskWriter {
    pub fn start(state: Arc<StateFile>, broker: Arc<Broker>, errors: IntCounter) -> DiskWriter {
        let (jobs, waiting) = mpsc::unbounded_channel();
        let writer = Writer {
            state,
            broker,
            errors,
            changes: Changes::default(),
            stored: Stored::default(),
            waiting: Vec::new(),
            began: None,
            failing: None,
            is_short: false,
        };
        DiskWriter { jobs, task: tokio::spawn(writer.run(waiting)) }
    }

    /// Writes these changes with the next batch.
    pub fn write(&self, changes: Changes, stored: Option<Stored>) {
        let _ = self.jobs.send(Job::Write(changes, stored, None));
    }

    /// Writes these changes at once. Returns `false` if the disk fails. Then they are written later.
    pub async fn write_now(&self, changes: Changes, stored: Stored) -> bool {
        let (done, is_done) = oneshot::channel();
        let _ = self.jobs.send(Job::Write(changes, Some(stored), Some(done)));
        is_done.await.unwrap_or(false)
    }

    /// Writes the remaining changes or deletes the file, and ends the task.
    pub async fn end(self, keeps_state: bool) {
        let _ = self.jobs.send(Job::End { keeps_state });
        let _ = self.task.await;
    }
}

struct Writer {
    state: Arc<StateFile>,
    broker: Arc<Broker>,
    errors: IntCounter,
    /// The changes that are not written yet.
    changes: Changes,
    stored: Stored,
    waiting: Vec<oneshot::Sender<bool>>,
    /// When the last write began.
    began: Option<Instant>,
    /// The time to wait before the next attempt. It is set after an error.
    failing: Option<Duration>,
    /// Whether the volume was nearly full at the last write.
    is_short: bool,
}

impl Writer {
    async fn run(mut self, mut jobs: mpsc::UnboundedReceiver<Job>) {
        loop {
            let due = self.due();
            tokio::select! {
                biased;
                () = tokio::time::sleep(due.unwrap_or_default()), if due.is_some() => self.write().await,
                job = jobs.recv() => match job {
                    None => return,
                    Some(Job::Write(changes, stored, done)) => {
                        self.changes.append(changes);
                        stored.into_iter().for_each(|stored| self.stored.append(stored));
                        // Origins need not keep the forwards that no stored session has got.
                        if self.changes.is_empty() && self.stored.is_empty() && self.stored.collected.is_some() {
                            self.broker.storage.handle_stored(std::mem::take(&mut self.stored));
                        }
                        match self.failing {
                            Some(_) => drop(done.map(|done| done.send(false))),
                            None => self.waiting.extend(done),
                        }
                    }
                    Some(Job::End { keeps_state: true }) => return self.write_last().await,
                    Some(Job::End { keeps_state: false }) => return self.delete().await,
                },
            }
        }
    }

    /// Returns the time until the next write.
    fn due(&self) -> Option<Duration> {
        let pause = match self.failing {
            Some(pause) => pause,
            None if !self.waiting.is_empty() => Duration::ZERO,
            None if self.changes.is_empty() && self.stored.is_empty() && !self.state.wants_tidy() => {
                self.is_short.then_some(RETRY_AFTER)?
            }
            None => WRITE_EVERY,
        };
        Some(self.began.map_or(Duration::ZERO, |began| pause.saturating_sub(clock::since(began))))
    }

    async fn write_last(mut self) {
        self.write().await;
        let Writer { state, changes, failing: Some(_), .. } = self else { return };
        if blocking(move || state.write_into_reserve(&changes)).await.is_err() {
            tracing::error!(
                "the node stops without its last changes, which may be acknowledged messages: check its disk, and whether a keeper had them"
            );
        }
    }

    async fn delete(self) {
        // No write is in progress, but a block may be read just now.
        let mut shared = self.state;
        let state = loop {
            match Arc::try_unwrap(shared) {
                Ok(state) => break state,
                Err(in_use) => shared = in_use,
            }
            tokio::time::sleep(WRITE_EVERY).await;
        };
        if let Err(error) = blocking(move || state.delete()).await {
            tracing::error!(%error, "the node has left its cluster and would find its old state at its next start: remove the file");
        }
    }

    /// Writes the changes. If that fails, the node keeps serving, and the write is tried again.
    async fn write(&mut self) {
        let began = clock::now();
        self.began = Some(began);
        let (state, changes) = (self.state.clone(), std::mem::take(&mut self.changes));
        let (written, changes, free) = blocking(move || {
            let written = if changes.is_empty() { Ok(()) } else { state.write(&changes) };
            // Space comes back step by step. If a step fails, so will the next batch, which reports it.
            if written.is_ok() && state.wants_tidy() {
                let _ = state.tidy();
            }
            (written, changes, state.free_bytes())
        })
        .await;
        let is_short =
            free.is_some_and(|free| free < FREE_MIN.min(free.saturating_add(self.state.size()) / 4));
        self.broker.storage.note_short_of_space(is_short);
        let was_short = std::mem::replace(&mut self.is_short, is_short);
        if was_short && !is_short {
            tracing::info!("the volume of the data directory has room again");
        } else if !was_short && is_short && written.is_ok() {
            tracing::warn!(
                free,
                "the volume of the data directory is nearly full, so QoS 1 and 2 publishes for stored sessions are refused: make room"
            );
        }
        match &written {
            Ok(()) => {
                self.broker.context.blocks.handle_written(changes.put_blocks());
                let stored = std::mem::take(&mut self.stored);
                let age_us = clock::since(stored.collected.unwrap_or(began)).as_micros();
                tracing::trace!(age_us, "changes are written");
                self.broker.storage.handle_stored(stored);
                self.broker.storage.note_disk(true);
                if self.failing.take().is_some() {
                    tracing::info!(path = %self.state.path().display(), "the node's state is written again");
                }
            }
            Err(error) => {
                self.changes = changes;
                self.broker.storage.note_disk(false);
                self.errors.inc();
                if self.failing.replace(RETRY_AFTER.max(4 * clock::since(began))).is_none() {
                    tracing::error!(
                        %error,
                        "the node's state cannot be written: check that its disk has room and works; the node tries again, and refuses \
                         QoS 1 and 2 publishes for stored sessions meanwhile"
                    );
                }
            }
        }
        for done in self.waiting.drain(..) {
            let _ = done.send(written.is_ok());
        }
    }
}
