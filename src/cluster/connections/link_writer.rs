//! Writes the frames of a link, and its pings.

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::io::AsyncWriteExt;
use tokio::time::timeout;

use crate::cluster::hop::{Batch, Packer};
use crate::cluster::link::{LinkError, LossProbes, RecordSealer, WriteHalf};
use crate::cluster::membership::{Link, Peer};
use crate::cluster::sets::LINKS;
use crate::cluster::wire::forward::append_small;
use crate::cluster::wire::frame::Frame;
use crate::cluster::wire::kind;
use crate::cluster::wire::relay::RoutedHead;
use crate::machine::clock;

/// The bytes of other nodes' frames in one write, unless this node's own have taken more in the write before.
const PASSING_MIN: usize = 64 << 10;
/// On a thin network, the heads and acknowledgements of packets cost more than small frames. So after a write of fewer bytes than
/// this, frames gather for two round trips, up to this time.
const SMALL_WRITE: usize = 1000;
const GATHER_MAX: Duration = Duration::from_millis(250);
/// Most capacity that an idle link keeps in a buffer.
const CAPACITY_KEPT: usize = 256 << 10;

/// Writes the queued frames, and the pings that are due.
pub async fn write_frames(
    peer: Arc<Peer>,
    link: Arc<Link>,
    mut write: WriteHalf,
    mut sealer: Option<RecordSealer>,
) -> Result<(), LinkError> {
    let (mut frames, mut sealed, mut own_bytes) = (Vec::new(), Vec::new(), 0);
    let mut packer = Packer::new(RoutedHead::direct(link.replica.clone()));
    let mut probes = LossProbes::new(clock::now());
    let probe = tokio::time::sleep_until(link.started.into());
    tokio::pin!(probe);
    loop {
        let mut due = false;
        tokio::select! {
            () = link.wake.notified() => {}
            () = &mut probe, if probes.due().is_some() => {
                due = probes.handle_due(link.heard(), round_trip(&link), clock::now());
                if let Some(due) = probes.due() {
                    probe.as_mut().reset(due.into());
                }
            }
        }
        loop {
            let now = clock::now();
            let batch = take_batch(&peer, &link, &mut frames, own_bytes.max(PASSING_MIN), now)?;
            own_bytes = batch.own.len() + batch.carried.iter().map(|(_, frames)| frames.len()).sum::<usize>();
            let is_routed = !batch.carried.is_empty() || !batch.passing.is_empty();
            let content = if is_routed { Content::Questions } else { Content::of(batch.own) };
            packer.pack(batch, now);
            let Some(pings) = add_ping(&link, &mut frames, content, std::mem::take(&mut due), now) else {
                break;
            };
            if pings || content > Content::Probes {
                let was_due = probes.due();
                probes.handle_written(round_trip(&link), pings || content == Content::Questions, now);
                if let Some(due) = probes.due().filter(|_| was_due.is_none()) {
                    probe.as_mut().reset(due.into());
                }
            }
            tracing::trace!(to = %link.replica.name, frames = ?kinds_and_lengths(&frames), "write");
            match &mut sealer {
                None => write_within(&mut write, &link, &frames).await?,
                Some(sealer) => {
                    sealed.clear();
                    sealer.seal(&frames, &mut sealed)?;
                    write_within(&mut write, &link, &sealed).await?;
                }
            }
            link.sent.add_write(packer.take_content(&frames), frames.len().max(sealed.len()));
            let network = link.pings.lock().network;
            if network.is_thin && frames.len() < SMALL_WRITE {
                tokio::time::sleep((2 * network.shortest()).min(GATHER_MAX)).await;
            }
        }
        for buffer in [&mut frames, &mut sealed] {
            if buffer.capacity() > CAPACITY_KEPT {
                *buffer = Vec::new();
            }
        }
    }
}

