//! The backlogs that belong to a name, and not to a session or a node: those of shared subscriptions, queues, sinks and
//! histories. They are stored on the disk and on the keeper, so that they outlive the node.
//!
//! For example, a client of node A publishes to `jobs/print` while `worker-1`, the only member of `$share/g/jobs/#`, is
//! offline. The message waits in that group's backlog on A.
//!
//! A message's *place* is its position in its backlog. *Sealing* moves message bodies from memory into a block, and
//! leaves a *run* that lists these messages.

mod jobs;
mod key;
mod pages;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;
use std::time::Instant;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{DeletableMessages, MessageDiskCopySlot, StoredGroupBacklogEntry};
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_storage::backlog::{
    Backlog, BacklogItem, BacklogReceiver, BacklogRemovalReason, BlockStore, CountedPublishIds, LossReason,
    MessageRun, MessageRunChanges, SavedMessageRuns, merge_entries_with_runs,
};
use rumormq_storage::history::{HistoryTrackPages, HistoryTracks};

use crate::cluster::host::{DiskEntryHandle, GroupBacklogEntry, SharedMessage};
pub use jobs::AppendedJob;
pub use key::BacklogKey;
pub use pages::StoredHistoryPage;

/// How many positions a backlog reserves at a time. Its positions then have few gaps, so they are stored compactly.
const BACKLOG_POSITIONS_RESERVED: u64 = 1 << 16;

/// All of a node's backlogs that have a [`BacklogKey`].
#[derive(Debug)]
pub struct NamedBacklogs {
    blocks: Arc<BlockStore>,
    groups: BTreeMap<Arc<SubscriptionFilter>, NamedBacklog>,
    parts: BTreeMap<Arc<HistoryTrackPages>, NamedBacklog>,
    /// The highest position that any backlog has reserved.
    last_place: u64,
    /// The number and the bytes of the messages in all backlogs.
    size: (usize, usize),
    /// The changes that are not saved yet. `None` if the node stores nothing.
    unsaved: Option<UnsavedBacklogs>,
    tracks: HistoryTracks,
}

#[derive(Debug, Default)]
struct NamedBacklog {
    backlog: Backlog<GroupBacklogEntry>,
    /// The jobs that are with workers or paused, by their positions in the backlog.
    lent: BTreeMap<u64, GroupBacklogEntry>,
    saved: SavedMessageRuns,
    free_places: Range<u64>,
    /// When the backlog is dropped, unless the group has a member by then.
    ends_at: Option<Instant>,
    /// The highest position of a message that has come back from a member, a disk or a replica. Messages up to it may have been
    /// delivered.
    returned_through: u64,
}

/// The changes to the backlogs since they were last saved.
#[derive(Debug, Default)]
struct UnsavedBacklogs {
    /// Messages to write, by their numbers on disk. They may be on their way to another node by now.
    added: BTreeMap<u64, (BacklogKey, GroupBacklogEntry)>,
    /// The numbers of messages that need not be on disk any more.
    unneeded: DeletableMessages,
    /// The last number assigned to an entry on disk. `last_written` is the last one that may have been written.
    last: u64,
    last_written: u64,
    /// The backlogs whose runs (ranges of paged-out messages) have changed.
    groups: BTreeSet<BacklogKey>,
    /// The queues with new jobs that have no entry on disk yet, each with the position of the first such job.
    fresh: BTreeMap<Arc<SubscriptionFilter>, u64>,
    /// Whether any new job must be stored with the next batch, because no publisher waits for it.
    has_unawaited: bool,
    /// Entries that were moved into blocks or rewritten. Holding them keeps their old form on disk until the new one is
    /// saved.
    replaced: Vec<GroupBacklogEntry>,
    /// Whether the next save must include all runs (ranges of paged-out messages), because the keeper is new.
    resends_runs: bool,
}

