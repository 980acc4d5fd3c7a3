//! Exports and imports backups of sessions and retained messages. For example, node A exports the session of the client
//! `pump` with its waiting publishes to `farm/pump`. Node B of another cluster imports it, and `pump` resumes there.
//!
//! Sessions are encoded as on the disk, but without their wills, which an import would publish. A message that several
//! sessions have is written once for each [`SessionsBackup`]. A long backlog continues in further such chunks, as
//! entries without a client identifier. The backlogs of shared subscriptions follow the last session, also as such
//! entries.

mod foreign;
mod groups;

use std::collections::{BTreeSet, HashMap};
use std::sync::Arc;

use parking_lot::Mutex;
use rumormq_gossip::{Entry, Stamp};
use rumormq_machine::clock::{self, InstantWallConverter};
use rumormq_mqtt::message::{Message, QueuedMessage};
use rumormq_mqtt::topic::discouraged_character;
use rumormq_session::image::{SessionDeliveryProgress, SessionProtocolSnapshot};
use rumormq_session::saved::SavedQueueEntry;
use rumormq_storage::backlog::{BlockStore, MessageRun};

use crate::broker::client::Client;
use crate::broker::context::{BrokerContext, FlushAndMetricsBatch};
use crate::broker::delivery::Deliverer;
use crate::broker::handover::{SessionInstaller, SessionSnapshotSource};
use crate::broker::persistence::{SavedMessage, decode_pair_or_default, write};
use crate::broker::record::{SessionRecordSnapshot, SessionSnapshot, SessionSnapshotHeader};
use crate::broker::retained::{RetainedFull, RetainedMessages, WhenRetainedFull, value};
use crate::broker::sessions::Sessions;
use crate::broker::settings::is_too_large_for_links;
use crate::broker::shared::ShareGroups;
use crate::cluster::RetainedWriteOrder;
use crate::cluster::host::MalformedSession;
pub use foreign::{OtherBrokerSession, retained_backup};
use groups::ImportedGroups;

/// A session in a backup: its encoded record, its delivery progress, and its messages. If the backlog continues in
/// another chunk, the number of the next message is encoded after this tuple.
type SavedSession = (Vec<u8>, SessionDeliveryProgress, BackupMessages);
/// A further chunk of a backlog in a backup: the client, the first message's number, the messages, and the number at
/// which the next chunk begins.
pub(super) type SavedPart = (String, u64, BackupMessages, Option<u64>);
/// A session's messages in a backup: each one's number in the session, its body's index, and its delivery options.
pub(super) type BackupMessages = Vec<(u64, usize, SavedQueueEntry)>;

/// The bytes of stored messages after which a backlog continues in the next chunk of the backup.
pub(super) const BACKUP_CHUNK_BYTES: usize = 4 << 20;

/// One chunk of a backup: some encoded sessions, and their messages.
#[derive(Default)]
pub struct SessionsBackup {
    /// The sessions by client identifier.
    pub sessions: Vec<(String, Vec<u8>)>,
    /// The encoded messages, which the sessions refer to by index.
    pub messages: Vec<Vec<u8>>,
    /// The index of each message in `messages`. The references keep the addresses from being used again.
    places: HashMap<*const Message, (usize, Arc<Message>)>,
    bytes: usize,
}

/// The error for a session whose messages are still on their way from another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IncompleteBacklog;

