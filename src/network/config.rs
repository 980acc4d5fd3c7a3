//! The settings of a node's network.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use rumormq_gossip::IncarnationId;
use rumormq_storage::backlog::BlockStore;
use rumormq_storage::store::StoredMembers;
use rumormq_stream::ForwardLimits;
use rumormq_wire::{DISKLESS_NODE_KEY, LINK_PROTOCOL_KEY, NODE_STATUS_KEY, NODE_ZONE_KEY};

use crate::addresses::OwnAddressSettings;
use crate::link::{AdvertisedAddresses, SUPPORTED_PROTOCOLS};
use crate::link_state::TransportChoice;
use crate::sites::SiteConfig;

/// The settings of the network, resolved.
#[derive(Clone)]
pub struct NetworkConfig {
    /// The name of the cluster. Nodes of other clusters are refused.
    pub cluster: String,
    /// This incarnation of this node.
    pub incarnation_id: IncarnationId,
    /// The addresses that this node announces to others.
    pub advertise: AdvertisedAddresses,
    /// The announced address for other nodes, resolved.
    pub advertise_socket: SocketAddr,
    /// How the node follows its addresses, and finds those of others.
    pub addressing: OwnAddressSettings,
    /// The members to contact first, each `HOST:PORT`.
    pub seeds: Vec<String>,
    /// Whether the node has never had the state of the cluster to which its seeds lead, and serves no clients without it.
    pub awaits_cluster: bool,
    /// The members that this node knew before it was restarted.
    pub remembered: StoredMembers,
    /// Whether this node has no data directory.
    pub is_diskless: bool,
    /// The data directory's record of this node's previous incarnation.
    pub last_run: rumormq_storage::store::LastIncarnationState,
    /// Whether all other members had left the cluster before this node was restarted.
    pub was_last: bool,
    /// The transport that this node wants for links.
    pub transport: TransportChoice,
    /// Settings of the replicated sets.
    pub gossip: rumormq_gossip::Config,
    /// Time between two rounds of membership gossip.
    pub gossip_interval: Duration,
    /// The threshold of the failure detector.
    pub phi: f64,
    /// How long a node that has its cluster's state waits for a peer before it serves clients alone.
    pub join_grace: Duration,
    /// Longest time that a publish waits for a live node that is silent.
    pub puback_timeout: Duration,
    /// The site of this node.
    pub site: SiteConfig,
    /// The zone of this node.
    pub zone: Option<String>,
    /// Limits of the forward buffer of each peer.
    pub forward: ForwardLimits,
    /// Most bytes of all forward buffers together. A message that waits for several peers counts for each of them.
    pub forward_total_bytes: usize,
    /// The blocks of this node's backlogs, which the broker has, too.
    pub blocks: Arc<BlockStore>,
}

impl NetworkConfig {
    /// Returns the values that membership gossip publishes about this node.
    pub(crate) fn published_keys(&self) -> Vec<(String, String)> {
        let zone = self.zone.clone().map(|zone| (NODE_ZONE_KEY.to_owned(), zone));
        let others = [
            (NODE_STATUS_KEY.to_owned(), "running".to_owned()),
            (LINK_PROTOCOL_KEY.to_owned(), SUPPORTED_PROTOCOLS.max.to_string()),
        ];
        let diskless = self.is_diskless.then(|| (DISKLESS_NODE_KEY.to_owned(), "1".to_owned()));
        zone.into_iter().chain(diskless).chain(others).collect()
    }
}
