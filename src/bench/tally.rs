//! Counts received messages, and finds missing, repeated and reordered ones.
//!
//! The messages of each publisher are numbered. A subscriber stores the next expected number, and which of the last
//! [`DUPLICATE_DETECTION_WINDOW`] numbers are missing. So its memory is limited, however many messages are lost.

use std::time::Duration;

use super::histogram::Histogram;
use super::stamp::PayloadStamp;

/// In this many of the last numbers, a late message is distinguished from a repeated one. Older numbers count as late
/// while any of them is missing.
pub const DUPLICATE_DETECTION_WINDOW: u64 = 4096;
const MISSING_BITMAP_WORDS: usize = (DUPLICATE_DETECTION_WINDOW / 64) as usize;

/// Most publishers of another process that are distinguished. Messages from more are unexpected.
const EXTERNAL_PUBLISHERS_MAX: u32 = 65_536;

/// The messages from one publisher to one subscriber.
#[derive(Clone, Debug, Default)]
pub struct PublisherSubscriberTally {
    next: u64,
    received: u64,
    duplicates: u64,
    out_of_order: u64,
    /// Number of missing messages that are older than the window.
    missing_before: u64,
    /// The missing numbers of the window, if there are any. Each is a bit, at the number modulo the window.
    missing: Option<Box<[u64; MISSING_BITMAP_WORDS]>>,
}

impl PublisherSubscriberTally {
    /// Notes that a message has arrived. Returns whether it is new.
    #[inline]
    pub fn note(&mut self, number: u64) -> bool {
        if number == self.next && self.missing.is_none() {
            self.next += 1;
            self.received += 1;
            return true;
        }
        self.note_out_of_sequence(number)
    }

    fn note_out_of_sequence(&mut self, number: u64) -> bool {
        if number >= self.next {
            self.mark_missing_before(number);
            self.received += 1;
            return true;
        }
        let is_late = if self.next - number > DUPLICATE_DETECTION_WINDOW {
            let late = self.missing_before > 0;
            self.missing_before -= u64::from(late);
            late
        } else {
            self.missing.as_mut().is_some_and(|missing| set(missing, number, false))
        };
        self.received += u64::from(is_late);
        self.out_of_order += u64::from(is_late);
        self.duplicates += u64::from(!is_late);
        is_late
    }

    /// Returns how many messages are missing between the first and the last that arrived.
    pub fn missing(&self) -> u64 {
        let within =
            self.missing.iter().flat_map(|missing| missing.iter()).map(|word| u64::from(word.count_ones()));
        self.missing_before + within.sum::<u64>()
    }

    /// Marks as missing all numbers from the next expected one to the one before `number`.
    fn mark_missing_before(&mut self, number: u64) {
        let missing = self.missing.get_or_insert_with(|| Box::new([0; MISSING_BITMAP_WORDS]));
        // Two windows replace all earlier entries. Numbers before them need not be entered.
        let far = (number - self.next).saturating_sub(2 * DUPLICATE_DETECTION_WINDOW);
        self.missing_before += far;
        self.next += far;
        for skipped in self.next..number {
            self.missing_before += u64::from(set(missing, skipped, true));
        }
        self.missing_before += u64::from(set(missing, number, false));
        self.next = number + 1;
        if missing.iter().all(|word| *word == 0) {
            self.missing = None;
        }
    }
}

/// Sets the bit of a number. Returns its previous value.
fn set(missing: &mut [u64; MISSING_BITMAP_WORDS], number: u64, to: bool) -> bool {
    let bit = number % DUPLICATE_DETECTION_WINDOW;
    let (word, mask) = (&mut missing[(bit / 64) as usize], 1 << (bit % 64));
    let was = *word & mask != 0;
    *word = if to { *word | mask } else { *word & !mask };
    was
}

/// The messages that one subscriber has received.
#[derive(Clone, Debug, Default)]
pub struct SubscriberTally {
    /// The run whose messages count. `None` for the run of the first message.
    run: Option<u32>,
    /// Whether the messages are from another process, which may have begun earlier.
    of_others: bool,
    /// The number of the first publisher for this subscriber.
    first: u32,
    streams: Vec<PublisherSubscriberTally>,
    unexpected: u64,
    bytes: u64,
    latency: Histogram,
}

