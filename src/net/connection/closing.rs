//! Ends a connection: tells the client why, if the protocol allows that, and writes the rest of its output.

use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::BytesMut;
use rumormq_custody::event::{SessionChange, SessionEvent};
use rumormq_machine::clock;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{
    ConnAck, Disconnect, Packet, Properties, PropertySet, ProtocolVersion, ReasonCode,
};
use rumormq_router::observation::trace::{self, Happening};
use rumormq_session::outbox::Outbox;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::{
    CLOSE_DEFERRALS_MAX, ConnectionPhase, ConnectionTask, READ, READS_PER_POLL, USUAL_READ_BYTES, try_write,
    wake_after_others,
};
use crate::broker::client::{BrokerCloseReason, write_out};
use crate::broker::connection::{ClientConnection, PacketCloseReason};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::{ConnectionEnding, DisconnectReason, Disconnected};
use crate::net::stop::{ConnectRefusal, ReadStopReason};
use crate::net::transport::ClientTransport;

/// Time for sending the last packets.
const CLOSE_FLUSH_TIMEOUT: Duration = Duration::from_secs(1);

impl<T: ClientTransport> ConnectionTask<T> {
    /// Returns the close that another task has requested, if it is to be handled now.
    pub(super) fn due_close(&self) -> Option<BrokerCloseReason> {
        self.signal.closing().filter(|_| !matches!(self.phase, ConnectionPhase::Closing { .. }))
    }

    /// Returns whether the close must wait until another task has written. After half a packet, no DISCONNECT with a
    /// server reference can be sent.
    pub(super) fn defer_close_while_writing(&mut self, why: BrokerCloseReason) -> bool {
        let (ConnectionPhase::Open(open), BrokerCloseReason::Leaving | BrokerCloseReason::ShuttingDown) =
            (&mut self.phase, why)
        else {
            return false;
        };
        let puts_off = open.close_put_off < CLOSE_DEFERRALS_MAX
            && !open.client.client.lock().reserve_writes_for_connection();
        open.close_put_off += u8::from(puts_off);
        puts_off
    }

    /// Handles a close that another task requested.
    pub(super) fn handle_close(&mut self, why: BrokerCloseReason, batch: &mut FlushAndMetricsBatch) {
        let reason = match why {
            BrokerCloseReason::TakenOver { between_frames: true } => Some(ReasonCode::SessionTakenOver),
            BrokerCloseReason::TakenOver { between_frames: false } | BrokerCloseReason::DiskFailed => None,
            BrokerCloseReason::Kicked { between_frames: true } => Some(ReasonCode::AdministrativeAction),
            BrokerCloseReason::Kicked { between_frames: false } => None,
            BrokerCloseReason::SubscriptionLost | BrokerCloseReason::AckWait => {
                Some(ReasonCode::QuotaExceeded)
            }
            BrokerCloseReason::Forbidden => Some(ReasonCode::NotAuthorized),
            BrokerCloseReason::CertificateRevoked => Some(ReasonCode::NotAuthorized),
            // 5.0 has 0x8A (Banned) for CONNACK only.
            BrokerCloseReason::Banned | BrokerCloseReason::Disabled => Some(ReasonCode::AdministrativeAction),
            BrokerCloseReason::TokenExpired => Some(ReasonCode::MaximumConnectTime),
            BrokerCloseReason::ShuttingDown => {
                Some(self.broker.intake.reason_to_go(ReasonCode::ServerShuttingDown))
            }
            BrokerCloseReason::Leaving => {
                Some(self.broker.intake.reason_to_move(ReasonCode::ServerShuttingDown))
            }
        };
        self.end(
            reason.map_or(ReadStopReason::Lost, |reason| {
                ReadStopReason::End(PacketCloseReason::Violation(reason))
            }),
            batch,
        );
    }

