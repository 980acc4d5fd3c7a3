//! Reports the sessions and messages that have expired while the node was down.
//!
//! MQTT ends them, but their receivers had no chance to get them, and the node's clock may be wrong.

use rumormq_machine::clock::InstantWallConverter;
use rumormq_network::setup::Downtime;
use rumormq_storage::backlog::{BacklogReceiver, BacklogRemovalReason, LateDowntime, LossReason};

use super::BacklogBudgetEnforcer;

impl BacklogBudgetEnforcer {
    /// Drops the restored messages that have expired during a downtime which has become known only now, and reports them.
    pub(in crate::broker) fn drop_expired_in(&self, downtime: LateDowntime) {
        let (blocks, clocks) = (&self.context.blocks, InstantWallConverter::read());
        let (steps, exit) = (blocks.clock.steps(), BacklogRemovalReason::Loss(LossReason::Downtime));
        for client in self.sessions.clients() {
            if let Err(mut guard) = client.lock_without_unpacking()
                && guard.sleeper().backlog().is_none_or(|it| it.expires_ms() == u64::MAX)
            {
                continue;
            }
            let mut state = client.lock();
            let mut lost = state.session.drop_expired_in(downtime, clocks.now);
            lost.add(&state.session.backlog().expired(clocks, &steps));
            if lost.count() > 0 {
                state.session.purge_runs(clocks, &steps);
                state.session.take_expired();
                blocks.note_messages_removed(exit, BacklogReceiver::Client(client.id()), || lost);
                state.note_unsaved_internal_change();
                self.context.page_backlog(&client, &mut state);
            }
        }
        for share in
            self.context.with_groups(|it| Vec::from_iter(it.backlogs().map(|(share, _)| share.clone())))
        {
            let purge = |backlog: &mut rumormq_storage::backlog::Backlog<_>| {
                let mut lost = backlog.expired(clocks, &steps);
                backlog.remove_expired_runs(|run| run.is_expired(clocks, &steps));
                backlog.take_if(|entry: &crate::cluster::host::GroupBacklogEntry| {
                    entry.message.is_expired(clocks.now)
                });
                let ended = backlog.take_if(|entry| downtime.has_ended(&entry.message, clocks.now));
                lost.extend(ended.iter().map(|entry| entry.message.publish));
                lost
            };
            let lost = self.context.with_groups(|it| it.change(&share, purge));
            blocks.note_messages_removed(exit, BacklogReceiver::Group(&share), || lost);
        }
    }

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
