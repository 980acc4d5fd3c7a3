//! The stored form of records.
//!
//! | what | its bytes; numbers are little-endian |
//! |---|---|
//! | page | the stamp of the record before it (8), for a tombstone the time at which its records have ended (8), the records |
//! | record | its stamp (8), the length of its body (4), the body |
//! | body | the length of the topic (2), the topic, the other fields in postcard, the payload |

use bytes::Bytes;
use rumormq_mqtt::codec::packet::{Properties, QoS};
use rumormq_mqtt::message::{ApplicationMessage, ForwardedProperties};
use rumormq_mqtt::topic::Topic;

const HISTORY_PAGE_HEADER_LEN: usize = 16;
const HISTORY_RECORD_HEADER_LEN: usize = 12;

/// Records that follow each other in a track, or a tombstone.
#[derive(Clone, Debug)]
pub struct HistoryPage(pub Bytes);

/// Collects the next page of a track.
#[derive(Debug)]
pub struct HistoryPageWriter {
    bytes: Vec<u8>,
    last: u64,
}

/// A recorded publish.
#[derive(Debug)]
pub struct HistoryRecord<'a> {
    /// The topic.
    pub topic: Topic<'a>,
    /// The identifier of the client that has published it; empty if there was none.
    pub client: &'a str,
    /// The QoS of the publish.
    pub qos: QoS,
    /// The retain flag of the publish.
    pub retain: bool,
    /// The properties that are forwarded with a message.
    pub properties: Properties<'a>,
    /// The payload.
    pub payload: &'a [u8],
}

impl HistoryPageWriter {
    /// Begins a track whose stamps are above `born`.
    pub fn new(born: u64) -> HistoryPageWriter {
        HistoryPageWriter { bytes: Vec::new(), last: born }
    }

    /// Returns the bytes of the page so far.
    pub fn bytes(&self) -> usize {
        self.bytes.len()
    }

    /// Appends a record. Its stamp is above all earlier ones.
    pub fn push(&mut self, stamp: u64, client: &str, message: &ApplicationMessage<'_>) {
        let (bytes, topic) = (&mut self.bytes, message.topic.as_str());
        if bytes.is_empty() {
            bytes.extend_from_slice([self.last.to_le_bytes(), [0; 8]].as_flattened());
        }
        bytes.extend_from_slice(&stamp.to_le_bytes());
        bytes.extend_from_slice(&[0; 4]);
        let body = bytes.len();
        bytes.extend_from_slice(&(topic.len() as u16).to_le_bytes());
        bytes.extend_from_slice(topic.as_bytes());
        let fields = (client, message.qos, message.retain, ForwardedProperties::of(message.properties));
        postcard::to_extend(&fields, &mut *bytes).expect("fields can be written to memory");
        bytes.extend_from_slice(message.payload);
        let length = (bytes.len() - body) as u32;
        bytes[body - 4..body].copy_from_slice(&length.to_le_bytes());
        self.last = stamp;
    }

    /// Takes the page with the stamp of its last record, unless it has none.
    pub fn take(&mut self) -> Option<(HistoryPage, u64)> {
        let page = (!self.bytes.is_empty()).then(|| HistoryPage(Bytes::copy_from_slice(&self.bytes)))?;
        self.bytes.clear();
        // The next page is probably about as long.
        self.bytes.shrink_to((2 * page.0.len()).min(1 << 20));
        Some((page, self.last))
    }
}

impl HistoryPage {
    /// Returns the page that stands for all records of its track up to some stamp, which have ended at this time.
    pub fn tombstone(ended: u64) -> HistoryPage {
        HistoryPage::tombstone_after(0, ended)
    }

    /// Like [`HistoryPage::tombstone`], for the records above the stamp `after`. Readers are told that beginning.
    pub fn tombstone_after(after: u64, ended: u64) -> HistoryPage {
        HistoryPage(Bytes::copy_from_slice([after.to_le_bytes(), ended.max(1).to_le_bytes()].as_flattened()))
    }

    /// Returns one page with the records of these, each of which follows the one before it.
    pub fn joined<'a>(first: &HistoryPage, others: impl Iterator<Item = &'a [u8]>) -> HistoryPage {
        let others = others.map(|page| page.get(HISTORY_PAGE_HEADER_LEN..).unwrap_or_default());
        match &[&first.0[..]].into_iter().chain(others).collect::<Vec<_>>()[..] {
            [_] => first.clone(),
            pieces => HistoryPage(pieces.concat().into()),
        }
    }

    /// Returns the page with all its stamps earlier by so many microseconds.
    pub fn shifted_by(&self, shift: i64) -> HistoryPage {
        let mut bytes = self.0.to_vec();
        let records = std::iter::successors(self.record_at(0), |(_, body)| self.record_at(body.end));
        for (at, stamp) in records
            .map(|(stamp, body)| (body.start - HISTORY_RECORD_HEADER_LEN, stamp))
            .chain(self.u64_at_offset(0).map(|after| (0, after)))
        {
            bytes[at..at + 8].copy_from_slice(&stamp.saturating_add_signed(shift).to_le_bytes());
        }
        HistoryPage(bytes.into())
    }

    /// Returns the stamp of the record before its first one.
    pub fn after(&self) -> u64 {
        self.u64_at_offset(0).unwrap_or_default()
    }

    /// Returns the number of its records.
    pub fn records(&self) -> usize {
        std::iter::successors(self.record_at(0), |(_, body)| self.record_at(body.end)).count()
    }

    /// Returns the time at which its records have ended, if it is a tombstone.
    pub fn ended(&self) -> Option<u64> {
        self.u64_at_offset(8).filter(|ended| *ended > 0)
    }

    /// Returns the stamp and the place of the body of the record that begins at `at`, or of the first record.
    pub(super) fn record_at(&self, at: usize) -> Option<(u64, std::ops::Range<usize>)> {
        let at = at.max(HISTORY_PAGE_HEADER_LEN);
        let length = u32::from_le_bytes(*self.0.get(at + 8..)?.first_chunk()?) as usize;
        let end = (at + HISTORY_RECORD_HEADER_LEN).checked_add(length).filter(|end| *end <= self.0.len())?;
        Some((self.u64_at_offset(at)?, at + HISTORY_RECORD_HEADER_LEN..end))
    }

    fn u64_at_offset(&self, at: usize) -> Option<u64> {
        Some(u64::from_le_bytes(*self.0.get(at..)?.first_chunk()?))
    }
}

impl<'a> HistoryRecord<'a> {
    /// Reads the body of a record. Returns `None` if it is malformed.
    pub fn read(body: &'a [u8]) -> Option<HistoryRecord<'a>> {
        let (topic, rest) = HistoryRecord::split(body)?;
        let ((client, qos, retain, properties), payload) = postcard::take_from_bytes(rest).ok()?;
        let (topic, properties) =
            (Topic::new(str::from_utf8(topic).ok()?), ForwardedProperties::read(properties));
        Some(HistoryRecord { topic: topic.ok()?, client, qos, retain, properties: properties.ok()?, payload })
    }

    /// Returns the topic of a body, and the bytes after it.
    pub fn split(body: &[u8]) -> Option<(&[u8], &[u8])> {
        let (length, rest) = body.split_first_chunk()?;
        rest.split_at_checked(u16::from_le_bytes(*length).into())
    }
}
