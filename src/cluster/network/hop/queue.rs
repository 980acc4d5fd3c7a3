//! The frames that wait for a hop. Acknowledgements overtake all others. Forwarded publishes go in order of arrival,
//! but each origin gets an equal share of bytes per round.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::records::WanControl;
use crate::cluster::wire::forward::age_forward;
use crate::cluster::wire::frame::LinkFrame;
use crate::cluster::wire::gossip::is_retained_delta;
use crate::cluster::wire::relay::RoutedHead;
use crate::cluster::wire::{kind, origin_id_of};

/// The most bytes in the queue of a hop; the next constant limits QoS 0 within that. Origins keep far fewer QoS 1 and 2
/// messages in flight, and resend dropped ones.
const HOP_QUEUE_BYTES_MAX: usize = 64 << 20;
const HOP_QUEUE_QOS0_BYTES_MAX: usize = 8 << 20;
/// Extra room in a full queue for acknowledgements. If these were dropped, origins would resend messages that have
/// arrived.
const HOP_QUEUE_URGENT_RESERVE_BYTES: usize = 4 << 20;
/// A QoS 0 message is dropped after it has waited this long in the queue.
const HOP_QUEUE_QOS0_AGE_MAX: Duration = Duration::from_secs(10);
/// The most queued control messages of a WAN link, such as pings.
const QUEUED_WAN_CONTROL_MESSAGES_MAX: usize = 4096;
/// The bytes that one origin may send in a round of fair queueing. QoS 0 has a share of its own.
const FAIR_QUEUE_QUANTUM_BYTES: isize = 8 << 10;

/// A frame that waits for a hop, with its routing header.
#[derive(Debug)]
pub struct QueuedFrame {
    pub head: Arc<RoutedHead>,
    pub frame: Bytes,
    arrival: u64,
    since: Instant,
}

/// The numbers of messages that have waited for too long in the queue of a hop.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct HopDrops {
    /// Messages with QoS 0 that were older than the queue allows.
    pub stale: u64,
    /// Messages whose Message Expiry Interval was over.
    pub expired: u64,
}

/// The frames that wait for a hop.
#[derive(Debug, Default)]
pub struct HopQueue {
    controls: Vec<WanControl>,
    urgent: VecDeque<QueuedFrame>,
    /// The frames that are neither publishes nor urgent, such as moving sessions, replicas and requests.
    others: VecDeque<QueuedFrame>,
    /// The waiting publishes, in one queue for each origin and class. Empty queues are removed.
    flows: BTreeMap<(u64, FrameSchedulingClass), OriginQueue>,
    bytes: usize,
    at_most_once_bytes: usize,
    direct_bytes: usize,
    arrivals: u64,
}

/// The scheduling class of a frame. Frames of one origin and class keep their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum FrameSchedulingClass {
    Urgent,
    Stream,
    AtMostOnce,
    Other,
}

#[derive(Debug)]
struct OriginQueue {
    frames: VecDeque<QueuedFrame>,
    /// The bytes that this origin's queue may still send in the current round of fair queueing.
    credit: isize,
}

impl QueuedFrame {
    /// Returns the frame as it is after its wait. It is empty if nothing is to be sent.
    fn frame_to_send(&self, class: FrameSchedulingClass, dropped: &mut HopDrops, now: Instant) -> Bytes {
        let waited = now.saturating_duration_since(self.since);
        if class == FrameSchedulingClass::AtMostOnce && waited > HOP_QUEUE_QOS0_AGE_MAX {
            dropped.stale += 1;
            return Bytes::new();
        }
        let Some(aged) = age_forward(&self.frame, waited) else { return self.frame.clone() };
        dropped.expired += u64::from(aged.is_expired);
        aged.frame.into()
    }
}

impl FrameSchedulingClass {
    fn of(frame: LinkFrame<'_>, is_direct: bool) -> FrameSchedulingClass {
        match frame.kind {
            // A new subscriber would otherwise get a retained message, and then older publishes of its topic.
            kind::GOSSIP if is_direct && is_retained_delta(frame) => FrameSchedulingClass::Stream,
            // `LETTER` shares the class of `GOSSIP` to keep their order: the offer of a session must arrive before the
            // acknowledgement of the claim on it.
            kind::PING | kind::PONG | kind::GOSSIP | kind::LETTER | kind::WANT_QUIC if is_direct => {
                FrameSchedulingClass::Urgent
            }
            kind::FORWARD if !is_direct && frame.body.first() == Some(&0) => FrameSchedulingClass::AtMostOnce,
            kind::FORWARD | kind::FORWARD_SKIP | kind::ASK_POSITION => FrameSchedulingClass::Stream,
            kind::FORWARD_ACK
            | kind::POSITION
            | kind::LETTER_ACK
            | kind::SHARE_REPORT
            | kind::SHARE_REPORT_ACK
            | kind::MEMBERSHIP
            | kind::FAR_GOSSIP => FrameSchedulingClass::Urgent,
            _ => FrameSchedulingClass::Other,
        }
    }
}

