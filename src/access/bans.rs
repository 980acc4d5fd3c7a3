//! Bans: clients that may not connect, by client identifier, user name or address.

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::net::IpAddr;
use std::sync::atomic::{AtomicUsize, Ordering};

use ipnet::IpNet;
use parking_lot::RwLock;
use serde::{Deserialize, Serialize};

use super::network::{networks_around, parse_network};

/// The clients that a ban is for.
#[derive(Clone, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum BanTarget {
    /// The client with this identifier.
    Client(Box<str>),
    /// All clients of this user.
    User(Box<str>),
    /// All clients with an address in this network.
    Address(IpNet),
}

/// The details of a ban.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ban {
    /// The reason, for operators.
    #[serde(default)]
    pub reason: Option<String>,
    /// When it began, in milliseconds since 1970.
    #[serde(default)]
    pub since_ms: u64,
    /// When it ends, in milliseconds since 1970. `None` if it stays until it is lifted.
    #[serde(default)]
    pub until_ms: Option<u64>,
}

/// The bans in force.
#[derive(Debug, Default)]
pub struct Bans {
    /// The number of bans. While it is 0, a check costs no more than reading it.
    count: AtomicUsize,
    index: RwLock<BanIndex>,
}

#[derive(Debug, Default)]
struct BanIndex {
    bans: HashMap<BanTarget, Ban>,
    /// The lengths of the banned networks' prefixes, each with the number of networks. An address has one network of
    /// each length to look up.
    prefixes: BTreeMap<u8, usize>,
}

impl BanTarget {
    /// Returns the target for an address or a network, such as `10.0.0.5` or `10.0.0.0/8`. Bits of the address behind
    /// the prefix are ignored.
    pub fn address(text: &str) -> Option<BanTarget> {
        parse_network(text).map(BanTarget::Address)
    }

    /// Returns the target with this name, as its `Display` writes it.
    pub fn parse(name: &str) -> Option<BanTarget> {
        let (kind, value) = name.split_once('/')?;
        match kind {
            "client" => Some(BanTarget::Client(value.into())),
            "user" => Some(BanTarget::User(value.into())),
            "address" => BanTarget::address(value),
            _ => None,
        }
    }
}

/// Writes the kind and the value, with a slash between them.
impl fmt::Display for BanTarget {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BanTarget::Client(id) => write!(f, "client/{id}"),
            BanTarget::User(name) => write!(f, "user/{name}"),
            BanTarget::Address(network) => write!(f, "address/{network}"),
        }
    }
}

impl Ban {
    /// Returns whether the ban has ended at this time, in milliseconds since 1970.
    pub fn has_ended(&self, now_ms: u64) -> bool {
        self.until_ms.is_some_and(|until| until <= now_ms)
    }
}

impl Bans {
    /// Returns the number of bans.
    pub fn len(&self) -> usize {
        self.count.load(Ordering::Relaxed)
    }

    /// Returns whether there are no bans.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Adds a ban, or replaces the one for the same target.
    pub fn insert(&self, target: BanTarget, ban: Ban) {
        let mut index = self.index.write();
        let prefix = network_prefix_len(&target);
        if index.bans.insert(target, ban).is_none()
            && let Some(prefix) = prefix
        {
            *index.prefixes.entry(prefix).or_default() += 1;
        }
        self.count.store(index.bans.len(), Ordering::Relaxed);
    }

    /// Removes a ban.
    pub fn remove(&self, target: &BanTarget) {
        let mut index = self.index.write();
        if index.bans.remove(target).is_some()
            && let Some(prefix) = network_prefix_len(target)
            && let Some(networks) = index.prefixes.get_mut(&prefix)
        {
            *networks -= 1;
            if *networks == 0 {
                index.prefixes.remove(&prefix);
            }
        }
        self.count.store(index.bans.len(), Ordering::Relaxed);
    }

    /// Returns the ban for this target, if there is one.
    pub fn get(&self, target: &BanTarget) -> Option<Ban> {
        self.index.read().bans.get(target).cloned()
    }

