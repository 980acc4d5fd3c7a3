//! Restores the state that an earlier incarnation of the node has left on disk.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Instant;

use rumormq_gossip::Stamp;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{Message, QueuedMessage};
use rumormq_storage::backlog::MessageRun;
use rumormq_storage::store::{PackedMap, StateFile, StoreError, StoreTable};

use super::entries::{decode_number_key, for_each_decoded_entry, for_each_raw};
use super::saved_message::{SavedDelayedMessage, SavedMessage};
use super::sessions::{
    PAGED_SESSION_MESSAGES_TABLE, SESSION_DELIVERY_PROGRESS_TABLE, SESSION_HEADERS_TABLE,
    SESSION_MESSAGES_TABLE, SESSION_QUEUE_ENTRIES_TABLE, decode_session_queue_entry_key,
};
use super::shares::RestoredGroupMessages;
use super::stored_session::{StoredSession, StoredSessionQueueEntry};
use super::{ACCESS_ENTRIES_TABLE, BrokerStorage, DELAYED_MESSAGES_TABLE};
use crate::broker::record::SessionSnapshot;
use crate::cluster::host::MalformedSession;

/// A session from the disk.
pub struct RestoredSession {
    /// The number that identifies the session in the keys of its store entries.
    pub number: u64,
    /// The session's state and messages.
    pub image: SessionSnapshot,
    /// Whether the session may have sent messages with packet identifiers that were not saved, and so has to skip some.
    pub reserves_ids: bool,
    /// Whether any part of the disk's state is damaged.
    pub is_damaged: bool,
    /// The time at which the node began to read its state.
    pub now: Instant,
}

/// A callback that adds a session read from the disk to the node's live sessions.
type Install<'a> = &'a dyn Fn(RestoredSession) -> Result<(), MalformedSession>;

/// The number of restored entries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RestoredEntryCounts {
    /// The number of restored sessions.
    pub sessions: usize,
    /// The number of restored retained messages.
    pub retained: usize,
    /// The number of restored delayed messages.
    pub delayed: usize,
    /// Entries that cannot be decoded. They are left out.
    pub unreadable: usize,
}

/// The key, value and stamp of an entry in a replicated set.
type SavedEntry = (Vec<u8>, Vec<u8>, Stamp);

/// The messages of a session, by their numbers in it.
type MessagesByNumber = BTreeMap<u64, QueuedMessage>;

impl BrokerStorage {
    /// Restores the state that an earlier incarnation has saved, and tracks changes from then on. Call this after
    /// `Broker::join` and before the node communicates with others. `configure` is called as soon as the cluster's
    /// configuration is restored, because its rules and limits decide how much of the remaining state is kept.
    ///
    /// # Errors
    /// The file cannot be read.
    pub(crate) fn restore(
        &self,
        state: &Arc<StateFile>,
        configure: impl FnOnce(),
        install: Install<'_>,
    ) -> Result<RestoredEntryCounts, StoreError> {
        self.context.blocks.restore(state);
        let (clocks, mut restored) = (InstantWallConverter::read(), RestoredEntryCounts::default());
        self.restore_clock_steps(state, &mut restored.unreadable)?;
        self.restore_access_entries(state, &mut restored, clocks)?;
        configure();
        self.restore_retained(state, &mut restored, clocks.now)?;
        for_each_decoded_entry(
            state,
            DELAYED_MESSAGES_TABLE,
            &mut restored.unreadable,
            |number, saved: SavedDelayedMessage| {
                let due = clocks.to_future_instant(clocks.wall_ms.saturating_add(saved.left_ms(clocks)));
                self.delayed.restore(decode_number_key(number)?, due, saved.message.into_message(clocks)?);
                restored.delayed += 1;
                Some(())
            },
        )?;
        self.context.cluster().inspect(|it| self.delayed.seed_message_numbers(it.context.me().incarnation.0));
        self.unsaved.has_disk.store(true, Ordering::Relaxed);
        self.note_unsaved();
        self.restore_stream_positions(state, &mut restored.unreadable)?;
        self.restore_groups(state, &mut restored.unreadable)?;
        self.restore_stream_pins(state, &mut restored.unreadable)?;
        self.restore_sessions(install, state, &mut restored, clocks)?;
        self.replicas.restore(state, &mut restored.unreadable)?;
        self.context.blocks.clock.set_baseline(clocks);
        self.restore_losses(state, &mut restored.unreadable)?;
        self.context.blocks.finish_restore();
        Ok(restored)
    }

    fn restore_access_entries(
        &self,
        state: &StateFile,
        restored: &mut RestoredEntryCounts,
        clocks: InstantWallConverter,
    ) -> Result<(), StoreError> {
        let access = entries(state, ACCESS_ENTRIES_TABLE, &mut restored.unreadable)?;
        if let Some(cluster) = self.context.cluster() {
            cluster.sets.restore_access(access.iter().map(borrow), clocks.now);
        }
        Ok(())
    }

