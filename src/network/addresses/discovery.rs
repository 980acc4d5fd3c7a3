//! The services that a node announces by mDNS, and the members that it reads from those of others.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::ops::Range;

use ring::hmac;
use rumormq_gossip::NodeName;
use rumormq_gossip::seal::LinkPsk;
use rumormq_machine::mdns::MdnsService;

use super::NODE_ADDRESSES_PER_SOURCE_MAX;

/// The type of the service by which nodes find each other.
pub const MDNS_NODE_SERVICE_TYPE: &str = "_rumormq._tcp.local.";
const MDNS_MQTT_SERVICE_TYPE: &str = "_mqtt._tcp.local.";
/// The most bytes of a label in DNS.
const DNS_LABEL_BYTES_MAX: usize = 63;
/// The seconds for which a node's records are cached. Before they expire, all other nodes ask for them at the same
/// moment. So the time is long, and differs from node to node.
const MDNS_TTL_SECS_RANGE: Range<u32> = 3600..4500;

/// Makes and checks the mDNS records by which the nodes of one site recognise each other. The records carry tags
/// derived from the cookie, because two clusters may have the same name.
pub struct MdnsNodeBeacon {
    me: NodeName,
    site: String,
    /// One HMAC key for each accepted cookie, so that nodes find each other while the cookie changes.
    keys: Vec<hmac::Key>,
}

impl MdnsNodeBeacon {
    /// Creates the mDNS identity of the node `me`. `keys` are the link keys of the accepted cookies.
    pub fn new(me: NodeName, site: &str, keys: &[LinkPsk]) -> MdnsNodeBeacon {
        let keys = keys.iter().map(|key| hmac::Key::new(hmac::HMAC_SHA256, key.as_bytes())).collect();
        MdnsNodeBeacon { me, site: site.to_owned(), keys }
    }

    /// Returns the mDNS service that announces this node. Its instance name changes with the addresses and keys, so
    /// that no cache has outdated records under that name.
    pub fn service(&self, at: &[SocketAddr]) -> Option<MdnsService> {
        let tags = Vec::from_iter(self.cookie_hmac_tags(&self.me)).join(" ");
        let instance = format!(
            "rumormq-{}-{:08x}",
            self.cookie_hmac_tags(&self.me).next()?,
            crc32fast::hash(format!("{tags}{at:?}").as_bytes())
        );
        let text = vec![("node".to_owned(), self.me.to_string()), ("tags".to_owned(), tags)];
        let ttl = Some(
            MDNS_TTL_SECS_RANGE.start
                + crc32fast::hash(instance.as_bytes())
                    % (MDNS_TTL_SECS_RANGE.end - MDNS_TTL_SECS_RANGE.start),
        );
        Some(MdnsService { text, ttl, ..service(MDNS_NODE_SERVICE_TYPE, instance, at)? })
    }

    /// Returns the other nodes of this site among these services, with their addresses.
    pub fn members<'a>(
        &self,
        services: impl Iterator<Item = &'a MdnsService>,
    ) -> BTreeMap<NodeName, Vec<SocketAddr>> {
        let mut members = BTreeMap::<_, Vec<_>>::new();
        for (name, service) in services.filter_map(|it| Some((self.member_of(it)?, it))) {
            let addresses = members.entry(name).or_default();
            let usable = service.addresses.iter().filter(|ip| is_dialable_unicast(**ip));
            addresses.extend(usable.map(|ip| SocketAddr::new(*ip, service.port)));
            addresses.truncate(NODE_ADDRESSES_PER_SOURCE_MAX);
        }
        members
    }

    fn member_of(&self, service: &MdnsService) -> Option<NodeName> {
        let value =
            |key: &str| service.text.iter().find(|it| it.0.eq_ignore_ascii_case(key)).map(|it| &*it.1);
        let (name, tags) = (NodeName::parse(value("node")?).ok()?, value("tags")?);
        let is_member =
            name != self.me && self.cookie_hmac_tags(&name).any(|own| tags.split(' ').any(|tag| tag == own));
        is_member.then_some(name)
    }

    /// Returns an HMAC of the site and `name` for each accepted cookie. An outsider can replay these tags, but cannot
    /// forge tags for other names.
    fn cookie_hmac_tags(&self, name: &NodeName) -> impl Iterator<Item = String> {
        let text = format!("rumormq mdns {} {name}", self.site);
        self.keys.iter().map(move |key| hex::encode(&hmac::sign(key, text.as_bytes()).as_ref()[..8]))
    }
}

/// Returns the service by which devices find a node's listener for MQTT.
pub fn mqtt_service(name: &NodeName, at: &[SocketAddr]) -> Option<MdnsService> {
    let label = name.as_str().chars().map(|it| if it.is_ascii_alphanumeric() { it } else { '-' });
    service(MDNS_MQTT_SERVICE_TYPE, label.take(DNS_LABEL_BYTES_MAX).collect(), at)
}

fn service(kind: &str, instance: String, at: &[SocketAddr]) -> Option<MdnsService> {
    let addresses = at.iter().map(SocketAddr::ip).collect();
    Some(MdnsService {
        kind: kind.to_owned(),
        instance,
        addresses,
        port: at.first()?.port(),
        text: Vec::new(),
        ttl: None,
    })
}

fn is_dialable_unicast(ip: IpAddr) -> bool {
    let needs_interface = matches!(ip, IpAddr::V6(ip) if ip.is_unicast_link_local());
    !(ip.is_unspecified() || ip.is_multicast() || needs_interface)
}

/// Fuzzes the reading of mDNS records. Each line of `data` adds an address or a `KEY=VALUE` to a member's valid record.
#[cfg(any(test, fuzzing))]
pub fn fuzz(data: &[u8]) {
    let beacon = |name| MdnsNodeBeacon::new(NodeName::parse(name).expect("a name"), "", &[[1; 32].into()]);
    let mut service = beacon("b@pi").service(&[([192, 0, 2, 2], 7883).into()]).expect("a service");
    for line in String::from_utf8_lossy(data).lines() {
        match line.split_once('=') {
            Some((key, value)) => service.text.insert(0, (key.to_owned(), value.to_owned())),
            None => service.addresses.extend(line.parse::<IpAddr>()),
        }
    }
    for (name, addresses) in beacon("a@pi").members([&service].into_iter()) {
        assert!(name.as_str() != "a@pi" && addresses.len() <= NODE_ADDRESSES_PER_SOURCE_MAX);
        assert!(addresses.iter().all(|it| is_dialable_unicast(it.ip())));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_finds_only_other_nodes_with_its_site_and_one_of_its_cookies() {
        let beacon = |name, site, cookies: &[u8]| {
            let keys = Vec::from_iter(cookies.iter().map(|it| LinkPsk::from([*it; 32])));
            MdnsNodeBeacon::new(NodeName::parse(name).unwrap(), site, &keys)
        };
        let all = [
            beacon("a@pi", "s", &[1]),
            beacon("b@pi", "s", &[2, 1]),
            beacon("c@pi", "s", &[3]),
            beacon("d@pi", "t", &[1]),
        ];
        let mut services =
            Vec::from_iter(all.iter().flat_map(|it| it.service(&[([192, 0, 2, 1], 7883).into()])));
        services.push(services[1].clone());
        services[4].text[0].1 = "forged@pi".to_owned();
        assert!(all[0].members(services.iter()).keys().map(NodeName::as_str).eq(["b@pi"]));
    }
}
