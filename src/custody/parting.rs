//! Decides when a stopping node may exit, and when the takeover of a node that leaves or is forgotten is finished.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;

use super::{EMPTY_QUESTION_ROUNDS_NEEDED, ProgressDeadline, RoundAnswers, SafeToStopAnswer, TakeoverAnswer};

/// A stopping node waits until the other nodes' replicas are complete again, but gives up after this long without
/// progress.
const STOP_REPLICATION_STALL_MAX: Duration = Duration::from_secs(5);
/// A stopping node waits until a restarted node has recovered its sessions, but gives up after this long without
/// progress.
const STOP_PEER_RECOVERY_STALL_MAX: Duration = Duration::from_secs(15);

/// The wait of a stopping node until the other nodes have replicated all their state without it.
#[derive(Debug)]
pub struct ReplicationWaitOnStop<K>([ProgressDeadline<K>; 2]);

/// Tracks the takeover of a node that will not come back. That node's routes stay until its former sessions have
/// received all messages that were addressed to it.
#[derive(Debug, Default)]
pub struct DepartedNodeTakeover {
    quiet: u8,
    had_replica: bool,
}

impl<K: Ord + Clone> ReplicationWaitOnStop<K> {
    /// Creates a wait that begins now.
    pub fn new(now: Instant) -> ReplicationWaitOnStop<K> {
        ReplicationWaitOnStop(
            [STOP_PEER_RECOVERY_STALL_MAX, STOP_REPLICATION_STALL_MAX]
                .map(|time| ProgressDeadline::new(now + time, time)),
        )
    }

    /// Handles a round of answers from the other nodes, and the replication work that is `left`. Returns whether the
    /// stopping node may exit.
    pub fn handle_round(
        &mut self,
        answers: &RoundAnswers<SafeToStopAnswer>,
        left: &[(K, u64)],
        reaches_all: bool,
        now: Instant,
    ) -> bool {
        let [awaits_return, awaits_replicas] =
            self.0.each_mut().map(|it| it.lasts(left.iter().cloned(), now));
        let is_returning = answers.all().any(|it| it.is_returning) && awaits_return && reaches_all;
        let is_whole = answers.are_complete() && answers.all().all(|it| it.is_whole);
        !is_returning && (is_whole || !awaits_replicas)
    }
}

impl DepartedNodeTakeover {
    /// Counts a round of answers towards the end of the takeover, or resets the count if work remains. `reached` are
    /// the reachable origins. Each of `keepers` may have a replica, so it must be among the nodes that answered.
    pub fn handle_round(
        &mut self,
        answers: &RoundAnswers<TakeoverAnswer>,
        reached: &BTreeSet<u64>,
        keepers: &BTreeSet<NodeName>,
    ) {
        assert!(!self.is_over(), "a round follows the takeover");
        self.had_replica |= answers.is_busy();
        self.quiet =
            if answers.include_all_of(keepers) && answers.is_quiet(reached) { self.quiet + 1 } else { 0 };
    }

    /// Returns whether the takeover is finished, so that the departed node's routes may be removed.
    pub fn is_over(&self) -> bool {
        self.quiet == EMPTY_QUESTION_ROUNDS_NEEDED
    }

    /// Returns whether a keeper has taken over a replica in these rounds.
    pub fn had_replica(&self) -> bool {
        self.had_replica
    }
}
