//! Drives one link, from a connected stream to its end.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::BytesMut;
use tokio::io::AsyncReadExt;
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::frame_handler::FrameHandler;
use super::line;
use super::link_watch::watch;
use super::link_writer::write_frames;
use super::routed::RoutedInbound;
use crate::cluster::Cluster;
use crate::cluster::hop::{Decoded, Decoder};
use crate::cluster::link::{
    Accepts, Connection, Established, GossipDecoder, LinkError, Preamble, ReadHalf, RecordOpener,
    exchange_preambles, open_into, read_body, shake_hands_with,
};
use crate::cluster::membership::{Link, Peer};
use crate::cluster::sets::Introduction;
use crate::cluster::wire::forward::append_small;
use crate::cluster::wire::frame::Frame;
use crate::cluster::wire::kind;
use crate::machine::{clock, spawn_in};

/// Longest time for the handshake.
const HANDSHAKE_MAX: Duration = Duration::from_secs(5);
/// The round trips that are added to it. A handshake that is given up on a full network has only added to the load.
const HANDSHAKE_ROUND_TRIPS: u32 = 32;
/// That time where the network may not be measured yet: for the first link that a node dials, and in a cluster with sites.
const FAR_HANDSHAKE_MAX: Duration = Duration::from_secs(15);
/// Time between two checks whether to send an acknowledgement that is held back.
const HELD_CHECK_EVERY: Duration = Duration::from_millis(5);
/// A link counts as idle if its reader had to wait for this long.
const IDLE_AFTER: Duration = Duration::from_millis(5);
/// Most bytes that are read at once.
const READ_MAX: usize = 256 << 10;

