//! A *sleeper*: an offline session that is packed to save memory. A session sleeps once it is fully saved and has no
//! pending work.
//!
//! Its state stays encoded in memory, so waking (unpacking) it reads no disk and cannot fail. The bodies of its
//! messages are paged out into blocks.

use std::sync::{Arc, Weak};

use rumormq_access::Identity;
use rumormq_mqtt::message::QueuedMessage;
use rumormq_session::frames::PublishFrames;
use rumormq_session::image::SessionDeliveryProgress;
use rumormq_session::version::SessionVersion;
use rumormq_session::{DeliveryOptions, PackedSessionProgress, PackedSessionQueue, Session};
use rumormq_storage::backlog::PackedBacklog;
use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use super::gated_output::DurabilityGate;
use super::save_state::{SessionSaveState, StoredSessionParts};
use super::sleepers::{PackedOfflineSessions, PackedSessionCounts};
use super::{Client, ClientState};
use crate::broker::record::PackedSessionRecord;

/// The persistent session of an offline client, packed to save memory.
pub struct PackedOfflineSession {
    sleepers: Arc<PackedOfflineSessions>,
    client: Weak<Client>,
    identity: Identity,
    /// The session without its messages: a [`PackedSessionHead`] and a [`PackedSessionRecord`], encoded.
    head: Box<[u8]>,
    queue: PackedSessionQueue,
}

/// The messages that were queued for a packed offline session since it was last saved.
pub struct UnsavedOfflineMessages {
    /// The messages, each with its number.
    pub messages: SmallVec<QueuedMessage, 1>,
    /// The session's delivery progress, its version, and whether packet identifiers are reserved. Set only if the
    /// messages begin a new branch of the version, which has to be saved.
    pub progress: Option<Box<(SessionDeliveryProgress, SessionVersion, bool)>>,
}

/// The fields of a packed offline session that have to be decoded to save a new message.
#[derive(Serialize, Deserialize)]
struct PackedSessionHead {
    version: SessionVersion,
    progress: PackedSessionProgress,
    epoch: u64,
    number: u64,
    replicated: u64,
    /// Whether all sessions were recording changes for a possible merge when this one was packed. Packed sessions are
    /// not updated when that period ends.
    all_expect_merge: bool,
}

/// Marks an offline session that the current holder of its lock has unpacked. The totals of [`PackedOfflineSessions`] still include
/// it.
pub(super) struct UnpackedSessionMarker {
    sleepers: Arc<PackedOfflineSessions>,
    client: Weak<Client>,
    counts: PackedSessionCounts,
}

impl PackedOfflineSession {
    /// Returns the messages, if there are any.
    pub fn backlog(&self) -> Option<&PackedBacklog<QueuedMessage>> {
        self.queue.backlog()
    }

    /// Queues a message without unpacking the session, and marks the session for saving. Returns the gate at which the
    /// publisher waits for that save, or `None` if the session has to be unpacked first. See [`PackedSessionQueue::push`].
    pub fn push(
        &mut self,
        client: &Arc<Client>,
        frames: &mut PublishFrames<'_>,
        delivery: DeliveryOptions<'_>,
    ) -> Option<&Arc<DurabilityGate>> {
        let (before, is_noted) = (self.counts(0), self.has_unsaved_messages());
        if !self.queue.push(frames, delivery, self.sleepers.blocks()) {
            return None;
        }
        self.sleepers.recount(before, self.counts(0));
        if !is_noted {
            self.sleepers.note_unsaved(client);
        }
        Some(self.sleepers.gate())
    }

    /// Returns the session's number in the store and its unsaved messages, and treats these as saved. `series` is the
    /// number of this node's current replica. Returns `None` if the session has to be unpacked to be saved.
    pub fn save_new(&mut self, series: u64) -> Option<(u64, UnsavedOfflineMessages)> {
        if !self.has_unsaved_messages() {
            return None;
        }
        let (mut head, record): (PackedSessionHead, _) =
            postcard::take_from_bytes(&self.head).expect("a packed head can be decoded");
        // A session that records its publishes for a merge drops duplicates, and has to be unpacked to do so.
        let has_notes = || {
            self.sleepers.all_expect_merge()
                || head.progress.has_notes
                    && (!head.all_expect_merge || self.sleepers.expects_stale_session(&self.client))
        };
        if head.replicated != series
            || has_notes() && self.backlog().is_some_and(PackedBacklog::repeats_a_publish)
        {
            return None;
        }
        let messages: SmallVec<QueuedMessage, 1> = self.queue.save_new(&mut head.progress)?.into();
        let last = messages.last().expect("there is a new message").saved;
        let begins_series = head.version.advance(last, || getrandom::u64().unwrap_or_default());
        let progress = head.progress.stored().filter(|_| begins_series);
        let progress = progress
            .map(|(progress, reserves_ids)| Box::new((progress.clone(), head.version.clone(), reserves_ids)));
        match encode(&head) {
            bytes if bytes.len() + record.len() == self.head.len() => {
                self.head[..bytes.len()].copy_from_slice(&bytes)
            }
            bytes => self.head = [&bytes, record].concat().into(),
        }
        self.sleepers.note_packed(&self.client, self.backlog());
        Some((head.number, UnsavedOfflineMessages { messages, progress }))
    }

