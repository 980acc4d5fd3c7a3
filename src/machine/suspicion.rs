//! The evidence against an item that a receiver fails on: a row of a sink, a packet of a bridge, or a job of a queue.
//!
//! A failure counts against an item only if the item was alone. The first failures are repeated at once, and later ones after
//! a pause that doubles. The user of a [`ItemFailureCount`] knows how its receiver fails, and how many failures convict an item.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::backoff::Backoff;

/// The pauses for a receiver to which a further attempt costs little.
pub const CHEAP_RETRY_BACKOFF: Backoff = Backoff::from_millis(100, 5000);

/// The failures that count against one item.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ItemFailureCount(u32);

impl ItemFailureCount {
    /// Counts a failure. Returns the pause before the next attempt, which is zero for the first `grace` failures.
    pub fn handle_failure(&mut self, grace: u32, pauses: Backoff) -> Duration {
        self.0 = self.0.saturating_add(1);
        self.pause(grace, pauses)
    }

    /// Returns the pause that [`ItemFailureCount::handle_failure`] has returned last.
    pub fn pause(self, grace: u32, pauses: Backoff) -> Duration {
        pauses.pause(self.0.saturating_sub(grace))
    }

    /// Returns the number of failures.
    pub fn failures(self) -> u32 {
        self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pauses_begin_after_the_grace_and_double_up_to_the_longest() {
        let mut suspicion = ItemFailureCount::default();
        let pauses: Vec<_> =
            (0..99).map(|_| suspicion.handle_failure(2, CHEAP_RETRY_BACKOFF).as_millis()).collect();
        assert_eq!(pauses[..9], [0, 0, 100, 200, 400, 800, 1600, 3200, 5000]);
        assert_eq!((pauses[98], suspicion.failures()), (5000, 99));
    }
}
