//! The limits of the broker for its clients.

use std::sync::Arc;
use std::time::Duration;

use super::capabilities::Capabilities;
use crate::router::Strategy;
use crate::session::SessionLimits;

/// Limits for clients and their sessions. See `docs/limits.md`.
#[derive(Clone, Debug)]
pub struct Limits {
    /// Largest packet a client may send, in bytes. It is announced as Maximum Packet Size. A lower value saves
    /// memory if many large messages arrive at once; if it is too low, messages that your clients need are refused.
    pub max_packet_size: u32,
    /// Longest client identifier, in bytes.
    pub max_client_id_len: usize,
    /// Open client connections.
    pub max_connections: usize,
    /// Sessions, with and without a connection.
    pub max_sessions: usize,
    /// Subscriptions of one client.
    pub max_subscriptions: usize,
    /// Levels of a topic filter, and of the topic of a retained message. Each level costs memory on every node.
    pub max_filter_levels: usize,
    /// Longest topic filter, in bytes. The subscriptions of a client take up to this size times
    /// [`Limits::max_subscriptions`].
    pub max_filter_len: usize,
    /// Topic filters of a SUBSCRIBE or UNSUBSCRIBE packet. The node handles them all at once.
    pub max_filters_per_subscribe: usize,
    /// SUBSCRIBEs of a client that may wait for other nodes. Beyond that, the node stops reading from the
    /// client.
    pub max_pending_subscribes: usize,
    /// Topic aliases a client may set on its connection.
    pub topic_alias_maximum: u16,
    /// Longest time that a session outlives its connection. Clients of 3.1.1 with `clean session = 0` get this time,
    /// because they cannot ask for another one.
    pub max_session_expiry: Duration,
    /// Longest time from accepting a connection to its CONNACK.
    pub connect_timeout: Duration,
    /// Largest CONNECT, and AUTH before CONNACK, in bytes. It limits what a client may send before it is authenticated.
    /// The packet includes the will, which can take 64 KiB, the user name and the password.
    pub max_connect_size: u32,
    /// Memory of all clients together for CONNECTs that arrive in pieces or wait for an answer, and for the data after
    /// them. A small CONNECT that arrives in one piece and is answered at once takes none of it.
    pub max_connecting_bytes: usize,
    /// Clients whose passwords wait for a check. A check takes about 20 ms of a core. If more clients wait than can be
    /// checked within the connect timeout, the last ones wait in vain.
    pub max_pending_authentications: usize,
    /// Limits against clients that are broken or hostile.
    pub rates: RateLimits,
    /// Bans of clients, users and addresses in the cluster. Every node has them all, and a connect looks up a few of
    /// them.
    pub max_bans: usize,
    /// Users that `rumormq users` adds while the nodes run. Every node has them all.
    pub max_users: usize,
    /// Retained messages.
    pub max_retained_messages: usize,
    /// Bytes of retained messages, including the levels of their topics.
    pub max_retained_bytes: usize,
    /// The rule by which the member of a group is chosen that gets a message: `random`, `round_robin`, `local_first`,
    /// `hash_client`, `hash_topic` or `sticky`. It must be the same on all nodes.
    pub shared_strategy: Strategy,
    /// A connected client is noted as slow if it takes this long to acknowledge a message, counted from the message's
    /// arrival at the node. A lower value notes more clients, at the cost of a check for each acknowledgement. Zero
    /// notes no client and costs nothing.
    pub slow_subscriber_threshold: Duration,
    /// Optional features of MQTT that clients may use.
    pub capabilities: Capabilities,
    /// Limits of each session.
    pub session: Arc<SessionLimits>,
}

/// How much clients may do in a second, and what happens to those that fail or connect again and again. 0 turns a limit
/// off.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RateLimits {
    /// Connections that the node accepts in a second; 0: any number. More wait until they are accepted. With a lower
    /// number, a fleet returns more slowly after an outage, and its TLS handshakes and passwords take less of the
    /// processor at a time.
    pub max_connect_rate: usize,
    /// Connections of one address in a second; 0: any number. More are closed. Clients behind one router or proxy share
    /// an address.
    pub max_connect_rate_per_address: usize,
    /// Open connections of one address; 0: any number. More are closed.
    pub max_connections_per_address: usize,
    /// Publishes of a client in a second; 0: any number. The client is read from more slowly. If the number is too low,
    /// its publishes are late, and it may miss the answers to its pings.
    pub max_message_rate: usize,
    /// Bytes of a client in a second, with the same effect; 0: any number.
    pub max_byte_rate: usize,
    /// Memory of the process in bytes, beyond which new connections are refused; 0: never. It must leave room for the
    /// machine's other programs, and exceed what the clients need that connect at a usual time.
    pub max_memory: usize,
    /// New connections are refused while the node's tasks run this late; 0: never. With a lower value, short peaks
    /// refuse clients; a higher one protects those that are connected less.
    pub max_lag: Duration,
    /// An address is banned after it has failed to authenticate so often in a minute; 0: never. Behind a router or
    /// proxy, one client with a wrong password keeps out all others.
    pub ban_after_failures: u32,
    /// A client is banned after it has connected so often in a minute; 0: never.
    pub ban_after_connects: u32,
    /// How long these bans last.
    pub ban_time: Duration,
}

impl Default for RateLimits {
    fn default() -> Self {
        RateLimits {
            max_connect_rate: 0,
            max_connect_rate_per_address: 0,
            max_connections_per_address: 0,
            max_message_rate: 0,
            max_byte_rate: 0,
            max_memory: 0,
            max_lag: Duration::ZERO,
            ban_after_failures: 0,
            ban_after_connects: 0,
            ban_time: Duration::from_secs(600),
        }
    }
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            max_packet_size: 1 << 20,
            max_client_id_len: 1024,
            max_connections: 1_000_000,
            max_sessions: 1_000_000,
            max_subscriptions: 100_000,
            max_filter_levels: 128,
            max_filter_len: 4096,
            max_filters_per_subscribe: 1024,
            max_pending_subscribes: 64,
            topic_alias_maximum: 32,
            max_session_expiry: Duration::from_secs(7 * 24 * 3600),
            connect_timeout: Duration::from_secs(10),
            max_connect_size: 128 << 10,
            max_connecting_bytes: 64 << 20,
            max_pending_authentications: 1000,
            rates: RateLimits::default(),
            max_bans: 10_000,
            max_users: 100_000,
            max_retained_messages: 1_000_000,
            max_retained_bytes: 1 << 30,
            shared_strategy: Strategy::default(),
            slow_subscriber_threshold: Duration::ZERO,
            capabilities: Capabilities::default(),
            session: Arc::default(),
        }
    }
}
