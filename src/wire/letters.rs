//! Letters: numbered frames that arrive once and in order, even if the path between two nodes changes or loses them.
//!
//! Forwarded publishes and replicas have their own retransmission. The steps of a moving session only have timeouts, so
//! without letters a client would get an empty session if a link broke at the wrong moment.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use rumormq_gossip::IncarnationId;
use serde::{Deserialize, Serialize};

use super::{kind, relay};

/// The most bytes that are kept for one node. Beyond that, the oldest letters are not repeated.
const RELIABLE_OUTBOX_BYTES_MAX: usize = 32 << 20;
/// An unconfirmed frame is dropped after this time, because no task waits for its effect any more.
const UNCONFIRMED_FRAME_AGE_MAX: Duration = Duration::from_secs(15);

/// The header of a [`LETTER`](kind::LETTER), a numbered frame that is repeated until confirmed. The wrapped frame
/// follows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReliableFrameHead {
    number: u64,
    /// The number of earlier letters that the sender may still repeat.
    earlier: u64,
}

/// The letters for one peer: numbered frames that are kept and repeated until the peer confirms them.
#[derive(Debug)]
pub struct ReliableFrameSender {
    to: Option<IncarnationId>,
    log: VecDeque<(Instant, Vec<u8>)>,
    bytes: usize,
    /// The number of the first letter in the log.
    first: u64,
    /// How many frames at the front of `log` were sent on the current path.
    sent: usize,
}

/// Tracks the next expected number of one peer's letters (reliably sent frames), to accept each once and in order.
#[derive(Debug, Default)]
pub struct ReliableFrameReceiver {
    from: Option<IncarnationId>,
    next: u64,
}

impl Default for ReliableFrameSender {
    fn default() -> ReliableFrameSender {
        // Each instance numbers from a higher base: a forgotten peer may return, and remember the earlier numbers.
        static SERIES: AtomicU64 = AtomicU64::new(0);
        let first = SERIES.fetch_add(1, Ordering::Relaxed) << 40;
        ReliableFrameSender { to: None, log: VecDeque::new(), bytes: 0, first, sent: 0 }
    }
}

impl ReliableFrameSender {
    /// Queues a whole frame for the incarnation `to`. Frames queued for another incarnation are dropped.
    pub fn push(&mut self, to: &IncarnationId, frame: Vec<u8>, now: Instant) {
        if self.to.as_ref() != Some(to) {
            self.forget_while(|_| true);
            self.to = Some(to.clone());
        }
        self.forget_while(|letters| letters.bytes > RELIABLE_OUTBOX_BYTES_MAX);
        self.bytes += frame.len();
        self.log.push_back((now, frame));
    }

    /// Returns whether any unconfirmed frame has not been sent on the current path yet.
    #[inline]
    pub fn has_unsent(&self) -> bool {
        self.sent < self.log.len()
    }

    /// Appends the frames that were not sent on the current path yet, while `queue` has less than `limit` bytes. Does
    /// nothing unless they are for `to`, the incarnation at the end of the path.
    pub fn send(&mut self, to: &IncarnationId, queue: &mut Vec<u8>, limit: usize) {
        while self.to.as_ref() == Some(to)
            && queue.len() < limit
            && let Some((_, frame)) = self.log.get(self.sent)
        {
            let head = ReliableFrameHead { number: self.first + self.sent as u64, earlier: self.sent as u64 };
            // This cannot fail: the size limit of `LETTER` frames leaves room for the extra header.
            let _ = relay::append_wrapping_frame(queue, kind::LETTER, &head, frame);
            self.sent += 1;
        }
    }

    /// Marks all unconfirmed frames as unsent, because they may not have arrived.
    pub fn rewind(&mut self) {
        self.sent = 0;
    }

    /// Drops the frames with numbers below `next`, which the peer has confirmed. Returns whether there were any.
    pub fn handle_ack(&mut self, from: &IncarnationId, next: u64) -> bool {
        let first = self.first;
        if self.to.as_ref() == Some(from) {
            self.forget_while(|letters| letters.first < next);
        }
        self.first > first
    }

    /// Drops the letters that are too old. The peer has refused all that came behind a lost one, so those are sent again.
    pub fn expire(&mut self, now: Instant) {
        let first = self.first;
        self.forget_while(|letters| {
            letters.waiting_since().is_some_and(|since| now >= since + UNCONFIRMED_FRAME_AGE_MAX)
        });
        if self.first > first {
            self.rewind();
        }
    }

    /// Returns when the oldest unconfirmed frame was queued.
    pub fn waiting_since(&self) -> Option<Instant> {
        self.log.front().map(|(since, _)| *since)
    }

