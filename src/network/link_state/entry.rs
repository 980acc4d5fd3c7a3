//! The quality of a link, as one of its ends publishes it to the other nodes. The values are coarse, so that a stable
//! network causes no updates.

use std::collections::BTreeMap;
use std::time::Duration;

use rumormq_gossip::probe::NetworkConditions;
use rumormq_stream::PathDelay;
use serde::{Deserialize, Serialize};

/// The cost of a hop without delay and loss, in milliseconds of round trip. It is high, because a node in between is
/// one more that can fail.
const HOP_BASE_COST_MS: u64 = 100;
/// The time for which a frame may wait for its turn on a network that has been full lately.
const SEND_WINDOW_STALL: Duration = Duration::from_secs(10);
/// The least time in which a transport notices and repairs a lost packet, besides the round trip.
const PACKET_LOSS_RECOVERY_MIN: Duration = Duration::from_millis(10);

/// The links of one node, by the [numbers](rumormq_wire::origin_id_of) of their other ends.
pub type LinkEntries = BTreeMap<u64, PublishedLinkQuality>;

/// The quality of a link, as one of its ends publishes it so that all nodes can compute paths.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct PublishedLinkQuality {
    /// A number that changes when the connection is replaced, which tells origins that frames may have been lost.
    pub(super) id: u32,
    pub(super) grade: LinkGrade,
    pub(super) round_trip_ms: u16,
}

/// How well a link works, the best first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum LinkGrade {
    #[default]
    Good,
    /// The link loses 5 % of its packets or more.
    Lossy,
    /// The link loses 20 % or more. Two good hops are better.
    Poor,
    /// The link loses 45 % or more. Two poor hops are no better.
    Bad,
    /// The link works again, but has failed repeatedly. Any other path is better.
    Shaky,
    /// The link is open, and its pings get no answer. It may be only slow, so it is used if nothing else is left.
    Silent,
}

impl PublishedLinkQuality {
    /// Decodes an element of the replicated set of links into the number of the link's other end and its entry. Returns
    /// `None` for an unknown format, such as that of a later release.
    pub fn read(key: &[u8], value: &[u8]) -> Option<(u64, PublishedLinkQuality)> {
        Some((u64::from_le_bytes(key.try_into().ok()?), postcard::from_bytes(value).ok()?))
    }

    /// Returns the key, in the replicated set of links, of the link to the node with the number `end`.
    pub fn key(end: u64) -> [u8; 8] {
        end.to_le_bytes()
    }

    /// Encodes this entry as a value for the replicated set of links. Encoding cannot fail.
    pub fn value(&self) -> Vec<u8> {
        postcard::to_vec(self).unwrap_or_default()
    }

    /// Returns whether pings on the link are answered.
    pub fn is_sound(&self) -> bool {
        self.grade != LinkGrade::Silent
    }

    /// Returns whether paths prefer this link to any detour on a slow network, and avoided it as `former`.
    pub fn has_recovered_from(&self, former: &PublishedLinkQuality) -> bool {
        self.grade <= LinkGrade::Lossy && former.grade > LinkGrade::Lossy
    }

    /// Combines the entries of a link's two ends, taking the worse grade and the longer round trip.
    pub(super) fn with(self, other: &PublishedLinkQuality) -> PublishedLinkQuality {
        let round_trip_ms = self.round_trip_ms.max(other.round_trip_ms);
        PublishedLinkQuality { grade: self.grade.max(other.grade), round_trip_ms, ..self }
    }

    pub(super) fn cost(&self) -> u64 {
        let clean = HOP_BASE_COST_MS + u64::from(self.round_trip_ms);
        match self.grade {
            LinkGrade::Good => clean,
            LinkGrade::Lossy => clean * 3 / 2,
            LinkGrade::Poor => clean * 5 / 2,
            LinkGrade::Bad => clean * 9 / 2,
            LinkGrade::Shaky => clean + (1 << 24),
            LinkGrade::Silent => clean + (1 << 36),
        }
    }

    pub(super) fn delay(&self) -> PathDelay {
        let round_trip = Duration::from_millis(self.round_trip_ms.into());
        let repairs = match self.grade {
            LinkGrade::Good | LinkGrade::Shaky | LinkGrade::Silent => 0,
            LinkGrade::Lossy => 2,
            LinkGrade::Poor => 3,
            LinkGrade::Bad => 5,
        };
        PathDelay {
            round_trip,
            repair: (round_trip + PACKET_LOSS_RECOVERY_MIN) * repairs,
            ..PathDelay::default()
        }
    }
}

/// Returns the delay of a path within a network.
pub fn delay_within(delay: PathDelay, network: NetworkConditions) -> PathDelay {
    PathDelay {
        queue: if network.is_network_congested() { network.queueing } else { Duration::ZERO },
        stall: if network.is_thin { SEND_WINDOW_STALL } else { Duration::ZERO },
        ..delay
    }
}
