//! Metrics of the cluster's state, as this node knows it: converged, catching up or partitioned.

use std::collections::BTreeSet;

use rumormq_gossip::NodeName;
use rumormq_machine::clock;

use super::page::MetricsPage;
use crate::admin::view::{ClusterState, LagView};
use crate::cluster::ClusterContext;
use crate::cluster::observe::Convergence;
use crate::node::members::convergence::view_of_node;
use crate::node::members::names::DisplayNames;
use crate::node::members::topology::MemberPaths;

impl MetricsPage {
    pub fn cluster_state(&mut self, known: &Convergence) {
        let view = view_of_node(known, clock::cluster_ms());
        self.gauges(
            "cluster_state",
            "1 for the state of the cluster as this node knows it: converged, catching up or partitioned. The worst state of all nodes counts.",
            &["state"],
            ClusterState::ALL.map(|state| (vec![state.label()], f64::from(state == view.state))),
        );
        self.gauge("cluster_state_seconds", "Time since this node's cluster_state began.", view.seconds);
        let lags = |value: fn(&LagView) -> f64| {
            view.lags.iter().map(move |it| (vec![&*it.node, &*it.origin, &*it.table], value(it)))
        };
        let lane = ["lagging", "origin", "table"];
        let help = "Overdue changes of the origin that the lagging node lacks. Absent while there are none.";
        self.gauges("table_lag_changes", help, &lane, lags(|it| it.changes as f64));
        let help = "Time for which the changes in table_lag_changes have been missing.";
        self.gauges("table_lag_seconds", help, &lane, lags(|it| it.seconds));
        let last = view.recent.first();
        self.gauges(
            "convergence_duration_seconds",
            "Duration of this node's last convergence, counted from its cause: heal, join or change.",
            &["cause"],
            last.map(|it| (vec![it.cause.label()], it.seconds)),
        );
        self.gauges(
            "convergence_end_timestamp_seconds",
            "End of this node's last convergence, in seconds since 1970.",
            &[],
            last.map(|it| (vec![], it.ended_ms as f64 / 1e3)),
        );
    }

    /// Adds this node's row of the matrix of members, and its side of a partition.
    pub fn member_reach(&mut self, context: &ClusterContext, known: &Convergence, paths: &MemberPaths) {
        let me = context.name_of_node();
        let members = paths.keys().chain(&known.unreachable).chain(&known.stopped).chain([me]);
        let members = Vec::from_iter(members.collect::<BTreeSet<_>>());
        let names = DisplayNames::of(&members);
        let own_lags = known.lags.iter().filter(|it| it.lane.node.name == *me);
        let origins = own_lags.map(|it| &it.lane.origin.name).collect::<BTreeSet<_>>();
        let reach = |member: &NodeName| match paths.get(member) {
            _ if member == me => Some(0.0),
            _ if known.unreachable.contains(member) => Some(5.0),
            _ if known.stopped.contains(member) => Some(4.0),
            _ if origins.contains(member) => Some(3.0),
            Some(Some(path)) if path.through.is_empty() && !context.is_far(member) => Some(1.0),
            Some(Some(_)) => Some(2.0),
            // A new path is being looked for.
            Some(None) | None => None,
        };
        self.gauges(
            "member_reach",
            "How this node reaches a member: 0 itself, 1 direct, 2 relayed, 3 catching up on its changes, 4 stopped, 5 unreachable. The other labels are short names for displays.",
            &["peer", "from", "to", "to_short"],
            members.iter().filter_map(|it| {
                Some((vec![it.as_str(), names.get(me), names.get(it), names.without_prefix(it)], reach(it)?))
            }),
        );
        let is_on_side = |it: &&NodeName| !known.unreachable.contains(*it) && !known.stopped.contains(*it);
        let side = names.list(members.iter().copied().filter(is_on_side));
        let unreachable = names.list(known.unreachable.iter());
        self.gauges(
            "partition_info",
            "Number of unreachable members, with short names of the nodes on this side and of the others. Absent unless there are any.",
            &["side", "unreachable"],
            (!known.unreachable.is_empty()).then(|| (vec![&*side, &*unreachable], known.unreachable.len() as f64)),
        );
    }
}
