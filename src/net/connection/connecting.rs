//! The time from accepting a connection to its CONNACK.

use std::pin::Pin;
use std::task::{Context, Poll};

use rumormq_machine::clock;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Connect, ProtocolVersion, ReasonCode};
use tokio::io::{AsyncRead, ReadBuf};

use super::{ConnectionPhase, ConnectionTask, NEVER, OpenConnectionState, READ, try_write};
use crate::broker::client::{AttachedConnection, write_out};
use crate::broker::connection::ClientConnection;
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::{
    AcceptedConnection, ConnectProgress, ConnectRefused, ConnectRequest, asks_for_compression,
};
use crate::net::pace::ConnectionRateLimits;
use crate::net::stop::{ConnectRefusal, ReadStopReason};
use crate::net::transport::ClientTransport;

/// Most bytes after CONNECT that are read before it is answered. If a client has sent more, the driver notices later
/// that it has closed the connection.
const READ_AHEAD_AFTER_CONNECT_MAX: usize = 4 << 10;
/// Length of the shortest CONNACK of 5.0.
const V5_CONNACK_BYTES_MIN: u32 = 5;

impl<T: ClientTransport> ConnectionTask<T> {
    pub(super) fn handle_connect(
        &mut self,
        connect: &Connect<'_>,
        frame: &[u8],
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), ReadStopReason> {
        let peer = self.transport.peer();
        self.broker.context.trace_connect(connect, peer);
        let result = self.begin_connect(connect, frame, batch);
        if let Some(refusal) = result.as_ref().err().and_then(ReadStopReason::refusal) {
            self.broker.context.trace_refused(connect.client_id, refusal.reason, peer);
            self.broker.context.note_refused(connect.client_id, peer, refusal.reason);
        }
        result
    }

    fn begin_connect(
        &mut self,
        connect: &Connect<'_>,
        frame: &[u8],
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), ReadStopReason> {
        let version = connect.version;
        if connect.properties.maximum_packet_size.is_some_and(|size| size.get() < V5_CONNACK_BYTES_MIN) {
            return Err(ReadStopReason::Lost); // No CONNACK would fit [MQTT-3.1.2-24].
        }
        let max_packet_size = connect.properties.maximum_packet_size.map_or(u32::MAX, |size| size.get());
        let refused = |reason| ReadStopReason::Refused(ConnectRefusal { reason, version, max_packet_size });
        let is_going = self.broker.intake.is_redirecting()
            || self.broker.context.phase() == rumormq_custody::NodePhase::Stopping;
        if self.permit.admits_consumer && self.broker.sessions.has_backlog(connect.client_id) {
            self.permit.open();
        }
        if !self.permit.is_open || is_going && !self.transport.is_internal() {
            return Err(refused(self.broker.intake.reason_to_go(ReasonCode::ServerBusy)));
        }
        // It would end the later connection, or its session. A client that still waits tries again.
        if !self.transport.is_internal()
            && self.broker.route_barrier.may_be_obsolete_connect(connect.client_id)
        {
            return Err(refused(ReasonCode::ServerBusy));
        }
        let certificate = self.transport.certificate().cloned();
        let attachment = AttachedConnection {
            certificate: certificate.clone(),
            direct: self.transport.direct().filter(|_| !asks_for_compression(connect)),
            signal: self.signal.clone(),
            peer: self.transport.peer(),
            listener: self.permit.listener.clone(),
            port: self.permit.port,
            waits_since: None,
        };
        let certificate = certificate.as_ref().and_then(|certificate| certificate.name.as_deref());
        let internal = self.transport.is_internal();
        let request = ConnectRequest {
            connect,
            frame,
            attachment,
            certificate,
            internal,
            is_local: self.permit.is_local,
        };
        match self.broker.connector.connect(request, batch) {
            Ok(ConnectProgress::Open(connected)) => self.open(version, connected, batch),
            Ok(ConnectProgress::Pending(pending)) => {
                // The search for the session plans with the present round trip, even if that shrinks meanwhile.
                let due = batch.now + self.broker.route_barrier.connect_session_move_timeout();
                let due = self.timer.deadline().max(clock::timer(due));
                self.timer.as_mut().reset(due);
                self.phase = ConnectionPhase::Pending(pending);
            }
            Err(ConnectRefused(reason)) => return Err(refused(reason)),
        }
        Ok(())
    }

