//! Keeps a queue within `max_age` and `max_bytes`.

use std::time::{Duration, Instant};

use rumormq_machine::clock::InstantWallConverter;
use rumormq_storage::backlog::{
    Backlog, BacklogReceiver, ClockSteps, LossReason, Retention, RetentionConfigTable,
};

use super::JobQueues;
use super::lending::QUEUE_JOBS_PER_PASS_MAX;
use super::table::ServedQueue;
use crate::cluster::delivery::shared::NamedBacklogs;
use crate::cluster::host::GroupBacklogEntry;

impl JobQueues {
    /// Drops the oldest jobs and dead letters beyond the queue's limits. Returns `false` if more are left to drop in
    /// the next pass.
    pub(super) fn limit(&self, queue: &mut ServedQueue, jobs: &mut NamedBacklogs, now: Instant) -> bool {
        let blocks = &self.context.blocks;
        let Retention { max_age, max_bytes } = blocks.former_limits.loosest_recent_limits(
            (RetentionConfigTable::Queue, queue.name()),
            queue.limits.retention(blocks.budget()),
            now,
        );
        let is_old = |job: &GroupBacklogEntry| {
            job.message.taken_at.is_some_and(|at| now.saturating_duration_since(at) > max_age)
        };
        if jobs.leased_or_paused_jobs(&queue.share).next().is_some_and(is_old) {
            let mut old = Vec::new();
            queue.ledger.retain_pending_retries(|place| {
                let goes = jobs.lent(&queue.share, place).is_none_or(is_old);
                old.extend(goes.then_some(place));
                !goes
            });
            jobs.take_back(&queue.share, old);
        }
        let (steps, mut dropped) = (blocks.clock.steps(), 0);
        for (share, max_age) in [(&queue.share, max_age), (&queue.dead, Duration::MAX)] {
            while jobs
                .backlog(share)
                .is_some_and(|it| it.bytes() > max_bytes || oldest_job_age(it, &steps, now) > max_age)
            {
                if dropped == QUEUE_JOBS_PER_PASS_MAX {
                    self.note_jobs_available(share);
                    return false;
                }
                let (exit, lost) = (jobs.loss_of_oldest(share, LossReason::Limit), jobs.drop_oldest(share));
                blocks.note_messages_removed(exit, BacklogReceiver::Group(share), || lost);
                dropped += 1;
            }
        }
        true
    }
}

/// Returns the age of the oldest job, or zero if that has to be loaded first.
fn oldest_job_age(backlog: &Backlog<GroupBacklogEntry>, steps: &ClockSteps, now: Instant) -> Duration {
    let Some(first) = backlog.loaded_from(0).next() else { return Duration::ZERO };
    // A job restored from disk has lost its arrival time. It is at least as old as the paged-out jobs behind it, so use
    // their time.
    let next = backlog.runs().next().map(|run| {
        let queued_ms = run.times().oldest_ms.saturating_add(steps.skipped_ms_since_queued(run));
        InstantWallConverter::read().to_past_instant(queued_ms)
    });
    now.saturating_duration_since(first.message.taken_at.into_iter().chain(next).min().unwrap_or(now))
}
