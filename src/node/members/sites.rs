//! The other sites, as the HTTP API shows them.

use std::sync::atomic::{AtomicU64, Ordering};

use rumormq_network::status::SiteStatus;

use crate::admin::view::{LineView, SiteView, SitesView};
use crate::cluster::Cluster;
use crate::node::requests::{GetSites, split};

/// Returns the sites, with the numbers of all nodes of this one.
pub async fn sites_view_summed_over_site(cluster: &Cluster) -> SitesView {
    let mut view = sites_view_of_this_node(cluster);
    if view.sites.is_empty() {
        return view;
    }
    let (parts, missing) =
        split(cluster.requests.ask(&GetSites, &|name| !cluster.context.is_far(name)).await);
    view.missing = missing;
    for part in parts.into_iter().flat_map(|(_, part)| part.sites) {
        view.sites
            .iter_mut()
            .filter(|site| site.name == part.name)
            .for_each(|site| accumulate_site_view(site, &part));
    }
    view
}

/// Returns the sites, with the numbers of this node alone.
pub fn sites_view_of_this_node(cluster: &Cluster) -> SitesView {
    let members = std::cell::LazyCell::new(|| cluster.sets.status(rumormq_machine::clock::now()).members);
    let distant =
        cluster.context.distant_peers(|name| members.iter().rfind(|it| it.replica.name == *name)?.rtt);
    SitesView {
        site: cluster.context.site().name().to_string(),
        copies_across: cluster.context.site().copies_across && !cluster.replicas.has_peers_in_site(),
        sites: cluster.context.sites.statuses().iter().map(site).collect(),
        missing: Vec::new(),
        distant: distant.iter().map(|(name, _)| name.to_string()).collect(),
    }
}

fn site(status: &SiteStatus) -> SiteView {
    let (counters, read) =
        (status.counters.clone().unwrap_or_default(), |it: &AtomicU64| it.load(Ordering::Relaxed));
    SiteView {
        name: status.name.to_string(),
        members: status.members.iter().map(ToString::to_string).collect(),
        live: status.live,
        line: status.wan_link.as_ref().map(|wan_link| LineView {
            holder: wan_link.holder.to_string(),
            far_end: wan_link.far_end.to_string(),
            through: wan_link.through.as_deref().map(str::to_owned),
            round_trip_ms: wan_link.round_trip.as_millis() as u64,
        }),
        backlog_messages: status.backlog.messages as u64,
        backlog_bytes: status.backlog.bytes as u64,
        backlog_oldest_ms: status.backlog.oldest.as_millis() as u64,
        catch_up_ms: status.catches_up_in.map(|time| u64::try_from(time.as_millis()).unwrap_or(u64::MAX)),
        sent_bytes: read(&counters.sent),
        received_bytes: read(&counters.received),
        plain_bytes: read(&counters.plain),
        packets: read(&counters.packets),
        lost_packets: read(&counters.lost_packets),
    }
}

fn accumulate_site_view(site: &mut SiteView, part: &SiteView) {
    for (sum, more) in [
        (&mut site.backlog_messages, part.backlog_messages),
        (&mut site.backlog_bytes, part.backlog_bytes),
        (&mut site.sent_bytes, part.sent_bytes),
        (&mut site.received_bytes, part.received_bytes),
        (&mut site.plain_bytes, part.plain_bytes),
        (&mut site.packets, part.packets),
        (&mut site.lost_packets, part.lost_packets),
    ] {
        *sum = sum.saturating_add(more);
    }
    site.backlog_oldest_ms = site.backlog_oldest_ms.max(part.backlog_oldest_ms);
    site.catch_up_ms = site.catch_up_ms.max(part.catch_up_ms);
}
