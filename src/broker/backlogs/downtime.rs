//! Reports the sessions and messages that have expired while the node was down.
//!
//! MQTT ends them, but their receivers had no chance to get them, and the node's clock may be wrong.

use super::BacklogBudgetEnforcer;
use crate::backlog::{BacklogReceiver, BacklogRemovalReason, LossReason};
use crate::cluster::Downtime;
use crate::machine::clock::InstantWallConverter;

impl BacklogBudgetEnforcer {
    /// Reports as lost the restored messages that expired during the downtime, or whose sessions did. Call this before
    /// the first tick, which removes them. Messages that expired in the previous incarnation are no longer stored.
    pub fn report_downtime_losses(&self, Downtime { until_ms, .. }: Downtime) {
        let steps = self.context.blocks.clock.steps();
        let until = InstantWallConverter {
            now: InstantWallConverter::read().to_past_instant(until_ms),
            wall_ms: until_ms,
        };
        let (blocks, exit, mut sessions) =
            (&self.context.blocks, BacklogRemovalReason::Loss(LossReason::Downtime), 0);
        let may_have_ended = self.sessions.has_due_timer(until.now);
        for client in self.sessions.clients() {
            if !may_have_ended
                && let Err(mut guard) = client.lock_without_unpacking()
                && guard.sleeper().backlog().is_none_or(|it| it.expires_ms() > until_ms)
            {
                continue;
            }
            let state = client.lock();
            let has_ended = state.record.timers.expiry.is_some_and(|timer| timer.at() <= until.now);
            let lost = || {
                if has_ended { state.session.owed() } else { state.session.backlog().expired(until, &steps) }
            };
            blocks.note_messages_removed(exit, BacklogReceiver::Client(client.id()), lost);
            sessions += u64::from(has_ended);
        }
        self.context.with_groups(|groups| {
            for (share, backlog) in groups.backlogs() {
                blocks.note_messages_removed(exit, BacklogReceiver::Group(share), || {
                    backlog.expired(until, &steps)
                });
            }
        });
        if sessions > 0 {
            tracing::warn!(sessions, "sessions have expired while the node was down: check its clock (NTP)");
            self.note_event(format!(
                "{sessions} sessions have expired while the node was down: check its clock (NTP)"
            ));
        }
    }
}
