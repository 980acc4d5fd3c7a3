//! Writes a line: it gathers frames, and sends the urgent ones first.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use tokio::io::AsyncWriteExt;
use tokio::time::{sleep_until, timeout_at};

use super::Line;
use super::chunks::ChunkWriter;
use crate::cluster::hop::{Control, Encoder};
use crate::cluster::link::{LinkError, RecordSealer, WriteHalf};
use crate::cluster::wire::BytesByPurpose;
use crate::machine::clock;

/// The time between two pings. Only the end that has dialled sends them.
pub const PING_EVERY: Duration = Duration::from_secs(4);
/// The least and the most bytes of other records in one write. Urgent records wait for the write before them.
const PART_MIN: usize = 2 << 10;
const PART_MAX: usize = 64 << 10;
/// If a write takes longer than this, the next one is smaller.
const WRITE_TAKES: Duration = Duration::from_millis(100);
/// The bytes of the heads of a packet, and the most that it carries.
const PACKET: (usize, usize) = (66, 1400);

/// Returns the next message of the replicated sets for a line. The flag asks for an urgent one.
pub type PollSets = Box<dyn Fn(&Arc<Line>, bool, Instant) -> Option<rumormq_gossip::Message> + Send + Sync>;

/// The writing end of a line.
pub struct Writer {
    poll_sets: PollSets,
    line: Arc<Line>,
    write: WriteHalf,
    sealer: Option<RecordSealer>,
    chunks: ChunkWriter,
    urgent: Encoder,
    others: Encoder,
    bulk: Encoder,
    /// The most bytes a second.
    rate: Option<u64>,
    next_ping: Option<Instant>,
    /// The bytes of other records in the next write.
    part: usize,
    /// The bytes that frames may take before the replicated sets have their next turn.
    frames_owed: usize,
    /// The packets that were sent and those that were lost, and when the system last told.
    packets: (u64, u64, Instant),
}

impl Writer {
    pub fn new(
        poll_sets: PollSets,
        line: Arc<Line>,
        (write, sealer): (WriteHalf, Option<RecordSealer>),
        is_compressed: bool,
        rate: Option<u64>,
        pings: bool,
    ) -> io::Result<Writer> {
        let (chunks, now) = (ChunkWriter::new(is_compressed)?, clock::now());
        let (urgent, bulk, next_ping) = (Encoder::default(), Encoder::default(), pings.then_some(now));
        let (part, frames_owed, packets) = (PART_MIN, 0, (0, 0, now));
        Ok(Writer {
            poll_sets,
            line,
            write,
            sealer,
            chunks,
            urgent,
            others: Encoder::default(),
            bulk,
            rate,
            next_ping,
            part,
            frames_owed,
            packets,
        })
    }

    pub async fn run(mut self) -> Result<(), LinkError> {
        loop {
            let (mut has_written, mut has_more) = (false, true);
            while has_more {
                // The routes that were known before a forward go before it.
                has_more = self.encode_bulk(clock::now()) | self.encode_others();
                self.encode_urgent(clock::now());
                has_written |= self.write_part().await?;
            }
            self.count_packets();
            if has_written {
                sleep_until((clock::now() + self.line.gather()).into()).await;
            }
            let woken = self.line.link.wake.notified();
            match self.next_ping {
                Some(at) => _ = timeout_at(at.into(), woken).await,
                None => woken.await,
            }
        }
    }

    /// Encodes records for one write. Returns whether there may be more.
    fn encode_bulk(&mut self, now: Instant) -> bool {
        let mut dropped = 0;
        self.take_own_frames(now);
        while self.bulk.out.len() < self.part {
            if self.frames_owed == 0 && self.encode_sets(now) {
                continue;
            }
            let next = self.line.link.passing.lock().pop(&mut dropped, now);
            match next {
                Some(queued) => {
                    self.frames_owed = self.frames_owed.saturating_sub(queued.frame.len());
                    self.line.counters.plain.fetch_add(queued.frame.len() as u64, Ordering::Relaxed);
                    self.bulk.encode_frame(&queued.head, &queued.frame);
                }
                None if self.take_own_frames(now) || self.encode_sets(now) => {}
                None => break,
            }
        }
        self.line.counters.dropped.fetch_add(dropped, Ordering::Relaxed);
        self.bulk.out.len() >= self.part
    }

    /// Like [`Writer::encode_bulk`], for the frames that do not wait behind forwards.
    fn encode_others(&mut self) -> bool {
        while self.others.out.len() < self.part
            && let Some(queued) = { self.line.link.passing.lock().pop_other() }
        {
            self.line.counters.plain.fetch_add(queued.frame.len() as u64, Ordering::Relaxed);
            self.others.encode_frame(&queued.head, &queued.frame);
        }
        self.others.out.len() >= self.part
    }

