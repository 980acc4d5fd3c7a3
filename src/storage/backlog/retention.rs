//! The limits by which histories and queues delete data. A tighter limit applies an hour late, so that the change can
//! be undone.

use std::collections::BTreeMap;
use std::fmt;
use std::time::{Duration, Instant};

use parking_lot::RwLock;

use crate::history::HistoryConfig;

/// A table of the configuration that keeps data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RetentionConfigTable {
    /// A `[[history]]`.
    History,
    /// A `[[queue]]`.
    Queue,
}

/// The age and size limits of a history or a queue.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Retention {
    /// The age at which data is deleted.
    pub max_age: Duration,
    /// The most bytes on one node.
    pub max_bytes: usize,
}

/// The retention limits that were replaced in the last hour, by the name of the history or queue. No other lock is
/// taken while its lock is held.
#[derive(Debug, Default)]
pub struct FormerRetentionLimits(RwLock<BTreeMap<String, Vec<FormerRetentionLimit>>>);

#[derive(Debug)]
struct FormerRetentionLimit {
    table: RetentionConfigTable,
    retention: Retention,
    until: Instant,
}

impl Retention {
    /// The delay before a tightened limit deletes data, so that an operator can undo the change.
    pub const UNDO_WITHIN: Duration = Duration::from_secs(3600);
    /// The limits that delete nothing.
    pub const ALL: Retention = Retention { max_age: HistoryConfig::AGE_MAX, max_bytes: usize::MAX };

    /// Returns the limits of a history.
    pub fn of_history(history: &HistoryConfig) -> Retention {
        Retention { max_age: history.max_age, max_bytes: history.max_bytes.unwrap_or(usize::MAX) }
    }

    /// Returns the limits that keep what either of the two keeps.
    pub fn or(self, other: Retention) -> Retention {
        Retention { max_age: self.max_age.max(other.max_age), max_bytes: self.max_bytes.max(other.max_bytes) }
    }
}

impl FormerRetentionLimits {
    /// Notes limits that were replaced this long ago.
    pub fn add(
        &self,
        (table, name): (RetentionConfigTable, &str),
        retention: Retention,
        ago: Duration,
        now: Instant,
    ) {
        let mut all = self.0.write();
        let until = now + Retention::UNDO_WITHIN.saturating_sub(ago);
        all.entry(name.to_owned()).or_default().push(FormerRetentionLimit { table, retention, until });
        all.retain(|_, limits| {
            limits.retain(|it| now < it.until);
            !limits.is_empty()
        });
    }

    /// Returns the limits in force for a history or queue: the loosest of `present` and those replaced in the last
    /// hour.
    pub fn loosest_recent_limits(
        &self,
        (table, name): (RetentionConfigTable, &str),
        present: Retention,
        now: Instant,
    ) -> Retention {
        let all = self.0.read();
        let former = all.get(name).into_iter().flatten().filter(|it| it.table == table && now < it.until);
        former.map(|it| it.retention).fold(present, Retention::or)
    }
}

impl fmt::Display for RetentionConfigTable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            RetentionConfigTable::History => "the records of the history",
            RetentionConfigTable::Queue => "the jobs of the queue",
        })
    }
}
