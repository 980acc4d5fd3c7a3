//! The driver of one connection. It reads, passes packets to the broker, and writes what other tasks could not write.

mod closing;
mod connecting;
mod reading;

use std::cell::RefCell;
use std::future::Future;
use std::io::{self, IoSlice};
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use bytes::BytesMut;
use rumormq_machine::clock;
use rumormq_mqtt::codec::packet::{ProtocolVersion, ReasonCode};
use rumormq_session::outbox::Outbox;
use tokio::io::AsyncWrite;
use tokio::time::Sleep;

use super::admission::ConnectionPermit;
use super::compression::CompressibleStream;
use super::pace::ConnectionRateLimits;
use super::progress::IncomingPacketProgress;
use super::stop::ReadStopReason;
use super::transport::ClientTransport;
use crate::broker::client::{Client, ConnectionSignal, OutputSourceConnection};
use crate::broker::connection::{ClientConnection, PacketCloseReason, ReadPauseReason};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::{Broker, ConnectionEnding, DisconnectReason, Limits, PendingConnect};

/// A client's connection, from accept to close. It is a single future that is small while it is idle: the read buffer
/// belongs to the thread, and the write buffer exists only while there is something to write.
pub struct ConnectionTask<T> {
    broker: Arc<Broker>,
    transport: CompressibleStream<T>,
    signal: Arc<ConnectionSignal>,
    phase: ConnectionPhase,
    /// The beginning of an incomplete packet, or packets that had to wait.
    partial: BytesMut,
    /// Whether `partial` may begin with a complete packet.
    held_back: bool,
    /// Whether the last packet was of a size with which longer reads pay off.
    sends_bulk: bool,
    /// Whether the client has closed its side. Nothing follows the bytes in `partial`.
    has_ended: bool,
    /// Whether the first packet in `partial` waits until the node has caught up with its peers.
    waits: bool,
    /// Clients that the last poll was to flush and did not reach.
    touched: Vec<Arc<Client>>,
    timer: Pin<Box<Sleep>>,
    /// The time of the client's last sign of life.
    last_read: Instant,
    /// The progress of the packet in `partial`.
    progress: IncomingPacketProgress,
    /// The bytes that this connection uses of the memory for all clients that are not accepted yet.
    held: usize,
    /// The limits at the time when the connection began, and from CONNACK on those granted to the client.
    limits: Arc<Limits>,
    permit: ConnectionPermit,
}

enum ConnectionPhase {
    /// The driver waits for CONNECT.
    Connecting,
    /// CONNECT has arrived, and the driver waits for what is needed to answer it. Packets that follow it wait, too.
    Pending(Box<PendingConnect>),
    Open(Box<OpenConnectionState>),
    /// The last packets are written. Further input is read and dropped, so that the peer's network stack does not
    /// discard them.
    Closing {
        rest: Box<Outbox>,
        shut: bool,
    },
}

struct OpenConnectionState {
    client: ClientConnection,
    version: ProtocolVersion,
    /// The longest time that the client may be silent.
    silence_max: Option<Duration>,
    /// Whether the timer also releases the memory of the client's matches.
    remembers: bool,
    /// How often a close that another task requested was postponed.
    close_put_off: u8,
    /// The client's rate limits. `None` if there are none.
    pace: Option<Box<ConnectionRateLimits>>,
}

/// Size of the buffer for reads, and the most bytes that one poll reads into it.
const READ_BUFFER: usize = READS_PER_POLL * USUAL_READ_BYTES;
/// Size of most reads. Of small packets, this is more than a turn handles.
const USUAL_READ_BYTES: usize = 64 << 10;
/// Reads in one poll before other tasks run.
const READS_PER_POLL: usize = 4;
/// How long a publisher's matches are kept after its last packet.
const MATCH_CACHE_IDLE_TIMEOUT: Duration = Duration::from_secs(60);
/// How often a close waits until other tasks have written to the socket, and how long each time.
const CLOSE_DEFERRALS_MAX: u8 = 100;
const DEFERRED_CLOSE_RETRY_DELAY: Duration = Duration::from_millis(2);
/// How often a silent client's connection checks whether the node is still cut off.
const NODE_ISOLATION_CHECK_EVERY: Duration = Duration::from_secs(1);
/// Long enough to never be reached.
const NEVER: Duration = Duration::from_secs(3600 * 24 * 365);

thread_local! {
    static READ: RefCell<Box<[u8]>> = RefCell::new(vec![0; READ_BUFFER].into());
}