    /// Queues the frames of this node itself. Returns whether there were any.
    fn take_own_frames(&self, now: Instant) -> bool {
        let link = &self.line.link;
        let own = link.carried.take(link.id, now);
        for (head, frames) in &own {
            let dropped = link.passing.lock().push(head, frames, now);
            self.line.counters.dropped.fetch_add(dropped, Ordering::Relaxed);
        }
        !own.is_empty()
    }

    /// Encodes the next change of the sets that are not urgent. Returns whether there is one.
    fn encode_sets(&mut self, now: Instant) -> bool {
        let message = (self.poll_sets)(&self.line, false, now);
        let bytes = message.map(|message| self.bulk.encode_control(Control::Gossip(message)));
        self.line.counters.plain.fetch_add(bytes.unwrap_or_default() as u64, Ordering::Relaxed);
        self.frames_owed = bytes.unwrap_or(self.part);
        bytes.is_some()
    }

    fn encode_urgent(&mut self, now: Instant) {
        let micros = now.saturating_duration_since(self.line.link.started).as_micros() as u64;
        let mut plain = 0;
        if self.next_ping.is_some_and(|at| at <= now) {
            self.next_ping = Some(now + PING_EVERY);
            let round_trip = self.line.round_trip().as_micros() as u64;
            plain += self.urgent.encode_control(Control::Ping(micros, round_trip));
        }
        while let Some(message) = (self.poll_sets)(&self.line, true, now) {
            plain += self.urgent.encode_control(Control::Gossip(message));
        }
        let (controls, frames) = self.line.link.passing.lock().take_urgent();
        for control in controls {
            // The reader has subtracted the time at which the ping came.
            let control = if let Control::Pong(sent) = control {
                Control::Pong(sent.wrapping_add(micros))
            } else {
                control
            };
            plain += self.urgent.encode_control(control);
        }
        for queued in frames {
            plain += queued.frame.len();
            self.urgent.encode_frame(&queued.head, &queued.frame);
        }
        self.line.counters.plain.fetch_add(plain as u64, Ordering::Relaxed);
    }

    /// Writes all urgent records and a part of the others. Returns whether there were any.
    async fn write_part(&mut self) -> Result<bool, LinkError> {
        let urgent = Vec::from(std::mem::take(&mut self.urgent.out));
        let mut content: BytesByPurpose = std::mem::take(&mut self.urgent.uncounted);
        let [others, bulk] = [&mut self.others, &mut self.bulk].map(|Encoder { out, uncounted, .. }| {
            let part: Vec<u8> = out.drain(..self.part.min(out.len())).collect();
            uncounted.move_to(&mut content, part.len());
            if out.is_empty() {
                out.shrink_to(2 * PART_MAX);
            }
            part
        });
        if urgent.is_empty() && others.is_empty() && bulk.is_empty() {
            return Ok(false);
        }
        let (mut bytes, began) = (self.chunks.write([&urgent, &others, &bulk])?, clock::now());
        if let Some(sealer) = &mut self.sealer {
            sealer.seal(&std::mem::take(&mut bytes), &mut bytes)?;
        }
        let step = self.rate.map_or(usize::MAX, |rate| (rate as usize / 10).max(PACKET.1));
        for piece in bytes.chunks(step) {
            let from = clock::now();
            self.write.write_all(piece).await?;
            self.write.flush().await?;
            self.line.link.sent.add_write(content, piece.len());
            self.line.counters.sent.fetch_add(piece.len() as u64, Ordering::Relaxed);
            if let Some(rate) = self.rate {
                let whole = piece.len() + PACKET.0 * piece.len().div_ceil(PACKET.1);
                sleep_until((from + Duration::from_secs_f64(whole as f64 / rate as f64)).into()).await;
            }
        }
        match clock::since(began) > WRITE_TAKES {
            true => self.part = (self.part / 2).max(PART_MIN),
            false if bulk.len().max(others.len()) == self.part => {
                self.part = (self.part + PART_MIN).min(PART_MAX)
            }
            false => {}
        }
        self.count_packets();
        Ok(true)
    }

    fn count_packets(&mut self) {
        let (sent, lost, at) = self.packets;
        if clock::since(at) >= PING_EVERY / 2 {
            let (all_sent, all_lost) = self.line.link.packets.read().unwrap_or((sent, lost));
            self.line.counters.packets.fetch_add(all_sent.saturating_sub(sent), Ordering::Relaxed);
            self.line.counters.lost_packets.fetch_add(all_lost.saturating_sub(lost), Ordering::Relaxed);
            self.packets = (all_sent, all_lost, clock::now());
        }
    }
}
