//! The links of a site as a graph, and the paths through it. The folder does no I/O.
//!
//! For example, the link between nodes `a` and `c` loses a third of its packets. Both publish that, and messages on
//! `alarms/1` for the client `panel` on `c` then go from `a` through `b`.
//!
//! Each node judges its own links, and publishes them in a replicated set. From that set, every node computes the same
//! cheapest paths (link-state routing, as in IS-IS). So a frame that goes from hop to hop arrives, and loops only while
//! a change spreads. A node does not prefer its previous path, because two nodes that did could send a frame to each
//! other for ever. The published costs are kept stable instead.
//!
//! | file | job |
//! |---|---|
//! | `loss` | estimates the share of lost packets on a link |
//! | `round_trips` | estimates the round trip to one node or site |
//! | `gauge` | judges one link by its pings and its loss, and damps what is published |
//! | `entry` | is what a node publishes of a link, and what that costs |
//! | `graph` | has the entries of all nodes, and computes paths |

// This module reads input from peers, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

mod entry;
mod gauge;
mod graph;
mod loss;
mod round_trips;
#[cfg(test)]
mod tests;

use std::time::Duration;

use rumormq_gossip::{IncarnationId, NodeName};
use serde::{Deserialize, Serialize};
use strum::{IntoStaticStr, VariantArray};

pub use entry::{LinkEntries, PublishedLinkQuality, delay_within};
pub use gauge::{LinkLivenessProof, LinkMeasurements, LinkQualityGauge};
pub use graph::{LinkStateGraph, Path};
pub use loss::{FAST, is_slow};
pub use round_trips::{PROBE_ROUND_TRIP_RESOLUTION, UNMEASURED_PATH_ROUND_TRIP};

/// The protocol under a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum LinkTransport {
    /// TCP, which costs the least processor time.
    Tcp,
    /// QUIC, which repairs a loss in a few round trips.
    Quic,
}

/// The transport that a node wants for its links.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "snake_case")]
pub enum TransportChoice {
    /// TCP, and QUIC on a link that loses packets.
    #[default]
    Auto,
    /// Only TCP.
    Tcp,
    /// QUIC on every link on which it works.
    Quic,
}

/// A link of this node, for operators.
#[derive(Clone, Debug, PartialEq)]
pub struct LinkStatus {
    /// The node at the other end of the link.
    pub peer: IncarnationId,
    /// The protocol under the link.
    pub transport: LinkTransport,
    /// The shortest recent round trip.
    pub round_trip: Duration,
    /// The share of the packets that this end has sent lately that were lost, from 0 to 1.
    pub loss: f64,
    /// Whether the link is open, but its pings get no answer.
    pub is_silent: bool,
}

/// The path to a member, for operators.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PathStatus {
    /// The relays on the path. For a member of another site, these are the nodes up to the end of the first WAN link.
    pub through: Vec<NodeName>,
    /// The round trip of the whole path.
    pub round_trip: Duration,
}

impl LinkTransport {
    /// Returns the name that operators see.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl TransportChoice {
    /// All values, in the order of the documentation.
    pub const ALL: [Self; Self::VARIANTS.len()] = *Self::VARIANTS.as_array().unwrap();

    /// Returns the value as operators write it.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the transport that the settings of a link's two ends force, if any. TCP wins over QUIC.
    pub(crate) fn forced_with(self, other: TransportChoice) -> Option<LinkTransport> {
        match (self, other) {
            (TransportChoice::Tcp, _) | (_, TransportChoice::Tcp) => Some(LinkTransport::Tcp),
            (TransportChoice::Quic, _) | (_, TransportChoice::Quic) => Some(LinkTransport::Quic),
            (TransportChoice::Auto, TransportChoice::Auto) => None,
        }
    }
}

/// Reads lines of bytes as the entries of nodes, and checks that each path begins at a link of the first node.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let (mut graph, mut own) = (LinkStateGraph::default(), LinkEntries::new());
    let Ok(name) = NodeName::parse("n@h") else { return };
    for (number, entry) in (0..).zip(data.split(|byte| *byte == b'\n')) {
        let elements = entry.split(|byte| *byte == b',').filter_map(|it| it.split_at_checked(8));
        let links: LinkEntries =
            elements.filter_map(|(key, value)| PublishedLinkQuality::read(key, value)).collect();
        if number == 0 {
            own.clone_from(&links);
        }
        graph.set(number, name.clone(), links);
    }
    assert!(graph.paths(0, &own).values().all(|path| own.contains_key(&path.first)));
}
