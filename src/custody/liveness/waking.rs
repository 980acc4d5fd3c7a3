//! Notices that a node's process was suspended, and decides when it reads from its clients again.
//!
//! Its clients may have gone on at other nodes meanwhile. The input that waits in their old connections is then older
//! than what they have published since, and their sessions are elsewhere. So the node first learns all claims of its
//! peers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, NodeName, Stamp};

use crate::{ClaimsAnswer, RoundAnswers};

/// The shortest suspension of this process after which a peer may count the node as silent, and continue its sessions
/// from the replica.
pub(super) const PROCESS_SUSPENSION_THRESHOLD: Duration = Duration::from_millis(700);
/// The longest wait for peers after a suspension. Then the node serves its clients as one side of a partition.
const PEER_WAIT_AFTER_SUSPENSION_MAX: Duration = Duration::from_secs(5);

/// Detects that the process was suspended, by a gap between periodic beats.
#[derive(Debug, Default)]
pub struct SuspensionDetector {
    /// The time of the last beat. `None` if the node reached no peer at that beat.
    last: Option<Instant>,
    peers: BTreeSet<NodeName>,
}

/// The wait of a node that was suspended: it learns its peers' session claims before it reads from clients again.
#[derive(Debug)]
pub struct WaitAfterSuspension {
    deadline: Instant,
    /// The peers that have not answered yet.
    awaited: BTreeSet<NodeName>,
    /// For each peer, the number of its last change to the session claims at its first answer.
    claims: BTreeMap<IncarnationId, u64>,
}

/// A suspension of the process that has just ended. Connections that queued up during it are still being accepted.
#[derive(Clone, Copy, Debug)]
pub struct ProcessSuspension {
    began: Stamp,
    recent_until: Instant,
}

impl ProcessSuspension {
    /// Describes a suspension of the process that ends now. Returns `None` if it was shorter than `patience`, the time
    /// that clients wait for a connection. The suspension counts as recent for another `patience`.
    pub fn new(
        length: Duration,
        patience: Duration,
        wall_ms: u64,
        now: Instant,
    ) -> Option<ProcessSuspension> {
        let began = Stamp::at_ms(wall_ms.saturating_sub(length.as_millis() as u64));
        (length >= patience).then_some(ProcessSuspension { began, recent_until: now + patience })
    }

    /// Returns whether a CONNECT that is read now may have been waiting since the process was suspended.
    pub fn is_recent(&self, now: Instant) -> bool {
        now < self.recent_until
    }

    /// Returns when the process was suspended.
    pub fn began(&self) -> Stamp {
        self.began
    }

    /// Returns whether a CONNECT that waited through the suspension may be older than the connection that the client
    /// made to another node at `connected`.
    pub fn queued_connect_may_precede(&self, connected: Stamp) -> bool {
        connected >= self.began
    }
}

impl SuspensionDetector {
    /// Handles a periodic beat, with the reachable peers. If the gap since the last beat shows that the process was
    /// suspended, returns the wait for those peers' claims.
    pub fn handle_beat(&mut self, peers: BTreeSet<NodeName>, now: Instant) -> Option<WaitAfterSuspension> {
        let last = std::mem::replace(&mut self.last, (!peers.is_empty()).then_some(now));
        let awaited = std::mem::replace(&mut self.peers, peers);
        let standstill = now.saturating_duration_since(last?);
        // Links survive a short suspension, so peers answer at once, and a short deadline is enough.
        (standstill > PROCESS_SUSPENSION_THRESHOLD).then(|| WaitAfterSuspension {
            deadline: now + standstill.min(PEER_WAIT_AFTER_SUSPENSION_MAX),
            awaited,
            claims: BTreeMap::new(),
        })
    }

    /// Returns the time of the last periodic beat, unless the node reached no peer then.
    pub fn last_beat(&self) -> Option<Instant> {
        self.last
    }

    /// Returns until when client input may be read without another beat to show that the process was not suspended.
    /// `None` means no limit.
    pub fn may_read_clients_until(&self) -> Option<Instant> {
        self.last.map(|last| last + PROCESS_SUSPENSION_THRESHOLD)
    }
}

impl WaitAfterSuspension {
    /// Returns whether a peer that was reachable before this process was suspended has not answered since.
    pub fn still_awaits_peer(&self, peer: &NodeName) -> bool {
        self.awaited.contains(peer)
    }

    /// Notes which peers have answered after the suspension, and up to which change this node needs their claims.
    pub fn handle_round(&mut self, answers: RoundAnswers<ClaimsAnswer>) {
        let new = answers.asked.into_iter().filter(|peer| !self.claims.contains_key(peer));
        self.awaited.extend(new.map(|peer| peer.name));
        for (peer, answer) in answers.others.into_iter().filter(|(_, answer)| answer.reaches_asker) {
            self.awaited.remove(&peer.name);
            self.claims.entry(peer).or_insert(answer.last);
        }
    }

    /// Returns whether the wait for the peers' answers has timed out.
    pub fn is_overdue(&self, now: Instant) -> bool {
        now >= self.deadline
    }

    /// Returns whether the node may read from its clients again after a suspension. `has_claims` says whether it has a
    /// peer's claims up to a given change. `has_acted` says whether it has closed the connections that those claims
    /// supersede.
    pub fn is_over(
        &self,
        has_claims: impl Fn(&IncarnationId, u64) -> bool,
        has_acted: impl FnOnce() -> bool,
        now: Instant,
    ) -> bool {
        self.is_overdue(now)
            || self.awaited.is_empty()
                && self.claims.iter().all(|(peer, last)| has_claims(peer, *last))
                && has_acted()
    }
}
