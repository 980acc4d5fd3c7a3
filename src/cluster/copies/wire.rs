//! The messages between a node and its keeper. They travel in the frames of handovers, and their first byte tells them
//! from those.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use serde::{Deserialize, Serialize};

const PIECE: u8 = 15;
const ACK: u8 = 16;
const WILLS_TAKEN: u8 = 17;

/// A message about the copy of a node's sessions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CopyMessage<'a> {
    /// A piece of the sender's sessions for its keeper.
    Piece(Piece<'a>),
    /// The answer to each piece: its series, and how many pieces of the series have arrived.
    Ack(u64, u64),
    /// The receiver was away for so long that the sender publishes the wills of its clients. The value says whether the
    /// wills of sessions that outlive their connection are among them.
    WillsTaken(bool),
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

impl<'a> CopyMessage<'a> {
    /// Reads the body of a frame. Returns `None` if it is not a valid message about a copy.
    pub fn read(body: &'a [u8]) -> Option<CopyMessage<'a>> {
        match body.split_first()? {
            (&PIECE, rest) => postcard::from_bytes(rest).map(Self::Piece).ok(),
            (&ACK, rest) => postcard::from_bytes(rest).map(|(series, pieces)| Self::Ack(series, pieces)).ok(),
            (&WILLS_TAKEN, rest) => postcard::from_bytes(rest).map(Self::WillsTaken).ok(),
            _ => None,
        }
    }
}

impl Serialize for CopyMessage<'_> {
    fn serialize<S: serde::Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Piece(piece) => (PIECE, piece).serialize(to),
            Self::Ack(series, pieces) => (ACK, series, pieces).serialize(to),
            Self::WillsTaken(of_sessions) => (WILLS_TAKEN, of_sessions).serialize(to),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::handover::wire::HandoverMessage;

    #[test]
    fn messages_of_version_4_are_what_they_were() {
        let piece = Piece { series: 1, number: 2, bytes: &[3], is_last: true };
        for (message, written) in [
            (CopyMessage::Piece(piece), &[15, 1, 2, 1, 3, 1][..]),
            (CopyMessage::Ack(1, 2), &[16, 1, 2]),
            (CopyMessage::WillsTaken(true), &[17, 1]),
        ] {
            assert_eq!(postcard::to_stdvec(&message).unwrap(), written);
            assert_eq!(CopyMessage::read(written), Some(message));
            assert_eq!(CopyMessage::read(&written[..written.len() - 1]), None);
            let padded = [written, &[0; 16]].concat();
            assert!(postcard::from_bytes::<HandoverMessage>(&padded).is_err(), "a handover has its number");
        }
    }
}
