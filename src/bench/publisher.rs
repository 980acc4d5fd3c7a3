//! A client that publishes.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use rumormq_mqtt::codec;
use rumormq_mqtt::codec::packet::{Ack, Packet, PacketId, Properties, Publish, QoS, ReasonCode};
use rumormq_mqtt::topic::Topic;
use tokio::sync::{Notify, watch};
use tokio::time::{sleep, sleep_until};

use super::connection::{BenchClientError, BenchConnection};
use super::histogram::Histogram;
use super::plan::BenchPlan;
use super::schedule::PublishSchedule;
use super::stamp::{MonotonicUnixClock, PayloadStamp};

/// Most bytes in one write.
const WRITE_BATCH_BYTES_MAX: usize = 64 * 1024;
/// After this time without a delivery, a publisher no longer waits for undelivered messages.
const DELIVERY_STALL_TIMEOUT: Duration = Duration::from_secs(1);
/// How late a timer of the runtime may fire on an idle machine. It rounds up to a millisecond twice.
const TIMER_SLACK: Duration = Duration::from_millis(2);

/// The progress of a publisher, which other tasks read.
#[derive(Debug, Default)]
pub struct PublisherProgress {
    /// Number of messages that were sent.
    pub sent: AtomicU64,
    /// Number of messages that were acknowledged and not refused.
    pub acknowledged: AtomicU64,
    /// Number of messages that were refused.
    pub refused: AtomicU64,
    /// Number of deliveries to all subscribers, without repeated ones.
    pub delivered: AtomicU64,
    /// Times from PUBLISH to PUBACK or PUBCOMP. The lock is held while the acknowledgements of one read are counted.
    pub latency: Mutex<Histogram>,
    room: Notify,
}

impl PublisherProgress {
    /// Adds this many deliveries.
    pub fn deliver(&self, count: u64) {
        self.delivered.fetch_add(count, Ordering::Relaxed);
        self.room.notify_one();
    }
}

/// A connected publisher.
pub struct BenchPublisher {
    connection: BenchConnection,
    flow: Arc<PublisherProgress>,
    messages: BenchMessages,
    unacknowledged: Unacknowledged,
    limits: PublisherLimits,
    clock: MonotonicUnixClock,
    sent: u64,
    /// Number of deliveries for which the publisher no longer waits.
    written_off: u64,
}

/// The limits of a publisher.
struct PublisherLimits {
    count: u64,
    /// `None` if there is no rate.
    schedule: Option<PublishSchedule>,
    /// Number of deliveries for each message.
    receivers: u64,
    /// Most undelivered messages.
    window: u64,
    duration: Duration,
    patience: Duration,
}

impl BenchPublisher {
    /// Creates the publisher with this number.
    ///
    /// # Errors
    /// The message cannot be encoded.
    pub fn new(
        plan: &BenchPlan,
        number: usize,
        connection: BenchConnection,
        flow: Arc<PublisherProgress>,
        clock: MonotonicUnixClock,
    ) -> Result<BenchPublisher, BenchClientError> {
        let ids =
            if plan.qos == QoS::AtMostOnce { 0 } else { plan.window.min(connection.receive_maximum.into()) };
        Ok(BenchPublisher {
            connection,
            flow,
            messages: BenchMessages::new(plan, number)?,
            unacknowledged: Unacknowledged::new(ids),
            limits: PublisherLimits {
                count: plan.message_limit_of(number).unwrap_or(u64::MAX),
                schedule: plan.rate.map(|rate| PublishSchedule::new(rate, number, plan.publishers)),
                receivers: plan.receivers() as u64,
                window: plan.window as u64,
                duration: plan.duration,
                patience: plan.patience,
            },
            clock,
            sent: 0,
            written_off: 0,
        })
    }