impl HopQueue {
    /// Adds whole frames. Returns how many were dropped for lack of room. Frames between the two ends of a link are
    /// never dropped, so its writer must limit their [bytes](HopQueue::direct_bytes).
    pub fn push(&mut self, head: &RoutedHead, frames: &[u8], now: Instant) -> u64 {
        let (origin, head, mut rest, mut dropped) =
            (origin_id_of(&head.from), Arc::new(head.clone()), Bytes::copy_from_slice(frames), 0);
        let is_direct = head.is_direct();
        while let Ok(Some((class, length))) = LinkFrame::parse(&rest)
            .map(|it| it.map(|(frame, length)| (FrameSchedulingClass::of(frame, is_direct), length)))
        {
            let frame = rest.split_to(length);
            if is_direct {
                self.direct_bytes += length;
            } else if self.bytes
                > HOP_QUEUE_BYTES_MAX
                    + if class == FrameSchedulingClass::Urgent { HOP_QUEUE_URGENT_RESERVE_BYTES } else { 0 }
                || class == FrameSchedulingClass::AtMostOnce
                    && self.at_most_once_bytes > HOP_QUEUE_QOS0_BYTES_MAX
            {
                dropped += 1;
                continue;
            }
            self.bytes += length;
            self.at_most_once_bytes += if class == FrameSchedulingClass::AtMostOnce { length } else { 0 };
            self.arrivals += 1;
            let frames = match class {
                FrameSchedulingClass::Urgent => &mut self.urgent,
                FrameSchedulingClass::Other => &mut self.others,
                _ => {
                    &mut self
                        .flows
                        .entry((origin, class))
                        .or_insert(OriginQueue { frames: VecDeque::new(), credit: FAIR_QUEUE_QUANTUM_BYTES })
                        .frames
                }
            };
            frames.push_back(QueuedFrame { head: head.clone(), frame, arrival: self.arrivals, since: now });
        }
        dropped
    }

    /// Takes the urgent frames, and about `bytes` each of the forwarded publishes and of the other frames. Messages
    /// that have waited too long are counted in `dropped`.
    pub fn take(&mut self, bytes: usize, dropped: &mut HopDrops, now: Instant) -> Vec<QueuedFrame> {
        if self.bytes == 0 {
            return Vec::new();
        }
        let mut taken = Vec::from(self.take_urgent().1);
        for is_forward in [false, true] {
            let mut left = bytes;
            while left > 0
                && let Some(queued) =
                    if is_forward { self.pop(dropped, now) } else { self.pop_non_urgent_non_publish() }
            {
                left = left.saturating_sub(queued.frame.len());
                taken.push(queued);
            }
        }
        taken
    }

    /// Queues a control message of the WAN link, such as a ping. Drops it if too many are waiting.
    pub fn push_control(&mut self, control: WanControl) {
        if self.controls.len() < QUEUED_WAN_CONTROL_MESSAGES_MAX {
            self.controls.push(control);
        }
    }

    /// Takes the control messages of the WAN link, and the urgent frames such as acknowledgements.
    pub fn take_urgent(&mut self) -> (Vec<WanControl>, VecDeque<QueuedFrame>) {
        let urgent = std::mem::take(&mut self.urgent);
        urgent.iter().for_each(|queued| self.count_taken(queued));
        (std::mem::take(&mut self.controls), urgent)
    }

    /// Takes the next frame that is neither urgent nor a forwarded publish.
    pub fn pop_non_urgent_non_publish(&mut self) -> Option<QueuedFrame> {
        self.others.pop_front().inspect(|queued| self.count_taken(queued))
    }

    /// Takes the next forwarded publish, fairly among origins. Messages that have waited too long are dropped,
    /// and counted in `dropped`.
    pub fn pop(&mut self, dropped: &mut HopDrops, now: Instant) -> Option<QueuedFrame> {
        loop {
            let most = self.flows.values().map(|flow| flow.credit).max()?;
            if most <= 0 {
                let rounds = 1 - most / FAIR_QUEUE_QUANTUM_BYTES;
                self.flows.values_mut().for_each(|flow| flow.credit += rounds * FAIR_QUEUE_QUANTUM_BYTES);
            }
            let entitled = self.flows.iter_mut().filter(|(_, flow)| flow.credit > 0);
            let (&key, flow) = entitled.min_by_key(|(_, flow)| flow.frames.front().map(|it| it.arrival))?;
            debug_assert!(!flow.frames.is_empty(), "an empty flow must have been removed");
            let queued = flow.frames.pop_front()?;
            let frame = queued.frame_to_send(key.1, dropped, now);
            flow.credit -= frame.len() as isize;
            if flow.frames.is_empty() {
                self.flows.remove(&key);
            }
            self.count_taken(&queued);
            self.at_most_once_bytes -=
                if key.1 == FrameSchedulingClass::AtMostOnce { queued.frame.len() } else { 0 };
            if !frame.is_empty() {
                return Some(QueuedFrame { frame, ..queued });
            }
        }
    }

    /// Returns the bytes of the waiting frames between the two ends of a link.
    pub fn direct_bytes(&self) -> usize {
        self.direct_bytes
    }

    /// Returns the bytes of the waiting frames that are routed, and not just between the two ends of a link.
    pub fn routed_bytes(&self) -> usize {
        self.bytes - self.direct_bytes
    }

    fn count_taken(&mut self, queued: &QueuedFrame) {
        self.bytes -= queued.frame.len();
        if self.direct_bytes > 0 && queued.head.is_direct() {
            self.direct_bytes -= queued.frame.len();
        }
    }
}
