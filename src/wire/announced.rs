//! The keys and values that nodes announce about themselves by gossip.

use rumormq_gossip::{Incarnation, IncarnationId, NodeName};

/// The longest value under [`HEIR_OF_ORIGINS_KEY`].
const HEIR_ORIGINS_VALUE_LEN_MAX: usize = 1000;

/// The key with the name of the node's keeper.
pub const KEEPER_NAME_KEY: &str = "keeper";
/// The key with the name of a keeper that has only the node's wills.
pub const WILLS_KEEPER_KEY: &str = "wills_keeper";
/// The key with the name of the node's previous keeper, which holds the node's replica until a new one is complete.
pub const FORMER_KEEPER_KEY: &str = "former_keeper";
/// The key with the number of the node's last replica that a keeper has received completely. Older ones are not needed.
pub const LAST_COMPLETE_REPLICA_KEY: &str = "copied";
/// The key with the last earlier incarnation whose state a restarted node has found, if no reachable member knew of
/// any. It is 1 if the node has found none. It is 0 if all are lost, for the members that were unreachable when the
/// node reported that.
pub const LAST_FOUND_INCARNATION_KEY: &str = "last_found";
/// The key of a node that has run for `forget_after`, and so knows all members. The time of its start cannot tell that,
/// because a clock may be wrong.
pub const KNOWS_ALL_MEMBERS_KEY: &str = "knows_all";
/// The keys with the thousands of sessions that the node has still to replicate, and to take over.
pub const REPLICATION_WORK_LEFT_KEYS: [&str; 2] = ["uncopied", "untaken"];
/// The key of a value that stays the same while the process runs, even if the node has to take another
/// incarnation.
pub const PROCESS_IDENTITY_KEY: &str = "process";
/// Not empty while the node has no room for backlogs, and wants publishes for it to be refused.
pub const BACKLOGS_FULL_KEY: &str = "full";
/// Not empty while the node's disk fails or hangs. Other nodes then prefer another keeper.
pub const FAILING_DISK_KEY: &str = "disk_fails";
/// The key with the highest link protocol that the node speaks.
pub const LINK_PROTOCOL_KEY: &str = "protocol";
/// The key whose value is not empty while a restarted node needs the routes and claims of its earlier incarnations.
pub const RECOVERY_STATUS_KEY: &str = "returning";
/// The value of `RECOVERY_STATUS_KEY` once the node has loaded its disk, and all reachable keepers have compared their replicas
/// with the disk's state.
pub const RECOVERY_STATUS_RESUMED: &str = "resumed";
/// The key with the names of unreachable keepers that may have the only replica of an earlier incarnation of the node,
/// separated by blanks.
pub const AWAITED_KEEPERS_KEY: &str = "awaited";
/// The key with the names of the nodes for whose replicas this keeper has declined blocks of message bodies, separated
/// by blanks.
pub const BLOCKS_DECLINED_FOR_NODES_KEY: &str = "declined";
/// The key with the origins whose undelivered messages the node sends in their place, each as `INCARNATION/NAME`,
/// separated by blanks.
pub const HEIR_OF_ORIGINS_KEY: &str = "heir_of";
/// The key with the time at which the node's cluster was founded, in milliseconds since 1970.
pub const CLUSTER_FOUNDED_AT_KEY: &str = "founded";
/// The key with the progress of a node that has started without the state of the cluster which it is to join.
pub const JOIN_PROGRESS_KEY: &str = "join";
/// The key with the node's largest named backlogs and the numbers of their messages, in JSON.
pub const LARGEST_BACKLOGS_KEY: &str = "inventory";
/// The key of a node that stops without any waiting message.
pub const STOPS_WITHOUT_BACKLOG_KEY: &str = "empty";
/// The key with the node's zone.
pub const NODE_ZONE_KEY: &str = "zone";
/// The key with the node's current addresses for links, if it listens on all interfaces.
pub const LISTEN_ADDRESSES_KEY: &str = "listens_at";
/// The outer addresses of the members that the node finds behind NAT, each as `NAME=ADDRESS`, separated by blanks.
pub const MEMBER_NAT_ADDRESSES_KEY: &str = "reached_at";
/// The key of a node without a data directory. Members stop looking for such a node after `tombstone_ttl`.
pub const DISKLESS_NODE_KEY: &str = "diskless";
/// The key with the node's status: `running`, [`NODE_STATUS_DRAINING`], `stopped` or `left`.
pub const NODE_STATUS_KEY: &str = "status";
/// The status that a node announces when it is about to leave. Nodes that do not know this status treat the node as
/// running, which it is.
pub const NODE_STATUS_DRAINING: &str = "draining";

/// Returns the key under which a node announces its latest change of a replicated set.
pub fn latest_change_gossip_key(set: &str) -> String {
    format!("head.{set}")
}

/// Encodes a list of origins as the value of the gossip key [`HEIR_OF_ORIGINS_KEY`]. Origins beyond the length limit are left out.
pub fn write_origins<'a>(origins: impl Iterator<Item = &'a IncarnationId>) -> String {
    let mut text = String::new();
    for origin in origins.map(|origin| format!("{}/{} ", origin.incarnation.0, origin.name)) {
        if text.len() + origin.len() <= HEIR_ORIGINS_VALUE_LEN_MAX {
            text += &origin;
        }
    }
    text
}

/// Decodes the list of origins in the gossip key [`HEIR_OF_ORIGINS_KEY`]. Malformed entries are skipped.
pub fn read_origins(text: &str) -> Vec<IncarnationId> {
    let read = |origin: &str| {
        let (incarnation, name) = origin.split_once('/')?;
        Some(IncarnationId {
            name: NodeName::parse(name).ok()?,
            incarnation: Incarnation(incarnation.parse().ok()?),
        })
    };
    text.split(' ').filter_map(read).collect()
}
