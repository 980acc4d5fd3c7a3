//! Saves and restores the backlogs of shared subscriptions.

use std::collections::{BTreeMap, HashMap};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Instant;

use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::Message;
use rumormq_mqtt::topic::SubscriptionFilter;
use rumormq_router::GroupMemberSelector;
use rumormq_session::Session;
use rumormq_session::saved::SavedSessionState;
use rumormq_storage::backlog::MessageRun;
use rumormq_storage::store::{StateFile, StoreChanges, StoreError, StoreTable};
use rumormq_wire::origin_id_of;
use serde::{Deserialize, Serialize};

use super::BrokerStorage;
use super::entries::{decode_number_key, decode_pair_or_default, for_each_raw, write};
use crate::broker::context::BrokerContext;
use crate::cluster::Cluster;
use crate::cluster::delivery::shared::{BacklogChange, BacklogKey, NamedBacklogs, StoredGroupBacklog};
use crate::cluster::host::{GroupBacklogEntry, SharedMessage};

/// The table of messages that wait for groups: a [`SavedGroupMessage`] and its position in the backlog, by entry number. For a
/// [`NonPersistentMemberMessage`], the origin that also holds the message follows.
pub(super) const GROUP_MESSAGES_TABLE: StoreTable = StoreTable("shares");
/// The table of the paged-out parts (runs) of groups' backlogs, by the shared subscription and the position of the
/// run's first message.
pub(super) const PAGED_GROUP_MESSAGES_TABLE: StoreTable = StoreTable("shared_runs");

#[derive(Serialize, Deserialize)]
struct SavedGroupMessage {
    /// The number of the message in [`MESSAGES`](super::sessions::SESSION_MESSAGES_TABLE).
    message: u64,
    share: String,
    /// The key for the strategies that choose a member by hash.
    key: u64,
}

/// The messages of a restored session that came through shared subscriptions from other nodes.
pub(super) struct RestoredGroupMessages {
    pub client: String,
    /// The number of each message in the session, with its origin.
    pub messages: Vec<(u64, u64)>,
}

/// A group's message that was given to a member without a persistent session. It is saved as if it were still in the
/// group's backlog.
pub(super) struct NonPersistentMemberMessage {
    number: u64,
    kept: SharedMessage,
    origin: Option<u64>,
}

/// The saved [`NonPersistentMemberMessage`]s (group messages given to members) that their origins also held, as pairs of backlog position and
/// origin.
#[derive(Default)]
pub(super) struct GroupMessagesHeldByOrigins(Vec<(u64, u64)>);

/// The stored backlogs of all shared subscriptions.
#[derive(Default)]
pub(super) struct StoredGroupBacklogs(
    BTreeMap<SubscriptionFilter, StoredGroupBacklog>,
    GroupMessagesHeldByOrigins,
);

impl GroupMessagesHeldByOrigins {
    /// Returns the sorted backlog positions of the messages from `origins`, which have given them to other members.
    fn positions_from_origins(&self, origins: &[u64]) -> Vec<RangeInclusive<u64>> {
        let theirs = self.0.iter().filter(|(_, origin)| origins.contains(origin));
        let mut places: Vec<_> = theirs.map(|(place, _)| *place..=*place).collect();
        places.sort_by_key(|range| *range.start());
        places
    }
}

/// Returns the messages that a session has got through shared subscriptions since the last call, for saving.
pub(super) fn take_unsaved_group_messages(
    session: &mut Session,
    saved: &mut SavedSessionState,
    context: &BrokerContext,
) -> Vec<NonPersistentMemberMessage> {
    let Some(cluster) = context.cluster() else { return Vec::new() };
    let jobs = session.new_shared_messages(saved).filter_map(|queued| {
        let token = queued.token.as_mut()?;
        let job = token.job(|share| cluster.shared.with_backlogs(|it| it.reserve(share)));
        let (number, key) =
            (job.on_disk.number()?, GroupMemberSelector::affinity_key_of(queued.message.topic()));
        let entry = GroupBacklogEntry::new(queued.message.clone(), key, job.place);
        let kept = SharedMessage { share: token.share().clone(), entry };
        Some(NonPersistentMemberMessage { number, kept, origin: token.origin().map(origin_id_of) })
    });
    jobs.collect()
}

