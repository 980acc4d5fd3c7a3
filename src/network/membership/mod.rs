//! The other nodes: which exist, where they are, and what this node holds for each.
//!
//! The [`Roster`] has the state of each member. A [`Peer`] stands for a name, and outlives the links and incarnations of that node. The folder opens no connection.
//!
//! For example, node B restarts while client `sensor` publishes to `room/temp` on node A with QoS 1. A's `Peer` for B
//! keeps the messages for B's subscribers, and sends them when the link to B's new incarnation is up.

mod members;
mod newcomers;
mod peer;
mod peers;
mod roster;

pub use members::{JoinProgress, MemberInfo, MemberTable, Observations, member_status};
pub use newcomers::NewMembersAndGroups;
pub use peer::{Destinations, ForwardStallReason, Peer, SharedMessageOrigin};
pub(crate) use peer::{Link, RelayPath, RelayedPeers};
pub use peers::Peers;
pub use roster::{OverdueVerdict, Roster, RosterTimes, Standing};
