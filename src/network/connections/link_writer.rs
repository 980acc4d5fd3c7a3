//! Writes a link. A fast one gets its frames as they are. A slow one gets them gathered, in
//! [streams](crate::hop) that let urgent frames overtake, compressed, and when the
//! [send window](crate::window) has room.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use futures_util::future::OptionFuture;
use rumormq_gossip::probe::NetworkConditions;
use rumormq_machine::clock;
use rumormq_wire::relay::RoutedHead;
use rumormq_wire::{BytesByPurpose, TrafficPurpose, frame, kind};
use tokio::io::AsyncWriteExt;
use tokio::time::{sleep, sleep_until, timeout};

use super::link::RemoteEnd;
use super::link_source::{OutgoingFrameSource, WriteReplyExpectation};
use super::wan_pacing::{WanWritePacer, pieces_at_rate, wan_coalescing_delay};
use crate::context::NetworkContext;
use crate::hop::{
    CompressionWindow, HopWrite, HopWriteLimits, HopWriteSize, NON_URGENT_WRITE_BYTES_MAX,
    RelayedFrameDedupEncoder, SlowHopWriter,
};
use crate::link::{LinkError, RecordSealer, TransportHandle, WriteHalf};
use crate::link_state::is_slow;
use crate::local_node::LocalNode;
use crate::membership::Link;
use crate::wan_link::WanLink;
use crate::window::{FULL_WRITE_BYTES_MIN, SendClass, SendDemand, SendGrant, SentPiece};

/// On a recently congested network, packet headers and acknowledgements cost more than small frames. So after a write
/// of fewer bytes than this, the writer collects frames.
const COALESCE_WRITES_BELOW_BYTES: usize = 1000;
/// The longest time for that within a site.
const ANSWER_COALESCE_MAX: Duration = Duration::from_millis(25);
/// TCP needs about so many round trips to learn that a network has become slow.
const TCP_ADAPTS_WITHIN_ROUND_TRIPS: u32 = 8;
/// Most capacity that an idle link keeps in a buffer.
const IDLE_LINK_BUFFER_CAPACITY_MAX: usize = 256 << 10;

/// The writing end of a link.
pub struct LinkWriter {
    context: Arc<NetworkContext>,
    source: OutgoingFrameSource,
    carrier: TransportHandle,
    compression: Option<CompressionWindow>,
    packer: RelayedFrameDedupEncoder,
    /// The bytes of this node's own frames in the last write. Relayed frames get as many bytes in the next one.
    own_bytes: usize,
    /// The encoder of the chunked format, in which urgent frames overtake long ones. It is used while the link is slow.
    streams: Option<Box<SlowHopWriter>>,
    part_size: HopWriteSize,
    /// When to ask the window again for room, unless the writer is woken before.
    ask_again: Option<Instant>,
    wan_pacer: WanWritePacer,
    /// Whether the link has carried a long frame so fast that nothing needs to overtake one.
    is_proven: bool,
    /// When the link last had a reason to let TCP back off, until some round trips have passed.
    backs_off: Option<Instant>,
}

impl LinkWriter {
    pub fn new(
        local: &Arc<dyn LocalNode>,
        link: Arc<Link>,
        end: RemoteEnd,
        carrier: TransportHandle,
        is_compressed: bool,
    ) -> LinkWriter {
        let compression =
            if let RemoteEnd::Site(_) = end { CompressionWindow::Large } else { CompressionWindow::Small };
        LinkWriter {
            packer: RelayedFrameDedupEncoder::new(RoutedHead::direct(link.incarnation_id.clone())),
            ask_again: None,
            wan_pacer: WanWritePacer::new(link.started),
            context: local.context.clone(),
            source: OutgoingFrameSource::new(local, link, end),
            carrier,
            compression: is_compressed.then_some(compression),
            own_bytes: 0,
            streams: None,
            part_size: HopWriteSize::FIRST,
            is_proven: false,
            backs_off: None,
        }
    }

