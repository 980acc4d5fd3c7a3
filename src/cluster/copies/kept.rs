//! Copies of other nodes' sessions on this node, which is their keeper.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::{NodeName, ReplicaId};

use super::Copies;
use super::wire::{CopyMessage, Piece};
use crate::cluster::host::Copied;
use crate::cluster::transport::SESSION_MAX;
use crate::cluster::{Cluster, ClusterContext};
use crate::machine::clock;
use crate::session::pending_replays::StreamPosition;

/// A node that is away for this time is not expected back soon. Its keeper takes its sessions.
const TAKE_AFTER: Duration = Duration::from_secs(60);
/// The connections of a node that is away for this time count as lost.
const WILLS_AFTER: Duration = Duration::from_secs(10);
/// How long after a node's return its replicated sets have arrived. They tell which sessions it has.
const SYNC: Duration = Duration::from_secs(1);
/// The maximum number of sessions that are taken in one round.
const TAKE_MAX: usize = 200;
/// The maximum time for taking sessions in one round. Other periodic work waits meanwhile, and a node that is late with
/// it is considered dead.
const TAKE_TIME: Duration = Duration::from_millis(20);

/// The progress of a copy of another node's sessions.
#[derive(Debug, Default)]
struct KeptCopy {
    series: u64,
    /// The number of pieces that have arrived.
    pieces: u64,
    batches: u64,
    /// The pieces of the current batch.
    batch: Vec<u8>,
    /// Since when the node cannot be reached.
    away_since: Option<Instant>,
    /// Since when the node's next incarnation can be reached.
    back_since: Option<Instant>,
    /// See [`PROCESS`](crate::cluster::membership::announced::PROCESS).
    process: Option<String>,
}

/// A node whose wills are published by its keeper.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct WillsTaken {
    node: NodeName,
    /// Whether the wills of sessions that outlive their connection are among them.
    of_sessions: bool,
}

/// The copies on this node. No other lock is taken under these.
#[derive(Default)]
pub(super) struct KeptCopies {
    copies: Mutex<HashMap<ReplicaId, KeptCopy>>,
    /// Nodes that were away for so long that their wills are published here, and that have not been told so yet.
    wills_taken: Mutex<BTreeSet<WillsTaken>>,
}

impl Copies {
    /// Handles a piece of a copy from its node.
    pub(super) fn handle_piece(&self, from: &ReplicaId, Piece { series, number, bytes, is_last }: Piece<'_>) {
        let mut copies = self.kept.copies.lock();
        let copy = copies.entry(from.clone()).or_default();
        if series > copy.series {
            *copy = KeptCopy { series, ..KeptCopy::default() };
        }
        if series < copy.series || number > copy.pieces {
            return; // One before it was lost: the batch comes again.
        }
        if number == copy.pieces {
            copy.pieces += 1;
            copy.batch.extend_from_slice(bytes);
            if copy.batch.len() > SESSION_MAX {
                copies.remove(from);
                return self.context.host.forget_copy(from);
            }
            if is_last {
                let batch = std::mem::take(&mut copy.batch);
                if self.context.host.take_copy(from, copy.batches == 0, &batch).is_err() {
                    tracing::warn!(node = %from, "the copy of this node's sessions cannot be understood and is left out: upgrade all nodes to one version");
                    copies.remove(from);
                    return self.context.host.forget_copy(from);
                }
                copy.batches += 1;
            }
        }
        let pieces = copy.pieces;
        drop(copies);
        self.context.send(from, &CopyMessage::Ack(series, pieces));
    }

    /// Continues a session from its copy if its node cannot be reached, and this node does not have the session itself.
    pub(in crate::cluster) fn revive(&self, client: &str) {
        if self.context.host.session_claim(client).is_none()
            && let Some(copied) = self.context.copy_of_lost(client)
            && self.context.host.revive(&copied, copied.claim, client).is_err()
        {
            tracing::warn!(client, of = %copied.of, "the session is lost, for its copy cannot be used; report it");
        }
    }

    /// Tells nodes that are back which of their wills are published here. They may have found them on their disks.
    fn tell_wills_taken(&self) {
        let mut wills_taken = self.kept.wills_taken.lock();
        wills_taken.retain(|WillsTaken { node, of_sessions }| {
            let back = self.context.peers.destination(node.as_str());
            if let Some(back) = &back {
                self.context.send(back, &CopyMessage::WillsTaken(*of_sessions));
            }
            back.is_none()
        });
    }

    /// Returns the number of the copy that is here.
    fn series_of(&self, of: &ReplicaId) -> Option<u64> {
        self.kept.copies.lock().get(of).map(|copy| copy.series)
    }

    fn forget_copy(&self, of: &ReplicaId) {
        self.context.host.forget_copy(of);
        self.kept.copies.lock().remove(of);
    }

    /// Notes whether the node or its next incarnation can be reached. Returns its absence, and what its process has
    /// published under [`PROCESS`].
    fn note_presence(&self, of: &ReplicaId, is_back: bool, now: Instant) -> (Absence, Option<String>) {
        let is_here = self.context.has_way_to(of);
        let process = self.context.members.published_by(of).process;
        let mut copies = self.kept.copies.lock();
        let copy = copies.entry(of.clone()).or_default();
        copy.process = process.or(copy.process.take());
        copy.away_since = (!is_here).then(|| copy.away_since.unwrap_or(now));
        copy.back_since = is_back.then(|| copy.back_since.unwrap_or(now));
        let since = |since: Instant| now.saturating_duration_since(since);
        let absence = Absence {
            away: copy.away_since.map(since).unwrap_or_default(),
            back: copy.back_since.map(since),
        };
        (absence, copy.process.clone())
    }
}

