//! The collected effects of one *turn*, the work that a task does before it yields: the clients to flush, and counts
//! for the metrics. The clock is read once in a turn.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rumormq_mqtt::codec::packet::QoS;
use rumormq_router::observation::trace::{Happening, TraceEvent};
use rumormq_session::{DropReason, SentPacketCounts, SessionDeliveryOutcome};
use rumormq_stream::grace_period::PublishRoutingGuard;

use super::metrics::BrokerMetrics;
use crate::broker::client::{
    Client, ClientState, DurabilityGate, OpenDeliveryBurst, OutputSourceConnection, SessionSaveState,
    UnsavedDeliveryBurst, WaitingSenderKind, WriteStats, delivery_time,
};

/// Collects the clients to flush and the metric counts during one turn: the work that the task of a connection, a link
/// or a timer does before it yields.
#[derive(Debug)]
pub struct FlushAndMetricsBatch {
    /// When the turn began.
    pub now: Instant,
    /// Held while this task may route publishes. Other tasks wait for it to know that all publishes matched with the
    /// current routes are finished.
    reader: Option<PublishRoutingGuard>,
    /// Clients with new output that this task has to flush.
    pub touched: Vec<Arc<Client>>,
    /// Clients to flush when other tasks that are ready have run, see [`Client::flush`].
    pub postponed: Vec<Arc<Client>>,
    /// The connection whose packets are being handled, if the output that they cause may be postponed.
    source: OutputSourceConnection,
    /// The work done since the task last yielded, in packets. Expensive packets count several times.
    work: usize,
    /// Whether to note clients that are connected and cannot take their messages at once.
    pub notes_crowd: bool,
    /// The connected clients that could not take their messages at once.
    pub crowd: Vec<Arc<Client>>,
    /// Whether a session's queued messages were moved into blocks, so that publishers may have to wait for the disk.
    pub has_sealed: bool,
    /// The position of the forwarded message being delivered, in its origin's stream to this node.
    pub sequence: u64,
    /// Whether a session has skipped the local publish being delivered, to read it later. The node then has to keep the
    /// publish.
    pub keeps_own: bool,
    /// Bytes that were read from the client.
    pub bytes_in: u64,
    bytes_out: u64,
    packets_out: SentPacketCounts,
    packets_in: [u64; 16],
    received: [u64; 3],
    delivered: [u64; 3],
    dropped: [u64; DROP_REASONS.len()],
    expired: u64,
    /// Set after this turn has changed stored state. The output of clients that reports the change must then wait for
    /// the disk.
    unsaved: Option<Arc<DurabilityGate>>,
    /// Whether a local publisher or an origin node waits until the following deliveries are safe. There is at most one
    /// such waiter until the task yields.
    pub waiter: Option<WaitingSenderKind>,
    /// The deliveries to persistent sessions that the publisher or origin waits for before it gets its acknowledgement.
    turn: Option<OpenDeliveryBurst>,
    /// Whether to measure the delivery time of this turn's messages.
    timed: bool,
    /// The longest delivery time of messages that were written in this turn.
    delay: Option<Duration>,
}

const DROP_REASONS: [DropReason; 4] =
    [DropReason::Offline, DropReason::SlowConsumer, DropReason::QueueFull, DropReason::PacketTooLarge];

/// The work after which a connection lets other tasks run. It takes about a tenth of a millisecond.
const WORK_UNITS_BEFORE_YIELD: usize = 384;
/// The cost of changing a subscription or a retained message, counted in ordinary packets.
const WORK_UNITS_PER_STATE_CHANGE: usize = 12;
/// The number of changes to subscriptions or retained messages after which a task lets other tasks run.
pub(crate) const STATE_CHANGES_BEFORE_YIELD: usize =
    WORK_UNITS_BEFORE_YIELD.div_ceil(WORK_UNITS_PER_STATE_CHANGE);
/// A queue's job counts as this many deliveries in the time that it gets to finish before it is saved. A job takes
/// longer, and publishers that are answered before it is done get ahead of the workers, so that all further jobs are
/// stored, too.
const JOB_WEIGHT_IN_DELIVERIES: u32 = 5;
/// Number of sockets that one turn writes to before other tasks get a chance to run.
const SOCKET_FLUSHES_BEFORE_YIELD: usize = 64;

impl FlushAndMetricsBatch {
    /// Creates a batch for the work that a task does from `now` until it yields.
    pub fn new(now: Instant) -> FlushAndMetricsBatch {
        let timed = delivery_time::is_latency_sample_due(now);
        FlushAndMetricsBatch {
            reader: Some(PublishRoutingGuard::begin()),
            timed,
            ..FlushAndMetricsBatch::new_inactive(now)
        }
    }

