//! Writes this node's entry in the set of sites, and applies the topology that follows from all entries.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_gossip::chitchat::{self, Liveness};
use rumormq_gossip::{Head, IncarnationId, MemberState, NodeName, Observation, Status};
use rumormq_machine::{clock, spawn, wakeups};
use rumormq_storage::store::KnownPeer;
use rumormq_stream::PathDelay;
use rumormq_wire::gossip::{REPLICATED_SET_SPECS, SITE_DIRECTORY_SET, crosses_wan_links};
use rumormq_wire::relay::RoutedHead;
use rumormq_wire::{NODE_STATUS_KEY, latest_change_gossip_key, node_name_hash};

use super::dial_host::dial_site;
use super::site_status::{BacklogRates, SITE_BACKLOG_MEASURE_EVERY};
use crate::Network;
use crate::link::AdvertisedAddresses;
use crate::local_node::{LocalNode, LockedSets};
use crate::membership::RelayPath;
use crate::sites::{
    MULTI_SITE_MEMBERS_MAX, NodeSiteAndAddress, RemoteSiteMember, SiteDialTarget, SiteDialer, SiteDirectory,
    SiteDirectoryNodeEntry, SiteMemberState, SiteName, SiteStreamPacer, topology,
};

/// How long a starting node waits to meet the members of its own site before it dials another site.
const OWN_SITE_WAIT_BEFORE_WAN_DIAL: Duration = Duration::from_secs(1);

/// A replaced WAN link stays open for this time and two round trips, until all nodes use the new one.
const REPLACED_WAN_LINK_LINGER: Duration = Duration::from_millis(500);

/// The sites as this node has last seen them.
#[derive(Default)]
pub struct LastSeenSiteTopology {
    pub(super) directory: SiteDirectory,
    /// This node's incarnation at the last review. `near` has the running members of its site, itself included.
    me: Option<IncarnationId>,
    pub(super) near: BTreeSet<IncarnationId>,
    pub(super) far: BTreeMap<IncarnationId, RemoteSiteMember>,
    /// The addresses of each other site.
    pub(super) addresses: BTreeMap<SiteName, Vec<String>>,
    convoys: BTreeMap<SiteName, Arc<SiteStreamPacer>>,
    dialers: BTreeMap<SiteName, SiteDialer>,
    pub(super) drains: BacklogRates,
    /// The ids of this node's WAN links that newer ones replace, each with the time at which it is closed.
    replaced: BTreeMap<u64, Instant>,
    began: Option<Instant>,
}

impl Network {
    /// Returns when to review the sites, unless the topology changes before.
    pub fn poll_sites_timeout(&self, now: Instant) -> Option<Instant> {
        let review = self.context.has_sites().then(|| self.site_review.lock())?;
        let attempts = review.dialers.values().filter_map(SiteDialer::poll_timeout);
        let deadlines = attempts
            .chain(review.replaced.values().copied())
            .chain(review.began.map(|at| at + OWN_SITE_WAIT_BEFORE_WAN_DIAL));
        // A review is also due at each periodic measurement of backlogs and round trips.
        deadlines
            .filter(|due| *due > now)
            .chain([wakeups::next_aligned_tick(now, SITE_BACKLOG_MEASURE_EVERY)])
            .min()
    }
}

impl dyn LocalNode {
    /// Updates the members of other sites, the paths to them and their status, and dials or closes WAN links.
    pub fn review_sites(self: &Arc<Self>, now: Instant) {
        if !self.context.has_sites() {
            return;
        }
        let review = &mut *self.site_review.lock();
        let (changed, is_changed) = self.with_sets(now, |it| self.sync_site_entries(review, it, now));
        if is_changed {
            let far = topology::remote_site_members(
                &review.directory,
                self.context.site().name(),
                review.near.iter(),
            );
            let former = std::mem::replace(&mut review.far, far);
            self.apply_topology(review, now);
            for (incarnation_id, member) in &review.far {
                if changed.contains(incarnation_id)
                    || former.get(incarnation_id).is_none_or(|it| it.seen != member.seen)
                {
                    self.observe_remote_site_member(
                        incarnation_id,
                        member,
                        review.directory.get(incarnation_id),
                        now,
                    );
                }
            }
        }
        let is_over = |id| review.replaced.get(&id).is_some_and(|ends| now >= *ends);
        self.context
            .sites
            .wan_links()
            .iter()
            .filter(|wan_link| is_over(wan_link.id))
            .for_each(|wan_link| wan_link.link.closed.notify_one());
        self.update_remote_site_first_hops(review, now);
        self.dial_sites(review, now);
        self.update_site_statuses(review, is_changed, now);
        if is_changed {
            self.context.changes.note();
        }
    }

