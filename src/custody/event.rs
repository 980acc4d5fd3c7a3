//! The [events](rumormq_machine::event) of sessions and retained messages, and a node's decisions about other nodes.
//! [`MessageEvent`](rumormq_storage::backlog::MessageEvent) has those of messages.

#![allow(missing_docs, reason = "each variant describes its fields")]

use std::time::Duration;

use rumormq_gossip::{IncarnationId, MemberState, Stamp};
use rumormq_machine::event::{self, Event, TARGET};
use rumormq_storage::backlog::CountedPublishIds;

use crate::saver::ReplicaSyncState;

/// A change of the session that a client has on this node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SessionEvent {
    pub client: Box<str>,
    pub change: SessionChange,
}

/// The kind of a change of a session.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SessionChange {
    /// A connection is accepted, with this Session Present.
    Opened { is_present: bool },
    /// A connection has ended. The reason is a label of the metric `disconnects_total`.
    Closed { reason: &'static str },
    /// The connection is being closed, because another node has published its will.
    ClosingForWill,
    /// This node publishes the will of the connection that has had this claim.
    WillPublished { connected: Stamp },
    /// The session is not on this node any more. If it has moved, `Departed` comes first.
    Ended,
    /// This node asks no other one for the session, because it reaches none.
    NotSought,
    /// This node has stopped asking for the session, whose last known owner was `former`.
    Sought { former: Option<IncarnationId>, is_found: bool },
    /// The session has come from its former owner.
    Arrived { from: IncarnationId },
    /// The session was offered, but has not come.
    NotArrived { from: IncarnationId, why: &'static str },
    /// The session is read from this node's disk.
    Restored,
    /// The session continues from the replica of the node `of`.
    Revived { of: IncarnationId },
    /// The session is read from a backup.
    Imported,
    /// Another copy of the session is taken, to be merged into the one here.
    Merging { from: IncarnationId },
    /// Another node has claimed the session.
    Claimed { by: IncarnationId },
    /// This node has claimed its own session again.
    Reclaimed,
    /// The session was offered to its new owner, and is still here.
    Kept { for_owner: IncarnationId },
    /// The new owner has stored the session.
    Departed { to: IncarnationId },
}

/// A decision of this node that concerns many sessions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeEvent {
    /// A member has a new state, or with `None` is forgotten.
    Verdict { member: IncarnationId, state: Option<MemberState> },
    /// This node's replica has a new keeper or state. Unless that is awaited, clients learn of changes that the keeper lacks.
    Replica(Option<(IncarnationId, ReplicaSyncState)>),
    /// This node has taken over all sessions in the replica of the node `of`.
    TookOver { of: IncarnationId },
    /// Messages go to other members of their groups, because `holder` is gone or has not got them.
    SharedAgain { holder: IncarnationId, publishes: CountedPublishIds },
    /// The oldest records of a history are deleted for lack of room. Records that are younger than `kept` stay.
    RecordsEvicted { history: String, kept: Duration },
    /// A reader of a history goes on without the records of this node, which is unreachable or late.
    ReadWithout { node: String },
    /// A retained message that only a forward has brought is taken back, because the replicated table has not got it.
    RetainedWithdrawn { topic: String },
}

/// A retained message, or its removal, that new subscribers of this node get from now on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RetainedEvent {
    pub topic: Box<str>,
    pub stamp: Stamp,
    /// Whether the message was published on this node.
    pub is_own: bool,
}

impl SessionEvent {
    /// Emits the change of a client's session.
    #[inline]
    pub fn emit(client: &str, change: impl FnOnce() -> SessionChange) {
        event::emit(|| SessionEvent { client: client.into(), change: change() });
    }
}

impl Event for SessionEvent {
    fn log(&self) {
        tracing::debug!(target: TARGET, client = &*self.client, change = ?self.change, "a session changes");
    }
}

impl Event for NodeEvent {
    fn log(&self) {
        tracing::debug!(target: TARGET, decision = ?self, "the node decides");
    }
}

impl Event for RetainedEvent {
    fn log(&self) {
        tracing::trace!(target: TARGET, topic = &*self.topic, stamp = self.stamp.0, "a retained message changes");
    }
}
