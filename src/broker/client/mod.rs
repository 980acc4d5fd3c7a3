//! A client: its session behind a lock that is held briefly, and the handle to its connection.
//!
//! For example, a publish on `cmd/7` matches the client `pump-7` on node A. The publisher's task locks that `Client`,
//! appends the PUBLISH to its outbox, and writes the outbox to the socket with the lock released. While `pump-7` is
//! offline, its session *sleeps*: it is packed to save memory.

mod attachment;
pub(super) mod delivery_time;
mod gated_output;
mod guard;
mod holding;
mod registry;
mod save_state;
mod sleeper;
mod sleepers;
mod subscriber;
mod summary;
mod tap;
mod unsaved_turn;
mod writing;

use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};

use parking_lot::{Mutex, MutexGuard};
use rumormq_access::client_id::own_id;
use rumormq_gossip::Stamp;
use rumormq_mqtt::topic::TopicFilter;
use rumormq_router::observation::trace::OutgoingPacketTraceTap;
use rumormq_session::Session;

use crate::broker::record::SessionRecord;
pub use attachment::{AttachedConnection, BrokerCloseReason, ConnectionSignal, DirectSocketWrite, Handled};
use delivery_time::DeliveryLatencyStart;
pub use gated_output::DurabilityGate;
use gated_output::OutputAwaitingSave;
pub use guard::{ClientGuard, PackedSessionGuard};
pub(crate) use holding::with_session_here;
pub use registry::ClientRegistry;
pub use save_state::{SessionSaveState, StoredSessionParts};
pub use sleeper::UnsavedOfflineMessages;
pub use sleepers::PackedOfflineSessions;
pub use subscriber::Subscriber;
pub use summary::{ClientBacklogLag, ClientSummary};
pub use unsaved_turn::{OpenDeliveryBurst, SenderAwaitingAck, UnsavedDeliveryBurst, WaitingSenderKind};
use writing::ReplacedConnection;
pub use writing::{OutputSourceConnection, WriteStats, write_out};

/// A client with a session. It exists as long as the session, with or without a connection.
pub struct Client {
    id: Box<str>,
    /// The timestamp of the claim by which this node owns the session. It is outside `state`, because some readers
    /// cannot take that lock.
    claim: AtomicU64,
    /// Number of connections that have opened and have no claim yet.
    claiming: AtomicU32,
    /// Whether an operator may be tracing the client. It can be checked without the client's lock.
    pub(super) traced: AtomicBool,
    /// Orders changes to the client's subscriptions, which are kept in three places: its record, the trie and the
    /// interest of this node. Taken before any other lock.
    subscriptions: Mutex<()>,
    is_asleep: AtomicBool,
    /// Whether the client is in the list of offline sessions with messages to page out. See [`PackedOfflineSessions::pop_next_to_page_out`].
    is_listed: AtomicBool,
    /// Whether an earlier instance of the session on this node may have still to be merged into it. Until then the
    /// session does not move to another node.
    pub(super) awaits_former: AtomicBool,
    state: Mutex<guard::PackableClientState>,
}

/// The data that a client's lock guards. The lock is held for the length of a few memory copies, never during a system
/// call.
pub struct ClientState {
    /// The session's protocol state.
    pub session: Session,
    /// The broker's record of the session.
    pub record: Box<SessionRecord>,
    /// The current connection. `None` if the client is not connected.
    pub attachment: Option<AttachedConnection>,
    /// Counts connections, so that a late call for an earlier connection does not affect the current one.
    pub epoch: u64,
    /// Whether a task is writing the outbox now. It does not hold the lock meanwhile.
    flushing: bool,
    /// A connection that was taken over while a task was writing to it.
    former: Option<Box<ReplacedConnection>>,
    /// Whether the connection's own task has to write, because the socket refused bytes or no other task can write to
    /// it.
    blocked: bool,
    /// Whether the last write may have ended within a packet.
    within_frame: bool,
    /// Whether a task has promised to flush the outbox.
    touched: bool,
    /// Whether the task that will flush the outbox yields first, so that one write takes the output of several
    /// publishers.
    postponed: bool,
    /// The other connection whose packets last caused output for this client.
    last_source: OutputSourceConnection,
    /// Whether retained messages are still to be sent. The connection sends more when the client can take more.
    pub owes_retained: bool,
    /// Whether a queue could not send a job because the session was full. The connection wakes the queue when there is
    /// room.
    pub is_awaited_by_queue: bool,
    /// Whether the connection has to start the tasks that replay histories to this client, or wake them when the
    /// session has room.
    pub wakes_readers: bool,
    /// SUBSCRIBE packets whose SUBACK waits for other nodes.
    pub pending_subscribes: usize,
    /// Whether reading from the connection is paused.
    pub throttled: bool,
    /// The bytes that were written to the socket and not yet added to the metrics.
    written: u64,
    /// When a message was read that the connection's task still has to write.
    read_at: DeliveryLatencyStart,
    /// Passes sent packets to the operators' traces of this client.
    pub(super) tap: Option<Box<OutgoingPacketTraceTap>>,
    /// Tracks what the disk and the keeper have of the session. `None` if nothing of it is saved.
    pub(super) save_state: Option<Box<SessionSaveState>>,
    /// Set while some output to the client is held back until the changes that caused it are saved.
    pub(super) gated: Option<Box<OutputAwaitingSave>>,
    /// Dropped when the client is owed no acknowledgement any more. A departing session waits for that.
    pub(super) confirmation_watcher: Option<Box<tokio::sync::oneshot::Sender<()>>>,
    woken: Option<Box<sleeper::UnpackedSessionMarker>>,
}

