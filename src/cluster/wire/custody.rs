//! The messages between a node and its keeper. They travel in the frames of handovers, and their first byte tells them
//! from those.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::collections::BTreeMap;

use rumormq_gossip::{NodeName, ReplicaId, Stamp};
use serde::{Deserialize, Serialize};

use super::forward::Publication;
use super::held::Held;
use crate::backlog::UnseenLosses;
use crate::custody::{Accounted, CopyEvidence, CopyId, FoundState, Outdated, Read, Reply, StreamPosition};
use crate::message::PortableMessage;

const PIECE: u8 = 15;
const ACK: u8 = 16;
pub(crate) const CUSTODY: u8 = 18;

/// A message about the copy of a node's sessions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CopyMessage<'a> {
    /// A piece of the sender's sessions for its keeper.
    Piece(Piece<'a>),
    /// The answer to each piece: its series, how many pieces of the series have arrived, and whether the keeper has still
    /// to fetch a block of the copy.
    Ack(u64, u64, bool),
}

/// A piece of a batch of changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Piece<'a> {
    /// The number of the copy. It grows each time that the sender starts a new copy.
    pub series: u64,
    /// The number of the piece in the series, starting with 0.
    pub number: u64,
    /// The bytes of the piece.
    #[serde(with = "serde_bytes")]
    pub bytes: &'a [u8],
    /// Whether this is the last piece of its batch.
    pub is_last: bool,
}

/// A message about who holds what of a node's state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CustodyMessage {
    /// The keeper takes no further piece of the copy with this number.
    Refused(u64),
    /// A keeper has all of the sender's copy with this number. It is the receipt for the copies with lower numbers.
    Complete(u64),
    /// The sender has a copy of an earlier start of the receiver, and asks for [`CustodyQuestion::Returned`].
    AskReturned,
    /// A question with its number.
    Ask(u64, CustodyQuestion),
    /// The answer to the question with this number.
    Held(u64, Held),
    /// The sender needs the routes and claims of its earlier starts no longer.
    Settled,
    /// The sender has taken something from its copy of the receiver, or of an earlier start of it.
    Taken(TakenNotice),
    /// Confirms the notice about this copy, with the numbers of its wills and whether it was the last one.
    TakenAck(CopyId, Vec<u64>, bool),
    /// The sender has published a will of this client after the client had connected to the receiver with this claim.
    WillPublished(Box<str>, Stamp),
    /// A message about inherited streams.
    Heir(HeirMessage),
    /// Asks for the block with this name.
    WantBlock(u64),
    /// The answer. It has no bytes if the sender does not have the block.
    Block(u64, #[serde(with = "serde_bytes")] Option<Vec<u8>>),
    /// A message about a read.
    Reading(ReadMessage),
    /// Asks for [`CustodyMessage::Routes`].
    AskRoutes,
    /// The sender's last change in the set of routes, if it has all the sessions of its earlier starts.
    Routes(Option<u64>),
    /// Never sent. It keeps the numbers of the following variants.
    Reserved,
    /// These clients had sessions with these claims on a start that is lost. The receiver owns their present sessions.
    LostClaims(Vec<(String, Stamp)>),
    /// Comes before an answer about this node, if the sender knows of a copy of it.
    Evidence(NodeName, CopyEvidence),
    /// No disk and no copy has the sessions of this node. The receiver announces what it has kept for them.
    SessionsLost(NodeName),
    /// The sender is about to settle, with this state on its disk. The receiver announces the lost sessions of its earlier starts.
    Accounted(Accounted, FoundState),
    /// Comes before an answer that names members whose routes are not known, with their last starts.
    LastStarts(Vec<ReplicaId>),
    /// The sender has this block, and is forwarding its messages to the receiver first. Protocol 7 does not have this.
    BlockLater(u64),
    /// The keeper can hold only these bytes of the receiver's records. Protocol 7 does not have this.
    RoomForRecords(u64),
    /// Takes the place of `Evidence` after protocol 7. It comes for each start of the node that the sender knows.
    StartEnded(ReplicaId, crate::custody::StartEvidence),
}

