//! The messages between a node and its keeper. They travel in the frames of handovers, and their first byte tells them
//! from those.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::collections::BTreeMap;

use rumormq_custody::{
    CatchUpRequest, RecoveredIncarnations, ReplicaNumber, SessionStreamPosition, StateOnDisk,
    StreamReadReply, SupersededDiskData,
};
use rumormq_gossip::{IncarnationId, NodeName, Stamp};
use rumormq_mqtt::message::PortableMessage;
use serde::{Deserialize, Serialize};

use super::forward::PublishNumberAndStamp;
use super::held::WireCustodyAnswer;

const REPLICA_PIECE_TAG: u8 = 15;
const REPLICA_ACK_TAG: u8 = 16;
/// The first byte of a [`CustodyMessage`] in a frame.
pub const CUSTODY_MESSAGE_TAG: u8 = 18;

/// A message that carries a node's replica to its keeper, or acknowledges a piece of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplicaMessage<'a> {
    /// A piece of the sender's sessions for its keeper.
    Piece(ReplicaBatchPiece<'a>),
    /// The keeper's answer to each piece: the replica's number, how many of its pieces have arrived, and whether the
    /// keeper has still to fetch a block of message bodies.
    Ack(u64, u64, bool),
}

/// A piece of a batch of changes that a node sends to its keeper.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaBatchPiece<'a> {
    /// The number of the replica. It grows each time that the sender begins a new replica.
    pub series: u64,
    /// The number of the piece in the series, starting with 0.
    pub number: u64,
    /// The bytes of the piece.
    #[serde(with = "serde_bytes")]
    pub bytes: &'a [u8],
    /// Whether this is the last piece of its batch.
    pub is_last: bool,
}

/// A message about which nodes hold a node's sessions and waiting messages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CustodyMessage {
    /// The keeper takes no further piece of the replica with this number.
    Refused(u64),
    /// A keeper has all of the sender's replica with this number, so replicas with lower numbers may be deleted.
    Complete(u64),
    /// The sender has a replica of an earlier incarnation of the receiver, and asks for [`CustodyQuestion::Returned`].
    AskReturned,
    /// A question with its number.
    Ask(u64, CustodyQuestion),
    /// The answer to the question with this number.
    Held(u64, WireCustodyAnswer),
    /// The sender no longer needs the routes and claims of its earlier incarnations.
    Settled,
    /// The sender, a keeper, has published wills from a replica of the receiver, or has taken the replica over. The
    /// replica may be that of an earlier incarnation.
    Taken(ReplicaTakeoverNotice),
    /// Confirms `Taken` for this replica, with the numbers of the wills in the notice and whether it was the last
    /// notice.
    TakenAck(ReplicaNumber, Vec<u64>, bool),
    /// The sender has published a will of this client after the client had connected to the receiver with this claim.
    WillPublished(Box<str>, Stamp),
    /// A message about publishes that a node delivers in place of their origin.
    Heir(HeirMessage),
    /// Asks for the block of message bodies with this name.
    WantBlock(u64),
    /// The answer to `WantBlock`. It has no bytes if the sender does not have the block.
    Block(u64, #[serde(with = "serde_bytes")] Option<Vec<u8>>),
    /// A message by which a moved session's owner fetches the publishes that the session has missed.
    Reading(CatchUpMessage),
    /// Asks for [`CustodyMessage::Routes`].
    AskRoutes,
    /// The sequence number of the sender's last route change. `None` until it has all sessions of its earlier
    /// incarnations.
    Routes(Option<u64>),
    /// Never sent. It keeps the numbers of the following variants.
    Reserved,
    /// See [`CustodyMessage::Reserved`].
    Reserved1,
    /// See [`CustodyMessage::Reserved`].
    Reserved2,
    /// No disk and no replica has the named node's sessions. The receiver reports the messages it kept for them as
    /// lost.
    SessionsLost(NodeName),
    /// The sender is about to finish its recovery after a restart, with this state on its disk. The receiver reports
    /// the lost sessions of the sender's earlier incarnations.
    Accounted(RecoveredIncarnations, StateOnDisk),
    /// The last incarnations of members whose routes are not known. It is sent before an answer that names these
    /// members.
    LastStarts(Vec<IncarnationId>),
    /// Defers `WantBlock`: the sender has the block, but first forwards its messages to the receiver.
    BlockLater(u64),
    /// The keeper has room for only this many bytes of records in the receiver's replica.
    RoomForRecords(u64),
    /// How an incarnation has ended, and which replica it had. It is sent for each known incarnation of the node in
    /// question.
    StartEnded(IncarnationId, rumormq_custody::IncarnationEvidence),
    /// These clients had sessions with these claims on the named node, which is lost. The receiver owns their current
    /// sessions.
    LostClaimsOf(NodeName, Vec<(String, Stamp)>),
}

