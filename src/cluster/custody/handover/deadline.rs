//! The time that another node has for one step of a move.
//!
//! The move begins anew if this time runs out. So it does not run out while the network explains the delay, and the
//! other node counts as alive. For example, a link has just broken, and the question will be repeated on another path.

use std::time::{Duration, Instant};

use rumormq_custody::Verdict;
use rumormq_gossip::IncarnationId;
use rumormq_machine::clock;

use super::Handovers;
use crate::cluster::context::SESSION_MOVE_EXTRA_TIMEOUT;

/// The end of a wait for another node.
#[derive(Clone, Copy, Debug)]
pub(super) struct HandoverStepDeadline {
    began: Instant,
    at: Instant,
    /// The latest time to which network delays can extend the deadline.
    limit: Instant,
}

impl HandoverStepDeadline {
    pub fn after(patience: Duration) -> HandoverStepDeadline {
        let began = clock::now();
        let at = began + patience;
        HandoverStepDeadline { began, at, limit: at + SESSION_MOVE_EXTRA_TIMEOUT }
    }

    /// Lets the wait last for at most this time from now, unless the network holds the answer up.
    pub fn shorten(&mut self, patience: Duration) {
        self.at = self.at.min(clock::now() + patience);
    }

    /// Returns whether the wait is over. Delays on the path to `awaited` extend it.
    /// Call this often, because it also watches the network.
    pub fn has_passed(&mut self, handovers: &Handovers, awaited: Option<&IncarnationId>) -> bool {
        let now = clock::now();
        if awaited.is_some_and(|it| self.is_held_up(handovers, it, now)) {
            self.at = self.at.max((now + handovers.context.session_move_timeout()).min(self.limit));
        }
        now >= self.at
    }

    fn is_held_up(&self, handovers: &Handovers, other: &IncarnationId, now: Instant) -> bool {
        let Some(peer) = handovers.context.peers.find(&other.name).filter(|it| !it.is_far()) else {
            return false;
        };
        let is_late = |sent: Instant| now >= sent + handovers.context.config.takeover_timeout / 4;
        (now < self.began + peer.delay().stall || peer.oldest_reliable_frame_time().is_some_and(is_late))
            && handovers.context.verdict(other) == Verdict::Alive
    }
}
