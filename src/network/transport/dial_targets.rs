//! Chooses the seeds and members to dial, and how urgently.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use rumormq_gossip::probe::{MemberLiveness, NetworkConditions};
use rumormq_gossip::{IncarnationId, MemberState, Node, NodeName};
use rumormq_machine::clock;

use super::ClusterTransport;
use super::connect::DialPlan;
use crate::dialer::{DialTargetStatus, DialUrgency, NodeDialer, SEED_DIAL_STATUS};
use crate::link_state::{LinkTransport, PROBE_ROUND_TRIP_RESOLUTION, TransportChoice};
use crate::membership::Link;

/// The node with the lower name dials at once. The other one waits for this time first.
const HIGHER_NAME_DIAL_DELAY: Duration = Duration::from_millis(500);
/// If no ping was answered on a link for this long, the peer is dialled again. A longer time makes an outage last
/// longer after the network is back.
const REDIAL_SILENT_LINK_AFTER: Duration = Duration::from_secs(2);
/// A QUIC link that is silent for this long is redialled, even without a sign of life from the peer: UDP may be blocked
/// while TCP still works.
const REDIAL_SILENT_QUIC_AFTER: Duration = Duration::from_millis(1500);
/// A silent TCP link is redialled only after this long if the peer's datagrams have kept arriving. That means packet
/// loss and no outage: TCP usually recovers sooner than a new connection would, and another path takes over meanwhile.
/// The redial helps if a firewall has forgotten the connection.
const REDIAL_LOSSY_TCP_AFTER: Duration = Duration::from_secs(7);
/// For this long after a change of addresses, a silent link counts as broken, and the new addresses are tried often.
const ADDRESS_CHANGE_REDIAL_PERIOD: Duration = Duration::from_secs(10);

/// After no other site was reachable for this long, the seeds are dialled again. A seed may be the only address that
/// leads to another site.
const ISOLATED_SITE_DIAL_SEEDS_AFTER: Duration = Duration::from_secs(8);
/// After a member of the site has been out of reach for this time, the seeds are dialled again.
const MISSING_MEMBER_DIAL_SEEDS_AFTER: Duration = Duration::from_secs(3);

/// After so many failed attempts, the last round trip to a member no longer counts, and both transports are tried.
const FORGET_RTT_AFTER_DIAL_FAILURES: u32 = 3;

/// A member to dial.
#[derive(Clone, Copy, Debug)]
pub struct MemberDialTarget {
    /// The member's advertised address. `None` if the member is known only from mDNS.
    pub address: Option<SocketAddr>,
    /// The facts that decide how soon and how often the member is dialled.
    pub status: DialTargetStatus,
    /// The transports to try.
    pub plan: DialPlan,
    /// The state of the network on the way to the member.
    pub network: NetworkConditions,
}

impl ClusterTransport {
    /// Returns whether a member of this site is out of reach.
    pub(crate) fn has_unreachable_site_member(&self, node: &Node) -> bool {
        let mut others = node.replicas().filter(|it| it.name != node.me().name && !node.is_far(it));
        others.any(|it| self.context.peers.find(&it.name).is_none_or(|peer| !peer.was_just_reachable()))
    }

    /// Returns the seeds to dial, if any. `cut_off_for` is how long no other site has been reachable, and `lacking_for`
    /// how long a member of this site has been unreachable.
    pub(crate) fn seeds_to_dial(&self, cut_off_for: Duration, lacking_for: Duration) -> Option<Vec<String>> {
        let (context, has_links) = (&self.context, self.context.has_links());
        if has_links && self.has_silent_seeds() {
            return Some(context.config.seeds.clone());
        }
        if !context.has_sites() {
            return match has_links {
                true => (lacking_for > MISSING_MEMBER_DIAL_SEEDS_AFTER).then(|| context.config.seeds.clone()),
                false => Some(self.seeds()),
            };
        }
        // Seeds are dialled sparingly: one may be in another site, and the new WAN link would replace the working one.
        let (near, knows_sites) = (self.gossip_seeds(), !context.peers.nodes_of_other_sites().is_empty());
        let is_due = !knows_sites
            || cut_off_for > if near.is_empty() { Duration::ZERO } else { ISOLATED_SITE_DIAL_SEEDS_AFTER };
        match (has_links, is_due) {
            (true, _) => {
                (is_due && cut_off_for > HIGHER_NAME_DIAL_DELAY).then(|| context.config.seeds.clone())
            }
            (false, true) => Some(self.seeds()),
            (false, false) => Some(near),
        }
    }

