//! Watches the budgets of the node's backlogs, makes room when one is used up, and reports losses.

use std::collections::BinaryHeap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_mqtt::message::QueuedMessage;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::{
    Backlog, BacklogReceiver, BacklogRemovalReason, BacklogUsage, CountedPublishIds, LossReason,
    NoLongerOwedReason, PackedBacklog, ReceiverLoss,
};

use super::BacklogBudgetEnforcer;
use super::short_queues::page_out_packed_sessions;
use crate::broker::client::{Client, ClientState};
use crate::cluster::host::GroupBacklogEntry;
use crate::cluster::observe::{EventSubject, NewClusterEvent};

/// The usage of a backlog budget, in percent, at which the log warns.
const WARN_AT_BUDGET_PERCENT: usize = 80;
/// The usage of a backlog budget, in percent, below which it counts as having room again.
const RECOVER_BELOW_BUDGET_PERCENT: usize = 70;
/// The time until dropped messages free their storage, which happens when the next save has removed them.
const DROPPED_STORAGE_FREED_WITHIN: Duration = Duration::from_millis(700);
/// The time between two searches for messages that have expired, or whose blocks are lost.
const BACKLOG_PURGE_EVERY: Duration = Duration::from_secs(30);
/// The shortest time between two reports of losses.
const LOSS_REPORT_EVERY: Duration = Duration::from_secs(5);
/// The most ranges of publishes that one report of a loss lists.
const LOSS_REPORT_RANGES_MAX: usize = 20;

#[derive(Debug, Default)]
pub(super) struct BacklogMaintenanceSchedule {
    sealing: Option<Instant>,
    /// The number of the save that includes the offline sessions whose queues were last moved into blocks.
    sleepers: u64,
    relief: Option<Instant>,
    /// When history records may next be dropped to make room. `freed` has the bytes that the last drop freed.
    records: Option<Instant>,
    freed: usize,
    purge: Option<Instant>,
    announcement: Option<Instant>,
    has_warned: bool,
    inventory: super::inventory::LargestBacklogSizes,
}

/// The result of dropping a backlog's oldest messages: their number, about the bytes freed, and the bytes left.
#[derive(Default)]
struct BacklogDropResult {
    messages: u64,
    freed: usize,
    left: usize,
}

impl BacklogBudgetEnforcer {
    /// Keeps the backlogs within the budgets. Called periodically.
    pub(in crate::broker) fn enforce_budgets(&self, now: Instant) {
        let (blocks, mut due) = (&self.context.blocks, self.due.lock());
        let (budget, is_due) = (blocks.budget(), |at: Option<Instant>| at.is_none_or(|at| at <= now));
        let sleepers = &self.storage.sleepers;
        let is_short =
            || budget.excess(BacklogUsage { disk: 0, ..blocks.usage() }, RECOVER_BELOW_BUDGET_PERCENT) > 0;
        // Move more queues into blocks only when the previous ones are saved, or memory is short. Otherwise each save
        // would take longer than the one before, and publishers wait for saves.
        let may_seal = self.storage.gate.last_durable_batch() >= due.sleepers || is_short();
        if may_seal && page_out_packed_sessions(sleepers, &self.context, is_short) {
            due.sleepers = self.storage.next_batch_number();
        }
        let has_too_many =
            || blocks.loose_bytes() > budget.bytes_outside_blocks_max() + sleepers.counts().loose_bytes;
        if has_too_many() && is_due(due.sealing) {
            self.move_short_queues_to_blocks();
            // Pause, so that scanning the queues takes at most a tenth of the time, and less if it frees too little.
            let pause = if has_too_many() { DROPPED_STORAGE_FREED_WITHIN } else { Duration::ZERO };
            due.sealing = Some(now + pause + 10 * clock::since(now));
        }
        if is_due(due.purge) && (blocks.has_any() || blocks.loose_bytes() > 0) {
            self.purge_backlogs();
            due.purge = Some(now + BACKLOG_PURGE_EVERY + 100 * clock::since(now));
        }
        if is_due(due.records)
            && let Some(freed) = self.histories.make_room(now)
        {
            (due.records, due.freed) = (Some(now + DROPPED_STORAGE_FREED_WITHIN), freed);
        }
        if budget.excess(blocks.usage(), WARN_AT_BUDGET_PERCENT) > 0 {
            blocks.mark_and_list_unused();
        }
        let usage = blocks.usage();
        self.histories.update_memory_pressure(usage);
        // Leave histories out of the usage: dropped records will be freed soon, and the rest can be dropped at any
        // time.
        let usage = match budget.excess(usage, WARN_AT_BUDGET_PERCENT) {
            0 => usage,
            _ => {
                let freed = if is_due(due.records) { 0 } else { due.freed };
                budget.subtract_block_bytes(
                    usage,
                    freed + self.histories.sizes().values().map(|it| it.bytes).sum::<usize>(),
                )
            }
        };
        let is_high = budget.excess(
            usage,
            if due.has_warned { RECOVER_BELOW_BUDGET_PERCENT } else { WARN_AT_BUDGET_PERCENT },
        ) > 0;
        if is_high && !due.has_warned {
            let advice =
                "backlogs take more than 80 % of backlog_memory or backlog_disk: look at `rumormq backlogs`";
            tracing::warn!(memory = usage.memory, disk = usage.disk, "{advice}");
            self.note_event(advice.to_owned());
        }
        due.has_warned = is_high;
        self.context.activity.note_if(|| blocks.is_full() != budget.refuses(usage));
        blocks.note_full(budget.refuses(usage));
        let excess = budget.to_drop(usage);
        if excess > 0 && is_due(due.relief) {
            self.drop_messages_to_free(excess, usage);
            self.context.activity.note();
            due.relief = Some(clock::now() + DROPPED_STORAGE_FREED_WITHIN);
        }
        let (limit, used) = budget.block_limit_and_usage(blocks.usage());
        self.storage.refetch_evicted_replica_bodies(
            (limit / 100 * RECOVER_BELOW_BUDGET_PERCENT)
                .min(self.histories.eviction_threshold_bytes())
                .saturating_sub(used),
        );
        self.gossip_largest_backlogs(&mut due.inventory, now);
        if self.context.phase() >= rumormq_custody::NodePhase::Serving
            && let Some((lacks_replica, since_ms)) = blocks.losses.take_lost_node()
        {
            self.histories.mark_gap(lacks_replica, since_ms);
            self.context.activity.note();
        }
        if is_due(due.announcement) && self.report_new_losses() {
            self.context.activity.note();
            due.announcement = Some(now + LOSS_REPORT_EVERY);
        }
    }

