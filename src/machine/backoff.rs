//! Growing pauses between attempts. The module is pure: jitter follows from a seed.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::time::Duration;

/// A pause that doubles with each failure in a row.
#[derive(Clone, Copy, Debug)]
pub struct Backoff {
    /// The pause after the first failure.
    pub first: Duration,
    /// The limit of the pause.
    pub longest: Duration,
}

impl Backoff {
    /// Creates a backoff from its first and its longest pause.
    pub const fn from_millis(first: u64, longest: u64) -> Backoff {
        Backoff { first: Duration::from_millis(first), longest: Duration::from_millis(longest) }
    }

    /// Returns the pause after this many failures. Without a failure, there is none.
    pub fn pause(self, failures: u32) -> Duration {
        let Some(doublings) = failures.checked_sub(1) else { return Duration::ZERO };
        self.longest.min(self.first.saturating_mul(2u32.saturating_pow(doublings)))
    }

    /// Returns the pause, shortened by up to a half. Parties with different seeds then do not try at the same time.
    pub fn jittered(self, failures: u32, seed: u64) -> Duration {
        let (pause, mut random) = (self.pause(failures), DefaultHasher::new());
        (seed, failures).hash(&mut random);
        pause - pause * (random.finish() % 500) as u32 / 1000
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_double_up_to_the_longest_and_jitter_takes_up_to_a_half() {
        let backoff = Backoff::from_millis(100, 500);
        assert_eq!(
            [0, 1, 2, 3, 4, u32::MAX].map(|it| backoff.pause(it).as_millis()),
            [0, 100, 200, 400, 500, 500]
        );
        let pauses =
            std::collections::BTreeSet::from_iter((0..100).map(|seed| backoff.jittered(9, seed).as_millis()));
        assert!(pauses.len() > 50 && pauses.iter().all(|it| (250..=500).contains(it)), "{pauses:?}");
    }
}
