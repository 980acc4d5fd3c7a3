//! Timers of clients: for the will and the expiry of a session without a connection, and for the end of a connection
//! whose token expires. The module has no clock; the caller passes the time.

use std::collections::BTreeMap;
use std::time::Instant;

/// Identifies a timer, so that it can be cancelled.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TimerKey(pub(super) Instant, pub(super) u64);

/// The kind of a timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionTimerKind {
    /// The Will Delay Interval has passed.
    Will,
    /// The Session Expiry Interval has passed.
    SessionExpiry,
    /// The client's token has expired.
    TokenExpiry,
}

/// Timers of clients. `C` is the client. Each client has at most one timer of each kind.
#[derive(Debug)]
pub struct Timers<C> {
    entries: BTreeMap<TimerKey, (SessionTimerKind, C)>,
    count: u64,
}

impl TimerKey {
    /// Returns when the timer is due.
    pub fn at(self) -> Instant {
        self.0
    }
}

impl<C> Default for Timers<C> {
    fn default() -> Timers<C> {
        Timers { entries: BTreeMap::new(), count: 0 }
    }
}

impl<C> Timers<C> {
    /// Sets a timer.
    pub fn set(&mut self, at: Instant, due: SessionTimerKind, client: C) -> TimerKey {
        self.count += 1;
        let key = TimerKey(at, self.count);
        self.entries.insert(key, (due, client));
        key
    }

    /// Cancels a timer, if there is one.
    pub fn cancel(&mut self, key: Option<TimerKey>) {
        if let Some(key) = key {
            self.entries.remove(&key);
        }
    }

    /// Returns whether any timer is due at `now`.
    pub fn has_due(&self, now: Instant) -> bool {
        self.entries.first_key_value().is_some_and(|(first, _)| first.0 <= now)
    }

    /// Takes the next timer that is due at `now`.
    pub fn pop(&mut self, now: Instant) -> Option<(TimerKey, SessionTimerKind, C)> {
        if !self.has_due(now) {
            return None;
        }
        let (key, (due, client)) = self.entries.pop_first()?;
        Some((key, due, client))
    }
}