    /// Returns the members to which this node should have a link, or a better one than it has.
    pub(crate) fn members_to_dial(&self, node: &Node, now: Instant) -> BTreeMap<NodeName, MemberDialTarget> {
        // Begin with the nodes found by mDNS. The loop below overwrites the entries of those that are members.
        let mut found = Vec::from_iter(self.locator.book().found().cloned());
        found.retain(|name| self.context.peers.link_to(name).is_none());
        // A node with links dials these nodes rarely, because mDNS remembers a node for an hour after it has gone.
        let urgency = if self.context.has_links() { DialUrgency::Reached } else { DialUrgency::Seed };
        let stranger = MemberDialTarget {
            network: self.conditions(),
            address: None,
            status: DialTargetStatus { urgency, ..SEED_DIAL_STATUS },
            plan: self.seed_plan(),
        };
        let mut members = BTreeMap::from_iter(found.into_iter().map(|name| (name, stranger)));
        let me = self.context.me();
        let addresses = self.context.members.addresses();
        for (incarnation_id, address, beats) in addresses {
            let vouched = node.vouches_for(&incarnation_id, now);
            let target = match node.member_state(&incarnation_id) {
                _ if incarnation_id.name == me.name || node.has_left(&incarnation_id) => None,
                _ if node.is_far(&incarnation_id) || self.context.is_far(&incarnation_id.name) => None,
                Some(MemberState::Stopped | MemberState::Left) => None,
                // In a large cluster, a live member is dialled only if it is an assigned neighbour or gets publishes.
                // Every node dials dead members, because any link brings them back.
                Some(MemberState::Alive | MemberState::Suspect)
                    if !node.wants_link(&incarnation_id.name)
                        && !self.demand.is_for(&incarnation_id.name) =>
                {
                    None
                }
                _ => self.member_target(&incarnation_id, address, beats, vouched, now),
            };
            // The newest incarnation of a name comes last, so its result wins.
            match target {
                Some(target) => members.insert(incarnation_id.name.clone(), target),
                None => members.remove(&incarnation_id.name),
            };
        }
        members
    }

    pub(crate) fn dialer(&self) -> &NodeDialer {
        &self.dialer
    }

    /// Warns that a link would be better off with QUIC, which does not get through.
    pub(crate) fn warn_quic_blocked(&self, peer: &NodeName, address: SocketAddr) {
        if self.refusal_log.is_news(address, true, "quic", clock::now()) {
            tracing::warn!(
                %peer, %address,
                "the link stays on TCP, which is slow if it loses packets, because QUIC gets no answer: allow UDP to \
                 the cluster port in both directions, or set --cluster-transport tcp"
            );
        }
    }

    /// Returns whether a member is dialled again, because its addresses or those of this node have changed.
    pub(crate) fn is_redial_due(&self, name: &NodeName, now: Instant) -> bool {
        self.locator.book().changed(name).is_some_and(|at| now < at + ADDRESS_CHANGE_REDIAL_PERIOD)
    }

