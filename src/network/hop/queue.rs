//! The frames that wait for a hop. Acknowledgements overtake all others, and urgent publishes overtake ordinary ones.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use rumormq_mqtt::message::PublishId;
use rumormq_storage::backlog::{LatestOnlyTopics, MessageEvent, Obsolescence};
use rumormq_wire::forward::{age_forward, is_urgent_at_most_once, publish_number};
use rumormq_wire::frame::LinkFrame;
use rumormq_wire::gossip::is_retained_delta;
use rumormq_wire::relay::RoutedHead;
use rumormq_wire::{kind, origin_id_of};

use super::fair::FairQueue;
use super::records::WanControl;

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

/// A frame that waits for a hop, with its routing header.
#[derive(Debug)]
pub struct QueuedFrame {
    pub head: Arc<RoutedHead>,
    pub frame: Bytes,
    pub(super) arrival: u64,
    pub(super) is_at_most_once: bool,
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
    publishes: FairQueue,
    urgent_publishes: FairQueue,
    latest_only: Arc<LatestOnlyTopics>,
    bytes: usize,
    direct_bytes: usize,
    /// The bytes of messages with QoS 0: of routed ones, and of those between the two ends of a link.
    at_most_once_bytes: [usize; 2],
    arrivals: u64,
}

/// The scheduling class of a frame. Frames of one origin and class keep their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum FrameSchedulingClass {
    Urgent,
    UrgentPublish,
    Publish,
    Other,
}

impl QueuedFrame {
    /// Returns whether the frame is dropped if it waits for long.
    pub(super) fn may_go_stale(&self) -> bool {
        self.is_at_most_once && !self.head.is_direct()
    }

    /// Emits that the frame's message is left out.
    pub(super) fn note_obsolete(&self, why: Obsolescence) {
        let origin = || if self.head.is_direct() { 0 } else { origin_id_of(&self.head.from) };
        MessageEvent::obsolete(why, || {
            publish_number(&self.frame).map(|number| PublishId { origin: origin(), number })
        });
    }

    /// Returns the frame as it is after its wait. It is empty if nothing is to be sent.
    fn frame_to_send(&self, dropped: &mut HopDrops, now: Instant) -> Bytes {
        let waited = now.saturating_duration_since(self.since);
        if waited > HOP_QUEUE_QOS0_AGE_MAX && self.may_go_stale() && !self.frame.is_empty() {
            dropped.stale += 1;
            return Bytes::new();
        }
        let Some(aged) = age_forward(&self.frame, waited) else { return self.frame.clone() };
        if aged.is_expired {
            dropped.expired += 1;
            self.note_obsolete(Obsolescence::Expired);
        }
        aged.frame.into()
    }
}