    /// Writes until the link fails.
    pub async fn run(
        mut self,
        mut write: WriteHalf,
        mut sealer: Option<RecordSealer>,
    ) -> Result<(), LinkError> {
        let (link, mut frames, mut sealed) = (self.source.link.clone(), Vec::new(), Vec::new());
        let mut probe = std::pin::pin!(sleep_until(clock::timer(link.started)));
        loop {
            let due = self.source.probes.due().map(clock::timer);
            if let Some(due) = due.filter(|due| *due != probe.deadline()) {
                probe.as_mut().reset(due);
            }
            let ask_again = OptionFuture::from(self.ask_again.take().map(|at| sleep_until(clock::timer(at))));
            tokio::select! {
                Some(()) = ask_again => {}
                () = link.wake.notified() => {}
                () = &mut probe, if due.is_some() => self.source.handle_probe_due(&self.context.loss_probes, clock::now()),
            }
            let mut steady = Duration::ZERO;
            while let Some(content) = self.poll_write(&mut frames, clock::now())? {
                sealed.clear();
                sealer.iter_mut().try_for_each(|sealer| sealer.seal(&frames, &mut sealed))?;
                self.write(&mut write, if sealer.is_some() { &sealed } else { &frames }, content).await?;
                if let Some(time) = self.coalescing_delay_after(frames.len(), &mut steady) {
                    sleep(time).await;
                }
            }
            for buffer in [&mut frames, &mut sealed] {
                if buffer.capacity() > IDLE_LINK_BUFFER_CAPACITY_MAX {
                    *buffer = Vec::new();
                }
            }
        }
    }

    /// Puts the bytes of the next write into `out`, and returns their counts by purpose. Returns `None` if nothing
    /// waits.
    fn poll_write(&mut self, out: &mut Vec<u8>, now: Instant) -> Result<Option<BytesByPurpose>, LinkError> {
        let network = self.source.link.pings.lock().network;
        let is_slow = matches!(self.source.end, RemoteEnd::Site(_)) || is_slow(network);
        self.is_proven &= !is_slow;
        out.clear();
        let content = match &self.streams {
            None if !is_slow => self.pack_frames(out, now)?,
            Some(streams)
                if !is_slow
                    && streams.background.is_empty()
                    && (self.is_proven
                        || !streams.has_more() && !streams.waiting_classes().contains(&true)) =>
            {
                self.switch_to_whole_frames(out, now)?
            }
            _ => self.pack_streams(out, is_slow, now)?,
        };
        self.adapt_retransmissions(network, out.len(), now);
        match self.source.is_superseded {
            true => Err(LinkError::Superseded),
            false => Ok((!out.is_empty()).then_some(content)),
        }
    }

    /// Lets TCP back off if its timeout may be shorter than the queue, because it would repeat each packet six times. That is so
    /// when the node has left a LAN, and after a full packet on a slow network within the site: other nodes may have sent one, too.
    fn adapt_retransmissions(&mut self, network: NetworkConditions, written: usize, now: Instant) {
        let is_in_site = matches!(self.source.end, RemoteEnd::Peer(_));
        let may_queue = network.is_lan_doubtful
            || network.is_mute
            || is_in_site && is_slow(network) && written >= FULL_WRITE_BYTES_MIN;
        let is_owed =
            |at: &Instant| self.source.link.pings.lock().unanswered_since.is_some_and(|since| since <= *at);
        let is_recent =
            |at: &Instant| now < *at + TCP_ADAPTS_WITHIN_ROUND_TRIPS * network.delay || is_owed(at);
        let backs_off = may_queue.then_some(now).or(self.backs_off.filter(is_recent));
        if std::mem::replace(&mut self.backs_off, backs_off).is_some() != backs_off.is_some() {
            self.carrier.back_off_at_once(backs_off.is_some());
        }
    }

    fn pack_frames(&mut self, out: &mut Vec<u8>, now: Instant) -> Result<BytesByPurpose, LinkError> {
        let batch = self.source.take_batch(out, self.own_bytes.max(NON_URGENT_WRITE_BYTES_MAX), now);
        self.own_bytes =
            batch.own.len() + batch.carried.iter().map(|(_, frames)| frames.len()).sum::<usize>();
        // A short round trip says nothing about bandwidth, so long frames go in pieces until the link has proved fast.
        if !self.is_proven && batch.has_long_frame() {
            self.source.put_back(batch.passing, now);
            self.source.enqueue(&batch.carried, batch.own, now);
            out.clear();
            return self.pack_streams(out, false, now);
        }
        self.packer.pack(batch, now);
        Ok(self.packer.take_byte_counts(out))
    }

