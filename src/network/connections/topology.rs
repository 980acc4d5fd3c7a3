//! Follows changes of members and links: it brings the paths up to date, dials, and lets clients in when the node has
//! joined.

use std::sync::Arc;
use std::time::Duration;

use rumormq_machine::clock;
use rumormq_machine::wakeups::{self, BUSY_JOB_TICK_EVERY, earliest, next_busy_tick, next_waiting_tick};
use rumormq_wire::gossip::ACCESS_CONTROL_SET;

use super::dialing::DialTimers;
use crate::Network;
use crate::local_node::LocalNode;

/// The longest time between two updates of when each present member was last seen.
const MEMBER_LAST_SEEN_UPDATE_EVERY: Duration = Duration::from_secs(10);
/// The shortest time between two reviews of the topology is this, times the number of peers. Changes come in bursts.
const TOPOLOGY_REVIEW_PAUSE_PER_PEER: Duration = Duration::from_millis(2);

/// Reviews the topology whenever it changes, until the node ends.
pub async fn follow_topology(local: Arc<dyn LocalNode>) {
    let Network { context, transport, .. } = local.network();
    let (mut changes, mut dialing) = (context.changes.subscribe(), Some(DialTimers::new(&local)));
    let note_every =
        (context.config.gossip.forget_after / 4).clamp(BUSY_JOB_TICK_EVERY, MEMBER_LAST_SEEN_UPDATE_EVERY);
    loop {
        changes.mark_unchanged();
        let now = clock::now();
        let next_publication = local.paths.review(local.as_ref(), now);
        transport.serve_if_synced(&local.lock_sets(), ACCESS_CONTROL_SET, now);
        let is_synced = local.has_learnt_withdrawals() && transport.was_synced();
        transport.refresh_present_members(now);
        dialing.take_if(|_| transport.has_ended());
        let next_dial = dialing.as_mut().and_then(|it| it.review(&local, now));
        let due = earliest([
            next_publication,
            next_dial,
            (!transport.is_ready()).then(|| wakeups::next_aligned_tick(now, BUSY_JOB_TICK_EVERY / 4)),
            (!is_synced && context.has_links()).then(|| next_busy_tick(now)),
            context.peers.links().any(|link| link.is_silent()).then(|| next_busy_tick(now)),
            // In a large cluster, links come and go with the traffic.
            (!local.lock_sets().is_full_mesh()).then(|| next_waiting_tick(now)),
        ]);
        let due = due.into_iter().fold(wakeups::next_aligned_tick(now, note_every), Ord::min);
        let rested = clock::now()
            + (TOPOLOGY_REVIEW_PAUSE_PER_PEER * context.peers.count().max(1) as u32).min(BUSY_JOB_TICK_EVERY);
        tokio::select! {
            biased;
            _ = changes.changed() => {}
            () = transport.topology_due().notified() => {}
            () = tokio::time::sleep_until(clock::timer(due)) => {}
        }
        if clock::now() < rested {
            tokio::time::sleep_until(clock::timer(rested)).await;
        }
    }
}
