//! Writes a client's output from any task, one at a time. The connection's own task writes what the others cannot.

use std::io::{self, IoSlice};
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::{Duration, Instant};

use rumormq_session::SentPacketCounts;
use rumormq_session::outbox::{Outbox, VECTORED_WRITE_SLICES_MAX};

use super::attachment::{AttachedConnection, BrokerCloseReason, ConnectionSignal};
use super::guard::ClientGuard;
use super::{Client, ClientState};

/// Most times in a row that a task writes an outbox which other tasks keep filling.
const OUTBOX_WRITE_ROUNDS_MAX: usize = 4;

/// Statistics of the output that was written to a client since they were last taken for the metrics.
#[derive(Clone, Copy, Debug, Default)]
pub struct WriteStats {
    /// Number of bytes that the socket accepted.
    pub bytes: u64,
    /// Number of packets that were put into the outbox.
    pub packets: SentPacketCounts,
    /// The time from reading a message to writing it, if the connection's task had to write it.
    pub delay: Option<Duration>,
    /// Whether nothing is left to write.
    pub all: bool,
}

/// Identifies the connection whose packets caused output for a client. It has only four bytes, because every client has
/// one, so the numbers repeat. A collision only changes when output is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct OutputSourceConnection(u32);

impl OutputSourceConnection {
    /// Stands for no connection. Output with this source is written at once, and never delayed to be combined with
    /// more.
    pub const NONE: OutputSourceConnection = OutputSourceConnection(0);

    /// Returns the identifier of the connection that has this signal.
    pub fn of(signal: &ConnectionSignal) -> OutputSourceConnection {
        signal.source
    }
}

impl Default for OutputSourceConnection {
    /// Returns the identifier for a new connection. Its address in memory would not repeat in a simulation.
    fn default() -> OutputSourceConnection {
        static NEXT: AtomicU32 = AtomicU32::new(1);
        OutputSourceConnection(NEXT.fetch_add(1, Ordering::Relaxed))
    }
}

/// A connection that was taken over while a task was writing to it.
pub(super) struct ReplacedConnection {
    epoch: u64,
    signal: Arc<ConnectionSignal>,
    why: CloseReasonFn,
}

/// Returns the reason for closing, given whether a DISCONNECT may follow.
type CloseReasonFn = fn(bool) -> BrokerCloseReason;

impl Client {
    /// Writes as much of the outbox as the socket accepts. The connection's task writes the rest. Returns what any task
    /// has written since the last count. If `timed` is set, the time until the rest is written is measured from `now`.
    ///
    /// Returns `None` if the caller has to flush again when other tasks that are ready have run. That is so if the last
    /// output came from a source other than this one: then more may follow, and one system call writes all of it.
    pub fn flush(&self, now: Instant, timed: bool, source: OutputSourceConnection) -> Option<WriteStats> {
        let mut state = self.lock();
        let postponed = state.try_postpone_output(source);
        if !postponed {
            flush(&mut state, now);
        }
        if timed && (postponed || state.blocked) {
            state.read_at.note(now);
        }
        (!postponed).then(|| state.take_written())
    }

    /// Like [`Client::flush`], for callers that cannot update the metrics. The next writer counts the output.
    pub fn flush_uncounted(&self, now: Instant) {
        if let Ok(mut state) = self.lock_without_unpacking() {
            flush(&mut state, now);
        }
    }

