//! Shared subscriptions: each message goes to one member of a group, anywhere in the cluster.
//!
//! A QoS 1 or 2 message stays with some node until a member has acknowledged it. The folder does not know how messages
//! travel between nodes.

mod backlogs;
mod dispatch;
mod groups;
mod held_shares;
mod offer;
mod room;

pub use groups::ShareGroups;
