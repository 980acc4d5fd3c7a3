//! Passes frames on towards a node to which their origin has no link, and reports the paths to other nodes.
//!
//! ```text
//! A1  {from A1, to B2}  A2  {from A1, to B2}  A3  ==== line ====  B1  {from A1, to B2}  B2
//! ```
//! Each hop sends the frames on the first link of its own path to their destination, without reading them. It drops
//! those for which it has no path or no room. The two ends take care of order, acknowledgements and repetition.

use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;
use rumormq_wire::relay::RoutedHead;

use super::NetworkContext;
use crate::link_state::{LinkStatus, PathStatus};
use crate::membership::Link;

impl NetworkContext {
    /// Passes on frames for another node, which have come on the link `from`.
    pub(crate) fn relay_routed_frames(&self, from: &Link, head: &RoutedHead, frames: &[u8], now: Instant) {
        let next = match self.sites.route_to(&head.to) {
            Some(route) if route.holder.name == *self.name_of_node() => {
                self.sites.wan_link_to(&route.far_end).map(|wan_link| wan_link.link.clone())
            }
            Some(route) => self.link_towards(&route.holder),
            None => self.link_towards(&head.to),
        };
        // Drops the frames if their hops are used up, or the next link is missing or leads back. The previous node
        // would only send them here again, because it has not heard of a change of paths yet.
        let Some((hops, next)) = head.hops.checked_sub(1).zip(next.filter(|next| next.id != from.id)) else {
            match self.peers.find(&head.to.name) {
                Some(peer) if head.hops > 0 => peer.counters.passed_no_link.inc(),
                _ => self.counters.relay_unroutable.inc(),
            }
            return;
        };
        let head = RoutedHead { hops, ..head.clone() };
        if let Some(wan_link) = self.sites.wan_link_to(&next.incarnation_id) {
            return wan_link.send(&head, frames, now);
        }
        let dropped = next.pass(&head, frames, now);
        if let Some(peer) = self.peers.find(&next.incarnation_id.name) {
            if dropped == 0 { &peer.counters.passed_on } else { &peer.counters.passed_link_full }.inc();
        }
    }

    /// Returns the first link on the path to a node of this site: the direct link, or the link to a relay.
    pub(crate) fn link_towards(&self, near: &IncarnationId) -> Option<std::sync::Arc<Link>> {
        self.peers.find(&near.name).filter(|peer| !peer.is_far())?.first_link_to(near)
    }

    /// Returns the longest time that the network takes for a question to any member and its answer. It is zero on a LAN.
    pub fn round_trip(&self) -> Duration {
        self.round_trip_in_site() + self.sites.round_trip()
    }

    /// Returns the time that the network takes for a question to one member and its answer. It is zero for an unknown
    /// member.
    pub fn round_trip_to(&self, incarnation_id: &IncarnationId) -> Duration {
        self.peers.find(&incarnation_id.name).map_or(Duration::ZERO, |peer| peer.delay().total())
    }

    /// Returns the longest round trip to a member of this site.
    pub fn round_trip_in_site(&self) -> Duration {
        Duration::from_millis(self.longest_delay_ms.load(Ordering::Relaxed))
    }

    /// Sets the longest round trip within the site.
    pub(crate) fn set_round_trip_in_site(&self, delay: Duration) {
        self.longest_delay_ms.store(delay.as_millis() as u64, Ordering::Relaxed);
    }

    /// Returns the path to a member, if a working one exists.
    pub fn path_to(&self, incarnation_id: &IncarnationId) -> Option<PathStatus> {
        self.peers.find(&incarnation_id.name)?.path_to(incarnation_id)
    }

    /// Returns this node's links within its site. If none has counted a lost packet on a slow network, each has the loss that
    /// probes measure: TCP counts none behind a proxy, or on a system without counters.
    pub fn link_statuses(&self) -> Vec<LinkStatus> {
        let linked = self.peers.all().into_iter().filter_map(|peer| Some((peer.link()?, peer)));
        let (mut links, probed): (Vec<_>, Vec<_>) = linked
            .map(|(link, peer)| {
                let gauge = peer.gauge.lock();
                let (round_trip, loss, is_silent) = (gauge.round_trip(), gauge.loss(), gauge.is_silent());
                let (peer, transport) = (link.incarnation_id.clone(), link.transport);
                (LinkStatus { peer, transport, round_trip, loss, is_silent }, gauge.probed_loss())
            })
            .unzip();
        if links.iter().all(|link| link.loss == 0.0) {
            links.iter_mut().zip(probed).for_each(|(link, loss)| link.loss = loss);
        }
        links
    }
}
