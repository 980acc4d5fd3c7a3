//! Reads a link, and gives its frames to the parts of the node.

// This module handles input from other nodes, which must never cause a panic.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use bytes::BytesMut;
use rumormq_machine::clock;
use rumormq_stream::Received;
use rumormq_wire::frame::LinkFrame;
use rumormq_wire::gossip::RETAINED_SETS;
use rumormq_wire::kind;
use tokio::io::AsyncReadExt;
use tokio::time::timeout;

use super::link::RemoteEnd;
use super::routed::RoutedFrameHandlers;
use crate::hop::{HopDecoderOutput, HopRecordDecoder, SlowHopReader};
use crate::link::{LinkError, ReadHalf, RecordOpener, decode_frame_body, decrypt_received_into};
use crate::local_node::{FrameReceiver, LocalNode};
use crate::membership::{Link, Peer};
use crate::wan_link::WanLink;

/// Time between two checks whether to send an acknowledgement that is held back.
const DELAYED_ACK_CHECK_EVERY: Duration = Duration::from_millis(5);
/// A link counts as idle if its reader had to wait for this long.
const LINK_IDLE_AFTER: Duration = Duration::from_millis(5);
/// Most bytes that are read at once.
const LINK_READ_BYTES_MAX: usize = 256 << 10;

/// The bytes that arrive on a link.
pub struct LinkInput {
    pub read: ReadHalf,
    pub opener: Option<RecordOpener>,
    /// Bytes that were read and are not decrypted yet. `plain` has the decrypted bytes that are not handled yet.
    pub sealed: BytesMut,
    pub plain: Vec<u8>,
}

/// The reading end of a link.
pub struct LinkReader<'a> {
    local: &'a Arc<dyn LocalNode>,
    link: &'a Arc<Link>,
    /// The peer at the other end, and the handler of its own frames. `None` on a WAN link, where all frames are routed.
    direct: Option<(Arc<Peer>, Box<dyn FrameReceiver>)>,
    routed: RoutedFrameHandlers,
    /// The decoder of records, and the beginning of a record whose end has not arrived.
    records: (HopRecordDecoder, Vec<u8>),
    /// The decoder of the chunked format, which the other end uses while it finds the link slow.
    streams: Option<Box<SlowHopReader>>,
    is_compressed: bool,
}

