//! Works out which members of other sites can be reached, and through which WAN link. It is pure.
//!
//! A WAN link counts if both its ends report it. The node at which a path enters a site says which members are alive
//! there, so the entries that dead nodes have left behind lead nowhere. A site that is partitioned has a WAN link for
//! each part.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use rumormq_gossip::{IncarnationId, NodeName};

use super::config::SiteName;
use super::directory::{SiteDirectory, SiteDirectoryNodeEntry, SiteMemberState, WanLinkEntry};

/// The path to a member of another site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SitePath {
    /// The node of this site that has the first WAN link of the path. `far_end` is the other end of that link.
    pub holder: IncarnationId,
    pub far_end: IncarnationId,
    /// A hash that changes when any WAN link on the path is replaced.
    pub path: u64,
    pub round_trip: Duration,
}

/// A member of another site.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RemoteSiteMember {
    pub site: SiteName,
    /// The member's state according to its own site. `None` while that site is unreachable.
    pub seen: Option<SiteMemberState>,
    pub route: Option<SitePath>,
}

/// Returns the members of all sites but `site`, as the nodes `near` of that site see them. Each route has the fewest
/// WAN links.
pub fn remote_site_members<'a>(
    directory: &'a SiteDirectory,
    site: &SiteName,
    near: impl Iterator<Item = &'a IncarnationId>,
) -> BTreeMap<IncarnationId, RemoteSiteMember> {
    let others = directory.iter().filter(|(_, entry)| entry.placement.site != *site);
    let unreached = |site: &SiteName| RemoteSiteMember { site: site.clone(), seen: None, route: None };
    let mut members: BTreeMap<_, _> =
        others.map(|(it, entry)| (it.clone(), unreached(&entry.placement.site))).collect();
    let mut reached_sites = BTreeSet::new();
    let mut next: VecDeque<_> =
        wan_links_of(directory, near).into_iter().map(|wan_link| (wan_link, None::<SitePath>)).collect();
    while let Some(((holder, end, wan_link), before)) = next.pop_front() {
        let Some(entry) = directory.get(end) else { continue };
        if members.get(end).is_none_or(|member| member.route.is_some()) {
            continue;
        }
        let first =
            || SitePath { holder: holder.clone(), far_end: end.clone(), path: 0, round_trip: Duration::ZERO };
        let mut route = before.unwrap_or_else(first);
        route.path = route.path.rotate_left(17) ^ wan_link.id;
        route.round_trip += Duration::from_millis(wan_link.round_trip_ms.into());
        reached_sites.insert(&entry.placement.site);
        let mut holders = Vec::new();
        for (incarnation_id, seen) in entry
            .sees
            .iter()
            .map(|(incarnation_id, seen)| (incarnation_id, *seen))
            .chain([(end, SiteMemberState::Live)])
        {
            if directory.get(incarnation_id).is_some_and(|it| it.placement.site != entry.placement.site) {
                continue;
            }
            let member =
                members.entry(incarnation_id.clone()).or_insert_with(|| unreached(&entry.placement.site));
            if member.route.is_none() {
                (member.seen, member.route) = (Some(seen), seen.is_there().then(|| route.clone()));
                holders.extend(seen.is_there().then_some(incarnation_id));
            }
        }
        next.extend(
            wan_links_of(directory, holders.into_iter())
                .into_iter()
                .map(|wan_link| (wan_link, Some(route.clone()))),
        );
    }
    // A member of a reachable site counts as dead if that site no longer lists it.
    for member in members.values_mut().filter(|member| reached_sites.contains(&member.site)) {
        member.seen.get_or_insert(SiteMemberState::Dead);
    }
    members
}

