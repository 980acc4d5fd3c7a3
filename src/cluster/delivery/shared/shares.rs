//! Messages of shared subscriptions between nodes: to which node each was sent, which nodes have them, and which have
//! to go to another member.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_custody::event::NodeEvent;
use rumormq_gossip::IncarnationId;
use rumormq_machine::event;
use rumormq_mqtt::message::{
    DeliveryToken, DeliveryTokenOrigin, JobLeaseId, Message, PortableDeliveryToken, PublishId,
    SharedDeliveryOutcome,
};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_network::SharedMessageOrigin;
use rumormq_storage::backlog::{
    BacklogReceiver, BacklogRemovalReason, CountedPublishIds, LossReason, UNLIMITED,
};
use rumormq_wire::{SharedDeliveryReport, origin_id_of};
use tokio::sync::Notify;

use super::named_backlogs::{AppendedJob, NamedBacklogs};
use super::unacknowledged_shares::{GroupLoad, UnackedSharedMessages};
use crate::cluster::context::ClusterContext;
use crate::cluster::host::SharedMessage;

/// Copies of messages that members of shared subscriptions have on other nodes, and messages that wait for a member.
pub struct SharedMessageStore {
    pub(super) context: Arc<ClusterContext>,
    /// Only the locks of blocks and of the store's changes are taken while this is held.
    table: Mutex<SharedMessageTable>,
    /// The bytes of the copies of unacknowledged messages. Like `waiting`, it mirrors the table, so that a publish
    /// needs no lock.
    held_bytes: AtomicUsize,
    waiting: AtomicUsize,
    /// Wakes the task that gives out waiting messages.
    wake: Notify,
}

struct SharedMessageTable {
    held: UnackedSharedMessages,
    waiting: NamedBacklogs,
    /// The groups with a backlog whose members may have room now.
    due: BTreeSet<Arc<SubscriptionFilter>>,
}

/// The result of [`SharedMessageStore::keep`].
#[derive(Clone, Copy, Debug, Default)]
pub struct SharedMessageKeepResult {
    /// The number of the copy, or 0 for a message that waits.
    pub copy: u64,
    /// How many older messages were dropped because there was no room.
    pub dropped: u64,
    /// Whether messages of the backlog were moved out of memory into a block.
    pub has_sealed: bool,
    /// Whether the message is the only one of its backlog.
    pub is_first: bool,
    /// The publish ID of the message, if it has one.
    pub name: Option<PublishId>,
}

impl SharedMessageStore {
    pub(crate) fn new(context: Arc<ClusterContext>) -> SharedMessageStore {
        let waiting =
            NamedBacklogs::new(context.blocks().clone(), context.config.incarnation_id.incarnation.0);
        let table = Mutex::new(SharedMessageTable {
            held: UnackedSharedMessages::default(),
            waiting,
            due: BTreeSet::new(),
        });
        SharedMessageStore { context, table, held_bytes: 0.into(), waiting: 0.into(), wake: Notify::new() }
    }

    /// Keeps a copy of a message that `holder` gets for one of its members, or adds it to its group's backlog.
    pub fn keep(&self, mut kept: SharedMessage, holder: Option<&IncarnationId>) -> SharedMessageKeepResult {
        self.change(|SharedMessageTable { held, waiting, .. }| {
            let mut result = SharedMessageKeepResult::default();
            waiting.place(&mut kept);
            result.name = kept.name(self.context.identity);
            result.is_first = waiting.backlog(&kept.share).is_none();
            match holder {
                Some(holder) => result.copy = held.keep(kept, holder),
                None => result.has_sealed = waiting.insert(kept),
            }
            while held.bytes() > self.context.blocks().budget().memory && held.drop_oldest() {
                result.dropped += 1;
            }
            result.dropped += self.drop_oldest_over_limit(held, waiting);
            result
        })
    }

    /// Appends a job to a queue. Returns also how many older messages were dropped because there was no room.
    pub fn append_job(
        &self,
        share: &Arc<SubscriptionFilter>,
        message: Arc<Message>,
        key: u64,
        is_awaited: bool,
    ) -> (AppendedJob, u64) {
        self.change(|SharedMessageTable { held, waiting, .. }| {
            (waiting.append_job(share, message, key, is_awaited), self.drop_oldest_over_limit(held, waiting))
        })
    }

