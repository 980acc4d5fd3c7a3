//! A run: a part of a backlog whose bodies are in blocks.

use std::ops::RangeInclusive;
use std::sync::Arc;

use rumormq_mqtt::message::{BLOCK_MESSAGES_MAX, PublishId};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use smallvec::SmallVec;

use super::{BlockRef, BlockStore};

/// The most blocks of message bodies that one run (stored group of messages) refers to. Loading the run reads them all.
const BLOCKS_PER_RUN_MAX: usize = 4;

/// The delivery options of a message in one backlog, encoded by the backlog's [entry type](super::BacklogEntry).
pub type EncodedDelivery = SmallVec<u8, 16>;

/// A group of backlog messages without their bodies, which are in blocks. A run never changes, and a clone is cheap. A
/// deserialized run has to be [linked](MessageRun::link) to its blocks.
#[derive(Clone, Debug)]
pub struct MessageRun {
    head: Arc<MessageRunHeader>,
    links: Arc<[BlockRef]>,
}

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
struct MessageRunHeader {
    first: u64,
    last: u64,
    count: u32,
    /// The memory that the entries would take.
    bytes: u32,
    times: MessageRunTimes,
    is_doubtful: bool,
    /// The name and the size of each block.
    blocks: Vec<(u64, u32)>,
    hows: Vec<Vec<u8>>,
    origins: Vec<u64>,
    /// The run's messages, as a sequence of encoded [`ConsecutiveMessages`]s.
    #[serde(with = "serde_bytes")]
    spans: Vec<u8>,
}

/// The times of a run's messages, in milliseconds since 1970.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct MessageRunTimes {
    /// When the oldest message was queued.
    pub oldest_ms: u64,
    /// When the newest message was queued.
    pub newest_ms: u64,
    /// When the last of the messages expires. `None` if one of them never does.
    pub expired_ms: Option<u64>,
}

/// Messages that follow each other in the backlog, in their block, and among the publishes of their origin.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
struct ConsecutiveMessages {
    /// The backlog number of the span's first message, minus that of the run's first message.
    offset: u64,
    count: u32,
    block: u32,
    index: u32,
    how: u32,
    /// The index of the origin, and the number of the first publish.
    publish: Option<(u32, u64)>,
}

/// The metadata of a backlog message whose body is stored in a block.
#[derive(Clone, Debug)]
pub struct MessageStub {
    /// The message's sequence number in the backlog.
    pub number: u64,
    /// The name of the publish, if it has one.
    pub publish: Option<PublishId>,
    /// The message's delivery options, encoded by the backlog's entry type.
    pub how: EncodedDelivery,
    /// Whether the message still has to be checked against the receiver's subscriptions and access rules.
    pub is_doubtful: bool,
    /// The queueing and expiry times of the whole group (run) that the message is stored in.
    pub times: MessageRunTimes,
    pub(super) block: BlockRef,
    pub(super) index: u32,
    /// The message's size in memory, estimated as the average of the group (run) that it is stored in.
    pub(super) size: u32,
}

impl MessageStub {
    /// Returns the name of the block that holds the message's body.
    pub fn block_name(&self) -> u64 {
        self.block.name()
    }
}

impl MessageRun {
    /// Returns what is left of the run without the messages whose numbers `goes` accepts.
    pub fn without(&self, goes: impl Fn(u64) -> bool) -> Vec<MessageRun> {
        MessageRun::of(self.stubs().into_iter().filter(|stub| !goes(stub.number)))
    }

    /// Groups the metadata of stored messages into runs. The stubs must be sorted by number.
    pub(super) fn of(stubs: impl IntoIterator<Item = MessageStub>) -> Vec<MessageRun> {
        let (mut runs, mut builder) = (Vec::new(), MessageRunBuilder::default());
        for stub in stubs {
            if !builder.has_room(&stub) {
                runs.extend(std::mem::take(&mut builder).finish());
            }
            builder.push(stub);
        }
        runs.extend(builder.finish());
        runs
    }

    /// Returns the run with references to the blocks that hold its message bodies. Missing blocks are fetched. Returns
    /// `None` if the run is malformed.
    pub fn link(&self, blocks: &BlockStore) -> Option<MessageRun> {
        let link = |(name, size): &(u64, u32)| blocks.link(*name, *size as usize);
        self.head.is_valid().then(|| MessageRun {
            head: self.head.clone(),
            links: self.head.blocks.iter().map(link).collect(),
        })
    }

