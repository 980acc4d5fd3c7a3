//! The frames that wait for a hop. Acknowledgements overtake all others. Forwards go in the order of their arrival, until an
//! origin has had its share.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::records::Control;
use crate::cluster::wire::frame::Frame;
use crate::cluster::wire::relay::RoutedHead;
use crate::cluster::wire::{kind, origin_of};

/// The most bytes that wait, and of these the most with QoS 0. Streams keep far less in flight, and repeat what is dropped.
const BYTES_MAX: usize = 64 << 20;
const AT_MOST_ONCE_MAX: usize = 8 << 20;
/// The further bytes for acknowledgements. Without them, origins would repeat what has arrived.
const URGENT_RESERVE: usize = 4 << 20;
/// The longest wait of a message with QoS 0.
const AT_MOST_ONCE_WAITS: Duration = Duration::from_secs(10);
/// The most messages of the line itself that wait.
const CONTROLS_MAX: usize = 4096;
/// The bytes of a flow in one round.
const SHARE: isize = 8 << 10;

/// A frame with its way.
#[derive(Debug)]
pub struct Queued {
    pub head: Arc<RoutedHead>,
    pub frame: Bytes,
    arrival: u64,
    since: Instant,
}

/// The frames that wait for a hop.
#[derive(Debug, Default)]
pub struct HopQueue {
    controls: Vec<Control>,
    urgent: VecDeque<Queued>,
    /// The frames that are no forwards and not urgent: sessions that move, copies, questions.
    others: VecDeque<Queued>,
    /// The flows that have frames, by origin and class.
    flows: BTreeMap<(u64, Class), Flow>,
    bytes: usize,
    at_most_once_bytes: usize,
    direct_bytes: usize,
    arrivals: u64,
}

/// Frames of one origin and class keep their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Class {
    Urgent,
    Stream,
    AtMostOnce,
    Other,
}

#[derive(Debug)]
struct Flow {
    frames: VecDeque<Queued>,
    /// The bytes that it may still send in this round.
    credit: isize,
}

impl Class {
    fn of(frame: Frame<'_>, is_direct: bool) -> Class {
        match frame.kind {
            // The offer of a session must stay before the acknowledgement of the claim on it.
            kind::PING | kind::PONG | kind::GOSSIP | kind::LETTER | kind::WANT_QUIC if is_direct => {
                Class::Urgent
            }
            kind::FORWARD if !is_direct && frame.body.first() == Some(&0) => Class::AtMostOnce,
            kind::FORWARD | kind::FORWARD_SKIP | kind::ASK_POSITION => Class::Stream,
            kind::FORWARD_ACK
            | kind::POSITION
            | kind::LETTER_ACK
            | kind::SHARE_REPORT
            | kind::SHARE_REPORT_ACK
            | kind::MEMBERSHIP
            | kind::FAR_GOSSIP => Class::Urgent,
            _ => Class::Other,
        }
    }
}

impl HopQueue {
    /// Adds whole frames. Returns the number of those for which there is no room. Frames between the two ends of a link are never
    /// dropped, so its writer must limit their [bytes](HopQueue::direct_bytes).
    pub fn push(&mut self, head: &RoutedHead, frames: &[u8], now: Instant) -> u64 {
        let (origin, head, mut rest, mut dropped) =
            (origin_of(&head.from), Arc::new(head.clone()), Bytes::copy_from_slice(frames), 0);
        let is_direct = head.is_direct();
        while let Ok(Some((class, length))) =
            Frame::parse(&rest).map(|it| it.map(|(frame, length)| (Class::of(frame, is_direct), length)))
        {
            let frame = rest.split_to(length);
            if is_direct {
                self.direct_bytes += length;
            } else if self.bytes > BYTES_MAX + if class == Class::Urgent { URGENT_RESERVE } else { 0 }
                || class == Class::AtMostOnce && self.at_most_once_bytes > AT_MOST_ONCE_MAX
            {
                dropped += 1;
                continue;
            }
            self.bytes += length;
            self.at_most_once_bytes += if class == Class::AtMostOnce { length } else { 0 };
            self.arrivals += 1;
            let frames = match class {
                Class::Urgent => &mut self.urgent,
                Class::Other => &mut self.others,
                _ => {
                    &mut self
                        .flows
                        .entry((origin, class))
                        .or_insert(Flow { frames: VecDeque::new(), credit: SHARE })
                        .frames
                }
            };
            frames.push_back(Queued { head: head.clone(), frame, arrival: self.arrivals, since: now });
        }
        dropped
    }