    fn member_target(
        &self,
        incarnation_id: &IncarnationId,
        address: SocketAddr,
        beats: bool,
        vouched: bool,
        now: Instant,
    ) -> Option<MemberDialTarget> {
        let address = Some(address);
        let has_moved = self.is_redial_due(&incarnation_id.name, now);
        let heard_since = self.answers_since(incarnation_id);
        let (me, peer) =
            (&self.context.config.incarnation_id.name, self.context.peers.find(&incarnation_id.name));
        let link = peer.as_ref().and_then(|peer| peer.link());
        let best = peer.as_ref().map_or(LinkTransport::Tcp, |peer| peer.gauge.lock().best_transport());
        let probed = self.conditions_towards(incarnation_id);
        let network = link.as_ref().map_or(probed, |link| link.pings.lock().network);
        // Silence counts only after eight round trips: on a congested network, a new connection would wait in the same
        // queue.
        let silent_since = |link: &Link| link.pings.lock().silent_since().map(|at| at + 8 * network.delay);
        // If only UDP has stopped working, a link over TCP must be there before the member is taken for dead.
        let may_lack_udp = |link: &Link| {
            link.transport == LinkTransport::Quic
                && self.health(incarnation_id).is_some_and(|health| health != MemberLiveness::Alive)
                && now > link.heard() + HIGHER_NAME_DIAL_DELAY + 4 * network.delay
        };
        let needs_link = |link: &Link| {
            may_lack_udp(link)
                || silent_since(link).is_some_and(|since| match link.transport {
                    LinkTransport::Tcp if has_moved => now > since + REDIAL_SILENT_LINK_AFTER,
                    LinkTransport::Tcp => should_redial_silent_link(since, vouched, heard_since, now),
                    LinkTransport::Quic => now > since + REDIAL_SILENT_QUIC_AFTER,
                })
        };
        let held = link.as_ref().is_some_and(|link| link.dialled_by == *me);
        let courtesy = if *me > incarnation_id.name && !(held && link.as_deref().is_some_and(may_lack_udp)) {
            HIGHER_NAME_DIAL_DELAY + (8 * network.pause()).min(16 * HIGHER_NAME_DIAL_DELAY)
        } else {
            Duration::ZERO
        };
        let may_be_thin = network.is_thin || probed.may_be_full();
        let has_failed_often = self.dialer.failures(&incarnation_id.name) >= FORGET_RTT_AFTER_DIAL_FAILURES;
        let (urgency, plan) = match &link {
            Some(link) if !needs_link(link) => {
                // Only the node that has dialled a QUIC link changes it back to TCP, because that node has seen the
                // losses.
                let wanted = link.forced.unwrap_or(best);
                (wanted != link.transport
                    && (!may_be_thin || link.forced.is_some())
                    && (wanted == LinkTransport::Quic || held))
                    .then_some(())?;
                let status = DialTargetStatus {
                    urgency: DialUrgency::Reached,
                    heard: heard_since.is_some(),
                    held,
                    courtesy: courtesy / 2,
                };
                return Some(MemberDialTarget {
                    address,
                    status,
                    plan: DialPlan::Change(wanted),
                    network: probed,
                });
            }
            // The handshake of QUIC takes several full packets, and repeats them early.
            _ if heard_since.is_some() && may_be_thin && !has_failed_often => {
                (DialUrgency::Live, self.seed_plan())
            }
            _ if heard_since.is_some() => (DialUrgency::Live, self.plan_for(best)),
            _ if has_moved => (DialUrgency::Live, self.seed_plan()),
            // A member that is reached through relays is dialled rarely. An answered probe will show when a link may
            // work again.
            None if beats && self.context.path_to(incarnation_id).is_some() => {
                (DialUrgency::Reached, DialPlan::Tcp)
            }
            // The member does not answer datagrams, so the full packets of a QUIC handshake would only add to the queue.
            _ if (beats || vouched) && may_be_thin => (DialUrgency::Live, DialPlan::Tcp),
            _ if beats || vouched => (DialUrgency::Live, self.seed_plan()),
            _ => (DialUrgency::Dead, DialPlan::Tcp),
        };
        Some(MemberDialTarget {
            address,
            status: DialTargetStatus { urgency, heard: heard_since.is_some(), held, courtesy },
            plan,
            network: probed,
        })
    }

    /// Returns the round trip to a member. After repeated failures it is unknown, because the path may have become
    /// longer.
    pub fn round_trip_to(&self, name: &NodeName) -> Option<Duration> {
        let (peer, network) = (self.context.peers.find(name)?, self.conditions());
        let is_known = self.dialer.failures(name) < FORGET_RTT_AFTER_DIAL_FAILURES;
        let round_trips = &peer.gauge.lock().round_trips;
        let delay = round_trips.conditions(network, Duration::ZERO).delay.max(PROBE_ROUND_TRIP_RESOLUTION);
        (is_known && !round_trips.shortest().is_zero()).then_some(delay)
    }

    /// Returns the transports to try for a member whose datagrams arrive. `best` is preferred unless one is configured.
    pub(crate) fn plan_for(&self, best: LinkTransport) -> DialPlan {
        match self.context.config.transport {
            TransportChoice::Auto => DialPlan::Prefer(best),
            TransportChoice::Tcp | TransportChoice::Quic => self.seed_plan(),
        }
    }
}

/// Returns whether to replace a link that has not answered since `answered`. The system repeats lost packets at longer
/// and longer intervals, so after an outage a new connection is faster. If nothing suggests that the peer can be
/// reached, the present link may as well wait.
fn should_redial_silent_link(
    answered: Instant,
    vouched: bool,
    heard_since: Option<Instant>,
    now: Instant,
) -> bool {
    let silence = now.saturating_duration_since(answered);
    let there = vouched || heard_since.is_some();
    let lossy = heard_since.is_some_and(|since| since <= answered);
    there && silence > if lossy { REDIAL_LOSSY_TCP_AFTER } else { REDIAL_SILENT_LINK_AFTER }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_is_replaced_soon_after_a_cut_and_late_if_packets_are_lost() {
        let start = Instant::now();
        let at = |ms| start + Duration::from_millis(ms);
        let heard = |since| Some(at(since));
        // The last answer came after 10 s.
        let mute = |vouched, heard, ms| should_redial_silent_link(at(10_000), vouched, heard, at(ms));
        assert!(!mute(false, None, 20_000), "nobody is there");
        assert!(
            !mute(true, None, 12_000) && mute(true, None, 12_001),
            "others have answers, datagrams are blocked"
        );
        assert!(!mute(false, heard(11_900), 12_000), "the way was cut and is free again");
        assert!(mute(false, heard(11_900), 12_001));
        assert!(!mute(true, heard(0), 17_000), "datagrams came all the time");
        assert!(mute(true, heard(0), 17_001));
        assert!(mute(false, heard(0), 17_001));
    }
}
