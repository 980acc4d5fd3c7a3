//! Connects a node to the others of its cluster. The broker above is known here only as a [`host::Host`].
//!
//! | folder | state | job |
//! |---|---|---|
//! | [`membership`] | in [`ClusterContext`] | knows the other nodes |
//! | [`transport`] | [`ClusterTransport`] | finds the other nodes, and keeps links to them |
//! | [`link`] | | is one connection between two nodes |
//! | [`relay`] | | carries frames through a third node |
//! | [`sites`] | in [`ClusterContext`] | knows the other sites, and the ways to their members |
//! | `line` | | is the one connection between two sites |
//! | [`sets`] | [`Sets`] | has the data of all nodes: subscribers of this node become elements, and those of other nodes become routes of the trie |
//! | [`forward`] | [`Streams`] | sends publishes to other nodes, and keeps them until these have them |
//! | [`shared`] | [`SharedCopies`] | keeps messages of shared subscriptions until a member has them |
//! | [`handover`] | [`Handovers`] | moves sessions between nodes |
//! | [`readers`] | [`Readers`] | reads streams for sessions that are behind in them |
//! | [`copies`] | [`Copies`] | lets sessions survive the loss of their machine |
//! | [`protocol_5`] | | translates for nodes of the release before |
//! | [`observe`] | [`AdminRpc`] | has counters and events, and asks all nodes an operator's questions |

pub mod config;
mod context;
pub mod copies;
pub mod forward;
mod founding;
pub mod handover;
pub mod host;
mod lifecycle;
mod line;
pub mod link;
pub mod membership;
pub mod observe;
pub mod protocol_5;
pub mod readers;
pub mod relay;
pub mod sets;
pub mod shared;
pub mod sites;
mod tick;
pub mod transport;
pub mod wakeups;

use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use rumormq_gossip::Stamp;

pub use config::ClusterConfig;
pub use context::ClusterContext;
use copies::Copies;
pub use forward::{SavedStreams, Streams, origin_of};
use founding::ClusterAge;
use handover::Handovers;
use host::Host;
#[cfg(any(test, fuzzing))]
pub(crate) use line::fuzz as fuzz_line;
pub use membership::Peer;
use observe::AdminRpc;
pub use observe::{Answered, Answerer, IncomingCall, Unanswered};
use readers::Readers;
pub use sets::{AccessWatermark, ClusterStatus, RetainAt, Retained, Sets, state_label};
use shared::SharedCopies;

use crate::machine::clock;
pub use transport::{ClusterTransport, Downtime, Endpoint, NameTaken, SecretsError};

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
    /// Messages of shared subscriptions that no member has acknowledged.
    pub shared: SharedCopies,
    /// Sessions that move.
    pub handovers: Handovers,
    /// Sessions that are behind.
    pub readers: Readers,
    open_replays: protocol_5::OpenReplays,
    /// Copies of sessions.
    pub copies: Copies,
    /// When the cluster was founded.
    pub age: ClusterAge,
    /// Questions of operators.
    pub admin_rpc: AdminRpc,
    /// The sites as last reviewed. The lock of the replicated sets is taken under this one.
    site_review: parking_lot::Mutex<sites::Review>,
}

impl Cluster {
    /// Creates the state of a node that has no contact to others yet.
    pub fn new(mut config: ClusterConfig, host: Arc<dyn Host>) -> Cluster {
        let (keys, tls) = (config.keys.take(), config.tls.take());
        let context = Arc::new(ClusterContext::new(config, host));
        Cluster {
            sets: Sets::new(context.clone()),
            transport: ClusterTransport::new(context.clone(), keys, tls),
            streams: Streams::new(context.clone()),
            shared: SharedCopies::new(context.clone()),
            handovers: Handovers::new(context.clone()),
            readers: Readers::new(context.clone()),
            open_replays: Default::default(),
            copies: Copies::new(context.clone()),
            age: ClusterAge::new(context.config.founded),
            admin_rpc: AdminRpc::default(),
            site_review: Default::default(),
            context,
        }
    }
}

/// Returns the milliseconds since 1970, by the [time of the cluster](clock::cluster_time). Returns 0 for a time before 1970.
pub fn wall_clock_ms() -> u64 {
    since_1970().as_millis() as u64
}

/// Returns the time on the wall clock with the precision of stamps.
fn wall_clock_stamp() -> Stamp {
    Stamp::at(since_1970())
}

fn since_1970() -> Duration {
    clock::cluster_time().duration_since(UNIX_EPOCH).unwrap_or_default()
}