impl SessionsBackup {
    /// Adds a client's session, unless it ends with its connection, or belongs to a part of the node such as a bridge.
    /// With `from`, it adds only the part of its backlog that begins there. Returns where the next part begins.
    pub fn add(
        &mut self,
        client: &Client,
        from: Option<u64>,
        blocks: &BlockStore,
    ) -> Result<Option<u64>, IncompleteBacklog> {
        let clocks = InstantWallConverter::read();
        let (record, mut image) = {
            let state = client.lock();
            let record = &state.record;
            if !record.is_here() || record.expiry.is_zero() || record.identity.is_internal_client() {
                return Ok(None);
            }
            (SessionRecordSnapshot::of(record).write(), state.session.image())
        };
        let (first, mut bytes) = (from.unwrap_or(0), 0);
        image.runs.retain(|run| run.last() >= first);
        let has_room = |run: &&MessageRun| {
            bytes += run.bytes();
            bytes - run.bytes() < BACKUP_CHUNK_BYTES
        };
        let count = image.runs.iter().take_while(has_room).count();
        let next = image.runs.drain(count..).next().map(|run| run.first());
        let SessionProtocolSnapshot { progress, messages, .. } =
            image.with_runs_inlined(blocks, clocks).ok_or(IncompleteBacklog)?;
        let part =
            messages.into_iter().filter(|(number, _)| (first..next.unwrap_or(u64::MAX)).contains(number));
        let queued = part.map(|(number, queued)| {
            let how = SavedQueueEntry::of(&queued);
            (number, self.place(queued.message, clocks), how)
        });
        let (id, queued): (_, BackupMessages) = (client.id().to_owned(), queued.collect());
        let entry = match (from, next) {
            (None, None) => (id, write(&(record, progress, queued))),
            (None, next) => (id, write(&((record, progress, queued), next))),
            (Some(from), next) => (String::new(), write(&(id, from, queued, next))),
        };
        self.bytes += entry.0.len() + entry.1.len();
        self.sessions.push(entry);
        Ok(next)
    }

    /// Returns the size of the backup so far.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    pub(super) fn place(&mut self, message: Arc<Message>, clocks: InstantWallConverter) -> usize {
        let (messages, bytes) = (&mut self.messages, &mut self.bytes);
        let (place, _) = self.places.entry(Arc::as_ptr(&message)).or_insert_with(|| {
            let saved = write(&SavedMessage::of(&message, clocks));
            *bytes += saved.len();
            messages.push(saved);
            (messages.len() - 1, message)
        });
        *place
    }
}

/// The messages of a [`SessionsBackup`].
#[derive(Default)]
pub struct RestoredMessages {
    /// `None` stands for a message that has expired or is too large.
    messages: Vec<Option<Arc<Message>>>,
    /// The topics of the messages that are too large.
    pub too_large: Vec<String>,
}

impl RestoredMessages {
    /// Returns those of a session's messages that have not expired, with their numbers in the backup.
    pub(super) fn queued(&self, saved: BackupMessages) -> impl Iterator<Item = (u64, QueuedMessage)> {
        saved.into_iter().filter_map(|(number, place, how)| {
            Some((number, how.into_queued(0, self.messages.get(place)?.clone()?)?))
        })
    }

    /// Reads the messages.
    ///
    /// # Errors
    /// A message cannot be read.
    pub fn read<'a>(messages: impl Iterator<Item = &'a [u8]>) -> Result<RestoredMessages, MalformedSession> {
        let (clocks, mut restored) = (InstantWallConverter::read(), RestoredMessages::default());
        for bytes in messages {
            let saved: SavedMessage = postcard::from_bytes(bytes).map_err(|_| MalformedSession)?;
            let mut message = saved.into_message(clocks);
            let too_large = message.take_if(|it| is_too_large_for_links(it.size()));
            restored.too_large.extend(too_large.map(|it| it.topic().to_owned()));
            restored.messages.push(message.map(Arc::new));
        }
        Ok(restored)
    }
}

