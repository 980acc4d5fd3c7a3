//! The findings about members and their links.

use std::collections::BTreeSet;

use rumormq_gossip::NodeName;

use super::{HealthFindings, guide, join_names};
use crate::admin::view::{ClusterState, MemberState, NodeOverview, NodeReport, address_adds_to_name};

impl HealthFindings<'_> {
    /// Finds nodes that are in each other's way. This is the cause of other findings, so it comes first.
    pub(super) fn conflicts(&mut self) {
        if let Some(twice) = self.join_reported_names(|it| &it.same_name) {
            let advice = "One of them probably runs from a copy of a data directory: stop it, and have it join with an empty one.";
            self.add(true, guide::SAME_NAME, format!("Two nodes have the same name: {twice}."), advice);
        }
        if let Some(with) = join_names(self.reports().filter_map(|it| it.merged_with.as_deref()).take(1)) {
            let text = format!(
                "In the last hour, two clusters with one name and cookie have merged. {with} is of the older one."
            );
            let advice = "If that was not intended, let the nodes of one leave, and give it its own cookie and cluster_name.";
            self.add(false, guide::MERGED, text, advice);
        }
        if let Some(absent) = join_names(
            self.reports()
                .filter_map(|it| it.invitation_waits_for.as_deref())
                .collect::<BTreeSet<_>>()
                .into_iter(),
        ) {
            let text = format!(
                "A new node cannot join: {absent} is down or unreachable, and may have revoked its invitation."
            );
            let advice = "Bring that member back, forget it, or make a new invitation. One from `rumormq invite --image` is honoured meanwhile.";
            self.add(false, guide::NOT_JOINED, text, advice);
        }
        let Some(hosts) = self.join_reported_names(|it| &it.other_cluster).filter(|_| !self.view.stranded)
        else {
            return;
        };
        let text = match &self.view.nodes[..] {
            [_] => {
                format!("This node is alone, and another cluster takes it for a member: the one on {hosts}.")
            }
            nodes if nodes.iter().any(|it| it.state >= MemberState::Dead) => {
                format!("A member is missing, and {hosts} answers for another cluster.")
            }
            _ => return,
        };
        let advice = "If the address has passed to a node of another cluster, that node is sound: bring the missing member back, or \
                      forget it. If it is the member itself, it has lost its disk or missed a change of the cookie: invite it again.";
        self.add(true, guide::OTHER_CLUSTER, text, advice);
    }

    pub(super) fn add_clock_findings(&mut self) {
        let describe = |(sign, side): (i64, &str)| {
            let off_ms = |it: &NodeReport| {
                it.wrong_clock_ms.filter(|ms| ms.signum() == sign).map_or(0, i64::unsigned_abs)
            };
            let (_, nodes) = self.sum(off_ms)?;
            let time = super::format_count_with_noun(self.reports().map(off_ms).max()? / 1000, "second");
            Some(format!("the clock of {nodes} was up to {time} {side}"))
        };
        let sides = Vec::from_iter([(1, "ahead of"), (-1, "behind")].into_iter().filter_map(describe));
        if sides.is_empty() {
            return;
        }
        let text = format!("In the last ten minutes, {} the cluster's time.", sides.join(", and "));
        self.add(false, guide::CLOCK, text, "Messages and sessions go by the cluster's time. Certificates do not: check NTP on all machines. If all clocks are right, restart all nodes together with --trust-clock.");
    }

    /// Returns the entries of a list in all reports, as a part of a sentence.
    fn join_reported_names(&self, list: fn(&NodeReport) -> &Vec<String>) -> Option<String> {
        join_names(self.reports().flat_map(list).map(String::as_str).collect::<BTreeSet<_>>().into_iter())
    }

    /// Adds that the node waits for its cluster, with the cause.
    pub(super) fn add_awaited_cluster(&mut self, why: &str) {
        let text = "This node has never reached the cluster that it should join.".to_owned();
        self.add(true, guide::NOT_JOINED, text, &format!("It lets no client in, because {why}."));
    }

    pub(super) fn members(&mut self, idle: &BTreeSet<NodeName>) {
        let nodes = &self.view.nodes;
        let with = |state| nodes.iter().filter(move |node| node.state == state);
        let is_gone =
            |site: &str| nodes.iter().all(|node| node.site != site || node.state >= MemberState::Dead);
        let sites: BTreeSet<String> = with(MemberState::Dead)
            .filter(|node| is_gone(&node.site))
            .map(|node| format!("Site {}", node.site))
            .collect();
        let singles = Vec::from_iter(
            with(MemberState::Dead).filter(|node| !is_gone(&node.site)).map(node_name_with_address),
        );
        if let Some(away) = join_names(sites.iter().chain(&singles).map(String::as_str)) {
            let (gone, argument) = if sites.is_empty() { ("node", "NODE") } else { ("site", "--site NAME") };
            let verb = if sites.len() + singles.len() == 1 { "is" } else { "are" };
            let advice = &format!(
                "Messages wait, and are delivered when it is reachable again: check the machines and the network. \
                 If a {gone} will not come back, run `rumormq forget {argument}`."
            );
            self.add(
                true,
                guide::UNREACHABLE,
                format!("{away} {verb} unreachable: down, or behind a partition."),
                advice,
            );
        }
        let stopped = Vec::from_iter(
            with(MemberState::Stopped)
                .filter(|node| idle.iter().all(|it| it.as_str() != node.name))
                .map(node_name_with_address),
        );
        if let Some(stopped) = join_names(stopped.iter().map(String::as_str)) {
            self.add(
                false,
                guide::UNREACHABLE,
                format!("Stopped: {stopped}."),
                "Messages wait for a stopped node: start it again, or run `rumormq forget NODE`.",
            );
        }
        if let Some(suspects) = join_names(with(MemberState::Suspect).map(|node| &*node.name)) {
            self.add(
                false,
                guide::UNREACHABLE,
                format!("Probes get no answer from {suspects}."),
                "If this continues, check the machine and its network.",
            );
        }
        // A link to a node that does not answer at all is no fault of its other end.
        let answering = with(MemberState::Alive)
            .filter(|it| it.report.is_some())
            .map(|it| &*it.name)
            .collect::<BTreeSet<_>>();
        let links = self.reports().filter_map(|it| it.links.as_ref()).flatten();
        let broken =
            links.filter(|it| it.silent && answering.contains(&*it.from) && answering.contains(&*it.to));
        let broken = broken
            .map(|it| format!("from {} to {}", (&it.from).min(&it.to), (&it.from).max(&it.to)))
            .collect::<BTreeSet<_>>();
        if let Some(broken) = join_names(broken.iter().map(String::as_str)) {
            self.add(
                false,
                guide::BAD_LINK,
                format!("A link is broken {broken}."),
                "Other nodes relay the messages: check the network and the firewalls between the two.",
            );
        }
        if let Some(unlinked) = self.join_reported_names(|it| &it.unlinked_by_nat) {
            let advice = "They lose each other if the nodes in between fail: forward the cluster port to one of them, and set its advertise_cluster.";
            self.add(
                false,
                guide::BEHIND_NAT,
                format!("Behind NAT, and without a link to each other: {unlinked}."),
                advice,
            );
        }
        let silent: Vec<_> =
            nodes.iter().filter_map(|node| Some((&*node.name, node.silent.as_ref()?))).collect();
        if let (Some(names), Some((_, reason))) =
            (join_names(silent.iter().map(|(name, _)| *name)), silent.first())
        {
            self.add(
                false,
                guide::UNREACHABLE,
                format!("No answer from {names}: {reason}."),
                "A slow or busy network can cause this. If it continues, check the log there.",
            );
        }
        if let Some((_, nodes)) = self.sum(|it| it.stats.divergence_total) {
            self.add(
                true,
                guide::INTERNAL_ERROR,
                format!("Replicated data has diverged on {nodes}."),
                "The data is repaired automatically. This is a bug: keep the log, and report it.",
            );
        }
    }

    /// Names the state of the cluster, unless it is converged or an earlier finding has its cause.
    pub(super) fn add_convergence_findings(&mut self) {
        let Some(known) = &self.view.convergence else { return };
        let text = format!("The cluster has been {}.", known.text);
        match known.state {
            ClusterState::Converged => {}
            ClusterState::CatchingUp => {
                let effect = match known.lags.iter().any(|it| it.table == "retained")
                    && known.lags.iter().all(|it| it.table != "routes")
                {
                    true => {
                        "new subscribers may get older retained messages. A large one counts until all of it has arrived"
                    }
                    false => "new subscriptions may miss messages",
                };
                let advice = format!(
                    "Meanwhile, {effect}. Only the lagging node sees the progress. If there is none, check the load and the network."
                );
                self.add(false, guide::CATCHING_UP, text, &advice);
            }
            ClusterState::Partitioned if self.all.iter().any(|it| it.critical) => {}
            ClusterState::Partitioned => {
                let advice = "The nodes disagree on this, which is normal for some seconds after a failure or a heal. If it lasts, `rumormq nodes` shows the links.";
                self.add(true, guide::UNREACHABLE, text, advice);
            }
        }
    }
}

/// Returns the name of a node, with its address unless the name has that.
fn node_name_with_address(node: &NodeOverview) -> String {
    match node.address.as_ref().filter(|it| address_adds_to_name(&node.name, it)) {
        Some(address) => format!("{} ({address})", node.name),
        None => node.name.clone(),
    }
}
