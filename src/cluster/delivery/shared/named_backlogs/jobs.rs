//! The jobs of queues. A job is *lent* while a worker has it or while it pauses: it is outside the backlog, and stays stored.

use std::sync::Arc;

use rumormq_mqtt::message::Message;
use rumormq_mqtt::topic::SubscriptionFilter;

use super::{NamedBacklog, NamedBacklogs};
use crate::cluster::host::GroupBacklogEntry;

/// The result of [`NamedBacklogs::append_job`].
#[derive(Clone, Copy, Debug)]
pub struct AppendedJob {
    /// The job's position in the queue's backlog.
    pub place: u64,
    /// Whether the append has moved jobs out of memory into a block.
    pub has_sealed: bool,
    /// Whether jobs ahead of this one are paged out of memory.
    pub is_far_back: bool,
}

impl NamedBacklogs {
    /// Appends a job to a queue. The next batch stores the job, unless it is done by then. With `is_awaited`, the
    /// publisher has no acknowledgement yet, so batches may leave the job out.
    pub fn append_job(
        &mut self,
        share: &Arc<SubscriptionFilter>,
        message: Arc<Message>,
        key: u64,
        is_awaited: bool,
    ) -> AppendedJob {
        let place = self.next_backlog_position(&share.into());
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.fresh.entry(share.clone()).or_insert(place);
            unsaved.has_unawaited |= !is_awaited;
        }
        let (run_bytes, window) =
            (self.blocks.budget().bytes_per_message_run(), self.in_memory_window_bytes());
        let (has_sealed, is_far_back) = self.change(share, |backlog| {
            backlog.push(GroupBacklogEntry::new(message, key, place));
            (backlog.has_run_to_seal(window, run_bytes), backlog.has_messages_in_blocks())
        });
        if has_sealed {
            self.seal(share, window);
        }
        AppendedJob { place, has_sealed, is_far_back }
    }

    /// Takes the oldest jobs out of a queue's backlog for workers, as long as they are in memory and `takes` accepts
    /// them. The jobs stay stored.
    pub fn lend(
        &mut self,
        share: &Arc<SubscriptionFilter>,
        mut takes: impl FnMut(&GroupBacklogEntry) -> bool,
    ) {
        self.change_named_backlog(&share.into(), |NamedBacklog { backlog, lent, .. }| {
            while backlog.loaded_from(0).next().is_some_and(&mut takes) {
                lent.extend(backlog.pop().map(|entry| (entry.place, entry)));
            }
        });
    }

    /// Returns the job with this position that is with a worker or paused. A purge or a keeper's takeover may have
    /// removed it.
    pub fn lent(&self, share: &SubscriptionFilter, place: u64) -> Option<&GroupBacklogEntry> {
        self.groups.get(share)?.lent.get(&place)
    }

    /// Returns a queue's jobs that are with workers or paused, in order.
    pub fn leased_or_paused_jobs(
        &self,
        share: &SubscriptionFilter,
    ) -> impl Iterator<Item = &GroupBacklogEntry> + use<'_> {
        self.groups.get(share).into_iter().flat_map(|group| group.lent.values())
    }

    /// Returns how many jobs of all queues are with workers or paused.
    pub fn leased_or_paused_count(&self) -> usize {
        self.groups.values().map(|group| group.lent.len()).sum()
    }

    /// Deletes the jobs with these positions, which were taken out of the backlog for workers.
    pub fn settle(&mut self, share: &SubscriptionFilter, places: impl IntoIterator<Item = u64>) {
        if let Some(group) = self.groups.get_mut(share) {
            places.into_iter().for_each(|place| drop(group.lent.remove(&place)));
        }
    }

    /// Puts jobs that were taken out for workers back into the backlog, at their original positions.
    pub fn take_back(&mut self, share: &Arc<SubscriptionFilter>, mut places: Vec<u64>) {
        places.sort_unstable();
        self.change_named_backlog(
            &share.into(),
            |NamedBacklog { backlog, lent, returned_through, .. }| {
                *returned_through =
                    places.last().map_or(*returned_through, |last| *last.max(returned_through));
                backlog.insert_in_memory(places.iter().filter_map(|place| lent.remove(place)).collect());
            },
        );
    }

    /// Replaces the message of a job that is with a worker or paused.
    pub fn replace_job_message(&mut self, share: &Arc<SubscriptionFilter>, place: u64, message: Message) {
        let Some(entry) = self.groups.get_mut(share).and_then(|it| it.lent.get_mut(&place)) else { return };
        let former = std::mem::replace(&mut entry.message, Arc::new(message));
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.add(share.into(), entry);
            unsaved.replaced.push(GroupBacklogEntry::new(former, entry.key, place));
        }
    }

    /// Moves a job that was taken out for a worker to the end of the backlog `to`, and replaces its message.
    pub fn move_leased_job(
        &mut self,
        from: &SubscriptionFilter,
        place: u64,
        to: &Arc<SubscriptionFilter>,
        message: Message,
    ) {
        let Some(entry) = self.groups.get_mut(from).and_then(|it| it.lent.remove(&place)) else { return };
        self.append_job(to, Arc::new(message), entry.key, false);
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.replaced.push(entry);
        }
    }

    /// Adds the new jobs that are not done yet to the batch that is being collected. Without `with_awaited`, does
    /// nothing if the publishers of all new jobs still wait for their acknowledgements.
    pub fn add_new_jobs_to_batch(&mut self, with_awaited: bool) {
        let Some(unsaved) = self.unsaved.as_mut().filter(|it| with_awaited || it.has_unawaited) else {
            return;
        };
        unsaved.has_unawaited = false;
        for (share, from) in std::mem::take(&mut unsaved.fresh) {
            let Some(NamedBacklog { backlog, lent, .. }) = self.groups.get_mut(&share) else { continue };
            let lent = lent.range_mut(from..).map(|(_, entry)| entry);
            let fresh = lent.chain(backlog.in_memory_entries_mut(backlog.index_of(from)));
            fresh
                .filter(|entry| entry.on_disk.is_none())
                .for_each(|entry| unsaved.add((&share).into(), entry));
        }
    }
}