    /// Reads the changed entries in the set of sites, and writes this node's own. Returns the incarnations whose
    /// entries were read, and whether the topology has changed.
    fn sync_site_entries(
        &self,
        review: &mut LastSeenSiteTopology,
        replication: &mut dyn LockedSets,
        now: Instant,
    ) -> (BTreeSet<IncarnationId>, bool) {
        let (changed, node) = (std::mem::take(replication.changed_entries()), replication.node());
        let (me, site) = (node.me().clone(), self.context.site().name());
        node.allow_members(MULTI_SITE_MEMBERS_MAX);
        for incarnation_id in &changed {
            match SiteDirectoryNodeEntry::read(
                node.elements_of(SITE_DIRECTORY_SET, incarnation_id).map(|it| (it.key(), it.value())),
            ) {
                Some(entry) if entry.placement.site != *site => {
                    node.set_far(incarnation_id);
                    review.directory.insert(incarnation_id.clone(), entry);
                }
                Some(entry) => drop(review.directory.insert(incarnation_id.clone(), entry)),
                None => drop(review.directory.remove(incarnation_id)),
            }
        }
        let seen = |incarnation_id: &IncarnationId| match node.member_state(incarnation_id)? {
            MemberState::Alive | MemberState::Suspect => Some(SiteMemberState::Live),
            MemberState::Stopped if self.context.has_way_to(incarnation_id) => Some(SiteMemberState::Ending),
            MemberState::Stopped | MemberState::Left => Some(SiteMemberState::Stopped),
            MemberState::Dead => Some(SiteMemberState::Dead),
        };
        let members = node.replicas().filter(|incarnation_id| !node.is_far(incarnation_id));
        let sees: BTreeMap<_, _> = members
            .filter_map(|incarnation_id| Some((incarnation_id.clone(), seen(incarnation_id)?)))
            .collect();
        let there = sees.iter().filter(|(_, seen)| seen.is_there()).map(|(incarnation_id, _)| incarnation_id);
        let near: BTreeSet<_> = there.chain([&me]).cloned().collect();
        let former = review.me.replace(me.clone()).and_then(|former| review.directory.remove(&former));
        let placement = former.as_ref().map(|entry| entry.placement.clone()).unwrap_or_else(|| {
            let empty = node.heads().into_iter().filter(|(set, head)| {
                *set != SITE_DIRECTORY_SET && (head.seq == 0 || !crosses_wan_links(*set))
            });
            NodeSiteAndAddress {
                site: site.clone(),
                host: self.context.config.advertise.cluster.clone(),
                address: self.context.config.advertise_socket,
                empty_sets: empty.map(|(set, _)| set.0).collect(),
            }
        });
        let placement = NodeSiteAndAddress { host: self.transport.locator.advertised().cluster, ..placement };
        let mut own = SiteDirectoryNodeEntry {
            announced: self.transport.announced(),
            ..SiteDirectoryNodeEntry::new(placement)
        };
        own.wan_links = self
            .context
            .sites
            .wan_links()
            .iter()
            .map(|wan_link| (wan_link.link.incarnation_id.clone(), wan_link.entry()))
            .collect();
        own.sees = if own.wan_links.is_empty() { BTreeMap::new() } else { sees };
        let is_written = former.as_ref() != Some(&own);
        if is_written {
            let (before, after) = (former.map(|entry| entry.elements()).unwrap_or_default(), own.elements());
            for (key, value) in after.iter().filter(|(key, value)| before.get(*key) != Some(value)) {
                node.insert(SITE_DIRECTORY_SET, key, value, now);
            }
            before
                .keys()
                .filter(|key| !after.contains_key(*key))
                .for_each(|key| _ = node.remove(SITE_DIRECTORY_SET, key, now));
        }
        review.directory.insert(me, own);
        let is_changed = is_written || !changed.is_empty() || near != review.near;
        review.near = near;
        (changed, is_changed)
    }

