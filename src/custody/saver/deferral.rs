//! Gathers the progress of sessions for a keeper on a slow network.
//!
//! For example, a display acknowledges 50 messages a second. Each batch has its new position, and the keeper gets only the last
//! one in five seconds. After a failover, QoS 1 messages of these seconds may repeat.

use std::time::{Duration, Instant};

use rumormq_storage::store::StoreChanges;

/// The longest time for which a keeper on a slow network lacks changes that nothing waits for.
pub const REPLICA_DEFERRAL_MAX: Duration = Duration::from_secs(5);

/// The changes that the keeper gets with a later batch. If a key changes several times, it gets only the last change.
#[derive(Debug, Default)]
pub struct DeferredChanges(Option<(Instant, StoreChanges)>);

impl DeferredChanges {
    /// Returns whether the changes of a further batch may be deferred.
    pub fn has_time(&self, now: Instant) -> bool {
        self.0.as_ref().is_none_or(|(since, _)| now < *since + REPLICA_DEFERRAL_MAX)
    }

    /// Adds the changes of a batch. Returns whether any are deferred.
    pub fn add(&mut self, changes: StoreChanges, now: Instant) -> bool {
        if !changes.is_empty() {
            self.0.get_or_insert((now, StoreChanges::default())).1.append(changes);
        }
        self.0.is_some()
    }

    /// Takes the changes, for a batch that is sent.
    pub fn take(&mut self) -> StoreChanges {
        self.0.take().map(|(_, changes)| changes).unwrap_or_default()
    }
}
