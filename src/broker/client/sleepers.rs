//! The sums and lists by which periodic work passes over the sleeping sessions.

use std::collections::VecDeque;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicU64, AtomicUsize};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Instant;

use parking_lot::Mutex;

use super::Client;
use super::gated_output::DurabilityGate;
use super::registry::Registry;
use super::stored_copy::{StoredCopy, StoredParts};
use crate::backlog::{Blocks, PackedBacklog};
use crate::cluster::Cluster;
use crate::machine::clock;
use crate::message::QueuedMessage;
use crate::session::saved::SavedMessages;

/// The sleeping sessions of a node, and all that they need to wake. Its locks are taken under a client's.
pub struct Sleepers {
    cluster: OnceLock<Weak<Cluster>>,
    registry: Weak<Registry>,
    /// The sessions for the next batch.
    changed: Weak<Mutex<Vec<Arc<Client>>>>,
    gate: Arc<DurabilityGate>,
    blocks: Arc<Blocks>,
    /// The instant from which packed times count.
    zero: Instant,
    sums: [AtomicUsize; 3],
    /// The sessions that have fallen asleep with loose messages, each once, the earliest first.
    unsealed: Mutex<VecDeque<Weak<Client>>>,
    /// No message of a sleeper expires before this time, in milliseconds since 1970.
    expires_ms: AtomicU64,
}

/// The numbers of one sleeper, or of all.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct SleeperCounts {
    /// Subscriptions.
    pub subscriptions: usize,
    /// Messages that wait.
    pub queued: usize,
    /// The bytes of the messages that are in memory.
    pub loose_bytes: usize,
}

impl Sleepers {
    pub(in crate::broker) fn new(
        blocks: Arc<Blocks>,
        registry: &Arc<Registry>,
        changed: &Arc<Mutex<Vec<Arc<Client>>>>,
        gate: Arc<DurabilityGate>,
    ) -> Sleepers {
        Sleepers {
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

    /// Returns the link between a session and its stored copy, which is up to date.
    pub fn tie(
        self: &Arc<Self>,
        client: Weak<Client>,
        number: u64,
        messages: SavedMessages,
        copied: u64,
    ) -> StoredCopy {
        StoredCopy {
            number,
            client,
            changed: self.changed.clone(),
            gate: self.gate.clone(),
            sleepers: self.clone(),
            is_noted: false,
            needs_messages: false,
            is_record_changed: false,
            messages,
            copied,
            parts: StoredParts::All,
            ahead: None,
        }
    }

    /// Returns the sums over all sleepers.
    pub fn counts(&self) -> SleeperCounts {
        let [subscriptions, queued, loose_bytes] = self.sums.each_ref().map(|sum| sum.load(Relaxed));
        SleeperCounts { subscriptions, queued, loose_bytes }
    }

    /// Takes the session that has had loose messages in its sleep for longest. It may have woken since.
    pub fn pop_unsealed(&self) -> Option<Arc<Client>> {
        let client = std::iter::from_fn(|| self.unsealed.lock().pop_front()).find_map(|it| it.upgrade())?;
        client.is_listed.store(false, Relaxed);
        Some(client)
    }

    /// Returns whether a message of a sleeper may have expired. If so, call [`Sleepers::note_expiry`] for each sleeper.
    pub fn take_expired(&self, wall_ms: u64) -> bool {
        self.expires_ms.fetch_update(Relaxed, Relaxed, |at| (at <= wall_ms).then_some(u64::MAX)).is_ok()
    }

    /// Notes when the first message of a sleeper expires.
    pub fn note_expiry(&self, backlog: &PackedBacklog<QueuedMessage>) {
        self.expires_ms.fetch_min(backlog.expires_ms(), Relaxed);
    }

    pub(super) fn note_asleep(&self, client: &Weak<Client>, backlog: Option<&PackedBacklog<QueuedMessage>>) {
        let Some(sleeper) = client.upgrade() else { return };
        self.set_asleep(&sleeper, true);
        backlog.inspect(|backlog| self.note_expiry(backlog));
        if backlog.is_some_and(|backlog| backlog.loose_bytes() > 0) && !sleeper.is_listed.swap(true, Relaxed)
        {
            let mut unsealed = self.unsealed.lock();
            // Sessions may come and end for ever without any being sealed.
            if unsealed.len() == unsealed.capacity() {
                unsealed.retain(|client| client.strong_count() > 0);
                let left = unsealed.len();
                unsealed.reserve(left);
            }
            unsealed.push_back(client.clone());
        }
    }

    pub(super) fn note_awake(&self, client: &Weak<Client>, counts: SleeperCounts) {
        self.recount(counts, SleeperCounts::default());
        client.upgrade().inspect(|client| self.set_asleep(client, false));
    }

    fn set_asleep(&self, client: &Arc<Client>, is_asleep: bool) {
        if client.is_asleep.swap(is_asleep, Relaxed) != is_asleep {
            let state = if is_asleep { "asleep" } else { "woken" };
            tracing::trace!(target: "rumormq::custody", machine = "session", state);
            self.registry.upgrade().inspect(|registry| registry.note_sleep(client));
        }
    }

    pub(super) fn recount(&self, before: SleeperCounts, after: SleeperCounts) {
        let [before, after] = [before, after].map(|it| [it.subscriptions, it.queued, it.loose_bytes]);
        for ((sum, before), after) in self.sums.iter().zip(before).zip(after) {
            // A decrease wraps around.
            sum.fetch_add(after.wrapping_sub(before), Relaxed);
        }
    }

    /// Like [`StoredCopy::note_with_messages`], for a sleeper.
    pub(super) fn note_unsaved(&self, client: &Arc<Client>) {
        self.changed.upgrade().inspect(|changed| changed.lock().push(client.clone()));
        self.gate.activity.note();
        self.gate.want_messages();
    }

    /// Returns whether a stale session may turn up for any client.
    pub(super) fn have_all_notes(&self) -> bool {
        self.asks(|cluster| cluster.handovers.expects_any_stale_session())
    }

    pub(super) fn expects_stale_session(&self, client: &Weak<Client>) -> bool {
        client
            .upgrade()
            .is_some_and(|it| self.asks(|cluster| cluster.handovers.expects_stale_session(it.id())))
    }

    fn asks(&self, question: impl FnOnce(&Arc<Cluster>) -> bool) -> bool {
        self.cluster.get().and_then(Weak::upgrade).is_some_and(|cluster| question(&cluster))
    }

    pub(super) fn gate(&self) -> &Arc<DurabilityGate> {
        &self.gate
    }

    pub(super) fn blocks(&self) -> &Arc<Blocks> {
        &self.blocks
    }

    pub(super) fn zero(&self) -> Instant {
        self.zero
    }

    /// Notes the cluster, which knows whether a session that wakes expects a stale one.
    pub(in crate::broker) fn join(&self, cluster: &Arc<Cluster>) {
        self.cluster.get_or_init(|| Arc::downgrade(cluster));
    }
}
