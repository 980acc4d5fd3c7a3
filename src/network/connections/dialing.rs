//! Dials seeds, members to which there is no working link, and members that are missing.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;
use rumormq_gossip::probe::NetworkConditions;
use rumormq_machine::{clock, spawn, wakeups};

use super::better_network::seek_better_networks;
use super::dial_host::{dial_host, dial_missing, dial_node};
use crate::Network;
use crate::addresses::MDNS_SEED;
use crate::dialer::{DialOutcome, DialTargetStatus, DialUrgency, NodeDialTarget, SEED_DIAL_STATUS};
use crate::link_state::LinkTransport;
use crate::local_node::LocalNode;
use crate::transport::{DialPlan, MemberDialTarget};
use crate::window::{DialTurns, SendClass};

/// The time between two attempts to find any of the missing members.
const MISSING_MEMBER_DIAL_EVERY: Duration = Duration::from_secs(10);

/// The timers that decide when to dial seeds and missing members.
pub struct DialTimers {
    turns: DialTurns,
    /// Since when this node has reached no other site, and since when it has lacked a member.
    since: [Option<Instant>; 2],
    /// When to try the next address of a missing member, and the number of such attempts so far.
    next_search: Option<Instant>,
    searches: usize,
}

impl DialTimers {
    pub fn new(local: &Arc<dyn LocalNode>) -> DialTimers {
        let turns = DialTurns::new(local.context.window.clone(), local.transport.topology_due().clone());
        DialTimers { turns, since: [None; 2], next_search: None, searches: 0 }
    }

    /// Begins the attempts that are due. Returns when to look again, unless the topology changes before.
    pub fn review(&mut self, local: &Arc<dyn LocalNode>, now: Instant) -> Option<Instant> {
        let Network { context, transport, .. } = local.network();
        local.with_sets(now, |it| transport.review_links(it.node(), now));
        transport.locator.redirect_gossip();
        let network = transport.conditions();
        let members = transport.members_to_dial(&local.lock_sets(), now);
        transport.dialer().forget(|name| members.contains_key(name));
        let has_links = context.has_links();
        self.turns.unanswered = transport.dialer().unanswered(|target| match target {
            NodeDialTarget::Member(name) => members.get(name).map(|it| it.status),
            NodeDialTarget::Seed(_) => (!has_links).then_some(SEED_DIAL_STATUS),
            NodeDialTarget::BetterNetwork(_) => None,
        });
        let mut members = Vec::from_iter(members);
        // On a slow network the first attempt holds the others back, so the links that carry data come first.
        let has_data = |name| context.peers.find(name).is_some_and(|peer| !peer.stream().is_empty());
        let with_data = members
            .iter()
            .map(|(name, _)| name)
            .filter(|name| has_data(name))
            .cloned()
            .collect::<BTreeSet<_>>();
        members.sort_by_key(|(name, it)| {
            let (is_heard, has_data) = (it.status.heard, with_data.contains(name));
            (!(is_heard && has_data), transport.dialer().failures(name), !is_heard, !has_data)
        });
        let lacks_link = !members.is_empty();
        let (urgent, others): (Vec<_>, Vec<_>) =
            members.into_iter().partition(|(_, it)| class_of(it.status) == SendClass::Control);
        for (name, member) in urgent {
            self.dial_member(local, name, member, now);
        }

        // A node that reaches all members needs no seeds. A node without links also tries the members that it knew.
        let is_cut_off = context.sites.round_trip().is_zero() && context.sites.wan_links().is_empty();
        let is_lacking = transport.has_unreachable_site_member(&local.lock_sets());
        self.since = [(self.since[0], is_cut_off), (self.since[1], is_lacking)]
            .map(|(since, holds)| holds.then(|| since.unwrap_or(now)));
        let [cut_off_for, lacking_for] =
            self.since.map(|since| now.saturating_duration_since(since.unwrap_or(now)));
        if let Some(seeds) = transport.seeds_to_dial(cut_off_for, lacking_for) {
            transport.dialer().retain_seeds(&seeds);
            seeds.into_iter().for_each(|seed| self.dial_seed(local, seed, network, now));
        }
        for (name, member) in others {
            self.dial_member(local, name, member, now);
        }
        let is_waiting = lacks_link || is_lacking || is_cut_off && context.has_sites();
        self.seek(local, network, now);
        seek_better_networks(local, &mut self.turns, now);
        wakeups::earliest([
            transport.dialer().poll_timeout(now),
            is_waiting.then(|| wakeups::next_waiting_tick(now)),
            self.next_search.filter(|at| now < *at),
            self.turns.finish(network, now),
        ])
    }