/// Runs a link until it ends. `accepts` is given if this node has dialled `remote`.
pub async fn run(
    cluster: Arc<Cluster>,
    Connection { mut stream, carrier }: Connection,
    remote: SocketAddr,
    accepts: Option<Accepts<'_>>,
) -> Result<(), LinkError> {
    let (began, dialled) = (clock::now(), accepts.is_some());
    let credentials = cluster.transport.credentials();
    let mut greeted_as = None;
    let shake = async {
        let theirs = exchange_preambles(&mut stream, &credentials).await?;
        if theirs == Preamble::INVITATION && !dialled {
            cluster.transport.handle_invited(stream, remote).await;
            return Ok(None);
        }
        let hello = || greeted_as.insert(cluster.hello()).clone();
        shake_hands_with(stream, theirs, accepts, &credentials, hello).await.map(Some)
    };
    let is_first = dialled && !cluster.context.has_links();
    let limit = if is_first || cluster.context.has_sites() { FAR_HANDSHAKE_MAX } else { HANDSHAKE_MAX };
    let shake = cluster.transport.within(limit, HANDSHAKE_ROUND_TRIPS, shake);
    let established = if dialled {
        shake.await.map_err(|_| LinkError::Silent)??
    } else {
        let place = cluster.transport.handshakes().enter();
        tokio::select! {
            established = shake => established.map_err(|_| LinkError::Late)??,
            () = place.lost() => return Err(LinkError::CrowdedOut),
        }
    };
    greeted_as.iter().for_each(|own| {
        cluster.context.counters.sent.membership().inc_by(credentials.handshake_len(own) as u64)
    });
    let Some(mut established) = established else { return Ok(()) };
    let Some(own) = greeted_as else { return Err(LinkError::Superseded) };
    if established.hello.site.name != own.site.name {
        let opening = line::Opening { established, own, dialled, took: clock::since(began), carrier };
        return Box::pin(line::run(cluster, opening)).await;
    }
    // A handshake takes about two round trips, and may be all that is known of the network.
    cluster.transport.handle_round_trip(clock::since(began) / 2);
    let (link, gossip) =
        cluster.admit_link(&own.replica, &mut established, &carrier, dialled, clock::since(began))?;
    let _carrier = carrier.into_link();
    let Established { stream, sealer, opener, input, plain, hello, .. } = established;
    let (peer, received) = cluster.handle_link_up(&{ own }.replica, &hello, &link, gossip)?;
    cluster.transport.locator.handle_link(&hello, remote, dialled);
    cluster.transport.note_present(clock::now());
    let is_known = hello.listens_at.contains(&remote)
        || cluster.context.members.address_of(&link.replica) == Some(remote);
    let is_translated = !dialled && !is_known;
    let (read, write) = stream.into_halves();
    let reader = Reader {
        cluster: &cluster,
        peer: &peer,
        link: &link,
        frame_handler: FrameHandler::new(&cluster, peer.clone(), link.replica.clone(), received, false),
        records: Default::default(),
        routed: RoutedInbound::default(),
        gossip: GossipDecoder::default(),
        opener,
        input,
        plain,
        is_partial: false,
    };
    let _up = Up { cluster: &cluster, peer: &peer, link: &link };
    cluster.paths.review(clock::now());
    // The reader wakes the writer for each answer. If they were one task, that task would wake itself, and for that the
    // runtime wakes another thread. The writer ends when the set is dropped.
    let mut writer = JoinSet::new();
    spawn_in(&mut writer, write_frames(peer.clone(), link.clone(), write, sealer));
    tokio::select! {
        result = reader.run(read) => result,
        error = watch(&cluster, &peer, &link, is_translated) => Err(error),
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

struct Reader<'a> {
    cluster: &'a Arc<Cluster>,
    peer: &'a Arc<Peer>,
    link: &'a Arc<Link>,
    frame_handler: FrameHandler,
    /// The decoder of records, and the beginning of a record whose end has not arrived.
    records: (Decoder, Vec<u8>),
    routed: RoutedInbound,
    gossip: GossipDecoder,
    opener: Option<RecordOpener>,
    input: BytesMut,
    plain: Vec<u8>,
    /// Whether the last read has ended within a frame.
    is_partial: bool,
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
                if !self.is_held() {
                    break read.read_buf(&mut self.input).await?;
                }
                match timeout(HELD_CHECK_EVERY, read.read_buf(&mut self.input)).await {
                    Ok(count) => break count?,
                    Err(_) => self.acknowledge_held(clock::now()),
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
        let mut rest = &plain[..];
        if self.link.handle_read(self.is_partial, now) {
            self.cluster.transport.review_topology();
        }
        self.frame_handler.begin(now);
        let result = self.handle_each(&mut rest, true, now);
        let used = plain.len() - rest.len();
        let answers = self.frame_handler.finish(now);
        if !answers.is_empty() {
            self.peer.send_on_link(&self.link.replica, |out| out.extend_from_slice(&answers));
        }
        self.plain = plain;
        self.plain.drain(..used);
        self.is_partial = !self.plain.is_empty() || !self.input.is_empty() || !self.records.1.is_empty();
        if self.plain.is_empty() && self.plain.capacity() > 4 * READ_MAX {
            self.plain = Vec::new();
        }
        result
    }

    /// Handles the complete frames at the beginning of `frames`, and removes them. Records contain no records.
    fn handle_each(&mut self, frames: &mut &[u8], has_records: bool, now: Instant) -> Result<(), LinkError> {
        while let Some((frame, length)) = Frame::parse(frames)? {
            *frames = frames.get(length..).unwrap_or_default();
            match frame.kind {
                kind::RECORDS if has_records => self.handle_records(frame.body, now)?,
                _ => self.handle_frame(frame, now)?,
            }
        }
        Ok(())
    }

    fn handle_records(&mut self, records: &[u8], now: Instant) -> Result<(), LinkError> {
        let (mut decoder, mut stream) = std::mem::take(&mut self.records);
        if records.is_empty() {
            return Ok(());
        }
        stream.extend_from_slice(records);
        decoder.read(&mut stream, |decoded| match decoded {
            Decoded::Frames(head, mut frames) if head.is_direct() => {
                self.handle_each(&mut frames, false, now)
            }
            Decoded::Frames(head, frames) => {
                self.routed.handle(self.cluster, self.link, head, frames, now);
                Ok(())
            }
            Decoded::Control(_) => Err(LinkError::MalformedFrame(kind::RECORDS)),
        })?;
        self.records = (decoder, stream);
        Ok(())
    }

    /// Sends the acknowledgements that were held back for long enough.
    fn acknowledge_held(&mut self, now: Instant) {
        if let Some(answer) = self.frame_handler.held_answer(now) {
            self.peer.send_on_link(&self.link.replica, |out| out.extend_from_slice(&answer));
        }
        self.routed.acknowledge_held(self.cluster, self.link, now);
    }

    fn is_held(&self) -> bool {
        self.frame_handler.is_held() || self.routed.is_held()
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