    fn apply_topology(&self, review: &mut LastSeenSiteTopology, now: Instant) {
        let (LastSeenSiteTopology { directory, near, far, .. }, context, me) =
            (&*review, &self.context, self.context.me());
        let routes: BTreeMap<_, _> =
            far.iter().filter_map(|(it, member)| Some((it.clone(), member.route.clone()?))).collect();
        let longest = context.sites.set_routes(routes);
        let (mut unpushed, mut replaced) = (Vec::new(), BTreeMap::new());
        for wan_link in context.sites.wan_links() {
            let end = &wan_link.link.incarnation_id;
            if topology::is_wan_link_redundant(directory, near.iter(), end, wan_link.id) {
                let ends = now + REPLACED_WAN_LINK_LINGER + 2 * longest;
                replaced.insert(wan_link.id, review.replaced.get(&wan_link.id).copied().unwrap_or(ends));
            }
            unpushed.push((end.clone(), topology::origins_bypassing_wan_link(directory, &me, end)));
        }
        let holders =
            near.iter().filter(|it| directory.get(*it).is_some_and(|entry| !entry.wan_links.is_empty()));
        let (unmet, newest) = self.with_sets(now, |replication| {
            let node = replication.node();
            unpushed
                .into_iter()
                .for_each(|(end, incarnation_ids)| node.set_unpushed(&end, incarnation_ids, now));
            node.set_line_holders(holders.map(|incarnation_id| incarnation_id.name.clone()).collect());
            let is_unmet = |incarnation_id: &&IncarnationId| {
                **incarnation_id != me
                    && !far.contains_key(*incarnation_id)
                    && node.member_state(incarnation_id).is_none()
            };
            let unmet: Vec<_> = directory.keys().filter(is_unmet).cloned().collect();
            let starts = node.replicas().chain(far.keys()).chain([&me]).collect::<BTreeSet<_>>();
            let newest: BTreeMap<NodeName, IncarnationId> =
                starts.into_iter().map(|it| (it.name.clone(), it.clone())).collect();
            let silent =
                far.iter().filter(|(_, it)| it.seen.is_none()).map(|(it, _)| it.name.clone()).collect();
            context.update_roster(|it| it.handle_silent_sites(&silent));
            (unmet, newest)
        });
        for (name, member) in
            newest.iter().filter_map(|(name, incarnation_id)| Some((name, far.get(incarnation_id)?)))
        {
            context.peers.note_site(name, Some(&member.site));
        }
        // Two nodes of one site may each have joined through another site, and never have met. Introduce them.
        for (incarnation_id, entry) in
            unmet.iter().filter_map(|incarnation_id| directory.get_key_value(incarnation_id))
        {
            let NodeSiteAndAddress { host, address, site, .. } = &entry.placement;
            context.members.note_introduction(
                incarnation_id.clone(),
                AdvertisedAddresses { cluster: address.to_string(), ..AdvertisedAddresses::default() },
            );
            let known = KnownPeer {
                name: incarnation_id.name.clone(),
                address: host.clone(),
                last_seen_ms: 0,
                site: Some(site.to_string()),
            };
            if newest.get(&incarnation_id.name) == Some(incarnation_id) {
                self.transport.note_member(&known, now);
            }
        }
        (review.addresses, review.replaced) = (self.site_addresses(review), replaced);
    }