/// The reason why a node asks all others what they hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CustodyQuestion {
    /// The sender has restarted with this state on its disk. Keepers drop the replicas of its earlier incarnations as
    /// far as the disk covers them, and take them over otherwise.
    Returned(StateOnDisk),
    /// The sender stops.
    Stops,
    /// The named node will not come back. Its keepers take over its replicas now.
    TakeOver(NodeName),
    /// The named node is no member any more.
    Forget(NodeName),
    /// The sender is about to delete these blocks of message bodies, and asks which are still needed.
    Blocks(Vec<u64>),
    /// The sender keeps messages for the named node, which has left, and asks whether any session still needs them.
    Needs(NodeName),
    /// The sender asks for which ended origins the receiver holds undelivered messages.
    Heirs,
    /// Never sent. It keeps the number of the following variant.
    Reserved,
    /// The sender's process was suspended, and has to catch up on all claims on sessions.
    Claims,
    /// The named node will not come back. The sender asks which sessions that node has claimed but not received.
    Unmoved(NodeName),
}

/// A keeper's notice of what it has taken over from a node's replica; the body of [`CustodyMessage::Taken`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaTakeoverNotice {
    /// The keeper's number for the replica.
    pub replica: ReplicaNumber,
    /// The incarnation whose state the replica has.
    pub of: IncarnationId,
    /// Wills that the sender has published.
    pub wills: Vec<PublishedWill>,
    /// If the whole replica is taken over: the number of its last delayed message, and how much of the receiver's disk
    /// is outdated by the takeover.
    pub whole: Option<(u64, SupersededDiskData)>,
    /// How far the replica's sessions had received the stream of each origin.
    pub positions: BTreeMap<IncarnationId, SessionStreamPosition>,
    /// The numbers of the replica's messages for shared subscriptions that the keeper delivers now, as ordered ranges.
    pub shares: Vec<std::ops::RangeInclusive<u64>>,
}

impl CustodyMessage {
    /// Reads the body of a frame. Returns `None` if it is not a valid message about custody.
    pub fn read(body: &[u8]) -> Option<CustodyMessage> {
        postcard::from_bytes(body.strip_prefix(&[CUSTODY_MESSAGE_TAG])?).ok()
    }
}

impl<'a> ReplicaMessage<'a> {
    /// Reads the body of a frame. Returns `None` if it is not a valid message about a replica.
    pub fn read(body: &'a [u8]) -> Option<ReplicaMessage<'a>> {
        match body.split_first()? {
            (&REPLICA_PIECE_TAG, rest) => postcard::from_bytes(rest).map(Self::Piece).ok(),
            (&REPLICA_ACK_TAG, rest) => postcard::take_from_bytes(rest)
                .map(|((series, pieces), rest)| Self::Ack(series, pieces, rest == [1]))
                .ok(),
            _ => None,
        }
    }
}

impl Serialize for ReplicaMessage<'_> {
    fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Piece(piece) => (REPLICA_PIECE_TAG, piece).serialize(to),
            Self::Ack(series, pieces, false) => (REPLICA_ACK_TAG, series, pieces).serialize(to),
            Self::Ack(series, pieces, true) => (REPLICA_ACK_TAG, series, pieces, true).serialize(to),
        }
    }
}