impl<T: ClientTransport> ConnectionTask<T> {
    /// Creates the driver of an accepted connection.
    pub fn new(broker: Arc<Broker>, transport: T, permit: ConnectionPermit) -> ConnectionTask<T> {
        let limits = broker.context.limits_on(permit.listener.as_deref());
        let timer = Box::pin(tokio::time::sleep(limits.connect_timeout));
        ConnectionTask {
            broker,
            transport: CompressibleStream::new(transport),
            signal: Arc::new(ConnectionSignal::for_reading_task()),
            phase: ConnectionPhase::Connecting,
            partial: BytesMut::new(),
            held_back: false,
            sends_bulk: false,
            has_ended: false,
            waits: false,
            touched: Vec::new(),
            timer,
            last_read: clock::now(),
            progress: IncomingPacketProgress::default(),
            held: 0,
            limits,
            permit,
        }
    }

    /// Does everything that can be done now. Ready when the connection is over.
    fn drive(&mut self, cx: &mut Context<'_>, batch: &mut FlushAndMetricsBatch) -> Poll<()> {
        // The messages that these waited for have been received by now.
        let followers = self.signal.input_waiter_count();
        if let (ConnectionPhase::Open(open), true) = (&mut self.phase, followers > 0) {
            // The connection is about to end, and its messages must not be late for the next one.
            open.pace = None;
        }
        if let Some(why) = self.due_close() {
            if self.defer_close_while_writing(why) {
                batch.flush();
                self.timer.as_mut().reset(clock::timer(clock::now() + DEFERRED_CLOSE_RETRY_DELAY));
                if self.timer.as_mut().poll(cx).is_ready() {
                    cx.waker().wake_by_ref();
                }
                return Poll::Pending;
            }
            self.handle_close(why, batch);
        }
        if matches!(self.phase, ConnectionPhase::Closing { .. }) {
            batch.flush();
            return self.poll_closing(cx);
        }
        if self.broker.route_barrier.is_waking()
            && self.broker.route_barrier.wait_until_caught_up(&self.signal)
        {
            return self.poll_node_stall_recovery(cx, batch);
        }
        if let Err(stop) = self.poll_connect(cx, batch) {
            self.end(stop, batch);
            return self.poll_closing(cx);
        }
        if !batch.flush_some() {
            wake_after_others(cx);
            return Poll::Pending;
        }
        if matches!(self.phase, ConnectionPhase::Open(_)) {
            batch.allow_postponing_from(OutputSourceConnection::of(&self.signal));
        }
        self.poll_flush_pending_output(cx, batch);
        if let Err(stop) = self.poll_closed_before_connack(cx, batch) {
            self.end(stop, batch);
            return self.poll_closing(cx);
        }
        if let ConnectionPhase::Open(open) = &mut self.phase
            && open.client.continue_subscription_request(&self.broker, batch)
        {
            self.last_read = batch.now; // A client that is not read from is not silent.
            wake_after_others(cx);
            return Poll::Pending;
        }
        for _ in 0..READS_PER_POLL {
            if self.is_throttled(cx, batch) {
                return self.poll_timer(cx, batch);
            }
            let read = match self.poll_read(cx, batch) {
                Poll::Pending if self.signal.has_write_failed() && !self.transport.has_unread() => {
                    Poll::Ready(Err(ReadStopReason::Lost))
                }
                read => read.map(|read| read.and_then(|()| self.hold())),
            };
            match read {
                Poll::Pending => {
                    if followers > 0 && self.transport.has_unread() {
                        cx.waker().wake_by_ref();
                    } else {
                        self.signal.release_input_waiters(followers);
                    }
                    return self.poll_timer(cx, batch);
                }
                // The next poll begins with what the connect waits for.
                Poll::Ready(Ok(())) if matches!(self.phase, ConnectionPhase::Pending(_)) => {
                    cx.waker().wake_by_ref();
                    return Poll::Pending;
                }
                Poll::Ready(Ok(())) => {
                    if !self.partial.is_empty() && self.progress.handle_bytes(self.partial.len(), batch.now) {
                        self.last_read = batch.now;
                    }
                    self.schedule_match_cache_release();
                }
                Poll::Ready(Err(end)) => {
                    self.end(end, batch);
                    batch.flush();
                    return self.poll_closing(cx);
                }
            }
            let has_read_enough = batch.bytes_in as usize + USUAL_READ_BYTES > READ_BUFFER;
            if !batch.flush_some() || batch.is_used_up() || has_read_enough {
                break;
            }
        }
        wake_after_others(cx);
        Poll::Pending
    }

