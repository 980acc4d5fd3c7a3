//! Copies of sessions on a second node, the keeper, so that they survive the loss of a machine.
//!
//! ```text
//! node    sends all its sessions, and then each batch of changes     (Piece)
//! keeper  has the batch, and clients are told what follows from it   (Ack)
//! node    names its keeper and the number of the copy by gossip, once that has everything
//! others  drop their copies with lower numbers
//! ```
//!
//! With `session_copies = 1`, the keeper gets only the [wills](CopyScope::Wills) of the connected clients.
//!
//! While the node cannot be reached, its keeper answers for it. When a client connects elsewhere, the keeper
//! [continues](super::host::CopyHost::revive) its session, and the session moves from there like any other. Other nodes
//! replay what they had sent to the lost node since its last batch. If the node stays away, or
//! returns without its sessions, the keeper takes over all that are left.

mod kept;
pub mod wire;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;
use tokio::sync::watch;
use tokio::time::timeout;

use kept::KeptCopies;
pub(super) use kept::tick;
use wire::{CopyMessage, Piece};

use super::handover::preferred_node;
use super::membership::{COPIED, KEEPER, PROCESS, RESTORED, WILLS_KEEPER};
use super::transport::pieces_of;
use super::{Cluster, ClusterContext};
use crate::machine::clock;

/// A batch that is not acknowledged is sent again after this time.
const RETRY: Duration = Duration::from_millis(500);
/// A keeper that does not answer for this time is replaced. Clients wait for their acknowledgements meanwhile.
const SILENCE_MAX: Duration = Duration::from_millis(1500);
/// How long a silent keeper is not chosen again.
const SILENT_FOR: Duration = Duration::from_secs(10);

/// The copy of this node's sessions, and those of other nodes. No other lock is taken under these.
pub struct Copies {
    context: Arc<ClusterContext>,
    own: Mutex<OwnCopy>,
    /// The last series, and how many of its pieces the keeper has.
    acknowledged: watch::Sender<(u64, u64)>,
    /// Copies of other nodes' sessions.
    kept: KeptCopies,
    /// See [`PROCESS`].
    process: u64,
    /// See [`RESTORED`].
    is_restored: AtomicBool,
}

/// The copy of this node's sessions.
#[derive(Debug, Default)]
struct OwnCopy {
    keeper: Option<ReplicaId>,
    /// The number of this copy. It grows with each keeper.
    series: u64,
    /// The number of pieces that were sent to this keeper.
    pieces: u64,
    /// Whether the keeper has all sessions.
    has_sessions: bool,
    /// The last keeper that did not answer, and when it was given up.
    silent: Option<(ReplicaId, Instant)>,
}

/// The part of a node's state that its keeper gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CopyScope {
    /// All sessions that outlive their connection, the wills of other clients, and delayed messages.
    Sessions,
    /// Only the wills.
    Wills,
}

impl CopyScope {
    /// Returns the gossip key under which a node names its keeper.
    fn key(self) -> &'static str {
        match self {
            CopyScope::Sessions => KEEPER,
            CopyScope::Wills => WILLS_KEEPER,
        }
    }
}

/// The node that keeps the copy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Keeper {
    /// The keeper.
    pub replica: ReplicaId,
    /// Whether it is newly chosen and has nothing yet.
    pub is_new: bool,
}

impl Copies {
    pub(super) fn new(context: Arc<ClusterContext>) -> Copies {
        Copies {
            kept: KeptCopies::default(),
            context,
            own: Mutex::default(),
            acknowledged: watch::Sender::new((0, 0)),
            process: getrandom::u64().unwrap_or_default(),
            is_restored: AtomicBool::new(false),
        }
    }

    /// Returns the keys that the node publishes about itself by gossip.
    pub(super) fn published_keys(&self) -> Vec<(String, String)> {
        let is_restored = self.is_restored.load(Ordering::Relaxed);
        let restored = is_restored.then(|| (RESTORED.to_owned(), "yes".to_owned()));
        [(PROCESS.to_owned(), format!("{:016x}", self.process))].into_iter().chain(restored).collect()
    }

    /// Notes that the node has found its sessions on its disk. Call this before the node communicates with others.
    pub fn note_restored(&self) {
        self.is_restored.store(true, Ordering::Relaxed);
    }

    /// Starts the copy again, because the node has a new incarnation.
    pub(super) fn begin_copy_anew(&self) {
        self.own.lock().keeper = None;
    }

