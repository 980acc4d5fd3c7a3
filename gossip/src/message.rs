//! The messages between linked peers. Any of them may be lost, repeated or late: everything is said again in time.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::delta::{Delta, Frontier, SetId};
use crate::head::Head;
use crate::incarnation_id::IncarnationId;

/// A message between linked peers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Message {
    /// A piece of a lane: pushed by its owner, passed on by a peer, or the answer to a [`Pull`].
    Delta(Delta),
    /// The sender has applied a lane.
    Ack(Ack),
    /// A request for a piece of a lane.
    Pull(Pull),
    /// The sender's state, sent periodically.
    Digest(Arc<Digest>),
    /// The changes of the sender's links. In a large cluster most periodic messages are beats instead of digests.
    Beat(Beat),
    /// Asks for a digest.
    Ask(Ask),
}

/// Says that `by` has applied `incarnation_id`'s lane up to `seq`. It goes to the lane's owner, through one peer in between if
/// there is no link, and to the peer that passed the delta on.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Ack {
    /// The set.
    pub set: SetId,
    /// The owner of the lane.
    pub replica: IncarnationId,
    /// The sequence number that was applied.
    pub seq: u64,
    /// The incarnation that applied it.
    pub by: IncarnationId,
    /// The sequence numbers of `by`'s own lanes at that time. The acknowledgement counts only when the receiver has
    /// these. So a receiver that waits for the acknowledgement then has everything that `by` had written before,
    /// whatever was lost or overtaken on the way.
    pub heads: Vec<(SetId, u64)>,
}

/// Requests the next piece of a lane.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Pull {
    /// The set.
    pub set: SetId,
    /// The owner of the lane.
    pub replica: IncarnationId,
    /// The frontier of the sender's copy.
    pub from: Frontier,
    /// The sender has the elements of all live dots up to this one.
    pub held: u64,
}

/// The state that a node has applied, the peers that it can reach, and the incarnations that have gone. The greeting of
/// a link is complete; periodic digests leave out lanes that have not changed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Digest {
    /// The head of each lane, as applied by the sender.
    pub applied: Vec<(IncarnationId, Vec<(SetId, Head)>)>,
    /// Peers that answered a ping within the last second.
    pub links: Vec<LinkReport>,
    /// Incarnations that left for good.
    pub left: Vec<IncarnationId>,
    /// Incarnations that a node has forgotten and that have returned, with the same number or an earlier one. They
    /// must begin a new lane under a higher incarnation.
    pub forgotten: Vec<IncarnationId>,
}

/// The first message of both sides of a new link.
pub type Hello = Digest;

/// The changes of the sender's [links](Digest::links) since its last message. Usually there are none.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Beat {
    /// Hash of the links before the changes.
    pub before: ReportHash,
    /// New links, and links that the other end has begun or ceased to report as well.
    pub changed: Vec<LinkReport>,
    /// Links that have ended.
    pub gone: Vec<IncarnationId>,
    /// Hash of the links after the changes.
    pub after: ReportHash,
    /// Whether the sender has no use for this link. The link ends when both ends say so.
    pub spare: bool,
}

/// Requests a digest with all links of its sender.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Ask {
    /// Whether the digest is to name all lanes.
    pub everything: bool,
}

/// A sum over reported links. Two reports with equal sums have the same links.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReportHash(pub u64);

/// A link as one of its ends reports it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct LinkReport {
    /// The peer that answered.
    pub peer: IncarnationId,
    /// Whether the peer reports the link as well.
    pub mutual: bool,
}

/// An error in a message: the peer broke the protocol, and the link to it should be closed.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MessageError {
    /// There is no link to the sender. A greeting must come first.
    #[error("message of {0}, to which there is no link")]
    NotLinked(IncarnationId),
    /// The fields of the interval contradict each other.
    #[error("delta of {0} is not well formed")]
    MalformedDelta(IncarnationId),
    /// The fields of the frontier contradict each other.
    #[error("pull of {0} is not well formed")]
    MalformedPull(IncarnationId),
    /// The message has more entries than the largest cluster needs.
    #[error("digest of {0} entries")]
    OversizedDigest(usize),
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::delta::Interval;
    use crate::dots::DotList;
    use crate::hash::SetHash;
    use crate::incarnation_id::{Incarnation, NodeName};

    fn incarnation_id(name: &str) -> IncarnationId {
        IncarnationId { name: NodeName::parse(name).unwrap(), incarnation: Incarnation(300) }
    }

    /// Version 1 of the protocol. Nodes that speak it must be understood, and must understand this node: later variants
    /// are appended.
    #[test]
    fn messages_of_version_1_are_what_they_were() {
        let head = Head { seq: 7, count: 1, hash: SetHash(9) };
        let interval = Interval {
            from: Frontier::complete(5),
            to: Frontier::complete(7),
            held: 5,
            removed: DotList::new(vec![3]),
            kept: None,
            added: vec![(6, crate::element::Element::new(b"k", b"v"))],
            hash: Some(SetHash(9)),
        };
        let digest = Digest {
            applied: vec![(incarnation_id("a@h"), vec![(SetId(0), head)])],
            links: vec![LinkReport { peer: incarnation_id("b@h"), mutual: true }],
            left: vec![incarnation_id("c@h")],
            forgotten: vec![incarnation_id("d@h")],
        };
        let ack = Ack {
            set: SetId(1),
            replica: incarnation_id("a@h"),
            seq: 7,
            by: incarnation_id("b@h"),
            heads: vec![(SetId(0), 4)],
        };
        let pull =
            Pull { set: SetId(0), replica: incarnation_id("a@h"), from: Frontier::complete(5), held: 5 };
        for (message, written) in [
            (
                Message::Delta(Delta { set: SetId(0), replica: incarnation_id("a@h"), interval }),
                "000003614068ac0205050707050103000106016b01760109",
            ),
            (Message::Ack(ack), "010103614068ac020703624068ac02010004"),
            (Message::Pull(pull), "020003614068ac02050505"),
            (
                Message::Digest(Arc::new(digest)),
                "030103614068ac0201000701090103624068ac02010103634068ac020103644068ac02",
            ),
        ] {
            let bytes = postcard::to_vec(&message).unwrap();
            let hex: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
            assert!(hex.starts_with(written), "{message:?} is written as {hex}");
            assert_eq!(postcard::from_bytes(&bytes[..written.len() / 2]), Ok(message));
        }
    }
}
