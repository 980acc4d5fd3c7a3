//! Notices that a node's process has stood still, and decides when it reads from its clients again.
//!
//! Its clients may have gone on at other nodes meanwhile. The input that waits in their old connections is then older than what
//! they have published since, and their sessions are elsewhere. So the node first learns all claims of its peers.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::{NodeName, ReplicaId, Stamp};

use super::{Answers, ClaimsAnswer};

/// The shortest standstill after which a peer may count this node as silent, and continue its sessions from their copies.
const STANDSTILL: Duration = Duration::from_millis(700);
/// The longest wait for peers. After it, the node serves its clients as one side of a split.
const WAIT_MAX: Duration = Duration::from_secs(5);

/// The signs of life of a process.
#[derive(Debug, Default)]
pub struct Pulse {
    /// The last one, unless the node has reached no peer then.
    last: Option<Instant>,
    peers: BTreeSet<NodeName>,
}

/// The wait of a node that runs again.
#[derive(Debug)]
pub struct Waking {
    deadline: Instant,
    /// The peers that have not answered yet.
    awaited: BTreeSet<NodeName>,
    /// The last claim of each peer at its first answer.
    claims: BTreeMap<ReplicaId, u64>,
}

/// A standstill that is over. The connections that have waited through it are still being accepted.
#[derive(Clone, Copy, Debug)]
pub struct Standstill {
    began: Stamp,
    recent_until: Instant,
}

impl Standstill {
    /// Returns a standstill that ends now, unless it was shorter than the `patience` of clients. It is recent for that long.
    pub fn new(length: Duration, patience: Duration, wall_ms: u64, now: Instant) -> Option<Standstill> {
        let began = Stamp::at_ms(wall_ms.saturating_sub(length.as_millis() as u64));
        (length >= patience).then_some(Standstill { began, recent_until: now + patience })
    }

    /// Returns whether a CONNECT that is read now may have waited through it.
    pub fn is_recent(&self, now: Instant) -> bool {
        now < self.recent_until
    }

    /// Returns its beginning.
    pub fn began(&self) -> Stamp {
        self.began
    }

    /// Returns whether such a CONNECT may be older than the client's connection with this claim.
    pub fn may_precede(&self, connected: Stamp) -> bool {
        connected >= self.began
    }
}

impl Pulse {
    /// Handles a sign of life, with the peers that the node reaches. Returns the wait that begins, if it has stood still.
    pub fn handle_beat(&mut self, peers: BTreeSet<NodeName>, now: Instant) -> Option<Waking> {
        let last = std::mem::replace(&mut self.last, (!peers.is_empty()).then_some(now));
        let awaited = std::mem::replace(&mut self.peers, peers);
        let standstill = now.saturating_duration_since(last?);
        // Links outlast a short standstill, so their answers come at once.
        (standstill > STANDSTILL).then(|| Waking {
            deadline: now + standstill.min(WAIT_MAX),
            awaited,
            claims: BTreeMap::new(),
        })
    }

    /// Returns the last sign of life at which the node has reached a peer.
    pub fn last_beat(&self) -> Option<Instant> {
        self.last
    }

    /// Returns until when input is read without a further sign of life. `None` is for ever.
    pub fn trusted_until(&self) -> Option<Instant> {
        self.last.map(|last| last + STANDSTILL)
    }
}

impl Waking {
    /// Returns whether a peer that was reached before the standstill has not answered since.
    pub fn misses(&self, peer: &NodeName) -> bool {
        self.awaited.contains(peer)
    }

    /// Handles a round of answers.
    pub fn handle_round(&mut self, answers: Answers<ClaimsAnswer>) {
        let new = answers.asked.into_iter().filter(|peer| !self.claims.contains_key(peer));
        self.awaited.extend(new.map(|peer| peer.name));
        for (peer, answer) in answers.others.into_iter().filter(|(_, answer)| answer.reaches_asker) {
            self.awaited.remove(&peer.name);
            self.claims.entry(peer).or_insert(answer.last);
        }
    }

    /// Returns whether the time for the peers is over.
    pub fn is_overdue(&self, now: Instant) -> bool {
        now >= self.deadline
    }

    /// Returns whether the wait is over. `has_claims` says whether this node has a peer's claims up to one, and `has_acted`
    /// whether it has closed the connections that these end.
    pub fn is_over(
        &self,
        has_claims: impl Fn(&ReplicaId, u64) -> bool,
        has_acted: impl FnOnce() -> bool,
        now: Instant,
    ) -> bool {
        self.is_overdue(now)
            || self.awaited.is_empty()
                && self.claims.iter().all(|(peer, last)| has_claims(peer, *last))
                && has_acted()
    }
}
