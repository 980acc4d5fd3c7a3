//! A deadline that is extended while work makes progress.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// A deadline that is extended whenever one of the awaited pieces of work makes progress. `K` identifies a piece.
#[derive(Debug)]
pub struct ProgressDeadline<K> {
    deadline: Instant,
    stall: Duration,
    /// The smallest remaining amount seen for each piece of work. Only a new minimum is progress, so work that keeps
    /// restarting does not extend the deadline.
    least: BTreeMap<K, u64>,
}

impl<K: Ord> ProgressDeadline<K> {
    /// Creates a wait that lasts until `deadline`, and for `stall` after any progress.
    pub fn new(deadline: Instant, stall: Duration) -> ProgressDeadline<K> {
        ProgressDeadline { deadline, stall, least: BTreeMap::new() }
    }

    /// Takes the remaining amount of each piece of work, and extends the deadline on progress. Returns whether to keep
    /// waiting.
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
        let mut patience = ProgressDeadline::new(at(10), Duration::from_secs(5));
        let steps = [(1, 'a', 90), (9, 'a', 50), (13, 'b', 900), (17, 'a', 90), (18, 'a', 60)];
        let lasts = steps.map(|(seconds, piece, left)| patience.lasts([(piece, left)], at(seconds)));
        assert_eq!(lasts, [true, true, true, true, false]);
    }
}
