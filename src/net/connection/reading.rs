//! Reads bytes, finds the packets in them, and passes these on.

use std::future::Future;
use std::ops::RangeInclusive;
use std::pin::{Pin, pin};
use std::task::{Context, Poll};

use bytes::{Buf, Bytes, BytesMut};
use rumormq_mqtt::codec::packet::{Packet, ProtocolVersion, ReasonCode};
use rumormq_mqtt::codec::{self, DecodeError, PlainAck};
use tokio::io::{AsyncRead, AsyncReadExt, ReadBuf};

use super::{ConnectionPhase, ConnectionTask, READ, READ_BUFFER, USUAL_READ_BYTES};
use crate::broker::context::FlushAndMetricsBatch;
use crate::broker::{ConnectRefused, PendingConnect};
use crate::net::progress::IncomingPacketProgress;
use crate::net::stop::ReadStopReason;
use crate::net::transport::ClientTransport;

/// Larger packets are read into their own memory.
const LARGE_PACKET_THRESHOLD_BYTES: usize = USUAL_READ_BYTES / 2;
/// Packets of these sizes cost little beside their system calls, so a poll reads and passes on all of them at once. That
/// gives a fifth more messages of 8 KiB a second.
const BULK_READ_PACKET_SIZES: RangeInclusive<usize> = 4 << 10..=LARGE_PACKET_THRESHOLD_BYTES;

impl<T: ClientTransport> ConnectionTask<T> {
    pub(super) fn poll_read(
        &mut self,
        cx: &mut Context<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Poll<Result<(), ReadStopReason>> {
        if std::mem::take(&mut self.held_back) {
            // The memory is that of a whole read, which may be several times as much as a packet in it.
            self.handle_buffered_packets(false, batch)?;
            return Poll::Ready(Ok(()));
        }
        if self.has_ended {
            return Poll::Ready(Err(ReadStopReason::Lost));
        }
        if !self.partial.is_empty()
            && self.frame_len(&self.partial)?.is_some_and(|length| length > LARGE_PACKET_THRESHOLD_BYTES)
        {
            return self.poll_read_large(cx, batch);
        }
        READ.with_borrow_mut(|memory| {
            // The rest of the last read comes before the new bytes.
            let begun = self.partial.len();
            memory[..begun].copy_from_slice(&self.partial);
            let mut buffer = ReadBuf::new(&mut memory[begun..self.read_size(batch)]);
            match Pin::new(&mut self.transport).poll_read(cx, &mut buffer) {
                Poll::Pending => return Poll::Pending,
                Poll::Ready(Err(_)) => return Poll::Ready(Err(ReadStopReason::Lost)),
                Poll::Ready(Ok(())) => {}
            }
            let count = buffer.filled().len();
            if count == 0 {
                return Poll::Ready(Err(ReadStopReason::Lost));
            }
            batch.bytes_in += count as u64;
            match self.handle_frames(&memory[..begun + count], None, batch)? {
                [] => self.partial = BytesMut::new(),
                rest => {
                    self.partial.clear();
                    self.partial.extend_from_slice(rest);
                }
            }
            Poll::Ready(Ok(()))
        })
    }

    /// Returns how much of the thread's buffer the next read may fill.
    fn read_size(&self, batch: &FlushAndMetricsBatch) -> usize {
        if !self.sends_bulk {
            return USUAL_READ_BYTES;
        }
        // The packets of one read must not fill the outbox of a subscriber that keeps up.
        let outbox_room = self.limits.session.max_outbox_bytes / 4;
        READ_BUFFER.saturating_sub(batch.bytes_in as usize).min(outbox_room).max(USUAL_READ_BYTES)
    }

    /// Continues to read a packet that is too large for the thread's buffer. It is read in place, so that its payload
    /// can be kept without copying.
    fn poll_read_large(
        &mut self,
        cx: &mut Context<'_>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Poll<Result<(), ReadStopReason>> {
        let length = self.frame_len(&self.partial)?.unwrap_or(0);
        let missing = length.saturating_sub(self.partial.len());
        // Before CONNECT is accepted, a connection gets no more memory than the client has already sent.
        let known = matches!(self.phase, ConnectionPhase::Open(_));
        self.partial.reserve(if known { missing } else { missing.min(self.partial.len()) });
        match pin!(self.transport.read_buf(&mut self.partial)).poll(cx) {
            Poll::Pending => return Poll::Pending,
            Poll::Ready(Err(_) | Ok(0)) => return Poll::Ready(Err(ReadStopReason::Lost)),
            Poll::Ready(Ok(count)) => batch.bytes_in += count as u64,
        }
        self.handle_buffered_packets(true, batch)?;
        Poll::Ready(Ok(()))
    }

    /// Handles the complete packets in `partial`. `may_share` says whether a large payload may keep its memory.
    fn handle_buffered_packets(
        &mut self,
        may_share: bool,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), ReadStopReason> {
        if self.frame_len(&self.partial)?.is_none_or(|length| self.partial.len() < length) {
            return Ok(());
        }
        let mut input = std::mem::take(&mut self.partial).freeze();
        let rest = self.handle_frames(&input, may_share.then_some(&input), batch)?;
        if self.held_back {
            input.advance(input.len() - rest.len());
            self.partial = input.into();
        } else {
            self.partial.extend_from_slice(rest);
        }
        Ok(())
    }

    /// Handles the complete packets in `input` until one has to wait, and returns the rest. If `input` is part of
    /// `memory`, large payloads are not copied.
    #[inline]
    fn handle_frames<'a>(
        &mut self,
        mut input: &'a [u8],
        memory: Option<&Bytes>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<&'a [u8], ReadStopReason> {
        while let Some((frame, rest)) =
            self.frame_len(input)?.and_then(|length| input.split_at_checked(length))
        {
            if let Some(rest) = self.handle_plain_acks(input, batch) {
                input = rest;
                continue;
            }
            match self.handle_frame(
                frame,
                memory.filter(|_| frame.len() > LARGE_PACKET_THRESHOLD_BYTES),
                batch,
            ) {
                Err(ReadStopReason::Wait) => {
                    self.held_back = true;
                    break;
                }
                result => result?,
            }
            input = rest;
        }
        Ok(input)
    }