impl StoredGroupBacklogs {
    /// Decodes and adds an entry of [`GROUP_MESSAGES_TABLE`]. Returns `None` if it is unreadable. Otherwise returns the number of an
    /// entry to delete, if any: a duplicate, or one whose message is gone.
    pub fn add_message(
        &mut self,
        key: &[u8],
        value: &[u8],
        message: impl FnOnce(u64) -> Option<Arc<Message>>,
    ) -> Option<Option<u64>> {
        let (number, (saved, rest)): (_, (SavedGroupMessage, _)) =
            (decode_number_key(key)?, postcard::take_from_bytes(value).ok()?);
        let (place, origin): (u64, Option<u64>) =
            if rest.is_empty() { (0, None) } else { decode_pair_or_default(rest)? };
        self.1.0.extend(origin.map(|origin| (place, origin)));
        // A message is deleted from the disk before the entries that refer to it, so it may be missing.
        let Some(message) = message(saved.message) else { return Some(Some(number)) };
        let entry = GroupBacklogEntry::new(message, saved.key, if place > 0 { place } else { number });
        let group = self.0.entry(SubscriptionFilter::parse(&saved.share).ok()?).or_default();
        Some(group.loose.insert(entry.place, (number, entry)).map(|(twin, _)| twin))
    }

    /// Adds an entry of [`PAGED_GROUP_MESSAGES_TABLE`]. Returns `None` if it cannot be read.
    pub fn add_run(&mut self, key: &[u8], run: MessageRun) -> Option<()> {
        self.0.entry(postcard::from_bytes(key).ok()?).or_default().runs.push(run);
        Some(())
    }

    /// Returns the backlog positions of all messages of all groups, as sorted ranges.
    pub fn backlog_position_ranges(&self) -> Vec<RangeInclusive<u64>> {
        let of_run = |run: &MessageRun| match run.last() - run.first() < run.count() as u64 {
            true => Vec::from_iter(std::iter::once(run.first()..=run.last())),
            false => run.stubs().iter().map(|stub| stub.number..=stub.number).collect(),
        };
        let mut places: Vec<_> = self.0.values().flat_map(|group| &group.runs).flat_map(of_run).collect();
        places.extend(self.0.values().flat_map(|group| group.loose.keys()).map(|place| *place..=*place));
        places.sort_by_key(|range| *range.start());
        places.dedup_by(|next, last| {
            let follows = *next.start() <= last.end().saturating_add(1);
            *last = *last.start()..=if follows { *next.end().max(last.end()) } else { *last.end() };
            follows
        });
        places
    }

    /// Removes the jobs that these origins have given to other members.
    pub fn drop_reassigned_by_origins(&mut self, origins: &[u64]) {
        for place in self.1.positions_from_origins(origins) {
            self.0.values_mut().for_each(|group| drop(group.loose.remove(place.start())));
        }
    }

    /// Passes each group's backlog to `add`, and lets it wait for a member until down nodes are forgotten. Such a node
    /// may have members that this node does not know of.
    pub fn install(
        self,
        cluster: &Cluster,
        add: fn(&mut NamedBacklogs, &BacklogKey, StoredGroupBacklog),
        now: Instant,
    ) {
        for (share, group) in self.0 {
            let share = Arc::new(share);
            cluster.shared.with_backlogs(|waiting| {
                add(waiting, &BacklogKey::from_stored(share.clone()), group);
                waiting.keep_for_member_until(&share, now + cluster.context.silent_member_route_expiry());
            });
        }
    }
}