    /// Publishes from `start` until `stop` changes, the time is over or all messages are sent. Then it waits for the
    /// acknowledgements.
    ///
    /// # Errors
    /// The connection was lost.
    pub async fn run(
        mut self,
        start: Instant,
        mut stop: watch::Receiver<bool>,
    ) -> Result<(), BenchClientError> {
        let deadline = sleep_until((start + self.limits.duration).into());
        tokio::pin!(deadline);
        let mut publishes = true;
        let mut slack = Duration::ZERO;
        loop {
            let mut next_due = None;
            let mut stalls = false;
            if publishes {
                let now = Instant::now();
                let room = self.room();
                let due = self.due_message_count(start, now);
                self.send(room.min(due), start, slack, now);
                // If the next message waits only for the timer, the timer's delay is not the broker's.
                let is_ready = due == 0 && room > 0 && self.connection.is_written();
                slack = if is_ready { TIMER_SLACK } else { Duration::ZERO };
                stalls = room == 0 && self.is_waiting_for_delivery();
                next_due = self.next_time(start).filter(|_| due == 0);
            }
            if publishes && self.sent >= self.limits.count {
                publishes = false;
                deadline.as_mut().reset((Instant::now() + self.limits.patience).into());
            }
            if !publishes && self.unacknowledged.is_empty() && self.connection.is_written() {
                break;
            }
            let delivered = self.flow.delivered.load(Ordering::Relaxed);
            tokio::select! {
                read = self.connection.progress() => if read? {
                    let acknowledged = self.handle_acks()?;
                    if !publishes && acknowledged {
                        deadline.as_mut().reset((Instant::now() + self.limits.patience).into());
                    }
                },
                () = self.flow.room.notified(), if stalls => {}
                () = sleep(DELIVERY_STALL_TIMEOUT), if stalls => {
                    if self.flow.delivered.load(Ordering::Relaxed) == delivered {
                        self.written_off = (self.sent * self.limits.receivers).saturating_sub(delivered);
                    }
                }
                () = async { sleep_until(next_due.unwrap_or(start).into()).await }, if next_due.is_some() => {}
                () = &mut deadline => {
                    if !publishes {
                        break;
                    }
                    publishes = false;
                    deadline.as_mut().reset((Instant::now() + self.limits.patience).into());
                }
                _ = stop.changed(), if publishes => {
                    publishes = false;
                    deadline.as_mut().reset((Instant::now() + self.limits.patience).into());
                }
            }
        }
        self.connection.close().await;
        Ok(())
    }

    /// Returns how many messages can be sent with those that are unacknowledged or undelivered.
    fn room(&self) -> u64 {
        let left = self.limits.count - self.sent;
        let undelivered = match self.limits.schedule {
            None if self.limits.receivers > 0 => self.limits.window.saturating_sub(self.undelivered()),
            _ => u64::MAX,
        };
        left.min(undelivered).min(self.unacknowledged.room())
    }

    /// Returns the number of undelivered messages. Several deliveries of a message count once.
    fn undelivered(&self) -> u64 {
        let delivered = self.flow.delivered.load(Ordering::Relaxed);
        let deliveries =
            (self.sent * self.limits.receivers).saturating_sub(delivered).saturating_sub(self.written_off);
        deliveries.div_ceil(self.limits.receivers.max(1))
    }

    fn is_waiting_for_delivery(&self) -> bool {
        self.limits.schedule.is_none()
            && self.limits.receivers > 0
            && self.undelivered() >= self.limits.window
            && self.unacknowledged.room() > 0
    }

    /// Returns how many messages are due by the rate.
    fn due_message_count(&self, start: Instant, now: Instant) -> u64 {
        let Some(schedule) = self.limits.schedule else { return u64::MAX };
        schedule.due(now.saturating_duration_since(start)).saturating_sub(self.sent)
    }

    /// Returns when the next message is due, if there is a rate.
    fn next_time(&self, start: Instant) -> Option<Instant> {
        Some(start + self.limits.schedule?.time_of(self.sent).min(self.limits.duration))
    }

    /// Appends at most `most` messages to the output, and at most one batch. They may be late by `slack` before
    /// that counts as latency.
    fn send(&mut self, most: u64, start: Instant, slack: Duration, now: Instant) {
        let before = self.sent;
        let now_nanos = self.clock.unix_nanos(now);
        while self.sent - before < most && self.connection.output.len() < WRITE_BATCH_BYTES_MAX {
            // With a rate, the age of a message counts from the time when it was due.
            let sent = match self.next_time(start) {
                Some(due) => self.clock.unix_nanos((due + slack).min(now)),
                None => now_nanos,
            };
            let packet_id = self.unacknowledged.allocate_packet_id(now);
            self.messages.append(self.sent, sent, packet_id, &mut self.connection.output);
            self.sent += 1;
        }
        self.flow.sent.store(self.sent, Ordering::Relaxed);
    }

