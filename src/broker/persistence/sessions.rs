//! Saves persistent sessions.
//!
//! Each saved session has a number, which is part of the keys of its entries: its [`SessionSnapshotHeader`], its
//! [progress](rumormq_session::image::SessionDeliveryProgress), and a reference to each of its messages. Each message itself is
//! stored once. A session is marked as changed under its client's lock. It is compared with its saved state when a
//! batch is collected. So a change that is marked late is written late, but not lost.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::{Mutex, RwLockWriteGuard};
use rumormq_custody::SessionStreamPosition;
use rumormq_gossip::IncarnationId;
use rumormq_machine::clock::InstantWallConverter;
use rumormq_mqtt::message::{DeletableMessages, Message, QueuedMessage};
use rumormq_session::image::SessionDeliveryProgress;
use rumormq_session::saved::{SavedQueueEntry, SavedSessionState, SessionDiff};
use rumormq_session::version::SessionVersion;
use rumormq_storage::store::{StoreChanges, StoreTable};
use rumormq_wire::origin_id_of;

use super::BrokerStorage;
use super::bundles::{BundledOfflineMessage, OfflineMessageBundles};
use super::entries::{decode_pair_or_default, write};
use super::full_sync::ReplicaFullSync;
use super::saved_message::SavedMessage;
use super::shares::{NonPersistentMemberMessage, take_unsaved_group_messages};
use super::wills::{SavedWill, put_will};
use crate::broker::client::{
    Client, ClientState, PackedOfflineSessions, SessionSaveState, StoredSessionParts, UnsavedDeliveryBurst,
    UnsavedOfflineMessages,
};
use crate::broker::context::BrokerContext;
use crate::broker::record::{SessionMergeLog, SessionSnapshotHeader};

/// The table of sessions without their messages: a [`SessionSnapshotHeader`] and its [`SessionMergeLog`] by session number.
pub(super) const SESSION_HEADERS_TABLE: StoreTable = StoreTable("sessions");
/// The progress of sessions with their messages, by number: a [`SessionDeliveryProgress`], the [`SessionVersion`], and whether the
/// next packet identifiers are [reserved](rumormq_custody::id_reserve).
pub(super) const SESSION_DELIVERY_PROGRESS_TABLE: StoreTable = StoreTable("progress");
/// The table that says which session has which message queued. The key is the session's number and the message's number
/// in the session. The value is the number of the message in [`SESSION_MESSAGES_TABLE`] and a [`SavedQueueEntry`]. For a message of a
/// shared subscription, the origin that also holds the message follows.
pub(super) const SESSION_QUEUE_ENTRIES_TABLE: StoreTable = StoreTable("queued");
/// The table of sessions' paged-out messages: a [run](rumormq_storage::backlog::MessageRun) by the session's number and the number of
/// the run's first message.
pub(super) const PAGED_SESSION_MESSAGES_TABLE: StoreTable = StoreTable("runs");
/// The messages of sessions: a [`SavedMessage`] by number.
pub(super) const SESSION_MESSAGES_TABLE: StoreTable = StoreTable("messages");

/// The sessions that have changed since they were last saved, and the bookkeeping for saving them.
#[derive(Default)]
pub(in crate::broker) struct UnsavedSessions {
    pub(super) changed: Arc<Mutex<Vec<Arc<Client>>>>,
    /// Messages on disk that no session has any more.
    unneeded: DeletableMessages,
    /// Wills on disk that are published or no longer needed.
    obsolete_wills: Mutex<Vec<u64>>,
    /// The last numbers that were assigned to a session and to a message as their store keys.
    sessions: AtomicU64,
    messages: AtomicU64,
    /// The number of this node's current replica. It grows whenever a full sync to a keeper begins.
    series: AtomicU64,
    /// The positions in other nodes' streams as of the last batch that included the sessions' new messages.
    positions: Mutex<PositionsByOrigin>,
    pub(super) bundles: Mutex<OfflineMessageBundles>,
}

/// For each origin, how far its stream of forwarded messages has been applied to this node's sessions.
type PositionsByOrigin = BTreeMap<IncarnationId, SessionStreamPosition>;