impl Cluster {
    /// Continues a session from its copy, because the client connects to this node. See [`Copies::revive`]. A copy
    /// does not count if the session has been elsewhere since.
    pub(in crate::cluster) fn revive_own(&self, client: &str) {
        if self
            .context
            .copy_of_lost(client)
            .is_some_and(|copied| self.sets.last_claim(client) <= copied.claim)
        {
            self.copies.revive(client);
        }
    }

    /// Returns the positions of a node's sessions in the streams of all origins, including this one. `positions` has
    /// those that the node had named. For other origins, the position is zero.
    pub fn origins_after(
        &self,
        positions: &BTreeMap<ReplicaId, StreamPosition>,
        of: &ReplicaId,
    ) -> BTreeMap<u64, StreamPosition> {
        let copies = self.sets.present_replicas().into_iter().filter(|(_, replica)| replica.name != of.name);
        let all = copies.chain([(self.streams.number(), self.sets.me())]);
        all.map(|(origin, replica)| (origin, positions.get(&replica).copied().unwrap_or_default())).collect()
    }

    /// Takes over the sessions of a lost node, a few at a time. Returns whether there are more.
    fn take_lost(&self, of: &ReplicaId, now: Instant) -> bool {
        let clients = self.context.host.copied_clients(of, TAKE_MAX);
        let began = clock::now();
        for client in &clients {
            if clock::since(began) > TAKE_TIME {
                break;
            }
            let Some(copied) = self.context.host.copied(client).into_iter().find(|copied| copied.of == *of)
            else {
                continue;
            };
            let owner = self.sets.session_owner(client).filter(|claim| claim.owner != *of);
            let is_elsewhere = owner.as_ref().is_some_and(|claim| claim.stamp == copied.claim);
            if is_elsewhere
                || self.context.host.session_claim(client).is_some()
                || self.sets.discards_below(client) > copied.claim
            {
                self.context.host.forget_copied(&copied, client);
                continue;
            }
            let claim = match &owner {
                Some(_) => copied.claim,
                None => self.write_next_claim(client, now).stamp,
            };
            if self.context.host.revive(&copied, claim, client).is_err() {
                tracing::warn!(client, of = %of, "the session is lost, for its copy cannot be used; report it");
                self.context.host.forget_copied(&copied, client);
            } else {
                // If another node has claimed the session meanwhile, the session is offered to it.
                self.offer_to_owner(client, claim);
            }
        }
        !clients.is_empty()
    }
}

impl ClusterContext {
    /// Returns the newest copy of a client's session whose node does not answer.
    pub(in crate::cluster) fn copy_of_lost(&self, client: &str) -> Option<Copied> {
        let copies = self.host.copied(client).into_iter();
        copies.filter(|copied| !self.answers(&copied.of)).max_by_key(|copied| copied.claim)
    }
}

/// Handles the copies on this node. Called periodically.
pub(in crate::cluster) fn tick(cluster: &Cluster, now: Instant) {
    cluster.copies.tell_wills_taken();
    for of in cluster.context.host.copies() {
        let published = cluster.context.members.published_by(&of);
        let is_replaced = match published.copied {
            Some(complete) => cluster.copies.series_of(&of).is_some_and(|own| own < complete),
            // Gossip may be late, and name the keeper before this one. Protocol 4 has no way to tell.
            None => {
                let keeper = published.keeper.or(published.wills_keeper);
                keeper.is_some_and(|keeper| keeper != cluster.context.name_of_node().as_str())
            }
        };
        let successor = cluster.context.peers.destination(of.name.as_str()).filter(|replica| *replica != of);
        let (absence, process) = cluster.copies.note_presence(&of, successor.is_some(), now);
        // The next incarnation has found the sessions on its disk, or it is the same process.
        let has_its_sessions = |replica: &ReplicaId| {
            let next = cluster.context.members.published_by(replica);
            next.restored || process.is_some() && next.process == process
        };
        // Another node has a newer copy, or the node itself has its sessions again.
        if is_replaced || successor.as_ref().is_some_and(has_its_sessions) {
            cluster.copies.forget_copy(&of);
            continue;
        }
        let is_back = absence.back.is_some_and(|back| back >= SYNC);
        if is_back || absence.away >= WILLS_AFTER {
            // If the node is back, its clients will soon be back, too.
            let grace = if is_back { WILLS_AFTER } else { Duration::ZERO };
            if cluster.context.host.take_wills(&of, grace) {
                let of_sessions = cluster.context.host.copied_clients(&of, 1).is_empty();
                cluster
                    .copies
                    .kept
                    .wills_taken
                    .lock()
                    .insert(WillsTaken { node: of.name.clone(), of_sessions });
            }
        }
        let has_left = cluster.sets.node().has_left(&of);
        if (is_back || has_left || absence.away >= TAKE_AFTER) && !cluster.take_lost(&of, now) {
            cluster.context.host.take_delayed(&of);
            cluster.copies.forget_copy(&of);
        }
    }
}

/// How long a node has been absent.
#[derive(Clone, Copy, Debug, Default)]
struct Absence {
    /// The time since it could last be reached. Zero while it can be reached.
    away: Duration,
    /// The time since its next incarnation could first be reached.
    back: Option<Duration>,
}
