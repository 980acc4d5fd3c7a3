//! The backlogs that belong to a name, and not to a session or a node: those of shared subscriptions, queues, sinks and
//! histories. They are stored on the disk and on the keeper, so that they outlive the node.

mod jobs;
mod key;
mod pages;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;
use std::time::Instant;

use crate::backlog::{
    Backlog, Blocks, Exit, Item, LossReason, Publishes, Receiver, Run, RunChanges, SavedRuns, interleave,
};
use crate::cluster::host::{DiskPlace, GroupEntry, SharedMessage};
use crate::history::{Part, Tracks};
use crate::machine::clock::Clocks;
use crate::message::{OnDisk, StoredJob, Unneeded};
use crate::topic::SubscriptionFilter;
pub use jobs::AppendedJob;
pub use key::BacklogKey;
pub use pages::StoredPage;

/// A group takes this many places at a time. Its numbers have few gaps then, which keeps its runs small.
const PLACES: u64 = 1 << 16;

/// All of a node's backlogs that have a [`BacklogKey`].
#[derive(Debug)]
pub struct NamedBacklogs {
    blocks: Arc<Blocks>,
    groups: BTreeMap<Arc<SubscriptionFilter>, Group>,
    parts: BTreeMap<Arc<Part>, Group>,
    /// No message has a higher place.
    last_place: u64,
    /// The number and the bytes of the messages in all backlogs.
    size: (usize, usize),
    /// `None` if the node stores nothing.
    unsaved: Option<Unsaved>,
    tracks: Tracks,
}

#[derive(Debug, Default)]
struct Group {
    backlog: Backlog<GroupEntry>,
    /// The jobs that are outside the backlog, by their places.
    lent: BTreeMap<u64, GroupEntry>,
    saved: SavedRuns,
    free_places: Range<u64>,
    /// When the backlog is dropped, unless the group has a member by then.
    ends_at: Option<Instant>,
    /// The last place of a message that has come back from a member. Messages up to it may have been delivered.
    returned_through: u64,
}

/// The changes since the last batch.
#[derive(Debug, Default)]
struct Unsaved {
    /// Messages to write, by their numbers on disk. They may be on their way to another node by now.
    added: BTreeMap<u64, (BacklogKey, GroupEntry)>,
    /// The numbers of messages that need not be on disk any more.
    unneeded: Unneeded,
    /// The last number that was given, and the last that may have been written.
    last: u64,
    last_written: u64,
    /// The groups whose runs have changed.
    groups: BTreeSet<BacklogKey>,
    /// The queues with new jobs that have no number on disk yet, each with the place of the first.
    fresh: BTreeMap<Arc<SubscriptionFilter>, u64>,
    /// Whether any of these jobs has no publisher that waits for it.
    has_unawaited: bool,
    /// Entries that were sealed or rewritten. They stay on disk until the batch with their new form.
    replaced: Vec<GroupEntry>,
    /// Whether a new keeper needs all runs.
    resends_runs: bool,
}

