//! Works out the addresses that a node advertises, and whether they follow those of its machine.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use rumormq_gossip::NodeName;
use rumormq_machine::socket;
use rumormq_network::setup::{
    AdvertisedAddresses, MDNS_SEED, NetworkRanks, OwnAddressSettings, listening_at,
};

use crate::config::{Config, ConfigError, advertised};

/// The addresses of a node at its start.
pub(super) struct OwnAddresses {
    pub advertise: AdvertisedAddresses,
    /// The advertised address for other nodes, resolved.
    pub socket: SocketAddr,
    pub addressing: OwnAddressSettings,
}

impl OwnAddresses {
    /// Returns the addresses of a node whose listeners for nodes, for MQTT and for HTTP are `bound` to these.
    pub async fn of(
        config: &Config,
        name: &NodeName,
        bound: [SocketAddr; 3],
    ) -> Result<OwnAddresses, ConfigError> {
        let explicit = [&config.advertise_cluster, &config.advertise_mqtt, &config.advertise_http];
        let is_open = |at: usize| explicit[at].is_none() && bound[at].ip().is_unspecified();
        // A node that listens on all addresses needs no host in its name. Many machines resolve their own name to loopback, but a
        // name that the operator has chosen may lead here on the other machines.
        let is_label = config.has_generated_name
            || (config.finds_members || is_open(0))
                && name.host().parse::<IpAddr>().is_err()
                && resolve(&format!("{}:1", name.host()), bound[0]).await.is_none_or(|it| {
                    it.ip().is_loopback() && (config.finds_members || config.node.is_none())
                });
        let [cluster, mqtt, http] = [0, 1, 2].map(|at| match is_label && explicit[at].is_none() {
            true => Some(first_listener_address(bound[at]).to_string()),
            false => advertised(explicit[at].as_ref(), name, bound[at]).map(|it| it.to_string()),
        });
        let advertise =
            AdvertisedAddresses { cluster: cluster.unwrap_or_else(|| bound[0].to_string()), mqtt, http };
        let socket =
            resolve(&advertise.cluster, bound[0]).await.ok_or_else(|| ConfigError::NothingToAdvertise {
                listener: "cluster",
                bound: bound[0],
                host: name.host().to_owned(),
            })?;
        let discovers = config.finds_members || config.join.iter().any(|seed| seed.to_string() == MDNS_SEED);
        let addressing = OwnAddressSettings {
            bound: bound[0],
            announces: is_open(0) && (is_label || discovers || !socket.ip().is_loopback()),
            advertises_first: [0, 1, 2].map(|at| is_label && is_open(at)),
            discovers: discovers && !bound[0].ip().is_loopback(),
            mqtt_service: config.announce_mqtt.then_some(bound[1]),
            ranks: NetworkRanks(config.preferred_networks.clone()),
        };
        Ok(OwnAddresses { advertise, socket, addressing })
    }
}

/// Returns the first address of a listener. A machine may get its addresses only after the node has started.
fn first_listener_address(bound: SocketAddr) -> SocketAddr {
    let first =
        socket::own_addresses().ok().and_then(|machine| listening_at(bound, &machine).first().copied());
    first.unwrap_or((Ipv4Addr::LOCALHOST, bound.port()).into())
}

/// Resolves a host name to an address, of the same family as the bound one if possible. Returns the bound address if
/// the name cannot be resolved and other machines can reach that address.
async fn resolve(host: &str, bound: SocketAddr) -> Option<SocketAddr> {
    let found: Vec<SocketAddr> = socket::resolve(host).await.unwrap_or_default();
    let of_family = found.iter().find(|address| address.is_ipv4() == bound.is_ipv4());
    let bound = (!bound.ip().is_unspecified()).then_some(bound);
    of_family.or(found.first()).copied().or(bound)
}