impl BrokerStorage {
    /// Drops the restored messages of shared subscriptions that came from `origins`. Those nodes saw this node go down,
    /// and have given the messages to other members.
    pub(crate) fn drop_restored_shares(&self, origins: &[u64]) {
        let jobs = std::mem::take(&mut *self.unsaved.restored_jobs.lock()).positions_from_origins(origins);
        self.context
            .cluster()
            .inspect(|it| it.shared.with_backlogs(|it| it.remove_position_ranges(&jobs, |_| false)));
        for RestoredGroupMessages { client, messages } in
            std::mem::take(&mut *self.unsaved.restored_shares.lock())
        {
            let Some(client) = self.sessions.find(&client) else { continue };
            let numbers =
                messages.iter().filter(|(_, origin)| origins.contains(origin)).map(|(number, _)| *number);
            let mut state = client.lock();
            // Skip a session that was used or merged since the restore: after a merge, the numbers may name other
            // messages.
            if state.record.lineage.ancestry.is_untouched_since_restore() {
                state.session.remove_queued_by_number(&numbers.collect::<Vec<_>>());
                state.note_unsaved();
            }
        }
    }

    pub(super) fn collect_group_backlog_changes(
        &self,
        cluster: &Cluster,
        with_awaited_jobs: bool,
        changes: &mut StoreChanges,
        clocks: InstantWallConverter,
    ) {
        let save = |change: BacklogChange<'_>| {
            self.unsaved.count_as_being_written(1);
            match change {
                BacklogChange::Message(number, None) => {
                    changes.remove(GROUP_MESSAGES_TABLE, &number.to_be_bytes())
                }
                BacklogChange::Message(number, Some(kept)) => {
                    self.put_group_message((number, kept, None), changes, clocks)
                }
                BacklogChange::Runs(share, runs) => {
                    self.put_paged_run_changes(changes, (PAGED_GROUP_MESSAGES_TABLE, &write(share)), runs)
                }
            }
        };
        cluster.shared.with_backlogs(|waiting| {
            waiting.add_new_jobs_to_batch(with_awaited_jobs);
            waiting.save(save);
        });
    }

    pub(super) fn put_member_messages(
        &self,
        jobs: Vec<NonPersistentMemberMessage>,
        changes: &mut StoreChanges,
        clocks: InstantWallConverter,
    ) {
        jobs.iter()
            .for_each(|job| self.put_group_message((job.number, &job.kept, job.origin), changes, clocks));
    }

    fn put_group_message(
        &self,
        (number, SharedMessage { share, entry }, origin): (u64, &SharedMessage, Option<u64>),
        changes: &mut StoreChanges,
        clocks: InstantWallConverter,
    ) {
        let message = self.unsaved.sessions.put_message(changes, &entry.message, clocks);
        let saved = (SavedGroupMessage { message, share: share.to_string(), key: entry.key }, entry.place);
        let value = if origin.is_some() { write(&(saved, origin)) } else { write(&saved) };
        changes.put(GROUP_MESSAGES_TABLE, &number.to_be_bytes(), value);
    }

    /// Restores the messages that wait for members of shared subscriptions.
    pub(super) fn restore_group_backlogs(
        &self,
        state: &StateFile,
        messages: &HashMap<u64, Arc<Message>>,
        unreadable: &mut usize,
        clocks: InstantWallConverter,
    ) -> Result<(), StoreError> {
        let Some(cluster) = self.context.cluster() else { return Ok(()) };
        let mut groups = StoredGroupBacklogs::default();
        for_each_raw(state, GROUP_MESSAGES_TABLE, unreadable, |key, value| {
            let unneeded = groups.add_message(key, value, |number| messages.get(&number).cloned())?;
            unneeded.inspect(|number| cluster.shared.with_backlogs(|it| it.discard(*number)));
            Some(())
        })?;
        for_each_raw(state, PAGED_GROUP_MESSAGES_TABLE, unreadable, |key, value| {
            groups.add_run(key, self.decode_paged_run(value)?)
        })?;
        *self.unsaved.restored_jobs.lock() = std::mem::take(&mut groups.1);
        groups.install(cluster, NamedBacklogs::restore, clocks.now);
        Ok(())
    }
}