impl Client {
    /// Creates a client without a connection.
    pub fn new(id: &str, session: Session, record: SessionRecord) -> Client {
        Client {
            id: id.into(),
            claim: AtomicU64::new(0),
            claiming: AtomicU32::new(0),
            traced: AtomicBool::new(false),
            subscriptions: Mutex::default(),
            is_asleep: AtomicBool::new(false),
            is_listed: AtomicBool::new(false),
            awaits_former: AtomicBool::new(false),
            state: Mutex::new(guard::PackableClientState::Awake(Box::new(ClientState::new(session, record)))),
        }
    }

    /// Returns the identifier that names the session in the cluster: the client's own, with any mountpoint that
    /// separates it from others.
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Returns the identifier that the client itself uses, which `%c` stands for.
    #[inline]
    pub fn own_id(&self) -> &str {
        own_id(&self.id)
    }

    /// Returns the timestamp of this node's claim on the session. While a new claim is being made, returns the highest
    /// possible one.
    pub fn claim(&self) -> Stamp {
        match self.claiming.load(Ordering::Acquire) {
            0 => Stamp(self.claim.load(Ordering::Acquire)),
            _ => Stamp(u64::MAX),
        }
    }

    /// Returns the last claim that was made, even while a new one is being made.
    pub fn last_claim(&self) -> Stamp {
        Stamp(self.claim.load(Ordering::Acquire))
    }

    /// Notes that this node has claimed the session again.
    pub fn set_claim(&self, claim: Stamp) {
        self.claim.fetch_max(claim.0, Ordering::AcqRel); // Two connections may call this in the wrong order.
    }

    /// Notes that a connection of the client has opened here and claims the session. Until [`Client::end_claim`], no
    /// other node's claim is later. Called under the client's lock.
    pub fn begin_claim(&self) {
        self.claiming.fetch_add(1, Ordering::AcqRel);
    }

    /// Notes that the connection has claimed the session.
    pub fn end_claim(&self, claim: Stamp) {
        self.set_claim(claim);
        self.claiming.fetch_sub(1, Ordering::AcqRel);
    }

    /// Returns whether the session is offline and packed into a [`PackedOfflineSession`]. Takes no lock.
    pub fn is_packed_offline(&self) -> bool {
        self.is_asleep.load(Ordering::Relaxed)
    }

    /// Returns the bytes of the client's backlog, and whether the client is connected. Does not unpack an offline
    /// session.
    pub fn queued_bytes(&self) -> (usize, bool) {
        match self.lock_without_unpacking() {
            Ok(state) => (state.session.backlog().bytes(), state.attachment.is_some()),
            Err(mut guard) => (guard.sleeper().backlog().map_or(0, |backlog| backlog.bytes()), false),
        }
    }

    /// Returns the lock to hold while changing subscriptions, until the session's record, the trie and this node's
    /// routes agree.
    pub fn lock_subscription_changes(&self) -> MutexGuard<'_, ()> {
        self.subscriptions.lock()
    }

    /// Allows reading from the connection again. Wakes its task if it waits for that.
    pub fn unthrottle(&self) {
        if let Ok(mut state) = self.lock_without_unpacking() {
            state.unthrottle();
        }
    }
}

impl ClientState {
    fn new(session: Session, record: SessionRecord) -> ClientState {
        ClientState {
            session,
            record: Box::new(record),
            attachment: None,
            epoch: 0,
            flushing: false,
            former: None,
            blocked: false,
            within_frame: false,
            touched: false,
            postponed: false,
            last_source: OutputSourceConnection::NONE,
            owes_retained: false,
            is_awaited_by_queue: false,
            wakes_readers: false,
            pending_subscribes: 0,
            throttled: false,
            written: 0,
            read_at: DeliveryLatencyStart::default(),
            tap: None,
            save_state: None,
            gated: None,
            confirmation_watcher: None,
            woken: None,
        }
    }

    /// Sets the next connection. The write state of the previous one is reset. Returns the epoch of the new connection.
    pub fn attach(&mut self, attachment: AttachedConnection) -> u64 {
        self.epoch += 1;
        self.flushing = false;
        self.blocked = false;
        self.within_frame = false;
        self.throttled = false;
        self.read_at = DeliveryLatencyStart::default();
        self.gated = None;
        self.attachment = Some(attachment);
        self.wakes_readers = !self.record.readings.is_empty();
        self.epoch
    }

    /// Detaches the current connection, and starts a new epoch without a connection.
    pub fn detach(&mut self) {
        self.epoch += 1;
        self.gated = None;
        self.attachment = None;
        self.session.handle_disconnected();
    }

    fn unthrottle(&mut self) {
        if (std::mem::take(&mut self.throttled) || self.owes_retained || self.wakes_readers)
            && let Some(attachment) = &self.attachment
        {
            attachment.signal.waker.wake();
        }
    }
}

impl std::fmt::Debug for Client {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Client").field("id", &self.id).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests;

impl ClientState {
    /// Remembers that the client has to get the retained messages that these filters match, and wakes its connection to
    /// send them.
    pub fn schedule_retained_delivery(&mut self, filters: Vec<TopicFilter>) {
        if filters.is_empty() {
            return;
        }
        self.record.owed_retained.waiting.extend(filters);
        self.note_record_unsaved();
        self.owes_retained = true;
        self.wake_connection();
    }

    /// Wakes the connection, so that it starts a replay task for each history subscription that has none.
    pub fn wake_for_history_replay(&mut self) {
        if !self.record.readings.is_empty() {
            self.wakes_readers = true;
            self.wake_connection();
        }
    }

    pub(super) fn wake_connection(&self) {
        if let Some(attachment) = &self.attachment {
            attachment.signal.waker.wake();
        }
    }
}