    /// Takes the urgent frames, and about `bytes` each of the forwards and of the other frames. Messages with QoS 0 that have
    /// waited too long are counted in `dropped`.
    pub fn take(&mut self, bytes: usize, dropped: &mut u64, now: Instant) -> Vec<Queued> {
        if self.bytes == 0 {
            return Vec::new();
        }
        let mut taken = Vec::from(self.take_urgent().1);
        for is_forward in [false, true] {
            let mut left = bytes;
            while left > 0
                && let Some(queued) = if is_forward { self.pop(dropped, now) } else { self.pop_other() }
            {
                left = left.saturating_sub(queued.frame.len());
                taken.push(queued);
            }
        }
        taken
    }

    /// Adds a message of the line itself.
    pub fn push_control(&mut self, control: Control) {
        if self.controls.len() < CONTROLS_MAX {
            self.controls.push(control);
        }
    }

    /// Takes the messages of the line itself, and the urgent frames.
    pub fn take_urgent(&mut self) -> (Vec<Control>, VecDeque<Queued>) {
        let urgent = std::mem::take(&mut self.urgent);
        urgent.iter().for_each(|queued| self.count_taken(queued));
        (std::mem::take(&mut self.controls), urgent)
    }

    /// Takes the next frame that is neither urgent nor a forward.
    pub fn pop_other(&mut self) -> Option<Queued> {
        self.others.pop_front().inspect(|queued| self.count_taken(queued))
    }

    /// Takes the next forward. Messages with QoS 0 that have waited too long are counted in `dropped`.
    pub fn pop(&mut self, dropped: &mut u64, now: Instant) -> Option<Queued> {
        loop {
            let most = self.flows.values().map(|flow| flow.credit).max()?;
            if most <= 0 {
                let rounds = 1 - most / SHARE;
                self.flows.values_mut().for_each(|flow| flow.credit += rounds * SHARE);
            }
            let entitled = self.flows.iter_mut().filter(|(_, flow)| flow.credit > 0);
            let (&key, flow) = entitled.min_by_key(|(_, flow)| flow.frames.front().map(|it| it.arrival))?;
            let queued = flow.frames.pop_front()?;
            let is_stale = key.1 == Class::AtMostOnce && now > queued.since + AT_MOST_ONCE_WAITS;
            flow.credit -= if is_stale { 0 } else { queued.frame.len() as isize };
            if flow.frames.is_empty() {
                self.flows.remove(&key);
            }
            self.count_taken(&queued);
            self.at_most_once_bytes -= if key.1 == Class::AtMostOnce { queued.frame.len() } else { 0 };
            if !is_stale {
                return Some(queued);
            }
            *dropped += 1;
        }
    }

    /// Returns the bytes of the waiting frames between the two ends of a link.
    pub fn direct_bytes(&self) -> usize {
        self.direct_bytes
    }

    /// Returns the bytes of all other waiting frames.
    pub fn routed_bytes(&self) -> usize {
        self.bytes - self.direct_bytes
    }

    fn count_taken(&mut self, queued: &Queued) {
        self.bytes -= queued.frame.len();
        if self.direct_bytes > 0 && queued.head.is_direct() {
            self.direct_bytes -= queued.frame.len();
        }
    }
}