    /// Drops the oldest messages beyond the operator's limit, and returns their number.
    fn drop_oldest_over_limit(&self, held: &mut UnackedSharedMessages, waiting: &mut NamedBacklogs) -> u64 {
        let mut dropped = 0;
        while self.has_message_limit()
            && held.bytes() + waiting.bytes() > self.context.config.max_shared_bytes
        {
            if held.drop_oldest() {
                dropped += 1;
                continue;
            }
            let largest = waiting.backlogs().max_by_key(|(_, backlog)| backlog.bytes());
            let Some(share) = largest.filter(|_| waiting.count() > 1).map(|(share, _)| share.clone()) else {
                break;
            };
            let exit = waiting.loss_of_oldest(&share, LossReason::Limit);
            let lost = waiting.drop_oldest(&share);
            dropped += lost.count();
            self.context.blocks().note_messages_removed(exit, BacklogReceiver::Group(&share), || lost);
        }
        dropped
    }

    /// Stores these copies with the next batch, because the nodes that are to get their messages do not answer.
    pub fn store_copies(&self, copies: &[u64]) {
        let SharedMessageTable { held, waiting, .. } = &mut *self.table.lock();
        copies.iter().for_each(|copy| held.get_mut(*copy).into_iter().for_each(|kept| waiting.store(kept)));
    }

    /// Notes that a new keeper has none of the stored messages.
    pub fn begin_resend(&self) {
        let SharedMessageTable { held, waiting, .. } = &mut *self.table.lock();
        waiting.begin_resend(held.all_mut());
    }

    /// Returns whether the operator has limited the messages that this node keeps.
    pub fn has_message_limit(&self) -> bool {
        self.context.config.max_shared_bytes < UNLIMITED
    }

    /// Returns the number of shared messages that no member has acknowledged, as far as this node keeps copies of them.
    pub fn unacknowledged_message_count(&self) -> usize {
        self.change(|SharedMessageTable { held, waiting, .. }| {
            let of_groups = waiting.backlogs().filter(|(share, _)| share.share.is_some());
            held.count()
                + waiting.leased_or_paused_count()
                + of_groups.map(|(_, backlog)| backlog.len()).sum::<usize>()
        })
    }

    /// Returns the bytes of the copies that are kept of unacknowledged messages on other nodes.
    pub fn held_bytes(&self) -> usize {
        self.held_bytes.load(Ordering::Relaxed)
    }

    /// Returns the incarnations that have at least this many bytes of a group's messages.
    pub fn loads(&self, share: &SubscriptionFilter, bytes: usize) -> Vec<(IncarnationId, GroupLoad)> {
        if self.held_bytes() < bytes {
            return Vec::new();
        }
        let table = self.table.lock();
        let loads = table.held.loads(share).filter(|(_, load)| load.bytes >= bytes);
        loads.map(|(holder, load)| (holder.clone(), load)).collect()
    }

    /// Returns whether any group has a backlog.
    #[inline]
    pub fn has_backlogs(&self) -> bool {
        self.waiting.load(Ordering::Relaxed) > 0
    }

    /// Returns whether this group has a backlog.
    pub fn has_backlog(&self, share: &SubscriptionFilter) -> bool {
        self.has_backlogs() && self.table.lock().waiting.backlog(share).is_some()
    }

    /// Calls `work` with the backlogs of the groups.
    pub fn with_backlogs<T>(&self, work: impl FnOnce(&mut NamedBacklogs) -> T) -> T {
        self.change(|table| work(&mut table.waiting))
    }

    /// Notes that members of a group may have room for its backlog.
    pub fn note_room(&self, share: &SubscriptionFilter) {
        if self.has_backlogs() {
            self.change(|table| table.note_room(share));
        }
    }

    /// Waits until members of a group may have room for its backlog, or the first message waits in any backlog.
    pub async fn changed(&self) {
        self.wake.notified().await;
    }

    /// Takes the groups whose members may have room for their backlogs.
    pub fn take_due(&self) -> BTreeSet<Arc<SubscriptionFilter>> {
        std::mem::take(&mut self.table.lock().due)
    }

    /// Handles a report of another node on the messages that it got for its members.
    pub(crate) fn handle_share_report(
        &self,
        from: &IncarnationId,
        report: &SharedDeliveryReport,
        now: Instant,
    ) {
        self.report_leases(from, report.outcomes.iter().copied());
        let mut returned = Vec::new();
        self.change(|table| {
            for &(copy, outcome) in
                report.outcomes.iter().filter(|(copy, _)| JobLeaseId::of_copy(*copy).is_none())
            {
                let Some(mut kept) = table.held.handle_report(from, copy, outcome) else { continue };
                if outcome != SharedDeliveryOutcome::Returned {
                    table.note_room(&kept.share);
                    continue;
                }
                table.waiting.store(&mut kept);
                table.waiting.note_returned(&mut kept);
                // Every second time that a message comes back, it waits in the backlog. Nodes whose members are at
                // their limits would otherwise return it as fast as it is sent.
                kept.entry.was_returned = !kept.entry.was_returned;
                match kept.entry.was_returned {
                    true => returned.push(kept),
                    false => _ = table.waiting.insert(kept),
                }
            }
        });
        if !returned.is_empty() {
            self.context.host.share_again(returned, Some(from), now);
        }
    }