    /// Waits while the node learns what has happened during its standstill.
    #[cold]
    fn poll_node_stall_recovery(
        &mut self,
        cx: &mut Context<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Poll<()> {
        batch.flush();
        let goes_on = match &self.phase {
            // A CONNECT that its client has given up would take the session from the client's present connection.
            ConnectionPhase::Connecting => match self.read_ahead_for_eof(cx, batch) {
                Ok(()) if self.has_ended => Err(ReadStopReason::Lost),
                read => read,
            },
            ConnectionPhase::Pending(pending)
                if self.broker.route_barrier.has_session_move_timed_out(clock::since(self.last_read)) =>
            {
                Err(ReadStopReason::refused(ReasonCode::ServerBusy, pending.version()))
            }
            ConnectionPhase::Open(_) | ConnectionPhase::Pending(_) | ConnectionPhase::Closing { .. } => {
                Ok(())
            }
        };
        let Err(stop) = goes_on else { return Poll::Pending };
        self.end(stop, batch);
        self.poll_closing(cx)
    }

    /// Sets the timer so that a publisher's matches are released when it falls silent.
    fn schedule_match_cache_release(&mut self) {
        let ConnectionPhase::Open(open) = &mut self.phase else { return };
        if !open.remembers && open.client.has_cached_matches() {
            open.remembers = true;
            let due = open
                .silence_max
                .map_or(MATCH_CACHE_IDLE_TIMEOUT, |silence| silence.min(MATCH_CACHE_IDLE_TIMEOUT));
            self.timer.as_mut().reset(clock::timer(self.last_read + due));
        }
    }

    /// Writes what the socket refused from other tasks, what they could not write, and what the transport buffers.
    fn poll_flush_pending_output(&mut self, cx: &mut Context<'_>, batch: &mut FlushAndMetricsBatch) {
        let transport = &mut self.transport;
        if let ConnectionPhase::Open(open) = &self.phase
            && let ClientConnection { client, epoch, .. } = &open.client
            && let Some(written) =
                client.drain(*epoch, &mut |slices| try_write(transport, cx, slices), batch.now)
        {
            batch.count_written(&written);
        }
        // Errors show when the transport is read.
        let _ = Pin::new(transport).poll_flush(cx);
    }

    /// Returns whether the driver must not read from the client at the moment. The task is woken when it may read
    /// again.
    fn is_throttled(&mut self, cx: &mut Context<'_>, batch: &mut FlushAndMetricsBatch) -> bool {
        let open = match &mut self.phase {
            ConnectionPhase::Open(open) => open,
            ConnectionPhase::Pending(pending) => return !pending.awaits_auth(),
            ConnectionPhase::Connecting | ConnectionPhase::Closing { .. } => return false,
        };
        if let Some(pace) = &mut open.pace
            && let id = open.client.client.id()
            && pace
                .poll(cx, batch.now, |limit, is_first| {
                    record_rate_limit_pause(&self.broker, id, limit, is_first)
                })
                .is_pending()
        {
            self.last_read = batch.now; // A client that is not read from is not silent.
            return true;
        }
        if open.client.poll_authorization(cx).is_pending() {
            self.last_read = batch.now;
            return true;
        }
        self.waits = self.waits && self.broker.route_barrier.wait_until_caught_up(&self.signal);
        let hold = if self.waits {
            Some(ReadPauseReason::OtherNodes)
        } else {
            open.client.before_read(&self.broker, batch)
        };
        match hold {
            Some(ReadPauseReason::OtherNodes) => self.last_read = batch.now, // A client that is not read from is not silent.
            // Answers are dropped from now on, so they cannot pile up.
            Some(ReadPauseReason::UnreadAnswers) if self.signal.has_write_failed() => return false,
            // A client that does not read has gone, or will not send an acknowledgement soon.
            Some(ReadPauseReason::UnreadAnswers) => self.signal.release_input_waiters(usize::MAX),
            None => {}
        }
        hold.is_some()
    }

    fn poll_timer(&mut self, cx: &mut Context<'_>, batch: &mut FlushAndMetricsBatch) -> Poll<()> {
        while self.timer.as_mut().poll(cx).is_ready() {
            let open = match &mut self.phase {
                ConnectionPhase::Open(open) => open,
                ConnectionPhase::Pending(pending) => {
                    let due = self.last_read + self.broker.route_barrier.connect_session_move_timeout();
                    if pending.awaits_session() && clock::now() < due {
                        self.timer.as_mut().reset(clock::timer(due));
                        continue;
                    }
                    let (reason, version) = (ReasonCode::ServerBusy, pending.version());
                    self.end(ReadStopReason::refused(reason, version), batch);
                    return self.poll_closing(cx);
                }
                ConnectionPhase::Connecting => {
                    let address = self.transport.peer().map(|peer| tracing::field::display(peer.ip()));
                    tracing::info!(
                        address,
                        "connection closed: no whole CONNECT came within connect_timeout; if it is a client, look at its network"
                    );
                    return Poll::Ready(());
                }
                ConnectionPhase::Closing { .. } => return Poll::Ready(()),
            };
            let due = self.last_read + open.silence_max.unwrap_or(NEVER);
            // The time of the batch is too early: the timer may have fired after the batch began.
            let now = clock::now();
            if due <= now && self.broker.context.is_cut_off_from(self.last_read, now) {
                self.timer.as_mut().reset(clock::timer(now + NODE_ISOLATION_CHECK_EVERY));
                continue;
            }
            if due <= now {
                self.end(
                    ReadStopReason::End(PacketCloseReason::Violation(ReasonCode::KeepAliveTimeout)),
                    batch,
                );
                batch.flush();
                return self.poll_closing(cx);
            }
            let quiet = self.last_read + MATCH_CACHE_IDLE_TIMEOUT;
            if quiet <= now {
                open.client.clear_publish_caches();
            }
            open.remembers = open.client.has_cached_matches();
            let next = if open.remembers { due.min(quiet) } else { due };
            self.timer.as_mut().reset(clock::timer(next));
        }
        Poll::Pending
    }
}

/// Notes that a client is not read from for a moment, because it sends more than it may.
#[cold]
fn record_rate_limit_pause(broker: &Broker, client: &str, limit: &'static str, is_first: bool) {
    broker.context.metrics.limits_reached.with_label_values(&[limit]).inc();
    if !is_first {
        return;
    }
    tracing::info!(
        client,
        limit,
        "client sends more than it may and is read from more slowly: raise {limit} if it needs more"
    );
}

/// Wakes this task when the tasks that are ready now have run, and the runtime has looked at the sockets. A task that wakes
/// itself directly may run dozens of times before the runtime notices the packets of other clients.
fn wake_after_others(cx: &mut Context<'_>) {
    let _ = pin!(tokio::task::yield_now()).poll(cx);
}

/// Writes as much as the transport accepts now. The task is woken when it accepts more.
fn try_write<T: ClientTransport>(
    transport: &mut T,
    cx: &mut Context<'_>,
    slices: &[IoSlice<'_>],
) -> io::Result<usize> {
    match Pin::new(transport).poll_write_vectored(cx, slices) {
        Poll::Ready(result) => result,
        Poll::Pending => Err(io::ErrorKind::WouldBlock.into()),
    }
}

impl<T: ClientTransport> Future for ConnectionTask<T> {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        let this = &mut *self;
        this.signal.waker.register(cx.waker());
        let mut batch = FlushAndMetricsBatch::new(clock::now());
        batch.adopt_unflushed_clients(std::mem::take(&mut this.touched));
        let done = this.drive(cx, &mut batch);
        if done.is_ready() {
            batch.flush();
        } else if !batch.postponed.is_empty() {
            batch.touched.append(&mut batch.postponed);
            wake_after_others(cx);
        }
        batch.report(&this.broker.context.metrics);
        this.touched = batch.touched;
        done
    }
}

/// A connection that is dropped with the runtime still detaches its client.
impl<T> Drop for ConnectionTask<T> {
    fn drop(&mut self) {
        let _ = self.broker.intake.connecting.change(self.held, 0);
        if let ConnectionPhase::Open(open) = &self.phase {
            let mut batch = FlushAndMetricsBatch::new(clock::now());
            let ending = ConnectionEnding { publish_will: true, expiry_secs: None, cause: "shutdown" };
            self.broker.connector.disconnect(&open.client.client, open.client.epoch, ending, &mut batch);
            batch.flush();
            self.broker.context.count_disconnect(DisconnectReason::ShuttingDown);
        } else if !matches!(self.phase, ConnectionPhase::Closing { .. }) {
            self.broker.context.count_disconnect(DisconnectReason::NotConnected);
        }
    }
}
