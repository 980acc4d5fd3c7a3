//! Tracks the addresses at which nodes can be reached. A node is identified by its name, and addresses are only hints.
//!
//! For example, DHCP gives node `b` a new address. Node `a` learns it by gossip or mDNS and dials it, so messages on
//! `alarms/1` reach the client `panel` on `b` again.
//!
//! | source of a hint | what it proves |
//! |---|---|
//! | the address that a node advertised at its start | that it was there. It is also the node's address in membership gossip, which cannot change |
//! | the addresses that it announces, if it listens on all | that its machine has them. Other machines may have the same |
//! | another member, which sees the node behind NAT | that the node was reached there, or has connected from that host |
//! | an answer by mDNS | nothing |
//! | the handshake of a link | that the node is there now. Only this changes a remembered address |
//!
//! The folder has no task and reads no clock. `transport` drives it.

mod book;
mod choice;
mod discovery;
mod gossip_socket;
mod outer;
mod search;

use std::net::SocketAddr;

pub use book::AddressBook;
pub use choice::{NetworkRanks, PresentNetwork};
#[cfg(any(test, fuzzing))]
pub use discovery::fuzz;
pub use discovery::{MDNS_NODE_SERVICE_TYPE, MdnsNodeBeacon, mqtt_service};
pub use gossip_socket::{GossipAddressRedirects, GossipSocket};
pub use outer::NatPublicAddresses;
pub use search::MdnsSearch;

/// The seed that stands for the members which answer by mDNS.
pub const MDNS_SEED: &str = "mdns";
/// The most addresses of one node, from one source.
pub const NODE_ADDRESSES_PER_SOURCE_MAX: usize = 16;

/// The settings for a node's own addresses.
#[derive(Clone, Debug)]
pub struct OwnAddressSettings {
    /// The address to which the cluster port is bound.
    pub bound: SocketAddr,
    /// Whether the node announces the addresses of its machine, and follows their changes.
    pub announces: bool,
    /// Whether the advertised cluster, MQTT and HTTP addresses, in this order, follow the machine's first IP address.
    pub advertises_first: [bool; 3],
    /// Whether the node finds members by mDNS.
    pub discovers: bool,
    /// The bound address for MQTT, if devices are to find it by mDNS.
    pub mqtt_service: Option<SocketAddr>,
    /// The networks that links prefer.
    pub ranks: NetworkRanks,
}

/// Returns the addresses at which a listener bound to `bound` is reached. `machine` has the machine's IP addresses.
pub fn listening_at(bound: SocketAddr, machine: &[std::net::IpAddr]) -> Vec<SocketAddr> {
    if !bound.ip().is_unspecified() {
        return vec![bound];
    }
    let served = machine.iter().filter(|ip| bound.is_ipv6() || ip.is_ipv4());
    served.take(NODE_ADDRESSES_PER_SOURCE_MAX).map(|ip| SocketAddr::new(*ip, bound.port())).collect()
}

/// Returns addresses as the value of a key in membership gossip.
pub fn write_addresses(addresses: &[SocketAddr]) -> String {
    Vec::from_iter(addresses.iter().map(SocketAddr::to_string)).join(" ")
}

/// Reverses [`write_addresses`].
pub fn read_addresses(text: &str) -> Vec<SocketAddr> {
    text.split(' ').filter_map(|it| it.parse().ok()).take(NODE_ADDRESSES_PER_SOURCE_MAX).collect()
}