    fn change<T>(&self, change: impl FnOnce(&mut SharedMessageTable) -> T) -> T {
        let mut table = self.table.lock();
        let was_due = !table.due.is_empty();
        let result = change(&mut table);
        for (share, name) in table.held.take_lost() {
            let exit = BacklogRemovalReason::PossibleLoss(if self.has_message_limit() {
                LossReason::Limit
            } else {
                LossReason::Budget
            });
            self.context
                .blocks()
                .note_messages_removed(exit, BacklogReceiver::Group(&share), || CountedPublishIds::one(name));
        }
        self.held_bytes.store(table.held.bytes(), Ordering::Relaxed);
        let count = table.waiting.count();
        self.context.activity.note_if(|| table.waiting.unsaved() > 0);
        if (self.waiting.swap(count, Ordering::Relaxed) == 0 && count > 0)
            || (!was_due && !table.due.is_empty())
        {
            self.wake.notify_one();
        }
        result
    }
}

impl SharedMessageTable {
    fn note_room(&mut self, share: &SubscriptionFilter) {
        if self.waiting.count() > 0 && !self.due.contains(share) && self.waiting.backlog(share).is_some() {
            self.due.insert(Arc::new(share.clone()));
        }
    }
}

impl SharedMessageStore {
    /// Accepts the token that tracks a shared subscription's message, which has moved here with its session. The
    /// message's origin is told that this node has it now.
    pub fn accept_token(&self, portable: PortableDeliveryToken) -> DeliveryToken {
        let share = Arc::new(portable.share);
        let Some((incarnation_id, copy)) = portable.copy else { return DeliveryToken::local(share) };
        if incarnation_id == self.context.me() {
            // The message came from this node, and the session that has arrived contains it. No copy is needed.
            self.change(|table| table.held.take(copy));
            self.report_leases(&incarnation_id, [(copy, SharedDeliveryOutcome::Consumed)]);
            return DeliveryToken::local(share);
        }
        match self.context.peers.find(&incarnation_id.name) {
            Some(peer) => {
                let origin = SharedMessageOrigin { peer, incarnation_id };
                origin.report(copy, SharedDeliveryOutcome::Moved);
                DeliveryToken::of_copy(share, Arc::new(origin), copy)
            }
            None => DeliveryToken::local(share),
        }
    }

    /// Returns the origins that will themselves redeliver the shared-subscription messages which they had sent to
    /// `holder`. They do so only when `holder` is gone. Origins in other sites are left out: they learn of that late,
    /// and may fail first.
    pub fn origins_that_redeliver(&self, holder: &IncarnationId) -> Vec<u64> {
        let mut origins = self.context.reachable();
        origins.push(self.context.me());
        origins.retain(|origin| !self.context.is_far(&origin.name) && !self.context.is_running(holder));
        origins.iter().map(origin_id_of).collect()
    }

    /// Chooses other members for messages whose node is gone.
    pub(crate) fn share_again(&self, now: Instant) {
        let holders: Vec<IncarnationId> = self.change(|SharedMessageTable { held, waiting, .. }| {
            waiting.forget_idle(|share| held.loads(share).next().is_some());
            held.holders().cloned().collect()
        });
        self.report_lost_leases();
        for holder in holders {
            // The receiving node has stored these messages, so they are deleted from this disk. A restart must not send
            // them again.
            let written =
                self.context.peers.find(&holder.name).map(|peer| peer.stream().take_copies_stored_by_peer());
            self.change(|table| {
                for copy in written.into_iter().flatten() {
                    table.held.get_mut(copy).into_iter().for_each(|kept| kept.entry.on_disk = None);
                }
            });
            let kept: Vec<SharedMessage> = match !self.context.is_running(&holder) {
                true => {
                    let held = self.change(|table| table.held.take_held(&holder));
                    if let Some(peer) = self.context.peers.find(&holder.name) {
                        peer.stream().revoke(|copy| held.contains_key(&copy));
                    }
                    held.into_values().collect()
                }
                false => match self.context.peers.find(&holder.name).map(|peer| peer.stream().take_lost()) {
                    Some(lost) if !lost.is_empty() => {
                        self.change(|table| table.held.take_copies(&holder, &lost))
                    }
                    _ => continue,
                },
            };
            if !kept.is_empty() {
                tracing::info!(%holder, messages = kept.len(), "shared messages go to other members");
                let publishes = || kept.iter().map(|it| it.entry.message.publish).collect();
                event::emit(|| NodeEvent::SharedAgain { holder: holder.clone(), publishes: publishes() });
                self.context.host.share_again(kept, Some(&holder), now);
            }
        }
    }
}
