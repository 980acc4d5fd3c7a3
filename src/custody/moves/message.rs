//! The messages between nodes while a session moves.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use rumormq_gossip::{IncarnationId, Stamp};
use serde::{Deserialize, Serialize};

use crate::StreamRetentionPinId;

/// A message about one session, or about the streams between two nodes. The variant numbers 15 to 18, which would
/// follow, belong to the messages about replicas.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HandoverMessage {
    /// The sender has the session that the receiver has claimed, and keeps it for the receiver. This is sent before the
    /// claim is acknowledged.
    Holding {
        /// The client identifier.
        id: Box<str>,
        /// The number of this offer. All messages about the offer repeat it.
        offer: u64,
        /// The sender's own claim. If several nodes have the session, the one with the highest claim hands it over. The
        /// others only add messages that the client may not have.
        claim: Stamp,
    },
    /// A node that claims a session asks its former owner for it. It then waits for the former owner's offer or for
    /// [`HandoverMessage::Nothing`], whichever nodes have acknowledged the claim.
    Ask {
        /// The client identifier.
        id: Box<str>,
    },
    /// The sender does not have the session.
    Nothing {
        /// The client identifier.
        id: Box<str>,
    },
    /// A step of the handover that an offer has started.
    Session {
        /// The client identifier.
        id: Box<str>,
        /// The number of the offer.
        offer: u64,
        /// The step.
        step: SessionOfferMessage,
    },
    /// Asks for [`HandoverMessage::Fenced`] once all publishes that the receiver matched with earlier routes are in its
    /// streams.
    Fence {
        /// The number of the question.
        token: u64,
    },
    /// The answer to [`HandoverMessage::Fence`].
    Fenced {
        /// The number of the question.
        token: u64,
        /// The last forward in the stream to the asking node.
        sequence: u64,
    },
    /// The sender is about to leave, and asks the receiver to take this session. Its client is not connected.
    Adopt {
        /// The client identifier.
        id: Box<str>,
    },
    /// Never sent, like the other unused ones. They keep the numbers of the other messages.
    Unused1,
    /// Asks for [`HandoverMessage::FencedAfter`] once the receiver knows these routes of `owner`, and all publishes
    /// that it matched before are in its streams.
    FenceAfter {
        /// The number of the question.
        token: u64,
        /// The node that sessions have moved to.
        owner: IncarnationId,
        /// The sequence numbers of the changes with which `owner` added the sessions' routes. The highest counts.
        routes: Vec<u64>,
    },
    /// The answer to [`HandoverMessage::FenceAfter`].
    FencedAfter {
        /// The number of the question.
        token: u64,
        /// The last forward in the stream to the asking node.
        sequence: u64,
        /// How many publishes the sender had numbered when it knew the routes. Those of them that are for the asking
        /// node are all in the stream now.
        publishes: u64,
        /// An empty list. It is part of the format, and the receiver ignores its content.
        unused: Vec<u64>,
    },
    /// See [`HandoverMessage::Unused1`].
    Unused2,
    /// See [`HandoverMessage::Unused1`].
    Unused3,
    /// See [`HandoverMessage::Unused1`].
    Unused4,
    /// A former owner of sessions asks the current owner whether origins must still keep publishes for the sessions.
    AskNeeded {
        /// The pins in question, at most [`STREAM_PINS_PER_REQUEST_MAX`]. Each names a session, and an origin that keeps publishes for it.
        pins: Vec<StreamRetentionPinId>,
    },
    /// Tells a former owner of sessions that origins need no longer keep publishes for them.
    NotNeeded {
        /// The pins to release. Each names a session, and an origin that keeps publishes for it.
        pins: Vec<StreamRetentionPinId>,
    },
}

/// The most pins (pairs of a moved session and an origin that keeps publishes for it) in one `AskNeeded`.
pub const STREAM_PINS_PER_REQUEST_MAX: usize = 1000;

/// A message about one offer of a session.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SessionOfferMessage {
    /// The new owner asks for the session, or only for the messages that the client may not have.
    Take {
        /// Whether the new owner wants the whole session with its subscriptions.
        complete: bool,
    },
    /// Never sent, like [`SessionOfferMessage::Unused2`]. They keep the numbers of the other messages.
    Unused1,
    /// See [`SessionOfferMessage::Unused1`].
    Unused2,
    /// The new owner has the session. The holder can forget it.
    Installed,
    /// The holder does not have the session, or not for this node.
    Gone,
    /// The new owner cannot use the session at the moment.
    Declined,
    /// The holder sends a piece of the record, and later of the state.
    NumberedPiece {
        /// The number of the piece, starting with 0 for the record and for the state.
        number: u32,
        /// The bytes of the piece.
        #[serde(with = "serde_bytes")]
        bytes: Vec<u8>,
        /// Whether this is the last piece.
        last: bool,
    },
    /// The new owner's routes are known to every reachable node. The holder can take a snapshot of the session and send
    /// it.
    ShipAfter {
        /// The last forward in the new owner's own stream to the holder.
        sequence: u64,
        /// The sequence number of the change with which the new owner added the session's routes.
        routes: u64,
        /// The number of the new owner's first publish that may have been matched with the session's new routes.
        next_from: u64,
    },
}
