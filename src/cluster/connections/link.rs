//! Drives one link, from a connected stream to its end.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::BytesMut;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::task::JoinSet;
use tokio::time::{MissedTickBehavior, timeout};

use super::frame_handler::FrameHandler;
use super::line;
use super::relayed::{Relayed, RoutedInbound};
use crate::cluster::Cluster;
use crate::cluster::link::{
    Established, GossipDecoder, LinkError, LossProbes, ReadHalf, RecordOpener, RecordSealer, WriteHalf,
    open_into, read_body, shake_hands,
};
use crate::cluster::membership::{Link, Peer};
use crate::cluster::sets::Introduction;
use crate::cluster::wire::forward::append_small;
use crate::cluster::wire::frame::Frame;
use crate::cluster::wire::kind;
use crate::cluster::wire::relay::{self, RoutedHead};
use crate::machine::clock;
use crate::machine::socket::SocketStream;

/// Longest time for the handshake.
const HANDSHAKE_MAX: Duration = Duration::from_secs(5);
/// That time in a cluster with sites, where the connection may become a line.
const FAR_HANDSHAKE_MAX: Duration = Duration::from_secs(15);
/// A link on which nothing arrives for this long is closed. Relays are used sooner.
const SILENCE_MAX: Duration = Duration::from_secs(15);
/// Longest time between two pings. Both ends send them.
const PING_INTERVAL: Duration = Duration::from_millis(550);
/// After this time, a ping is sent together with other frames. On an idle link these are the digests, one in 500 ms. Then
/// the ping needs no packet of its own, and its answer saves the [probe](LossProbes) for the digest.
const PING_ALONG_AFTER: Duration = Duration::from_millis(400);
/// Time between two checks whether to send an acknowledgement that is held back.
const HELD_CHECK_EVERY: Duration = Duration::from_millis(5);
/// A link counts as idle if its reader had to wait for this long.
const IDLE_AFTER: Duration = Duration::from_millis(5);
/// Most bytes that are read at once.
const READ_MAX: usize = 256 << 10;

/// Runs a link until it ends. `dialled` says whether this node opened the connection.
pub async fn run(cluster: Arc<Cluster>, stream: SocketStream, dialled: bool) -> Result<(), LinkError> {
    stream.repeat_evenly();
    let (socket, began) = (stream.control(), clock::now());
    let credentials = cluster.transport.credentials();
    let mut greeted_as = None;
    let shake = shake_hands(stream, dialled, &credentials, || {
        let hello = cluster.hello();
        greeted_as = Some(hello.clone());
        hello
    });
    let shake = timeout(if cluster.context.has_sites() { FAR_HANDSHAKE_MAX } else { HANDSHAKE_MAX }, shake);
    let established = if dialled {
        shake.await.map_err(|_| LinkError::Silent)??
    } else {
        let place = cluster.transport.handshakes().enter();
        tokio::select! {
            established = shake => established.map_err(|_| LinkError::Late)??,
            () = place.lost() => return Err(LinkError::CrowdedOut),
        }
    };
    let Some(own) = greeted_as else { return Err(LinkError::Superseded) };
    if established.hello.site.name != own.site.name {
        let opening = line::Opening { established, own, dialled, took: clock::since(began), socket };
        return Box::pin(line::run(cluster, opening)).await;
    }
    drop(socket);
    let Established { stream, sealer, opener, input, plain, hello, protocol, certificates } = established;
    let (link, gossip) = cluster.admit_link(&own.replica, &hello, protocol, dialled, certificates)?;
    let (peer, received) = cluster.handle_link_up(&{ own }.replica, &hello, &link, gossip)?;
    let (read, write) = stream.into_halves();
    let reader = Reader {
        cluster: &cluster,
        peer: &peer,
        link: &link,
        frame_handler: FrameHandler::new(&cluster, peer.clone(), link.replica.clone(), received, false),
        relayed: Relayed::default(),
        routed: RoutedInbound::default(),
        gossip: GossipDecoder::default(),
        opener,
        input,
        plain,
    };
    let _up = Up { cluster: &cluster, peer: &peer, link: &link };
    // The reader wakes the writer for each answer. If they were one task, that task would wake itself, and for that the
    // runtime wakes another thread. The writer ends when the set is dropped.
    let mut writer = JoinSet::new();
    writer.spawn(write_frames(peer.clone(), link.clone(), write, sealer));
    tokio::select! {
        result = reader.run(read) => result,
        Some(result) = writer.join_next() => result.map_err(io::Error::from)?,
        () = link.closed.notified() => Err(LinkError::Superseded),
    }
}

