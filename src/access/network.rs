//! The networks that clients' addresses belong to.

use std::net::IpAddr;

use ipnet::IpNet;

/// Returns the network that one user typically has: a single IPv4 address, or a /64 of IPv6 addresses.
pub fn single_user_network_of(address: IpAddr) -> IpNet {
    // An IPv6 listener sees IPv4 clients with mapped addresses.
    let address = address.to_canonical();
    let prefix = if address.is_ipv4() { 32 } else { 64 };
    // The prefix is not longer than the address.
    IpNet::new(address, prefix).map_or(IpNet::from(address), |network| network.trunc())
}

/// Reads an address or a network, such as `10.0.0.5` or `10.0.0.0/8`. Bits of the address behind the prefix are
/// ignored.
pub fn parse_network(text: &str) -> Option<IpNet> {
    match text.parse::<IpAddr>() {
        Ok(address) => Some(address.to_canonical().into()),
        Err(_) => Some(text.parse::<IpNet>().ok()?.trunc()),
    }
}

/// Returns the network around an address for each of these lengths of the prefix, if the address has as many bits.
pub fn networks_around<'a>(
    address: IpAddr,
    prefixes: impl IntoIterator<Item = &'a u8>,
) -> impl Iterator<Item = IpNet> {
    // An IPv6 listener sees IPv4 clients with mapped addresses.
    let address = address.to_canonical();
    prefixes.into_iter().filter_map(move |prefix| Some(IpNet::new(address, *prefix).ok()?.trunc()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ipv6_addresses_of_one_user_are_one_network() {
        let network = |text: &str| single_user_network_of(text.parse().expect("an address")).to_string();
        assert_eq!(network("2001:db8:1:2::3"), "2001:db8:1:2::/64");
        assert_eq!(network("2001:db8:1:2:ffff::"), "2001:db8:1:2::/64");
        assert_eq!(network("::ffff:10.0.0.1"), "10.0.0.1/32");
    }
}
