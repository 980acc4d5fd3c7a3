//! Holds back a client's output until the changes that caused it are *safe*: written, and on the keeper.

use std::collections::VecDeque;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_custody::open_turns::UnsavedDeliveryBatches;
use rumormq_machine::activity::PeriodicWorkSignal;
use rumormq_session::outbox::Outbox;
use tokio::sync::Notify;

use super::unsaved_turn::UnsavedDeliveryBurst;
use super::{Client, ClientState};

/// The first byte of a CONNACK, and a whole PINGRESP.
const CONNACK: u8 = 0x20;
const PINGRESP: [u8; 2] = [0xD0, 0];

/// The clients and publishers whose output waits until the next batch of changes is saved. No other lock is taken under
/// its locks.
#[derive(Debug, Default)]
pub struct DurabilityGate {
    clients: Mutex<Vec<Arc<Client>>>,
    turns: Mutex<UnsavedDeliveryBatches<Arc<UnsavedDeliveryBurst>>>,
    /// The turns (bursts of publishes) that wait for their acknowledgement and have added jobs to queues.
    job_turns: Mutex<UnsavedDeliveryBatches<Arc<UnsavedDeliveryBurst>>>,
    /// Whether there is a disk, and it works.
    disk_works: AtomicBool,
    /// Whether all output of persistent sessions waits until the disk has synced.
    for_sync: AtomicBool,
    /// Whether output to clients waits until the keeper has the changes that caused it.
    for_replica: AtomicBool,
    /// The number of the last batch of changes that is safe: written, and on the keeper.
    safe: AtomicU64,
    /// Whether a save was requested. `wants_messages` says whether it has to include the new messages of sessions.
    wants_batch: AtomicBool,
    wants_messages: AtomicBool,
    /// Whether the next save has to include the new jobs of queues. They are collected before sessions, so they have
    /// their own flag.
    wants_jobs: AtomicBool,
    /// Wakes the task that saves changes.
    wake: Notify,
    /// Tells the saver task of changes that are not urgent, because no client waits for them.
    pub(super) activity: Arc<PeriodicWorkSignal>,
}

/// A client's output while some of it is held back until changes are saved. Newer output is in the session's outbox.
#[derive(Default)]
pub struct OutputAwaitingSave {
    /// Output that may be written to the socket.
    open: Outbox,
    /// Held-back output, oldest first, each with the number of the batch that has to be saved before it is sent.
    covered: VecDeque<(u64, Outbox)>,
    /// Whether the session's outbox waits for the next batch. Then the client is in [`DurabilityGate`]'s list.
    is_listed: bool,
    /// Whether the held-back output includes CONNACK. Nothing else may be sent before CONNACK [MQTT-3.2.0-1].
    has_connack: bool,
}

impl DurabilityGate {
    /// Creates a gate at which nothing waits.
    pub fn new(activity: Arc<PeriodicWorkSignal>) -> DurabilityGate {
        DurabilityGate { activity, ..DurabilityGate::default() }
    }

    /// Holds all output of persistent sessions back until the changes behind it are synced.
    pub fn require_disk_sync(&self) {
        self.for_sync.store(true, Ordering::Relaxed);
        self.note_disk(true);
    }

    /// Notes whether the disk works.
    pub fn note_disk(&self, works: bool) {
        self.disk_works.store(works, Ordering::Release);
    }

    /// Sets whether output is held back until the keeper has the changes that caused it.
    pub fn wait_for_replica(&self, waits: bool) {
        self.for_replica.store(waits, Ordering::Release);
    }

    /// Returns whether output is held back until the keeper has the changes that caused it.
    pub fn waits_for_replica(&self) -> bool {
        self.for_replica.load(Ordering::Acquire)
    }

    /// Returns whether all output of persistent sessions waits for a sync when the disk works.
    #[inline]
    pub fn waits_for_disk(&self) -> bool {
        self.for_sync.load(Ordering::Relaxed)
    }

    /// Returns whether there is a disk that works.
    #[inline]
    pub fn disk_works(&self) -> bool {
        self.disk_works.load(Ordering::Acquire)
    }

    /// Returns whether output is held back at all: there is a working disk, or a keeper and no need for a sync.
    #[inline]
    pub fn is_on(&self) -> bool {
        self.disk_works() || self.waits_for_replica() && !self.waits_for_disk()
    }

    /// Records that all batches up to this number are safe: written, and on the keeper.
    pub fn note_batch_durable(&self, batch: u64) {
        self.safe.store(batch, Ordering::Release);
    }

    /// Returns the number of the last batch that is safe: written, and on the keeper.
    pub fn last_durable_batch(&self) -> u64 {
        self.safe.load(Ordering::Acquire)
    }

    /// Takes the list of clients whose output waits for the next batch to be saved.
    pub fn take_clients(&self) -> Vec<Arc<Client>> {
        std::mem::take(&mut *self.clients.lock())
    }

