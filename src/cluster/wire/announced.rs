//! The keys and values that nodes announce about themselves by gossip.

use rumormq_gossip::{Incarnation, NodeName, ReplicaId};

/// The longest value under [`HEIR_OF`].
const ORIGINS_LEN_MAX: usize = 1000;

/// The key with the name of the node's keeper.
pub const KEEPER: &str = "keeper";
/// The key with the name of a keeper that has only the node's wills.
pub const WILLS_KEEPER: &str = "wills_keeper";
/// The key with the name of the last keeper that the node has given up. It has its copy until another one is complete.
pub const FORMER_KEEPER: &str = "former_keeper";
/// The key with the number of the last copy that a keeper has got completely. Older copies are not needed.
pub const COPIED: &str = "copied";
/// The key with the last earlier start that a node has found again, if no member that it reached knew of any; 1 if it has found none. It is
/// 0 if all are lost, for the members that were away when the node said so.
pub const LAST_FOUND: &str = "last_found";
/// The key of a node that has run for `forget_after`, and so knows all members. The time of its start cannot tell that,
/// because a clock may be wrong.
pub const KNOWS_ALL: &str = "knows_all";
/// The keys with the thousands of sessions that the node has still to copy, and to take over.
pub const WORK_LEFT: [&str; 2] = ["uncopied", "untaken"];
/// The key of a value that stays the same while the process runs, even if the node has to take another
/// incarnation.
pub const PROCESS: &str = "process";
/// Not empty while the node has no room for backlogs, and wants publishes for it to be refused.
pub const FULL: &str = "full";
/// The key with the highest link protocol that the node speaks.
pub const PROTOCOL: &str = "protocol";
/// The key that has a value while the node needs the routes and claims of its earlier starts.
pub const RETURNING: &str = "returning";
/// Its value once the node has its disk, and all keepers that it reaches have compared their copies with that.
pub const RESUMED: &str = "resumed";
/// The key with the names of keepers that are away and may have the only copy of an earlier start, separated by blanks.
pub const AWAITED: &str = "awaited";
/// The key with the names of the nodes for whose copies this one has declined blocks, separated by blanks.
pub const DECLINED: &str = "declined";
/// The key with the origins whose streams the node has inherited, each as `INCARNATION/NAME`, separated by blanks.
pub const HEIR_OF: &str = "heir_of";
/// The key with the time at which the node's cluster was founded, in milliseconds since 1970.
pub const FOUNDED: &str = "founded";
/// The key with the node's largest named backlogs and the numbers of their messages, in JSON.
pub const INVENTORY: &str = "inventory";
/// The key of a node that stops without any waiting message.
pub const EMPTY: &str = "empty";
/// The key with the node's zone.
pub const ZONE: &str = "zone";
/// The addresses of a node that listens on all, for other nodes.
pub const LISTENS_AT: &str = "listens_at";
/// The outer addresses of the members that the node finds behind NAT, each as `NAME=ADDRESS`, separated by blanks.
pub const REACHED_AT: &str = "reached_at";
/// The key of a node without a data directory. Members stop looking for such a node after `tombstone_ttl`.
pub const DISKLESS: &str = "diskless";
/// The key with the node's status: `running`, [`DRAINING`], `stopped` or `left`.
pub const STATUS: &str = "status";
/// The status that a node announces when it is about to leave. Nodes that do not know this status treat the node as
/// running, which it is.
pub const DRAINING: &str = "draining";

/// Returns the key under which a set's head is published.
pub fn head_key(set: &str) -> String {
    format!("head.{set}")
}

/// Returns the value under [`HEIR_OF`]. It has the first origins that fit.
pub fn write_origins<'a>(origins: impl Iterator<Item = &'a ReplicaId>) -> String {
    let mut text = String::new();
    for origin in origins.map(|origin| format!("{}/{} ", origin.incarnation.0, origin.name)) {
        if text.len() + origin.len() <= ORIGINS_LEN_MAX {
            text += &origin;
        }
    }
    text
}

/// Reads the value under [`HEIR_OF`].
pub fn read_origins(text: &str) -> Vec<ReplicaId> {
    let read = |origin: &str| {
        let (incarnation, name) = origin.split_once('/')?;
        Some(ReplicaId {
            name: NodeName::parse(name).ok()?,
            incarnation: Incarnation(incarnation.parse().ok()?),
        })
    };
    text.split(' ').filter_map(read).collect()
}
