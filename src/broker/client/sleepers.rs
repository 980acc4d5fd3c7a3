//! Totals and lists of the sleepers (packed offline sessions), so that periodic work need not visit each of them.

use std::collections::VecDeque;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU64, AtomicUsize};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Instant;

use parking_lot::Mutex;
use rumormq_machine::{clock, event};
use rumormq_mqtt::message::QueuedMessage;
use rumormq_session::saved::SavedSessionState;
use rumormq_storage::backlog::{BlockStore, PackedBacklog};

use super::Client;
use super::gated_output::DurabilityGate;
use super::registry::ClientRegistry;
use super::save_state::{SessionSaveState, StoredSessionParts};
use crate::cluster::Cluster;

/// The shared bookkeeping of a node's packed offline sessions, and the context for unpacking them. Its locks are taken
/// under a client's lock.
pub struct PackedOfflineSessions {
    cluster: OnceLock<Weak<Cluster>>,
    registry: Weak<ClientRegistry>,
    /// The broker's list of changed sessions, which the next batch saves.
    changed: Weak<Mutex<Vec<Arc<Client>>>>,
    gate: Arc<DurabilityGate>,
    blocks: Arc<BlockStore>,
    /// The reference instant: packed sessions store their times as offsets from it.
    zero: Instant,
    sums: [AtomicUsize; 3],
    /// The packed offline sessions with messages that are not paged out yet, each listed once, the earliest first.
    unsealed: Mutex<VecDeque<Weak<Client>>>,
    /// No message of a packed offline session expires before this time, in milliseconds since 1970.
    expires_ms: AtomicU64,
}

/// The counts of one packed offline session, or their totals over all such sessions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct PackedSessionCounts {
    /// The number of subscriptions.
    pub subscriptions: usize,
    /// The number of queued messages.
    pub queued: usize,
    /// The bytes of the messages that are in memory.
    pub loose_bytes: usize,
}

impl PackedOfflineSessions {
    pub(in crate::broker) fn new(
        blocks: Arc<BlockStore>,
        registry: &Arc<ClientRegistry>,
        changed: &Arc<Mutex<Vec<Arc<Client>>>>,
        gate: Arc<DurabilityGate>,
    ) -> PackedOfflineSessions {
        PackedOfflineSessions {
            cluster: OnceLock::new(),
            registry: Arc::downgrade(registry),
            changed: Arc::downgrade(changed),
            gate,
            blocks,
            zero: clock::now(),
            sums: Default::default(),
            unsealed: Mutex::default(),
            expires_ms: AtomicU64::new(u64::MAX),
        }
    }

    /// Creates the tracker of a session's saved state, with no unsaved changes.
    pub fn tie(
        self: &Arc<Self>,
        client: Weak<Client>,
        number: u64,
        messages: SavedSessionState,
        replicated: u64,
    ) -> SessionSaveState {
        SessionSaveState {
            number,
            client,
            changed: self.changed.clone(),
            gate: self.gate.clone(),
            sleepers: self.clone(),
            is_noted: false,
            needs_messages: false,
            is_record_changed: false,
            messages,
            replicated,
            parts: StoredSessionParts::All,
            ahead: None,
        }
    }

    /// Returns the totals over all packed offline sessions.
    pub fn counts(&self) -> PackedSessionCounts {
        let [subscriptions, queued, loose_bytes] = self.sums.each_ref().map(|sum| sum.load(Relaxed));
        PackedSessionCounts { subscriptions, queued, loose_bytes }
    }

    /// Takes the offline session that has waited longest for its messages to be paged out. It may have been unpacked
    /// since.
    pub fn pop_next_to_page_out(&self) -> Option<Arc<Client>> {
        let client = std::iter::from_fn(|| self.unsealed.lock().pop_front()).find_map(|it| it.upgrade())?;
        client.is_listed.store(false, Relaxed);
        Some(client)
    }