impl FrameSchedulingClass {
    fn of(frame: LinkFrame<'_>, is_direct: bool) -> FrameSchedulingClass {
        match frame.kind {
            // A new subscriber would otherwise get a retained message, and then older publishes of its topic.
            kind::GOSSIP if is_direct && is_retained_delta(frame) => FrameSchedulingClass::Publish,
            // `LETTER` shares the class of `GOSSIP` to keep their order: the offer of a session must arrive before the
            // acknowledgement of the claim on it.
            kind::PING | kind::PONG | kind::GOSSIP | kind::LETTER | kind::WANT_QUIC if is_direct => {
                FrameSchedulingClass::Urgent
            }
            kind::FORWARD_AHEAD => FrameSchedulingClass::UrgentPublish,
            kind::FORWARD if is_urgent_at_most_once(frame) => FrameSchedulingClass::UrgentPublish,
            kind::FORWARD | kind::FORWARD_SKIP | kind::ASK_POSITION => FrameSchedulingClass::Publish,
            kind::FORWARD_ACK
            | kind::FORWARD_AHEAD_ACK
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
    /// Creates an empty queue, in which the newest message of these topics replaces older ones.
    pub fn new(latest_only: Arc<LatestOnlyTopics>) -> HopQueue {
        HopQueue { latest_only, ..HopQueue::default() }
    }

    /// Adds whole frames. Returns how many were dropped for lack of room. Frames between the two ends of a link are
    /// never dropped, so its writer must limit their [bytes](HopQueue::direct_bytes).
    pub fn push(&mut self, head: &RoutedHead, frames: &[u8], now: Instant) -> u64 {
        let (head, mut rest, mut dropped) = (Arc::new(head.clone()), Bytes::copy_from_slice(frames), 0);
        let is_direct = head.is_direct();
        while let Ok(Some((frame, length))) = LinkFrame::parse(&rest) {
            let class = FrameSchedulingClass::of(frame, is_direct);
            let is_at_most_once = frame.kind == kind::FORWARD && frame.body.first() == Some(&0);
            let frame = rest.split_to(length);
            let [routed_at_most_once, direct_at_most_once] = &mut self.at_most_once_bytes;
            let reserve =
                if class <= FrameSchedulingClass::UrgentPublish { HOP_QUEUE_URGENT_RESERVE_BYTES } else { 0 };
            if is_direct {
                self.direct_bytes += length;
            } else if self.bytes > HOP_QUEUE_BYTES_MAX + reserve
                || is_at_most_once && *routed_at_most_once > HOP_QUEUE_QOS0_BYTES_MAX + reserve
            {
                dropped += 1;
                continue;
            }
            self.bytes += length;
            *if is_direct { direct_at_most_once } else { routed_at_most_once } +=
                if is_at_most_once { length } else { 0 };
            self.arrivals += 1;
            let queued = QueuedFrame {
                head: head.clone(),
                frame,
                arrival: self.arrivals,
                is_at_most_once,
                since: now,
            };
            match class {
                FrameSchedulingClass::Urgent => self.urgent.push_back(queued),
                FrameSchedulingClass::Other => self.others.push_back(queued),
                FrameSchedulingClass::UrgentPublish | FrameSchedulingClass::Publish => {
                    let is_urgent = class == FrameSchedulingClass::UrgentPublish;
                    let queue = if is_urgent { &mut self.urgent_publishes } else { &mut self.publishes };
                    if let Some((replaced, freed)) = queue.push(queued, &self.latest_only) {
                        let kind = (replaced.head.is_direct(), replaced.is_at_most_once);
                        self.count_freed(kind, freed);
                    }
                }
            }
        }
        dropped
    }

    /// Takes the urgent frames, and about `bytes` each of the urgent publishes, of the other frames and of the ordinary
    /// publishes. Messages that have waited too long are counted in `dropped`.
    pub fn take(&mut self, bytes: usize, dropped: &mut HopDrops, now: Instant) -> Vec<QueuedFrame> {
        if self.bytes == 0 {
            return Vec::new();
        }
        let mut taken = Vec::from(self.take_urgent().1);
        for is_urgent in [Some(true), None, Some(false)] {
            let mut left = bytes;
            while left > 0
                && let Some(queued) = match is_urgent {
                    Some(is_urgent) => self.pop(is_urgent, dropped, now),
                    None => self.pop_non_urgent_non_publish(),
                }
            {
                left = left.saturating_sub(queued.frame.len());
                taken.push(queued);
            }
        }
        taken
    }

    /// Puts frames from [`HopQueue::take`] in front of the waiting ones. Returns how many were dropped for lack of room.
    pub fn put_back(&mut self, taken: Vec<QueuedFrame>, dropped: &mut HopDrops, now: Instant) -> u64 {
        let later = self.take(usize::MAX, dropped, now);
        taken.iter().chain(&later).map(|it| self.push(&it.head, &it.frame, now)).sum()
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

    /// Takes the next urgent or ordinary publish, fairly among origins. Messages that have waited too long are dropped,
    /// and counted in `dropped`.
    pub fn pop(&mut self, is_urgent: bool, dropped: &mut HopDrops, now: Instant) -> Option<QueuedFrame> {
        loop {
            let queue = if is_urgent { &mut self.urgent_publishes } else { &mut self.publishes };
            let (queued, frame) = queue.pop(|queued| queued.frame_to_send(dropped, now))?;
            self.count_taken(&queued);
            if !frame.is_empty() {
                return Some(QueuedFrame { frame, ..queued });
            }
        }
    }

    /// Returns the part of [`HopQueue::direct_bytes`] that messages with QoS 0 take.
    pub fn direct_at_most_once_bytes(&self) -> usize {
        let [_, direct] = self.at_most_once_bytes;
        direct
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
        let is_direct = self.direct_bytes > 0 && queued.head.is_direct();
        self.count_freed((is_direct, queued.is_at_most_once), queued.frame.len());
    }

    fn count_freed(&mut self, (is_direct, is_at_most_once): (bool, bool), bytes: usize) {
        let [routed, direct] = &mut self.at_most_once_bytes;
        self.bytes -= bytes;
        self.direct_bytes -= if is_direct { bytes } else { 0 };
        *if is_direct { direct } else { routed } -= if is_at_most_once { bytes } else { 0 };
    }
}
