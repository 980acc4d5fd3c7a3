//! The address of another machine.

use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::str::FromStr;

use rumormq_network::setup::MDNS_SEED;

/// The port on which a node listens for other nodes by default.
pub(super) const DEFAULT_CLUSTER_PORT: u16 = 7883;

/// `HOST:PORT`. HOST is a name or an address, and an IPv6 address is in brackets.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct HostPort {
    host: String,
    port: u16,
}

/// The text is not a valid [`HostPort`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not of the form HOST:PORT, such as node1.example.org:7883 or [2001:db8::1]:7883")]
pub struct InvalidHostPort;

impl HostPort {
    /// Longest host name, in bytes (RFC 1035).
    const MAX_HOST_LEN: usize = 253;

    /// Creates an address from a host without brackets and a port. Returns an error if the host is not valid.
    pub fn new(host: &str, port: u16) -> Result<HostPort, InvalidHostPort> {
        let is_address = host.parse::<IpAddr>().is_ok();
        let is_name = !host.is_empty()
            && host.len() <= HostPort::MAX_HOST_LEN
            && host.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-._".contains(&byte));
        if !is_address && !is_name {
            return Err(InvalidHostPort);
        }
        Ok(HostPort { host: host.to_owned(), port })
    }

    /// Reads the cluster address of another node. Without a port, it has the default one.
    pub fn of_node(text: &str) -> Result<HostPort, InvalidHostPort> {
        let in_brackets = text.strip_prefix('[').and_then(|it| it.strip_suffix(']'));
        match in_brackets.unwrap_or(text) {
            host if host.parse::<IpAddr>().is_ok() => HostPort::new(host, DEFAULT_CLUSTER_PORT),
            // A number alone is a port without a host.
            _ if text.contains(':') || text.parse::<u32>().is_ok() => text.parse(),
            _ => HostPort::new(text, DEFAULT_CLUSTER_PORT),
        }
    }

    /// Returns the entry of [`Config::join`](super::Config::join) that stands for the members which answer by mDNS.
    pub fn mdns() -> HostPort {
        HostPort { host: MDNS_SEED.to_owned(), port: 0 }
    }

    /// Returns the host, without brackets.
    pub fn host(&self) -> &str {
        &self.host
    }

    /// Returns the port.
    pub fn port(&self) -> u16 {
        self.port
    }
}

impl FromStr for HostPort {
    type Err = InvalidHostPort;

    fn from_str(text: &str) -> Result<HostPort, InvalidHostPort> {
        let (host, port) = text.rsplit_once(':').ok_or(InvalidHostPort)?;
        let host = match host.strip_prefix('[') {
            Some(rest) => {
                rest.strip_suffix(']').filter(|host| host.parse::<IpAddr>().is_ok()).ok_or(InvalidHostPort)?
            }
            None if host.contains(':') => return Err(InvalidHostPort),
            None => host,
        };
        match port.parse() {
            Ok(port) if port != 0 => HostPort::new(host, port),
            _ => Err(InvalidHostPort),
        }
    }
}

impl From<SocketAddr> for HostPort {
    fn from(address: SocketAddr) -> HostPort {
        HostPort { host: address.ip().to_string(), port: address.port() }
    }
}

impl fmt::Display for HostPort {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.host.contains(':') {
            true => write!(f, "[{}]:{}", self.host, self.port),
            false if *self == HostPort::mdns() => f.write_str(MDNS_SEED),
            false => write!(f, "{}:{}", self.host, self.port),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_without_a_port_has_the_default_one() {
        for (text, expected) in [
            ("pi", Some("pi:7883")),
            ("pi:1", Some("pi:1")),
            ("10.0.0.1", Some("10.0.0.1:7883")),
            ("2001:db8::1", Some("[2001:db8::1]:7883")),
            ("[::1]", Some("[::1]:7883")),
            ("[::1]:2", Some("[::1]:2")),
            ("7883", None),
            ("pi:", None),
            ("[pi]", None),
        ] {
            assert_eq!(HostPort::of_node(text).ok().map(|it| it.to_string()).as_deref(), expected, "{text}");
        }
    }
}
