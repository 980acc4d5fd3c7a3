//! Limits the log, so that one cause cannot fill the disk or hide the others.
//!
//! A cause is a line of the source code, with its field `cause` if it has one, and the subject of the event. Each cause
//! may log [`LOG_BURST_PER_CAUSE`] lines within [`LOG_RATE_LIMIT_WINDOW`]. A line of the source code may log [`LOG_BURST_PER_CALLSITE`] lines for all subjects
//! together, because there may be many subjects, and some may be malicious. Further lines are counted, and their number
//! is logged when the window ends. Debug messages and the audit log are not limited.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::fmt::{self, Write};
use std::hash::{DefaultHasher, Hasher};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tracing::field::{Field, Visit};
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

/// The time for which lines are counted together.
pub(super) const LOG_RATE_LIMIT_WINDOW: Duration = Duration::from_secs(10);
/// Most lines of a cause in that time.
const LOG_BURST_PER_CAUSE: u32 = 10;
/// Most lines in that time from one line of the source code.
const LOG_BURST_PER_CALLSITE: u32 = 200;
/// Most causes that are remembered. Further ones count together by their line of the source code.
const TRACKED_LOG_CAUSES_MAX: usize = 1024;
/// The fields with the subject of an event.
const LOG_SUBJECT_FIELDS: [&str; 9] =
    ["bridge", "client", "listener", "member", "peer", "reason", "replica", "set", "address"];

/// A layer that drops events above the limit.
#[derive(Clone, Debug, Default)]
pub(super) struct LogRateLimiter(Arc<Mutex<HashMap<LogRateLimitKey, LogLineCount>>>);

/// The line of the source code, a hash of the field `cause`, which has few values, and a hash of the subject; `None`
/// for all subjects together.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct LogRateLimitKey {
    file: Option<&'static str>,
    line: Option<u32>,
    cause: u64,
    about: Option<u64>,
}

#[derive(Debug)]
struct LogLineCount {
    since: Instant,
    lines: u32,
    suppressed: u64,
    level: Level,
    message: String,
}

/// The dropped lines of a cause.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct SuppressedLogLines {
    /// The number of lines.
    pub(super) lines: u64,
    /// The level of the lines.
    pub(super) level: Level,
    /// The message of the first one.
    pub(super) message: String,
}

impl LogRateLimiter {
    /// Returns the dropped lines of windows that have ended, and begins new windows.
    pub(super) fn poll(&self, now: Instant) -> Vec<SuppressedLogLines> {
        let mut suppressed = Vec::new();
        self.0.lock().retain(|_, count| {
            let is_over = now.duration_since(count.since) >= LOG_RATE_LIMIT_WINDOW;
            if is_over && count.suppressed > 0 {
                let message = std::mem::take(&mut count.message);
                suppressed.push(SuppressedLogLines { lines: count.suppressed, level: count.level, message });
            }
            !is_over
        });
        suppressed
    }

    /// Returns whether an event may be logged.
    fn handle_event(&self, event: &Event<'_>, now: Instant) -> bool {
        let metadata = event.metadata();
        let mut seen = LogEventFields::default();
        event.record(&mut seen);
        let all = LogRateLimitKey {
            file: metadata.file(),
            line: metadata.line(),
            cause: seen.cause.finish(),
            about: None,
        };
        let one = LogRateLimitKey { about: Some(seen.about.finish()), ..all };
        let mut causes = self.0.lock();
        let one = if causes.len() < TRACKED_LOG_CAUSES_MAX || causes.contains_key(&one) { one } else { all };
        let mut may_pass = |cause, burst| {
            let count = match causes.entry(cause) {
                Entry::Occupied(entry) => entry.into_mut(),
                Entry::Vacant(entry) => {
                    let level = *metadata.level();
                    entry.insert(LogLineCount {
                        since: now,
                        lines: 0,
                        suppressed: 0,
                        level,
                        message: String::new(),
                    })
                }
            };
            count.lines += 1;
            count.lines <= burst
        };
        let passes =
            may_pass(one, LOG_BURST_PER_CAUSE) && (one == all || may_pass(all, LOG_BURST_PER_CALLSITE));
        if !passes && let Some(count) = causes.get_mut(&one) {
            if count.suppressed == 0 {
                count.message = seen.message;
            }
            count.suppressed += 1;
        }
        passes
    }
}

