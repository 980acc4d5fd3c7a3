//! Declared queues: groups that collect while they have no member, within limits of their own.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::ShareGroups;
use crate::backlog::{Backlog, EndReason, Exit, LossReason, Publishes, Receiver};
use crate::broker::context::Batch;
use crate::broker::settings::QueueConfig;
use crate::cluster::host::{GroupEntry, SharedMessage};
use crate::codec::packet::QoS;
use crate::machine::clock::Clocks;
use crate::message::ApplicationMessage;
use crate::topic::SubscriptionFilter;

/// The most messages or runs that a limit drops in a turn.
const TURN: usize = 1000;

impl ShareGroups {
    /// Lets these queues collect, and no others. Messages that wait stay.
    pub fn declare_queues(&self, queues: &[QueueConfig]) {
        self.permissions.replace_queues(queues);
        let route = |queue: &QueueConfig| {
            Some((queue.terms.filter.clone(), SubscriptionFilter::of_queue(&queue.name).ok()?))
        };
        self.router.replace_queues(queues.iter().filter_map(route).collect());
    }

    /// Drops the messages that wait for a queue on this node. Returns their number.
    pub fn purge_queue(&self, name: &str) -> usize {
        let Ok(share) = SubscriptionFilter::of_queue(name).map(Arc::new) else { return 0 };
        let purge = |backlog: &mut Backlog<GroupEntry>| {
            let (count, exit) = (backlog.len(), Exit::End(EndReason::Discarded));
            self.context.blocks.note_exit(exit, Receiver::Group(&share), || backlog.publishes(0..=u64::MAX));
            backlog.remove_through(u64::MAX - 1, drop);
            count
        };
        self.context.with_groups(|groups| groups.change(&share, purge))
    }

    /// Adds a message with QoS 0 to a queue. It gets QoS 1, so that a worker acknowledges it.
    #[cold]
    pub(super) fn keep_for_queue(
        &self,
        share: &Arc<SubscriptionFilter>,
        application: &ApplicationMessage<'_>,
        key: u64,
        batch: &mut Batch,
    ) {
        let message = ApplicationMessage { qos: QoS::AtLeastOnce, ..*application }.to_kept(None, batch.now);
        if self.keep(SharedMessage::new(message, share.clone(), key), None).has_sealed {
            self.storage.wait_if_congested(batch);
        }
        self.context.cluster().inspect(|cluster| cluster.shared.note_room(share));
        batch.note_change(&self.storage.gate, true);
    }

    /// Drops the oldest messages of a queue that is beyond its limits. Returns whether it has dropped any.
    pub(super) fn limit_queue(&self, share: &Arc<SubscriptionFilter>, now: Instant) -> bool {
        let Some(name) = share.queue() else { return false };
        let (terms, budget) = (self.permissions.queue(name), self.context.blocks.budget());
        let max_age =
            Duration::from_secs(terms.as_ref().map_or(QueueConfig::DEFAULT_AGE_SECS, |it| it.max_age_secs));
        let max_bytes = terms.and_then(|it| it.max_bytes).unwrap_or(budget.disk.unwrap_or(budget.memory) / 2);
        let clocks = Clocks::read();
        let is_beyond = |backlog: &Backlog<GroupEntry>| {
            // A message that was loaded or restored has lost its time. It is older than the next run.
            let first = backlog.loaded_from(0).next().map(|first| {
                let next = backlog.runs().next().map(|run| clocks.to_past_instant(run.times().oldest_ms));
                first.message.taken_at.into_iter().chain(next).min().unwrap_or(now)
            });
            backlog.bytes() > max_bytes
                || first.is_some_and(|since| now.saturating_duration_since(since) > max_age)
        };
        let lost: Vec<Publishes> = self.context.with_groups(|groups| {
            let drop_one = || groups.backlog(share).is_some_and(is_beyond).then(|| groups.drop_oldest(share));
            std::iter::from_fn(drop_one).take(TURN).collect()
        });
        let has_dropped = !lost.is_empty();
        for lost in lost {
            self.context.blocks.note_exit(Exit::Loss(LossReason::Limit), Receiver::Group(share), || lost);
        }
        has_dropped
    }
}