    /// Writes, with the transport of the connection's task, what other tasks could not write. If the transport does not
    /// accept everything, it has to wake that task later. Returns `None` if `epoch` is not the current connection.
    pub fn drain(
        &self,
        epoch: u64,
        write: &mut dyn FnMut(&[IoSlice<'_>]) -> io::Result<usize>,
        now: Instant,
    ) -> Option<WriteStats> {
        let mut state = self.lock();
        if state.epoch != epoch {
            return None;
        }
        if state.blocked && !state.flushing {
            state.blocked = false;
            write_with(&mut state, write, now);
        }
        Some(state.take_written())
    }
}

impl ClientState {
    fn defer_write_to_connection(&mut self) {
        self.blocked = true;
        if let Some(attachment) = &self.attachment {
            attachment.signal.waker.wake();
        }
    }

    /// Returns what was written since the last call.
    pub fn take_written(&mut self) -> WriteStats {
        let all = self.session.outbox().is_empty() && self.gated.is_none() && !self.flushing;
        WriteStats {
            bytes: std::mem::take(&mut self.written),
            packets: self.session.take_sent(),
            delay: if all { self.read_at.take() } else { None },
            all,
        }
    }

    /// Makes the connection's own task the only one that writes. Returns `false` and changes nothing while another task
    /// writes.
    pub fn reserve_writes_for_connection(&mut self) -> bool {
        self.blocked |= !self.flushing;
        !self.flushing
    }

    /// Returns whether only the beginning of a packet may have been written. Then the next byte on the connection must
    /// be from that packet.
    pub fn is_mid_packet_write(&self) -> bool {
        self.within_frame || self.flushing
    }

    /// Ends the current connection because the client has opened another one [MQTT-3.1.4-3].
    pub fn take_over(&mut self) {
        self.detach_and_close(|between_frames| BrokerCloseReason::TakenOver { between_frames });
    }

    /// Ends the current connection because an operator asked for it.
    pub fn kick(&mut self) {
        self.detach_and_close(|between_frames| BrokerCloseReason::Kicked { between_frames });
    }

    /// Detaches the connection from the session and tells it to end.
    fn detach_and_close(&mut self, why: CloseReasonFn) {
        let Some(AttachedConnection { signal, .. }) = self.attachment.take() else { return };
        if !self.flushing {
            return signal.close(why(!self.within_frame && !self.is_connack_gated()));
        }
        // Leave the closing to the task that is writing: only it will know whether its write ended between packets, so
        // that a DISCONNECT may follow.
        let former = ReplacedConnection { epoch: self.epoch, signal, why };
        if let Some(earlier) = self.former.replace(Box::new(former)) {
            earlier.signal.close((earlier.why)(false));
        }
    }

    /// Closes a connection that was taken over, after the last write to it.
    fn close_replaced_connection(&mut self, epoch: u64, between_frames: bool) {
        if let Some(former) = self.former.take_if(|former| former.epoch == epoch) {
            former.signal.close((former.why)(between_frames));
        }
    }

    /// Returns for how long the socket has not accepted output, if that is measured.
    pub(in crate::broker) fn write_blocked_for(&self, now: Instant) -> Option<Duration> {
        self.blocked.then(|| self.read_at.age(now)).flatten()
    }

    /// Makes the caller responsible for flushing the outbox. Returns `false` if another task already is. If that task
    /// has postponed its flush and the outbox has grown large, the caller takes over.
    pub fn touch(&mut self) -> bool {
        let takes_over = self.postponed && self.session.outbox_needs_flush();
        self.postponed &= !takes_over;
        !std::mem::replace(&mut self.touched, true) || takes_over
    }

    /// Returns whether to postpone output that came from `source`. This happens only once for each output, and never to
    /// answers to the client itself.
    fn try_postpone_output(&mut self, source: OutputSourceConnection) -> bool {
        let answers =
            || self.attachment.as_ref().is_some_and(|own| OutputSourceConnection::of(&own.signal) == source);
        if source == OutputSourceConnection::NONE
            || self.postponed
            || self.session.outbox_needs_flush()
            || answers()
        {
            return false;
        }
        let last = std::mem::replace(&mut self.last_source, source);
        self.postponed = last != source && last != OutputSourceConnection::NONE;
        self.postponed
    }
}

/// Writes as much as the socket accepts. Wakes the connection's task to write the rest.
fn flush(state: &mut ClientGuard<'_>, now: Instant) {
    state.touched = false;
    state.postponed = false;
    if state.flushing || state.blocked || state.output().is_empty() {
        return;
    }
    let Some(attachment) = &state.attachment else { return };
    if let Some(direct) = attachment.direct.clone() {
        write_with(state, &mut |slices| direct.try_write_vectored(slices), now);
        if state.blocked {
            state.defer_write_to_connection();
        }
    } else {
        state.defer_write_to_connection();
    }
}

/// Takes the outbox and writes it with the lock released. Repeats that if other tasks have appended more. Sets
/// `blocked` if the writer would block.
fn write_with(
    state: &mut ClientGuard<'_>,
    write: &mut dyn FnMut(&[IoSlice<'_>]) -> io::Result<usize>,
    now: Instant,
) {
    let epoch = state.epoch;
    state.flushing = true;
    let mut rounds = 0;
    while !state.output().is_empty() {
        if rounds == OUTBOX_WRITE_ROUNDS_MAX {
            // Other tasks append as fast as this one writes. Leave the rest to the connection's own task.
            state.flushing = false;
            state.defer_write_to_connection();
            return;
        }
        rounds += 1;
        let mut taken = state.output().take();
        if state.tap.is_some() {
            state.trace_written(&taken);
        }
        let length = taken.len();
        let result = state.unlocked(|| write_out(&mut taken, write));
        state.written += (length - taken.len()) as u64;
        if state.epoch != epoch {
            state.close_replaced_connection(epoch, taken.is_empty());
            taken.recycle();
            return;
        }
        let done = taken.is_empty();
        state.within_frame = !done;
        match result {
            Ok(()) if done => {
                taken.recycle();
                if state.session.handle_outbox_written(now) {
                    state.note_sent();
                }
                state.unthrottle();
            }
            Ok(()) => {
                if let Some(tap) = &mut state.tap {
                    tap.handle_unwritten_bytes(taken.len());
                }
                state.output().put_back(taken);
                state.flushing = false;
                state.blocked = true;
                return;
            }
            Err(_) => {
                taken.recycle();
                if let Some(attachment) = &state.attachment {
                    attachment.signal.handle_write_failed();
                }
                break;
            }
        }
    }
    state.flushing = false;
}

/// Writes until the outbox is empty or the writer would block.
pub fn write_out(
    outbox: &mut Outbox,
    write: &mut dyn FnMut(&[IoSlice<'_>]) -> io::Result<usize>,
) -> io::Result<()> {
    while !outbox.is_empty() {
        let (first, all) = outbox.first();
        let result = if all {
            write(&[IoSlice::new(first)])
        } else {
            let mut slices = [IoSlice::new(&[]); VECTORED_WRITE_SLICES_MAX];
            let count = outbox.slices(&mut slices);
            write(&slices[..count])
        };
        match result {
            Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
            Ok(count) => outbox.advance(count),
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => return Ok(()),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
    Ok(())
}
