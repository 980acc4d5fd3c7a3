//! Sites, and the WAN links between them.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `GET /api/v1/sites`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SitesView {
    /// The site of the node that answers.
    pub site: String,
    /// Whether that node is alone in its site, and has its replica in another site.
    pub copies_across: bool,
    /// The other sites, by name.
    pub sites: Vec<SiteView>,
    /// The nodes of the own site that are more than 20 ms away, while others are nearer. A site of their own would suit them.
    pub distant: Vec<String>,
    /// The nodes of the own site whose numbers are not in the sums.
    pub missing: Vec<super::Missing>,
}

/// Another site. The numbers are sums over the nodes of the own site, since their starts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct SiteView {
    /// Its name.
    pub name: String,
    /// The names of its nodes.
    pub members: Vec<String>,
    /// How many of them are known to be alive.
    pub live: usize,
    /// The first WAN link on the path to the site; null while the site is unreachable.
    pub line: Option<LineView>,
    /// The messages that wait for it. Each counts once, however many of its nodes want it.
    pub backlog_messages: u64,
    /// Their size in memory, in bytes.
    pub backlog_bytes: u64,
    /// How long the oldest of them has waited, in milliseconds.
    pub backlog_oldest_ms: u64,
    /// The time in which they are gone at the present pace, in milliseconds; null unless they get fewer.
    pub catch_up_ms: Option<u64>,
    /// The bytes that were sent on WAN links to the site, without packet headers.
    pub sent_bytes: u64,
    /// The bytes that were received on them.
    pub received_bytes: u64,
    /// The bytes that `sent_bytes` would be without compression, and with a copy of each message for each node.
    pub plain_bytes: u64,
    /// The packets that were sent, as far as the system tells.
    pub packets: u64,
    /// The sent packets that had to be sent again.
    pub lost_packets: u64,
}

/// The first WAN link on the path to a site.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub struct LineView {
    /// The node that holds it in the own site.
    pub holder: String,
    /// The node at its other end.
    pub far_end: String,
    /// The site to which it leads, if that is a third one.
    pub through: Option<String>,
    /// The round trip to the site in milliseconds, with the time for which both ends gather frames.
    pub round_trip_ms: u64,
}
