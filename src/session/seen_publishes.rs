//! Notes of the publishes that a session has had, to recognize them if they arrive again.

use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};

use rumormq_mqtt::message::PublishId;
use rumormq_storage::backlog::PublishSet;

/// Most names that all sessions of the process add to their notes one by one. They take 130 MB at most.
const SEEN_PUBLISH_IDS_TOTAL_MAX: u64 = 1 << 26;

static ALL: AtomicU64 = AtomicU64::new(0);

/// A set of names. When the process has too many, new names are not added.
#[derive(Debug, Default)]
pub struct SeenPublishes {
    names: PublishSet,
    /// The newest names, which follow each other and are not in `names` yet: their origin and their numbers.
    newest: (u64, Range<u64>),
    added: u64,
}

impl SeenPublishes {
    /// Adds a name.
    pub fn insert(&mut self, name: PublishId) {
        let end = name.number.saturating_add(1);
        if (self.newest.0, self.newest.1.end) == (name.origin, name.number) {
            self.newest.1.end = end;
            return;
        }
        let (origin, numbers) = std::mem::replace(&mut self.newest, (name.origin, name.number..end));
        if !numbers.is_empty() && ALL.load(Ordering::Relaxed) < SEEN_PUBLISH_IDS_TOTAL_MAX {
            let new = self.names.insert_range(origin, numbers.start..=numbers.end - 1);
            ALL.fetch_add(new, Ordering::Relaxed);
            self.added += new;
        }
    }

    /// Returns whether it has a name.
    pub fn contains(&self, name: PublishId) -> bool {
        self.newest.0 == name.origin && self.newest.1.contains(&name.number) || self.names.contains(name)
    }

    /// Adds names.
    pub fn add(&mut self, names: &PublishSet) {
        self.names.add(names);
    }

    /// Returns the names.
    pub fn names(&self) -> PublishSet {
        let (mut names, (origin, numbers)) = (self.names.clone(), &self.newest);
        if !numbers.is_empty() {
            names.insert_range(*origin, numbers.start..=numbers.end - 1);
        }
        names
    }
}

impl Drop for SeenPublishes {
    fn drop(&mut self) {
        ALL.fetch_sub(self.added, Ordering::Relaxed);
    }
}