/// The parameters of the batch for which the changes of sessions are being collected.
#[derive(Clone, Copy)]
struct SaveBatchParameters {
    batch: u64,
    /// The number of this node's current replica. A session last sent to another replica is written in full.
    series: u64,
    /// Whether the batch includes the sessions' new messages.
    has_messages: bool,
    clocks: InstantWallConverter,
}

impl UnsavedSessions {
    /// Creates the tracker of a session's saved state. `known` has the number and the messages of a session that is
    /// already on disk; other sessions get a new number.
    pub(super) fn tie(
        &self,
        client: &Arc<Client>,
        sleepers: &Arc<PackedOfflineSessions>,
        known: Option<(u64, SavedSessionState)>,
    ) -> Box<SessionSaveState> {
        let (number, messages) = match known {
            Some(known) => known,
            None => (self.sessions.fetch_add(1, Ordering::Relaxed) + 1, SavedSessionState::default()),
        };
        Box::new(sleepers.tie(Arc::downgrade(client), number, messages, self.replica_generation()))
    }

    /// Notes that a new keeper has none of the sessions and messages.
    pub(super) fn begin_sync(&self) {
        self.series.fetch_add(1, Ordering::Relaxed);
    }

    /// Returns the number of this node's current replica, which grows whenever a full sync to a keeper begins.
    pub(super) fn replica_generation(&self) -> u64 {
        self.series.load(Ordering::Relaxed)
    }

    /// Notes that a will that was found on disk is no longer needed.
    pub(super) fn note_will_obsolete(&self, number: u64) {
        self.obsolete_wills.lock().push(number);
    }

    /// Returns how many sessions have changed.
    pub(super) fn len(&self) -> usize {
        self.changed.lock().len()
    }

    /// Makes newly assigned session and message numbers start above these, which are in use on the disk.
    pub(super) fn skip_to(&self, session: u64, message: u64) {
        self.sessions.fetch_max(session, Ordering::Relaxed);
        self.messages.fetch_max(message, Ordering::Relaxed);
    }

    pub(super) fn deletable_messages(&self) -> &DeletableMessages {
        &self.unneeded
    }

    /// Encodes a session's reference to a queued message, as a value in [`SESSION_QUEUE_ENTRIES_TABLE`]. Adds the message itself to
    /// `changes` if it is not saved yet.
    fn encode_queue_entry(
        &self,
        changes: &mut StoreChanges,
        queued: &QueuedMessage,
        clocks: InstantWallConverter,
    ) -> Vec<u8> {
        let how = (self.put_message(changes, &queued.message, clocks), SavedQueueEntry::of(queued));
        match queued.token.as_ref().and_then(|token| token.origin()) {
            None => write(&how),
            Some(origin) => write(&(how, Some(origin_id_of(origin)))),
        }
    }

    pub(super) fn add_to_bundle(
        &self,
        changes: &mut StoreChanges,
        session: u64,
        new: UnsavedOfflineMessages,
        clocks: InstantWallConverter,
    ) {
        let mut progress = new.progress.map(|progress| write(&progress));
        for message in &new.messages {
            let (queued, progress) = (&self.encode_queue_entry(changes, message, clocks), progress.take());
            self.bundles.lock().add(BundledOfflineMessage {
                session,
                number: message.saved,
                queued,
                progress: progress.as_deref(),
            });
        }
    }

    /// Writes a message if the disk or the keeper does not have it yet. Returns its number there.
    pub(super) fn put_message(
        &self,
        changes: &mut StoreChanges,
        message: &Message,
        clocks: InstantWallConverter,
    ) -> u64 {
        let known = message.on_disk.number();
        let number = known.unwrap_or_else(|| {
            let number = self.messages.fetch_add(1, Ordering::Relaxed) + 1;
            message.on_disk.set(number, &self.unneeded);
            number
        });
        if !message.on_disk.note_replicated(self.replica_generation()) || known.is_none() {
            changes.put(SESSION_MESSAGES_TABLE, &number.to_be_bytes(), SavedMessage::write(message, clocks));
        }
        number
    }
}

