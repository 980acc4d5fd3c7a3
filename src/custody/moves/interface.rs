//! The outputs of [`Moves`](super::Moves), and the facts that its driver reports.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::{IncarnationId, Stamp};

use super::{HandoverMessage, SessionSearchGoal, SessionSearchTimes, SessionSearchView};
use crate::StreamRetentionPinId;
use crate::event::SessionChange;

/// The maximum size of a moving session in bytes. A larger one exceeds the limits of this cluster's nodes.
pub const MOVING_SESSION_BYTES_MAX: usize = 256 << 20;

/// A client identifier.
pub type ClientId = Arc<str>;

/// The number of a request to the driver.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RequestId(pub(super) u64);

/// A thing for the driver to do.
#[derive(Debug)]
pub enum MoveOutput {
    /// Reports the state of the cluster with [`Moves::handle_cluster`](super::Moves::handle_cluster).
    Survey,
    /// Sends a message. It may be lost.
    Send(IncarnationId, HandoverMessage),
    /// Changes a session here.
    Notice(ClientId, SessionNotice),
    /// Reads or changes a session here, and reports the outcome at once.
    Call(RequestId, ClientId, SessionCall),
    /// Waits, and then reports the outcome. Other output goes on meanwhile.
    Wait(RequestId, MoveWait),
    /// Ends a wait whose outcome is not needed any more.
    Cancel(RequestId),
    /// Lets the connection with this number go on: the fetch of its session is over.
    Wake(u64),
    /// Tells the caller that the fence with this number has ended.
    Fenced(u64, Vec<FencedOrigin>),
}

/// A change of a session that has no outcome.
#[derive(Debug)]
pub enum SessionNotice {
    /// Continues the session from a replica here, if the replica's node is dead.
    Revive,
    /// Claims the session again. The stamps are its present claim here, and that of its client's last connection.
    Reclaim(Stamp, Stamp),
    /// Ends the session here, because it has continued elsewhere and has ended with this claim.
    Discard(Stamp),
    /// Keeps the released session, because this owner has not got it.
    Keep(IncarnationId),
    /// Forgets the released session, because this owner has stored it. The pins stay until the owner has read them.
    Forget(IncarnationId, Vec<StreamRetentionPinId>),
    /// Releases the pins of snapshots that no owner will confirm.
    Unpin(Vec<StreamRetentionPinId>),
    /// Ends the admitted session, because its snapshot will not come.
    Abandon,
    /// Takes this claim back, unless the session is here with it.
    Withdraw(Stamp),
    /// Fetches the session from this holder, because the client knows only that one.
    Adopt(IncarnationId),
    /// Counts a failed transfer from this holder.
    Failed(IncarnationId),
    /// Emits an event.
    Report(SessionChange),
}

/// A question about a session or a change of it. Each names its [`MoveOutcome`], apart from `Failed`.
#[derive(Debug)]
pub enum SessionCall {
    /// Reads the newest claim, for `Owner`.
    ReadOwner,
    /// Reads all that decides whether the session departs, for `Claims`.
    ReadClaims,
    /// Reads the claim with which the session is here, for `Held`.
    ReadHeld,
    /// Reads whether an older session can be merged into the one here, for `Awareness`.
    ReadAwareness,
    /// Reads the state of these holders and their stand-ins, for `View`. Unless the goal is to discard the session, it is
    /// first [revived](SessionNotice::Revive). The number is the claim's sequence number.
    Search(SessionSearchGoal, Vec<IncarnationId>, u64),
    /// Offers this node the session from the replica of a dead node. `Done` says that there is no session to offer.
    AnswerAsk(IncarnationId),
    /// Gives the session up for this claim, which ends its connection. `Held` says whether one is left to hand over.
    Release(Stamp, ClaimPurpose),
    /// Encodes the subscriptions of the released session, for `Encoded`.
    EncodeRecord,
    /// Encodes the released session, and pins the streams of which it may lack messages, for `Encoded`.
    EncodeSnapshot {
        /// The node that gets the snapshot.
        owner: IncarnationId,
        /// The part of the session that the owner wants.
        portion: SessionPortion,
        /// The origins whose publishes have arrived.
        passed: Vec<FencedOrigin>,
        /// The number of this node's first publish that need not be in the session.
        own_publishes: u64,
    },
    /// Subscribes the session as this record says, and holds its messages, for `Admitted`.
    Admit(Vec<u8>),
    /// Continues the admitted session from its snapshot, for `Done`.
    Install {
        /// The node that has sent the snapshot.
        holder: IncarnationId,
        /// The snapshot.
        snapshot: Vec<u8>,
        /// This node's claim.
        claim: Stamp,
        /// The origins whose publishes have arrived. Without a fence, all origins may still send messages of the snapshot.
        passed: Option<Vec<FencedOrigin>>,
        /// When the offer was taken.
        began: Instant,
    },
    /// Merges this holder's snapshot into the session here, for `Merged`.
    Merge(IncarnationId, Vec<u8>),
}

