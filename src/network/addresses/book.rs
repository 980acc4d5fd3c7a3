//! The addresses at which this node and the others may be reached.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Instant;

use rumormq_gossip::{Incarnation, IncarnationId, NodeName};

use super::NODE_ADDRESSES_PER_SOURCE_MAX;

/// The addresses at which each node may be reachable, from gossip, mDNS and links. `handle_*` takes input.
#[derive(Debug, Default)]
pub struct AddressBook {
    own: MemberAddressHints,
    members: BTreeMap<NodeName, MemberAddresses>,
    /// The addresses of the nodes that answer by mDNS, including nodes that are not members.
    found: BTreeMap<NodeName, MemberAddressHints>,
    /// The addresses of members behind NAT.
    pub outer: super::NatPublicAddresses,
}

#[derive(Debug, Default)]
struct MemberAddresses {
    start: Option<Incarnation>,
    announced: MemberAddressHints,
    /// The member's address on the last link to it.
    proven: Option<SocketAddr>,
}

#[derive(Debug, Default)]
struct MemberAddressHints {
    addresses: Vec<SocketAddr>,
    is_known: bool,
    changed: Option<Instant>,
}

impl MemberAddressHints {
    fn replace(&mut self, addresses: Vec<SocketAddr>, now: Instant) {
        // The first addresses of a node are no change, or every node that starts would seem to have moved.
        if std::mem::replace(&mut self.is_known, true) && self.addresses != addresses {
            self.changed = Some(now);
        }
        self.addresses = addresses;
    }
}

impl AddressBook {
    /// Handles the addresses that this node has now.
    pub fn handle_own_addresses(&mut self, addresses: Vec<SocketAddr>, now: Instant) {
        self.own.replace(addresses, now);
    }

    /// Handles the addresses that a member announces by gossip.
    pub fn handle_announced(&mut self, of: &IncarnationId, addresses: Vec<SocketAddr>, now: Instant) {
        let Some(member) = self.member(of) else { return };
        // The address of the last link may be newer than the gossip. It is dropped only if the member has announced it
        // before, and no longer does.
        member.proven.take_if(|at| member.announced.addresses.contains(at) && !addresses.contains(at));
        member.announced.replace(addresses, now);
    }

    /// Records that a link has reached a member at `at`. `listens_at` has the addresses from the member's HELLO.
    pub fn handle_link(&mut self, to: &IncarnationId, at: SocketAddr, listens_at: &[SocketAddr]) {
        let Some(member) = self.member(to) else { return };
        member.proven = Some(at);
        if member.announced.addresses.is_empty() {
            member.announced.addresses = listens_at.to_vec();
        }
    }

    /// Handles all nodes that answer by mDNS now. Returns whether they or their addresses have changed.
    pub fn handle_mdns_results(&mut self, found: BTreeMap<NodeName, Vec<SocketAddr>>, now: Instant) -> bool {
        let has_changed = !self.found.iter().map(|(name, hints)| (name, &hints.addresses)).eq(&found);
        self.found.retain(|name, _| found.contains_key(name));
        for (name, addresses) in found {
            // A known member that reappears in mDNS had withdrawn its former addresses, so this counts as a change.
            let is_known = self.members.contains_key(&name);
            self.found
                .entry(name)
                .or_insert(MemberAddressHints { is_known, ..MemberAddressHints::default() })
                .replace(addresses, now);
        }
        has_changed
    }

    /// Forgets the nodes that are no members any more.
    pub fn retain(&mut self, is_member: impl Fn(&NodeName) -> bool) {
        self.members.retain(|name, _| is_member(name));
        self.outer.retain(is_member);
    }

    /// Returns the addresses that this node announces.
    pub fn own(&self) -> &[SocketAddr] {
        &self.own.addresses
    }

    /// Returns the nodes that answer by mDNS.
    pub fn found(&self) -> impl Iterator<Item = &NodeName> {
        self.found.keys()
    }

    /// Returns the address of the last link to a member.
    pub fn last_link_address(&self, name: &NodeName) -> Option<SocketAddr> {
        self.members.get(name)?.proven
    }

    /// Like [`AddressBook::last_link_address`], but `None` for a member that only has a fixed advertised address.
    pub fn last_seen_at(&self, name: &NodeName) -> Option<SocketAddr> {
        self.members.get(name).filter(|it| !it.announced.addresses.is_empty())?.proven
    }

    /// Returns whether a member announces the addresses of its machine, and not one that the operator has chosen.
    pub fn announces_machine_addresses(&self, name: &NodeName) -> bool {
        self.members.get(name).is_some_and(|it| !it.announced.addresses.is_empty())
    }

