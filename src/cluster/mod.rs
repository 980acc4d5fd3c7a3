//! Connects a node to the others of its cluster. The broker above is known here only as a [`host::Host`].
//!
//! For example, client `display` subscribes to `room/temp` on node B, and `sets` brings that route to node A. When a
//! client of A publishes to `room/temp` with QoS 1, `delivery` keeps the message until B confirms it, and
//! [`rumormq_network`] carries it there.
//!
//! A module uses only those below it in this table, and a test checks that.
//!
//! | module | part | job |
//! |---|---|---|
//! | `driver` | | drives the parts: at the start and the end, when they have work, and with what other nodes send |
//! | `custody` | | moves sessions between nodes, and lets them survive the loss of their machine |
//! | `requests` | `InterNodeRequests` | sends requests to other nodes, and answers theirs |
//! | `sets` | `ReplicatedSets` | has the data of all nodes: subscribers of this node become elements, and those of other nodes become routes of the trie |
//! | `delivery` | | sends publishes to other nodes, and keeps them until these have them |
//! | `context` | `ClusterContext` | has what all parts use: settings, broker, other nodes and the paths to them |
//! | `observe`, `config` | | have counters and events, and the settings |
//! | `host` | | is the interface to the broker |

pub mod config;
pub mod context;
pub mod custody;
pub mod delivery;
mod driver;
pub mod host;
pub mod observe;
pub mod requests;
pub mod sets;

use std::sync::{Arc, Weak};

use rumormq_gossip::Winner;
use rumormq_network::{ClusterTransport, Network};

pub use config::ClusterConfig;
pub use context::ClusterContext;
use custody::catch_all::CatchAllRoutes;
use custody::founding::ClusterAge;
use custody::handover::Handovers;
use custody::heirs::EndedOriginForwarder;
use custody::pins::MovedSessionPins;
use custody::readers::CatchUpReaders;
use custody::replicas::Replicas;
pub use delivery::forward::{ForwardStreams, SavedForwardPositions};
use delivery::shared::SharedMessageStore;
use host::Host;
pub use host::RetainedWrite;
use requests::InterNodeRequests;
use sets::SetWatcher;
pub use sets::{AccessWatermark, ClusterStatus, ReplicatedSets, RetainedWriteOrder, state_label};

/// A node as a member of its cluster. It composes its parts, and passes them what other nodes send.
pub struct Cluster {
    /// The settings, the broker, the other nodes, the counters and the events.
    pub context: Arc<ClusterContext>,
    /// The data that all nodes have.
    pub sets: Arc<ReplicatedSets>,
    /// The links to other nodes, and the means to find these.
    pub transport: Arc<ClusterTransport>,
    /// The tasks that carry frames.
    pub network: Network,
    /// Keeps publishes for members whose routes are not known.
    pub catch_all: Arc<CatchAllRoutes>,
    /// Publishes on their way from and to other nodes.
    pub streams: Arc<ForwardStreams>,
    /// Messages of shared subscriptions that no member has acknowledged.
    pub shared: Arc<SharedMessageStore>,
    /// Moves sessions between nodes.
    pub handovers: Arc<Handovers>,
    /// Fetches missed messages from their origins, for sessions that have moved to this node.
    pub readers: Arc<CatchUpReaders>,
    /// Makes origins keep the messages that sessions which have moved off this node have still to fetch.
    pub pins: Arc<MovedSessionPins>,
    heirs: Arc<EndedOriginForwarder>,
    /// Sends this node's replica to its keeper, and holds the replicas of other nodes.
    pub replicas: Arc<Replicas>,
    /// When the cluster was founded.
    pub age: Arc<ClusterAge>,
    /// Requests between nodes.
    pub requests: Arc<InterNodeRequests>,
}

impl Cluster {
    /// Creates the state of a node that has no contact to others yet.
    pub fn new(mut config: ClusterConfig, host: Arc<dyn Host>) -> Arc<Cluster> {
        let (keys, tls) = (config.keys.take(), config.tls.take());
        let context = Arc::new(ClusterContext::new(config, host));
        Arc::new_cyclic(|cluster: &Weak<Cluster>| {
            let transport = Arc::new(ClusterTransport::new(context.network.clone(), keys, tls));
            let age = Arc::new(ClusterAge::new(context.config.founded));
            let streams = Arc::new(ForwardStreams::new(context.clone()));
            let sets = Arc::new(ReplicatedSets::new(
                context.clone(),
                transport.clone(),
                streams.clone(),
                cluster.clone(),
            ));
            let catch_all = Arc::new(CatchAllRoutes::new(
                context.clone(),
                transport.clone(),
                streams.clone(),
                sets.clone(),
            ));
            let shared = Arc::new(SharedMessageStore::new(context.clone()));
            let requests = Arc::new(InterNodeRequests::new(context.clone(), transport.clone()));
            let pins = Arc::new(MovedSessionPins::new(context.clone(), streams.clone(), sets.clone()));
            let readers =
                Arc::new(CatchUpReaders::new(context.clone(), streams.clone(), sets.clone(), pins.clone()));
            let heirs = Arc::new(EndedOriginForwarder::new(
                context.clone(),
                transport.clone(),
                streams.clone(),
                sets.clone(),
                readers.clone(),
            ));
            let handovers = Arc::new(Handovers::new(
                context.clone(),
                streams.clone(),
                sets.clone(),
                pins.clone(),
                readers.clone(),
            ));
            let replicas = Arc::new(Replicas::new(
                context.clone(),
                transport.clone(),
                age.clone(),
                streams.clone(),
                sets.clone(),
                catch_all.clone(),
                shared.clone(),
                readers.clone(),
                heirs.clone(),
                handovers.clone(),
            ));
            Cluster {
                network: Network::new(transport.clone()),
                context,
                transport,
                age,
                streams,
                sets,
                catch_all,
                shared,
                requests,
                readers,
                pins,
                heirs,
                handovers,
                replicas,
            }
        })
    }
}

impl SetWatcher for Cluster {
    fn handle_claim(&self, winner: &Winner) {
        self.handovers.handle_winning_peer_claim(winner);
    }

    fn handle_claim_ended(&self, latest: &Winner) {
        if let Ok(id) = std::str::from_utf8(latest.entry.key()) {
            self.handovers.handle_claims_cleared(id);
        }
    }

    fn handle_own_new_incarnation(&self) {
        self.replicas.begin_replica_anew();
    }
}
