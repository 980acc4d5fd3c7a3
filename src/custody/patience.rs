//! A deadline that does not give up on work which gets on.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// The time for which a node waits for pieces of work, which `K` names.
#[derive(Debug)]
pub struct Patience<K> {
    deadline: Instant,
    stall: Duration,
    /// The least that was left of each piece. Work that begins anew again and again is no progress.
    least: BTreeMap<K, u64>,
}

impl<K: Ord> Patience<K> {
    /// Creates a wait that lasts until `deadline`, and for `stall` after any progress.
    pub fn new(deadline: Instant, stall: Duration) -> Patience<K> {
        Patience { deadline, stall, least: BTreeMap::new() }
    }

    /// Handles how much is left of each piece that is under way. Returns whether the wait goes on.
    pub fn lasts(&mut self, pieces: impl IntoIterator<Item = (K, u64)>, now: Instant) -> bool {
        for (piece, left) in pieces {
            let least = self.least.entry(piece).or_insert(u64::MAX);
            if left < *least {
                (*least, self.deadline) = (left, self.deadline.max(now + self.stall));
            }
        }
        now < self.deadline
    }

    /// Returns when the wait ends without further progress.
    pub fn deadline(&self) -> Instant {
        self.deadline
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_work_that_gets_further_than_before_extends_the_wait() {
        let began = Instant::now();
        let at = |seconds| began + Duration::from_secs(seconds);
        let mut patience = Patience::new(at(10), Duration::from_secs(5));
        let steps = [(1, 'a', 90), (9, 'a', 50), (13, 'b', 900), (17, 'a', 90), (18, 'a', 60)];
        let lasts = steps.map(|(seconds, piece, left)| patience.lasts([(piece, left)], at(seconds)));
        assert_eq!(lasts, [true, true, true, true, false]);
    }
}
