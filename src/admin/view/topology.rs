//! The links between nodes, and the paths through them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Missing;

/// `GET /api/v1/mesh`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct MeshView {
    /// The node that answers.
    pub node: String,
    /// Its paths to the other live members, by name. A member to which it has no path is absent.
    pub paths: Vec<PathView>,
    /// The links of all nodes within their sites, as each end sees them, sorted by `from` and `to`.
    pub links: Vec<LinkView>,
    /// The nodes that have not reported their links.
    pub missing: Vec<Missing>,
    /// The address of each member for other nodes, by name.
    pub addresses: std::collections::BTreeMap<String, String>,
}

/// The path from a node to a member.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct PathView {
    /// The member.
    pub to: String,
    /// The nodes in between, in order; empty for a direct link. For a member of another site, those that are known.
    pub through: Vec<String>,
    /// The round trip in milliseconds.
    pub rtt_ms: f64,
}

/// A link, as one of its ends sees it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct LinkView {
    /// The end that reports.
    pub from: String,
    /// The other end.
    pub to: String,
    /// `tcp` or `quic`.
    pub transport: String,
    /// The round trip in milliseconds.
    pub rtt_ms: f64,
    /// The share of the packets that `from` has sent lately that were lost, from 0 to 1.
    pub loss: f64,
    /// Whether the link is open, but its pings get no answer.
    pub silent: bool,
}
