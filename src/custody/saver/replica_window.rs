//! Sends a node's batches of changes to its keeper, with flow control and retransmission.
//!
//! The keeper applies a *part*, which is one or more batches, as a whole. Parts travel in numbered pieces. The keeper
//! takes these only in order, and answers each with the number that it has. Lost pieces are sent again from there.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// The most bytes of changes in one frame (a piece) to the keeper.
const REPLICA_PIECE_BYTES_MAX: usize = 256 << 10;
/// The pieces into which a burst is cut, so that acknowledgements show progress.
const PIECES_PER_BURST: usize = 4;
/// The most unacknowledged parts (groups of batches) while clients wait for the keeper. Otherwise the limit is one.
/// Further batches are merged into the next part.
const UNACKED_BATCH_GROUPS_MAX: usize = 4;
/// The most bytes of changes that wait for a silent keeper. Beyond that, its replica begins anew.
const REPLICA_UNSENT_BYTES_MAX: usize = 64 << 20;
/// The most bytes of changes that wait for an unreachable keeper behind a slow connection, before the replica is begun
/// anew. That is cheaper: the changes contain each waiting message twice, and a new replica omits delivered messages.
const SLOW_LINK_REPLICA_UNSENT_MAX: usize = 512 << 10;
/// Pieces that are not acknowledged are sent again after this time and two round trips.
const REPLICA_RETRANSMIT_AFTER: Duration = Duration::from_millis(500);
/// How many times the retransmission timeout doubles while the keeper acknowledges nothing.
const RETRANSMIT_DOUBLINGS_MAX: u32 = 4;
/// The most transfer time that timeouts allow for a group of batches on a low-bandwidth link within the site.
const REPLICA_TRANSFER_ALLOWANCE_MAX: Duration = Duration::from_secs(8);
/// A keeper that does not answer for this long counts as silent. Until then, clients' acknowledgements wait for it.
pub const KEEPER_SILENT_AFTER: Duration = Duration::from_millis(1500);

/// The number of round trips added to the timeouts for a keeper's answer. A link repairs packet loss within that time,
/// so nothing is sent on it again earlier.
const KEEPER_TIMEOUT_ROUND_TRIPS: u32 = 8;

/// The send window for a node's replica: the changes that the keeper has not acknowledged yet.
#[derive(Debug)]
pub struct ReplicaSendWindow {
    state: ReplicaSyncState,
    last_batch: u64,
    /// The changes that wait for room in the send window: the number of their first batch, and their encoded bytes.
    unsent: Option<(u64, Vec<u8>)>,
    parts: VecDeque<ReplicaBatchGroup>,
    /// The first batch whose changes come with a later one.
    deferred_from: Option<u64>,
    /// How many pieces (frames of changes) the keeper has acknowledged. The next two fields count those sent and
    /// created.
    acknowledged: u64,
    sent: u64,
    made: u64,
    /// When the keeper last acknowledged changes, or when the wait for its acknowledgement began.
    heard_at: Instant,
    sent_at: Instant,
    /// How often pieces were sent again since the keeper last took one.
    repeats: u32,
    /// The link that the last pieces have taken.
    link: Option<u64>,
    /// The last batch that carried existing state to fill the replica, and not only new changes.
    last_fill: u64,
    /// Whether the batches so far have all of the node's own state.
    is_filled: bool,
    /// Whether, at the last batch, this node was still passing other nodes' replicas on to its own keeper.
    is_passing: bool,
    /// Whether the keeper had still to fetch a block at its last answer.
    lacks_blocks: bool,
    /// The most bytes in unacknowledged pieces.
    pub burst_bytes: usize,
    /// Whether the connection to the keeper was slow when the keeper was last reached.
    pub is_slow: bool,
    is_unreachable: bool,
}

/// How complete this node's replica on its keeper is, and whether clients' acknowledgements wait for the keeper.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaSyncState {
    /// The keeper is still receiving the node's existing state. No client waits for the keeper.
    Filling,
    /// Clients wait for the keeper from this batch on. With this batch it has everything.
    Completing(u64),
    /// The keeper has everything, and clients wait for it.
    Awaited,
    /// The keeper has everything but the latest changes. Clients do not wait for it, because it holds only wills or is
    /// in another site.
    Trailing,
    /// The keeper does not answer. If it returns, replication may continue where it stopped.
    Silent,
}