    /// Handles acknowledgements. Returns whether there were any.
    fn handle_acks(&mut self) -> Result<bool, BenchClientError> {
        let (unacknowledged, flow) = (&mut self.unacknowledged, &self.flow);
        let (mut acknowledged, mut refused) = (0, 0);
        let now = Instant::now();
        let mut latency = flow.latency.lock();
        let mut done = |ack: &Ack<'_>, unacknowledged: &mut Unacknowledged| {
            let began = unacknowledged.release_packet_id(ack.packet_id)?;
            latency.record(now.saturating_duration_since(began));
            acknowledged += u64::from(!ack.reason.is_error());
            refused += u64::from(ack.reason.is_error());
            Ok::<_, BenchClientError>(())
        };
        let version = self.messages.version;
        self.connection.handle_input(|packet, output| match packet {
            Packet::PubAck(ack) | Packet::PubComp(ack) => done(ack, unacknowledged),
            Packet::PubRec(ack) if ack.reason.is_error() => done(ack, unacknowledged),
            Packet::PubRec(ack) => {
                let release = Packet::PubRel(answer(ack.packet_id));
                Ok(codec::encode(&release, version, u32::MAX, output)?)
            }
            _ => Err(BenchClientError::Protocol("it sent a packet that publishers do not get")),
        })?;
        drop(latency);
        flow.acknowledged.fetch_add(acknowledged, Ordering::Relaxed);
        flow.refused.fetch_add(refused, Ordering::Relaxed);
        Ok(acknowledged + refused > 0)
    }
}

/// Returns an acknowledgement without an error and properties.
pub fn answer(packet_id: PacketId) -> Ack<'static> {
    Ack { packet_id, reason: ReasonCode::Success, properties: Properties::NONE }
}

/// The encoded messages of a publisher. Stamp and packet identifier are written into them.
struct BenchMessages {
    version: codec::packet::ProtocolVersion,
    /// Everything before the payload for each topic, and where the packet identifier is in it.
    heads: Vec<(Vec<u8>, Option<usize>)>,
    payload: Vec<u8>,
    run: u32,
    publisher: u32,
}

impl BenchMessages {
    fn new(plan: &BenchPlan, number: usize) -> Result<BenchMessages, BenchClientError> {
        let payload = vec![b'x'; plan.size];
        let head = |message| {
            let topic = plan.topic_of(number, message);
            let topic =
                Topic::new(&topic).map_err(|_| BenchClientError::Protocol("the topic is not valid"))?;
            let publish = Publish {
                dup: false,
                qos: plan.qos,
                retain: false,
                topic: Some(topic),
                packet_id: None,
                properties: Properties::NONE,
                payload: &payload,
            };
            let mut head = Vec::new();
            let packet_id_at = codec::encode_publish_head(&publish, plan.version, &mut head)?.packet_id_at;
            Ok((head, packet_id_at))
        };
        let heads = (0..plan.topics.max(1)).map(head).collect::<Result<_, BenchClientError>>()?;
        Ok(BenchMessages { version: plan.version, heads, payload, run: plan.run, publisher: number as u32 })
    }

    #[inline]
    fn append(&self, number: u64, sent: u64, packet_id: Option<PacketId>, out: &mut Vec<u8>) {
        let start = out.len();
        let (head, packet_id_at) = &self.heads[number as usize % self.heads.len()];
        out.extend_from_slice(head);
        if let (Some(at), Some(packet_id)) = (packet_id_at, packet_id) {
            out[start + at..][..2].copy_from_slice(&packet_id.get().to_be_bytes());
        }
        let stamp = PayloadStamp { run: self.run, publisher: self.publisher, number, sent };
        out.extend_from_slice(&stamp.to_bytes());
        out.extend_from_slice(&self.payload[PayloadStamp::LEN..]);
    }
}

/// Unacknowledged messages by packet identifier. It is empty for QoS 0.
struct Unacknowledged {
    began: Vec<Option<Instant>>,
    free: Vec<PacketId>,
}

impl Unacknowledged {
    fn new(most: usize) -> Unacknowledged {
        let most = most.min(usize::from(u16::MAX)) as u16;
        Unacknowledged {
            began: vec![None; usize::from(most)],
            free: (1..=most).rev().filter_map(PacketId::new).collect(),
        }
    }

    fn room(&self) -> u64 {
        if self.began.is_empty() { u64::MAX } else { self.free.len() as u64 }
    }

    fn is_empty(&self) -> bool {
        self.free.len() == self.began.len()
    }

    fn allocate_packet_id(&mut self, now: Instant) -> Option<PacketId> {
        let packet_id = self.free.pop()?;
        self.began[usize::from(packet_id.get()) - 1] = Some(now);
        Some(packet_id)
    }

    fn release_packet_id(&mut self, packet_id: PacketId) -> Result<Instant, BenchClientError> {
        let began = self.began.get_mut(usize::from(packet_id.get()) - 1).and_then(Option::take);
        let began = began.ok_or(BenchClientError::Protocol("it acknowledged a message that was not sent"))?;
        self.free.push(packet_id);
        Ok(began)
    }
}