/// The reason why a session or a retained message is not taken from a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RestoreSkipReason {
    /// A node of the cluster already has a session of the client. That session stays.
    #[error("the client has a session already")]
    Exists,
    /// The session cannot be read.
    #[error("a session in the backup cannot be read: the backup is damaged, or from a newer version")]
    Malformed,
    /// The session has moved or ended before all of its backlog was back.
    #[error(
        "a client has moved to another node before all its messages were imported: kick it, and import the backup again while it is offline"
    )]
    Gone,
    /// The node has as many sessions as the limit allows.
    #[error("the node has as many sessions as max_sessions allows: raise it, and import the backup again")]
    Full,
    /// There is no room for another retained message.
    #[error(
        "there is no room for more retained messages: raise max_retained_messages and max_retained_bytes, and import the backup again"
    )]
    RetainedFull,
    /// The retained message is larger than any packet.
    #[error("a message is larger than 15 MiB")]
    TooLarge,
}

impl From<MalformedSession> for RestoreSkipReason {
    fn from(_: MalformedSession) -> Self {
        RestoreSkipReason::Malformed
    }
}

/// Takes sessions, backlogs and retained messages from a backup.
pub struct BackupImporter {
    context: Arc<BrokerContext>,
    sessions: Arc<Sessions>,
    retained: Arc<RetainedMessages>,
    delivery: Arc<Deliverer>,
    shares: Arc<ShareGroups>,
    installer: Arc<SessionInstaller>,
    /// For each client whose backlog is only partly imported from the backup, the first number of the next part.
    next_parts: Mutex<HashMap<String, u64>>,
    groups: Mutex<ImportedGroups>,
    /// The topics whose current retained message differs from the backup's. Imported sessions have missed those
    /// changes.
    changed_topics: Mutex<BTreeSet<String>>,
}

impl BackupImporter {
    pub(super) fn new(
        context: Arc<BrokerContext>,
        sessions: Arc<Sessions>,
        retained: Arc<RetainedMessages>,
        delivery: Arc<Deliverer>,
        shares: Arc<ShareGroups>,
        installer: Arc<SessionInstaller>,
    ) -> BackupImporter {
        BackupImporter {
            context,
            sessions,
            retained,
            delivery,
            shares,
            installer,
            next_parts: Mutex::default(),
            groups: Mutex::default(),
            changed_topics: Mutex::default(),
        }
    }

    /// Creates a client's session from a backup. The session expires after its whole expiry interval, unless the client
    /// connects.
    ///
    /// # Errors
    /// The session is not created.
    pub fn import_session(
        &self,
        id: &str,
        session: &[u8],
        messages: &RestoredMessages,
    ) -> Result<(), RestoreSkipReason> {
        let ((record, mut progress, queued), next): (SavedSession, Option<u64>) =
            decode_pair_or_default(session).ok_or(RestoreSkipReason::Malformed)?;
        if id.is_empty() || id.len() > usize::from(u16::MAX) || discouraged_character(id).is_some() {
            return Err(RestoreSkipReason::Malformed);
        }
        let limits = self.context.limits();
        if self.sessions.registry().len() >= limits.max_sessions {
            return Err(RestoreSkipReason::Full);
        }
        progress.positions = None; // The origins of the earlier cluster owe this session nothing any more.
        let body = SessionProtocolSnapshot::new(progress, messages.queued(queued).collect());
        let cluster = self.context.cluster().ok_or(RestoreSkipReason::Malformed)?;
        // The record is checked before the claim, because other nodes learn of the claim.
        let filters = SessionRecordSnapshot::read(&record)?.into_record()?.subscriptions.into_keys();
        let claim = cluster.sets.claim_if_unowned(id, clock::now()).ok_or(RestoreSkipReason::Exists)?;
        let head =
            SessionSnapshotHeader { client: id.to_owned(), record, ..SessionSnapshotHeader::default() };
        let image = SessionSnapshot { head, body, ancestry: Default::default() };
        self.installer.create_from_snapshot(image, claim, SessionSnapshotSource::Backup)?;
        if let Some(client) = self.sessions.find(id) {
            self.delivery.send_missed_retained(&client, &self.changed_topics.lock());
        }
        self.groups.lock().groups.extend(filters.filter(|it| it.share.is_some()));
        self.next_parts.lock().extend(next.map(|next| (id.to_owned(), next)));
        Ok(())
    }

