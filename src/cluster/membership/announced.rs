//! The keys and values that nodes announce about themselves by gossip.

/// The key with the name of the node's keeper.
pub const KEEPER: &str = "keeper";
/// The key with the name of a keeper that has only the node's wills.
pub const WILLS_KEEPER: &str = "wills_keeper";
/// The key with the number of the last copy that a keeper has got completely. Older copies are not needed.
pub const COPIED: &str = "copied";
/// The key of a value that stays the same while the process runs, even if the node has to take another
/// incarnation.
pub const PROCESS: &str = "process";
/// The key that tells that the node has found its sessions on its disk.
pub const RESTORED: &str = "restored";
/// The status that a node announces when it is about to leave. Nodes that do not know this status treat the node as
/// running, which it is.
pub const DRAINING: &str = "draining";

/// Returns the key under which a set's head is published.
pub fn head_key(set: &str) -> String {
    format!("head.{set}")
}