    /// Creates an inactive batch for a task to reuse. The task calls `begin_turn` each time that it resumes work.
    pub fn new_inactive(now: Instant) -> FlushAndMetricsBatch {
        FlushAndMetricsBatch {
            now,
            reader: None,
            touched: Vec::new(),
            postponed: Vec::new(),
            source: OutputSourceConnection::NONE,
            work: 0,
            notes_crowd: false,
            crowd: Vec::new(),
            has_sealed: false,
            sequence: 0,
            keeps_own: false,
            bytes_in: 0,
            bytes_out: 0,
            packets_out: SentPacketCounts::default(),
            packets_in: [0; 16],
            received: [0; 3],
            delivered: [0; 3],
            dropped: [0; DROP_REASONS.len()],
            expired: 0,
            unsaved: None,
            waiter: None,
            turn: None,
            timed: false,
            delay: None,
        }
    }

    /// Prepares the batch for the work that its task does from `now` until it yields.
    pub fn begin_turn(&mut self, now: Instant) {
        self.now = now;
        self.timed = delivery_time::is_latency_sample_due(now);
        self.unsaved = None;
        self.work = 0;
        self.reader = Some(PublishRoutingGuard::begin());
    }

    /// Takes over clients that an earlier turn has not flushed. Their messages cannot be timed any more.
    pub fn adopt_unflushed_clients(&mut self, touched: Vec<Arc<Client>>) {
        self.timed &= touched.is_empty();
        self.touched = touched;
    }

    /// Marks the batch as inactive before its task yields, so that other tasks stop waiting for its publishes.
    pub fn end_turn(&mut self) {
        self.reader = None;
        self.unsaved = None;
        self.notes_crowd = false;
    }

    /// Notes that messages or packet identifiers of a session change. `state` is the locked state of its client.
    #[inline]
    pub fn note_unsaved(&mut self, state: &mut ClientState) {
        if state.save_state.is_some() {
            self.unsaved = state.note_unsaved().or(self.unsaved.take());
        }
    }

    /// Notes that a session was given a QoS 1 or 2 message, which may have to be stored. `state` is the locked state of
    /// its client. `is_new` says that the message was published just now, and joins the end of the session's messages.
    pub fn note_delivered(
        &mut self,
        state: &mut ClientState,
        (qos, is_shared): (QoS, bool),
        delivered: SessionDeliveryOutcome,
        is_new: bool,
    ) {
        let Some(SessionSaveState { gate, .. }) = state.save_state_for(is_shared) else { return };
        if let Some(turn) = self.awaited_burst_or_hold_output(gate) {
            let may_wait = is_new
                && qos == QoS::AtLeastOnce
                && matches!(delivered, SessionDeliveryOutcome::Sent | SessionDeliveryOutcome::Queued);
            if may_wait && state.await_acknowledgement(&turn.shared) {
                turn.deliveries += 1;
            } else {
                turn.needs_batch = true;
                state.save_state.iter_mut().for_each(|saving| saving.note_change_and_save_messages());
            }
        } else {
            state.save_state.iter_mut().for_each(|saving| saving.note_change_and_save_messages());
        }
        match (delivered, qos) {
            (SessionDeliveryOutcome::Sent, QoS::ExactlyOnce) => drop(state.note_unsaved()),
            // A duplicate, or a message that is not newly published, may have caused other waiting messages to be sent.
            (SessionDeliveryOutcome::Sent | SessionDeliveryOutcome::Known, _) => state.note_sent(),
            (
                SessionDeliveryOutcome::Queued
                | SessionDeliveryOutcome::PassedOver
                | SessionDeliveryOutcome::Dropped(_),
                _,
            ) if !is_new => state.note_sent(),
            (
                SessionDeliveryOutcome::Queued
                | SessionDeliveryOutcome::PassedOver
                | SessionDeliveryOutcome::Dropped(_),
                _,
            ) => {}
        }
    }

    /// Notes that a message was queued for a compacted offline session. A waiting publisher is answered only after a
    /// save.
    pub fn note_queued(&mut self, gate: &Arc<DurabilityGate>) {
        if let Some(turn) = self.awaited_burst_or_hold_output(gate) {
            turn.needs_batch = true;
        }
    }