/// Tells the cluster when the link's task ends, in whichever way.
struct Up<'a> {
    cluster: &'a Cluster,
    peer: &'a Peer,
    link: &'a Link,
}

impl Drop for Up<'_> {
    fn drop(&mut self) {
        self.cluster.handle_link_down(self.peer, self.link);
    }
}

/// Writes the queued frames, and pings at intervals.
async fn write_frames(
    peer: Arc<Peer>,
    link: Arc<Link>,
    mut write: WriteHalf,
    mut sealer: Option<RecordSealer>,
) -> Result<(), LinkError> {
    let (mut frames, mut sealed, mut relayed) = (Vec::new(), Vec::new(), Vec::new());
    let mut ping = tokio::time::interval(PING_INTERVAL);
    ping.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut pinged = clock::now();
    let mut probes = LossProbes::new(clock::now());
    let probe = tokio::time::sleep_until(link.started.into());
    tokio::pin!(probe);
    loop {
        let mut due = false;
        tokio::select! {
            () = link.wake.notified() => {}
            _ = ping.tick() => due = true,
            () = &mut probe, if probes.due().is_some() => {
                due = probes.handle_due(link.heard(), link.round_trip(), clock::now());
                if let Some(due) = probes.due() {
                    probe.as_mut().reset(due.into());
                }
            }
        }
        loop {
            let now = clock::now();
            frames.clear();
            if !peer.take_queue(link.id, &mut frames, now) {
                return Err(LinkError::Superseded);
            }
            if link.carried.is_any() {
                // Relayed frames are taken after the peer's own frames, and written before them: the peer passes them
                // on before it reads what this node told it later.
                link.carried.take(link.id, &mut relayed, now);
                relayed.append(&mut frames);
                std::mem::swap(&mut frames, &mut relayed);
            }
            due |= now >= pinged + PING_ALONG_AFTER && !frames.is_empty() && !is_pong(&frames);
            if std::mem::take(&mut due) {
                pinged = now;
                ping.reset();
                let sent_micros = clock::since(link.started).as_micros() as u64;
                append_small(&mut frames, kind::PING, &sent_micros);
            }
            if frames.is_empty() {
                break;
            }
            if !is_pong(&frames) {
                let was_due = probes.due();
                probes.handle_written(link.round_trip(), clock::now());
                if let Some(due) = probes.due().filter(|_| was_due.is_none()) {
                    probe.as_mut().reset(due.into());
                }
            }
            match &mut sealer {
                None => write_within(&mut write, &frames).await?,
                Some(sealer) => {
                    sealed.clear();
                    sealer.seal(&frames, &mut sealed)?;
                    write_within(&mut write, &sealed).await?;
                }
            }
        }
        for buffer in [&mut frames, &mut sealed, &mut relayed] {
            if buffer.capacity() > READ_MAX {
                *buffer = Vec::new();
            }
        }
    }
}

/// Returns whether these frames are only the answer to a ping. The peer does not answer it, so no answer is awaited.
fn is_pong(frames: &[u8]) -> bool {
    let first = Frame::parse(frames).ok().flatten();
    first.is_some_and(|(frame, length)| frame.kind == kind::PONG && length == frames.len())
}

/// Writes and flushes the bytes. A peer that does not read for too long counts as silent.
async fn write_within(write: &mut WriteHalf, bytes: &[u8]) -> Result<(), LinkError> {
    let written = async {
        write.write_all(bytes).await?;
        write.flush().await
    };
    Ok(timeout(SILENCE_MAX, written).await.map_err(|_| LinkError::Silent)??)
}

struct Reader<'a> {
    cluster: &'a Arc<Cluster>,
    peer: &'a Arc<Peer>,
    link: &'a Arc<Link>,
    frame_handler: FrameHandler,
    relayed: Relayed,
    routed: RoutedInbound,
    gossip: GossipDecoder,
    opener: Option<RecordOpener>,
    input: BytesMut,
    plain: Vec<u8>,
}

