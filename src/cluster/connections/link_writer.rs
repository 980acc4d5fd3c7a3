//! Writes the frames of a link, and its pings.

use std::io;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::io::AsyncWriteExt;
use tokio::time::{MissedTickBehavior, timeout};

use crate::cluster::hop::{Batch, Packer};
use crate::cluster::link::{LinkError, LossProbes, RecordSealer, WriteHalf};
use crate::cluster::membership::{Link, Peer};
use crate::cluster::wire::forward::append_small;
use crate::cluster::wire::frame::Frame;
use crate::cluster::wire::kind;
use crate::cluster::wire::relay::RoutedHead;
use crate::machine::clock;

/// A link on which nothing arrives for this long is closed. Other paths are used sooner.
pub const SILENCE_MAX: Duration = Duration::from_secs(15);
/// Longest time between two pings. Both ends send them.
const PING_INTERVAL: Duration = Duration::from_millis(550);
/// After this time, a ping is sent together with other frames. On an idle link these are the digests, one in 500 ms. Then
/// the ping needs no packet of its own, and its answer saves the [probe](LossProbes) for the digest.
const PING_ALONG_AFTER: Duration = Duration::from_millis(400);
/// The bytes of other nodes' frames in one write, unless this node's own have taken more in the write before.
const PASSING_MIN: usize = 64 << 10;
/// Most capacity that an idle link keeps in a buffer.
const CAPACITY_KEPT: usize = 256 << 10;

/// Writes the queued frames, and pings at intervals.
pub async fn write_frames(
    peer: Arc<Peer>,
    link: Arc<Link>,
    mut write: WriteHalf,
    mut sealer: Option<RecordSealer>,
) -> Result<(), LinkError> {
    let (mut frames, mut sealed, mut own_bytes) = (Vec::new(), Vec::new(), 0);
    let mut packer = Packer::new(RoutedHead::direct(link.replica.clone()));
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
            let batch = take_batch(&peer, &link, &mut frames, own_bytes.max(PASSING_MIN), now)?;
            own_bytes = batch.own.len() + batch.carried.iter().map(|(_, frames)| frames.len()).sum::<usize>();
            let is_routed = !batch.carried.is_empty() || !batch.passing.is_empty();
            let awaits_answer = is_routed || !batch.own.is_empty() && !is_pong(batch.own);
            packer.pack(batch, now);
            let pings = std::mem::take(&mut due) || awaits_answer && now >= pinged + PING_ALONG_AFTER;
            if pings {
                pinged = now;
                ping.reset();
                let sent_micros = clock::since(link.started).as_micros() as u64;
                append_small(&mut frames, kind::PING, &sent_micros);
            }
            if frames.is_empty() {
                break;
            }
            if pings || awaits_answer {
                let was_due = probes.due();
                probes.handle_written(link.round_trip(), clock::now());
                if let Some(due) = probes.due().filter(|_| was_due.is_none()) {
                    probe.as_mut().reset(due.into());
                }
            }
            match &mut sealer {
                None => write_within(&mut write, &link, &frames).await?,
                Some(sealer) => {
                    sealed.clear();
                    sealer.seal(&frames, &mut sealed)?;
                    write_within(&mut write, &link, &sealed).await?;
                }
            }
            link.sent.add_write(packer.take_content(&frames), frames.len().max(sealed.len()));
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

/// Returns whether these frames are only the answer to a ping. The peer does not answer it, so no answer is awaited.
fn is_pong(frames: &[u8]) -> bool {
    let first = Frame::parse(frames).ok().flatten();
    first.is_some_and(|(frame, length)| frame.kind == kind::PONG && length == frames.len())
}

/// Writes and flushes the bytes. A peer that does not read for too long counts as silent.
async fn write_within(write: &mut WriteHalf, link: &Link, bytes: &[u8]) -> Result<(), LinkError> {
    let mut rest = bytes;
    while !rest.is_empty() {
        let count = timeout(SILENCE_MAX, write.write(rest)).await.map_err(|_| LinkError::Silent)??;
        if count == 0 {
            return Err(io::Error::from(io::ErrorKind::WriteZero).into());
        }
        // The transport was full, and the peer has made room.
        if rest.len() < bytes.len() {
            link.note_moved(clock::now());
        }
        rest = rest.get(count..).unwrap_or_default();
    }
    Ok(timeout(SILENCE_MAX, write.flush()).await.map_err(|_| LinkError::Silent)??)
}