    /// Gives a decoded run its former block references back, taking as many from `links` as it has blocks.
    pub(super) fn with_block_refs(self, links: &mut impl Iterator<Item = BlockRef>) -> MessageRun {
        MessageRun { links: links.take(self.head.blocks.len()).collect(), head: self.head }
    }

    /// Returns the run without references to its blocks.
    pub fn without_block_refs(&self) -> MessageRun {
        MessageRun { head: self.head.clone(), links: Arc::new([]) }
    }

    /// Returns the total size of the blocks with the run's message bodies, even if the run holds no references to them.
    pub fn block_bytes(&self) -> usize {
        self.head.blocks.iter().map(|(_, size)| *size as usize).sum()
    }

    /// Returns whether the run holds references to its blocks. A run that was only deserialized does not.
    pub fn is_linked(&self) -> bool {
        !self.links.is_empty()
    }

    /// Returns the number of the first message.
    pub fn first(&self) -> u64 {
        self.head.first
    }

    /// Returns the number of the last message.
    pub fn last(&self) -> u64 {
        self.head.last
    }

    /// Returns the number of messages.
    pub fn count(&self) -> usize {
        self.head.count as usize
    }

    /// Returns the memory that the run's messages would take if they were loaded, in bytes.
    pub fn bytes(&self) -> usize {
        self.head.bytes as usize
    }

    /// Returns when the run's messages were queued, and when they expire.
    pub fn times(&self) -> MessageRunTimes {
        self.head.times
    }

    /// Returns whether the run's messages still have to be checked against the receiver's subscriptions and access
    /// rules.
    pub fn is_doubtful(&self) -> bool {
        self.head.is_doubtful
    }

    /// Returns the last of the distinct encoded delivery options in the run. If all messages have different options,
    /// these are the last message's.
    pub fn last_encoded_delivery(&self) -> &[u8] {
        self.head.hows.last().map_or(&[], Vec::as_slice)
    }

    /// Returns the blocks that hold the run's message bodies.
    pub fn blocks(&self) -> &[BlockRef] {
        &self.links
    }

    /// Returns whether one is a clone of the other.
    pub fn is(&self, other: &MessageRun) -> bool {
        Arc::ptr_eq(&self.head, &other.head)
    }

    /// Returns the run's publish identifiers as consecutive ranges: the backlog number of the range's first message,
    /// the origin, and the origin's publish numbers.
    pub fn publishes(&self) -> impl Iterator<Item = (u64, u64, RangeInclusive<u64>)> {
        self.head.spans().filter_map(|span| {
            let (origin, from) = span.publish?;
            let origin = *self.head.origins.get(origin as usize)?;
            Some((self.head.first + span.offset, origin, from..=from + u64::from(span.count) - 1))
        })
    }

    /// Returns the metadata of each message in the run.
    pub fn stubs(&self) -> Vec<MessageStub> {
        let head = &*self.head;
        let stub = |span: ConsecutiveMessages, at: u32| {
            let publish = |(origin, number): (u32, u64)| {
                Some(PublishId {
                    origin: *head.origins.get(origin as usize)?,
                    number: number + u64::from(at),
                })
            };
            Some(MessageStub {
                number: head.first + span.offset + u64::from(at),
                publish: span.publish.and_then(publish),
                how: EncodedDelivery::from(head.hows.get(span.how as usize)?.as_slice()),
                is_doubtful: head.is_doubtful,
                times: head.times,
                block: self.links.get(span.block as usize)?.clone(),
                index: span.index + at,
                size: head.bytes / head.count,
            })
        };
        head.spans().flat_map(|span| (0..span.count).filter_map(move |at| stub(span, at))).collect()
    }
}

impl MessageRunHeader {
    fn spans(&self) -> impl Iterator<Item = ConsecutiveMessages> {
        let mut rest = &self.spans[..];
        std::iter::from_fn(move || {
            let span;
            (span, rest) = postcard::take_from_bytes(rest).ok()?;
            Some(span)
        })
    }

    fn is_valid(&self) -> bool {
        let (max, mut next, mut count) = (BLOCK_MESSAGES_MAX as u32, 0, 0);
        let is_valid = |span: ConsecutiveMessages| {
            let fits = |(origin, number)| (origin as usize) < self.origins.len() && number < u64::MAX / 2;
            let is_valid = (1..=max).contains(&span.count)
                && span.index < max
                && if count == 0 { span.offset == 0 } else { (next..u64::MAX / 2).contains(&span.offset) }
                && (span.block as usize) < self.blocks.len()
                && (span.how as usize) < self.hows.len()
                && span.publish.is_none_or(fits);
            (next, count) = (span.offset.saturating_add(span.count.into()), span.count.saturating_add(count));
            is_valid
        };
        self.spans().all(is_valid)
            && (1..=max).contains(&count)
            && count == self.count
            && self.blocks.len() <= count as usize
            && (1..u64::MAX / 2).contains(&self.first)
            && self.first + next - 1 == self.last
    }
}

