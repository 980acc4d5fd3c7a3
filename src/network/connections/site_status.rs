//! The other sites, for operators.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use rumormq_gossip::NodeName;
use rumormq_machine::wakeups;

use super::site_review::LastSeenSiteTopology;
use crate::Network;
use crate::context::{SiteStatus, WanLinkStatus};
use crate::counters::CONVERGENCE_PATIENCE;
use crate::local_node::LocalNode;
use crate::sites::{SiteMemberState, SiteName, topology};

/// The time between two measurements of the backlogs.
pub(super) const SITE_BACKLOG_MEASURE_EVERY: Duration = Duration::from_secs(1);

/// How fast the backlogs for the sites shrink.
#[derive(Debug, Default)]
pub(super) struct BacklogRates {
    measured: Option<Instant>,
    /// By how many messages a second the backlog for each site shrinks, smoothed.
    rates: BTreeMap<SiteName, f64>,
}

impl Network {
    /// Returns the nodes that reach others of their own site only through another site, by site. No message passes
    /// between such nodes.
    pub fn nodes_partitioned_within_site(&self) -> BTreeMap<SiteName, BTreeSet<NodeName>> {
        let review = self.site_review.lock();
        let far = review
            .far
            .iter()
            .filter(|(_, member)| member.route.is_some())
            .map(|(incarnation_id, _)| incarnation_id);
        topology::partitioned_wan_nodes(&review.directory, review.near.iter().chain(far))
    }
}

impl dyn LocalNode {
    /// Updates the status of each other site for operators, if the topology has changed or a measurement is due.
    pub(super) fn update_site_statuses(
        &self,
        review: &mut LastSeenSiteTopology,
        is_changed: bool,
        now: Instant,
    ) {
        let since =
            review.drains.measured.map_or(SITE_BACKLOG_MEASURE_EVERY, |at| now.saturating_duration_since(at));
        let is_due = review
            .drains
            .measured
            .is_none_or(|at| now >= wakeups::next_aligned_tick(at, SITE_BACKLOG_MEASURE_EVERY));
        if !is_due && !is_changed {
            return;
        }
        let (context, former) = (&self.context, self.context.sites.statuses());
        let mut sites: BTreeMap<SiteName, SiteStatus> = BTreeMap::new();
        for (name, site) in context.peers.nodes_of_other_sites() {
            let is_member =
                review.far.keys().any(|it| it.name == name) || context.peers.find(&name).is_some();
            if is_member {
                let status = sites
                    .entry(site.clone())
                    .or_insert_with(|| SiteStatus { name: site, ..SiteStatus::default() });
                let backlog =
                    context.peers.find(&name).map(|peer| self.backlog_for(&peer, now)).unwrap_or_default();
                status.backlog = std::cmp::max_by_key(status.backlog, backlog, |it| it.messages);
                status.members.push(name);
            }
        }
        for member in review.far.values() {
            let Some((status, route)) = sites.get_mut(&member.site).zip(member.route.as_ref()) else {
                continue;
            };
            status.live += usize::from(member.seen == Some(SiteMemberState::Live));
            status.wan_link = Some(WanLinkStatus {
                holder: route.holder.name.clone(),
                far_end: route.far_end.name.clone(),
                through: review
                    .far
                    .get(&route.far_end)
                    .map(|it| it.site.clone())
                    .filter(|it| *it != member.site),
                round_trip: route.round_trip,
            });
        }
        review.drains.rates.retain(|site, _| sites.contains_key(site));
        for status in sites.values_mut() {
            let (before, rate) = (
                former.iter().find(|it| it.name == status.name),
                review.drains.rates.entry(status.name.clone()).or_default(),
            );
            if is_due {
                let shrunk =
                    before.map_or(0, |it| it.backlog.messages) as f64 - status.backlog.messages as f64;
                *rate = if status.wan_link.is_some() {
                    0.7 * *rate + 0.3 * shrunk / since.as_secs_f64()
                } else {
                    0.0
                };
            }
            // Messages that are only in transit are no backlog, and their number says nothing about a rate.
            let is_late = status.backlog.oldest >= CONVERGENCE_PATIENCE;
            status.catches_up_in =
                Duration::try_from_secs_f64(status.backlog.messages as f64 / *rate).ok().filter(|_| is_late);
            if before.is_some_and(|it| it.wan_link.is_some()) != status.wan_link.is_some() {
                let text = format!(
                    "site {} is {}",
                    status.name,
                    if status.wan_link.is_some() { "reachable" } else { "unreachable" }
                );
                tracing::info!("{text}");
                self.report_site(text);
            }
        }
        review.drains.measured = if is_due { Some(now) } else { review.drains.measured };
        context.sites.set_statuses(sites.into_values());
    }
}
