//! The file `identity`: the node's name, its last incarnation, and the members that it knew. It has one line with
//! format and checksum, then JSON that operators can read.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use ring::digest::{SHA256, digest};
use rumormq_gossip::{Incarnation, IncarnationId, NodeName};
use serde::{Deserialize, Serialize};

/// The format that is written, and the highest that can be read.
pub const IDENTITY_FORMAT_VERSION: u32 = 1;

/// The maximum number of peers that are kept: as many as a cluster has members.
const STORED_PEERS_MAX: usize = 4000;

/// The identity of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredIdentity {
    /// Its name.
    pub node: NodeName,
    /// The highest incarnation that it has had.
    pub incarnation: Incarnation,
    /// The other members.
    #[serde(flatten)]
    pub members: StoredMembers,
    /// When its cluster was founded, in milliseconds since 1970. It is 0 if a release has not stored that, and `None`
    /// for a node that has never been in one.
    #[serde(default = "default_founded_ms")]
    pub founded_ms: Option<u64>,
    /// Whether all other members that it has met have left, or were forgotten.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_last: bool,
    /// Whether the node has left a cluster that has other members, while it ran with `new_cluster`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_left: bool,
    /// Whether it has had the state of a cluster with other members. `None`: that follows from `members` and `is_last`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub has_cluster_state: Option<bool>,
    /// The state of its last start.
    #[serde(default, skip_serializing_if = "LastIncarnationState::is_unknown")]
    pub last_run: LastIncarnationState,
}

/// The other members, as a node remembers them at its start.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredMembers {
    /// Other members that it has met, at most 4,000.
    pub peers: Vec<KnownPeer>,
    /// The starts with which members have left or were forgotten, the latest departure first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub departed: Vec<IncarnationId>,
    /// The last known start of each other member.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub last_starts: Vec<IncarnationId>,
    /// Further facts about the members in `peers`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub hints: BTreeMap<NodeName, MemberDiscoveryHints>,
    /// The members in `peers` whose last known start has stopped cleanly.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub stops: BTreeMap<NodeName, CleanStop>,
}

/// The state in which a member has stopped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CleanStop {
    /// The start that has stopped.
    pub start: Incarnation,
    /// Whether no message waited on it.
    pub is_empty: bool,
    /// Whether it owns a persistent session with a subscription.
    pub has_sessions: bool,
    /// The filters of its persistent routes. `None` if they are too many, or a shared subscription is among them.
    pub filters: Option<Vec<String>>,
}

/// The state of a node's last start, for the next one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct LastIncarnationState {
    /// The cluster's time when this was written, in milliseconds since 1970; 0 if it is not known.
    pub time_ms: u64,
    /// For how many milliseconds it may have run on without writing that time again.
    pub unwritten_ms: u64,
    /// The milliseconds by which the machine's clock was ahead of that time.
    pub wall_offset_ms: i64,
    /// Its budget for the disk, in bytes.
    pub disk_budget: Option<u64>,
    /// Its incarnation.
    pub start: Option<Incarnation>,
    /// The latest starts with this directory, also those that have ended before they could write anything else.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub starts_here: Vec<Incarnation>,
    /// The first start with this directory, until some start has judged the node's starts before that one. The earlier
    /// starts have left nothing here.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unjudged_before: Option<Incarnation>,
    /// Whether it had not stopped yet.
    pub is_running: bool,
    /// The [boot](rumormq_machine::boot_id) of the machine, if it acknowledged messages before they were synced.
    pub unsynced_on: Option<String>,
    /// Whether clients waited for a complete replica.
    pub has_replica: bool,
}

impl LastIncarnationState {
    fn is_unknown(&self) -> bool {
        *self == LastIncarnationState::default()
    }
}

/// Another member, as last known.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct KnownPeer {
    /// Its name.
    pub name: NodeName,
    /// The address where it accepts links, as `HOST:PORT`.
    pub address: String,
    /// When it was last heard of, in milliseconds since 1970.
    pub last_seen_ms: u64,
    /// Its site, if it has one.
    #[serde(default)]
    pub site: Option<String>,
}

/// The facts that help to find a member again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct MemberDiscoveryHints {
    /// The last addresses at which this node has reached it, the latest first.
    pub worked: Vec<SocketAddr>,
    /// The first addresses that it has announced, or that other members have told of.
    pub untried: Vec<SocketAddr>,
    /// Whether this node has ever had a link to it.
    pub was_linked: bool,
    /// Whether it has no data directory.
    pub is_diskless: bool,
}

/// The reason why the file's content cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum IdentityDecodeError {
    /// The file has this format, which is higher than [`IDENTITY_FORMAT_VERSION`].
    TooNew(u32),
    /// The content has changed since it was written.
    Damaged,
}

impl StoredIdentity {
    /// Returns whether the node has ever had the state of a cluster with other members.
    pub fn has_met_cluster(&self) -> bool {
        self.has_cluster_state.unwrap_or(!self.members.peers.is_empty() || self.is_last)
    }

    /// Returns whether the node has never met another node.
    pub fn has_run_only_alone(&self) -> bool {
        !self.has_met_cluster() && self.members.peers.is_empty()
    }

    pub(super) fn encode(&self) -> Vec<u8> {
        let body = serde_json::to_string_pretty(self).expect("names and numbers can be written") + "\n";
        let checksum = checksum(body.as_bytes());
        format!("rumormq identity, format {IDENTITY_FORMAT_VERSION}, sha256 {checksum}\n{body}").into_bytes()
    }

    pub(super) fn decode(bytes: &[u8]) -> Result<StoredIdentity, IdentityDecodeError> {
        let text = std::str::from_utf8(bytes).map_err(|_| IdentityDecodeError::Damaged)?;
        let (head, body) = text.split_once('\n').ok_or(IdentityDecodeError::Damaged)?;
        let head = head.strip_prefix("rumormq identity, format ").ok_or(IdentityDecodeError::Damaged)?;
        let (format, rest) = head.split_once(", ").ok_or(IdentityDecodeError::Damaged)?;
        match format.parse::<u32>() {
            Ok(format) if format > IDENTITY_FORMAT_VERSION => {
                return Err(IdentityDecodeError::TooNew(format));
            }
            Ok(IDENTITY_FORMAT_VERSION) => {}
            _ => return Err(IdentityDecodeError::Damaged),
        }
        if rest.strip_prefix("sha256 ") != Some(checksum(body.as_bytes()).as_str()) {
            return Err(IdentityDecodeError::Damaged);
        }
        let mut identity: StoredIdentity =
            serde_json::from_str(body).map_err(|_| IdentityDecodeError::Damaged)?;
        identity.members.peers.truncate(STORED_PEERS_MAX);
        identity
            .founded_ms
            .take_if(|founded| Some(*founded) == default_founded_ms() && identity.members.peers.is_empty());
        Ok(identity)
    }
}

fn default_founded_ms() -> Option<u64> {
    Some(0)
}

fn checksum(bytes: &[u8]) -> String {
    digest(&SHA256, bytes).as_ref().iter().map(|byte| format!("{byte:02x}")).collect()
}
