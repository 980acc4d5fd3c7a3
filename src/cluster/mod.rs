//! Connects a node to the others of its cluster. The broker above is known here only as a [`host::Host`].
//!
//! | folder | state | job |
//! |---|---|---|
//! | [`membership`] | in [`ClusterContext`] | knows the other nodes |
//! | [`transport`] | [`ClusterTransport`] | finds the other nodes, and keeps links to them |
//! | [`link`] | | is one connection between two nodes |
//! | [`relay`] | | carries frames through a third node |
//! | [`sets`] | [`Sets`] | has the data of all nodes: subscribers of this node become elements, and those of other nodes become routes of the trie |
//! | [`forward`] | [`Streams`] | sends publishes to other nodes, and keeps them until these have them |
//! | [`shared`] | in [`Streams`] | keeps messages of shared subscriptions until a member has them |
//! | [`handover`] | [`Handovers`] | moves sessions between nodes |
//! | [`copies`] | [`Copies`] | lets sessions survive the loss of their machine |
//! | [`observe`] | `AdminRpc` | has counters and events, and asks all nodes an operator's questions |

pub mod config;
mod context;
pub mod copies;
pub mod forward;
pub mod handover;
pub mod host;
mod lifecycle;
pub mod link;
pub mod membership;
pub mod observe;
pub mod relay;
pub mod sets;
pub mod shared;
mod tick;
pub mod transport;
pub mod wakeups;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant, SystemTime, UNIX_EPOCH};

use rumormq_gossip::{SetId, Stamp};

pub use config::ClusterConfig;
pub use context::ClusterContext;
use copies::Copies;
pub use forward::{SavedStreams, Streams, origin_of};
use handover::Handovers;
use host::Host;
pub use lifecycle::NameTaken;
use membership::KnownPeers;
pub use membership::{ForwardDrop, Peer};
use observe::AdminRpc;
pub use observe::{Answered, Answerer, ClusterStatus, Unanswered};
pub use sets::{AccessWatermark, Retained, Sets, state_label};
use sets::{ROUTES, Replication, WhenSettled};
pub use transport::{ClusterTransport, Endpoint, SecretsError};
use transport::{Secrets, seeds};

use crate::topic::SubscriptionFilter;

/// A node as a member of its cluster. Each part has its own state and locks. Work for several parts at once is done
/// here.
pub struct Cluster {
    /// The settings, the broker, the other nodes, the counters and the events.
    pub context: Arc<ClusterContext>,
    /// The data that all nodes have.
    pub sets: Sets,
    /// The links to other nodes, and the means to find these.
    pub transport: ClusterTransport,
    /// Publishes on their way from and to other nodes.
    pub streams: Streams,
    /// Sessions that move.
    pub handovers: Handovers,
    /// Copies of sessions.
    pub copies: Copies,
    /// Questions of operators.
    questions: AdminRpc,
}

impl Cluster {
    /// Creates the state of a node that has no contact to others yet.
    pub fn new(mut config: ClusterConfig, host: Arc<dyn Host>) -> Cluster {
        let known = KnownPeers::new(config.known.clone(), config.gossip.tombstone_ttl, Instant::now());
        let seeds = seeds(&config, &known);
        let secrets = Secrets::new(&config.cluster, config.keys.take(), config.tls.take());
        let context = Arc::new(ClusterContext::new(config, host));
        Cluster {
            sets: Sets::new(context.clone()),
            transport: ClusterTransport::new(context.clone(), known, &seeds, secrets),
            streams: Streams::new(context.clone()),
            handovers: Handovers::new(context.clone()),
            copies: Copies::new(context.clone()),
            questions: AdminRpc::default(),
            context,
        }
    }

    /// Adds the routes for a subscriber of this node with the filters `granted`. Those in `new` it did not have before.
    /// Returns the sequence number for [`Cluster::when_routed`].
    pub fn add_interest(
        &self,
        new: &[SubscriptionFilter],
        granted: &[SubscriptionFilter],
        now: Instant,
    ) -> u64 {
        self.with_replication(now, |replication| {
            replication.add_interest(new, granted, &*self.context.host, now)
        })
    }

    /// Removes a subscriber of these filters.
    pub fn remove_interest<'a>(
        &self,
        filters: impl IntoIterator<Item = &'a SubscriptionFilter>,
        now: Instant,
    ) {
        self.with_replication(now, |replication| {
            for filter in filters {
                replication.remove_interest(filter, &*self.context.host, now);
            }
        });
    }

    /// Updates these shared subscriptions, because members have connected or disconnected.
    pub fn refresh_groups(&self, shares: &[SubscriptionFilter], now: Instant) {
        self.with_replication(now, |replication| {
            for share in shares {
                replication.refresh_group(share, &*self.context.host, now);
            }
        });
    }

    /// Calls `then` when every live peer that can be reached has applied the route `sequence`, or the wait has timed
    /// out. The argument is the number of peers that have not.
    pub fn when_routed(&self, sequence: u64, now: Instant, then: WhenSettled) {
        self.with_replication(now, |replication| replication.when_settled(ROUTES, sequence, now, then));
    }

    /// Like [`Cluster::when_routed`], for a change of any set.
    fn when_settled(&self, set: SetId, sequence: u64, now: Instant, then: WhenSettled) {
        self.with_replication(now, |replication| replication.when_settled(set, sequence, now, then));
    }

    /// Changes the replicated sets. Then sends their messages, and handles the effects of the change.
    fn with_replication<R>(&self, now: Instant, change: impl FnOnce(&mut Replication) -> R) -> R {
        let mut replication = self.sets.replication.lock();
        let result = change(&mut replication);
        let effects = replication.drain(
            &self.context.peers,
            &self.handovers,
            &*self.context.host,
            &self.context.counters,
            now,
        );
        if replication.is_due_earlier() {
            self.sets.due_earlier.notify_one();
        }
        let behind = replication.is_behind(now);
        let was_behind = self.sets.behind.swap(behind, Ordering::AcqRel);
        drop(replication);
        if was_behind && !behind {
            self.context.host.handle_caught_up();
        }
        effects.run(self, now);
        result
    }
}

/// Returns the milliseconds since 1970 on this machine's clock. Returns 0 for a time before 1970.
pub fn wall_clock_ms() -> u64 {
    since_1970().as_millis() as u64
}

/// Returns the time on the wall clock with the precision of stamps.
fn wall_clock_stamp() -> Stamp {
    Stamp::at(since_1970())
}

fn since_1970() -> Duration {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default()
}