    /// Notes that a queue has got a job. If a publisher waits for it and the job `may_be_done_soon`, returns the handle
    /// of that wait: the job then need not be saved if a worker finishes it in time.
    pub fn note_job(
        &mut self,
        gate: &Arc<DurabilityGate>,
        may_be_done_soon: bool,
    ) -> Option<&Arc<UnsavedDeliveryBurst>> {
        let turn = self.awaited_burst_or_hold_output(gate)?;
        (turn.has_jobs, turn.deliveries) = (true, turn.deliveries + JOB_WEIGHT_IN_DELIVERIES);
        turn.needs_batch |= !may_be_done_soon || gate.waits_for_disk();
        (!turn.needs_batch).then_some(&turn.shared)
    }

    /// Returns the record of the deliveries that the publisher or origin waits for. If neither waits, returns `None`,
    /// and has `gate` hold back client output until the changes are saved.
    #[inline(always)]
    fn awaited_burst_or_hold_output(&mut self, gate: &Arc<DurabilityGate>) -> Option<&mut OpenDeliveryBurst> {
        let waiter = self.waiter.filter(|kind| match kind {
            WaitingSenderKind::Publisher => gate.is_on(),
            WaitingSenderKind::Origin => gate.disk_works(),
        });
        if waiter.is_none() && self.unsaved.is_none() && gate.is_on() {
            self.unsaved = Some(gate.clone());
        }
        let kind = waiter?;
        Some(self.turn.get_or_insert_with(|| OpenDeliveryBurst::new(kind, gate.clone(), self.now)))
    }

    /// Returns the pending deliveries to persistent sessions, if no publisher or origin is registered to wait for them
    /// yet.
    #[inline]
    pub fn burst_without_waiter(&mut self) -> Option<&mut OpenDeliveryBurst> {
        self.turn.as_mut().filter(|turn| !turn.has_waiter())
    }

    /// Makes client output wait until a change outside of sessions is saved. Unless the state is `only_here`, other
    /// nodes have it anyway, so output waits only if this node has a working disk.
    pub fn note_change(&mut self, gate: &Arc<DurabilityGate>, only_here: bool) {
        if gate.disk_works() || only_here && gate.is_on() {
            self.unsaved = Some(gate.clone());
        }
    }

    /// Holds back the output of `client` if the turn has changed stored state. `state` is the client's locked state.
    #[inline]
    pub fn withhold(&self, client: &Arc<Client>, state: &mut ClientState) {
        if let Some(gate) = &self.unsaved {
            state.withhold(client, gate);
        }
    }

    /// Notes that the client has new output, which this task will flush.
    pub fn touch(&mut self, client: &Arc<Client>) {
        self.mark_for_flush_locked(client, &mut client.lock());
    }

    /// Like [`FlushAndMetricsBatch::touch`], for callers that have the client's locked `state`.
    #[inline(always)]
    pub fn mark_for_flush_locked(&mut self, client: &Arc<Client>, state: &mut ClientState) {
        self.withhold(client, state);
        let expired = state.session.take_expired();
        if expired > 0 {
            self.expired += expired;
            state.tell(|_| TraceEvent::of(Happening::Expired, client.id()).with("messages", expired));
        }
        if state.touch() {
            self.touched.push(client.clone());
        }
    }

    /// Notes that messages wait for a client although it is connected. Only some of many such clients are noted.
    pub fn note_backlogged_client(&mut self, client: &Arc<Client>) {
        const MAX: usize = 64;
        if self.crowd.len() < MAX && !self.crowd.iter().any(|other| Arc::ptr_eq(other, client)) {
            self.crowd.push(client.clone());
        }
    }

    /// Counts a packet that arrived. `first` is the first byte of its frame.
    #[inline]
    pub fn count_packet(&mut self, first: u8) {
        self.packets_in[usize::from(first >> 4)] += 1;
        self.work += 1;
    }

    /// Counts a subscription or retained message that a client asks to change.
    pub fn count_change(&mut self) {
        self.work += WORK_UNITS_PER_STATE_CHANGE;
    }

    /// Returns whether further packets have to wait for the next turn, because other clients would wait for too long.
    pub fn is_used_up(&self) -> bool {
        self.work >= WORK_UNITS_BEFORE_YIELD
    }

    /// Counts a publish that arrived.
    pub fn count_received(&mut self, qos: QoS) {
        self.received[qos as usize] += 1;
    }