    /// Moves queued messages into blocks, for each queue that has at least half the average of bytes outside blocks.
    fn move_short_queues_to_blocks(&self) {
        let sizes: Vec<(usize, Arc<Client>)> =
            self.unpacked_backlog_sizes(|state| state.session.backlog().loose_bytes());
        let groups = self.group_backlog_sizes(Backlog::loose_bytes);
        let count = (sizes.len() + groups.len()).max(1);
        let average =
            (sizes.iter().map(|it| it.0).chain(groups.iter().map(|it| it.0))).sum::<usize>() / count;
        let blocks = &self.context.blocks;
        let window =
            (blocks.budget().bytes_outside_blocks_max() / 2 / count).clamp(1, blocks.budget().window_bytes());
        for (_, share) in groups.iter().filter(|(bytes, _)| 2 * bytes >= average) {
            self.context.with_groups(|it| it.seal(share, window));
        }
        for (_, client) in sizes.iter().filter(|(bytes, _)| 2 * bytes >= average) {
            let mut state = client.lock();
            self.context.seal(window, &mut state);
            self.context.page_backlog(client, &mut state);
        }
    }

    fn purge_backlogs(&self) {
        let (blocks, clocks) = (&self.context.blocks, InstantWallConverter::read());
        let steps = blocks.clock.steps();
        let mut clients =
            self.unpacked_backlog_sizes(|state| usize::from(state.session.backlog().may_need_purge(clocks)));
        let (sleepers, lost) = (&self.storage.sleepers, blocks.lost());
        if sleepers.take_expired(clocks.wall_ms) || !lost.is_empty() {
            clients.extend(self.packed_backlog_sizes(|backlog| {
                sleepers.note_expiry(backlog);
                usize::from(backlog.needs_purge(clocks.wall_ms, &lost))
            }));
        }
        for (_, client) in clients {
            let mut state = client.lock();
            let lost = state.session.remove_lost(blocks);
            if lost.count() > 0 {
                blocks.note_messages_removed(
                    BacklogRemovalReason::Loss(LossReason::Damage),
                    BacklogReceiver::Client(client.id()),
                    || lost,
                );
                state.note_unsaved_internal_change();
                self.context.page_backlog(&client, &mut state);
            }
            state.session.purge_runs(clocks, &steps);
            if let expired @ 1.. = state.session.take_expired() {
                self.context.metrics.messages_dropped.with_label_values(&["expired"]).inc_by(expired);
                let (exit, receiver) = (
                    BacklogRemovalReason::End(NoLongerOwedReason::Expired),
                    BacklogReceiver::Client(client.id()),
                );
                self.context
                    .blocks
                    .note_messages_removed(exit, receiver, || CountedPublishIds::unnamed(expired));
                state.note_unsaved_internal_change();
                self.context.page_backlog(&client, &mut state);
            }
        }
        for (_, share) in self.group_backlog_sizes(|backlog| usize::from(backlog.may_need_purge(clocks))) {
            let lost =
                self.context.with_groups(|it| it.change(&share, |backlog| backlog.remove_lost(blocks)));
            blocks.note_messages_removed(
                BacklogRemovalReason::Loss(LossReason::Damage),
                BacklogReceiver::Group(&share),
                || lost,
            );
            let purge = |backlog: &mut Backlog<GroupBacklogEntry>| {
                backlog.remove_expired_runs(|run| run.is_expired(clocks, &steps))
                    + backlog.take_if(|entry| entry.message.is_expired(clocks.now)).len()
            };
            let expired = self.context.with_groups(|it| it.change(&share, purge));
            self.context.metrics.messages_dropped.with_label_values(&["expired"]).inc_by(expired as u64);
        }
        self.context.cluster().inspect(|cluster| cluster.streams.purge_runs(clocks, &steps));
    }

