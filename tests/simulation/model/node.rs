//! The state of one node of the model: its machine, its copy of the session, and what it knows of the others.

use std::time::Instant;

use rumormq_custody::{MoveWait, Moves, PeerClaim, RequestId, Verdict};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName, Stamp};

pub const NODES: usize = 3;
pub const CLIENT: &str = "c";

/// A copy of the session.
#[derive(Clone, Debug, Default)]
pub struct Session {
    pub claim: u64,
    /// One bit for each message.
    pub messages: u64,
    pub behind: Vec<Pin>,
}

/// A position in the stream from `origin` to `former`, after which a session has still to read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pin {
    pub former: usize,
    pub origin: usize,
    pub claim: u64,
    pub position: usize,
}

/// The replicated data that one node writes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Lane {
    pub start: u64,
    /// Counts the changes.
    pub sequence: u64,
    /// The stamp of the node's claim, and whether the claim is not taken back.
    pub claim: Option<(u64, bool)>,
    pub has_route: bool,
}

pub struct Node {
    pub number: usize,
    pub moves: Moves,
    pub waits: Vec<(RequestId, MoveWait)>,
    /// The lanes of all nodes as this one knows them, and how far each node has acknowledged its own.
    pub lanes: [Lane; NODES],
    pub acknowledged: [u64; NODES],
    pub verdicts: [Verdict; NODES],
    pub session: Option<Session>,
    /// The messages that an admitted session holds.
    pub admitted: Option<u64>,
    /// The claim with which the session was released. A connection gives it another.
    pub released: Option<u64>,
    /// How far the stream of each origin has arrived.
    pub received: [usize; NODES],
    pub disk: (Option<Session>, [usize; NODES]),
    /// The pins, which are on disk at once.
    pub pins: Vec<Pin>,
    /// The connection that waits for the session.
    pub waiter: Option<u64>,
    /// The nodes that were dead at some time of the fetch. `None` if no claim has told of a session.
    pub excused: Option<[bool; NODES]>,
    pub is_starved: bool,
}

impl Session {
    pub fn merge(&mut self, other: Session) {
        self.messages |= other.messages;
        self.behind.extend(other.behind);
    }
}

impl Node {
    pub fn new(
        number: usize,
        lanes: [Lane; NODES],
        disk: (Option<Session>, [usize; NODES]),
        now: Instant,
    ) -> Node {
        Node {
            number,
            moves: Moves::new(now),
            waits: Vec::new(),
            lanes,
            acknowledged: [0; NODES],
            verdicts: [Verdict::Alive; NODES],
            session: disk.0.clone(),
            admitted: None,
            released: None,
            received: disk.1,
            disk,
            pins: Vec::new(),
            waiter: None,
            excused: None,
            is_starved: false,
        }
    }

    /// Returns the newest claim with its node, and whether it is not taken back.
    pub fn latest(&self) -> Option<(u64, usize, bool)> {
        (0..NODES)
            .filter_map(|node| self.lanes[node].claim.map(|(stamp, is_valid)| (stamp, node, is_valid)))
            .max()
    }

    pub fn owner(&self) -> Option<usize> {
        self.latest().filter(|it| it.2).map(|it| it.1)
    }

    pub fn owner_elsewhere(&self) -> Option<PeerClaim> {
        let (stamp, node, _) =
            self.latest().filter(|(_, node, is_valid)| *is_valid && *node != self.number)?;
        Some(PeerClaim { owner: start(node, self.lanes[node].start), stamp: Stamp(stamp) })
    }

    pub fn held(&self) -> Option<Stamp> {
        self.session.as_ref().map(|it| Stamp(it.claim))
    }

    pub fn save(&mut self) {
        self.disk = (self.session.clone(), self.received);
    }

    pub fn deliver(&mut self, message: u64) {
        self.session
            .iter_mut()
            .map(|it| &mut it.messages)
            .chain(&mut self.admitted)
            .for_each(|it| *it |= message);
    }
}

pub fn start(node: usize, incarnation: u64) -> IncarnationId {
    thread_local! {
        static NAMES: [NodeName; NODES] = ["0@h", "1@h", "2@h"].map(|it| NodeName::parse(it).expect("a name"));
    }
    IncarnationId { name: NAMES.with(|it| it[node].clone()), incarnation: Incarnation(incarnation) }
}

pub fn number_of(start: &IncarnationId) -> usize {
    usize::from(start.name.as_str().as_bytes()[0] - b'0')
}
