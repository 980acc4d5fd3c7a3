//! Writes events to stderr, one in each line.
//!
//! A thread of its own does that. If whatever reads stderr stands still, lines are lost, and the node goes on.

mod limiter;
mod targets;

use std::convert::Infallible;
use std::io;
use std::time::Instant;

use tracing_appender::non_blocking::{ErrorCounter, NonBlockingBuilder, WorkerGuard};
use tracing_subscriber::filter::Targets;
use tracing_subscriber::layer::SubscriberExt;
use tracing_subscriber::reload::{self, Handle};
use tracing_subscriber::util::SubscriberInitExt;
use tracing_subscriber::{Layer, Registry};

use limiter::{LogRateLimiter, SuppressedLogLines};
use rumormq::config::{LogFilter, LogFormat};
use targets::targets;

/// Most lines that wait to be written.
const QUEUED_LOG_LINES_MAX: usize = 10_000;

/// The log of this process. When it is dropped, the lines that wait are written, unless that takes more than a second.
#[must_use = "dropped, it logs nothing more"]
pub(super) struct ProcessLog {
    filter: Handle<Targets, Registry>,
    limiter: LogRateLimiter,
    lost: ErrorCounter,
    _writer: WorkerGuard,
}

impl ProcessLog {
    /// Uses another filter from now on.
    pub(super) fn set_filter(&self, filter: &LogFilter) {
        // This fails only if the subscriber no longer exists. Then nothing is logged any more.
        let _ = self.filter.reload(targets(filter));
    }

    /// Regularly logs how many lines were dropped or lost. Never returns.
    pub(super) async fn report_dropped_lines(&self) -> Infallible {
        let mut ticks = tokio::time::interval(limiter::LOG_RATE_LIMIT_WINDOW);
        let mut reported = 0;
        loop {
            ticks.tick().await;
            let lost = self.lost.dropped_lines();
            if lost > reported {
                tracing::warn!(
                    lines = lost - reported,
                    "lines of the log are lost, because standard error is read too slowly: look at what collects the log"
                );
                reported = lost;
            }
            for SuppressedLogLines { lines, level, message } in self.limiter.poll(Instant::now()) {
                // This has the level of the dropped lines. The level of an event must be constant.
                match level {
                    tracing::Level::ERROR => tracing::error!(
                        reason = message,
                        "{lines} more like this suppressed: look at the first of them"
                    ),
                    tracing::Level::WARN => tracing::warn!(
                        reason = message,
                        "{lines} more like this suppressed: look at the first of them"
                    ),
                    _ => tracing::info!(reason = message, "{lines} more like this suppressed"),
                }
            }
        }
    }
}

/// Starts logging.
pub(super) fn init(filter: &LogFilter, format: LogFormat) -> ProcessLog {
    let (targets, handle) = reload::Layer::new(targets(filter));
    let limiter = LogRateLimiter::default();
    let writer = NonBlockingBuilder::default().buffered_lines_limit(QUEUED_LOG_LINES_MAX).thread_name("log");
    let (writer, guard) = writer.finish(io::stderr());
    let lost = writer.error_counter();
    let lines = tracing_subscriber::fmt::layer().with_writer(writer).with_ansi(false);
    let lines = match format {
        LogFormat::Text => lines.boxed(),
        LogFormat::Json => lines.json().flatten_event(true).boxed(),
    };
    // This fails if another subscriber is installed, which is then used.
    let _ = tracing_subscriber::registry().with(targets).with(limiter.clone()).with(lines).try_init();
    ProcessLog { filter: handle, limiter, lost, _writer: guard }
}