/// Returns the WAN links of these nodes that both ends report, the latest first.
pub fn wan_links_of<'a>(
    directory: &'a SiteDirectory,
    holders: impl Iterator<Item = &'a IncarnationId>,
) -> Vec<(&'a IncarnationId, &'a IncarnationId, WanLinkEntry)> {
    let mut wan_links = Vec::new();
    for (holder, entry) in holders.filter_map(|holder| directory.get_key_value(holder)) {
        // The identifiers are not compared: the two ends may briefly report different WAN links while one replaces
        // another.
        let is_mutual = |end| directory.get(end).is_some_and(|it| it.wan_links.contains_key(holder));
        wan_links.extend(
            entry
                .wan_links
                .iter()
                .filter(|(end, _)| is_mutual(*end))
                .map(|(end, wan_link)| (holder, end, *wan_link)),
        );
    }
    wan_links.sort_by_key(|(.., wan_link)| Reverse(wan_link.id));
    wan_links
}

/// Returns whether the WAN link `id` to `end` is redundant: one of the nodes `near` has a newer WAN link to `end`, or
/// to a node of that site which reaches `end`.
pub fn is_wan_link_redundant<'a>(
    directory: &'a SiteDirectory,
    near: impl Iterator<Item = &'a IncarnationId>,
    end: &IncarnationId,
    id: u64,
) -> bool {
    let is_beside = |other: &IncarnationId| {
        let sees = |one: &IncarnationId, other: &IncarnationId| {
            directory.get(one).and_then(|it| it.sees.get(other)) == Some(&SiteMemberState::Live)
        };
        other.name == end.name || sees(other, end) && sees(end, other)
    };
    wan_links_of(directory, near).into_iter().any(|(_, other, wan_link)| wan_link.id > id && is_beside(other))
}

/// Returns the incarnations whose changes to the replicated sets reach `end` without its WAN link to `me`.
pub fn origins_bypassing_wan_link(
    directory: &SiteDirectory,
    me: &IncarnationId,
    end: &IncarnationId,
) -> BTreeSet<IncarnationId> {
    let Some(entry) = directory.get(end) else { return BTreeSet::new() };
    let near = entry
        .sees
        .iter()
        .filter(|(_, seen)| seen.is_there())
        .map(|(incarnation_id, _)| incarnation_id)
        .chain([end]);
    let far = remote_site_members(directory, &entry.placement.site, near.clone());
    let own_site = directory.get(me).map(|entry| &entry.placement.site);
    // Members of `me`'s site never count as bypassing this WAN link. Their other path would be a second link between
    // the same sites, which is being replaced and may lose changes.
    let goes_around = |member: &RemoteSiteMember| {
        Some(&member.site) != own_site && member.route.as_ref().is_some_and(|route| route.far_end != *me)
    };
    far.into_iter()
        .filter(|(_, member)| goes_around(member))
        .map(|(incarnation_id, _)| incarnation_id)
        .chain(near.cloned())
        .collect::<BTreeSet<_>>()
}

/// Returns the nodes that have WAN links but are partitioned from each other within their site, by site. `reached` are
/// the members of all sites that can be reached.
pub fn partitioned_wan_nodes<'a>(
    directory: &'a SiteDirectory,
    reached: impl Iterator<Item = &'a IncarnationId>,
) -> BTreeMap<SiteName, BTreeSet<NodeName>> {
    let mut holders: BTreeMap<&SiteName, BTreeMap<&IncarnationId, &SiteDirectoryNodeEntry>> = BTreeMap::new();
    let ends = wan_links_of(directory, reached).into_iter().flat_map(|(holder, end, _)| [holder, end]);
    for (holder, entry) in ends.filter_map(|end| directory.get_key_value(end)) {
        holders.entry(&entry.placement.site).or_default().insert(holder, entry);
    }
    let sees = |entry: &SiteDirectoryNodeEntry, other: &IncarnationId| {
        entry.sees.get(other).is_some_and(|seen| seen.is_there())
    };
    let mut apart: BTreeMap<SiteName, BTreeSet<NodeName>> = BTreeMap::new();
    for (site, holders) in holders {
        for (one, entry) in &holders {
            // Two nodes count as partitioned only if neither lists the other. The last entry of a node that has just
            // failed still lists the others.
            if holders
                .iter()
                .any(|(other, its)| other.name != one.name && !sees(entry, other) && !sees(its, one))
            {
                apart.entry(site.clone()).or_default().insert(one.name.clone());
            }
        }
    }
    apart
}