/// Takes the frames for one write, with about `passing_bytes` of other nodes. They are taken in the opposite order of that
/// in which they are written, so that a frame overtakes none that it must follow.
fn take_batch<'a>(
    peer: &Peer,
    link: &Link,
    own: &'a mut Vec<u8>,
    passing_bytes: usize,
    now: Instant,
) -> Result<Batch<'a>, LinkError> {
    let mut dropped = 0;
    let passing = link.passing.lock().take(passing_bytes, &mut dropped, now);
    if dropped > 0 {
        peer.counters.passed_link_full.inc_by(dropped);
    }
    own.clear();
    if !peer.take_queue(link.id, own, now) {
        return Err(LinkError::Superseded);
    }
    Ok(Batch { carried: link.carried.take(link.id, now), own, passing })
}

/// The frames of a write, by how much they expect an answer.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Content {
    /// Only pongs and messages of the membership. A ping behind each would keep an idle link busy.
    Probes,
    /// Frames that the peer does not answer.
    Answers,
    Questions,
}

impl Content {
    fn of(mut frames: &[u8]) -> Content {
        let mut content = Content::Probes;
        while let Ok(Some((frame, length))) = Frame::parse(frames) {
            match frame.kind {
                kind::PONG | kind::MEMBERSHIP => {}
                kind::FORWARD_ACK | kind::LETTER_ACK | kind::SHARE_REPORT_ACK | kind::ANSWER => {
                    content = Content::Answers
                }
                kind::GOSSIP if !expects_answer(frame) => content = Content::Answers,
                _ => return Content::Questions,
            }
            frames = frames.get(length..).unwrap_or_default();
        }
        content
    }
}

/// Returns whether a message of the sets is a request, or a delta that is acknowledged. It begins with its variant and its set.
fn expects_answer(frame: Frame<'_>) -> bool {
    const DELTA: u8 = 0;
    const PULL: u8 = 2;
    matches!(*frame.body, [DELTA | PULL, set, ..] if set != LINKS.0)
}

/// Appends a ping if one is due, and returns whether it has. Returns `None` if there is nothing to write.
fn add_ping(
    link: &Link,
    frames: &mut Vec<u8>,
    content: Content,
    is_probe: bool,
    now: Instant,
) -> Option<bool> {
    let mut pings = link.pings.lock();
    (!frames.is_empty() || is_probe || pings.is_wanted()).then_some(())?;
    let is_due = pings.handle_write(content == Content::Questions, is_probe, now);
    if is_due {
        append_small(frames, kind::PING, &(clock::since(link.started).as_micros() as u64));
    }
    if pings.poll_earlier() {
        link.wake_watch.notify_one();
    }
    Some(is_due)
}

fn kinds_and_lengths(mut frames: &[u8]) -> Vec<(u8, usize)> {
    let next = || {
        let (frame, length) = Frame::parse(frames).ok()??;
        frames = frames.get(length..)?;
        Some((frame.kind, length))
    };
    std::iter::from_fn(next).collect()
}

/// Returns the round trip without losses, and with the queue of the network.
fn round_trip(link: &Link) -> Duration {
    let network = link.pings.lock().network;
    (link.round_trip() + network.queueing).max(network.delay)
}

/// Writes and flushes the bytes. A peer that does not read for too long counts as silent.
async fn write_within(write: &mut WriteHalf, link: &Link, bytes: &[u8]) -> Result<(), LinkError> {
    let (mut rest, patience) = (bytes, link.pings.lock().write_patience());
    while !rest.is_empty() {
        let count = timeout(patience, write.write(rest)).await.map_err(|_| LinkError::Silent)??;
        if count == 0 {
            return Err(io::Error::from(io::ErrorKind::WriteZero).into());
        }
        // The transport was full, and the peer has made room.
        if rest.len() < bytes.len() {
            link.pings.lock().handle_progress(clock::now());
        }
        rest = rest.get(count..).unwrap_or_default();
    }
    Ok(timeout(patience, write.flush()).await.map_err(|_| LinkError::Silent)??)
}