impl<S: Subscriber> Layer<S> for LogRateLimiter {
    fn event_enabled(&self, event: &Event<'_>, _: Context<'_, S>) -> bool {
        let metadata = event.metadata();
        *metadata.level() > Level::INFO
            || metadata.target() == rumormq::node::AUDIT_LOG_TARGET
            || self.handle_event(event, Instant::now())
    }
}

/// The parts of an event that matter here.
#[derive(Default)]
struct LogEventFields {
    about: DefaultHasher,
    cause: DefaultHasher,
    message: String,
}

impl Visit for LogEventFields {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        if field.name() == "message" {
            // Writing to a string does not fail.
            let _ = write!(self.message, "{value:?}");
        } else if field.name() == "cause" {
            self.cause.write(format!("{value:?}").as_bytes());
        } else if LOG_SUBJECT_FIELDS.contains(&field.name()) {
            self.about.write(format!("{value:?}").as_bytes());
        }
    }
}

#[cfg(test)]
mod tests {
    use tracing_subscriber::layer::SubscriberExt;

    use super::*;

    /// Counts the events that pass.
    #[derive(Clone, Default)]
    struct Counter(Arc<Mutex<u32>>);

    impl<S: Subscriber> Layer<S> for Counter {
        fn on_event(&self, _: &Event<'_>, _: Context<'_, S>) {
            *self.0.lock() += 1;
        }
    }

    fn passed(log: impl FnOnce()) -> (u32, LogRateLimiter) {
        let (limiter, counter) = (LogRateLimiter::default(), Counter::default());
        let subscriber = tracing_subscriber::registry().with(limiter.clone()).with(counter.clone());
        tracing::subscriber::with_default(subscriber, log);
        let passed = *counter.0.lock();
        (passed, limiter)
    }

    #[test]
    fn a_flood_leaves_a_few_lines_and_their_number() {
        let (lines, limiter) = passed(|| {
            for number in 0..100 {
                tracing::warn!(number, "too much");
            }
            tracing::warn!("something else");
        });
        assert_eq!(lines, LOG_BURST_PER_CAUSE + 1);
        assert_eq!(limiter.poll(Instant::now()), []);
        let told = SuppressedLogLines { lines: 90, level: Level::WARN, message: "too much".to_owned() };
        let later = Instant::now() + LOG_RATE_LIMIT_WINDOW;
        assert_eq!(limiter.poll(later), [told]);
        assert_eq!(limiter.poll(later), []);
    }

    #[test]
    fn one_peer_does_not_hide_another_and_many_are_bounded() {
        let about = |peers: std::ops::Range<u32>| {
            passed(move || {
                for peer in peers {
                    tracing::info!(peer, "seen");
                }
            })
        };
        assert_eq!(about(0..50).0, 50);
        let (lines, limiter) = about(0..100_000);
        assert_eq!(lines, LOG_BURST_PER_CALLSITE);
        assert!(limiter.0.lock().len() <= TRACKED_LOG_CAUSES_MAX + 1);
        let told: u64 =
            limiter.poll(Instant::now() + LOG_RATE_LIMIT_WINDOW).iter().map(|each| each.lines).sum();
        assert_eq!(told, 100_000 - u64::from(LOG_BURST_PER_CALLSITE));
    }

    #[test]
    fn one_cause_does_not_hide_another_of_the_same_line() {
        let (lines, _) = passed(|| {
            for (cause, clients) in [("frequent", 0..10_000), ("rare", 0..5)] {
                for client in clients {
                    tracing::info!(client, cause, "disconnected");
                }
            }
        });
        assert_eq!(lines, LOG_BURST_PER_CALLSITE + 5);
    }

    #[test]
    fn debug_lines_are_not_limited() {
        let (lines, _) = passed(|| (0..100).for_each(|_| tracing::debug!("detail")));
        assert_eq!(lines, 100);
    }
}