    fn forget_while(&mut self, goes: impl Fn(&ReliableFrameSender) -> bool) {
        while goes(self)
            && let Some((_, frame)) = self.log.pop_front()
        {
            (self.bytes, self.first) = (self.bytes - frame.len(), self.first + 1);
            self.sent = self.sent.saturating_sub(1);
        }
        debug_assert!(self.sent <= self.log.len(), "more letters count as sent than are kept");
        debug_assert!(!self.log.is_empty() || self.bytes == 0, "an empty log of letters counts bytes");
        if self.log.is_empty() {
            self.log.shrink_to(16);
        }
    }
}

impl ReliableFrameReceiver {
    /// Returns whether a numbered frame is the next in order, and counts it if so. The caller drops any other.
    pub fn admit(&mut self, from: &IncarnationId, head: ReliableFrameHead) -> bool {
        if self.from.as_ref() != Some(from) {
            *self = ReliableFrameReceiver { from: Some(from.clone()), next: 0 };
        }
        self.next = self.next.max(head.number.saturating_sub(head.earlier));
        let is_next = head.number == self.next;
        self.next = self.next.saturating_add(is_next.into());
        is_next
    }

    /// Returns the next expected number. Sent as an acknowledgement, it confirms all lower numbers.
    pub fn next(&self) -> u64 {
        self.next
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;
    use rumormq_gossip::{Incarnation, NodeName};

    use super::*;
    use crate::frame::LinkFrame;

    fn incarnation_id(incarnation: u64) -> IncarnationId {
        IncarnationId { name: NodeName::parse("a@h").expect("a name"), incarnation: Incarnation(incarnation) }
    }

    /// Sends what is due, and returns the letters that the receiver admits of those that `arrives` lets through.
    fn carry(
        out: &mut ReliableFrameSender,
        to: &mut ReliableFrameReceiver,
        mut arrives: impl FnMut() -> bool,
    ) -> Vec<u8> {
        let (mut queue, mut admitted) = (Vec::new(), Vec::new());
        out.send(&incarnation_id(1), &mut queue, usize::MAX);
        let mut rest = &queue[..];
        while let Some((frame, length)) = LinkFrame::parse(rest).expect("a frame") {
            let (head, content) = relay::read(frame.body).expect("a head");
            if arrives() && to.admit(&incarnation_id(9), head) {
                admitted.extend_from_slice(content);
            }
            rest = &rest[length..];
        }
        admitted
    }

    proptest! {
        #[test]
        fn letters_arrive_once_and_in_order_whatever_is_lost(steps in vec(any::<(bool, bool, bool)>(), 0..60)) {
            let (mut out, mut to, mut got, now) = (ReliableFrameSender::default(), ReliableFrameReceiver::default(), Vec::new(), Instant::now());
            for (number, (arrives, is_confirmed, rewinds)) in (0..).zip(&steps) {
                out.push(&incarnation_id(1), vec![number], now);
                got.extend(carry(&mut out, &mut to, || *arrives));
                if *is_confirmed {
                    out.handle_ack(&incarnation_id(1), to.next());
                }
                if *rewinds {
                    out.rewind();
                }
            }
            out.rewind();
            got.extend(carry(&mut out, &mut to, || true));
            prop_assert_eq!(got, (0..steps.len() as u8).collect::<Vec<_>>());
        }
    }

    #[test]
    fn a_lost_letter_does_not_block_a_steady_stream_of_later_ones() {
        let (mut out, mut to, began) =
            (ReliableFrameSender::default(), ReliableFrameReceiver::default(), Instant::now());
        let mut got = Vec::new();
        for number in 0..8 {
            let now = began + UNCONFIRMED_FRAME_AGE_MAX / 4 * u32::from(number);
            out.expire(now);
            out.push(&incarnation_id(1), vec![number], now);
            got.extend(carry(&mut out, &mut to, || number > 0));
            out.handle_ack(&incarnation_id(1), to.next());
        }
        assert_eq!(got, [1, 2, 3, 4, 5, 6, 7]);
    }

    #[test]
    fn letters_that_are_given_up_hold_back_no_later_one() {
        let (mut out, mut to, now) =
            (ReliableFrameSender::default(), ReliableFrameReceiver::default(), Instant::now());
        out.push(&incarnation_id(1), vec![1], now);
        assert_eq!(carry(&mut out, &mut to, || false), [0; 0]);
        out.expire(now + UNCONFIRMED_FRAME_AGE_MAX);
        out.push(&incarnation_id(1), vec![2], now + UNCONFIRMED_FRAME_AGE_MAX);
        assert_eq!(carry(&mut out, &mut to, || true), [2]);
        // The sender has forgotten the node, and meets it again.
        let mut anew = ReliableFrameSender::default();
        anew.push(&incarnation_id(2), vec![3], now);
        assert_eq!(carry(&mut anew, &mut to, || true), [0; 0], "it is for another incarnation");
        anew.push(&incarnation_id(1), vec![4], now);
        assert_eq!(carry(&mut anew, &mut to, || true), [4]);
    }
}