    fn restore_sessions(
        &self,
        install: Install<'_>,
        state: &StateFile,
        restored: &mut RestoredEntryCounts,
        clocks: InstantWallConverter,
    ) -> Result<(), StoreError> {
        let unsaved = &self.unsaved.sessions;
        let unreadable = &mut restored.unreadable;
        let mut messages: HashMap<u64, Arc<Message>> = HashMap::new();
        let mut last = 0;
        for_each_decoded_entry(state, SESSION_MESSAGES_TABLE, unreadable, |number, saved: SavedMessage| {
            last = decode_number_key(number)?;
            let message = saved.into_message(clocks)?;
            // A message that no session has is removed from the disk when it is dropped here.
            message.on_disk.set(last, unsaved.deletable_messages());
            messages.insert(last, Arc::new(message));
            Some(())
        })?;
        let mut queued: HashMap<u64, MessagesByNumber> = HashMap::new();
        let mut shares: HashMap<u64, Vec<(u64, u64)>> = HashMap::new();
        let mut add = |(session, number), value: &[u8]| {
            let stored = StoredSessionQueueEntry::decode(value)?;
            stored.origin.inspect(|origin| shares.entry(session).or_default().push((number, *origin)));
            if let Some(message) = messages.get(&stored.message) {
                let message = stored.into_queued(number, message.clone())?;
                queued.entry(session).or_default().insert(number, message);
            }
            Some(())
        };
        for_each_raw(state, SESSION_QUEUE_ENTRIES_TABLE, unreadable, |key, value| {
            add(decode_session_queue_entry_key(key)?, value)
        })?;
        let (mut bundles, mut progress) =
            (unsaved.bundles.lock(), packed(state, SESSION_DELIVERY_PROGRESS_TABLE)?);
        bundles.restore(state, unreadable)?;
        for it in bundles.additions() {
            *unreadable += usize::from(add((it.session, it.number), it.queued).is_none());
            it.progress.inspect(|value| progress.insert(&it.session.to_be_bytes(), value, |_| 0));
        }
        drop(bundles);

        let last_start = self.unsaved.batches.restore(
            state,
            self.context.cluster().map(|it| it.context.name_of_node()),
            unreadable,
        )?;
        self.restore_forwards(state, last_start.as_ref(), &messages, unreadable)?;
        self.restore_group_backlogs(state, &messages, unreadable, clocks)?;
        drop(messages);
        // To save memory, sessions stay encoded here and are decoded one at a time. Most are packed again once
        // installed.
        let (heads, runs) =
            (packed(state, SESSION_HEADERS_TABLE)?, packed(state, PAGED_SESSION_MESSAGES_TABLE)?);
        let sessions: Vec<u64> = heads.from(&[]).filter_map(|head| decode_number_key(head.key)).collect();
        *unreadable += heads.len() - sessions.len();
        *unreadable += runs.from(&[]).filter(|run| decode_session_queue_entry_key(run.key).is_none()).count();
        let last_will = self.restore_wills(state, unreadable)?;
        unsaved.skip_to(sessions.last().copied().unwrap_or(0).max(last_will), last);
        let is_damaged = !state.damage().is_empty();
        // The newest session comes first. If two sessions belong to one client, the older one was about to end.
        for number in sessions.into_iter().rev() {
            let key = number.to_be_bytes();
            let own = runs.from(&key).take_while(|run| run.key.starts_with(&key));
            let runs: Vec<Option<MessageRun>> = own.map(|run| self.decode_paged_run(run.value)).collect();
            restored.unreadable += runs.iter().filter(|run| run.is_none()).count();
            let (messages, runs) =
                (queued.remove(&number).unwrap_or_default(), runs.into_iter().flatten().collect());
            let decoded = heads
                .get(&key)
                .zip(progress.get(&key))
                .and_then(|(head, progress)| StoredSession { head, progress, messages, runs }.decode());
            let Some((mut image, reserves_ids)) = decoded else {
                restored.unreadable += 1;
                continue;
            };
            let client = &image.head.client;
            let shares = shares
                .remove(&number)
                .map(|messages| RestoredGroupMessages { client: client.clone(), messages });
            self.unsaved.restored_shares.lock().extend(shares);
            let is_newest = !self.sessions.registry().contains(client);
            if is_damaged {
                image.ancestry.version = image.ancestry.version.damaged();
            }
            let session = RestoredSession { number, image, reserves_ids, is_damaged, now: clocks.now };
            match is_newest.then(|| install(session)) {
                Some(Ok(())) => restored.sessions += 1,
                _ => restored.unreadable += 1,
            }
        }
        Ok(())
    }
}

fn packed(state: &StateFile, table: StoreTable) -> Result<PackedMap, StoreError> {
    let mut entries = PackedMap::default();
    state.for_each(table, |key, value| entries.insert(key, value, |_| 0))?;
    Ok(entries)
}

fn borrow((key, value, stamp): &SavedEntry) -> (&[u8], &[u8], Stamp) {
    (key, value, *stamp)
}

/// Returns the entries of a replicated set from a table.
pub(super) fn entries(
    state: &StateFile,
    table: StoreTable,
    unreadable: &mut usize,
) -> Result<Vec<SavedEntry>, StoreError> {
    let mut entries = Vec::new();
    state.for_each(table, |key, bytes| match bytes.split_first_chunk() {
        Some((stamp, value)) => {
            entries.push((key.to_vec(), value.to_vec(), Stamp(u64::from_le_bytes(*stamp))));
        }
        None => *unreadable += 1,
    })?;
    Ok(entries)
}
