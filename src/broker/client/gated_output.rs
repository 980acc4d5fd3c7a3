//! A client's output while it waits until the changes behind it are safe: written, and on the node that has a copy.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::sync::Notify;

use super::unsaved_turn::UnsavedTurn;
use super::{Client, ClientState};
use crate::cluster::activity::Activity;
use crate::custody::open_turns::OpenTurns;
use crate::custody::saver::DiskPromise;
use crate::session::outbox::Outbox;

/// The first byte of a CONNACK, and a whole PINGRESP.
const CONNACK: u8 = 0x20;
const PINGRESP: [u8; 2] = [0xD0, 0];

/// The clients and turns that wait for the next batch. No other lock is taken under its locks.
#[derive(Debug, Default)]
pub struct DurabilityGate {
    clients: Mutex<Vec<Arc<Client>>>,
    turns: Mutex<OpenTurns<Arc<UnsavedTurn>>>,
    /// The turns that have jobs of queues, too.
    job_turns: Mutex<OpenTurns<Arc<UnsavedTurn>>>,
    /// Whether there is a disk, and it works.
    disk_works: AtomicBool,
    /// Whether all output of stored sessions waits until the disk has synced.
    for_sync: AtomicBool,
    /// Whether output waits for a copy on another node.
    for_copy: AtomicBool,
    /// Whether the node has rules. Output then waits for a sync while it waits for no copy.
    for_rows: AtomicBool,
    /// The number of the last batch that is safe.
    safe: AtomicU64,
    /// Whether anything waits for the next batch, and whether that has to have the new messages of sessions.
    wants_batch: AtomicBool,
    wants_messages: AtomicBool,
    /// Like `wants_messages`, for the jobs of queues, which a batch collects earlier.
    wants_jobs: AtomicBool,
    /// Wakes the saver.
    wake: Notify,
    /// Wakes the saver for changes for which nothing waits.
    pub(super) activity: Arc<Activity>,
}

/// The output of a client while part of it waits. Newer output is in its session's outbox.
#[derive(Default)]
pub struct GatedOutput {
    /// Output that may be written to the socket.
    open: Outbox,
    /// Output that is sent when the batch with its number is safe, oldest first.
    covered: VecDeque<(u64, Outbox)>,
    /// Whether the session's outbox waits for the next batch. Then the client is in [`DurabilityGate`]'s list.
    is_listed: bool,
    /// Whether CONNACK is part of it. Nothing else may be sent before CONNACK [MQTT-3.2.0-1].
    has_connack: bool,
}

impl DurabilityGate {
    /// Creates a gate at which nothing waits.
    pub fn new(activity: Arc<Activity>) -> DurabilityGate {
        DurabilityGate { activity, ..DurabilityGate::default() }
    }

    /// Holds all output of stored sessions back until the changes behind it are synced.
    pub fn wait_for_disk(&self) {
        self.for_sync.store(true, Ordering::Relaxed);
        self.note_disk(true);
    }

    /// Notes whether the disk works.
    pub fn note_disk(&self, works: bool) {
        self.disk_works.store(works, Ordering::Release);
    }

    /// Sets whether output is held back until another node has a copy of the changes behind it.
    pub fn wait_for_copy(&self, waits: bool) {
        self.for_copy.store(waits, Ordering::Release);
    }

    /// Sets whether a sync stands in for a missing keeper.
    pub fn sync_for_rows(&self, syncs: bool) {
        self.for_rows.store(syncs, Ordering::Relaxed);
    }

    /// Returns how far a batch has to be on its way to the disk before output follows from it.
    pub fn promise(&self) -> DiskPromise {
        match (self.waits_for_disk(), self.for_rows.load(Ordering::Relaxed)) {
            (true, _) => DiskPromise::Synced,
            (false, true) => DiskPromise::SyncedOrCopied,
            (false, false) => DiskPromise::Written,
        }
    }

    /// Returns whether all output of stored sessions waits for a sync when the disk works.
    #[inline]
    pub fn waits_for_disk(&self) -> bool {
        self.for_sync.load(Ordering::Relaxed)
    }

    /// Returns whether there is a disk that works.
    #[inline]
    pub fn disk_works(&self) -> bool {
        self.disk_works.load(Ordering::Acquire)
    }

    /// Returns whether there is anything to wait for.
    #[inline]
    pub fn is_on(&self) -> bool {
        self.disk_works() || self.for_copy.load(Ordering::Acquire) && !self.waits_for_disk()
    }

    /// Notes that the batches up to this one are safe.
    pub fn note_safe(&self, batch: u64) {
        self.safe.store(batch, Ordering::Release);
    }

    /// Returns the last batch that is safe.
    pub fn safe(&self) -> u64 {
        self.safe.load(Ordering::Acquire)
    }

    /// Returns the clients that wait for the next batch. They are in the list no longer.
    pub fn take_clients(&self) -> Vec<Arc<Client>> {
        std::mem::take(&mut *self.clients.lock())
    }

    /// Adds a turn whose deliveries are not all acknowledged.
    pub(super) fn add_turn(&self, turn: Arc<UnsavedTurn>, deliveries: u32, has_jobs: bool, since: Instant) {
        let turns = if has_jobs { &self.job_turns } else { &self.turns };
        if turns.lock().handle_turn(turn, deliveries, since) {
            self.wake.notify_one();
        }
    }