#[derive(Default)]
struct MessageRunBuilder {
    head: MessageRunHeader,
    links: Vec<BlockRef>,
    open: Option<ConsecutiveMessages>,
}

impl MessageRunBuilder {
    fn has_room(&self, stub: &MessageStub) -> bool {
        let has_block = || self.links.iter().any(|block| block.name() == stub.block.name());
        (self.head.count as usize) < BLOCK_MESSAGES_MAX
            && (self.links.len() < BLOCKS_PER_RUN_MAX || has_block())
    }

    fn push(&mut self, stub: MessageStub) {
        let head = &mut self.head;
        if head.count == 0 {
            (head.first, head.times) = (stub.number, stub.times);
        }
        head.times = head.times.merged_with(stub.times);
        (head.last, head.count, head.bytes) =
            (stub.number, head.count + 1, head.bytes.saturating_add(stub.size));
        head.is_doubtful |= stub.is_doubtful;
        let origin = |publish: PublishId| {
            (
                index_of_or_push(&mut head.origins, |it| *it == publish.origin, || publish.origin),
                publish.number,
            )
        };
        let next = ConsecutiveMessages {
            offset: stub.number - head.first,
            count: 1,
            publish: stub.publish.map(origin),
            block: index_of_or_push(
                &mut self.links,
                |it| it.name() == stub.block.name(),
                || stub.block.clone(),
            ),
            index: stub.index,
            how: index_of_or_push(&mut head.hows, |it| **it == *stub.how, || stub.how.to_vec()),
        };
        match &mut self.open {
            Some(open) if open.is_continued_by(&next) => open.count += 1,
            _ => self.replace_open_span(Some(next)),
        }
    }

    fn replace_open_span(&mut self, next: Option<ConsecutiveMessages>) {
        if let Some(span) = std::mem::replace(&mut self.open, next) {
            // Writing to memory what serde can express does not fail.
            postcard::to_extend(&span, &mut self.head.spans).expect("a span can be encoded");
        }
    }

    fn finish(mut self) -> Option<MessageRun> {
        self.replace_open_span(None);
        self.head.blocks = self.links.iter().map(|block| (block.name(), block.size() as u32)).collect();
        self.head.spans.shrink_to_fit();
        (self.head.count > 0).then(|| MessageRun { head: Arc::new(self.head), links: self.links.into() })
    }
}

/// Returns the index of an element, which is appended if it is not there.
fn index_of_or_push<T>(all: &mut Vec<T>, is_it: impl Fn(&T) -> bool, new: impl FnOnce() -> T) -> u32 {
    let at = all.iter().rposition(is_it).unwrap_or_else(|| {
        all.push(new());
        all.len() - 1
    });
    at as u32
}

impl ConsecutiveMessages {
    fn is_continued_by(&self, next: &ConsecutiveMessages) -> bool {
        let (count, publish) =
            (self.count, self.publish.map(|(origin, from)| (origin, from + u64::from(self.count))));
        (self.offset + u64::from(count), self.block, self.index + count, self.how, publish)
            == (next.offset, next.block, next.index, next.how, next.publish)
    }
}

impl MessageRunTimes {
    fn merged_with(self, other: MessageRunTimes) -> MessageRunTimes {
        MessageRunTimes {
            oldest_ms: self.oldest_ms.min(other.oldest_ms),
            newest_ms: self.newest_ms.max(other.newest_ms),
            expired_ms: self.expired_ms.zip(other.expired_ms).map(|(one, other)| one.max(other)),
        }
    }
}

impl PartialEq for MessageRun {
    fn eq(&self, other: &MessageRun) -> bool {
        self.head == other.head
    }
}

impl Eq for MessageRun {}

impl Serialize for MessageRun {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        MessageRunHeader::serialize(&self.head, to)
    }
}

impl<'de> Deserialize<'de> for MessageRun {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<MessageRun, D::Error> {
        Ok(MessageRun { head: Arc::new(MessageRunHeader::deserialize(from)?), links: Arc::new([]) })
    }
}
