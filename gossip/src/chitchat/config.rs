use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use super::network::Datagrams;
use crate::ReplicaId;
use crate::seal::ClusterKeys;

/// The configuration of a node's membership.
pub struct MembershipConfig {
    /// The name of the cluster. Datagrams of other clusters are refused.
    pub cluster: String,
    /// The current start of this node.
    pub me: ReplicaId,
    /// The address at which other nodes reach this one.
    pub advertise: SocketAddr,
    /// The bound socket, for example a [`tokio::net::UdpSocket`].
    pub socket: Arc<dyn Datagrams>,
    /// Members to contact first, each as `HOST:PORT`. Names are resolved again every minute, and every five seconds
    /// while one of them cannot be resolved. If the sides of a split have forgotten each other, seeds also bring them
    /// together again.
    pub seeds: Vec<String>,
    /// How often a node gossips with three others. A shorter interval costs CPU and bandwidth; a longer one delays
    /// everything here in proportion. Keep `initial_interval` equal to this.
    pub gossip_interval: Duration,
    /// How many times the usual interval between two heartbeats a member may be silent before it counts as dead. At 8
    /// and below, packet loss makes live members count as dead; at 20, a crash is noticed after five seconds.
    pub phi: f64,
    /// The interval between heartbeats that is assumed for a member that is new or has returned. If it is too short,
    /// members count as dead while they join; if it is too long, a crash shortly after a join is noticed late.
    pub initial_interval: Duration,
    /// How long a dead member is remembered. Newcomers are told of it for half of that time.
    pub forget_after: Duration,
    /// Whether the node neither sends nor receives before [`Membership::speak`](super::Membership::speak) or
    /// [`Membership::listen`](super::Membership::listen). A node that does not know yet whether it may use its name must
    /// not be remembered under it.
    pub silent: bool,
    /// The keys that seal datagrams. With `None` they are only framed, which is for a trusted network.
    pub keys: Option<ClusterKeys>,
}

impl MembershipConfig {
    /// Creates a configuration with the default timing, which was measured with 3 to 50 nodes. At 30 % and 50 % loss no
    /// live member was declared dead in ten minutes. All nodes saw a crash within 1.0 to 1.9 s without loss, and within
    /// 1.6 to 2.8 s at 30 %. With twice the intervals all of these times double.
    pub fn new(
        cluster: impl Into<String>,
        me: ReplicaId,
        advertise: SocketAddr,
        socket: Arc<dyn Datagrams>,
    ) -> MembershipConfig {
        MembershipConfig {
            cluster: cluster.into(),
            me,
            advertise,
            socket,
            seeds: Vec::new(),
            gossip_interval: Duration::from_millis(150),
            phi: 12.0,
            initial_interval: Duration::from_millis(150),
            forget_after: Duration::from_secs(3600),
            silent: false,
            keys: None,
        }
    }
}