impl Reader<'_> {
    async fn run(mut self, mut read: ReadHalf) -> Result<(), LinkError> {
        let mut handled = clock::now();
        loop {
            open_into(&mut self.opener, &mut self.input, &mut self.plain)?;
            let now = clock::now();
            self.handle_frames(now)?;
            // However much there is to read, the writer and other tasks get a chance to run. On an idle link they do
            // anyway, and yielding would wake another thread.
            if now < handled + IDLE_AFTER {
                tokio::task::yield_now().await;
            }
            handled = clock::now();
            self.input.reserve(READ_MAX);
            let count = loop {
                let patience = if self.is_held() { HELD_CHECK_EVERY } else { SILENCE_MAX };
                match timeout(patience, read.read_buf(&mut self.input)).await {
                    Ok(count) => break count?,
                    Err(_) if self.is_held() => self.acknowledge_held(clock::now()),
                    Err(_) => return Err(LinkError::Silent),
                }
            };
            if count == 0 {
                return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into());
            }
        }
    }

    /// Handles all complete frames.
    fn handle_frames(&mut self, now: Instant) -> Result<(), LinkError> {
        let plain = std::mem::take(&mut self.plain);
        let mut used = 0;
        self.link.note_heard(now);
        self.frame_handler.begin(now);
        let result = loop {
            match Frame::parse(plain.get(used..).unwrap_or_default()) {
                Ok(Some((frame, length))) => {
                    used += length;
                    if let Err(error) = self.handle_frame(frame, now) {
                        break Err(error);
                    }
                }
                Ok(None) => break Ok(()),
                Err(error) => break Err(error.into()),
            }
        };
        let answers = self.frame_handler.finish(now);
        if !answers.is_empty() {
            self.peer.send_on_link(&self.link.replica, |out| out.extend_from_slice(&answers));
        }
        self.plain = plain;
        self.plain.drain(..used);
        if self.plain.is_empty() && self.plain.capacity() > 4 * READ_MAX {
            self.plain = Vec::new();
        }
        result
    }

    /// Sends the acknowledgements that were held back for long enough.
    fn acknowledge_held(&mut self, now: Instant) {
        if let Some(answer) = self.frame_handler.held_answer(now) {
            self.peer.send_on_link(&self.link.replica, |out| out.extend_from_slice(&answer));
        }
        self.relayed.acknowledge_held((self.peer, self.link), now);
        self.routed.acknowledge_held(self.cluster, |head, it| self.peer.pass_routed(head, it), now);
    }

    fn is_held(&self) -> bool {
        self.frame_handler.is_held() || self.relayed.is_held() || self.routed.is_held()
    }

    fn handle_frame(&mut self, frame: Frame<'_>, now: Instant) -> Result<(), LinkError> {
        if self.frame_handler.handle_frame(self.cluster, frame, now)? {
            return Ok(());
        }
        match frame.kind {
            kind::GOSSIP => {
                let message = self.gossip.read(frame)?;
                Ok(self.cluster.handle_gossip(&self.link.replica, message, frame.body.len(), now)?)
            }
            kind::PING => {
                let sent_micros: u64 = read_body(frame)?;
                self.peer.send_on_link(&self.link.replica, |out| {
                    append_small(out, kind::PONG, &sent_micros);
                });
                Ok(())
            }
            kind::PONG => {
                let sent_micros: u64 = read_body(frame)?;
                let round_trip = self.link.handle_pong(sent_micros, now);
                self.cluster.handle_pong(self.link, round_trip, now);
                Ok(())
            }
            kind::RELAY => self.cluster.context.pass_on(&self.link.replica, frame.body),
            kind::RELAYED => self.relayed.handle(self.cluster, (self.peer, self.link), frame.body, now),
            kind::ROUTED => {
                let read = relay::read::<RoutedHead>(frame.body);
                let (head, frames) = read.ok_or(LinkError::MalformedFrame(frame.kind))?;
                self.routed.handle(
                    self.cluster,
                    &head,
                    frames,
                    |head, it| self.peer.pass_routed(head, it),
                    now,
                );
                Ok(())
            }
            kind::INTRODUCTIONS => {
                let introductions: Vec<Introduction> = read_body(frame)?;
                self.cluster.sets.handle_introductions(introductions);
                Ok(())
            }
            _ if frame.skip_if_unknown => Ok(()),
            unknown => Err(LinkError::UnknownFrame(unknown)),
        }
    }
}
