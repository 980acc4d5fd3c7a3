//! The node's name and the addresses that other nodes and clients are told.

use std::net::{IpAddr, SocketAddr};

use super::host_port::DEFAULT_CLUSTER_PORT;
use super::{Config, ConfigError, HostPort, NodeName};

impl Config {
    /// Returns the node's name: the configured one, or `rumormq@HOST`. HOST is the address of `cluster` if that names
    /// one. Otherwise it is the machine's name if any listener is open to other machines, and loopback if none is.
    /// A node that joins from another port of loopback than the default one is `rumormq-PORT@HOST`.
    pub fn node_name(&self) -> Result<NodeName, ConfigError> {
        if let Some(name) = &self.node {
            return Ok(name.clone());
        }
        let cluster = self.cluster.ip();
        let clients = self.client_listeners().map(|(_, address)| address);
        let closed = [self.cluster, self.http].into_iter().chain(clients).all(|it| it.ip().is_loopback());
        let host = match closed || !(cluster.is_unspecified() || cluster.is_loopback()) {
            true => cluster.to_string(),
            false => hostname::get().map(|name| name.to_string_lossy().into_owned()).unwrap_or_default(),
        };
        // A node that joins on loopback is not the only one of its machine.
        let port = self.cluster.port();
        let is_further =
            cluster.is_loopback() && !self.join.is_empty() && ![0, DEFAULT_CLUSTER_PORT].contains(&port);
        let suffix = if is_further { format!("-{port}") } else { String::new() };
        NodeName::parse(&format!("rumormq{suffix}@{host}")).map_err(|_| ConfigError::HostName(host))
    }
}

/// Returns the address at which a listener of the node is reached. That is the configured one, or the host of the
/// node's name with the bound port. A listener on loopback can be reached only there, whatever the name is. Returns
/// `None` if neither address could be reached.
pub fn advertised(explicit: Option<&HostPort>, name: &NodeName, bound: SocketAddr) -> Option<HostPort> {
    match explicit {
        Some(explicit) => Some(explicit.clone()),
        None if bound.ip().is_loopback() => Some(bound.into()),
        None if bound.ip().is_unspecified() && is_local(name.host()) => None,
        None => HostPort::new(name.host(), bound.port()).ok(),
    }
}

/// Returns whether a host means the local machine on every machine.
fn is_local(host: &str) -> bool {
    match host.parse::<IpAddr>() {
        Ok(ip) => ip.is_loopback() || ip.is_unspecified(),
        Err(_) => host == "localhost" || host.starts_with("localhost."),
    }
}