    /// Returns when the addresses of this node or of the node `name` have last changed.
    pub fn changed(&self, name: &NodeName) -> Option<Instant> {
        let announced = self.members.get(name).map(|it| &it.announced);
        [Some(&self.own), announced, self.found.get(name)]
            .into_iter()
            .flatten()
            .filter_map(|it| it.changed)
            .max()
    }

    /// Returns the addresses at which to dial a node, the most likely one first.
    pub fn candidates(&self, name: &NodeName, advertised: Option<SocketAddr>) -> Vec<SocketAddr> {
        let mut hints: Vec<_> =
            self.members.get(name).map(|it| &it.announced).into_iter().chain(self.found.get(name)).collect();
        hints.sort_by_key(|it| std::cmp::Reverse(it.changed));
        let hinted = hints.into_iter().flat_map(|it| &it.addresses).copied();
        let mut candidates = Vec::new();
        for address in self
            .last_link_address(name)
            .into_iter()
            .chain(advertised)
            .chain(self.outer.of(name))
            .chain(hinted)
        {
            if !candidates.contains(&address) && !self.own().contains(&address) {
                candidates.push(address);
            }
        }
        candidates.truncate(2 * NODE_ADDRESSES_PER_SOURCE_MAX);
        candidates
    }

    /// Returns where to send the gossip for a member that has `advertised` this address at its start.
    pub fn gossip_addresses(&self, name: &NodeName, advertised: SocketAddr) -> Vec<SocketAddr> {
        if let Some(address) = self.last_seen_at(name) {
            return vec![address];
        }
        // If the member's machine lacks the advertised address, that is outdated or belongs to a NAT. Gossip then also
        // goes to an address that the member announces.
        let announced = self.members.get(name).map_or(&[][..], |it| &it.announced.addresses);
        let is_stale = !announced.contains(&advertised) || self.own().contains(&advertised);
        let other = announced.iter().find(|it| is_stale && !self.own().contains(it));
        other.copied().into_iter().chain([advertised]).collect()
    }

    /// Returns or creates the entry of a member. Returns `None` if a later incarnation of the member is known.
    fn member(&mut self, incarnation_id: &IncarnationId) -> Option<&mut MemberAddresses> {
        let (member, start) =
            (self.members.entry(incarnation_id.name.clone()).or_default(), Some(incarnation_id.incarnation));
        member.start = member.start.max(start);
        (member.start == start).then_some(member)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(host: u8) -> SocketAddr {
        ([192, 0, 2, host], 7883).into()
    }

    fn start(number: u64) -> IncarnationId {
        IncarnationId { name: NodeName::parse("b@pi").unwrap(), incarnation: Incarnation(number) }
    }

    #[test]
    fn an_address_that_every_machine_has_is_not_dialled() {
        let (mut book, b, now) = (AddressBook::default(), start(1), Instant::now());
        book.handle_own_addresses(vec![at(17), at(1)], now);
        book.handle_announced(&b, vec![at(17), at(2)], now);
        assert_eq!(book.candidates(&b.name, Some(at(17))), [at(2)]);
        assert_eq!(book.gossip_addresses(&b.name, at(17))[0], at(2));
    }

    #[test]
    fn only_a_link_changes_a_remembered_address() {
        let (mut book, b, now) = (AddressBook::default(), start(1), Instant::now());
        book.handle_link(&b, at(2), &[at(2)]);
        book.handle_mdns_results([(b.name.clone(), vec![at(66)])].into(), now);
        assert_eq!(book.candidates(&b.name, Some(at(2))), [at(2), at(66)]);
        assert_eq!(book.gossip_addresses(&b.name, at(2)), [at(2)]);
        book.handle_link(&b, at(3), &[at(3)]);
        assert_eq!(book.gossip_addresses(&b.name, at(2)), [at(3)]);
    }

    #[test]
    fn late_gossip_does_not_undo_a_link() {
        let (mut book, b, now) = (AddressBook::default(), start(2), Instant::now());
        book.handle_announced(&b, vec![at(2)], now);
        book.handle_link(&b, at(3), &[at(3)]);
        for (of, announced) in [(2, 2), (2, 3), (1, 9)] {
            book.handle_announced(&start(of), vec![at(announced)], now);
            assert_eq!(book.last_seen_at(&b.name), Some(at(3)));
        }
        book.handle_announced(&b, vec![at(4)], now);
        assert_eq!(book.gossip_addresses(&b.name, at(2)), [at(4), at(2)]);
    }
}