    /// Registers a publisher's turn (burst of deliveries) that subscribers have not fully acknowledged, so that a save
    /// can confirm it instead.
    pub(super) fn add_unsaved_burst(
        &self,
        turn: Arc<UnsavedDeliveryBurst>,
        deliveries: u32,
        has_jobs: bool,
        since: Instant,
    ) {
        let turns = if has_jobs { &self.job_turns } else { &self.turns };
        if turns.lock().handle_unacked_deliveries(turn, deliveries, since) {
            self.wake.notify_one();
        }
    }

    /// Requests a save if a publisher has waited too long for its subscribers' acknowledgements. Otherwise returns when
    /// to call again.
    pub fn poll_unsaved_bursts(&self, keeper_round_trip: Duration, now: Instant) -> Option<Instant> {
        let lists = [(&self.turns, keeper_round_trip), (&self.job_turns, Duration::ZERO)].into_iter();
        let due = lists
            .filter_map(|(turns, more)| turns.lock().poll_save_deadline(more, |turn| turn.is_over()))
            .min()?;
        if due <= now {
            self.request_message_save();
            self.wants_batch.swap(true, Ordering::AcqRel);
        }
        (due > now).then_some(due)
    }

    /// Takes the publishers' unconfirmed turns (bursts of deliveries), for a batch that saves their messages.
    pub fn take_turns(&self) -> impl Iterator<Item = Arc<UnsavedDeliveryBurst>> + use<> {
        self.turns.lock().take().filter(|turn| !turn.is_over())
    }

    /// Takes the publishers' unconfirmed turns (bursts of deliveries) that have added jobs to queues. Call this before
    /// a batch collects jobs and sessions. Returns `None` if the publishers keep waiting for workers to finish the
    /// jobs.
    pub fn take_bursts_with_jobs(&self) -> Option<Vec<Arc<UnsavedDeliveryBurst>>> {
        let (are_wanted, mut turns) = (self.wants_jobs.swap(false, Ordering::AcqRel), self.job_turns.lock());
        if !are_wanted && turns.poll_save_deadline(Duration::ZERO, |turn| turn.is_over()).is_some() {
            return None;
        }
        let open: Vec<_> = turns.take().filter(|turn| !turn.is_over()).collect();
        // The publishes that added these jobs may have gone to sessions too, so the batch has to save the sessions' new
        // messages.
        self.wants_messages.fetch_or(!open.is_empty(), Ordering::AcqRel);
        Some(open)
    }

    /// Notes that the next batch has to have the new messages of all sessions and queues.
    pub fn request_message_save(&self) {
        // Use `swap`, not `store`: the thread that takes the flag has to see the writes of all its setters, not only of
        // the last.
        self.wants_messages.swap(true, Ordering::AcqRel);
        self.wants_jobs.swap(true, Ordering::AcqRel);
    }

    /// Returns whether the batch that is being collected has to include the sessions' new messages, and clears that
    /// request.
    pub fn take_message_save_request(&self) -> bool {
        self.wants_messages.swap(false, Ordering::AcqRel)
    }

    /// Asks the saver task to save the pending changes now, because a client waits for that.
    pub fn request_save_now(&self) {
        if !self.wants_batch.swap(true, Ordering::AcqRel) {
            self.activity.note();
            self.wake.notify_one();
        }
    }

    /// Returns whether a batch was asked for since the last call.
    pub fn take_save_request(&self) -> bool {
        self.wants_batch.swap(false, Ordering::AcqRel)
    }

    /// Resolves when a save is requested, or a first publisher begins to wait for its subscribers.
    pub async fn changed(&self) {
        self.wake.notified().await;
    }
}

impl ClientState {
    /// Holds back the output of `client` until the next batch of changes is saved. `self` is that client's locked
    /// state.
    pub fn withhold(&mut self, client: &Arc<Client>, gate: &DurabilityGate) {
        if !gate.is_on() {
            return;
        }
        let output = self.gated.get_or_insert_default();
        if !std::mem::replace(&mut output.is_listed, true) {
            gate.clients.lock().push(client.clone());
            gate.request_save_now();
        }
    }

    /// Returns the output that may be written to the socket.
    pub fn output(&mut self) -> &mut Outbox {
        match &mut self.gated {
            None => self.session.outbox(),
            Some(gated) => &mut gated.open,
        }
    }

    /// Puts CONNACK in front of all other output. CONNACK waits for a required disk sync, but not for the keeper. If
    /// this node is lost, the claim tells what has become of the client's earlier sessions, and a session that has just
    /// moved here is still on its former node.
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

    /// Lets a PINGRESP overtake the output that is held back for a save, and returns whether that was possible. With a
    /// slow or starved keeper, the save can outlast the client's Keep Alive.
    pub fn send_pingresp_ahead(&mut self) -> bool {
        let may_overtake = !self.is_mid_packet_write() && !self.is_connack_gated();
        // Further answers to a client that does not read go to the session's outbox, which has a limit.
        let Some(gated) = self.gated.as_mut().filter(|it| may_overtake && it.open.is_empty()) else {
            return false;
        };
        // The held-back output may still begin with CONNACK, which PINGRESP must not overtake.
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

    /// Sets the session's current output aside, to be sent when the batch with this number is saved.
    pub fn assign_output_to_batch(&mut self, batch: u64) {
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
