//! The frames and messages between nodes, and the keys that a node announces. The crate does no I/O, and must not know
//! how frames travel or what a node does with them.
//!
//! For example, client `sensor` publishes to `room/temp` with QoS 1 on node A, and node B has a subscriber. A sends a
//! `FORWARD` frame with stream position 42, and B answers with a `FORWARD_ACK` for 42.

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

mod announced;
pub mod custody;
pub mod forward;
pub mod frame;
pub mod gossip;
pub mod held;
pub mod kind;
mod letters;
mod purpose;
mod rebalance;
pub mod relay;
mod share_reports;

pub use announced::{
    AWAITED_KEEPERS_KEY, BACKLOGS_FULL_KEY, BLOCKS_DECLINED_FOR_NODES_KEY, CLUSTER_FOUNDED_AT_KEY,
    DISKLESS_NODE_KEY, FAILING_DISK_KEY, FORMER_KEEPER_KEY, HEIR_OF_ORIGINS_KEY, JOIN_PROGRESS_KEY,
    KEEPER_NAME_KEY, KNOWS_ALL_MEMBERS_KEY, LARGEST_BACKLOGS_KEY, LAST_COMPLETE_REPLICA_KEY,
    LAST_FOUND_INCARNATION_KEY, LINK_PROTOCOL_KEY, LISTEN_ADDRESSES_KEY, MEMBER_NAT_ADDRESSES_KEY,
    NODE_STATUS_DRAINING, NODE_STATUS_KEY, NODE_ZONE_KEY, PROCESS_IDENTITY_KEY, RECOVERY_STATUS_KEY,
    RECOVERY_STATUS_RESUMED, REPLICATION_WORK_LEFT_KEYS, STOPS_WITHOUT_BACKLOG_KEY, WILLS_KEEPER_KEY,
    latest_change_gossip_key, read_origins, write_origins,
};
pub use letters::{ReliableFrameHead, ReliableFrameReceiver, ReliableFrameSender};
pub use purpose::{BytesByPurpose, TrafficPurpose};
pub use rebalance::{GroupMemberLoad, GroupRebalanceMessage};
use rumormq_gossip::IncarnationId;
use rumormq_router::GroupMemberSelector;
pub use share_reports::{SharedDeliveryReport, SharedDeliveryReportAck, SharedDeliveryReportOutbox};

/// Returns the number that identifies an incarnation as the origin of publishes. It is the same on all nodes (FNV-1a).
pub fn origin_id_of(incarnation_id: &IncarnationId) -> u64 {
    let bytes = incarnation_id.name.as_str().bytes().chain(incarnation_id.incarnation.0.to_le_bytes());
    bytes.fold(0xcbf2_9ce4_8422_2325, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3))
}

/// Returns the hash of a node's name, which identifies the node in the [`GroupMemberSelector`] of a group's member.
pub fn node_name_hash(name: &str) -> u64 {
    GroupMemberSelector::affinity_key_of(name)
}
