//! Decides when a node may go: one that stops, and one that leaves or is forgotten.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;

use super::{Answers, Holdings, Patience, QUIET_ROUNDS, StopAnswer};

/// The time without progress for which a node that stops waits until the others have their copies whole again.
const WHOLE_MAX: Duration = Duration::from_secs(5);
/// The time without progress for which it waits until a node that has just started has all its sessions again.
const RETURN_MAX: Duration = Duration::from_secs(15);

/// The wait of a node that stops, until the others have all that they answer for in two places without it.
#[derive(Debug)]
pub struct Stopping<K>([Patience<K>; 2]);

/// The takeover of a node that will not come back. Its routes count until its sessions have all that was sent to it.
#[derive(Debug, Default)]
pub struct Takeover {
    quiet: u8,
    had_copy: bool,
}

impl<K: Ord + Clone> Stopping<K> {
    /// Begins the wait.
    pub fn new(now: Instant) -> Stopping<K> {
        Stopping([RETURN_MAX, WHOLE_MAX].map(|time| Patience::new(now + time, time)))
    }

    /// Handles a round, and the work that is left after it. Returns whether the wait is over.
    pub fn handle_round(
        &mut self,
        answers: &Answers<StopAnswer>,
        left: &[(K, u64)],
        reaches_all: bool,
        now: Instant,
    ) -> bool {
        let [awaits_return, awaits_copies] = self.0.each_mut().map(|it| it.lasts(left.iter().cloned(), now));
        let is_returning = answers.all().any(|it| it.is_returning) && awaits_return && reaches_all;
        let is_whole = answers.are_complete() && answers.all().all(|it| it.is_whole);
        !is_returning && (is_whole || !awaits_copies)
    }
}

impl Takeover {
    /// Handles a round that has reached these origins. Each of `keepers` may have a copy, and has to answer for itself.
    pub fn handle_round(
        &mut self,
        answers: &Answers<Holdings>,
        reached: &BTreeSet<u64>,
        keepers: &BTreeSet<NodeName>,
    ) {
        assert!(!self.is_over(), "a round follows the takeover");
        self.had_copy |= answers.is_busy();
        self.quiet = if answers.are_from(keepers) && answers.is_quiet(reached) { self.quiet + 1 } else { 0 };
    }

    /// Returns whether the node's routes may go.
    pub fn is_over(&self) -> bool {
        self.quiet == QUIET_ROUNDS
    }

    /// Returns whether a keeper has taken over a copy in these rounds.
    pub fn had_copy(&self) -> bool {
        self.had_copy
    }
}
