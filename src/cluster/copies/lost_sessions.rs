//! Announces the sessions that have ended with all their places. Only their claims still tell of them.

use std::collections::BTreeSet;

use rumormq_gossip::{NodeName, ReplicaId};

use super::wire::Accounted;
use crate::backlog::{Exit, LossReason, Publishes, Receiver};
use crate::cluster::{ClusterContext, Sets};

/// Returns the starts of a node that are in the replicated sets.
pub(super) fn starts_of(sets: &Sets, name: &NodeName) -> Vec<ReplicaId> {
    sets.node().replicas().filter(|start| start.name == *name).cloned().collect()
}

/// Announces the sessions of the starts before this one that are not accounted for.
pub(super) fn announce_before(context: &ClusterContext, sets: &Sets, start: &ReplicaId, found: &Accounted) {
    let mut lost = starts_of(sets, &start.name);
    lost.retain(|it| it < start && Some(it) > found.stored.as_ref() && !found.taken.contains(it));
    tracing::debug!(%start, ?found, ?lost, "the earlier starts of a node are accounted for");
    announce(context, sets, &lost);
    // No publisher waits for a line, so such a start may have had messages for this site, and no session.
    let has_lost_all = found.is_empty() && !lost.is_empty();
    if context.is_far(&start.name)
        && has_lost_all
        && lost.iter().all(|it| sets.lasting_sessions_of(it).is_empty())
    {
        context.blocks().note_exit(
            Exit::Loss(LossReason::Session),
            Receiver::Node(start.name.as_str()),
            || Publishes::unnamed(1),
        );
    }
}

/// Announces the lasting sessions that these starts of a node have claimed, unless another node has claimed them since. No
/// disk and no copy has these starts. Each session counts as one message, because no node knows how many it had.
pub(super) fn announce(context: &ClusterContext, sets: &Sets, starts: &[ReplicaId]) {
    for client in starts.iter().flat_map(|start| sets.lasting_sessions_of(start)).collect::<BTreeSet<_>>() {
        if sets.session_node(&client).is_some_and(|owner| owner == starts[0].name) {
            let exit = Exit::Loss(LossReason::Session);
            context.blocks().note_exit(exit, Receiver::Client(&client), || Publishes::unnamed(1));
        }
    }
}
