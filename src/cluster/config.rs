//! The settings of a node's part in its cluster.

use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::seal::ClusterKeys;
use rumormq_network::setup::{LinkTls, NetworkConfig};

/// The settings of the cluster, resolved.
#[derive(Clone)]
pub struct ClusterConfig {
    /// The settings that the network has, too.
    pub network: NetworkConfig,
    /// The keys that protect the traffic between nodes. `None` on loopback.
    pub keys: Option<ClusterKeys>,
    /// Certificates for links. `None` if only the cookie protects them.
    pub tls: Option<Arc<LinkTls>>,
    /// When this node's cluster was founded, as stored before the restart, in milliseconds since 1970.
    pub founded: Option<u64>,
    /// Time after which a step of a session's move is tried again.
    pub takeover_timeout: Duration,
    /// How long a node that sees fewer than half of the members leaves their sessions and wills alone.
    pub minority_wait: Duration,
    /// Most bytes of the copies of shared messages that other nodes have. They are kept until a member has acknowledged
    /// the message.
    pub max_shared_bytes: usize,
}

impl Deref for ClusterConfig {
    type Target = NetworkConfig;

    fn deref(&self) -> &NetworkConfig {
        &self.network
    }
}
