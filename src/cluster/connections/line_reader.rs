//! Reads a line, and gives its records to the replicated sets and to the routing of frames.

// Peers write what is read here, and none of them may end the node.
#![cfg_attr(not(test), warn(clippy::expect_used, clippy::indexing_slicing, clippy::unwrap_used))]

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use bytes::BytesMut;
use tokio::io::AsyncReadExt;
use tokio::time::timeout;

use super::routed::RoutedInbound;
use crate::cluster::Cluster;
use crate::cluster::hop::{Control, Decoded, Decoder};
use crate::cluster::line::{ChunkReader, Line, PING_EVERY};
use crate::cluster::link::{LinkError, ReadHalf, RecordOpener, open_into};
use crate::machine::clock;

/// A line on which nothing arrives for two pings and this many round trips is closed.
const SILENT_ROUND_TRIPS: u32 = 8;
/// The time between two checks whether to send an acknowledgement that is held back.
const HELD_CHECK_EVERY: Duration = Duration::from_millis(5);
/// The room for the bytes that are read at once.
const READ_ROOM: usize = 32 << 10;

/// The reading end of a line.
pub struct Reader<'a> {
    cluster: &'a Arc<Cluster>,
    line: &'a Arc<Line>,
    opener: Option<RecordOpener>,
    chunks: ChunkReader,
    decoders: [Decoder; 3],
    routed: RoutedInbound,
}

impl<'a> Reader<'a> {
    pub fn new(
        cluster: &'a Arc<Cluster>,
        line: &'a Arc<Line>,
        opener: Option<RecordOpener>,
        is_compressed: bool,
    ) -> io::Result<Self> {
        let (chunks, decoders, routed) =
            (ChunkReader::new(is_compressed)?, Default::default(), Default::default());
        Ok(Reader { cluster, line, opener, chunks, decoders, routed })
    }

    /// Reads until the line fails. `input` and `plain` have what came behind the HELLO, sealed and not.
    pub async fn run(
        mut self,
        mut read: ReadHalf,
        mut input: BytesMut,
        mut plain: Vec<u8>,
    ) -> Result<(), LinkError> {
        loop {
            open_into(&mut self.opener, &mut input, &mut plain)?;
            let (mut rest, mut has_more) = (&plain[..], true);
            while has_more {
                has_more = self.chunks.read(&mut rest)?;
                self.handle_records(clock::now())?;
                tokio::task::yield_now().await;
            }
            plain.drain(..plain.len() - rest.len());
            input.reserve(READ_ROOM);
            let count = self.read(&mut read, &mut input).await?;
            self.line.counters.received.fetch_add(count as u64, Ordering::Relaxed);
        }
    }

    async fn read(&mut self, read: &mut ReadHalf, input: &mut BytesMut) -> Result<usize, LinkError> {
        let (line, began) = (self.line, clock::now());
        loop {
            let silence =
                (2 * PING_EVERY + SILENT_ROUND_TRIPS * line.round_trip()).saturating_sub(clock::since(began));
            let patience = if self.routed.is_held() { HELD_CHECK_EVERY } else { silence };
            match timeout(patience, read.read_buf(input)).await {
                Ok(Ok(0)) => return Err(io::Error::from(io::ErrorKind::UnexpectedEof).into()),
                Ok(count) => return Ok(count?),
                Err(_) if silence.is_zero() => return Err(LinkError::Silent),
                Err(_) => self.routed.acknowledge_held(self.cluster, &line.link, clock::now()),
            }
        }
    }

    fn handle_records(&mut self, now: Instant) -> Result<(), LinkError> {
        let Reader { cluster, line, chunks, decoders, routed, .. } = self;
        for (stream, decoder) in chunks.streams.iter_mut().zip(decoders) {
            decoder.read(stream, |decoded| match decoded {
                Decoded::Frames(head, frames) => {
                    routed.handle(cluster, &line.link, head, frames, now);
                    Ok(())
                }
                Decoded::Control(control) => handle_control(cluster, line, control, now),
            })?;
        }
        Ok(())
    }
}

fn handle_control(cluster: &Cluster, line: &Line, control: Control, now: Instant) -> Result<(), LinkError> {
    let micros = now.saturating_duration_since(line.link.started).as_micros() as u64;
    match control {
        Control::Ping(sent, round_trip) => {
            line.note_round_trip(Duration::from_micros(round_trip));
            line.send_control(Control::Pong(sent.wrapping_sub(micros)));
        }
        Control::Pong(sent) => line.note_round_trip(Duration::from_micros(micros.saturating_sub(sent))),
        Control::Gossip(message) => {
            cluster
                .sets
                .with_replication(now, |it| it.node.handle_line_message(&line.link.replica, message, now))?;
        }
    }
    Ok(())
}
