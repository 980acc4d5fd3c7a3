//! Carries frames to other nodes, on any network from a LAN to a shared radio channel. The crate must not know sessions,
//! replicas, handovers or the broker.
//!
//! | the door | |
//! |---|---|
//! | send this to that node | [`Peer::forward`], [`Peer::send`], [`NetworkContext::send_letter`] |
//! | receive | [`LocalNode`], [`FrameReceiver`] |
//! | the state of each path | [`Peer::is_reachable`], [`Peer::delay`], [`NetworkContext::path_to`] |
//! | the members | [`Roster`], [`MemberTable`], [`ClusterTransport::announce`] |
//!
//! For example, a replica gives a frame for its keeper to [`NetworkContext`], which queues it for the keeper's path. `hop`
//! sorts it into a class by its kind, `window` gives that class its turn, and `link` encrypts it.
//!
//! Invariant: links, gauges, queues, the dialer and QUIC are private, and only the owner of the [`Network`] sees the send window.
//! Streams, replicas and handovers get a [`PathDelay`](rumormq_stream::PathDelay), which says how long to wait and how much to queue.
//!
//! A module uses only those below it in this table, and a test checks that.
//!
//! | module | job |
//! |---|---|
//! | `fuzz` | reads any bytes as what peers send |
//! | `connections` | has the tasks that dial, accept, read and write |
//! | `paths` | publishes this node's links, and gives each peer its path |
//! | `local_node` | is the interface to the node above |
//! | `transport` | has the secrets and the membership gossip, and chooses the nodes to dial |
//! | `context` | has what all parts use: the other nodes and the paths to them |
//! | `wan_link` | is the WAN link, the one connection between two sites |
//! | `membership` | knows the other nodes: the roster has the state of each |
//! | `counters`, `config` | have the counters and the settings |
//! | `hop` | queues and packs the frames of many nodes for one link or WAN link |
//! | `window` | limits the unanswered bytes to all slow peers together |
//! | `link` | opens a connection between two nodes |
//! | `quic` | has connections that survive loss, on the socket of the membership gossip |
//! | `link_state` | judges links, and computes the paths through them |
//! | `dialer` | decides when a node is dialled again |
//! | `addresses` | knows where nodes may be reached, while their addresses change |
//! | `sites` | works out the paths to other sites |
//! | `time` | decides the cluster's time |

#![cfg_attr(not(test), warn(clippy::disallowed_methods))]

mod addresses;
mod config;
mod connections;
mod context;
mod counters;
mod dialer;
#[cfg(any(test, fuzzing))]
pub mod fuzz;
mod hop;
mod link;
mod link_state;
mod local_node;
mod membership;
mod paths;
mod quic;
mod sites;
mod time;
mod transport;
mod wan_link;
mod window;

use std::sync::Arc;

pub use context::{NetworkContext, SiteRoutes};
pub use link::{LinkError, decode_frame_body};
pub use local_node::{FrameReceiver, LocalNode, LockedSets};
pub use membership::{
    Destinations, JoinProgress, MemberInfo, MemberTable, NewMembersAndGroups, OverdueVerdict, Peer, Peers,
    Roster, SharedMessageOrigin, Standing, member_status,
};
pub use time::{CLOCK_VOTERS_MAX, ClockReading, ClusterClock, MEMBER_CLOCK_LEAD_MAX};
pub use transport::{ClusterTransport, Handshakes, NodeAddressTracker};

/// The settings and the sockets with which a node starts its network.
pub mod setup {
    pub use crate::addresses::{MDNS_SEED, NetworkRanks, OwnAddressSettings, listening_at};
    pub use crate::config::NetworkConfig;
    pub use crate::connections::ClusterSockets;
    pub use crate::link::{AdvertisedAddresses, LinkTls, LinkTlsError, LinkTlsFiles};
    pub use crate::link_state::TransportChoice;
    pub use crate::sites::{DEFAULT_SITE, SiteConfig, SiteHandshakeSettings, SiteName, WaitFor};
    pub use crate::transport::{Downtime, InvitationHandler, NameTaken, SecretsError};
}

/// Counters and read-only views, for operators.
pub mod status {
    pub use crate::context::{SiteStatus, WanLinkStatus};
    pub use crate::counters::{
        BottleneckLink, CONVERGENCE_PATIENCE, ForwardCounters, NetworkCounters, counter,
        counter_without_name, labelled, register,
    };
    pub use crate::link_state::{LinkStatus, LinkTransport, PathStatus};
    pub use crate::membership::ForwardStallReason;
    pub use crate::transport::LinkConfigConflict;
    pub use crate::wan_link::WanLinkCounters;
    pub use crate::window::SharedSendWindow;
}

/// The link protocol without a node, for invitations and for programs that play a peer.
pub mod protocol {
    pub use crate::hop::{HopDecoderOutput, SlowHopReader};
    pub use crate::link::{
        EstablishedStream, Halves, HandshakeError, LinkCredentials, LinkHello, LinkSecurityPreamble,
        NOISE_HANDSHAKE_MESSAGE_LEN, NoiseInitiator, ProtocolRange, SUPPORTED_PROTOCOLS, SecureChannel,
        UnauthenticatedConnection, prologue, respond_to_noise_handshake, shake_hands,
    };
}

/// The state of the tasks that connect a node to others. [`LocalNode`] has the methods that start and drive them.
pub struct Network {
    context: Arc<NetworkContext>,
    transport: Arc<ClusterTransport>,
    paths: paths::PeerPaths,
    /// The sites as last reviewed. The lock of the replicated sets is taken under this one.
    site_review: parking_lot::Mutex<connections::LastSeenSiteTopology>,
}

impl Network {
    /// Creates a network without links.
    pub fn new(transport: Arc<ClusterTransport>) -> Network {
        let context = transport.context.clone();
        let paths = paths::PeerPaths::new(context.clone(), transport.clone());
        Network { context, transport, paths, site_review: Default::default() }
    }

    /// Returns the limit on unanswered bytes to the slow peers of this site.
    pub fn send_window(&self) -> &window::SharedSendWindow {
        &self.context.window
    }
}
