//! Keeps the [addresses](crate::addresses) of this node and of its members up to date.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Instant;

use parking_lot::{Mutex, MutexGuard};
use rumormq_gossip::IncarnationId;
use rumormq_gossip::chitchat::{Datagrams, Observation};
use rumormq_wire::{LISTEN_ADDRESSES_KEY, MEMBER_NAT_ADDRESSES_KEY};

use crate::addresses::{
    AddressBook, GossipAddressRedirects, GossipSocket, listening_at, read_addresses, write_addresses,
};
use crate::context::NetworkContext;
use crate::link::{AdvertisedAddresses, LinkHello};

/// Tracks the current addresses of this node and of its members, and redirects gossip to them.
pub struct NodeAddressTracker {
    context: Arc<NetworkContext>,
    /// Only the lock of the redirections is taken while this is held.
    book: Mutex<AddressBook>,
    redirections: Arc<GossipAddressRedirects>,
}

impl NodeAddressTracker {
    pub(super) fn new(context: Arc<NetworkContext>) -> NodeAddressTracker {
        NodeAddressTracker { context, book: Mutex::default(), redirections: Arc::default() }
    }

    pub(crate) fn book(&self) -> MutexGuard<'_, AddressBook> {
        self.book.lock()
    }

    /// Returns the addresses at which this node listens for other nodes.
    pub fn own(&self) -> Vec<SocketAddr> {
        self.book().own().to_vec()
    }

    /// Returns the addresses that this node advertises now.
    pub fn advertised(&self) -> AdvertisedAddresses {
        let (config, first) = (&self.context.config, self.book().own().first().copied());
        let mut all = config.advertise.clone();
        let each = [Some(&mut all.cluster), all.mqtt.as_mut(), all.http.as_mut()];
        for (address, follows) in each.into_iter().zip(config.addressing.advertises_first) {
            if let Some((address, first)) = address.zip(first).filter(|_| follows)
                && let Ok(former) = address.parse::<SocketAddr>()
            {
                *address = SocketAddr::new(first.ip(), former.port()).to_string();
            }
        }
        all
    }

    /// Returns the addresses of this node as keys and values of membership gossip.
    pub fn published_keys(&self) -> impl Iterator<Item = (String, String)> + use<> {
        let AdvertisedAddresses { mqtt, http, .. } = self.advertised();
        let own = self.context.config.addressing.announces.then(|| write_addresses(self.book().own()));
        let outer = Some(self.book().outer.announcement()).filter(|text| !text.is_empty());
        let all =
            [("mqtt", mqtt), ("http", http), (LISTEN_ADDRESSES_KEY, own), (MEMBER_NAT_ADDRESSES_KEY, outer)];
        all.into_iter().filter_map(|(key, value)| Some((key.to_owned(), value?)))
    }

    /// Handles the addresses that the machine has. Returns whether those of the node have changed.
    pub(crate) fn handle_local_addresses(&self, machine: &[IpAddr], now: Instant) -> bool {
        let (addressing, mut book) = (&self.context.config.addressing, self.book());
        let own = if addressing.announces { listening_at(addressing.bound, machine) } else { Vec::new() };
        let has_changed = own != book.own();
        book.handle_own_addresses(own, now);
        has_changed
    }

    /// Records the addresses in a member's gossip: its own, and the public addresses that it sees of members behind
    /// NAT.
    pub fn handle_observation(&self, observation: &Observation, now: Instant) {
        if let Some(text) = observation.keys.get(MEMBER_NAT_ADDRESSES_KEY) {
            self.book().outer.handle_announcement(text, now);
        }
        if let Some(text) = observation.keys.get(LISTEN_ADDRESSES_KEY) {
            self.book().handle_announced(&observation.replica, read_addresses(text), now);
        }
    }

    /// Handles a link whose other end has this address.
    pub(crate) fn handle_link(&self, hello: &LinkHello, remote: SocketAddr, dialled: bool) {
        // An incoming connection confirms only an address that the peer listens at, because its source may be a NAT or
        // a proxy. An IPv6 source is often temporary, so the first address in the same /64 is taken: peers list
        // temporary addresses last.
        let is_source = |it: &SocketAddr| match (it.ip(), remote.ip()) {
            (IpAddr::V6(own), IpAddr::V6(source)) => own.segments()[..4] == source.segments()[..4],
            (own, source) => own == source,
        };
        let source = || hello.listens_at.iter().copied().find(is_source);
        if let Some(address) = dialled.then_some(remote).or_else(source) {
            self.book().handle_link(&hello.incarnation_id, address, &hello.listens_at);
        }
    }

    /// Redirects gossip to the current addresses of the members, and forgets former members. Called periodically.
    pub(crate) fn redirect_gossip(&self) {
        let (members, mut book) = (self.context.members.addresses(), self.book());
        let names: BTreeSet<_> = members.iter().map(|(incarnation_id, ..)| &incarnation_id.name).collect();
        book.retain(|name| names.contains(name));
        self.redirections
            .replace(members.iter().map(|(it, at, _)| (*at, book.gossip_addresses(&it.name, *at))));
    }

    /// Returns the socket for membership gossip.
    pub(crate) fn gossip_socket(&self, socket: Arc<dyn Datagrams>) -> Arc<dyn Datagrams> {
        let sent = self.context.counters.sent.membership().clone();
        Arc::new(GossipSocket { socket, redirections: self.redirections.clone(), sent })
    }

    /// Returns the address of a member to save for the next start. An `advertised` host name is kept while it resolves
    /// to where the member was seen. An address that has `worked` is replaced only by another working one, or by one
    /// that the operator has configured.
    pub(super) fn to_saved_address(
        &self,
        member: &IncarnationId,
        advertised: String,
        worked: Option<SocketAddr>,
    ) -> String {
        let resolved =
            self.context.members.address_of(member).filter(|_| advertised.parse::<SocketAddr>().is_err());
        let book = self.book();
        let worked = worked.filter(|_| resolved.is_none() && book.announces_machine_addresses(&member.name));
        let seen = book.last_seen_at(&member.name).or(worked).filter(|seen| Some(*seen) != resolved);
        seen.map_or(advertised, |seen| seen.to_string())
    }
}
