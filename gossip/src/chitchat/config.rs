use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use super::network::Datagrams;
use crate::IncarnationId;
use crate::seal::ClusterKeys;

/// The configuration of a node's membership.
pub struct MembershipConfig {
    /// The name of the cluster. Datagrams of other clusters are refused.
    pub cluster: String,
    /// The current start of this node.
    pub me: IncarnationId,
    /// The address at which other nodes reach this one.
    pub advertise: SocketAddr,
    /// The bound socket, for example a [`tokio::net::UdpSocket`].
    pub socket: Arc<dyn Datagrams>,
    /// Members to contact first, each as `HOST:PORT`. Names are resolved again every minute, and every five seconds
    /// while one of them cannot be resolved. If the sides of a split have forgotten each other, seeds also bring them
    /// together again.
    pub seeds: Vec<String>,
    /// The unit of all times here. On a fast network, a node probes a neighbour twice in `phi` intervals, and waits for two thirds
    /// of that time before a verdict. A shorter interval costs CPU and bandwidth; a longer one delays verdicts in proportion.
    pub gossip_interval: Duration,
    /// The intervals after which a silent member is usually taken for dead. The measured delay of the network is added. With a low
    /// value, a process that stands still for a moment counts as dead.
    pub phi: f64,
    /// Has no effect, because members are judged by probes and not by heartbeats.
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
    /// Creates a configuration with the default timing. On a fast network, all nodes see a crash within 3 s, and within 5 s at 30 % loss.
    pub fn new(
        cluster: impl Into<String>,
        me: IncarnationId,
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