    /// Frees about this many bytes. Drops expired messages first, then message bodies in replicas, which their own
    /// nodes still have. Then drops messages for offline clients and groups, for connected ones, and last for other
    /// nodes.
    fn drop_messages_to_free(&self, mut bytes: usize, usage: BacklogUsage) {
        let (blocks, cluster) = (&self.context.blocks, self.context.cluster());
        let queued = || {
            let of_clients = self.queued_bytes(false).into_iter().chain(self.queued_bytes(true));
            of_clients.map(|it| it.0).sum::<usize>() + self.context.with_groups(|it| it.bytes())
        };
        let before = queued();
        self.purge_backlogs();
        if before.saturating_sub(queued()) >= bytes {
            return;
        }
        // With a disk, blocks of messages take no memory, so dropping them helps only the disk budget.
        let budget = blocks.budget();
        let of_blocks = budget.disk.map_or(bytes, |_| budget.to_drop(BacklogUsage { memory: 0, ..usage }));
        let answers = |node: &_| cluster.is_some_and(|cluster| cluster.context.answers(node));
        bytes = bytes.saturating_sub(self.storage.evict_replica_bodies(of_blocks, answers));
        for is_connected in [false, true] {
            let clients = self.queued_bytes(is_connected);
            let mut groups = self.group_backlog_sizes(Backlog::bytes);
            groups.retain(|(_, share)| self.shares.has_any_connected_member(share) == is_connected);
            let sizes = clients.iter().map(|it| it.0).chain(groups.iter().map(|it| it.0));
            let mut largest: BinaryHeap<(usize, usize)> = sizes.zip(0..).collect();
            while let Some((_, at)) = largest.pop().filter(|_| bytes > 0) {
                let paid = match clients.get(at) {
                    Some((_, client)) => self.drop_oldest_of(client, LossReason::Budget),
                    None => self.drop_oldest_of_group(&groups[at - clients.len()].1),
                };
                bytes = bytes.saturating_sub(paid.freed);
                self.context
                    .metrics
                    .messages_dropped
                    .with_label_values(&["queue_full"])
                    .inc_by(paid.messages);
                largest.extend((paid.left > 0 && paid.messages > 0).then_some((paid.left, at)));
            }
        }
        if let Some((node, dropped)) =
            cluster.filter(|_| bytes > 0).and_then(|it| it.streams.drop_from_largest(bytes))
        {
            blocks.note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::Budget),
                BacklogReceiver::Node(node.as_str()),
                || dropped,
            );
        }
    }

    /// Drops the oldest messages of a client until no more than these bytes wait for it.
    pub fn limit_backlog(&self, client: &Arc<Client>, bytes: usize) {
        while client.queued_bytes().0 > bytes && self.drop_oldest_of(client, LossReason::Limit).messages > 0 {
        }
    }

    fn drop_oldest_of(&self, client: &Arc<Client>, reason: LossReason) -> BacklogDropResult {
        let mut state = client.lock();
        let (freed, dropped) = (state.session.backlog().bytes_freed_by_oldest(), state.session.drop_oldest());
        let messages = dropped.count();
        state.note_unsaved_internal_change();
        self.context.page_backlog(client, &mut state);
        let exit = state.record.loss(reason, self.context.phase());
        self.context.blocks.note_messages_removed(exit, BacklogReceiver::Client(client.id()), || dropped);
        BacklogDropResult { messages, freed, left: state.session.backlog().bytes() }
    }

    fn drop_oldest_of_group(&self, share: &Arc<SubscriptionFilter>) -> BacklogDropResult {
        self.context.with_groups(|it| {
            let exit = it.loss_of_oldest(share, LossReason::Budget);
            let (freed, dropped) =
                (it.backlog(share).map_or(0, Backlog::bytes_freed_by_oldest), it.drop_oldest(share));
            let messages = dropped.count();
            self.context.blocks.note_messages_removed(exit, BacklogReceiver::Group(share), || dropped);
            BacklogDropResult { freed, messages, left: it.backlog(share).map_or(0, Backlog::bytes) }
        })
    }

    /// Returns the shared subscriptions for whose backlogs `size` is not zero, each with that size.
    fn group_backlog_sizes(
        &self,
        size: impl Fn(&Backlog<GroupBacklogEntry>) -> usize,
    ) -> Vec<(usize, Arc<SubscriptionFilter>)> {
        self.context.with_groups(|it| {
            it.backlogs()
                .map(|(share, backlog)| (size(backlog), share.clone()))
                .filter(|it| it.0 > 0)
                .collect()
        })
    }

    /// Returns the clients for which `size` is not zero, each with that size. Skips sleepers (packed offline sessions).
    fn unpacked_backlog_sizes(&self, size: impl Fn(&ClientState) -> usize) -> Vec<(usize, Arc<Client>)> {
        clients_with_nonzero_size(self.sessions.awake(), |client| {
            client.lock_without_unpacking().map_or(0, |state| size(&state))
        })
    }

    /// Like [`BacklogBudgetEnforcer::unpacked_backlog_sizes`], for sleepers: offline sessions that are packed to save memory.
    fn packed_backlog_sizes(
        &self,
        size: impl Fn(&PackedBacklog<QueuedMessage>) -> usize,
    ) -> Vec<(usize, Arc<Client>)> {
        let of_sleeper =
            |client: &Client| client.lock_without_unpacking().err()?.sleeper().backlog().map(&size);
        clients_with_nonzero_size(self.sessions.clients(), |client| of_sleeper(client).unwrap_or(0))
    }

    /// Returns either the connected or the offline clients for which messages wait, each with the waiting bytes.
    fn queued_bytes(&self, is_connected: bool) -> Vec<(usize, Arc<Client>)> {
        let size = |client: &Client| {
            Some(client.queued_bytes()).filter(|it| it.1 == is_connected).map_or(0, |it| it.0)
        };
        match is_connected {
            true => clients_with_nonzero_size(self.sessions.awake(), size),
            false => clients_with_nonzero_size(self.sessions.clients(), size),
        }
    }

    /// Reports the losses since the last call in the log, the metrics and the events. Returns whether there were any.
    fn report_new_losses(&self) -> bool {
        self.context.cluster().inspect(|it| it.sets.replicate_loss_report(clock::now()));
        let losses = self.context.blocks.losses.take_unreported();
        let doubt = |is_certain| if is_certain { "" } else { "it is possible that " };
        for ReceiverLoss { reason, is_certain, receiver, publishes } in &losses {
            let (messages, publishes) = (publishes.count(), format!("{publishes:.LOSS_REPORT_RANGES_MAX$}"));
            self.context.metrics.messages_lost.with_label_values(&[reason.label()]).inc_by(messages);
            let (receiver, cause) = (receiver.as_deref(), reason.label());
            tracing::warn!(
                receiver,
                messages,
                cause,
                publishes,
                "{}acknowledged messages are lost: {}",
                doubt(*is_certain),
                reason.advice()
            );
        }
        let messages: u64 = losses.iter().map(|loss| loss.publishes.count()).sum();
        if let Some(first) = losses.first() {
            let doubt = doubt(losses.iter().all(|loss| loss.is_certain));
            self.note_event(format!(
                "{doubt}{messages} acknowledged messages are lost: {}",
                first.reason.advice()
            ));
        }
        messages > 0
    }

    pub(super) fn note_event(&self, text: String) {
        let news = NewClusterEvent { subject: EventSubject::Node, node: None, text };
        self.context.cluster().inspect(|cluster| cluster.context.events.note(news));
    }
}

fn clients_with_nonzero_size(
    clients: impl Iterator<Item = Arc<Client>>,
    size: impl Fn(&Client) -> usize,
) -> Vec<(usize, Arc<Client>)> {
    clients.map(|client| (size(&client), client)).filter(|(size, _)| *size > 0).collect()
}