    /// Turns the state of a member of another site into a membership event, as gossip does for members of this site.
    fn observe_remote_site_member(
        &self,
        incarnation_id: &IncarnationId,
        member: &RemoteSiteMember,
        entry: Option<&SiteDirectoryNodeEntry>,
        now: Instant,
    ) {
        let (alive, has_stopped) = (
            member.seen == Some(SiteMemberState::Live),
            matches!(member.seen, Some(SiteMemberState::Ending | SiteMemberState::Stopped)),
        );
        let Some(SiteDirectoryNodeEntry { placement, announced, .. }) = entry else {
            let status = if has_stopped { Status::Stopped } else { Status::Running };
            return self.with_sets(now, |it| {
                it.node().set_far(incarnation_id);
                it.node().handle_observation(
                    Observation { replica: incarnation_id.clone(), alive, status, heads: Vec::new() },
                    now,
                );
                it.node().set_far(incarnation_id);
            });
        };
        let mut keys = announced.clone();
        let empty_sets =
            placement.empty_sets.iter().filter_map(|set| REPLICATED_SET_SPECS.get(usize::from(*set)));
        keys.extend(empty_sets.map(|set| (latest_change_gossip_key(set.name), Head::default().to_string())));
        // Treat "left" as "stopped" here. A departure must count only after the routes of the nodes that took the
        // sessions.
        if has_stopped || keys.get(NODE_STATUS_KEY).is_some_and(|status| status == "left") {
            keys.insert(NODE_STATUS_KEY.to_owned(), "stopped".to_owned());
        }
        let liveness = if alive { Liveness::Alive } else { Liveness::Dead };
        self.context.members.note_introduction(
            incarnation_id.clone(),
            AdvertisedAddresses { cluster: placement.host.clone(), ..AdvertisedAddresses::default() },
        );
        let (incarnation_id, cluster_addr) = (incarnation_id.clone(), placement.address);
        self.handle_observed(
            chitchat::Observation { replica: incarnation_id, liveness, conflict: false, cluster_addr, keys },
            now,
        );
    }

    /// Gives each peer in another site its first hop.
    fn update_remote_site_first_hops(&self, review: &mut LastSeenSiteTopology, now: Instant) {
        let (context, me, mut ways) = (&self.context, self.context.me(), BTreeMap::new());
        let states: Vec<_> = {
            let node = self.lock_sets();
            review.far.keys().map(|incarnation_id| node.member_state(incarnation_id)).collect()
        };
        for ((incarnation_id, member), state) in review.far.iter().zip(states) {
            let Some((route, state)) = member.route.as_ref().zip(state) else { continue };
            let via = match route.holder == me {
                true => context.sites.wan_link_to(&route.far_end).map(|wan_link| wan_link.link.clone()),
                false => context.link_towards(&route.holder),
            };
            let Some(via) = via else { continue };
            // The path begins with the path to the node of this site that has the WAN link.
            let near = context.path_to(&route.holder).map(|path| path.through).unwrap_or_default();
            let holder = Some(&route.holder).filter(|holder| **holder != me);
            let ends = holder.into_iter().chain([&route.far_end]).filter(|it| *it != incarnation_id);
            let path = route.path ^ holder.and_then(|it| context.way_to(it)).map_or(0, |(_, path)| path);
            let way = RelayPath {
                via,
                head: Arc::new(RoutedHead::on_path(me.clone(), incarnation_id.clone(), path)),
                path,
                through: near.into_iter().chain(ends.map(|it| it.name.clone())).collect(),
                is_sound: true,
                convoy: Some(review.convoys.entry(member.site.clone()).or_default().clone()),
            };
            // The newest incarnation of a node comes last, and overwrites the older ones.
            ways.insert(
                &incarnation_id.name,
                (way, PathDelay { round_trip: route.round_trip, ..PathDelay::default() }, state.is_live()),
            );
        }
        ways.keys()
            .filter(|name| **name != context.name_of_node())
            .for_each(|name| drop(context.peers.find_or_insert(name)));
        for peer in context.peers.all().into_iter().filter(|peer| peer.is_far()) {
            match ways.remove(peer.name()) {
                Some((way, delay, is_alive)) => peer.update_relay_path(Some(way), delay, is_alive, now),
                None => peer.update_relay_path(None, peer.delay(), false, now),
            };
        }
    }