    /// Sends the last packet that the protocol allows, and tells the broker.
    pub(super) fn end(&mut self, stop: ReadStopReason, batch: &mut FlushAndMetricsBatch) {
        let mut rest = Outbox::default();
        match std::mem::replace(&mut self.phase, ConnectionPhase::Connecting) {
            ConnectionPhase::Open(open) => {
                let ClientConnection { client, epoch, .. } = &open.client;
                let reason = stop.reason();
                let mut state = client.lock();
                let superseded = state.epoch != *epoch;
                let interrupted = (state.is_mid_packet_write() || state.is_connack_gated()) && !superseded;
                let negotiated = state.session.negotiated().filter(|_| !superseded);
                let max_packet_size = negotiated.map_or(u32::MAX, |negotiated| negotiated.max_packet_size);
                if !superseded && !interrupted {
                    rest = state.output().take();
                    if client.is_traced() {
                        state.trace_written(&rest);
                    }
                    // From here on, no other task writes to the socket. It stays the client's connection until the
                    // broker has handled its end.
                    state.reserve_writes_for_connection();
                }
                drop(state);
                if let (Some(reason), false) = (reason, interrupted) {
                    let reference = self.server_reference(reason, Some(client.id()));
                    let properties = server_reference_properties(reference.as_deref());
                    let disconnect = Packet::Disconnect(Disconnect { reason, properties });
                    // 3.1.1 has no such packet. There, closing the connection has to be enough.
                    if codec::encode(&disconnect, open.version, max_packet_size, rest.buffer()).is_ok() {
                        self.broker.context.metrics.packets_out.disconnect.inc();
                        client.tell(|payload_max| {
                            trace::packet(Happening::Sent, client.id(), &disconnect, payload_max)
                        });
                    }
                }
                let ending = match stop {
                    ReadStopReason::End(PacketCloseReason::Disconnected(ending)) => ending,
                    _ => ConnectionEnding { publish_will: true, expiry_secs: None, cause: stop.cause() },
                };
                let peer = self.transport.peer();
                tracing::debug!(
                    client = client.id(),
                    peer = peer.map(tracing::field::display),
                    ?stop,
                    "connection ends"
                );
                self.broker.connector.disconnect(client, *epoch, ending, batch);
                let closing = self.signal.closing().map(DisconnectReason::of_close);
                let reason = closing.unwrap_or_else(|| stop.disconnect_reason());
                SessionEvent::emit(client.id(), || SessionChange::Closed { reason: reason.label() });
                self.broker.intake.note_disconnected(&Disconnected {
                    reason,
                    client: client.id(),
                    peer,
                    detail: stop.detail(),
                });
            }
            before @ (ConnectionPhase::Connecting | ConnectionPhase::Pending(_)) => {
                if let ConnectionPhase::Pending(mut pending) = before {
                    if let Some(refusal) = stop.refusal() {
                        let (id, peer) = (pending.client_id(), self.transport.peer());
                        self.broker.context.trace_refused(id, refusal.reason, peer);
                        self.broker.context.note_refused(id, peer, refusal.reason);
                    }
                    rest = pending.outbox().take(); // An AUTH that is half written must be completed.
                }
                if let Some(refusal) = stop.refusal() {
                    self.broker.context.metrics.connects.with_label_values(&["refused"]).inc();
                    self.refuse(refusal, &mut rest);
                }
                self.broker.context.count_disconnect(match stop {
                    ReadStopReason::Refused(_) => DisconnectReason::Refused,
                    _ => DisconnectReason::NotConnected,
                });
                let peer = self.transport.peer().map(tracing::field::display);
                tracing::debug!(peer, ?stop, "connection ends before CONNECT was accepted");
            }
            ConnectionPhase::Closing { rest: left, .. } => rest = *left,
        }
        self.phase = ConnectionPhase::Closing { rest: Box::new(rest), shut: false };
        self.partial = BytesMut::new();
        let _ = self.hold();
        self.timer.as_mut().reset(clock::timer(clock::now() + CLOSE_FLUSH_TIMEOUT));
    }

    /// Refuses a CONNECT. The server reference is included if it fits.
    ///
    /// A node that cannot serve a client just now only closes the connection, as 3.1.4 of both versions allows. MQTT.js never
    /// reconnects after a refusing CONNACK, whatever its reason code is.
    fn refuse(&self, refusal: ConnectRefusal, outbox: &mut Outbox) {
        let ConnectRefusal { reason, version, max_packet_size } = refusal;
        let reference = self.server_reference(reason, None).filter(|_| version == ProtocolVersion::V500);
        if refusal.is_passing() && reference.is_none() && !self.transport.is_internal() {
            return;
        }
        for properties in [server_reference_properties(reference.as_deref()), Properties::NONE] {
            // [MQTT-3.2.2-6]
            let connack = Packet::ConnAck(ConnAck { session_present: false, reason, properties });
            if codec::encode(&connack, version, max_packet_size, outbox.buffer()).is_ok() {
                self.broker.context.metrics.packets_out.connack.inc();
                return;
            }
        }
    }

    fn server_reference(&self, reason: ReasonCode, client: Option<&str>) -> Option<String> {
        // Other nodes are known by the address of this listener only.
        let is_first = self.permit.listener.as_deref() == Some("mqtt");
        self.broker.intake.server_reference(reason, client, is_first && self.transport.direct().is_some())
    }

    pub(super) fn poll_closing(&mut self, cx: &mut Context<'_>) -> Poll<()> {
        self.signal.release_input_waiters(usize::MAX);
        if self.timer.as_mut().poll(cx).is_ready() {
            return Poll::Ready(());
        }
        let ConnectionPhase::Closing { rest, shut } = &mut self.phase else { return Poll::Ready(()) };
        let transport = &mut self.transport;
        if !*shut {
            let written = write_out(rest, &mut |slices| try_write(transport, cx, slices));
            if written.is_err() {
                return Poll::Ready(());
            }
            if !rest.is_empty() {
                return Poll::Pending;
            }
            match Pin::new(&mut *transport).poll_shutdown(cx) {
                Poll::Pending => return Poll::Pending,
                Poll::Ready(Err(_)) => return Poll::Ready(()),
                Poll::Ready(Ok(())) => *shut = true,
            }
        }
        READ.with_borrow_mut(|memory| {
            for _ in 0..READS_PER_POLL {
                let mut buffer = ReadBuf::new(&mut memory[..USUAL_READ_BYTES]);
                match Pin::new(&mut *transport).poll_read(cx, &mut buffer) {
                    Poll::Pending => return Poll::Pending,
                    Poll::Ready(Ok(())) if !buffer.filled().is_empty() => {}
                    Poll::Ready(_) => return Poll::Ready(()),
                }
            }
            wake_after_others(cx);
            Poll::Pending
        })
    }
}

fn server_reference_properties(server: Option<&str>) -> Properties<'_> {
    PropertySet { server_reference: server, ..PropertySet::EMPTY }.into()
}