impl BrokerStorage {
    /// Marks the session of `client` to be saved, if it is persistent. `state` is the client's locked state.
    pub(in crate::broker) fn mark_session_for_saving(&self, client: &Arc<Client>, state: &mut ClientState) {
        self.track_for_saving(client, state);
        state.note_record_unsaved();
    }

    /// Connects a restored session to its entries on disk, whose keys have `number`, so that later changes update them.
    pub(in crate::broker) fn track_restored(
        &self,
        client: &Arc<Client>,
        state: &mut ClientState,
        number: u64,
        saved: SavedSessionState,
    ) {
        state.save_state = Some(self.unsaved.sessions.tie(client, &self.sleepers, Some((number, saved))));
    }

    /// Starts to track a session for saving: all of a persistent session, otherwise only its will. Unlike
    /// [`BrokerStorage::mark_session_for_saving`], does not mark it as changed.
    pub(in crate::broker) fn track_for_saving(&self, client: &Arc<Client>, state: &mut ClientState) {
        let is_will_only = state.record.expiry.is_zero() || !self.unsaved.is_tracking_enabled();
        // Switch from saving parts of the session to saving all of it. It may have become persistent, or have got a
        // group's message while it was still moving here.
        if let Some(former) =
            state.save_state.take_if(|saving| !is_will_only && saving.parts != StoredSessionParts::All)
        {
            self.unsaved.sessions.note_will_obsolete(former.number);
        }
        if self.unsaved.tracks_wills()
            && state.save_state.is_none()
            && (!is_will_only || state.record.will.is_some())
        {
            let saving = self.unsaved.sessions.tie(client, &self.sleepers, None);
            let parts = if is_will_only { StoredSessionParts::Will } else { StoredSessionParts::All };
            state.save_state = Some(Box::new(SessionSaveState { parts, ..*saving }));
        }
    }

    /// Starts to save the messages that a client gets through shared subscriptions, even if its session is not
    /// persistent.
    #[inline]
    pub(in crate::broker) fn track_group_member(&self, client: &Arc<Client>, state: &mut ClientState) {
        if self.unsaved.is_tracking_enabled() && state.save_state_for(true).is_none() {
            let tie = || self.unsaved.sessions.tie(client, &self.sleepers, None);
            state.save_state.get_or_insert_with(tie).parts = StoredSessionParts::Jobs;
        }
    }

    /// Collects the changes of sessions. Returns the sessions' positions in other nodes' streams, and the publishers'
    /// turns (bursts of deliveries) that the batch saves. `atomic` is released when both are known. Unchanged offline
    /// sessions that only a new keeper lacks go into `for_keeper`.
    pub(super) fn take_unsaved_sessions(
        &self,
        batch: u64,
        full_sync: &mut ReplicaFullSync,
        (changes, for_keeper): (&mut StoreChanges, &mut StoreChanges),
        clocks: InstantWallConverter,
        atomic: RwLockWriteGuard<'_, ()>,
    ) -> (PositionsByOrigin, Vec<Arc<UnsavedDeliveryBurst>>) {
        let unsaved = &self.unsaved.sessions;
        // Unneeded messages are removed first. The sessions that had them have been noted as changed since, or will be.
        // Until then, an entry in [`SESSION_QUEUE_ENTRIES_TABLE`] without its message is ignored.
        let unneeded = std::mem::take(&mut *unsaved.unneeded.lock());
        for message in unneeded {
            changes.remove(SESSION_MESSAGES_TABLE, &message.to_be_bytes());
        }
        for will in std::mem::take(&mut *unsaved.obsolete_wills.lock()) {
            put_will(will, None, changes);
        }
        let cluster = self.context.cluster();
        let mut settled =
            cluster.map(|cluster| cluster.streams.acked_or_stored_positions()).unwrap_or_default();
        let mut collect = || {
            let has_messages = self.gate.take_message_save_request();
            let turns = has_messages.then(|| self.gate.take_turns().collect::<Vec<_>>());
            let changed = {
                let mut changed = unsaved.changed.lock();
                self.unsaved.count_as_being_written(changed.len());
                std::mem::take(&mut *changed)
            };
            let how =
                SaveBatchParameters { batch, series: unsaved.replica_generation(), has_messages, clocks };
            let all = changed.into_iter().chain(full_sync.take_next());
            let compared = all.filter_map(|client| Some((compare(&client, how, &self.context)?, client)));
            (turns, compared.collect::<Vec<_>>())
        };
        let (positions, (turns, changed)) = match cluster {
            // Pause the incoming streams, so that the batch has a forwarded message both in its sessions and in the
            // stream's position, or in neither.
            Some(cluster) => cluster.streams.with_deliveries_paused(collect),
            None => (BTreeMap::new(), collect()),
        };
        drop(atomic);
        for ((session, change), client) in changed {
            if !matches!(change, SessionChange::Asleep(_)) {
                unsaved.bundles.lock().take_out(session, changes);
            }
            let is_on_disk =
                matches!(change, SessionChange::Changed { is_on_disk: true, .. }) && !full_sync.rewrites();
            self.write_session(
                &client,
                session,
                change,
                if is_on_disk { for_keeper } else { changes },
                clocks,
            );
        }
        unsaved.bundles.lock().finish_batch(changes);
        let mut with_messages = unsaved.positions.lock();
        if let Some(turns) = turns {
            with_messages.clone_from(&positions);
            return (positions, turns);
        }
        // An earlier batch may have saved messages that are not confirmed yet. Never move a position back behind that
        // batch.
        for (origin, position) in &mut settled {
            *position =
                *with_messages.get(origin).filter(|it| it.sequence > position.sequence).unwrap_or(position);
        }
        (settled, Vec::new())
    }