    /// Returns whether a client with these properties is banned at this time, in milliseconds since 1970.
    pub fn has(&self, id: &str, username: Option<&str>, address: Option<IpAddr>, now_ms: u64) -> bool {
        if self.is_empty() {
            return false;
        }
        let index = self.index.read();
        let is_banned = |target: BanTarget| index.bans.get(&target).is_some_and(|ban| !ban.has_ended(now_ms));
        is_banned(BanTarget::Client(id.into()))
            || username.is_some_and(|name| is_banned(BanTarget::User(name.into())))
            || address.is_some_and(|address| {
                networks_around(address, index.prefixes.keys())
                    .any(|network| is_banned(BanTarget::Address(network)))
            })
    }

    /// Calls `visit` with each ban, in no order. Connects wait meanwhile.
    pub fn for_each(&self, mut visit: impl FnMut(&BanTarget, &Ban)) {
        self.index.read().bans.iter().for_each(|(target, ban)| visit(target, ban));
    }
}

fn network_prefix_len(target: &BanTarget) -> Option<u8> {
    match target {
        BanTarget::Address(network) => Some(network.prefix_len()),
        BanTarget::Client(_) | BanTarget::User(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ban(until_ms: Option<u64>) -> Ban {
        Ban { until_ms, ..Ban::default() }
    }

    fn bans(names: &[&str]) -> Bans {
        let bans = Bans::default();
        for name in names {
            bans.insert(BanTarget::parse(name).expect(name), ban(None));
        }
        bans
    }

    #[test]
    fn clients_are_found_by_each_property() {
        let bans = bans(&[
            "client/a/b",
            "user/eve",
            "address/10.1.0.0/16",
            "address/192.0.2.7",
            "address/2001:db8::/64",
        ]);
        let has = |id: &str, name: Option<&str>, address: &str| bans.has(id, name, address.parse().ok(), 0);
        assert!(has("a/b", None, "") && !has("a", None, "") && !has("eve", None, ""));
        assert!(has("x", Some("eve"), "") && !has("x", Some("a/b"), ""));
        for (address, expected) in [
            ("10.1.2.3", true),
            ("::ffff:10.1.2.3", true),
            ("10.2.0.1", false),
            ("192.0.2.7", true),
            ("192.0.2.8", false),
            ("2001:db8::1:2", true),
            ("2001:db8:0:1::1", false),
        ] {
            assert_eq!(has("x", None, address), expected, "{address}");
        }
    }

    #[test]
    fn a_ban_counts_until_its_end_or_its_removal() {
        let bans = bans(&["address/10.0.0.0/8"]);
        let target = BanTarget::Client("c".into());
        bans.insert(target.clone(), ban(Some(1000)));
        assert!(bans.has("c", None, None, 999) && !bans.has("c", None, None, 1000));
        bans.insert(target.clone(), ban(None));
        assert!(bans.has("c", None, None, 1000));
        assert_eq!(bans.len(), 2);
        bans.remove(&target);
        bans.remove(&target);
        bans.remove(&BanTarget::parse("address/10.0.0.0/8").expect("a network"));
        assert!(bans.is_empty() && bans.index.read().prefixes.is_empty());
        assert!(!bans.has("c", None, "10.0.0.1".parse().ok(), 0));
    }

    #[test]
    fn targets_are_read_as_they_are_written() {
        for name in ["client/", "client/a/b", "user/eve", "address/10.0.0.0/8", "address/2001:db8::/64"] {
            assert_eq!(BanTarget::parse(name).expect(name).to_string(), name);
        }
        let shown = |text: &str| BanTarget::address(text).map(|target| target.to_string());
        assert_eq!(shown("10.1.2.3/8").as_deref(), Some("address/10.0.0.0/8"));
        assert_eq!(shown("::ffff:10.0.0.1").as_deref(), Some("address/10.0.0.1/32"));
        for wrong in ["", "10.0.0", "10.0.0.0/33", "host", "10.0.0.0/"] {
            assert_eq!(BanTarget::address(wrong), None, "{wrong}");
        }
        assert_eq!(BanTarget::parse("group/x"), None);
    }
}
