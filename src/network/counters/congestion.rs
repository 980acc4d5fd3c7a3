//! Decides whether a link is the bottleneck. This module is pure.
//!
//! Loss delays some pings, and a slow subscriber delays only messages. A full network delays all pings, or keeps
//! messages waiting for the send window.

use std::time::{Duration, Instant};

use rumormq_wire::BytesByPurpose;

/// A ping or a message is late if it waits for this long.
const CONGESTION_DELAY_THRESHOLD: Duration = Duration::from_millis(500);
/// Pings must be late for this long before a link counts as congested. After a mere outage, the late answers arrive
/// together.
const CONGESTION_DURATION_MIN: Duration = Duration::from_secs(10);
/// The number of consecutive late answers to pings from which a link counts as congested.
const CONGESTION_LATE_PINGS_MIN: usize = 4;
/// The time after which a late answer to a ping no longer counts as a sign of congestion.
const LATE_PING_EXPIRES_AFTER: Duration = Duration::from_secs(60);

/// The answers to a link's pings since the last one that was in time.
#[derive(Debug, Default)]
pub struct LinkCongestionDetector(Option<LatePingAnswers>);

#[derive(Debug)]
struct LatePingAnswers {
    first: Instant,
    last: Instant,
    count: usize,
    delay: Duration,
    /// The bytes that the node had sent at the first answer.
    sent: BytesByPurpose,
}

/// A link that carries less than it is given.
#[derive(Debug, PartialEq, Eq)]
pub struct BottleneckLink {
    /// The time that frames spend in queues.
    pub delay: Duration,
    /// The bytes a second that this node has sent during the congestion. All links count, because they may share one
    /// channel.
    pub rates: BytesByPurpose,
}

impl LinkCongestionDetector {
    /// Handles the answer to a ping that has spent `delay` in queues. `is_held` says that messages wait for the send window.
    /// `sent` has the node's bytes so far.
    pub fn handle_answer(&mut self, delay: Duration, is_held: bool, sent: BytesByPurpose, now: Instant) {
        let earlier = self.0.take().filter(|late| now < late.last + LATE_PING_EXPIRES_AFTER);
        self.0 = (is_held || delay >= CONGESTION_DELAY_THRESHOLD).then(|| match earlier {
            Some(late) => LatePingAnswers { last: now, count: late.count.saturating_add(1), delay, ..late },
            None => LatePingAnswers { first: now, last: now, count: 1, delay, sent },
        });
    }

    /// Returns the bottleneck, if the link is one. The oldest message for the link has `waited` for this long.
    pub fn bottleneck(&self, waited: Duration, sent: BytesByPurpose, now: Instant) -> Option<BottleneckLink> {
        let late = self.0.as_ref().filter(|late| now < late.last + LATE_PING_EXPIRES_AFTER)?;
        let lasts =
            late.count >= CONGESTION_LATE_PINGS_MIN && late.last >= late.first + CONGESTION_DURATION_MIN;
        let seconds = now.saturating_duration_since(late.first).as_secs().max(1);
        let rates =
            BytesByPurpose(std::array::from_fn(|at| sent.0[at].saturating_sub(late.sent.0[at]) / seconds));
        // Pings pass the send window, so its queue shows only in the messages. They may have waited in a partition before.
        let queued = waited.min(now.saturating_duration_since(late.first));
        let delay = if late.delay >= CONGESTION_DELAY_THRESHOLD { late.delay } else { queued };
        (lasts && waited >= CONGESTION_DELAY_THRESHOLD).then_some(BottleneckLink { delay, rates })
    }
}

#[cfg(test)]
mod tests {
    use rumormq_machine::clock;

    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    /// Returns the verdict at second 100, after answers at these seconds with these delays in milliseconds.
    fn verdict(answers: impl IntoIterator<Item = (u32, u64)>, waited: Duration) -> Option<BottleneckLink> {
        let (mut congestion, start) = (LinkCongestionDetector::default(), clock::now());
        let sent = |second: u32| BytesByPurpose([9, 0, 0, 1000 * u64::from(second), 0]);
        for (second, delay) in answers {
            congestion.handle_answer(
                Duration::from_millis(delay),
                false,
                sent(second),
                start + SECOND * second,
            );
        }
        congestion.bottleneck(waited, sent(100), start + SECOND * 100)
    }

    #[test]
    fn a_lasting_queue_is_a_bottleneck_while_messages_wait() {
        let full = || (80..100).map(|second| (second, 1000));
        let rates = BytesByPurpose([0, 0, 0, 1000, 0]);
        assert_eq!(verdict(full(), SECOND), Some(BottleneckLink { delay: SECOND, rates }));
        assert_eq!(verdict(full(), Duration::ZERO), None);
        assert_eq!(verdict(full().chain([(100, 20)]), SECOND), None, "the queue is gone");
    }

    #[test]
    fn messages_that_wait_for_the_send_window_show_their_own_delay() {
        let (mut congestion, start, sent) =
            (LinkCongestionDetector::default(), clock::now(), BytesByPurpose::default());
        (0..20)
            .for_each(|second| congestion.handle_answer(Duration::ZERO, true, sent, start + SECOND * second));
        assert_eq!(congestion.bottleneck(3 * SECOND, sent, start + 20 * SECOND).unwrap().delay, 3 * SECOND);
        let after_partition = congestion.bottleneck(600 * SECOND, sent, start + 20 * SECOND);
        assert_eq!(after_partition.unwrap().delay, 20 * SECOND);
    }

    #[test]
    fn other_delays_are_no_bottleneck() {
        assert_eq!(verdict((0..100).map(|at| (at, 1)), 90 * SECOND), None, "a slow subscriber");
        assert_eq!(verdict((0..100).map(|at| (at, u64::from(at % 5) * 700)), SECOND), None, "loss");
        assert_eq!(verdict((1..15).map(|late| (85, late * 1000)), SECOND), None, "an outage");
        assert_eq!(verdict([(70, 900), (99, 900)], SECOND), None, "two lost pings");
        assert_eq!(verdict((0..20).map(|at| (at, 1000)), SECOND), None, "an earlier queue");
    }
}