/// The sums of several tallies.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ReceivedTotals {
    /// Messages received, without repeated ones.
    pub received: u64,
    /// Messages that arrived again.
    pub duplicates: u64,
    /// Messages that arrived after a later one of the same publisher.
    pub out_of_order: u64,
    /// Messages that did not arrive, between the first and the last one of a publisher that did.
    pub missing: u64,
    /// Messages that are not from this run, or not for this subscriber.
    pub unexpected: u64,
    /// Bytes of payload of all these messages.
    pub bytes: u64,
}

impl SubscriberTally {
    /// Creates a tally for `count` publishers, beginning with number `first`.
    pub fn new(run: u32, first: u32, count: usize) -> SubscriberTally {
        SubscriberTally {
            run: Some(run),
            first,
            streams: vec![PublisherSubscriberTally::default(); count],
            ..SubscriberTally::default()
        }
    }

    /// Creates a tally for the messages of another process.
    pub fn for_external_publishers() -> SubscriberTally {
        SubscriberTally { of_others: true, ..SubscriberTally::default() }
    }

    /// Notes a message that arrived at this time, in nanoseconds since 1970. Returns the number of its publisher if the
    /// message is new for this subscriber.
    #[inline]
    pub fn note(&mut self, payload: &[u8], now: u64) -> Option<u32> {
        self.bytes += payload.len() as u64;
        let stamp = PayloadStamp::read(payload).filter(|stamp| self.run.is_none_or(|run| stamp.run == run));
        if self.of_others
            && let Some(stamp) = stamp
        {
            self.add_publisher_if_new(stamp);
        }
        let stream = stamp.and_then(|stamp| {
            let index = stamp.publisher.checked_sub(self.first)?;
            Some((stamp, self.streams.get_mut(index as usize)?))
        });
        let Some((stamp, stream)) = stream else {
            self.unexpected += 1;
            return None;
        };
        if !stream.note(stamp.number) {
            return None;
        }
        self.latency.record(Duration::from_nanos(now.saturating_sub(stamp.sent)));
        Some(stamp.publisher)
    }

    /// Adds the publisher of this message if it is new. Its first message is then the next expected one.
    fn add_publisher_if_new(&mut self, stamp: PayloadStamp) {
        self.run = Some(stamp.run);
        let index = stamp.publisher as usize;
        if index >= self.streams.len() && stamp.publisher < EXTERNAL_PUBLISHERS_MAX {
            self.streams.resize(index + 1, PublisherSubscriberTally::default());
        }
        if let Some(stream) = self.streams.get_mut(index).filter(|stream| stream.received == 0) {
            stream.next = stamp.number;
        }
    }

    /// Adds the numbers of this tally to the sums.
    pub fn add_to(&self, sums: &mut ReceivedTotals, latency: &mut Histogram) {
        for stream in &self.streams {
            sums.received += stream.received;
            sums.duplicates += stream.duplicates;
            sums.out_of_order += stream.out_of_order;
            sums.missing += stream.missing();
        }
        sums.unexpected += self.unexpected;
        sums.bytes += self.bytes;
        latency.add(&self.latency);
    }

