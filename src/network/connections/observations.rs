//! Passes the reports of membership gossip to the node.

use std::sync::Arc;

use rumormq_gossip::chitchat::{Datagrams, Liveness};
use rumormq_machine::clock;

use super::membership_links::MembershipLinks;
use crate::local_node::LocalNode;
use crate::membership::Observations;

/// Passes on the events of the membership protocol. Restarts the protocol when the node has a new incarnation.
pub async fn observe_members(
    local: Arc<dyn LocalNode>,
    socket: Arc<dyn Datagrams>,
    mut observations: Observations,
) {
    loop {
        tokio::select! {
            () = observe(&local, &mut observations) => return,
            () = local.new_incarnation().notified() => {}
        }
        match local
            .transport
            .start_membership(socket.clone(), MembershipLinks::of(&local), || local.published_keys())
            .await
        {
            Ok(present) => observations = present,
            Err(error) => {
                return tracing::error!(%error, "the membership protocol cannot be started again: restart the node");
            }
        }
    }
}

async fn observe(local: &Arc<dyn LocalNode>, observations: &mut Observations) {
    while let Some(observation) = observations.recv().await {
        let incarnation_id = &observation.replica;
        let is_newest =
            || local.lock_sets().replicas().all(|it| it.name != incarnation_id.name || it <= incarnation_id);
        if observation.liveness == Liveness::Alive
            && (!local.context.is_far(&incarnation_id.name) || is_newest())
        {
            local.context.peers.note_site(&incarnation_id.name, None);
        }
        // Recompute the paths first: several members may have died together, and no path may still lead through one.
        if observation.liveness == Liveness::Dead {
            local.paths.review(local.as_ref(), clock::now());
        }
        local.handle_observed(observation, clock::now());
    }
}