/// The changes of one batch that are sent to the keeper.
#[derive(Debug)]
pub struct BatchChangesForKeeper {
    /// The changes, encoded, with those of deferred batches. `None` defers this batch.
    pub bytes: Option<Vec<u8>>,
    /// Whether the batches so far have all of the node's own state.
    pub is_filled: bool,
    /// Whether, before this batch, the keeper lacked some of the other nodes' replicas that this node passes on to it.
    pub is_passing: bool,
}

/// The current state of the link or path to the keeper.
#[derive(Clone, Copy, Debug)]
pub struct KeeperPathState {
    /// Whether there is a link or path to the keeper, and the keeper counts as alive.
    pub is_reachable: bool,
    /// Whether the keeper has recently answered on this link or path.
    pub answers: bool,
    /// Whether the send queue to the keeper has room for another frame.
    pub has_room: bool,
    /// The round trip, if the keeper is in another site.
    pub wan_link: Option<Duration>,
    /// The round trip, with the time that lost packets take.
    pub round_trip: Duration,
    /// The time for which a piece may wait for its turn.
    pub stall: Duration,
    /// The number of the link, if the keeper is reached directly. A link loses frames only when it is replaced.
    pub link: Option<u64>,
}

/// One frame's worth of encoded changes for the keeper.
#[derive(Debug, PartialEq, Eq)]
pub struct ReplicaPiece<'a> {
    /// The piece's sequence number within the replica, starting at 0.
    pub number: u64,
    /// The bytes of the piece.
    pub bytes: &'a [u8],
    /// Whether this piece completes a group of batches, which the keeper then applies as a whole.
    pub is_last: bool,
}

#[derive(Debug)]
struct ReplicaBatchGroup {
    first_batch: u64,
    pieces: std::ops::Range<u64>,
    piece_len: usize,
    bytes: Vec<u8>,
}

impl ReplicaSyncState {
    /// Returns whether clients learn of a change only when the keeper has it.
    pub fn is_awaited(self) -> bool {
        matches!(self, ReplicaSyncState::Completing(_) | ReplicaSyncState::Awaited)
    }

    /// Returns whether other nodes may be told that the keeper has everything.
    pub fn is_complete(self) -> bool {
        matches!(self, ReplicaSyncState::Awaited | ReplicaSyncState::Trailing)
    }

    /// Returns the state's name in traces.
    pub fn name(self) -> &'static str {
        match self {
            ReplicaSyncState::Filling => "keeper filling",
            ReplicaSyncState::Completing(_) => "keeper completing",
            ReplicaSyncState::Awaited => "keeper awaited",
            ReplicaSyncState::Trailing => "keeper trailing",
            ReplicaSyncState::Silent => "keeper silent",
        }
    }
}

impl ReplicaSendWindow {
    pub(super) fn new(last_batch: u64, now: Instant) -> ReplicaSendWindow {
        ReplicaSendWindow {
            state: ReplicaSyncState::Filling,
            last_batch,
            unsent: None,
            parts: VecDeque::new(),
            deferred_from: None,
            acknowledged: 0,
            sent: 0,
            made: 0,
            heard_at: now,
            sent_at: now,
            repeats: 0,
            link: None,
            last_fill: 0,
            is_filled: false,
            is_passing: false,
            lacks_blocks: false,
            burst_bytes: usize::MAX,
            is_slow: false,
            is_unreachable: false,
        }
    }

    /// Returns how far the keeper has the replica.
    pub fn state(&self) -> ReplicaSyncState {
        self.state
    }

    /// Returns the last batch of which the keeper lacks nothing.
    pub fn replicated(&self) -> u64 {
        let first = self.parts.front().map(|part| part.first_batch);
        let first = first.or(self.unsent.as_ref().map(|(first, _)| *first)).or(self.deferred_from);
        first.map_or(self.last_batch, |first| first - 1)
    }

    /// Returns whether the keeper has all of this node's state, and the other nodes' replicas that this node passes on.
    pub fn is_whole(&self) -> bool {
        self.state.is_complete() && !self.is_passing && self.replicated() >= self.last_fill
    }

    /// Returns whether there are changes that the keeper has not acknowledged yet.
    pub fn is_busy(&self) -> bool {
        !self.parts.is_empty()
    }