/// A change of the stored backlogs. Keys have their [stored form](BacklogKey::stored).
pub enum BacklogChange<'a> {
    /// The message with this number is written, or removed.
    Message(u64, Option<&'a SharedMessage>),
    /// The runs of a shared subscription change.
    Runs(&'a SubscriptionFilter, RunChanges),
}

/// The stored messages of one shared subscription.
#[derive(Debug, Default)]
pub struct StoredGroup {
    /// The messages that are in no run, by their places, each with its number on disk.
    pub loose: BTreeMap<u64, (u64, GroupEntry)>,
    /// The runs, in order.
    pub runs: Vec<Run>,
}

impl NamedBacklogs {
    /// Creates the backlogs of a node that has started at this time, in milliseconds since 1970. Places begin with it, so
    /// that two starts do not give the same one.
    pub fn new(blocks: Arc<Blocks>, started_ms: u64) -> NamedBacklogs {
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
    pub fn backlog(&self, share: &SubscriptionFilter) -> Option<&Backlog<GroupEntry>> {
        self.groups.get(share).map(|group| &group.backlog).filter(|backlog| !backlog.is_empty())
    }

    /// Returns all backlogs that are not empty.
    pub fn backlogs(&self) -> impl Iterator<Item = (&Arc<SubscriptionFilter>, &Backlog<GroupEntry>)> {
        self.all_backlogs().filter(|(_, backlog)| !backlog.is_empty())
    }

    /// Like [`NamedBacklogs::backlogs`], with empty ones, whose jobs may all be lent.
    pub fn all_backlogs(&self) -> impl Iterator<Item = (&Arc<SubscriptionFilter>, &Backlog<GroupEntry>)> {
        self.groups.iter().map(|(share, group)| (share, &group.backlog))
    }

    /// Gives a message the last place in its group, unless it has one.
    pub fn place(&mut self, kept: &mut SharedMessage) {
        if kept.entry.place == 0 {
            kept.entry.place = self.next_place(&(&kept.share).into());
        }
    }

    /// Notes that a message was on its way to a member, which may have got it. Gives it a place unless it has one.
    pub fn note_returned(&mut self, kept: &mut SharedMessage) {
        self.place(kept);
        let group = self.groups.entry(kept.share.clone()).or_default();
        group.returned_through = group.returned_through.max(kept.entry.place);
    }

    fn next_place(&mut self, key: &BacklogKey) -> u64 {
        self.group(key).free_places.next().unwrap_or_else(|| {
            let first = self.last_place + 1;
            self.last_place += PLACES;
            self.group(key).free_places = first + 1..first + PLACES;
            first
        })
    }

    fn group(&mut self, key: &BacklogKey) -> &mut Group {
        group_in((&mut self.groups, &mut self.parts), key)
    }

    fn keys(&self) -> Vec<BacklogKey> {
        self.groups.keys().map(Into::into).chain(self.parts.keys().map(Into::into)).collect()
    }

    /// Changes the backlog of a group, and keeps the sums and the node's budget right.
    pub fn change<T>(
        &mut self,
        share: &Arc<SubscriptionFilter>,
        change: impl FnOnce(&mut Backlog<GroupEntry>) -> T,
    ) -> T {
        self.change_at(&share.into(), change)
    }

    fn change_at<T>(&mut self, key: &BacklogKey, change: impl FnOnce(&mut Backlog<GroupEntry>) -> T) -> T {
        self.change_group(key, |group| change(&mut group.backlog))
    }

    fn change_group<T>(&mut self, key: &BacklogKey, change: impl FnOnce(&mut Group) -> T) -> T {
        let group = group_in((&mut self.groups, &mut self.parts), key);
        let is_owed = matches!(key, BacklogKey::Owed(_));
        let size = |backlog: &Backlog<_>| if is_owed { (backlog.len(), backlog.bytes()) } else { (0, 0) };
        let before = size(&group.backlog);
        let result = change(group);
        let Group { backlog, saved, .. } = group;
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

    /// Returns an entry for a message that a member has. The caller writes it with the present batch.
    pub fn reserve(&mut self, share: &Arc<SubscriptionFilter>) -> StoredJob {
        let place = self.next_place(&share.into());
        let unsaved = self.unsaved.get_or_insert_default();
        StoredJob { place, on_disk: unsaved.restore(unsaved.last + 1) }
    }

    /// Adds a message at its place. Returns whether a run was sealed.
    pub fn insert(&mut self, SharedMessage { share, entry }: SharedMessage) -> bool {
        self.insert_at(&BacklogKey::Owed(share), entry)
    }

    fn insert_at(&mut self, key: &BacklogKey, mut entry: GroupEntry) -> bool {
        if entry.place == 0 {
            entry.place = self.next_place(key);
        }
        if let Some(unsaved) = self.unsaved.as_mut().filter(|_| entry.on_disk.is_none()) {
            unsaved.add(key.clone(), &mut entry);
        }
        let (run_bytes, window) = (self.blocks.budget().run_bytes(), self.window_bytes());
        let is_long = self.change_at(key, |backlog| {
            backlog.insert_loose(vec![entry]);
            backlog.has_run_to_seal(window, run_bytes)
        });
        if is_long {
            self.seal_at(key, window);
        }
        is_long
    }

    /// Returns the bytes at the front of a backlog that stay in memory. A run that was just loaded is within them.
    fn window_bytes(&self) -> usize {
        4 * self.blocks.budget().run_bytes()
    }

    /// Seals a backlog but for its first `window` bytes.
    pub fn seal(&mut self, share: &Arc<SubscriptionFilter>, window: usize) {
        self.seal_at(&share.into(), window);
    }

    fn seal_at(&mut self, key: &BacklogKey, window: usize) {
        let blocks = self.blocks.clone();
        let sealed = self.change_at(key, |backlog| backlog.seal((0, window), &blocks, true, Clocks::read()));
        if let Some(unsaved) = &mut self.unsaved {
            unsaved.replaced.extend(sealed);
        }
    }

    /// Removes the message at this place, because a member or another node has it now.
    pub fn remove(&mut self, share: &Arc<SubscriptionFilter>, place: u64) {
        self.change(share, |backlog| {
            let is_first = backlog.loaded_from(0).next().is_some_and(|first| first.place == place);
            if is_first {
                return drop(backlog.pop());
            }
            // An older message has come back meanwhile. So may this one have, and then the backlog has it twice.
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

    /// Removes the messages at these places, which are in order, because a keeper has taken them over. A backlog
    /// for which `stays` returns `true` keeps them.
    pub fn remove_places(
        &mut self,
        places: &[RangeInclusive<u64>],
        stays: impl Fn(&SubscriptionFilter) -> bool,
    ) {
        let range_from = |place: u64| places.get(places.partition_point(|range| *range.end() < place));
        let is_taken = |place: u64| range_from(place).is_some_and(|range| range.contains(&place));
        let goes =
            |key: &BacklogKey| !places.is_empty() && !matches!(key, BacklogKey::Owed(share) if stays(share));
        for key in self.keys().into_iter().filter(goes) {
            self.change_group(&key, |Group { backlog, lent, .. }| {
                lent.retain(|place, _| !is_taken(*place));
                // Mostly it is all of the backlog, and its runs need not be read.
                let oldest = backlog.first_number().filter(|first| is_taken(*first)).and_then(range_from);
                oldest.into_iter().for_each(|range| backlog.remove_through(*range.end(), drop));
                backlog.take_if(|entry| is_taken(entry.place));
                let is_concerned =
                    |run: &Run| range_from(run.first()).is_some_and(|it| *it.start() <= run.last());
                backlog.retain_stubs(is_concerned, |stub| !is_taken(stub.number));
            });
        }
    }

    /// Returns the exit of the messages that [`NamedBacklogs::drop_oldest`] drops next.
    pub fn loss_of_oldest(&self, share: &SubscriptionFilter, reason: LossReason) -> Exit {
        let has_returned =
            |it: &Group| it.backlog.first_number().is_some_and(|first| first <= it.returned_through);
        match self.groups.get(share).is_some_and(has_returned) {
            true => Exit::PossibleLoss(reason),
            false => Exit::Loss(reason),
        }
    }

    /// Drops the oldest message of a group, or its oldest run. Returns the messages.
    pub fn drop_oldest(&mut self, share: &Arc<SubscriptionFilter>) -> Publishes {
        self.change(share, |backlog| backlog.remove_oldest(drop))
    }

    /// Replaces a run by its messages. Returns `false` if the backlog does not have the run any more.
    pub fn handle_loaded(
        &mut self,
        share: &Arc<SubscriptionFilter>,
        run: &Run,
        mut entries: Vec<GroupEntry>,
    ) -> bool {
        let is_needed =
            self.backlog(share).and_then(|it| it.run_from(run.first())).is_some_and(|it| it.is(run));
        if is_needed {
            if let Some(unsaved) = &mut self.unsaved {
                entries.iter_mut().for_each(|entry| unsaved.add(share.into(), entry));
            }
            self.change(share, |backlog| {
                backlog.retain_stubs(|it| it.is(run), |_| false);
                backlog.insert_loose(entries);
            });
        }
        is_needed
    }

    /// Notes that a group has a member.
    pub fn note_member(&mut self, share: &SubscriptionFilter) {
        self.groups.get_mut(share).into_iter().for_each(|group| group.ends_at = None);
    }

    /// Notes that a group has no member. Its backlog is lost at `ends_at`, unless an earlier call has said when.
    pub fn note_no_member(&mut self, share: &Arc<SubscriptionFilter>, ends_at: Instant, now: Instant) {
        if self.groups.get_mut(share).is_some_and(|group| *group.ends_at.get_or_insert(ends_at) <= now) {
            let [returned, lost] =
                self.change_group(&share.into(), |Group { backlog, returned_through: last, .. }| {
                    let all = [0..=*last, *last + 1..=u64::MAX].map(|places| backlog.publishes(places));
                    backlog.remove_through(u64::MAX - 1, drop);
                    all
                });
            self.blocks
                .note_exit(Exit::PossibleLoss(LossReason::NoMember), Receiver::Group(share), || returned);
            self.blocks.note_exit(Exit::Loss(LossReason::NoMember), Receiver::Group(share), || lost);
            self.note_member(share);
        }
    }

    /// Keeps a group's backlog at least until then, because this node may not know its members yet.
    pub fn await_member(&mut self, share: &SubscriptionFilter, until: Instant) {
        self.groups
            .get_mut(share)
            .into_iter()
            .for_each(|group| group.ends_at = group.ends_at.max(Some(until)));
    }

    /// Forgets the groups that have nothing here, and for which `is_in_use` returns `false`.
    pub fn forget_idle(&mut self, is_in_use: impl Fn(&SubscriptionFilter) -> bool) {
        let has_any =
            |it: &Group| !it.backlog.is_empty() || !it.lent.is_empty() || it.saved.iter().next().is_some();
        self.groups.retain(|share, it| has_any(it) || is_in_use(share));
        self.parts.retain(|_, it| has_any(it));
    }

    /// Appends the messages that another node has had in a backlog.
    pub fn adopt(&mut self, key: &BacklogKey, stored: StoredGroup) {
        let key = &match key {
            BacklogKey::Owed(_) => key.clone(),
            // They get a backlog of their own, so that the pages of each one are in order.
            BacklogKey::Records(part) => {
                BacklogKey::Records(Arc::new(Part { copy: self.last_place + 1, ..Part::clone(part) }))
            }
        };
        let mut items =
            interleave(stored.loose.into_values().map(|(_, entry)| entry), stored.runs).peekable();
        while let Some(item) = items.next() {
            match item {
                Item::Loose(entry) => _ = self.insert_at(key, GroupEntry::new(entry.message, entry.key, 0)),
                Item::Stub(first) => {
                    let mut stubs = first.with_following(&mut items);
                    stubs.iter_mut().for_each(|stub| stub.number = self.next_place(key));
                    self.change_at(key, |backlog| backlog.push_stubs(stubs));
                }
            }
        }
    }

    /// Restores a group's messages from before a restart. Call this before any message gets a place.
    pub fn restore(&mut self, key: &BacklogKey, StoredGroup { loose, runs }: StoredGroup) {
        let last = loose.keys().copied().chain(runs.iter().map(Run::last)).max();
        self.last_place = self.last_place.max(last.unwrap_or_default());
        let unsaved = self.unsaved.get_or_insert_default();
        let entries = loose.into_values().map(|(number, entry)| GroupEntry {
            on_disk: Some(Arc::new(DiskPlace(unsaved.restore(number)))),
            ..entry
        });
        let entries = entries.collect();
        self.group(key).saved = SavedRuns::of(&runs);
        self.change_at(key, |backlog| {
            runs.into_iter().for_each(|run| backlog.insert_run(run));
            backlog.insert_loose(entries);
        });
    }

    /// Removes this number from the disk with the next batch.
    pub fn discard(&mut self, number: u64) {
        drop(self.unsaved.get_or_insert_default().restore(number));
    }

    /// Notes from now on what is not on disk.
    pub fn begin_saving(&mut self) {
        self.unsaved.get_or_insert_default();
    }

    /// Notes that all messages are to be written again, also those of the copies `held` that are stored.
    pub fn begin_resend<'a>(&mut self, held: impl Iterator<Item = &'a mut SharedMessage>) {
        let (keys, unsaved) = (self.keys(), self.unsaved.get_or_insert_default());
        held.filter(|it| it.entry.on_disk.is_some())
            .for_each(|it| unsaved.add((&it.share).into(), &mut it.entry));
        for key in keys {
            let Group { backlog, lent, .. } = group_in((&mut self.groups, &mut self.parts), &key);
            backlog.loose_mut(0).chain(lent.values_mut()).for_each(|entry| unsaved.add(key.clone(), entry));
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
                + self.tracks.open_pages()
        })
    }

    /// Reports the changes since the last call.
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
            let Group { backlog, saved, .. } = group_in((&mut self.groups, &mut self.parts), &key);
            let mut changes = saved.update(backlog);
            if resends_runs {
                changes.added = saved.iter().cloned().collect();
            }
            save(BacklogChange::Runs(&key.stored(), changes));
        }
    }
}

type Groups<K> = BTreeMap<Arc<K>, Group>;

fn group_in<'a>(
    (groups, parts): (&'a mut Groups<SubscriptionFilter>, &'a mut Groups<Part>),
    key: &BacklogKey,
) -> &'a mut Group {
    match key {
        BacklogKey::Owed(share) => groups.entry(share.clone()).or_default(),
        BacklogKey::Records(part) => parts.entry(part.clone()).or_default(),
    }
}

impl Unsaved {
    /// Notes that a message is to be written, and gives it a number on disk unless it has one.
    fn add(&mut self, key: BacklogKey, entry: &mut GroupEntry) {
        let number = entry.on_disk.as_ref().and_then(|place| place.0.number()).unwrap_or_else(|| {
            self.last += 1;
            entry.on_disk = Some(Arc::new(DiskPlace(self.place_with(self.last))));
            self.last
        });
        let entry = GroupEntry::new(entry.message.clone(), entry.key, entry.place);
        self.added.insert(number, (key, entry));
    }

    /// Returns the place of a message that is written.
    fn restore(&mut self, number: u64) -> OnDisk {
        self.last = self.last.max(number);
        self.last_written = self.last;
        self.place_with(number)
    }

    fn place_with(&self, number: u64) -> OnDisk {
        let on_disk = OnDisk::default();
        on_disk.set(number, &self.unneeded);
        on_disk
    }
}
