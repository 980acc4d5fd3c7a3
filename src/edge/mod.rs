//! The link between an edge and its hub, as far as it is more than a bridge and a client with a persistent session.
//!
//! Messages wait in the two sessions of the link, and the broker holds the edge to its grant. This module adds:
//!
//! | module | where | job |
//! |---|---|---|
//! | `token` | both | the text that enrols a box |
//! | `uplink`, `dialer` | edge | the box's secret, and the connection up to CONNACK |
//! | `mirror` | both | finds the retained messages that differ |
//! | `service` | both | feeds the mirrors; at the hub, applies grants and revocations, and keeps reports |
//!
//! The two ends talk in `EdgeControlMessage` messages:
//!
//! | message | from | meaning |
//! |---|---|---|
//! | `EdgeSelfReport` | edge | its version, its start, and what waits there |
//! | `Digests` | the source of some filters | one digest of the retained messages of each |
//! | `Inventory` | their target, for digests that differ | a digest of each message that it has |
//! | `End` | their target | the inventory is whole. The source then sends the messages that differ, and clears the others |

mod dialer;
mod mirror;
mod service;
#[cfg(test)]
mod tests;
mod token;
mod uplink;

use serde::{Deserialize, Serialize};

pub use service::{apply_grants, end_revoked_edge_sessions, last_report, serve_edge_links};
pub use token::EdgeToken;
pub use uplink::{UPLINK_KEEP_ALIVE, Uplink};

/// A message between the two ends. A later version appends kinds and fields, which this one ignores.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum EdgeControlMessage {
    Report(EdgeSelfReport),
    Digests {
        round: u32,
        digests: Vec<(String, [u8; 8])>,
    },
    Inventory {
        round: u32,
        digests: Vec<(String, [u8; 8])>,
    },
    /// `count` is the number of topics in the inventory. With `is_full`, the target retains no further topics.
    End {
        round: u32,
        filters: Vec<String>,
        count: usize,
        is_full: bool,
    },
}

/// The claims of a box about itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EdgeSelfReport {
    /// Its release.
    pub version: String,
    /// The number of its starts with its secret, and a random number of this one. Copies of one disk count alike.
    start: (u64, u32),
    /// The messages that wait there for the hub.
    pub waiting: u64,
}

impl EdgeControlMessage {
    fn encode(&self) -> Vec<u8> {
        postcard::to_vec(self).expect("memory takes any bytes")
    }
}

/// Reads any bytes as a token, and as a message of an edge.
#[cfg(any(test, fuzzing))]
pub(crate) fn fuzz(data: &[u8]) {
    let _ = EdgeToken::parse(&String::from_utf8_lossy(data));
    let _ = EdgeToken::from_json(data).map(|token| assert!(EdgeToken::parse(&token.to_text()) == Ok(token)));
    mirror::fuzz(data);
}