/// A condition to wait for. Its outcome is `Done`, unless it names another.
#[derive(Debug)]
pub enum MoveWait {
    /// A node that has just started, or has met a new member, knows enough to hand the session over.
    Readiness(ClientId),
    /// The packets that the client has sent here are handled, above all a DISCONNECT.
    ClientInput(ClientId),
    /// No publish of the released session's client waits for other nodes any more.
    ClientPublishes(ClientId),
    /// The reachable nodes have all that this node has published by now.
    OwnPublishes,
    /// The reachable nodes have this node's routes up to this sequence number.
    OwnRoutes(u64),
    /// The reachable nodes have this node's claims up to this sequence number.
    OwnClaims(u64),
    /// All sessions are stored as they are now.
    Stored,
    /// The publishes that are being routed now are delivered or in their streams.
    Routing,
    /// This origin's stream has arrived up to this position.
    Stream(IncarnationId, u64),
    /// This node has the `routes` of an owner, if any are named, and all publishes before that are in their streams.
    /// The outcome is `Marked`, or `Failed` if the routes do not come.
    Mark {
        /// The node whose stream is marked.
        to: IncarnationId,
        /// An owner, and a sequence number in its routes.
        routes: Option<(IncarnationId, u64)>,
    },
    /// The bytes are sent in pieces. The outcome is `Failed` if the path is lost.
    Transmit {
        /// The receiver.
        to: IncarnationId,
        /// The client of the session.
        client: ClientId,
        /// The number of the offer.
        offer: u64,
        /// A record or a snapshot.
        bytes: Vec<u8>,
    },
}

/// The outcome of a [`SessionCall`] or a [`MoveWait`].
#[derive(Debug)]
pub enum MoveOutcome {
    /// The request is carried out.
    Done,
    /// The request cannot be carried out.
    Failed,
    /// The request's time is over. The machine finds that out itself.
    Late,
    /// A fence has ended. The machine finds that out itself.
    Fenced(Vec<FencedOrigin>),
    /// The newest claim, if it is another node's.
    Owner(Option<PeerClaim>),
    /// The claims on a session that is here.
    Claims(SessionClaims),
    /// The claim with which the session is here.
    Held(Option<Stamp>),
    /// Whether the client knows of the session here. `None` if this node has none, or does not own it.
    Awareness(Option<ClientSessionAwareness>),
    /// The state of the cluster for a search.
    View(SessionSearchView),
    /// A record or a snapshot, and the pins that go with it.
    Encoded(Vec<u8>, Vec<StreamRetentionPinId>),
    /// The session is subscribed.
    Admitted {
        /// The sequence number of its last route.
        routes: u64,
        /// The number of this node's first publish that may have matched these routes.
        next_from: u64,
        /// Whether the session is empty, and its client may never have learned of it.
        is_unknown: bool,
    },
    /// A part of the snapshot is merged.
    Merged(MergedSessionPart),
    /// The present end of a stream.
    Marked(StreamMark),
}

/// The other nodes, as far as moves depend on them.
#[derive(Clone, Debug, Default)]
pub struct ClusterView {
    /// The nodes to which a link or path leads, and that are not dead.
    pub peers: BTreeMap<IncarnationId, PeerView>,
    /// The time that a whole move should take.
    pub timeout: Duration,
    /// Whether this node is starting. Other sites may not know it yet.
    pub is_starting: bool,
    /// Whether any member recovers its earlier start, and so may have sessions that no claim tells of.
    pub is_any_recovering: bool,
    /// When a verdict may change without any event.
    pub valid_until: Option<Instant>,
}