    fn pack_streams(
        &mut self,
        out: &mut Vec<u8>,
        is_slow: bool,
        now: Instant,
    ) -> Result<BytesByPurpose, LinkError> {
        let link = self.source.link.clone();
        let mut streams = match self.streams.take() {
            Some(streams) => streams,
            None => {
                self.carrier.keep_short(true);
                Box::new(SlowHopWriter::new(self.compression, link.started)?)
            }
        };
        streams.background.is_open = is_slow;
        link.has_unsent.store(true, Ordering::Relaxed);
        let write = match self.source.end.clone() {
            RemoteEnd::Peer(_) => self.pack_for_peer(&mut streams, out, now)?,
            RemoteEnd::Site(wan_link) => self.pack_for_site(&mut streams, &wan_link, out, now)?,
        };
        link.has_long_frame.store(streams.has_long_frame_pending(), Ordering::Relaxed);
        link.has_unsent.store(streams.waiting_classes().contains(&true), Ordering::Relaxed);
        self.streams = Some(streams);
        self.source.count_outdated(write.dropped);
        Ok(write.content)
    }

    /// Packs the answers for a peer, and the bytes for which the window has room.
    fn pack_for_peer(
        &mut self,
        streams: &mut SlowHopWriter,
        out: &mut Vec<u8>,
        now: Instant,
    ) -> Result<HopWrite, LinkError> {
        let link = self.source.link.clone();
        streams.encode(self.part_size, &link.passing, &mut self.source, now);
        let grant = self.request_room(streams.waiting_classes(), now);
        let mut write = match grant {
            Some(grant) => {
                (self.part_size, self.is_proven) = (HopWriteSize::of(grant), grant.is_proven_fast);
                streams.poll_granted_write(grant, &link.passing, &mut self.source, now)?
            }
            None if streams.has_answer() || self.source.has_ping() => {
                streams.poll_write(HopWriteLimits::default())?
            }
            None => return Ok(HopWrite::default()),
        };
        append_chunks(out, &write.bytes)?;
        let chunks = out.len();
        let needs_ping = write.takes_room && link.window.needs_ping(chunks, write.has_question);
        let content =
            if write.has_question { WriteReplyExpectation::Questions } else { WriteReplyExpectation::Probes };
        let has_ping = self.source.append_pings(out, content, needs_ping, now);
        write.content.add(TrafficPurpose::Membership, out.len() - chunks);
        if write.takes_room || has_ping {
            let class = grant.map_or(SendClass::Control, |it| it.class);
            link.window.handle_written(link.id, SentPiece { class, bytes: out.len(), has_ping }, now);
        }
        tracing::trace!(to = %link.incarnation_id.name, bytes = out.len(), ?grant, has_ping, window = link.window.size(), "piece");
        Ok(write)
    }

    fn pack_for_site(
        &mut self,
        streams: &mut SlowHopWriter,
        wan_link: &WanLink,
        out: &mut Vec<u8>,
        now: Instant,
    ) -> Result<HopWrite, LinkError> {
        let is_held = self.wan_pacer.poll_hold(wan_link, streams.has_long_frame_pending(), now);
        streams.encode(self.part_size, &wan_link.link.passing, &mut self.source, now);
        let mut write = streams.poll_write(streams.limits_of_encoded_size(is_held))?;
        self.wan_pacer.handle_packed(write.bytes.len(), now);
        wan_link.counters.plain.fetch_add(write.plain as u64, Ordering::Relaxed);
        *out = std::mem::take(&mut write.bytes);
        Ok(write)
    }

    fn request_room(&mut self, classes: [bool; SendClass::ALL.len()], now: Instant) -> Option<SendGrant> {
        let link = &self.source.link;
        // The link's own shortest round trip may be that of a former network.
        let network = link.pings.lock().network;
        let demand = SendDemand {
            classes,
            shortest: network.shortest(),
            is_shortest_doubtful: network.is_shortest_doubtful,
            queueing: network.is_thin.then_some(network.queueing),
        };
        let grant = link.window.request(link.id, &link.wake, demand, now);
        self.ask_again = grant.err().flatten();
        grant.ok()
    }