    /// Returns whether a message of a packed offline session may have expired. If so, the deadline is reset: call
    /// [`PackedOfflineSessions::note_expiry`] for each such session.
    pub fn take_expired(&self, wall_ms: u64) -> bool {
        self.expires_ms.try_update(Relaxed, Relaxed, |at| (at <= wall_ms).then_some(u64::MAX)).is_ok()
    }

    /// Brings the next expiry check forward to when the first message in this offline session's backlog expires.
    pub fn note_expiry(&self, backlog: &PackedBacklog<QueuedMessage>) {
        self.expires_ms.fetch_min(backlog.expires_ms(), Relaxed);
    }

    pub(super) fn note_packed(&self, client: &Weak<Client>, backlog: Option<&PackedBacklog<QueuedMessage>>) {
        let Some(sleeper) = client.upgrade() else { return };
        self.set_packed(&sleeper, true);
        backlog.inspect(|backlog| self.note_expiry(backlog));
        if backlog.is_some_and(|backlog| backlog.loose_bytes() > 0) && !sleeper.is_listed.swap(true, Relaxed)
        {
            let mut unsealed = self.unsealed.lock();
            // Drop ended sessions before the list grows. If nothing is ever paged out, nothing else removes them.
            if unsealed.len() == unsealed.capacity() {
                unsealed.retain(|client| client.strong_count() > 0);
                let left = unsealed.len();
                unsealed.reserve(left);
            }
            unsealed.push_back(client.clone());
        }
    }

    pub(super) fn note_unpacked(&self, client: &Weak<Client>, counts: PackedSessionCounts) {
        self.recount(counts, PackedSessionCounts::default());
        client.upgrade().inspect(|client| self.set_packed(client, false));
    }

    fn set_packed(&self, client: &Arc<Client>, is_asleep: bool) {
        if client.is_asleep.swap(is_asleep, Relaxed) != is_asleep {
            let state = if is_asleep { "asleep" } else { "woken" };
            event::reached("session", state);
            self.registry.upgrade().inspect(|registry| registry.update_unpacked_index(client));
        }
    }

    pub(super) fn recount(&self, before: PackedSessionCounts, after: PackedSessionCounts) {
        let [before, after] = [before, after].map(|it| [it.subscriptions, it.queued, it.loose_bytes]);
        for ((sum, before), after) in self.sums.iter().zip(before).zip(after) {
            // A decrease works too, because both the difference and the addition wrap around.
            sum.fetch_add(after.wrapping_sub(before), Relaxed);
        }
    }

    /// Marks a packed offline session to be saved with its new messages, like [`SessionSaveState::note_change_and_save_messages`].
    pub(super) fn note_unsaved(&self, client: &Arc<Client>) {
        self.changed.upgrade().inspect(|changed| changed.lock().push(client.clone()));
        self.gate.activity.note();
        self.gate.request_message_save();
    }

    /// Returns whether all sessions have to record changes for a merge, because an older instance of any of them may
    /// turn up.
    pub(super) fn all_expect_merge(&self) -> bool {
        self.cluster_satisfies(|cluster| cluster.handovers.expects_stale_for_all_clients())
    }

    pub(super) fn expects_stale_session(&self, client: &Weak<Client>) -> bool {
        client.upgrade().is_some_and(|it| {
            self.cluster_satisfies(|cluster| cluster.handovers.expects_stale_session(it.id()))
        })
    }

    fn cluster_satisfies(&self, question: impl FnOnce(&Arc<Cluster>) -> bool) -> bool {
        self.cluster.get().and_then(Weak::upgrade).is_some_and(|cluster| question(&cluster))
    }

    pub(super) fn gate(&self) -> &Arc<DurabilityGate> {
        &self.gate
    }

    pub(super) fn blocks(&self) -> &Arc<BlockStore> {
        &self.blocks
    }

    pub(super) fn base_instant(&self) -> Instant {
        self.zero
    }

    /// Sets the cluster. A session that is unpacked asks it whether an older instance may still have to be merged.
    pub(in crate::broker) fn join(&self, cluster: &Arc<Cluster>) {
        self.cluster.get_or_init(|| Arc::downgrade(cluster));
    }
}
