//! The connections of clients, as far as rules depend on them.

use std::net::IpAddr;

use ipnet::IpNet;
use smol_str::SmolStr;

/// The connection of a client, as far as rules depend on it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClientConnectionInfo {
    /// The client's address.
    pub address: Option<IpAddr>,
    /// The name in the client's certificate.
    pub certificate: Option<SmolStr>,
}

/// The connections that a rule applies to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum ConnectionCondition {
    /// Those from this network, and with this name in the client's certificate. `None` if that does not matter.
    With { from: Option<IpNet>, certificate: Option<SmolStr> },
    /// The next connection of an offline client, because it may be one that the rule applies to.
    Next,
}

impl ConnectionCondition {
    pub const ALL: ConnectionCondition = ConnectionCondition::With { from: None, certificate: None };
}