    /// Counts a message that was delivered to a subscriber, or dropped.
    pub fn count_delivered(&mut self, delivered: SessionDeliveryOutcome, qos: QoS) {
        match delivered {
            SessionDeliveryOutcome::Sent | SessionDeliveryOutcome::Queued => {
                self.delivered[qos as usize] += 1
            }
            SessionDeliveryOutcome::Known | SessionDeliveryOutcome::PassedOver => {}
            SessionDeliveryOutcome::Dropped(reason) => {
                let at = DROP_REASONS.iter().position(|&other| other == reason).unwrap_or(0);
                self.dropped[at] += 1;
            }
        }
    }

    /// Returns how many messages to subscribers were delivered and dropped since the counts were last added to the
    /// metrics.
    pub fn outcome(&self) -> (u64, u64) {
        (self.delivered.iter().sum(), self.dropped.iter().sum())
    }

    /// Allows the turn to postpone output that is caused by this connection.
    pub fn allow_postponing_from(&mut self, source: OutputSourceConnection) {
        self.source = source;
    }

    /// Flushes a limited number of the clients with new output, or postpones that. Returns `true` when none is left.
    pub fn flush_some(&mut self) -> bool {
        let from = self.touched.len().saturating_sub(SOCKET_FLUSHES_BEFORE_YIELD);
        let timed = self.timed && self.delivered != [0; 3];
        let mut written_here = false;
        for client in self.touched.drain(from..) {
            let Some(written) = client.flush(self.now, timed, self.source) else {
                self.postponed.push(client);
                continue;
            };
            written_here |= written.all;
            count(&written, &mut self.bytes_out, &mut self.packets_out, &mut self.delay);
        }
        if timed && self.touched.is_empty() {
            self.timed = false;
            let took = delivery_time::time(self.now);
            // Other tasks time the messages that they write.
            self.delay = self.delay.max(written_here.then_some(took));
        }
        if self.touched.is_empty() && self.touched.capacity() > SOCKET_FLUSHES_BEFORE_YIELD {
            self.touched = Vec::new();
        }
        self.touched.is_empty()
    }

    /// Counts bytes and packets that were written to a client.
    pub fn count_written(&mut self, written: &WriteStats) {
        count(written, &mut self.bytes_out, &mut self.packets_out, &mut self.delay);
    }

    /// Flushes all clients with new output, including the postponed ones.
    pub fn flush(&mut self) {
        self.source = OutputSourceConnection::NONE;
        self.touched.append(&mut self.postponed);
        while !self.flush_some() {}
    }

    /// Flushes all clients with new output, and adds the counts to the node's metrics.
    pub fn finish(&mut self, metrics: &BrokerMetrics) {
        self.flush();
        self.report(metrics);
    }

    /// Closes the set of deliveries that the publisher waits for, and adds the counts to the node's metrics.
    pub fn report(&mut self, metrics: &BrokerMetrics) {
        self.turn = None;
        drain_into_counter(&mut self.bytes_in, &metrics.bytes_in);
        drain_into_counter(&mut self.bytes_out, &metrics.bytes_out);
        for (count, counter) in self.packets_in.iter_mut().zip(&metrics.packets_in) {
            drain_into_counter(count, counter);
        }
        let out = &metrics.packets_out;
        let sent = std::mem::take(&mut self.packets_out);
        for (count, counter) in [
            (sent.publish, &out.publish),
            (sent.puback, &out.puback),
            (sent.pubrec, &out.pubrec),
            (sent.pubrel, &out.pubrel),
            (sent.pubcomp, &out.pubcomp),
        ] {
            drain_into_counter(&mut u64::from(count), counter);
        }
        if let Some(delay) = self.delay.take() {
            metrics.delivery_seconds.observe(delay.as_secs_f64());
        }
        for qos in 0..3 {
            drain_into_counter(&mut self.received[qos], &metrics.messages_received[qos]);
            drain_into_counter(&mut self.delivered[qos], &metrics.messages_delivered[qos]);
        }
        if self.expired > 0 {
            let expired = metrics.messages_dropped.with_label_values(&["expired"]);
            expired.inc_by(std::mem::take(&mut self.expired));
        }
        for (count, reason) in self.dropped.iter_mut().zip(DROP_REASONS) {
            if *count > 0 {
                metrics.messages_dropped.with_label_values(&[reason.label()]).inc_by(std::mem::take(count));
            }
        }
    }
}

fn count(
    written: &WriteStats,
    bytes: &mut u64,
    packets: &mut SentPacketCounts,
    delay: &mut Option<Duration>,
) {
    *bytes += written.bytes;
    packets.add(written.packets);
    *delay = (*delay).max(written.delay);
}

fn drain_into_counter(count: &mut u64, counter: &prometheus::IntCounter) {
    if *count > 0 {
        counter.inc_by(std::mem::take(count));
    }
}
