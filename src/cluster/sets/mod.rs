//! The replicated sets, which all nodes have: routes, retained messages, claims, and users and bans.
//!
//! The broker sees a change under the same lock with which the set applies it, so the trie never differs from the set.
//! `rumormq_gossip` spreads the changes; this folder knows no sockets.

mod access;
mod exclusive;
mod interest;
mod presence;
mod replication;
mod retained;
mod retained_waiters;
#[cfg(test)]
mod route_bench;
mod route_changes;
mod status;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_gossip::ReplicaId;
use tokio::sync::Notify;

use super::context::ClusterContext;
pub use access::AccessWatermark;
pub(super) use interest::{RETAINED, SESSIONS};
pub use interest::{ROUTES, SETS};
pub use replication::state_label;
pub(super) use replication::{Replication, WhenSettled};
pub use retained::Retained;
pub use status::ClusterStatus;

/// How long a node waits for the routes that it is asked about. After that it does not answer.
const ROUTES_PATIENCE: Duration = Duration::from_secs(2);
/// The time between two checks for the routes.
const CHECK_EVERY: Duration = Duration::from_millis(2);

/// The replicated sets.
pub struct Sets {
    pub(super) context: Arc<ClusterContext>,
    /// The replicated sets, and everything that must change together with them. While this is locked, a peer's lock or
    /// a shard of the router may be taken, but never a client's lock.
    pub(super) replication: Mutex<Replication>,
    /// Wakes the task for periodic work when work is due earlier than planned.
    pub(super) due_earlier: Notify,
    /// Whether routes are known to be missing.
    pub(super) behind: AtomicBool,
    /// Notified when the sets have begun a new incarnation, which the membership has to take over.
    pub(super) restarted: Notify,
}

impl Sets {
    pub(super) fn new(context: Arc<ClusterContext>) -> Sets {
        Sets {
            replication: Mutex::new(Replication::new(&context.config, Instant::now())),
            due_earlier: Notify::new(),
            behind: AtomicBool::new(false),
            restarted: Notify::new(),
            context,
        }
    }

    /// Returns whether routes of a linked peer are known to be missing here. That lasts at most for `puback_timeout`
    /// after its greeting.
    pub fn is_behind(&self) -> bool {
        self.behind.load(Ordering::Acquire)
    }

    /// Returns the current incarnation of this node.
    pub fn me(&self) -> ReplicaId {
        self.replication.lock().node.me().clone()
    }

    /// Returns whether the replica is a member, or was one until recently.
    pub(super) fn is_member(&self, replica: &ReplicaId) -> bool {
        self.replication.lock().node.member_state(replica).is_some()
    }

    /// Waits until this node knows the routes of `owner` up to `sequence`. Returns `false` if they do not arrive in
    /// time. The routes of a node that is no longer a member do not count.
    pub(in crate::cluster) async fn learns_routes(&self, owner: &ReplicaId, sequence: u64) -> bool {
        if sequence == 0 {
            return true; // It has none.
        }
        let deadline = tokio::time::Instant::now() + ROUTES_PATIENCE;
        loop {
            {
                let replication = self.replication.lock();
                let applied = replication.node.applied(ROUTES, owner);
                let is_gone = !replication.node.is_member(owner);
                if is_gone || applied.is_some_and(|head| head.seq >= sequence) {
                    return true;
                }
            }
            if tokio::time::Instant::now() > deadline {
                return false;
            }
            tokio::time::sleep(CHECK_EVERY).await;
        }
    }
}