    /// Returns whether a frame of changes is ready for the keeper, and the send window allows it.
    pub fn has_piece(&self) -> bool {
        self.parts.iter().find(|part| part.pieces.contains(&self.sent)).is_some_and(|part| {
            // A burst that has grown takes more of the pieces that were cut for a smaller one.
            self.sent - self.acknowledged < (self.burst_bytes / self.piece_len().min(part.piece_len)) as u64
        })
    }

    fn piece_len(&self) -> usize {
        (self.burst_bytes / PIECES_PER_BURST).clamp(1, REPLICA_PIECE_BYTES_MAX)
    }

    /// Returns whether so much waits for a silent keeper that the replica has to begin anew.
    pub fn is_overflown(&self) -> bool {
        let most = if self.is_slow && self.is_unreachable {
            SLOW_LINK_REPLICA_UNSENT_MAX
        } else {
            REPLICA_UNSENT_BYTES_MAX
        };
        self.state == ReplicaSyncState::Silent && self.unsent.as_ref().is_some_and(|it| it.1.len() > most)
    }

    /// Returns whether the next batch may carry more existing state to fill the replica. One portion is in flight at a
    /// time.
    pub fn may_send_more_initial_state(&self) -> bool {
        self.state != ReplicaSyncState::Silent && self.replicated() >= self.last_fill
    }

    /// Returns whether the replica needs a batch to get on, even if nothing has changed.
    pub fn wants_batch(&self) -> bool {
        matches!(self.state, ReplicaSyncState::Completing(first) if self.last_batch < first)
            || self.may_send_more_initial_state() && (!self.is_filled || self.is_passing)
    }

    /// Returns whether changes that nothing waits for may come with a later batch.
    pub fn may_defer(&self) -> bool {
        self.is_slow && self.state == ReplicaSyncState::Awaited && self.is_whole() && !self.lacks_blocks
    }

    pub(super) fn is_idle(&self) -> bool {
        self.state == ReplicaSyncState::Silent
            || self.is_whole() && !self.is_busy() && !self.lacks_blocks && self.deferred_from.is_none()
    }

    pub(super) fn has_room(&self) -> bool {
        self.parts.len() < if self.state.is_awaited() { UNACKED_BATCH_GROUPS_MAX } else { 1 }
    }

    pub(super) fn handle_batch(&mut self, batch: u64, for_keeper: BatchChangesForKeeper, now: Instant) {
        let BatchChangesForKeeper { bytes, is_filled, is_passing } = for_keeper;
        let Some(mut bytes) = bytes else {
            assert!(self.may_defer(), "the replica needs this batch");
            (self.last_batch, self.deferred_from) = (batch, self.deferred_from.or(Some(batch)));
            return;
        };
        let first = self.deferred_from.take().unwrap_or(batch);
        assert!(is_filled || !self.is_filled, "a complete copy lacks older state");
        if self.may_send_more_initial_state() && (!self.is_filled || is_passing) {
            self.last_fill = batch;
        }
        (self.last_batch, self.is_filled, self.is_passing) = (batch, is_filled, is_passing);
        // Even a batch without changes may be sent, because the answer shows whether the keeper has everything.
        let is_needed =
            !bytes.is_empty() || !self.state.is_complete() || self.lacks_blocks || self.last_fill == batch;
        match &mut self.unsent {
            Some((_, unsent)) => unsent.append(&mut bytes),
            None if is_needed => self.unsent = Some((first, bytes)),
            None => {}
        }
        self.group_unsent_batches(now);
    }

    /// Handles the keeper's acknowledgement of the first `pieces` frames. `may_await` says whether clients'
    /// acknowledgements may be made to wait for this keeper.
    pub fn handle_ack(&mut self, pieces: u64, lacks_blocks: bool, may_await: bool, now: Instant) {
        if !(self.acknowledged + 1..=self.made).contains(&pieces) {
            return;
        }
        (self.acknowledged, self.sent) = (pieces, self.sent.max(pieces));
        (self.heard_at, self.lacks_blocks, self.repeats) = (now, lacks_blocks, 0);
        let done = self.parts.partition_point(|part| part.pieces.end <= pieces);
        if done == 0 {
            return;
        }
        self.parts.drain(..done);
        let is_filled = self.is_filled && self.replicated() >= self.last_fill;
        self.state = match self.state {
            ReplicaSyncState::Completing(first) if self.replicated() >= first && !lacks_blocks => {
                ReplicaSyncState::Awaited
            }
            awaited @ (ReplicaSyncState::Completing(_) | ReplicaSyncState::Awaited) => awaited,
            _ if is_filled && may_await => ReplicaSyncState::Completing(self.last_batch + 1),
            ReplicaSyncState::Trailing => ReplicaSyncState::Trailing,
            _ if is_filled && !lacks_blocks => ReplicaSyncState::Trailing,
            _ => ReplicaSyncState::Filling,
        };
        self.group_unsent_batches(now);
    }