    /// Switches from the chunked format back to whole frames. All waiting frames go first, so that none is overtaken.
    fn switch_to_whole_frames(
        &mut self,
        out: &mut Vec<u8>,
        now: Instant,
    ) -> Result<BytesByPurpose, LinkError> {
        let (Some(mut streams), link) = (self.streams.take(), &self.source.link) else {
            return Ok(BytesByPurpose::default());
        };
        streams.background.is_open = false;
        streams.encode(HopWriteSize::WHOLE, &link.passing, &mut (), now);
        let mut write = streams.poll_write(HopWriteLimits {
            control: true,
            others: usize::MAX,
            forwards: usize::MAX,
            urgent_forwards: usize::MAX,
            background: 0,
        })?;
        self.source.count_outdated(write.dropped);
        append_chunks(out, &write.bytes)?;
        frame::append(out, kind::CHUNKS, false, |_| ())?;
        write.content.add(TrafficPurpose::Membership, frame::HEAD_LEN);
        link.has_long_frame.store(false, Ordering::Relaxed);
        link.has_unsent.store(false, Ordering::Relaxed);
        link.window.handle_link_gone(link.id, now);
        self.carrier.keep_short(false);
        Ok(write.content)
    }

    /// Writes bytes, no faster than the rate limit of a WAN link allows.
    async fn write(
        &mut self,
        write: &mut WriteHalf,
        bytes: &[u8],
        content: BytesByPurpose,
    ) -> Result<(), LinkError> {
        let link = &self.source.link;
        let RemoteEnd::Site(wan_link) = &self.source.end else {
            write_with_timeout(write, link, bytes).await?;
            link.sent.add_write(content, bytes.len());
            return Ok(());
        };
        let began = clock::now();
        for (piece, takes) in pieces_at_rate(bytes, wan_link.rate) {
            let next = takes.map(|takes| clock::now() + takes);
            write_with_timeout(write, link, piece).await?;
            link.sent.add_write(content, piece.len());
            wan_link.counters.sent.fetch_add(piece.len() as u64, Ordering::Relaxed);
            if let Some(next) = next {
                sleep_until(clock::timer(next)).await;
            }
        }
        if let Some(streams) = &self.streams
            && let Some(began) = self.wan_pacer.take_start_of_write(began)
        {
            self.part_size.handle_written(streams.has_more(), clock::since(began));
        }
        Ok(())
    }

    /// Returns how long to collect frames after a write of `written` bytes. On a WAN link, `steady` grows with each small write
    /// in a row.
    fn coalescing_delay_after(&self, written: usize, steady: &mut Duration) -> Option<Duration> {
        self.streams.as_ref().filter(|streams| !streams.has_more())?;
        let (link, is_small) = (&self.source.link, written < COALESCE_WRITES_BELOW_BYTES);
        let RemoteEnd::Site(wan_link) = &self.source.end else {
            // A pong and the acknowledgements of one frame then share a packet. A longer wait would look like a queue.
            let network = link.pings.lock().network;
            let may_wait = network.is_thin && is_small && !link.has_unsent.load(Ordering::Relaxed);
            return may_wait.then(|| (network.shortest() / 2).min(ANSWER_COALESCE_MAX));
        };
        Some(wan_coalescing_delay(wan_link, is_small, steady))
    }
}

impl Drop for LinkWriter {
    fn drop(&mut self) {
        let link = &self.source.link;
        link.window.handle_link_gone(link.id, clock::now());
    }
}

fn append_chunks(out: &mut Vec<u8>, bytes: &[u8]) -> Result<(), frame::FrameError> {
    bytes
        .chunks(NON_URGENT_WRITE_BYTES_MAX)
        .try_for_each(|it| frame::append(out, kind::CHUNKS, false, |out| out.extend_from_slice(it)))
}

/// Writes and flushes the bytes. A peer that does not read for too long counts as silent.
async fn write_with_timeout(write: &mut WriteHalf, link: &Link, bytes: &[u8]) -> Result<(), LinkError> {
    let (mut rest, patience) = (bytes, link.pings.lock().blocked_write_timeout());
    while !rest.is_empty() {
        let count = timeout(patience, write.write(rest)).await.map_err(|_| LinkError::Silent)??;
        if count == 0 {
            return Err(io::Error::from(io::ErrorKind::WriteZero).into());
        }
        // The send buffer was full and has taken more bytes, which shows that the peer is reading.
        if rest.len() < bytes.len() {
            link.pings.lock().handle_progress(clock::now());
        }
        rest = rest.get(count..).unwrap_or_default();
    }
    Ok(timeout(patience, write.flush()).await.map_err(|_| LinkError::Silent)??)
}