    /// Asks for a batch if a turn has waited too long for its subscribers. Otherwise returns when to call again.
    pub fn poll_turns(&self, keeper_round_trip: Duration, now: Instant) -> Option<Instant> {
        let lists = [(&self.turns, keeper_round_trip), (&self.job_turns, Duration::ZERO)].into_iter();
        let due =
            lists.filter_map(|(turns, more)| turns.lock().poll_due(more, |turn| turn.is_over())).min()?;
        if due <= now {
            self.want_messages();
            self.wants_batch.swap(true, Ordering::AcqRel);
        }
        (due > now).then_some(due)
    }

    /// Takes the turns that wait, for a batch with the new messages of sessions.
    pub fn take_turns(&self) -> impl Iterator<Item = Arc<UnsavedTurn>> + use<> {
        self.turns.lock().take().filter(|turn| !turn.is_over())
    }

    /// Takes the turns with jobs. A batch collects the jobs before the sessions, so it takes these turns before both.
    /// Returns `None` if they go on waiting for their workers.
    pub fn take_job_turns(&self) -> Option<Vec<Arc<UnsavedTurn>>> {
        let (are_wanted, mut turns) = (self.wants_jobs.swap(false, Ordering::AcqRel), self.job_turns.lock());
        if !are_wanted && turns.poll_due(Duration::ZERO, |turn| turn.is_over()).is_some() {
            return None;
        }
        let open: Vec<_> = turns.take().filter(|turn| !turn.is_over()).collect();
        // They may have deliveries to sessions, too.
        self.wants_messages.fetch_or(!open.is_empty(), Ordering::AcqRel);
        Some(open)
    }

    /// Notes that the next batch has to have the new messages of all sessions and queues.
    pub fn want_messages(&self) {
        // After a plain store, the thread that takes the flag would see the writes of only its last setter.
        self.wants_messages.swap(true, Ordering::AcqRel);
        self.wants_jobs.swap(true, Ordering::AcqRel);
    }

    /// Returns whether the batch that is being collected has to have them.
    pub fn take_wants_messages(&self) -> bool {
        self.wants_messages.swap(false, Ordering::AcqRel)
    }

    /// Asks for a batch, because a client waits for it.
    pub fn wake_writer(&self) {
        if !self.wants_batch.swap(true, Ordering::AcqRel) {
            self.activity.note();
            self.wake.notify_one();
        }
    }

    /// Returns whether a batch was asked for since the last call.
    pub fn take_wants_batch(&self) -> bool {
        self.wants_batch.swap(false, Ordering::AcqRel)
    }

    /// Resolves when a batch is asked for, or a first turn waits.
    pub async fn changed(&self) {
        self.wake.notified().await;
    }
}

impl ClientState {
    /// Holds back the output of `client`, whose lock this is, until the next batch is safe.
    pub fn withhold(&mut self, client: &Arc<Client>, gate: &DurabilityGate) {
        if !gate.is_on() {
            return;
        }
        let output = self.gated.get_or_insert_default();
        if !std::mem::replace(&mut output.is_listed, true) {
            gate.clients.lock().push(client.clone());
            gate.wake_writer();
        }
    }

    /// Returns the output that may be written to the socket.
    pub fn output(&mut self) -> &mut Outbox {
        match &mut self.gated {
            None => self.session.outbox(),
            Some(gated) => &mut gated.open,
        }
    }

    /// Adds CONNACK in front of all other output. It waits for the disk, but not for a copy on another node: if this
    /// node is lost, the claim on the session tells what has become of earlier ones, and a session that has just moved
    /// here is still on its former node.
    pub fn send_connack(&mut self, connack: Outbox, how: &DurabilityGate) {
        match &mut self.gated {
            Some(gated) if !how.waits_for_disk() => gated.open = connack,
            gated => {
                if let Some(gated) = gated {
                    gated.has_connack = true;
                }
                self.session.outbox().put_back(connack);
            }
        }
    }

    /// Adds PINGRESP in front of the output that waits, and returns whether it has. On a slow network, that wait can outlast the
    /// client's Keep Alive.
    pub fn send_pingresp_ahead(&mut self) -> bool {
        let may_overtake = !self.is_interrupted() && !self.is_connack_gated();
        // Further answers to a client that does not read go to the session's outbox, which has a limit.
        let Some(gated) = self.gated.as_mut().filter(|it| may_overtake && it.open.is_empty()) else {
            return false;
        };
        // The output may have been held back before its first write.
        let mut waiting = gated.covered.iter().map(|(_, output)| output).chain([&*self.session.outbox()]);
        if waiting.any(|output| output.first().0.first() == Some(&CONNACK)) {
            return false;
        }
        gated.open.buffer().extend(PINGRESP);
        true
    }

    /// Returns whether the client has not been told yet that it is connected.
    pub fn is_connack_gated(&self) -> bool {
        self.gated.as_ref().is_some_and(|gated| gated.has_connack)
    }

    /// Sets aside the output that is sent after this batch.
    pub fn cover_output(&mut self, batch: u64) {
        let Some(gated) = &mut self.gated else { return };
        gated.is_listed = false;
        gated.covered.push_back((batch, self.session.outbox().take()));
    }

    /// Releases the output that was set aside for the batches up to this one.
    pub fn release_output(&mut self, batch: u64) {
        let Some(gated) = &mut self.gated else { return };
        while let Some((_, mut output)) = gated.covered.pop_front_if(|(number, _)| *number <= batch) {
            gated.has_connack &= output.is_empty();
            output.put_back(gated.open.take());
            gated.open = output;
        }
        if !gated.is_listed && gated.covered.is_empty() {
            self.session.outbox().put_back(gated.open.take());
            self.gated = None;
        }
    }
}