    /// Returns the addresses of the other sites, with those from before this node's start.
    fn site_addresses(&self, review: &LastSeenSiteTopology) -> BTreeMap<SiteName, Vec<String>> {
        let mut sites: BTreeMap<SiteName, BTreeMap<NodeName, (bool, String)>> = BTreeMap::new();
        for known in self.transport.known_peers() {
            if let Some(site) = self.context.peers.site_of(&known.name) {
                sites.entry(site).or_default().insert(known.name, (true, known.address));
            }
        }
        for (incarnation_id, member) in review
            .far
            .iter()
            .filter(|(it, member)| self.context.peers.site_of(&it.name).as_ref() == Some(&member.site))
        {
            let Some(entry) = review.directory.get(incarnation_id) else { continue };
            let is_doubtful = member.seen.is_some_and(|seen| seen != SiteMemberState::Live);
            sites
                .entry(member.site.clone())
                .or_default()
                .insert(incarnation_id.name.clone(), (is_doubtful, entry.placement.host.clone()));
        }
        let ordered = |(site, nodes): (SiteName, BTreeMap<NodeName, (bool, String)>)| {
            let mut nodes: Vec<_> = nodes.into_iter().collect();
            nodes.sort_by_key(|(name, (is_doubtful, _))| {
                (*is_doubtful, wan_link_candidate_rank(self.context.site().name(), name))
            });
            (site, nodes.into_iter().map(|(_, (_, address))| address).collect())
        };
        sites.into_iter().map(ordered).collect::<BTreeMap<_, _>>()
    }

    fn dial_sites(self: &Arc<Self>, review: &mut LastSeenSiteTopology, now: Instant) {
        let LastSeenSiteTopology { directory, near, far, addresses, dialers, began, .. } = review;
        if now < *began.get_or_insert(now) + OWN_SITE_WAIT_BEFORE_WAN_DIAL
            && self.transport.may_have_site_peers()
            || self.is_stopping()
        {
            return;
        }
        let ends =
            near.iter().filter_map(|holder| directory.get(holder)).flat_map(|entry| entry.wan_links.keys());
        let held = self.context.sites.wan_links().into_iter().map(|wan_link| wan_link.site.clone());
        let lined: BTreeSet<SiteName> =
            ends.filter_map(|end| Some(far.get(end)?.site.clone())).chain(held).collect();
        let reached: BTreeSet<&SiteName> =
            far.values().filter(|it| it.route.is_some()).map(|it| &it.site).collect();
        dialers.retain(|site, _| addresses.contains_key(site));
        for (site, addresses) in addresses.iter() {
            let (has_wan_link, own) =
                (lined.contains(site), wan_link_candidate_rank(site, self.context.name_of_node()));
            let rank = near
                .iter()
                .filter(|it| !has_wan_link && wan_link_candidate_rank(site, &it.name) < own)
                .count() as u32;
            let (is_reached, is_second) = (reached.contains(site), self.context.site().name() > site);
            let target = SiteDialTarget { addresses, has_wan_link, is_reached, rank, is_second };
            if let Some(address) = dialers.entry(site.clone()).or_default().poll(target, now).cloned() {
                let (local, site) = (self.clone(), site.clone());
                spawn(async move {
                    dial_site(&local, &site, &address).await;
                    local
                        .site_review
                        .lock()
                        .dialers
                        .get_mut(&site)
                        .into_iter()
                        .for_each(|it| it.handle_attempt_ended(clock::now()));
                    local.context.changes.note();
                });
            }
        }
    }
}

/// Returns a hash that ranks the nodes of one site for the WAN link to `site`. The lowest is tried first.
fn wan_link_candidate_rank(site: &str, node: &NodeName) -> u64 {
    node_name_hash(&format!("{site}/{node}")).wrapping_mul(0x9e37_79b9_7f4a_7c15)
}
