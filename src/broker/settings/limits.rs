//! The limits of the broker for its clients.

use std::sync::Arc;
use std::time::Duration;

use rumormq_router::Strategy;
use rumormq_session::SessionLimits;

use super::capabilities::Capabilities;

/// Limits for clients and their sessions. See `docs/reference/limits.md`.
#[derive(Clone, Debug)]
pub struct Limits {
    /// Largest packet a client may send, in bytes. Clients get it in CONNACK as Maximum Packet Size. A lower value saves
    /// memory if many large messages arrive at once; if it is too low, messages that your clients need are refused.
    pub max_packet_size: u32,
    /// Longest client identifier, in bytes.
    pub max_client_id_len: usize,
    /// The most open client connections on a node.
    pub max_connections: usize,
    /// The most sessions on a node, of connected and offline clients together.
    pub max_sessions: usize,
    /// The most subscriptions of one client.
    pub max_subscriptions: usize,
    /// The most levels of a topic filter, and of the topic of a retained message. Each level costs memory on every node.
    pub max_filter_levels: usize,
    /// Longest topic filter, in bytes. The subscriptions of a client take up to this size times `max_subscriptions`.
    pub max_filter_len: usize,
    /// The most topic filters in a SUBSCRIBE or UNSUBSCRIBE packet. The node handles them all at once.
    pub max_filters_per_subscribe: usize,
    /// The most SUBSCRIBEs of a client that may wait for other nodes. Beyond that, the node stops reading from the client.
    pub max_pending_subscribes: usize,
    /// The most topic aliases that a client may set on its connection.
    pub topic_alias_maximum: u16,
    /// Longest time that the persistent session of an offline client is kept. Clients of 3.1.1 with `clean session = 0` get
    /// this time, because they cannot ask for another one.
    pub max_session_expiry: Duration,
    /// Longest time from accepting a connection to its CONNACK.
    pub connect_timeout: Duration,
    /// Largest CONNECT, and AUTH before CONNACK, in bytes. It limits what a client may send before it is authenticated.
    /// The packet includes the will, which can take 64 KiB, the user name and the password.
    pub max_connect_size: u32,
    /// The most memory for CONNECTs that are not answered yet, for all clients together. It covers CONNECTs that arrive in
    /// pieces or wait for an answer, and the data after them. A small CONNECT that arrives in one piece and is answered at
    /// once takes none of it.
    pub max_connecting_bytes: usize,
    /// The most clients that may wait for a password check. A check takes about 20 ms of a core. If more clients wait than
    /// can be checked within the connect timeout, the last ones wait in vain.
    pub max_pending_authentications: usize,
    /// Limits against clients that are broken or hostile.
    pub rates: RateLimits,
    /// The most bans of clients, users and addresses in the cluster. Every node has them all, and a connect looks up a few of
    /// them.
    pub max_bans: usize,
    /// The most users that `rumormq users` may add. Every node has them all.
    pub max_users: usize,
    /// The most retained messages that a node stores.
    pub max_retained_messages: usize,
    /// The most bytes of retained messages, including the levels of their topics.
    pub max_retained_bytes: usize,
    /// How a shared subscription chooses the member that gets a message. The strategies are `random`, `round_robin`,
    /// `local_first`, `hash_client`, `hash_topic` or `sticky`. It must be the same on all nodes.
    pub shared_strategy: Strategy,
    /// The acknowledgement time from which a connected client is recorded as slow. The time runs from the message's arrival
    /// at the node. A lower value records more clients, at the cost of a check for each acknowledgement. Zero records no
    /// client and costs nothing.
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
    /// The most connections that the node accepts per second. 0: no limit. Further connections wait until they are accepted.
    /// With a lower number, a fleet returns more slowly after an outage, and its TLS handshakes and passwords take less of
    /// the processor at a time.
    pub max_connect_rate: usize,
    /// The most new connections per second from one address. 0: no limit. Further connections are closed. Clients behind one
    /// router or proxy share an address.
    pub max_connect_rate_per_address: usize,
    /// The most open connections from one address. 0: no limit. Further connections are closed.
    pub max_connections_per_address: usize,
    /// The most publishes per second from one client. 0: no limit. The node reads more slowly from a client that exceeds it.
    /// If the number is too low, its publishes are late, and it may miss the answers to its pings.
    pub max_message_rate: usize,
    /// The most bytes per second from one client. 0: no limit. The node reads more slowly from a client that exceeds it.
    pub max_byte_rate: usize,
    /// The memory use of the process above which new connections are refused. 0: no limit. It must leave room for the
    /// machine's other programs, and exceed what the usual number of clients needs.
    pub max_memory: usize,
    /// The delay of the node's tasks above which new connections are refused. 0: no limit. With a lower value, short peaks of
    /// load refuse clients. A higher value gives connected clients less protection.
    pub max_lag: Duration,
    /// The number of failed authentications in a minute after which an address is banned. 0: never. Behind a router or proxy,
    /// one client with a wrong password keeps out all others.
    pub ban_after_failures: u32,
    /// The number of connects in a minute after which a client is banned. 0: never.
    pub ban_after_connects: u32,
    /// The duration of a ban by `ban_after_failures` or `ban_after_connects`.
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

/// Returns whether a message of this many bytes could not cross a link, and would block all that follows it there. No packet
/// makes such a message, whatever `max_packet_size` is, so only imports and stored data have to be checked.
pub fn is_too_large_for_links(bytes: usize) -> bool {
    // A frame also has the message's recipients, and a packet ends 1 MiB below the frame.
    bytes > rumormq_wire::frame::MAX_BODY_LEN - (3 << 18)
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
