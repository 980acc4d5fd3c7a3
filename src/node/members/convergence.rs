//! The state of the cluster in the terms of the HTTP API: as one node knows it, and as all nodes together know it. This
//! module is pure.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use rumormq_gossip::NodeName;
use rumormq_machine::unit::format_span;
use rumormq_network::status::CONVERGENCE_PATIENCE;
use rumormq_wire::gossip::REPLICATED_SET_SPECS;

use super::names::join_names;
use crate::admin::view::{ClusterState, ConvergedView, ConvergenceView, LagView};
use crate::cluster::observe::{Convergence, RECENT_CONVERGENCES_MAX};

/// The most lags that a view has.
const SHOWN_LAGS_MAX: usize = 32;

/// Returns the view of one node. `now_ms` is the cluster's time.
pub(in crate::node) fn view_of_node(known: &Convergence, now_ms: u64) -> ConvergenceView {
    let lags = known.lags.iter().take(SHOWN_LAGS_MAX).map(|lag| LagView {
        node: lag.lane.node.name.to_string(),
        origin: lag.lane.origin.name.to_string(),
        table: REPLICATED_SET_SPECS[usize::from(lag.lane.set.0)].name.to_owned(),
        changes: lag.missing,
        seconds: seconds(lag.age),
    });
    let recent = known.recent.iter().map(|it| ConvergedView {
        cause: it.cause,
        ended_ms: it.ended_ms,
        seconds: seconds(it.took),
        partitioned_seconds: seconds(it.partitioned_for),
    });
    with_text(ConvergenceView {
        state: known.state,
        seconds: seconds(known.lasted),
        since_ms: now_ms.saturating_sub(known.lasted.as_millis() as u64),
        unreachable: known.unreachable.iter().map(NodeName::to_string).collect(),
        stopped: known.stopped.iter().map(NodeName::to_string).collect(),
        lags: lags.collect(),
        recent: recent.collect(),
        ..ConvergenceView::default()
    })
}

/// Returns the state of the cluster: the worst one that any node knows. A node that neither lacks nor has made overdue
/// changes does not know of them. `unanswered` names the reachable nodes whose view is missing.
pub(in crate::node) fn view_of_cluster(
    own: &ConvergenceView,
    others: &[&ConvergenceView],
    unanswered: Vec<String>,
) -> ConvergenceView {
    let all = || others.iter().copied().chain([own]);
    let state = all().map(|it| it.state).fold(own.state, Ord::max);
    let mut worst = Vec::from_iter(all().filter(|it| it.state == state));
    worst.sort_by(|one, other| one.seconds.total_cmp(&other.seconds));
    // The first node with trouble begins it, and the last one ends it.
    let ConvergenceView { seconds, since_ms, .. } =
        *worst[if state == ClusterState::Converged { 0 } else { worst.len() - 1 }];
    let mut recent = merge_convergences(all().flat_map(|it| &it.recent));
    // Nodes that have finished earlier have recorded the convergence that still goes on.
    recent.retain(|it| state != ClusterState::CatchingUp || it.ended_ms < since_ms);
    recent.truncate(RECENT_CONVERGENCES_MAX);
    with_text(ConvergenceView {
        state,
        seconds,
        since_ms,
        text: String::new(),
        unreachable: all()
            .flat_map(|it| &it.unreachable)
            .collect::<BTreeSet<_>>()
            .into_iter()
            .cloned()
            .collect(),
        stopped: own.stopped.clone(),
        unanswered,
        lags: merge_lags(all().flat_map(|it| &it.lags)),
        recent,
    })
}

/// Returns each lag once, the oldest first. If both ends report a lag, the lower number counts: only the lagging node
/// sees the progress of a transfer.
fn merge_lags<'a>(reported: impl Iterator<Item = &'a LagView>) -> Vec<LagView> {
    let mut lags = Vec::from_iter(reported.cloned());
    let lane = |it: &LagView| (it.node.clone(), it.origin.clone(), it.table.clone());
    lags.sort_by_key(|it| (lane(it), it.changes));
    lags.dedup_by(|one, other| lane(one) == lane(other));
    lags.sort_by_key(|it| Reverse((it.seconds as u64, it.changes)));
    lags.truncate(SHOWN_LAGS_MAX);
    lags
}