impl<'a> LinkReader<'a> {
    pub fn new(local: &'a Arc<dyn LocalNode>, link: &'a Arc<Link>, is_compressed: bool) -> LinkReader<'a> {
        let (routed, records) = Default::default();
        LinkReader { local, link, direct: None, routed, records, streams: None, is_compressed }
    }

    /// Accepts the frames of a peer in this site. `received` is the position in its stream.
    pub fn accept_frames_from(&mut self, peer: Arc<Peer>, received: Received) {
        let handler =
            self.local.clone().open_receiver(peer.clone(), self.link.incarnation_id.clone(), received, false);
        self.direct = Some((peer, handler));
    }

    /// Reads until the link fails.
    pub async fn run(mut self, end: &RemoteEnd, input: LinkInput) -> Result<(), LinkError> {
        let LinkInput { mut read, mut opener, mut sealed, mut plain } = input;
        let (mut handled, mut is_partial, mut count) = (clock::now(), false, 0);
        loop {
            decrypt_received_into(&mut opener, &mut sealed, &mut plain)?;
            let (now, mut rest) = (clock::now(), &plain[..]);
            match end {
                RemoteEnd::Peer(_) => self.handle_frames(&mut rest, is_partial, now)?,
                RemoteEnd::Site(wan_link) => {
                    self.link.note_heard(now);
                    wan_link.counters.received.fetch_add(count as u64, Ordering::Relaxed);
                    while self.handle_chunks(&mut rest, Some(wan_link), clock::now())? {
                        tokio::task::yield_now().await;
                    }
                }
            }
            plain.drain(..plain.len() - rest.len());
            is_partial = !plain.is_empty() || !sealed.is_empty() || !self.records.1.is_empty();
            self.link.is_within_frame.store(is_partial, Ordering::Relaxed);
            if plain.is_empty() && plain.capacity() > 4 * LINK_READ_BYTES_MAX {
                plain = Vec::new();
            }
            // However much there is to read, the writer and other tasks get a chance to run. On an idle link they do
            // anyway, and yielding would wake another thread.
            if now < handled + LINK_IDLE_AFTER {
                tokio::task::yield_now().await;
            }
            handled = clock::now();
            count = self.read(&mut read, &mut sealed).await?;
            if count == 0 {
                return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
            }
        }
    }

    /// Waits for bytes, and sends the acknowledgements that were held back for long enough.
    async fn read(&mut self, read: &mut ReadHalf, sealed: &mut BytesMut) -> io::Result<usize> {
        sealed.reserve(LINK_READ_BYTES_MAX);
        while self.direct.iter().any(|(_, handler)| handler.is_held()) || self.routed.is_held() {
            if let Ok(count) = timeout(DELAYED_ACK_CHECK_EVERY, read.read_buf(sealed)).await {
                return count;
            }
            self.answer(|handler| handler.poll_delayed_ack(clock::now()).unwrap_or_default());
            self.routed.send_delayed_acks(self.local, self.link, clock::now());
        }
        read.read_buf(sealed).await
    }

    /// Handles and removes all complete frames. `was_partial` says that the read before has ended within a frame.
    fn handle_frames(
        &mut self,
        frames: &mut &[u8],
        was_partial: bool,
        now: Instant,
    ) -> Result<(), LinkError> {
        if self.link.handle_read(was_partial, now) {
            self.local.transport.wake_topology_task();
        }
        self.direct.iter_mut().for_each(|(_, handler)| handler.begin(now));
        let result = self.handle_complete_frames(frames, true, now);
        self.answer(|handler| handler.finish(now));
        self.report_background(now);
        result
    }

    /// Tells the replicated sets when a background frame begins and ends.
    fn report_background(&self, now: Instant) {
        let awaits = self.streams.as_ref().is_some_and(|it| it.awaits_background());
        if self.link.awaits_background.swap(awaits, Ordering::Relaxed) != awaits {
            let (peer, sets) = (&self.link.incarnation_id, if awaits { &RETAINED_SETS[..] } else { &[] });
            self.local.with_sets(now, |it| {
                // A link that was replaced must not hold back the requests on its successor.
                if self.local.context.peers.link_to(&peer.name).is_some_and(|it| it.id == self.link.id) {
                    it.node().handle_arriving_delta(peer, sets);
                }
            });
        }
    }

    /// Sends the frames that `take` gets from the frame handler back to the peer. Does nothing on a WAN link.
    fn answer(&mut self, take: impl FnOnce(&mut dyn FrameReceiver) -> Vec<u8>) {
        if let Some((peer, handler)) = &mut self.direct
            && let answers @ [_, ..] = &take(&mut **handler)[..]
        {
            peer.send_on_link(&self.link.incarnation_id, |out| out.extend_from_slice(answers));
        }
    }

    /// Handles the complete frames at the beginning of `frames`, and removes them. `has_records` allows the frames that
    /// contain other frames; these must not be nested.
    fn handle_complete_frames(
        &mut self,
        frames: &mut &[u8],
        has_records: bool,
        now: Instant,
    ) -> Result<(), LinkError> {
        while let Some((mut frame, length)) = LinkFrame::parse(frames)? {
            *frames = frames.get(length..).unwrap_or_default();
            match frame.kind {
                kind::RECORDS if has_records => self.handle_records(frame.body, now)?,
                kind::CHUNKS if has_records && frame.body.is_empty() => self.streams = None,
                kind::CHUNKS if has_records => while self.handle_chunks(&mut frame.body, None, now)? {},
                _ => self.handle_frame(frame, now)?,
            }
        }
        Ok(())
    }

    fn handle_records(&mut self, records: &[u8], now: Instant) -> Result<(), LinkError> {
        let (mut decoder, mut stream) = std::mem::take(&mut self.records);
        if !records.is_empty() {
            stream.extend_from_slice(records);
            decoder.read(&mut stream, |decoded| self.handle_decoded(decoded, None, now))?;
            self.records = (decoder, stream);
        }
        Ok(())
    }

    /// Handles a bounded part of `input`. Returns whether another call may find more.
    fn handle_chunks(
        &mut self,
        input: &mut &[u8],
        wan_link: Option<&WanLink>,
        now: Instant,
    ) -> Result<bool, LinkError> {
        let mut streams = match self.streams.take() {
            Some(streams) => streams,
            None => Box::new(SlowHopReader::new(self.is_compressed)?),
        };
        let has_more = streams.read(input, |decoded| self.handle_decoded(decoded, wan_link, now));
        self.streams = Some(streams);
        has_more
    }

    fn handle_decoded(
        &mut self,
        decoded: HopDecoderOutput<'_>,
        wan_link: Option<&WanLink>,
        now: Instant,
    ) -> Result<(), LinkError> {
        match (decoded, wan_link) {
            (HopDecoderOutput::Frames(head, mut frames), _) if head.is_direct() => {
                self.handle_complete_frames(&mut frames, false, now)?
            }
            (HopDecoderOutput::Frames(head, frames), _) => {
                self.routed.handle(self.local, self.link, head, frames, now)
            }
            (HopDecoderOutput::Control(control), Some(wan_link)) => {
                self.local.handle_control(wan_link, control, now)?
            }
            (HopDecoderOutput::Control(_), None) => return Err(LinkError::MalformedFrame(kind::RECORDS)),
        }
        Ok(())
    }

    fn handle_frame(&mut self, frame: LinkFrame<'_>, now: Instant) -> Result<(), LinkError> {
        let (local, link) = (self.local, self.link);
        let (peer, handler) = self.direct.as_mut().ok_or(LinkError::UnknownFrame(frame.kind))?;
        if handler.handle_frame(frame, now)? {
            return Ok(());
        }
        match frame.kind {
            kind::GOSSIP => {
                local.handle_gossip(&link.incarnation_id, decode_frame_body(frame)?, frame.body.len(), now)?
            }
            kind::PING => {
                let sent_micros = decode_frame_body(frame)?;
                link.with_pings(|pings| pings.pong_due = Some(sent_micros));
            }
            kind::PONG => local.handle_pong(link, link.handle_pong(decode_frame_body(frame)?, now), now),
            kind::WANT_QUIC => {
                peer.gauge.lock().handle_quic_request(now);
                local.transport.wake_topology_task();
            }
            _ if frame.skip_if_unknown => {}
            unknown => return Err(LinkError::UnknownFrame(unknown)),
        }
        Ok(())
    }
}
