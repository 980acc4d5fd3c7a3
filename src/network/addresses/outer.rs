//! The public (outer) addresses of members behind NAT. A node cannot know its own public address, so the members that
//! see it tell all others.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Instant;

use rumormq_gossip::NodeName;

/// The most bytes in the list of members' public addresses that a node gossips.
const GOSSIPED_ADDRESS_LIST_BYTES_MAX: usize = 1000;
/// The most public addresses of one member that are kept from other nodes' gossip.
const PUBLIC_ADDRESSES_PER_MEMBER_MAX: usize = 3;
/// The most members of which addresses are kept.
const TRACKED_NAT_MEMBERS_MAX: usize = 4000;

/// The public addresses of members behind NAT, as seen by this node or gossiped by others.
#[derive(Debug, Default)]
pub struct NatPublicAddresses {
    /// The public address of each member, and whether this node has dialled it successfully. If not, the port is a
    /// guess.
    seen: BTreeMap<NodeName, (SocketAddr, bool)>,
    /// Each member's public addresses according to other nodes, the latest first, and when the latest was learned.
    told: BTreeMap<NodeName, (Vec<SocketAddr>, Instant)>,
}

impl NatPublicAddresses {
    /// Notes a member's public address if the IP address of its link, `remote`, is not in `listens_at`. Returns whether
    /// the result of `announcement` may have changed.
    pub fn handle_link(
        &mut self,
        to: &NodeName,
        listens_at: &[SocketAddr],
        remote: SocketAddr,
        dialled: bool,
    ) -> bool {
        let is_inner = remote.ip().is_loopback() || listens_at.iter().any(|it| it.ip() == remote.ip());
        let Some(inner) = listens_at.first().filter(|_| !is_inner) else {
            return self.seen.remove(to).is_some();
        };
        if !dialled && self.seen.get(to).is_some_and(|(at, has_worked)| *has_worked && at.ip() == remote.ip())
        {
            return false;
        }
        let outer = (if dialled { remote } else { SocketAddr::new(remote.ip(), inner.port()) }, dialled);
        self.seen.insert(to.clone(), outer) != Some(outer)
    }

    /// Returns the public addresses that this node has seen, as `NAME=ADDRESS` entries for gossip.
    pub fn announcement(&self) -> String {
        let entries = self.seen.iter().map(|(name, (address, _))| format!("{name}={address} "));
        entries.fold(String::new(), |text, entry| {
            if text.len() + entry.len() <= GOSSIPED_ADDRESS_LIST_BYTES_MAX { text + &entry } else { text }
        })
    }

    /// Records the public addresses that another node gossips as `NAME=ADDRESS` entries.
    pub fn handle_announcement(&mut self, text: &str, now: Instant) {
        for (name, address) in text.split(' ').filter_map(|entry| entry.rsplit_once('=')) {
            let (Ok(name), Ok(address)) = (NodeName::parse(name), address.parse()) else { continue };
            let (addresses, changed) = self.told.entry(name).or_insert((Vec::new(), now));
            if !addresses.contains(&address) {
                addresses.insert(0, address);
                addresses.truncate(PUBLIC_ADDRESSES_PER_MEMBER_MAX);
                *changed = now;
            }
            if self.told.len() > TRACKED_NAT_MEMBERS_MAX {
                self.told.pop_first();
            }
        }
    }

    /// Stops announcing the nodes that are no members any more.
    pub fn retain(&mut self, is_member: impl Fn(&NodeName) -> bool) {
        self.seen.retain(|name, _| is_member(name));
    }

    /// Returns the known public addresses of a member behind NAT.
    pub fn of(&self, name: &NodeName) -> impl Iterator<Item = SocketAddr> + use<'_> {
        let told = self.told.get(name).into_iter().flat_map(|(addresses, _)| addresses);
        self.seen.get(name).map(|(address, _)| address).into_iter().chain(told).copied()
    }

    /// Returns when another node has last told of a new address of this member.
    pub fn new_address_gossiped_at(&self, name: &NodeName) -> Option<Instant> {
        self.told.get(name).map(|(_, at)| *at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn others_learn_an_outer_address_and_a_guess_does_not_replace_it() {
        let (name, at) = (NodeName::parse("n@h").unwrap(), |text: &str| text.parse::<SocketAddr>().unwrap());
        let (mut near, mut far, inner) =
            (NatPublicAddresses::default(), NatPublicAddresses::default(), [at("10.0.0.2:7883")]);
        assert!(!near.handle_link(&name, &inner, at("10.0.0.2:40000"), false));
        assert!(near.handle_link(&name, &inner, at("192.0.2.1:40000"), false));
        assert_eq!(near.announcement(), "n@h=192.0.2.1:7883 ");
        assert!(near.handle_link(&name, &inner, at("192.0.2.1:17883"), true));
        assert!(!near.handle_link(&name, &inner, at("192.0.2.1:40001"), false));
        far.handle_announcement(&near.announcement(), Instant::now());
        assert!(far.of(&name).eq([at("192.0.2.1:17883")]));
    }
}