/// A message between an heir, which sends an origin's undelivered publishes in its place, and their destination.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum HeirMessage {
    /// The next forwards of an origin's stream to the receiver. No earlier ones will come.
    Forwards(IncarnationId, Vec<HeirForward>),
    /// The destination has accepted this origin's stream up to the first position, and no longer needs it up to the
    /// second.
    Ack(IncarnationId, u64, u64),
}

/// A forward with its position in its stream.
pub type HeirForward = (u64, PublishNumberAndStamp, PortableMessage);

/// A message by which the owner of moved sessions fetches their missed publishes from a node that has an origin's
/// streams. The first number identifies the request.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum CatchUpMessage {
    /// Asks for the next publishes that the sessions have missed.
    Read(u64, CatchUpRequest),
    /// The answer to `Read`. The final answer also lists the origins of its site that the sender reaches.
    Reply(u64, StreamReadReply<PortableMessage>, Vec<u64>),
    /// Asks whether the receiver still works on the `Read` with this number.
    Probe(u64),
    /// The answer to `Probe` if the sender is not working on that `Read`.
    Lost(u64),
}

/// A will that a keeper has published: its number in the replica, its client, and the claim of its connection.
pub type PublishedWill = (u64, Box<str>, Stamp);

#[cfg(test)]
mod tests {
    use rumormq_custody::{HandoverMessage, SessionOfferMessage};

    use super::*;

    #[test]
    fn pieces_and_their_answers_keep_their_bytes() {
        let piece = ReplicaBatchPiece { series: 1, number: 2, bytes: &[3], is_last: true };
        for (message, written) in [
            (ReplicaMessage::Piece(piece), &[15, 1, 2, 1, 3, 1][..]),
            (ReplicaMessage::Ack(1, 2, false), &[16, 1, 2]),
        ] {
            assert_eq!(postcard::to_vec(&message).unwrap(), written);
            assert_eq!(ReplicaMessage::read(written), Some(message));
            assert_eq!(ReplicaMessage::read(&written[..written.len() - 1]), None);
            let padded = [written, &[0; 16]].concat();
            assert!(postcard::from_bytes::<HandoverMessage>(&padded).is_err(), "a handover has its number");
        }
    }

    /// Version 4 of the protocol writes these bytes. Later steps and messages are added at the end.
    #[test]
    fn messages_of_version_4_are_what_they_were() {
        let id: Box<str> = "c".into();
        let session = |step| HandoverMessage::Session { id: "c".into(), offer: 300, step };
        for (message, written) in [
            (HandoverMessage::Holding { id: id.clone(), offer: 300, claim: Stamp(5) }, "000163ac0205"),
            (HandoverMessage::Ask { id: id.clone() }, "010163"),
            (HandoverMessage::Nothing { id }, "020163"),
            (session(SessionOfferMessage::Take { complete: true }), "030163ac020001"),
            (session(SessionOfferMessage::Installed), "030163ac0203"),
            (session(SessionOfferMessage::Gone), "030163ac0204"),
            (session(SessionOfferMessage::Declined), "030163ac0205"),
            (
                session(SessionOfferMessage::NumberedPiece { number: 7, bytes: vec![1, 2], last: true }),
                "030163ac02060702010201",
            ),
            (
                session(SessionOfferMessage::ShipAfter { sequence: 4, routes: 5, next_from: 6 }),
                "030163ac0207040506",
            ),
            (HandoverMessage::Fence { token: 6 }, "0406"),
            (HandoverMessage::Fenced { token: 6, sequence: 7 }, "050607"),
            (
                HandoverMessage::FencedAfter { token: 6, sequence: 7, publishes: 8, unused: vec![] },
                "0906070800",
            ),
            (HandoverMessage::NotNeeded { pins: vec![] }, "0e00"),
        ] {
            let bytes = postcard::to_vec(&message).unwrap();
            let hex: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
            assert!(hex.starts_with(written), "{message:?} is written as {hex}");
            assert_eq!(postcard::from_bytes(&bytes[..written.len() / 2]), Ok(message));
        }
    }
}