    fn write_session(
        &self,
        client: &Arc<Client>,
        session: u64,
        change: SessionChange,
        changes: &mut StoreChanges,
        clocks: InstantWallConverter,
    ) {
        let (SessionDiff { progress, added, removed, runs }, record, version, reserves_ids) = match change {
            SessionChange::Asleep(new) => {
                return self.unsaved.sessions.add_to_bundle(changes, session, new, clocks);
            }
            SessionChange::Unstored { will, jobs } => {
                will.into_iter().for_each(|will| put_will(session, will, changes));
                return self.put_member_messages(jobs, changes, clocks);
            }
            SessionChange::Ended(messages, jobs) => {
                self.put_member_messages(jobs, changes, clocks);
                changes.remove(SESSION_HEADERS_TABLE, &session.to_be_bytes());
                changes.remove(SESSION_DELIVERY_PROGRESS_TABLE, &session.to_be_bytes());
                messages.numbers().for_each(|number| {
                    changes.remove(SESSION_QUEUE_ENTRIES_TABLE, &session_queue_entry_key(session, number))
                });
                messages.runs().for_each(|run| {
                    changes
                        .remove(PAGED_SESSION_MESSAGES_TABLE, &session_queue_entry_key(session, run.first()))
                });
                return;
            }
            SessionChange::Changed { difference, record, version, reserves_ids, .. } => {
                (difference, record, version, reserves_ids)
            }
        };
        if let Some(mut record) = record {
            let claim = self.context.cluster().map(|cluster| {
                cluster.sets.sessions_discarded_below(client.id(), || {
                    client.lock().record.protected_user(client.id())
                })
            });
            record.0.discard_below = claim.unwrap_or_default().0;
            record.0.exclusive = self.routing.exclusive_of(client);
            changes.put(SESSION_HEADERS_TABLE, &session.to_be_bytes(), write(&record));
        }
        for number in removed {
            changes.remove(SESSION_QUEUE_ENTRIES_TABLE, &session_queue_entry_key(session, number));
        }
        for (number, queued) in added {
            let value = self.unsaved.sessions.encode_queue_entry(changes, &queued, clocks);
            changes.put(SESSION_QUEUE_ENTRIES_TABLE, &session_queue_entry_key(session, number), value);
        }
        self.put_paged_run_changes(changes, (PAGED_SESSION_MESSAGES_TABLE, &session.to_be_bytes()), runs);
        if let Some(progress) = progress {
            changes.put(
                SESSION_DELIVERY_PROGRESS_TABLE,
                &session.to_be_bytes(),
                write(&(progress, version, reserves_ids)),
            );
        }
    }
}