    /// Sends a batch of changes, and returns once the keeper has it. Returns `false` if the keeper does not answer and
    /// another one must be chosen.
    pub async fn copy(&self, changes: &[u8]) -> bool {
        let (keeper, series, numbers) = {
            let mut own = self.own.lock();
            let Some(keeper) = own.keeper.clone() else { return false };
            let from = own.pieces;
            own.pieces += u64::from(pieces_of(changes));
            (keeper, own.series, from..own.pieces)
        };
        let message = |number: u32, bytes, is_last| {
            CopyMessage::Piece(Piece { series, number: numbers.start + u64::from(number), bytes, is_last })
        };
        let has_it = |(of, pieces): &(u64, u64)| *of == series && *pieces >= numbers.end;
        let mut acknowledged = self.acknowledged.subscribe();
        let (mut heard, mut last_heard) = (*acknowledged.borrow(), clock::now());
        while clock::since(last_heard) < SILENCE_MAX {
            self.context.send_pieces(&keeper, changes, message).await;
            if let Ok(Ok(_)) = timeout(RETRY, acknowledged.wait_for(has_it)).await {
                return true;
            }
            let now_heard = *acknowledged.borrow();
            if now_heard != heard {
                (heard, last_heard) = (now_heard, clock::now());
            }
        }
        let mut own = self.own.lock();
        if own.series == series {
            own.silent = own.keeper.take().map(|keeper| (keeper, clock::now()));
        }
        false
    }

    /// Handles a message of this node's keeper, or of a node whose keeper this one is.
    pub(super) fn handle_message(&self, from: &ReplicaId, message: CopyMessage<'_>) {
        match message {
            CopyMessage::Piece(piece) => self.handle_piece(from, piece),
            CopyMessage::Ack(series, pieces) => self.handle_ack(series, pieces),
            CopyMessage::WillsTaken(of_sessions) => self.context.host.drop_restored_wills(of_sessions),
        }
    }

    fn handle_ack(&self, series: u64, pieces: u64) {
        self.acknowledged.send_if_modified(|last| {
            let is_later = (series, pieces) > *last;
            if is_later {
                *last = (series, pieces);
            }
            is_later
        });
    }
}

impl Cluster {
    /// Returns the node that keeps the copy of this node's sessions. If there is none, chooses one. Returns `None` if
    /// no other node can keep the copy.
    pub fn keeper(&self, scope: CopyScope) -> Option<Keeper> {
        let mut own = self.copies.own.lock();
        if let Some(replica) = own.keeper.clone().filter(|keeper| self.context.has_way_to(keeper)) {
            return Some(Keeper { replica, is_new: false });
        }
        let had = own.keeper.take();
        let mut able = self.handovers.drain_targets();
        let silent = own.silent.take().filter(|(_, since)| clock::since(*since) < SILENT_FOR);
        own.silent = silent.clone();
        able.retain(|target| {
            silent.as_ref().is_none_or(|(silent, _)| *silent != target.replica)
                && self.context.protocol_of(&target.replica).is_some()
        });
        let chosen =
            preferred_node(&able, self.context.name_of_node().as_str()).map(|target| target.replica.clone());
        if had.is_some() || chosen.is_some() {
            self.transport.announce(scope.key(), String::new());
        }
        let replica = chosen?;
        *own = OwnCopy {
            keeper: Some(replica.clone()),
            series: own.series.max(self.handovers.number()) + 1,
            pieces: 0,
            has_sessions: false,
            silent,
        };
        Some(Keeper { replica, is_new: true })
    }

    /// Announces the current keeper to all nodes, because it has everything.
    pub fn name_keeper(&self, scope: CopyScope) {
        let (keeper, series) = {
            let mut own = self.copies.own.lock();
            own.has_sessions = own.keeper.is_some() && scope == CopyScope::Sessions;
            (own.keeper.clone(), own.series)
        };
        if keeper.is_some() {
            self.transport.announce(COPIED, series.to_string());
        }
        self.transport
            .announce(scope.key(), keeper.map(|keeper| keeper.name.to_string()).unwrap_or_default());
    }

    /// Returns the name of the node that has a copy of all sessions of `replica`, as far as is known here.
    pub fn copy_of(&self, replica: &ReplicaId) -> Option<String> {
        if *replica != self.sets.me() {
            return self.context.members.published_by(replica).keeper;
        }
        let own = self.copies.own.lock();
        own.keeper.as_ref().filter(|_| own.has_sessions).map(|keeper| keeper.name.to_string())
    }

    /// Returns the node that keeps the copy of `replica`. The announcement may not have arrived. Then the
    /// result is this node if it has a copy, or else the one that `replica` would choose now.
    pub(super) fn keeper_of(&self, replica: &ReplicaId) -> Option<ReplicaId> {
        let published = self.context.members.published_by(replica);
        if published.keeper.is_none() && published.wills_keeper.is_none() {
            if self.context.host.copies().contains(replica) {
                return Some(self.sets.me());
            }
            let able = self.handovers.drain_targets();
            return preferred_node(&able, replica.name.as_str()).map(|target| target.replica.clone());
        }
        let name = published.keeper?;
        if name == self.context.name_of_node().as_str() {
            return Some(self.sets.me());
        }
        self.context.peers.destination(&name)
    }
}