/// A change of the stored backlogs. Keys have their [stored form](BacklogKey::stored).
pub enum BacklogChange<'a> {
    /// The message with this number is written, or removed.
    Message(u64, Option<&'a SharedMessage>),
    /// Runs (ranges of paged-out messages) of this backlog are written or removed.
    Runs(&'a SubscriptionFilter, MessageRunChanges),
}

/// The stored messages of one shared subscription.
#[derive(Debug, Default)]
pub struct StoredGroupBacklog {
    /// The individually stored messages, by position in the backlog, each with its number on disk.
    pub loose: BTreeMap<u64, (u64, GroupBacklogEntry)>,
    /// The ranges of messages whose bodies are in blocks, in order.
    pub runs: Vec<MessageRun>,
}

impl NamedBacklogs {
    /// Creates the backlogs of a node that has started at `started_ms`, in milliseconds since 1970. Positions are
    /// derived from that time, so that two incarnations never assign the same one.
    pub fn new(blocks: Arc<BlockStore>, started_ms: u64) -> NamedBacklogs {
        let last_place = started_ms.min(1 << 42) << 20;
        NamedBacklogs {
            blocks,
            groups: BTreeMap::new(),
            parts: BTreeMap::new(),
            last_place,
            size: (0, 0),
            unsaved: None,
            tracks: Default::default(),
        }
    }

    /// Returns the number of messages.
    pub fn count(&self) -> usize {
        self.size.0
    }

    /// Returns the memory that all messages would take, in bytes.
    pub fn bytes(&self) -> usize {
        self.size.1
    }

    /// Returns the backlog of a shared subscription, unless it is empty.
    pub fn backlog(&self, share: &SubscriptionFilter) -> Option<&Backlog<GroupBacklogEntry>> {
        self.groups.get(share).map(|group| &group.backlog).filter(|backlog| !backlog.is_empty())
    }

    /// Returns all backlogs that are not empty.
    pub fn backlogs(&self) -> impl Iterator<Item = (&Arc<SubscriptionFilter>, &Backlog<GroupBacklogEntry>)> {
        self.all_backlogs().filter(|(_, backlog)| !backlog.is_empty())
    }

    /// Like [`NamedBacklogs::backlogs`], but includes empty backlogs, whose jobs may all be with workers.
    pub fn all_backlogs(
        &self,
    ) -> impl Iterator<Item = (&Arc<SubscriptionFilter>, &Backlog<GroupBacklogEntry>)> {
        self.groups.iter().map(|(share, group)| (share, &group.backlog))
    }

    /// Assigns a message the next position in its group's backlog, unless it has a position.
    pub fn place(&mut self, kept: &mut SharedMessage) {
        if kept.entry.place == 0 {
            kept.entry.place = self.next_backlog_position(&(&kept.share).into());
        }
    }

    /// Notes that a message has come back from a member that may have received it. Assigns it a position unless it has
    /// one.
    pub fn note_returned(&mut self, kept: &mut SharedMessage) {
        self.place(kept);
        self.note_maybe_delivered(&kept.share, kept.entry.place);
    }

    /// Notes that the messages of a backlog up to this position may reach their receiver, although they stay in the backlog.
    pub fn note_maybe_delivered(&mut self, share: &Arc<SubscriptionFilter>, through: u64) {
        let group = self.groups.entry(share.clone()).or_default();
        group.returned_through = group.returned_through.max(through);
    }

    fn next_backlog_position(&mut self, key: &BacklogKey) -> u64 {
        self.backlog_or_default(key).free_places.next().unwrap_or_else(|| {
            let first = self.last_place + 1;
            self.last_place += BACKLOG_POSITIONS_RESERVED;
            self.backlog_or_default(key).free_places = first + 1..first + BACKLOG_POSITIONS_RESERVED;
            first
        })
    }

    fn backlog_or_default(&mut self, key: &BacklogKey) -> &mut NamedBacklog {
        get_or_create_backlog((&mut self.groups, &mut self.parts), key)
    }

    fn keys(&self) -> Vec<BacklogKey> {
        self.groups.keys().map(Into::into).chain(self.parts.keys().map(Into::into)).collect()
    }

    /// Changes the backlog of a group, and keeps the sums and the node's budget right.
    pub fn change<T>(
        &mut self,
        share: &Arc<SubscriptionFilter>,
        change: impl FnOnce(&mut Backlog<GroupBacklogEntry>) -> T,
    ) -> T {
        self.change_backlog_entries(&share.into(), change)
    }

    fn change_backlog_entries<T>(
        &mut self,
        key: &BacklogKey,
        change: impl FnOnce(&mut Backlog<GroupBacklogEntry>) -> T,
    ) -> T {
        self.change_named_backlog(key, |group| change(&mut group.backlog))
    }

    fn change_named_backlog<T>(
        &mut self,
        key: &BacklogKey,
        change: impl FnOnce(&mut NamedBacklog) -> T,
    ) -> T {
        let group = get_or_create_backlog((&mut self.groups, &mut self.parts), key);
        let is_owed = matches!(key, BacklogKey::Owed(_));
        let size = |backlog: &Backlog<_>| if is_owed { (backlog.len(), backlog.bytes()) } else { (0, 0) };
        let before = size(&group.backlog);
        let result = change(group);
        let NamedBacklog { backlog, saved, .. } = group;
        let after = size(backlog);
        self.size = (self.size.0 - before.0 + after.0, self.size.1 - before.1 + after.1);
        backlog.charge(&self.blocks);
        if let Some(unsaved) = self.unsaved.as_mut().filter(|_| saved.is_behind(backlog)) {
            unsaved.groups.insert(key.clone());
        }
        result
    }

    /// Stores a message that is on its way to another node. After a restart it is in its group's backlog.
    pub fn store(&mut self, SharedMessage { share, entry }: &mut SharedMessage) {
        if let Some(unsaved) = self.unsaved.as_mut().filter(|_| entry.on_disk.is_none()) {
            unsaved.add((&*share).into(), entry);
        }
    }

    /// Reserves a backlog position and an entry on disk for a message that a member has. The caller writes the entry
    /// with the current batch.
    pub fn reserve(&mut self, share: &Arc<SubscriptionFilter>) -> StoredGroupBacklogEntry {
        let place = self.next_backlog_position(&share.into());
        let unsaved = self.unsaved.get_or_insert_default();
        StoredGroupBacklogEntry { place, on_disk: unsaved.restore(unsaved.last + 1) }
    }

    /// Inserts a message into its backlog at its position. Returns whether that has moved messages out of memory into a
    /// block.
    pub fn insert(&mut self, SharedMessage { share, entry }: SharedMessage) -> bool {
        self.insert_at(&BacklogKey::Owed(share), entry)
    }

    fn insert_at(&mut self, key: &BacklogKey, mut entry: GroupBacklogEntry) -> bool {
        if entry.place == 0 {
            entry.place = self.next_backlog_position(key);
        }
        if let Some(unsaved) = self.unsaved.as_mut().filter(|_| entry.on_disk.is_none()) {
            unsaved.add(key.clone(), &mut entry);
        }
        let (run_bytes, window) =
            (self.blocks.budget().bytes_per_message_run(), self.in_memory_window_bytes());
        let is_long = self.change_backlog_entries(key, |backlog| {
            backlog.insert_in_memory(vec![entry]);
            backlog.has_run_to_seal(window, run_bytes)
        });
        if is_long {
            self.seal_backlog_into_blocks(key, window);
        }
        is_long
    }

    /// Returns how many bytes at the front of a backlog stay in memory. Messages that were just loaded fit within them.
    fn in_memory_window_bytes(&self) -> usize {
        4 * self.blocks.budget().bytes_per_message_run()
    }

    /// Moves a backlog's messages out of memory into blocks, except for the first `window` bytes.
    pub fn seal(&mut self, share: &Arc<SubscriptionFilter>, window: usize) {
        self.seal_backlog_into_blocks(&share.into(), window);
    }

    fn seal_backlog_into_blocks(&mut self, key: &BacklogKey, window: usize) {
        let blocks = self.blocks.clone();
        let sealed = self.change_backlog_entries(key, |backlog| {
            backlog.seal((0, window), &blocks, true, InstantWallConverter::read())
        });
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.replaced.extend(sealed);
        }
    }

    /// Removes the message at this position, because a member or another node has it now.
    pub fn remove(&mut self, share: &Arc<SubscriptionFilter>, place: u64) {
        self.change(share, |backlog| {
            let is_first = backlog.loaded_from(0).next().is_some_and(|first| first.place == place);
            if is_first {
                return drop(backlog.pop());
            }
            // The message is not the first, because an older one has come back meanwhile. This one may have come back,
            // too, and be in the backlog twice, so only one entry is removed.
            let mut is_found = false;
            backlog.take_if(|entry| entry.place == place && !std::mem::replace(&mut is_found, true));
            if !is_found {
                backlog.retain_stubs(
                    |run| (run.first()..=run.last()).contains(&place),
                    |stub| stub.number != place,
                );
            }
        });
    }

    /// Removes the messages in these sorted ranges of positions, because a keeper has taken them over. A backlog for
    /// which `stays` returns `true` keeps its messages.
    pub fn remove_position_ranges(
        &mut self,
        places: &[RangeInclusive<u64>],
        stays: impl Fn(&SubscriptionFilter) -> bool,
    ) {
        let range_from = |place: u64| places.get(places.partition_point(|range| *range.end() < place));
        let is_taken = |place: u64| range_from(place).is_some_and(|range| range.contains(&place));
        let goes =
            |key: &BacklogKey| !places.is_empty() && !matches!(key, BacklogKey::Owed(share) if stays(share));
        for key in self.keys().into_iter().filter(goes) {
            self.change_named_backlog(&key, |NamedBacklog { backlog, lent, .. }| {
                lent.retain(|place, _| !is_taken(*place));
                // Usually the whole backlog was taken over. Removing from the front avoids decoding the paged-out runs.
                let oldest = backlog.first_number().filter(|first| is_taken(*first)).and_then(range_from);
                oldest.into_iter().for_each(|range| backlog.remove_through(*range.end(), drop));
                backlog.take_if(|entry| is_taken(entry.place));
                let is_concerned =
                    |run: &MessageRun| range_from(run.first()).is_some_and(|it| *it.start() <= run.last());
                backlog.retain_stubs(is_concerned, |stub| !is_taken(stub.number));
            });
        }
    }

    /// Returns how to report what [`NamedBacklogs::drop_oldest`] drops next: as a possible loss if a member may have
    /// received the oldest message, or else as a certain loss.
    pub fn loss_of_oldest(&self, share: &SubscriptionFilter, reason: LossReason) -> BacklogRemovalReason {
        let has_returned =
            |it: &NamedBacklog| it.backlog.first_number().is_some_and(|first| first <= it.returned_through);
        match self.groups.get(share).is_some_and(has_returned) {
            true => BacklogRemovalReason::PossibleLoss(reason),
            false => BacklogRemovalReason::Loss(reason),
        }
    }

    /// Drops a group's oldest message, or the whole run of paged-out messages that has it. Returns the dropped
    /// publishes.
    pub fn drop_oldest(&mut self, share: &Arc<SubscriptionFilter>) -> CountedPublishIds {
        self.change(share, |backlog| backlog.remove_oldest(drop))
    }

    /// Replaces a run of paged-out messages by its loaded `entries`. Returns `false` if the backlog no longer has the
    /// run.
    pub fn handle_loaded(
        &mut self,
        share: &Arc<SubscriptionFilter>,
        run: &MessageRun,
        mut entries: Vec<GroupBacklogEntry>,
    ) -> bool {
        let is_needed =
            self.backlog(share).and_then(|it| it.run_from(run.first())).is_some_and(|it| it.is(run));
        if is_needed {
            if let Some(unsaved) = &mut self.unsaved {
                entries.iter_mut().for_each(|entry| unsaved.add(share.into(), entry));
            }
            self.change(share, |backlog| {
                backlog.retain_stubs(|it| it.is(run), |_| false);
                backlog.insert_in_memory(entries);
            });
        }
        is_needed
    }

    /// Notes that a group has a member, which cancels the expiry of its backlog.
    pub fn note_member(&mut self, share: &SubscriptionFilter) {
        self.groups.get_mut(share).into_iter().for_each(|group| group.ends_at = None);
    }

    /// Notes that a group has no member. Its backlog is lost at `ends_at`, unless an earlier call has said when.
    pub fn note_no_member(&mut self, share: &Arc<SubscriptionFilter>, ends_at: Instant, now: Instant) {
        if self.groups.get_mut(share).is_some_and(|group| *group.ends_at.get_or_insert(ends_at) <= now) {
            let [returned, lost] = self.change_named_backlog(
                &share.into(),
                |NamedBacklog { backlog, returned_through: last, .. }| {
                    let all = [0..=*last, *last + 1..=u64::MAX].map(|places| backlog.publishes(places));
                    backlog.remove_through(u64::MAX - 1, drop);
                    all
                },
            );
            self.blocks.note_messages_removed(
                BacklogRemovalReason::PossibleLoss(LossReason::NoMember),
                BacklogReceiver::Group(share),
                || returned,
            );
            self.blocks.note_messages_removed(
                BacklogRemovalReason::Loss(LossReason::NoMember),
                BacklogReceiver::Group(share),
                || lost,
            );
            self.note_member(share);
        }
    }

    /// Keeps a group's backlog at least until then, because this node may not know its members yet.
    pub fn keep_for_member_until(&mut self, share: &SubscriptionFilter, until: Instant) {
        self.groups
            .get_mut(share)
            .into_iter()
            .for_each(|group| group.ends_at = group.ends_at.max(Some(until)));
    }

    /// Forgets the groups that have nothing here, and for which `is_in_use` returns `false`.
    pub fn forget_idle(&mut self, is_in_use: impl Fn(&SubscriptionFilter) -> bool) {
        let has_any = |it: &NamedBacklog| {
            !it.backlog.is_empty() || !it.lent.is_empty() || it.saved.iter().next().is_some()
        };
        self.groups.retain(|share, it| has_any(it) || is_in_use(share));
        self.parts.retain(|_, it| has_any(it));
    }

    /// Appends the messages that another node has had in a backlog.
    pub fn adopt(&mut self, key: &BacklogKey, stored: StoredGroupBacklog) {
        let key = &match key {
            BacklogKey::Owed(_) => key.clone(),
            // Adopted pages of a history get a new backlog, so that the pages within each backlog stay in order.
            BacklogKey::Records(part) => BacklogKey::Records(Arc::new(HistoryTrackPages {
                copy: self.last_place + 1,
                ..HistoryTrackPages::clone(part)
            })),
        };
        let mut items =
            merge_entries_with_runs(stored.loose.into_values().map(|(_, entry)| entry), stored.runs)
                .peekable();
        while let Some(item) = items.next() {
            match item {
                BacklogItem::Loose(entry) => {
                    _ = self.insert_at(key, GroupBacklogEntry::new(entry.message, entry.key, 0))
                }
                BacklogItem::Stub(first) => {
                    let mut stubs = first.collect_consecutive(&mut items);
                    stubs.iter_mut().for_each(|stub| stub.number = self.next_backlog_position(key));
                    self.change_backlog_entries(key, |backlog| backlog.push_stubs(stubs));
                }
            }
        }
        // A replica lacks the last acknowledgements of the members.
        let group = self.backlog_or_default(key);
        group.returned_through = group.returned_through.max(group.free_places.start.saturating_sub(1));
    }

    /// Restores a group's messages from before a restart. Call this before any message gets a position.
    pub fn restore(&mut self, key: &BacklogKey, StoredGroupBacklog { loose, runs }: StoredGroupBacklog) {
        let last = loose.keys().copied().chain(runs.iter().map(MessageRun::last)).max();
        self.last_place = self.last_place.max(last.unwrap_or_default());
        let unsaved = self.unsaved.get_or_insert_default();
        let entries = loose.into_values().map(|(number, entry)| GroupBacklogEntry {
            on_disk: Some(Arc::new(DiskEntryHandle(unsaved.restore(number)))),
            ..entry
        });
        let entries = entries.collect();
        let group = self.backlog_or_default(key);
        (group.saved, group.returned_through) = (SavedMessageRuns::of(&runs), last.unwrap_or_default());
        self.change_backlog_entries(key, |backlog| {
            runs.into_iter().for_each(|run| backlog.insert_run(run));
            backlog.insert_in_memory(entries);
        });
    }

    /// Deletes the stored entry with this number with the next batch.
    pub fn discard(&mut self, number: u64) {
        drop(self.unsaved.get_or_insert_default().restore(number));
    }

    /// Begins to track changes, so that they can be saved.
    pub fn begin_saving(&mut self) {
        self.unsaved.get_or_insert_default();
    }

    /// Marks all messages to be written again for a new keeper. That includes the stored ones among `held`, the copies
    /// of messages that were sent to other nodes.
    pub fn begin_resend<'a>(&mut self, held: impl Iterator<Item = &'a mut SharedMessage>) {
        let (keys, unsaved) = (self.keys(), self.unsaved.get_or_insert_default());
        held.filter(|it| it.entry.on_disk.is_some())
            .for_each(|it| unsaved.add((&it.share).into(), &mut it.entry));
        for key in keys {
            let NamedBacklog { backlog, lent, .. } =
                get_or_create_backlog((&mut self.groups, &mut self.parts), &key);
            backlog
                .in_memory_entries_mut(0)
                .chain(lent.values_mut())
                .for_each(|entry| unsaved.add(key.clone(), entry));
            unsaved.groups.insert(key);
        }
        unsaved.resends_runs = true;
    }

    /// Returns about how many changes [`NamedBacklogs::save`] would report.
    pub fn unsaved(&self) -> usize {
        self.unsaved.as_ref().map_or(0, |it| {
            it.unneeded.lock().len()
                + it.added.len()
                + it.groups.len()
                + it.fresh.len()
                + self.tracks.open_page_count()
        })
    }

    /// Calls `save` with each change to the stored backlogs since the last call.
    pub fn save(&mut self, mut save: impl FnMut(BacklogChange<'_>)) {
        self.close_pages();
        let Some(unsaved) = &mut self.unsaved else { return };
        unsaved.replaced = Vec::new();
        for number in std::mem::take(&mut *unsaved.unneeded.lock()) {
            unsaved.added.remove(&number);
            if number <= unsaved.last_written {
                save(BacklogChange::Message(number, None));
            }
        }
        unsaved.last_written = unsaved.last;
        for (number, (key, entry)) in std::mem::take(&mut unsaved.added) {
            save(BacklogChange::Message(number, Some(&SharedMessage { share: key.stored(), entry })));
        }
        let resends_runs = std::mem::take(&mut unsaved.resends_runs);
        for key in std::mem::take(&mut unsaved.groups) {
            let NamedBacklog { backlog, saved, .. } =
                get_or_create_backlog((&mut self.groups, &mut self.parts), &key);
            let mut changes = saved.update(backlog);
            if resends_runs {
                changes.added = saved.iter().cloned().collect();
            }
            save(BacklogChange::Runs(&key.stored(), changes));
        }
    }
}