/// The change of a session since it was last written.
enum SessionChange {
    /// The session is offline and packed, and has only got new messages.
    Asleep(UnsavedOfflineMessages),
    /// The session is not persistent. Only its will, if changed, and its new messages of shared subscriptions are
    /// saved.
    Unstored { will: Option<Option<SavedWill>>, jobs: Vec<NonPersistentMemberMessage> },
    /// The session has ended, or ends with its present connection.
    Ended(SavedSessionState, Vec<NonPersistentMemberMessage>),
    Changed {
        difference: SessionDiff,
        record: Option<Box<(SessionSnapshotHeader, SessionMergeLog)>>,
        /// The session's version for merges. It is set only if the delivery progress is written, too.
        version: SessionVersion,
        /// Whether the session has to skip the next packet identifiers if it is restored.
        reserves_ids: bool,
        /// Whether the session is offline and the disk has it as it is, so that only a new keeper needs it.
        is_on_disk: bool,
    },
}

/// Compares a session with its saved state, and returns the session's number and the change. Returns `None` if the
/// session is not saved, or has to wait for the next batch. If the current replica lacks the session, the change
/// contains the whole session.
fn compare(
    client: &Arc<Client>,
    how: SaveBatchParameters,
    context: &BrokerContext,
) -> Option<(u64, SessionChange)> {
    let SaveBatchParameters { batch, series, has_messages, clocks } = how;
    let mut state = match client.lock_without_unpacking() {
        Ok(state) => state,
        Err(mut guard) => match has_messages.then(|| guard.sleeper().save_new(series)).flatten() {
            Some((session, new)) => return Some((session, SessionChange::Asleep(new))),
            None => guard.wake(),
        },
    };
    let has_burst = has_messages && state.session.has_burst_to_store_as_block(&context.blocks);
    if has_burst || has_messages && state.is_awaited() && state.session.has_run_to_seal(&context.blocks) {
        // This batch saves the new messages anyway. Set the flag first, so that paging them out does not request
        // another such batch.
        state.save_state.as_mut()?.needs_messages = true;
        state.note_unsaved_internal_change();
        if has_burst {
            context.seal(0, &mut state);
        }
        context.page_backlog(client, &mut state);
    }
    let mut saving = state.save_state.take()?;
    saving.is_noted = false;
    let session = saving.number;
    if saving.parts != StoredSessionParts::All {
        return Some((session, diff_non_persistent_session(client, (&mut state, saving), how, context)));
    }
    let needs_messages = std::mem::take(&mut saving.needs_messages);
    if !has_messages
        && (needs_messages || saving.replicated != series || !state.session.may_save_without_new())
    {
        saving.note_change_and_save_messages();
        state.save_state = Some(saving);
        return None;
    }
    if state.record.ended || state.record.expiry.is_zero() {
        let messages = std::mem::take(&mut saving.messages);
        let mut jobs = Vec::new();
        if !state.record.ended {
            jobs = take_unsaved_group_messages(&mut state.session, &mut saving.messages, context);
            (saving.parts, saving.is_record_changed) = (StoredSessionParts::Jobs, true);
            saving.note();
            state.save_state = Some(saving);
        }
        return Some((session, SessionChange::Ended(messages, jobs)));
    }
    let is_complete = std::mem::replace(&mut saving.replicated, series) != series;
    if !has_messages && state.session.has_unnumbered() {
        saving.note();
    }
    let sends_unsaved = state.attachment.is_some() && !saving.gate.waits_for_disk();
    let reserves_ids = sends_unsaved || state.session.has_packet_id_skip_pending();
    let ClientState { session: messages, record, .. } = &mut *state;
    let begins_series = has_messages && record.lineage.advance(messages);
    let mut difference = match has_messages {
        true => messages.save(&mut saving.messages),
        false => messages.save_numbered(&mut saving.messages),
    };
    match saving.messages.progress().filter(|_| sends_unsaved).map(SessionDeliveryProgress::next_id) {
        Some(next) => saving.ahead.get_or_insert_default().ids.handle_save_started(
            batch,
            next,
            saving.gate.last_durable_batch(),
        ),
        None => saving.ahead = None,
    }
    let ancestry = record.lineage.ancestry.allocate();
    ancestry.version.rank.changes +=
        u64::from(ancestry.is_served && (saving.is_record_changed || difference.progress.is_some()));
    let is_on_disk =
        client.is_packed_offline() && !needs_messages && !begins_series && difference.progress.is_none();
    if is_complete {
        let whole = messages.saved(&saving.messages);
        (difference.progress, difference.added, difference.runs.added) =
            (whole.progress, whole.added, whole.runs.added);
    }
    let is_record_changed = std::mem::take(&mut saving.is_record_changed) || is_complete;
    if difference.progress.is_none() && (begins_series || is_record_changed) {
        difference.progress = saving.messages.progress().cloned();
    }
    let version = if difference.progress.is_some() { ancestry.version.clone() } else { SessionVersion::NONE };
    let record = is_record_changed.then(|| {
        let head = SessionSnapshotHeader {
            ends_ms: state.record.timers.expiry.map(|timer| clocks.to_future_wall_ms(timer.at())),
            will_due_ms: state.will_due().map(|due| clocks.to_future_wall_ms(due)),
            ..state.head(client, clocks.now)
        };
        Box::new((head, state.record.lineage.ancestry.notes.clone()))
    });
    state.save_state = Some(saving);
    Some((session, SessionChange::Changed { difference, record, version, reserves_ids, is_on_disk }))
}