    /// Continues a connect that waits.
    pub(super) fn poll_connect(
        &mut self,
        cx: &mut Context<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), ReadStopReason> {
        let ConnectionPhase::Pending(pending) = &mut self.phase else { return Ok(()) };
        let version = pending.version();
        // A node that stops has closed its clients' connections, and soon stores nothing any more.
        let progress = match self.broker.context.phase() == rumormq_custody::NodePhase::Stopping {
            true => Poll::Ready(Err(ConnectRefused(self.broker.intake.reason_to_go(ReasonCode::ServerBusy)))),
            false => self.broker.connector.poll_connect(pending, cx, batch),
        };
        match progress {
            Poll::Ready(Ok(connected)) => {
                self.open(version, connected, batch);
                self.hold()?;
            }
            Poll::Ready(Err(ConnectRefused(reason))) => {
                let max_packet_size = pending.max_packet_size();
                return Err(ReadStopReason::Refused(ConnectRefusal { reason, version, max_packet_size }));
            }
            Poll::Pending => {
                let transport = &mut self.transport;
                write_out(pending.outbox(), &mut |slices| try_write(transport, cx, slices))
                    .map_err(|_| ReadStopReason::Lost)?;
            }
        }
        Ok(())
    }

    /// Notices that a client has closed its connection while its CONNECT waits for an answer: then no client is left
    /// for the session. Bytes after CONNECT are kept until the answer. If they contain a complete packet, the client is
    /// served even if it has closed since, because it need not wait for CONNACK [MQTT-3.1.4-5].
    pub(super) fn poll_closed_before_connack(
        &mut self,
        cx: &mut Context<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), ReadStopReason> {
        let is_waiting = matches!(&self.phase, ConnectionPhase::Pending(pending) if !pending.awaits_auth());
        if is_waiting { self.read_ahead_for_eof(cx, batch) } else { Ok(()) }
    }

    /// Reads a few bytes without handling them, to see whether the end of the connection follows.
    pub(super) fn read_ahead_for_eof(
        &mut self,
        cx: &mut Context<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), ReadStopReason> {
        while !self.has_ended && self.partial.len() < READ_AHEAD_AFTER_CONNECT_MAX {
            let room = READ_AHEAD_AFTER_CONNECT_MAX - self.partial.len();
            let read = READ.with_borrow_mut(|memory| {
                let mut buffer = ReadBuf::new(&mut memory[..room]);
                let read = Pin::new(&mut self.transport).poll_read(cx, &mut buffer);
                self.partial.extend_from_slice(buffer.filled());
                read.map_ok(|()| buffer.filled().len())
            });
            match read {
                Poll::Pending => break,
                Poll::Ready(Err(_) | Ok(0)) => {
                    let first =
                        codec::frame_len(&self.partial, u32::MAX).map_err(|_| ReadStopReason::Lost)?;
                    let has_packet = first.is_some_and(|length| length <= self.partial.len());
                    if !has_packet {
                        return Err(ReadStopReason::Lost);
                    }
                    self.has_ended = true;
                }
                Poll::Ready(Ok(count)) => {
                    batch.bytes_in += count as u64;
                    self.held_back = true;
                    self.hold()?;
                }
            }
        }
        Ok(())
    }

    fn open(
        &mut self,
        version: ProtocolVersion,
        connected: AcceptedConnection,
        batch: &mut FlushAndMetricsBatch,
    ) {
        if connected.edge.is_some() {
            self.transport.tune_for_wan_link();
        }
        // The edge sees from the first byte of CONNACK whether this has worked.
        if connected.is_compressed {
            let _ = self.transport.enable_compression(&[]);
        }
        let silence_max = connected.silence_max;
        self.timer.as_mut().reset(clock::timer(clock::now() + silence_max.unwrap_or(NEVER)));
        self.limits = connected.limits.clone();
        let client = ClientConnection::of(&self.broker, connected);
        client.handle_opened(&self.broker, batch);
        let is_limited = !self.transport.is_internal();
        let pace = if is_limited { ConnectionRateLimits::of(&self.limits.rates, batch.now) } else { None };
        let open =
            OpenConnectionState { silence_max, remembers: false, close_put_off: 0, version, client, pace };
        self.phase = ConnectionPhase::Open(Box::new(open));
    }

    /// Updates the memory that this connection uses before its client is accepted. Returns an error if all such
    /// connections together use too much.
    pub(super) fn hold(&mut self) -> Result<(), ReadStopReason> {
        let bytes = match &self.phase {
            ConnectionPhase::Connecting => self.partial.capacity(),
            ConnectionPhase::Pending(pending) => self.partial.capacity() + pending.size(),
            ConnectionPhase::Open(_) | ConnectionPhase::Closing { .. } => 0,
        };
        if bytes == self.held {
            return Ok(());
        }
        if !self.broker.intake.connecting.change(self.held, bytes) {
            self.broker.context.metrics.connects.with_label_values(&["crowded_out"]).inc();
            return Err(ReadStopReason::Lost);
        }
        self.held = bytes;
        Ok(())
    }
}