    /// Handles acknowledgements at the beginning of `input` together, and returns the rest. Returns `None` if the first
    /// packet has to be handled by itself.
    #[inline]
    fn handle_plain_acks<'a>(
        &mut self,
        input: &'a [u8],
        batch: &mut FlushAndMetricsBatch,
    ) -> Option<&'a [u8]> {
        PlainAck::split(input)?;
        let rest = match &self.phase {
            ConnectionPhase::Open(open) if open.pace.is_none() => {
                open.client.handle_plain_acks(&self.broker, input, batch)
            }
            _ => input,
        };
        (rest.len() < input.len()).then(|| {
            self.note_whole_packet(batch);
            rest
        })
    }

    /// Returns the length of the first packet in `input`, if that is known already.
    #[inline]
    fn frame_len(&self, input: &[u8]) -> Result<Option<usize>, ReadStopReason> {
        match &self.phase {
            ConnectionPhase::Open(_) | ConnectionPhase::Closing { .. } => {
                codec::frame_len(input, self.limits.max_packet_size).map_err(ReadStopReason::Undecodable)
            }
            ConnectionPhase::Pending(pending) => self.frame_len_before_accept(input, Some(pending)),
            ConnectionPhase::Connecting => self.frame_len_before_accept(input, None),
        }
    }

    /// Like [`ConnectionTask::frame_len`], for a client that is not accepted yet.
    #[cold]
    fn frame_len_before_accept(
        &self,
        input: &[u8],
        pending: Option<&PendingConnect>,
    ) -> Result<Option<usize>, ReadStopReason> {
        let (max_packet_size, max_connect_size) = (self.limits.max_packet_size, self.limits.max_connect_size);
        if let Some(pending) = pending {
            let max = if pending.awaits_auth() { max_connect_size } else { max_packet_size };
            return codec::frame_len(input, max)
                .map_err(|error| ReadStopReason::refused(error.reason_code(), pending.version()));
        }
        if !codec::may_be_connect(input) {
            self.log_non_mqtt_protocol(input);
            return Err(ReadStopReason::Lost); // [MQTT-3.1.0-1]; there is no need to wait for the rest.
        }
        codec::frame_len(input, max_connect_size.min(max_packet_size))
            .map_err(|error| self.refuse_undecodable(input, error))
    }

    /// Returns how to end a connection whose first bytes cannot be decoded as a CONNECT. If they belong to a CONNECT,
    /// it is answered.
    pub(super) fn refuse_undecodable(&self, input: &[u8], error: DecodeError) -> ReadStopReason {
        let peer = self.transport.peer().map(tracing::field::display);
        tracing::info!(remote_address = peer, "client refused: its CONNECT is malformed: {error}");
        match codec::connect_version(input) {
            Some(version) => ReadStopReason::refused(error.reason_code(), version),
            None => ReadStopReason::Undecodable(error),
        }
    }

    /// Logs that a connection does not begin like MQTT.
    #[cold]
    fn log_non_mqtt_protocol(&self, input: &[u8]) {
        let what = match input {
            [0x16, ..] => {
                "it begins with TLS: let the client use a listener with TLS (mqtts, wss), or connect without TLS"
            }
            [b'G' | b'H' | b'P', ..] => {
                "it begins with HTTP: let the client use a listener for WebSocket (ws, wss)"
            }
            _ => "it does not begin with a CONNECT: check what connects to this port",
        };
        let peer = self.transport.peer().map(tracing::field::display);
        tracing::info!(remote_address = peer, "client refused: {what}");
    }

    fn handle_frame(
        &mut self,
        frame: &[u8],
        backing: Option<&Bytes>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), ReadStopReason> {
        let result = self.handle_packet(frame, backing, batch);
        if !matches!(result, Err(ReadStopReason::Wait)) {
            batch.count_packet(frame[0]);
            self.note_whole_packet(batch);
        }
        result
    }

    fn note_whole_packet(&mut self, batch: &FlushAndMetricsBatch) {
        self.last_read = batch.now;
        self.progress = IncomingPacketProgress::default();
    }

    fn handle_packet(
        &mut self,
        frame: &[u8],
        backing: Option<&Bytes>,
        batch: &mut FlushAndMetricsBatch,
    ) -> Result<(), ReadStopReason> {
        match &mut self.phase {
            ConnectionPhase::Open(open) => {
                if batch.is_used_up() || open.pace.as_ref().is_some_and(|pace| pace.is_used_up(batch.now)) {
                    return Err(ReadStopReason::Wait);
                }
                // The packet is large, so it is used where it was decoded.
                let decoded = codec::decode(frame, open.version);
                let packet = decoded.as_ref().map_err(|error| ReadStopReason::Undecodable(*error))?;
                if self.broker.route_barrier.must_wait(packet) {
                    self.waits = true;
                    return Err(ReadStopReason::Wait);
                }
                if open.client.awaits_authorization(&self.broker, packet, batch.now) {
                    return Err(ReadStopReason::Wait);
                }
                if let Some(pace) = &mut open.pace {
                    pace.count(frame, batch.now);
                }
                self.sends_bulk = BULK_READ_PACKET_SIZES.contains(&frame.len()) && open.pace.is_none();
                open.client.handle_packet(&self.broker, packet, backing, batch).map_err(ReadStopReason::End)
            }
            ConnectionPhase::Pending(pending) if pending.awaits_auth() => {
                let version = pending.version();
                let refuse = |reason| ReadStopReason::refused(reason, version);
                match codec::decode(frame, version).map_err(|error| refuse(error.reason_code()))? {
                    Packet::Auth(auth) => self
                        .broker
                        .connector
                        .handle_connect_auth(pending, &auth)
                        .map_err(|ConnectRefused(reason)| refuse(reason)),
                    Packet::Disconnect(_) => Err(ReadStopReason::Lost),
                    _ => Err(refuse(ReasonCode::ProtocolError)), // [MQTT-3.1.2-30]
                }
            }
            ConnectionPhase::Pending(_) => Err(ReadStopReason::Wait), // [MQTT-3.1.4-5]
            ConnectionPhase::Connecting => match codec::decode(frame, ProtocolVersion::V500) {
                Ok(Packet::Connect(connect)) => self.handle_connect(&connect, frame, batch),
                Ok(_) => Err(ReadStopReason::Lost), // [MQTT-3.1.0-1]
                Err(error) => Err(self.refuse_undecodable(frame, error)),
            },
            ConnectionPhase::Closing { .. } => Ok(()),
        }
    }
}
