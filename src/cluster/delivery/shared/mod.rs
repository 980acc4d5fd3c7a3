//! Messages of shared subscriptions between nodes.
//!
//! The publisher's node keeps a copy of each QoS 1 or 2 message until a member has acknowledged it, and gives it to
//! another member if that one is lost. Messages for which no member has room wait there in the group's
//! [backlog](rumormq_storage::backlog). The broker chooses the members; this folder knows only nodes.
//!
//! For example, a client of node A publishes to `jobs/print`, and `worker-1` on node B subscribes to `$share/g/jobs/#`.
//! If B dies before `worker-1` acknowledges the message, A sends its copy to `worker-2` on node C.

mod leases;
mod named_backlogs;
mod shares;
#[cfg(test)]
mod tests;
mod unacknowledged_shares;

pub use named_backlogs::{
    AppendedJob, BacklogChange, BacklogKey, NamedBacklogs, StoredGroupBacklog, StoredHistoryPage,
};
pub use shares::{SharedMessageKeepResult, SharedMessageStore};
