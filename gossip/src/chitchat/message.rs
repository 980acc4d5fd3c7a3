//! The messages of the membership, in datagrams and on the application's links.

use std::net::SocketAddr;

use ::chitchat::{ChitchatId, ChitchatMessage};
use serde::{Deserialize, Serialize};

use crate::probe::{MemberId, ProbePacket};

/// The first byte of each of chitchat's messages. That of a [`MembershipNotice`] is the number of its variant.
pub(super) const CHITCHAT_MESSAGE_FIRST_BYTE: u8 = 0x53;

#[derive(Debug)]
pub(super) enum MembershipMessage {
    /// One of the three steps in which chitchat compares all members' keys.
    Exchange(ChitchatMessage),
    Notice(MembershipNotice),
}

/// A message of this crate, which postcard encodes.
#[derive(Debug, Serialize, Deserialize)]
pub(super) enum MembershipNotice {
    Probe(ProbePacket),
    Keys(MemberKeysPush),
    /// Answers [`MembershipNotice::Keys`] with the version that the sender has now.
    Receipt {
        from: MemberId,
        generation: u64,
        version: u64,
    },
}

/// The keys that the sender has changed.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct MemberKeysPush {
    pub name: String,
    pub generation: u64,
    pub address: SocketAddr,
    /// The version that the receiver must have.
    pub after: u64,
    /// Each key with its value and its version.
    pub entries: Vec<(String, String, u64)>,
    pub wants_receipt: bool,
}

impl MemberKeysPush {
    pub fn id(&self) -> ChitchatId {
        ChitchatId::new(&*self.name, self.generation, self.address)
    }
}
