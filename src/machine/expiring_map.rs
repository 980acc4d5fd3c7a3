//! A table with a limit, whose entries expire. It has no clock: `now` is an argument.

use std::borrow::Borrow;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Instant;

/// Values by key, each with a deadline. An expired entry stays until it is taken or replaced. Each operation takes
/// logarithmic time, also in a full table.
#[derive(Debug)]
pub struct ExpiringMap<K, V> {
    entries: BTreeMap<K, (Instant, V)>,
    deadlines: BTreeSet<(Instant, K)>,
    limit: usize,
    when_full: WhenFull,
}

/// The treatment of a new key by a full table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WhenFull {
    /// Refuses it. So [`ExpiringMap::pop_expired`] returns every entry that expires.
    Refuse,
    /// Replaces an expired entry, or else refuses it. So a flood of keys does not displace the entries that count.
    ReplaceExpired,
    /// Replaces the entry with the earliest deadline.
    ReplaceEarliest,
}

impl<K: Ord + Clone, V> ExpiringMap<K, V> {
    /// Creates a table for at most `limit` entries.
    pub fn new(limit: usize, when_full: WhenFull) -> Self {
        ExpiringMap { entries: BTreeMap::new(), deadlines: BTreeSet::new(), limit, when_full }
    }

    /// Returns the number of entries, with the expired ones.
    pub fn count(&self) -> usize {
        self.entries.len()
    }

    /// Returns the value of a key, unless it has expired.
    pub fn get<Q: Ord + ?Sized>(&self, key: &Q, now: Instant) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.entries.get(key).filter(|(deadline, _)| now < *deadline).map(|(_, value)| value)
    }

    /// Returns the value of a key, even if it has expired.
    pub fn peek<Q: Ord + ?Sized>(&self, key: &Q) -> Option<&V>
    where
        K: Borrow<Q>,
    {
        self.entries.get(key).map(|(_, value)| value)
    }

    /// Returns the entries that have not expired, by their keys.
    pub fn iter(&self, now: Instant) -> impl Iterator<Item = (&K, &V)> {
        self.entries
            .iter()
            .filter(move |(_, (deadline, _))| now < *deadline)
            .map(|(key, (_, value))| (key, value))
    }

    /// Sets the value and the deadline of a key. Returns `false` if the table is full and refuses the key.
    pub fn insert(&mut self, key: K, value: V, deadline: Instant, now: Instant) -> bool {
        self.remove(&key);
        let has_room = self.entries.len() < self.limit
            || match self.when_full {
                WhenFull::Refuse => false,
                WhenFull::ReplaceExpired => self.pop_expired(now).is_some(),
                WhenFull::ReplaceEarliest => self.pop_earliest().is_some(),
            };
        if has_room {
            self.deadlines.insert((deadline, key.clone()));
            self.entries.insert(key, (deadline, value));
        }
        has_room
    }

    /// Removes a key. Returns its value, even if it has expired.
    pub fn remove<Q: Ord + ?Sized>(&mut self, key: &Q) -> Option<V>
    where
        K: Borrow<Q>,
    {
        let (key, (deadline, value)) = self.entries.remove_entry(key)?;
        self.deadlines.remove(&(deadline, key));
        Some(value)
    }

    /// Returns whether an entry has expired.
    pub fn has_expired(&self, now: Instant) -> bool {
        self.deadlines.first().is_some_and(|(deadline, _)| *deadline <= now)
    }

    /// Removes an expired entry, and returns its key. Entries come in the order of their deadlines, then of their keys.
    pub fn pop_expired(&mut self, now: Instant) -> Option<K> {
        if self.has_expired(now) { self.pop_earliest() } else { None }
    }

    fn pop_earliest(&mut self) -> Option<K> {
        let (_, key) = self.deadlines.pop_first()?;
        self.entries.remove(&key);
        Some(key)
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// Returns a full table, in which "a" expires after two seconds and "b" after one.
    fn full(when_full: WhenFull, now: Instant) -> ExpiringMap<&'static str, u8> {
        let mut map = ExpiringMap::new(2, when_full);
        assert!(map.insert("a", 1, now + 2 * SECOND, now) && map.insert("b", 2, now + SECOND, now));
        map
    }

    #[test]
    fn entries_expire_at_their_last_deadline_and_in_order() {
        let now = Instant::now();
        let mut map = full(WhenFull::Refuse, now);
        assert_eq!([now, now + SECOND].map(|at| map.get("b", at)), [Some(&2), None]);
        assert_eq!(map.peek("b"), Some(&2));
        assert!(map.insert("b", 3, now + 2 * SECOND, now), "a known key needs no room");
        assert_eq!(map.pop_expired(now + SECOND), None);
        assert_eq!([(); 3].map(|()| map.pop_expired(now + 2 * SECOND)), [Some("a"), Some("b"), None]);
    }

    #[test]
    fn a_removed_entry_leaves_no_deadline() {
        let now = Instant::now();
        let mut map = full(WhenFull::Refuse, now);
        assert_eq!(map.remove("b"), Some(2));
        assert!(!map.has_expired(now + SECOND));
    }

    #[test]
    fn a_full_table_follows_its_policy() {
        let now = Instant::now();
        for (when_full, at, accepts) in [
            (WhenFull::Refuse, now + SECOND, false),
            (WhenFull::ReplaceExpired, now, false),
            (WhenFull::ReplaceExpired, now + SECOND, true),
            (WhenFull::ReplaceEarliest, now, true),
        ] {
            let mut map = full(when_full, now);
            assert_eq!(map.insert("c", 3, at + SECOND, at), accepts, "{when_full:?}");
            assert_eq!(["a", "b", "c"].map(|key| map.peek(key).is_some()), [true, !accepts, accepts]);
            assert_eq!((map.count(), map.deadlines.len()), (2, 2));
        }
    }
}
