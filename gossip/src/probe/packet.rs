//! The messages of the failure detector.

use std::hash::Hasher;

use serde::{Deserialize, Serialize};
use siphasher::sip::SipHasher13;

use crate::IncarnationId;

/// A hash that stands for one start of one node. The order of these hashes is the ring of watchers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct MemberId([u8; 6]);

/// Hashes of all that a node knows. Two nodes with equal summaries have nothing to tell each other.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StateHashes {
    /// The hash of the members, their keys, and which of them are alive.
    #[serde(with = "postcard::fixint::le")]
    pub members: u32,
    /// The hash of the application's state.
    #[serde(with = "postcard::fixint::le")]
    pub application: u32,
}

/// A message of the failure detector.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProbePacket {
    pub(super) from: MemberId,
    /// The one start for which the packet is valid.
    pub(super) to: MemberId,
    /// The member that passes the packet on, if any, and whether it has done so.
    pub(super) via: Option<(MemberId, bool)>,
    /// The sender's running time in milliseconds. Only a higher value than the last one is a sign of life.
    pub(super) sent: u64,
    /// The number of suspicions that the sender has refuted.
    pub(super) epoch: u64,
    pub(super) body: ProbePacketBody,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum ProbePacketBody {
    Probe {
        /// The milliseconds after which the next probe is overdue, or 0 if none follows.
        next_within: u32,
        /// The epoch in which the sender suspects the receiver, or takes it for dead.
        suspected: Option<u64>,
    },
    Answer {
        /// [`ProbePacket::sent`] of the probe.
        echo: u64,
        summary: StateHashes,
    },
    Rumours(Vec<LivenessRumour>),
    /// The members that the sender takes for alive.
    Living(Vec<MemberId>),
}

/// A suspicion, or its refutation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct LivenessRumour {
    pub about: MemberId,
    pub epoch: u64,
    pub is_alive: bool,
}

impl MemberId {
    /// Returns the id of an incarnation, which is the same on every machine.
    pub fn of(incarnation_id: &IncarnationId) -> MemberId {
        let mut hasher = SipHasher13::new_with_keys(incarnation_id.incarnation.0, 0);
        hasher.write(incarnation_id.name.as_str().as_bytes());
        MemberId::from_number(hasher.finish())
    }

    pub(crate) fn from_number(number: u64) -> MemberId {
        let [bytes @ .., _, _] = number.to_le_bytes();
        MemberId(bytes)
    }

    pub(crate) fn number(self) -> u64 {
        self.0.iter().rev().fold(0, |number, byte| number << 8 | u64::from(*byte))
    }

    /// Returns a hash of this id and a value.
    pub(crate) fn hash_with(self, value: u64) -> u64 {
        SipHasher13::new_with_keys(self.number(), value).finish()
    }
}

impl ProbePacket {
    /// Returns the members that the packet shows or claims to be running.
    pub(crate) fn members_claimed_alive(&self) -> impl Iterator<Item = MemberId> {
        let named = if let ProbePacketBody::Living(members) = &self.body { &members[..] } else { &[] };
        named.iter().copied().chain([self.from])
    }
}
