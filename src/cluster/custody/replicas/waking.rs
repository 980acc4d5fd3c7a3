//! Detects with [`SuspensionDetector`] that this process was suspended, and then asks the peers which sessions have moved
//! ([`WaitAfterSuspension`]).

use std::sync::Arc;

use rumormq_custody::{QuestionRoundPauseRange, SuspensionDetector, WaitAfterSuspension};
use rumormq_gossip::IncarnationId;
use rumormq_machine::{clock, event, wakeups};
use rumormq_wire::custody::CustodyQuestion;
use rumormq_wire::gossip::SESSION_CLAIMS_SET;

use super::Replicas;
use super::questions::PeerQuestionRounds;

/// Watches for suspensions of this process, until the node stops. This is a separate task, because the periodic work
/// may be blocked by a large merge.
pub(in crate::cluster) async fn watch_for_process_suspension(replicas: Arc<Replicas>) {
    let (mut pulse, mut activity) = (SuspensionDetector::default(), replicas.context.activity.watch());
    loop {
        replicas.context.note_beat();
        let peers = replicas.context.reachable().into_iter().map(|peer| peer.name).collect();
        let last_beat = pulse.last_beat();
        if let Some(waking) = pulse.handle_beat(peers, clock::now()) {
            let is_informed = replicas.await_claims_after_suspension(waking).await;
            replicas
                .context
                .note_process_suspension(last_beat.map(clock::since).unwrap_or_default(), is_informed);
            pulse = SuspensionDetector::default();
            continue;
        }
        replicas.context.set_suspension_deadline(pulse.may_read_clients_until());
        replicas.context.host.handle_route_wait_ended();
        // A busy node checks more often, because its timers may be late, and that must not look like a suspension.
        activity.pause(wakeups::BUSY_JOB_TICK_EVERY, wakeups::WAITING_JOB_TICK_EVERY).await;
    }
}

impl Replicas {
    /// Returns whether this node has a peer's session claims up to its change `last`.
    pub(super) fn has_claims_of(&self, peer: &IncarnationId, last: u64) -> bool {
        self.sets.node().applied(SESSION_CLAIMS_SET, peer).map_or(0, |head| head.seq) >= last
    }

    /// Waits, after a suspension, until this node has its peers' latest session claims. Returns whether they have come
    /// in time.
    async fn await_claims_after_suspension(&self, mut waking: WaitAfterSuspension) -> bool {
        let (mut asker, began) =
            (PeerQuestionRounds::new(self, QuestionRoundPauseRange::PROMPT), clock::now());
        let has_claims = |peer: &IncarnationId, last| self.has_claims_of(peer, last);
        let is_connected = |id: &str| self.context.host.connection(id).is_some_and(|(_, is_open)| is_open);
        let has_acted = || !self.handovers.departing().iter().any(|id| is_connected(id));
        while !waking.is_over(has_claims, has_acted, clock::now()) {
            asker.next_round().await;
            self.context.note_beat();
            waking.handle_round(asker.ask(&self.context.reachable(), &CustodyQuestion::Claims).await);
        }
        for replica in
            self.context.host.replicas().iter().filter(|it| waking.still_awaits_peer(&it.head.of.name))
        {
            self.context.host.note_unfollowed(replica.id);
        }
        tracing::info!(waited = ?clock::since(began), "the process has stood still, and has asked its peers before it reads from clients again");
        event::reached("pulse", "woken");
        !waking.is_overdue(clock::now())
    }
}