    /// Tries the addresses of the missing members in turn. The traffic does not grow with their number.
    fn seek(&mut self, local: &Arc<dyn LocalNode>, network: NetworkConditions, now: Instant) {
        if self.next_search.is_some_and(|at| now < at) {
            return;
        }
        let mut sought = local.transport.missing_member_addresses();
        if self.next_search.is_some() && !sought.is_empty() {
            if !self.turns.take(SendClass::Background, network, now) {
                return;
            }
            let (name, host) = sought.swap_remove(self.searches % sought.len());
            self.searches += 1;
            self.next_search = Some(now + MISSING_MEMBER_DIAL_EVERY);
            spawn(dial_missing(local.clone(), name, host));
        } else {
            self.next_search = (!sought.is_empty()).then(|| now + MISSING_MEMBER_DIAL_EVERY);
        }
    }

    fn dial_seed(
        &mut self,
        local: &Arc<dyn LocalNode>,
        seed: String,
        network: NetworkConditions,
        now: Instant,
    ) {
        let target = NodeDialTarget::Seed(seed.clone());
        let take_room = || self.turns.take(class_of(SEED_DIAL_STATUS), network, now);
        let Some(turn) = local.transport.dialer().begin(&target, SEED_DIAL_STATUS, network, take_room, now)
        else {
            return;
        };
        let local = local.clone();
        spawn(async move {
            let outcome = match &*seed {
                MDNS_SEED => DialOutcome::Failed(
                    "no node with this cookie has answered on the local network; start a second node, or give --join the address of a member".to_owned(),
                ),
                host => dial_host(&local, host, turn).await,
            };
            // An address that leads to this node is not given up if it was another member's: that member is still expected.
            let config = &local.context.config;
            let itself = outcome == DialOutcome::Itself
                && (config.seeds.contains(&seed) || !config.addressing.announces);
            local.transport.dialer().note_outcome(seed, outcome);
            local.transport.dialer().end(&target, clock::since(now), itself);
            local.transport.wake_topology_task();
        });
    }

    fn dial_member(
        &mut self,
        local: &Arc<dyn LocalNode>,
        name: NodeName,
        MemberDialTarget { address, status, plan, network }: MemberDialTarget,
        now: Instant,
    ) {
        let target = NodeDialTarget::Member(name.clone());
        let take_room = || self.turns.take(class_of(status), network, now);
        let Some(_) = local.transport.dialer().begin(&target, status, network, take_room, now) else {
            return;
        };
        let mut candidates = local.transport.locator.book().candidates(&name, address);
        candidates
            .extend(local.transport.hints_of(&name).worked.first().filter(|it| !candidates.contains(it)));
        local.context.config.addressing.ranks.sort(&mut candidates);
        let local = local.clone();
        spawn(async move {
            let is_answered = || local.context.is_answered(&name, now);
            let is_wanted = || match plan {
                DialPlan::Change(to) => {
                    local.context.peers.link_to(&name).is_none_or(|link| link.transport != to)
                }
                _ => !is_answered(),
            };
            let outcome = dial_node(&local, &name, &candidates, plan, is_wanted).await;
            if let (DialPlan::Change(LinkTransport::Quic), DialOutcome::Failed(_)) = (plan, &outcome)
                && is_wanted()
                && is_answered()
                // On a full network, the handshake's long packets are the first to be dropped.
                && !local.context.peers.link_to(&name).is_some_and(|it| it.pings.lock().network.may_be_full())
                && let Some(address) = candidates.first()
            {
                local.transport.warn_quic_blocked(&name, *address);
            }
            local.transport.dialer().end(&target, clock::since(now), outcome == DialOutcome::Itself);
            local.transport.wake_topology_task();
        });
    }
}

/// Returns the class of a dial in the send window. A dial can wait if its node is reached already, or seems to be dead.
fn class_of(status: DialTargetStatus) -> SendClass {
    match status.urgency {
        DialUrgency::Seed | DialUrgency::Live => SendClass::Control,
        DialUrgency::Improvable | DialUrgency::Full | DialUrgency::Reached | DialUrgency::Dead => {
            SendClass::Background
        }
    }
}