/// Like [`compare`], for a session of which only the will and the messages of shared subscriptions are saved.
fn diff_non_persistent_session(
    client: &Arc<Client>,
    (state, mut saving): (&mut ClientState, Box<SessionSaveState>),
    SaveBatchParameters { series, has_messages, clocks, .. }: SaveBatchParameters,
    context: &BrokerContext,
) -> SessionChange {
    let mut jobs = Vec::new();
    if state.record.ended {
        return SessionChange::Unstored { will: Some(None), jobs };
    }
    let is_complete = std::mem::replace(&mut saving.replicated, series) != series;
    let is_changed = std::mem::take(&mut saving.is_record_changed) || is_complete;
    if is_complete {
        saving.messages.begin_anew();
    }
    if saving.parts == StoredSessionParts::Jobs {
        if std::mem::take(&mut saving.needs_messages) || has_messages || is_complete {
            jobs = take_unsaved_group_messages(&mut state.session, &mut saving.messages, context);
        } else if state.session.has_unnumbered() {
            saving.note();
        }
    }
    let will = (is_changed || saving.parts == StoredSessionParts::Will)
        .then(|| SavedWill::of(client, state, clocks.now));
    saving.needs_messages = false;
    state.save_state = Some(saving);
    SessionChange::Unstored { will, jobs }
}

/// Returns the three parts of a value in [`SESSION_DELIVERY_PROGRESS_TABLE`]. Earlier releases have written only the first one or two.
pub(super) fn read_progress(value: &[u8]) -> Option<(SessionDeliveryProgress, SessionVersion, bool)> {
    let (progress, rest) = postcard::take_from_bytes(value).ok()?;
    let (version, reserves_ids) =
        if rest.is_empty() { Default::default() } else { decode_pair_or_default(rest)? };
    Some((progress, version, reserves_ids))
}

pub(super) fn session_queue_entry_key(session: u64, number: u64) -> [u8; 16] {
    let mut key = [0; 16];
    key[..8].copy_from_slice(&session.to_be_bytes());
    key[8..].copy_from_slice(&number.to_be_bytes());
    key
}

/// Returns the session's number and the message's number in it.
pub(super) fn decode_session_queue_entry_key(key: &[u8]) -> Option<(u64, u64)> {
    let (session, number) = key.split_first_chunk()?;
    Some((u64::from_be_bytes(*session), u64::from_be_bytes(number.try_into().ok()?)))
}
