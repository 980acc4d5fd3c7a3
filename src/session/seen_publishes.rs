//! Notes of the publishes that a session has had, to recognize them if they arrive again.

use std::sync::atomic::{AtomicU64, Ordering};

use crate::backlog::PublishSet;
use crate::message::PublishId;

/// Most names that all sessions of the process add to their notes one by one. They take 130 MB at most.
const ALL_MAX: u64 = 1 << 26;

static ALL: AtomicU64 = AtomicU64::new(0);

/// A set of names. When the process has too many, new names are not added.
#[derive(Debug, Default)]
pub struct SeenPublishes {
    names: PublishSet,
    added: u64,
}

impl SeenPublishes {
    /// Adds a name.
    pub fn insert(&mut self, name: PublishId) {
        if ALL.load(Ordering::Relaxed) < ALL_MAX && self.names.insert(name) {
            ALL.fetch_add(1, Ordering::Relaxed);
            self.added += 1;
        }
    }

    /// Adds names.
    pub fn add(&mut self, names: &PublishSet) {
        self.names.add(names);
    }

    /// Returns the names.
    pub fn names(&self) -> &PublishSet {
        &self.names
    }
}

impl Drop for SeenPublishes {
    fn drop(&mut self) {
        ALL.fetch_sub(self.added, Ordering::Relaxed);
    }
}
