//! The time that another node has for one step of a move.
//!
//! A client gets an empty session if this time runs out. So it does not run out while the network explains the delay, and the
//! other node counts as alive. For example, a link has just broken, and the question will be repeated on another path.

use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, MemberState};
use rumormq_machine::clock;
use rumormq_wire::gossip::SESSION_CLAIMS_SET;

use super::Handovers;
use crate::cluster::context::SESSION_MOVE_EXTRA_TIMEOUT;
use crate::cluster::custody::fences::FENCE_LIVENESS_CHECK_EVERY;

/// The end of a wait for another node.
#[derive(Clone, Copy, Debug)]
pub(super) struct HandoverStepDeadline {
    began: Instant,
    at: Instant,
    /// The latest time to which network delays can extend the deadline.
    limit: Instant,
    /// The sequence number of the claim that other nodes must have before they answer, and when its acknowledgement is
    /// overdue.
    claim: Option<(u64, Instant)>,
}

impl HandoverStepDeadline {
    pub fn after(patience: Duration) -> HandoverStepDeadline {
        let began = clock::now();
        let at = began + patience;
        HandoverStepDeadline { began, at, limit: at + SESSION_MOVE_EXTRA_TIMEOUT, claim: None }
    }

    /// Like [`HandoverStepDeadline::after`], for the answers to the claim with this sequence number. A claim travels by gossip,
    /// and can be delayed while direct messages are not.
    pub fn for_claim(sequence: u64, patience: Duration) -> HandoverStepDeadline {
        HandoverStepDeadline {
            claim: Some((sequence, clock::now() + patience / 4)),
            ..HandoverStepDeadline::after(patience)
        }
    }

    /// Lets the wait last for at least this time from now.
    pub fn extend(&mut self, patience: Duration) {
        self.at = self.at.max(clock::now() + patience);
    }

    /// Lets the wait last for at most this time from now, unless the network holds the answer up.
    pub fn shorten(&mut self, patience: Duration) {
        self.at = self.at.min(clock::now() + patience);
    }

    /// Returns whether the wait for these nodes is over. Call this at least every [`FENCE_LIVENESS_CHECK_EVERY`].
    pub fn has_passed<'a>(
        &mut self,
        handovers: &Handovers,
        awaited: impl IntoIterator<Item = &'a IncarnationId>,
    ) -> bool {
        let now = clock::now();
        if awaited.into_iter().any(|it| self.is_held_up(handovers, it, now)) {
            self.at = self.at.max((now + handovers.context.session_move_timeout()).min(self.limit));
        }
        now >= self.at
    }

    fn is_held_up(&self, handovers: &Handovers, other: &IncarnationId, now: Instant) -> bool {
        let Some(peer) = handovers.context.peers.find(&other.name).filter(|it| !it.is_far()) else {
            return false;
        };
        let is_late = |sent: Instant| now >= sent + handovers.context.config.takeover_timeout / 4;
        let is_missing = |(claim, due)| {
            now >= due && handovers.sets.node().acknowledged_by(SESSION_CLAIMS_SET, other) < claim
        };
        (now < self.began + peer.delay().stall
            || peer.oldest_reliable_frame_time().is_some_and(is_late)
            || self.claim.is_some_and(is_missing))
            && handovers.is_peer_responsive(other)
    }

    /// Returns the result of `work`, which waits for these nodes, or `None` if the deadline passes first.
    pub async fn bound<T>(
        &mut self,
        handovers: &Handovers,
        awaited: &[IncarnationId],
        work: impl Future<Output = T>,
    ) -> Option<T> {
        let mut work = std::pin::pin!(work);
        loop {
            match tokio::time::timeout_at(
                clock::timer(self.at.min(clock::now() + FENCE_LIVENESS_CHECK_EVERY)),
                &mut work,
            )
            .await
            {
                Ok(result) => return Some(result),
                Err(_) if self.has_passed(handovers, awaited) => return None,
                Err(_) => {}
            }
        }
    }
}

impl Handovers {
    /// Returns whether a node answers both on its link or path and to probes. The first alone is not enough: a path to
    /// a lost node seems to work until the failure of its last link is known here, and a lossy link for even longer.
    pub(super) fn is_peer_responsive(&self, other: &IncarnationId) -> bool {
        self.context.answers(other)
            && !matches!(self.sets.node().member_state(other), Some(MemberState::Suspect | MemberState::Dead))
    }
}
