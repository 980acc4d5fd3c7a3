//! This node's links and paths, in the terms of the HTTP API.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use rumormq_gossip::{MemberState, NodeName};
use rumormq_network::status::PathStatus;
use rumormq_wire::TrafficPurpose;

use crate::admin::view::{BottleneckView, LinkView, PathView};
use crate::cluster::{Cluster, ClusterStatus};

/// The path to each other live member, or `None` if there is none.
pub(in crate::node) type MemberPaths = BTreeMap<NodeName, Option<PathStatus>>;

/// Returns the paths to the live members of a snapshot.
pub(in crate::node) fn paths(cluster: &Cluster, snapshot: &ClusterStatus) -> MemberPaths {
    let mut paths = MemberPaths::new();
    for member in snapshot.members.iter().filter(|it| it.state.is_some_and(MemberState::is_live)) {
        // An earlier start of a node counts as alive for a moment.
        let path = paths.entry(member.replica.name.clone()).or_default();
        *path = cluster.context.path_to(&member.replica).or(path.take());
    }
    paths.remove(&snapshot.me.name);
    paths
}

/// Returns the worst link on which messages wait because the network is full.
pub(in crate::node) fn most_congested_link(cluster: &Cluster, now: Instant) -> Option<BottleneckView> {
    let (to, most_congested_link) = cluster.context.bottleneck(now)?;
    let purposes = TrafficPurpose::ALL.iter().map(|purpose| purpose.label().to_owned());
    Some(BottleneckView {
        to: to.to_string(),
        delay_ms: most_congested_link.delay.as_millis() as u64,
        bytes_per_second: purposes.zip(most_congested_link.rates.0).collect::<BTreeMap<_, _>>(),
    })
}

/// Returns the live members that have confirmed no message for `patience`, each with the cause.
pub(in crate::node) fn stalls(
    cluster: &Cluster,
    live: &MemberPaths,
    patience: Duration,
    now: Instant,
) -> BTreeMap<String, String> {
    let cause = |name| cluster.context.peer(name)?.forward_stall_reason(patience, now);
    live.keys()
        .filter_map(|name| Some((name.to_string(), cause(name)?.label().to_owned())))
        .collect::<BTreeMap<_, _>>()
}

/// Returns the paths that exist.
pub(in crate::node) fn path_views(paths: &MemberPaths) -> impl Iterator<Item = PathView> {
    paths.iter().filter_map(|(to, path)| {
        let PathStatus { through, round_trip } = path.as_ref()?;
        let through = through.iter().map(NodeName::to_string).collect();
        Some(PathView { to: to.to_string(), through, rtt_ms: milliseconds(*round_trip) })
    })
}

/// Returns this node's links, sorted by their other end.
pub(in crate::node) fn links(cluster: &Cluster) -> Vec<LinkView> {
    let mut links = cluster.context.link_statuses();
    links.sort_by(|one, other| one.peer.cmp(&other.peer));
    let views = links.into_iter().map(|link| LinkView {
        from: cluster.context.name_of_node().to_string(),
        to: link.peer.name.to_string(),
        transport: link.transport.name().to_owned(),
        rtt_ms: milliseconds(link.round_trip),
        loss: (link.loss * 1e3).round() / 1e3,
        silent: link.is_silent,
    });
    views.collect()
}

fn milliseconds(time: Duration) -> f64 {
    time.as_micros() as f64 / 1e3
}