    /// Appends a further chunk of a backlog from a backup, if its session was imported and expects this chunk next.
    ///
    /// # Errors
    /// The part cannot be read, or its session has moved or ended.
    pub fn import_session_part(
        &self,
        part: &[u8],
        messages: &RestoredMessages,
    ) -> Result<(), RestoreSkipReason> {
        let (id, from, queued, next): SavedPart =
            postcard::from_bytes(part).map_err(|_| RestoreSkipReason::Malformed)?;
        if id.starts_with('\0') {
            self.restore_group_part((id, from), messages.queued(queued));
            return Ok(());
        }
        let mut imports = self.next_parts.lock();
        if imports.get(&id) != Some(&from) {
            return Ok(());
        }
        imports.remove(&id);
        let client = self.sessions.find(&id).ok_or(RestoreSkipReason::Gone)?;
        let (mut batch, mut state) = (FlushAndMetricsBatch::new(clock::now()), client.lock());
        if !state.record.is_here() {
            return Err(RestoreSkipReason::Gone);
        }
        state.session.append_imported(messages.queued(queued).map(|(_, queued)| queued), batch.now);
        state.note_unsaved_internal_change();
        self.context.page_backlog(&client, &mut state);
        batch.mark_for_flush_locked(&client, &mut state);
        drop(state);
        batch.finish(&self.context.metrics);
        imports.extend(next.map(|next| (id, next)));
        Ok(())
    }

    /// Retains a message from a backup, unless the topic has a retained message or this one has expired. Returns
    /// whether it is retained now. Subscribers are not told.
    ///
    /// # Errors
    /// The message cannot be read, is too large, or there is no room for it.
    pub fn restore_retained_backup(&self, topic: &str, saved: &[u8]) -> Result<bool, RestoreSkipReason> {
        let (stamp, bytes) = saved.split_first_chunk().ok_or(RestoreSkipReason::Malformed)?;
        let entry = Entry::new(topic.as_bytes(), Some(bytes), Stamp(u64::from_le_bytes(*stamp)));
        let summary = value::summary(&entry).ok_or(RestoreSkipReason::Malformed)?;
        if is_too_large_for_links(topic.len() + bytes.len()) {
            return Err(RestoreSkipReason::TooLarge);
        }
        let clocks = InstantWallConverter::read();
        let ends_ms = summary.lifetime.map(|lifetime| summary.published_ms + lifetime.as_millis() as u64);
        let present = self.retained.find(summary.topic, clocks.now);
        if present.is_some_and(|it| value::payload(Some(&it.entry)) != value::payload(Some(&entry))) {
            self.changed_topics.lock().insert(topic.to_owned());
        } else {
            self.changed_topics.lock().remove(topic);
        }
        if self.retained.contains(summary.topic) || ends_ms.is_some_and(|ends_ms| ends_ms <= clocks.wall_ms) {
            return Ok(false);
        }
        let expires_at = ends_ms.map(|ends_ms| clocks.to_future_instant(ends_ms));
        let retained = value::with_decoded_retained(&entry, expires_at, |message| {
            self.retained.retain(message, None, RetainedWriteOrder::Now, WhenRetainedFull::Refuse, clocks.now)
        });
        match retained {
            None => Err(RestoreSkipReason::Malformed),
            Some(Err(RetainedFull)) => Err(RestoreSkipReason::RetainedFull),
            Some(Ok(_)) => Ok(true),
        }
    }
}

/// Returns the moment at which a session in a backup began, if that is known. A session keeps it through moves and
/// imports.
pub fn backup_session_start_time(session: &[u8]) -> Option<Option<u64>> {
    let (record, _): (&[u8], _) = postcard::take_from_bytes(session).ok()?;
    Some(SessionRecordSnapshot::read(record).ok()?.lineage.0)
}