    /// Notes that the keeper cannot be reached.
    pub fn handle_silence(&mut self) {
        self.state = ReplicaSyncState::Silent;
    }

    /// Checks the timeouts: marks the keeper as silent, or schedules a retransmission. Call this periodically while the
    /// keeper [owes an answer](ReplicaSendWindow::is_busy).
    pub fn handle_way(&mut self, way: KeeperPathState, now: Instant) {
        self.is_unreachable = !way.is_reachable;
        let Some(oldest) = self.parts.front() else { return };
        if way.answers && !way.has_room && self.has_piece() {
            self.heard_at = now;
        }
        // Allow much time for a keeper in another site: no client waits for it, and a slow WAN link must not carry data
        // twice.
        let transfer = Duration::from_millis(oldest.bytes.len() as u64 / 4);
        let crossing =
            way.wan_link.map(|round_trip| 10 * REPLICA_RETRANSMIT_AFTER + 8 * round_trip + transfer);
        let transfer = way.link.map_or(Duration::ZERO, |_| transfer.min(REPLICA_TRANSFER_ALLOWANCE_MAX));
        let slack = way.stall
            + KEEPER_TIMEOUT_ROUND_TRIPS * way.round_trip
            + if self.state.is_awaited() { Duration::ZERO } else { transfer };
        let patience =
            KEEPER_SILENT_AFTER + if way.answers { crossing.unwrap_or(slack) } else { Duration::ZERO };
        if !way.is_reachable || now >= self.heard_at + patience {
            self.state = ReplicaSyncState::Silent;
        }
        let retry = crossing.unwrap_or(
            (REPLICA_RETRANSMIT_AFTER
                + way
                    .link
                    .map_or(2 * way.round_trip, |_| way.stall + KEEPER_TIMEOUT_ROUND_TRIPS * way.round_trip)
                + transfer)
                * (1 << self.repeats),
        );
        if std::mem::replace(&mut self.link, way.link) != way.link || !way.is_reachable {
            (self.sent, self.repeats) = (self.acknowledged, 0);
        } else if self.sent > self.acknowledged && now >= self.heard_at.max(self.sent_at) + retry {
            // Over relays, back off only once the keeper counts as silent: a path may lose the first retransmission,
            // too, and clients are waiting until then.
            let backs_off = way.link.is_some() || self.state == ReplicaSyncState::Silent;
            (self.sent, self.repeats) =
                (self.acknowledged, RETRANSMIT_DOUBLINGS_MAX.min(self.repeats + u32::from(backs_off)));
        }
    }

    /// Returns the next piece to send.
    pub fn poll_piece(&mut self, now: Instant) -> Option<ReplicaPiece<'_>> {
        let number = self.has_piece().then_some(self.sent)?;
        let part = self.parts.iter().find(|part| part.pieces.contains(&number))?;
        (self.sent, self.sent_at) = (number + 1, now);
        let from = (number - part.pieces.start) as usize * part.piece_len;
        let bytes = &part.bytes[from..part.bytes.len().min(from + part.piece_len)];
        Some(ReplicaPiece { number, bytes, is_last: number + 1 == part.pieces.end })
    }

    fn group_unsent_batches(&mut self, now: Instant) {
        let has_room = self.has_room();
        if let Some((first_batch, bytes)) = self.unsent.take_if(|_| has_room) {
            if self.parts.is_empty() {
                self.heard_at = now;
            }
            let piece_len = self.piece_len();
            let pieces = self.made..self.made + bytes.len().div_ceil(piece_len).max(1) as u64;
            self.made = pieces.end;
            self.parts.push_back(ReplicaBatchGroup { first_batch, pieces, piece_len, bytes });
            debug_assert!(self.parts.len() <= UNACKED_BATCH_GROUPS_MAX, "too many parts are unacknowledged");
        }
        assert!([self.acknowledged, self.sent, self.made].is_sorted(), "pieces are counted wrongly");
    }
}