/// Returns the convergences of the cluster, the newest first. The records of nodes that overlap in time are one.
fn merge_convergences<'a>(recorded: impl Iterator<Item = &'a ConvergedView>) -> Vec<ConvergedView> {
    let mut all = Vec::from_iter(recorded.cloned());
    all.sort_by_key(|it| Reverse(it.ended_ms));
    all.dedup_by(|earlier, later| {
        let gap = (later.ended_ms - earlier.ended_ms) as f64 / 1e3 - later.seconds;
        let is_same = gap < CONVERGENCE_PATIENCE.as_secs_f64();
        if is_same {
            later.cause = later.cause.min(earlier.cause);
            later.seconds = later.seconds.max(earlier.seconds);
            later.partitioned_seconds = later.partitioned_seconds.max(earlier.partitioned_seconds);
        }
        is_same
    });
    all
}

fn with_text(view: ConvergenceView) -> ConvergenceView {
    let with_verb = |names: &[String], word: &str| {
        let verb = if names.len() == 1 { "is" } else { "are" };
        Some(format!("{} {verb} {word}", join_names(names.iter().map(String::as_str))?))
    };
    let reason = match view.state {
        ClusterState::Converged => join_names(view.unanswered.iter().map(String::as_str))
            .map(|names| format!("not confirmed by {names}"))
            .or_else(|| with_verb(&view.stopped, "stopped")),
        ClusterState::CatchingUp => {
            Some(view.lags.first().map_or_else(|| "a node is starting".to_owned(), LagView::to_string))
        }
        ClusterState::Partitioned => with_verb(&view.unreachable, "unreachable")
            .or_else(|| Some("the cluster to join is unreachable".to_owned())),
    };
    let lasted = format_span(view.seconds);
    let reason = reason.map(|it| format!(": {it}")).unwrap_or_default();
    ConvergenceView { text: format!("{} for {lasted}{reason}", view.state.label()), ..view }
}

fn seconds(time: std::time::Duration) -> f64 {
    time.as_millis() as f64 / 1e3
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::admin::view::ConvergenceCause::{self, Heal, Join};

    fn view(state: ClusterState, seconds: u64) -> ConvergenceView {
        let since_ms = 1000 * (1000 - seconds);
        ConvergenceView { state, seconds: seconds as f64, since_ms, ..ConvergenceView::default() }
    }

    fn finished(cause: ConvergenceCause, ended: u64, seconds: f64) -> ConvergedView {
        ConvergedView { cause, ended_ms: 1000 * ended, seconds, partitioned_seconds: 0.0 }
    }

    #[test]
    fn a_bystander_shows_the_lag_that_others_know() {
        let lag = |changes| LagView {
            node: "c".to_owned(),
            origin: "a".to_owned(),
            table: "routes".to_owned(),
            changes,
            seconds: 12.0,
        };
        let origin = ConvergenceView { lags: vec![lag(900)], ..view(ClusterState::CatchingUp, 12) };
        let lagging = ConvergenceView { lags: vec![lag(400)], ..view(ClusterState::CatchingUp, 11) };
        let recent = vec![finished(Heal, 989, 0.5), finished(Join, 100, 1.0)];
        let bystander = ConvergenceView { recent, ..view(ClusterState::Converged, 11) };
        let all = view_of_cluster(&bystander, &[&origin, &lagging], Vec::new());
        assert_eq!(all.text, "catching up for 12 s: c lacks 400 changes of a in routes");
        assert_eq!((all.lags, all.recent), (vec![lag(400)], vec![finished(Join, 100, 1.0)]));
    }

    #[test]
    fn one_heal_is_one_convergence_with_the_time_of_the_slowest_node() {
        let with = |seconds, recent| ConvergenceView { recent, ..view(ClusterState::Converged, seconds) };
        let quick = with(300, vec![finished(Heal, 700, 0.5), finished(Heal, 500, 2.0)]);
        let slow = with(270, vec![finished(Join, 730, 30.0)]);
        let all = view_of_cluster(&quick, &[&slow], Vec::new());
        assert_eq!(all.text, "converged for 4 min");
        assert_eq!(all.recent, [finished(Heal, 730, 30.0), finished(Heal, 500, 2.0)]);
    }

    #[test]
    fn the_text_names_a_node_that_has_not_confirmed_the_state() {
        let all = view_of_cluster(&view(ClusterState::Converged, 65), &[], vec!["c".to_owned()]);
        assert_eq!(all.text, "converged for 65 s: not confirmed by c");
    }

    #[test]
    fn a_partition_that_any_node_sees_is_the_state() {
        let unreachable = vec!["c".to_owned(), "d".to_owned()];
        let cut = ConvergenceView { unreachable, ..view(ClusterState::Partitioned, 3) };
        let all = view_of_cluster(&view(ClusterState::CatchingUp, 9), &[&cut], Vec::new());
        assert_eq!(all.text, "partitioned for 3 s: c and d are unreachable");
    }
}
