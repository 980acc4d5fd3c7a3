//! Remembers where members have answered, and lists those that this node has to look for.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;
use rumormq_storage::store::MemberDiscoveryHints;
use rumormq_wire::MEMBER_NAT_ADDRESSES_KEY;

use super::ClusterTransport;
use crate::link::LinkHello;

/// The time after which two nodes behind NAT are assumed to have tried each other's public addresses.
const NAT_TRAVERSAL_TIMEOUT: Duration = Duration::from_secs(15);

impl ClusterTransport {
    /// Notes a complete handshake with a member, even if another link to it is preferred.
    pub(crate) fn note_handshake(&self, hello: &LinkHello, remote: SocketAddr, dialled: bool) {
        let name = &hello.incarnation_id.name;
        self.context.update_roster(|it| it.handle_link(name, dialled.then_some(remote)));
        self.refusal_log.forget(&remote.ip().to_string());
        let mut book = self.locator.book();
        if book.outer.handle_link(name, &hello.listens_at, remote, dialled) {
            let text = book.outer.announcement();
            drop(book);
            self.announce(MEMBER_NAT_ADDRESSES_KEY, text);
        }
    }

    /// Returns what is remembered of a member: its other addresses, whether it was ever linked, and whether it is
    /// diskless.
    pub fn hints_of(&self, name: &NodeName) -> MemberDiscoveryHints {
        self.context.roster().hints(name).cloned().unwrap_or_default()
    }

    /// Returns whether a member is unreachable, and this node has to try its known addresses. A member of another site
    /// is left to that site while the site is reachable.
    pub(crate) fn should_search_for_member(&self, name: &NodeName) -> bool {
        let context = &self.context;
        match context.peers.site_of(name) {
            None => context.peers.find(name).is_none_or(|peer| !peer.was_just_reachable()),
            Some(site) => {
                context.sites.wan_links().iter().all(|wan_link| wan_link.site != site)
                    && context.sites.statuses().iter().all(|it| it.name != site || it.wan_link.is_none())
            }
        }
    }

    /// Returns all addresses of the members that this node has to look for.
    pub(crate) fn missing_member_addresses(&self) -> Vec<(NodeName, String)> {
        let roster = self.context.roster();
        let sought = roster.addresses().map(|(name, _)| name).filter(|it| self.should_search_for_member(it));
        sought.flat_map(|name| roster.addresses_of(name).into_iter().map(|it| (name.clone(), it))).collect()
    }

    /// Returns whether a member is known to be behind NAT.
    pub fn is_behind_nat(&self, name: &NodeName) -> bool {
        self.locator.book().outer.of(name).next().is_some()
    }

    /// Returns the live members of this site to which this node has never had a link, because both are behind NAT.
    pub fn unlinked_by_nat(&self, now: Instant) -> Vec<NodeName> {
        let is_tried = |name: &NodeName| {
            self.locator
                .book()
                .outer
                .new_address_gossiped_at(name)
                .is_some_and(|at| now > at + NAT_TRAVERSAL_TIMEOUT)
        };
        let mut names = Vec::from_iter(self.context.reachable().into_iter().map(|it| it.name));
        names.retain(|name| {
            is_tried(self.context.name_of_node())
                && is_tried(name)
                && self.dialer.is_dialling_member(name)
                && !self.hints_of(name).was_linked
        });
        names
    }
}