type BacklogsByKey<K> = BTreeMap<Arc<K>, NamedBacklog>;

fn get_or_create_backlog<'a>(
    (groups, parts): (&'a mut BacklogsByKey<SubscriptionFilter>, &'a mut BacklogsByKey<HistoryTrackPages>),
    key: &BacklogKey,
) -> &'a mut NamedBacklog {
    match key {
        BacklogKey::Owed(share) => groups.entry(share.clone()).or_default(),
        BacklogKey::Records(part) => parts.entry(part.clone()).or_default(),
    }
}

impl UnsavedBacklogs {
    /// Notes that a message is to be written, and gives it a number on disk unless it has one.
    fn add(&mut self, key: BacklogKey, entry: &mut GroupBacklogEntry) {
        let number = entry.on_disk.as_ref().and_then(|place| place.0.number()).unwrap_or_else(|| {
            self.last += 1;
            entry.on_disk = Some(Arc::new(DiskEntryHandle(self.disk_entry_handle(self.last))));
            self.last
        });
        let entry = GroupBacklogEntry::new(entry.message.clone(), entry.key, entry.place);
        self.added.insert(number, (key, entry));
    }

    /// Returns a handle for the entry on disk with this number, and counts the entry as written.
    fn restore(&mut self, number: u64) -> MessageDiskCopySlot {
        self.last = self.last.max(number);
        self.last_written = self.last;
        self.disk_entry_handle(number)
    }

    fn disk_entry_handle(&self, number: u64) -> MessageDiskCopySlot {
        let on_disk = MessageDiskCopySlot::default();
        on_disk.set(number, &self.unneeded);
        on_disk
    }
}
