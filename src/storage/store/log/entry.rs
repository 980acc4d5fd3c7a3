//! The entries of the log, as bytes.
//!
//! | bytes | field (numbers are little-endian) |
//! |---|---|
//! | 4 | checksum of the rest of the head, the segment's salt and the entry's offset |
//! | 1 | [`LogEntryKind`] |
//! | 1, 4, 4 | lengths of table name, key and value |
//! | 4, 4 | checksum of table name and key; checksum of the value |
//! | | table name, key, value |

use crc32fast::hash;

/// The bytes of an entry before the table name.
pub const LOG_ENTRY_HEAD_BYTES: usize = 22;

/// The meaning of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LogEntryKind {
    /// The key has this value.
    Put = 0xf1,
    /// The key is removed.
    Remove = 0xf2,
    /// The batch is complete. The value is the offset up to which the segment was on disk when the batch was written.
    Commit = 0xf3,
    /// The segment is complete.
    Close = 0xf4,
}

/// The head of an entry.
#[derive(Clone, Copy, Debug)]
pub struct LogEntryHead {
    kind: LogEntryKind,
    table: usize,
    key: usize,
    value: usize,
}

/// An entry whose table and key are sound.
#[derive(Clone, Copy, Debug)]
pub struct LogEntry<'a> {
    pub kind: LogEntryKind,
    pub table: &'a [u8],
    pub key: &'a [u8],
    /// `None` if the value is damaged.
    pub value: Option<&'a [u8]>,
    /// The length of the whole entry.
    pub len: u32,
}

impl LogEntryHead {
    /// Reads the head at the start of `bytes`. Returns `None` unless it was written to this offset with this salt.
    pub fn decode(bytes: &[u8], salt: u32, offset: u32) -> Option<LogEntryHead> {
        LogEntryHead::unchecked(bytes).filter(|_| read_u32_at(bytes, 0) == head_checksum(bytes, salt, offset))
    }

    fn unchecked(bytes: &[u8]) -> Option<LogEntryHead> {
        let code = bytes.get(..LOG_ENTRY_HEAD_BYTES)?[4];
        let kind = [LogEntryKind::Put, LogEntryKind::Remove, LogEntryKind::Commit, LogEntryKind::Close]
            .into_iter()
            .find(|it| *it as u8 == code)?;
        Some(LogEntryHead {
            kind,
            table: bytes[5].into(),
            key: read_u32_at(bytes, 6) as usize,
            value: read_u32_at(bytes, 10) as usize,
        })
    }

    /// Returns the length of the whole entry.
    pub fn len(self) -> usize {
        (LOG_ENTRY_HEAD_BYTES + self.table).saturating_add(self.key).saturating_add(self.value)
    }

    /// Reads the entry at the start of `bytes`. Returns `None` if it is cut off, or if table or key is damaged.
    pub fn entry(self, bytes: &[u8]) -> Option<LogEntry<'_>> {
        let entry = self.split(bytes.get(..self.len())?);
        let value = entry.value.filter(|value| hash(value) == read_u32_at(bytes, 18));
        (hash(&bytes[LOG_ENTRY_HEAD_BYTES..self.len() - self.value]) == read_u32_at(bytes, 14))
            .then_some(LogEntry { value, ..entry })
    }

    fn split(self, bytes: &[u8]) -> LogEntry<'_> {
        let (table, rest) = bytes[LOG_ENTRY_HEAD_BYTES..self.len()].split_at(self.table);
        let (key, value) = rest.split_at(self.key);
        LogEntry { kind: self.kind, table, key, value: Some(value), len: self.len() as u32 }
    }
}

/// Entries that are appended together.
#[derive(Debug, Default)]
pub struct LogBatch(Vec<u8>);

impl LogBatch {
    /// Adds an entry. The name of a table has at most 255 bytes.
    pub fn push(&mut self, kind: LogEntryKind, table: &[u8], key: &[u8], value: &[u8]) {
        let start = self.0.len();
        self.0.extend_from_slice(&[0, 0, 0, 0, kind as u8, table.len() as u8]);
        for read_u32_at in [key.len() as u32, value.len() as u32, 0, hash(value)] {
            self.0.extend_from_slice(&read_u32_at.to_le_bytes());
        }
        self.0.extend_from_slice(table);
        self.0.extend_from_slice(key);
        let checksum = hash(&self.0[start + LOG_ENTRY_HEAD_BYTES..]);
        self.0[start + 14..start + 18].copy_from_slice(&checksum.to_le_bytes());
        self.0.extend_from_slice(value);
    }

    /// Returns the length of an entry with these parts.
    pub fn entry_len(table: &[u8], key: &[u8], value: &[u8]) -> usize {
        LOG_ENTRY_HEAD_BYTES + table.len() + key.len() + value.len()
    }

    /// Returns the length in bytes.
    pub fn len(&self) -> usize {
        self.0.len()
    }

    /// Returns the bytes for this offset of the segment with this salt.
    pub fn encode(&mut self, salt: u32, offset: u32) -> &[u8] {
        let mut at = 0;
        while let Some(head) = LogEntryHead::unchecked(&self.0[at..]) {
            let checksum = head_checksum(&self.0[at..], salt, offset + at as u32);
            self.0[at..at + 4].copy_from_slice(&checksum.to_le_bytes());
            at += head.len();
        }
        &self.0
    }

    /// Returns the entries, each with its offset in the batch.
    pub fn entries(&self) -> impl Iterator<Item = (u32, LogEntry<'_>)> {
        let mut next = 0;
        std::iter::from_fn(move || {
            let (at, head) = (next, LogEntryHead::unchecked(&self.0[next..])?);
            next += head.len();
            Some((at as u32, head.split(&self.0[at..])))
        })
    }
}

fn head_checksum(bytes: &[u8], salt: u32, offset: u32) -> u32 {
    hash(&bytes[4..LOG_ENTRY_HEAD_BYTES]) ^ salt ^ offset
}

/// Returns the number at a position.
pub fn read_u32_at(bytes: &[u8], at: usize) -> u32 {
    u32::from_le_bytes([bytes[at], bytes[at + 1], bytes[at + 2], bytes[at + 3]])
}