    /// Returns the identity, and the encoded [`PackedSessionRecord`].
    pub(super) fn record(&self) -> (&Identity, &[u8]) {
        (
            &self.identity,
            postcard::take_from_bytes::<PackedSessionHead>(&self.head)
                .expect("a packed head can be decoded")
                .1,
        )
    }

    pub(super) fn wake(self) -> Box<ClientState> {
        let (has_new, counts) = (self.has_unsaved_messages(), self.counts(0));
        let PackedOfflineSession { sleepers, client, identity, head, queue } = self;
        let (
            PackedSessionHead { version, mut progress, epoch, number, replicated, all_expect_merge },
            record,
        ): (_, PackedSessionRecord) = postcard::from_bytes(&head).expect("a packed head can be decoded");
        let (mut record, begins_notes) =
            (record.unpack(identity, sleepers.base_instant()), sleepers.all_expect_merge());
        record.lineage.ancestry.allocate().version = version;
        progress.has_notes |= begins_notes;
        let (mut session, messages) = Session::unpack(progress, queue);
        if begins_notes {
            record.lineage.start_merge_log(&mut session);
        } else if all_expect_merge && !sleepers.expects_stale_session(&client) {
            record.lineage.stop_merge_log(&mut session, &record.subscriptions);
        }
        let saving = sleepers.tie(client.clone(), number, messages, replicated);
        let counts = PackedSessionCounts { subscriptions: record.subscriptions.len(), ..counts };
        Box::new(ClientState {
            epoch,
            save_state: Some(Box::new(SessionSaveState {
                is_noted: has_new,
                needs_messages: has_new,
                ..saving
            })),
            woken: Some(Box::new(UnpackedSessionMarker { sleepers, client, counts })),
            ..ClientState::new(session, record)
        })
    }

    /// Returns whether the packed session has messages that are not saved yet.
    fn has_unsaved_messages(&self) -> bool {
        self.backlog().and_then(|backlog| backlog.loose().last()).is_some_and(|newest| newest.saved == 0)
    }

    fn counts(&self, subscriptions: usize) -> PackedSessionCounts {
        let (queued, loose_bytes) = self.backlog().map_or((0, 0), |it| (it.count(), it.loose_bytes()));
        PackedSessionCounts { subscriptions, queued, loose_bytes }
    }
}

impl TryFrom<Box<ClientState>> for PackedOfflineSession {
    /// The unchanged state of a session that cannot be packed.
    type Error = Box<ClientState>;

    fn try_from(mut state: Box<ClientState>) -> Result<PackedOfflineSession, Box<ClientState>> {
        let woken = state.woken.take();
        if !state.may_session_sleep() {
            woken.inspect(|woken| woken.sleepers.note_unpacked(&woken.client, woken.counts));
            return Err(state);
        }
        let ClientState { session, mut record, epoch, save_state, .. } = *state;
        let SessionSaveState { number, client, sleepers, messages, replicated, .. } =
            *save_state.expect("it is stored");
        let subscriptions = record.subscriptions.len();
        let version = std::mem::take(&mut record.lineage.ancestry.allocate().version);
        let (record, identity) = record.pack(sleepers.base_instant());
        let (progress, queue) = session.pack(messages, sleepers.blocks());
        let head = PackedSessionHead {
            version,
            progress,
            epoch,
            number,
            replicated,
            all_expect_merge: sleepers.all_expect_merge(),
        };
        let head = encode(&(head, record));
        let sleeper =
            PackedOfflineSession { sleepers, client, identity, head: head.as_slice().into(), queue };
        sleeper
            .sleepers
            .recount(woken.map(|it| it.counts).unwrap_or_default(), sleeper.counts(subscriptions));
        sleeper.sleepers.note_packed(&sleeper.client, sleeper.backlog());
        Ok(sleeper)
    }
}

impl ClientState {
    fn may_session_sleep(&self) -> bool {
        let ClientState {
            session,
            record,
            save_state: Some(saving),
            attachment: None,
            former: None,
            tap: None,
            gated: None,
            flushing: false,
            touched: false,
            postponed: false,
            pending_subscribes: 0,
            confirmation_watcher: None,
            written: 0,
            epoch: 1..,
            woken: _,
            // The remaining fields matter only during a connection, so packing may drop them.
            is_awaited_by_queue: _,
            owes_retained: _,
            wakes_readers: _,
            blocked: _,
            within_frame: _,
            last_source: _,
            throttled: _,
            read_at: _,
        } = self
        else {
            return false;
        };
        let is_saved = !(saving.is_noted || saving.needs_messages || saving.is_record_changed);
        // Packing would reset the log throttle, and each message dropped from a full queue would be logged.
        let is_losing = record.loss_log.is_some() && session.has_queue_limit();
        is_saved
            && saving.parts == StoredSessionParts::All
            && saving.ahead.is_none()
            && !is_losing
            && record.may_pack()
            && session.may_pack(&saving.messages)
    }
}

fn encode(value: &impl Serialize) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(256);
    postcard::to_extend(value, &mut bytes).expect("a head can be encoded");
    bytes
}
