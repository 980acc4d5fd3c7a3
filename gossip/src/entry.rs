//! The format of elements in stamped sets: a value with the stamp and, if needed, the writer of its write.
//!
//! ```text
//! stamp 8, big endian | flags 1 | if flags & 2: length of the writer's name 1, the name, its incarnation 8 | value
//! ```
//!
//! If bit 1 of the flags is set, the element is a tombstone: the key has been cleared, and a remark takes the place of
//! the value. The writer is stated if it is not the owner of the lane. That is so when the writer's own lane was
//! dropped and another incarnation took over its entries.

use std::fmt;

use crate::element::Element;
use crate::incarnation_id::{Incarnation, IncarnationId, NodeName};
use crate::stamp::Stamp;

const ENTRY_FLAG_TOMBSTONE: u8 = 1;
const ENTRY_FLAG_HAS_WRITER: u8 = 2;

/// One version of a key in a stamped set. Cheap to clone: the bytes are shared with the lane.
#[derive(Clone, PartialEq, Eq)]
pub struct Entry {
    element: Element,
    stamp: Stamp,
    /// Offset in the element's value at which the entry's value begins, or the remark of a tombstone.
    body_at: u32,
    is_tombstone: bool,
}

impl Entry {
    /// Creates an entry that is in no set, or not yet: a value, or `None` for a tombstone.
    pub fn new(key: &[u8], value: Option<&[u8]>, stamp: Stamp) -> Entry {
        let element = Entry::write(key, value, stamp, None);
        let head = element.value().len() - value.map_or(0, <[u8]>::len);
        Entry { element, stamp, body_at: head as u32, is_tombstone: value.is_none() }
    }

    /// Encodes a value, or a tombstone if `value` is `None`.
    pub(crate) fn write(
        key: &[u8],
        value: Option<&[u8]>,
        stamp: Stamp,
        writer: Option<&IncarnationId>,
    ) -> Element {
        let flags = if value.is_none() { ENTRY_FLAG_TOMBSTONE } else { 0 };
        Entry::write_parts(key, flags, value.unwrap_or_default(), stamp, writer)
    }

    /// Encodes a tombstone with a remark.
    pub(crate) fn write_tombstone(
        key: &[u8],
        remark: &[u8],
        stamp: Stamp,
        writer: Option<&IncarnationId>,
    ) -> Element {
        Entry::write_parts(key, ENTRY_FLAG_TOMBSTONE, remark, stamp, writer)
    }

    /// Encodes this entry for the lane of an incarnation other than its writer.
    pub(crate) fn encode_as_adopted(&self, writer: &IncarnationId) -> Element {
        let flags = if self.is_tombstone { ENTRY_FLAG_TOMBSTONE } else { 0 };
        Entry::write_parts(self.key(), flags, self.body(), self.stamp, Some(writer))
    }

    fn write_parts(
        key: &[u8],
        flags: u8,
        body: &[u8],
        stamp: Stamp,
        writer: Option<&IncarnationId>,
    ) -> Element {
        let mut head = Vec::with_capacity(9);
        head.extend(stamp.0.to_be_bytes());
        head.push(flags | if writer.is_some() { ENTRY_FLAG_HAS_WRITER } else { 0 });
        if let Some(writer) = writer {
            let name = writer.name.as_str();
            // Names have at most 255 bytes.
            head.push(name.len() as u8);
            head.extend(name.as_bytes());
            head.extend(writer.incarnation.0.to_be_bytes());
        }
        Element::of_parts(key, &head, body)
    }

    /// Reads an element. Returns `None` if the element does not have the format, which a faulty peer can cause.
    pub fn read(element: &Element) -> Option<Entry> {
        let header = EntryHeader::read(element)?;
        let EntryHeader { stamp, is_tombstone, len, .. } = header;
        Some(Entry { element: element.clone(), stamp, body_at: len, is_tombstone })
    }

    /// Returns the key.
    pub fn key(&self) -> &[u8] {
        self.element.key()
    }

    /// Returns the value, or `None` if the key was cleared.
    pub fn value(&self) -> Option<&[u8]> {
        if self.is_tombstone { None } else { Some(self.body()) }
    }

    /// Returns the remark of a tombstone. It is empty if the entry has a value.
    pub fn remark(&self) -> &[u8] {
        if self.is_tombstone { self.body() } else { &[] }
    }

    fn body(&self) -> &[u8] {
        &self.element.value()[self.body_at as usize..]
    }

    /// Returns the stamp of the write.
    pub fn stamp(&self) -> Stamp {
        self.stamp
    }
}

impl fmt::Debug for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}@{}=", self.key().escape_ascii(), self.stamp.0)?;
        match self.value() {
            Some(value) => write!(f, "{}", value.escape_ascii()),
            None => f.write_str("cleared"),
        }
    }
}

/// The part of a stamped set's element that precedes the value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct EntryHeader<'a> {
    pub stamp: Stamp,
    pub is_tombstone: bool,
    /// Name and incarnation of the writer, if it is not the lane's owner.
    pub writer: Option<(&'a str, Incarnation)>,
    /// Its length in bytes.
    len: u32,
}

impl<'a> EntryHeader<'a> {
    pub fn read(element: &'a Element) -> Option<EntryHeader<'a>> {
        let all = element.value();
        let (stamp, rest) = all.split_first_chunk::<8>()?;
        let (flags, mut rest) = rest.split_first()?;
        let mut writer = None;
        if flags & ENTRY_FLAG_HAS_WRITER != 0 {
            let (name_len, more) = rest.split_first()?;
            let (name, more) = more.split_at_checked(usize::from(*name_len))?;
            let (incarnation, more) = more.split_first_chunk::<8>()?;
            writer = Some((std::str::from_utf8(name).ok()?, Incarnation(u64::from_be_bytes(*incarnation))));
            rest = more;
        }
        let stamp = Stamp(u64::from_be_bytes(*stamp));
        let is_tombstone = flags & ENTRY_FLAG_TOMBSTONE != 0;
        // At most 9 + 1 + 255 + 8.
        Some(EntryHeader { stamp, is_tombstone, writer, len: (all.len() - rest.len()) as u32 })
    }

    /// Returns the writer of an entry in the lane of `owner`. If the stated name is invalid, which only a faulty peer
    /// causes, the owner counts as the writer.
    pub fn writer(&self, owner: &IncarnationId) -> IncarnationId {
        let stated = self.writer.and_then(|(name, incarnation)| {
            Some(IncarnationId { name: NodeName::parse(name).ok()?, incarnation })
        });
        stated.unwrap_or_else(|| owner.clone())
    }
}