/// The reason why a node asks all others what they hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CustodyQuestion {
    /// The sender has started. Copies of its earlier starts are dropped as far as its disk has them, and taken over
    /// otherwise.
    Returned(FoundState),
    /// The sender stops.
    Stops,
    /// This node will not come back. Its copies are taken over now.
    TakeOver(NodeName),
    /// This node is no member any more.
    Forget(NodeName),
    /// The sender is about to delete these blocks.
    Blocks(Vec<u64>),
    /// The sender keeps streams to this node, which has left.
    Needs(NodeName),
    /// The sender has to know all heirs of an origin that has ended.
    Heirs,
    /// The sender leaves, and the receiver shows these losses in its place. Only protocol 7 sends this.
    Losses(UnseenLosses),
    /// The sender has stood still, and has to know all claims on sessions.
    Claims,
}

/// The body of [`CustodyMessage::Taken`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TakenNotice {
    /// The sender's number for the copy.
    pub copy: CopyId,
    /// The incarnation whose copy it is.
    pub of: ReplicaId,
    /// Wills that the sender has published.
    pub wills: Vec<PublishedWill>,
    /// If the whole copy is taken over: the number of the last delayed message in it, and how much it outdates of
    /// the receiver's disk.
    pub whole: Option<(u64, Outdated)>,
    /// How far the copy's sessions were in the streams of other nodes.
    pub positions: BTreeMap<ReplicaId, StreamPosition>,
    /// The places of the messages for shared subscriptions that the sender delivers now, in order.
    pub shares: Vec<std::ops::RangeInclusive<u64>>,
}

impl CustodyMessage {
    /// Reads the body of a frame. Returns `None` if it is not a valid message about custody.
    pub fn read(body: &[u8]) -> Option<CustodyMessage> {
        postcard::from_bytes(body.strip_prefix(&[CUSTODY])?).ok()
    }
}

impl<'a> CopyMessage<'a> {
    /// Reads the body of a frame. Returns `None` if it is not a valid message about a copy.
    pub fn read(body: &'a [u8]) -> Option<CopyMessage<'a>> {
        match body.split_first()? {
            (&PIECE, rest) => postcard::from_bytes(rest).map(Self::Piece).ok(),
            (&ACK, rest) => postcard::take_from_bytes(rest)
                .map(|((series, pieces), rest)| Self::Ack(series, pieces, rest == [1]))
                .ok(),
            _ => None,
        }
    }
}

impl Serialize for CopyMessage<'_> {
    fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Piece(piece) => (PIECE, piece).serialize(to),
            Self::Ack(series, pieces, false) => (ACK, series, pieces).serialize(to),
            Self::Ack(series, pieces, true) => (ACK, series, pieces, true).serialize(to),
        }
    }
}

/// A message between an heir and another node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HeirMessage {
    /// The next forwards of an origin's stream to the receiver. No earlier ones will come.
    Forwards(ReplicaId, Vec<HeirForward>),
    /// The receiver has accepted, and has released, the forwards of this origin up to these.
    Ack(ReplicaId, u64, u64),
}

/// A forward with its position in its stream.
pub type HeirForward = (u64, Publication, PortableMessage);

/// A message between the owner of sessions and a node that has an origin's streams. The number names the read.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadMessage {
    /// Asks for the next entries.
    Read(u64, Read),
    /// The answer. A last one also has the origins of its site that the sender reaches.
    Reply(u64, Reply<PortableMessage>, Vec<u64>),
    /// Asks whether the receiver still works on a read.
    Probe(u64),
    /// Says that it does not.
    Lost(u64),
}

/// A will that a keeper has published: its number in the copy, its client, and the claim of its connection.
pub type PublishedWill = (u64, Box<str>, Stamp);

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::wire::handover::HandoverMessage;

    #[test]
    fn pieces_and_their_answers_keep_their_bytes() {
        let piece = Piece { series: 1, number: 2, bytes: &[3], is_last: true };
        for (message, written) in [
            (CopyMessage::Piece(piece), &[15, 1, 2, 1, 3, 1][..]),
            (CopyMessage::Ack(1, 2, false), &[16, 1, 2]),
        ] {
            assert_eq!(postcard::to_stdvec(&message).unwrap(), written);
            assert_eq!(CopyMessage::read(written), Some(message));
            assert_eq!(CopyMessage::read(&written[..written.len() - 1]), None);
            let padded = [written, &[0; 16]].concat();
            assert!(postcard::from_bytes::<HandoverMessage>(&padded).is_err(), "a handover has its number");
        }
    }
}
