//! The ports of a development cluster.

use std::net::{Ipv4Addr, SocketAddr, TcpListener, UdpSocket};

/// The ports of the nodes in a development cluster. Node n, counted from 0, has the MQTT port `base + n`. Its cluster
/// port is 6,000 above and its HTTP port 16,200 above. With the default base, the first node has 1883, 7883 and 18083.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct DevClusterPorts {
    base: u16,
}

impl DevClusterPorts {
    const CLUSTER: u16 = 6000;
    const WEBSOCKET: u16 = 6200;
    const HTTP: u16 = 16_200;
    /// Most nodes in a development cluster.
    pub(super) const MAX_NODES: u16 = 50;
    /// Highest base at which all nodes have valid ports.
    pub(super) const MAX_BASE: u16 = u16::MAX - DevClusterPorts::HTTP - DevClusterPorts::MAX_NODES;

    /// Creates the ports from `base`, which is at most [`DevClusterPorts::MAX_BASE`].
    pub(super) fn new(base: u16) -> DevClusterPorts {
        DevClusterPorts { base: base.min(DevClusterPorts::MAX_BASE) }
    }

    pub(super) fn mqtt(self, index: u16) -> SocketAddr {
        loopback(self.base + index)
    }

    pub(super) fn cluster(self, index: u16) -> SocketAddr {
        loopback(self.base + DevClusterPorts::CLUSTER + index)
    }

    /// Returns the usual address, or port 0 if that is in use. The node prints the one that it gets.
    pub(super) fn websocket(self, index: u16) -> SocketAddr {
        let usual = loopback(self.base + DevClusterPorts::WEBSOCKET + index);
        if TcpListener::bind(usual).is_ok() { usual } else { loopback(0) }
    }

    pub(super) fn http(self, index: u16) -> SocketAddr {
        loopback(self.base + DevClusterPorts::HTTP + index)
    }

    /// Returns the first port that is in use, with its purpose, or `None` if all are free.
    pub(super) fn first_port_in_use(self, nodes: u16) -> Option<(&'static str, SocketAddr, std::io::Error)> {
        let tcp = |address| TcpListener::bind(address).map(drop);
        let both = |address| tcp(address).and_then(|()| UdpSocket::bind(address).map(drop));
        for index in 0..nodes {
            let tried = [
                ("MQTT", self.mqtt(index), tcp(self.mqtt(index))),
                ("cluster", self.cluster(index), both(self.cluster(index))),
                ("HTTP", self.http(index), tcp(self.http(index))),
            ];
            for (what, address, result) in tried {
                if let Err(error) = result {
                    return Some((what, address, error));
                }
            }
        }
        None
    }
}

fn loopback(port: u16) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, port).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_base_gives_the_default_ports() {
        let ports = DevClusterPorts::new(1883);
        let of = |index| (ports.mqtt(index).port(), ports.cluster(index).port(), ports.http(index).port());
        assert_eq!(of(0), (1883, 7883, 18083));
        assert_eq!(of(2), (1885, 7885, 18085));
    }

    #[test]
    fn a_taken_port_is_named() {
        // Not every free port is the cluster port of a base.
        let bind = || UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let port = |held: &UdpSocket| held.local_addr().unwrap().port();
        let fits = |held: &UdpSocket| port(held) <= DevClusterPorts::MAX_BASE + DevClusterPorts::CLUSTER;
        let held = std::iter::repeat_with(bind).find(fits).unwrap();
        let port = port(&held);
        let ports = DevClusterPorts { base: port - DevClusterPorts::CLUSTER };
        let (what, address, _) = ports.first_port_in_use(1).expect("a taken port");
        // Other programs may use the MQTT and HTTP ports beside it. The cluster port is used by this test.
        assert!(what != "cluster" || address.port() == port, "{what} {address}");
    }
}
