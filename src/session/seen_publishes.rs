//! Notes of the publishes that a session has had, to recognize them if they arrive again.

use std::hash::Hash;
use std::sync::atomic::{AtomicUsize, Ordering};

use hashbrown::HashSet;

use crate::machine::FastHasher;

/// Most names that all sessions of the process note together. They take about 100 MB.
const ALL_MAX: usize = 1 << 22;

static ALL: AtomicUsize = AtomicUsize::new(0);

/// A set of names. When it is full, new names are not added.
#[derive(Debug)]
pub struct SeenPublishes<T> {
    names: HashSet<T, FastHasher>,
}

impl<T> Default for SeenPublishes<T> {
    fn default() -> SeenPublishes<T> {
        SeenPublishes { names: HashSet::default() }
    }
}

impl<T: Copy + Eq + Hash> SeenPublishes<T> {
    /// Adds a name, unless there are `max` already.
    pub fn insert(&mut self, name: T, max: usize) {
        if self.names.len() < max && ALL.load(Ordering::Relaxed) < ALL_MAX && self.names.insert(name) {
            ALL.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// Adds names as long as there are fewer than `max`.
    pub fn extend(&mut self, names: Vec<T>, max: usize) {
        self.names.reserve(names.len().min(max));
        names.into_iter().for_each(|name| self.insert(name, max));
    }

    /// Returns whether the name is noted.
    pub fn contains(&self, name: T) -> bool {
        self.names.contains(&name)
    }

    /// Returns all names.
    pub fn iter(&self) -> impl Iterator<Item = T> {
        self.names.iter().copied()
    }
}

impl<T> Drop for SeenPublishes<T> {
    fn drop(&mut self) {
        ALL.fetch_sub(self.names.len(), Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_noted_as_long_as_there_is_room() {
        let mut seen = SeenPublishes::default();
        (0..5).for_each(|name| seen.insert(name, 3));
        assert_eq!([0, 2, 3].map(|name| seen.contains(name)), [true, true, false]);
        assert_eq!(seen.iter().count(), 3);
        assert!(ALL.load(Ordering::Relaxed) >= 3);
    }
}