    /// Returns the number of received messages, without repeated ones.
    pub fn received(&self) -> u64 {
        self.streams.iter().map(|stream| stream.received).sum()
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use proptest::prelude::*;

    use super::*;

    fn stream(numbers: impl IntoIterator<Item = u64>) -> PublisherSubscriberTally {
        let mut stream = PublisherSubscriberTally::default();
        for number in numbers {
            stream.note(number);
        }
        stream
    }

    /// Returns the numbers of received, repeated and reordered messages.
    fn counts(stream: &PublisherSubscriberTally) -> (u64, u64, u64) {
        (stream.received, stream.duplicates, stream.out_of_order)
    }

    #[test]
    fn messages_in_order_need_no_memory() {
        let stream = stream(0..10_000);
        assert_eq!(counts(&stream), (10_000, 0, 0));
        assert!(stream.missing.is_none());
    }

    #[test]
    fn missing_messages_are_lost() {
        assert_eq!(counts(&stream((0..10_000).filter(|number| number % 10 != 3))), (9_000, 0, 0));
    }

    #[test]
    fn a_repeated_message_is_a_duplicate() {
        assert_eq!(counts(&stream([0, 1, 1, 2, 0, 3, 3, 3])), (4, 4, 0));
    }

    #[test]
    fn a_late_message_is_out_of_order_and_not_lost() {
        assert_eq!(counts(&stream([0, 2, 1, 3, 6, 5, 4, 7])), (8, 0, 3));
        assert_eq!(counts(&stream([0, 2, 1, 1])), (3, 1, 1), "late, and then again");
    }

    #[test]
    fn an_old_number_counts_as_late_while_any_is_missing() {
        let far = 3 * DUPLICATE_DETECTION_WINDOW;
        assert_eq!(counts(&stream([0, far, 1])), (3, 0, 1));
        assert_eq!(counts(&stream((0..far).chain([5]))), (far, 1, 0));
        assert_eq!(counts(&stream([0].into_iter().chain(2..far).chain([1, 1]))), (far, 1, 1));
    }

    #[test]
    fn closed_gaps_need_no_memory() {
        let stream = stream([0, 2, 1].into_iter().chain(3..2 * DUPLICATE_DETECTION_WINDOW));
        assert!(stream.missing.is_none());
    }

    #[test]
    fn a_tally_counts_only_messages_for_its_subscriber() {
        let mut tally = SubscriberTally::new(9, 5, 2);
        let message =
            |run, publisher, number| PayloadStamp { run, publisher, number, sent: 1_000_000 }.to_bytes();
        assert_eq!(tally.note(&message(9, 5, 0), 3_000_000), Some(5));
        assert_eq!(tally.note(&message(9, 6, 0), 3_000_000), Some(6));
        assert_eq!(tally.note(&message(9, 6, 0), 3_000_000), None, "once more");
        for foreign in [&message(8, 5, 1)[..], &message(9, 4, 0), &message(9, 7, 0), b"hello"] {
            assert_eq!(tally.note(foreign, 3_000_000), None);
        }
        let (mut sums, mut latency) = (ReceivedTotals::default(), Histogram::default());
        tally.add_to(&mut sums, &mut latency);
        let bytes = 6 * PayloadStamp::LEN as u64 + 5;
        assert_eq!(
            sums,
            ReceivedTotals { received: 2, duplicates: 1, out_of_order: 0, missing: 0, unexpected: 4, bytes }
        );
        assert_eq!(latency.percentile(0.5), Some(Duration::from_millis(2)));
        assert_eq!(tally.received(), 2);
    }

    #[test]
    fn messages_of_another_process_count_from_the_first_one() {
        let mut tally = SubscriberTally::for_external_publishers();
        for (run, publisher, number) in [(3, 1, 100), (3, 1, 103), (3, 0, 7), (3, 1, 102), (4, 1, 104)] {
            tally.note(&PayloadStamp { run, publisher, number, sent: 0 }.to_bytes(), 0);
        }
        let (mut sums, mut latency) = (ReceivedTotals::default(), Histogram::default());
        tally.add_to(&mut sums, &mut latency);
        assert_eq!((sums.received, sums.missing, sums.out_of_order, sums.unexpected), (4, 1, 1, 1));
    }

    proptest! {
        /// As long as no message is older than the window, a stream counts like a set.
        #[test]
        fn a_stream_counts_like_a_set(steps in prop::collection::vec((0_u64..40, 0_u64..200), 1..400)) {
            let (mut stream, mut seen, mut newest) = (PublisherSubscriberTally::default(), BTreeSet::new(), None);
            let (mut duplicates, mut late) = (0, 0);
            let mut head = 0;
            for (ahead, behind) in steps {
                let number = if behind < 100 { head + ahead } else { head.saturating_sub(behind) };
                head = head.max(number);
                let is_new = seen.insert(number);
                duplicates += u64::from(!is_new);
                late += u64::from(is_new && newest.is_some_and(|newest| number < newest));
                newest = newest.max(Some(number));
                prop_assert_eq!(stream.note(number), is_new);
            }
            prop_assert_eq!(counts(&stream), (seen.len() as u64, duplicates, late));
            prop_assert_eq!(stream.missing(), newest.map_or(0, |newest| newest + 1) - seen.len() as u64);
        }
    }
}
