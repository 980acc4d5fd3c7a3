//! The replicated sets, which all nodes have: routes, retained messages, claims, and users and bans.
//!
//! The broker sees a change under the same lock with which the set applies it, so the trie never differs from the set.
//! `rumormq_gossip` spreads the changes; this folder knows no sockets.
//!
//! For example, client `display` subscribes to `room/+` on node B, which adds the filter to the set of routes. When the
//! change reaches node A, it becomes a route to B in A's trie.

mod absent_members;
mod access;
mod claims;
mod convergence;
mod exclusive;
mod health_watch;
mod held_acks;
mod interest;
mod loss_reports;
mod origins;
mod own_routes;
mod published_wills;
mod replication;
mod retained;
mod retained_waiters;
#[cfg(test)]
mod route_bench;
mod route_changes;
mod status;
mod sync;
mod takeovers;
mod user_connections;

use std::ops::Deref;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use parking_lot::{MappedMutexGuard, Mutex, MutexGuard};
use rumormq_gossip::{IncarnationId, Node, SetId, Winner};
use rumormq_machine::clock;
use rumormq_machine::wakeups::AsyncCondvar;
use rumormq_network::ClusterTransport;
use tokio::sync::Notify;

use crate::cluster::context::ClusterContext;
use crate::cluster::delivery::forward::ForwardStreams;
use crate::cluster::observe::ConvergenceTracker;

pub use access::{AccessWatermark, FORGET_ORDER_KEY_PREFIX};
pub use claims::{Claim, ClaimValue, OwnClaimResult, RequestedSessionKind};
pub use health_watch::ClusterStatusWatcher;
use interest::SITE_LOCAL_SEQUENCE_BIT;
pub use interest::is_set_shown_in_status;
pub(crate) use origins::{PossiblePublishOrigins, PublishOrigins, UnresolvedOrigins};
pub use replication::{SetReplication, state_label};
pub use retained::{RetainedWriteOrder, SILENT_RETAINED_REMOVAL_MARK};
pub use status::ClusterStatus;
pub use takeovers::TAKEOVER_RECORD_KEY_PREFIX;

/// How long a node waits for the routes of a session's new owner. After that, it leaves the request that needs them
/// unanswered.
const NEW_OWNER_ROUTES_TIMEOUT: Duration = Duration::from_secs(2);

/// The replicated sets.
pub struct ReplicatedSets {
    context: Arc<ClusterContext>,
    transport: Arc<ClusterTransport>,
    streams: Arc<ForwardStreams>,
    watcher: Weak<dyn SetWatcher>,
    /// The replicated sets, and everything that must change together with them. While this is locked, a peer's lock or
    /// a shard of the router may be taken, but never a client's lock.
    replication: Mutex<SetReplication>,
    /// Wakes the task for periodic work when work is due earlier than planned.
    due_earlier: Notify,
    /// Notified when the sets may have changed.
    changed: AsyncCondvar,
    /// Whether routes are known to be missing.
    lacks_routes: AtomicBool,
    /// Whether [`ReplicatedSets::has_learnt_withdrawals`] has been true. It then stays true.
    has_learnt_withdrawals: AtomicBool,
    /// Notified when this node has begun a new incarnation, so that the membership protocol restarts with it.
    pub(super) restarted: Notify,
    /// The state of the cluster. All other locks of the cluster may be taken under this one.
    convergence: Mutex<ConvergenceTracker>,
    /// The origins from which publishes may still come.
    pub(crate) origins: PublishOrigins,
}

impl ReplicatedSets {
    pub(super) fn new(
        context: Arc<ClusterContext>,
        transport: Arc<ClusterTransport>,
        streams: Arc<ForwardStreams>,
        watcher: Weak<dyn SetWatcher>,
    ) -> ReplicatedSets {
        ReplicatedSets {
            replication: Mutex::new(SetReplication::new(&context.config, clock::now())),
            due_earlier: Notify::new(),
            changed: AsyncCondvar::default(),
            lacks_routes: AtomicBool::new(false),
            has_learnt_withdrawals: AtomicBool::new(false),
            restarted: Notify::new(),
            convergence: Mutex::new(ConvergenceTracker::new(clock::now())),
            origins: PublishOrigins::new(context.clone(), transport.clone(), streams.clone()),
            context,
            transport,
            streams,
            watcher,
        }
    }

    /// Returns whether routes of a linked peer are known to be missing here. That lasts at most for `puback_timeout`
    /// after its greeting.
    pub fn lacks_routes(&self) -> bool {
        self.lacks_routes.load(Ordering::Acquire)
    }

    /// Waits until this node knows the routes of `owner` up to `sequence`. Returns `false` if they do not arrive in
    /// time. The routes of a node that is no longer a member do not count.
    pub(in crate::cluster) async fn wait_for_routes_of(&self, owner: &IncarnationId, sequence: u64) -> bool {
        let deadline = clock::now() + NEW_OWNER_ROUTES_TIMEOUT + 8 * self.context.round_trip_to(owner);
        self.changed
            .wait_while(deadline, || {
                !self.replication.lock().knows_routes(owner, sequence & !SITE_LOCAL_SEQUENCE_BIT)
            })
            .await
    }

    /// Locks the sets, the membership and the link graph for reading. Changes go through
    /// [`ReplicatedSets::with_replication`](crate::cluster::Cluster::with_replication). Do not call this while a client is locked.
    pub(super) fn node(&self) -> impl Deref<Target = Node> + '_ {
        self.lock_node()
    }

    /// Like [`ReplicatedSets::node`], for the network, which also polls the sets.
    pub(super) fn lock_node(&self) -> MappedMutexGuard<'_, Node> {
        MutexGuard::map(self.replication.lock(), |replication| &mut replication.node)
    }

    /// Waits until the sets have work to do, at the latest until `latest`.
    pub(super) async fn wait_for_work(&self, latest: Instant) {
        let due = self.replication.lock().plan(latest);
        let _ = tokio::time::timeout_at(clock::timer(due), self.due_earlier.notified()).await;
    }

    /// Returns the hash of all sets, unless they are locked.
    pub(super) fn try_hash_of_all_sets(&self) -> Option<u32> {
        Some(self.replication.try_lock()?.node.summary())
    }

    /// Returns the sequence number of this node's last change of a set, or 0 if there is none. Other nodes may wait for that
    /// change, so it is not gathered any longer.
    pub(super) fn last_change(&self, set: SetId) -> u64 {
        self.with_replication(clock::now(), |it| {
            it.node.release_gathered(set);
            it.node.head(set).seq
        })
    }
}

/// Is told at once of changed claims and of a new incarnation. Claims are reported under the lock of the sets, so that
/// a node which has the session offers it to the new owner before it acknowledges the claim.
pub(crate) trait SetWatcher: Send + Sync {
    /// Handles a claim of another node that is the newest one for its session.
    fn handle_claim(&self, winner: &Winner);

    /// Handles the end of the newest claim for a session.
    fn handle_claim_ended(&self, latest: &Winner);

    /// Handles the beginning of a new incarnation of this node.
    fn handle_own_new_incarnation(&self);
}