/// A node to which a link or path leads.
#[derive(Clone, Copy, Debug, Default)]
pub struct PeerView {
    /// Identifies the link or path. A change may have lost messages.
    pub way: Option<(u64, u64)>,
    /// Whether the node has answered lately.
    pub answers: bool,
    /// Whether the node counts as a live member.
    pub is_reachable: bool,
    /// Whether the node is in another site.
    pub is_far: bool,
    /// Whether publishers wait for the node.
    pub is_awaited: bool,
    /// The time for a question and its answer.
    pub round_trip: Duration,
    /// The time that a move from or to the node should take.
    pub timeout: Duration,
    /// The time for which a working path may hold a message back.
    pub stall: Duration,
}

/// Another node's claim on a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PeerClaim {
    /// The node that has made the claim.
    pub owner: IncarnationId,
    /// The stamp of the claim.
    pub stamp: Stamp,
}

/// The claims on a session that is here.
#[derive(Clone, Debug, Default)]
pub struct SessionClaims {
    /// The newest claim, if it is another node's.
    pub owner: Option<PeerClaim>,
    /// Whether that claim ends the session here.
    pub discards: bool,
    /// Whether that claim was made without a CONNECT.
    pub adopts: bool,
    /// The claim of the client's last CONNECT, as far as that claim tells.
    pub connected_there: Stamp,
    /// The claim with which the session is here. `u64::MAX` stands for one that is being written.
    pub own: Option<Stamp>,
    /// The claim with which the client has last connected to the session here.
    pub connected: Stamp,
    /// Whether the client is still connected to this node.
    pub is_connected: bool,
    /// The claim that has ended the session, if no node owns it.
    pub end: Option<Stamp>,
    /// Whether no node has a valid claim on the session, although the session needs one.
    pub lacks_claim: bool,
}

/// The claim that this node has written for a fetch.
#[derive(Clone, Debug)]
pub struct FetchClaim {
    /// The stamp of the claim.
    pub stamp: Stamp,
    /// Its sequence number among this node's claims.
    pub sequence: u64,
    /// The former owner, if that is another node.
    pub former: Option<IncarnationId>,
    /// The reason for the search.
    pub goal: SessionSearchGoal,
    /// The times of the search.
    pub times: SessionSearchTimes,
}

/// The result of a fetch, for the connection that opens the session.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FetchResult {
    /// The claim that was written for the fetch.
    pub claim: Stamp,
    /// Whether another node had the session and has not handed it over.
    pub expects_stale_session: bool,
    /// Whether the client wants a new session, and the former owner has ended the old one.
    pub has_ended: bool,
}

/// A node's offer of a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionOffer {
    /// The node that has the session.
    pub node: IncarnationId,
    /// The number of the offer on that node.
    pub number: u64,
    /// The claim with which that node has the session.
    pub claim: Stamp,
}

/// The origins that a fence asks.
#[derive(Clone, Debug)]
pub enum FenceScope {
    /// The reachable nodes for which publishers wait. A moving session reads its messages from other sites later.
    Site,
    /// All reachable nodes.
    Cluster,
    /// One node.
    Origin(IncarnationId),
}

/// The end of an origin's stream to one node, at some moment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct StreamMark {
    /// The number of the last publish in the stream.
    pub sequence: u64,
    /// How many publishes the origin had numbered. Those of them that are for that node are all in the stream.
    pub publishes: u64,
}

/// An origin whose publishes have arrived, with the number of its first publish that need not have come here.
pub type FencedOrigin = (IncarnationId, u64);

/// The reason why another node claims a session.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClaimPurpose {
    /// The client has connected to the claiming node, to resume its session.
    Resume,
    /// The client has not reconnected. The claiming node keeps the session until it does.
    Keep,
    /// The client has started a new session, or its session has ended.
    Discard,
}

/// The part of a session that another node gets.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SessionPortion {
    /// The complete session.
    Whole,
    /// The part that a newer session lacks: subscriptions, and messages that the client may not have.
    StaleSession,
}

/// The part of a stale session that was merged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MergedSessionPart {
    /// The subscriptions and the messages were merged.
    All,
    /// Only the subscriptions were merged. Their messages go to the older session until all nodes know the new routes.
    Subscriptions {
        /// The sequence number of the last new route in the set of routes.
        routed_by: u64,
    },
}

/// Whether a client knows of its session on this node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientSessionAwareness {
    /// The client knows of the session, because it has used it or has been connected for some time.
    Known,
    /// The client is connected, but may not have received its CONNACK yet.
    Recent,
    /// The client's connection may have ended before CONNACK arrived. The client may know only an older session on
    /// another node.
    Unknown,
}
